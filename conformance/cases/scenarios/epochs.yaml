suite: epochs
about: >-
  The topology is loaded once, refreshed on a newer epoch and never downgraded, and failing to load it does not fail
  calls.
defaults:
  server: {nodes: 3, shards: 4, epoch: 3}
  client: {retry: {retries_max: 3, backoff_base_ms: 1, backoff_max_ms: 5}}
cases:
- name: the-topology-is-loaded-once-for-many-calls
  about: Sequential calls share one topology.
  steps:
  - {repeat: 20, call: get, args: {model: document, collection: things, uuid: "${uuid.k${i}}"}, value: null}
  wire: {count: {getEntity: 20}, topology_fetches: 1}

- name: many-first-calls-load-one-topology
  about: Fifty calls that start concurrently on a new client wait for one load of the topology.
  server: {nodes: 1}  # in a cluster, a call rightly refreshes it if an earlier one has waited 0.75 s
  steps:
  - {repeat: 50, parallel: true, call: get, args: {model: document, collection: things, uuid: "${uuid.k${i}}"}, value: null}
  wire: {count: {getEntity: 50}, topology_fetches: 1}

- name: a-newer-epoch-in-an-answer-refreshes-once
  about: Any number of responses with a newer epoch trigger one background refresh.
  steps:
  - {call: get, args: {urn: "${urn.a}"}, value: null}
  - server: {epoch: 4}
  - {repeat: 20, call: get, args: {urn: "${urn.a}"}, value: null}
  - {until: {wire: {topology_fetches: 2}}, within_ms: 8000}
  - {repeat: 20, call: get, args: {urn: "${urn.a}"}, value: null}
  wire: {count: {getEntity: 41}, topology_fetches: 2}

- name: the-refreshed-topology-is-used
  about: After the refresh, requests go to the new leader.
  steps:
  - server: {lead: {shard: shard_001, node: 0}}
  - {call: get, args: {urn: "${urn.shard_001.a}"}, value: null}
  - server: {lead: {shard: shard_001, node: 2}}
  - server: {epoch: 9}
  - {call: get, args: {urn: "${urn.shard_001.a}"}, value: null}
  - {wire: {nodes: [0, 0]}}
  - {until: {call: exists, args: {urn: "${urn.shard_001.a}"}, value: false, wire: {last: {node: 2}}}, within_ms: 8000}
  - {repeat: 3, call: get, args: {urn: "${urn.shard_001.a}"}, value: null}
  wire: {last: {node: 2}, topology_fetches: 2}

- name: an-epoch-that-is-not-newer-changes-nothing
  about: Responses with the same or an older epoch trigger no refresh.
  each:
  - {id: older, with: {epoch: 2}}
  - {id: same, with: {epoch: 3}}
  - {id: zero, with: {epoch: 0}}
  steps:
  - {call: get, args: {urn: "${urn.a}"}, value: null}
  - server: {answer_epoch: "${with.epoch}"}
  - {repeat: 30, call: get, args: {urn: "${urn.a}"}, value: null}
  wire: {count: {getEntity: 31}, topology_fetches: 1}

- name: an-older-topology-is-not-taken
  about: A topology of an older epoch, from a node that has been away, does not replace the newer one.
  steps:
  - server: {lead: {shard: shard_001, node: 0}}
  - {call: get, args: {urn: "${urn.shard_001.a}"}, value: null}
  - server: {lead: {shard: shard_001, node: 2}}
  - server: {epoch: 2}
  - {call: topology, args: {}, value: {$$subset: {epoch: 2}}}
  - {repeat: 3, call: get, args: {urn: "${urn.shard_001.a}"}, value: null}
  wire: {nodes: [0, 0, 0, 0]}

- name: a-storm-of-newer-epochs-is-a-breeze-of-refreshes
  about: Fifty calls that learn of a newer epoch at once cause one refresh, not fifty.
  steps:
  - {call: get, args: {urn: "${urn.a}"}, value: null}
  - server: {epoch: 12}
  - {repeat: 50, parallel: true, call: get, args: {model: document, collection: things, uuid: "${uuid.k${i}}"}, value: null}
  - {until: {wire: {topology_fetches: {$$gte: 2}}}, within_ms: 8000}
  - {repeat: 10, parallel: true, call: get, args: {urn: "${urn.a}"}, value: null}
  wire: {count: {getEntity: 61}, topology_fetches: {$$lte: 3}}

