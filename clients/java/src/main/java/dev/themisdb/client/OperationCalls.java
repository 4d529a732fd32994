// Generated from spec/ by `python -m tools.codegen`: do not edit.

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
import dev.themisdb.client.generated.SearchResponse;
import dev.themisdb.client.generated.VectorMatch;
import dev.themisdb.client.generated.VectorMatches;
import dev.themisdb.client.generated.VersionInfo;
import java.util.List;

/** The client's remaining generated methods. */
abstract class OperationCalls extends AccessCalls {

  OperationCalls() {}

  /**
   * Searches a collection for what a user typed.
   *
   * @param collection the collection
   * @param query what the user typed: up to 1,024 words, {@code "quoted phrases"} that are
   *     required, and {@code -words} that are excluded. A blank query matches every document that
   *     passes the filter
   * @return one page of a search
   */
  public SearchResponse search(String collection, String query) {
    return search(collection, query, CallOptions.DEFAULT);
  }

  /**
   * Searches a collection for what a user typed.
   *
   * @param collection the collection
   * @param query what the user typed: up to 1,024 words, {@code "quoted phrases"} that are
   *     required, and {@code -words} that are excluded. A blank query matches every document that
   *     passes the filter
   * @param options the call options
   * @return one page of a search
   */
  public SearchResponse search(String collection, String query, CallOptions options) {
    return search(collection, query, SearchOptions.DEFAULT, options);
  }

  /**
   * Searches a collection for what a user typed.
   *
   * @param collection the collection
   * @param query what the user typed: up to 1,024 words, {@code "quoted phrases"} that are
   *     required, and {@code -words} that are excluded. A blank query matches every document that
   *     passes the filter
   * @param arguments the optional arguments
   * @return one page of a search
   */
  public SearchResponse search(String collection, String query, SearchOptions arguments) {
    return search(collection, query, arguments, CallOptions.DEFAULT);
  }

  /**
   * Searches a collection for what a user typed.
   *
   * <p>Returns one page of the best matches, their total, and optionally facets and highlights. It
   * tolerates typos, and completes the last word. With {@code vector}, the ranking by text and the
   * ranking by similarity are fused. The search runs as one AQL statement, which the response
   * includes. It needs release 0.7.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#COLLECTION_NOT_FOUND},
   * {@link ErrorCode#QUERY_STOPPED}, or an error common to all calls.
   *
   * @param collection the collection
   * @param query what the user typed: up to 1,024 words, {@code "quoted phrases"} that are
   *     required, and {@code -words} that are excluded. A blank query matches every document that
   *     passes the filter
   * @param arguments the optional arguments
   * @param options the call options
   * @return one page of a search
   */
  public SearchResponse search(
      String collection, String query, SearchOptions arguments, CallOptions options) {
    var request = new RequestBuilder(Operation.SEARCH, options);
    request.member("collection", collection, RequestBuilder.NAME);
    request.member("query", query, null);
    request.member("fields", arguments.fields(), null);
    request.member("analyzer", arguments.analyzer(), null);
    request.member("operator", arguments.operator(), null);
    request.member("typos", arguments.typos(), null);
    request.member("prefix", arguments.prefix(), null);
    request.member("synonyms", arguments.synonyms(), null);
    request.member("stop_words", arguments.stopWords(), null);
    request.member("filter", arguments.filter(), null);
    request.member("array_matching", arguments.arrayMatching(), null);
    request.member("facets", arguments.facets(), null);
    request.member("facet_limit", arguments.facetLimit(), null);
    request.member("highlight", arguments.highlight(), null);
    request.member("vector", arguments.vector(), null);
    request.member("vector_field", arguments.vectorField(), null);
    request.member("vector_weight", arguments.vectorWeight(), null);
    request.member("metric", arguments.metric(), null);
    request.member("candidates", arguments.candidates(), null);
    request.member("limit", arguments.limit(), null);
    request.member("offset", arguments.offset(), null);
    request.member("consistency", arguments.consistency(), null);
    request.member("max_lag_ms", RequestBuilder.millis(arguments.maxLag()), null);
    request.namespace();
    return run(() -> request.send(core(), SearchResponse.class));
  }

