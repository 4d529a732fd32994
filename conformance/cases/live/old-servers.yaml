suite: old-servers
about: An operation or option that an old server refuses is reported with the release that it needs.
cases:
- name: the-error-names-the-release
  about: The responses are those of earlier releases. The error keeps its type and code.
  requires: {features: [upgrade_hints]}
  each:
  - id: operation
    with:
      op: list_jobs
      args: {}
      status: 404
      problem: {code: route_not_found, detail: no operation has this path}
      message: {$$contains: listJobs needs ThemisDB 0.6 or later}
  - id: member
    with:
      op: create_index
      args: {collection: things, fields: [n], where: n > 1}
      status: 400
      problem: {code: invalid_body, pointer: "", detail: "the body has the unknown member 'where'"}
      message: {$$contains: createIndex with where needs ThemisDB 0.5 or later}
  - id: value-of-a-parameter
    with:
      op: count_collection
      args: {name: things, consistency: snapshot}
      status: 400
      problem: {code: invalid_parameter, parameter: consistency, detail: "consistency must be one of strong, bounded, eventual"}
      message: {$$contains: with consistency=snapshot needs ThemisDB 0.4 or later}
  - id: not-for-an-invalid-value
    with:
      op: create_index
      args: {collection: things, fields: [n], where: n > 1}
      status: 400
      problem: {code: invalid_body, pointer: /where, detail: where must be a string}
      message: {$$not: {$$contains: needs ThemisDB}}
  faults:
  - match: {operation: [listJobs, createIndex, countCollection]}
    do: {answer: {status: "${with.status}", headers: {Content-Type: application/problem+json}, json: "${with.problem}"}}
  steps:
  - {call: "${with.op}", args: "${with.args}", error: {kind: api, status: "${with.status}", message: "${with.message}"}}
