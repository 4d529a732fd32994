/**
 * Batch reads and writes.
 *
 * Items are packed into requests below the server's limits, and their outcomes returned in request order. A batch is not
 * a transaction: each item succeeds or fails on its own, and `BatchResult` reports failures instead of throwing them.
 *
 * Reads are sent concurrently. Writes are sent one request at a time, until a response shows that no constraint makes
 * their order matter.
 *
 * Items with transient errors (no leader, moved to another shard, response too large) are retried within the same
 * deadline. If their request's idempotency key may be used more than once, the whole request is resent under it: an item
 * that is sent under two keys can be written twice.
 */

import type { BatchItem } from "./_generated/models.js";
import { type Operation, OPERATIONS } from "./_generated/operations.js";
import type { Address, Locate } from "./addresses.js";
import {
  type BatchRequest,
  inSequence,
  type Item,
  type Job,
  type Outcome,
  requestsByNode,
  type Sent,
  requestsInOrder,
} from "./batch_requests.js";
import { BatchFailure, BatchGetResult, type BatchPlace, BatchResult } from "./batch_result.js";
import { keyHeader, limitsOf, withQuery } from "./calls.js";
import type { Answer, Core } from "./core.js";
import { type Document, meansAbsent, VERSION_MAX, type WriteResult } from "./entities.js";
import { apiError } from "./error_classes.js";
import {
  CallError,
  ClientClosedError,
  ConfigurationError,
  EncodingError,
  InvalidUrnError,
  type ThemisError,
} from "./errors.js";
import { STRONG } from "./freshness.js";
import { encodeDocument, utf8Length } from "./json.js";
import type { BatchPutOptions, ReadOptions, WriteOptions } from "./options.js";
import { keyHalves } from "./placement.js";
import type { Urn } from "./urn.js";

const TOPOLOGY_TIMEOUT_MS = 5000;
const MOVED_CODES: ReadonlySet<string> = new Set(["wrong_shard", "no_leader", "node_unreachable", "stale_epoch"]);
const UUID_CHARS = 36;
const UNKNOWN = "outcome_unknown";
const NO_FAULT = "batch_response_limit";

/** An item to put: a name, its document, and perhaps a version it must have: 0 for "must not exist". */
export type PutItem<N = string> =
  readonly [name: N, document: object] | readonly [name: N, document: object, ifMatch: number | undefined];

/** What batchPut takes: an object or a Map of documents by name, or a list of tuples. */
export type PutItems<N = string> = Readonly<Record<string, object>> | Iterable<PutItem<N>>;

/** An item to delete: a name, or a name and the version it must have. */
export type DeleteItem<N = string> = N | readonly [name: N, ifMatch: number | undefined];

/** How the entities of a batch are called: what it takes to read these names. */
export type Places = (names: readonly (string | Urn)[]) => Locate | Promise<Locate>;

/** One item as it was given. */
interface Entry {
  readonly name: string | Urn;
  readonly document?: object;
  readonly ifMatch?: number | undefined;
}

/** What has become of each item so far, and in which answer it was said. */
class BatchState {
  readonly outcomes: (Outcome | undefined)[];
  /** The errors of whole requests. */
  readonly errors: ThemisError[] = [];
  hasResponse = false;
  /** The collections that, by the latest response, can be written in any order. */
  unordered = new Set<string>();
  readonly #answers: (Answer | undefined)[];

  constructor(asked: number) {
    this.outcomes = new Array<undefined>(asked);
    this.#answers = new Array<undefined>(asked);
  }

  note(index: number, outcome: Outcome, answer: Answer | undefined): void {
    this.outcomes[index] = outcome;
    this.#answers[index] = answer;
  }

  code(item: Item): string {
    return codeOf(this.outcomes[item.index]);
  }

  /** The longest wait that any of these items was told to make. */
  retryAfterMs(items: readonly Item[]): number | null {
    const asked = items.flatMap((item) => itemOf(this.outcomes[item.index])?.error?.retry_after_s ?? []);
    return asked.length === 0 ? null : Math.max(...asked) * 1000;
  }

  /** Of an item that failed, what is known of that. */
  failure(index: number, name: string | Urn, urn = String(name)): BatchFailure {
    const outcome = this.outcomes[index];
    const key = String(name);
    if (outcome instanceof BatchFailure) {
      return new BatchFailure(index, outcome.urn, outcome.error, key);
    }
    const answer = this.#answers[index];
    const facts = { attempts: answer?.attempts ?? 0, requestId: answer?.requestId ?? "-" };
    const error = outcome?.error;
    if (error === undefined) {
      const problem = { title: "Malformed item", detail: "the item has neither a result nor an error" };
      return new BatchFailure(index, urn, apiError(200, problem, facts), key);
    }
    return new BatchFailure(index, urn, apiError(error.status, { ...error }, facts), key);
  }
}

