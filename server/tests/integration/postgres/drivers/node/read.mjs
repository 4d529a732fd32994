// Reads through node-postgres, and prints what it gets as JSON. The argument is the URL of the port.
import { text } from "node:stream/consumers";
import pg from "pg";
import copyStreams from "pg-copy-streams";
import Cursor from "pg-cursor";

const pool = new pg.Pool({
  connectionString: process.argv[2],
  application_name: "report",
  statement_timeout: 60_000,
  lock_timeout: 5000,
  idle_in_transaction_session_timeout: 60_000,
});
const client = await pool.connect();
const found = {};

found.row = (await client.query("SELECT n, total, placed::text, paid FROM orders WHERE placed = $1", ["2024-01-04"])).rows;
found.array = (await client.query("SELECT n::int FROM orders WHERE n = ANY($1) ORDER BY n", [[1, 3, 9]])).rows;
found.prepared = [];
for (const least of [2, 4.5]) {
  const query = { name: "above", text: "SELECT count(*) FROM orders WHERE total > $1", values: [least] };
  found.prepared.push((await client.query(query)).rows[0].count);
}
found.error = await client.query("SELECT missing FROM orders").catch(({ code, position }) => [code, position]);

await client.query("BEGIN ISOLATION LEVEL REPEATABLE READ");
const cursor = client.query(new Cursor("SELECT n::int FROM orders ORDER BY n", [], { rowMode: "array" }));
found.pages = [await cursor.read(3), await cursor.read(3)];
await cursor.close();
found.copy = await text(client.query(copyStreams.to("COPY customers (name) TO STDOUT CSV HEADER")));
await client.query("COMMIT");

client.release();
await pool.end();
console.log(JSON.stringify(found));
