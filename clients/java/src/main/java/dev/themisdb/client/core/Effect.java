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
   * Sends one request. Fails with TransportFailure.
   *
   * @param request the request
   * @param timeoutNanos the request timeout
   */
  record Send(Request request, long timeoutNanos) implements Effect<Response> {}

  /**
   * Sends one request, and waits for as long as its node is alive. Fails with TransportFailure.
   *
   * @param request the request
   * @param silenceNanos how long the node may leave probes unanswered
   * @param timeoutNanos how long a node that answers them may take
   * @param probes the client's probes
   */
  record WatchedSend(Request request, long silenceNanos, long timeoutNanos, LivenessProbes probes)
      implements Effect<Response> {}

  /**
   * Sleeps, then yields true.
   *
   * @param nanos the duration
   */
  record Sleep(long nanos) implements Effect<Boolean> {}

  /**
   * Waits for other flows, then yields true.
   *
   * @param turn completes when this flow may continue; the driver may cancel it
   */
  record Wait(CompletableFuture<Boolean> turn) implements Effect<Boolean> {}

  /**
   * Attempts to load the topology. Concurrent loads are coalesced.
   *
   * @param timeoutNanos the maximum wait
   * @param isRefresh whether to replace the topology; otherwise one that has just arrived will do
   */
  record LoadTopology(long timeoutNanos, boolean isRefresh) implements Effect<Boolean> {}

  /**
   * Calls the token provider and stores the token in the core. Yields the token, or empty on
   * timeout. The timeout cannot interrupt a provider that blocks the calling thread.
   *
   * @param stale the rejected token, or null on first use
   * @param timeoutNanos the maximum wait
   */
  record FetchToken(@Nullable String stale, long timeoutNanos) implements Effect<Optional<String>> {
    @Override
    public String toString() {
      return "FetchToken";
    }
  }

  /**
   * Runs flows concurrently.
   *
   * @param <T> the result type
   * @param flows the flows
   * @param parallel the maximum concurrency
   */
  record Gather<T>(List<Supplier<Step<T>>> flows, int parallel)
      implements Effect<List<Outcome<T>>> {}

  /**
   * Runs flows concurrently as a source produces them. Yields true when all have finished.
   *
   * @param <T> the result type
   * @param source supplies the next flow, or null when exhausted; must not throw
   * @param ended receives each outcome; must not throw. Neither callback is invoked concurrently,
   *     and the blocking driver invokes both on the calling thread
   * @param parallel the maximum concurrency
   */
  record Pump<T>(
      Supplier<@Nullable Supplier<Step<T>>> source, Consumer<Outcome<T>> ended, int parallel)
      implements Effect<Boolean> {}

  /**
   * The value or error of a finished flow.
   *
   * @param <T> the value's type
   * @param value the value, null if it failed
   * @param error why it failed, null if it did not
   */
  record Outcome<T>(@Nullable T value, @Nullable Throwable error) {}
}
