/** Splits the items of a batch into requests, derives their idempotency keys, and sends them. */

import type { BatchItem } from "../_generated/models.js";
import type { Operation } from "../_generated/operations.js";
import { isBatchResponse } from "../_generated/shapes.js";
import { ThemisError, TimeoutError, TooLargeError } from "../base/errors.js";
import { decodeReply } from "../core/calls.js";
import { type CallReply, type ClientCore, perform } from "../core/core.js";
import { keyHalves } from "../keys/placement.js";
import type { Urn } from "../keys/urn.js";
import { hashText, xxh64Halves } from "../keys/xxh64.js";
import { utf8Length } from "../platform/platform.js";
import type { ReadConsistency } from "../routing/consistency.js";
import type { Endpoint } from "../transport/message.js";
import type { DecimalDecoding } from "../values/exact_json_reader.js";
import { BatchFailure } from "./batch_result.js";

const BATCH_ITEMS_MAX = 10_000;
const BATCH_BYTES_MAX = 8 * 1024 * 1024;
// Room for the JSON around the items: `{"items":[`, a writer schema and `]}`.
const ENVELOPE_BYTES = 65 * 1024;
const UTF8_BYTES_PER_UNIT_MAX = 3;
const KEY_CHARS_MAX = 255;

/** An encoded batch item with its input index. */
export interface EncodedItem {
  readonly index: number;
  readonly urn: Urn;
  readonly name: string | null;
  readonly encoded: string;
}

/** The server's result for an item, or a client-side failure. */
export type ItemOutcome = BatchItem | BatchFailure;

/** Settings shared by all requests of one batch. */
export interface BatchJob {
  readonly operation: Operation;
  /** The JSON that precedes the first item. */
  readonly opening: string;
  readonly target: string;
  readonly deadline: number;
  readonly signal: AbortSignal | undefined;
  readonly headers: Readonly<Record<string, string>>;
  readonly repeatable: boolean;
  readonly read: ReadConsistency;
  /** Whether item order is irrelevant, so that requests may run concurrently and items may be retried. */
  readonly independent: boolean;
  /** Whether to route to leaders, because replicas could not serve the remaining items. */
  readonly toLeader?: boolean;
  /** Whether one request reads all items, also when only some are retried. */
  readonly isWhole?: boolean;
  /** Overrides the client's decoding of decimals. */
  readonly decimals?: DecimalDecoding | undefined;
  readonly writerSchema?: string | undefined;
  readonly hasCallersKey?: boolean;
  readonly ordered?: boolean;
}

/** The result of one request: an outcome per item, and the error if the whole request failed. */
export interface RequestOutcome {
  readonly request: BatchRequest;
  readonly outcomes: readonly ItemOutcome[];
  readonly error?: ThemisError;
  readonly reply?: CallReply;
  readonly ordered?: boolean;
}

/** The items of one request. */
export interface BatchRequest {
  readonly items: readonly EncodedItem[];
  /** Suffix of the request's idempotency key; null uses the batch's key unchanged. */
  readonly part: string | null;
  /** The preferred node; null lets the router choose. */
  readonly node: Endpoint | null;
  readonly isResent?: boolean;
}

/** Groups reads, or unordered writes, by node and splits the groups into requests. */
export function requestsByNode(core: ClientCore, job: BatchJob, items: readonly EncodedItem[]): BatchRequest[] {
  if (job.read.isSnapshot || job.isWhole === true) {
    // Each request reads its own state.
    return [{ items, part: null, node: null }];
  }
  const groups = groupByNode(core, items, job.read.anyReplica && job.toLeader !== true);
  return groups.flatMap((group) =>
    splitBySize(group.items).map((chunk) => ({ items: chunk, part: "0", node: group.node })),
  );
}

/** Splits writes by size only, so that a repeated batch has the same requests under any topology. */
export function requestsInOrder(items: readonly EncodedItem[]): BatchRequest[] {
  const chunks = splitBySize(items);
  return chunks.map((chunk) => ({ items: chunk, part: chunks.length > 1 ? "0" : null, node: null }));
}

/** Sends requests sequentially, continuing after failures. */
export async function sendSequentially(
  core: ClientCore,
  job: BatchJob,
  requests: readonly BatchRequest[],
): Promise<RequestOutcome[]> {
  const results: RequestOutcome[] = [];
  for (const request of requests) {
    try {
      results.push(...(await send(core, job, request)));
    } catch (error) {
      if (!(error instanceof ThemisError)) {
        throw error;
      }
      const outcomes = request.items.map((item) => new BatchFailure(item.index, item.urn.toString(), error));
      results.push({ request, outcomes, error });
    }
  }
  return results;
}

/** The items routed to one node; `node` is null if it is unknown. */
interface Group {
  readonly node: Endpoint | null;
  readonly items: EncodedItem[];
}

