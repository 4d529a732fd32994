/** The collections of a `Database`. */

import type {
  CreateIndexOptions,
  GraphPathsOptions,
  QueryPointsOptions,
  VectorSearchOptions,
} from "../_generated/methods.js";
import type { Index, Model, SeriesFound } from "../_generated/models.js";
import { hasDefaultTimeout, limitsOf, omitUndefined } from "../calls.js";
import { ChangeFeed, type ChangeFeedOptions } from "../changes.js";
import { type CollectionHandle, isMissingCollection } from "../collection.js";
import type { ClientCore } from "../core.js";
import type { Document } from "../entities.js";
import { AlreadyExistsError, ConfigurationError, NamespaceNotFoundError } from "../errors.js";
import type { CallOptions, ReadOptions, WriteOptions } from "../options.js";
import type { AppendPointsOptions, PointColumns, SeriesPoint } from "../points.js";
import { hasExpressions, untilReady } from "../provisioning.js";
import { bindOptions, TIMEOUT_MS_MAX } from "../validation.js";
import type { DocumentCodec } from "./document_codec.js";
import { DocumentOperations } from "./document_operations.js";
import { directStore } from "./document_store.js";
import { search } from "./search.js";
import type {
  DocumentMatch,
  DocumentPath,
  DocumentSearchOptions,
  DocumentWrite,
  FilterOption,
  IndexField,
  SearchResult,
  StoredDocument,
  TraversalOptions,
} from "./types.js";

/** A collection, from `db.collection("orders", Order)`. It holds no data and needs no closing. */
export class DocumentCollection<T extends object = Document, New = T> extends DocumentOperations<
  T,
  ReadOptions,
  WriteOptions,
  DocumentWrite,
  New
