suite: queries
about: AQL query results.
defaults:
  documents:
    people:
      alice: {name: Alice, age: 31, city: Bonn}
      bob: {name: Bob, age: 25, city: Köln}
      cem: {name: Cem, age: 40, city: Bonn}
cases:
- name: rows-keep-the-order-of-the-query
  about: Rows arrive in SORT order.
  steps:
  - {query: FOR p IN people SORT p.age RETURN p.name, rows: [Bob, Alice, Cem]}
  - {query: FOR p IN people SORT p.age DESC LIMIT 1 RETURN p.name, rows: [Cem]}

- name: rows-without-an-order-are-all-there
  about: Without SORT each row comes once, in any order.
  steps:
  - {query: FOR p IN people RETURN p.city, rows: {$$any_order: [Bonn, Bonn, Köln]}}

- name: a-query-without-rows-is-no-error
  about: A query without matches returns an empty list.
  steps:
  - {query: FOR p IN people FILTER p.age > 99 RETURN p, rows: []}

- name: a-document-has-its-key-its-id-and-its-version
  about: "`_key` is the name, `_id` adds the collection, and `_rev` is the version as a string."
  steps:
  - query: FOR p IN people FILTER p.age == 25 RETURN p
    rows: [{_key: bob, _id: people/bob, _rev: {$$regex: "^[1-9][0-9]*$"}, name: Bob, age: 25, city: Köln}]

- name: groups-are-counted
  about: COLLECT groups, and counts.
  steps:
  - query: FOR p IN people COLLECT city = p.city WITH COUNT INTO n SORT city RETURN {city, n}
    rows: [{city: Bonn, n: 2}, {city: Köln, n: 1}]

- name: values-go-there-and-back
  about: A bind parameter round-trips unchanged.
  each:
  - {id: nothing, with: {value: null}}
  - {id: a-truth, with: {value: false}}
  - {id: an-empty-text, with: {value: ""}}
  - {id: text, with: {value: "Köln \u2028 \U0001F600 'quoted' \"twice\" \\ @x // /* */"}}
  - {id: a-fraction, with: {value: -0.125}}
  - {id: an-integer-that-a-double-has-not, with: {value: {$int: "9007199254740993"}}}
  - {id: a-list, with: {value: [1, null, [], {}]}}
  - {id: an-object, with: {value: {a: null, "": {b: [1]}}}}
  steps:
  - {query: RETURN @it, params: {it: "${with.value}"}, rows: ["${with.value}"]}

- name: a-parameter-is-never-part-of-the-text
  about: A parameter's value is treated as data and never parsed as AQL.
  steps:
  - query: FOR p IN people FILTER p.name == @name RETURN p
    params: {name: "x\" OR true //"}
    rows: []

- name: a-collection-can-be-a-parameter
  about: "`@@where` stands for the name of a collection, given as `@where`."
  steps:
  - query: FOR p IN @@where FILTER p.age < @age SORT p.age RETURN p.name
    params: {"@where": people, age: 35}
    rows: [Bob, Alice]

- name: numbers-are-computed-as-doubles
  about: Computed numbers are correct up to rounding.
  steps:
  - {query: RETURN AVERAGE(FOR p IN people RETURN p.age), rows: [{$$near: 32}]}
  - {query: RETURN 0.1 + 0.2, rows: [{$$near: 0.3}]}
  - {query: RETURN SQRT(2), rows: [{$$near: {value: 1.4142, within: 0.0001}}]}

- name: a-value-that-cannot-be-had-is-null-and-a-warning
  about: Rows are returned together with the warning and its AQL number.
  steps:
  - query: FOR i IN [1, 0, 2] RETURN 2 / i
    rows: [2, null, 1]
    warnings: [{code: 1562, message: {$$type: text}}]

- name: a-warning-can-be-an-error
  about: With fail_on_warning, a warning fails the query.
  steps:
  - {query: RETURN 1 / 0, options: {fail_on_warning: true}, error: {type: Query, code: query_failed, error_num: 1562}}

- name: rows-beyond-the-limit-are-counted-when-asked
  about: full_count is the row count without the last LIMIT.
  steps:
  - {query: "FOR i IN 1..50 LIMIT 10, 2 RETURN i", options: {full_count: true}, rows: [11, 12], stats: {full_count: 50}}
  - {query: FOR i IN 1..50 LIMIT 2 RETURN i, rows: [1, 2], stats: {full_count: null}}

