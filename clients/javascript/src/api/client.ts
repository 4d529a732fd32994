/** `ThemisClient`: flat calls that take a model and a collection, and a method for each operation of the API. */

import { OperationMethods, type QueryPointsOptions, type VectorSearchOptions } from "../_generated/methods.js";
import type { Model, QueryPlan, SeriesFound, Topology, VectorMatch } from "../_generated/models.js";
import { ConfigurationError } from "../base/errors.js";
import {
  BATCH_WRITE_OPTIONS,
  CALL_OPTIONS,
  CHANGE_OPTIONS,
  DATA_WRITE_OPTIONS,
  GET_ENTITY_OPTIONS,
  GET_OPTIONS,
  PUT_OPTIONS,
  READ_OPTIONS,
} from "../base/option_names.js";
import { bindOptions, checkOptionNames, invalidArgument } from "../base/validation.js";
import { DocumentCodec } from "../codec/document_codec.js";
import type { EndUser } from "../core/acting.js";
import { namespaceOf } from "../core/calls.js";
import { ClientCore } from "../core/core.js";
import { PasswordLogin } from "../core/login.js";
import {
  type BatchPutOptions,
  checkOptions,
  type ClientOptions,
  defaultToken,
  mergeClientArguments,
} from "../core/options.js";
import type { CallOptions, DataWriteOptions, NamespaceOption, ReadOptions } from "../core/options.js";
import { TokenSource } from "../core/token.js";
import { actingViewOf } from "../core/view.js";
import type { Urn } from "../keys/urn.js";
import { type Address, addressResolver, type DocumentKey, keyResolver, withAddress } from "../operations/addresses.js";
import * as batch from "../operations/batch.js";
import type { BatchGetResult, BatchResult } from "../operations/batch_result.js";
import { ChangeFeed, type ChangeFeedOptions } from "../operations/changes.js";
import * as cluster from "../operations/cluster.js";
import * as entities from "../operations/entities.js";
import type {
  ChangeOptions,
  Document,
  Entity,
  GetEntityOptions,
  PutOptions,
  WriteResult,
} from "../operations/entities.js";
import { EntityIterator, type ListOptions, pageFetcher } from "../operations/listing.js";
import * as points from "../operations/points.js";
import type { AppendPointsOptions, PointColumns, SeriesPoint } from "../operations/points.js";
import { withRowKeys } from "../operations/primary_keys.js";
import * as queries from "../operations/queries.js";
import type { PageOptions, QueryOptions, QueryParams, QueryResult, ScriptOptions } from "../operations/queries.js";
import { sql, SQL_OPTIONS, type SqlOptions, type SqlParams } from "../operations/sql.js";
import { RowIterator } from "../operations/row_iterator.js";
import { encodeEntity } from "../operations/system_attributes.js";
import { defaultTransport } from "../platform/platform.js";
import {
  beginTransaction,
  runTransaction,
  type RunTransactionOptions,
  type TransactionOptions,
} from "../transactions/transaction.js";
import { parseDocument, type TypeOption } from "../values/schema.js";
import { DatabaseTransaction } from "./database_transaction.js";
import { DocumentCollection } from "./document_collection.js";
import type { DocumentSchema, WithDefaults } from "./types.js";

type PointsInput = Iterable<SeriesPoint> | PointColumns;

/** Options of `collection`. */
export interface CollectionHandleOptions<T, Input = unknown> extends NamespaceOption {
  /** The model with which the first write creates the collection. Default: `document`, or `graph` for edges. */
  readonly model?: Model;
  /** A schema of the documents, as in `Database.collection`. */
  readonly type?: DocumentSchema<T, Input>;
}

/**
 * Creates the state of a new client. `fallbackToken` applies if the options have no credentials.
 *
 * @internal
 */
export function createCore(options: Partial<ClientOptions>, fallbackToken = defaultToken): ClientCore {
  const checked = checkOptions(options);
  const login = PasswordLogin.of(options);
  const { token = login === null ? fallbackToken() : (): Promise<string> => login.logIn(core) } = options;
  const tokens = new TokenSource(token, checked.timeoutMs);
  const core: ClientCore = new ClientCore(checked, tokens, options.transport ?? defaultTransport(options));
  core.login = login;
  return core;
}

