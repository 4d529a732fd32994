// Generated from OperationCalls by `python -m tools.codegen`: do not edit.

package dev.themisdb.client;

import dev.themisdb.client.core.Ask;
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
abstract class AsyncOperationCalls extends AsyncSeriesCalls {

  AsyncOperationCalls() {}

  /**
   * Finds what can be reached from an entity.
   *
   * @param start the entity to begin at: its URN, or its collection and key as in {@code
   *     airports/JFK}
   * @return the entities, the nearest first
   */
  public CompletableFuture<List<String>> graphTraverse(String start) {
    return graphTraverse(start, CallOptions.DEFAULT);
  }

  /**
   * Finds what can be reached from an entity.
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
   * Finds what can be reached from an entity.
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
   * Finds what can be reached from an entity.
   *
   * <p>Follows edges from {@code start} and answers the entities that it meets, the nearest first,
   * each once and without the start. Edges may lead to entities that do not exist; those are left
   * out, and what lies behind them is found.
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
    Ask ask = new Ask(Operation.GRAPH_TRAVERSE, options);
    ask.member("start", start, null);
    ask.member("max_depth", more.maxDepth(), null);
    ask.member("edge_type", more.edgeType(), Ask.NAME);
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
   * <p>Answers the shortest path from {@code start} to {@code target}, or the {@code k} shortest,
   * the best first; no path meets an entity twice. With {@code weight} the best is the one whose
   * edges have the least sum of that attribute. Paths through entities that do not exist are left
   * out.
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
    Ask ask = new Ask(Operation.GRAPH_PATHS, options);
    ask.member("start", start, null);
    ask.member("target", target, null);
    ask.member("k", more.k(), null);
    ask.member("weight", more.weight(), null);
    ask.member("edge_type", more.edgeType(), Ask.NAME);
    ask.member("direction", more.direction(), null);
    ask.namespace();
    return run(() -> ask.answer(core(), GraphPathList.class, GraphPathList::paths));
  }

  /**
   * Finds the entities whose vectors are nearest to one.
   *
   * @param embedding the vector
   * @return the nearest first
   */
  public CompletableFuture<List<VectorMatch>> vectorSearch(List<Double> embedding) {
    return vectorSearch(embedding, CallOptions.DEFAULT);
  }

  /**
   * Finds the entities whose vectors are nearest to one.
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
   * Finds the entities whose vectors are nearest to one.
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
   * Finds the entities whose vectors are nearest to one.
   *
   * <p>Compares the vector in an attribute of each document with {@code embedding}, and answers the
   * nearest that meet {@code filter}, as many as there are up to {@code k}. What was written before
   * is found; entities without a vector of this length are not. Among very many vectors a few of
   * the nearest may be missed: see {@code recall}. If there are documents, but none has a vector of
   * this length in {@code attribute}, the answer is {@code invalid_body}.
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
    Ask ask = new Ask(Operation.VECTOR_SEARCH, options);
    ask.member("embedding", embedding, null);
    ask.member("k", more.k(), null);
    ask.member("filter", more.filter(), null);
    ask.member("collection", more.collection(), Ask.NAME);
    ask.member("attribute", more.attribute(), null);
    ask.member("metric", more.metric(), null);
    ask.member("recall", more.recall(), null);
    ask.member("text", more.text(), null);
    ask.member("text_attribute", more.textAttribute(), null);
    ask.member("analyzer", more.analyzer(), null);
    ask.namespace();
    return run(() -> ask.answer(core(), VectorMatches.class, VectorMatches::results));
  }

  /**
   * Finds the entities whose vectors are nearest to one.
   *
   * @param embedding the vector
   * @return the nearest first
   */
  public CompletableFuture<List<VectorMatch>> vectorSearch(float[] embedding) {
    return vectorSearch(Ask.numbers(embedding), CallOptions.DEFAULT);
  }

  /**
   * Finds the entities whose vectors are nearest to one.
   *
   * @param embedding the vector
   * @param options the options of this call
   * @return the nearest first
   */
  public CompletableFuture<List<VectorMatch>> vectorSearch(float[] embedding, CallOptions options) {
    return vectorSearch(Ask.numbers(embedding), options);
  }

  /**
   * Finds the entities whose vectors are nearest to one.
   *
   * @param embedding the vector
   * @param more what may be given beside that
   * @return the nearest first
   */
  public CompletableFuture<List<VectorMatch>> vectorSearch(
      float[] embedding, VectorSearchOptions more) {
    return vectorSearch(Ask.numbers(embedding), more, CallOptions.DEFAULT);
  }

  /**
   * Finds the entities whose vectors are nearest to one.
   *
   * @param embedding the vector
   * @param more what may be given beside that
   * @param options the options of this call
   * @return the nearest first
   */
  public CompletableFuture<List<VectorMatch>> vectorSearch(
      float[] embedding, VectorSearchOptions more, CallOptions options) {
    return vectorSearch(Ask.numbers(embedding), more, options);
  }

  /**
   * Finds the entities whose vectors are nearest to one.
   *
   * @param embedding the vector
   * @return the nearest first
   */
  public CompletableFuture<List<VectorMatch>> vectorSearch(double[] embedding) {
    return vectorSearch(Ask.numbers(embedding), CallOptions.DEFAULT);
  }

