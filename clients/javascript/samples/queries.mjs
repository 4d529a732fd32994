// Run AQL queries: all rows at once, as a stream, and page by page.

import assert from "node:assert/strict";
import { QueryError, ThemisClient } from "themis-js";

const endpoint = process.env.THEMIS_ENDPOINT ?? "http://127.0.0.1:8080";
const db = new ThemisClient({ endpoints: [endpoint], namespace: "samples_queries" });

const users = Object.fromEntries(Array.from({ length: 3000 }, (_, n) => [`user-${n}`, { age: n % 90 }]));
(await db.batchPut("document", "users", users)).raiseForErrors();

// Pass values and collection names as bind parameters.
const { results, stats } = await db.query(
  "FOR u IN @@where FILTER u.age >= @age COLLECT age = u.age WITH COUNT INTO n SORT age LIMIT 3 RETURN {age, n}",
  { "@where": "users", age: 18 },
);
console.log(results, `after ${stats.documents_scanned} documents in ${stats.execution_time_s} s`);

let seen = 0;
for await (const user of db.stream("FOR u IN users SORT u.age RETURN u", {}, { batchSize: 500 })) {
  if (user.age > 9) {
    break; // ends the query
  }
  seen++;
}
console.log(`${seen} users are younger than 10`);

const options = { batchSize: 1000 };
let page = await db.query("FOR u IN users RETURN u._key", {}, options);
let rows = page.results.length;
while (page.cursor !== undefined) {
  page = await db.query("FOR u IN users RETURN u._key", {}, { ...options, cursor: page.cursor });
  rows += page.results.length;
}
assert.equal(rows, 3000);

// A consistent snapshot of all shards, despite concurrent writes.
const ages = await db.query("RETURN SUM(FOR u IN users RETURN u.age)", {}, { consistency: "snapshot" });
console.log("years in all:", ages.results[0]);

console.log((await db.explain("FOR u IN users FILTER u.age == 42 RETURN u")).text);

await db.query("FOR u IN users FILTER u.age > 80 REMOVE u IN users");
console.log("left:", (await db.query("RETURN LENGTH(users)")).results[0]);

try {
  await db.query("FOR u IN users\n  FILTER u.age = 42\n  RETURN u");
} catch (error) {
  assert.ok(error instanceof QueryError);
  console.log(error.message);
}
await db.dropCollection("users");
await db.close();
