// Read every revision of two collections from one feed, a whole transaction at a time.

import assert from "node:assert/strict";
import { connect } from "themis-js";

const db = connect({ namespace: "samples" });
const names = ["orders", "payments"].map((name) => `${name}_${crypto.randomUUID().slice(0, 8)}`);
const [orders, payments] = names;
for (const name of names) await db.admin.createCollection(name, "document", { changeImages: true });
const saved = (await db.changes(names, { follow: false }).open()).position;

await db.collection(orders).put("o1", { state: "open" });
await db.transaction(async (tx) => {
  await tx.collection(payments).put("p1", { order: "o1" });
  await tx.collection(orders).patch("o1", { state: "paid" });
});
await db.collection(orders).patch("o1", { state: "packed" });

let commits = 0;
for await (const change of db.changes(names, { since: saved, follow: false })) {
  console.log(change.key, change.before, "->", change.document);
  if (change.endsTransaction) {
    console.log("commit", change.transaction);
    commits++;
  }
}
assert.equal(commits, 3);
for (const name of names) await db.admin.dropCollection(name);
await db.close();
