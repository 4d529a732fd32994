suite: query-retries
about: A query is retried when its response is lost. One that writes is applied once, by its idempotency key.
defaults:
  collections: {people: document}
  client: {retry: {backoff_base_ms: 1, backoff_max_ms: 5}}
cases:
- name: a-query-that-only-reads-is-asked-again
  about: The retry is transparent to the caller.
  each:
  - {id: lost-on-the-way-there, with: {do: {close: before}}}
  - {id: lost-on-the-way-back, with: {do: {close: after_commit}}}
  - {id: broken-off, with: {do: {truncate: 20}}}
  - {id: bad-gateway, with: {do: {answer: {status: 502, text: "<h1>Bad Gateway</h1>"}}}}
  - {id: gateway-timeout, with: {do: {answer: {status: 504, text: "<h1>Gateway Timeout</h1>"}, carried_out: true}}}
  faults: [{match: {operation: queryAql}, do: "${with.do}"}]
  steps:
  - {query: FOR i IN 1..3 RETURN i * i, rows: [1, 4, 9]}
  wire: {count: {queryAql: 2}, same_header: [x-request-id]}

- name: a-query-that-writes-is-applied-once
  about: The retry has the same idempotency key.
  each:
  - {id: lost-on-the-way-there, with: {do: {close: before}}}
  - {id: lost-on-the-way-back, with: {do: {close: after_commit}}}
  - {id: gateway-timeout, with: {do: {answer: {status: 504, text: "<h1>Gateway Timeout</h1>"}, carried_out: true}}}
  faults: [{match: {operation: queryAql}, do: "${with.do}"}]
  steps:
  - {query: "FOR i IN 1..3 INSERT {i} INTO people", rows: []}
  - wire: {count: {queryAql: 2}, same_header: [idempotency-key]}
  - {query: RETURN LENGTH(people), rows: [3]}

- name: a-query-that-writes-is-not-sent-twice
  about: Without an idempotency key, the error reports an unknown outcome.
  client: {idempotency_keys: false}
  each:
  - {id: lost-on-the-way-there, with: {do: {close: before}, error: {kind: transport}, written: 0}}
  - {id: lost-on-the-way-back, with: {do: {close: after_commit}, error: {kind: transport}, written: 3}}
  - {id: broken-off, with: {do: {truncate: 20}, error: {kind: transport}, written: 3}}
  - {id: bad-gateway, with: {do: {answer: {status: 502, text: "<h1>Bad Gateway</h1>"}, carried_out: true}, error: {kind: api, status: 502}, written: 3}}
  - {id: gateway-timeout, with: {do: {answer: {status: 504, text: "<h1>Gateway Timeout</h1>"}, carried_out: true}, error: {kind: api, status: 504}, written: 3}}
  faults: [{match: {operation: queryAql}, do: "${with.do}"}]
  steps:
  - {query: "FOR i IN 1..3 INSERT {i} INTO people", error: "${with.error}", save: {unknown: outcome_unknown}}
  - wire: {count: {queryAql: 1}}
  - {query: "RETURN [LENGTH(people), @unknown]", params: {unknown: "${unknown}"}, rows: [["${with.written}", true]]}

- name: every-word-that-writes-counts
  about: The SDK does not parse the query. Any write keyword, in any case or position, prevents a retry without a key.
  client: {idempotency_keys: false}
  each:
  - {id: insert, with: {query: "INSERT {} INTO people"}}
  - {id: in-lower-case, with: {query: "upsert {_key: 'a'} insert {} update {} in people"}}
  - {id: update, with: {query: FOR p IN people UPDATE p WITH p IN people}}
  - {id: replace, with: {query: FOR p IN people REPLACE p IN people}}
  - {id: remove, with: {query: "FOR p IN people\tREMOVE\np IN people"}}
  - {id: in-a-comment, with: {query: RETURN 1 // INSERT}}
  faults: [{match: {operation: queryAql}, do: {close: after_commit}}]
  steps:
  - {query: "${with.query}", error: {kind: transport, outcome_unknown: true}}
  wire: {count: {queryAql: 1}}

- name: a-word-that-only-looks-like-one-is-none
  about: Identifiers that merely contain a write keyword do not count.
  client: {idempotency_keys: false}
  each:
  - {id: a-name, with: {query: LET inserted = 1 RETURN inserted}}
  - {id: a-member, with: {query: "RETURN {last_update: 1}.last_update"}}
  faults: [{match: {operation: queryAql}, do: {close: after_commit}}]
  steps:
  - {query: "${with.query}", rows: [1]}
  wire: {count: {queryAql: 2}}

- name: the-rest-of-a-writing-query-is-fetched-again
  about: The rows were computed before the first response, so fetching them again has no side effects.
  faults: [{match: {operation: queryNext}, do: {close: after_commit}}]
  steps:
  - {query: "FOR i IN 1..5 INSERT {i} INTO people RETURN NEW.i", options: {batch_size: 2}, rows: [1, 2, 3, 4, 5]}
  - {query: RETURN LENGTH(people), rows: [5]}
