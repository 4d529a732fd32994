// The packed package in Deno and Bun, which are installed from runtimes/package-lock.json into an empty project.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { cpSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { fileURLToPath } from "node:url";
import { noProgram, serverProgram, startNode } from "./node_process.mjs";

const root = fileURLToPath(new URL("..", import.meta.url));
const project = mkdtempSync(join(tmpdir(), "themis-js-runtimes-"));
const env = {
  ...process.env,
  THEMIS_SERVER: serverProgram,
  DENO_DIR: join(project, "cache"),
  DENO_NO_UPDATE_CHECK: "1",
  DO_NOT_TRACK: "1",
};
const run = (program, ...args) =>
  execFileSync(program, args, { cwd: project, env, encoding: "utf8", timeout: 400_000 }).trim();

let node;
before(async () => {
  cpSync(join(root, "tests/runtimes"), project, { recursive: true });
  const archive = run("npm", "pack", "--silent", "--ignore-scripts", root);
  // The install scripts of both packages link the executable for this platform.
  run("npm", "install", "--no-audit", "--no-fund", `./${archive}`);
  writeFileSync(
    join(project, "main.mjs"),
    `import * as themis from "themis-js";
     import { runScenario } from "./scenario.mjs";
     await runScenario(themis, process.argv[2]);
     console.log("done");`,
  );
  node = noProgram === false ? await startNode() : undefined;
});
after(async () => {
  await node?.stop();
  rmSync(project, { recursive: true });
});

for (const [runtime, ...options] of [
  ["deno", "run", "--allow-all"],
  ["bun", "run"],
]) {
  const runWith = (target) => run(join(project, "node_modules/.bin", runtime), ...options, "main.mjs", target);
  test(`${runtime} connects to a URL`, { skip: noProgram }, () => assert.equal(runWith(node.endpoint), "done"));
  test(`${runtime} opens a directory`, { skip: noProgram }, () => assert.equal(runWith("./data"), "done"));
}
