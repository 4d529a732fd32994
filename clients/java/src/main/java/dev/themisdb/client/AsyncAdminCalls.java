// Generated from AdminCalls by `python -m tools.codegen`: do not edit.

package dev.themisdb.client;

import dev.themisdb.client.core.Ask;
import dev.themisdb.client.generated.AdminHistory;
import dev.themisdb.client.generated.AdminMetrics;
import dev.themisdb.client.generated.AdminTopology;
import dev.themisdb.client.generated.ClusterShard;
import dev.themisdb.client.generated.ClusterShardList;
import dev.themisdb.client.generated.ClusterStatus;
import dev.themisdb.client.generated.ErrorCode;
import dev.themisdb.client.generated.JoinToken;
import dev.themisdb.client.generated.JoinTokenCreated;
import dev.themisdb.client.generated.JoinTokenList;
import dev.themisdb.client.generated.JoinTokenRevoked;
import dev.themisdb.client.generated.LeaderTransferred;
import dev.themisdb.client.generated.Operation;
import dev.themisdb.client.generated.ReplicasSet;
import dev.themisdb.client.generated.ShardChanged;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** What a client can do with shards, replicas and join tokens. */
abstract class AsyncAdminCalls extends AsyncNodeCalls {

  AsyncAdminCalls() {}

  /**
   * Reads the shards as an operator sees them.
   *
   * @return the shards as an operator sees them
   */
  public CompletableFuture<AdminTopology> adminTopology() {
    return adminTopology(CallOptions.DEFAULT);
  }

  /**
   * Reads the shards as an operator sees them.
   *
   * <p>For each shard its primary, its replicas, its health, its share of the ring and how many
   * keys it has. The answer is an object with the list in it, so that members can be added. Nodes
   * that are down are named in {@code unreachable}; where nobody could count the keys of a shard,
   * {@code key_count_known} is false.
   *
   * @param options the options of this call
   * @return the shards as an operator sees them
   */
  public CompletableFuture<AdminTopology> adminTopology(CallOptions options) {
    Ask ask = new Ask(Operation.ADMIN_TOPOLOGY, options);
    return run(() -> ask.answer(core(), AdminTopology.class));
  }

  /**
   * Reads the figures of this node for a dashboard.
   *
   * @return figures for a dashboard
   */
  public CompletableFuture<AdminMetrics> adminMetrics() {
    return adminMetrics(CallOptions.DEFAULT);
  }

  /**
   * Reads the figures of this node for a dashboard.
   *
   * @param options the options of this call
   * @return figures for a dashboard
   */
  public CompletableFuture<AdminMetrics> adminMetrics(CallOptions options) {
    return adminMetrics(null, null, null, options);
  }

  /**
   * Reads the figures of this node for a dashboard.
   *
   * @param nodeId the node whose figures are wanted. Without it, the one that answers; may be null
   * @return figures for a dashboard
   */
  public CompletableFuture<AdminMetrics> adminMetrics(@Nullable String nodeId) {
    return adminMetrics(nodeId, CallOptions.DEFAULT);
  }

  /**
   * Reads the figures of this node for a dashboard.
   *
   * @param nodeId the node whose figures are wanted. Without it, the one that answers; may be null
   * @param options the options of this call
   * @return figures for a dashboard
   */
  public CompletableFuture<AdminMetrics> adminMetrics(
      @Nullable String nodeId, CallOptions options) {
    return adminMetrics(nodeId, null, null, options);
  }

  /**
   * Reads the figures of this node for a dashboard.
   *
   * @param nodeId the node whose figures are wanted. Without it, the one that answers; may be null
   * @param span adds {@code history}, of so many minutes, hours or days ({@code 15m}, {@code 6h},
   *     {@code 7d}). No more than seven days are kept; may be null
   * @param nodes with {@code all}, {@code history} is that of all nodes; of 15 minutes, unless
   *     {@code span} says otherwise; may be null
   * @return figures for a dashboard
   */
  public CompletableFuture<AdminMetrics> adminMetrics(
      @Nullable String nodeId, @Nullable String span, @Nullable String nodes) {
    return adminMetrics(nodeId, span, nodes, CallOptions.DEFAULT);
  }

