suite: batches
about: Batch operations, whose items succeed or fail individually and are returned in request order.
defaults:
  server: {nodes: 1, shards: 4}
  client: {retry: {retries_max: 3, backoff_base_ms: 1, backoff_max_ms: 5}}
cases:
- name: a-batch-lives-its-life
  about: Entities are written, read and deleted in batches.
  on: any
  steps:
  - call: batch_put
    args: {model: document, collection: things, items: [["${uuid.a}", {n: 1}], ["${uuid.b}", {n: 2}], ["${uuid.c}", {n: 3}]]}
    value: {$$subset: {ok: [{$$subset: {urn: "${urn.a}"}}, {$$subset: {urn: "${urn.b}"}}, {$$subset: {urn: "${urn.c}"}}], missing: [], failed: []}}
  - call: batch_get
    args: {model: document, collection: things, uuids: ["${uuid.c}", "${uuid.x}", "${uuid.a}"]}
    value: {places: [{urn: "${urn.c}", version: {$$type: int}, doc: {n: 3}}, null, {urn: "${urn.a}", version: {$$type: int}, doc: {n: 1}}]}
  - call: batch_delete
    args: {model: document, collection: things, items: [["${uuid.a}"], ["${uuid.x}"], ["${uuid.c}"]]}
    value: {ok: [{urn: "${urn.a}", version: {$$type: int}}, {urn: "${urn.c}", version: {$$type: int}}], missing: ["${urn.x}"], failed: []}
  - {call: batch_get, args: {model: document, collection: things, uuids: ["${uuid.a}", "${uuid.b}", "${uuid.c}"]}, value: {places: [null, {$$subset: {doc: {n: 2}}}, null]}}

- name: an-empty-batch-asks-nobody
  about: An empty batch sends no request.
  each:
  - {id: get, with: {op: batch_get, args: {urns: []}, value: {places: []}}}
  - {id: put, with: {op: batch_put, args: {items: []}, value: {ok: [], missing: [], failed: []}}}
  - {id: delete, with: {op: batch_delete, args: {items: []}, value: {ok: [], missing: [], failed: []}}}
  steps:
  - {call: "${with.op}", args: "${with.args}", value: "${with.value}"}
  wire: {count: 0}

- name: the-order-asked-is-the-order-answered
  about: Items sent to different nodes are returned in request order.
  server: {nodes: 3}
  steps:
  - server: {lead: {shard: shard_001, node: 0}}
  - server: {lead: {shard: shard_002, node: 1}}
  - server: {lead: {shard: shard_003, node: 2}}
  - {call: batch_put, args: {items: {$make: {list: 60, of: ["${urn.k${i}}", {n: "${i}"}]}}}, value: {$$subset: {ok: {$make: {list: 60, of: {urn: "${urn.k${i}}", version: {$$type: int}}}}, failed: []}}}
  - {call: batch_get, args: {urns: {$make: {list: 60, of: "${urn.k${i}}"}}}, value: {places: {$make: {list: 60, of: {urn: "${urn.k${i}}", version: {$$type: int}, doc: {n: "${i}"}}}}}}
  wire: {count: {batchPut: {$$lte: 4}, batchGet: {$$lte: 4}}}

- name: items-travel-with-those-of-their-node
  about: Weak reads whose shards are on one node go in one request to it, whatever the number of shards.
  each:
  - {id: get, with: {op: batch_get, args: {consistency: eventual, urns: &urns ["${urn.shard_001.a}", "${urn.shard_002.a}", "${urn.shard_003.a}", "${urn.shard_004.a}", "${urn.shard_001.b}"]}, operation: batchGet, body: {urns: {$$len: 3}}, other: {urns: {$$len: 2}}}}
  server: {nodes: 2, replicas: {shard_001: {voters: [0]}, shard_002: {voters: [0]}, shard_003: {voters: [1]}, shard_004: {voters: [1]}}}
  steps:
  - server: {lead: {shard: shard_001, node: 0}}
  - server: {lead: {shard: shard_002, node: 0}}
  - server: {lead: {shard: shard_003, node: 1}}
  - server: {lead: {shard: shard_004, node: 1}}
  - {call: "${with.op}", args: "${with.args}", any: true}
  wire:
    requests:
      $$any_order:
      - {operation: "${with.operation}", node: 0, body: "${with.body}"}
      - {operation: "${with.operation}", node: 1, body: "${with.other}"}

