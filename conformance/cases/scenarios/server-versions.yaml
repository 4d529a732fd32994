suite: server-versions
about: An SDK refuses a cluster with a node that is too old for it.
defaults:
  server: {nodes: 2}
  requires: {features: [version_check]}
cases:
- name: an-old-node-fails-every-call
  about: The version comes with the topology, so the check needs no request. The client works again after the upgrade.
  server: {labels: {1: {version: 0.6.0}}}
  steps:
  - call: put
    args: {urn: "${urn.a}", data: {}}
    error: &refused
      kind: configuration
      type: Configuration
      message: {$$contains: "node node-1 runs ThemisDB 0.6.0, but this SDK needs 0.7 or later: upgrade the cluster, or use an SDK of its release"}
  - {call: get, args: {urn: "${urn.a}"}, error: *refused}
  - wire: {count: 0}
  - server: {label: {node: 1, version: 0.7.0}}
  - {until: {call: get, args: {urn: "${urn.a}"}, value: null}, within_ms: 8000}

- name: other-versions-pass
  about: Versions are compared as numbers, and one that does not parse is not refused.
  each:
  - {id: oldest, with: {version: 0.7.0}}
  - {id: two-digits, with: {version: 0.10.0}}
  - {id: next-major, with: {version: 1.0.0rc1}}
  - {id: no-number, with: {version: unknown}}
  server: {labels: {1: {version: "${with.version}"}}}
  steps:
  - {call: get, args: {urn: "${urn.a}"}, value: null}
  wire: {count: 1, topology_fetches: 1}
