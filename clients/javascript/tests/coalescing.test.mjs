// Concurrent calls share requests, and keep their own outcomes. The node answers only when a test tells it to.

import assert from "node:assert/strict";
import { on, once } from "node:events";
import { createServer } from "node:http";
import { json } from "node:stream/consumers";
import { test } from "node:test";
import { Endpoint, TransportRequest } from "../dist/esm/index.js";
import { CoalescingTransport } from "../dist/esm/transport/coalescing.js";
import { NodeTransport } from "../dist/esm/transport/node.js";

const POOL_SIZE = 5;
const ANNOUNCEMENT = { "Themis-Multiplex": "64" };
const frame = (index, status, body) => `${index} ${status} 9 ${Buffer.byteLength(body)}\nETag: "7"${body}`;
const text = async (call) => Buffer.from((await call).body).toString();

/** Starts a node that leaves one call unanswered. */
async function start(t, announcement = ANNOUNCEMENT) {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const requests = on(server, "request");
  const endpoint = Endpoint.parse(`http://127.0.0.1:${server.address().port}`);
  const transport = new CoalescingTransport(new NodeTransport({ poolSize: POOL_SIZE }));
  t.after(() => {
    transport.close();
    server.close();
    server.closeAllConnections();
  });
  const call = (name, { headers, path = "/entity/", ...options } = {}) => {
    const request = new TransportRequest("GET", endpoint, path + name, { "X-Request-Id": name, ...headers }, "");
    const sent = transport.send(request, { timeoutMs: 60_000, ...options });
    sent.catch(() => undefined);
    return sent;
  };
  const next = async () => {
    const [request, response] = (await requests.next()).value;
    const parts = request.url === "/multiplex" ? (await json(request)).requests : [{ target: request.url }];
    return { names: parts.map((part) => part.target.split("/").pop()).join(), response };
  };
  const first = call("first");
  (await next()).response.writeHead(200, announcement).end();
  await first;
  call("stuck");
  await next();
  return { call, next, nextTwo: async () => [(await next()).names, (await next()).names].sort() };
}

test("a slow part holds up neither its batch nor later calls", async (t) => {
  const { call, next } = await start(t);
  const [slow, fast] = [call("slow"), call("fast")];
  const { response } = await next();
  for (const byte of Buffer.from(frame(1, 404, "é\n"))) {
    response.write(Buffer.of(byte));
  }
  assert.deepEqual(await fast, { status: 404, headers: { etag: '"7"' }, body: Buffer.from("é\n") });
  call("slow");
  call("other");
  assert.equal((await next()).names, "slow,other");
  response.destroy();
  await assert.rejects(slow, { kind: "lost", sent: true });
});

test("an abort ends only its call, and the last call frees the connection", async (t) => {
  const { call, next } = await start(t);
  const controller = new AbortController();
  const [aborted, patient] = [call("aborted", { signal: controller.signal }), call("patient")];
  const { response } = await next();
  controller.abort();
  await assert.rejects(aborted, { name: "AbortError" });
  response.write(frame(1, 200, "b"));
  await once(response, "close");
  assert.equal(await text(patient), "b");
});

test("a call that times out before a connection is free is never sent", async (t) => {
  const { call, next } = await start(t);
  let busy;
  for (let count = 1; count < POOL_SIZE; count++) {
    call("query", { path: "/" });
    busy = await next();
  }
  call("patient");
  await assert.rejects(call("hasty", { timeoutMs: 20 }), { kind: "timeout", sent: false });
  busy.response.end();
  assert.equal((await next()).names, "patient");
});

test("the parts of a refused batch go alone, and so do later calls", async (t) => {
  const { call, next, nextTwo } = await start(t);
  const calls = [call("a"), call("b")];
  (await next()).response.writeHead(404).end();
  for (const { names, response } of [await next(), await next()]) {
    response.writeHead(200, ANNOUNCEMENT).end(names);
  }
  assert.deepEqual(await Promise.all(calls.map(text)), ["a", "b"]);
  call("c");
  call("d");
  assert.deepEqual(await nextTwo(), ["c", "d"]);
});

test("a batch that may have been carried out is not repeated", async (t) => {
  const { call, next } = await start(t);
  const [a, b] = [call("a"), call("b")];
  (await next()).response.writeHead(504).end();
  assert.deepEqual([(await a).status, (await b).status], [504, 504]);
});

test("calls go alone if a proxy has no backend for a batch", async (t) => {
  const { call, next } = await start(t);
  const calls = [call("a"), call("b")];
  (await next()).response.writeHead(503).end();
  await Promise.all(calls);
  call("a");
  call("b");
  assert.match((await next()).names, /^[ab]$/);
});

test("a malformed response fails its calls", async (t) => {
  for (const body of ["", "<html>".repeat(10), frame(2, 200, ""), "0 200 9 999999999\n"]) {
    const { call, next } = await start(t);
    const calls = [call("a"), call("b")];
    (await next()).response.end(body);
    await Promise.all(calls.map((one) => assert.rejects(one, { kind: "protocol", sent: true })));
  }
});

test("only calls with the same credentials share a request", async (t) => {
  const { call, nextTwo } = await start(t);
  call("a");
  call("b", { headers: { Authorization: "other" } });
  call("c");
  assert.deepEqual(await nextTwo(), ["a,c", "b"]);
});

test("a node that announces no limit gets no batch", async (t) => {
  const { call, nextTwo } = await start(t, {});
  call("a");
  call("b");
  assert.deepEqual(await nextTwo(), ["a", "b"]);
});

test("a burst is limited by the pool size", async (t) => {
  const { call, next } = await start(t);
  [..."abcdef"].forEach((name) => call(name));
  const { names, response } = await next();
  assert.equal(names, "a,b,c,d");
  response.end([0, 1, 2, 3].map((index) => frame(index, 200, "")).join(""));
  assert.equal((await next()).names, "e,f");
});
