// Request and response bodies. Generated from spec/ by `python -m tools.codegen`: do not edit.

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

/**
 * What the writer's type declares: a JSON Schema of the stored form, up to 64
 * KiB. Only `properties`, `required`, `default`, `items`,
 * `additionalProperties`, `anyOf`, `$ref` (to `#` or `#/$defs/NAME`) and the
 * formats `double` and `float` count. It validates nothing. Atomically with the
 * write: 1. A put keeps the stored attributes that it neither sends nor
 * declares, at any depth. An object with `properties` declares those; one whose
 * `additionalProperties` is true or a schema, or that has neither keyword,
 * declares all. `anyOf` declares what any branch does, and a branch `{}`
 * nothing. Array elements are paired with the stored ones: equal ones first,
 * then the most similar. If that leaves open where an undeclared attribute
 * belongs, the error is schema_violation. The update operator `set` keeps the
 * same within its value, and fails as an operator that does not fit. 2. A
 * `double` or `float` that is the stored number, rounded, keeps the stored
 * digits. 3. An attribute that is null or has its `default` is unset. If the
 * collection generates it, it is generated, unless that value is the stored
 * one. If it is hidden from the caller, it counts as absent. 4. An update
 * operator on a missing attribute starts from its `default`. A document that an
 * upsert creates starts from all defaults, except hidden and generated ones; if
 * it lacks a `required` attribute, the error is schema_violation.
 */
export type WriterSchema = Record<string, unknown>;

/** A JSON Merge Patch (RFC 7396). null removes a member. */
export type MergePatch = Record<string, unknown>;

/** An OpenAPI 3.1 document. */
export type OpenapiDocument = Record<string, unknown>;

/**
 * Metrics by name, with the unit as the name's suffix. Names may be added at
 * any time.
 */
export type Figures = Record<string, unknown>;

/**
 * How a filter matches arrays. With `elements`, as in MongoDB, a comparison
 * also matches an element, and a path continues into arrays. `whole` compares
 * an array as one value.
 */
export const ArrayMatching = {
  /** `elements`. */
  ELEMENTS: "elements",
  /** `whole`. */
  WHOLE: "whole",
} as const;

/**
 * How a filter matches arrays. With `elements`, as in MongoDB, a comparison
 * also matches an element, and a path continues into arrays. `whole` compares
 * an array as one value.
 */
export type ArrayMatching = (typeof ArrayMatching)[keyof typeof ArrayMatching];

/** Whether a match needs any word of the query, or all. */
export const SearchOperator = {
  /** `or`. */
  OR: "or",
  /** `and`. */
  AND: "and",
} as const;

// prettier-ignore
/** Whether a match needs any word of the query, or all. */
export type SearchOperator = (typeof SearchOperator)[keyof typeof SearchOperator];

/** The kind of a read. */
export const DocumentReadOp = {
  /** `find`. */
  FIND: "find",
  /** `find_one`. */
  FIND_ONE: "find_one",
  /** `count`. */
  COUNT: "count",
  /** `translate`. */
  TRANSLATE: "translate",
} as const;

// prettier-ignore
/** The kind of a read. */
export type DocumentReadOp = (typeof DocumentReadOp)[keyof typeof DocumentReadOp];

/** The kind of a write. */
export const DocumentWriteOp = {
  /** `update`. */
  UPDATE: "update",
  /** `update_where`. */
  UPDATE_WHERE: "update_where",
  /** `delete_where`. */
  DELETE_WHERE: "delete_where",
  /** `update_many`. */
  UPDATE_MANY: "update_many",
} as const;

// prettier-ignore
/** The kind of a write. */
export type DocumentWriteOp = (typeof DocumentWriteOp)[keyof typeof DocumentWriteOp];

/**
 * With `simultaneous` the order is irrelevant, and deletes cascade after all
 * operations. With `sequential` each operation takes effect in turn, with its
 * defaults and cascades, and a URN may recur; `if_match` refers to the version
 * before the transaction, and the results to that after it. `collapsed` is
 * `simultaneous` for the net writes of steps that are too many to send, and
 * fails with transaction_too_large where their order may matter. `preview`
 * writes nothing: its items are the entities that `sequential` would leave
 * removed by a cascade, with their current versions. `auto` is `sequential`,
 * but cascades after all operations if a step would otherwise fail or a moved
 * child would lose data. It fails with foreign_key_violation if a parent that
 * is deleted and put again would lose children.
 */
export const TransactionMode = {
  /** `simultaneous`. */
  SIMULTANEOUS: "simultaneous",
  /** `sequential`. */
  SEQUENTIAL: "sequential",
  /** `collapsed`. */
  COLLAPSED: "collapsed",
  /** `preview`. */
  PREVIEW: "preview",
  /** `auto`. */
  AUTO: "auto",
} as const;

// prettier-ignore
/**
 * With `simultaneous` the order is irrelevant, and deletes cascade after all
 * operations. With `sequential` each operation takes effect in turn, with its
 * defaults and cascades, and a URN may recur; `if_match` refers to the version
 * before the transaction, and the results to that after it. `collapsed` is
 * `simultaneous` for the net writes of steps that are too many to send, and
 * fails with transaction_too_large where their order may matter. `preview`
 * writes nothing: its items are the entities that `sequential` would leave
 * removed by a cascade, with their current versions. `auto` is `sequential`,
 * but cascades after all operations if a step would otherwise fail or a moved
 * child would lose data. It fails with foreign_key_violation if a parent that
 * is deleted and put again would lose children.
 */
export type TransactionMode = (typeof TransactionMode)[keyof typeof TransactionMode];

/**
 * The kind of an operation. `check` writes nothing and needs `if_match`; `put`
 * and `patch` need `doc`.
 */
export const TransactionOp = {
  /** `check`. */
  CHECK: "check",
  /** `put`. */
  PUT: "put",
  /** `patch`. */
  PATCH: "patch",
  /** `delete`. */
  DELETE: "delete",
} as const;

/**
 * The kind of an operation. `check` writes nothing and needs `if_match`; `put`
 * and `patch` need `doc`.
 */
export type TransactionOp = (typeof TransactionOp)[keyof typeof TransactionOp];

/**
 * `hashed` spreads a namespace's entities over all shards; `colocated` keeps
 * them in one, where its queries and transactions then run.
 */
export const Placement = {
  /** `hashed`. */
  HASHED: "hashed",
  /** `colocated`. */
  COLOCATED: "colocated",
} as const;

/**
 * `hashed` spreads a namespace's entities over all shards; `colocated` keeps
 * them in one, where its queries and transactions then run.
 */
export type Placement = (typeof Placement)[keyof typeof Placement];

/**
 * `local`: each shard indexes its own documents, so a lookup reads every shard.
 * `global`: a copy of each document, or of its indexed and `stored` attributes,
 * is also placed by the value of the first field. A lookup by that value reads
 * one shard, and writes cost more. Only for type `persistent`, without `[*]`,
 * and not in time series collections.
 */
export const IndexScope = {
  /** `local`. */
  LOCAL: "local",
  /** `global`. */
  GLOBAL: "global",
} as const;

/**
 * `local`: each shard indexes its own documents, so a lookup reads every shard.
 * `global`: a copy of each document, or of its indexed and `stored` attributes,
 * is also placed by the value of the first field. A lookup by that value reads
 * one shard, and writes cost more. Only for type `persistent`, without `[*]`,
 * and not in time series collections.
 */
export type IndexScope = (typeof IndexScope)[keyof typeof IndexScope];

/**
 * The index type. `persistent` serves equality and range lookups. `ttl` does
 * too, and deletes expired documents. `geo` is a geospatial index on one field
 * with GeoJSON or [longitude, latitude], or on two fields, latitude and
 * longitude. `vector` serves nearest-neighbor searches on one field, by any
 * metric. `fulltext` serves text searches on its fields.
 */
export const IndexType = {
  /** `persistent`. */
  PERSISTENT: "persistent",
  /** `ttl`. */
  TTL: "ttl",
  /** `geo`. */
  GEO: "geo",
  /** `vector`. */
  VECTOR: "vector",
  /** `fulltext`. */
  FULLTEXT: "fulltext",
} as const;

/**
 * The index type. `persistent` serves equality and range lookups. `ttl` does
 * too, and deletes expired documents. `geo` is a geospatial index on one field
 * with GeoJSON or [longitude, latitude], or on two fields, latitude and
 * longitude. `vector` serves nearest-neighbor searches on one field, by any
 * metric. `fulltext` serves text searches on its fields.
 */
export type IndexType = (typeof IndexType)[keyof typeof IndexType];

/**
 * What the delete of a parent does. `restrict`: it fails while children exist.
 * `cascade`: it deletes them. `set_null`: it removes their referring
 * attributes.
 */
export const OnDelete = {
  /** `restrict`. */
  RESTRICT: "restrict",
  /** `cascade`. */
  CASCADE: "cascade",
  /** `set_null`. */
  SET_NULL: "set_null",
} as const;

/**
 * What the delete of a parent does. `restrict`: it fails while children exist.
 * `cascade`: it deletes them. `set_null`: it removes their referring
 * attributes.
 */
export type OnDelete = (typeof OnDelete)[keyof typeof OnDelete];

/**
 * `put`: the document was created, replaced or patched. `delete`: it was
 * deleted. `leave`: it was updated and does not meet the filter.
 */
export const ChangeType = {
  /** `put`. */
  PUT: "put",
  /** `delete`. */
  DELETE: "delete",
  /** `leave`. */
  LEAVE: "leave",
} as const;

/**
 * `put`: the document was created, replaced or patched. `delete`: it was
 * deleted. `leave`: it was updated and does not meet the filter.
 */
export type ChangeType = (typeof ChangeType)[keyof typeof ChangeType];

/** The preferred view of a query's rows. */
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

/** The preferred view of a query's rows. */
export type QueryView = (typeof QueryView)[keyof typeof QueryView];

/** The language of a saved or exported query. */
export const SavedQueryLanguage = {
  /** `aql`. */
  AQL: "aql",
  /** `sql`. */
  SQL: "sql",
} as const;

// prettier-ignore
/** The language of a saved or exported query. */
export type SavedQueryLanguage = (typeof SavedQueryLanguage)[keyof typeof SavedQueryLanguage];

/** A JSON array, JSON Lines, or a table as `themis export` writes it. */
export const ExportFormat = {
  /** `json`. */
  JSON: "json",
  /** `ndjson`. */
  NDJSON: "ndjson",
  /** `csv`. */
  CSV: "csv",
} as const;

/** A JSON array, JSON Lines, or a table as `themis export` writes it. */
export type ExportFormat = (typeof ExportFormat)[keyof typeof ExportFormat];

/** Whether a text file is delimited or JSON. */
export const ImportFormat = {
  /** `csv`. */
  CSV: "csv",
  /** `json`. */
  JSON: "json",
} as const;

/** Whether a text file is delimited or JSON. */
export type ImportFormat = (typeof ImportFormat)[keyof typeof ImportFormat];

/**
 * How to handle a row whose key exists: reject it, skip it, replace the
 * document, or merge into it.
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
 * How to handle a row whose key exists: reject it, skip it, replace the
 * document, or merge into it.
 */
export type ImportDuplicates = (typeof ImportDuplicates)[keyof typeof ImportDuplicates];

/**
 * The file is incomplete (`receiving`) or complete (`received`), or the node is
 * previewing (`reading`) or storing rows (`loading`). The other states are
 * outcomes.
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
 * The file is incomplete (`receiving`) or complete (`received`), or the node is
 * previewing (`reading`) or storing rows (`loading`). The other states are
 * outcomes.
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
 * The similarity metric and its score: the `cosine`, the `dot` product, or for
 * `l2` 1 / (1 + distance). A greater score is always nearer.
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
 * The similarity metric and its score: the `cosine`, the `dot` product, or for
 * `l2` 1 / (1 + distance). A greater score is always nearer.
 */
export type VectorMetric = (typeof VectorMetric)[keyof typeof VectorMetric];

/** The unit of a numeric Unix time. */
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

/** The unit of a numeric Unix time. */
export type TimeUnit = (typeof TimeUnit)[keyof typeof TimeUnit];

/** Whether the rows of a SQL statement come in `results` or in `arrow`. */
export const SqlFormat = {
  /** `json`. */
  JSON: "json",
  /** `arrow`. */
  ARROW: "arrow",
} as const;

/** Whether the rows of a SQL statement come in `results` or in `arrow`. */
export type SqlFormat = (typeof SqlFormat)[keyof typeof SqlFormat];

/** The read consistency level. */
export const ReadLevel = {
  /** `strong`. */
  STRONG: "strong",
  /** `bounded`. */
  BOUNDED: "bounded",
  /** `eventual`. */
  EVENTUAL: "eventual",
  /** `snapshot`. */
  SNAPSHOT: "snapshot",
} as const;

/** The read consistency level. */
export type ReadLevel = (typeof ReadLevel)[keyof typeof ReadLevel];

/**
 * `gradual` yields to client requests and runs one move per node at a time;
 * `fast` does neither.
 */
export const RebalanceMode = {
  /** `gradual`. */
  GRADUAL: "gradual",
  /** `fast`. */
  FAST: "fast",
} as const;

/**
 * `gradual` yields to client requests and runs one move per node at a time;
 * `fast` does neither.
 */
export type RebalanceMode = (typeof RebalanceMode)[keyof typeof RebalanceMode];

/**
 * `size` is the bytes of entities; `load` is the keys requested in the last
 * five minutes, or since the last move.
 */
export const RebalanceMeasure = {
  /** `size`. */
  SIZE: "size",
  /** `load`. */
  LOAD: "load",
} as const;

// prettier-ignore
/**
 * `size` is the bytes of entities; `load` is the keys requested in the last
 * five minutes, or since the last move.
 */
export type RebalanceMeasure = (typeof RebalanceMeasure)[keyof typeof RebalanceMeasure];

/**
 * A reader reads and queries, a writer also writes, and an admin also manages
 * collections and grants. An operator manages nodes and reads no documents. An
 * admin of all namespaces also manages users, namespaces and backups, and is an
 * operator.
 */
export const AccessRole = {
  /** `reader`. */
  READER: "reader",
  /** `writer`. */
  WRITER: "writer",
  /** `admin`. */
  ADMIN: "admin",
  /** `operator`. */
  OPERATOR: "operator",
} as const;

/**
 * A reader reads and queries, a writer also writes, and an admin also manages
 * collections and grants. An operator manages nodes and reads no documents. An
 * admin of all namespaces also manages users, namespaces and backups, and is an
 * operator.
 */
export type AccessRole = (typeof AccessRole)[keyof typeof AccessRole];

/**
 * What a custom role may allow in its whole namespace. `save_queries` saves
 * queries, and replaces or drops the caller's own. `use_sequences` takes
 * numbers from sequences.
 */
export const RolePrivilege = {
  /** `save_queries`. */
  SAVE_QUERIES: "save_queries",
  /** `use_sequences`. */
  USE_SEQUENCES: "use_sequences",
} as const;

/**
 * What a custom role may allow in its whole namespace. `save_queries` saves
 * queries, and replaces or drops the caller's own. `use_sequences` takes
 * numbers from sequences.
 */
export type RolePrivilege = (typeof RolePrivilege)[keyof typeof RolePrivilege];

/**
 * The policy of each collection, by its name. A policy has `allow`, a list of
 * `read`, `insert`, `update` and `delete`, and optionally `where`, a condition
 * on `doc` and `@auth` for reads and both sides of a write; `check`, a further
 * one for writes, on `OLD`, `NEW` and `@auth`; and `hide`, a list of top-level
 * attributes.
 */
export type Policies = Readonly<Record<string, Policy>>;

/**
 * JSON values by name, at most 4 KiB together. A name is an identifier other
 * than `user`.
 */
export type UserAttributes = Record<string, unknown>;

/**
 * `open` allows everything; `observe` too, but lists what `enforced` would
 * refuse. A node on loopback applies and reports `enforced` to all but its own
 * user and root.
 */
export const AccessMode = {
  /** `open`. */
  OPEN: "open",
  /** `observe`. */
  OBSERVE: "observe",
  /** `enforced`. */
  ENFORCED: "enforced",
} as const;

/**
 * `open` allows everything; `observe` too, but lists what `enforced` would
 * refuse. A node on loopback applies and reports `enforced` to all but its own
 * user and root.
 */
export type AccessMode = (typeof AccessMode)[keyof typeof AccessMode];

/** The name of a limit of a quota. */
export const QuotaLimitName = {
  /** `stored_bytes`. */
  STORED_BYTES: "stored_bytes",
  /** `collections`. */
  COLLECTIONS: "collections",
  /** `requests_per_s`. */
  REQUESTS_PER_S: "requests_per_s",
  /** `concurrent_queries`. */
  CONCURRENT_QUERIES: "concurrent_queries",
} as const;

// prettier-ignore
/** The name of a limit of a quota. */
export type QuotaLimitName = (typeof QuotaLimitName)[keyof typeof QuotaLimitName];

/**
 * What an audit event records. `would_refuse` is a refusal in the mode
 * `observe`. `notice` is about the log itself: events were dropped, old ones
 * were deleted, or a line was torn.
 */
export const AuditKind = {
  /** `administration`. */
  ADMINISTRATION: "administration",
  /** `login`. */
  LOGIN: "login",
  /** `login_failed`. */
  LOGIN_FAILED: "login_failed",
  /** `refused`. */
  REFUSED: "refused",
  /** `would_refuse`. */
  WOULD_REFUSE: "would_refuse",
  /** `data`. */
  DATA: "data",
  /** `notice`. */
  NOTICE: "notice",
} as const;

/**
 * What an audit event records. `would_refuse` is a refusal in the mode
 * `observe`. `notice` is about the log itself: events were dropped, old ones
 * were deleted, or a line was torn.
 */
export type AuditKind = (typeof AuditKind)[keyof typeof AuditKind];

/** One of the four hash chains of a node. Each has its own size limit. */
export const AuditLogName = {
  /** `administration`. */
  ADMINISTRATION: "administration",
  /** `logins`. */
  LOGINS: "logins",
  /** `refusals`. */
  REFUSALS: "refusals",
  /** `data`. */
  DATA: "data",
} as const;

/** One of the four hash chains of a node. Each has its own size limit. */
export type AuditLogName = (typeof AuditLogName)[keyof typeof AuditLogName];

/**
 * `encrypted`: every file but the `readable_files` is. `partial`: the node has
 * a key, and also plaintext files. `plaintext`: it has no key. `unsupported`:
 * its release cannot encrypt. `unreachable`: it did not report.
 */
export const EncryptionState = {
  /** `encrypted`. */
  ENCRYPTED: "encrypted",
  /** `partial`. */
  PARTIAL: "partial",
  /** `plaintext`. */
  PLAINTEXT: "plaintext",
  /** `unsupported`. */
  UNSUPPORTED: "unsupported",
  /** `unreachable`. */
  UNREACHABLE: "unreachable",
} as const;

// prettier-ignore
/**
 * `encrypted`: every file but the `readable_files` is. `partial`: the node has
 * a key, and also plaintext files. `plaintext`: it has no key. `unsupported`:
 * its release cannot encrypt. `unreachable`: it did not report.
 */
export type EncryptionState = (typeof EncryptionState)[keyof typeof EncryptionState];

/**
 * `master`: the key that wraps the keyring. `data`: the key that encrypts the
 * files.
 */
export const EncryptionKeyKind = {
  /** `master`. */
  MASTER: "master",
  /** `data`. */
  DATA: "data",
} as const;

// prettier-ignore
/**
 * `master`: the key that wraps the keyring. `data`: the key that encrypts the
 * files.
 */
export type EncryptionKeyKind = (typeof EncryptionKeyKind)[keyof typeof EncryptionKeyKind];

/**
 * `rotated`: the node uses the new key. `failed`: see `detail`. `unknown`: the
 * node received the request, and did not respond.
 */
export const KeyRotationOutcome = {
  /** `rotated`. */
  ROTATED: "rotated",
  /** `failed`. */
  FAILED: "failed",
  /** `unknown`. */
  UNKNOWN: "unknown",
} as const;

