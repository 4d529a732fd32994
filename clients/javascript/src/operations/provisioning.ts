/** Create-if-missing, and waiting for an index build, a conversion or an undo. */

import type { Collection, Index, PlacementStatus, Undo } from "../_generated/models.js";
import { isCollection, isIndex, isPlacementStatus, isUndo } from "../_generated/shapes.js";
import { apiError } from "../base/error_classes.js";
import { AlreadyExistsError, CallError, TimeoutError, UndoFailedError } from "../base/errors.js";
import { invoke, type InvokeOptions, limitsOf, reportWrite } from "../core/calls.js";
import type { ClientCore } from "../core/core.js";

const PAUSE_MS_MIN = 20;
const PAUSE_MS_MAX = 500;
const UNDO_ENDS = ["preview", "done", "failed", "canceled"];

/** Create a collection; with `existOk`, describe the one of that name and model if there is one. */
export async function orExisting(
  core: ClientCore,
  collection: string,
  options: InvokeOptions & { readonly existOk?: boolean },
  create: () => Promise<Collection>,
): Promise<Collection> {
  const began = core.runtime.clock();
  try {
    return await create();
  } catch (error) {
    if (options.existOk !== true || !(error instanceof AlreadyExistsError)) {
      throw error;
    }
  }
  return invoke(core, "getCollection", isCollection, options, { path: { collection } }, { began });
}

/** Create an index; with `wait`, the default for a unique one, poll it until it is built or has failed. */
export async function untilReady(
  core: ClientCore,
  collection: string,
  options: InvokeOptions & { readonly wait?: boolean },
  create: () => Promise<Index>,
): Promise<Index> {
  const began = core.runtime.clock();
  let index = await create();
  const pause = pauses(core, options, began);
  while ((options.wait ?? index.unique) === true && index.state !== "ready") {
    if (index.error !== undefined) {
      throw apiError(index.error.status, { ...index.error }, { attempts: 1, requestId: "-" });
    }
    await pause(`the index ${index.name} is still being built (${String(Math.round(index.progress * 100))}% done)`);
    index = await invoke(core, "getIndex", isIndex, options, { path: { collection, index: index.name } }, { began });
  }
  return index;
}

/** Start a conversion; with `wait`, poll it until it has ended. */
export async function untilConverted(
  core: ClientCore,
  options: InvokeOptions & { readonly wait?: boolean },
  start: () => Promise<PlacementStatus>,
): Promise<PlacementStatus> {
  const began = core.runtime.clock();
  const pause = pauses(core, options, began);
  let status = await start();
  while (options.wait === true && status.state !== "idle" && status.state !== "done") {
    const { namespace, state, placement, error } = status;
    const reason = error === undefined ? "" : ` (${error})`;
    if (state === "failed" || state === "canceled") {
      const detail = `the conversion of ${namespace} ended as ${state}${reason}; it stays ${placement}`;
      throw apiError(409, { code: "conversion_conflict", detail }, { attempts: 1, requestId: "-" });
    }
    const copied = `${String(status.copied_entities)} of ${String(status.total_entities)}`;
    await pause(`the conversion of ${namespace} is still running and has copied ${copied} entities${reason}`);
    status = await invoke(core, "getPlacement", isPlacementStatus, options, { path: { namespace } }, { began });
  }
  return status;
}

/** Start an undo, and poll its job until it has ended. Throws UndoFailedError unless it is done. */
export async function untilUndone(core: ClientCore, options: InvokeOptions, start: () => Promise<Undo>): Promise<Undo> {
  const began = core.runtime.clock();
  const pause = pauses(core, options, began);
  let undo = await start();
  const path = { job_id: undo.job_id ?? "" };
  while (!UNDO_ENDS.includes(undo.state)) {
    try {
      await pause(`the undo goes on as the job ${path.job_id}`);
      undo = await invoke(core, "getUndo", isUndo, options, { path }, { began });
    } catch (error) {
      throw error instanceof CallError ? Object.assign(error, { outcomeUnknown: true }) : error;
    }
  }
  reportWrite(options, undo.write_id === undefined ? undefined : { writeId: undo.write_id, undoable: true });
  if (undo.state === "failed" || undo.state === "canceled") {
    const detail = `the undo ended as ${undo.state}${undo.error === undefined ? "" : `: ${undo.error}`}`;
    const problem = { code: "job_conflict", detail, undo };
    throw new UndoFailedError({ status: 409, problem, retryable: false, query: "", attempts: 1, requestId: "-" });
  }
  return undo;
}

/** A function that sleeps between two polls, longer each time, or throws with the progress once the time is up. */
function pauses(core: ClientCore, options: InvokeOptions, began: number): (progress: string) => Promise<void> {
  const { timeoutMs, signal } = limitsOf(core, options);
  let pauseMs = PAUSE_MS_MIN;
  return async (progress) => {
    // Leave time for the request that follows the pause.
    if (core.runtime.clock() + 2 * pauseMs >= began + timeoutMs) {
      throw new TimeoutError(`${progress}: increase the timeout`, { attempts: 1, requestId: "-" });
    }
    await core.runtime.sleep(pauseMs, signal);
    pauseMs = Math.min(2 * pauseMs, PAUSE_MS_MAX);
  };
}
