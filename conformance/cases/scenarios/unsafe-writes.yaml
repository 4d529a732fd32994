suite: unsafe-writes
about: >-
  A write without an idempotency key is never retried once it may have reached a server, and its outcome is reported as
  unknown.
defaults:
  server: {nodes: 1, shards: 2}
  client: {retry: {retries_max: 3, backoff_base_ms: 1, backoff_max_ms: 5, attempt_timeout_ms: 10000}}
cases:
- name: without-a-key-nothing-is-sent-twice
  about: A write without a key whose exchange breaks is sent once, and its error reports that the outcome is unknown.
  each:
  - {id: put-closed-before, with: &put {op: put, args: {urn: "${urn.a}", data: {n: 2}, idempotency_key: false}, operation: putEntity, fault: {close: before}, transport: lost}}
  - {id: put-closed-after-commit, with: {<<: *put, fault: {close: after_commit}}}
  - {id: put-truncated, with: {<<: *put, fault: {truncate: 5}}}
  - {id: put-reset, with: {<<: *put, fault: {reset: true}}}
  - {id: put-garbage, with: {<<: *put, fault: {garbage: true}, transport: protocol}}
  - {id: patch-closed-after-commit, with: {op: patch, args: {urn: "${urn.a}", changes: {n: 2}, idempotency_key: false}, operation: patchEntity, fault: {close: after_commit}, transport: lost}}
  - {id: delete-closed-before, with: {op: delete, args: {urn: "${urn.a}", idempotency_key: false}, operation: deleteEntity, fault: {close: before}, transport: lost}}
  - {id: delete-truncated, with: {op: delete, args: {urn: "${urn.a}", idempotency_key: false}, operation: deleteEntity, fault: {truncate: 5}, transport: lost}}
  - {id: batch-put-closed-after-commit, with: {op: batch_put, args: {items: [["${urn.a}", {n: 2}]], idempotency_key: false}, operation: batchPut, fault: {close: after_commit}, transport: lost}}
  - {id: batch-delete-closed-before, with: {op: batch_delete, args: {items: [["${urn.a}"]], idempotency_key: false}, operation: batchDelete, fault: {close: before}, transport: lost}}
  - {id: create-namespace-closed-before, with: {op: create_namespace, args: {name: "${namespace}-n", idempotency_key: false}, operation: createNamespace, fault: {close: before}, transport: lost}}
  - {id: drop-collection-truncated, with: {op: drop_collection, args: {name: things, idempotency_key: false}, operation: dropCollection, fault: {truncate: 5}, transport: lost}}
  server:
    entities: [{urn: "${urn.a}", doc: {n: 1}, version: 1000}]
    faults:
    - {match: {operation: "${with.operation}"}, times: always, do: "${with.fault}"}
  steps:
  - call: "${with.op}"
    args: "${with.args}"
    error: {kind: transport, type: Transport, transport: "${with.transport}", attempts: 1, outcome_unknown: true, message: {$$contains: unknown}}
  wire:
    requests: [{operation: "${with.operation}", headers: {idempotency-key: {$$exists: false}}}]

- name: without-a-key-a-stalled-write-is-not-sent-twice
  about: A write without a key that gets no response within the attempt's time is not sent to another node.
  server:
    nodes: 3
    faults:
    - {match: {operation: putEntity}, times: always, do: {stall: before_headers}}
  client: {timeout_ms: 10000, retry: {attempt_timeout_ms: 500}}
  steps:
  - {call: version, args: {}, value: {$$type: object}}
  - call: put
    args: {urn: "${urn.a}", data: {}, idempotency_key: false}
    error: {kind: timeout, attempts: 1, outcome_unknown: true}
    took_ms: {$$gte: 490, $$lte: 9000}
  wire: {count: {putEntity: 1}}