// prettier-ignore
/**
 * `rotated`: the node uses the new key. `failed`: see `detail`. `unknown`: the
 * node received the request, and did not respond.
 */
export type KeyRotationOutcome = (typeof KeyRotationOutcome)[keyof typeof KeyRotationOutcome];

/** The outcome of a write. */
export interface WriteResult {
  /** The URN, normalized. */
  readonly urn: string;

  /** The version that this write gave to the entity. */
  readonly version: number;

  /**
   * With `return_document`, the stored document as the caller sees it; missing
   * if it sees none. In a replay, and under a custom role, it is read after the
   * write, and may be of a later version.
   */
  readonly document?: Document;
}

/** A request for one entity. */
export interface MultiplexPart {
  /** GET, HEAD, PUT, PATCH or DELETE. */
  readonly method: string;

  /**
   * The path, which begins with `/entity/` or `/acting/entity/`, and the query;
   * percent-encoded.
   */
  readonly target: string;

  /**
   * Any of `Content-Type`, `Idempotency-Key`, `If-Match`, `If-None-Match`,
   * `Themis-Placement`, `Themis-Session`, `Themis-Writer-Schema` and
   * `X-Request-Id`, in this spelling. All other headers are those of the HTTP
   * request. If that has no `Themis-Act-As`, a part may.
   */
  readonly headers?: Record<string, unknown>;

  /** The body, as text. */
  readonly body?: string;
}

/** Requests that share one HTTP request. */
export interface MultiplexRequest {
  /** The parts. */
  readonly requests: readonly MultiplexPart[];
}

/** What to read. */
export interface BatchGetRequest {
  /** The entities to read. A repeated URN is returned repeatedly. */
  readonly urns: readonly string[];
}

/** One entity to write. */
export interface PutItem {
  /** Its URN. */
  readonly urn: string;

  /** Its document. */
  readonly doc: Document;

  /** The name that maps to the URN's uuid; it is stored with the entity. */
  readonly name?: string;

  /** The version that the entity must have; 0 if it must not exist. */
  readonly if_match?: number;
}

/** What to write. */
export interface BatchPutRequest {
  /** The entities to write. */
  readonly items: readonly PutItem[];

  /** That of all items. */
  readonly writer_schema?: WriterSchema;
}

/** One entity to load. */
export interface LoadItem {
  /** Its name or UUID. */
  readonly key: string;

  /** Its document. */
  readonly doc: Document;
}

/** What to load. */
export interface LoadRequest {
  /** The entities. */
  readonly items: readonly LoadItem[];

  /**
   * In the first request of a load: about how large all of it is. The cluster
   * may split its shards first.
   */
  readonly expected_bytes?: number;
}

/** What a load has left out. */
export interface LoadResult {
  /**
   * The positions of the items that are still to be written, in ascending
   * order.
   */
  readonly remaining: readonly number[];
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

/** One schema violation in a document. */
export interface Violation {
  /** The affected attribute; empty for the document as a whole. */
  readonly column: string;

  /** Where in the document, as a JSON pointer (RFC 6901). */
  readonly pointer: string;

  /**
   * The violated rule: a JSON Schema keyword, the name of a check, a foreign
   * key or a graph, `primary_key`, or `dimensions` for a vector index.
   */
  readonly rule: string;

  /** A human-readable message; do not parse it. */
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

  /** The details of this occurrence. */
  readonly detail: string;

  /** Whether the item may be retried unchanged. */
  readonly retryable: boolean;

  /**
   * With precondition_failed, the current version; null if there is no entity.
   */
  readonly version?: number | null;

  /** Where in the document, as a JSON pointer (RFC 6901). */
  readonly pointer?: string;

  /** Where in the URN or in the JSON text. */
  readonly position?: number;

  /** The limit that was exceeded. */
  readonly limit?: number;

  /** What was expected. */
  readonly expected?: string;

  /** The endpoint of the owner of the key. */
  readonly owner?: string;

  /** The epoch of the topology that names this owner. */
  readonly epoch?: number;

  /** The number of seconds to wait before retrying. */
  readonly retry_after_s?: number;

  /** The lowest lag that a replica could confirm, in milliseconds. */
  readonly lag_ms?: number;

  /** The catalog revision of the active schema. */
  readonly revision?: number;

  /** All schema violations of the document. */
  readonly violations?: readonly Violation[];

  /** With unique_violation, the name of the index. */
  readonly index?: string;

  /** With unique_violation, the fields of the index. */
  readonly fields?: readonly string[];

  /** With unique_violation, the duplicate value of each field. */
  readonly values?: readonly unknown[];

  /** With unique_violation, the key of the document that has the value. */
  readonly existing_key?: string;

  /**
   * With foreign_key_violation, the name of the foreign key or of the graph.
   */
  readonly constraint?: string;

  /** With foreign_key_violation, the `_id` of the referring document. */
  readonly child?: string;

  /**
   * With foreign_key_violation, the `_id` that it refers to; missing if its
   * value is no key.
   */
  readonly parent?: string;

  /**
   * With schema_violation, if only the key is wrong: the key that the
   * document's primary key gives.
   */
  readonly key?: string;
}

/**
 * The outcome of one item; it has either `version` (and `doc`, if it was read)
 * or `error`.
 */
export interface BatchItem {
  /** The URN, normalized; as it was sent if it is not a URN. */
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

/** The response to a batch, with one item per request item. */
export interface BatchResponse {
  /** The outcomes, in request order. */
  readonly items: readonly BatchItem[];
}

/**
 * What a transaction does with one entity. A member that the operation does not
 * take is an error.
 */
export interface TransactionOperation {
  /** What to do. */
  readonly op: TransactionOp;

  /** The entity. */
  readonly urn: string;

  /** For a put, the document; for a patch, the merge patch (RFC 7396). */
  readonly doc?: Document;

  /**
   * For a put, the name that maps to the URN's uuid; it is stored with the
   * entity.
   */
  readonly name?: string;

  /** The version that the entity must have; 0 if it must not exist. */
  readonly if_match?: number;

  /**
   * For a put, whether an AQL UPDATE derived it from the stored document, so
   * that a cleared reference gets no default.
   */
  readonly is_update?: boolean;

  /**
   * For a put, the position of its writer schema in this request's
   * `writer_schemas`.
   */
  readonly writer_schema?: number;
}

/** What to write, and what must not have changed. */
export interface TransactionRequest {
  /** One operation per entity, or the steps of a sequential transaction. */
  readonly operations: readonly TransactionOperation[];

  /** How the operations relate to each other; by default `simultaneous`. */
  readonly mode?: TransactionMode;

  /**
   * The `reads` of the transaction's statements. If any of that data has
   * changed, the error is transaction_conflict.
   */
  readonly reads?: readonly string[];

  /** The token of its reservation, which the request releases. */
  readonly token?: string;

  /** Those that the puts among `operations` refer to. */
  readonly writer_schemas?: readonly WriterSchema[];
}

/** A search by text, by a vector, or by both. */
export interface SearchRequest {
  /** The collection. */
  readonly collection: string;

  /**
   * What the user typed: up to 1,024 words, `"quoted phrases"` that are
   * required, and `-words` that are excluded. A blank query matches every
   * document that passes the filter.
   */
  readonly query: string;

  /** The namespace. Default: `default`. */
  readonly namespace?: string;

  /**
   * The weight of each path to search, such as
   * `{"title": 3, "reviews[*].text": 1}`; at most 16. Default: the attributes
   * of the collection's full-text index, or else the string columns of its
   * schema.
   */
  readonly fields?: Record<string, unknown>;

  /**
   * The analyzer, such as `text_de`. Default: that of the collection's
   * full-text index, or else `text_en`.
   */
  readonly analyzer?: string;

  /** Whether a match needs any word or all. Default: or. */
  readonly operator?: SearchOperator;

  /**
   * Whether a word of 4 letters may have one typo, and a word of 8 letters two.
   * Default: true.
   */
  readonly typos?: boolean;

  /**
   * Whether the last word may be incomplete, unless a space follows it.
   * Default: true.
   */
  readonly prefix?: boolean;

  /** Groups of equivalent words or phrases. */
  readonly synonyms?: readonly (readonly string[])[];

  /** Words of the query to ignore. */
  readonly stop_words?: readonly string[];

  /** The conditions, as for `find`. Default: all documents. */
  readonly filter?: Record<string, unknown>;

  /** How the filter matches arrays. Default: elements. */
  readonly array_matching?: ArrayMatching;

  /**
   * The paths whose values to count among all matches. A path continues into
   * arrays, and a match counts once for each distinct value.
   */
  readonly facets?: readonly string[];

  /** The number of most frequent values of each facet. Default: 10. */
  readonly facet_limit?: number;

  /**
   * Whether each hit has the fragments of its fields that match. Default:
   * false.
   */
  readonly highlight?: boolean;

  /**
   * A vector to rank by similarity as well. With a blank query, it alone ranks.
   */
  readonly vector?: readonly number[];

  /** The path that has the vectors. Default: `embedding`. */
  readonly vector_field?: string;

  /**
   * The weight of the similarity in the combined score, where the text's is 1.
   * Default: 2.
   */
  readonly vector_weight?: number;

  /** The similarity metric. Default: cosine. */
  readonly metric?: VectorMetric;

  /**
   * With `vector`, how many of the best documents are matches. All pages of a
   * search need the same value. Default: 50, or `limit` if that is more.
   */
  readonly candidates?: number;

  /** The size of the page. Default: 10. */
  readonly limit?: number;

  /** The number of hits before the page. Default: 0. */
  readonly offset?: number;

  /** The read consistency level. Default: strong. */
  readonly consistency?: ReadLevel;

  /**
   * With bounded consistency, how far behind a replica may be, in milliseconds.
   * Default: 5000.
   */
  readonly max_lag_ms?: number;

  /**
   * With `vector`, the least similarity by which a document is found: the
   * cosine, the dot product, or for `l2` 1 / (1 + distance). A match of the
   * text needs none. Default: any.
   */
  readonly min_similarity?: number;

  /**
   * A dotted path. Of the matches with one value there, only the first is a
   * hit, and `total`, `candidates` and the facets count these groups. A match
   * without a value is a group by itself.
   */
  readonly group_by?: string;

  /**
   * The paths to sort the matches by; a leading `-` means descending. The score
   * breaks ties. Default: by score.
   */
  readonly sort?: readonly string[];

  /**
   * The parts of each document to return, as for `find`: by path, 1 to include
   * it or 0 to exclude it, such as `{"embedding": 0}`. Default: whole
   * documents.
   */
  readonly projection?: Record<string, unknown>;
}

/** A document that a search found. */
export interface SearchMatch {
  /** The document, as `find` returns it. */
  readonly document: Record<string, unknown>;

  /**
   * Its relevance; higher is better. Scores of different searches are not
   * comparable.
   */
  readonly score: number;

  /**
   * If requested: for each field that was searched, an array of fragments,
   * which is empty if nothing in it matches. They are HTML-escaped, with
   * `<mark>` around the matches.
   */
  readonly highlights?: Record<string, unknown>;
}

/**
 * A warning about a value that could not be computed and is null in the rows,
 * or about a weaker guarantee.
 */
export interface QueryWarning {
  /** Its number, as in the public table of AQL. */
  readonly code: number;

  /** A human-readable message. */
  readonly message: string;
}

/** How a query reaches its data. */
export interface QueryRouting {
  /**
   * `single_shard`: a key leads to the shard; a unique value or a constraint
   * may add others. `namespace_local`: it runs on the shard of a colocated
   * namespace. `scatter_gather`: it accesses one collection in several shards.
   * `cross_shard_join`: it combines several reads, or follows edges, across
   * shards.
   */
  readonly strategy: string;

  /** The number of shards read or written. */
  readonly shards: number;

  /** The number of nodes that are asked for those shards. */
  readonly nodes: number;

  /**
   * The consecutive round trips to other nodes, without read barriers and
   * replication; absent in a plan.
   */
  readonly rounds?: number;
}

/** A query's execution statistics. */
export interface QueryStats {
  /** How many documents it wrote. */
  readonly writes_executed: number;

  /**
   * How many other documents its foreign keys deleted or changed. Absent if
   * none, in an open transaction, and if it wrote in batches.
   */
  readonly writes_cascaded?: number;

  /** Present if it wrote, except in an open transaction. */
  readonly write_id?: string;

  /**
   * Present and false if it has given up its history, because a disk is short.
   */
  readonly undoable?: boolean;

  /** How many writes it skipped, as its options allow. */
  readonly writes_ignored: number;

  /** How many documents it read in scans. */
  readonly documents_scanned: number;

  /** How many documents it read by their keys. */
  readonly documents_looked_up: number;

  /**
   * The number of rows without the last LIMIT, if requested and there is one.
   */
  readonly full_count?: number;

  /** Its execution time in seconds. */
  readonly execution_time_s: number;

  /** Its peak memory in bytes, beyond that of an idle worker. */
  readonly memory_bytes_max: number;

  /** Whether the rows came from the result cache. */
  readonly from_cache?: boolean;

  /**
   * Present and true if the query wrote in batches, as `in_batches` allows, and
   * not as one transaction.
   */
  readonly writes_in_parts?: boolean;

  /**
   * The bytes that it wrote to temporary files, on all nodes; absent if it
   * fitted in memory.
   */
  readonly spilled_bytes?: number;

  /** What it has contacted so far. */
  readonly routing?: QueryRouting;
}

/** One page of a search. */
export interface SearchResponse {
  /** The page, best first. */
  readonly hits: readonly SearchMatch[];

  /** The number of matches on all pages. */
  readonly total: number;

  /**
   * If requested: for each path, an array of objects with `value` and `count`,
   * the most frequent first.
   */
  readonly facets?: Record<string, unknown>;

  /** The statement that ran. */
  readonly aql: string;

  /** Its bind parameters. */
  readonly bind_vars: Record<string, unknown>;

  /** The warnings of the statement. */
  readonly warnings: readonly QueryWarning[];

  /** Its execution statistics. */
  readonly stats: QueryStats;

  /**
   * With `facets`: for each path, the number of its values beyond
   * `facet_limit`.
   */
  readonly facets_omitted?: Record<string, unknown>;
}

/**
 * A read by filter. `limit` and `after` are for `find` only, and `count` and
 * `translate` take only the filter.
 */
export interface DocumentRead {
  /** What to do. */
  readonly op: DocumentReadOp;

  /** The namespace. Default: `default`. */
  readonly namespace?: string;

  /** The collection. */
  readonly collection: string;

  /**
   * The conditions, such as `{"age": {"$gte": 18}}`. Default: all documents.
   */
  readonly filter?: Record<string, unknown>;

  /**
   * The paths to sort by; a leading `-` means descending. `_key` breaks ties.
   */
  readonly sort?: readonly string[];

  /** The size of the page. Default: all matches. */
  readonly limit?: number;

  /** The paths to return besides `_key`. Default: whole documents. */
  readonly fields?: readonly string[];

  /** The `next` of the previous page, which had the same filter and sort. */
  readonly after?: string;

  /** The read consistency level. Default: strong. */
  readonly consistency?: ReadLevel;

  /**
   * With bounded consistency, how far behind a replica may be, in milliseconds.
   * Default: 5000.
   */
  readonly max_lag_ms?: number;

  /** How the filter matches arrays. Default: elements. */
  readonly array_matching?: ArrayMatching;

  /**
   * The number of matches to leave out first, counted from `after`. Default: 0.
   */
  readonly skip?: number;

  /**
   * Instead of `fields`: by path, 1 to include it, 0 to exclude it, or a
   * `$slice` of a count or of `[start, count]`.
   */
  readonly projection?: Record<string, unknown>;
}

/**
 * Update operators, each by dotted path. No path may be changed twice, or lie
 * within another.
 */
export interface DocumentChanges {
  /** Values to store; null is stored as null. */
  readonly set?: Record<string, unknown>;

  /** Attributes to remove. */
  readonly unset?: readonly string[];

  /**
   * Numbers or decimal strings to add exactly. A missing or null attribute
   * counts as 0.
   */
  readonly inc?: Record<string, unknown>;

  /** Values to store if they are less than the current ones. */
  readonly min?: Record<string, unknown>;

  /** Values to store if they are greater than the current ones. */
  readonly max?: Record<string, unknown>;

  /**
   * An element to append to each array, or several as `{"$each": [...]}`,
   * optionally with `$position`, `$sort` and `$slice`.
   */
  readonly push?: Record<string, unknown>;

  /** Like `push`, for elements that the array lacks. */
  readonly add_to_set?: Record<string, unknown>;

  /**
   * An element to remove wherever it occurs, several as `{"$each": [...]}`, or
   * a condition on the elements.
   */
  readonly pull?: Record<string, unknown>;

  /** Values to store only if `upsert` creates the document. */
  readonly set_on_insert?: Record<string, unknown>;
}

/** One update of `update_many`. */
export interface KeyedChanges {
  /** The name or uuid of the document. */
  readonly key: string;

  /** At least one change. */
  readonly changes: DocumentChanges;
}

/**
 * A write by key or by filter. A member that the operation does not take is an
 * error.
 */
export interface DocumentWrite {
  /** What to do. */
  readonly op: DocumentWriteOp;

  /** The namespace. Default: `default`. */
  readonly namespace?: string;

  /** The collection. */
  readonly collection: string;

  /** For `update`, the name or uuid of the document. */
  readonly key?: string;

  /** For `update_where` and `delete_where`, at least one condition. */
  readonly filter?: Record<string, unknown>;

  /** For `update` and `update_where`, at least one change. */
  readonly changes?: DocumentChanges;

  /** For `update_many`, up to 10,000 updates. A key may be repeated. */
  readonly items?: readonly KeyedChanges[];

  /** For `update`, the version that the document must have. */
  readonly if_match?: number;

  /**
   * For `update` and `update_many`, whether to create a missing document.
   * Default: false.
   */
  readonly upsert?: boolean;

  /**
   * For `update` and `update_many`, the model of a collection that `upsert`
   * creates. Default: document.
   */
  readonly model?: Model;

  /** How the filter and an object in `pull` match arrays. Default: elements. */
  readonly array_matching?: ArrayMatching;

  /**
   * For `update_where` and `delete_where`, as the option of a query. Default:
   * false.
   */
  readonly in_batches?: boolean;

  /** For `update`, `update_where` and `update_many`. */
  readonly writer_schema?: WriterSchema;
}

/** A number of a sequence. */
export interface SequenceValue {
  /** The number. */
  readonly value: number;
}

/** The optimizer settings. No rule ever changes a result. */
export interface QueryOptimizer {
  /**
   * `-name` disables a rule and `+name` enables it; `-all` and `+all` apply to
   * all. They take effect in order.
   */
  readonly rules?: readonly string[];
}

/** Query execution options; omitted ones follow the server's configuration. */
export interface QueryOptions {
  /**
   * Whether to report in `stats.full_count` the number of rows without the last
   * LIMIT.
   */
  readonly full_count?: boolean;

  /**
   * Whether to report the total number of rows in `count`, which computes them
   * all first.
   */
  readonly count?: boolean;

  /** Whether to measure each step. */
  readonly profile?: boolean;

  /** Whether rows are computed as they are fetched. Default: true. */
  readonly stream?: boolean;

  /** The limit on execution time in milliseconds. */
  readonly max_runtime_ms?: number;

  /** The memory limit in bytes. */
  readonly memory_limit?: number;

  /** Whether a warning fails the query. */
  readonly fail_on_warning?: boolean;

  /** The maximum number of warnings returned. Default: 10. */
  readonly max_warning_count?: number;

  /**
   * The read consistency level, as for entities. With `snapshot` the query and
   * its cursor read one state of all shards, and it must not write. Default:
   * strong.
   */
  readonly consistency?: ReadLevel;

  /**
   * With bounded consistency, how far behind a replica may be, in milliseconds.
   * Default: 5000.
   */
  readonly max_lag_ms?: number;

  /**
   * Whether the result cache and the column cache may be used. A cached result
   * is used only while its inputs are unchanged. Default: true.
   */
  readonly cache?: boolean;

  /** The cursor's idle timeout in seconds. Default: 60. */
  readonly idle_ttl_s?: number;

  /** The optimizer settings. */
  readonly optimizer?: QueryOptimizer;

