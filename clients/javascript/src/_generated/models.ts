// The bodies of requests and answers. Generated from spec/ by `python -m tools.codegen`: do not edit.

/** The data model of a collection. */
export const Model = {
  /** `relational`. */
  RELATIONAL: "relational",
  /** `document`. */
  DOCUMENT: "document",
  /** `graph`. */
  GRAPH: "graph",
  /** `vector`. */
  VECTOR: "vector",
  /** `timeseries`. */
  TIMESERIES: "timeseries",
} as const;

/** The data model of a collection. */
export type Model = (typeof Model)[keyof typeof Model];

/**
 * A JSON object. Its members are the user's, except `_key`, `_id` and `_rev` at
 * the top, which are reserved. Integers must fit 64 bits; nesting is limited to
 * 64 levels. The bytes are kept as sent, white space aside.
 */
export type Document = Record<string, unknown>;

/** A JSON Merge Patch (RFC 7396). null removes a member. */
export type MergePatch = Record<string, unknown>;

/** An OpenAPI 3.1 document. */
export type OpenapiDocument = Record<string, unknown>;

/**
 * Figures by name, the unit last in the name. Names may be added at any time.
 */
export type Figures = Record<string, unknown>;

/**
 * What an index is for. A `persistent` one finds values and ranges. By one of
 * type `ttl` documents are deleted when their time has come; it finds values
 * and ranges, too. One of type `geo` finds places: its field has GeoJSON or an
 * array [longitude, latitude], or it has two fields, a latitude and a
 * longitude.
 */
export const IndexType = {
  /** `persistent`. */
  PERSISTENT: "persistent",
  /** `ttl`. */
  TTL: "ttl",
  /** `geo`. */
  GEO: "geo",
} as const;

/**
 * What an index is for. A `persistent` one finds values and ranges. By one of
 * type `ttl` documents are deleted when their time has come; it finds values
 * and ranges, too. One of type `geo` finds places: its field has GeoJSON or an
 * array [longitude, latitude], or it has two fields, a latitude and a
 * longitude.
 */
export type IndexType = (typeof IndexType)[keyof typeof IndexType];

/** How the rows of a query are best shown. */
export const QueryView = {
  /** `table`. */
  TABLE: "table",
  /** `json`. */
  JSON: "json",
  /** `chart`. */
  CHART: "chart",
  /** `graph`. */
  GRAPH: "graph",
  /** `map`. */
  MAP: "map",
} as const;

/** How the rows of a query are best shown. */
export type QueryView = (typeof QueryView)[keyof typeof QueryView];

/**
 * One JSON array, a JSON value a line, or a table as `themis export` writes it.
 */
export const ExportFormat = {
  /** `json`. */
  JSON: "json",
  /** `ndjson`. */
  NDJSON: "ndjson",
  /** `csv`. */
  CSV: "csv",
} as const;

/**
 * One JSON array, a JSON value a line, or a table as `themis export` writes it.
 */
export type ExportFormat = (typeof ExportFormat)[keyof typeof ExportFormat];

/** Whether a text is a table with separators, or JSON. */
export const ImportFormat = {
  /** `csv`. */
  CSV: "csv",
  /** `json`. */
  JSON: "json",
} as const;

/** Whether a text is a table with separators, or JSON. */
export type ImportFormat = (typeof ImportFormat)[keyof typeof ImportFormat];

/**
 * What becomes of a row whose key another document has. It is rejected, left
 * out, takes its place, or is added to it.
 */
export const ImportDuplicates = {
  /** `fail`. */
  FAIL: "fail",
  /** `skip`. */
  SKIP: "skip",
  /** `replace`. */
  REPLACE: "replace",
  /** `merge`. */
  MERGE: "merge",
} as const;

// prettier-ignore
/**
 * What becomes of a row whose key another document has. It is rejected, left
 * out, takes its place, or is added to it.
 */
export type ImportDuplicates = (typeof ImportDuplicates)[keyof typeof ImportDuplicates];

/**
 * Parts are missing (`receiving`), or all are there (`received`). The node
 * works on a preview (`reading`) or stores rows (`loading`). The others say how
 * that has ended.
 */
export const ImportState = {
  /** `receiving`. */
  RECEIVING: "receiving",
  /** `received`. */
  RECEIVED: "received",
  /** `reading`. */
  READING: "reading",
  /** `previewed`. */
  PREVIEWED: "previewed",
  /** `unclear`. */
  UNCLEAR: "unclear",
  /** `loading`. */
  LOADING: "loading",
  /** `done`. */
  DONE: "done",
  /** `failed`. */
  FAILED: "failed",
  /** `cancelled`. */
  CANCELLED: "cancelled",
} as const;

/**
 * Parts are missing (`receiving`), or all are there (`received`). The node
 * works on a preview (`reading`) or stores rows (`loading`). The others say how
 * that has ended.
 */
export type ImportState = (typeof ImportState)[keyof typeof ImportState];

/** How edges are followed; outbound is from `_from` to `_to`. */
export const EdgeDirection = {
  /** `outbound`. */
  OUTBOUND: "outbound",
  /** `inbound`. */
  INBOUND: "inbound",
  /** `any`. */
  ANY: "any",
} as const;

/** How edges are followed; outbound is from `_from` to `_to`. */
export type EdgeDirection = (typeof EdgeDirection)[keyof typeof EdgeDirection];

/**
 * How two vectors are compared, and the score: `cosine` is their cosine, `dot`
 * the sum of their products, `l2` 1 / (1 + distance). A greater score is nearer
 * in each.
 */
export const VectorMetric = {
  /** `cosine`. */
  COSINE: "cosine",
  /** `dot`. */
  DOT: "dot",
  /** `l2`. */
  L2: "l2",
} as const;

/**
 * How two vectors are compared, and the score: `cosine` is their cosine, `dot`
 * the sum of their products, `l2` 1 / (1 + distance). A greater score is nearer
 * in each.
 */
export type VectorMetric = (typeof VectorMetric)[keyof typeof VectorMetric];

/** What a time that is a number counts, since 1970. */
export const TimeUnit = {
  /** `s`. */
  S: "s",
  /** `ms`. */
  MS: "ms",
  /** `us`. */
  US: "us",
  /** `ns`. */
  NS: "ns",
} as const;

/** What a time that is a number counts, since 1970. */
export type TimeUnit = (typeof TimeUnit)[keyof typeof TimeUnit];

/** How fresh a read must be. */
export const ReadLevel = {
  /** `strong`. */
  STRONG: "strong",
  /** `bounded`. */
  BOUNDED: "bounded",
  /** `eventual`. */
  EVENTUAL: "eventual",
} as const;

/** How fresh a read must be. */
export type ReadLevel = (typeof ReadLevel)[keyof typeof ReadLevel];

/** The outcome of a write. */
export interface WriteResult {
  /** The URN, normalised. */
  readonly urn: string;

  /** The version that this write gave to the entity. */
  readonly version: number;
}

/** What to read. */
export interface BatchGetRequest {
  /** The entities to read. A URN may occur twice; it is then answered twice. */
  readonly urns: readonly string[];
}

/** One entity to write. */
export interface PutItem {
  /** Its URN. */
  readonly urn: string;

  /** Its document. */
  readonly doc: Document;

  /** The name whose uuid the URN ends with; it stays with the entity. */
  readonly name?: string;

  /** The version that the entity must have; 0 if it must not exist. */
  readonly if_match?: number;
}

/** What to write. */
export interface BatchPutRequest {
  /** The entities to write. */
  readonly items: readonly PutItem[];
}

/** One entity to delete. */
export interface DeleteItem {
  /** Its URN. */
  readonly urn: string;

  /**
   * The version that the entity must have. 0 ("must not exist") is accepted,
   * but never deletes anything.
   */
  readonly if_match?: number;
}

/** What to delete. Exactly one of `urns` and `items`. */
export interface BatchDeleteRequest {
  /** The entities to delete whatever version they have. */
  readonly urns?: readonly string[];

  /** The entities to delete, with conditions. */
  readonly items?: readonly DeleteItem[];
}

/** One thing in a document that the schema of its collection does not allow. */
export interface Violation {
  /**
   * The attribute that is concerned; empty if it is the document as a whole.
   */
  readonly column: string;

  /** Where in the document, as a JSON pointer (RFC 6901). */
  readonly pointer: string;

  /**
   * What is broken: a keyword of JSON Schema, the name of a check, or
   * `primary_key`.
   */
  readonly rule: string;

  /** What is wrong. For people; do not parse it. */
  readonly message: string;
}

