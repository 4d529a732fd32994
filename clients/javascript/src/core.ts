/**
 * The retry loop of one logical call: attempts, backoff, redirects and the deadline.
 *
 * ```text
 * perform(core, call)
 *   ├─ no topology yet?          core.topology.load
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
 * says
 * so. Any other failure is returned to the caller with `outcomeUnknown`.
 *
 * Every response updates the topology epoch, the leader of the entity's shard, placements and the session.
 */

import type { Operation } from "./_generated/operations.js";
import { chosen, applyErrorHints, learn, withPlacement, withSession } from "./attempt.js";
import { PlacementCache } from "./colocation.js";
import { apiError } from "./error_classes.js";
import { type ApiError, ClientClosedError, ThemisError, TimeoutError, TransportError } from "./errors.js";
import type { Freshness } from "./freshness.js";
import { checkPropagated, HookList, said, warn } from "./hooks.js";
import { newId } from "./ids.js";
import { Locality } from "./locality.js";
import type { PasswordLogin } from "./login.js";
import type { Options } from "./options.js";
import { isProblem, type Problem, problemOf } from "./problem.js";
import { parseRetryAfter } from "./retry.js";
import { Router } from "./router.js";
import { Session } from "./session.js";
import type { TokenSource } from "./token.js";
import { TopologyKeeper } from "./topology_keeper.js";
import {
  Endpoint,
  type Transport,
  TransportFailure,
  TransportRequest,
  type TransportResponse,
} from "./transport/message.js";
import { LATE, reasonOf, type Sleep, sleep } from "./wait.js";
import type { Hash64 } from "./xxh64.js";

// Timers end a little early: a deadline this near has passed.
const TIMER_GRAIN_MS = 1;
const REDIRECTS_MAX = 3;
const TOPOLOGY_TIMEOUT_MS = 5000;
// What a proxy in front of a node answers by itself, without a problem document.
const GATEWAY_STATUSES: ReadonlySet<number> = new Set([429, 502, 503, 504]);
const NO_STATUSES: ReadonlySet<number> = new Set();

/** One logical call, ready to be sent. */
export interface Call {
  /** Its entry in the operation table. */
  readonly operation: Operation;
  /** Path and query. */
  readonly target: string;
  /** For the whole call. */
  readonly timeoutMs: number;
  /** Since when that counts, if it goes on with what another call began; from now on by default. */
  readonly began?: number;
  /** Cancels it. */
  readonly signal?: AbortSignal | undefined;
  /** Beyond those that every request has. */
  readonly headers?: Readonly<Record<string, string>>;
  /** JSON, or "" for none. */
  readonly body?: string;
  /** Of the key it is about, for routing; none for any node. */
  readonly hash?: Hash64;
  /** The namespace that it addresses, if any. If that is colocated, its hash replaces `hash`. */
  readonly namespace?: string | undefined;
  /** Route it like a replica read, whatever `read` is: a query has its consistency in the body. */
  readonly anyReplica?: boolean;
  /** The only node to ask; the router chooses by default. */
  readonly endpoint?: Endpoint;
  /** Statuses beyond 2xx that the caller wants to see as answers. */
  readonly expected?: ReadonlySet<number>;
  /** Whether it may be sent again although it may have reached a server; true by default. */
  readonly repeatable?: boolean;
  /** How fresh the answer must be; its parameters are the end of `target`. STRONG by default. */
  readonly read?: Freshness;
  /** Whether it is about a single entity, so that who answers is who leads its shard (or follows there). */
  readonly oneEntity?: boolean;
  /** The node to ask first, where it is not out and any replica, or any node, will do. */
  readonly first?: Endpoint | undefined;
  /** Whether the leader is to answer although the read may lag: replicas could not. */
  readonly toLeader?: boolean;
  /** Instead of the policy's. */
  readonly retriesMax?: number;
  /** Whether it must not be sent again once it may have arrived, whatever an answer says of that. */
  readonly once?: boolean;
  /** The text of the query that it is about, whose answer may take long to compute: an attempt gets all the time. */
  readonly query?: string;
  /** Whether it goes without the client's token, and without the topology, which needs that. */
  readonly anonymous?: boolean;
}

