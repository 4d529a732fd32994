// Transactions against a real server: a model of their writes, contention, and misuse.

import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { after, before, test } from "node:test";
import { promisify } from "node:util";
import {
  ConfigurationError,
  EntityNotFoundError,
  QueryError,
  ThemisError,
  TransactionEndedError,
} from "../dist/esm/index.js";
import { connect, newUuid } from "./connect.mjs";
import { fieldsOf } from "./databases.mjs";
import { noServer, startNode } from "./node_process.mjs";

let node;
before(async () => {
  node = noServer === false ? await startNode() : undefined;
});
after(() => node?.stop());

const live = (name, run) =>
  test(name, { skip: noServer }, (t) => run(connect(t, [node.endpoint], { namespace: `ns-${newUuid()}` })));

live("a transaction has the same effect as the equivalent plain calls", async (client) => {
  let seed = 1;
  const pick = (choices) => choices[(seed = (seed * 48271) % 0x7fffffff) % choices.length];
  const value = (depth) => (depth > 0 && pick([true, false]) ? object(depth - 1) : pick([null, '},"', [{}, null]]));
  const object = (depth = 2) => Object.fromEntries([0, 1].map(() => [pick(["a", '\\":{']), value(depth)]));
  const play = async (handle, key, steps) => {
    const seen = [];
    for (const [op, ...args] of steps) {
      const result = await handle[op](key, ...args);
      if (op === "get") seen.push(fieldsOf(result));
    }
    return seen;
  };
  for (let number = 0; number < 80; number++) {
    const [key, first] = [`k${number}`, object()];
    const steps = [0, 1, 2].map(() => pick([["get"], ["put", object()], ...Array(5).fill(["patch", object()])]));
    await client.batchPutByUrn({ [`plain/${key}`]: first, [`buffered/${key}`]: first });
    const expected = await play(client.collection("plain"), key, steps);
    assert.deepEqual(await client.runTransaction((tx) => play(tx.collection("buffered"), key, steps)), expected);
    assert.deepEqual(await client.getByUrn(`buffered/${key}`), await client.getByUrn(`plain/${key}`));
  }
});

live("sixteen concurrent transactions on two hot keys all commit", async (client) => {
  await client.batchPut("document", "accounts", { a: { n: 0 }, b: { n: 0 } });
  const transfer = async (tx) => {
    const [a, b] = await Promise.all(["a", "b"].map((key) => tx.collection("accounts").get(key)));
    assert.equal(a.n + b.n, 0);
    await tx.collection("accounts").put("a", { n: a.n - 1 });
    await tx.collection("accounts").put("b", { n: b.n + 1 });
    return b.n;
  };
  const seen = await Promise.all(Array.from({ length: 16 }, () => client.runTransaction(transfer)));
  assert.deepEqual(new Set(seen), new Set(Array(16).keys()));
});

live("writes that are not awaited are committed in order, as they were at the call", async (client) => {
  await client.runTransaction((tx) => {
    const document = { n: 1 };
    void tx.collection("things").put("a", document);
    document.n = 2;
    void tx.collection("things").patch("a", { m: 1 });
  });
  assert.deepEqual(await client.get("document", "things", "a"), { n: 1, m: 1 });

  const failing = client.runTransaction((tx) => {
    void tx.collection("things").delete("a");
    tx.collection("things")
      .patch("a", {})
      .catch(() => {});
  });
  await assert.rejects(failing, EntityNotFoundError);
  assert.ok(await client.exists("document", "things", "a"));
});

const APPEND = "UPDATE 'a' WITH {list: PUSH(DOCUMENT('things/a').list, @n)} IN things";

live("statements that are not awaited run in order, with their parameters as they were", async (client) => {
  await client.createCollection("things", "document");
  await client.runTransaction((tx) => {
    void tx.collection("things").put("a", { list: [] });
    for (const params = { n: 0 }; params.n < 4; params.n++) void tx.query(APPEND, params);
    void tx.collection("things").patch("a", { done: true });
  });
  assert.deepEqual(await client.getByUrn("things/a"), { list: [0, 1, 2, 3], done: true });
});

live("an unawaited failure aborts, even if it happened long before the commit", async (client) => {
  const runWith = (start) =>
    client.runTransaction(async (tx) => {
      await tx.collection("things").put("a", {});
      start(tx);
      await tx.query("RETURN 1");
    });
  await assert.rejects(
    runWith((tx) => tx.query("RETURN FAIL('no')")),
    QueryError,
  );
  await assert.rejects(
    runWith((tx) => tx.query("RETURN 1", {}, { consistency: "eventual" })),
    /option consistency/,
  );
  await assert.rejects(
    runWith((tx) => tx.collection("things").insert({ _key: "a" })),
    { name: "DuplicateKeyError" },
  );
  assert.equal(await client.get("document", "things", "a"), null);

  await client.runTransaction(async (tx) => {
    await tx.collection("things").put("a", {});
    await tx.query("RETURN FAIL('no')").catch(() => {});
  });
  assert.deepEqual(await client.get("document", "things", "a"), {});
});