/**
 * Why one item of a batch failed; the members have the meanings they have in a
 * Problem.
 */
export interface ItemError {
  /** The stable code. */
  readonly code: string;

  /** The HTTP status this failure has on its own. */
  readonly status: number;

  /** The short name of the code. */
  readonly title: string;

  /** What happened this time. */
  readonly detail: string;

  /** Whether the item may be sent again as it is. */
  readonly retryable: boolean;

  /**
   * With precondition_failed, the current version; null if there is no entity.
   */
  readonly version?: number | null;

  /** Where in the document, as a JSON pointer (RFC 6901). */
  readonly pointer?: string;

  /** Where in the URN or in the JSON text. */
  readonly position?: number;

  /** The limit that was passed. */
  readonly limit?: number;

  /** What was expected. */
  readonly expected?: string;

  /** The endpoint of the owner of the key. */
  readonly owner?: string;

  /** The epoch of the topology that says so. */
  readonly epoch?: number;

  /** After how many seconds to try again. */
  readonly retry_after_s?: number;

  /** The least lag that a replica could prove in milliseconds. */
  readonly lag_ms?: number;

  /** Which revision of the catalogue has the schema in force. */
  readonly revision?: number;

  /** Everything that is wrong with the document. */
  readonly violations?: readonly Violation[];
}

/**
 * The outcome of one item; it has either `version` (and `doc`, if it was read)
 * or `error`.
 */
export interface BatchItem {
  /** The URN, normalised; as it was sent if it is not a URN. */
  readonly urn: string;

  /** The version that was read or written. */
  readonly version?: number;

  /** The document that was read. */
  readonly doc?: Document;

  /** The name of the entity that was read, if it has one. */
  readonly name?: string;

  /** Why this item failed. */
  readonly error?: ItemError;
}

/** The answer to a batch, one item for each of the request. */
export interface BatchResponse {
  /** The outcomes, in the order asked. */
  readonly items: readonly BatchItem[];
}

/** The options of a namespace. */
export interface NamespaceOptions {
  /** Whether the first write into an unknown collection creates it. */
  readonly auto_create_collections: boolean;
}

/** A namespace. */
export interface Namespace {
  /** Its name. */
  readonly name: string;

  /** Its options. */
  readonly options: NamespaceOptions;

  /** When it was created (RFC 3339). */
  readonly created_at: string;
}

/**
 * The options to set; those not named stay as they are, or as by default in a
 * new namespace.
 */
export interface NamespaceOptionsChange {
  /**
   * Whether the first write into an unknown collection creates it. At first as
   * the server is configured.
   */
  readonly auto_create_collections?: boolean;
}

/** A namespace to create. */
export interface NamespaceCreate {
  /** Its name. */
  readonly name: string;

  /** Its options. */
  readonly options?: NamespaceOptionsChange;
}

/** What to change of a namespace. */
export interface NamespaceAlter {
  /** The options to change. */
  readonly options: NamespaceOptionsChange;
}

/** A page of namespaces. */
export interface NamespaceList {
  /** The namespaces, in the order of their names. */
  readonly items: readonly Namespace[];

  /** Where the next page begins; missing on the last. */
  readonly cursor?: string;
}

/** The options of a collection. */
export interface CollectionOptions {
  /** What it is for. */
  readonly description: string;

  /**
   * How many seconds a client may keep a document without asking; 0 means that
   * it asks each time.
   */
  readonly cache_max_age_s: number;

  /** Whether changes are recorded for the change feed. */
  readonly change_feed: boolean;

  /**
   * After how many days the points of its time series go. Without it, they
   * stay.
   */
  readonly points_retention_days?: number;
}

/** A collection. */
export interface Collection {
  /** Its name. */
  readonly name: string;

  /** The namespace it is in. */
  readonly namespace: string;

  /** Its model, fixed when it was created. */
  readonly model: string;

  /**
   * A number that no other collection of the cluster ever has, a dropped one
   * included.
   */
  readonly id: number;

  /** Its options. */
  readonly options: CollectionOptions;

  /** When it was created (RFC 3339). */
  readonly created_at: string;
}

/**
 * The options to set; those not named stay as they are, or as by default in a
 * new collection.
 */
export interface CollectionOptionsChange {
  /** What it is for. At first empty. */
  readonly description?: string;

  /**
   * How many seconds a client may keep a document without asking. At first 0.
   */
  readonly cache_max_age_s?: number;

  /** Whether changes are recorded for the change feed. At first true. */
  readonly change_feed?: boolean;

  /**
   * After how many days the points of its time series go, in UTC; 0 keeps them.
   * At first 0.
   */
  readonly points_retention_days?: number;
}

/** A collection to create. */
export interface CollectionCreate {
  /** Its name. */
  readonly name: string;

  /** Its model. */
  readonly model: Model;

  /** Its options. */
  readonly options?: CollectionOptionsChange;
}

/** What to change of a collection. */
export interface CollectionAlter {
  /** The options to change. */
  readonly options: CollectionOptionsChange;
}

/** An index to create. */
export interface IndexCreate {
  /** The attributes by which documents are to be found, the first one first. */
  readonly fields: readonly string[];

  /** Its name. By default it is made of the fields. */
  readonly name?: string;

  /** Its type. By default persistent. */
  readonly type?: IndexType;

  /**
   * Whether documents are left out in which a field is null or missing. By
   * default they are not.
   */
  readonly sparse?: boolean;

  /**
   * Whether no two documents may have the same values. Only false is accepted
   * by now: such an index would need writes that are atomic over shards. Keys
   * are unique; a value that must be, can be part of the key.
   */
  readonly unique?: boolean;

  /**
   * For type `ttl`: how many seconds after the moment in its one field a
   * document is deleted. The moment is a number of seconds since 1970, or a
   * date as text (ISO 8601). By default 0.
   */
  readonly expire_after_s?: number;

  /**
   * Further attributes that the entries carry, so that a query which needs no
   * others reads no documents.
   */
  readonly stored?: readonly string[];
}

/** An index. */
export interface Index {
  /** Its name. */
  readonly name: string;

  /** Its type. */
  readonly type: string;

  /** The attributes by which it finds documents. */
  readonly fields: readonly string[];

  /** Whether documents are left out in which a field is null or missing. */
  readonly sparse: boolean;

  /**
   * How many seconds after the moment in its field a document is deleted, for
   * type ttl.
   */
  readonly expire_after_s?: number;

  /** Further attributes that its entries carry; missing if there are none. */
  readonly stored?: readonly string[];

  /** ready: queries use it. */
  readonly state: string;

  /** Which part of the collection is in it. */
  readonly progress: number;

  /** When it was created (RFC 3339). */
  readonly created_at: string;
}

/** The indexes of a collection. */
export interface IndexList {
  /** The indexes, in the order of their making. */
  readonly items: readonly Index[];
}

/** A field that some documents have. */
export interface SampledField {
  /** Where it is in them. */
  readonly path: string;

  /** How many of those looked into have it. */
  readonly documents: number;

  /**
   * How many have it with each type: `null`, `boolean`, `number`, `string`,
   * `array`, `object`.
   */
  readonly types: Record<string, unknown>;

  /**
   * The names of the members that lead to it, from the top; absent where its
   * path goes into an array. A name may have a dot in it, so two fields may
   * have the same path.
   */
  readonly names?: readonly string[];
}

/** Which fields documents have. */
export interface FieldSample {
  /** How many documents were looked into. */
  readonly sampled: number;

  /** The fields, the most frequent first; 500 at most. */
  readonly fields: readonly SampledField[];
}

/** How an index compares with the documents in the replicas of one node. */
export interface IndexOnNode {
  /** The node. */
  readonly node_id: string;

  /** Of how many shards it has replicas. */
  readonly replicas: number;

  /** How many documents it has read. */
  readonly documents: number;

  /** How many entries the index has. */
  readonly entries: number;

  /** How many entries should be there and are not. */
  readonly lacking: number;

  /** How many entries are there and should not be. */
  readonly surplus: number;

  /** Some documents whose entries are wrong. */
  readonly urns: readonly string[];
}

/** Whether an index has what the documents say. */
export interface IndexVerified {
  /** Whether the index is right on all nodes that answered. */
  readonly sound: boolean;

  /** What each of them has found. */
  readonly nodes: readonly IndexOnNode[];

  /** Nodes that did not answer. */
  readonly missing: readonly string[];
}

/** What the documents of a collection have to be like. */
export interface CollectionSchemaChange {
  /**
   * A JSON Schema (2020-12). It refers only to its own parts, by pointer, `$id`
   * or `$anchor`. A `default` of an attribute is written where that is missing,
   * at any depth. Patterns are those of ECMA-262; `format` asserts nothing by
   * default.
   */
  readonly schema: Record<string, unknown>;

