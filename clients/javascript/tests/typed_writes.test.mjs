// What is particular to zod in typed handles. The conformance suite has the rules that all SDKs share.

import assert from "node:assert/strict";
import { Decimal } from "decimal.js";
import { Temporal } from "temporal-polyfill";
import { z } from "zod";
import * as mini from "zod/mini";
import { ClientClosedError, ExactNumber, SchemaViolationError } from "../dist/esm/index.js";
import { collect, fieldsOf, keysOf, liveTests } from "./databases.mjs";

const live = liveTests();
const cents = z.codec(z.int(), z.number(), { decode: (n) => n / 100, encode: (n) => Math.round(n * 100) });
const Named = z.object({ name: z.string() });

async function withSchema(db, name, type, options) {
  await db.admin.createCollection(name, "document");
  await db.admin.setSchema(name, type, options);
  return db.collection(name, type);
}

live("setSchema describes the stored form, whose SQL rows the schema reads", async (db) => {
  const Part = z.object({ since: z.date(), parts: z.lazy(() => z.array(Part)) });
  const Order = z.object({
    _key: z.string().optional(),
    email: z.email(),
    code: z.string().regex(/^a/i).max(3),
    total: cents.default(1.5),
    placed: z.date(),
    paid: z.date().nullable(),
    note: z.string().optional(),
    state: z.enum(["new", "old"]).nullish(),
    tax: z.instanceof(Decimal).meta({ "x-themis-type": "numeric(8,2)" }),
    day: z.instanceof(Temporal.PlainDate),
    took: z.instanceof(Temporal.Duration),
    big: z.bigint().min(0n),
    tags: z.set(z.string()),
    pair: z.tuple([z.int(), z.date()]),
    either: z.union([z.date(), Named.and(z.object({ at: z.date() }))]),
    part: Part,
  });
  const orders = await withSchema(db, "orders", Order);
  const placed = new Date("2026-03-01T12:00:00Z");
  const { document } = await orders.insert(
    {
      ...{ email: "a@example.com", code: "Abc", placed, paid: null, state: null, tax: new Decimal("0.10") },
      ...{ day: Temporal.PlainDate.from("2026-03-01"), took: Temporal.Duration.from({ seconds: 90 }), big: 2n ** 60n },
      ...{ tags: new Set(["a"]), pair: [1, placed], either: { name: "n", at: placed } },
      part: { since: placed, parts: [{ since: placed, parts: [] }] },
    },
    { returnDocument: true },
  );
  assert.deepEqual(document, await orders.get(document._key));
  const [row] = await db.sql("SELECT * FROM orders", [], { type: Order });
  assert.deepEqual([row.total, row.placed, row.big, "note" in row], [1.5, placed, 2n ** 60n, false]);
  assert.deepEqual(
    [row.part, row.tags, String(row.day), row.took.seconds],
    [document.part, document.tags, "2026-03-01", 90],
  );
  const [types] = await db.sql("SELECT typeof(paid) a, typeof(tax) b, typeof(day) c, typeof(total) d FROM orders");
  assert.deepEqual(Object.values(types), ["TIMESTAMP WITH TIME ZONE", "DECIMAL(8,2)", "DATE", "BIGINT"]);
  const plain = db.collection("orders");
  const stored = fieldsOf(await plain.get(document._key));
  for (const wrong of [
    { email: "a" },
    { total: 1.5 },
    { state: "x" },
    { big: -1 },
    { part: { since: placed, parts: [{}] } },
  ]) {
    await assert.rejects(plain.insert({ ...stored, ...wrong }), SchemaViolationError);
  }
  const price = z.number().meta({ "x-themis-type": "numeric(8,2)" }).nullable();
  const carts = await withSchema(db, "carts", z.object({ lines: z.array(z.object({ price })) }));
  await carts.put("a", { lines: [{ price: 2.675 }] });
  assert.deepEqual((await carts.get("a")).lines, [{ price: 2.68 }]);
  await withSchema(db, "small", mini.strictObject({ n: mini._default(mini.int().check(mini.gte(1)), 2) }));
  const { properties, additionalProperties } = (await db.admin.getSchema("small")).schema;
  assert.deepEqual([properties, additionalProperties], [{ n: { type: "integer", minimum: 1, default: 2 } }, false]);
});

