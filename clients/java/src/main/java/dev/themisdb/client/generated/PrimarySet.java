// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Objects;

/**
 * The new primary datacenter.
 *
 * @param datacenter the datacenter; empty if there is no primary
 * @param epoch the epoch of the topology
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record PrimarySet(
    @JsonProperty(value = "datacenter", required = true) String datacenter,
    @JsonProperty(value = "epoch", required = true) long epoch) {
  /**
   * Validates required fields and copies lists.
   *
   * @param datacenter the datacenter; empty if there is no primary
   * @param epoch the epoch of the topology
   */
  public PrimarySet {
    Objects.requireNonNull(datacenter, "datacenter");
  }
}
