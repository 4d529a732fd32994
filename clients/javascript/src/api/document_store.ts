/** What `DocumentOperations` needs from a collection, inside or outside a transaction. */

import type { EncodedDocument } from "../codec/document_codec.js";
import type { DocumentKey } from "../operations/addresses.js";
import type { DocumentQueries } from "../operations/document_queries.js";
import type { Document } from "../operations/entities.js";
import type { Documents } from "../operations/put_many.js";

/** Reads and writes the encoded documents of one collection, and checks the options. `W` is the result of a write. */
export interface DocumentStore<W> {
  /** The reads and writes by filter. */
  readonly queries: DocumentQueries;
  /** Starts a call at once, and reports what it throws as a rejection. */
  run<R>(call: () => Promise<R>): Promise<R>;
  /** Says whether the next write has only edges, so that it creates a missing collection with the model `graph`. */
  expectEdges(areEdges: boolean): void;
  /** Runs an update so that it writes nothing if its result does not fit. A transaction does that by itself. */
  tentatively?(
    options: object,
    update: (store: DocumentStore<unknown>, options: object) => Promise<Document>,
  ): Promise<Document>;
  get(key: DocumentKey, options: object): Promise<Document | null>;
  getMany(keys: Iterable<DocumentKey>, options: object): Promise<(Document | null)[]>;
  count(filter: Document, options: object): Promise<number>;
  iterate(filter: Document, options: object): AsyncIterable<Document>;
  insert(document: EncodedDocument, options: object): Promise<W & { readonly document?: unknown }>;
  put(key: DocumentKey, json: string, options: object): Promise<W>;
  putMany(items: Documents<object>, encode: (item: unknown) => EncodedDocument, options: object): Promise<number>;
  patch(key: DocumentKey, json: string, options: object): Promise<W>;
  delete(key: DocumentKey, options: object): Promise<boolean>;
  deleteMany(keys: readonly DocumentKey[], options: object): Promise<number>;
}
