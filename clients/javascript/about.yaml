# The JavaScript parts of README.md. `python -m tools.docgen` merges them into clients/README.template.md.
style: camelCase
error_ending: Error
raise: throw
raises: throws
raised: thrown
raise_for_errors: raiseForErrors()
package: themis-js
language: javascript
about: "The JavaScript SDK of ThemisDB for Node and browsers: typed, without dependencies, topology-aware."
first_steps: |
  import { ThemisClient } from "themis-js";

  const db = new ThemisClient("http://127.0.0.1:8080");
  const users = db.collection("users");
  await users.put("alice", { name: "Alice", age: 30 });
  console.log(await users.get("alice"));
  await users.update("alice", { inc: { age: 1 } });
  console.log(await users.find({ age: { $gte: 18 } }, { sort: "-age", limit: 20 }));
  const { results } = await db.query("FOR u IN users FILTER u.age > @age RETURN u.name", { age: 25 });
  console.log(results);
  console.log(await users.delete("alice"));
  await db.close();
needs: |
  It needs Node 20 or a browser, and a node of the database (`./themis serve` in the repository starts one): `npm install
  themis-js`. ESM and CommonJS, types for both; the `browser` build uses `fetch`.
concurrency_title: Promises, iteration and cancellation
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
  `batchGet` returns an iterable of documents, with null for missing ones.
transaction: "`client.transaction()` is one attempt, whose `commit()` rejects with `TransactionConflictError`."
bounded: '`{ consistency: "bounded", maxLagMs: 500 }`'
eventual: '`{ consistency: "eventual" }`'
places: "`datacenter` (and `rack`)"
session_token: "`sessionToken`"
merge_session: "`mergeSession(token)`"
no_sessions: "`sessions: false`"
json: |
  Documents are plain objects. Undefined fields are omitted; NaN, functions and undefined in a filter throw `EncodingError`.
  BigInts are written exactly, and `integers: "bigint"` reads integers beyond 2^53-1 exactly. To share data with the other SDKs, set
  `recommended: true`. `collection<User>(name)` type-checks filters and updates, and
  `collection(name, { type })` parses documents with a zod or other Standard Schema.
options: |
  `new ThemisClient(url, options)` or `new ThemisClient({ endpoints, namespace, timeout, maxRetries, token, tls, ... })`; the type
  `ClientOptions` documents every option. The URL defaults to `THEMIS_URL`, then `http://127.0.0.1:8080`. Durations are in
  milliseconds. `token` is a string, or a function that is called again after a 401; it defaults to `THEMIS_TOKEN`. Alternatively, set
  `user` and `password`. Each call takes its own options as the last argument, and rejects unknown ones. Share one client per process or page.
hooks: |
  `hooks: [...]` accepts objects with any of `onRequestStart`, `onRequestRetry`, `onRequestEnd`. For OpenTelemetry:
  `npm install @opentelemetry/api` and `hooks: [new OpenTelemetryHooks()]` from `themis-js/otel`.
testing: |
  `transport:` accepts a custom transport. `themis-js/testing` provides a fake one, and a real node in a temporary
  directory:

  ```javascript
  import { FakeTransport, jsonResponse, LocalNode } from "themis-js/testing";

  const transport = new FakeTransport(() => jsonResponse(200, { name: "Alice" }));
  const client = new ThemisClient("http://fake", { transport });

  const node = await LocalNode.start(); // and at the end: await node.stop()
  const db = new ThemisClient(node.url);
  ```
built: |
  Routing and retry decisions are in modules without I/O: `router`, `endpoint_verification`, `leaders`, `locality`, `session`, `retry`,
  `topology` and `placement`. `core` runs the retry loop of a call over a transport: `node:http` with keep-alive in Node, `fetch` in
  browsers. Models, error codes and single-operation methods are generated from the API specification into `src/_generated`.
samples: "[samples/](samples)"
