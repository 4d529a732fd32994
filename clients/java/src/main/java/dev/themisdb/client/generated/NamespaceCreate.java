// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A namespace to create.
 *
 * @param name its name
 * @param options its options; null if absent
 * @param placement its placement; by default, that of the setting {@code
 *     catalog.default_placement}; null if absent
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record NamespaceCreate(
    String name, @Nullable NamespaceOptionsChange options, @Nullable Placement placement) {
  /**
   * Validates required fields and copies lists.
   *
   * @param name its name
   * @param options its options; null if absent
   * @param placement its placement; by default, that of the setting {@code
   *     catalog.default_placement}; null if absent
   */
  public NamespaceCreate {
    Objects.requireNonNull(name, "name");
  }
}
