// Filters, updates and value round trips of a ThemisClient without options, against a real server.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { Decimal } from "decimal.js";
import { Temporal } from "temporal-polyfill";
import { z } from "zod";
import {
  DuplicateKeyError,
  EntityNotFoundError,
  ignoreOptions,
  InvalidNameError,
  keyOf,
  PreconditionFailedError,
  SchemaViolationError,
} from "../dist/esm/index.js";
import { connect, newUuid } from "./connect.mjs";
import { collect, fieldsOf, keysOf } from "./databases.mjs";
import { noServer, startNode } from "./node_process.mjs";

let node;
before(async () => {
  node = noServer === false ? await startNode() : undefined;
});
after(() => node?.stop());

const live = (name, run, options = {}) =>
  test(name, { skip: noServer }, (t) => {
    const db = connect(t, [node.endpoint], { namespace: `ns-${newUuid()}`, ...options });
    return run(db.collection("users"), db);
  });

live("pages of find agree with filtering and sorting in memory", async (users) => {
  assert.deepEqual([await users.find(), await users.findOne(), await users.count({ age: 1 })], [[], null, 0]);
  const all = Array.from({ length: 1100 }, (_, n) => ({ _key: `u${n}`, n, age: (n * 7) % 30, timeout: n % 2 }));
  await users.putMany(all);
  const filter = { age: { $gte: 18 } };
  const expected = all.filter(({ age }) => age >= 18).sort((a, b) => b.age - a.age || a.n - b.n);
  const found = [];
  let cursor = null;
  do {
    const page = await users.find(filter, { sort: ["-age", "n"], limit: 100, after: cursor });
    found.push(...page);
    cursor = page.nextCursor;
  } while (cursor !== null);
  assert.deepEqual(keysOf(found), keysOf(expected));
  assert.equal((await users.find({}, { consistency: "eventual" })).length, 1100);
  assert.deepEqual(await users.findOne({}, { sort: "-n", fields: ["n"] }), { _key: "u1099", n: 1099 });
  assert.deepEqual([await users.count({}, { timeout: 60_000 }), await users.count({ timeout: 1 })], [1100, 550]);
  await assert.rejects(users.deleteWhere({}), { status: 400 });
  await assert.rejects(users.find({ age: { $nearly: 1 } }), { status: 400 });
  assert.equal(await users.updateWhere(filter, { set: { adult: true } }), expected.length);
  assert.equal(await users.deleteWhere({ adult: true }), expected.length);
});

live("array matching and patterns apply to every filter", async (users) => {
  await users.putMany({ ida: { tags: ["Red", "new"], embedding: [1] }, max: { tags: ["blue"], embedding: [1] } });
  const filter = { tags: /^r/gi };
  assert.deepEqual(keysOf(await users.find(filter)), ["ida"]);
  assert.deepEqual(keysOf(await users.find({ tags: { $nin: [/^R/] } })), ["max"]);
  assert.equal(await users.count(filter, { arrayMatching: "whole" }), 0);
  await assert.rejects(users.count(filter, { arrayMatching: "checked" }), /one of elements, whole/);
  const found = await users.vectorSearch([1], { filter });
  for await (const change of users.changes({ since: "start", filter, follow: false })) {
    found.push(change);
  }
  assert.deepEqual(
    found.map(({ key }) => key),
    ["ida", "ida"],
  );
  assert.deepEqual((await users.update("ida", { pull: filter })).tags, ["new"]);
  assert.deepEqual(keysOf(await users.find({}, { sort: [["_key", "desc"]] })), ["max", "ida"]);
  await assert.rejects(users.find({ tags: /r/y }), { status: 400 });
  await assert.rejects(users.find({}, { sort: { n: 0 } }), /a sort field/);
  await assert.rejects(users.find({}, { sort: { n: 1, 2026: 1 } }), /numeric name/);
});

live("concurrent updates are atomic, and null is stored", async (users) => {
  await assert.rejects(users.update("ida", { inc: { logins: 1 } }), EntityNotFoundError);
  await users.update("users/ida", { setOnInsert: { phone: "1" }, upsert: true });
  const changes = { set: { phone: null }, inc: { logins: 1 }, addToSet: { tags: "new" } };
  const updated = await Promise.all(Array.from({ length: 5 }, () => users.update("ida", changes)));
  assert.deepEqual(updated.map(({ logins }) => logins).sort(), [1, 2, 3, 4, 5]);
  assert.deepEqual(fieldsOf(await users.get("ida")), { phone: null, logins: 5, tags: ["new"] });
});

