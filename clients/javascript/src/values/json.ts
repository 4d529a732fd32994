/**
 * JSON encoding and decoding of documents.
 *
 * `JSON.stringify` and `JSON.parse` are the fast path. Values that `JSON.stringify` would silently change are rejected:
 * NaN, infinities, functions, undefined in an array, sets and lone surrogates. BigInts are written exactly, typed arrays
 * as arrays and Maps as objects. As in `JSON.stringify`, undefined fields of a document are omitted and -0 becomes 0.
 * Times, durations, decimals and bytes get the stored forms of spec/values.
 *
 * Error messages never include document values.
 */

import { EncodingError } from "../base/errors.js";
import { shortened } from "./float32.js";
import { typeTag } from "../base/validation.js";
import { type DecimalDecoding, ExactJsonReader } from "./exact_json_reader.js";
import { hasInexactNumber, isDecimal, isExactNumber, isJsonNumber, parseExactly } from "./exact_number.js";
import { finerInstant, storedDate, timeJson } from "./time_values.js";

/** A value that is already encoded as JSON. */
export class RawJson {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }
}

// Above the server's limit and safe for the stack. It also stops circular references.
const DEPTH_MAX = 1000;
const POINTER_DEPTH_MAX = 32;
// String.fromCharCode takes its input as arguments, whose number is limited.
const BASE64_CHUNK_BYTES = 8192;
// The server rejects integer literals outside [INTEGER_MIN, INTEGER_END), so such numbers need an exponent.
const INTEGER_MIN = -(2 ** 63);
const INTEGER_END = 2 ** 64;
const NOT_PLAIN = /* @__PURE__ */ Symbol("not plain");
// How JSON.stringify begins a lone surrogate. A backslash before "ud" matches too, which only costs time.
const ESCAPED_SURROGATE = "\\ud";

/** Encodes a document, omitting undefined fields. Throws EncodingError. */
export function encodeDocument(document: unknown): string {
  return new JsonEncoder(true).encode(document);
}

/** Encodes a filter or a request, rejecting undefined fields: omitting a condition would match more documents. */
export function encodeStrict(value: unknown): string {
  return new JsonEncoder(false).encode(value);
}

