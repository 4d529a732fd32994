/** The types of the arguments and results of `Database` and its collections. */

import type { GraphTraverseOptions, SearchOptions } from "../_generated/methods.js";
import type { QueryWarning } from "../_generated/models.js";
import type { WriteInfo } from "../core/options.js";
import type { Document, Version } from "../operations/entities.js";
import type { QueryOptions, QueryResult } from "../operations/queries.js";
import type {
  AtomicValue,
  FieldPath,
  Filter,
  ProjectionMapping,
  SortOrder,
  SystemAttributes,
  UntypedInput,
  WithElements,
} from "../values/document_types.js";
import type { Schema, TypeOption } from "../values/schema.js";

/** A document as reads return it: a plain value with its `_key` and `_rev`. */
export type StoredDocument<T = Document> = T & Pick<SystemAttributes, "_key" | "_rev">;

/** A document to write. Its `_key` and `_rev` are optional, and are never stored as fields. */
export type NewDocument<T> =
  | UntypedInput<T>
  | ({ [K in keyof T as Exclude<K, "_key" | "_rev">]: T[K] } & Partial<Record<"_key" | "_rev", string | undefined>>);

/** A schema together with the type of its input. */
export type DocumentSchema<T, Input> = Schema<T> &
  Record<"~standard", Partial<Record<"types", Record<"input", Input> | undefined>>>;

/** A type whose fields are optional where those of a schema's input are, because they have a default. */
export type WithDefaults<T, Input> = unknown extends Input
  ? T
  : [T, Input] extends [Input, T]
    ? T
    : T extends Exclude<AtomicValue, readonly unknown[]>
      ? T
      : T extends readonly (infer E)[]
        ? number extends T["length"]
          ? WithDefaults<E, Extract<Input, readonly unknown[]>[number]>[] | T
          : T
        : keyof T extends keyof NonNullable<Input>
          ? T | { [K in keyof NonNullable<Input>]: WithDefaults<T[K & keyof T], NonNullable<Input>[K]> }
          : T;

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
export interface DocumentWrite extends Partial<WriteInfo> {
  /** The document's `_key`. */
  readonly key: string;
  /** Its new `_rev`. */
  readonly rev: string;
  /** Whether the write created it. */
  readonly created: boolean;
}

/** Option of `insert` that returns the stored document. */
export interface ReturnDocumentOption {
  /** Whether the result has the `document`. */
  readonly returnDocument: true;
}

/** What `returnDocument` adds to the result of `insert`. */
export interface ReturnedDocument<T = Document> {
  /** The stored document, with its defaults and generated values. It is absent only if the caller may not read it. */
  readonly document: StoredDocument<T>;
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

/** A path to search or to count by, which may enter an array: `title`, `reviews[*].text`. */
export type SearchField<T> = FieldPath<StoredDocument<WithElements<T>>> | `${FieldPath<T>}[${string}`;

/** Options of `search`. */
export interface DocumentSearchOptions<T = Document>
  extends
    Omit<SearchOptions, "namespace" | "fields" | "filter" | "facets" | "groupBy" | "sort" | "projection">,
    FilterOption<T> {
  /**
   * The paths to search, or the weight of each. Default: the attributes of the collection's full-text index, or else
   * the string columns of its schema.
   */
  readonly fields?: readonly SearchField<T>[] | Readonly<Partial<Record<SearchField<T>, number>>>;
  /** The paths whose values to count among all matches. An array counts once for each distinct element. */
  readonly facets?: readonly SearchField<T>[];
  /** A path. Only the first match with each value is a hit, and the total and the facets count these. */
  readonly groupBy?: SearchField<T>;
  /** The order, as for `find`; the score breaks ties. Default: by score. */
  readonly sort?: SortOrder<T>;
}

/** Option of `search` that selects parts of the documents. */
export interface SearchProjectionOption<T = Document> {
  /** The paths to return, or a mapping as for `fields` of `find`, such as `{ embedding: 0 }`. */
  readonly projection: readonly FieldPath<StoredDocument<T>>[] | ProjectionMapping<T>;
}

/** A document that `search` found. */
export interface SearchHit<T = Document> {
  /** The document, as `find` returns it. */
  readonly document: StoredDocument<T>;
  /** Its relevance; higher is better. */
  readonly score: number;
  /** With `highlight`, the fragments of each field that match: escaped HTML, with `<mark>` around the matches. */
  readonly highlights: Readonly<Record<string, readonly string[]>>;
}

/** A value of a facet. */
export interface FacetCount {
  /** The value, decoded like its field or the field's elements. */
  readonly value: unknown;
  /** The number of matches that have it. */
  readonly count: number;
}

/** The result of `search`. */
export interface SearchResult<T = Document> {
  /** One page, best first. */
  readonly hits: SearchHit<T>[];
  /** The number of matches on all pages. */
  readonly total: number;
  /** For each path in `facets`, its most frequent values. */
  readonly facets: Readonly<Record<string, FacetCount[]>>;
  /** For each path in `facets`, the number of its values beyond `facetLimit`. */
  readonly facetsOmitted: Readonly<Record<string, number>>;
  /** The statement that ran; empty if the collection does not exist. */
  readonly aql: string;
  /** Its bind parameters. */
  readonly bindVars: Readonly<Record<string, unknown>>;
  /** Its warnings, which are also logged. */
  readonly warnings: readonly QueryWarning[];
}

/** A result of `vectorSearch`. */
export interface DocumentMatch<T = Document> {
  /** The document's `_key`. */
  readonly key: string;
  /** Its similarity to the query vector. */
  readonly score: number;
  /** The document, as `get` returns it. */
  readonly doc: StoredDocument<T>;
}

/** Options of `graphTraverse`. */
export interface TraversalOptions extends Omit<GraphTraverseOptions, "namespace" | "ids"> {
  /** The maximum depth in edges. Default: 3. */
  readonly maxDepth?: number;
}

/** A result of `graphPaths`. */
export interface DocumentPath {
  /** The ids of its documents, such as `airports/JFK`, from the start to the target. */
  readonly nodes: readonly string[];
  /** The ids of the edges between them. */
  readonly edges: readonly string[];
  /** The total weight of the edges; without the option `weight`, their number. */
  readonly weight: number;
}

/** Options of `Database.query`. `type` parses each row. */
export interface RowOptions<T> extends Omit<QueryOptions, "batchSize" | "namespace">, TypeOption<T> {}

/** The rows of a query: an array that also has `stats` and `warnings`. */
export type Rows<T> = T[] & Omit<QueryResult, "results" | "cursor" | "next">;
