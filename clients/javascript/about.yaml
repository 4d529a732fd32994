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
  import { connect } from "themis-js";

  const db = connect("http://127.0.0.1:8080/shop");
  const users = db.collection("users");
  await users.put("alice", { name: "Alice", age: 30 });
  console.log(await users.get("alice"));
  await users.update("alice", { inc: { age: 1 } });
  console.log(await users.find({ age: { $gte: 18 } }, { sort: "-age", limit: 20 }));
  const names = await db.query("FOR u IN users FILTER u.age > @age RETURN u.name", { age: 25 });
  console.log(names);
  console.log(await users.delete("alice"));
  await db.close();
needs: |
  It needs Node 20 or a browser, and a node of the database (`./themis serve` in the repository starts one): `npm install
  themis-js`, or from a clone `npm install git+file:///path/to/themisdb`. ESM and CommonJS, types for both; the `browser` build uses `fetch`.
concurrency_title: Promises, iteration and cancellation
concurrency: |
  Every call returns a promise and takes `{ signal, timeout }`. A call that is cancelled rejects with the signal's reason.
  `stream`, `iterate` and `changes` return async iterators:

  ```javascript
  for await (const user of db.stream("FOR u IN users SORT u.name RETURN u", {}, { batchSize: 500 })) {
    console.log(user._key, user.name);
  }
  ```
by_urn: ...ByUrn
client_namespace: "new ThemisClient({ namespace })"
call_namespace: "{ namespace }"
condition: "`put(..., { ifMatch: doc._rev })`"
creation: '`{ ifNoneMatch: "*" }`'
not_modified: |
  `getEntity(..., { ifNoneMatch: version })` is `NOT_MODIFIED` when nothing changed.
batch_get: |
  `batchGet` returns an iterable of documents, with null for missing ones.
transaction: "`client.transaction()` is one attempt, whose `commit()` rejects with `TransactionConflictError`; `rollback()` ends it without writing."
bounded: '`{ consistency: "bounded", maxLagMs: 500 }`'
eventual: '`{ consistency: "eventual" }`'
places: "`datacenter` (and `rack`)"
session_token: "`sessionToken`"
merge_session: "`mergeSession(token)`"
no_sessions: "`sessions: false`"
json: |
  Documents are plain objects. Undefined fields are omitted; NaN, functions and undefined in a filter throw `EncodingError`.
  Dates, Temporal's values, bigints, decimals and bytes are stored as in the other SDKs. `collection<User>(name)` type-checks filters
  and updates, and `collection(name, User)` also checks and converts them with a zod schema.
options: |
  `connect(url, { namespace, timeout, token, tls, ... })`; the type `ConnectOptions` lists every option. The URL defaults to
  `THEMIS_URL`, then `http://127.0.0.1:8080`, and `connect("./data")` runs a local node. Durations are in
  milliseconds. `token` is a string, or a function that is called again after a 401; it defaults to `THEMIS_TOKEN`. Alternatively, set
  `user` and `password`. Each call takes its own options as the last argument, and rejects unknown ones. Share one database per process or page.
hooks: |
  `hooks: [...]` accepts objects with any of `onRequestStart`, `onRequestRetry`, `onRequestEnd`. For OpenTelemetry:
  `npm install @opentelemetry/api` and `hooks: [new OpenTelemetryHooks()]` from `themis-js/otel`.
testing: |
  With `globalSetup: ["themis-js/vitest"]` in vitest's configuration, each test gets an empty namespace on a real node:

  ```javascript
  import { test as base, expect } from "vitest";
  import { fixtures } from "themis-js/vitest";

  const test = base.extend(fixtures);
  test("starts empty", async ({ db }) => expect(await db.collection("users").count()).toBe(0));
  ```

  For other runners, `themis-js/testing` has `LocalNode`, and a `FakeTransport` for the option `transport`.
built: |
  Each folder of `src` imports only those before it: `base` (errors, validation), `transport` (`node:http` with keep-alive, or `fetch`),
  `platform`, `values`, `zod` (the structure of schemas), `keys`, `routing` (decisions without I/O), `core` (the retry loop of a call), `operations`, `transactions`,
  `codec` (typed documents) and `api`. Models, error codes and single-operation methods are generated from the API specification into
  `src/_generated`.
samples: "[samples/](samples)"
