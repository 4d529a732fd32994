import { expect, test } from "vitest";
import { expectsTable, qualifier, tables } from "./scope";

test.each([
  ["SELECT a, b FROM Flights WHERE c ORDER BY d, e", { flights: "flights" }],
  [
    'FROM flights f LEFT JOIN "my-planes" AS P USING (a, b), weather',
    { f: "flights", p: "my-planes", weather: "weather" },
  ],
  ["SELECT (SELECT max(n) FROM a), b FROM range(1, n), c -- FROM d", { a: "a", c: "c" }],
  ["SELECT f. FROM flights f", { f: "flights" }],
  ["SELECT * FROM ", {}],
])("the tables of %s", (text, expected) => {
  expect(Object.fromEntries(tables(text))).toEqual(expected);
});

test("the text before the cursor says what may follow", () => {
  expect(["SELECT F.", 'SELECT "a b".', "SELECT f.a, "].map(qualifier)).toEqual(["f", "a b", undefined]);
  expect(["SELECT a from\n", "FROM a JOIN ", "FROM a WHERE "].map(expectsTable)).toEqual([true, true, false]);
});
