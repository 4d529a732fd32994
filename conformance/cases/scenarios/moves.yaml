suite: moves
about: Shards are added and ranges move; the token table is fetched again when it has changed, and only then.
defaults:
  server: {nodes: 3, shards: 4, epoch: 3}
  client: {retry: {retries_max: 3, backoff_base_ms: 1, backoff_max_ms: 5}}
cases:
- name: a-moved-key-goes-to-its-new-shard
  about: After a move to a new shard, requests follow the new table, in whichever form each table came.
  each:
  - {id: packed, with: {before: true, after: true}}
  - {id: plain, with: {before: false, after: false}}
  - {id: plain-then-packed, with: {before: false, after: true}}
  - {id: packed-then-plain, with: {before: true, after: false}}
  steps:
  - server: {packing: "${with.before}"}
  - {call: get, args: {urn: "${urn.shard_001.a}"}, value: null}
  - {wire: {nodes: [0]}}
  - server: {packing: "${with.after}"}
  - server: {add_shard: {shard: shard_100, node: 2}}
  - server: {move: {from: shard_001, to: shard_100}}
  - server: {epoch: 5}
  - {call: get, args: {urn: "${urn.shard_002.a}"}, value: null}
  - {until: {call: exists, args: {urn: "${urn.shard_001.a}"}, value: false, wire: {last: {node: 2}}}, within_ms: 8000}
  - {call: get, args: {urn: "${urn.shard_002.a}"}, value: null}
  wire: {last: {node: 1}, topology_fetches: 2}

- name: shards-without-tokens-are-no-trouble
  about: A topology with a new shard and an emptied one is used for routing.
  steps:
  - server: {add_shard: {shard: shard_005, node: 0}}
  - server: {move: {from: shard_001, to: shard_003}}
  - {repeat: 5, call: get, args: {urn: "${urn.shard_001.a}"}, value: null}
  - {call: get, args: {urn: "${urn.shard_002.a}"}, value: null}
  wire: {nodes: [2, 2, 2, 2, 2, 1], topology_fetches: 1}

- name: an-unchanged-table-is-kept
  about: A refresh names the table that the SDK has, and the response without it is used with that table.
  requires: {features: [packing]}
  steps:
  - {call: get, args: {urn: "${urn.shard_001.a}"}, value: null}
  - server: {lead: {shard: shard_001, node: 2}}
  - server: {epoch: 4}
  - {call: get, args: {urn: "${urn.shard_002.a}"}, value: null}
  - {until: {call: exists, args: {urn: "${urn.shard_001.a}"}, value: false, wire: {last: {node: 2}}}, within_ms: 8000}
  - {call: topology, args: {}, value: {$$subset: {epoch: 4, token_table: {$$exists: false}}}}
  wire: {topology_fetches: 3, tables_held: 1}

- name: a-table-that-was-never-sent-is-not-assumed
  about: A response that omits a table which the SDK lacks is skipped, and another node is asked.
  requires: {features: [packing]}
  server:
    faults:
    - match: {operation: getTopology}
      skip: 1
      times: 1
      do:
        answer:
          status: 200
          json:
            epoch: 4
            nodes: []
            shards:
            - {shard_id: shard_001, leader: null, replicas: []}
            - {shard_id: shard_002, leader: null, replicas: []}
            - {shard_id: shard_003, leader: null, replicas: []}
            - {shard_id: shard_004, leader: null, replicas: []}
            tokens: []
            token_table: {id: 0123456789abcdef0123456789abcdef}
  steps:
  - {call: get, args: {urn: "${urn.shard_001.a}"}, value: null}
  - server: {move: {from: shard_001, to: shard_003}}
  - server: {epoch: 4}
  - {call: get, args: {urn: "${urn.shard_002.a}"}, value: null}
  - {until: {wire: {topology_fetches: 3}}, within_ms: 8000}
  - {until: {call: exists, args: {urn: "${urn.shard_001.a}"}, value: false, wire: {last: {node: 2}}}, within_ms: 8000}
  wire: {topology_fetches: 3}
