// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * How far a restore is.
 *
 * @param restoreId the same for the same plan
 * @param jobId its job; null if absent
 * @param state what it waits for: chunks, index builds or nothing
 * @param chunks how many chunks each collection of the plan has received
 * @param indexed the built fraction of the indexes
 * @param notes what the operator should know of the result
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record RestoreStatus(
    @JsonProperty(value = "restore_id", required = true) String restoreId,
    @JsonProperty("job_id") @Nullable String jobId,
    @JsonProperty(value = "state", required = true) String state,
    @JsonProperty(value = "chunks", required = true) List<Integer> chunks,
    @JsonProperty(value = "indexed", required = true) double indexed,
    @JsonProperty(value = "notes", required = true) List<String> notes) {
  /**
   * Validates required fields and copies lists.
   *
   * @param restoreId the same for the same plan
   * @param jobId its job; null if absent
   * @param state what it waits for: chunks, index builds or nothing
   * @param chunks how many chunks each collection of the plan has received
   * @param indexed the built fraction of the indexes
   * @param notes what the operator should know of the result
   */
  public RestoreStatus {
    Objects.requireNonNull(restoreId, "restore_id");
    Objects.requireNonNull(state, "state");
    chunks = List.copyOf(chunks);
    notes = List.copyOf(notes);
  }
}
