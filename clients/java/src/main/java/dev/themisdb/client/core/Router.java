package dev.themisdb.client.core;

import dev.themisdb.client.transport.Endpoint;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Selects endpoints by topology, leadership, locality and circuit state.
 *
 * <p>The router performs no I/O; callers report outcomes to it. Any node can forward any request,
 * so a wrong choice costs only one hop. It prefers the shard's leader (or the nearest replicas, for
 * replica reads) and falls back to any live node.
 *
 * <pre>
 * a key, a read that may lag    nearest replicas ─┐
 * a key, anything else ──────────────────────────┴▶ leader ▶ voters ▶ replicas that are down ─┐
 * no key ───────────────────────────────────────────────────────────────────────────────────┴▶ nearest nodes ▶ seeds
 * </pre>
 *
 * <p>Unverified endpoints (see {@link EndpointVerifier}) are never selected.
 *
 * <p>If all circuits are open, the endpoint whose cooldown ends first is used. Nodes that the
 * cluster reports as <em>down</em> come last within their group.
 */
final class Router {

  private static final long LOAD_AGAIN_NANOS = 1_000_000_000L;

  /** The candidate endpoints of a shard. Voters that are down are excluded. */
  private record Routes(Locality.Tiers near, List<Endpoint> voters) {}

  /** A topology and its precomputed routes, replaced atomically. */
  private record RoutingTable(
      TopologyView view,
      Locality.Tiers nodes,
      Set<Endpoint> down,
      Set<Endpoint> unverified,
      Map<String, Routes> shards) {}

  final StallDetector stalls;
  private final List<Endpoint> seeds;
  private final LongSupplier clock;
  private final DoubleSupplier random;
  private final Locality locality;
  private final CircuitBreaker breaker;
  private final EndpointVerifier verifier;
  private volatile Leaders leaders = new Leaders();
  private volatile @Nullable RoutingTable table;
  private volatile long epochSeen = -1;
  private volatile long loadAt;

  /**
   * Creates a router.
   *
   * @param seeds the configured endpoints, which are kept regardless of the topology
   * @param clock monotonic nanoseconds
   * @param random uniform in [0, 1)
   * @param locality the client's location
   * @param discovers whether node discovery is enabled
   */
  Router(
      List<Endpoint> seeds,
      LongSupplier clock,
      DoubleSupplier random,
      Locality locality,
      boolean discovers) {
    this.seeds = List.copyOf(new LinkedHashSet<>(seeds));
    this.clock = clock;
    this.random = random;
    this.locality = locality;
    this.verifier = new EndpointVerifier(this.seeds, discovers);
    this.stalls = new StallDetector(clock);
    this.breaker = new CircuitBreaker(clock, random);
    this.loadAt = clock.getAsLong();
  }

  // Topology

  /** The newest topology, null before the first was loaded. */
  @Nullable TopologyView view() {
    RoutingTable current = table;
    return current == null ? null : current.view;
  }

  /** Whether a node has reported a newer epoch. */
  boolean stale() {
    TopologyView current = view();
    return current != null && epochSeen > current.epoch();
  }

  /** Whether there is no topology yet, and it is time to (re)try loading it. */
  boolean needsTopology() {
    return table == null && clock.getAsLong() - loadAt >= 0;
  }

  /** Why this SDK cannot use the cluster; null if it can, or if there is no topology. */
  @Nullable String refusal() {
    TopologyView current = view();
    return current == null ? null : current.refusal();
  }

  /** Whether every replica serves strong reads. */
  boolean isFullyReplicated() {
    TopologyView current = view();
    return current != null && current.isFullyReplicated();
  }

  /** Whether there is a topology of more than one node. */
  boolean isCluster() {
    TopologyView current = view();
    return current != null && current.nodes().size() > 1;
  }

  /**
   * Installs a topology, unless its epoch is older or it belongs to another cluster.
   *
   * <p>For each shard, the leader with the higher term wins.
   *
   * @param from the endpoint that served it
   */
  synchronized boolean install(TopologyView newer, Endpoint from) {
    EndpointVerifier.ClusterMatch match = verifier.classify(newer.clusterId(), from);
    if (match == EndpointVerifier.ClusterMatch.OTHER) {
      rebuildTable();
      return false;
    }
    if (match == EndpointVerifier.ClusterMatch.NEW) {
      // A new cluster restarts epochs and terms.
      table = null;
      leaders = new Leaders();
      epochSeen = -1;
    }
    TopologyView current = view();
    if (current != null && newer.epoch() < current.epoch()) {
      return false;
    }
    Map<String, Leaders.Claim> claims = new HashMap<>();
    newer.shards().forEach((shardId, locations) -> claims.put(shardId, locations.claim()));
    leaders.update(claims);
    verifier.retain(newer.endpoints());
    table = buildTable(newer);
    return true;
  }

