// Read from the nearest replica with read-your-writes, and pass the session to another client.

import assert from "node:assert/strict";
import { connect, LagExceededError } from "themis-js";

const order = crypto.randomUUID();

// Reads default to a replica near dc1. Writes always go to the leader.
const near = { namespace: "samples", consistency: "eventual", datacenter: "dc1" };
const shop = connect(near);
await shop.collection("orders").put(order, { state: "paid" });

// The session guarantees that the replica has this client's write.
assert.equal((await shop.collection("orders").get(order)).state, "paid");

// The session token is a short string that fits into a cookie or a message.
const invoices = connect(near);
invoices.mergeSession(shop.sessionToken);
assert.equal((await invoices.collection("orders").get(order)).state, "paid");

// Bounded staleness: if the replica is too far behind, the leader serves the read.
try {
  console.log(await shop.collection("orders").get(order, { consistency: "bounded", maxLagMs: 200 }));
} catch (error) {
  if (!(error instanceof LagExceededError)) {
    throw error;
  }
  console.log(`no replica is fresh enough; the best is ${error.lagMs} ms behind`);
}

await shop.collection("orders").delete(order);
await Promise.all([shop.close(), invoices.close()]);
