/**
 * Recognizes the keys that `get(key, { type })` has filled in, so that a copy cannot replace its original.
 *
 * Release 0.4 left such a field empty, so writing the object created a document. Release 0.5 replaced the original.
 */

import { isObject } from "./shapes.js";

/** An enumerable property, so that spreading copies it. JSON skips it. */
const FETCHED = /* @__PURE__ */ Symbol.for("themis.fetchedKey");

/** Why `putMany` refuses a document. */
export const AMBIGUOUS_WRITE =
  "its _key was filled by get(key, { type }), and that document exists: to replace it, pass [key, document] or " +
  "create the client with fillKeys: true; to store a copy, remove _key or use fillKeys: false";

/** The mark of one read, which all copies of its result share. */
export interface FetchedKey {
  readonly key: unknown;
}

/** Records that a read has filled the `_key` of a document. */
export function markFetched(document: Record<string, unknown>): void {
  Object.assign(document, { [FETCHED]: { key: document["_key"] } });
}

/** The mark of a document that still has the key that a read filled in. */
export function fetchedKey(document: unknown): FetchedKey | undefined {
  if (!isObject(document)) {
    return undefined;
  }
  const mark = (document as { [FETCHED]?: FetchedKey })[FETCHED];
  return mark !== undefined && mark.key === document["_key"] ? mark : undefined;
}
