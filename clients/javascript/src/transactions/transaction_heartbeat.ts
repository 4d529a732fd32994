/** Renews the reservation of an attempt in the background, so that it ends soon after its client does. */

import type { TransactionHandle } from "../_generated/models.js";
import type { ClientCore } from "../core/core.js";
import { renew } from "./transaction_requests.js";

/** The renewals for one attempt. There are none without a reservation, or if its first lease is enough. */
export class Heartbeat {
  readonly #core: ClientCore;
  #renewed: number;
  #until: number;
  #gapMs = 0;
  #timer: ReturnType<typeof setTimeout> | undefined;

  constructor(core: ClientCore, reservation: TransactionHandle, signal: AbortSignal | undefined) {
    const { token, renew_every_ms: everyMs, renew_for_ms: forMs = 0 } = reservation;
    this.#core = core;
    this.#renewed = core.runtime.clock();
    this.#until = this.#renewed + forMs;
    if (token !== undefined && everyMs !== undefined) {
      this.#schedule(token, everyMs, everyMs, signal);
    }
  }

  /** Ends the renewals, and returns the longest time without one while they were due. */
  stop(): number {
    clearTimeout(this.#timer);
    this.#recordGap();
    this.#until = this.#renewed;
    return this.#gapMs;
  }

  #schedule(token: string, everyMs: number, waitMs: number, signal: AbortSignal | undefined): void {
    const { clock } = this.#core.runtime;
    if (clock() + waitMs >= this.#until || signal?.aborted === true) {
      return;
    }
    const beat = async (): Promise<void> => {
      const began = clock();
      // A failing token callback also fails the attempt's own requests, which report it.
      if (await renew(this.#core, token).catch(() => false)) {
        this.#recordGap();
      }
      this.#schedule(token, everyMs, Math.max(began + everyMs - clock(), 0), signal);
    };
    this.#timer = setTimeout(() => void beat(), waitMs);
  }

  #recordGap(): void {
    const now = Math.min(this.#core.runtime.clock(), this.#until);
    this.#gapMs = Math.max(this.#gapMs, now - this.#renewed);
    this.#renewed = now;
  }
}
