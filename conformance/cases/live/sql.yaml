suite: sql
about: A SQL statement reads collections as tables, and is retried like any read.
defaults:
  documents: {orders: {a: {region: north, total: 10}, b: {region: north, total: 5}, c: {region: south, total: 1}}}
cases:
- name: rows-are-objects-and-parameters-go-by-position
  about: A collection needs no set-up to be a table.
  steps:
  - &totals
    call: sql
    args:
      query: SELECT region, sum(total) AS total FROM orders WHERE total >= $1 AND region = ANY($2) GROUP BY region
      params: [2, [north, south]]
    value: {$$subset: {rows: [{region: north, total: 15}], warnings: []}}

- name: a-statement-whose-answer-is-lost-is-sent-again
  about: It needs no idempotency key, even if it has a word with which AQL writes.
  client: {idempotency_keys: false}
  faults: [{match: {operation: querySql}, do: {close: after_commit}}]
  steps:
  - {call: sql, args: {query: "SELECT replace('ab', 'a', 'c') AS word"}, value: {$$subset: {rows: [{word: cb}]}}}
  wire: {count: {querySql: 2}}

- name: a-large-result-is-fetched-through-its-cursor
  about: A lost batch is asked for again.
  faults: [{match: {operation: queryNext}, do: {close: after_commit}}]
  steps:
  - call: sql
    args: {query: "SELECT repeat('x', 600000) AS text FROM range(3)"}
    value: {$$subset: {rows: {$make: {list: 3, of: {text: {$make: {text: 600000}}}}}}}
  wire: {count: {querySql: 1, queryNext: 2}}

- name: a-statement-that-writes-is-refused
  about: The documents stay.
  steps:
  - {call: sql, args: {query: DELETE FROM orders}, error: {code: query_unsupported}}
  - *totals

- name: an-error-has-its-position
  about: Lines and columns count from 1.
  steps:
  - {call: sql, args: {query: "SELECT region,\n  price FROM orders"}, error: {code: query_invalid, line: 2, column: 3}}

- name: a-cancelled-statement-ends-at-the-server
  about: Until then it is listed like a query.
  requires: {modes: [async]}
  steps:
  - start: sql
    ref: slow
    args: {query: SELECT sum(hash(range)) FROM range(1000000000000), options: {query_id: "${namespace}"}}
  - {within_ms: 15000, until: {call: running_queries, value: {$$subset: {items: {$$contains: &listed {$$subset: {query_id: "${namespace}"}}}}}}}
  - {cancel: slow}
  - {wait: slow, error: {kind: cancelled}}
  - {within_ms: 15000, until: {call: running_queries, value: {$$subset: {items: {$$not: {$$contains: *listed}}}}}}
