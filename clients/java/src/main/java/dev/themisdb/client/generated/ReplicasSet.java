// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;

/**
 * The new replication factor.
 *
 * @param replicas the desired number of voters per shard
 * @param epoch the epoch of the topology that names this owner
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record ReplicasSet(
    @JsonProperty(value = "replicas", required = true) int replicas,
    @JsonProperty(value = "epoch", required = true) long epoch) {}
