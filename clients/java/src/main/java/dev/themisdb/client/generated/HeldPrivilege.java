// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Objects;

/**
 * A privilege in a whole namespace.
 *
 * @param privilege a {@code RolePrivilege}, {@code read_all}, {@code write_all} or {@code admin}
 * @param roles the roles that give it
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record HeldPrivilege(
    @JsonProperty(value = "privilege", required = true) String privilege,
    @JsonProperty(value = "roles", required = true) List<String> roles) {
  /**
   * Validates required fields and copies lists.
   *
   * @param privilege a {@code RolePrivilege}, {@code read_all}, {@code write_all} or {@code admin}
   * @param roles the roles that give it
   */
  public HeldPrivilege {
    Objects.requireNonNull(privilege, "privilege");
    roles = List.copyOf(roles);
  }
}