  /**
   * Whether the query is one strictly serializable transaction. Default: false.
   */
  readonly atomic?: boolean;

  /**
   * Whether a statement of more than 10,000 documents or 8 MiB commits batch by
   * batch, at any size, if it has one operation whose writes are independent. A
   * failure then leaves the earlier batches written. Default: false.
   */
  readonly in_batches?: boolean;
}

/** A query. */
export interface QueryRequest {
  /** The AQL query. */
  readonly query: string;

  /**
   * Its bind parameters: the value of `@name` under `name`, and the collection
   * for `@@name` under `@name`.
   */
  readonly params?: Record<string, unknown>;

  /** The namespace of the collections. Default: `default`. */
  readonly namespace?: string;

  /** The maximum number of rows per response. Default: 1000. */
  readonly batch_size?: number;

  /**
   * An id by which the query can be stopped before its first response. By
   * default the server generates one.
   */
  readonly query_id?: string;

  /** Its execution options. */
  readonly options?: QueryOptions;
}

/**
 * A statement of a transaction. It has exactly one of `statement`, `read` and
 * `write`.
 */
export interface TransactionQuery {
  /** The query. Its `options.consistency` does not apply. */
  readonly statement?: QueryRequest;

  /** A read by filter. Its `consistency` does not apply. */
  readonly read?: DocumentRead;

  /** A write by key or by filter. */
  readonly write?: DocumentWrite;

  /**
   * The transaction's writes so far, in order. Checks and `if_match` are left
   * to the commit.
   */
  readonly operations?: readonly TransactionOperation[];

  /**
   * That of the last statement that succeeded. `operations` then has only the
   * writes that follow those sent up to that statement. A node that lacks them
   * answers write_set_unknown.
   */
  readonly write_set?: string;

  /** That of the previous statement. */
  readonly read_count?: number;

  /** The token of the transaction, if it has one. */
  readonly token?: string;

  /** Those that the puts among `operations` refer to. */
  readonly writer_schemas?: readonly WriterSchema[];
}

/** A write of a statement, with the members of a TransactionOperation. */
export interface TransactionWrite {
  /** `put` or `delete`. */
  readonly op: string;

  /** The entity. */
  readonly urn: string;

  /** The document of a put. */
  readonly doc?: Document;

  /** The entity's name, if it has one. */
  readonly name?: string;

  /** To be sent back with the put. */
  readonly is_update?: boolean;
}

/** What a statement adds to its transaction. */
export interface TransactionEffects {
  /** What it has read, in an opaque form; missing if nothing. */
  readonly reads?: string;

  /**
   * How many documents and index ranges the commit validates one by one so far.
   */
  readonly read_count: number;

  /** Names the writes that were sent so far, if this node has cached them. */
  readonly write_set?: string;

  /** Puts and deletes to append to the transaction's operations. */
  readonly writes: readonly TransactionWrite[];
}

/** What the last attempt of a transaction used. */
export interface TransactionRetry {
  /**
   * How many attempts have conflicted. From 5 on, whole collections are
   * reserved.
   */
  readonly conflicts: number;

  /** How long an attempt takes. That bounds the reservation. */
  readonly duration_ms: number;

  /**
   * The longest time for which the client did not renew an earlier reservation.
   * The lease outlasts it.
   */
  readonly renewal_gap_ms?: number;

  /** The entities that it read by key. */
  readonly read?: readonly string[];

  /** The entities that it wrote. */
  readonly written?: readonly string[];

  /** The `reads` of its statements. */
  readonly reads?: readonly string[];
}

/** How a transaction begins. */
export interface TransactionBegin {
  /** Whether to open a snapshot. */
  readonly read_only?: boolean;

  /** The attempt that has just conflicted. */
  readonly retry?: TransactionRetry;
}

/** What a transaction holds in the cluster. */
export interface TransactionHandle {
  /** Names its snapshot or its reservation; missing if it has neither. */
  readonly token?: string;

  /**
   * How often to renew the reservation; missing if its first lease is enough.
   */
  readonly renew_every_ms?: number;

  /** When to stop renewing it, because the attempt presumably hangs. */
  readonly renew_for_ms?: number;
}

/** A transaction that is still running. */
export interface TransactionRenewal {
  /** The token of its reservation. */
  readonly token: string;
}

/** A transaction to end. */
export interface TransactionRollback {
  /** Its token. */
  readonly token: string;
}

/** The outcome of one operation. */
export interface TransactionResult {
  /** The URN, normalized. */
  readonly urn: string;

  /**
   * The version that was written, also by a cascade, or else checked; 0 if
   * there was no entity and none was written.
   */
  readonly version: number;
}

/** The outcome of a committed transaction. */
export interface TransactionResponse {
  /** One item per operation, in request order. */
  readonly items: readonly TransactionResult[];
}

/** The options of a namespace. */
export interface NamespaceOptions {
  /** Whether the first write into an unknown collection creates it. */
  readonly auto_create_collections: boolean;

  /**
   * Whether its collections must be declared, whatever
   * `auto_create_collections` says: reading or writing an unknown one is
   * `unknown_collection`. Absent until it is set.
   */
  readonly managed?: boolean;
}

/** A namespace. */
export interface Namespace {
  /** Its name. */
  readonly name: string;

  /** Its options. */
  readonly options: NamespaceOptions;

  /** When it was created (RFC 3339). */
  readonly created_at: string;

  /** Its placement. */
  readonly placement?: string;

  /** The shard that has a colocated namespace now. */
  readonly shard?: string;

  /** For a colocated namespace, the UUID whose hash selects its shard. */
  readonly placement_key?: string;
}

/**
 * The options to set; omitted ones are unchanged, or have their defaults in a
 * new namespace.
 */
export interface NamespaceOptionsChange {
  /**
   * Whether the first write into an unknown collection creates it. Initially
   * the server's setting.
   */
  readonly auto_create_collections?: boolean;

  /**
   * Whether its collections must be declared. `themis migrate` and
   * `themis schema apply` turn it on, unless it has been turned off.
   */
  readonly managed?: boolean;
}

/** A namespace to create. */
export interface NamespaceCreate {
  /** Its name. */
  readonly name: string;

  /** Its options. */
  readonly options?: NamespaceOptionsChange;

  /**
   * Its placement; by default, that of the setting `catalog.default_placement`.
   */
  readonly placement?: Placement;
}

/** Changes to a namespace. */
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
   * How many seconds a client may cache a document; 0 means always revalidate.
   */
  readonly cache_max_age_s: number;

  /** Whether its change feed can be read. */
  readonly change_feed: boolean;

  /**
   * The retention of time-series points in days. If missing, they never expire.
   */
  readonly points_retention_days?: number;

  /**
   * Whether its change feed has every revision, with the document before and
   * after. If missing, it does not.
   */
  readonly change_images?: boolean;

  /** Whether its writes can be undone. If missing, they can. */
  readonly history?: boolean;
}

/** A foreign key that refers to a collection. */
export interface Referrer {
  /** The referring collection. */
  readonly collection: string;

  /** The name of the foreign key or of the graph. */
  readonly constraint: string;

  /** The referring attributes. */
  readonly fields: readonly string[];

  /** What the delete of a parent does. */
  readonly on_delete: string;

  /** Whether it is an end of the edges of a graph with integrity. */
  readonly is_graph: boolean;
}

/**
 * An unfinished delete whose cascades exceed one transaction. It is updated
 * every 5 seconds.
 */
export interface PendingDelete {
  /** The `_id` of the parent. */
  readonly id: string;

  /** Whether it has written nothing yet and may still be refused. */
  readonly is_checking: boolean;

  /** Why it makes no progress; missing if it does. */
  readonly delay?: string;

  /**
   * How many documents it has checked; after that how many it has deleted or
   * changed.
   */
  readonly documents: number;
}

/** A collection. */
export interface Collection {
  /** Its name. */
  readonly name: string;

  /** The namespace it is in. */
  readonly namespace: string;

  /** Its model, fixed when it was created. */
  readonly model: string;

  /** A number that is unique in the cluster and never reused. */
  readonly id: number;

  /** Its options. */
  readonly options: CollectionOptions;

  /** When it was created (RFC 3339). */
  readonly created_at: string;

  /** The foreign keys that refer to it; missing if there are none. */
  readonly referenced_by?: readonly Referrer[];

  /**
   * Its documents that are being deleted in batches because of their cascades;
   * missing if there are none.
   */
  readonly pending_deletes?: readonly PendingDelete[];

  /** Only after a truncate: its id in the history. */
  readonly write_id?: string;

  /**
   * Only after a truncate: why no undo can bring the entities back. Missing if
   * one can.
   */
  readonly not_retained?: string;
}

/**
 * The options to set; omitted ones are unchanged, or have their defaults in a
 * new collection.
 */
export interface CollectionOptionsChange {
  /** What it is for. Initially empty. */
  readonly description?: string;

  /** How many seconds a client may cache a document. Initially 0. */
  readonly cache_max_age_s?: number;

  /** Whether its change feed can be read. Initially true. */
  readonly change_feed?: boolean;

  /**
   * The retention of time-series points in UTC days; 0 keeps them forever.
   * Initially 0.
   */
  readonly points_retention_days?: number;

  /**
   * Whether its change feed has every revision in commit order, with the
   * document before and after. Initially false.
   */
  readonly change_images?: boolean;

  /**
   * Whether the history keeps what its writes replace, so that they can be
   * undone. Initially true.
   */
  readonly history?: boolean;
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

/** Changes to a collection. */
export interface CollectionAlter {
  /** The options to change. */
  readonly options: CollectionOptionsChange;
}

/** A new name for a collection. */
export interface CollectionRename {
  /** The new name, in the same namespace. */
  readonly name: string;
}

/** An index to create. */
export interface IndexCreate {
  /** The indexed attributes and expressions, in order. */
  readonly fields: readonly string[];

  /** Its name. By default it is derived from the fields. */
  readonly name?: string;

  /** Its type. By default persistent. */
  readonly type?: IndexType;

  /** Whether to omit documents with a null or missing field. Default: false. */
  readonly sparse?: boolean;

  /**
   * Whether no two documents may have the same values in the fields. Null and a
   * missing field are one value, unless the index is sparse. Only for type
   * `persistent`, and not in time series collections. Default: false.
   */
  readonly unique?: boolean;

  /**
   * For type `ttl`: how many seconds after the timestamp in its single field a
   * document is deleted. The timestamp is a Unix time in seconds or a finer
   * unit, or an ISO 8601 string. Default: 0.
   */
  readonly expire_after_s?: number;

  /**
   * Additional attributes stored in the entries, so that queries which the
   * index covers read no documents.
   */
  readonly stored?: readonly string[];

  /**
   * For type `vector`, and required there: the number of elements of each
   * vector.
   */
  readonly dimensions?: number;

  /**
   * For type `fulltext`: the analyzer that searches use for the fields.
   * Default: `text_en`.
   */
  readonly analyzer?: string;

  /** Where its entries are. By default local. */
  readonly scope?: IndexScope;

  /**
   * Makes the index partial: only documents that satisfy this AQL condition are
   * indexed, such as `deleted != true`. Only for the types `persistent` and
   * `ttl`.
   */
  readonly where?: string;

  /**
   * Whether a field that is a function call or a calculation is an AQL
   * expression, unless the collection has an attribute of that name. If false,
   * every field is a path. Default: true.
   */
  readonly expressions?: boolean;
}

/** A value that several documents have. */
export interface Duplicate {
  /** The value of each field of the index. */
  readonly values: readonly unknown[];

  /** The keys of up to 10 documents that have it. */
  readonly keys: readonly string[];
}

/** An index. */
export interface Index {
  /** Its name. */
  readonly name: string;

  /** Its type. */
  readonly type: string;

  /** The indexed attributes and expressions. */
  readonly fields: readonly string[];

  /** Whether documents with a null or missing field are omitted. */
  readonly sparse: boolean;

  /**
   * For type ttl, how many seconds after its timestamp a document is deleted.
   */
  readonly expire_after_s?: number;

  /** Additional attributes stored in the entries; missing if there are none. */
  readonly stored?: readonly string[];

  /**
   * ready: queries use it, and a unique index holds. failed: a unique index
   * could not be built, and has no effect; or a recovery from quorum loss left
   * duplicates in it, and it rejects new ones; or a vector index cannot find
   * some documents, and serves the others; or a node cannot build a vector or
   * full-text index at present.
   */
  readonly state: string;

  /** The fraction of the collection that is indexed. */
  readonly progress: number;

  /** When it was created (RFC 3339). */
  readonly created_at: string;

  /** Whether no two documents may have the same values. */
  readonly unique?: boolean;

  /** Why the build failed. */
  readonly error?: ItemError;

  /** Up to 10 values that made the build fail. */
  readonly duplicates?: readonly Duplicate[];

  /** For type vector, the number of elements of each vector. */
  readonly dimensions?: number;

  /** For type fulltext, the analyzer of its fields. */
  readonly analyzer?: string;

  /** Where its entries are. */
  readonly scope?: string;

  /** For a partial index, the condition that its documents satisfy. */
  readonly where?: string;

  /** Whether some fields are AQL expressions. Missing if all are paths. */
  readonly expressions?: boolean;

  /** Whether the job that builds it is paused. Missing if not. */
  readonly paused?: boolean;
}

/** The indexes of a collection. */
export interface IndexList {
  /** The indexes, in creation order. */
  readonly items: readonly Index[];
}

/** Documents of one collection. */
export interface DeletePreviewRequest {
  /** Their keys. One that no document has is ignored. */
  readonly keys: readonly string[];
}

/** The children in one collection that share a fate. */
export interface DeleteEffect {
  /** Their collection. */
  readonly collection: string;

  /** Whether they are deleted or changed or prevent the delete. */
  readonly on_delete: string;

  /** How many there are; for `restrict` a lower bound. */
  readonly documents: number;
}

/** The effects of a delete on other documents. */
export interface DeletePreview {
  /** One for each collection and action. */
  readonly effects: readonly DeleteEffect[];

  /** False if it stopped at its limit, so that the counts are lower bounds. */
  readonly is_complete: boolean;
}

/** A field that some documents have. */
export interface SampledField {
  /** Its path. */
  readonly path: string;

  /** How many sampled documents have it. */
  readonly documents: number;

  /**
   * How many have it with each type: `null`, `boolean`, `number`, `string`,
   * `array`, `object`.
   */
  readonly types: Record<string, unknown>;

  /**
   * How many have it as a string that is an ISO 8601 date or time; absent if
   * none.
   */
  readonly times?: number;

  /**
   * The member names along its path; absent if the path enters an array. Names
   * may contain dots, so two fields may have the same path.
   */
  readonly names?: readonly string[];
}

/** Which fields documents have. */
export interface FieldSample {
  /** How many documents were sampled. */
  readonly sampled: number;

  /** The fields, the most frequent first; 500 at most. */
  readonly fields: readonly SampledField[];
}

/** How an index compares with the documents in the replicas of one node. */
export interface IndexOnNode {
  /** The node. */
  readonly node_id: string;

  /** How many shard replicas it has. */
  readonly replicas: number;

  /** How many documents it has read. */
  readonly documents: number;

  /** How many entries the index has. */
  readonly entries: number;

  /** How many entries are missing. */
  readonly lacking: number;

  /** How many entries are surplus. */
  readonly surplus: number;

  /** Some documents whose entries are wrong. */
  readonly urns: readonly string[];
}

/**
 * How the claims of a unique index, which record the holder of each value,
 * compare with the documents.
 */
export interface IndexClaims {
  /** How many values the documents have. */
  readonly values: number;

  /** How many of them are not claimed by their document. */
  readonly lacking: number;

  /** How many claims name a document that does not have the value. */
  readonly surplus: number;

  /** Some documents that lack a claim. */
  readonly urns: readonly string[];
}

/** How the copies in a global index compare with the documents. */
export interface IndexCopies {
  /** How many documents need a copy. */
  readonly documents: number;

  /** How many of them have none, or an outdated one. */
  readonly lacking: number;

  /** How many copies match no document. */
  readonly surplus: number;

  /** Some documents that lack their copy. */
  readonly urns: readonly string[];
}

/** The result of verifying an index against the documents. */
export interface IndexVerified {
  /** Whether the index is correct on all responding nodes. */
  readonly sound: boolean;

  /** The result on each node. */
  readonly nodes: readonly IndexOnNode[];

  /** Nodes that did not respond. */
  readonly missing: readonly string[];

  /** For a unique index that is built, its claims in all shards. */
  readonly claims?: IndexClaims;

  /** For a global index that is built, its copies in all shards. */
  readonly copies?: IndexCopies;
}

/**
 * A foreign key: attributes that hold the key of a parent document, or the
 * values of its primary key. If one of them is null or missing, the document
 * refers to nothing. An index on them is created unless there is one.
 */
export interface ForeignKeyDefinition {
  /**
   * The referring attributes: one, or one for each attribute of a compound
   * primary key.
   */
  readonly fields: readonly string[];

  /** The parent collection; it may be the same one. */
  readonly references: string;

  /**
   * The parent's attribute for each of `fields`. They must make up its primary
   * key, which is the default.
   */
  readonly referenced_fields?: readonly string[];

  /** What the delete of a parent does. By default restrict. */
  readonly on_delete?: OnDelete;

  /** Its name. By default it is derived from the fields. */
  readonly name?: string;

  /** Ignored, so that a foreign key can be set as it was read. */
  readonly validated?: boolean;
}

/** A collection's schema and constraints. */
export interface CollectionSchemaChange {
  /**
   * A JSON Schema (2020-12). References resolve only within it, by pointer,
   * `$id` or `$anchor`. A `default` fills a missing attribute at any depth.
   * Patterns are ECMA-262; `format` is not enforced by default.
   */
  readonly schema: Record<string, unknown>;

  /**
   * The attributes that form a document's key, and are therefore unique
   * together.
   */
  readonly primary_key?: readonly string[];

  /**
   * Named AQL check constraints, in which NEW is the document:
   * `{"positive": "NEW.price > 0"}`.
   */
  readonly checks?: Record<string, unknown>;

  /**
   * Generators for missing attributes: `now`, `now_without_zone`, `now_sql` or
   * `today` for the time in UTC, `uuid` for a new uuid, or `sequence:NAME` for
   * the next number of a sequence. An attribute of the primary key takes its
   * value from the key, if that has one.
   */
  readonly generated?: Generators;

  /** References to documents of the same namespace, which must exist. */
  readonly foreign_keys?: readonly ForeignKeyDefinition[];

  /**
   * Whether the primary key also serves ranges, order and prefixes. Unless
   * another index begins with it, the collection then has the index
   * `_primary_key`, which is not listed. The default is true, unless
   * `primary_key` is omitted too.
   */
  readonly primary_key_index?: boolean;
}

/** A foreign key of a schema. */
export interface ForeignKey {
  /** Its name. */
  readonly name: string;

  /** The referring attributes. */
  readonly fields: readonly string[];

  /** The parent collection. */
  readonly references: string;

  /**
   * The parent's primary key; empty if the foreign key refers to plain keys.
   */
  readonly referenced_fields: readonly string[];

  /** What the delete of a parent does. */
  readonly on_delete: string;

  /** Whether all existing documents are known to satisfy it. */
  readonly validated: boolean;
}

/** A stored document that violates a schema or the integrity of a graph. */
export interface ViolatingDocument {
  /** Its collection. */
  readonly collection: string;

  /** Its key. */
  readonly key: string;

  /** Up to ten of its violations. */
  readonly violations: readonly Violation[];
}

/** A collection's schema and constraints, and their validation state. */
export interface CollectionSchema {
  /** The JSON Schema. */
  readonly schema: Record<string, unknown>;

  /** The attributes that form the key. */
  readonly primary_key: readonly string[];

  /** Named AQL check constraints. */
  readonly checks: Record<string, unknown>;

  /** Generators for missing attributes. */
  readonly generated: Generators;

  /**
   * `beginning`: some shards do not enforce it yet. `checking`: new writes
   * conform, and existing documents are being validated. `valid`: all documents
   * conform. `violated`: some existing ones do not. `withheld`: the caller's
   * roles hide data on which the state depends, so no violations are shown.
   */
  readonly state: string;

