/**
 * The client's session: the highest version that it has seen of each shard.
 *
 * Every response carries versions (`Themis-Session: shard_001:347839217664000,...`), and follower reads send them back.
 * A replica then serves the read only once it has reached them, which gives read-your-writes and monotonic reads.
 *
 * A token of many shards is folded: it lists the newest, and `_floor`, a version that every shard must have reached.
 */

import { invalidArgument } from "../base/validation.js";

/** The request and response header that carries the session. */
export const SESSION_HEADER = "Themis-Session";

/** The largest session that safely fits into a header line. */
const SESSION_BYTES_MAX = 8000;

const EPOCH = "_epoch";
const FLOOR = "_floor";
// Goes with every floor, so that a reader that ignores the floor reads strongly.
const FLOOR_GUARD = `${EPOCH}:${String(Number.MAX_SAFE_INTEGER)}`;
const SHARDS_MAX = 4096;
const FOLDED_SHARDS = 64;
const ENTRY = /^[ \t]*([A-Za-z0-9_][A-Za-z0-9_.-]{0,62}):([1-9][0-9]{0,15})[ \t]*$/;

/** The highest version seen of each shard. */
export class Session {
  readonly #seen = new Map<string, number>();
  // The encoded length of all entries, and the cached token.
  #bytes = 0;
  #fullHeader: string | null = "";

  /** Merges the session header of a response, ignoring malformed entries. */
  record(text: string): void {
    for (const part of text.split(",")) {
      const entry = parseEntry(part);
      if (entry !== null) {
        this.#advance(...entry);
      }
    }
  }

  /**
   * Merges a token returned by `token()`.
   *
   * @throws ConfigurationError if it is malformed. Nothing is merged then.
   */
  merge(token: unknown): void {
    if (typeof token !== "string") {
      throw invalidArgument("a session token", "a string from client.sessionToken", token);
    }
    const entries = (token === "" ? [] : token.split(",")).map((part): Entry => {
      const entry = parseEntry(part);
      if (entry === null) {
        throw invalidArgument("a session token", "comma-separated shard_id:version pairs", part);
      }
      return entry;
    });
    const epochs = entries.filter(([name]) => name === EPOCH);
    if (epochs.length === 1 && epochs[0]?.[1] === Number.MAX_SAFE_INTEGER) {
      // A merge by greatest version has replaced the real epoch with the guard. Only strong reads are safe then.
      entries.push([EPOCH, Number.MAX_SAFE_INTEGER - 1]);
    }
    for (const entry of entries) {
      this.#advance(...entry);
    }
  }

  /** Resets the session. */
  forget(): void {
    this.#seen.clear();
    this.#bytes = 0;
    this.#fullHeader = "";
  }

  /** The session token, folded if it would not fit into a header; "" if nothing was seen. */
  token(): string {
    return this.fullHeader() ?? renderAll(folded(this.#seen));
  }

  /** The header for a read of any shards; null if it is too large. */
  fullHeader(): string | null {
    if (this.#fullHeader === null && this.#bytes - 1 <= SESSION_BYTES_MAX) {
      this.#fullHeader = renderAll(this.#seen);
    }
    return this.#fullHeader;
  }

  /** The header for a read of one shard: its version, the floor, and the epoch in case the key has moved. */
  entry(shardId: string): string {
    const names = [EPOCH, FLOOR, shardId].filter((name) => this.#seen.has(name));
    return renderAll(this.#seen, names);
  }

  #advance(shardId: string, version: number): void {
    if (shardId === EPOCH && version === Number.MAX_SAFE_INTEGER) {
      // The floor's guard must not hide the real epoch; nodes expect one beside it.
      this.#advance(EPOCH, 1);
      return;
    }
    const name = this.#seen.size < SHARDS_MAX || this.#seen.has(shardId) || shardId === EPOCH ? shardId : FLOOR;
    const known = this.#seen.get(name);
    if (known === undefined || version > known) {
      this.#seen.set(name, version);
      this.#bytes += render(name, version).length + (known === undefined ? 1 : -render(name, known).length);
      this.#fullHeader = null;
    }
  }
}

function folded(versions: ReadonlyMap<string, number>): Map<string, number> {
  const kept = new Map([[EPOCH, 1], ...versions]);
  const newestFirst = [...versions].filter(([name]) => name !== EPOCH && name !== FLOOR).sort((a, b) => b[1] - a[1]);
  for (const [name, version] of newestFirst.slice(FOLDED_SHARDS)) {
    kept.delete(name);
    kept.set(FLOOR, Math.max(kept.get(FLOOR) ?? 0, version));
  }
  return kept;
}

function render(name: string, version: number): string {
  return `${name === FLOOR ? `${FLOOR_GUARD},` : ""}${name}:${String(version)}`;
}

function renderAll(versions: ReadonlyMap<string, number>, names = [...versions.keys()].sort()): string {
  return names.map((name) => render(name, versions.get(name) as number)).join(",");
}

type Entry = readonly [shardId: string, version: number];

function parseEntry(text: string): Entry | null {
  const [, shardId, digits] = ENTRY.exec(text) ?? [];
  const version = Number(digits);
  return shardId !== undefined && Number.isSafeInteger(version) ? [shardId, version] : null;
}
