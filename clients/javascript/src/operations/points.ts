/** Encodes time series points, given as rows or columns, into a few requests, and decodes those that were read. */

import type { SeriesFound, TimeUnit } from "../_generated/models.js";
import { isPointsAppended } from "../_generated/shapes.js";
import { ConfigurationError } from "../base/errors.js";
import { CALL_OPTIONS } from "../base/option_names.js";
import { checkName, checkOptionNames, invalidArgument } from "../base/validation.js";
import { invoke, namespaceOf } from "../core/calls.js";
import type { ClientCore } from "../core/core.js";
import type { CallOptions, NamespaceOption } from "../core/options.js";
import { shortened } from "../values/float32.js";
import { type ExactNumber, parseExactly } from "../values/exact_number.js";

// About 4 MiB.
const VALUES_MAX = 250_000;
const POINTS_MAX = 50_000;

/** A timestamp: a Date, milliseconds since the epoch, or an ISO 8601 string. */
export type Time = Date | number | bigint | string | ExactNumber;

/** The value of one field of a point. A decimal is stored as a double. */
export type PointValue = number | bigint | Pick<number, "toFixed"> | string | boolean | null | undefined;

/** A point: its time, and its fields. */
export interface SeriesPoint {
  /** The timestamp. */
  readonly time: Time;
  readonly [field: string]: PointValue | Time;
}

/** Points as columns of equal length. */
export interface PointColumns {
  /** The timestamps. */
  readonly time: ArrayLike<Time>;
  readonly [field: string]: ArrayLike<PointValue | Time>;
}

/** Options of `appendPoints`. */
export interface AppendPointsOptions extends CallOptions, NamespaceOption {
  /** The tags that identify the series, or the names of the point fields to use as tags. */
  readonly tags?: Readonly<Record<string, string>> | readonly string[];
  /** The unit of numeric timestamps. Default: "ms". */
  readonly unit?: TimeUnit;
}

interface Series {
  readonly tags: Readonly<Record<string, unknown>>;
  readonly time: readonly unknown[];
  readonly values: Readonly<Record<string, readonly unknown[]>>;
  readonly infinite_fields?: readonly string[];
}

type Rows = readonly Readonly<Record<string, unknown>>[];

/** Appends points in as many requests as needed, and returns their number. */
export async function appendPoints(
  core: ClientCore,
  collection: string,
  points: Iterable<SeriesPoint> | PointColumns,
  options: AppendPointsOptions,
): Promise<number> {
  const began = core.runtime.clock();
  const { unit } = checkOptionNames(options, [...CALL_OPTIONS, "namespace", "tags", "unit"]);
  const namespace = namespaceOf(core, options.namespace);
  checkName(collection, "collection");
  return core.work.run(async () => {
    let appended = 0;
    for (const series of chunks(seriesOf(rowsOf(points), options.tags ?? {}), unit ?? "ms")) {
      const body = { collection, series, unit, namespace };
      const reply = await invoke(core, "appendPoints", isPointsAppended, options, { body }, { began });
      appended += reply.points;
    }
    return appended;
  });
}

/** Adds the fractions of times to them. One that a double would round becomes an ExactNumber. */
export function decodeSeries(found: readonly SeriesFound[]): SeriesFound[] {
  return found.map(({ time_fraction: fractions, ...series }) =>
    fractions === undefined
      ? series
      : { ...series, time: series.time.map((whole, at) => addFraction(whole, fractions[at] ?? 0)) },
  );
}

function addFraction(whole: number, fraction: number): number {
  if (fraction === 0) {
    return whole;
  }
  const [integer, part] = whole < 0 ? [`-${String(-whole - 1)}`, 1 - fraction] : [String(whole), fraction];
  return parseExactly(integer + part.toFixed(9).slice(1).replace(/0+$/, "")) as number;
}

function rowsOf(points: Iterable<SeriesPoint> | PointColumns): Rows {
  if (Object(points) !== points) {
    throw invalidArgument("points", "an iterable of rows or an object of columns", points);
  }
  if (Symbol.iterator in points) {
    const rows = [...points];
    if (rows.some((row) => !("time" in row))) {
      throw new ConfigurationError("every point must have a `time` field");
    }
    return rows;
  }
  const columns = Object.entries(points).map(([name, values]) => [name, shortened(values)] as const);
  const count = (points as Partial<PointColumns>).time?.length;
  if (count === undefined || columns.some(([, values]) => values.length !== count)) {
    throw new ConfigurationError("columns must include `time` and have equal lengths");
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

/** Splits series into chunks that fit into one request. */
function* chunks(all: readonly Series[], unit: TimeUnit): Generator<Series[]> {
  let chunk: Series[] = [];
  let points = 0;
  let size = 0;
  for (const { tags, time, values } of all) {
    const width = Object.keys(values).length + 1;
    const step = Math.max(Math.min(Math.floor(VALUES_MAX / width), POINTS_MAX), 1);
    for (let start = 0; start < time.length; start += step) {
      const times = time
        .slice(start, start + step)
        .map((timestamp) => (timestamp instanceof Date ? encodeTime(timestamp, unit) : timestamp));
      if (chunk.length > 0 && (size + times.length * width > VALUES_MAX || points + times.length > POINTS_MAX)) {
        yield chunk;
        chunk = [];
        points = size = 0;
      }
      const sliced = Object.entries(values).map(([name, column]) => [name, column.slice(start, start + step)] as const);
      chunk.push({ tags, time: times, ...encodeColumns(sliced) });
      points += times.length;
      size += times.length * width;
    }
  }
  if (chunk.length > 0) {
    yield chunk;
  }
}

/** Encodes columns. Infinities become strings, and NaN, which marks a gap in a typed array, becomes null. */
function encodeColumns(columns: readonly (readonly [string, unknown[]])[]): Pick<Series, "values" | "infinite_fields"> {
  const isInfinite = (value: unknown): boolean => value === Infinity || value === -Infinity;
  const finite = (value: unknown): unknown => (isInfinite(value) ? String(value) : Number.isNaN(value) ? null : value);
  const infinite = columns.filter(([, column]) => column.some(isInfinite)).map(([name]) => name);
  return {
    values: Object.fromEntries(columns.map(([name, column]) => [name, column.map(finite)])),
    ...(infinite.length > 0 && { infinite_fields: infinite }),
  };
}

/** Encodes a Date, as a number if possible because the server parses that faster. */
function encodeTime(timestamp: Date, unit: TimeUnit): number | string {
  return unit === "ms" ? timestamp.getTime() : timestamp.toISOString();
}
