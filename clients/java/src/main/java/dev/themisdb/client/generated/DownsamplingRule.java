// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A downsampling rule and its state.
 *
 * @param collection its source
 * @param into its target, which identifies it
 * @param every the window length
 * @param aggregates the aggregates that it stores
 * @param by the tags that it groups series by; missing if it does not group them; null if absent
 * @param zone the time zone that windows align to
 * @param intervalS the seconds between runs
 * @param jobId the id of its running or last job
 * @param createdAt when it was created
 * @param lastRunAt when its last run began; missing before the first; null if absent
 * @param lagS the target reflects all points that were written at least this many seconds ago.
 *     Missing until a run has finished; null if absent
 * @param lastError what went wrong in its last run; missing once a run has succeeded; null if
 *     absent
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record DownsamplingRule(
    @JsonProperty(value = "collection", required = true) String collection,
    @JsonProperty(value = "into", required = true) String into,
    @JsonProperty(value = "every", required = true) String every,
    @JsonProperty(value = "aggregates", required = true) List<String> aggregates,
    @Nullable List<String> by,
    @JsonProperty(value = "zone", required = true) String zone,
    @JsonProperty(value = "interval_s", required = true) long intervalS,
    @JsonProperty(value = "job_id", required = true) String jobId,
    @JsonProperty(value = "created_at", required = true)
        @JsonDeserialize(using = InstantReader.class)
        @JsonSerialize(using = ToStringSerializer.class)
        Instant createdAt,
    @JsonProperty("last_run_at")
        @JsonDeserialize(using = InstantReader.class)
        @JsonSerialize(using = ToStringSerializer.class)
        @Nullable Instant lastRunAt,
    @JsonProperty("lag_s") @Nullable Long lagS,
    @JsonProperty("last_error") @Nullable String lastError) {
  /**
   * Validates required fields and copies lists.
   *
   * @param collection its source
   * @param into its target, which identifies it
   * @param every the window length
   * @param aggregates the aggregates that it stores
   * @param by the tags that it groups series by; missing if it does not group them; null if absent
   * @param zone the time zone that windows align to
   * @param intervalS the seconds between runs
   * @param jobId the id of its running or last job
   * @param createdAt when it was created
   * @param lastRunAt when its last run began; missing before the first; null if absent
   * @param lagS the target reflects all points that were written at least this many seconds ago.
   *     Missing until a run has finished; null if absent
   * @param lastError what went wrong in its last run; missing once a run has succeeded; null if
   *     absent
   */
  public DownsamplingRule {
    Objects.requireNonNull(collection, "collection");
    Objects.requireNonNull(into, "into");
    Objects.requireNonNull(every, "every");
    aggregates = List.copyOf(aggregates);
    by = by == null ? null : List.copyOf(by);
    Objects.requireNonNull(zone, "zone");
    Objects.requireNonNull(jobId, "job_id");
    Objects.requireNonNull(createdAt, "created_at");
  }
}
