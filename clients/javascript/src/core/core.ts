/**
 * The retry loop of one logical call: attempts, backoff, redirects and the deadline.
 *
 * ```text
 * perform(core, call)
 *   ├─ no topology yet?          core.topology.load
 *   ├─ a node is too old?        ConfigurationError
 *   ├─ a colocated namespace?    route by its placement key
 *   ├─ choose a node             router.choose: the leader, a near replica, or any live node
 *   ├─ a follower read?          add the session token
 *   ├─ transport.send ──────────▶ response ──▶ expected? return it
 *   │                              421: to the owner, at once      401: a new token, once, at once
 *   │                              retryable: back off (full jitter, Retry-After) within budget and deadline
 *   └─ TransportFailure           mark the node as failed; retry if the request is repeatable
 * ```
 *
 * A request is *repeatable* if it only reads, has an idempotency key, cannot have reached the server, or the server
 * says so. Any other failure is returned to the caller with `outcomeUnknown`.
 *
 * Every response updates the topology epoch, the leader of the entity's shard, placements and the session.
 */

import type { Operation } from "../_generated/operations.js";
import { apiError, leavesOutcomeOpen, rulesOutEarlierWrite } from "../base/error_classes.js";
import { type ApiError, ClientClosedError, ThemisError, TimeoutError, TransportError } from "../base/errors.js";
import { checkPropagated, describeError, HookList, warn } from "../base/hooks.js";
import { reasonOf, type Sleep, sleep, TIMED_OUT } from "../base/wait.js";
import type { Hash64 } from "../keys/xxh64.js";
import { PlacementCache } from "../routing/colocation.js";
import type { ReadConsistency } from "../routing/consistency.js";
import { Locality } from "../routing/locality.js";
import { Router } from "../routing/router.js";
import { Session } from "../routing/session.js";
import { LivenessMonitor, SilentNodeFailure } from "../transport/liveness.js";
import {
  ACTING_HEADER,
  ACTING_PREFIX,
  Endpoint,
  type Transport,
  TransportFailure,
  TransportRequest,
  type TransportResponse,
} from "../transport/message.js";
import { actingUnsupported } from "./acting.js";
import {
  applyErrorHints,
  applyResponseHeaders,
  CallState,
  chooseEndpoint,
  silenceMsOf,
  withPlacement,
  withSession,
} from "./attempt.js";
import type { PasswordLogin } from "./login.js";
import { LongPollLimiter } from "./long_polls.js";
import type { ResolvedOptions } from "./options.js";
import { isProblem, type Problem, problemOf } from "./problem.js";
import { parseRetryAfter } from "./retry.js";
import { QUEUE_TIMEOUT, RetryLimiter } from "./retry_limiter.js";
import { StartedWork } from "./started_work.js";
import type { TokenSource } from "./token.js";
import { TopologyLoader } from "./topology_loader.js";

// Timers can fire early, so a deadline this close counts as expired.
const TIMER_RESOLUTION_MS = 1;
const REDIRECTS_MAX = 3;
export const TOPOLOGY_TIMEOUT_MS = 5000;
// Transient statuses that a proxy may return without a problem document.
const GATEWAY_STATUSES: ReadonlySet<number> = new Set([429, 502, 503, 504]);
const NO_STATUSES: ReadonlySet<number> = new Set();