  /** Returns the endpoints whose cluster ID must be probed before use. */
  List<Endpoint> unverified() {
    TopologyView current = view();
    return current == null ? List.of() : verifier.unprobed(current.endpoints());
  }

  /** Records the cluster ID that an endpoint reported. */
  synchronized void recordClusterId(Endpoint endpoint, String clusterId) {
    verifier.recordClusterId(endpoint, clusterId);
    rebuildTable();
  }

  /** Whether the endpoint may receive documents and tokens. */
  boolean isTrusted(Endpoint endpoint) {
    return verifier.isTrusted(endpoint);
  }

  private void rebuildTable() {
    RoutingTable current = table;
    table = current == null ? null : buildTable(current.view);
  }

  private RoutingTable buildTable(TopologyView view) {
    Set<Endpoint> unverified = new HashSet<>(view.endpoints());
    unverified.removeIf(this::isTrusted);
    Map<String, Routes> shards = new HashMap<>();
    view.shards()
        .forEach(
            (shardId, locations) ->
                shards.put(
                    shardId,
                    new Routes(
                        locality.tiers(without(unverified, locations.replicas())),
                        without(unverified, locations.voters()).stream()
                            .filter(location -> !location.isDown())
                            .map(NodeLocation::endpoint)
                            .toList())));
    Set<Endpoint> down = new HashSet<>();
    view.nodes().stream()
        .filter(NodeLocation::isDown)
        .forEach(location -> down.add(location.endpoint()));
    Locality.Tiers nodes = locality.tiers(without(unverified, view.nodes()));
    return new RoutingTable(view, nodes, down, unverified, shards);
  }

  private static Collection<NodeLocation> without(
      Set<Endpoint> unverified, Collection<NodeLocation> locations) {
    return unverified.isEmpty()
        ? locations
        : locations.stream().filter(location -> !unverified.contains(location.endpoint())).toList();
  }

  /** Records that a node responded as a key's leader; returns whether the leader changed. */
  boolean hint(long keyHash, String nodeId) {
    TopologyView current = view();
    Endpoint endpoint = current == null ? null : current.endpointOf(nodeId);
    if (current == null || endpoint == null) {
      return false;
    }
    String shardId = current.shardOf(keyHash);
    if (endpoint.equals(leaders.of(shardId))) {
      return false;
    }
    synchronized (this) {
      return leaders.hint(shardId, endpoint);
    }
  }

  /** Delays the next topology load after a failure. Requests use the seeds meanwhile. */
  void loadFailed() {
    loadAt = clock.getAsLong() + LOAD_AGAIN_NANOS;
  }

  /** Records the epoch of a response; returns whether the topology needs a refresh. */
  boolean sawEpoch(long epoch) {
    if (epoch <= epochSeen) {
      return false;
    }
    synchronized (this) {
      if (epoch <= epochSeen) {
        return false;
      }
      epochSeen = epoch;
      TopologyView current = view();
      return current != null && epoch > current.epoch();
    }
  }

  // Endpoints

  /** Records that an endpoint did not respond or is shutting down. */
  void recordFailure(Endpoint endpoint) {
    breaker.recordFailure(endpoint);
  }

  /** Records a response of any status. */
  void recordSuccess(Endpoint endpoint) {
    breaker.recordSuccess(endpoint);
  }

  /** Whether the endpoint's circuit is open. */
  boolean isCircuitOpen(Endpoint endpoint) {
    return breaker.isCircuitOpen(endpoint);
  }

  /** Returns the verified endpoints and the seeds. */
  List<Endpoint> known() {
    TopologyView current = view();
    LinkedHashSet<Endpoint> found = new LinkedHashSet<>();
    if (current != null) {
      current.endpoints().stream().filter(this::isTrusted).forEach(found::add);
    }
    found.addAll(seeds);
    return new ArrayList<>(found);
  }

  /** Whether an untried endpoint is available. */
  boolean hasAnother(Collection<Endpoint> tried) {
    return known().stream().anyMatch(each -> !tried.contains(each) && !isCircuitOpen(each));
  }

  /** Returns a key's shard, or null if the topology is missing or stale. */
  @Nullable String shardOf(long keyHash) {
    TopologyView current = view();
    return current == null || epochSeen > current.epoch() ? null : current.shardOf(keyHash);
  }

  /** Returns the leader of a key's shard, if known and verified. */
  @Nullable Endpoint leader(long keyHash) {
    RoutingTable current = table;
    return current == null ? null : leader(current, keyHash);
  }

  private @Nullable Endpoint leader(RoutingTable current, long keyHash) {
    Endpoint leader = leaders.of(current.view.shardOf(keyHash));
    return leader == null || current.unverified.contains(leader) ? null : leader;
  }

