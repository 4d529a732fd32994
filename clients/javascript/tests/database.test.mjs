// `connect`: its targets, and the calls of a database against a real server.

import assert from "node:assert/strict";
import { test } from "node:test";
import { connect, DuplicateKeyError, PreconditionFailedError } from "../dist/esm/index.js";
import { FakeTransport, jsonResponse } from "../dist/esm/testing.js";
import { collect, keysOf, liveTests } from "./databases.mjs";

const live = liveTests();
const transport = new FakeTransport(() => jsonResponse(200, {}));

function membersOf(value) {
  const own = Object.getOwnPropertyNames(value).filter((name) => name !== "constructor");
  return value === Object.prototype ? [] : [...own, ...membersOf(Object.getPrototypeOf(value))];
}

test("the surface stays small", () => {
  const db = connect("http://fake", { transport });
  assert.ok(membersOf(db).length <= 20);
  assert.ok(membersOf(db.collection("a")).length <= 27);
  assert.deepEqual(
    membersOf(db.admin).filter((name) => /^admin|^(nextValue|vectorSearch|status)$/.test(name)),
    ["status"],
  );
});

test("a URL names hosts and a namespace, and sends nothing", () => {
  for (const target of [
    "https://a,[::1]:9/shop",
    "https://u:p%2F,@x@a,[::1]:9/shop/",
    "https://a/shop, https://[::1]:9",
    [new URL("https://a/shop"), "https://[::1]:9/shop"],
  ]) {
    const db = connect(target, { transport });
    assert.deepEqual([db.client.endpoints, db.namespace], [["https://a:443", "https://[::1]:9"], "shop"]);
  }
  assert.equal(transport.requests.length, 0);
});

test("other targets and options are refused without showing a password", () => {
  for (const [target, options] of [
    ...["", "data", "localhost:8080", "ftp://u:secret@a", "http://a/b/c", "http://a?secret", null, []].map((each) => [
      each,
    ]),
    ["http://u:secret/x@a"],
    ["http://u:secret%@a"],
    ["http://u:secret"],
    ["http://a/x,http://b/y"],
    ["http://a/x", { namespace: "y" }],
    ["http://u:secret@a", { token: "t" }],
    ["https://a", { tls: {} }],
    ["http://a", { poolSize: 1 }],
    ["http://a", { decimals: "text" }],
  ]) {
    assert.throws(
      () => connect(target, { transport, ...options }),
      ({ name, message }) => name === "ConfigurationError" && !message.includes("secret"),
      String(target),
    );
  }
});

live("a missing collection reads as empty", async (db) => {
  const users = db.collection("users");
  assert.deepEqual([await users.get("a"), await users.getMany(["a"]), await users.count()], [null, [null], 0]);
  assert.deepEqual(
    [await users.delete("a"), await users.deleteMany(["a"]), await users.deleteWhere({ n: 1 })],
    [false, 0, 0],
  );
  const reads = [
    users.find(),
    collect(users.iterate()),
    collect(users.iterate({ n: 1 })),
    users.vectorSearch([1]),
    users.queryPoints(),
    users.graphTraverse("a/b"),
  ];
  assert.deepEqual((await Promise.all(reads)).flat(), []);
});

live("every read gives the same plain document", async (db) => {
  const users = db.collection("users");
  const { key, rev, created } = await users.insert({ tags: ["a"] });
  const reads = async (from) => [
    await from.get(key),
    ...(await from.getMany([key])),
    ...(await from.find({ tags: "a" })),
    await from.findOne(),
    ...(await collect(from.iterate())),
    ...(await collect(from.iterate({ tags: "a" }))),
  ];
  const found = [
    ...(await reads(users)),
    ...(await db.transaction((tx) => reads(tx.collection(users)))),
    ...(await db.transaction((tx) => reads(tx.collection("users")), { readOnly: true })),
    (await collect(users.changes({ since: "start", follow: false })))[0].document,
  ];
  assert.deepEqual([created, found], [true, Array(19).fill({ _key: key, _rev: rev, tags: ["a"] })]);
  assert.ok(found.every((document) => Reflect.ownKeys(document).length === 3));
});

