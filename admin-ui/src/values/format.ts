/** Formats numbers, sizes, durations and values for display. */

import { stringify } from "./json";
import type { TimeDisplay } from "./times";

const whole = new Intl.NumberFormat("en-US");
const threeDigits = new Intl.NumberFormat("en-US", { maximumSignificantDigits: 3 });
const allDigits = new Intl.NumberFormat("en-US", { maximumSignificantDigits: 17 });
const DATE = { year: "numeric", month: "short", day: "numeric" } as const;
const TIME = { ...DATE, hour: "2-digit", minute: "2-digit", second: "2-digit", timeZoneName: "short" } as const;
const localTime = new Intl.DateTimeFormat(undefined, TIME);

export const count = (value: number): string => whole.format(value);
export const approximate = (value: number): string => threeDigits.format(value);
export const percent = (share: number): string => `${Math.floor(share * 100 + 1e-9)} %`;
/** Formats a percentage with three significant digits, so that a small one does not show as zero. */
export const portion = (share: number): string => `${approximate(share * 100)} %`;
/** Formats a time in the browser's zone, which it names. */
export const formatTime = (at: number | string): string => localTime.format(new Date(at));

/** Formats a mark on an axis with all its digits. */
export function tickLabel(value: number): string {
  const size = Math.abs(value);
  return size >= 1e15 || (size > 0 && size < 1e-6) ? value.toExponential() : allDigits.format(value);
}

/** Returns the formatter for the times of a chart or its table. */
export function timeFormat({ zone, areDates }: TimeDisplay): (at: number) => string {
  const options = areDates ? DATE : zone ? TIME : { ...TIME, timeZoneName: undefined };
  const format = new Intl.DateTimeFormat(undefined, { ...options, timeZone: zone ?? "UTC" });
  return (at) => format.format(at);
}

export function counted(value: number, one: string, many = `${one}s`): string {
  return `${count(value)} ${value === 1 ? one : many}`;
}

export function bytes(value: number): string {
  const units = ["B", "KiB", "MiB", "GiB", "TiB"];
  const power = Math.min(Math.floor(Math.log2(Math.max(value, 1)) / 10), units.length - 1);
  return `${approximate(value / 1024 ** power)} ${units[power] ?? ""}`;
}

export function duration(seconds: number): string {
  if (seconds > 0 && seconds < 1) return `${approximate(seconds * 1000)} ms`;
  if (seconds < 120) return `${approximate(seconds)} s`;
  if (seconds < 7200) return `${Math.round(seconds / 60)} min`;
  return seconds < 172_800 ? `${Math.round(seconds / 3600)} h` : `${Math.round(seconds / 86_400)} days`;
}

/** Abbreviates a value: strings without quotes, all else as JSON. */
export function abbreviate(value: unknown, length = 120): string {
  if (value === undefined) return "";
  const text = typeof value === "string" ? value : stringify(value);
  return text.length > length ? `${text.slice(0, length).toWellFormed()}…` : text;
}

export const NAME_RULE = "Up to 63 letters, digits, _ . and -";

/** The nearest valid catalog name; empty if nothing of the text is usable. */
export function toCatalogName(text: string): string {
  const plain = text.normalize("NFKD").replace(/\p{M}/gu, "").toLowerCase();
  return (plain.match(/[a-z0-9]+/g) ?? []).join("_").slice(0, 63);
}
