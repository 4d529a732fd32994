// Collection handles and putMany, against the scripted server.

import assert from "node:assert/strict";
import { test } from "node:test";
import { inspect } from "node:util";
import {
  ConfigurationError,
  DuplicateKeyError,
  EncodingError,
  InvalidUrnError,
  keyOf,
  NOT_MODIFIED,
  PutManyError,
  readAs,
  Urn,
} from "../dist/esm/index.js";
import { connect, newUuid, serve } from "./connect.mjs";
import { collect, fieldsOf } from "./databases.mjs";
import { itemError } from "./scripted_server.mjs";

const urn = (key) => new Urn("document", "default", "users", keyOf(key).uuid).toString();
const stored = (server) => [...server.store.values()].map(({ text }) => JSON.parse(text));

async function open(t, options = {}) {
  const server = await serve(t);
  const client = connect(t, server.urls, options);
  return { server, client, users: client.collection("users") };
}

const failureOf = (promise) =>
  promise.then(
    () => assert.fail("it did not fail"),
    (error) => {
      assert.ok(error instanceof PutManyError, String(error));
      return error;
    },
  );

test("a handle and the flat calls reach the same entities", async (t) => {
  const { server, client, users } = await open(t);
  assert.deepEqual([await users.count(), await users.get("alice")], [0, null]);
  const { rev } = await users.put("alice", { name: "Alice" });
  assert.deepEqual([...server.store.keys()], [urn("alice")]);
  const { version, doc } = await users.getEntity("alice");
  assert.deepEqual([String(version), doc], [rev, await users.get("alice")]);
  assert.equal(await users.getEntity("alice", { ifNoneMatch: rev }), NOT_MODIFIED);
  const { key } = await users.insert({ name: "Bob" });
  await users.patch("alice", { name: "Alicia" });
  assert.equal(await users.count(), 2);
  const found = await client.batchGet("document", "users", [key, "alice"]);
  assert.deepEqual([...found], [{ name: "Bob" }, { name: "Alicia" }]);
  assert.deepEqual([await users.delete("alice"), await users.delete("alice")], [true, false]);
  await assert.rejects(users.getMany("alice"), /keys must be an array/);
});

test("a handle has its own model and namespace", async (t) => {
  const { server, client } = await open(t, { namespace: "shop" });
  await client.collection("rows", { model: "relational" }).put("1", {});
  await client.collection("rows", { namespace: "old" }).put("1", {});
  assert.deepEqual(
    [...server.store.keys()].map((text) => text.slice(0, -37)),
    ["urn:themis:relational:shop:rows", "urn:themis:document:old:rows"],
  );
  assert.throws(() => client.collection("no collection"), InvalidUrnError);
});

test("a collection that is dropped during a listing is an error", async (t) => {
  const { server, client, users } = await open(t);
  const path = "/namespaces/default/collections/users/entities";
  await users.putMany(Array.from({ length: 501 }, () => ({})));
  server.faults = [{ action: "status", path, status: 404, code: "collection_not_found", retryable: false, skip: 1 }];
  await assert.rejects(collect(client.iterate("users")), { name: "CollectionNotFoundError" });
});

test("a document with system attributes can be written back", async (t) => {
  const { server, users } = await open(t);
  await users.put("alice", { age: 30 });
  const user = await users.get("alice");
  await users.put(user._key, { ...user, _id: "users/alice", _rev: "17", age: 31 });
  await users.patch("alice", { ...user, age: 32 });
  assert.deepEqual(stored(server), [{ age: 32 }]);
});

test("insert uses the document's _key", async (t) => {
  const { server, users } = await open(t);
  assert.equal((await users.insert({ _key: "alice", age: 30 })).key, "alice");
  await assert.rejects(users.insert({ _id: "users/alice", age: 31 }), DuplicateKeyError);
  assert.deepEqual(stored(server), [{ age: 30 }]);
});