  /** How many documents are known not to conform. */
  readonly violations: number;

  /** The first 100 of them. */
  readonly violating: readonly string[];

  /** When the schema was set (RFC 3339). */
  readonly created_at: string;

  /** Its foreign keys; missing if there are none. */
  readonly foreign_keys?: readonly ForeignKey[];

  /**
   * Whether the primary key is to be indexed; missing if the schema does not
   * say.
   */
  readonly primary_key_index?: boolean;

  /**
   * What is wrong with those now; fewer if they are large or have been
   * corrected. Missing if `violating` is empty.
   */
  readonly violating_documents?: readonly ViolatingDocument[];
}

/** A page of collections. */
export interface CollectionList {
  /** The collections, in the order of their names. */
  readonly items: readonly Collection[];

  /** Where the next page begins; missing on the last. */
  readonly cursor?: string;
}

/** How much a collection stores. */
export interface CollectionSize {
  /** Its size in bytes. */
  readonly stored_bytes: number;

  /** False if a shard did not respond or is still being measured. */
  readonly complete: boolean;
}

/** How many entities of a collection a shard has. */
export interface ShardCount {
  /** The shard. */
  readonly shard_id: string;

  /** The replication factor. */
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

  /** For a namespace or a collection: the id of the drop in the history. */
  readonly write_id?: string;

  /**
   * For a namespace or a collection: why no undo can bring it back. Missing if
   * one can.
   */
  readonly not_retained?: string;
}

/** An entity of a listing. */
export interface ListedEntity {
  /** Its URN. */
  readonly urn: string;

  /** Its version. */
  readonly version: number;

  /** Its name, if it has one. */
  readonly name?: string;

  /** Its document, unless only versions were requested. */
  readonly doc?: Document;

  /**
   * In a preview: the names of incomplete members, with their sizes in bytes.
   * Strings are truncated, and other values omitted.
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

/** A change to one entity. */
export interface ChangeRecord {
  /** What happened. */
  readonly type: string;

  /** The entity's name, or its uuid if it has none. */
  readonly key: string;

  /** Its URN. */
  readonly urn: string;

  /** The version of the write. */
  readonly version: number;

  /** For a put, the whole document as this write left it. */
  readonly document?: Document;

  /** Where to resume after this change. It is opaque. */
  readonly position: string;

  /**
   * The document before this write, if there was one. Without `change_images`,
   * only while the history has it.
   */
  readonly before?: Document;

  /**
   * With `change_images`, the id of the commit. In a namespace, ids sort in
   * commit order. The initial listing has none.
   */
  readonly transaction?: string;

  /**
   * How many changes that commit made in all collections of the namespace that
   * have `change_images`, whatever the filters.
   */
  readonly transaction_size?: number;

  /**
   * With `change_images`, whether this feed has no further change of the same
   * commit. True in the initial listing.
   */
  readonly ends_transaction?: boolean;
}

/** Where to read a change feed. */
export interface ChangesRequest {
  /** `start`, `now`, a time (RFC 3339), or a position from this feed. */
  readonly since: string;
}

/** The next changes to a collection. */
export interface ChangeBatch {
  /** The changes, in order for each entity. */
  readonly changes: readonly ChangeRecord[];

  /**
   * Where to resume after all of them. It also advances when there are none.
   */
  readonly position: string;

  /**
   * Whether every write that was acknowledged before the request is behind
   * `position`.
   */
  readonly caught_up: boolean;
}

/** A query to save. */
export interface QueryToSave {
  /** Its text. */
  readonly query: string;

  /** Its display title. Default: its name. */
  readonly title?: string;

  /** The initial values of its bind parameters. */
  readonly params?: Record<string, unknown>;

  /** Its preferred view. Default: a table. */
  readonly view?: QueryView;

  /**
   * Its language. In SQL, `params` has the value of `$name` under `name`.
   * Default: aql.
   */
  readonly language?: SavedQueryLanguage;

  /**
   * Fail with precondition_failed unless the saved query has this `version`; 0
   * requires that there is none.
   */
  readonly if_version?: number;
}

/** A saved query. */
export interface SavedQuery {
  /** Its name. */
  readonly name: string;

  /** Its display title. */
  readonly title: string;

  /** Its text. */
  readonly query: string;

  /** The initial values of its bind parameters. */
  readonly params: Record<string, unknown>;

  /** Its preferred view. */
  readonly view: string;

  /** Its language; absent for AQL. */
  readonly language?: string;

  /** When it was saved last. */
  readonly changed_at: string;

  /** It grows with every save. */
  readonly version?: number;

  /** The user who saved it under a custom role; absent if a writer saved it. */
  readonly owner?: string;
}

/** The result of a saved query. */
export interface SavedQueryRows {
  /** All its rows. */
  readonly results: readonly unknown[];

  /** Its warnings. */
  readonly warnings: readonly QueryWarning[];
}

/** A page of saved queries. */
export interface SavedQueryList {
  /** The queries, in the order of their names. */
  readonly items: readonly SavedQuery[];

  /** Where the next page begins; missing on the last. */
  readonly cursor?: string;
}

/** A query to export. */
export interface ExportRequest {
  /** The query. */
  readonly query: string;

  /** The values of its parameters. */
  readonly params?: Record<string, unknown>;

  /** The namespace of the collections. Default: `default`. */
  readonly namespace?: string;

  /** The format of the file. Default: ndjson. */
  readonly format?: ExportFormat;

  /**
   * The download's file name. Default: `export`, with the format as extension.
   */
  readonly file_name?: string;

  /** The CSV separator: a comma, semicolon, bar or tab. Default: a comma. */
  readonly separator?: string;

  /** The decimal mark in CSV. Default: a point. */
  readonly decimal?: string;

  /** The query's memory limit in bytes. */
  readonly memory_limit?: number;

  /**
   * The language of the query. In SQL, `params` has the value of `$name` under
   * `name`. Default: aql.
   */
  readonly language?: SavedQueryLanguage;
}

/** A single-use download of a query's rows. */
export interface FileExport {
  /** The URL path on the responding node. */
  readonly path: string;

  /** The full URL, with that node's endpoint. */
  readonly url: string;

  /** The download's file name. */
  readonly file_name: string;

  /** The id for `getExport` and `cancelExport`. */
  readonly export_id?: string;

  /** The id of the query, by which it is listed and stopped. */
  readonly query_id: string;

  /** The deadline for starting the download. */
  readonly expires_at: string;
}

/** The progress or the outcome of an export. */
export interface ExportStatus {
  /** Its id. */
  readonly export_id: string;

  /** `waiting`: its URL has not been fetched yet. */
  readonly state: string;

  /** How much of the file has been sent. */
  readonly bytes_sent: number;

  /** Why it failed. */
  readonly error?: string;

  /** Those of its query so far, if there are any. */
  readonly warnings?: readonly QueryWarning[];
}

/** The format of an export of stored rows. */
export interface CollectionExportRequest {
  /** The format of the file. Default: ndjson. */
  readonly format?: ExportFormat;

  /**
   * The download's file name. Default: the collection's name, with the format
   * as extension.
   */
  readonly file_name?: string;

  /** The CSV separator: a comma, semicolon, bar or tab. Default: a comma. */
  readonly separator?: string;

  /** The decimal mark in CSV. Default: a point. */
  readonly decimal?: string;
}

/** A single-use download of a collection. */
export interface CollectionExport {
  /** The URL path on the responding node. */
  readonly path: string;

  /** The full URL, with that node's endpoint. */
  readonly url: string;

  /** The download's file name. */
  readonly file_name: string;

  /** The id for `getExport` and `cancelExport`. */
  readonly export_id?: string;

  /** The deadline for starting the download. */
  readonly expires_at: string;

  /** What an import of the file would not restore. */
  readonly notes: readonly string[];
}

/** A file to import. */
export interface ImportToCreate {
  /** The file's name. */
  readonly file_name: string;

  /** Its size in bytes. An empty file is rejected unless that is allowed. */
  readonly size: number;

  /**
   * Whether a file without rows, such as the export of an empty collection, is
   * valid.
   */
  readonly allow_empty?: boolean;
}

/** A part of a file. */
export interface ImportPart {
  /** Which part it is, from 0. */
  readonly part: number;

  /**
   * Its bytes in base64: the import's part size, or the remainder for the last
   * part.
   */
  readonly data: string;
}

/** The options of `themis import`. Omitted ones are detected from the file. */
export interface ImportSettings {
  /**
   * The columns that form each document's key. Default: its `_key` or `_id`, or
   * else a uuid derived from the row.
   */
  readonly key?: readonly string[];

  /**
   * To create edges, the source column; `airports/origin` means that it holds
   * keys of airports.
   */
  readonly edge_from?: string;

  /** The target column of edges, in the same form. Both must be given. */
  readonly edge_to?: string;

  /** How to handle an existing key. By default the row is rejected. */
  readonly on_duplicate?: ImportDuplicates;

  /** Whether a new collection gets a schema with these columns and types. */
  readonly table?: boolean;

  /**
   * The model of a new collection. Default: graph for edges, timeseries for
   * points, relational for a table, else document.
   */
  readonly model?: Model;

  /** Whether to reject malformed rows without asking. */
  readonly reject_faulty?: boolean;

  /** The file format, if name and content are ambiguous. */
  readonly format?: ImportFormat;

  /** The text encoding, such as cp1250 or shift_jis. */
  readonly encoding?: string;

  /** The cell separator; the word tab for a tab. */
  readonly separator?: string;

  /** The header row, from 1; 0 if there is none. */
  readonly header?: number;

  /** The last row to import. */
  readonly last_row?: number;

  /** The decimal mark, a point or a comma. */
  readonly decimal?: string;

  /**
   * The order in dates such as 1/2/2024: `day-first`, `month-first` or
   * `year-first`.
   */
  readonly dates?: string;

  /** Column types by name: text, number, fraction, boolean, date or json. */
  readonly types?: Record<string, unknown>;

  /** Null markers, besides empty cells. */
  readonly nulls?: readonly string[];

  /** The sheet of a workbook. */
  readonly sheet?: string;

  /** The member of a JSON object that has the records. */
  readonly records?: string;

  /**
   * Whether to load a new collection as sorted files, without change events,
   * and give it its name only when it is complete. It needs the role admin.
   */
  readonly staged?: boolean;
}

/** The options of a preview. */
export interface ImportToPreview {
  /** The parsing options. */
  readonly options?: ImportSettings;
}

/** The target and options of a load. */
export interface ImportToStart {
  /** The target collection; it is created if missing. */
  readonly collection: string;

  /** Its namespace. Default: `default`. */
  readonly namespace?: string;

  /** The parsing and loading options. A preview's options are not reused. */
  readonly options?: ImportSettings;
}

/** One interpretation, and the option that selects it. */
export interface ImportChoice {
  /** Its human-readable effect. */
  readonly meaning: string;

  /** The member of the options to set, such as `dates` or `last_row`. */
  readonly option: string;

  /**
   * What to set it to. For `types` an object and for `nulls` a list, to be
   * added to what the option has.
   */
  readonly value: unknown;
}

/** An ambiguity in a file. */
export interface ImportQuestion {
  /** A human-readable question. */
  readonly text: string;

  /** The possible interpretations. */
  readonly choices: readonly ImportChoice[];
}

/** A value of a column, cut to 200 characters. */
export interface ImportExample {
  /** The value in the file. */
  readonly written: string;

  /** The stored value: a string as is, anything else as JSON. */
  readonly stored: string;
}

/** The inferred mapping of a column. */
export interface ImportColumn {
  /** The name of the member. */
  readonly name: string;

  /** Its human-readable type, such as text, number or date. */
  readonly type: string;

  /** Up to three of its values. */
  readonly examples: readonly ImportExample[];

  /** Notes on the column. */
  readonly notes: readonly string[];
}

/** A rejected row. */
export interface RejectedRow {
  /** Its row number, as in a spreadsheet. */
  readonly row: number;

  /** A human-readable reason. */
  readonly reason: string;

  /** What it holds, in JSON, cut to 1,000 characters. */
  readonly record: string;
}

/** The preview of an import. */
export interface ImportPreview {
  /**
   * A human-readable description of the file, such as its encoding and
   * separator.
   */
  readonly about: string;

  /** How many rows it has, faulty ones included. */
  readonly rows: number;

  /**
   * The members of its documents, 2,000 at most; of JSON, those of the first
   * 1,000 records.
   */
  readonly columns: readonly ImportColumn[];

  /** What was skipped or assumed. */
  readonly notes: readonly string[];

  /** How many rows will be rejected, whatever the collection holds. */
  readonly faulty: number;

  /** The first 20 of them. */
  readonly faulty_rows: readonly RejectedRow[];
}

/** The progress of an import. */
export interface ImportProgress {
  /** The fraction of the file that is processed. */
  readonly share: number;

  /** How many rows were stored. */
  readonly written: number;

  /** How many were already stored. */
  readonly unchanged: number;

  /** How many were skipped because their keys exist. */
  readonly skipped: number;

  /** How many were rejected. */
  readonly rejected: number;

  /** The first 20 of those. */
  readonly rejected_rows: readonly RejectedRow[];

  /** What was skipped or assumed. */
  readonly notes: readonly string[];
}

/** A file import. */
export interface FileImport {
  /** Its id. */
  readonly import_id: string;

  /** The file's name. */
  readonly file_name: string;

  /** How many bytes it has. */
  readonly size: number;

  /** How many bytes each part but the last has. */
  readonly part_bytes: number;

  /** How many parts there are. */
  readonly parts: number;

  /** How many parts were received. */
  readonly parts_received: number;

  /** Its state. */
  readonly state: string;

  /**
   * The ambiguities to resolve if it is `unclear`. Answers may raise further
   * questions.
   */
  readonly questions: readonly ImportQuestion[];

  /** The result of a successful preview. */
  readonly preview?: ImportPreview;

  /** Row counts, once loading has begun. */
  readonly progress?: ImportProgress;

  /** A human-readable reason if it has `failed`. */
  readonly error?: string;
}

/** A page of rejected rows. */
export interface RejectList {
  /** The rows, in the order of the file. */
  readonly items: readonly RejectedRow[];

  /** Where the next page begins; missing on the last. */
  readonly cursor?: string;
}

/**
 * What a collection is to be. What is omitted stays as it is, also within
 * `schema`. But with `model`, `options` and `indexes` it is a whole definition,
 * and gets only the constraints that `schema` lists.
 */
export interface CollectionChange {
  /** Its name. */
  readonly name: string;

  /** Its model. With it a missing collection is created. */
  readonly model?: Model;

  /** The options to set. */
  readonly options?: CollectionOptionsChange;

  /**
   * Its schema, which all documents must satisfy. Unless the change is lenient,
   * those that do not get its defaults, and only then does it require them.
   */
  readonly schema?: CollectionSchemaChange;

  /** Whether to drop its schema. Default: false. */
  readonly drop_schema?: boolean;

  /**
   * All its indexes. Those that foreign keys and graphs need are kept or added.
   */
  readonly indexes?: readonly IndexCreate[];

  /** Whether to drop it with its data, if it exists. Default: false. */
  readonly drop?: boolean;

  /**
   * Whether it is new, with the documents that are written to a staging
   * collection. Default: false.
   */
  readonly load?: boolean;

  /**
   * With `load`: whether it may replace an existing collection. Default: false.
   */
  readonly replace?: boolean;
}

/** An edge collection of a graph, with its source and target collections. */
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

  /**
   * Whether both ends of each edge must exist in the collections of its
   * definition. Deleting a vertex then deletes its edges. Indexes on `_from`
   * and `_to` are created, and existing edges are validated in the background.
   * Default: false.
   */
  readonly integrity?: boolean;
}

/** The wanted definitions. Other collections and graphs stay as they are. */
export interface SchemaChangeRequest {
  /** The collections to create, change, replace or drop. */
  readonly collections?: readonly CollectionChange[];

  /** The graphs to create or replace. Their missing collections are created. */
  readonly graphs?: readonly GraphCreate[];

  /** The graphs to drop, if they exist. */
  readonly drop_graphs?: readonly string[];

  /** What the change is for. */
  readonly label?: string;

  /**
   * Whether an index, a constraint or a graph that is refused or violated is
   * left out, and listed in `violations`. A violated primary key fails the
   * change all the same. Default: false.
   */
  readonly lenient?: boolean;
}

/** Where the documents of a new collection are written. */
export interface StagingCollection {
  /** The name that it will get. */
  readonly collection: string;

  /** Its name until then. */
  readonly name: string;
}

/** A definition that is refused, or that documents violate. */
export interface ConstraintViolation {
  /** Its collection; empty for a refused graph. */
  readonly collection: string;

  /** `schema`, `primary_key`, `check`, `foreign_key`, `index` or `graph`. */
  readonly kind: string;

  /** Its name; empty for a schema and a primary key. */
  readonly name: string;

  /** What is wrong. */
  readonly detail: string;

  /**
   * How many documents violate it; 0 if it is refused. The build of a unique
   * index stops at ten duplicate values.
   */
  readonly count: number;

  /** The keys of up to ten of them. */
  readonly keys: readonly string[];
}

/** A change of several collections and graphs. */
export interface SchemaChange {
  /** Its id, and that of its job. */
  readonly change_id: string;

  /** What it is for. */
  readonly label: string;

  /**
   * From `finishing` on it is published, and cannot be canceled. `discarding`
   * leads to `failed` or `canceled`.
   */
  readonly state: string;

  /** While it is `loading`, the collections to write to. */
  readonly staging: readonly StagingCollection[];

  /** Why it has failed, or what a lenient change has left out. */
  readonly violations: readonly ConstraintViolation[];

  /** Why it has ended early. */
  readonly error?: string;
}

/** A page of schema changes. */
export interface SchemaChangeList {
  /** The changes. */
  readonly items: readonly SchemaChange[];

  /** The cursor of the next page; missing on the last. */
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

  /** True if the ends of its edges must exist; otherwise missing. */
  readonly integrity?: boolean;

  /**
   * From getGraph, with integrity. `checking`: the edges from before the graph
   * are being validated. `valid`: all edges have their ends. `violated`: some
   * do not. `withheld`: the caller's roles hide data of the graph.
   */
  readonly state?: string;

  /** With `state`, how many edges are known to lack an end. */
  readonly violations?: number;

  /** The first 100 of them. */
  readonly violating?: readonly string[];

  /**
   * What is wrong with those now; fewer if they are large or have been
   * corrected. Missing if `violating` is empty.
   */
  readonly violating_documents?: readonly ViolatingDocument[];
}

/** A page of graphs. */
export interface GraphList {
  /** The graphs, in the order of their names. */
  readonly items: readonly Graph[];

  /** Where the next page begins; missing on the last. */
  readonly cursor?: string;
}

/** A nearest-neighbor search. */
export interface VectorSearch {
  /** The vector. */
  readonly embedding: readonly number[];

  /** The maximum number of results. Default: 10. */
  readonly k?: number;

  /**
   * A metadata filter: values by name or path (`address.city`), or comparisons
   * such as `{"year": {"$gte": 2020}}` with `$eq`, `$ne`, `$gt`, `$gte`, `$lt`,
   * `$lte`, `$in` and `$nin`. Ranges match only values of the bound's type.
   * `$and` and `$or` combine arrays of filters; `$not` negates a filter or
   * comparisons. At most 256 comparisons, nested 16 deep. The manual's page
   * "Find and update" lists further operators for arrays and strings.
   */
  readonly filter?: Record<string, unknown>;

  /** The collection to search. Default: all collections of model vector. */
  readonly collection?: string;

  /** The attribute that has the vectors. Default: `embedding`. */
  readonly attribute?: string;

  /** The similarity metric. Default: cosine. */
  readonly metric?: VectorMetric;

  /**
   * The target mean recall; 1 is exact. Default: 0.95. Up to some tens of
   * thousands of vectors, the search is always exact.
   */
  readonly recall?: number;

  /**
   * A full-text query for hybrid search. Vector and BM25 results are merged by
   * reciprocal rank fusion: the score is the sum of 1 / (60 + rank) over both
   * lists.
   */
  readonly text?: string;