- name: an-entity-asked-twice-is-answered-twice
  about: A URN that occurs twice in a read is in the response twice.
  on: any
  steps:
  - {call: put, args: {urn: "${urn.a}", data: {n: 1}}, value: {$$type: object}}
  - {call: batch_get, args: {urns: ["${urn.a}", "${urn.b}", "${urn.a}", "${urn.b}"]}, value: {places: [{$$subset: {doc: {n: 1}}}, null, {$$subset: {doc: {n: 1}}}, null]}}

- name: writes-to-one-entity-keep-their-order
  about: Two items with the same URN are executed in order; the last one stays.
  on: any
  steps:
  - {call: batch_put, args: {items: [["${urn.a}", {n: 1}], ["${urn.b}", {n: 0}], ["${urn.a}", {n: 2}], ["${urn.a}", {n: 3}]]}, value: {$$subset: {ok: {$$len: 4}, failed: []}}}
  - {call: get, args: {urn: "${urn.a}"}, value: {n: 3}}
  - {call: batch_delete, args: {items: [["${urn.a}"], ["${urn.a}"]]}, value: {ok: [{urn: "${urn.a}", version: {$$type: int}}], missing: ["${urn.a}"], failed: []}}

- name: an-item-among-its-namesakes-is-not-sent-again
  about: >-
    When a URN occurs twice, an item that failed transiently is not sent again, because it would overtake a later one.
  server:
    faults:
    - {match: {operation: batchPut}, times: 1, do: {items: {0: {status: 503, code: no_leader, retryable: true}}}}
  steps:
  - call: batch_put
    args: {items: [["${urn.a}", {n: 1}], ["${urn.a}", {n: 2}]]}
    value: {$$subset: {ok: {$$len: 1}, failed: [{$$subset: {index: 0, error: {code: no_leader}}}]}}
  - {call: get, args: {urn: "${urn.a}"}, value: {n: 2}}
  wire: {count: {batchPut: 1, getEntity: 1}}

- name: one-item-that-fails-does-not-fail-the-others
  about: Rejected items are reported with their index and error. The others succeed, and nothing is raised.
  on: any
  steps:
  - {call: put, args: {urn: "${urn.b}", data: {n: 0}}, value: {$$type: object}, save: {v: version}}
  - call: batch_put
    args: {items: [["${urn.a}", {n: 1}], ["${urn.b}", {n: 2}, 17], ["${urn.c}", {n: 3}, 0], ["${urn.b}", {n: 4}, 0], ["${urn.d}", {_key: x}]]}
    value:
      ok: [{urn: "${urn.a}", version: {$$type: int}}, {urn: "${urn.c}", version: {$$type: int}}]
      missing: []
      failed:
      - {index: 1, name: "${urn.b}", error: {kind: api, type: PreconditionFailed, code: precondition_failed, status: 412, version: "${v}"}}
      - {index: 3, name: "${urn.b}", error: {kind: api, type: PreconditionFailed, code: precondition_failed, status: 412, version: "${v}"}}
      - {index: 4, name: "${urn.d}", error: {kind: api, type: BadRequest, code: reserved_attribute, status: 400}}
  - {call: get, args: {urn: "${urn.b}"}, value: {n: 0}}
  - {call: get, args: {urn: "${urn.c}"}, value: {n: 3}}

- name: conditions-of-items-are-in-the-body
  about: An item's condition is its if_match member, 0 for "must not exist"; without one there is no member.
  server: {entities: [{urn: "${urn.b}", doc: {}, version: 1000}]}
  steps:
  - {call: batch_put, args: {items: [["${urn.a}", {n: 1}, 0], ["${urn.b}", {n: 2}, 1000], ["${urn.c}", {n: 3}]]}, value: {$$subset: {ok: {$$len: 3}}}, save: {va: ok.0.version}}
  - {call: batch_delete, args: {items: [["${urn.a}", "${va}"], ["${urn.c}"]]}, value: {$$subset: {ok: {$$len: 2}}}}
  wire:
    requests:
    - operation: batchPut
      headers: {content-type: application/json, if-match: {$$exists: false}}
      body: {items: [{urn: "${urn.a}", doc: {n: 1}, if_match: 0}, {urn: "${urn.b}", doc: {n: 2}, if_match: 1000}, {urn: "${urn.c}", doc: {n: 3}}]}
    - operation: batchDelete
      body: {items: [{urn: "${urn.a}", if_match: "${va}"}, {urn: "${urn.c}"}]}

