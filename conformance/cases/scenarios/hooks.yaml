suite: hooks
about: Hooks receive each request's start, retries and end exactly once, and their exceptions do not affect calls.
defaults:
  server: {nodes: 1, shards: 2, entities: [{urn: "${urn.a}", doc: {n: 1}, version: 1000}]}
  client: {record_hooks: true, retry: {retries_max: 3, backoff_base_ms: 1, backoff_max_ms: 5}}
cases:
- name: a-call-has-a-start-and-an-end
  about: >-
    A call that succeeds at once is reported as one start and one end, with the same id, its target, and its status.
  each:
  - {id: get, with: {op: get, args: {urn: "${urn.a}"}, operation: getEntity, method: GET, target: "/entity/${quoted.a}", status: 200}}
  - {id: get-missing, with: {op: get, args: {urn: "${urn.b}"}, operation: getEntity, method: GET, target: "/entity/${quoted.b}", status: 404}}
  - {id: get-unchanged, with: {op: get_entity, args: {urn: "${urn.a}", if_none_match: 1000}, operation: getEntity, method: GET, target: "/entity/${quoted.a}", status: 304}}
  - {id: exists, with: {op: exists, args: {urn: "${urn.a}"}, operation: headEntity, method: HEAD, target: "/entity/${quoted.a}", status: 200}}
  - {id: put, with: {op: put, args: {urn: "${urn.b}", data: {}}, operation: putEntity, method: PUT, target: "/entity/${quoted.b}", status: 201}}
  - {id: delete, with: {op: delete, args: {urn: "${urn.a}"}, operation: deleteEntity, method: DELETE, target: "/entity/${quoted.a}", status: 200}}
  - {id: batch-get, with: {op: batch_get, args: {urns: ["${urn.a}"]}, operation: batchGet, method: POST, target: "/batch/get", status: 200}}
  - {id: version, with: {op: version, args: {}, operation: getVersion, method: GET, target: "/version", status: 200}}
  steps:
  - {call: "${with.op}", args: "${with.args}", any: true}
  - events:
    - {event: start, operation: "${with.operation}", method: "${with.method}", target: "${with.target}", request_id: {$$regex: "^.{16,}$"}}
    - {event: end, operation: "${with.operation}", endpoint: "${node.0}", attempts: 1, status: "${with.status}", error: {$$exists: false}, duration_ms: {$$gte: 0, $$lte: 20000}}

- name: facts-of-one-call-have-one-id
  about: Start, retries and end of a call have the id that is on the wire.
  server:
    faults:
    - {match: {operation: getEntity}, times: always, do: {answer: {status: 503, code: no_leader, problem: {retryable: true}}}}
  client: {retry: {retries_max: 1}}
  steps:
  - {call: get, args: {urn: "${urn.a}"}, error: {kind: api}, save: {id: request_id}}
  - events:
    - {event: start, request_id: "${id}"}
    - {event: retry, request_id: "${id}"}
    - {event: end, request_id: "${id}"}
  wire: {requests: [{headers: {x-request-id: "${id}"}}, {headers: {x-request-id: "${id}"}}]}

- name: each-retry-is-told-with-its-reason
  about: Each retry is reported once, with the failed attempt, reason, status, endpoint and delay.
  server:
    faults:
    - {match: {operation: putEntity}, times: 1, do: {answer: {status: 503, code: no_leader, problem: {retryable: true}}}}
    - {match: {operation: putEntity}, times: 1, do: {answer: {status: 502, text: "bad", headers: {Content-Type: text/plain}}}}
    - {match: {operation: putEntity}, times: 1, do: {garbage: true}}
  steps:
  - {call: put, args: {urn: "${urn.a}", data: {}}, value: {$$type: object}}
  - events:
    - {event: start, operation: putEntity}
    - {event: retry, operation: putEntity, endpoint: "${node.0}", attempt: 1, reason: no_leader, status: 503, wait_ms: {$$gte: 0, $$lte: 6}}
    - {event: retry, operation: putEntity, endpoint: "${node.0}", attempt: 2, reason: {$$contains: "502"}, status: 502, wait_ms: {$$gte: 0, $$lte: 6}}
    - {event: retry, operation: putEntity, endpoint: "${node.0}", attempt: 3, reason: protocol, status: {$$exists: false}, wait_ms: {$$gte: 0, $$lte: 6}}
    - {event: end, operation: putEntity, endpoint: "${node.0}", attempts: 4, status: 200, error: {$$exists: false}}

- name: a-retry-after-is-told-as-the-wait
  about: The reported delay is the actual one, and is at least what the server requested.
  server:
    faults:
    - {match: {operation: getEntity}, times: 1, do: {answer: {status: 429, code: too_many_requests, problem: {retryable: true}, headers: {Retry-After: "1"}}}}
  steps:
  - {call: get, args: {urn: "${urn.a}"}, value: {n: 1}, took_ms: {$$gte: 1000}}
  - events:
    - {event: start}
    - {event: retry, reason: too_many_requests, status: 429, wait_ms: {$$gte: 1000, $$lte: 1100}}
    - {event: end, attempts: 2, status: 200}

