import { cache } from "@/api/cache";
import { collectionsQuery, namespacesQuery, savedQuery } from "@/api/catalog";
import { currentRights } from "@/api/rights";
import { segmentsOf } from "@/ui/route";
import { PAGES } from "./pages";

/** Prefetches the first page, and its data once the user is known. The page itself reports failures. */
export async function prefetch(started: Promise<void>): Promise<void> {
  const [path = "query", namespace] = segmentsOf(location.hash);
  void Promise.allSettled([PAGES.find((page) => page.path === path)?.load()]);
  await started;
  if (!currentRights().read()) return;
  const hasNamespace = namespace && (path === "query" || path === "data");
  await Promise.allSettled([
    cache.query(namespacesQuery),
    ...(hasNamespace ? [cache.query(savedQuery(namespace)), cache.query(collectionsQuery(namespace))] : []),
  ]);
}
