/**
 * When a call is tried again, and after how long.
 *
 * Pure decisions: the clock and the random source are handed in. Three limits hold at once: the number of retries, the
 * call's total deadline, and the *retry budget*, which all calls of a client share so that retries cannot multiply the
 * load of a cluster that is in trouble.
 *
 * Waits are drawn with full jitter (uniform between 0 and an exponentially growing cap): many clients that failed
 * together then do not return together. See "Exponential Backoff And Jitter", AWS Architecture Blog, 2015.
 */

import { ConfigurationError } from "./errors.js";

/** How often and how patiently one call is tried again. */
export interface RetryOptions {
  /** Retries after the first attempt; 3 by default. Following a 421 to the owner is not one. */
  readonly retriesMax?: number;
  /** The first wait is drawn between 0 and this many milliseconds; 50 by default. */
  readonly backoffBaseMs?: number;
  /** No drawn wait is longer; 2000 by default. */
  readonly backoffMaxMs?: number;
  /**
   * One attempt may take this long (or what is left of the deadline), so that a node that hangs does not use up the whole
   * call; 10,000 by default. The last one, after which there is no retry, may take all that is left.
   */
  readonly attemptTimeoutMs?: number;
}

/** The retry policy of a client, checked. */
export class RetryPolicy {
  /** Retries after the first attempt. */
  readonly retriesMax: number;
  /** The cap of the first wait in milliseconds. */
  readonly backoffBaseMs: number;
  /** The cap of all waits in milliseconds. */
  readonly backoffMaxMs: number;
  /** The limit of an attempt that others may follow, in milliseconds. */
  readonly attemptTimeoutMs: number;

  /**
   * A policy from some options, the others as by default.
   *
   * @throws ConfigurationError for what cannot work.
   */
  constructor(options: RetryOptions = {}) {
    const { retriesMax = 3, backoffBaseMs = 50, backoffMaxMs = 2000, attemptTimeoutMs = 10_000 } = options;
    if (!Number.isSafeInteger(retriesMax) || retriesMax < 0) {
      throw new ConfigurationError("the number of retries is a whole number, 0 or more");
    }
    const waits = [backoffBaseMs, backoffMaxMs];
    if (!waits.every((ms) => Number.isFinite(ms) && ms >= 0)) {
      throw new ConfigurationError("backoffBaseMs and backoffMaxMs are numbers of milliseconds, 0 or more");
    }
    if (typeof attemptTimeoutMs !== "number" || !(attemptTimeoutMs > 0)) {
      throw new ConfigurationError("attemptTimeoutMs is a number of milliseconds, more than 0");
    }
    this.retriesMax = retriesMax;
    this.backoffBaseMs = backoffBaseMs;
    this.backoffMaxMs = backoffMaxMs;
    this.attemptTimeoutMs = attemptTimeoutMs;
  }

  /**
   * The wait before a retry, in milliseconds.
   *
   * @param retry Its number, from 1.
   * @param retryAfterMs What the server asked for: the wait is never shorter.
   * @param uniform Draws from 0 (included) to 1 (excluded).
   */
  waitMs(retry: number, retryAfterMs: number | null, uniform: () => number): number {
    // 2 ** retry would be Infinity for a generous retriesMax; 32 doublings reach any cap.
    const cap = Math.min(this.backoffMaxMs, this.backoffBaseMs * 2 ** Math.min(retry - 1, 32));
    const drawn = uniform() * cap;
    return retryAfterMs === null ? drawn : Math.max(drawn, retryAfterMs);
  }
}

/** What a retry budget is made from. */
export interface RetryBudgetOptions {
  /** How much of a token each call earns; 0.2 by default. */
  readonly ratio?: number;
  /** How many tokens are saved at most, and there at the beginning; 20 by default. */
  readonly reserve?: number;
}