- name: an-epoch-nobody-can-show-is-not-asked-for-in-a-loop
  about: If no node has the topology for a reported epoch yet, each node is queried at most once, not on every call.
  steps:
  - {call: get, args: {urn: "${urn.a}"}, value: null}
  - server: {answer_epoch: 99}
  - {repeat: 60, call: get, args: {urn: "${urn.a}"}, value: null}
  - {until: {wire: {topology_fetches: {$$gte: 2}}}, within_ms: 8000}
  - {repeat: 20, call: get, args: {urn: "${urn.a}"}, value: null}
  wire: {count: {getEntity: 81}, topology_fetches: {$$lte: 7}}

- name: an-epoch-that-is-no-number-is-ignored
  about: An invalid epoch header neither fails the call nor triggers a refresh.
  each:
  - {id: word, with: {epoch: abc}}
  - {id: negative, with: {epoch: "-5"}}
  - {id: float, with: {epoch: "1e9"}}
  - {id: other-digits, with: {epoch: "0x63"}}
  - {id: list, with: {epoch: "9, 10"}}
  server:
    faults:
    - match: {operation: getEntity}
      skip: 1
      times: always
      do: {answer: {status: 200, json: {n: 1}, headers: {ETag: '"1000"', Themis-Topology-Epoch: "${with.epoch}"}}}
  steps:
  - {call: get, args: {urn: "${urn.a}"}, value: null}
  - {repeat: 20, call: get, args: {urn: "${urn.a}"}, value: {n: 1}}
  wire: {count: {getEntity: 21}, topology_fetches: 1}

- name: a-topology-that-cannot-be-had-does-not-stop-calls
  about: Without a topology, calls use the configured endpoints and do not request it every time.
  each:
  - {id: refused, with: {fault: {answer: {status: 503, code: not_ready, problem: {retryable: true}}}}}
  - {id: internal, with: {fault: {answer: {status: 500, code: internal, problem: {retryable: false}}}}}
  - {id: not-found, with: {fault: {answer: {status: 404, code: route_not_found, problem: {retryable: false}}}}}
  - {id: closed, with: {fault: {close: before}}}
  - {id: garbage, with: {fault: {garbage: true}}}
  server:
    entities: [{urn: "${urn.a}", doc: {n: 1}, version: 1000}]
    faults:
    - {match: {operation: getTopology}, times: always, do: "${with.fault}"}
  steps:
  - {repeat: 20, call: get, args: {urn: "${urn.a}"}, value: {n: 1}}
  wire: {count: {getEntity: 20}, topology_fetches: {$$gte: 1, $$lte: 18}}

- name: a-topology-that-makes-no-sense-does-not-stop-calls
  about: An invalid topology is treated like no response.
  each:
  - {id: no-json, with: {answer: {status: 200, text: "<html></html>", headers: {Content-Type: text/html}}}}
  - {id: empty, with: {answer: {status: 200, text: ""}}}
  - {id: list, with: {answer: {status: 200, json: []}}}
  - {id: empty-object, with: {answer: {status: 200, json: {}}}}
  - {id: text-for-epoch, with: {answer: {status: 200, json: {epoch: "3", nodes: [], shards: [], tokens: []}}}}
  - {id: stranger-in-tokens, with: {answer: {status: 200, json: {epoch: 3, nodes: [{node_id: n, endpoint: "${node.0}", datacenter: d, rack: r, state: up, version: "0"}], shards: [], tokens: [["8000000000000000", shard_009]]}}}}
  - {id: endpoint-that-is-none, with: {answer: {status: 200, json: {epoch: 3, nodes: [{node_id: n, endpoint: nowhere, datacenter: d, rack: r, state: up, version: "0"}], shards: [{shard_id: shard_001, leader: n, replicas: [{node_id: n, role: voter}]}], tokens: [["8000000000000000", shard_001]]}}}}
  - {id: token-that-is-none, with: {answer: {status: 200, json: {epoch: 3, nodes: [{node_id: n, endpoint: "${node.0}", datacenter: d, rack: r, state: up, version: "0"}], shards: [{shard_id: shard_001, leader: n, replicas: [{node_id: n, role: voter}]}], tokens: [["xyz", shard_001]]}}}}
  server:
    entities: [{urn: "${urn.a}", doc: {n: 1}, version: 1000}]
    faults:
    - {match: {operation: getTopology}, times: always, do: {answer: "${with.answer}"}}
  steps:
  - {repeat: 5, call: get, args: {urn: "${urn.a}"}, value: {n: 1}}
  wire: {count: {getEntity: 5}}

