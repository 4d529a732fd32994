// The op `transaction`: a list of steps as the function of a transaction.

/** What the step `raise` throws. */
class Raised extends Error {}

function step(client, tx, given, results) {
  const { op, uuid, if_match: ifMatch, if_none_match: ifNoneMatch } = given;
  if (op === "raise") throw new Raised();
  if (op === "query_outside")
    return client.query(given.query).then(({ results: rows }) => rows);
  if (op === "query")
    return tx.query(given.query, given.params).then(
      ({ results: rows }) => rows,
      (error) => (given.catch ? "caught" : Promise.reject(error)),
    );
  const handle = tx.collection(given.collection, { model: given.model });
  const data = "data_of" in given ? results[given.data_of] : given.data;
  return {
    get: () => handle.get(uuid),
    exists: () => handle.exists(uuid),
    batch_get: () => handle.batchGet(given.uuids),
    put: () => handle.put(uuid, data, { ifMatch, ifNoneMatch }),
    insert: () => handle.insert(data),
    patch: () => handle.patch(uuid, given.changes, { ifMatch }),
    delete: () => handle.delete(uuid, { ifMatch }),
  }[op]();
}

export async function transaction(
  client,
  { steps, once, max_attempts: maxAttempts, read_only: readOnly },
  signal,
) {
  let attempts = 0;
  const run = async (tx) => {
    attempts++;
    const results = [];
    for (const given of steps) {
      const isSkipped = attempts > (given.until_attempt ?? attempts);
      results.push(
        isSkipped ? null : ((await step(client, tx, given, results)) ?? null),
      );
    }
    return results;
  };
  try {
    if (!once) {
      const options = { maxAttempts, readOnly, signal };
      return {
        results: await client.runTransaction(run, options),
        attempts,
      };
    }
    const tx = client.transaction({ readOnly, signal });
    const results = await run(tx);
    await tx.commit();
    return { results, attempts };
  } catch (error) {
    if (error instanceof Raised) return { raised: true, attempts };
    throw error;
  }
}
