package dev.themisdb.client.errors;

import dev.themisdb.client.BatchFailure;
import dev.themisdb.client.core.FailureSummary;
import java.util.List;

/**
 * Some documents of {@code putMany} were not written; the others are. {@link #failures} has the
 * first thousands of them.
 */
public final class PutManyException extends BatchException {

  private static final long serialVersionUID = 1L;

  /** How many were not written. */
  private final long failed;

  /** How many were. */
  private final long written;

  /** Which, as far as that is kept. */
  @SuppressWarnings("serial") // an immutable list of texts
  private final List<String> keys;

  /**
   * Made by the client.
   *
   * @param failures why, in the order of the documents; at least one
   * @param failed how many were not written
   * @param written how many were
   * @param keys the keys of the first of those
   * @param endedEarly whether there may have been more documents, which nobody took
   */
  public PutManyException(
      List<BatchFailure> failures,
      long failed,
      long written,
      List<String> keys,
      boolean endedEarly) {
    super(
        failures,
        (int) Math.min(failed + written, Integer.MAX_VALUE),
        FailureSummary.count(failed)
            + " of "
            + FailureSummary.count(failed + written)
            + " documents were not written"
            + (endedEarly ? ", and no more were taken: " : ": ")
            + FailureSummary.of(failures, failed));
    this.failed = failed;
    this.written = written;
    this.keys = List.copyOf(keys);
  }

  /**
   * How many documents were not written.
   *
   * @return 1 or more
   */
  public long failed() {
    return failed;
  }

  /**
   * How many documents were written.
   *
   * @return 0 or more
   */
  public long written() {
    return written;
  }

  /**
   * The keys of those that were written, in their order.
   *
   * @return at most 100,000
   */
  public List<String> keys() {
    return keys;
  }
}
