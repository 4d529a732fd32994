// AQL queries: paging, cursor lifetime, retries and error positions.

import assert from "node:assert/strict";
import { test } from "node:test";
import {
  BadRequestError,
  ConfigurationError,
  ConflictError,
  EncodingError,
  NotFoundError,
  QueryConflictError,
  QueryError,
  ThemisClient,
  TransportError,
} from "../dist/esm/index.js";
import { FakeTransport, problemResponse } from "../dist/esm/testing.js";
import { connect, FAST_RETRY, serve } from "./connect.mjs";
import { until } from "./scripted_server.mjs";

const TEXT = "FOR u IN users RETURN u";
const numbers = (count) => Array.from({ length: count }, (_, index) => index);

async function setUp(t, rows, options = {}, nodes = 1) {
  const server = await serve(t, nodes);
  server.queries.rows = rows;
  return { server, client: connect(t, server.urls, { retry: FAST_RETRY, ...options }) };
}

const lines = (server) => server.requests().map(({ method, target }) => `${method} ${target}`);

test("query returns the rows of all pages, with warnings and statistics", async (t) => {
  const { server, client } = await setUp(t, numbers(2500));
  server.queries.warnings = [{ code: 1562, message: "division by zero" }];
  const { results, cursor, warnings, stats, queryId } = await client.query(TEXT);
  assert.deepEqual(results, numbers(2500));
  assert.deepEqual([cursor, warnings, stats.execution_time_s], [undefined, server.queries.warnings, 0.1]);
  assert.equal(queryId, "q-1");
  assert.deepEqual(lines(server), ["POST /query/aql", "POST /query/cursor/q-1", "POST /query/cursor/q-1"]);
});

test("the client's namespace, the parameters and the options go with the query", async (t) => {
  const { server, client } = await setUp(t, [], { namespace: "shop", consistency: "bounded", maxLagMs: 50 });
  await client.query(TEXT, { "@from": "users", large: 9007199254740993n }, { fullCount: true, maxRuntimeMs: 500 });
  await client.query(TEXT, {}, { namespace: "other", consistency: "strong", batchSize: 7, queryId: "mine" });
  const bodies = server.requests().map(({ body }) => body);
  assert.match(bodies[0], /"params":\{"@from":"users","large":9007199254740993\}/);
  assert.deepEqual(JSON.parse(bodies[0]).namespace, "shop");
  assert.deepEqual(JSON.parse(bodies[0]).options, {
    full_count: true,
    max_runtime_ms: 500,
    consistency: "bounded",
    max_lag_ms: 50,
  });
  assert.deepEqual(JSON.parse(bodies[1]), {
    query: TEXT,
    params: {},
    namespace: "other",
    batch_size: 7,
    query_id: "mine",
    options: { consistency: "strong" },
  });
});

test("queries update the session, and send it for follower reads", async (t) => {
  const { server, client } = await setUp(t, []);
  await client.query(TEXT);
  await client.query(TEXT);
  await client.query(TEXT, {}, { consistency: "eventual" });
  const sent = server.requests().map(({ headers }) => headers["themis-session"]);
  assert.deepEqual(sent, [undefined, undefined, "shard_001:2"]);
  client.mergeSession(
    numbers(600)
      .map((shard) => `a-rather-long-name-${shard}:1`)
      .join(),
  );
  await client.query(TEXT, {}, { consistency: "eventual" });
  const { headers, body } = server.requests().at(-1);
  assert.deepEqual([headers["themis-session"], JSON.parse(body).options.consistency], [undefined, "strong"]);
});

test("with batchSize, query returns one page and a cursor", async (t) => {
  const { client } = await setUp(t, numbers(25));
  const pages = [];
  let cursor;
  do {
    const page = await client.query(TEXT, {}, { batchSize: 10, cursor });
    pages.push(page.results.length);
    ({ cursor } = page);
  } while (cursor !== undefined);
  assert.deepEqual(pages, [10, 10, 5]);
  const first = await client.query(TEXT, {}, { batchSize: 10 });
  assert.deepEqual((await client.query(TEXT, {}, { cursor: first.cursor })).results, numbers(25).slice(10));
});

