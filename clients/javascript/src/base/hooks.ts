/**
 * Hooks for observing the SDK's requests.
 *
 * A hook is any object with some of the methods of `Hooks`. Hooks run between the steps of a call: keep them short. One
 * that throws is reported by `console.warn` and does not affect the call.
 *
 * No event contains a token, a header value or a document.
 */

import { ConfigurationError } from "./errors.js";

/** Emitted when a call starts. */
export interface RequestStart {
  /** The operation: getEntity, batchPut, ... */
  readonly operation: string;
  /** The HTTP method. */
  readonly method: string;
  /** Path and query. */
  readonly target: string;
  /** The id that all attempts of the call carry. */
  readonly requestId: string;
  /** Add headers here to propagate a trace (`traceparent`). Headers that the SDK sets itself are ignored. */
  readonly headers: Record<string, string>;
}

/** Emitted when an attempt has failed and will be retried. */
export interface RequestRetry {
  /** The operation. */
  readonly operation: string;
  /** The id that all attempts of the call carry. */
  readonly requestId: string;
  /** The endpoint that was tried. */
  readonly endpoint: string;
  /** The number of attempts so far. */
  readonly attempt: number;
  /**
   * An error code of the server, a failure kind of the transport (`connect`, `lost`, `timeout`, `protocol`), or
   * `token_refresh`.
   */
  readonly reason: string;
  /** The HTTP status of the attempt; null if there was no response. */
  readonly status: number | null;
  /** The delay before the next attempt, in milliseconds. */
  readonly waitMs: number;
}

/** Emitted when a call ends, successfully or not. */
export interface RequestEnd {
  /** The operation. */
  readonly operation: string;
  /** The id that all attempts of the call carried. */
  readonly requestId: string;
  /** The endpoint that was tried last, "" if none was. */
  readonly endpoint: string;
  /** The number of attempts made. */
  readonly attempts: number;
  /** The HTTP status of the last attempt; null if there was no response. */
  readonly status: number | null;
  /** The call's error; null on success. */
  readonly error: unknown;
  /** How long the call took, in milliseconds. */
  readonly durationMs: number;
}

/** Request lifecycle callbacks. All are optional. */
export interface Hooks {
  /** Called before the first attempt of a call. */
  onRequestStart?(start: RequestStart): void;
  /** Called before each retry. */
  onRequestRetry?(retry: RequestRetry): void;
  /** Called when the call has ended. */
  onRequestEnd?(end: RequestEnd): void;
}

/** Dispatches events to a client's hooks, and isolates calls from their errors. */
export class HookList {
  readonly #hooks: readonly Hooks[];

  constructor(hooks: readonly Hooks[]) {
    this.#hooks = [...hooks];
  }

  get isEmpty(): boolean {
    return this.#hooks.length === 0;
  }

  start(event: RequestStart): void {
    for (const hook of this.#hooks) {
      callHook("onRequestStart", () => hook.onRequestStart?.(event));
    }
  }

  retry(event: RequestRetry): void {
    for (const hook of this.#hooks) {
      callHook("onRequestRetry", () => hook.onRequestRetry?.(event));
    }
  }

  end(event: RequestEnd): void {
    for (const hook of this.#hooks) {
      callHook("onRequestEnd", () => hook.onRequestEnd?.(event));
    }
  }
}

function callHook(name: string, hook: () => unknown): void {
  const report = (error: unknown): void => {
    warn(`a hook failed in ${name}: ${describeError(error)}`);
  };
  try {
    const result = hook();
    if (typeof (result as PromiseLike<unknown> | undefined)?.then === "function") {
      // Async hooks are not awaited, and must not cause an unhandled rejection.
      Promise.resolve(result).catch(report);
    }
  } catch (error) {
    report(error);
  }
}

const HEADER_NAME = /^[A-Za-z0-9!#$%&'*+.^_`|~-]+$/;
const HEADER_VALUE = /^[\t -~]*$/;
// Headers that hooks cannot override, in lower case.
const RESERVED_HEADERS: ReadonlySet<string> = new Set([
  "accept",
  "authorization",
  "connection",
  "content-length",
  "content-type",
  "host",
  "idempotency-key",
  "if-match",
  "if-none-match",
  "themis-session",
  "transfer-encoding",
  "user-agent",
  "x-request-id",
]);

/** Validates the headers set by hooks, to prevent header injection. */
export function checkPropagated(headers: Readonly<Record<string, string>>): Record<string, string> {
  const checked: Record<string, string> = {};
  for (const [name, value] of Object.entries(headers)) {
    if (!HEADER_NAME.test(name) || typeof value !== "string" || !HEADER_VALUE.test(value)) {
      throw new ConfigurationError("a header set by a hook must be a single line of ASCII");
    }
    if (!RESERVED_HEADERS.has(name.toLowerCase())) {
      checked[name] = value;
    }
  }
  return checked;
}

/**
 * Converts any thrown value to a string, even one whose toString fails.
 *
 * @internal
 */
export function describeError(thrown: unknown): string {
  try {
    return String(thrown);
  } catch {
    return `an unprintable ${typeof thrown}`;
  }
}

/**
 * Logs a problem that cannot be reported to a caller.
 *
 * @internal
 */
export function warn(what: string): void {
  console.warn(`themis-js: ${what}`);
}
