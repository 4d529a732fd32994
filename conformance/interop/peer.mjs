// Writes and reads native values with themis-js; conftest.py describes the protocol.

import { createInterface } from "node:readline";
import { connect } from "../../clients/javascript/dist/esm/index.js";
import { executeOnType } from "./type_matrix.mjs";

/** Has the interface by which the SDK recognizes decimal.js and its like, and keeps trailing zeros. */
class Decimal {
  constructor(text) {
    this.text = text;
  }

  toJSON() {
    return this.text;
  }

  toFixed() {
    return this.text;
  }

  toString() {
    return this.text;
  }
}

function build({ at, amount, ratio, count, blob, id, text, children }) {
  return {
    at: new Date(Number(at)),
    amount: new Decimal(amount),
    ratio: Number(ratio),
    count: BigInt(count),
    blob: Buffer.from(blob, "hex"),
    id,
    text: text === null ? null : Buffer.from(text, "hex").toString(),
    children: children.map(build),
  };
}

function describe({ at, amount, ratio, count, blob, id, text, children }) {
  return {
    at: String(new Date(at).getTime()),
    amount: String(amount),
    ratio: String(ratio),
    count: String(count),
    blob: Buffer.from(blob, "base64").toString("hex"),
    id,
    text: text === null ? null : Buffer.from(text).toString("hex"),
    children: children.map(describe),
  };
}

const db = connect(process.argv[2], { parseDecimal: (text) => new Decimal(text) });
const samples = db.collection("samples");

async function execute({ op, key, sample, query }) {
  switch (op) {
    case "put":
      await samples.put(key, build(sample));
      return null;
    case "bind":
      await db.query(query, { key, sample: build(sample) });
      return null;
    case "get":
      return describe(await samples.get(key));
    case "find":
      return describe(await samples.findOne({ _key: key }));
    default:
      throw new Error(`unknown operation ${op}`);
  }
}

const database = connect(process.argv[2]);
for await (const line of createInterface({ input: process.stdin })) {
  const request = JSON.parse(line);
  const reply = await ("kind" in request ? executeOnType(database, request) : execute(request)).then(
    (result) => ({ result }),
    (error) => ({ error: String(error) }),
  );
  console.log(JSON.stringify(reply));
}
await db.close();
await database.close();
