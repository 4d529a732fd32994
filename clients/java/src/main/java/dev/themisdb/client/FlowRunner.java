package dev.themisdb.client;

import dev.themisdb.client.core.CallDefaults;
import dev.themisdb.client.core.Core;
import dev.themisdb.client.core.Options;
import dev.themisdb.client.core.RerunPolicy;
import dev.themisdb.client.core.Step;
import dev.themisdb.client.core.SyncDriver;
import dev.themisdb.client.core.TransactionAttempt;
import dev.themisdb.client.transport.Transport;
import java.util.function.Function;
import java.util.function.Supplier;

/** Runs the flows of a core by blocking. Every blocking class of the API stands on it. */
final class FlowRunner {

  final Core core;
  private final SyncDriver driver;

  /**
   * Whether its calls belong to a transaction that has started, and so go on while the database
   * closes.
   */
  private final boolean isOfTransaction;

  FlowRunner(Options options, Transport transport) {
    this.core = new Core(options);
    this.driver = new SyncDriver(core, transport);
    this.isOfTransaction = false;
  }

  private FlowRunner(Core core, SyncDriver driver, boolean isOfTransaction) {
    this.isOfTransaction = isOfTransaction;
    this.core = core;
    this.driver = driver;
  }

  /** Returns a runner with other defaults on the same connections. */
  FlowRunner view(CallDefaults defaults) {
    return view(new Core(core, defaults));
  }

  /** Returns a runner for a view of the same core. */
  FlowRunner view(Core view) {
    return new FlowRunner(view, driver, false);
  }

  <T> T run(Supplier<Step<T>> flow) {
    return isOfTransaction ? driver.run(flow) : core.started().run(() -> driver.run(flow));
  }

  DatabaseTransaction begin(TransactionAttempt attempt) {
    return new DatabaseTransaction(attempt, this);
  }

  void commit(TransactionAttempt attempt) {
    run(attempt::commit);
  }

  void rollback(TransactionAttempt attempt) {
    attempt.end();
    if (attempt.holdsToken()) {
      run(attempt::release);
    }
  }

  /** Reruns a function until it commits, fails permanently, or reaches a limit. */
  <T> T transaction(Function<DatabaseTransaction, T> function, TransactionOptions options) {
    return core.started()
        .run(
            () -> {
              RerunPolicy policy = new RerunPolicy(core, options);
              try {
                return new FlowRunner(core, driver, true).runAttempts(function, policy);
              } finally {
                policy.stopHeartbeat();
              }
            });
  }

  private <T> T runAttempts(Function<DatabaseTransaction, T> function, RerunPolicy policy) {
    while (true) {
      TransactionAttempt attempt = policy.nextAttempt(this::startHeartbeat);
      try {
        T value = attempt.enclosing(() -> function.apply(begin(attempt)));
        commit(attempt);
        return value;
      } catch (RuntimeException | AssertionError error) {
        if (!run(() -> policy.shouldRerun(attempt, error))) {
          throw error;
        }
      } finally {
        attempt.end();
      }
    }
  }

  private void startHeartbeat(Supplier<Step<Boolean>> renewals) {
    Thread thread = new Thread(() -> run(renewals), "themis-heartbeat");
    thread.setDaemon(true);
    // A closed client also fails the attempt's own requests, which report it.
    thread.setUncaughtExceptionHandler(
        (ended, error) ->
            System.getLogger(FlowRunner.class.getPackageName())
                .log(System.Logger.Level.DEBUG, "a reservation is not renewed", error));
    thread.start();
  }

  void close() {
    driver.close();
  }
}
