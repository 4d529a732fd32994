/**
 * Loads the topology, and refreshes it in the background.
 *
 * It loads when a call finds none (concurrent calls share one load), on a jittered timer, and at most once a second
 * after
 * a sign of change: a newer epoch, a 421, or an unreachable node. No timer keeps a process alive.
 *
 * Endpoints that the topology adds are verified before they are used; one that does not respond is tried again with the
 * next refresh.
 */

import type { Topology } from "./_generated/models.js";
import { OPERATIONS } from "./_generated/operations.js";
import { isHealth, isTopology } from "./_generated/shapes.js";
import type { Core } from "./core.js";
import { said, warn } from "./hooks.js";
import { newId } from "./ids.js";
import { decodeJson, decodeUtf8 } from "./json.js";
import { TopologyView } from "./topology.js";
import { type Endpoint, TransportFailure, TransportRequest, type TransportResponse } from "./transport/message.js";
import { backgroundTimer, LATE, within } from "./wait.js";

const REFRESH_TIMEOUT_MS = 5000;
const REFRESH_PAUSE_MS = 1000;
const ATTEMPT_LEAST_MS = 500;
const LIVE_PATH = "/health/live";
const INTRODUCTION_TIMEOUT_MS = 5000;

/** The topology's loads and refreshes of one client. */
export class TopologyKeeper {
  readonly #core: Core;
  readonly #closing = new AbortController();
  #loading: Promise<void> | null = null;
  #refreshing: Promise<void> | null = null;
  #timer: ReturnType<typeof setTimeout> | undefined;
  #refreshedAt = -REFRESH_PAUSE_MS;
  /** The URLs of the nodes that are being asked who they are. */
  readonly #meeting = new Set<string>();

  constructor(core: Core) {
    this.#core = core;
  }

