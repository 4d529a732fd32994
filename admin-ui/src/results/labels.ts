/** Looks up the labels of the documents that edges refer to. */

import { queryOptions } from "@tanstack/react-query";
import { batched } from "@/api/batched";
import { rowsOf } from "@/api/rows";
import type { JsonObject } from "@/values/json";

export interface Labeled {
  given: string;
  /** The same for all references to one document. */
  id: string;
  /** Its key, short texts and numbers; null if there is no such document. */
  labels: JsonObject | null;
}

// An edge may refer to a vertex by URN or by key; REFERENCE normalizes both.
const LABELS = `
FOR given IN @references
  LET d = DOCUMENT(given)
  LET short = (FOR name IN ATTRIBUTES(d || {}, true)
    FILTER IS_NUMBER(d[name]) || (IS_STRING(d[name]) && LENGTH(d[name]) <= 80) LIMIT 30 RETURN name)
  RETURN {given, id: REFERENCE(given) || given, labels: d ? KEEP(d, PUSH(short, "_key")) : null}`;

export function labelsOf(namespace: string, references: string[], signal?: AbortSignal): Promise<Labeled[]> {
  return rowsOf(namespace, { query: LABELS, params: { references } }, signal);
}

const lookUp = batched(labelsOf);

export const labelsQuery = (namespace: string, reference: string) =>
  queryOptions({
    queryKey: ["labels", namespace, reference],
    queryFn: async () => (await lookUp(namespace, reference))?.labels ?? null,
    staleTime: 30_000,
  });
