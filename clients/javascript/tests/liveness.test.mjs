// A statement that writes many documents outlasts the default timeout, but only while its node is alive.

import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate } from "node:timers/promises";
import { ThemisClient, TimeoutError } from "../dist/esm/index.js";
import { LivenessMonitor, SilentNodeFailure } from "../dist/esm/transport/liveness.js";

test("a statement is awaited until its node has been silent for the timeout", async (t) => {
  t.mock.timers.enable({ apis: ["setTimeout"] });
  let isAlive = true;
  let statement, failure;
  const transport = {
    send(request, options) {
      statement = request.method === "POST" ? options : statement;
      const response = { status: 404, headers: {}, body: new Uint8Array() };
      return isAlive && request.method === "GET" ? Promise.resolve(response) : new Promise(() => {});
    },
    close() {},
  };
  const pass = async (seconds) => {
    for (let second = 0; second < seconds; second++) {
      await setImmediate();
      t.mock.timers.tick(1000);
    }
  };
  const client = new ThemisClient({ endpoints: ["http://a"], transport });
  client.query("FOR m IN mails REMOVE m IN mails").catch((error) => (failure = error));
  await pass(100);
  isAlive = false;
  await pass(20);
  assert.equal(failure, undefined);
  await pass(15);
  assert.ok(failure instanceof TimeoutError && failure.outcomeUnknown);
  assert.ok(statement.signal.aborted);
  await client.close();
});

test("a node does not count as silent while requests hold all connections to it", async () => {
  let respond;
  const response = new Promise((resolve) => (respond = resolve));
  const monitor = new LivenessMonitor({ send: () => response }, () => 2);
  const send = (url, silenceMs) => monitor.send({ endpoint: { url } }, silenceMs, 600_000, undefined);
  const busy = Promise.all([send("http://busy", 6), send("http://busy", 6)]);
  await assert.rejects(send("http://silent", 60), SilentNodeFailure);
  respond("rows");
  assert.deepEqual(await busy, ["rows", "rows"]);
});