/** One logical call, ready to be sent. */
export interface Call {
  /** Its entry in the operation table. */
  readonly operation: Operation;
  /** Path and query. */
  readonly target: string;
  /** The timeout of the whole call, including retries. */
  readonly timeoutMs: number;
  /** Whether `timeoutMs` only ends retries, and not the wait for a node that is alive. */
  readonly outlastsTimeout?: boolean;
  /** When the timeout started, if it is shared with an earlier call. Default: now. */
  readonly began?: number;
  /** Cancels the call. */
  readonly signal?: AbortSignal | undefined;
  /** Additional request headers. */
  readonly headers?: Readonly<Record<string, string>>;
  /** JSON, or "" for none. */
  readonly body?: string;
  /** The key hash to route by. Without it, any node is used. */
  readonly hash?: Hash64;
  /** The namespace that it addresses, if any. If that is colocated, its hash replaces `hash`. */
  readonly namespace?: string | undefined;
  /** Route it like a replica read, whatever `read` is: a query has its consistency in the body. */
  readonly anyReplica?: boolean;
  /** Pins the call to one node, bypassing the router. */
  readonly endpoint?: Endpoint;
  /** Non-2xx statuses to return instead of throwing. */
  readonly expected?: ReadonlySet<number>;
  /** Whether it is safe to resend after it may have reached a server. Default: true. */
  readonly repeatable?: boolean;
  /** The read consistency, whose parameters must come last in `target`. Default: STRONG. */
  readonly read?: ReadConsistency;
  /** Whether the call addresses a single entity, so that the response can identify its shard's leader. */
  readonly oneEntity?: boolean;
  /** The preferred node for the first attempt, if it is available and the call does not need the leader. */
  readonly first?: Endpoint | undefined;
  /** Routes a follower read to the leader, after replicas failed to serve it. */
  readonly toLeader?: boolean;
  /** Overrides the retry policy's limit. */
  readonly retriesMax?: number;
  /** Forbids resending once the request may have arrived, even if the response is marked retryable. */
  readonly once?: boolean;
  /** The AQL text, for error messages. Queries can run long, so the per-attempt timeout does not apply. */
  readonly query?: string;
  /** Sends the call without the client's token, and skips loading the topology, which requires it. */
  readonly anonymous?: boolean;
  /** Uses the connections that are set aside for change feeds. */
  readonly changeFeed?: boolean;
}

/** Clocks, randomness and timers, injectable for tests. */
export interface Runtime {
  /** Monotonic milliseconds. */
  readonly clock: () => number;
  /** Milliseconds since 1970; only for dates in Retry-After. */
  readonly wallClock: () => number;
  /** A random number in [0, 1). */
  readonly uniform: () => number;
  readonly sleep: Sleep;
}

const SYSTEM_RUNTIME: Runtime = {
  clock: () => performance.now(),
  wallClock: Date.now,
  uniform: Math.random,
  sleep,
};

/** The state that all calls of a client share. */
export class ClientCore {
  readonly options: ResolvedOptions;
  readonly runtime: Runtime;
  readonly transport: Transport;
  readonly tokens: TokenSource;
  readonly router: Router;
  readonly hooks: HookList;
  readonly topology: TopologyLoader;
  /** Null if sessions are disabled. */
  readonly session: Session | null;
  readonly placements = new PlacementCache();
  readonly work = new StartedWork();
  /** Cached collection models. */
  readonly models = new Map<string, string>();
  /** Headers sent with every request. */
  readonly headers: Readonly<Record<string, string>>;
  /** The source of tokens if the client uses a password. */
  login: PasswordLogin | null = null;
  readonly liveness: LivenessMonitor;
  readonly longPolls: LongPollLimiter;
  readonly #closeController = new AbortController();
  #closed = false;
  #closing: Promise<void> | undefined;

  constructor(options: ResolvedOptions, tokens: TokenSource, transport: Transport, runtime: Runtime = SYSTEM_RUNTIME) {
    this.options = options;
    this.runtime = runtime;
    this.transport = transport;
    this.tokens = tokens;
    this.liveness = new LivenessMonitor(transport, () => this.longPolls.freeConnections);
    const locality = new Locality(options.datacenter, options.rack);
    this.router = new Router(options.endpoints, runtime.clock, runtime.uniform, locality, options.discovers);
    this.session = options.sessions ? new Session() : null;
    this.hooks = new HookList(options.hooks);
    this.headers = { "User-Agent": options.userAgent, Accept: "application/json, application/problem+json" };
    this.longPolls = new LongPollLimiter(runtime.sleep);
    this.topology = new TopologyLoader(this);
  }

  /** Aborts when the client starts to close. */
  get closeSignal(): AbortSignal {
    return this.#closeController.signal;
  }

