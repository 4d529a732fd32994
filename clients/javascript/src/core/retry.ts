/**
 * Retry policy, retry budget and Retry-After parsing.
 *
 * Three limits apply: the retry count, the call's deadline, and the *retry budget*, which all calls of a client share
 * so that retries cannot multiply the load on a struggling cluster.
 *
 * Backoff is exponential with full jitter, so that clients that failed together do not retry together. See "Exponential
 * Backoff And Jitter", AWS Architecture Blog, 2015.
 */

import { checkOptionNames, invalidArgument } from "../base/validation.js";

/** Retry limits and backoff of a call. */
export interface RetryOptions {
  /** Maximum number of retries, not counting 421 redirects. Default: 3, plus failover unless the backoff is set. */
  readonly retriesMax?: number;
  /** Upper bound of the first backoff in milliseconds. Default: 50. */
  readonly backoffBaseMs?: number;
  /** Upper bound of any backoff in milliseconds. Default: 2,000. */
  readonly backoffMaxMs?: number;
  /**
   * Timeout of one attempt, so that a hung node does not use up the call's deadline. The last attempt may use all
   * remaining time. Default: 10,000.
   */
  readonly attemptTimeoutMs?: number;
}

/** A validated retry policy. */
export class RetryPolicy {
  /** Retries after the first attempt. */
  readonly retriesMax: number;
  /** Upper bound of the first backoff in milliseconds. */
  readonly backoffBaseMs: number;
  /** Upper bound of any backoff in milliseconds. */
  readonly backoffMaxMs: number;
  /** Timeout of every attempt but the last, in milliseconds. */
  readonly attemptTimeoutMs: number;

  /**
   * Create a policy, with defaults for omitted options.
   *
   * @throws ConfigurationError if an option is invalid.
   */
  constructor(options: RetryOptions = {}) {
    const {
      retriesMax = 3,
      backoffBaseMs = 50,
      backoffMaxMs = 2000,
      attemptTimeoutMs = 10_000,
    } = checkOptionNames(options, ["retriesMax", "backoffBaseMs", "backoffMaxMs", "attemptTimeoutMs"]);
    if (!Number.isSafeInteger(retriesMax) || retriesMax < 0) {
      throw invalidArgument("the number of retries", "a non-negative integer", retriesMax);
    }
    for (const [name, ms] of Object.entries({ backoffBaseMs, backoffMaxMs })) {
      if (!Number.isFinite(ms) || ms < 0) {
        throw invalidArgument(name, "a non-negative number", ms);
      }
    }
    if (typeof attemptTimeoutMs !== "number" || !(attemptTimeoutMs > 0)) {
      throw invalidArgument("attemptTimeoutMs", "positive", attemptTimeoutMs);
    }
    this.retriesMax = retriesMax;
    this.backoffBaseMs = backoffBaseMs;
    this.backoffMaxMs = backoffMaxMs;
    this.attemptTimeoutMs = attemptTimeoutMs;
  }

  /**
   * The backoff before a retry, in milliseconds.
   *
   * @param retry The 1-based retry number.
   * @param retryAfterMs The minimum delay requested by the server.
   * @param uniform Returns a random number in [0, 1).
   */
  waitMs(retry: number, retryAfterMs: number | null, uniform: () => number): number {
    // 2 ** retry would be Infinity for a generous retriesMax; 32 doublings reach any cap.
    const cap = Math.min(this.backoffMaxMs, this.backoffBaseMs * 2 ** Math.min(retry - 1, 32));
    const jittered = uniform() * cap;
    return retryAfterMs === null ? jittered : Math.max(jittered, retryAfterMs);
  }
}

/** Options of `RetryBudget`. */
export interface RetryBudgetOptions {
  /** Tokens earned per call. Default: 0.2. */
  readonly ratio?: number;
  /** The initial and maximum number of tokens. Default: 20. */
  readonly reserve?: number;
}

/**
 * A token bucket that limits retries across calls.
 *
 * Each call earns `ratio` tokens and each retry costs one. With the defaults, about one call in five is retried during
 * a sustained outage. Clients may share a budget.
 */
export class RetryBudget {
  /** Tokens earned per call. */
  readonly ratio: number;
  /** The maximum number of tokens. */
  readonly reserve: number;
  #tokens: number;

  /**
   * Create a full budget.
   *
   * @throws ConfigurationError if an option is negative.
   */
  constructor(options: RetryBudgetOptions = {}) {
    const { ratio = 0.2, reserve = 20 } = checkOptionNames(options, ["ratio", "reserve"]);
    for (const [name, value] of Object.entries({ ratio, reserve })) {
      if (typeof value !== "number" || !(value >= 0)) {
        throw invalidArgument(`retryBudget.${name}`, "a non-negative number", value);
      }
    }
    this.ratio = ratio;
    this.reserve = reserve;
    this.#tokens = reserve;
  }

  /** The number of tokens available. */
  get tokens(): number {
    return this.#tokens;
  }

  /** Credit the budget for one call. */
  earn(): void {
    if (this.#tokens < this.reserve) {
      this.#tokens = Math.min(this.reserve, this.#tokens + this.ratio);
    }
  }

  /** Take a token for a retry. Returns false if none is left. */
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
// The three HTTP date formats (RFC 9110, 5.6.7). All are in UTC.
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
 * @returns null if the header is absent or malformed.
 */
export function parseRetryAfter(value: string | undefined, nowMs: number): number | null {
  const text = value?.trim() ?? "";
  if (SECONDS.test(text)) {
    return Number(text) * 1000;
  }
  const moment = parseHttpDate(text, nowMs);
  return moment === null ? null : Math.max(0, moment - nowMs);
}

/** Parses an HTTP date to epoch milliseconds, or null. Date.parse differs between engines for these formats. */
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

/** Expands a two-digit year to one at most 50 years in the future (RFC 9110, 5.6.7). */
function fullYear(digits: string, nowMs: number): number {
  if (digits.length === 4) {
    return Number(digits);
  }
  const now = new Date(nowMs).getUTCFullYear();
  const ahead = (Number(digits) + 100 - (now % 100)) % 100;
  return now + (ahead > 50 ? ahead - 100 : ahead);
}
