/** A stub for Monaco's diff editors (see vite.config.ts), which would exceed the bundle's size budget. */

function absent(): never {
  throw new Error("The console is built without Monaco's diff editors.");
}

export { absent as DiffEditorWidget, absent as MultiDiffEditorWidget };
