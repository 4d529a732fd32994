suite: collections
about: Creating, describing, changing, counting, listing and dropping collections.
defaults: {client: {max_retries: 0}}
cases:
- name: create-a-collection
  about: Collections of every model can be created. Omitted options take their defaults.
  operation: createCollection
  each:
  - {id: relational, with: {model: relational}}
  - {id: document, with: {model: document}}
  - {id: graph, with: {model: graph}}
  - {id: vector, with: {model: vector}}
  - {id: timeseries, with: {model: timeseries}}
  given: {namespaces: [{name: "${namespace}"}]}
  call: {op: create_collection, args: {name: things, model: "${with.model}"}}
  request:
    method: POST
    path: "/namespaces/${namespace}/collections"
    headers:
      Content-Type: {$$regex: "^application/json", example: application/json}
      Idempotency-Key: {$$regex: "^[!-~]{1,255}$", example: "k-${uuid.a}"}
    json: {$$subset: {name: things, model: "${with.model}"}, example: {name: things, model: "${with.model}"}}
  response:
    status: 201
    json:
      name: things
      namespace: "${namespace}"
      model: "${with.model}"
      id: {$$gte: 1, example: 7}
      options: {description: "", cache_max_age_s: 0, change_feed: true}
      created_at: &moment {$$regex: "^20[0-9]{2}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}(\\.[0-9]+)?Z$", example: "2026-11-23T08:15:30.125Z"}
  value:
    name: things
    namespace: "${namespace}"
    model: "${with.model}"
    id: 7
    options: {description: "", cache_max_age_s: 0, change_feed: true}
    created_at: &told {$$regex: "^2026-11-23T08:15:30\\.1250*(Z|\\+00:00)$"}

- name: create-a-collection-with-options
  about: Only the given options are sent, and the response has all of them.
  operation: createCollection
  each:
  - {id: all, with: {options: {description: "Städte 🏙", cache_max_age_s: 86400, change_feed: false}, made: {description: "Städte 🏙", cache_max_age_s: 86400, change_feed: false}}}
  - {id: one, with: {options: {cache_max_age_s: 60}, made: {description: "", cache_max_age_s: 60, change_feed: true}}}
  - {id: falsy-ones, with: {options: {description: "", cache_max_age_s: 0, change_feed: false}, made: {description: "", cache_max_age_s: 0, change_feed: false}}}
  given: {namespaces: [{name: "${namespace}"}]}
  call: {op: create_collection, args: {name: things, model: document, options: "${with.options}"}}
  request:
    method: POST
    path: "/namespaces/${namespace}/collections"
    headers: {Content-Type: {$$regex: "^application/json", example: application/json}}
    json: {name: things, model: document, options: "${with.options}"}
  response:
    status: 201
    json: &made {name: things, namespace: "${namespace}", model: document, id: {$$gte: 1, example: 7}, options: "${with.made}", created_at: *moment}
  value: &seen {name: things, namespace: "${namespace}", model: document, id: 7, options: "${with.made}", created_at: *told}

- name: a-name-that-is-taken-is-refused
  about: Names are unique in a namespace across models.
  operation: createCollection
  each:
  - {id: same-model, with: {model: document, code: collection_exists, type: AlreadyExists}}
  - {id: another-model, with: {model: graph, code: collection_model_mismatch, type: ModelMismatch}}
  given: {collections: [{name: things, model: document}]}
  call: {op: create_collection, args: {name: things, model: "${with.model}", options: {cache_max_age_s: 1}}}
  request: {method: POST, path: "/namespaces/${namespace}/collections", headers: {Content-Type: {$$exists: true, example: application/json}}, json: {name: things, model: "${with.model}", options: {cache_max_age_s: 1}}}
  response: {status: 409, problem: {code: "${with.code}", status: 409, retryable: false}}
  error: {kind: api, type: "${with.type}", code: "${with.code}", status: 409, retryable: false}

