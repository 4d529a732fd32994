// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A datacenter whose nodes hold non-voting copies of all shards, and can take over from the
 * primary.
 *
 * @param datacenter the datacenter
 * @param nodes how many nodes it has
 * @param complete whether it could be promoted now: a majority of its nodes answers, and one of
 *     them has all data
 * @param lagS its most current node has every write that was acknowledged this many seconds ago;
 *     missing if none is known to have all data; null if absent
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record StandbySite(
    @JsonProperty(value = "datacenter", required = true) String datacenter,
    @JsonProperty(value = "nodes", required = true) long nodes,
    @JsonProperty(value = "complete", required = true) boolean complete,
    @JsonProperty("lag_s") @Nullable Double lagS) {
  /**
   * Validates required fields and copies lists.
   *
   * @param datacenter the datacenter
   * @param nodes how many nodes it has
   * @param complete whether it could be promoted now: a majority of its nodes answers, and one of
   *     them has all data
   * @param lagS its most current node has every write that was acknowledged this many seconds ago;
   *     missing if none is known to have all data; null if absent
   */
  public StandbySite {
    Objects.requireNonNull(datacenter, "datacenter");
  }
}
