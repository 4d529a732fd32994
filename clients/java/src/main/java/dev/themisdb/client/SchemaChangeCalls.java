// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client;

import dev.themisdb.client.core.RequestBuilder;
import dev.themisdb.client.generated.ErrorCode;
import dev.themisdb.client.generated.Operation;
import dev.themisdb.client.generated.SchemaChange;
import dev.themisdb.client.generated.SchemaChangeList;
import java.util.List;

/** The client's methods for schema changes. */
abstract class SchemaChangeCalls extends AdminCalls {

  SchemaChangeCalls() {}

  /**
   * Lists the schema changes of a namespace.
   *
   * @return the changes
   */
  public List<SchemaChange> listSchemaChanges() {
    return listSchemaChanges(CallOptions.DEFAULT);
  }

  /**
   * Lists the schema changes of a namespace.
   *
   * <p>The unfinished ones and the last few that have ended, in the order of their ids.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, or an error common to all calls.
   *
   * @param options the call options
   * @return the changes
   */
  public List<SchemaChange> listSchemaChanges(CallOptions options) {
    var request = new RequestBuilder(Operation.LIST_SCHEMA_CHANGES, options);
    return run(
        () ->
            request.pages(
                core(), SchemaChangeList.class, SchemaChangeList::items, SchemaChangeList::cursor));
  }

  /**
   * Changes many collections and graphs, all or nothing.
   *
   * @return a change of several collections and graphs
   */
  public SchemaChange startSchemaChange() {
    return startSchemaChange(CallOptions.DEFAULT);
  }

  /**
   * Changes many collections and graphs, all or nothing.
   *
   * @param options the call options
   * @return a change of several collections and graphs
   */
  public SchemaChange startSchemaChange(CallOptions options) {
    return startSchemaChange(StartSchemaChangeOptions.DEFAULT, options);
  }

  /**
   * Changes many collections and graphs, all or nothing.
   *
   * @param arguments the optional arguments
   * @return a change of several collections and graphs
   */
  public SchemaChange startSchemaChange(StartSchemaChangeOptions arguments) {
    return startSchemaChange(arguments, CallOptions.DEFAULT);
  }

  /**
   * Changes many collections and graphs, all or nothing.
   *
   * <p>A job builds the new indexes and validates the documents beside the live definitions, and
   * then publishes everything at once. Meanwhile writes must satisfy both definitions, and other
   * changes of these collections are refused. If the job fails or is canceled, nothing has changed.
   *
   * <p>With a collection to {@code load}, the change waits in the state {@code loading} for {@link
   * #commitSchemaChange}. It fails after an hour without writes. A change has room for about 500
   * collections, and is {@code transaction_too_large} beyond that.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#COLLECTION_NOT_FOUND},
   * {@link ErrorCode#COLLECTION_EXISTS}, {@link ErrorCode#INDEX_LIMIT}, {@link
   * ErrorCode#COLLECTION_MODEL_MISMATCH}, {@link ErrorCode#REQUIRED_BY_CONSTRAINT}, {@link
   * ErrorCode#SCHEMA_CHANGE_CONFLICT}, or an error common to all calls.
   *
   * @param arguments the optional arguments
   * @param options the call options
   * @return a change of several collections and graphs
   */
  public SchemaChange startSchemaChange(StartSchemaChangeOptions arguments, CallOptions options) {
    var request = new RequestBuilder(Operation.START_SCHEMA_CHANGE, options);
    request.member("collections", arguments.collections(), null);
    request.member("graphs", arguments.graphs(), null);
    request.member("drop_graphs", arguments.dropGraphs(), null);
    request.member("label", arguments.label(), null);
    request.member("lenient", arguments.lenient(), null);
    return run(() -> request.send(core(), SchemaChange.class));
  }

  /**
   * Gets the state or the outcome of a schema change.
   *
   * @param changeId the id of the schema change
   * @return a change of several collections and graphs
   */
  public SchemaChange getSchemaChange(String changeId) {
    return getSchemaChange(changeId, CallOptions.DEFAULT);
  }

