/**
 * Handles the system attributes `_key`, `_id` and `_rev` in documents that are written back.
 *
 * The database computes them and stores none. When a document that was read is written again, its `_key` becomes its
 * name
 * and the rest is stored. Keys that contradict each other are an error.
 */

import type { CollectionSchema } from "./_generated/models.js";
import type { Locate } from "./addresses.js";
import { ConfigurationError } from "./errors.js";
import type { ValueFormats } from "./formats.js";
import { decodeJson, type EncodedDocument, encodeDocument, hasToJson } from "./json.js";
import { isObject } from "./shapes.js";
import type { Urn } from "./urn.js";

const NAMES: ReadonlySet<string> = new Set(["_key", "_id", "_rev"]);

/** The keys of one collection. */
export interface Keys {
  /** The collection's name, which ids begin with. */
  readonly collection: string;
  readonly locate: Locate;
  /** How its client writes values. */
  readonly formats: ValueFormats;
}

/** A document without what it says of its name. */
export interface Unnamed {
  /** The key that it says it has; null if it says none. */
  readonly key: string | null;
  readonly document: object;
}

/**
 * Take a document and its name apart.
 *
 * @throws ConfigurationError or InvalidUrnError when the name can be none, or none of this collection.
 */
export function unnamed(document: object, keys: Keys): Unnamed {
  // What a toJSON makes of itself, only its JSON tells.
  const members: unknown =
    isObject(document) && hasToJson(document) ? decodeJson(encodeDocument(document, keys.formats), "bigint") : document;
  if (!isObject(members) || ![...NAMES].some((name) => name in members)) {
    return { key: null, document };
  }
  const { _key: key = null, _id: id = null } = members;
  const rest = Object.fromEntries(Object.entries(members).filter(([name]) => !NAMES.has(name)));
  if (key === null) {
    return { key: id === null ? null : checkedKey(id, "_id", keys), document: rest };
  }
  const checked = checkedKey(key, "_key", keys);
  // An _id of another collection tells where it was copied from.
  if (typeof id === "string" && id.startsWith(`${keys.collection}/`)) {
    checkSame(id, checked, keys);
  }
  return { key: checked, document: rest };
}

/** A document that is to be written under a key, without what it says of that; throws ConfigurationError. */
export function withoutNames(document: object, key: string | Urn, keys: Keys): object {
  const { key: own, document: rest } = unnamed(document, keys);
  if (own !== null) {
    checkSame(own, key, keys);
  }
  return rest;
}

/** A key as people see it: a name, or else a uuid. */
export function keyText(key: string | Urn, { locate }: Keys): string {
  const { urn, name } = locate(key);
  return name ?? urn.uuid;
}

/** The key that a schema makes of a document, as the server does; null where the server has to say what is wrong. */
export function primaryKeyOf(
  encoded: EncodedDocument,
  { schema, primary_key: columns }: CollectionSchema,
): string | null {
  const document = decodeJson(encoded.text, "bigint") as Record<string, unknown>;
  const properties = schema["properties"] as Record<string, { default?: unknown } | undefined> | undefined;
  const values = columns.map((name) => (Object.hasOwn(document, name) ? document[name] : properties?.[name]?.default));
  if (!values.every((value) => typeof value === "string" || typeof value === "bigint" || Number.isSafeInteger(value))) {
    return null;
  }
  const parts = values.map(String);
  return (parts.length > 1 ? parts.map((part) => part.replaceAll("%", "%25").replaceAll(",", "%2C")) : parts).join(",");
}

function checkedKey(value: unknown, member: string, keys: Keys): string {
  if (typeof value !== "string") {
    throw new ConfigurationError(`its ${member} is of type ${typeof value}: a key is a text`);
  }
  if (member === "_id" && value.includes("/") && !value.startsWith(`${keys.collection}/`)) {
    const shown = JSON.stringify(value.slice(0, 80));
    throw new ConfigurationError(`its _id is ${shown}: that is of another collection than ${keys.collection}`);
  }
  return keyText(value, keys);
}

function checkSame(one: string, other: string | Urn, { locate }: Keys): void {
  if (!locate(one).urn.equals(locate(other).urn)) {
    throw new ConfigurationError(`the document says that it is ${one}, and is to be written as ${String(other)}`);
  }
}
