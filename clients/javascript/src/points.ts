/** Encodes time series points, given as rows or columns, into a few requests. */

import type { TimeUnit } from "./_generated/models.js";
import { isPointsAppended } from "./_generated/shapes.js";
import { ask, namespaceOf } from "./calls.js";
import type { Core } from "./core.js";
import { ConfigurationError } from "./errors.js";
import { type CallOptions, checkName, type NamespaceOption } from "./options.js";

// About 4 MiB.
const VALUES_MAX = 250_000;
const POINTS_MAX = 50_000;

/** When something was: a date, milliseconds since 1970, or a text as ISO 8601 has it. */
export type Time = Date | number | bigint | string;

/** What was measured. */
export type PointValue = number | bigint | string | boolean | null | undefined;

/** A point: its time, and its fields. */
export interface SeriesPoint {
  /** When it was measured. */
  readonly time: Time;
  readonly [field: string]: PointValue | Time;
}

/** Points in columns, all of one length. */
export interface PointColumns {
  /** When they were measured. */
  readonly time: ArrayLike<Time>;
  readonly [field: string]: ArrayLike<PointValue | Time>;
}

/** Options of `appendPoints`. */
export interface AppendPointsOptions extends CallOptions, NamespaceOption {
  /** What tells the series from others; or the names of the members of each point that do. */
  readonly tags?: Readonly<Record<string, string>> | readonly string[];
  /** What a number stands for that is a time. Without it, ms. */
  readonly unit?: TimeUnit;
}

interface Series {
  readonly tags: Readonly<Record<string, unknown>>;
  readonly time: readonly unknown[];
  readonly values: Readonly<Record<string, readonly unknown[]>>;
  readonly infinite_fields?: readonly string[];
}

type Rows = readonly Readonly<Record<string, unknown>>[];

/** Append points, in as many requests as it takes; returns how many they were. */
export async function appendPoints(
  core: Core,
  collection: string,
  points: Iterable<SeriesPoint> | PointColumns,
  options: AppendPointsOptions,
): Promise<number> {
  const began = core.world.clock();
  const { unit } = options;
  const namespace = namespaceOf(core, options.namespace);
  checkName(collection, "collection");
  let appended = 0;
  for (const series of portions(seriesOf(rowsOf(points), options.tags ?? {}), unit ?? "ms")) {
    const body = { collection, series, unit, namespace };
    const answer = await ask(core, "appendPoints", isPointsAppended, options, { body }, { began });
    appended += answer.points;
  }
  return appended;
}

function rowsOf(points: Iterable<SeriesPoint> | PointColumns): Rows {
  if (Object(points) !== points) {
    throw new ConfigurationError("points are rows or columns");
  }
  if (Symbol.iterator in points) {
    const rows = [...points];
    if (rows.some((row) => !("time" in row))) {
      throw new ConfigurationError("a point has a `time`");
    }
    return rows;
  }
  const columns = Object.entries(points);
  const count = (points as Partial<PointColumns>).time?.length;
  if (count === undefined || columns.some(([, values]) => values.length !== count)) {
    throw new ConfigurationError("points have a column `time`, and as many values in each other one");
  }
  return Array.from({ length: count }, (_, at) =>
    Object.fromEntries(columns.map(([name, values]) => [name, values[at]])),
  );
}

function seriesOf(rows: Rows, tags: Readonly<Record<string, string>> | readonly string[]): Series[] {
  if (!Array.isArray(tags)) {
    return [columnsOf(rows, tags as Readonly<Record<string, string>>, [])];
  }
  const names = tags as readonly string[];
  const groups = new Map<string, Readonly<Record<string, unknown>>[]>();
  for (const row of rows) {
    const key = JSON.stringify(names.map((name) => row[name] ?? null));
    const group = groups.get(key);
    if (group === undefined) {
      groups.set(key, [row]);
    } else {
      group.push(row);
    }
  }
  return [...groups.values()].map((group) => {
    const known = names.filter((name) => (group[0]?.[name] ?? null) !== null);
    return columnsOf(group, Object.fromEntries(known.map((name) => [name, group[0]?.[name]])), names);
  });
}

function columnsOf(rows: Rows, tags: Readonly<Record<string, unknown>>, without: readonly string[]): Series {
  const names = new Set(rows.flatMap((row) => Object.keys(row)));
  for (const name of ["time", ...without]) {
    names.delete(name);
  }
  const values = [...names].map((name) => [name, rows.map((row) => row[name] ?? null)] as const);
  return { tags, time: rows.map((row) => row["time"]), values: Object.fromEntries(values) };
}

/** Series in portions that fit into a request. */
function* portions(all: readonly Series[], unit: TimeUnit): Generator<Series[]> {
  let portion: Series[] = [];
  let points = 0;
  let size = 0;
  for (const { tags, time, values } of all) {
    const width = Object.keys(values).length + 1;
    const step = Math.max(Math.min(Math.floor(VALUES_MAX / width), POINTS_MAX), 1);
    for (let start = 0; start < time.length; start += step) {
      const some = time
        .slice(start, start + step)
        .map((moment) => (moment instanceof Date ? sent(moment, unit) : moment));
      if (portion.length > 0 && (size + some.length * width > VALUES_MAX || points + some.length > POINTS_MAX)) {
        yield portion;
        portion = [];
        points = size = 0;
      }
      const cut = Object.entries(values).map(([name, column]) => [name, column.slice(start, start + step)] as const);
      portion.push({ tags, time: some, ...encoded(cut) });
      points += some.length;
      size += some.length * width;
    }
  }
  if (portion.length > 0) {
    yield portion;
  }
}

/** Columns as they are sent. JSON has no infinities, so they are texts; NaN, the gap in a typed array, is no value. */
function encoded(columns: readonly (readonly [string, unknown[]])[]): Pick<Series, "values" | "infinite_fields"> {
  const isInfinite = (value: unknown): boolean => value === Infinity || value === -Infinity;
  const finite = (value: unknown): unknown => (isInfinite(value) ? String(value) : Number.isNaN(value) ? null : value);
  const infinite = columns.filter(([, column]) => column.some(isInfinite)).map(([name]) => name);
  return {
    values: Object.fromEntries(columns.map(([name, column]) => [name, column.map(finite)])),
    ...(infinite.length > 0 && { infinite_fields: infinite }),
  };
}

/** A date as the server reads it fastest. */
function sent(moment: Date, unit: TimeUnit): number | string {
  return unit === "ms" ? moment.getTime() : moment.toISOString();
}
