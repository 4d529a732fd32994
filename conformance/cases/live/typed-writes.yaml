suite: typed-writes
about: A typed write keeps what its type lacks, and works with defaults, generated values and hidden fields.
defaults:
  client: {database: true}
  documents:
    tickets:
      t1:
        title: old
        credits: 7
        origin: mail
        address: {city: Oslo, zip: "0150"}
        lines: [{sku: tea, n: 2, lot: A}, {sku: jam, n: 5, lot: B}]
      bare: {title: bare}
cases:
- name: every-type-is-stored-and-read-back
  about: The stored form is the same in every SDK, and a missing attribute is read as its default.
  steps:
  - call: db
    args:
      <<: &tickets {collection: tickets, model: ticket}
      method: put
      key: t2
      data: &full
        title: new
        status: CLOSED
        credits: 3
        hours: 1.5
        note: n
        tags: [a]
        lines: [{sku: tea, n: 2}]
        number: 4
        price: "19.95"
        opened: "2026-03-01T12:00:00.000Z"
        address: {city: Oslo, floor: 2}
    value: &written {$$subset: {key: {$$type: text}}}
  - {query: "RETURN UNSET(DOCUMENT('tickets/t2'), '_key', '_id', '_rev')", rows: [{<<: *full, price: 19.95}]}
  - {call: db, args: {<<: *tickets, method: get, key: t2}, value: {<<: *full, _key: t2}}
  - call: db
    args: {<<: *tickets, method: get, key: bare}
    value: {_key: bare, title: bare, status: OPEN, credits: 100, hours: 0, note: "", tags: [], lines: []}

- name: a-put-keeps-what-the-type-lacks
  about: At any depth, also in the elements of an array that were reordered.
  each:
  - {id: rewrite, with: {call: &rewrite {<<: *tickets, method: rewrite, key: t1, data: &edit {title: new, address: {city: Rome}, lines: [{sku: jam, n: 5}, {sku: tea, n: 2}]}}}}
  - {id: put, with: {call: &put {<<: *tickets, method: put, key: t1, data: *edit}}}
  - {id: put-many, with: {call: &many {<<: *tickets, method: put_many, items: {t1: *edit}}}}
  - {id: transaction, with: {call: {method: transaction, steps: [*rewrite]}}}
  - {id: put-many-in-a-transaction, with: {call: {method: transaction, steps: [*many]}}}
  - {id: before-a-statement, with: {call: {method: transaction, steps: [*put, {method: query, query: RETURN LENGTH(tickets)}]}}}
  steps:
  - {call: db, args: "${with.call}", value: {$$exists: true}}
  - &kept
    query: "LET t = DOCUMENT('tickets/t1') RETURN [t.title, t.origin, t.address.city, t.address.zip, t.lines]"
    rows: [[new, mail, Rome, "0150", [{sku: jam, n: 5, lot: B}, {sku: tea, n: 2, lot: A}]]]

- name: concurrent-puts-keep-it-too
  about: They may share a request, also with untyped puts, which replace the document.
  documents: {things: {$make: {map: 12, key: "k${i}", of: {title: old, origin: mail}}}, plain: {$make: {map: 12, key: "k${i}", of: {origin: mail}}}}
  steps:
  - {call: db, args: {<<: *tickets, method: get, key: t1}, value: {$$exists: true}}
  - {start: db, ref: typed, repeat: 12, args: {method: put, collection: things, model: ticket, key: "k${i}", data: {title: new}}, value: *written}
  - {start: db, ref: untyped, repeat: 12, args: {method: put, collection: plain, key: "k${i}", data: {title: new}}, value: *written}
  - {wait: typed}
  - {wait: untyped}
  - {query: "FOR t IN things RETURN DISTINCT [t.title, t.origin]", rows: [[new, mail]]}
  - {query: "FOR t IN plain RETURN DISTINCT [t.title, t.origin]", rows: [[new, null]]}

- name: a-put-clears-what-the-type-declares
  about: Only undeclared attributes are kept.
  steps:
  - {call: db, args: {<<: *tickets, method: put, key: t1, data: {title: new}}, value: *written}
  - {query: "LET t = DOCUMENT('tickets/t1') RETURN [t.origin, t.address, t.lines, t.credits]", rows: [[mail, null, [], 100]]}

