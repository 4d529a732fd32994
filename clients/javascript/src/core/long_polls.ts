/**
 * Limits the long polls of a client's change feeds.
 *
 * Each holds a connection, and both nodes and browsers limit connections. Feeds beyond the limit poll at intervals
 * instead, so that other calls always get one.
 */

import type { Sleep } from "../base/wait.js";
import { CONNECTIONS_MAX, LONG_POLLS_MAX } from "../platform/platform.js";

const INTERVAL_MS_MIN = 500;
// Keeps the interval polls of a client at about 100 per second.
const INTERVAL_MS_PER_FEED = 10;

/** Decides which feeds may wait on the server. */
export class LongPollLimiter {
  readonly #sleep: Sleep;
  #waiting = 0;
  #sleeping = 0;

  constructor(sleep: Sleep) {
    this.#sleep = sleep;
  }

  /** The connections to a node that the long polls leave for other requests. */
  get freeConnections(): number {
    return CONNECTIONS_MAX - this.#waiting;
  }

  /** Runs a long poll if the limit allows. Otherwise runs a short one, after a pause if the feed has caught up. */
  async run<T>(poll: (waits: boolean) => Promise<T>, isCaughtUp: boolean, signal: AbortSignal): Promise<T> {
    if (this.#waiting < LONG_POLLS_MAX) {
      this.#waiting++;
      return poll(true).finally(() => this.#waiting--);
    }
    if (isCaughtUp) {
      const intervalMs = Math.max(INTERVAL_MS_MIN, ++this.#sleeping * INTERVAL_MS_PER_FEED);
      await this.#sleep(intervalMs, signal).finally(() => this.#sleeping--);
    }
    return poll(false);
  }
}
