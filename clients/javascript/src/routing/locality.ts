/**
 * Ranks nodes by locality: same rack, same datacenter, then the others.
 *
 * Nodes are sorted into *tiers* once per topology. Nodes that are down are kept apart, as a last resort.
 */

import type { Endpoint } from "../transport/message.js";
import type { NodeLocation } from "./topology.js";

/** Nodes of equal rank. */
export type Tier = readonly Endpoint[];

/** Candidates for a request. */
export interface Tiers {
  /** Live nodes, best tier first. */
  readonly up: readonly Tier[];
  /** Nodes that the cluster reports as down. */
  readonly down: readonly Tier[];
}

// Health weighs less than distance: a degraded node still serves.
const RANKS = [0, 1, 2, 3, 4, 5];

/** The client's location, used to rank nodes by distance. */
export class Locality {
  readonly #datacenter: string | undefined;
  readonly #rack: string | undefined;

  /**
   * @param datacenter The client's datacenter. Without it, all nodes are equally near.
   * @param rack The client's rack. Without it, all nodes of the datacenter are equally near.
   */
  constructor(datacenter?: string, rack?: string) {
    this.#datacenter = datacenter;
    this.#rack = rack;
  }

  /** Ranks nodes by distance, then by health. */
  tiers(locations: readonly NodeLocation[]): Tiers {
    return {
      up: this.#sorted(locations.filter((location) => !location.isDown)),
      down: this.#sorted(locations.filter((location) => location.isDown)),
    };
  }

  #sorted(locations: readonly NodeLocation[]): Tier[] {
    return RANKS.map((rank) =>
      locations.filter((location) => this.#rank(location) === rank).map(({ endpoint }) => endpoint),
    ).filter((tier) => tier.length > 0);
  }

  #rank(location: NodeLocation): number {
    return this.#distance(location) * 2 + (location.isDegraded ? 1 : 0);
  }

  #distance({ datacenter, rack }: NodeLocation): number {
    if (this.#datacenter === undefined) {
      return 0;
    }
    if (datacenter !== this.#datacenter) {
      return 2;
    }
    return this.#rack === undefined || rack === this.#rack ? 0 : 1;
  }
}
