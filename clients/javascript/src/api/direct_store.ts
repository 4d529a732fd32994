/**
 * A collection outside transactions, whose calls take effect one by one.
 *
 * An entity's URN contains the model of its collection, which the application need not name. The store guesses it, and
 * learns it from the first mismatch.
 */

import type { Model } from "../_generated/models.js";
import { isCollectionCount, isCollectionSchema } from "../_generated/shapes.js";
import { afterWrite, ModelMismatchError } from "../base/errors.js";
import {
  BATCH_WRITE_OPTIONS,
  CALL_OPTIONS,
  CHANGE_OPTIONS,
  DATA_WRITE_OPTIONS,
  GET_ENTITY_OPTIONS,
  PUT_OPTIONS,
  READ_OPTIONS,
} from "../base/option_names.js";
import { checkKeys, checkOptionNames, typeTag } from "../base/validation.js";
import type { DocumentCodec, EncodedDocument } from "../codec/document_codec.js";
import { invoke, limitsOf, omitUndefined, reportWrite } from "../core/calls.js";
import type { ClientCore } from "../core/core.js";
import type { CallOptions, DataWriteOptions, ReadOptions } from "../core/options.js";
import { MODELS } from "../keys/urn.js";
import {
  type Address,
  type CollectionRef,
  DEFAULT_MODEL,
  type DocumentKey,
  isUrn,
  type KeyResolver,
  keyResolver,
} from "../operations/addresses.js";
import { batchDelete, batchGet, type EncodedPut, putEncoded, type ResolverFactory } from "../operations/batch.js";
import { type BatchGetResult, BatchResult } from "../operations/batch_result.js";
import {
  type DocumentPage,
  DocumentQueries,
  type DocumentRequest,
  executeRequest,
  streamDocuments,
} from "../operations/document_queries.js";
import * as entities from "../operations/entities.js";
import type {
  ChangeOptions,
  Document,
  Entity,
  GetEntityOptions,
  PutOptions,
  WriteResult,
} from "../operations/entities.js";
import { asDuplicateKey, isMissingCollection } from "../operations/entity_errors.js";
import { withRowKeys } from "../operations/primary_keys.js";
import { type Documents, putMany } from "../operations/put_many.js";
import type { QueryResult } from "../operations/queries.js";
import { untilCommitted } from "../transactions/transaction.js";
import { type ArrayMatchingOption, arrayMatchingOf } from "../values/filters.js";
import type { DocumentStore } from "./document_store.js";
import { TransactionStore } from "./transaction_store.js";
import type { DocumentWrite } from "./types.js";

const PAGE_SIZE = 1000;
const UPDATE_OPTIONS = [...CHANGE_OPTIONS, "upsert", "arrayMatching"];
const INSERT_OPTIONS = [...DATA_WRITE_OPTIONS, "returnDocument"];

/** Reads and writes the encoded documents of one collection. */
export class DirectStore implements DocumentStore<DocumentWrite> {
  readonly queries: DocumentQueries;
  readonly #core: ClientCore;
  readonly #collection: CollectionRef;
  readonly #codec: DocumentCodec;
  #model: Model;
  /** Whether the server or a URN has named the model. */
  #isModelKnown = false;
  #locate: KeyResolver;

  /** @throws InvalidUrnError if a name or the model is invalid. */
  constructor(core: ClientCore, collection: CollectionRef, codec: DocumentCodec) {
    this.#core = core;
    this.#codec = codec;
    this.#collection = collection;
    this.#model = collection.model ?? DEFAULT_MODEL;
    this.#locate = keyResolver(this.#model, collection.namespace, collection.name);
    this.queries = new DocumentQueries(collection, codec, {
      optionNames: { read: READ_OPTIONS, write: DATA_WRITE_OPTIONS },
      execute: (request, options) => this.#execute(request, options),
    });
  }

  run<R>(call: () => Promise<R>): Promise<R> {
    return this.#core.work.run(call);
  }

  expectEdges(areEdges: boolean): void {
    if (!this.#isModelKnown && this.#collection.model === undefined && areEdges !== (this.#model === "graph")) {
      this.#setModel(areEdges ? "graph" : DEFAULT_MODEL, false);
    }
  }

