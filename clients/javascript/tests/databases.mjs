// Tests that get a `Database` with a namespace of their own.

import { after, before, test } from "node:test";
import { connect } from "../dist/esm/index.js";
import { noServer, startNode } from "./node_process.mjs";

/** Starts a node for this file, and returns the function that declares a test. */
export function liveTests() {
  let node;
  before(async () => {
    node = noServer === false ? await startNode() : undefined;
  });
  after(() => node?.stop());
  return (name, run, options = {}) =>
    test(name, { skip: noServer }, (t) => {
      const db = connect(`${node.endpoint}/ns-${crypto.randomUUID()}`, { timeout: 120_000, ...options });
      t.after(() => db.close());
      return run(db, t);
    });
}

export const keysOf = (documents) => documents.map(({ _key }) => _key);

/** The stored fields of a document. */
export const fieldsOf = (document) =>
  document && Object.fromEntries(Object.entries(document).filter(([name]) => name !== "_key" && name !== "_rev"));

export async function collect(items) {
  const all = [];
  for await (const item of items) {
    all.push(item);
  }
  return all;
}

/** The stored text of a document, fetched without the SDK. */
export async function storedJson(db, collection, key) {
  const { urn } = await db.collection(collection).getEntity(key);
  return (await fetch(`${db.client.endpoints[0]}/entity/${urn}`)).text();
}