test("rows keep large integers", async (t) => {
  const { client } = await setUp(t, ["9007199254740993", "[1]"]);
  assert.deepEqual((await client.query(TEXT)).results, [9007199254740993n, [1]]);
});

test("a stream fetches pages on demand", async (t) => {
  const { server, client } = await setUp(t, numbers(25));
  const rows = client.stream(TEXT, {}, { batchSize: 10 });
  assert.equal(rows.stats, null);
  const found = [];
  for await (const row of rows) {
    if (row === 9) {
      assert.equal(server.requests().length, 1);
    }
    found.push(row);
  }
  assert.deepEqual(found, numbers(25));
  assert.equal(rows.stats.execution_time_s, 0.1);
  assert.deepEqual(lines(server), ["POST /query/aql", "POST /query/cursor/q-1", "POST /query/cursor/q-1"]);
});

test("leaving a loop early closes the cursor", async (t) => {
  const { server, client } = await setUp(t, numbers(25));
  for await (const row of client.stream(TEXT, {}, { batchSize: 10 })) {
    assert.equal(row, 0);
    break;
  }
  assert.equal(lines(server).at(-1), "DELETE /query/cursor/q-1");
  const failing = async () => {
    for await (const row of client.stream(TEXT, {}, { batchSize: 10 })) {
      throw new Error(`cannot use ${row}`);
    }
  };
  await assert.rejects(failing(), /cannot use 0/);
  assert.equal(server.queries.open.size, 0);
});

test("a stream that is cancelled, or fails, closes its query too", async (t) => {
  const { server, client } = await setUp(t, numbers(25));
  const controller = new AbortController();
  const cancelled = client.stream(TEXT, {}, { batchSize: 1, signal: controller.signal });
  await cancelled.next();
  controller.abort();
  await assert.rejects(cancelled.next(), { name: "AbortError" });
  await until(() => server.queries.open.size === 0);
  assert.deepEqual(await cancelled.next(), { done: true, value: undefined });

  const failing = client.stream(TEXT, {}, { batchSize: 1 });
  await failing.next();
  server.faults.push({ path: "/query/cursor/", action: "status", status: 400, code: "query_failed", retryable: false });
  await assert.rejects(failing.next(), QueryError);
  await until(() => server.queries.open.size === 0);
});

test("a lost page is fetched again", async (t) => {
  const { server, client } = await setUp(t, numbers(25));
  server.faults.push({ path: "/query/cursor/", action: "close_after_commit", times: 2 });
  const found = [];
  for await (const row of client.stream(TEXT, {}, { batchSize: 10 })) {
    found.push(row);
  }
  assert.deepEqual(found, numbers(25));
  assert.equal(server.requests().length, 5);
});

test("a cursor is kept alive while the consumer is busy", async (t) => {
  const { server, client } = await setUp(t, numbers(25));
  const found = [];
  for await (const row of client.stream(TEXT, {}, { batchSize: 10, idleTtlS: 0.06 })) {
    if (row === 5) {
      await until(() => server.requests().length >= 4);
    }
    found.push(row);
  }
  assert.deepEqual(found, numbers(25));
  const sizes = server.requests().map(({ body }) => JSON.parse(body).batch_size);
  assert.deepEqual(sizes.slice(0, 4), [10, 1, 1, 1]);
  assert.ok(sizes.slice(4).includes(10));
});