  /**
   * Reads the figures of this node for a dashboard.
   *
   * <p>The last minutes as short series, and totals since the start, of one node: the one that
   * answers, or the one that {@code node_id} names, which is then asked. For monitoring use
   * /metrics.
   *
   * <p>Fails with {@link ErrorCode#NODE_NOT_FOUND}, or what any call fails with.
   *
   * @param nodeId the node whose figures are wanted. Without it, the one that answers; may be null
   * @param span adds {@code history}, of so many minutes, hours or days ({@code 15m}, {@code 6h},
   *     {@code 7d}). No more than seven days are kept; may be null
   * @param nodes with {@code all}, {@code history} is that of all nodes; of 15 minutes, unless
   *     {@code span} says otherwise; may be null
   * @param options the options of this call
   * @return figures for a dashboard
   */
  public CompletableFuture<AdminMetrics> adminMetrics(
      @Nullable String nodeId, @Nullable String span, @Nullable String nodes, CallOptions options) {
    Ask ask = new Ask(Operation.ADMIN_METRICS, options);
    ask.query("node_id", nodeId, Ask.NAME);
    var spanForm =
        Ask.form(
            "[1-9][0-9]{0,4}[mhd]", "a number of minutes, hours or days, such as 15m, 6h or 7d");
    ask.query("span", span, spanForm);
    var nodesForm = Ask.form("all", "the word all");
    ask.query("nodes", nodes, nodesForm);
    return run(() -> ask.answer(core(), AdminMetrics.class));
  }

  /**
   * Reads what all nodes have done in the last minutes, hours or days.
   *
   * @return what all nodes have done in a span of time
   */
  public CompletableFuture<AdminHistory> adminHistory() {
    return adminHistory(CallOptions.DEFAULT);
  }

  /**
   * Reads what all nodes have done in the last minutes, hours or days.
   *
   * @param options the options of this call
   * @return what all nodes have done in a span of time
   */
  public CompletableFuture<AdminHistory> adminHistory(CallOptions options) {
    return adminHistory(AdminHistoryOptions.DEFAULT, options);
  }

  /**
   * Reads what all nodes have done in the last minutes, hours or days.
   *
   * @param more what may be given beside that
   * @return what all nodes have done in a span of time
   */
  public CompletableFuture<AdminHistory> adminHistory(AdminHistoryOptions more) {
    return adminHistory(more, CallOptions.DEFAULT);
  }

  /**
   * Reads what all nodes have done in the last minutes, hours or days.
   *
   * <p>For charts without Prometheus. Each node keeps its own figures, every 5 seconds for 15
   * minutes, every minute for 6 hours and every 10 minutes for 7 days, also over a restart. The
   * node that answers collects those of the others; who does not answer soon is in {@code missing}.
   *
   * @param more what may be given beside that
   * @param options the options of this call
   * @return what all nodes have done in a span of time
   */
  public CompletableFuture<AdminHistory> adminHistory(
      AdminHistoryOptions more, CallOptions options) {
    Ask ask = new Ask(Operation.ADMIN_HISTORY, options);
    ask.query("minutes", more.minutes(), null);
    return run(() -> ask.answer(core(), AdminHistory.class));
  }

  /**
   * Reads how the cluster is.
   *
   * @return the state of the cluster
   */
  public CompletableFuture<ClusterStatus> adminStatus() {
    return adminStatus(CallOptions.DEFAULT);
  }

  /**
   * Reads how the cluster is.
   *
   * <p>One look at everything: how many nodes and shards there are and are well, whether the
   * metadata can be changed, and in {@code findings} what an operator should look at, the gravest
   * first. An empty list means that all is well.
   *
   * @param options the options of this call
   * @return the state of the cluster
   */
  public CompletableFuture<ClusterStatus> adminStatus(CallOptions options) {
    Ask ask = new Ask(Operation.ADMIN_STATUS, options);
    return run(() -> ask.answer(core(), ClusterStatus.class));
  }

  /**
   * Lists the shards with their replicas.
   *
   * @return the shards of the cluster
   */
  public CompletableFuture<ClusterShardList> adminShards() {
    return adminShards(CallOptions.DEFAULT);
  }

  /**
   * Lists the shards with their replicas.
   *
   * <p>Each shard with its leader, and each of its replicas with how far it is. Only a leader knows
   * how far the others are: where none answered, {@code match} and {@code lag_entries} are missing,
   * and the nodes that did not answer are named.
   *
   * @param options the options of this call
   * @return the shards of the cluster
   */
  public CompletableFuture<ClusterShardList> adminShards(CallOptions options) {
    Ask ask = new Ask(Operation.ADMIN_SHARDS, options);
    return run(() -> ask.answer(core(), ClusterShardList.class));
  }

