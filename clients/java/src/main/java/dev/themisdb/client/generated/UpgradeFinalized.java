// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Objects;

/**
 * The release of a cluster.
 *
 * @param release the release whose features are enabled, as MAJOR.MINOR
 * @param epoch the epoch of the topology
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record UpgradeFinalized(
    @JsonProperty(value = "release", required = true) String release,
    @JsonProperty(value = "epoch", required = true) long epoch) {
  /**
   * Validates required fields and copies lists.
   *
   * @param release the release whose features are enabled, as MAJOR.MINOR
   * @param epoch the epoch of the topology
   */
  public UpgradeFinalized {
    Objects.requireNonNull(release, "release");
  }
}
