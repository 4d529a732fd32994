package dev.themisdb.client.core;

import dev.themisdb.client.generated.Operation;
import dev.themisdb.client.transport.Request;
import dev.themisdb.client.transport.Response;
import dev.themisdb.client.transport.Transport;
import dev.themisdb.client.transport.TransportFailure;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Tells a long statement from a node that hangs, by probing the node until it has responded. */
final class LivenessWatch {

  private static final Duration WAIT_MAX = Duration.ofDays(1);
  private static final int PROBES_PER_TIMEOUT = 6;

  private final Transport transport;
  private final Request probe;
  private final long intervalNanos;
  private final AtomicInteger silentIntervals = new AtomicInteger();
  private final CompletableFuture<Response> result = new CompletableFuture<>();

  private LivenessWatch(Transport transport, Effect.WatchedSend send) {
    this.transport = transport;
    this.probe =
        new Request(
            "GET", send.request().endpoint(), Operation.GET_LIVE.path(), Map.of(), new byte[0]);
    this.intervalNanos = send.silenceNanos() / PROBES_PER_TIMEOUT;
  }

  /** Sends the request. Cancelling the future aborts it. */
  static CompletableFuture<Response> sendAsync(Transport transport, Effect.WatchedSend send) {
    LivenessWatch watch = new LivenessWatch(transport, send);
    CompletableFuture<Response> sent = transport.sendAsync(send.request(), WAIT_MAX);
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
            .thenRunAsync(this::check);
    var unused2 = result.whenComplete((response, error) -> timer.cancel(false));
  }

  private void check() {
    if (silentIntervals.incrementAndGet() >= PROBES_PER_TIMEOUT) {
      result.completeExceptionally(
          new TransportFailure(TransportFailure.Kind.TIMEOUT, "the node stopped responding", true));
      return;
    }
    scheduleCheck();
    var unused =
        transport
            .sendAsync(probe, Duration.ofNanos(intervalNanos))
            .thenRun(() -> silentIntervals.set(0));
  }
}
