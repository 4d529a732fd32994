/** The reads and writes that a collection has both inside and outside a transaction. */

import { ConfigurationError } from "../base/errors.js";
import { isObject } from "../base/shapes.js";
import { invalidArgument } from "../base/validation.js";
import { type DocumentCodec, type EncodedDocument, isEdge } from "../codec/document_codec.js";
import type { WriteOptions } from "../core/options.js";
import type { DocumentKey } from "../operations/addresses.js";
import type {
  DocumentPage,
  DocumentUpdate,
  FieldsOption,
  FindOneOptions,
  FindOptions,
  ProjectionOption,
} from "../operations/document_queries.js";
import type { Document } from "../operations/entities.js";
import type { Documents } from "../operations/put_many.js";
import type { FieldPath, MergePatch, Projection, UntypedInput, UpdateOperators } from "../values/document_types.js";
import type { BatchesOption } from "../operations/document_queries.js";
import type { ArrayMatchingOption } from "../values/filters.js";
import type { DocumentStore } from "./document_store.js";
import type {
  DocumentFilter,
  NewDocument,
  ReturnDocumentOption,
  ReturnedDocument,
  RevisionOption,
  StoredDocument,
  WithPositions,
} from "./types.js";

/**
 * The reads and writes of a collection. A collection that does not exist reads as empty; the first write creates it.
 *
 * @typeParam T The documents.
 * @typeParam Read The options of every read.
 * @typeParam Write The options of every write.
 * @typeParam Written The result of `insert`, `put` and `patch`.
 * @typeParam New The documents to write, which may lack fields that have a default.
 */
export class DocumentOperations<T extends object, Read extends object, Write extends object, Written, New = T> {
  /** The collection's name. */
  readonly name: string;
  readonly #store: DocumentStore<Written>;
  readonly #codec: DocumentCodec;

  /** @internal */
  constructor(name: string, store: DocumentStore<Written>, codec: DocumentCodec) {
    this.name = name;
    this.#store = store;
    this.#codec = codec;
  }

  /** Read a document, or null if it does not exist. */
  async get(key: DocumentKey, options?: Read): Promise<StoredDocument<T> | null> {
    if (isObject(options) && options["type"] !== undefined) {
      throw new ConfigurationError("unsupported option type: pass the schema to collection(name, schema)");
    }
    const stored = await this.#store.get(key, options ?? {});
    return stored === null ? null : this.#decode(stored);
  }

