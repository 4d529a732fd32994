// The value encoding, with and without a schema, against the specification's vectors and a real server.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { Decimal } from "decimal.js";
import { Temporal } from "temporal-polyfill";
import { z } from "zod";
import * as mini from "zod/mini";
import { EncodingError, ExactNumber } from "../dist/esm/index.js";
import { collect, keysOf, liveTests, storedJson } from "./databases.mjs";

const live = liveTests();
const VECTORS = JSON.parse(readFileSync(new URL("../../../spec/values/vectors.json", import.meta.url), "utf8"));
const temporal = (Class) => [z.instanceof(Class), (text) => Class.from(text)];
const duration = (ns) =>
  Temporal.Duration.from({ seconds: Number(BigInt(ns) / 10n ** 9n), nanoseconds: Number(BigInt(ns) % 10n ** 9n) });

// JavaScript has no class for a UUID, nor for a time with an offset.
for (const [type, [field, valueOf, refusedOf = valueOf]] of Object.entries({
  instant: temporal(Temporal.Instant),
  local_datetime: temporal(Temporal.PlainDateTime),
  local_time: [...temporal(Temporal.PlainTime), (text) => ({ toJSON: () => text })],
  date: temporal(Temporal.PlainDate),
  duration: [z.instanceof(Temporal.Duration), duration],
  decimal: [z.instanceof(Decimal), (text) => new Decimal(text)],
  integer: [z.bigint(), BigInt],
  bytes: [z.instanceof(Uint8Array), (hex) => Uint8Array.from(Buffer.from(hex, "hex"))],
})) {
  live(`the vectors of ${type}`, async (db) => {
    const { values, older, refused } = VECTORS[type];
    const [plain, typed] = [db.collection("c"), db.collection("c", z.object({ v: field }))];
    for (const [at, { value, json }] of values.entries()) {
      const v = valueOf(value);
      // decimal.js drops trailing zeros.
      await plain.put(at, { v: type === "decimal" ? new ExactNumber(value) : v });
      assert.equal(await storedJson(db, "c", at), `{"v":${json}}`);
      await plain.put(at, await plain.get(at));
      await typed.put(at, await typed.get(at));
      assert.equal(String((await typed.get(at)).v), String(v));
      assert.deepEqual(keysOf(await typed.find({ v })), [String(at)]);
      assert.deepEqual(await db.query("FOR d IN c FILTER d.v == @v RETURN d._key", { v }), [String(at)]);
      const below = typed.count({ v: { $lt: v } });
      await (type === "bytes" ? assert.rejects(below, /no order/) : below.then((count) => assert.equal(count, at)));
    }
    for (const { value, json } of older) {
      await plain.put("old", { v: JSON.parse(json) });
      assert.equal(String((await typed.get("old")).v), String(valueOf(value)));
    }
    for (const value of refused) {
      await assert.rejects(plain.put("bad", { v: refusedOf(value) }), EncodingError);
    }
  });
}

live("Dates and durations without a stored form are refused", async (db) => {
  for (const v of [new Date(NaN), new Date("+010000-01-01"), new Date("0000-06-01"), Temporal.Duration.from("P1M")]) {
    await assert.rejects(db.collection("c").put("a", { v }), EncodingError);
  }
});

const isoDate = z.codec(z.iso.datetime(), z.date(), {
  decode: (text) => new Date(text),
  encode: (date) => date.toISOString(),
});
const epoch = z.codec(z.int(), z.date(), { decode: (ms) => new Date(ms), encode: (date) => date.getTime() });
const money = z.codec(z.number(), z.instanceof(Decimal), {
  decode: (n) => new Decimal(n),
  encode: (d) => d.toNumber(),
});
const cents = z.codec(z.int(), z.number().positive(), { decode: (n) => n / 100, encode: (n) => Math.round(n * 100) });

