/**
 * Consistent hashing: the key hash and the token table that maps it to a shard.
 *
 * The key hash is XXH64 (seed 0) of the UUID's 36 lower-case bytes: the same UUID in any collection lands on the same
 * shard. Servers build the ring once and publish it as the *token table* in the topology. Moving a range edits the table,
 * so clients search the published one, never a ring of their own. Its packed form lists only how it differs from the ring.
 *
 * Invariant: a table covers the whole ring of 2^64 hashes, and each hash has exactly one owner.
 */

import { type Hash64, hashNumber, xxh64, xxh64Halves } from "./xxh64.js";

/** The largest hash value. */
export const HASH_MAX = 0xffffffffffffffffn;

/** The default number of tokens per shard. */
export const VIRTUAL_NODES = 150;

const TOKEN_TEXT = /^[0-9a-f]{16}$/;
const UUID_CHARS = 36;
const RING_TOKENS_MAX = 1 << 22;

const keyBytes = new Uint8Array(UUID_CHARS);

/**
 * The routing hash of a key, as two 32-bit halves.
 *
 * @internal
 */
export function keyHalves(uuid: string): Hash64 {
  const text = uuid.toLowerCase();
  if (text.length !== UUID_CHARS) {
    return xxh64Halves(new TextEncoder().encode(text));
  }
  for (let index = 0; index < UUID_CHARS; index++) {
    const code = text.charCodeAt(index);
    if (code > 0x7f) {
      return xxh64Halves(new TextEncoder().encode(text));
    }
    keyBytes[index] = code;
  }
  return xxh64Halves(keyBytes);
}

/** The position of a key on the ring: the unsigned XXH64 (seed 0) of its lower-case UUID. */
export function keyHash(uuid: string): bigint {
  return hashNumber(keyHalves(uuid));
}

/** The tokens of one shard: XXH64 (seed 0) of `{shardId}#{i}` for i from 0 on, in that order. */
export function ringTokens(shardId: string, virtualNodes: number = VIRTUAL_NODES): bigint[] {
  return Array.from({ length: virtualNodes }, (_, index) => xxh64(`${shardId}#${String(index)}`));
}

/** A token and the id of the shard that owns it. */
export type TokenEntry = readonly [token: bigint, shardId: string];

/** Sorted tokens and their owners. A hash belongs to the first token that is not below it, wrapping past the last. */
export class TokenTable {
  readonly #highs: Uint32Array;
  readonly #lows: Uint32Array;
  readonly #owners: readonly string[];

  /**
   * Create a table from tokens and their owners.
   *
   * @param tokens In any order. For a duplicate token, the smaller shard id wins.
   * @throws RangeError if there are no tokens, or one is not an unsigned 64-bit integer.
   */
  constructor(tokens: Iterable<TokenEntry>) {
    const owners = new Map<bigint, string>();
    for (const [token, shardId] of tokens) {
      if (token < 0n || token > HASH_MAX) {
        throw new RangeError(`a token must be an unsigned 64-bit integer, got ${String(token)}`);
      }
      const owner = owners.get(token);
      if (owner === undefined || compareBytes(shardId, owner) < 0) {
        owners.set(token, shardId);
      }
    }
    if (owners.size === 0) {
      throw new RangeError("a token table needs at least one token");
    }
    const ascending = [...BigUint64Array.from(owners.keys()).sort()];
    this.#highs = Uint32Array.from(ascending, (token) => Number(token >> 32n));
    this.#lows = Uint32Array.from(ascending, (token) => Number(token & 0xffffffffn));
    this.#owners = ascending.map((token) => owners.get(token) as string);
  }

  /** Build the initial table of these shards, as the server does. */
  static build(shardIds: Iterable<string>, virtualNodes: number = VIRTUAL_NODES): TokenTable {
    const entries: TokenEntry[] = [];
    for (const shardId of shardIds) {
      for (const token of ringTokens(shardId, virtualNodes)) {
        entries.push([token, shardId]);
      }
    }
    return new TokenTable(entries);
  }

  /**
   * Parse the wire format: `[["16 lower-case hex digits", shardId], ...]`.
   *
   * @throws RangeError if it is malformed.
   */
  static fromWire(tokens: readonly (readonly string[])[]): TokenTable {
    return new TokenTable(
      tokens.map((entry): TokenEntry => {
        const [token, shardId] = entry;
        if (entry.length !== 2 || token === undefined || shardId === undefined || !TOKEN_TEXT.test(token)) {
          throw new RangeError("a token entry must be a pair of 16 lower-case hex digits and a shard id");
        }
        return [BigInt(`0x${token}`), shardId];
      }),
    );
  }

