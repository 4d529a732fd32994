suite: cluster
about: Topology, version, health and metrics.
defaults: {client: {max_retries: 0}}
cases:
- name: the-topology
  about: Nodes, shards and the token table, under an epoch.
  operation: getTopology
  on: scripted
  call: {op: topology, args: {}}
  request: {method: GET, path: /topology}
  response:
    status: 200
    headers: {ETag: '"9-1"', Cache-Control: "private, no-cache"}
    json: &topology
      epoch: 9
      nodes: [{node_id: node-1, endpoint: "${node.0}", datacenter: dc1, rack: rack1, state: up, version: 0.9.0}]
      shards:
      - {shard_id: shard_001, leader: node-1, replicas: [{node_id: node-1, role: voter}]}
      - {shard_id: shard_002, leader: null, replicas: [{node_id: node-1, role: learner}]}
      tokens: [["00d1b1f9a3c2e507", shard_002], ["8e41c09b2f6d7a31", shard_001]]
  value: *topology

- name: a-topology-that-makes-no-sense-is-no-answer
  about: An invalid topology is rejected.
  operation: getTopology
  on: scripted
  each:
  - {id: no-json, with: {text: "<html>"}}
  - {id: without-tokens, with: {text: '{"epoch": 9, "nodes": [], "shards": []}'}}
  - {id: an-empty-table, with: {text: '{"epoch": 9, "nodes": [], "shards": [], "tokens": []}'}}
  - {id: a-token-in-capitals, with: {text: '{"epoch": 9, "nodes": [], "shards": [{"shard_id": "s", "leader": null, "replicas": []}], "tokens": [["00D1B1F9A3C2E507", "s"]]}'}}
  - {id: an-unknown-shard, with: {text: '{"epoch": 9, "nodes": [], "shards": [], "tokens": [["00d1b1f9a3c2e507", "s"]]}'}}
  call: {op: topology, args: {}}
  request: {method: GET, path: /topology}
  response: {status: 200, headers: {Content-Type: application/json}, text: "${with.text}"}
  error: {kind: transport, type: Transport, transport: protocol}

- name: a-server-tells-its-topology
  about: Every shard is listed, every token belongs to a shard, and tokens are sorted.
  operation: getTopology
  each:
  - {id: plain, with: {query: ""}}
  - {id: newer-than-none, with: {query: "?after_epoch=0"}}
  - {id: without-waiting, with: {query: "?wait_ms=0"}}
  request: {method: GET, path: "/topology${with.query}"}
  response:
    status: 200
    headers: {ETag: {$$regex: '^"[!#-~]{1,64}"$'}, Cache-Control: {$$exists: true}}
    json:
      epoch: {$$gte: 0}
      nodes: {$$all: {node_id: {$$type: text}, endpoint: {$$regex: "^https?://[^/]+$"}, datacenter: {$$type: text}, rack: {$$type: text}, state: {$$regex: "^(joining|up|leaving|down)$"}, version: {$$type: text}, health: {$$unset_or_matches: {$$regex: "^(healthy|degraded|down)$"}}, kind: {$$unset_or_matches: {$$regex: "^(data|read_replica)$"}}}}
      shards: {$$all: {shard_id: {$$type: text}, leader: {$$type: [text, "null"]}, leader_term: {$$unset_or_matches: {$$gte: 0}}, replicas: {$$all: {node_id: {$$type: text}, role: {$$regex: "^(voter|learner)$"}}}}}
      tokens: {$$type: list}
      cluster_id: {$$unset_or_matches: {$$regex: "^[0-9a-f]{1,64}$"}}

- name: a-server-packs-its-token-table
  about: On request, token_table replaces tokens, and no cache may keep the response.
  operation: getTopology
  request: {method: GET, path: /topology, headers: {Accept: "application/json; token-table=none"}}
  response:
    status: 200
    headers: {Cache-Control: {$$contains: no-store}}
    json: {$$subset: {tokens: [], token_table: {id: {$$regex: "^[0-9a-f]{32}$"}, packed: {$$type: text}}}}