  /** Returns the nearest available tier of replicas for a key. */
  List<Endpoint> nearest(long keyHash) {
    RoutingTable current = table;
    if (current == null) {
      return List.of();
    }
    for (List<Endpoint> tier : routes(current, keyHash).near.up()) {
      List<Endpoint> usable = tier.stream().filter(endpoint -> !isCircuitOpen(endpoint)).toList();
      if (!usable.isEmpty()) {
        return usable;
      }
    }
    return List.of();
  }

  /**
   * Selects the endpoint for a request.
   *
   * @param keyHash the routing hash, or null for any node
   * @param anyReplica whether a follower may serve it
   * @param avoid the endpoint that just failed, used only as a last resort
   */
  Endpoint choose(@Nullable Long keyHash, boolean anyReplica, @Nullable Endpoint avoid) {
    RoutingTable current = table;
    Endpoint chosen = null;
    if (current != null) {
      chosen = keyHash == null ? null : chooseFor(current, keyHash, anyReplica, avoid);
      chosen = chosen != null ? chosen : pickNearest(current.nodes.up(), avoid);
      chosen = chosen != null ? chosen : pickNearest(current.nodes.down(), avoid);
    }
    chosen = chosen != null ? chosen : pickAvailable(seeds, avoid);
    return chosen != null ? chosen : lastResort(avoid);
  }

  private @Nullable Endpoint chooseFor(
      RoutingTable current, long keyHash, boolean anyReplica, @Nullable Endpoint avoid) {
    Routes routes = routes(current, keyHash);
    if (anyReplica) {
      Endpoint chosen = pickNearest(routes.near.up(), avoid);
      if (chosen != null) {
        return chosen;
      }
    }
    Endpoint leader = leader(current, keyHash);
    leader = leader == null || leader.equals(avoid) ? null : leader;
    boolean isDown = leader != null && current.down.contains(leader);
    if (leader != null && !isDown && isUsable(leader)) {
      return leader;
    }
    Endpoint chosen = pickAvailable(routes.voters, avoid);
    if (chosen == null && leader != null && isDown && isUsable(leader)) {
      return leader;
    }
    chosen = chosen != null ? chosen : pickNearest(routes.near.up(), avoid);
    return chosen != null ? chosen : pickNearest(routes.near.down(), avoid);
  }

  private static Routes routes(RoutingTable current, long keyHash) {
    Routes found = current.shards.get(current.view.shardOf(keyHash));
    if (found == null) {
      throw new IllegalStateException("a shard of the token table is not listed");
    }
    return found;
  }

  /** Returns all endpoints in random order, with open circuits and stalled nodes last. */
  List<Endpoint> refreshOrder() {
    List<Endpoint> shuffled = known();
    for (int i = shuffled.size() - 1; i > 0; i--) {
      Collections.swap(shuffled, i, (int) (random.getAsDouble() * (i + 1)));
    }
    List<Endpoint> order = new ArrayList<>(shuffled.size());
    shuffled.stream()
        .filter(endpoint -> !isCircuitOpen(endpoint) && !stalls.isStalled(endpoint))
        .forEach(order::add);
    shuffled.stream().filter(endpoint -> !order.contains(endpoint)).forEach(order::add);
    return order;
  }

  private @Nullable Endpoint pickNearest(List<List<Endpoint>> tiers, @Nullable Endpoint avoid) {
    for (List<Endpoint> tier : tiers) {
      Endpoint chosen = pickAvailable(tier, avoid);
      if (chosen != null) {
        return chosen;
      }
    }
    return null;
  }

  private @Nullable Endpoint pickAvailable(List<Endpoint> candidates, @Nullable Endpoint avoid) {
    if (breaker.isEmpty() && avoid == null) {
      return candidates.isEmpty() ? null : pickRandom(candidates);
    }
    List<Endpoint> usable = new ArrayList<>(candidates.size());
    for (Endpoint endpoint : candidates) {
      if (!endpoint.equals(avoid) && !isCircuitOpen(endpoint)) {
        usable.add(endpoint);
      }
    }
    if (usable.isEmpty()) {
      return null;
    }
    Endpoint chosen = pickRandom(usable);
    return isUsable(chosen) ? chosen : null;
  }

  /** Picks a random element of a non-empty list. */
  Endpoint pickRandom(List<Endpoint> candidates) {
    int count = candidates.size();
    return candidates.get(count == 1 ? 0 : (int) (random.getAsDouble() * count));
  }

  private boolean isUsable(Endpoint endpoint) {
    return breaker.isEmpty() || breaker.isUsable(endpoint);
  }

  private Endpoint lastResort(@Nullable Endpoint avoid) {
    List<Endpoint> known = known();
    List<Endpoint> others = known.stream().filter(each -> !each.equals(avoid)).toList();
    long now = clock.getAsLong();
    return Collections.min(
        others.isEmpty() ? known : others,
        Comparator.comparingLong(each -> breaker.nanosLeft(each, now)));
  }
}
