package dev.themisdb.client;

import com.fasterxml.jackson.core.type.TypeReference;
import dev.themisdb.client.core.CallDefaults;
import dev.themisdb.client.core.ChangeReader;
import dev.themisdb.client.core.CollectionRef;
import dev.themisdb.client.core.Core;
import dev.themisdb.client.core.Options;
import dev.themisdb.client.core.Step;
import dev.themisdb.client.core.SyncDriver;
import dev.themisdb.client.core.TransactionAttempt;
import dev.themisdb.client.generated.Model;
import dev.themisdb.client.transport.Endpoint;
import dev.themisdb.client.transport.Transport;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A blocking, thread-safe ThemisDB client.
 *
 * <p>Share one client per process and close it when done; it holds the connections, the topology
 * and the retry budget. Each call has a timeout that includes retries, and fails with an exception
 * from {@link dev.themisdb.client.errors}. {@link AsyncThemisClient} is the asynchronous
 * equivalent.
 *
 * <p>The client's session guarantees read-your-writes and monotonic reads on any replica, unless
 * disabled with {@link ClientBuilder#sessions}. Use {@link #sessionToken} to pass it to another
 * client.
 *
 * <p>Interrupting a waiting thread aborts its request: the call throws {@link
 * dev.themisdb.client.errors.CallInterruptedException} with the interrupt flag set.
 */
public final class ThemisClient extends QueryCalls implements AutoCloseable {

  private final Core core;
  private final SyncDriver driver;

  /**
   * Creates a client.
   *
   * @param endpoints URLs of one or more nodes; the others are discovered from the topology
   * @param namespace the default namespace
   * @param timeout the timeout per call, including retries and backoff
   * @param maxRetries the maximum number of retries per call
   * @throws dev.themisdb.client.errors.ConfigurationException if an argument is invalid
   */
  public ThemisClient(List<String> endpoints, String namespace, Duration timeout, int maxRetries) {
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
  public ThemisClient(List<String> endpoints) {
    this(builder().endpoints(endpoints));
  }

  /**
   * Creates a client with the default options.
   *
   * @param endpoint URL of a node, or several separated by commas; the others are discovered from
   *     the topology
   * @throws dev.themisdb.client.errors.ConfigurationException if a URL is invalid
   */
  public ThemisClient(String endpoint) {
    this(builder().endpoints(ClientBuilder.addresses(endpoint)));
  }

  /**
   * Creates a client for the URLs in the environment variable THEMIS_URL, or for a local node if it
   * is unset.
   *
   * @throws dev.themisdb.client.errors.ConfigurationException if the variable contains an invalid
   *     URL
   */
  public ThemisClient() {
    this(builder());
  }

  private ThemisClient(ClientBuilder<ThemisClient> builder) {
    this(builder.options(), builder.resolveTransport());
  }

  private ThemisClient(Options options, Transport transport) {
    this.core = new Core(options);
    this.driver = new SyncDriver(core, transport);
  }

  private ThemisClient(ThemisClient shared, CallDefaults defaults) {
    this.core = new Core(shared.core, defaults);
    this.driver = shared.driver;
  }

  /** Returns a client with other defaults on the same connections. */
  ThemisClient view(CallDefaults defaults) {
    return new ThemisClient(this, defaults);
  }

  /**
   * Creates a builder with the default options.
   *
   * @return a builder
   */
  public static ClientBuilder<ThemisClient> builder() {
    return new ClientBuilder<>(ThemisClient::new);
  }

  /**
   * Returns the configured endpoints.
   *
   * @return their URLs
   */
  public List<String> endpoints() {
    return core.options().endpoints().stream().map(Endpoint::url).toList();
  }

  /**
   * Returns the default namespace.
   *
   * @return its name
   */
  public String namespace() {
    return core.options().namespace();
  }

  /**
   * Returns a collection handle without sending a request. The first write creates the collection
   * if needed.
   *
   * @param name the collection's name
   * @return a handle that resolves the model itself; a new collection gets the client's default
   *     model
   * @throws dev.themisdb.client.errors.InvalidUrnException if the name is invalid
   */
  public CollectionHandle collection(String name) {
    return new CollectionHandle(this, new CollectionRef(defaultModel(), namespace(), name, true));
  }

  /** The model that a handle assumes until it has resolved the actual one. */
  String defaultModel() {
    String model = core.options().model();
    return model == null ? "document" : model;
  }

  /**
   * Returns a typed collection handle.
   *
   * @param <T> the document type
   * @param name the collection name
   * @param type the document type
   * @return the handle
   */
  public <T> TypedCollection<T> collection(String name, Class<T> type) {
    return collection(name).as(type);
  }

  /**
   * Returns a collection handle with a generic document type, such as {@code Box<Line>}.
   *
   * @param <T> the document type
   * @param name the collection name
   * @param type the document type
   * @return the handle
   */
  public <T> TypedCollection<T> collection(String name, TypeReference<T> type) {
    return collection(name).as(type);
  }

  /**
   * Returns a handle for a collection with a known model.
   *
   * @param model the model: relational, document, graph, vector or timeseries
   * @param name the collection's name
   * @return its handle
   * @throws dev.themisdb.client.errors.InvalidUrnException if the name is invalid
   */
  public CollectionHandle collection(String model, String name) {
    return new CollectionHandle(this, new CollectionRef(model, namespace(), name, false));
  }

  /**
   * Returns a handle for a collection with a known model.
   *
   * @param model the model
   * @param name the collection's name
   * @return its handle
   * @throws dev.themisdb.client.errors.InvalidUrnException if the name is invalid
   */
  public CollectionHandle collection(Model model, String name) {
    return collection(model.wire(), name);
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
  public <T> T runTransaction(Function<Transaction, T> function) {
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
  public <T> T runTransaction(Function<Transaction, T> function, TransactionOptions options) {
    return Transaction.run(this, function, options);
  }

  /**
   * Begins one attempt at a transaction. Prefer {@code runTransaction}, which handles conflicts.
   *
   * @return the transaction; nothing is written unless it is committed
   */
  public Transaction transaction() {
    return new Transaction(this, new TransactionAttempt(core, false, null), true);
  }

  /**
   * Begins one attempt at a transaction with a cascade timing.
   *
   * @param cascades when its deletes cascade
   * @return the transaction; nothing is written unless it is committed
   */
  public Transaction transaction(CascadeTiming cascades) {
    return new Transaction(this, new TransactionAttempt(core, false, cascades), true);
  }

  /**
   * Begins a transaction that reads one snapshot, taken at its first read.
   *
   * @return the transaction; closing it releases the snapshot
   */
  public Transaction readOnlyTransaction() {
    return new Transaction(this, new TransactionAttempt(core, true, null), true);
  }

  /**
   * Exports the session, for {@link #mergeSession} on another client.
   *
   * @return the token; empty if the session is empty or disabled
   */
  public String sessionToken() {
    return core.sessionToken();
  }

  /**
   * Merges another client's session, so that later reads see everything that client has seen.
   *
   * @param token the other client's {@link #sessionToken}
   * @throws dev.themisdb.client.errors.ConfigurationException if the token is malformed or sessions
   *     are disabled
   */
  public void mergeSession(String token) {
    core.mergeSession(token);
  }

  /** Resets the session. */
  public void forgetSession() {
    core.forgetSession();
  }

  /**
   * Stops the background refresh and releases connections. Later calls fail, and in-flight calls
   * send no further requests. A client with a password first waits up to two seconds to log out.
   */
  @Override
  public void close() {
    driver.close();
  }

  /**
   * Opens a feed of future changes to a collection.
   *
   * @param collection the collection
   * @return the feed
   */
  public ChangeFeed changes(String collection) {
    return changes(collection, ChangeFeedOptions.DEFAULT);
  }

  /**
   * The changes to a collection: at least once, and in order for each entity. A put that was
   * overwritten before it is read is skipped in favor of the later change, unless the collection
   * has the option {@code changeImages}. The first request is sent at once.
   *
   * @param collection the collection
   * @param options the start position and filters
   * @return the feed, which fails with {@link dev.themisdb.client.errors.PositionExpiredException}
   *     if it cannot continue without a gap
   */
  public ChangeFeed changes(String collection, ChangeFeedOptions options) {
    return changes(Collections.singletonList(collection), options);
  }

  /**
   * Every revision in several collections of a namespace, in commit order.
   *
   * @param collections the collections, which all need the option {@code changeImages}
   * @param options the start position and filters
   * @return the feed
   */
  public ChangeFeed changes(List<String> collections, ChangeFeedOptions options) {
    return new ChangeFeed(this, new ChangeReader(core, collections, options));
  }

  @Override
  Core core() {
    return core;
  }

  @Override
  <T> T run(Supplier<Step<T>> flow) {
    return driver.run(flow);
  }

  @Override
  public String toString() {
    return "ThemisClient[" + String.join(", ", endpoints()) + ", namespace " + namespace() + "]";
  }
}
