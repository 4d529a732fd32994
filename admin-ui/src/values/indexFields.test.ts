import { expect, test } from "vitest";
import { indexFields } from "./indexFields";

test("commas inside an expression do not separate fields", () => {
  expect(indexFields(' a.b, CONCAT(x, "),", y),tags[*], ')).toEqual(["a.b", 'CONCAT(x, "),", y)', "tags[*]"]);
});
