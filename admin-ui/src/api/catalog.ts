/** Catalog and AQL reference queries that several pages share. */

import { queryOptions } from "@tanstack/react-query";
import { type Api, call } from "./call";
import { orNull } from "./errors";
import { ALL, currentRights } from "./rights";
import { useSession } from "./session";

export type CollectionPath = Record<"namespace" | "collection", string>;

type Page<T> = (query: { limit: number; cursor?: string }) => Promise<{ items: T[]; cursor?: string }>;

/** Fetches all pages of a listing. A namespace is created by its first write, so a missing one is empty. */
async function all<T>(page: Page<T>, cursor?: string): Promise<T[]> {
  const found = await orNull(page({ limit: 1000, cursor }), "namespace_not_found");
  if (!found) return [];
  return found.cursor ? [...found.items, ...(await all(page, found.cursor))] : found.items;
}

/** A tab may be left in a namespace that its user has lost, and the node would record every request as a refusal. */
async function allIn<T>(namespace: string, page: Page<T>): Promise<T[]> {
  return currentRights().read(namespace) ? all(page) : [];
}

/** The namespaces that the user may read. A grant can name one that does not exist yet. */
export const namespacesQuery = queryOptions({
  queryKey: ["namespaces"],
  queryFn: async () => {
    const listed = (await all((query) => call("get", "/namespaces", { query }))).map(({ name }) => name);
    const granted = useSession.getState().caller?.grants.map(({ namespace }) => namespace) ?? [];
    return [...new Set([...listed, ...granted])].filter((name) => name !== ALL && currentRights().read(name));
  },
});

export const collectionsQuery = (namespace: string) =>
  queryOptions({
    queryKey: ["collections", namespace],
    queryFn: () =>
      allIn(namespace, (query) => call("get", "/namespaces/{namespace}/collections", { path: { namespace }, query })),
  });

export const graphsQuery = (namespace: string) =>
  queryOptions({
    queryKey: ["graphs", namespace],
    queryFn: () =>
      allIn(namespace, (query) => call("get", "/namespaces/{namespace}/graphs", { path: { namespace }, query })),
  });

export const savedQuery = (namespace: string) =>
  queryOptions({
    queryKey: ["saved", namespace],
    queryFn: () =>
      allIn(namespace, (query) => call("get", "/namespaces/{namespace}/queries", { path: { namespace }, query })),
  });

/** Null if the collection has no schema. */
export const schemaQuery = (path: CollectionPath) =>
  queryOptions({
    queryKey: ["schema", path],
    queryFn: () =>
      orNull(call("get", "/namespaces/{namespace}/collections/{collection}/schema", { path }), "schema_not_found"),
  });

export const indexesQuery = (path: CollectionPath) =>
  queryOptions({
    queryKey: ["indexes", path],
    queryFn: async () =>
      (await call("get", "/namespaces/{namespace}/collections/{collection}/indexes", { path })).items,
  });

const NO_SAMPLE: Api["FieldSample"] = { sampled: 0, fields: [] };

export const fieldsQuery = (path: CollectionPath) =>
  queryOptions({
    queryKey: ["fields", path],
    // A custom role gets no sample, so its user types the names.
    queryFn: () =>
      currentRights().readAll(path.namespace)
        ? call("get", "/namespaces/{namespace}/collections/{collection}/fields", { path })
        : NO_SAMPLE,
    staleTime: 30_000,
  });

export const languageQuery = queryOptions({
  queryKey: ["language"],
  queryFn: () => call("get", "/query/language", {}),
  staleTime: "static",
});
