suite: typed-mismatches
about: A value that does not fit the type is an error that names the document, and says truly whether a write happened.
defaults:
  client: {database: true}
  documents: {tickets: {t1: {title: old, credits: 7, address: {city: Oslo}}}}
cases:
- name: what-the-type-cannot-read-is-not-sent
  about: No update stores it.
  each:
  - {id: set-text-for-a-number, with: {changes: &wrong {set: {credits: many}}, field: credits}}
  - {id: set-no-member-of-the-enum, with: {changes: {set: {status: closed}}, field: status}}
  - {id: set-nested, with: {changes: {set: {address.floor: top}}, field: floor}}
  - {id: set-an-incomplete-object, with: {changes: {set: {address: {floor: 2}}}, field: city}}
  - {id: set-null, with: {changes: {set: {title: null}}, field: title}}
  - {id: unset, with: {changes: {unset: [title]}, field: title}}
  - {id: set-on-insert, with: {changes: {set_on_insert: {title: new, credits: many}}, field: credits}}
  - {id: inc-a-fraction, with: {changes: {inc: {credits: 0.5}}, field: credits}}
  - {id: min, with: {changes: {min: {credits: 0.5}}, field: credits}}
  - {id: max, with: {changes: {max: {credits: 7.5}}, field: credits}}
  - {id: push, with: {changes: {push: {lines: {n: 2}}}, field: sku}}
  - {id: add-to-set, with: {changes: {add_to_set: {tags: {$each: [red, [1, 2]]}}}, field: tags}}
  steps:
  - call: db
    args: {<<: &tickets {collection: tickets, model: ticket}, method: update, key: t1, upsert: true, changes: "${with.changes}"}
    error: {kind: encoding, write_id: {$$exists: false}, message: {$$contains: "${with.field}"}}
  wire: {count: 0}

- name: every-update-checks-its-values
  about: So does a patch, in which null removes the attribute.
  steps:
  - {call: db, args: &where {<<: *tickets, method: update_where, filter: {title: old}, changes: *wrong}, error: &refused {kind: encoding, write_id: {$$exists: false}}}
  - {call: db, args: &patch {<<: *tickets, method: patch, key: t1, changes: {status: closed}}, error: *refused}
  - {call: db, args: {<<: *patch, changes: {title: null}}, error: *refused}
  - {call: db, args: {<<: *patch, changes: {address: {floor: top}}}, error: *refused}
  - {call: db, args: {method: transaction, steps: [*where]}, error: *refused}
  - {call: db, args: {method: transaction, steps: [*patch]}, error: *refused}
  - {call: db, args: {method: transaction, steps: [{<<: *tickets, method: update, key: t1, changes: *wrong}]}, error: *refused}
  - {call: db, args: {method: transaction, steps: [{<<: *tickets, method: update_many, updates: {t1: *wrong}}]}, error: *refused}
  - {query: "RETURN UNSET(DOCUMENT('tickets/t1'), '_key', '_id', '_rev')", rows: [{title: old, credits: 7, address: {city: Oslo}}]}

- name: what-the-type-can-read-is-sent
  about: A field with a default or an optional one can be removed, and a patch can give part of an object.
  steps:
  - {call: db, args: {<<: *patch, changes: {address: {floor: 3}, status: CLOSED}}, value: {$$exists: true}}
  - call: db
    args: {<<: *tickets, method: update, key: t1, changes: {unset: [credits, number], inc: {hours: 2}, push: {lines: {sku: tea}}, add_to_set: {tags: {$each: [red]}}}}
    value: {$$subset: {status: CLOSED, credits: 100, hours: 2, lines: [{sku: tea, n: 1}], tags: [red], address: {city: Oslo, floor: 3}}}

- name: a-write-whose-result-does-not-fit-says-that-it-was-applied
  about: Its id undoes it.
  documents: {tickets: &bad {odd-one: {title: odd, credits: many}}}
  steps:
  - call: db
    args: {<<: *tickets, method: update, key: odd-one, changes: {set: {title: new}}}
    error: {kind: encoding, key: odd-one, write_id: {$$type: text}, message: {$$all: [{$$contains: applied}, {$$contains: odd-one}, {$$contains: credits}]}}
    save: {write: write_id}
  - {query: &title "RETURN DOCUMENT('tickets/odd-one').title", rows: [new]}
  - {call: db, args: {method: undo, write_id: "${write}"}, value: {$$subset: {state: done}}}
  - {query: *title, rows: [odd]}
  - call: db
    args: {method: transaction, steps: [{<<: *tickets, method: update, key: odd-one, changes: {set: {title: new}}}]}
    error: {<<: *refused, key: odd-one}
  - {query: *title, rows: [odd]}

