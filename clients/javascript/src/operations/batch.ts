/**
 * Batch reads and writes.
 *
 * Items are packed into requests below the server's limits, and their outcomes returned in request order. A batch is not
 * a transaction: each item succeeds or fails on its own, and `BatchResult` reports failures instead of throwing them.
 *
 * Only one request sees whole transactions, so a strong read is one, or else its requests share the snapshot of a
 * read-only transaction. Other reads are sent concurrently. Writes are sent one request at a time, until a response shows
 * that no constraint makes their order matter.
 *
 * Items with transient errors (no leader, moved to another shard, response too large) are retried within the same
 * deadline. If their request's idempotency key may be used more than once, the whole request is resent under it: an item
 * that is sent under two keys can be written twice.
 */

import type { BatchItem } from "../_generated/models.js";
import { type Operation, OPERATIONS } from "../_generated/operations.js";
import { apiError, leavesOutcomeOpen, rulesOutEarlierWrite } from "../base/error_classes.js";
import { ConfigurationError, EncodingError, InvalidUrnError, type ThemisError, TooLargeError } from "../base/errors.js";
import { invalidArgument } from "../base/validation.js";
import { keyHeader, limitsOf, reportWrite, withQuery, writeOf } from "../core/calls.js";
import { type CallReply, type ClientCore, TOPOLOGY_TIMEOUT_MS } from "../core/core.js";
import type { BatchPutOptions, DataWriteOptions, OnWriteOption, ReadOptions, WriteInfo } from "../core/options.js";
import { RetryLimiter } from "../core/retry_limiter.js";
import type { Urn } from "../keys/urn.js";
import { STRONG } from "../routing/consistency.js";
import type { DecimalDecoding } from "../values/exact_json_reader.js";
import type { Address, DocumentKey, KeyResolver } from "./addresses.js";
import {
  type BatchJob,
  type BatchRequest,
  type EncodedItem,
  type ItemOutcome,
  type RequestOutcome,
  requestsByNode,
  requestsInOrder,
  sendSequentially,
  splitBySize,
} from "./batch_requests.js";
import { BatchFailure, BatchGetResult, type BatchPlace, BatchResult, hasUnknownOutcome } from "./batch_result.js";
import { checkVersion, type Document, isNotFoundCode, type Version, type WriteResult } from "./entities.js";
import { encodeEntity, keyText, withKey } from "./system_attributes.js";
import { openSnapshot, release } from "./transaction_tokens.js";

const MOVED_CODES: ReadonlySet<string> = new Set(["wrong_shard", "no_leader", "node_unreachable", "stale_epoch"]);
const OUTCOME_UNKNOWN_CODE = "outcome_unknown";
const RESPONSE_LIMIT_CODE = "batch_response_limit";

/** A key, its document, and optionally the expected version (0 means "must not exist"). */
export type PutItem<N = string, T = object> =
  readonly [name: N, document: T] | readonly [name: N, document: T, ifMatch: Version | undefined];

/** The input of `batchPut`: an object or a Map of documents by key, or an iterable of tuples. */
export type PutItems<N = string, T = object> = Readonly<Record<string, T>> | Iterable<PutItem<N, T>>;

/** A key to delete, optionally with the expected version. */
export type DeleteItem<N = string> = N | readonly [name: N, ifMatch: Version | undefined];

/** Returns the resolver for the keys of a batch. */
export type ResolverFactory = (names: readonly DocumentKey[]) => KeyResolver | Promise<KeyResolver>;

/** The settings of a write that do not depend on its items. */
type WriteJob = Omit<BatchJob, "independent">;

/** One input item. */
interface Entry {
  readonly name: DocumentKey;
  readonly document?: object;
  readonly ifMatch?: Version | undefined;
}

/** An item whose key has been resolved and whose document has been encoded. */
export interface EncodedPut {
  readonly address: Address;
  readonly json: string;
  readonly ifMatch: Version | undefined;
}

