/**
 * Maps entity names to UUIDs, identically in every SDK.
 *
 * A name's UUID is the version 5 UUID (RFC 9562) of the JSON array `[name]` in ThemisDB's UUID namespace. A client can
 * therefore route by name without a lookup.
 */

import { InvalidNameError } from "../base/errors.js";
import { formatUuid } from "../base/ids.js";
import { utf8Length } from "../platform/platform.js";
import { sha1 } from "./sha1.js";
import { NIL_UUID } from "./urn.js";

/** The maximum length of a name, in UTF-8 bytes. */
export const NAME_BYTES_MAX = 254;

/** The key of an entity within its collection. */
export interface Key {
  /** The UUID, in lower case. */
  readonly uuid: string;
  /** The name; null if the key was a UUID. */
  readonly name: string | null;
}

const NAMESPACE = Uint8Array.of(229, 134, 35, 246, 239, 85, 86, 23, 139, 60, 65, 252, 27, 116, 110, 53);
// The OID namespace of RFC 9562.
const OBJECT_IDS = Uint8Array.of(107, 167, 184, 18, 157, 173, 17, 209, 128, 180, 0, 192, 79, 212, 48, 200);
const UUID = /^[0-9A-Fa-f]{8}-[0-9A-Fa-f]{4}-[0-9A-Fa-f]{4}-[0-9A-Fa-f]{4}-[0-9A-Fa-f]{12}$/;
const ALMOST_A_UUID = /^[0-9A-Fa-f-]{34,38}$/;
// Fast path: short ASCII names that are always valid.
const PLAIN = /^[\w:@-][\w:@.-]{0,32}$/;
// A character decomposes into at most four, so a longer string is too long even after normalization.
const DECOMPOSED_CHARS_MAX = 4 * NAME_BYTES_MAX;
const SHOWN_CHARS = 64;
const encoder = new TextEncoder();
// Reused for the input of SHA-1, since allocating a buffer costs more than hashing a name.
const scratch = new Uint8Array(1024);
const scratchText = scratch.subarray(NAMESPACE.length);

/**
 * Parse a key as a UUID or a name. Names are normalized to NFC, so that canonically equivalent strings are the same
 * key.
 *
 * @throws InvalidNameError if it is neither.
 */
export function keyOf(text: string): Key {
  if (PLAIN.test(text)) {
    return { uuid: uuid5(NAMESPACE, `["${text}"]`), name: text };
  }
  if (!UUID.test(text)) {
    const name = normalize(text);
    checkEntityName(name);
    return { uuid: uuidOfName(name), name };
  }
  if (text === NIL_UUID) {
    throw new InvalidNameError("the nil UUID is not a valid key");
  }
  return { uuid: text.toLowerCase(), name: null };
}

/** Whether a string is a UUID, or probably a mistyped one. */
export function looksLikeUuid(text: string): boolean {
  return ALMOST_A_UUID.test(text);
}

function uuidOfName(name: string): string {
  return uuid5(NAMESPACE, `["${name.replace(/["\\]/g, "\\$&")}"]`);
}

/** The key for a primary key value: the value itself, or a UUID derived from it if it is not a valid key. */
export function rowKey(value: string): string {
  if (PLAIN.test(value)) {
    return value;
  }
  // A lone surrogate cannot be stored, so it is left for `keyOf` to reject.
  const isValid = UUID.test(value) ? value !== NIL_UUID : value !== "" && nameError(normalize(value)) === null;
  return isValid || /\p{Surrogate}/u.test(value) ? value : uuid5(NAMESPACE, `row:${value}`);
}

function normalize(name: string): string {
  return name.length > DECOMPOSED_CHARS_MAX ? name : name.normalize("NFC");
}

/** Derives the UUID of an inserted entity from the idempotency key. Each end user has keys of their own. */
export function uuidOfKey(idempotencyKey: string, endUser?: string): string {
  const scope = endUser === undefined ? null : uuid5(OBJECT_IDS, endUser).match(/\w\w/g);
  return uuid5(scope === null ? OBJECT_IDS : Uint8Array.from(scope, (pair) => parseInt(pair, 16)), idempotencyKey);
}

function uuid5(namespace: Uint8Array, text: string): string {
  const { read, written } = encoder.encodeInto(text, scratchText);
  if (read < text.length) {
    return formatUuid(5, sha1(Uint8Array.from([...namespace, ...encoder.encode(text)])));
  }
  scratch.set(namespace);
  return formatUuid(5, sha1(scratch, namespace.length + written));
}

/** Throws InvalidNameError if a string is not a valid entity name. */
function checkEntityName(name: string): void {
  if (name === "") {
    throw new InvalidNameError("a name must not be empty");
  }
  const why = nameError(name);
  if (why !== null) {
    const shown = JSON.stringify(name.length > SHOWN_CHARS ? `${name.slice(0, SHOWN_CHARS)}...` : name);
    throw new InvalidNameError(`invalid name ${shown}: ${why}`);
  }
}

function nameError(name: string): string | null {
  if (/\p{Surrogate}/u.test(name)) {
    return "it must not contain a lone surrogate";
  }
  const bytes = utf8Length(name);
  if (bytes > NAME_BYTES_MAX) {
    return `it must be at most ${String(NAME_BYTES_MAX)} bytes long, got ${String(bytes)}`;
  }
  if (name.includes("/")) {
    return "it must not contain a slash";
  }
  if (name === "." || name === "..") {
    return "it is a reserved path segment";
  }
  if (/\p{Control}/u.test(name)) {
    return "it must not contain a control character";
  }
  return looksLikeUuid(name) ? "it looks like a mistyped UUID" : null;
}
