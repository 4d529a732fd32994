/**
 * Sends concurrent calls for one node in one HTTP request (see `multiplex.ts`), without a timer.
 *
 * Sequential calls go at once and alone. A concurrent one goes with the others of this turn of
 * the event loop. At most `poolSize` calls are in flight, so a node gets no more work at once than without sharing.
 */

import { onAbort, reasonOf } from "../base/wait.js";
import {
  type SendOptions,
  type Transport,
  TransportFailure,
  type TransportRequest,
  type TransportResponse,
} from "./message.js";
import { Batch, PART_BYTES_MAX, Part, timedOut } from "./multiplex.js";
import type { NodeTransport } from "./node.js";

const PARTS_MAX = 64;
const ENTITY_PATH = /^(?:\/acting)?\/entity\//;
// How long calls go alone after a proxy has refused a batch.
const PAUSE_MS = 60_000;
const TRANSIENT_STATUSES: ReadonlySet<number> = new Set([401, 429, 502, 503, 504]);
// Captured on import, because an application's tests may install fake timers.
const { setImmediate } = globalThis;

/** The default transport in Node. */
export class CoalescingTransport implements Transport {
  readonly #transport: NodeTransport;
  readonly #queues = new Map<string, NodeQueue>();

  /** Wraps a connection pool. */
  constructor(transport: NodeTransport) {
    this.#transport = transport;
  }

  /** Sends a request and reads the whole response. */
  send(request: TransportRequest, options: SendOptions): Promise<TransportResponse> {
    let queue = this.#queues.get(request.endpoint.url);
    if (queue === undefined) {
      queue = new NodeQueue(this.#transport);
      this.#queues.set(request.endpoint.url, queue);
    }
    const mayShare = ENTITY_PATH.test(request.target) && request.body.length < PART_BYTES_MAX;
    return mayShare ? queue.send(request, options) : queue.sendAlone(request, options);
  }

  /** Closes idle connections now, and busy ones when their request ends. */
  close(): void {
    this.#transport.close();
  }
}

/** The calls for one node. */
class NodeQueue {
  readonly #transport: NodeTransport;
  readonly #queued = new Set<Part>();
  // Queued or in flight.
  #calls = 0;
  #partsMax = 0;
  #pausedUntil = 0;
  #isScheduled = false;
  // If calls went together last time, the first of them to come back probably has company again.
  #hasShared = false;

  constructor(transport: NodeTransport) {
    this.#transport = transport;
  }

  async send(request: TransportRequest, options: SendOptions): Promise<TransportResponse> {
    this.#calls++;
    try {
      if ((this.#calls === 1 && !this.#hasShared) || !this.#isSupported() || options.signal?.aborted === true) {
        return await this.sendAlone(request, options);
      }
      const deadline = performance.now() + options.timeoutMs;
      return (
        (await this.#sendShared(request, options, deadline)) ??
        (await this.sendAlone(request, { ...options, timeoutMs: timeLeft(deadline) }))
      );
    } finally {
      this.#calls--;
      this.#schedule();
    }
  }

  async sendAlone(request: TransportRequest, options: SendOptions): Promise<TransportResponse> {
    const response = await this.#transport.send(request, options);
    // Without the header, which a proxy may drop, calls go alone.
    this.#partsMax = Math.min(Number(response.headers["themis-multiplex"] ?? 0), PARTS_MAX);
    return response;
  }

  #isSupported(): boolean {
    return this.#partsMax > 0 && performance.now() >= this.#pausedUntil;
  }

  #sendShared(
    request: TransportRequest,
    { signal, timeoutMs }: SendOptions,
    deadline: number,
  ): Promise<TransportResponse | undefined> {
    return new Promise((resolve, reject) => {
      const end = (): void => {
        clearTimeout(timer);
        stopListening?.();
        this.#queued.delete(part);
        part.batch?.withdraw(part);
      };
      const part: Part = new Part(request, deadline, (outcome) => {
        end();
        if (outcome instanceof Error) {
          reject(outcome);
        } else {
          resolve(outcome);
        }
      });
      const timer = setTimeout(() => {
        part.settle(timedOut(part.isSent));
      }, timeoutMs);
      const stopListening =
        signal &&
        onAbort(signal, () => {
          end();
          reject(reasonOf(signal));
        });
      this.#queued.add(part);
      this.#schedule();
    });
  }

  #schedule(): void {
    if (!this.#isScheduled && this.#queued.size > 0) {
      this.#isScheduled = true;
      setImmediate(() => {
        this.#isScheduled = false;
        for (const batch of this.#take()) {
          void this.#exchange(batch);
        }
      });
    }
  }

  /** Returns the batches to send, which no later call can join. */
  #take(): Batch[] {
    const batches: Batch[] = [];
    const open = new Map<string, Batch>();
    for (const part of this.#queued) {
      if (this.#calls - this.#queued.size >= this.#transport.poolSize) {
        break;
      }
      this.#queued.delete(part);
      const key = JSON.stringify(part.shared);
      if (part.size > PART_BYTES_MAX || !this.#isSupported()) {
        part.settle(undefined);
      } else if (open.get(key)?.add(part, this.#partsMax) !== true) {
        const batch = new Batch(part);
        open.set(key, batch);
        batches.push(batch);
      }
    }
    return batches;
  }

  async #exchange(batch: Batch): Promise<void> {
    this.#hasShared = batch.waiting.size > 1;
    if (!this.#hasShared) {
      batch.settleRest(undefined);
      return;
    }
    try {
      const response = await this.#transport.send(batch.head, { timeoutMs: timeLeft(batch.deadline) }, batch);
      if (batch.waiting.size > 0) {
        this.#onRefused(batch, response);
      }
    } catch (error) {
      if (TransportFailure.is(error) && error.kind === "protocol") {
        this.#pausedUntil = performance.now() + PAUSE_MS;
      }
      batch.settleRest(error as Error);
    }
  }

  #onRefused(batch: Batch, response: TransportResponse): void {
    const { status } = response;
    // A proxy that has no backend for this path answers 502 or 503 every time.
    if (!TRANSIENT_STATUSES.has(status) || response.headers["themis-multiplex"] === undefined) {
      this.#pausedUntil = performance.now() + PAUSE_MS;
    }
    if (status < 300) {
      batch.settleRest(new TransportFailure("protocol", "the multiplexed response is incomplete", { sent: true }));
    } else {
      // After a 5xx the parts may have been carried out, and a 429 asks for a pause: the retry loop decides.
      batch.settleRest(status >= 500 || status === 429 ? response : undefined);
    }
  }
}

function timeLeft(deadline: number): number {
  const left = Math.ceil(deadline - performance.now());
  if (left <= 0) {
    throw timedOut(false);
  }
  return left;
}
