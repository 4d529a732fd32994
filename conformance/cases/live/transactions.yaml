suite: transactions
about: A transaction buffers its writes, reads them back, and commits them together with the versions that it read.
defaults:
  client: {retry: {backoff_base_ms: 1, backoff_max_ms: 5}}
  documents: {accounts: {a: {n: 1}, b: {n: 2}}}
cases:
- name: writes-of-several-collections-are-one-request
  about: Every kind of write takes effect, and a collection keeps its model.
  collections: {rows: relational}
  steps:
  - call: transaction
    args:
      steps:
      - {op: patch, collection: accounts, uuid: a, changes: {m: 5}}
      - {op: delete, collection: accounts, uuid: b}
      - {op: delete, collection: accounts, uuid: nobody}
      - {op: put, collection: rows, uuid: r, data: {v: 1}}
      - {op: insert, collection: orders, data: {item: lamp}}
    value: {attempts: 1, results: [null, null, null, null, {$$len: 36}]}
    save: {order: results.4}
  - wire: {count: {commitTransaction: 1, putEntity: 0}}
  - {query: "FOR x IN accounts RETURN [x._key, x.n, x.m]", rows: [[a, 1, 5]]}
  - {call: get, args: {model: relational, collection: rows, uuid: r}, value: {v: 1}}
  - {call: get, args: {model: document, collection: orders, uuid: "${order}"}, value: {item: lamp}}

- name: writes-of-one-key-collapse
  about: Reads in the transaction and the committed state both reflect the writes applied in order.
  documents: {things: {k: {keep: 1, o: {old: 1}}}}
  each:
  - {id: patch-after-put, with: {one: {op: put, collection: things, uuid: k, data: {o: {x: 1}, z: null}}, two: {op: patch, collection: things, uuid: k, changes: {o: {y: 2}}}, doc: {o: {x: 1, y: 2}, z: null}}}
  - {id: patch-after-patch, with: {one: {op: patch, collection: things, uuid: k, changes: {o: {x: 1}}}, two: {op: patch, collection: things, uuid: k, changes: {o: {old: null}}}, doc: {keep: 1, o: {x: 1}}}}
  - {id: object-after-null, with: {one: {op: patch, collection: things, uuid: k, changes: {o: null}}, two: {op: patch, collection: things, uuid: k, changes: {o: {y: 2, z: null}}}, doc: {keep: 1, o: {y: 2}}}}
  - {id: object-after-number, with: {one: {op: patch, collection: things, uuid: k, changes: {o: 7}}, two: {op: patch, collection: things, uuid: k, changes: {o: {y: 2}}}, doc: {keep: 1, o: {y: 2}}}}
  - {id: put-after-delete, with: {one: {op: delete, collection: things, uuid: k}, two: {op: put, collection: things, uuid: k, data: {z: 1}}, doc: {z: 1}}}
  - {id: put-after-patch, with: {one: {op: patch, collection: things, uuid: k, changes: {x: 1}}, two: {op: put, collection: things, uuid: k, data: {z: 1}}, doc: {z: 1}}}
  - {id: delete-after-put, with: {one: {op: put, collection: things, uuid: k, data: {z: 1}}, two: {op: delete, collection: things, uuid: k}, doc: null}}
  steps:
  - call: transaction
    args: {steps: ["${with.one}", "${with.two}", {op: get, collection: things, uuid: k}]}
    value: {attempts: 1, results: [null, null, "${with.doc}"]}
  - {call: get, args: {model: document, collection: things, uuid: k}, value: "${with.doc}"}

- name: cascades-and-defaults-apply-step-by-step
  about: >-
    A parent that is deleted and put again keeps only its later children. A patch sees the defaults of the preceding put.
  collections: {cards: document}
  requires: {features: [schemas]}
  steps:
  - call: set_schema
    args: {collection: cards, schema: {properties: {limits: {default: {day: 1}}}}, foreign_keys: [{fields: [account], references: accounts, on_delete: cascade}]}
    any: true
  - {query: "INSERT {_key: 'old', account: 'a'} INTO cards", rows: []}
  - call: transaction
    args:
      steps:
      - {op: put, collection: cards, uuid: before, data: {account: a}}
      - {op: delete, collection: accounts, uuid: a}
      - {op: put, collection: accounts, uuid: a, data: {}}
      - {op: put, collection: cards, uuid: after, data: {account: a}}
    any: true
  - call: transaction
    args: {steps: [{op: put, collection: cards, uuid: patched, data: {}}, {op: patch, collection: cards, uuid: patched, changes: {limits: {week: 5}}}]}
    any: true
  - {query: "FOR c IN cards SORT c._key RETURN [c._key, c.limits]", rows: [[after, {day: 1}], [patched, {day: 1, week: 5}]]}

