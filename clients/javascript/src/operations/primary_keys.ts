/** Maps the primary key values of a collection to entity keys. */

import type { CollectionSchema } from "../_generated/models.js";
import { isCollectionSchema, isSequenceValue } from "../_generated/shapes.js";
import { ApiError, SchemaViolationError } from "../base/errors.js";
import { newUuid } from "../base/ids.js";
import { invoke } from "../core/calls.js";
import type { ClientCore } from "../core/core.js";
import type { CallOptions } from "../core/options.js";
import { rowKey } from "../keys/names.js";
import { decodeJson } from "../values/json.js";
import type { WriterSchema } from "../zod/writer_schema.js";
import { type CollectionRef, type DocumentKey, isUrn, type KeyResolver, keyResolver } from "./addresses.js";
import { isNotFoundCode } from "./entities.js";

/** Derives the primary key as the server does. Returns null for invalid values, which the server reports. */
export function primaryKeyOf(json: string, schema: CollectionSchema, writer: WriterSchema | undefined): string | null {
  return keyOf(withoutUnset(json, schema, writer), schema);
}

/** A generated attribute that has the default of the writer's type is yet to be generated. */
function withoutUnset(
  json: string,
  { generated }: CollectionSchema,
  writer: WriterSchema | undefined,
): Record<string, unknown> {
  const document = decodeJson(json) as Record<string, unknown>;
  for (const name in generated) {
    if (document[name] === writer?.defaults.get(name)) {
      Reflect.deleteProperty(document, name);
    }
  }
  return document;
}

/**
 * A new key for a row that lacks generated primary key values, which the server then takes from the key. Null if it
 * lacks none, or if any new UUID will do.
 */
export async function generateKey(
  core: ClientCore,
  { namespace, name: collection }: CollectionRef,
  json: string,
  schema: CollectionSchema,
  writer: WriterSchema | undefined,
  options: CallOptions,
): Promise<string | null> {
  const kinds = Object.entries(schema.generated).filter(([name]) => schema.primary_key.includes(name));
  if (kinds.length === 0 || (schema.primary_key.length === 1 && kinds[0]?.[1] === "uuid")) {
    return null;
  }
  const document = withoutUnset(json, schema, writer);
  // With it, the right to insert suffices.
  const query = core.router.lacksWriterSchemas ? {} : { collection };
  const now = new Date().toISOString();
  const times: Record<string, string> = {
    now,
    now_without_zone: now.slice(0, -1),
    now_sql: now.slice(0, 19).replace("T", " "),
    today: now.slice(0, 10),
  };
  const lacking = kinds.filter(([name]) => !Object.hasOwn(document, name) || document[name] === null);
  for (const [name, kind] of lacking as [string, string][]) {
    const path = { namespace, sequence: kind.slice("sequence:".length) };
    document[name] = kind.startsWith("sequence:")
      ? (await invoke(core, "nextValue", isSequenceValue, options, { path, query })).value
      : kind === "uuid"
        ? newUuid()
        : times[kind];
  }
  return lacking.length > 0 ? keyOf(document, schema) : null;
}

/** The key under which the server would accept a rejected row. It has the row's generated values. */
export function offeredKey(error: unknown): string | null {
  const key = error instanceof SchemaViolationError ? error.problem["key"] : undefined;
  return typeof key === "string" ? key : null;
}

function keyOf(document: Record<string, unknown>, described: CollectionSchema): string | null {
  const { schema, primary_key: columns, generated } = described;
  const properties = schema["properties"] as Record<string, { default?: unknown } | undefined> | undefined;
  const defaultOf = (name: string): unknown =>
    Object.hasOwn(generated, name) ? undefined : properties?.[name]?.default;
  const values = columns.map((name) => (Object.hasOwn(document, name) ? document[name] : defaultOf(name)));
  if (!values.every((value) => typeof value === "string" || typeof value === "bigint" || Number.isSafeInteger(value))) {
    return null;
  }
  const parts = values.map(String);
  return rowKey(
    (parts.length > 1 ? parts.map((part) => part.replaceAll("%", "%25").replaceAll(",", "%2C")) : parts).join(","),
  );
}

/** Fetches the schema of a collection; null if it has no primary key. */
export async function primaryKeySchema(
  core: ClientCore,
  { namespace, name }: Omit<CollectionRef, "model">,
  options: CallOptions,
): Promise<CollectionSchema | null> {
  try {
    const schema = await invoke(core, "getSchema", isCollectionSchema, options, {
      path: { namespace, collection: name },
    });
    return schema.primary_key.length > 0 ? schema : null;
  } catch (error) {
    if (error instanceof ApiError && (error.code === "schema_not_found" || isNotFoundCode(error.code))) {
      return null;
    }
    throw error;
  }
}

/**
 * Runs an operation with a resolver for its keys that also accepts primary key values such as "2026/42".
 *
 * The schema is fetched only if a key is not a valid name. Otherwise the operation starts synchronously, and so encodes
 * its document before the caller can change it.
 */
export async function withRowKeys<R>(
  core: ClientCore,
  collection: Record<keyof CollectionRef, string>,
  keys: readonly DocumentKey[],
  options: CallOptions,
  run: (locate: KeyResolver) => R | Promise<R>,
): Promise<R> {
  const locate = keyResolver(collection.model, collection.namespace, collection.name);
  const idPrefix = `${collection.name}/`;
  const isInvalidName = (key: DocumentKey): key is string => {
    if (typeof key !== "string" || isUrn(key)) {
      return false;
    }
    const name = key.startsWith(idPrefix) ? key.slice(idPrefix.length) : key;
    return rowKey(name) !== name;
  };
  if (!keys.some(isInvalidName) || (await primaryKeySchema(core, collection, options)) === null) {
    return run(locate);
  }
  return run((key) => locate(isInvalidName(key) ? rowKey(key) : key));
}
