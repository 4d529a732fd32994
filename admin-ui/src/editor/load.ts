/** Loads Monaco, and registers AQL, SQL, JSON and the theme. */

import { queryOptions } from "@tanstack/react-query";
import type { languages } from "monaco-editor/editor/editor.api";
import { cache } from "@/api/cache";
import type { Api } from "@/api/call";
import { languageQuery } from "@/api/catalog";
import { KEYWORDS } from "@/sql/words";
import { PALETTES } from "@/ui/theme";
import type * as Module from "./monaco";

export type Monaco = typeof Module;

const NUMBER = /\d+(\.\d+)?([eE][+-]?\d+)?/;
const BRACKETS: languages.CharacterPair[] = [
  ["{", "}"],
  ["[", "]"],
  ["(", ")"],
];

const JSON_GRAMMAR: languages.IMonarchLanguage = {
  tokenizer: {
    root: [
      [/"([^"\\]|\\.)*"(?=\s*:)/, "name"],
      [/"([^"\\]|\\.)*"?/, "string"],
      [NUMBER, "number"],
      [/true|false|null/, "keyword"],
    ],
  },
};

const SQL_GRAMMAR: languages.IMonarchLanguage = {
  ignoreCase: true,
  keywords: KEYWORDS,
  tokenizer: {
    root: [
      [/--.*/, "comment"],
      [/\/\*/, "comment", "@comment"],
      [/e'/, "string", "@escaped"],
      [/'/, "string", "@string"],
      [/\$([a-z_]\w*|)\$/, "string", "@dollars.$1"],
      [/"[^"]*"|\.[a-z_][\w$]*/, "name"],
      [/\$\w+|\?\d*/, "parameter"],
      [/[a-z_]\w*(?=\()/, { cases: { "@keywords": "keyword", "@default": "function" } }],
      [/[a-z_][\w$]*/, { cases: { "@keywords": "keyword", "@default": "name" } }],
      [NUMBER, "number"],
    ],
    comment: [
      [/\/\*/, "comment", "@push"],
      [/\*\//, "comment", "@pop"],
      [/./, "comment"],
    ],
    string: [
      [/[^']+/, "string"],
      [/'/, "string", "@pop"],
    ],
    escaped: [
      [/[^'\\]+|\\.?|''/, "string"],
      [/'/, "string", "@pop"],
    ],
    dollars: [
      [/\$(\w*)\$/, { cases: { "$1==$S2": { token: "string", next: "@pop" }, "@default": "string" } }],
      [/./, "string"],
    ],
  },
};

function aqlGrammar({ keywords, operations, functions }: Api["QueryLanguage"]): languages.IMonarchLanguage {
  return {
    ignoreCase: true,
    keywords: [...keywords, ...operations.map(({ word }) => word)],
    functions: functions.flatMap(({ name, aliases }) => [name, ...aliases]),
    tokenizer: {
      root: [
        [/\/\/.*/, "comment"],
        [/\/\*/, "comment", "@comment"],
        [/["']/, "string", "@string.$0"],
        [/`([^`\\]|\\.)*`|\.[a-z_]\w*/, "name"],
        [/[@]+\w+/, "parameter"],
        [/[a-z_]\w*(?=\s*\()/, { cases: { "@functions": "function", "@keywords": "keyword", "@default": "name" } }],
        [/[a-z_$]\w*/, { cases: { "@keywords": "keyword", "@default": "name" } }],
        [NUMBER, "number"],
      ],
      comment: [
        [/\*\//, "comment", "@pop"],
        [/./, "comment"],
      ],
      string: [
        [/[^"'\\]+|\\./, "string"],
        [/["']/, { cases: { "$0==$S2": { token: "string", next: "@pop" }, "@default": "string" } }],
      ],
    },
  };
}

function defineTheme({ editor }: Monaco, scheme: "light" | "dark"): void {
  const { primary, secondary, success, warning, info, text, background } = PALETTES[scheme];
  const tokens = {
    "": text.primary,
    comment: text.secondary,
    keyword: primary.main,
    function: secondary.main,
    string: success.main,
    number: warning.main,
    parameter: info.main,
  };
  editor.defineTheme(scheme, {
    base: scheme === "dark" ? "vs-dark" : "vs",
    inherit: false,
    rules: Object.entries(tokens).map(([token, foreground]) => ({ token, foreground })),
    colors: {
      "editor.background": background.paper,
      "editor.foreground": text.primary,
      "editorLineNumber.foreground": text.secondary,
      "editorLineNumber.activeForeground": text.primary,
    },
  });
}

export const monacoQuery = queryOptions({
  queryKey: ["monaco"],
  staleTime: "static",
  gcTime: Infinity,
  queryFn: async (): Promise<Monaco> => {
    // Loaded sequentially, so that the first responses render before Monaco blocks the main thread.
    const language = await cache.query(languageQuery);
    const monaco = await import("./monaco");
    const grammars = [
      ["aql", aqlGrammar(language), { lineComment: "//" }],
      ["sql", SQL_GRAMMAR, { lineComment: "--" }],
      ["json", JSON_GRAMMAR, undefined],
    ] as const;
    for (const [id, grammar, comments] of grammars) {
      monaco.languages.register({ id });
      monaco.languages.setMonarchTokensProvider(id, grammar);
      monaco.languages.setLanguageConfiguration(id, { brackets: BRACKETS, colorizedBracketPairs: [], comments });
    }
    defineTheme(monaco, "light");
    defineTheme(monaco, "dark");
    return monaco;
  },
});
