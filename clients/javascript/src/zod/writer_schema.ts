/** The writer schema, by which a typed write tells the server what its type declares. */

import { ConfigurationError, formatCount } from "../base/errors.js";
import { encodeDocument, RawJson, toAscii } from "../values/json.js";
import { mapFields } from "./field_decoding.js";
import { type JsonSchema, jsonSchemaOf } from "./json_schema.js";
import type { ZodSchema } from "./zod_schemas.js";

const BYTES_MAX = 64 * 1024;

/** A writer schema as compact ASCII JSON. */
export class WriterSchema extends RawJson {
  /** The constant defaults of the top-level attributes, in their stored form. */
  readonly defaults: ReadonlyMap<string, unknown>;
  #replacing: WriterSchema | undefined;

  constructor(schema: JsonSchema) {
    super(toAscii(encodeDocument(schema)));
    const properties = Object.entries(schema.properties ?? {}).filter(([, property]) => "default" in property);
    this.defaults = new Map(properties.map(([name, property]) => [name, property["default"]]));
    if (this.text.length > BYTES_MAX) {
      const [size, limit] = [formatCount(this.text.length), formatCount(BYTES_MAX)];
      throw new ConfigurationError(
        `the names and defaults of the schema take ${size} bytes (limit ${limit}): declare fewer, since a put keeps the others`,
      );
    }
  }

  /** The schema of a put that keeps no stored attribute. Its defaults still tell which attributes are unset. */
  get replacing(): WriterSchema {
    const properties = Array.from(this.defaults, ([name, value]) => [name, { default: value }] as const);
    this.#replacing ??= new WriterSchema({ properties: Object.fromEntries(properties), additionalProperties: true });
    return this.#replacing;
  }
}

const cache = /* @__PURE__ */ new WeakMap<ZodSchema, WriterSchema>();

/** The writer schema of a zod schema, derived once. */
export function writerSchemaOf(schema: ZodSchema): WriterSchema {
  let writer = cache.get(schema);
  if (writer === undefined) {
    cache.set(schema, (writer = new WriterSchema(prune(jsonSchemaOf(schema)))));
  }
  return writer;
}

/** Keeps only the keywords that the server reads. */
function prune(schema: JsonSchema): JsonSchema {
  const { properties, required = [], additionalProperties: others, prefixItems, $ref, $defs, format } = schema;
  const pruneAll = (all: object): Record<string, JsonSchema> =>
    mapFields(all, (each) => prune(each as JsonSchema)) as Record<string, JsonSchema>;
  const items = prefixItems === undefined ? schema.items : { anyOf: [...prefixItems, schema.items ?? []].flat() };
  const anyOf = schema.anyOf?.map(prune).filter(saysAnything) ?? [];
  const element = items && prune(items);
  return {
    ...(properties && { properties: pruneAll(properties) }),
    ...(required.length > 0 && { required }),
    ...("default" in schema && { default: schema["default"] }),
    ...(element && saysAnything(element) && { items: element }),
    ...(typeof others === "object" && { additionalProperties: prune(others) }),
    ...(anyOf.length > 0 && { anyOf }),
    ...($ref !== undefined && { $ref }),
    ...($defs && { $defs: pruneAll($defs) }),
    ...((format === "double" || format === "float") && { format }),
  };
}

function saysAnything(schema: JsonSchema): boolean {
  return Object.keys(schema).length > 0;
}