  /**
   * The attributes that the key of a document is made of, so that none is there
   * twice.
   */
  readonly primary_key?: readonly string[];

  /**
   * Conditions in AQL by their names, in which NEW is the document:
   * `{"positive": "NEW.price > 0"}`.
   */
  readonly checks?: Record<string, unknown>;

  /**
   * What is made for attributes that are missing: `now`, the moment as text, or
   * `uuid`, a new uuid.
   */
  readonly generated?: Record<string, unknown>;
}

/** What the documents of a collection have to be like, and whether they are. */
export interface CollectionSchema {
  /** The JSON Schema. */
  readonly schema: Record<string, unknown>;

  /** The attributes that keys are made of. */
  readonly primary_key: readonly string[];

  /** Conditions in AQL by their names. */
  readonly checks: Record<string, unknown>;

  /** What is made for attributes that are missing. */
  readonly generated: Record<string, unknown>;

  /**
   * `beginning`: some shards do not go by it yet. `checking`: new documents
   * conform, and old ones are being looked at. `valid`: all documents conform.
   * `violated`: some old ones do not.
   */
  readonly state: string;

  /** How many documents are known not to conform. */
  readonly violations: number;

  /** The first 100 of them. */
  readonly violating: readonly string[];

  /** When the schema was set (RFC 3339). */
  readonly created_at: string;
}

/** A page of collections. */
export interface CollectionList {
  /** The collections, in the order of their names. */
  readonly items: readonly Collection[];

  /** Where the next page begins; missing on the last. */
  readonly cursor?: string;
}

/** How many entities of a collection a shard has. */
export interface ShardCount {
  /** The shard. */
  readonly shard_id: string;

  /** How many. */
  readonly count: number;
}

/** How many entities a collection has. */
export interface CollectionCount {
  /** The sum. */
  readonly count: number;

  /** The count of each shard, in the order of shard ids. */
  readonly shards: readonly ShardCount[];
}

/** What was dropped. */
export interface Dropped {
  /** The name. */
  readonly dropped: string;
}

/** An entity of a listing. */
export interface ListedEntity {
  /** Its URN. */
  readonly urn: string;

  /** Its version. */
  readonly version: number;

  /** Its name, if it has one. */
  readonly name?: string;

  /** Its document, unless the listing was asked for versions only. */
  readonly doc?: Document;

  /**
   * In a preview: the names of members that are not whole, with their sizes in
   * bytes. Only texts are shortened, others are missing.
   */
  readonly cut?: Record<string, unknown>;
}

/** A page of entities. */
export interface EntityList {
  /** The entities, in the order of their uuids. */
  readonly items: readonly ListedEntity[];

  /** Where the next page begins; missing on the last. */
  readonly cursor?: string;
}

/** A query to save. */
export interface QueryToSave {
  /** Its text. */
  readonly query: string;

  /** What people call it. Without it, its name. */
  readonly title?: string;

  /** The values that its parameters begin with. */
  readonly params?: Record<string, unknown>;

  /** How its rows are shown. Without it, as a table. */
  readonly view?: QueryView;
}

/** A saved query. */
export interface SavedQuery {
  /** Its name. */
  readonly name: string;

  /** What people call it. */
  readonly title: string;

  /** Its text. */
  readonly query: string;

  /** The values that its parameters begin with. */
  readonly params: Record<string, unknown>;

  /** How its rows are shown. */
  readonly view: string;

  /** When it was saved last. */
  readonly changed_at: string;
}

/** A page of saved queries. */
export interface SavedQueryList {
  /** The queries, in the order of their names. */
  readonly items: readonly SavedQuery[];

  /** Where the next page begins; missing on the last. */
  readonly cursor?: string;
}

/** A query whose rows are wanted as a file. */
export interface ExportRequest {
  /** The text in AQL. */
  readonly query: string;

  /** The values of its parameters. */
  readonly params?: Record<string, unknown>;

  /** Where collections are looked for. Without it, `default`. */
  readonly namespace?: string;

  /** The format of the file. Without it, ndjson. */
  readonly format?: ExportFormat;

  /** What a browser calls the file. Without it, `export` and the format. */
  readonly file_name?: string;

  /**
   * What stands between the cells of CSV: a comma, a semicolon, a bar or a tab.
   * Without it, a comma.
   */
  readonly separator?: string;

  /** The decimal mark in CSV. Without it, a point. */
  readonly decimal?: string;

  /** How many bytes of memory the query may take. */
  readonly memory_limit?: number;
}

/** Where the rows of a query can be downloaded, once. */
export interface FileExport {
  /** The address on the node that answered. */
  readonly path: string;

  /** The same with the endpoint of that node before it. */
  readonly url: string;

  /** What a browser calls the file. */
  readonly file_name: string;

  /** The id of the query, by which it is listed and stopped. */
  readonly query_id: string;

  /** Until when the download has to begin. */
  readonly expires_at: string;
}

/** How a collection is wanted as a file. */
export interface CollectionExportRequest {
  /** The format of the file. Without it, ndjson. */
  readonly format?: ExportFormat;

  /**
   * What a browser calls the file. Without it, the collection and the format.
   */
  readonly file_name?: string;

  /**
   * What stands between the cells of CSV: a comma, a semicolon, a bar or a tab.
   * Without it, a comma.
   */
  readonly separator?: string;

  /** The decimal mark in CSV. Without it, a point. */
  readonly decimal?: string;
}

/** Where a collection can be downloaded, once. */
export interface CollectionExport {
  /** The address on the node that answered. */
  readonly path: string;

  /** The same with the endpoint of that node before it. */
  readonly url: string;

  /** What a browser calls the file. */
  readonly file_name: string;

  /** Until when the download has to begin. */
  readonly expires_at: string;

  /** What an import of the file does not bring back. */
  readonly notes: readonly string[];
}

/** A file that is to be imported. */
export interface ImportToCreate {
  /** What the file is called. */
  readonly file_name: string;

  /** How many bytes it has. An empty file is refused. */
  readonly size: number;
}

/** A part of a file. */
export interface ImportPart {
  /** Which part it is, from 0. */
  readonly part: number;

  /**
   * Its bytes in base64: as many as the import says, in the last part the rest.
   */
  readonly data: string;
}

/**
 * The options of `themis import`. How a file is written is found out where they
 * do not say it.
 */
export interface ImportSettings {
  /**
   * The columns that name each document. Without them its `_key` or `_id` does,
   * else a uuid made from the row.
   */
  readonly key?: readonly string[];

  /**
   * To make edges, the column with their beginnings; `airports/origin` says
   * that it has keys of airports.
   */
  readonly edge_from?: string;

  /** The column with the ends of edges, likewise. The two go together. */
  readonly edge_to?: string;

  /**
   * What happens if another document has the key. Without it, the row is
   * rejected.
   */
  readonly on_duplicate?: ImportDuplicates;

  /**
   * Whether a new collection takes only rows with these columns, and of their
   * types.
   */
  readonly table?: boolean;

  /**
   * The model of a new collection. Without it, graph for edges, timeseries for
   * points, relational for a table, else document.
   */
  readonly model?: Model;

  /** Whether rows that do not fit the table are rejected without a question. */
  readonly reject_faulty?: boolean;

  /** What the file is, if neither name nor content tell. */
  readonly format?: ImportFormat;

  /** How its text is written, such as cp1250 or shift_jis. */
  readonly encoding?: string;

  /** What stands between cells; the word tab for a tab. */
  readonly separator?: string;

  /** The row with the names of the columns, from 1; 0 if there is none. */
  readonly header?: number;

  /** The row below which all is left out. */
  readonly last_row?: number;

  /** The decimal mark, a point or a comma. */
  readonly decimal?: string;

  /** How 1/2/2024 is meant: `day-first`, `month-first` or `year-first`. */
  readonly dates?: string;

  /**
   * What columns are, by their names: text, number, fraction, boolean, date or
   * json.
   */
  readonly types?: Record<string, unknown>;

  /** What stands for no value, beside empty cells. */
  readonly nulls?: readonly string[];

  /** The sheet of a workbook. */
  readonly sheet?: string;

  /** The member of a JSON object that has the records. */
  readonly records?: string;
}

/** How a file is read for a preview. */
export interface ImportToPreview {
  /** How it is read. */
  readonly options?: ImportSettings;
}

/** Where the rows of a file go, and how it is read. */
export interface ImportToStart {
  /** Where to; it is made if there is none. */
  readonly collection: string;

