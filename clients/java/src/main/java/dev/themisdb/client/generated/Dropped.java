// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What was dropped.
 *
 * @param dropped the name
 * @param writeId for a namespace or a collection: the id of the drop in the history; null if absent
 * @param notRetained for a namespace or a collection: why no undo can bring it back. Missing if one
 *     can; null if absent
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record Dropped(
    @JsonProperty(value = "dropped", required = true) String dropped,
    @JsonProperty("write_id") @Nullable String writeId,
    @JsonProperty("not_retained") @Nullable String notRetained) {
  /**
   * Validates required fields and copies lists.
   *
   * @param dropped the name
   * @param writeId for a namespace or a collection: the id of the drop in the history; null if
   *     absent
   * @param notRetained for a namespace or a collection: why no undo can bring it back. Missing if
   *     one can; null if absent
   */
  public Dropped {
    Objects.requireNonNull(dropped, "dropped");
  }
}