  /**
   * Describes a shard.
   *
   * @param shardId the id of the shard. {@code metadata} stands for the Raft group that keeps the
   *     metadata, where it is embedded
   * @return a shard as an operator sees it
   */
  public CompletableFuture<ClusterShard> adminShard(String shardId) {
    return adminShard(shardId, CallOptions.DEFAULT);
  }

  /**
   * Describes a shard.
   *
   * <p>What {@link #adminShards} says of it; only the nodes that hold a replica are asked. After a
   * change of replicas it is complete when {@code settled} is true.
   *
   * <p>Fails with {@link ErrorCode#SHARD_NOT_FOUND}, or what any call fails with.
   *
   * @param shardId the id of the shard. {@code metadata} stands for the Raft group that keeps the
   *     metadata, where it is embedded
   * @param options the options of this call
   * @return a shard as an operator sees it
   */
  public CompletableFuture<ClusterShard> adminShard(String shardId, CallOptions options) {
    Ask ask = new Ask(Operation.ADMIN_SHARD, options);
    ask.path("shard_id", shardId, Ask.NAME);
    return run(() -> ask.answer(core(), ClusterShard.class));
  }

  /**
   * Moves the leader of a shard.
   *
   * @param shardId the id of the shard. {@code metadata} stands for the Raft group that keeps the
   *     metadata, where it is embedded
   * @return who leads now
   */
  public CompletableFuture<LeaderTransferred> adminTransferLeader(String shardId) {
    return adminTransferLeader(shardId, CallOptions.DEFAULT);
  }

  /**
   * Moves the leader of a shard.
   *
   * @param shardId the id of the shard. {@code metadata} stands for the Raft group that keeps the
   *     metadata, where it is embedded
   * @param options the options of this call
   * @return who leads now
   */
  public CompletableFuture<LeaderTransferred> adminTransferLeader(
      String shardId, CallOptions options) {
    return adminTransferLeader(shardId, null, options);
  }

  /**
   * Moves the leader of a shard.
   *
   * @param shardId the id of the shard. {@code metadata} stands for the Raft group that keeps the
   *     metadata, where it is embedded
   * @param target the node that is to lead. Without it, the voter that is furthest; may be null
   * @return who leads now
   */
  public CompletableFuture<LeaderTransferred> adminTransferLeader(
      String shardId, @Nullable String target) {
    return adminTransferLeader(shardId, target, CallOptions.DEFAULT);
  }

  /**
   * Moves the leader of a shard.
   *
   * <p>To the node that {@code target} names, or to the voter that is furthest if it is left out.
   * The leader brings it up to date, then lets it be elected; writes wait for a moment, none fails.
   * Answered when the new leader leads. If it leads already, nothing is done. The cluster balances
   * leaders by itself and may move this one again.
   *
   * <p>Fails with {@link ErrorCode#NODE_NOT_FOUND}, {@link ErrorCode#SHARD_NOT_FOUND}, {@link
   * ErrorCode#TRANSFER_REFUSED}, or what any call fails with.
   *
   * @param shardId the id of the shard. {@code metadata} stands for the Raft group that keeps the
   *     metadata, where it is embedded
   * @param target the node that is to lead. Without it, the voter that is furthest; may be null
   * @param options the options of this call
   * @return who leads now
   */
  public CompletableFuture<LeaderTransferred> adminTransferLeader(
      String shardId, @Nullable String target, CallOptions options) {
    Ask ask = new Ask(Operation.ADMIN_TRANSFER_LEADER, options);
    ask.path("shard_id", shardId, Ask.NAME);
    ask.member("target", target, Ask.NAME);
    return run(() -> ask.answer(core(), LeaderTransferred.class));
  }

  /**
   * Moves a replica of a shard to another node.
   *
   * @param shardId the id of the shard. {@code metadata} stands for the Raft group that keeps the
   *     metadata, where it is embedded
   * @param source the node that holds the replica now
   * @return a shard whose places were changed
   */
  public CompletableFuture<ShardChanged> adminReplaceReplica(String shardId, String source) {
    return adminReplaceReplica(shardId, source, CallOptions.DEFAULT);
  }

