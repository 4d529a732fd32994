suite: typed-calls
about: Every write of a database gives its id and its true outcome, every call takes a timeout, and close waits.
defaults:
  client: {database: true}
  documents: {tickets: {t1: {title: old}}}
cases:
- name: every-write-gives-its-id
  about: The callback gets it, and one call undoes the write.
  each:
  - {id: insert, with: {call: {<<: &told {collection: tickets, model: ticket, on_write: true}, method: insert, data: {title: new}}}}
  - {id: put, with: {call: {<<: *told, method: put, key: t1, data: {title: new}}}}
  - {id: patch, with: {call: {<<: *told, method: patch, key: t1, changes: {title: new}}}}
  - {id: update, with: {call: {<<: *told, method: update, key: t1, changes: &new {set: {title: new}}}}}
  - {id: delete, with: {call: {<<: *told, method: delete, key: t1}}}
  - {id: put-many, with: {call: {<<: *told, method: put_many, items: {t1: {title: new}}}}}
  - {id: delete-many, with: {call: {<<: *told, method: delete_many, keys: [t1]}}}
  - {id: update-where, with: {call: {<<: *told, method: update_where, filter: {title: old}, changes: *new}}}
  - {id: delete-where, with: {call: {<<: *told, method: delete_where, filter: {title: old}}}}
  - {id: query, with: {call: {method: query, on_write: true, query: REMOVE "t1" IN tickets}}}
  - {id: transaction, with: {call: {method: transaction, on_write: true, steps: [&put {<<: &tickets {collection: tickets, model: ticket}, method: put, key: t1, data: {title: new}}]}}}
  - {id: transaction-with-a-statement, with: {call: {method: transaction, on_write: true, steps: [&update {<<: *tickets, method: update, key: t1, changes: *new}]}}}
  - {id: truncate, with: {call: {<<: *told, method: truncate}}}
  - {id: drop, with: {call: {method: drop_collection, collection: tickets, on_write: true}}}
  steps:
  - {call: db, args: "${with.call}", value: {$$subset: {writes: [&write {write_id: {$$type: text}, undoable: true}]}}, save: {write: writes.0.write_id}}
  - {call: db, args: &undo {method: undo, write_id: "${write}"}, value: &done {$$subset: {state: done}}}
  - {query: &titles "FOR t IN tickets RETURN t.title", rows: [old]}

- name: a-receipt-has-the-id-and-a-read-has-none
  about: A retry reports its write once.
  faults: [{match: {operation: [putEntity, putByKey]}, do: {close: after_commit}}]
  steps:
  - {call: db, args: {<<: *put, on_write: true}, value: {result: {$$subset: *write}, writes: [*write]}, save: {write: result.write_id}}
  - {call: db, args: {method: iterate_writes, collection: tickets}, value: ["${write}", {$$type: text}]}
  - {call: db, args: {method: query, query: *titles, on_write: true}, value: {result: [new], writes: []}}
  - {call: db, args: {method: transaction, steps: [&count {<<: *tickets, method: count}], on_write: true}, value: {result: [1], writes: []}}

- name: a-write-outside-the-history-is-not-undoable
  about: The receipt and the callback say so.
  steps:
  - call: db
    args: {<<: *put, on_write: true}
    value: {result: {$$subset: {undoable: false}}, writes: [{write_id: "0123456789abcdef", undoable: false}]}
  faults:
  - match: {operation: [putEntity, putByKey]}
    do: {answer: {status: 200, headers: {Themis-Write-Id: "0123456789abcdef", Themis-Undoable: "false"}, json: {urn: "${urn.a}", version: 7, created: false}}}

- name: a-put-many-that-fails-gives-the-ids-of-its-writes
  about: So that the caller can undo the part that was written.
  steps:
  - {call: set_schema, args: {collection: tickets, schema: {properties: {credits: {minimum: 0}}}}, value: {$$exists: true}}
  - call: db
    args: {<<: *told, method: put_many, items: {t1: {title: new}, t2: {title: new, credits: -1}}}
    error: {kind: batch, failures: [{key: t2, error: {$$subset: {type: SchemaViolation, outcome_unknown: false}}}], writes: [*write]}
    save: {write: writes.0.write_id}
  - {call: db, args: *undo, value: *done}
  - {query: *titles, rows: [old]}

- name: an-undo-with-conflicts-raises
  about: Unless it skips them.
  steps:
  - {call: db, args: *put, value: {$$exists: true}, save: {write: write_id}}
  - {query: "UPDATE 't1' WITH {title: 'later'} IN tickets", rows: []}
  - {call: db, args: *undo, error: {kind: undo}}
  - {call: db, args: {<<: *undo, skip_conflicts: true}, value: *done}
  - {query: *titles, rows: [later]}

- name: a-listing-iterates-over-all-pages
  about: Each has the same arguments, and an empty one is not the end.
  faults:
  - match: {operation: listWrites}
    do: {answer: {status: 200, json: {items: [&listed {write_id: "000000000000000a", time: "2026-03-01T12:00:00.000Z", collections: [], complete: true}], next_page: second}}}
  - {match: {operation: listWrites}, do: {answer: {status: 200, json: {items: [], next_page: third}}}}
  - {match: {operation: listWrites}, do: {answer: {status: 200, json: {items: [{<<: *listed, write_id: "000000000000000b"}]}}}}
  steps:
  - {call: db, args: {method: iterate_writes, collection: tickets}, value: ["000000000000000a", "000000000000000b"]}
  wire: {count: {listWrites: 3}, last: {query: {collection: tickets, page: third}}}