live("filters and updates in a transaction see its writes and roll back with it", async (users, db) => {
  await users.put("ida", { n: 1 });
  const run = async (tx) => {
    const handle = tx.collection("users");
    await handle.put("bob", { n: 10, ticket: await tx.nextValue("ticket") });
    assert.equal((await handle.update("bob", { inc: { n: 1 } })).n, 11);
    assert.deepEqual(keysOf(await handle.find({}, { sort: "-n" })), ["bob", "ida"]);
    assert.equal(await handle.deleteWhere({ n: 1 }), 1);
    assert.deepEqual([await handle.count(), await handle.get("ida"), await handle.findOne({ n: 1 })], [1, null, null]);
  };
  const discarded = db.transaction();
  await run(discarded);
  await discarded.rollback();
  assert.deepEqual(keysOf(await users.find()), ["ida"]);
  await db.runTransaction(run);
  assert.deepEqual((await users.getMany(["ida", "bob"])).map(fieldsOf), [null, { n: 11, ticket: 2 }]);
  assert.equal(await db.runTransaction((tx) => tx.collection("users").count({ n: 11 }), { readOnly: true }), 1);
});

live("decimals, times and durations are ordered by value", async (users, db) => {
  const [at, took] = [Temporal.ZonedDateTime.from, Temporal.Duration.from];
  const low = { price: new Decimal("5.00"), at: at("2026-03-01T21:00+09:00[Asia/Tokyo]"), took: took("PT1M") };
  const high = { price: new Decimal(100), at: at("2026-03-01T13:00:00.5Z[UTC]"), took: took("P2D") };
  await db.put("document", "users", "high", high);
  (await db.batchPut("document", "users", { low })).raiseForErrors();
  for (const field of Object.keys(low)) {
    assert.deepEqual(keysOf(await users.find({}, { sort: field })), ["low", "high"], field);
    assert.deepEqual(keysOf(await users.find({ [field]: { $gt: low[field] } })), ["high"], field);
    const below = await db.query("FOR u IN users FILTER u[@field] < @bound RETURN u._key", {
      field,
      bound: high[field],
    });
    assert.deepEqual(below.results, ["low"], field);
  }
});

live("a vector filter excludes the documents whose array has the element", async (users, db) => {
  await db.put("vector", "texts", "secret", { embedding: [1, 0], labels: ["draft", "confidential"] });
  await db.put("vector", "texts", "open", { embedding: [1, 1], labels: ["draft"] });
  const found = await db.vectorSearch([1, 0], 10, { labels: { $nin: ["confidential"] } });
  assert.deepEqual(
    found.map(({ key }) => key),
    ["open"],
  );
});

live("a collection can be renamed and truncated", async (users, db) => {
  await users.put("ida", {});
  await db.renameCollection("users", "people");
  const people = db.collection("people");
  assert.deepEqual([await users.get("ida"), fieldsOf(await people.get("ida"))], [null, {}]);
  await db.truncateCollection("people");
  assert.equal(await people.count(), 0);
});

live("a row can be written back, with its _rev as the condition", async (users, db) => {
  await users.put("ida", { n: 1 });
  for (const write of [
    (row) => db.put("document", "users", row._key, row, { ifMatch: row._rev }),
    (row) => users.update(row._key, { inc: { n: 1 } }, { ifMatch: row._rev }),
    (row) =>
      db
        .batchPut("document", "users", [[row._key, row, row._rev]])
        .then(({ failed }) => failed[0] && Promise.reject(failed[0].error)),
    (row) => db.runTransaction((tx) => tx.collection("users").put(row._key, row, { ifMatch: row._rev })),
  ]) {
    const row = await users.findOne();
    await write(row);
    await assert.rejects(write(row), PreconditionFailedError);
  }
});

live("undefined fields are omitted; large numbers, Maps and boxed strings are stored", async (users, db) => {
  const numbers = [1e20, -1e19, 2 ** 64, -(2 ** 63), 2n ** 64n - 1n, 1e21];
  const doc = { bio: undefined, numbers, map: new Map([["a", { b: undefined, c: new String("x") }]]) };
  await users.put("a", doc);
  await users.patch("a", { numbers: undefined });
  await users.putMany([new Map(Object.entries({ ...doc, _key: "b" }))]);
  await db.query("INSERT MERGE(@doc, {_key: 'c'}) INTO users", { doc });
  await db.runTransaction((tx) => tx.collection("users").put("d", doc));
  assert.deepEqual(
    [...(await db.batchGet("document", "users", [..."abcd"]))],
    Array(4).fill({ numbers, map: { a: { c: "x" } } }),
  );
});