- name: a-put-that-cannot-pair-the-elements-is-refused
  about: It would otherwise give one element the attributes of another.
  documents: {tickets: {twins: {title: old, lines: [{sku: tea, n: 1, lot: A}, {sku: tea, n: 1, lot: B}]}}}
  steps:
  - {call: db, args: {<<: *tickets, method: rewrite, key: twins, data: {lines: [{sku: tea, n: 2}]}}, error: {kind: api, type: SchemaViolation, outcome_unknown: false}}
  - {call: db, args: {<<: *tickets, method: rewrite, key: t1, data: {lines: [{sku: jam, n: 5}, {sku: tea, n: 3}]}}, error: {kind: api, type: SchemaViolation, outcome_unknown: false}}
  - {call: db, args: {<<: *tickets, method: rewrite, key: t1, data: {lines: [{sku: tea, n: 3}, {sku: jam, n: 5}]}}, value: *written}
  - {query: "RETURN DOCUMENT('tickets/t1').lines[*].lot", rows: [[A, B]]}
  - {call: db, args: {<<: *tickets, method: rewrite, key: twins, data: {title: new}}, value: *written}
  - {query: "RETURN DOCUMENT('tickets/twins').lines[*].lot", rows: [[A, B]]}

- name: a-double-keeps-the-stored-digits
  about: The field is a plain number, and only a change of it is written.
  steps:
  - {query: "UPDATE 'bare' WITH {hours: 0.3333333333333333} IN tickets", rows: []}
  - {call: db, args: {<<: *tickets, method: update, key: bare, changes: {inc: {hours: 8}}}, value: &hours {$$subset: {hours: {$$near: 8.333333333333334}}}}
  - {call: db, args: {<<: *tickets, method: get, key: bare}, value: *hours}
  - {call: db, args: {<<: *tickets, method: rewrite, key: bare, data: {title: new}}, value: *written}
  - {query: "RETURN TO_STRING(DOCUMENT('tickets/bare').hours)", rows: ["8.3333333333333333"]}

- name: a-transaction-reads-what-its-put-keeps
  about: A typed put is like a patch of what the transaction has at that point.
  each:
  - {id: alone, with: {first: {method: count, collection: tickets}, origin: mail}}
  - {id: after-a-delete, with: {first: {method: delete, collection: tickets, key: t1}, origin: null}}
  - {id: after-a-put, with: {first: {method: put, collection: tickets, key: t1, data: {origin: phone}}, origin: phone}}
  - {id: after-a-patch, with: {first: {method: patch, collection: tickets, key: t1, changes: {origin: fax}}, origin: fax}}
  - {id: after-another-type, with: {first: {method: put, collection: tickets, model: summary, key: t1, data: {title: first, credits: 1}}, origin: mail}}
  steps:
  - call: db
    args:
      method: transaction
      steps: ["${with.first}", {method: put, collection: tickets, model: summary, key: t1, data: {title: new, credits: 2}}, {method: get, collection: tickets, key: t1}]
    value: [{$$exists: true}, *written, {$$subset: {title: new}}]
    save: {read: "2"}
  - {query: "RETURN [@read.origin, DOCUMENT('tickets/t1').origin]", params: {read: "${read}"}, rows: [["${with.origin}", "${with.origin}"]]}

- name: an-unset-field-is-generated
  about: Whichever call writes it, and a rewrite keeps the values.
  collections: {fresh: document}
  each:
  - {id: insert, with: {call: &insert {<<: &fresh {collection: fresh, model: ticket}, method: insert, data: {_key: k, title: new}}}}
  - {id: put, with: {call: {<<: *fresh, method: put, key: k, data: {title: new}}}}
  - {id: put-many, with: {call: {<<: *fresh, method: put_many, items: {k: {title: new}}}}}
  - {id: upsert, with: {call: {<<: *fresh, method: update, key: k, upsert: true, changes: {set: {title: new}}}}}
  - {id: transaction, with: {call: {method: transaction, steps: [*insert]}}}
  steps:
  - &generate {call: set_schema, args: {collection: fresh, schema: {}, generated: {number: "sequence:numbers", opened: now}}, value: {$$exists: true}}
  - {call: db, args: "${with.call}", value: {$$exists: true}}
  - {call: db, args: {<<: *fresh, method: get, key: k}, value: &generated {$$subset: {number: 1, opened: {$$regex: "Z$"}}}, save: {opened: opened}}
  - {call: db, args: {<<: *fresh, method: rewrite, key: k, data: {title: newer}}, value: *written}
  - {call: db, args: {<<: *fresh, method: get, key: k}, value: {$$subset: {title: newer, number: 1, opened: "${opened}"}}}