  /**
   * Moves a replica of a shard to another node.
   *
   * @param shardId the id of the shard. {@code metadata} stands for the Raft group that keeps the
   *     metadata, where it is embedded
   * @param source the node that holds the replica now
   * @param options the options of this call
   * @return a shard whose places were changed
   */
  public CompletableFuture<ShardChanged> adminReplaceReplica(
      String shardId, String source, CallOptions options) {
    return adminReplaceReplica(shardId, source, null, false, options);
  }

  /**
   * Moves a replica of a shard to another node.
   *
   * @param shardId the id of the shard. {@code metadata} stands for the Raft group that keeps the
   *     metadata, where it is embedded
   * @param source the node that holds the replica now
   * @param target the node that is to hold it. Without it the cluster chooses; may be null
   * @return a shard whose places were changed
   */
  public CompletableFuture<ShardChanged> adminReplaceReplica(
      String shardId, String source, @Nullable String target) {
    return adminReplaceReplica(shardId, source, target, CallOptions.DEFAULT);
  }

  /**
   * Moves a replica of a shard to another node.
   *
   * @param shardId the id of the shard. {@code metadata} stands for the Raft group that keeps the
   *     metadata, where it is embedded
   * @param source the node that holds the replica now
   * @param target the node that is to hold it. Without it the cluster chooses; may be null
   * @param options the options of this call
   * @return a shard whose places were changed
   */
  public CompletableFuture<ShardChanged> adminReplaceReplica(
      String shardId, String source, @Nullable String target, CallOptions options) {
    return adminReplaceReplica(shardId, source, target, false, options);
  }

  /**
   * Moves a replica of a shard to another node.
   *
   * @param shardId the id of the shard. {@code metadata} stands for the Raft group that keeps the
   *     metadata, where it is embedded
   * @param source the node that holds the replica now
   * @param target the node that is to hold it. Without it the cluster chooses; may be null
   * @param force also where the shard has no leader, which could copy what {@code source} has;
   *     false without it. For a node that is destroyed: what only it has is lost when it is removed
   * @return a shard whose places were changed
   */
  public CompletableFuture<ShardChanged> adminReplaceReplica(
      String shardId, String source, @Nullable String target, boolean force) {
    return adminReplaceReplica(shardId, source, target, force, CallOptions.DEFAULT);
  }

  /**
   * Moves a replica of a shard to another node.
   *
   * <p>The topology names the new place at once; then the shard makes it real: a learner catches up
   * on {@code target}, both change places in one step (joint consensus), and the replica on {@code
   * source} is removed. Without {@code target} the cluster chooses the place. Complete when {@code
   * settled} of {@link #adminShard} is true. Where {@code target} has the replica already in place
   * of {@code source}, nothing is done. Refused while the shard has no leader, unless {@code force}
   * is true.
   *
   * <p>Fails with {@link ErrorCode#NODE_NOT_FOUND}, {@link ErrorCode#SHARD_NOT_FOUND}, {@link
   * ErrorCode#PLACEMENT_REFUSED}, or what any call fails with.
   *
   * @param shardId the id of the shard. {@code metadata} stands for the Raft group that keeps the
   *     metadata, where it is embedded
   * @param source the node that holds the replica now
   * @param target the node that is to hold it. Without it the cluster chooses; may be null
   * @param force also where the shard has no leader, which could copy what {@code source} has;
   *     false without it. For a node that is destroyed: what only it has is lost when it is removed
   * @param options the options of this call
   * @return a shard whose places were changed
   */
  public CompletableFuture<ShardChanged> adminReplaceReplica(
      String shardId, String source, @Nullable String target, boolean force, CallOptions options) {
    Ask ask = new Ask(Operation.ADMIN_REPLACE_REPLICA, options);
    ask.path("shard_id", shardId, Ask.NAME);
    ask.member("source", source, Ask.NAME);
    ask.member("target", target, Ask.NAME);
    ask.member("force", force ? true : null, null);
    return run(() -> ask.answer(core(), ShardChanged.class));
  }

  /**
   * Sets how many replicas each shard shall have.
   *
   * @param replicas how many voting replicas each shard shall have
   * @return how many replicas are wanted now
   */
  public CompletableFuture<ReplicasSet> adminSetReplicas(int replicas) {
    return adminSetReplicas(replicas, CallOptions.DEFAULT);
  }

