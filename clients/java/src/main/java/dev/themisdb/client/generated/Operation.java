// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** The operations of the API. */
@SuppressWarnings("ImmutableEnumChecker") // Every list is a List.of.
public enum Operation {
  /** Read an entity. */
  GET_ENTITY(
      "getEntity",
      "GET",
      "/entity/{urn}",
      List.of("urn"),
      List.of("consistency", "max_lag_ms"),
      List.of("Themis-Session", "If-Match", "If-None-Match"),
      List.of(),
      "application/json",
      List.of(200, 304),
      Routing.URN,
      true),

  /** Check whether an entity exists, and get its version. */
  HEAD_ENTITY(
      "headEntity",
      "HEAD",
      "/entity/{urn}",
      List.of("urn"),
      List.of("consistency", "max_lag_ms"),
      List.of("Themis-Session", "If-Match", "If-None-Match"),
      List.of(),
      null,
      List.of(200, 304),
      Routing.URN,
      true),

  /** Create or replace an entity. */
  PUT_ENTITY(
      "putEntity",
      "PUT",
      "/entity/{urn}",
      List.of("urn"),
      List.of("name", "return_document"),
      List.of("If-Match", "If-None-Match", "Idempotency-Key", "Themis-Writer-Schema"),
      List.of("application/json"),
      "application/json",
      List.of(200, 201),
      Routing.URN,
      false),

  /** Change members of an entity. */
  PATCH_ENTITY(
      "patchEntity",
      "PATCH",
      "/entity/{urn}",
      List.of("urn"),
      List.of(),
      List.of("If-Match", "Idempotency-Key"),
      List.of("application/merge-patch+json", "application/json"),
      "application/json",
      List.of(200),
      Routing.URN,
      false),

  /** Delete an entity. */
  DELETE_ENTITY(
      "deleteEntity",
      "DELETE",
      "/entity/{urn}",
      List.of("urn"),
      List.of(),
      List.of("If-Match", "Idempotency-Key"),
      List.of(),
      "application/json",
      List.of(200),
      Routing.URN,
      false),

  /** Send several requests for single entities at once. */
  MULTIPLEX(
      "multiplex",
      "POST",
      "/multiplex",
      List.of(),
      List.of(),
      List.of(),
      List.of("application/json"),
      "application/octet-stream",
      List.of(200),
      Routing.ANY,
      false),

  /** Read many entities. */
  BATCH_GET(
      "batchGet",
      "POST",
      "/batch/get",
      List.of(),
      List.of("consistency", "max_lag_ms"),
      List.of("Themis-Session", "Themis-Transaction"),
      List.of("application/json"),
      "application/json",
      List.of(200),
      Routing.URN,
      true),

  /** Create or replace many entities. */
  BATCH_PUT(
      "batchPut",
      "POST",
      "/batch/put",
      List.of(),
      List.of(),
      List.of("Idempotency-Key"),
      List.of("application/json"),
      "application/json",
      List.of(200),
      Routing.URN,
      false),

  /** Delete many entities. */
  BATCH_DELETE(
      "batchDelete",
      "POST",
      "/batch/delete",
      List.of(),
      List.of(),
      List.of("Idempotency-Key"),
      List.of("application/json"),
      "application/json",
      List.of(200),
      Routing.URN,
      false),

