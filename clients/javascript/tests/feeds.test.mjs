// Waiting change feeds neither delay other calls nor outlive their client.

import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import { test } from "node:test";
import { LONG_POLLS_MAX } from "../dist/esm/platform/platform.js";
import { FEED_POOL_SIZE } from "../dist/esm/transport/node.js";
import { connect } from "./connect.mjs";
import { until } from "./scripted_server.mjs";

test("250 waiting feeds leave the pool free, keep polling, and end with the client", async (t) => {
  const FEEDS = 250;
  const counts = { connections: 0, waiting: 0, shortPolls: 0 };
  const server = createServer(({ url }, response) => {
    if (url.includes("wait_ms")) {
      counts.waiting++;
      response.on("close", () => counts.waiting--);
      return;
    }
    counts.shortPolls += url.includes("since=p") ? 1 : 0;
    response.writeHead(url === "/topology" ? 404 : 200);
    response.end(url.includes("/changes") ? '{"changes":[],"position":"p","caught_up":true}' : "{}");
  });
  server.on("connection", () => counts.connections++).listen(0, "127.0.0.1");
  server.keepAliveTimeout = 0;
  t.after(() => server.close());
  await once(server, "listening");
  const options = { poolSize: 1, timeout: 3_600_000, retry: { attemptTimeoutMs: 3_600_000 } };
  const client = connect(t, [`http://127.0.0.1:${server.address().port}`], options);
  const rooms = client.collection("rooms");

  const outcomes = Promise.allSettled(Array.from({ length: FEEDS }, () => rooms.changes().next()));
  await until(() => counts.waiting === LONG_POLLS_MAX && counts.shortPolls > 0, 60_000);
  assert.deepEqual(await client.get("document", "rooms", "lobby", { timeout: 60_000 }), {});
  assert.ok(counts.connections <= FEED_POOL_SIZE + 1, String(counts.connections));

  await client.close();
  assert.deepEqual(
    (await outcomes).map(({ reason }) => reason.name),
    Array(FEEDS).fill("ClientClosedError"),
  );
  await until(() => counts.waiting === 0, 60_000);
});
