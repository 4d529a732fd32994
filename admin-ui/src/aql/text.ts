/** A minimal AQL tokenizer for the editor. The server does the parsing. */

import { type JsonObject, toTyped } from "@/values/json";

const TOKEN = /\/\/.*|\/\*[^]*?(?:\*\/|$)|(["'`´])(?:\\[^]|(?!\1)[^\\])*\1?|@{0,2}[\w$]+|\S/g;

/** The tokens of a query, without comments. */
export function tokens(query: string): string[] {
  return (query.match(TOKEN) ?? []).filter((token) => !/^\/[/*]/.test(token));
}

/** Whether a query has a keyword that writes. An attribute of that name does not count. */
export function writes(query: string): boolean {
  return tokens(query).some(
    (token, at, all) =>
      /^(INSERT|UPDATE|REPLACE|REMOVE|UPSERT)$/i.test(token) && all[at - 1] !== "." && all[at + 1] !== ":",
  );
}

/** The names of the bind parameters in the API's form: `@x` is `x`, and `@@x` is `@x`. */
export function parameterNames(query: string): string[] {
  return [...new Set(tokens(query).filter((token) => /^@@?\w/.test(token)))].map((token) => token.slice(1));
}

/** Formats parameter values as input text. */
export function typedParameters(values: JsonObject): Record<string, string> {
  return Object.fromEntries(
    Object.entries(values).map(([name, value]) => [name, name.startsWith("@") ? String(value) : toTyped(value)]),
  );
}

/** Quotes an identifier if needed; always, while the keywords are not loaded. */
export function quoted(name: string, keywords: readonly string[] | undefined): string {
  const bare = /^_*[A-Za-z]\w*$/.test(name) && keywords?.includes(name.toUpperCase()) === false;
  return bare ? name : `\`${name.replace(/[\\`]/g, "\\$&")}\``;
}

export function unquoted(token: string): string {
  return /^[`´]/.test(token) ? token.slice(1, -1).replace(/\\(.)/g, "$1") : token;
}
