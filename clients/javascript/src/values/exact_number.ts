/** Numbers that a double would round. */

import { invalidArgument } from "../base/validation.js";

const JSON_NUMBER = /^-?(?:0|[1-9]\d*)(?:\.\d+)?(?:e[+-]?\d+)?$/i;
// Every number of up to 15 digits survives a double.
const LONG_NUMBER = /[:,[\s]-?(\d[\d.]{15,}(?:[eE][+-]?\d+)?)/g;

/**
 * A number with more digits than a double has. In arithmetic it acts as the nearest double; `String()` and writes keep
 * all its digits. Reads return one only where a `number` would change the stored value.
 */
export class ExactNumber extends Number {
  /** The number as JSON. */
  readonly digits: string;

  /**
   * Create a number from its digits, such as `"19.90"`.
   *
   * @throws ConfigurationError if they are not a JSON number.
   */
  constructor(digits: string) {
    if (!isJsonNumber(digits)) {
      throw invalidArgument("an ExactNumber", 'a string of digits such as "19.90"', digits);
    }
    super(digits);
    this.digits = digits;
  }

  /** All digits. */
  override toString(): string {
    return this.digits;
  }
}

/** Whether a value is the text of a JSON number. */
export function isJsonNumber(text: unknown): text is string {
  return typeof text === "string" && JSON_NUMBER.test(text);
}

/** Not `instanceof`: it may come from another copy of this package (ESM and CommonJS in one program). */
export function isExactNumber(value: unknown): value is ExactNumber {
  return value instanceof Number && "digits" in value;
}

/** Whether a value is an ExactNumber, or a decimal of decimal.js, big.js or bignumber.js. */
export function isDecimal(value: unknown): value is Pick<number, "toFixed" | "toString"> {
  return typeof value === "object" && typeof (value as { toFixed?: unknown } | null)?.toFixed === "function";
}

/** A `number` if writing that back keeps the value, otherwise an ExactNumber. */
export function parseExactly(text: string): number | ExactNumber {
  return fitsDouble(text) ? Number(text) : new ExactNumber(text);
}

/** Whether a JSON number has the same value after a round trip through a double. */
function fitsDouble(text: string): boolean {
  const written = String(Number(text));
  return written === text || significantDigits(written) === significantDigits(text);
}

/** Whether JSON may contain an unsafe integer, or a fraction that a double would round. */
export function hasInexactNumber(json: string): boolean {
  // Every response passes here, and matchAll would copy the pattern each time.
  LONG_NUMBER.lastIndex = 0;
  for (let match; (match = LONG_NUMBER.exec(json)) !== null;) {
    const [, text = ""] = match;
    if (Number(text) > Number.MAX_SAFE_INTEGER || !fitsDouble(text)) {
      return true;
    }
  }
  return false;
}

function significantDigits(text: string): string {
  return text.replace(/e.*|[-.]/gi, "").replace(/^0+|0+$/g, "");
}
