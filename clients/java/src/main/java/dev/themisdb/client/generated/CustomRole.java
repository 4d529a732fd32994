// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Objects;

/**
 * A custom role.
 *
 * @param name its name
 * @param namespace its namespace
 * @param allow its privileges in the whole namespace
 * @param collections its policies
 * @param warnings what may not be meant, such as a missing collection, or a unique index that omits
 *     the attribute of a policy
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record CustomRole(
    @JsonProperty(value = "name", required = true) String name,
    @JsonProperty(value = "namespace", required = true) String namespace,
    @JsonProperty(value = "allow", required = true) List<String> allow,
    @JsonProperty(value = "collections", required = true) ObjectNode collections,
    @JsonProperty(value = "warnings", required = true) List<String> warnings) {
  /**
   * Validates required fields and copies lists.
   *
   * @param name its name
   * @param namespace its namespace
   * @param allow its privileges in the whole namespace
   * @param collections its policies
   * @param warnings what may not be meant, such as a missing collection, or a unique index that
   *     omits the attribute of a policy
   */
  public CustomRole {
    Objects.requireNonNull(name, "name");
    Objects.requireNonNull(namespace, "namespace");
    allow = List.copyOf(allow);
    Objects.requireNonNull(collections, "collections");
    warnings = List.copyOf(warnings);
  }
}
