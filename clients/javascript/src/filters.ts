/** Converts filters and sorts to their form in a request. */

import type { ValueFormats } from "./formats.js";
import { encodeStrict, RawJson } from "./json.js";
import { invalidArgument, typeTag } from "./validation.js";

// More than the operators of a filter can nest.
const DEPTH_MAX = 64;
const PULL_CONDITION = /"\$(?!each")\w+":/;
const RANGE_OPERATOR = /^\$[gl]te?$/;
const SIGNS = new Map<unknown, string>([
  [1, ""],
  ["asc", ""],
  [-1, "-"],
  ["desc", "-"],
]);

/** Encodes a filter or the operands of `pull`, with `$regex` in place of each RegExp. */
export function encodeFilter(filter: unknown, formats: ValueFormats, isWrite = false): RawJson {
  const checkBound = (bound: unknown): void => {
    formats.checkBound(bound, isWrite);
  };
  return new RawJson(encodeStrict(withPatterns(filter, 0, checkBound), formats));
}

function withPatterns(value: unknown, depth: number, checkBound: (bound: unknown) => void): unknown {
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
      return (value as unknown[]).map((item) => withPatterns(item, depth + 1, checkBound));
    case "Object":
      return Object.fromEntries(
        Object.entries(value).map(([name, field]) => {
          if (RANGE_OPERATOR.test(name)) {
            checkBound(field);
          }
          return [name, withPatterns(field, depth + 1, checkBound)];
        }),
      );
    default:
      return value;
  }
}

/**
 * The `array_matching` of a request.
 *
 * A 0.5 node would take a nested pattern or condition for a value. Naming the default makes it refuse the request.
 */
export function matchingToSend<M>(chosen: M | undefined, filter?: RawJson, pull?: RawJson): M | "checked" | undefined {
  if (filter === undefined && pull === undefined) {
    return undefined;
  }
  const isNew = filter?.text.includes('"$regex":') === true || PULL_CONDITION.test(pull?.text ?? "");
  return chosen ?? (isNew ? "checked" : undefined);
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
