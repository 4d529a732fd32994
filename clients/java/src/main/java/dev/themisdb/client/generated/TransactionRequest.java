// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import java.util.List;

/**
 * What to write, and what must not have changed.
 *
 * @param operations one operation per entity
 */
public record TransactionRequest(List<TransactionOperation> operations) {
  /**
   * Checks what must be there, and copies the lists.
   *
   * @param operations one operation per entity
   */
  public TransactionRequest {
    operations = List.copyOf(operations);
  }
}
