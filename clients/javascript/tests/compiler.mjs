// Compiles TypeScript against the declarations of the package.

import ts from "typescript";

const OPTIONS = {
  module: ts.ModuleKind.NodeNext,
  target: ts.ScriptTarget.ES2022,
  lib: ["lib.es2022.d.ts", "lib.esnext.disposable.d.ts", "lib.dom.d.ts"],
  strict: true,
  exactOptionalPropertyTypes: true,
  skipLibCheck: true,
  noEmit: true,
  types: [],
};

/** Creates a TypeScript program. */
export function programOf(...files) {
  return ts.createProgram(files, OPTIONS);
}

/** The compiler's error messages. */
export function compileErrors(program) {
  return ts.getPreEmitDiagnostics(program).map(({ messageText }) => ts.flattenDiagnosticMessageText(messageText, "\n"));
}