- name: a-handle-truncates-and-renames
  about: Renaming returns the handle of the new name.
  steps:
  - {call: db, args: {<<: *tickets, method: rename, new_name: issues}, value: 1}
  - {call: db, args: *count, value: 0}
  - {call: db, args: {<<: *tickets, collection: issues, method: truncate}, value: null}
  - {query: RETURN LENGTH(issues), rows: [0]}

- name: a-refusal-after-a-lost-response-leaves-the-outcome-unknown
  about: The first attempt was applied, and the refusal does not say otherwise.
  client: &quick {retry: {retries_max: 2, backoff_base_ms: 1, backoff_max_ms: 5}}
  each:
  - {id: put-disk-full, with: {call: *put, operation: &puts [putEntity, putByKey], <<: &full {status: 507, code: disk_full, retryable: true}}}
  - {id: put-forbidden, with: {call: *put, operation: *puts, <<: &forbidden {status: 403, code: forbidden, retryable: false}}}
  - {id: put-unauthorized, with: {call: *put, operation: *puts, status: 401, code: unauthorized, retryable: false}}
  - {id: update-too-many, with: {call: *update, operation: writeDocuments, status: 429, code: too_many_requests, retryable: true}}
  - {id: update-forbidden, with: {call: *update, operation: writeDocuments, <<: *forbidden}}
  - {id: query-forbidden, with: {call: {method: query, query: "UPDATE 't1' WITH {title: 'new'} IN tickets"}, operation: queryAql, <<: *forbidden}}
  - {id: commit-disk-full, with: {call: &commit {method: transaction, steps: [*put]}, operation: commitTransaction, <<: *full}}
  - {id: commit-forbidden, with: {call: *commit, operation: commitTransaction, <<: *forbidden}}
  faults: &lost
  - {match: {operation: "${with.operation}"}, do: {close: after_commit}}
  - match: {operation: "${with.operation}"}
    times: always
    do:
      answer:
        status: "${with.status}"
        headers: {Content-Type: application/problem+json}
        json: {status: "${with.status}", code: "${with.code}", title: Refused, detail: refused, retryable: "${with.retryable}"}
  steps:
  - {call: db, args: "${with.call}", error: {outcome_unknown: true}}
  - &applied {call: get, args: {model: document, collection: tickets, uuid: t1}, value: {$$subset: {title: new}}}

- name: a-refused-put-many-after-a-lost-response-is-unknown
  about: For each document.
  client: *quick
  each:
  - {id: disk-full, with: {operation: batchPut, <<: *full}}
  - {id: forbidden, with: {operation: batchPut, <<: *forbidden}}
  faults: *lost
  steps:
  - call: db
    args: {<<: *tickets, method: put_many, items: {t1: {title: new}}}
    error: {kind: batch, failures: [{key: t1, error: {$$subset: {outcome_unknown: true}}}], message: {$$not: {$$contains: not written}}}
  - *applied

- name: every-call-takes-a-timeout
  about: The response comes too late.
  each:
  - {id: count, with: {call: {<<: *count, timeout_ms: 200}}}
  - {id: count-with-a-filter, with: {call: {<<: *count, filter: {title: old}, timeout_ms: 200}}}
  - {id: iterate, with: {call: {<<: *tickets, method: iterate, timeout_ms: 200}}}
  - {id: transaction, with: {call: {<<: *commit, timeout_ms: 200}}}
  - {id: read-in-a-transaction, with: {call: {method: transaction, steps: [*count], timeout_ms: 200}}}
  - {id: truncate, with: {call: {<<: *tickets, method: truncate, timeout_ms: 200}}}
  - {id: undo, with: {call: {method: undo, write_id: "0123456789abcdef", timeout_ms: 200}}}
  faults: [{times: always, do: {delay_ms: 15000}}]
  steps:
  - {call: db, args: "${with.call}", error: {kind: timeout}}

- name: close-waits-for-started-work
  about: All of its requests are still sent. A later call is refused.
  clients: {app: {}, other: {}}
  limit_ms: 60000
  each:
  - {id: put-many, with: {call: {<<: *tickets, method: put_many, items: {$make: {map: 2100, key: "k${i}", of: {title: new}}}}, operation: batchPut, count: 2101}}
  - {id: transaction, with: {call: {method: transaction, steps: [{method: query, query: *titles}, {<<: *put, key: t2}]}, operation: queryInTransaction, count: 2}}
  faults: [{match: {operation: "${with.operation}"}, do: {delay_ms: 300}}]
  steps:
  - {start: db, ref: work, client: app, args: "${with.call}", value: {$$exists: true}}
  - {until: {wire: {count: {"${with.operation}": {$$gte: 1}}}}, within_ms: 30000}
  - {close_client: app}
  - {call: db, client: other, args: *count, value: "${with.count}"}
  - {wait: work}
  - {call: db, client: app, args: *put, error: {kind: closed}}

- name: close-waits-for-a-retry
  about: A call that is between two attempts has started too.
  clients: {app: {}}
  faults:
  - match: {operation: [putEntity, putByKey]}
    do: {answer: {status: 503, code: no_leader, problem: {retryable: true}, headers: {Retry-After: "1"}}}
  steps:
  - {start: db, ref: work, client: app, args: *put, value: {$$exists: true}}
  - {until: {wire: {count: {$$gte: 1}}}, within_ms: 30000}
  - {close_client: app}
  - {wait: work}

- name: close-does-not-wait-for-an-idle-feed
  about: The feed then says that its database is closed.
  clients: {app: {}}
  steps:
  - {changes: feed, client: app, args: *tickets}
  - {close_client: app}
  - {next: feed, error: {kind: closed}}
