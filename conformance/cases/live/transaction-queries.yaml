suite: transaction-queries
about: Statements in a transaction see its writes and are validated by its commit, and a read-only transaction reads one snapshot.
defaults:
  client: {retry: {backoff_base_ms: 1, backoff_max_ms: 5}}
  documents: {accounts: {a: {n: 1}, b: {n: 2}}}
cases:
- name: statements-and-calls-by-key-see-each-other
  about: Other clients see none of the writes before the commit.
  steps:
  - call: transaction
    args:
      steps:
      - {op: put, collection: accounts, uuid: c, data: {n: 3}}
      - {op: patch, collection: accounts, uuid: a, changes: {n: 4}}
      - {op: query, query: "FOR x IN accounts FILTER x.n > @least UPDATE x WITH {n: x.n * 10} IN accounts", params: {least: 2}}
      - {op: query, query: "REMOVE 'b' IN accounts RETURN OLD.n"}
      - {op: batch_get, collection: accounts, uuids: [a, b, c]}
      - {op: patch, collection: accounts, uuid: c, changes: {n: 31}}
      - {op: query, query: &all "FOR x IN accounts SORT x._key RETURN [x._key, x.n]"}
      - {op: query_outside, query: *all}
    value: {attempts: 1, results: [null, null, [], [2], [{n: 40}, null, {n: 30}], null, [[a, 40], [c, 31]], [[a, 1], [b, 2]]]}
  - wire: {count: {queryInTransaction: 3, commitTransaction: 1, beginTransaction: 0, rollbackTransaction: 0}}
  - {query: *all, rows: [[a, 40], [c, 31]]}

- name: a-phantom-runs-the-function-again
  about: This holds whether the function then writes, only reads, or raises.
  each:
  - {id: writes, with: {last: {op: delete, collection: accounts, uuid: a}, result: null}}
  - {id: reads, with: {last: {op: query, query: RETURN LENGTH(accounts)}, result: [3]}}
  - {id: raises, with: {last: {op: raise, until_attempt: 1}, result: null}}
  steps:
  - call: transaction
    args:
      steps:
      - {op: query, query: FOR x IN accounts FILTER x.n > 5 RETURN x.n}
      - {op: query_outside, query: "INSERT {n: 9} INTO accounts", until_attempt: 1}
      - "${with.last}"
    value: {attempts: 2, results: [[9], null, "${with.result}"]}

- name: a-failed-statement-adds-its-reads-but-no-writes
  about: The function may act on the error, so its cause is validated.
  steps:
  - call: transaction
    args:
      steps:
      - {op: query, query: "FOR k IN ['c', 'a'] INSERT {_key: k, n: 7} INTO accounts", catch: true}
      - {op: query_outside, query: "REMOVE 'a' IN accounts", until_attempt: 1}
      - {op: query, query: "FOR k IN ['d', 'b'] INSERT {_key: k} INTO accounts", catch: true}
      - {op: insert, collection: log, data: {}}
    value: {attempts: 2, results: [[], null, caught, {$$type: text}]}
  - {query: *all, rows: [[a, 7], [b, 2], [c, 7]]}

- name: a-caught-conflict-still-runs-the-function-again
  about: Otherwise the transaction would commit without that statement.
  faults:
  - match: {operation: queryInTransaction}
    do: &conflict {answer: {status: 409, headers: {Content-Type: application/problem+json}, json: {code: transaction_conflict, status: 409}}}
  steps:
  - call: transaction
    args: {steps: [{op: query, query: "REMOVE 'a' IN accounts", catch: true}]}
    value: {attempts: 2, results: [[]]}

- name: a-statement-whose-answer-is-lost-is-sent-again
  about: A statement has no effect on the server before the commit, even if it writes.
  faults: [{match: {operation: queryInTransaction}, do: {answer: {status: 504, text: Gateway Timeout}, carried_out: true}}]
  steps:
  - {call: transaction, args: {steps: [{op: query, query: "INSERT {} INTO accounts"}]}, value: {attempts: 1, results: [[]]}}
  - {query: RETURN LENGTH(accounts), rows: [3]}

- name: written-documents-pass-through-unchanged
  about: The SDK holds them until the commit, without rounding numbers.
  steps:
  - call: transaction
    args: {steps: [{op: query, query: "FOR k IN [@odd, 'z'] INSERT {_key: k, big: 9007199254740993, [@odd]: [{doc: null}]} INTO odd", params: {odd: &odd "\"}é\\ {😀"}}]}
    any: true
  - {query: "FOR x IN odd FILTER x._key != 'z' RETURN [x._key, TO_STRING(x.big), x[x._key]]", rows: [[*odd, "9007199254740993", [{doc: null}]]]}

- name: the-second-conflict-leads-to-a-reservation
  about: The commit releases it. On a slow machine the first conflict leads to one too.
  faults: [{match: {operation: commitTransaction}, times: 2, do: *conflict}]
  steps:
  - call: transaction
    args: {steps: [{op: query, query: "FOR x IN accounts UPDATE x WITH {n: x.n + 1} IN accounts"}]}
    value: {attempts: 3, results: [[]]}
  - wire: {count: {beginTransaction: {$$gte: 1}, commitTransaction: 3, rollbackTransaction: 0}}
  - {query: *all, rows: [[a, 2], [b, 3]]}

