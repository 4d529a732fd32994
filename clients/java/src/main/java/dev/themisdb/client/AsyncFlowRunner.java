package dev.themisdb.client;

import dev.themisdb.client.core.AsyncDriver;
import dev.themisdb.client.core.CallDefaults;
import dev.themisdb.client.core.Core;
import dev.themisdb.client.core.Options;
import dev.themisdb.client.core.Step;
import dev.themisdb.client.core.TransactionAttempt;
import dev.themisdb.client.transport.Transport;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Runs the flows of a core as futures. Every asynchronous class of the API stands on it. */
final class AsyncFlowRunner {

  final Core core;
  private final AsyncDriver driver;

  /** In a transaction, its calls: one that fails unobserved aborts the commit. */
  private final @Nullable Queue<WatchedFuture<?>> watched;

  AsyncFlowRunner(Options options, Transport transport) {
    this.core = new Core(options);
    this.driver = new AsyncDriver(core, transport);

    this.watched = null;
  }

  private AsyncFlowRunner(
      AsyncFlowRunner shared, Core core, @Nullable Queue<WatchedFuture<?>> watched) {
    this.core = core;
    this.driver = shared.driver;

    this.watched = watched;
  }

  /** Returns a runner with other defaults on the same connections. */
  AsyncFlowRunner view(CallDefaults defaults) {
    return view(new Core(core, defaults));
  }

  /** Returns a runner for a view of the same core. */
  AsyncFlowRunner view(Core view) {
    return new AsyncFlowRunner(this, view, null);
  }

  <T> CompletableFuture<T> run(Supplier<Step<T>> flow) {
    if (watched == null) {
      return core.started().start(() -> resume(flow));
    }
    WatchedFuture<T> call = WatchedFuture.of(resume(flow));
    watched.add(call);
    return call;
  }

  AsyncDatabaseTransaction begin(TransactionAttempt attempt) {
    return new AsyncDatabaseTransaction(attempt, watching());
  }

  /** Returns the runner for one attempt at a transaction. */
  AsyncFlowRunner watching() {
    return new AsyncFlowRunner(this, core, new ConcurrentLinkedQueue<>());
  }

  /** Commits, unless a call has failed unobserved. */
  Step<Boolean> commitFlow(TransactionAttempt attempt) {
    Queue<WatchedFuture<?>> calls = Objects.requireNonNull(watched);
    return attempt.commit(() -> calls.forEach(WatchedFuture::throwIfUnobserved));
  }

  CompletableFuture<Void> commit(TransactionAttempt attempt) {
    return core.started().start(() -> resume(() -> commitFlow(attempt).withoutValue()));
  }

  void rollback(TransactionAttempt attempt) {
    attempt.end();
    var unused = resume(attempt::release);
  }

  <T> CompletableFuture<T> transaction(
      Function<AsyncDatabaseTransaction, ? extends CompletionStage<T>> function,
      TransactionOptions options) {
    return core.started().start(() -> new AsyncTransactionRun<>(this, function, options).begin());
  }

  /** Runs a part of a transaction that has started, also while the database closes. */
  <T> CompletableFuture<T> resume(Supplier<Step<T>> flow) {
    return driver.run(flow);
  }

  void close() {
    driver.close();
  }
}
