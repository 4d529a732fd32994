// The op `transaction`: runs a list of steps in a transaction.

import { DOCUMENT_OPS } from "./documents.mjs";

/** Thrown by the step `raise`. */
class RaisedByStep extends Error {}

function step(client, tx, input, results) {
  const { op, uuid, if_match: ifMatch } = input;
  if (op === "raise") throw new RaisedByStep();
  if (op === "query_outside") return client.query(input.query).then(({ results: rows }) => rows);
  const caught = (error) => (input.catch ? "caught" : Promise.reject(error));
  if (op === "query") return tx.query(input.query, input.params).catch(caught);
  const handle = tx.collection(client.collection(input.collection, { namespace: input.namespace }));
  if (op in DOCUMENT_OPS) return DOCUMENT_OPS[op](handle, input, {}).catch(caught);
  const data = "data_of" in input ? results[input.data_of] : input.data;
  const condition = ifMatch === undefined ? {} : { ifMatch };
  return {
    get: async () => fieldsOf(await handle.get(uuid)),
    exists: async () => (await handle.get(uuid)) !== null,
    batch_get: async () => (await handle.getMany(input.uuids)).map(fieldsOf),
    put: async () => void (await handle.put(uuid, data, condition)),
    insert: async () => (await handle.insert(data)).key,
    patch: async () => void (await handle.patch(uuid, input.changes, condition)),
    delete: async () => void (await handle.delete(uuid, condition)),
  }[op]();
}

function fieldsOf(document) {
  return document && { ...document, _key: undefined, _rev: undefined };
}

export async function transaction(
  client,
  { steps, once, max_attempts: maxAttempts, read_only: readOnly, cascades },
  signal,
) {
  let attempts = 0;
  const run = async (tx) => {
    attempts++;
    const results = [];
    for (const input of steps) {
      const isSkipped = attempts > (input.until_attempt ?? attempts);
      results.push(isSkipped ? null : ((await step(client, tx, input, results)) ?? null));
    }
    return results;
  };
  try {
    if (!once) {
      const options = { maxAttempts, readOnly, cascades, signal };
      return {
        results: await client.runTransaction(run, options),
        attempts,
      };
    }
    const tx = client.transaction({ readOnly, cascades, signal });
    const results = await run(tx);
    await tx.commit();
    return { results, attempts };
  } catch (error) {
    if (error instanceof RaisedByStep) return { raised: true, attempts };
    throw error;
  }
}
