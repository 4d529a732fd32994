/**
 * Runs AQL queries.
 *
 * A read-only query is retried if its response is lost. One that may write is never sent again once it may have
 * arrived,
 * because its outcome is unknown.
 */

import { queryAqlBody, type QueryOptions as Asking } from "./_generated/methods.js";
import type { QueryExtra, QueryPlan, QueryStats, QueryWarning } from "./_generated/models.js";
import { OPERATIONS } from "./_generated/operations.js";
import { isQueryPlan, isQueryResult, isQueryStopped } from "./_generated/shapes.js";
import { answered, ask, type CallResult, decoded, given, keyHeader, namespaceOf } from "./calls.js";
import type { Answer, Call, Core } from "./core.js";
import { ConfigurationError } from "./errors.js";
import { encodeDocument } from "./json.js";
import { checkCount, type NamespaceOption, type ReadOptions } from "./options.js";
import { SESSION_HEADER } from "./session.js";
import type { Endpoint } from "./transport/message.js";

/** How a query is asked. */
export interface QueryOptions extends Asking, ReadOptions, NamespaceOption {}

/** How the rows of a query are fetched. */
export interface PageOptions extends QueryOptions {
  /** Where to go on: the `cursor` of an earlier page, of the same query. */
  readonly cursor?: string | undefined;
}

/** The values of a query's parameters: that of `@name` under `name`, the name of a collection, `@@name`, under `@name`. */
export type QueryParams = Readonly<Record<string, unknown>>;

/** Rows of a query, and what is to be said beside them. */
export interface QueryResult<T = unknown> {
  /** The rows. */
  readonly results: T[];
  /** Where the next rows begin; only if `batchSize` was given, and there are more. */
  readonly cursor?: string;
  /** Values that could not be had; they are null in the rows. */
  readonly warnings: readonly QueryWarning[];
  /** What the query has taken so far. */
  readonly stats: QueryStats;
  /** How many rows there are in all, if `count` was asked. */
  readonly count?: number;
  /** The plan, with what each step did, if `profile` was asked. */
  readonly plan?: QueryPlan;
  /** The id of the query, under which nodes log it. */
  readonly queryId: string;
}

const PAGE_SIZE = 1000;
const CLOSING_MS = 5000;
const CURSOR = /^(\d{1,15}):([A-Za-z0-9._-]+)$/;
// A word begins where no letter stands before it: `1INSERT` has one, too. Wherever it stands, be it in a comment.
const CHANGING = /(?<![a-z_])(?:insert|update|replace|remove|upsert)(?![a-z0-9_])/i;

/** All rows of a query, or some and a cursor. `send` replaces its first request. */
export async function query<T>(
  core: Core,
  text: string,
  params: QueryParams,
  options: PageOptions,
  send?: () => Promise<Answer>,
): Promise<QueryResult<T>> {
  const began = core.world.clock();
  const rows = new RowReader<T>(core, text, params, options, send);
  const results: T[] = [];
  let page: readonly T[];
  try {
    do {
      page = await rows.fetch(began);
      for (const row of page) {
        results.push(row);
      }
    } while (rows.cursor !== undefined && options.batchSize === undefined);
  } catch (error) {
    void rows.close();
    throw error;
  }
  const { cursor } = rows;
  return { results, ...(cursor === undefined ? {} : { cursor }), ...(rows.said as ResultInfo) };
}

/** How a query would be carried out. */
export async function explain(
  core: Core,
  text: string,
  params: QueryParams,
  options: QueryOptions,
): Promise<QueryPlan> {
  const { asked, headers, anyReplica } = requestOf(core, text, params, options);
  return ask(core, "queryExplain", isQueryPlan, options, asked, { headers, anyReplica, query: text });
}

/** The JSON of the request that runs a query. */
export function encodeQuery(core: Core, text: string, params: QueryParams, options: QueryOptions): string {
  return encodeDocument(given(requestOf(core, text, params, options).asked.body ?? {}), core.options.formats);
}

type ResultInfo = Omit<QueryResult, "results" | "cursor">;

/** The rows of a query on their way, an answer at a time. */
export class RowReader<T> {
  readonly #core: Core;
  readonly #text: string;
  readonly #params: QueryParams;
  readonly #options: QueryOptions;
  readonly #send: (() => Promise<Answer>) | undefined;
  #cursor: string | undefined;
  #received = 0;
  #node: Endpoint | undefined;
  #said: ResultInfo | null = null;
  #isClosed = false;

