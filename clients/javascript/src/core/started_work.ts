/** The calls that the application has started, for which `close` waits. */

import { ClientClosedError, ConfigurationError } from "../base/errors.js";
import { newScope } from "../platform/platform.js";

/** A transaction whose function is running, or has run. */
export interface EnclosingTransaction {
  readonly isOpen: boolean;
  readonly work: StartedWork;
}

/** The transactions whose functions the current code runs in. */
export const enclosing = /* @__PURE__ */ newScope<readonly EnclosingTransaction[]>();

/** Admits the calls of one client and its views. */
export class StartedWork {
  #running = 0;
  #isDraining = false;
  #onIdle: (() => void) | undefined;

  /** Whether the current code runs in the function of one of this client's open transactions. */
  get isInTransaction(): boolean {
    return enclosing.getStore()?.some(({ isOpen, work }) => isOpen && work === this) === true;
  }

  /** Throws ClientClosedError once `close` has begun, except for the calls that a running transaction makes. */
  admit(): void {
    if (this.#isDraining && !this.isInTransaction) {
      throw new ClientClosedError("the client is closed");
    }
  }

  /** Starts a call at once, with all its requests. What it throws is a rejection. */
  async run<T>(call: () => Promise<T>): Promise<T> {
    this.admit();
    this.#running++;
    try {
      return await call();
    } finally {
      if (--this.#running === 0) {
        this.#onIdle?.();
      }
    }
  }

  /** Throws ConfigurationError where `drain` would wait for its own caller. */
  checkMayDrain(): void {
    if (this.isInTransaction) {
      throw new ConfigurationError("close would wait for the transaction that calls it: call it after the transaction");
    }
  }

  /** Refuses new calls, and waits for the others. */
  async drain(): Promise<void> {
    this.#isDraining = true;
    if (this.#running > 0) {
      await new Promise<void>((resolve) => (this.#onIdle = resolve));
    }
  }
}
