/** What differs between platforms; this is Node's side. The browser build puts `platform.browser.ts` in its place. */

import { AsyncLocalStorage } from "node:async_hooks";
import type { ClientOptions } from "./options.js";
import type { Scope } from "./scope.js";
import type { Transport } from "./transport/message.js";
import { NodeTransport } from "./transport/node.js";

/** How requests travel when the user brings no transport; throws ConfigurationError. */
export function defaultTransport({ tls, poolSize, connectTimeout }: Partial<ClientOptions>): Transport {
  return new NodeTransport({ tls, poolSize, connectTimeout });
}

/** A scope that follows a function across `await`. */
export function newScope<T>(): Scope<T> {
  return new AsyncLocalStorage<T>();
}
