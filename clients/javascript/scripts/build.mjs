// Builds the package into dist/: ESM with its declarations (tsc), the same as CommonJS, and one file for browsers.
// Arguments go to tsc.

import { execFileSync } from "node:child_process";
import { cpSync, mkdirSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { fileURLToPath } from "node:url";
import { basename, dirname, join } from "node:path";
import { build } from "esbuild";

const root = dirname(dirname(fileURLToPath(import.meta.url)));
const dist = join(root, "dist");
const inSource = (name) => join(root, "src", name);

rmSync(dist, { recursive: true, force: true });

// ESM: one file per module, with comments.
const tsc = createRequire(import.meta.url).resolve("typescript/bin/tsc");
execFileSync(process.execPath, [tsc, ...process.argv.slice(2)], { cwd: root, stdio: "inherit" });

// CommonJS: the same modules and declarations, under a package.json that sets the module type.
const modules = readdirSync(join(root, "src"), { recursive: true }).filter((name) => name.endsWith(".ts"));
await build({
  entryPoints: modules.map(inSource),
  outdir: join(dist, "cjs"),
  outbase: join(root, "src"),
  format: "cjs",
  platform: "node",
  target: "node20",
  logLevel: "warning",
});
writeFileSync(join(dist, "cjs/package.json"), '{"type":"commonjs"}\n');
cpSync(join(dist, "esm"), join(dist, "cjs"), {
  recursive: true,
  filter: (path) => !path.endsWith(".js"),
});

// Browsers: one bundle per entry point, with the platform-specific modules replaced.
mkdirSync(join(dist, "browser"));
const platform = {
  name: "platform",
  setup({ onResolve }) {
    onResolve({ filter: /\/(platform|local_node|local_directory)\.js$/ }, ({ path }) => ({
      path: inSource(join("platform", basename(path).replace(".js", ".browser.ts"))),
    }));
  },
};
await build({
  entryPoints: { themis: inSource("index.ts"), testing: inSource("testing.ts") },
  outdir: join(dist, "browser"),
  outExtension: { ".js": ".mjs" },
  bundle: true,
  format: "esm",
  platform: "browser",
  target: "es2022",
  plugins: [platform],
  banner: { js: "// themis-js for browsers, generated from the modules in ../esm." },
  logLevel: "warning",
});
writeFileSync(join(dist, "browser/themis.d.mts"), 'export * from "../esm/index.js";\n');
writeFileSync(join(dist, "browser/testing.d.mts"), 'export * from "../esm/testing.js";\n');