  /**
   * Finds the entities reachable from an entity.
   *
   * @param start the entity to begin at: its URN, or its collection and key as in {@code
   *     airports/JFK}
   * @return the entities, the nearest first
   */
  public List<String> graphTraverse(String start) {
    return graphTraverse(start, CallOptions.DEFAULT);
  }

  /**
   * Finds the entities reachable from an entity.
   *
   * @param start the entity to begin at: its URN, or its collection and key as in {@code
   *     airports/JFK}
   * @param options the call options
   * @return the entities, the nearest first
   */
  public List<String> graphTraverse(String start, CallOptions options) {
    return graphTraverse(start, GraphTraverseOptions.DEFAULT, options);
  }

  /**
   * Finds the entities reachable from an entity.
   *
   * @param start the entity to begin at: its URN, or its collection and key as in {@code
   *     airports/JFK}
   * @param arguments the optional arguments
   * @return the entities, the nearest first
   */
  public List<String> graphTraverse(String start, GraphTraverseOptions arguments) {
    return graphTraverse(start, arguments, CallOptions.DEFAULT);
  }

  /**
   * Finds the entities reachable from an entity.
   *
   * <p>Follows edges from {@code start} and returns each entity reached once, nearest first,
   * excluding the start. Missing entities are omitted, but the traversal continues through them.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#COLLECTION_NOT_FOUND},
   * {@link ErrorCode#QUERY_STOPPED}, or an error common to all calls.
   *
   * @param start the entity to begin at: its URN, or its collection and key as in {@code
   *     airports/JFK}
   * @param arguments the optional arguments
   * @param options the call options
   * @return the entities, the nearest first
   */
  public List<String> graphTraverse(
      String start, GraphTraverseOptions arguments, CallOptions options) {
    var request = new RequestBuilder(Operation.GRAPH_TRAVERSE, options);
    request.member("start", start, null);
    request.member("max_depth", arguments.maxDepth(), null);
    request.member("edge_type", arguments.edgeType(), RequestBuilder.NAME);
    request.member("min_depth", arguments.minDepth(), null);
    request.member("direction", arguments.direction(), null);
    request.member("limit", arguments.limit(), null);
    request.member("ids", arguments.ids(), null);
    request.namespace();
    return run(() -> request.send(core(), GraphNodes.class, GraphNodes::nodes));
  }

  /**
   * Finds paths between two entities.
   *
   * @param start where the paths begin: a URN, or a collection and a key as in {@code airports/JFK}
   * @param target where they end, likewise
   * @return the paths, the best first
   */
  public List<GraphPath> graphPaths(String start, String target) {
    return graphPaths(start, target, CallOptions.DEFAULT);
  }

  /**
   * Finds paths between two entities.
   *
   * @param start where the paths begin: a URN, or a collection and a key as in {@code airports/JFK}
   * @param target where they end, likewise
   * @param options the call options
   * @return the paths, the best first
   */
  public List<GraphPath> graphPaths(String start, String target, CallOptions options) {
    return graphPaths(start, target, GraphPathsOptions.DEFAULT, options);
  }

  /**
   * Finds paths between two entities.
   *
   * @param start where the paths begin: a URN, or a collection and a key as in {@code airports/JFK}
   * @param target where they end, likewise
   * @param arguments the optional arguments
   * @return the paths, the best first
   */
  public List<GraphPath> graphPaths(String start, String target, GraphPathsOptions arguments) {
    return graphPaths(start, target, arguments, CallOptions.DEFAULT);
  }

  /**
   * Finds paths between two entities.
   *
   * <p>Returns the shortest path from {@code start} to {@code target}, or the {@code k} shortest,
   * best first; no path visits an entity twice. With {@code weight}, paths are ranked by the sum of
   * that edge attribute. Paths through missing entities are omitted.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#COLLECTION_NOT_FOUND},
   * {@link ErrorCode#QUERY_STOPPED}, or an error common to all calls.
   *
   * @param start where the paths begin: a URN, or a collection and a key as in {@code airports/JFK}
   * @param target where they end, likewise
   * @param arguments the optional arguments
   * @param options the call options
   * @return the paths, the best first
   */
  public List<GraphPath> graphPaths(
      String start, String target, GraphPathsOptions arguments, CallOptions options) {
    var request = new RequestBuilder(Operation.GRAPH_PATHS, options);
    request.member("start", start, null);
    request.member("target", target, null);
    request.member("k", arguments.k(), null);
    request.member("weight", arguments.weight(), null);
    request.member("edge_type", arguments.edgeType(), RequestBuilder.NAME);
    request.member("direction", arguments.direction(), null);
    request.namespace();
    return run(() -> request.send(core(), GraphPathList.class, GraphPathList::paths));
  }

