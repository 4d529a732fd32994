// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client;

import dev.themisdb.client.core.Core;
import dev.themisdb.client.core.PointsFlows;
import dev.themisdb.client.core.RequestBuilder;
import dev.themisdb.client.core.Step;
import dev.themisdb.client.generated.AccessTokenCreated;
import dev.themisdb.client.generated.AccessTokenRevoked;
import dev.themisdb.client.generated.AdminHistory;
import dev.themisdb.client.generated.AdminMetrics;
import dev.themisdb.client.generated.AdminTopology;
import dev.themisdb.client.generated.ClusterNodeDetail;
import dev.themisdb.client.generated.ClusterNodeList;
import dev.themisdb.client.generated.ClusterShard;
import dev.themisdb.client.generated.ClusterShardList;
import dev.themisdb.client.generated.ClusterStatus;
import dev.themisdb.client.generated.CollectionCount;
import dev.themisdb.client.generated.ErrorCode;
import dev.themisdb.client.generated.GraphNodes;
import dev.themisdb.client.generated.GraphPath;
import dev.themisdb.client.generated.GraphPathList;
import dev.themisdb.client.generated.JoinToken;
import dev.themisdb.client.generated.JoinTokenCreated;
import dev.themisdb.client.generated.JoinTokenList;
import dev.themisdb.client.generated.JoinTokenRevoked;
import dev.themisdb.client.generated.LeaderTransferred;
import dev.themisdb.client.generated.NodeChanged;
import dev.themisdb.client.generated.NodeRemoved;
import dev.themisdb.client.generated.OidcToken;
import dev.themisdb.client.generated.Operation;
import dev.themisdb.client.generated.PointsFound;
import dev.themisdb.client.generated.QueryLanguage;
import dev.themisdb.client.generated.ReplicasSet;
import dev.themisdb.client.generated.SearchResponse;
import dev.themisdb.client.generated.SequenceValue;
import dev.themisdb.client.generated.SeriesFound;
import dev.themisdb.client.generated.ShardChanged;
import dev.themisdb.client.generated.VectorMatch;
import dev.themisdb.client.generated.VectorMatches;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The client's methods for searches, graphs, time series, logins and the cluster. */
public sealed interface OperationCalls permits ThemisClient {

