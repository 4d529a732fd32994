// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import java.util.Objects;

/**
 * One update of {@code update_many}.
 *
 * @param key the name or uuid of the document
 * @param changes at least one change
 */
public record KeyedChanges(String key, DocumentChanges changes) {
  /**
   * Validates required fields and copies lists.
   *
   * @param key the name or uuid of the document
   * @param changes at least one change
   */
  public KeyedChanges {
    Objects.requireNonNull(key, "key");
    Objects.requireNonNull(changes, "changes");
  }
}
