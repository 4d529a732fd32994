/**
 * Entity URNs: `urn:themis:{model}:{namespace}:{collection}:{uuid}`.
 *
 * Validated prefixes (the part before the UUID) are cached, so the fast path is one regular expression. Only an invalid
 * URN takes the slow path that locates the error.
 *
 * Invariant: every `Urn` is valid and normalized, so equal URNs have equal strings. The scheme, the namespace
 * identifier (RFC 8141) and the UUID (RFC 9562) are lower-cased; model, namespace and collection are case-sensitive.
 */

import { Model } from "../_generated/models.js";
import { InvalidUrnError, type InvalidUrnReason } from "../base/errors.js";

/** The nil UUID, which is not a valid key. */
export const NIL_UUID = "00000000-0000-0000-0000-000000000000";

/** The models, in the order of the specification. */
export const MODELS: readonly Model[] = Object.values(Model);

const NAME_MAX_CHARS = 63;
const UUID_CHARS = 36;
const PREFIX_START = "urn:themis:";
const UUID = /^[0-9A-Fa-f]{8}-[0-9A-Fa-f]{4}-[0-9A-Fa-f]{4}-[0-9A-Fa-f]{4}-[0-9A-Fa-f]{12}$/;
const UUID_CHAR = /[0-9A-Fa-f]/;
const NAME = /^[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}$/;
const NAME_FIRST = /^[A-Za-z0-9_]/;
const NAME_CHAR = /[A-Za-z0-9_.-]/;

/** The part of a URN before the UUID. */
interface Prefix {
  readonly model: Model;
  readonly namespace: string;
  readonly collection: string;
}

// The cache of parsed prefixes is cleared when full, so that untrusted input cannot grow it.
const PREFIXES_MAX = 4096;
const prefixes = new Map<string, Prefix>();
// The URNs of a batch share their prefix, and comparing its parts is cheaper than a lookup by its text.
let lastPrefix: Prefix | undefined;

/** The identifier of an entity. Create one with `new Urn(...)` or `Urn.parse(text)`. */
export class Urn {
  /** The data model. */
  readonly model: Model;
  /** The namespace of the collection. */
  readonly namespace: string;
  /** The collection. */
  readonly collection: string;
  /** The UUID, in lower case. */
  readonly uuid: string;

  /**
   * Create a URN from its parts.
   *
   * @param model relational, document, graph, vector or timeseries
   * @param namespace The namespace of the collection.
   * @param collection The collection.
   * @param uuid The UUID (case-insensitive).
   * @throws InvalidUrnError
   */
  constructor(model: string, namespace: string, collection: string, uuid: string) {
    checkStrings(model, namespace, collection, uuid);
    let prefix = lastPrefix;
    if (prefix?.collection !== collection || prefix.namespace !== namespace || prefix.model !== model) {
      const prefixText = `${PREFIX_START}${model}:${namespace}:${collection}:`;
      prefix = lastPrefix = prefixes.get(prefixText) ?? cachePrefix(prefixText + uuid, prefixText.length);
    }
    if (!UUID.test(uuid) || uuid === NIL_UUID) {
      throwInvalidUrn(`${PREFIX_START}${model}:${namespace}:${collection}:${uuid}`);
    }
    this.model = prefix.model;
    this.namespace = prefix.namespace;
    this.collection = prefix.collection;
    this.uuid = uuid.toLowerCase();
  }

  /**
   * Parse `urn:themis:{model}:{namespace}:{collection}:{uuid}`.
   *
   * @throws InvalidUrnError
   */
  static parse(text: string): Urn {
    if (typeof text !== "string") {
      fail("scheme", 0, `a URN must be a string, got ${typeof text}`);
    }
    const end = Math.max(text.length - UUID_CHARS, 0);
    const prefix = prefixes.get(text.slice(0, end)) ?? cachePrefix(text, end);
    return new Urn(prefix.model, prefix.namespace, prefix.collection, text.slice(end));
  }

  /** The normalized string form. */
  toString(): string {
    return `${PREFIX_START}${this.model}:${this.namespace}:${this.collection}:${this.uuid}`;
  }

  /** Serialize as a string. */
  toJSON(): string {
    return this.toString();
  }

  /** Whether both URNs identify the same entity. */
  equals(other: Urn): boolean {
    return this.toString() === other.toString();
  }

  /**
   * Percent-encoded for one path segment.
   *
   * Only the colons need encoding (RFC 3986, 2.3). Otherwise `new URL("urn:...", base)` would parse `urn:` as a scheme.
   */
  quoted(): string {
    return `urn%3Athemis%3A${this.model}%3A${this.namespace}%3A${this.collection}%3A${this.uuid}`;
  }

  /** @internal */
  [Symbol.for("nodejs.util.inspect.custom")](): string {
    return `Urn(${this.toString()})`;
  }
}

/**
 * Returns a function from UUIDs to URNs of one collection. Throws if the collection name is invalid.
 *
 * @internal
 */