live("nested values have SQL types, and SQL's structs are read back", async (db) => {
  const Stop = z.object({ at: z.instanceof(Temporal.PlainDateTime), note: z.string().optional() });
  const Trip = z.object({
    first: Stop,
    stops: z.array(Stop),
    fares: z.array(z.object({ price: z.instanceof(Decimal), tip: z.number().nullable() })),
    byName: z.record(z.string(), Stop),
    either: z.union([z.array(Stop), z.string()]),
  });
  const stop = { at: Temporal.PlainDateTime.from("2026-03-01T12:00:00.123456789") };
  const fares = ["0.10", "0.20"].map((price) => ({ price: new Decimal(price), tip: null }));
  const trips = await withSchema(db, "trips", Trip);
  await trips.put("a", { first: stop, stops: [stop], fares, byName: { stop }, either: [stop] });
  const [row] = await db.sql("SELECT * FROM trips", [], { type: Trip });
  assert.deepEqual([String(row.stops[0].at), "note" in row.first, row.fares], [String(stop.at), false, fares]);
  const text = "SELECT typeof(stops[1].at) AS kind, (fares[1].price + fares[2].price) / 4 AS part FROM trips";
  assert.deepEqual([...(await db.sql(text))], [{ kind: "TIMESTAMP_NS", part: 0.075 }]);
});

live("a computed default is not frozen, and an upsert stores it", async (db) => {
  const Visit = z.object({
    id: z.uuid().default(() => crypto.randomUUID()),
    first: z.date().default(() => new Date()),
    second: z.int().default(() => Math.floor(Date.now() / 1000)),
    left: cents.default(10),
  });
  const visits = await withSchema(db, "visits", Visit);
  const { properties } = (await db.admin.getSchema("visits")).schema;
  assert.deepEqual(
    Object.values(properties).map((each) => each.default),
    [undefined, undefined, undefined, 1000],
  );
  const created = await visits.update("a", { inc: { left: -0.5 }, upsert: true });
  assert.equal(created.left, 9.5);
  const again = await visits.update("a", { inc: { left: -0.5 }, upsert: true });
  assert.deepEqual(fieldsOf(again), { ...fieldsOf(created), left: 9 });
});

live("an update whose result breaks a constraint writes nothing", async (db) => {
  const Stock = z
    .object({ n: z.int().min(0), cap: z.int(), tags: z.array(z.string()).max(1) })
    .refine(({ n, cap }) => n <= cap);
  const stock = db.collection("stock", Stock);
  await stock.put("tea", { n: 3, cap: 5, tags: ["a"] });
  const writes = [];
  const take = () => stock.update("tea", { inc: { n: -1 } }, { onWrite: (write) => writes.push(write) });
  const outcomes = await Promise.allSettled(Array.from({ length: 5 }, take));
  const refused = outcomes.flatMap(({ reason }) => (reason ? [[reason.key, reason.field, reason.applied]] : []));
  assert.deepEqual([refused, writes.length], [Array(2).fill(["tea", "n", undefined]), 3]);
  const last = outcomes.find(({ value }) => value?.n === 0).value;
  for (const changes of [{ push: { tags: "b" } }, { set: { cap: -1 } }, { inc: { n: 0.5 } }]) {
    await assert.rejects(stock.update("tea", changes), { name: "EncodingError" });
    await db.transaction((tx) =>
      assert.rejects(tx.collection(stock).update("tea", changes), { name: "EncodingError" }),
    );
  }
  const shelved = db.collection("stock", z.object({ shelf: Named.extend({ row: z.int() }).optional() }));
  await assert.rejects(shelved.update("tea", { set: { "shelf.row": 1 } }), { field: "shelf.name" });
  assert.deepEqual(await stock.get("tea"), last);
  await assert.rejects(stock.update("tea", { inc: { n: -1 } }, { idempotencyKey: "k" }), { applied: true });
});

live("a number is a number at any depth, and an open field keeps its digits", async (db) => {
  const long = new ExactNumber("8.3333333333333333333");
  const plain = db.collection("c");
  await plain.put("a", { n: long, list: [{ n: 2n ** 60n + 1n }], open: { n: long } });
  const before = fieldsOf(await plain.get("a"));
  const c = db.collection("c", z.object({ n: z.number(), list: z.array(z.object({ n: z.number() })), open: z.any() }));
  const read = await c.get("a");
  assert.deepEqual(fieldsOf(read), { n: Number(long), list: [{ n: 2 ** 60 }], open: { n: long } });
  assert.equal((await c.findOne({}, { fields: ["n"] })).n, Number(long));
  await c.put("a", read);
  assert.deepEqual(fieldsOf(await plain.get("a")), before);
});

