// Run AQL queries: all rows at once, or as a stream.

import assert from "node:assert/strict";
import { connect, QueryError } from "themis-js";

const db = connect({ namespace: "samples_queries" });

const users = Object.fromEntries(Array.from({ length: 3000 }, (_, n) => [`user-${n}`, { age: n % 90 }]));
await db.collection("users").putMany(users);

// Pass values and collection names as bind parameters.
const rows = await db.query(
  "FOR u IN @@where FILTER u.age >= @age COLLECT age = u.age WITH COUNT INTO n SORT age LIMIT 3 RETURN {age, n}",
  { "@where": "users", age: 18 },
);
console.log(rows, `after ${rows.stats.documents_scanned} documents in ${rows.stats.execution_time_s} s`);

let seen = 0;
for await (const user of db.stream("FOR u IN users SORT u.age RETURN u", {}, { batchSize: 500 })) {
  if (user.age > 9) {
    break; // ends the query
  }
  seen++;
}
console.log(`${seen} users are younger than 10`);

// A consistent snapshot of all shards, despite concurrent writes.
const ages = await db.query("RETURN SUM(FOR u IN users RETURN u.age)", {}, { consistency: "snapshot" });
console.log("years in all:", ages[0]);

console.log((await db.explain("FOR u IN users FILTER u.age == 42 RETURN u")).text);

await db.query("FOR u IN users FILTER u.age > 80 REMOVE u IN users");
console.log("left:", (await db.query("RETURN LENGTH(users)"))[0]);

try {
  await db.query("FOR u IN users\n  FILTER u.age = 42\n  RETURN u");
} catch (error) {
  assert.ok(error instanceof QueryError);
  console.log(error.message);
}
await db.admin.dropCollection("users");
await db.close();
