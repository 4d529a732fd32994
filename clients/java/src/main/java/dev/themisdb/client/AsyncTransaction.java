package dev.themisdb.client;

import com.fasterxml.jackson.core.type.TypeReference;
import dev.themisdb.client.core.Step;
import dev.themisdb.client.core.TransactionAttempt;
import dev.themisdb.client.errors.ConfigurationException;
import dev.themisdb.client.generated.Model;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;

/**
 * A serializable transaction. Its writes are buffered, and take effect together on commit or not at
 * all. Its calls may run concurrently, but all must have completed before the commit. A failed call
 * aborts the transaction unless the application waits for it or handles its error.
 */
public final class AsyncTransaction extends AsyncTransactionCalls implements AutoCloseable {

  private final AsyncThemisClient client;
  final TransactionAttempt attempt;
  private final boolean isExplicit;
  private final Queue<WatchedFuture<?>> calls = new ConcurrentLinkedQueue<>();

  AsyncTransaction(AsyncThemisClient client, TransactionAttempt attempt, boolean isExplicit) {
    this.client = client;
    this.attempt = attempt;
    this.isExplicit = isExplicit;
  }

  /**
   * Returns a collection handle bound to this transaction. Its model is looked up.
   *
   * @param name the collection's name
   * @return its handle
   */
  public AsyncTransactionCollection collection(String name) {
    return new AsyncTransactionCollection(this, attempt.collection(null, name));
  }

  /**
   * Returns a typed collection handle.
   *
   * @param <T> the document type
   * @param name the collection name
   * @param type the document type
   * @return the handle
   */
  public <T> AsyncTypedTransactionCollection<T> collection(String name, Class<T> type) {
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
  public <T> AsyncTypedTransactionCollection<T> collection(String name, TypeReference<T> type) {
    return collection(name).as(type);
  }

  /**
   * Returns a collection handle bound to this transaction.
   *
   * @param model the model: relational, document, graph, vector or timeseries
   * @param name the collection's name
   * @return its handle
   */
  @Override
  public AsyncTransactionCollection collection(String model, String name) {
    return new AsyncTransactionCollection(this, attempt.collection(model, name));
  }

  /**
   * Returns a collection handle bound to this transaction.
   *
   * @param model the model
   * @param name the collection's name
   * @return its handle
   */
  public AsyncTransactionCollection collection(Model model, String name) {
    return collection(model.wire(), name);
  }

  /**
   * Applies the writes, and ends the transaction whether or not that succeeds. Fails with {@code
   * TransactionConflictException} if something that it read has changed; then nothing was written.
   *
   * @return completes when the writes are durable
   * @throws ConfigurationException within {@code runTransaction}, which commits by itself
   */
  public CompletableFuture<Void> commit() {
    if (!isExplicit) {
      throw new ConfigurationException(
          "commit() must not be called inside runTransaction, which commits automatically");
    }
    return client.run(() -> commitFlow().withoutValue());
  }

  /** Ends the transaction. Writes that were not committed are discarded. */
  @Override
  public void close() {
    attempt.end();
    var unused = client.run(attempt::release);
  }

  @Override
  <T> CompletableFuture<QueryResult<T>> statement(
      String text, TypeReference<T> rowType, Map<String, ?> params, QueryOptions options) {
    return run(() -> attempt.query(text, rowType, params, options));
  }

  /** Starts a call whose failure, if unobserved, aborts the commit. */
  <T> CompletableFuture<T> run(Supplier<Step<T>> flow) {
    WatchedFuture<T> call = WatchedFuture.of(client.run(flow));
    calls.add(call);
    return call;
  }

  /** Commits, unless a call has failed unnoticed. */
  Step<Boolean> commitFlow() {
    return attempt.commit(() -> calls.forEach(WatchedFuture::throwIfUnobserved));
  }
}
