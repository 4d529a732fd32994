suite: leaders
about: >-
  Leaders move without a new epoch. The client follows the node that responds as leader, and prefers the topology with
  the higher term, regardless of arrival order.
defaults:
  server: {nodes: 3, shards: 4, entities: [{urn: "${urn.shard_001.a}", doc: {n: 1}, version: 1000}]}
  client: {retry: {retries_max: 3, backoff_base_ms: 1, backoff_max_ms: 5}}
  requires: {features: [replicas]}
cases:
- name: who-answers-as-leader-is-asked-from-then-on
  about: A forwarded response identifies the leader, and the next request goes there without a topology refresh.
  each:
  - {id: get, with: {op: get, args: {urn: "${urn.shard_001.a}"}}}
  - {id: get-entity, with: {op: get_entity, args: {urn: "${urn.shard_001.a}"}}}
  - {id: exists, with: {op: exists, args: {urn: "${urn.shard_001.a}"}}}
  - {id: put, with: {op: put, args: {urn: "${urn.shard_001.a}", data: {}}}}
  - {id: patch, with: {op: patch, args: {urn: "${urn.shard_001.a}", changes: {}}}}
  - {id: delete, with: {op: delete, args: {urn: "${urn.shard_001.a}"}}}
  - {id: missing, with: {op: get, args: {urn: "${urn.shard_001.b}"}}}
  server:
    faults: [{match: {operation: getTopology}, skip: 1, times: always, do: {answer: {code: not_ready, problem: {retryable: true}}}}]
  steps:
  - server: {lead: {shard: shard_001, node: 0}}
  - {call: get, args: {urn: "${urn.shard_001.a}"}, value: {n: 1}}
  - server: {lead: {shard: shard_001, node: 2}}
  - {call: "${with.op}", args: "${with.args}", any: true}
  - {repeat: 3, call: put, args: {urn: "${urn.shard_001.a}", data: {}}, value: {$$type: object}}
  wire: {nodes: [0, 0, 2, 2, 2]}

- name: a-leader-that-moved-leads-to-a-refresh
  about: One leader change triggers a topology refresh, which finds the other shards' new leaders.
  steps:
  - server: {lead: [{shard: shard_001, node: 0}, {shard: shard_002, node: 0}]}
  - {call: get, args: {urn: "${urn.shard_001.a}"}, value: {n: 1}}
  - server: {lead: [{shard: shard_001, node: 2}, {shard: shard_002, node: 1}]}
  - {call: get, args: {urn: "${urn.shard_001.a}"}, value: {n: 1}}
  - {until: {call: exists, args: {urn: "${urn.shard_002.a}"}, value: false, wire: {last: {node: 1}}}, within_ms: 8000}
  - {until: {wire: {topology_fetches: 2}}, within_ms: 8000}

- name: errors-say-who-leads-too
  about: An error response identifies the leader just as a successful one does.
  server:
    faults:
    - {match: {operation: putEntity, node: 0}, do: {answer: {code: precondition_failed, headers: {Themis-Node: node-2, Themis-Role: leader}, problem: {version: 1000}}}}
    - {match: {operation: getTopology}, skip: 1, times: always, do: {answer: {code: not_ready, problem: {retryable: true}}}}
  steps:
  - server: {lead: {shard: shard_001, node: 0}}
  - {call: put, args: {urn: "${urn.shard_001.a}", data: {}, if_match: 5}, error: {type: PreconditionFailed, version: 1000}}
  - {call: put, args: {urn: "${urn.shard_001.a}", data: {}}, value: {$$type: object}}
  wire: {nodes: [0, 2]}

- name: what-is-no-word-of-a-leader-changes-nothing
  about: >-
    Responses from followers, learners or unknown nodes, or without a node or role, do not change the cached leader.
  each:
  - {id: follower, with: {headers: {ETag: '"1000"', Themis-Node: node-2, Themis-Role: follower}}}
  - {id: learner, with: {headers: {ETag: '"1000"', Themis-Node: node-2, Themis-Role: learner}}}
  - {id: stranger, with: {headers: {ETag: '"1000"', Themis-Node: node-99, Themis-Role: leader}}}
  - {id: no-node, with: {headers: {ETag: '"1000"', Themis-Role: leader}}}
  - {id: no-role, with: {headers: {ETag: '"1000"', Themis-Node: node-2}}}
  server:
    faults: [{match: {operation: getEntity}, do: {answer: {status: 200, json: {n: 7}, headers: "${with.headers}"}}}]
  steps:
  - server: {lead: {shard: shard_001, node: 0}}
  - {call: get, args: {urn: "${urn.shard_001.a}"}, value: {n: 7}}
  - {repeat: 3, call: put, args: {urn: "${urn.shard_001.a}", data: {}}, value: {$$type: object}}
  wire: {nodes: [0, 0, 0, 0], topology_fetches: 1}