/** Read many; `snapshot` is the token of a read-only transaction. */
export async function batchGet(
  core: Core,
  places: Places,
  names: Iterable<string | Urn>,
  options: ReadOptions,
  snapshot?: string,
): Promise<BatchGetResult> {
  const operation = OPERATIONS.batchGet;
  const entries = listed(names, (name): Entry => ({ name }));
  const { timeoutMs, signal } = limitsOf(core, options);
  const read = core.options.read.under(options);
  const deadline = core.world.clock() + timeoutMs;
  const locate = await places(entries.map(({ name }) => name));
  const job: Job = {
    operation,
    opening: '{"urns":[',
    target: withQuery(operation.path, read.parameters),
    deadline,
    signal,
    headers: {
      "Content-Type": "application/json",
      ...(snapshot === undefined ? {} : { "Themis-Transaction": snapshot }),
    },
    repeatable: true,
    read,
    // An item sent again would be read from another snapshot.
    independent: !read.isSnapshot,
  };
  const board = new BatchState(entries.length);
  const items = collect(locate, entries, ({ urn }) => `"${String(urn)}"`, board);
  const sent = byIndex(items, entries.length);
  await run(core, job, items, board);
  const absent = items.filter((item) => meansAbsent(board.code(item)));
  return new BatchGetResult(
    board.outcomes.map((outcome, index): BatchPlace => {
      const found = itemOf(outcome);
      const urn = sent[index]?.urn;
      if (urn !== undefined && found?.version !== undefined && found.doc !== undefined) {
        const { version, doc, name = null } = found;
        return { urn, version, doc, name, role: null, lagMs: null, node: null };
      }
      // A read from where nothing was ever written finds nothing; that is how get() sees it, too.
      const isAbsent = urn !== undefined && meansAbsent(codeOf(outcome));
      return isAbsent ? urn : board.failure(index, (entries[index] as Entry).name, urn?.toString());
    }),
    absent.map(({ name, urn }) => name ?? urn.uuid),
  );
}

/** Write many. */
export async function batchPut(
  core: Core,
  places: Places,
  items: PutItems<string | Urn>,
  options: BatchPutOptions,
): Promise<BatchResult<WriteResult>> {
  const encode = ({ urn, name }: Address, { document, ifMatch }: Entry): string => {
    const called = name === null ? "" : `,"name":${JSON.stringify(name)}`;
    return `{"urn":"${String(urn)}"${called},"doc":${encodeDocument(document, core.options.formats)}${condition(ifMatch)}}`;
  };
  return write(core, OPERATIONS.batchPut, places, putEntries(items), options, encode);
}

/** Delete many. */
export async function batchDelete(
  core: Core,
  places: Places,
  items: Iterable<DeleteItem<string | Urn>>,
  options: WriteOptions,
): Promise<BatchResult<WriteResult>> {
  const entries = listed(items, (item): Entry => {
    // A Urn of another copy of this package (ESM and CommonJS in one program) is a name, too.
    const [name, ifMatch] = Array.isArray(item) ? (item as [string | Urn, number | undefined]) : [item as string | Urn];
    return { name, ifMatch };
  });
  return write(core, OPERATIONS.batchDelete, places, entries, options, ({ urn }, { ifMatch }) => {
    return `{"urn":"${String(urn)}"${condition(ifMatch)}}`;
  });
}

async function write(
  core: Core,
  operation: Operation,
  places: Places,
  entries: readonly Entry[],
  options: BatchPutOptions,
  encode: (address: Address, entry: Entry) => string,
): Promise<BatchResult<WriteResult>> {
  const { timeoutMs, signal } = limitsOf(core, options);
  const deadline = core.world.clock() + timeoutMs;
  const key = keyHeader(core, options.idempotencyKey);
  const board = new BatchState(entries.length);
  const locate = await places(entries.map(({ name }) => name));
  const items = collect(locate, entries, encode, board);
  const job: Job = {
    operation,
    opening: '{"items":[',
    target: operation.path,
    deadline,
    signal,
    headers: { ...key, "Content-Type": "application/json" },
    repeatable: "Idempotency-Key" in key,
    read: STRONG,
    // An item sent again could overtake another one with the same URN.
    independent: new Set(items.map((item) => item.text)).size === items.length,
    hasCallersKey: typeof options.idempotencyKey === "string",
    ordered: options.ordered !== false,
  };
  const sent = byIndex(items, entries.length);
  await run(core, job, items, board);
  const ok: WriteResult[] = [];
  const missing: Urn[] = [];
  const missingKeys: string[] = [];
  const failed: BatchFailure[] = [];
  for (const [index, outcome] of board.outcomes.entries()) {
    const found = itemOf(outcome);
    const urn = sent[index]?.urn;
    const name = sent[index]?.name ?? null;
    if (urn !== undefined && found?.version !== undefined && found.error === undefined) {
      ok.push({ urn, version: found.version, created: null, replayed: false, ...(name !== null && { name }) });
    } else if (urn !== undefined && operation === OPERATIONS.batchDelete && meansAbsent(codeOf(outcome))) {
      missing.push(urn);
      missingKeys.push(name ?? urn.uuid);
    } else {
      failed.push(board.failure(index, (entries[index] as Entry).name, urn?.toString()));
    }
  }
  return new BatchResult(ok, missing, failed, entries.length, missingKeys, board.unordered.size === 0);
}

