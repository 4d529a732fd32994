/**
 * Handles the system attributes `_key`, `_id` and `_rev`.
 *
 * The database computes them and stores none. When a document that was read is written again, its `_key` becomes its
 * name and the rest is stored. Keys that contradict each other are an error.
 */

import type { Address, DocumentKey, KeyResolver } from "./addresses.js";
import { ConfigurationError } from "./errors.js";
import type { FetchedKey, FetchedKeys } from "./fetched_keys.js";
import type { ValueFormats } from "./formats.js";
import { decodeJson, encodeDocument, hasToJson, RAW_DECIMALS } from "./json.js";
import { membersOf, objectOf } from "./merge_patch.js";
import { isObject } from "./shapes.js";
import type { Urn } from "./urn.js";
import { typeTag } from "./validation.js";

const SYSTEM_ATTRIBUTES: ReadonlySet<string> = new Set(["_key", "_id", "_rev"]);

/** Where a document was read. `isKeyless`: it is the result of a schema that has no `_key`. */
type Origin = [key: string, version: number, urn: Urn | undefined, isKeyless?: true];

const HIDDEN = Symbol("key and version");
// Shared by all documents: a getter per document would make V8 store them as slow dictionaries.
const KEY_ACCESSOR = /* @__PURE__ */ hiddenAccessor("_key", 0);
const REVISION_ACCESSOR = /* @__PURE__ */ hiddenAccessor("_rev", 1);

function hiddenAccessor(name: string, index: 0 | 1): PropertyDescriptor {
  return {
    configurable: true,
    get(this: { [HIDDEN]: Origin }) {
      return String(this[HIDDEN][index]);
    },
    // An assigned attribute is an ordinary field.
    set(value: unknown) {
      Object.defineProperty(this, name, { value, writable: true, enumerable: true, configurable: true });
    },
  };
}

/** The context needed to resolve the keys of one collection. */
export interface KeyContext {
  /** The collection's name, which ids begin with. */
  readonly collection: string;
  readonly locate: KeyResolver;
  /** The client's value encodings. */
  readonly formats: ValueFormats;
  readonly fetchedKeys: FetchedKeys;
}

/** A document split into its key and its stored fields. */
export interface KeyedDocument {
  /** The key from `_key` or `_id`; null if it has neither. */
  readonly key: string | null;
  readonly address: Address | null;
  readonly document: object;
}

/**
 * Splits a document into its key and its stored fields.
 *
 * @throws ConfigurationError or InvalidUrnError if the key is invalid or belongs to another collection.
 */
export function splitKey(document: object, keys: KeyContext): KeyedDocument {
  // The fields of a Map or an object with toJSON are known only after encoding it.
  const members: unknown =
    isObject(document) && (hasToJson(document) || typeTag(document) === "Map")
      ? decodeJson(encodeDocument(document, keys.formats), "bigint", RAW_DECIMALS)
      : document;
  if (!isObject(members) || !(isVisible(members, "_key") || isVisible(members, "_id") || isVisible(members, "_rev"))) {
    return { key: null, address: null, document };
  }
  const address = ownAddress(members, keys);
  return { key: address === null ? null : keyText(address), address, document: storedFields(members) };
}

/** Takes the system attributes out of the JSON of a document. */
export function splitEncoded(document: string): { system: object; document: string } {
  if (!document.includes('"_')) {
    return { system: {}, document };
  }
  const members = membersOf(document);
  const system: Record<string, unknown> = {};
  for (const name of SYSTEM_ATTRIBUTES) {
    system[name] = JSON.parse(members.get(name) ?? "null");
    members.delete(name);
  }
  return { system, document: objectOf(members) };
}

function ownAddress(members: Record<string, unknown>, keys: KeyContext): Address | null {
  const key = isVisible(members, "_key") ? (members["_key"] ?? null) : null;
  const id = isVisible(members, "_id") ? (members["_id"] ?? null) : null;
  if (key === null) {
    return id === null ? null : checkedAddress(id, "_id", keys);
  }
  const address = checkedAddress(key, "_key", keys);
  // An _id of another collection is ignored: the document is a copy.
  if (typeof id === "string" && id.startsWith(`${keys.collection}/`)) {
    checkSame(id, keyText(address), keys);
  }
  return address;
}

/** Removes the system attributes. Throws ConfigurationError if they contradict `key`. */
export function stripSystemAttributes(document: object, key: DocumentKey, keys: KeyContext): object {
  const { key: embeddedKey, document: rest } = splitKey(document, keys);
  if (embeddedKey !== null && keys.fetchedKeys.find(document, keys.collection) === undefined) {
    checkSame(embeddedKey, key, keys);
  }
  return rest;
}

