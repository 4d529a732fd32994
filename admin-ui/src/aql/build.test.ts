import { expect, test } from "vitest";
import { build, type BuilderState, type Field } from "./build";

const FIELDS: Field[] = [
  { name: "zip", label: "zip", type: "string", hasArrays: false },
  { name: "`No.`", label: "No.", type: "number", hasArrays: false },
  { name: "sizes", label: "sizes", type: "mixed", hasArrays: true },
  { name: "at", label: "at", type: "time", hasArrays: false },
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
  ["`No.`", "IN", "1, 9007199254740993, 07", "d.`No.` IN [1, 9007199254740993, 7]"],
  ["`No.`", ">", "1,000.50", "d.`No.` > 1000.50"],
  ["zip", "IN", '"Müller, Jürgen", 07', 'd.zip IN ["Müller, Jürgen", "07"]'],
  ["sizes", ">", "5", "(IS_NUMBER(d.sizes) AND d.sizes > 5)"],
  ["at", ">=", "2026-1-8 9:00", 'd.at >= "2026-01-08T09:00:00Z"'],
  ["at", "==", "2026-01-31", '(d.at >= "2026-01-31" AND d.at < "2026-02-01")'],
  ["at", "<=", "2026-01-31", '(d.at != null AND d.at < "2026-02-01")'],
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

test("a value of another type is refused with its field", () => {
  const filter = { combinator: "and", rules: [{ field: "`No.`", operator: "<", value: "far" }] };
  expect(() => lines({ filter })).toThrow('No.: "far" is not a number');
});

test("an ascending sort puts nulls last", () => {
  expect(lines({ sortBy: "zip", descending: false })[1]).toBe("SORT d.zip == null, d.zip");
});
