// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;

/**
 * The result of a saved query.
 *
 * @param results all its rows
 * @param warnings its warnings
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record SavedQueryRows(
    @JsonProperty(value = "results", required = true) List<JsonNode> results,
    @JsonProperty(value = "warnings", required = true) List<QueryWarning> warnings) {
  /**
   * Validates required fields and copies lists.
   *
   * @param results all its rows
   * @param warnings its warnings
   */
  public SavedQueryRows {
    results = List.copyOf(results);
    warnings = List.copyOf(warnings);
  }
}
