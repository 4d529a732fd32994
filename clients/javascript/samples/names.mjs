// Use names as keys, in ids and in listings.

import assert from "node:assert/strict";
import { connect } from "themis-js";

const db = connect({ namespace: "samples_names" });
const airports = db.collection("airports");

await airports.putMany({ EWR: { city: "Newark" }, MUC: { city: "München" }, "LaGuardia & more": { city: "New York" } });
console.log("by its name:", await airports.get("MUC"));
assert.deepEqual(await airports.get("airports/MUC"), await airports.get("MUC"));

for await (const { _key, city } of airports.iterate()) {
  console.log("listed:", _key, city);
}

// insert generates a UUID as the key.
const { key } = await db.collection("notes").insert({ text: "call back" });
console.log(`inserted as ${key}:`, await db.collection("notes").get(key));
await db.admin.dropCollection("airports");
await db.admin.dropCollection("notes");
await db.close();
