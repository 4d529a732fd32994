import { expect, test } from "vitest";
import { missingAttribute } from "@/values/spelling";
import { attributesRead } from "./scope";
import { writes } from "./text";

test("the attributes of loop variables are found, but not those of a name that two loops share", () => {
  const query =
    "FOR f IN flights FILTER f.dset.f.x == 'f.no' FOR d IN a RETURN [f.`a b`, d.x, (FOR d IN b RETURN d.y)]";
  expect(attributesRead(query)).toEqual(new Map([["flights", new Set(["dset", "a b"])]]));
});

test("a misspelled attribute gets the nearest sampled one", () => {
  const hint = (name: string) => missingAttribute(name, ["dest", "dep_delay"], "flights");
  expect(["dest", "_key"].map(hint)).toEqual([undefined, undefined]);
  expect(hint("depDelay")).toContain("Did you mean dep_delay?");
  expect(hint("price")).toBe("No sampled document of flights has price.");
});

test.each([
  ["for d in a remove d in a", true],
  ["RETURN {update: d.remove, text: 'INSERT'} // UPSERT", false],
])("whether %s writes", (query, expected) => {
  expect(writes(query)).toBe(expected);
});
