// The error codes. Generated from spec/ by `python -m tools.codegen`: do not edit.

/** The stable error codes, which programs may switch on. */
export const ErrorCode = {
  /**
   * 400: The request is not valid HTTP.
   *
   * Remedy: Fix the client or proxy. The server closes the connection after
   * this response.
   */
  BAD_REQUEST: "bad_request",
  /**
   * 400: The string is not a ThemisDB URN. `position` is the offset of the
   * first invalid character.
   *
   * Remedy: Build URNs with the SDK's Urn type; the form is
   * urn:themis:\{model\}:\{namespace\}:\{collection\}:\{uuid\}.
   */
  INVALID_URN: "invalid_urn",
  /**
   * 400: The string is not a valid entity name, or does not map to the uuid in
   * the URN.
   *
   * Remedy: Correct the name. The SDKs check names before they send them.
   */
  INVALID_NAME: "invalid_name",
  /**
   * 400: The body is not JSON (RFC 8259) in UTF-8. `position` is the byte
   * offset where parsing stopped.
   *
   * Remedy: Serialize with a JSON library, with allow_nan or its equivalent
   * disabled.
   */
  INVALID_JSON: "invalid_json",
  /**
   * 400: The body is JSON, but does not match the operation's schema. `pointer`
   * locates the problem (RFC 6901).
   *
   * Remedy: Compare the body with the operation's request schema.
   */
  INVALID_BODY: "invalid_body",
  /**
   * 400: A path or query parameter has a value outside its type, range or set.
   * `parameter` names it.
   *
   * Remedy: Correct the parameter; `allowed` lists the values where there is a
   * closed set.
   */
  INVALID_PARAMETER: "invalid_parameter",
  /**
   * 400: A request header has an invalid value. `parameter` names the header.
   *
   * Remedy: Send the ETag exactly as it was received, quotes included.
   */
  INVALID_HEADER: "invalid_header",
  /**
   * 400: The cursor was not issued by this cluster for this listing, or was
   * altered.
   *
   * Remedy: Restart the listing without a cursor. Listing cursors never expire.
   */
  INVALID_CURSOR: "invalid_cursor",
  /**
   * 400: The text is not a position in this collection's change feed.
   *
   * Remedy: Pass a position exactly as this feed returned it, or `start` or
   * `now`.
   */
  INVALID_POSITION: "invalid_position",
  /**
   * 400: A document or a merge patch must be a JSON object at its top level.
   *
   * Remedy: Wrap the value: \{"value": [1, 2, 3]\}.
   */
  DOCUMENT_NOT_OBJECT: "document_not_object",
  /**
   * 400: The top-level names `_key`, `_id` and `_rev` are reserved and cannot
   * be stored. `pointer` names the one found.
   *
   * Remedy: Drop these members before writing; the key is in the URN and the
   * revision in the ETag.
   */
  RESERVED_ATTRIBUTE: "reserved_attribute",
  /**
   * 400: An integer in the document fits neither int64 nor uint64 (-2^63 ..
   * 2^64-1) and would lose digits.
   *
   * Remedy: Send it as a string.
   */
  INTEGER_OUT_OF_RANGE: "integer_out_of_range",
  /**
   * 400: Objects and arrays are nested deeper than `limit` levels (64 by
   * default).
   *
   * Remedy: Flatten the document, or store the tree as a graph.
   */
  JSON_TOO_DEEP: "json_too_deep",
  /**
   * 400: An object has the same member twice, and the server runs with
   * limits.strict_json.
   *
   * Remedy: Send each member once.
   */
  DUPLICATE_KEY: "duplicate_key",
  /**
   * 400: Some points could not be parsed or stored; `detail` says which and
   * why. The rest of the request was written.
   *
   * Remedy: Correct the points; retrying them unchanged fails again.
   */
  UNREADABLE_POINTS: "unreadable_points",
  /**
   * 400: The query cannot be parsed. `line` and `column` locate the error, and
   * `error_num` is the AQL error number.
   *
   * Remedy: Correct the query at that position.
   */
  QUERY_SYNTAX: "query_syntax",
  /**
   * 400: The query parses but is semantically invalid. `line` and `column`
   * locate the error, and `error_num` is the AQL error number.
   *
   * Remedy: Correct the query or its parameters.
   */
  QUERY_INVALID: "query_invalid",
  /**
   * 400: The query uses an AQL feature that this server does not support.
   * `detail` names it.
   *
   * Remedy: Rewrite the query; the AQL reference lists the supported features.
   */
  QUERY_UNSUPPORTED: "query_unsupported",
  /**
   * 400: The query failed during execution. `writes_executed` counts the
   * documents already written, if any.
   *
   * Remedy: Correct the query, or guard it against such data.
   */
  QUERY_FAILED: "query_failed",
  /**
   * 400: The query exceeded a time, memory or length limit. `detail` names the
   * limit and `limit` is its value.
   *
   * Remedy: Process less data per query, or raise `options.max_runtime_ms`,
   * `options.memory_limit` or the setting that the error names.
   */
  QUERY_LIMIT: "query_limit",
  /**
   * 401: The request has no valid credentials, and the cluster enforces access
   * control or the caller is not the user of a node on loopback.
   *
   * Remedy: Set THEMIS_TOKEN, or send the token in the Authorization header.
   * Log in again if a session has ended.
   */
  UNAUTHENTICATED: "unauthenticated",
  /**
   * 401: The user name or the password is wrong, or the code of an OIDC login
   * is not accepted.
   *
   * Remedy: Try again, or have an admin set the password with
   * `themis-admin user passwd`.
   */
  LOGIN_FAILED: "login_failed",
  /**
   * 403: The caller lacks the role that the request needs.
   *
   * Remedy: Ask an admin for the role; `themis-admin whoami` shows what you
   * have.
   */
  FORBIDDEN: "forbidden",
  /**
   * 403: The password is right, but it is a one-time password. No session was
   * opened.
   *
   * Remedy: Log in again with a different `new_password`; `themis-admin login`
   * asks for one.
   */
  PASSWORD_CHANGE_REQUIRED: "password_change_required",
  /**
   * 404: No operation has this path.
   *
   * Remedy: Compare the path with /openapi.json of this server.
   */
  ROUTE_NOT_FOUND: "route_not_found",
  /**
   * 404: No entity has this URN.
   *
   * Remedy: None, if absence is expected; the SDKs return an empty value.
   */
  ENTITY_NOT_FOUND: "entity_not_found",
  /**
   * 404: There is no namespace of this name.
   *
   * Remedy: Create it with createNamespace.
   */
  NAMESPACE_NOT_FOUND: "namespace_not_found",
  /**
   * 404: There is no collection of this name in the namespace.
   *
   * Remedy: Create it with createCollection, or enable auto_create_collections.
   */
  COLLECTION_NOT_FOUND: "collection_not_found",
  /**
   * 404: A managed namespace has no collection of this name. Unlike
   * `collection_not_found`, it never stands for an empty collection.
   *
   * Remedy: Correct the name, or declare the collection in a schema file or
   * with createCollection.
   */
  UNKNOWN_COLLECTION: "unknown_collection",
  /**
   * 404: The collection has no index of this name.
   *
   * Remedy: Check the name with listIndexes.
   */
  INDEX_NOT_FOUND: "index_not_found",
  /**
   * 404: The collection has no schema.
   *
   * Remedy: None, if the collection should be schemaless; otherwise call
   * setSchema.
   */
  SCHEMA_NOT_FOUND: "schema_not_found",
  /**
   * 404: The cluster has no node of this id.
   *
   * Remedy: Compare with adminNodes (`themis-admin nodes`).
   */
  NODE_NOT_FOUND: "node_not_found",
  /**
   * 404: The topology has no shard of this id.
   *
   * Remedy: Compare with adminShards (`themis-admin shards`).
   */
  SHARD_NOT_FOUND: "shard_not_found",
  /**
   * 404: No join token has this id.
   *
   * Remedy: None, if it was to be revoked; adminJoinTokens lists the valid
   * tokens.
   */
  JOIN_TOKEN_NOT_FOUND: "join_token_not_found",
  /**
   * 404: There is no user of this name.
   *
   * Remedy: List the users with `themis-admin user list`.
   */
  USER_NOT_FOUND: "user_not_found",
  /**
   * 404: The user has no grant of exactly this role in this namespace.
   *
   * Remedy: List the grants with `themis-admin grants`, and revoke the one that
   * is there.
   */
  GRANT_NOT_FOUND: "grant_not_found",
  /**
   * 404: The namespace has no role of this name.
   *
   * Remedy: List the roles with `themis-admin role list`, or create it with
   * `themis-admin role set`.
   */
  ROLE_NOT_FOUND: "role_not_found",
  /**
   * 404: The caller manages no valid session or API token with this id.
   *
   * Remedy: List the tokens with `themis-admin token list`.
   */
  TOKEN_NOT_FOUND: "token_not_found",
  /**
   * 404: There is no graph of this name in the namespace.
   *
   * Remedy: Create it, or check the name with listGraphs.
   */
  GRAPH_NOT_FOUND: "graph_not_found",
  /**
   * 404: No downsampling rule writes to this collection.
   *
   * Remedy: Name the target of the rule, as listDownsamplingRules shows it.
   */
  DOWNSAMPLING_RULE_NOT_FOUND: "downsampling_rule_not_found",
  /**
   * 409: A different downsampling rule already writes to this collection.
   *
   * Remedy: Choose another target, or drop that rule first.
   */
  DOWNSAMPLING_RULE_EXISTS: "downsampling_rule_exists",
  /**
   * 404: There is no saved query of this name in the namespace.
   *
   * Remedy: Save it, or check the name with listSavedQueries.
   */
  SAVED_QUERY_NOT_FOUND: "saved_query_not_found",
  /**
   * 409: The namespace has reached its limit of saved queries.
   *
   * Remedy: Drop some with dropSavedQuery.
   */
  SAVED_QUERY_LIMIT: "saved_query_limit",
  /**
   * 404: The cursor does not exist or has expired.
   *
   * Remedy: Run the query again.
   */
  CURSOR_NOT_FOUND: "cursor_not_found",
  /**
   * 404: There is no detached query with this id.
   *
   * Remedy: Check the id with listDetachedQueries.
   */
  QUERY_NOT_FOUND: "query_not_found",
  /**
   * 409: The detached query has no rows to return.
   *
   * Remedy: Check its status with getDetachedQuery.
   */
  QUERY_ROWS_UNAVAILABLE: "query_rows_unavailable",
  /**
   * 404: The export URL does not exist or has expired.
   *
   * Remedy: Create a new export with createExport and fetch its `url`.
   */
  EXPORT_NOT_FOUND: "export_not_found",
  /**
   * 404: The import does not exist or has expired.
   *
   * Remedy: Import the file again; rows already stored are not duplicated.
   */
  IMPORT_NOT_FOUND: "import_not_found",
  /**
   * 405: The path does not support this method. `allowed` and the Allow header
   * list the supported ones.
   *
   * Remedy: Use one of the allowed methods.
   */
  METHOD_NOT_ALLOWED: "method_not_allowed",
  /**
   * 408: The request was not received completely in time and was not executed.
   *
   * Remedy: Retry on a new connection; the server closes this one.
   */
  REQUEST_TIMEOUT: "request_timeout",
  /**
   * 409: A namespace of this name exists already.
   *
   * Remedy: Use it as it is, or change its options with alterNamespace.
   */
  NAMESPACE_EXISTS: "namespace_exists",
  /**
   * 409: A collection of this name and this model exists already in the
   * namespace.
   *
   * Remedy: Use it as it is, or change its options with alterCollection.
   */
  COLLECTION_EXISTS: "collection_exists",
  /**
   * 409: A user of this name exists already.
   *
   * Remedy: Choose another name, or set the password of the existing user.
   */
  USER_EXISTS: "user_exists",
  /**
   * 409: The cluster has `limit` users, or the user has `limit` grants or API
   * tokens.
   *
   * Remedy: Remove some.
   */
  ACCESS_LIMIT: "access_limit",
  /**
   * 409: The change would leave an enforcing cluster without an admin of all
   * namespaces who can get in.
   *
   * Remedy: First run `themis-admin grant USER admin --namespace '*'` for a
   * user with a password or a token, or create another token.
   */
  ADMIN_REQUIRED: "admin_required",
  /**
   * 409: The node has no destination for backups.
   *
   * Remedy: Set it on every node, or let an admin of all namespaces take a
   * backup with a destination.
   */
  BACKUP_NOT_CONFIGURED: "backup_not_configured",
  /**
   * 409: The node allows only encrypted backups.
   *
   * Remedy: Create a key with `themis-server keys new`, and pass it to
   * `themis-admin backup create` with --backup-key-file.
   */
  BACKUP_KEY_REQUIRED: "backup_key_required",
  /**
   * 409: A restore cannot go on with the cluster as it is.
   *
   * Remedy: Follow the detail. Usually pass --overwrite, or restore one
   * collection under another name.
   */
  RESTORE_CONFLICT: "restore_conflict",
  /**
   * 409: The collection has an index with this name and a different definition.
   *
   * Remedy: Choose another name, or drop the existing index first.
   */
  INDEX_EXISTS: "index_exists",
  /**
   * 409: The collection has reached its limit of `limit` indexes.
   *
   * Remedy: Drop an unused index. A compound index also serves queries on its
   * first field.
   */
  INDEX_LIMIT: "index_limit",
  /**
   * 409: A graph of this name exists already in the namespace.
   *
   * Remedy: Use it as it is, or drop it first; its collections stay.
   */
  GRAPH_EXISTS: "graph_exists",
  /**
   * 409: The collection's model differs from the one in the URN or request;
   * `expected` is its actual model.
   *
   * Remedy: Use the model that `expected` names, or another collection.
   */
  COLLECTION_MODEL_MISMATCH: "collection_model_mismatch",
  /**
   * 409: The write would leave `child` referring to a `parent` that does not
   * exist. `constraint` is the foreign key, or the graph with integrity.
   * Nothing was written.
   *
   * Remedy: Write the parent first, or delete its children first; or do both in
   * one transaction.
   */
  FOREIGN_KEY_VIOLATION: "foreign_key_violation",
  /**
   * 409: A foreign key, or a graph with integrity, depends on the collection,
   * index or primary key, or `oidc.grants` on the namespace; `detail` names it.
   * Nothing was changed.
   *
   * Remedy: First remove the foreign key from its schema, drop the referring
   * collection or the graph, or edit `oidc.grants`.
   */
  REQUIRED_BY_CONSTRAINT: "required_by_constraint",
  /**
   * 409: The namespace still has collections, and force=true was not given.
   *
   * Remedy: Drop its collections first, or repeat the request with force=true.
   */
  NAMESPACE_NOT_EMPTY: "namespace_not_empty",
  /**
   * 409: Other changes kept overtaking this one for 20 seconds.
   *
   * Remedy: Retry the request.
   */
  METADATA_CONFLICT: "metadata_conflict",
  /**
   * 409: Concurrent topology changes exhausted the server's retries. Nothing
   * was changed.
   *
   * Remedy: Check the topology, and retry if the change is still needed.
   */
  TOPOLOGY_CONFLICT: "topology_conflict",
  /**
   * 409: The requested replica placement is not possible; `detail` says why.
   * Nothing was changed.
   *
   * Remedy: Choose another node, or add one first; adminShard shows where the
   * replicas are.
   */
  PLACEMENT_REFUSED: "placement_refused",
  /**
   * 409: The request does not fit the state of the rebalance. Nothing was
   * changed.
   *
   * Remedy: Check adminRebalanceStatus (`themis-admin rebalance-status`); wait
   * for the rebalance, or cancel it.
   */
  REBALANCE_CONFLICT: "rebalance_conflict",
  /**
   * 404: There is no job with this id.
   *
   * Remedy: List the jobs (`themis-admin jobs`).
   */
  JOB_NOT_FOUND: "job_not_found",
  /**
   * 409: The request does not fit the state of the job. Nothing was changed.
   *
   * Remedy: Follow `detail`, or wait for the job to end.
   */
  JOB_CONFLICT: "job_conflict",
  /**
   * 409: The request does not fit the state of the namespace. Nothing was
   * changed.
   *
   * Remedy: Check getPlacement (`themis-admin namespace placement`), and wait
   * for what `detail` names.
   */
  CONVERSION_CONFLICT: "conversion_conflict",
  /**
   * 409: The request does not fit an unfinished schema change, or other work on
   * its collections. Nothing was changed.
   *
   * Remedy: Wait for the job that `detail` names, or cancel it.
   */
  SCHEMA_CHANGE_CONFLICT: "schema_change_conflict",
  /**
   * 409: The node cannot be drained or removed because it holds data that no
   * other node would have; `detail` says which. Nothing was changed.
   *
   * Remedy: Add a node, drain this one, and remove it when it has no replicas.
   * Use force=true only for a permanently lost node.
   */
  NODE_IN_USE: "node_in_use",
  /**
   * 409: Leadership cannot be transferred to this node, or the transfer timed
   * out; `detail` says why. The leader is unchanged unless the shard has since
   * elected another.
   *
   * Remedy: Choose another voter from adminShard, or wait for the change to
   * finish.
   */
  TRANSFER_REFUSED: "transfer_refused",
  /**
   * 409: The import's state does not allow this operation.
   *
   * Remedy: Upload the missing parts, or wait for or cancel the import. Create
   * a new import for another file.
   */
  IMPORT_CONFLICT: "import_conflict",
  /**
   * 409: The node cannot accept this file.
   *
   * Remedy: Compress the file, delete other imports, or use `themis import`,
   * which has no such limits.
   */
  IMPORT_LIMIT: "import_limit",
  /**
   * 409: A document that the query writes already exists, or was changed
   * concurrently and the query could not be re-evaluated.
   *
   * Remedy: Use UPSERT or `overwriteMode`. Retry if `writes_executed` is
   * absent; otherwise those writes remain.
   */
  QUERY_CONFLICT: "query_conflict",
  /**
   * 409: The collection has no change feed.
   *
   * Remedy: Set the option to true. Query the points of time series by time.
   */
  CHANGE_FEED_UNAVAILABLE: "change_feed_unavailable",
  /**
   * 410: The history lacks some of the changes that the request needs, so
   * nothing was changed.
   *
   * Remedy: Restore a backup. To drop what cannot be retained, leave out
   * `undoable`.
   */
  HISTORY_UNAVAILABLE: "history_unavailable",
  /**
   * 410: The change feed cannot continue from this position without a gap.
   *
   * Remedy: Discard what was built from the feed, and read it again with
   * `since=start`.
   */
  POSITION_EXPIRED: "position_expired",
  /**
   * 409: An entity does not have the version that the transaction expects.
   * `urn` names it, and `version` is its current version, or null if there is
   * no entity. Without `urn`, the data of one of its queries has changed.
   * Nothing was written.
   *
   * Remedy: Run the whole transaction again, reads included, with a new
   * Idempotency-Key. `run_transaction` in the SDKs does so.
   */
  TRANSACTION_CONFLICT: "transaction_conflict",
  /**
   * 409: This node lacks the earlier writes that a statement of a transaction
   * refers to. The statement did not run.
   *
   * Remedy: Send the statement again without `write_set`, and with all writes
   * in `operations`. The SDKs do so.
   */
  WRITE_SET_UNKNOWN: "write_set_unknown",
  /**
   * 409: The write with this Idempotency-Key was applied, but an undo or a
   * revert has taken back all or some of it. It was not applied again.
   *
   * Remedy: Read the data. Drop the request if the undo was meant for it, and
   * otherwise send it with a new key.
   */
  WRITE_UNDONE: "write_undone",
  /**
   * 409: Another document has the same `values` in the `fields` of the unique
   * `index`; `existing_key` is its key. Nothing was written.
   *
   * Remedy: Use another value, or change or delete the other document, in the
   * same transaction if need be.
   */
  UNIQUE_VIOLATION: "unique_violation",
  /**
   * 410: The query was cancelled.
   *
   * Remedy: Run it again if needed.
   */
  QUERY_STOPPED: "query_stopped",
  /**
   * 412: If-Match or If-None-Match failed when the write was applied, or
   * If-Match failed on a read. `version` is the current version, or null if
   * there is no entity.
   *
   * Remedy: Reread the entity and write with the new version.
   */
  PRECONDITION_FAILED: "precondition_failed",
  /**
   * 413: The body is larger than `limit` bytes. The server stopped reading it
   * and closes the connection.
   *
   * Remedy: Split the batch or the parameters; move large content out of the
   * document.
   */
  BODY_TOO_LARGE: "body_too_large",
  /**
   * 413: The batch has more than `limit` items (10,000 by default). None was
   * executed.
   *
   * Remedy: Split it; the SDKs do so automatically.
   */
  TOO_MANY_ITEMS: "too_many_items",
  /**
   * 413: The transaction exceeds `limit`, which is 10,000 writes, 10,000
   * checks, or 8 MiB of documents (limits.batch_bytes_max); for a statement or
   * a delete by itself, 1,000,000 documents or 512 MiB. Nothing was written.
   *
   * Remedy: Split the work into several transactions. Delete a parent with many
   * children outside a transaction. Give a larger statement a `LIMIT`, or the
   * option `in_batches` if its writes are independent.
   */
  TRANSACTION_TOO_LARGE: "transaction_too_large",
  /**
   * 413: The document, or the document that a merge patch would result in, is
   * larger than `limit` bytes.
   *
   * Remedy: Split the document into several entities.
   */
  DOCUMENT_TOO_LARGE: "document_too_large",
  /**
   * 413: The response reached its size limit (32 MiB by default) before this
   * item, which was not read.
   *
   * Remedy: Request the affected items in another batch.
   */
  BATCH_RESPONSE_LIMIT: "batch_response_limit",
  /**
   * 414: The request target is longer than `limit` bytes.
   *
   * Remedy: Correct the client.
   */
  URI_TOO_LONG: "uri_too_long",
  /**
   * 415: The operation does not accept this Content-Type; `allowed` lists the
   * accepted ones.
   *
   * Remedy: Send Content-Type: application/json.
   */
  UNSUPPORTED_MEDIA_TYPE: "unsupported_media_type",
  /**
   * 415: Request bodies must not be compressed.
   *
   * Remedy: Send the body uncompressed, without Content-Encoding.
   */
  CONTENT_ENCODING_UNSUPPORTED: "content_encoding_unsupported",
  /**
   * 421: The node does not own the key and may not forward the request again.
   * `owner` is the endpoint to use, according to topology `epoch`.
   *
   * Remedy: Resend the request to `owner` at once, then refresh the topology,
   * as the SDKs do.
   */
  WRONG_SHARD: "wrong_shard",
  /**
   * 422: The Idempotency-Key was already used for a different request.
   *
   * Remedy: Use a new random key for each logical write, and reuse it only for
   * identical retries.
   */
  IDEMPOTENCY_KEY_REUSED: "idempotency_key_reused",
  /**
   * 422: The document violates its collection's schema, or does not fit its
   * vector index or its writer schema; `violations` lists every problem.
   * Nothing was written.
   *
   * Remedy: Correct the document; getSchema returns the schema.
   */
  SCHEMA_VIOLATION: "schema_violation",
  /**
   * 429: A queue of the node or of a shard is full, and the request was not
   * executed. `retry_after_s` says when to retry.
   *
   * Remedy: Wait and retry with backoff; write in batches.
   */
  TOO_MANY_REQUESTS: "too_many_requests",
  /**
   * 429: The client's address, or the node, has `limit` connections open
   * already.
   *
   * Remedy: Reuse connections; raise limits.connections_per_address_max if the
   * address is shared, or the node's limit of open files.
   */
  TOO_MANY_CONNECTIONS: "too_many_connections",
  /**
   * 429: The namespace is at its quota of requests per second or of concurrent
   * queries. The request was not executed.
   *
   * Remedy: Retry after `retry_after_s`; send batches, close cursors, or ask an
   * operator to raise the quota.
   */
  RATE_LIMITED: "rate_limited",
  /**
   * 431: The request has too many header fields, or one that is too long;
   * `limit` is the exceeded limit.
   *
   * Remedy: Send fewer and shorter headers.
   */
  HEADERS_TOO_LARGE: "headers_too_large",
  /**
   * 500: The server hit an unexpected condition. This is a bug in ThemisDB.
   *
   * Remedy: Report it with the request_id. A write may or may not have been
   * applied.
   */
  INTERNAL: "internal",
  /**
   * 503: The request needs stored data that fails its checksum, and no intact
   * replica could serve it.
   *
   * Remedy: Retry; the replica is rebuilt from its peers. If it has none,
   * `themis-admin status` says so; restore a backup.
   */
  DATA_DAMAGED: "data_damaged",
  /**
   * 503: The node is up, but cannot serve yet.
   *
   * Remedy: Wait for /health/ready, use another node, or finish the cluster
   * upgrade.
   */
  NOT_READY: "not_ready",
  /**
   * 503: The namespace takes no writes or definition changes while its
   * placement changes.
   *
   * Remedy: Retry; getPlacement shows the progress.
   */
  NAMESPACE_CONVERTING: "namespace_converting",
  /**
   * 503: The node is finishing accepted requests and rejects new ones.
   *
   * Remedy: Use another node, or wait for a single node to restart.
   */
  SHUTTING_DOWN: "shutting_down",
  /**
   * 503: The shard currently has no leader. The request was not executed.
   *
   * Remedy: Retry with backoff; an election takes about a second.
   */
  NO_LEADER: "no_leader",
  /**
   * 503: A node needed for the request is unreachable. The request was not
   * executed.
   *
   * Remedy: Retry with backoff, or use another node; adminNodes shows how long
   * it has been unreachable.
   */
  NODE_UNREACHABLE: "node_unreachable",
  /**
   * 503: No reachable replica could confirm a lag of at most `limit`
   * milliseconds; `lag_ms` is the lowest confirmed lag.
   *
   * Remedy: Retry with backoff, raise max_lag_ms, or read with
   * consistency=eventual.
   */
  LAG_EXCEEDED: "lag_exceeded",
  /**
   * 503: No reachable replica caught up with Themis-Session in time.
   *
   * Remedy: Retry with backoff. If it persists, the token is not from this
   * cluster's history; start a new session.
   */
  SESSION_NOT_REACHED: "session_not_reached",
  /**
   * 503: The snapshot that a request or a cursor was reading no longer exists.
   * Rows already returned belong to it.
   *
   * Remedy: Run the query or the read again, which takes a new snapshot. A
   * cursor cannot continue. A read-only transaction must start over, so there
   * the error is not retryable.
   */
  SNAPSHOT_LOST: "snapshot_lost",
  /**
   * 503: The node acted on an outdated topology and the request was not
   * executed. `epoch` is the newer epoch.
   *
   * Remedy: Retry; the node refreshes its topology at once.
   */
  STALE_EPOCH: "stale_epoch",
  /**
   * 503: The document was validated against a replaced schema, or a patch
   * against a replaced version, on every internal retry. Nothing was written.
   *
   * Remedy: Retry.
   */
  SCHEMA_CHANGED: "schema_changed",
  /**
   * 503: The request gave up waiting for a transaction that has locked one of
   * its entities. Nothing was written.
   *
   * Remedy: Retry. Locks of failed transactions are released automatically.
   */
  LOCK_TIMEOUT: "lock_timeout",
  /**
   * 503: The metadata store has an older topology epoch than this node has
   * seen, or a different topology with the same epoch. Topology changes are
   * rejected; data is still served.
   *
   * Remedy: Restore the current store, or write the metadata back as
   * docs/operate/etcd.md describes.
   */
  METADATA_OUTDATED: "metadata_outdated",
  /**
   * 503: The node could not complete a login at the OpenID Connect provider.
   *
   * Remedy: Check the provider and the settings, then log in again. Local users
   * are not affected.
   */
  OIDC_UNAVAILABLE: "oidc_unavailable",
  /**
   * 503: The metadata store is unreachable or has no quorum. Nothing was
   * changed. Reads, and writes to existing collections, continue.
   *
   * Remedy: Restore the store, then retry.
   */
  METADATA_UNAVAILABLE: "metadata_unavailable",
  /**
   * 504: The write was accepted but not confirmed in time. It may have been
   * applied, may be applied later, or never.
   *
   * Remedy: Retry with the same Idempotency-Key; without a key, read the entity
   * to find out.
   */
  OUTCOME_UNKNOWN: "outcome_unknown",
  /**
   * 507: The node has no disk space for writes; reads continue. The request was
   * not executed.
   *
   * Remedy: Delete or drop data, or add space; writes resume automatically.
   */
  DISK_FULL: "disk_full",
  /**
   * 507: The write would take the namespace over its quota of stored bytes or
   * of collections. Reads and deletes continue.
   *
   * Remedy: Delete data or drop a collection, or ask an operator to raise the
   * quota; `themis-admin quota show` has the usage.
   */
  QUOTA_EXCEEDED: "quota_exceeded",
} as const;

