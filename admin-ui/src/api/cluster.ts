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

/** Why nothing can be written through this node; undefined if it can. */
export function useOutage(): string | undefined {
  const { monitor } = useRights();
  const { status, error } = useStatus();
  const { error: silence } = useQuery({ ...callerQuery, enabled: false });
  if ((monitor ? error : silence) instanceof NoResponseError)
    return `${status?.node_id ?? location.host}, which serves this page, does not answer.`;
  if (!status || status.metadata.available) return undefined;
  const unresponsive = status.unreachable?.map((node) => node.node_id) ?? [];
  return unresponsive.length * 2 >= status.nodes.total
    ? `${status.node_id} is cut off from ${unresponsive.join(", ")}.`
    : undefined;
}
