// Installs the locked dependencies if there are none, builds the package and runs its tests.
//
//   npm test -- [--only unit|package|live|browser|samples|runtimes]... [--junit FILE] [--screenshot FILE] [--no-build]
//
// `live`, `browser` and `samples` need a server: THEMIS_ENDPOINT, or the one that this repository's .venv has. `browser`
// needs Chromium: CHROMIUM, or /usr/bin/chromium. `runtimes` installs Deno and Bun, so it runs only if it is named.

import { execSync, spawnSync } from "node:child_process";
import { existsSync, readdirSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";

const root = dirname(dirname(fileURLToPath(import.meta.url)));
const INTEGRATION_PARTS = ["package", "live", "browser", "samples", "runtimes"];
const { values } = parseArgs({
  options: {
    only: { type: "string", multiple: true, default: [] },
    junit: { type: "string" },
    screenshot: { type: "string" },
    "no-build": { type: "boolean", default: false },
  },
});

const all = readdirSync(join(root, "tests")).filter((name) => name.endsWith(".test.mjs"));
const partOf = (name) => INTEGRATION_PARTS.find((part) => name === `${part}.test.mjs`) ?? "unit";
const chosen = all.filter((name) =>
  values.only.length === 0 ? partOf(name) !== "runtimes" : values.only.includes(partOf(name)),
);
if (chosen.length === 0) {
  console.error(`--only must be one of unit, ${INTEGRATION_PARTS.join(", ")}`);
  process.exit(2);
}

function run(args, env = {}) {
  const { status } = spawnSync(process.execPath, args, {
    cwd: root,
    stdio: "inherit",
    env: { ...process.env, ...env },
  });
  if (status !== 0) {
    process.exit(status ?? 1);
  }
}

if (!existsSync(join(root, "node_modules"))) {
  execSync("npm ci --include=dev --ignore-scripts --no-audit --no-fund", { cwd: root, stdio: "inherit" });
}
if (!values["no-build"]) {
  run([join(root, "scripts/build.mjs")]);
}
const reporters = ["--test-reporter=spec", "--test-reporter-destination=stdout"];
if (values.junit !== undefined) {
  reporters.push("--test-reporter=junit", `--test-reporter-destination=${resolve(values.junit)}`);
}
const screenshot = values.screenshot === undefined ? {} : { THEMIS_SCREENSHOT: resolve(values.screenshot) };
const limits = ["--test-concurrency=2", "--test-timeout=900000"];
run(["--test", ...limits, ...reporters, ...chosen.map((name) => join("tests", name))], screenshot);
