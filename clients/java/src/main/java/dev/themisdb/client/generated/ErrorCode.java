// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The stable error codes, which programs may switch on. */
public enum ErrorCode {
  /**
   * 400: The request is not valid HTTP.
   *
   * <p>What to do: Fix the client or proxy. The server closes the connection after this response.
   */
  BAD_REQUEST("bad_request", 400, "Bad request", Retryable.NO, false),

  /**
   * 400: The string is not a ThemisDB URN. {@code position} is the offset of the first invalid
   * character.
   *
   * <p>What to do: Build URNs with the SDK's Urn type; the form is
   * urn:themis:{model}:{namespace}:{collection}:{uuid}.
   */
  INVALID_URN("invalid_urn", 400, "Invalid URN", Retryable.NO, false),

  /**
   * 400: The string is not a valid entity name, or does not map to the uuid in the URN.
   *
   * <p>What to do: Correct the name. The SDKs check names before they send them.
   */
  INVALID_NAME("invalid_name", 400, "Invalid name", Retryable.NO, false),

  /**
   * 400: The body is not JSON (RFC 8259) in UTF-8. {@code position} is the byte offset where
   * parsing stopped.
   *
   * <p>What to do: Serialize with a JSON library, with allow_nan or its equivalent disabled.
   */
  INVALID_JSON("invalid_json", 400, "Invalid JSON", Retryable.NO, false),

  /**
   * 400: The body is JSON, but does not match the operation's schema. {@code pointer} locates the
   * problem (RFC 6901).
   *
   * <p>What to do: Compare the body with the operation's request schema.
   */
  INVALID_BODY("invalid_body", 400, "Invalid body", Retryable.NO, false),

  /**
   * 400: A path or query parameter has a value outside its type, range or set. {@code parameter}
   * names it.
   *
   * <p>What to do: Correct the parameter; {@code allowed} lists the values where there is a closed
   * set.
   */
  INVALID_PARAMETER("invalid_parameter", 400, "Invalid parameter", Retryable.NO, false),

  /**
   * 400: A request header has an invalid value. {@code parameter} names the header.
   *
   * <p>What to do: Send the ETag exactly as it was received, quotes included.
   */
  INVALID_HEADER("invalid_header", 400, "Invalid header", Retryable.NO, false),

  /**
   * 400: The cursor was not issued by this cluster for this listing, or was altered.
   *
   * <p>What to do: Restart the listing without a cursor. Listing cursors never expire.
   */
  INVALID_CURSOR("invalid_cursor", 400, "Invalid cursor", Retryable.NO, false),

  /**
   * 400: The text is not a position in this collection's change feed.
   *
   * <p>What to do: Pass a position exactly as this feed returned it, or {@code start} or {@code
   * now}.
   */
  INVALID_POSITION("invalid_position", 400, "Invalid position", Retryable.NO, false),

  /**
   * 400: A document or a merge patch must be a JSON object at its top level.
   *
   * <p>What to do: Wrap the value: {"value": [1, 2, 3]}.
   */
  DOCUMENT_NOT_OBJECT("document_not_object", 400, "Document is not an object", Retryable.NO, false),

  /**
   * 400: The top-level names {@code _key}, {@code _id} and {@code _rev} are reserved and cannot be
   * stored. {@code pointer} names the one found.
   *
   * <p>What to do: Drop these members before writing; the key is in the URN and the revision in the
   * ETag.
   */
  RESERVED_ATTRIBUTE("reserved_attribute", 400, "Reserved attribute", Retryable.NO, false),

  /**
   * 400: An integer in the document fits neither int64 nor uint64 (-2^63 .. 2^64-1) and would lose
   * digits.
   *
   * <p>What to do: Send it as a string.
   */
  INTEGER_OUT_OF_RANGE("integer_out_of_range", 400, "Integer out of range", Retryable.NO, false),

  /**
   * 400: Objects and arrays are nested deeper than {@code limit} levels (64 by default).
   *
   * <p>What to do: Flatten the document, or store the tree as a graph.
   */
  JSON_TOO_DEEP("json_too_deep", 400, "JSON nested too deeply", Retryable.NO, false),

  /**
   * 400: An object has the same member twice, and the server runs with limits.strict_json.
   *
   * <p>What to do: Send each member once.
   */
  DUPLICATE_KEY("duplicate_key", 400, "Duplicate key", Retryable.NO, false),

  /**
   * 400: Some points could not be parsed or stored; {@code detail} says which and why. The rest of
   * the request was written.
   *
   * <p>What to do: Correct the points; retrying them unchanged fails again.
   */
  UNREADABLE_POINTS("unreadable_points", 400, "Unreadable points", Retryable.NO, false),