for (const [place, within] of [
  ["outside", (db, run) => run(db)],
  ["inside", (db, run) => db.transaction(run)],
]) {
  live(`only _key decides identity, ${place} a transaction`, async (db) => {
    await db.collection("users").put("a", { n: 1 });
    await within(db, async (scope) => {
      const users = scope.collection("users");
      const a = JSON.parse(JSON.stringify(await users.get("a")));
      await assert.rejects(users.insert(a), DuplicateKeyError);
      await assert.rejects(users.put("a", a, { ifMatch: String(Number(a._rev) + 1) }), PreconditionFailedError);
      await assert.rejects(users.put("a", a, { ifMatch: undefined }), /ifMatch/);
      await assert.rejects(users.patch("a", { $set: { n: 2 } }), /call update/);
      await assert.rejects(users.put("a", { $inc: { n: 2 } }), /call update/);
      await assert.rejects(users.deleteMany({ n: 1 }), /deleteWhere/);
      assert.equal((await users.patch("users/a", { n: 5 }, { ifMatch: a._rev })).key, "a");
      assert.equal((await users.put("b", a)).key, "b");
      assert.equal(await users.putMany([{ ...a, n: 2 }, ["c", a], [4, a]]), 3);
      assert.deepEqual(
        [await users.delete("c"), await users.delete("c"), await users.deleteMany([4, 4, 5])],
        [true, false, 1],
      );
      assert.equal((await users.update("a", { inc: { n: 1 } })).n, 3);
    });
    assert.deepEqual(await db.query("FOR u IN users SORT u._key RETURN [u._key, u.n]"), [
      ["a", 3],
      ["b", 1],
    ]);
  });

  live(`edges create a graph collection, ${place} a transaction`, async (db) => {
    const edge = { _from: "cities/a", _to: "cities/b" };
    const writes = {
      insert: (roads) => roads.insert(edge),
      many: (roads) => roads.putMany([edge, ["a", edge]]),
      upsert: (roads) => roads.update("a", { setOnInsert: edge, inc: { n: 1 } }, { upsert: true }),
      checked: (roads) =>
        Promise.all([roads.get("b"), roads.count(), roads.delete("c")]).then(() => roads.put("b", edge)),
    };
    await db.collection("cities").putMany({ a: {}, b: {} });
    await within(db, (scope) => scope.collection("mixed").putMany([edge, {}, edge]));
    for (const [name, write] of Object.entries(writes)) {
      await Promise.all([1, 2, 3].map(() => within(db, (scope) => write(scope.collection(name)))));
      assert.deepEqual(await db.collection(name).graphTraverse("cities/a"), ["cities/b"]);
      await within(db, (scope) => write(scope.collection("mixed")));
    }
    await within(db, (scope) => scope.collection("mixed").insert({ _from: "/old path/", _to: "/new/" }));
    assert.equal((await db.admin.getCollection("mixed")).model, "document");
  });

  live(`rows get their primary keys, ${place} a transaction`, async (db) => {
    await db.admin.createNamespace(db.namespace);
    await db.admin.createCollection("rows", "relational");
    await db.admin.setSchema("rows", {}, { primaryKey: ["id"] });
    await within(db, async (scope) => {
      const rows = scope.collection("rows");
      const { key } = await rows.insert({ id: "2026/42" });
      await assert.rejects(rows.insert({ id: "2026/42" }), DuplicateKeyError);
      await rows.putMany([await rows.get(key), { id: "2026/42", n: 1 }]);
      assert.equal((await rows.patch("2026/42", { m: 1 })).key, key);
    });
    assert.deepEqual(await db.query("FOR r IN rows RETURN r.n + r.m"), [2]);
  });
}

live("a write that fails without being awaited aborts its transaction", async (db) => {
  const run = (tx) => {
    tx.collection("users").put("a", {});
    tx.collection("users").put("b", { n: NaN });
  };
  await assert.rejects(db.transaction(run), /NaN/);
  assert.equal(await db.collection("users").count(), 0);
});

live("a parent that a transaction creates anew loses its children", async (db) => {
  await db.collection("baskets").put("a", {});
  await db.collection("lines").put("old", { basket: "a" });
  await db.admin.setSchema(
    "lines",
    {},
    { foreignKeys: [{ fields: ["basket"], references: "baskets", on_delete: "cascade" }] },
  );
  await db.transaction((tx) => {
    tx.collection("baskets").delete("a");
    tx.collection("baskets").put("a", {});
    tx.collection("lines").put("new", { basket: "a" });
  });
  assert.deepEqual(keysOf(await db.collection("lines").find()), ["new"]);
});

live("iterate crosses pages, and putMany reports invalid documents", async (db) => {
  const users = db.collection("users");
  const all = Array.from({ length: 1200 }, (_, n) => ({ n }));
  await assert.rejects(users.putMany([{ n: NaN }, ...all]), { name: "PutManyError", failed: 1 });
  assert.equal(new Set(keysOf(await collect(users.iterate()))).size, 1200);
  assert.equal(new Set(keysOf(await collect(users.iterate({ n: { $gte: 100 } })))).size, 1100);
});

