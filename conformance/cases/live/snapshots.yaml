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

- name: a-namespace-makes-snapshots-its-default
  about: The client sends no level that its caller has not chosen, and queries still write.
  steps:
  - call: alter_namespace
    args: {name: "${namespace}", options: {query_consistency: snapshot}}
    value: {$$subset: {options: {auto_create_collections: true, query_consistency: snapshot}}}
  - {query: "INSERT {n: 1} INTO people", rows: []}
  - {query: RETURN LENGTH(people), options: {cache: false}, rows: [1]}
  wire:
    last: {operation: queryAql, body: {$$subset: {options: {$$subset: {consistency: {$$exists: false}}}}}}

- name: an-explicit-strong-is-sent
  about: It overrides the default of a namespace.
  steps:
  - {query: RETURN 1, options: {consistency: strong}, rows: [1]}
  wire:
    last: {operation: queryAql, body: {$$subset: {options: {$$subset: {consistency: strong}}}}}