  /**
   * Finds the entities whose vectors are nearest to one.
   *
   * @param embedding the vector
   * @param options the options of this call
   * @return the nearest first
   */
  public CompletableFuture<List<VectorMatch>> vectorSearch(
      double[] embedding, CallOptions options) {
    return vectorSearch(Ask.numbers(embedding), options);
  }

  /**
   * Finds the entities whose vectors are nearest to one.
   *
   * @param embedding the vector
   * @param more what may be given beside that
   * @return the nearest first
   */
  public CompletableFuture<List<VectorMatch>> vectorSearch(
      double[] embedding, VectorSearchOptions more) {
    return vectorSearch(Ask.numbers(embedding), more, CallOptions.DEFAULT);
  }

  /**
   * Finds the entities whose vectors are nearest to one.
   *
   * @param embedding the vector
   * @param more what may be given beside that
   * @param options the options of this call
   * @return the nearest first
   */
  public CompletableFuture<List<VectorMatch>> vectorSearch(
      double[] embedding, VectorSearchOptions more, CallOptions options) {
    return vectorSearch(Ask.numbers(embedding), more, options);
  }

  /**
   * Lists the queries that run now.
   *
   * @return queries of several nodes
   */
  public CompletableFuture<QueryList> runningQueries() {
    return runningQueries(CallOptions.DEFAULT);
  }

  /**
   * Lists the queries that run now.
   *
   * <p>Those of all nodes that answer; {@code missing} names the others.
   *
   * @param options the options of this call
   * @return queries of several nodes
   */
  public CompletableFuture<QueryList> runningQueries(CallOptions options) {
    Ask ask = new Ask(Operation.QUERY_RUNNING, options);
    return run(() -> ask.answer(core(), QueryList.class));
  }

  /**
   * Stops a query.
   *
   * @param queryId the id of the query
   * @return a query that does not run any more
   */
  public CompletableFuture<QueryStopped> stopQuery(String queryId) {
    return stopQuery(queryId, CallOptions.DEFAULT);
  }

  /**
   * Stops a query.
   *
   * <p>Whoever waits for it is answered query_stopped. {@code stopped} is false if there was no
   * such query any more. A caller that gave its query an id of its own can stop it before it has
   * answered.
   *
   * @param queryId the id of the query
   * @param options the options of this call
   * @return a query that does not run any more
   */
  public CompletableFuture<QueryStopped> stopQuery(String queryId, CallOptions options) {
    Ask ask = new Ask(Operation.QUERY_STOP, options);
    var queryIdForm = Ask.form("[A-Za-z0-9._-]+", "letters, digits, _ . and - only");
    ask.path("query_id", queryId, queryIdForm);
    return run(() -> ask.answer(core(), QueryStopped.class));
  }

  /**
   * Lists the slowest queries of late.
   *
   * @return queries of several nodes
   */
  public CompletableFuture<QueryList> slowQueries() {
    return slowQueries(CallOptions.DEFAULT);
  }

  /**
   * Lists the slowest queries of late.
   *
   * <p>Of each node that answers those that took longer than {@code query.slow_s}, the latest
   * first; {@code missing} names the nodes that did not answer. Each is in the log of its node,
   * too.
   *
   * @param options the options of this call
   * @return queries of several nodes
   */
  public CompletableFuture<QueryList> slowQueries(CallOptions options) {
    Ask ask = new Ask(Operation.QUERY_SLOW, options);
    return run(() -> ask.answer(core(), QueryList.class));
  }

  /**
   * Asks for the words of the language.
   *
   * @return the words of AQL
   */
  public CompletableFuture<QueryLanguage> queryLanguage() {
    return queryLanguage(CallOptions.DEFAULT);
  }

  /**
   * Asks for the words of the language.
   *
   * <p>What an editor needs to highlight, complete and explain, as this server understands it.
   *
   * @param options the options of this call
   * @return the words of AQL
   */
  public CompletableFuture<QueryLanguage> queryLanguage(CallOptions options) {
    Ask ask = new Ask(Operation.QUERY_LANGUAGE, options);
    return run(() -> ask.answer(core(), QueryLanguage.class));
  }

  /**
   * Asks what the server is and can do.
   *
   * @return what the server is and can do
   */
  public CompletableFuture<VersionInfo> version() {
    return version(CallOptions.DEFAULT);
  }

  /**
   * Asks what the server is and can do.
   *
   * <p>The version of the server, of this API, and the features it has. An SDK asks for a feature,
   * never for a version. {@code consistency}: reads other than strong ones are answered by
   * followers too; {@code sessions}: Themis-Session is answered and kept; {@code cluster}: the
   * operations on nodes, shards and join tokens are there; {@code query}: so is AQL; {@code names}:
   * entities may be called by names, which waits until all nodes of a cluster have been upgraded.
   *
   * @param options the options of this call
   * @return what the server is and can do
   */
  public CompletableFuture<VersionInfo> version(CallOptions options) {
    Ask ask = new Ask(Operation.GET_VERSION, options);
    return run(() -> ask.answer(core(), VersionInfo.class));
  }
}
