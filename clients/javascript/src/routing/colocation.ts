/**
 * The client's cache of colocated namespaces, whose requests are routed by a placement key instead of a UUID.
 *
 * Requests echo the key that they were routed by (`Themis-Placement: acme=<uuid>`). If it is wrong or missing, the
 * server still answers correctly, and responds with the right key or with `acme=hashed`. So entries need no expiry. A
 * key stays the same when its namespace moves to another shard: only the token table changes.
 */

import { keyHalves } from "../keys/placement.js";
import type { Hash64 } from "../keys/xxh64.js";

/** The header that carries placement keys, both ways. */
export const PLACEMENT_HEADER = "Themis-Placement";

/** Beyond this the oldest entry is evicted, which costs its namespace one forwarded request. */
export const NAMESPACES_MAX = 16_384;

const ENTRY = /^[ \t]*(\w[\w.-]{0,62})=(?:hashed|([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}))[ \t]*$/;

/** A colocated namespace's key: its hash, and its entry in the header. */
export interface PlacementKey {
  readonly hash: Hash64;
  readonly echo: string;
}

/** The placement keys by namespace. */
export class PlacementCache {
  readonly #keys = new Map<string, PlacementKey>();

  /** The key of a namespace; undefined if it is hashed or unknown. */
  get(namespace: string | undefined): PlacementKey | undefined {
    return namespace === undefined ? undefined : this.#keys.get(namespace);
  }

  /** Apply the placement header of a response, ignoring malformed entries. */
  record(text: string): void {
    for (const part of text.split(",")) {
      const [, namespace, key] = ENTRY.exec(part) ?? [];
      if (namespace === undefined) {
        continue;
      }
      if (key === undefined) {
        this.#keys.delete(namespace);
      } else {
        this.#keys.set(namespace, { hash: keyHalves(key), echo: `${namespace}=${key}` });
      }
      if (this.#keys.size > NAMESPACES_MAX) {
        const [oldest = ""] = this.#keys.keys();
        this.#keys.delete(oldest);
      }
    }
  }
}
