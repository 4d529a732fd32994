/** Formats and parses the limits of a quota. */

import type { Api } from "@/api/call";
import { bytes, count } from "@/values/format";

export type Limit = keyof Api["QuotaLimits"];

export const LIMITS: { key: Limit; name: string; hint: string; words: (value: number) => string }[] = [
  { key: "stored_bytes", name: "Stored bytes", hint: "Data and indexes, as in 10 GiB.", words: bytes },
  { key: "collections", name: "Collections", hint: "However they are created.", words: count },
  { key: "requests_per_s", name: "Requests a second", hint: "On each node.", words: count },
  { key: "concurrent_queries", name: "Queries at once", hint: "On each node, without idle cursors.", words: count },
];

const UNITS = ["B", "KiB", "MiB", "GiB", "TiB"];

/** A limit as text that `parseLimit` reads back exactly. */
export function writeLimit(key: Limit, value: number | undefined): string {
  if (key !== "stored_bytes" || !value) return String(value ?? "");
  const power = UNITS.findLastIndex((_, at) => value % 1024 ** at === 0);
  return `${value / 1024 ** power} ${UNITS[power] ?? ""}`;
}

/** Returns undefined for no limit, and NaN for invalid text. */
export function parseLimit(key: Limit, text: string): number | undefined {
  if (text.trim() === "") return undefined;
  if (key !== "stored_bytes") return /^\s*\d{1,10}\s*$/.test(text) ? Number(text) : NaN;
  const [, amount, unit = "B"] = /^\s*(\d+(?:\.\d+)?)\s*([a-z]+)?\s*$/i.exec(text) ?? [];
  const power = UNITS.findIndex((one) => one.toLowerCase() === unit.toLowerCase());
  const value = Math.round(Number(amount) * 1024 ** power);
  return power >= 0 && Number.isSafeInteger(value) ? value : NaN;
}