/** The display form of a key: its name, or else its UUID. */
export function keyText({ urn, name }: Address): string {
  return name ?? urn.uuid;
}

/**
 * Adds a non-enumerable `_key` and `_rev` to a document that was read. Schemas and typed code can read them, but JSON,
 * comparisons and writes skip them, so the document can still be stored under another key.
 */
export function withKey<D>(document: D, key: string, version = 0, urn?: Urn): D {
  if (document !== null) {
    withRevision(document, key, version, urn);
    Object.defineProperty(document, "_key", KEY_ACCESSOR);
  }
  return document;
}

/** Like `withKey`, for a document that has a visible `_key`. */
export function withRevision<D>(document: D, key: string, version: number, urn?: Urn): D {
  Object.defineProperty(document, HIDDEN, { value: [key, version, urn], configurable: true });
  return version > 0 && !isVisible(document as object, "_rev")
    ? Object.defineProperty(document, "_rev", REVISION_ACCESSOR)
    : document;
}

/** Lets `hiddenKey` recognize what a schema without a `_key` has made of a document. */
export function withOriginOf<D>(document: unknown, parsed: D): D {
  const origin = (document as { [HIDDEN]?: Origin } | null)?.[HIDDEN];
  return origin !== undefined && isObject(parsed) && !("_key" in parsed) && Object.isExtensible(parsed)
    ? Object.defineProperty(parsed, HIDDEN, { value: [...origin, true], configurable: true })
    : parsed;
}

/** The key of a document that shows none, if it was read from this collection and the program has not cleared it. */
export function hiddenKey(document: unknown, keys: KeyContext): FetchedKey | undefined {
  const origin = (document as { [HIDDEN]?: Origin } | null)?.[HIDDEN];
  if (origin === undefined || !isObject(document) || keys.fetchedKeys.fillKeys === false) {
    return undefined;
  }
  const [key, , urn, isKeyless = false] = origin;
  const target = keys.locate(key).urn;
  const isKept = !isVisible(document, "_key") && (isKeyless || "_key" in document);
  return isKept && urn?.namespace === target.namespace && urn.collection === target.collection
    ? { key, read: origin, relation: "same" }
    : undefined;
}

/** Removes the system attributes if `_key` names the target of the write. The server rejects any others. */
export function withoutOwnKey(document: unknown, { urn, name }: Address, fetchedKeys: FetchedKeys): unknown {
  if (hasFilledAttributes(document, fetchedKeys.find(document, urn.collection))) {
    return storedFields(document as object);
  }
  if (!isObject(document) || !isVisible(document, "_key") || hasToJson(document)) {
    return document;
  }
  return document["_key"] === (name ?? urn.uuid) ? storedFields(document) : document;
}

/** Whether a schema has copied a fetched `_key`, or only the `_rev`, into a document. */
export function hasFilledAttributes(document: unknown, fetched: FetchedKey | undefined): boolean {
  if (!isObject(document) || hasToJson(document)) {
    return false;
  }
  const rev = isVisible(document, "_rev") && document["_rev"];
  return isVisible(document, "_key")
    ? fetched !== undefined
    : typeof rev === "string" && !isVisible(document, "_id") && /^\d+$/.test(rev);
}

/** A copy of a document without its system attributes. */
export function storedFields(document: object): object {
  const fields: Record<string, unknown> = {};
  for (const name of Object.keys(document)) {
    const value = (document as Record<string, unknown>)[name];
    if (name in Object.prototype) {
      // Assignment would change the prototype for `__proto__`, and throw if Object.prototype is frozen.
      Object.defineProperty(fields, name, { value, configurable: true, enumerable: true, writable: true });
    } else if (!SYSTEM_ATTRIBUTES.has(name)) {
      fields[name] = value;
    }
  }
  return fields;
}

/** Whether a document has an attribute, as a field or a getter, other than the hidden one of `withKey`. */
function isVisible(document: object, name: string): boolean {
  return name in document && Object.getOwnPropertyDescriptor(document, name)?.enumerable !== false;
}

function checkedAddress(value: unknown, member: string, keys: KeyContext): Address {
  if (typeof value !== "string") {
    throw new ConfigurationError(`${member} must be a string, got ${typeof value}`);
  }
  if (member === "_id" && value.includes("/") && !value.startsWith(`${keys.collection}/`)) {
    const shown = JSON.stringify(value.slice(0, 80));
    throw new ConfigurationError(`_id must belong to the collection ${keys.collection}, got ${shown}`);
  }
  return keys.locate(value);
}

function checkSame(key: string, other: DocumentKey, { locate }: KeyContext): void {
  if (!locate(key).urn.equals(locate(other).urn)) {
    throw new ConfigurationError(`the document's key ${key} does not match the target key ${String(other)}`);
  }
}
