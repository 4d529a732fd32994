/** The running query and the results of each tab. A query keeps running in the background. */

import { create } from "zustand";
import { cache, refresh } from "@/api/cache";
import { type Api, call, send } from "@/api/call";
import { languageQuery, type CollectionPath } from "@/api/catalog";
import { orNull, problemOf } from "@/api/errors";
import { currentRights } from "@/api/rights";
import { closeCursor } from "@/api/rows";
import { useSession } from "@/api/session";
import { quoted, typedParameters } from "@/aql/text";
import { isSql, type Language, languageOf, type QueryDraft, requestOf, writes } from "@/languages/draft";
import { quoted as quotedInSql } from "@/sql/text";
import { notify } from "@/ui/notices";
import { reveal } from "@/ui/Panel";
import { parseResponse } from "@/values/json";
import { counted, duration } from "@/values/format";
import { isInHistory, noteCommitted, recordWrite, remember } from "@/ui/history";
import { changeTab, openTab, removeTab, type Tab } from "./tabs";
import { describeWrites, noteDetachedWrite, sendWrite } from "./writes";

export interface Result {
  id: string;
  submitted: QueryDraft;
  rows: unknown[];
  /** Only SQL has them. */
  columns?: Api["SqlColumn"][];
  characters: number;
  hasMore: boolean;
  /** Undefined once it is released; further rows then need another run. */
  cursor?: string;
  extra: Api["QueryExtra"];
  at: number;
}

interface Work {
  queryId: string;
  since: number;
  abort: AbortController;
  writes?: boolean;
}

export interface Run {
  work?: Work;
  failure?: { error: Error; query: string; language: Language };
  result?: Result;
  plan?: Api["QueryPlan"] & { submitted: QueryDraft };
}

export const BATCH = 1000;
export const ROWS_MAX = 100_000;
const CHARACTERS_MAX = 100_000_000;
const CURSOR_IDLE_S = 300;
const EMPTY_RUN: Run = {};

const useRuns = create<Record<string, Run | undefined>>(() => ({}));
const runOf = (id: string): Run => useRuns.getState()[id] ?? EMPTY_RUN;
const change = (id: string, part: Run) => useRuns.setState({ [id]: { ...runOf(id), ...part } });

export const useRun = (id: string): Run => useRuns((runs) => runs[id] ?? EMPTY_RUN);

/** Whether the result has reached the page's limit. */
export const isFull = ({ rows, characters }: Result): boolean =>
  rows.length >= ROWS_MAX || characters >= CHARACTERS_MAX;

type Job<T = void> = (queryId: string, sharedOptions: { signal: AbortSignal; deadlineMs: null }) => Promise<T>;

/** A tab does one thing at a time: a second Ctrl+Enter must not write twice. */
async function runExclusively<T>(
  tab: Tab,
  job: Job<T>,
  queryId = `console-${crypto.randomUUID()}`,
): Promise<T | undefined> {
  if (runOf(tab.id).work) return;
  const abort = new AbortController();
  change(tab.id, { work: { queryId, since: Date.now(), abort }, failure: undefined });
  try {
    return await job(queryId, { signal: abort.signal, deadlineMs: null });
  } catch (error) {
    change(tab.id, { failure: { error: error as Error, query: tab.query, language: languageOf(tab) } });
  } finally {
    change(tab.id, { work: undefined });
  }
}

function extended(before: Pick<Result, "submitted" | "rows" | "characters">, answer: string): Result {
  const { query_id: id, results, columns, cursor, extra } = parseResponse(answer) as Api["QueryResult"];
  return {
    ...before,
    id,
    rows: before.rows.concat(results),
    columns,
    characters: before.characters + answer.length,
    hasMore: cursor !== undefined,
    cursor,
    extra,
    at: Date.now(),
  };
}

const isReadOnly = ({ collections }: Api["QueryPlan"]) => collections.every(({ access }) => access === "read");

/** SQL has no plans, and a custom role gets none. */
const hasPlan = (draft: QueryDraft) => !isSql(draft) && currentRights().readAll(draft.namespace);

