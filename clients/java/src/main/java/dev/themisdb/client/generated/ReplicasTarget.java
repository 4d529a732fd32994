// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

/**
 * The desired replication factor.
 *
 * @param replicas the desired number of voters per shard
 */
public record ReplicasTarget(int replicas) {}
