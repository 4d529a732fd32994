/** JSON in which integers beyond 2^53 stay exact. */

import { decodeJson, encodeDocument, EXACT_DECIMALS } from "themis-js/json";

export type JsonObject = Record<string, unknown>;

export function parse(text: string): unknown {
  return decodeJson(text);
}

/** Also keeps the fractions that a double would round, such as the nanoseconds of a point's time. */
export function parseExactly(text: string): unknown {
  return decodeJson(text, EXACT_DECIMALS);
}

export function stringify(value: unknown): string {
  return encodeDocument({ v: value }).slice('{"v":'.length, -1);
}

export function isObject(value: unknown): value is JsonObject {
  return typeof value === "object" && value !== null && !Array.isArray(value) && !isNumber(value);
}

export function isNumber(value: unknown): value is number | bigint {
  return typeof value === "number" || typeof value === "bigint" || value instanceof Number;
}

/** Reads an own property, because a column may be named `constructor`. */
export function member(value: unknown, name: string): unknown {
  return isObject(value) && Object.hasOwn(value, name) ? value[name] : undefined;
}

/** Parses user input: as JSON if it is valid, else as a string. */
export function fromTyped(text: string): unknown {
  try {
    const value = parse(text);
    stringify(value); // 1e999 can be read, but not sent
    return value;
  } catch {
    return text;
  }
}

/** The input that parses to this value. */
export function toTyped(value: unknown): string {
  const bare = typeof value === "string" && /^.+$/.test(value) && fromTyped(value) === value;
  return bare ? value : stringify(value);
}

const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|\{\s*\}|\[\s*\]|[{}[\],:]|[^\s"{}[\],:]+/g;

/** Minifies valid JSON, preserving the text of numbers and the order of keys. */
export function compact(text: string): string {
  return text.match(TOKEN)?.join("") ?? "";
}

/** Pretty-prints valid JSON, preserving the text of numbers and the order of keys. */
export function indented(text: string): string {
  let depth = 0;
  const line = (change: number) => "\n" + "  ".repeat((depth += change));
  return Array.from(text.matchAll(TOKEN), ([token]) => {
    if (token === "{" || token === "[") return token + line(1);
    if (token === "}" || token === "]") return line(-1) + token;
    if (token === ",") return token + line(0);
    return token === ":" ? ": " : token;
  }).join("");
}

/** Validates a typed JSON object. Throws with the position of a syntax error. */
export function checked(text: string): string {
  if (!isObject(JSON.parse(text))) throw new Error("This has to be a JSON object, in braces.");
  return compact(text);
}
