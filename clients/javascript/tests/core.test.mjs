// Retries, backoff, budgets and routing, with a fake clock, random source and transport.

import assert from "node:assert/strict";
import { test } from "node:test";
import { ConfigurationError, Endpoint, RetryBudget, RetryPolicy, TransportFailure, Urn } from "../dist/esm/index.js";
import { OPERATIONS } from "../dist/esm/_generated/operations.js";
import { isNamespaceList } from "../dist/esm/_generated/shapes.js";
import { batchPut } from "../dist/esm/operations/batch.js";
import { invokePaged } from "../dist/esm/core/calls.js";
import { ClientCore, perform } from "../dist/esm/core/core.js";
import { newId } from "../dist/esm/base/ids.js";
import { checkOptions } from "../dist/esm/core/options.js";
import { parseRetryAfter } from "../dist/esm/core/retry.js";
import { Router } from "../dist/esm/routing/router.js";
import { jsonResponse, problemResponse } from "../dist/esm/testing.js";
import { TokenSource } from "../dist/esm/core/token.js";
import { TopologyView } from "../dist/esm/routing/topology.js";

const OK = { status: 200, headers: {}, body: new TextEncoder().encode("{}") };
const BUSY = problemResponse(503, "no_leader", { retryable: true });
const failure = (kind, sent, reused = false) => new TransportFailure(kind, "scripted", { sent, reused });

/** A client core with scripted responses and a fake clock. Records requests and sleeps. */
class ScriptedCore {
  now = 100_000;
  sent = [];
  slept = [];
  oversleepsMs = 0;
  timesOutEarlyMs = 0;
  whileAsleep = () => {};

  constructor(responses, options = {}) {
    this.responses = [...responses];
    const transport = {
      send: async (request, { timeoutMs }) => {
        if (request.target === "/topology") {
          return { status: 404, headers: {}, body: new Uint8Array() };
        }
        this.sent.push({ timeoutMs, endpoint: request.endpoint.url, headers: { ...request.headers } });
        const response = this.responses.shift() ?? assert.fail("no scripted response is left");
        if (response instanceof TransportFailure) {
          this.now += response.kind === "timeout" ? timeoutMs - this.timesOutEarlyMs : 0;
          throw response;
        }
        this.now += response.tookMs ?? 0;
        return response;
      },
      close: () => {},
    };
    const checked = checkOptions({ endpoints: ["http://a", "http://b"], timeout: 10_000, ...options });
    this.core = new ClientCore(checked, new TokenSource(options.token), transport, {
      clock: () => this.now,
      wallClock: () => this.now,
      uniform: () => 0.9999,
      sleep: async (ms) => {
        this.slept.push(ms);
        this.now += ms + this.oversleepsMs;
        await this.whileAsleep();
      },
    });
  }

  perform(operation, more = {}) {
    return perform(this.core, { operation: OPERATIONS[operation], target: "/x", timeoutMs: 10_000, ...more });
  }
}

test("the attempt timeout applies within the deadline", async () => {
  const harness = new ScriptedCore([failure("timeout", true), failure("timeout", true), failure("timeout", true)]);
  await assert.rejects(harness.perform("getEntity", { timeoutMs: 15_000 }), { name: "TimeoutError" });
  assert.deepEqual(
    harness.sent.map(({ timeoutMs }) => Math.round(timeoutMs / 10) * 10),
    [10_000, 4950],
  );
});

test("an attempt that the deadline ended is not retried, even if its timer fired early", async () => {
  const harness = new ScriptedCore([failure("timeout", true), OK], { retry: { backoffBaseMs: 0 } });
  harness.timesOutEarlyMs = 1;
  await assert.rejects(harness.perform("getEntity", { timeoutMs: 500 }), { name: "TimeoutError", attempts: 1 });
});

test("the last attempt may use all remaining time", async () => {
  const harness = new ScriptedCore([failure("timeout", true), OK], {
    retry: { retriesMax: 1, attemptTimeoutMs: 1000 },
  });
  await harness.perform("getEntity");
  assert.deepEqual(
    harness.sent.map(({ timeoutMs }) => Math.round(timeoutMs / 10) * 10),
    [1000, 8950],
  );
});