/** The stable error codes, which programs may switch on. */
export type ErrorCode = (typeof ErrorCode)[keyof typeof ErrorCode];

/** Metadata of an error code. */
export interface ErrorInfo {
  /** The code. */
  readonly code: ErrorCode;

  /** The HTTP status. */
  readonly status: number;

  /** A short summary. */
  readonly title: string;

  /**
   * Whether the same request may be sent again as it is; `with_key`: only if it
   * carried an Idempotency-Key.
   */
  readonly retryable: "yes" | "no" | "with_key";

  /** Whether it occurs only inside the items of a batch response. */
  readonly itemOnly: boolean;
}

/** Metadata of every error code. */
export const ERRORS: Readonly<Record<ErrorCode, ErrorInfo>> = {
  bad_request: {
    code: "bad_request",
    status: 400,
    title: "Bad request",
    retryable: "no",
    itemOnly: false,
  },
  invalid_urn: {
    code: "invalid_urn",
    status: 400,
    title: "Invalid URN",
    retryable: "no",
    itemOnly: false,
  },
  invalid_name: {
    code: "invalid_name",
    status: 400,
    title: "Invalid name",
    retryable: "no",
    itemOnly: false,
  },
  invalid_json: {
    code: "invalid_json",
    status: 400,
    title: "Invalid JSON",
    retryable: "no",
    itemOnly: false,
  },
  invalid_body: {
    code: "invalid_body",
    status: 400,
    title: "Invalid body",
    retryable: "no",
    itemOnly: false,
  },
  invalid_parameter: {
    code: "invalid_parameter",
    status: 400,
    title: "Invalid parameter",
    retryable: "no",
    itemOnly: false,
  },
  invalid_header: {
    code: "invalid_header",
    status: 400,
    title: "Invalid header",
    retryable: "no",
    itemOnly: false,
  },
  invalid_cursor: {
    code: "invalid_cursor",
    status: 400,
    title: "Invalid cursor",
    retryable: "no",
    itemOnly: false,
  },
  invalid_position: {
    code: "invalid_position",
    status: 400,
    title: "Invalid position",
    retryable: "no",
    itemOnly: false,
  },
  document_not_object: {
    code: "document_not_object",
    status: 400,
    title: "Document is not an object",
    retryable: "no",
    itemOnly: false,
  },
  reserved_attribute: {
    code: "reserved_attribute",
    status: 400,
    title: "Reserved attribute",
    retryable: "no",
    itemOnly: false,
  },
  integer_out_of_range: {
    code: "integer_out_of_range",
    status: 400,
    title: "Integer out of range",
    retryable: "no",
    itemOnly: false,
  },
  json_too_deep: {
    code: "json_too_deep",
    status: 400,
    title: "JSON nested too deeply",
    retryable: "no",
    itemOnly: false,
  },
  duplicate_key: {
    code: "duplicate_key",
    status: 400,
    title: "Duplicate key",
    retryable: "no",
    itemOnly: false,
  },
  unreadable_points: {
    code: "unreadable_points",
    status: 400,
    title: "Unreadable points",
    retryable: "no",
    itemOnly: false,
  },
  query_syntax: {
    code: "query_syntax",
    status: 400,
    title: "Query syntax error",
    retryable: "no",
    itemOnly: false,
  },
  query_invalid: {
    code: "query_invalid",
    status: 400,
    title: "Invalid query",
    retryable: "no",
    itemOnly: false,
  },
  query_unsupported: {
    code: "query_unsupported",
    status: 400,
    title: "Not supported",
    retryable: "no",
    itemOnly: false,
  },
  query_failed: {
    code: "query_failed",
    status: 400,
    title: "Query failed",
    retryable: "no",
    itemOnly: false,
  },
  query_limit: {
    code: "query_limit",
    status: 400,
    title: "Query limit exceeded",
    retryable: "no",
    itemOnly: false,
  },
  unauthenticated: {
    code: "unauthenticated",
    status: 401,
    title: "Not authenticated",
    retryable: "no",
    itemOnly: false,
  },
  login_failed: {
    code: "login_failed",
    status: 401,
    title: "Login failed",
    retryable: "no",
    itemOnly: false,
  },
  forbidden: {
    code: "forbidden",
    status: 403,
    title: "Forbidden",
    retryable: "no",
    itemOnly: false,
  },
  password_change_required: {
    code: "password_change_required",
    status: 403,
    title: "Password must be changed",
    retryable: "no",
    itemOnly: false,
  },
  route_not_found: {
    code: "route_not_found",
    status: 404,
    title: "Route not found",
    retryable: "no",
    itemOnly: false,
  },
  entity_not_found: {
    code: "entity_not_found",
    status: 404,
    title: "Entity not found",
    retryable: "no",
    itemOnly: false,
  },
  namespace_not_found: {
    code: "namespace_not_found",
    status: 404,
    title: "Namespace not found",
    retryable: "no",
    itemOnly: false,
  },
  collection_not_found: {
    code: "collection_not_found",
    status: 404,
    title: "Collection not found",
    retryable: "no",
    itemOnly: false,
  },
  unknown_collection: {
    code: "unknown_collection",
    status: 404,
    title: "Unknown collection",
    retryable: "no",
    itemOnly: false,
  },
  index_not_found: {
    code: "index_not_found",
    status: 404,
    title: "Index not found",
    retryable: "no",
    itemOnly: false,
  },
  schema_not_found: {
    code: "schema_not_found",
    status: 404,
    title: "Schema not found",
    retryable: "no",
    itemOnly: false,
  },
  node_not_found: {
    code: "node_not_found",
    status: 404,
    title: "Node not found",
    retryable: "no",
    itemOnly: false,
  },
  shard_not_found: {
    code: "shard_not_found",
    status: 404,
    title: "Shard not found",
    retryable: "no",
    itemOnly: false,
  },
  join_token_not_found: {
    code: "join_token_not_found",
    status: 404,
    title: "Join token not found",
    retryable: "no",
    itemOnly: false,
  },
  user_not_found: {
    code: "user_not_found",
    status: 404,
    title: "User not found",
    retryable: "no",
    itemOnly: false,
  },
  grant_not_found: {
    code: "grant_not_found",
    status: 404,
    title: "Grant not found",
    retryable: "no",
    itemOnly: false,
  },
  role_not_found: {
    code: "role_not_found",
    status: 404,
    title: "Role not found",
    retryable: "no",
    itemOnly: false,
  },
  token_not_found: {
    code: "token_not_found",
    status: 404,
    title: "Token not found",
    retryable: "no",
    itemOnly: false,
  },
  graph_not_found: {
    code: "graph_not_found",
    status: 404,
    title: "Graph not found",
    retryable: "no",
    itemOnly: false,
  },
  downsampling_rule_not_found: {
    code: "downsampling_rule_not_found",
    status: 404,
    title: "Downsampling rule not found",
    retryable: "no",
    itemOnly: false,
  },
  downsampling_rule_exists: {
    code: "downsampling_rule_exists",
    status: 409,
    title: "Downsampling rule exists",
    retryable: "no",
    itemOnly: false,
  },
  saved_query_not_found: {
    code: "saved_query_not_found",
    status: 404,
    title: "Saved query not found",
    retryable: "no",
    itemOnly: false,
  },
  saved_query_limit: {
    code: "saved_query_limit",
    status: 409,
    title: "Too many saved queries",
    retryable: "no",
    itemOnly: false,
  },
  cursor_not_found: {
    code: "cursor_not_found",
    status: 404,
    title: "Cursor not found",
    retryable: "no",
    itemOnly: false,
  },
  query_not_found: {
    code: "query_not_found",
    status: 404,
    title: "Query not found",
    retryable: "no",
    itemOnly: false,
  },
  query_rows_unavailable: {
    code: "query_rows_unavailable",
    status: 409,
    title: "Query rows unavailable",
    retryable: "no",
    itemOnly: false,
  },
  export_not_found: {
    code: "export_not_found",
    status: 404,
    title: "Export not found",
    retryable: "no",
    itemOnly: false,
  },
  import_not_found: {
    code: "import_not_found",
    status: 404,
    title: "Import not found",
    retryable: "no",
    itemOnly: false,
  },
  method_not_allowed: {
    code: "method_not_allowed",
    status: 405,
    title: "Method not allowed",
    retryable: "no",
    itemOnly: false,
  },
  request_timeout: {
    code: "request_timeout",
    status: 408,
    title: "Request timed out",
    retryable: "yes",
    itemOnly: false,
  },
  namespace_exists: {
    code: "namespace_exists",
    status: 409,
    title: "Namespace exists",
    retryable: "no",
    itemOnly: false,
  },
  collection_exists: {
    code: "collection_exists",
    status: 409,
    title: "Collection exists",
    retryable: "no",
    itemOnly: false,
  },
  user_exists: {
    code: "user_exists",
    status: 409,
    title: "User exists",
    retryable: "no",
    itemOnly: false,
  },
  access_limit: {
    code: "access_limit",
    status: 409,
    title: "Too many users, grants or tokens",
    retryable: "no",
    itemOnly: false,
  },
  admin_required: {
    code: "admin_required",
    status: 409,
    title: "An admin is required",
    retryable: "no",
    itemOnly: false,
  },
  backup_not_configured: {
    code: "backup_not_configured",
    status: 409,
    title: "Backup not configured",
    retryable: "no",
    itemOnly: false,
  },
  backup_key_required: {
    code: "backup_key_required",
    status: 409,
    title: "Backup key required",
    retryable: "no",
    itemOnly: false,
  },
  restore_conflict: {
    code: "restore_conflict",
    status: 409,
    title: "Restore conflict",
    retryable: "no",
    itemOnly: false,
  },
  index_exists: {
    code: "index_exists",
    status: 409,
    title: "Index exists",
    retryable: "no",
    itemOnly: false,
  },
  index_limit: {
    code: "index_limit",
    status: 409,
    title: "Too many indexes",
    retryable: "no",
    itemOnly: false,
  },
  graph_exists: {
    code: "graph_exists",
    status: 409,
    title: "Graph exists",
    retryable: "no",
    itemOnly: false,
  },
  collection_model_mismatch: {
    code: "collection_model_mismatch",
    status: 409,
    title: "Collection has another model",
    retryable: "no",
    itemOnly: false,
  },
  foreign_key_violation: {
    code: "foreign_key_violation",
    status: 409,
    title: "Foreign key violation",
    retryable: "no",
    itemOnly: false,
  },
  required_by_constraint: {
    code: "required_by_constraint",
    status: 409,
    title: "Required by a constraint",
    retryable: "no",
    itemOnly: false,
  },
  namespace_not_empty: {
    code: "namespace_not_empty",
    status: 409,
    title: "Namespace is not empty",
    retryable: "no",
    itemOnly: false,
  },
  metadata_conflict: {
    code: "metadata_conflict",
    status: 409,
    title: "Concurrent change of the catalogue",
    retryable: "yes",
    itemOnly: false,
  },
  topology_conflict: {
    code: "topology_conflict",
    status: 409,
    title: "Concurrent change of the topology",
    retryable: "yes",
    itemOnly: false,
  },
  placement_refused: {
    code: "placement_refused",
    status: 409,
    title: "Placement refused",
    retryable: "no",
    itemOnly: false,
  },
  rebalance_conflict: {
    code: "rebalance_conflict",
    status: 409,
    title: "Rebalance conflict",
    retryable: "no",
    itemOnly: false,
  },
  job_not_found: {
    code: "job_not_found",
    status: 404,
    title: "Job not found",
    retryable: "no",
    itemOnly: false,
  },
  job_conflict: {
    code: "job_conflict",
    status: 409,
    title: "Job conflict",
    retryable: "no",
    itemOnly: false,
  },
  conversion_conflict: {
    code: "conversion_conflict",
    status: 409,
    title: "Conversion conflict",
    retryable: "no",
    itemOnly: false,
  },
  schema_change_conflict: {
    code: "schema_change_conflict",
    status: 409,
    title: "Schema change conflict",
    retryable: "no",
    itemOnly: false,
  },
  node_in_use: {
    code: "node_in_use",
    status: 409,
    title: "Node is in use",
    retryable: "no",
    itemOnly: false,
  },
  transfer_refused: {
    code: "transfer_refused",
    status: 409,
    title: "Transfer of the leader refused",
    retryable: "no",
    itemOnly: false,
  },
  import_conflict: {
    code: "import_conflict",
    status: 409,
    title: "Import conflict",
    retryable: "no",
    itemOnly: false,
  },
  import_limit: {
    code: "import_limit",
    status: 409,
    title: "Import limit exceeded",
    retryable: "no",
    itemOnly: false,
  },
  query_conflict: {
    code: "query_conflict",
    status: 409,
    title: "Query conflict",
    retryable: "no",
    itemOnly: false,
  },
  change_feed_unavailable: {
    code: "change_feed_unavailable",
    status: 409,
    title: "Change feed unavailable",
    retryable: "no",
    itemOnly: false,
  },
  history_unavailable: {
    code: "history_unavailable",
    status: 410,
    title: "History unavailable",
    retryable: "no",
    itemOnly: false,
  },
  position_expired: {
    code: "position_expired",
    status: 410,
    title: "Position expired",
    retryable: "no",
    itemOnly: false,
  },
  transaction_conflict: {
    code: "transaction_conflict",
    status: 409,
    title: "Transaction conflict",
    retryable: "no",
    itemOnly: false,
  },
  write_set_unknown: {
    code: "write_set_unknown",
    status: 409,
    title: "Write set not cached",
    retryable: "no",
    itemOnly: false,
  },
  write_undone: {
    code: "write_undone",
    status: 409,
    title: "Write was taken back",
    retryable: "no",
    itemOnly: false,
  },
  unique_violation: {
    code: "unique_violation",
    status: 409,
    title: "Duplicate value in a unique index",
    retryable: "no",
    itemOnly: false,
  },
  query_stopped: {
    code: "query_stopped",
    status: 410,
    title: "Query stopped",
    retryable: "no",
    itemOnly: false,
  },
  precondition_failed: {
    code: "precondition_failed",
    status: 412,
    title: "Precondition failed",
    retryable: "no",
    itemOnly: false,
  },
  body_too_large: {
    code: "body_too_large",
    status: 413,
    title: "Body too large",
    retryable: "no",
    itemOnly: false,
  },
  too_many_items: {
    code: "too_many_items",
    status: 413,
    title: "Too many items",
    retryable: "no",
    itemOnly: false,
  },
  transaction_too_large: {
    code: "transaction_too_large",
    status: 413,
    title: "Transaction too large",
    retryable: "no",
    itemOnly: false,
  },
  document_too_large: {
    code: "document_too_large",
    status: 413,
    title: "Document too large",
    retryable: "no",
    itemOnly: false,
  },
  batch_response_limit: {
    code: "batch_response_limit",
    status: 413,
    title: "Response too large",
    retryable: "yes",
    itemOnly: true,
  },
  uri_too_long: {
    code: "uri_too_long",
    status: 414,
    title: "URI too long",
    retryable: "no",
    itemOnly: false,
  },
  unsupported_media_type: {
    code: "unsupported_media_type",
    status: 415,
    title: "Unsupported media type",
    retryable: "no",
    itemOnly: false,
  },
  content_encoding_unsupported: {
    code: "content_encoding_unsupported",
    status: 415,
    title: "Content encoding not supported",
    retryable: "no",
    itemOnly: false,
  },
  wrong_shard: {
    code: "wrong_shard",
    status: 421,
    title: "Wrong shard",
    retryable: "yes",
    itemOnly: false,
  },
  idempotency_key_reused: {
    code: "idempotency_key_reused",
    status: 422,
    title: "Idempotency key reused",
    retryable: "no",
    itemOnly: false,
  },
  schema_violation: {
    code: "schema_violation",
    status: 422,
    title: "Document violates the schema",
    retryable: "no",
    itemOnly: false,
  },
  too_many_requests: {
    code: "too_many_requests",
    status: 429,
    title: "Too many requests",
    retryable: "yes",
    itemOnly: false,
  },
  too_many_connections: {
    code: "too_many_connections",
    status: 429,
    title: "Too many connections",
    retryable: "yes",
    itemOnly: false,
  },
  rate_limited: {
    code: "rate_limited",
    status: 429,
    title: "Rate limited",
    retryable: "yes",
    itemOnly: false,
  },
  headers_too_large: {
    code: "headers_too_large",
    status: 431,
    title: "Headers too large",
    retryable: "no",
    itemOnly: false,
  },
  internal: {
    code: "internal",
    status: 500,
    title: "Internal error",
    retryable: "no",
    itemOnly: false,
  },
  data_damaged: {
    code: "data_damaged",
    status: 503,
    title: "Data damaged",
    retryable: "yes",
    itemOnly: false,
  },
  not_ready: {
    code: "not_ready",
    status: 503,
    title: "Not ready",
    retryable: "yes",
    itemOnly: false,
  },
  namespace_converting: {
    code: "namespace_converting",
    status: 503,
    title: "Namespace is being converted",
    retryable: "yes",
    itemOnly: false,
  },
  shutting_down: {
    code: "shutting_down",
    status: 503,
    title: "Shutting down",
    retryable: "yes",
    itemOnly: false,
  },
  no_leader: {
    code: "no_leader",
    status: 503,
    title: "No leader",
    retryable: "yes",
    itemOnly: false,
  },
  node_unreachable: {
    code: "node_unreachable",
    status: 503,
    title: "Node unreachable",
    retryable: "yes",
    itemOnly: false,
  },
  lag_exceeded: {
    code: "lag_exceeded",
    status: 503,
    title: "No replica is fresh enough",
    retryable: "yes",
    itemOnly: false,
  },
  session_not_reached: {
    code: "session_not_reached",
    status: 503,
    title: "Session not reached",
    retryable: "yes",
    itemOnly: false,
  },
  snapshot_lost: {
    code: "snapshot_lost",
    status: 503,
    title: "Snapshot lost",
    retryable: "yes",
    itemOnly: false,
  },
  stale_epoch: {
    code: "stale_epoch",
    status: 503,
    title: "Stale topology epoch",
    retryable: "yes",
    itemOnly: false,
  },
  schema_changed: {
    code: "schema_changed",
    status: 503,
    title: "Schema has just changed",
    retryable: "yes",
    itemOnly: false,
  },
  lock_timeout: {
    code: "lock_timeout",
    status: 503,
    title: "Lock timeout",
    retryable: "yes",
    itemOnly: false,
  },
  metadata_outdated: {
    code: "metadata_outdated",
    status: 503,
    title: "Metadata store is outdated",
    retryable: "no",
    itemOnly: false,
  },
  oidc_unavailable: {
    code: "oidc_unavailable",
    status: 503,
    title: "OIDC provider unavailable",
    retryable: "no",
    itemOnly: false,
  },
  metadata_unavailable: {
    code: "metadata_unavailable",
    status: 503,
    title: "Metadata unavailable",
    retryable: "yes",
    itemOnly: false,
  },
  outcome_unknown: {
    code: "outcome_unknown",
    status: 504,
    title: "Outcome unknown",
    retryable: "with_key",
    itemOnly: false,
  },
  disk_full: {
    code: "disk_full",
    status: 507,
    title: "Disk full",
    retryable: "yes",
    itemOnly: false,
  },
  quota_exceeded: {
    code: "quota_exceeded",
    status: 507,
    title: "Quota exceeded",
    retryable: "no",
    itemOnly: false,
  },
};
