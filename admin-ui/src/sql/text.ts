/** A minimal SQL tokenizer for the editor. The server does the parsing. */

import { RESERVED } from "./words";

// As in PostgreSQL, every character beyond ASCII counts as a letter.
const LETTER = String.raw`a-z_\u0080-\uffff`;
const TOKEN = new RegExp(
  [
    String.raw`--.*|/\*`,
    String.raw`e'(?:[^'\\]|\\[^]|'')*'?|'(?:[^']|'')*'?|"(?:[^"]|"")*"?`,
    String.raw`(\$(?:[${LETTER}][${LETTER}\d]*)?\$)[^]*?(?:\1|$)`,
    String.raw`[$?]\d+|\$?[${LETTER}][${LETTER}\d$]*|\d[\w.]*|\S`,
  ].join("|"),
  "gi",
);
const NAME = new RegExp(`^(?:"|[${LETTER}][^']*$)`, "i");

/** Where a block comment ends. Such comments nest. */
function commentEnd(text: string, start: number): number {
  let depth = 0;
  for (const { 0: mark, index } of text.slice(start).matchAll(/\/\*|\*\//g)) {
    depth += mark === "/*" ? 1 : -1;
    if (depth === 0) return start + index + mark.length;
  }
  return text.length;
}

/** The tokens of a statement, without comments. */
export function tokens(text: string): string[] {
  const [pattern, found] = [new RegExp(TOKEN), [] as string[]];
  for (let match; (match = pattern.exec(text));) {
    if (match[0] === "/*") pattern.lastIndex = commentEnd(text, match.index);
    else if (!match[0].startsWith("--")) found.push(match[0]);
  }
  return found;
}

/** The names of the parameters in the API's form: `$x` is `x`, and `?` has the number after the highest so far. */
export function parameterNames(text: string): string[] {
  const names = new Map<string, string>();
  let highest = 0;
  for (const token of tokens(text)) {
    if (!/^(\?\d*|\$[^$]+)$/.test(token)) continue;
    let name = token.slice(1);
    if (/^\d*$/.test(name)) {
      const position = name ? Number(name) : highest + 1;
      [name, highest] = [String(position), Math.max(highest, position)];
    }
    if (!names.has(name.toLowerCase())) names.set(name.toLowerCase(), name);
  }
  return [...names.values()];
}

/** Whether a token can name a table or a column. */
export const isName = (token: string): boolean => NAME.test(token) && !RESERVED.includes(token.toUpperCase());

/** Quotes an identifier if needed. */
export function quoted(name: string): string {
  return /^[a-z_]\w*$/i.test(name) && isName(name) ? name : `"${name.replaceAll('"', '""')}"`;
}

export function unquoted(token: string): string {
  return token.startsWith('"') ? token.slice(1, -1).replaceAll('""', '"') : token;
}
