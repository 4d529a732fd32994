/**
 * Loads the topology, and refreshes it in the background.
 *
 * It loads when a call finds none (concurrent calls share one load), on a jittered timer, and at most once a second
 * after a sign of change: a newer epoch, a 421, or an unreachable node. No timer keeps a process alive.
 *
 * Endpoints that the topology adds are verified before they are used; one that does not respond is tried again with the
 * next refresh.
 */

import type { Topology } from "../_generated/models.js";
import { OPERATIONS } from "../_generated/operations.js";
import { isHealth, isTopology } from "../_generated/shapes.js";
import { ConfigurationError } from "../base/errors.js";
import { describeError, warn } from "../base/hooks.js";
import { newId } from "../base/ids.js";
import { backgroundTimer, TIMED_OUT, withTimeout } from "../base/wait.js";
import { TopologyView } from "../routing/topology.js";
import { type Endpoint, TransportFailure, TransportRequest, type TransportResponse } from "../transport/message.js";
import { decodeJson, decodeUtf8 } from "../values/json.js";
import type { ClientCore } from "./core.js";

const REFRESH_TIMEOUT_MS = 5000;
const REFRESH_PAUSE_MS = 1000;
const ATTEMPT_MS_MIN = 500;
const LIVE_PATH = "/health/live";
const VERIFY_TIMEOUT_MS = 5000;

/** Loads and refreshes the topology of one client. */
export class TopologyLoader {
  readonly #core: ClientCore;
  readonly #closing = new AbortController();
  #loading: Promise<void> | null = null;
  #refreshing: Promise<void> | null = null;
  #timer: ReturnType<typeof setTimeout> | undefined;
  #refreshedAt = -REFRESH_PAUSE_MS;
  #refusal: string | null = null;
  /** The URLs of the nodes that are being verified. */
  readonly #verifying = new Set<string>();

  constructor(core: ClientCore) {
    this.#core = core;
  }

