/**
 * Converts a value to the stored side of its zod schema, by running the schema's codecs backwards.
 *
 * Unlike `z.encode` it checks types but no constraints, because the bound of a filter need not be a valid value.
 */

import { EncodingError, ThemisError } from "../base/errors.js";
import { typeTag } from "../base/validation.js";
import { isDecimal } from "../values/exact_number.js";
import { decodeJson, encodeDocument, EXACT_DECIMALS } from "../values/json.js";
import { schemaMismatch } from "../values/schema.js";
import { finerInstant } from "../values/time_values.js";
import { isFields, keepPrecision, mapFields, revive, roundedNumbers } from "./field_decoding.js";
import { classOf, fieldOf, memberOf, optionsFor, unwrap, variantsOf, type ZodSchema } from "./zod_schemas.js";

/**
 * Encodes a value by each of the schemas that its field may have. Those that take it must agree.
 *
 * With `isLoose`, undeclared fields are kept instead of refused.
 */
export function encodeField(schemas: readonly ZodSchema[], value: unknown, path: string, isLoose = false): unknown {
  const [first, ...others] = encodings(schemas, value, path, (schema) => encode(schema, value, path, isLoose));
  if (others.some((other) => other !== first && jsonOf(other) !== jsonOf(first))) {
    throw new EncodingError(`the members of a union store ${path} in different forms: give them the same codec`);
  }
  return first;
}

/** The path of a field within another. */
export function childPath(path: string, name: string): string {
  return path === "" ? name : `${path}.${name}`;
}

/** Parses JSON as a read does. */
export function parseStored(json: string): Record<string, unknown> {
  return decodeJson(json, EXACT_DECIMALS) as Record<string, unknown>;
}

/** What a schema makes of an encoded value once that has been stored. */
export function readBack(schema: ZodSchema, encoded: unknown): ReturnType<ZodSchema["safeParse"]> {
  const stored = parseStored(jsonOf(encoded))["value"];
  const result = schema.safeParse(revive(schema, stored));
  return result.error === undefined ? { data: keepPrecision(stored, result.data, true) } : result;
}

/** Whether a value is a number of any kind. */
export function isNumeric(value: unknown): boolean {
  return typeof value === "number" || typeof value === "bigint" || isDecimal(value);
}

/** The JSON of any value, as the member `value` of an object. */
export function jsonOf(value: unknown): string {
  return encodeDocument({ value });
}

/** The results of the schemas that take the value. Throws if none does. */
function encodings(
  schemas: readonly ZodSchema[],
  value: unknown,
  path: string,
  by: (schema: ZodSchema) => unknown,
): unknown[] {
  let failure: ThemisError | undefined;
  const results = schemas.flatMap((schema) => {
    try {
      return [by(schema)];
    } catch (error) {
      if (!(error instanceof ThemisError)) {
        throw error;
      }
      failure ??= error;
      return [];
    }
  });
  if (results.length === 0) {
    throw failure ?? mismatch(value, path);
  }
  return results;
}

function encode(outer: ZodSchema, value: unknown, path: string, isLoose = false): unknown {
  const schema = unwrap(outer);
  const { def } = schema._zod;
  if (value === undefined || (value === null && (def.type !== "pipe" || def.out.safeParse(null).error !== undefined))) {
    return value;
  }
  if (!hasType(schema, value)) {
    throw mismatch(value, path);
  }
  const member = (item: unknown, name: string): unknown => {
    const known = memberOf(schema, name);
    const at = childPath(path, name);
    if (known !== undefined) {
      return encode(known, item, at, isLoose);
    }
    const variants = variantsOf(schema, value);
    const isKept = isLoose && variants.every((variant) => memberOf(variant, name) === undefined);
    return item === undefined || isKept ? item : encodeField(fieldOf(variants, name, at), item, at, isLoose);
  };
  switch (def.type) {
    case "string":
      // Such as `trim` and `toLowerCase`, which a read applies too.
      return (def.checks ?? []).reduce<unknown>((text, { _zod }) => _zod.def.tx?.(text) ?? text, value);
    case "pipe":
      return def.reverseTransform === undefined ? encodeOneWay(schema, value, path) : reverse(schema, value, path);
    case "union":
      return encodeUnion(optionsFor(def, value), value, path, isLoose);
    case "intersection":
      return isFields(value) ? mapFields(value, member) : encode(def.left, value, path, isLoose);
    case "object":
      return mapFields(withDefaults(def.shape, value as Record<string, unknown>), member);
    case "record":
      return mapFields(value as object, member);
    case "map":
      return mapFields(Object.fromEntries(value as Map<string, unknown>), member);
    case "array":
      return (value as unknown[]).map((item) => encode(def.element, item, path, isLoose));
    case "tuple":
    case "set":
      return Array.from(value as Iterable<unknown>, (item, at) => member(item, String(at)));
    default:
      return value;
  }
}

