/**
 * Handles the system attributes `_key`, `_id` and `_rev`.
 *
 * The database computes them and stores none. The flat calls of the client return them hidden, and leave them out when
 * a document is written back.
 */

import { isObject } from "../base/shapes.js";
import { encodeDocument, hasToJson } from "../values/json.js";
import type { Address } from "./addresses.js";

const SYSTEM_ATTRIBUTES: ReadonlySet<string> = new Set(["_key", "_id", "_rev"]);

type Identity = [key: string, version: number];

const HIDDEN = Symbol("key and version");
// Shared by all documents: a getter per document would make V8 store them as slow dictionaries.
const KEY_ACCESSOR = /* @__PURE__ */ hiddenAccessor("_key", 0);
const REVISION_ACCESSOR = /* @__PURE__ */ hiddenAccessor("_rev", 1);

function hiddenAccessor(name: string, index: 0 | 1): PropertyDescriptor {
  return {
    configurable: true,
    get(this: { [HIDDEN]: Identity }) {
      return String(this[HIDDEN][index]);
    },
    // An assigned attribute is an ordinary field.
    set(value: unknown) {
      Object.defineProperty(this, name, { value, writable: true, enumerable: true, configurable: true });
    },
  };
}

/** The display form of a key: its name, or else its UUID. */
export function keyText({ urn, name }: Address): string {
  return name ?? urn.uuid;
}

/**
 * Adds a non-enumerable `_key` and `_rev` to a document that was read. Schemas and typed code can read them, but JSON,
 * comparisons and writes skip them, so the document can still be stored under another key.
 */
export function withKey<D>(document: D, key: string, version = 0): D {
  if (document !== null) {
    Object.defineProperty(document, HIDDEN, { value: [key, version], configurable: true });
    Object.defineProperty(document, "_key", KEY_ACCESSOR);
    if (version > 0) {
      Object.defineProperty(document, "_rev", REVISION_ACCESSOR);
    }
  }
  return document;
}

/**
 * Encodes a document for an entity, or for a new one. Its system attributes are left out if its `_key` names that
 * entity, or if it has only a `_rev`. The server rejects any others.
 */
export function encodeEntity(document: unknown, address?: Address): string {
  return encodeDocument(isFetched(document, address) ? storedFields(document as object) : document);
}

function isFetched(document: unknown, address: Address | undefined): boolean {
  if (!isObject(document) || hasToJson(document)) {
    return false;
  }
  if (isVisible(document, "_key")) {
    return address !== undefined && document["_key"] === keyText(address);
  }
  const rev = isVisible(document, "_rev") && document["_rev"];
  return typeof rev === "string" && !isVisible(document, "_id") && /^\d+$/.test(rev);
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
