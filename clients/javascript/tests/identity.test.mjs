// Discovered endpoints are used only after their cluster id is verified, and verification never delays a call.

import assert from "node:assert/strict";
import { test } from "node:test";
import { Endpoint } from "../dist/esm/index.js";
import { Router } from "../dist/esm/routing/router.js";
import { TopologyView } from "../dist/esm/routing/topology.js";
import { connect, newUuid, FAST_RETRY, serve } from "./connect.mjs";
import { until } from "./scripted_server.mjs";

const write = (client, key = newUuid()) => client.put("document", "users", key, { private: true });

async function cluster(t, nodes, clusterId) {
  const server = await serve(t, nodes);
  server.clusterId = clusterId;
  return server;
}

test("no data reaches another cluster at a published address", async (t) => {
  const [here, there] = [await cluster(t, 1, "aa"), await cluster(t, 1, "bb")];
  there.published = [here.url()];
  const client = connect(t, [there.url()], { token: "s3cr3t" });
  await write(client);
  await until(() => here.log.length > 0);
  const members = { owner: here.url(), epoch: 1 };
  there.faults = [{ action: "status", status: 421, code: "wrong_shard", members }];
  for (let call = 0; call < 20; call++) {
    await write(client);
  }
  await client.topology();
  await client.batchPut("document", "users", { alice: {}, bob: {} });
  assert.deepEqual([there.store.size, here.store.size], [23, 0]);
  // It received one verification request, without the token.
  assert.deepEqual(
    here.log.map(({ target, headers }) => [target, headers.authorization]),
    [["/health/live", undefined]],
  );
});

test("calls go to the leaders once they are verified", async (t) => {
  const server = await cluster(t, 3, "aa");
  const client = connect(t, [server.url(0)]);
  await write(client);
  assert.equal(server.requests()[0].node, 0, "the first call does not wait for verification");
  await until(async () => {
    await write(client);
    return new Set(server.requests().map(({ node }) => node)).size === 3;
  });
  assert.equal(server.log.filter(({ target }) => target === "/health/live").length, 2, "each node is verified once");
});

test("unreachable published addresses do not delay calls", async (t) => {
  const server = await cluster(t, 3, "aa");
  server.faults = [{ action: "stall_head", path: "/health/live", times: Infinity }];
  const client = connect(t, [server.url(0)], { maxRetries: 0 });
  for (let call = 0; call < 20; call++) {
    await write(client);
  }
  assert.deepEqual(new Set(server.requests().map(({ node }) => node)), new Set([0]));
});

test("with discover: false only the configured endpoints are used", async (t) => {
  for (const clusterId of [undefined, "aa"]) {
    const server = await cluster(t, 3, clusterId);
    const members = { owner: server.url(2), epoch: 1 };
    server.faults = [{ action: "status", status: 421, code: "wrong_shard", members }];
    const client = connect(t, [server.url(0), server.url(1)], { discover: false, retry: FAST_RETRY });
    for (let call = 0; call < 20; call++) {
      await write(client);
    }
    assert.deepEqual(new Set(server.log.map(({ node }) => node)), new Set([0, 1]));
  }
});

test("a node that starts later is verified by the next refresh", async (t) => {
  const server = await cluster(t, 2, "aa");
  await server.stopNode(1);
  const client = connect(t, [server.url(0)], { refreshInterval: 20 });
  await write(client);
  await until(() => server.topologyFetches() > 2);
  await server.startNode(1);
  await until(async () => {
    await write(client);
    return server.requests().some(({ node }) => node === 1);
  });
});

test("calls fail while a node is too old, and work after its upgrade", async (t) => {
  const server = await cluster(t, 2, "aa");
  server.versions = ["dev", "0.6.0"];
  const client = connect(t, [server.url(0)]);
  const message = /^node node-1 runs ThemisDB 0.6.0, but this SDK needs 0.7 or later: upgrade the cluster/;
  await assert.rejects(write(client), { name: "ConfigurationError", message });
  await assert.rejects(client.collection("users").putMany([{}]), { name: "ConfigurationError", message });
  assert.equal(server.log.length, server.topologyFetches());
  server.versions = ["dev", "0.10.0"];
  await write(client);
});

// Decisions, without sockets

const [GIVEN, PUBLISHED] = ["given", "published"].map((name) => Endpoint.parse(`http://${name}:8080`));

function view(clusterId, epoch = 1) {
  const nodes = [{ node_id: "a", endpoint: PUBLISHED.url }];
  const shards = [{ shard_id: "s", leader: "a", leader_term: epoch, replicas: [{ node_id: "a", role: "voter" }] }];
  return new TopologyView({ epoch, cluster_id: clusterId, nodes, shards, tokens: [["ffffffffffffffff", "s"]] });
}

function routing() {
  const router = new Router(
    [GIVEN],
    () => 0,
    () => 0,
  );
  return { router, chosen: () => router.choose({ hash: { high: 0, low: 0 } }) };
}

test("the nodes of a topology without a cluster id are trusted", () => {
  const { router, chosen } = routing();
  router.install(view(undefined), GIVEN);
  assert.deepEqual([chosen(), router.unverified()], [PUBLISHED, []]);
  router.install(view("aa", 2), PUBLISHED);
  assert.deepEqual([chosen(), router.unverified()], [PUBLISHED, []]);
  router.install(view("aa", 3), GIVEN);
  assert.deepEqual([chosen(), router.unverified()], [PUBLISHED, []]);
});

test("a discovered address that another cluster takes over is dropped", () => {
  const { router, chosen } = routing();
  router.install(view("aa"), GIVEN);
  assert.deepEqual([chosen(), router.unverified()], [GIVEN, [PUBLISHED]]);
  router.recordClusterId(PUBLISHED, "aa");
  assert.deepEqual([chosen(), router.unverified()], [PUBLISHED, []]);
  assert.ok(!router.install(view("bb", 9), PUBLISHED));
  assert.deepEqual([chosen(), router.known(), router.view.epoch], [GIVEN, [GIVEN], 1]);
});

test("a new cluster at a configured address replaces the old one", () => {
  const { router, chosen } = routing();
  router.install(view("aa", 5), GIVEN);
  router.recordClusterId(PUBLISHED, "aa");
  assert.ok(router.install(view("bb", 1), GIVEN));
  assert.deepEqual([chosen(), router.unverified()], [GIVEN, [PUBLISHED]]);
  router.recordClusterId(PUBLISHED, "bb");
  assert.equal(chosen(), PUBLISHED);
});
