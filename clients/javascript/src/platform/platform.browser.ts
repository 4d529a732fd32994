/** Platform-specific code for browsers. */

import { ConfigurationError } from "../base/errors.js";
import { FetchTransport } from "../transport/fetch.js";
import type { Transport } from "../transport/message.js";
import type { NodeTransportOptions } from "../transport/options.js";
import type { Scope } from "./scope.js";

/** The HTTP/1.1 connections that browsers open per host. */
export const CONNECTIONS_MAX = 6;

/** Concurrent long polls per client. */
export const LONG_POLLS_MAX = 2;

/** Creates the default transport. Throws ConfigurationError. */
export function defaultTransport({ tls }: NodeTransportOptions): Transport {
  if (tls !== undefined) {
    throw new ConfigurationError("the tls option is not supported in browsers, which manage certificates themselves");
  }
  return new FetchTransport();
}

/** A scope that ends at a function's first `await`: browsers cannot follow it further. */
export function newScope<T>(): Scope<T> {
  let current: T | undefined;
  return {
    run(value, call) {
      const outer = current;
      current = value;
      try {
        return call();
      } finally {
        current = outer;
      }
    },
    getStore: () => current,
  };
}

/** Collects the unhandled rejections of this turn of the event loop. */
export async function unhandledRejections(): Promise<ReadonlySet<unknown>> {
  const target = globalThis as Partial<EventTarget>;
  const reasons = new Set<unknown>();
  const record = (event: Event & { reason?: unknown }): void => void reasons.add(event.reason);
  target.addEventListener?.("unhandledrejection", record);
  // The event is queued at the end of this turn, so it may follow the first timer.
  await new Promise((resolve) => setTimeout(() => setTimeout(resolve)));
  target.removeEventListener?.("unhandledrejection", record);
  return reasons;
}

/** The UTF-8 length of a well-formed string. */
export function utf8Length(text: string): number {
  let bytes = text.length;
  for (let index = 0; index < text.length; index++) {
    const unit = text.charCodeAt(index);
    if (unit > 0x7f) {
      // Two bytes up to U+07FF, three beyond; each half of a pair has two of the four.
      bytes += unit > 0x7ff && (unit < 0xd800 || unit > 0xdfff) ? 2 : 1;
    }
  }
  return bytes;
}