test("putMany streams sync and async iterables with bounded read-ahead", async (t) => {
  const { server, users } = await open(t, { parallel: 2 });
  let taken = 0;
  const lead = [];
  function* generated() {
    // One reused object: each document must be encoded when it is yielded.
    const user = {};
    for (; taken < 9500; taken++) {
      lead.push(taken - server.store.size);
      user._id = `user-${taken}`;
      user.n = taken;
      yield user;
    }
  }
  assert.equal(await users.putMany(generated()), 9500);
  assert.deepEqual([...server.store.keys()].sort(), Array.from({ length: 9500 }, (_, n) => urn(`user-${n}`)).sort());
  assert.equal((await users.get("user-7")).n, 7);
  assert.ok(Math.max(...lead) <= 3000, "two batches in flight, and one being filled");
  const sizes = server.requests().flatMap(({ target, body }) => {
    return target === "/batch/put" ? JSON.parse(body).items.length : [];
  });
  assert.deepEqual(sizes, [...Array(9).fill(1000), 500]);
  async function* rows() {
    yield { n: 1 };
    yield Promise.resolve(["x", { n: 2 }]);
  }
  assert.deepEqual([await users.putMany(rows()), (await users.get("x")).n], [2, 2]);
});

test("putMany accepts keys from objects, maps, _key and _id", async (t) => {
  const { server, users } = await open(t);
  const uuid = newUuid();
  class User {
    constructor(key, age) {
      Object.assign(this, { key, age });
    }
    toJSON() {
      return { _key: this.key, age: this.age };
    }
  }
  await users.putMany({ a: { n: 1 }, b: { n: 2 } });
  await users.putMany(new Map([["users/c", {}]]));
  const named = [{ _key: uuid.toUpperCase(), _id: "old/x", _rev: "1" }, { _id: "users/d" }, new User("e", 5), { n: 6 }];
  await users.putMany(named);
  const urns = [...server.store.keys()];
  assert.deepEqual(urns.slice(0, 6), ["a", "b", "c", uuid, "d", "e"].map(urn));
  assert.match(urns[6], /:[0-9a-f]{8}-[0-9a-f]{4}-4/);
  assert.deepEqual(stored(server), [{ n: 1 }, { n: 2 }, {}, {}, {}, { age: 5 }, { n: 6 }]);
  assert.equal(await users.putMany([]), 0);
});

test("putMany reports all failures at the end", async (t) => {
  const { server, users } = await open(t);
  const documents = Array.from({ length: 3000 }, (_, n) => ({ _key: `user-${n}`, n }));
  documents[7].n = NaN;
  documents[8] = { _id: "planes/N1", n: 8 };
  server.itemErrors.set(urn("user-1500"), [itemError(413, "document_too_large")]);
  const error = await failureOf(users.putMany(documents));
  assert.match(error.message, /^3 of 3,000 documents were not written: /);
  assert.deepEqual(
    error.failures.map(({ index, key }) => [index, key]),
    [[7, "user-7"], [8, ""], [1500, "user-1500"]], // prettier-ignore
  );
  assert.match(error.message, /number 9: .*must not contain a slash/);
  assert.match(error.message, /user-1500: 413 document_too_large: scripted$/);
  assert.ok(error.failures[0].error instanceof EncodingError);
  const { written, keys } = error.written;
  assert.deepEqual([inspect(error.written), keys[7]], ["<PutManyResult: 2,997 written>", "user-9"]);
  assert.deepEqual([error.failed, error.asked, written, keys.length, server.store.size], [3, 3000, 2997, 2997, 2997]);
});

test("an invalid item is reported without blocking the others", async (t) => {
  const { server, users } = await open(t);
  for (const [item, why] of [
    [{ _key: 1.5 }, /must be a string, got number/],
    [{ _key: "a/b" }, /must not contain a slash/],
    [[null, {}], /must be a string, got object/],
    [["a", {}, 0], /must be a document or a \[key, document\] pair/],
    ["text", /a document must be a JSON object/],
    [undefined, /cannot encode undefined as JSON/],
  ]) {
    server.store.clear();
    const error = await failureOf(users.putMany([item, { n: 1 }]));
    assert.match(error.message, /^1 of 2 documents/);
    assert.match(error.message, why);
    assert.deepEqual(stored(server), [{ n: 1 }]);
  }
  for (const nothing of [null, undefined, "text", 5, Promise.resolve([]), new Urn("document", "d", "c", newUuid())]) {
    await assert.rejects(users.putMany(nothing), ConfigurationError);
  }
  await assert.rejects(users.putMany([], { maxFailures: -1 }), ConfigurationError);
  await assert.rejects(users.putMany([{}], { timeout: "5" }), ConfigurationError);
});

