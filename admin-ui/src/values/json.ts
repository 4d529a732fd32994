/** Lossless JSON: numbers keep their digits, and objects the order of their members. */

import { ExactNumber, parseExactly } from "themis-js/exact_number";
import { encodeDocument } from "themis-js/json";

export type JsonObject = Record<string, unknown>;

const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|\{\s*\}|\[\s*\]|[{}[\],:]|[^\s"{}[\],:]+/g;
/** Without these, JSON.parse changes nothing: a trailing zero, an exponent, many digits, -0, or an integer name. */
const FRAGILE = /\.\d*0\s*(?:[,\]}]|$)|\d[eE][-+]?\d+\s*(?:[,\]}]|$)|\d[\d.]{15}|\.0{6}|-0(?![\d.])|"\d+"\s*:/;
const LITERALS: Record<string, unknown> = { true: true, false: false, null: null };
/** The members of API responses that hold users' data. */
const DATA = new Set(["results", "doc", "document", "params", "schema", "value", "record"]);

/** Parses users' data. A number that a double would print differently, such as 19.90, becomes an object. */
export function parse(text: string): unknown {
  return read(text, true);
}

/** Parses an API response. The API's own numbers stay primitives, however they are spelled. */
export function parseResponse(text: string): unknown {
  return read(text, false);
}

function read(text: string, isAllData: boolean): unknown {
  const plain: unknown = JSON.parse(text);
  if (!FRAGILE.test(text)) return plain;
  const tokens = text.match(TOKEN) ?? [];
  let at = 0;
  const next = () => tokens[at++] ?? "";

  function value(isData: boolean): unknown {
    const token = next();
    if (token === "[") {
      const items = [value(isData)];
      while (next() === ",") items.push(value(isData));
      return items;
    }
    if (token === "{") {
      const members = new Map<string, unknown>();
      do {
        const name = stringOf(next());
        next();
        members.set(name, value(isData || DATA.has(name)));
      } while (next() === ",");
      return inOrder(members);
    }
    if (token.startsWith('"')) return stringOf(token);
    if (/^[-\d]/.test(token)) return numberOf(token, isData);
    return token.startsWith("[") ? [] : token.startsWith("{") ? {} : LITERALS[token];
  }
  return value(isAllData);
}

const stringOf = (token: string) => (token.includes("\\") ? (JSON.parse(token) as string) : token.slice(1, -1));

function numberOf(token: string, keepsSpelling: boolean): unknown {
  const number = Number(token);
  if (/^(\d{16,19}|-\d{16,18})$/.test(token) && !Number.isSafeInteger(number)) return BigInt(token);
  if (String(number) === token) return number;
  return keepsSpelling ? new ExactNumber(token) : parseExactly(token);
}

/** An object that lists its members as given. A plain one lists integer names first. */
function inOrder(members: Map<string, unknown>): JsonObject {
  const [object, names] = [Object.fromEntries(members), [...members.keys()]];
  return Object.keys(object).every((name, at) => name === names[at])
    ? object
    : new Proxy(object, { ownKeys: () => names });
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
