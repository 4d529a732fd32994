suite: find-and-update
about: Reads and writes by filter, atomic updates, and sequences.
defaults:
  client: {retry: {backoff_base_ms: 1, backoff_max_ms: 5}}
  documents:
    users:
      ada: {age: 36, tags: [admin], address: {city: Bonn, zip: "53111"}}
      bob: {age: 17, phone: "1"}
      cy: {age: 36}
      dee: {}
cases:
- name: a-cursor-continues-a-page
  about: The last page has no cursor, and another sort refuses it.
  steps:
  - call: find
    args: {collection: users, sort: [-age], limit: 2, fields: [address.city]}
    value: {items: [{_key: cy}, {_key: ada, address: {city: Bonn}}], next: {$$type: text}}
    save: {next: next}
  - call: find
    args: {collection: users, sort: [-age], limit: 2, fields: [age], after: "${next}"}
    value: {items: [{_key: bob, age: 17}, {_key: dee}], next: null}
  - {call: find, args: {collection: users, sort: [age], limit: 2, after: "${next}"}, error: {code: invalid_cursor}}

- name: find-without-a-limit-returns-every-match
  about: The SDK fetches all batches.
  steps:
  - {query: "FOR n IN 1..1100 INSERT {n} INTO numbers", rows: []}
  - {call: find, args: {collection: numbers, filter: {n: {$gt: 50}}}, value: {items: {$$len: 1050}, next: null}}

- name: find-one-and-count-take-a-filter
  about: A range matches only values of its type, null matches a missing attribute, and a missing collection is empty.
  steps:
  - {call: find_one, args: {collection: users, filter: {tags: {$has: admin}}}, value: {$$subset: {_key: ada, age: 36}}}
  - {call: find_one, args: {collection: users, filter: {age: 99}}, value: null}
  - {call: count, args: {collection: users, filter: {age: {$lt: 18}}}, value: 1}
  - {call: count, args: {collection: users, filter: {phone: null}}, value: 3}
  - {call: find_one, args: {collection: nowhere}, value: null}
  - {call: find, args: {collection: users, filter: {age: {$over: 1}}}, error: {code: invalid_body}}

- name: update-returns-the-new-document
  about: Null is stored as null.
  steps:
  - call: update
    args: {collection: users, uuid: bob, changes: {set: {phone: null}, unset: [age], inc: {stats.logins: 1}, push: {tags: new}}}
    value: {$$subset: {_key: bob, stats: {logins: 1}, tags: [new]}}
  - {query: "RETURN ATTRIBUTES(DOCUMENT('users/bob'), true, true)", rows: [[phone, stats, tags]]}
  - call: update
    args: {collection: users, uuid: bob, changes: {pull: {tags: new}, add_to_set: {seen: {$each: [1, 1]}}, min: {low: 2}, max: {stats.logins: 5}}}
    value: {$$subset: {tags: [], seen: [1], low: 2, stats: {logins: 5}}}

- name: update-needs-its-document-unless-it-is-an-upsert
  about: It can also require a version.
  steps:
  - {call: update, args: {collection: users, uuid: eve, changes: {inc: {age: 1}}}, error: {code: entity_not_found}}
  - {call: update, args: {collection: users, uuid: ada, changes: {inc: {age: 1}}, if_match: 1}, error: {code: precondition_failed}}
  - call: update
    args: {collection: users, uuid: eve, changes: {inc: {age: 1}, set_on_insert: {role: guest}}, upsert: true}
    value: {$$subset: {_key: eve, age: 1, role: guest}}

- name: concurrent-updates-all-apply
  about: None of them fails with a conflict.
  steps:
  - {call: update, args: {collection: users, uuid: dee, changes: {inc: {n: 1}}}, repeat: 20, parallel: true, value: {$$type: object}}
  - {query: "RETURN DOCUMENT('users/dee').n", rows: [20]}