- name: conditional-deletions-fail-alone
  about: A delete with the wrong version fails individually and reports the current version.
  on: any
  steps:
  - {call: put, args: {urn: "${urn.a}", data: {}}, value: {$$type: object}, save: {v: version}}
  - {call: put, args: {urn: "${urn.b}", data: {}}, value: {$$type: object}, save: {w: version}}
  - call: batch_delete
    args: {items: [["${urn.a}", 17], ["${urn.b}", "${w}"], ["${urn.c}"]]}
    value:
      ok: [{urn: "${urn.b}", version: {$$gt: "${w}"}}]
      missing: ["${urn.c}"]
      failed: [{index: 0, name: "${urn.a}", error: {kind: api, type: PreconditionFailed, version: "${v}"}}]

- name: what-is-no-urn-fails-alone-and-is-not-sent
  about: An invalid URN fails its item, with reason and position. The other items are sent.
  steps:
  - call: batch_put
    args: {items: [["${urn.a}", {n: 1}], ["urn:themis:documents:default:things:${uuid.b}", {n: 2}], ["${urn.c}", {n: 3}]]}
    value:
      ok: [{urn: "${urn.a}", version: {$$type: int}}, {urn: "${urn.c}", version: {$$type: int}}]
      missing: []
      failed: [{index: 1, name: {$$contains: "${uuid.b}"}, error: {kind: invalid_urn, type: InvalidUrn, reason: model, position: 11}}]
  wire: {requests: [{operation: batchPut, body: {items: [{$$subset: {urn: "${urn.a}"}}, {$$subset: {urn: "${urn.c}"}}]}}]}

- name: bad-uuids-of-a-collection-fail-alone
  about: Invalid uuids fail individually.
  steps:
  - call: batch_get
    args: {model: document, collection: things, uuids: ["${uuid.a}", 6ba7b810-9dad-41d1-80b4-00c04fd430c, "00000000-0000-0000-0000-000000000000", "", "${uuid.b}"]}
    value:
      places:
      - null
      - {error: {kind: invalid_urn, reason: uuid}}
      - {error: {kind: invalid_urn, reason: nil_uuid}}
      - {error: {kind: invalid_urn, reason: uuid}}
      - null
  wire: {requests: [{operation: batchGet, body: {urns: ["${urn.a}", "${urn.b}"]}}]}

- name: documents-that-are-none-fail-alone
  about: An item whose document is not an object fails without being sent.
  steps:
  - call: batch_put
    args: {items: [["${urn.a}", [1]], ["${urn.b}", {n: 2}], ["${urn.c}", null]]}
    value:
      ok: [{urn: "${urn.b}", version: {$$type: int}}]
      missing: []
      failed: [{index: 0, name: "${urn.a}", error: {kind: encoding}}, {index: 2, name: "${urn.c}", error: {kind: encoding}}]
  wire: {requests: [{operation: batchPut, body: {items: [{$$subset: {urn: "${urn.b}"}}]}}]}

- name: a-batch-of-nothing-but-mistakes-is-not-sent
  about: If all items are invalid, no request is sent and each has its own error.
  steps:
  - {call: batch_get, args: {model: document, collection: things, uuids: [a/b, ..]}, value: {places: [{error: {kind: invalid_urn}}, {error: {kind: invalid_urn}}]}}
  wire: {count: 0}

- name: a-passing-failure-of-items-is-tried-again-alone
  about: Only the items that failed transiently are sent again; the others are not written twice.
  each:
  - {id: get, with: {op: batch_get, args: {consistency: eventual, urns: ["${urn.a}", "${urn.b}", "${urn.c}"]}, operation: batchGet, second: {urns: ["${urn.b}"]}, value: {places: [{$$type: object}, {$$subset: {doc: {n: 2}}}, {$$type: object}]}}}
  - {id: put, with: {op: batch_put, args: {items: [["${urn.a}", {n: 1}], ["${urn.b}", {n: 2}], ["${urn.c}", {n: 3}]]}, operation: batchPut, second: {items: [{urn: "${urn.b}", doc: {n: 2}}]}, value: {ok: [{$$subset: {urn: "${urn.a}"}}, {$$subset: {urn: "${urn.b}"}}, {$$subset: {urn: "${urn.c}"}}], missing: [], failed: []}}}
  - {id: delete, with: {op: batch_delete, args: {items: [["${urn.a}"], ["${urn.b}"], ["${urn.c}"]]}, operation: batchDelete, second: {items: [{urn: "${urn.b}"}]}, value: {ok: [{$$subset: {urn: "${urn.a}"}}, {$$subset: {urn: "${urn.b}"}}, {$$subset: {urn: "${urn.c}"}}], missing: [], failed: []}}}
  server:
    entities: [{urn: "${urn.a}", doc: {n: 1}, version: 1000}, {urn: "${urn.b}", doc: {n: 2}, version: 1001}, {urn: "${urn.c}", doc: {n: 3}, version: 1002}]
    faults:
    - {match: {operation: "${with.operation}"}, times: 1, do: {items: {"${urn.b}": {status: 503, code: no_leader, retryable: true}}}}
  steps:
  - {call: "${with.op}", args: "${with.args}", value: "${with.value}"}
  wire: {requests: [{operation: "${with.operation}"}, {operation: "${with.operation}", body: "${with.second}"}]}

