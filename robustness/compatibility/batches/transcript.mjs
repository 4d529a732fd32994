// `node transcript.mjs MODULE`: prints the requests, results, errors and warnings of batches.

import { createHash } from "node:crypto";
import { runInNewContext } from "node:vm";

const { PutManyError, ThemisClient, Urn } = await import(process.argv[2]);

const UUID = "0a1b2c3d-1111-1222-8333-444455556666";
const URN = `urn:themis:document:default:c:${UUID}`;
const RANDOM_UUID = /[0-9a-f]{8}-[0-9a-f]{4}-4[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}/g;
const NOON = new Date("2026-03-01T12:00:00Z");
const SHOWN_CHARS = 200_000;
const FORMATS = [
  { datetimes: "sortable" },
  { datetimes: "milliseconds", decimals: "number", bytes: "base64" },
  { datetimes: "original" },
  {},
];
const SCHEMA = {
  schema: {},
  primary_key: ["id"],
  checks: {},
  generated: {},
  state: "valid",
  violations: 0,
  violating: [],
  created_at: "",
};
const KEYS = [
  ...["a", "c/a", "d/a", "", "..", 'q"\\', "e\u0301", "😀", "\ud800", "\n", "a:b", "/".repeat(1004), "é".repeat(503)],
  ...[33, 34, 35, 36, 43, 44, 45, 254, 255].map((length) => "x".repeat(length)),
  ...[UUID, UUID.toUpperCase(), UUID.slice(1), `c/${UUID}`, UUID.replace(/\w/g, "0")],
  ...[URN, Urn.parse(URN), URN.replace(":c:", ":d:"), "URN:THEMIS:x", 7, 2n ** 70n, 1.5, true, null, undefined],
];

function* values() {
  yield* [null, undefined, true, -0, 1e308, 5e-324, NaN, -Infinity, 2 ** 63, 2 ** 64, -(2 ** 63), 10n ** 30n];
  yield* ["", "2026-03-01T12:00:00Z", 'é😀"\\\n\0', "\ud800", "a\udfff", "\\ud800", { "\ud800": 1 }];
  yield* [NOON, new Date(NaN), new Date(-1), new Date(8.64e15), new Date("0001-01-01"), runInNewContext("new Date(5)")];
  for (const toJSON of [() => "2026-03-01T21:00+09:00", (key) => key, () => 1, () => "\ud800", () => null.field]) {
    yield* [{ toJSON }, Object.assign(new Date(0), { toJSON })];
  }
  yield* ["19.90", "NaN", "1".repeat(30)].map((text) => ({ toJSON: () => text, toFixed() {} }));
  yield* [Buffer.from("a"), Uint8Array.of(1), Float32Array.of(0.1, NaN), new ArrayBuffer(2), Urn.parse(URN)];
  yield* [new Map([["a", NOON]]), new Map([[1, 1]]), new Set(), /a/, Symbol("a"), () => 1, Object(1), new Array(1)];
  yield* [Object.create({ inherited: NOON }), Object.create(null), { [Symbol.toStringTag]: "Tag" }, { _key: "inner" }];
}

function* documents() {
  for (const v of values()) {
    yield* [{ v }, Object.freeze({ _key: "k", v: [{ w: [v, NOON] }], 1: null }), new Map([["v", v]])];
    yield* [{ _key: "k", ["__proto__"]: v, constructor: NOON }, { toJSON: () => ({ _key: "k", v }) }];
  }
  const cycle = {};
  cycle.self = cycle;
  yield* [cycle, null, undefined, "text", [1], NOON, Promise.resolve({ awaited: true }), Object.create({ _key: "k" })];
}

function* reused() {
  const document = { inner: [0] };
  for (let n = 0; n < 2001; n++) {
    [document._key, document.inner[0]] = [`n${n}`, n];
    yield document;
  }
}

function say(...parts) {
  const line = JSON.stringify(parts).replace(RANDOM_UUID, "random");
  console.log(line.length > SHOWN_CHARS ? createHash("sha1").update(line).digest("hex") : line);
}

/** A collection whose server rejects some items of a request for good, and others until they are retried. */
function connect(formats) {
  const [seen, idempotencyKeys] = [new Set(), new Set()];
  const problem = (status, code) => ({ type: code, title: code, detail: "", status, code, retryable: status === 503 });
  const respond = (status, body) => ({ status, headers: {}, body: Buffer.from(JSON.stringify(body)) });
  const outcome = (urn, at) => {
    if (at === 3) {
      return { urn, error: problem(404, "entity_not_found") };
    }
    if (at === 5 && !seen.has(urn)) {
      seen.add(urn);
      return { urn, error: problem(503, "overloaded") };
    }
    return at === 7 ? { urn } : { urn, version: at + 1, doc: { at } };
  };
  async function send({ method, target, headers, body }) {
    if (method === "GET") {
      return target.startsWith("/topology") ? respond(404, {}) : respond(200, SCHEMA);
    }
    const key = headers["Idempotency-Key"] ?? "";
    say(target, key.startsWith("mine") ? key : key.length, idempotencyKeys.add(key).size, body);
    const { items, urns = items.map(({ urn }) => urn) } = JSON.parse(body);
    return urns.length > 6000
      ? respond(413, problem(413, "body_too_large"))
      : respond(200, { items: urns.map(outcome) });
  }
  return new ThemisClient("http://fake", { transport: { send, close() {} }, parallel: 1, ...formats }).collection("c");
}

async function call(promise) {
  const result = await promise.catch((error) => (error instanceof PutManyError ? error : Promise.reject(error)));
  const { written, keys, ok, missing, missingKeys, ordered, failed = [], failures = failed } = result;
  say(written, keys, ok, missing, missingKeys, ordered);
  for (const { index, key, urn, error } of failures) {
    say(index, key, urn, error.name, error.status === undefined ? error.message : error.code);
  }
}

process.emitWarning = (_message, type) => say(type);
// Shared, so that a call that changes one shows in the next.
const all = [...documents()];
for (const formats of FORMATS) {
  const handle = connect(formats);
  await call(handle.batchPut(all.map((document) => ["k", document])));
  await call(handle.putMany(all));
}
const handle = connect({});
for (const keys of [KEYS, [..."abcdefghij"]]) {
  await call(handle.putMany(keys.flatMap((key) => [{}, { _key: "a" }].map((document) => [key, document]))));
  for (const others of [{}, { _rev: "1" }, { _id: "c/a" }, { _id: "d/a" }]) {
    await call(handle.putMany(keys.flatMap((key) => ["_key", "_id"].map((name) => ({ ...others, [name]: key })))));
  }
  await call(handle.batchGet(keys));
  await call(handle.batchDelete(keys));
}
await call(handle.batchPut([0, 1, "2", -1, "x", undefined, 2 ** 53].map((version) => [`v${version}`, {}, version])));
await call(handle.batchDelete(Array.from({ length: 10_001 }, (_, n) => `m${n}`)));
// Just over 8 MiB, in a third as many characters.
const large = Array.from("abcdefgh", (key) => [key, { text: "€".repeat(350_000) }]);
await call(handle.batchPut(large, { idempotencyKey: "mine" }));
await call(handle.putMany(reused()));