  /**
   * 400: The query cannot be parsed. {@code line} and {@code column} locate the error, and {@code
   * error_num} is the AQL error number.
   *
   * <p>What to do: Correct the query at that position.
   */
  QUERY_SYNTAX("query_syntax", 400, "Query syntax error", Retryable.NO, false),

  /**
   * 400: The query parses but is semantically invalid. {@code line} and {@code column} locate the
   * error, and {@code error_num} is the AQL error number.
   *
   * <p>What to do: Correct the query or its parameters.
   */
  QUERY_INVALID("query_invalid", 400, "Invalid query", Retryable.NO, false),

  /**
   * 400: The query uses an AQL feature that this server does not support. {@code detail} names it.
   *
   * <p>What to do: Rewrite the query; the AQL reference lists the supported features.
   */
  QUERY_UNSUPPORTED("query_unsupported", 400, "Not supported", Retryable.NO, false),

  /**
   * 400: The query failed during execution. {@code writes_executed} counts the documents already
   * written, if any.
   *
   * <p>What to do: Correct the query, or guard it against such data.
   */
  QUERY_FAILED("query_failed", 400, "Query failed", Retryable.NO, false),

  /**
   * 400: The query exceeded a time, memory or length limit. {@code detail} names the limit and
   * {@code limit} is its value.
   *
   * <p>What to do: Process less data per query, or raise {@code options.max_runtime_ms}, {@code
   * options.memory_limit} or the setting that the error names.
   */
  QUERY_LIMIT("query_limit", 400, "Query limit exceeded", Retryable.NO, false),

  /**
   * 401: The request has no valid credentials, and the cluster enforces access control or the
   * caller is not the user of a node on loopback.
   *
   * <p>What to do: Set THEMIS_TOKEN, or send the token in the Authorization header. Log in again if
   * a session has ended.
   */
  UNAUTHENTICATED("unauthenticated", 401, "Not authenticated", Retryable.NO, false),

  /**
   * 401: The user name or the password is wrong, or the code of an OIDC login is not accepted.
   *
   * <p>What to do: Try again, or have an admin set the password with {@code themis-admin user
   * passwd}.
   */
  LOGIN_FAILED("login_failed", 401, "Login failed", Retryable.NO, false),

  /**
   * 403: The caller lacks the role that the request needs.
   *
   * <p>What to do: Ask an admin for the role; {@code themis-admin whoami} shows what you have.
   */
  FORBIDDEN("forbidden", 403, "Forbidden", Retryable.NO, false),

  /**
   * 403: The password is right, but it is a one-time password. No session was opened.
   *
   * <p>What to do: Log in again with a different {@code new_password}; {@code themis-admin login}
   * asks for one.
   */
  PASSWORD_CHANGE_REQUIRED(
      "password_change_required", 403, "Password must be changed", Retryable.NO, false),

  /**
   * 404: No operation has this path.
   *
   * <p>What to do: Compare the path with /openapi.json of this server.
   */
  ROUTE_NOT_FOUND("route_not_found", 404, "Route not found", Retryable.NO, false),

  /**
   * 404: No entity has this URN.
   *
   * <p>What to do: None, if absence is expected; the SDKs return an empty value.
   */
  ENTITY_NOT_FOUND("entity_not_found", 404, "Entity not found", Retryable.NO, false),

  /**
   * 404: There is no namespace of this name.
   *
   * <p>What to do: Create it with createNamespace.
   */
  NAMESPACE_NOT_FOUND("namespace_not_found", 404, "Namespace not found", Retryable.NO, false),

  /**
   * 404: There is no collection of this name in the namespace.
   *
   * <p>What to do: Create it with createCollection, or enable auto_create_collections.
   */
  COLLECTION_NOT_FOUND("collection_not_found", 404, "Collection not found", Retryable.NO, false),

  /**
   * 404: A managed namespace has no collection of this name. Unlike {@code collection_not_found},
   * it never stands for an empty collection.
   *
   * <p>What to do: Correct the name, or declare the collection in a schema file or with
   * createCollection.
   */
  UNKNOWN_COLLECTION("unknown_collection", 404, "Unknown collection", Retryable.NO, false),

  /**
   * 404: The collection has no index of this name.
   *
   * <p>What to do: Check the name with listIndexes.
   */
  INDEX_NOT_FOUND("index_not_found", 404, "Index not found", Retryable.NO, false),

  /**
   * 404: The collection has no schema.
   *
   * <p>What to do: None, if the collection should be schemaless; otherwise call setSchema.
   */
  SCHEMA_NOT_FOUND("schema_not_found", 404, "Schema not found", Retryable.NO, false),

  /**
   * 404: The cluster has no node of this id.
   *
   * <p>What to do: Compare with adminNodes ({@code themis-admin nodes}).
   */
  NODE_NOT_FOUND("node_not_found", 404, "Node not found", Retryable.NO, false),