test("a call with its own retry limit keeps the attempt timeout", async () => {
  const harness = new ScriptedCore([OK], { retry: { retriesMax: 0, attemptTimeoutMs: 1000 } });
  await harness.perform("getReady", { retriesMax: 0 });
  assert.equal(harness.sent[0].timeoutMs, 1000);
});

test("a backoff that overruns the deadline throws the error that caused it", async () => {
  const harness = new ScriptedCore([BUSY]);
  harness.oversleepsMs = 60_000;
  await assert.rejects(harness.perform("getEntity"), { name: "UnavailableError", attempts: 1 });
});

test("closing the client during backoff preserves an unknown outcome", async () => {
  for (const [response, outcomeUnknown] of [
    [BUSY, false],
    [problemResponse(504, "outcome_unknown", { retryable: true }), true],
  ]) {
    const harness = new ScriptedCore([response]);
    harness.whileAsleep = () => harness.core.close();
    await assert.rejects(harness.perform("putEntity", { repeatable: true }), {
      name: "ClientClosedError",
      outcomeUnknown,
    });
  }
});

test("closing the client during batch retries keeps the completed items", async () => {
  const [first, second] = [1, 2].map((n) => `urn:themis:document:d:c:550e8400-e29b-41d4-a716-44665544000${String(n)}`);
  const error = { code: "no_leader", status: 503, title: "", detail: "", retryable: true };
  const items = [
    { urn: first, version: 7 },
    { urn: second, error },
  ];
  const harness = new ScriptedCore([jsonResponse(200, { items })]);
  harness.whileAsleep = () => harness.core.close();
  const entries = [first, second].map((urn) => [urn, {}]);
  const places = () => (urn) => ({ urn: Urn.parse(urn), name: null });
  const result = await batchPut(harness.core, places, entries, {});
  assert.deepEqual(
    result.ok.map(({ urn }) => urn.toString()),
    [first],
  );
  assert.deepEqual(
    result.failed.map(({ urn, error: { code } }) => [urn, code]),
    [[second, "no_leader"]],
  );
});

test("all attempts share one deadline", async () => {
  const harness = new ScriptedCore(new Array(99).fill(BUSY), { retry: { retriesMax: 90, backoffBaseMs: 1000 } });
  await assert.rejects(harness.perform("getEntity"), { name: "UnavailableError" });
  assert.ok(harness.now - 100_000 <= 10_000);
});

test("all pages of a listing share one deadline", async () => {
  const page = { ...jsonResponse(200, { items: [], cursor: "next" }), tookMs: 400 };
  const harness = new ScriptedCore([page, failure("timeout", true)]);
  const listing = invokePaged(harness.core, "listNamespaces", isNamespaceList, { timeout: 600 });
  await assert.rejects(listing, { name: "TimeoutError", message: /after 600 ms/ });
  assert.deepEqual(
    harness.sent.map(({ timeoutMs }) => timeoutMs),
    [600, 200],
  );
});

test("a stale connection is replaced once, without backoff or suspending the node", async () => {
  const harness = new ScriptedCore([failure("lost", true, true), OK]);
  assert.equal((await harness.perform("putEntity")).attempts, 2);
  assert.deepEqual(harness.slept, []);
  assert.ok(!harness.core.router.known().some((endpoint) => harness.core.router.isSuspended(endpoint)));
  const again = new ScriptedCore([failure("lost", true, true), failure("lost", true, true), OK], { maxRetries: 0 });
  await assert.rejects(again.perform("getEntity"), { name: "TransportError", attempts: 2 });
});

test("a write without a key is not retried after a stale connection", async () => {
  const harness = new ScriptedCore([failure("lost", true, true)]);
  await assert.rejects(harness.perform("putEntity", { repeatable: false }), (error) => {
    assert.ok(error.outcomeUnknown);
    assert.ok(TransportFailure.is(error.cause));
    return true;
  });
});

test("an unsent write is retried even without a key", async () => {
  const harness = new ScriptedCore([failure("connect", false), OK]);
  await harness.perform("putEntity", { repeatable: false });
  assert.equal(harness.sent.length, 2);
  assert.notEqual(harness.sent[0].endpoint, harness.sent[1].endpoint);
});

