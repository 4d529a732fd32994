/**
 * The stored forms of times, dates and durations (spec/values).
 *
 * They are recognized by the ISO 8601 text of their `toJSON`, which covers Date, Temporal and its polyfills.
 */

import { EncodingError } from "../base/errors.js";

const DATE_OR_DATETIME =
  /^((?:\d{4}|[+-]\d{6})-\d\d-\d\d)(?:T(\d\d:\d\d(?::\d\d)?)(?:\.(\d{1,9}))?(Z|[+-]\d\d:\d\d)?)?(?:\[[^\]]+\])*$/;
const UTC_MILLISECONDS = /^(?!0000)\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z$/;
const TIME = /^(\d\d:\d\d:\d\d)(?:\.(\d{1,9}))?(Z|[+-]\d\d:\d\d)?$/;
const DURATION = /^(-?)P(?=.)((?:-?\d+(?:\.\d{1,9})?[YMWD])*)(?:T((?:-?\d+(?:\.\d{1,9})?[HMS])+))?$/;
const DURATION_PART = /(-?\d+)(?:\.(\d+))?(\w)/g;
const UNIT_SECONDS = { W: 604_800n, D: 86_400n, H: 3600n, M: 60n, S: 1n };

/** The stored text of each Date that was read from an instant finer than a millisecond. */
const finerInstants = /* @__PURE__ */ new WeakMap<object, string>();

/** The JSON of a time, a date or a duration; null if the text is none of them. Throws EncodingError. */
export function timeJson(text: string): string | null {
  const stored = storedDatetime(text) ?? storedTime(text);
  return stored === null ? durationSeconds(text) : `"${stored}"`;
}

/** The stored form of a valid Date, given its `toJSON`. That needs no parsing unless it was overridden. */
export function storedDate(date: Date, json: string): string {
  const text = finerInstant(date, json);
  return UTC_MILLISECONDS.test(text) ? text : (storedDatetime(text) ?? text);
}

/** The stored form of an instant, a local datetime or a date; null for other text. */
function storedDatetime(text: string): string | null {
  const [, date, time, fraction = "", offset] = DATE_OR_DATETIME.exec(text) ?? [];
  if (date === undefined) {
    return null;
  }
  const whole = time === undefined ? date : new Date(`${date}T${time}${offset ?? "Z"}`).toISOString().slice(0, 19);
  if (!/^(?!0000)\d{4}-/.test(whole)) {
    throw new EncodingError("cannot encode a year outside 1 to 9999");
  }
  return time === undefined ? whole : `${whole}.${padded(fraction, 3)}${offset === undefined ? "" : "Z"}`;
}

function storedTime(text: string): string | null {
  const [, time, fraction = "", offset] = TIME.exec(text) ?? [];
  if (time === undefined) {
    return null;
  }
  if (offset !== undefined) {
    throw new EncodingError("cannot encode a time of day with an offset: use a local time or an instant");
  }
  return Number(fraction) === 0 ? time : `${time}.${padded(fraction, 6)}`;
}

/** A fraction with `width` digits, or with nine if that would lose some. */
function padded(fraction: string, width: number): string {
  const digits = fraction.replace(/0+$/, "");
  return digits.padEnd(digits.length > width ? 9 : width, "0");
}

/** Whether a value is a duration object. */
export function isDuration(value: unknown): boolean {
  const { toJSON } = Object(value) as { toJSON?: unknown };
  const text: unknown = typeof toJSON === "function" ? toJSON.call(value) : null;
  return typeof text === "string" && DURATION.test(text);
}

/** An ISO 8601 duration as a JSON number of seconds; null for other text. */
export function durationSeconds(text: string): string | null {
  const [, sign, days = "", time = ""] = DURATION.exec(text) ?? [];
  if (sign === undefined) {
    return null;
  }
  if (/[YM]/.test(days)) {
    throw new EncodingError("cannot encode a duration in months or years, whose length varies: use days");
  }
  let total = 0n;
  for (const [, whole = "", fraction = "", unit] of (days + time).matchAll(DURATION_PART)) {
    total += BigInt(whole + fraction.padEnd(9, "0")) * UNIT_SECONDS[unit as keyof typeof UNIT_SECONDS];
  }
  const nanoseconds = sign === "" ? total : -total;
  const digits = String(nanoseconds).replace("-", "").padStart(10, "0");
  return `${nanoseconds < 0n ? "-" : ""}${digits.slice(0, -9)}.${digits.slice(-9)}`.replace(/\.?0*$/, "");
}

/** Whether a value is an RFC 3339 time with an offset. */
export function isInstantText(value: unknown): value is string {
  return typeof value === "string" && DATE_OR_DATETIME.exec(value)?.[4] !== undefined;
}

/** Records what a Date was read from, so that writing it back keeps the digits that it cannot hold. */
export function rememberInstant(date: Date, stored: string): void {
  if (/\.\d{4}/.test(stored) && isInstantText(stored)) {
    finerInstants.set(date, stored);
  }
}

/** The finer instant that a Date was read from, if that still agrees with its text. Otherwise that text. */
export function finerInstant(date: object, text: string): string {
  const stored = finerInstants.get(date);
  return stored !== undefined && Date.parse(stored) === Date.parse(text) ? stored : text;
}
