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
 * A piece of long-running work.
 *
 * @param jobId its id. That of a detached query is the id of the query
 * @param kind {@code backup}, {@code cascade}, {@code conversion}, {@code copy}, {@code
 *     downsampling}, {@code import}, {@code index_build}, {@code key_rotation}, {@code query},
 *     {@code rebalance}, {@code repair}, {@code restore}, {@code schema_change}, {@code undo} or
 *     {@code validation}. Later releases may add kinds
 * @param description what it works on; null if absent
 * @param namespace its tenant; missing for work on the cluster; null if absent
 * @param collection its collection, if it has one; null if absent
 * @param user who started an import, a query, a copy or an undo; null if absent
 * @param nodeId the node that runs it, or ran it last; null if absent
 * @param state {@code canceling}: it is cleaning up, and will be {@code canceled} or {@code failed}
 * @param phase what it is doing or waiting for; null if absent
 * @param done how much of its work it has done
 * @param total an estimate of all its work; missing if unknown; null if absent
 * @param unit what {@code done} and {@code total} count; null if absent
 * @param etaS an estimate of the seconds until its phase ends; null if absent
 * @param error why it has ended early or, while it runs, why its last attempt failed; null if
 *     absent
 * @param notes what to know of the result, one note on each line; null if absent
 * @param startedAt when it began (RFC 3339)
 * @param advancedAt when it last made progress or changed its state
 * @param endedAt when it ended; null if absent
 * @param actions what the caller may ask of it. A job that is about to end can still refuse
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record Job(
    @JsonProperty(value = "job_id", required = true) String jobId,
    @JsonProperty(value = "kind", required = true) String kind,
    @Nullable String description,
    @Nullable String namespace,
    @Nullable String collection,
    @Nullable String user,
    @JsonProperty("node_id") @Nullable String nodeId,
    @JsonProperty(value = "state", required = true) String state,
    @Nullable String phase,
    @JsonProperty(value = "done", required = true) long done,
    @Nullable Long total,
    @Nullable String unit,
    @JsonProperty("eta_s") @Nullable Long etaS,
    @Nullable String error,
    @Nullable String notes,
    @JsonProperty(value = "started_at", required = true)
        @JsonDeserialize(using = InstantReader.class)
        @JsonSerialize(using = ToStringSerializer.class)
        Instant startedAt,
    @JsonProperty(value = "advanced_at", required = true)
        @JsonDeserialize(using = InstantReader.class)
        @JsonSerialize(using = ToStringSerializer.class)
        Instant advancedAt,
    @JsonProperty("ended_at")
        @JsonDeserialize(using = InstantReader.class)
        @JsonSerialize(using = ToStringSerializer.class)
        @Nullable Instant endedAt,
    @JsonProperty(value = "actions", required = true) List<String> actions) {
  /**
   * Validates required fields and copies lists.
   *
   * @param jobId its id. That of a detached query is the id of the query
   * @param kind {@code backup}, {@code cascade}, {@code conversion}, {@code copy}, {@code
   *     downsampling}, {@code import}, {@code index_build}, {@code key_rotation}, {@code query},
   *     {@code rebalance}, {@code repair}, {@code restore}, {@code schema_change}, {@code undo} or
   *     {@code validation}. Later releases may add kinds
   * @param description what it works on; null if absent
   * @param namespace its tenant; missing for work on the cluster; null if absent
   * @param collection its collection, if it has one; null if absent
   * @param user who started an import, a query, a copy or an undo; null if absent
   * @param nodeId the node that runs it, or ran it last; null if absent
   * @param state {@code canceling}: it is cleaning up, and will be {@code canceled} or {@code
   *     failed}
   * @param phase what it is doing or waiting for; null if absent
   * @param done how much of its work it has done
   * @param total an estimate of all its work; missing if unknown; null if absent
   * @param unit what {@code done} and {@code total} count; null if absent
   * @param etaS an estimate of the seconds until its phase ends; null if absent
   * @param error why it has ended early or, while it runs, why its last attempt failed; null if
   *     absent
   * @param notes what to know of the result, one note on each line; null if absent
   * @param startedAt when it began (RFC 3339)
   * @param advancedAt when it last made progress or changed its state
   * @param endedAt when it ended; null if absent
   * @param actions what the caller may ask of it. A job that is about to end can still refuse
   */
  public Job {
    Objects.requireNonNull(jobId, "job_id");
    Objects.requireNonNull(kind, "kind");
    Objects.requireNonNull(state, "state");
    Objects.requireNonNull(startedAt, "started_at");
    Objects.requireNonNull(advancedAt, "advanced_at");
    actions = List.copyOf(actions);
  }
}
