/** Loads the vertices of some edges and computes their layout. */

import { forceCollide, forceLink, forceManyBody, forceSimulation, forceX, forceY } from "d3-force";
import { call } from "@/api/call";
import type { JsonObject } from "@/values/json";
import { bundled, type Edge } from "./shapes";

export interface Vertex {
  id: string;
  collection: string;
  /** Its short texts and numbers; null if there is no such document. */
  labels: JsonObject | null;
  x: number;
  y: number;
}

export interface Network {
  vertices: Vertex[];
  links: { source: Vertex; target: Vertex; count: number }[];
}

// An edge may name its end by a URN or by a key: REFERENCE makes one of them.
const VERTICES = `
FOR given IN @vertices
  LET d = DOCUMENT(given)
  LET short = (FOR name IN ATTRIBUTES(d || {}, true)
    FILTER IS_NUMBER(d[name]) || (IS_STRING(d[name]) && LENGTH(d[name]) <= 80) LIMIT 30 RETURN name)
  RETURN {given, id: REFERENCE(given) || given, labels: d ? KEEP(d, PUSH(short, "_key")) : null}`;

const TICKS = 240;

export async function network(
  namespace: string,
  part: { edges: Edge[]; vertices: string[] },
  signal: AbortSignal,
): Promise<Network> {
  let answer = await call("post", "/query/aql", {
    body: { namespace, query: VERTICES, params: { vertices: part.vertices } },
    signal,
  });
  const rows = [...answer.results];
  while (answer.cursor) {
    answer = await call("post", "/query/cursor/{cursor}", { path: { cursor: answer.cursor }, body: {}, signal });
    rows.push(...answer.results);
  }
  const found = rows as { given: string; id: string; labels: JsonObject | null }[];
  const ids = new Map(found.map(({ given, id }) => [given, id]));
  const byId = new Map(
    found.map(({ id, labels }) => [id, { id, labels, collection: id.split("/")[0] ?? "", x: NaN, y: NaN }]),
  );
  const edges = bundled(
    part.edges.map(({ from, to, count }) => ({ from: ids.get(from) ?? from, to: ids.get(to) ?? to, count })),
  );
  const links = edges.flatMap(({ from, to, count }) => {
    const [source, target] = [byId.get(from), byId.get(to)];
    return source && target ? [{ source, target, count }] : [];
  });
  const whole = { vertices: [...byId.values()], links };
  await layOut(whole, signal);
  return whole;
}

async function layOut({ vertices, links }: Network, signal: AbortSignal): Promise<void> {
  // Wide on a wide screen, round on a phone.
  const squeeze = innerWidth > innerHeight ? 0.005 : 0.14;
  const simulation = forceSimulation(vertices)
    .force("links", forceLink(links).distance(90).strength(0.1))
    .force("apart", forceManyBody().strength(-140))
    .force("labels", forceCollide(22))
    .force("x", forceX().strength(squeeze))
    .force("y", forceY().strength(0.12))
    .stop();
  // In slices, between which the page takes keys and clicks.
  for (let done = 0; done < TICKS; done += 10) {
    simulation.tick(10);
    await new Promise((resume) => setTimeout(resume));
    signal.throwIfAborted();
  }
}
