// A tour of `connect` that imports nothing, so that it runs in browsers, Deno and Bun.

function check(found, expected) {
  if (String(found) !== expected) {
    throw new Error(`${found} instead of ${expected}`);
  }
}

export async function runScenario({ connect, ExactNumber }, target) {
  const db = connect(target, { namespace: `ns-${crypto.randomUUID()}`, timeout: 60_000 });
  const orders = db.collection("orders");
  const sum = new ExactNumber("0.12345678901234567890");
  const { rev } = await orders.put("Köln", { at: new Date(0), id: 2n ** 63n + 1n, sum, scan: Uint8Array.of(255) });
  await orders.putMany([await orders.get("Köln")]);
  const found = await orders.findOne({ at: { $lt: new Date() } });
  check([found._key, found.id, found.sum, found.scan], `Köln,9223372036854775809,${sum},/w==`);
  check(await orders.put("Köln", found, { ifMatch: rev }).catch(({ name }) => name), "PreconditionFailedError");

  const feed = await orders.changes().open();
  await db.transaction((tx) => tx.collection(orders).update("Köln", { inc: { n: 2 } }));
  check((await feed.next()).value.document.n, "2");
  feed.close();

  await Promise.all(Array.from({ length: 50 }, (_, n) => orders.insert({ n })));
  let total = 0;
  for await (const n of db.stream("FOR o IN orders RETURN o.n", {}, { batchSize: 20 })) {
    total += n;
  }
  check(total, "1227");
  await db.admin.dropNamespace(db.namespace, { force: true });
  await db.close();
}
