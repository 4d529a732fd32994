// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;

/**
 * The effects of a delete on other documents.
 *
 * @param effects one for each collection and action
 * @param isComplete false if it stopped at its limit, so that the counts are lower bounds
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record DeletePreview(
    @JsonProperty(value = "effects", required = true) List<DeleteEffect> effects,
    @JsonProperty(value = "is_complete", required = true) boolean isComplete) {
  /**
   * Validates required fields and copies lists.
   *
   * @param effects one for each collection and action
   * @param isComplete false if it stopped at its limit, so that the counts are lower bounds
   */
  public DeletePreview {
    effects = List.copyOf(effects);
  }
}
