# The Python of README.md; the rest is clients/README.template.md. `python -m tools.docgen` makes one of the two.
style: snake_case
error_ending: Error
# Python's own exceptions end so, and those of this package that mean something general do.
errors_with_ending: [Themis, Configuration, Encoding, Transport, Timeout, Batch, Api, Server, Query]
raise: raise
raises: raises
raised: raised
raise_for_errors: raise_for_errors()
package: themis-python
language: python
about: "The Python SDK of ThemisDB: sync and async, typed, topology-aware."
first_steps: |
  import themis

  with themis.connect("http://127.0.0.1:8080") as db:
      users = db.collection("users")
      users.put("alice", {"name": "Alice", "age": 30})
      print(users.get("alice"))
      users.update("alice", inc={"age": 1})
      print(users.find({"age": {"$gte": 18}}, sort="name", limit=20))
      for user in db.query("FOR u IN users FILTER u.age > @age RETURN u", {"age": 25}):
          print(user["name"])
      print(users.delete("alice"))
needs: |
  It needs Python 3.11 and a node (`./themis serve` in the repository starts one): `pip install themis-python`. The package includes
  the command `themis`: `themis import` and `themis export` read and write files, `themis shell` (best with `themis-python[shell]`) runs
  AQL, and `themis mcp` (`themis-python[mcp]`) serves AI assistants. `query_pandas`, `query_polars` and `query_arrow` return data
  frames, and need the extra of that name.
concurrency_title: Async
concurrency: |
  `connect_async` gives the same methods, awaited:

  ```python
  async with themis.connect_async("http://127.0.0.1:8080") as db:
      await db.collection("users").put("alice", {"name": "Alice"})
      async for user in db.stream("FOR u IN users SORT u.name RETURN u"):
          print(user["_key"], user["name"])
  ```
by_urn: ..._by_urn
client_namespace: ThemisClient(namespace=...)
call_namespace: namespace=
condition: '`put(..., if_match=doc["_rev"])`'
creation: '`if_none_match="*"`'
not_modified: |
  `get_entity(..., if_none_match=version)` is `NOT_MODIFIED` when nothing changed.
batch_get: |
  `batch_get` returns a list of documents, with None for missing ones.
transaction: "`with client.transaction() as tx:` is one attempt, which raises `TransactionConflict` at the end of the block."
bounded: '`consistency="bounded", max_lag_ms=500`'
eventual: '`consistency="eventual"`'
places: '`datacenter` (and `rack`)'
session_token: '`session_token`'
merge_session: '`merge_session(token)`'
no_sessions: '`sessions=False`'
json: |
  Documents are mappings, dataclasses, `msgspec.Struct`s or pydantic models. Datetimes, durations and decimals are stored without loss,
  in forms that queries can compare. `db.collection("orders", Order)` and `db.query(..., type=Order)` read them back with their types. What
  has no JSON form (NaN, infinities, integers beyond 64 bits, unknown types) raises `EncodingError`.
options: |
  The docstring of `ConnectOptions` describes every option. The URL defaults to `THEMIS_URL`, then `http://127.0.0.1:8080`. Durations are
  in seconds. `token` is a string, or a function that is called again after a 401; it defaults to `THEMIS_TOKEN`. Alternatively, set
  `user` and `password`. `with_options(timeout=...)` returns a copy with other settings. Query warnings are issued as
  `QueryWarning`. One database serves all threads of a process, also after a fork, or all tasks of an event loop.
hooks: |
  `hooks=[...]` takes objects with `on_request_start`, `on_request_retry`, `on_request_end`. For OpenTelemetry:
  `pip install 'themis-python[otel]'` and `hooks=[themis.otel.OpenTelemetryHooks()]`.
testing: |
  `transport=` takes anything with `send` and `close` (`asend` and `aclose`), and httpx transports. `themis.testing` has one
  that responds from a function, and a real node with a temporary data directory (for pytest: `pytest_plugins = ["themis.testing.fixtures"]` and the fixture `themis_database`):

  ```python
  from themis.testing import FakeTransport, LocalNode, json_response

  transport = FakeTransport(lambda request: json_response(200, {"name": "Alice"}, etag='"1"'))
  db = themis.connect("http://fake", transport=transport)

  with LocalNode() as node, themis.connect(node.url) as db:
      db.collection("users").put("alice", {"name": "Alice"})
  ```
built: |
  All logic is written once, as generators that yield I/O requests (`themis.flow`, `themis.core`,
  `themis.entities`, `themis.batch`, ...). Two small drivers execute them, one blocking and one async. The default transports
  speak HTTP/1.1 over pooled connections with llhttp's parser; `bench/requests_per_cpu_second.py` says why.
samples: "[samples/](samples)"
