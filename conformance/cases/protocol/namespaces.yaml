suite: namespaces
about: Creating, describing, changing, listing and dropping namespaces.
defaults: {client: {max_retries: 0}}
cases:
- name: create-a-namespace
  about: 201 returns the namespace with all options. Omitted options take their defaults.
  operation: createNamespace
  each:
  - {id: plain, with: {args: {name: "${namespace}-n"}, json: {$$subset: {name: "${namespace}-n"}, example: {name: "${namespace}-n"}}, made: true}}
  - {id: strict, with: {args: {name: "${namespace}-n", options: {auto_create_collections: false}}, json: {name: "${namespace}-n", options: {auto_create_collections: false}}, made: false}}
  - {id: open, with: {args: {name: "${namespace}-n", options: {auto_create_collections: true}}, json: {name: "${namespace}-n", options: {auto_create_collections: true}}, made: true}}
  call: {op: create_namespace, args: "${with.args}"}
  request:
    method: POST
    path: /namespaces
    headers:
      Content-Type: {$$regex: "^application/json", example: application/json}
      Idempotency-Key: {$$regex: "^[!-~]{1,255}$", example: "k-${uuid.a}"}
    json: "${with.json}"
  response:
    status: 201
    json: {name: "${namespace}-n", options: {auto_create_collections: "${with.made}"}, placement: &sent {$$unset_or_matches: hashed, example: hashed}, created_at: &moment {$$regex: "^20[0-9]{2}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}(\\.[0-9]+)?Z$", example: "2026-11-23T08:15:30.125Z"}}
  value: {name: "${namespace}-n", options: {auto_create_collections: "${with.made}"}, placement: &hashed {$$unset_or_matches: hashed}, created_at: &told {$$regex: "^2026-11-23T08:15:30\\.1250*(Z|\\+00:00)$"}}

- name: a-name-that-is-taken-is-refused
  about: A name is taken whether its namespace was created explicitly or by a write.
  operation: createNamespace
  each:
  - {id: created, with: {given: {namespaces: [{name: "${namespace}"}]}}}
  - {id: written-into, with: {given: {entities: [{urn: "${urn.a}", doc: {}}]}}}
  given: "${with.given}"
  call: {op: create_namespace, args: {name: "${namespace}", options: {auto_create_collections: true}}}
  request: {method: POST, path: /namespaces, headers: {Content-Type: {$$exists: true, example: application/json}}, json: {name: "${namespace}", options: {auto_create_collections: true}}}
  response: {status: 409, problem: {code: namespace_exists, status: 409, retryable: false}}
  error: {kind: api, type: AlreadyExists, code: namespace_exists, status: 409, retryable: false}

- name: what-is-no-namespace-is-not-created
  about: Invalid names, unknown options and wrong option types are rejected.
  operation: createNamespace
  each:
  - {id: no-name, with: {json: {}}}
  - {id: empty-name, with: {json: {name: ""}}}
  - {id: a-space, with: {json: {name: "a b"}}}
  - {id: a-leading-dot, with: {json: {name: ".a"}}}
  - {id: an-umlaut, with: {json: {name: "bücher"}}}
  - {id: a-nul, with: {json: {name: "a\0"}}}
  - {id: a-line-feed, with: {json: {name: "a\n"}}}
  - {id: "64-characters", with: {json: {name: {$make: {text: 64}}}}}
  - {id: a-number, with: {json: {name: 7}}}
  - {id: an-unknown-member, with: {json: {name: "${namespace}", owner: me}}}
  - {id: an-unknown-option, with: {json: {name: "${namespace}", options: {colour: red}}}}
  - {id: a-text-for-an-option, with: {json: {name: "${namespace}", options: {auto_create_collections: "yes"}}}}
  - {id: null-for-an-option, with: {json: {name: "${namespace}", options: {auto_create_collections: null}}}}
  - {id: a-list, with: {json: []}}
  request: {method: POST, path: /namespaces, headers: {Content-Type: application/json}, json: "${with.json}"}
  response: {status: 400, problem: {code: invalid_body, status: 400, retryable: false, pointer: {$$type: text}}}

- name: the-longest-name-is-taken
  about: A name may have 63 characters.
  operation: createNamespace
  request: {method: POST, path: /namespaces, headers: {Content-Type: application/json}, json: {name: "${namespace}${namespace}${namespace}"}}
  response: {status: 201, json: {$$subset: {name: "${namespace}${namespace}${namespace}"}}}