/** The same JSON in printable ASCII, as a header needs it. */
export function toAscii(json: string): string {
  return json.replace(/[^ -~]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`);
}

class JsonEncoder {
  readonly #omitsUndefined: boolean;

  constructor(omitsUndefined: boolean) {
    this.#omitsUndefined = omitsUndefined;
  }

  encode(document: unknown): string {
    let text: string;
    try {
      const plain = this.#toPlain(document, "", 0);
      const native = plain === NOT_PLAIN ? null : JSON.stringify(plain);
      text = native === null || native.includes(ESCAPED_SURROGATE) ? this.#stringify(document, "", 0) : native;
    } catch (error) {
      if (error instanceof EncodingError) {
        throw new EncodingError(`${error.message}${this.#errorLocation(document)}`);
      }
      // The message of a user-defined getter or toJSON could leak document values.
      const kind = error instanceof Error ? error.name : typeof error;
      throw new EncodingError(`cannot encode the document: a getter or toJSON threw ${kind}`, { cause: error });
    }
    if (!text.startsWith("{")) {
      throw new EncodingError("a document must be a JSON object");
    }
    return text;
  }

  /** An equivalent that JSON.stringify encodes correctly, or NOT_PLAIN. Only the containers of a Date are copied. */
  #toPlain(value: unknown, key: string | number, depth: number): unknown {
    if (typeof value === "string" || typeof value === "boolean" || value === null) {
      return value;
    }
    if (typeof value === "number") {
      return value > INTEGER_MIN && value < INTEGER_END ? value : NOT_PLAIN;
    }
    if (typeof value !== "object" || depth > DEPTH_MAX || value instanceof RawJson) {
      return NOT_PLAIN;
    }
    if (hasToJson(value)) {
      const text = value instanceof Date && !Number.isNaN(value.getTime()) ? value.toJSON(String(key)) : null;
      return typeof text === "string" ? storedDate(value as Date, text) : NOT_PLAIN;
    }
    if (Array.isArray(value)) {
      return this.#toPlainArray(value, depth);
    }
    return typeTag(value) === "Object" ? this.#toPlainObject(value as Record<string, unknown>, depth) : NOT_PLAIN;
  }

  #toPlainArray(items: readonly unknown[], depth: number): unknown {
    let copy: unknown[] | undefined;
    for (let index = 0; index < items.length; index++) {
      const item = items[index];
      const plain = this.#toPlain(item, index, depth + 1);
      if (plain === NOT_PLAIN) {
        return NOT_PLAIN;
      }
      if (plain !== item) {
        copy ??= [...items];
        copy[index] = plain;
      }
    }
    return copy ?? items;
  }

  #toPlainObject(fields: Record<string, unknown>, depth: number): unknown {
    let copy: Record<string, unknown> | undefined;
    // V8 compiles this form of the loop to direct loads, unlike one over Object.keys.
    for (const name in fields) {
      if (!Object.prototype.hasOwnProperty.call(fields, name)) {
        continue;
      }
      const field = fields[name];
      const plain = field === undefined && this.#omitsUndefined ? field : this.#toPlain(field, name, depth + 1);
      if (plain === NOT_PLAIN) {
        return NOT_PLAIN;
      }
      if (plain !== field) {
        copy ??= { ...fields };
        copy[name] = plain;
      }
    }
    return copy ?? fields;
  }

  /** The slow path, which also reports errors. */
  #stringify(value: unknown, key: string, depth: number): string {
    switch (typeof value) {
      case "string":
        return quote(value);
      case "number":
        checkNumber(value);
        return value > INTEGER_MIN && value < INTEGER_END ? String(value) : value.toExponential();
      case "bigint":
        if (value < INTEGER_MIN || value >= INTEGER_END) {
          throw new EncodingError("cannot encode an integer outside -2^63 to 2^64-1: use a decimal or a string");
        }
        return String(value);
      case "boolean":
        return String(value);
      case "object":
        return value === null ? "null" : this.#stringifyObject(value, key, depth);
      default:
        throw new EncodingError(`cannot encode ${value === undefined ? "undefined" : `a ${typeof value}`} as JSON`);
    }
  }

  #stringifyObject(value: object, key: string, depth: number): string {
    if (depth > DEPTH_MAX) {
      throw new EncodingError(`the document is nested more than ${String(DEPTH_MAX)} levels deep, or contains itself`);
    }
    if (value instanceof RawJson) {
      return value.text;
    }
    if (isExactNumber(value)) {
      return decimalLiteral(value.digits);
    }
    const tag = typeTag(value);
    if (tag === "Temporal.ZonedDateTime") {
      // Its own text rounds the offset to minutes.
      return this.#stringify((value as { toInstant(): unknown }).toInstant(), key, depth);
    }
    if (tag === "Uint8Array" || tag === "ArrayBuffer") {
      return `"${base64(value as Uint8Array | ArrayBuffer)}"`;
    }
    if (tag === "Date" && Number.isNaN(Number(value))) {
      throw new EncodingError("cannot encode an invalid Date as JSON");
    }
    const replacement = hasToJson(value) ? value.toJSON(key) : value;
    if (typeof replacement === "string") {
      if (isDecimal(value) && (isJsonNumber(replacement) || /^(?:NaN|-?Infinity)$/.test(replacement))) {
        return decimalLiteral(replacement);
      }
      return timeJson(finerInstant(value, replacement)) ?? quote(replacement);
    }
    if (replacement !== value) {
      return this.#stringify(replacement, key, depth + 1);
    }
    if (tag === "String" || tag === "Number" || tag === "Boolean") {
      return this.#stringify(value.valueOf(), key, depth + 1);
    }
    const parts: string[] = [];
    if (isList(value)) {
      for (const item of shortened(value)) {
        parts.push(this.#stringify(item, String(parts.length), depth + 1));
      }
      return `[${parts.join(",")}]`;
    }
    if (tag !== "Object" && tag !== "Map") {
      // JSON.stringify would silently write `{}` for a Set, RegExp, Error or Promise.
      throw new EncodingError(`cannot encode a value of type ${tag} as JSON`);
    }
    for (const [name, field] of this.#entries(value)) {
      if (typeof name !== "string") {
        throw new EncodingError(`the keys of a Map must be strings, got ${typeof name}`);
      }
      parts.push(`${quote(name)}:${this.#stringify(field, name, depth + 1)}`);
    }
    return `{${parts.join(",")}}`;
  }

  #entries(value: object): [name: unknown, field: unknown][] {
    const entries: [unknown, unknown][] =
      typeTag(value) === "Map" ? [...(value as Map<unknown, unknown>)] : Object.entries(value);
    return this.#omitsUndefined && !isList(value) ? entries.filter(([, field]) => field !== undefined) : entries;
  }

  /** Locates the field that cannot be encoded, as ` (at /members/0/name)`; empty for the document itself. */
  #errorLocation(document: unknown): string {
    let value = document;
    let pointer = "";
    for (let depth = 0; depth < POINTER_DEPTH_MAX; depth++) {
      const entries = typeof value === "object" && value !== null && !hasToJson(value) ? this.#entries(value) : [];
      const invalid = entries.find((entry) => !this.#isEncodable(entry));
      if (invalid === undefined) {
        return pointer === "" ? "" : ` (at ${pointer})`;
      }
      // A JSON Pointer (RFC 6901), as in the server's errors.
      pointer += `/${String(invalid[0]).slice(0, 80).replaceAll("~", "~0").replaceAll("/", "~1")}`;
      value = invalid[1];
    }
    // Too deeply nested, or circular.
    return "";
  }

  #isEncodable(value: unknown): boolean {
    try {
      this.#stringify(value, "", 0);
      return true;
    } catch {
      return false;
    }
  }
}