test("putMany stops reading an endless source after maxFailures", async (t) => {
  const { server, users } = await open(t);
  let [taken, ended] = [0, false];
  function* endless() {
    try {
      for (;;) {
        yield ++taken % 100 === 0 ? { _key: "a/b" } : { n: taken };
      }
    } finally {
      ended = true;
    }
  }
  const { failed, asked, written } = await failureOf(users.putMany(endless(), { maxFailures: 20 }));
  assert.deepEqual([failed, asked, taken, ended], [21, 2100, 2100, true]);
  assert.deepEqual([written.written, server.store.size], [2079, 2079]);
});

test("putMany stops after a transport error and reports an unknown outcome", async (t) => {
  const { server, users } = await open(t, { maxRetries: 0 });
  server.faults = [{ action: "close_before", path: "/batch", times: Infinity }];
  const endless = (function* () {
    for (;;) {
      yield {};
    }
  })();
  const error = await failureOf(users.putMany(endless));
  assert.equal(error.cause.name, "TransportError");
  assert.equal(error.failed, error.asked);
  assert.match(error.message, /the write may have happened/);
});

test("source errors and aborts are thrown after the batches in flight finish", async (t) => {
  const { server, users } = await open(t);
  const mine = new Error("column");
  function* broken() {
    yield* Array.from({ length: 1000 }, () => ({}));
    throw mine;
  }
  server.faults = [{ action: "delay", path: "/batch", ms: 50 }];
  await assert.rejects(users.putMany(broken()), mine);
  assert.equal(server.store.size, 1000);
  const signal = AbortSignal.abort(mine);
  await assert.rejects(users.putMany([{}], { signal }), mine);
});

test("the later of two documents with the same key wins", async (t) => {
  const { server, users } = await open(t);
  // If the batches were concurrent, the second would overtake the delayed first one.
  server.faults = [{ action: "delay", path: "/batch", ms: 100 }];
  const between = Array.from({ length: 1500 }, () => ({}));
  const documents = [{ _key: "twice", n: 1 }, ...between, { _key: keyOf("twice").uuid, n: 2 }];
  assert.equal(await users.putMany(documents), 1502);
  assert.deepEqual(fieldsOf(await users.get("twice")), { n: 2 });
});

test("results of batches show their failures", async (t) => {
  const { client } = await open(t);
  const bad = Object.fromEntries(Array.from({ length: 5 }, (_, n) => [`user-${n}`, { n: NaN }]));
  const shown = inspect(await client.batchPut("document", "users", bad));
  assert.match(shown, /^<BatchResult: 0 ok, 0 missing, 5 failed: user-0: cannot encode NaN.*; and 2 more>$/);
  assert.equal(
    inspect(await client.batchPut("document", "users", { a: {} })),
    "<BatchResult: 1 ok, 0 missing, 0 failed>",
  );
  const read = await client.batchGet("document", "users", ["a", "b"]);
  assert.equal(`${read}`, "1 ok, 1 missing, 0 failed");
  assert.equal(inspect(read), "<BatchGetResult: 1 ok, 1 missing, 0 failed>");
});

test("a flat get parses a document with a schema", async (t) => {
  const { client, users } = await open(t);
  const price = { toJSON: () => "19.990000000000000000001" };
  const uuid = crypto.randomUUID();
  await users.put(uuid, { joined: new Date(0), price, uuid });
  const read = await client.get("document", "users", uuid);
  assert.deepEqual(read, { joined: "1970-01-01T00:00:00.000Z", price: "19.990000000000000000001", uuid });
  // A minimal Standard Schema.
  const issue = { message: "expected a date", path: ["joined", { key: 0 }] };
  const type = {
    "~standard": {
      version: 1,
      vendor: "test",
      validate: ({ joined }) =>
        Number.isNaN(Date.parse(joined)) ? { issues: [issue] } : { value: { joined: new Date(joined) } },
    },
  };
  assert.deepEqual(await client.get("document", "users", uuid, { type }), { joined: new Date(0) });
  assert.deepEqual(await readAs(read, type), { joined: new Date(0) });
  assert.equal(await client.get("document", "users", "nobody", { type }), null);
  await users.put("bob", { joined: "soon" });
  await assert.rejects(client.get("document", "users", "bob", { type }), {
    name: "EncodingError",
    message: `${urn("bob")} does not match the requested type: /joined/0: expected a date`,
  });
  await assert.rejects(client.get("document", "users", "bob", { type: Date }), ConfigurationError);
});
