// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A move of hash ranges from one shard to another.
 *
 * @param source the shard that gives
 * @param target the shard that receives
 * @param state how far it is
 * @param phase the step of a running move, for display; null if absent
 * @param waitingFor why a pending move cannot start yet; null if absent
 * @param error why it failed; null if absent
 * @param share the fraction of all key hashes that it moves
 * @param copiedBytes what it has copied so far
 * @param totalBytes an estimate of what it copies in all; never less than {@code copied_bytes}
 * @param etaS the estimated seconds until it has copied everything; absent while unknown; null if
 *     absent
 * @param namespaces the colocated namespaces that it moves; absent if there are none; null if
 *     absent
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record RebalanceMove(
    @JsonProperty(value = "source", required = true) String source,
    @JsonProperty(value = "target", required = true) String target,
    @JsonProperty(value = "state", required = true) String state,
    @Nullable String phase,
    @JsonProperty("waiting_for") @Nullable String waitingFor,
    @Nullable String error,
    @JsonProperty(value = "share", required = true) double share,
    @JsonProperty(value = "copied_bytes", required = true) long copiedBytes,
    @JsonProperty(value = "total_bytes", required = true) long totalBytes,
    @JsonProperty("eta_s") @Nullable Long etaS,
    @Nullable List<String> namespaces) {
  /**
   * Validates required fields and copies lists.
   *
   * @param source the shard that gives
   * @param target the shard that receives
   * @param state how far it is
   * @param phase the step of a running move, for display; null if absent
   * @param waitingFor why a pending move cannot start yet; null if absent
   * @param error why it failed; null if absent
   * @param share the fraction of all key hashes that it moves
   * @param copiedBytes what it has copied so far
   * @param totalBytes an estimate of what it copies in all; never less than {@code copied_bytes}
   * @param etaS the estimated seconds until it has copied everything; absent while unknown; null if
   *     absent
   * @param namespaces the colocated namespaces that it moves; absent if there are none; null if
   *     absent
   */
  public RebalanceMove {
    Objects.requireNonNull(source, "source");
    Objects.requireNonNull(target, "target");
    Objects.requireNonNull(state, "state");
    namespaces = namespaces == null ? null : List.copyOf(namespaces);
  }
}