  async tentatively(
    options: DataWriteOptions,
    update: (store: DocumentStore<unknown>, options: object) => Promise<Document>,
  ): Promise<Document> {
    const { ifMatch, upsert, arrayMatching } = checkOptionNames(options, UPDATE_OPTIONS) as Document;
    const own = omitUndefined({ ifMatch, upsert, arrayMatching });
    const { timeoutMs: timeout, signal } = limitsOf(this.#core, options);
    const [document, { write, results }] = await untilCommitted(
      this.#core,
      (attempt) => update(new TransactionStore(attempt, this.#collection, this.#codec), own),
      { timeout, ...(signal && { signal }) },
    );
    reportWrite(options, write);
    const version = results[0]?.version;
    return version === undefined ? document : Object.assign(document, { _rev: String(version) });
  }

  get(key: DocumentKey, options: ReadOptions): Promise<Document | null> {
    checkOptionNames(options, READ_OPTIONS);
    return this.run(() => this.#withAddress(key, options, ({ urn }) => entities.get(this.#core, urn, options)));
  }

  getEntity(key: DocumentKey, options: GetEntityOptions): Promise<Entity | entities.NotModified | null> {
    checkOptionNames(options, GET_ENTITY_OPTIONS);
    return this.run(() => this.#withAddress(key, options, ({ urn }) => entities.getEntity(this.#core, urn, options)));
  }

  async getMany(keys: Iterable<DocumentKey>, options: ReadOptions): Promise<(Document | null)[]> {
    checkOptionNames(options, READ_OPTIONS);
    const all = checkKeys(keys);
    const read = (): Promise<BatchGetResult> => batchGet(this.#core, this.#resolver(options), all, options);
    return (await this.run(() => this.#withModel(all[0], read))).toArray();
  }

  async count(filter: Document, options: ReadOptions & ArrayMatchingOption): Promise<number> {
    if (!isEmpty(filter)) {
      return this.queries.count(filter, options);
    }
    arrayMatchingOf(checkOptionNames(options, [...READ_OPTIONS, "arrayMatching"]).arrayMatching, false);
    try {
      return (await invoke(this.#core, "countCollection", isCollectionCount, options, { path: this.#path })).count;
    } catch (error) {
      if (isMissingCollection(error)) {
        return 0;
      }
      throw error;
    }
  }

  async *iterate(filter: Document, given: ReadOptions & { readonly sort?: unknown }): AsyncIterable<Document> {
    this.#core.work.admit();
    const { sort, ...options } = checkOptionNames(given, [...READ_OPTIONS, "sort"]);
    if (this.#core.options.read.withOverrides(options).isSnapshot || !isEmpty(filter) || sort !== undefined) {
      // Without a suitable index, each keyset page would read all matches again.
      yield* streamDocuments(this.#core, this.#collection, filter, sort, options);
      return;
    }
    let after: string | null = null;
    do {
      const page: DocumentPage<Document> = await this.queries.find(filter, { ...options, limit: PAGE_SIZE, after });
      yield* page;
      after = page.nextCursor;
    } while (after !== null);
  }

  async insert(
    { key, json }: EncodedDocument,
    options: DataWriteOptions & entities.PutExtras,
  ): Promise<DocumentWrite & { readonly document?: unknown }> {
    const { returnDocument } = checkOptionNames(options, INSERT_OPTIONS);
    const extras = { writerSchema: this.#codec.writerSchema, returnDocument };
    const result = await (key === undefined
      ? this.#withModel(null, () => entities.insert(this.#core, this.#locate, json, options, extras))
      : this.#withAddress(key, options, (at) =>
          entities.put(this.#core, at, json, { ...options, ifNoneMatch: "*" }, extras),
        ).catch((error: unknown) => {
          throw asDuplicateKey(error, this.#collection.name, String(key));
        }));
    const { document, writeId } = result;
    try {
      return document === undefined
        ? documentWrite(result)
        : { ...documentWrite(result), document: this.#codec.decode(document) };
    } catch (error) {
      throw afterWrite(error, writeId, true);
    }
  }

  async put(key: DocumentKey, json: string, options: PutOptions): Promise<DocumentWrite> {
    checkOptionNames(options, PUT_OPTIONS);
    const extras = { writerSchema: this.#codec.writerSchema };
    return documentWrite(
      await this.#withAddress(key, options, (at) => entities.put(this.#core, at, json, options, extras)),
    );
  }

  async putMany(
    items: Documents<object>,
    encode: (item: unknown) => EncodedDocument,
    options: CallOptions & { readonly maxFailures?: number },
  ): Promise<number> {
    const { maxFailures = 1000, ...limits } = checkOptionNames(options, [...CALL_OPTIONS, "onWrite", "maxFailures"]);
    const { writerSchema } = this.#codec;
    let areEdges = true;
    const { written } = await putMany(items, {
      parallel: this.#core.options.parallel,
      maxFailures,
      writerSchema,
      locate: (key) => {
        this.#learnModel(key);
        return this.#locate(key);
      },
      encode: (item) => {
        const document = encode(item);
        this.expectEdges((areEdges &&= document.isEdge));
        return document;
      },
      write: (puts, ordered) =>
        this.#withModel(null, () => {
          const inModel = puts.map((put) => this.#inModel(put));
          return putEncoded(this.#core, inModel, { ...limits, ordered }, writerSchema?.text);
        }),
      schema: () => invoke(this.#core, "getSchema", isCollectionSchema, limits, { path: this.#path }),
    });
    return written;
  }

  async patch(key: DocumentKey, json: string, options: ChangeOptions): Promise<DocumentWrite> {
    checkOptionNames(options, CHANGE_OPTIONS);
    return documentWrite(await this.#withAddress(key, options, (at) => entities.patch(this.#core, at, json, options)));
  }

  async delete(key: DocumentKey, options: ChangeOptions): Promise<boolean> {
    checkOptionNames(options, CHANGE_OPTIONS);
    return (await this.#withAddress(key, options, (at) => entities.remove(this.#core, at, options))) !== null;
  }

  async deleteMany(keys: readonly DocumentKey[], options: DataWriteOptions): Promise<number> {
    checkOptionNames(options, BATCH_WRITE_OPTIONS);
    const result = await this.#withModel(keys[0], () =>
      batchDelete(this.#core, this.#resolver(options), keys, options),
    );
    return result.raiseForErrors().ok.length;
  }

  get #path(): Record<"namespace" | "collection", string> {
    return { namespace: this.#collection.namespace, collection: this.#collection.name };
  }

  #execute(request: DocumentRequest, options: CallOptions): Promise<QueryResult> {
    const send = (body: Document): Promise<QueryResult> =>
      this.#withKeys(request.keys, options, (locate) =>
        executeRequest(this.#core, { ...request, body }, locate, options),
      );
    this.#learnModel(request.keys[0]);
    // An upsert may create the collection.
    return request.body["upsert"] === true && this.#model !== DEFAULT_MODEL && !this.#isModelKnown
      ? this.#withModel(null, () => send({ ...request.body, model: this.#model }))
      : send(request.body);
  }

  #withAddress<R>(key: DocumentKey, options: CallOptions, run: (address: Address) => Promise<R>): Promise<R> {
    return this.#withModel(key, () => this.#withKeys([key], options, (locate) => run(locate(key))));
  }

  #resolver(options: CallOptions): ResolverFactory {
    return (keys) => this.#withKeys(keys, options, (locate) => locate);
  }

  #withKeys<R>(
    keys: readonly DocumentKey[],
    options: CallOptions,
    run: (locate: KeyResolver) => R | Promise<R>,
  ): Promise<R> {
    const { namespace, name } = this.#collection;
    return withRowKeys(this.#core, { model: this.#model, namespace, name }, keys, options, run);
  }

  /** Runs a call that needs the model. A mismatch has no effects, so the call is repeated with the right one. */
  async #withModel<R>(key: unknown, call: () => Promise<R>): Promise<R> {
    this.#learnModel(key);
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
    if (!(mismatch instanceof ModelMismatchError && typeof mismatch.problem["expected"] === "string")) {
      throw mismatch;
    }
    this.#setModel(mismatch.problem["expected"] as Model, true);
    return call();
  }

  /** Takes the model from a key that is a URN of this collection. */
  #learnModel(key: unknown): void {
    if (isUrn(key)) {
      const [, , model, namespace, name] = String(key).split(":");
      const known = MODELS.find((candidate) => candidate === model);
      if (known !== undefined && namespace === this.#collection.namespace && name === this.#collection.name) {
        this.#setModel(known, true);
      }
    }
  }

  #setModel(model: Model, isKnown: boolean): void {
    this.#locate = keyResolver(model, this.#collection.namespace, this.#collection.name);
    this.#model = model;
    this.#isModelKnown = isKnown;
  }

  /** Corrects the URN of a put that was resolved before the model was known. */
  #inModel(put: EncodedPut): EncodedPut {
    const { urn, name } = put.address;
    return urn.model === this.#model ? put : { ...put, address: { urn: this.#locate(urn.uuid).urn, name } };
  }
}

function isEmpty(filter: Document): boolean {
  return typeTag(filter) === "Object" && Object.keys(filter).length === 0;
}

function documentWrite({ urn, name, version, created, writeId, undoable = true }: WriteResult): DocumentWrite {
  return {
    key: name ?? urn.uuid,
    rev: String(version),
    created: created === true,
    ...(writeId !== undefined && { writeId, undoable }),
  };
}