live("typed puts build on the earlier steps of a transaction, also if its cascades are deferred", async (db) => {
  const plain = db.collection("c");
  const expected = [{ name: "3", old: 1 }, { name: "1", put: 1 }, { name: "1", old: 1, n: 1, m: 1 }, { name: "1" }];
  const keys = ["a", "b", "c", "d"];
  for (const cascades of ["immediate", "deferred"]) {
    await plain.putMany(keys.map((key) => [key, { name: "0", old: 1 }]));
    const run = async (tx) => {
      const [typed, untyped] = [tx.collection("c", Named), tx.collection(plain)];
      await Promise.all(["1", "2", "3"].map((name) => typed.put("a", { name })));
      await Promise.all([untyped.put("b", { put: 1 }), untyped.patch("c", { n: 1 }), untyped.delete("d")]);
      await typed.putMany(keys.slice(1).map((key) => [key, { name: "1" }]));
      await untyped.patch("c", { m: 1 });
      assert.deepEqual((await untyped.getMany(keys)).map(fieldsOf), expected);
    };
    await db.client.runTransaction(run, { cascades });
    assert.deepEqual((await plain.getMany(keys)).map(fieldsOf), expected);
  }
});

live("a key with a default is generated, and a transaction commits the document that it returned", async (db) => {
  const Row = z.object({ id: z.int().default(0), token: z.uuid().optional() });
  const rows = await withSchema(db, "rows", Row, {
    primaryKey: ["id"],
    generated: { id: "sequence:s", token: "uuid" },
  });
  await rows.putMany([{}, {}]);
  const { key, document } = await db.transaction((tx) => tx.collection(rows).insert({}, { returnDocument: true }));
  assert.deepEqual(fieldsOf(await rows.get(key)), fieldsOf(document));
  const all = await collect(rows.iterate({}, { sort: "-id" }));
  assert.deepEqual([all.length, all[0].id, keysOf(all)], [3, document.id, all.map(({ id }) => String(id))]);
});

live("an end user is the same in any order of attributes, and has idempotency keys of their own", async (db) => {
  await db.admin.createNamespace(db.namespace);
  await db.admin.createCollection("c", "document");
  await db.admin.setRole("member", { collections: { c: { allow: ["read", "insert"] } } });
  const as = (endUser) => db.actingAs("member", endUser);
  const handle = as({ user: "ann", a: 1, b: { c: 1, d: 2 } }).collection("c");
  await as({ b: { d: 2, c: 1 }, a: 1, user: "ann" }).transaction((tx) => tx.collection(handle).insert({}));
  for (const other of [db, as({ user: "ann", a: 2, b: { c: 1, d: 2 } })]) {
    await assert.rejects(
      other.transaction((tx) => tx.collection(handle).count()),
      /act for different users/,
    );
  }
  for (const user of ["ann", "bob", "bob"]) {
    await as({ user }).collection("c").insert({ user }, { idempotencyKey: "1" });
  }
  assert.equal(await handle.count(), 3);
});

live("an error of onWrite does not repeat a transaction, and close does not wait for its caller", async (db) => {
  const c = db.collection("c");
  let runs = 0;
  const run = async (tx) => {
    await tx.collection(c).getMany(["a", "b"]);
    await tx.collection(c).put("a", { n: ++runs });
    await assert.rejects(db.close(), /call it after the transaction/);
  };
  await assert.rejects(db.transaction(run, { onWrite: () => assert.fail("callback") }), /callback/);
  assert.deepEqual([runs, (await c.get("a")).n], [1, 1]);
  const started = [
    db.transaction(async (tx) => [await tx.collection(c).count(), await c.count()]),
    db.collection("copy").putMany(c.iterate()),
    db
      .collection("new")
      .createIndex("n")
      .then(({ state }) => state),
  ];
  const closed = db.close();
  for (const call of [
    () => c.get("a"),
    () => c.iterate().next(),
    () => db.admin.listJobs(),
    () => c.changes().next(),
  ]) {
    await assert.rejects(call, ClientClosedError);
  }
  await closed;
  assert.deepEqual(await Promise.all(started), [[1, 1], 1, "ready"]);
});
