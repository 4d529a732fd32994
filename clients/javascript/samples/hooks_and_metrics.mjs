// Collect client metrics with hooks, and fetch the server's metrics.

import { connect } from "themis-js";

/** Counts calls and retries by operation, and sums their times. */
class Counter {
  calls = new Map();

  onRequestStart({ headers }) {
    // Propagates a trace id to the server's log.
    headers.traceparent = `00-${"0af7651916cd43dd8448eb211c80319c"}-b7ad6b7169203331-01`;
  }

  onRequestRetry({ operation, attempt, reason, waitMs }) {
    console.log(`${operation}: attempt ${attempt} failed (${reason}), again in ${waitMs.toFixed(0)} ms`);
  }

  onRequestEnd({ operation, durationMs, error }) {
    const known = this.calls.get(operation) ?? { count: 0, errors: 0, totalMs: 0 };
    known.count++;
    known.errors += error === null ? 0 : 1;
    known.totalMs += durationMs;
    this.calls.set(operation, known);
  }
}

const counter = new Counter();
const db = connect({ namespace: "samples", hooks: [counter] });
const people = db.collection("people");

const uuid = crypto.randomUUID();
await people.put(uuid, { name: "Alice" });
for (let read = 0; read < 10; read++) {
  await people.get(uuid);
}
await db.admin.getCollection("nowhere").catch((error) => console.log("an error is counted, too:", error.code));
await people.delete(uuid);

for (const [operation, { count, errors, totalMs }] of counter.calls) {
  console.log(`${operation}: ${count} calls, ${errors} errors, ${(totalMs / count).toFixed(1)} ms on average`);
}
const lines = (await db.client.metrics()).split("\n").filter((line) => line.startsWith("# HELP"));
console.log(`the node itself has ${lines.length} metrics`);
await db.close();
