// Errors, retries, timeouts and cancellation.

import { connect, DuplicateKeyError, EntityNotFoundError, TimeoutError } from "themis-js";

const db = connect({ namespace: "samples" });
const people = db.collection("people");
const missingKey = crypto.randomUUID();

// Server errors: the class gives the category, and `code` the exact error.
try {
  await people.patch(missingKey, { age: 31 });
} catch (error) {
  console.log("refused:", error instanceof EntityNotFoundError, error.code, error.status, error.retryable);
}
const { key } = await people.insert({ name: "Alice" });
try {
  await people.insert({ _key: key, name: "Bob" });
} catch (error) {
  console.log("refused:", error instanceof DuplicateKeyError, error.message);
}

// A call is retried until its timeout. Then the error says whether a write may have been applied.
try {
  await people.patch(key, { age: 31 }, { timeout: 0.01 });
} catch (error) {
  console.log("timed out:", error instanceof TimeoutError, "outcome unknown:", error.outcomeUnknown);
}

// With an explicit idempotency key, the application can safely repeat a write.
const order = crypto.randomUUID();
const options = { idempotencyKey: `order-${order}` };
const first = await db.collection("orders").put(order, { items: 3 }, options);
const again = await db.collection("orders").put(order, { items: 3 }, options);
console.log("once:", first.rev === again.rev);

// A canceled call rejects with the signal's reason.
const controller = new AbortController();
const call = people.get(missingKey, { signal: controller.signal });
controller.abort();
await call.catch((error) => console.log("cancelled:", error.name));
await db.close();
