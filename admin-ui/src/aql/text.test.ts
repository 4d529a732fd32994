import { expect, test } from "vitest";
import { openPath, variables } from "./scope";
import { parameterNames, quoted, unquoted } from "./text";

test("parameters are not looked for in texts, names and comments", () => {
  expect(
    parameterNames('FOR d IN @@c /* @a */ FILTER d.`@b` == "\\"@c //" OR @x == @x // @d\n RETURN [@1, \'@e'),
  ).toEqual(["@c", "x", "1"]);
});

test.each([
  ["name", "name"],
  ["_key", "_key"],
  ["filter", "`filter`"],
  ["2024", "`2024`"],
  ["a` REMOVE \\", "`a\\` REMOVE \\\\`"],
])("the name %s is written %s", (name, written) => {
  expect(quoted(name, ["FILTER"])).toBe(written);
  expect(unquoted(written)).toBe(name);
});

test("variables know their collections, and a path its names", () => {
  expect([...variables("for u in `my-users` LET n = 1 FILTER u.age == n")]).toEqual([
    ["u", "my-users"],
    ["n", undefined],
  ]);
  expect(openPath("RETURN u.`home town`.")).toEqual(["u", "home town"]);
  expect(openPath("RETURN u.a + ")).toEqual([]);
});
