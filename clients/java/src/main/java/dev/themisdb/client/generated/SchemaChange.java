// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A change of several collections and graphs.
 *
 * @param changeId its id, and that of its job
 * @param label what it is for
 * @param state from {@code finishing} on it is published, and cannot be canceled. {@code
 *     discarding} leads to {@code failed} or {@code canceled}
 * @param staging while it is {@code loading}, the collections to write to
 * @param violations why it has failed, or what a lenient change has left out
 * @param error why it has ended early; null if absent
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record SchemaChange(
    @JsonProperty(value = "change_id", required = true) String changeId,
    @JsonProperty(value = "label", required = true) String label,
    @JsonProperty(value = "state", required = true) String state,
    @JsonProperty(value = "staging", required = true) List<StagingCollection> staging,
    @JsonProperty(value = "violations", required = true) List<ConstraintViolation> violations,
    @Nullable String error) {
  /**
   * Validates required fields and copies lists.
   *
   * @param changeId its id, and that of its job
   * @param label what it is for
   * @param state from {@code finishing} on it is published, and cannot be canceled. {@code
   *     discarding} leads to {@code failed} or {@code canceled}
   * @param staging while it is {@code loading}, the collections to write to
   * @param violations why it has failed, or what a lenient change has left out
   * @param error why it has ended early; null if absent
   */
  public SchemaChange {
    Objects.requireNonNull(changeId, "change_id");
    Objects.requireNonNull(label, "label");
    Objects.requireNonNull(state, "state");
    staging = List.copyOf(staging);
    violations = List.copyOf(violations);
  }
}
