/**
 * Recognizes the keys that `get(key, { type })` has filled in, so that a copy does not replace its original.
 *
 * Release 0.4 left such a field empty, so writing the object created a document. Release 0.5 replaced the original.
 * The objects carry no mark, so their copies are recognized by their fields.
 */

import { isObject } from "./shapes.js";

const READS_MAX = 10_000;

/** Why `putMany` refuses a document. */
export const AMBIGUOUS_WRITE =
  "it is or resembles a document that was read from this collection, and has changes: to replace the original, pass " +
  "[key, document] or create the client with fillKeys: true; to store a copy, pass a new object without _key or use " +
  "fillKeys: false";

/** How a document relates to an earlier read. */
export interface FetchedKey {
  readonly key: string;
  /** Identifies the read; its copies share it. */
  readonly read: object;
  /** The object itself; a copy, which has its `_rev`; or, without a `_rev`, what may be a copy or the program's own. */
  readonly relation: "same" | "copy" | "similar";
}

interface Read {
  readonly key: string;
  readonly names: readonly string[];
}

/** The reads of one client that have filled an optional `_key`. */
export class FetchedKeys {
  /** The client's option. */
  readonly fillKeys: boolean | undefined;
  readonly #results = new WeakMap<object, Read | null>();
  /** The latest reads, by key and revision, and by key and collection. */
  readonly #recent = new Map<string, Read>();

  constructor(fillKeys: boolean | undefined) {
    this.fillKeys = fillKeys;
  }

  /** Records that a read has filled the `_key` of a document. */
  record(document: Record<string, unknown>, collection: string): void {
    const read = { key: String(document["_key"]), names: Object.keys(document).filter((name) => name !== "_rev") };
    this.#results.set(document, read);
    for (const label of [labelOf(document, collection), labelOf({ _key: read.key }, collection)]) {
      this.#recent.delete(label);
      this.#recent.set(label, read);
      if (this.#recent.size > 2 * READS_MAX) {
        this.#recent.delete(this.#recent.keys().next().value as string);
      }
    }
  }

  /** Records a document whose `_key` the program has asked for, and which is therefore no copy. */
  recordExplicit(document: unknown): void {
    if (this.#recent.size > 0 && isObject(document)) {
      this.#results.set(document, null);
    }
  }

  /** The read that the `_key` of a document comes from, when it is written to a collection. */
  find(document: unknown, collection: string): FetchedKey | undefined {
    if (this.#recent.size === 0 || !isObject(document) || typeof document["_key"] !== "string") {
      return undefined;
    }
    const key = document["_key"];
    const own = this.#results.get(document);
    if (own !== undefined) {
      return own?.key === key ? { key, read: own, relation: "same" } : undefined;
    }
    const read = this.#recent.get(labelOf(document, collection));
    const names = Object.keys(document);
    // The rows of a query have an `_id`.
    if (read === undefined || "_id" in document || !names.includes("_key")) {
      return undefined;
    }
    if (document["_rev"] !== undefined) {
      return { key, read, relation: "copy" };
    }
    const isSimilar = read.names.every((name) => name in document) || names.every((name) => read.names.includes(name));
    return isSimilar ? { key, read, relation: "similar" } : undefined;
  }
}

function labelOf({ _key, _rev }: Record<string, unknown>, collection: string): string {
  return `${_rev === undefined ? collection : `@${String(Number(_rev))}`}/${String(_key)}`;
}