class Money {
  constructor(text) {
    this.toJSON = this.toFixed = () => text;
  }
}

live(
  "the value encoding applies to documents, filters and updates",
  async (users, db) => {
    const bytes = Buffer.from(Array.from({ length: 9000 }, (_, n) => n));
    const at = { toJSON: () => "2026-05-04T02:00:00.000+02:00" };
    await users.put("a", {
      at,
      files: [bytes, Uint8Array.of(0, 255).subarray(1)],
      sum: new Money("12345678901234567.10"),
      huge: new Money("1".repeat(25)),
    });
    const found = await users.findOne({ at: new Date("2026-05-04"), files: { $has: bytes } });
    assert.deepEqual([found.at, found.files], ["2026-05-04T00:00:00.000Z", [bytes.toString("base64"), "/w=="]]);
    const reads = [
      await users.update("a", { inc: { sum: new Money("0.20") } }),
      await users.get("a"),
      ...(await db.batchGet("document", "users", ["a"])),
      ...(await db.runTransaction((tx) => tx.collection("users").getMany(["a"]))),
      (await users.changes({ since: "start" }).next()).value.document,
    ];
    assert.deepEqual(
      reads.map(({ sum }) => sum.toJSON()),
      Array(5).fill("12345678901234567.30"),
    );
  },
  { parseDecimal: (text) => new Money(text) },
);

live("every read of a typed handle is parsed and has its _key", async (users, db) => {
  const type = z.strictObject({ _key: z.string(), joined: z.coerce.date() });
  const typed = db.collection("users", { type });
  await typed.put("ida", { joined: new Date(0) });
  const { uuid } = keyOf("ida");
  const inTransaction = (read) => db.runTransaction((tx) => read(tx.collection("users", type)));
  for (const { _key, joined } of [
    await typed.get(uuid),
    await db.getByUrn("users/ida", { type }),
    (await typed.getEntity("ida")).doc,
    (await typed.getMany([uuid])).at(0),
    (await typed.iterate().next()).value,
    (await typed.changes({ since: "start" }).next()).value.document,
    (await typed.find())[0],
    await typed.update("ida", { set: { joined: new Date(0) } }),
    await inTransaction((handle) => handle.get(uuid)),
    (await inTransaction((handle) => handle.getMany([uuid])))[0],
    await inTransaction((handle) => handle.findOne()),
  ]) {
    assert.deepEqual([_key, joined], ["ida", new Date(0)]);
  }
  assert.deepEqual(await db.get("document", "users", "ida", { type: type.omit({ _key: true }) }), {
    joined: new Date(0),
  });
});

live("the _key of a plain document does not prevent copying it", async (users, db) => {
  await users.put("ida", { n: 1 });
  const ida = await db.get("document", "users", "ida");
  assert.deepEqual([ida._key, JSON.stringify(ida)], ["ida", '{"n":1}']);
  await db.put("document", "users", "copy", ida);
  ida._key = "other";
  assert.equal((await users.insert(ida)).key, "other");
});

live("a JSON Schema generated by zod is enforced", async (users, db) => {
  await db.createCollection("users", "document");
  await db.setSchema("users", z.toJSONSchema(z.object({ name: z.string() })));
  await users.put("a", { name: "A" });
  await assert.rejects(users.put("b", { name: 1 }), SchemaViolationError);
});

live("any string or integer can be a primary key value", async (users, db) => {
  await db.createCollection("users", "relational");
  await assert.rejects(users.get("2026/42"), InvalidNameError);
  await db.setSchema("users", {}, { primaryKey: ["id"] });
  for (const id of [41, "2026/42", "", "x".repeat(300)]) {
    await users.insert({ id });
    await users.putMany([{ id, n: 1 }]);
    await users.update(id, { inc: { n: 1 } });
    await db.runTransaction((tx) => tx.collection("users").update(id, { inc: { n: 1 } }));
    const reads = [
      await db.collection("users").get(id),
      await db.get("relational", "users", id),
      ...(await users.getMany([id])),
    ];
    assert.deepEqual(reads.map(fieldsOf), Array(3).fill({ id, n: 3 }));
  }
  assert.equal(await users.count(), 4);
});

const Seat = z.object({ _key: z.string().optional(), _rev: z.string().optional(), row: z.number() });
const rowsOf = async (seats) => (await seats.find({}, { sort: "row" })).map(({ row }) => row);

