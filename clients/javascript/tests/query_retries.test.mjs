// `connect` retries a query that writes, under a generated idempotency key.

import assert from "node:assert/strict";
import { FetchTransport, TransportFailure } from "../dist/esm/index.js";
import { liveTests } from "./databases.mjs";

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

liveTests()(
  "a query whose response is lost writes once",
  async (db) => {
    const rows = db.collection("rows");
    await rows.put("a", { n: 0 });
    for (const expected of [1, 2]) {
      await db.query("FOR r IN rows UPDATE r WITH {n: r.n + 1} IN rows");
      assert.equal((await rows.get("a")).n, expected);
    }
  },
  { transport: new LossyTransport() },
);
