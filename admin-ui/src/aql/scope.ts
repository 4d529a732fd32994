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

/** The top-level attributes that a query reads of its loop variables, by the word after their `IN`. */
export function attributesRead(query: string): Map<string, Set<string>> {
  const [words, sources] = [tokens(query), variables(query)];
  const loopsOver = (name: string) =>
    words.filter((word, at) => unquoted(word) === name && words[at - 1]?.toUpperCase() === "FOR").length;
  // Two loops may give one name to the documents of different collections.
  const unique = new Map([...sources].filter(([name]) => loopsOver(name) === 1));
  const found = new Map<string, Set<string>>();
  words.forEach((word, at) => {
    const [source, name = ""] = [unique.get(unquoted(word)), words[at + 2]];
    if (source && words[at - 1] !== "." && words[at + 1] === "." && NAME.test(name))
      found.set(source, (found.get(source) ?? new Set<string>()).add(unquoted(name)));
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
