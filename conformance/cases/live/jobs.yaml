suite: jobs
about: Listing and controlling long-running work.
cases:
- name: a-finished-job-is-listed-with-what-it-wrote
  about: It can no longer be canceled.
  judges: sdk
  steps:
  - call: start_query
    args: {query: "FOR i IN 1..3 INSERT {i} INTO notes"}
    value: &started {$$subset: {namespace: "${namespace}"}}
    save: {id: query_id}
  - {within_ms: 15000, until: {call: get_job, args: &id {job_id: "${id}"}, value: {$$subset: {state: done}}}}
  - {call: list_jobs, value: {$$contains: {$$subset: {job_id: "${id}", kind: query, namespace: "${namespace}", done: 3, actions: []}}}}
  - {call: cancel_job, args: *id, error: {kind: api, code: job_conflict}}

- name: a-lost-response-to-a-cancel-is-retried
  about: Canceling twice is harmless.
  faults:
  - {match: {operation: cancelJob}, do: {close: after_commit}}
  steps:
  - {call: start_query, args: {query: RETURN SLEEP(60)}, value: *started, save: {id: query_id}}
  - {call: pause_job, args: *id, value: {$$subset: {state: paused, actions: [resume, cancel]}}}
  - {call: resume_job, args: *id, value: {$$subset: {state: running, actions: [pause, cancel]}}}
  - {call: cancel_job, args: *id, value: {$$subset: *id}}
  - {within_ms: 15000, until: {call: get_job, args: *id, value: {$$subset: {state: canceled}}}}
  - {call: query_status, args: {query_id: "${id}"}, value: {$$subset: {state: stopped}}}
  wire: {count: {cancelJob: 2}}

- name: an-unknown-id-is-an-error
  about: It is not mistaken for a finished job.
  judges: sdk
  steps:
  - {call: get_job, args: {job_id: absent}, error: {kind: api, code: job_not_found}}
