package dev.themisdb.client.core;

import dev.themisdb.client.generated.Node;
import dev.themisdb.client.generated.PackedTokenTable;
import dev.themisdb.client.generated.Replica;
import dev.themisdb.client.generated.Shard;
import dev.themisdb.client.generated.Topology;
import dev.themisdb.client.placement.TokenTable;
import dev.themisdb.client.transport.Endpoint;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An immutable view of one topology epoch: which shard owns a hash, and which nodes host it. Its
 * leaders are only claims, because leaders change without a new epoch.
 */
final class TopologyView {

  /**
   * The nodes of one shard.
   *
   * @param claim the reported leader
   * @param replicas all replicas
   * @param voters the voting replicas
   */
  record ShardReplicas(
      Leaders.Claim claim, List<NodeLocation> replicas, List<NodeLocation> voters) {}

  private final long epoch;
  private final @Nullable String clusterId;
  private final boolean isFullyReplicated;
  private final @Nullable String etag;
  private final @Nullable String tableId;
  private final @Nullable String refusal;
  final boolean lacksTypedWrites;
  private final TokenTable table;
  private final Map<String, NodeLocation> nodes = new LinkedHashMap<>();
  private final Map<String, ShardReplicas> shards = new HashMap<>();

  /** Throws IllegalArgumentException if the topology is invalid. */
  TopologyView(Topology topology, @Nullable String etag) {
    this(topology, etag, null);
  }

  /** {@code held} is the view whose table id the request named. */
  TopologyView(Topology topology, @Nullable String etag, @Nullable TopologyView held) {
    this.refusal = ServerVersions.refusal(topology.nodes());
    this.lacksTypedWrites = ServerVersions.lackTypedWrites(topology.nodes());
    this.epoch = topology.epoch();
    this.clusterId = topology.clusterId();
    this.isFullyReplicated = Boolean.TRUE.equals(topology.fullyReplicated());
    this.etag = etag;
    for (Node node : topology.nodes()) {
      nodes.put(node.nodeId(), NodeLocation.of(node));
    }
    PackedTokenTable sent = topology.tokenTable();
    this.tableId = sent == null ? null : sent.id();
    this.table = sent == null ? TokenTable.fromWire(topology.tokens()) : readTable(sent, held);
    for (Shard shard : topology.shards()) {
      shards.put(shard.shardId(), locations(shard));
    }
    for (String shardId : table.shardIds()) {
      if (!shards.containsKey(shardId)) {
        throw new IllegalArgumentException(
            "the token table names shards that are not listed: " + shardId);
      }
    }
  }

  /** Why this SDK cannot use the cluster, or null. */
  @Nullable String refusal() {
    return refusal;
  }

  private static TokenTable readTable(PackedTokenTable sent, @Nullable TopologyView held) {
    String packed = sent.packed();
    if (packed != null) {
      return TokenTable.fromPacked(packed);
    }
    if (held == null || !sent.id().equals(held.tableId)) {
      throw new IllegalArgumentException("it omits a token table that this client does not have");
    }
    return held.table;
  }

  private ShardReplicas locations(Shard shard) {
    List<NodeLocation> replicas = new ArrayList<>();
    List<NodeLocation> voters = new ArrayList<>();
    for (Replica replica : shard.replicas()) {
      NodeLocation location = nodes.get(replica.nodeId());
      if (location != null) {
        replicas.add(location);
        if (!replica.role().equals("learner")) {
          voters.add(location);
        }
      }
    }
    Endpoint leader = shard.leader() == null ? null : endpointOf(shard.leader());
    long term = shard.leaderTerm() == null ? 0 : shard.leaderTerm();
    List<Endpoint> endpoints = replicas.stream().map(NodeLocation::endpoint).toList();
    return new ShardReplicas(new Leaders.Claim(leader, term, endpoints), replicas, voters);
  }

  long epoch() {
    return epoch;
  }

  boolean isFullyReplicated() {
    return isFullyReplicated;
  }

  /** The cluster ID, or null if not reported. */
  @Nullable String clusterId() {
    return clusterId;
  }

  @Nullable String etag() {
    return etag;
  }

  /** The id of its token table; null unless that came packed. */
  @Nullable String tableId() {
    return tableId;
  }

  Collection<NodeLocation> nodes() {
    return nodes.values();
  }

  /** The advertised endpoints of all nodes. */
  List<Endpoint> endpoints() {
    return nodes.values().stream().map(NodeLocation::endpoint).toList();
  }

  Map<String, ShardReplicas> shards() {
    return shards;
  }

  /** The shard that owns a hash. */
  String shardOf(long keyHash) {
    return table.shardForHash(keyHash);
  }

  /** The endpoint of a node, or null if unknown. */
  @Nullable Endpoint endpointOf(String nodeId) {
    NodeLocation location = nodes.get(nodeId);
    return location == null ? null : location.endpoint();
  }
}
