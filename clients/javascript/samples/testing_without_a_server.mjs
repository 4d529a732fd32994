// Test application code without a server, using a fake transport that can simulate failures.

import assert from "node:assert/strict";
import { connect, UnavailableError } from "themis-js";
import { FakeTransport, jsonResponse, problemResponse, TransportFailure } from "themis-js/testing";

/** The code under test. */
async function greet(db, uuid) {
  const person = await db.collection("people").get(uuid);
  return person === null ? "Hello, stranger!" : `Hello, ${person.name}!`;
}

const uuid = crypto.randomUUID();
const fakeDatabase = (transport) =>
  connect("http://fake:8080", { transport, retry: { retriesMax: 2, backoffBaseMs: 1 } });

const found = new FakeTransport(() => jsonResponse(200, { name: "Alice" }, { etag: '"1"' }));
assert.equal(await greet(fakeDatabase(found), uuid), "Hello, Alice!");
console.log(
  "found:",
  found.requests.map(({ method, target }) => `${method} ${target}`),
);

const absent = new FakeTransport(() => problemResponse(404, "entity_not_found"));
assert.equal(await greet(fakeDatabase(absent), uuid), "Hello, stranger!");
console.log("absent: greeted as a stranger");

let calls = 0;
const flaky = new FakeTransport(() => {
  calls++;
  if (calls === 1) {
    throw new TransportFailure("lost", "the cable was cut", { sent: true });
  }
  return jsonResponse(200, { name: "Alice" }, { etag: '"1"' });
});
assert.equal(await greet(fakeDatabase(flaky), uuid), "Hello, Alice!");
console.log("flaky: the second attempt succeeded");

const down = new FakeTransport(() => problemResponse(503, "not_ready", { retryable: true }));
await assert.rejects(greet(fakeDatabase(down), uuid), UnavailableError);
console.log(`down: given up after ${down.requests.length} attempts`);
