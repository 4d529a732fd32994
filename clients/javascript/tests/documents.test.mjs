// Filters, updates and value round trips against a real server.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { z } from "zod";
import {
  DuplicateKeyError,
  EntityNotFoundError,
  ignoreOptions,
  InvalidNameError,
  PreconditionFailedError,
  SchemaViolationError,
} from "../dist/esm/index.js";
import { connect, newUuid } from "./connect.mjs";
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
const keysOf = (documents) => documents.map(({ _key }) => _key);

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
  assert.deepEqual([await users.count({ timeout: 60_000 }), await users.count({ timeout: 1 }, {})], [1100, 550]);
  await assert.rejects(users.deleteWhere({}), { status: 400 });
  await assert.rejects(users.find({ age: { $nearly: 1 } }), { status: 400 });
  assert.equal(await users.updateWhere(filter, { set: { adult: true } }), expected.length);
  assert.equal(await users.deleteWhere({ adult: true }), expected.length);
});

live(
  "the client's array matching and patterns apply to every filter",
  async (users) => {
    await users.putMany({ ida: { tags: ["Red", "new"], embedding: [1] }, max: { tags: ["blue"], embedding: [1] } });
    const filter = { tags: /^r/gi };
    assert.deepEqual(keysOf(await users.find(filter)), ["ida"]);
    assert.deepEqual(keysOf(await users.find({ tags: { $nin: [/^R/] } })), ["max"]);
    assert.equal(await users.count(filter, { arrayMatching: "whole" }), 0);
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
  },
  { arrayMatching: "elements" },
);

live("concurrent updates are atomic, and null is stored", async (users) => {
  await assert.rejects(users.update("ida", { inc: { logins: 1 } }), EntityNotFoundError);
  await users.update("users/ida", { setOnInsert: { phone: "1" }, upsert: true });
  const changes = { set: { phone: null }, inc: { logins: 1 }, addToSet: { tags: "new" } };
  const updated = await Promise.all(Array.from({ length: 5 }, () => users.update("ida", changes)));
  assert.deepEqual(updated.map(({ logins }) => logins).sort(), [1, 2, 3, 4, 5]);
  assert.deepEqual(await users.get("ida"), { phone: null, logins: 5, tags: ["new"] });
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
  discarded.discard();
  assert.deepEqual(keysOf(await users.find()), ["ida"]);
  await db.runTransaction(run);
  assert.deepEqual([...(await users.batchGet(["ida", "bob"]))], [null, { n: 11, ticket: 2 }]);
  assert.equal(await db.runTransaction((tx) => tx.collection("users").count({ n: 11 }), { readOnly: true }), 1);
});

live("find logs the server's warnings", async (users) => {
  await users.put("ida", { tags: ["red"] });
  const warn = test.mock.method(console, "warn", () => {});
  await users.find({ tags: "red" }).finally(() => warn.mock.restore());
  assert.match(warn.mock.calls[0].arguments.join(" "), /\$has/);
});

live("a collection can be renamed and truncated", async (users, db) => {
  await users.put("ida", {});
  await users.rename("people");
  const people = db.collection("people");
  assert.deepEqual([await users.get("ida"), await people.get("ida")], [null, {}]);
  await people.truncate();
  assert.equal(await people.count(), 0);
});

live("a row can be written back, with its _rev as the condition", async (users, db) => {
  await users.put("ida", { n: 1 });
  for (const write of [
    (row) => db.put("document", "users", row._key, row, { ifMatch: row._rev }),
    (row) => users.update(row._key, { inc: { n: 1 } }, { ifMatch: row._rev }),
    (row) =>
      users.batchPut([[row._key, row, row._rev]]).then(({ failed }) => failed[0] && Promise.reject(failed[0].error)),
    (row) => db.runTransaction((tx) => tx.collection("users").put(row._key, row, { ifMatch: row._rev })),
  ]) {
    const row = await users.findOne();
    await write(row);
    await assert.rejects(write(row), PreconditionFailedError);
  }
});

