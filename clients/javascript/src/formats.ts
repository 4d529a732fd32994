/** Configurable encodings of values that JSON has no type for. */

import { checkChoice, ifDefined } from "./validation.js";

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
const UTC_MILLISECONDS = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z$/;
const DECIMAL = /^-?(?:0|[1-9]\d*)(?:\.\d+)?(?:e[+-]?\d+)?$/i;
const DATETIME_ADVICE =
  "a datetime was written with its own offset or precision, so queries will not compare it in time order. " +
  'Set the client option datetimes: "milliseconds", or "original" to keep matching values stored this way';
const BYTES_ADVICE =
  'a Buffer was written as {"type": "Buffer", "data": [...]}, whereas the other SDKs write bytes as base64. ' +
  'Set the client option bytes: "base64", or "original" to keep this encoding';
// String.fromCharCode takes its input as arguments, whose number is limited.
const BASE64_CHUNK_BYTES = 8192;

/** The value encodings of one client. An encoding that was not chosen warns once, then becomes "original". */
export class ValueFormats {
  #datetimes: DatetimeFormat | undefined;
  #bytes: BytesFormat | undefined;
  readonly #decimals: DecimalFormat;

  constructor(datetimes: DatetimeFormat | undefined, decimals: DecimalFormat = "text", bytes?: BytesFormat) {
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
    return DECIMAL.test(text) || /^(?:NaN|-?Infinity)$/.test(text);
  }

  /** Like `datetime`, for the `toJSON` of a valid Date, which needs no parsing unless it was overridden. */
  date(text: string): string {
    return this.#datetimes !== "sortable" && UTC_MILLISECONDS.test(text) ? text : this.datetime(text);
  }

  /** Reformats the result of `toJSON` if it is a datetime, as from Date, Temporal or Luxon. */
  datetime(text: string): string {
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

function emitWarning(message: string, type: string): void {
  const { process } = globalThis as { process?: { emitWarning?: (message: string, type: string) => void } };
  if (process?.emitWarning === undefined) {
    console.warn(`${type}: ${message}`);
  } else {
    process.emitWarning(message, type);
  }
}
