# The JavaScript of README.md; the rest is clients/README.template.md. `python -m tools.docgen` makes one of the two.
style: camelCase
error_ending: Error
raise: throw
raises: throws
raised: thrown
raise_for_errors: raiseForErrors()
package: themis-js
language: javascript
about: "The JavaScript SDK of ThemisDB for Node and browsers: typed, without dependencies, aware of where data is."
first_steps: |
  import { ThemisClient } from "themis-js";

  const db = new ThemisClient("http://127.0.0.1:8080");
  const users = db.collection("users");
  await users.put("alice", { name: "Alice", age: 30 });
  console.log(await users.get("alice"));
  await users.patch("alice", { age: 31 });
  const { results } = await db.query("FOR u IN users FILTER u.age > @age RETURN u.name", { age: 25 });
  console.log(results);
  console.log(await users.delete("alice"));
  await db.close();
needs: |
  It needs Node 20 or a browser, and a node of the database (`./themis serve` in the repository starts one): `npm install
  themis-js`. ESM and CommonJS, types for both; the `browser` build speaks through `fetch`.
concurrency_title: Promises, iteration, cancelling
concurrency: |
  Every call returns a promise and takes `{ signal, timeout }`. A call that is cancelled rejects with the signal's reason.
  Streams of rows and collections are async iterators:

  ```javascript
  for await (const user of db.stream("FOR u IN users SORT u.name RETURN u", {}, { batchSize: 500 })) {
    console.log(user._key, user.name);
  }
  ```
by_urn: ...ByUrn
client_namespace: "new ThemisClient({ namespace })"
call_namespace: "{ namespace }"
condition: "`put(..., { ifMatch: version })`"
creation: '`{ ifNoneMatch: "*" }`'
not_modified: |
  `getEntity(..., { ifNoneMatch: version })` is `NOT_MODIFIED` when nothing changed.
batch_get: |
  What `batchGet` answers is an iterable of documents, with null where there is none.
transaction: "`client.transaction()` is one attempt, whose `commit()` rejects with `TransactionConflictError`."
bounded: '`{ consistency: "bounded", maxLagMs: 500 }`'
eventual: '`{ consistency: "eventual" }`'
places: "`datacenter` (and `rack`)"
session_token: "`sessionToken`"
merge_session: "`mergeSession(token)`"
no_sessions: "`sessions: false`"
json: |
  Documents are plain objects, rows of queries whatever JSON has. Integers beyond 2^53-1 are read as `JSON.parse` reads them, rounded; a client with
  `integers: "bigint"` reads exactly those as BigInt. A BigInt is always written exactly. A Date is written
  as its text in UTC, a decimal as what its `toJSON` says; `get(..., { type })` and `readAs(row, type)` read them back by a
  schema (zod, valibot, ...). What has no JSON form (undefined, NaN, functions, Maps) is an `EncodingError`, not silently left out.
options: |
  `new ThemisClient(address, options)`, or `new ThemisClient({ endpoints, namespace = "default", timeout = 30000, maxRetries = 3, token, tls, hooks, transport,
  poolSize, connectTimeout, retry, retryBudget, idempotencyKeys, refreshInterval, userAgent, parallel, integers, consistency,
  maxLagMs, datacenter, rack, sessions, discover })`; the type `ClientOptions` says what each means. Without an address it
  is `THEMIS_URL` of the environment, else `http://127.0.0.1:8080`. Times are milliseconds. `token` is a
  string or a function that is asked again once on 401; in Node the default is `THEMIS_TOKEN`. `user` and `password` log in instead.
  `tls: { caFile, certFile, keyFile }` (Node). Every call takes options of
  its own as its last argument: `query(text, params, { timeout, batchSize, fullCount, ... })`. With `batchSize` `query` answers the
  first rows and a `cursor`, which the same call takes to go on. One client serves a whole process or page.
hooks: |
  `hooks: [...]` takes objects with some of `onRequestStart`, `onRequestRetry`, `onRequestEnd`. For OpenTelemetry:
  `npm install @opentelemetry/api` and `hooks: [new OpenTelemetryHooks()]` from `themis-js/otel`.
testing: |
  `transport:` takes anything that carries a request. `themis-js/testing` has one that answers from a function, and a real
  node in a folder that vanishes:

  ```javascript
  import { FakeTransport, jsonResponse, LocalNode } from "themis-js/testing";

  const transport = new FakeTransport(() => jsonResponse(200, { name: "Alice" }));
  const client = new ThemisClient("http://fake", { transport });

  const node = await LocalNode.start(); // and at the end: await node.stop()
  const db = new ThemisClient(node.url);
  ```
built: |
  Decisions (which node, whether again, after how long) are pure modules: `router`, `identity`, `leaders`, `nearness`, `session`,
  `retry`, `topology`, `placement`. `core` carries one logical call through them; the transports only carry requests: `node:http` with
  kept-alive connections in Node, `fetch` in browsers. Models, error codes and the methods that are one operation each come from
  the API's specification, into `src/_generated`; `calls` is what these consist of.
samples: "[samples/](samples)"
