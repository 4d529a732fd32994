/** One attempt of a call: endpoint selection, placement and session headers, and routing hints in the response. */

import type { ApiError } from "../base/errors.js";
import { newId } from "../base/ids.js";
import type { Hash64 } from "../keys/xxh64.js";
import { PLACEMENT_HEADER } from "../routing/colocation.js";
import { STRONG } from "../routing/consistency.js";
import { SESSION_HEADER } from "../routing/session.js";
import type { Endpoint, TransportResponse } from "../transport/message.js";
import type { Call, ClientCore } from "./core.js";
import type { RetryLimiter } from "./retry_limiter.js";

// These errors concern one node, so another node can be tried without a delay.
const NODE_ERROR_CODES: ReadonlySet<string> = new Set([
  "shutting_down",
  "not_ready",
  "node_unreachable",
  "stale_epoch",
  "lag_exceeded",
  "session_not_reached",
]);
const DEFAULT_HEAD_CODE = "session_not_reached";
const REPLICA_LAG_CODES: ReadonlySet<string> = new Set(["lag_exceeded", "session_not_reached"]);
// These errors suggest that the cached leaders are stale.
const LEADER_CHANGE_CODES: ReadonlySet<string> = new Set([
  "shutting_down",
  "no_leader",
  "node_unreachable",
  "stale_epoch",
]);
const SILENCE_MS_MIN = 10_000;

/** The mutable state of a call across its attempts. */
export class CallState {
  readonly deadline: number;
  readonly requestId = newId();
  attempts = 0;
  readonly limiter: RetryLimiter;
  redirects = 0;
  status: number | null = null;
  endpoint: Endpoint | undefined;
  avoid: Endpoint | undefined;
  outcomeUnknown = false;
  /** The routing hash of the current attempt. */
  hash: Hash64 | undefined;
  /** Whether the next attempt may go to a replica that lags. */
  anyReplica: boolean;
  /** URLs of the nodes that have failed this call. */
  readonly tried = new Set<string>();

  constructor(deadline: number, anyReplica: boolean, limiter: RetryLimiter) {
    this.limiter = limiter;
    this.deadline = deadline;
    this.anyReplica = anyReplica;
  }
}

/** How long an attempt waits for a node that responds to no probe; undefined if its node is not probed. */
export function silenceMsOf({ options, router }: ClientCore, call: Call, { limiter }: CallState): number | undefined {
  const silenceMs = Math.max(options.retry.attemptTimeoutMs, SILENCE_MS_MIN);
  const mayRerun = call.operation.operationId === "queryNext";
  const mayFailOver =
    call.query !== undefined &&
    call.repeatable !== false &&
    router.isCluster &&
    (mayRerun || limiter.hasUnlimitedFailover);
  if (mayFailOver && silenceMs < call.timeoutMs) {
    return silenceMs;
  }
  return call.outlastsTimeout === true ? call.timeoutMs : undefined;
}

/** The hash to route by. If that is a colocated namespace's, its key is echoed so that the server can check it. */
export function withPlacement(core: ClientCore, call: Call, headers: Record<string, string>): Hash64 | undefined {
  const placement = core.placements.get(call.namespace);
  if (placement === undefined) {
    Reflect.deleteProperty(headers, PLACEMENT_HEADER);
    return call.hash;
  }
  headers[PLACEMENT_HEADER] = placement.echo;
  return placement.hash;
}

/** Chooses the node for an attempt: the call's preferred node at first, then the router's choice. */
export function chooseEndpoint(
  core: ClientCore,
  call: Call,
  { hash, anyReplica, attempts, avoid }: CallState,
): Endpoint {
  const { first } = call;
  const acceptsAnyNode = anyReplica || hash === undefined;
  const usesPreferred = first !== undefined && attempts === 0 && acceptsAnyNode && !core.router.isSuspended(first);
  const spreads = core.router.isFullyReplicated && attempts === 0 && maySpread(call);
  return usesPreferred ? first : core.router.choose({ hash, anyReplica: anyReplica || spreads, avoid });
}

/** Whether a node with all data answers it by itself at any level: a read of one entity, or a query that reads. */
function maySpread({ operation, oneEntity, query }: Call): boolean {
  return operation.idempotent && (oneEntity === true || query !== undefined);
}

/**
 * Adds the session header to a follower read, and returns the request target.
 *
 * A session that is too large for a header is never truncated: the read is upgraded to a strong read.
 */
export function withSession(core: ClientCore, call: Call, state: CallState, headers: Record<string, string>): string {
  const { router, session } = core;
  if (session === null) {
    return call.target;
  }
  const shardId = call.oneEntity === true && state.hash !== undefined ? router.shardOf(state.hash) : null;
  const seen = shardId === null ? session.fullHeader() : session.entry(shardId);
  Reflect.deleteProperty(headers, SESSION_HEADER);
  if (seen === null) {
    state.anyReplica = false;
    return (call.read ?? STRONG).toStrongTarget(call.target);
  }
  if (seen !== "") {
    headers[SESSION_HEADER] = seen;
  }
  return call.target;
}

/** Updates the routing state and the session from response headers. */
export function applyResponseHeaders(
  core: ClientCore,
  call: Call,
  state: CallState,
  { headers }: TransportResponse,
): void {
  const epoch = headers["themis-topology-epoch"];
  let hasChanged = epoch !== undefined && /^\d{1,16}$/.test(epoch) && core.router.recordEpoch(Number(epoch));
  if (call.oneEntity === true && state.hash !== undefined && headers["themis-role"] === "leader") {
    hasChanged = core.router.hint(state.hash, headers["themis-node"] ?? "") || hasChanged;
  }
  if (hasChanged) {
    core.topology.requestRefresh();
  }
  const placements = headers["themis-placement"];
  if (placements !== undefined) {
    core.placements.record(placements);
  }
  const seen = headers["themis-session"];
  if (seen !== undefined) {
    core.session?.record(seen);
  }
}

/**
 * Updates the routing state from an error response.
 *
 * @returns Whether another node can be tried immediately, ignoring Retry-After.
 */
export function applyErrorHints(core: ClientCore, call: Call, state: CallState, error: ApiError): boolean {
  // A response to HEAD has its code only in a header, which a proxy may drop.
  const lacksCode = error.status === 503 && call.operation.method === "HEAD" && error.code === "";
  const code = lacksCode ? DEFAULT_HEAD_CODE : error.code;
  // A single node has no other leader to discover.
  if (LEADER_CHANGE_CODES.has(code) && core.router.isCluster) {
    core.topology.requestRefresh();
  }
  if (REPLICA_LAG_CODES.has(code)) {
    state.anyReplica = false;
  }
  return NODE_ERROR_CODES.has(code) && core.router.hasAnother(state.tried);
}
