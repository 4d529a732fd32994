/** The conditions of the document list in the server's filter language. Fields and values never become AQL text. */

import { fromTyped, type JsonObject, parse, stringify } from "@/values/json";
import { isEnd } from "@/values/references";
import { OPERATORS, takesValue, withWholeDays } from "./comparison";

export interface Condition {
  /** The member names along the field's path. */
  path: string[];
  operator: string;
  value?: unknown;
  /** Set for an attribute of times, for which a date means its whole day. */
  isTime?: true;
}

export interface Statement {
  query: string;
  params: JsonObject;
}

export const FILTER_OPERATORS = [...OPERATORS, { name: "MATCHES", label: "matches (JSON filter)" }];

/** Serializes a condition as a URL parameter. */
export function serializeCondition({ path, operator, value, isTime }: Condition): string {
  return stringify(takesValue(operator) ? [path, operator, value, ...(isTime ? ["time"] : [])] : [path, operator]);
}

/** Parses a serialized condition. Throws if it is invalid: ignoring it would list documents that do not match. */
export function conditionOf(text: string): Condition {
  const fault = `The filter ${text} is not valid. Clear it, and add its conditions again.`;
  let parts: unknown;
  try {
    parts = parse(text);
  } catch (cause) {
    throw new Error(fault, { cause });
  }
  const [path, name, value, ...rest] = Array.isArray(parts) ? (parts as unknown[]) : [];
  const operator = FILTER_OPERATORS.find((one) => one.name === name)?.name;
  const isPath = Array.isArray(path) && path.length > 0 && path.every((step) => typeof step === "string");
  const isTime = rest.join() === "time" || undefined;
  if (!isPath || !operator || (rest.length > 0 && !isTime) || takesValue(operator) !== (value !== undefined))
    throw new Error(fault);
  if (operator === "IN" && !Array.isArray(value)) throw new Error(fault);
  return { path, operator, value, isTime };
}

const COMPARISONS: Record<string, string> = {
  "<": "$lt",
  "<=": "$lte",
  ">": "$gt",
  ">=": "$gte",
  STARTS_WITH: "$startsWith",
};

/** One condition as a filter. Equality also looks at the elements of an array. */
function filterOf(field: string, operator: string, value: unknown): JsonObject {
  const anyOf = (...tests: JsonObject[]) => ({ $or: tests.map((test) => ({ [field]: test })) });
  // Every array is at least [], and with that bound an index on the field serves both alternatives.
  const valueOrElement = (whole: JsonObject, element: JsonObject) =>
    field === "_key" || field === "_id" ? { [field]: whole } : anyOf(whole, { $gte: [], ...element });
  switch (operator) {
    case "null":
      return { [field]: null };
    case "notNull":
      return { [field]: { $ne: null } };
    case "==":
      return valueOrElement({ $eq: value }, { $has: value });
    case "!=":
      return { $not: filterOf(field, "==", value) };
    case "IN":
      return valueOrElement({ $in: value }, { $elemMatch: { $in: value } });
    case "CONTAINS":
      return anyOf(
        { $contains: value },
        { $has: value },
        { $has: typeof value === "string" ? fromTyped(value) : value },
      );
    case "MATCHES":
      return { [field]: value };
    default:
      return { [field]: { [COMPARISONS[operator] ?? operator]: value } };
  }
}

function timeFilterOf(field: string, operator: string, value: unknown): JsonObject {
  if (operator === "!=") return { $not: timeFilterOf(field, "==", value) };
  const days = withWholeDays(operator, value);
  if (!days) return filterOf(field, operator, value);
  return { $or: days.map((all) => ({ $and: all.map((comparison) => filterOf(field, ...comparison)) })) };
}

/** An edge may name its end by a URN or by a key, which only AQL's REFERENCE takes as equal. */
const comparesEnd = ({ path, operator }: Condition) => isEnd(path.join(".")) && ["==", "!=", "IN"].includes(operator);

function withEnd({ query, params }: Statement, { path, operator, value }: Condition, at: number): Statement {
  const name = `end${at + 1}`;
  const wanted =
    operator === "IN" ? `@${name}[* RETURN REFERENCE(CURRENT) || CURRENT]` : `(REFERENCE(@${name}) || @${name})`;
  return {
    query: `${query}\n  FILTER REFERENCE(d.${path.join(".")}) ${operator} ${wanted}`,
    params: { ...params, [name]: value },
  };
}

/** The start of a query in which `d` is each matching document. `translate` has the server turn a filter into AQL. */
export async function matching(
  conditions: readonly Condition[],
  translate: (filter: JsonObject) => Promise<Statement>,
): Promise<Statement> {
  // A dotted path cannot express names such as `a.b` or `$ref`, so they are sent as aliases and bound afterwards.
  const aliased = new Map<unknown, string>();
  const aliasOf = (name: string) => {
    if (/^[^$.][^.]*$/.test(name)) return name;
    const alias = crypto.randomUUID();
    aliased.set(alias, name);
    return alias;
  };
  const restore = (value: unknown): unknown =>
    Array.isArray(value) ? value.map(restore) : (aliased.get(value) ?? value);
  const filters = conditions
    .filter((condition) => !comparesEnd(condition))
    .map(({ path, operator, value, isTime }) =>
      (isTime ? timeFilterOf : filterOf)(path.map(aliasOf).join("."), operator, value),
    );
  const { query, params } = await translate(filters.length > 0 ? { $and: filters } : {});
  const restored = Object.fromEntries(Object.entries(params).map(([name, value]) => [name, restore(value)]));
  return conditions.filter(comparesEnd).reduce(withEnd, { query, params: restored });
}

/** Adds a sort, in which the key breaks ties so that no document is on two pages. */
export function sorted(
  { query, params }: Statement,
  { field, descending }: { field: string; descending: boolean },
): Statement {
  return {
    query: `${query}\n  SORT d.@order${descending ? " DESC" : ""}${field === "_key" ? "" : ", d._key"}`,
    params: { ...params, order: [field] },
  };
}
