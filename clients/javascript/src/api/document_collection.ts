/** The collection handle. */

import {
  type CreateIndexOptions,
  type GraphPathsOptions,
  OperationMethods,
  type QueryPointsOptions,
  type TruncateCollectionOptions,
  type VectorSearchOptions,
} from "../_generated/methods.js";
import type { Collection, Index, Model, SeriesFound } from "../_generated/models.js";
import { AlreadyExistsError, ConfigurationError, NamespaceNotFoundError } from "../base/errors.js";
import { bindOptions, TIMEOUT_MS_MAX } from "../base/validation.js";
import type { DocumentCodec } from "../codec/document_codec.js";
import { isSameEndUser } from "../core/acting.js";
import { hasDefaultTimeout, limitsOf, omitUndefined } from "../core/calls.js";
import type { ClientCore } from "../core/core.js";
import type { CallOptions, DataWriteOptions, ReadOptions, WriteOptions } from "../core/options.js";
import { runAsOneCall } from "../core/view.js";
import type { CollectionRef, DocumentKey } from "../operations/addresses.js";
import { ChangeFeed, type ChangeFeedOptions } from "../operations/changes.js";
import {
  type Document,
  type Entity,
  type GetEntityOptions,
  NOT_MODIFIED,
  type NotModified,
} from "../operations/entities.js";
import { isMissingCollection } from "../operations/entity_errors.js";
import { appendPoints, type AppendPointsOptions, type PointColumns, type SeriesPoint } from "../operations/points.js";
import { untilReady } from "../operations/provisioning.js";
import { DirectStore } from "./direct_store.js";
import { DocumentOperations } from "./document_operations.js";
import { search } from "./search.js";
import type {
  DocumentMatch,
  DocumentPath,
  DocumentSearchOptions,
  DocumentWrite,
  FilterOption,
  IndexField,
  SearchProjectionOption,
  SearchResult,
  StoredDocument,
  TraversalOptions,
} from "./types.js";

