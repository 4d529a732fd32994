package dev.themisdb.client.core;

import dev.themisdb.client.transport.Endpoint;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Which database a client means, and which addresses lead there.
 *
 * <p>The user gives some addresses, the topology publishes others. A published one may be somebody
 * else's here: through a forwarded port, the address that a node has on its own machine may be that
 * of another database on this one. Behind a gateway it leads nowhere. So it gets neither documents
 * nor tokens before a node there has named the same cluster, which {@link EndpointProber} asks for.
 * Until then the given addresses serve.
 *
 * <p>Which cluster is meant is what the topology of a given address says. Nodes before 0.2 do not
 * say it; what they publish is used as it is. The router calls what changes anything under its own
 * lock.
 */
final class EndpointVerifier {

  /** Whose a topology is. */
  enum Whose {
    /** Of the cluster that is meant. */
    SAME,
    /** Of one that has come in its place at a given address. */
    NEW,
    /** Of a stranger who has a published address now. */
    OTHER
  }

  private final Set<Endpoint> given;
  private final boolean discovers;
  private final Map<Endpoint, String> said = new ConcurrentHashMap<>();
  private volatile @Nullable String meant;

  /**
   * Nothing is known yet.
   *
   * @param given the addresses that the user named: they are never doubted
   * @param discovers whether others are used at all
   */
  EndpointVerifier(Collection<Endpoint> given, boolean discovers) {
    this.given = Set.copyOf(given);
    this.discovers = discovers;
  }

  /** Whether documents and tokens may go there. */
  boolean isOurs(Endpoint endpoint) {
    String cluster = meant;
    return given.contains(endpoint)
        || (discovers && (cluster == null || cluster.equals(said.get(endpoint))));
  }

  /** Those of some published addresses where nobody has said yet who is there. */
  List<Endpoint> unasked(Collection<Endpoint> published) {
    if (!discovers || meant == null) {
      return List.of();
    }
    return published.stream()
        .filter(endpoint -> !given.contains(endpoint) && !said.containsKey(endpoint))
        .toList();
  }

  /** A node has said at an address which cluster it belongs to. */
  void said(Endpoint endpoint, String clusterId) {
    said.put(endpoint, clusterId);
  }

  /** Judges a topology by who answered it. */
  Whose judge(@Nullable String clusterId, Endpoint from) {
    String before = meant;
    if (clusterId == null || clusterId.equals(before)) {
      return Whose.SAME;
    }
    if (!given.contains(from)) {
      said(from, clusterId);
      return before == null ? Whose.SAME : Whose.OTHER;
    }
    meant = clusterId;
    if (before == null) {
      return Whose.SAME;
    }
    said.clear();
    return Whose.NEW;
  }

  /** Forgets addresses that are not published any more. */
  void keep(Collection<Endpoint> published) {
    said.keySet().retainAll(Set.copyOf(published));
  }
}
