/** Handles: a collection as an object, for programs that name it once. They hold no data and need not be closed. */

import { HandleOperations } from "./_generated/methods.js";
import type { Model } from "./_generated/models.js";
import { isUrn, keysOf, type Locate } from "./addresses.js";
import type { DeleteItem, PutItems } from "./batch.js";
import { type BatchGetResult, BatchResult, type PutManyResult } from "./batch_result.js";
import type { ChangeFeed, ChangeFeedOptions } from "./changes.js";
import type { ThemisClient } from "./client.js";
import { type Keys, unnamed, withoutNames } from "./documents.js";
import type {
  ChangeOptions,
  Document,
  Entity,
  GetEntityOptions,
  NotModified,
  PutOptions,
  WriteResult,
} from "./entities.js";
import { CollectionNotFoundError, ModelMismatchError, NamespaceNotFoundError } from "./errors.js";
import type { EntityIterator, ListOptions } from "./listing.js";
import { asDuplicateKey } from "./named_errors.js";
import type { BatchPutOptions, CallOptions, NamespaceOption, ReadOptions, WriteOptions } from "./options.js";
import type { AppendPointsOptions, PointColumns, SeriesPoint } from "./points.js";
import { type Documents, putMany } from "./put_many.js";
import type { TypeOption } from "./schema.js";
import { MODELS, type Urn } from "./urn.js";

/** Options of `collection`. */
export interface CollectionPlace extends NamespaceOption {
  /** The model that it must have. Without it the handle finds out; a new collection is of documents. */
  readonly model?: Model;
}

/** Options of `putMany`. */
export interface PutManyOptions extends CallOptions {
  /** How many documents may fail before no more are taken; 1,000 by default. */
  readonly maxFailures?: number;
}

/** A document as an iteration gives it. */
export type Named<T> = T & {
  /** What it is found by: its name, or else its uuid. */
  readonly _key: string;
};

/**
 * A collection of a client, which makes it: `client.collection<User>("users")`. Iterating (`for await`) gives all
 * documents, each with its `_key`, in the order of their uuids.
 */
export class CollectionHandle<T extends object = Document> extends HandleOperations implements AsyncIterable<Named<T>> {
  /** Whose it is. */
  readonly client: ThemisClient;
  /** The collection's name. */
  readonly name: string;
  /** The namespace it is in. */
  readonly namespace: string;
  readonly #findsModel: boolean;
  #model: Model;
  #locate: Locate;

  /** @internal */
  constructor(client: ThemisClient, name: string, model: Model | undefined, namespace: string) {
    super();
    this.client = client;
    this.name = name;
    this.namespace = namespace;
    this.#findsModel = model === undefined;
    this.#model = model ?? "document";
    // Refuses what can be no collection.
    this.#locate = keysOf(this.#model, namespace, name);
  }

  /** Its model, as far as the handle knows: the first call finds out. */
  get model(): Model {
    return this.#model;
  }

  /** Read a document by its key; null when there is none. With a `type`, as that schema has it. */
  async get<U = T>(key: string | Urn, options: ReadOptions & TypeOption<U> = {}): Promise<U | null> {
    return this.#run(options, key, (model) => this.client.get<U>(model, this.name, key, this.#here(options)));
  }

