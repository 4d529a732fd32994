/** Stands in for Monaco's diff editors (vite.config.ts). Its API imports them, and they would put it over its size. */

function absent(): never {
  throw new Error("The console is built without Monaco's diff editors.");
}

export { absent as DiffEditorWidget, absent as MultiDiffEditorWidget };
