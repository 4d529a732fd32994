// Runs every sample, and the README's first example, against a real server.

import assert from "node:assert/strict";
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { after, before, test } from "node:test";
import { fileURLToPath } from "node:url";
import { noServer, startNode } from "./node_process.mjs";

const folder = fileURLToPath(new URL("../samples/", import.meta.url));
const readme = new URL("../README.md", import.meta.url);

let node;
before(async () => {
  node = noServer === false ? await startNode() : undefined;
});
after(() => node?.stop());

function run(file) {
  const options = { env: { ...process.env, THEMIS_URL: node.endpoint }, timeout: 60_000 };
  return new Promise((resolve, reject) => {
    execFile(process.execPath, [file], options, (error, stdout, stderr) => {
      if (error === null) {
        resolve({ stdout, stderr });
      } else {
        reject(new Error(`${error.message}\n${stdout}\n${stderr}`));
      }
    });
  });
}

for (const name of readdirSync(folder).filter((file) => file.endsWith(".mjs"))) {
  test(name, { skip: noServer }, async () => {
    const { stdout, stderr } = await run(folder + name);
    assert.notEqual(stdout, "");
    assert.equal(stderr, "");
  });
}

test("the first lines of the README work when pasted", { skip: noServer }, async (t) => {
  const [, lines] = /```javascript\n([^]*?)```/.exec(readFileSync(readme, "utf8"));
  const pasted = fileURLToPath(new URL(`pasted-${process.pid}.mjs`, import.meta.url));
  writeFileSync(pasted, lines.replace("http://127.0.0.1:8080", node.endpoint));
  t.after(() => rmSync(pasted));
  assert.match((await run(pasted)).stdout, /Alice/);
});

test("the user directory serves its API", { skip: noServer, timeout: 120_000 }, async (t) => {
  const env = { ...process.env, THEMIS_URL: node.endpoint, NAMESPACE: `directory-${crypto.randomUUID()}`, PORT: "0" };
  const server = spawn(process.execPath, [`${folder}user_directory/server.mjs`], {
    env,
    stdio: ["ignore", "pipe", "inherit"],
  });
  t.after(() => server.kill());
  const [origin] = /http\S+/.exec(await once(server.stdout, "data"));
  const send = (method, path, body) =>
    fetch(origin + path, { method, body: JSON.stringify(body), headers: { "Content-Type": "application/json" } });
  const json = async (...request) => (await send(...request)).json();
  const status = async (...request) => (await send(...request)).status;
  const profile = (name, age) => ({ name, age, email: `${name}@example.com`, phone: "1" });

  const ida = await json("POST", "/users", profile("ida", 30));
  assert.equal(await status("POST", "/users", profile("kid", 9)), 201);
  const bob = await json("POST", "/users", profile("bob", 40));
  assert.deepEqual([ida.id, bob.id, await json("GET", "/users/1")], [1, 3, ida]);
  assert.equal(await status("POST", "/users", profile("ida", 31)), 409);
  assert.equal(await status("POST", "/users", { name: "x" }), 400);

  const first = await json("GET", "/users?minAge=18&limit=1");
  const second = await json("GET", `/users?minAge=18&limit=1&after=${encodeURIComponent(first.next)}`);
  assert.deepEqual([first.users, second], [[bob], { users: [ida], next: null }]);
  assert.equal(await status("GET", "/users?after=nonsense"), 400);

  const changed = await json("PATCH", "/users/1", { phone: null });
  assert.deepEqual(changed, { ...ida, phone: null, _rev: changed._rev });
  assert.equal(await status("PATCH", "/users/1", { email: bob.email }), 409);
  assert.deepEqual(await json("POST", "/users/1/logins"), { logins: 1 });

  const transfer = (to) => status("POST", "/transfers", { from: 1, to, amount: 40 });
  assert.equal(await transfer(99), 404);
  assert.deepEqual((await Promise.all([3, 3, 3].map(transfer))).sort(), [204, 204, 409]);
  assert.deepEqual(
    (await json("GET", "/users")).users.map(({ credits }) => credits),
    [180, 100, 20],
  );

  assert.equal(await status("DELETE", "/users/2"), 204);
  assert.deepEqual([await status("GET", "/users/2"), await status("POST", "/users/2/logins")], [404, 404]);
});
