/** Describes the stored form of a zod schema in JSON Schema. `z.toJSONSchema` knows neither that form nor zod/mini. */

import { ConfigurationError } from "../base/errors.js";
import { typeTag } from "../base/validation.js";
import { isDecimal } from "../values/exact_number.js";
import { mapFields } from "./field_decoding.js";
import { encodeField, jsonOf, parseStored } from "./field_encoding.js";
import {
  checksOf,
  classOf,
  isInteger,
  isZod,
  resolve,
  type ValueClass,
  type ZodCheck,
  type ZodSchema,
} from "./zod_schemas.js";

/** A JSON Schema. Only the keywords that hold other schemas are listed. */
export interface JsonSchema {
  [keyword: string]: unknown;
  properties?: Record<string, JsonSchema>;
  required?: string[];
  additionalProperties?: JsonSchema | boolean;
  items?: JsonSchema;
  prefixItems?: JsonSchema[];
  anyOf?: JsonSchema[];
  $defs?: Record<string, JsonSchema>;
}

const SQL_TYPE = "x-themis-type";
// Marks a SQL type from `.meta()`. JSON leaves it out.
const DECLARED = Symbol("declared");
const SYSTEM_ATTRIBUTES = ["_key", "_id", "_rev"];
// A function that builds a new schema at each level would never repeat one.
const DEPTH_MAX = 24;
const REPEATED_LENGTH_MAX = 4096;
const TWO_DAYS_MS = 172_800_000;
const INSTANT = { type: "string", format: "date-time", [SQL_TYPE]: "timestamptz" };
const CLASSES: Readonly<Record<string, JsonSchema>> = {
  "Temporal.Instant": INSTANT,
  "Temporal.ZonedDateTime": INSTANT,
  "Temporal.PlainDateTime": { type: "string", [SQL_TYPE]: "timestamp" },
  "Temporal.PlainDate": { type: "string", format: "date", [SQL_TYPE]: "date" },
  "Temporal.PlainTime": { type: "string", [SQL_TYPE]: "time" },
  "Temporal.Duration": { type: "number", [SQL_TYPE]: "interval" },
};
const FORMATS: Readonly<Record<string, string>> = { datetime: "date-time", date: "date", uuid: "uuid", email: "email" };

/** The argument of `setSchema` as a JSON Schema. Any validator that is left in it would accept everything. */
export function checkJsonSchema(schema: object, what: string): object {
  if (isZod(schema)) {
    return jsonSchemaOf(schema);
  }
  const values = new Set<unknown>([schema]);
  for (const value of values) {
    const fields = (Object(value) === value ? value : {}) as Record<string, unknown>;
    // "~standard" would not tell: the JSON Schemas that zod generates have it too.
    if (["parse", "validate", "assert", "~run"].some((method) => typeof fields[method] === "function")) {
      throw new ConfigurationError(
        `${what} must be a JSON Schema or a whole schema of zod 4, got a validator object: convert it first`,
      );
    }
    Object.values(fields).forEach((field) => values.add(field));
  }
  return schema;
}

/** The JSON Schema of the documents that a zod schema writes. Refinements have no equivalent, and are left out. */
export function jsonSchemaOf(root: ZodSchema): JsonSchema {
  const describer = new Describer();
  const json = withoutSystemAttributes(describer.describe(root, 0));
  const $defs = describer.definitions();
  return Object.keys($defs).length > 0 ? { ...json, $defs } : json;
}

function withoutSystemAttributes({ properties, required, anyOf, ...rest }: JsonSchema): JsonSchema {
  const isStored = (name: string): boolean => !SYSTEM_ATTRIBUTES.includes(name);
  return {
    ...rest,
    ...(properties && {
      properties: Object.fromEntries(Object.entries(properties).filter(([name]) => isStored(name))),
    }),
    ...(required && { required: required.filter(isStored) }),
    ...(anyOf && { anyOf: anyOf.map(withoutSystemAttributes) }),
  };
}

/** The stored form of a field's default; undefined if it has none that can be stored. */
export function storedDefault(field: ZodSchema): unknown {
  try {
    const { data } = field._zod.optin === undefined ? {} : field.safeParse(undefined);
    return data === undefined ? data : parseStored(jsonOf(encodeField([field], data, "")))["value"];
  } catch {
    // A write that needs the default reports why it fails.
    return undefined;
  }
}

/** Zod hides whether a default is a function, so one counts as computed if it varies, or looks like the present time. */
function isConstant(field: ZodSchema, value: unknown): boolean {
  const json = jsonOf(value);
  const times = (json.match(/\d{4}-\d\d-\d\d|\d{10,13}/g) ?? []).map((text) =>
    text.includes("-") ? Date.parse(text) : Number(text.padEnd(13, "0")),
  );
  return json === jsonOf(storedDefault(field)) && times.every((ms) => !(Math.abs(ms - Date.now()) < TWO_DAYS_MS));
}

