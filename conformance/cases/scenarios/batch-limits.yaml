suite: batch-limits
about: Batches are split to fit the server's limits, and split further if a server allows less.
defaults:
  server: {nodes: 1, shards: 2}
  client: {timeout_ms: 60000, retry: {retries_max: 3, backoff_base_ms: 1, backoff_max_ms: 5}}
cases:
- name: more-than-ten-thousand-items-are-two-requests
  about: A request has at most 10,000 items.
  limit_ms: 120000
  each:
  - {id: get, with: {op: batch_get, args: {consistency: eventual, urns: {$make: {list: 10001, of: "${urn.k${i}}"}}}, operation: batchGet, value: {places: {$$len: 10001}}}}
  - {id: put, with: {op: batch_put, args: {items: {$make: {list: 10001, of: ["${urn.k${i}}", {}]}}}, operation: batchPut, value: {ok: {$$len: 10001}, missing: [], failed: []}}}
  - {id: delete, with: {op: batch_delete, args: {items: {$make: {list: 10001, of: ["${urn.k${i}}"]}}}, operation: batchDelete, value: {ok: [], missing: {$$len: 10001}, failed: []}}}
  steps:
  - {call: "${with.op}", args: "${with.args}", value: "${with.value}"}
  wire: {count: {"${with.operation}": 2}}

- name: ten-thousand-items-are-one-request
  about: Exactly 10,000 items fit into one request.
  limit_ms: 120000
  steps:
  - {call: batch_get, args: {urns: {$make: {list: 10000, of: "${urn.k${i}}"}}}, value: {places: {$$len: 10000}}}
  wire: {count: {batchGet: 1}}

- name: more-than-eight-mebibytes-are-two-requests
  about: A request has at most 8 MiB.
  limit_ms: 120000
  steps:
  - {call: batch_put, args: {items: {$make: {list: 12, of: ["${urn.k${i}}", {t: {$make: {text: 900000}}}]}}}, value: {$$subset: {ok: {$$len: 12}, failed: []}}}
  wire:
    count: {batchPut: 2}
    distinct_header: [idempotency-key]

- name: eight-mebibytes-are-counted-in-bytes
  about: The limit counts UTF-8 bytes, not characters.
  limit_ms: 120000
  steps:
  - {call: batch_put, args: {items: {$make: {list: 12, of: ["${urn.k${i}}", {t: {$make: {text: 300000, of: "東"}}}]}}}, value: {$$subset: {ok: {$$len: 12}, failed: []}}}
  wire: {count: {batchPut: 2}}

- name: a-server-that-allows-fewer-items-gets-halves
  about: A batch rejected for too many items is halved until the parts fit.
  each:
  - {id: get, with: {op: batch_get, args: {consistency: eventual, urns: {$make: {list: 10, of: "${urn.k${i}}"}}}, operation: batchGet, value: {places: {$$len: 10}}}}
  - {id: put, with: {op: batch_put, args: {items: {$make: {list: 10, of: ["${urn.k${i}}", {n: "${i}"}]}}}, operation: batchPut, value: {ok: {$make: {list: 10, of: {urn: "${urn.k${i}}", version: {$$type: int}}}}, missing: [], failed: []}}}
  server: {limits: {batch_items_max: 3}}
  steps:
  - {call: "${with.op}", args: "${with.args}", value: "${with.value}"}
  wire: {count: {"${with.operation}": {$$gte: 5, $$lte: 8}}}

- name: halves-of-a-write-happen-once
  about: A batch that is split after a rejection writes each item once, with a separate key per part.
  server: {limits: {batch_items_max: 2}}
  steps:
  - {call: batch_put, args: {items: [["${urn.a}", {}], ["${urn.b}", {}], ["${urn.c}", {}], ["${urn.d}", {}]], idempotency_key: load-1}, value: {$$subset: {ok: {$$len: 4}, failed: []}}}
  wire:
    count: {batchPut: 3}
    distinct_header: [idempotency-key]
    committed: {"${urn.a}": 1, "${urn.b}": 1, "${urn.c}": 1, "${urn.d}": 1}

- name: a-server-that-allows-fewer-bytes-gets-halves
  about: A batch rejected for its body size is halved.
  server: {limits: {batch_bytes_max: 3000}}
  steps:
  - {call: batch_put, args: {items: {$make: {list: 8, of: ["${urn.k${i}}", {t: {$make: {text: 500}}}]}}}, value: {$$subset: {ok: {$$len: 8}, failed: []}}}
  wire: {count: {batchPut: {$$gte: 3, $$lte: 7}}}

- name: one-item-that-is-too-large-fails-alone
  about: An item that is beyond the limit by itself fails alone; the others are written.
  server: {limits: {batch_bytes_max: 3000}}
  steps:
  - call: batch_put
    args: {items: [["${urn.a}", {n: 1}], ["${urn.b}", {t: {$make: {text: 5000}}}], ["${urn.c}", {n: 3}]]}
    value:
      ok: [{$$subset: {urn: "${urn.a}"}}, {$$subset: {urn: "${urn.c}"}}]
      missing: []
      failed: [{index: 1, name: "${urn.b}", error: {kind: api, type: TooLarge, code: body_too_large, status: 413}}]
  wire: {committed: {"${urn.a}": 1, "${urn.c}": 1}}