- name: deferred-cascades-wait-for-the-commit
  about: A parent that is put again keeps its children, and a child that is moved after the delete survives.
  collections: {cards: document}
  requires: {features: [schemas]}
  steps:
  - call: set_schema
    args: {collection: cards, schema: {}, foreign_keys: [{fields: [account], references: accounts, on_delete: cascade}]}
    any: true
  - {query: "FOR k IN ['x', 'y'] INSERT {_key: k, account: 'a'} INTO cards", rows: []}
  - call: transaction
    args:
      cascades: deferred
      once: true
      steps:
      - {op: delete, collection: accounts, uuid: a}
      - {op: put, collection: accounts, uuid: a, data: {}}
      - {op: query, query: "RETURN LENGTH(cards)"}
    value: {attempts: 1, results: [null, null, [2]]}
  - call: transaction
    args: {cascades: deferred, steps: [{op: delete, collection: accounts, uuid: a}, {op: patch, collection: cards, uuid: x, changes: {account: b}}]}
    any: true
  - {query: "FOR c IN cards RETURN [c._key, c.account]", rows: [[x, b]]}

- name: a-cascade-frees-its-keys
  about: An insert after a delete asks the server once which entities the delete cascaded to. Other keys remain taken.
  collections: {cards: document}
  requires: {features: [schemas]}
  steps:
  - call: set_schema
    args: {collection: cards, schema: {}, foreign_keys: [{fields: [account], references: accounts, on_delete: cascade}]}
    any: true
  - {query: "FOR c IN [['x', 'a'], ['y', 'a'], ['z', 'b']] INSERT {_key: c[0], account: c[1], n: 0} INTO cards", rows: []}
  - call: transaction
    args: {steps: [{op: delete, collection: accounts, uuid: a}, {op: insert, collection: cards, data: {_key: z}}]}
    error: {type: DuplicateKey}
  - call: transaction
    args:
      steps:
      - {op: put, collection: cards, uuid: w, data: {account: a}}
      - {op: delete, collection: accounts, uuid: a}
      - {op: insert, collection: cards, data: {_key: x, account: a, n: 1}}
      - {op: insert, collection: cards, data: {_key: w, n: 2}}
      - {op: insert, collection: accounts, data: {_key: a}}
    value: {attempts: 1, results: [null, null, x, w, a]}
  - {query: "FOR c IN cards SORT c._key RETURN [c._key, c.n]", rows: [[w, 2], [x, 1], [z, 0]]}

- name: steps-beyond-the-limits-are-collapsed
  about: Only the net writes count where no foreign key or default makes the order matter.
  steps:
  - call: transaction
    args: {steps: {$make: {list: 9, of: {op: patch, collection: accounts, uuid: a, changes: {last: "s${i}", t: {$make: {text: 1000000}}}}}}}
    any: true
  - {query: "RETURN DOCUMENT('accounts/a').last", rows: [s8]}

- name: an-error-of-the-commit-names-the-key
  about: The server knows only the uuid of an entity that is gone.
  each:
  - {id: conflict, with: {step: {op: get, collection: accounts, uuid: a}, type: TransactionConflict}}
  - {id: patch, with: {step: {op: patch, collection: accounts, uuid: a, changes: {}}, type: EntityNotFound}}
  steps:
  - call: transaction
    args: {once: true, steps: ["${with.step}", {op: query_outside, query: "REMOVE 'a' IN accounts"}]}
    error: {type: "${with.type}", message: {$$regex: "accounts/a[ .]"}}

- name: a-key-is-read-once
  about: Repeated reads, including misses, are served from the buffer. A batch fetches only unknown keys.
  steps:
  - call: transaction
    args:
      steps:
      - {op: get, collection: accounts, uuid: a}
      - {op: exists, collection: accounts, uuid: nobody}
      - {op: put, collection: accounts, uuid: c, data: {n: 3}}
      - {op: batch_get, collection: accounts, uuids: [c, b, nobody, a, b]}
      - {op: get, collection: accounts, uuid: b}
    value: {attempts: 1, results: [{n: 1}, false, null, [{n: 3}, {n: 2}, null, {n: 1}, {n: 2}], {n: 2}]}
  wire: {count: {getEntity: 2, batchGet: 1, commitTransaction: 1}}

