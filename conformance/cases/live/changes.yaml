suite: changes
about: The change feed of a collection, as an iterator that reconnects by itself.
defaults:
  documents:
    people:
      alice: {age: 31}
  client: {retry: {backoff_base_ms: 1, backoff_max_ms: 5}}
cases:
- name: start-lists-the-documents-and-then-follows
  about: A put event has the whole document; a delete event has only the user's key.
  judges: sdk
  steps:
  - {changes: feed, args: {collection: people, since: start}}
  - {next: feed, value: {item: {$$subset: {type: put, key: alice, document: {age: 31}}}}}
  - call: patch
    args: {model: document, collection: people, uuid: alice, changes: {city: Köln}}
    save: {version: version, urn: urn}
    value: {$$type: object}
  - next: feed
    value: {item: {type: put, key: alice, document: {age: 31, city: Köln}, version: "${version}", urn: "${urn}", position: {$$type: text}}}
  - &remove {query: REMOVE "alice" IN people, rows: []}
  - &removed {next: feed, value: {item: {$$subset: {type: delete, key: alice, document: null}}}}
  - {close_iterator: feed}

- name: now-is-the-moment-at-which-the-feed-is-opened
  about: Writes between opening the feed and the first read are delivered; older ones are not.
  judges: sdk
  steps:
  - {changes: feed, args: {collection: people}}
  - *remove
  - *removed

- name: a-position-resumes-after-its-change
  about: Without `follow`, a feed ends after the changes made so far.
  judges: sdk
  steps:
  - {changes: first, args: {collection: people, since: start}}
  - {next: first, value: {item: {$$subset: {key: alice}}}, save: {position: item.position}}
  - *remove
  - {changes: second, args: {collection: people, since: "${position}", follow: false}}
  - {drain: second, value: {items: [{$$subset: {type: delete, key: alice}}]}}

- name: a-feed-can-start-at-a-time
  about: A time before the collection existed is its start. The offset survives the URL.
  judges: sdk
  steps:
  - {changes: feed, args: {collection: people, since: "2020-01-01T02:00:00.5+02:00", follow: false}}
  - {drain: feed, value: {items: [{$$subset: {type: put, key: alice}}]}}
  - {changes: future, args: {collection: people, since: "2090-01-01T00:00:00Z"}, error: {kind: api, code: invalid_position}}

- name: filters-select-changes
  about: An update that does not meet the condition is delivered as `leave`.
  judges: sdk
  each:
  - {id: types, with: {args: {collection: people, since: "${position}", follow: false, types: [delete, leave]}, item: {type: delete, key: bob}}}
  - {id: key-prefix, with: {args: {collection: people, since: "${position}", follow: false, key_prefix: "ä &"}, item: {type: put, key: "ä &+1"}}}
  - {id: condition, with: {args: {collection: people, since: "${position}", follow: false, types: [put, leave], filter: {age: {$gte: 18}}}, item: {type: leave, key: alice, document: null}}}
  steps:
  - {changes: all, args: {collection: people}}
  - {query: 'INSERT {_key: "bob"} INTO people', rows: []}
  - {next: all, value: {item: {$$subset: {key: bob}}}, save: {position: item.position}}
  - {query: 'UPDATE "alice" WITH {age: 3} IN people', rows: []}
  - {query: 'INSERT {_key: "ä &+1", age: 5} INTO people', rows: []}
  - {query: REMOVE "bob" IN people, rows: []}
  - {changes: feed, args: "${with.args}"}
  - {drain: feed, value: {items: [{$$subset: "${with.item}"}]}}

- name: a-feed-outlasts-more-failures-than-a-call
  about: The feed retries from the same position, so a lost response loses no change.
  each:
  - {id: lost, with: {do: {close: after_commit}}}
  - {id: broken-off, with: {do: {truncate: 20}}}
  - {id: bad-gateway, with: {do: {answer: {status: 502, text: "<h1>Bad Gateway</h1>"}}}}
  client: {max_retries: 0}
  faults: [{match: {operation: readChanges}, skip: 1, times: 3, do: "${with.do}"}]
  steps:
  - {changes: feed, args: {collection: people}}
  - *remove
  - *removed
  wire: {count: {readChanges: 5}}

- name: a-position-that-cannot-be-continued-is-an-error
  about: An expired position raises a dedicated error and is not retried.
  judges: sdk
  steps:
  - {changes: feed, args: {collection: people, since: start}}
  - {next: feed, value: {item: {$$subset: {key: alice}}}, save: {position: item.position}}
  - {call: drop_collection, args: {name: people}, any: true}
  - {next: feed, error: {kind: api, type: CollectionNotFound, attempts: 1}}
  - {call: create_collection, args: {name: people, model: document}, value: {$$type: object}}
  - changes: again
    args: {collection: people, since: "${position}"}
    error: {kind: api, type: PositionExpired, code: position_expired, status: 410, attempts: 1}
  - {changes: garbled, args: {collection: people, since: yesterday}, error: {kind: api, type: BadRequest, code: invalid_position}}

- name: a-long-position-is-sent-in-the-body
  about: A change's position that begins with a dot is then a suffix to the previous one.
  requires: {features: [many_shards]}
  faults:
  - match: {operation: pollChanges}
    do:
      answer:
        status: 200
        json:
          changes:
          - {type: delete, key: a, version: 1, urn: "${urn.a}", position: whole}
          - {type: delete, key: b, version: 2, urn: "${urn.b}", position: .b}
          - {type: delete, key: c, version: 3, urn: "${urn.c}", position: .c}
          position: end
          caught_up: true
  steps:
  - {changes: feed, args: {collection: people, since: {$make: {text: 4001}}, follow: false}}
  - drain: feed
    value: {items: [{$$subset: {position: whole}}, {$$subset: {position: whole.b}}, {$$subset: {position: whole.b.c}}]}
  wire: {last: {operation: pollChanges, query: {since: null}, body: {since: {$$len: 4001}}}}