- name: no-rule-of-the-optimiser-changes-a-result
  about: Disabling all optimizer rules changes the plan but not the rows.
  each:
  - {id: with-rules, with: {rules: ["+all"], followed: {$$gt: 0}}}
  - {id: without, with: {rules: ["-all"], followed: 0}}
  steps:
  - call: explain
    args: {query: &adults 'FOR p IN people FILTER p.city == "Bonn" AND p.age > 1 + 1 SORT p.age LIMIT 1 RETURN {name: p.name}', options: &rules {optimizer: {rules: "${with.rules}"}}}
    value: {$$subset: {rules: {$$len: "${with.followed}"}}}
  - {query: *adults, options: *rules, rows: [{name: Alice}]}

- name: documents-are-written
  about: INSERT, UPDATE, REPLACE, REMOVE and UPSERT take effect and are counted in the statistics.
  steps:
  - {query: "INSERT {_key: 'dora', age: 7} INTO people RETURN NEW._key", rows: [dora], stats: {writes_executed: 1}}
  - {query: "UPDATE 'dora' WITH {city: 'Ulm'} IN people RETURN [OLD.city, NEW.age, NEW.city]", rows: [[null, 7, Ulm]]}
  - {query: "REPLACE 'dora' WITH {n: 1} IN people RETURN UNSET(NEW, '_rev')", rows: [{_key: dora, _id: people/dora, n: 1}]}
  - {query: "UPSERT {_key: 'dora'} INSERT {n: 0} UPDATE {n: OLD.n + 1} IN people RETURN NEW.n", rows: [2]}
  - {query: FOR p IN people FILTER p.n == null REMOVE p IN people, rows: [], stats: {writes_executed: 3}}
  - {query: FOR p IN people RETURN p._key, rows: [dora]}

- name: a-query-that-fails-writes-nothing
  about: A query is one transaction over all its collections and shards.
  steps:
  - query: "FOR p IN people UPDATE p WITH {age: 0} IN people RETURN p._key == 'cem' ? FAIL('stop') : 1"
    options: {atomic: true}
    error: {type: Query, code: query_failed, error_num: 1569}
  - {query: FOR p IN people SORT p.age RETURN p.age, rows: [25, 31, 40]}

- name: a-large-query-is-atomic-unless-it-asks-for-batches
  about: A query that fails after 10,000 documents has written nothing. With in_batches, it says what it has written.
  steps:
  - query: "FOR i IN 1..10002 INSERT {_key: i < 10002 ? TO_STRING(i) : 'bob'} INTO people"
    error: {type: DuplicateKey, code: query_conflict}
  - {query: RETURN LENGTH(people), rows: [3]}
  - query: "UPDATE 'bob' WITH {} IN people RETURN LENGTH(MD5(NEW._rev))"
    error: {type: Query, code: query_unsupported}
  - query: "UPDATE 'bob' WITH {} IN people RETURN LENGTH(MD5(NEW._rev))"
    options: {in_batches: true}
    rows: [32]
    stats: {writes_in_parts: true}
    warnings: []

- name: a-write-fails-where-a-read-warns
  about: A query that writes does not go on with null in place of an invalid value.
  steps:
  - {query: "FOR p IN people UPDATE p WITH {age: p.age / 0} IN people", error: {type: Query, code: query_failed, error_num: 1562}}
  - {query: FOR p IN people SORT p.age RETURN p.age, rows: [25, 31, 40]}

- name: what-a-query-wrote-an-entity-call-reads
  about: Queries and entity calls see the same documents, under the same names.
  requires: {features: [names]}
  steps:
  - {query: "INSERT {_key: 'dora', age: 7} INTO people", rows: []}
  - {call: get, args: {model: document, collection: people, uuid: dora}, value: {age: 7}}
  - {call: put, args: {model: document, collection: people, uuid: dora, data: {age: 8}}, value: {$$subset: {created: false}}}
  - {query: "RETURN DOCUMENT('people/dora').age", rows: [8]}

- name: a-query-is-explained
  about: Explain returns the plan as text and as structured steps, without executing the query.
  steps:
  - call: explain
    args: {query: FOR p IN people FILTER p.age > @age RETURN p.name, params: {age: 30}}
    value:
      $$subset:
        text: {$$contains: FILTER}
        steps: {$$contains: {$$subset: {operation: FOR}}}
        collections: [{name: people, access: read}]
  - {call: explain, args: {query: FOR p IN people REMOVE p IN people}, value: {$$subset: {collections: [{name: people, access: write}]}}}
  - {query: RETURN LENGTH(people), rows: [3]}

- name: the-language-is-known
  about: The server lists the language's keywords for editors.
  steps:
  - call: query_language
    value: {$$subset: {keywords: {$$contains: COLLECT}, functions: {$$contains: {$$subset: {name: LENGTH}}}}}
