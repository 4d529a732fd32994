suite: concurrency-cluster
about: With default options, 500 calls of all kinds survive the failure of real nodes, and each write applies once.
defaults:
  server: {nodes: 3, collections: [things, counters, batches, log], entities: [{urn: "${urn.a}", doc: {n: 1}}]}
  requires: {features: [concurrency]}
cases:
- name: no-call-fails
  about: A node is paused first, so that its calls are still in flight when it fails. A repeated pause changes nothing.
  on: cluster
  limit_ms: 180000
  each:
  - {id: kill, with: {during: {kill: 1}, busy: false}}
  - {id: stall, with: {during: {pause: 1}, busy: true}}
  client: {busy_thread_pool: "${with.busy}"}
  steps:
  - &connect {call: get, repeat: 30, parallel: true, args: {urn: "${urn.k${i}}"}, value: null}
  - cluster: {pause: 1}
  - &puts {start: put, ref: puts, repeat: 150, args: {urn: "${urn.k${i}}", data: {}, if_none_match: "*"}, value: {$$subset: {created: true}}}
  - &gets {start: get, ref: gets, repeat: 200, args: {urn: "${urn.absent${i}}"}, value: null}
  - &updates
    start: update
    ref: updates
    repeat: 50
    args: {collection: counters, uuid: "c${i}", changes: {inc: {n: 1}}, upsert: true}
    value: {$$subset: {n: 1}}
  - &batches
    start: batch_put
    ref: batches
    repeat: 20
    args: {model: document, collection: batches, items: [["a${i}", {}, 0], ["b${i}", {}, 0], ["c${i}", {}, 0]]}
    value: {$$subset: {ok: {$$len: 3}, failed: []}}
  - &transactions
    start: transaction
    ref: transactions
    repeat: 20
    args: {steps: [{op: get, collection: batches, uuid: "t${i}"}, {op: insert, collection: log, data: {}}, {op: insert, collection: log, data: {}}]}
    value: {$$subset: {results: {$$len: 3}}}
  - &scripts {start: run_script, ref: scripts, repeat: 20, args: {query: "INSERT {} INTO log RETURN 1"}, value: {$$subset: {rows: [1]}}}
  - &queries {start: query, ref: queries, repeat: 20, args: {query: "FOR t IN things FILTER t.n == 1 RETURN t.n"}, value: {$$subset: {rows: [1]}}}
  - &finds {start: find_one, ref: finds, repeat: 20, args: {collection: things, filter: {n: 1}}, value: {$$subset: {n: 1}}}
  - cluster: "${with.during}"
  - {wait: puts}
  - {wait: gets}
  - {wait: updates}
  - {wait: batches}
  - {wait: transactions}
  - {wait: scripts}
  - {wait: queries}
  - {wait: finds}
  - cluster: {settle: true}
  - &applied-once
    query: RETURN [LENGTH(things), SUM(FOR c IN counters RETURN c.n), LENGTH(batches), LENGTH(log)]
    rows: [[151, 50, 60, 60]]

- name: no-call-fails-while-a-majority-restarts
  about: No shard has a leader until one of two killed nodes is back.
  on: cluster
  limit_ms: 180000
  steps:
  - *connect
  - cluster: {kill: 1}
  - cluster: {kill: 2}
  - *puts
  - *gets
  - *updates
  - *batches
  - *transactions
  - *scripts
  - *queries
  - *finds
  - cluster: {start: 1}
  - {wait: puts}
  - {wait: gets}
  - {wait: updates}
  - {wait: batches}
  - {wait: transactions}
  - {wait: scripts}
  - {wait: queries}
  - {wait: finds}
  - cluster: {settle: true}
  - *applied-once