- name: no-newer-topology
  about: A long poll returns 304 if no newer epoch arrives in time.
  operation: getTopology
  each:
  - {id: at-once, with: {query: "?after_epoch=9007199254740991"}}
  - {id: after-a-moment, with: {query: "?after_epoch=9007199254740991&wait_ms=20"}}
  request: {method: GET, path: "/topology${with.query}"}
  response: {status: 304, headers: {ETag: {$$exists: true}}}

- name: another-etag-is-answered
  about: If-None-Match takes an earlier ETag, which is opaque.
  operation: getTopology
  request: {method: GET, path: /topology, headers: {If-None-Match: '"0-unknown"'}}
  response: {status: 200, headers: {ETag: {$$exists: true}}, json: {$$subset: {epoch: {$$gte: 0}}}}

- name: a-topology-that-cannot-be-asked-for
  about: after_epoch must be a valid epoch, and the wait is limited to a minute.
  operation: getTopology
  each:
  - {id: a-negative-epoch, with: {query: "after_epoch=-1", parameter: after_epoch}}
  - {id: an-epoch-beyond-the-greatest, with: {query: "after_epoch=9007199254740992", parameter: after_epoch}}
  - {id: too-long-a-wait, with: {query: "wait_ms=60001", parameter: wait_ms}}
  - {id: a-fraction, with: {query: "wait_ms=1.5", parameter: wait_ms}}
  - {id: an-unknown-parameter, with: {query: "epoch=1", parameter: epoch}}
  request: {method: GET, path: "/topology?${with.query}"}
  response: {status: 400, problem: {code: invalid_parameter, status: 400, parameter: "${with.parameter}"}}

- name: the-version
  about: The response has the server version, API version and features, and may have more members.
  operation: getVersion
  each:
  - {id: as-it-is, with: {features: {$$contains: entity, example: [entity, batch]}, told: [entity, batch]}}
  - {id: with-a-feature-of-tomorrow, with: {features: {$$type: list, example: [telepathy]}, told: [telepathy]}}
  call: {op: version, args: {}}
  request: {method: GET, path: /version}
  response: {status: 200, json: {server: {$$type: text, example: 0.9.1}, api: {$$regex: "^[0-9]+\\.[0-9]+$", example: "1.0"}, features: "${with.features}"}}
  value: {server: 0.9.1, api: "1.0", features: "${with.told}"}

- name: members-of-tomorrow-are-no-error
  about: An SDK ignores unknown members.
  operation: getVersion
  on: scripted
  call: {op: version, args: {}}
  request: {method: GET, path: /version}
  response: {status: 200, json: {server: 0.9.1, api: "1.7", features: [], build: {date: 2027, host: x}}}
  value: {$$subset: {server: 0.9.1, api: "1.7", features: []}}

- name: what-is-no-version-is-no-answer
  about: A 200 with a malformed body is an error.
  operation: getVersion
  on: scripted
  each:
  - {id: html, with: {text: "<html>"}}
  - {id: without-members, with: {text: "{}"}}
  - {id: of-another-type, with: {text: '{"server": 1, "api": 2, "features": 3}'}}
  call: {op: version, args: {}}
  request: {method: GET, path: /version}
  response: {status: 200, headers: {Content-Type: application/json}, text: "${with.text}"}
  error: {kind: transport, type: Transport, transport: protocol, attempts: 1}

- name: a-node-that-is-ready
  about: Live and ready, without a reason.
  operation: getReady
  on: scripted
  call: {op: health, args: {}}
  request: {method: GET, path: /health/ready}
  response: {status: 200, json: {status: ok}}
  value: {endpoint: "${node.0}", live: true, ready: true, reason: {$$unset_or_matches: ""}}

- name: the-node-that-is-named-is-asked
  about: health takes an endpoint.
  operation: getReady
  on: scripted
  call: {op: health, args: {endpoint: "${node.0}"}}
  request: {method: GET, path: /health/ready}
  response: {status: 200, json: {status: ok}}
  value: {endpoint: "${node.0}", live: true, ready: true, reason: {$$unset_or_matches: ""}}

- name: a-node-that-is-not-ready
  about: Not being ready is a result, not an error. The reason is the code, or else the status.
  operation: getReady
  on: scripted
  each:
  - {id: not-ready, with: {code: not_ready}}
  - {id: shutting-down, with: {code: shutting_down}}
  call: {op: health, args: {}}
  request: {method: GET, path: /health/ready}
  response: {status: 503, problem: {code: "${with.code}", retryable: true}}
  value: {endpoint: "${node.0}", live: true, ready: false, reason: "${with.code}"}