- name: a-server-that-refused-before-acting-may-be-asked-again
  about: When the server itself says retryable, a write without a key is sent again.
  each:
  - {id: put-503, with: {op: put, args: {urn: "${urn.a}", data: {}, idempotency_key: false}, operation: putEntity, status: 503, code: no_leader}}
  - {id: put-429, with: {op: put, args: {urn: "${urn.a}", data: {}, idempotency_key: false}, operation: putEntity, status: 429, code: too_many_requests}}
  - {id: patch-507, with: {op: patch, args: {urn: "${urn.a}", changes: {}, idempotency_key: false}, operation: patchEntity, status: 507, code: disk_full}}
  - {id: delete-503, with: {op: delete, args: {urn: "${urn.a}", idempotency_key: false}, operation: deleteEntity, status: 503, code: shutting_down}}
  - {id: batch-delete-503, with: {op: batch_delete, args: {items: [["${urn.a}"]], idempotency_key: false}, operation: batchDelete, status: 503, code: not_ready}}
  server:
    entities: [{urn: "${urn.a}", doc: {n: 1}, version: 1000}]
    faults:
    - match: {operation: "${with.operation}"}
      times: 1
      do: {answer: {status: "${with.status}", code: "${with.code}", problem: {retryable: true}}}
  steps:
  - {call: "${with.op}", args: "${with.args}", value: {$$type: object}}
  wire:
    requests:
    - {operation: "${with.operation}", headers: {idempotency-key: {$$exists: false}}}
    - {operation: "${with.operation}", headers: {idempotency-key: {$$exists: false}}}

- name: a-gateways-error-leaves-a-keyless-write-alone
  about: 502, 503 and 504 without a problem document may come after the node acted; without a key the write is not repeated and its outcome is unknown.
  each:
  - {id: "502", with: {status: 502}}
  - {id: "503", with: {status: 503}}
  - {id: "504", with: {status: 504}}
  server:
    faults:
    - match: {operation: putEntity}
      times: always
      do: {answer: {status: "${with.status}", text: "bad gateway", headers: {Content-Type: text/plain}}}
  steps:
  - call: put
    args: {urn: "${urn.a}", data: {}, idempotency_key: false}
    error: {kind: api, code: "", status: "${with.status}", attempts: 1, outcome_unknown: true}
  wire: {count: {putEntity: 1}}

- name: a-write-that-was-never-sent-goes-elsewhere
  about: A refused connection sent nothing, so even a write without a key is retried on another node and applied once.
  server: {nodes: 2, down: [0]}
  steps:
  - server: {lead: {shard: shard_001, node: 0}}
  - {call: put, args: {urn: "${urn.shard_001.a}", data: {n: 1}, idempotency_key: false}, value: {$$subset: {created: true}}}
  wire:
    requests: [{operation: putEntity, node: 1, headers: {idempotency-key: {$$exists: false}}}]
    committed: {"${urn.shard_001.a}": 1}

- name: nobody-listening-is-no-unknown-outcome
  about: If no node accepts a connection, the write has certainly not happened.
  each:
  - {id: with-key, with: {key: mine}}
  - {id: without-key, with: {key: false}}
  server: {nodes: 2, down: [0, 1]}
  client: {endpoints: ["${node.0}", "${node.1}"]}
  steps:
  - call: put
    args: {urn: "${urn.a}", data: {}, idempotency_key: "${with.key}"}
    error: {kind: transport, transport: connect, attempts: 4, outcome_unknown: false}
  wire: {count: 0}

- name: an-internal-error-is-final-and-its-outcome-unknown
  about: A 500 is not retried even with a key, and a write's outcome is unknown.
  each:
  - {id: put, with: {op: put, args: {urn: "${urn.a}", data: {}}, operation: putEntity, unknown: true}}
  - {id: delete, with: {op: delete, args: {urn: "${urn.a}"}, operation: deleteEntity, unknown: true}}
  - {id: get, with: {op: get, args: {urn: "${urn.a}"}, operation: getEntity, unknown: false}}
  server:
    faults:
    - {match: {operation: "${with.operation}"}, times: always, do: {answer: {status: 500, code: internal, problem: {retryable: false}}}}
  steps:
  - call: "${with.op}"
    args: "${with.args}"
    error: {kind: api, type: Server, code: internal, status: 500, attempts: 1, outcome_unknown: "${with.unknown}"}
  wire: {count: {"${with.operation}": 1}}

