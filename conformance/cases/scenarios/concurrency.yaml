suite: concurrency
about: With default retries, 500 calls in flight survive a failed node, cancellations and a busy thread pool.
defaults:
  server: {nodes: 3, shards: 3, entities: [{urn: "${urn.shard_001.a}", doc: {n: 1}}]}
  # Only the deadline is raised: a busy host can take longer than the default just to start the calls.
  client: {timeout_ms: 180000}
  requires: {features: [concurrency]}
cases:
- name: no-call-fails-when-a-node-is-killed
  about: The node has applied some writes without responding. One that was applied twice would fail its condition.
  limit_ms: 240000
  steps:
  # Failover needs the topology, whose implicit load can time out in a cold process.
  - &discover {call: topology, args: {}, value: {$$type: object}}
  - &connect {call: get, args: {urn: "${urn.shard_001.a}"}, value: {n: 1}}
  - &stall {server: {fault: {match: {node: 0}, times: always, do: {stall: before_headers}}}}
  - &writes {start: put, ref: writes, repeat: 250, args: {urn: "${urn.k${i}}", data: {n: "${i}"}, if_none_match: "*"}, value: {$$subset: {created: true}}}
  - &reads {start: get, ref: reads, repeat: 250, args: {urn: "${urn.shard_001.a}"}, value: {n: 1}}
  - &in-flight {until: {wire: {count: {putEntity: {$$gte: 150}}}}, within_ms: 120000}
  - server: {stop: 0, lead: {shard: shard_001, node: 1}}
  - {wait: writes}
  - {wait: reads}
  - &all-stored {call: count_collection, args: {name: things}, value: {$$subset: {count: 251}}}

- name: no-call-fails-when-a-node-stalls
  about: Calls leave the node after their attempt timeout, also those that were waiting for a connection to it.
  limit_ms: 240000
  steps:
  - *discover
  - *connect
  - *stall
  - *writes
  - *reads
  - *in-flight
  - server: {lead: {shard: shard_001, node: 1}, label: {node: 0, health: down}}
  - {wait: writes}
  - {wait: reads}
  - server: {clear_faults: true}
  - *all-stored

- name: no-call-fails-when-the-only-node-restarts
  about: Calls wait for a node that refuses connections, and then is not ready.
  limit_ms: 240000
  server: {nodes: 1}
  steps:
  - *discover
  - *connect
  - server: {stop: 0}
  - *writes
  - *reads
  - {call: version, args: {timeout_ms: 1000}, error: {kind: {$$regex: "^(transport|timeout)$"}}}
  - server: {fault: {times: 50, do: {answer: {code: not_ready}}}, start: 0}
  - {wait: writes}
  - {wait: reads}
  - *all-stored

- name: cancelled-calls-leave-the-others-alone
  about: They may share connections and requests with the others.
  on: any
  limit_ms: 240000
  requires: {modes: [async]}
  steps:
  - *connect
  - {<<: *reads, may_fail: cancelled}
  - *writes
  - {cancel: reads}
  - {wait: writes}
  - {wait: reads}
  - *all-stored

- name: close-ends-every-call
  about: Each call completes or reports the closed client, and every acknowledged write is stored.
  on: live
  limit_ms: 240000
  clients: {closing: {}, other: {}}
  steps:
  - {<<: *connect, client: closing}
  - {<<: *writes, client: closing, may_fail: closed}
  - {<<: *reads, client: closing, may_fail: closed}
  - {close_client: closing}
  - {wait: writes}
  - {wait: reads}
  - {call: get, client: other, acknowledged: writes, parallel: true, args: {urn: "${urn.k${i}}"}, value: {n: "${i}"}}

