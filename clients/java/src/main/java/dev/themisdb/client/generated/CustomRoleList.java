// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;

/**
 * Custom roles.
 *
 * @param items the roles, by name
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record CustomRoleList(
    @JsonProperty(value = "items", required = true) List<CustomRole> items) {
  /**
   * Validates required fields and copies lists.
   *
   * @param items the roles, by name
   */
  public CustomRoleList {
    items = List.copyOf(items);
  }
}
