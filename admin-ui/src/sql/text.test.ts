import { expect, test } from "vitest";
import { parameterNames, quoted, unquoted } from "./text";

// The expected names are those that DuckDB's parser reports.
test.each([
  ["SELECT $1, $2, $01", ["1", "2"]],
  ["SELECT $2, ?, $1, ?::INT, ?7", ["2", "3", "1", "4", "7"]],
  ["SELECT $Year, $year, $größe, $_x1::INT", ["Year", "größe", "_x1"]],
  [`SELECT 'it''s $a ?', "$b"" ?", c$d, $e -- $f ?`, ["e"]],
  [String.raw`SELECT E'\' $a', '\', $b`, ["b"]],
  ["SELECT $$ $a ' $$, $t$ $$ $b $t$, $c", ["c"]],
  ["SELECT /* /* $a */ $b */ 7 // $c", ["c"]],
])("the parameters of %s", (text, names) => {
  expect(parameterNames(text)).toEqual(names);
});

test.each(["SELECT $a, '$b", 'SELECT $a, "$b', "SELECT $a /* $b", "SELECT $a, $$ $b", "SELECT $a, $"])(
  "the unfinished %s has one parameter",
  (text) => {
    expect(parameterNames(text)).toEqual(["a"]);
  },
);

test.each([
  ["name", "name"],
  ["_key", "_key"],
  ["Order", '"Order"'],
  ["2024", '"2024"'],
  ["my-users", '"my-users"'],
  ['a" OR "b', '"a"" OR ""b"'],
])("the name %s is written %s", (name, written) => {
  expect(quoted(name)).toBe(written);
  expect(unquoted(written)).toBe(name);
});