test("a keep-alive error is thrown by a later read", async (t) => {
  const { server, client } = await setUp(t, numbers(25));
  const rows = client.stream(TEXT, {}, { batchSize: 2, idleTtlS: 0.06 });
  await rows.next();
  server.faults.push({
    path: "/query/cursor/",
    action: "status",
    status: 410,
    code: "query_stopped",
    retryable: false,
  });
  await until(() => server.requests().length === 2);
  assert.deepEqual(await rows.next(), { done: false, value: 1 });
  await assert.rejects(rows.next(), { code: "query_stopped" });
});

test("pages are fetched from the node that runs the query", async (t) => {
  const { server, client } = await setUp(t, numbers(50), {}, 3);
  await client.query(TEXT, {}, { batchSize: 50 });
  for (let count = 0; count < 5; count++) {
    server.log.length = 0;
    for await (const row of client.stream(TEXT, {}, { batchSize: 10 })) {
      assert.ok(row >= 0);
    }
    assert.equal(new Set(server.requests().map(({ node }) => node)).size, 1);
  }
});

const READING = [TEXT, "RETURN inserted", "FOR x IN last_updates RETURN x", "RETURN removes"];
const CHANGING = [
  "INSERT {} INTO users",
  "for u in users remove u in users",
  "RETURN 1 // no Update here",
  "FOR i IN 1..2 REPLACE i WITH {} IN c",
  "RETURN 1INSERT",
  "upsert\n{} insert {} update {} in c",
];

test("a read-only query is retried after a lost response", async (t) => {
  for (const text of READING) {
    const { server, client } = await setUp(t, [1]);
    server.faults.push({ path: "/query/aql", action: "close_after_commit" });
    assert.deepEqual((await client.query(text)).results, [1], text);
    assert.equal(server.requests().length, 2, text);
  }
});

test("a query that may change data and has no key is never sent again once it may have arrived", async (t) => {
  for (const text of CHANGING) {
    const { server, client } = await setUp(t, [1], { idempotencyKeys: false });
    server.faults.push({ path: "/query/aql", action: "close_after_commit" });
    const error = await client.query(text).catch((caught) => caught);
    assert.ok(error instanceof TransportError && error.outcomeUnknown, text);
    server.faults.push({ path: "/query/aql", action: "status", status: 503, code: "no_leader" });
    await assert.rejects(client.query(text), { code: "no_leader", attempts: 1 }, text);
    assert.equal(server.requests().length, 2, text);
  }
});

test("a writing query fails over after a refused connection", async (t) => {
  const { server, client } = await setUp(t, [1], {}, 2);
  await server.stopNode(0); // before the client connects, so that no query is lost on a stale connection
  await client.topology();
  for (let count = 0; count < 8; count++) {
    assert.deepEqual((await client.query(CHANGING[0])).results, [1]);
  }
});

test("the attempt timeout does not apply to queries", async (t) => {
  const { server, client } = await setUp(t, [1], { retry: { ...FAST_RETRY, attemptTimeoutMs: 20 } });
  server.faults.push({ path: "/query/aql", action: "delay", ms: 100 });
  assert.deepEqual((await client.query(TEXT)).results, [1]);
  assert.equal(server.requests().length, 1);
  server.faults.push({ path: "/query/aql", action: "delay", ms: 1000 });
  await assert.rejects(client.query(TEXT, {}, { timeout: 50 }), { name: "TimeoutError" });
});

test("a query that writes carries the caller's key, a generated one or none", async (t) => {
  const { server, client } = await setUp(t, [1]);
  for (const idempotencyKey of ["order-17", undefined, false]) {
    await client.query(CHANGING[0], {}, { idempotencyKey });
  }
  await client.query(TEXT);
  const [given, generated, ...none] = server.requests().map(({ headers }) => headers["idempotency-key"]);
  assert.deepEqual([given, generated.length, none], ["order-17", 32, [undefined, undefined]]);
});

function failingClient(t, status, code, members) {
  const transport = new FakeTransport(() => problemResponse(status, code, { members }));
  const client = new ThemisClient({ endpoints: ["http://a:8080"], transport });
  t.after(() => client.close());
  return client;
}

