package dev.themisdb.client.core;

import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Orders the concurrent calls of a transaction. Calls by key overlap. A statement runs alone,
 * because it reads and changes the whole write buffer.
 */
final class CallScheduler {

  private CompletableFuture<Void> allCalls = CompletableFuture.allOf();
  private CompletableFuture<Void> barrier = allCalls;

  /** Runs a call in its turn; {@code end} has returned before a waiting call begins. */
  <T> Step<T> run(boolean isAlone, Supplier<Step<T>> flow, Consumer<@Nullable Throwable> end) {
    CompletableFuture<Boolean> ended = new CompletableFuture<>();
    CompletableFuture<Void> turn = enqueue(isAlone, ended);
    return Step.observed(
        () ->
            turn.isDone()
                ? flow.get()
                : Step.after(new Effect.Wait(turn.thenApply(none -> true)), go -> flow.get()),
        error -> {
          end.accept(error);
          ended.complete(true);
        });
  }

  private synchronized CompletableFuture<Void> enqueue(
      boolean isAlone, CompletableFuture<Boolean> ended) {
    CompletableFuture<Void> turn = isAlone ? allCalls : barrier;
    allCalls = CompletableFuture.allOf(allCalls, ended);
    // Calls that wait for a statement keep their order too.
    if (isAlone || !turn.isDone()) {
      barrier = allCalls;
    }
    return turn;
  }
}
