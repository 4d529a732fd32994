// The limit on the requests that FetchTransport has in flight.

import assert from "node:assert/strict";
import { test } from "node:test";
import { FetchTransport } from "../dist/esm/index.js";

test("requests beyond the pool wait unsent, except for feeds and other nodes", async () => {
  let [started, open] = [0];
  const gate = new Promise((resolve) => (open = resolve));
  const transport = new FetchTransport(() => {
    started++;
    return gate.then(() => new Response("{}"));
  });
  const send = (url, options) =>
    transport.send({ url, endpoint: { url }, body: "" }, { timeoutMs: 600_000, ...options });
  const calls = Array.from({ length: 100 }, () => send("a"));
  calls.push(send("b"), send("a", { changeFeed: true }));
  await assert.rejects(send("a", { timeoutMs: 1 }), { kind: "timeout", sent: false });
  await assert.rejects(send("a", { signal: AbortSignal.timeout(1) }), { name: "TimeoutError" });
  assert.equal(started, 34);
  open();
  await Promise.all(calls);
  const later = Array.from({ length: 33 }, () => send("a"));
  assert.equal(started, 102 + 32);
  await Promise.all(later);
});