  /** Whether the client is closed: nothing more is sent. */
  get isClosed(): boolean {
    return this.#closed;
  }

  /** Throws ClientClosedError if the client is closed. `outcomeUnknown`: an earlier attempt may have written. */
  checkOpen(outcomeUnknown = false): void {
    if (this.#closed) {
      throw new ClientClosedError("the client is closed", outcomeUnknown);
    }
  }

  /** Ends the feeds and waits for started calls. Then logs out, stops the topology refresh and closes connections. */
  async close(): Promise<void> {
    this.work.checkMayDrain();
    this.#closing ??= this.#close();
    await this.#closing;
  }

  async #close(): Promise<void> {
    this.#closeController.abort(new ClientClosedError("the client is closed"));
    await this.work.drain();
    this.topology.close();
    try {
      if (this.login !== null) {
        await this.login.logOut(this);
      }
    } finally {
      this.#closed = true;
      await this.transport.close();
    }
  }
}

/** The final response of a call, with its endpoint and attempt count. */
export class CallReply {
  readonly response: TransportResponse;
  readonly endpoint: Endpoint;
  readonly attempts: number;
  readonly requestId: string;
  readonly isWrite: boolean;
  /** Whether an earlier attempt may have written. */
  readonly isInDoubt: boolean;

  constructor(response: TransportResponse, endpoint: Endpoint, state: CallState, isWrite: boolean) {
    this.response = response;
    this.endpoint = endpoint;
    this.attempts = state.attempts;
    this.requestId = state.requestId;
    this.isInDoubt = state.outcomeUnknown;
    this.isWrite = isWrite;
  }

  /** The error for a malformed 2xx response. A write may still have been applied. */
  malformed(what: string): TransportError {
    const { url } = this.endpoint;
    const { attempts, requestId, isWrite } = this;
    const details = { attempts, requestId, outcomeUnknown: isWrite };
    return new TransportError(`${url} returned ${String(this.response.status)}, but ${what}`, "protocol", url, details);
  }

  /** Converts the response to an ApiError. */
  error(): ApiError {
    const [{ status }, problem, { attempts, requestId }] = [this.response, problemOf(this.response), this];
    const outcomeUnknown = this.isInDoubt && !rulesOutEarlierWrite(status, problem);
    return apiError(status, problem, { attempts, requestId, outcomeUnknown });
  }

  /** The code of the problem document, "" if there is none. */
  problemCode(): string {
    const code = problemOf(this.response)["code"];
    return typeof code === "string" ? code : "";
  }
}

/** Runs one call with retries. Throws TransportError, TimeoutError or ApiError. */
export async function perform(core: ClientCore, call: Call): Promise<CallReply> {
  core.checkOpen();
  core.options.read.checkOperation(call.operation.operationId);
  if (call.signal?.aborted === true) {
    throw reasonOf(call.signal);
  }
  const began = core.runtime.clock();
  const deadline = (call.began ?? began) + call.timeoutMs;
  const anyReplica = call.anyReplica ?? (call.read?.anyReplica === true && call.toLeader !== true);
  const state = new CallState(deadline, anyReplica, new RetryLimiter(core, call.operation, call.retriesMax));
  core.options.budget.earn();
  if (core.hooks.isEmpty) {
    return attemptUntilDone(core, call, state, {});
  }
  const { requestId } = state;
  const { operationId, method } = call.operation;
  const propagated: Record<string, string> = {};
  core.hooks.start({ operation: operationId, method, target: call.target, requestId, headers: propagated });
  let error: unknown = null;
  try {
    return await attemptUntilDone(core, call, state, propagated);
  } catch (caught) {
    error = caught;
    throw caught;
  } finally {
    core.hooks.end({
      operation: operationId,
      requestId,
      endpoint: state.endpoint?.url ?? "",
      attempts: state.attempts,
      status: state.status,
      error,
      durationMs: core.runtime.clock() - began,
    });
  }
}