- name: reads-are-strong-whatever-the-client-says
  about: A stale read would only end in a conflict.
  client: {consistency: eventual}
  steps:
  - {call: transaction, args: {steps: [{op: get, collection: accounts, uuid: a}]}, value: {attempts: 1, results: [{n: 1}]}}
  - wire: {last: {operation: getEntity, query: {consistency: {$$unset_or_matches: strong}}}}
  - {call: transaction, args: {steps: [{op: batch_get, collection: accounts, uuids: [b]}]}, value: {attempts: 1, results: [[{n: 2}]]}}
  - wire: {last: {operation: batchGet, query: {consistency: {$$unset_or_matches: strong}}}}

- name: a-changed-read-runs-the-function-again
  about: Keys that were only read are validated too, so the copy uses the new value.
  each:
  - {id: get, with: {read: {op: get, collection: accounts, uuid: a}, change: "UPDATE 'a' WITH {n: 9} IN accounts", seen: {n: 9}}}
  - {id: batch, with: {read: {op: batch_get, collection: accounts, uuids: [a]}, change: "UPDATE 'a' WITH {n: 9} IN accounts", seen: [{n: 9}]}}
  - {id: deleted, with: {read: {op: exists, collection: accounts, uuid: a}, change: "REMOVE 'a' IN accounts", seen: false}}
  - {id: created, with: {read: {op: get, collection: accounts, uuid: c}, change: "INSERT {_key: 'c'} INTO accounts", seen: {}}}
  steps:
  - call: transaction
    args:
      steps:
      - "${with.read}"
      - {op: query_outside, query: "${with.change}", until_attempt: 1}
      - {op: insert, collection: log, data: {}}
    value: {attempts: 2, results: ["${with.seen}", null, {$$type: text}]}
  - {query: RETURN LENGTH(log), rows: [1]}

- name: no-update-is-lost
  about: A write carries the version that was read of its key.
  steps:
  - call: transaction
    args:
      steps:
      - {op: get, collection: accounts, uuid: a}
      - {op: query_outside, query: "UPDATE 'a' WITH {n: 9} IN accounts", until_attempt: 1}
      - {op: put, collection: accounts, uuid: a, data_of: 0}
    value: {attempts: 2, results: [{n: 9}, null, null]}
  - {call: get, args: {model: document, collection: accounts, uuid: a}, value: {n: 9}}

- name: the-last-conflict-is-raised
  about: One attempt, or the last of several, fails with a typed error and writes nothing. So does one that only reads.
  each:
  - {id: once, with: {once: true, most: 1, last: {op: delete, collection: accounts, uuid: b}}}
  - {id: three-times, with: {once: false, most: 3, last: {op: delete, collection: accounts, uuid: b}}}
  - {id: read-only, with: {once: true, most: 1, last: {op: get, collection: accounts, uuid: b}}}
  steps:
  - call: transaction
    args:
      once: "${with.once}"
      max_attempts: "${with.most}"
      steps:
      - {op: get, collection: accounts, uuid: a}
      - {op: query_outside, query: "FOR x IN accounts FILTER x._key == 'a' UPDATE x WITH {n: x.n + 1} IN accounts"}
      - "${with.last}"
    error: {type: TransactionConflict, code: transaction_conflict, status: 409, outcome_unknown: false}
  - wire: {count: {commitTransaction: "${with.most}"}}
  - {call: get, args: {model: document, collection: accounts, uuid: b}, value: {n: 2}}

- name: an-exception-discards-the-writes
  about: The function's own error is raised, after its reads have proved consistent.
  each: [{id: once, with: {once: true}}, {id: with-reruns, with: {once: false}}]
  steps:
  - call: transaction
    args:
      once: "${with.once}"
      steps: [{op: batch_get, collection: accounts, uuids: [a, b]}, {op: delete, collection: accounts, uuid: a}, {op: raise}]
    value: {attempts: 1, raised: true}
  - {query: RETURN LENGTH(accounts), rows: [2]}

- name: an-exception-after-inconsistent-reads-is-a-conflict
  about: The function saw an inconsistent state, so its error is discarded.
  steps:
  - call: transaction
    args:
      steps:
      - {op: get, collection: accounts, uuid: a}
      - {op: query_outside, query: "FOR x IN accounts UPDATE x WITH {n: 9} IN accounts", until_attempt: 1}
      - {op: get, collection: accounts, uuid: b}
      - {op: raise, until_attempt: 1}
    value: {attempts: 2, results: [{n: 9}, null, {n: 9}, null]}