test("an error shows its line and column", async (t) => {
  const members = { detail: "expected IN", error_num: 1501, line: 2, column: 7 };
  const text = "// all\nFOR f flights\nRETURN f";
  const error = await failingClient(t, 400, "query_syntax", members)
    .query(text)
    .catch((caught) => caught);
  assert.ok(error instanceof QueryError && error instanceof BadRequestError);
  assert.deepEqual([error.line, error.column, error.errorNum, error.writesExecuted], [2, 7, 1501, 0]);
  assert.equal(error.query, text);
  assert.ok(error.message.endsWith("\n  FOR f flights\n        ^ line 2, column 7"), error.message);
  assert.ok(error.stack.includes("^ line 2, column 7"));
});

for (const [what, text, column, shown] of [
  ["tabs are preserved", "\tRETURN x", 9, "\n  \tRETURN x\n  \t       ^ line 1, column 9"],
  ["at the end of the line", "RETURN", 7, "\n  RETURN\n        ^ line 1, column 7"],
  [
    "wide characters have wide blanks",
    'RETURN "東京" x',
    13,
    '\n  RETURN "東京" x\n          \u3000\u3000  ^ line 1, column 13',
  ],
  [
    "a surrogate pair counts as one character",
    'RETURN "𝒳" x',
    12,
    '\n  RETURN "𝒳" x\n             ^ line 1, column 12',
  ],
]) {
  test(`error position: ${what}`, async (t) => {
    const client = failingClient(t, 400, "query_invalid", { line: 1, column });
    const error = await client.explain(text).catch((caught) => caught);
    assert.ok(error.message.endsWith(shown), JSON.stringify(error.message));
  });
}

test("a long line is truncated around the error", async (t) => {
  const client = failingClient(t, 400, "query_invalid", { line: 1, column: 5001 });
  const { message } = await client.query(`${"a".repeat(5000)}?${"b".repeat(5000)}`).catch((caught) => caught);
  const [line, mark] = message.split("\n").slice(-2);
  assert.equal(line[mark.indexOf("^")], "?");
  assert.ok(line.length < 120);
});

test("query errors have specific classes, with or without a position", async (t) => {
  const conflict = await failingClient(t, 409, "query_conflict", { writes_executed: 3 })
    .query(TEXT)
    .catch((caught) => caught);
  assert.ok(
    conflict instanceof QueryConflictError && conflict instanceof QueryError && conflict instanceof ConflictError,
  );
  assert.deepEqual([conflict.writesExecuted, conflict.line, conflict.message.includes("\n")], [3, null, false]);
  await assert.rejects(failingClient(t, 410, "query_stopped").query(TEXT), QueryError);
  await assert.rejects(failingClient(t, 404, "cursor_not_found").query(TEXT, {}, { cursor: "5:q-1" }), NotFoundError);
});

test("invalid arguments are rejected without a request", async (t) => {
  const { server, client } = await setUp(t, []);
  for (const [text, params, options, kind] of [
    [5, {}, {}, ConfigurationError],
    [TEXT, {}, { batchSize: 0 }, ConfigurationError],
    [TEXT, {}, { cursor: "q-1" }, ConfigurationError],
    [TEXT, {}, { cursor: 7 }, ConfigurationError],
    [TEXT, {}, { queryId: "a b" }, ConfigurationError],
    [TEXT, {}, { namespace: "a b" }, ConfigurationError],
    [TEXT, {}, { timeout: -1 }, ConfigurationError],
    [TEXT, { x: undefined }, {}, EncodingError],
    [TEXT, { x: NaN }, {}, EncodingError],
  ]) {
    await assert.rejects(client.query(text, params, options), kind);
    const streaming = async () => client.stream(text, params, options).next();
    await assert.rejects(streaming(), kind);
  }
  assert.deepEqual(server.requests(), []);
});