  /** Read many documents: in the order of the keys, with null for missing ones. */
  async getMany(keys: Iterable<DocumentKey>, options?: Read): Promise<(StoredDocument<T> | null)[]> {
    const found = await this.#store.getMany(keys, options ?? {});
    return found.map((stored) => (stored === null ? null : this.#decode(stored)));
  }

  /** Create a document, and return it as stored, with its defaults and generated values. */
  insert(document: NewDocument<New>, options: ReturnDocumentOption & Write): Promise<Written & ReturnedDocument<T>>;
  /**
   * Create a document under its `_key`, else its primary key, else a new UUID.
   *
   * @throws DuplicateKeyError if the key exists.
   */
  insert(document: NewDocument<New>, options?: Write & { readonly returnDocument?: boolean }): Promise<Written>;
  insert(document: NewDocument<New>, options?: object): Promise<Written> {
    return this.#store.run(() => this.#store.insert(this.#encode(document), options ?? {}));
  }

  /** Create or replace the document under `key`, whatever its `_key` says. Fields that a zod schema lacks are kept. */
  put(key: DocumentKey, document: NewDocument<New>, options?: Write & RevisionOption): Promise<Written> {
    return this.#store.run(() => this.#store.put(key, this.#encode(document).json, checkRevision(options)));
  }

  /**
   * Create or replace any number of documents, whose keys are chosen as in `insert`, and return their number.
   *
   * @param documents Documents, `[key, document]` pairs, or an object of documents by key. Iterables are streamed.
   * @param options `timeout` applies to each batch.
   * @throws PutManyError if some documents were not written. Outside a transaction, the others stay written.
   */
  putMany(documents: Documents<NewDocument<New>>, options?: Omit<Write, "idempotencyKey">): Promise<number> {
    return this.#store.run(() => this.#store.putMany(documents, (item) => this.#encodeItem(item), options ?? {}));
  }

  /**
   * Merge fields into a document (JSON Merge Patch, RFC 7396). A null removes its field; `update` can store one.
   *
   * @throws EntityNotFoundError if the document does not exist.
   */
  patch(
    key: DocumentKey,
    changes: MergePatch<T> | UntypedInput<T>,
    options?: Write & RevisionOption,
  ): Promise<Written> {
    return this.#store.run(() => this.#store.patch(key, this.#codec.patch(changes), checkRevision(options)));
  }

  /**
   * Apply operators to one document atomically, and return the new document.
   *
   * ```ts
   * await users.update("ida", { set: { phone: null }, inc: { logins: 1 }, push: { tags: "new" } });
   * ```
   *
   * @throws EntityNotFoundError if it does not exist and `upsert` is not set.
   */
  update(
    key: DocumentKey,
    changes: DocumentUpdate<WithPositions<T>>,
    options?: Write & RevisionOption & Pick<DocumentUpdate<T>, "upsert"> & ArrayMatchingOption,
  ): Promise<StoredDocument<T>> {
    return this.#store.run(() => {
      const encoded = checkRevision(this.#codec.update(changes));
      const given = checkRevision(options) as DocumentUpdate<Document> & WriteOptions;
      const { upsert, idempotencyKey } = { ...given, ...encoded };
      // A call that is repeated under its key must send the same request.
      const isRepeatable = typeof idempotencyKey === "string";
      const complete = upsert === true && !isRepeatable ? this.#codec.withComputedDefaults(encoded) : encoded;
      const apply = (store: DocumentStore<unknown>, own: object): Promise<Document> => {
        const { set, setOnInsert } = complete as DocumentUpdate<Document>;
        store.expectEdges(upsert === true && isEdge({ ...set, ...setOnInsert }));
        return store.queries.update(key, complete, own, (stored) => this.#decode(stored));
      };
      const isTentative = !isRepeatable && this.#codec.mayBreakConstraint(changes);
      const updated = (isTentative ? this.#store.tentatively?.(given, apply) : undefined) ?? apply(this.#store, given);
      return updated as Promise<StoredDocument<T>>;
    });
  }

  /** Delete a document, and return whether it existed. */
  delete(key: DocumentKey, options?: Write & RevisionOption): Promise<boolean> {
    return this.#store.run(() => this.#store.delete(key, checkRevision(options)));
  }

  /**
   * Delete documents by key, and return how many existed.
   *
   * @throws BatchError if some could not be deleted.
   */
  deleteMany(keys: Iterable<DocumentKey> & object, options?: Write): Promise<number> {
    return this.#store.run(() => {
      if (Object(keys) !== keys || !(Symbol.iterator in Object(keys)) || keys instanceof Map) {
        throw invalidArgument("keys", "an array of keys (to delete by a filter, call deleteWhere)", keys);
      }
      return this.#store.deleteMany([...keys], options ?? {});
    });
  }

  /** Find the documents that match a filter, and return only some of their fields. */
  find<P extends FieldPath<StoredDocument<T>>>(
    filter: DocumentFilter<T> | undefined,
    options: FindOptions<T> & FieldsOption<P> & Read,
  ): Promise<DocumentPage<Projection<StoredDocument<T>, P | "_key">>>;
  /** Find the documents that match a filter, with some fields excluded or sliced. */
  find(
    filter: DocumentFilter<T> | undefined,
    options: FindOptions<T> & ProjectionOption<T> & Read,
  ): Promise<DocumentPage<Partial<StoredDocument<T>>>>;
  /**
   * Find the documents that match a filter: all of them, or with `limit` one page and a cursor to the next.
   *
   * ```ts
   * const page = await users.find({ age: { $gte: 18 } }, { sort: "-created", limit: 20 });
   * ```
   */
  find(filter?: DocumentFilter<T>, options?: FindOptions<T> & Read): Promise<DocumentPage<StoredDocument<T>>>;
  find(filter: unknown = {}, options: object = {}): Promise<unknown> {
    return this.#store.run(async () => {
      this.#codec.checkSelection(options);
      const page: unknown[] = await this.#store.queries.find(this.#codec.filter(filter), options);
      page.forEach((stored, at) => (page[at] = this.#decode(stored as Document, options)));
      return page;
    });
  }

  /** Find the first document that matches a filter, and return only some of its fields. */
  findOne<P extends FieldPath<StoredDocument<T>>>(
    filter: DocumentFilter<T> | undefined,
    options: FindOneOptions<T> & FieldsOption<P> & Read,
  ): Promise<Projection<StoredDocument<T>, P | "_key"> | null>;
  /** Find the first document that matches a filter, with some fields excluded or sliced. */
  findOne(
    filter: DocumentFilter<T> | undefined,
    options: FindOneOptions<T> & ProjectionOption<T> & Read,
  ): Promise<Partial<StoredDocument<T>> | null>;
  /** Find the first document that matches a filter, or null. */
  findOne(filter?: DocumentFilter<T>, options?: FindOneOptions<T> & Read): Promise<StoredDocument<T> | null>;
  findOne(filter: unknown = {}, options: object = {}): Promise<unknown> {
    return this.#store.run(async () => {
      this.#codec.checkSelection(options);
      const stored = await this.#store.queries.findOne(this.#codec.filter(filter), options);
      return stored === null ? null : this.#decode(stored, options);
    });
  }

  /** Count the documents that match a filter, or all of them. */
  count(filter?: DocumentFilter<T>, options?: Read & ArrayMatchingOption): Promise<number>;
  count(filter: unknown = {}, options: object = {}): Promise<number> {
    return this.#store.run(() => this.#store.count(this.#codec.filter(filter), options));
  }

  /**
   * Iterate over the documents that match a filter, or all of them, in the order of `sort` if given. Outside a
   * transaction they are fetched page by page, and `timeout` applies to each page.
   */
  iterate(
    filter?: DocumentFilter<T>,
    options?: Read & Pick<FindOneOptions<T>, "sort">,
  ): AsyncIterableIterator<StoredDocument<T>>;
  async *iterate(filter: unknown = {}, options: object = {}): AsyncIterableIterator<StoredDocument<T>> {
    this.#codec.checkSelection(options);
    for await (const stored of this.#store.iterate(this.#codec.filter(filter), options)) {
      yield this.#decode(stored);
    }
  }

  /** Update all documents that match a non-empty filter, and return their number. */
  updateWhere(
    filter: DocumentFilter<T>,
    changes: UpdateOperators<WithPositions<T>>,
    options?: Write & ArrayMatchingOption & BatchesOption,
  ): Promise<number> {
    return this.#store.run(() =>
      this.#store.queries.updateWhere(this.#codec.filter(filter), this.#codec.update(changes), options ?? {}),
    );
  }

  /** Delete all documents that match a non-empty filter, and return their number. */
  deleteWhere(filter: DocumentFilter<T>, options?: Write & ArrayMatchingOption & BatchesOption): Promise<number> {
    return this.#store.run(() => this.#store.queries.deleteWhere(this.#codec.filter(filter), options ?? {}));
  }

  #decode(stored: Document, { fields = null }: { readonly fields?: unknown } = {}): StoredDocument<T> {
    return (fields === null ? this.#codec.decode(stored) : this.#codec.decodePartial(stored)) as StoredDocument<T>;
  }

  #encode(document: object): EncodedDocument {
    const encoded = this.#codec.encode(document);
    this.#store.expectEdges(encoded.isEdge);
    return encoded;
  }

  #encodeItem(item: unknown): EncodedDocument {
    if (!Array.isArray(item)) {
      return this.#codec.encode(item as object);
    }
    const [key, document] = item as [DocumentKey | undefined, object];
    if (item.length !== 2 || key === undefined) {
      throw new ConfigurationError("each putMany item must be a document or a [key, document] pair");
    }
    return { ...this.#codec.encode(document), key };
  }
}

/** Refuses `{ ifMatch: body._rev }` without a revision, which would make the write unconditional. */
function checkRevision(options: object = {}): object {
  if (isObject(options) && "ifMatch" in options && (options["ifMatch"] ?? null) === null) {
    throw invalidArgument("ifMatch", "a document's _rev (leave it out to write unconditionally)", options["ifMatch"]);
  }
  return options;
}
