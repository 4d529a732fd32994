/** One attempt of a call: choosing its endpoint, adding placement and session headers, and learning from the response. */

import { PLACEMENT_HEADER } from "./colocation.js";
import type { Call, Core, CallState } from "./core.js";
import type { ApiError } from "./errors.js";
import { STRONG } from "./freshness.js";
import { SESSION_HEADER } from "./session.js";
import type { Endpoint, TransportResponse } from "./transport/message.js";
import type { Hash64 } from "./xxh64.js";

// Refusals that say something of the node asked, not of the shard: the next one may serve at once.
const ABOUT_THE_NODE: ReadonlySet<string> = new Set([
  "shutting_down",
  "not_ready",
  "node_unreachable",
  "stale_epoch",
  "lag_exceeded",
  "session_not_reached",
]);
const UNSAID = "session_not_reached";
const ABOUT_ITS_STATE: ReadonlySet<string> = new Set(["lag_exceeded", "session_not_reached"]);
// After these the leaders are likely to be others than those known here.
const MOVING_CODES: ReadonlySet<string> = new Set(["shutting_down", "no_leader", "node_unreachable", "stale_epoch"]);

/** The hash to route by. If that is a colocated namespace's, its key is echoed so that the server can check it. */
export function withPlacement(core: Core, call: Call, headers: Record<string, string>): Hash64 | undefined {
  const placement = core.placements.get(call.namespace);
  if (placement === undefined) {
    Reflect.deleteProperty(headers, PLACEMENT_HEADER);
    return call.hash;
  }
  headers[PLACEMENT_HEADER] = placement.echo;
  return placement.hash;
}

/** The node to ask: the one that was thought of (for a batch, or the rows of a query), first; then the router's choice. */
export function chosen(core: Core, { first }: Call, { hash, anyReplica, attempts, avoid }: CallState): Endpoint {
  const isAny = anyReplica || hash === undefined;
  const isFree = first !== undefined && attempts === 0 && isAny && !core.router.isOut(first);
  return isFree ? first : core.router.choose({ hash, anyReplica, avoid });
}

/**
 * Put what the client has seen into the headers of a lagging read; returns the target to ask for.
 *
 * A session that is too large for a header is never cut: the read becomes a strong one, which sees everything.
 */
export function withSession(core: Core, call: Call, state: CallState, headers: Record<string, string>): string {
  const { router, session } = core;
  if (session === null) {
    return call.target;
  }
  const shardId = call.oneEntity === true && state.hash !== undefined ? router.shardOf(state.hash) : null;
  const seen = shardId === null ? session.whole() : session.entry(shardId);
  Reflect.deleteProperty(headers, SESSION_HEADER);
  if (seen === null) {
    state.anyReplica = false;
    return (call.read ?? STRONG).strengthened(call.target);
  }
  if (seen !== "") {
    headers[SESSION_HEADER] = seen;
  }
  return call.target;
}

/** Take from the headers of an answer what it says of the cluster, and of what the client has seen. */
export function learn(core: Core, call: Call, state: CallState, { headers }: TransportResponse): void {
  const epoch = headers["themis-topology-epoch"];
  let isNews = epoch !== undefined && /^\d{1,16}$/.test(epoch) && core.router.sawEpoch(Number(epoch));
  if (call.oneEntity === true && state.hash !== undefined && headers["themis-role"] === "leader") {
    isNews = core.router.hint(state.hash, headers["themis-node"] ?? "") || isNews;
  }
  if (isNews) {
    core.topology.refreshWanted();
  }
  const placements = headers["themis-placement"];
  if (placements !== undefined) {
    core.placements.note(placements);
  }
  const seen = headers["themis-session"];
  if (seen !== undefined) {
    core.session?.note(seen);
  }
}

/**
 * What a refusal says beyond its attempt.
 *
 * @returns Whether another node may serve at once: how long to wait is told to those who have nobody else to ask.
 */
export function applyErrorHints(core: Core, call: Call, state: CallState, refusal: ApiError): boolean {
  // A HEAD that says nothing but its status, as a node of an earlier release answers it.
  const isUnsaid = refusal.status === 503 && call.operation.method === "HEAD" && refusal.code === "";
  const code = isUnsaid ? UNSAID : refusal.code;
  // A node that is alone has nobody to tell of.
  if (MOVING_CODES.has(code) && core.router.isCluster) {
    core.topology.refreshWanted();
  }
  if (ABOUT_ITS_STATE.has(code)) {
    state.anyReplica = false;
  }
  return ABOUT_THE_NODE.has(code) && core.router.hasAnother(state.asked);
}
