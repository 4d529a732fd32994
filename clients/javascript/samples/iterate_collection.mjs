// Iterate over a collection of any size, and read it in pages that another request can continue.

import assert from "node:assert/strict";
import { connect } from "themis-js";

const db = connect({ namespace: "samples" });
const numbers = db.collection(`numbers_${crypto.randomUUID().slice(0, 8)}`);
await numbers.putMany(Array.from({ length: 250 }, (_, n) => ({ n })));

let sum = 0;
for await (const { n } of numbers.iterate({ n: { $lt: 100 } })) {
  sum += n;
}
assert.equal(sum, 4950);

// With the index, a page reads only its own documents.
await numbers.createIndex("n");
let after = null;
do {
  const page = await numbers.find({}, { sort: "n", limit: 100, after });
  console.log(`from ${page[0].n} to ${page.at(-1).n}`);
  after = page.nextCursor;
} while (after !== null);

await db.admin.dropCollection(numbers.name);
await db.close();
