/** What `connect` returns. */

import { Admin, type UndoWriteOptions } from "../_generated/methods.js";
import type { QueryPlan, Undo } from "../_generated/models.js";
import { bindOptions, checkName, checkOptionNames, checkTimeout, TIMEOUT_MS_MAX } from "../base/validation.js";
import { DocumentCodec } from "../codec/document_codec.js";
import type { EndUser } from "../core/acting.js";
import { hasDefaultTimeout } from "../core/calls.js";
import type { ClientCore } from "../core/core.js";
import type { ClientOptions, OnWriteOption, WriteOptions } from "../core/options.js";
import { actingViewOf, viewOf } from "../core/view.js";
import type { ChangeFeed, ChangeFeedOptions } from "../operations/changes.js";
import type { Document } from "../operations/entities.js";
import { untilUndone } from "../operations/provisioning.js";
import { QUERY_OPTIONS, type QueryOptions, type QueryParams, type ScriptOptions } from "../operations/queries.js";
import { RowIterator } from "../operations/row_iterator.js";
import {
  SQL_STREAM_OPTIONS,
  type SqlOptions,
  type SqlParams,
  sqlRequest,
  type SqlStreamOptions,
} from "../operations/sql.js";
import type { RunTransactionOptions } from "../transactions/transaction.js";
import type { TypeOption } from "../values/schema.js";
import { ThemisClient } from "./client.js";
import type { DatabaseTransaction } from "./database_transaction.js";
import { DocumentCollection, openFeed } from "./document_collection.js";
import { fetchRows } from "./rows.js";
import type { DocumentSchema, RowOptions, Rows, StoredDocument, WithDefaults } from "./types.js";

/** Options of `withOptions`. */
export type DatabaseOptions = Pick<ClientOptions, "namespace" | "timeout" | "consistency" | "maxLagMs">;

/**
 * A namespace of a node or cluster, from `connect`. Share one across the application: it holds the connections.
 *
 * Calls take `timeout` (milliseconds, including retries) and `signal`, and reject with subclasses of `ThemisError`.
 */
export class Database {
  /** Administration: collections, schemas, users, jobs and the cluster. */
  readonly admin: Admin;
  /** The client underneath, with the same connections: for URNs, and batches with conditions. */
  readonly client: ThemisClient;
  readonly #core: ClientCore;
  readonly #close: () => Promise<void>;

  /** @internal */
  constructor(core: ClientCore, close: () => Promise<void>) {
    this.#core = core;
    this.#close = close;
    this.client = new ThemisClient(core);
    this.admin = new Admin(core);
  }

  /** The namespace of all calls. */
  get namespace(): string {
    return this.client.namespace;
  }

  /** A token for `mergeSession` in another process, whose reads then reflect all that this one has seen. */
  get sessionToken(): string {
    return this.client.sessionToken;
  }

  /**
   * Return a collection. Nothing is sent; the first write creates it.
   *
   * @param name The collection's name.
   * @param type A synchronous Standard Schema that checks whole documents, on reads and writes. One of zod 4 also
   * converts dates, bigints and its codecs in filters and updates, and refuses unknown fields there.
   */
  collection<T extends object = Document, Input = unknown>(
    name: string,
    type?: DocumentSchema<T, Input>,
  ): DocumentCollection<T, WithDefaults<T, Input>> {
    return new DocumentCollection(
      this.#core,
      { model: undefined, namespace: this.namespace, name },
      new DocumentCodec(type),
    );
  }

  /**
   * Run an AQL query, and return all its rows. One that writes is applied once, even if it has to be sent again.
   *
   * ```ts
   * const names = await db.query<string>("FOR u IN users FILTER u.age > @age RETURN u.name", { age: 25 });
   * ```
   *
   * @throws QueryError if the query is invalid or fails. The message shows the position.
   */
  query<T = unknown>(text: string, params: QueryParams = {}, options: RowOptions<T> = {}): Promise<Rows<T>> {
    return fetchRows(options, (rest) => this.client.query(text, params, rest));
  }

