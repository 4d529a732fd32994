// Names as keys: their UUIDs, the methods that accept them, and how they are sent.

import assert from "node:assert/strict";
import { test } from "node:test";
import { createHash } from "node:crypto";
import {
  ConfigurationError,
  InvalidNameError,
  InvalidUrnError,
  keyOf,
  PreconditionFailedError,
  ThemisClient,
  Urn,
} from "../dist/esm/index.js";
import { sha1 } from "../dist/esm/keys/sha1.js";
import { FakeTransport, jsonResponse, problemResponse, TransportFailure } from "../dist/esm/testing.js";
import { connect, newUuid, FAST_RETRY, serve } from "./connect.mjs";

const ALICE = "c716cffc-3698-5d45-a7e4-e4321a9dd9a8";
const URN = `urn:themis:document:default:users:${ALICE}`;

function fakeClient(t, response) {
  const transport = new FakeTransport(response);
  const client = new ThemisClient({ endpoints: ["http://a:8080"], transport, retry: FAST_RETRY });
  t.after(() => client.close());
  return { client, transport };
}

const written = () => jsonResponse(200, { urn: URN, version: 7 }, { etag: '"7"' });
const targets = ({ requests }) => requests.map(({ method, target }) => `${method} ${decodeURIComponent(target)}`);

test("sha1 matches node:crypto for every padding length", () => {
  for (let length = 0; length < 200; length++) {
    const bytes = Uint8Array.from({ length }, (_, index) => (index * 31 + length) & 0xff);
    const found = Array.from(sha1(bytes), (word) => word.toString(16).padStart(8, "0")).join("");
    assert.equal(found, createHash("sha1").update(bytes).digest("hex"), String(length));
  }
});

test("a name, a uuid, an id and a URN are the same key", async (t) => {
  const { client, transport } = fakeClient(t, written);
  for (const key of ["alice", ALICE, ALICE.toUpperCase(), "users/alice", `users/${ALICE}`, URN, Urn.parse(URN)]) {
    await client.get("document", "users", key);
  }
  assert.deepEqual(targets(transport), Array(7).fill(`GET /entity/${URN}`));
});

test("every call about one entity takes a name, and a write stores it", async (t) => {
  const { client, transport } = fakeClient(t, written);
  await client.getEntity("document", "users", "alice");
  await client.exists("document", "users", "alice");
  await client.put("document", "users", "alice", {});
  await client.put("document", "users", "New York & more", {});
  await client.put("document", "users", ALICE, {});
  await client.patch("document", "users", "alice", {});
  await client.delete("document", "users", "alice");
  const other = `urn:themis:document:default:users:${keyOf("New York & more").uuid}`;
  assert.deepEqual(targets(transport), [
    `GET /entity/${URN}`,
    `HEAD /entity/${URN}`,
    `PUT /entity/${URN}?name=alice`,
    `PUT /entity/${other}?name=New York & more`,
    `PUT /entity/${URN}`,
    `PATCH /entity/${URN}`,
    `DELETE /entity/${URN}`,
  ]);
  assert.ok(transport.requests[3].target.endsWith("?name=New%20York%20%26%20more"));
});

test("invalid keys are rejected without a request", async (t) => {
  const { client, transport } = fakeClient(t, written);
  const typo = `${ALICE.slice(0, -1)}x`.replace("x", "");
  for (const [key, kind] of [
    ["", InvalidNameError],
    ["a/b", InvalidNameError],
    ["orders/alice", InvalidNameError],
    ["..", InvalidNameError],
    ["a\u0000", InvalidNameError],
    ["\ud800", InvalidNameError],
    ["ä".repeat(128), InvalidNameError],
    [URN.replace("users", "orders"), InvalidNameError],
    [typo, InvalidUrnError],
    ["00000000-0000-0000-0000-000000000000", InvalidUrnError],
    ["urn:themis:document:default:users:alice", InvalidUrnError],
  ]) {
    await assert.rejects(client.get("document", "users", key), kind, key);
    await assert.rejects(client.put("document", "users", key, {}), InvalidUrnError, key);
    const { failed } = await client.batchPut("document", "users", [[key, {}]]);
    assert.ok(failed[0].error instanceof kind, key);
  }
  assert.deepEqual(transport.requests, []);
});

