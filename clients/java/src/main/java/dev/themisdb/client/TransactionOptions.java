package dev.themisdb.client;

import dev.themisdb.client.core.Checks;
import dev.themisdb.client.errors.ConfigurationException;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * How {@code runTransaction} runs its function, and for how long it reruns it after conflicts.
 *
 * @param maxAttempts the maximum number of runs
 * @param maxElapsed the time after which no new run begins; null for the client's timeout
 * @param readOnly whether it reads one snapshot, taken at the first read; then it cannot write, and
 *     never conflicts
 * @param cascades when deletes cascade
 * @param timeout the time limit of all runs and the commit together; null to limit each request
 *     alone
 * @param onWrite receives the id of the commit's write, if there is one; may be null
 */
public record TransactionOptions(
    int maxAttempts,
    @Nullable Duration maxElapsed,
    boolean readOnly,
    CascadeTiming cascades,
    @Nullable Duration timeout,
    @Nullable Consumer<WriteInfo> onWrite) {

  /** Only the client's timeout limits the runs. */
  public static final TransactionOptions DEFAULT =
      new TransactionOptions(Integer.MAX_VALUE, null, false, CascadeTiming.IMMEDIATE);

  /** A read-only transaction. */
  public static final TransactionOptions READ_ONLY = DEFAULT.withReadOnly(true);

  /**
   * Checks the limits.
   *
   * @param maxAttempts the maximum number of runs
   * @param maxElapsed the time after which no new run begins; null for the client's timeout
   * @param readOnly whether it reads one snapshot, taken at the first read; then it cannot write,
   *     and never conflicts
   * @param cascades when deletes cascade
   * @param timeout the time limit of all runs and the commit together; null to limit each request
   *     alone
   * @param onWrite receives the id of the commit's write, if there is one; may be null
   * @throws ConfigurationException if an argument is out of range
   */
  public TransactionOptions {
    if (maxAttempts < 1) {
      throw new ConfigurationException("maxAttempts must be at least 1, got " + maxAttempts);
    }
    Objects.requireNonNull(cascades, "cascades");
    if (maxElapsed != null) {
      Checks.timeout(maxElapsed);
    }
    if (timeout != null) {
      Checks.timeout(timeout);
    }
  }

  /**
   * Creates options without a timeout or a callback.
   *
   * @param maxAttempts the maximum number of runs
   * @param maxElapsed the time after which no new run begins; null for the client's timeout
   * @param readOnly whether it reads one snapshot
   * @param cascades when deletes cascade
   */
  public TransactionOptions(
      int maxAttempts, @Nullable Duration maxElapsed, boolean readOnly, CascadeTiming cascades) {
    this(maxAttempts, maxElapsed, readOnly, cascades, null, null);
  }

  /**
   * Returns a copy with a different cascade timing.
   *
   * @param timing when deletes cascade
   * @return new options
   */
  public TransactionOptions withCascades(CascadeTiming timing) {
    return new TransactionOptions(maxAttempts, maxElapsed, readOnly, timing, timeout, onWrite);
  }

  /**
   * Returns a copy with a different read-only flag.
   *
   * @param isReadOnly whether it reads one snapshot
   * @return new options
   */
  public TransactionOptions withReadOnly(boolean isReadOnly) {
    return new TransactionOptions(maxAttempts, maxElapsed, isReadOnly, cascades, timeout, onWrite);
  }

  /**
   * Returns a copy with a different attempt limit.
   *
   * @param attempts the maximum number of runs
   * @return new options
   */
  public TransactionOptions withMaxAttempts(int attempts) {
    return new TransactionOptions(attempts, maxElapsed, readOnly, cascades, timeout, onWrite);
  }

  /**
   * Returns a copy with a different time limit.
   *
   * @param elapsed the time after which no new run begins
   * @return new options
   */
  public TransactionOptions withMaxElapsed(Duration elapsed) {
    return new TransactionOptions(maxAttempts, elapsed, readOnly, cascades, timeout, onWrite);
  }

  /**
   * Returns a copy with a timeout. The function is not interrupted, but its next request fails.
   *
   * @param limit the time limit of all runs and the commit together
   * @return new options
   */
  public TransactionOptions withTimeout(Duration limit) {
    return new TransactionOptions(maxAttempts, maxElapsed, readOnly, cascades, limit, onWrite);
  }

  /**
   * Returns a copy that reports the write of the commit.
   *
   * @param callback receives its id
   * @return new options
   */
  public TransactionOptions withOnWrite(Consumer<WriteInfo> callback) {
    return new TransactionOptions(maxAttempts, maxElapsed, readOnly, cascades, timeout, callback);
  }
}
