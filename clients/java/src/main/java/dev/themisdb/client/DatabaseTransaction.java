package dev.themisdb.client;

import com.fasterxml.jackson.core.type.TypeReference;
import dev.themisdb.client.core.ClassReference;
import dev.themisdb.client.core.CollectionFlows;
import dev.themisdb.client.core.TransactionAttempt;
import java.util.List;
import java.util.Map;

/**
 * One attempt at a serializable transaction. Its writes take effect together, and its reads see
 * them.
 *
 * <p>Asynchronous calls may run concurrently, but all must have completed before the commit. One
 * that fails aborts the transaction, unless the application waits for it or handles its error.
 */
public final class DatabaseTransaction implements AutoCloseable {

  private final TransactionAttempt attempt;
  private final FlowRunner runner;

  DatabaseTransaction(TransactionAttempt attempt, FlowRunner runner) {
    this.attempt = attempt;
    this.runner = runner;
  }

  /**
   * Returns a collection of maps, without sending a request.
   *
   * @param name the collection's name
   * @return the collection
   */
  public DocumentCollection<Map<String, Object>> collection(String name) {
    return collection(name, new TypeReference<Map<String, Object>>() {});
  }

  /**
   * Returns a typed collection, without sending a request.
   *
   * @param <T> the document type
   * @param name the collection's name
   * @param type the document type
   * @return the collection
   */
  public <T> DocumentCollection<T> collection(String name, Class<T> type) {
    return collection(name, ClassReference.ofDocument(type));
  }

  /**
   * Returns a collection of a generic type, such as {@code Box<Line>}.
   *
   * @param <T> the document type
   * @param name the collection's name
   * @param type the document type
   * @return the collection
   */
  public <T> DocumentCollection<T> collection(String name, TypeReference<T> type) {
    return new DocumentCollection<>(attempt.collection(name, type), runner);
  }

  /**
   * Binds a collection to this transaction, keeping its type and namespace. Iteration, feeds,
   * indexes, searches and time series are not supported there.
   *
   * @param <T> the document type
   * @param collection a collection of the same connection, which acts for the same end user, if
   *     any; another is refused with {@code ConfigurationException}
   * @return the collection in this transaction
   */
  public <T> DocumentCollection<T> collection(DocumentCollection<T> collection) {
    return new DocumentCollection<>(collection.flows.within(attempt), runner);
  }

  /**
   * Applies up to 10,000 updates by key in one request, each as a single one would be. If one
   * fails, as with {@code EntityNotFoundException}, none is applied.
   *
   * @param collection a collection of the database or of this transaction
   * @param updates the changes by key: a string, a UUID or an integer
   * @return their number
   */
  public long updateMany(DocumentCollection<?> collection, Map<?, Update> updates) {
    return updateMany(collection, updates, UpdateOptions.DEFAULT);
  }

  /**
   * Applies updates by key in one request, with options.
   *
   * @param collection a collection of the database or of this transaction
   * @param updates the changes by key: a string, a UUID or an integer
   * @param options the options, without a condition
   * @return their number
   */
  public long updateMany(
      DocumentCollection<?> collection, Map<?, Update> updates, UpdateOptions options) {
    List<Map<String, ?>> changes =
        updates.values().stream().<Map<String, ?>>map(Update::toWire).toList();
    CollectionFlows<?> flows = collection.flows.within(attempt);
    return runner.run(
        () -> flows.updateMany(updates.keySet(), changes, options.upsert, options.write));
  }

  /**
   * Runs a query that has no bind parameters in this transaction.
   *
   * @param text the AQL
   * @return the rows, as maps, lists and scalars
   */
  public QueryResult<Object> query(String text) {
    return query(text, Map.of());
  }

  /**
   * Runs a query in this transaction.
   *
   * @param text the AQL
   * @param params the bind parameters
   * @return the rows, as maps, lists and scalars
   */
  public QueryResult<Object> query(String text, Map<String, ?> params) {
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
  public <T> QueryResult<T> query(String text, Map<String, ?> params, RowOptions<T> options) {
    return runner.run(() -> attempt.query(text, options.type, params, options.query));
  }

  /**
   * Draws from a sequence. A rollback or a rerun does not give the number back.
   *
   * @param sequence the sequence's name
   * @return 1, 2, 3 and so on
   */
  public long nextValue(String sequence) {
    return nextValue(sequence, CallOptions.DEFAULT);
  }

  /**
   * Draws from a sequence, with options.
   *
   * @param sequence the sequence's name
   * @param options the options
   * @return 1, 2, 3 and so on
   */
  public long nextValue(String sequence, CallOptions options) {
    return runner.run(() -> attempt.nextValue(sequence, options));
  }

  /**
   * Applies the writes, and ends the transaction whether or not that succeeds. Fails with {@code
   * TransactionConflictException} if something that it read has changed; then nothing was written.
   * A transaction's function must not call it.
   */
  public void commit() {
    attempt.checkUnmanaged("commit");
    runner.commit(attempt);
  }

  /** Discards the writes, and ends the transaction. A transaction's function must not call it. */
  public void rollback() {
    attempt.checkUnmanaged("rollback");
    runner.rollback(attempt);
  }

  /** Rolls back, unless the transaction has ended. */
  @Override
  public void close() {
    runner.rollback(attempt);
  }
}
