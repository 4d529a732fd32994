suite: nearest-replicas
about: >-
  Replica reads prefer the client's rack, then its datacenter, then any replica, with nodes marked down last. In these
  cases the client is in rack r1 of datacenter `here`.
defaults:
  server:
    nodes: 5
    shards: 4
    labels:
      0: {datacenter: there, rack: r1}
      1: {datacenter: here, rack: r1}
      2: {datacenter: here, rack: r2}
      3: {datacenter: there, rack: r2}
      4: {datacenter: there, rack: r3}
    entities: [{urn: "${urn.shard_001.a}", doc: {n: 1}, version: 1000}]
  client: {datacenter: here, rack: r1, retry: {retries_max: 3, backoff_base_ms: 1, backoff_max_ms: 5}}
  requires: {features: [replicas]}
cases:
- name: the-own-rack-comes-first
  about: >-
    A replica in the client's rack serves all replica reads. A rack of the same name in another datacenter does not
    count.
  each:
  - {id: get-eventual, with: {op: get, args: {urn: "${urn.shard_001.a}", consistency: eventual}}}
  - {id: get-bounded, with: {op: get, args: {urn: "${urn.shard_001.a}", consistency: bounded, max_lag_ms: 500}}}
  - {id: get-bounded-default-lag, with: {op: get, args: {urn: "${urn.shard_001.a}", consistency: bounded}}}
  - {id: exists, with: {op: exists, args: {urn: "${urn.shard_001.a}", consistency: eventual}}}
  - {id: batch-get, with: {op: batch_get, args: {urns: ["${urn.shard_001.a}"], consistency: eventual}}}
  - {id: count, with: {op: count_collection, args: {name: things, consistency: eventual}}}
  steps:
  - {repeat: 12, call: "${with.op}", args: "${with.args}", any: true}
  wire: {nodes: {$$all: [{$$all: 1}, {$$len: 12}]}}

- name: then-the-own-datacenter
  about: Without a replica in the rack, reads go to the client's datacenter.
  server: {replicas: {shard_001: {voters: [0, 2, 3]}}}
  steps:
  - {repeat: 12, call: get, args: {urn: "${urn.shard_001.a}", consistency: eventual}, value: {n: 1}}
  wire: {nodes: {$$all: 2}, count: 12}

- name: then-any-replica
  about: Without one in the datacenter all replicas are equally near, and share the reads.
  server: {replicas: {shard_001: {voters: [0, 3, 4]}}}
  steps:
  - {repeat: 60, call: get, args: {urn: "${urn.shard_001.a}", consistency: eventual}, value: {n: 1}}
  wire: {nodes: {$$all: [{$$contains: 0}, {$$contains: 3}, {$$contains: 4}, {$$not: {$$contains: 1}}, {$$not: {$$contains: 2}}]}}

- name: a-datacenter-without-a-rack-is-one-place
  about: A client that names no rack shares its reads among all replicas of its datacenter.
  client: {rack: null}
  steps:
  - {repeat: 60, call: get, args: {urn: "${urn.shard_001.a}", consistency: eventual}, value: {n: 1}}
  wire: {nodes: {$$all: [{$$contains: 1}, {$$contains: 2}, {$$not: {$$contains: 0}}, {$$not: {$$contains: 3}}, {$$not: {$$contains: 4}}]}}

- name: without-a-place-all-are-near
  about: A client without a location spreads reads over all replicas, including the leader and learners.
  server: {replicas: {shard_001: {voters: [0, 1], learners: [4]}}}
  client: {datacenter: null, rack: null}
  steps:
  - {repeat: 60, call: get, args: {urn: "${urn.shard_001.a}", consistency: eventual}, value: {n: 1}}
  wire: {nodes: {$$all: [{$$contains: 0}, {$$contains: 1}, {$$contains: 4}, {$$not: {$$contains: 2}}, {$$not: {$$contains: 3}}]}}

- name: a-read-replica-serves-its-neighbours
  about: A learner on a read replica serves its rack's replica reads and reports its role.
  server:
    labels: {1: {kind: read_replica}}
    replicas: {shard_001: {voters: [0, 3, 4], learners: [1]}}
  steps:
  - {call: get_entity, args: {urn: "${urn.shard_001.a}", consistency: eventual}, value: {$$subset: {role: learner, node: node-1, lag_ms: 5}}}
  - {repeat: 11, call: get, args: {urn: "${urn.shard_001.a}", consistency: bounded}, value: {n: 1}}
  wire: {nodes: {$$all: 1}, count: 12}

