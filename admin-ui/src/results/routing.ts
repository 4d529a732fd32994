import type { Api } from "@/api/call";
import { counted } from "@/values/format";

const STRATEGIES: Record<Api["QueryRouting"]["strategy"], string> = {
  single_shard: "single shard",
  namespace_local: "namespace-local",
  scatter_gather: "scatter-gather",
  cross_shard_join: "cross-shard join",
};

/** For example "scatter-gather, 8 shards on 3 nodes, 1 round"; empty for a query that contacts no shard. */
export function describeRouting(routing: Api["QueryRouting"] | undefined): string {
  if (!routing?.shards) return "";
  const { strategy, shards, nodes, rounds } = routing;
  const contacted = `${counted(shards, "shard")} on ${counted(nodes, "node")}`;
  return [STRATEGIES[strategy], contacted, rounds && counted(rounds, "round")].filter(Boolean).join(", ");
}