- name: a-full-answer-is-continued
  about: Items omitted from a full response are requested immediately, which does not count as a retry.
  server:
    entities: [{urn: "${urn.k0}", doc: {n: 0}, version: 1000}, {urn: "${urn.k1}", doc: {n: 1}, version: 1001}, {urn: "${urn.k2}", doc: {n: 2}, version: 1002}, {urn: "${urn.k3}", doc: {n: 3}, version: 1003}, {urn: "${urn.k4}", doc: {n: 4}, version: 1004}]
    limits: {answer_items_max: 2}
  client: {retry: {retries_max: 0}, retry_budget: {ratio: 0, reserve: 0}}
  steps:
  - {call: batch_get, args: {consistency: eventual, urns: {$make: {list: 5, of: "${urn.k${i}}"}}}, value: {places: {$make: {list: 5, of: {urn: "${urn.k${i}}", version: {$$type: int}, doc: {n: "${i}"}}}}}}
  wire:
    requests: [{body: {urns: {$$len: 5}}}, {body: {urns: {$$len: 3}}}, {body: {urns: {$$len: 1}}}]

- name: an-answer-that-is-full-at-once-comes-to-an-end
  about: The client gives up if responses never have room for any item.
  server:
    entities: [{urn: "${urn.a}", doc: {n: 0}, version: 1000}]
    limits: {answer_items_max: 0}
  client: {retry: {retries_max: 2}}
  steps:
  - {call: batch_get, args: {urns: ["${urn.a}"]}, value: {places: [{error: {kind: api, type: TooLarge, code: batch_response_limit, status: 413}}]}}
  wire: {count: {batchGet: {$$gte: 1, $$lte: 4}}}

- name: parts-run-side-by-side-up-to-the-limit
  about: The requests of a batch run concurrently, up to the option parallel.
  limit_ms: 120000
  each:
  - {id: one, with: {parallel: 1, connections: 1}}
  - {id: two, with: {parallel: 2, connections: 2}}
  server:
    faults:
    - {match: {operation: batchPut}, times: always, do: {delay_ms: 60}}
  client: {parallel: "${with.parallel}"}
  steps:
  - {call: batch_put, args: {items: {$make: {list: 20, of: ["${urn.k${i}}", {t: {$make: {text: 900000}}}]}}}, value: {$$subset: {ok: {$$len: 20}, failed: []}}}
  wire: {count: {batchPut: 3}, connections: {$$lte: "${with.connections}"}}

- name: a-long-batch-keeps-the-order-of-writes-to-one-entity
  about: Writes to one entity that are split into several requests are sent in order.
  limit_ms: 120000
  steps:
  - {call: batch_put, args: {items: {$make: {list: 24, of: ["${urn.a}", {n: "${i}", t: {$make: {text: 900000}}}]}}}, value: {$$subset: {ok: {$$len: 24}, failed: []}}}
  - {call: patch, args: {urn: "${urn.a}", changes: {t: null}}, value: {$$type: object}}
  - {call: get, args: {urn: "${urn.a}"}, value: {n: 23}}
  wire: {count: {batchPut: {$$gte: 3}, patchEntity: 1, getEntity: 1}}

- name: what-was-read-before-a-failure-is-kept
  about: If the follow-up to a full response fails, only the remaining items fail.
  server:
    entities: [{urn: "${urn.k0}", doc: {n: 0}, version: 1000}, {urn: "${urn.k1}", doc: {n: 1}, version: 1001}, {urn: "${urn.k2}", doc: {n: 2}, version: 1002}, {urn: "${urn.k3}", doc: {n: 3}, version: 1003}, {urn: "${urn.k4}", doc: {n: 4}, version: 1004}]
    limits: {answer_items_max: 2}
    faults:
    - {match: {operation: batchGet}, skip: 1, times: always, do: {answer: {code: no_leader, problem: {retryable: true}}}}
  client: {retry: {retries_max: 1}}
  steps:
  - call: batch_get
    args: {consistency: eventual, urns: {$make: {list: 5, of: "${urn.k${i}}"}}}
    value:
      places:
      - {urn: "${urn.k0}", version: 1000, doc: {n: 0}}
      - {urn: "${urn.k1}", version: 1001, doc: {n: 1}}
      - {error: {kind: api, type: Unavailable, code: no_leader}}
      - {error: {kind: api, type: Unavailable, code: no_leader}}
      - {error: {kind: api, type: Unavailable, code: no_leader}}
  wire: {requests: [{body: {urns: {$$len: 5}}}, {body: {urns: {$$len: 3}}}, {body: {urns: {$$len: 3}}}]}

- name: all-rounds-of-a-batch-have-one-deadline
  about: Follow-up requests share the call's deadline.
  server:
    faults:
    - {match: {operation: batchPut}, skip: 1, times: 1, do: {delay_ms: 5000, items: {0: {status: 503, code: no_leader, retryable: true}}}}
    - {match: {operation: batchPut}, skip: 1, times: always, do: {stall: before_headers}}
  steps:
  # Warm up, so that JVM startup is not measured.
  - {call: batch_put, args: {items: [["${urn.c}", {}], ["${urn.d}", {}]]}, value: {$$subset: {ok: {$$len: 2}}}}
  - call: batch_put
    args: {items: [["${urn.a}", {n: 1}], ["${urn.b}", {n: 2}]], timeout_ms: 7000}
    value: {$$subset: {ok: {$$len: 1}, failed: {$$len: 1}}}
    took_ms: {$$lte: 11000}

- name: parts-run-one-at-a-time-where-order-matters
  about: While responses say that order matters, no two requests of a batch are in flight together.
  limit_ms: 120000
  server:
    faults:
    - match: {operation: batchPut}
      times: always
      do: {delay_ms: 60, answer: {status: 200, json: {items: {$make: {list: 9, of: {urn: "${urn.k${i}}", version: 1000}}}}, headers: {Themis-Ordered: "true"}}}
  steps:
  - {call: batch_put, args: {items: {$make: {list: 27, of: ["${urn.k${i}}", {t: {$make: {text: 900000}}}]}}}, value: {$$subset: {ok: {$$len: 27}, failed: []}}}
  wire: {count: {batchPut: 3}, connections: 1}