  /**
   * 404: The topology has no shard of this id.
   *
   * <p>What to do: Compare with adminShards ({@code themis-admin shards}).
   */
  SHARD_NOT_FOUND("shard_not_found", 404, "Shard not found", Retryable.NO, false),

  /**
   * 404: No join token has this id.
   *
   * <p>What to do: None, if it was to be revoked; adminJoinTokens lists the valid tokens.
   */
  JOIN_TOKEN_NOT_FOUND("join_token_not_found", 404, "Join token not found", Retryable.NO, false),

  /**
   * 404: There is no user of this name.
   *
   * <p>What to do: List the users with {@code themis-admin user list}.
   */
  USER_NOT_FOUND("user_not_found", 404, "User not found", Retryable.NO, false),

  /**
   * 404: The user has no grant of exactly this role in this namespace.
   *
   * <p>What to do: List the grants with {@code themis-admin grants}, and revoke the one that is
   * there.
   */
  GRANT_NOT_FOUND("grant_not_found", 404, "Grant not found", Retryable.NO, false),

  /**
   * 404: The namespace has no role of this name.
   *
   * <p>What to do: List the roles with {@code themis-admin role list}, or create it with {@code
   * themis-admin role set}.
   */
  ROLE_NOT_FOUND("role_not_found", 404, "Role not found", Retryable.NO, false),

  /**
   * 404: The caller manages no valid session or API token with this id.
   *
   * <p>What to do: List the tokens with {@code themis-admin token list}.
   */
  TOKEN_NOT_FOUND("token_not_found", 404, "Token not found", Retryable.NO, false),

  /**
   * 404: There is no graph of this name in the namespace.
   *
   * <p>What to do: Create it, or check the name with listGraphs.
   */
  GRAPH_NOT_FOUND("graph_not_found", 404, "Graph not found", Retryable.NO, false),

  /**
   * 404: No downsampling rule writes to this collection.
   *
   * <p>What to do: Name the target of the rule, as listDownsamplingRules shows it.
   */
  DOWNSAMPLING_RULE_NOT_FOUND(
      "downsampling_rule_not_found", 404, "Downsampling rule not found", Retryable.NO, false),

  /**
   * 409: A different downsampling rule already writes to this collection.
   *
   * <p>What to do: Choose another target, or drop that rule first.
   */
  DOWNSAMPLING_RULE_EXISTS(
      "downsampling_rule_exists", 409, "Downsampling rule exists", Retryable.NO, false),

  /**
   * 404: There is no saved query of this name in the namespace.
   *
   * <p>What to do: Save it, or check the name with listSavedQueries.
   */
  SAVED_QUERY_NOT_FOUND("saved_query_not_found", 404, "Saved query not found", Retryable.NO, false),

  /**
   * 409: The namespace has reached its limit of saved queries.
   *
   * <p>What to do: Drop some with dropSavedQuery.
   */
  SAVED_QUERY_LIMIT("saved_query_limit", 409, "Too many saved queries", Retryable.NO, false),

  /**
   * 404: The cursor does not exist or has expired.
   *
   * <p>What to do: Run the query again.
   */
  CURSOR_NOT_FOUND("cursor_not_found", 404, "Cursor not found", Retryable.NO, false),

  /**
   * 404: There is no detached query with this id.
   *
   * <p>What to do: Check the id with listDetachedQueries.
   */
  QUERY_NOT_FOUND("query_not_found", 404, "Query not found", Retryable.NO, false),

  /**
   * 409: The detached query has no rows to return.
   *
   * <p>What to do: Check its status with getDetachedQuery.
   */
  QUERY_ROWS_UNAVAILABLE(
      "query_rows_unavailable", 409, "Query rows unavailable", Retryable.NO, false),

  /**
   * 404: The export URL does not exist or has expired.
   *
   * <p>What to do: Create a new export with createExport and fetch its {@code url}.
   */
  EXPORT_NOT_FOUND("export_not_found", 404, "Export not found", Retryable.NO, false),

  /**
   * 404: The import does not exist or has expired.
   *
   * <p>What to do: Import the file again; rows already stored are not duplicated.
   */
  IMPORT_NOT_FOUND("import_not_found", 404, "Import not found", Retryable.NO, false),

  /**
   * 405: The path does not support this method. {@code allowed} and the Allow header list the
   * supported ones.
   *
   * <p>What to do: Use one of the allowed methods.
   */
  METHOD_NOT_ALLOWED("method_not_allowed", 405, "Method not allowed", Retryable.NO, false),

  /**
   * 408: The request was not received completely in time and was not executed.
   *
   * <p>What to do: Retry on a new connection; the server closes this one.
   */
  REQUEST_TIMEOUT("request_timeout", 408, "Request timed out", Retryable.YES, false),

