/** Loads the vertices of some edges, and the neighbors of a vertex, and computes their layout. */

import { forceCollide, forceLink, forceManyBody, forceSimulation, forceX, forceY } from "d3-force";
import { rowsOf } from "@/api/rows";
import { abbreviate } from "@/values/format";
import { type JsonObject, member } from "@/values/json";
import { isUuid, type Target, targetOf } from "@/values/references";
import { type Labeled, labelsOf } from "./labels";
import { bundled, captionOf, type Edge, edgeKeyOf } from "./shapes";

export interface Vertex {
  id: string;
  collection: string;
  /** The address of its document; undefined if the edge's reference is invalid. */
  target?: Target;
  /** Its short texts and numbers; null if this namespace has no such document. */
  labels: JsonObject | null;
  /** The caption to use if it has no labels. */
  fallbackCaption: string;
  x: number;
  y: number;
}

export interface Link extends Edge {
  source: Vertex;
  target: Vertex;
}

export interface Network {
  vertices: Vertex[];
  links: Link[];
}

const EXPANSION_STEP = 25;
export const EXPANSION_EDGES_MAX = 120_000;

export interface Expansion {
  edges: Edge[];
  /** How many neighbors it adds to those that were drawn. */
  added: number;
  /** How many it leaves out, among the edges that were read. */
  left: number;
  /** The vertex may have more edges than were read. */
  isCut: boolean;
}

/** The caption of a vertex: the chosen attribute, or else its first string. */
export function vertexCaption({ labels, fallbackCaption }: Vertex, attribute: string): string {
  return labels ? abbreviate(member(labels, attribute)) || captionOf(labels) : fallbackCaption;
}

function fallbackCaptionOf(target: Target | undefined, home: string): string {
  if (target && target.namespace !== home) return `(in ${target.namespace})`;
  return target && !isUuid(target.key) ? `${target.key} (missing)` : "(missing)";
}

function vertexOf(home: string, { given, id, labels }: Labeled): Vertex {
  const named = targetOf(given, home);
  const target = named && typeof labels?._key === "string" ? { ...named, key: labels._key } : named;
  return {
    id,
    labels,
    target,
    fallbackCaption: fallbackCaptionOf(target, home),
    collection: target?.collection ?? "",
    x: NaN,
    y: NaN,
  };
}

/** The edges of a result with those of expansions. Vertices start where they were `before`. */
export async function network(
  namespace: string,
  edges: Record<"returned" | "expanded", readonly Edge[]>,
  before: Network | undefined,
  signal: AbortSignal,
): Promise<Network> {
  const ends = new Set([...edges.returned, ...edges.expanded].flatMap(({ from, to }) => [from, to]));
  const found = await labelsOf(namespace, [...ends], signal);
  const ids = new Map(found.map(({ given, id }) => [given, id]));
  const byId = new Map(found.map((one) => [one.id, vertexOf(namespace, one)]));
  const canonical = (edge: Edge) => ({
    ...edge,
    from: ids.get(edge.from) ?? edge.from,
    to: ids.get(edge.to) ?? edge.to,
  });
  // An expansion counts the edges of the result, too.
  const all = [...bundled(edges.returned.map(canonical)), ...edges.expanded.map(canonical)];
  const links = [...new Map(all.map((edge) => [edgeKeyOf(edge), edge])).values()].flatMap((edge) => {
    const [source, target] = [byId.get(edge.from), byId.get(edge.to)];
    return source && target ? [{ ...edge, source, target }] : [];
  });
  const whole = { vertices: [...byId.values()], links };
  if (before) continueFrom(before, whole);
  const known = new Set(before?.vertices.map(({ id }) => id));
  const fresh = before ? whole.vertices.filter(({ id }) => !known.has(id)) : [];
  await layOut(whole, before ? 0.7 : 1, new Set(fresh.length <= SPACED_VERTICES_MAX ? fresh : []), signal);
  return whole;
}

