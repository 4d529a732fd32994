/**
 * The client's session: the highest version that it has seen of each shard.
 *
 * Every response carries versions (`Themis-Session: shard_001:347839217664000,...`), and follower reads send them back.
 * A replica then serves the read only once it has reached them, which gives read-your-writes and monotonic reads.
 *
 * A token of many shards is folded: it lists the newest, and `_floor`, a version that every shard must have reached.
 */

import { ConfigurationError } from "./errors.js";

/** The header that carries it, both ways. */
export const SESSION_HEADER = "Themis-Session";

/** What of it fits into a header line, with its name and room to spare. */
const SESSION_BYTES_MAX = 8000;

const EPOCH = "_epoch";
const FLOOR = "_floor";
// Goes with every floor. Release 0.4 ignores the floor, but reads strongly for an epoch that it does not have.
const FLOOR_GUARD = `${EPOCH}:${String(Number.MAX_SAFE_INTEGER)}`;
const SHARDS_MAX = 4096;
const FOLDED_SHARDS = 64;
const ENTRY = /^[ \t]*([A-Za-z0-9_][A-Za-z0-9_.-]{0,62}):([1-9][0-9]{0,15})[ \t]*$/;

/** The greatest version of each shard that was seen. */
export class Session {
  readonly #seen = new Map<string, number>();
  // The length of all entries with their commas, and the token until it changes.
  #bytes = 0;
  #whole: string | null = "";

  /** Merge what an answer says; entries of another form are passed over. */
  note(text: string): void {
    for (const part of text.split(",")) {
      const entry = parseEntry(part);
      if (entry !== null) {
        this.#raise(...entry);
      }
    }
  }

  /**
   * Merge a token as `token()` gives it.
   *
   * @throws ConfigurationError, and merges nothing, if it is none.
   */
  merge(token: unknown): void {
    if (typeof token !== "string") {
      throw new ConfigurationError("a session token is a text: the sessionToken of a client");
    }
    const entries = (token === "" ? [] : token.split(",")).map((part): Entry => {
      const entry = parseEntry(part);
      if (entry === null) {
        const said = JSON.stringify(part.slice(0, 80));
        throw new ConfigurationError(`a session token is shard_id:version, separated by commas; not ${said}`);
      }
      return entry;
    });
    const epochs = entries.filter(([name]) => name === EPOCH);
    if (epochs.length === 1 && epochs[0]?.[1] === Number.MAX_SAFE_INTEGER) {
      // In a token of release 0.4 the guard has replaced the real epoch. Only strong reads are safe then.
      entries.push([EPOCH, Number.MAX_SAFE_INTEGER - 1]);
    }
    for (const entry of entries) {
      this.#raise(...entry);
    }
  }

  /** Begin anew. */
  forget(): void {
    this.#seen.clear();
    this.#bytes = 0;
    this.#whole = "";
  }

  /** The session token, folded if it would not fit into a header; "" if nothing was seen. */
  token(): string {
    return this.whole() ?? renderAll(folded(this.#seen));
  }

  /** What a read of any shards needs; null if that does not fit into a header. */
  whole(): string | null {
    if (this.#whole === null && this.#bytes - 1 <= SESSION_BYTES_MAX) {
      this.#whole = renderAll(this.#seen);
    }
    return this.#whole;
  }

  /** What a read of one shard needs: its version, the floor, and the epoch in case the key has moved. May be "". */
  entry(shardId: string): string {
    const names = [EPOCH, FLOOR, shardId].filter((name) => this.#seen.has(name));
    return renderAll(this.#seen, names);
  }

  #raise(shardId: string, version: number): void {
    if (shardId === EPOCH && version === Number.MAX_SAFE_INTEGER) {
      // The floor's guard must not hide the real epoch; nodes expect one beside it.
      this.#raise(EPOCH, 1);
      return;
    }
    const name = this.#seen.size < SHARDS_MAX || this.#seen.has(shardId) || shardId === EPOCH ? shardId : FLOOR;
    const known = this.#seen.get(name);
    if (known === undefined || version > known) {
      this.#seen.set(name, version);
      this.#bytes += render(name, version).length + (known === undefined ? 1 : -render(name, known).length);
      this.#whole = null;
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
