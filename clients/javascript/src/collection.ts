/** Typed collection handles. They hold no data and need not be closed. */

import { HandleOperations } from "./_generated/methods.js";
import type { Model } from "./_generated/models.js";
import {
  type Address,
  type CollectionRef,
  type DocumentKey,
  isUrn,
  type KeyResolver,
  keyResolver,
} from "./addresses.js";
import {
  batchDelete,
  batchGet,
  batchPut,
  type DeleteItem,
  type EncodedPut,
  putEncoded,
  type PutItems,
  type ResolverFactory,
} from "./batch.js";
import { BatchGetResult, BatchResult, type PutManyResult } from "./batch_result.js";
import { ChangeFeed, type ChangeFeedOptions } from "./changes.js";
import type { ThemisClient } from "./client.js";
import type { ClientCore } from "./core.js";
import {
  type DocumentPage,
  DocumentQueries,
  type DocumentUpdate,
  executeRequest,
  type FieldsOption,
  type ArrayMatchingOption,
  type ProjectionOption,
  type FindOneOptions,
  type FindOptions,
} from "./document_queries.js";
import type {
  DocumentInput,
  FieldPath,
  Filter,
  MergePatch,
  Projection,
  Stored,
  UntypedInput,
  UpdateOperators,
} from "./document_types.js";
import {
  BATCH_WRITE_OPTIONS,
  CALL_OPTIONS,
  CHANGE_OPTIONS,
  GET_ENTITY_OPTIONS,
  GET_OPTIONS,
  isIgnorable,
  PUT_OPTIONS,
  READ_OPTIONS,
  WRITE_OPTIONS,
} from "./option_names.js";
import { withRowKeys } from "./primary_keys.js";
import {
  hasFilledAttributes,
  type KeyContext,
  splitKey,
  stripSystemAttributes,
  withRevision,
} from "./system_attributes.js";
import type {
  ChangeOptions,
  Document,
  Entity,
  GetEntityOptions,
  NotModified,
  PutOptions,
  WriteResult,
} from "./entities.js";
import * as entities from "./entities.js";
import { CollectionNotFoundError, ConfigurationError, ModelMismatchError, NamespaceNotFoundError } from "./errors.js";
import { EntityIterator, type ListOptions, pageFetcher } from "./listing.js";
import { asDuplicateKey } from "./entity_errors.js";
import type { BatchPutOptions, CallOptions, NamespaceOption, ReadOptions, WriteOptions } from "./options.js";
import type { AppendPointsOptions, PointColumns, SeriesPoint } from "./points.js";
import { type Documents, putMany } from "./put_many.js";
import type { QueryResult } from "./queries.js";
import { parseEntity, parseFetched, type Schema, type TypeOption } from "./schema.js";
import { MODELS } from "./urn.js";
import { bindOptions, checkOptionNames, typeTag } from "./validation.js";

/** Options of `collection`. */
export interface CollectionPlace extends NamespaceOption {
  /** The required model. By default it is detected, and a new collection is a document collection. */
  readonly model?: Model;
}

/** Options of `putMany`. */
export interface PutManyOptions extends CallOptions {
  /** Stop reading input after more than this many failures. Default: 1,000. */
  readonly maxFailures?: number;
}

/** A document together with its key. */
export type Named<T> = T & {
  /** The document's name, or its UUID if it has no name. */
  readonly _key: string;
};

/**
 * A handle to a collection, created by `client.collection<User>("users")`. Iterating with `for await` yields every
 * document with its `_key`, in UUID order.
 */
export class CollectionHandle<
  // eslint-disable-next-line @typescript-eslint/ban-ts-comment -- only a doc comment reaches the declarations
  /** @ts-ignore Handles are covariant, like arrays, which tsc cannot derive through the filter types. */
  out T extends object = Document,
