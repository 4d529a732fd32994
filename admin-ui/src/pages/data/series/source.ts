/** Reads a time-series collection for its chart: its points or, if it has none, its documents that hold a time. */

import { queryOptions } from "@tanstack/react-query";
import { type Api, call } from "@/api/call";
import { fieldsQuery, type CollectionPath } from "@/api/catalog";
import { rowsOf } from "@/api/rows";
import { attributes, scaleOf } from "@/results/shapes";
import type { Point } from "@/ui/Chart";
import { isNumber, member } from "@/values/json";
import type { Range } from "@/values/ranges";
import { hasZone, isDate } from "@/values/times";
import type { WindowLength } from "./windows";

export const TAG_VALUES_MAX = 1000;
const TAGS_MAX = 20;
const [MINUTE, DAY] = [60_000, 86_400_000];

export type TagValue = string | null;

export interface Overview {
  /** The attribute that holds a document's time; undefined for points. */
  time?: string;
  /** The numeric fields, the most informative first. */
  fields: string[];
  extent: Range;
  /** Whether the times were stored without a zone, and without a time of day. */
  lacksZone?: boolean;
  areDates?: boolean;
  /** The first values of each tag, in order. Null stands for the series that lack it. */
  tags: Map<string, TagValue[]>;
}

/** Its range is in Unix milliseconds; `to` is exclusive. */
export interface SeriesRequest extends Range {
  field: string;
  aggregate: string;
  tag?: string;
  /** The values of the tag that get a line each. */
  values: TagValue[];
  window: WindowLength;
  /** Undefined for times without a zone. */
  zone?: string;
}

async function points(place: CollectionPath, requested: Omit<Api["PointsQuery"], "collection">, signal: AbortSignal) {
  return (await call("post", "/timeseries/query", { body: { ...place, ...requested }, signal, deadlineMs: 60_000 }))
    .series;
}

async function ofPoints(place: CollectionPath, signal: AbortSignal): Promise<Omit<Overview, "tags"> | undefined> {
  const [days] = await points(place, { by: [], every: "1d", aggregates: ["count", "avg"] }, signal);
  const [first, last] = [days?.time[0], days?.time.at(-1)];
  if (!days || first === undefined || last === undefined) return undefined;
  const minutes = async (day: number) =>
    (await points(place, { by: [], every: "1m", aggregates: ["count"], from: day, to: day + DAY }, signal))[0]?.time;
  const [early, late] = await Promise.all([minutes(first), minutes(last)]);
  const fields = Object.keys(days.values).flatMap((name) =>
    name.endsWith("_avg") ? name.slice(0, -"_avg".length) : [],
  );
  return { fields, extent: { from: early?.[0] ?? first, to: (late?.at(-1) ?? last + DAY) + MINUTE } };
}

async function ofDocuments(place: CollectionPath, signal: AbortSignal): Promise<Omit<Overview, "tags"> | undefined> {
  const runQuery = <T>(rest: string, params = {}) =>
    rowsOf<T>(
      place.namespace,
      { query: `FOR d IN @@collection ${rest}`, params: { "@collection": place.collection, ...params } },
      signal,
    );
  const sample = await runQuery("LIMIT 50 RETURN d");
  const all = attributes(sample);
  const time = all.find((one) => scaleOf(one, sample) === "time")?.name;
  if (time === undefined) return undefined;
  const [[from, to] = []] = await runQuery<unknown[]>(
    "FILTER d.@time != null LET t = DATE_TIMESTAMP(d.@time) COLLECT AGGREGATE a = MIN(t), z = MAX(t) RETURN [a, z]",
    { time: [time] },
  );
  // Measurements have fractions; years and identifiers do not.
  const measured = all
    .filter((one) => scaleOf(one, sample) === "number")
    .map(({ name, value }) => ({ name, whole: sample.every((row) => Number.isInteger(value(row) ?? 0)) }));
  const fields = measured.toSorted((a, b) => Number(a.whole) - Number(b.whole)).map(({ name }) => name);
  if (!isNumber(from) || !isNumber(to)) return undefined;
  const times = sample.map((row) => member(row, time) ?? null).filter((one) => one !== null);
  const extent = { from: Math.floor(Number(from)), to: Math.floor(Number(to)) + 1 };
  return { time, fields, extent, lacksZone: !times.some(hasZone), areDates: times.every(isDate) };
}

