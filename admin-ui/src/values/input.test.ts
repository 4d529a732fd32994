import { expect, test } from "vitest";
import { readList, readValue, valueTypeOf } from "./input";
import { stringify } from "./json";

test.each([
  ["number", "07", "7"],
  ["number", " +1,234,567.80 ", "1234567.80"],
  ["number", "1,000", "1000"],
  ["number", "-.5", "-0.5"],
  ["number", "99999999999999999.99", "99999999999999999.99"],
  ["number", '"07"', '"07"'],
  ["string", "07", '"07"'],
  ["boolean", "TRUE", "true"],
  ["time", "2026/1/8", '"2026-01-08"'],
  ["time", "2026-01-08 12:00", '"2026-01-08T12:00:00Z"'],
  ["time", "2026-01-08 12:00 UTC", '"2026-01-08T12:00:00Z"'],
  ["time", "2026-01-08T12:00:00.5+01:00", '"2026-01-08T12:00:00.5+01:00"'],
  ["mixed", "07", '"07"'],
] as const)("a %s typed as %j is %s", (type, typed, json) => {
  expect(stringify(readValue(typed, type, "en-US"))).toBe(json);
});

test.each([
  ["number", "1,5", "1.5 or 15"],
  ["number", "", "not a number"],
  ["number", "1e999", "not a number"],
  ["number", "0x10", "not a number"],
  ["boolean", "yes", "neither true nor false"],
  ["time", "8/1/2026", "not a date"],
  ["time", "2026-02-30", "not a date"],
  ["time", "2026-01-08 25:00", "not a date"],
] as const)("a %s typed as %j is refused", (type, typed, reason) => {
  expect(() => readValue(typed, type, "en-US")).toThrow(reason);
});

test("where the comma is the decimal mark, 1,250 is ambiguous", () => {
  expect(() => readValue("1,250", "number", "de-DE")).toThrow("1.250 or 1250");
});

test("a list is split outside quotes only", () => {
  expect(readList(String.raw`"Müller, Jürgen", 5" disk,"a\",b" , ""`, "string")).toEqual([
    "Müller, Jürgen",
    '5" disk',
    'a",b',
    "",
  ]);
  expect(readList("1,2, 03", "number")).toEqual([1, 2, 3]);
  expect(() => readList("1,000, 2,000", "number")).toThrow("one number or two");
});

test.each([
  [[{ types: { number: 3, null: 1 } }], "number"],
  [[{ types: { string: 3 }, times: 3 }], "time"],
  [[{ types: { string: 3 }, times: 2 }], "string"],
  [[{ types: { array: 3 } }, { types: { boolean: 3 } }], "boolean"],
  [[{ types: { string: 1, number: 1 } }], "mixed"],
  [[], "mixed"],
])("the sample %j has the type %s", (samples, type) => {
  expect(valueTypeOf(samples)).toBe(type);
});
