/** The transaction type, and its collections. */

import { ConfigurationError } from "../base/errors.js";
import { isObject } from "../base/shapes.js";
import { checkName, checkOptionNames, invalidArgument } from "../base/validation.js";
import { DocumentCodec, isEdge } from "../codec/document_codec.js";
import { reportWrite } from "../core/calls.js";
import type { OnWriteOption } from "../core/options.js";
import type { DocumentKey } from "../operations/addresses.js";
import type { DocumentUpdate, Updates } from "../operations/document_queries.js";
import type { Document } from "../operations/entities.js";
import { QUERY_OPTIONS, type QueryOptions, type QueryParams } from "../operations/queries.js";
import type { TransactionAttempt } from "../transactions/transaction_attempt.js";
import type { ArrayMatchingOption } from "../values/filters.js";
import type { Schema, TypeOption } from "../values/schema.js";
import { DocumentCollection } from "./document_collection.js";
import { DocumentOperations } from "./document_operations.js";
import { fetchRows } from "./rows.js";
import { TransactionStore } from "./transaction_store.js";
import type { DocumentSchema, DocumentWrite, Rows, WithDefaults, WithPositions } from "./types.js";

const PLAIN_QUERY_OPTIONS = ["batchSize", "consistency", "idempotencyKey", "maxLagMs", "onWrite", "signal"];
const STATEMENT_OPTIONS = QUERY_OPTIONS.filter((name) => !PLAIN_QUERY_OPTIONS.includes(name));

/** Options of `query` in a transaction. */
export type TransactionQueryOptions = Omit<
  QueryOptions,
  "batchSize" | "consistency" | "idempotencyKey" | "maxLagMs" | "onWrite" | "signal"
>;

/** The limits that a transaction sets for all its calls, which therefore do not take them. */
export type NoCallOptions = Partial<Record<"signal" | "timeout", never>>;

/** A collection within a transaction. Revisions are assigned at the commit, so a write returns only its key. */
export class TransactionDocuments<T extends object = Document, New = T> extends DocumentOperations<
  T,
  NoCallOptions,
  NoCallOptions,
  Pick<DocumentWrite, "key">,
  New
> {
  readonly #store: TransactionStore;
  readonly #codec: DocumentCodec;

  /** @internal */
  constructor(name: string, store: TransactionStore, codec: DocumentCodec) {
    super(name, store, codec);
    this.#store = store;
    this.#codec = codec;
  }

  /**
   * Apply up to 10,000 updates by key in one request, in order and each as `update` does, and return their number.
   * If one fails, none is applied.
   *
   * ```ts
   * await stock.updateMany({ tea: { inc: { n: -2 } }, jam: { set: { n: 0 } } });
   * ```
   *
   * @throws EntityNotFoundError if a document does not exist and `upsert` is not set.
   */
  updateMany(
    updates: Updates<WithPositions<T>>,
    options?: NoCallOptions & Pick<DocumentUpdate<T>, "upsert"> & ArrayMatchingOption,
  ): Promise<number> {
    return this.#store.run(() => {
      const encoded = pairsOf(updates).map(([key, changes]) => {
        const update = this.#codec.update(changes);
        return [key, options?.upsert === true ? this.#codec.withComputedDefaults(update) : update] as const;
      });
      const { set, setOnInsert } = (encoded[0]?.[1] ?? {}) as DocumentUpdate<Document>;
      this.#store.expectEdges(options?.upsert === true && isEdge({ ...set, ...setOnInsert }));
      return this.#store.queries.updateMany(encoded, options ?? {});
    });
  }

  /**
   * Tells a program without types why a transaction's collection has no `search`.
   *
   * @internal
   */
  search(): never {
    throw new ConfigurationError(
      "search does not run in a transaction: call it on the database's collection, " +
        "or pass AQL with SEARCH MATCH_TEXT(...) to the transaction's query",
    );
  }
}

