// The published package: packed, installed into an empty project, and used from ESM, CommonJS and TypeScript.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { fileURLToPath } from "node:url";
import * as themis from "../dist/esm/index.js";
import { noProgram, serverProgram } from "./node_process.mjs";

const root = fileURLToPath(new URL("..", import.meta.url));
const own = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
const project = mkdtempSync(join(tmpdir(), "themis-js-package-"));
const run = (program, args) => execFileSync(program, args, { cwd: project, encoding: "utf8", stdio: "pipe" });

before(() => {
  // Skip `prepack`, which would rebuild dist/ while other tests use it.
  execFileSync("npm", ["pack", "--ignore-scripts", "--pack-destination", project], { cwd: root, stdio: "pipe" });
  writeFileSync(join(project, "package.json"), '{ "name": "empty", "private": true }');
  run("npm", ["install", "--offline", "--no-audit", "--no-fund", `./themis-js-${own.version}.tgz`]);
});

after(() => rmSync(project, { recursive: true }));

const PROGRAM = `
  const transport = new FakeTransport(() => jsonResponse(200, { name: "Alice" }, { etag: '"7"' }));
  const client = new ThemisClient({ endpoints: ["http://fake"], transport });
  client.get("document", "users", "550e8400-e29b-41d4-a716-446655440000").then(async (found) => {
    console.log(JSON.stringify(found), VERSION, transport.requests[0].method);
    const failing = new FakeTransport(() => { throw new TransportFailure("connect", "no", { sent: false }); });
    const other = new ThemisClient({ endpoints: ["http://fake"], transport: failing, maxRetries: 0 });
    const error = await other.get("document", "users", "550e8400-e29b-41d4-a716-446655440000").catch((caught) => caught);
    console.log(error.name, error instanceof ThemisError);
  });`;
const EXPECTED_OUTPUT = `{"name":"Alice"} ${own.version} GET\nTransportError true\n`;

test("the package has no dependencies, and VERSION matches it", () => {
  assert.equal(own.dependencies, undefined);
  assert.equal(themis.VERSION, own.version);
});

test("the package contains only the build and its documentation", () => {
  const files = readdirSync(join(project, "node_modules/themis-js"));
  assert.deepEqual(files.sort(), ["CHANGELOG.md", "LICENSE", "README.md", "dist", "package.json"]);
});

test("ESM", () => {
  writeFileSync(
    join(project, "esm.mjs"),
    `import { ThemisClient, ThemisError, VERSION } from "themis-js";
     import { FakeTransport, jsonResponse, TransportFailure } from "themis-js/testing";${PROGRAM}`,
  );
  assert.equal(run(process.execPath, ["esm.mjs"]), EXPECTED_OUTPUT);
});

test("CommonJS", () => {
  writeFileSync(
    join(project, "cjs.cjs"),
    `const { ThemisClient, ThemisError, VERSION } = require("themis-js");
     const { FakeTransport, jsonResponse, TransportFailure } = require("themis-js/testing");${PROGRAM}`,
  );
  assert.equal(run(process.execPath, ["cjs.cjs"]), EXPECTED_OUTPUT);
});

test("errors work across ESM and CommonJS in one program", () => {
  writeFileSync(
    join(project, "both.mjs"),
    `import { createRequire } from "node:module";
     import { ThemisClient, ThemisError, VERSION } from "themis-js";
     const { FakeTransport, jsonResponse, TransportFailure } = createRequire(import.meta.url)("themis-js/testing");
     ${PROGRAM}`,
  );
  assert.equal(run(process.execPath, ["both.mjs"]), EXPECTED_OUTPUT);
});

test("the ESM, CommonJS and browser builds have the same exports", async () => {
  writeFileSync(join(project, "names.cjs"), 'console.log(Object.keys(require("themis-js")).sort().join());');
  const names = Object.keys(themis).sort().join();
  assert.equal(run(process.execPath, ["names.cjs"]).trim(), names);
  assert.equal(
    Object.keys(await import("../dist/browser/themis.mjs"))
      .sort()
      .join(),
    names,
  );
});

test("the testing module has the same exports in browsers", async () => {
  const [node, browser] = [await import("../dist/esm/testing.js"), await import("../dist/browser/testing.mjs")];
  assert.deepEqual(Object.keys(browser).sort(), Object.keys(node).sort());
  await assert.rejects(browser.LocalNode.start(), { name: "ConfigurationError" });
});