live("handlers on a failed write do not count as awaiting it", async (client) => {
  const ignore = () => {};
  for (const start of [
    (things) => things.put("b", { n: NaN }).catch(ignore),
    (things) => things.put("b", {}, { if_match: 1 }).finally(ignore).catch(ignore),
    (things) => things.put("b", {}, { ifMatch: 1 }).then(ignore).catch(ignore),
    (things) => things.update("missing", { inc: { n: 1 } }),
    (things) => things.deleteWhere({ n: undefined }),
  ]) {
    const run = async (tx) => {
      start(tx.collection("things"));
      await tx.collection("things").put("a", {});
    };
    await assert.rejects(client.runTransaction(run), ThemisError, String(start));
  }
  const forgetsToReturn = async (tx) => {
    await tx.collection("things").put("a", {});
    Promise.all([NaN].map(async (n) => await tx.collection("things").put("b", { n }))).catch(ignore);
  };
  await assert.rejects(client.runTransaction(forgetsToReturn), /NaN/);
  assert.equal(await client.collection("things").count(), 0);
});

for (const event of ["unhandledRejection", "uncaughtException"]) {
  live(`a write that fails in forEach(async ...) aborts in a process that survives ${event}`, async (client) => {
    // In a child process, because the test runner fails on any unhandled rejection.
    const program = `
      import { ThemisClient } from "${new URL("../dist/esm/index.js", import.meta.url)}";
      process.on("${event}", () => {});
      const db = new ThemisClient("${node.endpoint}", { namespace: "${client.namespace}" });
      const outcome = await db.runTransaction(async (tx) => {
        [1, NaN].forEach(async (n) => await tx.collection("things").put("a", { n }));
        await tx.collection("things").put("b", {});
      }).catch((error) => error.name);
      process.stdout.write(outcome + " " + process.listenerCount("${event}"));
      await db.close();`;
    const { stdout } = await promisify(execFile)(process.execPath, ["--input-type=module", "-e", program]);
    assert.equal(stdout, "EncodingError 1");
    assert.equal(await client.collection("things").count(), 0);
  });
}

live("a function that was not awaited does not commit half of its statements", async (client) => {
  const twice = async (tx) => {
    for (const key of ["a", "b"]) await tx.query("INSERT {_key: @key} INTO things", { key });
  };
  await assert.rejects(
    client.runTransaction((tx) => void twice(tx).catch(() => {})),
    /still in use/,
  );
  assert.equal(await client.get("document", "things", "a"), null);
});

live("misuse is refused", async (client) => {
  const ended = await client.runTransaction(async (tx) => {
    await tx.collection("things").get("a");
    await assert.rejects(
      client.runTransaction(() => {}),
      /nested/,
    );
    await assert.rejects(tx.collection("things").get("a", { consistency: "eventual" }), /option consistency/);
    await assert.rejects(tx.collection("things").put("a", {}, { idempotencyKey: "k" }), /option idempotencyKey/);
    await assert.rejects(tx.commit(), /return from it to commit/);
    await assert.rejects(tx.rollback(), /throw to roll back/);
    return tx;
  });
  await assert.rejects(ended.collection("things").put("a", {}), TransactionEndedError);
  await assert.rejects(client.runTransaction(assert.fail, { maxAttempts: 0 }), ConfigurationError);

  const discarded = client.transaction();
  await discarded.collection("things").put("a", {});
  await discarded.rollback();
  await assert.rejects(discarded.commit(), TransactionEndedError);
  assert.equal(await client.get("document", "things", "a"), null);
});

live("a single attempt commits once, and reports a conflict", async (client) => {
  const things = client.collection("things", { model: "relational" });
  const [first, second] = [client.transaction(), client.transaction()];
  for (const tx of [first, second]) {
    await tx.collection(things).put("a", { n: ((await tx.collection(things).get("a"))?.n ?? 0) + 1 });
  }
  await first.commit();
  await first.rollback();
  await assert.rejects(second.commit(), { name: "TransactionConflictError" });
  assert.deepEqual(await client.get("relational", "things", "a"), { n: 1 });
});

live("deletes cascade at their step, unless they are deferred", async (client) => {
  await client.collection("baskets").put("a", {});
  await client.collection("lines").put("old", { basket: "a" });
  const foreignKeys = [{ fields: ["basket"], references: "baskets", on_delete: "cascade" }];
  await client.setSchema("lines", {}, { foreignKeys });
  const replace = (tx) => Promise.all([tx.collection("baskets").delete("a"), tx.collection("baskets").put("a", {})]);
  await client.runTransaction(replace, { cascades: "deferred" });
  assert.equal(await client.collection("lines").count(), 1);
  await client.runTransaction(replace);
  assert.equal(await client.collection("lines").count(), 0);
});
