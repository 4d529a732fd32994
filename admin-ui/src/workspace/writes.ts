/** Queries that write. Each has an idempotency key, by which the node can tell later what became of it. */

import { POLL_MS, refresh } from "@/api/cache";
import { type Api, call, send } from "@/api/call";
import { ApiError, NoSessionError, orNull, OutcomeUnknownError, problemOf } from "@/api/errors";
import { type QueryDraft, requestOf } from "@/languages/draft";
import { type Entry, noteWrite, useHistory } from "@/ui/history";
import { notify } from "@/ui/notices";
import { abbreviate, count, counted } from "@/values/format";

const DETACHED = "detached-";
/** Lets the last change of another window reach this one's storage. */
const SYNC_MS = 500;
const KEY_LIFETIME_MS = 23 * 3_600_000;
const NOTHING = "Nothing was written.";

export function describeWrites(counts: { writes_executed: number; writes_cascaded?: number }): string {
  const cascades = counts.writes_cascaded ? `, and ${count(counts.writes_cascaded)} more by foreign keys` : "";
  return `${counted(counts.writes_executed, "document")} written${cascades}`;
}

/** Learns the outcome of a write. One that has not committed by now never will. */
function settle(writeId: string, draft: QueryDraft): Promise<Api["SettledQuery"]> {
  return call("post", "/query/settle", { header: { "Idempotency-Key": writeId }, body: requestOf(draft) });
}

const isRefusal = (error: unknown) =>
  error instanceof NoSessionError ||
  (error instanceof ApiError &&
    !error.problem.writes_executed &&
    !["outcome_unknown", "internal"].includes(error.problem.code));

/** Runs a query that writes, and returns its response. Unless it throws `OutcomeUnknownError`, its outcome is known. */
export async function sendWrite(
  writeId: string,
  draft: QueryDraft,
  settings: Omit<Api["QueryRequest"], "query">,
  signal?: AbortSignal,
): Promise<string> {
  const request = { header: { "Idempotency-Key": writeId }, body: { ...requestOf(draft), ...settings } };
  try {
    return (await send("post", "/query/aql", { ...request, signal, deadlineMs: null })).text;
  } catch (cause) {
    if (isRefusal(cause))
      throw problemOf(cause)?.code === "query_stopped" ? new Error(`Stopped. ${NOTHING}`, { cause }) : cause;
    const reason = (cause as Error).message.replace(/\.?$/, ".");
    try {
      // A repetition of a committed query only fetches its recorded rows.
      if ((await settle(writeId, draft)).state === "committed") return (await send("post", "/query/aql", request)).text;
    } catch (error) {
      const advice = "It may have written: do not run it again until History, on the Query page, shows its outcome.";
      throw new OutcomeUnknownError(`${reason} ${advice}`, { cause: error });
    }
    throw new Error(`${reason} ${NOTHING}`, { cause });
  }
}

/** Records a detached query that writes. Its outcome follows when it ends. */
export function noteDetachedWrite({ namespace, query, typed }: QueryDraft, queryId: string): void {
  noteWrite(queryId, { namespace, query, typed }, "Running detached…", true);
}

/** Undefined while it is not known yet. */
async function outcomeOf(writeId: string, entry: Entry): Promise<string | undefined> {
  if (writeId.startsWith(DETACHED)) {
    const path = { query_id: writeId };
    const status = await orNull(call("get", "/query/detached/{query_id}", { path }), "query_not_found");
    if (!status) return "Outcome unknown: its status has expired";
    if (["waiting", "running", "unreachable"].includes(status.state)) return undefined;
    return status.error ? `${status.state}: ${abbreviate(status.error.detail, 300)}` : describeWrites(status);
  }
  // The node forgets a key after a day, and would then report that nothing was written.
  if (!entry.query || Date.now() - entry.at > KEY_LIFETIME_MS) return "Outcome unknown: the page was closed meanwhile";
  const settled = await settle(writeId, entry);
  return settled.state === "committed" ? describeWrites(settled) : `Interrupted. ${NOTHING}`;
}

const pause = (ms: number) => new Promise((resume) => setTimeout(resume, ms));

async function recover(writeId: string): Promise<void> {
  for (await pause(SYNC_MS); ; await pause(POLL_MS)) {
    await useHistory.persist.rehydrate();
    const entry = useHistory.getState().entries.find((one) => one.writeId === writeId);
    if (!entry?.isPending) return;
    const outcome = await outcomeOf(writeId, entry).catch((error: unknown) => {
      const problem = problemOf(error);
      return problem && problem.status < 500 && !problem.retryable ? `Outcome unknown: ${problem.detail}` : undefined;
    });
    if (outcome === undefined) continue;
    noteWrite(writeId, entry, outcome);
    if (!writeId.startsWith(DETACHED)) notify(`${entry.title ?? abbreviate(entry.query, 60)}: ${outcome}`, "warning");
    refresh();
  }
}

/** Completes the history's writes that no window waits for any more, as after a reload or a lost response. */
export function recoverWrites(): void {
  const watched = new Set<string>();
  function watch({ entries }: { entries: Entry[] }): void {
    for (const { writeId, isPending } of entries) {
      if (!writeId || !isPending || watched.has(writeId)) continue;
      watched.add(writeId);
      void navigator.locks.request(writeId, () => recover(writeId));
    }
  }
  useHistory.subscribe(watch);
  watch(useHistory.getState());
}
