// The compiler rejects wrong fields and types in calls of typed handles.

import assert from "node:assert/strict";
import { test } from "node:test";
import { fileURLToPath } from "node:url";
import { compileErrors, programOf } from "./compiler.mjs";

test("only the marked lines do not compile", () => {
  const paths = ["typed_handles.ts", "typed_database.ts"].map((file) => fileURLToPath(new URL(file, import.meta.url)));
  assert.deepEqual(compileErrors(programOf(...paths)), []);
});