  /**
   * 409: A namespace of this name exists already.
   *
   * <p>What to do: Use it as it is, or change its options with alterNamespace.
   */
  NAMESPACE_EXISTS("namespace_exists", 409, "Namespace exists", Retryable.NO, false),

  /**
   * 409: A collection of this name and this model exists already in the namespace.
   *
   * <p>What to do: Use it as it is, or change its options with alterCollection.
   */
  COLLECTION_EXISTS("collection_exists", 409, "Collection exists", Retryable.NO, false),

  /**
   * 409: A user of this name exists already.
   *
   * <p>What to do: Choose another name, or set the password of the existing user.
   */
  USER_EXISTS("user_exists", 409, "User exists", Retryable.NO, false),

  /**
   * 409: The cluster has {@code limit} users, or the user has {@code limit} grants or API tokens.
   *
   * <p>What to do: Remove some.
   */
  ACCESS_LIMIT("access_limit", 409, "Too many users, grants or tokens", Retryable.NO, false),

  /**
   * 409: The change would leave an enforcing cluster without an admin of all namespaces who can get
   * in.
   *
   * <p>What to do: First run {@code themis-admin grant USER admin --namespace '*'} for a user with
   * a password or a token, or create another token.
   */
  ADMIN_REQUIRED("admin_required", 409, "An admin is required", Retryable.NO, false),

  /**
   * 409: The node has no destination for backups.
   *
   * <p>What to do: Set it on every node, or let an admin of all namespaces take a backup with a
   * destination.
   */
  BACKUP_NOT_CONFIGURED("backup_not_configured", 409, "Backup not configured", Retryable.NO, false),

  /**
   * 409: The node allows only encrypted backups.
   *
   * <p>What to do: Create a key with {@code themis-server keys new}, and pass it to {@code
   * themis-admin backup create} with --backup-key-file.
   */
  BACKUP_KEY_REQUIRED("backup_key_required", 409, "Backup key required", Retryable.NO, false),

  /**
   * 409: A restore cannot go on with the cluster as it is.
   *
   * <p>What to do: Follow the detail. Usually pass --overwrite, or restore one collection under
   * another name.
   */
  RESTORE_CONFLICT("restore_conflict", 409, "Restore conflict", Retryable.NO, false),

  /**
   * 409: The collection has an index with this name and a different definition.
   *
   * <p>What to do: Choose another name, or drop the existing index first.
   */
  INDEX_EXISTS("index_exists", 409, "Index exists", Retryable.NO, false),

  /**
   * 409: The collection has reached its limit of {@code limit} indexes.
   *
   * <p>What to do: Drop an unused index. A compound index also serves queries on its first field.
   */
  INDEX_LIMIT("index_limit", 409, "Too many indexes", Retryable.NO, false),

  /**
   * 409: A graph of this name exists already in the namespace.
   *
   * <p>What to do: Use it as it is, or drop it first; its collections stay.
   */
  GRAPH_EXISTS("graph_exists", 409, "Graph exists", Retryable.NO, false),

  /**
   * 409: The collection's model differs from the one in the URN or request; {@code expected} is its
   * actual model.
   *
   * <p>What to do: Use the model that {@code expected} names, or another collection.
   */
  COLLECTION_MODEL_MISMATCH(
      "collection_model_mismatch", 409, "Collection has another model", Retryable.NO, false),

  /**
   * 409: The write would leave {@code child} referring to a {@code parent} that does not exist.
   * {@code constraint} is the foreign key, or the graph with integrity. Nothing was written.
   *
   * <p>What to do: Write the parent first, or delete its children first; or do both in one
   * transaction.
   */
  FOREIGN_KEY_VIOLATION("foreign_key_violation", 409, "Foreign key violation", Retryable.NO, false),

  /**
   * 409: A foreign key, or a graph with integrity, depends on the collection, index or primary key,
   * or {@code oidc.grants} on the namespace; {@code detail} names it. Nothing was changed.
   *
   * <p>What to do: First remove the foreign key from its schema, drop the referring collection or
   * the graph, or edit {@code oidc.grants}.
   */
  REQUIRED_BY_CONSTRAINT(
      "required_by_constraint", 409, "Required by a constraint", Retryable.NO, false),

  /**
   * 409: The namespace still has collections, and force=true was not given.
   *
   * <p>What to do: Drop its collections first, or repeat the request with force=true.
   */
  NAMESPACE_NOT_EMPTY("namespace_not_empty", 409, "Namespace is not empty", Retryable.NO, false),

  /**
   * 409: Other changes kept overtaking this one for 20 seconds.
   *
   * <p>What to do: Retry the request.
   */
  METADATA_CONFLICT(
      "metadata_conflict", 409, "Concurrent change of the catalogue", Retryable.YES, false),

  /**
   * 409: Concurrent topology changes exhausted the server's retries. Nothing was changed.
   *
   * <p>What to do: Check the topology, and retry if the change is still needed.
   */
  TOPOLOGY_CONFLICT(
      "topology_conflict", 409, "Concurrent change of the topology", Retryable.YES, false),

