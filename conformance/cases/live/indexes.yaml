suite: indexes
about: Creating, describing and dropping indexes, which never change query results.
defaults:
  requires: {features: [indexes]}
  documents:
    people:
      alice: {name: Alice, age: 31, tags: [tea]}
      bob: {name: Bob, age: 25, tags: [tea, go]}
      cem: {name: Cem, age: 40}
cases:
- name: an-index-lives-its-life
  about: An index is created with a name derived from its fields, then fetched, listed and dropped.
  steps:
  - {call: list_indexes, args: {collection: people}, value: []}
  - call: create_index
    args: {collection: people, fields: [name, age]}
    value: {$$subset: {name: name_age, type: persistent, fields: [name, age], sparse: false, state: {$$regex: "^(building|ready)$"}}}
  - {call: get_index, args: {collection: people, index: name_age}, value: {$$subset: {name: name_age, fields: [name, age]}}}
  - {call: list_indexes, args: {collection: people}, value: [{$$subset: {name: name_age}}]}
  - {call: drop_index, args: {collection: people, index: name_age}, value: null}
  - {call: get_index, args: {collection: people, index: name_age}, error: {kind: api, code: index_not_found, status: 404}}

- name: an-index-is-compared-with-the-documents
  about: Every node reports its result, and a new index is consistent.
  steps:
  - {call: create_index, args: {collection: people, fields: [age]}, value: {$$subset: {name: age}}}
  - call: verify_index
    args: {collection: people, index: age}
    value: {$$subset: {sound: true, missing: []}}
  - {call: verify_index, args: {collection: people, index: name}, error: {kind: api, code: index_not_found, status: 404}}

- name: an-index-has-the-options-that-it-was-made-with
  about: Each option is sent to the server unchanged.
  steps:
  - call: create_index
    args: {collection: people, fields: ["tags[*]"], name: by_tag, sparse: true, unique: false}
    value: {$$subset: {name: by_tag, fields: ["tags[*]"], sparse: true}}
  - call: create_index
    args: {collection: people, fields: [seen], type: ttl, expire_after_s: 3600}
    value: {$$subset: {name: seen, type: ttl, expire_after_s: 3600}}
  - call: create_index
    args: {collection: people, fields: [home], type: geo}
    value: {$$subset: {name: home, type: geo, fields: [home]}}
  - {call: create_index, args: {collection: people, fields: [age], name: by_tag}, error: {kind: api, code: index_exists, status: 409}}
  - {query: "FOR p IN people FILTER 'tea' IN p.tags SORT p.age RETURN p.name", rows: [Bob, Alice]}

- name: an-index-that-cannot-be-is-refused
  about: The message says which field is wrong.
  each:
  - {id: a-revision, with: {field: _rev}}
  - {id: a-path-without-an-end, with: {field: "a."}}
  steps:
  - {call: create_index, args: {collection: people, fields: ["${with.field}"]}, error: {kind: api, code: invalid_body, status: 400}}

- name: an-index-of-places-has-one-field-or-two
  about: The index takes a shape, or a latitude and a longitude, as the error message explains.
  steps:
  - {call: create_index, args: {collection: people, fields: [a, b, c], type: geo}, error: {kind: api, code: invalid_body, status: 400}}
  - {call: create_index, args: {collection: people, fields: ["homes[*]"], type: geo}, error: {kind: api, code: invalid_body, status: 400}}

- name: only-a-persistent-index-can-be-unique
  about: The option is rejected, not ignored.
  steps:
  - {call: create_index, args: {collection: people, fields: [seen], type: ttl, unique: true}, error: {kind: api, code: invalid_body, status: 400}}

- name: a-unique-index-holds-when-the-call-returns
  about: The call waits by default, and a duplicate is a typed error that names the holder.
  judges: sdk
  steps:
  - {call: create_index, args: {collection: people, fields: [name], unique: true}, value: {$$subset: {unique: true, state: ready}}}
  - query: 'INSERT {name: "Bob"} INTO people'
    error: {type: UniqueViolation, code: unique_violation, status: 409, message: {$$regex: people/bob}}
  - {call: verify_index, args: {collection: people, index: name}, value: {$$subset: {sound: true}}}

- name: a-unique-index-over-duplicates-fails
  about: The call raises the typed error, and the failed index lists the duplicates.
  judges: sdk
  steps:
  - call: create_index
    args: {collection: people, fields: ["tags[*]"], unique: true}
    error: {type: UniqueViolation, code: unique_violation, status: 409, message: {$$regex: tea}}
  - {call: get_index, args: {collection: people, index: tags}, value: {$$subset: {state: failed, duplicates: [{$$subset: {values: [tea]}}]}}}
  - {call: create_index, args: {collection: people, fields: ["tags[*]"], unique: true, wait: false}, value: {$$subset: {state: building}}}

- name: a-missing-field-is-a-unique-value-unless-the-index-is-sparse
  about: The duplicate is null, which an SDK has to read in the failed index.
  judges: sdk
  steps:
  - {call: create_index, args: {collection: people, fields: [email], unique: true}, error: {type: UniqueViolation}}
  - {call: get_index, args: {collection: people, index: email}, value: {$$subset: {duplicates: [{$$subset: {values: [null]}}]}}}
  - {call: create_index, args: {collection: people, fields: [email], unique: true, sparse: true}, value: {$$subset: {state: ready}}}

- name: setting-up-can-be-repeated-and-waited-for
  about: >-
    With exist_ok a collection of the same model is not an error; with wait an index is ready when the call returns.
  judges: sdk
  requires: {features: [indexes, catalogue]}
  steps:
  - {call: create_collection, args: {name: people, model: document, exist_ok: true}, value: {$$subset: {name: people}}}
  - {call: create_collection, args: {name: people, model: graph, exist_ok: true}, error: {type: ModelMismatch}}
  - {call: create_index, args: {collection: people, fields: [age], wait: true}, value: {$$subset: {state: ready}}}

- name: a-unique-expression-index-constrains-the-documents-of-its-condition
  about: The field is an expression, and `where` makes the index partial.
  judges: sdk
  steps:
  - call: create_index
    args: {collection: people, fields: ["lower( name )"], where: "age>=18", unique: true, name: adults}
    value: {$$subset: {fields: ["LOWER(name)"], where: "age >= 18", expressions: true, state: ready}}
  - {query: 'INSERT {name: "BOB", age: 7} INTO people', rows: []}
  - query: 'INSERT {name: "BOB", age: 70} INTO people'
    error: {type: UniqueViolation, code: unique_violation, status: 409, message: {$$regex: people/bob}}
  - {query: 'FOR p IN people FILTER LOWER(p.name) == "bob" SORT p.age RETURN p.age', rows: [7, 25]}
  - {query: 'FOR p IN people FILTER LOWER(p.name) == "bob" && p.age > 20 RETURN p.age', rows: [25]}

- name: an-attribute-may-be-named-like-an-expression
  about: With `expressions` false it is indexed as it is.
  steps:
  - call: create_index
    args: {collection: people, fields: ["length(cm)"], expressions: false}
    value: {$$subset: {name: length_cm, fields: ["length(cm)"]}}

- name: an-index-has-only-deterministic-expressions
  about: The message names the function.
  steps:
  - call: create_index
    args: {collection: people, fields: [age], where: "seen > DATE_NOW()"}
    error: {kind: api, code: invalid_body, status: 400, message: {$$regex: DATE_NOW}}
