/** Configurable encodings of values that JSON has no type for. */

import { ConfigurationError, EncodingError } from "./errors.js";
import { fitsDouble, isJsonNumber } from "./exact_number.js";
import { finerInstant, isDuration, storedDatetime } from "./time_values.js";
import { checkChoice, ifDefined, typeTag } from "./validation.js";

/**
 * `"milliseconds"` (recommended): UTC with three fractional digits, like AQL's date functions. `"sortable"`: UTC with
 * nine digits. `"original"`: the result of `toJSON`.
 */
export type DatetimeFormat = "milliseconds" | "sortable" | "original";

/**
 * `"base64"` (recommended): a Buffer, Uint8Array or ArrayBuffer is a base64 string, as in the other SDKs.
 * `"original"`: a Buffer is `{"type": "Buffer", "data": [...]}`, and a Uint8Array an array of numbers.
 */
export type BytesFormat = "base64" | "original";

/** `"text"`: a string, which queries compare as text. `"number"`: a JSON number, which they compare as a double. */
export type DecimalFormat = "text" | "number";

// RFC 3339, plus Temporal's variants: optional seconds and a time zone in brackets.
const DATETIME = /^(\d{4}-\d\d-\d\dT\d\d:\d\d)(:\d\d)?(?:\.(\d{1,9}))?(Z|[+-]\d\d:\d\d)?(?:\[[^\]]+\])*$/;
const UTC_MILLISECONDS = /^(?!0000)\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z$/;
const DATETIME_ADVICE =
  "a datetime was written with its own offset or precision, so queries will not compare it in time order. " +
  'Set the client option datetimes: "milliseconds", or "original" to keep matching values stored this way';
const BYTES_ADVICE =
  'a Buffer was written as {"type": "Buffer", "data": [...]}, whereas the other SDKs write bytes as base64. ' +
  'Set the client option bytes: "base64", or "original" to keep this encoding';
const ROUNDING_ADVICE =
  'Use connect(), or set the client options integers: "bigint" and parseDecimal; integers: "number" accepts rounding';
// Skips the usual doubles of up to 17 digits, which would be slow to check.
const SUSPECT_NUMBER = /[:,[] ?(-?(?:\d{12}[\d.]{4,}|(?:0\.0*)?[1-9][\d.]{18,}))(?=[,\]}])/g;
const ROUNDED_MAX = 100_000;
// String.fromCharCode takes its input as arguments, whose number is limited.
const BASE64_CHUNK_BYTES = 8192;

/** The value encodings of one client. An encoding that was not chosen warns once, then becomes "original". */
export class ValueFormats {
  /** Whether this is the encoding of `connect` (spec/values). */
  readonly isLossless: boolean;
  #datetimes: DatetimeFormat | undefined;
  #bytes: BytesFormat | undefined;
  readonly #decimals: DecimalFormat;
  /** The latest results of rounding an integer on a read. */
  #rounded = new Set<number>();
  #hasReportedRounding = false;

