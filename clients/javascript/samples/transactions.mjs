// Place orders in transactions: an order and its stock change together, so nothing is sold twice.

import assert from "node:assert/strict";
import { connect } from "themis-js";

const db = connect({ namespace: "samples" });
const stock = db.collection("stock");
const orders = db.collection("orders");
const item = `lamp-${crypto.randomUUID().slice(0, 8)}`;
await stock.put(item, { left: 3 });

// No two orders can have the same number: a duplicate would reject with UniqueViolationError.
await orders.createIndex(["item", "number"], { unique: true, sparse: true });

// It runs again after a conflict, so it has no effects outside the transaction.
async function order(tx) {
  const { left } = await tx.collection(stock).get(item);
  if (left === 0) return null;
  await tx.collection(stock).patch(item, { left: left - 1 });
  return tx.collection(orders).insert({ item, number: left });
}

const outcomes = await Promise.all(Array.from({ length: 5 }, () => db.transaction(order)));
const placed = outcomes.filter((outcome) => outcome !== null);
console.log(`5 customers, ${placed.length} orders, stock`, await stock.get(item));
assert.equal(placed.length, 3);

await db.transaction(async (tx) => {
  await tx.collection(stock).delete(item);
  await tx.collection(orders).deleteWhere({ item });
});
await db.close();