- name: strong-reads-and-writes-know-no-distance
  about: Requests that need the leader go to it regardless of distance.
  each:
  - {id: get, with: {op: get, args: {urn: "${urn.shard_001.a}"}}}
  - {id: put, with: {op: put, args: {urn: "${urn.shard_001.a}", data: {}}}}
  - {id: batch-get, with: {op: batch_get, args: {urns: ["${urn.shard_001.a}"]}}}
  - {id: batch-put, with: {op: batch_put, args: {items: [["${urn.shard_001.a}", {}]]}}}
  steps:
  - server: {lead: {shard: shard_001, node: 4}}
  - {repeat: 5, call: "${with.op}", args: "${with.args}", any: true}
  wire: {nodes: [4, 4, 4, 4, 4]}

- name: full-replication-spreads-strong-reads-but-not-writes
  about: While every node has all data, strong reads of one entity go where replica reads do, and writes to the leader.
  each:
  - {id: get, with: {op: get, args: {urn: "${urn.shard_001.a}"}, nodes: {$$all: [{$$contains: 1}, {$$contains: 2}, {$$all: {$$lte: 2}}]}}}
  - {id: exists, with: {op: exists, args: {urn: "${urn.shard_001.a}"}, nodes: {$$all: [{$$contains: 1}, {$$contains: 2}, {$$all: {$$lte: 2}}]}}}
  - {id: put, with: {op: put, args: {urn: "${urn.shard_001.a}", data: {}}, nodes: {$$all: 4}}}
  server: {fully_replicated: true, replicas: {shard_001: {voters: [0, 3, 4], learners: [1, 2]}}}
  client: {rack: null}
  steps:
  - server: {lead: {shard: shard_001, node: 4}}
  - {repeat: 40, call: "${with.op}", args: "${with.args}", any: true}
  wire: {nodes: "${with.nodes}"}

- name: a-strong-read-that-a-copy-fails-goes-to-the-leader
  about: Under full replication only the first attempt of a strong read goes to a near replica.
  server:
    fully_replicated: true
    replicas: {shard_001: {voters: [0, 3, 4], learners: [1, 2]}}
    faults: [{match: {operation: getEntity, node: 1}, do: {answer: {code: no_leader, problem: {retryable: true}}}}]
  steps:
  - server: {lead: {shard: shard_001, node: 4}}
  - {call: get, args: {urn: "${urn.shard_001.a}"}, value: {n: 1}}
  wire: {nodes: [1, 4]}

- name: a-near-node-that-dies-is-left-for-the-next
  about: If the nearest replica is unreachable, reads go to the next nearest.
  steps:
  - {call: get, args: {urn: "${urn.shard_001.a}", consistency: eventual}, value: {n: 1}}
  - server: {stop: 1}
  - {repeat: 5, call: get, args: {urn: "${urn.shard_001.a}", consistency: eventual}, value: {n: 1}}
  - server: {stop: 2}
  - {repeat: 5, call: get, args: {urn: "${urn.shard_001.a}", consistency: eventual}, value: {n: 1}}
  wire: {count: {getEntity: 11}, last: {node: {$$not: {$$lte: 2, $$gte: 1}}}}

- name: a-node-that-is-down-is-not-asked
  about: A node whose health or state is down is skipped.
  each:
  - {id: health, with: {label: {datacenter: here, rack: r1, health: down}}}
  - {id: state, with: {label: {datacenter: here, rack: r1, state: down}}}
  server: {labels: {1: "${with.label}"}}
  steps:
  - {repeat: 12, call: get, args: {urn: "${urn.shard_001.a}", consistency: eventual}, value: {n: 1}}
  wire: {nodes: {$$all: 2}, count: 12}

- name: who-is-down-is-better-than-nobody
  about: If all replicas are marked down, for example after losing their leases, they are still tried.
  each:
  - {id: eventual, with: {op: get, args: {urn: "${urn.shard_001.a}", consistency: eventual}}}
  - {id: strong, with: {op: get, args: {urn: "${urn.shard_001.a}"}}}
  - {id: put, with: {op: put, args: {urn: "${urn.shard_001.a}", data: {}}}}
  server:
    labels: {0: {health: down}, 1: {health: down}, 2: {health: down}, 3: {health: down}, 4: {health: down}}
  client: {retry: {retries_max: 0}}
  steps:
  - {repeat: 5, call: "${with.op}", args: "${with.args}", value: {$$type: object}}
  wire: {count: 5}