- name: describe-a-namespace
  about: The response has the namespace's options and creation time.
  operation: getNamespace
  given: {namespaces: [{name: "${namespace}", options: {auto_create_collections: false}}]}
  call: {op: get_namespace, args: {name: "${namespace}"}}
  request: {method: GET, path: "/namespaces/${namespace}"}
  response: {status: 200, json: {name: "${namespace}", options: {auto_create_collections: false}, placement: *sent, created_at: *moment}}
  value: {name: "${namespace}", options: {auto_create_collections: false}, placement: *hashed, created_at: *told}

- name: an-unknown-namespace-is-an-error
  about: Unlike an entity, a namespace that is named is expected to exist.
  operation: getNamespace
  call: {op: get_namespace, args: {name: "${namespace}"}}
  request: {method: GET, path: "/namespaces/${namespace}"}
  response: {status: 404, problem: {code: namespace_not_found, status: 404, retryable: false, instance: "/namespaces/${namespace}"}}
  error: {kind: api, type: NamespaceNotFound, code: namespace_not_found, status: 404, retryable: false}

- name: change-a-namespace
  about: The response is the namespace as it is now.
  operation: alterNamespace
  each:
  - {id: "true", with: {before: false, after: true}}
  - {id: "false", with: {before: true, after: false}}
  - {id: the-same, with: {before: true, after: true}}
  given: {namespaces: [{name: "${namespace}", options: {auto_create_collections: "${with.before}"}}]}
  call: {op: alter_namespace, args: {name: "${namespace}", options: {auto_create_collections: "${with.after}"}}}
  request:
    method: PATCH
    path: "/namespaces/${namespace}"
    headers:
      Content-Type: {$$regex: "^application/json", example: application/json}
      Idempotency-Key: {$$regex: "^[!-~]{1,255}$", example: "k-${uuid.a}"}
    json: {options: {auto_create_collections: "${with.after}"}}
  response: {status: 200, json: {name: "${namespace}", options: {auto_create_collections: "${with.after}"}, placement: *sent, created_at: *moment}}
  value: {name: "${namespace}", options: {auto_create_collections: "${with.after}"}, placement: *hashed, created_at: *told}

- name: what-is-not-named-stays
  about: An empty change changes nothing.
  operation: alterNamespace
  given: {namespaces: [{name: "${namespace}", options: {auto_create_collections: false}}]}
  request: {method: PATCH, path: "/namespaces/${namespace}", headers: {Content-Type: application/json}, json: {options: {}}}
  response: {status: 200, json: {$$subset: {options: {auto_create_collections: false}}}}

- name: change-an-unknown-namespace
  about: Altering a missing namespace is an error.
  operation: alterNamespace
  call: {op: alter_namespace, args: {name: "${namespace}", options: {auto_create_collections: true}}}
  request: {method: PATCH, path: "/namespaces/${namespace}", headers: {Content-Type: {$$exists: true, example: application/json}}, json: {options: {auto_create_collections: true}}}
  response: {status: 404, problem: {code: namespace_not_found, status: 404, retryable: false}}
  error: {kind: api, type: NamespaceNotFound, code: namespace_not_found, status: 404, retryable: false}

- name: what-is-no-change-is-refused
  about: Option names and types are validated.
  operation: alterNamespace
  each:
  - {id: no-options, with: {json: {}}}
  - {id: another-name, with: {json: {name: x, options: {}}}}
  - {id: an-unknown-option, with: {json: {options: {colour: red}}}}
  - {id: a-number-for-an-option, with: {json: {options: {auto_create_collections: 1}}}}
  given: {namespaces: [{name: "${namespace}"}]}
  request: {method: PATCH, path: "/namespaces/${namespace}", headers: {Content-Type: application/json}, json: "${with.json}"}
  response: {status: 400, problem: {code: invalid_body, status: 400, retryable: false}}

- name: drop-an-empty-namespace
  about: The response names it; without force nothing else is dropped.
  operation: dropNamespace
  given: {namespaces: [{name: "${namespace}"}]}
  call: {op: drop_namespace, args: {name: "${namespace}"}}
  request:
    method: DELETE
    path: "/namespaces/${namespace}"
    headers: {Idempotency-Key: {$$regex: "^[!-~]{1,255}$", example: "k-${uuid.a}"}}
  response: {status: 200, json: {dropped: "${namespace}", write_id: {$$regex: "^[0-9a-f]{16}$", example: 7f3a9c01d2e4b856}}}
  value: null

