// Read every revision of two collections from one feed, a whole transaction at a time.

import assert from "node:assert/strict";
import { ThemisClient } from "themis-js";

const endpoint = process.env.THEMIS_ENDPOINT ?? "http://127.0.0.1:8080";
const client = new ThemisClient({ endpoints: [endpoint], namespace: "samples" });
const names = ["orders", "payments"].map((name) => `${name}_${crypto.randomUUID().slice(0, 8)}`);
const [orders, payments] = names;
for (const name of names) await client.createCollection(name, "document", { changeImages: true });
const saved = (await client.changes(names, { follow: false }).open()).position;

await client.collection(orders).put("o1", { state: "open" });
await client.runTransaction(async (tx) => {
  await tx.collection(payments).put("p1", { order: "o1" });
  await tx.collection(orders).patch("o1", { state: "paid" });
});
await client.collection(orders).patch("o1", { state: "packed" });

let commits = 0;
for await (const change of client.changes(names, { since: saved, follow: false })) {
  console.log(change.key, change.before, "->", change.document);
  if (change.endsTransaction) {
    console.log("commit", change.transaction);
    commits++;
  }
}
assert.equal(commits, 3);
for (const name of names) await client.dropCollection(name);
await client.close();
