package dev.themisdb.client;

import dev.themisdb.client.core.FailureSummary;
import java.util.List;

/**
 * What {@code putMany} has written.
 *
 * @param written how many documents
 * @param keys their keys in the order of the documents, at most 100,000
 */
public record PutManyResult(long written, List<String> keys) {

  /**
   * Copies the list.
   *
   * @param written how many documents
   * @param keys their keys in the order of the documents, at most 100,000
   */
  public PutManyResult {
    keys = List.copyOf(keys);
  }

  @Override
  public String toString() {
    return "PutManyResult[" + FailureSummary.count(written) + " written]";
  }
}
