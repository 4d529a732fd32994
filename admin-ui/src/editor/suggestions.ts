/** What the suggestions of both languages are made of. */

import { cache } from "@/api/cache";
import { collectionsQuery, fieldsQuery } from "@/api/catalog";

export interface Suggestion {
  label: string;
  kind: "Keyword" | "Function" | "Struct" | "Field" | "Variable";
  detail?: string;
  /** Plain text. */
  documentation?: string;
}

export interface Suggester {
  /** `before` is the text up to the word at the cursor. */
  suggest: (namespace: string, text: string, before: string) => Promise<Suggestion[]>;
  quoted: (name: string) => string;
}

/** From the cache, so that typing never waits for the node. */
export function collections(namespace: string): Suggestion[] {
  const all = cache.getQueryData(collectionsQuery(namespace).queryKey) ?? [];
  return all.map(({ name, model }) => ({ label: name, kind: "Struct", detail: model }));
}

/** The sampled fields directly below a path. */
export async function fields(
  namespace: string,
  collection: string | undefined,
  above: string[],
): Promise<Suggestion[]> {
  if (!collection || !collections(namespace).some(({ label }) => label === collection)) return [];
  const sample = await cache.query(fieldsQuery({ namespace, collection }));
  const found = sample.fields.flatMap(({ names = [], types }): Suggestion[] => {
    const [label, ...deeper] = names.slice(above.length);
    const fits = label !== undefined && !deeper.length && above.every((name, at) => names[at] === name);
    return fits ? [{ label, kind: "Field", detail: Object.keys(types).join(", ") }] : [];
  });
  return above.length ? found : [...found, { label: "_key", kind: "Field" }, { label: "_id", kind: "Field" }];
}
