/** Catalog and AQL reference queries that several pages share. */

import { queryOptions } from "@tanstack/react-query";
import { call } from "./call";
import { orNull } from "./errors";

export type Place = Record<"namespace" | "collection", string>;

type Page<T> = (query: { limit: number; cursor?: string }) => Promise<{ items: T[]; cursor?: string }>;

/** Fetches all pages of a listing. A namespace is created by its first write, so a missing one is empty. */
async function all<T>(page: Page<T>, cursor?: string): Promise<T[]> {
  const found = await orNull(page({ limit: 1000, cursor }), "namespace_not_found");
  if (!found) return [];
  return found.cursor ? [...found.items, ...(await all(page, found.cursor))] : found.items;
}

export const namespacesQuery = queryOptions({
  queryKey: ["namespaces"],
  queryFn: async () => (await all((query) => call("get", "/namespaces", { query }))).map(({ name }) => name),
});

export const collectionsQuery = (namespace: string) =>
  queryOptions({
    queryKey: ["collections", namespace],
    queryFn: () => all((query) => call("get", "/namespaces/{namespace}/collections", { path: { namespace }, query })),
  });

export const graphsQuery = (namespace: string) =>
  queryOptions({
    queryKey: ["graphs", namespace],
    queryFn: () => all((query) => call("get", "/namespaces/{namespace}/graphs", { path: { namespace }, query })),
  });

export const savedQuery = (namespace: string) =>
  queryOptions({
    queryKey: ["saved", namespace],
    queryFn: () => all((query) => call("get", "/namespaces/{namespace}/queries", { path: { namespace }, query })),
  });

export const fieldsQuery = (path: Place) =>
  queryOptions({
    queryKey: ["fields", path],
    queryFn: () => call("get", "/namespaces/{namespace}/collections/{collection}/fields", { path }),
    staleTime: 30_000,
  });

export const languageQuery = queryOptions({
  queryKey: ["language"],
  queryFn: () => call("get", "/query/language", {}),
  staleTime: "static",
});
