suite: acting
about: A service acts for its end users on one client. Each sees and writes what its role allows, and uses nothing of another's.
defaults:
  documents:
    notes:
      a1: {tenant: acme, author: ann, text: first}
      a2: {tenant: acme, author: amy, text: second}
      a3: {tenant: acme, author: ann, text: third}
      g1: {tenant: globex, author: gus, text: secret}
    people:
      ann: {tenant: acme, email: ann@acme.example}
      gus: {tenant: globex, email: gus@globex.example}
    invoices: {i1: {tenant: acme, total: 5}}
  client: {retry: {backoff_base_ms: 1, backoff_max_ms: 5}}
  requires: {features: [acting, logins]}
cases:
- name: each-end-user-reads-its-own-rows
  about: A hidden document is a missing one, in every kind of read.
  limit_ms: 60000
  clients: &users
    web: {}
    ann: {acting_as: {client: web, roles: [member], user: ann, attributes: {tenant: acme}}}
    gus: {acting_as: {client: web, roles: [member], user: gus, attributes: {tenant: globex}}}
  steps:
  - &member
    call: set_role
    client: web
    args:
      role: member
      collections:
        notes: {allow: [read, insert, update, delete], where: doc.tenant == @auth.tenant, check: NEW == null || NEW.author == @auth.user}
        people: {allow: [read, update], where: doc.tenant == @auth.tenant, hide: [email]}
    value: {$$subset: {name: member}}
  - &own {call: get, client: ann, args: &a1 {model: document, collection: notes, uuid: a1}, value: {tenant: acme, author: ann, text: first}}
  - {call: get, client: gus, args: *a1, value: null}
  - {call: exists, client: gus, args: *a1, value: false}
  - {call: batch_get, client: gus, args: {model: document, collection: notes, uuids: [a1, g1]}, value: {places: [null, {$$subset: {name: g1}}]}}
  - {call: count, client: ann, args: {collection: notes}, value: 3}
  - {call: find, client: gus, args: {collection: notes}, value: {$$subset: {items: [{$$subset: {text: secret}}]}}}
  - {query: &keys "FOR n IN notes SORT n._key RETURN n._key", client: ann, rows: [a1, a2, a3]}
  - {query: *keys, client: gus, rows: [g1]}
  - {query: "RETURN DOCUMENT('notes/g1')", client: ann, rows: [null]}
  - {iterate: all, client: gus, args: {collection: notes}}
  - {drain: all, value: {items: [{$$subset: {name: g1}}]}}
  - {query: *keys, client: web, rows: [a1, a2, a3, g1]}

- name: hidden-fields-and-collections-are-absent
  about: A query cannot test a hidden field either, and a write keeps it.
  limit_ms: 60000
  clients: *users
  steps:
  - *member
  - {call: get, client: ann, args: &ann {model: document, collection: people, uuid: ann}, value: {tenant: acme}}
  - {query: "FOR p IN people FILTER p.email != null RETURN p", client: ann, rows: []}
  - {query: "FOR i IN invoices RETURN i", client: ann, error: {kind: api, type: Query, message: {$$contains: invoices not found}}}
  - {call: list_collections, client: ann, args: {}, value: [{$$subset: {name: notes}}, {$$subset: {name: people}}]}
  - {call: put, client: ann, args: {<<: *ann, data: {tenant: acme, city: Oslo}}, value: {$$subset: {created: false}}}
  - {call: get, client: web, args: *ann, value: {tenant: acme, city: Oslo, email: ann@acme.example}}