- name: answers-of-many-shards-say-nothing-of-leaders
  about: The coordinator of a batch, count or page is not recorded as a leader.
  each:
  - {id: batch-get, with: {op: batch_get, args: {urns: ["${urn.shard_001.a}"]}, operation: batchGet, answer: {items: [{urn: "${urn.shard_001.a}", version: 1000, doc: {}}]}}}
  - {id: batch-put, with: {op: batch_put, args: {items: [["${urn.shard_001.a}", {}]]}, operation: batchPut, answer: {items: [{urn: "${urn.shard_001.a}", version: 1001}]}}}
  - {id: count, with: {op: count_collection, args: {name: things}, operation: countCollection, answer: {count: 0, shards: []}}}
  server:
    faults: [{match: {operation: "${with.operation}"}, do: {answer: {status: 200, json: "${with.answer}", headers: {Themis-Node: node-2, Themis-Role: leader}}}}]
  steps:
  - server: {lead: {shard: shard_001, node: 0}}
  - {call: "${with.op}", args: "${with.args}", value: {$$exists: true}}
  - {repeat: 3, call: put, args: {urn: "${urn.shard_001.a}", data: {}}, value: {$$type: object}}
  wire: {requests: [{operation: "${with.operation}"}, {node: 0}, {node: 0}, {node: 0}], topology_fetches: 1}

- name: of-two-leaders-the-later-one-leads
  about: Writes go to the newer leader even if two nodes still report the leader of the previous term.
  client: {refresh_interval_ms: 100, endpoints: ["${node.0}", "${node.1}", "${node.2}"]}
  steps:
  - server: {lead: {shard: shard_001, node: 0}}
  - server: {lead: {shard: shard_001, node: 2}, claim: [{node: 0, shard: shard_001, leader: 0, ahead: -1}, {node: 1, shard: shard_001, leader: 0, ahead: -1}]}
  - {call: put, args: {urn: "${urn.shard_001.a}", data: {n: 1}}, value: {$$type: object}}
  - server: {fault: [{match: {operation: putEntity, node: 0}, times: always, do: {answer: {code: internal}}}, {match: {operation: putEntity, node: 1}, times: always, do: {answer: {code: internal}}}]}
  - {repeat: 5, call: put, args: {urn: "${urn.shard_001.a}", data: {n: 2}}, value: {$$type: object}}
  - {until: {wire: {topology_fetches: {$$gte: 6}}}, within_ms: 15000}
  - {repeat: 5, call: put, args: {urn: "${urn.shard_001.a}", data: {n: 3}}, value: {$$type: object}}
  wire: {last: {node: 2}}

- name: an-older-claim-under-a-newer-epoch-is-older-all-the-same
  about: The client never returns to an older term, regardless of the topology's epoch.
  steps:
  - server: {lead: {shard: shard_001, node: 2}}
  - {call: put, args: {urn: "${urn.shard_001.a}", data: {n: 1}}, value: {$$type: object}}
  - server:
      claim: [{node: 0, shard: shard_001, leader: 0, ahead: -1}, {node: 1, shard: shard_001, leader: 0, ahead: -1}, {node: 2, shard: shard_001, leader: 0, ahead: -1}]
      epoch: 2
  - {call: put, args: {urn: "${urn.shard_001.a}", data: {n: 2}}, value: {$$type: object}}
  - {until: {wire: {topology_fetches: 2}}, within_ms: 8000}
  - {repeat: 5, call: put, args: {urn: "${urn.shard_001.a}", data: {n: 3}}, value: {$$type: object}}
  wire: {nodes: [2, 2, 2, 2, 2, 2, 2]}

- name: a-later-term-is-believed-under-the-same-epoch
  about: A topology with the same epoch and a higher leader term is adopted.
  client: {refresh_interval_ms: 100}
  steps:
  - server: {lead: {shard: shard_001, node: 0}}
  - {call: put, args: {urn: "${urn.shard_001.a}", data: {n: 1}}, value: {$$type: object}}
  - server: {lead: {shard: shard_001, node: 1}}
  - {until: {wire: {topology_fetches: {$$gte: 4}}}, within_ms: 15000}
  - {repeat: 3, call: put, args: {urn: "${urn.shard_001.a}", data: {n: 2}}, value: {$$type: object}}
  wire: {nodes: [0, 1, 1, 1]}

- name: a-hint-gives-way-to-a-later-term
  about: A leader learned from a response is kept until a topology reports a later term.
  client: {refresh_interval_ms: 100}
  steps:
  - server: {lead: {shard: shard_001, node: 0}}
  - {call: put, args: {urn: "${urn.shard_001.a}", data: {n: 1}}, value: {$$type: object}}
  - server: {lead: {shard: shard_001, node: 1}}
  - {call: put, args: {urn: "${urn.shard_001.a}", data: {n: 2}}, value: {$$type: object}}
  - server: {lead: {shard: shard_001, node: 2}}
  - {until: {call: exists, args: {urn: "${urn.shard_001.a}", consistency: strong}, value: true, wire: {last: {node: 2}}}, within_ms: 8000}
  - {repeat: 3, call: put, args: {urn: "${urn.shard_001.a}", data: {n: 3}}, value: {$$type: object}}
  wire: {last: {node: 2}}

