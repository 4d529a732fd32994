// The search of a collection: its requests, and its results from a real server.

import assert from "node:assert/strict";
import { test } from "node:test";
import { z } from "zod";
import { connect } from "../dist/esm/index.js";
import { FakeTransport, jsonResponse } from "../dist/esm/testing.js";
import { liveTests } from "./databases.mjs";

const live = liveTests();
const [one, two] = [new Date("2026-01-01T00:00:00Z"), new Date("2026-02-01T00:00:00Z")];
const Millis = z.codec(z.number(), z.date(), { decode: (ms) => new Date(ms), encode: (at) => at.getTime() });
const Product = z.object({
  title: z.string(),
  reviews: z.array(z.object({ text: z.string(), at: z.date() })),
  sold: z.array(Millis),
  serial: z.bigint(),
});
const PRODUCTS = {
  buds: { title: "Wireless <b>headphones</b>", reviews: [], sold: [one, two], serial: 2n ** 60n },
  cans: { title: "Studio monitors", reviews: [{ text: "Fine headphones", at: one }], sold: [two], serial: 1n },
};

live("a search encodes its filter, and decodes documents and facets, by the schema", async (db) => {
  const products = db.collection("products", Product);
  await products.putMany(PRODUCTS);
  const fields = { title: 9, "reviews[*].text": 1 };
  const facets = ["sold", "serial", "reviews[*].at"];
  const found = await products.search("hedphones", { fields, facets, highlight: true, limit: 1 });
  assert.equal(found.total, 2);
  assert.deepEqual(
    found.hits.map(({ document, highlights }) => [document, highlights]),
    [
      [
        await products.findOne({ _key: "buds" }),
        { title: ["Wireless &lt;b&gt;<mark>headphones</mark>&lt;/b&gt;"], "reviews[*].text": [] },
      ],
    ],
  );
  const counts = (path) => found.facets[path].map(({ value, count }) => [value, count]).flat();
  assert.deepEqual(facets.map(counts), [
    [two, 2, one, 1],
    [1n, 1, 2n ** 60n, 1],
    [one, 1],
  ]);
  assert.equal((await db.query(found.aql, found.bindVars))[0].total, 2);
  for (const [filter, key] of [
    [{ sold: one }, "buds"],
    [{ title: /^studio/i }, "cans"],
  ]) {
    const { hits } = await products.search("headphones", { fields: Object.keys(fields), filter });
    assert.deepEqual(
      hits.map(({ document, highlights }) => [document._key, highlights]),
      [[key, {}]],
    );
  }
});

live("hits are grouped, sorted and projected", async (db) => {
  const products = db.collection("products", Product);
  await products.putMany({ ...PRODUCTS, spare: { ...PRODUCTS.cans, title: "Spare pads" } });
  const options = {
    groupBy: "serial",
    sort: { title: 1 },
    projection: ["title", "sold"],
    facets: ["sold"],
    facetLimit: 1,
  };
  const found = await products.search("", options);
  assert.deepEqual(
    found.hits.map(({ document }) => [document._key, document.sold, document.serial]),
    [
      ["spare", [two], undefined],
      ["buds", [one, two], undefined],
    ],
  );
  assert.deepEqual([found.total, found.facetsOmitted], [2, { sold: 1 }]);
});

live("an untyped search takes a typed array, and a missing collection has no matches", async (db) => {
  const notes = db.collection("notes");
  const none = await notes.search("tea", { facets: ["constructor"] });
  assert.deepEqual([none.hits, none.total, none.facets], [[], 0, { constructor: [] }]);
  await notes.putMany({ a: { embedding: [1, 0] }, b: { embedding: [0, 1] } });
  const { hits } = await notes.search("", { vector: Float32Array.of(0, 1), limit: 1 });
  assert.deepEqual(hits[0].document, await notes.get("b"));
  await assert.rejects(
    db.transaction((tx) => tx.collection(notes).search("tea")),
    { name: "ConfigurationError", message: /not run in a transaction/ },
  );
});

test("a search reads with the client's consistency and session", async () => {
  const stats = { writes_executed: 0, writes_ignored: 0, documents_scanned: 0, documents_looked_up: 0 };
  const reply = { hits: [], total: 0, aql: "", bind_vars: {}, warnings: [] };
  const transport = new FakeTransport(() =>
    jsonResponse(200, { ...reply, stats: { ...stats, execution_time_s: 0, memory_bytes_max: 0 } }),
  );
  const db = connect("http://fake", { transport, discover: false, consistency: "bounded", maxLagMs: 7 });
  db.mergeSession("shard_001:5");
  await db.collection("a").search("tea");
  await db.collection("a").search("tea", { consistency: "snapshot" });
  const sent = transport.requests.map((request) => [JSON.parse(request.body), request.headers["Themis-Session"]]);
  assert.deepEqual(
    sent.map(([{ consistency, max_lag_ms: lag }, session]) => [consistency, lag, session]),
    [
      ["bounded", 7, "shard_001:5"],
      ["snapshot", undefined, undefined],
    ],
  );
});

test("unknown fields and options are refused before a request", async () => {
  const transport = new FakeTransport(() => jsonResponse(200, {}));
  const products = connect("http://fake", { transport }).collection("products", Product);
  for (const [options, message] of [
    [{ fields: ["reviews[*].typo"] }, /unknown field reviews.typo/],
    [{ fields: "title" }, /fields must be/],
    [{ facets: "title" }, /facets must be/],
    [{ facets: ["typo"] }, /unknown field/],
    [{ filter: { typo: 1 } }, /unknown field/],
    [{ vectorField: "typo" }, /unknown field/],
    [{ groupBy: "typo" }, /unknown field/],
    [{ sort: "-typo" }, /unknown field/],
    [{ projection: { typo: 0 } }, /unknown field/],
    [{ projection: "title" }, /projection must be/],
    [{ stop_words: [] }, /stop_words/],
  ]) {
    await assert.rejects(products.search("tea", options), { name: "ConfigurationError", message });
  }
  assert.equal(transport.requests.length, 0);
});
