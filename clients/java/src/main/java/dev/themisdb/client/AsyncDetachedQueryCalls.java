// Generated from DetachedQueryCalls by `python -m tools.codegen`: do not edit.

package dev.themisdb.client;

import com.fasterxml.jackson.databind.JsonNode;
import dev.themisdb.client.core.RequestBuilder;
import dev.themisdb.client.generated.DetachedQuery;
import dev.themisdb.client.generated.DetachedQueryList;
import dev.themisdb.client.generated.DetachedQueryRows;
import dev.themisdb.client.generated.ErrorCode;
import dev.themisdb.client.generated.Operation;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The client's methods for detached queries. */
abstract class AsyncDetachedQueryCalls extends AsyncFileCalls {

  AsyncDetachedQueryCalls() {}

  /**
   * Lists the running and recently finished detached queries.
   *
   * @return detached queries of several nodes
   */
  public CompletableFuture<DetachedQueryList> detachedQueries() {
    return detachedQueries(CallOptions.DEFAULT);
  }

  /**
   * Lists the running and recently finished detached queries.
   *
   * <p>Covers all responding nodes; {@code missing} lists the others.
   *
   * @param options the call options
   * @return detached queries of several nodes
   */
  public CompletableFuture<DetachedQueryList> detachedQueries(CallOptions options) {
    var request = new RequestBuilder(Operation.LIST_DETACHED_QUERIES, options);
    return run(() -> request.send(core(), DetachedQueryList.class));
  }

  /**
   * Starts a query that runs detached from its connection.
   *
   * @param query the AQL query
   * @return the status of a detached query
   */
  public CompletableFuture<DetachedQuery> startQuery(String query) {
    return startQuery(query, CallOptions.DEFAULT);
  }

  /**
   * Starts a query that runs detached from its connection.
   *
   * @param query the AQL query
   * @param options the call options
   * @return the status of a detached query
   */
  public CompletableFuture<DetachedQuery> startQuery(String query, CallOptions options) {
    return startQuery(query, StartQueryOptions.DEFAULT, options);
  }

  /**
   * Starts a query that runs detached from its connection.
   *
   * @param query the AQL query
   * @param arguments the optional arguments
   * @return the status of a detached query
   */
  public CompletableFuture<DetachedQuery> startQuery(String query, StartQueryOptions arguments) {
    return startQuery(query, arguments, CallOptions.DEFAULT);
  }

  /**
   * Starts a query that runs detached from its connection.
   *
   * <p>Any node reports its status, returns its rows and stops it, by its id. Errors of the query
   * itself appear in its status.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#SCHEMA_CHANGE_CONFLICT},
   * or an error common to all calls.
   *
   * @param query the AQL query
   * @param arguments the optional arguments
   * @param options the call options
   * @return the status of a detached query
   */
  public CompletableFuture<DetachedQuery> startQuery(
      String query, StartQueryOptions arguments, CallOptions options) {
    var request = new RequestBuilder(Operation.START_QUERY, options);
    request.member("query", query, null);
    request.member("params", arguments.params(), null);
    request.option("max_runtime_ms", RequestBuilder.millis(arguments.maxRuntime()), null);
    request.option("memory_limit", arguments.memoryLimit(), null);
    request.option("fail_on_warning", arguments.failOnWarning(), null);
    request.option("atomic", arguments.atomic(), null);
    request.namespace();
    return run(() -> request.send(core(), DetachedQuery.class));
  }

  /**
   * Gets the progress or the outcome of a detached query.
   *
   * @param queryId the id of the query
   * @return the status of a detached query
   */
  public CompletableFuture<DetachedQuery> queryStatus(String queryId) {
    return queryStatus(queryId, CallOptions.DEFAULT);
  }

  /**
   * Gets the progress or the outcome of a detached query.
   *
   * <p>The outcome is replicated, so it outlasts the node that ran the query.
   *
   * <p>Fails with {@link ErrorCode#QUERY_NOT_FOUND}, or an error common to all calls.
   *
   * @param queryId the id of the query
   * @param options the call options
   * @return the status of a detached query
   */
  public CompletableFuture<DetachedQuery> queryStatus(String queryId, CallOptions options) {
    var request = new RequestBuilder(Operation.GET_DETACHED_QUERY, options);
    var queryIdForm = RequestBuilder.pattern("[A-Za-z0-9._-]+", "letters, digits, _ . and - only");
    request.path("query_id", queryId, queryIdForm);
    return run(() -> request.send(core(), DetachedQuery.class));
  }

  /**
   * Gets the rows of a detached query that has succeeded.
   *
   * @param queryId the id of the query
   * @return the rows, each any JSON value
   */
  public CompletableFuture<List<JsonNode>> queryRows(String queryId) {
    return queryRows(queryId, CallOptions.DEFAULT);
  }

  /**
   * Gets the rows of a detached query that has succeeded.
   *
   * <p>Only for the user who started it. Its node keeps them for up to an hour.
   *
   * <p>Fails with {@link ErrorCode#QUERY_NOT_FOUND}, {@link ErrorCode#QUERY_ROWS_UNAVAILABLE}, or
   * an error common to all calls.
   *
   * @param queryId the id of the query
   * @param options the call options
   * @return the rows, each any JSON value
   */
  public CompletableFuture<List<JsonNode>> queryRows(String queryId, CallOptions options) {
    var request = new RequestBuilder(Operation.LIST_DETACHED_QUERY_ROWS, options);
    var queryIdForm = RequestBuilder.pattern("[A-Za-z0-9._-]+", "letters, digits, _ . and - only");
    request.path("query_id", queryId, queryIdForm);
    return run(
        () ->
            request.pages(
                core(),
                DetachedQueryRows.class,
                DetachedQueryRows::items,
                DetachedQueryRows::cursor));
  }
}
