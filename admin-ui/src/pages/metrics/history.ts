/** The metrics history that each node keeps. */

import type { Api } from "@/api/call";
import type { Point } from "@/ui/Chart";

export function valuesOf(node: Api["NodeHistory"], name: string): (number | null)[] {
  return (node.figures[name] as (number | null)[] | undefined) ?? [];
}

/** Keeps the last known history of an unreachable node, which shows what led to its failure. */
export function withLastKnown(
  now: Api["AdminHistory"],
  before: Api["AdminHistory"] | undefined,
  minutes: number,
): Api["AdminHistory"] {
  const begin = Math.max(...now.nodes.map(({ timestamps }) => timestamps.at(-1) ?? 0)) - minutes * 60_000;
  const unresponsive = (before?.nodes ?? [])
    .filter(({ node_id }) => now.missing.includes(node_id))
    .map((node) => {
      const gone = node.timestamps.filter((at) => at <= begin).length;
      const figures = Object.fromEntries(
        Object.keys(node.figures).map((name) => [name, valuesOf(node, name).slice(gone)]),
      );
      return { ...node, timestamps: node.timestamps.slice(gone), figures };
    });
  return { ...now, nodes: [...now.nodes, ...unresponsive].sort((a, b) => a.node_id.localeCompare(b.node_id)) };
}

/** One metric of all nodes on one time axis. Where a node has no samples, its line has a gap. */
export function pointsOf({ nodes, step_ms }: Api["AdminHistory"], name: string): Point[] {
  const slots = new Map<number, (number | null)[]>();
  const slot = (at: number) => {
    const values = slots.get(at) ?? nodes.map(() => null);
    slots.set(at, values);
    return values;
  };
  nodes.forEach((node, line) => {
    const values = valuesOf(node, name);
    node.timestamps.forEach((time, row) => {
      const at = Math.round(time / step_ms);
      const before = node.timestamps[row - 1] ?? time;
      slot(at)[line] = values[row] ?? null;
      // Each node samples on its own timer, so a late sample may skip a slot. That is not a gap.
      if (at - Math.round(before / step_ms) > 1)
        slot(at - 1)[line] = time - before < 1.5 * step_ms ? (values[row] ?? null) : null;
    });
  });
  return [...slots].sort(([a], [b]) => a - b).map(([at, values]) => ({ x: at * step_ms, values }));
}
