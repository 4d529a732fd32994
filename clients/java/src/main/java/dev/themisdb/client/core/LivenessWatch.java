package dev.themisdb.client.core;

import dev.themisdb.client.transport.Response;
import dev.themisdb.client.transport.Transport;
import dev.themisdb.client.transport.TransportFailure;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** Tells a long statement from a node that hangs, by probing the node until it has responded. */
final class LivenessWatch {

  static final long WAIT_NANOS_MAX = Duration.ofDays(1).toNanos();
  private static final long SILENCE_NANOS_MIN = 10_000_000_000L;
  private static final int PROBES_PER_TIMEOUT = 6;

  private final Transport transport;
  private final Effect.WatchedSend send;
  private final long intervalNanos;
  private final AtomicInteger silentIntervals = new AtomicInteger();
  private final CompletableFuture<Response> result = new CompletableFuture<>();

  private LivenessWatch(Transport transport, Effect.WatchedSend send) {
    this.transport = transport;
    this.send = send;
    this.intervalNanos = send.silenceNanos() / PROBES_PER_TIMEOUT;
  }

  /** How long an attempt waits for a node that answers no probe; null if it is not probed. */
  static @Nullable Long silenceNanos(Core core, Call call, boolean mayFailOver) {
    long silence = Math.max(core.options.retry().attemptTimeout().toNanos(), SILENCE_NANOS_MIN);
    if (mayFailOver && core.router.isCluster() && silence < call.timeoutNanos) {
      return silence;
    }
    return call.outlastsTimeout ? call.timeoutNanos : null;
  }

  /** Sends the request. Cancelling the future aborts it. */
  static CompletableFuture<Response> sendAsync(Transport transport, Effect.WatchedSend send) {
    LivenessWatch watch = new LivenessWatch(transport, send);
    CompletableFuture<Response> sent =
        transport.sendAsync(send.request(), Duration.ofNanos(send.timeoutNanos()));
    var unused =
        sent.whenComplete(
            (response, error) -> {
              if (error == null) {
                watch.result.complete(response);
              } else {
                watch.result.completeExceptionally(error);
              }
            });
    var unused2 = watch.result.whenComplete((response, error) -> sent.cancel(true));
    watch.scheduleCheck();
    return watch.result;
  }

  /** Sends the request and blocks. An interrupt aborts it. */
  static Response send(Transport transport, Effect.WatchedSend send) throws Exception {
    CompletableFuture<Response> response = sendAsync(transport, send);
    try {
      return response.get();
    } catch (ExecutionException e) {
      throw e.getCause() instanceof Exception cause ? cause : e;
    } finally {
      response.cancel(true);
    }
  }

  private void scheduleCheck() {
    CompletableFuture<Boolean> timer = new CompletableFuture<>();
    var unused =
        timer
            .completeOnTimeout(true, intervalNanos, TimeUnit.NANOSECONDS)
            .thenRunAsync(this::check, BlockingTasks.THREADS);
    var unused2 = result.whenComplete((response, error) -> timer.cancel(false));
  }

  private void check() {
    if (silentIntervals.incrementAndGet() >= PROBES_PER_TIMEOUT) {
      result.completeExceptionally(
          new TransportFailure(TransportFailure.Kind.TIMEOUT, "the node stopped responding", true));
      return;
    }
    try {
      var unused =
          send.probes()
              .probe(transport, send.request().endpoint(), intervalNanos)
              .thenRun(() -> silentIntervals.set(0));
    } finally {
      // Only now, so that a slow client does not count its own delay as the node's silence.
      scheduleCheck();
    }
  }
}
