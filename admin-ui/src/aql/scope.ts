/** The names in scope at the cursor, for completion. */

import { tokens, unquoted } from "./text";

const NAME = /^[A-Za-z_$`´]/;

/** The variables of a query, each with the word after its `IN`, which may name a collection. */
export function variables(query: string): Map<string, string | undefined> {
  const words = tokens(query);
  const found = new Map<string, string | undefined>();
  words.forEach((word, at) => {
    const [next, after = ""] = words.slice(at + 1, at + 3);
    if (!NAME.test(word)) return;
    if (words[at - 1]?.toUpperCase() === "FOR") {
      found.set(unquoted(word), next?.toUpperCase() === "IN" ? unquoted(after) : undefined);
    } else if (next === "=" && after !== "=" && after !== "~") {
      found.set(unquoted(word), undefined);
    }
  });
  return found;
}

/** Returns `user` and `address` for text that ends in `user.address.`, and nothing without a trailing dot. */
export function openPath(before: string): string[] {
  const words = tokens(before);
  const names: string[] = [];
  while (words.pop() === ".") names.unshift(unquoted(words.pop() ?? ""));
  return names;
}
