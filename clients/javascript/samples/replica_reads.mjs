// Read from the nearest replica with read-your-writes, and pass the session to another client.

import assert from "node:assert/strict";
import { LagExceededError, ThemisClient } from "themis-js";

const endpoints = (process.env.THEMIS_ENDPOINT ?? "http://127.0.0.1:8080").split(",");
const order = crypto.randomUUID();

// Reads default to a replica near dc1. Writes always go to the leader.
const near = { endpoints, namespace: "samples", consistency: "eventual", datacenter: "dc1" };
const shop = new ThemisClient(near);
await shop.put("document", "orders", order, { state: "paid" });

// The session guarantees that the replica has this client's write.
const found = await shop.getEntity("document", "orders", order);
console.log(found.doc, `from ${found.node}, a ${found.role}, its lag in ms: ${found.lagMs ?? "unknown"}`);
assert.deepEqual(found.doc, { state: "paid" });

// The session token is a short string that fits into a cookie or a message.
const invoices = new ThemisClient(near);
invoices.mergeSession(shop.sessionToken);
assert.deepEqual(await invoices.get("document", "orders", order), { state: "paid" });

// Bounded staleness: if the replica is too far behind, the leader serves the read.
try {
  console.log(await shop.get("document", "orders", order, { consistency: "bounded", maxLagMs: 200 }));
} catch (error) {
  if (!(error instanceof LagExceededError)) {
    throw error;
  }
  console.log(`no replica is fresh enough; the best is ${error.lagMs} ms behind`);
}

await shop.delete("document", "orders", order);
await Promise.all([shop.close(), invoices.close()]);
