// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The state of the cluster.
 *
 * @param cluster its name
 * @param nodeId the responding node
 * @param epoch the epoch of the topology
 * @param replicas the desired number of voters per shard
 * @param coordinator the node that places replicas and balances leaders, null while there is none;
 *     may be null
 * @param nodes the nodes
 * @param shards the shards. degraded: a replica is missing or down; down: there is no leader
 * @param metadata the metadata
 * @param unsettled the shards, including {@code metadata}, whose replicas do not yet match the
 *     desired placement
 * @param health what fails, what is at risk, and what to do; null if absent
 * @param findings human-readable problems, most severe first; do not parse them
 * @param notes past events that deserve attention, such as a repair of damaged data; missing if
 *     there are none; null if absent
 * @param unreachable the nodes that the responding node cannot reach; missing if there are none;
 *     null if absent
 * @param shardsWithoutKeys the shards that own no keys until a rebalance gives them some; missing
 *     if there are none; null if absent
 * @param checkingConstraints true while constraints are rebuilt and checked after a recovery from
 *     quorum loss; otherwise missing; null if absent
 * @param recommendations what an operator should do although nothing is wrong, such as finalizing
 *     an upgrade; missing if nothing; null if absent
 * @param failureDomains what the loss of each datacenter and each rack with data nodes would stop;
 *     null if absent
 * @param primary the only datacenter that holds voters; missing if all may; null if absent
 * @param standbySites the other datacenters with data nodes; missing if there is no primary, or
 *     none; null if absent
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record ClusterStatus(
    @JsonProperty(value = "cluster", required = true) String cluster,
    @JsonProperty(value = "node_id", required = true) String nodeId,
    @JsonProperty(value = "epoch", required = true) long epoch,
    @JsonProperty(value = "replicas", required = true) int replicas,
    @JsonProperty(value = "coordinator", required = true) @Nullable String coordinator,
    @JsonProperty(value = "nodes", required = true) HealthCounts nodes,
    @JsonProperty(value = "shards", required = true) HealthCounts shards,
    @JsonProperty(value = "metadata", required = true) MetadataStatus metadata,
    @JsonProperty(value = "unsettled", required = true) List<String> unsettled,
    @Nullable HealthReport health,
    @JsonProperty(value = "findings", required = true) List<String> findings,
    @Nullable List<String> notes,
    @Nullable List<UnreachableNode> unreachable,
    @JsonProperty("shards_without_keys") @Nullable List<String> shardsWithoutKeys,
    @JsonProperty("checking_constraints") @Nullable Boolean checkingConstraints,
    @Nullable List<String> recommendations,
    @JsonProperty("failure_domains") @Nullable List<FailureDomain> failureDomains,
    @Nullable String primary,
    @JsonProperty("standby_sites") @Nullable List<StandbySite> standbySites) {
  /**
   * Validates required fields and copies lists.
   *
   * @param cluster its name
   * @param nodeId the responding node
   * @param epoch the epoch of the topology
   * @param replicas the desired number of voters per shard
   * @param coordinator the node that places replicas and balances leaders, null while there is
   *     none; may be null
   * @param nodes the nodes
   * @param shards the shards. degraded: a replica is missing or down; down: there is no leader
   * @param metadata the metadata
   * @param unsettled the shards, including {@code metadata}, whose replicas do not yet match the
   *     desired placement
   * @param health what fails, what is at risk, and what to do; null if absent
   * @param findings human-readable problems, most severe first; do not parse them
   * @param notes past events that deserve attention, such as a repair of damaged data; missing if
   *     there are none; null if absent
   * @param unreachable the nodes that the responding node cannot reach; missing if there are none;
   *     null if absent
   * @param shardsWithoutKeys the shards that own no keys until a rebalance gives them some; missing
   *     if there are none; null if absent
   * @param checkingConstraints true while constraints are rebuilt and checked after a recovery from
   *     quorum loss; otherwise missing; null if absent
   * @param recommendations what an operator should do although nothing is wrong, such as finalizing
   *     an upgrade; missing if nothing; null if absent
   * @param failureDomains what the loss of each datacenter and each rack with data nodes would
   *     stop; null if absent
   * @param primary the only datacenter that holds voters; missing if all may; null if absent
   * @param standbySites the other datacenters with data nodes; missing if there is no primary, or
   *     none; null if absent
   */
  public ClusterStatus {
    Objects.requireNonNull(cluster, "cluster");
    Objects.requireNonNull(nodeId, "node_id");
    Objects.requireNonNull(nodes, "nodes");
    Objects.requireNonNull(shards, "shards");
    Objects.requireNonNull(metadata, "metadata");
    unsettled = List.copyOf(unsettled);
    findings = List.copyOf(findings);
    notes = notes == null ? null : List.copyOf(notes);
    unreachable = unreachable == null ? null : List.copyOf(unreachable);
    shardsWithoutKeys = shardsWithoutKeys == null ? null : List.copyOf(shardsWithoutKeys);
    recommendations = recommendations == null ? null : List.copyOf(recommendations);
    failureDomains = failureDomains == null ? null : List.copyOf(failureDomains);
    standbySites = standbySites == null ? null : List.copyOf(standbySites);
  }
}
