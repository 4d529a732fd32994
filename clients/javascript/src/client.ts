/** The client. */

import type { Model } from "./_generated/models.js";
import { addressesOf, at, keysOf, type Locate } from "./addresses.js";
import * as batch from "./batch.js";
import type { BatchGetResult, BatchResult } from "./batch_result.js";
import { namespaceOf } from "./calls.js";
import { CollectionHandle, type CollectionPlace } from "./collection.js";
import { Core } from "./core.js";
import * as entities from "./entities.js";
import type { ChangeOptions, Document, Entity, GetEntityOptions, PutOptions, WriteResult } from "./entities.js";
import { ConfigurationError } from "./errors.js";
import { PasswordLogin } from "./login.js";
import { type BatchPutOptions, type ClientOptions, checkOptions, gathered, usualToken } from "./options.js";
import type { CallOptions, NamespaceOption, ReadOptions, WriteOptions } from "./options.js";
import { defaultTransport } from "./platform.js";
import { QueryMethods } from "./query_methods.js";
import { readAs, type TypeOption } from "./schema.js";
import { TokenSource } from "./token.js";
import { beginTransaction, runTransaction } from "./transaction.js";
import type { ExplicitTransaction, RunTransactionOptions, Transaction, TransactionOptions } from "./transaction.js";
import type { Urn } from "./urn.js";

/**
 * A ThemisDB cluster.
 *
 * One client serves a whole program: it keeps connections, the topology and the retry budget. Close it when you are done
 * (`await client.close()`, or `await using client = ...`); in Node, one that is idle does not keep the process alive.
 *
 * Every call takes `timeout` (milliseconds, the client's by default) as a limit that retries never exceed, and `signal`,
 * an AbortSignal that cancels it. Calls reject with the errors of {@link ThemisError}'s tree.
 */
export class ThemisClient extends QueryMethods {
  readonly #core: Core;

  /**
   * A client of the cluster that these endpoints belong to; without any, of the one that THEMIS_URL names, or that runs on
   * this machine. Nothing is sent before its first call.
   *
   * @throws ConfigurationError for options that cannot work.
   */
  constructor(options?: Partial<ClientOptions>);
  /**
   * A client of the cluster at an address, or at several.
   *
   * @throws ConfigurationError for an address that is none, and for options that cannot work.
   */
  constructor(address: string | readonly string[], options?: Omit<Partial<ClientOptions>, "endpoints">);
  constructor(first: string | readonly string[] | Partial<ClientOptions> = {}, more: Partial<ClientOptions> = {}) {
    const options = gathered(first, more);
    const checked = checkOptions(options);
    const login = PasswordLogin.of(options);
    const { token = login === null ? usualToken() : (): Promise<string> => login.logIn(core) } = options;
    const tokens = new TokenSource(token, checked.timeoutMs);
    const core: Core = new Core(checked, tokens, options.transport ?? defaultTransport(options));
    core.login = login;
    super(core);
    this.#core = core;
  }

  // The session

  /**
   * What this client has seen, as a text for `mergeSession` of another one; "" if it has seen nothing.
   *
   * The session is why a client reads its own writes, and nothing older than what it has read before, whichever replica
   * answers (with `sessions: false`, only strong reads do).
   */
  get sessionToken(): string {
    return this.#core.session?.token() ?? "";
  }

  /**
   * Let reads see what another client has seen, too: its `sessionToken`, perhaps from another process.
   *
   * @throws ConfigurationError for what is no token, and from a client that keeps no session.
   */
  mergeSession(token: string): void {
    const { session } = this.#core;
    if (session === null) {
      throw new ConfigurationError("this client keeps no session (sessions: false)");
    }
    session.merge(token);
  }

  /** Begin anew, as if nothing had been seen: for a cluster that was restored from a backup. */
  forgetSession(): void {
    this.#core.session?.forget();
  }

  /**
   * A collection as an object, for programs that name it once. It asks nobody, and comes into being with the first write.
   *
   * ```ts
   * const users = client.collection<User>("users");
   * await users.put("alice", { name: "Alice" });
   * for await (const { _key, name } of users) console.log(_key, name);
   * ```
   *
   * @throws InvalidUrnError for what cannot be the name of a collection.
   */
  collection<T extends object = Document>(name: string, options: CollectionPlace = {}): CollectionHandle<T> {
    const { model, namespace = this.namespace } = options;
    return new CollectionHandle<T>(this, name, model, namespace);
  }

