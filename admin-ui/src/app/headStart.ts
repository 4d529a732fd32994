import { cache } from "@/api/cache";
import { collectionsQuery, namespacesQuery, savedQuery } from "@/api/catalogue";
import { segmentsOf } from "@/ui/route";
import { PAGES } from "./pages";

/** Fetches what the first page needs while the frame is drawn. If something does not come, the page says so itself. */
export function headStart(): void {
  const [path, namespace] = segmentsOf(location.hash);
  void Promise.allSettled([
    PAGES.find((page) => page.path === path)?.load(),
    cache.query(namespacesQuery),
    ...(namespace ? [cache.query(savedQuery(namespace)), cache.query(collectionsQuery(namespace))] : []),
  ]);
}
