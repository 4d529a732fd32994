/** Cluster status queries that several pages share. */

import { queryOptions, useQuery } from "@tanstack/react-query";
import { POLL_MS } from "./cache";
import { call } from "./call";
import { NoResponseError } from "./errors";
import { callerQuery } from "./login";
import { useRights } from "./rights";

export const statusQuery = queryOptions({
  queryKey: ["status"],
  queryFn: () => call("get", "/api/admin/status", { deadlineMs: 6000 }),
  refetchInterval: POLL_MS,
});

export const nodesQuery = queryOptions({
  queryKey: ["nodes"],
  queryFn: async () => (await call("get", "/api/admin/nodes", {})).items,
  refetchInterval: POLL_MS,
});

/** The status, if the user may see it. */
export function useStatus() {
  const { monitor } = useRights();
  const { data, error } = useQuery({ ...statusQuery, enabled: monitor });
  return monitor ? { status: data, error } : {};
}

/** Says so if the node that serves the page does not answer. All that the page shows is then out of date. */
export function useSilence(): string | undefined {
  const { monitor } = useRights();
  const { status, error } = useStatus();
  const { error: callerError } = useQuery({ ...callerQuery, enabled: false });
  return (monitor ? error : callerError) instanceof NoResponseError
    ? `${status?.node_id ?? location.host}, which serves this page, does not answer.`
    : undefined;
}

/** Why nothing can be written through this node; undefined if it can. */
export function useOutage(): string | undefined {
  const health = useStatus().status?.health;
  return useSilence() ?? (health?.state === "down" ? health.summary : undefined);
}
