package dev.themisdb.client.transport;

import dev.themisdb.client.core.ActiveCalls;
import dev.themisdb.client.core.BlockingTasks;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/**
 * Sends concurrent calls for single entities of one node in one HTTP request, without a timer.
 *
 * <p>A call goes at once and alone if no other is in flight to its node. At most as many calls are
 * in flight as the pool has connections, so a node gets no more work at once than without sharing.
 */
public final class CoalescingTransport implements Transport {

  private final HttpTransport transport;
  private final ActiveCalls calls = new ActiveCalls();
  private final ConcurrentHashMap<Endpoint, NodeQueue> queues = new ConcurrentHashMap<>();

  /**
   * Wraps a connection pool.
   *
   * @param transport the pool, which is closed with this transport
   */
  public CoalescingTransport(HttpTransport transport) {
    this.transport = transport;
  }

  @Override
  public Response send(Request request, Duration timeout)
      throws TransportFailure, InterruptedException {
    if (!calls.enter()) {
      throw HttpTransport.closedFailure();
    }
    try {
      return dispatch(request, timeout);
    } finally {
      calls.leave();
    }
  }

  private Response dispatch(Request request, Duration timeout)
      throws TransportFailure, InterruptedException {
    NodeQueue queue = queueOf(request);
    if (!mayShare(request) || Thread.currentThread().isInterrupted()) {
      return queue.observe(transport.send(request, timeout));
    }
    long deadline = System.nanoTime() + timeout.toNanos();
    Part part = queue.enter(request, deadline);
    try {
      Optional<Response> shared = part == null ? Optional.empty() : await(part, timeout);
      return shared.isPresent()
          ? shared.get()
          : queue.observe(transport.send(request, timeLeft(deadline)));
    } finally {
      queue.leave(part);
    }
  }

  private static Optional<Response> await(Part part, Duration timeout)
      throws TransportFailure, InterruptedException {
    try {
      return part.outcome.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
    } catch (TimeoutException e) {
      part.outcome.cancel(false);
      throw part.timeout();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof TransportFailure failure) {
        throw failure;
      }
      throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e);
    }
  }

  @Override
  public CompletableFuture<Response> sendAsync(Request request, Duration timeout) {
    if (!calls.enter()) {
      return CompletableFuture.failedFuture(HttpTransport.closedFailure());
    }
    NodeQueue queue = queueOf(request);
    long deadline = System.nanoTime() + timeout.toNanos();
    CompletableFuture<Response> response = new CompletableFuture<>();
    var unusedEnd = response.whenComplete((received, error) -> calls.leave());
    if (!mayShare(request)) {
      sendAlone(queue, request, deadline, response);
      return response;
    }
    Part part = queue.enter(request, deadline);
    // A second future, so that the call has left before its caller goes on to the next one.
    CompletableFuture<Response> result = new CompletableFuture<>();
    forward(response, result, ignored -> queue.leave(part));
    if (part == null) {
      sendAlone(queue, request, deadline, response);
      return result;
    }
    // On another thread, because a caller's callback must not hold up the rest of its batch.
    var unused =
        part.outcome
            .orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS)
            .whenCompleteAsync(
                (shared, error) -> {
                  if (error != null) {
                    response.completeExceptionally(
                        error instanceof TimeoutException ? part.timeout() : error);
                  } else if (shared.isPresent()) {
                    response.complete(shared.get());
                  } else if (!response.isDone()) {
                    sendAlone(queue, request, deadline, response);
                  }
                },
                BlockingTasks.THREADS);
    return result;
  }

  private void sendAlone(
      NodeQueue queue, Request request, long deadline, CompletableFuture<Response> response) {
    CompletableFuture<Response> sent = transport.sendAsync(request, timeLeft(deadline));
    forward(sent, response, received -> received.ifPresent(queue::observe));
  }

  /** Passes an outcome on after an action, and a cancellation back. */
  private static void forward(
      CompletableFuture<Response> source,
      CompletableFuture<Response> target,
      Consumer<Optional<Response>> before) {
    var unused =
        source.whenComplete(
            (response, error) -> {
              before.accept(Optional.ofNullable(response));
              if (error == null) {
                target.complete(response);
              } else {
                target.completeExceptionally(error);
              }
            });
    var unused2 = target.whenComplete((response, error) -> source.cancel(true));
  }

  NodeQueue queueOf(Request request) {
    return queues.computeIfAbsent(request.endpoint(), node -> new NodeQueue(transport, node));
  }

  private static boolean mayShare(Request request) {
    String target = request.target();
    return (target.startsWith("/entity/") || target.startsWith("/acting/entity/"))
        && request.body().length < Part.BYTES_MAX;
  }

  private static Duration timeLeft(long deadline) {
    return Duration.ofNanos(deadline - System.nanoTime());
  }

  @Override
  public void close() {
    // Queued calls still need the pool.
    var unused = calls.close().thenRun(transport::close);
  }

  @Override
  public String toString() {
    return transport.toString();
  }
}
