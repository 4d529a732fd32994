/** Collection handles within a transaction. */

import type { CollectionRef, DocumentKey } from "./addresses.js";
import {
  type DocumentPage,
  DocumentQueries,
  type DocumentUpdate,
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
import type { Document, VersionMatch } from "./entities.js";
import { parseDocument, parseFetched, type Schema, type TypeOption } from "./schema.js";
import type { TransactionAttempt } from "./transaction_attempt.js";
import { checkOptionNames, invalidArgument } from "./validation.js";

/** The options of a call that accepts none in a transaction. */
export type NoOptions = Readonly<Record<string, never>>;

/** Options of `patch` and `delete` in a transaction. */
export interface TransactionChangeOptions {
  /** Reads the entity, and rejects with PreconditionFailedError unless it has this version (or one of these). */
  readonly ifMatch?: VersionMatch;
}

/** Options of `put` in a transaction. */
export interface TransactionPutOptions extends TransactionChangeOptions {
  /** "*": reads the entity, and rejects with PreconditionFailedError if it exists. */
  readonly ifNoneMatch?: "*";
}

/** One collection within a transaction, created by `tx.collection("accounts")`. Reads see earlier writes. */
export class TransactionCollection<
  // eslint-disable-next-line @typescript-eslint/ban-ts-comment -- only a doc comment reaches the declarations
  /** @ts-ignore Handles are covariant, like arrays, which tsc cannot derive through the filter types. */
  out T extends object = Document,
> {
  readonly #attempt: TransactionAttempt;
  readonly #collection: CollectionRef;
  readonly #type: Schema<T> | undefined;
  readonly #queries: DocumentQueries;

  /** @internal */
  constructor(attempt: TransactionAttempt, collection: CollectionRef, type: Schema<T> | undefined) {
    this.#attempt = attempt;
    this.#collection = collection;
    this.#type = type;
    this.#queries = new DocumentQueries(attempt.core.options, collection, type, {
      optionNames: { read: [], write: [] },
      execute: (request) => attempt.execute(collection, request),
    });
  }

  /** Read a document, with this transaction's writes applied: a new copy, or null if there is none. */
  get(key: DocumentKey, options?: { readonly type?: undefined }): Promise<T | null>;
  /** Read a document as another type. `type` parses it with a schema. */
  get<R = T>(key: DocumentKey, options?: TypeOption<R>): Promise<R | null>;
  async get(key: DocumentKey, options: { readonly type?: Schema<unknown> | undefined } = {}): Promise<unknown> {
    const { type = this.#type } = checkOptionNames(options, ["type"]);
    const { fetchedKeys } = this.#attempt.core.options;
    const source = { fetchedKeys, collection: this.#collection.name, hasType: this.#type !== undefined };
    return parseFetched(await this.#attempt.get(this.#collection, key), type, key, source);
  }

  /** Check whether a document exists. This counts as a read of it. */
  async exists(key: DocumentKey, options: NoOptions = {}): Promise<boolean> {
    checkOptionNames(options, []);
    return (await this.#attempt.get(this.#collection, key)) !== null;
  }

  /** Read many documents at once: in input order, with null for missing ones. */
  async batchGet(keys: Iterable<DocumentKey>, options: NoOptions = {}): Promise<(T | null)[]> {
    checkOptionNames(options, []);
    if (typeof keys === "string") {
      throw invalidArgument("keys", "an array or another iterable", keys);
    }
    const all = [...keys];
    const documents = await this.#attempt.batchGet(this.#collection, all);
    return Promise.all(all.map((key, index) => parseDocument(documents[index], this.#type, key)));
  }

  /** Find the documents that match a filter, and return only some of their fields. */
  find<P extends FieldPath<Stored<T>>>(
    filter: Filter<T> | undefined,
    options: FindOptions<T> & FieldsOption<P>,
  ): Promise<DocumentPage<Projection<Stored<T>, P | "_key">>>;
  /** Find the documents that match a filter, with some fields excluded or sliced. */
  find(
    filter: Filter<T> | undefined,
    options: FindOptions<T> & ProjectionOption<T>,
  ): Promise<DocumentPage<Partial<Stored<T>>>>;
  /**
   * Find the documents that match a filter: all of them, or with `limit` one page and a cursor to the next.
   *
   * @throws EncodingError if the filter contains undefined.
   */
  find(filter?: Filter<T>, options?: FindOptions<T>): Promise<DocumentPage<Stored<T>>>;
  find(filter: unknown = {}, options: object = {}): Promise<unknown> {
    return this.#attempt.watch(() => this.#queries.find(filter, options));
  }

  /** Find the first document that matches a filter, and return only some of its fields. */
  findOne<P extends FieldPath<Stored<T>>>(
    filter: Filter<T> | undefined,
    options: FindOneOptions<T> & FieldsOption<P>,
  ): Promise<Projection<Stored<T>, P | "_key"> | null>;
  /** Find the first document that matches a filter, with some fields excluded or sliced. */
  findOne(
    filter: Filter<T> | undefined,
    options: FindOneOptions<T> & ProjectionOption<T>,
  ): Promise<Partial<Stored<T>> | null>;
  /** Find the first document that matches a filter, or null. */
  findOne(filter?: Filter<T>, options?: FindOneOptions<T>): Promise<Stored<T> | null>;
  findOne(filter: unknown = {}, options: object = {}): Promise<unknown> {
    return this.#attempt.watch(() => this.#queries.findOne(filter, options));
  }

  /**
   * Update one document atomically, and return the new document.
   *
   * @throws EntityNotFoundError if it does not exist and `upsert` is not set.
   */
  update(
    key: DocumentKey,
    changes: DocumentUpdate<T>,
    options: Pick<DocumentUpdate<T>, "ifMatch" | "upsert"> & ArrayMatchingOption = {},
  ): Promise<Stored<T>> {
    return this.#attempt.watch(() => this.#queries.update(key, changes, options)) as Promise<Stored<T>>;
  }

  /** Update all documents that match a non-empty filter, and return their number. */
  updateWhere(filter: Filter<T>, changes: UpdateOperators<T>, options: ArrayMatchingOption = {}): Promise<number> {
    return this.#attempt.watch(() => this.#queries.updateWhere(filter, changes, options));
  }

  /** Delete all documents that match a non-empty filter, and return their number. */
  deleteWhere(filter: Filter<T>, options: ArrayMatchingOption = {}): Promise<number> {
    return this.#attempt.watch(() => this.#queries.deleteWhere(filter, options));
  }

  /** Count the documents that match a filter, or all of them. */
  count(filter?: Filter<T>, options?: ArrayMatchingOption): Promise<number>;
  count(filter: unknown = {}, options: object = {}): Promise<number> {
    return this.#attempt.watch(() => this.#queries.count(filter, options));
  }

  /** Create or replace a document at the commit. */
  put(key: DocumentKey, data: DocumentInput<T>, options: TransactionPutOptions = {}): Promise<void> {
    return this.#attempt.watch(() => {
      const { ifMatch, ifNoneMatch } = checkOptionNames(options, ["ifMatch", "ifNoneMatch"]);
      if (ifNoneMatch !== undefined && (ifNoneMatch as unknown) !== "*") {
        throw invalidArgument("ifNoneMatch", '"*" for a write', ifNoneMatch);
      }
      return this.#attempt.put(this.#collection, key, data, ifMatch, ifNoneMatch !== undefined);
    });
  }

  /**
   * Create a document at the commit, and return its key: its `_key`, else its primary key, else a new UUID.
   *
   * @throws DuplicateKeyError if the key exists.
   */
  insert(data: DocumentInput<T>, options: NoOptions = {}): Promise<string> {
    return this.#attempt.watch(() => {
      checkOptionNames(options, []);
      return this.#attempt.insert(this.#collection, data);
    });
  }

  /**
   * Update fields of a document at the commit (JSON Merge Patch, RFC 7396). A null removes the field.
   *
   * @throws EntityNotFoundError as soon as the document is known to be missing, at the latest from the commit.
   */
  patch(
    key: DocumentKey,
    changes: MergePatch<T> | Partial<T> | UntypedInput<T>,
    options: TransactionChangeOptions = {},
  ): Promise<void> {
    return this.#attempt.watch(() =>
      this.#attempt.patch(this.#collection, key, changes as object, checkOptionNames(options, ["ifMatch"]).ifMatch),
    );
  }

  /** Delete a document at the commit, if it exists. */
  delete(key: DocumentKey, options: TransactionChangeOptions = {}): Promise<void> {
    return this.#attempt.watch(() =>
      this.#attempt.delete(this.#collection, key, checkOptionNames(options, ["ifMatch"]).ifMatch),
    );
  }
}