- name: every-read-names-the-document-and-the-field
  about: The caller can then repair it.
  documents: {tickets: *bad}
  steps:
  - {call: db, args: &get {<<: *tickets, method: get, key: odd-one}, error: &named {<<: *refused, key: odd-one, message: {$$all: [{$$contains: odd-one}, {$$contains: credits}]}}}
  - {call: db, args: &find {<<: *tickets, method: find}, error: *named}
  - {call: db, args: {<<: *tickets, method: iterate}, error: *named}
  - {call: db, args: {method: query, model: ticket, query: FOR t IN tickets RETURN t}, error: *named}
  - {call: db, args: {method: transaction, steps: [*get]}, error: *named}
  - {call: db, args: {method: transaction, steps: [*find]}, error: *named}

- name: a-missing-value-is-not-made-up
  about: A required number is never read as 0, and a fraction is never cut.
  documents: {tickets: {bare: {title: bare}}}
  steps:
  - {call: db, args: {method: get, collection: tickets, model: summary, key: bare}, error: &lacking {kind: encoding, message: {$$contains: credits}}}
  - {call: db, args: {method: query, model: summary, query: "RETURN {title: 'a'}"}, error: *lacking}
  - {call: db, args: {method: query, model: summary, query: "RETURN {title: 'a', credits: null}"}, error: *lacking}
  - {call: db, args: {method: query, model: summary, query: "RETURN {title: 'a', credits: 1.5}"}, error: *lacking}
  - {call: db, args: {method: sql, model: summary, query: "SELECT 'a' AS title, 1 AS credit"}, error: *lacking}
  - {call: db, args: {method: sql, model: summary, query: "SELECT 'a' AS title, 1 AS credits"}, value: [{title: a, credits: 1}]}

- name: a-feed-goes-on-after-a-mismatch
  about: >-
    The changes before it arrive first. The repair has the bad revision as its image before, so it is an error too.
    A feed that resumes from an error's position begins after it.
  steps:
  - &images {call: alter_collection, args: {name: tickets, options: {change_images: true}}, value: {$$exists: true}}
  - &open {changes: feed, args: *tickets}
  - &first {query: "INSERT {_key: 'first', title: 'a'} INTO tickets", rows: []}
  - &odd {query: "INSERT {_key: 'odd-one', title: 'b', credits: 'many'} INTO tickets", rows: []}
  - {query: "UPDATE 'odd-one' WITH {credits: 2} IN tickets", rows: []}
  - {query: "UPDATE 'odd-one' WITH {credits: 3} IN tickets", rows: []}
  - &delivered {next: feed, value: {item: {$$subset: {key: first, document: {$$subset: {credits: 100}}}}}}
  - {next: feed, error: &placed {<<: *named, position: {$$type: text}}}
  - {next: feed, error: *placed, save: {after: position}}
  - &last {next: feed, value: {item: {$$subset: {before: {$$subset: {credits: 2}}, document: {$$subset: {credits: 3}}}}}}
  - {changes: again, args: {<<: *tickets, since: "${after}"}}
  - {<<: *last, next: again}

- name: the-position-of-a-feed-skips-nothing
  about: It stays before a mismatch that was fetched but not yet reported.
  steps:
  - *images
  - *open
  - *first
  - *odd
  - {query: "INSERT {_key: 'third', title: 'c'} INTO tickets", rows: []}
  - *delivered
  - {close_iterator: feed, save: {saved: cursor}}
  - {changes: again, args: {<<: *tickets, since: "${saved}", follow: false}}
  - {drain: again, error: *placed}
  - {drain: again, value: {items: [{$$subset: {key: third}}]}}

- name: a-feed-without-images-goes-on-too
  about: Here the mismatch is in the initial listing. Its repair arrives, without the image before.
  documents: {odds: *bad}
  steps:
  - {changes: feed, args: {collection: odds, model: ticket, since: start}}
  - {next: feed, error: *placed}
  - {query: "INSERT {_key: 'first', title: 'a'} INTO odds", rows: []}
  - *delivered
  - {query: "UPDATE 'odd-one' WITH {credits: 2} IN odds", rows: []}
  - {next: feed, value: {item: {$$subset: {key: odd-one, before: {$$exists: false}, document: {$$subset: {credits: 2}}}}}}
