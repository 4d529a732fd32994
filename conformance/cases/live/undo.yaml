suite: undo
about: Taking back a statement, or all writes since one.
defaults:
  documents:
    people:
      alice: {name: Alice, age: 31}
      bob: {name: Bob, age: 12}
cases:
- name: an-undo-keeps-later-edits-and-stops-at-a-conflict
  about: The preview and the failed job write nothing.
  judges: sdk
  steps:
  - &bad {call: query, args: {query: "FOR p IN people UPDATE p WITH {age: 0} IN people"}, any: true, save: {bad: stats.write_id}}
  - {query: "UPDATE 'alice' WITH {name: 'Alicia'} IN people", rows: []}
  - {query: "UPDATE 'bob' WITH {age: 13} IN people", rows: []}
  - call: undo_write
    args: {write_id: "${bad}", dry_run: true}
    value:
      $$subset:
        state: preview
        collections: &one [{collection: people, inserted: 0, updated: 1, deleted: 0}]
        conflicts: &bob [{$$subset: {collection: people, key: bob, kind: changed}}]
        samples: [{collection: people, key: alice, before: {name: Alicia, age: 0}, after: {name: Alicia, age: 31}}]
  - {call: undo_write, args: {write_id: "${bad}"}, any: true, save: {job: job_id}}
  - {call: get_undo, args: &wait {job_id: "${job}", max_wait_ms: 20000}, value: {$$subset: {state: failed, collections: [], conflicts: *bob}}}
  - {call: undo_write, args: {write_id: "${bad}", skip_conflicts: true}, any: true, save: {job: job_id}}
  - {call: get_undo, args: *wait, value: {$$subset: {state: done, collections: *one, conflict_count: 1}}}
  - {query: &people "FOR p IN people SORT p._key RETURN [p.name, p.age]", rows: [[Alicia, 31], [Bob, 13]]}

- name: an-undo-starts-once-despite-a-lost-response
  about: The retry finds the job of the first attempt, whose write can be undone in turn.
  faults:
  - {match: {operation: undoWrite}, do: {close: after_commit}}
  steps:
  - *bad
  - {call: undo_write, args: {write_id: "${bad}"}, any: true, save: {job: job_id}}
  - {call: get_undo, args: *wait, value: {$$subset: {state: done, undone_by: []}}, save: {undo: write_id}}
  - {query: *people, rows: [[Alice, 31], [Bob, 12]]}
  - {call: undo_write, args: {write_id: "${undo}"}, any: true, save: {job: job_id}}
  - {call: get_undo, args: *wait, value: {$$subset: {state: done}}}
  - {query: *people, rows: [[Alice, 0], [Bob, 0]]}
  wire: {count: {undoWrite: 3}}

- name: a-write-that-the-history-lacks-is-refused
  about: No undo, revert or copy starts a job for it.
  judges: sdk
  steps:
  - {call: undo_write, args: {write_id: "0123456789abcdef"}, error: &lacking {kind: api, code: history_unavailable}}
  - {call: revert_writes, args: {before: "0123456789abcdef", collections: [people], where: doc.age > 18}, error: *lacking}
  - {call: copy_from_history, args: {new_name: earlier, collection: people, before: "0123456789abcdef", where: doc.age > 18}, error: *lacking}
  - {call: list_jobs, value: {$$not: {$$contains: {$$subset: {kind: undo, namespace: "${namespace}"}}}}}

- name: the-history-lists-a-write-and-an-erased-document-does-not-come-back
  about: The listing finds a statement by its size.
  judges: sdk
  steps:
  - {call: query, args: {query: "FOR p IN people REMOVE p IN people"}, any: true, save: {bad: stats.write_id}}
  - {query: "INSERT {_key: 'cy'} INTO people", rows: []}
  - call: list_writes
    args: {collection: people, min_documents: 2}
    value:
      $$subset:
        items: {$$contains: {$$subset: {write_id: "${bad}", complete: true, collections: [{collection: people, inserted: 0, updated: 0, deleted: 2}]}}}
  - call: list_writes
    args: {limit: 1}
    value: {$$subset: {items: [{$$subset: {statement: "INSERT {_key: ?} INTO people"}}]}}
  - {call: erase_history, args: {collection: people, key: bob}, value: {found: true}}
  - {call: erase_history, args: {collection: people, key: nobody}, value: {found: false}}
  - {call: undo_write, args: {write_id: "${bad}", dry_run: true}, value: {$$subset: {conflicts: [{$$subset: {kind: erased}}]}}}
