/** The client. */

import type { Model } from "./_generated/models.js";
import { type Address, addressResolver, type DocumentKey, keyResolver, withAddress } from "./addresses.js";
import * as batch from "./batch.js";
import type { BatchGetResult, BatchResult } from "./batch_result.js";
import { namespaceOf } from "./calls.js";
import { CollectionHandle, type CollectionPlace } from "./collection.js";
import { ClientCore } from "./core.js";
import * as entities from "./entities.js";
import type { ChangeOptions, Document, Entity, GetEntityOptions, PutOptions, WriteResult } from "./entities.js";
import { ConfigurationError } from "./errors.js";
import { PasswordLogin } from "./login.js";
import {
  BATCH_WRITE_OPTIONS,
  CHANGE_OPTIONS,
  COLLECTION_OPTIONS,
  GET_ENTITY_OPTIONS,
  GET_OPTIONS,
  PUT_OPTIONS,
  READ_OPTIONS,
  WRITE_OPTIONS,
} from "./option_names.js";
import {
  type BatchPutOptions,
  checkOptions,
  type ClientOptions,
  defaultToken,
  mergeClientArguments,
} from "./options.js";
import type { CallOptions, NamespaceOption, ReadOptions, WriteOptions } from "./options.js";
import { defaultTransport } from "./platform.js";
import { withRowKeys } from "./primary_keys.js";
import { QueryMethods } from "./query_methods.js";
import { parseFetched, type TypeOption } from "./schema.js";
import { TokenSource } from "./token.js";
import { beginTransaction, runTransaction, Transaction } from "./transaction.js";
import type { ExplicitTransaction, RunTransactionOptions, TransactionOptions } from "./transaction.js";
import type { Urn } from "./urn.js";
import { checkOptionNames } from "./validation.js";

/**
 * Creates the state of a new client. `fallbackToken` applies if the options have no credentials.
 *
 * @internal
 */
