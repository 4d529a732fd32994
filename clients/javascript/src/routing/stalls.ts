/**
 * Notices a node that has stopped serving, long before an attempt times out.
 *
 * A node without power or peers closes no connection. Its shards soon have other leaders, which a refresh finds.
 */

import type { Endpoint } from "../transport/message.js";

// About the length of an election: an earlier refresh would find the old leaders.
const STALL_MS = 750;

/** Tracks the calls for single entities, which are always short. */
export class StallDetector {
  readonly #clock: () => number;
  readonly #waitingSince = new Map<string, number>();

  /** @param clock Monotonic milliseconds. */
  constructor(clock: () => number) {
    this.#clock = clock;
  }

  /** Records a request, and returns whether its endpoint is stalled. */
  recordRequest(endpoint: Endpoint): boolean {
    if (this.#waitingSince.has(endpoint.url)) {
      return this.isStalled(endpoint);
    }
    this.#waitingSince.set(endpoint.url, this.#clock());
    return false;
  }

  /** Records a response. A server error does not end a stall: that is how a partitioned node responds. */
  recordResponse(endpoint: Endpoint, status: number): void {
    if (status < 500) {
      this.#waitingSince.delete(endpoint.url);
    }
  }

  /** Whether the endpoint has served nothing for too long after a request. */
  isStalled(endpoint: Endpoint): boolean {
    const since = this.#waitingSince.get(endpoint.url);
    return since !== undefined && this.#clock() - since >= STALL_MS;
  }
}