live("an object from a flat get keeps its key", async (seats, db) => {
  await seats.put("a", { row: 0 });
  for (const options of [{}, { type: Seat }]) {
    const seat = await db.get("document", "users", "a", options);
    await db.put("document", "users", "a", seat);
    await assert.rejects(seats.insert(seat), DuplicateKeyError);
    seat.row++;
    await seats.putMany([seat]);
  }
  assert.deepEqual(await rowsOf(seats), [2]);
  const copy = await db.get("document", "users", "a", { type: Seat.omit({ _key: true }) });
  await db.insert("document", "users", copy);
  assert.deepEqual(await rowsOf(seats), [2, 2]);
});

live(
  "one connection sends calls in the order made",
  async (users) => {
    await users.put("first", {});
    const calls = [..."abc"].flatMap((key) => [users.put(key, { n: 1 }), users.update(key, { inc: { n: 1 } })]);
    await Promise.all(calls);
    assert.equal(await users.count({ n: 2 }), 3);
  },
  { poolSize: 1 },
);

live("a range over bytes is refused", async (users, db) => {
  const scan = Uint8Array.of(1);
  await assert.rejects(users.deleteWhere({ scan: { $lt: scan } }), /no order/);
  await assert.rejects(users.update("a", { max: { scan } }), /no order/);
  await assert.rejects(db.query("FOR u IN users FILTER u.scan < @scan RETURN u", { scan }), /no order/);
});

live("every read fills the revision", async (plain, db) => {
  const seats = db.collection("users", { type: Seat });
  const { rev } = await seats.put("a", { row: 0 });
  const found = [
    await db.get("document", "users", "a"),
    await plain.get("a"),
    await seats.get("a"),
    (await seats.getEntity("a")).doc,
    ...(await seats.getMany(["a"])),
  ];
  for (const readOnly of [false, true]) {
    found.push(await db.runTransaction((tx) => tx.collection(seats).get("a"), { readOnly }));
  }
  found.push((await db.iterate("users").next()).value.doc);
  for (const handle of [plain, seats]) {
    found.push(...(await collect(handle.iterate())));
    for await (const { document } of handle.changes({ since: "start", follow: false })) {
      found.push(document);
    }
  }
  assert.deepEqual(
    found.map(({ _rev }) => _rev),
    Array(12).fill(rev),
  );
});

live("calls share options that cannot change their result", async (seats, db) => {
  const shared = { timeout: 20_000, consistency: "bounded", maxLagMs: 0, pageSize: 5 };
  await seats.putMany({ a: { row: 0 } }, shared);
  const keyed = { ...shared, idempotencyKey: db.namespace, type: Seat };
  await seats.patch("a", { row: (await db.get("document", "users", "a", keyed)).row + 1 }, keyed);
  await db.listCollections(shared);
  await seats.put("b", { row: await seats.count({}, shared) }, shared);
  await assert.rejects(seats.deleteMany(["a"], { ifMatch: 1 }), /unsupported option ifMatch/);
  await assert.rejects(seats.putMany([], keyed), /unsupported option idempotencyKey/);
  await assert.rejects(seats.delete("b", { traceId: 1 }), /ignoreOptions/);
  ignoreOptions("traceId");
  await seats.delete("b", { traceId: 1 });
  assert.deepEqual(await rowsOf(seats), [1]);
});

live("updateMany takes an object, a map or pairs, and applies all or none", async (users, db) => {
  const inc = { inc: { n: 1 } };
  await db.runTransaction(async (tx) => {
    const within = tx.collection(users);
    assert.equal(await within.updateMany({ a: inc, b: { ...inc, setOnInsert: { at: 1 } } }, { upsert: true }), 2);
    assert.equal(await within.updateMany(new Map([["a", inc]])), 1);
    assert.equal(await within.updateMany(["a", "b", "a"].map((key) => [key, inc])), 3);
    assert.equal(await within.updateMany([]), 0);
    await assert.rejects(within.updateMany({ a: inc, nobody: inc }), EntityNotFoundError);
    await assert.rejects(within.updateMany({ a: { ...inc, ifMatch: 1 } }), /ifMatch/);
    await assert.rejects(within.updateMany({ state: "open" }, { set: { n: 0 } }), /call updateWhere/);
  });
  const [a, b] = await users.getMany(["a", "b"]);
  assert.deepEqual([a.n, b.n, b.at], [4, 2, 1]);
});
