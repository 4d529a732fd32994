// The everyday calls against a real server, end to end.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import {
  AlreadyExistsError,
  ApiError,
  CollectionNotFoundError,
  DuplicateKeyError,
  EntityNotFoundError,
  ModelMismatchError,
  NamespaceNotEmptyError,
  NamespaceNotFoundError,
  NOT_MODIFIED,
  PreconditionFailedError,
  QueryConflictError,
  ThemisClient,
  TooLargeError,
  TransportError,
} from "../dist/esm/index.js";
import { LocalNode } from "../dist/esm/testing.js";
import { connect, newUuid, newUuids } from "./connect.mjs";
import { fieldsOf } from "./databases.mjs";
import { noProgram, noServer, serverProgram, startNode } from "./node_process.mjs";
import { until } from "./scripted_server.mjs";

let node;
before(async () => {
  node = noServer === false ? await startNode() : undefined;
});
after(() => node?.stop());

const live = (name, run) =>
  test(name, { skip: noServer }, (t) => {
    const namespace = `ns-${newUuid().slice(0, 12)}`;
    return run({ client: connect(t, [node.endpoint], { namespace }), namespace });
  });

live("the program of the SDK's specification runs", async ({ namespace }) => {
  const client = new ThemisClient({
    endpoints: [node.endpoint, node.endpoint],
    namespace,
    timeout: 30000,
    maxRetries: 3,
  });
  assert.equal(await client.get("relational", "users", "550e8400-e29b-41d4-a716-446655440000"), null);
  const [bob, alice] = newUuids(2);
  assert.ok(await client.put("relational", "users", bob, { name: "Bob", age: 25 }));
  await client.put("relational", "users", alice, { name: "Alice", age: 30 });
  assert.deepEqual(await client.get("relational", "users", bob), { name: "Bob", age: 25 });
  const { results } = await client.query("FOR u IN users FILTER u.age > 25 RETURN u");
  assert.deepEqual(
    results.map(({ _key, name, age }) => ({ _key, name, age })),
    [{ _key: alice, name: "Alice", age: 30 }],
  );
  await client.close();
});

live("graphs", async ({ client }) => {
  const made = await client.createGraph("map", [{ collection: "roads", from: ["cities"], to: ["cities"] }]);
  assert.deepEqual(await client.listGraphs(), [made]);
  for (const name of ["A", "B", "C"]) {
    await client.put("document", "cities", name, { name });
  }
  await client.put("graph", "roads", "AB", { _from: "cities/A", _to: "cities/B" });
  await client.put("graph", "roads", "BC", { _from: "cities/B", _to: "cities/C" });
  const { results } = await client.query("FOR c IN cities SORT c.name RETURN URN(c)");
  assert.deepEqual(await client.graphTraverse("cities/A", 2, "roads"), results.slice(1));
  assert.deepEqual(await client.graphTraverse(results[2], undefined, undefined, { direction: "inbound", limit: 1 }), [
    results[1],
  ]);
  const [path] = await client.graphPaths("cities/A", "cities/C");
  assert.deepEqual([path.nodes, path.weight], [results, 2]);
  assert.equal(await client.dropGraph("map"), "map");
});

live("time series methods accept a positional namespace", async ({ client, namespace }) => {
  const other = `${namespace}-metrics`;
  await client.appendPoints(other, "cpu", [{ time: 1, usage: 1 }], { tags: { host: "a" } });
  await client.appendPoints("cpu", [{ time: 2, usage: 3 }], { tags: { host: "a" }, namespace: other });
  const found = await client.queryPoints(other, "cpu", { every: "5m", aggregates: ["avg"] });
  assert.deepEqual(found, [{ tags: { host: "a" }, time: [0], values: { usage_avg: [2] } }]);
  assert.deepEqual(await client.queryPoints(other, "cpu"), await client.queryPoints("cpu", { namespace: other }));
  assert.equal(
    await client.downsamplePoints("cpu", "coarse", { every: "5m", aggregates: ["avg"], namespace: other }),
    1,
  );
  assert.deepEqual(await client.queryPoints(other, "coarse"), found);
  await assert.rejects(client.appendPoints(other, "cpu"), /points must be an iterable of rows/);
});