  /** Where that is. Without it, `default`. */
  readonly namespace?: string;

  /** How it is read and stored. Those of a preview are not remembered. */
  readonly options?: ImportSettings;
}

/** A way to read something, and the option that says so. */
export interface ImportChoice {
  /** What comes of it. For people. */
  readonly meaning: string;

  /** The member of the options to set, such as `dates` or `last_row`. */
  readonly option: string;

  /**
   * What to set it to. For `types` an object and for `nulls` a list, to be
   * added to what the option has.
   */
  readonly value: unknown;
}

/** Something in a file that can be read in several ways. */
export interface ImportQuestion {
  /** What is unclear. For people. */
  readonly text: string;

  /** The ways to read it. */
  readonly choices: readonly ImportChoice[];
}

/** A value of a column, cut to 200 characters. */
export interface ImportExample {
  /** As the file has it. */
  readonly written: string;

  /** As it is stored: a text as it is, anything else in JSON. */
  readonly stored: string;
}

/** What a column becomes. */
export interface ImportColumn {
  /** The name of the member. */
  readonly name: string;

  /** What it is, such as text, number or date. For people. */
  readonly type: string;

  /** Up to three of its values. */
  readonly examples: readonly ImportExample[];

  /** What is worth knowing of it. */
  readonly notes: readonly string[];
}

/** A row that is not stored. */
export interface RejectedRow {
  /** Its number, as spreadsheets count. */
  readonly row: number;

  /** Why. For people. */
  readonly reason: string;

  /** What it holds, in JSON, cut to 1,000 characters. */
  readonly record: string;
}

/** What a file becomes. */
export interface ImportPreview {
  /** What the file is, such as its encoding and separator. For people. */
  readonly about: string;

  /** How many rows it has, faulty ones included. */
  readonly rows: number;

  /**
   * The members of its documents, 2,000 at most; of JSON, those of the first
   * 1,000 records.
   */
  readonly columns: readonly ImportColumn[];

  /** What is left out, and what was taken for granted. */
  readonly notes: readonly string[];

  /** How many rows will be rejected, whatever the collection holds. */
  readonly faulty: number;

  /** The first 20 of them. */
  readonly faulty_rows: readonly RejectedRow[];
}

/** What became of the rows of a file so far. */
export interface ImportProgress {
  /** How much of the file is done. */
  readonly share: number;

  /** How many rows were stored. */
  readonly written: number;

  /** How many were there already. */
  readonly unchanged: number;

  /** How many were left out, for their keys were taken. */
  readonly skipped: number;

  /** How many were rejected. */
  readonly rejected: number;

  /** The first 20 of those. */
  readonly rejected_rows: readonly RejectedRow[];

  /** What is left out, and what was taken for granted. */
  readonly notes: readonly string[];
}

/** A file on its way into a collection. */
export interface FileImport {
  /** Its id. */
  readonly import_id: string;

  /** What the file is called. */
  readonly file_name: string;

  /** How many bytes it has. */
  readonly size: number;

  /** How many bytes each part but the last has. */
  readonly part_bytes: number;

  /** How many parts there are. */
  readonly parts: number;

  /** How many of them are here. */
  readonly parts_received: number;

  /** How far it is. */
  readonly state: string;

  /**
   * What has to be said if it is `unclear`. Answers may lead to further
   * questions.
   */
  readonly questions: readonly ImportQuestion[];

  /** What the file becomes, when a preview has ended well. */
  readonly preview?: ImportPreview;

  /** What became of the rows, from the first that were stored on. */
  readonly progress?: ImportProgress;

  /** Why it has `failed`. For people. */
  readonly error?: string;
}

/** A page of rows that are not stored. */
export interface RejectList {
  /** The rows, in the order of the file. */
  readonly items: readonly RejectedRow[];

  /** Where the next page begins; missing on the last. */
  readonly cursor?: string;
}

/** A collection of edges in a graph. */
export interface GraphEdges {
  /** Its name. */
  readonly collection: string;

  /** The collections of the entities at which its edges begin. */
  readonly from: readonly string[];

  /** The collections of the entities at which its edges end. */
  readonly to: readonly string[];
}

/** A graph. */
export interface Graph {
  /** Its name. */
  readonly name: string;

  /** The namespace it is in. */
  readonly namespace: string;

  /** Its collections of edges. */
  readonly edge_definitions: readonly GraphEdges[];

  /** Collections of entities that need not have edges. */
  readonly orphan_collections: readonly string[];

  /** When it was created. */
  readonly created_at: string;
}

/** A page of graphs. */
export interface GraphList {
  /** The graphs, in the order of their names. */
  readonly items: readonly Graph[];

  /** Where the next page begins; missing on the last. */
  readonly cursor?: string;
}

/** A collection of edges for a graph, and what they lead from and to. */
export interface EdgeDefinition {
  /** Its name. */
  readonly collection: string;

  /** The collections of the entities at which its edges begin. */
  readonly from: readonly string[];

  /** The collections of the entities at which its edges end. */
  readonly to: readonly string[];
}

/** A graph to create. */
export interface GraphCreate {
  /** Its name. */
  readonly name: string;

  /** Its collections of edges. */
  readonly edge_definitions: readonly EdgeDefinition[];

  /** Collections of entities that need not have edges. */
  readonly orphan_collections?: readonly string[];
}

/** The vector to compare with, how many are wanted, and where to look. */
export interface VectorSearch {
  /** The vector. */
  readonly embedding: readonly number[];

  /** How many are answered at most. Without it, 10. */
  readonly k?: number;

  /**
   * What the documents must have: values by names or paths (`address.city`), or
   * objects of comparisons: `{"year": {"$gte": 2020}}` with `$eq`, `$ne`,
   * `$gt`, `$gte`, `$lt`, `$lte`, `$in` and `$nin`. Ranges match only values of
   * the bound's type. `$and` and `$or` join arrays of filters, `$not` negates a
   * filter or comparisons. At most 256 comparisons, nested 16 deep.
   */
  readonly filter?: Record<string, unknown>;

  /** Where to look. Without it, in all collections of model vector. */
  readonly collection?: string;

  /** The attribute that has the vectors. Without it, `embedding`. */
  readonly attribute?: string;

  /** How two vectors are compared. Without it, cosine. */
  readonly metric?: VectorMetric;

  /**
   * Which part of the nearest has to be found on average: with 1 all of them.
   * Without it, 0.95. Up to some ten thousand vectors all are found in any
   * case.
   */
  readonly recall?: number;

  /**
   * Words to look for as well. The nearest and the best by BM25 are then merged
   * by their ranks: the score is the sum of 1 / (60 + rank) over both lists.
   */
  readonly text?: string;

  /** The attribute that has the texts. Without it, `text`. */
  readonly text_attribute?: string;

  /** What makes words of texts, such as `text_de`. Without it, `text_en`. */
  readonly analyzer?: string;

  /** Where the collection is. Without it, `default`. */
  readonly namespace?: string;
}

/** An entity that is near. */
export interface VectorMatch {
  /** Its uuid. */
  readonly uuid: string;

  /** How near it is. */
  readonly score: number;

  /** Its URN. */
  readonly urn: string;

  /** The document as AQL has it, without the vector. */
  readonly doc: Record<string, unknown>;

  /**
   * Its name, or its uuid if it has none. Nodes before release 0.4 leave it
   * out.
   */
  readonly key?: string;
}

/** What a search has found. */
export interface VectorMatches {
  /** The nearest first. */
  readonly results: readonly VectorMatch[];
}

/** What InfluxDB answers to a health check. */
export interface InfluxdbHealth {
  /** Always `influxdb`. */
  readonly name: string;

  /** Always `pass`. */
  readonly status: string;

  /** The release of InfluxDB whose write API is served. */
  readonly version: string;
}

/** What InfluxDB answers to a statement. */
export interface InfluxdbResults {
  /** One result. */
  readonly results: readonly Record<string, unknown>[];
}

/** What InfluxDB answers to a verbose ping. */
export interface InfluxdbVersion {
  /** The release of InfluxDB whose write API is served. */
  readonly version: string;
}

/** Points of one series, in columns. */
export interface SeriesToAppend {
  /**
   * The texts by names that tell this series from others. Without them, the one
   * that has none.
   */
  readonly tags?: Record<string, unknown>;

  /** When each point is. */
  readonly time: readonly unknown[];

  /**
   * For each field an array with its value at each of the times: numbers, texts
   * or booleans, and null where there is none.
   */
  readonly values: Record<string, unknown>;

