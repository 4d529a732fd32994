/** Cluster status queries that several pages share. */

import { queryOptions, useQuery } from "@tanstack/react-query";
import { POLL_MS } from "./cache";
import { call } from "./call";
import { NoResponseError } from "./errors";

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

/** Why nothing can be written through this node; undefined if it can. */
export function useOutage(): string | undefined {
  const { data: status, error } = useQuery(statusQuery);
  if (error instanceof NoResponseError)
    return `${status?.node_id ?? location.host}, which serves this page, does not answer.`;
  if (!status || status.metadata.available) return undefined;
  const silent = status.unreachable?.map((node) => node.node_id) ?? [];
  return silent.length * 2 >= status.nodes.total
    ? `${status.node_id} is cut off from ${silent.join(", ")}.`
    : undefined;
}