async function attemptUntilDone(
  core: ClientCore,
  call: Call,
  state: CallState,
  propagated: Readonly<Record<string, string>>,
): Promise<CallReply> {
  const { router, tokens } = core;
  const headers: Record<string, string> = {
    ...checkPropagated(propagated),
    ...core.headers,
    ...call.headers,
    "X-Request-Id": state.requestId,
  };
  const { acting } = core.options;
  if (acting !== undefined) {
    headers[ACTING_HEADER] = acting;
  }
  const hasToken = call.anonymous !== true;
  let redirect: Endpoint | undefined;
  let tokenRenewed = !hasToken;
  let staleRetried = false;
  let lastError: AttemptFailure["error"] | undefined;
  for (;;) {
    // After an attempt that may have written, a failed login must not replace the error that says so.
    if (hasToken && core.login !== null && !state.outcomeUnknown) {
      await keepLoggedIn(core, core.login, call, state);
    }
    if (hasToken && call.endpoint === undefined && core.topology.isDue) {
      await loadTopology(core, call, state);
      if (!state.outcomeUnknown) {
        core.topology.checkVersions();
      }
    }
    state.hash = withPlacement(core, call, headers);
    const target = call.read?.anyReplica === true ? withSession(core, call, state, headers) : call.target;
    const endpoint: Endpoint = call.endpoint ?? redirect ?? chooseEndpoint(core, call, state);
    redirect = state.avoid = undefined;
    state.endpoint = endpoint;
    const token: string | null = hasToken
      ? (tokens.current ?? (tokens.isRefreshable ? await fetchToken(core, call, state, null) : null))
      : null;
    if (token !== null) {
      headers["Authorization"] = `Bearer ${token}`;
    }
    const remaining = state.deadline - core.runtime.clock();
    if (remaining <= 0) {
      // If the backoff overran the deadline, the error that caused it is more useful than a timeout.
      throw lastError ?? timeoutError(call, state, "");
    }
    lastError = undefined;
    core.checkOpen(state.outcomeUnknown);
    const stalls = call.oneEntity === true && core.router.isCluster ? core.router.stalls : undefined;
    if (state.attempts === 0 && stalls?.recordRequest(endpoint) === true) {
      core.topology.requestRefresh();
    }
    state.attempts++;
    state.status = null;
    const path = acting === undefined ? target : ACTING_PREFIX + target;
    const request = new TransportRequest(call.operation.method, endpoint, path, headers, call.body ?? "");
    const timeoutMs = isLast(core, call, state) ? remaining : Math.min(remaining, core.options.retry.attemptTimeoutMs);
    const silenceMs = silenceMsOf(core, call, state);
    let classified: AttemptFailure;
    try {
      const { signal, changeFeed } = call;
      const response = await (silenceMs === undefined
        ? core.transport.send(request, { timeoutMs, signal, changeFeed })
        : core.liveness.send(request, silenceMs, call.outlastsTimeout === true ? undefined : timeoutMs, signal));
      if (call.signal?.aborted === true) {
        // A custom transport may ignore the signal.
        throw reasonOf(call.signal);
      }
      state.status = response.status;
      stalls?.recordResponse(endpoint, response.status);
      applyResponseHeaders(core, call, state, response);
      if (response.status === 404 && acting !== undefined && problemOf(response)["code"] === "route_not_found") {
        throw actingUnsupported(endpoint);
      }
      if (response.status < 300 || (call.expected ?? NO_STATUSES).has(response.status)) {
        router.succeeded(endpoint);
        return new CallReply(response, endpoint, state, !call.operation.idempotent);
      }
      const problem = problemOf(response);
      // Avoid a node that is shutting down, although it responded.
      router[problem["code"] === "shutting_down" ? "failed" : "succeeded"](endpoint);
      if (response.status === 401 && tokens.isRefreshable && !tokenRenewed && problem["code"] !== "login_failed") {
        tokenRenewed = true;
        if (await replaceToken(core, call, state, token)) {
          reportRetry(core, call, state, "token_refresh", 0);
          continue;
        }
      }
      if (response.status === 421 && call.endpoint === undefined && call.once !== true) {
        redirect = ownerOf(core, state, problem);
        if (redirect !== undefined) {
          reportRetry(core, call, state, "wrong_shard", 0);
          continue;
        }
        await loadTopology(core, call, state);
      }
      state.avoid = endpoint;
      state.tried.add(endpoint.url);
      classified = classifyStatus(core, call, state, response, problem);
    } catch (failure) {
      if (!TransportFailure.is(failure) || call.signal?.aborted === true) {
        throw call.signal?.aborted === true ? reasonOf(call.signal) : failure;
      }
      classified = classifyFailure(core, call, state, failure);
      const endedEarly = failure instanceof SilentNodeFailure && silenceMs !== call.timeoutMs;
      if (failure.kind === "timeout" && timeoutMs === remaining && !endedEarly) {
        // The deadline ended this attempt. Timers can fire early, so the clock may still show time for a retry.
        throw classified.error;
      }
      if (failure.reused && classified.repeatable && !staleRetried) {
        // The server closed an idle connection. That is not a node failure, so retry on a new connection.
        staleRetried = true;
        reportRetry(core, call, state, failure.kind, 0);
        continue;
      }
      state.avoid = endpoint;
    }
    if (!classified.repeatable) {
      throw classified.error;
    }
    const { reason, cause = reason, retryAfterMs } = classified;
    const waitMs = state.limiter.nextWaitMs([cause], retryAfterMs, state.deadline - remaining, state.deadline);
    if (waitMs === null) {
      throw classified.error;
    }
    reportRetry(core, call, state, reason, waitMs);
    await core.runtime.sleep(waitMs, call.signal);
    lastError = classified.error;
  }
}