live("rewriting a document keeps the digits that its type cannot hold", async (db) => {
  const [at, sum] = ["2026-03-01T12:00:00.123456789Z", new ExactNumber("12345678901234567890.12")];
  await db.collection("c").put("a", { at, id: 2n ** 63n + 1n, sums: [sum, 0.1 + 0.2] });
  const before = await storedJson(db, "c", "a");
  const coerced = z.object({ at: z.coerce.date(), id: z.bigint(), sums: z.array(z.number()) });
  for (const type of [
    undefined,
    z.strictObject({ at: z.date(), id: z.number(), sums: z.array(z.number()).readonly() }).readonly(),
    z.looseObject({ _key: z.string(), _rev: z.string(), at: isoDate, sums: z.array(money) }),
    mini.looseObject({ at: mini.date(), sums: mini.set(mini.number()) }),
    coerced,
    { "~standard": coerced["~standard"] },
  ]) {
    const c = db.collection("c", type);
    await c.put("a", { ...(await c.findOne({ at: (await c.get("a")).at })) });
    await db.transaction(async (tx) => tx.collection(c).putMany(await tx.collection(c).getMany(["a"])));
    const members = (json) => json.slice(1, -1).split(",").sort();
    assert.deepEqual(members(await storedJson(db, "c", "a")), members(before));
  }
  const dated = db.collection("c", coerced);
  const changed = await dated.get("a");
  changed.at.setTime(0);
  await dated.put("a", changed);
  assert.equal(await dated.count({ at: new Date(0) }), 1);
});

live("rewriting a document keeps the fields that its schema does not declare", async (db) => {
  const line = { price: 150, extra: { id: 2n ** 60n } };
  const stored = { n: 0, extra: [null], embedding: [1], one: line, list: [line], named: { a: line } };
  const Line = z.object({ price: cents });
  const Bare = z.object({ price: z.int() });
  const Base = z.object({ n: z.int() });
  const plain = db.collection("c");
  for (const type of [
    Base.extend({ one: Line.readonly(), list: z.array(Line), named: z.record(z.string(), Line) }),
    Base.extend({ one: z.union([Base, Line]), list: z.set(Line), named: z.map(z.string(), Line) }),
    Base.extend({ one: z.union([z.object({}), Line]) }).and(z.object({ list: z.tuple([z.lazy(() => Line)]) })),
    z.union([Line, Base.extend({ _key: z.string().optional(), one: Line })]),
    { "~standard": Base.extend({ one: Bare, list: z.array(Bare) })["~standard"] },
  ]) {
    await plain.put("a", stored);
    const c = db.collection("c", type);
    await c.put("a", { ...structuredClone(await c.get("a")), n: 1 });
    await c.putMany((await c.vectorSearch([1], { filter: {} })).map(({ doc }) => doc));
    const { rev } = await c.put("a", await c.findOne());
    assert.deepEqual(await plain.get("a"), { ...stored, n: 1, _key: "a", _rev: rev });
  }
  await assert.rejects(db.collection("c", Base.strict()).put("a", await plain.get("a")), /extra/);
});

const Order = z.object({
  at: epoch,
  state: z.enum(["open", "paid"]).default("open"),
  seen: z.array(epoch).default([]),
  lines: z.array(z.object({ price: cents, note: z.string().optional() })),
  due: z.record(z.string(), z.union([z.literal("never"), epoch]).nullable()),
  pay: z.discriminatedUnion("by", [
    z.object({ by: z.literal("card"), until: epoch }),
    z.object({ by: z.literal("cash"), tip: cents }),
  ]),
  embedding: z.array(z.number()),
});
const [one, two] = [new Date(1), new Date(2)];
const order = {
  at: one,
  lines: [{ price: 1.5 }],
  due: { a: one, b: "never" },
  pay: { by: "card", until: two },
  embedding: [1],
};

