// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Objects;

/**
 * One schema violation in a document.
 *
 * @param column the affected attribute; empty for the document as a whole
 * @param pointer where in the document, as a JSON pointer (RFC 6901)
 * @param rule the violated rule: a JSON Schema keyword, the name of a check, a foreign key or a
 *     graph, {@code primary_key}, or {@code dimensions} for a vector index
 * @param message a human-readable message; do not parse it
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record Violation(
    @JsonProperty(value = "column", required = true) String column,
    @JsonProperty(value = "pointer", required = true) String pointer,
    @JsonProperty(value = "rule", required = true) String rule,
    @JsonProperty(value = "message", required = true) String message) {
  /**
   * Validates required fields and copies lists.
   *
   * @param column the affected attribute; empty for the document as a whole
   * @param pointer where in the document, as a JSON pointer (RFC 6901)
   * @param rule the violated rule: a JSON Schema keyword, the name of a check, a foreign key or a
   *     graph, {@code primary_key}, or {@code dimensions} for a vector index
   * @param message a human-readable message; do not parse it
   */
  public Violation {
    Objects.requireNonNull(column, "column");
    Objects.requireNonNull(pointer, "pointer");
    Objects.requireNonNull(rule, "rule");
    Objects.requireNonNull(message, "message");
  }
}