/** The world as the core sees it; tests have one of their own. */
export interface World {
  /** Monotonic milliseconds. */
  readonly clock: () => number;
  /** Milliseconds since 1970; only for dates in Retry-After. */
  readonly wallClock: () => number;
  /** Draws from 0 (included) to 1 (excluded). */
  readonly uniform: () => number;
  /** Waits. */
  readonly sleep: Sleep;
}

const REAL_WORLD: World = {
  clock: () => performance.now(),
  wallClock: Date.now,
  uniform: Math.random,
  sleep,
};

/** The state that all calls of a client share. */
export class Core {
  readonly options: Options;
  readonly world: World;
  readonly transport: Transport;
  readonly tokens: TokenSource;
  readonly router: Router;
  readonly hooks: HookList;
  readonly topology: TopologyKeeper;
  /** What the client has seen; null where that is not kept. */
  readonly session: Session | null;
  readonly placements = new PlacementCache();
  /** The models of collections, as far as somebody has asked for them. */
  readonly models = new Map<string, string>();
  /** What every request has. */
  readonly headers: Readonly<Record<string, string>>;
  /** What `tokens` asks, if the client has a password. */
  login: PasswordLogin | null = null;
  #closed = false;
  #closing: Promise<void> | undefined;

  constructor(options: Options, tokens: TokenSource, transport: Transport, world: World = REAL_WORLD) {
    this.options = options;
    this.world = world;
    this.transport = transport;
    this.tokens = tokens;
    const locality = new Locality(options.datacenter, options.rack);
    this.router = new Router(options.endpoints, world.clock, world.uniform, locality, options.discovers);
    this.session = options.sessions ? new Session() : null;
    this.hooks = new HookList(options.hooks);
    this.headers = { "User-Agent": options.userAgent, Accept: "application/json, application/problem+json" };
    this.topology = new TopologyKeeper(this);
  }

  /** Whether the client is closed: nothing more is sent. */
  get isClosed(): boolean {
    return this.#closed;
  }

  /** Throws ClientClosedError once the client is closed; it says whether what was sent before may have been done. */
  checkOpen(outcomeUnknown = false): void {
    if (this.#closed) {
      throw new ClientClosedError("the client is closed", outcomeUnknown);
    }
  }

  /** Log out, stop the background refresh and let go of the connections; attempts that are on their way end by themselves. */
  async close(): Promise<void> {
    this.#closing ??= this.#close();
    await this.#closing;
  }

  async #close(): Promise<void> {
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

/** The response that ended a call, and how it was come by. */
export class Answer {
  readonly response: TransportResponse;
  readonly endpoint: Endpoint;
  readonly attempts: number;
  readonly requestId: string;
  readonly ofWrite: boolean;

  constructor(response: TransportResponse, endpoint: Endpoint, attempts: number, requestId: string, ofWrite: boolean) {
    this.response = response;
    this.endpoint = endpoint;
    this.attempts = attempts;
    this.requestId = requestId;
    this.ofWrite = ofWrite;
  }

  /** The error for a 2xx answer that is not what the operation promises; what it was to write may be written. */
  malformed(what: string): TransportError {
    const { url } = this.endpoint;
    const { attempts, requestId, ofWrite } = this;
    const facts = { attempts, requestId, outcomeUnknown: ofWrite };
    return new TransportError(`${url} answered ${String(this.response.status)}, but ${what}`, "protocol", url, facts);
  }

  /** The error for a status that was expected, but not in this form. */
  error(): ApiError {
    return apiError(this.response.status, problemOf(this.response), this);
  }

