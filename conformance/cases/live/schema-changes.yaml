suite: schema-changes
about: Changing many collections at once, all or nothing.
defaults:
  documents:
    people:
      alice: {name: Alice, age: 31}
      bob: {name: Bob, age: 12}
cases:
- name: a-violated-change-names-the-documents-and-changes-nothing
  about: The collection that it would have created is missing too.
  judges: sdk
  steps:
  - call: start_schema_change
    args:
      collections:
      - {name: people, schema: {schema: {}, checks: {grown: NEW.age >= 18}}, indexes: [{fields: [name], unique: true}]}
      - {name: notes, model: document}
    value: {$$subset: {state: building}}
    save: {id: change_id}
  - call: get_schema_change
    args: &wait {change_id: "${id}", max_wait_ms: 20000}
    value: {$$subset: {state: failed, violations: [{$$subset: {collection: people, kind: check, name: grown, count: 1, keys: [bob]}}]}}
  - {call: list_indexes, args: {collection: people}, value: []}
  - {call: get_collection, args: {name: notes}, error: {code: collection_not_found}}

- name: a-collection-is-replaced-once-despite-lost-responses
  about: The retries find the change that their first attempts have begun and committed.
  faults:
  - {match: {operation: startSchemaChange}, do: {close: after_commit}}
  - {match: {operation: commitSchemaChange}, do: {close: after_commit}}
  steps:
  - call: start_schema_change
    args: {collections: &replaced [{name: people, model: document, load: true, replace: true}]}
    value: {$$subset: {state: loading}}
    save: {id: change_id, staging: staging.0.name}
  - {call: put, args: {model: document, collection: "${staging}", uuid: carol, data: {}}, any: true}
  - {query: RETURN LENGTH(people), rows: [2]}
  - {call: commit_schema_change, args: {change_id: "${id}", collections: *replaced}, value: {$$subset: {state: building}}}
  - {call: get_schema_change, args: *wait, value: {$$subset: {state: done}}}
  - {query: FOR p IN people RETURN p._key, rows: [carol]}
  - {call: list_schema_changes, value: [{$$subset: {change_id: "${id}"}}]}
  wire: {count: {startSchemaChange: 2, commitSchemaChange: 2}}