  /** The attribute for the full-text search. Default: `text`. */
  readonly text_attribute?: string;

  /** The full-text analyzer, such as `text_de`. Default: `text_en`. */
  readonly analyzer?: string;

  /** The collection's namespace. Default: `default`. */
  readonly namespace?: string;

  /**
   * Several attributes for the full-text search, instead of `text_attribute`.
   * Their BM25 scores are added.
   */
  readonly text_attributes?: readonly string[];

  /** How the filter matches arrays. Default: elements. */
  readonly array_matching?: ArrayMatching;
}

/** A match of a vector search. */
export interface VectorMatch {
  /** Its uuid. */
  readonly uuid: string;

  /** Its similarity score. */
  readonly score: number;

  /** Its URN. */
  readonly urn: string;

  /** The document as AQL returns it, without the vector. */
  readonly doc: Record<string, unknown>;

  /** Its name, or its uuid if it has none. */
  readonly key?: string;
}

/** The result of a vector search. */
export interface VectorMatches {
  /** The nearest first. */
  readonly results: readonly VectorMatch[];
}

/** InfluxDB's health check response. */
export interface InfluxdbHealth {
  /** Always `influxdb`. */
  readonly name: string;

  /** Always `pass`. */
  readonly status: string;

  /** The release of InfluxDB whose write API is served. */
  readonly version: string;
}

/** InfluxDB's response to a statement. */
export interface InfluxdbResults {
  /** One result. */
  readonly results: readonly Record<string, unknown>[];
}

/** InfluxDB's response to a verbose ping. */
export interface InfluxdbVersion {
  /** The release of InfluxDB whose write API is served. */
  readonly version: string;
}

/** Points of one series, in columns. */
export interface SeriesToAppend {
  /** The tags that identify the series. Default: the series without tags. */
  readonly tags?: Record<string, unknown>;

  /** The time of each point. */
  readonly time: readonly unknown[];

  /** What to add to each time, as in a series that was read. */
  readonly time_fraction?: readonly number[];

  /**
   * For each field, an array with one value per time: numbers, strings or
   * booleans, and null for none.
   */
  readonly values: Record<string, unknown>;

  /**
   * The fields in which the strings `Infinity` and `-Infinity` stand for those
   * numbers.
   */
  readonly infinite_fields?: readonly string[];
}

/** Points of some series of a collection. */
export interface PointsToAppend {
  /** A collection of model timeseries. */
  readonly collection: string;

  /** The series with their points. */
  readonly series: readonly SeriesToAppend[];

  /** The unit of numeric times. Default: ms. */
  readonly unit?: TimeUnit;

  /** The collection's namespace. Default: `default`. */
  readonly namespace?: string;
}

/** What was appended. */
export interface PointsAppended {
  /** How many points. */
  readonly points: number;
}

/** The series, time range and aggregates. */
export interface PointsQuery {
  /** A collection of model timeseries. */
  readonly collection: string;

  /**
   * The tags that series must have, each with a string or an array of allowed
   * strings. Default: all series.
   */
  readonly tags?: Record<string, unknown>;

  /**
   * The inclusive start: a number, an ISO 8601 string, or a relative time such
   * as `-1h`. Default: the first point.
   */
  readonly from?: unknown;

  /**
   * The exclusive end, in the same forms. By default all later points are
   * included.
   */
  readonly to?: unknown;

  /** The fields to return. Default: all. */
  readonly fields?: readonly string[];

  /**
   * The window length: `30s`, `5m`, `1h`, `1d`, `1w`, `1mo`, `1y`. Default: one
   * window for the whole range.
   */
  readonly every?: string;

  /**
   * The aggregates per field and window: `avg`, `min`, `max`, `sum`, `count`,
   * `first`, `last`, `stddev`, `rate`, `increase`, `delta`, or a percentile
   * like `p99`. `usage` becomes `usage_avg`. Default: raw points.
   */
  readonly aggregates?: readonly string[];

  /**
   * The value of empty windows: `null`, `previous`, `linear` or a number;
   * `previous` and `linear` look beyond `from` and `to`. By default empty
   * windows are omitted.
   */
  readonly fill?: unknown;

  /**
   * The tags to group series by; an empty array merges all series. Default: no
   * grouping.
   */
  readonly by?: readonly string[];

  /**
   * The time zone that windows align to, such as `Europe/Berlin`. Default: UTC.
   */
  readonly zone?: string;

  /** The unit of numeric times in request and response. Default: ms. */
  readonly unit?: TimeUnit;

  /** The collection's namespace. Default: `default`. */
  readonly namespace?: string;
}

/** The source, the windows, the target and the schedule. */
export interface DownsamplingRuleToCreate {
  /** A collection of model timeseries. */
  readonly collection: string;

  /** The target collection, a different one in the same namespace. */
  readonly into: string;

  /** The window length: `5m`, `1h`, `1d`. */
  readonly every: string;

  /**
   * The aggregates to store per field and window: `avg`, `min`, `max`, `sum`,
   * `count`, `first`, `last`, `stddev`, or a percentile like `p99`. `usage`
   * becomes `usage_avg`.
   */
  readonly aggregates: readonly string[];

  /** The tags to group series by. Default: no grouping. */
  readonly by?: readonly string[];

  /** The time zone that windows align to. Default: UTC. */
  readonly zone?: string;

  /**
   * The seconds between runs. Default: the window length, but at least a minute
   * and at most an hour.
   */
  readonly interval_s?: number;
}

/** A downsampling rule and its state. */
export interface DownsamplingRule {
  /** Its source. */
  readonly collection: string;

  /** Its target, which identifies it. */
  readonly into: string;

  /** The window length. */
  readonly every: string;

  /** The aggregates that it stores. */
  readonly aggregates: readonly string[];

  /** The tags that it groups series by; missing if it does not group them. */
  readonly by?: readonly string[];

  /** The time zone that windows align to. */
  readonly zone: string;

  /** The seconds between runs. */
  readonly interval_s: number;

  /** The id of its running or last job. */
  readonly job_id: string;

  /** When it was created. */
  readonly created_at: string;

  /** When its last run began; missing before the first. */
  readonly last_run_at?: string;

  /**
   * The target reflects all points that were written at least this many seconds
   * ago. Missing until a run has finished.
   */
  readonly lag_s?: number;

  /** What went wrong in its last run; missing once a run has succeeded. */
  readonly last_error?: string;
}

/** A page of downsampling rules. */
export interface DownsamplingRuleList {
  /** The rules, in the order of their targets. */
  readonly items: readonly DownsamplingRule[];

  /** Where the next page begins; missing on the last. */
  readonly cursor?: string;
}

/** The source, the windows and the target. */
export interface PointsDownsampling {
  /** A collection of model timeseries. */
  readonly collection: string;

  /** The target collection, a different one in the same namespace. */
  readonly into: string;

  /** The window length: `5m`, `1h`, `1d`. */
  readonly every: string;

  /**
   * The aggregates to store per field and window: `avg`, `min`, `max`, `sum`,
   * `count`, `first`, `last`, `stddev`, or a percentile like `p99`. `usage`
   * becomes `usage_avg`.
   */
  readonly aggregates: readonly string[];

  /**
   * A time in the first window: milliseconds, an ISO 8601 string, or a relative
   * time such as `-1h`. Default: the first point.
   */
  readonly from?: unknown;

  /**
   * A time in the window after the last, in the same forms. By default all
   * later points are included.
   */
  readonly to?: unknown;

  /** The tags to group series by. Default: no grouping. */
  readonly by?: readonly string[];

  /** The time zone that windows align to. Default: UTC. */
  readonly zone?: string;

  /** The namespace of the collections. Default: `default`. */
  readonly namespace?: string;
}

/** Points of one series, in columns. */
export interface SeriesFound {
  /** The tags of the series. */
  readonly tags: Record<string, unknown>;

  /**
   * The time of each point, or the start of its window; ascending. The SDKs add
   * `time_fraction` to it, and keep all digits.
   */
  readonly time: readonly number[];

  /** For each field, an array with one value per time, and null for none. */
  readonly values: Record<string, unknown>;

  /** What each time has beyond the whole number in `time`, if any has more. */
  readonly time_fraction?: readonly number[];

  /**
   * With the unit `ns`, the exact times as strings, because they overflow many
   * JSON parsers; `time` then has milliseconds. The Python SDK puts them into
   * `time` as integers.
   */
  readonly time_ns?: readonly string[];

  /**
   * The numeric fields with infinite values, which `values` holds as the
   * strings `Infinity` and `-Infinity`. The Python SDK converts them to floats.
   */
  readonly infinite_fields?: readonly string[];
}

/** The verification result. */
export interface PointsFound {
  /** The series that have points, each once. */
  readonly series: readonly SeriesFound[];
}

/** The start, depth and edges to follow. */
export interface GraphTraversal {
  /**
   * The entity to begin at: its URN, or its collection and key as in
   * `airports/JFK`.
   */
  readonly start: string;

  /** The maximum depth in edges. Default: 3. */
  readonly max_depth?: number;

  /**
   * The collection of the edges to follow. Default: all collections of model
   * graph in the namespace.
   */
  readonly edge_type?: string;

  /** The minimum depth in edges. Default: 1. */
  readonly min_depth?: number;

  /** How edges are followed. Default: outbound. */
  readonly direction?: EdgeDirection;

  /**
   * The maximum number of entities. Default: all; more than 100,000 is an
   * error.
   */
  readonly limit?: number;

  /**
   * Whether to return ids such as `airports/JFK` instead of URNs. Default:
   * false.
   */
  readonly ids?: boolean;

  /**
   * The namespace of the collections, unless `start` is a URN in another.
   * Default: `default`.
   */
  readonly namespace?: string;
}

/** The result of a traversal. */
export interface GraphNodes {
  /** The entities, the nearest first. */
  readonly nodes: readonly string[];
}

/** A path search between two entities. */
export interface GraphPathSearch {
  /**
   * Where the paths begin: a URN, or a collection and a key as in
   * `airports/JFK`.
   */
  readonly start: string;

  /** Where they end, likewise. */
  readonly target: string;

  /** The maximum number of paths. Default: 1. */
  readonly k?: number;

  /**
   * The edge attribute whose sum is minimized; an edge without it weighs 1. By
   * default the number of edges is minimized.
   */
  readonly weight?: string;

  /**
   * The collection of the edges to follow. Default: all collections of model
   * graph in the namespace.
   */
  readonly edge_type?: string;

  /** How edges are followed. Default: outbound. */
  readonly direction?: EdgeDirection;

  /**
   * The namespace of the collections, unless `start` is a URN in another.
   * Default: `default`.
   */
  readonly namespace?: string;
}

/** A path from one entity to another. */
export interface GraphPath {
  /** The URNs of the entities, from the start to the target. */
  readonly nodes: readonly string[];

  /** The URNs of the edges between them. */
  readonly edges: readonly string[];

  /** The total weight of its edges; without a `weight`, their number. */
  readonly weight: number;

  /** The entities by collection and key, as in `airports/JFK`. */
  readonly node_ids?: readonly string[];

  /** The edges by collection and key, likewise. */
  readonly edge_ids?: readonly string[];
}

/** Paths. */
export interface GraphPathList {
  /** The paths, the best first. */
  readonly paths: readonly GraphPath[];
}

/**
 * The options of a SQL statement; omitted ones follow the server's
 * configuration.
 */
export interface SqlOptions {
  /** The limit on execution time in milliseconds. */
  readonly max_runtime_ms?: number;

  /** The memory limit in bytes. */
  readonly memory_limit?: number;

  /** The read consistency level, as for entities. Default: strong. */
  readonly consistency?: ReadLevel;

  /**
   * With bounded consistency, how far behind a replica may be, in milliseconds.
   * Default: 5000.
   */
  readonly max_lag_ms?: number;

  /** The cursor's idle timeout in seconds. Default: 60. */
  readonly idle_ttl_s?: number;
}

/** A SQL statement. */
export interface SqlRequest {
  /** One SELECT. */
  readonly query: string;

  /**
   * Its parameters: an array for `$1` or `?`, or an object for `$name`. A
   * fraction of up to 15 digits is a DECIMAL, and a longer one a DOUBLE if that
   * keeps its digits; an array is a list; an object is JSON text.
   */
  readonly params?: unknown;

  /**
   * The types of parameters, by name or by position from 1: double, decimal,
   * date, time, timestamp, interval, uuid, blob or json. Times are in ISO 8601,
   * a timestamp with an offset is a TIMESTAMPTZ, an interval is in seconds, and
   * a blob is in base64. That of an array is the type of its items, except for
   * json.
   */
  readonly param_types?: Record<string, unknown>;

  /** The namespace of the collections. Default: `default`. */
  readonly namespace?: string;

  /** The maximum number of rows per response. Default: 1000. */
  readonly batch_size?: number;

  /**
   * An id by which the query can be stopped before its first response. By
   * default the server generates one.
   */
  readonly query_id?: string;

  /** The form of the rows. Default: json. */
  readonly format?: SqlFormat;

  /** Its execution options. */
  readonly options?: SqlOptions;
}

/** A column of the result of a SQL statement. */
export interface SqlColumn {
  /** Its name. A repeated name gets a suffix: `id`, `id_1`. */
  readonly name: string;

  /** Its type in DuckDB's spelling, such as `DECIMAL(12,2)`. */
  readonly type: string;
}

/** Rows in the Arrow IPC streaming format. */
export interface ArrowBatch {
  /** How many rows it has. */
  readonly rows: number;

  /**
   * The next part of the stream, in base64. The parts of all responses together
   * are one stream.
   */
  readonly data: string;
}

/** A request for the next rows of a query. */
export interface QueryNext {
  /**
   * How many rows the caller has received. If the last response started there,
   * it is repeated. By default the next rows are returned.
   */
  readonly after?: number;

  /** The maximum number of rows per response. Default: unchanged. */
  readonly batch_size?: number;
}

/** An index that a step of a plan does not use. */
export interface UnusedIndex {
  /** Its name. */
  readonly index: string;

  /** Why not, as a phrase that follows its name. */
  readonly reason: string;
}

/** A step of a plan. */
export interface QueryStep {
  /** Its number, from 1. */
  readonly id: number;

  /** How deep it is nested. */
  readonly depth: number;

  /** Its AQL operation. */
  readonly operation: string;

  /** Its arguments, as AQL. */
  readonly text: string;

  /** Its execution strategy; may be empty. */
  readonly note: string;

  /** The estimated number of rows, if known. */
  readonly rows_estimated?: number;

  /** The actual number of rows, if profiled. */
  readonly rows?: number;

  /** Its time in seconds, including the steps below it, if profiled. */
  readonly time_s?: number;

  /**
   * True if the plan scans a whole collection, using no key or index; otherwise
   * absent.
   */
  readonly full_scan?: boolean;

  /**
   * The indexes of its collection that it does not use; absent if there are
   * none.
   */
  readonly unused_indexes?: readonly UnusedIndex[];

  /**
   * What ran instead of the planned strategy, on any node, if profiled; absent
   * if it ran as planned.
   */
  readonly runtime_changes?: readonly string[];
}

/** A collection that a query uses. */
export interface QueryCollection {
  /** Its name. */
  readonly name: string;

  /** How the query accesses it. */
  readonly access: string;
}

/** A persistent index that would serve a query. */
export interface IndexSuggestion {
  /** The collection to index. */
  readonly collection: string;

  /** The fields of the index, in order. */
  readonly fields: readonly string[];
}

/** What would let a query contact fewer shards. */
export interface RoutingSuggestion {
  /**
   * The indexes to create with the scope `global`. They route strong queries,
   * and make writes cost more.
   */
  readonly global_indexes: readonly IndexSuggestion[];

  /**
   * Whether to convert the namespace to the placement `colocated`, since no
   * index would route the query.
   */
  readonly colocation: boolean;
}

/** The attributes of a query's rows, as far as its text tells them. */
export interface QueryRowShape {
  /** Those that it names. */
  readonly attributes: readonly string[];

  /**
   * The rows also have the attributes of the documents of these collections.
   */
  readonly collections: readonly string[];

  /** The attributes of those documents that it removes. */
  readonly omitted: readonly string[];
}

/** A query's execution plan. */
export interface QueryPlan {
  /** The human-readable plan, one step per line. */
  readonly text: string;

  /**
   * The steps in pipeline order; a subquery's steps are nested deeper, before
   * the step that uses them.
   */
  readonly steps: readonly QueryStep[];

  /** The rules that changed the plan. */
  readonly rules: readonly string[];

  /** The collections read and written. */
  readonly collections: readonly QueryCollection[];

  /** Warnings from planning. */
  readonly warnings: readonly QueryWarning[];

  /**
   * The expected routing. Keys that depend on the data are assumed to be in
   * different shards.
   */
  readonly routing?: QueryRouting;

  /**
   * Indexes that the query would use instead of scanning; absent if there are
   * none.
   */
  readonly suggested_indexes?: readonly IndexSuggestion[];

  /**
   * Present if the query asks many shards for few documents, and that has a
   * remedy.
   */
  readonly suggested_routing?: RoutingSuggestion;

  /** Present if the rows of a query are known to be objects. */
  readonly row_shape?: QueryRowShape;
}

/** A query's warnings, statistics and profile so far. */
export interface QueryExtra {
  /** The warnings, in order of occurrence. */
  readonly warnings: readonly QueryWarning[];

  /** Its execution statistics. */
  readonly stats: QueryStats;

  /** The plan with per-step measurements, if profiling was requested. */
  readonly plan?: QueryPlan;
}

/** Rows of a query. */
export interface QueryResult {
  /** The id of the query. */
  readonly query_id: string;

  /** The rows, each any JSON value. */
  readonly results: readonly unknown[];

  /** The cursor for the next rows; missing in the last response. */
  readonly cursor?: string;

  /** The total number of rows, if requested. */
  readonly count?: number;

  /** Warnings, statistics and the profile. */
  readonly extra: QueryExtra;

  /**
   * Only in the first response of a statement in a transaction that may write.
   */
  readonly transaction?: TransactionEffects;

  /**
   * For a `find` with `limit`, the `after` of the next page; missing on the
   * last page.
   */
  readonly next?: string;

  /** For SQL, the columns in their order. */
  readonly columns?: readonly SqlColumn[];

  /** For SQL in the format `arrow`, the rows; `results` is then empty. */
  readonly arrow?: ArrowBatch;
}

/** A running or finished query. */
export interface QueryInfo {
  /** Its id. */
  readonly query_id: string;

  /** The node that runs it. */
  readonly node_id: string;

  /** Its namespace. */
  readonly namespace: string;

  /**
   * Its text, cut after 4,096 characters; empty for an operator. Values of
   * parameters are never shown.
   */
  readonly query: string;

  /** The language of its text; absent for AQL. */
  readonly language?: string;

  /** When it began (RFC 3339). */
  readonly started_at: string;

  /** How many seconds ago that was, or how long it took. */
  readonly running_s: number;

  /** Its state; an idle query waits for its rows to be fetched. */
  readonly state: string;

  /** How many rows it has returned. */
  readonly rows: number;
}

/** The slow executions of one normalized statement in one namespace. */
export interface SlowStatement {
  /** Its namespace. */
  readonly namespace: string;

  /**
   * Its text with `?` for each value, cut after 4,096 characters; empty for an
   * operator.
   */
  readonly statement: string;

  /** How many executions were slow. */
  readonly calls: number;

  /** How many seconds they took in all. */
  readonly total_s: number;

  /** How many rows they returned. */
  readonly rows: number;

  /**
   * How many documents they scanned or looked up, as of the last batch of each.
   */
  readonly documents_read: number;

  /** Documents read per row returned; per call, if there were no rows. */
  readonly documents_per_row: number;

  /** When the latest began (RFC 3339). */
  readonly last_started_at: string;

  /** The execution that took longest. */
  readonly slowest: QueryInfo;

  /** The missing indexes that would spare it a scan; empty for an operator. */
  readonly suggested_indexes: readonly IndexSuggestion[];

  /** As in its plan; absent for an operator. */
  readonly suggested_routing?: RoutingSuggestion;
}

/** Queries of several nodes. */
export interface QueryList {
  /** The queries. */
  readonly items: readonly QueryInfo[];

