// Write, read, update and delete one document; then write several and iterate over them.

import { connect } from "themis-js";

// Without a URL, it connects to THEMIS_URL or to the local node.
const db = connect({ namespace: "samples" });
const people = db.collection("people");

const written = await people.put("alice", { name: "Alice", age: 30 });
console.log(`written: ${written.key} in revision ${written.rev}`);

console.log("read:", await people.get("alice"));

await people.patch("alice", { age: 31, city: "Rome" });
console.log("changed:", await people.get("alice"));

await people.delete("alice");
console.log("deleted:", await people.get("alice"));

console.log(await people.putMany([{ _key: "bob", name: "Bob" }, { name: "Carol" }]));
for await (const { _key, name } of people.iterate()) {
  console.log(_key, name);
}
await db.close();