  /** Create or replace a document. What says its own key (`_key`, `_id`, `_rev`, as it was read) is not stored. */
  async put(key: string | Urn, document: T, options: PutOptions = {}): Promise<WriteResult> {
    const own = withoutNames(document, key, this.#keys);
    return this.#run(options, key, (model) => this.client.put(model, this.name, key, own, this.#here(options)));
  }

  /**
   * Create a document; returns its key: the `_key` that it has, its primary key, else a new uuid.
   *
   * @throws DuplicateKeyError when there is one of that key.
   */
  async insert(document: T, options: WriteOptions = {}): Promise<string> {
    const { key, document: own } = unnamed(document, this.#keys);
    const here = this.#here(options);
    if (key === null) {
      return this.#run(options, null, (model) => this.client.insert(model, this.name, own, here));
    }
    await this.put(key, own as T, { ...options, ifNoneMatch: "*" }).catch((error: unknown) => {
      throw asDuplicateKey(error, this.name, key);
    });
    return key;
  }

  /**
   * Change members of a document (JSON Merge Patch, RFC 7396); a null removes its member.
   *
   * @throws EntityNotFoundError when there is no such document.
   */
  async patch(
    key: string | Urn,
    changes: { readonly [K in keyof T]?: unknown },
    options: ChangeOptions = {},
  ): Promise<WriteResult> {
    const own = withoutNames(changes, key, this.#keys);
    return this.#run(options, key, (model) => this.client.patch(model, this.name, key, own, this.#here(options)));
  }

  /** Delete a document; null when there was none. */
  async delete(key: string | Urn, options: ChangeOptions = {}): Promise<WriteResult | null> {
    return this.#run(options, key, (model) => this.client.delete(model, this.name, key, this.#here(options)));
  }

  /** Read a document with its version; null when there is none. */
  async getEntity(
    key: string | Urn,
    options?: ReadOptions & { readonly ifNoneMatch?: never },
  ): Promise<Entity<T> | null>;
  /** The same, unless its version is (one of) `ifNoneMatch`: NOT_MODIFIED then. */
  async getEntity(key: string | Urn, options: GetEntityOptions): Promise<Entity<T> | NotModified | null>;
  async getEntity(key: string | Urn, options: GetEntityOptions = {}): Promise<Entity<T> | NotModified | null> {
    return this.#run(options, key, (model) => this.client.getEntity<T>(model, this.name, key, this.#here(options)));
  }

  /** Whether there is a document of this key. */
  async exists(key: string | Urn, options: ReadOptions = {}): Promise<boolean> {
    return this.#run(options, key, (model) => this.client.exists(model, this.name, key, this.#here(options)));
  }

  /** Read many documents: in the order asked, null where there is none. */
  async batchGet(keys: Iterable<string>, options: ReadOptions = {}): Promise<BatchGetResult<T>> {
    const [asked, first] = repeatable(keys);
    return this.#run(options, first, (model) => this.client.batchGet<T>(model, this.name, asked, this.#here(options)));
  }

  /** Create or replace many documents, given as to the client's `batchPut`. No item's failure is thrown. */
  async batchPut(items: PutItems, options: BatchPutOptions = {}): Promise<BatchResult<WriteResult>> {
    const [asked, first] = repeatable(items);
    return this.#run(options, first, (model) => this.client.batchPut(model, this.name, asked, this.#here(options)));
  }

  /** Delete many documents: keys, or `[key, ifMatch]` tuples. */
  async batchDelete(keys: Iterable<DeleteItem>, options: WriteOptions = {}): Promise<BatchResult<WriteResult>> {
    const [asked, first] = repeatable(keys);
    return this.#run(options, first, (model) => this.client.batchDelete(model, this.name, asked, this.#here(options)));
  }

  /** Append points to time series, as the client's `appendPoints` does; returns how many. */
  async appendPoints(
    points: Iterable<SeriesPoint> | PointColumns,
    options: Omit<AppendPointsOptions, "namespace"> = {},
  ): Promise<number> {
    return this.client.appendPoints(this.name, points, this.#here(options));
  }

  /** The changes to this collection, as the client's `changes` gives them. */
  changes(options: ChangeFeedOptions = {}): ChangeFeed<T> {
    return this.client.changes<T>(this.name, this.#here(options));
  }

  /** All entities with their versions, as the client's `iterate` gives them. */
  iterate(options: ListOptions = {}): EntityIterator<T> {
    return this.client.iterate<T>(this.name, this.#here(options));
  }

  /**
   * Create or replace any number of documents; returns how many were written, and their keys.
   *
   * They are taken as they are written, a few batches at once, so that a generator or a stream may be larger than memory.
   * What a document has as `_key` (or as `_id`) is its key; one without gets its primary key, if the collection has one,
   * or else a uuid. Of two with the same key, the later one stays.
   *
   * What the source itself throws is thrown when nothing is on its way any more.
   *
   * @param documents Documents, `[key, document]` pairs, or an object of documents by key.
   * @param options `timeout` is that of each batch.
   * @throws PutManyError when some were not written. It says which and why, and what was written.
   */
  async putMany(documents: Documents<T>, options: PutManyOptions = {}): Promise<PutManyResult> {
    const { maxFailures = 1000, ...limits } = options;
    return putMany(documents, {
      keys: this.#keys,
      parallel: this.client.parallel,
      maxFailures,
      write: (items, ordered) => this.batchPut(items, { ...limits, ordered }),
      schema: () => this.getSchema(limits),
    });
  }

  /** How many documents there are; 0 where nothing was ever written. */
  async count(options: ReadOptions = {}): Promise<number> {
    try {
      return (await this.client.countCollection(this.name, this.#here(options))).count;
    } catch (error) {
      if (isAbsence(error)) {
        return 0;
      }
      throw error;
    }
  }

  /** All documents, for `for await`: fetched while the loop takes them. */
  async *[Symbol.asyncIterator](): AsyncGenerator<Named<T>, undefined> {
    let hasBegun = false;
    try {
      for await (const { urn, name, doc } of this.iterate()) {
        hasBegun = true;
        yield { _key: name ?? urn.uuid, ...(doc as T) };
      }
    } catch (error) {
      // Where nothing was ever written there is nothing to find, as `get` sees it.
      if (hasBegun || !isAbsence(error)) {
        throw error;
      }
    }
  }

  /** @internal */
  [Symbol.for("nodejs.util.inspect.custom")](): string {
    return `<CollectionHandle ${this.name} model=${this.model} namespace=${this.namespace}>`;
  }

  get #keys(): Keys {
    const locate: Locate = (key) => {
      this.#learnFrom(key);
      return this.#locate(key);
    };
    return { collection: this.name, locate, formats: this.client.formats };
  }

  /** Make a call that needs the model. A wrong one is refused before anything is done, so it can be made again. */
  async #run<R>({ signal, timeout }: CallOptions, key: unknown, call: (model: Model) => Promise<R>): Promise<R> {
    if (!this.#findsModel) {
      return call(this.#model);
    }
    this.#learnFrom(key);
    let mismatch: unknown;
    try {
      const result = await call(this.#model);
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
    // The answer to a HEAD has no body that would say it.
    const limits = { ...(signal && { signal }), ...(timeout !== undefined && { timeout }) };
    this.#learn((mismatch.problem["expected"] ?? (await this.describe(limits)).model) as Model);
    return call(this.#model);
  }

  /** A key that is a URN of the collection tells the model. */
  #learnFrom(key: unknown): void {
    if (this.#findsModel && isUrn(key)) {
      const [, , model, namespace, collection] = String(key).split(":");
      const known = MODELS.find((one) => one === model);
      if (known !== undefined && namespace === this.namespace && collection === this.name) {
        this.#learn(known);
      }
    }
  }

  #learn(model: Model): void {
    this.#locate = keysOf(model, this.namespace, this.name);
    this.#model = model;
  }

  #here<O extends object>(options: O): O & Required<NamespaceOption> {
    return { ...options, namespace: this.namespace };
  }
}

function isAbsence(error: unknown): boolean {
  return error instanceof CollectionNotFoundError || error instanceof NamespaceNotFoundError;
}

/** The items of a batch so that they can be read twice, and the first key. What is no batch is left to be refused. */
function repeatable<I>(items: I): [items: I, key: unknown] {
  if (typeof items !== "object" || items === null || !(Symbol.iterator in items)) {
    return [items, null];
  }
  const all = [...(items as Iterable<unknown>)];
  const [first] = all;
  return [all as I, Array.isArray(first) ? first[0] : first];
}
