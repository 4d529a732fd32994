// Generated from Database by `python -m tools.codegen`: do not edit.

package dev.themisdb.client;

import com.fasterxml.jackson.core.type.TypeReference;
import dev.themisdb.client.core.Provisioning;
import dev.themisdb.client.generated.QueryPlan;
import dev.themisdb.client.generated.Undo;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * A connection to one namespace, from {@link Themis}. It is thread-safe: share one in the
 * application, and close it at exit.
 */
public final class AsyncDatabase implements AutoCloseable {

  private final AsyncThemisClient client;
  private final Runnable onClose;

  AsyncDatabase(AsyncThemisClient client, Runnable onClose) {
    this.client = client;
    this.onClose = onClose;
  }

  /**
   * Returns the namespace.
   *
   * @return its name
   */
  public String namespace() {
    return client.namespace();
  }

  /**
   * Returns a collection of maps, without sending a request.
   *
   * @param name the collection's name
   * @return the collection
   */
  public AsyncDocumentCollection<Map<String, Object>> collection(String name) {
    return client.collection(name);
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
    return client.collection(name, type);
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
    return client.collection(name, type);
  }

  /**
   * Runs a query that has no bind parameters.
   *
   * @param text the AQL
   * @return the rows, as maps, lists and scalars
   */
  public CompletableFuture<QueryResult<Object>> query(String text) {
    return query(text, Map.of());
  }

  /**
   * Runs a query and fetches all rows. A query that writes is retried with an idempotency key, and
   * applies once.
   *
   * @param text the AQL
   * @param params the bind parameters
   * @return the rows, as maps, lists and scalars
   */
  public CompletableFuture<QueryResult<Object>> query(String text, Map<String, ?> params) {
    return query(text, params, RowOptions.of(Object.class));
  }

  /**
   * Runs a query, with a row type and options.
   *
   * @param <T> the row type
   * @param text the AQL
   * @param params the bind parameters
   * @param options the options
   * @return the rows
   */
  public <T> CompletableFuture<QueryResult<T>> query(
      String text, Map<String, ?> params, RowOptions<T> options) {
    return client.query(text, options.type, params, options.query);
  }

  /**
   * Streams a query that has no bind parameters.
   *
   * @param text the AQL
   * @return the rows, as maps, lists and scalars
   */
  public AsyncRowIterator<Object> stream(String text) {
    return stream(text, Map.of());
  }

  /**
   * Runs a query and fetches its rows lazily. The iterator must be closed or exhausted.
   *
   * @param text the AQL
   * @param params the bind parameters
   * @return the rows, as maps, lists and scalars
   */
  public AsyncRowIterator<Object> stream(String text, Map<String, ?> params) {
    return stream(text, params, RowOptions.of(Object.class));
  }

  /**
   * Streams a query, with a row type and options.
   *
   * @param <T> the row type
   * @param text the AQL
   * @param params the bind parameters
   * @param options the options
   * @return the rows
   */
  public <T> AsyncRowIterator<T> stream(String text, Map<String, ?> params, RowOptions<T> options) {
    return client.stream(text, options.type, params, options.query);
  }

  /**
   * Explains a query that has no bind parameters.
   *
   * @param text the AQL
   * @return its execution plan
   */
  public CompletableFuture<QueryPlan> explain(String text) {
    return explain(text, Map.of());
  }

  /**
   * Explains a query.
   *
   * @param text the AQL
   * @param params the bind parameters
   * @return its execution plan
   */
  public CompletableFuture<QueryPlan> explain(String text, Map<String, ?> params) {
    return explain(text, params, QueryOptions.DEFAULT);
  }

  /**
   * Explains a query, with options.
   *
   * @param text the AQL
   * @param params the bind parameters
   * @param options the options
   * @return its execution plan
   */
  public CompletableFuture<QueryPlan> explain(
      String text, Map<String, ?> params, QueryOptions options) {
    return client.explain(text, params, options);
  }

  /**
   * Runs a script that has no bind parameters.
   *
   * @param text the AQL
   * @return the rows, as maps, lists and scalars
   */
  public CompletableFuture<QueryResult<Object>> runScript(String text) {
    return runScript(text, Map.of());
  }