/** Name and encode each item; one that cannot be is its own failure. */
function collect(
  locate: Locate,
  entries: readonly Entry[],
  encode: (address: Address, entry: Entry) => string,
  board: BatchState,
): Item[] {
  const items: Item[] = [];
  for (const [index, entry] of entries.entries()) {
    let text = String(entry.name);
    try {
      const address = locate(entry.name);
      const { urn, name } = address;
      text = urn.toString();
      const encoded = encode(address, entry);
      items.push({ index, urn, name, text, hash: keyHalves(urn.uuid), encoded, bytes: utf8Length(encoded) });
    } catch (error) {
      const isItems =
        error instanceof InvalidUrnError || error instanceof EncodingError || error instanceof ConfigurationError;
      if (!isItems) {
        throw error;
      }
      board.note(index, new BatchFailure(index, text, error), undefined);
    }
  }
  return items;
}

/** Send all items; throws if no request got a response. */
async function run(core: Core, job: Job, items: readonly Item[], board: BatchState): Promise<void> {
  const { router, world } = core;
  if (items.length > 0 && router.wantsTopology) {
    core.checkOpen();
    await core.topology.load(Math.min(job.deadline - world.clock(), TOPOLOGY_TIMEOUT_MS), job.signal);
  }
  if (items.length === 0) {
    return;
  }
  let isConcurrent =
    job.operation.idempotent || (job.independent && job.ordered === false && job.hasCallersKey !== true);
  const requests = isConcurrent ? requestsByNode(core, job, items) : requestsInOrder(items);
  while (requests.length > 0) {
    await runRounds(core, job, requests.splice(0, isConcurrent ? requests.length : 1), board);
    isConcurrent =
      job.independent &&
      requests.every((request) => request.items.every((item) => board.unordered.has(collectionOf(item))));
  }
  const [first] = board.errors;
  if (!board.hasResponse && first !== undefined) {
    // That is the call's failure, not the items'. An unknown outcome is reported first.
    throw board.errors.find(isInDoubt) ?? first;
  }
}

/** Rounds: everything once, then what may be tried again. */
async function runRounds(core: Core, job: Job, first: readonly BatchRequest[], board: BatchState): Promise<void> {
  const { world } = core;
  const policy = core.options.retry;
  let retries = 0;
  let requests = first;
  let pending = first.flatMap(({ items }) => items);
  for (let round = 0; pending.length > 0; round++) {
    const asked = pending;
    // What a replica could not answer is asked of the leaders, however often.
    const jobOfRound = round === 0 ? job : { ...job, toLeader: true };
    if (round > 0 && job.operation.idempotent) {
      requests = requestsByNode(core, jobOfRound, pending);
    }
    const sent = await concurrently(
      requests.map((request) => () => inSequence(core, jobOfRound, [request])),
      core.options.parallel,
    );
    const failed = sent.map((one) => ({ one, again: settle(job, one, board) })).filter(({ again }) => again.length > 0);
    pending = failed.flatMap(({ again }) => again);
    requests = failed.map(({ one, again }) =>
      keepsKey(job, one) ? { ...one.request, isResent: true } : { items: again, part: String(round + 1), node: null },
    );
    if (pending.length < asked.length && pending.every((item) => board.code(item) === NO_FAULT)) {
      // The answer was full: what is left is asked for at once, and is no retry.
      continue;
    }
    retries++;
    const waitMs = policy.waitMs(retries, board.retryAfterMs(pending), world.uniform);
    const late = world.clock() + waitMs >= job.deadline;
    if (retries > policy.retriesMax || late || !core.options.budget.spend()) {
      return;
    }
    if (pending.some((item) => MOVED_CODES.has(board.code(item)))) {
      core.topology.refreshWanted();
    }
    await world.sleep(waitMs, job.signal);
    if (core.isClosed) {
      // The other items were answered, and these keep what was said of them.
      return;
    }
  }
}

function isInDoubt(error: ThemisError): boolean {
  return (error instanceof CallError || error instanceof ClientClosedError) && error.outcomeUnknown;
}

