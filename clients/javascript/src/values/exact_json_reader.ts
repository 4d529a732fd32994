/** A JSON parser that decodes numbers from their source text, which JSON.parse does not expose in Node 20. */

import { EncodingError } from "../base/errors.js";

/** Converts the source text of a number with a fraction or an exponent. `field` is the nearest enclosing field name. */
export type DecimalParser = (text: string, field: string) => unknown;

/** How and where decimals are converted. */
export interface DecimalDecoding {
  readonly parse: DecimalParser;
  /** The fields of a response that hold user data; null if the whole text does. */
  readonly within: readonly string[] | null;
}

const WHITESPACE = /[ \t\n\r]*/y;
const NUMBER = /-?\d+(\.\d+)?([eE][+-]?\d+)?/y;

/** Parses text that JSON.parse has already validated. */
export class ExactJsonReader {
  readonly #text: string;
  readonly #decimals: DecimalDecoding | undefined;
  #isUserData: boolean;
  #field = "";
  #at = 0;

  constructor(text: string, decimals: DecimalDecoding | undefined) {
    this.#decimals = decimals;
    this.#isUserData = decimals?.within === null;
    this.#text = text;
  }

  value(): unknown {
    this.#take(WHITESPACE);
    const value = this.#bare();
    this.#take(WHITESPACE);
    return value;
  }

  #bare(): unknown {
    switch (this.#text[this.#at]) {
      case "{":
        return this.#object();
      case "[":
        return this.#array();
      case '"':
        return this.#string();
      case "t":
        this.#at += 4;
        return true;
      case "f":
        this.#at += 5;
        return false;
      case "n":
        this.#at += 4;
        return null;
      default:
        return this.#number();
    }
  }

  #object(): Record<string, unknown> {
    const found: Record<string, unknown> = {};
    this.#at++;
    this.#take(WHITESPACE);
    while (this.#text[this.#at] !== "}") {
      const key = this.#string();
      this.#take(WHITESPACE);
      this.#at++;
      const value = this.#fieldValue(key);
      if (key === "__proto__") {
        // Plain assignment would change the object's prototype.
        Object.defineProperty(found, key, { value, configurable: true, enumerable: true, writable: true });
      } else {
        found[key] = value;
      }
      this.#comma();
    }
    this.#at++;
    return found;
  }

  #fieldValue(name: string): unknown {
    const [outerField, wasUserData] = [this.#field, this.#isUserData];
    this.#field = wasUserData ? name : "";
    this.#isUserData ||= this.#decimals?.within?.includes(name) === true;
    const value = this.value();
    this.#field = outerField;
    this.#isUserData = wasUserData;
    return value;
  }

  #array(): unknown[] {
    const found: unknown[] = [];
    this.#at++;
    this.#take(WHITESPACE);
    while (this.#text[this.#at] !== "]") {
      found.push(this.value());
      this.#comma();
    }
    this.#at++;
    return found;
  }

  #string(): string {
    const start = this.#at;
    let end = start;
    do {
      end = this.#text.indexOf('"', end + 1);
    } while (this.#isEscaped(end));
    this.#at = end + 1;
    return JSON.parse(this.#text.slice(start, this.#at)) as string;
  }

  /** Whether an odd number of backslashes precedes an index. */
  #isEscaped(position: number): boolean {
    let backslashes = 0;
    while (this.#text[position - 1 - backslashes] === "\\") {
      backslashes++;
    }
    return backslashes % 2 === 1;
  }

  #number(): unknown {
    const token = this.#take(NUMBER);
    const value = Number(token);
    if (/[.eE]/.test(token)) {
      return this.#isUserData ? this.#decimal(token) : value;
    }
    return Number.isSafeInteger(value) ? value : BigInt(token);
  }

  #decimal(token: string): unknown {
    try {
      return this.#decimals?.parse(token, this.#field);
    } catch (cause) {
      throw new EncodingError(`parseDecimal threw for the field ${JSON.stringify(this.#field)}`, { cause });
    }
  }

  #comma(): void {
    if (this.#text[this.#at] === ",") {
      this.#at++;
      this.#take(WHITESPACE);
    }
  }

  #take(pattern: RegExp): string {
    pattern.lastIndex = this.#at;
    const token = pattern.exec(this.#text)?.[0] ?? "";
    this.#at += token.length;
    return token;
  }
}