  /**
   * 409: The requested replica placement is not possible; {@code detail} says why. Nothing was
   * changed.
   *
   * <p>What to do: Choose another node, or add one first; adminShard shows where the replicas are.
   */
  PLACEMENT_REFUSED("placement_refused", 409, "Placement refused", Retryable.NO, false),

  /**
   * 409: The request does not fit the state of the rebalance. Nothing was changed.
   *
   * <p>What to do: Check adminRebalanceStatus ({@code themis-admin rebalance-status}); wait for the
   * rebalance, or cancel it.
   */
  REBALANCE_CONFLICT("rebalance_conflict", 409, "Rebalance conflict", Retryable.NO, false),

  /**
   * 404: There is no job with this id.
   *
   * <p>What to do: List the jobs ({@code themis-admin jobs}).
   */
  JOB_NOT_FOUND("job_not_found", 404, "Job not found", Retryable.NO, false),

  /**
   * 409: The request does not fit the state of the job. Nothing was changed.
   *
   * <p>What to do: Follow {@code detail}, or wait for the job to end.
   */
  JOB_CONFLICT("job_conflict", 409, "Job conflict", Retryable.NO, false),

  /**
   * 409: The request does not fit the state of the namespace. Nothing was changed.
   *
   * <p>What to do: Check getPlacement ({@code themis-admin namespace placement}), and wait for what
   * {@code detail} names.
   */
  CONVERSION_CONFLICT("conversion_conflict", 409, "Conversion conflict", Retryable.NO, false),

  /**
   * 409: The request does not fit an unfinished schema change, or other work on its collections.
   * Nothing was changed.
   *
   * <p>What to do: Wait for the job that {@code detail} names, or cancel it.
   */
  SCHEMA_CHANGE_CONFLICT(
      "schema_change_conflict", 409, "Schema change conflict", Retryable.NO, false),

  /**
   * 409: The node cannot be drained or removed because it holds data that no other node would have;
   * {@code detail} says which. Nothing was changed.
   *
   * <p>What to do: Add a node, drain this one, and remove it when it has no replicas. Use
   * force=true only for a permanently lost node.
   */
  NODE_IN_USE("node_in_use", 409, "Node is in use", Retryable.NO, false),

  /**
   * 409: Leadership cannot be transferred to this node, or the transfer timed out; {@code detail}
   * says why. The leader is unchanged unless the shard has since elected another.
   *
   * <p>What to do: Choose another voter from adminShard, or wait for the change to finish.
   */
  TRANSFER_REFUSED("transfer_refused", 409, "Transfer of the leader refused", Retryable.NO, false),

  /**
   * 409: The import's state does not allow this operation.
   *
   * <p>What to do: Upload the missing parts, or wait for or cancel the import. Create a new import
   * for another file.
   */
  IMPORT_CONFLICT("import_conflict", 409, "Import conflict", Retryable.NO, false),

  /**
   * 409: The node cannot accept this file.
   *
   * <p>What to do: Compress the file, delete other imports, or use {@code themis import}, which has
   * no such limits.
   */
  IMPORT_LIMIT("import_limit", 409, "Import limit exceeded", Retryable.NO, false),

  /**
   * 409: A document that the query writes already exists, or was changed concurrently and the query
   * could not be re-evaluated.
   *
   * <p>What to do: Use UPSERT or {@code overwriteMode}. Retry if {@code writes_executed} is absent;
   * otherwise those writes remain.
   */
  QUERY_CONFLICT("query_conflict", 409, "Query conflict", Retryable.NO, false),

  /**
   * 409: The collection has no change feed.
   *
   * <p>What to do: Set the option to true. Query the points of time series by time.
   */
  CHANGE_FEED_UNAVAILABLE(
      "change_feed_unavailable", 409, "Change feed unavailable", Retryable.NO, false),

  /**
   * 410: The history lacks some of the changes that the request needs, so nothing was changed.
   *
   * <p>What to do: Restore a backup. To drop what cannot be retained, leave out {@code undoable}.
   */
  HISTORY_UNAVAILABLE("history_unavailable", 410, "History unavailable", Retryable.NO, false),

  /**
   * 410: The change feed cannot continue from this position without a gap.
   *
   * <p>What to do: Discard what was built from the feed, and read it again with {@code
   * since=start}.
   */
  POSITION_EXPIRED("position_expired", 410, "Position expired", Retryable.NO, false),

  /**
   * 409: An entity does not have the version that the transaction expects. {@code urn} names it,
   * and {@code version} is its current version, or null if there is no entity. Without {@code urn},
   * the data of one of its queries has changed. Nothing was written.
   *
   * <p>What to do: Run the whole transaction again, reads included, with a new Idempotency-Key.
   * {@code run_transaction} in the SDKs does so.
   */
  TRANSACTION_CONFLICT("transaction_conflict", 409, "Transaction conflict", Retryable.NO, false),