async function isRepeatable({ submitted }: Result): Promise<boolean> {
  if (!hasPlan(submitted)) return !writes(submitted);
  return isReadOnly(await call("post", "/query/explain", { body: requestOf(submitted) }));
}

async function releaseCursor(id: string): Promise<void> {
  const { result } = runOf(id);
  if (!result?.cursor) return;
  change(id, { result: { ...result, cursor: undefined } });
  await closeCursor(result.cursor);
}

/** A cursor holds a worker on the node, so idle tabs give theirs up, unless their query writes and cannot be rerun. */
async function releaseIdleCursors(): Promise<void> {
  const releases = Object.keys(useRuns.getState()).map(async (id) => {
    const { result } = runOf(id);
    if (result?.cursor && (await isRepeatable(result)) && !runOf(id).work && runOf(id).result === result)
      await releaseCursor(id);
  });
  await Promise.all(releases.map((release) => release.catch(console.warn)));
}

const settingsOf = (query_id: string) => ({ query_id, batch_size: BATCH, options: { idle_ttl_s: CURSOR_IDLE_S } });
const resultOf = (submitted: QueryDraft, answer: string) => extended({ submitted, rows: [], characters: 0 }, answer);
const releaseCursors = (id: string) => Promise.all([releaseCursor(id), releaseIdleCursors()]);

async function firstBatch(
  id: string,
  submitted: QueryDraft,
  ...[queryId, sharedOptions]: Parameters<Job>
): Promise<Result> {
  await releaseCursors(id);
  const body = { ...requestOf(submitted), ...settingsOf(queryId) };
  return resultOf(submitted, (await send("post", `/query/${languageOf(submitted)}`, { body, ...sharedOptions })).text);
}

async function read(tab: Tab, ...job: Parameters<Job>): Promise<void> {
  try {
    const result = await firstBatch(tab.id, tab, ...job);
    change(tab.id, { result, plan: undefined });
    const rows = `${result.cursor ? "first " : ""}${counted(result.rows.length, "row")}`;
    remember(tab, `${rows} in ${duration(result.extra.stats.execution_time_s)}`);
  } catch (error) {
    remember(tab, problemOf(error)?.title ?? "No answer");
    throw error;
  }
}

async function write(tab: Tab, ...[queryId, { signal }]: Parameters<Job>): Promise<void> {
  const { work } = runOf(tab.id);
  // The count of an earlier run must not stand beside this one's error.
  void releaseCursors(tab.id);
  change(tab.id, { work: work && { ...work, writes: true }, result: undefined });
  await recordWrite({ ...tab, title: undefined }, async (writeId) => {
    const result = resultOf(tab, await sendWrite(writeId, tab, settingsOf(queryId), signal));
    change(tab.id, { result, plan: undefined });
    noteCommitted(writeId, tab.namespace, result.extra.stats.write_id);
    refresh();
    return describeWrites(result.extra.stats);
  });
}

export function run(tab: Tab): Promise<void> {
  return runExclusively(tab, (...job) => {
    if (tab.view === "plan") changeTab(tab.id, { view: "table" });
    return (writes(tab) ? write : read)(tab, ...job);
  });
}

/** Starts a query that outlives the page. The request ignores Stop, which would leave the query running unseen. */
export function runDetached(tab: Tab): Promise<void> {
  return runExclusively(tab, async () => {
    const { query_id } = await call("post", "/query/detached", { body: requestOf(tab), once: true });
    if (writes(tab)) noteDetachedWrite(tab, query_id);
    else remember(tab, "Started detached");
    notify("The query has started. It continues if you close this page.");
    refresh();
  });
}

