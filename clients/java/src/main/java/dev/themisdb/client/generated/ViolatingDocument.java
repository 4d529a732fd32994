// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Objects;

/**
 * A stored document that violates a schema or the integrity of a graph.
 *
 * @param collection its collection
 * @param key its key
 * @param violations up to ten of its violations
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record ViolatingDocument(
    @JsonProperty(value = "collection", required = true) String collection,
    @JsonProperty(value = "key", required = true) String key,
    @JsonProperty(value = "violations", required = true) List<Violation> violations) {
  /**
   * Validates required fields and copies lists.
   *
   * @param collection its collection
   * @param key its key
   * @param violations up to ten of its violations
   */
  public ViolatingDocument {
    Objects.requireNonNull(collection, "collection");
    Objects.requireNonNull(key, "key");
    violations = List.copyOf(violations);
  }
}
