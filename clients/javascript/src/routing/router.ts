/**
 * Chooses the node for a request from the topology, the known leaders, locality and recent failures.
 *
 * It does no I/O. Any node accepts any request and forwards it at most once, so a wrong choice costs only a hop.
 *
 * ```text
 * a key, follower read    nearest replicas ─┐
 * a key, anything else ────────────────────┴▶ leader ▶ voters ▶ replicas, also those that are down ─┐
 * no key ──────────────────────────────────────────────────────────────────────────────────────────┴▶ nodes ▶ seeds
 * ```
 *
 * Unverified endpoints (see `endpoint_verification`) are never chosen.
 *
 * A failed endpoint is skipped for a time that doubles with each failure; then one request probes it (a circuit
 * breaker). If all have failed, the one that is due first is used. Nodes that the cluster reports as down are the last
 * resort.
 */

import type { Hash64 } from "../keys/xxh64.js";
import type { Endpoint } from "../transport/message.js";
import { EndpointVerifier } from "./endpoint_verification.js";
import { LeaderCache } from "./leaders.js";
import { Locality, type Tier, type Tiers } from "./locality.js";
import { StallDetector } from "./stalls.js";
import type { NodeLocation, TopologyView } from "./topology.js";

const SUSPENSION_MS_MIN = 500;
const SUSPENSION_MS_MAX = 30_000;
const LOAD_RETRY_MS = 1000;

interface Outage {
  until: number;
  readonly pauseMs: number;
}

/** The candidate nodes for one shard. */
interface Routes {
  /** All replicas. */
  readonly near: Tiers;
  /** Voters that are not down. */
  readonly voters: Tier;
}

/** Routing candidates precomputed from one topology. */
interface RoutingTable {
  readonly view: TopologyView;
  readonly nodes: Tiers;
  readonly shards: ReadonlyMap<string, Routes>;
  /** The URLs of the nodes that are down. */
  readonly down: ReadonlySet<string>;
  /** The URLs of unverified nodes, which must not receive requests. */
  readonly unverified: ReadonlySet<string>;
}

/** The criteria for choosing a node. */
export interface RouteCriteria {
  /** The key hash. Without it, any node is suitable. */
  readonly hash?: Hash64 | undefined;
  /** Whether a follower may serve the request. */
  readonly anyReplica?: boolean;
  /** The node that has just failed; chosen only if there is no other. */
  readonly avoid?: Endpoint | undefined;
}

/** The routing state of one client. */
export class Router {
  /** The endpoints that have stopped serving. */
  readonly stalls: StallDetector;
  readonly #seeds: readonly Endpoint[];
  readonly #clock: () => number;
  readonly #uniform: () => number;
  readonly #locality: Locality;
  readonly #verifier: EndpointVerifier;
  readonly #outages = new Map<string, Outage>();
  #leaders = new LeaderCache();
  #table: RoutingTable | null = null;
  #epochSeen = -1;
  #loadAt: number;

  /**
   * @param seeds The configured endpoints, which stay usable whatever the topology lists.
   * @param clock Monotonic milliseconds.
   * @param uniform Returns a random number in [0, 1).
   * @param locality The client's location.
   * @param discovers Whether discovered nodes may be used.
   */
  constructor(
    seeds: readonly Endpoint[],
    clock: () => number,
    uniform: () => number,
    locality = new Locality(),
    discovers = true,
  ) {
    this.#seeds = distinct(seeds);
    this.#clock = clock;
    this.#uniform = uniform;
    this.#locality = locality;
    this.#verifier = new EndpointVerifier(seeds, discovers);
    this.#loadAt = clock();
    this.stalls = new StallDetector(clock);
  }

  // Topology

  /** The newest topology, null before the first was loaded. */
  get view(): TopologyView | null {
    return this.#table?.view ?? null;
  }

  /** Whether a node has reported a newer epoch than the cached one. */
  get stale(): boolean {
    return this.#table !== null && this.#epochSeen > this.#table.view.epoch;
  }

  /** Whether no topology is cached and a load is due. */
  get needsTopology(): boolean {
    return this.#table === null && this.#clock() >= this.#loadAt;
  }

  /** Whether a node is known to be older than release 0.9. Typed writes then work as they did in 0.8. */
  get lacksWriterSchemas(): boolean {
    return this.view?.lacksWriterSchemas === true;
  }

  /** Whether every replica serves strong reads. */
  get isFullyReplicated(): boolean {
    return this.#table?.view.isFullyReplicated === true;
  }

  /** Whether there is a topology of more than one node. */
  get isCluster(): boolean {
    return this.#table !== null && this.#table.view.nodes.length > 1;
  }