- name: what-cannot-hold-is-not-run-again
  about: A failed condition is an error of its own kind, and nothing is written.
  each:
  - {id: taken-key, with: {one: {op: exists, collection: accounts, uuid: a}, two: {op: insert, collection: accounts, data: {_key: a}}, type: DuplicateKey}}
  - {id: not-new, with: {one: {op: put, collection: accounts, uuid: c, data: {}}, two: {op: insert, collection: accounts, data: {_key: c}}, type: DuplicateKey}}
  - {id: other-version, with: {one: {op: exists, collection: accounts, uuid: c}, two: {op: delete, collection: accounts, uuid: a, if_match: 5}, type: PreconditionFailed}}
  - {id: patch-of-nothing, with: {one: {op: exists, collection: accounts, uuid: a}, two: {op: patch, collection: accounts, uuid: c, changes: {}}, type: EntityNotFound}}
  - {id: patch-after-delete, with: {one: {op: delete, collection: accounts, uuid: a}, two: {op: patch, collection: accounts, uuid: a, changes: {}}, type: EntityNotFound}}
  - {id: put-after-patch-of-nothing, with: {one: {op: patch, collection: accounts, uuid: c, changes: {}}, two: {op: put, collection: accounts, uuid: c, data: {}}, type: EntityNotFound}}
  steps:
  - call: transaction
    args: {steps: [{op: delete, collection: accounts, uuid: b}, "${with.one}", "${with.two}"]}
    error: {type: "${with.type}"}
  - {query: FOR x IN accounts SORT x.n RETURN x.n, rows: [1, 2]}

- name: a-condition-that-holds-lets-the-write-through
  about: The version of an earlier write is compared with the one that the transaction reads.
  steps:
  - {call: put, args: {model: document, collection: accounts, uuid: a, data: {n: 5}}, any: true, save: {v: version}}
  - call: transaction
    args: {steps: [{op: patch, collection: accounts, uuid: a, changes: {n: 6}, if_match: "${v}"}, {op: put, collection: accounts, uuid: c, data: {n: 7}}]}
    value: {attempts: 1, results: [null, null]}
  - {query: FOR x IN accounts SORT x.n RETURN x.n, rows: [2, 6, 7]}

- name: an-insert-takes-the-primary-key
  about: The key is known before the commit.
  collections: {users: relational}
  requires: {features: [schemas]}
  steps:
  - {call: set_schema, args: {collection: users, schema: {type: object, properties: {id: {type: integer}}, required: [id]}, primary_key: [id]}, any: true}
  - {call: transaction, args: {steps: [{op: insert, collection: users, data: {id: 7}}]}, value: {attempts: 1, results: ["7"]}}
  - {call: transaction, args: {steps: [{op: insert, collection: users, data: {id: 7}}]}, error: {type: DuplicateKey}}

- name: a-lost-answer-is-asked-for-again-under-its-key
  about: The commit is sent twice, applied once, and the function is not run again.
  each:
  - {id: lost-on-the-way-there, with: {do: {close: before}}}
  - {id: lost-on-the-way-back, with: {do: {close: after_commit}}}
  - {id: gateway-timeout, with: {do: {answer: {status: 504, text: Gateway Timeout}, carried_out: true}}}
  faults: [{match: {operation: commitTransaction}, do: "${with.do}"}]
  steps:
  - call: transaction
    args: {steps: [{op: get, collection: accounts, uuid: a}, {op: delete, collection: accounts, uuid: a}, {op: insert, collection: log, data: {}}]}
    value: {attempts: 1, results: [{n: 1}, null, {$$type: text}]}
  - wire: {count: {commitTransaction: 2}}
  - {query: "RETURN [LENGTH(accounts), LENGTH(log)]", rows: [[1, 1]]}

- name: an-unknown-outcome-is-never-run-again
  about: The commit may have happened, so a second run could apply twice.
  each:
  - {id: retries-used-up, with: {keys: true, times: 2}}
  - {id: without-keys, with: {keys: false, times: 1}}
  client: {idempotency_keys: "${with.keys}", retry: {retries_max: 1}}
  faults: [{match: {operation: commitTransaction}, times: always, do: {answer: {status: 502, text: Bad Gateway}, carried_out: true}}]
  steps:
  - call: transaction
    args: {steps: [{op: batch_get, collection: accounts, uuids: [a, b]}, {op: patch, collection: accounts, uuid: a, changes: {n: 9}}, {op: insert, collection: log, data: {}}]}
    error: {outcome_unknown: true}
  - wire: {count: {commitTransaction: "${with.times}"}}
  - {query: RETURN LENGTH(log), rows: [1]}