- name: what-is-no-collection-is-not-created
  about: The body is checked as a whole.
  operation: createCollection
  each:
  - {id: no-name, with: {json: {model: document}}}
  - {id: no-model, with: {json: {name: things}}}
  - {id: unknown-model, with: {json: {name: things, model: cube}}}
  - {id: a-slash, with: {json: {name: "a/b", model: document}}}
  - {id: an-unknown-option, with: {json: {name: things, model: document, options: {ttl: 1}}}}
  - {id: a-negative-age, with: {json: {name: things, model: document, options: {cache_max_age_s: -1}}}}
  - {id: an-age-of-more-than-a-day, with: {json: {name: things, model: document, options: {cache_max_age_s: 86401}}}}
  - {id: a-fractional-age, with: {json: {name: things, model: document, options: {cache_max_age_s: 1.5}}}}
  - {id: a-long-description, with: {json: {name: things, model: document, options: {description: {$make: {text: 1001}}}}}}
  - {id: an-id, with: {json: {name: things, model: document, id: 5}}}
  given: {namespaces: [{name: "${namespace}"}]}
  request: {method: POST, path: "/namespaces/${namespace}/collections", headers: {Content-Type: application/json}, json: "${with.json}"}
  response: {status: 400, problem: {code: invalid_body, status: 400, retryable: false, pointer: {$$type: text}}}

- name: an-unknown-model-is-not-sent
  about: An SDK knows the five models.
  operation: createCollection
  on: scripted
  call: {op: create_collection, args: {name: things, model: cube}}
  error: {kind: configuration, type: Configuration}

- name: describe-a-collection
  about: Model, options, and when it was created.
  operation: getCollection
  each:
  - {id: plain, with: {options: {}, made: {description: "", cache_max_age_s: 0, change_feed: true}}}
  - {id: with-options, with: {options: {description: Airports., cache_max_age_s: 60, change_feed: false}, made: {description: Airports., cache_max_age_s: 60, change_feed: false}}}
  given: {collections: [{name: things, model: document, options: "${with.options}"}]}
  call: {op: get_collection, args: {name: things}}
  request: {method: GET, path: "/namespaces/${namespace}/collections/things"}
  response: {status: 200, json: *made}
  value: *seen

- name: a-collection-of-another-namespace
  about: A call may name a namespace other than the client's.
  operation: getCollection
  given: {collections: [{name: things, namespace: "${namespace}-b", model: graph}]}
  call: {op: get_collection, args: {name: things, namespace: "${namespace}-b"}}
  request: {method: GET, path: "/namespaces/${namespace}-b/collections/things"}
  response:
    status: 200
    json: {name: things, namespace: "${namespace}-b", model: graph, id: {$$gte: 1, example: 7}, options: {description: "", cache_max_age_s: 0, change_feed: true}, created_at: *moment}
  value: {$$subset: {namespace: "${namespace}-b", model: graph}}

- name: the-first-write-makes-the-collection
  about: An automatically created collection has the URN's model.
  operation: getCollection
  given: {entities: [{urn: "urn:themis:timeseries:${namespace}:weather:${uuid.a}", doc: {}}]}
  request: {method: GET, path: "/namespaces/${namespace}/collections/weather"}
  response: {status: 200, json: {$$subset: {name: weather, model: timeseries}}}

- name: a-collection-that-is-not-there-is-an-error
  about: The error tells a missing collection from a missing namespace.
  operation: getCollection
  each:
  - {id: collection, with: {given: {namespaces: [{name: "${namespace}"}]}, code: collection_not_found, type: CollectionNotFound}}
  - {id: namespace, with: {given: {}, code: namespace_not_found, type: NamespaceNotFound}}
  given: "${with.given}"
  call: {op: get_collection, args: {name: things}}
  request: {method: GET, path: "/namespaces/${namespace}/collections/things"}
  response: &missing {status: 404, problem: {code: "${with.code}", status: 404, retryable: false}}
  error: &missing_error {kind: api, type: "${with.type}", code: "${with.code}", status: 404, retryable: false}

- name: alter-what-is-not-there
  about: Altering a missing collection is an error.
  operation: alterCollection
  each: &missing_each
  - {id: collection, with: {given: {namespaces: [{name: "${namespace}"}]}, code: collection_not_found, type: CollectionNotFound}}
  - {id: namespace, with: {given: {}, code: namespace_not_found, type: NamespaceNotFound}}
  given: "${with.given}"
  call: {op: alter_collection, args: {name: things, options: {description: x}}}
  request: {method: PATCH, path: "/namespaces/${namespace}/collections/things", headers: {Content-Type: {$$exists: true, example: application/json}}, json: {options: {description: x}}}
  response: *missing
  error: *missing_error

- name: drop-what-is-not-there
  about: Dropping a missing collection is an error.
  operation: dropCollection
  each: *missing_each
  given: "${with.given}"
  call: {op: drop_collection, args: {name: things}}
  request: {method: DELETE, path: "/namespaces/${namespace}/collections/things"}
  response: *missing
  error: *missing_error

