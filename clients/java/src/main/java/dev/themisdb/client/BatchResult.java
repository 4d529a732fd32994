package dev.themisdb.client;

import dev.themisdb.client.core.FailureSummary;
import dev.themisdb.client.errors.BatchException;
import java.util.List;

/**
 * What became of each item of a batch: no item's failure is thrown by the call itself.
 *
 * @param <T> what an item comes to
 */
public class BatchResult<T> {

  private final List<T> ok;
  private final List<Urn> missing;
  private final List<String> missingKeys;
  private final List<BatchFailure> failed;
  private final int asked;
  private final boolean ordered;

  /**
   * Made by the client.
   *
   * @param ok what succeeded
   * @param missing what does not exist
   * @param failed what failed
   * @param asked how many items there were
   */
  public BatchResult(List<T> ok, List<Urn> missing, List<BatchFailure> failed, int asked) {
    this(ok, missing, failed, asked, missing.stream().map(Urn::uuid).toList());
  }

  /**
   * Makes one that knows the names of what is missing.
   *
   * @param ok the results of the items that succeeded
   * @param missing the items that do not exist
   * @param failed the items that failed
   * @param asked how many items there were
   * @param missingKeys what the missing items were called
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
   * Makes the result of a write.
   *
   * @param ok the results of the items that succeeded
   * @param missing the items that do not exist
   * @param failed the items that failed
   * @param asked how many items there were
   * @param missingKeys what the missing items were called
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
   * @return their results, in the order asked
   */
  public final List<T> ok() {
    return ok;
  }

  /**
   * The items that do not exist (reads and deletions).
   *
   * @return their URNs, in the order asked
   */
  public final List<Urn> missing() {
    return missing;
  }

  /**
   * The items of {@link #missing} by the names that were given, or by uuid.
   *
   * @return their keys, in the order asked
   */
  public List<String> missingKeys() {
    return missingKeys;
  }

  /**
   * The items that failed.
   *
   * @return why, in the order asked
   */
  public final List<BatchFailure> failed() {
    return failed;
  }

  /**
   * How many items the batch had.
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
   * Whether no item failed. (That something does not exist is no failure.)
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
