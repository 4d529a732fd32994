// The op `transaction`: runs a list of steps in a transaction.

import { DOCUMENT_OPS } from "./documents.mjs";

/** Thrown by the step `raise`. */
class RaisedByStep extends Error {}

function step(client, tx, input, results) {
  const { op, uuid, if_match: ifMatch, if_none_match: ifNoneMatch } = input;
  if (op === "raise") throw new RaisedByStep();
  if (op === "query_outside") return client.query(input.query).then(({ results: rows }) => rows);
  if (op === "query")
    return tx.query(input.query, input.params).then(
      ({ results: rows }) => rows,
      (error) => (input.catch ? "caught" : Promise.reject(error)),
    );
  const handle = tx.collection(input.collection, { model: input.model, namespace: input.namespace });
  if (op in DOCUMENT_OPS) {
    return DOCUMENT_OPS[op](handle, input, {}).catch((error) => (input.catch ? "caught" : Promise.reject(error)));
  }
  const data = "data_of" in input ? results[input.data_of] : input.data;
  return {
    get: () => handle.get(uuid),
    exists: () => handle.exists(uuid),
    batch_get: () => handle.batchGet(input.uuids),
    put: () => handle.put(uuid, data, { ifMatch, ifNoneMatch }),
    insert: () => handle.insert(data),
    patch: () => handle.patch(uuid, input.changes, { ifMatch }),
    delete: () => handle.delete(uuid, { ifMatch }),
  }[op]();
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
