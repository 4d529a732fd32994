# Every error ThemisDB answers, once. From this file come the error table of the server, the enums of the SDKs, the
# examples of the error responses in the bundled OpenAPI document, and docs/reference/errors.md (python -m tools.codegen).
#
# code       stable for ever: programs switch on it
# status     the HTTP status; for an item of a batch, the status the same failure would have had on its own
# title      a short name that does not change from occurrence to occurrence (RFC 9457, section 3.1.4)
# meaning    what the code tells the caller
# cause      what usually brings it about
# remedy     what to do
# retryable  "yes": the same request may be sent again, after Retry-After if there is one; "no": it will fail again;
#            "with_key": only if it carried an Idempotency-Key
# scope      "request" (default): a whole answer; "item": only inside the items of a batch answer; "peer": only from node
#            to node, on the peer port (a node that joins is told it; no operation answers it, and SDKs do not have it)
# example    the members of an example problem beyond those that follow from the code
errors:
  # 400 ---------------------------------------------------------------------------------------------------------------
  - code: bad_request
    status: 400
    title: Bad request
    meaning: The request is not valid HTTP.
    cause: A malformed request line or header, both Transfer-Encoding and Content-Length, a path with NUL bytes or broken percent-encoding.
    remedy: Fix the client or proxy. The server closes the connection after this response.
    retryable: "no"
    example:
      detail: The request has both Transfer-Encoding and Content-Length.
  - code: invalid_urn
    status: 400
    title: Invalid URN
    meaning: The string is not a ThemisDB URN. `position` is the offset of the first invalid character.
    cause: An unknown model, a name with a character outside the grammar, a uuid of the wrong length, the nil uuid, or a URN percent-encoded twice.
    remedy: "Build URNs with the SDK's Urn type; the form is urn:themis:{model}:{namespace}:{collection}:{uuid}."
    retryable: "no"
    example:
      detail: "The model must be one of relational, document, graph, vector, timeseries: 'documents' is none of them."
      instance: /entity/urn%3Athemis%3Adocuments%3Adefault%3Ausers%3A550e8400-e29b-41d4-a716-446655440000
      position: 11
  - code: invalid_name
    status: 400
    title: Invalid name
    meaning: The string is not a valid entity name, or does not map to the uuid in the URN.
    cause: A slash or a control character, more than 254 bytes, or a mistyped uuid.
    remedy: Correct the name. The SDKs check names before they send them.
    retryable: "no"
    example:
      detail: "'a/b' cannot be a name: it has a slash"
  - code: invalid_json
    status: 400
    title: Invalid JSON
    meaning: The body is not JSON (RFC 8259) in UTF-8. `position` is the byte offset where parsing stopped.
    cause: A truncated body, a trailing comma, NaN or Infinity, a lone surrogate, a byte that is not UTF-8, or an empty body.
    remedy: Serialize with a JSON library, with allow_nan or its equivalent disabled.
    retryable: "no"
    example:
      detail: "The body is not JSON: unexpected end of input at byte 17."
      position: 17
  - code: invalid_body
    status: 400
    title: Invalid body
    meaning: The body is JSON, but does not match the operation's schema. `pointer` locates the problem (RFC 6901).
    cause: A missing or unknown member, a value of the wrong type or outside its limits, both `urns` and `items` in one batch delete.
    remedy: Compare the body with the operation's request schema.
    retryable: "no"
    example:
      detail: "Expected an integer >= 0 at /items/3/if_match, got a string."
      pointer: /items/3/if_match
      instance: /batch/put
  - code: invalid_parameter
    status: 400
    title: Invalid parameter
    meaning: A path or query parameter has a value outside its type, range or set. `parameter` names it.
    cause: "limit=0, consistency=strict, a parameter given twice, or one that the operation does not know."
    remedy: Correct the parameter; `allowed` lists the values where there is a closed set.
    retryable: "no"
    example:
      detail: "The parameter 'consistency' must be one of strong, bounded, eventual, snapshot."
      parameter: consistency
      allowed: [strong, bounded, eventual, snapshot]
  - code: invalid_header
    status: 400
    title: Invalid header
    meaning: A request header has an invalid value. `parameter` names the header.
    cause: An If-Match that is not a list of quoted versions, a weak tag in If-Match, an Idempotency-Key of more than 255 characters or with invisible ones.
    remedy: Send the ETag exactly as it was received, quotes included.
    retryable: "no"
    example:
      detail: "If-Match takes '*' or a list of quoted versions such as \"347839217664000\"."
      parameter: If-Match
  - code: invalid_cursor
    status: 400
    title: Invalid cursor
    meaning: The cursor was not issued by this cluster for this listing, or was altered.
    cause: A cursor used with another collection or other parameters, truncated in transit, or made up.
    remedy: Restart the listing without a cursor. Listing cursors never expire.
    retryable: "no"
    example:
      detail: The cursor belongs to another collection.
      parameter: cursor
      instance: /namespaces/default/collections/users/entities
  - code: invalid_position
    status: 400
    title: Invalid position
    meaning: The text is not a position in this collection's change feed.
    cause: A position of another collection, or one that was truncated or altered.
    remedy: Pass a position exactly as this feed returned it, or `start` or `now`.
    retryable: "no"
    example:
      detail: the position belongs to another collection than default/users; pass "start", "now", a time or a position from this collection's feed
      parameter: since
      instance: /namespaces/default/collections/users/changes
  - code: document_not_object
    status: 400
    title: Document is not an object
    meaning: A document or a merge patch must be a JSON object at its top level.
    cause: An array, a string, a number or null was sent as the document.
    remedy: "Wrap the value: {\"value\": [1, 2, 3]}."
    retryable: "no"
    example:
      detail: A document must be a JSON object, not an array.
  - code: reserved_attribute
    status: 400
    title: Reserved attribute
    meaning: The top-level names `_key`, `_id` and `_rev` are reserved and cannot be stored. `pointer` names the one found.
    cause: A document from a query or another database was written back unchanged.
    remedy: Drop these members before writing; the key is in the URN and the revision in the ETag.
    retryable: "no"
    example:
      detail: "The attribute '_key' is reserved."
      pointer: /_key
  - code: integer_out_of_range
    status: 400
    title: Integer out of range
    meaning: "An integer in the document fits neither int64 nor uint64 (-2^63 .. 2^64-1) and would lose digits."
    cause: A large identifier or a big decimal sent as a JSON number.
    remedy: Send it as a string.
    retryable: "no"
    example:
      detail: An integer of the document needs more than 64 bits.
      pointer: /serial
  - code: json_too_deep
    status: 400
    title: JSON nested too deeply
    meaning: Objects and arrays are nested deeper than `limit` levels (64 by default).
    cause: A serialised tree or linked list, or an attack on the parser.
    remedy: Flatten the document, or store the tree as a graph.
    retryable: "no"
    example:
      detail: The document is nested deeper than 64 levels.
      limit: 64
  - code: duplicate_key
    status: 400
    title: Duplicate key
    meaning: An object has the same member twice, and the server runs with limits.strict_json.
    cause: A hand-written serialiser. Outside strict mode the last member wins, as in most parsers.
    remedy: Send each member once.
    retryable: "no"
    example:
      detail: "The member 'name' occurs twice in one object."
      pointer: /name
  - code: unreadable_points
    status: 400
    title: Unreadable points
    meaning: Some points could not be parsed or stored; `detail` says which and why. The rest of the request was written.
    cause: Invalid line protocol, a measurement that is not a valid collection name, a field that changes from number to string, an invalid Prometheus message, a native histogram, or a point older than the collection's retention.
    remedy: Correct the points; retrying them unchanged fails again.
    retryable: "no"
    example:
      detail: "partial write: unable to parse 'cpu usage=x 1767225600000000000': invalid value 'x' (line 3) dropped=1"
      instance: /api/v2/write
  - code: query_syntax
    status: 400
    title: Query syntax error
    meaning: The query cannot be parsed. `line` and `column` locate the error, and `error_num` is the AQL error number.
    cause: A misspelled keyword, a missing bracket or quote, `=` instead of `==`, or an empty query.
    remedy: Correct the query at that position.
    retryable: "no"
    example:
      detail: 'expected IN after "FOR f"'
      error_num: 1501
      line: 1
      column: 7
  - code: query_invalid
    status: 400
    title: Invalid query
    meaning: The query parses but is semantically invalid. `line` and `column` locate the error, and `error_num` is the AQL error number.
    cause: An unknown variable or function, a wrong number of arguments, or a missing or unused bind parameter.
    remedy: Correct the query or its parameters.
    retryable: "no"
    example:
      detail: 'unknown variable or collection flight; did you mean flights?'
      error_num: 1203
      line: 1
      column: 10
  - code: query_unsupported
    status: 400
    title: Not supported
    meaning: The query uses an AQL feature that this server does not support. `detail` names it.
    cause: A view, or a function that needs an unsupported index type.
    remedy: Rewrite the query; the AQL reference lists the supported features.
    retryable: "no"
    example:
      detail: 'SEARCH is not supported: there are no views'
      error_num: 1501
      line: 1
      column: 1
  - code: query_failed
    status: 400
    title: Query failed
    meaning: The query failed during execution. `writes_executed` counts the documents already written, if any.
    cause: FAIL or ASSERT, a FOR over a non-array, an invalid value in a query that writes, a warning with `fail_on_warning`, or a temporary failure after some writes.
    remedy: Correct the query, or guard it against such data.
    retryable: "no"
    example:
      detail: "FOR requires an array or a collection, got a number"
      error_num: 1563
      line: 1
      column: 10
  - code: query_limit
    status: 400
    title: Query limit exceeded
    meaning: The query exceeded a time, memory or length limit. `detail` names the limit and `limit` is its value.
    cause: Sorting or grouping very many documents without a FILTER, a subquery per row over many rows, or a runaway regular expression.
    remedy: Process less data per query, or raise `options.max_runtime_ms`, `options.memory_limit` or the setting that the error names.
    retryable: "no"
    example:
      detail: "the query exceeded its time limit of 30 s (max_runtime_ms)"
      error_num: 1500
      limit: 30000
  # 401 ---------------------------------------------------------------------------------------------------------------
  - code: unauthenticated
    status: 401
    title: Not authenticated
    meaning: The request has no valid credentials, and the cluster enforces access control or the caller is not the user of a node on loopback.
    cause: No token, one that has expired or was revoked, or a client certificate whose name is not that of a user.
    remedy: Set THEMIS_TOKEN, or send the token in the Authorization header. Log in again if a session has ended.
    retryable: "no"
    example:
      detail: "The token is unknown, expired or revoked."
  - code: login_failed
    status: 401
    title: Login failed
    meaning: The user name or the password is wrong, or the code of an OIDC login is not accepted.
    cause: A typo, a removed user, or a user without a password.
    remedy: Try again, or have an admin set the password with `themis-admin user passwd`.
    retryable: "no"
    example:
      detail: "The user name or the password is wrong."
      instance: /access/login
  # 403 ---------------------------------------------------------------------------------------------------------------
  - code: forbidden
    status: 403
    title: Forbidden
    meaning: The caller lacks the role that the request needs.
    cause: A missing or revoked grant, or a token that is limited to reading or to other namespaces.
    remedy: Ask an admin for the role; `themis-admin whoami` shows what you have.
    retryable: "no"
    example:
      detail: "User 'ann' needs the role writer in namespace 'shop'."
  - code: password_change_required
    status: 403
    title: Password must be changed
    meaning: The password is right, but it is a one-time password. No session was opened.
    cause: The first login of `admin` in a new cluster, or after `themis-server reset-admin`.
    remedy: Log in again with a different `new_password`; `themis-admin login` asks for one.
    retryable: "no"
    example:
      detail: "This is a one-time password; log in again with a different new_password."
      instance: /access/login
  - code: join_token_invalid
    status: 403
    title: Join token not valid
    meaning: The join token is not valid for this cluster. The node was not admitted.
    cause: An expired or revoked token, another cluster's token, or a truncated token file.
    remedy: Create a new token with `themis-admin join-token create` and restart the node with it.
    retryable: "no"
    scope: peer
    example:
      detail: The join token is not one of this cluster, has expired or was revoked.
      instance: cluster.join
  - code: node_removed
    status: 403
    title: Node was removed
    meaning: The node with this data directory was removed from the cluster and cannot rejoin.
    cause: A node that was removed while it was down has been restarted.
    remedy: To reuse the machine, start it with an empty data directory and a join token.
    retryable: "no"
    scope: peer
    example:
      detail: The node node-2 was removed from this cluster.
      instance: cluster.join
  # 404 ---------------------------------------------------------------------------------------------------------------
  - code: route_not_found
    status: 404
    title: Route not found
    meaning: No operation has this path.
    cause: A typo, a URN whose reserved characters were not percent-encoded, or an operation of a newer server.
    remedy: Compare the path with /openapi.json of this server.
    retryable: "no"
    example:
      detail: "No operation has the path '/entities'."
      instance: /entities
  - code: entity_not_found
    status: 404
    title: Entity not found
    meaning: No entity has this URN.
    cause: It was never written, or it was deleted.
    remedy: None, if absence is expected; the SDKs return an empty value.
    retryable: "no"
    example:
      detail: There is no entity with this URN.
  - code: namespace_not_found
    status: 404
    title: Namespace not found
    meaning: There is no namespace of this name.
    cause: It was never created or was dropped, and catalog.auto_create_namespaces is off.
    remedy: Create it with createNamespace.
    retryable: "no"
    example:
      detail: "There is no namespace 'customer_a'."
      instance: /namespaces/customer_a
  - code: collection_not_found
    status: 404
    title: Collection not found
    meaning: There is no collection of this name in the namespace.
    cause: It was never created or was dropped, and automatic creation is disabled for the namespace or the server.
    remedy: Create it with createCollection, or enable auto_create_collections.
    retryable: "no"
    example:
      detail: "There is no collection 'users' in the namespace 'default'."
      instance: /namespaces/default/collections/users
  - code: unknown_collection
    status: 404
    title: Unknown collection
    meaning: A managed namespace has no collection of this name. Unlike `collection_not_found`, it never stands for an empty collection.
    cause: The name is misspelled, the collection was dropped, or the migration that declares it has not run.
    remedy: Correct the name, or declare the collection in a schema file or with createCollection.
    retryable: "no"
    example:
      detail: "There is no collection 'ordres' in the managed namespace 'shop'; did you mean 'orders'?"
      instance: /namespaces/shop/collections/ordres/count
  - code: index_not_found
    status: 404
    title: Index not found
    meaning: The collection has no index of this name.
    cause: It was never created, or was dropped.
    remedy: Check the name with listIndexes.
    retryable: "no"
    example:
      detail: "There is no index 'origin' of the collection 'flights'."
      instance: /namespaces/default/collections/flights/indexes/origin
  - code: schema_not_found
    status: 404
    title: Schema not found
    meaning: The collection has no schema.
    cause: No schema was set, or it was dropped.
    remedy: None, if the collection should be schemaless; otherwise call setSchema.
    retryable: "no"
    example:
      detail: "The collection 'users' has no schema."
      instance: /namespaces/default/collections/users/schema
  - code: node_not_found
    status: 404
    title: Node not found
    meaning: The cluster has no node of this id.
    cause: A typo, or a node that was removed.
    remedy: Compare with adminNodes (`themis-admin nodes`).
    retryable: "no"
    example:
      detail: "There is no node 'node-7'."
      instance: /api/admin/nodes/node-7
  - code: shard_not_found
    status: 404
    title: Shard not found
    meaning: The topology has no shard of this id.
    cause: A typo, or `metadata` on a cluster whose metadata is in etcd.
    remedy: Compare with adminShards (`themis-admin shards`).
    retryable: "no"
    example:
      detail: "There is no shard 'shard_099'."
      instance: /api/admin/shards/shard_099
  - code: join_token_not_found
    status: 404
    title: Join token not found
    meaning: No join token has this id.
    cause: It expired or was revoked, or the token itself was given instead of its id.
    remedy: None, if it was to be revoked; adminJoinTokens lists the valid tokens.
    retryable: "no"
    example:
      detail: "There is no join token '3f9a1c07'."
      instance: /api/admin/join-tokens/3f9a1c07
  - code: user_not_found
    status: 404
    title: User not found
    meaning: There is no user of this name.
    cause: A typo, or the user was removed.
    remedy: List the users with `themis-admin user list`.
    retryable: "no"
    example:
      detail: "There is no user 'ann'."
      instance: /access/users/ann
  - code: grant_not_found
    status: 404
    title: Grant not found
    meaning: The user has no grant of exactly this role in this namespace.
    cause: It was revoked already, or the user holds the role through a higher one or through `*`.
    remedy: List the grants with `themis-admin grants`, and revoke the one that is there.
    retryable: "no"
    example:
      detail: "User 'ann' has no grant of the role reader in 'shop'."
      instance: /access/users/ann/grants/reader
  - code: role_not_found
    status: 404
    title: Role not found
    meaning: The namespace has no role of this name.
    cause: It is misspelled, was removed, or belongs to another namespace.
    remedy: List the roles with `themis-admin role list`, or create it with `themis-admin role set`.
    retryable: "no"
    example:
      detail: "There is no role 'support' in namespace 'shop'."
      instance: /namespaces/shop/roles/support
  - code: token_not_found
    status: 404
    title: Token not found
    meaning: The caller manages no valid session or API token with this id.
    cause: It has expired, was revoked, or is another user's.
    remedy: List the tokens with `themis-admin token list`.
    retryable: "no"
    example:
      detail: "There is no token with the id 9c1f04d27be8a653."
      instance: /access/tokens/9c1f04d27be8a653
  - code: graph_not_found
    status: 404
    title: Graph not found
    meaning: There is no graph of this name in the namespace.
    cause: It was never created or has been dropped, or its name is misspelt.
    remedy: Create it, or check the name with listGraphs.
    retryable: "no"
    example:
      detail: "there is no graph 'network' in namespace 'default'"
      instance: /namespaces/default/graphs/network
  - code: downsampling_rule_not_found
    status: 404
    title: Downsampling rule not found
    meaning: No downsampling rule writes to this collection.
    cause: The rule or its target has been dropped, or the name is that of the source.
    remedy: Name the target of the rule, as listDownsamplingRules shows it.
    retryable: "no"
    example:
      detail: "no downsampling rule writes to 'cpu' in namespace 'metrics'; name the target of the rule"
      instance: /namespaces/metrics/downsampling/cpu
  - code: downsampling_rule_exists
    status: 409
    title: Downsampling rule exists
    meaning: A different downsampling rule already writes to this collection.
    cause: Two rules would overwrite each other's windows.
    remedy: Choose another target, or drop that rule first.
    retryable: "no"
    example:
      detail: "'cpu_hourly' already gets windows of 1h from 'cpu' by a different rule; choose another target, or drop that rule first"
      instance: /namespaces/metrics/downsampling
  - code: saved_query_not_found
    status: 404
    title: Saved query not found
    meaning: There is no saved query of this name in the namespace.
    cause: It was never saved or has been dropped, or its name is misspelt.
    remedy: Save it, or check the name with listSavedQueries.
    retryable: "no"
    example:
      detail: "there is no saved query 'delays' in namespace 'default'"
      instance: /namespaces/default/queries/delays
  - code: saved_query_limit
    status: 409
    title: Too many saved queries
    meaning: The namespace has reached its limit of saved queries.
    cause: A namespace holds at most 1,000.
    remedy: Drop some with dropSavedQuery.
    retryable: "no"
    example:
      detail: "namespace 'default' has too many saved queries (limit 1,000)"
      instance: /namespaces/default/queries/delays
  - code: cursor_not_found
    status: 404
    title: Cursor not found
    meaning: The cursor does not exist or has expired.
    cause: It was exhausted, closed or idle for too long, or its node restarted.
    remedy: Run the query again.
    retryable: "no"
    example:
      detail: "cursor not found: it expired after 60 s without a fetch (idle_ttl_s)"
      error_num: 1600
  - code: query_not_found
    status: 404
    title: Query not found
    meaning: There is no detached query with this id.
    cause: Its status has expired, or it belongs to another user.
    remedy: Check the id with listDetachedQueries.
    retryable: "no"
    example:
      detail: there is no detached query with this id, or its status has expired
  - code: query_rows_unavailable
    status: 409
    title: Query rows unavailable
    meaning: The detached query has no rows to return.
    cause: It has not succeeded, its rows have expired, or its node restarted.
    remedy: Check its status with getDetachedQuery.
    retryable: "no"
    example:
      detail: "the query has not succeeded: its state is running"
  - code: export_not_found
    status: 404
    title: Export not found
    meaning: The export URL does not exist or has expired.
    cause: It was already downloaded, expired unused or belongs to another node, or the node restarted.
    remedy: Create a new export with createExport and fetch its `url`.
    retryable: "no"
    example:
      detail: "there is no such export: a download URL is valid once, for 60 s, on the node that created it"
  - code: import_not_found
    status: 404
    title: Import not found
    meaning: The import does not exist or has expired.
    cause: It was deleted, was idle for too long, finished and was evicted, or its node restarted.
    remedy: Import the file again; rows already stored are not duplicated.
    retryable: "no"
    example:
      detail: "there is no such import: it was deleted, was idle for too long, or its node was restarted"
  # 405, 408 ----------------------------------------------------------------------------------------------------------
  - code: method_not_allowed
    status: 405
    title: Method not allowed
    meaning: The path does not support this method. `allowed` and the Allow header list the supported ones.
    cause: POST instead of PUT, or a method that no operation uses.
    remedy: Use one of the allowed methods.
    retryable: "no"
    example:
      detail: The path takes GET and HEAD, not TRACE.
      allowed: [GET, HEAD]
  - code: request_timeout
    status: 408
    title: Request timed out
    meaning: The request was not received completely in time and was not executed.
    cause: A slow or stalled sender, a broken network, a body shorter than its Content-Length.
    remedy: Retry on a new connection; the server closes this one.
    retryable: "yes"
    example:
      detail: The body did not arrive within 30 s.
      limit: 30
  # 409 ---------------------------------------------------------------------------------------------------------------
  - code: namespace_exists
    status: 409
    title: Namespace exists
    meaning: A namespace of this name exists already.
    cause: It was created before, perhaps by the first write into it.
    remedy: Use it as it is, or change its options with alterNamespace.
    retryable: "no"
    example:
      detail: "The namespace 'default' exists already."
      instance: /namespaces
  - code: collection_exists
    status: 409
    title: Collection exists
    meaning: A collection of this name and this model exists already in the namespace.
    cause: It was created before, perhaps by the first write into it.
    remedy: Use it as it is, or change its options with alterCollection.
    retryable: "no"
    example:
      detail: "The collection 'users' exists already."
      instance: /namespaces/default/collections
  - code: user_exists
    status: 409
    title: User exists
    meaning: A user of this name exists already.
    cause: It was created before, perhaps by an earlier attempt of this request.
    remedy: Choose another name, or set the password of the existing user.
    retryable: "no"
    example:
      detail: "The user 'ann' already exists."
      instance: /access/users
  - code: access_limit
    status: 409
    title: Too many users, grants or tokens
    meaning: The cluster has `limit` users, or the user has `limit` grants or API tokens.
    cause: Old ones were never removed.
    remedy: Remove some.
    retryable: "no"
    example:
      detail: "User 'ann' has too many API tokens (limit 100)."
      instance: /access/tokens
      limit: 100
  - code: admin_required
    status: 409
    title: An admin is required
    meaning: The change would leave an enforcing cluster without an admin of all namespaces who can get in.
    cause: Enforcing before there is such an admin, or removing the last one or its only credential.
    remedy: First run `themis-admin grant USER admin --namespace '*'` for a user with a password or a token, or create another token.
    retryable: "no"
    example:
      detail: "Nobody could manage the cluster."
      instance: /access/mode
  - code: backup_not_configured
    status: 409
    title: Backup not configured
    meaning: The node has no destination for backups.
    cause: The setting backup.destination is empty.
    remedy: Set it on every node, or let an admin of all namespaces take a backup with a destination.
    retryable: "no"
    example:
      detail: "This node has no backup.destination; set it on every node."
      instance: /api/admin/backups/request
  - code: backup_key_required
    status: 409
    title: Backup key required
    meaning: The node allows only encrypted backups.
    cause: The node has a master key or a backup key, and the backup was asked for without a key.
    remedy: Create a key with `themis-server keys new`, and pass it to `themis-admin backup create` with --backup-key-file.
    retryable: "no"
    example:
      detail: "This node allows only encrypted backups."
      instance: /api/admin/backups
  - code: restore_conflict
    status: 409
    title: Restore conflict
    meaning: A restore cannot go on with the cluster as it is.
    cause: A name is taken, a foreign key needs a collection that would be replaced, or a staging collection was changed.
    remedy: Follow the detail. Usually pass --overwrite, or restore one collection under another name.
    retryable: "no"
    example:
      detail: "The cluster already has the collection shop/orders; pass --overwrite to replace it."
      instance: /api/admin/restores
  - code: index_exists
    status: 409
    title: Index exists
    meaning: The collection has an index with this name and a different definition.
    cause: Indexes cannot be changed.
    remedy: Choose another name, or drop the existing index first.
    retryable: "no"
    example:
      detail: "The collection 'flights' has an index 'origin' already, over origin, dest."
      instance: /namespaces/default/collections/flights/indexes
  - code: index_limit
    status: 409
    title: Too many indexes
    meaning: The collection has reached its limit of `limit` indexes.
    cause: The number is limited because every index slows writes.
    remedy: Drop an unused index. A compound index also serves queries on its first field.
    retryable: "no"
    example:
      detail: A collection has at most 64 indexes.
      instance: /namespaces/default/collections/flights/indexes
      limit: 64
  - code: graph_exists
    status: 409
    title: Graph exists
    meaning: A graph of this name exists already in the namespace.
    cause: It was created before.
    remedy: Use it as it is, or drop it first; its collections stay.
    retryable: "no"
    example:
      detail: "there is a graph 'network' already"
      instance: /namespaces/default/graphs
  - code: collection_model_mismatch
    status: 409
    title: Collection has another model
    meaning: The collection's model differs from the one in the URN or request; `expected` is its actual model.
    cause: A collection's name is unique in its namespace across models, and its model is fixed at creation.
    remedy: Use the model that `expected` names, or another collection.
    retryable: "no"
    example:
      detail: "The collection 'users' has the model document, not graph."
      expected: document
  - code: foreign_key_violation
    status: 409
    title: Foreign key violation
    meaning: The write would leave `child` referring to a `parent` that does not exist. `constraint` is the foreign key, or the graph with integrity. Nothing was written.
    cause: A reference to a missing document, a value that cannot be a key, or the delete of a parent whose children restrict it.
    remedy: Write the parent first, or delete its children first; or do both in one transaction.
    retryable: "no"
    example:
      detail: "foreign key 'fk_customer' of collection 'orders' is violated: orders/o1 refers to customers/bob, which does not exist"
      constraint: fk_customer
      child: orders/o1
      parent: customers/bob
  - code: required_by_constraint
    status: 409
    title: Required by a constraint
    meaning: A foreign key, or a graph with integrity, depends on the collection, index or primary key, or `oidc.grants` on the namespace; `detail` names it. Nothing was changed.
    cause: Dropping, truncating or renaming a referenced collection, dropping the index of a foreign key, changing a referenced primary key, or dropping a namespace that `oidc.grants` names.
    remedy: First remove the foreign key from its schema, drop the referring collection or the graph, or edit `oidc.grants`.
    retryable: "no"
    example:
      detail: "the collection 'customers' cannot be dropped: it is needed by foreign key 'fk_customer' of collection 'orders'; remove the foreign key or graph first"
  - code: namespace_not_empty
    status: 409
    title: Namespace is not empty
    meaning: The namespace still has collections, and force=true was not given.
    cause: This guards against dropping data by mistake.
    remedy: Drop its collections first, or repeat the request with force=true.
    retryable: "no"
    example:
      detail: "The namespace 'customer_a' has 3 collections."
      instance: /namespaces/customer_a
  - code: metadata_conflict
    status: 409
    title: Concurrent change of the catalogue
    meaning: Other changes kept overtaking this one for 20 seconds.
    cause: Clients alter the same namespace or collection without a pause.
    remedy: Retry the request.
    retryable: "yes"
    example:
      detail: The catalog was modified concurrently; nothing was changed.
      instance: /namespaces/default
  - code: topology_conflict
    status: 409
    title: Concurrent change of the topology
    meaning: Concurrent topology changes exhausted the server's retries. Nothing was changed.
    cause: Several operators, or an operator and the cluster's own repairs, change it at once.
    remedy: Check the topology, and retry if the change is still needed.
    retryable: "yes"
    example:
      detail: The topology changed four times while the request was carried out.
      instance: /api/admin/nodes/node-2/drain
  - code: placement_refused
    status: 409
    title: Placement refused
    meaning: The requested replica placement is not possible; `detail` says why. Nothing was changed.
    cause: The target already has a replica of the shard, or is leaving, down or a read replica; the source has none; the shard has no leader; or too many replicas were requested.
    remedy: Choose another node, or add one first; adminShard shows where the replicas are.
    retryable: "no"
    example:
      detail: node-4 has a replica of shard_001 already.
      instance: /api/admin/shards/shard_001/replace-replica
  - code: rebalance_conflict
    status: 409
    title: Rebalance conflict
    meaning: The request does not fit the state of the rebalance. Nothing was changed.
    cause: Another rebalance has not ended, or there is none to pause, resume, cancel or roll back.
    remedy: Check adminRebalanceStatus (`themis-admin rebalance-status`); wait for the rebalance, or cancel it.
    retryable: "no"
    example:
      detail: Rebalance 3 is running; wait for it to end, or cancel it.
      instance: /api/admin/rebalance
  - code: job_not_found
    status: 404
    title: Job not found
    meaning: There is no job with this id.
    cause: The id is wrong, the job belongs to another tenant, or it has ended and its record has expired.
    remedy: List the jobs (`themis-admin jobs`).
    retryable: "no"
    example:
      detail: There is no job 'cascade-5f0c2a91be47'.
      instance: /api/jobs/cascade-5f0c2a91be47
  - code: job_conflict
    status: 409
    title: Job conflict
    meaning: The request does not fit the state of the job. Nothing was changed.
    cause: The job has ended, or it cannot be paused or canceled at this point.
    remedy: Follow `detail`, or wait for the job to end.
    retryable: "no"
    example:
      detail: "Cannot pause the job cascade-5f0c2a91be47: it is done."
      instance: /api/jobs/cascade-5f0c2a91be47/pause
  - code: conversion_conflict
    status: 409
    title: Conversion conflict
    meaning: The request does not fit the state of the namespace. Nothing was changed.
    cause: Another conversion has not ended or is too far to cancel, or a restore or an index build is unfinished.
    remedy: Check getPlacement (`themis-admin namespace placement`), and wait for what `detail` names.
    retryable: "no"
    example:
      detail: The conversion of namespace 'shop' is being published and cannot be canceled; convert it back afterwards.
      instance: /namespaces/shop/placement/cancel
  - code: schema_change_conflict
    status: 409
    title: Schema change conflict
    meaning: The request does not fit an unfinished schema change, or other work on its collections. Nothing was changed.
    cause: A schema change holds the collection or graph, or is past the step that was asked for, such as the loading of a staging collection; or a restore or a large delete is unfinished.
    remedy: Wait for the job that `detail` names, or cancel it.
    retryable: "no"
    example:
      detail: The collection 'invoices' is part of the schema change schema_change-5d41402abc4b; wait for that job, or cancel it.
      instance: /namespaces/shop/collections/invoices/schema
  - code: node_in_use
    status: 409
    title: Node is in use
    meaning: The node cannot be drained or removed because it holds data that no other node would have; `detail` says which. Nothing was changed.
    cause: The node still has replicas and force=true was not given, it is the only node that can hold data, or it has a shard's only voter.
    remedy: Add a node, drain this one, and remove it when it has no replicas. Use force=true only for a permanently lost node.
    retryable: "no"
    example:
      detail: node-2 still holds 5 replicas.
      instance: /api/admin/nodes/node-2
  - code: transfer_refused
    status: 409
    title: Transfer of the leader refused
    meaning: Leadership cannot be transferred to this node, or the transfer timed out; `detail` says why. The leader is unchanged unless the shard has since elected another.
    cause: The node is not a voter of the shard, does not respond or lags too far, or another change of the shard is in progress.
    remedy: Choose another voter from adminShard, or wait for the change to finish.
    retryable: "no"
    example:
      detail: node-4 has no voting replica of shard_001.
      instance: /api/admin/shards/shard_001/transfer-leader
  - code: duplicate_node
    status: 409
    title: Node id is taken
    meaning: Another node with a different data directory has this id.
    cause: Two machines with the same node.id, or a node that lost its data directory and restarted under its old id.
    remedy: Give the node another id, or remove a permanently lost predecessor with force=true.
    retryable: "no"
    scope: peer
    example:
      detail: The cluster has a node node-2 with another data directory.
      instance: cluster.join
  - code: wrong_cluster
    status: 409
    title: Wrong cluster
    meaning: The connecting node belongs to, or is joining, another cluster.
    cause: cluster.join or a certificate names a different cluster than node.cluster; or the cluster is encrypted, and the node has no master key.
    remedy: Correct cluster.join, or issue the node a certificate from this cluster's CA, or give it a master key.
    retryable: "no"
    scope: peer
    example:
      detail: This is the cluster 'themis', not 'staging'.
      instance: cluster.join
  - code: version_unsupported
    status: 409
    title: Version not supported
    meaning: The two nodes have no version of the peer protocol, or of the formats on disk, in common.
    cause: A node more than one release older or newer than the cluster.
    remedy: Bring the node to the release of the cluster; upgrade a cluster one release at a time.
    retryable: "no"
    scope: peer
    example:
      detail: The node speaks versions 3 to 4 of the peer protocol, this one 1 to 2.
      instance: cluster.join
  - code: import_conflict
    status: 409
    title: Import conflict
    meaning: The import's state does not allow this operation.
    cause: File parts are missing, the rows are being loaded, or a part of a complete file was resent with different bytes.
    remedy: Upload the missing parts, or wait for or cancel the import. Create a new import for another file.
    retryable: "no"
    example:
      detail: "2 of 5 parts are missing, part 3 first"
  - code: import_limit
    status: 409
    title: Import limit exceeded
    meaning: The node cannot accept this file.
    cause: The file is too large, the node has too many imports, or its disk is too full.
    remedy: Compress the file, delete other imports, or use `themis import`, which has no such limits.
    retryable: "no"
    example:
      detail: "the file is too large: 2,000,000,000 bytes (limit 1,073,741,824, files.import_bytes_max)"
      limit: 1073741824
  - code: query_conflict
    status: 409
    title: Query conflict
    meaning: A document that the query writes already exists, or was changed concurrently and the query could not be re-evaluated.
    cause: INSERT with an existing key, a stale `_rev`, or concurrent writes that outlasted the query's time limit or invalidated its earlier writes.
    remedy: Use UPSERT or `overwriteMode`. Retry if `writes_executed` is absent; otherwise those writes remain.
    retryable: "no"
    example:
      detail: 'users/alice already exists'
      error_num: 1210
      key: alice
  - code: change_feed_unavailable
    status: 409
    title: Change feed unavailable
    meaning: The collection has no change feed.
    cause: Its option `change_feed` is false, it holds time series, or it lacks `change_images` in a feed of several collections.
    remedy: Set the option to true. Query the points of time series by time.
    retryable: "no"
    example:
      detail: the change feed of default/users is turned off; set the collection's option change_feed to true
      instance: /namespaces/default/collections/users/changes
  - code: history_unavailable
    status: 410
    title: History unavailable
    meaning: The history lacks some of the changes that the request needs, so nothing was changed.
    cause: They are older than `history.retention_s` or were trimmed for space, the collection has no history or was loaded in bulk, or its drop is not retained.
    remedy: Restore a backup. To drop what cannot be retained, leave out `undoable`.
    retryable: "no"
    example:
      detail: the history no longer reaches back that far (history.retention_s, history.bytes_max)
      instance: /namespaces/default/history/undo
  - code: position_expired
    status: 410
    title: Position expired
    meaning: The change feed cannot continue from this position without a gap.
    cause: The position is older than `storage.change_feed_retention_s`, the collection was dropped and created again, `change_images` was turned off, or a recovery lost writes.
    remedy: Discard what was built from the feed, and read it again with `since=start`.
    retryable: "no"
    example:
      detail: the position is older than the changes that are kept (storage.change_feed_retention_s); discard what you built from the feed, and start over with since="start"
      parameter: since
      instance: /namespaces/default/collections/users/changes
  - code: transaction_conflict
    status: 409
    title: Transaction conflict
    meaning: An entity does not have the version that the transaction expects. `urn` names it, and `version` is its current version, or null if there is no entity. Without `urn`, the data of one of its queries has changed. Nothing was written.
    cause: Another client changed the data after the transaction read it.
    remedy: Run the whole transaction again, reads included, with a new Idempotency-Key. `run_transaction` in the SDKs does so.
    retryable: "no"
    example:
      detail: accounts/alice was changed after the transaction read it; nothing was written, so run the transaction again
      urn: urn:themis:document:default:accounts:550e8400-e29b-41d4-a716-446655440000
      version: 347839217664000
  - code: write_set_unknown
    status: 409
    title: Write set not cached
    meaning: This node lacks the earlier writes that a statement of a transaction refers to. The statement did not run.
    cause: Another node served the previous statement, a response was lost, the node needed the memory, or a collection was altered.
    remedy: Send the statement again without `write_set`, and with all writes in `operations`. The SDKs do so.
    retryable: "no"
    example:
      detail: this node has not cached the transaction's writes; send all operations, without write_set
  - code: write_undone
    status: 409
    title: Write was taken back
    meaning: The write with this Idempotency-Key was applied, but an undo or a revert has taken back all or some of it. It was not applied again.
    cause: A message was delivered again after an admin took back its write. If the history is too short to tell, it may only have been taken back.
    remedy: Read the data. Drop the request if the undo was meant for it, and otherwise send it with a new key.
    retryable: "no"
    example:
      detail: the write with this Idempotency-Key was applied, but the undo or revert 7f3a9c01d2e4b856 has taken back its change of urn:themis:document:default:orders:550e8400-e29b-41d4-a716-446655440000; read the data, and send what should be written again with a new key
  - code: unique_violation
    status: 409
    title: Duplicate value in a unique index
    meaning: Another document has the same `values` in the `fields` of the unique `index`; `existing_key` is its key. Nothing was written.
    cause: The value is taken. Unless the index is sparse, null or a missing field is a value too. A failed build reports its first duplicate this way.
    remedy: Use another value, or change or delete the other document, in the same transaction if need be.
    retryable: "no"
    example:
      detail: users/ada already has email = "ada@example.com", and the index email is unique; use another value, or change that document first
      index: email
      fields: [email]
      values: [ada@example.com]
      existing_key: ada
  - code: query_stopped
    status: 410
    title: Query stopped
    meaning: The query was cancelled.
    cause: DELETE /query/running/{query_id}, or the node was shut down.
    remedy: Run it again if needed.
    retryable: "no"
    example:
      detail: the query was stopped
      error_num: 1500
  # 412 .. 415 --------------------------------------------------------------------------------------------------------
  - code: precondition_failed
    status: 412
    title: Precondition failed
    meaning: If-Match or If-None-Match failed when the write was applied, or If-Match failed on a read. `version` is the current version, or null if there is no entity.
    cause: The entity was changed since it was read, or it exists and must not.
    remedy: Reread the entity and write with the new version.
    retryable: "no"
    example:
      detail: "The entity has version 347839217664000, not 347839217660001."
      version: 347839217664000
  - code: body_too_large
    status: 413
    title: Body too large
    meaning: The body is larger than `limit` bytes. The server stopped reading it and closes the connection.
    cause: A document over 1 MiB, a batch over 8 MiB, or a query with over 16 MiB of parameters (the defaults).
    remedy: Split the batch or the parameters; move large content out of the document.
    retryable: "no"
    example:
      detail: The body of this operation may have 1048576 bytes.
      limit: 1048576
  - code: too_many_items
    status: 413
    title: Too many items
    meaning: The batch has more than `limit` items (10,000 by default). None was executed.
    cause: A batch that was not split.
    remedy: Split it; the SDKs do so automatically.
    retryable: "no"
    example:
      detail: The batch has 12000 items; the limit is 10000.
      limit: 10000
      instance: /batch/put
  - code: transaction_too_large
    status: 413
    title: Transaction too large
    meaning: The transaction exceeds `limit`, which is 10,000 writes, 10,000 checks, or 8 MiB of documents (limits.batch_bytes_max); for a statement or a delete by itself, 1,000,000 documents or 512 MiB. Nothing was written.
    cause: Too much work in one transaction. Writes that constraints add, such as cascading deletes, count too.
    remedy: Split the work into several transactions. Delete a parent with many children outside a transaction. Give a larger statement a `LIMIT`, or the option `in_batches` if its writes are independent.
    retryable: "no"
    example:
      detail: the transaction has 12000 writes (limit 10000); nothing was written, so split it into smaller ones
      limit: 10000
  - code: document_too_large
    status: 413
    title: Document too large
    meaning: The document, or the document that a merge patch would result in, is larger than `limit` bytes.
    cause: Growth by patches, or one large document within an otherwise acceptable batch.
    remedy: Split the document into several entities.
    retryable: "no"
    example:
      detail: The patched document would have 1230000 bytes; the limit is 1048576.
      limit: 1048576
  - code: batch_response_limit
    status: 413
    title: Response too large
    meaning: The response reached its size limit (32 MiB by default) before this item, which was not read.
    cause: Many large documents in one request.
    remedy: Request the affected items in another batch.
    retryable: "yes"
    scope: item
    example:
      detail: The answer reached 33554432 bytes before this item.
      limit: 33554432
  - code: uri_too_long
    status: 414
    title: URI too long
    meaning: The request target is longer than `limit` bytes.
    cause: A cursor or parameter that was appended repeatedly.
    remedy: Correct the client.
    retryable: "no"
    example:
      detail: The request target may have 8192 bytes.
      limit: 8192
  - code: unsupported_media_type
    status: 415
    title: Unsupported media type
    meaning: The operation does not accept this Content-Type; `allowed` lists the accepted ones.
    cause: A form encoding, text/plain, no Content-Type at all, or a charset other than UTF-8.
    remedy: "Send Content-Type: application/json."
    retryable: "no"
    example:
      detail: "The operation does not take 'application/x-www-form-urlencoded'."
      allowed: [application/json]
  - code: content_encoding_unsupported
    status: 415
    title: Content encoding not supported
    meaning: Request bodies must not be compressed.
    cause: A client or proxy that compresses bodies automatically.
    remedy: Send the body uncompressed, without Content-Encoding.
    retryable: "no"
    example:
      detail: "The Content-Encoding 'gzip' is not accepted."
      allowed: [identity]
  # 421 .. 431 --------------------------------------------------------------------------------------------------------
  - code: wrong_shard
    status: 421
    title: Wrong shard
    meaning: The node does not own the key and may not forward the request again. `owner` is the endpoint to use, according to topology `epoch`.
    cause: The sender routed by an older topology than the node's.
    remedy: Resend the request to `owner` at once, then refresh the topology, as the SDKs do.
    retryable: "yes"
    example:
      detail: The shard shard_005 is led by node-2 since epoch 42.
      owner: https://node-2.example:8080
      epoch: 42
  - code: idempotency_key_reused
    status: 422
    title: Idempotency key reused
    meaning: The Idempotency-Key was already used for a different request.
    cause: A key that is constant or drawn from too small a set.
    remedy: Use a new random key for each logical write, and reuse it only for identical retries.
    retryable: "no"
    example:
      detail: This Idempotency-Key was used for another request.
      parameter: Idempotency-Key
  - code: schema_violation
    status: 422
    title: Document violates the schema
    meaning: The document violates its collection's schema, or does not fit its vector index or its writer schema; `violations` lists every problem. Nothing was written.
    cause: A missing or misspelled attribute, a value of the wrong type or out of range, a failed check constraint, a key that does not match the primary key, a vector of another length, or a typed put whose array elements cannot be paired with the stored ones.
    remedy: Correct the document; getSchema returns the schema.
    retryable: "no"
    example:
      detail: "products/TEA-1 does not conform to the schema of its collection: /price: -1 is less than the minimum of 0"
      violations:
        - {column: price, pointer: /price, rule: minimum, message: -1 is less than the minimum of 0}
  - code: too_many_requests
    status: 429
    title: Too many requests
    meaning: A queue of the node or of a shard is full, and the request was not executed. `retry_after_s` says when to retry.
    cause: More requests than the CPU, the disk or the followers can sustain.
    remedy: Wait and retry with backoff; write in batches.
    retryable: "yes"
    example:
      detail: The shard shard_003 has 10000 writes waiting.
      limit: 10000
      retry_after_s: 1
  - code: too_many_connections
    status: 429
    title: Too many connections
    meaning: The client's address, or the node, has `limit` connections open already.
    cause: A client without a connection pool, many clients behind one address, or too few file descriptors on the node.
    remedy: Reuse connections; raise limits.connections_per_address_max if the address is shared, or the node's limit of open files.
    retryable: "yes"
    example:
      detail: The address 192.0.2.7 has 200 connections open.
      limit: 200
      retry_after_s: 1
  - code: rate_limited
    status: 429
    title: Rate limited
    meaning: The namespace is at its quota of requests per second or of concurrent queries. The request was not executed.
    cause: A burst of requests, slow queries, or cursors that were left open.
    remedy: Retry after `retry_after_s`; send batches, close cursors, or ask an operator to raise the quota.
    retryable: "yes"
    example:
      detail: Namespace 'shop' has used 500 of its quota of 500 requests_per_s on this node.
      quota: requests_per_s
      usage: 500
      limit: 500
      retry_after_s: 1
  - code: headers_too_large
    status: 431
    title: Headers too large
    meaning: The request has too many header fields, or one that is too long; `limit` is the exceeded limit.
    cause: Oversized cookies or tokens, or a proxy in a loop.
    remedy: Send fewer and shorter headers.
    retryable: "no"
    example:
      detail: A header field may have 8192 bytes.
      limit: 8192
  # 500 .. ------------------------------------------------------------------------------------------------------------
  - code: internal
    status: 500
    title: Internal error
    meaning: The server hit an unexpected condition. This is a bug in ThemisDB.
    cause: A bug; the node's log has details under the request_id.
    remedy: Report it with the request_id. A write may or may not have been applied.
    retryable: "no"
    example:
      detail: The server failed to carry out the request; see its log.
  - code: data_damaged
    status: 503
    title: Data damaged
    meaning: The request needs stored data that fails its checksum, and no intact replica could serve it.
    cause: A failing disk, or a changed file in the data directory.
    remedy: Retry; the replica is rebuilt from its peers. If it has none, `themis-admin status` says so; restore a backup.
    retryable: "yes"
    example:
      detail: The data of shard_001 is damaged on a node's disk.
      retry_after_s: 1
  - code: not_ready
    status: 503
    title: Not ready
    meaning: The node is up, but cannot serve yet.
    cause: It is replaying its log or has no metadata yet, or the request needs a release that some nodes do not run yet.
    remedy: Wait for /health/ready, use another node, or finish the cluster upgrade.
    retryable: "yes"
    example:
      detail: "The node replays its log: 5 of 8 shards are ready."
      instance: /health/ready
      retry_after_s: 1
  - code: namespace_converting
    status: 503
    title: Namespace is being converted
    meaning: The namespace takes no writes or definition changes while its placement changes.
    cause: An operator has started a conversion. A read gets this only if the conversion finished while it ran.
    remedy: Retry; getPlacement shows the progress.
    retryable: "yes"
    example:
      detail: Namespace 'shop' is read-only while it is converted to another placement; retry later.
      retry_after_s: 1
  - code: shutting_down
    status: 503
    title: Shutting down
    meaning: The node is finishing accepted requests and rejects new ones.
    cause: It received SIGTERM, for an upgrade or a move. Or its site was down, and the standby site may have replaced it.
    remedy: Use another node, or wait for a single node to restart.
    retryable: "yes"
    example:
      detail: The node is shutting down.
      retry_after_s: 5
  - code: no_leader
    status: 503
    title: No leader
    meaning: The shard currently has no leader. The request was not executed.
    cause: An election is in progress, or a majority of the replicas is down.
    remedy: Retry with backoff; an election takes about a second.
    retryable: "yes"
    example:
      detail: The shard shard_003 has no leader.
      retry_after_s: 1
  - code: node_unreachable
    status: 503
    title: Node unreachable
    meaning: A node needed for the request is unreachable. The request was not executed.
    cause: The node is down or partitioned from the receiving node, and its lease has not expired yet.
    remedy: Retry with backoff, or use another node; adminNodes shows how long it has been unreachable.
    retryable: "yes"
    example:
      detail: The node node-3, which leads shard_003, cannot be reached.
      retry_after_s: 1
  - code: lag_exceeded
    status: 503
    title: No replica is fresh enough
    meaning: No reachable replica could confirm a lag of at most `limit` milliseconds; `lag_ms` is the lowest confirmed lag.
    cause: The leader has just failed, the replicas are partitioned from it, or max_lag_ms is below the network latency.
    remedy: Retry with backoff, raise max_lag_ms, or read with consistency=eventual.
    retryable: "yes"
    example:
      detail: The nearest replica of shard_003 is 1830 ms behind; 500 ms are allowed.
      limit: 500
      lag_ms: 1830
      retry_after_s: 1
  - code: session_not_reached
    status: 503
    title: Session not reached
    meaning: No reachable replica caught up with Themis-Session in time.
    cause: The leader has just failed and the replicas lag, or the token is from another cluster or from before a restore.
    remedy: Retry with backoff. If it persists, the token is not from this cluster's history; start a new session.
    retryable: "yes"
    example:
      detail: The session has seen version 347839217668096 of shard_003; the replicas that can be reached are at 347839217664000.
      parameter: Themis-Session
      retry_after_s: 1
  - code: snapshot_lost
    status: 503
    title: Snapshot lost
    meaning: The snapshot that a request or a cursor was reading no longer exists. Rows already returned belong to it.
    cause: A node that kept part of the snapshot restarted or is unreachable, or a large transaction was being applied to the collection when the snapshot was taken.
    remedy: Run the query or the read again, which takes a new snapshot. A cursor cannot continue. A read-only transaction must start over, so there the error is not retryable.
    retryable: "yes"
    example:
      detail: "The snapshot is lost: node node-3, which keeps part of it, is down; start the read again."
      retry_after_s: 1
  - code: stale_epoch
    status: 503
    title: Stale topology epoch
    meaning: The node acted on an outdated topology and the request was not executed. `epoch` is the newer epoch.
    cause: The node was paused or partitioned while the topology changed.
    remedy: Retry; the node refreshes its topology at once.
    retryable: "yes"
    example:
      detail: The node acted on epoch 41 of the topology; it is at 42.
      epoch: 42
      retry_after_s: 1
  - code: schema_changed
    status: 503
    title: Schema has just changed
    meaning: The document was validated against a replaced schema, or a patch against a replaced version, on every internal retry. Nothing was written.
    cause: Very many writers of one document, or a node with stale metadata.
    remedy: Retry.
    retryable: "yes"
    example:
      detail: The schema in shard_001 or the document changed after validation; nothing was written.
      revision: 1207
      retry_after_s: 0
  - code: lock_timeout
    status: 503
    title: Lock timeout
    meaning: The request gave up waiting for a transaction that has locked one of its entities. Nothing was written.
    cause: Heavy contention on a few entities, or a transaction whose home shard has no leader.
    remedy: Retry. Locks of failed transactions are released automatically.
    retryable: "yes"
    example:
      detail: an entity in shard_001 stayed locked by an unfinished transaction; nothing was written, so retry
      retry_after_s: 0
  - code: metadata_outdated
    status: 503
    title: Metadata store is outdated
    meaning: The metadata store has an older topology epoch than this node has seen, or a different topology with the same epoch. Topology changes are rejected; data is still served.
    cause: etcd was restored from an old backup, or the node was pointed at another cluster's store.
    remedy: Restore the current store, or write the metadata back as docs/operate/etcd.md describes.
    retryable: "no"
    example:
      detail: The metadata store is at epoch 38, this node has seen 42.
      epoch: 42
      instance: /api/admin/nodes/node-2/drain
  - code: oidc_unavailable
    status: 503
    title: OIDC provider unavailable
    meaning: The node could not complete a login at the OpenID Connect provider.
    cause: The provider is down or unreachable from the node, or the node's `[oidc]` settings do not match it.
    remedy: Check the provider and the settings, then log in again. Local users are not affected.
    retryable: "no"
    example:
      detail: The OIDC provider https://login.example.org did not answer within 3 s.
      instance: /access/login/oidc
  - code: metadata_unavailable
    status: 503
    title: Metadata unavailable
    meaning: The metadata store is unreachable or has no quorum. Nothing was changed. Reads, and writes to existing collections, continue.
    cause: etcd is down or unreachable, or a majority of the embedded metadata's voters is.
    remedy: Restore the store, then retry.
    retryable: "yes"
    example:
      detail: None of the 3 etcd members answered within 3 s.
      instance: /api/admin/nodes/node-2/drain
      retry_after_s: 5
  - code: outcome_unknown
    status: 504
    title: Outcome unknown
    meaning: The write was accepted but not confirmed in time. It may have been applied, may be applied later, or never.
    cause: A leader failure during the write, a stalled disk, an unresponsive majority, or a large cascading delete that is still running.
    remedy: Retry with the same Idempotency-Key; without a key, read the entity to find out.
    retryable: with_key
    example:
      detail: The write was proposed, but not committed within 30 s.
  - code: disk_full
    status: 507
    title: Disk full
    meaning: The node has no disk space for writes; reads continue. The request was not executed.
    cause: The free space fell below storage.disk_reserve_bytes.
    remedy: Delete or drop data, or add space; writes resume automatically.
    retryable: "yes"
    example:
      detail: The data directory has less than 67108864 bytes free.
      limit: 67108864
      retry_after_s: 5
  - code: quota_exceeded
    status: 507
    title: Quota exceeded
    meaning: The write would take the namespace over its quota of stored bytes or of collections. Reads and deletes continue.
    cause: The namespace is full, its quota was lowered, or it has no room for another idempotency key (`idempotency.records_max`).
    remedy: Delete data or drop a collection, or ask an operator to raise the quota; `themis-admin quota show` has the usage.
    retryable: "no"
    example:
      detail: Namespace 'shop' has used 10 of its quota of 10 collections.
      quota: collections
      usage: 10
      limit: 10
