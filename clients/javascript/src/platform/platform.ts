/** Platform-specific code for Node. The browser build substitutes `platform.browser.ts`. */

import { AsyncLocalStorage } from "node:async_hooks";
import { CoalescingTransport } from "../transport/coalescing.js";
import type { Transport } from "../transport/message.js";
import { FEED_POOL_SIZE, NodeTransport } from "../transport/node.js";
import type { NodeTransportOptions } from "../transport/options.js";
import type { Scope } from "./scope.js";

/** Concurrent long polls per client. The rest of the feed pool serves feeds that poll at intervals. */
export const LONG_POLLS_MAX = FEED_POOL_SIZE - 8;

/** The requests to one node that may be in flight before a liveness probe has to wait. Probes use the feed pool. */
export const CONNECTIONS_MAX = Infinity;

/** Creates the default transport. Throws ConfigurationError. */
export function defaultTransport({ tls, poolSize, connectTimeout }: NodeTransportOptions): Transport {
  const pool = new NodeTransport({ tls, poolSize, connectTimeout });
  // One connection sends calls in the order made. Queueing some of them for sharing would let others overtake.
  return poolSize === 1 ? pool : new CoalescingTransport(pool);
}

/** A scope that follows a function across `await`. */
export function newScope<T>(): Scope<T> {
  return new AsyncLocalStorage<T>();
}

// Captured on import, because an application's tests may install fake timers.
const { setImmediate } = globalThis;
let currentRejections: Promise<ReadonlySet<unknown>> | undefined;

/** Collects the unhandled rejections of this turn of the event loop, without changing how the process treats them. */
export function unhandledRejections(): Promise<ReadonlySet<unknown>> {
  return (currentRejections ??= new Promise((resolve) => {
    const reasons = new Set<unknown>();
    const record = (reason: unknown): void => void reasons.add(reason);
    // A first listener for unhandledRejection would keep Node from raising it as an uncaught exception.
    const event = process.listenerCount("unhandledRejection") > 0 ? "unhandledRejection" : "uncaughtExceptionMonitor";
    process.on(event, record);
    setImmediate(() => {
      process.off(event, record);
      currentRejections = undefined;
      resolve(reasons);
    });
  }));
}

/** The UTF-8 length of a well-formed string. */
export function utf8Length(text: string): number {
  return Buffer.byteLength(text);
}
