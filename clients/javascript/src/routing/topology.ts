/**
 * An immutable view of one topology epoch: which shard owns a hash, and which nodes host it.
 *
 * The router holds the newest view. Its leaders are only claims, which `leaders` reconciles.
 */

import type { Node, Shard, Topology } from "../_generated/models.js";
import { TokenTable } from "../keys/placement.js";
import type { Hash64 } from "../keys/xxh64.js";
import { Endpoint } from "../transport/message.js";
import type { LeaderClaim } from "./leaders.js";

/** The oldest release of the server that this SDK supports, as major and minor version. */
const SERVER_RELEASE_MIN = [0, 7] as const;

/** The location and health of a node. */
export interface NodeLocation {
  readonly endpoint: Endpoint;
  readonly datacenter: string;
  readonly rack: string;
  /** Whether the cluster reports the node as down. */
  readonly isDown: boolean;
  /** Whether the node serves requests but is unhealthy. */
  readonly isDegraded: boolean;
}

/** The nodes of one shard. */
export interface ShardPlacement {
  /** The reported leader. */
  readonly claim: LeaderClaim;
  /** The nodes that host a replica. */
  readonly replicas: readonly NodeLocation[];
  /** The voting replicas. */
  readonly voters: readonly NodeLocation[];
}

/** One epoch of the topology, indexed. */
export class TopologyView {
  readonly epoch: number;
  /** Why this SDK cannot use the cluster; null if it can. */
  readonly incompatibility: string | null;
  /** Whether a node is older than release 0.9, which added writer schemas. */
  readonly lacksWriterSchemas: boolean;
  readonly clusterId: string | undefined;
  /** Whether every replica serves strong reads. */
  readonly isFullyReplicated: boolean;
  /** The ETag of the response. */
  readonly etag: string | undefined;
  /** The id of the token table, if it was sent in packed form. */
  readonly tableId: string | undefined;
  /** All nodes. */
  readonly nodes: readonly NodeLocation[];
  /** All shards, by id. */
  readonly shards: ReadonlyMap<string, ShardPlacement>;
  readonly #byId: ReadonlyMap<string, NodeLocation>;
  readonly #table: TokenTable;

  /**
   * @param cached The view whose `tableId` the request named.
   * @throws RangeError if the topology is inconsistent.
   */
  constructor(topology: Topology, etag?: string, cached: TopologyView | null = null) {
    this.epoch = topology.epoch;
    this.incompatibility = incompatibilityOf(topology.nodes);
    this.lacksWriterSchemas = olderNode(topology.nodes, [0, 9]) !== undefined;
    this.clusterId = topology.cluster_id;
    this.isFullyReplicated = topology.fully_replicated === true;
    this.etag = etag;
    this.#byId = new Map(topology.nodes.map((node) => [node.node_id, locationOf(node)]));
    this.nodes = [...this.#byId.values()];
    const sent = topology.token_table;
    this.tableId = sent?.id;
    if (sent === undefined) {
      this.#table = TokenTable.fromWire(topology.tokens);
    } else if (sent.packed !== undefined) {
      this.#table = TokenTable.fromPacked(sent.packed);
    } else if (cached !== null && cached.tableId === sent.id) {
      this.#table = cached.#table;
    } else {
      throw new RangeError("it omits a token table that this client does not have");
    }
    this.shards = new Map(topology.shards.map((shard) => [shard.shard_id, this.#placementOf(shard)]));
    const unlisted = this.#table.shardIds().filter((shardId) => !this.shards.has(shardId));
    if (unlisted.length > 0) {
      throw new RangeError(`the token table names shards that are not listed: ${unlisted.slice(0, 3).join(", ")}`);
    }
  }

  /** The shard that owns a hash. */
  shardOf(hash: Hash64): string {
    return this.#table.shardForHalves(hash);
  }

  /** The endpoint of a node; null if the id is unknown. */
  endpointOf(nodeId: string): Endpoint | null {
    return this.#byId.get(nodeId)?.endpoint ?? null;
  }

  #placementOf(shard: Shard): ShardPlacement {
    const known = shard.replicas.flatMap(({ node_id, role }) => {
      const location = this.#byId.get(node_id);
      return location === undefined ? [] : [{ location, role }];
    });
    const replicas = known.map(({ location }) => location);
    return {
      claim: {
        shardId: shard.shard_id,
        leader: shard.leader === null ? null : this.endpointOf(shard.leader),
        term: shard.leader_term ?? 0,
        replicas: replicas.map(({ endpoint }) => endpoint),
      },
      replicas,
      voters: known.filter(({ role }) => role !== "learner").map(({ location }) => location),
    };
  }
}

function locationOf({ endpoint, datacenter, rack, state, health }: Node): NodeLocation {
  return {
    endpoint: Endpoint.parse(endpoint),
    datacenter,
    rack,
    isDown: health === "down" || state === "down",
    isDegraded: health === "degraded",
  };
}

/** The first node that is older than a release. A version that does not parse passes. */
function olderNode(nodes: readonly Node[], [majorMin, minorMin]: readonly [number, number]): Node | undefined {
  return nodes.find(({ version }) => {
    const [, major, minor] = /^(\d+)\.(\d+)/.exec(version) ?? [];
    return Number(major) < majorMin || (Number(major) === majorMin && Number(minor) < minorMin);
  });
}

function incompatibilityOf(nodes: readonly Node[]): string | null {
  const outdated = olderNode(nodes, SERVER_RELEASE_MIN);
  return outdated === undefined
    ? null
    : `node ${outdated.node_id} runs ThemisDB ${outdated.version}, but this SDK needs ${SERVER_RELEASE_MIN.join(".")} ` +
        "or later: upgrade the cluster, or use an SDK of its release";
}