  /**
   * Read the topology's `token_table.packed`.
   *
   * @throws RangeError if it is invalid.
   */
  static fromPacked(packed: string): TokenTable {
    const data = new PackedReader(packed);
    const shards = data.varint();
    const virtualNodes = data.varint();
    if (shards * Math.max(virtualNodes, 1) > RING_TOKENS_MAX) {
      throw new RangeError(`a ring must have at most ${String(RING_TOKENS_MAX)} tokens`);
    }
    const entries: TokenEntry[] = [];
    let owner: string | null = null;
    let left = 0;
    for (let shard = 1; shard <= shards; shard++) {
      const own = shardName(shard);
      for (const token of BigUint64Array.from(ringTokens(own, virtualNodes)).sort()) {
        while (left === 0) {
          const run = data.varint();
          owner = run < 2 ? null : shardName(run >>> 1);
          left = run % 2 === 1 ? data.varint() : 1;
        }
        entries.push([token, owner ?? own]);
        left--;
      }
    }
    if (left > 0) {
      throw new RangeError("the packed token table has more owners than ring tokens");
    }
    while (!data.isAtEnd) {
      entries.push([data.token(), shardName(data.varint())]);
    }
    return new TokenTable(entries);
  }

  /** The number of tokens. */
  get size(): number {
    return this.#owners.length;
  }

  /** Tokens and their shards, ascending. */
  entries(): TokenEntry[] {
    return this.#owners.map((owner, index): TokenEntry => [this.#token(index), owner]);
  }

  /** Convert to the wire format. */
  toWire(): [token: string, shardId: string][] {
    return this.entries().map(([token, owner]) => [token.toString(16).padStart(16, "0"), owner]);
  }

  /** The owner of a hash. */
  shardForHash(hash: bigint): string {
    return this.shardForHalves({ high: Number(hash >> 32n), low: Number(hash & 0xffffffffn) });
  }

  /** The owner of a UUID (case-insensitive). */
  shardForUuid(uuid: string): string {
    return this.shardForHalves(keyHalves(uuid));
  }

  /** @internal */
  shardForHalves(hash: Hash64): string {
    const highs = this.#highs;
    const lows = this.#lows;
    let from = 0;
    let to = highs.length;
    while (from < to) {
      const middle = (from + to) >>> 1;
      const high = highs[middle] as number;
      if (high < hash.high || (high === hash.high && (lows[middle] as number) < hash.low)) {
        from = middle + 1;
      } else {
        to = middle;
      }
    }
    return this.#owners[from === highs.length ? 0 : from] as string;
  }

  /** The shards that own tokens, sorted. */
  shardIds(): string[] {
    return [...new Set(this.#owners)].sort(compareBytes);
  }

  /**
   * The inclusive hash ranges of a shard, sorted and merged; empty for an unknown shard. A range that wraps around is
   * split in two.
   */
  ranges(shardId: string): [start: bigint, end: bigint][] {
    const found: [bigint, bigint][] = [];
    let start = 0n;
    const take = (end: bigint): void => {
      const last = found.at(-1);
      if (last !== undefined && last[1] + 1n === start) {
        last[1] = end;
      } else {
        found.push([start, end]);
      }
    };
    for (const [token, owner] of this.entries()) {
      if (owner === shardId) {
        take(token);
      }
      start = token + 1n;
    }
    if (this.#owners[0] === shardId && start <= HASH_MAX) {
      take(HASH_MAX);
    }
    return found;
  }

  #token(index: number): bigint {
    return hashNumber({ high: this.#highs[index] as number, low: this.#lows[index] as number });
  }
}

function shardName(shard: number): string {
  return `shard_${String(shard).padStart(3, "0")}`;
}

/** Reads the fields of a packed table. Throws RangeError for malformed input. */
class PackedReader {
  readonly #bytes: string;
  #at = 0;

  constructor(packed: string) {
    try {
      this.#bytes = atob(packed);
    } catch (cause) {
      throw new RangeError("the packed token table is not base64", { cause });
    }
  }

  get isAtEnd(): boolean {
    return this.#at === this.#bytes.length;
  }

  varint(): number {
    let value = 0;
    for (let shift = 0; shift < 28; shift += 7) {
      const byte = this.#byte();
      value |= (byte & 0x7f) << shift;
      if (byte < 0x80) {
        return value;
      }
    }
    throw new RangeError("the packed token table has a number of more than 4 bytes");
  }

  token(): bigint {
    let value = 0n;
    for (let index = 0; index < 8; index++) {
      value = (value << 8n) | BigInt(this.#byte());
    }
    return value;
  }

  #byte(): number {
    if (this.isAtEnd) {
      throw new RangeError("the packed token table is truncated");
    }
    return this.#bytes.charCodeAt(this.#at++);
  }
}

/** Locale-independent comparison. Shard ids are ASCII, so UTF-16 order equals byte order. */
function compareBytes(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}