  /**
   * 409: This node lacks the earlier writes that a statement of a transaction refers to. The
   * statement did not run.
   *
   * <p>What to do: Send the statement again without {@code write_set}, and with all writes in
   * {@code operations}. The SDKs do so.
   */
  WRITE_SET_UNKNOWN("write_set_unknown", 409, "Write set not cached", Retryable.NO, false),

  /**
   * 409: The write with this Idempotency-Key was applied, but an undo or a revert has taken back
   * all or some of it. It was not applied again.
   *
   * <p>What to do: Read the data. Drop the request if the undo was meant for it, and otherwise send
   * it with a new key.
   */
  WRITE_UNDONE("write_undone", 409, "Write was taken back", Retryable.NO, false),

  /**
   * 409: Another document has the same {@code values} in the {@code fields} of the unique {@code
   * index}; {@code existing_key} is its key. Nothing was written.
   *
   * <p>What to do: Use another value, or change or delete the other document, in the same
   * transaction if need be.
   */
  UNIQUE_VIOLATION(
      "unique_violation", 409, "Duplicate value in a unique index", Retryable.NO, false),

  /**
   * 410: The query was cancelled.
   *
   * <p>What to do: Run it again if needed.
   */
  QUERY_STOPPED("query_stopped", 410, "Query stopped", Retryable.NO, false),

  /**
   * 412: If-Match or If-None-Match failed when the write was applied, or If-Match failed on a read.
   * {@code version} is the current version, or null if there is no entity.
   *
   * <p>What to do: Reread the entity and write with the new version.
   */
  PRECONDITION_FAILED("precondition_failed", 412, "Precondition failed", Retryable.NO, false),

  /**
   * 413: The body is larger than {@code limit} bytes. The server stopped reading it and closes the
   * connection.
   *
   * <p>What to do: Split the batch or the parameters; move large content out of the document.
   */
  BODY_TOO_LARGE("body_too_large", 413, "Body too large", Retryable.NO, false),

  /**
   * 413: The batch has more than {@code limit} items (10,000 by default). None was executed.
   *
   * <p>What to do: Split it; the SDKs do so automatically.
   */
  TOO_MANY_ITEMS("too_many_items", 413, "Too many items", Retryable.NO, false),

  /**
   * 413: The transaction exceeds {@code limit}, which is 10,000 writes, 10,000 checks, or 8 MiB of
   * documents (limits.batch_bytes_max); for a statement or a delete by itself, 1,000,000 documents
   * or 512 MiB. Nothing was written.
   *
   * <p>What to do: Split the work into several transactions. Delete a parent with many children
   * outside a transaction. Give a larger statement a {@code LIMIT}, or the option {@code
   * in_batches} if its writes are independent.
   */
  TRANSACTION_TOO_LARGE("transaction_too_large", 413, "Transaction too large", Retryable.NO, false),

  /**
   * 413: The document, or the document that a merge patch would result in, is larger than {@code
   * limit} bytes.
   *
   * <p>What to do: Split the document into several entities.
   */
  DOCUMENT_TOO_LARGE("document_too_large", 413, "Document too large", Retryable.NO, false),

  /**
   * 413: The response reached its size limit (32 MiB by default) before this item, which was not
   * read.
   *
   * <p>What to do: Request the affected items in another batch.
   */
  BATCH_RESPONSE_LIMIT("batch_response_limit", 413, "Response too large", Retryable.YES, true),

  /**
   * 414: The request target is longer than {@code limit} bytes.
   *
   * <p>What to do: Correct the client.
   */
  URI_TOO_LONG("uri_too_long", 414, "URI too long", Retryable.NO, false),

  /**
   * 415: The operation does not accept this Content-Type; {@code allowed} lists the accepted ones.
   *
   * <p>What to do: Send Content-Type: application/json.
   */
  UNSUPPORTED_MEDIA_TYPE(
      "unsupported_media_type", 415, "Unsupported media type", Retryable.NO, false),

  /**
   * 415: Request bodies must not be compressed.
   *
   * <p>What to do: Send the body uncompressed, without Content-Encoding.
   */
  CONTENT_ENCODING_UNSUPPORTED(
      "content_encoding_unsupported", 415, "Content encoding not supported", Retryable.NO, false),

  /**
   * 421: The node does not own the key and may not forward the request again. {@code owner} is the
   * endpoint to use, according to topology {@code epoch}.
   *
   * <p>What to do: Resend the request to {@code owner} at once, then refresh the topology, as the
   * SDKs do.
   */
  WRONG_SHARD("wrong_shard", 421, "Wrong shard", Retryable.YES, false),

