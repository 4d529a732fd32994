import { expect, test } from "vitest";
import { compare } from "./order";

test("values of all types have one order", () => {
  const ordered = [null, false, true, -1, 9007199254740992, 9007199254740993n, "node-2", "node-10", [1]];
  expect(ordered.toReversed().sort(compare)).toEqual(ordered);
});
