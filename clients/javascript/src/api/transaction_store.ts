/** A collection within a transaction, whose writes take effect at the commit. */

import { checkKeys, checkOptionNames, invalidArgument } from "../base/validation.js";
import type { DocumentCodec, EncodedDocument } from "../codec/document_codec.js";
import { type CollectionRef, DEFAULT_MODEL, type DocumentKey, keyResolver } from "../operations/addresses.js";
import { DocumentQueries } from "../operations/document_queries.js";
import type { ChangeOptions, Document, PutExtras, PutOptions } from "../operations/entities.js";
import { asDuplicateKey } from "../operations/entity_errors.js";
import { type Documents, toIterable } from "../operations/put_many.js";
import type { TransactionAttempt } from "../transactions/transaction_attempt.js";
import type { DocumentStore } from "./document_store.js";
import type { DocumentWrite } from "./types.js";

type Written = Pick<DocumentWrite, "key">;

/** Reads and writes the encoded documents of one collection. Reads see earlier writes. */
export class TransactionStore implements DocumentStore<Written> {
  readonly queries: DocumentQueries;
  readonly #attempt: TransactionAttempt;
  readonly #collection: CollectionRef;
  readonly #codec: DocumentCodec;

  /** @throws InvalidUrnError if the name is invalid. */
  constructor(attempt: TransactionAttempt, collection: CollectionRef, codec: DocumentCodec) {
    keyResolver(DEFAULT_MODEL, collection.namespace, collection.name);
    this.#attempt = attempt;
    this.#codec = codec;
    this.#collection = collection;
    this.queries = new DocumentQueries(collection, codec, {
      optionNames: { read: [], write: [] },
      execute: (request) => attempt.execute(collection, request),
    });
  }

  run<R>(call: () => Promise<R>): Promise<R> {
    return this.#attempt.watch(call);
  }

  expectEdges(areEdges: boolean): void {
    if (areEdges) {
      this.#attempt.expectEdges(this.#collection);
    }
  }

  get(key: DocumentKey, options: object): Promise<Document | null> {
    checkOptionNames(options, []);
    return this.#attempt.get(this.#collection, key);
  }

  getMany(keys: Iterable<DocumentKey>, options: object): Promise<(Document | null)[]> {
    checkOptionNames(options, []);
    return this.#attempt.batchGet(this.#collection, checkKeys(keys));
  }

  count(filter: Document, options: object): Promise<number> {
    return this.queries.count(filter, options);
  }

  async *iterate(filter: Document, options: object): AsyncIterable<Document> {
    checkOptionNames(options, ["sort"]);
    yield* await this.run(() => this.queries.find(filter, options));
  }

  async insert(
    document: EncodedDocument,
    options: Pick<PutExtras, "returnDocument">,
  ): Promise<Written & { readonly document?: unknown }> {
    const { returnDocument } = checkOptionNames(options, ["returnDocument"]);
    const written = this.#insert(document);
    if (returnDocument !== true) {
      return written;
    }
    const decode = (stored: Document): unknown => this.#codec.decode(stored);
    const stored = await this.#attempt.settle(
      this.#collection,
      written.then(({ key }) => key),
      decode,
    );
    return { ...(await written), ...(stored !== undefined && { document: stored }) };
  }

  async #insert({ key, json }: EncodedDocument): Promise<Written> {
    if (key === undefined) {
      return { key: await this.#attempt.insert(this.#collection, json, this.#codec.writerSchema) };
    }
    try {
      return await this.put(key, json, { ifNoneMatch: "*" });
    } catch (error) {
      throw asDuplicateKey(error, this.#collection.name, String(key));
    }
  }

  put(key: DocumentKey, json: string, options: PutOptions): Promise<Written> {
    const { ifMatch, ifNoneMatch } = checkOptionNames(options, ["ifMatch", "ifNoneMatch"]);
    if (ifNoneMatch !== undefined && (ifNoneMatch as unknown) !== "*") {
      throw invalidArgument("ifNoneMatch", '"*" for a write', ifNoneMatch);
    }
    return this.#written(
      key,
      this.#attempt.put(this.#collection, key, json, ifMatch, ifNoneMatch !== undefined, this.#codec.writerSchema),
    );
  }

  async putMany(
    items: Documents<object>,
    encode: (item: unknown) => EncodedDocument,
    options: object,
  ): Promise<number> {
    checkOptionNames(options, []);
    const inputs = toIterable(items);
    const documents = Symbol.iterator in inputs ? Array.from(inputs, encode) : [];
    if (!(Symbol.iterator in inputs)) {
      for await (const item of inputs) {
        documents.push(encode(item));
      }
    }
    this.expectEdges(documents.length > 0 && documents.every(({ isEdge }) => isEdge));
    const { writerSchema } = this.#codec;
    await Promise.all(
      documents.map(({ key, json }) =>
        key === undefined
          ? this.#attempt.insert(this.#collection, json, writerSchema, true)
          : this.#attempt.put(this.#collection, key, json, undefined, false, writerSchema),
      ),
    );
    return documents.length;
  }

  patch(key: DocumentKey, json: string, options: ChangeOptions): Promise<Written> {
    const { ifMatch } = checkOptionNames(options, ["ifMatch"]);
    return this.#written(key, this.#attempt.patch(this.#collection, key, json, ifMatch));
  }

  async delete(key: DocumentKey, options: ChangeOptions): Promise<boolean> {
    return (await this.#attempt.delete(this.#collection, [key], checkOptionNames(options, ["ifMatch"]).ifMatch)) > 0;
  }

  deleteMany(keys: readonly DocumentKey[], options: object): Promise<number> {
    checkOptionNames(options, []);
    return this.#attempt.delete(this.#collection, keys, undefined);
  }

  async #written(key: DocumentKey, write: Promise<void>): Promise<Written> {
    return { key: (await Promise.all([write, this.#attempt.keyOf(this.#collection, key)]))[1] };
  }
}