- name: an-item-that-asks-for-patience-gets-it
  about: An item's retry delay is honoured like a response's Retry-After.
  each:
  - {id: get, with: {op: batch_get, args: {urns: ["${urn.a}", "${urn.b}"]}, operation: batchGet}}
  - {id: put, with: {op: batch_put, args: {items: [["${urn.a}", {n: 1}], ["${urn.b}", {n: 2}]]}, operation: batchPut}}
  - {id: delete, with: {op: batch_delete, args: {items: [["${urn.a}"], ["${urn.b}"]]}, operation: batchDelete}}
  server:
    entities: [{urn: "${urn.a}", doc: {n: 1}, version: 1000}, {urn: "${urn.b}", doc: {n: 2}, version: 1001}]
    faults:
    - {match: {operation: "${with.operation}"}, do: {items: {"${urn.b}": {status: 429, code: too_many_requests, retryable: true, retry_after_s: 1}}}}
  steps:
  - {call: "${with.op}", args: "${with.args}", value: {$$type: object}, took_ms: {$$gte: 1000}}
  wire: {count: {"${with.operation}": 2}}

- name: a-final-failure-of-items-is-not-tried-again
  about: Permanent item failures are reported after one request.
  each:
  - {id: mismatch, with: {code: collection_model_mismatch, status: 409, type: ModelMismatch}}
  - {id: too-large, with: {code: document_too_large, status: 413, type: TooLarge}}
  - {id: unknown-code, with: {code: of_a_newer_server, status: 418, type: BadRequest}}
  server:
    faults:
    - {match: {operation: batchPut}, times: 1, do: {items: {0: {status: "${with.status}", code: "${with.code}", retryable: false}}}}
  steps:
  - call: batch_put
    args: {items: [["${urn.a}", {}], ["${urn.b}", {}]]}
    value: {$$subset: {ok: {$$len: 1}, failed: [{index: 0, name: "${urn.a}", error: {kind: api, type: "${with.type}", code: "${with.code}", status: "${with.status}", attempts: 1}}]}}
  wire: {count: {batchPut: 1}}

- name: a-passing-failure-that-stays-is-the-items
  about: An item that fails in every attempt is reported as failed; the others succeed.
  server:
    faults:
    - {match: {operation: batchPut}, times: always, do: {items: {"${urn.b}": {status: 429, code: too_many_requests, retryable: true}}}}
  client: {retry: {retries_max: 2}}
  steps:
  - call: batch_put
    args: {items: [["${urn.a}", {}], ["${urn.b}", {}]]}
    value: {$$subset: {ok: [{$$subset: {urn: "${urn.a}"}}], failed: [{index: 1, name: "${urn.b}", error: {type: TooManyRequests, code: too_many_requests}}]}}
  wire:
    count: {batchPut: 3}
    committed: {"${urn.a}": 1}

- name: an-item-of-another-shard-is-sent-again
  about: An item whose shard has moved is retried after a refresh and succeeds.
  server:
    faults:
    - {match: {operation: batchPut}, times: 1, do: {items: {"${urn.b}": {status: 421, code: wrong_shard, retryable: true}}}}
  steps:
  - {call: batch_put, args: {items: [["${urn.a}", {n: 1}], ["${urn.b}", {n: 2}]]}, value: {$$subset: {ok: {$$len: 2}, failed: []}}}
  - {until: {wire: {topology_fetches: {$$gte: 2}}}, within_ms: 8000}
  wire:
    count: {batchPut: 2}
    committed: {"${urn.a}": 1, "${urn.b}": 1}

