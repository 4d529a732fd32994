package dev.themisdb.client.core;

import dev.themisdb.client.RetryPolicy;
import dev.themisdb.client.generated.Operation;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a failed call or round of a batch may be retried, by the cause of its failure.
 *
 * <p>The retry count and the retry budget protect an overloaded cluster. Failover adds no load, so
 * by default only the deadline ends it. A limit that the program has set applies to every retry,
 * and so do both until a node has sent its topology: a wrong URL should fail quickly.
 */
final class RetryLimiter {

  /** The cause of an attempt that timed out before it left the client. */
  static final String QUEUE_TIMEOUT = "queue_timeout";

  private static final Set<String> FAILOVER =
      Set.of(
          QUEUE_TIMEOUT,
          "connect",
          "lost",
          "metadata_unavailable",
          "no_leader",
          "node_unreachable",
          "not_ready",
          "outcome_unknown",
          "shutting_down",
          "snapshot_lost",
          "stale_epoch",
          "status_502",
          "status_504",
          "wrong_shard");
  // A failed node causes these too, but they can also be permanent, so they count as retries.
  private static final Set<String> AMBIGUOUS =
      Set.of("lag_exceeded", "lock_timeout", "session_not_reached", "timeout");
  // An operator wants to see an outage at once, and no other node has a query's cursor.
  private static final List<String> FAIL_FAST_PATHS =
      List.of("/api/admin/", "/query/cursor/", "/query/running");
  private static final long ATTEMPT_NANOS_MIN = 100_000_000L;

  private final Core core;
  private final Operation operation;
  private final @Nullable Integer ownLimit;
  private int retries;
  private int failovers;

  /** {@code ownLimit} overrides the policy's number of retries. */
  RetryLimiter(Core core, Operation operation, @Nullable Integer ownLimit) {
    this.core = core;
    this.operation = operation;
    this.ownLimit = ownLimit;
  }

  /** The retries that count toward the limit. */
  int retries() {
    return retries;
  }

  /** Whether failover is exempt from the retry count. */
  @SuppressWarnings("ReferenceEquality") // An equal policy is one that the program has set.
  boolean hasUnlimitedFailover() {
    return ownLimit == null
        && core.options.retry() == RetryPolicy.DEFAULT
        && core.router.view() != null
        && FAIL_FAST_PATHS.stream().noneMatch(operation.path()::startsWith);
  }

  /** The wait before a retry, or null if none is allowed. */
  @Nullable Long nextWaitNanos(
      List<String> causes, @Nullable Long retryAfter, long attemptStartedAt, long deadline) {
    int retriesMax = ownLimit == null ? core.options.retry().retriesMax() : ownLimit;
    List<String> others = causes.stream().filter(cause -> !FAILOVER.contains(cause)).toList();
    // A single node holds no elections unless it has just restarted.
    boolean mayRecover = !causes.contains("no_leader") || core.router.isCluster() || failovers > 0;
    if (others.isEmpty() && mayRecover && hasUnlimitedFailover()) {
      failovers++;
    } else if (retries >= retriesMax) {
      return null;
    } else {
      retries++;
    }
    int retry = retries + failovers;
    long wait = waitNanos(core, retry, retryAfter);
    long now = core.clock.getAsLong();
    // A long outage should end with its own error, not with a timeout that leaves a write's outcome
    // unknown.
    boolean isOutage =
        retry > retriesMax && !causes.contains("timeout") && !causes.contains(QUEUE_TIMEOUT);
    if (wait >= deadline - now - (isOutage ? now - attemptStartedAt + ATTEMPT_NANOS_MIN : 0)) {
      return null;
    }
    boolean isExempt =
        AMBIGUOUS.containsAll(others)
            && core.options.budget() == null
            && core.router.view() != null;
    return isExempt || core.budget.spend() ? wait : null;
  }

  /** The delay before a retry (counted from 1), which is at least Retry-After. */
  static long waitNanos(Core core, int retry, @Nullable Long retryAfter) {
    long backoff = backoffNanos(core, core.options.retry(), retry);
    return retryAfter == null ? backoff : Math.max(backoff, retryAfter);
  }

  /** Exponential backoff with full jitter. */
  static long backoffNanos(Core core, RetryPolicy policy, int retry) {
    // Limit the exponent; 32 doublings reach any cap.
    double cap =
        Math.min(
            (double) policy.backoffMax().toNanos(),
            policy.backoffBase().toNanos() * Math.pow(2, Math.min(retry - 1, 32)));
    return (long) (core.uniform.getAsDouble() * cap);
  }
}