  /** The code of the problem document, "" if there is none. */
  problemCode(): string {
    const code = problemOf(this.response)["code"];
    return typeof code === "string" ? code : "";
  }
}

/** Where a call stands: what its attempts have come to so far. */
export class CallState {
  readonly deadline: number;
  readonly requestId = newId();
  attempts = 0;
  retries = 0;
  redirects = 0;
  status: number | null = null;
  endpoint: Endpoint | undefined;
  avoid: Endpoint | undefined;
  outcomeUnknown = false;
  /** What the current attempt is routed by. */
  hash: Hash64 | undefined;
  /** Whether the next attempt may go to a replica that lags. */
  anyReplica: boolean;
  /** The URLs that have refused, or not answered. */
  readonly asked = new Set<string>();

  constructor(deadline: number, anyReplica: boolean) {
    this.deadline = deadline;
    this.anyReplica = anyReplica;
  }
}

/** Carry out one logical call; returns an expected answer, or throws TransportError, TimeoutError or ApiError. */
export async function perform(core: Core, call: Call): Promise<Answer> {
  core.checkOpen();
  core.options.read.checkOperation(call.operation.operationId);
  if (call.signal?.aborted === true) {
    throw reasonOf(call.signal);
  }
  const began = core.world.clock();
  const deadline = (call.began ?? began) + call.timeoutMs;
  const state = new CallState(deadline, call.anyReplica ?? (call.read?.anyReplica === true && call.toLeader !== true));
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
      durationMs: core.world.clock() - began,
    });
  }
}

