// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Objects;

/**
 * One entity to load.
 *
 * @param key its name or UUID
 * @param doc its document
 */
public record LoadItem(String key, ObjectNode doc) {
  /**
   * Validates required fields and copies lists.
   *
   * @param key its name or UUID
   * @param doc its document
   */
  public LoadItem {
    Objects.requireNonNull(key, "key");
    Objects.requireNonNull(doc, "doc");
  }
}
