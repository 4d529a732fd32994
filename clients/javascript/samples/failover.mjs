// Keep writing through a leader failure: no write fails, is duplicated or is lost.
//
// Start it on a cluster (`./themis cluster up --nodes 3`) and kill a node while it runs (`./themis cluster kill 2`, and
// later `./themis cluster start 2`). It also runs on a single node.
//
//   THEMIS_ENDPOINT=http://127.0.0.1:8080,http://127.0.0.1:8081 SECONDS=20 node failover.mjs

import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { connect } from "themis-js";

const seconds = Number(process.env.SECONDS ?? "2");

// Counts the SDK's retries.
let retries = 0;
const retryCounter = {
  onRequestRetry() {
    retries++;
  },
};

const db = connect({ namespace: "samples", hooks: [retryCounter] });
const ledger = db.collection("ledger");

const acknowledged = new Map();
for (let second = 1; second <= seconds; second++) {
  retries = 0;
  let [writes, slowest] = [0, 0];
  const endsAt = performance.now() + 1000;
  while (performance.now() < endsAt) {
    const [uuid, document] = [crypto.randomUUID(), { number: acknowledged.size }];
    const started = performance.now();
    // Each write has an idempotency key, so a retry after a failover is applied only once.
    const { created, rev } = await ledger.put(uuid, document);
    slowest = Math.max(slowest, performance.now() - started);
    assert.equal(created, true, `${uuid} was written twice`);
    acknowledged.set(uuid, { _key: uuid, _rev: rev, ...document });
    assert.deepEqual(await ledger.get(uuid), acknowledged.get(uuid));
    writes++;
    await sleep(5);
  }
  const took = Math.round(slowest);
  console.log(`second ${second}: ${writes} writes acknowledged, the slowest took ${took} ms, ${retries} retries`);
}

const uuids = [...acknowledged.keys()];
const found = await ledger.getMany(uuids);
const missing = uuids.filter((_, index) => found[index] === null);
assert.deepEqual(found, [...acknowledged.values()], `missing: ${missing}`);
console.log(`${acknowledged.size} writes acknowledged, ${missing.length} missing`);
await ledger.deleteMany(uuids);
await db.close();
