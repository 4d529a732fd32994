/** Gives Monaco the suggestions of a language. */

import type { languages } from "monaco-editor/editor/editor.api";
import type { Language } from "@/languages/draft";
import { aqlSuggester } from "./aqlSuggestions";
import type { Monaco } from "./load";
import { sqlSuggester } from "./sqlSuggestions";

const SUGGESTERS = { aql: aqlSuggester, sql: sqlSuggester };

export function completion(monaco: Monaco, language: Language, namespace: string): languages.CompletionItemProvider {
  const { suggest, quoted } = SUGGESTERS[language];
  return {
    triggerCharacters: ["."],
    async provideCompletionItems(model, { lineNumber, column }) {
      const { startColumn } = model.getWordUntilPosition({ lineNumber, column });
      const range = { startLineNumber: lineNumber, endLineNumber: lineNumber, startColumn, endColumn: column };
      const text = model.getValue();
      const found = await suggest(
        namespace,
        text,
        text.slice(0, model.getOffsetAt({ lineNumber, column: startColumn })),
      );
      return {
        suggestions: found.map(({ kind, ...proposal }, at) => ({
          ...proposal,
          range,
          kind: monaco.languages.CompletionItemKind[kind],
          sortText: String(at).padStart(5, "0"),
          insertText: kind === "Keyword" || kind === "Function" ? proposal.label : quoted(proposal.label),
        })),
      };
    },
  };
}
