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
 * A plan of moves and its progress. While {@code state} is {@code idle}, it has only the required
 * members.
 *
 * @param state {@code planned} is the result of a dry run. {@code done}, {@code failed} and {@code
 *     canceled} have ended
 * @param status the state in words
 * @param rebalanceId grows by one with each rebalance; absent if this one is not stored; null if
 *     absent
 * @param kind what started it; {@code automatic} if the cluster did; null if absent
 * @param by what it evens out; null if absent
 * @param mode whether it yields to client requests; null if absent
 * @param maxBytesPerS the limit on its transfer rate; 0 for none; null if absent
 * @param startedAt when it started; null if absent
 * @param endedAt when it ended; null if absent
 * @param error why it failed; null if absent
 * @param copiedBytes how much of {@code total_bytes} is copied
 * @param totalBytes the sum of the planned sizes of its moves
 * @param etaS the estimated seconds until it is done; absent while unknown; null if absent
 * @param moves the plan
 * @param reason why an automatic one started; null if absent
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record Rebalance(
    @JsonProperty(value = "state", required = true) String state,
    @JsonProperty(value = "status", required = true) String status,
    @JsonProperty("rebalance_id") @Nullable Long rebalanceId,
    @Nullable String kind,
    @Nullable String by,
    @Nullable String mode,
    @JsonProperty("max_bytes_per_s") @Nullable Long maxBytesPerS,
    @JsonProperty("started_at")
        @JsonDeserialize(using = InstantReader.class)
        @JsonSerialize(using = ToStringSerializer.class)
        @Nullable Instant startedAt,
    @JsonProperty("ended_at")
        @JsonDeserialize(using = InstantReader.class)
        @JsonSerialize(using = ToStringSerializer.class)
        @Nullable Instant endedAt,
    @Nullable String error,
    @JsonProperty(value = "copied_bytes", required = true) long copiedBytes,
    @JsonProperty(value = "total_bytes", required = true) long totalBytes,
    @JsonProperty("eta_s") @Nullable Long etaS,
    @JsonProperty(value = "moves", required = true) List<RebalanceMove> moves,
    @Nullable String reason) {
  /**
   * Validates required fields and copies lists.
   *
   * @param state {@code planned} is the result of a dry run. {@code done}, {@code failed} and
   *     {@code canceled} have ended
   * @param status the state in words
   * @param rebalanceId grows by one with each rebalance; absent if this one is not stored; null if
   *     absent
   * @param kind what started it; {@code automatic} if the cluster did; null if absent
   * @param by what it evens out; null if absent
   * @param mode whether it yields to client requests; null if absent
   * @param maxBytesPerS the limit on its transfer rate; 0 for none; null if absent
   * @param startedAt when it started; null if absent
   * @param endedAt when it ended; null if absent
   * @param error why it failed; null if absent
   * @param copiedBytes how much of {@code total_bytes} is copied
   * @param totalBytes the sum of the planned sizes of its moves
   * @param etaS the estimated seconds until it is done; absent while unknown; null if absent
   * @param moves the plan
   * @param reason why an automatic one started; null if absent
   */
  public Rebalance {
    Objects.requireNonNull(state, "state");
    Objects.requireNonNull(status, "status");
    moves = List.copyOf(moves);
  }
}