- name: a-slow-function-reserves-after-one-conflict-and-renews
  about: The lease is short, so that a crashed client does not block others.
  faults:
  - {match: {operation: commitTransaction}, do: *conflict}
  - {match: {operation: queryInTransaction}, times: 2, do: {delay_ms: 1100}}
  steps:
  - {call: transaction, args: {steps: [{op: query, query: "REMOVE 'a' IN accounts"}]}, value: {attempts: 2, results: [[]]}}
  wire: {count: {beginTransaction: 1, renewTransaction: {$$gte: 1}}}

- name: a-statement-sends-only-the-writes-that-the-node-lacks
  about: The node has cached the others.
  steps:
  - call: transaction
    args:
      once: true
      steps:
      - &nine {op: query, query: "FOR n IN 1..9 INSERT {n} INTO accounts"}
      - &one {op: query, query: "INSERT {} INTO accounts"}
      - &length {op: query, query: RETURN LENGTH(accounts)}
      - {op: raise}
    value: {attempts: 1, raised: true}
  wire: {last: {operation: queryInTransaction, body: {$$subset: {write_set: {$$type: text}, operations: {$$len: 1}}}}}

- name: all-writes-are-sent-again-when-the-cache-misses
  about: A statement whose response is lost has used up its write set.
  faults: [{match: {operation: queryInTransaction}, skip: 2, do: {answer: {status: 504, text: Gateway Timeout}, carried_out: true}}]
  steps:
  - {call: transaction, args: {steps: [*nine, *one, *one, *length]}, value: {attempts: 1, results: [[], [], [], [13]]}}
  - wire: {count: {queryInTransaction: 6}}
  - {query: RETURN LENGTH(accounts), rows: [13]}

- name: reruns-go-on-without-a-reservation
  about: A rerun is correct without one, so a failure to reserve is no error.
  faults:
  - {match: {operation: commitTransaction}, times: 2, do: *conflict}
  - match: {operation: beginTransaction}
    do: {answer: {status: 500, headers: {Content-Type: application/problem+json}, json: {code: internal, status: 500}}}
  steps:
  - {call: transaction, args: {steps: [{op: delete, collection: accounts, uuid: a}]}, value: {attempts: 3, results: [null]}}

- name: a-lone-read-needs-no-commit
  about: A single read is serializable on its own, however often the entity changes.
  steps:
  - call: transaction
    args: {steps: [{op: get, collection: accounts, uuid: a}, {op: query_outside, query: "UPDATE 'a' WITH {n: 9} IN accounts"}]}
    value: {attempts: 1, results: [{n: 1}, []]}
  wire: {count: {commitTransaction: 0}}

- name: a-read-only-transaction-reads-one-snapshot
  about: Queries and key reads share the snapshot, regardless of the client's consistency. It is released at the end.
  each: [{id: once, with: {once: true}}, {id: with-reruns, with: {once: false}}]
  client: {consistency: eventual}
  steps:
  - call: transaction
    args:
      read_only: true
      once: "${with.once}"
      steps:
      - {op: get, collection: accounts, uuid: a}
      - {op: query_outside, query: "FOR k IN ['a', 'b', 'c'] INSERT {_key: k, n: 9} INTO accounts OPTIONS {overwrite: true}"}
      - {op: query, query: *all}
      - {op: batch_get, collection: accounts, uuids: [b, c]}
    value: {attempts: 1, results: [{n: 1}, [], [[a, 1], [b, 2]], [{n: 2}, null]]}
  wire: {count: {beginTransaction: 1, rollbackTransaction: 1, commitTransaction: 0}}

- name: a-read-only-transaction-cannot-write
  about: The SDK rejects a write by key, and the server a statement.
  each:
  - {id: by-key, with: {step: {op: delete, collection: accounts, uuid: a}}}
  - {id: statement, with: {step: {op: query, query: "REMOVE 'a' IN accounts"}}}
  steps:
  - call: transaction
    args: {read_only: true, steps: [{op: query, query: *all}, "${with.step}"]}
    error: {message: {$$regex: read-only}}
  - wire: {count: {rollbackTransaction: 1}}
  - {query: RETURN LENGTH(accounts), rows: [2]}

- name: a-lost-snapshot-runs-the-function-again
  about: The function runs again on a new snapshot.
  client: {retry: {retries_max: 0}}
  faults:
  - match: {operation: queryInTransaction}
    do: {answer: {status: 503, headers: {Content-Type: application/problem+json}, json: {code: snapshot_lost, status: 503, retryable: true}}}
  steps:
  - {call: transaction, args: {read_only: true, steps: [{op: query, query: RETURN 1}]}, value: {attempts: 2, results: [[1]]}}
  wire: {count: {beginTransaction: 2}}