function isList(value: object): value is Iterable<unknown> {
  return Array.isArray(value) || (ArrayBuffer.isView(value) && "length" in value);
}

function base64(value: Uint8Array | ArrayBuffer): string {
  const bytes = ArrayBuffer.isView(value) ? value : new Uint8Array(value);
  let binary = "";
  for (let start = 0; start < bytes.length; start += BASE64_CHUNK_BYTES) {
    binary += String.fromCharCode(...bytes.subarray(start, start + BASE64_CHUNK_BYTES));
  }
  return btoa(binary);
}

function decimalLiteral(text: string): string {
  checkNumber(Number(text));
  const isOutOfRange = /^-?\d+$/.test(text) && (BigInt(text) < INTEGER_MIN || BigInt(text) >= INTEGER_END);
  return isOutOfRange ? `${text}e0` : text;
}

/** Whether a value has a toJSON method. */
export function hasToJson(value: object): value is { toJSON(key: string): unknown } {
  return typeof (value as { toJSON?: unknown }).toJSON === "function";
}

function quote(text: string): string {
  if (!isWellFormed(text)) {
    throw new EncodingError("cannot encode a string with a lone surrogate as UTF-8");
  }
  return JSON.stringify(text);
}

const SURROGATE = /\p{Surrogate}/u;
// Browsers before 2023 lack isWellFormed.
const isWellFormed: (text: string) => boolean =
  typeof String.prototype.isWellFormed === "function" ? (text) => text.isWellFormed() : (text) => !SURROGATE.test(text);

function checkNumber(value: number): void {
  if (!Number.isFinite(value)) {
    throw new EncodingError("cannot encode NaN or Infinity as JSON");
  }
}

/** Keeps decimals as their source text, for a value that will be encoded again. */
export const RAW_DECIMALS: DecimalDecoding = { parse: (text) => new RawJson(text), within: null };

/** Keeps the digits of a number that a double would round, as an ExactNumber. */
export const EXACT_DECIMALS: DecimalDecoding = { parse: parseExactly, within: null };

const LONG_DIGITS = /\d{16}/;

/**
 * Parses JSON. An integer beyond ±(2^53-1) becomes a BigInt.
 *
 * @throws SyntaxError whose message may quote the input, and so must not be logged.
 */
export function decodeJson(text: string, decimals?: DecimalDecoding): unknown {
  const value: unknown = JSON.parse(text);
  const needsSource =
    decimals?.parse === parseExactly ? hasInexactNumber(text) : decimals !== undefined || LONG_DIGITS.test(text);
  return needsSource ? new ExactJsonReader(text, decimals).value() : value;
}

const utf8 = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

/**
 * Decodes UTF-8.
 *
 * @throws TypeError if the bytes are not valid UTF-8.
 */
export function decodeUtf8(bytes: Uint8Array): string {
  return utf8.decode(bytes);
}