/** Describes each container once. Further uses, as in a recursive schema, refer to a definition. */
class Describer {
  readonly #described = new Map<ZodSchema, JsonSchema>();
  readonly #names = new Map<ZodSchema, string>();

  definitions(): Record<string, JsonSchema> {
    return Object.fromEntries(
      Array.from(this.#names, ([schema, name]) => [name, withoutSqlTypes(this.#described.get(schema) ?? {})]),
    );
  }

  /** `depth` counts the containers around the value. */
  describe(schema: ZodSchema, depth: number): JsonSchema {
    const isShared = ["object", "lazy"].includes(schema._zod.def.type);
    const known = isShared ? this.#described.get(schema) : undefined;
    if (known !== undefined) {
      // A definition has no inferred SQL types, so a short one with some is repeated.
      const text = jsonOf(known);
      if (text.length <= REPEATED_LENGTH_MAX && text.includes(SQL_TYPE) && !text.includes('"$ref"')) {
        return known;
      }
      const name = this.#names.get(schema) ?? `d${String(this.#names.size + 1)}`;
      this.#names.set(schema, name);
      return { $ref: `#/$defs/${name}` };
    }
    this.#described.set(schema, {});
    const metadata = metadataOf(schema);
    const mark = SQL_TYPE in metadata ? { [DECLARED]: true } : {};
    const json = depth > DEPTH_MAX ? {} : { ...this.#structure(schema, depth), ...metadata, ...mark };
    this.#described.set(schema, json);
    return json;
  }

  #structure(schema: ZodSchema, depth: number): JsonSchema {
    const { def, values } = schema._zod;
    const member = (inner: ZodSchema): JsonSchema => this.describe(inner, depth + 1);
    const varying = (inner: ZodSchema): JsonSchema => withoutSqlTypes(member(inner));
    const limits = limitsOf(schema);
    switch (def.type) {
      case "string":
      case "template_literal":
        return { type: "string", ...limits };
      case "number":
      case "bigint":
        return isInteger(schema) ? { type: "integer", ...limits } : { type: "number", format: "double", ...limits };
      case "boolean":
      case "null":
        return { type: def.type };
      case "date":
        return INSTANT;
      case "enum":
      case "literal":
        return choiceOf([...(values ?? [])].filter((value) => value !== undefined));
      case "custom":
        return describeClass(classOf(schema));
      case "array":
      case "set":
        return { type: "array", items: member(def.type === "set" ? def.valueType : def.element), ...limits };
      case "tuple":
        return { type: "array", prefixItems: def.items.map(member), ...(def.rest && { items: varying(def.rest) }) };
      case "record":
      case "map":
        return { type: "object", additionalProperties: varying(def.valueType) };
      case "object":
        return this.#object(schema, depth);
      case "union": {
        const options = def.options.filter(({ _zod }) => _zod.def.type !== "undefined");
        return unionOf(options.map((option) => this.describe(option, depth)));
      }
      case "nullable":
        return unionOf([this.describe(def.innerType as ZodSchema, depth), { type: "null" }]);
      case "intersection":
        return intersectionOf(this.#structure(def.left, depth), this.#structure(def.right, depth));
      case "pipe":
        return this.describe(def.in._zod.def.type === "transform" ? def.out : def.in, depth);
      case "lazy":
        return this.describe(resolve(schema), depth);
      default:
        return def.innerType === undefined ? {} : this.describe(def.innerType, depth);
    }
  }

  #object({ _zod: { def } }: ZodSchema, depth: number): JsonSchema {
    const fields = Object.entries(def.shape);
    const property = (field: ZodSchema): JsonSchema => {
      const value = storedDefault(field);
      const hasDefault = value !== undefined && isConstant(field, value);
      return { ...this.describe(field, depth + 1), ...(hasDefault && { default: value }) };
    };
    const { catchall } = def;
    const isRequired = ({ _zod }: ZodSchema): boolean =>
      _zod.optin === undefined && !["any", "unknown", "undefined"].includes(_zod.def.type);
    return {
      type: "object",
      properties: Object.fromEntries(fields.map(([name, field]) => [name, property(field)])),
      required: fields.filter(([, field]) => isRequired(field)).map(([name]) => name),
      ...(catchall && {
        additionalProperties: catchall._zod.def.type !== "never" && withoutSqlTypes(this.describe(catchall, depth + 2)),
      }),
    };
  }
}

/** Drops the inferred SQL types at any depth, since the server refuses one in a union, map or recursion. */
function withoutSqlTypes(json: JsonSchema): JsonSchema {
  const { properties, items, prefixItems } = json;
  return {
    ...Object.fromEntries(Object.entries(json).filter(([keyword]) => keyword !== SQL_TYPE)),
    ...(DECLARED in json && { [DECLARED]: true, [SQL_TYPE]: json[SQL_TYPE] }),
    ...(properties && { properties: mapFields(properties, (each) => withoutSqlTypes(each as JsonSchema)) }),
    ...(items && { items: withoutSqlTypes(items) }),
    ...(prefixItems && { prefixItems: prefixItems.map(withoutSqlTypes) }),
  } as JsonSchema;
}

/** What `.meta()` and `.describe()` have added, such as a title or a SQL type. */
function metadataOf(schema: ZodSchema): JsonSchema {
  const { __zod_globalRegistry: registry } = globalThis as { __zod_globalRegistry?: Map<unknown, object> };
  const metadata = (schema as { meta?: () => object | undefined }).meta?.() ?? registry?.get(schema) ?? {};
  return Object.fromEntries(Object.entries(metadata).filter(([name]) => name !== "id"));
}

function describeClass(Class: ValueClass | undefined): JsonSchema {
  if (Class === undefined) {
    return {};
  }
  const { prototype } = Class;
  if (prototype === Uint8Array.prototype || prototype instanceof Uint8Array) {
    return { type: "string", contentEncoding: "base64" };
  }
  if ("BYTES_PER_ELEMENT" in Class) {
    const format = prototype === Float32Array.prototype ? "float" : "double";
    return { type: "array", items: { type: "number", format } };
  }
  if (isDecimal(prototype)) {
    return { type: "number", format: "decimal" };
  }
  return prototype === Date.prototype ? INSTANT : (CLASSES[typeTag(prototype)] ?? {});
}

function choiceOf(values: readonly unknown[]): JsonSchema {
  const typeOf = (value: unknown): string =>
    value === null ? "null" : typeof value === "bigint" || Number.isInteger(value) ? "integer" : typeof value;
  const types = [...new Set(values.map(typeOf))];
  return { type: types.length === 1 ? types[0] : types, enum: values };
}

/** A nullable value keeps its keywords in place, where a SQL type must stand. */
function unionOf(options: readonly JsonSchema[]): JsonSchema {
  const [only, ...others] = options.filter(({ type }) => type !== "null");
  if (only?.["type"] === undefined || others.length > 0) {
    return { anyOf: options.map(withoutSqlTypes) };
  }
  const { type, enum: values } = only;
  return options.length === 1 || [type].flat().includes("null")
    ? only
    : {
        ...only,
        type: [type, "null"].flat(),
        ...(Array.isArray(values) && { enum: [...(values as unknown[]), null] }),
      };
}

/** Objects are merged, because a writer schema has no `allOf`. */
function intersectionOf(left: JsonSchema, right: JsonSchema): JsonSchema {
  if (left.anyOf ?? right.anyOf) {
    const pairs = (left.anyOf ?? [left]).flatMap((one) =>
      (right.anyOf ?? [right]).map((other) => [one, other] as const),
    );
    return { anyOf: pairs.map(([one, other]) => withoutSqlTypes(intersectionOf(one, other))) };
  }
  if (left.properties === undefined || right.properties === undefined) {
    return { allOf: [left, right].map(withoutSqlTypes) };
  }
  const properties = { ...left.properties };
  for (const [name, property] of Object.entries(right.properties)) {
    const other = Object.hasOwn(properties, name) ? properties[name] : undefined;
    properties[name] = other === undefined ? property : intersectionOf(other, property);
  }
  return { ...left, ...right, properties, required: [...new Set([left.required ?? [], right.required ?? []].flat())] };
}

/** The keywords for the constraints of a string, a number or an array. */
function limitsOf(schema: ZodSchema): JsonSchema {
  const unit = schema._zod.def.type === "string" ? "Length" : "Items";
  return Object.assign({}, ...checksOf(schema).map((check) => keywordsOf(check, unit))) as JsonSchema;
}

function keywordsOf(check: ZodCheck, unit: string): JsonSchema {
  const { inclusive, value, minimum, maximum, length, size, pattern, local } = check;
  const format = local === true ? undefined : FORMATS[check.format ?? ""];
  // An infinite bound has no JSON.
  const bound = (keyword: string): JsonSchema => (Number.isFinite(Number(value)) ? { [keyword]: value } : {});
  switch (check.check) {
    case "greater_than":
      return bound(inclusive === true ? "minimum" : "exclusiveMinimum");
    case "less_than":
      return bound(inclusive === true ? "maximum" : "exclusiveMaximum");
    case "multiple_of":
      // Of a fraction, zod tolerates rounding errors that the server would refuse.
      return Number.isInteger(Number(value)) ? { multipleOf: value } : {};
    case "min_length":
    case "min_size":
      return { [`min${unit}`]: minimum };
    case "max_length":
    case "max_size":
      return { [`max${unit}`]: maximum };
    case "length_equals":
    case "size_equals":
      return { [`min${unit}`]: length ?? size, [`max${unit}`]: length ?? size };
    case "string_format":
      // A JSON Schema's pattern has no flags.
      return {
        ...(format && { format }),
        ...(pattern && /^[gu]*$/.test(pattern.flags) && { pattern: pattern.source }),
      };
    default:
      return {};
  }
}
