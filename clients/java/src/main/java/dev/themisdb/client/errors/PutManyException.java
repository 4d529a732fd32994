package dev.themisdb.client.errors;

import dev.themisdb.client.BatchFailure;
import dev.themisdb.client.core.FailureSummary;
import java.util.List;

/**
 * Some documents of {@code putMany} failed; the others were written. {@link #failures} is limited
 * to the first few thousand.
 */
public final class PutManyException extends BatchException {

  private static final long serialVersionUID = 1L;

  /** The number of failed documents. */
  private final long failed;

  /** The number of written documents. */
  private final long written;

  /** The keys of the first written documents. */
  @SuppressWarnings("serial") // an immutable list of strings
  private final List<String> keys;

  /**
   * Creates an instance.
   *
   * @param failures the failures in input order, at least one
   * @param failed the number of failed documents
   * @param written the number of written documents
   * @param keys the keys of the first written documents
   * @param endedEarly whether loading stopped before the end of the input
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
            + (isInDoubt(failures)
                ? " documents failed or have an unknown outcome"
                : " documents were not written")
            + (endedEarly ? ", and loading stopped early: " : ": ")
            + FailureSummary.of(failures, failed));
    this.failed = failed;
    this.written = written;
    this.keys = List.copyOf(keys);
  }

  /**
   * The number of documents that were not written.
   *
   * @return 1 or more
   */
  public long failed() {
    return failed;
  }

  /**
   * The number of documents that were written.
   *
   * @return 0 or more
   */
  public long written() {
    return written;
  }

  /**
   * Returns the keys of the written documents, in input order.
   *
   * @return at most 100,000
   */
  public List<String> keys() {
    return keys;
  }
}