- name: writes-obey-the-policy
  about: A refused write changes nothing, and creates no collection.
  limit_ms: 60000
  clients: *users
  steps:
  - *member
  - {call: put, client: ann, args: {model: document, collection: notes, uuid: a4, data: {tenant: acme, author: ann}}, value: {$$subset: {created: true}}}
  - {call: put, client: ann, args: {model: document, collection: notes, uuid: g2, data: {tenant: globex, author: ann}}, error: &forbidden {kind: api, type: Forbidden, outcome_unknown: false}}
  - {call: put, client: ann, args: {model: document, collection: notes, uuid: a5, data: {tenant: acme, author: amy}}, error: *forbidden}
  - {call: patch, client: ann, args: {<<: *a1, changes: {tenant: globex}}, error: *forbidden}
  - {call: delete, client: gus, args: *a1, value: null}
  - {call: put, client: ann, args: {model: document, collection: notse, uuid: a6, data: {tenant: acme, author: ann}}, error: {kind: api, type: CollectionNotFound}}
  - {call: delete_where, client: gus, args: {collection: notes, filter: {text: {$ne: ""}}}, value: 1}
  - {query: *keys, client: web, rows: [a1, a2, a3, a4]}
  - {call: list_collections, client: web, args: {}, value: {$$len: 3}}

- name: a-transaction-acts-from-its-first-read-to-its-commit
  about: It reads nothing hidden, and one forbidden write refuses the whole commit.
  limit_ms: 60000
  clients: *users
  steps:
  - *member
  - call: transaction
    client: ann
    args:
      steps:
      - {op: get, collection: notes, uuid: g1}
      - {op: patch, collection: notes, uuid: a1, changes: {text: edited}}
      - {op: query, query: "FOR n IN notes SORT n._key RETURN n.text"}
    value: {attempts: 1, results: [null, null, [edited, second, third]]}
  - call: transaction
    client: ann
    args:
      steps:
      - {op: patch, collection: notes, uuid: a1, changes: {text: again}}
      - {op: put, collection: notes, uuid: g2, data: {tenant: globex, author: ann}}
    error: *forbidden
  - call: transaction
    client: gus
    args: {read_only: true, steps: [{op: get, collection: notes, uuid: a1}, {op: query, query: *keys}]}
    value: {attempts: 1, results: [null, [g1]]}
  - {query: "FOR n IN notes SORT n._key RETURN n.text", client: web, rows: [edited, second, third, secret]}

- name: a-role-that-only-inserts-does-so-in-a-transaction
  about: It cannot read whether a key is taken, so the commit says that, and is not run again.
  limit_ms: 60000
  clients: *users
  steps:
  - {call: set_role, client: web, args: {role: member, collections: {notes: {allow: [insert]}}}, any: true}
  - call: transaction
    client: ann
    args: {steps: [{op: insert, collection: notes, data: {_key: n1}}, {op: insert, collection: notes, data: {_key: n2}}]}
    value: {attempts: 1, results: [n1, n2]}
  - call: transaction
    client: ann
    args: {steps: [{op: insert, collection: notes, data: {_key: n3}}, {op: insert, collection: notes, data: {_key: a1}}]}
    error: {kind: api, type: PreconditionFailed, outcome_unknown: false}
  - {query: *keys, client: web, rows: [a1, a2, a3, g1, n1, n2]}

- name: every-page-of-a-cursor-is-fetched-for-its-end-user
  about: The cursor belongs to the end user, so a request without the header would not find it.
  limit_ms: 60000
  clients: *users
  steps:
  - *member
  - {stream: rows, client: ann, query: *keys, options: {batch_size: 1}}
  - {drain: rows, value: {rows: [a1, a2, a3]}}
  wire: {count: {queryNext: {$$gte: 2}}, last: {headers: {themis-act-as: {$$contains: ann}}}}

- name: a-feed-delivers-only-visible-changes
  about: Every poll acts for the end user.
  limit_ms: 60000
  clients: *users
  steps:
  - *member
  - {call: alter_collection, client: web, args: {name: notes, options: {change_images: true}}, any: true}
  - {changes: feed, client: gus, args: {collection: notes}}
  - {call: patch, client: web, args: {<<: *a1, changes: {text: unseen}}, any: true}
  - {call: patch, client: web, args: {model: document, collection: notes, uuid: g1, changes: {text: seen}}, any: true}
  - {next: feed, value: {item: {$$subset: {key: g1, document: {$$subset: {text: seen}}}}}}
  - {close_iterator: feed}

