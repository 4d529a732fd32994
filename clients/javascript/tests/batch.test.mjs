// Batches: order, groups, limits, partial failure.

import assert from "node:assert/strict";
import { test } from "node:test";
import {
  BatchError,
  ConfigurationError,
  EncodingError,
  InvalidNameError,
  InvalidUrnError,
  PreconditionFailedError,
  TransportError,
  UnavailableError,
  Urn,
} from "../dist/esm/index.js";
import { connect, newUuid, newUuids, FAST_RETRY, serve } from "./connect.mjs";
import { itemError } from "./scripted_server.mjs";

const urn = (uuid) => `urn:themis:document:default:users:${uuid}`;
const empty = (uuids) => Object.fromEntries(uuids.map((uuid) => [uuid, {}]));

test("a strong read is one request, and results keep input order", async (t) => {
  const cluster = await serve(t, 3);
  const client = connect(t, cluster.urls);
  const uuids = newUuids(60);
  const put = await client.batchPut("document", "users", new Map(uuids.map((uuid, i) => [uuid, { i }])));
  assert.deepEqual(
    put.ok.map((result) => result.urn.uuid),
    uuids,
  );
  const got = await client.batchGet("document", "users", uuids);
  assert.equal(cluster.requests().length, 2);
  assert.deepEqual(
    [...got],
    uuids.map((_, i) => ({ i })),
  );
  assert.deepEqual([got.at(7), got.at(-1), got.at(60), got.length], [{ i: 7 }, { i: 59 }, undefined, 60]);
  assert.equal(got.entities().get(uuids[3]).version, put.ok[3].version);
});

test("unordered writes are grouped by leader unless they may be repeated", async (t) => {
  const cluster = await serve(t, 3);
  const client = connect(t, cluster.urls);
  await client.batchPut("document", "users", empty(newUuids(60)), { ordered: false, idempotencyKey: "mine" });
  assert.equal(await client.collection("users").putMany(empty(newUuids(1200))), 1200);
  const [, , ...grouped] = cluster.requests();
  assert.deepEqual(grouped.map(({ node }) => node).sort(), [0, 1, 2]);
});

test("a failed item is reported and the others succeed", async (t) => {
  const server = await serve(t);
  const client = connect(t, server.urls);
  const uuids = newUuids(4);
  await client.put("document", "users", uuids[0], {});
  const items = [
    [uuids[0], {}, 0],
    [uuids[1], {}],
    ["no/key", {}],
    [uuids[2], { a: NaN }],
    [uuids[3], {}, 0],
    [uuids[1], {}, -1],
  ];
  const result = await client.batchPut("document", "users", items);
  assert.deepEqual(
    result.ok.map((ok) => ok.urn.uuid),
    [uuids[1], uuids[3]],
  );
  assert.deepEqual(
    result.failed.map(({ index, urn: name, error }) => [index, name, error.constructor]),
    [
      [0, urn(uuids[0]), PreconditionFailedError],
      [2, "no/key", InvalidNameError],
      [3, urn(uuids[2]), EncodingError],
      [5, urn(uuids[1]), ConfigurationError],
    ],
  );
  assert.equal(result.failed[0].error.version, 1001);
  assert.equal(result.failed[0].error.requestId, server.requests().at(-1).headers["x-request-id"]);
  assert.throws(() => result.raiseForErrors(), /4 of 6 items failed/);
});

test("a missing entity is not a failure", async (t) => {
  const server = await serve(t);
  const client = connect(t, server.urls);
  const uuids = newUuids(2);
  await client.put("document", "users", uuids[0], { a: 1 });
  const got = await client.batchGetByUrn([urn(uuids[0]), Urn.parse(urn(uuids[1]))]);
  assert.deepEqual([got.toArray(), got.missing.map(String)], [[{ a: 1 }, null], [urn(uuids[1])]]);
  const gone = await client.batchDelete("document", "users", uuids);
  assert.deepEqual([gone.ok.length, gone.missing.length, gone.failed.length], [1, 1, 0]);
});

