// The module graph has no cycles at run time, and the folders have none even for types.

import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { test } from "node:test";
import { fileURLToPath } from "node:url";

/** The relative imports and re-exports of each module in a directory. */
function importGraph(directory, extension) {
  const root = fileURLToPath(new URL(directory, import.meta.url));
  const modules = readdirSync(root, { recursive: true }).filter((name) => name.endsWith(extension));
  return new Map(
    modules.map((name) => {
      const imports = readFileSync(join(root, name), "utf8").matchAll(/(?:from |import[ (])"(\.[^"]+)\.js"/g);
      return [name, Array.from(imports, ([, path]) => join(dirname(name), path + extension))];
    }),
  );
}

function dependenciesOf(graph, module) {
  const reached = new Set(graph.get(module));
  for (const dependency of reached) {
    graph.get(dependency).forEach((next) => reached.add(next));
  }
  return reached;
}

test("no module imports itself at run time", () => {
  const graph = importGraph("../dist/esm", ".js");
  assert.ok(dependenciesOf(graph, "index.js").has("keys/sha1.js"));
  assert.deepEqual(
    [...graph.keys()].filter((module) => dependenciesOf(graph, module).has(module)),
    [],
  );
});

test("errors depends only on leaf modules, including for types", () => {
  const dependencies = dependenciesOf(importGraph("../src", ".ts"), "base/errors.ts");
  assert.deepEqual([...dependencies].sort(), ["_generated/models.ts", "base/query_position.ts"]);
});

// From the bottom up; "." holds the entry points. Each generated module stands above what it imports.
const LAYERS = ["base", "transport", "platform", "values", "zod", "keys", "routing", "core", "operations", "transactions", "codec", "api", "."]; // prettier-ignore
const GENERATED = { "_generated/methods.ts": "operations" };

test("imports only go down the folders, including for types", () => {
  const rank = (module) =>
    LAYERS.indexOf(module.startsWith("_generated") ? (GENERATED[module] ?? "base") : dirname(module));
  const upward = [...importGraph("../src", ".ts")].flatMap(([module, imports]) =>
    imports.filter((other) => rank(other) < 0 || rank(other) > rank(module)).map((other) => `${module} -> ${other}`),
  );
  assert.deepEqual(upward, []);
});