- name: count-what-is-not-there
  about: Counting a missing collection is an error, not zero.
  operation: countCollection
  each: *missing_each
  given: "${with.given}"
  call: {op: count_collection, args: {name: things}}
  request: {method: GET, path: "/namespaces/${namespace}/collections/things/count"}
  response: *missing
  error: *missing_error

- name: list-the-collections-of-an-unknown-namespace
  about: Listing a missing namespace is an error, not an empty list.
  operation: listCollections
  call: {op: list_collections, args: {}}
  request: {method: GET, path: {$$regex: "^/namespaces/${namespace}/collections(\\?limit=[0-9]+)?$", example: "/namespaces/${namespace}/collections"}}
  response: {status: 404, problem: {code: namespace_not_found, status: 404, retryable: false}}
  error: {kind: api, type: NamespaceNotFound, code: namespace_not_found, status: 404, retryable: false}

- name: create-in-an-unknown-namespace
  about: This applies where a write does not create the namespace automatically.
  operation: createCollection
  on: scripted
  call: {op: create_collection, args: {name: things, model: document, options: {change_feed: true}}}
  request: {method: POST, path: "/namespaces/${namespace}/collections", headers: {Content-Type: {$$exists: true, example: application/json}}, json: {name: things, model: document, options: {change_feed: true}}}
  response: {status: 404, problem: {code: namespace_not_found, status: 404, retryable: false}}
  error: {kind: api, type: NamespaceNotFound, code: namespace_not_found, status: 404, retryable: false}

- name: change-a-collection
  about: Omitted options are unchanged.
  operation: alterCollection
  each:
  - {id: description, with: {options: {description: New.}, made: {description: New., cache_max_age_s: 60, change_feed: false}}}
  - {id: cache, with: {options: {cache_max_age_s: 0}, made: {description: Old., cache_max_age_s: 0, change_feed: false}}}
  - {id: change-feed, with: {options: {change_feed: true}, made: {description: Old., cache_max_age_s: 60, change_feed: true}}}
  - {id: all, with: {options: {description: "", cache_max_age_s: 1, change_feed: false}, made: {description: "", cache_max_age_s: 1, change_feed: false}}}
  given: {collections: [{name: things, model: document, options: {description: Old., cache_max_age_s: 60, change_feed: false}}]}
  call: {op: alter_collection, args: {name: things, options: "${with.options}"}}
  request:
    method: PATCH
    path: "/namespaces/${namespace}/collections/things"
    headers:
      Content-Type: {$$regex: "^application/json", example: application/json}
      Idempotency-Key: {$$regex: "^[!-~]{1,255}$", example: "k-${uuid.a}"}
    json: {options: "${with.options}"}
  response: {status: 200, json: *made}
  value: *seen

- name: what-is-no-change-is-refused
  about: A collection's model cannot be changed.
  operation: alterCollection
  each:
  - {id: no-options, with: {json: {}}}
  - {id: a-model, with: {json: {model: graph, options: {}}}}
  - {id: a-name, with: {json: {name: others, options: {}}}}
  - {id: an-unknown-option, with: {json: {options: {ttl: 1}}}}
  - {id: a-text-as-age, with: {json: {options: {cache_max_age_s: "60"}}}}
  given: {collections: [{name: things, model: document}]}
  request: {method: PATCH, path: "/namespaces/${namespace}/collections/things", headers: {Content-Type: application/json}, json: "${with.json}"}
  response: {status: 400, problem: {code: invalid_body, status: 400, retryable: false}}

- name: documents-may-be-kept-as-long-as-the-option-says
  about: cache_max_age_s becomes Cache-Control.
  operation: getEntity
  given:
    collections: [{name: things, model: document, options: {cache_max_age_s: 60}}]
    entities: [{urn: "${urn.a}", doc: {}, version: 1000}]
  call: {op: get, args: {urn: "${urn.a}"}}
  request: {method: GET, path: "/entity/${quoted.a}"}
  response: {status: 200, headers: {ETag: {$$exists: true, example: '"1000"'}, Cache-Control: "private, max-age=60"}, json: {}}
  value: {}

- name: drop-a-collection
  about: Dropping a collection deletes its data.
  operation: dropCollection
  given: {entities: [{urn: "${urn.a}", doc: {}}]}
  call: {op: drop_collection, args: {name: things}}
  request:
    method: DELETE
    path: "/namespaces/${namespace}/collections/things"
    headers: {Idempotency-Key: {$$regex: "^[!-~]{1,255}$", example: "k-${uuid.a}"}}
  response: {status: 200, json: {dropped: things, write_id: {$$regex: "^[0-9a-f]{16}$", example: 7f3a9c01d2e4b856}}}
  value: null

