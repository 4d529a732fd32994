// Use names as keys, in ids and in listings.

import assert from "node:assert/strict";
import { ThemisClient } from "themis-js";

const endpoint = process.env.THEMIS_ENDPOINT ?? "http://127.0.0.1:8080";
const db = new ThemisClient({ endpoints: [endpoint], namespace: "samples_names" });

const airports = { EWR: { city: "Newark" }, MUC: { city: "München" }, "LaGuardia & more": { city: "New York" } };
(await db.batchPut("document", "airports", airports)).raiseForErrors();
console.log("by its name:", await db.get("document", "airports", "MUC"));
console.log("by its id:", await db.getByUrn("airports/MUC"));

// The UUID in the URN is derived from the name.
const { urn, name, version } = await db.getEntity("document", "airports", "EWR");
console.log(`${name} is ${urn} in version ${version}`);
assert.deepEqual(await db.getByUrn(urn), airports.EWR);

for await (const entity of db.iterate("airports")) {
  console.log("listed:", entity.name, entity.doc);
}

// insert generates a UUID as the key.
const key = await db.insert("document", "notes", { text: "call back" });
console.log(`inserted as ${key}:`, await db.get("document", "notes", key));
await db.dropCollection("airports");
await db.dropCollection("notes");
await db.close();