  /**
   * Gets the state or the outcome of a schema change.
   *
   * @param changeId the id of the schema change
   * @param options the call options
   * @return a change of several collections and graphs
   */
  public SchemaChange getSchemaChange(String changeId, CallOptions options) {
    return getSchemaChange(changeId, GetSchemaChangeOptions.DEFAULT, options);
  }

  /**
   * Gets the state or the outcome of a schema change.
   *
   * @param changeId the id of the schema change
   * @param arguments the optional arguments
   * @return a change of several collections and graphs
   */
  public SchemaChange getSchemaChange(String changeId, GetSchemaChangeOptions arguments) {
    return getSchemaChange(changeId, arguments, CallOptions.DEFAULT);
  }

  /**
   * Gets the state or the outcome of a schema change.
   *
   * <p>Its id is also that of its job, by which it can be watched and canceled.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#JOB_NOT_FOUND}, or an
   * error common to all calls.
   *
   * @param changeId the id of the schema change
   * @param arguments the optional arguments
   * @param options the call options
   * @return a change of several collections and graphs
   */
  public SchemaChange getSchemaChange(
      String changeId, GetSchemaChangeOptions arguments, CallOptions options) {
    var request = new RequestBuilder(Operation.GET_SCHEMA_CHANGE, options);
    request.path("change_id", changeId, RequestBuilder.NAME);
    request.query("max_wait_ms", RequestBuilder.millis(arguments.maxWait()), null);
    return run(() -> request.send(core(), SchemaChange.class));
  }

  /**
   * Ends the loading of a schema change.
   *
   * @param changeId the id of the schema change
   * @return a change of several collections and graphs
   */
  public SchemaChange commitSchemaChange(String changeId) {
    return commitSchemaChange(changeId, CallOptions.DEFAULT);
  }

  /**
   * Ends the loading of a schema change.
   *
   * @param changeId the id of the schema change
   * @param options the call options
   * @return a change of several collections and graphs
   */
  public SchemaChange commitSchemaChange(String changeId, CallOptions options) {
    return commitSchemaChange(changeId, CommitSchemaChangeOptions.DEFAULT, options);
  }

  /**
   * Ends the loading of a schema change.
   *
   * @param changeId the id of the schema change
   * @param arguments the optional arguments
   * @return a change of several collections and graphs
   */
  public SchemaChange commitSchemaChange(String changeId, CommitSchemaChangeOptions arguments) {
    return commitSchemaChange(changeId, arguments, CallOptions.DEFAULT);
  }

  /**
   * Ends the loading of a schema change.
   *
   * <p>The staging collections become read-only, and the job goes on. The request replaces that of
   * {@link #startSchemaChange}, and must {@code load} the same collections.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#COLLECTION_NOT_FOUND},
   * {@link ErrorCode#COLLECTION_EXISTS}, {@link ErrorCode#INDEX_LIMIT}, {@link
   * ErrorCode#COLLECTION_MODEL_MISMATCH}, {@link ErrorCode#REQUIRED_BY_CONSTRAINT}, {@link
   * ErrorCode#JOB_NOT_FOUND}, {@link ErrorCode#SCHEMA_CHANGE_CONFLICT}, or an error common to all
   * calls.
   *
   * @param changeId the id of the schema change
   * @param arguments the optional arguments
   * @param options the call options
   * @return a change of several collections and graphs
   */
  public SchemaChange commitSchemaChange(
      String changeId, CommitSchemaChangeOptions arguments, CallOptions options) {
    var request = new RequestBuilder(Operation.COMMIT_SCHEMA_CHANGE, options);
    request.path("change_id", changeId, RequestBuilder.NAME);
    request.member("collections", arguments.collections(), null);
    request.member("graphs", arguments.graphs(), null);
    request.member("drop_graphs", arguments.dropGraphs(), null);
    request.member("label", arguments.label(), null);
    request.member("lenient", arguments.lenient(), null);
    return run(() -> request.send(core(), SchemaChange.class));
  }
}
