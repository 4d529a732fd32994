// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A rack or a whole datacenter. The cluster survives its loss if {@code groups_lost} is 0.
 *
 * @param datacenter the datacenter
 * @param rack the rack; missing for the whole datacenter; null if absent
 * @param groupsLost how many groups would have no majority without it and the nodes that are down
 *     already
 * @param groups the first 100 of those groups
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record FailureDomain(
    @JsonProperty(value = "datacenter", required = true) String datacenter,
    @Nullable String rack,
    @JsonProperty(value = "groups_lost", required = true) long groupsLost,
    @JsonProperty(value = "groups", required = true) List<String> groups) {
  /**
   * Validates required fields and copies lists.
   *
   * @param datacenter the datacenter
   * @param rack the rack; missing for the whole datacenter; null if absent
   * @param groupsLost how many groups would have no majority without it and the nodes that are down
   *     already
   * @param groups the first 100 of those groups
   */
  public FailureDomain {
    Objects.requireNonNull(datacenter, "datacenter");
    groups = List.copyOf(groups);
  }
}
