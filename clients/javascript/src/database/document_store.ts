/** Gives the handles of a client and those of a transaction one interface, for `DocumentOperations`. */

import { type CollectionRef, type DocumentKey, keyResolver } from "../addresses.js";
import type { CollectionHandle } from "../collection.js";
import type { ClientCore } from "../core.js";
import { type DocumentPage, streamDocuments } from "../document_queries.js";
import type { Document, WriteResult } from "../entities.js";
import { asDuplicateKey } from "../entity_errors.js";
import type { RawJson } from "../json.js";
import { READ_OPTIONS, WRITE_OPTIONS } from "../option_names.js";
import type { ReadOptions } from "../options.js";
import { type Documents, toIterable } from "../put_many.js";
import type { TransactionAttempt } from "../transaction_attempt.js";
import { TransactionCollection } from "../transaction_collection.js";
import { checkOptionNames, typeTag } from "../validation.js";
import type { EncodedDocument } from "./document_codec.js";
import type { DocumentWrite, RevisionOption } from "./types.js";

const PAGE_SIZE = 1000;

/** Reads and writes the encoded documents of one collection. `W` is the result of a write. */
export interface DocumentStore<W> {
  /** The calls that both kinds of handles have alike. */
  readonly handle: Pick<
    TransactionCollection,
    "get" | "find" | "findOne" | "count" | "update" | "updateWhere" | "deleteWhere"
  >;
  /** Starts a call at once, and reports what it throws as a rejection. */
  run<R>(call: () => Promise<R>): Promise<R>;
  /** Says whether the next write has only edges, so that it creates a missing collection with the model `graph`. */
  expectEdges(areEdges: boolean): void;
  getMany(keys: Iterable<DocumentKey>, options: object): Promise<(Document | null)[]>;
  iterate(filter: Document, options: ReadOptions): AsyncIterable<Document>;
  insert(document: EncodedDocument, options: object): Promise<W>;
  put(key: DocumentKey, body: RawJson, options: object): Promise<W>;
  putMany(items: Documents<object>, encode: (item: unknown) => EncodedDocument, options: object): Promise<number>;
  patch(key: DocumentKey, body: RawJson, options: object): Promise<W>;
  delete(key: DocumentKey, options: RevisionOption): Promise<boolean>;
  deleteMany(keys: readonly DocumentKey[], options: object): Promise<number>;
}

/** A store whose calls take effect one by one. */
export function directStore(core: ClientCore, handle: CollectionHandle): DocumentStore<DocumentWrite> {
  return {
    handle,
    run: async (call) => call(),
    expectEdges: (areEdges) => {
      handle.expectEdges(areEdges);
    },
    getMany: async (keys, options) => (await handle.batchGet(keys, options)).toArray(),
    async *iterate(filter, options) {
      const { isSnapshot } = core.options.read.withOverrides(checkOptionNames(options, READ_OPTIONS));
      if (isSnapshot || typeTag(filter) !== "Object" || Object.keys(filter).length > 0) {
        // Without a suitable index, each keyset page would read all matches again.
        yield* streamDocuments(core, handle, filter, options);
        return;
      }
      let after: string | null = null;
      do {
        const page: DocumentPage<Document> = await handle.find(filter, { ...options, limit: PAGE_SIZE, after });
        yield* page;
        after = page.nextCursor;
      } while (after !== null);
    },
    async insert({ key, body }, options) {
      checkOptionNames(options, WRITE_OPTIONS);
      if (key === undefined) {
        return documentWrite(await handle.insertWithNewKey(body, options));
      }
      try {
        return documentWrite(await handle.put(key, body, { ...options, ifNoneMatch: "*" }));
      } catch (error) {
        throw asDuplicateKey(error, handle.name, String(key));
      }
    },
    put: async (key, body, options) => documentWrite(await handle.put(key, body, options)),
    async putMany(items, encode, options) {
      let areEdges = true;
      const { written } = await handle.load(items, options, (item) => {
        const { key, body, isEdge } = encode(item);
        handle.expectEdges((areEdges &&= isEdge));
        return key === undefined ? body : [key, body];
      });
      return written;
    },
    patch: async (key, body, options) => documentWrite(await handle.patch(key, body, options)),
    delete: async (key, options) => (await handle.delete(key, options)) !== null,
    deleteMany: async (keys, options) => (await handle.batchDelete(keys, options)).raiseForErrors().ok.length,
  };
}

/** A store whose writes take effect at the commit. */
export function transactionStore(
  attempt: TransactionAttempt,
  namespace: string,
  name: string,
): DocumentStore<Pick<DocumentWrite, "key">> {
  const collection: CollectionRef = { model: undefined, namespace, name };
  // Validates the name.
  keyResolver("document", namespace, name);
  const handle = new TransactionCollection<Document>(attempt, collection, undefined);
  const written = async (key: DocumentKey, write: Promise<void>): Promise<{ key: string }> => ({
    key: (await Promise.all([write, attempt.keyOf(collection, key)]))[1],
  });
  const expectEdges = (areEdges: boolean): void => {
    if (areEdges) {
      attempt.expectEdges(collection);
    }
  };
  return {
    handle,
    run: (call) => attempt.watch(call),
    expectEdges,
    getMany: (keys, options) => handle.batchGet(keys, { ...options }),
    async *iterate(filter, options) {
      checkOptionNames(options, []);
      yield* await handle.find(filter);
    },
    async insert({ key, body }, options) {
      checkOptionNames(options, []);
      if (key === undefined) {
        return { key: await handle.insert(body) };
      }
      return written(key, handle.put(key, body, { ifNoneMatch: "*" })).catch((error: unknown) => {
        throw asDuplicateKey(error, name, String(key));
      });
    },
    put: (key, body, options) => written(key, handle.put(key, body, options)),
    async putMany(items, encode, options) {
      checkOptionNames(options, []);
      const inputs = toIterable(items);
      const documents = Symbol.iterator in inputs ? Array.from(inputs, encode) : [];
      if (!(Symbol.iterator in inputs)) {
        for await (const item of inputs) {
          documents.push(encode(item));
        }
      }
      expectEdges(documents.length > 0 && documents.every(({ isEdge }) => isEdge));
      await Promise.all(
        documents.map(({ key, body }) =>
          key === undefined ? attempt.insert(collection, body, true) : handle.put(key, body),
        ),
      );
      return documents.length;
    },
    patch: (key, body, options) => written(key, handle.patch(key, body, options)),
    delete: async (key, options) =>
      (await attempt.deleteExisting(collection, [key], checkOptionNames(options, ["ifMatch"]).ifMatch)) > 0,
    deleteMany(keys, options) {
      checkOptionNames(options, []);
      return attempt.deleteExisting(collection, keys, undefined);
    },
  };
}

function documentWrite({ urn, name, version, created }: WriteResult): DocumentWrite {
  return { key: name ?? urn.uuid, rev: String(version), created: created === true };
}
