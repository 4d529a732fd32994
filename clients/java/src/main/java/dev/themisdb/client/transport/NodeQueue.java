package dev.themisdb.client.transport;

import dev.themisdb.client.core.BlockingTasks;
import dev.themisdb.client.transport.TransportFailure.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;

/**
 * The calls for one node. One thread at a time sends what is queued, and the calls that arrive
 * meanwhile form its next batch.
 */
final class NodeQueue {

  private static final int PARTS_MAX = 64;

  /** How long calls go alone after a proxy has refused a batch. */
  private static final Duration PAUSE = Duration.ofMinutes(1);

  private static final Set<Integer> TRANSIENT_STATUSES = Set.of(401, 429, 502, 503, 504);

  private final HttpTransport transport;
  private final Endpoint endpoint;
  private final Set<Part> queued = new LinkedHashSet<>();

  /** Queued or in flight. */
  private int calls;

  private boolean isDraining;
  private volatile int partsMax;
  private volatile long pausedUntil = System.nanoTime();

  NodeQueue(HttpTransport transport, Endpoint endpoint) {
    this.transport = transport;
    this.endpoint = endpoint;
  }

  /** Learns how many parts the node takes; a proxy may drop the header. */
  Response observe(Response response) {
    String limit = response.header("themis-multiplex");
    try {
      partsMax = limit == null ? 0 : Math.min(Integer.parseInt(limit), PARTS_MAX);
    } catch (NumberFormatException e) {
      partsMax = 0;
    }
    return response;
  }

  /** Begins a call, which must end with {@link #leave}. Returns null if it goes alone. */
  synchronized @Nullable Part enter(Request request, long deadline) {
    Part part = calls > 0 && isSupported() ? Part.of(request, deadline) : null;
    calls++;
    if (part != null) {
      queued.add(part);
      schedule();
    }
    return part;
  }

  /** Ends a call. If its part is not sent yet, it never will be. */
  void leave(@Nullable Part part) {
    if (part != null && !part.outcome.isDone()) {
      part.outcome.cancel(false);
    }
    synchronized (this) {
      calls--;
      queued.remove(part);
      schedule();
    }
  }

  private boolean isSupported() {
    return partsMax > 0 && System.nanoTime() - pausedUntil >= 0;
  }

  private boolean maySend() {
    return !queued.isEmpty() && calls - queued.size() < transport.poolSize();
  }

  private void schedule() {
    if (!isDraining && maySend()) {
      var unused = BlockingTasks.start(Executors.callable(this::drain));
      isDraining = true;
    }
  }

  private void drain() {
    do {
      flush();
    } while (keepsDraining());
  }

  private synchronized boolean keepsDraining() {
    isDraining = maySend();
    return isDraining;
  }

  /** Hands the queued calls to the pool, as far as there is room. */
  private void flush() {
    for (Batch batch : take()) {
      try {
        send(batch);
      } catch (RuntimeException | Error e) {
        batch.failRest(e);
      }
    }
  }

  /** Returns the batches to send, which no later call can join. */
  private synchronized List<Batch> take() {
    List<Batch> batches = new ArrayList<>();
    Map<Map<String, String>, Batch> open = new HashMap<>();
    for (Iterator<Part> parts = queued.iterator(); maySend(); parts.remove()) {
      Part part = parts.next();
      Batch batch = open.get(part.sharedHeaders);
      if (batch == null || !isSupported() || !batch.hasRoom(part, partsMax)) {
        batch = new Batch(endpoint, part.sharedHeaders);
        open.put(part.sharedHeaders, batch);
        batches.add(batch);
      }
      batch.add(part);
    }
    return batches;
  }

  private void send(Batch batch) {
    CompletableFuture<Response> exchange = transport.sendAsync(batch.head, batch.timeLeft(), batch);
    batch.cancelWhenAbandoned(exchange);
    var unused =
        exchange.whenComplete(
            (response, error) -> {
              if (error != null) {
                onFailure(batch, error);
              } else if (batch.isAlone()) {
                batch.completeRest(Optional.of(observe(response)));
              } else if (batch.hasWaitingParts()) {
                onRefused(batch, response);
              }
            });
  }

  private void onFailure(Batch batch, Throwable error) {
    if (error instanceof TransportFailure failure && failure.kind() == Kind.PROTOCOL) {
      pausedUntil = System.nanoTime() + PAUSE.toNanos();
    }
    batch.failRest(error);
  }

  private void onRefused(Batch batch, Response response) {
    int status = response.status();
    // A proxy that has no backend for this path answers 502 or 503 every time.
    if (!TRANSIENT_STATUSES.contains(status) || response.header("themis-multiplex") == null) {
      pausedUntil = System.nanoTime() + PAUSE.toNanos();
    }
    if (status < 300) {
      String message = "the multiplexed response is incomplete";
      batch.failRest(new TransportFailure(Kind.PROTOCOL, message, true));
    } else {
      // After a 5xx the parts may have been carried out, and a 429 asks for a pause.
      batch.completeRest(status >= 500 || status == 429 ? Optional.of(response) : Optional.empty());
    }
  }
}