export function createCore(
  options: Partial<ClientOptions>,
  checked = checkOptions(options),
  fallbackToken = defaultToken,
): ClientCore {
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
export class ThemisClient extends QueryMethods {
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

  /**
   * Return a typed handle to a collection. No request is sent; the first write creates the collection. With `type`,
   * every document that the handle reads is parsed with that schema.
   *
   * ```ts
   * const users = client.collection<User>("users");
   * await users.put("alice", { name: "Alice" });
   * for await (const { _key, name } of users) console.log(_key, name);
   * ```
   *
   * @throws InvalidUrnError if the collection name is invalid.
   */
  collection<T extends object = Document>(
    name: string,
    options: CollectionPlace & TypeOption<T> = {},
  ): CollectionHandle<T> {
    const { model, namespace = this.namespace, type } = checkOptionNames(options, COLLECTION_OPTIONS);
    return new CollectionHandle<T>(this, this.#core, { model, namespace, name }, type);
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
      parseFetched(await entities.get(this.#core, urn, options), options.type, urn, {
        fetchedKeys: this.#core.options.fetchedKeys,
        collection,
      }),
    );
  }

  /** Like `get`, by URN or id (`users/alice`). */
  async getByUrn<T = Document>(urn: Urn | string, options: ReadOptions & TypeOption<T> = {}): Promise<T | null> {
    checkOptionNames(options, GET_OPTIONS);
    return withAddress(this.#core, urn, options, async (found, remaining) =>
      parseFetched(await entities.get(this.#core, found.urn, remaining), options.type, urn, {
        fetchedKeys: this.#core.options.fetchedKeys,
        collection: found.urn.collection,
      }),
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
    return withAddress(this.#core, urn, options, (found, remaining) =>
      entities.getEntity(this.#core, found.urn, remaining),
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
    return withAddress(this.#core, urn, options, (found, remaining) =>
      entities.exists(this.#core, found.urn, remaining),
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
      entities.put(this.#core, address, data, options),
    );
  }

  /** Like `put`, by URN or id. */
  async putByUrn(urn: Urn | string, data: object, options: PutOptions = {}): Promise<WriteResult> {
    checkOptionNames(options, PUT_OPTIONS);
    return withAddress(this.#core, urn, options, (found, remaining) =>
      entities.put(this.#core, found, data, remaining),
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
      entities.patch(this.#core, address, changes, options),
    );
  }

  /** Like `patch`, by URN or id. */
  async patchByUrn(urn: Urn | string, changes: object, options: ChangeOptions = {}): Promise<WriteResult> {
    checkOptionNames(options, CHANGE_OPTIONS);
    return withAddress(this.#core, urn, options, (found, remaining) =>
      entities.patch(this.#core, found, changes, remaining),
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
    return withAddress(this.#core, urn, options, (found, remaining) => entities.remove(this.#core, found, remaining));
  }

  /**
   * Create an entity under a new UUID, and return its key. Retries never create duplicates, nor do repeated calls with
   * the same `idempotencyKey`.
   */
  async insert(
    model: Model,
    collection: string,
    data: object,
    options: WriteOptions & NamespaceOption = {},
  ): Promise<string> {
    checkOptionNames(options, [...WRITE_OPTIONS, "namespace"]);
    return entities.insert(
      this.#core,
      collection,
      keyResolver(model, namespaceOf(this.#core, options.namespace), collection),
      data,
      options,
    );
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
    return batch.batchGet(this.#core, resolverFor, keys, options) as Promise<BatchGetResult<T>>;
  }

  /** Like `batchGet`, by URN or id, from any collections. */
  async batchGetByUrn<T = Document>(
    urns: Iterable<Urn | string>,
    options: ReadOptions = {},
  ): Promise<BatchGetResult<T>> {
    checkOptionNames(options, READ_OPTIONS);
    return batch.batchGet(this.#core, this.#addressResolver(options), urns, options) as Promise<BatchGetResult<T>>;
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
    return batch.batchPut(this.#core, resolverFor, items, options);
  }

  /** Like `batchPut`, by URN or id, into any collections. */
  async batchPutByUrn(
    items: batch.PutItems<Urn | string>,
    options: WriteOptions = {},
  ): Promise<BatchResult<WriteResult>> {
    checkOptionNames(options, BATCH_WRITE_OPTIONS);
    return batch.batchPut(this.#core, this.#addressResolver(options), items, options);
  }

  /** Delete many entities of a collection: keys, or `[key, ifMatch]` tuples. */
  async batchDelete(
    model: Model,
    collection: string,
    keys: Iterable<batch.DeleteItem<DocumentKey>>,
    options: WriteOptions & NamespaceOption = {},
  ): Promise<BatchResult<WriteResult>> {
    checkOptionNames(options, [...BATCH_WRITE_OPTIONS, "namespace"]);
    const resolverFor = this.#keyResolver(model, collection, options);
    return batch.batchDelete(this.#core, resolverFor, keys, options);
  }

  /** Like `batchDelete`, by URN or id, from any collections. */
  async batchDeleteByUrn(
    urns: Iterable<batch.DeleteItem<Urn | string>>,
    options: WriteOptions = {},
  ): Promise<BatchResult<WriteResult>> {
    checkOptionNames(options, BATCH_WRITE_OPTIONS);
    return batch.batchDelete(this.#core, this.#addressResolver(options), urns, options);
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
    run: (transaction: Transaction) => T | Promise<T>,
    options: RunTransactionOptions = {},
  ): Promise<T> {
    return runTransaction(this.#core, (attempt) => run(new Transaction(attempt)), options);
  }

  /** Begin one attempt at a transaction, to be ended by its `commit`. Prefer `runTransaction`, which handles conflicts. */
  transaction(options: TransactionOptions = {}): ExplicitTransaction {
    return beginTransaction(this.#core, options);
  }

  // Lifecycle

  /**
   * Log out, close connections and stop the topology refresh. Requests in flight are allowed to finish; later calls
   * throw ClientClosedError.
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
    return model === "relational"
      ? withRowKeys(this.#core, { model, namespace, name }, [key], options, (locate) => run(locate(key)))
      : run(keyResolver(model, namespace, name)(key));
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