test("a pool timeout does not suspend the node", async () => {
  const harness = new ScriptedCore([failure("timeout", false), OK], { retry: { attemptTimeoutMs: 100 } });
  await harness.perform("putEntity", { repeatable: false });
  assert.ok(!harness.core.router.known().some((endpoint) => harness.core.router.isSuspended(endpoint)));
});

for (const status of [429, 502, 503, 504]) {
  test(`a gateway's own ${status} is retried only if the call is repeatable`, async () => {
    const html = { status, headers: { "content-type": "text/html" }, body: new TextEncoder().encode("<h1>") };
    assert.equal((await new ScriptedCore([html, OK]).perform("putEntity")).attempts, 2);
    await assert.rejects(new ScriptedCore([html]).perform("putEntity", { repeatable: false }), { status, code: "" });
  });
}

test("an error without a valid problem document is classified by its status", async () => {
  for (const body of ["", "{", "[1]", "\xff"]) {
    const bytes = Buffer.from(body, "latin1");
    const response = { status: 500, headers: { "content-type": "application/problem+json" }, body: bytes };
    const call = new ScriptedCore([response]).perform("putEntity");
    await assert.rejects(call, { name: "ServerError", status: 500, code: "", outcomeUnknown: true });
  }
});

test("an empty budget ends retries", async () => {
  const harness = new ScriptedCore([BUSY, BUSY], { retryBudget: { ratio: 0, reserve: 1 } });
  await assert.rejects(harness.perform("getEntity"), { attempts: 2 });
});

test("a token is fetched before the first request and renewed on 401", async () => {
  const tokens = ["one", "two"];
  const harness = new ScriptedCore([{ ...OK, status: 401 }, OK], { token: () => tokens.shift() });
  await harness.perform("getEntity");
  assert.deepEqual(
    harness.sent.map(({ headers }) => headers.Authorization),
    ["Bearer one", "Bearer two"],
  );
});

test("a fixed token is not renewed", async () => {
  await assert.rejects(new ScriptedCore([{ ...OK, status: 401 }], { token: "t" }).perform("getEntity"), {
    status: 401,
  });
});

test("token callback errors propagate, and invalid tokens are rejected", async () => {
  const mine = new Error("vault sealed");
  const throwing = new ScriptedCore([], { token: () => Promise.reject(mine) });
  await assert.rejects(throwing.perform("getEntity", { endpoint: Endpoint.parse("http://a") }), mine);
  for (const token of ["", "a b", "a\r\nX: y", undefined, 7]) {
    const harness = new ScriptedCore([], { token: () => token });
    await assert.rejects(harness.perform("getEntity", { endpoint: Endpoint.parse("http://a") }), ConfigurationError);
  }
});

test("a hung token callback is called again for its first caller", async () => {
  const responses = [new Promise(() => undefined), "second"];
  const tokens = new TokenSource(() => responses.shift(), 50);
  assert.equal(await tokens.fetch(null, 20_000), "second");
});

test("backoff is jittered below an exponential cap", () => {
  const policy = new RetryPolicy({ backoffBaseMs: 100, backoffMaxMs: 1000 });
  const waits = [1, 2, 3, 4, 5, 1000].map((retry) => policy.waitMs(retry, null, () => 1));
  assert.deepEqual(waits, [100, 200, 400, 800, 1000, 1000]);
  assert.equal(
    policy.waitMs(3, null, () => 0),
    0,
  );
  assert.equal(
    new RetryPolicy().waitMs(1, 3000, () => 0.5),
    3000,
  );
});

test("a budget is spent and earned", () => {
  const budget = new RetryBudget({ ratio: 0.5, reserve: 2 });
  assert.deepEqual([budget.spend(), budget.spend(), budget.spend()], [true, true, false]);
  budget.earn();
  assert.equal(budget.spend(), false);
  budget.earn();
  assert.equal(budget.spend(), true);
  for (let call = 0; call < 100; call++) {
    budget.earn();
  }
  assert.equal(budget.tokens, 2);
});