- name: one-good-topology-is-enough
  about: When one node's topology fails, another node is asked, and routing works.
  each:
  - {id: refused, with: {fault: {answer: {status: 503, code: not_ready, problem: {retryable: true}}}}}
  - {id: malformed, with: {fault: {answer: {status: 200, json: {epoch: true}}}}}
  - {id: garbage, with: {fault: {garbage: true}}}
  server:
    faults:
    - {match: {operation: getTopology, node: 0}, times: always, do: "${with.fault}"}
    - {match: {operation: getTopology, node: 1}, times: always, do: "${with.fault}"}
  steps:
  - server: {lead: {shard: shard_001, node: 2}}
  - {repeat: 8, call: get, args: {urn: "${urn.shard_001.a}"}, value: null}
  wire: {nodes: [2, 2, 2, 2, 2, 2, 2, 2], topology_fetches: {$$lte: 3}}

- name: a-refresh-that-fails-leaves-the-old-topology
  about: If a refresh fails, calls use the cached topology.
  server:
    faults:
    - {match: {operation: getTopology}, skip: 1, times: always, do: {answer: {status: 503, code: not_ready, problem: {retryable: true}}}}
  steps:
  - server: {lead: {shard: shard_001, node: 2}}
  - {call: get, args: {urn: "${urn.shard_001.a}"}, value: null}
  - server: {answer_epoch: 7}
  - {call: get, args: {urn: "${urn.shard_001.a}"}, value: null}
  - {until: {wire: {topology_fetches: {$$gte: 2}}}, within_ms: 8000}
  - {repeat: 5, call: get, args: {urn: "${urn.shard_001.a}"}, value: null}
  wire: {nodes: [2, 2, 2, 2, 2, 2, 2]}

- name: a-node-that-lags-does-not-end-a-refresh
  about: A refresh tries other nodes until one has the reported epoch.
  each:
  - {id: unchanged, with: {fault: {answer: {status: 304}}}}
  - {id: refused, with: {fault: {answer: {status: 503, code: not_ready, problem: {retryable: true}}}}}
  - {id: garbage, with: {fault: {garbage: true}}}
  server: {nodes: 6}
  steps:
  - server: {lead: {shard: shard_001, node: 5}}
  - {call: get, args: {urn: "${urn.shard_001.a}"}, value: null}
  - server:
      fault:
      - {match: {operation: getTopology, node: 0}, times: always, do: "${with.fault}"}
      - {match: {operation: getTopology, node: 1}, times: always, do: "${with.fault}"}
      - {match: {operation: getTopology, node: 2}, times: always, do: "${with.fault}"}
      - {match: {operation: getTopology, node: 3}, times: always, do: "${with.fault}"}
      lead: {shard: shard_001, node: 4}
      epoch: 8
  - {call: get, args: {urn: "${urn.shard_001.a}"}, value: null}
  - {until: {call: exists, args: {urn: "${urn.shard_001.a}"}, value: false, wire: {last: {node: 4}}}, within_ms: 8000}
  wire: {topology_fetches: {$$lte: 7}}

- name: nodes-found-through-the-topology-refresh-it
  about: If the configured endpoints are gone, the topology is refreshed from the nodes that it lists.
  client: {endpoints: ["${node.0}"]}
  steps:
  - server: {lead: {shard: shard_001, node: 1}}
  - {call: get, args: {urn: "${urn.shard_001.a}"}, value: null}
  - server: {stop: 0, lead: {shard: shard_001, node: 2}, epoch: 9}
  - {call: get, args: {urn: "${urn.shard_001.a}"}, value: null}
  - {wire: {nodes: [1, 1]}}
  - {until: {call: exists, args: {urn: "${urn.shard_001.a}"}, value: false, wire: {last: {node: 2}}}, within_ms: 8000}

- name: the-topology-is-refreshed-by-time
  about: The topology is refreshed after the refresh interval, even without an epoch change.
  client: {refresh_interval_ms: 300}
  steps:
  - {call: get, args: {urn: "${urn.a}"}, value: null}
  - {until: {wire: {topology_fetches: {$$gte: 3}}}, within_ms: 15000}
