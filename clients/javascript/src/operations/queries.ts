/**
 * Runs AQL queries.
 *
 * A read-only query is retried if its response is lost. One that may write is retried under its idempotency key;
 * without one, it is never sent again once it may have arrived.
 */

import {
  queryAqlBody,
  queryAqlOptionNames,
  type QueryOptions as GeneratedQueryOptions,
} from "../_generated/methods.js";
import type { QueryExtra, QueryPlan, QueryStats, QueryWarning } from "../_generated/models.js";
import { OPERATIONS } from "../_generated/operations.js";
import { isQueryPlan, isQueryResult, isQueryStopped } from "../_generated/shapes.js";
import { afterWrite, ApiError, TransportError } from "../base/errors.js";
import { isObject } from "../base/shapes.js";
import { checkCount, invalidArgument } from "../base/validation.js";
import {
  hasDefaultTimeout,
  decimalsIn,
  decodeReply,
  invoke,
  invokeRaw,
  keyHeader,
  namespaceOf,
  omitUndefined,
  reportWrite,
  type RequestParts,
  sessionRead,
} from "../core/calls.js";
import type { Call, CallReply, ClientCore } from "../core/core.js";
import type { NamespaceOption, OnWriteOption, ReadOptions, WriteInfo } from "../core/options.js";
import type { Endpoint } from "../transport/message.js";
import { checkBound } from "../values/filters.js";
import { encodeDocument, encodeStrict, RawJson } from "../values/json.js";

/** Options of `stream` and `explain`. */
export interface QueryOptions extends GeneratedQueryOptions, ReadOptions, NamespaceOption, OnWriteOption {}

/** Options of `query`. */
export interface PageOptions extends QueryOptions {
  /** The `cursor` of the previous page of the same query. */
  readonly cursor?: string | undefined;
}

/** Options of `runScript`. */
export interface ScriptOptions
  extends Omit<GeneratedQueryOptions, "atomic" | "batchSize" | "inBatches">, NamespaceOption, OnWriteOption {}

/** Bind parameters. `@name` is bound by the key `name`, and the collection parameter `@@name` by `@name`. */
export type QueryParams = Readonly<Record<string, unknown>>;

/** The rows and metadata of a query. */
export interface QueryResult<T = unknown> extends Partial<WriteInfo> {
  /** The rows. */
  readonly results: T[];
  /** The cursor of the next page; present only if `batchSize` was set and more rows remain. */
  readonly cursor?: string;
  /** Warnings, such as for expressions that failed and evaluated to null. */
  readonly warnings: readonly QueryWarning[];
  /** Execution statistics so far. */
  readonly stats: QueryStats;
  /** The total number of rows, if `count` was set. */
  readonly count?: number;
  /** The plan with per-step statistics, if `profile` was set. */
  readonly plan?: QueryPlan;
  /** The query id, which also appears in the server's log. */
  readonly queryId: string;
  /**
   * The keyset cursor of a `find`.
   *
   * @internal
   */
  readonly next?: string;
}

/** The names in `QueryOptions`. */
export const QUERY_OPTIONS = [...queryAqlOptionNames, "namespace", "consistency", "maxLagMs", "onWrite"];

/** The names in `ScriptOptions`. */
export const SCRIPT_OPTIONS = [...queryAqlOptionNames, "namespace", "onWrite"].filter(
  (name) => name !== "atomic" && name !== "batchSize" && name !== "inBatches",
);

