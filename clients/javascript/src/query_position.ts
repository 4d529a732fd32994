/** Renders the position of an error in the text of a query. */

import type { ProblemDocument } from "./errors.js";

// What of a long line is shown.
const CHARS_MAX = 100;
// As wide as two others, where letters are all of one width.
const WIDE = /[\p{Script=Han}\p{Script=Hiragana}\p{Script=Katakana}\p{Script=Hangul}\p{Emoji_Presentation}]/u;

/** The line that a problem names, with a caret under the place; "" if it names none. */
export function renderPosition(query: string, { line, column }: ProblemDocument): string {
  const text = typeof line === "number" ? query.split(/\r\n|\r|\n/)[line - 1] : undefined;
  if (text === undefined || typeof column !== "number" || column < 1) {
    return "";
  }
  const chars = Array.from(text);
  const start = Math.max(0, column - 1 - CHARS_MAX / 2);
  const above = chars.slice(start, start + CHARS_MAX).join("");
  const before = chars
    .slice(start, column - 1)
    .map((char) => (char === "\t" ? "\t" : WIDE.test(char) ? "\u3000" : " "));
  return `\n  ${above}\n  ${before.join("")}^ line ${String(line)}, column ${String(column)}`;
}
