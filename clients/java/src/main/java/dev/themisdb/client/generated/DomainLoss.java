// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Objects;

/**
 * What would follow from the loss of a rack or a datacenter.
 *
 * @param survived whether every group would keep its quorum
 * @param description the loss in words, with what it would stop
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record DomainLoss(
    @JsonProperty(value = "survived", required = true) boolean survived,
    @JsonProperty(value = "description", required = true) String description) {
  /**
   * Validates required fields and copies lists.
   *
   * @param survived whether every group would keep its quorum
   * @param description the loss in words, with what it would stop
   */
  public DomainLoss {
    Objects.requireNonNull(description, "description");
  }
}