  /**
   * 422: The Idempotency-Key was already used for a different request.
   *
   * <p>What to do: Use a new random key for each logical write, and reuse it only for identical
   * retries.
   */
  IDEMPOTENCY_KEY_REUSED(
      "idempotency_key_reused", 422, "Idempotency key reused", Retryable.NO, false),

  /**
   * 422: The document violates its collection's schema, or does not fit its vector index or its
   * writer schema; {@code violations} lists every problem. Nothing was written.
   *
   * <p>What to do: Correct the document; getSchema returns the schema.
   */
  SCHEMA_VIOLATION("schema_violation", 422, "Document violates the schema", Retryable.NO, false),

  /**
   * 429: A queue of the node or of a shard is full, and the request was not executed. {@code
   * retry_after_s} says when to retry.
   *
   * <p>What to do: Wait and retry with backoff; write in batches.
   */
  TOO_MANY_REQUESTS("too_many_requests", 429, "Too many requests", Retryable.YES, false),

  /**
   * 429: The client's address, or the node, has {@code limit} connections open already.
   *
   * <p>What to do: Reuse connections; raise limits.connections_per_address_max if the address is
   * shared, or the node's limit of open files.
   */
  TOO_MANY_CONNECTIONS("too_many_connections", 429, "Too many connections", Retryable.YES, false),

  /**
   * 429: The namespace is at its quota of requests per second or of concurrent queries. The request
   * was not executed.
   *
   * <p>What to do: Retry after {@code retry_after_s}; send batches, close cursors, or ask an
   * operator to raise the quota.
   */
  RATE_LIMITED("rate_limited", 429, "Rate limited", Retryable.YES, false),

  /**
   * 431: The request has too many header fields, or one that is too long; {@code limit} is the
   * exceeded limit.
   *
   * <p>What to do: Send fewer and shorter headers.
   */
  HEADERS_TOO_LARGE("headers_too_large", 431, "Headers too large", Retryable.NO, false),

  /**
   * 500: The server hit an unexpected condition. This is a bug in ThemisDB.
   *
   * <p>What to do: Report it with the request_id. A write may or may not have been applied.
   */
  INTERNAL("internal", 500, "Internal error", Retryable.NO, false),

  /**
   * 503: The request needs stored data that fails its checksum, and no intact replica could serve
   * it.
   *
   * <p>What to do: Retry; the replica is rebuilt from its peers. If it has none, {@code
   * themis-admin status} says so; restore a backup.
   */
  DATA_DAMAGED("data_damaged", 503, "Data damaged", Retryable.YES, false),

  /**
   * 503: The node is up, but cannot serve yet.
   *
   * <p>What to do: Wait for /health/ready, use another node, or finish the cluster upgrade.
   */
  NOT_READY("not_ready", 503, "Not ready", Retryable.YES, false),

  /**
   * 503: The namespace takes no writes or definition changes while its placement changes.
   *
   * <p>What to do: Retry; getPlacement shows the progress.
   */
  NAMESPACE_CONVERTING(
      "namespace_converting", 503, "Namespace is being converted", Retryable.YES, false),

  /**
   * 503: The node is finishing accepted requests and rejects new ones.
   *
   * <p>What to do: Use another node, or wait for a single node to restart.
   */
  SHUTTING_DOWN("shutting_down", 503, "Shutting down", Retryable.YES, false),

  /**
   * 503: The shard currently has no leader. The request was not executed.
   *
   * <p>What to do: Retry with backoff; an election takes about a second.
   */
  NO_LEADER("no_leader", 503, "No leader", Retryable.YES, false),

  /**
   * 503: A node needed for the request is unreachable. The request was not executed.
   *
   * <p>What to do: Retry with backoff, or use another node; adminNodes shows how long it has been
   * unreachable.
   */
  NODE_UNREACHABLE("node_unreachable", 503, "Node unreachable", Retryable.YES, false),

  /**
   * 503: No reachable replica could confirm a lag of at most {@code limit} milliseconds; {@code
   * lag_ms} is the lowest confirmed lag.
   *
   * <p>What to do: Retry with backoff, raise max_lag_ms, or read with consistency=eventual.
   */
  LAG_EXCEEDED("lag_exceeded", 503, "No replica is fresh enough", Retryable.YES, false),

  /**
   * 503: No reachable replica caught up with Themis-Session in time.
   *
   * <p>What to do: Retry with backoff. If it persists, the token is not from this cluster's
   * history; start a new session.
   */
  SESSION_NOT_REACHED("session_not_reached", 503, "Session not reached", Retryable.YES, false),

  /**
   * 503: The snapshot that a request or a cursor was reading no longer exists. Rows already
   * returned belong to it.
   *
   * <p>What to do: Run the query or the read again, which takes a new snapshot. A cursor cannot
   * continue. A read-only transaction must start over, so there the error is not retryable.
   */
  SNAPSHOT_LOST("snapshot_lost", 503, "Snapshot lost", Retryable.YES, false),

