package dev.themisdb.client;

import dev.themisdb.client.core.AsyncDriver;
import dev.themisdb.client.core.ChangeReader;
import dev.themisdb.client.core.CollectionRef;
import dev.themisdb.client.core.Core;
import dev.themisdb.client.core.Options;
import dev.themisdb.client.core.Step;
import dev.themisdb.client.core.TransactionAttempt;
import dev.themisdb.client.generated.Model;
import dev.themisdb.client.transport.Endpoint;
import dev.themisdb.client.transport.Transport;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A ThemisDB cluster, for programs that do not wait: every call answers with a future.
 *
 * <p>One client serves a whole process; it keeps connections, the topology and the retry budget.
 * Close it, or use it in a try-with-resources statement. Every call takes a timeout in its options
 * (the client's by default) as a limit that retries never exceed, and fails with the exceptions of
 * {@link dev.themisdb.client.errors}. Its twin is {@link ThemisClient}.
 *
 * <p>A client sees its own writes, and nothing older than what it has read before, whichever
 * replicas answer: it keeps a session, unless {@link ClientBuilder#sessions} says otherwise, and
 * {@link #sessionToken} hands it to another client.
 *
 * <p>Cancelling a future that a call returned (or ending it in another way) gives up what is in
 * flight for it. Futures complete on threads of the common pool; a program that blocks them should
 * use the {@code Async} methods of {@link CompletableFuture} with an executor of its own.
 */
public final class AsyncThemisClient extends AsyncQueryCalls implements AutoCloseable {

  private final Core core;
  private final AsyncDriver driver;

  /**
   * Makes a client of a cluster.
   *
   * @param endpoints URLs of one or more nodes; the others are found through the topology
   * @param namespace where collections are looked for, unless a call says otherwise
   * @param timeout for a call, retries and waits included
   * @param maxRetries retries of a call after its first attempt
   * @throws dev.themisdb.client.errors.ConfigurationException when this cannot work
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
   * Makes a client with the default options.
   *
   * @param endpoints URLs of one or more nodes; the others are found through the topology
   * @throws dev.themisdb.client.errors.ConfigurationException when this cannot work
   */
  public AsyncThemisClient(List<String> endpoints) {
    this(builder().endpoints(endpoints));
  }

  /**
   * Makes a client with the default options.
   *
   * @param endpoint URL of a node, or several separated by commas; the others are found through the
   *     topology
   * @throws dev.themisdb.client.errors.ConfigurationException when it is none
   */
  public AsyncThemisClient(String endpoint) {
    this(builder().endpoints(ClientBuilder.addresses(endpoint)));
  }

  /**
   * Makes a client of the cluster that the environment variable THEMIS_URL names, else of a node on
   * this machine.
   *
   * @throws dev.themisdb.client.errors.ConfigurationException when the variable holds no URL
   */
  public AsyncThemisClient() {
    this(builder());
  }

  private AsyncThemisClient(ClientBuilder<AsyncThemisClient> builder) {
    this(builder.options(), builder.chosenTransport());
  }

  private AsyncThemisClient(Options options, Transport transport) {
    this.core = new Core(options);
    this.driver = new AsyncDriver(core, transport);
  }

  /**
   * Starts from the default options.
   *
   * @return a builder
   */
  public static ClientBuilder<AsyncThemisClient> builder() {
    return new ClientBuilder<>(AsyncThemisClient::new);
  }

  /**
   * The endpoints that the client was made with.
   *
   * @return their URLs
   */
  public List<String> endpoints() {
    return core.options().endpoints().stream().map(Endpoint::url).toList();
  }

  /**
   * The namespace of calls that name none.
   *
   * @return its name
   */
  public String namespace() {
    return core.options().namespace();
  }

  /**
   * A collection, for calls that are all about it. Nothing is sent; the first write makes it, if it
   * does not exist.
   *
   * @param name the collection's name
   * @return its handle, which finds the model itself; a new collection is of documents, unless the
   *     client has another model
   * @throws dev.themisdb.client.errors.InvalidUrnException when it can be none
   */
  public AsyncCollectionHandle collection(String name) {
    return new AsyncCollectionHandle(
        this, new CollectionRef(usualModel(), namespace(), name, true));
  }

  /** What a handle takes a collection for until it knows. */
  String usualModel() {
    String model = core.options().model();
    return model == null ? "document" : model;
  }

  /**
   * A collection, for calls that are all about it.
   *
   * @param model the model: relational, document, graph, vector or timeseries
   * @param name the collection's name
   * @return its handle
   * @throws dev.themisdb.client.errors.InvalidUrnException when it can be none
   */
  public AsyncCollectionHandle collection(String model, String name) {
    return new AsyncCollectionHandle(this, new CollectionRef(model, namespace(), name, false));
  }

  /**
   * A collection, for calls that are all about it.
   *
   * @param model the model
   * @param name the collection's name
   * @return its handle
   * @throws dev.themisdb.client.errors.InvalidUrnException when it can be none
   */
  public AsyncCollectionHandle collection(Model model, String name) {
    return collection(model.wire(), name);
  }

  /**
   * Runs a function in a serializable transaction, and commits. After a conflict the function runs
   * again, so it should have no effects outside the transaction. Its exception discards the writes
   * and is the call's, unless it may stem from inconsistent reads: that is a conflict too. An error
   * whose outcome is unknown is never followed by a rerun.
   *
   * @param <T> what the function comes to
   * @param function reads and writes through the transaction that it is given
   * @return the function's value
   */
  public <T> CompletableFuture<T> runTransaction(
      Function<AsyncTransaction, ? extends CompletionStage<T>> function) {
    return runTransaction(function, TransactionOptions.DEFAULT);
  }

  /**
   * The same within other limits, at which it fails with {@code TransactionConflictException}.
   *
   * @param <T> what the function comes to
   * @param function reads and writes through the transaction that it is given
   * @param options the limits
   * @return the function's value
   */
  public <T> CompletableFuture<T> runTransaction(
      Function<AsyncTransaction, ? extends CompletionStage<T>> function,
      TransactionOptions options) {
    return new AsyncTransactionRun<>(this, function, options).begin();
  }

  /**
   * Begins one attempt at a transaction. Prefer {@code runTransaction}, which handles conflicts.
   *
   * @return the transaction; nothing is written unless it is committed
   */
  public AsyncTransaction transaction() {
    return new AsyncTransaction(this, new TransactionAttempt(core, false), true);
  }

  /**
   * Begins a transaction that reads one snapshot, taken at its first read.
   *
   * @return the transaction; closing it releases the snapshot
   */
  public AsyncTransaction readOnlyTransaction() {
    return new AsyncTransaction(this, new TransactionAttempt(core, true), true);
  }

  /**
   * What this client has seen, for {@link #mergeSession} of another one.
   *
   * @return a text; empty when it has seen nothing, or keeps no session
   */
  public String sessionToken() {
    return core.sessionToken();
  }

  /**
   * Takes over what another client has seen: from now on, this client's reads see it, too.
   *
   * @param token what that client's {@link #sessionToken} said
   * @throws dev.themisdb.client.errors.ConfigurationException when it is no such text, or this
   *     client keeps no session
   */
  public void mergeSession(String token) {
    core.mergeSession(token);
  }

  /** Begins a new session, as a client does that has seen nothing. */
  public void forgetSession() {
    core.forgetSession();
  }

  /**
   * Stops the background refresh and lets go of connections. Further calls fail; those on their way
   * send nothing more. A client with a password first waits up to two seconds for its logout.
   */
  @Override
  public void close() {
    driver.close();
  }

  /**
   * The changes to a collection from now on.
   *
   * @param collection the collection
   * @return the feed
   */
  public AsyncChangeFeed changes(String collection) {
    return changes(collection, ChangeFeedOptions.DEFAULT);
  }

  /**
   * The changes to a collection: at least once, and in order for each entity. A put that was
   * overwritten before it is read is skipped in favor of the later change, unless the collection
   * has the option {@code changeImages}. The first request is sent by {@link AsyncChangeFeed#open},
   * or when a change is asked for.
   *
   * @param collection the collection
   * @param options where to begin, and which changes to deliver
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
   * @param options where to begin, and which changes to deliver
   * @return the feed
   */
  public AsyncChangeFeed changes(List<String> collections, ChangeFeedOptions options) {
    return new AsyncChangeFeed(this, new ChangeReader(core, collections, options));
  }

  @Override
  Core core() {
    return core;
  }

  @Override
  <T> CompletableFuture<T> run(Supplier<Step<T>> flow) {
    return driver.run(flow);
  }

  @Override
  public String toString() {
    return "AsyncThemisClient["
        + String.join(", ", endpoints())
        + ", namespace "
        + namespace()
        + "]";
  }
}
