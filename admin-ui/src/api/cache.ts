/** The client-side cache of API responses. */

import { MutationCache, QueryCache, QueryClient } from "@tanstack/react-query";
import { problemOf } from "./errors";

export const POLL_MS = 5000;

export const cache: QueryClient = new QueryClient({
  queryCache: new QueryCache({ onError: checkRights }),
  mutationCache: new MutationCache({ onSuccess: () => refresh(), onError: checkRights }),
  defaultOptions: {
    queries: {
      // A browser that reports being offline can still reach a node on localhost.
      networkMode: "always",
      retry: false,
      staleTime: 1000,
      gcTime: 30 * 60_000,
      // Structural sharing copies objects by assignment, which loses a property named `__proto__`.
      structuralSharing: false,
      refetchInterval: ({ state: { error } }) => (error && problemOf(error)?.retryable !== false ? POLL_MS : false),
    },
    mutations: { networkMode: "always" },
  },
});

/** A 403 may mean that a grant was revoked. Components that need it then unmount and stop polling. */
function checkRights(error: Error): void {
  if (problemOf(error)?.code === "forbidden") void cache.invalidateQueries({ queryKey: ["caller"] });
}

/** Refetches everything on screen after a write. */
export function refresh(): void {
  void cache.invalidateQueries();
}
