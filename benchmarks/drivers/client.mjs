// `node client.mjs MODULE URL FOLDER`: the counterpart of client.py. The CPU time includes V8's background threads.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";

const END = "-- end of the answer --";
const ROUND = [
  ["putMany", "orders"],
  ["batchPut", "orders"],
  ["batchGet", "orders"],
  ["batchDelete", "orders"],
  ["putMany", "events"],
];

const [module, url, folder] = process.argv.slice(2);
const { MongoClient, connect } = await import(module);
const isMongoDb = url.startsWith("mongodb:");
const database = isMongoDb ? new MongoClient(url).db("bench") : connect(url);

function themisdb(name) {
  const { client } = database;
  const keys = (rows) => rows.map((row) => row._key);
  const entries = (rows) => rows.map((row) => [row._key, row]);
  return {
    putMany: (rows) => database.collection(name).putMany(rows),
    batchPut: async (rows) => (await client.batchPut("document", name, entries(rows))).ok.length,
    batchGet: async (rows) => (await client.batchGet("document", name, keys(rows))).ok.length,
    batchDelete: async (rows) => (await client.batchDelete("document", name, keys(rows))).ok.length,
  };
}

function mongodb(name) {
  const handle = database.collection(name);
  const byKey = (rows) => ({ _id: { $in: rows.map((row) => row._id) } });
  const replace = (row) => ({ replaceOne: { filter: { _id: row._id }, replacement: row, upsert: true } });
  return {
    putMany: async (rows) => (await handle.insertMany(rows)).insertedCount,
    batchPut: async (rows) => (await handle.bulkWrite(rows.map(replace))).matchedCount,
    batchGet: async (rows) => (await handle.find(byKey(rows)).toArray()).length,
    batchDelete: async (rows) => (await handle.deleteMany(byKey(rows))).deletedCount,
  };
}

function read(data) {
  const text = readFileSync(join(folder, `${data}.json`), "utf8");
  const rows = JSON.parse(isMongoDb ? text.replaceAll('"_key"', '"_id"') : text);
  return rows.map((row) => ("at" in row ? Object.assign(row, { at: new Date(row.at) }) : row));
}

const orders = read("orders");
for await (const name of createInterface(process.stdin)) {
  const operations = (isMongoDb ? mongodb : themisdb)(name);
  // insertMany adds an _id to each event.
  const loaded = { orders, events: read("events") };
  for (const [operation, data] of ROUND) {
    const began = process.cpuUsage();
    const count = await operations[operation](loaded[data]);
    const { user, system } = process.cpuUsage(began);
    assert.equal(count, loaded[data].length, operation);
    console.log(JSON.stringify([operation, data, (user + system) / 1000]));
  }
  console.log(END);
}
