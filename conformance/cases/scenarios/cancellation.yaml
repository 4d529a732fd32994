suite: cancellation
about: A call that is cancelled ends at once, leaves nothing behind, and does not disturb the next one.
defaults:
  server: {nodes: 1, shards: 2, entities: [{urn: "${urn.a}", doc: {n: 1}, version: 1000}]}
  client: {retry: {retries_max: 3, backoff_base_ms: 1, backoff_max_ms: 5}}
cases:
- name: a-call-that-waits-for-its-answer-can-be-cancelled
  about: A call that is waiting for a response is cancelled immediately.
  requires: {modes: [async]}
  each:
  - {id: get-before-headers, with: {op: get, args: {urn: "${urn.a}"}, operation: getEntity, where: before_headers}}
  - {id: get-in-body, with: {op: get, args: {urn: "${urn.a}"}, operation: getEntity, where: in_body}}
  - {id: put, with: {op: put, args: {urn: "${urn.a}", data: {}}, operation: putEntity, where: before_headers}}
  - {id: batch-get, with: {op: batch_get, args: {urns: ["${urn.a}"]}, operation: batchGet, where: before_headers}}
  - {id: list-namespaces, with: {op: list_namespaces, args: {}, operation: listNamespaces, where: in_body}}
  server:
    faults:
    - {match: {operation: "${with.operation}"}, times: always, do: {stall: "${with.where}"}}
  steps:
  - {start: "${with.op}", args: "${with.args}", ref: x}
  - {until: {wire: {count: {"${with.operation}": 1}}}, within_ms: 8000}
  - {cancel: x}
  - {wait: x, error: {kind: cancelled}, took_ms: {$$lte: 8000}}
  wire: {count: {"${with.operation}": 1}}

- name: a-cancelled-call-is-not-retried
  about: A cancelled call is not retried on any node.
  requires: {modes: [async]}
  server:
    nodes: 3
    faults:
    - {match: {operation: putEntity}, times: always, do: {stall: before_headers}}
  client: {timeout_ms: 20000}
  steps:
  - {start: put, args: {urn: "${urn.b}", data: {}}, ref: x}
  - {until: {wire: {count: {putEntity: 1}}}, within_ms: 8000}
  - {cancel: x}
  - {wait: x, error: {kind: cancelled}}
  - {call: get, args: {urn: "${urn.a}"}, value: {n: 1}}
  - {repeat: 5, call: get, args: {urn: "${urn.a}"}, value: {n: 1}}
  wire: {count: {putEntity: 1, getEntity: 6}}

- name: a-call-that-waits-for-its-next-attempt-can-be-cancelled
  about: Cancellation interrupts a back-off.
  requires: {modes: [async]}
  limit_ms: 12000
  server:
    faults:
    - {match: {operation: getEntity}, times: 1, do: {answer: {status: 503, code: no_leader, problem: {retryable: true}, headers: {Retry-After: "20"}}}}
  client: {timeout_ms: 30000}
  steps:
  - {start: get, args: {urn: "${urn.a}"}, ref: x}
  - {until: {wire: {count: {getEntity: 1}}}, within_ms: 8000}
  - {call: exists, args: {urn: "${urn.a}"}, value: true}
  - {cancel: x}
  - {wait: x, error: {kind: cancelled}, took_ms: {$$lte: 10000}}
  - {call: get, args: {urn: "${urn.a}"}, value: {n: 1}}
  wire: {count: {getEntity: 2, headEntity: 1}}

- name: the-answer-of-a-cancelled-call-is-not-anothers
  about: The connection of a cancelled call is not used for the next one, which would read the wrong response.
  requires: {modes: [async]}
  server:
    entities: [{urn: "${urn.a}", doc: {n: 1}, version: 1000}, {urn: "${urn.b}", doc: {n: 2}, version: 1001}]
    faults:
    - {match: {operation: getEntity, urn: "${urn.a}"}, times: 1, do: {delay_ms: 700}}
  client: {pool_size: 1}
  steps:
  - {call: get, args: {urn: "${urn.b}"}, value: {n: 2}}
  - {start: get, args: {urn: "${urn.a}"}, ref: x}
  - {until: {wire: {count: {getEntity: 2}}}, within_ms: 8000}
  - {cancel: x}
  - {wait: x, error: {kind: cancelled}}
  - {repeat: 3, call: get, args: {urn: "${urn.b}"}, value: {n: 2}}
  - {call: get, args: {urn: "${urn.a}"}, value: {n: 1}}
  wire: {count: {getEntity: 6}}

- name: a-cancelled-call-gives-its-connection-back
  about: With a pool of two, many calls that were cancelled leave room for the next ones.
  requires: {modes: [async]}
  server:
    faults:
    - {match: {operation: headEntity}, times: always, do: {stall: before_headers}}
  client: {pool_size: 2, timeout_ms: 6000}
  steps:
  - {start: exists, args: {urn: "${urn.a}", timeout_ms: 30000}, ref: x}
  - {start: exists, args: {urn: "${urn.a}", timeout_ms: 30000}, ref: y}
  - {until: {wire: {count: {headEntity: 2}}}, within_ms: 8000}
  - {cancel: x}
  - {cancel: y}
  - {wait: x, error: {kind: cancelled}}
  - {wait: y, error: {kind: cancelled}}
  - {repeat: 6, parallel: true, call: get, args: {urn: "${urn.a}"}, value: {n: 1}}
  wire: {count: {headEntity: 2, getEntity: 6}}

