// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What one role allows in one collection. The rules of a collection add up per row.
 *
 * @param collection the collection
 * @param role the role
 * @param allow some of {@code read}, {@code insert}, {@code update} and {@code delete}
 * @param where the condition for rows; absent for all rows; null if absent
 * @param check the further condition for writes; null if absent
 * @param hide the hidden attributes
 * @param problems why it gives less than it says, such as an attribute that the user lacks
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record AccessRule(
    @JsonProperty(value = "collection", required = true) String collection,
    @JsonProperty(value = "role", required = true) String role,
    @JsonProperty(value = "allow", required = true) List<String> allow,
    @Nullable String where,
    @Nullable String check,
    @JsonProperty(value = "hide", required = true) List<String> hide,
    @JsonProperty(value = "problems", required = true) List<String> problems) {
  /**
   * Validates required fields and copies lists.
   *
   * @param collection the collection
   * @param role the role
   * @param allow some of {@code read}, {@code insert}, {@code update} and {@code delete}
   * @param where the condition for rows; absent for all rows; null if absent
   * @param check the further condition for writes; null if absent
   * @param hide the hidden attributes
   * @param problems why it gives less than it says, such as an attribute that the user lacks
   */
  public AccessRule {
    Objects.requireNonNull(collection, "collection");
    Objects.requireNonNull(role, "role");
    allow = List.copyOf(allow);
    hide = List.copyOf(hide);
    problems = List.copyOf(problems);
  }
}
