/** What differs between platforms; this is the browser's side. */

import { ConfigurationError } from "./errors.js";
import type { ClientOptions } from "./options.js";
import type { Scope } from "./scope.js";
import { FetchTransport } from "./transport/fetch.js";
import type { Transport } from "./transport/message.js";

/** How requests travel when the user brings no transport; throws ConfigurationError. */
export function defaultTransport({ tls }: Partial<ClientOptions>): Transport {
  if (tls !== undefined) {
    throw new ConfigurationError("tls is for Node: a browser verifies servers, and has certificates, by itself");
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
