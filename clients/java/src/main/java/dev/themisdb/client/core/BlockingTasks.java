package dev.themisdb.client.core;

import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;

/** Runs work on the SDK's daemon threads, which neither starve the common pool nor wait for it. */
public final class BlockingTasks {

  /** Runs each task at once, on an idle thread or a new one. */
  public static final Executor THREADS =
      Executors.newCachedThreadPool(
          task -> {
            Thread thread = new Thread(task, "themis-blocking");
            thread.setDaemon(true);
            return thread;
          });

  private BlockingTasks() {}

  /**
   * Starts a task.
   *
   * @param <R> the result type
   * @param work the task
   * @return its result; completing or cancelling the future interrupts the task
   */
  public static <R> CompletableFuture<R> start(Callable<R> work) {
    CompletableFuture<R> result = new CompletableFuture<>();
    FutureTask<R> task =
        new FutureTask<>(work) {
          @Override
          protected void set(R value) {
            super.set(value);
            result.complete(value);
          }

          @Override
          protected void setException(Throwable error) {
            super.setException(error);
            result.completeExceptionally(error);
          }
        };
    var unused = result.whenComplete((value, error) -> task.cancel(true));
    THREADS.execute(task);
    return result;
  }
}
