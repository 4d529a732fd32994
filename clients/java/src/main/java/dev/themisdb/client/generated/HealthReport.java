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
 * The health of the cluster, from the nodes that answer the responding one. It needs no quorum.
 *
 * @param state {@code degraded}: requests are served, but something is at risk. {@code failing}:
 *     some fail. {@code down}: no shard has a quorum
 * @param summary the state in a few sentences
 * @param checkedAt when the nodes were asked
 * @param findings the problems, most severe first
 * @param losses which losses of racks and datacenters the cluster would survive; empty for one
 *     node, and once a quorum is lost
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record HealthReport(
    @JsonProperty(value = "state", required = true) String state,
    @JsonProperty(value = "summary", required = true) String summary,
    @JsonProperty(value = "checked_at", required = true)
        @JsonDeserialize(using = InstantReader.class)
        @JsonSerialize(using = ToStringSerializer.class)
        Instant checkedAt,
    @JsonProperty(value = "findings", required = true) List<HealthFinding> findings,
    @JsonProperty(value = "losses", required = true) List<DomainLoss> losses) {
  /**
   * Validates required fields and copies lists.
   *
   * @param state {@code degraded}: requests are served, but something is at risk. {@code failing}:
   *     some fail. {@code down}: no shard has a quorum
   * @param summary the state in a few sentences
   * @param checkedAt when the nodes were asked
   * @param findings the problems, most severe first
   * @param losses which losses of racks and datacenters the cluster would survive; empty for one
   *     node, and once a quorum is lost
   */
  public HealthReport {
    Objects.requireNonNull(state, "state");
    Objects.requireNonNull(summary, "summary");
    Objects.requireNonNull(checkedAt, "checked_at");
    findings = List.copyOf(findings);
    losses = List.copyOf(losses);
  }
}
