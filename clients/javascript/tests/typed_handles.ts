// Compiled by types.test.mjs, never run. Each `@ts-expect-error` line must fail to type-check.

import { z } from "zod";
import type { DocumentCollection, ThemisClient } from "../dist/esm/index.js";

interface User {
  name: string;
  age: number;
  role: "admin" | "member";
  phone: string | null;
  bio?: string;
  created: Date;
  tags: string[];
  address?: { city: string; zip: number };
  orders: { total: number }[];
  scores: Record<string, number>;
  extra: unknown;
  manager?: User;
}

declare const db: ThemisClient;
const users = db.collection<User>("users");
const inTransaction = db.transaction().collection<User>("users");

const page = await users.find({ age: { $gte: 18 }, created: { $lt: new Date() } }, { sort: "-created", limit: 20 });
page satisfies (User & { _key: string })[];
await users.find(
  { $or: [{ "address.city": "Bonn" }, { bio: null }], _key: { $in: ["a"] } },
  { after: page.nextCursor },
);
await users.count({
  tags: { $has: "a" },
  orders: { $elemMatch: { total: { $gt: 1 } } },
  "manager.manager.age": 1,
  "extra.a.b": 1,
});
await users.count({}, { consistency: "eventual" });
(await users.update("ida", {
  set: { phone: null },
  inc: { age: 1, "scores.go": 1 },
  push: { tags: "new" },
})) satisfies User;
await inTransaction.update(41, { addToSet: { tags: { $each: ["a"] } }, unset: ["bio"], ifMatch: page[0]._rev });
await users.patch("ida", { bio: null, address: { zip: 1 }, scores: { go: null }, name: undefined });
const [partial] = await users.find({}, { fields: ["name", "address.city"] });
partial satisfies { _key: string; name: string; address?: { city: string } };
const { name } = (await users.get("ida"))!;
name satisfies string;

const untyped = db.collection("things");
await untyped.find(
  { a: 1, "b.c": { $size: 1 }, $or: [{ d: [1] }], _key: { $gt: "a" } },
  { sort: ["-a", "b.c"], fields: ["a"] },
);
await untyped.update("a", { set: { a: null, "x.y": 1 }, inc: { "b.c": 1 }, push: { d: {} } });
await untyped.patch("a", { a: { b: null } });
await db
  .transaction()
  .collection("things")
  .patch("a", page[0] as User);
await untyped.putMany({ a: page[0] as User });

const parsed = db.collection("users", { type: z.object({ _key: z.string(), joined: z.coerce.date() }) });
await parsed.insert({ joined: new Date() });
(await parsed.findOne({ joined: { $gt: new Date() } }))?.joined satisfies Date | undefined;

interface Order {
  note: string;
  tags: string[];
  lines: { n: number }[];
  parent?: Order;
}
declare const orders: DocumentCollection<Order>;

await orders.find({ tags: "new", "lines.n": { $gt: 1 }, $nor: [{ note: /x/ }, { tags: { $in: [/y/], $size: 1 } }] });
await orders.findOne({}, { sort: { note: -1 }, skip: 1, fields: { "lines.n": 0, tags: { $slice: [1, 2] } } });
await orders.update("a", { pull: { lines: { n: { $lt: 1 } }, tags: /x/ } }, { arrayMatching: "whole" });
await orders.update("a", { push: { lines: { $each: [{ n: 1 }], $sort: { n: 1 }, $slice: -3 } } });
// @ts-expect-error: wrong element type
await orders.find({ tags: 1 });
// @ts-expect-error: unknown field of an element
await orders.find({ "lines.m": 1 });
// @ts-expect-error: no such array matching
await orders.count({ tags: "new" }, { arrayMatching: "checked" });

// @ts-expect-error: not selected
partial.age;
// @ts-expect-error: the result type is not inferred from the variable
export const wrong: { total: number } | null = await users.get("ida");
// @ts-expect-error: unknown field
await users.find({ agee: 1 });
// @ts-expect-error: wrong value type
await users.find({ age: "18" });
// @ts-expect-error: wrong operand type
await users.find({ age: { $gte: "18" } });
// @ts-expect-error: unknown operator
await users.find({ age: { $gte: 1, $near: 1 } });
// @ts-expect-error: string operator on a number
await users.find({ age: { $startsWith: "1" } });
// @ts-expect-error: unknown nested field
await users.find({ $or: [{ "address.town": "Bonn" }] });
// @ts-expect-error: not in the union
await users.find({ role: "root" });
// @ts-expect-error: wrong type in an element
await users.find({ orders: { $elemMatch: { total: "1" } } });
// @ts-expect-error: unknown sort field
await users.find({}, { sort: "-agee" });
// @ts-expect-error: unknown selected field
await users.find({}, { fields: ["agee"] });
// @ts-expect-error: unknown field
await users.count({ agee: 1 });
// @ts-expect-error: wrong value type
await users.deleteWhere({ age: true });
// @ts-expect-error: unknown field
await users.update("ida", { set: { nome: "x" } });
// @ts-expect-error: not nullable
await users.update("ida", { set: { name: null } });
// @ts-expect-error: wrong nested type
await users.update("ida", { set: { "address.zip": "1" } });
// @ts-expect-error: not a number
await users.update("ida", { inc: { name: 1 } });
// @ts-expect-error: wrong amount type
await users.update("ida", { inc: { age: "1" } });
// @ts-expect-error: wrong element type
await users.update("ida", { push: { tags: 1 } });
// @ts-expect-error: not an array
await users.update("ida", { push: { name: "x" } });
// @ts-expect-error: wrong value type
await users.patch("ida", { age: "1" });
// @ts-expect-error: unknown nested field
await users.patch("ida", { address: { town: "Bonn" } });
// @ts-expect-error: would remove a required field
await users.patch("ida", { name: null });
// @ts-expect-error: not a user
await users.putMany({ ida: { name: 1 } });
// @ts-expect-error: wrong value type
await inTransaction.patch("ida", { age: "1" });
// @ts-expect-error: unknown field
await inTransaction.findOne({ agee: 1 });
// @ts-expect-error: not a number
await inTransaction.update("ida", { inc: { name: 1 } });

export async function settersAcceptWhatGettersReturn(db: ThemisClient): Promise<void> {
  const { schema, primary_key: primaryKey, checks, generated, foreign_keys: foreignKeys } = await db.getSchema("a");
  await db.setSchema("a", schema, { primaryKey, checks, generated, foreignKeys });
  await db.setPlacement("a", (await db.getPlacement("b")).placement);
  await db.setQuota("a", { storedBytes: (await db.getQuota("b")).limits.stored_bytes });
  await db.createGraph("a", (await db.getGraph("b")).edge_definitions);
}
