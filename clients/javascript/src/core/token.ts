/**
 * The client's bearer token: a fixed string, or the latest result of a callback.
 *
 * Private fields keep the token out of `console.log(client)`.
 */

import { checkToken } from "../base/validation.js";
import { TIMED_OUT, withTimeout } from "../base/wait.js";
import type { Token } from "./options.js";

/** Caches and refreshes a client's token. */
export class TokenSource {
  readonly #fetch: (() => string | Promise<string>) | null;
  #current: string | null;
  #fetching: Promise<string> | null = null;
  #calledAt = 0;
  readonly #callbackTimeoutMs: number;

  /**
   * @param token The `token` option.
   * @param callbackTimeoutMs After this time a pending callback is considered hung and is called again.
   * @throws ConfigurationError if the token is malformed.
   */
  constructor(token: Token | undefined, callbackTimeoutMs = Infinity) {
    this.#callbackTimeoutMs = callbackTimeoutMs;
    this.#fetch = typeof token === "function" ? token : null;
    this.#current = token === undefined || typeof token === "function" ? null : checkToken(token);
  }

  /** The cached token, or null. */
  get current(): string | null {
    return this.#current;
  }

  /** Whether the token comes from a callback, and so can be refreshed. */
  get isRefreshable(): boolean {
    return this.#fetch !== null;
  }

  /**
   * Fetches a token. Concurrent callers share one callback invocation, which continues if a caller gives up.
   *
   * @param stale The token that was rejected; null on first use.
   * @param ms How long to wait.
   * @returns The token, or TIMED_OUT. Rejects as the callback does, or with the signal's reason.
   */
  async fetch(stale: string | null, ms: number, signal?: AbortSignal): Promise<string | typeof TIMED_OUT> {
    if (this.#current !== null && this.#current !== stale) {
      // Another call has fetched a new one meanwhile.
      return this.#current;
    }
    const now = performance.now();
    if (this.#fetching === null || now - this.#calledAt >= this.#callbackTimeoutMs) {
      this.#calledAt = now;
      const fetching = this.#invokeCallback().finally(() => {
        if (this.#fetching === fetching) {
          this.#fetching = null;
        }
      });
      this.#fetching = fetching;
    }
    const remainingMs = this.#calledAt + this.#callbackTimeoutMs - now;
    const token = await withTimeout(this.#fetching, Math.min(ms, remainingMs), signal);
    // The callback hung. Use a token that another caller has fetched since, or call it again.
    return token === TIMED_OUT && remainingMs < ms ? this.fetch(stale, ms - remainingMs, signal) : token;
  }

  async #invokeCallback(): Promise<string> {
    // Store it here, for callers that arrive before the waiters resume.
    this.#current = checkToken(await this.#fetch?.());
    return this.#current;
  }
}
