// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Objects;

/**
 * The user that was removed.
 *
 * @param dropped the name
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record UserRemoved(@JsonProperty(value = "dropped", required = true) String dropped) {
  /**
   * Validates required fields and copies lists.
   *
   * @param dropped the name
   */
  public UserRemoved {
    Objects.requireNonNull(dropped, "dropped");
  }
}
