/** Tells a long statement from a node that hangs, by probing the node while the response is awaited. */

import { TIMEOUT_MS_MAX } from "../base/validation.js";
import { onAbort, TIMED_OUT, withTimeout } from "../base/wait.js";
import {
  type Endpoint,
  type Transport,
  TransportFailure,
  TransportRequest,
  type TransportResponse,
} from "./message.js";

const PROBES_PER_TIMEOUT = 6;

/** The timeout of a request whose node has responded to no probe. */
export class SilentNodeFailure extends TransportFailure {}

/** Sends requests whose node is probed. The requests that wait for one node share their probes. */
export class LivenessMonitor {
  readonly #transport: Transport;
  readonly #probes = new Map<string, Promise<unknown>>();
  readonly #inFlight = new Map<string, number>();
  readonly #connections: () => number;

  /** @param connections How many connections to one node the requests and their probes share. */
  constructor(transport: Transport, connections: () => number) {
    this.#connections = connections;
    this.#transport = transport;
  }

  /** Waits until the response arrives, the node has been silent for `silenceMs`, or the timeout, if any, expires. */
  async send(
    request: TransportRequest,
    silenceMs: number,
    timeoutMs: number | undefined,
    signal: AbortSignal | undefined,
  ): Promise<TransportResponse> {
    signal?.throwIfAborted();
    const ended = new AbortController();
    const stopListening =
      signal &&
      onAbort(signal, () => {
        ended.abort(signal.reason);
      });
    const intervalMs = silenceMs / PROBES_PER_TIMEOUT;
    let silentIntervals = 0;
    this.#count(request.endpoint, 1);
    try {
      const response = this.#transport.send(request, { timeoutMs: timeoutMs ?? TIMEOUT_MS_MAX, signal: ended.signal });
      for (;;) {
        const outcome = await withTimeout(Promise.resolve(response), intervalMs, signal);
        if (outcome !== TIMED_OUT) {
          return outcome;
        }
        if (timeoutMs !== undefined && (this.#inFlight.get(request.endpoint.url) ?? 0) >= this.#connections()) {
          // A probe would wait behind these requests, and a busy node would seem silent.
          continue;
        }
        if (++silentIntervals >= PROBES_PER_TIMEOUT) {
          ended.abort();
          throw new SilentNodeFailure("timeout", "the node stopped responding", { sent: true });
        }
        this.#probe(request.endpoint, intervalMs).then(
          () => (silentIntervals = 0),
          (error: unknown) => {
            // A closed client cannot probe, but lets a request finish within its timeout.
            if (!TransportFailure.is(error) && timeoutMs !== undefined) {
              silentIntervals = 0;
            }
          },
        );
      }
    } finally {
      this.#count(request.endpoint, -1);
      stopListening?.();
    }
  }

  #count({ url }: Endpoint, change: number): void {
    this.#inFlight.set(url, (this.#inFlight.get(url) ?? 0) + change);
  }

  #probe(endpoint: Endpoint, timeoutMs: number): Promise<unknown> {
    let probe = this.#probes.get(endpoint.url);
    if (probe === undefined) {
      const request = new TransportRequest("GET", endpoint, "/health/live", {}, "");
      // Marked as a feed poll, because the waiting requests may hold all other connections.
      probe = this.#transport
        .send(request, { timeoutMs, changeFeed: true })
        .finally(() => this.#probes.delete(endpoint.url));
      this.#probes.set(endpoint.url, probe);
    }
    return probe;
  }
}
