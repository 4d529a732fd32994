/** ISO 8601 times as the server reads them, and the wall clocks of time zones. */

/** How times are shown. */
export interface TimeDisplay {
  /** Undefined for times that were stored without a zone, which are shown as written. */
  zone?: string;
  /** Whether the time of day means nothing. */
  areDates?: boolean;
}

export const DAY_MS = 86_400_000;
export const LOCAL_ZONE = new Intl.DateTimeFormat().resolvedOptions().timeZone;
export const ZONES = [...new Set([LOCAL_ZONE, "UTC", ...Intl.supportedValuesOf("timeZone")])];

const ISO = /^(\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d(?::\d\d(?:\.\d+)?)?)(Z|[+-]\d\d:?\d\d)?)?$/;

/** Unix milliseconds; NaN if the text is no time. Without a zone it is UTC, whatever the browser's zone. */
export function instantOf(text: string): number {
  const [, date = "", time = "00:00", zone = "Z"] = ISO.exec(text) ?? [];
  const midnight = Date.parse(`${date}T00:00Z`);
  // Date.parse turns February 30 into March 2.
  if (isNaN(midnight) || dateOf(midnight) !== date) return NaN;
  return Date.parse(`${date}T${time}${zone.replace(/(\d\d)(\d\d)/, "$1:$2")}`);
}

const dateOf = (at: number) => new Date(at).toISOString().slice(0, 10);

export const isDate = (value: unknown): value is string =>
  typeof value === "string" && value.length === 10 && !isNaN(instantOf(value));

export const dayAfter = (date: string): string => dateOf(instantOf(date) + DAY_MS);

/** Whether a time is an instant, rather than a date or the reading of an unknown clock. */
export const hasZone = (value: unknown): boolean => typeof value !== "string" || ISO.exec(value)?.[3] !== undefined;

/** What the clocks of a zone show at an instant, as `2026-01-08T12:00:00`. */
export function wallClock(at: number, zone: string): string {
  const format = new Intl.DateTimeFormat("en-US", { timeZone: zone, timeZoneName: "longOffset" });
  const [, sign = "+", ...parts] = /GMT([+-])(\d\d):(\d\d)(?::(\d\d))?/.exec(format.format(at)) ?? [];
  const [hours = 0, minutes = 0, seconds = 0] = parts.filter(Boolean).map(Number);
  const offsetMs = (sign === "+" ? 1000 : -1000) * (3600 * hours + 60 * minutes + seconds);
  return new Date(at + offsetMs).toISOString().slice(0, 19);
}

/** The instant at which the clocks of a zone show a time; NaN if the text is none. */
export function fromWallClock(text: string, zone: string): number {
  const asUtc = instantOf(text);
  const corrected = (guess: number) => guess + asUtc - instantOf(wallClock(guess, zone));
  // The first correction may cross a change of the offset.
  return isNaN(asUtc) ? NaN : corrected(corrected(asUtc));
}
