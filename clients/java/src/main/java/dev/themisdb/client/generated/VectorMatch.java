// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A match of a vector search.
 *
 * @param uuid its uuid
 * @param score its similarity score
 * @param urn its URN
 * @param doc the document as AQL returns it, without the vector
 * @param key its name, or its uuid if it has none; null if absent
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record VectorMatch(
    @JsonProperty(value = "uuid", required = true) String uuid,
    @JsonProperty(value = "score", required = true) double score,
    @JsonProperty(value = "urn", required = true) String urn,
    @JsonProperty(value = "doc", required = true) ObjectNode doc,
    @Nullable String key) {
  /**
   * Validates required fields and copies lists.
   *
   * @param uuid its uuid
   * @param score its similarity score
   * @param urn its URN
   * @param doc the document as AQL returns it, without the vector
   * @param key its name, or its uuid if it has none; null if absent
   */
  public VectorMatch {
    Objects.requireNonNull(uuid, "uuid");
    Objects.requireNonNull(urn, "urn");
    Objects.requireNonNull(doc, "doc");
  }
}
