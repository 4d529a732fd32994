// The SDK retries a query that writes, under a generated idempotency key, and reruns a read that loses its cursor.

import assert from "node:assert/strict";
import { FetchTransport, TransportFailure } from "../dist/esm/index.js";
import { collect, keysOf, liveTests } from "./databases.mjs";

const live = liveTests();

/** Loses the response to every other query. */
class LossyTransport extends FetchTransport {
  #queries = 0;

  async send(request, options) {
    const response = await super.send(request, options);
    if (request.target === "/query/aql" && ++this.#queries % 2 === 1) {
      throw new TransportFailure("lost", "the response was lost", { sent: true });
    }
    return response;
  }
}

const lossy = new LossyTransport();
live(
  "a query whose response is lost writes once",
  async (db) => {
    const rows = db.collection("rows");
    await rows.put("a", { n: 0 });
    for (const expected of [1, 2]) {
      await db.query("FOR r IN rows UPDATE r WITH {n: r.n + 1} IN rows");
      assert.equal((await rows.get("a")).n, expected);
    }
  },
  { transport: lossy },
);

/** Closes a cursor before its second page, as long as `losses` remain. */
class ForgetfulTransport extends FetchTransport {
  losses = 0;

  async send(request, options) {
    if (request.target.startsWith("/query/cursor/") && request.method !== "DELETE" && this.losses-- > 0) {
      await fetch(request.url, { method: "DELETE" });
    }
    return super.send(request, options);
  }
}

const transport = new ForgetfulTransport();
live(
  "a read whose cursor is lost returns each row once",
  async (db) => {
    const rows = db.collection("rows");
    await rows.putMany(Array(1100).fill({ n: 1 }));
    const all = "FOR r IN rows RETURN r";
    const lost = { code: "cursor_not_found" };
    for (const read of [() => collect(rows.iterate({ n: 1 })), () => rows.find(), () => db.query(all)]) {
      transport.losses = 2;
      const keys = keysOf(await read());
      assert.deepEqual([keys.length, new Set(keys).size, transport.losses < 0], [1100, 1100, true]);
      transport.losses = Infinity;
      await assert.rejects(read, lost);
    }
    for (const call of [
      () => collect(rows.iterate({}, { consistency: "snapshot" })),
      () => collect(db.stream(all)),
      () => db.query("FOR r IN rows UPDATE r WITH {n: r.n + 1} IN rows RETURN 1"),
    ]) {
      transport.losses = 1;
      await assert.rejects(call, lost);
    }
    assert.equal(await rows.count({ n: 2 }), 1100);
  },
  { transport },
);
