// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client;

import dev.themisdb.client.generated.AdminHistory;
import dev.themisdb.client.generated.AdminMetrics;
import dev.themisdb.client.generated.AdminTopology;
import dev.themisdb.client.generated.ClusterNodeDetail;
import dev.themisdb.client.generated.ClusterNodeList;
import dev.themisdb.client.generated.ClusterShard;
import dev.themisdb.client.generated.ClusterShardList;
import dev.themisdb.client.generated.ClusterStatus;
import dev.themisdb.client.generated.JoinToken;
import dev.themisdb.client.generated.JoinTokenCreated;
import dev.themisdb.client.generated.LeaderTransferred;
import dev.themisdb.client.generated.NodeChanged;
import dev.themisdb.client.generated.NodeRemoved;
import dev.themisdb.client.generated.ReplicasSet;
import dev.themisdb.client.generated.ShardChanged;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The administration of collections, indexes, schemas, users, jobs and the cluster. */
public final class Admin implements AdminCalls {

  final ThemisClient client;

  Admin(ThemisClient client) {
    this.client = client;
  }

  /**
   * Checks whether a node accepts requests.
   *
   * @return its health
   */
  public NodeHealth health() {
    return client.health();
  }

  /**
   * Lists the shards for administration.
   *
   * @return the shards as an operator sees them
   */
  public AdminTopology topology() {
    return client.adminTopology();
  }

  /**
   * Gets a node's metrics for a dashboard.
   *
   * @return metrics for a dashboard
   */
  public AdminMetrics metrics() {
    return client.adminMetrics();
  }

  /**
   * Gets a node's metrics for a dashboard.
   *
   * @param nodeId the node to report on. Default: the responding node; may be null
   * @param span adds {@code history} for this many minutes, hours or days ({@code 15m}, {@code 6h},
   *     {@code 7d}). At most seven days are retained; may be null
   * @param nodes with {@code all}, {@code history} covers all nodes, for {@code span} or else 15
   *     minutes; may be null
   * @return metrics for a dashboard
   */
  public AdminMetrics metrics(
      @Nullable String nodeId, @Nullable String span, @Nullable String nodes) {
    return client.adminMetrics(nodeId, span, nodes);
  }

  /**
   * Gets the metrics history of all nodes.
   *
   * @return the metrics history of all nodes
   */
  public AdminHistory history() {
    return client.adminHistory();
  }

  /**
   * Gets the metrics history of all nodes.
   *
   * @param arguments the optional arguments
   * @return the metrics history of all nodes
   */
  public AdminHistory history(AdminHistoryOptions arguments) {
    return client.adminHistory(arguments);
  }

  /**
   * Gets the cluster status.
   *
   * @return the state of the cluster
   */
  public ClusterStatus status() {
    return client.adminStatus();
  }

  /**
   * Lists the nodes.
   *
   * @return the nodes of the cluster
   */
  public ClusterNodeList nodes() {
    return client.adminNodes();
  }

  /**
   * Describes a node.
   *
   * @param nodeId the id of the node
   * @return a node with its own report
   */
  public ClusterNodeDetail node(String nodeId) {
    return client.adminNode(nodeId);
  }

  /**
   * Removes a node from the cluster.
   *
   * @param nodeId the id of the node
   * @return a node that was removed
   */
  public NodeRemoved removeNode(String nodeId) {
    return client.adminRemoveNode(nodeId);
  }

  /**
   * Removes a node from the cluster.
   *
   * @param nodeId the id of the node
   * @param force whether to remove the node although it still holds replicas
   * @return a node that was removed
   */
  public NodeRemoved removeNode(String nodeId, boolean force) {
    return client.adminRemoveNode(nodeId, force);
  }

  /**
   * Drains a node.
   *
   * @param nodeId the id of the node
   * @return a node whose state was changed
   */
  public NodeChanged drainNode(String nodeId) {
    return client.adminDrainNode(nodeId);
  }

  /**
   * Cancels the draining of a node.
   *
   * @param nodeId the id of the node
   * @return a node whose state was changed
   */
  public NodeChanged undrainNode(String nodeId) {
    return client.adminUndrainNode(nodeId);
  }

  /**
   * Lists the shards with their replicas.
   *
   * @return the shards of the cluster
   */
  public ClusterShardList shards() {
    return client.adminShards();
  }

  /**
   * Describes a shard.
   *
   * @param shardId the id of the shard. {@code metadata} is the Raft group of embedded metadata
   * @return a shard as an operator sees it
   */
  public ClusterShard shard(String shardId) {
    return client.adminShard(shardId);
  }

  /**
   * Transfers the leadership of a shard.
   *
   * @param shardId the id of the shard. {@code metadata} is the Raft group of embedded metadata
   * @return the result of a leadership transfer
   */
  public LeaderTransferred transferLeader(String shardId) {
    return client.adminTransferLeader(shardId);
  }

  /**
   * Transfers the leadership of a shard.
   *
   * @param shardId the id of the shard. {@code metadata} is the Raft group of embedded metadata
   * @param target the new leader. Default: the most current voter; may be null
   * @return the result of a leadership transfer
   */
  public LeaderTransferred transferLeader(String shardId, @Nullable String target) {
    return client.adminTransferLeader(shardId, target);
  }

  /**
   * Moves a replica of a shard to another node.
   *
   * @param shardId the id of the shard. {@code metadata} is the Raft group of embedded metadata
   * @param source the node that holds the replica now
   * @return a shard whose placement was changed
   */
  public ShardChanged replaceReplica(String shardId, String source) {
    return client.adminReplaceReplica(shardId, source);
  }

  /**
   * Moves a replica of a shard to another node.
   *
   * @param shardId the id of the shard. {@code metadata} is the Raft group of embedded metadata
   * @param source the node that holds the replica now
   * @param target the target node. By default the cluster chooses; may be null
   * @param force proceed even if the shard has no leader to copy the data; false by default. Only
   *     for a destroyed node: data that only it has is lost when it is removed
   * @return a shard whose placement was changed
   */
  public ShardChanged replaceReplica(
      String shardId, String source, @Nullable String target, boolean force) {
    return client.adminReplaceReplica(shardId, source, target, force);
  }

  /**
   * Sets the replication factor.
   *
   * @param replicas the desired number of voters per shard
   * @return the new replication factor
   */
  public ReplicasSet setReplicas(int replicas) {
    return client.adminSetReplicas(replicas);
  }

  /**
   * Lists the join tokens.
   *
   * @return the tokens, in creation order
   */
  public List<JoinToken> joinTokens() {
    return client.adminJoinTokens();
  }

  /**
   * Creates a join token.
   *
   * @return a new join token, with its secret
   */
  public JoinTokenCreated createJoinToken() {
    return client.adminCreateJoinToken();
  }

  /**
   * Creates a join token.
   *
   * @param ttl its lifetime in seconds. Default: one day; may be null
   * @param description what it is for; may be null
   * @return a new join token, with its secret
   */
  public JoinTokenCreated createJoinToken(@Nullable Duration ttl, @Nullable String description) {
    return client.adminCreateJoinToken(ttl, description);
  }

  /**
   * Revokes a join token.
   *
   * @param tokenId the id of the join token, as listed; not the token itself, which is a secret
   * @return its id
   */
  public String revokeJoinToken(String tokenId) {
    return client.adminRevokeJoinToken(tokenId);
  }
}