const TAG_VALUES = `
FOR tag IN @tags
  RETURN [tag, (FOR d IN @@collection FILTER IS_STRING(d[tag]) || d[tag] == null COLLECT value = d[tag] LIMIT @count RETURN value)]`;

/** Null if there is nothing to draw. */
export const overviewQuery = (place: CollectionPath) =>
  queryOptions({
    queryKey: ["series", place],
    staleTime: 10_000,
    queryFn: async ({ client, signal }): Promise<Overview | null> => {
      const found = (await ofPoints(place, signal)) ?? (await ofDocuments(place, signal));
      if (!found?.fields.length) return null;
      const tags = (await client.query(fieldsQuery(place))).fields
        .filter(({ names, path, types }) => names?.length === 1 && path !== found.time && "string" in types)
        .map(({ path }) => path)
        .slice(0, TAGS_MAX);
      const params = { "@collection": place.collection, tags, count: TAG_VALUES_MAX + 1 };
      return {
        ...found,
        tags: new Map(await rowsOf<[string, TagValue[]]>(place.namespace, { query: TAG_VALUES, params }, signal)),
      };
    },
  });

type Window = [time: number, tagValue: unknown, value: unknown];

async function windowsOfPoints(
  place: CollectionPath,
  requested: SeriesRequest,
  signal: AbortSignal,
): Promise<Window[]> {
  const { from, to, field, aggregate, tag, values, window, zone } = requested;
  // No condition selects the series that lack a tag.
  const tags = tag === undefined || values.includes(null) ? undefined : { [tag]: values };
  const selection = { by: tag === undefined ? [] : [tag], tags, from, to, fields: [field] };
  const series = await points(place, { ...selection, every: window.every, zone, aggregates: [aggregate] }, signal);
  return series.flatMap(({ tags, time, values: columns }) => {
    const column = member(columns, `${field}_${aggregate}`) as unknown[] | undefined;
    return time.map((at, row): Window => [at, member(tags, tag ?? "") ?? null, column?.[row]]);
  });
}

function windowsOfDocuments(
  place: CollectionPath,
  time: string,
  requested: SeriesRequest,
  signal: AbortSignal,
): Promise<Window[]> {
  const { from, to, field, aggregate, tag, values, window, zone = "UTC" } = requested;
  const start = window.count === 1 ? "DATE_TRUNC(t, @unit, @zone)" : `DATE_ROUND(t, ${window.count}, @unit, @zone)`;
  const query = `
FOR d IN @@collection
  FILTER d.@time != null && IS_NUMBER(d.@field) ${tag === undefined ? "" : "&& d.@tag IN @values"}
  LET t = DATE_TIMESTAMP(d.@time)
  FILTER t >= @from && t < @to
  COLLECT start = ${start}, line = ${tag === undefined ? "null" : "d.@tag"}
    AGGREGATE a = AVG(d.@field), lo = MIN(d.@field), hi = MAX(d.@field), s = SUM(d.@field), n = COUNT()
  RETURN [DATE_TIMESTAMP(start), line, {"avg": a, "min": lo, "max": hi, "sum": s, "count": n}[@aggregate]]`;
  const params = {
    "@collection": place.collection,
    time: [time],
    field: [field],
    from,
    to,
    unit: window.unit,
    zone,
    aggregate,
  };
  return rowsOf(
    place.namespace,
    { query, params: tag === undefined ? params : { ...params, tag: [tag], values } },
    signal,
  );
}

/** The chart's points, with one value for each of the request's `values`, or a single one without a tag. */
export const windowsQuery = (place: CollectionPath, time: string | undefined, requested: SeriesRequest) =>
  queryOptions({
    queryKey: ["windows", place, time, requested],
    queryFn: async ({ signal }): Promise<{ requested: SeriesRequest; points: Point[] }> => {
      const windows = await (time === undefined
        ? windowsOfPoints(place, requested, signal)
        : windowsOfDocuments(place, time, requested, signal));
      const lines = requested.tag === undefined ? [undefined] : requested.values;
      const found = [...Map.groupBy(windows, ([at]) => at)].flatMap(([x, here]) => {
        const exact = lines.map((line) => here.find(([, of]) => line === undefined || of === line)?.[2]);
        return exact.some(isNumber)
          ? { x, exact, values: exact.map((one) => (isNumber(one) ? Number(one) : null)) }
          : [];
      });
      return { requested, points: found.sort((a, b) => a.x - b.x) };
    },
  });
