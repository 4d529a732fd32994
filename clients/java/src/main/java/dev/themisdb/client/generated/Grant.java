// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A role of a user.
 *
 * @param user the user
 * @param role the role
 * @param namespace where it is held
 * @param actAs true if the user may only act in the role for end users; null if absent
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record Grant(
    @JsonProperty(value = "user", required = true) String user,
    @JsonProperty(value = "role", required = true) String role,
    @JsonProperty(value = "namespace", required = true) String namespace,
    @JsonProperty("act_as") @Nullable Boolean actAs) {
  /**
   * Validates required fields and copies lists.
   *
   * @param user the user
   * @param role the role
   * @param namespace where it is held
   * @param actAs true if the user may only act in the role for end users; null if absent
   */
  public Grant {
    Objects.requireNonNull(user, "user");
    Objects.requireNonNull(role, "role");
    Objects.requireNonNull(namespace, "namespace");
  }
}