- name: a-lock-timeout-is-tried-again
  about: The request is retried first, and then the whole function, because nothing was written.
  client: {retry: {retries_max: 1}}
  each:
  - {id: the-commit, with: {operation: commitTransaction, times: 1, attempts: 1}}
  - {id: the-function, with: {operation: commitTransaction, times: 2, attempts: 2}}
  - {id: a-read, with: {operation: getEntity, times: 2, attempts: 2}}
  faults:
  - match: {operation: "${with.operation}"}
    times: "${with.times}"
    do: &locked {answer: {status: 503, headers: {Content-Type: application/problem+json}, json: {code: lock_timeout, status: 503, retryable: true}}}
  steps:
  - call: transaction
    args: {steps: [{op: get, collection: accounts, uuid: a}, {op: put, collection: accounts, uuid: b, data_of: 0}]}
    value: {attempts: "${with.attempts}", results: [{n: 1}, null]}

- name: a-lock-timeout-does-not-end-a-doubt
  about: The error shows that this attempt wrote nothing, but an earlier attempt may have committed.
  client: {retry: {retries_max: 1}}
  faults:
  - {match: {operation: commitTransaction}, do: {answer: {status: 502, text: Bad Gateway}, carried_out: true}}
  - {match: {operation: commitTransaction}, do: *locked}
  steps:
  - {call: transaction, args: {steps: [{op: insert, collection: log, data: {}}]}, error: {code: lock_timeout, outcome_unknown: true}}
  - {query: RETURN LENGTH(log), rows: [1]}

- name: a-plain-write-waits-out-a-lock-timeout
  about: Any call can encounter a transaction's lock.
  faults: [{match: {operation: putEntity}, do: *locked}]
  steps:
  - {call: put, args: {model: document, collection: accounts, uuid: a, data: {}}, any: true}
  wire: {count: {putEntity: 2}, same_header: [idempotency-key]}

- name: a-commit-advances-the-session
  about: Later replica reads see the commit.
  steps:
  - {call: transaction, args: {steps: [{op: delete, collection: accounts, uuid: a}]}, any: true}
  - {call: session_token, value: {token: {$$regex: "^(_epoch:[0-9]+,)?shard_[0-9]+:[0-9]+"}}}

- name: limits-are-refused-before-the-commit
  about: The write that exceeds a limit fails, and no commit is sent.
  each:
  - {id: writes, with: {count: 10001, text: 1, limit: 10000}}
  - {id: bytes, with: {count: 9, text: 1000000, limit: 8388608}}
  steps:
  - call: transaction
    args: {steps: {$make: {list: "${with.count}", of: {op: put, collection: accounts, uuid: "k${i}", data: {t: {$make: {text: "${with.text}"}}}}}}}
    error: {type: TooLarge, code: transaction_too_large, limit: "${with.limit}"}
  wire: {count: {commitTransaction: 0}}

- name: awkward-keys-and-values-stay-as-they-are
  about: This also holds when the SDK applies a patch locally to a document from a batch.
  documents: {odd: {k: {big: {$int: "9007199254740993"}, "\"}": "\\\",{", __proto__: {x: [{}, "]", null]}, o: 1}}}
  steps:
  - call: transaction
    args:
      steps:
      - {op: batch_get, collection: odd, uuids: [k]}
      - {op: patch, collection: odd, uuid: k, changes: {o: null, __proto__: {"": "😀"}}}
      - {op: patch, collection: odd, uuid: k, changes: {o: {"a:b": [null]}}}
      - {op: put, collection: odd, uuid: "\"é\\ %2F😀", data: {_key: "\"é\\ %2F😀", _rev: "1", _own: 1}}
    any: true
  - call: get
    args: {model: document, collection: odd, uuid: k}
    value: {big: {$int: "9007199254740993"}, "\"}": "\\\",{", __proto__: {x: [{}, "]", null], "": "😀"}, o: {"a:b": [null]}}
  - {query: FOR x IN odd FILTER x._own RETURN x._key, rows: ["\"é\\ %2F😀"]}
