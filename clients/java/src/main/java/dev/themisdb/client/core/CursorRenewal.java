package dev.themisdb.client.core;

import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Keeps a cursor alive by periodically fetching a row, and closes it once its reader has been
 * garbage collected.
 */
final class CursorRenewal {

  // Renewal stops after the reader has been idle for this long.
  private static final long IDLE_MAX_NANOS = TimeUnit.HOURS.toNanos(1);

  private final long intervalNanos;
  private final WeakReference<Object> reader;
  private final CursorKeepAlive keepAlive;
  private long readAt;
  private boolean running;
  private boolean stopped;

  /**
   * Creates an inactive renewal.
   *
   * @param idleTtl the server's idle timeout for the cursor
   * @param reader the consumer, which is held weakly
   * @param keepAlive renews and closes the cursor; must not reference the reader
   */
  CursorRenewal(Duration idleTtl, Object reader, CursorKeepAlive keepAlive) {
    this.intervalNanos = idleTtl.toNanos() / 3;
    this.reader = new WeakReference<>(reader);
    this.keepAlive = keepAlive;
  }

  /** Records that the reader fetched a page and more remain. */
  synchronized void read() {
    readAt = System.nanoTime();
    if (!running && !stopped) {
      running = true;
      schedule();
    }
  }

  /** Stops renewing. */
  synchronized void stop() {
    stopped = true;
  }

  private void schedule() {
    CompletableFuture.delayedExecutor(intervalNanos, TimeUnit.NANOSECONDS, BlockingTasks.THREADS)
        .execute(this::tick);
  }

  private void tick() {
    long busyNanos;
    synchronized (this) {
      busyNanos = System.nanoTime() - readAt;
      running = !stopped && busyNanos < IDLE_MAX_NANOS;
      if (!running) {
        return;
      }
    }
    if (reader.get() == null) {
      keepAlive.close();
      return;
    }
    if (busyNanos >= intervalNanos) {
      keepAlive.renew();
    }
    schedule();
  }
}
