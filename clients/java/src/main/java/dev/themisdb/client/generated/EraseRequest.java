// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import java.util.Objects;

/**
 * A document to erase from the history.
 *
 * @param collection its collection
 * @param key its name or uuid
 */
public record EraseRequest(String collection, String key) {
  /**
   * Validates required fields and copies lists.
   *
   * @param collection its collection
   * @param key its name or uuid
   */
  public EraseRequest {
    Objects.requireNonNull(collection, "collection");
    Objects.requireNonNull(key, "key");
  }
}
