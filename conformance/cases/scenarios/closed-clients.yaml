suite: closed-clients
about: A closed client rejects every call.
defaults:
  server: {nodes: 1, shards: 2, entities: [{urn: "${urn.a}", doc: {n: 1}, version: 1000}]}
  client: {retry: {retries_max: 3, backoff_base_ms: 1, backoff_max_ms: 5}}
cases:
- name: a-closed-client-says-so
  about: Every operation of a closed client fails with ClientClosed and sends nothing.
  each:
  - {id: get, with: {op: get, args: {urn: "${urn.a}"}}}
  - {id: put, with: {op: put, args: {urn: "${urn.a}", data: {}}}}
  - {id: exists, with: {op: exists, args: {urn: "${urn.a}"}}}
  - {id: batch-get, with: {op: batch_get, args: {urns: ["${urn.a}"]}}}
  - {id: batch-put, with: {op: batch_put, args: {items: [["${urn.a}", {}]]}}}
  - {id: list-namespaces, with: {op: list_namespaces, args: {}}}
  - {id: health, with: {op: health, args: {}}}
  - {id: topology, with: {op: topology, args: {}}}
  clients: {c: {}}
  steps:
  - {call: version, client: c, args: {}, value: {$$type: object}}
  - {close_client: c}
  - {call: "${with.op}", client: c, args: "${with.args}", error: {kind: closed, type: ClientClosed}}
  wire: {count: {getVersion: 1}}

- name: a-client-can-be-closed-unused
  about: An unused client can be closed, and sends nothing afterwards.
  clients: {c: {}}
  steps:
  - {close_client: c}
  - {call: get, client: c, args: {urn: "${urn.a}"}, error: {kind: closed}}
  wire: {count: 0, topology_fetches: 0}

- name: a-client-can-be-closed-twice
  about: Closing twice is not an error.
  clients: {c: {}}
  steps:
  - {call: get, client: c, args: {urn: "${urn.a}"}, value: {n: 1}}
  - {close_client: c}
  - {close_client: c}
  - {call: get, client: c, args: {urn: "${urn.a}"}, error: {kind: closed}}
  wire: {count: 1}

- name: an-iterator-of-a-closed-client-says-so
  about: An iterator of a closed client fails when it needs another page.
  server: {entities: [{urn: "${urn.a}", doc: {}, version: 1000}, {urn: "${urn.b}", doc: {}, version: 1001}, {urn: "${urn.c}", doc: {}, version: 1002}, {urn: "${urn.d}", doc: {}, version: 1003}]}
  clients: {c: {}}
  steps:
  - {iterate: it, client: c, args: {collection: things, page_size: 1}}
  - {next: it, value: {item: {$$type: object}}}
  - {close_client: c}
  - {drain: it, error: {kind: closed, type: ClientClosed}}
  wire: {count: {listEntities: {$$lte: 2}}}

- name: closing-one-client-leaves-another-alone
  about: Clients share nothing.
  clients: {a: {}, b: {}}
  steps:
  - {call: get, client: a, args: {urn: "${urn.a}"}, value: {n: 1}}
  - {call: get, client: b, args: {urn: "${urn.a}"}, value: {n: 1}}
  - {close_client: a}
  - {call: get, client: b, args: {urn: "${urn.a}"}, value: {n: 1}}
  - {call: get, client: a, args: {urn: "${urn.a}"}, error: {kind: closed}}
  wire: {count: {getEntity: 3}}

- name: a-closed-client-refreshes-no-topology
  about: The background refresh ends with its client.
  clients: {c: {refresh_interval_ms: 100}}
  steps:
  - {call: get, client: c, args: {urn: "${urn.a}"}, value: {n: 1}}
  - {close_client: c}
  - {call: get, client: c, args: {urn: "${urn.a}"}, error: {kind: closed}}
  - {create_client: other, options: {endpoints: ["${node.0}"]}}
  - {server: {fault: {match: {operation: getVersion}, times: 1, do: {delay_ms: 1500}}}}
  - {call: version, client: other, args: {}, value: {$$type: object}}
  wire: {topology_fetches: {$$lte: 3}}