- name: a-write-whose-response-is-lost-applies-once
  about: The SDK retries with the same idempotency key, and gets the first result.
  each:
  - {id: update, with: {op: update, args: {collection: users, uuid: bob, changes: {inc: {age: 1}}}, value: {$$subset: {age: 18}}, sum: 90}}
  - {id: update-where, with: {op: update_where, args: {collection: users, filter: {age: {$gt: 18}}, changes: {inc: {age: 1}}}, value: 2, sum: 91}}
  - {id: update-in-batches, with: {op: update_where, args: {collection: users, filter: {age: {$gt: 18}}, changes: {inc: {age: 1}}, in_batches: true}, value: 2, sum: 91}}
  - {id: delete-in-batches, with: {op: delete_where, args: {collection: users, filter: {age: 36}, in_batches: true}, value: 2, sum: 17}}
  - {id: delete-where, with: {op: delete_where, args: {collection: users, filter: {age: 36}}, value: 2, sum: 17}}
  faults: [{match: {operation: writeDocuments}, do: &lost {answer: {status: 504, text: Gateway Timeout}, carried_out: true}}]
  steps:
  - {call: "${with.op}", args: "${with.args}", value: "${with.value}"}
  - {query: RETURN SUM(FOR u IN users RETURN u.age), rows: ["${with.sum}"]}

- name: a-vacuous-filter-deletes-nothing
  about: It is an error.
  steps:
  - {call: delete_where, args: {collection: users, filter: {age: {$nin: []}}}, error: {code: invalid_body}}
  - {query: RETURN LENGTH(users), rows: [4]}

- name: a-filter-matches-the-elements-of-an-array
  about: A negation therefore spares a document whose array has the value.
  steps:
  - {call: count, args: {collection: users, filter: {tags: {$regex: ^AD, $options: i}}}, value: 1}
  - {call: update_where, args: {collection: users, filter: {tags: admin}, changes: {inc: {age: 1}}}, value: 1}
  - call: transaction
    args: {steps: [{op: delete_where, collection: users, filter: {$nor: [{tags: admin}, {age: 17}]}}]}
    value: {attempts: 1, results: [2]}
  - {query: FOR u IN users SORT u._key RETURN u.age, rows: [37, 17]}

- name: an-sdk-names-the-matching
  about: A node of release 0.7, which serves during an upgrade, has another default.
  steps:
  - {call: count, args: {collection: users, filter: {tags: admin}}, value: 1}
  wire: {last: {operation: readDocuments, body: {$$subset: {array_matching: elements}}}}

- name: sorts-and-projections-can-be-mappings
  about: The order of a sort's members counts.
  steps:
  - call: find
    args: {collection: users, sort: {age: -1, _key: 1}, skip: 1, limit: 2, fields: {phone: 0, _id: 0, _rev: 0}}
    value: {items: [{_key: cy, age: 36}, {_key: bob, age: 17}], next: {$$type: text}}
  - call: find_one
    args: {collection: users, sort: {_key: -1}, skip: 3, fields: {age: 1, tags: {$slice: 0}}}
    value: {_key: ada, age: 36, tags: []}

- name: push-takes-modifiers-and-pull-a-condition
  about: The array is sorted before it is sliced.
  steps:
  - call: update
    args: {collection: users, uuid: dee, changes: {push: {best: {$each: [{n: 2}, {n: 1}, {n: 3}], $sort: {n: -1}, $slice: 2}}}}
    value: {$$subset: {best: [{n: 3}, {n: 2}]}}
  - {call: update_where, args: {collection: users, filter: {_key: dee}, changes: {pull: {best: {n: {$gt: 2}}}}}, value: 1}
  - {query: "RETURN DOCUMENT('users/dee').best", rows: [[{n: 2}]]}

- name: a-sequence-counts-from-one
  about: A retry takes no second number, and each sequence has its own numbers.
  faults: [{match: {operation: nextValue}, do: *lost}]
  steps:
  - {call: next_value, args: {name: invoice}, value: 1}
  - {call: next_value, args: {name: invoice}, value: 2}
  - {call: next_value, args: {name: order}, value: 1}

