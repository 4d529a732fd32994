import { resolve } from "node:path";
import { defineConfig } from "vite";

const here = (path: string) => resolve(import.meta.dirname, path);

export default defineConfig({
  // Relative, so that the page also works below the path of a proxy.
  base: "./",
  resolve: {
    alias: [
      { find: "@", replacement: here("src") },
      { find: "themis-js", replacement: here("../clients/javascript/src/values") },
      { find: /.*\/(diff|multiDiff)EditorWidget\.js$/, replacement: here("src/editor/noDiffEditor.ts") },
    ],
  },
  server: { proxy: { "^/(?!console/)": process.env.THEMIS_URL ?? "http://127.0.0.1:8080" } },
  worker: { format: "es" },
  build: {
    assetsDir: "",
    assetsInlineLimit: 0,
    license: { fileName: "licenses.txt" },
    modulePreload: { polyfill: false },
    rolldownOptions: {
      // "use client" matters only for server-side rendering, which is not used.
      checks: { moduleLevelDirective: false },
      // Monaco imports this helper. In the entry chunk, it would give Monaco a new hash with every change.
      output: { codeSplitting: { groups: [{ name: "preload", test: /vite\/preload-helper/ }] } },
    },
    // tools/console/budget.py checks the sizes.
    reportCompressedSize: false,
    chunkSizeWarningLimit: Infinity,
  },
});
