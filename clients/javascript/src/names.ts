/**
 * Names as keys: `alice` stands for a uuid that every language computes alike.
 *
 * The uuid of a name is of version 5 (RFC 9562) in a namespace of ThemisDB's, of the JSON array that has the name as its
 * one string. So whoever knows a name knows the shard, and a URN goes on ending with a uuid.
 */

import { InvalidNameError } from "./errors.js";
import { asUuid } from "./ids.js";
import { utf8Length } from "./json.js";
import { sha1 } from "./sha1.js";
import { NIL_UUID } from "./urn.js";

/** How long a name may be, in bytes of UTF-8. */
export const NAME_BYTES_MAX = 254;

/** What an entity is called within its collection. */
export interface Key {
  /** What its URN ends with, in lower case. */
  readonly uuid: string;
  /** Its name; null if it was called by its uuid. */
  readonly name: string | null;
}

const NAMESPACE = Uint8Array.of(229, 134, 35, 246, 239, 85, 86, 23, 139, 60, 65, 252, 27, 116, 110, 53);
// That of RFC 9562 for object identifiers.
const OBJECT_IDS = Uint8Array.of(107, 167, 184, 18, 157, 173, 17, 209, 128, 180, 0, 192, 79, 212, 48, 200);
const UUID = /^[0-9A-Fa-f]{8}-[0-9A-Fa-f]{4}-[0-9A-Fa-f]{4}-[0-9A-Fa-f]{4}-[0-9A-Fa-f]{12}$/;
const ALMOST_A_UUID = /^[0-9A-Fa-f-]{34,38}$/;
// What needs no further look: short, without anything that a name may not have or that is written in several ways.
const PLAIN = /^[\w:@-][\w:@.-]{0,32}$/;
// A character decomposes into at most four, so longer text is no name in any form.
const DECOMPOSED_CHARS_MAX = 4 * NAME_BYTES_MAX;
const SHOWN_CHARS = 64;
const encoder = new TextEncoder();

/**
 * Read a key: what looks like a uuid is one, everything else is a name. A name is normalised to NFC, so that a macOS file
 * name (NFD) and the same name typed are one key.
 *
 * @throws InvalidNameError for what can be neither.
 */
export function keyOf(text: string): Key {
  if (!UUID.test(text)) {
    const name = text.length > DECOMPOSED_CHARS_MAX ? text : text.normalize("NFC");
    checkEntityName(name);
    return { uuid: uuidOfName(name), name };
  }
  if (text === NIL_UUID) {
    throw new InvalidNameError("the nil UUID names nothing");
  }
  return { uuid: text.toLowerCase(), name: null };
}

/** Whether a text is a uuid, or was meant to be one. */
export function looksLikeUuid(text: string): boolean {
  return ALMOST_A_UUID.test(text);
}

function uuidOfName(name: string): string {
  return uuid5(NAMESPACE, `["${name.replace(/["\\]/g, "\\$&")}"]`);
}

/** The uuid for an idempotency key: of an entity that is inserted under it, however often. */
export function uuidOfKey(idempotencyKey: string): string {
  return uuid5(OBJECT_IDS, idempotencyKey);
}

function uuid5(namespace: Uint8Array, text: string): string {
  const encoded = encoder.encode(text);
  const bytes = new Uint8Array(namespace.length + encoded.length);
  bytes.set(namespace);
  bytes.set(encoded, namespace.length);
  const hash = sha1(bytes);
  hash[1] = ((hash[1] as number) & 0xffff0fff) | 0x5000;
  hash[2] = ((hash[2] as number) & 0x3fffffff) | 0x80000000;
  let digits = "";
  for (let index = 0; index < 4; index++) {
    digits += (hash[index] as number).toString(16).padStart(8, "0");
  }
  return asUuid(digits);
}

/** Throw InvalidNameError, which says why, if a text cannot be the name of an entity. */
function checkEntityName(name: string): void {
  if (name === "") {
    throw new InvalidNameError("a name has at least one character");
  }
  const why = nameError(name);
  if (why !== null) {
    const shown = JSON.stringify(name.length > SHOWN_CHARS ? `${name.slice(0, SHOWN_CHARS)}...` : name);
    throw new InvalidNameError(`${shown} cannot be a name: ${why}`);
  }
}

function nameError(name: string): string | null {
  if (PLAIN.test(name)) {
    return null;
  }
  if (/\p{Surrogate}/u.test(name)) {
    return "it has half a character (a lone surrogate)";
  }
  const bytes = utf8Length(name);
  if (bytes > NAME_BYTES_MAX) {
    return `it has ${String(bytes)} bytes, and a name has at most ${String(NAME_BYTES_MAX)}`;
  }
  if (name.includes("/")) {
    return "it has a slash";
  }
  if (name === "." || name === "..") {
    return "in a path it stands for a folder";
  }
  if (/\p{Control}/u.test(name)) {
    return "it has a control character";
  }
  return looksLikeUuid(name) ? "it looks like a uuid with a typing error" : null;
}
