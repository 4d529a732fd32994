/** The names in scope at the cursor, for completion. SQL ignores their case, so they are in lower case. */

import { isName, tokens, unquoted } from "./text";

const folded = (token: string) => unquoted(token).toLowerCase();

/** The tables that a statement reads, each under its alias, or else under its name. */
export function tables(text: string): Map<string, string> {
  const words = tokens(text);
  const found = new Map<string, string>();
  // For each open parenthesis, whether a comma there separates tables.
  const isInFrom = [false];
  words.forEach((word, at) => {
    if (word === "(") isInFrom.unshift(false);
    else if (word === ")") isInFrom.shift();
    else if (/^(FROM|SELECT|WHERE|GROUP|ORDER|WINDOW)$/i.test(word)) isInFrom[0] = /^FROM$/i.test(word);
    if (!/^(FROM|JOIN)$/i.test(word) && !(word === "," && isInFrom[0])) return;
    const [table = "", next = "", after = ""] = words.slice(at + 1, at + 4);
    const alias = /^AS$/i.test(next) ? after : next;
    if (isName(table) && next !== "(") found.set(folded(isName(alias) ? alias : table), folded(table));
  });
  return found;
}

/** Returns `f` for text that ends in `f.`, and nothing without a trailing dot. */
export function qualifier(before: string): string | undefined {
  const [name = "", dot] = tokens(before).slice(-2);
  return dot === "." ? folded(name) : undefined;
}

/** Whether a table's name must follow. */
export const expectsTable = (before: string): boolean => /^(FROM|JOIN|DESCRIBE)$/i.test(tokens(before).at(-1) ?? "");
