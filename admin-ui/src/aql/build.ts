/** Generates AQL from the query builder's state. */

import type { RuleGroupType, RuleType } from "react-querybuilder";
import { fromTyped, stringify } from "@/values/json";
import { listed } from "@/values/format";
import { quoted } from "./text";

export interface Field {
  /** The field's path in AQL syntax, which identifies it in the builder's state. */
  name: string;
  /** The field's path as a label and a column name. */
  label: string;
  /** Whether all values are strings, so that input such as `007` stays a string. */
  textual: boolean;
  /** Whether some values are arrays, so that equality also tests their elements. */
  hasArrays?: boolean;
}

export interface BuilderState {
  collection: string;
  filter: RuleGroupType;
  /** Empty for whole documents. */
  columns: string[];
  groupBy: string;
  /** The aggregate to compute for each group, in addition to its count. */
  measure: string;
  aggregate: string;
  sortBy: string;
  descending: boolean;
  limit: number;
}

export const OPERATORS = [
  { name: "==", label: "is" },
  { name: "!=", label: "is not" },
  { name: "<", label: "is less than" },
  { name: "<=", label: "is at most" },
  { name: ">", label: "is more than" },
  { name: ">=", label: "is at least" },
  { name: "IN", label: "is one of (a, b)" },
  { name: "CONTAINS", label: "contains" },
  { name: "STARTS_WITH", label: "begins with" },
  { name: "null", label: "has no value" },
  { name: "notNull", label: "has a value" },
];

function comparison({ field, operator, value }: RuleType, fields: readonly Field[]): string {
  const [left, typed] = [`d.${field}`, String(value)];
  const { textual, hasArrays } = fields.find(({ name }) => name === field) ?? {};
  const literal = (text: string) => stringify(textual ? text : fromTyped(text));
  const equalsOrHas = `(${left} == ${literal(typed)} OR ${literal(typed)} IN ${left}[*])`;
  const textTest = `${operator}(${left}, ${stringify(typed)})`;
  switch (operator) {
    case "null":
      return `${left} == null`;
    case "notNull":
      return `${left} != null`;
    case "==":
      return hasArrays ? equalsOrHas : `${left} == ${literal(typed)}`;
    case "!=":
      return hasArrays ? `NOT ${equalsOrHas}` : `${left} != ${literal(typed)}`;
    case "IN": {
      const list = `[${listed(typed).map(literal).join(", ")}]`;
      return hasArrays ? `(${left} IN ${list} OR ${left}[*] ANY IN ${list})` : `${left} IN ${list}`;
    }
    // AQL's string functions would search the JSON text of an array.
    case "CONTAINS":
      return textual ? textTest : `(IS_STRING(${left}) ? ${textTest} : ${literal(typed)} IN ${left}[*])`;
    case "STARTS_WITH":
      return textual ? textTest : `(IS_STRING(${left}) AND ${textTest})`;
    case "<":
    case "<=":
      // In AQL null is less than everything, which the user does not intend here.
      return `(${left} != null AND ${left} ${operator} ${literal(typed)})`;
    default:
      return `${left} ${operator} ${literal(typed)}`;
  }
}

function condition(group: RuleGroupType, fields: readonly Field[]): string {
  const parts = group.rules.map((rule) => {
    if (!("rules" in rule)) return comparison(rule, fields);
    const inner = condition(rule, fields);
    return inner && `(${inner})`;
  });
  return parts.filter(Boolean).join(` ${group.combinator.toUpperCase()} `);
}

export function build(
  builderState: BuilderState,
  fields: readonly Field[],
  keywords: readonly string[] | undefined,
): string {
  const { columns, groupBy, measure, aggregate, sortBy } = builderState;
  const label = (field: string) => fields.find(({ name }) => name === field)?.label ?? field;
  const object = (members: [string, string][]) =>
    `{${members.map(([name, value]) => `${quoted(name, keywords)}: ${value}`).join(", ")}}`;
  const filter = condition(builderState.filter, fields);
  const lines = [`FOR d IN ${quoted(builderState.collection, keywords)}`, filter && `FILTER ${filter}`];
  let order = sortBy && `d.${sortBy}`;
  let row = columns.length ? object(columns.map((field) => [label(field), `d.${field}`])) : "d";
  if (groupBy) {
    lines.push(`COLLECT g = d.${groupBy} AGGREGATE n = COUNT()${measure && `, m = ${aggregate}(d.${measure})`}`);
    const members: [string, string][] = [
      [label(groupBy), "g"],
      [label(groupBy) === "count" ? "documents" : "count", "n"],
    ];
    if (measure) members.push([`${aggregate.toLowerCase()}_${label(measure)}`, "m"]);
    [order, row] = [measure ? "m" : "n", object(members)];
  }
  lines.push(
    order && `SORT ${order}${builderState.descending ? " DESC" : ""}`,
    `LIMIT ${builderState.limit}`,
    `RETURN ${row}`,
  );
  return lines.filter(Boolean).join("\n  ");
}
