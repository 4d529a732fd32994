// Errors, retries, timeouts and cancellation.

import { ApiError, EntityNotFoundError, ThemisClient, TimeoutError, TransportError } from "themis-js";

const endpoint = process.env.THEMIS_ENDPOINT ?? "http://127.0.0.1:8080";
const client = new ThemisClient({ endpoints: [endpoint], namespace: "samples" });
const missingKey = crypto.randomUUID();

// Server errors: the class gives the category, and `code` the exact error.
try {
  await client.patch("document", "people", missingKey, { age: 31 });
} catch (error) {
  console.log("refused:", error instanceof EntityNotFoundError, error.code, error.status, error.retryable);
}
try {
  await client.put("document", "people", missingKey, { _key: "reserved" });
} catch (error) {
  console.log("refused:", error instanceof ApiError, error.code, error.problem.pointer);
}

// An unreachable server: the call is retried with backoff, and the error reports the attempts.
const unreachable = new ThemisClient({
  endpoints: ["http://127.0.0.1:9"],
  retry: { retriesMax: 2, backoffBaseMs: 10 },
});
try {
  await unreachable.put("document", "people", missingKey, { name: "Alice" });
} catch (error) {
  console.log("no response:", error instanceof TransportError, error.kind, `${error.attempts} attempts`);
  console.log("outcome unknown:", error.outcomeUnknown);
}

// The deadline is for the whole call, retries and waits included.
const shortTimeout = new ThemisClient({ endpoints: [endpoint], namespace: "samples", timeout: 0.01 });
try {
  await shortTimeout.get("document", "people", missingKey);
} catch (error) {
  console.log("timed out:", error instanceof TimeoutError || error instanceof TransportError);
}

// With an explicit idempotency key, the application can safely repeat a write.
const order = crypto.randomUUID();
const options = { idempotencyKey: `order-${order}` };
const first = await client.put("document", "orders", order, { items: 3 }, options);
const again = await client.put("document", "orders", order, { items: 3 }, options);
console.log("once:", first.version === again.version, "replayed:", again.replayed);

// A canceled call rejects with the signal's reason.
const controller = new AbortController();
const call = client.get("document", "people", missingKey, { signal: controller.signal });
controller.abort();
await call.catch((error) => console.log("cancelled:", error.name));
await Promise.all([client.close(), unreachable.close(), shortTimeout.close()]);