test("a mistyped UUID reports the position of the error", async (t) => {
  const { client } = fakeClient(t, written);
  const error = await client.get("document", "users", `${ALICE.slice(0, 35)}`).catch((caught) => caught);
  assert.deepEqual([error.name, error.reason, error.position], ["InvalidUrnError", "uuid", URN.length - 1]);
});

test("getEntity returns the name, or null", async (t) => {
  const headers = { etag: '"7"' };
  const names = ["M%C3%BCnchen", undefined, "%E4"];
  const { client } = fakeClient(t, () => {
    const name = names.shift();
    return jsonResponse(200, {}, name === undefined ? headers : { ...headers, "Themis-Name": name });
  });
  const found = [];
  for (let count = 0; count < 3; count++) {
    found.push((await client.getEntity("document", "users", ALICE)).name);
  }
  assert.deepEqual(found, ["München", null, null]);
});

test("batches send and return names", async (t) => {
  const bodies = [];
  const { client } = fakeClient(t, ({ target, body }) => {
    const asked = JSON.parse(body);
    bodies.push(asked);
    const items = (asked.items ?? asked.urns.map((urn) => ({ urn }))).map(({ urn, doc }) => ({
      urn,
      version: 7,
      ...(target === "/batch/get" ? { doc: doc ?? {}, name: "alice" } : {}),
    }));
    return jsonResponse(200, { items });
  });
  (await client.batchPut("document", "users", { alice: { n: 1 }, [ALICE]: { n: 2 } })).raiseForErrors();
  const found = await client.batchGet("document", "users", ["alice", "users/alice"]);
  await client.batchDelete("document", "users", ["alice", ["alice", 7]]);
  assert.deepEqual(bodies, [
    {
      items: [
        { urn: URN, name: "alice", doc: { n: 1 } },
        { urn: URN, doc: { n: 2 } },
      ],
    },
    { urns: [URN, URN] },
    { items: [{ urn: URN }, { urn: URN, if_match: 7 }] },
  ]);
  assert.deepEqual(
    found.ok.map(({ name }) => name),
    ["alice", "alice"],
  );
});

test("listings return names", async (t) => {
  const items = [
    { urn: URN, version: 1, name: "alice", doc: {} },
    { urn: URN, version: 2, doc: {} },
  ];
  const { client } = fakeClient(t, () => jsonResponse(200, { items }));
  const names = [];
  for await (const { name } of client.iterate("users")) {
    names.push(name);
  }
  assert.deepEqual(names, ["alice", null]);
});

const collection = (model) => ({
  name: "users",
  namespace: "default",
  model,
  id: 1,
  options: { description: "", cache_max_age_s: 0, change_feed: true },
  created_at: "now",
});

test("the model for an id is fetched once", async (t) => {
  const { client, transport } = fakeClient(t, ({ target }) =>
    target.startsWith("/namespaces/") ? jsonResponse(200, collection("graph")) : written(),
  );
  await client.getByUrn("users/alice");
  await client.putByUrn("users/alice", {});
  await client.existsByUrn(URN);
  const urn = URN.replace("document", "graph");
  assert.deepEqual(targets(transport), [
    "GET /namespaces/default/collections/users",
    `GET /entity/${urn}`,
    `PUT /entity/${urn}?name=alice`,
    `HEAD /entity/${URN}`,
  ]);
});

test("the cached model is refreshed after a collection is recreated", async (t) => {
  let model = "graph";
  const { client } = fakeClient(t, ({ target }) => {
    if (target.startsWith("/namespaces/")) {
      return jsonResponse(200, collection(model));
    }
    return target.includes(model) ? written() : problemResponse(409, "collection_model_mismatch");
  });
  await client.getByUrn("users/alice");
  model = "document";
  assert.deepEqual(await client.getByUrn("users/alice"), { urn: URN, version: 7 });
});