test("Retry-After", () => {
  const values = {
    3: 3000,
    " 0 ": 0,
    1.5: 1500,
    "Thu, 01 Jan 1970 00:01:40 GMT": 90_000,
    "Thursday, 01-Jan-70 00:01:40 GMT": 90_000,
    "Thu Jan  1 00:01:40 1970": 90_000,
    "Thu, 01 Jan 1970 00:00:01 GMT": 0,
    soon: null,
    "Mon, 99 Foo 1970 00:00:01 GMT": null,
    "": null,
    "-1": null,
    1e999: null,
  };
  for (const [value, ms] of Object.entries(values)) {
    assert.equal(parseRetryAfter(value, 10_000), ms, value);
  }
  assert.equal(parseRetryAfter(undefined, 0), null);
  // The three forms of the RFC 9110 example are the same instant in any year and time zone.
  for (const [now, year] of [
    ["1994-11-06T08:48:37Z", 1994],
    ["2026-11-06T08:48:37Z", 2026],
    ["2071-11-06T08:48:37Z", 2071],
  ]) {
    const short = String(year).slice(2);
    for (const date of [
      `Sun, 06 Nov ${year} 08:49:37 GMT`,
      `Sunday, 06-Nov-${short} 08:49:37 GMT`,
      `Sun Nov  6 08:49:37 ${year}`,
    ]) {
      assert.equal(parseRetryAfter(date, Date.parse(now)), 60_000, date);
    }
  }
  assert.equal(parseRetryAfter("Sunday, 06-Nov-94 08:49:37 GMT", Date.parse("2026-01-01")), 0, "not 2094");
  const newYear = Date.parse("2099-12-31T23:59:50Z");
  assert.equal(parseRetryAfter("Friday, 01-Jan-00 00:00:00 GMT", newYear), 10_000, "2100");
});

test("ids are 32 hex digits and unique", () => {
  const ids = new Set(Array.from({ length: 1000 }, newId));
  assert.equal(ids.size, 1000);
  assert.ok([...ids].every((id) => /^[0-9a-f]{32}$/.test(id)));
});

// Routing

const [A, B, C] = ["a", "b", "c"].map((name) => Endpoint.parse(`http://${name}:8080`));
const LOW = { high: 0, low: 0 };
const HIGH = { high: 0x80000000, low: 0 };

function view(epoch, leaders) {
  const nodes = ["a", "b"].map((name) => ({ node_id: name, endpoint: `http://${name}:8080` }));
  const replicas = nodes.map(({ node_id }) => ({ node_id, role: "voter" }));
  const shards = leaders.map((leader, index) => ({ shard_id: `s${index}`, leader, replicas }));
  const tokens = [
    ["7fffffffffffffff", "s0"],
    ["ffffffffffffffff", "s1"],
  ];
  return new TopologyView({ epoch, nodes, shards, tokens });
}

function routing(uniform = () => 0) {
  const time = { now: 0 };
  return { time, router: new Router([C], () => time.now, uniform) };
}

test("without a topology the seeds are used", () => {
  const { router } = routing();
  assert.ok(router.needsTopology);
  assert.equal(router.choose({ hash: LOW }), C);
  router.loadFailed();
  assert.ok(!router.needsTopology);
});

test("a key is routed to its leader, or to a replica if there is none", () => {
  const { router } = routing();
  router.install(view(1, ["a", "b"]), C);
  assert.deepEqual([router.choose({ hash: LOW }), router.choose({ hash: HIGH })], [A, B]);
  assert.ok([A, B].includes(router.choose()));
  router.install(view(2, [null, "b"]), C);
  assert.ok([A, B].includes(router.choose({ hash: LOW })));
});

test("reads that may lag are spread over replicas", () => {
  const draws = [0, 0.9];
  const { router } = routing(() => draws.shift());
  router.install(view(1, ["a", "a"]), C);
  const chosen = [1, 2].map(() => router.choose({ hash: LOW, anyReplica: true }));
  assert.deepEqual(new Set(chosen), new Set([A, B]));
});

