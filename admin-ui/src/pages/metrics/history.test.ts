import { expect, test } from "vitest";
import type { Api } from "@/api/call";
import { pointsOf, withLastKnown } from "./history";

const node = (node_id: string, seconds: number[], values = seconds) => ({
  node_id,
  timestamps: seconds.map((s) => s * 1000),
  figures: { fsync_p99_ms: values },
});
const history = (nodes: Api["NodeHistory"][], missing: string[] = []) => ({ step_ms: 5000, nodes, missing });
const lines = (...nodes: Api["NodeHistory"][]) => pointsOf(history(nodes), "fsync_p99_ms").map(({ values }) => values);

test("nodes that tick at other moments share one axis", () => {
  expect(lines(node("a", [5, 10, 15]), node("b", [6, 11]))).toEqual([
    [5, 6],
    [10, 11],
    [15, null],
  ]);
});

test("the time in which a node was down is a gap, and a late row is none", () => {
  expect(lines(node("a", [5, 60]))).toEqual([[5], [null], [60]]);
  expect(lines(node("a", [7.4, 12.6]))).toEqual([[7.4], [12.6], [12.6]]);
});

test("the figures of a silent node stay until they are older than the span", () => {
  const before = history([node("a", [5, 50]), node("b", [5, 50]), node("removed", [50])]);
  expect(withLastKnown(history([node("b", [50, 70])], ["a"]), before, 1).nodes).toEqual([
    node("a", [50]),
    node("b", [50, 70]),
  ]);
});
