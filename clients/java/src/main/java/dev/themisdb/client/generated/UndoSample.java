// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A document that an undo would write.
 *
 * @param collection its collection
 * @param key its key
 * @param before the document now; missing if there is none; null if absent
 * @param after the document after the undo; missing if it would be deleted; null if absent
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record UndoSample(
    @JsonProperty(value = "collection", required = true) String collection,
    @JsonProperty(value = "key", required = true) String key,
    @Nullable ObjectNode before,
    @Nullable ObjectNode after) {
  /**
   * Validates required fields and copies lists.
   *
   * @param collection its collection
   * @param key its key
   * @param before the document now; missing if there is none; null if absent
   * @param after the document after the undo; missing if it would be deleted; null if absent
   */
  public UndoSample {
    Objects.requireNonNull(collection, "collection");
    Objects.requireNonNull(key, "key");
  }
}
