package dev.themisdb.client.core;

import dev.themisdb.client.CascadeTiming;
import dev.themisdb.client.RetryPolicy;
import dev.themisdb.client.TransactionOptions;
import dev.themisdb.client.errors.ApiException;
import dev.themisdb.client.errors.TransactionConflictException;
import dev.themisdb.client.generated.TransactionHandle;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether and when {@code runTransaction} runs its function again: after a backoff at
 * first, then with a reservation of its data.
 */
public final class RerunPolicy {

  // The cap is low because a client that sleeps long keeps losing to those that have just begun.
  private static final RetryPolicy BACKOFF =
      RetryPolicy.DEFAULT.withBackoff(Duration.ofMillis(10), Duration.ofMillis(500));
  private static final int CONFLICTS_BEFORE_RESERVING = 2;

  /** A slower function reserves after its first conflict: another would cost it too much time. */
  private static final Duration SLOW = Duration.ofSeconds(1);

  private final Core core;
  private final int attemptsMax;
  private final long deadline;
  private final boolean isReadOnly;
  private final CascadeTiming cascades;
  private int attempts;
  private int conflicts;
  private long durationNanos;
  private @Nullable String reservation;
  private volatile @Nullable Heartbeat heartbeat;
  private long renewalGapNanos;

  /**
   * Starts the clock.
   *
   * @param core the client's state
   * @param options the limits
   */
  public RerunPolicy(Core core, TransactionOptions options) {
    this.core = core.limitedTo(options.timeout()).reportingTo(options.onWrite());
    this.attemptsMax = options.maxAttempts();
    this.deadline =
        this.core.cappedDeadline(
            core.clock.getAsLong() + this.core.timeoutNanos(options.maxElapsed()));
    this.isReadOnly = options.readOnly();
    this.cascades = options.cascades();
  }

  /**
   * Begins the next attempt.
   *
   * @param inBackground runs the flow that renews the attempt's reservation, if there is one
   * @return the attempt
   */
  public TransactionAttempt nextAttempt(Consumer<Supplier<Step<Boolean>>> inBackground) {
    TransactionAttempt.rejectNesting(core);
    TransactionAttempt attempt = nextInnerAttempt();
    Heartbeat current = heartbeat;
    if (current != null) {
      inBackground.accept(current::renewals);
    }
    return attempt;
  }

  /**
   * Begins an attempt that runs no function of the application, and is too short to need renewals.
   */
  TransactionAttempt nextInnerAttempt() {
    return new TransactionAttempt(core, isReadOnly, cascades, true, reservation);
  }

  /** Stops renewing the reservation of the current attempt. */
  public void stopHeartbeat() {
    Heartbeat current = heartbeat;
    if (current != null) {
      renewalGapNanos = Math.max(renewalGapNanos, current.stop());
    }
  }

  /**
   * Ends a failed attempt, and waits for its turn if another is to follow. At the limits it fails
   * with the conflict.
   *
   * @param attempt the attempt
   * @param error the failure of its function or commit
   * @return whether to retry; false if the error is final
   */
  public Step<Boolean> shouldRerun(TransactionAttempt attempt, Throwable error) {
    attempt.end();
    stopHeartbeat();
    attempts++;
    return attempt
        .causeForRerun(Objects.requireNonNullElse(AsyncDriver.unwrap(error), error))
        .then(cause -> attempt.release().map(released -> cause))
        .then(cause -> cause.isEmpty() ? Step.done(false) : awaitTurn(attempt, cause.get()));
  }

  private Step<Boolean> awaitTurn(TransactionAttempt attempt, ApiException cause) {
    // With a reservation the function may have waited for that itself.
    if (reservation == null) {
      durationNanos = Math.max(durationNanos, attempt.durationNanos);
    }
    conflicts += cause instanceof TransactionConflictException ? 1 : 0;
    long wait = RetryLimiter.backoffNanos(core, BACKOFF, attempts);
    checkLimits(cause, wait);
    return reserve(attempt)
        .then(
            handle -> {
              reservation = handle.map(TransactionHandle::token).orElse(null);
              heartbeat = handle.map(found -> Heartbeat.of(core, found)).orElse(null);
              if (reservation != null) {
                return Step.done(true);
              }
              checkLimits(cause, wait);
              return Step.after(new Effect.Sleep(wait), slept -> Step.done(true));
            });
  }

  private Step<Optional<TransactionHandle>> reserve(TransactionAttempt attempt) {
    if (conflicts < (durationNanos >= SLOW.toNanos() ? 1 : CONFLICTS_BEFORE_RESERVING)) {
      return Step.done(Optional.empty());
    }
    var retry =
        attempt.buffer.footprint(
            conflicts,
            Duration.ofNanos(durationNanos).toMillis(),
            Duration.ofNanos(renewalGapNanos).toMillis());
    return TransactionRequests.reserve(core, retry, deadline - core.clock.getAsLong());
  }

  private void checkLimits(ApiException cause, long wait) {
    if (attempts >= attemptsMax || wait >= deadline - core.clock.getAsLong()) {
      throw cause;
    }
  }
}
