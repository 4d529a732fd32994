// `connect` with a data directory.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { pathToFileURL } from "node:url";
import { connect } from "../dist/esm/index.js";
import { noProgram, serverProgram } from "./node_process.mjs";

const folder = mkdtempSync(join(tmpdir(), "themis-js-directory-"));
after(() => rmSync(folder, { recursive: true }));

test("the node of a directory is shared, and stops with its last user", { skip: noProgram }, async () => {
  Object.assign(process.env, { THEMIS_SERVER: serverProgram, THEMIS_TOKEN: "for another server" });
  const data = join(folder, "data");
  const first = connect(data);
  // This process must end although it does not close its database.
  const program = `import { connect } from "${new URL("../dist/esm/index.js", import.meta.url)}";
    await connect("./data", { timeout: 120_000 }).collection("notes").put("a", { n: 1 });`;
  execFileSync(process.execPath, ["--input-type=module", "-e", program], { cwd: folder });
  const second = connect(pathToFileURL(data), { timeout: 120_000 });
  await first.close();
  assert.equal((await second.collection("notes").get("a")).n, 1);
  await second.close();
  await second.close();
  await assert.rejects(fetch(second.client.endpoints[0]));
});

test("a node that cannot start is reported by connect", { skip: noProgram }, () => {
  const file = join(folder, "file");
  writeFileSync(file, "");
  process.env.THEMIS_SERVER = serverProgram;
  assert.throws(() => connect(file), { name: "ConfigurationError", message: /cannot open .*file: \S/ });
  process.env.THEMIS_SERVER = join(folder, "missing");
  assert.throws(() => connect(folder), /cannot run THEMIS_SERVER/);
});
