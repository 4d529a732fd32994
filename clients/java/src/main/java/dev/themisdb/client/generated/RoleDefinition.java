// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a custom role allows.
 *
 * @param allow its privileges in the whole namespace; null if absent
 * @param collections its policies; null if absent
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record RoleDefinition(
    @Nullable List<RolePrivilege> allow, @Nullable ObjectNode collections) {
  /**
   * Validates required fields and copies lists.
   *
   * @param allow its privileges in the whole namespace; null if absent
   * @param collections its policies; null if absent
   */
  public RoleDefinition {
    allow = allow == null ? null : List.copyOf(allow);
  }
}
