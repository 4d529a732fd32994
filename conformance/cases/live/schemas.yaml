suite: schemas
about: Collection schemas, which every kind of write must satisfy.
defaults:
  requires: {features: [schemas]}
  documents:
    people:
      alice: {name: Alice, age: 31}
cases:
- name: a-schema-lives-its-life
  about: A schema is set, described and dropped.
  steps:
  - {call: get_schema, args: {collection: people}, error: {kind: api, code: schema_not_found, status: 404}}
  - call: set_schema
    args: {collection: people, schema: {type: object, required: [name]}, checks: {grown: NEW.age >= 18}}
    value: {$$subset: {schema: {type: object, required: [name]}, checks: {grown: NEW.age >= 18}, primary_key: []}}
  - {call: get_schema, args: {collection: people}, value: {$$subset: {schema: {type: object, required: [name]}}}}
  - {call: drop_schema, args: {collection: people}, value: null}
  - {call: get_schema, args: {collection: people}, error: {kind: api, code: schema_not_found, status: 404}}

- name: omitted-constraints-stay-and-empty-ones-go
  about: A client sends an empty value, and none for an omitted argument.
  steps:
  - call: set_schema
    args:
      collection: people
      schema: {}
      primary_key: [name]
      checks: {grown: NEW.age >= 18}
      generated: {since: today}
      foreign_keys: [{fields: [boss], references: people}]
    any: true
  - call: set_schema
    args: {collection: people, schema: {required: [age]}}
    value: {$$subset: {schema: {required: [age]}, primary_key: [name], checks: {grown: NEW.age >= 18}, generated: {since: today}}}
  - {query: 'INSERT {name: "Bob", age: 20, boss: "nobody"} INTO people', error: {type: ForeignKeyViolation, code: foreign_key_violation, status: 409}}
  - call: set_schema
    args: {collection: people, schema: {}, primary_key: [], checks: {}, generated: {}, foreign_keys: []}
    any: true
  - {query: 'INSERT {age: 2, boss: "nobody"} INTO people RETURN NEW.since', rows: [null]}

- name: a-document-that-violates-its-schema-is-refused
  about: An invalid document is rejected on every write path, and nothing is written.
  steps:
  - call: set_schema
    args: {collection: people, schema: {type: object, required: [name], properties: {age: {type: integer, minimum: 0}}}}
    value: {$$subset: {checks: {}}}
  - {query: "INSERT {age: -1} INTO people", error: {kind: api, code: schema_violation, status: 422}}
  - {query: "FOR p IN people RETURN p.name", rows: [Alice]}

- name: an-insert-takes-the-key-that-the-schema-makes
  about: The key is derived from the column values and is unique.
  steps:
  - call: set_schema
    args: {collection: people, schema: {type: object, required: [name, age]}, primary_key: [name]}
    value: {$$subset: {primary_key: [name]}}
  - {call: insert, args: {model: document, collection: people, data: {name: Dana, age: 7}}, value: Dana}
  - {call: get, args: {model: document, collection: people, uuid: Dana}, value: {name: Dana, age: 7}}
  - {call: insert, args: {model: document, collection: people, data: {name: Dana, age: 8}}, error: {kind: api, code: precondition_failed, status: 412, message: {$$contains: people/Dana already exists}}}
  - {call: insert, args: {model: document, collection: people, data: {name: Eve}}, error: {kind: api, code: schema_violation, status: 422}}
  - {query: "FOR p IN people FILTER p.age < 10 RETURN p.name", rows: [Dana]}

- name: a-schema-that-cannot-be-is-refused
  about: The message says what is wrong.
  limit_ms: 60000  # a reference makes the node start a helper process
  each:
  - {id: no-schema, with: {schema: {type: nonsense}, check: "true"}}
  - {id: another-document, with: {schema: {$ref: other.json}, check: "true"}}
  - {id: a-check-that-reads, with: {schema: {}, check: LENGTH(people) > 0}}
  steps:
  - call: set_schema
    args: {collection: people, schema: "${with.schema}", checks: {a: "${with.check}"}}
    error: {kind: api, code: invalid_body, status: 400}

- name: a-foreign-key-restricts
  about: A child requires its parent, and a parent with children cannot be deleted.
  requires: {features: [schemas, catalogue]}
  collections: {pets: document}
  steps:
  - call: set_schema
    args: {collection: pets, schema: {}, foreign_keys: [{fields: [owner], references: people}]}
    value: {$$subset: {foreign_keys: [{name: fk_owner, fields: [owner], references: people, referenced_fields: [], on_delete: restrict, validated: false}]}}
  - call: put
    args: {model: document, collection: pets, uuid: rex, data: {owner: bob}}
    error: {type: ForeignKeyViolation, code: foreign_key_violation, status: 409, message: {$$contains: people/bob}}
  - {query: 'INSERT {_key: "rex", owner: "alice"} INTO pets', rows: []}
  - call: delete
    args: {model: document, collection: people, uuid: alice}
    error: {type: ForeignKeyViolation, code: foreign_key_violation, status: 409, message: {$$contains: pets/rex}}
  - {call: drop_collection, args: {name: people}, error: {type: Conflict, code: required_by_constraint, status: 409}}

- name: a-foreign-key-cascades-or-sets-null
  about: The children change together with their parent.
  collections: {pets: document}
  each:
  - {id: cascade, with: {on_delete: cascade, left: []}}
  - {id: set-null, with: {on_delete: set_null, left: [null]}}
  steps:
  - call: set_schema
    args: {collection: pets, schema: {}, foreign_keys: [{fields: [owner], references: people, on_delete: "${with.on_delete}"}]}
    value: {$$subset: {primary_key: []}}
  - {query: 'INSERT {owner: "alice"} INTO pets', rows: []}
  - {query: 'REMOVE "alice" IN people', rows: []}
  - {query: "FOR p IN pets RETURN p.owner", rows: "${with.left}"}

- name: a-sequence-gives-a-new-row-its-key
  about: The server offers the key of an insert, and a transaction takes the number before its commit.
  collections: {orders: relational}
  steps:
  - {call: set_schema, args: {collection: orders, schema: {}, primary_key: [id], generated: {id: "sequence:ids"}}, any: true}
  - {call: insert, args: {model: relational, collection: orders, data: {n: 1}}, value: "1"}
  - {call: transaction, args: {steps: [{op: insert, collection: orders, data: {n: 2, id: null}}]}, value: {attempts: 1, results: ["2"]}}
  - {query: "FOR o IN orders SORT o.n RETURN o.id", rows: [1, 2]}

- name: a-transaction-generates-each-part-of-a-key
  about: The server takes the values from the key, if they have the forms that it would generate.
  collections: {orders: relational}
  steps:
  - call: set_schema
    args:
      collection: orders
      schema: {}
      primary_key: [site, a, b, c, d, e]
      generated: {a: now, b: now_without_zone, c: now_sql, d: today, e: uuid}
    any: true
  - {call: transaction, args: {steps: [{op: insert, collection: orders, data: {site: x}}]}, value: {attempts: 1, results: [{$$type: text}]}}
  - {query: "FOR o IN orders RETURN [o.a, o.b, o.c, o.d, o.e][* RETURN LENGTH(CURRENT)]", rows: [[24, 23, 19, 10, 36]]}