/**
 * A client for a ThemisDB node or cluster.
 *
 * Share one client across the application: it holds the connection pool, the topology and the retry budget. Close it
 * with `await client.close()` or `await using`. In Node, an idle client does not keep the process alive.
 *
 * Every call accepts `timeout` (milliseconds, including retries) and `signal` (an AbortSignal). Calls reject with
 * subclasses of {@link ThemisError}.
 */
export class ThemisClient extends OperationMethods {
  readonly #core: ClientCore;

  /**
   * Create a client. Endpoints default to THEMIS_URL, then to the local node. Nothing is sent until the first call.
   *
   * @throws ConfigurationError if an option is invalid.
   */
  constructor(options?: Partial<ClientOptions>);
  /**
   * Create a client for one or more endpoint URLs.
   *
   * @throws ConfigurationError if a URL or an option is invalid.
   */
  constructor(address: string | readonly string[], options?: Omit<Partial<ClientOptions>, "endpoints">);
  /** @internal */
  constructor(core: ClientCore);
  constructor(
    first: string | readonly string[] | Partial<ClientOptions> | ClientCore = {},
    extraOptions: Partial<ClientOptions> = {},
  ) {
    const core = first instanceof ClientCore ? first : createCore(mergeClientArguments(first, extraOptions));
    super(core);
    this.#core = core;
  }

  /** The configured endpoints. */
  get endpoints(): string[] {
    return this.#core.options.endpoints.map((endpoint) => endpoint.url);
  }

  /** The default namespace. */
  get namespace(): string {
    return this.#core.options.namespace;
  }

  /** The maximum number of concurrent requests per batch. */
  get parallel(): number {
    return this.#core.options.parallel;
  }