  /**
   * Installs a topology unless it is older or belongs to another cluster, and returns whether it did. For each shard,
   * the leader with the higher term wins.
   *
   * @param from The node that returned the topology.
   */
  install(view: TopologyView, from: Endpoint): boolean {
    const origin = this.#verifier.classify(view.clusterId, from);
    if (origin === "other") {
      this.#rebuildTable();
      return false;
    }
    if (origin === "new") {
      // Epochs and terms of different clusters are not comparable.
      this.#table = null;
      this.#leaders = new LeaderCache();
      this.#epochSeen = -1;
    }
    if (this.#table !== null && view.epoch < this.#table.view.epoch) {
      return false;
    }
    this.#leaders.update([...view.shards.values()].map(({ claim }) => claim));
    this.#verifier.retain(view.nodes.map(({ endpoint }) => endpoint));
    this.#table = this.#buildTable(view);
    return true;
  }

  /** The nodes whose cluster id has yet to be checked. */
  unverified(): Endpoint[] {
    return this.#verifier.unverified((this.view?.nodes ?? []).map(({ endpoint }) => endpoint));
  }

  /** Records the cluster id that a node reported. */
  recordClusterId(endpoint: Endpoint, clusterId: string): void {
    this.#verifier.recordClusterId(endpoint, clusterId);
    this.#rebuildTable();
  }

  /** Whether documents and tokens may be sent to an endpoint. */
  isVerified(endpoint: Endpoint): boolean {
    return this.#verifier.isVerified(endpoint);
  }

  /** Records that a node responded as the leader of a key's shard. Returns whether the leader changed. */
  hint(hash: Hash64, nodeId: string): boolean {
    const view = this.view;
    const endpoint = view?.endpointOf(nodeId) ?? null;
    return view !== null && endpoint !== null && this.#leaders.hint(view.shardOf(hash), endpoint);
  }

  /** Delays the next load after a failure. Meanwhile requests go to the seeds. */
  loadFailed(): void {
    this.#loadAt = this.#clock() + LOAD_RETRY_MS;
  }

  /** Records the epoch of a response. Returns whether the topology should be refreshed. */
  recordEpoch(epoch: number): boolean {
    if (epoch <= this.#epochSeen) {
      return false;
    }
    this.#epochSeen = epoch;
    return this.#table !== null && epoch > this.#table.view.epoch;
  }

  // Endpoints

  /** Opens the circuit breaker of an endpoint. */
  failed(endpoint: Endpoint): void {
    const outage = this.#outages.get(endpoint.url);
    const pauseMs = outage === undefined ? SUSPENSION_MS_MIN : Math.min(outage.pauseMs * 2, SUSPENSION_MS_MAX);
    // Jitter keeps clients from probing in lockstep.
    this.#outages.set(endpoint.url, { until: this.#clock() + pauseMs * (0.5 + this.#uniform() / 2), pauseMs });
  }

  /** Closes the circuit breaker of an endpoint that responded, with any status. */
  succeeded(endpoint: Endpoint): void {
    if (this.#outages.size > 0) {
      this.#outages.delete(endpoint.url);
    }
  }

  /** Whether the circuit breaker of an endpoint is open. */
  isSuspended(endpoint: Endpoint): boolean {
    const outage = this.#outages.get(endpoint.url);
    return outage !== undefined && outage.until > this.#clock();
  }

