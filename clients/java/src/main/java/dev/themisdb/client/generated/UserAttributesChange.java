// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Objects;

/**
 * The new attributes of a user.
 *
 * @param attributes they replace all earlier ones
 */
public record UserAttributesChange(ObjectNode attributes) {
  /**
   * Validates required fields and copies lists.
   *
   * @param attributes they replace all earlier ones
   */
  public UserAttributesChange {
    Objects.requireNonNull(attributes, "attributes");
  }
}