- name: an-insert-returns-the-stored-document
  about: Generated values need no second read.
  collections: {fresh: document}
  steps:
  - *generate
  - {call: db, args: {<<: *insert, return_document: true}, value: {$$subset: {key: k, document: *generated}}}
  - {wire: {count: {getEntity: 0, getByKey: 0, readDocuments: 0}}}
  - call: db
    args: {method: transaction, steps: [{<<: *fresh, method: insert, data: {title: second}, return_document: true}]}
    value: [{$$subset: {document: {$$subset: {title: second, number: {$$gt: 1}, opened: {$$regex: "Z$"}}}}}]
    save: {key: 0.key, document: 0.document}
  - {call: db, args: {<<: *fresh, method: get, key: "${key}"}, value: "${document}"}

- name: a-hidden-field-stays
  about: An unset field counts as absent, with or without a default. Another value is forbidden.
  documents: {tickets: {t1: {note: internal, number: 9}}}
  clients: &users {web: {}, ann: {acting_as: {client: web, roles: [customer], user: ann}}}
  each:
  - {id: rewrite, with: {call: *rewrite}}
  - {id: put-many, with: {call: *many}}
  - {id: transaction, with: {call: {method: transaction, steps: [*rewrite]}}}
  steps:
  - call: set_role
    client: web
    args: {role: customer, collections: {tickets: {allow: [read, insert, update], hide: [note, number]}}}
    value: {$$exists: true}
  - {call: db, client: ann, args: "${with.call}", value: {$$exists: true}}
  - {<<: *kept, client: web}
  - {query: "LET t = DOCUMENT('tickets/t1') RETURN [t.note, t.number]", client: web, rows: [[internal, 9]]}
  - {call: db, client: ann, args: {<<: *tickets, method: insert, data: {title: mine}}, value: *written}
  - {call: db, client: ann, args: {<<: *tickets, method: update, key: k, upsert: true, changes: {set: {title: mine}}}, value: {$$subset: {credits: 100}}}
  - {call: db, client: ann, args: {<<: *tickets, method: rewrite, key: t1, data: {note: mine}}, error: {kind: api, type: Forbidden}}

- name: a-returned-document-has-no-hidden-field
  about: Although the server has generated it.
  collections: {fresh: document}
  clients: *users
  steps:
  - {<<: *generate, client: web}
  - {call: set_role, client: web, args: {role: customer, collections: {fresh: {allow: [read, insert], hide: [number]}}}, value: {$$exists: true}}
  - call: db
    client: ann
    args: {<<: *insert, return_document: true}
    value: {$$subset: {document: {$$subset: {number: {$$exists: false}, opened: {$$exists: true}}}}}
  - {query: "RETURN DOCUMENT('fresh/k').number", client: web, rows: [1]}

- name: an-operator-starts-from-the-default
  about: The type reads 100 for the missing attribute, so one less is 99.
  each:
  - {id: update, with: {call: &spend {<<: *tickets, method: update, key: bare, changes: &less {inc: {credits: -1}}}, credits: 99}}
  - {id: update-where, with: {call: {<<: *tickets, method: update_where, filter: {title: bare}, changes: *less}, credits: 99}}
  - {id: max, with: {call: {<<: *spend, changes: {max: {credits: 99}}}, credits: 100}}
  - {id: transaction, with: {call: {method: transaction, steps: [*spend]}, credits: 99}}
  - {id: update-many, with: {call: {method: transaction, steps: [{<<: *tickets, method: update_many, updates: {bare: *less}}]}, credits: 99}}
  steps:
  - {call: db, args: "${with.call}", value: {$$exists: true}}
  - {call: db, args: {<<: *tickets, method: get, key: bare}, value: {$$subset: {credits: "${with.credits}"}}}

