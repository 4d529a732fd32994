package dev.themisdb.client;

import dev.themisdb.client.core.RerunPolicy;
import dev.themisdb.client.core.Step;
import dev.themisdb.client.core.TransactionAttempt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Retries a transaction function until it commits, fails permanently, or reaches a limit. No commit
 * or attempt starts after the result is cancelled.
 */
final class AsyncTransactionRun<T> {

  private final AsyncFlowRunner runner;
  private final Function<AsyncDatabaseTransaction, ? extends CompletionStage<T>> function;
  private final RerunPolicy policy;
  private final CompletableFuture<T> result = new CompletableFuture<>();

  AsyncTransactionRun(
      AsyncFlowRunner runner,
      Function<AsyncDatabaseTransaction, ? extends CompletionStage<T>> function,
      TransactionOptions options) {
    this.runner = runner;
    this.function = function;
    this.policy = new RerunPolicy(runner.core, options);
  }

  /** Begins an attempt, and returns the result of the whole run. */
  CompletableFuture<T> begin() {
    try {
      attempt(
          policy.nextAttempt(
              renewals -> {
                var unused = runner.resume(renewals);
              }));
    } catch (RuntimeException | Error error) {
      result.completeExceptionally(error);
    }
    return result;
  }

  private void attempt(TransactionAttempt attempt) {
    AsyncFlowRunner watching = runner.watching();
    var transaction = new AsyncDatabaseTransaction(attempt, watching);
    var unusedEnd =
        result.whenComplete(
            (value, error) -> {
              policy.stopHeartbeat();
              transaction.close();
            });
    Consumer<Throwable> failed = error -> rerunOrFail(attempt, error);
    try {
      var unused =
          attempt
              .enclosing(() -> function.apply(transaction))
              .whenComplete(
                  (value, error) -> {
                    if (error == null) {
                      run(
                          () -> watching.commitFlow(attempt),
                          done -> result.complete(value),
                          failed);
                    } else {
                      failed.accept(error);
                    }
                  });
    } catch (RuntimeException | AssertionError error) {
      failed.accept(error);
    }
  }

  private void rerunOrFail(TransactionAttempt attempt, Throwable error) {
    run(
        () -> policy.shouldRerun(attempt, error),
        again -> {
          if (again) {
            var unused = begin();
          } else {
            fail(error);
          }
        },
        this::fail);
  }

  private void fail(Throwable error) {
    Throwable cause = error.getCause();
    result.completeExceptionally(
        error instanceof CompletionException && cause != null ? cause : error);
  }

  private void run(
      Supplier<Step<Boolean>> flow, Consumer<Boolean> next, Consumer<Throwable> failed) {
    if (result.isDone()) {
      return;
    }
    CompletableFuture<Boolean> step = runner.resume(flow);
    var unusedCancel = result.whenComplete((value, error) -> step.cancel(true));
    var unused =
        step.whenComplete(
            (value, error) -> {
              if (error == null) {
                next.accept(value);
              } else {
                failed.accept(error);
              }
            });
  }
}