live("one codec serves writes, filters, updates and patches", async (db) => {
  const orders = db.collection("orders", Order);
  await orders.put("a", order);
  await orders.update("a", { push: { seen: { $each: [one, two] }, lines: { price: 9 } }, max: { at: two } });
  for (const filter of [
    { at: two, state: "open", seen: one },
    { at: { $in: [null, two], $not: { $lt: two } }, seen: [one, two] },
    { seen: { $has: one, $all: [two], $size: 2, $elemMatch: { $gt: one } } },
    { $or: [{ "lines.price": 9 }], "lines.0.price": { $gt: 0, $lte: 1.5 } },
    { lines: { $elemMatch: { price: 1.5 } }, "due.a": one, "due.b": /^n/, "pay.until": two, _key: "a" },
  ]) {
    const found = [
      await orders.findOne(filter, { fields: ["at", "pay.until"] }),
      (await orders.vectorSearch([1], { filter }))[0].doc,
      (await collect(orders.changes({ since: "start", follow: false, filter })))[0].document,
    ];
    assert.deepEqual(
      found.map(({ at, pay }) => [at, pay.until]),
      Array(3).fill([two, two]),
    );
  }
  await orders.update("a", { pull: { seen: one, lines: { price: { $gt: 2 } } }, unset: ["due.b"] });
  await orders.updateWhere({ at: two }, { inc: { "lines.0.price": -0.25 } });
  await orders.patch("a", { due: { a: null, c: two }, pay: { by: "cash", tip: 1, until: null } });
  assert.deepEqual(JSON.parse(await storedJson(db, "orders", "a")), {
    at: 2,
    state: "open",
    seen: [2],
    lines: [{ price: 125 }],
    due: { c: 2 },
    pay: { by: "cash", tip: 100 },
    embedding: [1],
  });
  assert.deepEqual(await db.query("FOR o IN orders RETURN o", {}, { type: Order }), [await orders.get("a")]);
  assert.deepEqual(await collect(db.stream("FOR o IN orders RETURN o.at", {}, { type: epoch })), [two]);
});

live("unknown fields and invalid values are refused", async (db) => {
  const orders = db.collection("orders", Order);
  for (const call of [
    () => orders.insert({ ...order, typo: 1 }),
    () => orders.deleteWhere({ $nor: [{ "lines.typo": 1 }] }),
    () => orders.find({ lines: { $elemMatch: { typo: 1 } } }),
    () => orders.find({}, { sort: "-typo" }),
    () => orders.findOne({}, { fields: { "at.typo": 0 } }),
    () => orders.update("a", { unset: ["typo"] }),
    () => orders.patch("a", { pay: { typo: null } }),
    () => orders.createIndex("lines[*].typo"),
  ]) {
    await assert.rejects(call, { name: "ConfigurationError", message: /typo/ });
  }
  for (const call of [
    () => orders.insert({ ...order, at: undefined }),
    () => orders.deleteWhere({ at: { $ne: "yesterday" } }),
    () => orders.deleteWhere({ at: undefined, state: "open" }),
    () => orders.update("a", { set: { "lines.0.price": -1 } }),
    () => orders.update("a", { unset: ["at"] }),
    () => orders.patch("a", { at: null }),
  ]) {
    await assert.rejects(call, EncodingError);
  }
});

live("conversions that would change or misorder a value are refused", async (db) => {
  const c = db.collection(
    "c",
    z
      .object({
        trimmed: z.string().trim(),
        halved: z.number().transform((n) => n / 2),
        lower: z.string().transform((text) => text.toLowerCase()),
        text: z.codec(z.string(), z.bigint(), { decode: BigInt, encode: String }),
      })
      .partial(),
  );
  await c.put("a", { lower: "a", text: 10n, trimmed: " a " });
  assert.equal((await db.collection("c").get("a")).trimmed, "a");
  const halving = { "~standard": { validate: ({ n }) => ({ value: { n: n / 2 } }) } };
  await assert.rejects(db.collection("c", halving).put("a", { n: 1 }), /change a field/);
  await assert.rejects(c.put("a", { halved: 1 }), /z\.codec/);
  await assert.rejects(c.deleteWhere({ text: { $lt: 9n } }), /as text/);
  assert.equal(await c.count({ text: 10n }), 1);
});

live("a range that meets the strings of older clients fails, and names the remedy", async (db) => {
  const c = db.collection("c");
  await c.putMany({ old: { took: "P2D" }, new: { took: duration(1e9) } });
  await assert.rejects(c.deleteWhere({ took: { $not: { $gte: duration(60e9) } } }), { errorNum: 1561 });
  await assert.rejects(c.deleteWhere({ took: { $lt: duration(60e9) } }), /themis convert/);
  assert.deepEqual(keysOf(await c.find({}, { sort: "_key" })), ["new", "old"]);
});
