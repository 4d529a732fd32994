package dev.themisdb.client.core;

import dev.themisdb.client.transport.Endpoint;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which endpoints belong to the client's cluster.
 *
 * <p>An address published in the topology may be unreachable, or may reach a different database
 * when ports are forwarded. It therefore receives no documents or tokens until {@link
 * EndpointProber} has confirmed its cluster ID. Until then the seed endpoints are used.
 *
 * <p>The expected cluster ID comes from a seed's topology. The API makes it optional; without one,
 * all addresses are trusted. The router calls mutating methods under its lock.
 */
final class EndpointVerifier {

  /** The cluster that a topology belongs to. */
  enum ClusterMatch {
    /** The expected cluster. */
    SAME,
    /** A cluster that has replaced it at a seed endpoint. */
    NEW,
    /** A foreign cluster at a published address. */
    OTHER
  }

  private final Set<Endpoint> seeds;
  private final boolean discovers;
  private final Map<Endpoint, String> reportedIds = new ConcurrentHashMap<>();
  private volatile @Nullable String expectedId;

  /**
   * Creates a verifier.
   *
   * @param seeds the configured endpoints, which are always trusted
   * @param discovers whether discovery is enabled
   */
  EndpointVerifier(Collection<Endpoint> seeds, boolean discovers) {
    this.seeds = Set.copyOf(seeds);
    this.discovers = discovers;
  }

  /** Whether the endpoint may receive documents and tokens. */
  boolean isTrusted(Endpoint endpoint) {
    String cluster = expectedId;
    return seeds.contains(endpoint)
        || (discovers && (cluster == null || cluster.equals(reportedIds.get(endpoint))));
  }

  /** Returns the published endpoints that have not reported a cluster ID. */
  List<Endpoint> unprobed(Collection<Endpoint> published) {
    if (!discovers || expectedId == null) {
      return List.of();
    }
    return published.stream()
        .filter(endpoint -> !seeds.contains(endpoint) && !reportedIds.containsKey(endpoint))
        .toList();
  }

  /** Records the cluster ID that an endpoint reported. */
  void recordClusterId(Endpoint endpoint, String clusterId) {
    reportedIds.put(endpoint, clusterId);
  }

  /** Classifies a topology by its cluster ID and source. */
  ClusterMatch classify(@Nullable String clusterId, Endpoint from) {
    String before = expectedId;
    if (clusterId == null || clusterId.equals(before)) {
      return ClusterMatch.SAME;
    }
    if (!seeds.contains(from)) {
      recordClusterId(from, clusterId);
      return before == null ? ClusterMatch.SAME : ClusterMatch.OTHER;
    }
    expectedId = clusterId;
    if (before == null) {
      return ClusterMatch.SAME;
    }
    reportedIds.clear();
    return ClusterMatch.NEW;
  }

  /** Forgets addresses that are not published anymore. */
  void retain(Collection<Endpoint> published) {
    reportedIds.keySet().retainAll(Set.copyOf(published));
  }
}