function encodeUnion(options: readonly ZodSchema[], value: unknown, path: string, isLoose: boolean): unknown {
  return encodings(options, value, path, (option) => {
    const encoded = encode(option, value, path, isLoose);
    // Field names no longer tell the options apart, so choose as a read does.
    const issues = isLoose && options.length > 1 ? readBack(option, encoded).error?.issues : undefined;
    if (issues?.some((issue) => !["_key", "_rev", "_id"].includes(issue.path[0] as string)) === true) {
      throw schemaMismatch(path || "the document", issues);
    }
    return encoded;
  })[0];
}

function hasType(schema: ZodSchema, value: unknown): boolean {
  const { def, values } = schema._zod;
  switch (def.type) {
    case "string":
    case "boolean":
      return typeof value === def.type || typeTag(value).toLowerCase() === def.type;
    case "date":
    case "array":
    case "object":
    case "set":
    case "map":
    case "null":
    case "undefined":
      return typeTag(value).toLowerCase() === def.type;
    case "template_literal":
      return typeof value === "string";
    case "tuple":
      return Array.isArray(value);
    case "record":
      return isFields(value);
    case "number":
    case "bigint":
      return isNumeric(value);
    case "literal":
    case "enum":
      return values?.has(value) === true;
    case "custom":
      return Boolean(def.fn(value)) || (isDecimal(classOf(schema)?.prototype) && isNumeric(value));
    default:
      return true;
  }
}

/** Stores the defaults, so that a filter sees what a read does. */
function withDefaults(shape: Readonly<Record<string, ZodSchema>>, fields: Record<string, unknown>): object {
  let complete = fields;
  for (const name in shape) {
    const fallback = fields[name] === undefined ? shape[name]?.safeParse(undefined).data : undefined;
    complete = fallback === undefined ? complete : { ...complete, [name]: fallback };
  }
  return complete;
}

function reverse({ _zod: { def } }: ZodSchema, value: unknown, path: string): unknown {
  // The codec takes its own types, such as a Set, and a bigint rather than the number 1.
  const output = revive(def.out, encode(def.out, value, path));
  const context = { value: output, issues: [] };
  let input: unknown;
  try {
    input = def.reverseTransform?.(output, context);
  } catch (cause) {
    throw new EncodingError(`the codec of ${path || "the document"} threw while encoding`, { cause });
  }
  if (context.issues.length > 0) {
    throw mismatch(value, path);
  }
  const exact = roundedNumbers.get(value as object);
  if (exact !== undefined && Number(exact) === input) {
    return exact;
  }
  return encode(def.in, typeof input === "string" ? finerInstant(value as object, input) : input, path);
}

/** A transform has no inverse, so its result can be stored only if it reads back as itself. */
function encodeOneWay(schema: ZodSchema, value: unknown, path: string): unknown {
  const { def } = schema._zod;
  const output = encode(def.out, value, path);
  if (def.out._zod.def.type !== "transform" && def.in._zod.def.reverseTransform !== undefined) {
    return encode(def.in, output, path);
  }
  const { data, error } = readBack(schema, output);
  if (error !== undefined || !isPreserved(data, value)) {
    throw new EncodingError(
      `${path || "the document"} would not read back as the same value: replace its transform with z.codec`,
    );
  }
  return output;
}

/** Whether a value that was read has all that was written. It may have gained defaults. */
export function isPreserved(read: unknown, written: unknown): boolean {
  return isSame(parseStored(jsonOf(read)), parseStored(jsonOf(written)));
}

function isSame(read: unknown, written: unknown): boolean {
  if (Object(written) !== written || Object(read) !== read) {
    return read === written;
  }
  return Object.entries(written as object).every(([name, value]) => isSame(Reflect.get(read as object, name), value));
}

function mismatch(value: unknown, path: string): EncodingError {
  return new EncodingError(
    `the schema does not allow this ${typeTag(value)} for ${path || "the document"}`,
    path === "" ? {} : { field: path },
  );
}
