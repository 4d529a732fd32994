suite: consistency
about: A client has a default read consistency, which a call can override.
defaults:
  server: {nodes: 3, shards: 4, entities: [{urn: "${urn.shard_001.a}", doc: {n: 1}, version: 1000}]}
  client: {retry: {retries_max: 3, backoff_base_ms: 1, backoff_max_ms: 5}}
  requires: {features: [replicas]}
cases:
- name: the-client-says-it-for-every-read
  about: Every kind of read uses the client's default.
  each:
  - {id: get, with: {op: get, args: {urn: "${urn.shard_001.a}"}}}
  - {id: get-entity, with: {op: get_entity, args: {urn: "${urn.shard_001.a}"}}}
  - {id: exists, with: {op: exists, args: {urn: "${urn.shard_001.a}"}}}
  - {id: batch-get, with: {op: batch_get, args: {urns: ["${urn.shard_001.a}"]}}}
  - {id: count, with: {op: count_collection, args: {name: things}}}
  client: {consistency: bounded, max_lag_ms: 700}
  steps:
  - {call: "${with.op}", args: "${with.args}", any: true}
  wire: {requests: [{query: {consistency: bounded, max_lag_ms: "700"}}]}

- name: the-pages-of-an-iteration-say-what-the-client-says
  about: An iteration reads with the client's consistency, page by page.
  client: {consistency: eventual}
  steps:
  - {iterate: it, args: {collection: things}}
  - {drain: it, value: {items: {$$len: 1}}}
  wire: {requests: [{operation: listEntities, query: {consistency: eventual, max_lag_ms: null}}]}

- name: a-call-may-say-otherwise
  about: The call's consistency overrides the client's. An explicit strong is also sent.
  each:
  - {id: strong, with: {args: {urn: "${urn.shard_001.a}", consistency: strong}, query: {consistency: strong, max_lag_ms: null}}}
  - {id: eventual, with: {args: {urn: "${urn.shard_001.a}", consistency: eventual}, query: {consistency: eventual, max_lag_ms: null}}}
  - {id: bounded, with: {args: {urn: "${urn.shard_001.a}", consistency: bounded}, query: {consistency: bounded, max_lag_ms: "700"}}}
  - {id: another-lag, with: {args: {urn: "${urn.shard_001.a}", max_lag_ms: 50}, query: {consistency: bounded, max_lag_ms: "50"}}}
  - {id: both, with: {args: {urn: "${urn.shard_001.a}", consistency: bounded, max_lag_ms: 60}, query: {consistency: bounded, max_lag_ms: "60"}}}
  client: {consistency: bounded, max_lag_ms: 700}
  steps:
  - {call: get, args: "${with.args}", value: {n: 1}}
  wire: {requests: [{query: "${with.query}"}]}

- name: a-client-that-is-strong-says-so
  about: Consistency strong as a client's option is sent, and reads go to the leader.
  client: {consistency: strong}
  steps:
  - server: {lead: {shard: shard_001, node: 2}}
  - {repeat: 5, call: get, args: {urn: "${urn.shard_001.a}"}, value: {n: 1}}
  wire: {nodes: [2, 2, 2, 2, 2], last: {query: {consistency: strong, max_lag_ms: null}}}

- name: a-client-that-cannot-be-meant-is-refused
  about: >-
    Rejects a lag without bounded, a lag below zero or above an hour, an unknown level, a rack without a datacenter, and
    invalid names.
  each:
  - {id: lag-alone, with: {options: {max_lag_ms: 5}}}
  - {id: lag-with-eventual, with: {options: {consistency: eventual, max_lag_ms: 5}}}
  - {id: negative, with: {options: {consistency: bounded, max_lag_ms: -1}}}
  - {id: too-long, with: {options: {consistency: bounded, max_lag_ms: 3600001}}}
  - {id: word, with: {options: {consistency: linearizable}}}
  - {id: rack-alone, with: {options: {rack: r1}}}
  - {id: datacenter-no-name, with: {options: {datacenter: "a b"}}}
  - {id: rack-no-name, with: {options: {datacenter: dc1, rack: ""}}}
  steps:
  - {create_client: b, options: "${with.options}", error: {kind: configuration, type: Configuration}}

