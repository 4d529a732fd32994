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
   * @param claim who is said to lead it
   * @param replicas all that have a replica
   * @param voters those of them that vote
   */
  record ShardPlaces(Leaders.Claim claim, List<NodeLocation> replicas, List<NodeLocation> voters) {}

  private final long epoch;
  private final @Nullable String clusterId;
  private final @Nullable String etag;
  private final @Nullable String tableId;
  private final TokenTable table;
  private final Map<String, NodeLocation> nodes = new LinkedHashMap<>();
  private final Map<String, ShardPlaces> shards = new HashMap<>();

  /** Throws IllegalArgumentException when the topology makes no sense. */
  TopologyView(Topology topology, @Nullable String etag) {
    this(topology, etag, null);
  }

  /** {@code held} is the view whose table id the request named. */
  TopologyView(Topology topology, @Nullable String etag, @Nullable TopologyView held) {
    this.epoch = topology.epoch();
    this.clusterId = topology.clusterId();
    this.etag = etag;
    for (Node node : topology.nodes()) {
      nodes.put(node.nodeId(), NodeLocation.of(node));
    }
    PackedTokenTable sent = topology.tokenTable();
    this.tableId = sent == null ? null : sent.id();
    this.table = sent == null ? TokenTable.fromWire(topology.tokens()) : readTable(sent, held);
    for (Shard shard : topology.shards()) {
      shards.put(shard.shardId(), places(shard));
    }
    for (String shardId : table.shardIds()) {
      if (!shards.containsKey(shardId)) {
        throw new IllegalArgumentException(
            "the token table names shards that are not listed: " + shardId);
      }
    }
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

  private ShardPlaces places(Shard shard) {
    List<NodeLocation> replicas = new ArrayList<>();
    List<NodeLocation> voters = new ArrayList<>();
    for (Replica replica : shard.replicas()) {
      NodeLocation place = nodes.get(replica.nodeId());
      if (place != null) {
        replicas.add(place);
        if (!replica.role().equals("learner")) {
          voters.add(place);
        }
      }
    }
    Endpoint leader = shard.leader() == null ? null : endpointOf(shard.leader());
    long term = shard.leaderTerm() == null ? 0 : shard.leaderTerm();
    List<Endpoint> endpoints = replicas.stream().map(NodeLocation::endpoint).toList();
    return new ShardPlaces(new Leaders.Claim(leader, term, endpoints), replicas, voters);
  }

  long epoch() {
    return epoch;
  }

  /** Which cluster it is of; null where the node does not say. */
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

  /** Where all nodes are reached, as they say it. */
  List<Endpoint> endpoints() {
    return nodes.values().stream().map(NodeLocation::endpoint).toList();
  }

  Map<String, ShardPlaces> shards() {
    return shards;
  }

  /** The shard that owns a hash. */
  String shardOf(long keyHash) {
    return table.shardForHash(keyHash);
  }

  /** Where a node is reached; null for a stranger. */
  @Nullable Endpoint endpointOf(String nodeId) {
    NodeLocation place = nodes.get(nodeId);
    return place == null ? null : place.endpoint();
  }
}