- name: an-upsert-starts-from-all-defaults
  about: They are stored, so queries find them. A required field that nothing fills refuses it.
  steps:
  - {call: db, args: {<<: *spend, key: k, upsert: true}, error: {kind: {$$regex: api|encoding}, message: {$$contains: title}}}
  - {call: db, args: {<<: *tickets, method: get, key: k}, value: null}
  - {call: db, args: {<<: *spend, key: k, upsert: true, changes: {<<: *less, set_on_insert: {title: new}}}, value: {$$subset: {credits: 99}}}
  - {query: "LET t = DOCUMENT('tickets/k') RETURN [t.title, t.status, t.credits, t.tags]", rows: [[new, OPEN, 99, []]]}
  - {call: db, args: {method: update, collection: tickets, key: untyped, upsert: true, changes: *less}, value: {$$subset: {credits: -1}}}

- name: a-schema-from-a-model-holds-its-types
  about: The server accepts what the SDK writes and refuses the rest, and SQL knows the decimals, times and optional fields.
  collections: {fresh: document}
  steps:
  - {call: db, args: {<<: *fresh, method: set_schema}, value: null}
  - call: db
    args: {<<: *fresh, method: put_many, items: {a: {<<: *full, price: "0.1"}, b: {<<: *full, price: "0.2"}, c: {title: bare}}}
    value: 3
  - call: db
    args:
      method: sql
      query: >-
        SELECT sum(price) * 10 = 3 AS exact, CAST(sum(number) AS INTEGER) AS numbers, typeof(max(price)) AS price, typeof(max(opened)) AS opened
        FROM fresh
    value: [{exact: true, numbers: 8, price: {$$regex: ^DECIMAL}, opened: {$$regex: ^TIMESTAMP.*WITH TIME ZONE}}]
  - {call: db, args: {method: put, collection: fresh, key: d, data: {title: new, status: closed}}, error: &violation {kind: api, type: SchemaViolation}}
  - {call: db, args: {method: put, collection: fresh, key: d, data: {credits: 1}}, error: *violation}
  # Without the schema's word, only short fractions are decimals.
  - {call: db, args: {<<: *fresh, method: put_many, items: {e: {<<: *full, price: "0.3333333333333333"}}}, value: 1}
  - {call: db, args: {method: sql, query: SELECT typeof(max(price)) AS price FROM fresh}, value: [{price: {$$regex: ^DECIMAL}}]}

- name: a-key-from-a-sequence-needs-only-the-insert
  about: In a transaction as outside of one. The role cannot call next_value.
  collections: {fresh: relational}
  clients: *users
  steps:
  - &numbered {call: db, client: web, args: {<<: *fresh, method: set_schema, primary_key: [number], generated: {number: "sequence:numbers"}}, value: null}
  - {call: set_role, client: web, args: {role: customer, collections: {fresh: {allow: [read, insert]}}}, value: {$$exists: true}}
  - {call: db, client: ann, args: &keyless {<<: *fresh, method: insert, data: {title: new}}, value: {$$subset: {key: "1"}}}
  - {call: db, client: ann, args: {method: transaction, steps: [*keyless]}, value: [{$$subset: {key: "2"}}]}
  - {call: db, client: ann, args: {method: transaction, steps: [&next {method: next_value, name: numbers}]}, error: {kind: api, type: Forbidden}}
  - {call: db, client: web, args: {method: transaction, steps: [*next, *next]}, value: [3, 4]}

- name: a-cut-sequence-call-is-retried-in-a-transaction
  about: The transaction commits once.
  collections: {fresh: relational}
  clients: {web: {}}
  each:
  - {id: key, with: {step: *keyless, close: after_commit}}
  - {id: key-before-the-server, with: {step: *keyless, close: before}}
  - {id: next-value, with: {step: *next, close: after_commit}}
  faults: [{match: {operation: nextValue}, do: {close: "${with.close}"}}]
  steps:
  - *numbered
  - {call: db, client: web, args: {method: transaction, steps: ["${with.step}", *keyless]}, value: {$$len: 2}}
  - {query: "RETURN MAX(FOR t IN fresh RETURN t.number)", client: web, rows: [2]}
  wire: {count: {nextValue: 3, commitTransaction: 1}}