/** The latest outcome of each item, and the response that reported it. */
class BatchState {
  readonly keys: readonly DocumentKey[];
  readonly outcomes: (ItemOutcome | undefined)[];
  /** The errors of whole requests. */
  readonly errors: ThemisError[] = [];
  hasResponse = false;
  /** The collections that, by the latest response, can be written in any order. */
  unordered = new Set<string>();
  /** The items that an attempt may have written, whatever a later one says. */
  readonly inDoubt = new Set<number>();
  /** The writes that the server has acknowledged, by id. */
  readonly writes = new Map<string, WriteInfo>();
  readonly #replies: (CallReply | undefined)[];

  constructor(keys: readonly DocumentKey[]) {
    this.keys = keys;
    this.outcomes = new Array<undefined>(keys.length);
    this.#replies = new Array<undefined>(keys.length);
  }

  record(index: number, outcome: ItemOutcome, reply: CallReply | undefined): void {
    this.outcomes[index] = outcome;
    this.#replies[index] = reply;
  }

  write(index: number): WriteInfo | undefined {
    return this.writes.get(this.#replies[index]?.response.headers["themis-write-id"] ?? "");
  }

  code(item: EncodedItem): string {
    return codeOf(this.outcomes[item.index]);
  }

  /** The longest retry delay that the server requested for these items. */
  retryAfterMs(items: readonly EncodedItem[]): number | null {
    const requested = items.flatMap((item) => itemOf(this.outcomes[item.index])?.error?.retry_after_s ?? []);
    return requested.length === 0 ? null : Math.max(...requested) * 1000;
  }

  /** Builds the failure of an item. */
  failure(index: number, urn = String(this.keys[index])): BatchFailure {
    const outcome = this.outcomes[index];
    const key = String(this.keys[index]);
    if (outcome instanceof BatchFailure) {
      return new BatchFailure(index, outcome.urn, outcome.error, key);
    }
    const reply = this.#replies[index];
    const error = outcome?.error;
    const outcomeUnknown =
      error === undefined
        ? reply?.isWrite === true
        : this.inDoubt.has(index) && !rulesOutEarlierWrite(error.status, { ...error });
    const details = { attempts: reply?.attempts ?? 0, requestId: reply?.requestId ?? "-", outcomeUnknown };
    if (error === undefined) {
      const problem = { title: "Malformed item", detail: "the item has neither a result nor an error" };
      return new BatchFailure(index, urn, apiError(200, problem, details), key);
    }
    return new BatchFailure(index, urn, apiError(error.status, { ...error }, details), key);
  }
}

/** Reads a batch. `snapshot` is the token of a read-only transaction. */
export async function batchGet(
  core: ClientCore,
  resolverFor: ResolverFactory,
  names: Iterable<DocumentKey>,
  options: ReadOptions,
  snapshot?: string,
  decimals?: DecimalDecoding,
): Promise<BatchGetResult> {
  const operation = OPERATIONS.batchGet;
  const entries = toEntries(names, (name): Entry => ({ name }));
  const { timeoutMs, signal } = limitsOf(core, options);
  const read = core.options.read.withOverrides(options);
  const deadline = core.runtime.clock() + timeoutMs;
  const state = new BatchState(entries.map(({ name }) => name));
  const locate = await resolverFor(state.keys);
  const job: BatchJob = {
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
    decimals,
    // An item sent again would be read from another snapshot.
    independent: !read.isSnapshot,
  };
  const items = encodeItems(locate, entries, ({ urn }) => `"${urn.toString()}"`, state);
  const sent = byIndex(items, entries.length);
  if (snapshot !== undefined || read.isSnapshot || read.anyReplica || items.length < 2) {
    await run(core, job, items, state);
  } else if (!(await readInOneRequest(core, job, items, state))) {
    await readInSnapshot(core, job, items, state);
  }
  const absent = items.filter((item) => isNotFoundCode(state.code(item)));
  return new BatchGetResult(
    state.outcomes.map((outcome, index): BatchPlace => {
      const found = itemOf(outcome);
      const urn = sent[index]?.urn;
      if (urn !== undefined && found?.version !== undefined && found.doc !== undefined) {
        const { version, doc, name = null } = found;
        return {
          urn,
          version,
          doc: withKey(doc, name ?? urn.uuid, version),
          name,
          role: null,
          lagMs: null,
          node: null,
        };
      }
      // As in get(), a missing collection or namespace counts as a missing entity.
      const isAbsent = urn !== undefined && isNotFoundCode(codeOf(outcome));
      return isAbsent ? urn : state.failure(index, urn?.toString());
    }),
    absent.map(({ name, urn }) => name ?? urn.uuid),
  );
}

/** Returns false if the request or its response is too large. */
async function readInOneRequest(
  core: ClientCore,
  job: BatchJob,
  items: readonly EncodedItem[],
  state: BatchState,
): Promise<boolean> {
  if (splitBySize(items).length > 1) {
    return false;
  }
  try {
    await run(core, { ...job, isWhole: true }, items, state);
  } catch (error) {
    if (error instanceof TooLargeError) {
      return false;
    }
    throw error;
  }
  return !items.some((item) => state.code(item) === RESPONSE_LIMIT_CODE);
}

async function readInSnapshot(
  core: ClientCore,
  job: BatchJob,
  items: readonly EncodedItem[],
  state: BatchState,
): Promise<void> {
  const timeout = Math.max(job.deadline - core.runtime.clock(), 1);
  const token = await openSnapshot(core, job.signal === undefined ? { timeout } : { timeout, signal: job.signal });
  state.hasResponse = false;
  state.errors.length = 0;
  try {
    await run(core, { ...job, headers: { ...job.headers, "Themis-Transaction": token } }, items, state);
  } finally {
    await release(core, token);
  }
}

/** Writes a batch. */
export async function batchPut(
  core: ClientCore,
  resolverFor: ResolverFactory,
  items: PutItems<DocumentKey>,
  options: BatchPutOptions,
): Promise<BatchResult<WriteResult>> {
  return write(core, OPERATIONS.batchPut, resolverFor, putEntries(items), options, (address, { document, ifMatch }) =>
    putItem({ address, json: encodeEntity(document, address), ifMatch }),
  );
}

/** Writes a batch that is already encoded. */
export async function putEncoded(
  core: ClientCore,
  puts: readonly EncodedPut[],
  options: BatchPutOptions,
  writerSchema: string | undefined,
): Promise<BatchResult<WriteResult>> {
  const job = { ...writeJob(core, OPERATIONS.batchPut, options), writerSchema };
  const items = puts.map((put, index) => ({
    index,
    urn: put.address.urn,
    name: put.address.name,
    encoded: putItem(put),
  }));
  return runWrites(core, job, items, new BatchState(items.map(keyText)), options);
}

function putItem({ address: { urn, name }, json, ifMatch }: EncodedPut): string {
  const nameField = name === null ? "" : `,"name":${JSON.stringify(name)}`;
  return `{"urn":"${urn.toString()}"${nameField},"doc":${json}${condition(ifMatch)}}`;
}

/** Deletes a batch. */
export async function batchDelete(
  core: ClientCore,
  resolverFor: ResolverFactory,
  items: Iterable<DeleteItem<DocumentKey>>,
  options: DataWriteOptions,
): Promise<BatchResult<WriteResult>> {
  const entries = toEntries(items, (item): Entry => {
    // No `instanceof Urn`: the key may come from another copy of this package (ESM and CommonJS).
    const [name, ifMatch] = Array.isArray(item) ? (item as [DocumentKey, Version | undefined]) : [item as DocumentKey];
    return { name, ifMatch };
  });
  return write(core, OPERATIONS.batchDelete, resolverFor, entries, options, ({ urn }, { ifMatch }) => {
    return `{"urn":"${urn.toString()}"${condition(ifMatch)}}`;
  });
}

async function write(
  core: ClientCore,
  operation: Operation,
  resolverFor: ResolverFactory,
  entries: readonly Entry[],
  options: BatchPutOptions,
  encode: (address: Address, entry: Entry) => string,
): Promise<BatchResult<WriteResult>> {
  const job = writeJob(core, operation, options);
  const state = new BatchState(entries.map(({ name }) => name));
  const locate = await resolverFor(state.keys);
  return runWrites(core, job, encodeItems(locate, entries, encode, state), state, options);
}

function writeJob(core: ClientCore, operation: Operation, options: BatchPutOptions): WriteJob {
  const { timeoutMs, signal } = limitsOf(core, options);
  const deadline = core.runtime.clock() + timeoutMs;
  const key = keyHeader(core, options.idempotencyKey);
  return {
    operation,
    opening: '{"items":[',
    target: operation.path,
    deadline,
    signal,
    headers: { ...key, "Content-Type": "application/json" },
    repeatable: "Idempotency-Key" in key,
    read: STRONG,
    hasCallersKey: typeof options.idempotencyKey === "string",
    ordered: options.ordered !== false,
  };
}

async function runWrites(
  core: ClientCore,
  job: WriteJob,
  items: readonly EncodedItem[],
  state: BatchState,
  options: OnWriteOption,
): Promise<BatchResult<WriteResult>> {
  const sent = byIndex(items, state.keys.length);
  try {
    // An item sent again could overtake another one with the same URN.
    await run(core, { ...job, independent: areDistinct(items) }, items, state);
  } finally {
    state.writes.forEach((acknowledged) => {
      reportWrite(options, acknowledged);
    });
  }
  const ok: WriteResult[] = [];
  const missing: Urn[] = [];
  const missingKeys: string[] = [];
  const failed: BatchFailure[] = [];
  for (const [index, outcome] of state.outcomes.entries()) {
    const found = itemOf(outcome);
    const urn = sent[index]?.urn;
    const name = sent[index]?.name ?? null;
    if (urn !== undefined && found?.version !== undefined && found.error === undefined) {
      const { version } = found;
      ok.push({
        urn,
        version,
        created: null,
        replayed: false,
        ...(name !== null && { name }),
        ...state.write(index),
      });
    } else if (urn !== undefined && job.operation === OPERATIONS.batchDelete && isNotFoundCode(codeOf(outcome))) {
      missing.push(urn);
      missingKeys.push(name ?? urn.uuid);
    } else {
      failed.push(state.failure(index, urn?.toString()));
    }
  }
  return new BatchResult(ok, missing, failed, state.keys.length, missingKeys, state.unordered.size === 0);
}

/** Resolves and encodes the items. An invalid item fails without affecting the others. */
function encodeItems(
  locate: KeyResolver,
  entries: readonly Entry[],
  encode: (address: Address, entry: Entry) => string,
  state: BatchState,
): EncodedItem[] {
  const items: EncodedItem[] = [];
  for (const [index, entry] of entries.entries()) {
    let address: Address | undefined;
    try {
      address = locate(entry.name);
      items.push({ index, urn: address.urn, name: address.name, encoded: encode(address, entry) });
    } catch (error) {
      const isItemError =
        error instanceof InvalidUrnError || error instanceof EncodingError || error instanceof ConfigurationError;
      if (!isItemError) {
        throw error;
      }
      state.record(index, new BatchFailure(index, String(address?.urn ?? entry.name), error), undefined);
    }
  }
  return items;
}

/** Send all items; throws if no request got a response. */
async function run(core: ClientCore, job: BatchJob, items: readonly EncodedItem[], state: BatchState): Promise<void> {
  const { router, runtime } = core;
  if (items.length > 0 && router.needsTopology) {
    core.checkOpen();
    await core.topology.load(Math.min(job.deadline - runtime.clock(), TOPOLOGY_TIMEOUT_MS), job.signal);
  }
  if (items.length === 0) {
    return;
  }
  let isConcurrent =
    job.operation.idempotent || (job.independent && job.ordered === false && job.hasCallersKey !== true);
  const requests = isConcurrent ? requestsByNode(core, job, items) : requestsInOrder(items);
  while (requests.length > 0) {
    await runRounds(core, job, requests.splice(0, isConcurrent ? requests.length : 1), state);
    isConcurrent =
      job.independent &&
      requests.every((request) => collectionsOf(request.items).every((name) => state.unordered.has(name)));
  }
  const [first] = state.errors;
  if (!state.hasResponse && first !== undefined) {
    // The whole call failed. An unknown outcome takes precedence over other errors.
    throw state.errors.find(hasUnknownOutcome) ?? first;
  }
}

/** Sends every request once, then retries the items with transient errors. */
async function runRounds(
  core: ClientCore,
  job: BatchJob,
  first: readonly BatchRequest[],
  state: BatchState,
): Promise<void> {
  const { runtime } = core;
  const limiter = new RetryLimiter(core, job.operation);
  let requests = first;
  let pending = first.flatMap(({ items }) => items);
  for (let round = 0; pending.length > 0; round++) {
    const requested = pending;
    const began = runtime.clock();
    // Retries always go to the leaders.
    const jobOfRound = round === 0 ? job : { ...job, toLeader: true };
    if (round > 0 && job.operation.idempotent) {
      requests = requestsByNode(core, jobOfRound, pending);
    }
    const sent = await concurrently(
      requests.map((request) => () => sendSequentially(core, jobOfRound, [request])),
      core.options.parallel,
    );
    const failed = sent
      .map((result) => ({ result, retryable: recordOutcomes(job, result, state, limiter) }))
      .filter(({ retryable }) => retryable.length > 0);
    pending = failed.flatMap(({ retryable }) => retryable);
    requests = failed.map(({ result, retryable }) =>
      keepsKey(job, result, limiter)
        ? { ...result.request, isResent: true }
        : { items: retryable, part: String(round + 1), node: null },
    );
    if (job.isWhole === true && pending.some((item) => state.code(item) === RESPONSE_LIMIT_CODE)) {
      return;
    }
    if (pending.length < requested.length && pending.every((item) => state.code(item) === RESPONSE_LIMIT_CODE)) {
      // The response hit its size limit. Fetching the rest does not count as a retry.
      continue;
    }
    const codes = pending.map((item) => state.code(item));
    const waitMs = limiter.nextWaitMs(codes, state.retryAfterMs(pending), began, job.deadline);
    if (waitMs === null) {
      return;
    }
    if (codes.some((code) => MOVED_CODES.has(code))) {
      core.topology.requestRefresh();
    }
    await runtime.sleep(waitMs, job.signal);
    if (core.isClosed) {
      // The pending items keep their last error.
      return;
    }
    if (job.isWhole === true && pending.length > 0) {
      pending = requested;
    }
  }
}

/** Runs tasks with bounded concurrency. An error is thrown only after all workers have finished. */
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

/** Records the outcome of each item, and returns the items to retry. */
function recordOutcomes(job: BatchJob, sent: RequestOutcome, state: BatchState, limiter: RetryLimiter): EncodedItem[] {
  const { request, outcomes, reply, error } = sent;
  const retryable: EncodedItem[] = [];
  const isUnordered = sent.ordered === false && !job.operation.idempotent;
  const mayRetryUnknown = job.operation.idempotent || keepsKey(job, sent, limiter);
  const succeeded: EncodedItem[] = [];
  for (const [index, item] of request.items.entries()) {
    const outcome = outcomes[index] as ItemOutcome;
    if (request.isResent === true && !isTransient(state.outcomes[item.index])) {
      continue;
    }
    // A failed retry does not resolve an unknown outcome.
    if ((error === undefined && !isTransient(outcome)) || !state.inDoubt.has(item.index)) {
      state.record(item.index, outcome, reply);
    }
    if (outcome.error === undefined) {
      succeeded.push(item);
    } else if (!job.operation.idempotent && mayHaveWritten(outcome, reply)) {
      state.inDoubt.add(item.index);
    }
    if (isTransient(outcome) && job.independent && (mayRetryUnknown || codeOf(outcome) !== OUTCOME_UNKNOWN_CODE)) {
      retryable.push(item);
    }
  }
  const acknowledged = reply !== undefined && succeeded.length > 0 ? writeOf(reply) : undefined;
  if (acknowledged !== undefined) {
    state.writes.set(acknowledged.writeId, acknowledged);
  }
  state.unordered = new Set(isUnordered ? collectionsOf(succeeded) : []);
  if (error === undefined) {
    state.hasResponse = true;
  } else {
    state.errors.push(error);
  }
  return retryable;
}

function mayHaveWritten(outcome: ItemOutcome, reply: CallReply | undefined): boolean {
  return outcome instanceof BatchFailure
    ? hasUnknownOutcome(outcome.error)
    : reply?.isInDoubt === true || leavesOutcomeOpen(outcome.error?.status ?? 0);
}

/** Whether a write must be retried whole: the caller may repeat it, or an earlier attempt may have written. */
function keepsKey(job: BatchJob, { request, reply, outcomes }: RequestOutcome, limiter: RetryLimiter): boolean {
  const wasRepeated = request.isResent === true || (reply?.attempts ?? 0) > 1;
  const isInDoubt =
    limiter.hasUnlimitedFailover && outcomes.some((outcome) => codeOf(outcome) === OUTCOME_UNKNOWN_CODE);
  return job.hasCallersKey === true || (job.repeatable && (wasRepeated || isInDoubt));
}

function isTransient(outcome: ItemOutcome | undefined): boolean {
  return itemOf(outcome)?.error?.retryable === true;
}

/** The collections of the items, once for each run of neighbours. */
function collectionsOf(items: readonly EncodedItem[]): string[] {
  const names: string[] = [];
  let last: Urn | undefined;
  for (const { urn } of items) {
    if (urn.collection !== last?.collection || urn.namespace !== last.namespace || urn.model !== last.model) {
      names.push(`${urn.model}:${urn.namespace}:${urn.collection}`);
    }
    last = urn;
  }
  return names;
}

/** Whether no URN occurs twice. The UUIDs alone usually decide. */
function areDistinct(items: readonly EncodedItem[]): boolean {
  return (
    new Set(items.map(({ urn }) => urn.uuid)).size === items.length ||
    new Set(items.map(({ urn }) => urn.toString())).size === items.length
  );
}

function itemOf(outcome: ItemOutcome | undefined): BatchItem | undefined {
  return outcome instanceof BatchFailure ? undefined : outcome;
}

function codeOf(outcome: ItemOutcome | undefined): string {
  return itemOf(outcome)?.error?.code ?? "";
}

function byIndex(items: readonly EncodedItem[], requested: number): (EncodedItem | undefined)[] {
  const found = new Array<EncodedItem | undefined>(requested);
  for (const item of items) {
    found[item.index] = item;
  }
  return found;
}

function condition(ifMatch: Version | undefined): string {
  return ifMatch === undefined ? "" : `,"if_match":${String(checkVersion(ifMatch, "ifMatch", 0))}`;
}

function putEntries(items: PutItems<DocumentKey>): Entry[] {
  if (isIterable(items)) {
    return toEntries(items as Iterable<unknown>, (item): Entry => {
      if (!Array.isArray(item) || (item.length !== 2 && item.length !== 3)) {
        throw new ConfigurationError("each batchPut item must be [key, document] or [key, document, ifMatch]");
      }
      const [name, document, ifMatch] = item as [DocumentKey, object, Version | undefined];
      return { name, document, ifMatch };
    });
  }
  // A promise, an async iterator or a Urn has no entries, and would pass as an empty batch.
  const prototype: unknown = Object.getPrototypeOf(items);
  if (prototype !== null && Object.getPrototypeOf(prototype) !== null) {
    throw invalidArgument("items", "an object of documents by key, a Map, or an array of tuples", items);
  }
  return Object.entries(items as Readonly<Record<string, Document>>).map(([name, document]) => ({ name, document }));
}

function toEntries<T>(items: Iterable<T>, entry: (item: T) => Entry): Entry[] {
  // Rejects strings too, which would be iterated character by character.
  if (!isIterable(items)) {
    throw invalidArgument("a batch", "an array or another iterable", items);
  }
  return Array.from(items, entry);
}

function isIterable(items: unknown): boolean {
  if (typeof items !== "object" || items === null) {
    throw invalidArgument("a batch", "an array or another iterable", items);
  }
  return Symbol.iterator in items;
}