/**
 * Tokens that retries consume and calls earn.
 *
 * Every call earns `ratio` of a token, every retry costs one, and at most `reserve` are saved. With the defaults a
 * client may retry freely while failures are rare, and about one call in five while they are not. Clients may share one.
 */
export class RetryBudget {
  /** How much of a token each call earns. */
  readonly ratio: number;
  /** How many tokens are saved at most. */
  readonly reserve: number;
  #tokens: number;

  /**
   * A budget with its reserve full.
   *
   * @throws ConfigurationError for negative parts.
   */
  constructor(options: RetryBudgetOptions = {}) {
    const { ratio = 0.2, reserve = 20 } = options;
    if (![ratio, reserve].every((part) => typeof part === "number" && part >= 0)) {
      throw new ConfigurationError("the parts of a retry budget are numbers, 0 or more");
    }
    this.ratio = ratio;
    this.reserve = reserve;
    this.#tokens = reserve;
  }

  /** What is saved. */
  get tokens(): number {
    return this.#tokens;
  }

  /** A call begins. */
  earn(): void {
    if (this.#tokens < this.reserve) {
      this.#tokens = Math.min(this.reserve, this.#tokens + this.ratio);
    }
  }

  /** A retry wants to begin; false when there is nothing left to pay it with. */
  spend(): boolean {
    if (this.#tokens < 1) {
      return false;
    }
    this.#tokens -= 1;
    return true;
  }
}

const SECONDS = /^(?:\d+\.?\d*|\.\d+)$/;
const MONTHS = ["Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"];
// The three forms of a date (RFC 9110, 5.6.7), all of them in UTC, whether they say so or not.
const DATES = [
  /^[A-Z][a-z]{2}, (?<day>[0-3]\d) (?<month>[A-Z][a-z]{2}) (?<year>\d{4}) (?<time>\d\d:\d\d:\d\d)(?: GMT)?$/,
  /^[A-Z][a-z]+day, (?<day>[0-3]\d)-(?<month>[A-Z][a-z]{2})-(?<year>\d\d) (?<time>\d\d:\d\d:\d\d)(?: GMT)?$/,
  /^[A-Z][a-z]{2} (?<month>[A-Z][a-z]{2}) (?<day>[ 0-3]\d) (?<time>\d\d:\d\d:\d\d) (?<year>\d{4})(?: GMT)?$/,
];

/**
 * Milliseconds to wait from a Retry-After header (RFC 9110, 10.2.3): seconds, or a date.
 *
 * @param value The header's value.
 * @param nowMs The wall clock, in milliseconds since 1970.
 * @returns null when there is no header, or no sense in it.
 */
export function parseRetryAfter(value: string | undefined, nowMs: number): number | null {
  const text = value?.trim() ?? "";
  if (SECONDS.test(text)) {
    return Number(text) * 1000;
  }
  const moment = parseHttpDate(text, nowMs);
  return moment === null ? null : Math.max(0, moment - nowMs);
}

/** Milliseconds since 1970 of a date in a header; null if it is none. Not by Date.parse: engines differ over these. */
function parseHttpDate(text: string, nowMs: number): number | null {
  const parts = DATES.map((form) => form.exec(text)?.groups).find((groups) => groups !== undefined);
  if (parts === undefined) {
    return null;
  }
  const { day = "", month = "", year = "", time = "" } = parts;
  const [hours = 0, minutes = 0, seconds = 0] = time.split(":").map(Number);
  const moment = Date.UTC(fullYear(year, nowMs), MONTHS.indexOf(month), Number(day), hours, minutes, seconds);
  return MONTHS.includes(month) ? moment : null;
}

/** A year of two digits is none that is more than 50 years ahead (RFC 9110, 5.6.7). */
function fullYear(digits: string, nowMs: number): number {
  if (digits.length === 4) {
    return Number(digits);
  }
  const now = new Date(nowMs).getUTCFullYear();
  const ahead = (Number(digits) + 100 - (now % 100)) % 100;
  return now + (ahead > 50 ? ahead - 100 : ahead);
}