- name: a-call-that-waits-for-a-connection-can-be-cancelled
  about: A call that is waiting for a connection can be cancelled, and the next call takes its place.
  requires: {modes: [async]}
  server:
    faults:
    - {match: {operation: putEntity}, times: 1, do: {delay_ms: 1500}}
  client: {pool_size: 1}
  steps:
  - {call: version, args: {}, value: {$$type: object}}
  - {start: put, args: {urn: "${urn.b}", data: {}}, ref: holder}
  - {until: {wire: {count: {getVersion: 1, putEntity: 1}}}, within_ms: 8000}
  - {start: exists, args: {urn: "${urn.a}"}, ref: waiter}
  - {cancel: waiter}
  - {wait: waiter, error: {kind: cancelled}}
  - {wait: holder, value: {$$subset: {created: true}}}
  - {call: get, args: {urn: "${urn.a}"}, value: {n: 1}}
  wire: {count: {getVersion: 1, putEntity: 1, getEntity: 1}}

- name: a-call-can-be-cancelled-while-the-topology-loads
  about: Cancelling one call during the topology load does not affect the others that are waiting for it.
  requires: {modes: [async]}
  server:
    faults:
    - {match: {operation: getTopology}, times: 1, do: {delay_ms: 1200}}
  steps:
  - {start: exists, args: {urn: "${urn.a}"}, ref: x}
  - {start: get, args: {urn: "${urn.a}"}, ref: y}
  - {until: {wire: {topology_fetches: 1}}, within_ms: 8000}
  - {cancel: x}
  - {wait: x, error: {kind: cancelled}}
  - {wait: y, value: {n: 1}}
  wire: {count: {getEntity: 1}, topology_fetches: 1}

- name: a-batch-read-can-be-cancelled
  about: Cancelling a batch ends all of its requests.
  requires: {modes: [async]}
  server:
    nodes: 2
    replicas: {shard_001: {voters: [0]}, shard_002: {voters: [1]}}
    faults:
    - {match: {operation: batchGet}, times: always, do: {stall: before_headers}}
  steps:
  - server: {lead: {shard: shard_001, node: 0}}
  - server: {lead: {shard: shard_002, node: 1}}
  - {start: batch_get, args: {consistency: eventual, urns: ["${urn.shard_001.x}", "${urn.shard_002.x}"]}, ref: x}
  - {until: {wire: {count: {batchGet: 2}}}, within_ms: 8000}
  - {cancel: x}
  - {wait: x, error: {kind: cancelled}, took_ms: {$$lte: 10000}}
  - {call: get, args: {urn: "${urn.a}"}, value: {n: 1}}
  wire: {count: {batchGet: 2, getEntity: 1}}

- name: a-batch-can-be-cancelled
  about: Cancelling a batch write ends its request, and sends no other.
  requires: {modes: [async]}
  server:
    nodes: 2
    faults:
    - {match: {operation: batchPut}, times: always, do: {stall: before_headers}}
  steps:
  - server: {lead: [{shard: shard_001, node: 0}, {shard: shard_002, node: 1}]}
  - {start: batch_put, args: {items: [["${urn.shard_001.x}", {}], ["${urn.shard_002.x}", {}]]}, ref: x}
  - {until: {wire: {count: {batchPut: 1}}}, within_ms: 8000}
  - {cancel: x}
  - {wait: x, error: {kind: cancelled}, took_ms: {$$lte: 10000}}
  - {call: get, args: {urn: "${urn.a}"}, value: {n: 1}}
  wire: {count: {batchPut: 1, getEntity: 1}}

- name: cancelling-what-is-over-does-nothing
  about: Cancelling a completed call has no effect.
  requires: {modes: [async]}
  steps:
  - {start: get, args: {urn: "${urn.a}"}, ref: x}
  - {until: {wire: {count: {getEntity: 1}}}, within_ms: 8000}
  - {repeat: 30, call: exists, args: {urn: "${urn.a}"}, value: true}
  - {cancel: x}
  - {wait: x, value: {n: 1}}
  - {call: get, args: {urn: "${urn.a}"}, value: {n: 1}}
  wire: {count: {getEntity: 2, headEntity: 30}}

- name: one-of-many-is-cancelled
  about: Cancelling one call does not affect concurrent calls.
  requires: {modes: [async]}
  server:
    faults:
    - {match: {operation: getEntity}, times: 3, do: {delay_ms: 800}}
  steps:
  - {call: version, args: {}, value: {$$type: object}}
  - {start: get, args: {urn: "${urn.a}"}, ref: x}
  - {start: get, args: {urn: "${urn.a}"}, ref: y}
  - {start: get, args: {urn: "${urn.a}"}, ref: z}
  - {until: {wire: {count: {getVersion: 1, getEntity: 3}}}, within_ms: 8000}
  - {cancel: y}
  - {wait: y, error: {kind: cancelled}}
  - {wait: x, value: {n: 1}}
  - {wait: z, value: {n: 1}}
  wire: {count: {getVersion: 1, getEntity: 3}}
