/** Parses an edge's `_from` or `_to`: a URN, or an `_id` in the edge's own namespace. */

import { member } from "./json";

export interface Target {
  namespace: string;
  collection: string;
  key: string;
}

export function targetOf(reference: string, home: string): Target | undefined {
  const urn = /^urn:themis:\w+:([^:]+):([^:]+):([^:]+)$/i.exec(reference);
  const [namespace, collection, key] = urn
    ? urn.slice(1)
    : [home, ...(/^([^/]+)\/([^/]+)$/.exec(reference)?.slice(1) ?? [])];
  return namespace && collection && key ? { namespace, collection, key } : undefined;
}

/** The document that a result row comes from, if it has an `_id`. */
export function sourceOf(row: unknown, home: string): Target | undefined {
  const id = member(row, "_id");
  return typeof id === "string" ? targetOf(id, home) : undefined;
}

export const isUuid = (key: string): boolean => /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/i.test(key);

export const isEnd = (name: string): boolean => name === "_from" || name === "_to";