/** Whether this attempt may use all of the remaining time. */
function isLast(core: ClientCore, call: Call, state: CallState): boolean {
  // Calls with their own retry limit, such as health checks, keep the per-attempt timeout.
  const isExhausted = call.retriesMax === undefined && state.limiter.retries >= core.options.retry.retriesMax;
  return isExhausted || call.query !== undefined;
}

/** A failed attempt: its error, and whether it can be retried. */
interface AttemptFailure {
  readonly error: ApiError | TransportError | TimeoutError;
  readonly repeatable: boolean;
  readonly reason: string;
  /** The cause for the retry limits, if more specific than the reason that hooks get. */
  readonly cause?: string;
  readonly retryAfterMs: number | null;
}

function classifyFailure(core: ClientCore, call: Call, state: CallState, failure: TransportFailure): AttemptFailure {
  const endpoint = state.endpoint as Endpoint;
  // A timeout in the connection pool or during a query does not mean that the node is down.
  const isBusy =
    failure.kind === "timeout" &&
    (!failure.sent || (call.query !== undefined && !(failure instanceof SilentNodeFailure)));
  state.tried.add(endpoint.url);
  if (!failure.reused && !isBusy) {
    core.router.failed(endpoint);
    core.topology.requestRefresh();
  }
  if (failure.sent && !call.operation.idempotent) {
    state.outcomeUnknown = true;
  }
  const summary = `${endpoint.url}: ${failure.message}`;
  // A connection attempt that the call's deadline cut short is reported as a timeout.
  const late = failure.kind === "connect" && core.runtime.clock() >= state.deadline - TIMER_RESOLUTION_MS;
  return {
    error:
      failure.kind === "timeout" || late
        ? timeoutError(call, state, summary, failure)
        : new TransportError(summary, failure.kind, endpoint.url, state, failure),
    repeatable: (call.repeatable ?? true) || !failure.sent,
    reason: failure.kind,
    cause: failure.kind === "timeout" && !failure.sent ? QUEUE_TIMEOUT : failure.kind,
    retryAfterMs: null,
  };
}

