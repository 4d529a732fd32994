package dev.themisdb.client.core;

import dev.themisdb.client.transport.Request;
import dev.themisdb.client.transport.Response;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An I/O action that a flow requests. A driver executes it, by blocking or with futures.
 *
 * @param <E> the type of its result
 */
@SuppressWarnings("unused") // E ties an effect to what its flow is resumed with
public sealed interface Effect<E> {

  /**
   * Carry out one exchange. Fails with TransportFailure.
   *
   * @param request what to send
   * @param timeoutNanos for the exchange
   */
  record Send(Request request, long timeoutNanos) implements Effect<Response> {}

  /**
   * Wait. Results in true.
   *
   * @param nanos how long
   */
  record Sleep(long nanos) implements Effect<Boolean> {}

  /**
   * Wait for other flows. Results in true.
   *
   * @param turn completes when this flow may go on; the driver may cancel it
   */
  record Wait(CompletableFuture<Boolean> turn) implements Effect<Boolean> {}

  /**
   * See to it that a load of the topology has been tried; concurrent ones are one.
   *
   * @param timeoutNanos for waiting
   * @param isRefresh whether to replace the topology; otherwise one that has just arrived will do
   */
  record LoadTopology(long timeoutNanos, boolean isRefresh) implements Effect<Boolean> {}

  /**
   * Ask the user's token callback. The driver keeps the token in the core, before anybody else can
   * ask. Results in the same, or in nothing when there was none in time (which a callback that
   * blocks the calling thread cannot be held to).
   *
   * @param stale the token that was refused, null at first
   * @param timeoutNanos for waiting
   */
  record FetchToken(@Nullable String stale, long timeoutNanos) implements Effect<Optional<String>> {
    @Override
    public String toString() {
      return "FetchToken";
    }
  }

  /**
   * Run flows side by side.
   *
   * @param <T> what each comes to
   * @param flows what to run
   * @param parallel how many at once at most
   */
  record Gather<T>(List<Supplier<Step<T>>> flows, int parallel)
      implements Effect<List<Outcome<T>>> {}

  /**
   * Run flows as somebody has them, some side by side. Results in true once there are no others and
   * all have ended.
   *
   * @param <T> what each comes to
   * @param source the next flow, null when there is none any more; throws nothing
   * @param ended is told what each came to; throws nothing. Both are called by one thread at a
   *     time, and by the one that waits, if one does
   * @param parallel how many at once at most
   */
  record Pump<T>(
      Supplier<@Nullable Supplier<Step<T>>> source, Consumer<Outcome<T>> ended, int parallel)
      implements Effect<Boolean> {}

  /**
   * What a flow that was gathered came to: a value or an error.
   *
   * @param <T> the value's type
   * @param value the value, null if it failed
   * @param error why it failed, null if it did not
   */
  record Outcome<T>(@Nullable T value, @Nullable Throwable error) {}
}
