/** Generates AQL from the query builder's state. */

import type { RuleGroupType, RuleType } from "react-querybuilder";
import { fromTyped, isNumber, stringify } from "@/values/json";
import { operandOf, type Sampled, withWholeDays } from "./comparison";
import { quoted } from "./text";

export interface Field extends Sampled {
  /** The field's path in AQL syntax, which identifies it in the builder's state. */
  name: string;
  /** The field's path as a label and a column name. */
  label: string;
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

function comparison(left: string, operator: string, value: unknown, { type, hasArrays }: Sampled): string {
  if (operator === "null" || operator === "notNull") return `${left} ${operator === "null" ? "==" : "!="} null`;
  const right = Array.isArray(value) ? `[${value.map(stringify).join(", ")}]` : stringify(value);
  const equalsOrHas = `(${left} == ${right} OR ${right} IN ${left}[*])`;
  const textTest = `${operator}(${left}, ${stringify(String(value))})`;
  const isText = !hasArrays && (type === "string" || type === "time");
  switch (operator) {
    case "==":
      return hasArrays ? equalsOrHas : `${left} == ${right}`;
    case "!=":
      return hasArrays ? `NOT ${equalsOrHas}` : `${left} != ${right}`;
    case "IN":
      return hasArrays ? `(${left} IN ${right} OR ${left}[*] ANY IN ${right})` : `${left} IN ${right}`;
    // AQL's string functions would search the JSON text of an array.
    case "CONTAINS": {
      const element = type === "string" ? right : stringify(fromTyped(String(value)));
      return isText ? textTest : `(IS_STRING(${left}) ? ${textTest} : ${element} IN ${left}[*])`;
    }
    case "STARTS_WITH":
      return isText ? textTest : `(IS_STRING(${left}) AND ${textTest})`;
  }
  // AQL orders values of different types: null is less than every number, and every string is greater.
  const range = `${left} ${operator} ${right}`;
  if (type === "mixed" || hasArrays) {
    const typeTest = isNumber(value) ? "IS_NUMBER" : typeof value === "string" && "IS_STRING";
    if (typeTest) return `(${typeTest}(${left}) AND ${range})`;
  }
  return operator.startsWith("<") ? `(${left} != null AND ${range})` : range;
}

function ruleOf({ field, operator, value: typed }: RuleType, fields: readonly Field[]): string {
  const known = fields.find(({ name }) => name === field) ?? { label: field, type: "mixed", hasArrays: false };
  const left = `d.${field}`;
  let value: unknown;
  try {
    value = operandOf(operator, String(typed), known);
  } catch (cause) {
    throw new Error(`${known.label}: ${(cause as Error).message}`, { cause });
  }
  const days = known.type === "time" && !known.hasArrays && withWholeDays(operator === "!=" ? "==" : operator, value);
  if (!days) return comparison(left, operator, value, known);
  const ranges = days.map((all) => all.map(([test, bound]) => `${left} ${test} ${stringify(bound)}`).join(" AND "));
  const guard = operator === "<=" ? `${left} != null AND ` : "";
  return `${operator === "!=" ? "NOT " : ""}(${guard}${ranges.join(" OR ")})`;
}

function condition(group: RuleGroupType, fields: readonly Field[]): string {
  const parts = group.rules.map((rule) => {
    if (!("rules" in rule)) return ruleOf(rule, fields);
    const inner = condition(rule, fields);
    return inner && `(${inner})`;
  });
  return parts.filter(Boolean).join(` ${group.combinator.toUpperCase()} `);
}

const nullsLast = (order: string) => (["d._key", "n"].includes(order) ? order : `${order} == null, ${order}`);

/** Throws if a typed value is not of its attribute's type. */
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
    order && `SORT ${builderState.descending ? `${order} DESC` : nullsLast(order)}`,
    `LIMIT ${builderState.limit}`,
    `RETURN ${row}`,
  );
  return lines.filter(Boolean).join("\n  ");
}
