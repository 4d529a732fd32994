/** Finds attributes, edges and geometries in query results, for the chart, graph and map views. */

import type { Geometry } from "geojson";
import { isNumber, isObject, member } from "@/values/json";
import { abbreviate } from "@/values/format";
import { instantOf } from "@/values/times";

export interface Attribute {
  name: string;
  value: (row: unknown) => unknown;
}

const attribute = (name: string): Attribute => ({ name, value: (row) => member(row, name) });

/**
 * The columns of a SQL statement in its order, or else the attributes of all rows, system attributes last.
 * Rows that are not objects get a separate column.
 */
export function attributes(rows: readonly unknown[], columns?: readonly { name: string }[]): Attribute[] {
  if (columns) return columns.map(({ name }) => attribute(name));
  const names = new Set<string>();
  for (const row of rows) if (isObject(row)) for (const name of Object.keys(row)) names.add(name);
  const found = [...names].sort((a, b) => Number(a.startsWith("_")) - Number(b.startsWith("_"))).map(attribute);
  return rows.every(isObject)
    ? found
    : [{ name: "(value)", value: (row) => (isObject(row) ? undefined : row) }, ...found];
}

const isTimeName = (name: string) => /^(time|timestamp|ts)$/i.test(name);
// From 1973 to 5138: smaller and larger numbers are in another unit.
const isUnixMs = (value: number | bigint) => value >= 1e11 && value < 1e14;

/** How an attribute is laid out along an axis. */
export function scaleOf({ name, value }: Attribute, rows: readonly unknown[]): "number" | "time" | "category" {
  const values = rows.map(value).filter((one) => one !== null && one !== undefined);
  if (values.length === 0) return "category";
  if (values.every(isNumber)) return isTimeName(name) && values.every(isUnixMs) ? "time" : "number";
  return values.every((one) => typeof one === "string" && !isNaN(instantOf(one))) ? "time" : "category";
}

export interface Edge {
  from: string;
  to: string;
  /** Empty for an edge without an `_id`. */
  collection: string;
  /** The number of parallel edges in the collection. */
  count: number;
  /** The document of one of them. */
  sample: unknown;
}

/** The edges anywhere in the rows, as in the paths of a traversal; each once, and parallel ones together. */
export function edgesOf(rows: readonly unknown[]): Edge[] {
  const seen = new Set<unknown>();
  const edges: Edge[] = [];
  function visit(value: unknown): void {
    if (typeof value !== "object" || value === null) return;
    const [from, to, id = value] = ["_from", "_to", "_id"].map((name) => member(value, name));
    if (typeof from !== "string" || typeof to !== "string") {
      Object.values(value).forEach(visit);
    } else if (!seen.has(id)) {
      seen.add(id);
      const collection = typeof id === "string" ? (id.split("/")[0] ?? "") : "";
      edges.push({ from, to, collection, count: 1, sample: value });
    }
  }
  rows.forEach(visit);
  return bundled(edges);
}

export const edgeKeyOf = ({ from, to, collection }: Edge): string => JSON.stringify([from, to, collection]);

export function bundled(edges: readonly Edge[]): Edge[] {
  const edgesByKey = new Map<string, Edge>();
  for (const edge of edges) {
    const edgeKey = edgeKeyOf(edge);
    edgesByKey.set(edgeKey, { ...edge, count: edge.count + (edgesByKey.get(edgeKey)?.count ?? 0) });
  }
  return [...edgesByKey.values()];
}

/** The leading edges that stay within a limit on vertices. */
export function within(edges: readonly Edge[], verticesMax: number): Edge[] {
  const vertices = new Set<string>();
  const fitting = edges.filter(({ from, to }) => {
    const fresh = new Set([from, to].filter((end) => !vertices.has(end)));
    if (vertices.size + fresh.size > verticesMax) return false;
    vertices.add(from).add(to);
    return true;
  });
  return fitting.slice(0, 5 * verticesMax);
}

const NESTING = { Point: 0, MultiPoint: 1, LineString: 1, MultiLineString: 2, Polygon: 2, MultiPolygon: 3 };
const CONTAINERS = { GeometryCollection: "geometries", Feature: "geometry", FeatureCollection: "features" };

function areCoordinates(value: unknown, nesting: number): boolean {
  if (!Array.isArray(value) || value.length === 0) return false;
  if (nesting > 0) return value.every((inner) => areCoordinates(inner, nesting - 1));
  const [east, north] = value as unknown[];
  return isNumber(east) && isNumber(north) && Math.abs(Number(east)) <= 180 && Math.abs(Number(north)) <= 90;
}

function isGeometry(value: unknown): value is Geometry {
  const type = member(value, "type");
  const nesting = typeof type === "string" && member(NESTING, type);
  return typeof nesting === "number" && areCoordinates(member(value, "coordinates"), nesting);
}

/** The simple geometries in GeoJSON: collections and features may have several, and other values have none. */
export function partsOf(value: unknown): Geometry[] {
  const type = member(value, "type");
  const inside = typeof type === "string" && member(CONTAINERS, type);
  if (typeof inside === "string") return [member(value, inside)].flat().flatMap(partsOf);
  return isGeometry(value) ? [value] : [];
}

/** The location of a row: its latitude and longitude, or GeoJSON in the row or one of its attributes. */
export function placeOf(row: unknown): Geometry | undefined {
  if (!isObject(row)) return undefined;
  const parts = [row, ...Object.values(row).filter(isObject)]
    .flatMap((object): unknown[] => {
      const named = (pattern: RegExp) => Object.entries(object).find(([name]) => pattern.test(name))?.[1];
      const pairs = [
        [named(/^(lo?ng?|longitude)$/i), named(/^lat(itude)?$/i)],
        named(/^(location|position|coordinates)$/i),
      ];
      if (typeof object.type === "string" && Object.hasOwn(NESTING, object.type)) return [object];
      return [object, ...pairs.map((coordinates) => ({ type: "Point", coordinates }))];
    })
    .map(partsOf)
    .find((found) => found.length > 0);
  return parts && parts.length > 1 ? { type: "GeometryCollection", geometries: parts } : parts?.[0];
}

/** The short caption of a row: its first string. */
export function captionOf(row: unknown): string {
  const texts = isObject(row)
    ? Object.entries(row).filter(([name, value]) => !name.startsWith("_") && typeof value === "string")
    : [];
  return abbreviate(texts[0]?.[1] ?? member(row, "_key"), 60);
}

/** The long caption of a row: its name or title, if it has one. */
export function titleOf(row: unknown): string {
  const named = ["name", "title", "label"].map((name) => member(row, name)).find((one) => typeof one === "string");
  return abbreviate(named, 60) || captionOf(row);
}
