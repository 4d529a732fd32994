/** Reads and writes a document as JSON text, so that unedited values keep their exact form. */

import { queryOptions } from "@tanstack/react-query";
import { cache } from "@/api/cache";
import { send } from "@/api/call";
import type { CollectionPath } from "@/api/catalog";
import { orNull } from "@/api/errors";
import { checked } from "@/values/json";

export type Address = CollectionPath & { key: string };

export interface Version {
  text: string;
  etag: string;
}

export const ENTITIES = "/namespaces/{namespace}/collections/{collection}/entities";

export function keyOf({ name, urn }: { name?: string; urn: string }): string {
  return name ?? urn.slice(urn.lastIndexOf(":") + 1);
}

/** Null if there is no such document. */
export async function read(path: Address): Promise<Version | null> {
  const reply = await orNull(send("get", `${ENTITIES}/{key}`, { path }), "entity_not_found");
  return reply && { text: reply.text, etag: etagOf(reply.headers) };
}

export const documentQuery = (path: Address) =>
  queryOptions({ queryKey: ["document", path], queryFn: () => read(path) });

/** Writes only if the given version is current or, for null, if the document does not exist. */
export async function write(path: Address, typed: string, over: Version | null): Promise<Version> {
  const text = checked(typed);
  const header = over ? { "If-Match": over.etag } : ({ "If-None-Match": "*" } as const);
  const { headers } = await send("put", `${ENTITIES}/{key}`, { path, header, raw: text, once: true });
  const version = { text, etag: etagOf(headers) };
  cache.setQueryData(documentQuery(path).queryKey, version);
  return version;
}

/** Long enough for a large cascade to report its progress. */
const REMOVE_DEADLINE_MS = 35_000;

export async function remove(path: Address, version: Version): Promise<void> {
  const header = { "If-Match": version.etag };
  await send("delete", `${ENTITIES}/{key}`, { path, header, once: true, deadlineMs: REMOVE_DEADLINE_MS });
}

/** A compressing proxy rewrites the ETag to `W/"7"` or `"7-gzip"`. */
function etagOf(headers: Headers): string {
  return `"${headers.get("ETag")?.match(/\d+/)?.[0] ?? ""}"`;
}
