/**
 * Decides whether a failed call may be retried, by the cause of its failure.
 *
 * The retry count and the retry budget protect an overloaded cluster. Failover adds no load, so by default only the
 * deadline ends it. A limit that the program has set applies to every retry, and so do both until a node has sent its
 * topology: a wrong URL should fail quickly.
 */

import type { Operation } from "../_generated/operations.js";
import type { ClientCore } from "./core.js";

/** The cause of an attempt that timed out before it left the client. */
export const QUEUE_TIMEOUT = "queue_timeout";

const FAILOVER = [
  QUEUE_TIMEOUT,
  "connect",
  "lost",
  "metadata_unavailable",
  "no_leader",
  "node_unreachable",
  "not_ready",
  "outcome_unknown",
  "shutting_down",
  "snapshot_lost",
  "stale_epoch",
  "status_502",
  "status_504",
  "wrong_shard",
];
// A failed node causes these too, but they can also be permanent, so they count as retries.
const AMBIGUOUS = ["lag_exceeded", "lock_timeout", "session_not_reached", "timeout"];
// An operator wants to see an outage at once, and no other node has a query's cursor.
const FAIL_FAST_PATH = /^\/(?:api\/admin|query\/cursor|query\/running)/;
const ATTEMPT_MS_MIN = 100;

/** Counts the retries of one call, or the rounds of one batch. */
export class RetryLimiter {
  retries = 0;
  #failovers = 0;
  readonly #core: ClientCore;
  readonly #operation: Operation;
  readonly #retriesMax: number | undefined;

  /** `retriesMax` overrides the policy's limit. */
  constructor(core: ClientCore, operation: Operation, retriesMax?: number) {
    this.#core = core;
    this.#operation = operation;
    this.#retriesMax = retriesMax;
  }

  /** Whether failover is exempt from the retry count. */
  get hasUnlimitedFailover(): boolean {
    const { options, router } = this.#core;
    return (
      this.#retriesMax === undefined &&
      !options.limitsFailover &&
      router.view !== null &&
      !FAIL_FAST_PATH.test(this.#operation.path)
    );
  }

  /** The wait before a retry, or null if none is allowed. The failed attempt started at `began`. */
  nextWaitMs(causes: readonly string[], retryAfterMs: number | null, began: number, deadline: number): number | null {
    const { options, router, runtime } = this.#core;
    const retriesMax = this.#retriesMax ?? options.retry.retriesMax;
    const others = causes.filter((cause) => !FAILOVER.includes(cause));
    // A single node holds no elections unless it has just restarted.
    const mayRecover = !causes.includes("no_leader") || router.isCluster || this.#failovers > 0;
    if (others.length === 0 && mayRecover && this.hasUnlimitedFailover) {
      this.#failovers++;
    } else if (this.retries >= retriesMax) {
      return null;
    } else {
      this.retries++;
    }
    const retry = this.retries + this.#failovers;
    const waitMs = options.retry.waitMs(retry, retryAfterMs, runtime.uniform);
    const now = runtime.clock();
    // A long outage should end with its own error, not with a timeout that leaves a write's outcome unknown.
    const isOutage = retry > retriesMax && !causes.includes("timeout") && !causes.includes(QUEUE_TIMEOUT);
    if (now + waitMs + (isOutage ? now - began + ATTEMPT_MS_MIN : 0) >= deadline) {
      return null;
    }
    const isExempt =
      others.every((cause) => AMBIGUOUS.includes(cause)) && options.hasDefaultBudget && router.view !== null;
    return isExempt || options.budget.spend() ? waitMs : null;
  }
}
