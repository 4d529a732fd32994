package dev.themisdb.client.core;

import java.util.concurrent.CompletableFuture;

/** Counts the calls in progress, so that a resource closes only after the last. Thread-safe. */
public final class ActiveCalls {

  private final CompletableFuture<Boolean> drained = new CompletableFuture<>();
  private int count;
  private boolean closed;

  /**
   * Begins a call, which must end with {@link #leave}.
   *
   * @return false, without beginning it, after {@link #close}
   */
  public synchronized boolean enter() {
    if (!closed) {
      count++;
    }
    return !closed;
  }

  /** Ends a call. */
  public void leave() {
    synchronized (this) {
      count--;
    }
    signalIfDrained();
  }

  /**
   * Rejects further calls.
   *
   * @return a future that completes when the last call has ended
   */
  public CompletableFuture<Boolean> close() {
    synchronized (this) {
      closed = true;
    }
    signalIfDrained();
    return drained;
  }

  private void signalIfDrained() {
    synchronized (this) {
      if (!closed || count > 0) {
        return;
      }
    }
    drained.complete(true);
  }
}