live("createIndex can run at every start of several processes", async (db) => {
  const users = db.collection("users");
  const indexes = await Promise.all([1, 2, 3].map(() => users.createIndex("email", { unique: true })));
  assert.deepEqual(
    indexes.map(({ state }) => state),
    Array(3).fill("ready"),
  );
  await users.insert({ email: "a" });
  await assert.rejects(users.insert({ email: "a" }), { name: "UniqueViolationError" });
  assert.equal((await users.createIndex(["tags[*]", "n"])).state, "ready");
  assert.deepEqual((await users.createIndex("-at")).fields, ["at"]);
});

live("edges keep their ends", async (db) => {
  await db.collection("cities").putMany({ a: {}, b: {} });
  const roads = db.collection("roads");
  await roads.createIndex("_from", { idempotencyKey: db.namespace });
  const { key, rev } = await roads.insert({ _from: "cities/a", _to: "cities/b" });
  const edge = { _key: key, _rev: rev, _from: "cities/a", _to: "cities/b" };
  assert.deepEqual([await roads.get(key), await roads.findOne()], [edge, edge]);
  assert.deepEqual(await roads.graphTraverse("cities/b", { maxDepth: 1, direction: "inbound" }), ["cities/a"]);
  await assert.rejects(roads.graphTraverse("cities/a", 1), /options/);
  const path = { nodes: ["cities/a", "cities/b"], edges: [`roads/${key}`], weight: 1 };
  assert.deepEqual(await roads.graphPaths("cities/a", "cities/b"), [path]);
});

live("a view has its own namespace in every call", async (db) => {
  const other = db.withOptions({ namespace: `${db.namespace}-2` }).withOptions({ consistency: "eventual" });
  await other.transaction((tx) => tx.collection("users").put("a", {}));
  await db.transaction((tx) => tx.collection(other.collection("users")).put("b", {}));
  await other.close();
  const rows = await other.runScript("INSERT {} INTO users; RETURN LENGTH(users)");
  assert.deepEqual([rows, rows.warnings, await db.collection("users").count()], [[3], [], 0]);
  assert.equal((await other.admin.listCollections()).length, 1);
  await assert.rejects(
    db.transaction(() => other.transaction(() => {})),
    /nested/,
  );
  assert.throws(() => db.withOptions({ namespace: undefined }), /namespace/);
  await db.close();
  await assert.rejects(other.collection("users").count(), { name: "ClientClosedError" });
});

live("a vector search returns whole documents, nearest first", async (db) => {
  const items = db.collection("items");
  await items.putMany(Array.from({ length: 400 }, (_, n) => ({ n, embedding: [n, 0.1] })));
  const hits = await items.vectorSearch([0, 0], { k: 300, metric: "l2", filter: { n: { $gte: 50 } } });
  const expected = await items.find({ n: { $gte: 50 } }, { sort: "n", limit: 300 });
  assert.deepEqual(
    hits.map(({ key, doc }) => [key, doc]),
    expected.map((doc) => [doc._key, doc]),
  );
});

live("SQL keeps the types of its parameters and the digits of its rows", async (db) => {
  await db.collection("items").putMany(Array.from({ length: 25 }, (_, n) => ({ n })));
  const text = "SELECT typeof($1) AS instant, typeof($2) AS bytes, $3 AS long, count(*) AS n FROM items";
  assert.deepEqual(await db.sql(text, [new Date(0), new Uint8Array(1), 2n ** 62n + 1n]), [
    { instant: "TIMESTAMP WITH TIME ZONE", bytes: "BLOB", long: 2n ** 62n + 1n, n: 25 },
  ]);
  const day = { toJSON: () => "P1D" };
  assert.deepEqual(await db.sql("SELECT date '2020-01-01' + $1 AS due", [day]), [{ due: "2020-01-02T00:00:00" }]);
  const streamed = [];
  for await (const row of db.sqlStream("FROM items WHERE n >= $least ORDER BY n", { least: 20 }, { batchSize: 2 })) {
    streamed.push(row.n);
  }
  assert.deepEqual(streamed, [20, 21, 22, 23, 24]);
  await assert.rejects(db.sql("DELETE FROM items"), { name: "QueryError", message: /AQL/ });
  await assert.rejects(db.sql("SELECT $1", "a"), { name: "ConfigurationError" });
  await assert.rejects(db.sql("SELECT 1", [], { atomic: true }), { name: "ConfigurationError" });
});
