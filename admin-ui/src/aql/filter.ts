/** The filter of the document list as AQL. Fields and values are bind parameters, never part of the text. */

import { type JsonObject, parse, stringify } from "@/values/json";
import { isEnd } from "@/values/references";
import { OPERATORS } from "./build";

export interface Condition {
  /** The member names along the field's path. */
  path: string[];
  operator: string;
  value?: unknown;
}

export const takesValue = (operator: string): boolean => operator !== "null" && operator !== "notNull";

/** A condition as a parameter of the page's address. */
export function written({ path, operator, value }: Condition): string {
  return stringify(takesValue(operator) ? [path, operator, value] : [path, operator]);
}

/** Reads what `written` wrote. Throws for anything else: ignoring it would list documents that do not match. */
export function conditionOf(text: string): Condition {
  const fault = `The filter ${text} is not valid. Clear it, and add its conditions again.`;
  let parts: unknown;
  try {
    parts = parse(text);
  } catch (cause) {
    throw new Error(fault, { cause });
  }
  const [path, name, value, ...rest] = Array.isArray(parts) ? (parts as unknown[]) : [];
  const operator = OPERATORS.find((one) => one.name === name)?.name;
  const isPath = Array.isArray(path) && path.length > 0 && path.every((step) => typeof step === "string");
  if (!isPath || !operator || rest.length > 0 || takesValue(operator) !== (value !== undefined)) throw new Error(fault);
  if (operator === "IN" && !Array.isArray(value)) throw new Error(fault);
  return { path, operator, value };
}

function predicate({ path, operator }: Condition, field: string, value: string): string {
  // An edge may name its end by a URN or by a key.
  const end = path.length === 1 && isEnd(path[0] ?? "");
  switch (operator) {
    case "null":
      return `${field} == null`;
    case "notNull":
      return `${field} != null`;
    case "==":
    case "!=":
      return end
        ? `REFERENCE(${field}) ${operator} (REFERENCE(${value}) || ${value})`
        : `${field} ${operator} ${value}`;
    case "IN":
      return end ? `REFERENCE(${field}) IN ${value}[* RETURN REFERENCE(CURRENT) || CURRENT]` : `${field} IN ${value}`;
    case "CONTAINS":
    case "STARTS_WITH":
      return `${operator}(${field}, ${value})`;
    default:
      // AQL orders across types: null is less than any number, and any string is more.
      return `TYPENAME(${field}) == TYPENAME(${value}) AND ${field} ${operator} ${value}`;
  }
}

/** The start of a query in which `d` is each matching document, in order if there is one. */
export function matching(
  collection: string,
  conditions: readonly Condition[],
  order?: { field: string; descending: boolean },
): { query: string; params: JsonObject } {
  const params: JsonObject = { "@collection": collection };
  const lines = conditions.map((condition, at) => {
    const [field, value] = [`field${at + 1}`, `value${at + 1}`];
    params[field] = condition.path;
    if (takesValue(condition.operator)) params[value] = condition.value;
    return `FILTER ${predicate(condition, `d.@${field}`, `@${value}`)}`;
  });
  if (order) {
    params.order = [order.field];
    // The key breaks ties, so that no document is on two pages.
    lines.push(`SORT d.@order${order.descending ? " DESC" : ""}${order.field === "_key" ? "" : ", d._key"}`);
  }
  return { query: ["FOR d IN @@collection", ...lines].join("\n  "), params };
}
