// The compiler rejects wrong fields and types in calls of typed handles.

import assert from "node:assert/strict";
import { test } from "node:test";
import { fileURLToPath } from "node:url";
import { compileErrors, programOf } from "./compiler.mjs";

for (const file of ["typed_handles.ts", "element_filters.ts"]) {
  test(`${file} compiles, except for the lines that must not`, () => {
    assert.deepEqual(compileErrors(programOf(fileURLToPath(new URL(file, import.meta.url)))), []);
  });
}