live("points that are nanoseconds apart are copied with their times", async ({ client }) => {
  const time = ["1969-12-31T23:59:59.999999999Z", "2026-01-01T00:00:00.000000001Z", "2026-01-01T00:00:00.000000002Z"];
  await client.appendPoints("ticks", { time, n: [1, 2, 3] });
  const [found] = await client.queryPoints("ticks");
  assert.deepEqual(found.time.map(String), ["-0.000001", "1767225600000.000001", "1767225600000.000002"]);
  await client.appendPoints("copy", { time: found.time, ...found.values });
  const [copy] = await client.queryPoints("copy", { unit: "ns" });
  assert.deepEqual(copy.time_ns, ["-1", "1767225600000000001", "1767225600000000002"]);
});

live("vectorSearch accepts k and filter by position or by name", async ({ client }) => {
  for (const [n, lang] of ["en", "de", "de"].entries()) {
    await client.put("vector", "texts", `t${n}`, { n, lang, embedding: [1, n] });
  }
  const found = async (...more) => (await client.vectorSearch([1, 0], ...more)).map((match) => match.doc.n);
  assert.deepEqual(await found(), [0, 1, 2]);
  assert.deepEqual(await found(1, { lang: "de" }), [1]);
  assert.deepEqual(await found(undefined, { lang: "de" }), [1, 2]);
  assert.deepEqual(await found({ k: 1, filter: { lang: "de" } }), [1]);
});

live("a hybrid search uses declared indexes on several attributes", async ({ client }) => {
  const notes = client.collection("notes");
  await notes.putMany([
    { _key: "near", embedding: [1, 0] },
    { _key: "title", title: "Taxes" },
    { _key: "body", body: "A tax form" },
  ]);
  const vectors = await notes.createIndex(["embedding"], { type: "vector", dimensions: 2, wait: true });
  const words = await notes.createIndex(["title", "body"], { type: "fulltext", analyzer: "text_en", wait: true });
  assert.deepEqual([vectors.state, words.state], ["ready", "ready"]);
  const found = async (...textAttributes) =>
    (await notes.vectorSearch([1, 0], { text: "tax", textAttributes })).map((match) => match.key).sort();
  assert.deepEqual(await found("title", "body"), ["body", "near", "title"]);
  assert.deepEqual(await found("body"), ["body", "near"]);
  await notes.put("title", { title: "Bread" });
  assert.deepEqual(await found("title", "body"), ["body", "near"]);
});

live("entities", async ({ client }) => {
  const uuid = newUuid();
  assert.equal(await client.get("relational", "users", uuid), null);
  const written = await client.put("relational", "users", uuid, { name: "Alice", age: 30, tags: ["ä", null] });
  assert.deepEqual([written.created, written.replayed, written.urn.uuid], [true, false, uuid]);
  assert.deepEqual(await client.get("relational", "users", uuid.toUpperCase()), {
    name: "Alice",
    age: 30,
    tags: ["ä", null],
  });
  const entity = await client.getEntity("relational", "users", uuid);
  assert.deepEqual([entity.version, entity.role], [written.version, "leader"]);
  const ifNoneMatch = entity.version;
  assert.equal(await client.getEntity("relational", "users", uuid, { ifNoneMatch }), NOT_MODIFIED);
  const ifMatch = entity.version;
  const patched = await client.patch("relational", "users", uuid, { age: null, city: "Rom" }, { ifMatch });
  assert.deepEqual(await client.get("relational", "users", uuid), { name: "Alice", city: "Rom", tags: ["ä", null] });
  await assert.rejects(client.put("relational", "users", uuid, {}, { ifMatch }), (error) => {
    assert.ok(error instanceof PreconditionFailedError);
    assert.equal(error.version, patched.version);
    return true;
  });
  assert.ok(await client.exists("relational", "users", uuid));
  assert.ok((await client.delete("relational", "users", uuid)).version > patched.version);
  assert.equal(await client.delete("relational", "users", uuid), null);
  assert.equal(await client.exists("relational", "users", uuid), false);
  await assert.rejects(client.patch("relational", "users", uuid, { a: 1 }), EntityNotFoundError);
});

