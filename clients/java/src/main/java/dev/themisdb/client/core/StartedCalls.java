package dev.themisdb.client.core;

import dev.themisdb.client.errors.ClientClosedException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The calls and transactions that closing a database waits for. Thread-safe. */
@SuppressWarnings("CollectionUndefinedEquality") // futures are compared by identity
public final class StartedCalls {

  private final ActiveCalls calls = new ActiveCalls();

  /** A future is done before its callbacks run, so one of them can close the database. */
  private final Set<CompletableFuture<?>> pending = ConcurrentHashMap.newKeySet();

  private final LongAdder responses = new LongAdder();

  /** Set while a thread runs a call, whose callbacks may make further ones. */
  private final ThreadLocal<@Nullable Boolean> isInCall = new ThreadLocal<>();

  StartedCalls() {}

  /** Runs a blocking call; throws ClientClosedException if the database is closing. */
  public <T> T run(Supplier<T> call) {
    if (isInCall.get() != null) {
      return call.get();
    }
    if (!calls.enter()) {
      throw new ClientClosedException();
    }
    isInCall.set(true);
    try {
      return call.get();
    } finally {
      isInCall.set(null);
      calls.leave();
    }
  }

  /** Starts an asynchronous call, which fails if the database is closing. */
  public <T> CompletableFuture<T> start(Supplier<CompletableFuture<T>> call) {
    if (!calls.enter()) {
      return CompletableFuture.failedFuture(new ClientClosedException());
    }
    CompletableFuture<T> result;
    try {
      result = call.get();
    } catch (RuntimeException | Error e) {
      calls.leave();
      throw e;
    }
    pending.add(result);
    calls.leave();
    var unused = result.whenComplete((value, error) -> pending.remove(result));
    return result;
  }

  void recordResponse() {
    responses.increment();
  }

  /**
   * Refuses new calls, and waits for the others, which report their own errors. It gives up after a
   * time without any response, because they may be waiting for this very thread.
   */
  void finish(Duration patience) {
    CompletableFuture<Boolean> ended =
        calls
            .close()
            .thenCompose(
                drained -> CompletableFuture.allOf(pending.toArray(CompletableFuture<?>[]::new)))
            .handle((nothing, error) -> true);
    long seen = -1;
    while (isInCall.get() == null && !ended.isDone() && seen != responses.sum()) {
      seen = responses.sum();
      ended.copy().completeOnTimeout(false, patience.toNanos(), TimeUnit.NANOSECONDS).join();
    }
  }
}
