package dev.themisdb.client.core;

import dev.themisdb.client.transport.Endpoint;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * Notices a node that has stopped serving, long before an attempt times out. Thread-safe.
 *
 * <p>A node without power or peers closes no connection. Its shards soon have other leaders, which
 * a topology refresh finds. Only calls for single entities are tracked, which are always short.
 */
final class StallDetector {

  /** About the length of an election: an earlier refresh would find the old leaders. */
  private static final long STALL_NANOS = 750_000_000L;

  private final LongSupplier clock;
  private final Map<Endpoint, Long> waitingSince = new ConcurrentHashMap<>();

  StallDetector(LongSupplier clock) {
    this.clock = clock;
  }

  /** Records a request, and returns whether its endpoint is stalled. */
  boolean recordRequest(Endpoint endpoint) {
    return waitingSince.putIfAbsent(endpoint, clock.getAsLong()) != null && isStalled(endpoint);
  }

  /** Records a response. A server error, such as a partitioned node's, does not end a stall. */
  void recordResponse(Endpoint endpoint, int status) {
    if (status < 500) {
      waitingSince.remove(endpoint);
    }
  }

  /** Whether the endpoint has served nothing for too long after a request. */
  boolean isStalled(Endpoint endpoint) {
    Long since = waitingSince.get(endpoint);
    return since != null && clock.getAsLong() - since >= STALL_NANOS;
  }
}