/** Groups items by node rather than by shard, since one request can cover all shards of a node. */
function groupByNode(core: ClientCore, items: readonly EncodedItem[], isNear: boolean): Group[] {
  const { view } = core.router;
  if (view === null || !core.router.isCluster) {
    return [{ node: null, items: [...items] }];
  }
  const byUrl = new Map<string, Group>();
  const byShard = new Map<string, Group>();
  for (const item of items) {
    const shardId = view.shardOf(core.placements.get(item.urn.namespace)?.hash ?? keyHalves(item.urn.uuid));
    let group = byShard.get(shardId);
    if (group === undefined) {
      const node = (isNear ? nearbyReplica(core, shardId, byUrl) : null) ?? core.router.leaderOf(shardId);
      const url = node?.url ?? "";
      group = byUrl.get(url) ?? { node, items: [] };
      byUrl.set(url, group);
      byShard.set(shardId, group);
    }
    group.items.push(item);
  }
  return [...byUrl.values()];
}

/** A nearby replica of a shard, or null. Prefers nodes that are already in use, to minimize requests. */
function nearbyReplica(core: ClientCore, shardId: string, inUse: ReadonlyMap<string, unknown>): Endpoint | null {
  const nearest = core.router.nearest(shardId);
  const random = nearest[Math.floor(core.runtime.uniform() * nearest.length)];
  return nearest.find(({ url }) => inUse.has(url)) ?? random ?? null;
}

/** Splits at 10,000 items or 8 MiB. An oversized item gets its own request, so that only it is rejected. */
export function splitBySize(items: readonly EncodedItem[]): (readonly EncodedItem[])[] {
  const units = items.reduce((sum, { encoded }) => sum + encoded.length + 1, ENVELOPE_BYTES);
  if (items.length <= BATCH_ITEMS_MAX && units * UTF8_BYTES_PER_UNIT_MAX <= BATCH_BYTES_MAX) {
    return [items];
  }
  const chunks: EncodedItem[][] = [];
  let chunk: EncodedItem[] = [];
  let bytes = BATCH_BYTES_MAX;
  for (const item of items) {
    const itemBytes = utf8Length(item.encoded) + 1;
    if (bytes + itemBytes > BATCH_BYTES_MAX || chunk.length >= BATCH_ITEMS_MAX) {
      chunk = [];
      chunks.push(chunk);
      bytes = ENVELOPE_BYTES;
    }
    chunk.push(item);
    bytes += itemBytes;
  }
  return chunks;
}

async function send(core: ClientCore, job: BatchJob, request: BatchRequest): Promise<RequestOutcome[]> {
  const { items: chunk, part, node } = request;
  const { writerSchema } = job;
  const closing =
    writerSchema === undefined || core.router.lacksWriterSchemas ? "]}" : `],"writer_schema":${writerSchema}}`;
  const body = job.opening + chunk.map((item) => item.encoded).join(",") + closing;
  const timeoutMs = job.deadline - core.runtime.clock();
  if (timeoutMs <= 0) {
    const summary = `${job.operation.operationId} timed out before it was sent`;
    throw new TimeoutError(summary, { attempts: 0, requestId: "-" });
  }
  const first = chunk[0] as EncodedItem;
  // A generated key belongs to this call alone, so positions identify a request without hashing its body.
  const identity = job.hasCallersKey === true ? body : `${String(first.index)}+${String(chunk.length)}`;
  let reply: CallReply;
  try {
    reply = await perform(core, {
      operation: job.operation,
      target: job.target,
      timeoutMs,
      signal: job.signal,
      headers: part === null ? job.headers : withPartKey(job.headers, part, identity),
      body,
      hash: keyHalves(first.urn.uuid),
      namespace: first.urn.namespace,
      repeatable: job.repeatable,
      read: job.read,
      first: node ?? undefined,
      toLeader: job.toLeader ?? false,
    });
  } catch (error) {
    const isIndivisible = chunk.length === 1 || job.read.isSnapshot || job.isWhole === true;
    if (
      !(error instanceof TooLargeError) ||
      isIndivisible ||
      error.code === "document_too_large" ||
      error.outcomeUnknown
    ) {
      throw error;
    }
    // The server's limit is lower than the default.
    const middle = chunk.length >>> 1;
    const halves = [chunk.slice(0, middle), chunk.slice(middle)];
    return sendSequentially(
      core,
      job,
      halves.map((items) => ({ ...request, items, part: part ?? "0" })),
    );
  }
  const { items } = decodeReply(core, reply, isBatchResponse, "batch response", job.decimals);
  if (items.length !== chunk.length) {
    throw reply.malformed(`it has ${String(items.length)} items instead of ${String(chunk.length)}`);
  }
  return [{ request, outcomes: items, reply, ordered: reply.response.headers["themis-ordered"] === "true" }];
}

/** Derive the idempotency key of a partial request from the batch's key, the round and a digest of its identity. */
function withPartKey(
  headers: Readonly<Record<string, string>>,
  part: string,
  identity: string,
): Readonly<Record<string, string>> {
  const key = headers["Idempotency-Key"];
  if (key === undefined) {
    return headers;
  }
  const suffix = `.${part}.${digest(identity)}`;
  const whole = key + suffix;
  return { ...headers, "Idempotency-Key": whole.length > KEY_CHARS_MAX ? digest(key) + suffix : whole };
}

function digest(text: string): string {
  return hashText(xxh64Halves(new TextEncoder().encode(text)));
}
