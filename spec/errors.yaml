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
    meaning: The bytes received are not an HTTP request this server can interpret.
    cause: A malformed request line or header, both Transfer-Encoding and Content-Length, a path with NUL bytes or broken percent-encoding.
    remedy: Correct the client or the proxy in between; the connection is closed after this answer.
    retryable: "no"
    example:
      detail: The request has both Transfer-Encoding and Content-Length.
  - code: invalid_urn
    status: 400
    title: Invalid URN
    meaning: The text given is not a ThemisDB URN. `position` is the offset of the first character that breaks the grammar.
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
    meaning: The text given cannot be the name of an entity, or is not the one whose uuid the URN ends with.
    cause: A slash or a control character, more than 254 bytes, or a uuid with a typing error.
    remedy: Correct the name. The SDKs check names before they send them.
    retryable: "no"
    example:
      detail: "'a/b' cannot be a name: it has a slash"
  - code: invalid_json
    status: 400
    title: Invalid JSON
    meaning: The body is not JSON (RFC 8259) in UTF-8. `position` is the byte offset where parsing stopped.
    cause: A truncated body, a trailing comma, NaN or Infinity, a lone surrogate, a byte that is not UTF-8, or an empty body.
    remedy: Send what a JSON library produced, with allow_nan or its like switched off.
    retryable: "no"
    example:
      detail: "The body is not JSON: unexpected end of input at byte 17."
      position: 17
  - code: invalid_body
    status: 400
    title: Invalid body
    meaning: The body is JSON, but not of the shape this operation takes. `pointer` names the place (RFC 6901).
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
      detail: "The parameter 'consistency' must be one of strong, bounded, eventual."
      parameter: consistency
      allowed: [strong, bounded, eventual]
  - code: invalid_header
    status: 400
    title: Invalid header
    meaning: A request header that the operation interprets has a value it cannot read. `parameter` names the header.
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
    cause: A cursor used with another collection or with other parameters, cut in transit, or made by hand.
    remedy: Start the listing again without a cursor. A cursor never expires by time.
    retryable: "no"
    example:
      detail: The cursor belongs to another collection.
      parameter: cursor
      instance: /namespaces/default/collections/users/entities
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
    meaning: The top-level names `_key`, `_id` and `_rev` belong to ThemisDB and cannot be stored. `pointer` names the one found.
    cause: A document read through a query or exported from another database is written back as it was.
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
    meaning: Points that were sent cannot be read or stored. The others in the request are written; `detail` says which are not, and why.
    cause: "A line that is no line protocol, a measurement that can be the name of no collection, a field that was a number and is now a text, a body that is no message of Prometheus, a native histogram, a point older than the retention of its collection."
    remedy: Correct what is sent; sending the same again does not help.
    retryable: "no"
    example:
      detail: "partial write: unable to parse 'cpu usage=x 1767225600000000000': invalid value 'x' (line 3) dropped=1"
      instance: /api/v2/write
  - code: query_syntax
    status: 400
    title: Not AQL
    meaning: The text of the query cannot be read. `line` and `column` say where, `error_num` is the number that drivers of AQL know.
    cause: A misspelt keyword, a missing bracket or quote, `=` instead of `==`, an empty text.
    remedy: Correct the text at that place.
    retryable: "no"
    example:
      detail: 'expected IN after "FOR f"'
      error_num: 1501
      line: 1
      column: 7
  - code: query_invalid
    status: 400
    title: Invalid query
    meaning: The query can be read, but not carried out. `line` and `column` say which part of it, `error_num` is the number that drivers of AQL know.
    cause: An unknown variable or function, a wrong number of arguments, a parameter that is missing or that the text does not use.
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
    meaning: The query asks for something of AQL that this server cannot do. The detail says what is missing.
    cause: A view, or a function that needs an index of a kind that does not exist here.
    remedy: Ask in another way; the manual says what is there.
    retryable: "no"
    example:
      detail: 'SEARCH is not supported: there are no views'
      error_num: 1501
      line: 1
      column: 1
  - code: query_failed
    status: 400
    title: Query failed
    meaning: The query broke off while it was carried out. `writes_executed` says how many documents it had written, if any.
    cause: FAIL or ASSERT in the text, a FOR over a value that is no array, a warning with `fail_on_warning`.
    remedy: Correct the query, or guard it against such data.
    retryable: "no"
    example:
      detail: "FOR requires an array or a collection, got a number"
      error_num: 1563
      line: 1
      column: 10
  - code: query_limit
    status: 400
    title: Query limit passed
    meaning: The query took more time or memory, or is longer, than it may be. The detail says which limit it was, and `limit` its value.
    cause: A query without a FILTER that sorts or groups very many documents, a subquery for each of many rows, an endless regular expression.
    remedy: Ask for less at once, or give it more by `options.max_runtime_ms` or `options.memory_limit`.
    retryable: "no"
    example:
      detail: "the query exceeded its time limit of 30 s (max_runtime_ms)"
      error_num: 1500
      limit: 30000
  # 403 ---------------------------------------------------------------------------------------------------------------
  - code: join_token_invalid
    status: 403
    title: Join token not valid
    meaning: The join token is not one of this cluster, or not one any more. The node was not taken in.
    cause: A token that has expired or was revoked, one of another cluster, or a file that was cut when it was copied.
    remedy: Make a new one with `themis-admin join-token create` and start the node with it.
    retryable: "no"
    scope: peer
    example:
      detail: The join token is not one of this cluster, has expired or was revoked.
      instance: cluster.join
  - code: node_removed
    status: 403
    title: Node was removed
    meaning: The node with this data directory was removed from the cluster, and does not come back.
    cause: A node that was away while an operator removed it is started again.
    remedy: If the machine is wanted again, start it with an empty data directory and a join token.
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
    cause: A typing error, a URN whose reserved characters were not percent-encoded, or an operation of a newer server.
    remedy: Compare the path with /openapi.json of this server.
    retryable: "no"
    example:
      detail: "No operation has the path '/entities'."
      instance: /entities
  - code: entity_not_found
    status: 404
    title: Entity not found
    meaning: There is no entity with this URN now.
    cause: It was never written, or it was deleted.
    remedy: Nothing, if absence is an expected answer; the SDKs return none.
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
    cause: It was never created or was dropped, and creation by the first write is switched off for the namespace or the server.
    remedy: Create it with createCollection, or switch auto_create_collections on.
    retryable: "no"
    example:
      detail: "There is no collection 'users' in the namespace 'default'."
      instance: /namespaces/default/collections/users
  - code: index_not_found
    status: 404
    title: Index not found
    meaning: The collection has no index of this name.
    cause: It was never created, or was dropped.
    remedy: listIndexes tells which there are.
    retryable: "no"
    example:
      detail: "There is no index 'origin' of the collection 'flights'."
      instance: /namespaces/default/collections/flights/indexes/origin
  - code: schema_not_found
    status: 404
    title: Schema not found
    meaning: The collection has no schema.
    cause: It was never given one, or it was dropped.
    remedy: Nothing, if documents may be as they like; else setSchema.
    retryable: "no"
    example:
      detail: "The collection 'users' has no schema."
      instance: /namespaces/default/collections/users/schema
  - code: node_not_found
    status: 404
    title: Node not found
    meaning: The cluster has no node of this id.
    cause: A typing error, or a node that was removed.
    remedy: Compare with adminNodes (`themis-admin nodes`).
    retryable: "no"
    example:
      detail: "There is no node 'node-7'."
      instance: /api/admin/nodes/node-7
  - code: shard_not_found
    status: 404
    title: Shard not found
    meaning: The topology has no shard of this id.
    cause: A typing error; or `metadata` on a cluster whose metadata is in etcd.
    remedy: Compare with adminShards (`themis-admin shards`).
    retryable: "no"
    example:
      detail: "There is no shard 'shard_099'."
      instance: /api/admin/shards/shard_099
  - code: join_token_not_found
    status: 404
    title: Join token not found
    meaning: There is no join token of this id, or none any more.
    cause: It expired or was revoked before; or the token itself was given in place of its id.
    remedy: Nothing, if it was to be revoked; adminJoinTokens lists those there are.
    retryable: "no"
    example:
      detail: "There is no join token '3f9a1c07'."
      instance: /api/admin/join-tokens/3f9a1c07
  - code: graph_not_found
    status: 404
    title: Graph not found
    meaning: There is no graph of this name in the namespace.
    cause: It was never created or has been dropped, or its name is misspelt.
    remedy: Create it, or see with listGraphs which ones there are.
    retryable: "no"
    example:
      detail: "there is no graph 'network' in namespace 'default'"
      instance: /namespaces/default/graphs/network
  - code: saved_query_not_found
    status: 404
    title: Saved query not found
    meaning: There is no saved query of this name in the namespace.
    cause: It was never saved or has been dropped, or its name is misspelt.
    remedy: Save it, or see with listSavedQueries which ones there are.
    retryable: "no"
    example:
      detail: "there is no saved query 'delays' in namespace 'default'"
      instance: /namespaces/default/queries/delays
  - code: saved_query_limit
    status: 409
    title: Too many saved queries
    meaning: The namespace has as many saved queries as it may have.
    cause: A namespace has at most 1,000, and nobody has dropped old ones.
    remedy: Drop some with dropSavedQuery.
    retryable: "no"
    example:
      detail: "namespace 'default' has too many saved queries (limit 1,000)"
      instance: /namespaces/default/queries/delays
  - code: cursor_not_found
    status: 404
    title: Cursor not found
    meaning: The cursor leads nowhere (any more).
    cause: All rows were fetched, it was closed, nobody asked for its rows for too long, or its node was restarted.
    remedy: Ask the query again.
    retryable: "no"
    example:
      detail: "cursor not found: it expired after 60 s without a fetch (idle_ttl_s)"
      error_num: 1600
  - code: export_not_found
    status: 404
    title: Export not found
    meaning: There is nothing to download at this address (any more).
    cause: It was downloaded already, nobody began to in time, it is another node's, or the node was restarted.
    remedy: Get a new address with createExport, and fetch its `url`.
    retryable: "no"
    example:
      detail: "there is no such export: a download URL is valid once, for 60 s, on the node that created it"
  - code: import_not_found
    status: 404
    title: Import not found
    meaning: There is no import of this id (any more).
    cause: It was deleted, nobody asked about it for too long, it was done and made room for another, or its node was restarted.
    remedy: Import the file again; rows that are stored already are not stored twice.
    retryable: "no"
    example:
      detail: "there is no such import: it was deleted, was idle for too long, or its node was restarted"
  # 405, 408 ----------------------------------------------------------------------------------------------------------
  - code: method_not_allowed
    status: 405
    title: Method not allowed
    meaning: The path exists, but not with this method. `allowed` and the Allow header list those it has.
    cause: POST instead of PUT, or a method that no operation uses.
    remedy: Use one of the allowed methods.
    retryable: "no"
    example:
      detail: The path takes GET and HEAD, not TRACE.
      allowed: [GET, HEAD]
  - code: request_timeout
    status: 408
    title: Request timed out
    meaning: The request did not arrive completely in time; it was not carried out.
    cause: A slow or stalled sender, a broken network, a body shorter than its Content-Length.
    remedy: Send it again on a new connection; the server closes this one.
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
  - code: index_exists
    status: 409
    title: Index exists
    meaning: The collection has an index of this name, and it is another one than the request describes.
    cause: Indexes cannot be changed.
    remedy: Give the new one another name, or drop the old one first.
    retryable: "no"
    example:
      detail: "The collection 'flights' has an index 'origin' already, over origin, dest."
      instance: /namespaces/default/collections/flights/indexes
  - code: index_limit
    status: 409
    title: Too many indexes
    meaning: The collection has as many indexes as a collection may have; `limit` is that number.
    cause: Each index makes every write a little dearer, so there is an end to it.
    remedy: Drop an index that no query uses. One over several fields also serves for the first of them.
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
    meaning: The collection exists with another model than the one in the URN or the request; `expected` is the model it has.
    cause: A collection's name is unique in its namespace across models, and its model is fixed when it is made.
    remedy: Use the model that `expected` names, or another collection.
    retryable: "no"
    example:
      detail: "The collection 'users' has the model document, not graph."
      expected: document
  - code: namespace_not_empty
    status: 409
    title: Namespace is not empty
    meaning: The namespace still has collections, and the request did not say force=true.
    cause: A protection against dropping data by mistake.
    remedy: Drop its collections first, or repeat the request with force=true.
    retryable: "no"
    example:
      detail: "The namespace 'customer_a' has 3 collections."
      instance: /namespaces/customer_a
  - code: metadata_conflict
    status: 409
    title: Concurrent change of the catalogue
    meaning: The catalogue changed between reading and writing it, more often than the server was willing to repeat.
    cause: Several clients alter the same namespace or collection at once.
    remedy: Send the request again.
    retryable: "yes"
    example:
      detail: The catalogue changed four times while the request was carried out.
      instance: /namespaces/default
  - code: topology_conflict
    status: 409
    title: Concurrent change of the topology
    meaning: The topology changed between reading and writing it, more often than the server was willing to repeat. Nothing was changed.
    cause: Several operators, or an operator and the cluster's own repairs, change it at once.
    remedy: Look at the topology, and send the request again if it is still wanted.
    retryable: "yes"
    example:
      detail: The topology changed four times while the request was carried out.
      instance: /api/admin/nodes/node-2/drain
  - code: placement_refused
    status: 409
    title: Placement refused
    meaning: A replica cannot be placed as the request wants; `detail` says why. Nothing was changed.
    cause: A replica to a node that has one of the shard already, or from one that has none; to a node that is leaving, down or a read replica; of a shard without a leader; more replicas than are allowed.
    remedy: Choose another node, or add one first; adminShard shows where the replicas are.
    retryable: "no"
    example:
      detail: node-4 has a replica of shard_001 already.
      instance: /api/admin/shards/shard_001/replace-replica
  - code: node_in_use
    status: 409
    title: Node is in use
    meaning: The node cannot be drained or removed, for it holds what no other node would have; `detail` says what. Nothing was changed.
    cause: A node that still holds replicas is to be removed without force=true; it is the only one that can hold data; or it has the only voter of a shard.
    remedy: Add a node, drain this one, and remove it when it holds no replica; force=true only for a node that will never come back.
    retryable: "no"
    example:
      detail: node-2 still holds 5 replicas.
      instance: /api/admin/nodes/node-2
  - code: transfer_refused
    status: 409
    title: Transfer of the leader refused
    meaning: The leader cannot be moved to this node, or did not move in time; `detail` says why. It is where it was, or where the shard has since put it.
    cause: The node has no replica of the shard that votes, does not answer, or is too far behind; or another change of the shard is under way.
    remedy: Choose another voter, which adminShard lists; or wait until the change is over.
    retryable: "no"
    example:
      detail: node-4 has no voting replica of shard_001.
      instance: /api/admin/shards/shard_001/transfer-leader
  - code: duplicate_node
    status: 409
    title: Node id is taken
    meaning: Another node of the cluster has this id and a data directory of its own.
    cause: Two machines with the same node.id; or a node whose data directory was lost, and that comes back empty under its old name.
    remedy: Give the node another id; if the old one is lost for good, remove it first, with force=true.
    retryable: "no"
    scope: peer
    example:
      detail: The cluster has a node node-2 with another data directory.
      instance: cluster.join
  - code: wrong_cluster
    status: 409
    title: Wrong cluster
    meaning: The node that asks belongs to another cluster, or wants to.
    cause: cluster.join or a certificate names another cluster than node.cluster does.
    remedy: Correct cluster.join, or make the node a certificate of this cluster's CA.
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
    meaning: The import is not in a state in which this can be done.
    cause: Parts of its file are missing, its rows are being stored, or a part of a complete file came again with other bytes.
    remedy: Send the missing parts, wait for its end or cancel it; for another file create another import.
    retryable: "no"
    example:
      detail: "2 of 5 parts are missing, part 3 first"
  - code: import_limit
    status: 409
    title: No room for the import
    meaning: The node does not take this file.
    cause: It is larger than one may be, the node has as many imports as it may, or its disk has no room.
    remedy: Pack the file, delete other imports, or use `themis import`, which has no such limits.
    retryable: "no"
    example:
      detail: "the file is too large: 2,000,000,000 bytes (limit 1,073,741,824, files.import_bytes_max)"
      limit: 1073741824
  - code: query_conflict
    status: 409
    title: Query conflict
    meaning: A document that the query was to write is there already, or was changed meanwhile and the query could not be evaluated again.
    cause: INSERT with a key that exists; a `_rev` that is outdated; or other writes to the same documents, until the query's time was up or after it had written what no longer follows from them.
    remedy: Use UPSERT or `overwriteMode`. Ask again if `writes_executed` is absent; otherwise those writes stay.
    retryable: "no"
    example:
      detail: 'users/alice already exists'
      error_num: 1210
  - code: query_stopped
    status: 410
    title: Query stopped
    meaning: Somebody has stopped the query.
    cause: DELETE /query/running/{query_id}, or the node was shut down.
    remedy: Ask again if the rows are still wanted.
    retryable: "no"
    example:
      detail: the query was stopped
      error_num: 1500
  # 412 .. 415 --------------------------------------------------------------------------------------------------------
  - code: precondition_failed
    status: 412
    title: Precondition failed
    meaning: If-Match or If-None-Match did not hold when the write was applied, or If-Match for what was read. `version` is the current version, null if there is no entity.
    cause: Somebody else wrote the entity since you read it, or it exists although it must not.
    remedy: Read the entity again, decide again, and write with the new version.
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
    meaning: The batch has more than `limit` items (10,000 by default). Nothing of it was carried out.
    cause: A batch that was not split.
    remedy: Split it; the SDKs do it by themselves.
    retryable: "no"
    example:
      detail: The batch has 12000 items; the limit is 10000.
      limit: 10000
      instance: /batch/put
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
    title: Batch answer is full
    meaning: The answer reached its size limit (32 MiB by default) before this item; the item was not read.
    cause: Many large documents asked for at once.
    remedy: Ask for the items that have this error again, in a batch of their own.
    retryable: "yes"
    scope: item
    example:
      detail: The answer reached 33554432 bytes before this item.
      limit: 33554432
  - code: uri_too_long
    status: 414
    title: URI too long
    meaning: The request target is longer than `limit` bytes.
    cause: A cursor or a parameter that was added again and again.
    remedy: Correct the client.
    retryable: "no"
    example:
      detail: The request target may have 8192 bytes.
      limit: 8192
  - code: unsupported_media_type
    status: 415
    title: Unsupported media type
    meaning: The operation does not take a body of this Content-Type; `allowed` lists those it takes.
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
    cause: A client or proxy that compresses bodies by itself.
    remedy: Send the body as it is, without Content-Encoding.
    retryable: "no"
    example:
      detail: "The Content-Encoding 'gzip' is not accepted."
      allowed: [identity]
  # 421 .. 431 --------------------------------------------------------------------------------------------------------
  - code: wrong_shard
    status: 421
    title: Wrong shard
    meaning: The node does not own the key any more and may not forward again; `owner` is the endpoint to ask and `epoch` the topology that says so.
    cause: The sender routed by an older topology than the node's.
    remedy: Send the request to `owner` at once, then refresh the topology. The SDKs do.
    retryable: "yes"
    example:
      detail: The shard shard_005 is led by node-2 since epoch 42.
      owner: https://node-2.example:8080
      epoch: 42
  - code: idempotency_key_reused
    status: 422
    title: Idempotency key reused
    meaning: The Idempotency-Key was used before with another request, so neither repeating nor replaying is right.
    cause: A key that is constant or drawn from too small a set.
    remedy: Use a new random key for each logical write, the same only when repeating it unchanged.
    retryable: "no"
    example:
      detail: This Idempotency-Key was used for another request.
      parameter: Idempotency-Key
  - code: schema_violation
    status: 422
    title: Document violates the schema
    meaning: The document is not what the schema of its collection asks for; `violations` has everything that is wrong with it. Nothing was written.
    cause: A missing or misspelt attribute, a value of the wrong type or outside its limits, a check that does not hold, or a key that is not that of the primary key.
    remedy: Correct the document. getSchema tells what is asked for.
    retryable: "no"
    example:
      detail: "The document does not conform to the schema of its collection: /price: -1 is less than the minimum of 0"
      violations:
        - {column: price, pointer: /price, rule: minimum, message: -1 is less than the minimum of 0}
  - code: too_many_requests
    status: 429
    title: Too many requests
    meaning: The shard's queue of proposals is full; the request was not carried out. `retry_after_s` says when to try again.
    cause: More writes than the disk or the followers take.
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
    cause: A client without a connection pool, many clients behind one address, or more than the node has descriptors for.
    remedy: Reuse connections; raise limits.connections_per_address_max if the address is shared, or the node's limit of open files.
    retryable: "yes"
    example:
      detail: The address 192.0.2.7 has 200 connections open.
      limit: 200
      retry_after_s: 1
  - code: headers_too_large
    status: 431
    title: Headers too large
    meaning: The request has more header fields, or a longer one, than the server takes; `limit` is the limit that was passed.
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
    meaning: The server met a condition it has no answer for. It is a defect of ThemisDB.
    cause: A bug; the log of the node has the details under the request_id.
    remedy: Report it with the request_id. Whether a write was carried out is not known.
    retryable: "no"
    example:
      detail: The server failed to carry out the request; see its log.
  - code: not_ready
    status: 503
    title: Not ready
    meaning: The node is up, but cannot serve yet.
    cause: It replays its log after a start, or has no metadata yet; or the request needs a release that not all nodes of the cluster run yet.
    remedy: Wait for /health/ready, or ask another node; finish the upgrade of the cluster.
    retryable: "yes"
    example:
      detail: "The node replays its log: 5 of 8 shards are ready."
      instance: /health/ready
      retry_after_s: 1
  - code: shutting_down
    status: 503
    title: Shutting down
    meaning: The node finishes what it accepted and takes nothing new.
    cause: It received SIGTERM, for an upgrade or a move.
    remedy: Ask another node; on a cluster of one, wait for it to come back.
    retryable: "yes"
    example:
      detail: The node is shutting down.
      retry_after_s: 5
  - code: no_leader
    status: 503
    title: No leader
    meaning: The shard has no leader at the moment; the request was not carried out.
    cause: A leader was lost and its successor is not elected yet, or a majority of the replicas is gone.
    remedy: Retry with backoff; an election takes about a second.
    retryable: "yes"
    example:
      detail: The shard shard_003 has no leader.
      retry_after_s: 1
  - code: node_unreachable
    status: 503
    title: Node does not answer
    meaning: A node that is needed for the request could not be reached; the request was not carried out.
    cause: The node is down or cut off from the one that was asked, and its lease has not ended yet.
    remedy: Retry with backoff, or ask another node; adminNodes says since when it has been away.
    retryable: "yes"
    example:
      detail: The node node-3, which leads shard_003, cannot be reached.
      retry_after_s: 1
  - code: lag_exceeded
    status: 503
    title: No replica is fresh enough
    meaning: No replica that can be reached could prove that it is at most `limit` milliseconds behind the leader; `lag_ms` is the least that one could prove.
    cause: The leader was lost a moment ago, the replicas here are cut off from it, or max_lag_ms is smaller than the network allows.
    remedy: Retry with backoff, allow a greater max_lag_ms, or read with consistency=eventual if any state will do.
    retryable: "yes"
    example:
      detail: The nearest replica of shard_003 is 1830 ms behind; 500 ms are allowed.
      limit: 500
      lag_ms: 1830
      retry_after_s: 1
  - code: session_not_reached
    status: 503
    title: Session not reached
    meaning: No replica that can be reached has the state that Themis-Session speaks of, in the time that a read waits for it.
    cause: The leader was lost a moment ago and the replicas here lag; or the token is of another cluster, or of one that was restored from a backup.
    remedy: Retry with backoff; if it lasts, the token is not of this cluster's history. Begin a new session without it.
    retryable: "yes"
    example:
      detail: The session has seen version 347839217668096 of shard_003; the replicas that can be reached are at 347839217664000.
      parameter: Themis-Session
      retry_after_s: 1
  - code: stale_epoch
    status: 503
    title: Topology of the node is old
    meaning: The node acted on a topology older than the one it met, and was refused; the request was not carried out. `epoch` is the newer one.
    cause: The node was paused or cut off while the topology changed, and learns of it just now.
    remedy: Retry; the node refreshes its topology at once.
    retryable: "yes"
    example:
      detail: The node acted on epoch 41 of the topology; it is at 42.
      epoch: 42
      retry_after_s: 1
  - code: schema_changed
    status: 503
    title: Schema has just changed
    meaning: The document was checked by a schema that is not in force any more, or a patch with a version that is not there any more; nothing was written. The node has tried again by itself, and met another change each time.
    cause: Very many writers of one document, or a node that lags behind the metadata.
    remedy: Retry.
    retryable: "yes"
    example:
      detail: The schema in shard_001 is another one than was checked; nothing was written.
      revision: 1207
      retry_after_s: 0
  - code: metadata_outdated
    status: 503
    title: Metadata store is outdated
    meaning: The metadata store shows an older epoch of the topology than this node has seen, or another topology of the same epoch. Changes of the topology are refused; data is served on by the topology that was seen.
    cause: etcd was restored from an old backup, or the node was pointed at another cluster's store.
    remedy: Restore the store to what it was; docs/operate says how to go on if that is lost.
    retryable: "no"
    example:
      detail: The metadata store is at epoch 38, this node has seen 42.
      epoch: 42
      instance: /api/admin/nodes/node-2/drain
  - code: metadata_unavailable
    status: 503
    title: Metadata cannot be changed now
    meaning: The metadata store does not answer, or has no majority. Nothing was changed. Reads, and writes into existing collections, go on.
    cause: etcd is down or cannot be reached; or with embedded metadata, most of the nodes that vote on it are.
    remedy: Bring the store back; then send the request again.
    retryable: "yes"
    example:
      detail: None of the 3 etcd members answered within 3 s.
      instance: /api/admin/nodes/node-2/drain
      retry_after_s: 5
  - code: outcome_unknown
    status: 504
    title: Outcome unknown
    meaning: The write was accepted, but not confirmed in time. It may have been carried out, may still be, or never.
    cause: A leader lost in the middle, a stalled disk, a majority that does not answer.
    remedy: Repeat it with the same Idempotency-Key; without a key, read the entity and decide.
    retryable: with_key
    example:
      detail: The write was proposed, but not committed within 30 s.
  - code: disk_full
    status: 507
    title: Disk full
    meaning: The node has no room to write; reads go on. The request was not carried out.
    cause: The free space fell below storage.disk_reserve_bytes.
    remedy: Free or add space; the node takes writes again by itself.
    retryable: "yes"
    example:
      detail: The data directory has less than 67108864 bytes free.
      limit: 67108864
      retry_after_s: 5