  // Entities. A key is a name of yours (`alice`) or a uuid; an id (`users/alice`) or a URN of the collection does, too.

  /** Read a document; null when there is no such entity. With a `type`, as that schema has it. */
  async get<T = Document>(
    model: Model,
    collection: string,
    key: string | Urn,
    options: ReadOptions & NamespaceOption & TypeOption<T> = {},
  ): Promise<T | null> {
    const { urn } = this.#in(model, collection, options)(key);
    const found = await entities.get(this.#core, urn, options);
    return found === null || options.type === undefined
      ? (found as T | null)
      : readAs(found, options.type, urn.toString());
  }

  /** `get`, by address: a URN, or `users/alice`. */
  async getByUrn<T = Document>(urn: Urn | string, options: ReadOptions = {}): Promise<T | null> {
    return at(this.#core, urn, options, (found, left) =>
      entities.get(this.#core, found.urn, left),
    ) as Promise<T | null>;
  }

  /** Read a document with its version; null when there is no such entity. */
  async getEntity<T = Document>(
    model: Model,
    collection: string,
    key: string | Urn,
    options?: ReadOptions & NamespaceOption & { readonly ifNoneMatch?: never },
  ): Promise<Entity<T> | null>;
  /**
   * Read a document with its version, unless that is (one of) `ifNoneMatch`: NOT_MODIFIED then; null when there is no
   * such entity.
   */
  async getEntity<T = Document>(
    model: Model,
    collection: string,
    key: string | Urn,
    options: GetEntityOptions & NamespaceOption,
  ): Promise<Entity<T> | entities.NotModified | null>;
  async getEntity(
    model: Model,
    collection: string,
    key: string | Urn,
    options: GetEntityOptions & NamespaceOption = {},
  ): Promise<Entity | entities.NotModified | null> {
    return entities.getEntity(this.#core, this.#in(model, collection, options)(key).urn, options);
  }

  /** `getEntity`, by address. */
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
    return at(this.#core, urn, options, (found, left) => entities.getEntity(this.#core, found.urn, left));
  }

  /** Whether there is such an entity. */
  async exists(
    model: Model,
    collection: string,
    key: string | Urn,
    options: ReadOptions & NamespaceOption = {},
  ): Promise<boolean> {
    return entities.exists(this.#core, this.#in(model, collection, options)(key).urn, options);
  }

  /** `exists`, by address. */
  async existsByUrn(urn: Urn | string, options: ReadOptions = {}): Promise<boolean> {
    return at(this.#core, urn, options, (found, left) => entities.exists(this.#core, found.urn, left));
  }

  /**
   * Create or replace an entity. The write is durable when this resolves.
   *
   * @throws PreconditionFailedError, which says the current version, when `ifMatch` or `ifNoneMatch` does not hold.
   */
  async put(
    model: Model,
    collection: string,
    key: string | Urn,
    data: object,
    options: PutOptions & NamespaceOption = {},
  ): Promise<WriteResult> {
    return entities.put(this.#core, this.#in(model, collection, options)(key), data, options);
  }

  /** `put`, by address. */
  async putByUrn(urn: Urn | string, data: object, options: PutOptions = {}): Promise<WriteResult> {
    return at(this.#core, urn, options, (found, left) => entities.put(this.#core, found, data, left));
  }

  /**
   * Change members of an existing entity (JSON Merge Patch, RFC 7396); a null removes its member.
   *
   * @throws EntityNotFoundError when there is no such entity.
   */
  async patch(
    model: Model,
    collection: string,
    key: string | Urn,
    changes: object,
    options: ChangeOptions & NamespaceOption = {},
  ): Promise<WriteResult> {
    return entities.patch(this.#core, this.#in(model, collection, options)(key), changes, options);
  }

  /** `patch`, by address. */
  async patchByUrn(urn: Urn | string, changes: object, options: ChangeOptions = {}): Promise<WriteResult> {
    return at(this.#core, urn, options, (found, left) => entities.patch(this.#core, found, changes, left));
  }

  /** Delete an entity; null when there was none. */
  async delete(
    model: Model,
    collection: string,
    key: string | Urn,
    options: ChangeOptions & NamespaceOption = {},
  ): Promise<WriteResult | null> {
    return entities.remove(this.#core, this.#in(model, collection, options)(key), options);
  }

  /** `delete`, by address. */
  async deleteByUrn(urn: Urn | string, options: ChangeOptions = {}): Promise<WriteResult | null> {
    return at(this.#core, urn, options, (found, left) => entities.remove(this.#core, found, left));
  }

  /**
   * Create an entity under a new uuid, which is returned. It is created once, however often the request is sent; with an
   * `idempotencyKey` of yours, however often you call.
   */
  async insert(
    model: Model,
    collection: string,
    data: object,
    options: WriteOptions & NamespaceOption = {},
  ): Promise<string> {
    return entities.insert(this.#core, this.#in(model, collection, options), data, options);
  }

  // Batches

  /** Read many entities of a collection: documents in the order asked, null where there is none. */
  async batchGet<T = Document>(
    model: Model,
    collection: string,
    keys: Iterable<string>,
    options: ReadOptions & NamespaceOption = {},
  ): Promise<BatchGetResult<T>> {
    const locate = this.#in(model, collection, options);
    return batch.batchGet(this.#core, () => locate, keys, options) as Promise<BatchGetResult<T>>;
  }

  /** `batchGet`, by address, from any collections. */
  async batchGetByUrn<T = Document>(
    urns: Iterable<Urn | string>,
    options: ReadOptions = {},
  ): Promise<BatchGetResult<T>> {
    return batch.batchGet(this.#core, this.#anywhere(options), urns, options) as Promise<BatchGetResult<T>>;
  }

  /**
   * Create or replace many entities of a collection: `{ key: document }`, a Map of that, or `[key, document]` and
   * `[key, document, ifMatch]` tuples. As an `ifMatch`, 0 says "must not exist".
   */
  async batchPut(
    model: Model,
    collection: string,
    items: batch.PutItems,
    options: BatchPutOptions & NamespaceOption = {},
  ): Promise<BatchResult<WriteResult>> {
    const locate = this.#in(model, collection, options);
    return batch.batchPut(this.#core, () => locate, items, options);
  }

  /** `batchPut`, by address, into any collections. */
  async batchPutByUrn(
    items: batch.PutItems<Urn | string>,
    options: WriteOptions = {},
  ): Promise<BatchResult<WriteResult>> {
    return batch.batchPut(this.#core, this.#anywhere(options), items, options);
  }

  /** Delete many entities of a collection: keys, or `[key, ifMatch]` tuples. */
  async batchDelete(
    model: Model,
    collection: string,
    keys: Iterable<batch.DeleteItem>,
    options: WriteOptions & NamespaceOption = {},
  ): Promise<BatchResult<WriteResult>> {
    const locate = this.#in(model, collection, options);
    return batch.batchDelete(this.#core, () => locate, keys, options);
  }

  /** `batchDelete`, by address, from any collections. */
  async batchDeleteByUrn(
    urns: Iterable<batch.DeleteItem<Urn | string>>,
    options: WriteOptions = {},
  ): Promise<BatchResult<WriteResult>> {
    return batch.batchDelete(this.#core, this.#anywhere(options), urns, options);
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
    return runTransaction(this.#core, run, options);
  }

  /** Begin one attempt at a transaction, to be ended by its `commit`. Prefer `runTransaction`, which handles conflicts. */
  transaction(options: TransactionOptions = {}): ExplicitTransaction {
    return beginTransaction(this.#core, options);
  }

  // Life

  /**
   * End the session that a password opened, close connections and stop the background refresh. The client cannot be
   * used afterwards; attempts that are on their way end by themselves.
   */
  async close(): Promise<void> {
    await this.#core.close();
  }

  /** `close`, for `await using`. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
  }

  /** @internal */
  [Symbol.for("nodejs.util.inspect.custom")](): string {
    return `<ThemisClient ${this.endpoints.join(", ")} namespace=${this.namespace}>`;
  }

  #in(model: string, collection: string, { namespace }: NamespaceOption): Locate {
    return keysOf(model, namespaceOf(this.#core, namespace), collection);
  }

  #anywhere(options: CallOptions): batch.Places {
    return (addresses) => addressesOf(this.#core, addresses, options);
  }
}
