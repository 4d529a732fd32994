// Every public method honors an option or rejects it.

import assert from "node:assert/strict";
import { test } from "node:test";
import { fileURLToPath } from "node:url";
import { z } from "zod";
import { connect, ThemisClient } from "../dist/esm/index.js";
import { FakeTransport, jsonResponse, problemResponse } from "../dist/esm/testing.js";
import { FAST_RETRY } from "./connect.mjs";
import { programOf } from "./compiler.mjs";

function fakeClient(response = problemResponse(404, "route_not_found"), options = {}) {
  const transport = new FakeTransport(() => response);
  return {
    transport,
    requests: transport.requests,
    client: new ThemisClient("http://fake", { transport, ...options }),
  };
}

const index = fileURLToPath(new URL("../dist/esm/index.d.ts", import.meta.url));
const program = programOf(index);
const checker = program.getTypeChecker();
const exported = checker.getExportsOfModule(checker.getSymbolAtLocation(program.getSourceFile(index)));
const ARGUMENTS = {
  model: "document",
  keys: ["a"],
  urns: [],
  items: [],
  documents: [],
  input: [],
  points: [],
  topK: 1,
  data: {},
  document: {},
  changes: {},
  params: {},
  filter: { n: 1 },
  run: () => {},
};

// These are checked before the names are.
const OPTIONS = {
  fields: [],
  facets: [],
  projection: ["a"],
  filter: {},
  timeout: 1000,
  onWrite: () => {},
  signal: new AbortController().signal,
};

/** Each declared signature that ends in options: the method, valid leading arguments, and the declared option names. */
function* signatures(className) {
  const type = checker.getDeclaredTypeOfSymbol(exported.find(({ name }) => name === className));
  for (const member of type.getProperties()) {
    for (const { parameters } of checker.getTypeOfSymbol(member).getCallSignatures()) {
      if (parameters.at(-1)?.name === "options") {
        const declared = checker.getTypeOfSymbol(parameters.at(-1)).getNonNullableType().getProperties();
        yield [
          member.name,
          parameters.slice(0, -1).map(({ name }) => ARGUMENTS[name] ?? "a"),
          declared.map(({ name }) => name),
        ];
      }
    }
  }
}

for (const [className, open] of Object.entries({
  ThemisClient: (client) => client,
  Admin: (client, transport) => connect("http://fake", { transport }).admin,
  DocumentCollection: (client) => client.collection("users"),
  DocumentOperations: (client) => client.transaction().collection("users"),
})) {
  test(`every method of ${className} knows its declared options and rejects others`, async () => {
    const { client, requests, transport } = fakeClient();
    const all = [...signatures(className)];
    assert.ok(all.length >= 10);
    for (const [method, args, declared] of all) {
      const call = async (options) => {
        const result = open(client, transport)[method](...args, options);
        return method.startsWith("iterate") ? result.next() : result;
      };
      // The first unknown name is reported, so this also shows that the declared ones are accepted.
      const options = { ...Object.fromEntries(declared.map((name) => [name, OPTIONS[name] ?? "default"])), no_such: 1 };
      await assert.rejects(call(options), /ConfigurationError: unsupported option no_such/, method);
      await assert.rejects(call(new Map()), /ConfigurationError: options must be a plain object/, method);
      assert.deepEqual(requests, [], method);
    }
  });
}

test("a misspelled option names the right one", async () => {
  const { client } = fakeClient();
  const users = client.collection("users");
  await assert.rejects(users.put("a", {}, { if_match: 1 }), /did you mean ifMatch/);
  await assert.rejects(client.setSchema("users", {}, { foreign_keys: [] }), /did you mean foreignKeys/);
  await assert.rejects(users.update("a", { add_to_set: {} }), /did you mean addToSet/);
  for (const options of [
    { max_retries: 1 },
    { timeoutMs: 1 },
    { retry: { retries_max: 1 } },
    { tls: { ca_file: "a" } },
  ]) {
    assert.throws(() => new ThemisClient("http://fake", options), /did you mean/);
  }
});

test("conflicting options are rejected", async () => {
  const users = fakeClient().client.collection("users");
  await assert.rejects(users.get("a", { namespace: "other" }), /unsupported option namespace/);
  await assert.rejects(users.queryPoints({ namespace: "other" }), /namespace conflicts/);
  await assert.rejects(users.update("a", { ifMatch: 1 }, { ifMatch: 2 }), /ifMatch conflicts/);
});

test("client options are not dropped", async () => {
  assert.equal(new ThemisClient(undefined, { namespace: "shop" }).namespace, "shop");
  assert.throws(() => new ThemisClient(new URL("http://fake")), /got URL/);
  const { client } = fakeClient(problemResponse(503, "no_leader", { retryable: true }), {
    maxRetries: 1,
    retry: FAST_RETRY,
  });
  await assert.rejects(client.version(), { attempts: 2 });
});

test("a validator object is not accepted as a JSON Schema", async () => {
  const { client } = fakeClient();
  const User = z.object({ name: z.string() });
  for (const schema of [User.shape, { properties: { user: User } }]) {
    await assert.rejects(client.setSchema("users", schema), /must be a JSON Schema/);
  }
});

test("undefined anywhere in a filter or an update is rejected", async () => {
  const { client, requests } = fakeClient();
  const users = client.collection("users");
  for (const filter of [
    { a: undefined },
    { a: 1, $or: [{ b: { $gt: undefined } }] },
    { a: { $in: [undefined] } },
    new Map([["a", undefined]]),
  ]) {
    for (const call of [
      ...["find", "findOne", "count", "deleteWhere"].map((method) => () => users[method](filter)),
      () => users.updateWhere(filter, { set: { n: 1 } }),
      () => users.update("a", { set: filter }),
      () => users.vectorSearch([1], { filter }),
      () => client.query("FOR u IN users FILTER MATCHES(u, @filter) REMOVE u IN users", { filter }),
      async () => users.changes({ filter }),
    ]) {
      await assert.rejects(call, /cannot encode undefined as JSON \(at /, String(call));
    }
  }
  assert.deepEqual(requests, []);
});

test("a missing route is not mistaken for an empty collection", async () => {
  await assert.rejects(fakeClient().client.collection("users").findOne(), { code: "route_not_found" });
});

test("there is no option for another encoding or array matching", () => {
  for (const name of ["recommended", "datetimes", "decimals", "bytes", "integers", "fillKeys", "arrayMatching"]) {
    assert.throws(() => new ThemisClient("http://fake", { [name]: true }), new RegExp(`unsupported option ${name}`));
  }
});

test("find logs the server's warnings", async (t) => {
  const stats = { writes_executed: 0, writes_ignored: 0, documents_scanned: 0, documents_looked_up: 0 };
  const extra = {
    warnings: [{ code: 1, message: "take care" }],
    stats: { ...stats, execution_time_s: 0, memory_bytes_max: 0 },
  };
  const { client } = fakeClient(jsonResponse(200, { query_id: "q", results: [], extra }));
  const warn = t.mock.method(console, "warn", () => {});
  await client.collection("users").find();
  assert.match(warn.mock.calls[0].arguments.join(" "), /take care/);
});