  /**
   * Sets how many replicas each shard shall have.
   *
   * <p>The cluster adds or removes replicas until each shard has so many that vote, as far as there
   * are nodes. An odd number is best: four replicas survive no more losses than three. Answered at
   * once; {@code unsettled} of {@link #adminStatus} names the shards still on their way.
   *
   * @param replicas how many voting replicas each shard shall have
   * @param options the options of this call
   * @return how many replicas are wanted now
   */
  public CompletableFuture<ReplicasSet> adminSetReplicas(int replicas, CallOptions options) {
    Ask ask = new Ask(Operation.ADMIN_SET_REPLICAS, options);
    ask.member("replicas", replicas, null);
    return run(() -> ask.answer(core(), ReplicasSet.class));
  }

  /**
   * Lists the join tokens.
   *
   * @return the tokens, in the order in which they were made
   */
  public CompletableFuture<List<JoinToken>> adminJoinTokens() {
    return adminJoinTokens(CallOptions.DEFAULT);
  }

  /**
   * Lists the join tokens.
   *
   * <p>Those that have neither expired nor been revoked, by the time they were made. The tokens
   * themselves are not kept.
   *
   * @param options the options of this call
   * @return the tokens, in the order in which they were made
   */
  public CompletableFuture<List<JoinToken>> adminJoinTokens(CallOptions options) {
    Ask ask = new Ask(Operation.ADMIN_JOIN_TOKENS, options);
    return run(() -> ask.answer(core(), JoinTokenList.class, JoinTokenList::items));
  }

  /**
   * Makes a join token.
   *
   * @return a new join token, with its secret
   */
  public CompletableFuture<JoinTokenCreated> adminCreateJoinToken() {
    return adminCreateJoinToken(CallOptions.DEFAULT);
  }

  /**
   * Makes a join token.
   *
   * @param options the options of this call
   * @return a new join token, with its secret
   */
  public CompletableFuture<JoinTokenCreated> adminCreateJoinToken(CallOptions options) {
    return adminCreateJoinToken(null, null, options);
  }

  /**
   * Makes a join token.
   *
   * @param ttl for how many seconds it is good. Without it, a day; may be null
   * @param description what it is for; may be null
   * @return a new join token, with its secret
   */
  public CompletableFuture<JoinTokenCreated> adminCreateJoinToken(
      @Nullable Duration ttl, @Nullable String description) {
    return adminCreateJoinToken(ttl, description, CallOptions.DEFAULT);
  }

  /**
   * Makes a join token.
   *
   * <p>A node that shows it may join the cluster, until it expires or is revoked. The answer is the
   * only time that the token is seen: the cluster keeps a hash of it. Hand it to {@code
   * themis-server start --join}, by a file. Repeating it makes another one.
   *
   * @param ttl for how many seconds it is good. Without it, a day; may be null
   * @param description what it is for; may be null
   * @param options the options of this call
   * @return a new join token, with its secret
   */
  public CompletableFuture<JoinTokenCreated> adminCreateJoinToken(
      @Nullable Duration ttl, @Nullable String description, CallOptions options) {
    Ask ask = new Ask(Operation.ADMIN_CREATE_JOIN_TOKEN, options);
    ask.member("ttl_s", Ask.seconds(ttl), null);
    ask.member("description", description, null);
    return run(() -> ask.answer(core(), JoinTokenCreated.class));
  }

  /**
   * Revokes a join token.
   *
   * @param tokenId the id of the join token, as listed; not the token itself, which is a secret
   * @return its id
   */
  public CompletableFuture<String> adminRevokeJoinToken(String tokenId) {
    return adminRevokeJoinToken(tokenId, CallOptions.DEFAULT);
  }

  /**
   * Revokes a join token.
   *
   * <p>No node joins with it any more. Nodes that joined with it stay. Repeating it answers
   * join_token_not_found.
   *
   * <p>Fails with {@link ErrorCode#JOIN_TOKEN_NOT_FOUND}, or what any call fails with.
   *
   * @param tokenId the id of the join token, as listed; not the token itself, which is a secret
   * @param options the options of this call
   * @return its id
   */
  public CompletableFuture<String> adminRevokeJoinToken(String tokenId, CallOptions options) {
    Ask ask = new Ask(Operation.ADMIN_REVOKE_JOIN_TOKEN, options);
    ask.path("token_id", tokenId, Ask.NAME);
    return run(() -> ask.answer(core(), JoinTokenRevoked.class, JoinTokenRevoked::revoked));
  }
}
