package dev.themisdb.client;

import com.fasterxml.jackson.core.type.TypeReference;
import dev.themisdb.client.core.RerunPolicy;
import dev.themisdb.client.core.TransactionAttempt;
import dev.themisdb.client.errors.ConfigurationException;
import dev.themisdb.client.generated.Model;
import java.util.Map;
import java.util.function.Function;

/**
 * A serializable transaction. Its writes are buffered, and take effect together on commit or not at
 * all.
 */
public final class Transaction extends TransactionCalls implements AutoCloseable {

  private final ThemisClient client;
  final TransactionAttempt attempt;
  private final boolean isExplicit;

  Transaction(ThemisClient client, TransactionAttempt attempt, boolean isExplicit) {
    this.client = client;
    this.attempt = attempt;
    this.isExplicit = isExplicit;
  }

  @Override
  <T> QueryResult<T> statement(
      String text, TypeReference<T> rowType, Map<String, ?> params, QueryOptions options) {
    return client.run(() -> attempt.query(text, rowType, params, options));
  }

  /** Retries a function until it commits, fails permanently, or reaches a limit. */
  static <T> T run(
      ThemisClient client, Function<Transaction, T> function, TransactionOptions options) {
    RerunPolicy policy = new RerunPolicy(client.core(), options);
    try {
      return runAttempts(client, function, policy);
    } finally {
      policy.stopHeartbeat();
    }
  }

  private static void startHeartbeat(Runnable renewals) {
    Thread thread = new Thread(renewals, "themis-heartbeat");
    thread.setDaemon(true);
    // A closed client also fails the attempt's own requests, which report it.
    thread.setUncaughtExceptionHandler(
        (ended, error) ->
            System.getLogger(Transaction.class.getPackageName())
                .log(System.Logger.Level.DEBUG, "a reservation is not renewed", error));
    thread.start();
  }

  private static <T> T runAttempts(
      ThemisClient client, Function<Transaction, T> function, RerunPolicy policy) {
    while (true) {
      TransactionAttempt attempt =
          policy.nextAttempt(renewals -> startHeartbeat(() -> client.run(renewals)));
      try {
        T value = attempt.enclosing(() -> function.apply(new Transaction(client, attempt, false)));
        client.run(attempt::commit);
        return value;
      } catch (RuntimeException | AssertionError error) {
        if (!client.run(() -> policy.shouldRerun(attempt, error))) {
          throw error;
        }
      } finally {
        attempt.end();
      }
    }
  }

  /**
   * Returns a collection handle bound to this transaction. Its model is looked up.
   *
   * @param name the collection's name
   * @return its handle
   */
  public TransactionCollection collection(String name) {
    return new TransactionCollection(client, attempt.collection(null, name));
  }

  /**
   * Returns a typed collection handle.
   *
   * @param <T> the document type
   * @param name the collection name
   * @param type the document type
   * @return the handle
   */
  public <T> TypedTransactionCollection<T> collection(String name, Class<T> type) {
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
  public <T> TypedTransactionCollection<T> collection(String name, TypeReference<T> type) {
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
  public TransactionCollection collection(String model, String name) {
    return new TransactionCollection(client, attempt.collection(model, name));
  }

  /**
   * Returns a collection handle bound to this transaction.
   *
   * @param model the model
   * @param name the collection's name
   * @return its handle
   */
  public TransactionCollection collection(Model model, String name) {
    return collection(model.wire(), name);
  }

  /**
   * Applies the writes, and ends the transaction whether or not that succeeds. Fails with {@code
   * TransactionConflictException} if something that it read has changed; then nothing was written.
   *
   * @throws ConfigurationException within {@code runTransaction}, which commits by itself
   */
  public void commit() {
    if (!isExplicit) {
      throw new ConfigurationException(
          "commit() must not be called inside runTransaction, which commits automatically");
    }
    client.run(attempt::commit);
  }

  /** Ends the transaction. Writes that were not committed are discarded. */
  @Override
  public void close() {
    attempt.end();
    if (attempt.holdsToken()) {
      client.run(attempt::release);
    }
  }
}
