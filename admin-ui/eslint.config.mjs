import hooks from "eslint-plugin-react-hooks";
import tseslint from "typescript-eslint";

// The layers, highest first. A folder may import only those after it.
const LAYERS = ["app", "pages", "results", "editor", "workspace", "ui", "languages", "aql", "sql", "api", "values"];
const RAW_MUTATIONS = {
  name: "@tanstack/react-query",
  importNames: ["useMutation"],
  message: "Use useAction, which sends one request for one gesture.",
};

export default tseslint.config(
  { ignores: ["dist/", "src/api/spec.d.ts"] },
  {
    files: ["**/*.{ts,tsx}"],
    extends: [...tseslint.configs.strictTypeChecked, ...tseslint.configs.stylisticTypeChecked],
    languageOptions: { parserOptions: { projectService: true, tsconfigRootDir: import.meta.dirname } },
    rules: {
      eqeqeq: "error",
      "@typescript-eslint/no-confusing-void-expression": ["error", { ignoreArrowShorthand: true }],
      "@typescript-eslint/restrict-template-expressions": ["error", { allowNumber: true }],
      "no-restricted-syntax": [
        "error",
        { selector: "[name=/^(dangerouslySetInnerHTML|innerHTML)$/]", message: "Users' text stays text." },
      ],
    },
  },
  { files: ["src/**/*.{ts,tsx}"], ...hooks.configs.flat.recommended },
  {
    files: ["src/{pages,results,editor,workspace,languages,aql,sql}/**/*.{ts,tsx}"],
    rules: {
      "no-restricted-properties": [
        "error",
        { object: "JSON", property: "parse", message: "Use parse of values/json, which rounds no number." },
        {
          object: "Date",
          property: "parse",
          message: "Use instantOf of values/times, which ignores the browser's zone.",
        },
      ],
    },
  },
  ...LAYERS.map((layer, at) => ({
    files: [`src/${layer}/**/*.{ts,tsx}`],
    rules: {
      "no-restricted-imports": [
        "error",
        { patterns: ["../*", ...LAYERS.slice(0, at).map((above) => `@/${above}/*`)], paths: [RAW_MUTATIONS] },
      ],
    },
  })),
);