const MATCH_BY_EXAMPLE = /\bmatches\s*\(|\bupsert\s*@/i;
const RANGE_PARAMETER = /[<>]=?\s*@(\w+)|@(\w+)\s*[<>]/g;
const PAGE_SIZE = 1000;
const CLOSE_TIMEOUT_MS = 5000;
const CURSOR = /^(\d{1,15}):([A-Za-z0-9._-]+)$/;
// Conservative: also matches in comments and strings, and after a digit (`1INSERT`).
const WRITE_KEYWORD = /(?<![a-z_])(?:insert|update|replace|remove|upsert)(?![a-z0-9_])/i;
const LOOP_KEYWORD = /\bfor\b/i;

/** The most rows in a response. */
export const ROWS_MAX = 100_000;

/** How often a read runs again after losing its cursor, unless it makes progress. */
export const RERUNS_MAX = 3;

/** Sends the first request of a query. `began` is when the timeout started. */
export type FirstRequest = (began: number) => Promise<CallReply>;

/** Whether the failure to fetch a later page means that the cursor is gone, as after the crash of its node. */
export function isLostCursor(error: unknown): boolean {
  return error instanceof ApiError
    ? error.code === "cursor_not_found" || [502, 503, 504].includes(error.status)
    : error instanceof TransportError;
}

/** All rows of a query, or some and a cursor. `send` replaces its first request; `isRead` allows running it again. */
export async function query<T>(
  core: ClientCore,
  text: string,
  params: QueryParams,
  options: PageOptions,
  send?: FirstRequest,
  isRead = send === undefined && !WRITE_KEYWORD.test(text),
): Promise<QueryResult<T>> {
  const began = outlastsTimeout(core, text, options) ? undefined : core.runtime.clock();
  const mayRerun = isRead && options.cursor === undefined;
  const rows = new RowReader<T>(core, text, params, options, send);
  for (let reruns = 0; ; reruns++) {
    try {
      return await collect(rows, began, options.batchSize === undefined);
    } catch (error) {
      if (!(mayRerun && rows.cursor !== undefined && isLostCursor(error) && reruns < RERUNS_MAX)) {
        void rows.close();
        throw afterWrite(error, rows.metadata?.writeId);
      }
      rows.rewind();
    }
  }
}

async function collect<T>(rows: RowReader<T>, began: number | undefined, isWhole: boolean): Promise<QueryResult<T>> {
  const results: T[] = [];
  do {
    for (const row of await rows.fetch(began)) {
      results.push(row);
    }
  } while (rows.cursor !== undefined && isWhole);
  const { cursor } = rows;
  return { results, ...(cursor === undefined ? {} : { cursor }), ...(rows.metadata as ResultInfo) };
}

/** Runs a script, and returns all rows of its last statement. With its idempotency key it is retried like a commit. */
export function runScript<T>(
  core: ClientCore,
  text: string,
  params: QueryParams,
  options: ScriptOptions,
): Promise<QueryResult<T>> {
  return query<T>(core, text, params, options, () => {
    const mayWrite = WRITE_KEYWORD.test(text);
    const key = mayWrite ? keyHeader(core, options.idempotencyKey) : {};
    const body = {
      query: text,
      params: encodeParams(text, params),
      namespace: namespaceOf(core, options.namespace),
      ...queryAqlBody({ ...options, batchSize: ROWS_MAX }),
    };
    const overrides = {
      query: text,
      headers: { "Content-Type": "application/json", ...key },
      operation: { ...OPERATIONS.runScript, idempotent: !mayWrite },
      repeatable: !mayWrite || "Idempotency-Key" in key,
    };
    return invokeRaw(core, "runScript", options, { body }, overrides);
  });
}

function outlastsTimeout(core: ClientCore, text: string, options: QueryOptions): boolean {
  return WRITE_KEYWORD.test(text) && LOOP_KEYWORD.test(text) && hasDefaultTimeout(core, options);
}

/** Fetches the execution plan of a query. */
export async function explain(
  core: ClientCore,
  text: string,
  params: QueryParams,
  options: QueryOptions,
): Promise<QueryPlan> {
  const { parts, headers, anyReplica } = requestOf(core, text, params, options);
  return invoke(core, "queryExplain", isQueryPlan, options, parts, { headers, anyReplica, query: text });
}

/** The JSON of the request that runs a query. */
export function encodeQuery(core: ClientCore, text: string, params: QueryParams, options: QueryOptions): string {
  return encodeStrict(omitUndefined(requestOf(core, text, params, options).parts.body ?? {}));
}

type ResultInfo = Omit<QueryResult, "results" | "cursor">;

/** Fetches the rows of a query, one page at a time. */
export class RowReader<T> {
  readonly #core: ClientCore;
  readonly #text: string;
  readonly #params: QueryParams;
  /** Kept for a rerun, because the caller may have changed the parameters by then. */
  #request: ReturnType<typeof requestOf> | undefined;
  readonly #options: QueryOptions;
  readonly #send: FirstRequest | undefined;
  #cursor: string | undefined;
  #received = 0;
  #node: Endpoint | undefined;
  #metadata: ResultInfo | null = null;
  #write: WriteInfo | undefined;
  #isClosed = false;

  /** @throws ConfigurationError if an option is invalid. */
  constructor(core: ClientCore, text: string, params: QueryParams, options: PageOptions, send?: FirstRequest) {
    if (typeof text !== "string") {
      throw invalidArgument("the query", "a string", text);
    }
    const { cursor, batchSize } = options;
    if (batchSize !== undefined) {
      checkCount(batchSize, "batchSize");
    }
    if (cursor !== undefined) {
      const [, received, cursorId] = CURSOR.exec(cursor) ?? [];
      if (cursorId === undefined) {
        throw invalidArgument("cursor", "the cursor of an earlier page", cursor);
      }
      this.#received = Number(received);
      this.#cursor = cursorId;
    }
    this.#core = core;
    this.#text = text;
    this.#params = params;
    this.#options = options;
    this.#send = send;
  }

  /** The cursor of the next page; undefined before the first and after the last. */
  get cursor(): string | undefined {
    return this.#cursor === undefined ? undefined : `${String(this.#received)}:${this.#cursor}`;
  }

  /** The metadata of the latest page; null before the first. */
  get metadata(): ResultInfo | null {
    return this.#metadata;
  }

  /** Starts the query or fetches its next page. `began` is when the timeout started. */
  async fetch(began = this.#core.runtime.clock(), size = this.#options.batchSize ?? PAGE_SIZE): Promise<readonly T[]> {
    const reply = await (this.#cursor === undefined ? this.#first(began) : this.#next(this.#cursor, size, began));
    const found = decodeReply(this.#core, reply, isQueryResult, "query result", decimalsIn(this.#core, ["results"]));
    const { query_id: queryId, count, extra } = found;
    const { warnings, stats, plan }: QueryExtra = extra;
    this.#received += found.results.length;
    this.#cursor = found.cursor;
    this.#node = reply.endpoint;
    const isFirstOfWrite = this.#write === undefined && stats.write_id !== undefined;
    this.#write ??=
      stats.write_id === undefined ? undefined : { writeId: stats.write_id, undoable: stats.undoable !== false };
    const parts = {
      ...(count === undefined ? {} : { count }),
      ...(plan === undefined ? {} : { plan }),
      ...this.#write,
    };
    this.#metadata = { warnings, stats, ...parts, queryId, ...(found.next !== undefined && { next: found.next }) };
    if (this.#isClosed) {
      // Closed while the request was in flight.
      void this.close();
    }
    reportWrite(this.#options, isFirstOfWrite ? this.#write : undefined);
    return found.results as readonly T[];
  }

  /** Closes the server-side cursor, if any. If that fails, the cursor expires. */
  async close(): Promise<void> {
    this.#isClosed = true;
    const cursor = this.#cursor;
    this.#cursor = undefined;
    if (cursor !== undefined) {
      const parts = { path: { cursor } };
      await invoke(this.#core, "queryClose", isQueryStopped, { timeout: CLOSE_TIMEOUT_MS }, parts, {
        retriesMax: 0,
      }).catch(() => undefined);
    }
  }

  /** Makes the next fetch start the query again. */
  rewind(): void {
    void this.close();
    this.#isClosed = false;
    this.#received = 0;
  }

  #first(began: number): Promise<CallReply> {
    if (this.#send !== undefined) {
      return this.#send(began);
    }
    const mayWrite = WRITE_KEYWORD.test(this.#text);
    const { parts, headers, anyReplica } = (this.#request ??= requestOf(
      this.#core,
      this.#text,
      this.#params,
      this.#options,
    ));
    const { idempotencyKey } = this.#options;
    Object.assign(headers, keyHeader(this.#core, mayWrite ? idempotencyKey : (idempotencyKey ?? false)));
    const { queryAql } = OPERATIONS;
    const hasKey = "Idempotency-Key" in headers;
    const overrides = mayWrite
      ? { once: !hasKey, repeatable: hasKey, outlastsTimeout: outlastsTimeout(this.#core, this.#text, this.#options) }
      : { operation: { ...queryAql, idempotent: true }, repeatable: true, anyReplica };
    return this.#invoke("queryAql", parts, { began, headers, ...overrides });
  }

  /** Sends the number of rows received, so that a retry returns the same page. */
  #next(cursor: string, size: number, began: number): Promise<CallReply> {
    const parts = { path: { cursor }, body: { after: this.#received, batch_size: size } };
    // Any other node would have to forward the request.
    return this.#invoke("queryNext", parts, { began, first: this.#node });
  }

  #invoke(operationId: "queryAql" | "queryNext", parts: RequestParts, overrides: Partial<Call>): Promise<CallReply> {
    return invokeRaw(this.#core, operationId, this.#options, parts, { query: this.#text, ...overrides });
  }
}

/** The body of a request about a query, its headers, and whether a follower may serve it. */
function requestOf(
  core: ClientCore,
  text: string,
  params: QueryParams,
  options: QueryOptions,
): { readonly parts: RequestParts; readonly headers: Record<string, string>; readonly anyReplica: boolean } {
  const { read, headers } = sessionRead(core, options);
  const { options: overrides, ...body } = queryAqlBody(options);
  const { consistency, maxLagMs } = read;
  const parts = {
    body: {
      query: text,
      params: encodeParams(text, params),
      namespace: namespaceOf(core, options.namespace),
      ...body,
      options: { ...(overrides as object), consistency, max_lag_ms: maxLagMs },
    },
  };
  return { parts, headers, anyReplica: read.anyReplica };
}

/** Parameters may be documents, whose undefined fields are omitted, unless the query could use them as filters. */
function encodeParams(text: string, params: QueryParams): QueryParams | RawJson {
  for (const [, after, before] of isObject(params) ? text.matchAll(RANGE_PARAMETER) : []) {
    checkBound(params[after ?? before ?? ""]);
  }
  const isStrict = !isObject(params) || Object.values(params).includes(undefined) || MATCH_BY_EXAMPLE.test(text);
  return isStrict ? params : new RawJson(encodeDocument(params));
}
