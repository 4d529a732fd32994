package dev.themisdb.client;

import dev.themisdb.client.core.FailureSummary;
import dev.themisdb.client.errors.BatchException;
import java.util.List;

/**
 * The per-item results of a batch. Item failures are reported here instead of being thrown.
 *
 * @param <T> the result type of an item
 */
public class BatchResult<T> {

  private final List<T> ok;
  private final List<Urn> missing;
  private final List<String> missingKeys;
  private final List<BatchFailure> failed;
  private final int asked;
  private final boolean ordered;

  /**
   * Creates a result that reports missing items by key.
   *
   * @param ok the results of the items that succeeded
   * @param missing the items that do not exist
   * @param failed the items that failed
   * @param asked the batch size
   * @param missingKeys the keys of the missing items
   */
  public BatchResult(
      List<T> ok,
      List<Urn> missing,
      List<BatchFailure> failed,
      int asked,
      List<String> missingKeys) {
    this(ok, missing, failed, asked, missingKeys, true);
  }

  /**
   * Creates the result of a write.
   *
   * @param ok the results of the items that succeeded
   * @param missing the items that do not exist
   * @param failed the items that failed
   * @param asked the batch size
   * @param missingKeys the keys of the missing items
   * @param ordered see {@link #ordered}
   */
  public BatchResult(
      List<T> ok,
      List<Urn> missing,
      List<BatchFailure> failed,
      int asked,
      List<String> missingKeys,
      boolean ordered) {
    this.ordered = ordered;
    this.missingKeys = List.copyOf(missingKeys);
    this.ok = List.copyOf(ok);
    this.missing = List.copyOf(missing);
    this.failed = List.copyOf(failed);
    this.asked = asked;
  }

  /**
   * The items that succeeded.
   *
   * @return their results, in input order
   */
  public final List<T> ok() {
    return ok;
  }

  /**
   * The items that do not exist (reads and deletions).
   *
   * @return their URNs, in input order
   */
  public final List<Urn> missing() {
    return missing;
  }

  /**
   * The items of {@link #missing} by the names that were given, or by UUID.
   *
   * @return their keys, in input order
   */
  public List<String> missingKeys() {
    return missingKeys;
  }

  /**
   * The items that failed.
   *
   * @return the failures, in input order
   */
  public final List<BatchFailure> failed() {
    return failed;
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
   * Whether constraints may make the order of such writes matter.
   *
   * @return false if the server has confirmed that none does
   */
  public boolean ordered() {
    return ordered;
  }

  /**
   * Whether no item failed. A missing entity is not a failure.
   *
   * @return true when {@link #failed()} is empty
   */
  public final boolean isOk() {
    return failed.isEmpty();
  }

  /**
   * Throws if any item failed.
   *
   * @throws BatchException with all failures
   */
  public final void throwIfFailed() {
    if (!failed.isEmpty()) {
      throw new BatchException(failed, asked);
    }
  }

  @Override
  public String toString() {
    return getClass().getSimpleName()
        + "["
        + ok.size()
        + " ok, "
        + missing.size()
        + " missing, "
        + failed.size()
        + " failed"
        + (failed.isEmpty() ? "" : ": " + FailureSummary.of(failed, failed.size()))
        + "]";
  }
}