- name: a-proxy-that-says-503
  about: Without a code, the reason names the status.
  operation: getReady
  on: scripted
  call: {op: health, args: {}}
  request: {method: GET, path: /health/ready}
  response: {status: 503, text: Service Unavailable}
  value: {endpoint: "${node.0}", live: true, ready: false, reason: {$$contains: "503"}}

- name: another-error-of-health-is-an-error
  about: Only 503 says that a node is not ready.
  operation: getReady
  on: scripted
  each:
  - {id: internal, with: {code: internal, status: 500, type: Server, retryable: false}}
  - {id: too-many-connections, with: {code: too_many_connections, status: 429, type: TooManyRequests, retryable: true}}
  - {id: bad-request, with: {code: bad_request, status: 400, type: BadRequest, retryable: false}}
  - {id: invalid-parameter, with: {code: invalid_parameter, status: 400, type: BadRequest, retryable: false}}
  - {id: invalid-header, with: {code: invalid_header, status: 400, type: BadRequest, retryable: false}}
  - {id: method-not-allowed, with: {code: method_not_allowed, status: 405, type: BadRequest, retryable: false}}
  - {id: request-timeout, with: {code: request_timeout, status: 408, type: BadRequest, retryable: true}}
  - {id: uri-too-long, with: {code: uri_too_long, status: 414, type: BadRequest, retryable: false}}
  - {id: headers-too-large, with: {code: headers_too_large, status: 431, type: BadRequest, retryable: false}}
  call: {op: health, args: {}}
  request: {method: GET, path: /health/ready}
  response: {status: "${with.status}", problem: {code: "${with.code}", retryable: "${with.retryable}"}}
  error: {kind: api, type: "${with.type}", code: "${with.code}", status: "${with.status}", attempts: 1}

- name: an-endpoint-that-is-none
  about: An invalid endpoint is rejected without a request.
  operation: getReady
  on: scripted
  each:
  - {id: no-scheme, with: {endpoint: "127.0.0.1:8080"}}
  - {id: another-scheme, with: {endpoint: "ftp://127.0.0.1:8080"}}
  - {id: nothing, with: {endpoint: ""}}
  call: {op: health, args: {endpoint: "${with.endpoint}"}}
  error: {kind: configuration, type: Configuration}

- name: a-process-that-lives
  about: A node is live while its event loop runs.
  operation: getLive
  request: {method: GET, path: /health/live}
  response: {status: 200, json: {status: ok, cluster_id: {$$unset_or_matches: {$$regex: "^[0-9a-f]{1,64}$"}}}}

- name: a-server-that-is-ready
  about: A node is ready when it accepts requests.
  operation: getReady
  request: {method: GET, path: /health/ready}
  response: {status: 200, json: {$$subset: {status: ok}}}

- name: the-metrics
  about: The Prometheus text format is returned verbatim.
  operation: getMetrics
  on: scripted
  call: {op: metrics, args: {}}
  request: {method: GET, path: /metrics}
  response: {status: 200, headers: {Content-Type: "text/plain; version=0.0.4; charset=utf-8"}, text: "# HELP themis_x ä\n# TYPE themis_x counter\nthemis_x{operation=\"getEntity\"} 1027\n"}
  value: {text: "# HELP themis_x ä\n# TYPE themis_x counter\nthemis_x{operation=\"getEntity\"} 1027\n"}

- name: a-server-tells-its-metrics
  about: Metric names begin with themis_, regardless of the Accept header.
  operation: getMetrics
  each:
  - {id: plain, with: {accept: "*/*"}}
  - {id: text, with: {accept: text/plain}}
  - {id: open-metrics, with: {accept: "application/openmetrics-text; version=1.0.0,text/plain;q=0.5"}}
  request: {method: GET, path: /metrics, headers: {Accept: "${with.accept}"}}
  response: {status: 200, headers: {Content-Type: {$$regex: "^text/plain"}}, text: {$$regex: "(?m)^# TYPE themis_[a-z0-9_]+ (counter|gauge|histogram|summary)$"}}