- name: a-lag-that-does-not-go-with-the-call-is-refused
  about: On an eventual client, a call with a lag but without bounded is rejected without a request.
  each:
  - {id: eventual, with: {args: {urn: "${urn.shard_001.a}", max_lag_ms: 5}}}
  - {id: strong, with: {args: {urn: "${urn.shard_001.a}", consistency: strong, max_lag_ms: 5}}}
  - {id: too-long, with: {args: {urn: "${urn.shard_001.a}", consistency: bounded, max_lag_ms: 3600001}}}
  client: {consistency: eventual}
  steps:
  - {call: get, args: "${with.args}", error: {kind: configuration}}
  wire: {count: 0}

- name: no-lag-at-all-is-the-leaders-affair
  about: A bounded read with zero lag goes directly to the leader, with its parameters unchanged.
  each:
  - {id: get, with: {op: get, args: {urn: "${urn.shard_001.a}", consistency: bounded, max_lag_ms: 0}}}
  - {id: exists, with: {op: exists, args: {urn: "${urn.shard_001.a}", consistency: bounded, max_lag_ms: 0}}}
  - {id: batch-get, with: {op: batch_get, args: {urns: ["${urn.shard_001.a}"], consistency: bounded, max_lag_ms: 0}}}
  steps:
  - server: {lead: {shard: shard_001, node: 1}}
  - {repeat: 8, call: "${with.op}", args: "${with.args}", any: true}
  wire: {nodes: [1, 1, 1, 1, 1, 1, 1, 1], last: {query: {consistency: bounded, max_lag_ms: "0"}}}

- name: a-replica-says-its-name
  about: The entity includes the serving node, its role and its lag.
  client: {datacenter: here}
  server: {labels: {1: {datacenter: here}}}
  steps:
  - server: {lead: {shard: shard_001, node: 0}}
  - {call: get_entity, args: {urn: "${urn.shard_001.a}", consistency: eventual}, value: {$$subset: {version: 1000, node: node-1, role: follower, lag_ms: 5}}}
  - {call: get_entity, args: {urn: "${urn.shard_001.a}"}, value: {$$subset: {version: 1000, node: node-0, role: leader, lag_ms: 0}}}
  wire: {nodes: [1, 0]}

- name: an-answer-that-names-no-node-leaves-it-open
  about: A proxy may drop the header with the node's id.
  server:
    faults: [{match: {operation: getEntity}, do: {answer: {status: 200, json: {n: 1}, headers: {ETag: '"1000"'}}}}]
  steps:
  - {call: get_entity, args: {urn: "${urn.shard_001.a}"}, value: {$$subset: {version: 1000, node: null}}}

- name: a-replica-that-lags-too-much-has-the-leader-answer
  about: A bounded read at a replica a minute behind is served by the leader; an eventual one is not.
  client: {datacenter: here, sessions: false}
  server: {labels: {1: {datacenter: here}}}
  steps:
  - server: {lead: {shard: shard_001, node: 0}, hold: 1}
  - {call: put, args: {urn: "${urn.shard_001.a}", data: {n: 2}}, value: {$$type: object}}
  - {call: get_entity, args: {urn: "${urn.shard_001.a}", consistency: bounded, max_lag_ms: 500}, value: {$$subset: {doc: {n: 2}, role: leader}}}
  - {call: get_entity, args: {urn: "${urn.shard_001.a}", consistency: bounded, max_lag_ms: 100000}, value: {$$subset: {doc: {n: 1}, role: follower, lag_ms: 60000}}}
  - {call: get_entity, args: {urn: "${urn.shard_001.a}", consistency: eventual}, value: {$$subset: {doc: {n: 1}, role: follower, lag_ms: 60000}}}
  - {call: get, args: {urn: "${urn.shard_001.a}"}, value: {n: 2}}
  wire: {nodes: [0, 1, 1, 1, 0]}