/** The edges from a vertex to those that are drawn, and to its next few neighbors, the most connected first. */
export async function expand(
  namespace: string,
  start: string,
  along: { collections: readonly string[]; direction: "ANY" | "OUTBOUND" | "INBOUND" },
  drawn: readonly string[],
): Promise<Expansion> {
  const collections = along.collections.map((name, at) => [`@edges${at}`, name] as const);
  const query = `
LET ways = (FOR v, e IN ${along.direction} @start ${collections.map(([parameter]) => `@${parameter}`).join(", ")}
  LIMIT @read
  COLLECT from = REFERENCE(e._from) || e._from, to = REFERENCE(e._to) || e._to, collection = PARSE_COLLECTION(e._id)
    AGGREGATE n = COUNT(), one = MIN(e._id)
  RETURN {other: from == @start ? to : from, n, one})
LET fresh = (FOR way IN ways FILTER !HAS(@drawn, way.other) COLLECT other = way.other AGGREGATE n = SUM(way.n)
  SORT n DESC, other RETURN other)
LET added = SLICE(fresh, 0, @step)
LET edges = (FOR way IN ways FILTER HAS(@drawn, way.other) || way.other IN added
  LET sample = DOCUMENT(way.one) FILTER sample != null
  RETURN {from: sample._from, to: sample._to, collection: PARSE_COLLECTION(way.one), count: way.n, sample})
RETURN {edges, added: LENGTH(added), left: LENGTH(fresh) - LENGTH(added), isCut: SUM(ways[*].n) >= @read}`;
  const params = {
    ...Object.fromEntries(collections),
    start,
    drawn: Object.fromEntries(drawn.map((id) => [id, true])),
    step: EXPANSION_STEP,
    read: EXPANSION_EDGES_MAX,
  };
  const [expansion] = await rowsOf<Expansion>(namespace, { query, params });
  if (!expansion) throw new Error("The node returned no neighbors.");
  return expansion;
}

/** Known vertices keep their place, and new ones start around a known neighbor. */
function continueFrom(before: Network, { vertices, links }: Network): void {
  const known = new Map(before.vertices.map(({ id, x, y }) => [id, { x, y }]));
  for (const vertex of vertices) Object.assign(vertex, known.get(vertex.id));
  links.forEach(({ source, target }, at) => {
    const [placed, fresh] = isNaN(source.x) ? [target, source] : [source, target];
    if (isNaN(fresh.x)) Object.assign(fresh, { x: placed.x + 30 * Math.cos(at), y: placed.y + 30 * Math.sin(at) });
  });
}

const TICKS = 240;
const SMALL_GRAPH_MAX = 30;
/** Up to this many new vertices get extra spacing, so that the labels of their links are legible. */
const SPACED_VERTICES_MAX = 6;

async function layOut(
  { vertices, links }: Network,
  heat: number,
  roomy: Set<Vertex>,
  signal: AbortSignal,
): Promise<void> {
  // Wide on a wide screen, round on a phone.
  const squeeze = innerWidth > innerHeight ? 0.03 : 0.14;
  const neighbors = new Map(vertices.map((vertex) => [vertex, new Set<Vertex>()]));
  for (const { source, target } of links) {
    neighbors.get(source)?.add(target);
    neighbors.get(target)?.add(source);
  }
  const degree = (vertex: Vertex) => neighbors.get(vertex)?.size ?? 0;
  // A small graph has room for edge labels. In a large one, branching vertices are placed away from the leaves.
  const isSmall = vertices.length <= SMALL_GRAPH_MAX;
  const length = ({ source, target }: Link) => {
    if (Math.min(degree(source), degree(target)) > 2)
      return 180 + 20 * Math.sqrt(Math.max(degree(source), degree(target)));
    return isSmall || roomy.has(source) || roomy.has(target) ? 150 : 90;
  };
  const simulation = forceSimulation(vertices)
    .alpha(heat)
    .force(
      "links",
      forceLink<Vertex, Link>(links)
        .distance(length)
        .strength(isSmall ? 0.4 : 0.1),
    )
    .force("apart", forceManyBody().strength(isSmall ? -400 : -140))
    .force(
      "labels",
      forceCollide<Vertex>((vertex) => (roomy.has(vertex) ? 60 : 22)),
    )
    .force("x", forceX().strength(squeeze))
    .force("y", forceY().strength(0.12))
    .stop();
  // Runs in time slices, so that the page stays responsive.
  for (let done = 0; done < TICKS; done += 10) {
    simulation.tick(10);
    await new Promise((resume) => setTimeout(resume));
    signal.throwIfAborted();
  }
}
