// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import java.util.Objects;

/**
 * A transaction to end.
 *
 * @param token its token
 */
public record TransactionRollback(String token) {
  /**
   * Checks what must be there, and copies the lists.
   *
   * @param token its token
   */
  public TransactionRollback {
    Objects.requireNonNull(token, "token");
  }
}
