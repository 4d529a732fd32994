// Optimistic locking: read a revision, and write only if it is unchanged, so that no update is lost.

import assert from "node:assert/strict";
import { connect, PreconditionFailedError } from "themis-js";

const TASKS = 4;
const STEPS = 10;
const db = connect({ namespace: "samples" });
const counters = db.collection("counters");
const { key: counter } = await counters.insert({ value: 0 });

/** Add one to the counter; returns how many tries it took. */
async function increment() {
  for (let tries = 1; ; tries++) {
    const { value, _rev } = await counters.get(counter);
    try {
      await counters.put(counter, { value: value + 1 }, { ifMatch: _rev });
      return tries;
    } catch (error) {
      if (!(error instanceof PreconditionFailedError)) {
        throw error;
      }
      // A concurrent write won: retry.
    }
  }
}

async function work() {
  let tries = 0;
  for (let step = 0; step < STEPS; step++) {
    tries += await increment();
  }
  return tries;
}

const tries = await Promise.all(Array.from({ length: TASKS }, work));
const final = await counters.get(counter);
const sum = tries.reduce((a, b) => a + b);
console.log(`${TASKS * STEPS} increments by ${TASKS} tasks took ${sum} tries; the counter says`, final.value);
assert.equal(final.value, TASKS * STEPS);
await counters.delete(counter);
await db.close();
