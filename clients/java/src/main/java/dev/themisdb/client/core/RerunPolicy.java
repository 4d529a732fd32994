package dev.themisdb.client.core;

import dev.themisdb.client.RetryPolicy;
import dev.themisdb.client.TransactionOptions;
import java.time.Duration;
import java.util.Objects;

/** Decides whether and when {@code runTransaction} runs its function again. */
public final class RerunPolicy {

  // The cap is low because a client that sleeps long keeps losing to those that have just begun.
  private static final RetryPolicy BACKOFF =
      RetryPolicy.DEFAULT.withBackoff(Duration.ofMillis(10), Duration.ofMillis(500));

  private final Core core;
  private final int attemptsMax;
  private final long deadline;
  private int attempts;

  /**
   * Starts the clock.
   *
   * @param core the client's state
   * @param options the limits
   */
  public RerunPolicy(Core core, TransactionOptions options) {
    this.core = core;
    this.attemptsMax = options.maxAttempts();
    this.deadline = core.clock.getAsLong() + core.timeoutNanos(options.maxElapsed());
  }

  /**
   * Ends a failed attempt, and backs off if another is to follow. At the limits it fails with the
   * conflict.
   *
   * @param attempt the attempt
   * @param error what its function or its commit failed with
   * @return whether to run again; false if the error stands
   */
  public Step<Boolean> shouldRerun(TransactionAttempt attempt, Throwable error) {
    attempt.end();
    attempts++;
    return attempt
        .causeForRerun(Objects.requireNonNullElse(AsyncDriver.unwrapped(error), error))
        .then(
            cause -> {
              if (cause.isEmpty()) {
                return Step.done(false);
              }
              long wait = RetryLoop.backoffNanos(core, BACKOFF, attempts);
              if (attempts >= attemptsMax || wait >= deadline - core.clock.getAsLong()) {
                throw cause.get();
              }
              return Step.after(new Effect.Sleep(wait), slept -> Step.done(true));
            });
  }
}
