// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import org.jspecify.annotations.Nullable;

/**
 * Where a shard belongs.
 *
 * @param nodeId the node to pin to. By default the cluster places the replicas; null if absent
 * @param datacenter the datacenter that {@code node_id} must be in, or in which to choose a node;
 *     null if absent
 * @param adopt add and move nothing: the shard must already have a voter on the node. False by
 *     default; null if absent
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record ShardPlacement(
    @JsonProperty("node_id") @Nullable String nodeId,
    @Nullable String datacenter,
    @Nullable Boolean adopt) {}
