suite: typed-identity
about: A handle keeps its client, credentials and end user.
defaults:
  client: {database: true}
  documents: {tickets: {a1: {title: mine, tenant: acme, number: 1}, g1: {title: secret, tenant: globex, number: 2}}}
cases:
- name: a-transaction-refuses-the-handle-of-another-identity
  about: It would run with the rights of the transaction, in either direction.
  clients: &users
    web: {}
    other: {}
    ann: {acting_as: &ann {client: web, roles: [customer], user: ann, attributes: {tenant: acme, level: 1}}}
    ann-again: {acting_as: {<<: *ann, attributes: {level: 1, tenant: acme}}}
    amy: {acting_as: {<<: *ann, user: amy}}
    ann-of-globex: {acting_as: {<<: *ann, attributes: {tenant: globex, level: 1}}}
    ann-as-agent: {acting_as: {<<: *ann, roles: [customer, agent]}}
  each:
  - {id: end-user-in-the-service, with: {owner: ann, runner: web}}
  - {id: service-in-an-end-user, with: {owner: web, runner: ann}}
  - {id: another-user, with: {owner: amy, runner: ann}}
  - {id: other-attributes, with: {owner: ann, runner: ann-of-globex}}
  - {id: other-roles, with: {owner: ann, runner: ann-as-agent}}
  - {id: another-client, with: {owner: other, runner: web}}
  steps:
  - &customer
    call: set_role
    client: web
    args: {role: customer, collections: {tickets: {allow: [read, insert, update, delete], where: doc.tenant == @auth.tenant, hide: [number]}}}
    value: {$$exists: true}
  - {call: set_role, client: web, args: {role: agent, collections: {tickets: {allow: [read, delete]}}}, value: {$$exists: true}}
  - call: db
    client: "${with.runner}"
    args: {method: transaction, steps: [{method: get, collection: tickets, model: ticket, key: g1, owner: "${with.owner}"}]}
    error: &foreign {kind: configuration, message: {$$contains: transaction}}
  - call: db
    client: "${with.runner}"
    args: {method: transaction, steps: [{method: delete, collection: tickets, key: g1, owner: "${with.owner}"}]}
    error: *foreign
  - {query: RETURN LENGTH(tickets), client: web, rows: [2]}
  wire: {count: {commitTransaction: 0}}

- name: a-transaction-takes-the-handle-of-its-own-identity
  about: Two views for the same end user are one identity. The handle keeps its type and its rules.
  clients: *users
  steps:
  - *customer
  - call: db
    client: ann
    args:
      method: transaction
      steps:
      - {<<: &hers {collection: tickets, model: ticket, owner: ann-again}, method: get, key: g1}
      - {<<: *hers, method: delete, key: g1}
      - {<<: *hers, method: get, key: a1}
      - {<<: *hers, method: rewrite, key: a1, data: {title: new}}
    value: [null, false, {$$subset: {credits: 100, number: {$$exists: false}}}, {$$subset: {key: a1}}]
  - {query: "FOR t IN tickets SORT t._key RETURN [t.title, t.tenant, t.number]", client: web, rows: [[new, acme, 1], [secret, globex, 2]]}

- name: every-call-of-a-handle-acts-for-its-end-user
  about: Also after the service has used the same collection and type.
  clients: *users
  steps:
  - *customer
  - {call: db, client: web, args: &secret {<<: &tickets {collection: tickets, model: ticket}, method: get, key: g1}, value: {$$subset: {title: secret}}}
  - {call: db, client: ann, args: *secret, value: null}
  - {call: db, client: ann, args: {<<: *tickets, method: count}, value: 1}
  - {call: db, client: ann, args: {<<: *tickets, method: iterate}, value: [{$$subset: {_key: a1}}]}
  - {call: db, client: ann, args: {<<: *tickets, method: update_where, filter: {title: secret}, changes: {set: {title: taken}}}, value: 0}
  - {call: db, client: ann, args: {<<: *tickets, method: delete_many, keys: [g1]}, value: 0}
  - {call: db, client: ann, args: {<<: *tickets, method: put, key: g1, data: {title: taken}}, error: {kind: api}}
  - {call: db, client: ann, args: {<<: *tickets, method: put_many, items: {g1: {title: taken}}}, error: {kind: batch}}
  - {call: db, client: ann, args: {<<: *tickets, method: truncate}, error: &forbidden {kind: api, type: Forbidden}}
  - {call: db, client: ann, args: {<<: *tickets, method: rename, new_name: taken}, error: *forbidden}
  - {call: db, client: web, args: {<<: *tickets, method: rewrite, key: g1, data: {credits: 1}}, value: {$$exists: true}, save: {write: write_id}}
  - {call: db, client: ann, args: {method: undo, write_id: "${write}"}, error: *forbidden}
  - {call: db, client: ann, args: {method: iterate_writes, collection: tickets}, error: *forbidden}
  - {call: db, client: web, args: *secret, value: {$$subset: {title: secret, credits: 1}}}

- name: a-cursor-carries-no-rights
  about: With the service's cursor of a page, an end user finds only its own documents.
  documents: {tickets: {z1: {title: last, tenant: acme}}}
  clients: *users
  steps:
  - *customer
  - {call: find, client: web, args: &page {collection: tickets, sort: [_key], limit: 1}, value: {$$exists: true}, save: {cursor: next}}
  - {call: find, client: ann, args: {<<: *page, after: "${cursor}"}, value: {$$subset: {items: [{$$subset: {title: last}}]}}}

- name: a-position-carries-no-rights
  about: An end user cannot continue the feed of another.
  clients: *users
  steps:
  - *customer
  - {changes: feed, client: ann-of-globex, args: {<<: *tickets, since: start}}
  - {next: feed, value: {item: {$$subset: {key: g1}}}, save: {position: item.position}}
  - {changes: taken, client: ann, args: {<<: *tickets, since: "${position}"}, error: {kind: api, type: PositionExpired}}
