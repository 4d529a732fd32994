// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A successful health check.
 *
 * @param status always ok; anything else is a Problem
 * @param clusterId the id of the node's cluster, once known; null if absent
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record Health(
    @JsonProperty(value = "status", required = true) String status,
    @JsonProperty("cluster_id") @Nullable String clusterId) {
  /**
   * Validates required fields and copies lists.
   *
   * @param status always ok; anything else is a Problem
   * @param clusterId the id of the node's cluster, once known; null if absent
   */
  public Health {
    Objects.requireNonNull(status, "status");
  }
}