- name: back-offs-stay-below-their-cap
  about: A random delay never exceeds the cap, which doubles with each retry up to the maximum.
  server:
    faults:
    - {match: {operation: getEntity}, times: always, do: {answer: {status: 503, code: no_leader, problem: {retryable: true}}}}
  client: {retry: {retries_max: 6, backoff_base_ms: 10, backoff_max_ms: 60}}
  steps:
  - {call: get, args: {urn: "${urn.a}"}, error: {attempts: 7}}
  - events:
    - {event: start}
    - {event: retry, attempt: 1, wait_ms: {$$gte: 0, $$lte: 11}}
    - {event: retry, attempt: 2, wait_ms: {$$gte: 0, $$lte: 21}}
    - {event: retry, attempt: 3, wait_ms: {$$gte: 0, $$lte: 41}}
    - {event: retry, attempt: 4, wait_ms: {$$gte: 0, $$lte: 61}}
    - {event: retry, attempt: 5, wait_ms: {$$gte: 0, $$lte: 61}}
    - {event: retry, attempt: 6, wait_ms: {$$gte: 0, $$lte: 61}}
    - {event: end, attempts: 7, status: 503, error: Unavailable}

- name: waits-are-drawn-and-not-left-away
  about: Delays are jittered between zero and the cap, so that callers that fail together do not retry together.
  server:
    faults:
    - {match: {operation: getEntity}, times: always, do: {answer: {status: 503, code: no_leader, problem: {retryable: true}}}}
  client: {retry: {retries_max: 24, backoff_base_ms: 60, backoff_max_ms: 60}, retry_budget: {ratio: 0, reserve: 100}}
  steps:
  - {call: get, args: {urn: "${urn.a}"}, error: {attempts: 25}}
  - events:
      $$all:
      - {$$contains: {$$subset: {event: retry, wait_ms: {$$lte: 30}}}}
      - {$$contains: {$$subset: {event: retry, wait_ms: {$$gte: 30}}}}

- name: an-error-is-told-by-its-name
  about: The end of a call that failed has the error, and the status if there was a response.
  each:
  - {id: api, with: {fault: {answer: {status: 400, code: invalid_body, problem: {retryable: false}}}, status: 400, error: BadRequest, timeout: 20000}}
  - {id: not-found, with: {fault: {answer: {status: 404, code: collection_not_found, problem: {retryable: false}}}, status: 404, error: CollectionNotFound, timeout: 20000}}
  - {id: server, with: {fault: {answer: {status: 500, code: internal, problem: {retryable: false}}}, status: 500, error: Server, timeout: 20000}}
  - {id: lost, with: {fault: {truncate: 2}, status: {$$exists: false}, error: Transport, timeout: 20000}}
  - {id: garbage, with: {fault: {garbage: true}, status: {$$exists: false}, error: Transport, timeout: 20000}}
  - {id: timeout, with: {fault: {stall: before_headers}, status: {$$exists: false}, error: Timeout, timeout: 500}}
  server:
    faults:
    - {match: {operation: putEntity}, times: always, do: "${with.fault}"}
  client: {retry: {retries_max: 0}}
  steps:
  - {call: version, args: {}, value: {$$type: object}}
  - {events: {$$len: 2}}
  - {call: put, args: {urn: "${urn.a}", data: {}, timeout_ms: "${with.timeout}"}, error: {$$type: object}}
  - events:
    - {event: start, operation: putEntity}
    - {event: end, operation: putEntity, endpoint: "${node.0}", attempts: 1, status: "${with.status}", error: "${with.error}"}

- name: a-call-that-reaches-nobody-is-told
  about: A call for which no node could be reached ends with the attempts it made.
  server: {nodes: 1, down: [0], entities: []}
  client: {endpoints: ["${node.0}"], retry: {retries_max: 1}}
  steps:
  - {call: get, args: {urn: "${urn.a}"}, error: {kind: transport, transport: connect}}
  - events:
    - {event: start, operation: getEntity}
    - {event: retry, attempt: 1, reason: connect, endpoint: "${node.0}", status: {$$exists: false}}
    - {event: end, attempts: 2, error: Transport, status: {$$exists: false}, endpoint: "${node.0}"}

- name: a-redirection-is-told-with-no-wait
  about: Following a 421 is reported as a retry with the reason wrong_shard and no wait.
  server:
    nodes: 2
    faults:
    - {match: {operation: getEntity, node: 0}, times: always, do: {wrong_shard: {epoch: 1, owner: 1}}}
  steps:
  - server: {lead: {shard: shard_001, node: 0}}
  - {call: get, args: {urn: "${urn.shard_001.b}"}, value: null}
  - events:
    - {event: start}
    - {event: retry, endpoint: "${node.0}", attempt: 1, reason: wrong_shard, status: 421, wait_ms: 0}
    - {event: end, endpoint: "${node.1}", attempts: 2, status: 404}