  /**
   * The fields in whose values the texts `Infinity` and `-Infinity` stand for
   * those numbers.
   */
  readonly infinite_fields?: readonly string[];
}

/** Points of some series of a collection. */
export interface PointsToAppend {
  /** A collection of model timeseries. */
  readonly collection: string;

  /** The series with their points. */
  readonly series: readonly SeriesToAppend[];

  /** What a number stands for that is a time. Without it, ms. */
  readonly unit?: TimeUnit;

  /** Where the collection is. Without it, `default`. */
  readonly namespace?: string;
}

/** What was appended. */
export interface PointsAppended {
  /** How many points. */
  readonly points: number;
}

/** Which series, which time, and what of it. */
export interface PointsQuery {
  /** A collection of model timeseries. */
  readonly collection: string;

  /**
   * What the series must have: by the name of each tag a text, or an array of
   * texts of which it is one. Without it, all.
   */
  readonly tags?: Record<string, unknown>;

  /**
   * The first time: a number, a text as ISO 8601 has it, or one like `-1h`, for
   * an hour ago. Without it, from the first point on.
   */
  readonly from?: unknown;

  /** The time behind the last, likewise. Without it, up to the last point. */
  readonly to?: unknown;

  /** The fields that are wanted. Without it, all. */
  readonly fields?: readonly string[];

  /**
   * How long windows are: `30s`, `5m`, `1h`, `1d`, `1w`, `1mo`, `1y`. Without
   * it, one window for the whole time.
   */
  readonly every?: string;

  /**
   * What is answered of each field in each window: `avg`, `min`, `max`, `sum`,
   * `count`, `first`, `last`, `stddev`, `rate`, `increase`, `delta`, or a
   * percentile like `p99`. The answer has `usage_avg` of `usage`. Without it,
   * the points as they are.
   */
  readonly aggregates?: readonly string[];

  /**
   * What windows without points have: `null`, `previous`, `linear` or a number;
   * `previous` and `linear` look beyond `from` and `to`. Without it, they are
   * left out.
   */
  readonly fill?: unknown;

  /**
   * The tags by which series are taken together; an empty one makes one series
   * of all. Without it, each stays alone.
   */
  readonly by?: readonly string[];

  /**
   * The time zone by whose clock windows begin, such as `Europe/Berlin`.
   * Without it, UTC.
   */
  readonly zone?: string;

  /**
   * What a number stands for that is a time, here and in the answer. Without
   * it, ms.
   */
  readonly unit?: TimeUnit;

  /** Where the collection is. Without it, `default`. */
  readonly namespace?: string;
}

/** Which points, which windows, and where they go. */
export interface PointsDownsampling {
  /** A collection of model timeseries. */
  readonly collection: string;

  /** Another one, in the same namespace. */
  readonly into: string;

  /** How long windows are: `5m`, `1h`, `1d`. */
  readonly every: string;

  /**
   * What is kept of each field in each window: `avg`, `min`, `max`, `sum`,
   * `count`, `first`, `last`, `stddev`, or a percentile like `p99`. `usage`
   * becomes `usage_avg`.
   */
  readonly aggregates: readonly string[];

  /**
   * A time in the first window: milliseconds, a text as ISO 8601 has it, or one
   * like `-1h`. Without it, from the first point on.
   */
  readonly from?: unknown;

  /**
   * A time in the window behind the last, likewise. Without it, up to the last
   * point.
   */
  readonly to?: unknown;

  /**
   * The tags by which series are taken together. Without it, each stays alone.
   */
  readonly by?: readonly string[];

  /** The time zone by whose clock windows begin. Without it, UTC. */
  readonly zone?: string;

  /** Where the collections are. Without it, `default`. */
  readonly namespace?: string;
}

/** Points of one series, in columns. */
export interface SeriesFound {
  /** The tags of the series. */
  readonly tags: Record<string, unknown>;

  /** When each point is, or its window begins; ascending. */
  readonly time: readonly number[];

  /**
   * For each field an array with its value at each of the times, null where
   * there is none.
   */
  readonly values: Record<string, unknown>;

  /**
   * With the unit `ns`, the exact times. They are too large for the numbers of
   * many JSON parsers, so they are texts, and `time` has milliseconds. The SDK
   * for Python puts them into `time`, as integers.
   */
  readonly time_ns?: readonly string[];

  /**
   * The numeric fields that have infinite values, which JSON has no numbers
   * for: in `values` they are the texts `Infinity` and `-Infinity`. The SDK for
   * Python turns them into floats.
   */
  readonly infinite_fields?: readonly string[];
}

/** What was found. */
export interface PointsFound {
  /** The series that have points, each once. */
  readonly series: readonly SeriesFound[];
}

/** Where to begin, how far to go, and along which edges. */
export interface GraphTraversal {
  /**
   * The entity to begin at: its URN, or its collection and key as in
   * `airports/JFK`.
   */
  readonly start: string;

  /** How many edges away an entity may be. Without it, 3. */
  readonly max_depth?: number;

  /**
   * The collection of the edges to follow. Without it, all collections of model
   * graph in the namespace.
   */
  readonly edge_type?: string;

  /** How many edges away it must be. Without it, 1. */
  readonly min_depth?: number;

  /** How edges are followed. Without it, outbound. */
  readonly direction?: EdgeDirection;

  /**
   * How many entities are answered at most. Without it, all; more than 100,000
   * are an error.
   */
  readonly limit?: number;

  /**
   * Whether entities are answered by collection and key, as in `airports/JFK`,
   * instead of by URN. Without it, false.
   */
  readonly ids?: boolean;

  /**
   * Where collections are looked for, unless `start` is a URN and names
   * another. Without it, `default`.
   */
  readonly namespace?: string;
}

/** What a traversal has met. */
export interface GraphNodes {
  /** The entities, the nearest first. */
  readonly nodes: readonly string[];
}

/** Two entities, and which paths between them are wanted. */
export interface GraphPathSearch {
  /**
   * Where the paths begin: a URN, or a collection and a key as in
   * `airports/JFK`.
   */
  readonly start: string;

  /** Where they end, likewise. */
  readonly target: string;

  /** How many paths are answered at most. Without it, 1. */
  readonly k?: number;

  /**
   * The attribute of edges whose sum is to be least; an edge without it weighs
   * 1. Without it, the fewest edges are best.
   */
  readonly weight?: string;

  /**
   * The collection of the edges to follow. Without it, all collections of model
   * graph in the namespace.
   */
  readonly edge_type?: string;

  /** How edges are followed. Without it, outbound. */
  readonly direction?: EdgeDirection;

  /**
   * Where collections are looked for, unless `start` is a URN and names
   * another. Without it, `default`.
   */
  readonly namespace?: string;
}

/** A path from one entity to another. */
export interface GraphPath {
  /** The URNs of the entities, from the start to the target. */
  readonly nodes: readonly string[];

  /** The URNs of the edges between them. */
  readonly edges: readonly string[];

  /** What its edges weigh together; without a `weight`, how many there are. */
  readonly weight: number;

  /**
   * The entities by collection and key, as in `airports/JFK`. Nodes before
   * release 0.4 leave it out.
   */
  readonly node_ids?: readonly string[];

  /** The edges by collection and key, likewise. */
  readonly edge_ids?: readonly string[];
}

/** Paths. */
export interface GraphPathList {
  /** The paths, the best first. */
  readonly paths: readonly GraphPath[];
}

/** Which rules the optimiser follows. No rule ever changes a result. */
export interface QueryOptimizer {
  /**
   * `-name` switches a rule off and `+name` on; `-all` and `+all` all of them.
   * In the order given.
   */
  readonly rules?: readonly string[];
}

/**
 * How to carry out a query; what is not named is as the server is configured.
 */
export interface QueryOptions {
  /**
   * Whether to say in `stats.full_count` how many rows there would be without
   * the last LIMIT.
   */
  readonly full_count?: boolean;

  /**
   * Whether to say in `count` how many rows there are in all, which computes
   * them all first.
   */
  readonly count?: boolean;

  /** Whether to measure each step. */
  readonly profile?: boolean;

  /** Whether rows are computed as they are fetched. Without it, they are. */
  readonly stream?: boolean;

  /** After how many milliseconds of work the query is ended. */
  readonly max_runtime_ms?: number;

  /** How many bytes of memory it may take. */
  readonly memory_limit?: number;

  /** Whether a warning ends the query as an error. */
  readonly fail_on_warning?: boolean;

  /** How many warnings are answered at most. Without it, 10. */
  readonly max_warning_count?: number;

  /** How fresh what it reads must be, as for entities. Without it, strong. */
  readonly consistency?: ReadLevel;