> {
  readonly #core: ClientCore;
  readonly #handle: CollectionHandle;
  readonly #codec: DocumentCodec;

  /** @internal */
  constructor(core: ClientCore, handle: CollectionHandle, codec: DocumentCodec) {
    super(handle.name, directStore(core, handle), codec);
    this.#core = core;
    this.#handle = handle;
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
  ): { namespace: string; codec: DocumentCodec } {
    if (!(#core in Object(collection)) || collection.#core.router !== core.router) {
      throw new ConfigurationError("a transaction takes a name, or a collection from the same connect() call");
    }
    return { namespace: collection.#handle.namespace, codec: collection.#codec };
  }

  /**
   * Iterate over the changes to the collection: at least once, and in order for each document.
   *
   * @throws PositionExpiredError when the feed cannot continue without a gap; start over with `since: "start"`.
   */
  changes(options: Omit<ChangeFeedOptions, "filter"> & FilterOption<T> = {}): ChangeFeed<StoredDocument<T>> {
    return openFeed(this.#core, this.name, options, this.#codec);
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
    const all = given.map((field) => (hasExpressions(undefined, [field]) === true ? field : field.replace(/^-/, "")));
    const paths = all.filter((field) => hasExpressions(undefined, [field]) !== true);
    this.#codec.checkPaths([...paths, ...(options.stored ?? [])].map((path) => path.replaceAll("[*]", "")));
    await this.#createIfMissing(all.includes("_from") || all.includes("_to") ? "graph" : "document", options);
    const limit = hasDefaultTimeout(this.#core, options) && { timeout: TIMEOUT_MS_MAX };
    return untilReady(this.#core, this.name, { ...options, ...limit, wait: options.wait ?? true }, () =>
      this.#handle.createIndex(all, { ...options, wait: false }),
    );
  }

  /**
   * Search for what a user typed, and return one page of the best matches. It tolerates typos, and completes the last
   * word. A blank query matches every document that passes the filter.
   *
   * ```ts
   * const { hits, total } = await products.search("wireles headph", { fields: { title: 3, body: 1 } });
   * ```
   */
  search(query: string, options: DocumentSearchOptions<T> = {}): Promise<SearchResult<T>> {
    return search(this.#handle, this.#codec, query, options);
  }

  /** Find the `k` documents whose vectors are nearest to this one, nearest first. */
  async vectorSearch(
    vector: ArrayLike<number>,
    options: Omit<VectorSearchOptions, "namespace" | "collection" | "filter"> & FilterOption<T> = {},
  ): Promise<DocumentMatch<T>[]> {
    const codec = this.#codec;
    codec.checkPaths([options.attribute, options.textAttribute, ...(options.textAttributes ?? [])]);
    const filter = codec.filter(options.filter);
    const { timeoutMs, signal } = limitsOf(this.#core, options);
    const deadline = this.#core.runtime.clock() + timeoutMs;
    const matches = await orEmpty(this.#handle.vectorSearch(vector, { ...options, filter }));
    if (matches.length === 0) {
      return [];
    }
    // The search leaves the vectors out. A document may have changed since, so the filter is applied again.
    const byKey = { _key: { $in: matches.map(({ doc }) => doc["_key"]) } };
    const hasFilter = (filter instanceof Map ? filter.size : Object.keys({ ...filter }).length) > 0;
    const found = await this.#handle.find(hasFilter ? { ...byKey, $and: [filter] } : byKey, {
      ...(signal && { signal }),
      timeout: Math.max(deadline - this.#core.runtime.clock(), 1),
      consistency: "strong",
      arrayMatching: options.arrayMatching,
    });
    const documents = new Map(found.map((stored) => [stored._key, stored]));
    return matches.flatMap(({ score, doc }) => {
      const stored = documents.get(doc["_key"] as string);
      return stored === undefined ? [] : { key: stored._key, score, doc: codec.decode(stored) as StoredDocument<T> };
    });
  }

  /** The ids of the documents that this collection's edges reach from `start`, an id such as `airports/JFK`. */
  async graphTraverse(start: string, options: TraversalOptions = {}): Promise<string[]> {
    const { maxDepth, ...rest } = bindOptions(options, { ids: true });
    return orEmpty(this.#handle.graphTraverse(start, maxDepth, rest));
  }

  /** The `k` shortest paths between two documents along this collection's edges. */
  async graphPaths(
    start: string,
    target: string,
    options: Omit<GraphPathsOptions, "namespace" | "edgeType"> = {},
  ): Promise<DocumentPath[]> {
    const paths = await orEmpty(this.#handle.graphPaths(start, target, options));
    return paths.map(({ nodes, edges, node_ids, edge_ids, weight }) => ({
      nodes: node_ids ?? nodes,
      edges: edge_ids ?? edges,
      weight,
    }));
  }

  /** Append points, as rows or columns, to time series, and return their number. */
  async appendPoints(
    points: Iterable<SeriesPoint> | PointColumns,
    options: Omit<AppendPointsOptions, "namespace"> = {},
  ): Promise<number> {
    return this.#handle.appendPoints(points, options);
  }

  /** Read the points of all series that match `tags`. With `aggregates`, there is one for each window of `every`. */
  async queryPoints(options: Omit<QueryPointsOptions, "namespace"> = {}): Promise<SeriesFound[]> {
    return orEmpty(this.#handle.queryPoints(options));
  }

  async #createIfMissing(model: Model, { signal, timeout }: CallOptions): Promise<void> {
    const limits = omitUndefined({ signal, timeout });
    const handle = this.#handle;
    try {
      await handle.describe(limits);
    } catch (error) {
      if (!isMissingCollection(error)) {
        throw error;
      }
      if (error instanceof NamespaceNotFoundError) {
        await handle.client.createNamespace(handle.namespace, limits).catch(ignoreExisting);
      }
      await handle.create(model, limits).catch(ignoreExisting);
    }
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
  options: { readonly filter?: unknown },
  codec: DocumentCodec,
): ChangeFeed<D> {
  const bound = bindOptions(options, { namespace: core.options.namespace });
  const validate = (stored: unknown): { value: D } => ({ value: codec.decode(stored as Document) as D });
  return new ChangeFeed(
    core,
    collections,
    { ...bound, filter: codec.filter(options.filter) },
    { "~standard": { validate } },
  );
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
