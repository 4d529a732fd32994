// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Objects;

/**
 * A drop to remove from the history.
 *
 * @param writeId the id of the drop, the truncate or the replacement
 */
public record PurgeRequest(@JsonProperty("write_id") String writeId) {
  /**
   * Validates required fields and copies lists.
   *
   * @param writeId the id of the drop, the truncate or the replacement
   */
  public PurgeRequest {
    Objects.requireNonNull(writeId, "write_id");
  }
}