live("undefined fields are omitted; large numbers, Maps and boxed strings are stored", async (users, db) => {
  const numbers = [1e20, -1e19, 2 ** 64, -(2 ** 63), 2 ** 64 - 2048, 1e21];
  const doc = { bio: undefined, numbers, map: new Map([["a", { b: undefined, c: new String("x") }]]) };
  await users.put("a", doc);
  await users.patch("a", { numbers: undefined });
  await users.putMany([new Map(Object.entries({ ...doc, _key: "b" }))]);
  await db.query("INSERT MERGE(@doc, {_key: 'c'}) INTO users", { doc });
  await db.runTransaction((tx) => tx.collection("users").put("d", doc));
  assert.deepEqual([...(await users.batchGet([..."abcd"]))], Array(4).fill({ numbers, map: { a: { c: "x" } } }));
});

class Money {
  constructor(text) {
    this.toJSON = this.toFixed = () => text;
  }
}

live(
  "the recommended formats apply to documents, filters and updates",
  async (users, db) => {
    const bytes = Buffer.from(Array.from({ length: 9000 }, (_, n) => n));
    const at = { toJSON: () => "2026-05-04T02:00:00.000999+02:00" };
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
      ...(await users.batchGet(["a"])),
      ...(await db.runTransaction((tx) => tx.collection("users").batchGet(["a"]))),
      (await users.changes({ since: "start" }).next()).value.document,
    ];
    assert.deepEqual(
      reads.map(({ sum }) => sum.toJSON()),
      Array(5).fill("12345678901234567.30"),
    );
  },
  { datetimes: "milliseconds", bytes: "base64", decimals: "number", parseDecimal: (text) => new Money(text) },
);

const sale = {
  at: { toJSON: () => "2026-05-04T02:00:00+02:00" },
  price: new Money("5.5"),
  scan: Uint8Array.of(255),
  tags: ["red"],
};

live(
  "recommended selects the formats and the array matching",
  async (users) => {
    await users.put("a", sale);
    assert.deepEqual(await users.get("a"), { at: "2026-05-04T00:00:00.000Z", price: 5.5, scan: "/w==", tags: ["red"] });
    assert.equal(await users.count({ tags: "red" }), 1);
  },
  { recommended: true, decimals: undefined },
);

live(
  "an explicit option takes precedence over recommended",
  async (users) => {
    await users.put("a", sale);
    const { price, scan } = await users.get("a");
    assert.deepEqual([price, scan, await users.count({ tags: "red" })], ["5.5", "/w==", 0]);
  },
  { recommended: true, decimals: "text", arrayMatching: "whole" },
);

live("every read of a typed handle is parsed and has its _key", async (users, db) => {
  const type = z.strictObject({ _key: z.string(), joined: z.coerce.date() });
  const typed = db.collection("users", { type });
  const { uuid } = (await typed.put("ida", { joined: new Date(0) })).urn;
  const inTransaction = (read) => db.runTransaction((tx) => read(tx.collection("users", { type })));
  for (const { _key, joined } of [
    await typed.get(uuid),
    await db.getByUrn("users/ida", { type }),
    (await typed.getEntity("ida")).doc,
    (await typed.batchGet([uuid])).at(0),
    (await typed.iterate().next()).value.doc,
    (await typed.changes({ since: "start" }).next()).value.document,
    (await typed.find())[0],
    await typed.update("ida", { set: { joined: new Date(0) } }),
    await inTransaction((handle) => handle.get(uuid)),
    (await inTransaction((handle) => handle.batchGet([uuid])))[0],
    await inTransaction((handle) => handle.findOne()),
  ]) {
    assert.deepEqual([_key, joined], ["ida", new Date(0)]);
  }
  assert.deepEqual(await users.get("ida", { type: type.omit({ _key: true }) }), { joined: new Date(0) });
});

live("the _key of a plain document does not prevent copying it", async (users) => {
  await users.put("ida", { n: 1 });
  const ida = await users.get("ida");
  assert.deepEqual([ida._key, JSON.stringify(ida)], ["ida", '{"n":1}']);
  await users.put("copy", ida);
  ida._key = "other";
  assert.equal(await users.insert(ida), "other");
});

