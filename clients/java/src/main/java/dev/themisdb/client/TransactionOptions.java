package dev.themisdb.client;

import dev.themisdb.client.core.Checks;
import dev.themisdb.client.errors.ConfigurationException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * How long {@code runTransaction} keeps running its function after conflicts.
 *
 * @param maxAttempts the maximum number of runs
 * @param maxElapsed the time after which no new run begins; null for the client's timeout
 */
public record TransactionOptions(int maxAttempts, @Nullable Duration maxElapsed) {

  /** Only the client's timeout limits the runs. */
  public static final TransactionOptions DEFAULT = new TransactionOptions(Integer.MAX_VALUE, null);

  /**
   * Checks the limits.
   *
   * @param maxAttempts the maximum number of runs
   * @param maxElapsed the time after which no new run begins; null for the client's timeout
   * @throws ConfigurationException when they cannot work
   */
  public TransactionOptions {
    if (maxAttempts < 1) {
      throw new ConfigurationException("maxAttempts must be at least 1, not " + maxAttempts);
    }
    if (maxElapsed != null) {
      Checks.timeout(maxElapsed);
    }
  }

  /**
   * The same with another number of runs.
   *
   * @param attempts the maximum number of runs
   * @return new options
   */
  public TransactionOptions withMaxAttempts(int attempts) {
    return new TransactionOptions(attempts, maxElapsed);
  }

  /**
   * The same with another time limit.
   *
   * @param elapsed the time after which no new run begins
   * @return new options
   */
  public TransactionOptions withMaxElapsed(Duration elapsed) {
    return new TransactionOptions(maxAttempts, elapsed);
  }
}