  /** Find or count the documents that match a filter. */
  READ_DOCUMENTS(
      "readDocuments",
      "POST",
      "/documents/read",
      List.of(),
      List.of(),
      List.of("Themis-Session"),
      List.of("application/json"),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** Search a collection for what a user typed. */
  SEARCH(
      "search",
      "POST",
      "/documents/search",
      List.of(),
      List.of(),
      List.of("Themis-Session"),
      List.of("application/json"),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** Update documents by key, or update or delete those that match a filter. */
  WRITE_DOCUMENTS(
      "writeDocuments",
      "POST",
      "/documents/write",
      List.of(),
      List.of(),
      List.of("Idempotency-Key", "Themis-Session"),
      List.of("application/json"),
      "application/json",
      List.of(200),
      Routing.ANY,
      false),

  /** Return the next number of a sequence. */
  NEXT_VALUE(
      "nextValue",
      "POST",
      "/namespaces/{namespace}/sequences/{sequence}/next",
      List.of("namespace", "sequence"),
      List.of("collection"),
      List.of("Idempotency-Key"),
      List.of(),
      "application/json",
      List.of(200),
      Routing.ANY,
      false),

  /** Apply all of some writes, or none. */
  COMMIT_TRANSACTION(
      "commitTransaction",
      "POST",
      "/transactions",
      List.of(),
      List.of(),
      List.of("Idempotency-Key"),
      List.of("application/json"),
      "application/json",
      List.of(200),
      Routing.ANY,
      false),

  /** Run an AQL statement in a transaction. */
  QUERY_IN_TRANSACTION(
      "queryInTransaction",
      "POST",
      "/transactions/query",
      List.of(),
      List.of(),
      List.of(),
      List.of("application/json"),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** Run several AQL statements as one transaction. */
  RUN_SCRIPT(
      "runScript",
      "POST",
      "/transactions/script",
      List.of(),
      List.of(),
      List.of("Idempotency-Key"),
      List.of("application/json"),
      "application/json",
      List.of(200),
      Routing.ANY,
      false),

  /** Begin a read-only transaction, or one that keeps conflicting. */
  BEGIN_TRANSACTION(
      "beginTransaction",
      "POST",
      "/transactions/begin",
      List.of(),
      List.of(),
      List.of(),
      List.of("application/json"),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** Renew the lease of a transaction's reservation. */
  RENEW_TRANSACTION(
      "renewTransaction",
      "POST",
      "/transactions/renew",
      List.of(),
      List.of(),
      List.of(),
      List.of("application/json"),
      null,
      List.of(204),
      Routing.ANY,
      true),

  /** Release the snapshot or the reservation of a transaction. */
  ROLLBACK_TRANSACTION(
      "rollbackTransaction",
      "POST",
      "/transactions/rollback",
      List.of(),
      List.of(),
      List.of(),
      List.of("application/json"),
      null,
      List.of(204),
      Routing.ANY,
      true),

  /** List the namespaces. */
  LIST_NAMESPACES(
      "listNamespaces",
      "GET",
      "/namespaces",
      List.of(),
      List.of("limit", "cursor"),
      List.of(),
      List.of(),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** Create a namespace. */
  CREATE_NAMESPACE(
      "createNamespace",
      "POST",
      "/namespaces",
      List.of(),
      List.of(),
      List.of("Idempotency-Key"),
      List.of("application/json"),
      "application/json",
      List.of(201),
      Routing.LEADER,
      false),

  /** Describe a namespace. */
  GET_NAMESPACE(
      "getNamespace",
      "GET",
      "/namespaces/{namespace}",
      List.of("namespace"),
      List.of(),
      List.of(),
      List.of(),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** Change the options of a namespace. */
  ALTER_NAMESPACE(
      "alterNamespace",
      "PATCH",
      "/namespaces/{namespace}",
      List.of("namespace"),
      List.of(),
      List.of("Idempotency-Key"),
      List.of("application/json"),
      "application/json",
      List.of(200),
      Routing.LEADER,
      false),

  /** Drop a namespace. */
  DROP_NAMESPACE(
      "dropNamespace",
      "DELETE",
      "/namespaces/{namespace}",
      List.of("namespace"),
      List.of("force", "purge", "undoable"),
      List.of("Idempotency-Key"),
      List.of(),
      "application/json",
      List.of(200),
      Routing.LEADER,
      false),

  /** Show the placement of a namespace, and the progress of its conversion. */
  GET_PLACEMENT(
      "getPlacement",
      "GET",
      "/namespaces/{namespace}/placement",
      List.of("namespace"),
      List.of(),
      List.of(),
      List.of(),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** Convert a namespace to another placement. */
  SET_PLACEMENT(
      "setPlacement",
      "PUT",
      "/namespaces/{namespace}/placement",
      List.of("namespace"),
      List.of(),
      List.of(),
      List.of("application/json"),
      "application/json",
      List.of(200),
      Routing.LEADER,
      true),

  /** Cancel the conversion of a namespace. */
  CANCEL_CONVERSION(
      "cancelConversion",
      "POST",
      "/namespaces/{namespace}/placement/cancel",
      List.of("namespace"),
      List.of(),
      List.of(),
      List.of(),
      "application/json",
      List.of(200),
      Routing.LEADER,
      true),

  /** List the collections of a namespace. */
  LIST_COLLECTIONS(
      "listCollections",
      "GET",
      "/namespaces/{namespace}/collections",
      List.of("namespace"),
      List.of("limit", "cursor"),
      List.of(),
      List.of(),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** Create a collection. */
  CREATE_COLLECTION(
      "createCollection",
      "POST",
      "/namespaces/{namespace}/collections",
      List.of("namespace"),
      List.of(),
      List.of("Idempotency-Key"),
      List.of("application/json"),
      "application/json",
      List.of(201),
      Routing.LEADER,
      false),

  /** Describe a collection. */
  GET_COLLECTION(
      "getCollection",
      "GET",
      "/namespaces/{namespace}/collections/{collection}",
      List.of("namespace", "collection"),
      List.of(),
      List.of(),
      List.of(),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** Change the options of a collection. */
  ALTER_COLLECTION(
      "alterCollection",
      "PATCH",
      "/namespaces/{namespace}/collections/{collection}",
      List.of("namespace", "collection"),
      List.of(),
      List.of("Idempotency-Key"),
      List.of("application/json"),
      "application/json",
      List.of(200),
      Routing.LEADER,
      false),

  /** Drop a collection with its data. */
  DROP_COLLECTION(
      "dropCollection",
      "DELETE",
      "/namespaces/{namespace}/collections/{collection}",
      List.of("namespace", "collection"),
      List.of("purge", "undoable"),
      List.of("Idempotency-Key"),
      List.of(),
      "application/json",
      List.of(200),
      Routing.LEADER,
      false),

  /** Load new entities into a staging collection as sorted files. */
  LOAD_ENTITIES(
      "loadEntities",
      "POST",
      "/namespaces/{namespace}/collections/{collection}/load",
      List.of("namespace", "collection"),
      List.of(),
      List.of(),
      List.of("application/json"),
      "application/json",
      List.of(200),
      Routing.ANY,
      false),

  /** Remove all entities of a collection. */
  TRUNCATE_COLLECTION(
      "truncateCollection",
      "POST",
      "/namespaces/{namespace}/collections/{collection}/truncate",
      List.of("namespace", "collection"),
      List.of("purge", "undoable"),
      List.of("Idempotency-Key"),
      List.of(),
      "application/json",
      List.of(200),
      Routing.LEADER,
      false),

  /** Rename a collection. */
  RENAME_COLLECTION(
      "renameCollection",
      "POST",
      "/namespaces/{namespace}/collections/{collection}/rename",
      List.of("namespace", "collection"),
      List.of(),
      List.of("Idempotency-Key"),
      List.of("application/json"),
      "application/json",
      List.of(200),
      Routing.LEADER,
      false),

  /** List the indexes of a collection. */
  LIST_INDEXES(
      "listIndexes",
      "GET",
      "/namespaces/{namespace}/collections/{collection}/indexes",
      List.of("namespace", "collection"),
      List.of(),
      List.of(),
      List.of(),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** Create an index. */
  CREATE_INDEX(
      "createIndex",
      "POST",
      "/namespaces/{namespace}/collections/{collection}/indexes",
      List.of("namespace", "collection"),
      List.of(),
      List.of("Idempotency-Key"),
      List.of("application/json"),
      "application/json",
      List.of(202),
      Routing.LEADER,
      false),

  /** Describe an index. */
  GET_INDEX(
      "getIndex",
      "GET",
      "/namespaces/{namespace}/collections/{collection}/indexes/{index}",
      List.of("namespace", "collection", "index"),
      List.of(),
      List.of(),
      List.of(),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** Drop an index. */
  DROP_INDEX(
      "dropIndex",
      "DELETE",
      "/namespaces/{namespace}/collections/{collection}/indexes/{index}",
      List.of("namespace", "collection", "index"),
      List.of(),
      List.of("Idempotency-Key"),
      List.of(),
      "application/json",
      List.of(200),
      Routing.LEADER,
      false),

  /** Verify an index against the documents. */
  VERIFY_INDEX(
      "verifyIndex",
      "POST",
      "/namespaces/{namespace}/collections/{collection}/indexes/{index}/verify",
      List.of("namespace", "collection", "index"),
      List.of(),
      List.of(),
      List.of(),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** Count the documents that a delete would reach through foreign keys. */
  PREVIEW_DELETE(
      "previewDelete",
      "POST",
      "/namespaces/{namespace}/collections/{collection}/delete-preview",
      List.of("namespace", "collection"),
      List.of(),
      List.of(),
      List.of("application/json"),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** Sample documents to discover their fields. */
  SAMPLE_FIELDS(
      "sampleFields",
      "GET",
      "/namespaces/{namespace}/collections/{collection}/fields",
      List.of("namespace", "collection"),
      List.of("sample"),
      List.of(),
      List.of(),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** Describe the schema of a collection. */
  GET_SCHEMA(
      "getSchema",
      "GET",
      "/namespaces/{namespace}/collections/{collection}/schema",
      List.of("namespace", "collection"),
      List.of(),
      List.of(),
      List.of(),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** Set the schema of a collection. */
  SET_SCHEMA(
      "setSchema",
      "PUT",
      "/namespaces/{namespace}/collections/{collection}/schema",
      List.of("namespace", "collection"),
      List.of(),
      List.of("Idempotency-Key"),
      List.of("application/json"),
      "application/json",
      List.of(200),
      Routing.LEADER,
      false),

  /** Drop the schema of a collection. */
  DROP_SCHEMA(
      "dropSchema",
      "DELETE",
      "/namespaces/{namespace}/collections/{collection}/schema",
      List.of("namespace", "collection"),
      List.of(),
      List.of("Idempotency-Key"),
      List.of(),
      "application/json",
      List.of(200),
      Routing.LEADER,
      false),

  /** Validate a schema without setting it. */
  CHECK_SCHEMA(
      "checkSchema",
      "POST",
      "/namespaces/{namespace}/collections/{collection}/check/schema",
      List.of("namespace", "collection"),
      List.of(),
      List.of(),
      List.of("application/json"),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** Validate an index without creating it. */
  CHECK_INDEX(
      "checkIndex",
      "POST",
      "/namespaces/{namespace}/collections/{collection}/check/index",
      List.of("namespace", "collection"),
      List.of(),
      List.of(),
      List.of("application/json"),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** Measure a collection. */
  GET_COLLECTION_SIZE(
      "getCollectionSize",
      "GET",
      "/namespaces/{namespace}/collections/{collection}/size",
      List.of("namespace", "collection"),
      List.of(),
      List.of(),
      List.of(),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** Count the entities of a collection. */
  COUNT_COLLECTION(
      "countCollection",
      "GET",
      "/namespaces/{namespace}/collections/{collection}/count",
      List.of("namespace", "collection"),
      List.of("consistency", "max_lag_ms"),
      List.of("Themis-Session"),
      List.of(),
      "application/json",
      List.of(200),
      Routing.ALL,
      true),

  /** List the entities of a collection. */
  LIST_ENTITIES(
      "listEntities",
      "GET",
      "/namespaces/{namespace}/collections/{collection}/entities",
      List.of("namespace", "collection"),
      List.of("limit", "cursor", "include", "consistency", "max_lag_ms"),
      List.of("Themis-Session", "Themis-Transaction"),
      List.of(),
      "application/json",
      List.of(200),
      Routing.ALL,
      true),

  /** Create an entity under a new uuid. */
  INSERT_ENTITY(
      "insertEntity",
      "POST",
      "/namespaces/{namespace}/collections/{collection}/entities",
      List.of("namespace", "collection"),
      List.of("model", "return_document"),
      List.of("Idempotency-Key", "Themis-Writer-Schema"),
      List.of("application/json"),
      "application/json",
      List.of(201),
      Routing.ANY,
      false),

  /** Read an entity by its key. */
  GET_BY_KEY(
      "getByKey",
      "GET",
      "/namespaces/{namespace}/collections/{collection}/entities/{key}",
      List.of("namespace", "collection", "key"),
      List.of("consistency", "max_lag_ms"),
      List.of("Themis-Session", "If-Match", "If-None-Match"),
      List.of(),
      "application/json",
      List.of(200, 304),
      Routing.ANY,
      true),

  /** Check by key whether an entity exists. */
  HEAD_BY_KEY(
      "headByKey",
      "HEAD",
      "/namespaces/{namespace}/collections/{collection}/entities/{key}",
      List.of("namespace", "collection", "key"),
      List.of("consistency", "max_lag_ms"),
      List.of("Themis-Session", "If-Match", "If-None-Match"),
      List.of(),
      null,
      List.of(200, 304),
      Routing.ANY,
      true),

  /** Create or replace an entity under a key. */
  PUT_BY_KEY(
      "putByKey",
      "PUT",
      "/namespaces/{namespace}/collections/{collection}/entities/{key}",
      List.of("namespace", "collection", "key"),
      List.of("model", "return_document"),
      List.of("If-Match", "If-None-Match", "Idempotency-Key", "Themis-Writer-Schema"),
      List.of("application/json"),
      "application/json",
      List.of(200, 201),
      Routing.ANY,
      false),

  /** Change members of an entity by its key. */
  PATCH_BY_KEY(
      "patchByKey",
      "PATCH",
      "/namespaces/{namespace}/collections/{collection}/entities/{key}",
      List.of("namespace", "collection", "key"),
      List.of(),
      List.of("If-Match", "Idempotency-Key"),
      List.of("application/merge-patch+json", "application/json"),
      "application/json",
      List.of(200),
      Routing.ANY,
      false),

  /** Delete an entity by its key. */
  DELETE_BY_KEY(
      "deleteByKey",
      "DELETE",
      "/namespaces/{namespace}/collections/{collection}/entities/{key}",
      List.of("namespace", "collection", "key"),
      List.of(),
      List.of("If-Match", "Idempotency-Key"),
      List.of(),
      "application/json",
      List.of(200),
      Routing.ANY,
      false),

  /** Read the next changes to a collection. */
  READ_CHANGES(
      "readChanges",
      "GET",
      "/namespaces/{namespace}/collections/{collection}/changes",
      List.of("namespace", "collection"),
      List.of(
          "since", "types", "key_prefix", "filter", "array_matching", "with", "limit", "wait_ms"),
      List.of(),
      List.of(),
      "application/json",
      List.of(200),
      Routing.ALL,
      true),

  /** Read the next changes after a position of any length. */
  POLL_CHANGES(
      "pollChanges",
      "POST",
      "/namespaces/{namespace}/collections/{collection}/changes",
      List.of("namespace", "collection"),
      List.of("types", "key_prefix", "filter", "array_matching", "with", "limit", "wait_ms"),
      List.of(),
      List.of("application/json"),
      "application/json",
      List.of(200),
      Routing.ALL,
      true),

  /** Follow the changes to a collection as server-sent events. */
  STREAM_CHANGES(
      "streamChanges",
      "GET",
      "/namespaces/{namespace}/collections/{collection}/changes/stream",
      List.of("namespace", "collection"),
      List.of("since", "types", "key_prefix", "filter", "array_matching", "with", "heartbeat_ms"),
      List.of("Last-Event-ID"),
      List.of(),
      "text/event-stream",
      List.of(200),
      Routing.ALL,
      true),

  /** List the schema changes of a namespace. */
  LIST_SCHEMA_CHANGES(
      "listSchemaChanges",
      "GET",
      "/namespaces/{namespace}/schema-changes",
      List.of("namespace"),
      List.of("limit", "cursor"),
      List.of(),
      List.of(),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** Change many collections and graphs, all or nothing. */
  START_SCHEMA_CHANGE(
      "startSchemaChange",
      "POST",
      "/namespaces/{namespace}/schema-changes",
      List.of("namespace"),
      List.of(),
      List.of("Idempotency-Key"),
      List.of("application/json"),
      "application/json",
      List.of(202),
      Routing.LEADER,
      false),

  /** Get the state or the outcome of a schema change. */
  GET_SCHEMA_CHANGE(
      "getSchemaChange",
      "GET",
      "/namespaces/{namespace}/schema-changes/{change_id}",
      List.of("namespace", "change_id"),
      List.of("max_wait_ms"),
      List.of(),
      List.of(),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** End the loading of a schema change. */
  COMMIT_SCHEMA_CHANGE(
      "commitSchemaChange",
      "POST",
      "/namespaces/{namespace}/schema-changes/{change_id}/commit",
      List.of("namespace", "change_id"),
      List.of(),
      List.of("Idempotency-Key"),
      List.of("application/json"),
      "application/json",
      List.of(202),
      Routing.LEADER,
      false),

  /** List the recent writes of a namespace. */
  LIST_WRITES(
      "listWrites",
      "GET",
      "/namespaces/{namespace}/history",
      List.of("namespace"),
      List.of("collection", "min_documents", "since", "until", "limit", "page"),
      List.of(),
      List.of(),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** Erase the earlier revisions of a document from the history. */
  ERASE_HISTORY(
      "eraseHistory",
      "POST",
      "/namespaces/{namespace}/history/erase",
      List.of("namespace"),
      List.of(),
      List.of(),
      List.of("application/json"),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** Free the space of what a drop or a truncate has left in the history. */
  PURGE_DROP(
      "purgeDrop",
      "POST",
      "/namespaces/{namespace}/history/purge",
      List.of("namespace"),
      List.of(),
      List.of(),
      List.of("application/json"),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** Take back one statement or transaction, and keep later edits. */
  UNDO_WRITE(
      "undoWrite",
      "POST",
      "/namespaces/{namespace}/history/undo",
      List.of("namespace"),
      List.of(),
      List.of("Idempotency-Key"),
      List.of("application/json"),
      "application/json",
      List.of(200),
      Routing.ANY,
      false),

  /** Set a namespace, some collections or some rows back to an earlier time. */
  REVERT_WRITES(
      "revertWrites",
      "POST",
      "/namespaces/{namespace}/history/revert",
      List.of("namespace"),
      List.of(),
      List.of("Idempotency-Key"),
      List.of("application/json"),
      "application/json",
      List.of(200),
      Routing.ANY,
      false),

  /** Copy a collection or a namespace as it was at an earlier time, beside the live data. */
  COPY_FROM_HISTORY(
      "copyFromHistory",
      "POST",
      "/namespaces/{namespace}/history/copy",
      List.of("namespace"),
      List.of(),
      List.of("Idempotency-Key"),
      List.of("application/json"),
      "application/json",
      List.of(200),
      Routing.ANY,
      false),

  /** Get the state or the outcome of an undo or a revert. */
  GET_UNDO(
      "getUndo",
      "GET",
      "/namespaces/{namespace}/history/undos/{job_id}",
      List.of("namespace", "job_id"),
      List.of("max_wait_ms"),
      List.of(),
      List.of(),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** List the graphs of a namespace. */
  LIST_GRAPHS(
      "listGraphs",
      "GET",
      "/namespaces/{namespace}/graphs",
      List.of("namespace"),
      List.of("limit", "cursor"),
      List.of(),
      List.of(),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** Create a graph. */
  CREATE_GRAPH(
      "createGraph",
      "POST",
      "/namespaces/{namespace}/graphs",
      List.of("namespace"),
      List.of(),
      List.of("Idempotency-Key"),
      List.of("application/json"),
      "application/json",
      List.of(201),
      Routing.LEADER,
      false),

  /** List the saved queries of a namespace. */
  LIST_SAVED_QUERIES(
      "listSavedQueries",
      "GET",
      "/namespaces/{namespace}/queries",
      List.of("namespace"),
      List.of("limit", "cursor"),
      List.of(),
      List.of(),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** Create or replace a saved query. */
  SAVE_QUERY(
      "saveQuery",
      "PUT",
      "/namespaces/{namespace}/queries/{name}",
      List.of("namespace", "name"),
      List.of(),
      List.of("Idempotency-Key"),
      List.of("application/json"),
      "application/json",
      List.of(200),
      Routing.LEADER,
      false),

  /** Drop a saved query. */
  DROP_SAVED_QUERY(
      "dropSavedQuery",
      "DELETE",
      "/namespaces/{namespace}/queries/{name}",
      List.of("namespace", "name"),
      List.of(),
      List.of("Idempotency-Key"),
      List.of(),
      "application/json",
      List.of(200),
      Routing.LEADER,
      false),

  /** Run a saved query, and return all its rows as JSON. */
  GET_SAVED_QUERY_JSON(
      "getSavedQueryJson",
      "GET",
      "/namespaces/{namespace}/queries/{name}/rows.json",
      List.of("namespace", "name"),
      List.of("token"),
      List.of(),
      List.of(),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** Run a saved query, and return all its rows as CSV. */
  GET_SAVED_QUERY_CSV(
      "getSavedQueryCsv",
      "GET",
      "/namespaces/{namespace}/queries/{name}/rows.csv",
      List.of("namespace", "name"),
      List.of("token"),
      List.of(),
      List.of(),
      "text/csv",
      List.of(200),
      Routing.ANY,
      true),

  /** Describe a graph. */
  GET_GRAPH(
      "getGraph",
      "GET",
      "/namespaces/{namespace}/graphs/{graph}",
      List.of("namespace", "graph"),
      List.of(),
      List.of(),
      List.of(),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** Drop a graph. */
  DROP_GRAPH(
      "dropGraph",
      "DELETE",
      "/namespaces/{namespace}/graphs/{graph}",
      List.of("namespace", "graph"),
      List.of(),
      List.of("Idempotency-Key"),
      List.of(),
      "application/json",
      List.of(200),
      Routing.LEADER,
      false),

  /** Find the entities reachable from an entity. */
  GRAPH_TRAVERSE(
      "graphTraverse",
      "POST",
      "/graph/traverse",
      List.of(),
      List.of(),
      List.of(),
      List.of("application/json"),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** Find paths between two entities. */
  GRAPH_PATHS(
      "graphPaths",
      "POST",
      "/graph/paths",
      List.of(),
      List.of(),
      List.of(),
      List.of("application/json"),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** Find the nearest neighbors of a vector. */
  VECTOR_SEARCH(
      "vectorSearch",
      "POST",
      "/vector/search",
      List.of(),
      List.of(),
      List.of(),
      List.of("application/json"),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** Append points to time series. */
  APPEND_POINTS(
      "appendPoints",
      "POST",
      "/timeseries/append",
      List.of(),
      List.of(),
      List.of(),
      List.of("application/json"),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** Downsample points into another collection. */
  DOWNSAMPLE_POINTS(
      "downsamplePoints",
      "POST",
      "/timeseries/downsample",
      List.of(),
      List.of(),
      List.of(),
      List.of("application/json"),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** List the downsampling rules of a namespace. */
  LIST_DOWNSAMPLING_RULES(
      "listDownsamplingRules",
      "GET",
      "/namespaces/{namespace}/downsampling",
      List.of("namespace"),
      List.of("limit", "cursor"),
      List.of(),
      List.of(),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** Keep a collection up to date with aggregates of another. */
  CREATE_DOWNSAMPLING_RULE(
      "createDownsamplingRule",
      "POST",
      "/namespaces/{namespace}/downsampling",
      List.of("namespace"),
      List.of(),
      List.of("Idempotency-Key"),
      List.of("application/json"),
      "application/json",
      List.of(200),
      Routing.LEADER,
      false),

  /** Drop a downsampling rule. */
  DROP_DOWNSAMPLING_RULE(
      "dropDownsamplingRule",
      "DELETE",
      "/namespaces/{namespace}/downsampling/{into}",
      List.of("namespace", "into"),
      List.of(),
      List.of("Idempotency-Key"),
      List.of(),
      "application/json",
      List.of(200),
      Routing.LEADER,
      false),

  /** Read raw or aggregated time-series points. */
  QUERY_POINTS(
      "queryPoints",
      "POST",
      "/timeseries/query",
      List.of(),
      List.of(),
      List.of(),
      List.of("application/json"),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** Append points in InfluxDB's line protocol, version 2. */
  WRITE_LINES(
      "writeLines",
      "POST",
      "/api/v2/write",
      List.of(),
      List.of("bucket", "org", "orgID", "consistency", "precision"),
      List.of(),
      List.of("text/plain", "application/x-www-form-urlencoded", "application/octet-stream", "*/*"),
      null,
      List.of(204),
      Routing.ANY,
      false),

  /** Append points in InfluxDB's line protocol, version 1. */
  WRITE_LINES_V1(
      "writeLinesV1",
      "POST",
      "/write",
      List.of(),
      List.of("db", "rp", "consistency", "u", "p", "precision"),
      List.of(),
      List.of("text/plain", "application/x-www-form-urlencoded", "application/octet-stream", "*/*"),
      null,
      List.of(204),
      Routing.ANY,
      false),

  /** Respond to an InfluxDB client's ping. */
  PING_INFLUXDB(
      "pingInfluxdb",
      "GET",
      "/ping",
      List.of(),
      List.of("verbose", "wait_for_leader", "u", "p"),
      List.of(),
      List.of(),
      "application/json",
      List.of(200, 204),
      Routing.ANY,
      true),

  /** Respond to an InfluxDB client's health check. */
  GET_INFLUXDB_HEALTH(
      "getInfluxdbHealth",
      "GET",
      "/health",
      List.of(),
      List.of(),
      List.of(),
      List.of(),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** Run InfluxQL's SHOW DATABASES. */
  SHOW_INFLUXDB_DATABASES(
      "showInfluxdbDatabases",
      "GET",
      "/query",
      List.of(),
      List.of("q", "db", "rp", "u", "p", "epoch", "params", "pretty", "chunked"),
      List.of(),
      List.of(),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** Run InfluxQL's CREATE DATABASE or SHOW DATABASES. */
  RUN_INFLUXDB_STATEMENT(
      "runInfluxdbStatement",
      "POST",
      "/query",
      List.of(),
      List.of("q", "db", "rp", "u", "p", "epoch", "params", "pretty", "chunked"),
      List.of(),
      List.of("application/x-www-form-urlencoded", "*/*"),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** Accept a Prometheus remote write. */
  PROMETHEUS_WRITE(
      "prometheusWrite",
      "POST",
      "/api/v1/write",
      List.of(),
      List.of("namespace", "collection"),
      List.of(),
      List.of("application/x-protobuf", "application/octet-stream"),
      null,
      List.of(204),
      Routing.ANY,
      true),

  /** Serve a Prometheus remote read. */
  PROMETHEUS_READ(
      "prometheusRead",
      "POST",
      "/api/v1/read",
      List.of(),
      List.of("namespace", "collection"),
      List.of(),
      List.of("application/x-protobuf", "application/octet-stream"),
      "application/x-protobuf",
      List.of(200),
      Routing.ANY,
      true),

  /** Run an AQL query. */
  QUERY_AQL(
      "queryAql",
      "POST",
      "/query/aql",
      List.of(),
      List.of(),
      List.of("Idempotency-Key", "Themis-Session"),
      List.of("application/json"),
      "application/json",
      List.of(200),
      Routing.ANY,
      false),

  /** Run a read-only SQL statement. */
  QUERY_SQL(
      "querySql",
      "POST",
      "/query/sql",
      List.of(),
      List.of(),
      List.of("Themis-Session"),
      List.of("application/json"),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** Learn what a query has written, after its response was lost. */
  SETTLE_QUERY(
      "settleQuery",
      "POST",
      "/query/settle",
      List.of(),
      List.of(),
      List.of("Idempotency-Key"),
      List.of("application/json"),
      "application/json",
      List.of(200),
      Routing.ANY,
      false),

  /** Fetch the next rows of a query. */
  QUERY_NEXT(
      "queryNext",
      "POST",
      "/query/cursor/{cursor}",
      List.of("cursor"),
      List.of(),
      List.of(),
      List.of("application/json"),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** Close a cursor. */
  QUERY_CLOSE(
      "queryClose",
      "DELETE",
      "/query/cursor/{cursor}",
      List.of("cursor"),
      List.of(),
      List.of(),
      List.of(),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** Explain a query. */
  QUERY_EXPLAIN(
      "queryExplain",
      "POST",
      "/query/explain",
      List.of(),
      List.of(),
      List.of(),
      List.of("application/json"),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** List the running queries. */
  QUERY_RUNNING(
      "queryRunning",
      "GET",
      "/query/running",
      List.of(),
      List.of(),
      List.of(),
      List.of(),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** Stop a query. */
  QUERY_STOP(
      "queryStop",
      "DELETE",
      "/query/running/{query_id}",
      List.of("query_id"),
      List.of(),
      List.of(),
      List.of(),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** List the running and recently finished detached queries. */
  LIST_DETACHED_QUERIES(
      "listDetachedQueries",
      "GET",
      "/query/detached",
      List.of(),
      List.of(),
      List.of(),
      List.of(),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** Start a query that runs detached from its connection. */
  START_QUERY(
      "startQuery",
      "POST",
      "/query/detached",
      List.of(),
      List.of(),
      List.of("Idempotency-Key"),
      List.of("application/json"),
      "application/json",
      List.of(202),
      Routing.ANY,
      false),

  /** Get the progress or the outcome of a detached query. */
  GET_DETACHED_QUERY(
      "getDetachedQuery",
      "GET",
      "/query/detached/{query_id}",
      List.of("query_id"),
      List.of(),
      List.of(),
      List.of(),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** Get the rows of a detached query that has succeeded. */
  LIST_DETACHED_QUERY_ROWS(
      "listDetachedQueryRows",
      "GET",
      "/query/detached/{query_id}/rows",
      List.of("query_id"),
      List.of("limit", "cursor"),
      List.of(),
      List.of(),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** List recent slow queries. */
  QUERY_SLOW(
      "querySlow",
      "GET",
      "/query/slow",
      List.of(),
      List.of(),
      List.of(),
      List.of(),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** Describe the query language. */
  QUERY_LANGUAGE(
      "queryLanguage",
      "GET",
      "/query/language",
      List.of(),
      List.of(),
      List.of(),
      List.of(),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** Create a download URL for a query's rows. */
  CREATE_EXPORT(
      "createExport",
      "POST",
      "/query/exports",
      List.of(),
      List.of(),
      List.of(),
      List.of("application/json"),
      "application/json",
      List.of(201),
      Routing.ANY,
      true),

  /** Create a download URL for a whole collection. */
  EXPORT_COLLECTION(
      "exportCollection",
      "POST",
      "/namespaces/{namespace}/collections/{collection}/exports",
      List.of("namespace", "collection"),
      List.of(),
      List.of(),
      List.of("application/json"),
      "application/json",
      List.of(201),
      Routing.ANY,
      true),

  /** Create a download URL for the rows of a detached query that has succeeded. */
  EXPORT_DETACHED_QUERY(
      "exportDetachedQuery",
      "POST",
      "/query/detached/{query_id}/exports",
      List.of("query_id"),
      List.of(),
      List.of(),
      List.of("application/json"),
      "application/json",
      List.of(201),
      Routing.ANY,
      true),

  /** Get the progress of a download, or why it failed. */
  GET_EXPORT(
      "getExport",
      "GET",
      "/exports/{export_id}",
      List.of("export_id"),
      List.of(),
      List.of(),
      List.of(),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** Cancel an export. */
  CANCEL_EXPORT(
      "cancelExport",
      "DELETE",
      "/exports/{export_id}",
      List.of("export_id"),
      List.of(),
      List.of(),
      List.of(),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** Download the rows of a query or a collection, once. */
  DOWNLOAD_EXPORT(
      "downloadExport",
      "GET",
      "/query/exports/{ticket}",
      List.of("ticket"),
      List.of(),
      List.of(),
      List.of(),
      "application/octet-stream",
      List.of(200),
      Routing.ANY,
      false),

  /** Create a file import. */
  CREATE_IMPORT(
      "createImport",
      "POST",
      "/imports",
      List.of(),
      List.of(),
      List.of(),
      List.of("application/json"),
      "application/json",
      List.of(201),
      Routing.ANY,
      true),

  /** Get the status of an import. */
  GET_IMPORT(
      "getImport",
      "GET",
      "/imports/{import_id}",
      List.of("import_id"),
      List.of("max_wait_ms"),
      List.of(),
      List.of(),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** Delete an import and its file. */
  DELETE_IMPORT(
      "deleteImport",
      "DELETE",
      "/imports/{import_id}",
      List.of("import_id"),
      List.of(),
      List.of(),
      List.of(),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** Upload a part of an import's file. */
  SEND_IMPORT_PART(
      "sendImportPart",
      "POST",
      "/imports/{import_id}/parts",
      List.of("import_id"),
      List.of(),
      List.of(),
      List.of("application/json"),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** Start previewing an import. */
  PREVIEW_IMPORT(
      "previewImport",
      "POST",
      "/imports/{import_id}/preview",
      List.of("import_id"),
      List.of(),
      List.of(),
      List.of("application/json"),
      "application/json",
      List.of(202),
      Routing.ANY,
      true),

  /** Start loading the rows of an import. */
  START_IMPORT(
      "startImport",
      "POST",
      "/imports/{import_id}/start",
      List.of("import_id"),
      List.of(),
      List.of(),
      List.of("application/json"),
      "application/json",
      List.of(202),
      Routing.ANY,
      true),

  /** Cancel an import's work in progress. */
  CANCEL_IMPORT(
      "cancelImport",
      "POST",
      "/imports/{import_id}/cancel",
      List.of("import_id"),
      List.of(),
      List.of(),
      List.of(),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** List the rejected rows of an import. */
  LIST_IMPORT_REJECTS(
      "listImportRejects",
      "GET",
      "/imports/{import_id}/rejects",
      List.of("import_id"),
      List.of("limit", "cursor"),
      List.of(),
      List.of(),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** List the unfinished and the recently finished jobs. */
  LIST_JOBS(
      "listJobs",
      "GET",
      "/jobs",
      List.of(),
      List.of(),
      List.of(),
      List.of(),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** Get the progress or the outcome of a job. */
  GET_JOB(
      "getJob",
      "GET",
      "/jobs/{job_id}",
      List.of("job_id"),
      List.of(),
      List.of(),
      List.of(),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** Pause a job. */
  PAUSE_JOB(
      "pauseJob",
      "POST",
      "/jobs/{job_id}/pause",
      List.of("job_id"),
      List.of(),
      List.of(),
      List.of(),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** Resume a paused job. */
  RESUME_JOB(
      "resumeJob",
      "POST",
      "/jobs/{job_id}/resume",
      List.of("job_id"),
      List.of(),
      List.of(),
      List.of(),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** Cancel a job. */
  CANCEL_JOB(
      "cancelJob",
      "POST",
      "/jobs/{job_id}/cancel",
      List.of("job_id"),
      List.of(),
      List.of(),
      List.of(),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** Read the topology, or wait for a newer one. */
  GET_TOPOLOGY(
      "getTopology",
      "GET",
      "/topology",
      List.of(),
      List.of("after_epoch", "wait_ms"),
      List.of("If-None-Match"),
      List.of(),
      "application/json",
      List.of(200, 304),
      Routing.ANY,
      true),

  /** Get the server's version and features. */
  GET_VERSION(
      "getVersion",
      "GET",
      "/version",
      List.of(),
      List.of(),
      List.of(),
      List.of(),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** Check whether the process is alive. */
  GET_LIVE(
      "getLive",
      "GET",
      "/health/live",
      List.of(),
      List.of(),
      List.of(),
      List.of(),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** Check whether the node accepts requests. */
  GET_READY(
      "getReady",
      "GET",
      "/health/ready",
      List.of(),
      List.of("caught_up"),
      List.of(),
      List.of(),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** Read the metrics of this node for Prometheus. */
  GET_METRICS(
      "getMetrics",
      "GET",
      "/metrics",
      List.of(),
      List.of(),
      List.of(),
      List.of(),
      "text/plain",
      List.of(200),
      Routing.ANY,
      true),

  /** Read this document. */
  GET_OPENAPI(
      "getOpenapi",
      "GET",
      "/openapi.json",
      List.of(),
      List.of(),
      List.of(),
      List.of(),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** List the shards for administration. */
  ADMIN_TOPOLOGY(
      "adminTopology",
      "GET",
      "/api/admin/topology",
      List.of(),
      List.of(),
      List.of(),
      List.of(),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** Get a node's metrics for a dashboard. */
  ADMIN_METRICS(
      "adminMetrics",
      "GET",
      "/api/admin/metrics",
      List.of(),
      List.of("node_id", "span", "nodes"),
      List.of(),
      List.of(),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** Get the metrics history of all nodes. */
  ADMIN_HISTORY(
      "adminHistory",
      "GET",
      "/api/admin/history",
      List.of(),
      List.of("minutes"),
      List.of(),
      List.of(),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** Get the cluster status. */
  ADMIN_STATUS(
      "adminStatus",
      "GET",
      "/api/admin/status",
      List.of(),
      List.of(),
      List.of(),
      List.of(),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** List the nodes. */
  ADMIN_NODES(
      "adminNodes",
      "GET",
      "/api/admin/nodes",
      List.of(),
      List.of(),
      List.of(),
      List.of(),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** Describe a node. */
  ADMIN_NODE(
      "adminNode",
      "GET",
      "/api/admin/nodes/{node_id}",
      List.of("node_id"),
      List.of(),
      List.of(),
      List.of(),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** Remove a node from the cluster. */
  ADMIN_REMOVE_NODE(
      "adminRemoveNode",
      "DELETE",
      "/api/admin/nodes/{node_id}",
      List.of("node_id"),
      List.of("force"),
      List.of(),
      List.of(),
      "application/json",
      List.of(200),
      Routing.LEADER,
      true),

  /** Drain a node. */
  ADMIN_DRAIN_NODE(
      "adminDrainNode",
      "POST",
      "/api/admin/nodes/{node_id}/drain",
      List.of("node_id"),
      List.of(),
      List.of(),
      List.of(),
      "application/json",
      List.of(200),
      Routing.LEADER,
      true),

  /** Cancel the draining of a node. */
  ADMIN_UNDRAIN_NODE(
      "adminUndrainNode",
      "POST",
      "/api/admin/nodes/{node_id}/undrain",
      List.of("node_id"),
      List.of(),
      List.of(),
      List.of(),
      "application/json",
      List.of(200),
      Routing.LEADER,
      true),

  /** List the shards with their replicas. */
  ADMIN_SHARDS(
      "adminShards",
      "GET",
      "/api/admin/shards",
      List.of(),
      List.of(),
      List.of(),
      List.of(),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** Add shards. */
  ADMIN_ADD_SHARDS(
      "adminAddShards",
      "POST",
      "/api/admin/shards",
      List.of(),
      List.of(),
      List.of(),
      List.of("application/json"),
      "application/json",
      List.of(200),
      Routing.LEADER,
      false),

  /** Describe a shard. */
  ADMIN_SHARD(
      "adminShard",
      "GET",
      "/api/admin/shards/{shard_id}",
      List.of("shard_id"),
      List.of(),
      List.of(),
      List.of(),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** Add a shard, or pin it to a node. */
  ADMIN_PLACE_SHARD(
      "adminPlaceShard",
      "PUT",
      "/api/admin/shards/{shard_id}",
      List.of("shard_id"),
      List.of(),
      List.of(),
      List.of("application/json"),
      "application/json",
      List.of(200),
      Routing.LEADER,
      true),

  /** Transfer the leadership of a shard. */
  ADMIN_TRANSFER_LEADER(
      "adminTransferLeader",
      "POST",
      "/api/admin/shards/{shard_id}/transfer-leader",
      List.of("shard_id"),
      List.of(),
      List.of(),
      List.of("application/json"),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** Move a replica of a shard to another node. */
  ADMIN_REPLACE_REPLICA(
      "adminReplaceReplica",
      "POST",
      "/api/admin/shards/{shard_id}/replace-replica",
      List.of("shard_id"),
      List.of(),
      List.of(),
      List.of("application/json"),
      "application/json",
      List.of(200),
      Routing.LEADER,
      true),

  /** Split a shard. */
  ADMIN_SPLIT_SHARD(
      "adminSplitShard",
      "POST",
      "/api/admin/shards/{shard_id}/split",
      List.of("shard_id"),
      List.of(),
      List.of(),
      List.of("application/json"),
      "application/json",
      List.of(200),
      Routing.LEADER,
      false),

  /** Merge a shard into another. */
  ADMIN_MERGE_SHARD(
      "adminMergeShard",
      "POST",
      "/api/admin/shards/{shard_id}/merge",
      List.of("shard_id"),
      List.of(),
      List.of(),
      List.of("application/json"),
      "application/json",
      List.of(200),
      Routing.LEADER,
      false),

  /** Remove a shard. */
  ADMIN_REMOVE_SHARD(
      "adminRemoveShard",
      "POST",
      "/api/admin/shards/{shard_id}/remove",
      List.of("shard_id"),
      List.of(),
      List.of(),
      List.of("application/json"),
      "application/json",
      List.of(200),
      Routing.LEADER,
      false),

  /** Verify the data of a shard. */
  ADMIN_VERIFY_SHARD(
      "adminVerifyShard",
      "POST",
      "/api/admin/shards/{shard_id}/verify",
      List.of("shard_id"),
      List.of(),
      List.of(),
      List.of("application/json"),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** Move a colocated namespace to another shard, or to one of its own. */
  ADMIN_MOVE_NAMESPACE(
      "adminMoveNamespace",
      "POST",
      "/api/admin/namespaces/{namespace}/move",
      List.of("namespace"),
      List.of(),
      List.of(),
      List.of("application/json"),
      "application/json",
      List.of(200),
      Routing.LEADER,
      false),

  /** Describe the current or last rebalance. */
  ADMIN_REBALANCE_STATUS(
      "adminRebalanceStatus",
      "GET",
      "/api/admin/rebalance",
      List.of(),
      List.of(),
      List.of(),
      List.of(),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** Rebalance the shards. */
  ADMIN_REBALANCE(
      "adminRebalance",
      "POST",
      "/api/admin/rebalance",
      List.of(),
      List.of(),
      List.of(),
      List.of("application/json"),
      "application/json",
      List.of(200),
      Routing.LEADER,
      false),

  /** Change the pace of the rebalance. */
  ADMIN_SET_REBALANCE_PACE(
      "adminSetRebalancePace",
      "PATCH",
      "/api/admin/rebalance",
      List.of(),
      List.of(),
      List.of(),
      List.of("application/json"),
      "application/json",
      List.of(200),
      Routing.LEADER,
      true),

  /** Pause the rebalance. */
  ADMIN_PAUSE_REBALANCE(
      "adminPauseRebalance",
      "POST",
      "/api/admin/rebalance/pause",
      List.of(),
      List.of(),
      List.of(),
      List.of(),
      "application/json",
      List.of(200),
      Routing.LEADER,
      true),

  /** Resume the rebalance. */
  ADMIN_RESUME_REBALANCE(
      "adminResumeRebalance",
      "POST",
      "/api/admin/rebalance/resume",
      List.of(),
      List.of(),
      List.of(),
      List.of(),
      "application/json",
      List.of(200),
      Routing.LEADER,
      true),

  /** Cancel the rebalance. */
  ADMIN_CANCEL_REBALANCE(
      "adminCancelRebalance",
      "POST",
      "/api/admin/rebalance/cancel",
      List.of(),
      List.of(),
      List.of(),
      List.of(),
      "application/json",
      List.of(200),
      Routing.LEADER,
      true),

  /** Roll back the last rebalance. */
  ADMIN_ROLL_BACK_REBALANCE(
      "adminRollBackRebalance",
      "POST",
      "/api/admin/rebalance/rollback",
      List.of(),
      List.of(),
      List.of(),
      List.of("application/json"),
      "application/json",
      List.of(200),
      Routing.LEADER,
      false),

  /** Set the replication factor. */
  ADMIN_SET_REPLICAS(
      "adminSetReplicas",
      "PUT",
      "/api/admin/replicas",
      List.of(),
      List.of(),
      List.of(),
      List.of("application/json"),
      "application/json",
      List.of(200),
      Routing.LEADER,
      true),

  /** Choose the primary datacenter. */
  ADMIN_SET_PRIMARY(
      "adminSetPrimary",
      "PUT",
      "/api/admin/primary",
      List.of(),
      List.of(),
      List.of(),
      List.of("application/json"),
      "application/json",
      List.of(200),
      Routing.LEADER,
      true),

  /** Finalize an upgrade. */
  ADMIN_FINALIZE_UPGRADE(
      "adminFinalizeUpgrade",
      "POST",
      "/api/admin/upgrade/finalize",
      List.of(),
      List.of(),
      List.of(),
      List.of(),
      "application/json",
      List.of(200),
      Routing.LEADER,
      true),

  /** Report how much of each node's disk is encrypted. */
  ADMIN_ENCRYPTION_STATUS(
      "adminEncryptionStatus",
      "GET",
      "/api/admin/encryption",
      List.of(),
      List.of(),
      List.of(),
      List.of(),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** Rotate the master key or the data key of one node or all. */
  ADMIN_ROTATE_KEY(
      "adminRotateKey",
      "POST",
      "/api/admin/encryption/rotate",
      List.of(),
      List.of(),
      List.of(),
      List.of("application/json"),
      "application/json",
      List.of(200),
      Routing.ANY,
      false),

  /** Describe the backup schedule. */
  ADMIN_BACKUP_SCHEDULE(
      "adminBackupSchedule",
      "GET",
      "/api/admin/backups",
      List.of(),
      List.of(),
      List.of(),
      List.of(),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** Stream a backup. */
  ADMIN_BACK_UP(
      "adminBackUp",
      "POST",
      "/api/admin/backups",
      List.of(),
      List.of("encrypted"),
      List.of(),
      List.of("application/octet-stream"),
      "application/octet-stream",
      List.of(200),
      Routing.ALL,
      true),

  /** Take the next scheduled backup now. */
  ADMIN_REQUEST_BACKUP(
      "adminRequestBackup",
      "POST",
      "/api/admin/backups/request",
      List.of(),
      List.of(),
      List.of(),
      List.of(),
      "application/json",
      List.of(202),
      Routing.ANY,
      true),

  /** Begin, resume or finish a restore. */
  ADMIN_RESTORE(
      "adminRestore",
      "POST",
      "/api/admin/restores",
      List.of(),
      List.of("overwrite", "first"),
      List.of(),
      List.of("application/octet-stream"),
      "application/json",
      List.of(200),
      Routing.ALL,
      true),

  /** Load a chunk of a restore. */
  ADMIN_RESTORE_CHUNK(
      "adminRestoreChunk",
      "POST",
      "/api/admin/restores/{restore_id}/chunks",
      List.of("restore_id"),
      List.of("position", "number"),
      List.of(),
      List.of("application/octet-stream"),
      null,
      List.of(204),
      Routing.ALL,
      true),

  /** Describe how one can log in. */
  GET_LOGIN_METHODS(
      "getLoginMethods",
      "GET",
      "/access/login",
      List.of(),
      List.of(),
      List.of(),
      List.of(),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** Log in with a password. */
  LOG_IN(
      "logIn",
      "POST",
      "/access/login",
      List.of(),
      List.of(),
      List.of(),
      List.of("application/json"),
      "application/json",
      List.of(201),
      Routing.LEADER,
      true),

  /** Complete a login at the OIDC provider. */
  LOG_IN_WITH_OIDC(
      "logInWithOidc",
      "POST",
      "/access/login/oidc",
      List.of(),
      List.of(),
      List.of(),
      List.of("application/json"),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** End the session of this request. */
  LOG_OUT(
      "logOut",
      "POST",
      "/access/logout",
      List.of(),
      List.of(),
      List.of(),
      List.of(),
      "application/json",
      List.of(200),
      Routing.LEADER,
      true),

  /** Describe the caller and its rights. */
  WHO_AM_I(
      "whoAmI",
      "GET",
      "/access/caller",
      List.of(),
      List.of(),
      List.of(),
      List.of(),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** List the users. */
  LIST_USERS(
      "listUsers",
      "GET",
      "/access/users",
      List.of(),
      List.of(),
      List.of(),
      List.of(),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** Create a user. */
  CREATE_USER(
      "createUser",
      "POST",
      "/access/users",
      List.of(),
      List.of(),
      List.of(),
      List.of("application/json"),
      "application/json",
      List.of(201),
      Routing.LEADER,
      true),

  /** Remove a user. */
  REMOVE_USER(
      "removeUser",
      "DELETE",
      "/access/users/{user}",
      List.of("user"),
      List.of(),
      List.of(),
      List.of(),
      "application/json",
      List.of(200),
      Routing.LEADER,
      true),

  /** Set the password of a user. */
  SET_PASSWORD(
      "setPassword",
      "PUT",
      "/access/users/{user}/password",
      List.of("user"),
      List.of(),
      List.of(),
      List.of("application/json"),
      "application/json",
      List.of(200),
      Routing.LEADER,
      true),

  /** Replace the attributes of a user. */
  SET_USER_ATTRIBUTES(
      "setUserAttributes",
      "PUT",
      "/access/users/{user}/attributes",
      List.of("user"),
      List.of(),
      List.of(),
      List.of("application/json"),
      "application/json",
      List.of(200),
      Routing.LEADER,
      true),

  /** List the custom roles of a namespace. */
  LIST_ROLES(
      "listRoles",
      "GET",
      "/namespaces/{namespace}/roles",
      List.of("namespace"),
      List.of(),
      List.of(),
      List.of(),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** Show a custom role. */
  GET_ROLE(
      "getRole",
      "GET",
      "/namespaces/{namespace}/roles/{role}",
      List.of("namespace", "role"),
      List.of(),
      List.of(),
      List.of(),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** Create or replace a custom role. */
  SET_ROLE(
      "setRole",
      "PUT",
      "/namespaces/{namespace}/roles/{role}",
      List.of("namespace", "role"),
      List.of("check_attributes"),
      List.of(),
      List.of("application/json"),
      "application/json",
      List.of(200),
      Routing.LEADER,
      true),

  /** Remove a custom role. */
  REMOVE_ROLE(
      "removeRole",
      "DELETE",
      "/namespaces/{namespace}/roles/{role}",
      List.of("namespace", "role"),
      List.of(),
      List.of(),
      List.of(),
      "application/json",
      List.of(200),
      Routing.LEADER,
      true),

  /** Validate a custom role without setting it. */
  CHECK_ROLE(
      "checkRole",
      "POST",
      "/namespaces/{namespace}/roles/{role}/check",
      List.of("namespace", "role"),
      List.of(),
      List.of(),
      List.of("application/json"),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** Tell what a user may do in a namespace, and why. */
  EXPLAIN_ACCESS(
      "explainAccess",
      "GET",
      "/namespaces/{namespace}/access/{user}",
      List.of("namespace", "user"),
      List.of(),
      List.of(),
      List.of(),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** List the grants. */
  LIST_GRANTS(
      "listGrants",
      "GET",
      "/access/grants",
      List.of(),
      List.of(),
      List.of(),
      List.of(),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** Give a user a role. */
  GRANT_ROLE(
      "grantRole",
      "PUT",
      "/access/users/{user}/grants/{role}",
      List.of("user", "role"),
      List.of("namespace", "act_as"),
      List.of(),
      List.of(),
      "application/json",
      List.of(200),
      Routing.LEADER,
      true),

  /** Take a role from a user. */
  REVOKE_ROLE(
      "revokeRole",
      "DELETE",
      "/access/users/{user}/grants/{role}",
      List.of("user", "role"),
      List.of("namespace", "act_as"),
      List.of(),
      List.of(),
      "application/json",
      List.of(200),
      Routing.LEADER,
      true),

  /** List sessions and API tokens. */
  LIST_TOKENS(
      "listTokens",
      "GET",
      "/access/tokens",
      List.of(),
      List.of("user"),
      List.of(),
      List.of(),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** Create an API token. */
  CREATE_TOKEN(
      "createToken",
      "POST",
      "/access/tokens",
      List.of(),
      List.of(),
      List.of(),
      List.of("application/json"),
      "application/json",
      List.of(201),
      Routing.LEADER,
      true),

  /** Revoke a session or an API token. */
  REVOKE_TOKEN(
      "revokeToken",
      "DELETE",
      "/access/tokens/{token_id}",
      List.of("token_id"),
      List.of(),
      List.of(),
      List.of(),
      "application/json",
      List.of(200),
      Routing.LEADER,
      true),

  /** Set the access mode of the cluster. */
  SET_ACCESS_MODE(
      "setAccessMode",
      "PUT",
      "/access/mode",
      List.of(),
      List.of(),
      List.of(),
      List.of("application/json"),
      "application/json",
      List.of(200),
      Routing.LEADER,
      true),

  /** List what was refused, or would have been. */
  LIST_REFUSALS(
      "listRefusals",
      "GET",
      "/access/refusals",
      List.of(),
      List.of(),
      List.of(),
      List.of(),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** List the quotas, with their usage. */
  LIST_QUOTAS(
      "listQuotas",
      "GET",
      "/access/quotas",
      List.of(),
      List.of(),
      List.of(),
      List.of(),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** Show the quota and the usage of a namespace. */
  GET_QUOTA(
      "getQuota",
      "GET",
      "/access/quotas/{namespace}",
      List.of("namespace"),
      List.of(),
      List.of(),
      List.of(),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** Set the quota of a namespace. */
  SET_QUOTA(
      "setQuota",
      "PUT",
      "/access/quotas/{namespace}",
      List.of("namespace"),
      List.of(),
      List.of(),
      List.of("application/json"),
      "application/json",
      List.of(200),
      Routing.LEADER,
      true),

  /** Remove the quota of a namespace. */
  CLEAR_QUOTA(
      "clearQuota",
      "DELETE",
      "/access/quotas/{namespace}",
      List.of("namespace"),
      List.of(),
      List.of(),
      List.of(),
      "application/json",
      List.of(200),
      Routing.LEADER,
      true),

  /** Read the audit log. */
  LIST_AUDIT_EVENTS(
      "listAuditEvents",
      "GET",
      "/access/audit",
      List.of(),
      List.of(
          "namespace",
          "user",
          "kind",
          "operation",
          "since",
          "until",
          "collection",
          "limit",
          "page"),
      List.of(),
      List.of(),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** Verify the hash chains of the audit log. */
  VERIFY_AUDIT_LOG(
      "verifyAuditLog",
      "GET",
      "/access/audit/verification",
      List.of(),
      List.of("heads"),
      List.of(),
      List.of(),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** List the join tokens. */
  ADMIN_JOIN_TOKENS(
      "adminJoinTokens",
      "GET",
      "/api/admin/join-tokens",
      List.of(),
      List.of(),
      List.of(),
      List.of(),
      "application/json",
      List.of(200),
      Routing.ANY,
      true),

  /** Create a join token. */
  ADMIN_CREATE_JOIN_TOKEN(
      "adminCreateJoinToken",
      "POST",
      "/api/admin/join-tokens",
      List.of(),
      List.of(),
      List.of(),
      List.of("application/json"),
      "application/json",
      List.of(201),
      Routing.LEADER,
      true),

  /** Revoke a join token. */
  ADMIN_REVOKE_JOIN_TOKEN(
      "adminRevokeJoinToken",
      "DELETE",
      "/api/admin/join-tokens/{token_id}",
      List.of("token_id"),
      List.of(),
      List.of(),
      List.of(),
      "application/json",
      List.of(200),
      Routing.LEADER,
      true);

  /** The version of the API that this table describes, major.minor. */
  public static final String API_VERSION = "1.0";

  private final String operationId;
  private final String method;
  private final String path;
  private final List<String> pathParams;
  private final List<String> queryParams;
  private final List<String> headerParams;
  private final List<String> requestMediaTypes;
  private final @Nullable String responseMediaType;
  private final List<Integer> expected;
  private final Routing routing;
  private final boolean idempotent;

  Operation(
      String operationId,
      String method,
      String path,
      List<String> pathParams,
      List<String> queryParams,
      List<String> headerParams,
      List<String> requestMediaTypes,
      @Nullable String responseMediaType,
      List<Integer> expected,
      Routing routing,
      boolean idempotent) {
    this.operationId = operationId;
    this.method = method;
    this.path = path;
    this.pathParams = pathParams;
    this.queryParams = queryParams;
    this.headerParams = headerParams;
    this.requestMediaTypes = requestMediaTypes;
    this.responseMediaType = responseMediaType;
    this.expected = expected;
    this.routing = routing;
    this.idempotent = idempotent;
  }

  /** How an operation is routed. */
  public enum Routing {
    /** The leader of the shard of the URN; in a batch, of each item's URN. */
    URN,

    /** Any node. */
    ANY,

    /** Any node, which gathers results from all shards. */
    ALL,

    /** Any node, which forwards it to the metadata leader. */
    LEADER
  }

  /**
   * Returns its name.
   *
   * @return the operationId in the specification
   */
  public String operationId() {
    return operationId;
  }

  /**
   * Returns the HTTP method.
   *
   * @return the method, in upper case
   */
  public String method() {
    return method;
  }

  /**
   * Returns the path.
   *
   * @return the path, with parameters in braces
   */
  public String path() {
    return path;
  }

  /**
   * Returns the parameters in the path.
   *
   * @return their names
   */
  public List<String> pathParams() {
    return pathParams;
  }

  /**
   * Returns the parameters in the query.
   *
   * @return their names, as on the wire
   */
  public List<String> queryParams() {
    return queryParams;
  }

  /**
   * Returns the operation-specific headers.
   *
   * @return their names
   */
  public List<String> headerParams() {
    return headerParams;
  }

  /**
   * Returns the accepted request media types.
   *
   * @return the types; none if there is no body
   */
  public List<String> requestMediaTypes() {
    return requestMediaTypes;
  }

  /**
   * Returns the media type of a successful response.
   *
   * @return the type; null if it has no body
   */
  public @Nullable String responseMediaType() {
    return responseMediaType;
  }

  /**
   * Returns the success statuses.
   *
   * @return the statuses, ascending
   */
  public List<Integer> expected() {
    return expected;
  }

  /**
   * Returns how the operation is routed.
   *
   * @return the rule
   */
  public Routing routing() {
    return routing;
  }

  /**
   * Returns whether it may be repeated without an Idempotency-Key.
   *
   * @return true if so
   */
  public boolean idempotent() {
    return idempotent;
  }
}
