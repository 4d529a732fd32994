/** Chooses the axis and the series of a chart of query results. */

import type { Point } from "@/ui/Chart";
import { abbreviate } from "@/values/format";
import { isNumber, stringify } from "@/values/json";
import { DAY_MS, hasZone, instantOf, isDate, LOCAL_ZONE, type TimeDisplay } from "@/values/times";
import { type Attribute, scaleOf } from "./shapes";

export const SERIES_MAX = 12;

const distinct = ({ value }: Attribute, rows: readonly unknown[]) =>
  new Set(rows.map((row) => stringify(value(row) ?? null))).size;

/** The first column, unless there is a time and the first column does not name the rows. */
export function usualAxis(all: readonly Attribute[], rows: readonly unknown[]): Attribute | undefined {
  const [first, second] = all;
  if (!first || !second) return undefined;
  if (scaleOf(first, rows) === "category" && distinct(first, rows) === rows.length) return first;
  return all.find(({ name }) => name === "time") ?? all.find((one) => scaleOf(one, rows) === "time") ?? first;
}

/** The text columns that tell series apart, such as the tags of points. */
export function usualSplit(
  all: readonly Attribute[],
  along: Attribute | undefined,
  rows: readonly unknown[],
): Attribute[] {
  if (!along) return [];
  const isTime = scaleOf(along, rows) === "time";
  if (!isTime && distinct(along, rows) === rows.length) return [];
  const tags = all.filter(
    (one) =>
      one !== along &&
      !one.name.startsWith("_") &&
      scaleOf(one, rows) === "category" &&
      rows.every((row) => typeof (one.value(row) ?? "") === "string") &&
      distinct(one, rows) > 1 &&
      distinct(one, rows) < rows.length,
  );
  // Once the series are distinct, further columns would only fragment them.
  const separates = (by: Attribute[]) =>
    new Set(rows.map((row) => stringify([along, ...by].map(({ value }) => value(row) ?? null)))).size === rows.length;
  const enough = tags.findIndex((_, at) => separates(tags.slice(0, at + 1)));
  return enough < 0 ? tags : tags.slice(0, enough + 1);
}

/** How to show an attribute's times, in a zone that the user may have chosen. */
export function timeDisplayOf({ value }: Attribute, rows: readonly unknown[], chosen?: string): TimeDisplay {
  const times = rows.map(value).filter((one) => one !== null && one !== undefined);
  if (!times.some(hasZone)) return { areDates: times.every(isDate) };
  // A query that groups by day gives midnights in UTC, which elsewhere would look like other days.
  const areUtcDays = times.every((one) => (typeof one === "string" ? instantOf(one) : Number(one)) % DAY_MS === 0);
  const zone = chosen ?? (areUtcDays ? "UTC" : LOCAL_ZONE);
  return { zone, areDates: areUtcDays && zone === "UTC" };
}

interface Layout {
  along?: Attribute;
  axis: "number" | "time" | "category";
  values: readonly Attribute[];
  split: readonly Attribute[];
}

/** One series for each value and group of rows, up to `SERIES_MAX` of the `total`. */
export function seriesOf(rows: readonly unknown[], { along, axis, values, split }: Layout) {
  const groupOf = (row: unknown) => stringify(split.map(({ value }) => value(row) ?? null));
  const groups = new Map<string, number[]>();
  rows.map(groupOf).forEach((group, at) => {
    if (!groups.has(group)) groups.set(group, []);
    groups.get(group)?.push(at);
  });
  const lines = [...groups.values()].flatMap((places) => values.map((attribute) => ({ places, attribute })));
  const drawn = lines.slice(0, SERIES_MAX);
  const names = drawn.map(({ places: [first = 0], attribute }) => {
    const tags = split.map(({ name, value }) => `${name}=${abbreviate(value(rows[first]) ?? null, 40)}`).join(", ");
    return [(values.length > 1 || !tags) && attribute.name, tags].filter(Boolean).join(" ");
  });

  const points = new Map<string, Required<Point>>();
  drawn.forEach(({ places, attribute }, line) => {
    const repeats = new Map<Point["x"], number>();
    for (const at of places) {
      const given = along ? along.value(rows[at]) : at + 1;
      if (axis !== "category" && (given === null || given === undefined)) continue;
      const x = axis === "category" ? abbreviate(given) : typeof given === "string" ? instantOf(given) : Number(given);
      // Rows of one series at the same place are all drawn.
      repeats.set(x, (repeats.get(x) ?? 0) + 1);
      const slot = `${repeats.get(x) ?? 0} ${x}`;
      const point = points.get(slot) ?? { x, values: drawn.map(() => null), exact: drawn.map(() => null) };
      const value = attribute.value(rows[at]);
      point.values[line] = isNumber(value) ? Number(value) : null;
      point.exact[line] = value;
      points.set(slot, point);
    }
  });
  const ordered = [...points.values()];
  if (axis !== "category") ordered.sort((a, b) => Number(a.x) - Number(b.x));
  return { names, points: ordered, total: lines.length };
}