  /**
   * Searches a collection for what a user typed.
   *
   * @param collection the collection
   * @param query what the user typed: up to 1,024 words, {@code "quoted phrases"} that are
   *     required, and {@code -words} that are excluded. A blank query matches every document that
   *     passes the filter
   * @return one page of a search
   */
  default SearchResponse search(String collection, String query) {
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
  default SearchResponse search(String collection, String query, CallOptions options) {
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
  default SearchResponse search(String collection, String query, SearchOptions arguments) {
    return search(collection, query, arguments, CallOptions.DEFAULT);
  }

  /**
   * Searches a collection for what a user typed.
   *
   * <p>Returns one page of the best matches, their total, and optionally facets and highlights. It
   * tolerates typos, and completes the last word. With {@code vector}, the ranking by text and the
   * ranking by similarity are fused. The search runs as one AQL statement, which the response
   * includes.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#COLLECTION_NOT_FOUND},
   * {@link ErrorCode#UNKNOWN_COLLECTION}, {@link ErrorCode#QUERY_STOPPED}, or an error common to
   * all calls.
   *
   * @param collection the collection
   * @param query what the user typed: up to 1,024 words, {@code "quoted phrases"} that are
   *     required, and {@code -words} that are excluded. A blank query matches every document that
   *     passes the filter
   * @param arguments the optional arguments
   * @param options the call options
   * @return one page of a search
   */
  default SearchResponse search(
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
    request.member("min_similarity", arguments.minSimilarity(), null);
    request.member("group_by", arguments.groupBy(), null);
    request.member("sort", arguments.sort(), null);
    request.member("projection", arguments.projection(), null);
    request.namespace();
    return run(() -> request.send(core(), SearchResponse.class));
  }

  /**
   * Returns the next number of a sequence.
   *
   * @param sequence the name of the sequence
   * @return the number
   */
  default long nextValue(String sequence) {
    return nextValue(sequence, CallOptions.DEFAULT);
  }

  /**
   * Returns the next number of a sequence.
   *
   * <p>A sequence starts at 1 on first use. Each number is returned once, and is greater than all
   * that were returned before the call. A transaction that aborts does not give its numbers back.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#COLLECTION_NOT_FOUND},
   * {@link ErrorCode#UNKNOWN_COLLECTION}, {@link ErrorCode#SCHEMA_CHANGE_CONFLICT}, or an error
   * common to all calls.
   *
   * @param sequence the name of the sequence
   * @param options the call options
   * @return the number
   */
  default long nextValue(String sequence, CallOptions options) {
    var request = new RequestBuilder(Operation.NEXT_VALUE, options);
    request.path("sequence", sequence, RequestBuilder.NAME);
    return run(() -> request.send(core(), SequenceValue.class, SequenceValue::value));
  }

  /**
   * Counts the entities of a collection.
   *
   * @param collection the name of the collection
   * @return how many entities a collection has
   */
  default CollectionCount countCollection(String collection) {
    return countCollection(collection, ReadOptions.DEFAULT);
  }

  /**
   * Counts the entities of a collection.
   *
   * <p>Returns the total and the count per shard. Shards are read at slightly different moments.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#COLLECTION_NOT_FOUND},
   * {@link ErrorCode#UNKNOWN_COLLECTION}, or an error common to all calls.
   *
   * @param collection the name of the collection
   * @param options the call options
   * @return how many entities a collection has
   */
  default CollectionCount countCollection(String collection, ReadOptions options) {
    var request = new RequestBuilder(Operation.COUNT_COLLECTION, options);
    request.path("collection", collection, RequestBuilder.NAME);
    return run(() -> request.send(core(), CollectionCount.class));
  }

  /**
   * Finds the entities reachable from an entity.
   *
   * @param start the entity to begin at: its URN, or its collection and key as in {@code
   *     airports/JFK}
   * @return the entities, the nearest first
   */
  default List<String> graphTraverse(String start) {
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
  default List<String> graphTraverse(String start, CallOptions options) {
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
  default List<String> graphTraverse(String start, GraphTraverseOptions arguments) {
    return graphTraverse(start, arguments, CallOptions.DEFAULT);
  }

  /**
   * Finds the entities reachable from an entity.
   *
   * <p>Follows edges from {@code start} and returns each entity reached once, nearest first,
   * excluding the start. Missing entities are omitted, but the traversal continues through them.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#COLLECTION_NOT_FOUND},
   * {@link ErrorCode#UNKNOWN_COLLECTION}, {@link ErrorCode#QUERY_STOPPED}, or an error common to
   * all calls.
   *
   * @param start the entity to begin at: its URN, or its collection and key as in {@code
   *     airports/JFK}
   * @param arguments the optional arguments
   * @param options the call options
   * @return the entities, the nearest first
   */
  default List<String> graphTraverse(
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
  default List<GraphPath> graphPaths(String start, String target) {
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
  default List<GraphPath> graphPaths(String start, String target, CallOptions options) {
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
  default List<GraphPath> graphPaths(String start, String target, GraphPathsOptions arguments) {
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
   * {@link ErrorCode#UNKNOWN_COLLECTION}, {@link ErrorCode#QUERY_STOPPED}, or an error common to
   * all calls.
   *
   * @param start where the paths begin: a URN, or a collection and a key as in {@code airports/JFK}
   * @param target where they end, likewise
   * @param arguments the optional arguments
   * @param options the call options
   * @return the paths, the best first
   */
  default List<GraphPath> graphPaths(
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
  default List<VectorMatch> vectorSearch(List<Double> embedding) {
    return vectorSearch(embedding, CallOptions.DEFAULT);
  }

  /**
   * Finds the nearest neighbors of a vector.
   *
   * @param embedding the vector
   * @param options the call options
   * @return the nearest first
   */
  default List<VectorMatch> vectorSearch(List<Double> embedding, CallOptions options) {
    return vectorSearch(embedding, VectorSearchOptions.DEFAULT, options);
  }

  /**
   * Finds the nearest neighbors of a vector.
   *
   * @param embedding the vector
   * @param arguments the optional arguments
   * @return the nearest first
   */
  default List<VectorMatch> vectorSearch(List<Double> embedding, VectorSearchOptions arguments) {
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
   * {@link ErrorCode#UNKNOWN_COLLECTION}, {@link ErrorCode#QUERY_STOPPED}, or an error common to
   * all calls.
   *
   * @param embedding the vector
   * @param arguments the optional arguments
   * @param options the call options
   * @return the nearest first
   */
  default List<VectorMatch> vectorSearch(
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
  default List<VectorMatch> vectorSearch(float[] embedding) {
    return vectorSearch(RequestBuilder.numbers(embedding), CallOptions.DEFAULT);
  }

  /**
   * Finds the nearest neighbors of a vector.
   *
   * @param embedding the vector
   * @param options the call options
   * @return the nearest first
   */
  default List<VectorMatch> vectorSearch(float[] embedding, CallOptions options) {
    return vectorSearch(RequestBuilder.numbers(embedding), options);
  }

  /**
   * Finds the nearest neighbors of a vector.
   *
   * @param embedding the vector
   * @param arguments the optional arguments
   * @return the nearest first
   */
  default List<VectorMatch> vectorSearch(float[] embedding, VectorSearchOptions arguments) {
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
  default List<VectorMatch> vectorSearch(
      float[] embedding, VectorSearchOptions arguments, CallOptions options) {
    return vectorSearch(RequestBuilder.numbers(embedding), arguments, options);
  }

  /**
   * Finds the nearest neighbors of a vector.
   *
   * @param embedding the vector
   * @return the nearest first
   */
  default List<VectorMatch> vectorSearch(double[] embedding) {
    return vectorSearch(RequestBuilder.numbers(embedding), CallOptions.DEFAULT);
  }

  /**
   * Finds the nearest neighbors of a vector.
   *
   * @param embedding the vector
   * @param options the call options
   * @return the nearest first
   */
  default List<VectorMatch> vectorSearch(double[] embedding, CallOptions options) {
    return vectorSearch(RequestBuilder.numbers(embedding), options);
  }

  /**
   * Finds the nearest neighbors of a vector.
   *
   * @param embedding the vector
   * @param arguments the optional arguments
   * @return the nearest first
   */
  default List<VectorMatch> vectorSearch(double[] embedding, VectorSearchOptions arguments) {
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
  default List<VectorMatch> vectorSearch(
      double[] embedding, VectorSearchOptions arguments, CallOptions options) {
    return vectorSearch(RequestBuilder.numbers(embedding), arguments, options);
  }

  /**
   * Reads raw or aggregated time-series points.
   *
   * @param collection a collection of model timeseries
   * @return the series that have points, each once
   */
  default List<SeriesFound> queryPoints(String collection) {
    return queryPoints(collection, CallOptions.DEFAULT);
  }

  /**
   * Reads raw or aggregated time-series points.
   *
   * @param collection a collection of model timeseries
   * @param options the call options
   * @return the series that have points, each once
   */
  default List<SeriesFound> queryPoints(String collection, CallOptions options) {
    return queryPoints(collection, QueryPointsOptions.DEFAULT, options);
  }

  /**
   * Reads raw or aggregated time-series points.
   *
   * @param collection a collection of model timeseries
   * @param arguments the optional arguments
   * @return the series that have points, each once
   */
  default List<SeriesFound> queryPoints(String collection, QueryPointsOptions arguments) {
    return queryPoints(collection, arguments, CallOptions.DEFAULT);
  }

  /**
   * Reads raw or aggregated time-series points.
   *
   * <p>Returns the points of all series that match {@code tags}, raw or with {@code aggregates} per
   * window of {@code every}. The query sees every earlier write.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#COLLECTION_NOT_FOUND},
   * {@link ErrorCode#UNKNOWN_COLLECTION}, {@link ErrorCode#COLLECTION_MODEL_MISMATCH}, or an error
   * common to all calls.
   *
   * @param collection a collection of model timeseries
   * @param arguments the optional arguments
   * @param options the call options
   * @return the series that have points, each once
   */
  default List<SeriesFound> queryPoints(
      String collection, QueryPointsOptions arguments, CallOptions options) {
    var request = new RequestBuilder(Operation.QUERY_POINTS, options);
    request.member("collection", collection, RequestBuilder.NAME);
    request.member("tags", arguments.tags(), null);
    request.member("from", arguments.from(), null);
    request.member("to", arguments.to(), null);
    request.member("fields", arguments.fields(), null);
    request.member("every", arguments.every(), null);
    request.member("aggregates", arguments.aggregates(), null);
    request.member("fill", arguments.fill(), null);
    request.member("by", arguments.by(), null);
    request.member("zone", arguments.zone(), null);
    request.member("unit", arguments.unit(), null);
    request.namespace();
    return run(() -> request.send(core(), PointsFound.class, PointsFlows::decode));
  }

  /**
   * Describes the query language.
   *
   * @return the keywords, operations and functions of AQL
   */
  default QueryLanguage queryLanguage() {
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
  default QueryLanguage queryLanguage(CallOptions options) {
    var request = new RequestBuilder(Operation.QUERY_LANGUAGE, options);
    return run(() -> request.send(core(), QueryLanguage.class));
  }

  /**
   * Lists the shards for administration.
   *
   * @return the shards as an operator sees them
   */
  default AdminTopology adminTopology() {
    return adminTopology(CallOptions.DEFAULT);
  }

  /**
   * Lists the shards for administration.
   *
   * <p>Returns each shard's primary, replicas, health, token ranges and key count. The list is
   * wrapped in an object so that members can be added. {@code unreachable} lists the nodes that are
   * down; {@code key_count_known} is false if a shard's keys could not be counted.
   *
   * @param options the call options
   * @return the shards as an operator sees them
   */
  default AdminTopology adminTopology(CallOptions options) {
    var request = new RequestBuilder(Operation.ADMIN_TOPOLOGY, options);
    return run(() -> request.send(core(), AdminTopology.class));
  }

  /**
   * Gets a node's metrics for a dashboard.
   *
   * @return metrics for a dashboard
   */
  default AdminMetrics adminMetrics() {
    return adminMetrics(CallOptions.DEFAULT);
  }

  /**
   * Gets a node's metrics for a dashboard.
   *
   * @param options the call options
   * @return metrics for a dashboard
   */
  default AdminMetrics adminMetrics(CallOptions options) {
    return adminMetrics(null, null, null, options);
  }

  /**
   * Gets a node's metrics for a dashboard.
   *
   * @param nodeId the node to report on. Default: the responding node; may be null
   * @return metrics for a dashboard
   */
  default AdminMetrics adminMetrics(@Nullable String nodeId) {
    return adminMetrics(nodeId, CallOptions.DEFAULT);
  }

  /**
   * Gets a node's metrics for a dashboard.
   *
   * @param nodeId the node to report on. Default: the responding node; may be null
   * @param options the call options
   * @return metrics for a dashboard
   */
  default AdminMetrics adminMetrics(@Nullable String nodeId, CallOptions options) {
    return adminMetrics(nodeId, null, null, options);
  }

  /**
   * Gets a node's metrics for a dashboard.
   *
   * @param nodeId the node to report on. Default: the responding node; may be null
   * @param span adds {@code history} for this many minutes, hours or days ({@code 15m}, {@code 6h},
   *     {@code 7d}). At most seven days are retained; may be null
   * @param nodes with {@code all}, {@code history} covers all nodes, for {@code span} or else 15
   *     minutes; may be null
   * @return metrics for a dashboard
   */
  default AdminMetrics adminMetrics(
      @Nullable String nodeId, @Nullable String span, @Nullable String nodes) {
    return adminMetrics(nodeId, span, nodes, CallOptions.DEFAULT);
  }

  /**
   * Gets a node's metrics for a dashboard.
   *
   * <p>Returns short series for the last minutes and totals since startup, for the responding node
   * or the one in {@code node_id}. For monitoring use /metrics.
   *
   * <p>Fails with {@link ErrorCode#NODE_NOT_FOUND}, or an error common to all calls.
   *
   * @param nodeId the node to report on. Default: the responding node; may be null
   * @param span adds {@code history} for this many minutes, hours or days ({@code 15m}, {@code 6h},
   *     {@code 7d}). At most seven days are retained; may be null
   * @param nodes with {@code all}, {@code history} covers all nodes, for {@code span} or else 15
   *     minutes; may be null
   * @param options the call options
   * @return metrics for a dashboard
   */
  default AdminMetrics adminMetrics(
      @Nullable String nodeId, @Nullable String span, @Nullable String nodes, CallOptions options) {
    var request = new RequestBuilder(Operation.ADMIN_METRICS, options);
    request.query("node_id", nodeId, RequestBuilder.NAME);
    var spanForm =
        RequestBuilder.pattern(
            "[1-9][0-9]{0,4}[mhd]", "a number of minutes, hours or days, such as 15m, 6h or 7d");
    request.query("span", span, spanForm);
    var nodesForm = RequestBuilder.pattern("all", "the word all");
    request.query("nodes", nodes, nodesForm);
    return run(() -> request.send(core(), AdminMetrics.class));
  }

  /**
   * Gets the metrics history of all nodes.
   *
   * @return the metrics history of all nodes
   */
  default AdminHistory adminHistory() {
    return adminHistory(CallOptions.DEFAULT);
  }

  /**
   * Gets the metrics history of all nodes.
   *
   * @param options the call options
   * @return the metrics history of all nodes
   */
  default AdminHistory adminHistory(CallOptions options) {
    return adminHistory(AdminHistoryOptions.DEFAULT, options);
  }

  /**
   * Gets the metrics history of all nodes.
   *
   * @param arguments the optional arguments
   * @return the metrics history of all nodes
   */
  default AdminHistory adminHistory(AdminHistoryOptions arguments) {
    return adminHistory(arguments, CallOptions.DEFAULT);
  }

  /**
   * Gets the metrics history of all nodes.
   *
   * <p>For charts without Prometheus. Each node retains its own metrics across restarts: every 5
   * seconds for 15 minutes, every minute for 6 hours and every 10 minutes for 7 days. The
   * responding node collects the others'; {@code missing} lists those that do not respond in time.
   *
   * @param arguments the optional arguments
   * @param options the call options
   * @return the metrics history of all nodes
   */
  default AdminHistory adminHistory(AdminHistoryOptions arguments, CallOptions options) {
    var request = new RequestBuilder(Operation.ADMIN_HISTORY, options);
    request.query("minutes", arguments.minutes(), null);
    return run(() -> request.send(core(), AdminHistory.class));
  }

  /**
   * Gets the cluster status.
   *
   * @return the state of the cluster
   */
  default ClusterStatus adminStatus() {
    return adminStatus(CallOptions.DEFAULT);
  }

  /**
   * Gets the cluster status.
   *
   * <p>A summary of node and shard health and metadata availability. {@code findings} lists
   * problems, most severe first, and is empty if there are none.
   *
   * @param options the call options
   * @return the state of the cluster
   */
  default ClusterStatus adminStatus(CallOptions options) {
    var request = new RequestBuilder(Operation.ADMIN_STATUS, options);
    return run(() -> request.send(core(), ClusterStatus.class));
  }

  /**
   * Lists the nodes.
   *
   * @return the nodes of the cluster
   */
  default ClusterNodeList adminNodes() {
    return adminNodes(CallOptions.DEFAULT);
  }

  /**
   * Lists the nodes.
   *
   * <p>Returns each node's location, health, replica and leader counts, and disk. All nodes are
   * queried concurrently; one that does not respond has {@code reachable: false} and its last
   * reported values.
   *
   * @param options the call options
   * @return the nodes of the cluster
   */
  default ClusterNodeList adminNodes(CallOptions options) {
    var request = new RequestBuilder(Operation.ADMIN_NODES, options);
    return run(() -> request.send(core(), ClusterNodeList.class));
  }

  /**
   * Describes a node.
   *
   * @param nodeId the id of the node
   * @return a node with its own report
   */
  default ClusterNodeDetail adminNode(String nodeId) {
    return adminNode(nodeId, CallOptions.DEFAULT);
  }

  /**
   * Describes a node.
   *
   * <p>Returns the node's {@link #adminNodes} entry and, if it responds, its own report: uptime,
   * peer connections and replicas.
   *
   * <p>Fails with {@link ErrorCode#NODE_NOT_FOUND}, or an error common to all calls.
   *
   * @param nodeId the id of the node
   * @param options the call options
   * @return a node with its own report
   */
  default ClusterNodeDetail adminNode(String nodeId, CallOptions options) {
    var request = new RequestBuilder(Operation.ADMIN_NODE, options);
    request.path("node_id", nodeId, RequestBuilder.NAME);
    return run(() -> request.send(core(), ClusterNodeDetail.class));
  }

  /**
   * Removes a node from the cluster.
   *
   * @param nodeId the id of the node
   * @return a node that was removed
   */
  default NodeRemoved adminRemoveNode(String nodeId) {
    return adminRemoveNode(nodeId, CallOptions.DEFAULT);
  }

  /**
   * Removes a node from the cluster.
   *
   * @param nodeId the id of the node
   * @param options the call options
   * @return a node that was removed
   */
  default NodeRemoved adminRemoveNode(String nodeId, CallOptions options) {
    return adminRemoveNode(nodeId, false, options);
  }

  /**
   * Removes a node from the cluster.
   *
   * @param nodeId the id of the node
   * @param force whether to remove the node although it still holds replicas
   * @return a node that was removed
   */
  default NodeRemoved adminRemoveNode(String nodeId, boolean force) {
    return adminRemoveNode(nodeId, force, CallOptions.DEFAULT);
  }

  /**
   * Removes a node from the cluster.
   *
   * <p>Removes the node from the topology permanently: the others reject it, and it can rejoin only
   * with an empty data directory. Without {@code force=true} the node must be drained. With it, its
   * replicas are abandoned and rebuilt elsewhere; use that for a permanently lost node. A node with
   * a shard's only voter is never removed. Repeating the request returns node_not_found.
   *
   * <p>Fails with {@link ErrorCode#NODE_NOT_FOUND}, {@link ErrorCode#NODE_IN_USE}, or an error
   * common to all calls.
   *
   * @param nodeId the id of the node
   * @param force whether to remove the node although it still holds replicas
   * @param options the call options
   * @return a node that was removed
   */
  default NodeRemoved adminRemoveNode(String nodeId, boolean force, CallOptions options) {
    var request = new RequestBuilder(Operation.ADMIN_REMOVE_NODE, options);
    request.path("node_id", nodeId, RequestBuilder.NAME);
    request.query("force", force ? true : null, null);
    return run(() -> request.send(core(), NodeRemoved.class));
  }

  /**
   * Drains a node.
   *
   * @param nodeId the id of the node
   * @return a node whose state was changed
   */
  default NodeChanged adminDrainNode(String nodeId) {
    return adminDrainNode(nodeId, CallOptions.DEFAULT);
  }

  /**
   * Drains a node.
   *
   * <p>The node becomes {@code leaving}: it transfers its leaderships, and its replicas are rebuilt
   * on other nodes, one at a time per shard, and then removed. It keeps serving meanwhile. The
   * request is idempotent and returns at once; the node is drained when all {@code replicas} counts
   * of {@link #adminNode} are 0.
   *
   * <p>Fails with {@link ErrorCode#NODE_NOT_FOUND}, {@link ErrorCode#NODE_IN_USE}, or an error
   * common to all calls.
   *
   * @param nodeId the id of the node
   * @param options the call options
   * @return a node whose state was changed
   */
  default NodeChanged adminDrainNode(String nodeId, CallOptions options) {
    var request = new RequestBuilder(Operation.ADMIN_DRAIN_NODE, options);
    request.path("node_id", nodeId, RequestBuilder.NAME);
    return run(() -> request.send(core(), NodeChanged.class));
  }

  /**
   * Cancels the draining of a node.
   *
   * @param nodeId the id of the node
   * @return a node whose state was changed
   */
  default NodeChanged adminUndrainNode(String nodeId) {
    return adminUndrainNode(nodeId, CallOptions.DEFAULT);
  }

  /**
   * Cancels the draining of a node.
   *
   * <p>The node is {@code up} again and keeps its remaining replicas; rebalancing may move others
   * back. The request is idempotent.
   *
   * <p>Fails with {@link ErrorCode#NODE_NOT_FOUND}, or an error common to all calls.
   *
   * @param nodeId the id of the node
   * @param options the call options
   * @return a node whose state was changed
   */
  default NodeChanged adminUndrainNode(String nodeId, CallOptions options) {
    var request = new RequestBuilder(Operation.ADMIN_UNDRAIN_NODE, options);
    request.path("node_id", nodeId, RequestBuilder.NAME);
    return run(() -> request.send(core(), NodeChanged.class));
  }

  /**
   * Lists the shards with their replicas.
   *
   * @return the shards of the cluster
   */
  default ClusterShardList adminShards() {
    return adminShards(CallOptions.DEFAULT);
  }

  /**
   * Lists the shards with their replicas.
   *
   * <p>Returns each shard's leader and the progress of its replicas. Only the leader knows that
   * progress: if it does not respond, {@code match} and {@code lag_entries} are missing.
   * Unresponsive nodes are listed.
   *
   * @param options the call options
   * @return the shards of the cluster
   */
  default ClusterShardList adminShards(CallOptions options) {
    var request = new RequestBuilder(Operation.ADMIN_SHARDS, options);
    return run(() -> request.send(core(), ClusterShardList.class));
  }

  /**
   * Describes a shard.
   *
   * @param shardId the id of the shard. {@code metadata} is the Raft group of embedded metadata
   * @return a shard as an operator sees it
   */
  default ClusterShard adminShard(String shardId) {
    return adminShard(shardId, CallOptions.DEFAULT);
  }

  /**
   * Describes a shard.
   *
   * <p>Returns the shard's {@link #adminShards} entry, querying only the nodes with a replica. A
   * replica change is complete when {@code settled} is true.
   *
   * <p>Fails with {@link ErrorCode#SHARD_NOT_FOUND}, or an error common to all calls.
   *
   * @param shardId the id of the shard. {@code metadata} is the Raft group of embedded metadata
   * @param options the call options
   * @return a shard as an operator sees it
   */
  default ClusterShard adminShard(String shardId, CallOptions options) {
    var request = new RequestBuilder(Operation.ADMIN_SHARD, options);
    request.path("shard_id", shardId, RequestBuilder.NAME);
    return run(() -> request.send(core(), ClusterShard.class));
  }

  /**
   * Transfers the leadership of a shard.
   *
   * @param shardId the id of the shard. {@code metadata} is the Raft group of embedded metadata
   * @return the result of a leadership transfer
   */
  default LeaderTransferred adminTransferLeader(String shardId) {
    return adminTransferLeader(shardId, CallOptions.DEFAULT);
  }

  /**
   * Transfers the leadership of a shard.
   *
   * @param shardId the id of the shard. {@code metadata} is the Raft group of embedded metadata
   * @param options the call options
   * @return the result of a leadership transfer
   */
  default LeaderTransferred adminTransferLeader(String shardId, CallOptions options) {
    return adminTransferLeader(shardId, null, options);
  }

  /**
   * Transfers the leadership of a shard.
   *
   * @param shardId the id of the shard. {@code metadata} is the Raft group of embedded metadata
   * @param target the new leader. Default: the most current voter; may be null
   * @return the result of a leadership transfer
   */
  default LeaderTransferred adminTransferLeader(String shardId, @Nullable String target) {
    return adminTransferLeader(shardId, target, CallOptions.DEFAULT);
  }

  /**
   * Transfers the leadership of a shard.
   *
   * <p>Transfers it to {@code target}, or by default to the most current voter. The leader brings
   * that node up to date and triggers its election; writes pause briefly and none fails. Returns
   * once the target leads, at once if it already does. Automatic balancing may move the leader
   * again.
   *
   * <p>Fails with {@link ErrorCode#NODE_NOT_FOUND}, {@link ErrorCode#SHARD_NOT_FOUND}, {@link
   * ErrorCode#TRANSFER_REFUSED}, or an error common to all calls.
   *
   * @param shardId the id of the shard. {@code metadata} is the Raft group of embedded metadata
   * @param target the new leader. Default: the most current voter; may be null
   * @param options the call options
   * @return the result of a leadership transfer
   */
  default LeaderTransferred adminTransferLeader(
      String shardId, @Nullable String target, CallOptions options) {
    var request = new RequestBuilder(Operation.ADMIN_TRANSFER_LEADER, options);
    request.path("shard_id", shardId, RequestBuilder.NAME);
    request.member("target", target, RequestBuilder.NAME);
    return run(() -> request.send(core(), LeaderTransferred.class));
  }

  /**
   * Moves a replica of a shard to another node.
   *
   * @param shardId the id of the shard. {@code metadata} is the Raft group of embedded metadata
   * @param source the node that holds the replica now
   * @return a shard whose placement was changed
   */
  default ShardChanged adminReplaceReplica(String shardId, String source) {
    return adminReplaceReplica(shardId, source, CallOptions.DEFAULT);
  }

  /**
   * Moves a replica of a shard to another node.
   *
   * @param shardId the id of the shard. {@code metadata} is the Raft group of embedded metadata
   * @param source the node that holds the replica now
   * @param options the call options
   * @return a shard whose placement was changed
   */
  default ShardChanged adminReplaceReplica(String shardId, String source, CallOptions options) {
    return adminReplaceReplica(shardId, source, null, false, options);
  }

  /**
   * Moves a replica of a shard to another node.
   *
   * @param shardId the id of the shard. {@code metadata} is the Raft group of embedded metadata
   * @param source the node that holds the replica now
   * @param target the target node. By default the cluster chooses; may be null
   * @return a shard whose placement was changed
   */
  default ShardChanged adminReplaceReplica(String shardId, String source, @Nullable String target) {
    return adminReplaceReplica(shardId, source, target, CallOptions.DEFAULT);
  }

  /**
   * Moves a replica of a shard to another node.
   *
   * @param shardId the id of the shard. {@code metadata} is the Raft group of embedded metadata
   * @param source the node that holds the replica now
   * @param target the target node. By default the cluster chooses; may be null
   * @param options the call options
   * @return a shard whose placement was changed
   */
  default ShardChanged adminReplaceReplica(
      String shardId, String source, @Nullable String target, CallOptions options) {
    return adminReplaceReplica(shardId, source, target, false, options);
  }

  /**
   * Moves a replica of a shard to another node.
   *
   * @param shardId the id of the shard. {@code metadata} is the Raft group of embedded metadata
   * @param source the node that holds the replica now
   * @param target the target node. By default the cluster chooses; may be null
   * @param force proceed even if the shard has no leader to copy the data; false by default. Only
   *     for a destroyed node: data that only it has is lost when it is removed
   * @return a shard whose placement was changed
   */
  default ShardChanged adminReplaceReplica(
      String shardId, String source, @Nullable String target, boolean force) {
    return adminReplaceReplica(shardId, source, target, force, CallOptions.DEFAULT);
  }

  /**
   * Moves a replica of a shard to another node.
   *
   * <p>The topology records the new placement at once, and the shard then applies it: a learner
   * catches up on {@code target}, the two swap roles in one step (joint consensus), and the replica
   * on {@code source} is removed. Without {@code target} the cluster chooses a node. The move is
   * complete when {@code settled} of {@link #adminShard} is true. It has no effect if {@code
   * target} has already replaced {@code source}, and is rejected for a leaderless shard unless
   * {@code force} is true.
   *
   * <p>Fails with {@link ErrorCode#NODE_NOT_FOUND}, {@link ErrorCode#SHARD_NOT_FOUND}, {@link
   * ErrorCode#PLACEMENT_REFUSED}, or an error common to all calls.
   *
   * @param shardId the id of the shard. {@code metadata} is the Raft group of embedded metadata
   * @param source the node that holds the replica now
   * @param target the target node. By default the cluster chooses; may be null
   * @param force proceed even if the shard has no leader to copy the data; false by default. Only
   *     for a destroyed node: data that only it has is lost when it is removed
   * @param options the call options
   * @return a shard whose placement was changed
   */
  default ShardChanged adminReplaceReplica(
      String shardId, String source, @Nullable String target, boolean force, CallOptions options) {
    var request = new RequestBuilder(Operation.ADMIN_REPLACE_REPLICA, options);
    request.path("shard_id", shardId, RequestBuilder.NAME);
    request.member("source", source, RequestBuilder.NAME);
    request.member("target", target, RequestBuilder.NAME);
    request.member("force", force ? true : null, null);
    return run(() -> request.send(core(), ShardChanged.class));
  }

  /**
   * Sets the replication factor.
   *
   * @param replicas the desired number of voters per shard
   * @return the new replication factor
   */
  default ReplicasSet adminSetReplicas(int replicas) {
    return adminSetReplicas(replicas, CallOptions.DEFAULT);
  }

  /**
   * Sets the replication factor.
   *
   * <p>The cluster adds or removes replicas until each shard has this many voters, limited by the
   * number of nodes. Prefer odd numbers: four replicas tolerate no more failures than three.
   * Returns at once; {@code unsettled} of {@link #adminStatus} lists the shards still changing.
   *
   * @param replicas the desired number of voters per shard
   * @param options the call options
   * @return the new replication factor
   */
  default ReplicasSet adminSetReplicas(int replicas, CallOptions options) {
    var request = new RequestBuilder(Operation.ADMIN_SET_REPLICAS, options);
    request.member("replicas", replicas, null);
    return run(() -> request.send(core(), ReplicasSet.class));
  }

  /**
   * Logs in with a password.
   *
   * @param user the name
   * @param password the password
   * @return a new session or API token, with its secret
   */
  default AccessTokenCreated logIn(String user, String password) {
    return logIn(user, password, CallOptions.DEFAULT);
  }

  /**
   * Logs in with a password.
   *
   * @param user the name
   * @param password the password
   * @param options the call options
   * @return a new session or API token, with its secret
   */
  default AccessTokenCreated logIn(String user, String password, CallOptions options) {
    return logIn(user, password, LogInOptions.DEFAULT, options);
  }

  /**
   * Logs in with a password.
   *
   * @param user the name
   * @param password the password
   * @param arguments the optional arguments
   * @return a new session or API token, with its secret
   */
  default AccessTokenCreated logIn(String user, String password, LogInOptions arguments) {
    return logIn(user, password, arguments, CallOptions.DEFAULT);
  }

  /**
   * Logs in with a password.
   *
   * <p>Returns a session: a token that lasts 12 hours, and ends earlier with a logout or a new
   * password. Wrong passwords are limited per client address. A one-time password, such as that of
   * a new cluster's {@code admin}, needs {@code new_password}. An SDK client does not adopt the
   * session: to use one, create the client with a user and a password.
   *
   * @param user the name
   * @param password the password
   * @param arguments the optional arguments
   * @param options the call options
   * @return a new session or API token, with its secret
   */
  default AccessTokenCreated logIn(
      String user, String password, LogInOptions arguments, CallOptions options) {
    var request = new RequestBuilder(Operation.LOG_IN, options);
    var userForm =
        RequestBuilder.pattern(
            "[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}([A-Za-z0-9_.+'-]{0,63}@[A-Za-z0-9.-]{1,127})?",
            "an e-mail address, or 1 to 63 letters, digits, _ . and -, the first not . or -");
    request.member("user", user, userForm);
    request.member("password", password, null);
    request.member("new_password", arguments.newPassword(), null);
    return run(() -> request.send(core(), AccessTokenCreated.class));
  }

  /**
   * Completes a login at the OIDC provider.
   *
   * @param code the authorization code
   * @param codeVerifier what the code challenge was the hash of
   * @param redirectUri as in the request
   * @return a token of the OIDC provider
   */
  default OidcToken logInWithOidc(String code, String codeVerifier, String redirectUri) {
    return logInWithOidc(code, codeVerifier, redirectUri, CallOptions.DEFAULT);
  }

  /**
   * Completes a login at the OIDC provider.
   *
   * <p>Exchanges an authorization code (PKCE with S256) for the provider's ID token, which then
   * serves as a bearer token until it expires. A code works once. The caller must have checked the
   * {@code state} that came with it.
   *
   * @param code the authorization code
   * @param codeVerifier what the code challenge was the hash of
   * @param redirectUri as in the request
   * @param options the call options
   * @return a token of the OIDC provider
   */
  default OidcToken logInWithOidc(
      String code, String codeVerifier, String redirectUri, CallOptions options) {
    var request = new RequestBuilder(Operation.LOG_IN_WITH_OIDC, options);
    request.member("code", code, null);
    request.member("code_verifier", codeVerifier, null);
    request.member("redirect_uri", redirectUri, null);
    return run(() -> request.send(core(), OidcToken.class));
  }

  /**
   * Ends the session of this request.
   *
   * @return its id
   */
  default String logOut() {
    return logOut(CallOptions.DEFAULT);
  }

  /**
   * Ends the session of this request.
   *
   * <p>Without a session, also with an API token, it returns token_not_found.
   *
   * <p>Fails with {@link ErrorCode#TOKEN_NOT_FOUND}, or an error common to all calls.
   *
   * @param options the call options
   * @return its id
   */
  default String logOut(CallOptions options) {
    var request = new RequestBuilder(Operation.LOG_OUT, options);
    return run(() -> request.send(core(), AccessTokenRevoked.class, AccessTokenRevoked::revoked));
  }

  /**
   * Lists the join tokens.
   *
   * @return the tokens, in creation order
   */
  default List<JoinToken> adminJoinTokens() {
    return adminJoinTokens(CallOptions.DEFAULT);
  }

  /**
   * Lists the join tokens.
   *
   * <p>Lists the valid tokens by creation time. Their secrets are not stored.
   *
   * @param options the call options
   * @return the tokens, in creation order
   */
  default List<JoinToken> adminJoinTokens(CallOptions options) {
    var request = new RequestBuilder(Operation.ADMIN_JOIN_TOKENS, options);
    return run(() -> request.send(core(), JoinTokenList.class, JoinTokenList::items));
  }

  /**
   * Creates a join token.
   *
   * @return a new join token, with its secret
   */
  default JoinTokenCreated adminCreateJoinToken() {
    return adminCreateJoinToken(CallOptions.DEFAULT);
  }

  /**
   * Creates a join token.
   *
   * @param options the call options
   * @return a new join token, with its secret
   */
  default JoinTokenCreated adminCreateJoinToken(CallOptions options) {
    return adminCreateJoinToken(null, null, options);
  }

  /**
   * Creates a join token.
   *
   * @param ttl its lifetime in seconds. Default: one day; may be null
   * @param description what it is for; may be null
   * @return a new join token, with its secret
   */
  default JoinTokenCreated adminCreateJoinToken(
      @Nullable Duration ttl, @Nullable String description) {
    return adminCreateJoinToken(ttl, description, CallOptions.DEFAULT);
  }

  /**
   * Creates a join token.
   *
   * <p>Nodes can join with the token until it expires or is revoked. It is returned only once: the
   * cluster stores its hash. Pass it to {@code themis-server start --join} in a file. Repeating the
   * request creates another token.
   *
   * @param ttl its lifetime in seconds. Default: one day; may be null
   * @param description what it is for; may be null
   * @param options the call options
   * @return a new join token, with its secret
   */
  default JoinTokenCreated adminCreateJoinToken(
      @Nullable Duration ttl, @Nullable String description, CallOptions options) {
    var request = new RequestBuilder(Operation.ADMIN_CREATE_JOIN_TOKEN, options);
    request.member("ttl_s", RequestBuilder.seconds(ttl), null);
    request.member("description", description, null);
    return run(() -> request.send(core(), JoinTokenCreated.class));
  }

  /**
   * Revokes a join token.
   *
   * @param tokenId the id of the join token, as listed; not the token itself, which is a secret
   * @return its id
   */
  default String adminRevokeJoinToken(String tokenId) {
    return adminRevokeJoinToken(tokenId, CallOptions.DEFAULT);
  }

  /**
   * Revokes a join token.
   *
   * <p>No further node can join with it; existing members are unaffected. Repeating the request
   * returns join_token_not_found.
   *
   * <p>Fails with {@link ErrorCode#JOIN_TOKEN_NOT_FOUND}, or an error common to all calls.
   *
   * @param tokenId the id of the join token, as listed; not the token itself, which is a secret
   * @param options the call options
   * @return its id
   */
  default String adminRevokeJoinToken(String tokenId, CallOptions options) {
    var request = new RequestBuilder(Operation.ADMIN_REVOKE_JOIN_TOKEN, options);
    request.path("token_id", tokenId, RequestBuilder.NAME);
    return run(() -> request.send(core(), JoinTokenRevoked.class, JoinTokenRevoked::revoked));
  }

  private Core core() {
    return ((ThemisClient) this).runner.core;
  }

  private <T> T run(Supplier<Step<T>> flow) {
    return ((ThemisClient) this).runner.run(flow);
  }
}