  /**
   * With bounded consistency, how far behind a replica may be, in milliseconds.
   * Without it, 5000.
   */
  readonly max_lag_ms?: number;

  /**
   * Whether what is in memory of earlier questions may be used: whole answers
   * while nothing that they read has changed, and columns. Without it, it may.
   */
  readonly cache?: boolean;

  /** After how many seconds a cursor that nobody asks ends. Without it, 60. */
  readonly idle_ttl_s?: number;

  /** Which rules the optimiser follows. */
  readonly optimizer?: QueryOptimizer;
}

/** A query. */
export interface QueryRequest {
  /** The text in AQL. */
  readonly query: string;

  /**
   * The values of its parameters, `@name` under `name`; the name of a
   * collection, `@@name`, under `@name`.
   */
  readonly params?: Record<string, unknown>;

  /** Where collections are looked for. Without it, `default`. */
  readonly namespace?: string;

  /** How many rows an answer has at most. Without it, 1000. */
  readonly batch_size?: number;

  /**
   * An id for the query, so that it can be stopped before it answers. Without
   * it, the server makes one.
   */
  readonly query_id?: string;

  /** How to carry it out. */
  readonly options?: QueryOptions;
}

/** Which rows of a query are wanted next. */
export interface QueryNext {
  /**
   * How many rows the caller has. The last answer is repeated if that is where
   * it began. Without it, the next rows.
   */
  readonly after?: number;

  /** How many rows an answer has at most. Without it, as before. */
  readonly batch_size?: number;
}

/** A value that could not be had; it is null in the rows. */
export interface QueryWarning {
  /** Its number, as in the public table of AQL. */
  readonly code: number;

  /** What happened. For people. */
  readonly message: string;
}

/** What a query took. */
export interface QueryStats {
  /** How many documents it wrote. */
  readonly writes_executed: number;

  /** How many it could not write and was told to ignore. */
  readonly writes_ignored: number;

  /** How many documents it read by going through collections. */
  readonly documents_scanned: number;

  /** How many documents it read by their keys. */
  readonly documents_looked_up: number;

  /**
   * How many rows there would be without the last LIMIT, if that was asked and
   * there is one.
   */
  readonly full_count?: number;

  /** How many seconds it has worked. */
  readonly execution_time_s: number;

  /**
   * How many bytes of memory it has taken at most beyond those of an idle
   * worker.
   */
  readonly memory_bytes_max: number;

  /** Whether the rows were in memory. */
  readonly from_cache?: boolean;
}

/** A step of a plan. */
export interface QueryStep {
  /** Its number, from 1. */
  readonly id: number;

  /** How deep it is nested. */
  readonly depth: number;

  /** What it does, in the words of AQL. */
  readonly operation: string;

  /** What it works with, as AQL. */
  readonly text: string;

  /** How it is done; may be empty. */
  readonly note: string;

  /** How many rows it is expected to give, if that can be told. */
  readonly rows_estimated?: number;

  /** How many rows it gave, if it was measured. */
  readonly rows?: number;

  /**
   * How many seconds it took, those of the steps below it included, if it was
   * measured.
   */
  readonly time_s?: number;

  /**
   * True where it is planned to read a whole collection, by no key and no
   * index; else absent.
   */
  readonly full_scan?: boolean;
}

/** A collection that a query uses. */
export interface QueryCollection {
  /** Its name. */
  readonly name: string;

  /** What it does with it. */
  readonly access: string;
}

/** How a query is carried out. */
export interface QueryPlan {
  /** The plan for people, a step a line. */
  readonly text: string;

  /**
   * The steps in the order in which rows pass them; those of subqueries stand
   * deeper, before the step that uses them.
   */
  readonly steps: readonly QueryStep[];

  /** The rules that changed the plan. */
  readonly rules: readonly string[];

  /** What is read and written. */
  readonly collections: readonly QueryCollection[];

  /** Warnings that came while it was planned. */
  readonly warnings: readonly QueryWarning[];
}

/** What is said of a query so far. */
export interface QueryExtra {
  /** The warnings, in the order in which they came. */
  readonly warnings: readonly QueryWarning[];

  /** What it took. */
  readonly stats: QueryStats;

  /** The plan, with what each step did, if that was asked. */
  readonly plan?: QueryPlan;
}

/** Rows of a query. */
export interface QueryResult {
  /** The id of the query. */
  readonly query_id: string;

  /** The rows, each any JSON value. */
  readonly results: readonly unknown[];

  /** Where the next rows are fetched; missing with the last ones. */
  readonly cursor?: string;

  /** How many rows there are in all, if that was asked. */
  readonly count?: number;

  /** What is to be said beside the rows. */
  readonly extra: QueryExtra;
}

/** A query that runs, or ran. */
export interface QueryInfo {
  /** Its id. */
  readonly query_id: string;

  /** The node that runs it. */
  readonly node_id: string;

  /** Its namespace. */
  readonly namespace: string;

  /**
   * Its text, cut after 4,096 characters. Values of parameters are never shown.
   */
  readonly query: string;

  /** When it began (RFC 3339). */
  readonly started_at: string;

  /** How many seconds ago that was, or how long it took. */
  readonly running_s: number;

  /** What it does: an idle one waits for somebody to fetch rows. */
  readonly state: string;

  /** How many rows it has answered. */
  readonly rows: number;
}

/** Queries of several nodes. */
export interface QueryList {
  /** The queries. */
  readonly items: readonly QueryInfo[];

  /** The nodes that did not answer. */
  readonly missing: readonly string[];
}

/** A query that does not run any more. */
export interface QueryStopped {
  /** Its id. */
  readonly query_id: string;

  /** Whether it ran until now. */
  readonly stopped: boolean;
}

/** An expression and its value, or a query and its rows. */
export interface QueryExample {
  /** An expression or a query. */
  readonly call: string;

  /** Its value, or an array of its rows. */
  readonly value: string;
}

/** An operation. */
export interface QueryOperation {
  /** What it begins with. */
  readonly word: string;

  /** How it is written; there may be several ways. */
  readonly syntax: readonly string[];

  /** What it does. */
  readonly summary: string;

  /** What queries with it give. */
  readonly examples: readonly QueryExample[];
}

/** A function. */
export interface QueryFunction {
  /** Its name. */
  readonly name: string;

  /** Its other names. */
  readonly aliases: readonly string[];

  /** What it is listed under. */
  readonly family: string;

  /**
   * Its parameters; `name?` may be left out, `name...` stands for any number.
   */
  readonly parameters: readonly string[];

  /** What it does. */
  readonly summary: string;

  /** What it gives for what. */
  readonly examples: readonly QueryExample[];
}

/** The words of AQL. */
export interface QueryLanguage {
  /** The reserved words, in upper case. */
  readonly keywords: readonly string[];

  /** The operations, in the order in which one learns them. */
  readonly operations: readonly QueryOperation[];

  /** The functions, by name. */
  readonly functions: readonly QueryFunction[];
}

/** A server process. */
export interface Node {
  /** Its id. */
  readonly node_id: string;

  /** Where clients reach it: scheme, host and port. */
  readonly endpoint: string;

  /** The datacenter it is in. */
  readonly datacenter: string;

  /** The rack it is in. */
  readonly rack: string;

  /** What it is doing. leaving: its replicas move to other nodes. */
  readonly state: string;

  /** The version of its server. */
  readonly version: string;

  /**
   * healthy; degraded: it serves, but something is wrong with it; down: nothing
   * has been heard of it for longer than its lease.
   */
  readonly health?: string;

  /**
   * data: it holds replicas that vote; read_replica: it holds copies for
   * bounded and eventual reads, and never leads.
   */
  readonly kind?: string;
}

/** A replica of a shard. */
export interface Replica {
  /** The node it is on. */
  readonly node_id: string;

  /** Whether it votes. */
  readonly role: string;
}

/** A Raft group. */
export interface Shard {
  /** Its id. */
  readonly shard_id: string;

  /** The node that leads it, null while there is none. */
  readonly leader: string | null;

  /**
   * The Raft term in which that node leads; missing while there is no leader.
   */
  readonly leader_term?: number;

  /** The nodes that have a replica. */
  readonly replicas: readonly Replica[];
}

/** Nodes, shards and the token table. */
export interface Topology {
  /** Its epoch. */
  readonly epoch: number;

  /** The nodes, in the order of their ids. */
  readonly nodes: readonly Node[];

  /** The shards, in the order of their ids. */
  readonly shards: readonly Shard[];

