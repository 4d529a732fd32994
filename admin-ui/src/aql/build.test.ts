import { expect, test } from "vitest";
import { build, type BuilderState } from "./build";

const FIELDS = [
  { name: "zip", label: "zip", textual: true },
  { name: "`No.`", label: "No.", textual: false },
  { name: "sizes", label: "sizes", textual: false, hasArrays: true },
];
const BLANK: BuilderState = {
  collection: "my-data",
  filter: { combinator: "and", rules: [] },
  columns: [],
  groupBy: "",
  measure: "",
  aggregate: "AVG",
  sortBy: "",
  descending: true,
  limit: 10,
};
const lines = (builderState: Partial<BuilderState>) => build({ ...BLANK, ...builderState }, FIELDS, []).split("\n  ");

test.each([
  ["zip", "==", "10115", 'd.zip == "10115"'],
  ["zip", "CONTAINS", '") REMOVE d', 'CONTAINS(d.zip, "\\") REMOVE d")'],
  ["`No.`", "IN", "1, 9007199254740993, x", 'd.`No.` IN [1, 9007199254740993, "x"]'],
  ["`No.`", "<", "5", "(d.`No.` != null AND d.`No.` < 5)"],
  ["sizes", "CONTAINS", "1", '(IS_STRING(d.sizes) ? CONTAINS(d.sizes, "1") : 1 IN d.sizes[*])'],
  ["sizes", "!=", "1", "NOT (d.sizes == 1 OR 1 IN d.sizes[*])"],
  ["sizes", "IN", "1, 2", "(d.sizes IN [1, 2] OR d.sizes[*] ANY IN [1, 2])"],
])("%s %s %s", (field, operator, value, written) => {
  expect(lines({ filter: { combinator: "and", rules: [{ field, operator, value }] } })[1]).toBe(`FILTER ${written}`);
});

test("groups of conditions keep their brackets, and empty ones say nothing", () => {
  const rule = { field: "zip", operator: "null", value: "" };
  const filter = { combinator: "and", rules: [rule, BLANK.filter, { combinator: "or", rules: [rule, rule] }] };
  expect(lines({ filter, sortBy: "zip", columns: ["`No.`"] })).toEqual([
    "FOR d IN `my-data`",
    "FILTER d.zip == null AND (d.zip == null OR d.zip == null)",
    "SORT d.zip DESC",
    "LIMIT 10",
    "RETURN {`No.`: d.`No.`}",
  ]);
});

test("groups of rows are ordered by what is computed of them", () => {
  expect(lines({ groupBy: "zip", measure: "`No.`" }).slice(1)).toEqual([
    "COLLECT g = d.zip AGGREGATE n = COUNT(), m = AVG(d.`No.`)",
    "SORT m DESC",
    "LIMIT 10",
    "RETURN {zip: g, count: n, `avg_No.`: m}",
  ]);
});
