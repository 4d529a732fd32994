/**
 * An immutable view of one topology epoch: which shard owns a hash, and which nodes host it.
 *
 * The router holds the newest view. Its leaders are only claims, which `leaders` reconciles.
 */

import type { Node, Shard, Topology } from "./_generated/models.js";
import type { Claim } from "./leaders.js";
import { TokenTable } from "./placement.js";
import { Endpoint } from "./transport/message.js";
import type { Hash64 } from "./xxh64.js";

/** Where a node is, and how it is. */
export interface NodeLocation {
  readonly endpoint: Endpoint;
  readonly datacenter: string;
  readonly rack: string;
  /** Whether the cluster has not heard of it. */
  readonly isDown: boolean;
  /** Whether it serves, but something is wrong with it. */
  readonly isDegraded: boolean;
}

/** The nodes of one shard. */
export interface ShardPlacement {
  /** Who is said to lead it. */
  readonly claim: Claim;
  /** All that have a replica. */
  readonly replicas: readonly NodeLocation[];
  /** Those of them that vote. */
  readonly voters: readonly NodeLocation[];
}

/** One epoch of the topology, indexed. */
export class TopologyView {
  /** Its number. */
  readonly epoch: number;
  /** Which cluster it is of; nodes before 0.2 do not say. */
  readonly clusterId: string | undefined;
  /** The entity tag under which it was answered. */
  readonly etag: string | undefined;
  /** The id of its token table, if that came packed. */
  readonly tableId: string | undefined;
  /** All nodes. */
  readonly nodes: readonly NodeLocation[];
  /** All shards, by id. */
  readonly shards: ReadonlyMap<string, ShardPlacement>;
  readonly #byId: ReadonlyMap<string, NodeLocation>;
  readonly #table: TokenTable;

  /**
   * @param held The view whose `tableId` the request named.
   * @throws RangeError when it makes no sense.
   */
  constructor(topology: Topology, etag?: string, held: TopologyView | null = null) {
    this.epoch = topology.epoch;
    this.clusterId = topology.cluster_id;
    this.etag = etag;
    this.#byId = new Map(topology.nodes.map((node) => [node.node_id, placeOf(node)]));
    this.nodes = [...this.#byId.values()];
    const sent = topology.token_table;
    this.tableId = sent?.id;
    if (sent === undefined) {
      this.#table = TokenTable.fromWire(topology.tokens);
    } else if (sent.packed !== undefined) {
      this.#table = TokenTable.fromPacked(sent.packed);
    } else if (held !== null && held.tableId === sent.id) {
      this.#table = held.#table;
    } else {
      throw new RangeError("it omits a token table that this client does not have");
    }
    this.shards = new Map(topology.shards.map((shard) => [shard.shard_id, this.#placesOf(shard)]));
    const strangers = this.#table.shardIds().filter((shardId) => !this.shards.has(shardId));
    if (strangers.length > 0) {
      throw new RangeError(`the token table names shards that are not listed: ${strangers.slice(0, 3).join(", ")}`);
    }
  }

  /** The shard that owns a hash. */
  shardOf(hash: Hash64): string {
    return this.#table.shardForHalves(hash);
  }

  /** Where a node is reached; null for a stranger. */
  endpointOf(nodeId: string): Endpoint | null {
    return this.#byId.get(nodeId)?.endpoint ?? null;
  }

  #placesOf(shard: Shard): ShardPlacement {
    const known = shard.replicas.flatMap(({ node_id, role }) => {
      const place = this.#byId.get(node_id);
      return place === undefined ? [] : [{ place, role }];
    });
    const replicas = known.map(({ place }) => place);
    return {
      claim: {
        shardId: shard.shard_id,
        leader: shard.leader === null ? null : this.endpointOf(shard.leader),
        term: shard.leader_term ?? 0,
        replicas: replicas.map(({ endpoint }) => endpoint),
      },
      replicas,
      voters: known.filter(({ role }) => role !== "learner").map(({ place }) => place),
    };
  }
}

function placeOf({ endpoint, datacenter, rack, state, health }: Node): NodeLocation {
  return {
    endpoint: Endpoint.parse(endpoint),
    datacenter,
    rack,
    isDown: health === "down" || state === "down",
    isDegraded: health === "degraded",
  };
}
