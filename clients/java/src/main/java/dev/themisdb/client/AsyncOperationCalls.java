// Generated from OperationCalls by `python -m tools.codegen`: do not edit.

package dev.themisdb.client;

import dev.themisdb.client.core.RequestBuilder;
import dev.themisdb.client.generated.ErrorCode;
import dev.themisdb.client.generated.GraphNodes;
import dev.themisdb.client.generated.GraphPath;
import dev.themisdb.client.generated.GraphPathList;
import dev.themisdb.client.generated.Operation;
import dev.themisdb.client.generated.QueryLanguage;
import dev.themisdb.client.generated.QueryList;
import dev.themisdb.client.generated.QueryStopped;
import dev.themisdb.client.generated.VectorMatch;
import dev.themisdb.client.generated.VectorMatches;
import dev.themisdb.client.generated.VersionInfo;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** What else a client can do by one operation. */
abstract class AsyncOperationCalls extends AsyncAccessCalls {

  AsyncOperationCalls() {}

  /**
   * Finds the entities reachable from an entity.
   *
   * @param start the entity to begin at: its URN, or its collection and key as in {@code
   *     airports/JFK}
   * @return the entities, the nearest first
   */
  public CompletableFuture<List<String>> graphTraverse(String start) {
    return graphTraverse(start, CallOptions.DEFAULT);
  }

  /**
   * Finds the entities reachable from an entity.
   *
   * @param start the entity to begin at: its URN, or its collection and key as in {@code
   *     airports/JFK}
   * @param options the options of this call
   * @return the entities, the nearest first
   */
  public CompletableFuture<List<String>> graphTraverse(String start, CallOptions options) {
    return graphTraverse(start, GraphTraverseOptions.DEFAULT, options);
  }

  /**
   * Finds the entities reachable from an entity.
   *
   * @param start the entity to begin at: its URN, or its collection and key as in {@code
   *     airports/JFK}
   * @param more what may be given beside that
   * @return the entities, the nearest first
   */
  public CompletableFuture<List<String>> graphTraverse(String start, GraphTraverseOptions more) {
    return graphTraverse(start, more, CallOptions.DEFAULT);
  }

  /**
   * Finds the entities reachable from an entity.
   *
   * <p>Follows edges from {@code start} and returns each entity reached once, nearest first,
   * excluding the start. Missing entities are omitted, but the traversal continues through them.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#COLLECTION_NOT_FOUND},
   * {@link ErrorCode#QUERY_STOPPED}, or what any call fails with.
   *
   * @param start the entity to begin at: its URN, or its collection and key as in {@code
   *     airports/JFK}
   * @param more what may be given beside that
   * @param options the options of this call
   * @return the entities, the nearest first
   */
  public CompletableFuture<List<String>> graphTraverse(
      String start, GraphTraverseOptions more, CallOptions options) {
    var ask = new RequestBuilder(Operation.GRAPH_TRAVERSE, options);
    ask.member("start", start, null);
    ask.member("max_depth", more.maxDepth(), null);
    ask.member("edge_type", more.edgeType(), RequestBuilder.NAME);
    ask.member("min_depth", more.minDepth(), null);
    ask.member("direction", more.direction(), null);
    ask.member("limit", more.limit(), null);
    ask.member("ids", more.ids(), null);
    ask.namespace();
    return run(() -> ask.answer(core(), GraphNodes.class, GraphNodes::nodes));
  }

  /**
   * Finds paths between two entities.
   *
   * @param start where the paths begin: a URN, or a collection and a key as in {@code airports/JFK}
   * @param target where they end, likewise
   * @return the paths, the best first
   */
  public CompletableFuture<List<GraphPath>> graphPaths(String start, String target) {
    return graphPaths(start, target, CallOptions.DEFAULT);
  }

  /**
   * Finds paths between two entities.
   *
   * @param start where the paths begin: a URN, or a collection and a key as in {@code airports/JFK}
   * @param target where they end, likewise
   * @param options the options of this call
   * @return the paths, the best first
   */
  public CompletableFuture<List<GraphPath>> graphPaths(
      String start, String target, CallOptions options) {
    return graphPaths(start, target, GraphPathsOptions.DEFAULT, options);
  }

  /**
   * Finds paths between two entities.
   *
   * @param start where the paths begin: a URN, or a collection and a key as in {@code airports/JFK}
   * @param target where they end, likewise
   * @param more what may be given beside that
   * @return the paths, the best first
   */
  public CompletableFuture<List<GraphPath>> graphPaths(
      String start, String target, GraphPathsOptions more) {
    return graphPaths(start, target, more, CallOptions.DEFAULT);
  }

