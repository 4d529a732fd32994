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