- name: an-unknown-outcome-is-asked-again-with-the-key
  about: 504 outcome_unknown is resolved by repeating the write with its key.
  server:
    faults:
    - {match: {operation: putEntity}, times: 1, do: {answer: {status: 504, code: outcome_unknown, problem: {retryable: true}}}}
  steps:
  - {call: put, args: {urn: "${urn.a}", data: {}}, value: {$$subset: {created: true}}}
  wire:
    count: {putEntity: 2}
    same_header: [idempotency-key]

- name: an-unknown-outcome-without-a-key-is-told
  about: 504 outcome_unknown of a write without a key is the error OutcomeUnknown, after one attempt.
  server:
    faults:
    - {match: {operation: putEntity}, times: always, do: {answer: {status: 504, code: outcome_unknown, problem: {retryable: false}}}}
  steps:
  - call: put
    args: {urn: "${urn.a}", data: {}, idempotency_key: false}
    error: {kind: api, type: OutcomeUnknown, code: outcome_unknown, status: 504, attempts: 1, outcome_unknown: true, message: {$$contains: unknown}}
  wire: {count: {putEntity: 1}}

- name: a-later-refusal-does-not-hide-an-earlier-doubt
  about: When an attempt may have happened and all later ones are rejected transiently, the outcome stays unknown.
  server:
    faults:
    - {match: {operation: putEntity}, times: 1, do: {close: after_commit}}
    - {match: {operation: putEntity}, times: always, do: {answer: {status: 503, code: no_leader, problem: {retryable: true}}}}
  steps:
  - call: put
    args: {urn: "${urn.a}", data: {}}
    error: {kind: api, type: Unavailable, code: no_leader, outcome_unknown: true, message: {$$contains: unknown}}
  wire: {committed: {"${urn.a}": 1}}

- name: a-refused-connection-does-not-hide-an-earlier-doubt
  about: If one attempt may have been applied and later ones cannot connect, the outcome stays unknown.
  each:
  - {id: put, with: {op: put, args: {urn: "${urn.a}", data: {}}, operation: putEntity}}
  - {id: delete, with: {op: delete, args: {urn: "${urn.a}"}, operation: deleteEntity}}
  server:
    faults:
    - {match: {operation: "${with.operation}"}, times: always, do: {stall: before_headers}}
  steps:
  - {start: "${with.op}", ref: write, args: "${with.args}"}
  - {until: {wire: {count: {"${with.operation}": 1}}}, within_ms: 8000}
  - server: {stop: 0}
  - {wait: write, error: {kind: transport, transport: connect, outcome_unknown: true, message: {$$contains: unknown}}}
  wire: {count: 1}

- name: a-final-refusal-settles-an-earlier-doubt
  about: >-
    A keyed write that is finally rejected after a lost attempt was not applied; otherwise it would have been replayed.
  server:
    faults:
    - {match: {operation: putEntity}, times: 1, do: {close: before}}
    - {match: {operation: putEntity}, times: always, do: {answer: {status: 412, code: precondition_failed, problem: {retryable: false, version: 7}}}}
  steps:
  - call: put
    args: {urn: "${urn.a}", data: {}, if_match: 5}
    error: {kind: api, type: PreconditionFailed, attempts: 2, outcome_unknown: false, version: 7}
  wire: {count: {putEntity: 2}}

- name: a-refusal-before-acting-leaves-no-doubt
  about: 503 and 507 with a problem document mean that nothing was done, so nothing is unknown when retries end.
  each:
  - {id: "503", with: {status: 503, code: no_leader}}
  - {id: "507", with: {status: 507, code: disk_full}}
  - {id: "429", with: {status: 429, code: too_many_requests}}
  server:
    faults:
    - match: {operation: putEntity}
      times: always
      do: {answer: {status: "${with.status}", code: "${with.code}", problem: {retryable: true}}}
  steps:
  - {call: put, args: {urn: "${urn.a}", data: {}}, error: {kind: api, code: "${with.code}", attempts: 4, outcome_unknown: false}}