- name: concurrent-calls-keep-their-identities
  about: They may share connections and multiplexed requests.
  limit_ms: 60000
  clients: *users
  steps:
  - *member
  - *own
  - {start: get, ref: anns, repeat: 20, client: ann, args: *a1, value: {$$subset: {text: first}}}
  - {start: get, ref: guses, repeat: 20, client: gus, args: *a1, value: null}
  - {start: get, ref: webs, repeat: 20, client: web, args: *ann, value: {$$subset: {email: ann@acme.example}}}
  - {start: get, ref: hidden, repeat: 20, client: ann, args: *ann, value: {tenant: acme}}

- name: an-idempotency-key-belongs-to-one-end-user
  about: The same key replays for its owner, and is a new one for another.
  limit_ms: 60000
  clients: *users
  steps:
  - *member
  - {call: put, client: ann, args: &keyed {model: document, collection: notes, uuid: a4, data: {tenant: acme, author: ann}, idempotency_key: once}, value: {$$subset: {replayed: false}}}
  - {call: put, client: ann, args: *keyed, value: {$$subset: {replayed: true}}}
  - {call: put, client: gus, args: {<<: *keyed, uuid: g2, data: {tenant: globex, author: gus}}, value: {$$subset: {replayed: false}}}

- name: names-and-attributes-are-any-text-and-any-json
  about: The header is printable ASCII, and the policy gets the values unchanged.
  limit_ms: 60000
  documents:
    odd:
      mine: {owner: &odd "Zoë \"O'Neil\"\\\r\nX-Evil: 1\t\x7f 漢 😀", level: 3, team: red}
      lower: {owner: *odd, level: 4, team: red}
      other: {owner: Zoë, level: 3, team: red}
  clients:
    web: {}
    zoe: {acting_as: {client: web, roles: [owner], user: *odd, attributes: {teams: [red, blå], limits: {level: 3.5, none: null}}}}
  steps:
  - call: set_role
    client: web
    args: {role: owner, collections: {odd: {allow: [read], where: doc.owner == @auth.user && doc.team IN @auth.teams && doc.level < @auth.limits.level}}}
    any: true
  - {query: "FOR d IN odd RETURN d._key", client: zoe, rows: [mine]}
  wire: {last: {headers: {themis-act-as: {$$regex: "^[ -~]+$"}, x-evil: null}}}

- name: a-missing-attribute-admits-nothing
  about: Not even the documents that lack the field.
  documents: {notes: {orphan: {author: ann}}}
  clients: {web: {}, ann: {acting_as: {client: web, roles: [member], user: ann}}}
  steps:
  - *member
  - {query: *keys, client: ann, rows: []}

- name: roles-add-up
  about: One view can act in several.
  clients: {web: {}, ann: {acting_as: {client: web, roles: [member, billing], user: ann, attributes: {tenant: acme}}}}
  steps:
  - *member
  - {call: set_role, client: web, args: {role: billing, collections: {invoices: {allow: [read]}}}, any: true}
  - {query: "RETURN [LENGTH(notes), LENGTH(invoices)]", client: ann, rows: [[3, 1]]}

- name: a-service-acts-only-while-it-has-the-grant
  about: The grant gives it no rights of its own, and the view shares its login.
  limit_ms: 60000
  clients:
    admin: {}
    web: {user: "${namespace}", password: s3cr3t-of-web}
    ann: {acting_as: {client: web, roles: [member], user: ann, attributes: {tenant: acme}}}
  steps:
  - {<<: *member, client: admin}
  - {call: create_user, client: admin, args: {name: "${namespace}", password: s3cr3t-of-web}, any: true}
  - {call: get, client: ann, args: *a1, error: *forbidden}
  - {call: grant_role, client: admin, args: &grant {user: "${namespace}", role: member, namespace: "${namespace}", act_as: true}, value: [{$$subset: {act_as: true}}]}
  - *own
  - {call: get, client: web, args: *a1, error: *forbidden}
  - {call: revoke_role, client: admin, args: *grant, value: []}
  - {call: get, client: ann, args: *a1, error: *forbidden}
  wire: {count: {logIn: 1}}
  secrets: [s3cr3t]
