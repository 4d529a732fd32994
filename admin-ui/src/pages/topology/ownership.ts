/** What each shard owns: its part of the key space, and of the entities. */

import type { Api } from "@/api/call";

export interface Ownership {
  ranges: Api["TokenRange"][];
  /** The fraction of all key hashes. */
  keyShare: number;
  /** Undefined if the shard could not be counted. */
  entities?: number;
  /** Undefined if there are no entities, or any shard could not be counted. */
  entityShare?: number;
}

type Counted = Pick<Api["AdminShard"], "shard_id" | "token_ranges" | "key_count" | "key_count_known">;

const width = ({ start, end }: Api["TokenRange"]) => Number(BigInt(`0x${end}`) - BigInt(`0x${start}`) + 1n);

export function ownershipOf(shards: readonly Counted[]): Map<string, Ownership> {
  const complete = shards.every(({ key_count_known = true }) => key_count_known);
  const total = shards.reduce((sum, { key_count }) => sum + key_count, 0);
  return new Map(
    shards.map(({ shard_id, token_ranges: ranges, key_count, key_count_known = true }) => [
      shard_id,
      {
        ranges,
        keyShare: ranges.reduce((sum, range) => sum + width(range), 0) / 2 ** 64,
        entities: key_count_known ? key_count : undefined,
        entityShare: complete && total > 0 ? key_count / total : undefined,
      },
    ]),
  );
}
