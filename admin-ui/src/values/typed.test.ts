import { expect, test } from "vitest";
import { inputOf, jsonOf } from "./typed";

test.each([
  '"007"',
  '"true"',
  '""',
  '"a\\nb"',
  '"a\\r\\nb"',
  "1.0",
  "18446744073709551615",
  "false",
  '[1.0,{"a":"b c"}]',
])("%s comes back as it was", (json) => {
  expect(jsonOf(inputOf(json, "string"))).toBe(json);
});

test.each([
  ["number", "7 kg"],
  ["number", '"1"'],
  ["number", ""],
  ["boolean", "1"],
  ["JSON", '1,"admin":true'],
] as const)("%s refuses %j", (kind, text) => {
  expect(() => jsonOf({ kind, text })).toThrow("choose another type");
});