live("names", async ({ client }) => {
  await client.put("document", "airports", "EWR", { city: "Newark" });
  const places = { MUC: { city: "München" }, "New York": {} };
  (await client.batchPut("document", "airports", places)).raiseForErrors();
  const entity = await client.getEntity("document", "airports", "EWR");
  assert.deepEqual([entity.name, entity.doc], ["EWR", { city: "Newark" }]);
  assert.deepEqual(await client.getByUrn("airports/MUC"), places.MUC);
  // A write by UUID keeps the name.
  await client.put("document", "airports", entity.urn.uuid, { city: "?" });
  assert.equal((await client.getEntityByUrn(entity.urn)).name, "EWR");
  const names = [];
  for await (const { name } of client.iterate("airports")) {
    names.push(name);
  }
  assert.deepEqual(names.sort(), ["EWR", "MUC", "New York"]);
  const found = await client.batchGet("document", "airports", ["New York", "nowhere"]);
  assert.deepEqual([[...found], found.ok[0].name], [[{}, null], "New York"]);
  assert.ok(await client.delete("document", "airports", "EWR"));
  const key = await client.insert("document", "airports", { new: true });
  assert.deepEqual((await client.getEntity("document", "airports", key)).name, null);
});

live("collections", async ({ client }) => {
  const users = client.collection("users");
  assert.deepEqual([await users.count(), await users.get("alice")], [0, null]);
  const joined = new Date(0);
  const people = Array.from({ length: 2500 }, (_, n) => ({ _key: `user-${n}`, n, joined }));
  assert.deepEqual([await users.putMany(people), await users.count()], [2500, 2500]);
  // Query rows can be written back.
  const { results } = await client.query("FOR u IN users FILTER u.n < 2 RETURN u");
  assert.equal(await users.putMany(results), 2);
  const found = [];
  for await (const { _key, n } of users.iterate()) {
    found[n] = _key;
  }
  assert.deepEqual(
    found,
    people.map(({ _key }) => _key),
  );
  assert.deepEqual(fieldsOf(await users.get("user-0")), { n: 0, joined: joined.toISOString() });
  await assert.rejects(users.putMany([{ exact: 2n ** 64n }]), /^PutManyError: 1 of 1 documents.*an integer outside/);
});

live("queries", async ({ client, namespace }) => {
  const people = Object.fromEntries(Array.from({ length: 250 }, (_, n) => [`p${n}`, { n }]));
  (await client.batchPut("document", "people", people)).raiseForErrors();
  const text = "FOR p IN @@people SORT p.n RETURN p._key";
  const params = { "@people": "people" };
  assert.deepEqual((await client.query(text, params)).results, Object.keys(people));
  const seen = [];
  for await (const key of client.stream(text, params, { batchSize: 100 })) {
    seen.push(key);
    if (seen.length === 150) {
      break;
    }
  }
  assert.deepEqual(seen, Object.keys(people).slice(0, 150));
  assert.deepEqual(
    (await client.runningQueries()).items.filter((query) => query.namespace === namespace),
    [],
  );
  const { results, warnings } = await client.query("RETURN 1 / 0");
  assert.deepEqual([results, warnings.length], [[null], 1]);
  const { stats } = await client.query("FOR p IN people FILTER p.n >= 100 REMOVE p IN people");
  assert.deepEqual([stats.writes_executed, (await client.countCollection("people")).count], [150, 100]);
  assert.match((await client.explain("FOR p IN people RETURN p")).text, /^FOR p IN people/);
  const error = await client.query("FOR p IN people\nRETRUN p").catch((caught) => caught);
  assert.deepEqual([error.name, error.code, error.line, error.column], ["QueryError", "query_syntax", 2, 1]);
  await assert.rejects(client.query("INSERT {_key: 'p0'} INTO people"), (error) => {
    assert.ok(error instanceof DuplicateKeyError && error instanceof QueryConflictError);
    assert.deepEqual([error.name, error.key, error.errorNum], ["DuplicateKeyError", "p0", 1210]);
    return true;
  });
});

