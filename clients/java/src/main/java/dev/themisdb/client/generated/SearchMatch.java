// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A document that a search found.
 *
 * @param document the document, as {@code find} returns it
 * @param score its relevance; higher is better. Scores of different searches are not comparable
 * @param highlights if requested: for each field that was searched, an array of fragments, which is
 *     empty if nothing in it matches. They are HTML-escaped, with {@code <mark>} around the
 *     matches; null if absent
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record SearchMatch(
    @JsonProperty(value = "document", required = true) ObjectNode document,
    @JsonProperty(value = "score", required = true) double score,
    @Nullable ObjectNode highlights) {
  /**
   * Validates required fields and copies lists.
   *
   * @param document the document, as {@code find} returns it
   * @param score its relevance; higher is better. Scores of different searches are not comparable
   * @param highlights if requested: for each field that was searched, an array of fragments, which
   *     is empty if nothing in it matches. They are HTML-escaped, with {@code <mark>} around the
   *     matches; null if absent
   */
  public SearchMatch {
    Objects.requireNonNull(document, "document");
  }
}