async function attemptUntilDone(
  core: Core,
  call: Call,
  state: CallState,
  propagated: Readonly<Record<string, string>>,
): Promise<Answer> {
  const { router, tokens } = core;
  const headers: Record<string, string> = {
    ...checkPropagated(propagated),
    ...core.headers,
    ...call.headers,
    "X-Request-Id": state.requestId,
  };
  const hasToken = call.anonymous !== true;
  let redirect: Endpoint | undefined;
  let tokenRenewed = !hasToken;
  let staleRetried = false;
  let waitedAfter: AttemptFailure["error"] | undefined;
  for (;;) {
    if (hasToken && core.login !== null) {
      await keepLoggedIn(core, core.login, call, state);
    }
    if (hasToken && call.endpoint === undefined && router.wantsTopology) {
      await loadTopology(core, call, state);
    }
    state.hash = withPlacement(core, call, headers);
    const target = call.read?.anyReplica === true ? withSession(core, call, state, headers) : call.target;
    const endpoint: Endpoint = call.endpoint ?? redirect ?? chosen(core, call, state);
    redirect = state.avoid = undefined;
    state.endpoint = endpoint;
    const token: string | null = hasToken
      ? (tokens.current ?? (tokens.isFetched ? await fetchToken(core, call, state, null) : null))
      : null;
    if (token !== null) {
      headers["Authorization"] = `Bearer ${token}`;
    }
    const remaining = state.deadline - core.world.clock();
    if (remaining <= 0) {
      // A wait that a busy machine drew out past the deadline: what it waited for says more than the time does.
      throw waitedAfter ?? timeoutError(call, state, "");
    }
    waitedAfter = undefined;
    core.checkOpen(state.outcomeUnknown);
    state.attempts++;
    state.status = null;
    const request = new TransportRequest(call.operation.method, endpoint, target, headers, call.body ?? "");
    const timeoutMs = isLast(core, call, state) ? remaining : Math.min(remaining, core.options.retry.attemptTimeoutMs);
    let judged: AttemptFailure;
    try {
      const response = await core.transport.send(request, { timeoutMs, signal: call.signal });
      if (call.signal?.aborted === true) {
        // A transport of the user's own that knows of no signals.
        throw reasonOf(call.signal);
      }
      state.status = response.status;
      learn(core, call, state, response);
      if (response.status < 300 || (call.expected ?? NO_STATUSES).has(response.status)) {
        router.answered(endpoint);
        return new Answer(response, endpoint, state.attempts, state.requestId, !call.operation.idempotent);
      }
      const problem = problemOf(response);
      // A node that is going away has answered, but for the last time.
      router[problem["code"] === "shutting_down" ? "failed" : "answered"](endpoint);
      if (response.status === 401 && tokens.isFetched && !tokenRenewed && problem["code"] !== "login_failed") {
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
      state.asked.add(endpoint.url);
      judged = classifyStatus(core, call, state, response, problem);
    } catch (failure) {
      if (!TransportFailure.is(failure) || call.signal?.aborted === true) {
        throw call.signal?.aborted === true ? reasonOf(call.signal) : failure;
      }
      judged = classifyFailure(core, call, state, failure);
      if (failure.kind === "timeout" && timeoutMs === remaining) {
        // The deadline ended this attempt. Timers can fire early, so the clock may still show time for a retry.
        throw judged.error;
      }
      if (failure.reused && judged.repeatable && !staleRetried) {
        // The server had closed the idle connection: nobody failed, and the next connection is a new one.
        staleRetried = true;
        reportRetry(core, call, state, failure.kind, 0);
        continue;
      }
    }
    if (!judged.repeatable) {
      throw judged.error;
    }
    await core.world.sleep(nextWait(core, call, state, judged), call.signal);
    waitedAfter = judged.error;
  }
}

/** Whether no other attempt may follow, for which this one would have to leave time. */
function isLast(core: Core, call: Call, state: CallState): boolean {
  // What has a number of its own asks whether a node is well: one that takes longer is not.
  const isUsedUp = call.retriesMax === undefined && state.retries >= core.options.retry.retriesMax;
  return isUsedUp || call.query !== undefined;
}

/** What an attempt that did not answer the call means: the error it would be, and whether another may follow. */
interface AttemptFailure {
  readonly error: ApiError | TransportError | TimeoutError;
  readonly repeatable: boolean;
  readonly reason: string;
  readonly retryAfterMs: number | null;
}

function classifyFailure(core: Core, call: Call, state: CallState, failure: TransportFailure): AttemptFailure {
  const endpoint = state.endpoint as Endpoint;
  // It was not asked, or is at work.
  const isBusy = failure.kind === "timeout" && (!failure.sent || call.query !== undefined);
  state.asked.add(endpoint.url);
  if (!failure.reused && !isBusy) {
    core.router.failed(endpoint);
    core.topology.refreshWanted();
  }
  if (failure.sent && !call.operation.idempotent) {
    state.outcomeUnknown = true;
  }
  const summary = `${endpoint.url}: ${failure.message}`;
  // Connecting ends unreachable by a limit of its own; when the deadline was the nearer one, that is what passed.
  const late = failure.kind === "connect" && core.world.clock() >= state.deadline - TIMER_GRAIN_MS;
  return {
    error:
      failure.kind === "timeout" || late
        ? timeoutError(call, state, summary, failure)
        : new TransportError(summary, failure.kind, endpoint.url, state, failure),
    repeatable: (call.repeatable ?? true) || !failure.sent,
    reason: failure.kind,
    retryAfterMs: null,
  };
}

function classifyStatus(
  core: Core,
  call: Call,
  state: CallState,
  response: TransportResponse,
  problem: Problem,
): AttemptFailure {
  const { status } = response;
  const isTold = isProblem(problem, response);
  const repeatable = isTold ? problem["retryable"] === true : GATEWAY_STATUSES.has(status) && (call.repeatable ?? true);
  if (!call.operation.idempotent && status >= 500 && !(isTold && (status === 503 || status === 507))) {
    state.outcomeUnknown = true;
  }
  // A final refusal settles it: with a key, an earlier attempt that succeeded would have been answered again.
  // But access is checked before the key is looked up.
  const outcomeUnknown = state.outcomeUnknown && (repeatable || status >= 500 || status === 401 || status === 403);
  const { attempts, requestId } = state;
  const { query } = call;
  const error = apiError(status, problem, { attempts, requestId, outcomeUnknown, query }, repeatable);
  const mayTurn = applyErrorHints(core, call, state, error);
  return {
    error,
    repeatable: repeatable && call.once !== true,
    reason: error.code || `status_${String(status)}`,
    retryAfterMs: mayTurn ? null : parseRetryAfter(response.headers["retry-after"], core.world.wallClock()),
  };
}

/** How long to wait before the next attempt; throws the error when there is to be none. */
function nextWait(core: Core, call: Call, state: CallState, { error, reason, retryAfterMs }: AttemptFailure): number {
  const policy = core.options.retry;
  if (state.retries >= (call.retriesMax ?? policy.retriesMax)) {
    throw error;
  }
  state.retries++;
  const remaining = state.deadline - core.world.clock();
  const waitMs = policy.waitMs(state.retries, retryAfterMs, core.world.uniform);
  // Waiting only to find the deadline passed helps nobody: the caller learns now what it would learn then.
  if (waitMs >= remaining || !core.options.budget.spend()) {
    throw error;
  }
  reportRetry(core, call, state, reason, waitMs);
  return waitMs;
}

/** Where a 421 points, unless it has pointed too often or nowhere. */
function ownerOf(core: Core, state: CallState, problem: Problem): Endpoint | undefined {
  const { owner } = problem;
  if (state.redirects >= REDIRECTS_MAX || typeof owner !== "string") {
    return undefined;
  }
  let endpoint: Endpoint;
  try {
    endpoint = Endpoint.parse(owner);
  } catch {
    // Not an endpoint: the 421 is then like any other refusal.
    return undefined;
  }
  core.topology.refreshWanted();
  if (!core.router.isOurs(endpoint)) {
    // Nobody has answered there yet as this cluster.
    return undefined;
  }
  state.redirects++;
  return endpoint;
}

async function loadTopology(core: Core, call: Call, state: CallState): Promise<void> {
  const remaining = state.deadline - core.world.clock();
  await core.topology.load(Math.min(remaining, TOPOLOGY_TIMEOUT_MS), call.signal);
}

/** Log in for the first time, or renew a session that is about to expire. */
async function keepLoggedIn(core: Core, login: PasswordLogin, call: Call, state: CallState): Promise<void> {
  const { tokens, world } = core;
  if (tokens.current === null) {
    await fetchToken(core, call, state, null);
  } else if (login.claimRenewal(world.clock())) {
    try {
      await tokens.fetch(tokens.current, (state.deadline - world.clock()) / 2, call.signal);
    } catch (error) {
      if (!(error instanceof ThemisError)) {
        throw error;
      }
      // The call goes on with the old session.
      warn(`the session could not be renewed: ${said(error)}`);
    }
  }
}

/** Fetch a token after a 401. False if that fails for a write that may have been applied: its error must say so. */
async function replaceToken(core: Core, call: Call, state: CallState, stale: string | null): Promise<boolean> {
  try {
    await fetchToken(core, call, state, stale);
    return true;
  } catch (error) {
    if (!state.outcomeUnknown || call.signal?.aborted === true) {
      throw error;
    }
    warn(`the token could not be renewed: ${said(error)}`);
    return false;
  }
}

/** The user's callback may take what is left of the deadline, not more. */
async function fetchToken(core: Core, call: Call, state: CallState, stale: string | null): Promise<string> {
  const remaining = state.deadline - core.world.clock();
  const token = await core.tokens.fetch(stale, remaining, call.signal);
  if (token === LATE) {
    throw timeoutError(call, state, "the token callback did not answer");
  }
  return token;
}

function timeoutError(call: Call, state: CallState, detail: string, cause?: unknown): TimeoutError {
  const summary = `${call.operation.operationId} was not answered in ${String(Math.round(call.timeoutMs))} ms`;
  return new TimeoutError(detail === "" ? summary : `${summary} (${detail})`, state, cause);
}

function reportRetry(core: Core, call: Call, state: CallState, reason: string, waitMs: number): void {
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