  /** Which database this is; nodes before 0.2 do not say. */
  readonly cluster_id?: string;

  /**
   * The token table, sorted by token as unsigned numbers (which is the order of
   * the texts). No token occurs twice.
   */
  readonly tokens: readonly (readonly [string, string])[];
}

/** What the server is and can do. */
export interface VersionInfo {
  /** The version of the server. */
  readonly server: string;

  /** The version of this API, major.minor. */
  readonly api: string;

  /** The features it has, in no order that matters. */
  readonly features: readonly string[];
}

/** That all is well. */
export interface Health {
  /** Always ok; anything else is a Problem. */
  readonly status: string;

  /**
   * Which database the node belongs to, once it knows; nodes before 0.2 do not
   * say.
   */
  readonly cluster_id?: string;
}

/** A range of hashes, both ends included. A range never wraps around. */
export interface TokenRange {
  /** The first hash. */
  readonly start: string;

  /** The last hash. */
  readonly end: string;
}

/** A shard as an operator sees it. */
export interface AdminShard {
  /** Its id. */
  readonly shard_id: string;

  /** The endpoint of its leader, null while there is none. */
  readonly primary_endpoint: string | null;

  /** The endpoints of all its replicas, the leader's included. */
  readonly replicas: readonly string[];

  /**
   * healthy: all replicas are up; degraded: some are not; down: there is no
   * leader.
   */
  readonly health: string;

  /** The datacenter of its leader. */
  readonly datacenter: string;

  /** Which hashes it owns, as ranges that do not touch, sorted. */
  readonly token_ranges: readonly TokenRange[];

  /**
   * How many entities it has; 0 also where that is not known, see
   * key_count_known.
   */
  readonly key_count: number;

  /** Whether key_count was learned; missing means yes. */
  readonly key_count_known?: boolean;
}

/** A node that was asked and did not answer. */
export interface UnreachableNode {
  /** Its id. */
  readonly node_id: string;

  /**
   * Since when the answering node has not reached it (RFC 3339); missing if
   * that is not known.
   */
  readonly since?: string;
}

/** The shards as an operator sees them. */
export interface AdminTopology {
  /** The epoch of the topology. */
  readonly epoch: number;

  /** The shards, in the order of their ids. */
  readonly shards: readonly AdminShard[];

  /** The nodes that are down; missing if none is. */
  readonly unreachable?: readonly UnreachableNode[];
}

/** What a node has done. */
export interface NodeHistory {
  /** The node. */
  readonly node_id: string;

  /** When the time of each row ended, in milliseconds since 1970. */
  readonly timestamps: readonly number[];

  /**
   * For each figure an array with its value in each row, null where it is not
   * known: `requests_per_s`, `errors_per_s`, `p50_ms`, `p95_ms`, `p99_ms`,
   * `fsync_p99_ms`, `writes_waiting`, `queries`, `connections`, `cpu_cores`,
   * `rss_bytes`, `disk_free_bytes`, `event_loop_lag_p99_ms`, and `lag_entries`:
   * the most entries by which a reachable follower of a shard that the node
   * leads is behind (null if there is no such follower).
   */
  readonly figures: Record<string, unknown>;
}

/** What all nodes have done in a span of time. */
export interface AdminHistory {
  /** For how long a row stands, in milliseconds. */
  readonly step_ms: number;

  /** The nodes that answered. */
  readonly nodes: readonly NodeHistory[];

  /** Nodes that did not answer. */
  readonly missing: readonly string[];
}

/** A point of a series. */
export interface Point {
  /** Milliseconds since 1970. */
  readonly timestamp: number;

  /** The value over the interval that ends there. */
  readonly value: number;
}

/** Figures of one operation. */
export interface OperationFigures {
  /** The operationId. */
  readonly operation: string;

  /** Requests answered. */
  readonly requests: number;

  /** Answers with a status of 500 or more. */
  readonly errors: number;

  /** The median latency in milliseconds. */
  readonly p50_ms: number;

  /** The 95th percentile in milliseconds. */
  readonly p95_ms: number;

  /** The 99th percentile in milliseconds. */
  readonly p99_ms: number;
}

/** Figures for a dashboard. */
export interface AdminMetrics {
  /** The node whose figures they are. */
  readonly node_id?: string;

  /** When they were taken, in milliseconds since 1970. */
  readonly timestamp_ms: number;

  /** The distance of the points of a series in milliseconds. */
  readonly interval_ms: number;

  /**
   * The 95th percentile of request latency in milliseconds, the oldest point
   * first.
   */
  readonly query_latency_p95: readonly Point[];

  /** Requests per second, the oldest point first. */
  readonly throughput: readonly Point[];

  /** Totals since the start, by operation, in the order of their names. */
  readonly operations: readonly OperationFigures[];

  /** Of the storage engine. */
  readonly storage: Figures;

  /** Of the Raft groups on this node. */
  readonly raft: Figures;

  /** Of the process. */
  readonly process: Figures;

  /** What `span` or `nodes` have asked for. */
  readonly history?: AdminHistory;
}

/** How many there are, by their health. */
export interface HealthCounts {
  /** All of them. */
  readonly total: number;

  /** Those with which all is well. */
  readonly healthy: number;

  /** Those that serve although something is wrong. */
  readonly degraded: number;

  /** Those that do not serve. */
  readonly down: number;
}

/** Where topology and catalogue are kept, and whether they can be changed. */
export interface MetadataStatus {
  /** embedded: in a Raft group of the cluster; etcd: in an etcd cluster. */
  readonly store: string;

  /** Whether it can be changed now. */
  readonly available: boolean;

  /** Why it cannot be changed; missing while it can. */
  readonly why?: string;

  /**
   * Embedded: the node that leads its group, null while there is none. etcd:
   * null.
   */
  readonly leader: string | null;

  /** The members of its group as the topology wants them; empty with etcd. */
  readonly members: readonly Replica[];
}

/** The state of the cluster. */
export interface ClusterStatus {
  /** Its name. */
  readonly cluster: string;

  /** The node that answered. */
  readonly node_id: string;

  /** The epoch of the topology. */
  readonly epoch: number;

  /** How many voting replicas each shard shall have. */
  readonly replicas: number;

  /**
   * The node that places replicas and balances leaders, null while there is
   * none.
   */
  readonly coordinator: string | null;

  /** The nodes. */
  readonly nodes: HealthCounts;

  /**
   * The shards. degraded: a replica is missing or down; down: there is no
   * leader.
   */
  readonly shards: HealthCounts;

  /** The metadata. */
  readonly metadata: MetadataStatus;

  /**
   * The shards whose replicas are not yet where the topology wants them, and
   * `metadata` if that is so of its group.
   */
  readonly unsettled: readonly string[];

  /**
   * What an operator should look at, the gravest first. For people; do not
   * parse it.
   */
  readonly findings: readonly string[];

  /**
   * The nodes that the answering node does not reach; missing if it reaches
   * all.
   */
  readonly unreachable?: readonly UnreachableNode[];
}

/** The replicas that a node holds. */
export interface ReplicaCounts {
  /** Those that vote. */
  readonly voters: number;

  /** Those that only follow. */
  readonly learners: number;

  /** Those that lead. */
  readonly leaders: number;

  /** Those that are far behind their leader. */
  readonly lagging: number;
}

/** The disk of a node's data directory. */
export interface DiskStatus {
  /** How much of it is free. */
  readonly free_bytes: number;
}

/** A node as an operator sees it. */
export interface ClusterNode {
  /** Its id. */
  readonly node_id: string;

  /** Where clients reach it: scheme, host and port. */
  readonly endpoint: string;

  /**
   * Where the other nodes reach it: host and port; empty if it has no peer
   * port.
   */
  readonly peer: string;

  /** The datacenter it is in. */
  readonly datacenter: string;

  /** The rack it is in. */
  readonly rack: string;

  /** What it is for. */
  readonly kind: string;

  /** What it is doing. */
  readonly state: string;

  /** As the cluster sees it, by its registration. */
  readonly health: string;

  /** Why it is not healthy. */
  readonly reasons: readonly string[];

  /** The version of its server. */
  readonly version: string;

  /** Whether it answered the node that was asked. */
  readonly reachable: boolean;

  /**
   * Since when it has not been reached (RFC 3339); missing if it is, or if that
   * is not known.
   */
  readonly unreachable_since?: string;

  /** The replicas that it holds. */
  readonly replicas: ReplicaCounts;

  /** Its disk; missing if it has never reported. */
  readonly disk?: DiskStatus;
}

/** The nodes of the cluster. */
export interface ClusterNodeList {
  /** The epoch of the topology. */
  readonly epoch: number;