  /** All usable endpoints: the verified nodes and the seeds. */
  known(): Endpoint[] {
    const published = (this.view?.nodes ?? []).map(({ endpoint }) => endpoint);
    return distinct([...published.filter((endpoint) => this.isVerified(endpoint)), ...this.#seeds]);
  }

  /** The shard of a key; null if the topology is missing or stale. */
  shardOf(hash: Hash64): string | null {
    return this.#table === null || this.stale ? null : this.#table.view.shardOf(hash);
  }

  /** The leader of a shard; null if it is unknown or unverified. */
  leaderOf(shardId: string): Endpoint | null {
    const leader = this.#leaders.of(shardId);
    return leader !== null && this.#table?.unverified.has(leader.url) === true ? null : leader;
  }

  /** The nearest available replicas of a shard; empty if there are none. */
  nearest(shardId: string): Tier {
    for (const tier of this.#table?.shards.get(shardId)?.near.up ?? []) {
      const usable = tier.filter((endpoint) => !this.isSuspended(endpoint));
      if (usable.length > 0) {
        return usable;
      }
    }
    return [];
  }

  /** Whether an available endpoint remains beside these URLs. */
  hasAnother(tried: ReadonlySet<string>): boolean {
    return this.known().some((endpoint) => !tried.has(endpoint.url) && !this.isSuspended(endpoint));
  }

  /** The endpoint for a request. */
  choose({ hash, anyReplica = false, avoid }: RouteCriteria = {}): Endpoint {
    const table = this.#table;
    if (table !== null) {
      const chosen =
        (hash === undefined ? null : this.#chooseForShard(table, table.view.shardOf(hash), anyReplica, avoid)) ??
        this.#pickFromTiers(table.nodes.up, avoid) ??
        this.#pickFromTiers(table.nodes.down, avoid);
      if (chosen !== null) {
        return chosen;
      }
    }
    return this.#pick(this.#seeds, avoid) ?? this.#lastResort(avoid);
  }

  /** The endpoints to load the topology from, in random order with failed and stalled ones last. */
  refreshOrder(): Endpoint[] {
    const isSuspect = (endpoint: Endpoint): boolean => this.isSuspended(endpoint) || this.stalls.isStalled(endpoint);
    return this.known()
      .map((endpoint) => ({ endpoint, rank: (isSuspect(endpoint) ? 1 : 0) + this.#uniform() }))
      .sort((a, b) => a.rank - b.rank)
      .map(({ endpoint }) => endpoint);
  }

  #rebuildTable(): void {
    this.#table = this.#table === null ? null : this.#buildTable(this.#table.view);
  }

  #buildTable(view: TopologyView): RoutingTable {
    const unverified = new Set(view.nodes.filter(({ endpoint }) => !this.isVerified(endpoint)).map(urlOf));
    const verified = (locations: readonly NodeLocation[]): readonly NodeLocation[] =>
      unverified.size === 0 ? locations : locations.filter((location) => !unverified.has(urlOf(location)));
    const shards = [...view.shards].map(([shardId, { replicas, voters }]): [string, Routes] => {
      const serving = verified(voters)
        .filter(({ isDown }) => !isDown)
        .map(({ endpoint }) => endpoint);
      return [shardId, { near: this.#locality.tiers(verified(replicas)), voters: serving }];
    });
    const down = new Set(view.nodes.filter(({ isDown }) => isDown).map(urlOf));
    return { view, nodes: this.#locality.tiers(verified(view.nodes)), shards: new Map(shards), down, unverified };
  }

  #chooseForShard(
    table: RoutingTable,
    shardId: string,
    anyReplica: boolean,
    avoid: Endpoint | undefined,
  ): Endpoint | null {
    const { near, voters } = table.shards.get(shardId) as Routes;
    if (anyReplica) {
      const chosen = this.#pickFromTiers(near.up, avoid);
      if (chosen !== null) {
        return chosen;
      }
    }
    const known = this.leaderOf(shardId);
    const leader = known !== null && known.url === avoid?.url ? null : known;
    const isDown = leader !== null && table.down.size > 0 && table.down.has(leader.url);
    if (leader !== null && !isDown && (this.#outages.size === 0 || this.#usable(leader))) {
      return leader;
    }
    const voter = this.#pick(voters, avoid);
    if (voter !== null) {
      return voter;
    }
    return leader !== null && isDown && this.#usable(leader)
      ? leader
      : (this.#pickFromTiers(near.up, avoid) ?? this.#pickFromTiers(near.down, avoid));
  }

  #pickFromTiers(tiers: readonly Tier[], avoid: Endpoint | undefined): Endpoint | null {
    for (const tier of tiers) {
      const chosen = this.#pick(tier, avoid);
      if (chosen !== null) {
        return chosen;
      }
    }
    return null;
  }

  #pick(candidates: Tier, avoid: Endpoint | undefined): Endpoint | null {
    if (this.#outages.size === 0 && avoid === undefined) {
      return candidates.length < 2 ? (candidates[0] ?? null) : this.#oneOf(candidates);
    }
    const usable = candidates.filter((endpoint) => endpoint.url !== avoid?.url && !this.isSuspended(endpoint));
    if (usable.length === 0) {
      return null;
    }
    const chosen = this.#oneOf(usable);
    return this.#usable(chosen) ? chosen : null;
  }

  #oneOf(candidates: Tier): Endpoint {
    return candidates[Math.floor(this.#uniform() * candidates.length)] as Endpoint;
  }

  /** Whether to send a request now. After an outage, only the first caller is let through, as a probe. */
  #usable(endpoint: Endpoint): boolean {
    const outage = this.#outages.get(endpoint.url);
    if (outage === undefined) {
      return true;
    }
    const now = this.#clock();
    if (outage.until > now) {
      return false;
    }
    outage.until = now + outage.pauseMs;
    return true;
  }

  #lastResort(avoid: Endpoint | undefined): Endpoint {
    const known = this.known();
    const others = known.filter((endpoint) => endpoint.url !== avoid?.url);
    const candidates = others.length > 0 ? others : known;
    const until = (endpoint: Endpoint): number => this.#outages.get(endpoint.url)?.until ?? 0;
    return candidates.reduce((best, endpoint) => (until(endpoint) < until(best) ? endpoint : best));
  }
}

function urlOf({ endpoint }: NodeLocation): string {
  return endpoint.url;
}

function distinct(endpoints: readonly Endpoint[]): Endpoint[] {
  return [...new Map(endpoints.map((endpoint) => [endpoint.url, endpoint])).values()];
}