>
  extends HandleOperations
  implements AsyncIterable<Named<T>>
{
  /** The client that created this handle. */
  readonly client: ThemisClient;
  /** The collection's name. */
  readonly name: string;
  /** The collection's namespace. */
  readonly namespace: string;
  readonly #detectsModel: boolean;
  #model: Model;
  /** Whether the server or a URN has named the model. */
  #isModelKnown = false;
  #locate: KeyResolver;
  readonly #core: ClientCore;
  readonly #type: Schema<T> | undefined;
  readonly #queries: DocumentQueries;

  /** @internal */
  constructor(client: ThemisClient, core: ClientCore, collection: CollectionRef, type: Schema<T> | undefined) {
    super();
    const { model, namespace, name } = collection;
    this.#core = core;
    this.#type = type;
    this.client = client;
    this.name = name;
    this.namespace = namespace;
    this.#detectsModel = model === undefined;
    this.#model = model ?? "document";
    // Also validates the names.
    this.#locate = keyResolver(this.#model, namespace, name);
    this.#queries = new DocumentQueries(core.options, collection, type, {
      optionNames: { read: READ_OPTIONS, write: WRITE_OPTIONS },
      execute: (request, options) => {
        this.#detectModel(request.keys[0]);
        const send = (body: Document): Promise<QueryResult> =>
          withRowKeys(core, this, request.keys, options, (locate) =>
            executeRequest(core, { ...request, body }, locate, options),
          );
        return request.body["upsert"] === true && this.#model === "graph" && !this.#isModelKnown
          ? this.#run(options, null, () => send({ ...request.body, model: this.#model }))
          : send(request.body);
      },
    });
  }

  /** The collection's model. Unless it was specified, the first call detects it. */
  get model(): Model {
    return this.#model;
  }

  /** Read a document, or null if it does not exist. */
  get(key: DocumentKey, options?: ReadOptions & { readonly type?: undefined }): Promise<T | null>;
  /** Read a document as another type. `type` parses it with a schema. */
  get<U = T>(key: DocumentKey, options?: ReadOptions & TypeOption<U>): Promise<U | null>;
  async get(
    key: DocumentKey,
    options: ReadOptions & { readonly type?: Schema<unknown> | undefined } = {},
  ): Promise<unknown> {
    const { type = this.#type } = this.#check(options, GET_OPTIONS);
    return this.#runByKey(key, options, async ({ urn }) =>
      parseFetched(await entities.get(this.#core, urn, options), type, urn, {
        fetchedKeys: this.#core.options.fetchedKeys,
        collection: this.name,
        hasType: this.#type !== undefined,
      }),
    );
  }

  /** Create or replace a document. The system attributes `_key`, `_id` and `_rev` are not stored. */
  async put(key: DocumentKey, document: DocumentInput<T>, options: PutOptions = {}): Promise<WriteResult> {
    this.#check(options, PUT_OPTIONS);
    return this.#runByKey(key, options, (address, keys) =>
      entities.put(this.#core, address, stripSystemAttributes(document, key, keys), options),
    );
  }

  /**
   * Create a document, and return its key: its `_key`, else its primary key, else a new UUID.
   *
   * @throws DuplicateKeyError if the key exists.
   */
  async insert(document: DocumentInput<T>, options: WriteOptions = {}): Promise<string> {
    const { key, document: fields } = splitKey(document, this.#keys);
    this.#check(options, WRITE_OPTIONS);
    if (key === null || hasFilledAttributes(document, this.#core.options.fetchedKeys.find(document, this.name))) {
      const data = key === null ? fields : document;
      return this.#run(options, null, () => entities.insert(this.#core, this.name, this.#locate, data, options));
    }
    await this.put(key, fields as T, { ...options, ifNoneMatch: "*" }).catch((error: unknown) => {
      throw asDuplicateKey(error, this.name, key);
    });
    return key;
  }

  /** @internal */
  expectEdges(areEdges: boolean): void {
    if (!this.#isModelKnown && areEdges !== (this.#model === "graph")) {
      this.#setModel(areEdges ? "graph" : "document", false);
    }
  }

  /** @internal */
  insertWithNewKey(document: object, options: WriteOptions): Promise<WriteResult> {
    return this.#run(options, null, () => entities.insertWithNewKey(this.#core, this.#locate, document, options));
  }

  /**
   * Update fields of a document (JSON Merge Patch, RFC 7396). A null removes the field; `update` can store one.
   *
   * @throws EntityNotFoundError if the document does not exist.
   */
  async patch(
    key: DocumentKey,
    changes: MergePatch<T> | Partial<T> | UntypedInput<T>,
    options: ChangeOptions = {},
  ): Promise<WriteResult> {
    this.#check(options, CHANGE_OPTIONS);
    return this.#runByKey(key, options, (address, keys) =>
      entities.patch(this.#core, address, stripSystemAttributes(changes as object, key, keys), options),
    );
  }

  /** Delete a document. Returns null if it did not exist. */
  async delete(key: DocumentKey, options: ChangeOptions = {}): Promise<WriteResult | null> {
    this.#check(options, CHANGE_OPTIONS);
    return this.#runByKey(key, options, (address) => entities.remove(this.#core, address, options));
  }

  /** Read a document with its version, or null if it does not exist. */
  async getEntity(
    key: DocumentKey,
    options?: ReadOptions & { readonly ifNoneMatch?: never },
  ): Promise<Entity<T> | null>;
  /** Read conditionally: returns NOT_MODIFIED if the version matches `ifNoneMatch`. */
  async getEntity(key: DocumentKey, options: GetEntityOptions): Promise<Entity<T> | NotModified | null>;
  async getEntity(key: DocumentKey, options: GetEntityOptions = {}): Promise<Entity<T> | NotModified | null> {
    this.#check(options, GET_ENTITY_OPTIONS);
    const entity = await this.#runByKey(key, options, ({ urn }) => entities.getEntity(this.#core, urn, options));
    return entity === null || entity === entities.NOT_MODIFIED ? entity : parseEntity(entity, this.#type);
  }

  /** Check whether a document exists. */
  async exists(key: DocumentKey, options: ReadOptions = {}): Promise<boolean> {
    this.#check(options, READ_OPTIONS);
    return this.#runByKey(key, options, ({ urn }) => entities.exists(this.#core, urn, options));
  }

  /** Read many documents: in input order, with null for missing ones. */
  async batchGet(keys: Iterable<DocumentKey>, options: ReadOptions = {}): Promise<BatchGetResult<T>> {
    this.#check(options, READ_OPTIONS);
    const result = await this.#runBatch(keys, options, (resolverFor, all) =>
      batchGet(this.#core, resolverFor, all, options),
    );
    if (this.#type === undefined) {
      return result as BatchGetResult<T>;
    }
    const parsed = result.places().map(async (item) => ("doc" in item ? parseEntity(item, this.#type) : item));
    return new BatchGetResult(await Promise.all(parsed), result.missingKeys);
  }

  /** Create or replace many documents, like the client's `batchPut`. Item failures are returned, not thrown. */
  async batchPut(
    items: PutItems<DocumentKey, DocumentInput<T>>,
    options: BatchPutOptions = {},
  ): Promise<BatchResult<WriteResult>> {
    this.#check(options, BATCH_WRITE_OPTIONS);
    return this.#runBatch(items, options, (resolverFor, all) => batchPut(this.#core, resolverFor, all, options));
  }

  /** Delete many documents: keys, or `[key, ifMatch]` tuples. */
  async batchDelete(
    keys: Iterable<DeleteItem<DocumentKey>>,
    options: WriteOptions = {},
  ): Promise<BatchResult<WriteResult>> {
    this.#check(options, BATCH_WRITE_OPTIONS);
    return this.#runBatch(keys, options, (resolverFor, all) => batchDelete(this.#core, resolverFor, all, options));
  }

  /** Append points to time series, like the client's `appendPoints`. Returns the number of points. */
  async appendPoints(
    points: Iterable<SeriesPoint> | PointColumns,
    options: Omit<AppendPointsOptions, "namespace"> = {},
  ): Promise<number> {
    return this.client.appendPoints(this.name, points, this.#withNamespace(options));
  }

  /** Open this collection's change feed, like the client's `changes`. */
  changes(options: ChangeFeedOptions = {}): ChangeFeed<T> {
    return new ChangeFeed(this.#core, this.name, this.#withNamespace(options), this.#type);
  }

  /** Iterate over all entities with their versions, like the client's `iterate`. */
  iterate(options: ListOptions = {}): EntityIterator<T> {
    return new EntityIterator(
      pageFetcher(this.#core, this.name, this.#withNamespace(options)),
      options.cursor ?? null,
      this.#type,
    );
  }

  /**
   * Create or replace any number of documents; returns how many were written, and their keys.
   *
   * The input is streamed in batches, so it may be larger than memory. A document's key is its `_key` or `_id`, else
   * its primary key, else a new UUID. If two documents have the same key, the later one wins.
   *
   * An error thrown by the input is rethrown after the batches in flight have finished.
   *
   * @param documents Documents, `[key, document]` pairs, or an object of documents by key.
   * @param options `timeout` applies to each batch.
   * @throws PutManyError if some documents were not written. It lists the failures and the written keys.
   */
  async putMany(documents: Documents<DocumentInput<T>>, options: PutManyOptions = {}): Promise<PutManyResult> {
    return this.load(documents, options, (item) => item);
  }

  /** @internal */
  async load(
    documents: Documents<object>,
    options: PutManyOptions,
    convert: (item: unknown) => unknown,
  ): Promise<PutManyResult> {
    const { maxFailures = 1000, ...limits } = this.#check(options, [...CALL_OPTIONS, "maxFailures"]);
    return putMany(documents, {
      keys: this.#keys,
      parallel: this.client.parallel,
      maxFailures,
      convert,
      write: (puts, ordered) =>
        this.#run(limits, null, () =>
          putEncoded(
            this.#core,
            puts.map((put) => this.#inModel(put)),
            { ...limits, ordered },
          ),
        ),
      read: async (keys) =>
        (await batchGet(this.#core, () => this.#locate, keys, { ...limits, consistency: "strong" })).toArray(),
      schema: () => this.getSchema(limits),
    });
  }

  /** Find the documents that match a filter, and return only some of their fields. */
  find<P extends FieldPath<Stored<T>>>(
    filter: Filter<T> | undefined,
    options: FindOptions<T> & FieldsOption<P> & ReadOptions,
  ): Promise<DocumentPage<Projection<Stored<T>, P | "_key">>>;
  /** Find the documents that match a filter, with some fields excluded or sliced. */
  find(
    filter: Filter<T> | undefined,
    options: FindOptions<T> & ProjectionOption<T> & ReadOptions,
  ): Promise<DocumentPage<Partial<Stored<T>>>>;
  /**
   * Find the documents that match a filter: all of them, or with `limit` one page and a cursor to the next.
   *
   * ```ts
   * const page = await users.find({ age: { $gte: 18 } }, { sort: "-created", limit: 20 });
   * ```
   *
   * @throws EncodingError if the filter contains undefined.
   */
  find(filter?: Filter<T>, options?: FindOptions<T> & ReadOptions): Promise<DocumentPage<Stored<T>>>;
  find(filter: unknown = {}, options: object = {}): Promise<unknown> {
    return this.#queries.find(filter, options);
  }

  /** Find the first document that matches a filter, and return only some of its fields. */
  findOne<P extends FieldPath<Stored<T>>>(
    filter: Filter<T> | undefined,
    options: FindOneOptions<T> & FieldsOption<P> & ReadOptions,
  ): Promise<Projection<Stored<T>, P | "_key"> | null>;
  /** Find the first document that matches a filter, with some fields excluded or sliced. */
  findOne(
    filter: Filter<T> | undefined,
    options: FindOneOptions<T> & ProjectionOption<T> & ReadOptions,
  ): Promise<Partial<Stored<T>> | null>;
  /** Find the first document that matches a filter, or null. */
  findOne(filter?: Filter<T>, options?: FindOneOptions<T> & ReadOptions): Promise<Stored<T> | null>;
  findOne(filter: unknown = {}, options: object = {}): Promise<unknown> {
    return this.#queries.findOne(filter, options);
  }

  /**
   * Update one document atomically, and return the new document.
   *
   * ```ts
   * await users.update("ida", { set: { phone: null }, inc: { logins: 1 }, push: { tags: "new" } });
   * ```
   *
   * @throws EntityNotFoundError if it does not exist and `upsert` is not set.
   */
  update(
    key: DocumentKey,
    changes: DocumentUpdate<T>,
    options: Pick<DocumentUpdate<T>, "ifMatch" | "upsert"> & ArrayMatchingOption & WriteOptions = {},
  ): Promise<Stored<T>> {
    return this.#queries.update(key, changes, options) as Promise<Stored<T>>;
  }

  /** Update all documents that match a non-empty filter, and return their number. */
  updateWhere(
    filter: Filter<T>,
    changes: UpdateOperators<T>,
    options: WriteOptions & ArrayMatchingOption = {},
  ): Promise<number> {
    return this.#queries.updateWhere(filter, changes, options);
  }

  /** Delete all documents that match a non-empty filter, and return their number. */
  deleteWhere(filter: Filter<T>, options: WriteOptions & ArrayMatchingOption = {}): Promise<number> {
    return this.#queries.deleteWhere(filter, options);
  }

  /** Count the documents that match a filter, or all of them. Returns 0 if the collection does not exist. */
  count(filter?: Filter<T>, options?: ReadOptions & ArrayMatchingOption): Promise<number>;
  /**
   * Count all documents. A single argument that has only `timeout`, `signal`, `consistency` or `maxLagMs` is the options.
   * To filter by a field with such a name, pass a second argument.
   */
  count(options: ReadOptions): Promise<number>;
  async count(filter: object = {}, options?: ReadOptions): Promise<number> {
    if (typeTag(filter) === "Object") {
      const names = Object.keys(filter);
      const optionNames = options === undefined ? names.filter((name) => READ_OPTIONS.includes(name)) : [];
      const isShared = (name: string): boolean => optionNames.length > 0 && isIgnorable(name, READ_OPTIONS);
      if (names.every((name) => optionNames.includes(name) || isShared(name))) {
        return this.#countAll(options ?? filter);
      }
      if (optionNames.length > 0) {
        throw new ConfigurationError(
          `${optionNames.join(", ")} could be a field or an option: call count(filter, options) with both arguments`,
        );
      }
    }
    return this.#queries.count(filter, options ?? {});
  }

  async #countAll(options: ReadOptions): Promise<number> {
    try {
      return (await this.client.countCollection(this.name, this.#withNamespace(options))).count;
    } catch (error) {
      if (isMissingCollection(error)) {
        return 0;
      }
      throw error;
    }
  }

  /** Iterate over all documents, fetching pages on demand. */
  async *[Symbol.asyncIterator](): AsyncGenerator<Named<T>, undefined> {
    let hasBegun = false;
    try {
      for await (const { urn, name, version, doc } of this.iterate()) {
        hasBegun = true;
        const key = name ?? urn.uuid;
        yield withRevision({ _key: key, ...(doc as T) }, key, version);
      }
    } catch (error) {
      // As in `get`, a missing collection counts as empty.
      if (hasBegun || !isMissingCollection(error)) {
        throw error;
      }
    }
  }

  /** @internal */
  [Symbol.for("nodejs.util.inspect.custom")](): string {
    return `<CollectionHandle ${this.name} model=${this.model} namespace=${this.namespace}>`;
  }

  get #keys(): KeyContext {
    const locate: KeyResolver = (key) => {
      this.#detectModel(key);
      return this.#locate(key);
    };
    const { formats, fetchedKeys } = this.#core.options;
    return { collection: this.name, locate, formats, fetchedKeys };
  }

  /** Runs a call that needs the model. A model mismatch has no effects, so the call is retried with the right one. */
  async #run<R>({ signal, timeout }: CallOptions, key: unknown, call: () => Promise<R>): Promise<R> {
    if (!this.#detectsModel) {
      return call();
    }
    this.#detectModel(key);
    let mismatch: unknown;
    try {
      const result = await call();
      mismatch =
        result instanceof BatchResult && result.ok.length === 0
          ? result.failed.find(({ error }) => error instanceof ModelMismatchError)?.error
          : undefined;
      if (mismatch === undefined) {
        return result;
      }
    } catch (error) {
      mismatch = error;
    }
    if (!(mismatch instanceof ModelMismatchError)) {
      throw mismatch;
    }
    // A HEAD response has no body to report the expected model.
    const limits = { ...(signal && { signal }), ...(timeout !== undefined && { timeout }) };
    this.#setModel((mismatch.problem["expected"] ?? (await this.describe(limits)).model) as Model);
    return call();
  }

  /** Takes the model from a key that is a URN of this collection. */
  #detectModel(key: unknown): void {
    if (this.#detectsModel && isUrn(key)) {
      const [, , model, namespace, collection] = String(key).split(":");
      const known = MODELS.find((candidate) => candidate === model);
      if (known !== undefined && namespace === this.namespace && collection === this.name) {
        this.#setModel(known);
      }
    }
  }

  /** Corrects the URN of a put that was resolved before the model was known. */
  #inModel(put: EncodedPut): EncodedPut {
    const { urn, name } = put.address;
    return urn.model === this.#model ? put : { ...put, address: { urn: this.#locate(urn.uuid).urn, name } };
  }

  #setModel(model: Model, isKnown = true): void {
    this.#isModelKnown = isKnown;
    this.#locate = keyResolver(model, this.namespace, this.name);
    this.#model = model;
  }

  #withNamespace<O extends object>(options: O): O & Required<NamespaceOption> {
    return bindOptions(options, { namespace: this.namespace });
  }

  #check<O extends object>(options: O, names: readonly string[]): O {
    return checkOptionNames(this.#withNamespace(options), [...names, "namespace"]);
  }

  /** Runs an operation on one document. */
  #runByKey<R>(
    key: DocumentKey,
    options: CallOptions,
    run: (address: Address, keys: KeyContext) => Promise<R>,
  ): Promise<R> {
    return this.#run(options, key, () =>
      withRowKeys(this.#core, this, [key], options, (locate) => run(locate(key), { ...this.#keys, locate })),
    );
  }

  #runBatch<I, R>(
    input: I,
    options: CallOptions,
    run: (resolverFor: ResolverFactory, items: I) => Promise<R>,
  ): Promise<R> {
    const [items, firstKey] = materialize(input);
    return this.#run(options, firstKey, () =>
      run((keys) => withRowKeys(this.#core, this, keys, options, (locate) => locate), items),
    );
  }
}

/** @internal */
export function isMissingCollection(error: unknown): boolean {
  return error instanceof CollectionNotFoundError || error instanceof NamespaceNotFoundError;
}

/** Copies an iterable so that a retry can read it again, and returns its first key. Other input is unchanged. */
function materialize<I>(items: I): [items: I, key: unknown] {
  if (typeof items !== "object" || items === null || !(Symbol.iterator in items)) {
    return [items, null];
  }
  const all = [...(items as Iterable<unknown>)];
  const [first] = all;
  return [all as I, Array.isArray(first) ? first[0] : first];
}