  /**
   * Finds paths between two entities.
   *
   * <p>Returns the shortest path from {@code start} to {@code target}, or the {@code k} shortest,
   * best first; no path visits an entity twice. With {@code weight}, paths are ranked by the sum of
   * that edge attribute. Paths through missing entities are omitted.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#COLLECTION_NOT_FOUND},
   * {@link ErrorCode#QUERY_STOPPED}, or what any call fails with.
   *
   * @param start where the paths begin: a URN, or a collection and a key as in {@code airports/JFK}
   * @param target where they end, likewise
   * @param more what may be given beside that
   * @param options the options of this call
   * @return the paths, the best first
   */
  public CompletableFuture<List<GraphPath>> graphPaths(
      String start, String target, GraphPathsOptions more, CallOptions options) {
    var ask = new RequestBuilder(Operation.GRAPH_PATHS, options);
    ask.member("start", start, null);
    ask.member("target", target, null);
    ask.member("k", more.k(), null);
    ask.member("weight", more.weight(), null);
    ask.member("edge_type", more.edgeType(), RequestBuilder.NAME);
    ask.member("direction", more.direction(), null);
    ask.namespace();
    return run(() -> ask.answer(core(), GraphPathList.class, GraphPathList::paths));
  }

  /**
   * Finds the nearest neighbors of a vector.
   *
   * @param embedding the vector
   * @return the nearest first
   */
  public CompletableFuture<List<VectorMatch>> vectorSearch(List<Double> embedding) {
    return vectorSearch(embedding, CallOptions.DEFAULT);
  }

  /**
   * Finds the nearest neighbors of a vector.
   *
   * @param embedding the vector
   * @param options the options of this call
   * @return the nearest first
   */
  public CompletableFuture<List<VectorMatch>> vectorSearch(
      List<Double> embedding, CallOptions options) {
    return vectorSearch(embedding, VectorSearchOptions.DEFAULT, options);
  }

  /**
   * Finds the nearest neighbors of a vector.
   *
   * @param embedding the vector
   * @param more what may be given beside that
   * @return the nearest first
   */
  public CompletableFuture<List<VectorMatch>> vectorSearch(
      List<Double> embedding, VectorSearchOptions more) {
    return vectorSearch(embedding, more, CallOptions.DEFAULT);
  }

  /**
   * Finds the nearest neighbors of a vector.
   *
   * <p>Returns up to {@code k} documents that match {@code filter} and whose vectors are nearest to
   * {@code embedding}. The search sees every earlier write, and skips entities without a vector of
   * this dimension. In large collections it is approximate: see {@code recall}. If documents exist
   * but none has a vector of this dimension in {@code attribute}, it fails with {@code
   * invalid_body}.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#COLLECTION_NOT_FOUND},
   * {@link ErrorCode#QUERY_STOPPED}, or what any call fails with.
   *
   * @param embedding the vector
   * @param more what may be given beside that
   * @param options the options of this call
   * @return the nearest first
   */
  public CompletableFuture<List<VectorMatch>> vectorSearch(
      List<Double> embedding, VectorSearchOptions more, CallOptions options) {
    var ask = new RequestBuilder(Operation.VECTOR_SEARCH, options);
    ask.member("embedding", embedding, null);
    ask.member("k", more.k(), null);
    ask.member("filter", more.filter(), null);
    ask.member("collection", more.collection(), RequestBuilder.NAME);
    ask.member("attribute", more.attribute(), null);
    ask.member("metric", more.metric(), null);
    ask.member("recall", more.recall(), null);
    ask.member("text", more.text(), null);
    ask.member("text_attribute", more.textAttribute(), null);
    ask.member("analyzer", more.analyzer(), null);
    ask.member("text_attributes", more.textAttributes(), null);
    ask.namespace();
    return run(() -> ask.answer(core(), VectorMatches.class, VectorMatches::results));
  }

  /**
   * Finds the nearest neighbors of a vector.
   *
   * @param embedding the vector
   * @return the nearest first
   */
  public CompletableFuture<List<VectorMatch>> vectorSearch(float[] embedding) {
    return vectorSearch(RequestBuilder.numbers(embedding), CallOptions.DEFAULT);
  }

  /**
   * Finds the nearest neighbors of a vector.
   *
   * @param embedding the vector
   * @param options the options of this call
   * @return the nearest first
   */
  public CompletableFuture<List<VectorMatch>> vectorSearch(float[] embedding, CallOptions options) {
    return vectorSearch(RequestBuilder.numbers(embedding), options);
  }

  /**
   * Finds the nearest neighbors of a vector.
   *
   * @param embedding the vector
   * @param more what may be given beside that
   * @return the nearest first
   */
  public CompletableFuture<List<VectorMatch>> vectorSearch(
      float[] embedding, VectorSearchOptions more) {
    return vectorSearch(RequestBuilder.numbers(embedding), more, CallOptions.DEFAULT);
  }

  /**
   * Finds the nearest neighbors of a vector.
   *
   * @param embedding the vector
   * @param more what may be given beside that
   * @param options the options of this call
   * @return the nearest first
   */
  public CompletableFuture<List<VectorMatch>> vectorSearch(
      float[] embedding, VectorSearchOptions more, CallOptions options) {
    return vectorSearch(RequestBuilder.numbers(embedding), more, options);
  }

  /**
   * Finds the nearest neighbors of a vector.
   *
   * @param embedding the vector
   * @return the nearest first
   */
  public CompletableFuture<List<VectorMatch>> vectorSearch(double[] embedding) {
    return vectorSearch(RequestBuilder.numbers(embedding), CallOptions.DEFAULT);
  }