test("a failed read is not reported as missing", async (t) => {
  const server = await serve(t);
  const uuid = newUuid();
  server.itemErrors.set(urn(uuid), [itemError(409, "collection_model_mismatch")]);
  const got = await connect(t, server.urls).batchGet("document", "users", [uuid]);
  assert.throws(() => [...got], BatchError);
  assert.throws(() => got.at(0), /collection_model_mismatch/);
});

test("retryable items are resent under new idempotency keys", async (t) => {
  const server = await serve(t);
  const uuids = newUuids(3);
  const busy = itemError(503, "no_leader", { retryable: true });
  server.itemErrors.set(urn(uuids[1]), [busy, busy]);
  const client = connect(t, server.urls, { retry: FAST_RETRY });
  (await client.batchPut("document", "users", empty(uuids))).raiseForErrors();
  const requests = server.requests();
  assert.deepEqual(
    requests.map(({ body }) => JSON.parse(body).items.length),
    [3, 1, 1],
  );
  assert.equal(new Set(requests.map(({ headers }) => headers["idempotency-key"])).size, 3);
});

test("an item with an unknown outcome is not sent again", async (t) => {
  const server = await serve(t);
  const uuids = newUuids(2);
  server.itemErrors.set(urn(uuids[0]), [itemError(504, "outcome_unknown", { retryable: true })]);
  const result = await connect(t, server.urls, { retry: FAST_RETRY }).batchPut("document", "users", empty(uuids));
  assert.ok(result.failed[0].error.outcomeUnknown);
  assert.equal(server.requests().length, 1);
});

test("a URN that occurs twice keeps its order", async (t) => {
  const server = await serve(t);
  const client = connect(t, server.urls, { retry: FAST_RETRY });
  const uuid = newUuid();
  server.itemErrors.set(urn(uuid), [itemError(503, "no_leader", { retryable: true })]);
  const result = await client.batchPut("document", "users", [
    [uuid, { n: 1 }],
    [uuid, { n: 2 }],
  ]);
  assert.deepEqual(
    result.failed.map(({ index }) => index),
    [0],
  );
  assert.deepEqual(await client.get("document", "users", uuid), { n: 2 });
});

test("a response at its size limit is continued without counting as a retry", async (t) => {
  const server = await serve(t);
  const client = connect(t, server.urls, { maxRetries: 0 });
  const uuids = newUuids(25);
  (await client.batchPut("document", "users", empty(uuids))).raiseForErrors();
  server.responseItemsMax = 10;
  const got = await client.batchGet("document", "users", uuids, { consistency: "eventual" });
  assert.deepEqual(got.toArray(), new Array(25).fill({}));
});

test("items already read are kept if the continuation fails", async (t) => {
  const server = await serve(t);
  const client = connect(t, server.urls, { retry: FAST_RETRY });
  const uuids = newUuids(5);
  (await client.batchPut("document", "users", empty(uuids))).raiseForErrors();
  server.responseItemsMax = 2;
  server.faults = [{ action: "status", path: "/batch/get", skip: 1, times: 99 }];
  const { ok, failed } = await client.batchGet("document", "users", uuids, { consistency: "eventual" });
  assert.equal(ok.length, 2);
  assert.deepEqual(
    failed.map(({ index, error }) => [index, error.constructor]),
    [2, 3, 4].map((index) => [index, UnavailableError]),
  );
});

test("a server with lower limits gets smaller batches", async (t) => {
  const server = await serve(t);
  server.batchItemsMax = 10;
  const uuids = newUuids(25);
  const result = await connect(t, server.urls).batchPut("document", "users", empty(uuids));
  assert.deepEqual(
    result.raiseForErrors().ok.map((ok) => ok.urn.uuid),
    uuids,
  );
});

test("batches are split by bytes, not characters", async (t) => {
  const server = await serve(t);
  const items = newUuids(20).map((uuid) => [uuid, { t: "€".repeat(333_000) }]);
  (await connect(t, server.urls).batchPut("document", "users", items)).raiseForErrors();
  const requests = server.requests();
  const counts = requests.map(({ body }) => JSON.parse(body).items.length);
  assert.deepEqual(counts.sort(), [4, 8, 8]);
  assert.ok(requests.every(({ body }) => Buffer.byteLength(body) <= 8 * 1024 * 1024));
});