- name: a-read-has-no-unknown-outcome
  about: A read that never gets a response is a transport error, without an unknown outcome.
  each:
  - {id: garbage, with: {fault: {garbage: true}, transport: protocol}}
  - {id: truncated, with: {fault: {truncate: 3}, transport: lost}}
  server:
    entities: [{urn: "${urn.a}", doc: {n: 1}, version: 1000}]
    faults:
    - {match: {operation: getEntity}, times: always, do: "${with.fault}"}
  steps:
  - call: get
    args: {urn: "${urn.a}"}
    error: {kind: transport, type: Transport, transport: "${with.transport}", attempts: 4, outcome_unknown: false}
  wire: {count: {getEntity: 4}}

- name: a-client-without-keys-repeats-nothing-that-was-sent
  about: With idempotency_keys off, writes carry no key and are not repeated after a lost connection.
  each:
  - {id: put, with: {op: put, args: {urn: "${urn.a}", data: {}}, operation: putEntity}}
  - {id: batch-put, with: {op: batch_put, args: {items: [["${urn.a}", {}]]}, operation: batchPut}}
  - {id: create-collection, with: {op: create_collection, args: {name: other, model: graph}, operation: createCollection}}
  server:
    faults:
    - {match: {operation: "${with.operation}"}, times: always, do: {close: after_commit}}
  client: {idempotency_keys: false}
  steps:
  - {call: "${with.op}", args: "${with.args}", error: {kind: transport, attempts: 1, outcome_unknown: true}}
  wire:
    requests: [{operation: "${with.operation}", headers: {idempotency-key: {$$exists: false}}}]

- name: a-key-of-ones-own-makes-a-write-repeatable
  about: With idempotency_keys off, a write that brings its own key is repeated under it.
  server:
    faults:
    - {match: {operation: putEntity}, times: 1, do: {close: after_commit}}
  client: {idempotency_keys: false}
  steps:
  - {call: put, args: {urn: "${urn.a}", data: {n: 1}, idempotency_key: order-4711}, value: {$$subset: {created: true, replayed: true}}}
  wire:
    requests:
    - {operation: putEntity, headers: {idempotency-key: order-4711}}
    - {operation: putEntity, headers: {idempotency-key: order-4711}}
    committed: {"${urn.a}": 1}

- name: a-batch-item-of-unknown-outcome-is-not-sent-again
  about: A batch item with an unknown outcome fails individually. The others succeed, and nothing is retried.
  server:
    faults:
    - match: {operation: batchPut}
      times: 1
      do: {items: {0: {status: 504, code: outcome_unknown, retryable: true}}}
  steps:
  - call: batch_put
    args: {items: [["${urn.a}", {n: 1}], ["${urn.b}", {n: 2}]]}
    value:
      ok: [{urn: "${urn.b}", version: {$$type: int}}]
      missing: []
      failed: [{index: 0, name: "${urn.a}", error: {$$subset: {type: OutcomeUnknown, code: outcome_unknown, outcome_unknown: true}}}]
  wire: {count: {batchPut: 1}}

- name: a-refused-item-keeps-the-doubt-of-a-lost-response
  about: The first attempt was applied. A later refusal of the item does not show that it was not.
  each:
  - {id: put-disk-full, with: {<<: &batch-put {op: batch_put, item: ["${urn.a}", {n: 1}], operation: batchPut}, error: &full {status: 507, code: disk_full, title: Full, detail: refused, retryable: true}}}
  - {id: put-no-leader, with: {<<: *batch-put, error: {status: 503, code: no_leader, title: No leader, detail: refused, retryable: true}}}
  - {id: put-forbidden, with: {<<: *batch-put, error: {status: 403, code: forbidden, title: Forbidden, detail: refused, retryable: false}}}
  - {id: delete-disk-full, with: {op: batch_delete, item: ["${urn.a}"], operation: batchDelete, error: *full}}
  server:
    entities: [{urn: "${urn.a}", doc: {}}]
    faults:
    - {match: {operation: "${with.operation}"}, do: {close: after_commit}}
    - {match: {operation: "${with.operation}"}, times: always, do: {answer: {status: 200, json: {items: [{urn: "${urn.a}", error: "${with.error}"}]}}}}
  steps:
  - call: "${with.op}"
    args: {items: ["${with.item}"]}
    value: {ok: [], missing: [], failed: [{index: 0, name: "${urn.a}", error: {$$subset: {outcome_unknown: true}}}]}
  wire: {committed: {"${urn.a}": 1}}
