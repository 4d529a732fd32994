package dev.themisdb.client.core;

import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Keeps a cursor from expiring by fetching a row now and then while its reader is busy, and closes
 * the cursor of a reader that is gone.
 */
final class CursorRenewal {

  // A reader that is busy for so long is not coming back: the query is not kept for it any more.
  private static final long PATIENCE_NANOS = TimeUnit.HOURS.toNanos(1);

  private final long everyNanos;
  private final WeakReference<Object> reader;
  private final CursorKeepAlive keeper;
  private long readAt;
  private boolean runs;
  private boolean stopped;

  /**
   * One that does nothing yet.
   *
   * @param idleTtl after how long the server gives up a query that nobody asks
   * @param reader who reads; gone when nobody holds it any more
   * @param keeper asks and closes; does not hold the reader
   */
  CursorRenewal(Duration idleTtl, Object reader, CursorKeepAlive keeper) {
    this.everyNanos = idleTtl.toNanos() / 3;
    this.reader = new WeakReference<>(reader);
    this.keeper = keeper;
  }

  /** The reader has just fetched rows, and there are others. */
  synchronized void read() {
    readAt = System.nanoTime();
    if (!runs && !stopped) {
      runs = true;
      schedule();
    }
  }

  /** There is nothing to keep any more. */
  synchronized void stop() {
    stopped = true;
  }

  private void schedule() {
    CompletableFuture.delayedExecutor(everyNanos, TimeUnit.NANOSECONDS).execute(this::tick);
  }

  private void tick() {
    long busyNanos;
    synchronized (this) {
      busyNanos = System.nanoTime() - readAt;
      runs = !stopped && busyNanos < PATIENCE_NANOS;
      if (!runs) {
        return;
      }
    }
    if (reader.get() == null) {
      keeper.close();
      return;
    }
    if (busyNanos >= everyNanos) {
      keeper.renew();
    }
    schedule();
  }
}
