// Load many rows with few requests, read some back, and see what a partial failure looks like.

import { connect, PutManyError } from "themis-js";

const ROWS = 5_000;
const db = connect({ namespace: "samples" });
const squares = db.collection("squares");

// With keys of its own, a load can be repeated. The generator is read as batches are sent.
function* rows() {
  for (let number = 0; number < ROWS; number++) {
    yield [number, { number, square: number ** 2 }];
  }
}

const began = performance.now();
const written = await squares.putMany(rows());
console.log(`${written} rows in ${((performance.now() - began) / 1000).toFixed(2)} s`);
console.log("on the server:", await squares.count());
console.log("two existing rows and a missing one:", await squares.getMany([3, ROWS + 1, 5]));

try {
  await squares.putMany({ 0: { number: NaN }, 1: { number: 1, square: 1 } });
} catch (error) {
  if (!(error instanceof PutManyError)) throw error;
  console.log(error.message);
}
await db.close();