  /** Return a client that acts for an end user, as `Database.actingAs` does. Closing either client closes both. */
  actingAs(role: string | readonly string[], endUser: EndUser): ThemisClient {
    return new ThemisClient(actingViewOf(this.#core, role, endUser));
  }

  // Session

  /**
   * The session token, to pass to another client's `mergeSession`. Empty before the first read or write.
   *
   * The session provides read-your-writes and monotonic reads on any replica. With `sessions: false`, only strong reads
   * have these guarantees.
   */
  get sessionToken(): string {
    return this.#core.session?.token() ?? "";
  }

  /**
   * Merge another client's `sessionToken`, so that reads reflect everything that client has seen.
   *
   * @throws ConfigurationError if the token is malformed or sessions are disabled.
   */
  mergeSession(token: string): void {
    const { session } = this.#core;
    if (session === null) {
      throw new ConfigurationError("cannot merge a session token: this client was created with sessions: false");
    }
    session.merge(token);
  }

  /** Reset the session. Use this after the cluster was restored from a backup. */
  forgetSession(): void {
    this.#core.session?.forget();
  }

  // Collections

  /**
   * Return a collection, as `Database.collection` does. Nothing is sent; the first write creates it.
   *
   * @throws InvalidUrnError if the collection name is invalid.
   */
  collection<T extends object = Document, Input = unknown>(
    name: string,
    options: CollectionHandleOptions<T, Input> = {},
  ): DocumentCollection<T, WithDefaults<T, Input>> {
    const { model, namespace = this.namespace, type } = checkOptionNames(options, ["model", "namespace", "type"]);
    return new DocumentCollection(this.#core, { model, namespace, name }, new DocumentCodec(type));
  }

  /**
   * Iterate over all entities of a collection in UUID order. `timeout` applies to each page.
   *
   * This is not a snapshot: entities that exist throughout are returned exactly once, and concurrent writes may or may
   * not be seen.
   */
  iterate<T = Document>(collection: string, options: ListOptions & NamespaceOption = {}): EntityIterator<T> {
    return new EntityIterator<T>(pageFetcher(this.#core, collection, options), options.cursor ?? null);
  }

  /**
   * Iterate over the changes to a collection: at least once, and in order for each entity.
   *
   * An overwritten put is skipped once the history has lost it. With the collection's
   * option `changeImages` every revision arrives in commit order, also for an array of such collections.
   * The first request is sent by `open` or the first iteration.
   *
   * @throws PositionExpiredError when the feed cannot continue without a gap; start over with `since: "start"`.
   */
  changes<T = Document>(
    collection: string | readonly string[],
    options: ChangeFeedOptions & NamespaceOption = {},
  ): ChangeFeed<T> {
    return new ChangeFeed<T>(this.#core, collection, options);
  }

  // The cluster

  /** Fetch the current nodes, shards and token table. */
  async topology(options: CallOptions = {}): Promise<Topology> {
    return this.#core.work.run(() => cluster.topology(this.#core, checkOptionNames(options, CALL_OPTIONS)));
  }

  /** The metrics of one node, in Prometheus' text format. */
  async metrics(options: CallOptions = {}): Promise<string> {
    return this.#core.work.run(() => cluster.metrics(this.#core, checkOptionNames(options, CALL_OPTIONS)));
  }

  // Entities. A key is a name (`alice`), a UUID, an id (`users/alice`) or a URN.

  /** Read a document, or null if it does not exist. `type` parses it with a schema. */
  async get<T = Document>(
    model: Model,
    collection: string,
    key: DocumentKey,
    options: ReadOptions & NamespaceOption & TypeOption<T> = {},
  ): Promise<T | null> {
    checkOptionNames(options, [...GET_OPTIONS, "namespace"]);
    return this.#withAddress(model, collection, key, options, async ({ urn }) =>
      parseDocument(await entities.get(this.#core, urn, options), options.type, urn),
    );
  }

  /** Like `get`, by URN or id (`users/alice`). */
  async getByUrn<T = Document>(urn: Urn | string, options: ReadOptions & TypeOption<T> = {}): Promise<T | null> {
    checkOptionNames(options, GET_OPTIONS);
    return this.#core.work.run(() =>
      withAddress(this.#core, urn, options, async (found, remaining) =>
        parseDocument(await entities.get(this.#core, found.urn, remaining), options.type, urn),
      ),
    );
  }

  /** Read a document with its version, or null if it does not exist. */
  async getEntity<T = Document>(
    model: Model,
    collection: string,
    key: DocumentKey,
    options?: ReadOptions & NamespaceOption & { readonly ifNoneMatch?: never },
  ): Promise<Entity<T> | null>;
  /** Read conditionally: returns NOT_MODIFIED if the version matches `ifNoneMatch`. */
  async getEntity<T = Document>(
    model: Model,
    collection: string,
    key: DocumentKey,
    options: GetEntityOptions & NamespaceOption,
  ): Promise<Entity<T> | entities.NotModified | null>;
  async getEntity(
    model: Model,
    collection: string,
    key: DocumentKey,
    options: GetEntityOptions & NamespaceOption = {},
  ): Promise<Entity | entities.NotModified | null> {
    checkOptionNames(options, [...GET_ENTITY_OPTIONS, "namespace"]);
    return this.#withAddress(model, collection, key, options, (address) =>
      entities.getEntity(this.#core, address.urn, options),
    );
  }

  /** Like `getEntity`, by URN or id. */
  async getEntityByUrn<T = Document>(
    urn: Urn | string,
    options?: ReadOptions & { readonly ifNoneMatch?: never },
  ): Promise<Entity<T> | null>;
  /** `getEntity` with a condition, by address. */
  async getEntityByUrn<T = Document>(
    urn: Urn | string,
    options: GetEntityOptions,
  ): Promise<Entity<T> | entities.NotModified | null>;
  async getEntityByUrn(
    urn: Urn | string,
    options: GetEntityOptions = {},
  ): Promise<Entity | entities.NotModified | null> {
    checkOptionNames(options, GET_ENTITY_OPTIONS);
    return this.#core.work.run(() =>
      withAddress(this.#core, urn, options, (found, remaining) => entities.getEntity(this.#core, found.urn, remaining)),
    );
  }

  /** Check whether an entity exists. */
  async exists(
    model: Model,
    collection: string,
    key: DocumentKey,
    options: ReadOptions & NamespaceOption = {},
  ): Promise<boolean> {
    checkOptionNames(options, [...READ_OPTIONS, "namespace"]);
    return this.#withAddress(model, collection, key, options, (address) =>
      entities.exists(this.#core, address.urn, options),
    );
  }

  /** Like `exists`, by URN or id. */
  async existsByUrn(urn: Urn | string, options: ReadOptions = {}): Promise<boolean> {
    checkOptionNames(options, READ_OPTIONS);
    return this.#core.work.run(() =>
      withAddress(this.#core, urn, options, (found, remaining) => entities.exists(this.#core, found.urn, remaining)),
    );
  }

  /**
   * Create or replace an entity. The write is durable when this resolves.
   *
   * @throws PreconditionFailedError with the current version if `ifMatch` or `ifNoneMatch` is not met.
   */
  async put(
    model: Model,
    collection: string,
    key: DocumentKey,
    data: object,
    options: PutOptions & NamespaceOption = {},
  ): Promise<WriteResult> {
    checkOptionNames(options, [...PUT_OPTIONS, "namespace"]);
    return this.#withAddress(model, collection, key, options, (address) =>
      entities.put(this.#core, address, encodeEntity(data, address), options),
    );
  }

  /** Like `put`, by URN or id. */
  async putByUrn(urn: Urn | string, data: object, options: PutOptions = {}): Promise<WriteResult> {
    checkOptionNames(options, PUT_OPTIONS);
    return this.#core.work.run(() =>
      withAddress(this.#core, urn, options, (found, remaining) =>
        entities.put(this.#core, found, encodeEntity(data, found), remaining),
      ),
    );
  }

  /**
   * Update fields of an entity (JSON Merge Patch, RFC 7396). A null removes the field.
   *
   * @throws EntityNotFoundError if the entity does not exist.
   */
  async patch(
    model: Model,
    collection: string,
    key: DocumentKey,
    changes: object,
    options: ChangeOptions & NamespaceOption = {},
  ): Promise<WriteResult> {
    checkOptionNames(options, [...CHANGE_OPTIONS, "namespace"]);
    return this.#withAddress(model, collection, key, options, (address) =>
      entities.patch(this.#core, address, encodeEntity(changes, address), options),
    );
  }

  /** Like `patch`, by URN or id. */
  async patchByUrn(urn: Urn | string, changes: object, options: ChangeOptions = {}): Promise<WriteResult> {
    checkOptionNames(options, CHANGE_OPTIONS);
    return this.#core.work.run(() =>
      withAddress(this.#core, urn, options, (found, remaining) =>
        entities.patch(this.#core, found, encodeEntity(changes, found), remaining),
      ),
    );
  }

  /** Delete an entity. Returns null if it did not exist. */
  async delete(
    model: Model,
    collection: string,
    key: DocumentKey,
    options: ChangeOptions & NamespaceOption = {},
  ): Promise<WriteResult | null> {
    checkOptionNames(options, [...CHANGE_OPTIONS, "namespace"]);
    return this.#withAddress(model, collection, key, options, (address) =>
      entities.remove(this.#core, address, options),
    );
  }

  /** Like `delete`, by URN or id. */
  async deleteByUrn(urn: Urn | string, options: ChangeOptions = {}): Promise<WriteResult | null> {
    checkOptionNames(options, CHANGE_OPTIONS);
    return this.#core.work.run(() =>
      withAddress(this.#core, urn, options, (found, remaining) => entities.remove(this.#core, found, remaining)),
    );
  }

  /**
   * Create an entity under a new UUID, and return its key. Retries never create duplicates, nor do repeated calls with
   * the same `idempotencyKey`.
   */
  async insert(
    model: Model,
    collection: string,
    data: object,
    options: DataWriteOptions & NamespaceOption = {},
  ): Promise<string> {
    checkOptionNames(options, [...DATA_WRITE_OPTIONS, "namespace"]);
    const locate = keyResolver(model, namespaceOf(this.#core, options.namespace), collection);
    const { name, urn } = await this.#core.work.run(() =>
      entities.insert(this.#core, locate, encodeEntity(data), options),
    );
    return name ?? urn.uuid;
  }

  // Batches

  /** Read many entities of a collection: documents in input order, with null for missing ones. */
  async batchGet<T = Document>(
    model: Model,
    collection: string,
    keys: Iterable<DocumentKey>,
    options: ReadOptions & NamespaceOption = {},
  ): Promise<BatchGetResult<T>> {
    checkOptionNames(options, [...READ_OPTIONS, "namespace"]);
    const resolverFor = this.#keyResolver(model, collection, options);
    return this.#core.work.run(
      () => batch.batchGet(this.#core, resolverFor, keys, options) as Promise<BatchGetResult<T>>,
    );
  }

  /** Like `batchGet`, by URN or id, from any collections. */
  async batchGetByUrn<T = Document>(
    urns: Iterable<Urn | string>,
    options: ReadOptions = {},
  ): Promise<BatchGetResult<T>> {
    checkOptionNames(options, READ_OPTIONS);
    return this.#core.work.run(
      () => batch.batchGet(this.#core, this.#addressResolver(options), urns, options) as Promise<BatchGetResult<T>>,
    );
  }

  /**
   * Create or replace many entities of a collection. Accepts `{ key: document }`, a Map, or `[key, document]` and
   * `[key, document, ifMatch]` tuples. An `ifMatch` of 0 means "must not exist".
   */
  async batchPut(
    model: Model,
    collection: string,
    items: batch.PutItems<DocumentKey>,
    options: BatchPutOptions & NamespaceOption = {},
  ): Promise<BatchResult<WriteResult>> {
    checkOptionNames(options, [...BATCH_WRITE_OPTIONS, "namespace"]);
    const resolverFor = this.#keyResolver(model, collection, options);
    return this.#core.work.run(() => batch.batchPut(this.#core, resolverFor, items, options));
  }

  /** Like `batchPut`, by URN or id, into any collections. */
  async batchPutByUrn(
    items: batch.PutItems<Urn | string>,
    options: DataWriteOptions = {},
  ): Promise<BatchResult<WriteResult>> {
    checkOptionNames(options, BATCH_WRITE_OPTIONS);
    return this.#core.work.run(() => batch.batchPut(this.#core, this.#addressResolver(options), items, options));
  }

  /** Delete many entities of a collection: keys, or `[key, ifMatch]` tuples. */
  async batchDelete(
    model: Model,
    collection: string,
    keys: Iterable<batch.DeleteItem<DocumentKey>>,
    options: DataWriteOptions & NamespaceOption = {},
  ): Promise<BatchResult<WriteResult>> {
    checkOptionNames(options, [...BATCH_WRITE_OPTIONS, "namespace"]);
    const resolverFor = this.#keyResolver(model, collection, options);
    return this.#core.work.run(() => batch.batchDelete(this.#core, resolverFor, keys, options));
  }

  /** Like `batchDelete`, by URN or id, from any collections. */
  async batchDeleteByUrn(
    urns: Iterable<batch.DeleteItem<Urn | string>>,
    options: DataWriteOptions = {},
  ): Promise<BatchResult<WriteResult>> {
    checkOptionNames(options, BATCH_WRITE_OPTIONS);
    return this.#core.work.run(() => batch.batchDelete(this.#core, this.#addressResolver(options), urns, options));
  }

  // Queries

  /**
   * Run an AQL query and return all rows. With `batchSize`, return one page and a `cursor` to the next. Use `stream`
   * for results that do not fit in memory.
   *
   * ```ts
   * const { results } = await client.query<string>("FOR u IN users FILTER u.age > @age RETURN u.name", { age: 25 });
   * ```
   *
   * A read-only query is retried if its response is lost. One that writes is retried under an idempotency key, so it
   * applies once.
   *
   * @param text The query. Pass values as bind parameters (`@name`); never interpolate them.
   * @param params Bind parameters. The collection parameter `@@name` has the key `@name`.
   * @throws QueryError if the query is invalid, fails or is canceled. The message shows the position.
   */
  async query<T = unknown>(text: string, params: QueryParams = {}, options: PageOptions = {}): Promise<QueryResult<T>> {
    return this.#core.work.run(() =>
      queries.query<T>(this.#core, text, params, checkOptionNames(options, [...queries.QUERY_OPTIONS, "cursor"])),
    );
  }

  /**
   * Run AQL statements as one serializable transaction, in one request, and return the rows of the last one.
   *
   * ```ts
   * const { results } = await client.runScript<string>(
   *   `LET item = DOCUMENT(stock, @item);
   *    ASSERT(item.n > 0, "sold out");
   *    UPDATE item WITH {n: item.n - 1} IN stock;
   *    INSERT {item: @item} INTO orders RETURN NEW._key`,
   *   { item: "tea" },
   * );
   * ```
   *
   * The server repeats the script after a conflict. If its response is lost, it is resent with the same idempotency
   * key, so it applies once.
   *
   * @param text Statements separated by semicolons: queries, assertions, and LETs that later statements can use.
   * @param params Bind parameters, which all statements share.
   * @throws QueryError if a statement is invalid or fails; nothing is written. An ASSERT has `errorNum` 1593.
   */
  async runScript<T = unknown>(
    text: string,
    params: QueryParams = {},
    options: ScriptOptions = {},
  ): Promise<QueryResult<T>> {
    return this.#core.work.run(() =>
      queries.runScript<T>(this.#core, text, params, checkOptionNames(options, queries.SCRIPT_OPTIONS)),
    );
  }

  /**
   * Run an AQL query and iterate over its rows, fetching `batchSize` rows at a time. Leaving the loop closes the
   * cursor. `timeout` applies to each page.
   */
  stream<T = unknown>(text: string, params: QueryParams = {}, options: QueryOptions = {}): RowIterator<T> {
    return new RowIterator<T>(this.#core, text, params, checkOptionNames(options, queries.QUERY_OPTIONS));
  }

  /**
   * Return the execution plan of a query; its `text` is human-readable. With `profile`, the query is run and each step
   * reports its row count and duration.
   */
  async explain(text: string, params: QueryParams = {}, options: QueryOptions = {}): Promise<QueryPlan> {
    return this.#core.work.run(() =>
      queries.explain(this.#core, text, params, checkOptionNames(options, queries.QUERY_OPTIONS)),
    );
  }

  /**
   * Run a read-only SQL statement, and return all rows as objects.
   *
   * @param text One SELECT, in DuckDB's dialect. Each collection is a table.
   * @param params An array for `$1` or `?`, or an object for `$name`.
   * @throws QueryError if the statement is invalid, writes, fails or is canceled.
   */
  async sql<T = Record<string, unknown>>(
    text: string,
    params: SqlParams = [],
    options: SqlOptions = {},
  ): Promise<QueryResult<T>> {
    return this.#core.work.run(() => sql<T>(this.#core, text, params, checkOptionNames(options, SQL_OPTIONS)));
  }

  // Vectors and time series

  /**
   * Find the `k` nearest neighbors of a vector that match `filter`. The search sees all earlier writes. In large
   * collections it is approximate: see `recall`.
   *
   * @param embedding The query vector.
   * @throws NamespaceNotFoundError or CollectionNotFoundError if the collection does not exist.
   */
  override vectorSearch(embedding: ArrayLike<number>, options?: VectorSearchOptions): Promise<VectorMatch[]>;
  /** Search with positional `k` and `filter`: `vectorSearch(embedding, 5, { lang: "de" })`. */
  override vectorSearch(
    embedding: ArrayLike<number>,
    topK?: number,
    filter?: Record<string, unknown>,
    options?: Omit<VectorSearchOptions, "k" | "filter">,
  ): Promise<VectorMatch[]>;
  override async vectorSearch(
    embedding: ArrayLike<number>,
    second?: number | VectorSearchOptions,
    filter?: Record<string, unknown>,
    options?: VectorSearchOptions,
  ): Promise<VectorMatch[]> {
    if (typeof second === "object") {
      if (filter !== undefined || options !== undefined) {
        throw new ConfigurationError("the options of vectorSearch must be its last argument");
      }
      return super.vectorSearch(embedding, second);
    }
    return super.vectorSearch(
      embedding,
      bindOptions(options ?? {}, {
        ...(second !== undefined && { k: second }),
        ...(filter && { filter }),
      }),
    );
  }

  /**
   * Append points to time series, and return their number.
   *
   * ```ts
   * await client.appendPoints("cpu", [{ time: new Date(), usage: 12.5 }], { tags: { host: "a" } });
   * await client.appendPoints("cpu", { time: times, host: hosts, usage: values }, { tags: ["host"] });
   * ```
   *
   * The collection and the series are created on first use. Points may arrive in any order. For each series, time and
   * field the last value wins, so appending is idempotent. Large inputs take several requests; if one fails, the
   * earlier ones stay written.
   *
   * @param collection A collection of model timeseries.
   * @param input Rows, or columns of equal length. Values are numbers, strings, booleans, or null if missing.
   * @throws ConfigurationError if the points are malformed.
   */
  appendPoints(
    collection: string,
    input: Iterable<SeriesPoint> | PointColumns,
    options?: AppendPointsOptions,
  ): Promise<number>;
  /** Append points in another namespace: `appendPoints("metrics", "cpu", points, { tags })`. */
  appendPoints(
    namespace: string,
    collection: string,
    input: Iterable<SeriesPoint> | PointColumns,
    options?: Omit<AppendPointsOptions, "namespace">,
  ): Promise<number>;
  async appendPoints(
    first: string,
    second: string | PointsInput,
    third?: PointsInput | AppendPointsOptions,
    options?: AppendPointsOptions,
  ): Promise<number> {
    return typeof second === "string"
      ? points.appendPoints(this.#core, second, third as PointsInput, bindOptions(options ?? {}, { namespace: first }))
      : points.appendPoints(this.#core, first, second, (third ?? {}) as AppendPointsOptions);
  }

  /**
   * Read the points of all series that match `tags`. With `aggregates`, returns one point per window of `every`. The
   * result includes all earlier writes.
   *
   * @param collection A collection of model timeseries.
   * @throws NamespaceNotFoundError, CollectionNotFoundError or ModelMismatchError if there is no such collection.
   */
  override queryPoints(collection: string, options?: QueryPointsOptions): Promise<SeriesFound[]>;
  /** Read points in another namespace: `queryPoints("metrics", "cpu", { every, aggregates })`. */
  override queryPoints(
    namespace: string,
    collection: string,
    options?: Omit<QueryPointsOptions, "namespace">,
  ): Promise<SeriesFound[]>;
  override async queryPoints(
    first: string,
    second?: string | QueryPointsOptions,
    options?: QueryPointsOptions,
  ): Promise<SeriesFound[]> {
    return typeof second === "string"
      ? super.queryPoints(second, bindOptions(options ?? {}, { namespace: first }))
      : super.queryPoints(first, second);
  }

  // Transactions

  /**
   * Run a function in a serializable transaction, commit, and return the function's value.
   *
   * After a conflict the function runs again, so it should have no effects outside the transaction. Its error discards
   * the writes and is thrown, unless it may stem from inconsistent reads: that is a conflict too. An error with
   * `outcomeUnknown` is never followed by a rerun.
   *
   * @throws TransactionConflictError if the last attempt allowed had a conflict too. Nothing was written.
   */
  async runTransaction<T>(
    run: (transaction: DatabaseTransaction) => T | Promise<T>,
    options: RunTransactionOptions = {},
  ): Promise<T> {
    if (typeof run !== "function") {
      throw invalidArgument("a transaction", "a function such as async (tx) => { ... }", run);
    }
    return this.#core.work.run(() =>
      runTransaction(this.#core, (attempt) => run(new DatabaseTransaction(attempt)), options),
    );
  }

  /** Begin one attempt at a transaction, to be ended by `commit` or `rollback`. Prefer `runTransaction`, which handles conflicts. */
  transaction(options: TransactionOptions = {}): DatabaseTransaction {
    return new DatabaseTransaction(beginTransaction(this.#core, options), options);
  }

  // Lifecycle

  /**
   * Wait for the calls that have started, then log out and close the connections. Later calls throw
   * ClientClosedError.
   */
  async close(): Promise<void> {
    await this.#core.close();
  }

  /** Calls `close` at the end of the `await using` scope. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
  }

  /** @internal */
  [Symbol.for("nodejs.util.inspect.custom")](): string {
    return `<ThemisClient ${this.endpoints.join(", ")} namespace=${this.namespace}>`;
  }

  #withAddress<R>(
    model: Model,
    name: string,
    key: DocumentKey,
    options: CallOptions & NamespaceOption,
    run: (address: Address) => Promise<R>,
  ): Promise<R> {
    const namespace = namespaceOf(this.#core, options.namespace);
    return this.#core.work.run(() =>
      model === "relational"
        ? withRowKeys(this.#core, { model, namespace, name }, [key], options, (locate) => run(locate(key)))
        : run(keyResolver(model, namespace, name)(key)),
    );
  }

  #keyResolver(model: Model, name: string, options: CallOptions & NamespaceOption): batch.ResolverFactory {
    const namespace = namespaceOf(this.#core, options.namespace);
    return model === "relational"
      ? (keys) => withRowKeys(this.#core, { model, namespace, name }, keys, options, (locate) => locate)
      : () => keyResolver(model, namespace, name);
  }

  #addressResolver(options: CallOptions): batch.ResolverFactory {
    return (addresses) => addressResolver(this.#core, addresses, options);
  }
}
