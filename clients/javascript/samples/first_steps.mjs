// Write, read, update and delete one document; then write several and iterate over them.

import { ThemisClient } from "themis-js";

const client = new ThemisClient(process.env.THEMIS_ENDPOINT ?? "http://127.0.0.1:8080", { namespace: "samples" });
const people = client.collection("people");

const written = await people.put("alice", { name: "Alice", age: 30 });
console.log(`written: ${written.urn} in version ${written.version}`);

console.log("read:", await people.get("alice"));

await people.patch("alice", { age: 31, city: "Rome" });
console.log("changed:", await people.get("alice"));

await people.delete("alice");
console.log("deleted:", await people.get("alice"));

console.log(await people.putMany([{ _key: "bob", name: "Bob" }, { name: "Carol" }]));
for await (const { _key, name } of people) {
  console.log(_key, name);
}
await client.close();
