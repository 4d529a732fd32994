// Place orders in transactions: an order and its stock change together, so nothing is sold twice.

import assert from "node:assert/strict";
import { ThemisClient } from "themis-js";

const endpoint = process.env.THEMIS_ENDPOINT ?? "http://127.0.0.1:8080";
const client = new ThemisClient({ endpoints: [endpoint], namespace: "samples" });
const item = `lamp-${crypto.randomUUID().slice(0, 8)}`;
await client.put("document", "stock", item, { left: 3 });

// No two orders can have the same number: a duplicate would reject with UniqueViolationError.
await client.createCollection("orders", "document", { existOk: true });
await client.createIndex("orders", ["item", "number"], { unique: true, sparse: true });

// It runs again after a conflict, so it has no effects outside the transaction.
async function order(tx) {
  const { left } = await tx.get("document", "stock", item);
  if (left === 0) return null;
  await tx.patch("document", "stock", item, { left: left - 1 });
  return tx.insert("document", "orders", { item, number: left });
}

const outcomes = await Promise.all(Array.from({ length: 5 }, () => client.runTransaction(order)));
const orders = outcomes.filter((key) => key !== null);
console.log(`5 customers, ${orders.length} orders, stock`, await client.get("document", "stock", item));
assert.equal(orders.length, 3);

// One attempt: a conflict would make `commit` reject with TransactionConflictError.
const tx = client.transaction();
await tx.collection("stock").delete(item);
for (const key of orders) await tx.collection("orders").delete(key);
await tx.commit();
await client.close();