  constructor(
    datetimes: DatetimeFormat | undefined,
    decimals: DecimalFormat = "text",
    bytes?: BytesFormat,
    isLossless = false,
  ) {
    this.isLossless = isLossless;
    this.#datetimes = ifDefined(checkChoice<DatetimeFormat>, datetimes, "datetimes", [
      "milliseconds",
      "sortable",
      "original",
    ]);
    this.#decimals = checkChoice(decimals, "decimals", ["text", "number"]);
    this.#bytes = ifDefined(checkChoice<BytesFormat>, bytes, "bytes", ["base64", "original"]);
  }

  /** Whether an object whose `toJSON` returned `text` is a decimal to be written as a JSON number. */
  isNumber(value: object, text: string): boolean {
    // decimal.js, big.js and bignumber.js all have toFixed.
    if (this.#decimals === "text" || typeof (value as { toFixed?: unknown }).toFixed !== "function") {
      return false;
    }
    return isJsonNumber(text) || /^(?:NaN|-?Infinity)$/.test(text);
  }

  /** Like `datetime`, for the `toJSON` of a valid Date, which needs no parsing unless it was overridden. */
  date(value: Date, json: string): string {
    const text = this.isLossless ? finerInstant(value, json) : json;
    return this.#datetimes !== "sortable" && UTC_MILLISECONDS.test(text) ? text : this.datetime(text);
  }

  /** Reformats the result of `toJSON` if it is a datetime, as from Date, Temporal or Luxon. */
  datetime(text: string): string {
    if (this.isLossless) {
      return storedDatetime(text) ?? text;
    }
    const match = this.#datetimes === "original" ? null : DATETIME.exec(text);
    if (match === null) {
      return text;
    }
    const [, minute = "", second = ":00", fraction = "", zone] = match;
    if (this.#datetimes !== undefined) {
      const digits = this.#datetimes === "sortable" ? 9 : 3;
      const utc = new Date(`${minute}${second}${zone ?? "Z"}`).toISOString().slice(0, -".000Z".length);
      return `${utc}.${fraction.padEnd(digits, "0").slice(0, digits)}${zone === undefined ? "" : "Z"}`;
    }
    // A Date is already in the "milliseconds" format.
    if (zone !== undefined && (zone !== "Z" || fraction.length !== 3)) {
      this.#datetimes = "original";
      emitWarning(DATETIME_ADVICE, "DatetimeOrderWarning");
    }
    return text;
  }

  /** Warns once if parsing this JSON has rounded a number, and remembers the rounded integers. */
  recordRounding(json: string, roundsIntegers: boolean, roundsDecimals: boolean): void {
    for (let match; (match = SUSPECT_NUMBER.exec(json)) !== null;) {
      const [, text = ""] = match;
      const isInteger = !text.includes(".");
      if (!(isInteger ? roundsIntegers : roundsDecimals) || fitsDouble(text)) {
        continue;
      }
      if (isInteger && this.#rounded.add(Number(text)).size > 2 * ROUNDED_MAX) {
        this.#rounded = new Set([...this.#rounded].slice(ROUNDED_MAX));
      }
      if (!this.#hasReportedRounding) {
        this.#hasReportedRounding = true;
        emitWarning(`a read has rounded a large integer or a long decimal. ${ROUNDING_ADVICE}`, "RoundingWarning");
      }
    }
  }

  /** Throws EncodingError for an integer that a read has rounded. */
  checkNotRounded(value: number): void {
    if (this.#rounded.size > 0 && this.#rounded.has(value)) {
      throw new EncodingError(`cannot encode an integer that was rounded when it was read. ${ROUNDING_ADVICE}`);
    }
  }

  /** Refuses the bound of a range whose stored form does not sort like it. A read of `ThemisClient` only warns. */
  checkBound(bound: unknown, isWrite: boolean): void {
    const isBytes = this.#bytes === "base64" && ["Uint8Array", "ArrayBuffer"].includes(typeTag(bound));
    if (isBytes || (!this.isLossless && isDuration(bound))) {
      const message = isBytes
        ? "bytes are stored as base64, which has no order: compare them for equality"
        : "ThemisClient stores durations as text, which does not sort by length: use connect(), which stores seconds";
      if (isWrite || this.isLossless) {
        throw new ConfigurationError(message);
      }
      emitWarning(message, "ValueOrderWarning");
    }
  }

  /** The base64 string of binary data; null if it keeps its original encoding. */
  base64(value: Uint8Array | ArrayBuffer): string | null {
    if (this.#bytes === undefined && "toJSON" in value) {
      this.#bytes = "original";
      emitWarning(BYTES_ADVICE, "BufferEncodingWarning");
    }
    if (this.#bytes !== "base64") {
      return null;
    }
    const bytes = ArrayBuffer.isView(value) ? value : new Uint8Array(value);
    let binary = "";
    for (let start = 0; start < bytes.length; start += BASE64_CHUNK_BYTES) {
      binary += String.fromCharCode(...bytes.subarray(start, start + BASE64_CHUNK_BYTES));
    }
    return btoa(binary);
  }
}

/** The encoding of `connect`. */
export const LOSSLESS = /* @__PURE__ */ new ValueFormats("milliseconds", "number", "base64", true);

function emitWarning(message: string, type: string): void {
  const { process } = globalThis as { process?: { emitWarning?: (message: string, type: string) => void } };
  if (process?.emitWarning === undefined) {
    console.warn(`${type}: ${message}`);
  } else {
    process.emitWarning(message, type);
  }
}
