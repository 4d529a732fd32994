// Compiled by types.test.mjs, and never run.

import { test } from "vitest";
import { z } from "zod";
import { connect, type DocumentCollection, type StoredDocument } from "../dist/esm/index.js";
import { fixtures, type Fixtures } from "../dist/esm/vitest.js";

const Order = z.object({
  at: z.codec(z.int(), z.date(), { decode: (ms) => new Date(ms), encode: (date) => date.getTime() }),
  tags: z.array(z.string()),
  lines: z.array(z.object({ sku: z.string(), n: z.int() })),
  note: z.string().optional(),
});
interface Category {
  _key: string;
  name: string;
  children: Category[];
}

const db = connect("./data");
const orders = db.collection("orders", Order);
const categories: DocumentCollection<Category> = db.collection<Category>("categories");
const at = new Date();

const { key, rev } = await orders.insert({ _key: "a", at, tags: [], lines: [] });
const order: StoredDocument<z.output<typeof Order>> = await orders.update(
  key,
  { inc: { "lines.0.n": 1 }, push: { tags: "a" } },
  { ifMatch: rev },
);
await orders.putMany([order, ["b", order]]);
await orders.patch(key, { note: null }, { ifMatch: order._rev });
await orders.find({ at: { $lt: at }, tags: "a", "lines.sku": /a/, "lines.0.n": 1, lines: { $elemMatch: { n: 1 } } });
await orders.createIndex(["at", "lines[*].sku", "LOWER(note)"]);
(await orders.find({}, { fields: ["at"], sort: "-at", timeout: 5 }))[0].at.getTime();
(await db.query("", {}, { type: Order }))[0].at.getTime();
(await db.transaction((tx) => tx.collection(orders).findOne({ tags: "a" }, { sort: "at" })))?.at.getTime();
await categories.insert({ name: "a", children: [] });
const category: Category = (await categories.find({ "children.children.name": "a" }))[0];
await db.collection("any").put("a", category);
await db.collection("any").updateWhere({ "a.b": { $gt: 1 } }, { set: { c: at } });
test.extend<Fixtures>(fixtures)("a", ({ db }) => db.nextValue("a"));

(await db.admin.status()).cluster satisfies string;
(await db.admin.getCollection("orders")).model satisfies string;
// @ts-expect-error: only the client has the prefix
await db.admin.adminStatus();

const Cart = z.object({
  at: Order.shape.at,
  open: z.boolean().default(true),
  lines: z.array(z.object({ n: z.int().default(1) })),
});
const carts = db.collection("carts", Cart);
const annotated: DocumentCollection<z.output<typeof Cart>> = carts;
await carts.putMany([{ at, lines: [{}] }, ...(await annotated.find())]);
await db.transaction((tx) => tx.collection(carts).insert({ at, lines: [] }));
// @ts-expect-error: no default
await carts.insert({ lines: [] });
// @ts-expect-error: the stored form of a codec
await carts.insert({ at: 1, lines: [] });

// @ts-expect-error: unknown field
await orders.insert({ ...order, typo: 1 });
// @ts-expect-error: unknown field
await orders.count({ $or: [{ "lines.typo": 1 }] });
// @ts-expect-error: unknown field
await orders.find({}, { sort: "-typo" });
// @ts-expect-error: unknown field
await orders.find({}, { fields: ["typo"] });
// @ts-expect-error: unknown field
await orders.update(key, { set: { "lines.0.typo": 1 } });
// @ts-expect-error: unknown field
await orders.createIndex("typo");
await orders.search("tea", { fields: { note: 2, "lines[*].sku": 1 }, facets: ["tags"], filter: { at } });
(await orders.search("tea", { sort: "-at", projection: ["at"] })).hits.map(({ document }) => document.at?.getTime());
(await orders.search("tea", { fields: ["note"] })).hits.map(({ document }) => document.at.getTime());
await db.collection("any").search("tea", { fields: { title: 3 }, facets: ["a.b"] });
// @ts-expect-error: unknown field
await orders.search("tea", { fields: { typo: 1 } });
// @ts-expect-error: unknown field
await orders.search("tea", { facets: ["typo"] });
// @ts-expect-error: not in a transaction
await db.transaction((tx) => tx.collection(orders).search("tea"));
// @ts-expect-error: unknown field
await orders.vectorSearch([1], { filter: { typo: 1 } });
// @ts-expect-error: unknown field
await db.transaction((tx) => tx.collection(orders).deleteWhere({ typo: 1 }));
const { document, writeId } = await orders.insert({ at, tags: [], lines: [] }, { returnDocument: true });
document.at.getTime();
// @ts-expect-error: not asked for
void (await orders.insert(order)).document;
const { state } = await db.undo(writeId ?? "", { timeout: 1000, onWrite: ({ undoable }) => undoable });
// @ts-expect-error: no state of an undo
void (state === "finished");
for await (const change of (await orders.rename("sales")).changes()) {
  void (change.type === "put" ? change.document.at.getTime() : (change.document satisfies null));
}
await db.admin.setSchema("orders", Order, { generated: { id: "sequence:orders", at: "now" } });
// @ts-expect-error: no generator
await db.admin.setSchema("orders", {}, { generated: { at: "time" } });
const { collections } = await db.admin.setRole("clerk", { collections: { orders: { allow: ["read"], hide: ["at"] } } });
await db.admin.setRole("copy", { collections });
// @ts-expect-error: no privilege
await db.admin.setRole("clerk", { collections: { orders: { allow: ["write"] } } });
await db.transaction((tx) => tx.nextValue("n"), { timeout: 1000, signal: AbortSignal.abort() });
// @ts-expect-error: the stored form of a codec
orders.changes({ filter: { at: { $gt: 1 } } });
// @ts-expect-error: the wrong element
await orders.update(key, { set: { tags: [1] } });
// @ts-expect-error: the wrong element
await orders.count({ tags: 1 });
// @ts-expect-error: an operator in a patch
await orders.patch(key, { $set: { note: "a" } });
// @ts-expect-error: one key
await orders.deleteMany(key);
// @ts-expect-error: no revision before the commit
await db.transaction(async (tx) => (await tx.collection(orders).insert(order)).rev);