  /**
   * 503: The node acted on an outdated topology and the request was not executed. {@code epoch} is
   * the newer epoch.
   *
   * <p>What to do: Retry; the node refreshes its topology at once.
   */
  STALE_EPOCH("stale_epoch", 503, "Stale topology epoch", Retryable.YES, false),

  /**
   * 503: The document was validated against a replaced schema, or a patch against a replaced
   * version, on every internal retry. Nothing was written.
   *
   * <p>What to do: Retry.
   */
  SCHEMA_CHANGED("schema_changed", 503, "Schema has just changed", Retryable.YES, false),

  /**
   * 503: The request gave up waiting for a transaction that has locked one of its entities. Nothing
   * was written.
   *
   * <p>What to do: Retry. Locks of failed transactions are released automatically.
   */
  LOCK_TIMEOUT("lock_timeout", 503, "Lock timeout", Retryable.YES, false),

  /**
   * 503: The metadata store has an older topology epoch than this node has seen, or a different
   * topology with the same epoch. Topology changes are rejected; data is still served.
   *
   * <p>What to do: Restore the current store, or write the metadata back as docs/operate/etcd.md
   * describes.
   */
  METADATA_OUTDATED("metadata_outdated", 503, "Metadata store is outdated", Retryable.NO, false),

  /**
   * 503: The node could not complete a login at the OpenID Connect provider.
   *
   * <p>What to do: Check the provider and the settings, then log in again. Local users are not
   * affected.
   */
  OIDC_UNAVAILABLE("oidc_unavailable", 503, "OIDC provider unavailable", Retryable.NO, false),

  /**
   * 503: The metadata store is unreachable or has no quorum. Nothing was changed. Reads, and writes
   * to existing collections, continue.
   *
   * <p>What to do: Restore the store, then retry.
   */
  METADATA_UNAVAILABLE("metadata_unavailable", 503, "Metadata unavailable", Retryable.YES, false),

  /**
   * 504: The write was accepted but not confirmed in time. It may have been applied, may be applied
   * later, or never.
   *
   * <p>What to do: Retry with the same Idempotency-Key; without a key, read the entity to find out.
   */
  OUTCOME_UNKNOWN("outcome_unknown", 504, "Outcome unknown", Retryable.WITH_KEY, false),

  /**
   * 507: The node has no disk space for writes; reads continue. The request was not executed.
   *
   * <p>What to do: Delete or drop data, or add space; writes resume automatically.
   */
  DISK_FULL("disk_full", 507, "Disk full", Retryable.YES, false),

  /**
   * 507: The write would take the namespace over its quota of stored bytes or of collections. Reads
   * and deletes continue.
   *
   * <p>What to do: Delete data or drop a collection, or ask an operator to raise the quota; {@code
   * themis-admin quota show} has the usage.
   */
  QUOTA_EXCEEDED("quota_exceeded", 507, "Quota exceeded", Retryable.NO, false);

  private static final Map<String, ErrorCode> BY_CODE =
      Stream.of(values()).collect(Collectors.toUnmodifiableMap(ErrorCode::code, each -> each));

  private final String code;
  private final int status;
  private final String title;
  private final Retryable retryable;
  private final boolean itemOnly;

  ErrorCode(String code, int status, String title, Retryable retryable, boolean itemOnly) {
    this.code = code;
    this.status = status;
    this.title = title;
    this.retryable = retryable;
    this.itemOnly = itemOnly;
  }

  /** Whether the same request may be retried unchanged. */
  public enum Retryable {
    /** Safe to retry. */
    YES,

    /** A retry would fail again. */
    NO,

    /** Safe to retry only with an Idempotency-Key; otherwise it might be applied twice. */
    WITH_KEY
  }

  /**
   * Looks up the constant for a wire code.
   *
   * @param code the code
   * @return the constant; empty for a code of a newer server
   */
  public static Optional<ErrorCode> of(String code) {
    return Optional.ofNullable(BY_CODE.get(code));
  }

  /**
   * Returns the stable code, as it is on the wire.
   *
   * @return the code
   */
  public String code() {
    return code;
  }

  /**
   * Returns the HTTP status.
   *
   * @return the status
   */
  public int status() {
    return status;
  }

  /**
   * Returns its short name.
   *
   * @return a human-readable title
   */
  public String title() {
    return title;
  }

  /**
   * Returns whether the same request may be retried unchanged.
   *
   * @return the rule
   */
  public Retryable retryable() {
    return retryable;
  }

  /**
   * Returns whether it occurs only inside the items of a batch response.
   *
   * @return true if so
   */
  public boolean itemOnly() {
    return itemOnly;
  }
}
