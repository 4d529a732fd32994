// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import java.time.Instant;
import java.util.List;
import java.util.Objects;

/**
 * A copy from the history that has begun.
 *
 * @param jobId the id of the job
 * @param restorePoint the time whose state is copied
 * @param notes what the copy leaves out. The notes of the finished job have these too
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record HistoryCopy(
    @JsonProperty(value = "job_id", required = true) String jobId,
    @JsonProperty(value = "restore_point", required = true)
        @JsonDeserialize(using = InstantReader.class)
        @JsonSerialize(using = ToStringSerializer.class)
        Instant restorePoint,
    @JsonProperty(value = "notes", required = true) List<String> notes) {
  /**
   * Validates required fields and copies lists.
   *
   * @param jobId the id of the job
   * @param restorePoint the time whose state is copied
   * @param notes what the copy leaves out. The notes of the finished job have these too
   */
  public HistoryCopy {
    Objects.requireNonNull(jobId, "job_id");
    Objects.requireNonNull(restorePoint, "restore_point");
    notes = List.copyOf(notes);
  }
}