  /** The nodes that did not respond. */
  readonly missing: readonly string[];

  /**
   * For slow queries, their totals by statement since the nodes started; the
   * 200 with the most time, in that order.
   */
  readonly statements?: readonly SlowStatement[];
}

/**
 * The execution options of a detached query. It has the default consistency of
 * its namespace.
 */
export interface DetachedQueryOptions {
  /** The limit on execution time in milliseconds. Default: a day. */
  readonly max_runtime_ms?: number;

  /** The memory limit in bytes. */
  readonly memory_limit?: number;

  /** Whether a warning fails the query. */
  readonly fail_on_warning?: boolean;

  /**
   * Whether the query is one strictly serializable transaction. Default: false.
   */
  readonly atomic?: boolean;

  /**
   * Whether a statement of more than 10,000 documents or 8 MiB commits batch by
   * batch, at any size, if it has one operation whose writes are independent. A
   * failure then leaves the earlier batches written. Default: false.
   */
  readonly in_batches?: boolean;
}

/** A query to run detached. */
export interface DetachedQueryRequest {
  /** The AQL query. */
  readonly query: string;

  /** Its bind parameters. */
  readonly params?: Record<string, unknown>;

  /** The namespace of the collections. Default: `default`. */
  readonly namespace?: string;

  /** Its execution options. */
  readonly options?: DetachedQueryOptions;
}

/** The status of a detached query. */
export interface DetachedQuery {
  /** Its id. */
  readonly query_id: string;

  /** The node that runs it. */
  readonly node_id: string;

  /** Its namespace. */
  readonly namespace: string;

  /** Its text, cut after 4,096 characters. */
  readonly query: string;

  /** When it began (RFC 3339). */
  readonly started_at: string;

  /** For how many seconds it has run. */
  readonly running_s: number;

  /**
   * `unreachable`: its node does not respond, and may still run it. `lost`: its
   * node restarted or was removed before it recorded an outcome. In both states
   * the counts are lower bounds.
   */
  readonly state: string;

  /** How many documents it has read; an estimate until it has succeeded. */
  readonly documents_read: number;

  /** How many documents it has written. */
  readonly writes_executed: number;

  /** As in `QueryStats`, once it has succeeded. */
  readonly writes_cascaded?: number;

  /** Likewise. */
  readonly write_id?: string;

  /** How many rows it has produced. */
  readonly rows: number;

  /** Its warnings. */
  readonly warnings: readonly QueryWarning[];

  /** Why it has not succeeded. */
  readonly error?: ItemError;
}

/** What became of a query with an idempotency key. */
export interface SettledQuery {
  /**
   * `unknown`: it writes in batches, has begun, and has recorded no end. It may
   * still be running.
   */
  readonly state: string;

  /**
   * How many documents it wrote. Only a query with `in_batches` can abort after
   * some.
   */
  readonly writes_executed: number;

  /** How many other documents its foreign keys deleted or changed. */
  readonly writes_cascaded: number;
}

/** Detached queries of several nodes. */
export interface DetachedQueryList {
  /** The queries. */
  readonly items: readonly DetachedQuery[];

  /** The nodes that did not respond. */
  readonly missing: readonly string[];
}

/** A page of the rows of a detached query. */
export interface DetachedQueryRows {
  /** The rows, each any JSON value. */
  readonly items: readonly unknown[];

  /** Where the next page begins; missing on the last page. */
  readonly cursor?: string;
}

/** The result of stopping a query. */
export interface QueryStopped {
  /** Its id. */
  readonly query_id: string;

  /** Whether it was still running. */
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
  /** Its leading keyword. */
  readonly word: string;

  /** Its syntax, in one or more forms. */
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

  /** Its category. */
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

/** The keywords, operations and functions of AQL. */
export interface QueryLanguage {
  /** The reserved words, in upper case. */
  readonly keywords: readonly string[];

  /** The operations, in tutorial order. */
  readonly operations: readonly QueryOperation[];

  /** The functions, by name. */
  readonly functions: readonly QueryFunction[];
}

/** A piece of long-running work. */
export interface Job {
  /** Its id. That of a detached query is the id of the query. */
  readonly job_id: string;

  /**
   * `backup`, `cascade`, `conversion`, `copy`, `downsampling`, `import`,
   * `index_build`, `key_rotation`, `query`, `rebalance`, `repair`, `restore`,
   * `schema_change`, `undo` or `validation`. Later releases may add kinds.
   */
  readonly kind: string;

  /** What it works on. */
  readonly description?: string;

  /** Its tenant; missing for work on the cluster. */
  readonly namespace?: string;

  /** Its collection, if it has one. */
  readonly collection?: string;

  /** Who started an import, a query, a copy or an undo. */
  readonly user?: string;

  /** The node that runs it, or ran it last. */
  readonly node_id?: string;

  /** `canceling`: it is cleaning up, and will be `canceled` or `failed`. */
  readonly state: string;

  /** What it is doing or waiting for. */
  readonly phase?: string;

  /** How much of its work it has done. */
  readonly done: number;

  /** An estimate of all its work; missing if unknown. */
  readonly total?: number;

  /** What `done` and `total` count. */
  readonly unit?: string;

  /** An estimate of the seconds until its phase ends. */
  readonly eta_s?: number;

  /** Why it has ended early or, while it runs, why its last attempt failed. */
  readonly error?: string;

  /** What to know of the result, one note on each line. */
  readonly notes?: string;

  /** When it began (RFC 3339). */
  readonly started_at: string;

  /** When it last made progress or changed its state. */
  readonly advanced_at: string;

  /** When it ended. */
  readonly ended_at?: string;

  /**
   * What the caller may ask of it. A job that is about to end can still refuse.
   */
  readonly actions: readonly string[];
}

/** The documents that a write has changed in one collection. */
export interface WriteCounts {
  /** The collection. */
  readonly collection: string;

  /** How many were new. */
  readonly inserted: number;

  /** How many it replaced or patched. */
  readonly updated: number;

  /** How many it removed. */
  readonly deleted: number;
}

/** A statement, transaction or request that has changed documents. */
export interface HistoryWrite {
  /** Its id. */
  readonly write_id: string;

  /** When it made its first change. */
  readonly time: string;

  /**
   * Who sent it. Missing without a login, and for expiry and other work of the
   * cluster.
   */
  readonly user?: string;

  /**
   * The first 200 characters of its AQL, without comments, and with `?` for
   * each value and each attribute name in quotes. Otherwise its kind, such as
   * `transaction`, `import` or `expiry`. Missing for a write by key, and for a
   * write from before an upgrade to 0.9 was finalized.
   */
  readonly statement?: string;

  /** What it has changed in this namespace. */
  readonly collections: readonly WriteCounts[];

  /**
   * Whether the history has all of it. If not, it cannot be undone, and the
   * counts may be too low.
   */
  readonly complete: boolean;

  /**
   * Set if it has taken whole collections away or brought them back: `drop`,
   * `truncate`, `drop_namespace`, `schema_change`, `restore` or `undo`. Their
   * documents count as deleted or inserted. Later releases may add values.
   */
  readonly operation?: string;
}

/** A page of the writes in the history. */
export interface WritePage {
  /** The writes, newest first. */
  readonly items: readonly HistoryWrite[];

  /** Where the next page begins; missing on the last. */
  readonly next_page?: string;

  /** How far back the history reaches. Missing while it has lost nothing. */
  readonly complete_since?: string;
}

/** A document to erase from the history. */
export interface EraseRequest {
  /** Its collection. */
  readonly collection: string;

  /** Its name or uuid. */
  readonly key: string;
}

/** A drop to remove from the history. */
export interface PurgeRequest {
  /** The id of the drop, the truncate or the replacement. */
  readonly write_id: string;
}

/** The outcome of erasing a document or a drop from the history. */
export interface Erasure {
  /** Whether the history had something of it. */
  readonly found: boolean;
}

/** A write to take back. */
export interface UndoRequest {
  /** The id of the write. */
  readonly write_id: string;

  /**
   * Return what would be written and all conflicts, and start no job. Default:
   * false.
   */
  readonly dry_run?: boolean;

  /**
   * Go on despite conflicts, and report them. An attribute that has changed
   * again keeps its value; any other conflict leaves its whole document as it
   * is. Default: false.
   */
  readonly skip_conflicts?: boolean;

  /**
   * Commit batch by batch, as it must beyond the limits of a statement. Readers
   * see the states in between, in which all constraints hold. Default: false.
   */
  readonly in_batches?: boolean;

  /**
   * Another name for the one dropped collection or namespace that comes back.
   */
  readonly new_name?: string;
}

/** A time to return to, given by either `to` or `before`. */
export interface RevertRequest {
  /** A time (RFC 3339), with its offset. */
  readonly to?: string;

  /** The id of a write. */
  readonly before?: string;

  /**
   * The collections to set back. Default: all that have a history since then.
   */
  readonly collections?: readonly string[];

  /**
   * An AQL condition on `doc`. Only the documents that satisfy it now, or did
   * then, are set back.
   */
  readonly where?: string;

  /**
   * Return what would be written and all conflicts, and start no job. Default:
   * false.
   */
  readonly dry_run?: boolean;

  /**
   * Go on despite conflicts, and report them. An attribute that has changed
   * again keeps its value; any other conflict leaves its whole document as it
   * is. Default: false.
   */
  readonly skip_conflicts?: boolean;

  /**
   * Commit batch by batch, as it must beyond the limits of a statement. Readers
   * see the states in between, in which all constraints hold. Default: false.
   */
  readonly in_batches?: boolean;

  /**
   * Another name for the one dropped collection or namespace that comes back.
   */
  readonly new_name?: string;
}

/** An earlier state to copy, given by either `to` or `before`. */
export interface HistoryCopyRequest {
  /**
   * The name of the new namespace or, with `collection`, of the new collection.
   */
  readonly new_name: string;

  /** A time (RFC 3339), with its offset. */
  readonly to?: string;

  /** The id of a write. */
  readonly before?: string;

  /**
   * The collection to copy within its namespace. Default: all that have a
   * history since then.
   */
  readonly collection?: string;

  /**
   * An AQL condition on `doc`. Only the documents that satisfied it then are
   * copied.
   */
  readonly where?: string;
}

/** A copy from the history that has begun. */
export interface HistoryCopy {
  /** The id of the job. */
  readonly job_id: string;

  /** The time whose state is copied. */
  readonly restore_point: string;

  /** What the copy leaves out. The notes of the finished job have these too. */
  readonly notes: readonly string[];
}

/** The documents that an undo writes in one collection. */
export interface UndoCounts {
  /** Its name; `namespace/name` if it is in another namespace. */
  readonly collection: string;

  /** How many come back. */
  readonly inserted: number;

  /** How many change. */
  readonly updated: number;

  /** How many are removed. */
  readonly deleted: number;
}

/** Why a document cannot be set back, or not entirely. */
export interface UndoConflict {
  /** Its collection. */
  readonly collection: string;

  /** Its key; empty if the conflict is of the whole collection. */
  readonly key: string;

  /**
   * `changed`, `deleted` or `recreated` by a later write; `child`, `parent`,
   * `unique` or `schema` if it would violate a constraint; `expired` if a TTL
   * index would delete it at once; `exposed` if a role would see what it could
   * not read then; `erased` from the history. A dropped collection can have the
   * kinds `name` and `placement`. Later releases may add kinds.
   */
  readonly kind: string;

  /** The reason. */
  readonly detail: string;
}

/** A document that an undo would write. */
export interface UndoSample {
  /** Its collection. */
  readonly collection: string;

  /** Its key. */
  readonly key: string;

  /** The document now; missing if there is none. */
  readonly before?: Document;

  /** The document after the undo; missing if it would be deleted. */
  readonly after?: Document;
}

/** A collection that an undo brings back or drops. */
export interface MovedCollection {
  /** Its name. */
  readonly collection: string;

  /** How many documents it has, or series. */
  readonly documents: number;
}

/** An undo or a revert, or its preview. */
export interface Undo {
  /** `preview` for a dry run, and otherwise the state of the job. */
  // prettier-ignore
  readonly state: "preview" | "running" | "paused" | "canceling" | "done" | "failed" | "canceled";

  /** The id of the job. */
  readonly job_id?: string;

  /**
   * The id of its own writes, by which it can be undone; missing if it has
   * written nothing.
   */
  readonly write_id?: string;

  /** The time that a revert returns to. */
  readonly restore_point?: string;

  /**
   * What it has written. A preview has what it would write if it skipped the
   * conflicts.
   */
  readonly collections: readonly UndoCounts[];

  /** How many conflicts it has found. */
  readonly conflict_count: number;

  /** The first 20 of them. */
  readonly conflicts: readonly UndoConflict[];

  /** In a preview, up to five of the documents that it would write. */
  readonly samples: readonly UndoSample[];

  /**
   * The ids of earlier undos of the same write, unless those have been undone.
   */
  readonly undone_by: readonly string[];

  /** What else to know, such as the collections that a revert leaves out. */
  readonly notes: readonly string[];

  /** Why it has failed or, while it runs, why its last attempt did. */
  readonly error?: string;

  /** The dropped namespace that it brings back. */
  readonly restored_namespace?: string;

  /**
   * The dropped collections that it brings back. `collections` has what it then
   * writes in them.
   */
  readonly restored?: readonly MovedCollection[];

  /**
   * The collections that make way, or go again. The history retains them in
   * turn.
   */
  readonly dropped?: readonly MovedCollection[];
}

/** Jobs. */
export interface JobList {
  /** The jobs. */
  readonly items: readonly Job[];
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

  /** Its lifecycle state. leaving: its replicas are moving to other nodes. */
  readonly state: string;

  /** The version of its server. */
  readonly version: string;

  /**
   * healthy; degraded: serving, with a problem; down: silent for longer than
   * its lease.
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

/** The token table, as its differences from the ring. */
export interface PackedTokenTable {
  /** A digest of the table; it changes when a range moves. */
  readonly id: string;

  /**
   * The table in base64, as spec/vectors/ring.json defines it; missing if the
   * request named this id.
   */
  readonly packed?: string;
}

/** Nodes, shards and the token table. */
export interface Topology {
  /** Its epoch. */
  readonly epoch: number;

  /** The nodes, in the order of their ids. */
  readonly nodes: readonly Node[];

  /** The shards, in the order of their ids. */
  readonly shards: readonly Shard[];

  /** The cluster's id. */
  readonly cluster_id?: string;

  /**
   * The token table, sorted by token as unsigned numbers, which is also their
   * string order. Tokens are unique.
   */
  readonly tokens: readonly (readonly [string, string])[];

  /** Replaces `tokens` if the request asks for it. */
  readonly token_table?: PackedTokenTable;

  /**
   * True while every data node has a replica of every shard and serves strong
   * reads itself, so that clients should spread those like replica reads.
   * Otherwise missing.
   */
  readonly fully_replicated?: boolean;
}

/** The server's version and features. */
export interface VersionInfo {
  /** The version of the server. */
  readonly server: string;

  /** The version of this API, major.minor. */
  readonly api: string;

  /** Its features, in no particular order. */
  readonly features: readonly string[];
}

/** A successful health check. */
export interface Health {
  /** Always ok; anything else is a Problem. */
  readonly status: string;

  /** The id of the node's cluster, once known. */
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

  /** Whether key_count is known; missing means yes. */
  readonly key_count_known?: boolean;
}

/** A node that did not respond. */
export interface UnreachableNode {
  /** Its id. */
  readonly node_id: string;

  /**
   * Since when it has been unreachable from the responding node (RFC 3339);
   * missing if unknown.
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

/** A node's metrics history. */
export interface NodeHistory {
  /** The node. */
  readonly node_id: string;

  /** The end of each row's interval, in Unix milliseconds. */
  readonly timestamps: readonly number[];

  /**
   * For each metric, an array with one value per row, and null if unknown:
   * `requests_per_s`, `errors_per_s`, `p50_ms`, `p95_ms`, `p99_ms`,
   * `fsync_p99_ms`, `writes_waiting`, `queries`, `connections`, `cpu_cores`,
   * `rss_bytes`, `disk_free_bytes`, `event_loop_lag_p99_ms`, and `lag_entries`:
   * the largest lag of a reachable follower of a shard that the node leads
   * (null if there is no such follower).
   */
  readonly figures: Record<string, unknown>;
}

/** The metrics history of all nodes. */
export interface AdminHistory {
  /** The interval of a row in milliseconds. */
  readonly step_ms: number;

  /** The nodes that responded. */
  readonly nodes: readonly NodeHistory[];

  /** Nodes that did not respond. */
  readonly missing: readonly string[];
}

/** A point of a series. */
export interface Point {
  /** Milliseconds since 1970. */
  readonly timestamp: number;

  /** The value over the interval that ends there. */
  readonly value: number;
}

/** Metrics of one operation. */
export interface OperationFigures {
  /** The operationId. */
  readonly operation: string;

  /** Requests served. */
  readonly requests: number;

  /** Responses with a status of 500 or more. */
  readonly errors: number;

  /** The median latency in milliseconds. */
  readonly p50_ms: number;

  /** The 95th percentile in milliseconds. */
  readonly p95_ms: number;

  /** The 99th percentile in milliseconds. */
  readonly p99_ms: number;
}

/** Metrics for a dashboard. */
export interface AdminMetrics {
  /** The node that they describe. */
  readonly node_id?: string;

  /** When they were taken, in milliseconds since 1970. */
  readonly timestamp_ms: number;

  /** The interval between points in milliseconds. */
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

  /** Storage engine metrics. */
  readonly storage: Figures;

  /** Metrics of the Raft groups on this node. */
  readonly raft: Figures;

  /** Process metrics. */
  readonly process: Figures;

  /** The history requested by `span` or `nodes`. */
  readonly history?: AdminHistory;
}

/** Counts by health. */
export interface HealthCounts {
  /** All of them. */
  readonly total: number;

  /** The healthy ones. */
  readonly healthy: number;

  /** Those that serve despite a problem. */
  readonly degraded: number;

  /** Those that do not serve. */
  readonly down: number;
}

/** Where topology and catalog are stored, and whether they are writable. */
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

  /** The desired members of its group; empty with etcd. */
  readonly members: readonly Replica[];
}

/** A problem, in words for an operator; do not parse them. */
export interface HealthFinding {
  /**
   * `failing`: requests fail now. `at_risk`: data or availability is less
   * protected. A `notice` does not affect the state.
   */
  readonly severity: string;

  /** What is wrong. */
  readonly problem: string;

  /** What to do; missing if the problem says so or passes by itself. */
  readonly remedy?: string;

  /** When the responding node noticed it, if that is known. */
  readonly since?: string;
}

/** What would follow from the loss of a rack or a datacenter. */
export interface DomainLoss {
  /** Whether every group would keep its quorum. */
  readonly survived: boolean;

  /** The loss in words, with what it would stop. */
  readonly description: string;
}

/**
 * The health of the cluster, from the nodes that answer the responding one. It
 * needs no quorum.
 */
export interface HealthReport {
  /**
   * `degraded`: requests are served, but something is at risk. `failing`: some
   * fail. `down`: no shard has a quorum.
   */
  readonly state: string;

  /** The state in a few sentences. */
  readonly summary: string;

  /** When the nodes were asked. */
  readonly checked_at: string;

  /** The problems, most severe first. */
  readonly findings: readonly HealthFinding[];

  /**
   * Which losses of racks and datacenters the cluster would survive; empty for
   * one node, and once a quorum is lost.
   */
  readonly losses: readonly DomainLoss[];
}

/**
 * A rack or a whole datacenter. The cluster survives its loss if `groups_lost`
 * is 0.
 */
export interface FailureDomain {
  /** The datacenter. */
  readonly datacenter: string;

  /** The rack; missing for the whole datacenter. */
  readonly rack?: string;

  /**
   * How many groups would have no majority without it and the nodes that are
   * down already.
   */
  readonly groups_lost: number;

  /** The first 100 of those groups. */
  readonly groups: readonly string[];
}

/**
 * A datacenter whose nodes hold non-voting copies of all shards, and can take
 * over from the primary.
 */
export interface StandbySite {
  /** The datacenter. */
  readonly datacenter: string;

