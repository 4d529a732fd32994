/** Autocompletion from the server: keywords, functions, collections and their sampled fields. */

import type { languages } from "monaco-editor/editor/editor.api";
import { cache } from "@/api/cache";
import { collectionsQuery, fieldsQuery, languageQuery } from "@/api/catalog";
import { openPath, variables } from "@/aql/scope";
import { quoted } from "@/aql/text";
import type { Monaco } from "./load";

interface Suggestion {
  label: string;
  kind: "Keyword" | "Function" | "Struct" | "Field" | "Variable";
  detail?: string;
  /** Plain text. */
  documentation?: string;
}

/** Returns cached data and revalidates it, so that typing never waits for the node. */
function collections(namespace: string) {
  return cache.getQueryData(collectionsQuery(namespace).queryKey) ?? [];
}

async function fields(namespace: string, collection: string | undefined, above: string[]): Promise<Suggestion[]> {
  if (!collection || !collections(namespace).some(({ name }) => name === collection)) return [];
  const sample = await cache.query(fieldsQuery({ namespace, collection }));
  const found = sample.fields.flatMap(({ names = [], types }): Suggestion[] => {
    const [label, ...deeper] = names.slice(above.length);
    const fits = label !== undefined && !deeper.length && above.every((name, at) => names[at] === name);
    return fits ? [{ label, kind: "Field", detail: Object.keys(types).join(", ") }] : [];
  });
  return above.length ? found : [...found, { label: "_key", kind: "Field" }, { label: "_id", kind: "Field" }];
}

async function words(namespace: string, known: Iterable<string>): Promise<Suggestion[]> {
  const { keywords, operations, functions } = await cache.query(languageQuery);
  return [
    ...Array.from(known, (label): Suggestion => ({ label, kind: "Variable" })),
    ...collections(namespace).map(({ name, model }): Suggestion => ({ label: name, kind: "Struct", detail: model })),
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

export function completion(monaco: Monaco, namespace: string): languages.CompletionItemProvider {
  return {
    triggerCharacters: ["."],
    async provideCompletionItems(model, { lineNumber, column }) {
      const { startColumn } = model.getWordUntilPosition({ lineNumber, column });
      const range = { startLineNumber: lineNumber, endLineNumber: lineNumber, startColumn, endColumn: column };
      const known = variables(model.getValue());
      const [variable, ...above] = openPath(model.getLineContent(lineNumber).slice(0, startColumn - 1));
      const found = await (variable ? fields(namespace, known.get(variable), above) : words(namespace, known.keys()));
      const { keywords } = await cache.query(languageQuery);
      return {
        suggestions: found.map(({ kind, ...proposal }, at) => ({
          ...proposal,
          range,
          kind: monaco.languages.CompletionItemKind[kind],
          sortText: String(at).padStart(5, "0"),
          insertText: kind === "Keyword" || kind === "Function" ? proposal.label : quoted(proposal.label, keywords),
        })),
      };
    },
  };
}