test("the browser build imports nothing from Node", () => {
  for (const file of ["themis.mjs", "testing.mjs"]) {
    const text = readFileSync(join(root, "dist/browser", file), "utf8");
    assert.doesNotMatch(text, /^import |\brequire\(|from "node:/m);
  }
});

const TYPESCRIPT = `
  import { type Document, type Entity, NOT_MODIFIED, type QueryResult, type Schema, ThemisClient, type ThemisConfig, PreconditionFailedError } from "themis-js";
  import { FakeTransport, jsonResponse, LocalNode } from "themis-js/testing";
  interface User { name: string; age?: number }
  export async function use(): Promise<void> {
    const transport = new FakeTransport((request) => jsonResponse(200, { method: request.method }));
    const client = new ThemisClient({ endpoints: ["http://x"], transport, tls: { caFile: "x" } });
    const user: User | null = await client.get<User>("document", "users", "u", { signal: AbortSignal.timeout(5) });
    const data: User = { name: user?.name ?? "Alice" };
    const version: number = (await client.put("document", "users", "u", data)).version;
    const plain: Entity<User> | null = await client.getEntity<User>("document", "users", "u");
    const found = await client.getEntity("document", "users", "u", { ifNoneMatch: [version] });
    if (found !== NOT_MODIFIED && found !== null) {
      const doc: Document = found.doc;
      console.log(doc, plain);
    }
    for await (const { urn, doc } of client.iterate<User>("users")) console.log(urn.uuid, doc?.name);
    (await client.batchPut("document", "users", { u: data })).raiseForErrors();
    await client.batchPut("document", "users", [["u", data], ["v", data, 0]]);
    const { results, cursor }: QueryResult<User> = await client.query<User>("RETURN @u", { u: data }, { batchSize: 5 });
    console.log(results[0]?.name, cursor?.length);
    for await (const { name } of client.stream<User>("FOR u IN users RETURN u")) console.log(name.length);
    const languages: readonly string[] = (await client.queryLanguage()).keywords;
    const key: string = await client.insert("document", "users", data, { namespace: languages[0] ?? "n" });
    await client.get("document", "users", (await client.put("document", "users", key, data)).urn);
    const users = client.collection<User>("users", { model: "relational" });
    await users.put("u", data);
    await users.patch("u", { age: null });
    const written: number = await users.putMany([data, ["v", data]]);
    await users.putMany({ u: data });
    await users.putMany((async function* () { yield data; })());
    for await (const { _key, name } of users.iterate()) console.log(_key.length + name.length, written);
    const joined: Schema<{ joined: Date }> = { "~standard": { validate: () => ({ value: { joined: new Date() } }) } };
    console.log((await client.get("document", "users", "u", { type: joined }))?.joined.getTime(), (await users.get("u"))?.name);
    // @ts-expect-error: no user
    await users.put("u", { nome: "Alice" });
    // @ts-expect-error: no member of a user
    await users.patch("u", { nome: "Alice" });
    new ThemisClient(); new ThemisClient("http://x", { namespace: "n" }); new ThemisClient(["http://x"]);
    const config: ThemisConfig = { endpoints: ["http://x"], timeout: 30000, maxRetries: 3 };
    new ThemisClient(config);
    const node: LocalNode = await LocalNode.start({ "node.cluster": "x" });
    await node.stop();
    for (const one of await client.batchGet<User>("document", "users", ["u"])) console.log(one?.age);
    // @ts-expect-error: no such model
    await client.get("documents", "users", "u").catch((error: unknown) => error instanceof PreconditionFailedError);
  }`;

for (const [module, moduleResolution, type] of [
  ["node16", "node16", "module"],
  ["node16", "node16", "commonjs"],
  ["esnext", "bundler", "module"],
]) {
  test(`TypeScript with moduleResolution ${moduleResolution} in a package of type ${type}`, () => {
    const folder = join(project, `ts-${moduleResolution}-${type}`);
    mkdirSync(folder);
    writeFileSync(join(folder, "package.json"), JSON.stringify({ type }));
    writeFileSync(join(folder, "use.ts"), TYPESCRIPT);
    const lib = ["ES2022", "DOM"];
    const strict = { strict: true, skipLibCheck: false, exactOptionalPropertyTypes: true, types: [] };
    const compilerOptions = { module, moduleResolution, target: "es2022", lib, noEmit: true, ...strict };
    writeFileSync(join(folder, "tsconfig.json"), JSON.stringify({ compilerOptions, files: ["use.ts"] }));
    try {
      run(process.execPath, [join(root, "node_modules/typescript/bin/tsc"), "-p", folder]);
    } catch (error) {
      assert.fail(error.stdout);
    }
  });
}

const VITEST = `
  import { appendFileSync } from "node:fs";
  import { test as base, expect } from "vitest";
  import { fixtures } from "themis-js/vitest";
  const test = base.extend(fixtures);
  test.fails("a test that fails", async ({ db }) => {
    await db.collection("users").insert({ _key: "a" });
    throw new Error("planned");
  });
  test("only its own namespace is left", async ({ db }) => {
    await db.collection("users").insert({ _key: "a" });
    const names = (await db.admin.listNamespaces()).map(({ name }) => name);
    expect(names.filter((name) => name.startsWith("test-"))).toEqual([db.namespace]);
    appendFileSync("nodes.txt", db.client.endpoints[0] + " ");
  });`;

test("vitest gets one node for the run, and a namespace for each test", { skip: noProgram }, () => {
  symlinkSync(join(root, "node_modules/vitest"), join(project, "node_modules/vitest"));
  writeFileSync(join(project, "vitest.config.mjs"), 'export default { test: { globalSetup: ["themis-js/vitest"] } };');
  ["a", "b"].forEach((name) => writeFileSync(join(project, `${name}.test.mjs`), VITEST));
  const env = { ...process.env, THEMIS_SERVER: serverProgram, THEMIS_TEST_ENDPOINT: "" };
  const options = ["run", "--no-file-parallelism", "--test-timeout=120000", "--hook-timeout=120000"];
  execFileSync(process.execPath, ["node_modules/vitest/vitest.mjs", ...options], { cwd: project, env });
  assert.match(readFileSync(join(project, "nodes.txt"), "utf8"), /^(\S+ )\1$/);
});

// The specification is in the repository, not in the package.
const specification = new URL("../../../server/src/themis_server/_generated/openapi.json", import.meta.url);

test("every SDK method in the specification exists", { skip: !existsSync(specification) }, () => {
  const { paths } = JSON.parse(readFileSync(specification, "utf8"));
  const operations = Object.values(paths).flatMap((path) => Object.values(path));
  const named = operations.flatMap(({ "x-themis-sdk": sdk = [] }) => sdk.by_hand ?? sdk.name ?? sdk);
  assert.ok(named.length > 40);
  for (const name of named) {
    const method = name.replace(/_(.)/g, (_, letter) => letter.toUpperCase());
    assert.equal(
      typeof (themis.ThemisClient.prototype[method] ?? themis.DocumentCollection.prototype[method]),
      "function",
      name,
    );
  }
});