  /** @throws ConfigurationError for options that cannot work. */
  constructor(core: Core, text: string, params: QueryParams, options: PageOptions, send?: () => Promise<Answer>) {
    if (typeof text !== "string") {
      throw new ConfigurationError(`a query is a text, not of type ${typeof text}`);
    }
    const { cursor, batchSize } = options;
    if (batchSize !== undefined) {
      checkCount(batchSize, "batchSize");
    }
    if (cursor !== undefined) {
      const [, received, place] = CURSOR.exec(cursor) ?? [];
      if (place === undefined) {
        throw new ConfigurationError("cursor is what the cursor of an earlier page was");
      }
      this.#received = Number(received);
      this.#cursor = place;
    }
    this.#core = core;
    this.#text = text;
    this.#params = params;
    this.#options = options;
    this.#send = send;
  }

  /** Where the next rows begin; undefined before the first and after the last. */
  get cursor(): string | undefined {
    return this.#cursor === undefined ? undefined : `${String(this.#received)}:${this.#cursor}`;
  }

  /** What was said beside the rows so far; null before the first answer. */
  get said(): ResultInfo | null {
    return this.#said;
  }

  /** Ask the query, or fetch the rows that follow; `began` is since when the time counts. */
  async fetch(began = this.#core.world.clock(), size = this.#options.batchSize ?? PAGE_SIZE): Promise<readonly T[]> {
    const answer = await (this.#cursor === undefined ? this.#first(began) : this.#next(this.#cursor, size, began));
    const found = decoded(this.#core, answer, isQueryResult, "rows of a query");
    const { query_id: queryId, count, extra } = found;
    const { warnings, stats, plan }: QueryExtra = extra;
    this.#received += found.results.length;
    this.#cursor = found.cursor;
    this.#node = answer.endpoint;
    const asked = { ...(count === undefined ? {} : { count }), ...(plan === undefined ? {} : { plan }) };
    this.#said = { warnings, stats, ...asked, queryId };
    if (this.#isClosed) {
      // Closed meanwhile.
      void this.close();
    }
    return found.results as readonly T[];
  }

  /** Let the server forget the query, if it keeps it. Where that fails, it does so by itself after a while. */
  async close(): Promise<void> {
    this.#isClosed = true;
    const cursor = this.#cursor;
    this.#cursor = undefined;
    if (cursor !== undefined) {
      const asked = { path: { cursor } };
      await ask(this.#core, "queryClose", isQueryStopped, { timeout: CLOSING_MS }, asked, { retriesMax: 0 }).catch(
        () => undefined,
      );
    }
  }

  #first(began: number): Promise<Answer> {
    if (this.#send !== undefined) {
      return this.#send();
    }
    const mayWrite = CHANGING.test(this.#text);
    const { asked, headers, anyReplica } = requestOf(this.#core, this.#text, this.#params, this.#options);
    // Not sent again even so: a node of release 0.3 ignores the key.
    Object.assign(headers, keyHeader(this.#core, this.#options.idempotencyKey ?? false));
    const { queryAql } = OPERATIONS;
    const more = mayWrite
      ? { once: true, repeatable: false }
      : { operation: { ...queryAql, idempotent: true }, repeatable: true, anyReplica };
    return this.#ask("queryAql", asked, { began, headers, ...more });
  }

  /** By how many rows are here: when the answer is lost, the same ones come again. */
  #next(cursor: string, size: number, began: number): Promise<Answer> {
    const asked = { path: { cursor }, body: { after: this.#received, batch_size: size } };
    // Others would have to pass it on to the node that runs the query.
    return this.#ask("queryNext", asked, { began, first: this.#node });
  }

  #ask(operationId: "queryAql" | "queryNext", asked: CallResult, more: Partial<Call>): Promise<Answer> {
    return answered(this.#core, operationId, this.#options, asked, { query: this.#text, ...more });
  }
}

/** The body of a request about a query, its headers, and whether a follower may serve it. */
function requestOf(
  core: Core,
  text: string,
  params: QueryParams,
  options: QueryOptions,
): { readonly asked: CallResult; readonly headers: Record<string, string>; readonly anyReplica: boolean } {
  let read = core.options.read.under(options);
  const headers: Record<string, string> = { "Content-Type": "application/json" };
  const seen = read.anyReplica && core.session !== null ? core.session.whole() : "";
  if (seen === null) {
    // A session is never cut: a strong read sees everything.
    read = read.under({ consistency: "strong" });
  } else if (seen !== "") {
    headers[SESSION_HEADER] = seen;
  }
  const { options: more, ...body } = queryAqlBody(options);
  const { consistency, maxLagMs } = read;
  const asked = {
    body: {
      query: text,
      params,
      namespace: namespaceOf(core, options.namespace),
      ...body,
      options: { ...(more as object), consistency, max_lag_ms: maxLagMs },
    },
  };
  return { asked, headers, anyReplica: read.anyReplica };
}