  /** The nodes, in the order of their ids. */
  readonly items: readonly ClusterNode[];
}

/** A replica as the node that holds it sees it. */
export interface NodeGroup {
  /** The shard; `metadata` for the group of the metadata. */
  readonly shard_id: string;

  /** Whether it votes. */
  readonly role: string;

  /** Its state in Raft. */
  readonly state: string;

  /** Its Raft term. */
  readonly term: number;

  /** The index of the last entry it has applied. */
  readonly applied: number;

  /** The index of the last entry it knows to be committed. */
  readonly commit: number;

  /** The size of its log. */
  readonly log_bytes: number;
}

/** What a node says of itself. */
export interface NodeDetails {
  /** How long it has been running. */
  readonly uptime_s: number;

  /** Its replicas, in the order of shard ids. */
  readonly groups: readonly NodeGroup[];
}

/** A node, and what it says of itself. */
export interface ClusterNodeDetail {
  /** The epoch of the topology. */
  readonly epoch: number;

  /** The node. */
  readonly node: ClusterNode;

  /** What it says of itself; missing if it did not answer. */
  readonly details?: NodeDetails;
}

/** A node whose state was changed. */
export interface NodeChanged {
  /** Its id. */
  readonly node_id: string;

  /** Its state now. */
  readonly state: string;

  /** The epoch of the topology that says so. */
  readonly epoch: number;
}

/** A node that was removed. */
export interface NodeRemoved {
  /** Its id. */
  readonly removed: string;

  /** The epoch of the topology without it. */
  readonly epoch: number;
}

/** A replica of a shard, as its leader and its own node see it. */
export interface ReplicaStatus {
  /** The node it is on. */
  readonly node_id: string;

  /**
   * What it is now: voter, learner, or none if it is not a member of the Raft
   * group (any more). As the topology has it where the leader did not answer.
   */
  readonly role: string;

  /** What the topology wants it to be; none: it is to go. */
  readonly wanted: string;

  /**
   * Its state in Raft; absent: its node answered and has no such replica (yet);
   * unreachable: its node did not answer.
   */
  readonly state: string;

  /** The index up to which the leader knows its log to be the same. */
  readonly match?: number;

  /** How many entries of the leader's log it does not have yet. */
  readonly lag_entries?: number;

  /**
   * The index of the last entry it has applied; missing if its node did not
   * answer.
   */
  readonly applied?: number;
}

/** A shard as an operator sees it. */
export interface ClusterShard {
  /** Its id. */
  readonly shard_id: string;

  /**
   * healthy: all replicas are there and answer; degraded: some do not; down:
   * there is no leader.
   */
  readonly health: string;

  /** The node that leads it, null while there is none. */
  readonly leader: string | null;

  /** The Raft term in which it leads; missing while there is no leader. */
  readonly leader_term?: number;

  /**
   * The index of the last committed entry; missing if the leader did not
   * answer.
   */
  readonly commit?: number;

  /**
   * Whether its replicas are where the topology wants them; missing if the
   * leader did not answer.
   */
  readonly settled?: boolean;

  /**
   * Its replicas, those to come and those to go included, in the order of node
   * ids.
   */
  readonly replicas: readonly ReplicaStatus[];
}

/** The shards of the cluster. */
export interface ClusterShardList {
  /** The epoch of the topology. */
  readonly epoch: number;

  /** The shards, in the order of their ids. */
  readonly items: readonly ClusterShard[];

  /** The nodes that did not answer; missing if all did. */
  readonly unreachable?: readonly UnreachableNode[];
}

/** Where a leader is to go. */
export interface LeaderTransfer {
  /** The node that is to lead. Without it, the voter that is furthest. */
  readonly target?: string;
}

/** Who leads now. */
export interface LeaderTransferred {
  /** The shard. */
  readonly shard_id: string;

  /** The node that leads it. */
  readonly leader: string;

  /** The Raft term in which it leads. */
  readonly leader_term: number;
}

/** Which replica is to go where. */
export interface ReplicaReplacement {
  /** The node that holds the replica now. */
  readonly source: string;

  /** The node that is to hold it. Without it the cluster chooses. */
  readonly target?: string;

  /**
   * Also where the shard has no leader, which could copy what `source` has;
   * false without it. For a node that is destroyed: what only it has is lost
   * when it is removed.
   */
  readonly force?: boolean;
}

/** A shard whose places were changed. */
export interface ShardChanged {
  /** The shard. */
  readonly shard_id: string;

  /** The epoch of the topology that says so. */
  readonly epoch: number;

  /** The places that the topology wants. */
  readonly replicas: readonly Replica[];
}

/** How many replicas are wanted. */
export interface ReplicasTarget {
  /** How many voting replicas each shard shall have. */
  readonly replicas: number;
}

/** How many replicas are wanted now. */
export interface ReplicasSet {
  /** How many voting replicas each shard shall have. */
  readonly replicas: number;

  /** The epoch of the topology that says so. */
  readonly epoch: number;
}

/** A join token to make. */
export interface JoinTokenCreate {
  /** For how many seconds it is good. Without it, a day. */
  readonly ttl_s?: number;

  /** What it is for. */
  readonly description?: string;
}

/** A join token, without its secret. */
export interface JoinToken {
  /** Its id. */
  readonly token_id: string;

  /** What it is for; may be empty. */
  readonly description: string;

  /** When it was made (RFC 3339). */
  readonly created_at: string;

  /** When it ceases to be good (RFC 3339). */
  readonly expires_at: string;
}

/** A new join token, with its secret. */
export interface JoinTokenCreated {
  /** Its id. */
  readonly token_id: string;

  /** The token itself. A secret; it is not shown again. */
  readonly token: string;

  /** What it is for; may be empty. */
  readonly description: string;

  /** When it was made (RFC 3339). */
  readonly created_at: string;

  /** When it ceases to be good (RFC 3339). */
  readonly expires_at: string;
}

/** The join tokens that are good. */
export interface JoinTokenList {
  /** The tokens, in the order in which they were made. */
  readonly items: readonly JoinToken[];
}

/** A join token that was revoked. */
export interface JoinTokenRevoked {
  /** Its id. */
  readonly revoked: string;
}

/**
 * Why a request failed (RFC 9457). Members beyond `request_id` are there where
 * they apply.
 */
export interface Problem {
  /** https://themisdb.dev/errors/ followed by the code. */
  readonly type: string;

  /** The short name of the code. */
  readonly title: string;

  /** The HTTP status. */
  readonly status: number;

  /** What happened this time. For people; do not parse it. */
  readonly detail: string;

  /** The path of the request. */
  readonly instance: string;

  /** The stable code, one of docs/reference/errors.md. New ones may come. */
  readonly code: string;

  /** Whether the same request may be sent again as it is. */
  readonly retryable: boolean;

  /** The id under which the server logged the request. */
  readonly request_id: string;

  /** The parameter or header that is wrong. */
  readonly parameter?: string;

  /** Where in the body, as a JSON pointer (RFC 6901). */
  readonly pointer?: string;

  /** Where in the URN (characters) or in the body (bytes), from 0. */
  readonly position?: number;

  /** The limit that was passed; `detail` says of what. */
  readonly limit?: number;

  /**
   * With precondition_failed, the current version; null if there is no entity.
   */
  readonly version?: number | null;

  /** With wrong_shard, the endpoint to ask; null while it is not known. */
  readonly owner?: string | null;

  /**
   * With wrong_shard and stale_epoch, the epoch of the topology that says so.
   */
  readonly epoch?: number;

  /** After how many seconds to try again, as in Retry-After. */
  readonly retry_after_s?: number;

  /** What would have been accepted instead. */
  readonly allowed?: readonly string[];

  /** What was expected there. */
  readonly expected?: string;

  /**
   * With lag_exceeded, the least lag that a replica could prove, in
   * milliseconds; missing if none could.
   */
  readonly lag_ms?: number;

  /**
   * With schema_changed, which revision of the catalogue has the schema in
   * force.
   */
  readonly revision?: number;

  /** With schema_violation, everything that is wrong with the document. */
  readonly violations?: readonly Violation[];

  /**
   * With schema_violation, if nothing is wrong but the key: the one that the
   * document has by its primary key.
   */
  readonly key?: string;

  /** Of a query, the number of the error in the public table of AQL. */
  readonly error_num?: number;

  /** Where in the text of a query, from 1. */
  readonly line?: number;

  /** Where in that line, in characters, from 1. */
  readonly column?: number;

  /** How many documents a query had written before it broke off. */
  readonly writes_executed?: number;
}