  /**
   * Runs several statements as one transaction, in one request.
   *
   * @param text the AQL
   * @param params the bind parameters
   * @return the rows, as maps, lists and scalars
   */
  public CompletableFuture<QueryResult<Object>> runScript(String text, Map<String, ?> params) {
    return runScript(text, params, RowOptions.of(Object.class));
  }

  /**
   * Runs a script, with a row type and options.
   *
   * @param <T> the row type
   * @param text the AQL
   * @param params the bind parameters
   * @param options the options
   * @return the rows
   */
  public <T> CompletableFuture<QueryResult<T>> runScript(
      String text, Map<String, ?> params, RowOptions<T> options) {
    return client.runScript(text, options.type, params, options.query);
  }

  /**
   * Runs a read-only SQL statement that has no parameters.
   *
   * @param text one SELECT, in DuckDB's dialect
   * @return the rows, as maps
   */
  public CompletableFuture<QueryResult<Object>> sql(String text) {
    return sql(text, List.of());
  }

  /**
   * Runs a read-only SQL statement and fetches all rows. Each collection is a table.
   *
   * @param text one SELECT, in DuckDB's dialect
   * @param params the values of {@code $1}, {@code $2} and so on
   * @return the rows, as maps
   */
  public CompletableFuture<QueryResult<Object>> sql(String text, List<?> params) {
    return sql(text, params, RowOptions.of(Object.class));
  }

  /**
   * Runs a read-only SQL statement, with a row type and options.
   *
   * @param <T> the row type
   * @param text one SELECT, in DuckDB's dialect
   * @param params the values of {@code $1}, {@code $2} and so on
   * @param options the options
   * @return the rows
   */
  public <T> CompletableFuture<QueryResult<T>> sql(
      String text, List<?> params, RowOptions<T> options) {
    return client.sql(text, options.type, params, options.query);
  }

  /**
   * Runs a read-only SQL statement and fetches its rows lazily.
   *
   * @param <T> the row type
   * @param text one SELECT, in DuckDB's dialect
   * @param params the values of {@code $1}, {@code $2} and so on
   * @param options the options
   * @return an iterator that the caller must close or exhaust
   */
  public <T> AsyncRowIterator<T> sqlStream(String text, List<?> params, RowOptions<T> options) {
    return client.sqlStream(text, options.type, params, options.query);
  }

  /**
   * Runs a function in a serializable transaction. The function runs again after a conflict, so it
   * should have no other effects. If it fails, nothing is written.
   *
   * @param <T> the result type
   * @param function the body of the transaction
   * @return the function's result, after the commit
   */
  public <T> CompletableFuture<T> transaction(
      Function<AsyncDatabaseTransaction, ? extends CompletionStage<T>> function) {
    return transaction(function, TransactionOptions.DEFAULT);
  }

  /**
   * Runs a function in a serializable transaction, with options.
   *
   * @param <T> the result type
   * @param function the body of the transaction
   * @param options the options
   * @return the function's result, after the commit
   */
  public <T> CompletableFuture<T> transaction(
      Function<AsyncDatabaseTransaction, ? extends CompletionStage<T>> function,
      TransactionOptions options) {
    return client.runTransaction(function, options);
  }

  /**
   * Takes back a write, keeps later edits, and waits until that is done. Fails with {@code
   * UndoFailedException} if a later write conflicts; then nothing was written.
   *
   * @param writeId the id of the write
   * @return the finished undo
   */
  public CompletableFuture<Undo> undo(String writeId) {
    return undo(writeId, UndoWriteOptions.DEFAULT);
  }

  /**
   * Takes back a write, with optional arguments.
   *
   * @param writeId the id of the write
   * @param arguments the optional arguments
   * @return the finished undo, or the preview of a dry run
   */
  public CompletableFuture<Undo> undo(String writeId, UndoWriteOptions arguments) {
    return undo(writeId, arguments, CallOptions.DEFAULT);
  }

