// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What a user may do in a namespace.
 *
 * @param user the user
 * @param namespace the namespace
 * @param mode the mode of the cluster. Only {@code enforced} restricts anybody
 * @param grants the grants that cover the namespace
 * @param privileges its privileges in the whole namespace
 * @param predefined its highest predefined role there. With one it reads everything, whatever the
 *     rules hide; null if absent
 * @param attributes those of its attributes that the rules mention
 * @param rules by collection and role
 * @param absent the collections that appear absent to it
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record AccessExplanation(
    @JsonProperty(value = "user", required = true) String user,
    @JsonProperty(value = "namespace", required = true) String namespace,
    @JsonProperty(value = "mode", required = true) String mode,
    @JsonProperty(value = "grants", required = true) List<Grant> grants,
    @JsonProperty(value = "privileges", required = true) List<HeldPrivilege> privileges,
    @Nullable String predefined,
    @JsonProperty(value = "attributes", required = true) ObjectNode attributes,
    @JsonProperty(value = "rules", required = true) List<AccessRule> rules,
    @JsonProperty(value = "absent", required = true) List<String> absent) {
  /**
   * Validates required fields and copies lists.
   *
   * @param user the user
   * @param namespace the namespace
   * @param mode the mode of the cluster. Only {@code enforced} restricts anybody
   * @param grants the grants that cover the namespace
   * @param privileges its privileges in the whole namespace
   * @param predefined its highest predefined role there. With one it reads everything, whatever the
   *     rules hide; null if absent
   * @param attributes those of its attributes that the rules mention
   * @param rules by collection and role
   * @param absent the collections that appear absent to it
   */
  public AccessExplanation {
    Objects.requireNonNull(user, "user");
    Objects.requireNonNull(namespace, "namespace");
    Objects.requireNonNull(mode, "mode");
    grants = List.copyOf(grants);
    privileges = List.copyOf(privileges);
    Objects.requireNonNull(attributes, "attributes");
    rules = List.copyOf(rules);
    absent = List.copyOf(absent);
  }
}
