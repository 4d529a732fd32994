// Keep a copy of a collection from its change feed, stop, and resume from a saved position.

import assert from "node:assert/strict";
import { connect } from "themis-js";

const db = connect({ namespace: "samples" });
const accounts = db.collection(`accounts_${crypto.randomUUID().slice(0, 8)}`);
await accounts.put("alice", { balance: 100 });
await accounts.put("bob", { balance: 50 });

const copy = new Map();
function apply({ type, key, document }) {
  console.log(type, key, document);
  if (document === null) {
    copy.delete(key);
  } else {
    copy.set(key, document.balance);
  }
}

const feed = accounts.changes({ since: "start", follow: false });
for await (const change of feed) {
  apply(change);
}
const saved = feed.position;

await accounts.patch("alice", { balance: 150 });
await accounts.delete("bob");

// Without `follow: false` the feed waits for further changes.
let seen = 0;
for await (const change of accounts.changes({ since: saved })) {
  apply(change);
  if (++seen === 2) {
    break;
  }
}
assert.deepEqual([...copy], [["alice", 150]]);
await db.admin.dropCollection(accounts.name);
await db.close();
