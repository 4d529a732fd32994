/** Completion of AQL from the server: keywords, functions, collections and their sampled fields. */

import { cache } from "@/api/cache";
import { languageQuery } from "@/api/catalog";
import { openPath, variables } from "@/aql/scope";
import { quoted } from "@/aql/text";
import { collections, fields, type Suggester, type Suggestion } from "./suggestions";

async function words(namespace: string, known: Iterable<string>): Promise<Suggestion[]> {
  const { keywords, operations, functions } = await cache.query(languageQuery);
  return [
    ...Array.from(known, (label): Suggestion => ({ label, kind: "Variable" })),
    ...collections(namespace),
    ...Array.from(new Set([...operations.map(({ word }) => word), ...keywords]), (label): Suggestion => {
      const operation = operations.find(({ word }) => word === label);
      return { label, kind: "Keyword", detail: operation?.syntax[0], documentation: operation?.summary };
    }),
    ...functions.map(({ name, parameters, summary, examples }): Suggestion => ({
      label: name,
      kind: "Function",
      detail: `(${parameters.join(", ")})`,
      documentation: [summary, ...examples.map(({ call, value }) => `${call} → ${value}`)].join("\n\n"),
    })),
  ];
}

export const aqlSuggester: Suggester = {
  suggest(namespace, text, before) {
    const known = variables(text);
    const [variable, ...above] = openPath(before);
    return variable ? fields(namespace, known.get(variable), above) : words(namespace, known.keys());
  },
  quoted: (name) => quoted(name, cache.getQueryData(languageQuery.queryKey)?.keywords),
};