- name: the-leader-has-its-requests-though-all-are-down
  about: If all nodes are marked down, the leader is still preferred.
  server:
    labels: {0: {health: down}, 1: {health: down}, 2: {health: down}, 3: {health: down}, 4: {health: down}}
  steps:
  - server: {lead: {shard: shard_001, node: 3}}
  - {repeat: 5, call: put, args: {urn: "${urn.shard_001.a}", data: {}}, value: {$$type: object}}
  wire: {nodes: [3, 3, 3, 3, 3]}

- name: a-leader-that-is-down-is-passed-over
  about: If the leader is marked down, writes and strong reads go to another voter.
  server: {replicas: {shard_001: {voters: [2, 3], learners: [1]}}, labels: {3: {health: down}}}
  steps:
  - server: {lead: {shard: shard_001, node: 3}}
  - {call: put, args: {urn: "${urn.shard_001.a}", data: {n: 2}}, value: {$$type: object}}
  wire: {nodes: [2]}

- name: of-equally-near-ones-the-healthy-come-first
  about: A degraded node is asked after a healthy one of the same distance, and before one that is further away.
  each:
  - {id: same-datacenter, with: {rack: null, two: healthy, node: 2}}
  - {id: same-rack, with: {rack: r1, two: healthy, node: 1}}
  - {id: both, with: {rack: r1, two: degraded, node: 1}}
  server: {labels: {1: {health: degraded}, 2: {health: "${with.two}"}}}
  client: {rack: "${with.rack}"}
  steps:
  - {repeat: 12, call: get, args: {urn: "${urn.shard_001.a}", consistency: eventual}, value: {n: 1}}
  wire: {nodes: {$$all: "${with.node}"}, count: 12}

- name: a-node-that-goes-down-is-learned-of
  about: Routing follows a refreshed topology that marks the nearest node down or up.
  steps:
  - {call: get, args: {urn: "${urn.shard_001.a}", consistency: eventual}, value: {n: 1}}
  - server: {label: {node: 1, health: down}, epoch: 2}
  - {until: {call: exists, args: {urn: "${urn.shard_001.a}", consistency: eventual}, value: true, wire: {last: {node: 2}}}, within_ms: 8000}
  - server: {label: {node: 1, health: healthy}, epoch: 3}
  - {until: {call: exists, args: {urn: "${urn.shard_001.a}", consistency: eventual}, value: true, wire: {last: {node: 1}}}, within_ms: 8000}

- name: requests-about-no-key-go-to-a-near-node
  about: Requests that any node can serve go to the nearest.
  each:
  - {id: version, with: {op: version}}
  - {id: namespaces, with: {op: list_namespaces}}
  - {id: health, with: {op: health}}
  steps:
  - {call: get, args: {urn: "${urn.shard_001.a}", consistency: eventual}, value: {n: 1}}
  - {repeat: 8, call: "${with.op}", args: {}, value: {$$exists: true}}
  wire: {nodes: {$$all: 1}, count: 9}

- name: a-batch-is-asked-of-few-near-nodes
  about: A replica batch read is one request if a nearby node has all its shards.
  client: {rack: null}
  steps:
  - {call: batch_get, args: {urns: ["${urn.shard_001.a}", "${urn.shard_002.a}", "${urn.shard_003.a}", "${urn.shard_004.a}"], consistency: eventual}, value: {places: [{$$subset: {doc: {n: 1}}}, null, null, null]}}
  wire: {requests: [{operation: batchGet, node: {$$gte: 1, $$lte: 2}}]}

- name: a-batch-goes-where-its-shards-are
  about: A replica batch read is split by the nearest node of each shard.
  server:
    replicas: {shard_001: {voters: [0, 1]}, shard_002: {voters: [3, 2]}, shard_003: {voters: [4, 1]}, shard_004: {voters: [4, 2]}}
  steps:
  - {call: batch_get, args: {urns: ["${urn.shard_001.a}", "${urn.shard_002.b}", "${urn.shard_003.c}", "${urn.shard_004.d}"], consistency: eventual}, value: {places: [{$$subset: {doc: {n: 1}}}, null, null, null]}}
  wire:
    requests:
      $$any_order:
      - {node: 1, body: {urns: ["${urn.shard_001.a}", "${urn.shard_003.c}"]}}
      - {node: 2, body: {urns: ["${urn.shard_002.b}", "${urn.shard_004.d}"]}}