/** Run tasks, at most so many at once; throws what the first of them threw, once all have ended. */
async function concurrently<T>(tasks: readonly (() => Promise<T[]>)[], parallel: number): Promise<T[]> {
  const found: T[][] = [];
  let next = 0;
  const work = async (): Promise<void> => {
    for (let task = next++; task < tasks.length; task = next++) {
      found[task] = await (tasks[task] as () => Promise<T[]>)();
    }
  };
  const workers = await Promise.allSettled(Array.from({ length: Math.min(parallel, tasks.length) }, work));
  for (const worker of workers) {
    if (worker.status === "rejected") {
      throw worker.reason;
    }
  }
  return found.flat();
}

/** Note what became of each item; returns those to send again. */
function settle(job: Job, sent: Sent, board: BatchState): Item[] {
  const { request, outcomes, answer, error } = sent;
  const again: Item[] = [];
  const isUnordered = sent.ordered === false && !job.operation.idempotent;
  const mayRetryUnknown = job.operation.idempotent || keepsKey(job, sent);
  board.unordered = new Set();
  for (const [place, item] of request.items.entries()) {
    const outcome = outcomes[place] as Outcome;
    if (request.isResent === true && !isTransient(board.outcomes[item.index])) {
      continue;
    }
    // That a retry failed does not resolve an unknown outcome.
    if ((error === undefined && !isTransient(outcome)) || board.code(item) !== UNKNOWN) {
      board.note(item.index, outcome, answer);
    }
    if (isUnordered && outcome.error === undefined) {
      board.unordered.add(collectionOf(item));
    }
    if (isTransient(outcome) && job.independent && (mayRetryUnknown || codeOf(outcome) !== UNKNOWN)) {
      again.push(item);
    }
  }
  if (error === undefined) {
    board.hasResponse = true;
  } else {
    board.errors.push(error);
  }
  return again;
}

/** Whether a write must be retried whole: the caller may repeat it, or an earlier attempt may have written. */
function keepsKey(job: Job, { request, answer }: Sent): boolean {
  const wasRepeated = request.isResent === true || (answer?.attempts ?? 0) > 1;
  return job.hasCallersKey === true || (job.repeatable && wasRepeated);
}

function isTransient(outcome: Outcome | undefined): boolean {
  return itemOf(outcome)?.error?.retryable === true;
}

function collectionOf(item: Item): string {
  return item.text.slice(0, -UUID_CHARS);
}

function itemOf(outcome: Outcome | undefined): BatchItem | undefined {
  return outcome instanceof BatchFailure ? undefined : outcome;
}

function codeOf(outcome: Outcome | undefined): string {
  return itemOf(outcome)?.error?.code ?? "";
}

function byIndex(items: readonly Item[], asked: number): (Item | undefined)[] {
  const found = new Array<Item | undefined>(asked);
  for (const item of items) {
    found[item.index] = item;
  }
  return found;
}

function condition(ifMatch: number | undefined): string {
  if (ifMatch === undefined) {
    return "";
  }
  if (!Number.isSafeInteger(ifMatch) || ifMatch < 0 || ifMatch > VERSION_MAX) {
    throw new ConfigurationError(`ifMatch is a version, or 0 for "must not exist", not ${String(ifMatch)}`);
  }
  return `,"if_match":${String(ifMatch)}`;
}

function putEntries(items: PutItems<string | Urn>): Entry[] {
  if (isIterable(items)) {
    return listed(items as Iterable<unknown>, (item): Entry => {
      if (!Array.isArray(item) || (item.length !== 2 && item.length !== 3)) {
        throw new ConfigurationError("an item to put is [uuid, document] or [uuid, document, ifMatch]");
      }
      const [name, document, ifMatch] = item as [string | Urn, object, number | undefined];
      return { name, document, ifMatch };
    });
  }
  // What is awaited too late, an async iterator, or a Urn has no entries: that would be an empty batch.
  const prototype: unknown = Object.getPrototypeOf(items);
  if (prototype !== null && Object.getPrototypeOf(prototype) !== null) {
    throw new ConfigurationError("a batch of writes is an object of documents by uuid, a Map, or a list of tuples");
  }
  return Object.entries(items as Readonly<Record<string, Document>>).map(([name, document]) => ({ name, document }));
}

function listed<T>(items: Iterable<T>, entry: (item: T) => Entry): Entry[] {
  // A string is an iterable of strings: 36 one-letter uuids are never what was meant.
  if (!isIterable(items)) {
    throw new ConfigurationError("a batch takes a list, not a single name");
  }
  return Array.from(items, entry);
}

function isIterable(items: unknown): boolean {
  if (typeof items !== "object" || items === null) {
    throw new ConfigurationError("a batch takes a list, not a single name");
  }
  return Symbol.iterator in items;
}
