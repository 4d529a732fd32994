// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import org.jspecify.annotations.Nullable;

/**
 * Shards to add.
 *
 * @param count how many; 1 by default; null if absent
 * @param nodeId the node to pin to. By default the cluster places the replicas; null if absent
 * @param datacenter the datacenter that {@code node_id} must be in, or in which to choose a node;
 *     null if absent
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record ShardsAdd(
    @Nullable Integer count,
    @JsonProperty("node_id") @Nullable String nodeId,
    @Nullable String datacenter) {}
