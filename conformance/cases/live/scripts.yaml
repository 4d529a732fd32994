suite: scripts
about: A script runs several statements as one transaction in one request, and a retry never applies it twice.
defaults:
  documents: {accounts: {a: {n: 10}, b: {n: 0}}}
cases:
- name: later-statements-see-earlier-results-and-writes
  about: The statements share their parameters, and the rows are those of the last one.
  steps:
  - &transfer
    call: run_script
    args:
      query: &text |
        LET rest = FIRST(UPDATE "a" WITH {n: DOCUMENT(accounts, "a").n - @amount} IN accounts RETURN NEW.n);
        ASSERT(rest >= 0, "insufficient funds");
        UPDATE "b" WITH {n: DOCUMENT(accounts, "b").n + @amount} IN accounts;
        FOR x IN accounts SORT x._key RETURN x.n
      params: {amount: 3}
    value: {$$subset: {rows: [7, 3], warnings: [], stats: {$$subset: {writes_executed: 2}}}}
  - &moved-once {query: &all FOR x IN accounts SORT x._key RETURN x.n, rows: [7, 3]}

- name: a-failed-assertion-writes-nothing
  about: The error has the position of its statement.
  steps:
  - call: run_script
    args: {query: *text, params: {amount: 11}}
    error: {code: query_failed, error_num: 1593, line: 2, column: 1}
  - {query: *all, rows: [10, 0]}

- name: a-script-whose-answer-is-lost-applies-once
  about: It is sent again with the same generated idempotency key, and gets the first result.
  client: {retry: {backoff_base_ms: 1, backoff_max_ms: 5}}
  each:
  - {id: lost-on-the-way-there, with: {do: {close: before}}}
  - {id: lost-on-the-way-back, with: {do: {close: after_commit}}}
  - {id: gateway-timeout, with: {do: {answer: {status: 504, text: Gateway Timeout}, carried_out: true}}}
  faults: [{match: {operation: runScript}, do: "${with.do}"}]
  steps:
  - *transfer
  - wire: {count: {runScript: 2}, same_header: [idempotency-key]}
  - *moved-once

- name: each-call-is-one-request-with-a-new-key
  about: Two equal calls are two transactions.
  steps:
  - *transfer
  - {call: run_script, args: {query: *text, params: {amount: 3}}, value: {$$subset: {rows: [4, 6]}}}
  wire: {count: {runScript: 2, commitTransaction: 0, queryNext: 0}}

- name: without-a-key-a-script-that-writes-is-not-sent-twice
  about: Its outcome is then unknown.
  client: {idempotency_keys: false}
  faults: [{match: {operation: runScript}, do: {close: after_commit}}]
  steps:
  - {call: run_script, args: {query: *text, params: {amount: 3}}, error: {kind: transport, outcome_unknown: true}}
  - wire: {count: {runScript: 1}}
  - *moved-once

- name: a-script-that-only-reads-needs-no-key
  about: It is sent again like any read.
  client: {idempotency_keys: false}
  faults: [{match: {operation: runScript}, do: {close: after_commit}}]
  steps:
  - {call: run_script, args: {query: "LET a = DOCUMENT(accounts, 'a'); RETURN a.n"}, value: {$$subset: {rows: [10]}}}
  wire: {count: {runScript: 2}}

- name: the-clients-consistency-does-not-weaken-a-script
  about: It is serializable, and can write, whatever the client's reads are.
  client: {consistency: eventual}
  steps:
  - *transfer
  wire: {count: {runScript: 1}}
