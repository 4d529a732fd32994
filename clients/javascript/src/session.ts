/**
 * The client's session: the highest version that it has seen of each shard.
 *
 * Every response carries versions (`Themis-Session: shard_001:347839217664000,...`), and follower reads send them back.
 * A
 * replica then serves the read only once it has reached them, which gives read-your-writes and monotonic reads.
 */

import { ConfigurationError } from "./errors.js";

/** The header that carries it, both ways. */
export const SESSION_HEADER = "Themis-Session";

/** What of it fits into a header line, with its name and room to spare. */
export const SESSION_BYTES_MAX = 8000;

const EPOCH = "_epoch";
const SHARDS_MAX = 4096;
const ENTRY = /^[ \t]*([A-Za-z0-9_][A-Za-z0-9_.-]{0,62}):([1-9][0-9]{0,15})[ \t]*$/;

/** The greatest version of each shard that was seen. */
export class Session {
  readonly #seen = new Map<string, number>();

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
    for (const entry of entries) {
      this.#raise(...entry);
    }
  }

  /** Begin anew. */
  forget(): void {
    this.#seen.clear();
  }

  /** All of it, in the order of shard ids; "" if there is nothing. */
  token(): string {
    return this.#render([...this.#seen.keys()].sort());
  }

  /** What a read of one shard needs: its version, and the epoch in case the key has moved. May be "". */
  entry(shardId: string): string {
    return this.#render([EPOCH, shardId].filter((name) => this.#seen.has(name)));
  }

  #render(names: string[]): string {
    return names.map((name) => `${name}:${String(this.#seen.get(name))}`).join(",");
  }

  #raise(shardId: string, version: number): void {
    const known = this.#seen.get(shardId);
    if (known === undefined ? this.#seen.size < SHARDS_MAX : version > known) {
      this.#seen.set(shardId, version);
    }
  }
}

type Entry = readonly [shardId: string, version: number];

function parseEntry(text: string): Entry | null {
  const [, shardId, digits] = ENTRY.exec(text) ?? [];
  const version = Number(digits);
  return shardId !== undefined && Number.isSafeInteger(version) ? [shardId, version] : null;
}