live("a JSON Schema generated by zod is enforced", async (users) => {
  await users.create("document");
  await users.setSchema(z.toJSONSchema(z.object({ name: z.string() })));
  await users.put("a", { name: "A" });
  await assert.rejects(users.put("b", { name: 1 }), SchemaViolationError);
});

live("any string or integer can be a primary key value", async (users, db) => {
  await users.create("relational");
  await assert.rejects(users.get("2026/42"), InvalidNameError);
  await users.setSchema({}, { primaryKey: ["id"] });
  for (const id of [41, "2026/42", "", "x".repeat(300)]) {
    await users.insert({ id });
    await users.putMany([{ id, n: 1 }]);
    await users.update(id, { inc: { n: 1 } });
    await db.runTransaction((tx) => tx.collection("users").update(id, { inc: { n: 1 } }));
    const reads = [
      await db.collection("users").get(id),
      await db.get("relational", "users", id),
      ...(await users.batchGet([id])),
    ];
    assert.deepEqual(reads, Array(3).fill({ id, n: 3 }));
  }
  assert.equal(await users.count(), 4);
});

const Seat = z.object({ _key: z.string().optional(), _rev: z.string().optional(), row: z.number() });
const rowsOf = async (seats) => (await seats.find({}, { sort: "row" })).map(({ row }) => row);

live("copies of a fetched object never replace it", async (seats, db) => {
  await seats.put("a", { row: 0 });
  const seat = await seats.get("a", { type: Seat });
  const inRow = (row) => ({ ...seat, row });
  await seats.putMany([1, 2].map(inRow));
  const once = { idempotencyKey: db.namespace };
  assert.equal(await seats.insert(inRow(3), once), await seats.insert(inRow(3), once));
  await db.insert("document", "users", inRow(4));
  await db.put("document", "users", "b", inRow(5));
  await seats.put("c", inRow(6));
  await db.runTransaction(async (tx) => {
    await tx.collection("users").insert(inRow(7));
    await tx.collection("users").put("d", inRow(8));
  });
  await assert.rejects(seats.putMany([inRow(9)]), /fillKeys/);
  assert.deepEqual(await rowsOf(seats), [0, 1, 2, 3, 4, 5, 6, 7, 8]);
  assert.equal(await db.collection("archive").insert(seat), "a");
  const typed = db.collection("users", { type: Seat });
  assert.deepEqual(
    (await typed.putMany([await typed.get("a"), await seats.get("b", { type: Seat.required() })])).keys,
    ["a", "b"],
  );
});

for (const fillKeys of [true, false]) {
  live(
    `fillKeys: ${fillKeys} decides between a replacement and a copy`,
    async (seats, db) => {
      await seats.put("a", { row: 0 });
      const seat = await seats.get("a", { type: Seat });
      await db.put("document", "users", "a", seat);
      await seats.putMany([{ ...seat, row: 1 }]);
      assert.deepEqual(await rowsOf(seats), fillKeys ? [1] : [0, 1]);
    },
    { fillKeys },
  );
}

live("a fetched object is plain, and writing it again stores no copy", async (seats, db) => {
  await seats.put("a", { row: 0 });
  const type = Seat.omit({ _rev: true });
  assert.deepEqual(await seats.get("a", { type }), { _key: "a", row: 0 });
  for (const seat of [await seats.get("a", { type }), await seats.get("a", { type: Seat })]) {
    await assert.rejects(seats.insert(seat), DuplicateKeyError);
    await assert.rejects(db.insert("document", "users", seat), DuplicateKeyError);
    await assert.rejects(
      db.runTransaction((tx) => tx.collection("users").insert(seat)),
      DuplicateKeyError,
    );
  }
  for (const seat of [
    await seats.get("a"),
    await seats.get("a", { type }),
    await seats.get("a", { type: Seat.pick({ row: true }) }),
    ...(await seats.batchGet(["a"])),
  ]) {
    assert.deepEqual((await seats.putMany([seat])).keys, ["a"]);
    seat.row++;
    await assert.rejects(seats.putMany([seat]), /fillKeys/);
  }
  await seats.putMany([["a", { _key: "a", row: 1 }]]);
  const seat = await seats.get("a", { type });
  await seats.putMany([2, 3].map((row) => ({ ...seat, row })));
  assert.deepEqual(await rowsOf(seats), [1, 2, 3]);
});

