suite: query-errors
about: Query errors and their positions.
defaults:
  collections: {people: document}
cases:
- name: the-place-of-a-mistake-is-told
  about: Line and column count characters from 1; error_num is the number of AQL's public table.
  each:
  - {id: a-misspelt-keyword, with: {query: FOR p ON people RETURN p, code: query_syntax, error_num: 1501, line: 1, column: 7}}
  - {id: a-missing-bracket, with: {query: "RETURN [1, 2", code: query_syntax, error_num: 1501, line: 1, column: 13}}
  - {id: in-another-line, with: {query: "FOR p IN people\n  FILTER p.age >\n  RETURN p", code: query_syntax, error_num: 1501, line: 3, column: 3}}
  - {id: behind-an-umlaut, with: {query: "LET s = 'Köln 😀' RETURN t", code: query_invalid, error_num: 1203, line: 1, column: 25}}
  - {id: an-unknown-collection, with: {query: FOR p IN peeple RETURN p, code: query_invalid, error_num: 1203, line: 1, column: 10}}
  - {id: an-unknown-function, with: {query: RETURN NO_SUCH(1), code: query_invalid, error_num: 1540, line: 1, column: 8}}
  - {id: too-many-arguments, with: {query: "RETURN LENGTH([], 2, 3)", code: query_invalid, error_num: 1541, line: 1, column: 8}}
  steps:
  - query: "${with.query}"
    error: {kind: api, type: Query, status: 400, retryable: false, code: "${with.code}", error_num: "${with.error_num}", line: "${with.line}", column: "${with.column}"}

- name: parameters-are-those-of-the-text
  about: A missing parameter is an error with a position. An unused parameter is an error too.
  steps:
  - {query: RETURN @a, error: {type: Query, code: query_invalid, error_num: 1551, line: 1, column: 8}}
  - {query: RETURN @a, params: {a: 1, b: 2}, error: {type: Query, code: query_invalid, error_num: 1552}}
  - {query: FOR p IN @@c RETURN p, params: {"@c": 7}, error: {type: Query, code: query_invalid}}

- name: a-query-that-breaks-off-says-why
  about: Errors caused by the data are reported at run time.
  steps:
  - {query: "RETURN FAIL('no more')", error: {type: Query, code: query_failed, error_num: 1569, message: {$$contains: no more}}}
  - {query: FOR i IN @list RETURN i, params: {list: 5}, error: {type: Query, code: query_failed, error_num: 1563}}

- name: a-document-that-is-there-already-is-a-conflict
  about: The error has a dedicated type, so that programs can handle it.
  documents: {people: {alice: {}}}
  steps:
  - {query: "INSERT {_key: 'alice'} INTO people", error: {type: DuplicateKey, code: query_conflict, status: 409}}
  - {query: "INSERT {_key: 'alice', n: 1} INTO people OPTIONS {overwriteMode: 'replace'} RETURN NEW.n", rows: [1]}

- name: a-query-has-only-so-much-time
  about: The limit is in the error, and can be given with the query.
  steps:
  - query: FOR i IN 1..1000000000000 FILTER i < 0 RETURN i
    options: {max_runtime_ms: 100}
    error: {type: Query, code: query_limit, error_num: 1500}

- name: a-mistake-of-one-query-spoils-no-other
  about: The client remains usable after an error.
  steps:
  - {query: RETURN, error: {type: Query, code: query_syntax}}
  - {query: RETURN 1, rows: [1]}