  /** How many nodes it has. */
  readonly nodes: number;

  /**
   * Whether it could be promoted now: a majority of its nodes answers, and one
   * of them has all data.
   */
  readonly complete: boolean;

  /**
   * Its most current node has every write that was acknowledged this many
   * seconds ago; missing if none is known to have all data.
   */
  readonly lag_s?: number;
}

/** The state of the cluster. */
export interface ClusterStatus {
  /** Its name. */
  readonly cluster: string;

  /** The responding node. */
  readonly node_id: string;

  /** The epoch of the topology. */
  readonly epoch: number;

  /** The desired number of voters per shard. */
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
   * The shards, including `metadata`, whose replicas do not yet match the
   * desired placement.
   */
  readonly unsettled: readonly string[];

  /** What fails, what is at risk, and what to do. */
  readonly health?: HealthReport;

  /** Human-readable problems, most severe first; do not parse them. */
  readonly findings: readonly string[];

  /**
   * Past events that deserve attention, such as a repair of damaged data;
   * missing if there are none.
   */
  readonly notes?: readonly string[];

  /**
   * The nodes that the responding node cannot reach; missing if there are none.
   */
  readonly unreachable?: readonly UnreachableNode[];

  /**
   * The shards that own no keys until a rebalance gives them some; missing if
   * there are none.
   */
  readonly shards_without_keys?: readonly string[];

  /**
   * True while constraints are rebuilt and checked after a recovery from quorum
   * loss; otherwise missing.
   */
  readonly checking_constraints?: boolean;

  /**
   * What an operator should do although nothing is wrong, such as finalizing an
   * upgrade; missing if nothing.
   */
  readonly recommendations?: readonly string[];

  /**
   * What the loss of each datacenter and each rack with data nodes would stop.
   */
  readonly failure_domains?: readonly FailureDomain[];

  /** The only datacenter that holds voters; missing if all may. */
  readonly primary?: string;

  /**
   * The other datacenters with data nodes; missing if there is no primary, or
   * none.
   */
  readonly standby_sites?: readonly StandbySite[];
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

  /** Its lifecycle state. */
  readonly state: string;

  /** As the cluster sees it, by its registration. */
  readonly health: string;

  /** Why it is not healthy. */
  readonly reasons: readonly string[];

  /** The version of its server. */
  readonly version: string;

  /** Whether it responded to the node that served this request. */
  readonly reachable: boolean;

  /**
   * Since when it has been unreachable (RFC 3339); missing if it is reachable
   * or the time is unknown.
   */
  readonly unreachable_since?: string;

  /**
   * When it last repaired damaged data (RFC 3339); missing if it has not since
   * it started.
   */
  readonly repaired_at?: string;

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

/** A node's own report. */
export interface NodeDetails {
  /** How long it has been running. */
  readonly uptime_s: number;

  /** Its replicas, in the order of shard ids. */
  readonly groups: readonly NodeGroup[];
}

/** A node with its own report. */
export interface ClusterNodeDetail {
  /** The epoch of the topology. */
  readonly epoch: number;

  /** The node. */
  readonly node: ClusterNode;

  /** Its own report; missing if it did not respond. */
  readonly details?: NodeDetails;
}

/** A node whose state was changed. */
export interface NodeChanged {
  /** Its id. */
  readonly node_id: string;

  /** Its state now. */
  readonly state: string;

  /** The epoch of the topology that names this owner. */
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
   * Its current role: voter, learner, or none if it is not a member of the Raft
   * group. Taken from the topology if the leader did not respond.
   */
  readonly role: string;

  /** Its desired role; none: it is being removed. */
  readonly wanted: string;

  /**
   * Its Raft state; absent: its node responded and has no such replica (yet);
   * unreachable: its node did not respond.
   */
  readonly state: string;

  /** The highest log index known to match the leader's. */
  readonly match?: number;

  /** How many entries of the leader's log it does not have yet. */
  readonly lag_entries?: number;

  /**
   * The index of the last entry it has applied; missing if its node did not
   * respond.
   */
  readonly applied?: number;
}

/** A shard as an operator sees it. */
export interface ClusterShard {
  /** Its id. */
  readonly shard_id: string;

  /**
   * healthy: all replicas exist and respond; degraded: some do not; down: there
   * is no leader.
   */
  readonly health: string;

  /** The node that leads it, null while there is none. */
  readonly leader: string | null;

  /** The Raft term in which it leads; missing while there is no leader. */
  readonly leader_term?: number;

  /**
   * The index of the last committed entry; missing if the leader did not
   * respond.
   */
  readonly commit?: number;

  /**
   * Whether its replicas match the desired placement; missing if the leader did
   * not respond.
   */
  readonly settled?: boolean;

  /**
   * Its replicas, including those being added or removed, ordered by node id.
   */
  readonly replicas: readonly ReplicaStatus[];
}

/** The shards of the cluster. */
export interface ClusterShardList {
  /** The epoch of the topology. */
  readonly epoch: number;

  /** The shards, in the order of their ids. */
  readonly items: readonly ClusterShard[];

  /** The nodes that did not respond; missing if all did. */
  readonly unreachable?: readonly UnreachableNode[];
}

/** The target of a leadership transfer. */
export interface LeaderTransfer {
  /** The new leader. Default: the most current voter. */
  readonly target?: string;
}

/** The result of a leadership transfer. */
export interface LeaderTransferred {
  /** The shard. */
  readonly shard_id: string;

  /** The node that leads it. */
  readonly leader: string;

  /** The Raft term in which it leads. */
  readonly leader_term: number;
}

/** A replica move. */
export interface ReplicaReplacement {
  /** The node that holds the replica now. */
  readonly source: string;

  /** The target node. By default the cluster chooses. */
  readonly target?: string;

  /**
   * Proceed even if the shard has no leader to copy the data; false by default.
   * Only for a destroyed node: data that only it has is lost when it is
   * removed.
   */
  readonly force?: boolean;
}

/** A shard whose placement was changed. */
export interface ShardChanged {
  /** The shard. */
  readonly shard_id: string;

  /** The epoch of the topology that names this owner. */
  readonly epoch: number;

  /** The desired placement. */
  readonly replicas: readonly Replica[];
}

/** Shards to add. */
export interface ShardsAdd {
  /** How many; 1 by default. */
  readonly count?: number;

  /** The node to pin to. By default the cluster places the replicas. */
  readonly node_id?: string;

  /** The datacenter that `node_id` must be in, or in which to choose a node. */
  readonly datacenter?: string;
}

/** Where a shard belongs. */
export interface ShardPlacement {
  /** The node to pin to. By default the cluster places the replicas. */
  readonly node_id?: string;

  /** The datacenter that `node_id` must be in, or in which to choose a node. */
  readonly datacenter?: string;

  /**
   * Add and move nothing: the shard must already have a voter on the node.
   * False by default.
   */
  readonly adopt?: boolean;
}

/** A shard that was added or pinned. */
export interface PlacedShard {
  /** The shard. */
  readonly shard_id: string;

  /** The node that it is pinned to, or else that of its first replica. */
  readonly node_id: string;

  /** Whether it stays on that node. */
  readonly pinned: boolean;

  /** False if it existed before. */
  readonly created: boolean;
}

/** Shards that were added or pinned. */
export interface ShardsPlaced {
  /** The epoch of the topology that has them. */
  readonly epoch: number;

  /** The shards. */
  readonly items: readonly PlacedShard[];
}

/** How fast a rebalance moves data. */
export interface RebalancePace {
  /** The mode; `gradual` for a new rebalance by default. */
  readonly mode?: RebalanceMode;

  /**
   * The limit on the transfer rate of all moves together; 0 (the default) for
   * none.
   */
  readonly max_bytes_per_s?: number;
}

/** The pace of a new rebalance. */
export interface RebalanceOptions {
  /** The mode; `gradual` for a new rebalance by default. */
  readonly mode?: RebalanceMode;

  /**
   * The limit on the transfer rate of all moves together; 0 (the default) for
   * none.
   */
  readonly max_bytes_per_s?: number;

  /** Return the plan and change nothing; false by default. */
  readonly dry_run?: boolean;
}

/** A rebalance to start. */
export interface RebalanceRequest {
  /** What to even out; `size` by default. */
  readonly by?: RebalanceMeasure;

  /** The mode; `gradual` for a new rebalance by default. */
  readonly mode?: RebalanceMode;

  /**
   * The limit on the transfer rate of all moves together; 0 (the default) for
   * none.
   */
  readonly max_bytes_per_s?: number;

  /** Return the plan and change nothing; false by default. */
  readonly dry_run?: boolean;
}

/** A merge of two shards. */
export interface ShardMerge {
  /** The shard that remains. */
  readonly target: string;

  /** The mode; `gradual` for a new rebalance by default. */
  readonly mode?: RebalanceMode;

  /**
   * The limit on the transfer rate of all moves together; 0 (the default) for
   * none.
   */
  readonly max_bytes_per_s?: number;

  /** Return the plan and change nothing; false by default. */
  readonly dry_run?: boolean;
}

/** Where a colocated namespace goes. It needs `shard`, `dedicated` or both. */
export interface NamespaceMove {
  /** The destination. */
  readonly shard?: string;

  /**
   * Reserve the destination, which must own no other keys; without `shard`, one
   * is added. False by default.
   */
  readonly dedicated?: boolean;

  /** The mode; `gradual` for a new rebalance by default. */
  readonly mode?: RebalanceMode;

  /** The limit on the transfer rate; 0 (the default) for none. */
  readonly max_bytes_per_s?: number;

  /** Return the plan and change nothing; false by default. */
  readonly dry_run?: boolean;
}

/** The placement to convert a namespace to. */
export interface PlacementSetting {
  /** The new placement. */
  readonly placement: Placement;
}

/** The placement of a namespace, and its current or last conversion. */
export interface PlacementStatus {
  /** Its name. */
  readonly namespace: string;

  /** The placement in force. */
  readonly placement: string;

  /** Whether its shard is reserved for it. */
  readonly dedicated: boolean;

  /** Writes are accepted in `idle`, `done`, `failed` and `canceled`. */
  readonly state: string;

  /** How many of `total_entities` are copied. */
  readonly copied_entities: number;

  /** The documents, edges and series to copy; 0 until they are counted. */
  readonly total_entities: number;

  /** The shard of a colocated namespace. */
  readonly shard?: string;

  /** The placement that the conversion leads to. */
  readonly target?: string;

  /** Why the conversion failed, or what delays it. */
  readonly error?: string;

  /** When the conversion started. */
  readonly started_at?: string;

  /** When it ended. */
  readonly ended_at?: string;
}

/** A move of hash ranges from one shard to another. */
export interface RebalanceMove {
  /** The shard that gives. */
  readonly source: string;

  /** The shard that receives. */
  readonly target: string;

  /** How far it is. */
  readonly state: string;

  /** The step of a running move, for display. */
  readonly phase?: string;

  /** Why a pending move cannot start yet. */
  readonly waiting_for?: string;

  /** Why it failed. */
  readonly error?: string;

  /** The fraction of all key hashes that it moves. */
  readonly share: number;

  /** What it has copied so far. */
  readonly copied_bytes: number;

  /** An estimate of what it copies in all; never less than `copied_bytes`. */
  readonly total_bytes: number;

  /**
   * The estimated seconds until it has copied everything; absent while unknown.
   */
  readonly eta_s?: number;

  /** The colocated namespaces that it moves; absent if there are none. */
  readonly namespaces?: readonly string[];
}

/**
 * A plan of moves and its progress. While `state` is `idle`, it has only the
 * required members.
 */
export interface Rebalance {
  /**
   * `planned` is the result of a dry run. `done`, `failed` and `canceled` have
   * ended.
   */
  readonly state: string;

  /** The state in words. */
  readonly status: string;

  /** Grows by one with each rebalance; absent if this one is not stored. */
  readonly rebalance_id?: number;

  /** What started it; `automatic` if the cluster did. */
  readonly kind?: string;

  /** What it evens out. */
  readonly by?: string;

  /** Whether it yields to client requests. */
  readonly mode?: string;

  /** The limit on its transfer rate; 0 for none. */
  readonly max_bytes_per_s?: number;

  /** When it started. */
  readonly started_at?: string;

  /** When it ended. */
  readonly ended_at?: string;

  /** Why it failed. */
  readonly error?: string;

  /** How much of `total_bytes` is copied. */
  readonly copied_bytes: number;

  /** The sum of the planned sizes of its moves. */
  readonly total_bytes: number;

  /** The estimated seconds until it is done; absent while unknown. */
  readonly eta_s?: number;

  /** The plan. */
  readonly moves: readonly RebalanceMove[];

  /** Why an automatic one started. */
  readonly reason?: string;
}

/** A verification to start or continue. */
export interface ShardVerify {
  /** Compare all replicas; by default only the leader is scanned. */
  readonly checksums?: boolean;

  /** From the last response. It determines `checksums`. */
  readonly cursor?: string;
}

/** The scan of one replica. */
export interface ReplicaVerification {
  /** Its node. */
  readonly node_id: string;

  /** The entities scanned. */
  readonly entities: number;

  /** The bytes of all rows scanned. */
  readonly scanned_bytes: number;

  /** Of all its rows, once the scan is complete. */
  readonly checksum?: string;
}

/** The result of a verification; while it has a `cursor`, its progress. */
export interface ShardVerification {
  /** The shard. */
  readonly shard_id: string;

  /** Present until the scan is complete. */
  readonly cursor?: string;

  /** The log index at which the replicas are scanned. */
  readonly position: number;

  /**
   * Whether the shard is in a move; its ranges and statistics are then not
   * compared.
   */
  readonly moving: boolean;

  /** The scanned replicas, the leader first. */
  readonly replicas: readonly ReplicaVerification[];

  /** What is wrong; empty for an intact shard. */
  readonly problems: readonly string[];
}

/** The desired replication factor. */
export interface ReplicasTarget {
  /** The desired number of voters per shard. */
  readonly replicas: number;
}

/** The new replication factor. */
export interface ReplicasSet {
  /** The desired number of voters per shard. */
  readonly replicas: number;

  /** The epoch of the topology that names this owner. */
  readonly epoch: number;
}

/** The desired primary datacenter. */
export interface PrimaryTarget {
  /**
   * A value of `node.datacenter`; empty lets all datacenters hold voters again.
   */
  readonly datacenter: string;
}

/** The new primary datacenter. */
export interface PrimarySet {
  /** The datacenter; empty if there is no primary. */
  readonly datacenter: string;

  /** The epoch of the topology. */
  readonly epoch: number;
}

/** The release of a cluster. */
export interface UpgradeFinalized {
  /** The release whose features are enabled, as MAJOR.MINOR. */
  readonly release: string;

  /** The epoch of the topology. */
  readonly epoch: number;
}

/** The user that was removed. */
export interface UserRemoved {
  /** The name. */
  readonly dropped: string;
}

/** The new attributes of a user. */
export interface UserAttributesChange {
  /** They replace all earlier ones. */
  readonly attributes: UserAttributes;
}

/** What a custom role allows. */
export interface RoleDefinition {
  /** Its privileges in the whole namespace. */
  readonly allow?: readonly RolePrivilege[];

  /** Its policies. */
  readonly collections?: Policies;
}

/** A custom role. */
export interface CustomRole {
  /** Its name. */
  readonly name: string;

  /** Its namespace. */
  readonly namespace: string;

  /** Its privileges in the whole namespace. */
  readonly allow: readonly string[];

  /** Its policies. */
  readonly collections: Policies;

  /**
   * What may not be meant, such as a missing collection, or a unique index that
   * omits the attribute of a policy.
   */
  readonly warnings: readonly string[];
}

/** Custom roles. */
export interface CustomRoleList {
  /** The roles, by name. */
  readonly items: readonly CustomRole[];
}

/** A privilege in a whole namespace. */
export interface HeldPrivilege {
  /** A `RolePrivilege`, `read_all`, `write_all` or `admin`. */
  readonly privilege: string;

  /** The roles that give it. */
  readonly roles: readonly string[];
}

/**
 * What one role allows in one collection. The rules of a collection add up per
 * row.
 */
export interface AccessRule {
  /** The collection. */
  readonly collection: string;

  /** The role. */
  readonly role: string;

  /** Some of `read`, `insert`, `update` and `delete`. */
  readonly allow: readonly string[];

  /** The condition for rows; absent for all rows. */
  readonly where?: string;

  /** The further condition for writes. */
  readonly check?: string;

  /** The hidden attributes. */
  readonly hide: readonly string[];

  /**
   * Why it gives less than it says, such as an attribute that the user lacks.
   */
  readonly problems: readonly string[];
}

/** A role of a user. */
export interface Grant {
  /** The user. */
  readonly user: string;

  /** The role. */
  readonly role: string;

  /** Where it is held. */
  readonly namespace: string;

  /** True if the user may only act in the role for end users. */
  readonly act_as?: boolean;
}

/** What a user may do in a namespace. */
export interface AccessExplanation {
  /** The user. */
  readonly user: string;

  /** The namespace. */
  readonly namespace: string;

  /** The mode of the cluster. Only `enforced` restricts anybody. */
  readonly mode: string;

  /** The grants that cover the namespace. */
  readonly grants: readonly Grant[];

  /** Its privileges in the whole namespace. */
  readonly privileges: readonly HeldPrivilege[];

  /**
   * Its highest predefined role there. With one it reads everything, whatever
   * the rules hide.
   */
  readonly predefined?: string;

  /** Those of its attributes that the rules mention. */
  readonly attributes: UserAttributes;

  /** By collection and role. */
  readonly rules: readonly AccessRule[];

  /** The collections that appear absent to it. */
  readonly absent: readonly string[];
}

/** The credentials of a user. */
export interface Login {
  /** The name. */
  readonly user: string;

  /** The password. */
  readonly password: string;

  /**
   * Replaces the password, which ends the earlier sessions. The request can be
   * repeated.
   */
  readonly new_password?: string;
}

/** What an authorization request to the OIDC provider needs. */
export interface OidcClient {
  /** The URL of the provider. */
  readonly issuer: string;

  /** The parameter `client_id`. */
  readonly client_id: string;

  /** The parameter `scope`. */
  readonly scope: string;

  /** Where to send the browser; absent if there is a `problem`. */
  readonly authorization_endpoint?: string;

  /** Why nobody can log in at the provider now. */
  readonly problem?: string;
}

/** How one can log in. */
export interface LoginMethods {
  /** The mode of the cluster. */
  readonly mode: string;

  /** The provider, if there is one. */
  readonly oidc?: OidcClient;
}

/** The result of an authorization request. */
export interface OidcLogin {
  /** The authorization code. */
  readonly code: string;

  /** What the code challenge was the hash of. */
  readonly code_verifier: string;

  /** As in the request. */
  readonly redirect_uri: string;
}

/** A token of the OIDC provider. */
export interface OidcToken {
  /** The bearer token. */
  readonly token: string;

  /** Its user. */
  readonly user: string;

  /** When it expires (RFC 3339). */
  readonly expires_at: string;
}

/** A session or an API token, without its secret. */
export interface AccessToken {
  /** Its id. */
  readonly token_id: string;

  /** Its user. */
  readonly user: string;

  /** Whether a login created it. */
  readonly kind: string;

  /** What it is for; may be empty. */
  readonly description: string;

  /** The namespaces to which it is limited, if any. */
  readonly namespaces?: readonly string[];

  /** Whether it is limited to reading. */
  readonly read_only: boolean;

  /** When it was created (RFC 3339). */
  readonly created_at: string;

  /** When it expires (RFC 3339). */
  readonly expires_at: string;

  /** The saved query to which it is limited, if any. */
  readonly saved_query?: string;

  /** The bind parameters of that query that its holder may set. */
  readonly query_parameters?: readonly string[];
}

/** Who made a request, and what it may do. */
export interface Caller {
  /** The mode of the cluster. */
  readonly mode: string;

  /** The user; absent without valid credentials. */
  readonly user?: string;

  /** The grants of the user, narrowed to the scope of the token. */
  readonly grants: readonly Grant[];

  /** What policies read as `@auth`; absent if it has none. */
  readonly attributes?: UserAttributes;

