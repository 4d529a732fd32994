/** Renders the position of an error in the text of a query. */

// Longer lines are truncated around the error.
const CHARS_MAX = 100;
// Characters that take two columns in a monospace font.
const WIDE = /[\p{Script=Han}\p{Script=Hiragana}\p{Script=Katakana}\p{Script=Hangul}\p{Emoji_Presentation}]/u;

/** The offending line with a caret under the error; empty if the problem has no position. */
export function renderPosition(query: string, { line, column }: Readonly<Record<string, unknown>>): string {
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