// Tells the AQL expressions among the fields of an index from paths.
const EXPRESSION =
  /^\(| [*+%?<>] |[=!<>]=|&&|\|\||\w\*\w|\b((date|is|to)_\w+|abs|ceil|char_length|concat|concat_separator|contains|count|first|floor|has|in_range|last|left|length|lower|max|md5|min|not_null|nth|reverse|right|round|sha\d+|split|starts_with|substitute|substring|sum|[lr]?trim|typename|upper)\(/i;

/** A collection, from `db.collection("orders", Order)`. It holds no data and needs no closing. */
export class DocumentCollection<T extends object = Document, New = T> extends DocumentOperations<
  T,
  ReadOptions,
  DataWriteOptions,
  DocumentWrite,
  New
> {
  readonly #core: ClientCore;
  readonly #collection: CollectionRef;
  readonly #store: DirectStore;
  readonly #methods: OperationMethods;
  readonly #codec: DocumentCodec;

  /** @internal */
  constructor(core: ClientCore, collection: CollectionRef, codec: DocumentCodec) {
    const store = new DirectStore(core, collection, codec);
    super(collection.name, store, codec);
    this.#core = core;
    this.#collection = collection;
    this.#store = store;
    this.#methods = new OperationMethods(core);
    this.#codec = codec;
  }

  /**
   * What a transaction on `core` needs to use a collection.
   *
   * @internal
   */
  static bindingOf<D extends object>(
    collection: DocumentCollection<D>,
    core: ClientCore,
  ): { collection: CollectionRef; codec: DocumentCodec } {
    if (!(#core in Object(collection)) || collection.#core.router !== core.router) {
      throw new ConfigurationError(
        "a transaction takes a name, or a collection from the same connect() call or client",
      );
    }
    if (!isSameEndUser(collection.#core.options.acting, core.options.acting)) {
      throw new ConfigurationError(
        `the collection ${collection.name} and the transaction act for different users: ` +
          "run the transaction on the database that the collection is from, as in db.actingAs(...).transaction(...)",
      );
    }
    return { collection: collection.#collection, codec: collection.#codec };
  }

  /** Read a document with its URN and the replica that served it, or null if it does not exist. */
  getEntity(
    key: DocumentKey,
    options?: ReadOptions & { readonly ifNoneMatch?: never },
  ): Promise<Entity<StoredDocument<T>> | null>;
  /** Read conditionally: returns NOT_MODIFIED if the `_rev` matches `ifNoneMatch`. */
  getEntity(key: DocumentKey, options: GetEntityOptions): Promise<Entity<StoredDocument<T>> | NotModified | null>;
  async getEntity(key: DocumentKey, options: GetEntityOptions = {}): Promise<Entity<unknown> | NotModified | null> {
    const entity = await this.#store.getEntity(key, options);
    return entity === null || entity === NOT_MODIFIED ? entity : { ...entity, doc: this.#codec.decode(entity.doc) };
  }

  /**
   * Iterate over the changes to the collection: at least once, and in order for each document.
   *
   * @throws PositionExpiredError when the feed cannot continue without a gap; start over with `since: "start"`.
   */
  changes(options: Omit<ChangeFeedOptions, "filter"> & FilterOption<T> = {}): ChangeFeed<StoredDocument<T>> {
    return openFeed(this.#core, this.name, this.#inNamespace(options), this.#codec);
  }

  /**
   * Create an index unless it exists, and return when queries can use it. A missing collection is created:
   * for edges if `_from` or `_to` is indexed. Unless a `timeout` is set, the build may take a day.
   */
  async createIndex(
    fields: IndexField<T> | readonly IndexField<T>[],
    options: Omit<CreateIndexOptions, "namespace"> = {},
  ): Promise<Index> {
    const given = (typeof fields === "string" ? [fields] : fields) as readonly string[];
    // An index serves both directions, so the "-at" of a sort means the field "at".
    const all = given.map((field) => (EXPRESSION.test(field) ? field : field.replace(/^-/, "")));
    const paths = all.filter((field) => !EXPRESSION.test(field));
    this.#codec.checkPaths([...paths, ...(options.stored ?? [])].map((path) => path.replaceAll("[*]", "")));
    const bound = this.#inNamespace(options);
    const limit = hasDefaultTimeout(this.#core, options) && { timeout: TIMEOUT_MS_MAX };
    const model = all.includes("_from") || all.includes("_to") ? "graph" : "document";
    return runAsOneCall(this.#core, (core) => {
      const methods = new OperationMethods(core);
      const create = (): Promise<Index> => methods.createIndex(this.name, all, { ...bound, wait: false });
      return untilReady(core, this.name, { ...bound, ...limit, wait: options.wait ?? true }, () =>
        create().catch(async (error: unknown) => {
          await this.#createIfMissing(methods, error, model, options);
          return create();
        }),
      );
    });
  }

  /** Delete all documents at once. The indexes and the schema stay. */
  async truncate(options: Omit<TruncateCollectionOptions, "namespace"> = {}): Promise<Collection> {
    return this.#methods.truncateCollection(this.name, this.#inNamespace(options));
  }

  /** Rename the collection, and return its handle under the new name. This handle keeps the old name. */
  async rename(name: string, options: WriteOptions = {}): Promise<DocumentCollection<T, New>> {
    await this.#methods.renameCollection(this.name, name, this.#inNamespace(options));
    return new DocumentCollection(this.#core, { ...this.#collection, name }, this.#codec);
  }

  /** Search, and return only parts of the documents. */
  search(
    query: string,
    options: DocumentSearchOptions<T> & SearchProjectionOption<T>,
  ): Promise<SearchResult<Partial<T>>>;
  /**
   * Search for what a user typed, and return one page of the best matches. It tolerates typos, and completes the last
   * word. A blank query matches every document that passes the filter.
   *
   * ```ts
   * const { hits, total } = await products.search("wireles headph", { fields: { title: 3, body: 1 } });
   * ```
   */
  search(query: string, options?: DocumentSearchOptions<T>): Promise<SearchResult<T>>;
  search(query: string, options: DocumentSearchOptions<T> = {}): Promise<SearchResult<Partial<T>>> {
    return search(this.#codec, options, (encoded) =>
      this.#methods.search(this.name, query, this.#inNamespace(encoded)),
    );
  }

  /** Find the `k` documents whose vectors are nearest to this one, nearest first. */
  vectorSearch(
    vector: ArrayLike<number>,
    options: Omit<VectorSearchOptions, "namespace" | "collection" | "filter"> & FilterOption<T> = {},
  ): Promise<DocumentMatch<T>[]> {
    return this.#store.run(() => this.#vectorSearch(vector, options));
  }

  async #vectorSearch(
    vector: ArrayLike<number>,
    options: Omit<VectorSearchOptions, "namespace" | "collection" | "filter"> & FilterOption<T>,
  ): Promise<DocumentMatch<T>[]> {
    const codec = this.#codec;
    codec.checkPaths([options.attribute, options.textAttribute, ...(options.textAttributes ?? [])]);
    const filter = codec.filter(options.filter);
    const { timeoutMs, signal } = limitsOf(this.#core, options);
    const deadline = this.#core.runtime.clock() + timeoutMs;
    const bound = bindOptions(this.#inNamespace(options), { collection: this.name });
    const matches = await orEmpty(this.#methods.vectorSearch(vector, { ...bound, filter }));
    if (matches.length === 0) {
      return [];
    }
    // The search leaves the vectors out. A document may have changed since, so the filter is applied again.
    const byKey = { _key: { $in: matches.map(({ doc }) => doc["_key"]) } };
    const hasFilter = (filter instanceof Map ? filter.size : Object.keys({ ...filter }).length) > 0;
    const found = await this.#store.queries.find(hasFilter ? { ...byKey, $and: [filter] } : byKey, {
      ...(signal && { signal }),
      timeout: Math.max(deadline - this.#core.runtime.clock(), 1),
      consistency: "strong",
      arrayMatching: options.arrayMatching,
    });
    const documents = new Map(found.map((stored) => [stored["_key"], stored]));
    return matches.flatMap(({ score, doc }) => {
      const key = doc["_key"] as string;
      const stored = documents.get(key);
      return stored === undefined ? [] : { key, score, doc: codec.decode(stored) as StoredDocument<T> };
    });
  }

  /** The ids of the documents that this collection's edges reach from `start`, an id such as `airports/JFK`. */
  async graphTraverse(start: string, options: TraversalOptions = {}): Promise<string[]> {
    const { maxDepth, ...rest } = bindOptions(options, { ids: true });
    return orEmpty(this.#methods.graphTraverse(start, maxDepth, this.name, this.#inNamespace(rest)));
  }

  /** The `k` shortest paths between two documents along this collection's edges. */
  async graphPaths(
    start: string,
    target: string,
    options: Omit<GraphPathsOptions, "namespace" | "edgeType"> = {},
  ): Promise<DocumentPath[]> {
    const bound = bindOptions(this.#inNamespace(options), { edgeType: this.name });
    const paths = await orEmpty(this.#methods.graphPaths(start, target, bound));
    return paths.map(({ node_ids, edge_ids, weight }) => ({
      nodes: node_ids as readonly string[],
      edges: edge_ids as readonly string[],
      weight,
    }));
  }

  /** Append points, as rows or columns, to time series, and return their number. */
  async appendPoints(
    points: Iterable<SeriesPoint> | PointColumns,
    options: Omit<AppendPointsOptions, "namespace"> = {},
  ): Promise<number> {
    return appendPoints(this.#core, this.name, points, this.#inNamespace(options));
  }

  /** Read the points of all series that match `tags`. With `aggregates`, there is one for each window of `every`. */
  async queryPoints(options: Omit<QueryPointsOptions, "namespace"> = {}): Promise<SeriesFound[]> {
    return orEmpty(this.#methods.queryPoints(this.name, this.#inNamespace(options)));
  }

  #inNamespace<O extends object>(options: O): O & { namespace: string } {
    return bindOptions(options, { namespace: this.#collection.namespace });
  }

  /** Creates the collection if an error says that it is missing, and throws any other. */
  async #createIfMissing(
    methods: OperationMethods,
    error: unknown,
    model: Model,
    { signal, timeout }: CallOptions,
  ): Promise<void> {
    if (!isMissingCollection(error)) {
      throw error;
    }
    const limits = omitUndefined({ signal, timeout });
    const { name, namespace, model: chosen = model } = this.#collection;
    if (error instanceof NamespaceNotFoundError) {
      await methods.createNamespace(namespace, limits).catch(ignoreExisting);
    }
    await methods.createCollection(name, chosen, { ...limits, namespace }).catch(ignoreExisting);
  }
}

/**
 * Opens a change feed whose filter and documents pass through a codec.
 *
 * @internal
 */
export function openFeed<D>(
  core: ClientCore,
  collections: string | readonly string[],
  options: { readonly filter?: unknown; readonly namespace: string },
  codec: DocumentCodec,
): ChangeFeed<D> {
  const encoded = { ...options, filter: codec.filter(options.filter) };
  return new ChangeFeed(core, collections, encoded, (stored) => codec.decode(stored));
}

/** Another process may have been faster. */
function ignoreExisting(error: unknown): void {
  if (!(error instanceof AlreadyExistsError)) {
    throw error;
  }
}

async function orEmpty<R>(read: Promise<R[]>): Promise<R[]> {
  try {
    return await read;
  } catch (error) {
    if (isMissingCollection(error)) {
      return [];
    }
    throw error;
  }
}
