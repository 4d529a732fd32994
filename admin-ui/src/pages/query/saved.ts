/** Changes of saved queries. Each names the version that the user has seen, so that none overwrites another. */

import { cache } from "@/api/cache";
import { type Api, call } from "@/api/call";
import { savedQuery } from "@/api/catalog";
import { problemOf } from "@/api/errors";
import { toCatalogName } from "@/values/format";

export const SAVED = "/namespaces/{namespace}/queries/{name}";

/** The same for everybody, so that of two who save one title at once, the second gets a conflict. */
export function nameFor(title: string, all: readonly Api["SavedQuery"][]): string {
  const stem = toCatalogName(title).slice(0, 50) || "query";
  let name = stem;
  for (let number = 2; all.some((one) => one.name === name); number++) name = `${stem}_${number}`;
  return name;
}

/** Saves over a version, or 0 for a new name. After a conflict the list of saved queries is current. */
export async function save(
  path: { namespace: string; name: string },
  { title, language, query, params, view }: Api["QueryToSave"],
  if_version: number | undefined,
): Promise<Api["SavedQuery"]> {
  try {
    return await call("put", SAVED, { path, body: { title, language, query, params, view, if_version }, once: true });
  } catch (cause) {
    if (problemOf(cause)?.code !== "precondition_failed") throw cause;
    await cache.refetchQueries({ queryKey: savedQuery(path.namespace).queryKey });
    throw new Error("Nothing was saved, because somebody else has just saved or deleted this query.", { cause });
  }
}