  /**
   * Takes back a write, with call options. If the timeout passes first, the job goes on.
   *
   * @param writeId the id of the write
   * @param arguments the optional arguments
   * @param options the call options
   * @return the finished undo, or the preview of a dry run
   */
  public CompletableFuture<Undo> undo(
      String writeId, UndoWriteOptions arguments, CallOptions options) {
    return client.runner.run(
        () -> Provisioning.undo(client.runner.core, writeId, arguments, options));
  }

  /**
   * Draws from a sequence.
   *
   * @param sequence the sequence's name
   * @return 1, 2, 3 and so on
   */
  public CompletableFuture<Long> nextValue(String sequence) {
    return nextValue(sequence, CallOptions.DEFAULT);
  }

  /**
   * Draws from a sequence, with options.
   *
   * @param sequence the sequence's name
   * @param options the options
   * @return 1, 2, 3 and so on
   */
  public CompletableFuture<Long> nextValue(String sequence, CallOptions options) {
    return client.nextValue(sequence, options);
  }

  /**
   * Opens one change feed for several collections. They need the option {@code changeImages}.
   *
   * @param collections their names
   * @return the feed, which must be closed
   */
  public AsyncChangeFeed changes(List<String> collections) {
    return changes(collections, ChangeFeedOptions.DEFAULT);
  }

  /**
   * Opens one change feed for several collections, with options.
   *
   * @param collections their names
   * @param options the options
   * @return the feed, which must be closed
   */
  public AsyncChangeFeed changes(List<String> collections, ChangeFeedOptions options) {
    return client.changes(collections, options);
  }

  /**
   * Returns a view with other defaults. It shares the connections and the session, and closing it
   * has no effect.
   *
   * @param options a namespace, a timeout, a consistency or a maximum lag; others are an error
   * @return the view
   */
  public AsyncDatabase withOptions(ConnectOptions options) {
    var view = new AsyncThemisClient(client.runner.view(options.viewDefaults()));
    return new AsyncDatabase(view, () -> {});
  }

  /**
   * Returns a view that acts for an end user: it has the rights of the role, in this namespace, and
   * no others. It shares the connections and sends no request, so make one for each request that
   * you serve. Closing it has no effect. Its cursors, transactions and idempotency keys belong to
   * that end user.
   *
   * @param role a role of the namespace. The client's user needs it with {@code --act-as}, or is an
   *     admin
   * @param user identifies the end user, who need not be a user of the cluster
   * @param attributes any JSON values, which policies read by their names
   * @return the view
   */
  public AsyncDatabase actingAs(String role, String user, Map<String, ?> attributes) {
    return actingAs(List.of(role), user, attributes);
  }

  /**
   * Returns a view that acts for an end user in several roles, whose rights add up.
   *
   * @param roles at least one role of the namespace
   * @param user identifies the end user
   * @param attributes any JSON values, which policies read by their names
   * @return the view
   */
  public AsyncDatabase actingAs(List<String> roles, String user, Map<String, ?> attributes) {
    return new AsyncDatabase(client.actingAs(roles, user, attributes), () -> {});
  }

  /**
   * Exports the session.
   *
   * @return a token for {@link #mergeSession} in another process
   */
  public String sessionToken() {
    return client.sessionToken();
  }

  /**
   * Makes later reads see everything that another session has seen.
   *
   * @param token the other's {@link #sessionToken}
   */
  public void mergeSession(String token) {
    client.mergeSession(token);
  }

  /**
   * Returns the administration of collections, users, jobs and the cluster.
   *
   * @return its methods
   */
  public AsyncAdmin admin() {
    return new AsyncAdmin(client);
  }

  /**
   * Returns the client underneath, for conditional batches and URNs.
   *
   * @return a client with the same connections
   */
  public AsyncThemisClient client() {
    return client;
  }

  /**
   * Refuses new calls, waits for those that were started, such as a {@code putMany} or a
   * transaction, and releases the connections and a local node. It ends feeds and cursors, and
   * stops waiting after a whole timeout without any response.
   */
  @Override
  public void close() {
    onClose.run();
  }
}