  /**
   * The end user for whom the request acts. The grants are then that user's.
   */
  readonly acting_for?: string;

  /** The token of the request; absent for a client certificate and for OIDC. */
  readonly credential?: AccessToken;

  /** When the OIDC token of the request expires (RFC 3339). */
  readonly expires_at?: string;
}

/** Grants. */
export interface GrantList {
  /** The grants, by user and namespace. */
  readonly items: readonly Grant[];
}

/** A user. */
export interface User {
  /** Its name. */
  readonly name: string;

  /** Whether it can log in. */
  readonly has_password: boolean;

  /** Its grants. */
  readonly grants: readonly Grant[];

  /** What policies read as `@auth`; absent if it has none. */
  readonly attributes?: UserAttributes;

  /** When it was created (RFC 3339). */
  readonly created_at: string;
}

/** The users. */
export interface UserList {
  /** The users, by name. */
  readonly items: readonly User[];
}

/** A user to create. */
export interface UserCreate {
  /** Its name. */
  readonly name: string;

  /** Its password, if it is to log in. */
  readonly password?: string;
}

/** A new password. */
export interface PasswordChange {
  /** The new password. */
  readonly password: string;

  /** The current one; an admin of all namespaces may leave it out. */
  readonly current_password?: string;
}

/**
 * An API token to create. It never has more rights than its user has at the
 * time of a request.
 */
export interface AccessTokenCreate {
  /** Its user. Default: the caller. */
  readonly user?: string;

  /** Its lifetime in seconds. Default: 90 days. */
  readonly ttl_s?: number;

  /** Limits it to these namespaces, without any right to the cluster. */
  readonly namespaces?: readonly string[];

  /** Limits it to reading. */
  readonly read_only?: boolean;

  /** What it is for. */
  readonly description?: string;

  /**
   * Limits it to fetching the rows of this saved query, until the query
   * changes. It needs exactly one namespace.
   */
  readonly saved_query?: string;

  /**
   * The bind parameters of `saved_query` that its holder may set. Default:
   * none.
   */
  readonly query_parameters?: readonly string[];
}

/** A new session or API token, with its secret. */
export interface AccessTokenCreated {
  /** The token itself. A secret; it is not shown again. */
  readonly token: string;

  /** Its id. */
  readonly token_id: string;

  /** Its user. */
  readonly user: string;

  /** Whether a login created it. */
  readonly kind: string;

  /** What it is for; may be empty. */
  readonly description: string;

  /** The namespaces to which it is limited, if any. */
  readonly namespaces?: readonly string[];

  /** Whether it is limited to reading. */
  readonly read_only: boolean;

  /** When it was created (RFC 3339). */
  readonly created_at: string;

  /** When it expires (RFC 3339). */
  readonly expires_at: string;

  /** The saved query to which it is limited, if any. */
  readonly saved_query?: string;

  /** The bind parameters of that query that its holder may set. */
  readonly query_parameters?: readonly string[];
}

/** Valid sessions and API tokens. */
export interface AccessTokenList {
  /** The tokens, in creation order. */
  readonly items: readonly AccessToken[];
}

/** A token that was revoked. */
export interface AccessTokenRevoked {
  /** Its id. */
  readonly revoked: string;
}

/** The access mode to set. */
export interface AccessSetting {
  /** The mode. */
  readonly mode: AccessMode;
}

/** The access mode of the cluster. */
export interface AccessState {
  /** The mode. */
  readonly mode: string;
}

/** Something that a caller lacked. */
export interface AccessRefusal {
  /** The user; absent without valid credentials. */
  readonly user?: string;

  /** The missing role, or `act as ROLE`; absent without valid credentials. */
  readonly role?: string;

  /** Where it was missing; absent if the user holds it nowhere. */
  readonly namespace?: string;

  /**
   * The operation; absent if the refusal came later, for a name in the request.
   */
  readonly operation?: string;

  /** The address of the client; absent like the operation. */
  readonly address?: string;

  /** How many checks failed; a request may have several. */
  readonly count: number;

  /** When the last one failed (RFC 3339). */
  readonly last_at: string;
}

/** The refusals of the cluster. */
export interface AccessRefusalList {
  /** The refusals, the latest first. */
  readonly items: readonly AccessRefusal[];

  /** The nodes that did not respond. */
  readonly missing: readonly string[];
}

/** The limits to set. */
export interface QuotaSetting {
  /**
   * Bytes of stored data and definitions, counted once however many replicas
   * they have.
   */
  readonly stored_bytes?: number;

  /** The number of collections. */
  readonly collections?: number;

  /** Requests a second, on each node. */
  readonly requests_per_s?: number;

  /** Queries that run or wait, on each node. */
  readonly concurrent_queries?: number;

  /** The limits to remove. */
  readonly remove?: readonly QuotaLimitName[];
}

/** The limits of a namespace. What is absent is not limited. */
export interface QuotaLimits {
  /**
   * Bytes of stored data and definitions, counted once however many replicas
   * they have.
   */
  readonly stored_bytes?: number;

  /** The number of collections. */
  readonly collections?: number;

  /** Requests a second, on each node. */
  readonly requests_per_s?: number;

  /** Queries that run or wait, on each node. */
  readonly concurrent_queries?: number;
}

/** What a namespace uses now. */
export interface QuotaUsage {
  /** Bytes of stored data and definitions. */
  readonly stored_bytes: number;

  /** The number of collections. */
  readonly collections: number;

  /**
   * Requests in the last second, on the busiest node; counted only with a
   * quota.
   */
  readonly requests_per_s?: number;

  /** Queries, on the busiest node. */
  readonly concurrent_queries: number;
}

/** The quota of a namespace. */
export interface Quota {
  /** The namespace. */
  readonly namespace: string;

  /** Its limits. */
  readonly limits: QuotaLimits;

  /** Its usage. */
  readonly usage: QuotaUsage;

  /**
   * The nodes and shards that the usage leaves out, because they could not be
   * measured.
   */
  readonly missing: readonly string[];
}

/** Quotas. */
export interface QuotaList {
  /** The quotas, by namespace. */
  readonly items: readonly Quota[];
}

/**
 * An event of the audit log. Members after `kind` are present where they apply.
 */
export interface AuditEvent {
  /** When it happened, by the clock of its node (RFC 3339). */
  readonly time: string;

  /** The node that recorded it. */
  readonly node_id: string;

  /** The chain that has it. */
  readonly log: string;

  /** Its number in that chain, from 1. */
  readonly sequence: number;

  /** What it records. */
  readonly kind: string;

  /** The caller; absent if it was not identified. */
  readonly user?: string;

  /** The id of the caller's session or API token. */
  readonly token_id?: string;

  /**
   * The end user for whom the caller acted, or as whom an admin viewed data.
   */
  readonly acting_for?: string;

  /** The roles of that end user. */
  readonly acting_roles?: readonly string[];

  /** Its attributes as JSON, shortened if they are long. */
  readonly acting_attributes?: string;

  /** The address of the client. */
  readonly address?: string;

  /** The id of the request. */
  readonly request_id?: string;

  /** The id of the operation. */
  readonly operation?: string;

  /** The namespace, or `*` for all. */
  readonly namespace?: string;

  /** The path of the request. */
  readonly target?: string;

  /**
   * The HTTP status of the response, or of a refusal within a batch or a query.
   */
  readonly status?: number;

  /** For a refusal, the missing role; absent if it was the credentials. */
  readonly role?: string;

  /**
   * The names and settings in the request, the collections that it has `read`
   * or `written`, the `error` code, or the `message` of a notice. All values
   * are strings.
   */
  readonly details?: Record<string, unknown>;

  /**
   * For data access, the entities that the request named; a large batch has
   * several events.
   */
  readonly urns?: readonly string[];
}

/** A page of the audit log. */
export interface AuditPage {
  /** The events, the latest first. */
  readonly items: readonly AuditEvent[];

  /** Where the next page begins; absent on the last. */
  readonly next_page?: string;

  /** The nodes that did not respond. Their events are not in this page. */
  readonly missing: readonly string[];

  /** Why other events are lacking, such as a full disk or unreadable lines. */
  readonly warnings: readonly string[];
}

/** The result of verifying one hash chain. */
export interface AuditChain {
  /** Its node. */
  readonly node_id: string;

  /** Its name. */
  readonly log: string;

  /** How many events its files have. */
  readonly events: number;

  /** Its last event, as `NODE:LOG:SEQUENCE:HASH`; absent if it is empty. */
  readonly head?: string;

  /**
   * Lines that were edited, removed or reordered, and files that cannot be read
   * or written; the first 20.
   */
  readonly problems: readonly string[];

  /**
   * Losses that the chain itself records: dropped events, deleted old files and
   * torn lines.
   */
  readonly notes: readonly string[];
}

/** The result of verifying the audit log. */
export interface AuditVerification {
  /** Whether every node responded, and no chain has a problem. */
  readonly intact: boolean;

  /** The chains, by node. */
  readonly items: readonly AuditChain[];

  /** The nodes that did not respond. */
  readonly missing: readonly string[];
}

/** A file that is not encrypted. */
export interface UnencryptedFile {
  /** Its path, relative to the data directory. */
  readonly path: string;

  /** Its size. */
  readonly size_bytes: number;

  /** Why it stays readable, or counts as plaintext. */
  readonly reason: string;
}

/** The files in a node's data directory. Hard links count once. */
export interface EncryptionCoverage {
  /**
   * The encrypted share, rounded down to a tenth; 100 only without any
   * plaintext file.
   */
  readonly percent: number;

  /** The size of all files but the `readable_files`. */
  readonly total_bytes: number;

  /** The size of the encrypted files. */
  readonly encrypted_bytes: number;

  /** How many files count as plaintext. */
  readonly plaintext_file_count: number;

  /** The 20 largest of them. */
  readonly plaintext_files: readonly UnencryptedFile[];

  /** The files that stay readable by design. They hold no data of users. */
  readonly readable_files: readonly UnencryptedFile[];
}

/** A data key, and the files that it encrypts. */
export interface DataKeyUsage {
  /** Its number on this node, starting at 1. */
  readonly number: number;

  /** When it was created. */
  readonly created_at: string;

  /** How many files it encrypts. */
  readonly files: number;

  /** Their size. */
  readonly size_bytes: number;
}

/**
 * The progress of a data key rotation; present until the older keys have left
 * the keyring.
 */
export interface DataKeyRotation {
  /**
   * The share of the encrypted bytes under the newest key, rounded down to a
   * tenth.
   */
  readonly percent: number;

  /** How many files still use an older key. */
  readonly remaining_files: number;

  /** Their size. */
  readonly remaining_bytes: number;

  /** What the node is doing, or waiting for. */
  readonly activity: string;

  /** Why the last attempt failed; the node keeps trying. */
  readonly failure?: string;
}

/** The keys of an encrypted node, without any key material. */
export interface EncryptionKeys {
  /** When the master key was set. */
  readonly master_key_since: string;

  /** Whether a recovery key also unlocks the node. */
  readonly has_recovery_key: boolean;

  /**
   * Whether the node was started with its recovery key, and needs a new master
   * key.
   */
  readonly is_recovering: boolean;

  /** The data keys, oldest first. The last one encrypts new files. */
  readonly data_keys: readonly DataKeyUsage[];

  /**
   * The progress of a data key rotation; present until the older keys have left
   * the keyring.
   */
  readonly rotation?: DataKeyRotation;
}

/** Encryption at rest on one node. */
export interface NodeEncryption {
  /** The id of a node. Case-sensitive. */
  readonly node_id: string;

  /**
   * `encrypted`: every file but the `readable_files` is. `partial`: the node
   * has a key, and also plaintext files. `plaintext`: it has no key.
   * `unsupported`: its release cannot encrypt. `unreachable`: it did not
   * report.
   */
  readonly state: string;

  /** Why the node has no `coverage`. */
  readonly problem?: string;

  /** The files in a node's data directory. Hard links count once. */
  readonly coverage?: EncryptionCoverage;

  /** The keys of an encrypted node, without any key material. */
  readonly keys?: EncryptionKeys;
}

/** Encryption at rest in a cluster. */
export interface EncryptionStatus {
  /** Whether the state of every node is `encrypted`. */
  readonly complete: boolean;

  /**
   * What needs attention, such as a cluster of encrypted and plaintext nodes.
   */
  readonly warnings: readonly string[];

  /** All nodes, by id. */
  readonly items: readonly NodeEncryption[];
}

/** A key to rotate. */
export interface KeyRotationRequest {
  /**
   * `master`: the key that wraps the keyring. `data`: the key that encrypts the
   * files.
   */
  readonly kind: EncryptionKeyKind;

  /** Only on this node. Default: on all. */
  readonly node_id?: string;
}

/** The result of a key rotation on one node. */
export interface NodeKeyRotation {
  /** The id of a node. Case-sensitive. */
  readonly node_id: string;

  /**
   * `rotated`: the node uses the new key. `failed`: see `detail`. `unknown`:
   * the node received the request, and did not respond.
   */
  readonly outcome: string;

  /** What happened, and what to do next. */
  readonly detail: string;
}

/** The result of a key rotation. */
export interface KeyRotationResult {
  /** Whether the outcome on every node is `rotated`. */
  readonly complete: boolean;

  /** The nodes that were asked, by id. */
  readonly items: readonly NodeKeyRotation[];
}

/** A join token to create. */
export interface JoinTokenCreate {
  /** Its lifetime in seconds. Default: one day. */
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

  /** When it was created (RFC 3339). */
  readonly created_at: string;

  /** When it expires (RFC 3339). */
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

  /** When it was created (RFC 3339). */
  readonly created_at: string;

  /** When it expires (RFC 3339). */
  readonly expires_at: string;
}

/** The valid join tokens. */
export interface JoinTokenList {
  /** The tokens, in creation order. */
  readonly items: readonly JoinToken[];
}

/** A backup that the schedule has taken. */
export interface ScheduledBackup {
  /** Its id. */
  readonly backup_id: string;

  /** When it began. */
  readonly began_at: string;

  /** False if it is incremental. */
  readonly full: boolean;

  /** The size of its files. */
  readonly size_bytes: number;

  /** The id of the key that encrypts it. */
  readonly key_id?: string;

  /**
   * The shell command that restores it into this cluster; absent if its
   * destination is not known.
   */
  readonly restore_command?: string;
}

/**
 * The progress of a scheduled or requested backup, updated every few seconds.
 */
export interface RunningBackup {
  /** The node that takes it. */
  readonly node_id: string;

  /** The entities copied so far. */
  readonly entities: number;

  /** The size of its files so far. */
  readonly size_bytes: number;

  /** The entities to copy; known only for a full backup. */
  readonly entities_total?: number;
}

/** The state of the scheduled backups. */
export interface BackupSchedule {
  /** The time between backups; absent if this node has no schedule. */
  readonly interval_s?: number;

  /** Where this node writes them; absent if it has no schedule. */
  readonly destination?: string;

  /** The node and the reason, if the last attempt failed. */
  readonly failure?: string;

  /** The last ten backups, newest first, and the last full one. */
  readonly items: readonly ScheduledBackup[];

  /**
   * The last backup of each chain that the cluster has begun, scheduled or not,
   * oldest first; up to 500.
   */
  readonly lineage?: readonly string[];

  /** True while a requested backup waits to begin. */
  readonly requested?: boolean;

  /** The backup that is under way, if any. */
  readonly running?: RunningBackup;
}

/** How far a restore is. */
export interface RestoreStatus {
  /** The same for the same plan. */
  readonly restore_id: string;

  /** Its job. */
  readonly job_id?: string;

  /** What it waits for: chunks, index builds or nothing. */
  readonly state: string;

  /** How many chunks each collection of the plan has received. */
  readonly chunks: readonly number[];

  /** The built fraction of the indexes. */
  readonly indexed: number;

  /** What the operator should know of the result. */
  readonly notes: readonly string[];
}

/** A join token that was revoked. */
export interface JoinTokenRevoked {
  /** Its id. */
  readonly revoked: string;
}

/**
 * Why a request failed (RFC 9457). Members after `request_id` are present where
 * they apply.
 */
export interface Problem {
  /** https://themisdb.dev/errors/ followed by the code. */
  readonly type: string;

  /** The short name of the code. */
  readonly title: string;

  /** The HTTP status. */
  readonly status: number;

  /** Human-readable details of this occurrence; do not parse them. */
  readonly detail: string;

  /** The path of the request. */
  readonly instance: string;

  /**
   * The stable code, listed in docs/reference/errors.md. New codes may be
   * added.
   */
  readonly code: string;

  /** Whether the request may be retried unchanged. */
  readonly retryable: boolean;

  /** The id under which the server logged the request. */
  readonly request_id: string;

  /** The parameter or header that is wrong. */
  readonly parameter?: string;

  /** Where in the body, as a JSON pointer (RFC 6901). */
  readonly pointer?: string;

  /** Where in the URN (characters) or in the body (bytes), from 0. */
  readonly position?: number;

  /** The limit that was exceeded; `detail` names it. */
  readonly limit?: number;

  /**
   * With precondition_failed, the current version; null if there is no entity.
   */
  readonly version?: number | null;

  /** With wrong_shard, the endpoint to use; null if unknown. */
  readonly owner?: string | null;

  /** With wrong_shard and stale_epoch, the epoch of the newer topology. */
  readonly epoch?: number;

  /** The number of seconds to wait before retrying, as in Retry-After. */
  readonly retry_after_s?: number;

  /** What would have been accepted instead. */
  readonly allowed?: readonly string[];

  /** What was expected there. */
  readonly expected?: string;

  /**
   * With lag_exceeded, the lowest lag that a replica could confirm, in
   * milliseconds; missing if none could.
   */
  readonly lag_ms?: number;

  /** With schema_changed, the catalog revision of the active schema. */
  readonly revision?: number;

  /** With schema_violation, all violations of the document. */
  readonly violations?: readonly Violation[];

  /**
   * With schema_violation, if only the key is wrong: the key that the
   * document's primary key gives. With query_conflict and error_num 1210, the
   * key that is taken.
   */
  readonly key?: string;

  /** For a transaction, the entity whose operation failed. */
  readonly urn?: string;

  /**
   * With foreign_key_violation, the name of the foreign key or of the graph.
   */
  readonly constraint?: string;

  /** With foreign_key_violation, the `_id` of the referring document. */
  readonly child?: string;

  /**
   * With foreign_key_violation, the `_id` that it refers to; missing if its
   * value is no key.
   */
  readonly parent?: string;

  /** For a query, the AQL error number. */
  readonly error_num?: number;

  /** The line in the query, from 1. */
  readonly line?: number;

  /** The column in that line, in characters, from 1. */
  readonly column?: number;

  /** How many documents a query had written before it failed. */
  readonly writes_executed?: number;

  /**
   * Whether the lock is the reservation of a transaction that keeps
   * conflicting.
   */
  readonly reserved?: boolean;

  /**
   * What a statement in a transaction had read before it failed. Send it with
   * the commit.
   */
  readonly reads?: string;

  /** With unique_violation, the name of the index. */
  readonly index?: string;

  /** With unique_violation, the fields of the index. */
  readonly fields?: readonly string[];

  /** With unique_violation, the duplicate value of each field. */
  readonly values?: readonly unknown[];

  /** With unique_violation, the key of the document that has the value. */
  readonly existing_key?: string;

  /**
   * With quota_exceeded and rate_limited, the name of the limit, as in
   * QuotaLimits, or `idempotency_keys`.
   */
  readonly quota?: string;

  /** With `quota`, how much of `limit` is used. */
  readonly usage?: number;
}

/** The generator of each attribute. */
// prettier-ignore
export type Generators = Readonly<Record<string, "now" | "now_without_zone" | "now_sql" | "today" | "uuid" | `sequence:${string}`>>;

/** What a custom role allows in one collection. */
export interface Policy {
  /** The privileges. */
  readonly allow: readonly ("read" | "insert" | "update" | "delete")[];

  /** A condition on `doc` and `@auth`, for reads and both sides of a write. */
  readonly where?: string;

  /** A further condition for writes, on `OLD`, `NEW` and `@auth`. */
  readonly check?: string;

  /** The top-level attributes that the role does not see. */
  readonly hide?: readonly string[];
}
