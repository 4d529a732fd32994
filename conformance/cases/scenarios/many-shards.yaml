suite: many-shards
about: Session tokens and feed positions of more shards than fit into a header or a URL.
defaults:
  requires: {features: [many_shards]}
cases:
- name: the-floor-goes-with-every-replica-read
  about: The greatest epoch goes with it, for nodes that ignore floors, and does not replace the real one.
  server:
    faults:
    - do: {answer: {code: entity_not_found, headers: {Themis-Session: "_epoch:3,_epoch:9007199254740991,_floor:70,shard_001:80,shard_002:90"}}}
  steps:
  - &read {call: get, args: {urn: "${urn.shard_001.a}", consistency: eventual}, value: null}
  - *read
  - wire: {last: {headers: {themis-session: "_epoch:3,_epoch:9007199254740991,_floor:70,shard_001:80"}}}
  - {call: merge_session, args: {token: "_epoch:4,_floor:60"}, value: null}
  - {call: get, args: {urn: "${urn.shard_003.a}", consistency: eventual}, value: null}
  wire: {last: {headers: {themis-session: "_epoch:4,_epoch:9007199254740991,_floor:70"}}}

- name: a-long-token-is-exported-folded
  about: It has the 64 newest shards, and the greatest version of the others as its floor. The client itself keeps them all.
  steps:
  - {call: merge_session, args: {token: "_epoch:3,shard_001:5"}, value: null}
  - {repeat: 120, call: merge_session, args: {token: "a_shard_with_a_name_as_long_as_a_name_may_be_or_nearly_so_${i}:1000000000${i}"}, value: null}
  - {call: session_token, value: {token: {$$regex: "^_epoch:3,_epoch:9007199254740991,_floor:100000000055(,a_shard\\w+:\\d+){64}$"}}}
  - *read
  wire: {last: {query: {consistency: eventual}, headers: {themis-session: "_epoch:3,shard_001:5"}}}