- name: a-transaction-sees-its-own-writes
  about: Nobody else sees them before the commit.
  steps:
  - call: transaction
    args:
      steps:
      - {op: put, collection: users, uuid: eve, data: {age: 1}}
      - {op: update, collection: users, uuid: eve, changes: {inc: {age: 1}}}
      - {op: delete_where, collection: users, filter: {age: 36}}
      - {op: update_where, collection: users, filter: {age: {$gt: 0}}, changes: {inc: {age: 1}}}
      - {op: find, collection: users, filter: {age: {$gt: 0}}, sort: [age], fields: [age], limit: 5}
      - {op: get, collection: users, uuid: eve}
      - {op: query_outside, query: RETURN LENGTH(users)}
    value:
      attempts: 1
      results: [null, {$$subset: {age: 2}}, 2, 2, {items: [{_key: eve, age: 3}, {_key: bob, age: 18}], next: null}, {age: 3}, [4]]
  - {call: count, args: {collection: users, filter: {age: {$in: [3, 18, 36]}}}, value: 2}

- name: many-updates-of-a-transaction-take-one-request
  about: They see its earlier writes, and later reads see them.
  steps:
  - call: transaction
    args:
      steps:
      - {op: put, collection: users, uuid: eve, data: {age: 1}}
      - op: update_many
        collection: users
        upsert: true
        updates:
          eve: {inc: {age: 1}}
          bob: {inc: {age: 2}, unset: [phone], set_on_insert: {new: true}}
          ada: {pull: {tags: {$gt: a}}}
          fay: {add_to_set: {tags: x}, set_on_insert: {new: true}}
      - {op: batch_get, collection: users, uuids: [eve, bob, fay]}
    value: {attempts: 1, results: [null, 4, [{age: 2}, {age: 19}, {tags: [x], new: true}]]}
  - wire: {count: {queryInTransaction: 1, commitTransaction: 1}}
  - {query: "FOR key IN ['ada', 'fay'] LET d = DOCUMENT(users, key) RETURN [d._key, d.tags]", rows: [[ada, []], [fay, [x]]]}

- name: one-of-many-updates-fails-them-all
  about: The error is that of a single update.
  each:
  - {id: missing, with: {updates: {bob: {inc: {age: 1}}, nobody: {inc: {age: 1}}}, code: entity_not_found}}
  - {id: wrong-type, with: {updates: {bob: {inc: {age: 1}}, ada: {inc: {tags: 1}}}, code: query_failed}}
  steps:
  - call: transaction
    args: {steps: [{op: update_many, collection: users, updates: "${with.updates}"}]}
    error: {code: "${with.code}"}
  - {call: count, args: {collection: users, filter: {age: 17}}, value: 1}

- name: a-transaction-runs-again-if-its-reads-change
  about: That includes the document that it updates, and a collection that was missing.
  each:
  - {id: update, with: {step: {op: update, collection: users, uuid: bob, changes: {inc: {age: 1}}}, other: "UPDATE 'bob' WITH {age: 50} IN users", result: {$$subset: {age: 51}}}}
  - {id: update-many, with: {step: {op: update_many, collection: users, updates: {ada: {inc: {age: 1}}, bob: {inc: {age: 1}}}}, other: "UPDATE 'bob' WITH {age: 50} IN users", result: 2}}
  - {id: count, with: {step: {op: count, collection: users, filter: {age: 50}}, other: "INSERT {age: 50} INTO users", result: 1}}
  - {id: missing, with: {step: {op: find_one, collection: guests}, other: "INSERT {age: 50} INTO guests", result: {$$subset: {age: 50}}}}
  steps:
  - {call: count, args: {collection: users, filter: {age: 50}}, value: 0}
  - call: transaction
    args: {steps: ["${with.step}", {op: query_outside, query: "${with.other}", until_attempt: 1}]}
    value: {attempts: 2, results: ["${with.result}", null]}