live("a single copy without _rev does not replace its original", async (seats, db) => {
  const archive = db.collection("archive");
  for (const [key, type] of Object.entries({ a: Seat.omit({ _rev: true }), b: Seat })) {
    await Promise.all([seats.put(key, { row: 0 }), archive.put(key, { row: 0 })]);
    const seat = { ...(await seats.get(key, { type })) };
    delete seat._rev;
    await archive.get(key, { type });
    for (const copy of [{ ...seat, row: 1 }, { aisle: true, ...seat }, { _key: seat._key }]) {
      await assert.rejects(seats.putMany([copy]), /fillKeys/);
    }
    assert.deepEqual(await seats.get(key), { row: 0 });
  }
});

live(
  "with recommended, putMany writes a plain fetched object back",
  async (seats) => {
    await seats.put("a", { row: 0 });
    const seat = Object.assign(await seats.get("a"), { row: 1 });
    await seats.putMany([seat]);
    assert.deepEqual(await rowsOf(seats), [1]);
    delete seat._key;
    await seats.putMany([seat]);
    assert.deepEqual(await rowsOf(seats), [1, 1]);
  },
  { recommended: true },
);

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

live("rounded integers and ranges over durations warn on reads, and fail writes", async (users, db) => {
  const warn = test.mock.method(process, "emitWarning", () => {});
  const [took, short] = ["P2D", "PT1M"].map((text) => ({ toJSON: () => text }));
  await users.put("a", { id: 2n ** 60n + 1n, took });
  const found = await users.findOne({ took: { $lt: short } }).finally(() => warn.mock.restore());
  assert.deepEqual(
    warn.mock.calls.map((call) => call.arguments[1]),
    ["ValueOrderWarning", "RoundingWarning"],
  );
  await assert.rejects(users.put("a", { ...found }), /rounded.*at \/id/);
  await assert.rejects(users.deleteWhere({ took: { $lt: short } }), /durations/);
  await assert.rejects(users.update("a", { max: { took: short } }), /durations/);
  await assert.rejects(db.query("FOR u IN users FILTER u.took < @short REMOVE u IN users", { short }), /durations/);
});

live("every read fills the revision", async (plain, db) => {
  const seats = db.collection("users", { type: Seat });
  const { version } = await seats.put("a", { row: 0 });
  const found = [
    await plain.get("a"),
    await seats.get("a"),
    (await seats.getEntity("a")).doc,
    ...(await seats.batchGet(["a"])),
  ];
  for (const readOnly of [false, true]) {
    found.push(await db.runTransaction((tx) => tx.collection("users", { type: Seat }).get("a"), { readOnly }));
  }
  for (const handle of [plain, seats]) {
    for await (const seat of handle) {
      found.push(seat);
    }
    for await (const { doc } of handle.iterate()) {
      found.push(doc);
    }
    for await (const { document } of handle.changes({ since: "start", follow: false })) {
      found.push(document);
    }
  }
  assert.deepEqual(
    found.map(({ _rev }) => _rev),
    Array(12).fill(String(version)),
  );
});

live("calls share options that cannot change their result", async (seats, db) => {
  const shared = { timeout: 20_000, consistency: "bounded", maxLagMs: 0, pageSize: 5 };
  await seats.putMany({ a: { row: 0 } }, shared);
  const keyed = { ...shared, idempotencyKey: db.namespace, type: Seat };
  await seats.patch("a", { row: (await seats.get("a", keyed)).row + 1 }, keyed);
  await db.listCollections(shared);
  await seats.put("b", { row: await seats.count(shared) }, shared);
  await assert.rejects(seats.batchDelete(["a"], { ifMatch: 1 }), /unsupported option ifMatch/);
  await assert.rejects(seats.putMany([], keyed), /unsupported option idempotencyKey/);
  await assert.rejects(seats.delete("b", { traceId: 1 }), /ignoreOptions/);
  ignoreOptions("traceId");
  await seats.delete("b", { traceId: 1 });
  assert.deepEqual(await rowsOf(seats), [1]);
});