  /**
   * See to it that a load has been tried; concurrent ones are one. A caller that gives up does not stop it.
   *
   * @param timeoutMs How long to wait.
   * @param signal Ends the waiting.
   */
  async load(timeoutMs: number, signal: AbortSignal | undefined): Promise<void> {
    if (timeoutMs <= 0) {
      return;
    }
    this.#loading ??= this.#load(timeoutMs).finally(() => {
      this.#loading = null;
    });
    await within(this.#loading, timeoutMs, signal);
  }

  /** Something was seen that makes the topology doubtful. */
  refreshWanted(): void {
    const { router, world } = this.#core;
    if (this.#isClosed || router.view === null || this.#refreshing !== null) {
      return;
    }
    const due = this.#refreshedAt + REFRESH_PAUSE_MS * (0.5 + world.uniform() / 2);
    const early = due - world.clock();
    if (early <= 0) {
      this.#refreshNow();
    } else {
      this.#setTimer(early);
    }
  }

  /** Learn from a topology that a node has answered. */
  take(view: TopologyView, from: Endpoint): void {
    const { router } = this.#core;
    if (router.install(view, from)) {
      router.sawEpoch(view.epoch);
    }
    this.#meetStrangers();
  }

  /** Stop. */
  close(): void {
    this.#closing.abort();
    clearTimeout(this.#timer);
  }

  get #isClosed(): boolean {
    return this.#closing.signal.aborted;
  }

  async #load(timeoutMs: number): Promise<void> {
    try {
      await this.#askAround(timeoutMs);
    } catch (error) {
      // The user's token callback, or their transport: the request itself will meet it and reject with it.
      this.#core.router.loadFailed();
      this.#report("the topology could not be loaded", error);
    }
    this.#schedule();
  }

  #schedule(): void {
    const { options, router, world } = this.#core;
    if (!this.#isClosed && router.view !== null) {
      this.#setTimer(options.refreshIntervalMs * (0.75 + world.uniform() / 2));
    }
  }

  #setTimer(ms: number): void {
    clearTimeout(this.#timer);
    this.#timer = backgroundTimer(() => {
      this.#refreshNow();
    }, ms);
  }

  #refreshNow(): void {
    if (!this.#isClosed && this.#refreshing === null) {
      this.#refreshing = this.#refresh().finally(() => {
        this.#refreshing = null;
      });
    }
  }

  async #refresh(): Promise<void> {
    this.#refreshedAt = this.#core.world.clock();
    try {
      await this.#askAround(REFRESH_TIMEOUT_MS);
    } catch (error) {
      // The user's token callback, or their transport: the next call will meet it and reject with it.
      this.#report("the topology could not be refreshed", error);
    }
    this.#schedule();
  }

  #report(what: string, error: unknown): void {
    if (!this.#isClosed) {
      warn(`${what}: ${said(error)}`);
    }
  }

  /**
   * Ask one node after another, in random order, until one answers. Without a topology, requests go to any node and are
   * forwarded: that none answers is no error.
   */
  async #askAround(timeoutMs: number, mayRenew = true): Promise<void> {
    const { router, tokens, world } = this.#core;
    const deadline = world.clock() + timeoutMs;
    const order = router.refreshOrder();
    for (const [place, endpoint] of order.entries()) {
      const held = router.view;
      const headers = await this.#headers(deadline, held);
      const token = tokens.current;
      // A node that hangs must leave time to ask the others.
      const left = deadline - world.clock();
      const share = Math.min(left / (order.length - place), timeoutMs / 2);
      const allowed = Math.min(left, Math.max(share, ATTEMPT_LEAST_MS));
      if (headers === null || allowed <= 0) {
        break;
      }
      const { method, path } = OPERATIONS.getTopology;
      const request = new TransportRequest(method, endpoint, path, headers, "");
      let response: TransportResponse;
      try {
        const { signal } = this.#closing;
        response = await this.#core.transport.send(request, { timeoutMs: allowed, signal, background: true });
      } catch (failure) {
        if (!TransportFailure.is(failure)) {
          throw failure;
        }
        if (!failure.reused) {
          router.failed(endpoint);
        }
        continue;
      }
      router.answered(endpoint);
      // The first load leaves this to the call that waits for it.
      if (response.status === 401 && tokens.isFetched && held !== null && mayRenew) {
        if ((await tokens.fetch(token, deadline - world.clock(), this.#closing.signal)) !== LATE) {
          await this.#askAround(deadline - world.clock(), false);
        }
        return;
      }
      if (this.#read(response, endpoint, held) && !router.stale) {
        return;
      }
    }
    if (router.view === null) {
      router.loadFailed();
    }
  }

  /** Headers of a request for the topology; null if the token did not come in time. */
  async #headers(deadline: number, held: TopologyView | null): Promise<Record<string, string> | null> {
    const { headers, tokens, world } = this.#core;
    const all: Record<string, string> = { ...headers, "X-Request-Id": newId() };
    if (tokens.isFetched && tokens.current === null) {
      const left = deadline - world.clock();
      if ((await tokens.fetch(null, left, this.#closing.signal)) === LATE) {
        return null;
      }
    }
    if (tokens.current !== null) {
      all["Authorization"] = `Bearer ${tokens.current}`;
    }
    if (held?.etag !== undefined) {
      all["If-None-Match"] = held.etag;
    }
    all["Accept"] = `application/json; token-table=${held?.tableId ?? "none"}, application/problem+json`;
    return all;
  }

  /** Learn from an answer; false if there was nothing to learn. */
  #read(response: TransportResponse, from: Endpoint, held: TopologyView | null): boolean {
    if (response.status === 304) {
      this.#meetStrangers();
      return true;
    }
    if (response.status !== 200) {
      return false;
    }
    let view: TopologyView;
    try {
      view = readTopology(response, held);
    } catch {
      warn(`the topology of ${from.url} makes no sense`);
      return false;
    }
    this.take(view, from);
    // Somebody else may have its address now.
    return this.#core.router.isOurs(from);
  }

  #meetStrangers(): void {
    for (const endpoint of this.#core.router.strangers()) {
      if (!this.#isClosed && !this.#meeting.has(endpoint.url)) {
        this.#meeting.add(endpoint.url);
        void this.#meet(endpoint).finally(() => this.#meeting.delete(endpoint.url));
      }
    }
  }

  /** Ask a node which cluster it belongs to; it gets no token. */
  async #meet(endpoint: Endpoint): Promise<void> {
    const { headers, router, transport } = this.#core;
    const request = new TransportRequest("GET", endpoint, LIVE_PATH, headers, "");
    const { signal } = this.#closing;
    try {
      const response = await transport.send(request, { timeoutMs: INTRODUCTION_TIMEOUT_MS, signal, background: true });
      const health = response.status === 200 ? decodeJson(decodeUtf8(response.body)) : null;
      if (isHealth(health) && health.cluster_id !== undefined) {
        router.introduced(endpoint, health.cluster_id);
      }
    } catch {
      // Nobody is there, or no node: calls go on without it.
    }
  }
}

function readTopology(response: TransportResponse, held: TopologyView | null): TopologyView {
  const topology = decodeJson(decodeUtf8(response.body));
  if (!isTopology(topology)) {
    throw new RangeError("not a topology");
  }
  return new TopologyView(topology satisfies Topology, response.headers["etag"], held);
}
