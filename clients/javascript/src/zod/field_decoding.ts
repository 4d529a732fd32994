/** Converts stored JSON to the values that a schema expects, without losing digits that they cannot hold. */

import { isObject } from "../base/shapes.js";
import { typeTag } from "../base/validation.js";
import { ExactNumber, isDecimal, isExactNumber, isJsonNumber, parseExactly } from "../values/exact_number.js";
import { durationSeconds, isInstantText, rememberInstant } from "../values/time_values.js";
import { ANY, classOf, memberOf, optionsFor, unwrap, type ValueClass, type ZodSchema } from "./zod_schemas.js";

/** The stored number behind each object that a codec has made from its nearest double. */
export const roundedNumbers = /* @__PURE__ */ new WeakMap<object, ExactNumber>();

/** Whether a value is an object of fields, as opposed to an array, a date or a decimal. */
export function isFields(value: unknown): value is Record<string, unknown> {
  return typeTag(value) === "Object" && typeof (value as { toJSON?: unknown }).toJSON !== "function";
}

/** A copy of an object with each value converted. */
export function mapFields(fields: object, convert: (value: unknown, name: string) => unknown): Record<string, unknown> {
  const copy: Record<string, unknown> = { ...fields };
  for (const name of Object.keys(copy)) {
    copy[name] = convert(copy[name], name);
  }
  return copy;
}

/** A query returns a missing attribute or member as null, which a field that is only optional would refuse. */
export function withoutAbsent(outer: ZodSchema, value: unknown): unknown {
  const schema = unwrap(outer);
  if (schema._zod.def.type === "pipe") {
    return withoutAbsent(schema._zod.def.in, value);
  }
  const fields = (schema !== ANY && (Array.isArray(value) || isFields(value)) ? value : {}) as Record<string, unknown>;
  for (const [name, member] of Object.entries(fields)) {
    const field = memberOf(schema, name) ?? ANY;
    if (member !== null) {
      withoutAbsent(field, member);
    } else if (!Array.isArray(value) && field._zod.optin !== undefined && field.safeParse(null).error !== undefined) {
      Reflect.deleteProperty(fields, name);
    }
  }
  return value;
}

/** The input for a schema. A value that does not fit is returned unchanged, for the schema to report. */
export function revive(outer: ZodSchema, stored: unknown): unknown {
  const schema = unwrap(outer);
  const { def } = schema._zod;
  switch (def.type) {
    case "number":
      return typeof stored === "bigint" || isDecimal(stored) ? Number(stored) : stored;
    case "bigint":
      return Number.isSafeInteger(stored) ? BigInt(stored as number) : stored;
    case "date":
      return isInstantText(stored) ? new Date(stored) : stored;
    case "any":
    case "unknown":
      if (schema !== ANY) {
        return stored;
      }
      break;
    case "custom": {
      const Class = classOf(schema);
      return Class === undefined ? stored : instanceOf(Class, stored);
    }
    case "pipe":
      return revive(def.in, stored);
    case "intersection":
      return revive(def.right, revive(def.left, stored));
    case "union": {
      const options = optionsFor(def, stored);
      for (const option of options) {
        const value = revive(option, stored);
        if (options.length === 1 || option.safeParse(value).error === undefined) {
          return value;
        }
      }
      return stored;
    }
  }
  if (Array.isArray(stored)) {
    const items = stored.map((item, at) =>
      revive(def.type === "array" ? def.element : (memberOf(schema, String(at)) ?? ANY), item),
    );
    return def.type === "set" ? new Set(items) : items;
  }
  if (isFields(stored)) {
    const fields = mapFields(stored, (value, name) => revive(memberOf(schema, name) ?? ANY, value));
    return def.type === "map" ? new Map(Object.entries(fields)) : fields;
  }
  // Other validators know no ExactNumber. `keepPrecision` puts it back.
  return schema === ANY && isExactNumber(stored) ? Number(stored) : stored;
}

/** Reads bytes, a decimal or a value of Temporal, also from the forms that older clients stored. */
function instanceOf(Class: ValueClass, stored: unknown): unknown {
  const { prototype } = Class;
  const tag = typeTag(prototype);
  const text = isObject(stored) && !isDecimal(stored) ? "" : String(stored);
  try {
    if (prototype === Uint8Array.prototype || prototype instanceof Uint8Array) {
      const bytes = typeof stored === "string" ? fromBase64(stored) : isObject(stored) ? stored["data"] : stored;
      return Array.isArray(bytes) || bytes instanceof Uint8Array ? Class.from(bytes) : stored;
    }
    if ("BYTES_PER_ELEMENT" in Class) {
      return Array.isArray(stored) ? Class.from(stored) : stored;
    }
    if (tag === "Temporal.Duration") {
      const seconds = durationSeconds(text) ?? (text.includes("e") ? Number(text).toFixed(9) : text);
      return Class.from(seconds.replace(/^(-?)(.*)$/, "$1PT$2S"));
    }
    if (tag.startsWith("Temporal.")) {
      return Class.from(tag === "Temporal.ZonedDateTime" && !text.endsWith("]") ? `${text}[UTC]` : text);
    }
    const fits = isDecimal(prototype) ? isJsonNumber(text) : prototype === Date.prototype && isInstantText(text);
    return fits ? new Class(text) : stored;
  } catch {
    // The schema reports the field.
    return stored;
  }
}

function fromBase64(text: string): Uint8Array {
  const binary = atob(text);
  return new Uint8Array(binary.length).map((_, at) => binary.charCodeAt(at));
}

/**
 * Records the digits that the Dates and codecs of a parsed value have lost, so that writing it back changes nothing.
 *
 * The server does that for a `z.number()`. With `isOpaque` it knows no such field, so doubles get their digits back.
 */
export function keepPrecision(stored: unknown, parsed: unknown, isOpaque = false): unknown {
  if (stored === parsed) {
    return parsed;
  }
  if (typeof stored === "string" && parsed instanceof Date) {
    rememberInstant(parsed, stored);
  } else if (typeof stored === "bigint" || isDecimal(stored)) {
    const exact = parseExactly(stored.toString());
    if (isObject(parsed) && exact instanceof ExactNumber) {
      roundedNumbers.set(parsed, exact);
    }
    return isOpaque && parsed === Number(exact) ? exact : parsed;
  } else if (parsed instanceof Set && Array.isArray(stored)) {
    return new Set(keepPrecision(stored, [...parsed], isOpaque) as unknown[]);
  } else if (parsed instanceof Map && isObject(stored)) {
    parsed.forEach((value, name: string) => parsed.set(name, keepPrecision(stored[name], value, isOpaque)));
  } else if (Object(stored) === stored && (Array.isArray(parsed) || isFields(parsed))) {
    return keepInMembers(stored as Record<string, unknown>, parsed as Record<string, unknown>, isOpaque);
  }
  return parsed;
}

function keepInMembers(stored: Record<string, unknown>, parsed: Record<string, unknown>, isOpaque: boolean): unknown {
  let result = parsed;
  for (const name of Array.isArray(parsed) ? parsed.keys() : Object.keys(parsed)) {
    const value = keepPrecision(stored[name], parsed[name], isOpaque);
    if (!Object.is(value, parsed[name])) {
      result = Object.isFrozen(result) ? Object.assign(Array.isArray(result) ? [] : {}, result) : result;
      result[name] = value;
    }
  }
  return Object.isFrozen(parsed) ? Object.freeze(result) : result;
}