test("a batch rejects if all of its requests fail", async (t) => {
  const server = await serve(t);
  const client = connect(t, server.urls, { retry: FAST_RETRY });
  server.faults = [{ action: "status", path: "/batch", times: 99 }];
  await assert.rejects(client.batchPut("document", "users", empty(newUuids(3))), UnavailableError);
  await server.stopNode(0);
  await assert.rejects(client.batchGet("document", "users", newUuids(3)), TransportError);
});

test("an unknown outcome is reported whichever request failed first", async (t) => {
  for (const actions of [
    ["status", "close_after_commit"],
    ["close_after_commit", "status"],
  ]) {
    const server = await serve(t);
    const client = connect(t, server.urls, { maxRetries: 0 });
    const tooMany = { action: "status", path: "/batch", status: 413, code: "too_many_items", retryable: false };
    server.faults = [tooMany, ...actions.map((action) => ({ action, path: "/batch" }))];
    await assert.rejects(client.batchPut("document", "users", empty(newUuids(2)), { idempotencyKey: false }), {
      name: "TransportError",
      kind: "lost",
      outcomeUnknown: true,
    });
  }
});

test("one request that fails does not hide the others", async (t) => {
  const cluster = await serve(t, 3);
  cluster.batchItemsMax = 30;
  cluster.faults = [{ action: "close_after_commit", path: "/batch", skip: 2, times: 99 }];
  const client = connect(t, cluster.urls, { maxRetries: 0 });
  const { ok, failed } = await client.batchPut("document", "users", empty(newUuids(60)));
  assert.ok(ok.length > 0 && failed.length > 0);
  assert.equal(ok.length + failed.length, 60);
  assert.ok(failed.every(({ error }) => error.outcomeUnknown));
});

test("a single request uses the caller's key, and split requests derive stable keys", async (t) => {
  const server = await serve(t);
  const client = connect(t, server.urls);
  const items = empty(newUuids(3));
  const write = () => client.batchPut("document", "users", items, { idempotencyKey: "mine" });
  const [first, again] = [await write(), await write()];
  assert.deepEqual(
    first.ok.map(({ version }) => version),
    again.ok.map(({ version }) => version),
  );
  assert.deepEqual(new Set(server.requests().map(({ headers }) => headers["idempotency-key"])), new Set(["mine"]));
  const cluster = await serve(t, 3);
  cluster.batchItemsMax = 30;
  const spread = connect(t, cluster.urls);
  const many = empty(newUuids(60));
  const long = "k".repeat(250);
  const writeMany = () => spread.batchPut("document", "users", many, { idempotencyKey: long });
  const versions = async () => (await writeMany()).raiseForErrors().ok.map(({ version }) => version);
  assert.deepEqual(await versions(), await versions());
  assert.ok(cluster.requests().every(({ headers }) => headers["idempotency-key"].length <= 255));
});

test("a batch honors its signal and its deadline", async (t) => {
  const cluster = await serve(t, 3);
  const client = connect(t, cluster.urls, { timeout: 3_600_000 });
  cluster.faults = [{ action: "stall_head", path: "/batch", times: 99 }];
  const signal = AbortSignal.timeout(100);
  await assert.rejects(client.batchGet("document", "users", newUuids(30), { signal }), { name: "TimeoutError" });
  await assert.rejects(client.batchGet("document", "users", newUuids(30), { timeout: 200 }), { attempts: 1 });
});

test("an empty batch sends no request", async (t) => {
  const server = await serve(t);
  const client = connect(t, server.urls);
  assert.deepEqual((await client.batchGet("document", "users", [])).toArray(), []);
  assert.deepEqual((await client.batchPut("document", "users", {})).ok, []);
  assert.deepEqual(server.log, []);
});

test("a single key or a malformed tuple is rejected", async (t) => {
  const client = connect(t, [(await serve(t)).url()]);
  await assert.rejects(client.batchGet("document", "users", newUuid()), ConfigurationError);
  await assert.rejects(client.batchGetByUrn(Urn.parse(urn(newUuid()))), ConfigurationError);
  await assert.rejects(client.batchPut("document", "users", [[newUuid()]]), ConfigurationError);
  await assert.rejects(client.batchGet("document", "no:collection", newUuids(1)), InvalidUrnError);
});
