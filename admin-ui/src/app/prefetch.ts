import { cache } from "@/api/cache";
import { collectionsQuery, namespacesQuery, savedQuery } from "@/api/catalog";
import { segmentsOf } from "@/ui/route";
import { PAGES } from "./pages";

/** Prefetches the first page's data while the frame renders. The page itself reports failures. */
export function prefetch(): void {
  const [path, namespace] = segmentsOf(location.hash);
  void Promise.allSettled([
    PAGES.find((page) => page.path === path)?.load(),
    cache.query(namespacesQuery),
    ...(namespace ? [cache.query(savedQuery(namespace)), cache.query(collectionsQuery(namespace))] : []),
  ]);
}
