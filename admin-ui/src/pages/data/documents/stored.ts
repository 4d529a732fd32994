/** Reads and writes a document as JSON text, so that unedited values keep their exact form. */

import { queryOptions } from "@tanstack/react-query";
import { cache } from "@/api/cache";
import { send } from "@/api/call";
import type { CollectionPath } from "@/api/catalog";
import { orNull } from "@/api/errors";
import { noteCommitted, recordWrite } from "@/ui/history";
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
export async function write(writeId: string, path: Address, typed: string, over: Version | null): Promise<Version> {
  const text = checked(typed);
  const header = over ? { "If-Match": over.etag } : ({ "If-None-Match": "*" } as const);
  const { headers } = await send("put", `${ENTITIES}/{key}`, { path, header, raw: text, once: true });
  noteCommitted(writeId, path.namespace, headers.get("Themis-Write-Id"));
  const version = { text, etag: etagOf(headers) };
  cache.setQueryData(documentQuery(path).queryKey, version);
  return version;
}

/** Writes an edit, and records it in the history. Null if another client has changed the document. */
export async function save(path: Address, text: string, over: Version): Promise<Version | null> {
  let saved: Version | null = null;
  await recordWrite({ namespace: path.namespace, title: `Edit ${path.key} in ${path.collection}` }, async (writeId) => {
    saved = await orNull(write(writeId, path, text, over), "precondition_failed");
    return saved ? "The document is saved." : "Not saved: another client has changed it.";
  });
  return saved;
}

/** The `_rev` of a version. */
export const revisionOf = ({ etag }: Version): string => etag.slice(1, -1);

/** A compressing proxy rewrites the ETag to `W/"7"` or `"7-gzip"`. */
function etagOf(headers: Headers): string {
  return `"${headers.get("ETag")?.match(/\d+/)?.[0] ?? ""}"`;
}
