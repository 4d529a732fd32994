/** Restores the stored fields that a schema has stripped, so that writing the result back does not remove them. */

import { isFields, revive } from "../zod/field_decoding.js";
import { ANY, memberOf, optionsFor, unwrap, type ZodSchema } from "../zod/zod_schemas.js";

/** A parsed value with the undeclared fields of its stored form, at any depth outside of codecs and transforms. */
export function keepUndeclared(schemas: readonly ZodSchema[], stored: unknown, parsed: unknown): unknown {
  if (stored === parsed || typeof stored !== "object" || stored === null || Object(parsed) !== parsed) {
    return parsed;
  }
  const containers = schemas.flatMap((schema) => containersOf(schema, stored));
  if (containers.length === 0) {
    return parsed;
  }
  const membersOf = (name: string): ZodSchema[] => containers.flatMap((each) => memberOf(each, name) ?? []);
  const keep = (value: unknown, name: string | number): unknown =>
    typeof value === "object" ? keepUndeclared(membersOf(String(name)), Reflect.get(stored, name), value) : value;
  let result = parsed;
  if (parsed instanceof Set) {
    result = new Set(Array.from(parsed, keep));
  } else if (parsed instanceof Map) {
    result = new Map(Array.from(parsed as Map<string, unknown>, ([name, value]) => [name, keep(value, name)]));
  } else if (Array.isArray(parsed) && Array.isArray(stored) && parsed.length === stored.length) {
    const mayReorder = containers.some((each) => each === ANY || each._zod.def.checks?.some(({ _zod }) => _zod.def.tx));
    result = parsed.map((item: unknown, at) => (mayReorder && differs(stored[at], item) ? item : keep(item, at)));
  } else if (isFields(stored) && Object.getPrototypeOf(parsed) === Object.prototype) {
    result = Object.fromEntries([
      ...Object.entries(parsed as object).map(([name, value]) => [name, keep(value, name)]),
      ...Object.entries(stored).filter(([name]) => !Object.hasOwn(parsed as object, name)),
    ]);
  }
  return Object.isFrozen(parsed) ? Object.freeze(result) : result;
}

/** The schemas that have parsed a value field by field. */
function containersOf(outer: ZodSchema, stored: unknown): ZodSchema[] {
  const schema = unwrap(outer);
  const { def } = schema._zod;
  switch (def.type) {
    case "union": {
      const options = optionsFor(def, stored);
      const chosen = options.find((each) => options.length === 1 || !each.safeParse(revive(each, stored)).error);
      return chosen === undefined ? [] : containersOf(chosen, stored);
    }
    case "intersection":
      return [def.left, def.right].flatMap((side) => containersOf(side, stored));
    case "pipe":
      return [];
    default:
      return [schema];
  }
}

/** Whether two elements disagree in a string or a number, so that they may not be the same element. */
function differs(stored: unknown, parsed: unknown): boolean {
  return (
    isFields(stored) &&
    isFields(parsed) &&
    Object.entries(stored).some(
      ([name, value]) => typeof value !== "object" && typeof parsed[name] === typeof value && parsed[name] !== value,
    )
  );
}