test("a failed node is suspended with exponential backoff, then probed once", () => {
  const { router, time } = routing();
  const choose = () => router.choose({ hash: LOW });
  router.install(view(1, ["a", "a"]), C);
  router.failed(A);
  assert.equal(choose(), B);
  time.now = 300;
  assert.equal(choose(), A);
  assert.equal(choose(), B, "one probe at a time");
  router.failed(A);
  time.now = 600;
  assert.equal(choose(), B);
  time.now = 900;
  assert.equal(choose(), A);
  router.succeeded(A);
  assert.deepEqual([choose(), choose()], [A, A]);
});

test("if all nodes are suspended, the one due first is used", () => {
  const { router, time } = routing();
  router.install(view(1, ["a", "a"]), C);
  for (const endpoint of [B, A, C]) {
    router.failed(endpoint);
    time.now += 10;
  }
  assert.equal(router.choose({ hash: LOW }), B);
  assert.equal(router.choose({ hash: LOW, avoid: B }), A);
});

test("an older epoch is never installed", () => {
  const { router } = routing();
  assert.ok(router.install(view(5, ["a", "a"]), C));
  assert.ok(!router.install(view(4, ["b", "b"]), C));
  assert.equal(router.choose({ hash: LOW }), A);
  assert.ok(router.install(view(5, ["b", "b"]), C), "the same epoch is accepted");
  assert.deepEqual([router.recordEpoch(5), router.recordEpoch(6), router.recordEpoch(6)], [false, true, false]);
  assert.ok(router.stale);
  router.install(view(6, ["a", "a"]), C);
  assert.ok(!router.stale);
});

test("a refresh tries every node, failed ones last", () => {
  const { router } = routing(Math.random);
  router.install(view(1, ["a", "b"]), C);
  router.failed(A);
  const order = router.refreshOrder();
  assert.deepEqual(new Set(order), new Set([A, B, C]));
  assert.equal(order.at(-1), A);
});

test("a token table with unknown shards is rejected", () => {
  const tokens = [["0000000000000000", "s"]];
  assert.throws(() => new TopologyView({ epoch: 1, nodes: [], shards: [], tokens }), /not listed/);
});

test("endpoints", () => {
  const good = {
    "http://host": "http://host:80",
    "HTTPS://Host": "https://host:443",
    "http://host:8080/": "http://host:8080",
    "http://[::1]:8080/base/": "http://[::1]:8080/base",
  };
  for (const [text, url] of Object.entries(good)) {
    assert.equal(Endpoint.parse(text).url, url);
  }
  assert.equal(Endpoint.parse("http://host:80").hostHeader, "host");
  assert.equal(Endpoint.parse("http://[::1]:81").hostHeader, "[::1]:81");
  assert.equal(Endpoint.parse("http://host/"), Endpoint.parse("http://HOST:80"));
  const bad = ["", "host:80", "ftp://h", "http://", "http:h", "http:\\\\h", "http://h?a", "http://h#", "http://h h",
    "http://ä", "http://h:99999", "urn:themis:x", " http://h", "http://h\n"]; // prettier-ignore
  for (const text of bad) {
    assert.throws(() => Endpoint.parse(text), RangeError, text);
  }
  assert.throws(
    () => Endpoint.parse("http://user:s3cret@h"),
    (error) => !error.message.includes("s3cret"),
  );
});

test("invalid options are rejected", () => {
  const endpoints = ["http://h"];
  const bad = [
    { endpoints: [] }, { endpoints: "" }, { endpoints: 5 }, { endpoints: ["h"] }, { endpoints, namespace: "" },
    { endpoints, namespace: "a/b" }, { endpoints, timeout: 0 }, { endpoints, timeout: NaN }, { endpoints, timeout: 1e9 },
    { endpoints, maxRetries: -1 }, { endpoints, maxRetries: 1.5 }, { endpoints, parallel: 0 },
    { endpoints, refreshInterval: 0 }, { endpoints, userAgent: "a\r\nb" }, { endpoints, userAgent: "" },
    { endpoints, parseDecimal: "exact" }, { endpoints, retry: { attemptTimeoutMs: 0 } },
    { endpoints, retryBudget: { ratio: -1 } },
  ]; // prettier-ignore
  for (const options of bad) {
    assert.throws(() => checkOptions(options), ConfigurationError, JSON.stringify(options));
  }
});