  /**
   * Finds the nearest neighbors of a vector.
   *
   * @param embedding the vector
   * @param options the options of this call
   * @return the nearest first
   */
  public CompletableFuture<List<VectorMatch>> vectorSearch(
      double[] embedding, CallOptions options) {
    return vectorSearch(RequestBuilder.numbers(embedding), options);
  }

  /**
   * Finds the nearest neighbors of a vector.
   *
   * @param embedding the vector
   * @param more what may be given beside that
   * @return the nearest first
   */
  public CompletableFuture<List<VectorMatch>> vectorSearch(
      double[] embedding, VectorSearchOptions more) {
    return vectorSearch(RequestBuilder.numbers(embedding), more, CallOptions.DEFAULT);
  }

  /**
   * Finds the nearest neighbors of a vector.
   *
   * @param embedding the vector
   * @param more what may be given beside that
   * @param options the options of this call
   * @return the nearest first
   */
  public CompletableFuture<List<VectorMatch>> vectorSearch(
      double[] embedding, VectorSearchOptions more, CallOptions options) {
    return vectorSearch(RequestBuilder.numbers(embedding), more, options);
  }

  /**
   * Lists the running queries.
   *
   * @return queries of several nodes
   */
  public CompletableFuture<QueryList> runningQueries() {
    return runningQueries(CallOptions.DEFAULT);
  }

  /**
   * Lists the running queries.
   *
   * <p>Covers all responding nodes; {@code missing} lists the others.
   *
   * @param options the options of this call
   * @return queries of several nodes
   */
  public CompletableFuture<QueryList> runningQueries(CallOptions options) {
    var ask = new RequestBuilder(Operation.QUERY_RUNNING, options);
    return run(() -> ask.answer(core(), QueryList.class));
  }

  /**
   * Stops a query.
   *
   * @param queryId the id of the query
   * @return the result of stopping a query
   */
  public CompletableFuture<QueryStopped> stopQuery(String queryId) {
    return stopQuery(queryId, CallOptions.DEFAULT);
  }

  /**
   * Stops a query.
   *
   * <p>The query's caller gets query_stopped. {@code stopped} is false if the query was not
   * running. A caller that supplied its own query id can stop the query before its first response.
   *
   * @param queryId the id of the query
   * @param options the options of this call
   * @return the result of stopping a query
   */
  public CompletableFuture<QueryStopped> stopQuery(String queryId, CallOptions options) {
    var ask = new RequestBuilder(Operation.QUERY_STOP, options);
    var queryIdForm = RequestBuilder.form("[A-Za-z0-9._-]+", "letters, digits, _ . and - only");
    ask.path("query_id", queryId, queryIdForm);
    return run(() -> ask.answer(core(), QueryStopped.class));
  }

  /**
   * Lists recent slow queries.
   *
   * @return queries of several nodes
   */
  public CompletableFuture<QueryList> slowQueries() {
    return slowQueries(CallOptions.DEFAULT);
  }

  /**
   * Lists recent slow queries.
   *
   * <p>Queries that took longer than {@code query.slow_s}, latest first, from all responding nodes;
   * {@code missing} lists the others. Each is also in its node's log. {@code statements} groups
   * them by normalized statement, and suggests indexes.
   *
   * @param options the options of this call
   * @return queries of several nodes
   */
  public CompletableFuture<QueryList> slowQueries(CallOptions options) {
    var ask = new RequestBuilder(Operation.QUERY_SLOW, options);
    return run(() -> ask.answer(core(), QueryList.class));
  }

  /**
   * Describes the query language.
   *
   * @return the keywords, operations and functions of AQL
   */
  public CompletableFuture<QueryLanguage> queryLanguage() {
    return queryLanguage(CallOptions.DEFAULT);
  }

  /**
   * Describes the query language.
   *
   * <p>The data that an editor needs for highlighting, completion and help, for this server's
   * version of AQL.
   *
   * @param options the options of this call
   * @return the keywords, operations and functions of AQL
   */
  public CompletableFuture<QueryLanguage> queryLanguage(CallOptions options) {
    var ask = new RequestBuilder(Operation.QUERY_LANGUAGE, options);
    return run(() -> ask.answer(core(), QueryLanguage.class));
  }

  /**
   * Gets the server's version and features.
   *
   * @return the server's version and features
   */
  public CompletableFuture<VersionInfo> version() {
    return version(CallOptions.DEFAULT);
  }

  /**
   * Gets the server's version and features.
   *
   * <p>Returns the server version, API version and features. SDKs should test for features, never
   * for versions. {@code consistency}: followers serve bounded and eventual reads; {@code
   * sessions}: Themis-Session is supported; {@code cluster}: node, shard and join token operations;
   * {@code query}: AQL; {@code names}: named keys, enabled once all nodes of a cluster are
   * upgraded.
   *
   * @param options the options of this call
   * @return the server's version and features
   */
  public CompletableFuture<VersionInfo> version(CallOptions options) {
    var ask = new RequestBuilder(Operation.GET_VERSION, options);
    return run(() -> ask.answer(core(), VersionInfo.class));
  }
}