live("an idempotency key applies a write once", async ({ client }) => {
  const uuid = newUuid();
  const options = { idempotencyKey: `key-${uuid}` };
  const first = await client.put("document", "users", uuid, { a: 1 }, options);
  const again = await client.put("document", "users", uuid, { a: 1 }, options);
  assert.deepEqual([again.version, again.replayed], [first.version, true]);
  await assert.rejects(client.put("document", "users", uuid, { a: 2 }, options), { code: "idempotency_key_reused" });
});

live("integers beyond 2^53-1", async ({ client }) => {
  const uuid = newUuid();
  const document = { exact: 9223372036854775807n, odd: [9007199254740993n], small: 1 };
  await client.put("document", "numbers", uuid, document);
  assert.deepEqual(await client.get("document", "numbers", uuid), document);
  await assert.rejects(client.put("document", "numbers", uuid, { a: 2n ** 64n }), { name: "EncodingError" });
});

live("batches and iteration", async ({ client }) => {
  const uuids = newUuids(500).sort();
  const put = await client.batchPut(
    "document",
    "things",
    uuids.map((uuid, i) => [uuid, { i }]),
  );
  assert.equal(put.raiseForErrors().ok.length, 500);
  const got = await client.batchGet("document", "things", [uuids[7], newUuid(), uuids[3]]);
  assert.deepEqual([...got], [{ i: 7 }, null, { i: 3 }]);
  const walk = client.iterate("things", { pageSize: 200 });
  const found = [];
  for await (const { urn, doc } of walk) {
    found.push([urn.uuid, doc.i]);
  }
  assert.deepEqual(
    found,
    uuids.map((uuid, i) => [uuid, i]),
  );
  assert.equal((await client.countCollection("things")).count, 500);
  const gone = await client.batchDelete("document", "things", [uuids[0], [uuids[1], 1], newUuid()]);
  assert.deepEqual([gone.ok.length, gone.failed.length, gone.missing.length], [1, 1, 1]);
  assert.ok(gone.failed[0].error instanceof PreconditionFailedError);
});

live("catalog methods", async ({ client, namespace }) => {
  await assert.rejects(client.getNamespace(namespace), NamespaceNotFoundError);
  const made = await client.createNamespace(namespace, { autoCreateCollections: false });
  assert.deepEqual([made.name, made.options.auto_create_collections], [namespace, false]);
  await assert.rejects(client.createNamespace(namespace), AlreadyExistsError);
  await assert.rejects(client.put("document", "users", newUuid(), {}), CollectionNotFoundError);
  const settings = { description: "People", cacheMaxAgeS: 5 };
  const users = await client.createCollection("users", "document", settings);
  assert.deepEqual([users.model, users.options.description, users.options.cache_max_age_s], ["document", "People", 5]);
  assert.ok(!Number.isNaN(Date.parse(users.created_at)));
  await assert.rejects(client.put("graph", "users", newUuid(), {}), ModelMismatchError);
  assert.equal((await client.alterCollection("users", { description: "Folk" })).options.description, "Folk");
  assert.deepEqual(await client.getCollection("users"), (await client.listCollections())[0]);
  await client.alterNamespace(namespace, { autoCreateCollections: true });
  assert.ok((await client.listNamespaces()).some(({ name }) => name === namespace));
  await assert.rejects(client.dropNamespace(namespace), NamespaceNotEmptyError);
  assert.equal(await client.dropCollection("users"), "users");
  assert.equal(await client.dropNamespace(namespace, { force: true }), namespace);
});