- name: when-no-request-is-answered-the-batch-is-an-error
  about: If no request of a batch gets a response, the call fails as a whole.
  each:
  - {id: get-refused, with: {op: batch_get, args: {urns: ["${urn.a}", "${urn.b}"]}, operation: batchGet, fault: {answer: {status: 503, code: not_ready, problem: {retryable: true}}}, error: {kind: api, type: Unavailable, code: not_ready, attempts: 4}}}
  - {id: put-garbage, with: {op: batch_put, args: {items: [["${urn.a}", {}], ["${urn.b}", {}]]}, operation: batchPut, fault: {garbage: true}, error: {kind: transport, transport: protocol, attempts: 4, outcome_unknown: true}}}
  - {id: delete-bad-request, with: {op: batch_delete, args: {items: [["${urn.a}"]]}, operation: batchDelete, fault: {answer: {status: 400, code: invalid_body, problem: {retryable: false}}}, error: {kind: api, type: BadRequest, code: invalid_body, attempts: 1}}}
  server:
    faults:
    - {match: {operation: "${with.operation}"}, times: always, do: "${with.fault}"}
  steps:
  - {call: "${with.op}", args: "${with.args}", error: "${with.error}"}

- name: a-strong-read-is-one-request
  about: Only one request sees whole transactions, so it has all items, also when one of them is retried.
  server:
    nodes: 2
    faults:
    - {match: {operation: batchGet}, times: 1, do: {items: {"${urn.shard_002.a}": {status: 503, code: no_leader, retryable: true}}}}
  steps:
  - {call: batch_get, args: {urns: ["${urn.shard_001.a}", "${urn.shard_002.a}", "${urn.shard_003.a}"]}, value: {places: [null, null, null]}}
  wire: {requests: [{body: {urns: {$$len: 3}}}, {body: {urns: {$$len: 3}}}]}

- name: when-one-node-fails-only-its-items-do
  about: The items of a request that failed have its error; those of the other nodes succeed.
  each:
  - {id: get, with: {op: batch_get, args: {consistency: eventual, urns: ["${urn.shard_001.a}", "${urn.shard_002.a}"]}, operation: batchGet, value: {places: [{error: {kind: api, code: internal, status: 500}}, null]}}}
  server:
    nodes: 2
    replicas: {shard_001: {voters: [0]}, shard_002: {voters: [1]}}
    faults:
    - {match: {operation: "${with.operation}", node: 0}, times: always, do: {answer: {status: 500, code: internal, problem: {retryable: false}}}}
  steps:
  - server: {lead: {shard: shard_001, node: 0}}
  - server: {lead: {shard: shard_002, node: 1}}
  - {call: "${with.op}", args: "${with.args}", value: "${with.value}"}
  wire: {count: {"${with.operation}": 2}}

- name: a-failed-half-fails-only-its-items
  about: The items of a write request that failed have its error; those of the other requests succeed.
  server:
    limits: {batch_items_max: 1}
    faults:
    - {match: {operation: batchPut}, skip: 1, times: 1, do: {answer: {status: 500, code: internal}}}
  steps:
  - call: batch_put
    args: {items: [["${urn.a}", {n: 1}], ["${urn.b}", {n: 2}]]}
    value: {ok: [{$$subset: {urn: "${urn.b}"}}], missing: [], failed: [{index: 0, name: "${urn.a}", error: {kind: api, code: internal, status: 500, outcome_unknown: true}}]}
  wire: {count: {batchPut: 3}}

- name: a-lost-half-without-a-key-is-not-repeated
  about: >-
    Without a key, the part of a batch whose response was lost is not sent again; its items say that their outcome is
    unknown.
  server:
    limits: {batch_items_max: 1}
    faults:
    - {match: {operation: batchPut}, skip: 1, times: 1, do: {close: after_commit}}
  steps:
  - call: batch_put
    args: {items: [["${urn.a}", {n: 1}], ["${urn.b}", {n: 2}]], idempotency_key: false}
    value: {ok: [{$$subset: {urn: "${urn.b}"}}], missing: [], failed: [{index: 0, name: "${urn.a}", error: {kind: transport, transport: lost, outcome_unknown: true}}]}
  wire:
    count: {batchPut: 3}
    committed: {"${urn.a}": 1, "${urn.b}": 1}