- name: close-lets-sent-writes-finish
  about: A write that has reached its node is acknowledged.
  limit_ms: 240000
  clients: &patient {closing: {retry: {attempt_timeout_ms: 180000}}, other: {}}  # nothing is retried after a close
  server:
    faults: [{match: {operation: putEntity}, times: always, do: {delay_ms: 1500}}]
  steps:
  - {<<: *connect, client: closing}
  - {<<: *writes, client: closing, repeat: 20}
  - {until: {wire: {count: {putEntity: 20}}}, within_ms: 120000}
  - {close_client: closing}
  - {wait: writes}

- name: close-lets-queued-writes-finish
  about: That includes those that wait for a connection or for a shared request.
  on: live
  limit_ms: 240000
  requires: {modes: [async], features: [concurrency, draining_close]}
  clients: *patient
  steps:
  - {<<: *discover, client: closing}
  - {<<: *connect, client: closing}
  - {<<: *writes, client: closing}
  - {close_client: closing}
  - {wait: writes}
  - {<<: *all-stored, client: other}

- name: calls-need-no-shared-thread-pool
  about: The application may occupy every thread of the platform's pool.
  on: live
  limit_ms: 240000
  client: {busy_thread_pool: true}
  steps: [*connect, *writes, *reads, {wait: writes}, {wait: reads}, *all-stored]

- name: the-budget-damps-retries-in-an-overload
  about: Each call earns a fifth of a retry, beyond the reserve of twenty.
  client: {retry: {attempt_timeout_ms: 180000}}  # a timeout would be retried outside the budget
  limit_ms: 240000
  steps:
  - *connect
  - server: {fault: {match: {operation: putEntity}, times: always, do: {answer: {code: too_many_requests, headers: {Retry-After: "0"}}}}}
  - {call: put, repeat: 100, parallel: true, args: {urn: "${urn.k${i}}", data: {}}, error: {code: too_many_requests}}
  wire: {count: {putEntity: {$$gte: 120, $$lte: 140}}}

- name: an-election-outlasts-the-retry-count
  about: By default failover does not count as a retry, for a request or for an item of a batch.
  limit_ms: 240000
  server:
    faults:
    - {match: {operation: getEntity}, times: 5, do: {answer: {code: no_leader, headers: {Retry-After: "0"}}}}
    - {match: {operation: batchGet}, times: 4, do: {items: {0: {status: 503, code: no_leader, retryable: true}}}}
  steps:
  - *discover
  - *connect
  - {call: batch_get, args: {urns: ["${urn.shard_001.a}"]}, value: {places: [{$$subset: {doc: {n: 1}}}]}}
  wire: {count: {getEntity: 6, batchGet: 5}}

- name: a-limit-that-is-set-includes-failover
  about: That holds even if it equals the default.
  each:
  - {id: retries, with: {client: {max_retries: 3}, attempts: 4}}
  - {id: budget, with: {client: {retry_budget: {ratio: 0, reserve: 1}}, attempts: 2}}
  server:
    faults: [{match: {operation: getEntity}, times: always, do: {answer: {code: no_leader, headers: {Retry-After: "0"}}}}]
  client: "${with.client}"
  steps:
  - {call: get, args: {urn: "${urn.a}"}, error: {code: no_leader, attempts: "${with.attempts}"}}

- name: a-url-that-never-answered-fails-quickly
  about: It is more likely wrong than restarting.
  server: {nodes: 1, down: [0]}
  client: {endpoints: ["${node.0}"]}
  steps:
  - {call: get, args: {urn: "${urn.a}"}, error: {transport: connect, attempts: 4}}

- name: a-batch-resolves-an-unknown-outcome
  about: The leader of an item failed while the receiving node did not, so the request is resent under its key.
  server:
    faults: [{match: {operation: batchPut}, do: {items: {0: {status: 504, code: outcome_unknown, retryable: true}}}}]
  steps:
  - {call: batch_put, args: {items: [["${urn.b}", {}], ["${urn.c}", {}]]}, value: {$$subset: {ok: {$$len: 2}, failed: []}}}
  wire: {count: {batchPut: 2}, same_header: [idempotency-key], committed: {"${urn.b}": 1, "${urn.c}": 1}}