  /**
   * Finds the nearest neighbors of a vector.
   *
   * @param embedding the vector
   * @return the nearest first
   */
  public List<VectorMatch> vectorSearch(List<Double> embedding) {
    return vectorSearch(embedding, CallOptions.DEFAULT);
  }

  /**
   * Finds the nearest neighbors of a vector.
   *
   * @param embedding the vector
   * @param options the call options
   * @return the nearest first
   */
  public List<VectorMatch> vectorSearch(List<Double> embedding, CallOptions options) {
    return vectorSearch(embedding, VectorSearchOptions.DEFAULT, options);
  }

  /**
   * Finds the nearest neighbors of a vector.
   *
   * @param embedding the vector
   * @param arguments the optional arguments
   * @return the nearest first
   */
  public List<VectorMatch> vectorSearch(List<Double> embedding, VectorSearchOptions arguments) {
    return vectorSearch(embedding, arguments, CallOptions.DEFAULT);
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
   * {@link ErrorCode#QUERY_STOPPED}, or an error common to all calls.
   *
   * @param embedding the vector
   * @param arguments the optional arguments
   * @param options the call options
   * @return the nearest first
   */
  public List<VectorMatch> vectorSearch(
      List<Double> embedding, VectorSearchOptions arguments, CallOptions options) {
    var request = new RequestBuilder(Operation.VECTOR_SEARCH, options);
    request.member("embedding", embedding, null);
    request.member("k", arguments.k(), null);
    request.member("filter", arguments.filter(), null);
    request.member("collection", arguments.collection(), RequestBuilder.NAME);
    request.member("attribute", arguments.attribute(), null);
    request.member("metric", arguments.metric(), null);
    request.member("recall", arguments.recall(), null);
    request.member("text", arguments.text(), null);
    request.member("text_attribute", arguments.textAttribute(), null);
    request.member("analyzer", arguments.analyzer(), null);
    request.member("text_attributes", arguments.textAttributes(), null);
    request.member("array_matching", arguments.arrayMatching(), null);
    request.namespace();
    return run(() -> request.send(core(), VectorMatches.class, VectorMatches::results));
  }

  /**
   * Finds the nearest neighbors of a vector.
   *
   * @param embedding the vector
   * @return the nearest first
   */
  public List<VectorMatch> vectorSearch(float[] embedding) {
    return vectorSearch(RequestBuilder.numbers(embedding), CallOptions.DEFAULT);
  }

  /**
   * Finds the nearest neighbors of a vector.
   *
   * @param embedding the vector
   * @param options the call options
   * @return the nearest first
   */
  public List<VectorMatch> vectorSearch(float[] embedding, CallOptions options) {
    return vectorSearch(RequestBuilder.numbers(embedding), options);
  }

  /**
   * Finds the nearest neighbors of a vector.
   *
   * @param embedding the vector
   * @param arguments the optional arguments
   * @return the nearest first
   */
  public List<VectorMatch> vectorSearch(float[] embedding, VectorSearchOptions arguments) {
    return vectorSearch(RequestBuilder.numbers(embedding), arguments, CallOptions.DEFAULT);
  }

  /**
   * Finds the nearest neighbors of a vector.
   *
   * @param embedding the vector
   * @param arguments the optional arguments
   * @param options the call options
   * @return the nearest first
   */
  public List<VectorMatch> vectorSearch(
      float[] embedding, VectorSearchOptions arguments, CallOptions options) {
    return vectorSearch(RequestBuilder.numbers(embedding), arguments, options);
  }

  /**
   * Finds the nearest neighbors of a vector.
   *
   * @param embedding the vector
   * @return the nearest first
   */
  public List<VectorMatch> vectorSearch(double[] embedding) {
    return vectorSearch(RequestBuilder.numbers(embedding), CallOptions.DEFAULT);
  }

  /**
   * Finds the nearest neighbors of a vector.
   *
   * @param embedding the vector
   * @param options the call options
   * @return the nearest first
   */
  public List<VectorMatch> vectorSearch(double[] embedding, CallOptions options) {
    return vectorSearch(RequestBuilder.numbers(embedding), options);
  }

  /**
   * Finds the nearest neighbors of a vector.
   *
   * @param embedding the vector
   * @param arguments the optional arguments
   * @return the nearest first
   */
  public List<VectorMatch> vectorSearch(double[] embedding, VectorSearchOptions arguments) {
    return vectorSearch(RequestBuilder.numbers(embedding), arguments, CallOptions.DEFAULT);
  }

  /**
   * Finds the nearest neighbors of a vector.
   *
   * @param embedding the vector
   * @param arguments the optional arguments
   * @param options the call options
   * @return the nearest first
   */
  public List<VectorMatch> vectorSearch(
      double[] embedding, VectorSearchOptions arguments, CallOptions options) {
    return vectorSearch(RequestBuilder.numbers(embedding), arguments, options);
  }

  /**
   * Lists the running queries.
   *
   * @return queries of several nodes
   */
  public QueryList runningQueries() {
    return runningQueries(CallOptions.DEFAULT);
  }

  /**
   * Lists the running queries.
   *
   * <p>Covers all responding nodes; {@code missing} lists the others.
   *
   * @param options the call options
   * @return queries of several nodes
   */
  public QueryList runningQueries(CallOptions options) {
    var request = new RequestBuilder(Operation.QUERY_RUNNING, options);
    return run(() -> request.send(core(), QueryList.class));
  }

  /**
   * Stops a query.
   *
   * @param queryId the id of the query
   * @return the result of stopping a query
   */
  public QueryStopped stopQuery(String queryId) {
    return stopQuery(queryId, CallOptions.DEFAULT);
  }

  /**
   * Stops a query.
   *
   * <p>The query's caller gets query_stopped. {@code stopped} is false if the query was not
   * running. A caller that supplied its own query id can stop the query before its first response.
   *
   * @param queryId the id of the query
   * @param options the call options
   * @return the result of stopping a query
   */
  public QueryStopped stopQuery(String queryId, CallOptions options) {
    var request = new RequestBuilder(Operation.QUERY_STOP, options);
    var queryIdForm = RequestBuilder.pattern("[A-Za-z0-9._-]+", "letters, digits, _ . and - only");
    request.path("query_id", queryId, queryIdForm);
    return run(() -> request.send(core(), QueryStopped.class));
  }

  /**
   * Lists recent slow queries.
   *
   * @return queries of several nodes
   */
  public QueryList slowQueries() {
    return slowQueries(CallOptions.DEFAULT);
  }

  /**
   * Lists recent slow queries.
   *
   * <p>Queries that took longer than {@code query.slow_s}, latest first, from all responding nodes;
   * {@code missing} lists the others. Each is also in its node's log. {@code statements} groups
   * them by normalized statement, and suggests indexes.
   *
   * @param options the call options
   * @return queries of several nodes
   */
  public QueryList slowQueries(CallOptions options) {
    var request = new RequestBuilder(Operation.QUERY_SLOW, options);
    return run(() -> request.send(core(), QueryList.class));
  }

  /**
   * Describes the query language.
   *
   * @return the keywords, operations and functions of AQL
   */
  public QueryLanguage queryLanguage() {
    return queryLanguage(CallOptions.DEFAULT);
  }

  /**
   * Describes the query language.
   *
   * <p>The data that an editor needs for highlighting, completion and help, for this server's
   * version of AQL.
   *
   * @param options the call options
   * @return the keywords, operations and functions of AQL
   */
  public QueryLanguage queryLanguage(CallOptions options) {
    var request = new RequestBuilder(Operation.QUERY_LANGUAGE, options);
    return run(() -> request.send(core(), QueryLanguage.class));
  }

  /**
   * Gets the server's version and features.
   *
   * @return the server's version and features
   */
  public VersionInfo version() {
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
   * @param options the call options
   * @return the server's version and features
   */
  public VersionInfo version(CallOptions options) {
    var request = new RequestBuilder(Operation.GET_VERSION, options);
    return run(() -> request.send(core(), VersionInfo.class));
  }
}