- name: a-namespace-that-is-not-empty-is-kept
  about: A protection against dropping data by mistake.
  operation: dropNamespace
  given: {collections: [{name: things, model: document}]}
  call: {op: drop_namespace, args: {name: "${namespace}", force: false}}
  request: {method: DELETE, path: "/namespaces/${namespace}"}
  response: {status: 409, problem: {code: namespace_not_empty, status: 409, retryable: false}}
  error: {kind: api, type: NamespaceNotEmpty, code: namespace_not_empty, status: 409, retryable: false}

- name: drop-a-namespace-with-all-that-is-in-it
  about: force=true drops a namespace with its collections.
  operation: dropNamespace
  given: {entities: [{urn: "${urn.a}", doc: {}}]}
  call: {op: drop_namespace, args: {name: "${namespace}", force: true}}
  request: {method: DELETE, path: "/namespaces/${namespace}?force=true"}
  response: {status: 200, json: {dropped: "${namespace}", write_id: {$$regex: "^[0-9a-f]{16}$", example: 7f3a9c01d2e4b856}}}
  value: null

- name: drop-an-unknown-namespace
  about: Dropping a missing namespace is an error, even with force.
  operation: dropNamespace
  each:
  - {id: plain, with: {args: {name: "${namespace}"}, query: ""}}
  - {id: force, with: {args: {name: "${namespace}", force: true}, query: "?force=true"}}
  call: {op: drop_namespace, args: "${with.args}"}
  request: {method: DELETE, path: "/namespaces/${namespace}${with.query}"}
  response: {status: 404, problem: {code: namespace_not_found, status: 404, retryable: false}}
  error: {kind: api, type: NamespaceNotFound, code: namespace_not_found, status: 404, retryable: false}

- name: force-is-true-or-false
  about: Any other value of force is rejected before anything is dropped.
  operation: dropNamespace
  each:
  - {id: "1", with: {query: "?force=1"}}
  - {id: capitals, with: {query: "?force=True"}}
  - {id: empty, with: {query: "?force="}}
  - {id: twice, with: {query: "?force=true&force=false"}}
  given: {namespaces: [{name: "${namespace}"}]}
  request: {method: DELETE, path: "/namespaces/${namespace}${with.query}"}
  response: {status: 400, problem: {code: invalid_parameter, status: 400, parameter: force}}

- name: list-the-namespaces
  about: An SDK returns all namespaces, regardless of page size.
  operation: listNamespaces
  on: scripted
  call: {op: list_namespaces, args: {}}
  request: {method: GET, path: {$$regex: "^/namespaces(\\?limit=[0-9]+)?$"}}
  response:
    status: 200
    json:
      items:
      - {name: default, options: {auto_create_collections: true}, created_at: "2026-11-23T08:15:30.125Z"}
      - {name: "${namespace}", options: {auto_create_collections: false}, created_at: "2026-11-23T08:15:30.125Z"}
  value:
  - {name: default, options: {auto_create_collections: true}, created_at: *told}
  - {name: "${namespace}", options: {auto_create_collections: false}, created_at: *told}

- name: a-page-of-namespaces
  about: Namespaces are sorted by name. limit must be 1 to 1000.
  operation: listNamespaces
  each:
  - {id: by-default, with: {query: "", items: {$$type: list}}}
  - {id: one, with: {query: "?limit=1", items: {$$len: 1}}}
  - {id: the-most, with: {query: "?limit=1000", items: {$$contains: {$$subset: {name: "${namespace}"}}}}}
  given: {namespaces: [{name: "${namespace}"}]}
  request: {method: GET, path: "/namespaces${with.query}"}
  response: {status: 200, json: {$$subset: {items: "${with.items}"}}}

- name: a-page-that-cannot-be
  about: The parameters of listings are checked.
  operation: listNamespaces
  each:
  - {id: no-items, with: {query: "limit=0", code: invalid_parameter, parameter: limit}}
  - {id: too-many-items, with: {query: "limit=1001", code: invalid_parameter, parameter: limit}}
  - {id: a-word, with: {query: "limit=all", code: invalid_parameter, parameter: limit}}
  - {id: an-exponent, with: {query: "limit=1e2", code: invalid_parameter, parameter: limit}}
  - {id: empty-limit, with: {query: "limit=", code: invalid_parameter, parameter: limit}}
  - {id: a-made-up-cursor, with: {query: "cursor=abcd", code: invalid_cursor, parameter: cursor}}
  - {id: an-empty-cursor, with: {query: "cursor=", code: invalid_parameter, parameter: cursor}}
  - {id: an-unknown-parameter, with: {query: "offset=1", code: invalid_parameter, parameter: offset}}
  request: {method: GET, path: "/namespaces?${with.query}"}
  response: {status: 400, problem: {code: "${with.code}", status: 400, retryable: false, parameter: "${with.parameter}"}}