- name: a-token-refresh-is-told-with-no-wait
  about: The repetition with a new token is reported as a retry with the reason token_refresh and no wait.
  server: {tokens: [s3cr3t-two]}
  client: {token_sequence: [s3cr3t-one, s3cr3t-two]}
  steps:
  - {call: get, args: {urn: "${urn.a}"}, value: {n: 1}}
  - events:
    - {event: start}
    - {event: retry, attempt: 1, reason: token_refresh, status: 401, wait_ms: 0}
    - {event: end, attempts: 2, status: 200, error: {$$exists: false}}
  secrets: [s3cr3t]

- name: each-request-of-a-batch-is-told
  about: A batch that is sent to two nodes is reported as two requests; none of them more than once.
  server: {nodes: 2, replicas: {shard_001: {voters: [0]}, shard_002: {voters: [1]}}}
  client: {parallel: 1}
  steps:
  - server: {lead: {shard: shard_001, node: 0}}
  - server: {lead: {shard: shard_002, node: 1}}
  - {call: batch_get, args: {consistency: eventual, urns: ["${urn.shard_001.b}", "${urn.shard_002.b}"]}, value: {places: [null, null]}}
  - events:
    - {event: start, operation: batchGet, target: "/batch/get?consistency=eventual"}
    - {event: end, operation: batchGet, status: 200, attempts: 1}
    - {event: start, operation: batchGet, target: "/batch/get?consistency=eventual"}
    - {event: end, operation: batchGet, status: 200, attempts: 1}

- name: each-page-of-an-iteration-is-told
  about: An iteration is reported page by page.
  server: {entities: [{urn: "${urn.a}", doc: {}, version: 1000}, {urn: "${urn.b}", doc: {}, version: 1001}]}
  steps:
  - {iterate: it, args: {collection: things, page_size: 1}}
  - {drain: it, value: {items: {$$len: 2}}}
  - events:
    - {event: start, operation: listEntities}
    - {event: end, operation: listEntities, status: 200}
    - {event: start, operation: listEntities}
    - {event: end, operation: listEntities, status: 200}

- name: a-cancelled-call-is-told-as-ended
  about: A cancelled call has exactly one end event.
  requires: {modes: [async]}
  server:
    faults:
    - {match: {operation: putEntity}, times: always, do: {stall: before_headers}}
  steps:
  - {start: put, args: {urn: "${urn.a}", data: {}}, ref: x}
  - {until: {wire: {count: {putEntity: 1}}}, within_ms: 8000}
  - {cancel: x}
  - {wait: x, error: {kind: cancelled}}
  - events:
    - {event: start, operation: putEntity}
    - {event: end, operation: putEntity, attempts: 1, status: {$$exists: false}, error: {$$exists: true}}

- name: what-is-refused-before-it-is-sent-is-not-told
  about: A call rejected for invalid arguments produces no events.
  steps:
  - {call: get, args: {model: document, collection: things, uuid: non/sense}, error: {kind: invalid_urn}}
  - {call: put, args: {urn: "${urn.a}", data: {}, if_match: 0}, error: {kind: configuration}}
  - events: []

- name: loading-the-topology-is-not-told
  about: The client's internal topology requests produce no events.
  server: {epoch: 1}
  steps:
  - {call: get, args: {urn: "${urn.a}"}, value: {n: 1}}
  - server: {epoch: 2}
  - {call: get, args: {urn: "${urn.a}"}, value: {n: 1}}
  - {until: {wire: {topology_fetches: 2}}, within_ms: 8000}
  - events:
    - {event: start, operation: getEntity}
    - {event: end, operation: getEntity}
    - {event: start, operation: getEntity}
    - {event: end, operation: getEntity}

- name: hooks-that-fail-change-nothing
  about: A hook that raises affects neither the call nor the other hooks.
  server:
    faults:
    - {match: {operation: putEntity}, times: 1, do: {answer: {status: 503, code: no_leader, problem: {retryable: true}}}}
  client: {failing_hooks: true}
  steps:
  - {call: put, args: {urn: "${urn.a}", data: {n: 2}}, value: {$$subset: {created: false}}}
  - {call: get, args: {urn: "${urn.a}"}, value: {n: 2}}
  - {call: patch, args: {urn: "${urn.b}", changes: {}}, error: {type: EntityNotFound}}
  - events:
    - {event: start, operation: putEntity}
    - {event: retry, operation: putEntity}
    - {event: end, operation: putEntity, attempts: 2}
    - {event: start, operation: getEntity}
    - {event: end, operation: getEntity}
    - {event: start, operation: patchEntity}
    - {event: end, operation: patchEntity, error: EntityNotFound}
  wire: {count: {putEntity: 2, getEntity: 1, patchEntity: 1}}

- name: hooks-of-one-client-hear-nothing-of-another
  about: Each client calls only its own hooks.
  clients:
    a: {record_hooks: true}
    b: {record_hooks: true}
  steps:
  - {call: get, client: a, args: {urn: "${urn.a}"}, value: {n: 1}}
  - {events: [], client: b}
  - {events: [{event: start}, {event: end}], client: a}
