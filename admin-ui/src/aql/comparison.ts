/** What the user means by an operator and typed text, for the filter of documents and the query builder alike. */

import type { Api } from "@/api/call";
import { readList, readValue, type ValueType, valueTypeOf } from "@/values/input";
import { fromTyped } from "@/values/json";
import { dayAfter, isDate } from "@/values/times";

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

export const takesValue = (operator: string): boolean => operator !== "null" && operator !== "notNull";

/** What a sample tells of an attribute. */
export interface Sampled {
  /** Of its values and, where those are arrays, their elements. */
  type: ValueType;
  hasArrays: boolean;
}

export function sampledAs(path: string, fields: readonly Api["SampledField"][]): Sampled {
  const samples = fields.filter((field) => [path, `${path}[*]`].includes(field.path));
  return {
    type: path === "_key" ? "string" : valueTypeOf(samples),
    hasArrays: samples.some(({ types }) => "array" in types),
  };
}

/** The value to compare an attribute with. Throws with the reason if the text is not of the attribute's type. */
export function operandOf(operator: string, typed: string, { type, hasArrays }: Sampled): unknown {
  if (!takesValue(operator)) return undefined;
  if (operator === "IN") return readList(typed, type);
  if (operator === "STARTS_WITH" || operator === "CONTAINS") return readValue(typed, "string");
  if (operator === "MATCHES" || (hasArrays && typed.startsWith("["))) return fromTyped(typed);
  return readValue(typed, type);
}

export type Comparison = [operator: string, value: unknown];

/**
 * For an attribute of times, a date means its whole day in UTC, whereas AQL takes it for midnight.
 * Returns alternatives, each of comparisons that must all hold; undefined if there is no such date.
 */
export function withWholeDays(operator: string, value: unknown): Comparison[][] | undefined {
  const values: unknown[] = operator === "IN" && Array.isArray(value) ? value : [value];
  if (!values.some(isDate)) return undefined;
  if (operator === "==" || operator === "IN")
    return values.map((one): Comparison[] =>
      isDate(one)
        ? [
            [">=", one],
            ["<", dayAfter(one)],
          ]
        : [["==", one]],
    );
  const exclusive = { "<=": "<", ">": ">=" }[operator];
  return exclusive && isDate(value) ? [[[exclusive, dayAfter(value)]]] : undefined;
}
