// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;

/**
 * What a load has left out.
 *
 * @param remaining the positions of the items that are still to be written, in ascending order
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record LoadResult(@JsonProperty(value = "remaining", required = true) List<Long> remaining) {
  /**
   * Validates required fields and copies lists.
   *
   * @param remaining the positions of the items that are still to be written, in ascending order
   */
  public LoadResult {
    remaining = List.copyOf(remaining);
  }
}