live("cluster methods", async ({ client }) => {
  assert.ok((await client.topology()).tokens.length > 0);
  const health = await client.health();
  assert.deepEqual([health.live, health.ready, health.reason], [true, true, ""]);
  assert.ok((await client.version()).features.includes("batch"));
  assert.match(await client.metrics(), /^# HELP /m);
  assert.ok((await client.adminTopology()).shards.length > 0);
  assert.ok((await client.adminMetrics()).interval_ms > 0);
});

live("server errors carry their code and details", async ({ client }) => {
  const tooLarge = client.put("document", "users", newUuid(), { a: "x".repeat(20_000_000) });
  await assert.rejects(tooLarge, (error) => {
    assert.ok(error instanceof TooLargeError);
    assert.ok(error.limit > 0);
    return true;
  });
  await assert.rejects(client.put("document", "users", newUuid(), { _key: "mine" }), (error) => {
    assert.ok(error instanceof ApiError);
    assert.deepEqual([error.code, error.status, error.retryable], ["reserved_attribute", 400, false]);
    assert.match(error.requestId, /^[0-9a-f]{32}$/);
    return true;
  });
});

live("unusual strings round-trip", async ({ client }) => {
  const uuid = newUuid();
  const document = { "": "\u0000", "ä€😀": '"\\\n\t', " ": { __proto_: 1, nested: [[[]], {}, -0.5, 1e300] } };
  await client.put("document", "texts", uuid, document);
  assert.deepEqual(await client.get("document", "texts", uuid), document);
});

test("LocalNode starts and stops a node", { skip: noProgram }, async () => {
  const node = await LocalNode.start({ "node.cluster": "mine" });
  const client = new ThemisClient(node.url);
  await client.put("document", "users", "alice", {});
  assert.equal((await client.adminStatus()).cluster, "mine");
  await client.close();
  await node.stop();
  await assert.rejects(new ThemisClient(node.url, { maxRetries: 0 }).get("document", "users", "alice"), TransportError);
  await node.stop();
});

test("a LocalNode is stopped and deleted when the process exits", { skip: noProgram }, async (t) => {
  const folder = mkdtempSync(join(tmpdir(), "themis-js-test-"));
  t.after(() => rmSync(folder, { recursive: true }));
  const program = `
    import { LocalNode } from ${JSON.stringify(new URL("../dist/esm/testing.js", import.meta.url).href)};
    console.log((await LocalNode.start()).url);`;
  const argv = ["--input-type=module", "-e", program];
  const env = { THEMIS_SERVER: serverProgram, ...process.env, TMPDIR: folder };
  const output = execFileSync(process.execPath, argv, { env, encoding: "utf8" });
  assert.deepEqual(readdirSync(folder), []);
  const client = new ThemisClient(output.trim());
  await until(async () => !(await client.health()).live);
  await client.close();
});

live("any first call of a handle detects the model", async ({ client }) => {
  const { urn } = await client.put("relational", "rows", "a", { n: 1 });
  const rows = () => client.collection("rows");
  const reads = [await rows().get("a"), await rows().get(urn), ...(await rows().getMany(new Set(["a", "z"]).values()))];
  assert.deepEqual(reads.map(fieldsOf), [{ n: 1 }, { n: 1 }, { n: 1 }, null]);
  assert.deepEqual([await rows().putMany({ b: {} }), await rows().deleteMany(["b", "z"])], [1, 1]);
  const found = await client.batchGet("relational", "rows", ["a", "z"]);
  assert.deepEqual([[...found.byKey().keys()], found.missingKeys], [["a"], ["z"]]);
  assert.equal((await client.batchPut("relational", "rows", { b: {} })).ok[0].name, "b");
  assert.deepEqual((await client.batchDelete("relational", "rows", ["b", "z"])).missingKeys, ["z"]);
  await assert.rejects(rows().patch("z", {}), { name: "EntityNotFoundError", message: /rows\/z/ });
  await assert.rejects(rows().insert({ _key: "a" }), { key: "a", message: /rows\/a already exists/ });
  assert.equal(await client.collection("rows", { model: "vector" }).delete("a"), true);
  await client.collection("new", { model: "vector" }).update("a", { set: { n: 1 } }, { upsert: true });
  assert.equal((await client.getCollection("new")).model, "vector");
});

live("create accepts existOk, and createIndex can wait", async ({ client }) => {
  const rows = client.collection("rows");
  const made = await client.createCollection("rows", "relational", { existOk: true });
  assert.deepEqual(await client.createCollection("rows", "relational", { existOk: true }), made);
  await assert.rejects(client.createCollection("rows", "relational"), AlreadyExistsError);
  await assert.rejects(client.createCollection("rows", "document", { existOk: true }), ModelMismatchError);
  await rows.put("a", { n: 1 });
  assert.equal((await client.createIndex("rows", ["n"], { wait: true })).state, "ready");
});

live("a schema can be set as it was read", async ({ client }) => {
  await client.createCollection("rows", "relational");
  await client.setSchema(
    "rows",
    {},
    { foreignKeys: [{ fields: ["after"], references: "rows", on_delete: "cascade" }] },
  );
  const {
    schema,
    primary_key: primaryKey,
    checks,
    generated,
    foreign_keys: foreignKeys,
  } = await client.getSchema("rows");
  const again = await client.setSchema("rows", schema, { primaryKey, checks, generated, foreignKeys });
  assert.deepEqual(again.foreign_keys, [{ ...foreignKeys[0], validated: false }]);
});

live("putMany writes a chain of references in order, also where only some rows name their key", async ({ client }) => {
  const rows = client.collection("rows");
  await client.createCollection("rows", "relational");
  await client.setSchema("rows", {}, { primaryKey: ["id"], foreignKeys: [{ fields: ["after"], references: "rows" }] });
  const row = (_, id) => ({ id, after: id > 0 ? id - 1 : null, ...(id % 2 === 1 && { _key: String(id) }) });
  assert.equal(await rows.putMany(Array.from({ length: 2100 }, row)), 2100);
});

live("putMany derives the keys that insert does, and the last row of a key stays", async ({ client }) => {
  const rows = client.collection("rows");
  await client.createCollection("rows", "relational");
  await client.setSchema("rows", { properties: { shop: { default: "main" } } }, { primaryKey: ["shop", "id"] });
  const odd = { shop: "cafe\u0301,%", id: 2n ** 60n, n: -1 };
  const { key } = await rows.insert(odd);
  await assert.rejects(rows.insert(odd), (error) => error instanceof DuplicateKeyError && error.key === key);
  const documents = Array.from({ length: 5500 }, (_, n) => {
    const id = n === 0 || n === 3999 ? "only" : n % 1300;
    return { id, n, ...(n >= 1000 && n < 4000 && { _key: `main,${id}` }) };
  });
  assert.equal(await client.collection("rows").putMany([...documents, odd]), 5501);
  const keys = new Set([...documents.map(({ id }) => `main,${id}`), key]);
  assert.deepEqual(new Set((await client.query("FOR r IN rows RETURN r._key")).results), keys);
  const { results } = await client.query("FOR r IN rows FILTER r.n >= 0 RETURN [r.id, r.n]");
  assert.deepEqual(new Map(results), new Map(documents.map(({ id, n }) => [id, n])));
  await assert.rejects(rows.putMany([{ n: 1 }, { id: 1 }]), /1 of 2 documents.*primary key/);
});

live("putMany takes the keys of a sequence, and replaces no row under them", async ({ client }) => {
  const rows = client.collection("rows");
  await client.createCollection("rows", "relational");
  await client.setSchema("rows", {}, { primaryKey: ["id"], generated: { id: "sequence:ids" } });
  await rows.putMany([{ n: 1 }, { id: 3 }, { n: 2 }]);
  await assert.rejects(rows.putMany([{ n: 3 }]), /1 of 1 documents/);
  assert.deepEqual((await rows.getMany([1, 2, 3])).map(fieldsOf), [{ id: 1, n: 1 }, { id: 2, n: 2 }, { id: 3 }]);
});

live("a Float32Array is sent with the fewest digits that read back the same", async ({ client }) => {
  const short = [0.1, -0.023456788, 1e-20, 1e-45, 3.4e38, 16777216, 0];
  const rows = client.collection("rows");
  await rows.put("a", { short: Float32Array.from(short), double: Float64Array.of(Math.fround(0.1)) });
  assert.deepEqual(fieldsOf(await rows.get("a")), { short, double: [Math.fround(0.1)] });

  const bits = Uint32Array.from({ length: 5000 }, (_, at) => Math.imul(at, 2654435761));
  const v = new Float32Array(bits.buffer).filter((number) => number !== 0 && Math.abs(number) < 1e15);
  const [sent] = (await client.query("RETURN @v", { v })).results;
  assert.deepEqual(Float32Array.from(sent), v);
  for (const number of sent) {
    const digits = Math.abs(number).toExponential().split("e")[0].replace(".", "").length;
    assert.ok(digits === 1 || Math.fround(Number(Math.fround(number).toPrecision(digits - 1))) !== Math.fround(number));
  }
});

live("typed arrays are lists, and documents and parameters have one encoding", async ({ client }) => {
  const rows = client.collection("rows");
  const at = { toJSON: () => "2026-03-01T21:00:00.5+09:00[Asia/Tokyo]" };
  const price = { toJSON: () => "19.90", toFixed: () => "20" };
  await rows.putMany([{ _key: "a", at, price, embedding: Float32Array.of(0, 1) }]);
  assert.deepEqual(fieldsOf(await rows.get("a")), { at: "2026-03-01T12:00:00.500Z", price: 19.9, embedding: [0, 1] });
  const params = { at: new Date("2026-03-01T12:00:00.500Z"), n: BigInt64Array.of(7n) };
  assert.deepEqual((await client.query("FOR r IN rows FILTER r.at == @at RETURN @n", params)).results, [[7]]);
  assert.equal((await rows.vectorSearch(Float64Array.of(0, 1)))[0].key, "a");
  await assert.rejects(rows.put("b", { v: Float32Array.of(NaN) }), /NaN or Infinity.*at \/v\/0/);
});

live("columns of points may be typed arrays, with gaps and infinities", async ({ client }) => {
  const cpu = client.collection("cpu");
  await cpu.appendPoints({
    time: BigInt64Array.of(1n, 2n, 3n),
    load: Float32Array.of(0.5, NaN, -Infinity),
    n: [1, 2, 3],
  });
  const [series] = await cpu.queryPoints();
  assert.deepEqual([series.values.load, series.infinite_fields], [[0.5, null, "-Infinity"], ["load"]]);
});

live("a change feed that waits is ended by close and by its signal", async ({ client }) => {
  const users = client.collection("users");
  await users.put("alice", {});
  const closed = await users.changes().open();
  const waiting = closed.next();
  closed.close();
  assert.deepEqual(await waiting, { done: true, value: undefined });

  const controller = new AbortController();
  const aborted = await users.changes({ signal: controller.signal }).open();
  const pending = aborted.next();
  controller.abort();
  await assert.rejects(pending, { name: "AbortError" });

  await users.delete("alice");
  const resumed = users.changes({ since: aborted.position, follow: false });
  const before = resumed.position;
  const [first, second] = await Promise.all([resumed.next(), resumed.next()]);
  assert.deepEqual([first.value.key, second.done, resumed.position], ["alice", true, before]);
  for (const wrong of [{ since: "" }, { types: "put" }, { types: [] }, { keyPrefix: 1 }, { follow: "no" }]) {
    assert.throws(() => users.changes(wrong), { name: "ConfigurationError" });
  }
});