- name: a-node-that-knows-no-leader-clears-it
  about: Without a known leader, writes go to the shard's voters and never to learners.
  server: {nodes: 4, replicas: {shard_001: {voters: [0, 1], learners: [3]}}}
  steps:
  - server:
      claim: [{node: 0, shard: shard_001, leader: null}, {node: 1, shard: shard_001, leader: null}, {node: 2, shard: shard_001, leader: null}, {node: 3, shard: shard_001, leader: null}]
      fault: [{match: {operation: putEntity, node: 2}, times: always, do: {answer: {code: internal}}}, {match: {operation: putEntity, node: 3}, times: always, do: {answer: {code: internal}}}]
  - {repeat: 5, call: put, args: {urn: "${urn.shard_001.a}", data: {n: 1}}, value: {$$type: object}}
  wire: {count: 5}

- name: a-leader-that-moves-between-calls-costs-a-hop-and-no-failure
  about: During repeated leader changes, every write succeeds on its first attempt and is applied once.
  client: {retry: {retries_max: 0}, max_retries: 0}
  steps:
  - server: {lead: {shard: shard_001, node: 0}}
  - {repeat: 3, call: put, args: {urn: "${urn.shard_001.a}", data: {n: 1}}, value: {$$type: object}}
  - server: {lead: {shard: shard_001, node: 1}}
  - {repeat: 3, call: put, args: {urn: "${urn.shard_001.a}", data: {n: 1}}, value: {$$type: object}}
  - server: {lead: {shard: shard_001, node: 2}}
  - {repeat: 3, call: put, args: {urn: "${urn.shard_001.a}", data: {n: 1}}, value: {$$type: object}}
  - server: {lead: {shard: shard_001, node: 0}}
  - {repeat: 3, call: put, args: {urn: "${urn.shard_001.a}", data: {n: 1}}, value: {$$type: object}}
  wire:
    count: {putEntity: 12}
    committed: {"${urn.shard_001.a}": 12}

- name: the-owner-of-a-421-is-asked-from-then-on
  about: After a 421, the owner responds as leader and receives the next request directly.
  server:
    faults:
    - {match: {operation: putEntity, node: 0}, times: always, do: {wrong_shard: {epoch: 1, owner: 2}}}
    - {match: {operation: getTopology}, skip: 1, times: always, do: {answer: {code: not_ready, problem: {retryable: true}}}}
  steps:
  - server: {lead: {shard: shard_001, node: 0}}
  - {call: get, args: {urn: "${urn.shard_001.a}"}, value: {n: 1}}
  - server: {lead: {shard: shard_001, node: 2}}
  - {repeat: 3, call: put, args: {urn: "${urn.shard_001.a}", data: {}}, value: {$$type: object}}
  wire: {nodes: [0, 0, 2, 2, 2]}

- name: a-leader-elsewhere-that-is-down-is-passed-over
  about: A former leader that the topology lists as down and without a replica is not preferred to the voters.
  server:
    replicas: {shard_001: {voters: [0, 1]}}
    labels: {2: {health: down}}
    faults:
    - {match: {operation: putEntity, node: 0}, do: {answer: {code: precondition_failed, headers: {Themis-Node: node-2, Themis-Role: leader}, problem: {version: 1000}}}}
    - {match: {operation: getTopology}, skip: 1, times: always, do: {answer: {code: not_ready, problem: {retryable: true}}}}
  steps:
  - server: {lead: {shard: shard_001, node: 0}}
  - {call: put, args: {urn: "${urn.shard_001.a}", data: {}, if_match: 5}, error: {type: PreconditionFailed, version: 1000}}
  - {repeat: 3, call: put, args: {urn: "${urn.shard_001.a}", data: {}}, value: {$$type: object}}
  wire: {nodes: {$$all: [{$$len: 4}, {$$not: {$$contains: 2}}]}}

- name: a-stalled-leader-leads-to-a-refresh
  about: A call for a node that has served nothing for 0.75 s triggers a refresh, without a timeout or a hint.
  server:
    faults: [{match: {operation: getEntity, node: 0}, times: always, do: {delay_ms: 800, answer: {code: internal}}}]
  steps:
  - server: {lead: {shard: shard_001, node: 0}}
  - {call: get, args: {urn: "${urn.shard_001.a}"}, error: {status: 500}}
  - server: {lead: {shard: shard_001, node: 2}}
  - {until: {call: get, args: {urn: "${urn.shard_001.a}"}, value: {n: 1}, wire: {last: {node: 2}}}, within_ms: 8000}
