/**
 * The client's cache of shard leaders.
 *
 * Leaders change without a new topology epoch, and two nodes may both claim a shard. The higher Raft term wins. A
 * response header (`Themis-Node` with `Themis-Role: leader`) has no term: it is a *hint* that holds until a topology
 * with a higher term arrives.
 */

import type { Endpoint } from "../transport/message.js";

/** A shard's leadership according to one topology. */
export interface LeaderClaim {
  readonly shardId: string;
  /** Null while the shard has no leader. */
  readonly leader: Endpoint | null;
  /** The leader's Raft term; 0 if not reported. */
  readonly term: number;
  /** The endpoints of the shard's replicas. */
  readonly replicas: readonly Endpoint[];
}

interface CachedLeader {
  readonly term: number;
  readonly leader: Endpoint | null;
  readonly hinted: boolean;
}

const UNKNOWN_LEADER: CachedLeader = { term: 0, leader: null, hinted: false };

/** The leader of each shard. */
export class LeaderCache {
  #known: Map<string, CachedLeader> = new Map<string, CachedLeader>();

  /** The leader of a shard; null if unknown. */
  of(shardId: string): Endpoint | null {
    return this.#known.get(shardId)?.leader ?? null;
  }

  /** Merges the claims of a topology, keeping cached entries that are newer. */
  update(claims: readonly LeaderClaim[]): void {
    const before = this.#known;
    this.#known = new Map(
      claims.map((claim) => [claim.shardId, reconcile(claim, before.get(claim.shardId) ?? UNKNOWN_LEADER)]),
    );
  }

  /** Records that a node responded as a shard's leader. Returns whether the cache changed. */
  hint(shardId: string, leader: Endpoint): boolean {
    const known = this.#known.get(shardId);
    if (known === undefined || known.leader?.url === leader.url) {
      return false;
    }
    this.#known.set(shardId, { term: known.term, leader, hinted: true });
    return true;
  }
}

function reconcile(claim: LeaderClaim, known: CachedLeader): CachedLeader {
  const { term, leader } = claim;
  if (leader === null) {
    // Keep the term, so that an older claim cannot be accepted later.
    return { term: known.term, leader: null, hinted: false };
  }
  const isOlder = term < known.term;
  if (isOlder || (term === known.term && term > 0 && known.hinted)) {
    if (claim.replicas.some((replica) => replica.url === known.leader?.url)) {
      return known;
    }
    return { term: known.term, leader: isOlder ? null : leader, hinted: false };
  }
  return { term, leader, hinted: false };
}
