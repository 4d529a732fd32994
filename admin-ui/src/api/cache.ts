/** What the page remembers of the node's answers. */

import { MutationCache, QueryClient } from "@tanstack/react-query";
import { problemOf } from "./errors";

export const POLL_MS = 5000;

export const cache = new QueryClient({
  mutationCache: new MutationCache({ onSuccess: () => refresh() }),
  defaultOptions: {
    queries: {
      // A browser that calls itself offline still reaches a node on its own machine.
      networkMode: "always",
      retry: false,
      staleTime: 1000,
      gcTime: 30 * 60_000,
      // It copies objects by assignment, which loses a member called `__proto__`.
      structuralSharing: false,
      refetchInterval: ({ state: { error } }) => (error && problemOf(error)?.retryable !== false ? POLL_MS : false),
    },
    mutations: { networkMode: "always" },
  },
});

/** After a write, all that is shown is asked for again. */
export function refresh(): void {
  void cache.invalidateQueries();
}
