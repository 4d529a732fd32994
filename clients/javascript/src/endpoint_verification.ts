/**
 * Verifies that the endpoints in the topology belong to the intended cluster.
 *
 * Through a forwarded port, a node's own address may be that of another database on this machine, and behind a gateway
 * it
 * leads nowhere. So a published endpoint gets neither documents nor tokens until it has reported the same cluster id
 * (GET
 * /health/live). Until then the configured endpoints are used.
 *
 * The intended cluster is the one in the topology of a configured endpoint. Nodes before 0.2 report no id; their
 * endpoints
 * are used unverified.
 */

import type { Endpoint } from "./transport/message.js";

/** What is known of addresses. */
export class Identity {
  readonly #given: ReadonlySet<string>;
  readonly #discovers: boolean;
  /** What was said at published addresses. */
  readonly #said = new Map<string, string>();
  #meant: string | undefined;

  /**
   * @param given The addresses that the user named: they are never doubted.
   * @param discovers Whether others are used at all.
   */
  constructor(given: readonly Endpoint[], discovers: boolean) {
    this.#given = new Set(given.map(({ url }) => url));
    this.#discovers = discovers;
  }

  /** Whether documents and tokens may go there. */
  isOurs({ url }: Endpoint): boolean {
    const isKnown = this.#meant === undefined || this.#said.get(url) === this.#meant;
    return this.#given.has(url) || (this.#discovers && isKnown);
  }

  /** Those of some published addresses where nobody has been asked yet, or nobody has answered. */
  unasked(published: readonly Endpoint[]): Endpoint[] {
    const isAsking = this.#discovers && this.#meant !== undefined;
    return isAsking ? published.filter(({ url }) => !this.#given.has(url) && !this.#said.has(url)) : [];
  }

  /** A node has said at an address which cluster it belongs to. */
  said({ url }: Endpoint, clusterId: string): void {
    this.#said.set(url, clusterId);
  }

  /**
   * Judge a topology by who answered it.
   *
   * @returns Whether it is of the cluster that is meant (`same`), of one that has come in its place at a given address
   *   (`new`), or of a stranger who has a published address now (`other`).
   */
  judge(clusterId: string | undefined, from: Endpoint): "same" | "new" | "other" {
    const before = this.#meant;
    if (clusterId === undefined || clusterId === before) {
      return "same";
    }
    if (!this.#given.has(from.url)) {
      this.said(from, clusterId);
      return before === undefined ? "same" : "other";
    }
    this.#meant = clusterId;
    if (before === undefined) {
      return "same";
    }
    this.#said.clear();
    return "new";
  }

  /** Forget addresses that are not published any more. */
  keep(published: readonly Endpoint[]): void {
    const kept = new Set(published.map(({ url }) => url));
    for (const url of this.#said.keys()) {
      if (!kept.has(url)) {
        this.#said.delete(url);
      }
    }
  }
}