/** Fetches further rows, until there are `wanted` of them. If the cursor is gone, all rows are read again. */
export function fetchUpTo(tab: Tab, first: Result, wanted: number): Promise<void> {
  const job: Job = async (queryId, sharedOptions) => {
    async function drain(result: Result): Promise<Result> {
      while (result.cursor && result.rows.length < wanted && !isFull(result)) {
        const body = { after: result.rows.length, batch_size: Math.min(wanted - result.rows.length, 10 * BATCH) };
        const { text } = await send("post", "/query/cursor/{cursor}", {
          path: { cursor: result.cursor },
          body,
          ...sharedOptions,
        });
        result = extended(result, text);
        change(tab.id, { result });
      }
      if (isFull(result)) await releaseCursor(tab.id);
      return result;
    }
    if (first.cursor && (await orNull(drain(first), "cursor_not_found"))) return;
    if (!(await isRepeatable(first)))
      throw new Error("The remaining rows have expired. The query writes, so it was not run again.");
    const result = await firstBatch(tab.id, first.submitted, queryId, sharedOptions);
    change(tab.id, { result });
    notify("The query was run again, and all its rows were reloaded.");
    await drain(result);
  };
  return runExclusively(tab, job, first.cursor ? first.id : undefined);
}

/** With `profile` the query is run for its real rows; the node refuses that for one that writes. */
export function explain(tab: Tab, profile: boolean): Promise<void> {
  return runExclusively(tab, async (query_id, sharedOptions) => {
    changeTab(tab.id, { view: "plan" });
    const body = { ...requestOf(tab), query_id, options: { profile } };
    change(tab.id, { plan: undefined });
    const plan = await call("post", "/query/explain", { body, ...sharedOptions });
    change(tab.id, { plan: { ...plan, submitted: tab } });
  });
}

export async function stop({ queryId, abort }: Work): Promise<void> {
  const asked = call("delete", "/query/running/{query_id}", { path: { query_id: queryId }, deadlineMs: 3000 });
  const stopped = await asked.then(
    (answer) => answer.stopped,
    () => false,
  );
  // Closing the connection also ends it.
  if (!stopped) abort.abort(new Error("Stopped."));
}

/** Opens a saved query, and runs it unless it writes. */
export async function openSaved(namespace: string, saved: Api["SavedQuery"]): Promise<void> {
  const { name, version, title, language, query, params, view } = saved;
  const typed = typedParameters(params);
  const tab = openTab({ namespace, title, language, query, typed, view, saved: { namespace, name, version } });
  if (saved.owner && saved.owner !== useSession.getState().caller?.user) {
    notify(`${saved.owner} saved this query under a custom role. Read it before you run it.`, "warning");
    reveal("Editor");
    return;
  }
  const onlyReads = await runExclusively(tab, async (_, sharedOptions) => {
    if (!hasPlan(tab)) return !writes(tab);
    const plan = await call("post", "/query/explain", { body: requestOf(tab), ...sharedOptions });
    if (isReadOnly(plan)) return true;
    change(tab.id, { plan: { ...plan, submitted: tab } });
    return false;
  });
  if (onlyReads) await run(tab);
  // On a narrow screen the list of saved queries is below both.
  reveal(runOf(tab.id).failure ? "Editor" : "Results");
}

/** Opens a query for the first documents of a collection, as a starting point. */
export function browse({ namespace, collection }: CollectionPath, language?: Language): Promise<void> {
  const query =
    language === "sql"
      ? `SELECT *\nFROM ${quotedInSql(collection)}\nLIMIT 100`
      : `FOR d IN ${quoted(collection, cache.getQueryData(languageQuery.queryKey)?.keywords)}\n  LIMIT 100\n  RETURN d`;
  return run(openTab({ namespace, title: collection, language, query }));
}

export function closeTab(tab: Tab): void {
  const { work } = runOf(tab.id);
  if (work?.writes && !confirm("This query is still writing. Stop it? History will show its outcome.")) return;
  if (tab.query.trim() && !isInHistory(tab)) remember(tab, "Not run");
  work?.abort.abort(new Error("Its tab was closed."));
  void releaseCursor(tab.id);
  useRuns.setState({ [tab.id]: undefined });
  removeTab(tab.id);
}

addEventListener("pagehide", () => Object.keys(useRuns.getState()).forEach((id) => void releaseCursor(id)));
