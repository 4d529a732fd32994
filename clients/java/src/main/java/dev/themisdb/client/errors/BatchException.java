package dev.themisdb.client.errors;

import dev.themisdb.client.BatchFailure;
import dev.themisdb.client.core.FailureSummary;
import java.util.List;

/** Some items of a batch failed; the others succeeded. */
public sealed class BatchException extends ThemisException permits PutManyException {

  private static final long serialVersionUID = 1L;

  /** The failed items. */
  @SuppressWarnings("serial") // an immutable list of records, which are serializable
  private final List<BatchFailure> failures;

  /** The number of items in the batch. */
  private final int asked;

  /**
   * Creates an instance.
   *
   * @param failures at least one
   * @param asked the batch size
   */
  public BatchException(List<BatchFailure> failures, int asked) {
    this(failures, asked, describe(failures, asked));
  }

  BatchException(List<BatchFailure> failures, int asked, String message) {
    super(message, failures.get(0).error());
    this.failures = List.copyOf(failures);
    this.asked = asked;
  }

  /**
   * Which items failed, and why.
   *
   * @return at least one, in input order
   */
  public final List<BatchFailure> failures() {
    return failures;
  }

  /**
   * The number of items in the batch.
   *
   * @return the number
   */
  public final int asked() {
    return asked;
  }

  /**
   * Whether any failed item may have been written. Its own error says so too.
   *
   * @return true if some outcome is unknown
   */
  public final boolean outcomeUnknown() {
    return isInDoubt(failures);
  }

  static boolean isInDoubt(List<BatchFailure> failures) {
    return failures.stream().anyMatch(failure -> FailureSummary.isInDoubt(failure.error()));
  }

  private static String describe(List<BatchFailure> failures, int asked) {
    return FailureSummary.count(failures.size())
        + " of "
        + FailureSummary.count(asked)
        + (isInDoubt(failures) ? " items failed or have an unknown outcome: " : " items failed: ")
        + FailureSummary.of(failures, failures.size());
  }
}