function classifyStatus(
  core: ClientCore,
  call: Call,
  state: CallState,
  response: TransportResponse,
  problem: Problem,
): AttemptFailure {
  const { status } = response;
  const hasProblem = isProblem(problem, response);
  const repeatable = hasProblem
    ? problem["retryable"] === true
    : GATEWAY_STATUSES.has(status) && (call.repeatable ?? true);
  if (!call.operation.idempotent && (hasProblem ? leavesOutcomeOpen(status) : status >= 500)) {
    state.outcomeUnknown = true;
  }
  const outcomeUnknown = state.outcomeUnknown && !rulesOutEarlierWrite(status, problem);
  const { attempts, requestId } = state;
  const { query } = call;
  const error = apiError(status, problem, { attempts, requestId, outcomeUnknown, query }, repeatable);
  const canFailOver = applyErrorHints(core, call, state, error);
  return {
    error,
    repeatable: repeatable && call.once !== true,
    reason: error.code || `status_${String(status)}`,
    retryAfterMs: canFailOver ? null : parseRetryAfter(response.headers["retry-after"], core.runtime.wallClock()),
  };
}

/** The redirect target of a 421; undefined if it is unusable or the redirect limit is reached. */
function ownerOf(core: ClientCore, state: CallState, problem: Problem): Endpoint | undefined {
  const { owner } = problem;
  if (state.redirects >= REDIRECTS_MAX || typeof owner !== "string") {
    return undefined;
  }
  let endpoint: Endpoint;
  try {
    endpoint = Endpoint.parse(owner);
  } catch {
    // Treat a 421 with a malformed owner like any other error.
    return undefined;
  }
  core.topology.requestRefresh();
  if (!core.router.isVerified(endpoint)) {
    // The endpoint has not been verified as a member of this cluster.
    return undefined;
  }
  state.redirects++;
  return endpoint;
}

async function loadTopology(core: ClientCore, call: Call, state: CallState): Promise<void> {
  const remaining = state.deadline - core.runtime.clock();
  await core.topology.load(Math.min(remaining, TOPOLOGY_TIMEOUT_MS), call.signal);
}

/** Log in for the first time, or renew a session that is about to expire. */
async function keepLoggedIn(core: ClientCore, login: PasswordLogin, call: Call, state: CallState): Promise<void> {
  const { tokens, runtime } = core;
  if (tokens.current === null) {
    await fetchToken(core, call, state, null);
  } else if (login.claimRenewal(runtime.clock())) {
    try {
      await tokens.fetch(tokens.current, (state.deadline - runtime.clock()) / 2, call.signal);
    } catch (error) {
      if (!(error instanceof ThemisError)) {
        throw error;
      }
      // The call continues with the old session.
      warn(`the session could not be renewed: ${describeError(error)}`);
    }
  }
}

/** Fetch a token after a 401. False if that fails for a write that may have been applied: its error must say so. */
async function replaceToken(core: ClientCore, call: Call, state: CallState, stale: string | null): Promise<boolean> {
  try {
    await fetchToken(core, call, state, stale);
    return true;
  } catch (error) {
    if (!state.outcomeUnknown || call.signal?.aborted === true) {
      throw error;
    }
    warn(`the token could not be renewed: ${describeError(error)}`);
    return false;
  }
}

/** Fetches a token within the call's remaining time. */
async function fetchToken(core: ClientCore, call: Call, state: CallState, stale: string | null): Promise<string> {
  const remaining = state.deadline - core.runtime.clock();
  const token = await core.tokens.fetch(stale, remaining, call.signal);
  if (token === TIMED_OUT) {
    throw timeoutError(call, state, "the token callback did not return");
  }
  return token;
}

function timeoutError(call: Call, state: CallState, detail: string, cause?: unknown): TimeoutError {
  const summary = `${call.operation.operationId} timed out after ${String(Math.round(call.timeoutMs))} ms`;
  return new TimeoutError(detail === "" ? summary : `${summary} (${detail})`, state, cause);
}

function reportRetry(core: ClientCore, call: Call, state: CallState, reason: string, waitMs: number): void {
  core.hooks.retry({
    operation: call.operation.operationId,
    requestId: state.requestId,
    endpoint: state.endpoint?.url ?? "",
    attempt: state.attempts,
    reason,
    status: state.status,
    waitMs,
  });
}
