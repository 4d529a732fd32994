/** Tells a long statement from a node that hangs, by probing the node while the response is awaited. */

import { TIMEOUT_MS_MAX } from "../validation.js";
import { onAbort, TIMED_OUT, withTimeout } from "../wait.js";
import {
  type SendOptions,
  type Transport,
  TransportFailure,
  TransportRequest,
  type TransportResponse,
} from "./message.js";

const PROBES_PER_TIMEOUT = 6;

/** Sends a request, and waits until the response arrives or the node has been silent for the timeout. */
export async function sendWatched(
  transport: Transport,
  request: TransportRequest,
  { timeoutMs, signal }: SendOptions,
): Promise<TransportResponse> {
  signal?.throwIfAborted();
  const ended = new AbortController();
  const stopListening =
    signal &&
    onAbort(signal, () => {
      ended.abort(signal.reason);
    });
  const intervalMs = timeoutMs / PROBES_PER_TIMEOUT;
  const probe = new TransportRequest("GET", request.endpoint, "/health/live", {}, "");
  // Marked as a feed poll, because the waiting requests may hold all other connections.
  const probeOptions = { timeoutMs: intervalMs, signal: ended.signal, changeFeed: true };
  let silentIntervals = 0;
  try {
    const response = transport.send(request, { timeoutMs: TIMEOUT_MS_MAX, signal: ended.signal });
    for (;;) {
      const outcome = await withTimeout(Promise.resolve(response), intervalMs, signal);
      if (outcome !== TIMED_OUT) {
        return outcome;
      }
      if (++silentIntervals >= PROBES_PER_TIMEOUT) {
        throw new TransportFailure("timeout", "the node stopped responding", { sent: true });
      }
      transport.send(probe, probeOptions).then(
        () => (silentIntervals = 0),
        () => undefined, // the interval counts as silent
      );
    }
  } finally {
    stopListening?.();
    ended.abort();
  }
}
