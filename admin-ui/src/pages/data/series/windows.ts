/** The lengths of a chart's windows. From a day on they follow the calendar of a time zone. */

import type { Range } from "@/values/ranges";

const UNITS = {
  s: ["second", 1000],
  m: ["minute", 60_000],
  h: ["hour", 3_600_000],
  d: ["day", 86_400_000],
  w: ["week", 7 * 86_400_000],
  mo: ["month", 30 * 86_400_000],
  y: ["year", 365 * 86_400_000],
} as const;
const COUNTS = { s: [1, 5, 15, 30], m: [1, 2, 5, 10, 15, 30], h: [1, 2, 3, 6, 12], d: [1], w: [1], mo: [1], y: [1] };
const USUAL_WINDOWS = 400;
export const WINDOWS_MAX = 10_000;

export interface WindowLength {
  /** As the API writes it, such as `5m`. */
  every: string;
  label: string;
  count: number;
  unit: string;
  /** Approximate for months and years. */
  ms: number;
}

export const LENGTHS: WindowLength[] = Object.entries(UNITS).flatMap(([suffix, [unit, ms]]) =>
  COUNTS[suffix as keyof typeof UNITS].map((count) => ({
    every: `${count}${suffix}`,
    label: count === 1 ? unit : `${count} ${unit}s`,
    count,
    unit,
    ms: count * ms,
  })),
);

export const areDays = ({ ms }: WindowLength): boolean => ms >= UNITS.d[1];

/** The shortest length that divides a range into a few hundred windows; at least a day for dates. */
export function usualLength({ from, to }: Range, areDates: boolean): WindowLength | undefined {
  const fits = (length: WindowLength) => length.ms * USUAL_WINDOWS >= to - from && (!areDates || areDays(length));
  return LENGTHS.find(fits) ?? LENGTHS.at(-1);
}