- name: a-read-where-nothing-was-ever-written-finds-nothing
  about: Items of namespaces and collections that do not exist are absent, not failed.
  on: any
  steps:
  - {call: put, args: {urn: "${urn.a}", data: {n: 1}}, value: {$$type: object}}
  - call: batch_get
    args: {urns: ["urn:themis:document:${namespace}_no:x:${uuid.b}", "urn:themis:document:${namespace}:no:${uuid.b}", "${urn.a}"]}
    value: {places: [null, null, {$$subset: {doc: {n: 1}}}]}
  - call: batch_delete
    args: {items: [["urn:themis:document:${namespace}_no:x:${uuid.b}"], ["urn:themis:document:${namespace}:no:${uuid.b}"], ["${urn.a}"]]}
    value: {ok: {$$len: 1}, missing: ["urn:themis:document:${namespace}_no:x:${uuid.b}", "urn:themis:document:${namespace}:no:${uuid.b}"], failed: []}

- name: a-batch-over-collections-and-models
  about: Items of one batch may be of several collections and models.
  on: any
  steps:
  - call: batch_put
    args: {items: [["urn:themis:document:${namespace}:d:${uuid.a}", {n: 1}], ["urn:themis:graph:${namespace}:g:${uuid.a}", {n: 2}], ["urn:themis:relational:${namespace}:r:${uuid.a}", {n: 3}]]}
    value: {$$subset: {ok: {$$len: 3}, failed: []}}
  - call: batch_get
    args: {urns: ["urn:themis:relational:${namespace}:r:${uuid.a}", "urn:themis:document:${namespace}:d:${uuid.a}", "urn:themis:graph:${namespace}:d:${uuid.a}"]}
    value: {places: [{$$subset: {doc: {n: 3}}}, {$$subset: {doc: {n: 1}}}, {error: {kind: api, type: ModelMismatch, code: collection_model_mismatch}}]}

- name: failures-name-the-urn
  about: >-
    A failure identifies its item by URN, whether the SDK or the server detected it. An invalid name is echoed as given.
  server: {entities: [{urn: "${urn.a}", doc: {}, version: 1000}]}
  steps:
  - call: batch_put
    args: {model: document, collection: things, items: [["${uuid.a}", {}, 5], [non/sense, {}], ["${uuid.b}", [1]], ["${uuid.c}", {}]]}
    value:
      ok: [{$$subset: {urn: "${urn.c}"}}]
      missing: []
      failed:
      - {index: 0, name: "${urn.a}", error: {kind: api, type: PreconditionFailed, version: 1000}}
      - {index: 1, name: {$$contains: non/sense}, error: {kind: invalid_urn}}
      - {index: 2, name: "${urn.b}", error: {kind: encoding}}
  wire: {requests: [{operation: batchPut, body: {items: {$$len: 2}}}]}

- name: an-unknown-outcome-of-any-half-is-the-error-of-the-batch
  about: If all requests of a batch write fail, the error reports an unknown outcome if any of them had one.
  each:
  - {id: refused-first, with: {first: &refused {answer: {status: 503, code: no_leader, problem: {retryable: true}}}, second: {close: after_commit}}}
  - {id: refused-last, with: {first: {close: after_commit}, second: *refused}}
  server:
    faults:
    - {match: {operation: batchPut}, times: 1, do: {answer: {status: 413, code: too_many_items}}}
    - {match: {operation: batchPut}, times: 1, do: "${with.first}"}
    - {match: {operation: batchPut}, times: 1, do: "${with.second}"}
  client: {retry: {retries_max: 0}}
  steps:
  - {call: batch_put, args: {items: [["${urn.a}", {n: 1}], ["${urn.b}", {n: 2}]], idempotency_key: false}, error: {kind: transport, transport: lost, outcome_unknown: true, message: {$$contains: unknown}}}

- name: writes-for-several-nodes-travel-together
  about: Writes are not split by leader, because constraints must see them in order.
  server: {nodes: 2}
  steps:
  - server: {lead: [{shard: shard_001, node: 0}, {shard: shard_002, node: 1}]}
  - {call: batch_put, args: {items: [["${urn.shard_002.a}", {}], ["${urn.shard_001.a}", {}]]}, value: {$$subset: {ok: {$$len: 2}}}}
  wire: {requests: [{operation: batchPut, node: 1, body: {items: {$$len: 2}}}]}
