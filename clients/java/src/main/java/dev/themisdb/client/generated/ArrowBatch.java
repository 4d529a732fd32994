// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Objects;

/**
 * Rows in the Arrow IPC streaming format.
 *
 * @param rows how many rows it has
 * @param data the next part of the stream, in base64. The parts of all responses together are one
 *     stream
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record ArrowBatch(
    @JsonProperty(value = "rows", required = true) long rows,
    @JsonProperty(value = "data", required = true) String data) {
  /**
   * Validates required fields and copies lists.
   *
   * @param rows how many rows it has
   * @param data the next part of the stream, in base64. The parts of all responses together are one
   *     stream
   */
  public ArrowBatch {
    Objects.requireNonNull(data, "data");
  }
}
