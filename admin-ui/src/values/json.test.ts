import { expect, test } from "vitest";
import { checked, compact, fromTyped, indented, member, parse, parseResponse, stringify, toTyped } from "./json";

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

const NUMBERS = [
  "19.90",
  "1.0",
  "-0",
  "0.00000024",
  "1e5",
  "2E-7",
  "12345678901234567.89",
  "9007199254740993",
  "7",
  "0.5",
];
const NAMES = ["carrier", "2014", "2013", "0", "__proto__", String.raw`a\":1.0,`];

test("whatever is parsed is written back as it was", () => {
  let seed = 7;
  const pick = <T>(options: readonly T[]) => options[(seed = (seed * 48271) % 2147483647) % options.length] as T;
  const some = <T>(options: readonly T[]) => [
    ...new Set(Array.from({ length: pick([0, 1, 2, 4]) }, () => pick(options))),
  ];
  const value = (depth: number): string =>
    pick([
      () => pick(NUMBERS),
      () => pick(["null", "true", '"1.50"', String.raw`"\\"`]),
      () =>
        depth
          ? `[${some([1, 2, 3])
              .map(() => value(depth - 1))
              .join(",")}]`
          : "[]",
      () =>
        depth
          ? `{${some(NAMES)
              .map((name) => `"${name}":${value(depth - 1)}`)
              .join(",")}}`
          : "{}",
    ])();
  for (let round = 0; round < 2000; round++) {
    const text = value(3);
    for (const spelling of [text, indented(text)]) expect(stringify(parse(spelling))).toBe(text);
  }
});

test("of a response, only users' data keeps the spelling of its numbers", () => {
  const { seconds, results } = parseResponse('{"seconds":0.120,"results":[0.120]}') as Record<string, unknown>;
  expect([seconds, stringify(results)]).toEqual([0.12, "[0.120]"]);
});
