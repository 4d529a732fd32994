/** The types of the arguments and results of `Database` and its collections. */

import type {
  AtomicValue,
  FieldPath,
  Filter,
  SystemAttributes,
  UntypedInput,
  WithElements,
} from "../document_types.js";
import type { Document, Version } from "../entities.js";
import type { QueryOptions, QueryResult } from "../queries.js";
import type { TypeOption } from "../schema.js";

/** A document as reads return it: a plain value with its `_key` and `_rev`. */
export type StoredDocument<T = Document> = T & Pick<SystemAttributes, "_key" | "_rev">;

/** A document to write. Its `_key` and `_rev` are optional, and are never stored as fields. */
export type NewDocument<T> =
  | UntypedInput<T>
  | ({ [K in keyof T as Exclude<K, "_key" | "_rev">]: T[K] } & Partial<Record<"_key" | "_rev", string | undefined>>);

/** A type in which paths may name a position of an array, as in `lines.0.sku`. */
export type WithPositions<T> = unknown extends T
  ? T
  : T extends readonly (infer E)[]
    ? T | Record<`${number}`, E>
    : T extends AtomicValue
      ? T
      : { [K in keyof T]: WithPositions<T[K]> };

/** Conditions by field path, all of which must match. A comparison with an array also matches its elements. */
export type DocumentFilter<T = Document> = Filter<WithElements<WithPositions<T>>>;

/** A field to index: a path, a path into an array such as `tags[*]`, or an AQL expression with parentheses. */
export type IndexField<T> =
  FieldPath<StoredDocument<WithElements<T>>> | `${FieldPath<T>}[*]${string}` | `${string}(${string}`;

/** The result of `insert`, `put` and `patch`. */
export interface DocumentWrite {
  /** The document's `_key`. */
  readonly key: string;
  /** Its new `_rev`. */
  readonly rev: string;
  /** Whether the write created it. */
  readonly created: boolean;
}

/** Option of the writes of one document. */
export interface RevisionOption {
  /** Throw PreconditionFailedError unless the document has this `_rev`. Passing undefined is an error. */
  readonly ifMatch?: Version;
}

/** Option of the calls that can be restricted to some documents. */
export interface FilterOption<T> {
  /** Only the documents that match. */
  readonly filter?: DocumentFilter<T>;
}

/** A result of `vectorSearch`. */
export interface DocumentMatch<T = Document> {
  /** The document's `_key`. */
  readonly key: string;
  /** Its similarity to the query vector. */
  readonly score: number;
  /** The document, without its vector. */
  readonly doc: StoredDocument<T>;
}

/** Options of `Database.query`. `type` parses each row. */
export interface RowOptions<T> extends Omit<QueryOptions, "batchSize" | "namespace">, TypeOption<T> {}

/** The rows of a query: an array that also has `stats` and `warnings`. */
export type Rows<T> = T[] & Omit<QueryResult, "results" | "cursor" | "next">;
