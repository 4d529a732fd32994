// Revalidate a cached copy: an unchanged document is not transferred again.

import { connect, NOT_MODIFIED } from "themis-js";

const db = connect({ namespace: "samples" });
const pages = db.collection("pages");
const page = crypto.randomUUID();

await pages.put(page, { title: "Home" });
const copy = await pages.get(page);
// Conditional reads are a call of the client underneath.
const revalidate = () => db.client.collection("pages").getEntity(page, { ifNoneMatch: copy._rev });

console.log("unchanged:", (await revalidate()) === NOT_MODIFIED);

await pages.patch(page, { title: "Start" });
console.log("changed:", await revalidate());
await pages.delete(page);
await db.close();
