/**
 * Verifies that the endpoints in the topology belong to the intended cluster.
 *
 * Through a forwarded port, a node's own address may be that of another database on this machine, and behind a gateway
 * it leads nowhere. So a published endpoint gets neither documents nor tokens until it has reported the same cluster id
 * (GET /health/live). Until then the configured endpoints are used.
 *
 * The intended cluster is the one in the topology of a configured endpoint. If that has no id, its endpoints are
 * used unverified.
 */

import type { Endpoint } from "../transport/message.js";

/** Tracks which endpoints belong to the intended cluster. */
export class EndpointVerifier {
  readonly #configured: ReadonlySet<string>;
  readonly #discovers: boolean;
  /** The cluster id reported by each discovered endpoint. */
  readonly #clusterIds = new Map<string, string>();
  #expectedId: string | undefined;

  /**
   * @param configured The configured endpoints, which are always trusted.
   * @param discovers Whether discovered endpoints may be used.
   */
  constructor(configured: readonly Endpoint[], discovers: boolean) {
    this.#configured = new Set(configured.map(({ url }) => url));
    this.#discovers = discovers;
  }

  /** Whether documents and tokens may be sent to an endpoint. */
  isVerified({ url }: Endpoint): boolean {
    const isKnown = this.#expectedId === undefined || this.#clusterIds.get(url) === this.#expectedId;
    return this.#configured.has(url) || (this.#discovers && isKnown);
  }

  /** The discovered endpoints that have not reported a cluster id yet. */
  unverified(published: readonly Endpoint[]): Endpoint[] {
    const verifies = this.#discovers && this.#expectedId !== undefined;
    return verifies ? published.filter(({ url }) => !this.#configured.has(url) && !this.#clusterIds.has(url)) : [];
  }

  /** Records the cluster id that an endpoint reported. */
  recordClusterId({ url }: Endpoint, clusterId: string): void {
    this.#clusterIds.set(url, clusterId);
  }

  /**
   * Classifies a topology by its cluster id and its source.
   *
   * @returns `same` for the intended cluster, `new` if another cluster has replaced it at a configured endpoint, and
   * `other` if another cluster has taken over a discovered endpoint.
   */
  classify(clusterId: string | undefined, from: Endpoint): "same" | "new" | "other" {
    const before = this.#expectedId;
    if (clusterId === undefined || clusterId === before) {
      return "same";
    }
    if (!this.#configured.has(from.url)) {
      this.recordClusterId(from, clusterId);
      return before === undefined ? "same" : "other";
    }
    this.#expectedId = clusterId;
    if (before === undefined) {
      return "same";
    }
    this.#clusterIds.clear();
    return "new";
  }

  /** Forgets endpoints that have left the topology. */
  retain(published: readonly Endpoint[]): void {
    const kept = new Set(published.map(({ url }) => url));
    for (const url of this.#clusterIds.keys()) {
      if (!kept.has(url)) {
        this.#clusterIds.delete(url);
      }
    }
  }
}