test("an id in a new collection uses the document model, and an invalid id is rejected", async (t) => {
  const { client, transport } = fakeClient(t, ({ target }) =>
    target.startsWith("/namespaces/") ? problemResponse(404, "collection_not_found") : written(),
  );
  await client.putByUrn("users/alice", {});
  assert.equal(targets(transport).at(-1), `PUT /entity/${URN}?name=alice`);
  transport.requests.length = 0;
  await assert.rejects(client.getByUrn("a b/alice"), ConfigurationError);
  const { failed } = await client.batchDeleteByUrn(["a b/alice", "alice"]);
  assert.deepEqual(
    failed.map(({ error }) => error.name),
    ["ConfigurationError", "InvalidUrnError"],
  );
  assert.deepEqual(transport.requests, []);
});

test("batches of addresses take ids", async (t) => {
  const { client, transport } = fakeClient(t, ({ target, body }) => {
    if (target.startsWith("/namespaces/")) {
      return jsonResponse(200, collection("document"));
    }
    return jsonResponse(200, { items: JSON.parse(body).items.map(({ urn }) => ({ urn, version: 7 })) });
  });
  const items = [
    ["users/alice", {}],
    ["users/bob", {}],
    [URN, {}],
  ];
  (await client.batchPutByUrn(items)).raiseForErrors();
  assert.equal(transport.requests.length, 2);
  const names = JSON.parse(transport.requests[1].body).items.map(({ name }) => name);
  assert.deepEqual(names, ["alice", "bob", undefined]);
});

test("insert creates an entity under a new UUID and returns it", async (t) => {
  const server = await serve(t);
  const client = connect(t, server.urls, { retry: FAST_RETRY });
  const uuid = await client.insert("document", "users", { n: 1 });
  assert.match(uuid, /^[0-9a-f]{8}-[0-9a-f]{4}-4[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}$/);
  assert.deepEqual(await client.get("document", "users", uuid), { n: 1 });
  assert.equal(server.requests()[0].headers["if-none-match"], "*");
});

test("an insert is applied once after a lost response, with or without a key", async (t) => {
  for (const idempotencyKeys of [true, false]) {
    const server = await serve(t);
    server.faults.push({ action: "close_after_commit" });
    const client = connect(t, server.urls, { retry: FAST_RETRY, idempotencyKeys });
    const uuid = await client.insert("document", "users", { n: 1 });
    assert.deepEqual([server.requests().length, server.store.size], [2, 1]);
    assert.deepEqual(await client.get("document", "users", uuid), { n: 1 });
  }
});

test("inserts with the same idempotency key create one entity", async (t) => {
  const server = await serve(t);
  const client = connect(t, server.urls);
  const options = { idempotencyKey: "order-17" };
  const uuids = [
    await client.insert("document", "orders", { n: 1 }, options),
    await client.insert("document", "orders", { n: 1 }, options),
  ];
  // uuid5(NAMESPACE_OID, "order-17"), as in the other SDKs.
  assert.deepEqual(uuids, Array(2).fill("c4da1c9b-1a20-5db2-94f5-9c3c91012b1c"));
  assert.equal(server.store.size, 1);
});

test("an insert throws if its first attempt finds the UUID taken", async (t) => {
  const { client } = fakeClient(t, () => problemResponse(412, "precondition_failed", { members: { version: 3 } }));
  await assert.rejects(client.insert("document", "users", {}), PreconditionFailedError);
  const failing = fakeClient(t, () => {
    throw new TransportFailure("connect", "no", { sent: false });
  });
  await assert.rejects(failing.client.insert("document", "users", {}), { name: "TransportError" });
  assert.notEqual(newUuid(), newUuid());
});
