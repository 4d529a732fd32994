suite: snapshots
about: Queries that read one state of all shards.
defaults:
  collections: {people: document}
cases:
- name: a-query-reads-a-snapshot
  about: A snapshot includes all previously acknowledged writes.
  steps:
  - {query: "FOR n IN 1..20 INSERT {n} INTO people", rows: []}
  - {query: FOR p IN people COLLECT AGGREGATE s = SUM(p.n) RETURN s, options: {consistency: snapshot}, rows: [210]}
  wire:
    last: {operation: queryAql, body: {$$subset: {options: {$$subset: {consistency: snapshot}}}}}

- name: a-query-that-writes-is-refused
  about: Nothing is written.
  steps:
  - {query: "INSERT {n: 1} INTO people", options: {consistency: snapshot}, error: {kind: api, type: Query, code: query_invalid}}
  - {query: RETURN LENGTH(people), rows: [0]}

- name: a-read-that-cannot-take-a-snapshot-is-refused
  about: The client does not fall back to a weaker guarantee.
  client: {consistency: snapshot}
  steps:
  - {call: query_points, args: {collection: cpu}, error: {kind: configuration}}

- name: an-explicit-strong-is-sent
  about: It overrides the default of a namespace in release 0.7.
  steps:
  - {query: RETURN 1, options: {consistency: strong}, rows: [1]}
  wire:
    last: {operation: queryAql, body: {$$subset: {options: {$$subset: {consistency: strong}}}}}

- name: a-strong-batch-of-several-requests-shares-a-snapshot
  about: Separate requests could see parts of a transaction.
  limit_ms: 120000
  steps:
  - {call: batch_get, args: {urns: {$make: {list: 10001, of: "${urn.k${i}}"}}}, value: {places: {$$len: 10001}}}
  wire:
    count: {beginTransaction: 1, rollbackTransaction: 1}

- name: a-strong-batch-that-a-server-refuses-as-too-large-takes-a-snapshot
  about: Its halves would be separate reads.
  faults:
  - {match: {operation: batchGet}, do: {answer: {status: 413, json: {status: 413, code: too_many_items, title: Too many items, detail: scripted}}}}
  steps:
  - {call: batch_get, args: {urns: ["${urn.a}", "${urn.b}"]}, value: {places: [null, null]}}
  wire:
    count: {beginTransaction: 1, rollbackTransaction: 1}
