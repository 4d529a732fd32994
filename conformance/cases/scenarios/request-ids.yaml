suite: request-ids
about: One request id identifies all attempts of a call, on the wire, in errors and in the server's log.
defaults:
  server: {nodes: 1, shards: 2}
  client: {retry: {retries_max: 3, backoff_base_ms: 1, backoff_max_ms: 5}}
cases:
- name: every-request-has-an-id-and-says-who-asks
  about: Every operation sends a valid X-Request-Id and the SDK's User-Agent, and accepts JSON.
  each:
  - {id: get, with: {op: get, args: {urn: "${urn.a}"}, operation: getEntity}}
  - {id: exists, with: {op: exists, args: {urn: "${urn.a}"}, operation: headEntity}}
  - {id: put, with: {op: put, args: {urn: "${urn.a}", data: {}}, operation: putEntity}}
  - {id: patch, with: {op: patch, args: {urn: "${urn.a}", changes: {}}, operation: patchEntity}}
  - {id: delete, with: {op: delete, args: {urn: "${urn.a}"}, operation: deleteEntity}}
  - {id: batch-get, with: {op: batch_get, args: {urns: ["${urn.a}"]}, operation: batchGet}}
  - {id: batch-put, with: {op: batch_put, args: {items: [["${urn.a}", {}]]}, operation: batchPut}}
  - {id: list-collections, with: {op: list_collections, args: {}, operation: listCollections}}
  - {id: version, with: {op: version, args: {}, operation: getVersion}}
  server: {entities: [{urn: "${urn.a}", doc: {}, version: 1000}]}
  client: {user_agent: shop/1.2}
  steps:
  - {call: "${with.op}", args: "${with.args}", any: true}
  wire:
    requests:
    - operation: "${with.operation}"
      headers:
        x-request-id: {$$regex: "^[A-Za-z0-9._-]{16,128}$"}
        user-agent: {$$all: [{$$regex: "^themis-"}, {$$contains: shop/1.2}]}
        accept: {$$contains: application/json}

- name: one-id-over-all-attempts
  about: Every attempt of a call has the same id, and so has its error.
  server:
    faults:
    - {match: {operation: putEntity}, times: always, do: {answer: {status: 503, code: no_leader, problem: {retryable: true}}}}
  client: {retry: {retries_max: 2}}
  steps:
  - call: put
    args: {urn: "${urn.a}", data: {}}
    error: {attempts: 3, request_id: {$$regex: "^[A-Za-z0-9._-]{16,128}$"}}
    save: {id: request_id}
  wire:
    requests:
    - {headers: {x-request-id: "${id}"}}
    - {headers: {x-request-id: "${id}"}}
    - {headers: {x-request-id: "${id}"}}

- name: another-id-for-another-call
  about: No two calls share an id.
  steps:
  - {repeat: 20, parallel: true, call: get, args: {urn: "${urn.a}"}, value: null}
  wire:
    count: {getEntity: 20}
    distinct_header: [x-request-id]

- name: the-error-of-a-lost-call-has-its-id
  about: Transport errors and timeouts carry the request id that was sent.
  each:
  - {id: lost, with: {fault: {truncate: 2}, kind: transport, timeout: 20000}}
  - {id: protocol, with: {fault: {garbage: true}, kind: transport, timeout: 20000}}
  - {id: timeout, with: {fault: {stall: before_headers}, kind: timeout, timeout: 500}}
  server:
    entities: [{urn: "${urn.a}", doc: {n: 1}, version: 1000}]
    faults:
    - {match: {operation: getEntity}, times: always, do: "${with.fault}"}
  client: {retry: {retries_max: 0}}
  steps:
  - {call: version, args: {}, value: {$$type: object}}
  - {call: get, args: {urn: "${urn.a}", timeout_ms: "${with.timeout}"}, error: {kind: "${with.kind}", attempts: 1}, save: {id: request_id}}
  wire: {requests: [{operation: getVersion, headers: {x-request-id: {$$not: "${id}"}}}, {operation: getEntity, headers: {x-request-id: "${id}"}}]}

- name: the-servers-word-on-the-id-counts
  about: If the problem document has a different request id, the error uses that one.
  server:
    faults:
    - match: {operation: getEntity}
      times: always
      do: {answer: {status: 400, code: invalid_parameter, problem: {retryable: false, request_id: srv-0815}}}
  steps:
  - {call: get, args: {urn: "${urn.a}"}, error: {code: invalid_parameter, request_id: srv-0815}}

- name: a-printed-error-names-the-id
  about: The error message includes the request id, for searching the server's log.
  each:
  - {id: api, with: {fault: {answer: {status: 400, code: invalid_parameter, problem: {retryable: false, request_id: srv-0815, detail: "no such thing"}}}, texts: [{$$contains: srv-0815}, {$$contains: invalid_parameter}, {$$contains: no such thing}]}}
  - {id: api-attempts, with: {fault: {answer: {status: 503, code: no_leader, problem: {retryable: true, request_id: srv-0816}}}, texts: [{$$contains: srv-0816}, {$$contains: "4"}]}}
  server:
    faults:
    - {match: {operation: getEntity}, times: always, do: "${with.fault}"}
  steps:
  - {call: get, args: {urn: "${urn.a}"}, error: {kind: api, message: {$$all: "${with.texts}"}}}

- name: requests-of-a-batch-have-ids-of-their-own
  about: Each request of a batch has its own id.
  server: {nodes: 2, shards: 2, replicas: {shard_001: {voters: [0]}, shard_002: {voters: [1]}}}
  steps:
  - server: {lead: {shard: shard_001, node: 0}}
  - server: {lead: {shard: shard_002, node: 1}}
  - {call: batch_get, args: {consistency: eventual, urns: ["${urn.shard_001.a}", "${urn.shard_002.a}"]}, value: {places: [null, null]}}
  wire:
    count: {batchGet: 2}
    distinct_header: [x-request-id]
