/** The transactions of a `Database`. */

import type { Document } from "../entities.js";
import { ConfigurationError } from "../errors.js";
import type { QueryParams } from "../queries.js";
import type { Schema, TypeOption } from "../schema.js";
import { Transaction, type TransactionQueryOptions } from "../transaction.js";
import type { TransactionAttempt } from "../transaction_attempt.js";
import { DocumentCodec } from "./document_codec.js";
import { DocumentCollection } from "./document_collection.js";
import { DocumentOperations } from "./document_operations.js";
import { transactionStore } from "./document_store.js";
import { fetchRows } from "./rows.js";
import type { DocumentSchema, DocumentWrite, Rows, WithDefaults } from "./types.js";

/** The limits that a transaction sets for all its calls, which therefore do not take them. */
export type NoCallOptions = Partial<Record<"signal" | "timeout", never>>;

/** A collection within a transaction. Revisions are assigned at the commit, so a write returns only its key. */
export type TransactionDocuments<T extends object = Document, New = T> = DocumentOperations<
  T,
  NoCallOptions,
  NoCallOptions,
  Pick<DocumentWrite, "key">,
  New
>;

/** Tells a program without types why a transaction's collection has no `search`. */
class TransactionOperations<T extends object> extends DocumentOperations<
  T,
  NoCallOptions,
  NoCallOptions,
  Pick<DocumentWrite, "key">
> {
  search(): never {
    throw new ConfigurationError(
      "search does not run in a transaction: call it on the database's collection, " +
        "or pass AQL with SEARCH MATCH_TEXT(...) to the transaction's query",
    );
  }
}

/** A serializable transaction. Its reads see its writes, which take effect together at the commit or not at all. */
export class DatabaseTransaction {
  readonly #attempt: TransactionAttempt;
  readonly #transaction: Transaction;

  /** @internal */
  constructor(attempt: TransactionAttempt) {
    this.#attempt = attempt;
    this.#transaction = new Transaction(attempt);
  }

  /** Use a collection of the database within this transaction, with its type and namespace. */
  collection<T extends object, New = T>(collection: DocumentCollection<T, New>): TransactionDocuments<T, New>;
  /** Use a collection within this transaction, like `Database.collection`. */
  collection<T extends object = Document, Input = unknown>(
    name: string,
    type?: DocumentSchema<T, Input>,
  ): TransactionDocuments<T, WithDefaults<T, Input>>;
  collection<T extends object>(source: string | DocumentCollection<T>, type?: Schema<T>): TransactionDocuments<T> {
    const { core } = this.#attempt;
    const { name, namespace, codec } =
      typeof source === "string"
        ? { name: source, namespace: core.options.namespace, codec: new DocumentCodec(type) }
        : { ...DocumentCollection.bindingOf(source, core), name: source.name };
    return new TransactionOperations(name, transactionStore(this.#attempt, namespace, name), codec);
  }

  /** Run an AQL statement in this transaction, and return all its rows. */
  query<T = unknown>(
    text: string,
    params: QueryParams = {},
    options: TransactionQueryOptions & TypeOption<T> = {},
  ): Promise<Rows<T>> {
    return this.#attempt.watch(() => fetchRows(options, (rest) => this.#transaction.query(text, params, rest)));
  }

  /** Take the next number of a sequence. A rollback or a rerun does not give it back. */
  nextValue(sequence: string): Promise<number> {
    return this.#transaction.nextValue(sequence);
  }
}
