// The operations of test_type_matrix.py.

import { createRequire } from "node:module";

// These are development dependencies of the SDK.
const require = createRequire(new URL("../../clients/javascript/", import.meta.url));
const { Decimal } = require("decimal.js");
const { Temporal } = await import(require.resolve("temporal-polyfill"));
const { z } = require("zod");

const temporal = (Class) => [z.instanceof(Class), (text) => Class.from(text)];
const duration = (ns) =>
  Temporal.Duration.from({ seconds: Number(ns / 10n ** 9n), nanoseconds: Number(ns % 10n ** 9n) });

const TYPES = {
  instant: temporal(Temporal.Instant),
  local_datetime: temporal(Temporal.PlainDateTime),
  local_time: temporal(Temporal.PlainTime),
  date: temporal(Temporal.PlainDate),
  duration: [z.instanceof(Temporal.Duration), (text) => duration(BigInt(text))],
  decimal: [z.instanceof(Decimal), (text) => new Decimal(text)],
  integer: [z.bigint(), BigInt],
  uuid: [z.uuid(), (text) => text.toLowerCase()],
  bytes: [z.instanceof(Uint8Array), (hex) => Uint8Array.from(Buffer.from(hex, "hex"))],
};

const keysOf = (rows) => rows.map((row) => row._key);

export async function executeOnType(db, { op, kind, typed, key, target, value, operator, query }) {
  const [field, parse] = TYPES[kind];
  const schema = typed ? z.object({ v: field, note: z.string() }) : undefined;
  const rows = db.collection(kind, schema);
  const v = value === undefined ? undefined : parse(value);
  switch (op) {
    case "write":
      return (await rows.insert({ _key: key, v, note: "" })).key;
    case "holds":
      return String(field.parse((await rows.get(key)).v)) === String(v);
    case "copy":
      return (await db.collection("copies", schema).put(target, { ...(await rows.get(key)), note: "changed" })).key;
    case "filter":
      return keysOf(await rows.find({ v: { [operator]: v } }));
    case "same":
      return keysOf(await rows.find({ v: (await rows.get(key)).v }));
    case "sort":
      return keysOf(await rows.find({}, { sort: "v" }));
    case "bind":
      return db.query(query, { v });
    default:
      throw new Error(`unknown operation ${op}`);
  }
}
