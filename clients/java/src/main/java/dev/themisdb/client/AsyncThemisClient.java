// Generated from ThemisClient by `python -m tools.codegen`: do not edit.

package dev.themisdb.client;

import com.fasterxml.jackson.core.type.TypeReference;
import dev.themisdb.client.core.CallDefaults;
import dev.themisdb.client.core.ChangeReader;
import dev.themisdb.client.core.ClassReference;
import dev.themisdb.client.core.ClusterFlows;
import dev.themisdb.client.core.CollectionFlows;
import dev.themisdb.client.core.PointsFlows;
import dev.themisdb.client.core.TransactionAttempt;
import dev.themisdb.client.generated.SeriesFound;
import dev.themisdb.client.generated.Topology;
import dev.themisdb.client.transport.Endpoint;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * A thread-safe client with one method for each operation of the API. The calls of {@link
 * ThemisClient} block, and those of {@link AsyncThemisClient} return futures.
 *
 * <p>Share one client per process and close it when done; it holds the connections, the topology
 * and the retry budget. Each call has a timeout that includes retries, and fails with an exception
 * from {@link dev.themisdb.client.errors}.
 *
 * <p>The client's session guarantees read-your-writes and monotonic reads on any replica, unless
 * disabled with {@link ClientBuilder#sessions}. Use {@link #sessionToken} to pass it to another
 * client.
 *
 * <p>Interrupting a waiting thread aborts its request: the call throws {@link
 * dev.themisdb.client.errors.CallInterruptedException} with the interrupt flag set. Cancelling or
 * completing a future aborts its requests too. Futures complete on the SDK's threads, so run
 * blocking callbacks on your own executor.
 */
public final class AsyncThemisClient
    implements AsyncAdminCalls,
        AsyncBatchCalls,
        AsyncOperationCalls,
        AsyncQueryCalls,
        AsyncUuidCalls,
        AutoCloseable {

  final AsyncFlowRunner runner;

  /**
   * Creates a client.
   *
   * @param endpoints URLs of one or more nodes; the others are discovered from the topology
   * @param namespace the default namespace
   * @param timeout the timeout per call, including retries and backoff
   * @param maxRetries the maximum number of retries per call
   * @throws dev.themisdb.client.errors.ConfigurationException if an argument is invalid
   */
  public AsyncThemisClient(
      List<String> endpoints, String namespace, Duration timeout, int maxRetries) {
    this(
        builder()
            .endpoints(endpoints)
            .namespace(namespace)
            .timeout(timeout)
            .maxRetries(maxRetries));
  }

  /**
   * Creates a client with the default options.
   *
   * @param endpoints URLs of one or more nodes; the others are discovered from the topology
   * @throws dev.themisdb.client.errors.ConfigurationException if an argument is invalid
   */
  public AsyncThemisClient(List<String> endpoints) {
    this(builder().endpoints(endpoints));
  }

  /**
   * Creates a client with the default options.
   *
   * @param endpoint URL of a node, or several separated by commas; the others are discovered from
   *     the topology
   * @throws dev.themisdb.client.errors.ConfigurationException if a URL is invalid
   */
  public AsyncThemisClient(String endpoint) {
    this(builder().endpoints(ClientBuilder.addresses(endpoint)));
  }

  /**
   * Creates a client for the URLs in the environment variable THEMIS_URL, or for a local node if it
   * is unset.
   *
   * @throws dev.themisdb.client.errors.ConfigurationException if the variable contains an invalid
   *     URL
   */
  public AsyncThemisClient() {
    this(builder());
  }

  private AsyncThemisClient(ClientBuilder<AsyncThemisClient> builder) {
    this(new AsyncFlowRunner(builder.options(), builder.resolveTransport()));
  }

  AsyncThemisClient(AsyncFlowRunner runner) {
    this.runner = runner;
  }

  /**
   * Creates a builder with the default options.
   *
   * @return a builder
   */
  public static ClientBuilder<AsyncThemisClient> builder() {
    return new ClientBuilder<>(AsyncThemisClient::new);
  }

  /**
   * Returns a client that acts for an end user, as {@link Database#actingAs(List, String, Map)}
   * does. Closing either client closes both.
   *
   * @param roles at least one role of the client's namespace
   * @param user identifies the end user
   * @param attributes any JSON values, which policies read by their names
   * @return the client
   */
  public AsyncThemisClient actingAs(List<String> roles, String user, Map<String, ?> attributes) {
    return new AsyncThemisClient(runner.view(runner.core.actingAs(roles, user, attributes)));
  }

  /**
   * Returns the configured endpoints.
   *
   * @return their URLs
   */
  public List<String> endpoints() {
    return runner.core.options().endpoints().stream().map(Endpoint::url).toList();
  }

  /**
   * Returns the default namespace.
   *
   * @return its name
   */
  public String namespace() {
    return runner.core.options().namespace();
  }

  /**
   * Returns a collection of maps, without sending a request. The first write creates it.
   *
   * @param name the collection's name
   * @return the collection
   */
  public AsyncDocumentCollection<Map<String, Object>> collection(String name) {
    return collection(name, HandleOptions.DEFAULT);
  }

  /**
   * Returns a collection of maps, with options.
   *
   * @param name the collection's name
   * @param options its namespace, and the model of a new collection
   * @return the collection
   */
  public AsyncDocumentCollection<Map<String, Object>> collection(
      String name, HandleOptions options) {
    return collection(name, new TypeReference<Map<String, Object>>() {}, options);
  }

  /**
   * Returns a typed collection, without sending a request.
   *
   * @param <T> the document type
   * @param name the collection's name
   * @param type the document type
   * @return the collection
   */
  public <T> AsyncDocumentCollection<T> collection(String name, Class<T> type) {
    return collection(name, type, HandleOptions.DEFAULT);
  }

  /**
   * Returns a typed collection, with options.
   *
   * @param <T> the document type
   * @param name the collection's name
   * @param type the document type
   * @param options its namespace, and the model of a new collection
   * @return the collection
   */
  public <T> AsyncDocumentCollection<T> collection(
      String name, Class<T> type, HandleOptions options) {
    return collection(name, ClassReference.ofDocument(type), options);
  }

  /**
   * Returns a collection of a generic type, such as {@code Box<Line>}.
   *
   * @param <T> the document type
   * @param name the collection's name
   * @param type the document type
   * @return the collection
   */
  public <T> AsyncDocumentCollection<T> collection(String name, TypeReference<T> type) {
    return collection(name, type, HandleOptions.DEFAULT);
  }

  /**
   * Returns a collection of a generic type, with options.
   *
   * @param <T> the document type
   * @param name the collection's name
   * @param type the document type
   * @param options its namespace, and the model of a new collection
   * @return the collection
   */
  public <T> AsyncDocumentCollection<T> collection(
      String name, TypeReference<T> type, HandleOptions options) {
    String namespace = options.namespace();
    var scoped = namespace == null ? runner : runner.view(CallDefaults.ofNamespace(namespace));
    var flows = new CollectionFlows<>(scoped.core, name, type, options.model());
    return new AsyncDocumentCollection<>(flows, scoped);
  }

  /**
   * Runs a function in a serializable transaction and commits. The function is retried after a
   * conflict, so it should have no side effects. If it throws, the writes are discarded and the
   * exception propagates, unless its reads were inconsistent, which counts as a conflict. A commit
   * with an unknown outcome is never rerun.
   *
   * @param <T> the result type
   * @param function the transaction body
   * @return the function's value
   */
  public <T> CompletableFuture<T> runTransaction(
      Function<AsyncDatabaseTransaction, ? extends CompletionStage<T>> function) {
    return runTransaction(function, TransactionOptions.DEFAULT);
  }

  /**
   * Runs a function in a transaction with custom retry limits. Fails with {@code
   * TransactionConflictException} when they are exhausted.
   *
   * @param <T> the result type
   * @param function the transaction body
   * @param options the limits
   * @return the function's value
   */
  public <T> CompletableFuture<T> runTransaction(
      Function<AsyncDatabaseTransaction, ? extends CompletionStage<T>> function,
      TransactionOptions options) {
    return runner.transaction(function, options);
  }

  /**
   * Begins one attempt at a transaction. Prefer {@code runTransaction}, which handles conflicts.
   *
   * @return the transaction; nothing is written unless it is committed
   */
  public AsyncDatabaseTransaction transaction() {
    return transaction(CascadeTiming.IMMEDIATE);
  }

  /**
   * Begins one attempt at a transaction with a cascade timing.
   *
   * @param cascades when its deletes cascade
   * @return the transaction; nothing is written unless it is committed
   */
  public AsyncDatabaseTransaction transaction(CascadeTiming cascades) {
    return runner.begin(new TransactionAttempt(runner.core, false, cascades));
  }

  /**
   * Begins a transaction that reads one snapshot, taken at its first read.
   *
   * @return the transaction; closing it releases the snapshot
   */
  public AsyncDatabaseTransaction readOnlyTransaction() {
    return runner.begin(new TransactionAttempt(runner.core, true, CascadeTiming.IMMEDIATE));
  }

  /**
   * Exports the session, for {@link #mergeSession} on another client.
   *
   * @return the token; empty if the session is empty or disabled
   */
  public String sessionToken() {
    return runner.core.sessionToken();
  }

  /**
   * Merges another client's session, so that later reads see everything that client has seen.
   *
   * @param token the other client's {@link #sessionToken}
   * @throws dev.themisdb.client.errors.ConfigurationException if the token is malformed or sessions
   *     are disabled
   */
  public void mergeSession(String token) {
    runner.core.mergeSession(token);
  }

  /** Resets the session. */
  public void forgetSession() {
    runner.core.forgetSession();
  }

  /**
   * Stops the background refresh and releases connections. Later calls fail. Requests that are
   * queued or in flight complete, but are not retried. A client with a password first waits up to
   * two seconds to log out.
   */
  @Override
  public void close() {
    runner.close();
  }

  /**
   * Opens a feed of future changes to a collection.
   *
   * @param collection the collection
   * @return the feed
   */
  public AsyncChangeFeed changes(String collection) {
    return changes(collection, ChangeFeedOptions.DEFAULT);
  }

  /**
   * The changes to a collection: at least once, and in order for each entity. An overwritten put is
   * skipped once the history has lost it, unless the collection has the option {@code
   * changeImages}. A blocking feed sends its first request at once, and an asynchronous one when it
   * is opened or read.
   *
   * @param collection the collection
   * @param options the start position and filters
   * @return the feed, which fails with {@link dev.themisdb.client.errors.PositionExpiredException}
   *     if it cannot continue without a gap
   */
  public AsyncChangeFeed changes(String collection, ChangeFeedOptions options) {
    return changes(Collections.singletonList(collection), options);
  }

  /**
   * Every revision in several collections of a namespace, in commit order.
   *
   * @param collections the collections, which all need the option {@code changeImages}
   * @param options the start position and filters
   * @return the feed
   */
  public AsyncChangeFeed changes(List<String> collections, ChangeFeedOptions options) {
    return new AsyncChangeFeed(runner, new ChangeReader(runner.core, collections, options));
  }

  /**
   * Fetches a node's current view of the nodes, shards and token table.
   *
   * @return the topology
   */
  public CompletableFuture<Topology> topology() {
    return topology(CallOptions.DEFAULT);
  }

  /**
   * Fetches a node's current view of the nodes, shards and token table.
   *
   * @param options the call options
   * @return the topology
   */
  public CompletableFuture<Topology> topology(CallOptions options) {
    return runner.run(() -> ClusterFlows.topology(runner.core, options));
  }

  /**
   * Checks whether a node is ready. An unready or unreachable node is reported, not thrown.
   *
   * @return the health of an arbitrary node
   */
  public CompletableFuture<NodeHealth> health() {
    return health(CallOptions.DEFAULT);
  }

  /**
   * Checks whether a node is ready. An unready or unreachable node is reported, not thrown.
   *
   * @param options the call options
   * @return the health of an arbitrary node
   */
  public CompletableFuture<NodeHealth> health(CallOptions options) {
    return runner.run(() -> ClusterFlows.health(runner.core, null, options));
  }

  /**
   * Checks whether a node is ready. An unready or unreachable node is reported, not thrown.
   *
   * @param endpoint the node's URL
   * @param options the call options
   * @return the node's health
   */
  public CompletableFuture<NodeHealth> health(String endpoint, CallOptions options) {
    return runner.run(() -> ClusterFlows.health(runner.core, endpoint, options));
  }

  /**
   * Reads the metrics of one node.
   *
   * @return Prometheus' text format
   */
  public CompletableFuture<String> metrics() {
    return metrics(CallOptions.DEFAULT);
  }

  /**
   * Reads the metrics of one node.
   *
   * @param options the call options
   * @return Prometheus' text format
   */
  public CompletableFuture<String> metrics(CallOptions options) {
    return runner.run(() -> ClusterFlows.metrics(runner.core, options));
  }

  /**
   * Appends points to a time series.
   *
   * @param collection a collection of model timeseries
   * @param tags the tags that identify the series
   * @param points the points, each with its {@code time} and its fields
   * @return the number of points appended
   */
  public CompletableFuture<Long> appendPoints(
      String collection, Map<String, String> tags, List<? extends Map<String, ?>> points) {
    return appendPoints(collection, tags, points, CallOptions.DEFAULT);
  }

  /**
   * Appends points to a time series.
   *
   * <p>The series and the collection are created on first write. Points may arrive late and in any
   * order. The last value wins for each series, time and field, so appending is idempotent. Large
   * inputs are split into several requests; if one fails, the earlier ones remain written.
   *
   * @param collection a collection of model timeseries
   * @param tags the tags that identify the series
   * @param points the points, each with its {@code time} and fields. A time is a temporal value
   *     such as {@code Instant}, epoch milliseconds, or an ISO 8601 string; a field is a number,
   *     string or boolean
   * @param options the call options; the timeout applies to all points
   * @return the number of points appended
   */
  public CompletableFuture<Long> appendPoints(
      String collection,
      Map<String, String> tags,
      List<? extends Map<String, ?>> points,
      CallOptions options) {
    return runner.run(() -> PointsFlows.append(runner.core, collection, tags, points, options));
  }

  /**
   * Appends points to the time series identified by their tag fields.
   *
   * @param collection a collection of model timeseries
   * @param tags the names of the fields that are tags
   * @param points the points, each with its {@code time}, its tags and its fields
   * @return the number of points appended
   */
  public CompletableFuture<Long> appendPoints(
      String collection, List<String> tags, List<? extends Map<String, ?>> points) {
    return appendPoints(collection, tags, points, CallOptions.DEFAULT);
  }

  /**
   * Appends points to the time series identified by their tag fields.
   *
   * @param collection a collection of model timeseries
   * @param tags the names of the fields that are tags
   * @param points the points, each with its {@code time}, its tags and its fields
   * @param options the call options; the timeout applies to all points
   * @return the number of points appended
   */
  public CompletableFuture<Long> appendPoints(
      String collection,
      List<String> tags,
      List<? extends Map<String, ?>> points,
      CallOptions options) {
    return runner.run(() -> PointsFlows.append(runner.core, collection, tags, points, options));
  }

  /**
   * Appends points to a time series in the given namespace.
   *
   * @param namespace the namespace
   * @param collection a collection of model timeseries
   * @param tags the tags that identify the series
   * @param points the points, each with its {@code time} and its fields
   * @return the number of points appended
   */
  public CompletableFuture<Long> appendPoints(
      String namespace,
      String collection,
      Map<String, String> tags,
      List<? extends Map<String, ?>> points) {
    return appendPoints(collection, tags, points, CallOptions.DEFAULT.within(namespace));
  }

  /**
   * Appends points to the time series identified by their tag fields, in the given namespace.
   *
   * @param namespace the namespace
   * @param collection a collection of model timeseries
   * @param tags the names of the fields that are tags
   * @param points the points, each with its {@code time}, its tags and its fields
   * @return the number of points appended
   */
  public CompletableFuture<Long> appendPoints(
      String namespace,
      String collection,
      List<String> tags,
      List<? extends Map<String, ?>> points) {
    return appendPoints(collection, tags, points, CallOptions.DEFAULT.within(namespace));
  }

  /**
   * Reads all points of a collection in the given namespace.
   *
   * @param namespace the namespace
   * @param collection a collection of model timeseries
   * @return the series that have points, each once
   */
  public CompletableFuture<List<SeriesFound>> queryPoints(String namespace, String collection) {
    return queryPoints(collection, CallOptions.DEFAULT.within(namespace));
  }

  /**
   * Reads points, or aggregates over time windows, in the given namespace.
   *
   * @param namespace the namespace
   * @param collection a collection of model timeseries
   * @param arguments the filters and windows
   * @return the series that have points, each once
   */
  public CompletableFuture<List<SeriesFound>> queryPoints(
      String namespace, String collection, QueryPointsOptions arguments) {
    return queryPoints(collection, arguments, CallOptions.DEFAULT.within(namespace));
  }

  /**
   * Appends columnar points to a time series.
   *
   * @param collection a collection of model timeseries
   * @param tags the tags that identify the series
   * @param columns {@code time} and each field, as arrays (such as {@code long[]} and {@code
   *     double[]}) or lists of equal length
   * @return the number of points appended
   */
  public CompletableFuture<Long> appendPoints(
      String collection, Map<String, String> tags, Map<String, ?> columns) {
    return appendPoints(collection, tags, columns, CallOptions.DEFAULT);
  }

  /**
   * Appends columnar points to a time series.
   *
   * @param collection a collection of model timeseries
   * @param tags the tags that identify the series
   * @param columns {@code time} and each field, as arrays (such as {@code long[]} and {@code
   *     double[]}) or lists of equal length
   * @param options the call options
   * @return the number of points appended
   */
  public CompletableFuture<Long> appendPoints(
      String collection, Map<String, String> tags, Map<String, ?> columns, CallOptions options) {
    return runner.run(() -> PointsFlows.append(runner.core, collection, tags, columns, options));
  }

  @Override
  public String toString() {
    String urls = String.join(", ", endpoints());
    return "AsyncThemisClient[" + urls + ", namespace " + namespace() + "]";
  }
}
