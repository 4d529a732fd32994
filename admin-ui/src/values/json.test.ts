import { expect, test } from "vitest";
import { checked, compact, fromTyped, indented, member, toTyped } from "./json";

test("laying out a text changes none of its tokens", () => {
  const text = String.raw`{"b":1.0,"1":[9007199254740993,{},[]],"a, {":"\" \\"}`;
  expect(compact(indented(text))).toBe(text);
  expect(indented('{"a":[1,{}]}')).toBe('{\n  "a": [\n    1,\n    {}\n  ]\n}');
});

test.each([
  ["JFK", "JFK"],
  ["42", 42],
  ['"42"', "42"],
  ["007", "007"],
  ["1e999", "1e999"],
  ['""', ""],
  ['"a\\nb"', "a\nb"],
  ["[9007199254740993]", [9007199254740993n]],
])("%s is typed for its value", (typed, value) => {
  expect(fromTyped(typed)).toEqual(value);
  expect(toTyped(value)).toBe(typed);
});

test.each(['{"a": 1 2}', "[1]", ""])("%j is refused as a document", (text) => {
  expect(() => checked(text)).toThrow(/JSON/);
});

test("what objects inherit is no member", () => {
  expect(member({}, "constructor")).toBeUndefined();
});