  /**
   * Loads the topology. Concurrent callers share one load, which continues if a caller gives up.
   *
   * @param timeoutMs How long to wait.
   * @param signal Cancels the wait.
   */
  async load(timeoutMs: number, signal: AbortSignal | undefined): Promise<void> {
    if (timeoutMs <= 0) {
      return;
    }
    this.#loading ??= this.#load(timeoutMs).finally(() => {
      this.#loading = null;
    });
    await withTimeout(this.#loading, timeoutMs, signal);
  }

  /** Schedules a rate-limited refresh, because the topology may be stale. */
  requestRefresh(): void {
    const { router, runtime } = this.#core;
    if (this.#isClosed || router.view === null || this.#refreshing !== null) {
      return;
    }
    const due = this.#refreshedAt + REFRESH_PAUSE_MS * (0.5 + runtime.uniform() / 2);
    const early = due - runtime.clock();
    if (early <= 0) {
      this.#refreshNow();
    } else {
      this.#setTimer(early);
    }
  }

  /** Whether a call must load the topology first. One that was refused is loaded again, in case of an upgrade. */
  get isDue(): boolean {
    return this.#refusal !== null || this.#core.router.needsTopology;
  }

  /** Throws ConfigurationError if the latest topology had a node that is too old for this SDK. */
  checkVersions(): void {
    if (this.#refusal !== null) {
      throw new ConfigurationError(this.#refusal);
    }
  }

  /** Installs a topology that a node returned, unless it has a node that is too old. */
  update(view: TopologyView, from: Endpoint): void {
    this.#refusal = view.incompatibility;
    if (this.#refusal !== null) {
      return;
    }
    const { router } = this.#core;
    if (router.install(view, from)) {
      router.recordEpoch(view.epoch);
    }
    this.#verifyNewEndpoints();
  }

  /** Stops all background work. */
  close(): void {
    this.#closing.abort();
    clearTimeout(this.#timer);
  }

  get #isClosed(): boolean {
    return this.#closing.signal.aborted;
  }

  async #load(timeoutMs: number): Promise<void> {
    try {
      await this.#fetchFromAnyNode(timeoutMs);
    } catch (error) {
      // The token callback or a custom transport threw. The waiting call will hit the same error.
      this.#core.router.loadFailed();
      this.#report("the topology could not be loaded", error);
    }
    this.#schedule();
  }

  #schedule(): void {
    const { options, router, runtime } = this.#core;
    if (!this.#isClosed && router.view !== null) {
      this.#setTimer(options.refreshIntervalMs * (0.75 + runtime.uniform() / 2));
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
    this.#refreshedAt = this.#core.runtime.clock();
    try {
      await this.#fetchFromAnyNode(REFRESH_TIMEOUT_MS);
    } catch (error) {
      // The token callback or a custom transport threw. The next call will hit the same error.
      this.#report("the topology could not be refreshed", error);
    }
    this.#schedule();
  }

  #report(what: string, error: unknown): void {
    if (!this.#isClosed) {
      warn(`${what}: ${describeError(error)}`);
    }
  }

  /**
   * Tries the nodes in random order until one returns a topology. Failure is not an error, since any node can forward
   * requests.
   */
  async #fetchFromAnyNode(timeoutMs: number, mayRenew = true): Promise<void> {
    const { router, tokens, runtime } = this.#core;
    const deadline = runtime.clock() + timeoutMs;
    const order = router.refreshOrder();
    for (const [index, endpoint] of order.entries()) {
      const cached = router.view;
      const headers = await this.#headers(deadline, cached);
      const token = tokens.current;
      // A hung node must not use up the time for the others.
      const left = deadline - runtime.clock();
      const share = Math.min(left / (order.length - index), timeoutMs / 2);
      const allowed = Math.min(left, Math.max(share, ATTEMPT_MS_MIN));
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
      router.succeeded(endpoint);
      // The first load leaves this to the call that waits for it.
      if (response.status === 401 && tokens.isRefreshable && cached !== null && mayRenew) {
        if ((await tokens.fetch(token, deadline - runtime.clock(), this.#closing.signal)) !== TIMED_OUT) {
          await this.#fetchFromAnyNode(deadline - runtime.clock(), false);
        }
        return;
      }
      if (this.#read(response, endpoint, cached) && !router.stale) {
        return;
      }
    }
    if (router.view === null) {
      router.loadFailed();
    }
  }

  /** The headers of a topology request; null if fetching the token timed out. */
  async #headers(deadline: number, cached: TopologyView | null): Promise<Record<string, string> | null> {
    const { headers, tokens, runtime } = this.#core;
    const all: Record<string, string> = { ...headers, "X-Request-Id": newId() };
    if (tokens.isRefreshable && tokens.current === null) {
      const left = deadline - runtime.clock();
      if ((await tokens.fetch(null, left, this.#closing.signal)) === TIMED_OUT) {
        return null;
      }
    }
    if (tokens.current !== null) {
      all["Authorization"] = `Bearer ${tokens.current}`;
    }
    if (cached?.etag !== undefined) {
      all["If-None-Match"] = cached.etag;
    }
    all["Accept"] = `application/json; token-table=${cached?.tableId ?? "none"}, application/problem+json`;
    return all;
  }

  /** Applies a topology response. Returns false if it was unusable. */
  #read(response: TransportResponse, from: Endpoint, cached: TopologyView | null): boolean {
    if (response.status === 304) {
      this.#refusal = null;
      this.#verifyNewEndpoints();
      return true;
    }
    if (response.status !== 200) {
      return false;
    }
    let view: TopologyView;
    try {
      view = readTopology(response, cached);
    } catch {
      warn(`${from.url} returned an invalid topology`);
      return false;
    }
    this.update(view, from);
    // The endpoint may now belong to another cluster.
    return this.#core.router.isVerified(from);
  }

  #verifyNewEndpoints(): void {
    for (const endpoint of this.#core.router.unverified()) {
      if (!this.#isClosed && !this.#verifying.has(endpoint.url)) {
        this.#verifying.add(endpoint.url);
        void this.#verify(endpoint).finally(() => this.#verifying.delete(endpoint.url));
      }
    }
  }

  /** Fetches a node's cluster id, without sending the token. */
  async #verify(endpoint: Endpoint): Promise<void> {
    const { headers, router, transport } = this.#core;
    const request = new TransportRequest("GET", endpoint, LIVE_PATH, headers, "");
    const { signal } = this.#closing;
    try {
      const response = await transport.send(request, { timeoutMs: VERIFY_TIMEOUT_MS, signal, background: true });
      const health = response.status === 200 ? decodeJson(decodeUtf8(response.body)) : null;
      if (isHealth(health) && health.cluster_id !== undefined) {
        router.recordClusterId(endpoint, health.cluster_id);
      }
    } catch {
      // The endpoint stays unverified until the next refresh.
    }
  }
}

function readTopology(response: TransportResponse, cached: TopologyView | null): TopologyView {
  const topology = decodeJson(decodeUtf8(response.body));
  if (!isTopology(topology)) {
    throw new RangeError("malformed topology");
  }
  return new TopologyView(topology satisfies Topology, response.headers["etag"], cached);
}