export function urnFactory(model: string, namespace: string, collection: string): (uuid: string) => Urn {
  checkStrings(model, namespace, collection, NIL_UUID);
  const prefixText = `${PREFIX_START}${model}:${namespace}:${collection}:`;
  if (!prefixes.has(prefixText)) {
    cachePrefix(prefixText + NIL_UUID, prefixText.length);
  }
  return (uuid) => new Urn(model, namespace, collection, uuid);
}

/** Rejects non-strings, which would be coerced: undefined would become the collection "undefined". */
function checkStrings(model: unknown, namespace: unknown, collection: unknown, uuid: unknown): void {
  if (
    typeof uuid === "string" &&
    typeof collection === "string" &&
    typeof model === "string" &&
    typeof namespace === "string"
  ) {
    return;
  }
  let position = PREFIX_START.length;
  for (const [reason, part] of Object.entries({ model, namespace, collection, uuid })) {
    if (typeof part !== "string") {
      fail(reason as InvalidUrnReason, position, `the ${reason} must be a string, got ${typeof part}`);
    }
    position += part.length + 1;
  }
}

/** Validates and caches the prefix of a URN. */
function cachePrefix(text: string, end: number): Prefix {
  const parts = splitAtFiveColons(text);
  checkPrefix(parts, text);
  const [, , model, namespace, collection, uuid] = parts as [string, string, Model, string, string, string];
  if (uuid.length !== text.length - end) {
    throwInvalidUuid(uuid, text.length - uuid.length);
  }
  const prefix = { model, namespace, collection };
  if (prefixes.size >= PREFIXES_MAX) {
    prefixes.clear();
  }
  prefixes.set(text.slice(0, end), prefix);
  return prefix;
}

/** At most six parts: whatever follows the fifth colon is the UUID. */
function splitAtFiveColons(text: string): string[] {
  const parts = text.split(":");
  return parts.length <= 6 ? parts : [...parts.slice(0, 5), parts.slice(5).join(":")];
}

/** Validates the parts from left to right, and reports the first error. */
function checkPrefix(parts: readonly string[], text: string): void {
  // Not toLowerCase(): it maps letters of other alphabets to ASCII.
  if (!/^[Uu][Rr][Nn]$/.test(parts[0] ?? "")) {
    fail("scheme", 0, "a URN must start with urn:");
  }
  if (!/^[Tt][Hh][Ee][Mm][Ii][Ss]$/.test(parts[1] ?? "")) {
    fail("nid", Math.min(4, text.length), `a ThemisDB URN must start with ${PREFIX_START}`);
  }
  let position = Math.min(PREFIX_START.length, text.length);
  const model = parts[2];
  if (model === undefined || !(MODELS as readonly string[]).includes(model)) {
    fail("model", position, `the model must be one of ${MODELS.join(", ")}`);
  }
  position += model.length + 1;
  for (const [index, reason] of [
    [3, "namespace"],
    [4, "collection"],
  ] as const) {
    const name = parts[index];
    if (name === undefined) {
      fail(reason, text.length, `the ${reason} is missing`);
    }
    checkName(name, position, reason);
    position += name.length + 1;
  }
  if (parts.length < 6) {
    fail("uuid", text.length, "the uuid is missing");
  }
}

function checkName(name: string, start: number, reason: InvalidUrnReason): void {
  if (NAME.test(name)) {
    return;
  }
  if (name === "") {
    fail(reason, start, `the ${reason} is empty`);
  }
  if (!NAME_FIRST.test(name)) {
    fail(reason, start, `the ${reason} must start with a letter, a digit or _`);
  }
  for (let offset = 0; offset < Math.min(name.length, NAME_MAX_CHARS + 1); offset++) {
    if (!NAME_CHAR.test(name.charAt(offset))) {
      fail(reason, start + offset, `the ${reason} must contain only letters, digits, _ . and -`);
    }
  }
  fail(
    reason,
    start + NAME_MAX_CHARS,
    `the ${reason} must be at most ${String(NAME_MAX_CHARS)} characters long, got ${String(name.length)}`,
  );
}

/** Throws for a URN with a valid prefix and an invalid UUID. */
function throwInvalidUrn(text: string): never {
  const parts = splitAtFiveColons(text);
  const uuid = parts[5] ?? "";
  throwInvalidUuid(uuid, text.length - uuid.length);
}

function throwInvalidUuid(uuid: string, start: number): never {
  if (uuid === NIL_UUID) {
    fail("nil_uuid", start, "the nil UUID is not a valid key");
  }
  for (let offset = 0; offset < Math.min(uuid.length, UUID_CHARS); offset++) {
    const isDash = uuid.charAt(offset) === "-";
    const wantsDash = offset === 8 || offset === 13 || offset === 18 || offset === 23;
    if (isDash !== wantsDash || (!wantsDash && !UUID_CHAR.test(uuid.charAt(offset)))) {
      fail("uuid", start + offset, "a UUID must be 8-4-4-4-12 hexadecimal digits (RFC 9562)");
    }
  }
  const position = start + Math.min(uuid.length, UUID_CHARS);
  fail("uuid", position, `a UUID must be 36 characters long, got ${String(uuid.length)}`);
}

function fail(reason: InvalidUrnReason, position: number, detail: string): never {
  throw new InvalidUrnError(reason, position, detail);
}
