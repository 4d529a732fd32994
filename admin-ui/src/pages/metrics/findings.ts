/** Derives warnings from the metrics of the last minute. */

import type { Api } from "@/api/call";
import { approximate } from "@/values/format";
import { valuesOf } from "./history";

const RULES: { name: string; above: number; says: (value: string) => string }[] = [
  { name: "errors_per_s", above: 0.1, says: (value) => `fails ${value} requests a second: its log says why` },
  {
    name: "fsync_p99_ms",
    above: 100,
    says: (value) => `takes up to ${value} ms to sync its disk, and every write waits for that`,
  },
  {
    name: "event_loop_lag_p99_ms",
    above: 100,
    says: (value) => `is overloaded: requests wait up to ${value} ms for their turn`,
  },
  { name: "lag_entries", above: 1000, says: (value) => `leads a shard whose follower is ${value} entries behind` },
  {
    name: "p99_ms",
    above: 1000,
    says: (value) => `takes ${value} ms at p99: look at the slow queries`,
  },
];

function lastMinute(node: Api["NodeHistory"], name: string): number[] {
  const begin = (node.timestamps.at(-1) ?? 0) - 60_000;
  const values = valuesOf(node, name);
  return node.timestamps.flatMap((at, row) => (at > begin ? (values[row] ?? 0) : []));
}

/** The median, so that a single spike raises no warning. */
function typical(values: number[]): number {
  return values.toSorted((a, b) => a - b)[Math.floor((values.length - 1) / 2)] ?? 0;
}

const responding = ({ nodes, missing }: Api["AdminHistory"]) =>
  nodes.filter(({ node_id }) => !missing.includes(node_id));

export function findingsOf(history: Api["AdminHistory"]): string[] {
  return responding(history).flatMap((node) =>
    RULES.flatMap(({ name, above, says }) => {
      const value = typical(lastMinute(node, name));
      return value > above ? `${node.node_id} ${says(approximate(value))}` : [];
    }),
  );
}

export function requestsPerSecond(history: Api["AdminHistory"]): number {
  const shares = responding(history).flatMap((node) =>
    lastMinute(node, "requests_per_s").map((value, _, all) => value / all.length),
  );
  return shares.reduce((sum, share) => sum + share, 0);
}

/** Explains why older nodes may be missing from the metrics. */
export function mixedReleases(nodes: readonly Pick<Api["ClusterNode"], "node_id" | "version">[]): string[] {
  const releases = [...new Set(nodes.map(({ version }) => version))].map((release) => {
    const names = nodes.filter(({ version }) => version === release).map(({ node_id }) => node_id);
    return `${release} on ${names.join(", ")}`;
  });
  return releases.length > 1 ? [`an upgrade is not finished: ${releases.join("; ")}`] : [];
}
