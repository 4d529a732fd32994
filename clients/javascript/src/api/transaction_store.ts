/** A collection within a transaction, whose writes take effect at the commit. */

import { checkKeys, checkOptionNames, invalidArgument } from "../base/validation.js";
import type { EncodedDocument } from "../codec/document_codec.js";
import { type CollectionRef, DEFAULT_MODEL, type DocumentKey, keyResolver } from "../operations/addresses.js";
import { DocumentQueries } from "../operations/document_queries.js";
import type { ChangeOptions, Document, PutOptions } from "../operations/entities.js";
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

  /** @throws InvalidUrnError if the name is invalid. */
  constructor(attempt: TransactionAttempt, collection: CollectionRef) {
    keyResolver(DEFAULT_MODEL, collection.namespace, collection.name);
    this.#attempt = attempt;
    this.#collection = collection;
    this.queries = new DocumentQueries(collection, {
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
    checkOptionNames(options, []);
    yield* await this.run(() => this.queries.find(filter, {}));
  }

  async insert({ key, json }: EncodedDocument, options: object): Promise<Written> {
    checkOptionNames(options, []);
    if (key === undefined) {
      return { key: await this.#attempt.insert(this.#collection, json) };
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
    return this.#written(key, this.#attempt.put(this.#collection, key, json, ifMatch, ifNoneMatch !== undefined));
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
    await Promise.all(
      documents.map(({ key, json }) =>
        key === undefined
          ? this.#attempt.insert(this.#collection, json, true)
          : this.#attempt.put(this.#collection, key, json, undefined, false),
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