- name: the-description-of-the-api
  about: The document that the server was generated from.
  operation: getOpenapi
  request: {method: GET, path: /openapi.json}
  response: {status: 200, headers: {Content-Type: {$$regex: "^application/json"}}, json: {$$subset: {openapi: {$$regex: "^3\\.1\\."}, paths: {$$subset: {"/entity/{urn}": {$$type: object}}}}}}

- name: the-shards-as-an-operator-sees-them
  about: Primary, replicas, health, ranges and counts.
  operation: adminTopology
  on: scripted
  call: {op: admin_topology, args: {}}
  request: {method: GET, path: /api/admin/topology}
  response:
    status: 200
    json: &admin
      epoch: 9
      shards:
      - {shard_id: shard_001, primary_endpoint: "http://127.0.0.1:8080", replicas: ["http://127.0.0.1:8080"], health: healthy, datacenter: dc1, token_ranges: [{start: "00d1b1f9a3c2e508", end: 8e41c09b2f6d7a31}], key_count: 45721}
      - {shard_id: shard_002, primary_endpoint: null, replicas: [], health: down, datacenter: dc1, token_ranges: [], key_count: 0}
  value: *admin

- name: a-server-tells-its-shards
  about: Health is one of three words; the ranges are hex digits.
  operation: adminTopology
  request: {method: GET, path: /api/admin/topology}
  response:
    status: 200
    json:
      epoch: {$$gte: 0}
      shards: {$$all: {shard_id: {$$type: text}, primary_endpoint: {$$type: [text, "null"]}, replicas: {$$all: {$$type: text}}, health: {$$regex: "^(healthy|degraded|down)$"}, datacenter: {$$type: text}, token_ranges: {$$all: {start: {$$regex: "^[0-9a-f]{16}$"}, end: {$$regex: "^[0-9a-f]{16}$"}}}, key_count: {$$gte: 0}}}

- name: the-figures-of-a-node
  about: The response has series and totals, with arbitrary metric names.
  operation: adminMetrics
  on: scripted
  call: {op: admin_metrics, args: {}}
  request: {method: GET, path: /api/admin/metrics}
  response:
    status: 200
    json: &figures
      timestamp_ms: 1795421730125
      interval_ms: 5000
      query_latency_p95: [{timestamp: 1795421725000, value: 0.8}]
      throughput: [{timestamp: 1795421725000, value: 5120.4}]
      operations: [{operation: getEntity, requests: 25601, errors: 3, p50_ms: 0.2, p95_ms: 0.8, p99_ms: 1.7}]
      storage: {block_cache_bytes: 12582912, a_figure_of_tomorrow: 1}
      raft: {groups: 9}
      process: {}
  value: *figures

- name: a-server-tells-its-figures
  about: The response has every member in the specification.
  operation: adminMetrics
  request: {method: GET, path: /api/admin/metrics}
  response:
    status: 200
    json:
      node_id: {$$unset_or_matches: {$$type: text}}
      timestamp_ms: {$$gt: 1704067200000}
      interval_ms: {$$gt: 0}
      query_latency_p95: {$$all: {timestamp: {$$type: int}, value: {$$type: number}}}
      throughput: {$$all: {timestamp: {$$type: int}, value: {$$type: number}}}
      operations: {$$all: {operation: {$$type: text}, requests: {$$gte: 0}, errors: {$$gte: 0}, p50_ms: {$$gte: 0}, p95_ms: {$$gte: 0}, p99_ms: {$$gte: 0}}}
      storage: {$$type: object}
      raft: {$$type: object}
      process: {$$type: object}

- name: operations-without-parameters-take-none
  about: An unknown parameter is an error.
  operation: getVersion
  each:
  - {id: version, with: {path: "/version?x=1"}}
  - {id: live, with: {path: "/health/live?x=1"}}
  - {id: ready, with: {path: "/health/ready?x=1"}}
  - {id: metrics, with: {path: "/metrics?x=1"}}
  - {id: openapi, with: {path: "/openapi.json?x=1"}}
  - {id: admin-topology, with: {path: "/api/admin/topology?x=1"}}
  - {id: admin-metrics, with: {path: "/api/admin/metrics?x=1"}}
  request: {method: GET, path: "${with.path}"}
  response: {status: 400, problem: {code: invalid_parameter, status: 400, parameter: x}}
