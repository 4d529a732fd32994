import { expect, test } from "vitest";
import { parse, stringify } from "./json";
import { compare } from "./order";

test("values of all types have one order", () => {
  const ordered = [null, false, true, -1, 9007199254740992, 9007199254740993n, "node-2", "node-10", [1]];
  expect(ordered.toReversed().sort(compare)).toEqual(ordered);
});

test("times that are nanoseconds apart are shown and ordered by their digits", () => {
  const text = "[-1.00000000000000000002,-1,1767225600000,1767225600000.000001,1767225600000.000002]";
  expect(stringify((parse(text) as unknown[]).toReversed().sort(compare))).toBe(text);
});