/** Lists the keys of `updateMany` with their changes. */
function pairsOf(updates: unknown): [DocumentKey, object][] {
  const expected = "keys with their changes, such as { ida: { inc: { n: 1 } } } (for a filter, call updateWhere)";
  if (typeof updates !== "object" || updates === null || Symbol.asyncIterator in updates) {
    throw invalidArgument("updates", expected, updates);
  }
  const pairs = Symbol.iterator in updates ? [...(updates as Iterable<unknown>)] : Object.entries(updates);
  for (const pair of pairs) {
    if (!Array.isArray(pair) || pair.length !== 2 || !isObject(pair[1])) {
      throw invalidArgument("updates", expected, pair);
    }
  }
  return pairs as [DocumentKey, object][];
}

/** A serializable transaction. Its reads see its writes, which take effect together at the commit or not at all. */
export class DatabaseTransaction {
  readonly #attempt: TransactionAttempt;
  readonly #options: OnWriteOption;

  /** @internal */
  constructor(attempt: TransactionAttempt, options: OnWriteOption = {}) {
    this.#options = options;
    this.#attempt = attempt;
  }

  /**
   * Use a collection of the database within this transaction, with its type and namespace.
   *
   * @throws ConfigurationError if it is of another client, or acts for another end user than the transaction.
   */
  collection<T extends object, New = T>(collection: DocumentCollection<T, New>): TransactionDocuments<T, New>;
  /** Use a collection within this transaction, like `Database.collection`. */
  collection<T extends object = Document, Input = unknown>(
    name: string,
    type?: DocumentSchema<T, Input>,
  ): TransactionDocuments<T, WithDefaults<T, Input>>;
  collection<T extends object>(source: string | DocumentCollection<T>, type?: Schema<T>): TransactionDocuments<T> {
    const { core } = this.#attempt;
    const { collection, codec } =
      typeof source === "string"
        ? {
            collection: { model: undefined, namespace: core.options.namespace, name: source },
            codec: new DocumentCodec(type),
          }
        : DocumentCollection.bindingOf(source, core);
    return new TransactionDocuments(collection.name, new TransactionStore(this.#attempt, collection, codec), codec);
  }

  /**
   * Run an AQL statement in this transaction, and return all its rows.
   *
   * It sees the transaction's writes, and adds its own. One that fails adds none, and fails the commit if nobody has
   * awaited it. The commit validates all that it has read, phantoms included. Statements run in the order made.
   */
  query<T = unknown>(
    text: string,
    params: QueryParams = {},
    options: TransactionQueryOptions & TypeOption<T> = {},
  ): Promise<Rows<T>> {
    return this.#attempt.watch(() =>
      fetchRows(options, (rest, accept) =>
        this.#attempt.query(text, params, checkOptionNames(rest, STATEMENT_OPTIONS), accept),
      ),
    );
  }

  /** Take the next number of a sequence. A rollback or a rerun does not give it back. */
  nextValue(sequence: string): Promise<number> {
    return this.#attempt.watch(() => this.#attempt.nextValue(checkName(sequence, "sequence")));
  }

  /**
   * Apply the writes of a transaction from `client.transaction()`, and end it whether or not that succeeds.
   *
   * @throws TransactionConflictError if something that it read has changed. Nothing was written.
   */
  async commit(): Promise<void> {
    this.#checkUnmanaged("commit");
    await this.#attempt.work.run(() => this.#attempt.commit().finally(() => this.#attempt.release()));
    reportWrite(this.#options, this.#attempt.write);
  }

  /** End a transaction from `client.transaction()` without writing. It does nothing after a commit. */
  async rollback(): Promise<void> {
    this.#checkUnmanaged("rollback");
    this.#attempt.end();
    await this.#attempt.release();
  }

  /** Calls `rollback` at the end of the `using` scope. */
  [Symbol.dispose](): void {
    this.#checkUnmanaged("using");
    void this.rollback();
  }

  #checkUnmanaged(what: string): void {
    if (this.#attempt.isManaged) {
      throw new ConfigurationError(
        `${what} does not apply to a transaction that runs a function: return from it to commit, or throw to roll back`,
      );
    }
  }
}
