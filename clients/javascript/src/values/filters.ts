/** Converts filters and sorts to their form in a request. */

import { ConfigurationError } from "../base/errors.js";
import { checkChoice, invalidArgument, typeTag } from "../base/validation.js";
import { encodeStrict, RawJson } from "./json.js";

// More than the operators of a filter can nest.
const DEPTH_MAX = 64;
const RANGE_OPERATOR = /^\$[gl]te?$/;
const SIGNS = new Map<unknown, string>([
  [1, ""],
  ["asc", ""],
  [-1, "-"],
  ["desc", "-"],
]);

/** Option of the calls that take a filter or a `pull`. */
export interface ArrayMatchingOption {
  /** With `"elements"`, the default, a filter also matches the elements of arrays. `"whole"` compares them as one value. */
  readonly arrayMatching?: "elements" | "whole" | undefined;
}

/** Encodes a filter or the operands of `pull`, with `$regex` in place of each RegExp. */
export function encodeFilter(filter: unknown): RawJson {
  return new RawJson(encodeStrict(withPatterns(filter, 0)));
}

/** Refuses the bound of a range whose stored form does not sort like it. */
export function checkBound(bound: unknown): void {
  if (["Uint8Array", "ArrayBuffer"].includes(typeTag(bound))) {
    throw new ConfigurationError("bytes are stored as base64, which has no order: compare them for equality");
  }
}

function withPatterns(value: unknown, depth: number): unknown {
  if (
    typeof value !== "object" ||
    value === null ||
    "toJSON" in value ||
    value instanceof RawJson ||
    depth > DEPTH_MAX
  ) {
    return value;
  }
  switch (typeTag(value)) {
    case "RegExp": {
      // The flags d and g do not change what matches. The server refuses those that it lacks.
      const { source, flags } = value as RegExp;
      return { $regex: source, $options: flags.replace(/[dg]/g, "") };
    }
    case "Array":
      return (value as unknown[]).map((item) => withPatterns(item, depth + 1));
    case "Object":
      return Object.fromEntries(
        Object.entries(value).map(([name, field]) => {
          if (RANGE_OPERATOR.test(name)) {
            checkBound(field);
          }
          return [name, withPatterns(field, depth + 1)];
        }),
      );
    default:
      return value;
  }
}

/** The `array_matching` of a request. It goes with every filter, because not every supported server defaults to it. */
export function arrayMatchingOf(chosen: unknown, hasFilter: boolean): string | undefined {
  const matching = checkChoice((chosen ?? "elements") as string, "arrayMatching", ["elements", "whole"]);
  return hasFilter ? matching : undefined;
}

/** A sort as paths with signs. */
export function sortPaths(sort: unknown): string[] | undefined {
  if (sort === undefined || sort === null) {
    return undefined;
  }
  if (typeof sort !== "object" || typeTag(sort) !== "Object") {
    return (sort instanceof Map ? [...sort] : [sort].flat()).map(signedPath);
  }
  const fields = Object.entries(sort);
  if (fields.length > 1 && fields.some(([path]) => /^\d+$/.test(path))) {
    throw invalidArgument("a sort with a numeric name", "an array, because an object reorders such names", sort);
  }
  return fields.map(signedPath);
}

function signedPath(field: unknown): string {
  if (typeof field === "string") {
    return field;
  }
  const [path, direction] = Array.isArray(field) && field.length === 2 ? (field as unknown[]) : [];
  const sign = SIGNS.get(direction);
  if (typeof path !== "string" || path.startsWith("-") || sign === undefined) {
    throw invalidArgument("a sort field", "a path, or an unsigned path with 1 or -1", field);
  }
  return sign + path;
}