- name: count-the-entities
  about: The sum, and the count of each shard in the order of their ids.
  operation: countCollection
  given: {entities: [{urn: "${urn.a}", doc: {}, version: 1000}, {urn: "${urn.b}", doc: {}, version: 1001}]}
  call: {op: count_collection, args: {name: things}}
  request: {method: GET, path: "/namespaces/${namespace}/collections/things/count"}
  response:
    status: 200
    headers: {Themis-Role: leader, Themis-Lag-Ms: "0"}
    json:
      count: 2
      shards: {$$all: {shard_id: {$$type: text}, count: {$$gte: 0}}, example: [{shard_id: shard_001, count: 2}, {shard_id: shard_002, count: 0}]}
  value: {count: 2, shards: [{shard_id: shard_001, count: 2}, {shard_id: shard_002, count: 0}]}

- name: count-says-how-fresh-it-must-be
  about: A count takes the same parameters as a read.
  operation: countCollection
  each:
  - {id: strong, with: {args: {name: things, consistency: strong}, query: "?consistency=strong"}}
  - {id: bounded, with: {args: {name: things, consistency: bounded, max_lag_ms: 100}, query: "?consistency=bounded&max_lag_ms=100"}}
  - {id: eventual, with: {args: {name: things, consistency: eventual}, query: "?consistency=eventual"}}
  given: {collections: [{name: things, model: document}]}
  call: {op: count_collection, args: "${with.args}"}
  request: {method: GET, path: "/namespaces/${namespace}/collections/things/count${with.query}"}
  response: {status: 200, json: {count: 0, shards: {$$type: list, example: []}}}
  value: {count: 0, shards: []}

- name: list-the-collections
  about: An SDK returns all collections, sorted by name.
  operation: listCollections
  given: {collections: [{name: b, model: graph}, {name: a, model: document, options: {cache_max_age_s: 60}}]}
  call: {op: list_collections, args: {}}
  request: {method: GET, path: {$$regex: "^/namespaces/${namespace}/collections(\\?limit=[0-9]+)?$", example: "/namespaces/${namespace}/collections"}}
  response:
    status: 200
    json:
      items:
      - {name: a, namespace: "${namespace}", model: document, id: {$$gte: 1, example: 8}, options: {description: "", cache_max_age_s: 60, change_feed: true}, created_at: *moment}
      - {name: b, namespace: "${namespace}", model: graph, id: {$$gte: 1, example: 7}, options: {description: "", cache_max_age_s: 0, change_feed: true}, created_at: *moment}
  value:
  - {name: a, namespace: "${namespace}", model: document, id: 8, options: {description: "", cache_max_age_s: 60, change_feed: true}, created_at: *told}
  - {name: b, namespace: "${namespace}", model: graph, id: 7, options: {description: "", cache_max_age_s: 0, change_feed: true}, created_at: *told}

- name: a-namespace-without-collections
  about: An empty list.
  operation: listCollections
  given: {namespaces: [{name: "${namespace}"}]}
  call: {op: list_collections, args: {namespace: "${namespace}"}}
  request: {method: GET, path: {$$regex: "^/namespaces/${namespace}/collections(\\?limit=[0-9]+)?$", example: "/namespaces/${namespace}/collections?limit=1000"}}
  response: {status: 200, json: {items: []}}
  value: []

- name: a-page-of-collections
  about: Listings take limit and cursor. Every page but the last has a cursor.
  operation: listCollections
  given: {collections: [{name: b, model: graph}, {name: a, model: document}]}
  request: {method: GET, path: "/namespaces/${namespace}/collections?limit=1"}
  response: {status: 200, json: {items: [{$$subset: {name: a}}], cursor: {$$regex: "^[A-Za-z0-9_=-]+$"}}}

- name: a-page-that-cannot-be
  about: The parameters of listings are checked.
  operation: listCollections
  each:
  - {id: no-items, with: {query: "limit=0", code: invalid_parameter, parameter: limit}}
  - {id: too-many-items, with: {query: "limit=1001", code: invalid_parameter, parameter: limit}}
  - {id: a-made-up-cursor, with: {query: "cursor=abcd", code: invalid_cursor, parameter: cursor}}
  - {id: an-unknown-parameter, with: {query: "model=graph", code: invalid_parameter, parameter: model}}
  given: {namespaces: [{name: "${namespace}"}]}
  request: {method: GET, path: "/namespaces/${namespace}/collections?${with.query}"}
  response: {status: 400, problem: {code: "${with.code}", status: 400, retryable: false, parameter: "${with.parameter}"}}
