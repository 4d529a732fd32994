// The compiler rejects wrong fields and types in calls of typed handles.

import assert from "node:assert/strict";
import { test } from "node:test";
import { fileURLToPath } from "node:url";
import { compileErrors, programOf } from "./compiler.mjs";

// The second program changes the filter types of the whole package.
for (const files of [["typed_handles.ts", "typed_database.ts"], ["element_filters.ts"]]) {
  test(`only the marked lines of ${files.join(" and ")} do not compile`, () => {
    const paths = files.map((file) => fileURLToPath(new URL(file, import.meta.url)));
    assert.deepEqual(compileErrors(programOf(...paths)), []);
  });
}