  /** Run an AQL query and iterate over its rows, which are fetched page by page. `timeout` applies to each page. */
  stream<T = unknown>(
    text: string,
    params: QueryParams = {},
    options: RowOptions<T> & Pick<QueryOptions, "batchSize"> = {},
  ): RowIterator<T> {
    const { type, ...rest } = checkOptionNames(options, [...QUERY_OPTIONS, "type"]);
    const codec = new DocumentCodec(type);
    return new RowIterator(this.#core, text, params, rest, { decode: (row) => codec.decodeRow(row) as T });
  }

  /** Return the execution plan of a query; its `text` is readable. With `profile`, the query runs and is measured. */
  explain(text: string, params: QueryParams = {}, options: Omit<QueryOptions, "namespace"> = {}): Promise<QueryPlan> {
    return this.client.explain(text, params, options);
  }

  /**
   * Run AQL statements, separated by semicolons, as one transaction in one request. Returns the rows of the last.
   *
   * @throws QueryError if a statement is invalid or fails. Nothing is written then.
   */
  runScript<T = unknown>(
    text: string,
    params: QueryParams = {},
    options: Omit<ScriptOptions, "namespace"> & TypeOption<T> = {},
  ): Promise<Rows<T>> {
    return fetchRows(options, (rest) => this.client.runScript(text, params, rest));
  }

  /**
   * Run a read-only SQL statement in DuckDB's dialect, and return all its rows. Each collection is a table.
   *
   * ```ts
   * const rows = await db.sql("SELECT city, count(*) AS n FROM users WHERE age > $1 GROUP BY city", [25]);
   * ```
   *
   * @throws QueryError if the statement is invalid, writes or fails. The message shows the position.
   */
  sql<T = Record<string, unknown>>(
    text: string,
    params: SqlParams = [],
    options: Omit<SqlOptions, "namespace"> & TypeOption<T> = {},
  ): Promise<Rows<T>> {
    return fetchRows(options, (rest) => this.client.sql(text, params, rest));
  }

  /** Like `sql`, but iterate over the rows, which are fetched page by page. `timeout` applies to each page. */
  sqlStream<T = Record<string, unknown>>(
    text: string,
    params: SqlParams = [],
    options: Omit<SqlStreamOptions, "namespace"> & TypeOption<T> = {},
  ): RowIterator<T> {
    const { type, ...rest } = checkOptionNames(options, [...SQL_STREAM_OPTIONS, "type"]);
    const codec = new DocumentCodec(type);
    const send = sqlRequest(this.#core, text, params, rest);
    return new RowIterator(this.#core, text, {}, rest, { send, decode: (row) => codec.decodeRow(row) as T });
  }

  /**
   * Run a function in a serializable transaction, commit, and return the function's value. If it throws, nothing is
   * written. After a conflict it runs again, so it should have no effects outside the transaction.
   *
   * @throws TransactionConflictError if the last attempt allowed had a conflict too.
   */
  async transaction<R>(
    run: (transaction: DatabaseTransaction) => R | Promise<R>,
    options: Omit<RunTransactionOptions, "cascades"> = {},
  ): Promise<R> {
    return this.client.runTransaction(run, bindOptions(options, { cascades: "immediate" } as const));
  }

  /** Take the next number of a sequence: 1, 2, 3 and so on. */
  nextValue(sequence: string, options: WriteOptions = {}): Promise<number> {
    return this.client.nextValue(sequence, options);
  }

  /**
   * Take back a write, and wait for the job that does it. Unless a `timeout` is set, that may take a day.
   *
   * @param writeId The `writeId` of the write's result, or that which `onWrite` got.
   * @param options Those of `admin.undoWrite`. `onWrite` gets the undo's own write.
   * @throws UndoFailedError if the job fails, as it does for conflicts unless `skipConflicts` is set.
   */
  async undo(writeId: string, options: UndoWriteOptions & OnWriteOption = {}): Promise<Undo> {
    const { onWrite, ...rest } = bindOptions(options, {});
    const core = this.#core;
    const limit = hasDefaultTimeout(core, rest) && { timeout: TIMEOUT_MS_MAX };
    const waiting = { ...rest, ...limit, ...checkOptionNames({ ...(onWrite && { onWrite }) }, ["onWrite"]) };
    return core.work.run(() => untilUndone(core, waiting, () => this.admin.undoWrite(writeId, rest)));
  }

  /** Iterate over the changes to several collections in commit order. They need the setting `changeImages`. */
  changes<T = Document>(
    collections: string | readonly string[],
    options: ChangeFeedOptions = {},
  ): ChangeFeed<StoredDocument<T>> {
    return openFeed(
      this.#core,
      collections,
      bindOptions(options, { namespace: this.namespace }),
      new DocumentCodec(undefined),
    );
  }

  /** Return a view with other defaults. It shares the connections and the session, and closing it does nothing. */
  withOptions(options: DatabaseOptions): Database {
    const current = this.#core.options;
    const names = ["namespace", "timeout", "consistency", "maxLagMs"];
    const { timeout } = checkOptionNames(options, names);
    const view = viewOf(this.#core, {
      ...current,
      // An undefined tenant must not fall back to the shared namespace.
      ...("namespace" in options && { namespace: checkName(options.namespace, "namespace") }),
      ...(timeout !== undefined && { timeoutMs: checkTimeout(timeout), hasDefaultTimeout: false }),
      read: current.read.withOverrides(options),
    });
    return new Database(view, () => Promise.resolve());
  }

  /**
   * Return a view that acts for an end user: it has the rights of the roles, in this namespace, and no others.
   *
   * It shares the connections and sends no request, so make one for each request that you serve. Closing it does
   * nothing. Its cursors, transactions and idempotency keys belong to that end user.
   *
   * ```ts
   * const ann = db.actingAs("member", { user: "ann", tenant: "acme" });
   * ```
   *
   * @param role A role of the namespace, or several. The client's user needs each with `--act-as`, or is an admin.
   * @param endUser The name and the attributes that policies read.
   */
  actingAs(role: string | readonly string[], endUser: EndUser): Database {
    return new Database(actingViewOf(this.#core, role, endUser), () => Promise.resolve());
  }

  /** Make reads reflect all that the owner of a `sessionToken` had seen. */
  mergeSession(token: string): void {
    this.client.mergeSession(token);
  }

  /** Wait for the calls that have started, and close the connections. Later calls throw ClientClosedError. */
  close(): Promise<void> {
    return this.#close();
  }

  /** Calls `close` at the end of the `await using` scope. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}
