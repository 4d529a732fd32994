/** Begins transactions, and runs a function again after a conflict. */

import type { TransactionHandle } from "../_generated/models.js";
import { type ApiError, ConfigurationError, TransactionConflictError } from "../base/errors.js";
import { checkChoice, checkOptionNames, checkSignal, checkTimeout, invalidArgument } from "../base/validation.js";
import type { ClientCore } from "../core/core.js";
import { reportWrite } from "../core/calls.js";
import type { OnWriteOption } from "../core/options.js";
import { RetryPolicy } from "../core/retry.js";
import { enclosing, type EnclosingTransaction } from "../core/started_work.js";
import { TransactionAttempt } from "./transaction_attempt.js";
import { Heartbeat } from "./transaction_heartbeat.js";

// The cap is low because a client that sleeps long keeps losing to those that have just begun.
const BACKOFF = /* @__PURE__ */ new RetryPolicy({ backoffBaseMs: 10, backoffMaxMs: 500 });
const CONFLICTS_BEFORE_RESERVING = 2;
/** A slower function reserves after its first conflict, because another would cost it too much of `maxElapsed`. */
const SLOW_MS = 1000;
const OPTIONS = ["signal", "timeout", "onWrite", "readOnly", "cascades"];

/** Options of `transaction`. */
export interface TransactionOptions extends OnWriteOption {
  /** Cancels its requests. If that happens during the commit, the outcome is unknown. */
  readonly signal?: AbortSignal;
  /** Milliseconds for all its requests and reruns together. By default each request has the client's `timeout`. */
  readonly timeout?: number;
  /** Reads one snapshot, taken at the first read. The transaction cannot write, and never conflicts. */
  readonly readOnly?: boolean;
  /** Whether deletes cascade at their step, which is the default, or at the commit. */
  readonly cascades?: "immediate" | "deferred";
}

/** Options of `runTransaction`. */
export interface RunTransactionOptions extends TransactionOptions {
  /** The maximum number of runs of the function; by default only time limits them. */
  readonly maxAttempts?: number;
  /** Milliseconds after which no new run begins; by default `timeout`. */
  readonly maxElapsed?: number;
}

/** Begin one attempt. */
export function beginTransaction(core: ClientCore, options: TransactionOptions): TransactionAttempt {
  core.work.admit();
  checkNotNested(core);
  const { signal, readOnly = false } = checkOptionNames(options, OPTIONS);
  return new TransactionAttempt(core, {
    deadline: deadlineOf(core, options),
    signal: checkSignal(signal),
    readOnly,
    cascades: cascadesOf(options),
    isManaged: false,
  });
}

/** Run a function until an attempt commits, fails for another reason than a conflict, or a limit is reached. */
export async function runTransaction<T>(
  core: ClientCore,
  run: (attempt: TransactionAttempt) => T | Promise<T>,
  options: RunTransactionOptions,
): Promise<T> {
  checkNotNested(core);
  const [value, { write }] = await untilCommitted(core, run, options);
  // Only now, so that an error of the callback cannot cause a rerun.
  reportWrite(options, write);
  return value;
}

/** Like `runTransaction`, but returns the attempt that has committed too, and leaves `onWrite` to the caller. */
export async function untilCommitted<T>(
  core: ClientCore,
  run: (attempt: TransactionAttempt) => T | Promise<T>,
  options: RunTransactionOptions,
): Promise<[T, TransactionAttempt]> {
  const {
    maxAttempts = Infinity,
    maxElapsed,
    readOnly = false,
  } = checkOptionNames(options, [...OPTIONS, "maxAttempts", "maxElapsed"]);
  if (typeof maxAttempts !== "number" || !(maxAttempts >= 1)) {
    throw invalidArgument("maxAttempts", "at least 1", maxAttempts);
  }
  const signal = checkSignal(options.signal);
  const { clock, uniform, sleep } = core.runtime;
  const end = deadlineOf(core, options);
  const deadline = Math.min(
    end,
    clock() + checkTimeout(maxElapsed ?? options.timeout ?? core.options.timeoutMs, "maxElapsed"),
  );
  const outer: readonly EnclosingTransaction[] = enclosing.getStore()?.filter(({ isOpen }) => isOpen) ?? [];
  let reservation: TransactionHandle = {};
  for (let attempts = 1, conflicts = 0, durationMs = 0, gapMs = 0; ; attempts++) {
    const attempt = new TransactionAttempt(core, {
      deadline: end,
      signal,
      readOnly,
      cascades: cascadesOf(options),
      isManaged: true,
      reservation: reservation.token,
    });
    const heartbeat = new Heartbeat(core, reservation, signal);
    const began = clock();
    let ended: number | undefined;
    let cause: ApiError | null;
    try {
      const value = await enclosing.run([...outer, attempt], () => run(attempt));
      ended = clock();
      await attempt.commit();
      return [value, attempt];
    } catch (error) {
      attempt.end();
      ended ??= clock();
      cause = await attempt.causeForRerun(error);
      if (cause === null) {
        throw error;
      }
    } finally {
      gapMs = Math.max(gapMs, heartbeat.stop());
      await attempt.release();
    }
    // With a reservation, the duration may include waiting for it.
    durationMs = reservation.token === undefined ? Math.max(durationMs, ended - began) : durationMs;
    conflicts += cause instanceof TransactionConflictError ? 1 : 0;
    const waitMs = BACKOFF.waitMs(attempts, null, uniform);
    const leftMs = deadline - clock();
    if (attempts >= maxAttempts || waitMs >= leftMs) {
      throw cause;
    }
    if (conflicts >= (durationMs >= SLOW_MS ? 1 : CONFLICTS_BEFORE_RESERVING)) {
      reservation = await attempt.reserve(conflicts, durationMs, gapMs, leftMs);
    }
    if (reservation.token === undefined) {
      if (clock() + waitMs >= deadline) {
        throw cause;
      }
      await sleep(waitMs, signal);
    }
  }
}

function checkNotNested(core: ClientCore): void {
  if (core.work.isInTransaction) {
    throw new ConfigurationError("transactions cannot be nested: pass the open transaction on instead");
  }
}

function deadlineOf(core: ClientCore, { timeout }: TransactionOptions): number {
  return timeout === undefined ? Infinity : core.runtime.clock() + checkTimeout(timeout);
}

function cascadesOf({ cascades = "immediate" }: TransactionOptions): "immediate" | "deferred" {
  return checkChoice(cascades, "cascades", ["immediate", "deferred"] as const);
}
