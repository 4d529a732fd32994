// The methods that map to a single API operation. Generated from spec/ by `python -m tools.codegen`: do not edit.

import {
  invoke,
  invokePaged,
  iteratePages,
  namespaceOf,
  withoutSecrets,
} from "../core/calls.js";
import type { ClientCore } from "../core/core.js";
import {
  CALL_OPTIONS,
  READ_OPTIONS,
  WRITE_OPTIONS,
} from "../base/option_names.js";
import type {
  CallOptions,
  NamespaceOption,
  OnWriteOption,
  ReadOptions,
  WriteOptions,
} from "../core/options.js";
import {
  health,
  type HealthOptions,
  type NodeHealth,
} from "../operations/cluster.js";
import { decodeSeries } from "../operations/points.js";
import {
  orExisting,
  untilConverted,
  untilReady,
} from "../operations/provisioning.js";
import {
  checkChoice,
  checkName,
  checkOptionNames,
  checkText,
  ifDefined,
} from "../base/validation.js";
import type { Schema } from "../values/schema.js";
import { checkJsonSchema } from "../zod/json_schema.js";
import {
  type AccessExplanation,
  AccessMode,
  type AccessRefusalList,
  type AccessToken,
  type AccessTokenCreated,
  type AdminHistory,
  type AdminMetrics,
  type AdminTopology,
  ArrayMatching,
  type AuditEvent,
  type AuditPage,
  type AuditVerification,
  type Caller,
  type ClusterNodeDetail,
  type ClusterNodeList,
  type ClusterShard,
  type ClusterShardList,
  type ClusterStatus,
  type Collection,
  type CollectionChange,
  type CollectionCount,
  type CollectionSchema,
  type CustomRole,
  type DetachedQuery,
  type DetachedQueryList,
  type DownsamplingRule,
  type EdgeDefinition,
  EdgeDirection,
  type Erasure,
  ExportFormat,
  type FieldSample,
  type FileExport,
  type FileImport,
  type ForeignKey,
  type ForeignKeyDefinition,
  type Generators,
  type Grant,
  type Graph,
  type GraphCreate,
  type GraphEdges,
  type GraphPath,
  type HistoryCopy,
  type HistoryWrite,
  ImportDuplicates,
  ImportFormat,
  type Index,
  IndexScope,
  IndexType,
  type IndexVerified,
  type Job,
  type JoinToken,
  type JoinTokenCreated,
  type LeaderTransferred,
  type LoginMethods,
  Model,
  type Namespace,
  type NodeChanged,
  type NodeRemoved,
  type OidcToken,
  Placement,
  type PlacementStatus,
  type Policies,
  type QueryLanguage,
  type QueryList,
  type QueryOptimizer,
  type QueryStopped,
  QueryView,
  type Quota,
  QuotaLimitName,
  ReadLevel,
  type RejectedRow,
  type ReplicasSet,
  RolePrivilege,
  type SavedQuery,
  SavedQueryLanguage,
  type SchemaChange,
  SearchOperator,
  type SearchResponse,
  type SeriesFound,
  type ShardChanged,
  TimeUnit,
  type Undo,
  type User,
  type UserAttributes,
  type VectorMatch,
  VectorMetric,
  type VersionInfo,
  type WritePage,
} from "./models.js";
import {
  isAccessExplanation,
  isAccessRefusalList,
  isAccessState,
  isAccessTokenCreated,
  isAccessTokenList,
  isAccessTokenRevoked,
  isAdminHistory,
  isAdminMetrics,
  isAdminTopology,
  isAuditPage,
  isAuditVerification,
  isCaller,
  isClusterNodeDetail,
  isClusterNodeList,
  isClusterShard,
  isClusterShardList,
  isClusterStatus,
  isCollection,
  isCollectionCount,
  isCollectionList,
  isCollectionSchema,
  isCustomRole,
  isCustomRoleList,
  isDetachedQuery,
  isDetachedQueryList,
  isDetachedQueryRows,
  isDownsamplingRule,
  isDownsamplingRuleList,
  isDropped,
  isErasure,
  isFieldSample,
  isFileExport,
  isFileImport,
  isGrantList,
  isGraph,
  isGraphList,
  isGraphNodes,
  isGraphPathList,
  isHistoryCopy,
  isIndex,
  isIndexList,
  isIndexVerified,
  isJob,
  isJobList,
  isJoinTokenCreated,
  isJoinTokenList,
  isJoinTokenRevoked,
  isLeaderTransferred,
  isLoginMethods,
  isNamespace,
  isNamespaceList,
  isNodeChanged,
  isNodeRemoved,
  isOidcToken,
  isPlacementStatus,
  isPointsAppended,
  isPointsFound,
  isQueryLanguage,
  isQueryList,
  isQueryStopped,
  isQuota,
  isQuotaList,
  isRejectList,
  isReplicasSet,
  isSavedQuery,
  isSavedQueryList,
  isSchemaChange,
  isSchemaChangeList,
  isSearchResponse,
  isSequenceValue,
  isShardChanged,
  isUndo,
  isUser,
  isUserList,
  isUserRemoved,
  isVectorMatches,
  isVersionInfo,
  isWritePage,
} from "./shapes.js";

export type {
  AccessExplanation,
  AccessRefusal,
  AccessRefusalList,
  AccessRule,
  AccessToken,
  AccessTokenCreated,
  AdminHistory,
  AdminMetrics,
  AdminShard,
  AdminTopology,
  ArrowBatch,
  AuditChain,
  AuditEvent,
  AuditPage,
  AuditVerification,
  Caller,
  ClusterNode,
  ClusterNodeDetail,
  ClusterNodeList,
  ClusterShard,
  ClusterShardList,
  ClusterStatus,
  Collection,
  CollectionChange,
  CollectionCount,
  CollectionOptions,
  CollectionOptionsChange,
  CollectionSchema,
  CollectionSchemaChange,
  ConstraintViolation,
  CustomRole,
  DetachedQuery,
  DetachedQueryList,
  DiskStatus,
  Document,
  DomainLoss,
  DownsamplingRule,
  Duplicate,
  EdgeDefinition,
  Erasure,
  FailureDomain,
  FieldSample,
  Figures,
  FileExport,
  FileImport,
  ForeignKey,
  ForeignKeyDefinition,
  Grant,
  Graph,
  GraphCreate,
  GraphEdges,
  GraphPath,
  HealthCounts,
  HealthFinding,
  HealthReport,
  HeldPrivilege,
  HistoryCopy,
  HistoryWrite,
  ImportChoice,
  ImportColumn,
  ImportExample,
  ImportPreview,
  ImportProgress,
  ImportQuestion,
  Index,
  IndexClaims,
  IndexCopies,
  IndexCreate,
  IndexOnNode,
  IndexSuggestion,
  IndexVerified,
  ItemError,
  Job,
  JoinToken,
  JoinTokenCreated,
  LeaderTransferred,
  LoginMethods,
  MetadataStatus,
  MovedCollection,
  Namespace,
  NamespaceOptions,
  NodeChanged,
  NodeDetails,
  NodeGroup,
  NodeHistory,
  NodeRemoved,
  OidcClient,
  OidcToken,
  OperationFigures,
  PendingDelete,
  PlacementStatus,
  Point,
  Policies,
  QueryCollection,
  QueryExample,
  QueryExtra,
  QueryFunction,
  QueryInfo,
  QueryLanguage,
  QueryList,
  QueryOperation,
  QueryOptimizer,
  QueryPlan,
  QueryResult,
  QueryRouting,
  QueryRowShape,
  QueryStats,
  QueryStep,
  QueryStopped,
  QueryWarning,
  Quota,
  QuotaLimits,
  QuotaUsage,
  Referrer,
  RejectedRow,
  Replica,
  ReplicaCounts,
  ReplicasSet,
  ReplicaStatus,
  RoutingSuggestion,
  SampledField,
  SavedQuery,
  SchemaChange,
  SearchMatch,
  SearchResponse,
  SeriesFound,
  ShardChanged,
  ShardCount,
  SlowStatement,
  SqlColumn,
  StagingCollection,
  StandbySite,
  TokenRange,
  TransactionEffects,
  TransactionWrite,
  Undo,
  UndoConflict,
  UndoCounts,
  UndoSample,
  UnreachableNode,
  UnusedIndex,
  User,
  UserAttributes,
  VectorMatch,
  VersionInfo,
  ViolatingDocument,
  Violation,
  WriteCounts,
  WritePage,
} from "./models.js";

/** Options of `search`. */
export interface SearchOptions extends CallOptions, NamespaceOption {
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
  readonly stopWords?: readonly string[];

  /** The conditions, as for `find`. Default: all documents. */
  readonly filter?: Record<string, unknown>;

  /** How the filter matches arrays. Default: elements. */
  readonly arrayMatching?: ArrayMatching;

  /**
   * The paths whose values to count among all matches. A path continues into
   * arrays, and a match counts once for each distinct value.
   */
  readonly facets?: readonly string[];

  /** The number of most frequent values of each facet. Default: 10. */
  readonly facetLimit?: number;

  /**
   * Whether each hit has the fragments of its fields that match. Default:
   * false.
   */
  readonly highlight?: boolean;

  /**
   * A vector to rank by similarity as well. With a blank query, it alone ranks.
   */
  readonly vector?: ArrayLike<number>;

  /** The path that has the vectors. Default: `embedding`. */
  readonly vectorField?: string;

  /**
   * The weight of the similarity in the combined score, where the text's is 1.
   * Default: 2.
   */
  readonly vectorWeight?: number;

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
  readonly maxLagMs?: number;

  /**
   * With `vector`, the least similarity by which a document is found: the
   * cosine, the dot product, or for `l2` 1 / (1 + distance). A match of the
   * text needs none. Default: any.
   */
  readonly minSimilarity?: number;

  /**
   * A dotted path. Of the matches with one value there, only the first is a
   * hit, and `total`, `candidates` and the facets count these groups. A match
   * without a value is a group by itself.
   */
  readonly groupBy?: string;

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

/** Options of `createNamespace`. */
export interface CreateNamespaceOptions extends WriteOptions {
  /**
   * Whether the first write into an unknown collection creates it. Initially
   * the server's setting.
   */
  readonly autoCreateCollections?: boolean;

  /**
   * Whether its collections must be declared. `themis migrate` and
   * `themis schema apply` turn it on, unless it has been turned off.
   */
  readonly managed?: boolean;

  /**
   * Its placement; by default, that of the setting `catalog.default_placement`.
   */
  readonly placement?: Placement;
}

/** Options of `alterNamespace`. */
export interface AlterNamespaceOptions extends WriteOptions {
  /**
   * Whether the first write into an unknown collection creates it. Initially
   * the server's setting.
   */
  readonly autoCreateCollections?: boolean | undefined;

  /**
   * Whether its collections must be declared. `themis migrate` and
   * `themis schema apply` turn it on, unless it has been turned off.
   */
  readonly managed?: boolean | undefined;
}

/** Options of `dropNamespace`. */
export interface DropNamespaceOptions extends WriteOptions, OnWriteOption {
  /**
   * Whether to drop the collections of the namespace, and their data, with it.
   */
  readonly force?: boolean;

  /**
   * Whether to free the space now, so that no undo brings it back. A drop also
   * does that for what is dropped already.
   */
  readonly purge?: boolean;

  /**
   * Whether to change nothing, and fail with `history_unavailable`, if the
   * history cannot retain it.
   */
  readonly undoable?: boolean;
}

/** Options of `setPlacement`. */
export interface SetPlacementOptions extends CallOptions {
  /**
   * Whether to return only when the conversion is done, and fail with
   * conversion_conflict if it fails or is canceled. If the call's timeout
   * passes first, the conversion goes on.
   */
  readonly wait?: boolean;
}

/** Options of `createCollection`. */
export interface CreateCollectionOptions extends WriteOptions, NamespaceOption {
  /** What it is for. Initially empty. */
  readonly description?: string;

  /** How many seconds a client may cache a document. Initially 0. */
  readonly cacheMaxAgeS?: number;

  /** Whether its change feed can be read. Initially true. */
  readonly changeFeed?: boolean;

  /**
   * The retention of time-series points in UTC days; 0 keeps them forever.
   * Initially 0.
   */
  readonly pointsRetentionDays?: number;

  /**
   * Whether its change feed has every revision in commit order, with the
   * document before and after. Initially false.
   */
  readonly changeImages?: boolean;

  /**
   * Whether the history keeps what its writes replace, so that they can be
   * undone. Initially true.
   */
  readonly history?: boolean;

  /**
   * Whether creating a collection that exists with this model returns it as it
   * is, instead of failing.
   */
  readonly existOk?: boolean;
}

/** Options of `alterCollection`. */
export interface AlterCollectionOptions extends WriteOptions, NamespaceOption {
  /** What it is for. Initially empty. */
  readonly description?: string | undefined;

  /** How many seconds a client may cache a document. Initially 0. */
  readonly cacheMaxAgeS?: number | undefined;

  /** Whether its change feed can be read. Initially true. */
  readonly changeFeed?: boolean | undefined;

  /**
   * The retention of time-series points in UTC days; 0 keeps them forever.
   * Initially 0.
   */
  readonly pointsRetentionDays?: number | undefined;

  /**
   * Whether its change feed has every revision in commit order, with the
   * document before and after. Initially false.
   */
  readonly changeImages?: boolean | undefined;

  /**
   * Whether the history keeps what its writes replace, so that they can be
   * undone. Initially true.
   */
  readonly history?: boolean | undefined;
}

/** Options of `dropCollection`. */
export interface DropCollectionOptions extends WriteOptions, NamespaceOption, OnWriteOption {
  /**
   * Whether to free the space now, so that no undo brings it back. A drop also
   * does that for what is dropped already.
   */
  readonly purge?: boolean;

  /**
   * Whether to change nothing, and fail with `history_unavailable`, if the
   * history cannot retain it.
   */
  readonly undoable?: boolean;
}

/** Options of `truncateCollection`. */
export interface TruncateCollectionOptions extends WriteOptions, NamespaceOption, OnWriteOption {
  /**
   * Whether to free the space now, so that no undo brings it back. A drop also
   * does that for what is dropped already.
   */
  readonly purge?: boolean;

  /**
   * Whether to change nothing, and fail with `history_unavailable`, if the
   * history cannot retain it.
   */
  readonly undoable?: boolean;
}

/** Options of `createIndex`. */
export interface CreateIndexOptions extends WriteOptions, NamespaceOption {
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
  readonly expireAfterS?: number;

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

  /**
   * Whether to return only when the index is ready, and fail if its build
   * fails; by default only for a unique index. If the call's timeout passes
   * first, the build goes on.
   */
  readonly wait?: boolean;
}

/** Options of `sampleFields`. */
export interface SampleFieldsOptions extends CallOptions, NamespaceOption {
  /** The maximum number of documents to sample. */
  readonly sample?: number;
}

/** Options of `setSchema`. */
export interface SetSchemaOptions extends WriteOptions, NamespaceOption {
  /**
   * The attributes that form a document's key, and are therefore unique
   * together.
   */
  readonly primaryKey?: readonly string[] | undefined;

  /**
   * Named AQL check constraints, in which NEW is the document:
   * `{"positive": "NEW.price > 0"}`.
   */
  readonly checks?: Record<string, unknown> | undefined;

  /**
   * Generators for missing attributes: `now`, `now_without_zone`, `now_sql` or
   * `today` for the time in UTC, `uuid` for a new uuid, or `sequence:NAME` for
   * the next number of a sequence. An attribute of the primary key takes its
   * value from the key, if that has one.
   */
  readonly generated?: Generators | undefined;

  /** References to documents of the same namespace, which must exist. */
  readonly foreignKeys?: readonly (ForeignKeyDefinition | ForeignKey)[] | undefined;

  /**
   * Whether the primary key also serves ranges, order and prefixes. Unless
   * another index begins with it, the collection then has the index
   * `_primary_key`, which is not listed. The default is true, unless
   * `primary_key` is omitted too.
   */
  readonly primaryKeyIndex?: boolean | undefined;
}

/** Options of `startSchemaChange`. */
export interface StartSchemaChangeOptions extends WriteOptions, NamespaceOption {
  /** The collections to create, change, replace or drop. */
  readonly collections?: readonly CollectionChange[];

  /** The graphs to create or replace. Their missing collections are created. */
  readonly graphs?: readonly GraphCreate[];

  /** The graphs to drop, if they exist. */
  readonly dropGraphs?: readonly string[];

  /** What the change is for. */
  readonly label?: string;

  /**
   * Whether an index, a constraint or a graph that is refused or violated is
   * left out, and listed in `violations`. A violated primary key fails the
   * change all the same. Default: false.
   */
  readonly lenient?: boolean;
}

/** Options of `getSchemaChange`. */
export interface GetSchemaChangeOptions extends CallOptions, NamespaceOption {
  /** How many milliseconds to wait for its end. */
  readonly maxWaitMs?: number;
}

/** Options of `commitSchemaChange`. */
export interface CommitSchemaChangeOptions extends WriteOptions, NamespaceOption {
  /** The collections to create, change, replace or drop. */
  readonly collections?: readonly CollectionChange[];

  /** The graphs to create or replace. Their missing collections are created. */
  readonly graphs?: readonly GraphCreate[];

  /** The graphs to drop, if they exist. */
  readonly dropGraphs?: readonly string[];

  /** What the change is for. */
  readonly label?: string;

  /**
   * Whether an index, a constraint or a graph that is refused or violated is
   * left out, and listed in `violations`. A violated primary key fails the
   * change all the same. Default: false.
   */
  readonly lenient?: boolean;
}

/** Options of `listWrites`. */
export interface ListWritesOptions extends CallOptions, NamespaceOption {
  /** Only the writes to this collection. */
  readonly collection?: string;

  /**
   * Only the writes that have changed at least so many documents in the
   * namespace, or in that collection.
   */
  readonly minDocuments?: number;

  /** Only writes at or after this time (RFC 3339). */
  readonly since?: string;

  /** Only writes before this time (RFC 3339). */
  readonly until?: string;

  /** The maximum number of writes in the page. */
  readonly limit?: number;

  /**
   * The previous page's `next_page`, as received. Repeat the filters with it.
   */
  readonly page?: string;
}

/** Options of `undoWrite`. */
export interface UndoWriteOptions extends WriteOptions, NamespaceOption {
  /**
   * Return what would be written and all conflicts, and start no job. Default:
   * false.
   */
  readonly dryRun?: boolean;

  /**
   * Go on despite conflicts, and report them. An attribute that has changed
   * again keeps its value; any other conflict leaves its whole document as it
   * is. Default: false.
   */
  readonly skipConflicts?: boolean;

  /**
   * Commit batch by batch, as it must beyond the limits of a statement. Readers
   * see the states in between, in which all constraints hold. Default: false.
   */
  readonly inBatches?: boolean;

  /**
   * Another name for the one dropped collection or namespace that comes back.
   */
  readonly newName?: string;
}

/** Options of `revertWrites`. */
export interface RevertWritesOptions extends WriteOptions, NamespaceOption {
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
  readonly dryRun?: boolean;

  /**
   * Go on despite conflicts, and report them. An attribute that has changed
   * again keeps its value; any other conflict leaves its whole document as it
   * is. Default: false.
   */
  readonly skipConflicts?: boolean;

  /**
   * Commit batch by batch, as it must beyond the limits of a statement. Readers
   * see the states in between, in which all constraints hold. Default: false.
   */
  readonly inBatches?: boolean;

  /**
   * Another name for the one dropped collection or namespace that comes back.
   */
  readonly newName?: string;
}

/** Options of `copyFromHistory`. */
export interface CopyFromHistoryOptions extends WriteOptions, NamespaceOption {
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

/** Options of `getUndo`. */
export interface GetUndoOptions extends CallOptions, NamespaceOption {
  /** How many milliseconds to wait for its end. */
  readonly maxWaitMs?: number;
}

/** Options of `createGraph`. */
export interface CreateGraphOptions extends WriteOptions, NamespaceOption {
  /** Collections of entities that need not have edges. */
  readonly orphanCollections?: readonly string[];

  /**
   * Whether both ends of each edge must exist in the collections of its
   * definition. Deleting a vertex then deletes its edges. Indexes on `_from`
   * and `_to` are created, and existing edges are validated in the background.
   * Default: false.
   */
  readonly integrity?: boolean;
}

/** Options of `saveQuery`. */
export interface SaveQueryOptions extends WriteOptions, NamespaceOption {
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
  readonly ifVersion?: number;
}

/** Options of `graphTraverse`. */
export interface GraphTraverseOptions extends CallOptions, NamespaceOption {
  /** The minimum depth in edges. Default: 1. */
  readonly minDepth?: number;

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
}

/** Options of `graphPaths`. */
export interface GraphPathsOptions extends CallOptions, NamespaceOption {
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
  readonly edgeType?: string;

  /** How edges are followed. Default: outbound. */
  readonly direction?: EdgeDirection;
}

/** Options of `vectorSearch`. */
export interface VectorSearchOptions extends CallOptions, NamespaceOption {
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
  readonly textAttribute?: string;

  /** The full-text analyzer, such as `text_de`. Default: `text_en`. */
  readonly analyzer?: string;

  /**
   * Several attributes for the full-text search, instead of `text_attribute`.
   * Their BM25 scores are added.
   */
  readonly textAttributes?: readonly string[];

  /** How the filter matches arrays. Default: elements. */
  readonly arrayMatching?: ArrayMatching;
}

/** Options of `downsamplePoints`. */
export interface DownsamplePointsOptions extends CallOptions, NamespaceOption {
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
}

/** Options of `createDownsamplingRule`. */
export interface CreateDownsamplingRuleOptions extends WriteOptions, NamespaceOption {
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
  readonly intervalS?: number;
}

/** Options of `queryPoints`. */
export interface QueryPointsOptions extends CallOptions, NamespaceOption {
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
}

/** Options of `startQuery`. */
export interface StartQueryOptions extends WriteOptions, NamespaceOption {
  /** Its bind parameters. */
  readonly params?: Record<string, unknown>;

  /** The limit on execution time in milliseconds. Default: a day. */
  readonly maxRuntimeMs?: number;

  /** The memory limit in bytes. */
  readonly memoryLimit?: number;

  /** Whether a warning fails the query. */
  readonly failOnWarning?: boolean;

  /**
   * Whether the query is one strictly serializable transaction. Default: false.
   */
  readonly atomic?: boolean;

  /**
   * Whether a statement of more than 10,000 documents or 8 MiB commits batch by
   * batch, at any size, if it has one operation whose writes are independent. A
   * failure then leaves the earlier batches written. Default: false.
   */
  readonly inBatches?: boolean;
}

/** Options of `createExport`. */
export interface CreateExportOptions extends CallOptions, NamespaceOption {
  /** The query. */
  readonly query: string;

  /** The values of its parameters. */
  readonly params?: Record<string, unknown>;

  /** The format of the file. Default: ndjson. */
  readonly format?: ExportFormat;

  /**
   * The download's file name. Default: `export`, with the format as extension.
   */
  readonly fileName?: string;

  /** The CSV separator: a comma, semicolon, bar or tab. Default: a comma. */
  readonly separator?: string;

  /** The decimal mark in CSV. Default: a point. */
  readonly decimal?: string;

  /** The query's memory limit in bytes. */
  readonly memoryLimit?: number;

  /**
   * The language of the query. In SQL, `params` has the value of `$name` under
   * `name`. Default: aql.
   */
  readonly language?: SavedQueryLanguage;
}

/** Options of `createImport`. */
export interface CreateImportOptions extends CallOptions {
  /** The file's name. */
  readonly fileName: string;

  /** Its size in bytes. An empty file is rejected unless that is allowed. */
  readonly size: number;

  /**
   * Whether a file without rows, such as the export of an empty collection, is
   * valid.
   */
  readonly allowEmpty?: boolean;
}

/** Options of `getImport`. */
export interface GetImportOptions extends CallOptions {
  /**
   * How many milliseconds to wait for a `reading` or `loading` import to
   * finish.
   */
  readonly maxWaitMs?: number;
}

/** Options of `sendImportPart`. */
export interface SendImportPartOptions extends CallOptions {
  /** Which part it is, from 0. */
  readonly part: number;

  /**
   * Its bytes in base64: the import's part size, or the remainder for the last
   * part.
   */
  readonly data: string;
}

/** Options of `previewImport`. */
export interface PreviewImportOptions extends CallOptions {
  /**
   * The columns that form each document's key. Default: its `_key` or `_id`, or
   * else a uuid derived from the row.
   */
  readonly key?: readonly string[];

  /**
   * To create edges, the source column; `airports/origin` means that it holds
   * keys of airports.
   */
  readonly edgeFrom?: string;

  /** The target column of edges, in the same form. Both must be given. */
  readonly edgeTo?: string;

  /** How to handle an existing key. By default the row is rejected. */
  readonly onDuplicate?: ImportDuplicates;

  /** Whether a new collection gets a schema with these columns and types. */
  readonly table?: boolean;

  /**
   * The model of a new collection. Default: graph for edges, timeseries for
   * points, relational for a table, else document.
   */
  readonly model?: Model;

  /** Whether to reject malformed rows without asking. */
  readonly rejectFaulty?: boolean;

  /** The file format, if name and content are ambiguous. */
  readonly format?: ImportFormat;

  /** The text encoding, such as cp1250 or shift_jis. */
  readonly encoding?: string;

  /** The cell separator; the word tab for a tab. */
  readonly separator?: string;

  /** The header row, from 1; 0 if there is none. */
  readonly header?: number;

  /** The last row to import. */
  readonly lastRow?: number;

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

/** Options of `startImport`. */
export interface StartImportOptions extends CallOptions, NamespaceOption {
  /** The target collection; it is created if missing. */
  readonly collection: string;

  /**
   * The columns that form each document's key. Default: its `_key` or `_id`, or
   * else a uuid derived from the row.
   */
  readonly key?: readonly string[];

  /**
   * To create edges, the source column; `airports/origin` means that it holds
   * keys of airports.
   */
  readonly edgeFrom?: string;

  /** The target column of edges, in the same form. Both must be given. */
  readonly edgeTo?: string;

  /** How to handle an existing key. By default the row is rejected. */
  readonly onDuplicate?: ImportDuplicates;

  /** Whether a new collection gets a schema with these columns and types. */
  readonly table?: boolean;

  /**
   * The model of a new collection. Default: graph for edges, timeseries for
   * points, relational for a table, else document.
   */
  readonly model?: Model;

  /** Whether to reject malformed rows without asking. */
  readonly rejectFaulty?: boolean;

  /** The file format, if name and content are ambiguous. */
  readonly format?: ImportFormat;

  /** The text encoding, such as cp1250 or shift_jis. */
  readonly encoding?: string;

  /** The cell separator; the word tab for a tab. */
  readonly separator?: string;

  /** The header row, from 1; 0 if there is none. */
  readonly header?: number;

  /** The last row to import. */
  readonly lastRow?: number;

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

/** Options of `adminMetrics`. */
export interface AdminMetricsOptions extends CallOptions {
  /** The node to report on. Default: the responding node. */
  readonly nodeId?: string;

  /**
   * Adds `history` for this many minutes, hours or days (`15m`, `6h`, `7d`). At
   * most seven days are retained.
   */
  readonly span?: string;

  /** With `all`, `history` covers all nodes, for `span` or else 15 minutes. */
  readonly nodes?: string;
}

/** Options of `adminHistory`. */
export interface AdminHistoryOptions extends CallOptions {
  /**
   * How far to look back. The finest resolution that covers the span is used.
   */
  readonly minutes?: number;
}

/** Options of `adminRemoveNode`. */
export interface AdminRemoveNodeOptions extends CallOptions {
  /** Whether to remove the node although it still holds replicas. */
  readonly force?: boolean;
}

/** Options of `adminTransferLeader`. */
export interface AdminTransferLeaderOptions extends CallOptions {
  /** The new leader. Default: the most current voter. */
  readonly target?: string;
}

/** Options of `adminReplaceReplica`. */
export interface AdminReplaceReplicaOptions extends CallOptions {
  /** The target node. By default the cluster chooses. */
  readonly target?: string;

  /**
   * Proceed even if the shard has no leader to copy the data; false by default.
   * Only for a destroyed node: data that only it has is lost when it is
   * removed.
   */
  readonly force?: boolean;
}

/** Options of `logIn`. */
export interface LogInOptions extends CallOptions {
  /** The name. */
  readonly user: string;

  /** The password. */
  readonly password: string;

  /**
   * Replaces the password, which ends the earlier sessions. The request can be
   * repeated.
   */
  readonly newPassword?: string;
}

/** Options of `logInWithOidc`. */
export interface LogInWithOidcOptions extends CallOptions {
  /** The authorization code. */
  readonly code: string;

  /** What the code challenge was the hash of. */
  readonly codeVerifier: string;

  /** As in the request. */
  readonly redirectUri: string;
}

/** Options of `createUser`. */
export interface CreateUserOptions extends CallOptions {
  /** Its name. */
  readonly name: string;

  /** Its password, if it is to log in. */
  readonly password?: string;
}

/** Options of `setPassword`. */
export interface SetPasswordOptions extends CallOptions {
  /** The new password. */
  readonly password: string;

  /** The current one; an admin of all namespaces may leave it out. */
  readonly currentPassword?: string | undefined;
}

/** Options of `setUserAttributes`. */
export interface SetUserAttributesOptions extends CallOptions {
  /** They replace all earlier ones. */
  readonly attributes: UserAttributes;
}

/** Options of `setRole`. */
export interface SetRoleOptions extends CallOptions, NamespaceOption {
  /** Its privileges in the whole namespace. */
  readonly allow?: readonly RolePrivilege[] | undefined;

  /** Its policies. */
  readonly collections?: Policies | undefined;
}

/** Options of `grantRole`. */
export interface GrantRoleOptions extends CallOptions {
  /** The namespace, or `*` for all. Required, except for the role operator. */
  readonly namespace?: string;

  /**
   * Whether the grant only lets the user act in the role, a custom one, for end
   * users, and gives it no rights of its own.
   */
  readonly actAs?: boolean;
}

/** Options of `revokeRole`. */
export interface RevokeRoleOptions extends CallOptions {
  /** The namespace, or `*` for all. Required, except for the role operator. */
  readonly namespace?: string;

  /**
   * Whether the grant only lets the user act in the role, a custom one, for end
   * users, and gives it no rights of its own.
   */
  readonly actAs?: boolean;
}

/** Options of `listTokens`. */
export interface ListTokensOptions extends CallOptions {
  /** Only the tokens of this user. */
  readonly user?: string;
}

/** Options of `createToken`. */
export interface CreateTokenOptions extends CallOptions {
  /** Its user. Default: the caller. */
  readonly user?: string;

  /** Its lifetime in seconds. Default: 90 days. */
  readonly ttlS?: number;

  /** Limits it to these namespaces, without any right to the cluster. */
  readonly namespaces?: readonly string[];

  /** Limits it to reading. */
  readonly readOnly?: boolean;

  /** What it is for. */
  readonly description?: string;

  /**
   * Limits it to fetching the rows of this saved query, until the query
   * changes. It needs exactly one namespace.
   */
  readonly savedQuery?: string;

  /**
   * The bind parameters of `saved_query` that its holder may set. Default:
   * none.
   */
  readonly queryParameters?: readonly string[];
}

/** Options of `setAccessMode`. */
export interface SetAccessModeOptions extends CallOptions {
  /** The mode. */
  readonly mode: AccessMode;
}

/** Options of `setQuota`. */
export interface SetQuotaOptions extends CallOptions {
  /**
   * Bytes of stored data and definitions, counted once however many replicas
   * they have.
   */
  readonly storedBytes?: number | undefined;

  /** The number of collections. */
  readonly collections?: number | undefined;

  /** Requests a second, on each node. */
  readonly requestsPerS?: number | undefined;

  /** Queries that run or wait, on each node. */
  readonly concurrentQueries?: number | undefined;

  /** The limits to remove. */
  readonly remove?: readonly QuotaLimitName[] | undefined;
}

/** Options of `listAuditEvents`. */
export interface ListAuditEventsOptions extends CallOptions {
  /** Only the events of this namespace. */
  readonly namespace?: string;

  /** Only the events of this user. */
  readonly user?: string;

  /** Only events of this AuditKind. */
  readonly kind?: string;

  /**
   * Only the events of the operation with this id, or else of those whose ids
   * contain all these words, in any case.
   */
  readonly operation?: string;

  /** Only events at or after this time (RFC 3339). */
  readonly since?: string;

  /** Only events before this time (RFC 3339). */
  readonly until?: string;

  /** Only the events that name a collection of this name. */
  readonly collection?: string;

  /**
   * The maximum number of items per page. A page may have fewer; only a missing
   * cursor marks the last page.
   */
  readonly limit?: number;

  /**
   * The previous page's `next_page`, as received. Repeat the filters with it.
   */
  readonly page?: string;
}

/** Options of `verifyAuditLog`. */
export interface VerifyAuditLogOptions extends CallOptions {
  /**
   * Heads of an earlier verification that the chains must still contain,
   * separated by commas.
   */
  readonly heads?: string;
}

/** Options of `adminCreateJoinToken`. */
export interface AdminCreateJoinTokenOptions extends CallOptions {
  /** Its lifetime in seconds. Default: one day. */
  readonly ttlS?: number;

  /** What it is for. */
  readonly description?: string;
}

/** Options of `query`. */
export interface QueryOptions extends WriteOptions {
  /** The maximum number of rows per response. Default: 1000. */
  readonly batchSize?: number;

  /**
   * An id by which the query can be stopped before its first response. By
   * default the server generates one.
   */
  readonly queryId?: string;

  /**
   * Whether to report in `stats.full_count` the number of rows without the last
   * LIMIT.
   */
  readonly fullCount?: boolean;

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
  readonly maxRuntimeMs?: number;

  /** The memory limit in bytes. */
  readonly memoryLimit?: number;

  /** Whether a warning fails the query. */
  readonly failOnWarning?: boolean;

  /** The maximum number of warnings returned. Default: 10. */
  readonly maxWarningCount?: number;

  /**
   * Whether the result cache and the column cache may be used. A cached result
   * is used only while its inputs are unchanged. Default: true.
   */
  readonly cache?: boolean;

  /** The cursor's idle timeout in seconds. Default: 60. */
  readonly idleTtlS?: number;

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
  readonly inBatches?: boolean;
}

/**
 * The option names of `queryAql`.
 *
 * @internal
 */
export const queryAqlOptionNames = [
  ...WRITE_OPTIONS,
  "batchSize",
  "queryId",
  "fullCount",
  "count",
  "profile",
  "stream",
  "maxRuntimeMs",
  "memoryLimit",
  "failOnWarning",
  "maxWarningCount",
  "cache",
  "idleTtlS",
  "optimizer",
  "atomic",
  "inBatches",
];

/**
 * Converts options to the body of `queryAql`.
 *
 * @internal
 */
export function queryAqlBody(options: QueryOptions): Record<string, unknown> {
  return {
    batch_size: options.batchSize,
    query_id: ifDefined(checkText, options.queryId, "query id", /^[A-Za-z0-9._-]+$/, "letters, digits, _ . and - only"),
    options: {
      full_count: options.fullCount,
      count: options.count,
      profile: options.profile,
      stream: options.stream,
      max_runtime_ms: options.maxRuntimeMs,
      memory_limit: options.memoryLimit,
      fail_on_warning: options.failOnWarning,
      max_warning_count: options.maxWarningCount,
      cache: options.cache,
      idle_ttl_s: options.idleTtlS,
      optimizer: options.optimizer,
      atomic: options.atomic,
      in_batches: options.inBatches,
    },
  };
}

/** The methods that `db.admin` and `ThemisClient` share. */
export abstract class AdministrativeMethods {
  readonly #core: ClientCore;

  /** @internal */
  constructor(core: ClientCore) {
    this.#core = core;
  }

  /**
   * List the namespaces.
   *
   * Paginated, ordered by name.
   */
  async listNamespaces(options: CallOptions = {}): Promise<Namespace[]> {
    checkOptionNames(options, CALL_OPTIONS);
    return this.#core.work.run(() => invokePaged(this.#core, "listNamespaces", isNamespaceList, options));
  }

  /**
   * Iterate over all pages of `listNamespaces`, on demand. `timeout` applies to
   * each page.
   */
  async *iterateNamespaces(options: CallOptions = {}): AsyncIterableIterator<Namespace> {
    checkOptionNames(options, CALL_OPTIONS);
    yield* iteratePages(this.#core, "listNamespaces", isNamespaceList, options, { pageSize: 1000, parameter: "cursor", next: "cursor" });
  }

  /**
   * Create a namespace.
   *
   * A name that is taken is 409 namespace_exists.
   *
   * @param name Its name.
   * @throws AlreadyExistsError: A namespace of this name exists already.
   * @throws ConflictError: The request does not fit an unfinished schema
   * change, or other work on its collections. Nothing was changed.
   */
  async createNamespace(name: string, options: CreateNamespaceOptions = {}): Promise<Namespace> {
    checkOptionNames(options, [...WRITE_OPTIONS, "autoCreateCollections", "managed", "placement"]);
    return this.#core.work.run(() => invoke(this.#core, "createNamespace", isNamespace, options, {
      body: {
        name: checkName(name, "name"),
        placement: ifDefined(checkChoice, options.placement, "placement", Object.values(Placement)),
        options: { auto_create_collections: options.autoCreateCollections, managed: options.managed },
      },
    }));
  }

  /**
   * Describe a namespace.
   *
   * Returns its options and creation time.
   *
   * @param namespace The name of the namespace.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   */
  async getNamespace(namespace: string, options: CallOptions = {}): Promise<Namespace> {
    checkOptionNames(options, CALL_OPTIONS);
    return this.#core.work.run(() => invoke(this.#core, "getNamespace", isNamespace, options, {
      path: { namespace: checkName(namespace, "namespace") },
    }));
  }

  /**
   * Change the options of a namespace.
   *
   * Options omitted from the body are unchanged.
   *
   * @param namespace The name of the namespace.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws ConflictError: The request does not fit an unfinished schema
   * change, or other work on its collections. Nothing was changed.
   */
  async alterNamespace(namespace: string, options: AlterNamespaceOptions = {}): Promise<Namespace> {
    checkOptionNames(options, [...WRITE_OPTIONS, "autoCreateCollections", "managed"]);
    return this.#core.work.run(() => invoke(this.#core, "alterNamespace", isNamespace, options, {
      path: { namespace: checkName(namespace, "namespace") },
      body: { options: { auto_create_collections: options.autoCreateCollections, managed: options.managed } },
    }));
  }

  /**
   * Drop a namespace.
   *
   * Without `force=true` only an empty namespace is dropped; with it, all its
   * collections and their data are dropped too. While the history retains it,
   * `undoWrite` brings it back, without its API tokens.
   *
   * @param namespace The name of the namespace.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws ConflictError: A foreign key, or a graph with integrity, depends on
   * the collection, index or primary key, or `oidc.grants` on the namespace;
   * `detail` names it. Nothing was changed. The request does not fit an
   * unfinished schema change, or other work on its collections. Nothing was
   * changed. The write with this Idempotency-Key was applied, but an undo or a
   * revert has taken back all or some of it. It was not applied again.
   * @throws NamespaceNotEmptyError: The namespace still has collections, and
   * force=true was not given.
   * @throws BadRequestError: The history lacks some of the changes that the
   * request needs, so nothing was changed.
   */
  async dropNamespace(namespace: string, options: DropNamespaceOptions = {}): Promise<string> {
    checkOptionNames(options, [...WRITE_OPTIONS, "force", "purge", "undoable", "onWrite"]);
    const response = await this.#core.work.run(() => invoke(this.#core, "dropNamespace", isDropped, options, {
      path: { namespace: checkName(namespace, "namespace") },
      query: {
        force: options.force || undefined,
        purge: options.purge || undefined,
        undoable: options.undoable || undefined,
      },
    }));
    return response.dropped;
  }

  /**
   * Show the placement of a namespace, and the progress of its conversion.
   *
   * `state` is that of the current or last conversion, and `idle` if there has
   * been none.
   *
   * @param namespace The name of the namespace.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   */
  async getPlacement(namespace: string, options: CallOptions = {}): Promise<PlacementStatus> {
    checkOptionNames(options, CALL_OPTIONS);
    return this.#core.work.run(() => invoke(this.#core, "getPlacement", isPlacementStatus, options, {
      path: { namespace: checkName(namespace, "namespace") },
    }));
  }

  /**
   * Convert a namespace to another placement.
   *
   * Starts to copy the namespace, unless it has that placement or is being
   * converted to it. The conversion survives restarts. Reads go on; writes and
   * definition changes fail with `namespace_converting` until it ends. Entities
   * get new versions, and change feed positions expire.
   *
   * @param namespace The name of the namespace.
   * @param placement The new placement.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws ConflictError: The request does not fit the state of the namespace.
   * Nothing was changed.
   */
  async setPlacement(
    namespace: string,
    placement: Placement | (string & {}),
    options: SetPlacementOptions = {},
  ): Promise<PlacementStatus> {
    checkOptionNames(options, [...CALL_OPTIONS, "wait"]);
    return this.#core.work.run(() => untilConverted(this.#core, options, () => invoke(this.#core, "setPlacement", isPlacementStatus, options, {
      path: { namespace: checkName(namespace, "namespace") },
      body: { placement: checkChoice(placement, "placement", Object.values(Placement)) },
    })));
  }

  /**
   * Cancel the conversion of a namespace.
   *
   * Discards the copy, and lets writes go on. It is refused once the conversion
   * is `publishing`, and does nothing if none is running.
   *
   * @param namespace The name of the namespace.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws ConflictError: The request does not fit the state of the namespace.
   * Nothing was changed.
   */
  async cancelConversion(namespace: string, options: CallOptions = {}): Promise<PlacementStatus> {
    checkOptionNames(options, CALL_OPTIONS);
    return this.#core.work.run(() => invoke(this.#core, "cancelConversion", isPlacementStatus, options, {
      path: { namespace: checkName(namespace, "namespace") },
    }));
  }

  /**
   * List the collections of a namespace.
   *
   * Paginated, ordered by name.
   *
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   */
  async listCollections(options: CallOptions & NamespaceOption = {}): Promise<Collection[]> {
    checkOptionNames(options, [...CALL_OPTIONS, "namespace"]);
    return this.#core.work.run(() => invokePaged(this.#core, "listCollections", isCollectionList, options));
  }

  /**
   * Iterate over all pages of `listCollections`, on demand. `timeout` applies
   * to each page.
   */
  async *iterateCollections(options: CallOptions & NamespaceOption = {}): AsyncIterableIterator<Collection> {
    checkOptionNames(options, [...CALL_OPTIONS, "namespace"]);
    yield* iteratePages(this.#core, "listCollections", isCollectionList, options, { pageSize: 1000, parameter: "cursor", next: "cursor" });
  }

  /**
   * Create a collection.
   *
   * The model is fixed for the life of the collection. Its name is unique in
   * the namespace across models: an existing name is 409 collection_exists, or
   * collection_model_mismatch if that collection has another model. A `writer`
   * may create a collection that its first write would create: one with default
   * options.
   *
   * @param name Its name.
   * @param model Its model.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws AlreadyExistsError: A collection of this name and this model exists
   * already in the namespace.
   * @throws ModelMismatchError: The collection's model differs from the one in
   * the URN or request; `expected` is its actual model.
   * @throws ConflictError: The request does not fit an unfinished schema
   * change, or other work on its collections. Nothing was changed.
   */
  async createCollection(name: string, model: Model, options: CreateCollectionOptions = {}): Promise<Collection> {
    checkOptionNames(options, [
      ...WRITE_OPTIONS,
      "namespace",
      "description",
      "cacheMaxAgeS",
      "changeFeed",
      "pointsRetentionDays",
      "changeImages",
      "history",
      "existOk",
    ]);
    return this.#core.work.run(() => orExisting(this.#core, name, options, () => invoke(this.#core, "createCollection", isCollection, options, {
      body: {
        name: checkName(name, "name"),
        model: checkChoice(model, "model", Object.values(Model)),
        options: {
          description: options.description,
          cache_max_age_s: options.cacheMaxAgeS,
          change_feed: options.changeFeed,
          points_retention_days: options.pointsRetentionDays,
          change_images: options.changeImages,
          history: options.history,
        },
      },
    })));
  }

  /**
   * Describe a collection.
   *
   * Returns its model, options and creation time.
   *
   * @param collection The name of the collection.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws CollectionNotFoundError: There is no collection of this name in the
   * namespace.
   */
  async getCollection(collection: string, options: CallOptions & NamespaceOption = {}): Promise<Collection> {
    checkOptionNames(options, [...CALL_OPTIONS, "namespace"]);
    return this.#core.work.run(() => invoke(this.#core, "getCollection", isCollection, options, {
      path: { collection: checkName(collection, "collection") },
    }));
  }

  /**
   * Change the options of a collection.
   *
   * Options omitted from the body are unchanged. The model cannot be changed.
   *
   * @param collection The name of the collection.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws CollectionNotFoundError: There is no collection of this name in the
   * namespace.
   * @throws ConflictError: The request does not fit an unfinished schema
   * change, or other work on its collections. Nothing was changed.
   */
  async alterCollection(collection: string, options: AlterCollectionOptions = {}): Promise<Collection> {
    checkOptionNames(options, [
      ...WRITE_OPTIONS,
      "namespace",
      "description",
      "cacheMaxAgeS",
      "changeFeed",
      "pointsRetentionDays",
      "changeImages",
      "history",
    ]);
    return this.#core.work.run(() => invoke(this.#core, "alterCollection", isCollection, options, {
      path: { collection: checkName(collection, "collection") },
      body: {
        options: {
          description: options.description,
          cache_max_age_s: options.cacheMaxAgeS,
          change_feed: options.changeFeed,
          points_retention_days: options.pointsRetentionDays,
          change_images: options.changeImages,
          history: options.history,
        },
      },
    }));
  }

  /**
   * Drop a collection with its data.
   *
   * After the response no read finds the collection's entities. While the
   * history retains it, `undoWrite` brings it back. A collection that another
   * one refers to, or that is part of a graph with integrity, cannot be
   * dropped.
   *
   * @param collection The name of the collection.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws CollectionNotFoundError: There is no collection of this name in the
   * namespace.
   * @throws ConflictError: A foreign key, or a graph with integrity, depends on
   * the collection, index or primary key, or `oidc.grants` on the namespace;
   * `detail` names it. Nothing was changed. The request does not fit an
   * unfinished schema change, or other work on its collections. Nothing was
   * changed. The write with this Idempotency-Key was applied, but an undo or a
   * revert has taken back all or some of it. It was not applied again.
   * @throws BadRequestError: The history lacks some of the changes that the
   * request needs, so nothing was changed.
   */
  async dropCollection(collection: string, options: DropCollectionOptions = {}): Promise<string> {
    checkOptionNames(options, [...WRITE_OPTIONS, "namespace", "purge", "undoable", "onWrite"]);
    const response = await this.#core.work.run(() => invoke(this.#core, "dropCollection", isDropped, options, {
      path: { collection: checkName(collection, "collection") },
      query: { purge: options.purge || undefined, undoable: options.undoable || undefined },
    }));
    return response.dropped;
  }

  /**
   * Remove all entities of a collection.
   *
   * Atomic, and its duration does not depend on the collection's size. Options,
   * indexes and schema stay; the collection gets a new id, and positions in its
   * change feed expire. It is refused while another collection refers to its
   * documents by a foreign key or a graph with integrity. While the history
   * retains them, `undoWrite` brings them back.
   *
   * @param collection The name of the collection.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws CollectionNotFoundError: There is no collection of this name in the
   * namespace.
   * @throws ConflictError: A restore cannot go on with the cluster as it is. A
   * foreign key, or a graph with integrity, depends on the collection, index or
   * primary key, or `oidc.grants` on the namespace; `detail` names it. Nothing
   * was changed. The request does not fit an unfinished schema change, or other
   * work on its collections. Nothing was changed. The write with this
   * Idempotency-Key was applied, but an undo or a revert has taken back all or
   * some of it. It was not applied again.
   * @throws BadRequestError: The history lacks some of the changes that the
   * request needs, so nothing was changed.
   */
  async truncateCollection(collection: string, options: TruncateCollectionOptions = {}): Promise<Collection> {
    checkOptionNames(options, [...WRITE_OPTIONS, "namespace", "purge", "undoable", "onWrite"]);
    return this.#core.work.run(() => invoke(this.#core, "truncateCollection", isCollection, options, {
      path: { collection: checkName(collection, "collection") },
      query: { purge: options.purge || undefined, undoable: options.undoable || undefined },
    }));
  }

  /**
   * Rename a collection.
   *
   * No data is copied. Keys, versions, options, indexes and schema stay, and
   * foreign keys and graph definitions follow. Ids and URNs contain the name,
   * so it is refused while edges refer to the collection's documents. Existing
   * handles keep the old name, which is free for a new collection.
   *
   * @param collection The name of the collection.
   * @param name The new name, in the same namespace.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws CollectionNotFoundError: There is no collection of this name in the
   * namespace.
   * @throws AlreadyExistsError: A collection of this name and this model exists
   * already in the namespace.
   * @throws ConflictError: A restore cannot go on with the cluster as it is. A
   * foreign key, or a graph with integrity, depends on the collection, index or
   * primary key, or `oidc.grants` on the namespace; `detail` names it. Nothing
   * was changed. The request does not fit an unfinished schema change, or other
   * work on its collections. Nothing was changed.
   */
  async renameCollection(
    collection: string,
    name: string,
    options: WriteOptions & NamespaceOption = {},
  ): Promise<Collection> {
    checkOptionNames(options, [...WRITE_OPTIONS, "namespace"]);
    return this.#core.work.run(() => invoke(this.#core, "renameCollection", isCollection, options, {
      path: { collection: checkName(collection, "collection") },
      body: { name: checkName(name, "name") },
    }));
  }

  /**
   * List the indexes of a collection.
   *
   * In creation order, with their build progress.
   *
   * @param collection The name of the collection.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws CollectionNotFoundError: There is no collection of this name in the
   * namespace.
   */
  async listIndexes(collection: string, options: CallOptions & NamespaceOption = {}): Promise<Index[]> {
    checkOptionNames(options, [...CALL_OPTIONS, "namespace"]);
    const response = await this.#core.work.run(() => invoke(this.#core, "listIndexes", isIndexList, options, {
      path: { collection: checkName(collection, "collection") },
    }));
    return [...response.items];
  }

  /**
   * Create an index.
   *
   * The index is built online, and queries use it once it is complete. If an
   * identical index exists, it is returned. A unique index guarantees
   * uniqueness once it is `ready`. Over duplicates it becomes `failed`; create
   * it again after removing them.
   *
   * The fields are attribute paths. A dot descends into an object and `[*]`
   * expands an array: an index on `tags[*]` serves `FILTER "new" IN doc.tags`.
   * A compound index serves equality predicates on its leading fields, and a
   * range on the next.
   *
   * A field may also be a deterministic AQL expression in which names are
   * attributes: `LOWER(email)` serves `FILTER LOWER(doc.email) == @x`. With
   * `where`, the index serves the queries whose filters imply that condition.
   *
   * An index of type `vector` or `fulltext` is on top-level attributes. Every
   * node builds it for its replicas, and a search waits for that. Without such
   * an index, the first search builds one. With a `vector` index, writes refuse
   * any value but null and an array of its `dimensions`. If existing documents
   * have one, the index becomes `failed`, and its `error` names them.
   *
   * @param collection The name of the collection.
   * @param fields The indexed attributes and expressions, in order.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws CollectionNotFoundError: There is no collection of this name in the
   * namespace.
   * @throws NotFoundError: A managed namespace has no collection of this name.
   * Unlike `collection_not_found`, it never stands for an empty collection.
   * @throws ConflictError: The collection has an index with this name and a
   * different definition. The collection has reached its limit of `limit`
   * indexes. The request does not fit an unfinished schema change, or other
   * work on its collections. Nothing was changed.
   */
  async createIndex(collection: string, fields: readonly string[], options: CreateIndexOptions = {}): Promise<Index> {
    checkOptionNames(options, [
      ...WRITE_OPTIONS,
      "namespace",
      "name",
      "type",
      "sparse",
      "unique",
      "expireAfterS",
      "stored",
      "dimensions",
      "analyzer",
      "scope",
      "where",
      "expressions",
      "wait",
    ]);
    return this.#core.work.run(() => untilReady(this.#core, collection, options, () => invoke(this.#core, "createIndex", isIndex, options, {
      path: { collection: checkName(collection, "collection") },
      body: {
        fields,
        name: ifDefined(checkName, options.name, "name"),
        type: ifDefined(checkChoice, options.type, "type", Object.values(IndexType)),
        sparse: options.sparse,
        unique: options.unique,
        expire_after_s: options.expireAfterS,
        stored: options.stored,
        dimensions: options.dimensions,
        analyzer: options.analyzer,
        scope: ifDefined(checkChoice, options.scope, "scope", Object.values(IndexScope)),
        where: options.where,
        expressions: options.expressions,
      },
    })));
  }

  /**
   * Describe an index.
   *
   * Returns its fields and build progress.
   *
   * @param collection The name of the collection.
   * @param index The name of the index.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws CollectionNotFoundError: There is no collection of this name in the
   * namespace.
   * @throws NotFoundError: The collection has no index of this name.
   */
  async getIndex(collection: string, index: string, options: CallOptions & NamespaceOption = {}): Promise<Index> {
    checkOptionNames(options, [...CALL_OPTIONS, "namespace"]);
    return this.#core.work.run(() => invoke(this.#core, "getIndex", isIndex, options, {
      path: { collection: checkName(collection, "collection"), index: checkName(index, "index") },
    }));
  }

  /**
   * Drop an index.
   *
   * Queries continue without it. Its disk space is reclaimed in the background.
   *
   * @param collection The name of the collection.
   * @param index The name of the index.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws CollectionNotFoundError: There is no collection of this name in the
   * namespace.
   * @throws NotFoundError: The collection has no index of this name.
   * @throws ConflictError: A foreign key, or a graph with integrity, depends on
   * the collection, index or primary key, or `oidc.grants` on the namespace;
   * `detail` names it. Nothing was changed. The request does not fit an
   * unfinished schema change, or other work on its collections. Nothing was
   * changed.
   */
  async dropIndex(collection: string, index: string, options: WriteOptions & NamespaceOption = {}): Promise<string> {
    checkOptionNames(options, [...WRITE_OPTIONS, "namespace"]);
    const response = await this.#core.work.run(() => invoke(this.#core, "dropIndex", isDropped, options, {
      path: { collection: checkName(collection, "collection"), index: checkName(index, "index") },
    }));
    return response.dropped;
  }

  /**
   * Verify an index against the documents.
   *
   * Every node compares its local collection and index, and reports missing and
   * surplus entries. Reads and writes continue. It takes some seconds per
   * million documents, so allow enough time. Drop and recreate an index that is
   * not sound. Not for the types `vector` and `fulltext`.
   *
   * @param collection The name of the collection.
   * @param index The name of the index.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws CollectionNotFoundError: There is no collection of this name in the
   * namespace.
   * @throws NotFoundError: The collection has no index of this name.
   */
  async verifyIndex(
    collection: string,
    index: string,
    options: CallOptions & NamespaceOption = {},
  ): Promise<IndexVerified> {
    checkOptionNames(options, [...CALL_OPTIONS, "namespace"]);
    return this.#core.work.run(() => invoke(this.#core, "verifyIndex", isIndexVerified, options, {
      path: { collection: checkName(collection, "collection"), index: checkName(index, "index") },
    }));
  }

  /**
   * Sample documents to discover their fields.
   *
   * Samples documents from across the collection and returns their fields and
   * types, most frequent first. Object members have paths (`address.city`), and
   * array elements a star (`tags[*]`).
   *
   * @param collection The name of the collection.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws CollectionNotFoundError: There is no collection of this name in the
   * namespace.
   * @throws NotFoundError: A managed namespace has no collection of this name.
   * Unlike `collection_not_found`, it never stands for an empty collection.
   */
  async sampleFields(collection: string, options: SampleFieldsOptions = {}): Promise<FieldSample> {
    checkOptionNames(options, [...CALL_OPTIONS, "namespace", "sample"]);
    return this.#core.work.run(() => invoke(this.#core, "sampleFields", isFieldSample, options, {
      path: { collection: checkName(collection, "collection") },
      query: { sample: options.sample },
    }));
  }

  /**
   * Describe the schema of a collection.
   *
   * Returns the schema, and whether existing documents conform to it.
   *
   * @param collection The name of the collection.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws CollectionNotFoundError: There is no collection of this name in the
   * namespace.
   * @throws NotFoundError: The collection has no schema.
   */
  async getSchema(collection: string, options: CallOptions & NamespaceOption = {}): Promise<CollectionSchema> {
    checkOptionNames(options, [...CALL_OPTIONS, "namespace"]);
    return this.#core.work.run(() => invoke(this.#core, "getSchema", isCollectionSchema, options, {
      path: { collection: checkName(collection, "collection") },
    }));
  }

  /**
   * Set the schema of a collection.
   *
   * After the response, every write is validated, on every node and route.
   * Existing documents are kept and validated in the background. The JSON
   * Schema is replaced. Of `primaryKey`, `checks`, `generated` and
   * `foreignKeys`, those that are omitted stay as they are, the others are
   * replaced, and an empty value removes them.
   *
   * @param collection The name of the collection.
   * @param schema A JSON Schema (2020-12). References resolve only within it,
   * by pointer, `$id` or `$anchor`. A `default` fills a missing attribute at
   * any depth. Patterns are ECMA-262; `format` is not enforced by default.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws CollectionNotFoundError: There is no collection of this name in the
   * namespace.
   * @throws ConflictError: The collection has reached its limit of `limit`
   * indexes. A foreign key, or a graph with integrity, depends on the
   * collection, index or primary key, or `oidc.grants` on the namespace;
   * `detail` names it. Nothing was changed. The request does not fit an
   * unfinished schema change, or other work on its collections. Nothing was
   * changed.
   * @throws ModelMismatchError: The collection's model differs from the one in
   * the URN or request; `expected` is its actual model.
   */
  async setSchema(
    collection: string,
    schema: Record<string, unknown> | Schema<unknown>,
    options: SetSchemaOptions = {},
  ): Promise<CollectionSchema> {
    checkOptionNames(options, [
      ...WRITE_OPTIONS,
      "namespace",
      "primaryKey",
      "checks",
      "generated",
      "foreignKeys",
      "primaryKeyIndex",
    ]);
    return this.#core.work.run(() => invoke(this.#core, "setSchema", isCollectionSchema, options, {
      path: { collection: checkName(collection, "collection") },
      body: {
        schema: checkJsonSchema(schema, "schema"),
        primary_key: options.primaryKey,
        checks: options.checks,
        generated: options.generated,
        foreign_keys: options.foreignKeys,
        primary_key_index: options.primaryKeyIndex,
      },
    }));
  }

  /**
   * Drop the schema of a collection.
   *
   * Documents stay as they are.
   *
   * @param collection The name of the collection.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws CollectionNotFoundError: There is no collection of this name in the
   * namespace.
   * @throws NotFoundError: The collection has no schema.
   * @throws ConflictError: A foreign key, or a graph with integrity, depends on
   * the collection, index or primary key, or `oidc.grants` on the namespace;
   * `detail` names it. Nothing was changed. The request does not fit an
   * unfinished schema change, or other work on its collections. Nothing was
   * changed.
   */
  async dropSchema(collection: string, options: WriteOptions & NamespaceOption = {}): Promise<string> {
    checkOptionNames(options, [...WRITE_OPTIONS, "namespace"]);
    const response = await this.#core.work.run(() => invoke(this.#core, "dropSchema", isDropped, options, {
      path: { collection: checkName(collection, "collection") },
    }));
    return response.dropped;
  }

  /**
   * List the schema changes of a namespace.
   *
   * The unfinished ones and the last few that have ended, in the order of their
   * ids.
   *
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   */
  async listSchemaChanges(options: CallOptions & NamespaceOption = {}): Promise<SchemaChange[]> {
    checkOptionNames(options, [...CALL_OPTIONS, "namespace"]);
    return this.#core.work.run(() => invokePaged(this.#core, "listSchemaChanges", isSchemaChangeList, options));
  }

  /**
   * Iterate over all pages of `listSchemaChanges`, on demand. `timeout` applies
   * to each page.
   */
  async *iterateSchemaChanges(options: CallOptions & NamespaceOption = {}): AsyncIterableIterator<SchemaChange> {
    checkOptionNames(options, [...CALL_OPTIONS, "namespace"]);
    yield* iteratePages(this.#core, "listSchemaChanges", isSchemaChangeList, options, { pageSize: 1000, parameter: "cursor", next: "cursor" });
  }

  /**
   * Change many collections and graphs, all or nothing.
   *
   * A job builds the new indexes and validates the documents beside the live
   * definitions, and then publishes everything at once. Meanwhile writes must
   * satisfy both definitions, and other changes of these collections are
   * refused. If the job fails or is canceled, nothing has changed.
   *
   * With a collection to `load`, the change waits in the state `loading` for
   * `commitSchemaChange`. It fails after an hour without writes. A change has
   * room for about 500 collections, and is `transaction_too_large` beyond that.
   *
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws CollectionNotFoundError: There is no collection of this name in the
   * namespace.
   * @throws AlreadyExistsError: A collection of this name and this model exists
   * already in the namespace.
   * @throws ConflictError: The collection has reached its limit of `limit`
   * indexes. A foreign key, or a graph with integrity, depends on the
   * collection, index or primary key, or `oidc.grants` on the namespace;
   * `detail` names it. Nothing was changed. The request does not fit an
   * unfinished schema change, or other work on its collections. Nothing was
   * changed.
   * @throws ModelMismatchError: The collection's model differs from the one in
   * the URN or request; `expected` is its actual model.
   */
  async startSchemaChange(options: StartSchemaChangeOptions = {}): Promise<SchemaChange> {
    checkOptionNames(options, [
      ...WRITE_OPTIONS,
      "namespace",
      "collections",
      "graphs",
      "dropGraphs",
      "label",
      "lenient",
    ]);
    return this.#core.work.run(() => invoke(this.#core, "startSchemaChange", isSchemaChange, options, {
      body: {
        collections: options.collections,
        graphs: options.graphs,
        drop_graphs: options.dropGraphs,
        label: options.label,
        lenient: options.lenient,
      },
    }));
  }

  /**
   * Get the state or the outcome of a schema change.
   *
   * Its id is also that of its job, by which it can be watched and canceled.
   *
   * @param changeId The id of the schema change.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws NotFoundError: There is no job with this id.
   */
  async getSchemaChange(changeId: string, options: GetSchemaChangeOptions = {}): Promise<SchemaChange> {
    checkOptionNames(options, [...CALL_OPTIONS, "namespace", "maxWaitMs"]);
    return this.#core.work.run(() => invoke(this.#core, "getSchemaChange", isSchemaChange, options, {
      path: { change_id: checkName(changeId, "change id") },
      query: { max_wait_ms: options.maxWaitMs },
    }));
  }

  /**
   * End the loading of a schema change.
   *
   * The staging collections become read-only, and the job goes on. The request
   * replaces that of `startSchemaChange`, and must `load` the same collections.
   *
   * @param changeId The id of the schema change.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws CollectionNotFoundError: There is no collection of this name in the
   * namespace.
   * @throws AlreadyExistsError: A collection of this name and this model exists
   * already in the namespace.
   * @throws ConflictError: The collection has reached its limit of `limit`
   * indexes. A foreign key, or a graph with integrity, depends on the
   * collection, index or primary key, or `oidc.grants` on the namespace;
   * `detail` names it. Nothing was changed. The request does not fit an
   * unfinished schema change, or other work on its collections. Nothing was
   * changed.
   * @throws ModelMismatchError: The collection's model differs from the one in
   * the URN or request; `expected` is its actual model.
   * @throws NotFoundError: There is no job with this id.
   */
  async commitSchemaChange(changeId: string, options: CommitSchemaChangeOptions = {}): Promise<SchemaChange> {
    checkOptionNames(options, [
      ...WRITE_OPTIONS,
      "namespace",
      "collections",
      "graphs",
      "dropGraphs",
      "label",
      "lenient",
    ]);
    return this.#core.work.run(() => invoke(this.#core, "commitSchemaChange", isSchemaChange, options, {
      path: { change_id: checkName(changeId, "change id") },
      body: {
        collections: options.collections,
        graphs: options.graphs,
        drop_graphs: options.dropGraphs,
        label: options.label,
        lenient: options.lenient,
      },
    }));
  }

  /**
   * List the recent writes of a namespace.
   *
   * Each statement, transaction or request is one write, with its cascades. The
   * newest comes first. The records of migrations are left out, unless
   * `collection` is `_migrations`.
   *
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws CollectionNotFoundError: There is no collection of this name in the
   * namespace.
   */
  async listWrites(options: ListWritesOptions = {}): Promise<WritePage> {
    checkOptionNames(options, [
      ...CALL_OPTIONS,
      "namespace",
      "collection",
      "minDocuments",
      "since",
      "until",
      "limit",
      "page",
    ]);
    return this.#core.work.run(() => invoke(this.#core, "listWrites", isWritePage, options, {
      query: {
        collection: ifDefined(checkName, options.collection, "collection"),
        min_documents: options.minDocuments,
        since: options.since,
        until: options.until,
        limit: options.limit,
        page: ifDefined(checkText, options.page, "page", /^[A-Za-z0-9_=-]+$/, "letters, digits, _ = and - only"),
      },
    }));
  }

  /**
   * Iterate over all pages of `listWrites`, on demand. `timeout` applies to
   * each page.
   */
  async *iterateWrites(options: Omit<ListWritesOptions, "limit" | "page"> = {}): AsyncIterableIterator<HistoryWrite> {
    checkOptionNames(options, [...CALL_OPTIONS, "namespace", "collection", "minDocuments", "since", "until"]);
    yield* iteratePages(this.#core, "listWrites", isWritePage, options, { pageSize: 1000, parameter: "page", next: "next_page" }, {
      query: {
        collection: ifDefined(checkName, options.collection, "collection"),
        min_documents: options.minDocuments,
        since: options.since,
        until: options.until,
      },
    });
  }

  /**
   * Erase the earlier revisions of a document from the history.
   *
   * No undo, revert, copy or feed brings them back. The document itself stays,
   * so delete it first. In a dropped collection that the history retains, it is
   * deleted.
   *
   * @param collection Its collection.
   * @param key Its name or uuid.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws CollectionNotFoundError: There is no collection of this name in the
   * namespace.
   */
  async eraseHistory(collection: string, key: string, options: CallOptions & NamespaceOption = {}): Promise<Erasure> {
    checkOptionNames(options, [...CALL_OPTIONS, "namespace"]);
    return this.#core.work.run(() => invoke(this.#core, "eraseHistory", isErasure, options, {
      body: { collection: checkName(collection, "collection"), key },
    }));
  }

  /**
   * Free the space of what a drop or a truncate has left in the history.
   *
   * No undo or revert brings it back. Under a backup schedule, its data stays
   * until a backup has it.
   *
   * @param writeId The id of the drop, the truncate or the replacement.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws BadRequestError: The history lacks some of the changes that the
   * request needs, so nothing was changed.
   */
  async purgeDrop(writeId: string, options: CallOptions & NamespaceOption = {}): Promise<Erasure> {
    checkOptionNames(options, [...CALL_OPTIONS, "namespace"]);
    return this.#core.work.run(() => invoke(this.#core, "purgeDrop", isErasure, options, {
      body: { write_id: checkText(writeId, "write id", /^[0-9a-f]{16}$/, "16 hexadecimal digits in lower case") },
    }));
  }

  /**
   * Take back one statement or transaction, and keep later edits.
   *
   * Starts a job, which `getUndo` waits for. It sets back each attribute, at
   * any depth, that the write and its cascades have changed, in one
   * transaction, and never cascades itself. If there are conflicts, it fails
   * and writes nothing. What an earlier undo of the same write has set back is
   * left alone. The undo of a drop or a truncate brings its collections back,
   * with their definitions.
   *
   * @param writeId The id of the write.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws BadRequestError: The history lacks some of the changes that the
   * request needs, so nothing was changed.
   */
  async undoWrite(writeId: string, options: UndoWriteOptions = {}): Promise<Undo> {
    checkOptionNames(options, [
      ...WRITE_OPTIONS,
      "namespace",
      "dryRun",
      "skipConflicts",
      "inBatches",
      "newName",
    ]);
    return this.#core.work.run(() => invoke(this.#core, "undoWrite", isUndo, options, {
      body: {
        write_id: checkText(writeId, "write id", /^[0-9a-f]{16}$/, "16 hexadecimal digits in lower case"),
        dry_run: options.dryRun,
        skip_conflicts: options.skipConflicts,
        in_batches: options.inBatches,
        new_name: ifDefined(checkName, options.newName, "new name"),
      },
    }));
  }

  /**
   * Set a namespace, some collections or some rows back to an earlier time.
   *
   * Starts a job like that of `undoWrite`, for all writes between the last
   * restore point before the target and this request. Writes after the request
   * are kept. Definitions stay as they are, but dropped and truncated
   * collections come back.
   *
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws CollectionNotFoundError: There is no collection of this name in the
   * namespace.
   * @throws BadRequestError: The history lacks some of the changes that the
   * request needs, so nothing was changed.
   */
  async revertWrites(options: RevertWritesOptions = {}): Promise<Undo> {
    checkOptionNames(options, [
      ...WRITE_OPTIONS,
      "namespace",
      "to",
      "before",
      "collections",
      "where",
      "dryRun",
      "skipConflicts",
      "inBatches",
      "newName",
    ]);
    return this.#core.work.run(() => invoke(this.#core, "revertWrites", isUndo, options, {
      body: {
        to: options.to,
        before: ifDefined(checkText, options.before, "before", /^[0-9a-f]{16}$/, "16 hexadecimal digits in lower case"),
        collections: options.collections,
        where: options.where,
        dry_run: options.dryRun,
        skip_conflicts: options.skipConflicts,
        in_batches: options.inBatches,
        new_name: ifDefined(checkName, options.newName, "new name"),
      },
    }));
  }

  /**
   * Copy a collection or a namespace as it was at an earlier time, beside the
   * live data.
   *
   * Starts a job, which `getJob` follows. The copy has the documents of the
   * last restore point before the target, under today's definitions, and gets
   * its name only when it is complete. A new namespace needs an admin of all
   * namespaces.
   *
   * @param newName The name of the new namespace or, with `collection`, of the
   * new collection.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws CollectionNotFoundError: There is no collection of this name in the
   * namespace.
   * @throws AlreadyExistsError: A namespace of this name exists already. A
   * collection of this name and this model exists already in the namespace.
   * @throws BadRequestError: The history lacks some of the changes that the
   * request needs, so nothing was changed.
   */
  async copyFromHistory(newName: string, options: CopyFromHistoryOptions = {}): Promise<HistoryCopy> {
    checkOptionNames(options, [...WRITE_OPTIONS, "namespace", "to", "before", "collection", "where"]);
    return this.#core.work.run(() => invoke(this.#core, "copyFromHistory", isHistoryCopy, options, {
      body: {
        new_name: checkName(newName, "new name"),
        to: options.to,
        before: ifDefined(checkText, options.before, "before", /^[0-9a-f]{16}$/, "16 hexadecimal digits in lower case"),
        collection: ifDefined(checkName, options.collection, "collection"),
        where: options.where,
      },
    }));
  }

  /**
   * Get the state or the outcome of an undo or a revert.
   *
   * `getJob` has its progress, and `cancelJob` stops it.
   *
   * @param jobId The id of the job.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws NotFoundError: There is no job with this id.
   */
  async getUndo(jobId: string, options: GetUndoOptions = {}): Promise<Undo> {
    checkOptionNames(options, [...CALL_OPTIONS, "namespace", "maxWaitMs"]);
    return this.#core.work.run(() => invoke(this.#core, "getUndo", isUndo, options, {
      path: { job_id: checkName(jobId, "job id") },
      query: { max_wait_ms: options.maxWaitMs },
    }));
  }

  /**
   * List the graphs of a namespace.
   *
   * Paginated, ordered by name.
   *
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   */
  async listGraphs(options: CallOptions & NamespaceOption = {}): Promise<Graph[]> {
    checkOptionNames(options, [...CALL_OPTIONS, "namespace"]);
    return this.#core.work.run(() => invokePaged(this.#core, "listGraphs", isGraphList, options));
  }

  /**
   * Iterate over all pages of `listGraphs`, on demand. `timeout` applies to
   * each page.
   */
  async *iterateGraphs(options: CallOptions & NamespaceOption = {}): AsyncIterableIterator<Graph> {
    checkOptionNames(options, [...CALL_OPTIONS, "namespace"]);
    yield* iteratePages(this.#core, "listGraphs", isGraphList, options, { pageSize: 1000, parameter: "cursor", next: "cursor" });
  }

  /**
   * Create a graph.
   *
   * Groups collections under one name for queries: `GRAPH "network"`. Missing
   * edge collections are created with model graph, and others with model
   * document.
   *
   * @param name Its name.
   * @param edgeDefinitions Its collections of edges.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws CollectionNotFoundError: There is no collection of this name in the
   * namespace.
   * @throws ConflictError: The collection has reached its limit of `limit`
   * indexes. The request does not fit an unfinished schema change, or other
   * work on its collections. Nothing was changed.
   * @throws AlreadyExistsError: A graph of this name exists already in the
   * namespace.
   * @throws ModelMismatchError: The collection's model differs from the one in
   * the URN or request; `expected` is its actual model.
   */
  async createGraph(
    name: string,
    edgeDefinitions: readonly (EdgeDefinition | GraphEdges)[],
    options: CreateGraphOptions = {},
  ): Promise<Graph> {
    checkOptionNames(options, [...WRITE_OPTIONS, "namespace", "orphanCollections", "integrity"]);
    return this.#core.work.run(() => invoke(this.#core, "createGraph", isGraph, options, {
      body: {
        name: checkName(name, "name"),
        edge_definitions: edgeDefinitions,
        orphan_collections: options.orphanCollections,
        integrity: options.integrity,
      },
    }));
  }

  /**
   * List the saved queries of a namespace.
   *
   * In the order of their names.
   *
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   */
  async listSavedQueries(options: CallOptions & NamespaceOption = {}): Promise<SavedQuery[]> {
    checkOptionNames(options, [...CALL_OPTIONS, "namespace"]);
    return this.#core.work.run(() => invokePaged(this.#core, "listSavedQueries", isSavedQueryList, options));
  }

  /**
   * Iterate over all pages of `listSavedQueries`, on demand. `timeout` applies
   * to each page.
   */
  async *iterateSavedQueries(options: CallOptions & NamespaceOption = {}): AsyncIterableIterator<SavedQuery> {
    checkOptionNames(options, [...CALL_OPTIONS, "namespace"]);
    yield* iteratePages(this.#core, "listSavedQueries", isSavedQueryList, options, { pageSize: 1000, parameter: "cursor", next: "cursor" });
  }

  /**
   * Create or replace a saved query.
   *
   * It is visible to all readers of the namespace. A custom role with
   * `save_queries` saves queries that only their owner runs. The query is
   * neither validated nor run.
   *
   * @param name The name of the saved query.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws ConflictError: The namespace has reached its limit of saved
   * queries. The request does not fit an unfinished schema change, or other
   * work on its collections. Nothing was changed.
   * @throws PreconditionFailedError: If-Match or If-None-Match failed when the
   * write was applied, or If-Match failed on a read. `version` is the current
   * version, or null if there is no entity.
   */
  async saveQuery(name: string, options: SaveQueryOptions): Promise<SavedQuery> {
    checkOptionNames(options, [
      ...WRITE_OPTIONS,
      "namespace",
      "query",
      "title",
      "params",
      "view",
      "language",
      "ifVersion",
    ]);
    return this.#core.work.run(() => invoke(this.#core, "saveQuery", isSavedQuery, options, {
      path: { name: checkName(name, "name") },
      body: {
        query: options.query,
        title: options.title,
        params: options.params,
        view: ifDefined(checkChoice, options.view, "view", Object.values(QueryView)),
        language: ifDefined(checkChoice, options.language, "language", Object.values(SavedQueryLanguage)),
        if_version: options.ifVersion,
      },
    }));
  }

  /**
   * Drop a saved query.
   *
   * Nothing else changes.
   *
   * @param name The name of the saved query.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws NotFoundError: There is no saved query of this name in the
   * namespace.
   * @throws ConflictError: The request does not fit an unfinished schema
   * change, or other work on its collections. Nothing was changed.
   */
  async dropSavedQuery(name: string, options: WriteOptions & NamespaceOption = {}): Promise<string> {
    checkOptionNames(options, [...WRITE_OPTIONS, "namespace"]);
    const response = await this.#core.work.run(() => invoke(this.#core, "dropSavedQuery", isDropped, options, {
      path: { name: checkName(name, "name") },
    }));
    return response.dropped;
  }

  /**
   * Describe a graph.
   *
   * Returns its collections and, if it has integrity, whether its existing
   * edges are valid.
   *
   * @param graph The name of the graph.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws NotFoundError: There is no graph of this name in the namespace.
   */
  async getGraph(graph: string, options: CallOptions & NamespaceOption = {}): Promise<Graph> {
    checkOptionNames(options, [...CALL_OPTIONS, "namespace"]);
    return this.#core.work.run(() => invoke(this.#core, "getGraph", isGraph, options, {
      path: { graph: checkName(graph, "graph") },
    }));
  }

  /**
   * Drop a graph.
   *
   * Its collections and their data are kept.
   *
   * @param graph The name of the graph.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws NotFoundError: There is no graph of this name in the namespace.
   * @throws ConflictError: The request does not fit an unfinished schema
   * change, or other work on its collections. Nothing was changed.
   */
  async dropGraph(graph: string, options: WriteOptions & NamespaceOption = {}): Promise<string> {
    checkOptionNames(options, [...WRITE_OPTIONS, "namespace"]);
    const response = await this.#core.work.run(() => invoke(this.#core, "dropGraph", isDropped, options, {
      path: { graph: checkName(graph, "graph") },
    }));
    return response.dropped;
  }

  /**
   * Downsample points into another collection.
   *
   * Appends one point per series and window to `into`, which is created if
   * automatic creation is enabled. Only whole windows are computed, so
   * repeating the request changes only windows that have gained points. After a
   * failure, some points may have been written. A window that starts before the
   * retention of `collection` does not overwrite a value in `into`.
   *
   * @param collection A collection of model timeseries.
   * @param into The target collection, a different one in the same namespace.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws CollectionNotFoundError: There is no collection of this name in the
   * namespace.
   * @throws NotFoundError: A managed namespace has no collection of this name.
   * Unlike `collection_not_found`, it never stands for an empty collection.
   * @throws ModelMismatchError: The collection's model differs from the one in
   * the URN or request; `expected` is its actual model.
   * @throws ConflictError: The request does not fit an unfinished schema
   * change, or other work on its collections. Nothing was changed.
   */
  async downsamplePoints(collection: string, into: string, options: DownsamplePointsOptions): Promise<number> {
    checkOptionNames(options, [
      ...CALL_OPTIONS,
      "namespace",
      "every",
      "aggregates",
      "from",
      "to",
      "by",
      "zone",
    ]);
    const response = await this.#core.work.run(() => invoke(this.#core, "downsamplePoints", isPointsAppended, options, {
      body: {
        collection: checkName(collection, "collection"),
        into: checkName(into, "into"),
        every: options.every,
        aggregates: options.aggregates,
        from: options.from,
        to: options.to,
        by: options.by,
        zone: options.zone,
        namespace: namespaceOf(this.#core, options.namespace),
      },
    }));
    return response.points;
  }

  /**
   * List the downsampling rules of a namespace.
   *
   * In the order of their targets, each with its last run, its lag and its last
   * error.
   *
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   */
  async listDownsamplingRules(options: CallOptions & NamespaceOption = {}): Promise<DownsamplingRule[]> {
    checkOptionNames(options, [...CALL_OPTIONS, "namespace"]);
    return this.#core.work.run(() => invokePaged(this.#core, "listDownsamplingRules", isDownsamplingRuleList, options));
  }

  /**
   * Iterate over all pages of `listDownsamplingRules`, on demand. `timeout`
   * applies to each page.
   */
  async *iterateDownsamplingRules(
    options: CallOptions & NamespaceOption = {},
  ): AsyncIterableIterator<DownsamplingRule> {
    checkOptionNames(options, [...CALL_OPTIONS, "namespace"]);
    yield* iteratePages(this.#core, "listDownsamplingRules", isDownsamplingRuleList, options, { pageSize: 1000, parameter: "cursor", next: "cursor" });
  }

  /**
   * Keep a collection up to date with aggregates of another.
   *
   * A job downsamples the existing points at once. Every `intervalS` it then
   * recomputes the windows that have gained points, however late. A window that
   * starts before the retention of `collection` does not overwrite a value in
   * `into`.
   *
   * `into` is created if it is missing, and can have one rule. Repeating the
   * request changes only `intervalS`.
   *
   * @param collection A collection of model timeseries.
   * @param into The target collection, a different one in the same namespace.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws CollectionNotFoundError: There is no collection of this name in the
   * namespace.
   * @throws ConflictError: A different downsampling rule already writes to this
   * collection. The request does not fit an unfinished schema change, or other
   * work on its collections. Nothing was changed.
   * @throws ModelMismatchError: The collection's model differs from the one in
   * the URN or request; `expected` is its actual model.
   */
  async createDownsamplingRule(
    collection: string,
    into: string,
    options: CreateDownsamplingRuleOptions,
  ): Promise<DownsamplingRule> {
    checkOptionNames(options, [
      ...WRITE_OPTIONS,
      "namespace",
      "every",
      "aggregates",
      "by",
      "zone",
      "intervalS",
    ]);
    return this.#core.work.run(() => invoke(this.#core, "createDownsamplingRule", isDownsamplingRule, options, {
      body: {
        collection: checkName(collection, "collection"),
        into: checkName(into, "into"),
        every: options.every,
        aggregates: options.aggregates,
        by: options.by,
        zone: options.zone,
        interval_s: options.intervalS,
      },
    }));
  }

  /**
   * Drop a downsampling rule.
   *
   * Both collections keep their points.
   *
   * @param into The collection that the rule writes to.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws NotFoundError: No downsampling rule writes to this collection.
   * @throws ConflictError: The request does not fit an unfinished schema
   * change, or other work on its collections. Nothing was changed.
   */
  async dropDownsamplingRule(into: string, options: WriteOptions & NamespaceOption = {}): Promise<string> {
    checkOptionNames(options, [...WRITE_OPTIONS, "namespace"]);
    const response = await this.#core.work.run(() => invoke(this.#core, "dropDownsamplingRule", isDropped, options, {
      path: { into: checkName(into, "into") },
    }));
    return response.dropped;
  }

  /**
   * List the running queries.
   *
   * Covers all responding nodes; `missing` lists the others.
   */
  async runningQueries(options: CallOptions = {}): Promise<QueryList> {
    checkOptionNames(options, CALL_OPTIONS);
    return this.#core.work.run(() => invoke(this.#core, "queryRunning", isQueryList, options));
  }

  /**
   * Stop a query.
   *
   * The query's caller gets query_stopped. `stopped` is false if the query was
   * not running. A caller that supplied its own query id can stop the query
   * before its first response.
   *
   * @param queryId The id of the query.
   */
  async stopQuery(queryId: string, options: CallOptions = {}): Promise<QueryStopped> {
    checkOptionNames(options, CALL_OPTIONS);
    return this.#core.work.run(() => invoke(this.#core, "queryStop", isQueryStopped, options, {
      path: { query_id: checkText(queryId, "query id", /^[A-Za-z0-9._-]+$/, "letters, digits, _ . and - only") },
    }));
  }

  /**
   * List the running and recently finished detached queries.
   *
   * A query stays listed for an hour after its end, also if its node restarts.
   * `missing` lists the nodes that did not respond.
   */
  async detachedQueries(options: CallOptions = {}): Promise<DetachedQueryList> {
    checkOptionNames(options, CALL_OPTIONS);
    return this.#core.work.run(() => invoke(this.#core, "listDetachedQueries", isDetachedQueryList, options));
  }

  /**
   * Start a query that runs detached from its connection.
   *
   * Any node reports its status, returns its rows and stops it, by its id.
   * Errors of the query itself appear in its status.
   *
   * @param query The AQL query.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws ConflictError: The request does not fit an unfinished schema
   * change, or other work on its collections. Nothing was changed. The write
   * with this Idempotency-Key was applied, but an undo or a revert has taken
   * back all or some of it. It was not applied again.
   */
  async startQuery(query: string, options: StartQueryOptions = {}): Promise<DetachedQuery> {
    checkOptionNames(options, [
      ...WRITE_OPTIONS,
      "namespace",
      "params",
      "maxRuntimeMs",
      "memoryLimit",
      "failOnWarning",
      "atomic",
      "inBatches",
    ]);
    return this.#core.work.run(() => invoke(this.#core, "startQuery", isDetachedQuery, options, {
      body: {
        query,
        params: options.params,
        options: {
          max_runtime_ms: options.maxRuntimeMs,
          memory_limit: options.memoryLimit,
          fail_on_warning: options.failOnWarning,
          atomic: options.atomic,
          in_batches: options.inBatches,
        },
        namespace: namespaceOf(this.#core, options.namespace),
      },
    }));
  }

  /**
   * Get the progress or the outcome of a detached query.
   *
   * The outcome is replicated, so it outlasts the node that ran the query.
   *
   * @param queryId The id of the query.
   * @throws NotFoundError: There is no detached query with this id.
   */
  async queryStatus(queryId: string, options: CallOptions = {}): Promise<DetachedQuery> {
    checkOptionNames(options, CALL_OPTIONS);
    return this.#core.work.run(() => invoke(this.#core, "getDetachedQuery", isDetachedQuery, options, {
      path: { query_id: checkText(queryId, "query id", /^[A-Za-z0-9._-]+$/, "letters, digits, _ . and - only") },
    }));
  }

  /**
   * Get the rows of a detached query that has succeeded.
   *
   * Only for the user who started it. Its node keeps them for up to an hour.
   *
   * @param queryId The id of the query.
   * @throws NotFoundError: There is no detached query with this id.
   * @throws ConflictError: The detached query has no rows to return.
   */
  async queryRows(queryId: string, options: CallOptions = {}): Promise<unknown[]> {
    checkOptionNames(options, CALL_OPTIONS);
    return this.#core.work.run(() => invokePaged(this.#core, "listDetachedQueryRows", isDetachedQueryRows, options, {
      path: { query_id: checkText(queryId, "query id", /^[A-Za-z0-9._-]+$/, "letters, digits, _ . and - only") },
    }));
  }

  /**
   * Iterate over all pages of `queryRows`, on demand. `timeout` applies to each
   * page.
   */
  async *iterateQueryRows(queryId: string, options: CallOptions = {}): AsyncIterableIterator<unknown> {
    checkOptionNames(options, CALL_OPTIONS);
    yield* iteratePages(this.#core, "listDetachedQueryRows", isDetachedQueryRows, options, { pageSize: 1000, parameter: "cursor", next: "cursor" }, {
      path: { query_id: checkText(queryId, "query id", /^[A-Za-z0-9._-]+$/, "letters, digits, _ . and - only") },
    });
  }

  /**
   * List recent slow queries.
   *
   * Queries that took longer than `query.slow_s`, latest first, from all
   * responding nodes; `missing` lists the others. Each is also in its node's
   * log. `statements` groups them by normalized statement, and suggests
   * indexes.
   */
  async slowQueries(options: CallOptions = {}): Promise<QueryList> {
    checkOptionNames(options, CALL_OPTIONS);
    return this.#core.work.run(() => invoke(this.#core, "querySlow", isQueryList, options));
  }

  /**
   * Create a download URL for a query's rows.
   *
   * The query starts at once, and errors before its first rows are returned
   * here. Queries that write are rejected. The URL is valid for one download
   * from the responding node, which must start within a minute.
   *
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws CollectionNotFoundError: There is no collection of this name in the
   * namespace.
   * @throws NotFoundError: A managed namespace has no collection of this name.
   * Unlike `collection_not_found`, it never stands for an empty collection.
   * @throws QueryError: The query was cancelled.
   */
  async createExport(options: CreateExportOptions): Promise<FileExport> {
    checkOptionNames(options, [
      ...CALL_OPTIONS,
      "namespace",
      "query",
      "params",
      "format",
      "fileName",
      "separator",
      "decimal",
      "memoryLimit",
      "language",
    ]);
    const response = await this.#core.work.run(() => invoke(this.#core, "createExport", isFileExport, options, {
      body: {
        query: options.query,
        params: options.params,
        format: ifDefined(checkChoice, options.format, "format", Object.values(ExportFormat)),
        file_name: options.fileName,
        separator: ifDefined(checkText, options.separator, "separator", /^[,;|\t]$/, "a comma, a semicolon, a bar or a tab"),
        decimal: ifDefined(checkText, options.decimal, "decimal", /^[.,]$/, "a point or a comma"),
        memory_limit: options.memoryLimit,
        language: ifDefined(checkChoice, options.language, "language", Object.values(SavedQueryLanguage)),
        namespace: namespaceOf(this.#core, options.namespace),
      },
    }));
    return withoutSecrets(response, "path", "url");
  }

  /**
   * Create a file import.
   *
   * The response gives the size and number of the parts to upload.
   *
   * @throws ConflictError: The node cannot accept this file.
   */
  async createImport(options: CreateImportOptions): Promise<FileImport> {
    checkOptionNames(options, [...CALL_OPTIONS, "fileName", "size", "allowEmpty"]);
    return this.#core.work.run(() => invoke(this.#core, "createImport", isFileImport, options, {
      body: { file_name: options.fileName, size: options.size, allow_empty: options.allowEmpty },
    }));
  }

  /**
   * Get the status of an import.
   *
   * Includes its preview, questions or progress, depending on its state.
   *
   * @param importId The id of the import, as received.
   * @throws NotFoundError: The import does not exist or has expired.
   */
  async getImport(importId: string, options: GetImportOptions = {}): Promise<FileImport> {
    checkOptionNames(options, [...CALL_OPTIONS, "maxWaitMs"]);
    return this.#core.work.run(() => invoke(this.#core, "getImport", isFileImport, options, {
      path: {
        import_id: checkText(importId, "import id", /^[A-Za-z0-9_][A-Za-z0-9._-]*$/, "letters, digits, _ . and -, the first not one of . and -"),
      },
      query: { max_wait_ms: options.maxWaitMs },
    }));
  }

  /**
   * Delete an import and its file.
   *
   * Cancels any work in progress. Stored rows are kept.
   *
   * @param importId The id of the import, as received.
   * @throws NotFoundError: The import does not exist or has expired.
   */
  async deleteImport(importId: string, options: CallOptions = {}): Promise<FileImport> {
    checkOptionNames(options, CALL_OPTIONS);
    return this.#core.work.run(() => invoke(this.#core, "deleteImport", isFileImport, options, {
      path: {
        import_id: checkText(importId, "import id", /^[A-Za-z0-9_][A-Za-z0-9._-]*$/, "letters, digits, _ . and -, the first not one of . and -"),
      },
    }));
  }

  /**
   * Upload a part of an import's file.
   *
   * Parts may be sent in any order, concurrently and repeatedly. Once complete,
   * the file is immutable.
   *
   * @param importId The id of the import, as received.
   * @throws NotFoundError: The import does not exist or has expired.
   * @throws ConflictError: The import's state does not allow this operation.
   * The node cannot accept this file.
   */
  async sendImportPart(importId: string, options: SendImportPartOptions): Promise<FileImport> {
    checkOptionNames(options, [...CALL_OPTIONS, "part", "data"]);
    return this.#core.work.run(() => invoke(this.#core, "sendImportPart", isFileImport, options, {
      path: {
        import_id: checkText(importId, "import id", /^[A-Za-z0-9_][A-Za-z0-9._-]*$/, "letters, digits, _ . and -, the first not one of . and -"),
      },
      body: { part: options.part, data: options.data },
    }));
  }

  /**
   * Start previewing an import.
   *
   * Reads the whole file and writes nothing. The import is `reading`, then
   * `previewed`, `unclear` or `failed`. A preview with different options
   * replaces one in progress.
   *
   * @param importId The id of the import, as received.
   * @throws NotFoundError: The import does not exist or has expired.
   * @throws ConflictError: The import's state does not allow this operation.
   */
  async previewImport(importId: string, options: PreviewImportOptions = {}): Promise<FileImport> {
    checkOptionNames(options, [
      ...CALL_OPTIONS,
      "key",
      "edgeFrom",
      "edgeTo",
      "onDuplicate",
      "table",
      "model",
      "rejectFaulty",
      "format",
      "encoding",
      "separator",
      "header",
      "lastRow",
      "decimal",
      "dates",
      "types",
      "nulls",
      "sheet",
      "records",
      "staged",
    ]);
    return this.#core.work.run(() => invoke(this.#core, "previewImport", isFileImport, options, {
      path: {
        import_id: checkText(importId, "import id", /^[A-Za-z0-9_][A-Za-z0-9._-]*$/, "letters, digits, _ . and -, the first not one of . and -"),
      },
      body: {
        options: {
          key: options.key,
          edge_from: options.edgeFrom,
          edge_to: options.edgeTo,
          on_duplicate: ifDefined(checkChoice, options.onDuplicate, "on duplicate", Object.values(ImportDuplicates)),
          table: options.table,
          model: ifDefined(checkChoice, options.model, "model", Object.values(Model)),
          reject_faulty: options.rejectFaulty,
          format: ifDefined(checkChoice, options.format, "format", Object.values(ImportFormat)),
          encoding: options.encoding,
          separator: options.separator,
          header: options.header,
          last_row: options.lastRow,
          decimal: ifDefined(checkText, options.decimal, "decimal", /^[.,]$/, "a point or a comma"),
          dates: ifDefined(checkText, options.dates, "dates", /^(day|month|year)-first$/, "day-first, month-first or year-first"),
          types: options.types,
          nulls: options.nulls,
          sheet: options.sheet,
          records: options.records,
          staged: options.staged,
        },
      },
    }));
  }

  /**
   * Start loading the rows of an import.
   *
   * The import is `loading`, then `done`, `unclear` (nothing was written) or
   * `failed`. It is not a transaction. Repeating the request has no effect
   * while it is `loading` or `done`; after a failure it stores the missing
   * rows.
   *
   * @param importId The id of the import, as received.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws NotFoundError: The import does not exist or has expired.
   * @throws ConflictError: The import's state does not allow this operation.
   */
  async startImport(importId: string, options: StartImportOptions): Promise<FileImport> {
    checkOptionNames(options, [
      ...CALL_OPTIONS,
      "namespace",
      "collection",
      "key",
      "edgeFrom",
      "edgeTo",
      "onDuplicate",
      "table",
      "model",
      "rejectFaulty",
      "format",
      "encoding",
      "separator",
      "header",
      "lastRow",
      "decimal",
      "dates",
      "types",
      "nulls",
      "sheet",
      "records",
      "staged",
    ]);
    return this.#core.work.run(() => invoke(this.#core, "startImport", isFileImport, options, {
      path: {
        import_id: checkText(importId, "import id", /^[A-Za-z0-9_][A-Za-z0-9._-]*$/, "letters, digits, _ . and -, the first not one of . and -"),
      },
      body: {
        collection: checkName(options.collection, "collection"),
        options: {
          key: options.key,
          edge_from: options.edgeFrom,
          edge_to: options.edgeTo,
          on_duplicate: ifDefined(checkChoice, options.onDuplicate, "on duplicate", Object.values(ImportDuplicates)),
          table: options.table,
          model: ifDefined(checkChoice, options.model, "model", Object.values(Model)),
          reject_faulty: options.rejectFaulty,
          format: ifDefined(checkChoice, options.format, "format", Object.values(ImportFormat)),
          encoding: options.encoding,
          separator: options.separator,
          header: options.header,
          last_row: options.lastRow,
          decimal: ifDefined(checkText, options.decimal, "decimal", /^[.,]$/, "a point or a comma"),
          dates: ifDefined(checkText, options.dates, "dates", /^(day|month|year)-first$/, "day-first, month-first or year-first"),
          types: options.types,
          nulls: options.nulls,
          sheet: options.sheet,
          records: options.records,
          staged: options.staged,
        },
        namespace: namespaceOf(this.#core, options.namespace),
      },
    }));
  }

  /**
   * Cancel an import's work in progress.
   *
   * The file and the stored rows are kept; there may be a few thousand more
   * rows than were counted.
   *
   * @param importId The id of the import, as received.
   * @throws NotFoundError: The import does not exist or has expired.
   */
  async cancelImport(importId: string, options: CallOptions = {}): Promise<FileImport> {
    checkOptionNames(options, CALL_OPTIONS);
    return this.#core.work.run(() => invoke(this.#core, "cancelImport", isFileImport, options, {
      path: {
        import_id: checkText(importId, "import id", /^[A-Za-z0-9_][A-Za-z0-9._-]*$/, "letters, digits, _ . and -, the first not one of . and -"),
      },
    }));
  }

  /**
   * List the rejected rows of an import.
   *
   * The rows rejected by the latest load, or found invalid by a preview; at
   * most 100,000 rows or 32 MiB.
   *
   * @param importId The id of the import, as received.
   * @throws NotFoundError: The import does not exist or has expired.
   */
  async listImportRejects(importId: string, options: CallOptions = {}): Promise<RejectedRow[]> {
    checkOptionNames(options, CALL_OPTIONS);
    return this.#core.work.run(() => invokePaged(this.#core, "listImportRejects", isRejectList, options, {
      path: {
        import_id: checkText(importId, "import id", /^[A-Za-z0-9_][A-Za-z0-9._-]*$/, "letters, digits, _ . and -, the first not one of . and -"),
      },
    }));
  }

  /**
   * Iterate over all pages of `listImportRejects`, on demand. `timeout` applies
   * to each page.
   */
  async *iterateImportRejects(importId: string, options: CallOptions = {}): AsyncIterableIterator<RejectedRow> {
    checkOptionNames(options, CALL_OPTIONS);
    yield* iteratePages(this.#core, "listImportRejects", isRejectList, options, { pageSize: 1000, parameter: "cursor", next: "cursor" }, {
      path: {
        import_id: checkText(importId, "import id", /^[A-Za-z0-9_][A-Za-z0-9._-]*$/, "letters, digits, _ . and -, the first not one of . and -"),
      },
    });
  }

  /**
   * List the unfinished and the recently finished jobs.
   *
   * Only those that the caller may see. An operator sees all, without what may
   * quote data.
   */
  async listJobs(options: CallOptions = {}): Promise<Job[]> {
    checkOptionNames(options, CALL_OPTIONS);
    const response = await this.#core.work.run(() => invoke(this.#core, "listJobs", isJobList, options));
    return [...response.items];
  }

  /**
   * Get the progress or the outcome of a job.
   *
   * The progress of a job on another node is about two seconds old.
   *
   * @param jobId The id of the job.
   * @throws NotFoundError: There is no job with this id.
   */
  async getJob(jobId: string, options: CallOptions = {}): Promise<Job> {
    checkOptionNames(options, CALL_OPTIONS);
    return this.#core.work.run(() => invoke(this.#core, "getJob", isJob, options, {
      path: { job_id: checkName(jobId, "job id") },
    }));
  }

  /**
   * Pause a job.
   *
   * It stops after its current step. It may need more than the role reader; see
   * `actions`.
   *
   * @param jobId The id of the job.
   * @throws NotFoundError: There is no job with this id.
   * @throws ConflictError: The request does not fit the state of the job.
   * Nothing was changed.
   */
  async pauseJob(jobId: string, options: CallOptions = {}): Promise<Job> {
    checkOptionNames(options, CALL_OPTIONS);
    return this.#core.work.run(() => invoke(this.#core, "pauseJob", isJob, options, {
      path: { job_id: checkName(jobId, "job id") },
    }));
  }

  /**
   * Resume a paused job.
   *
   * A running job is left as it is. It may need more than the role reader; see
   * `actions`.
   *
   * @param jobId The id of the job.
   * @throws NotFoundError: There is no job with this id.
   * @throws ConflictError: The request does not fit the state of the job.
   * Nothing was changed.
   */
  async resumeJob(jobId: string, options: CallOptions = {}): Promise<Job> {
    checkOptionNames(options, CALL_OPTIONS);
    return this.#core.work.run(() => invoke(this.#core, "resumeJob", isJob, options, {
      path: { job_id: checkName(jobId, "job id") },
    }));
  }

  /**
   * Cancel a job.
   *
   * It is `canceling` until it has cleaned up. Canceling the first build of an
   * index drops the index. It may need more than the role reader; see
   * `actions`.
   *
   * @param jobId The id of the job.
   * @throws NotFoundError: There is no job with this id.
   * @throws ConflictError: The request does not fit the state of the job.
   * Nothing was changed.
   */
  async cancelJob(jobId: string, options: CallOptions = {}): Promise<Job> {
    checkOptionNames(options, CALL_OPTIONS);
    return this.#core.work.run(() => invoke(this.#core, "cancelJob", isJob, options, {
      path: { job_id: checkName(jobId, "job id") },
    }));
  }

  /**
   * Get the server's version and features.
   *
   * Returns the server version, API version and features. SDKs should test for
   * features, never for versions. `consistency`: followers serve bounded and
   * eventual reads; `sessions`: Themis-Session is supported; `cluster`: node,
   * shard and join token operations; `query`: AQL; `names`: named keys, enabled
   * once all nodes of a cluster are upgraded.
   */
  async version(options: CallOptions = {}): Promise<VersionInfo> {
    checkOptionNames(options, CALL_OPTIONS);
    return this.#core.work.run(() => invoke(this.#core, "getVersion", isVersionInfo, options));
  }

  /**
   * Describe how one can log in.
   *
   * For a login page. Passwords always work; `oidc` is present if the node has
   * an `oidc.client_id`.
   */
  async getLoginMethods(options: CallOptions = {}): Promise<LoginMethods> {
    checkOptionNames(options, CALL_OPTIONS);
    return this.#core.work.run(() => invoke(this.#core, "getLoginMethods", isLoginMethods, options));
  }

  /**
   * Describe the caller and its rights.
   *
   * Unless the mode is `enforced`, it also answers without credentials, and
   * every request is allowed whatever the grants.
   */
  async whoAmI(options: CallOptions = {}): Promise<Caller> {
    checkOptionNames(options, CALL_OPTIONS);
    return this.#core.work.run(() => invoke(this.#core, "whoAmI", isCaller, options));
  }

  /**
   * List the users.
   *
   * Lists all users by name, with their grants.
   */
  async listUsers(options: CallOptions = {}): Promise<User[]> {
    checkOptionNames(options, CALL_OPTIONS);
    const response = await this.#core.work.run(() => invoke(this.#core, "listUsers", isUserList, options));
    return [...response.items];
  }

  /**
   * Create a user.
   *
   * A new user has no grants. One without a password uses API tokens or a
   * client certificate.
   *
   * @throws ConflictError: A user of this name exists already. The cluster has
   * `limit` users, or the user has `limit` grants or API tokens.
   */
  async createUser(options: CreateUserOptions): Promise<User> {
    checkOptionNames(options, [...CALL_OPTIONS, "name", "password"]);
    return this.#core.work.run(() => invoke(this.#core, "createUser", isUser, options, {
      body: {
        name: checkText(options.name, "name", /^[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}([A-Za-z0-9_.+'-]{0,63}@[A-Za-z0-9.-]{1,127})?$/, "an e-mail address, or 1 to 63 letters, digits, _ . and -, the first not . or -"),
        password: options.password,
      },
    }));
  }

  /**
   * Remove a user.
   *
   * Its sessions, tokens and running queries end. Repeating the request returns
   * user_not_found.
   *
   * @param user The name of the user.
   * @throws NotFoundError: There is no user of this name.
   * @throws ConflictError: The change would leave an enforcing cluster without
   * an admin of all namespaces who can get in.
   */
  async removeUser(user: string, options: CallOptions = {}): Promise<string> {
    checkOptionNames(options, CALL_OPTIONS);
    const response = await this.#core.work.run(() => invoke(this.#core, "removeUser", isUserRemoved, options, {
      path: {
        user: checkText(user, "user", /^[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}([A-Za-z0-9_.+'-]{0,63}@[A-Za-z0-9.-]{1,127})?$/, "an e-mail address, or 1 to 63 letters, digits, _ . and -, the first not . or -"),
      },
    }));
    return response.dropped;
  }

  /**
   * Set the password of a user.
   *
   * An admin of all namespaces sets any password; other users set their own,
   * and give the current one. All sessions of the user end. API tokens stay
   * valid.
   *
   * @param user The name of the user.
   * @throws NotFoundError: There is no user of this name.
   */
  async setPassword(user: string, options: SetPasswordOptions): Promise<User> {
    checkOptionNames(options, [...CALL_OPTIONS, "password", "currentPassword"]);
    return this.#core.work.run(() => invoke(this.#core, "setPassword", isUser, options, {
      path: {
        user: checkText(user, "user", /^[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}([A-Za-z0-9_.+'-]{0,63}@[A-Za-z0-9.-]{1,127})?$/, "an e-mail address, or 1 to 63 letters, digits, _ . and -, the first not . or -"),
      },
      body: { password: options.password, current_password: options.currentPassword },
    }));
  }

  /**
   * Replace the attributes of a user.
   *
   * The policies of custom roles read them as `@auth.NAME`. A change takes
   * effect as a revocation does.
   *
   * @param user The name of the user.
   * @throws NotFoundError: There is no user of this name.
   */
  async setUserAttributes(user: string, options: SetUserAttributesOptions): Promise<User> {
    checkOptionNames(options, [...CALL_OPTIONS, "attributes"]);
    return this.#core.work.run(() => invoke(this.#core, "setUserAttributes", isUser, options, {
      path: {
        user: checkText(user, "user", /^[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}([A-Za-z0-9_.+'-]{0,63}@[A-Za-z0-9.-]{1,127})?$/, "an e-mail address, or 1 to 63 letters, digits, _ . and -, the first not . or -"),
      },
      body: { attributes: options.attributes },
    }));
  }

  /**
   * List the custom roles of a namespace.
   *
   * In the order of their names.
   *
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   */
  async listRoles(options: CallOptions & NamespaceOption = {}): Promise<CustomRole[]> {
    checkOptionNames(options, [...CALL_OPTIONS, "namespace"]);
    const response = await this.#core.work.run(() => invoke(this.#core, "listRoles", isCustomRoleList, options));
    return [...response.items];
  }

  /**
   * Show a custom role.
   *
   * Its warnings describe the collections as they are now.
   *
   * @param role The name of the custom role.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws NotFoundError: The namespace has no role of this name.
   */
  async getRole(role: string, options: CallOptions & NamespaceOption = {}): Promise<CustomRole> {
    checkOptionNames(options, [...CALL_OPTIONS, "namespace"]);
    return this.#core.work.run(() => invoke(this.#core, "getRole", isCustomRole, options, {
      path: { role: checkName(role, "role") },
    }));
  }

  /**
   * Create or replace a custom role.
   *
   * Its holders find only the collections that it names, which need not exist
   * yet. A change keeps the role's grants, and ends the queries, cursors,
   * downloads and feeds of its holders. An invalid or too costly condition is
   * refused, with its position.
   *
   * @param role The name of the custom role.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws ConflictError: The cluster has `limit` users, or the user has
   * `limit` grants or API tokens.
   */
  async setRole(role: string, options: SetRoleOptions = {}): Promise<CustomRole> {
    checkOptionNames(options, [...CALL_OPTIONS, "namespace", "allow", "collections"]);
    return this.#core.work.run(() => invoke(this.#core, "setRole", isCustomRole, options, {
      path: { role: checkName(role, "role") },
      body: { allow: options.allow, collections: options.collections },
    }));
  }

  /**
   * Remove a custom role.
   *
   * Its grants are revoked, so a later role of this name has none. Repeating
   * the request returns role_not_found.
   *
   * @param role The name of the custom role.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws NotFoundError: The namespace has no role of this name.
   */
  async removeRole(role: string, options: CallOptions & NamespaceOption = {}): Promise<string> {
    checkOptionNames(options, [...CALL_OPTIONS, "namespace"]);
    const response = await this.#core.work.run(() => invoke(this.#core, "removeRole", isDropped, options, {
      path: { role: checkName(role, "role") },
    }));
    return response.dropped;
  }

  /**
   * Tell what a user may do in a namespace, and why.
   *
   * It describes the user's grants, whatever the access mode. The scope of a
   * token can narrow them.
   *
   * @param user The name of the user.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws NotFoundError: There is no user of this name.
   */
  async explainAccess(user: string, options: CallOptions & NamespaceOption = {}): Promise<AccessExplanation> {
    checkOptionNames(options, [...CALL_OPTIONS, "namespace"]);
    return this.#core.work.run(() => invoke(this.#core, "explainAccess", isAccessExplanation, options, {
      path: {
        user: checkText(user, "user", /^[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}([A-Za-z0-9_.+'-]{0,63}@[A-Za-z0-9.-]{1,127})?$/, "an e-mail address, or 1 to 63 letters, digits, _ . and -, the first not . or -"),
      },
    }));
  }

  /**
   * List the grants.
   *
   * Lists the grants in the namespaces of which the caller is an admin, by
   * user.
   */
  async listGrants(options: CallOptions = {}): Promise<Grant[]> {
    checkOptionNames(options, CALL_OPTIONS);
    const response = await this.#core.work.run(() => invoke(this.#core, "listGrants", isGrantList, options));
    return [...response.items];
  }

  /**
   * Give a user a role.
   *
   * The caller must be an admin of the namespace; for `*` and for the role
   * operator, of all. Grants add up. They name a namespace that need not exist,
   * and end with its drop. A custom role must exist, and is held only in its
   * own namespace.
   *
   * @param user The name of the user.
   * @param role An `AccessRole`, or a custom role of the namespace.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws NotFoundError: There is no user of this name. The namespace has no
   * role of this name.
   * @throws ConflictError: The cluster has `limit` users, or the user has
   * `limit` grants or API tokens.
   */
  async grantRole(user: string, role: string, options: GrantRoleOptions = {}): Promise<Grant[]> {
    checkOptionNames(options, [...CALL_OPTIONS, "namespace", "actAs"]);
    const response = await this.#core.work.run(() => invoke(this.#core, "grantRole", isGrantList, options, {
      path: {
        user: checkText(user, "user", /^[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}([A-Za-z0-9_.+'-]{0,63}@[A-Za-z0-9.-]{1,127})?$/, "an e-mail address, or 1 to 63 letters, digits, _ . and -, the first not . or -"),
        role,
      },
      query: {
        namespace: ifDefined(checkText, options.namespace, "namespace", /^(\*|[A-Za-z0-9_][A-Za-z0-9_.-]{0,62})$/, "the name of a namespace, or * for all"),
        act_as: options.actAs,
      },
    }));
    return [...response.items];
  }

  /**
   * Take a role from a user.
   *
   * Removes exactly this grant; the user's others stay. Repeating the request
   * returns grant_not_found.
   *
   * @param user The name of the user.
   * @param role An `AccessRole`, or a custom role of the namespace.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws NotFoundError: There is no user of this name. The user has no grant
   * of exactly this role in this namespace.
   * @throws ConflictError: The change would leave an enforcing cluster without
   * an admin of all namespaces who can get in.
   */
  async revokeRole(user: string, role: string, options: RevokeRoleOptions = {}): Promise<Grant[]> {
    checkOptionNames(options, [...CALL_OPTIONS, "namespace", "actAs"]);
    const response = await this.#core.work.run(() => invoke(this.#core, "revokeRole", isGrantList, options, {
      path: {
        user: checkText(user, "user", /^[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}([A-Za-z0-9_.+'-]{0,63}@[A-Za-z0-9.-]{1,127})?$/, "an e-mail address, or 1 to 63 letters, digits, _ . and -, the first not . or -"),
        role,
      },
      query: {
        namespace: ifDefined(checkText, options.namespace, "namespace", /^(\*|[A-Za-z0-9_][A-Za-z0-9_.-]{0,62})$/, "the name of a namespace, or * for all"),
        act_as: options.actAs,
      },
    }));
    return [...response.items];
  }

  /**
   * List sessions and API tokens.
   *
   * An admin of all namespaces sees everybody's; other users see their own.
   *
   * @throws NotFoundError: There is no user of this name.
   */
  async listTokens(options: ListTokensOptions = {}): Promise<AccessToken[]> {
    checkOptionNames(options, [...CALL_OPTIONS, "user"]);
    const response = await this.#core.work.run(() => invoke(this.#core, "listTokens", isAccessTokenList, options, {
      query: {
        user: ifDefined(checkText, options.user, "user", /^[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}([A-Za-z0-9_.+'-]{0,63}@[A-Za-z0-9.-]{1,127})?$/, "an e-mail address, or 1 to 63 letters, digits, _ . and -, the first not . or -"),
      },
    }));
    return [...response.items];
  }

  /**
   * Create an API token.
   *
   * An admin of all namespaces creates tokens for anybody. Other users create
   * their own, but not with a token that has a scope or expires sooner. The
   * secret is returned only once. Repeating the request creates another token.
   *
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws NotFoundError: There is no user of this name. There is no saved
   * query of this name in the namespace.
   * @throws ConflictError: The cluster has `limit` users, or the user has
   * `limit` grants or API tokens.
   */
  async createToken(options: CreateTokenOptions = {}): Promise<AccessTokenCreated> {
    checkOptionNames(options, [
      ...CALL_OPTIONS,
      "user",
      "ttlS",
      "namespaces",
      "readOnly",
      "description",
      "savedQuery",
      "queryParameters",
    ]);
    const response = await this.#core.work.run(() => invoke(this.#core, "createToken", isAccessTokenCreated, options, {
      body: {
        user: ifDefined(checkText, options.user, "user", /^[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}([A-Za-z0-9_.+'-]{0,63}@[A-Za-z0-9.-]{1,127})?$/, "an e-mail address, or 1 to 63 letters, digits, _ . and -, the first not . or -"),
        ttl_s: options.ttlS,
        namespaces: options.namespaces,
        read_only: options.readOnly,
        description: options.description,
        saved_query: ifDefined(checkName, options.savedQuery, "saved query"),
        query_parameters: options.queryParameters,
      },
    }));
    return withoutSecrets(response, "token");
  }

  /**
   * Revoke a session or an API token.
   *
   * An admin of all namespaces revokes any; other users revoke their own.
   * Repeating the request returns token_not_found.
   *
   * @param tokenId The id of the token, as listed; not the token itself, which
   * is a secret.
   * @throws NotFoundError: The caller manages no valid session or API token
   * with this id.
   * @throws ConflictError: The change would leave an enforcing cluster without
   * an admin of all namespaces who can get in.
   */
  async revokeToken(tokenId: string, options: CallOptions = {}): Promise<string> {
    checkOptionNames(options, CALL_OPTIONS);
    const response = await this.#core.work.run(() => invoke(this.#core, "revokeToken", isAccessTokenRevoked, options, {
      path: { token_id: checkText(tokenId, "token id", /^[0-9a-f]{16}$/, "16 hexadecimal digits in lower case") },
    }));
    return response.revoked;
  }

  /**
   * Set the access mode of the cluster.
   *
   * `enforced` is refused unless an admin of all namespaces has a password, a
   * token or a client certificate.
   *
   * @throws ConflictError: The change would leave an enforcing cluster without
   * an admin of all namespaces who can get in.
   */
  async setAccessMode(options: SetAccessModeOptions): Promise<string> {
    checkOptionNames(options, [...CALL_OPTIONS, "mode"]);
    const response = await this.#core.work.run(() => invoke(this.#core, "setAccessMode", isAccessState, options, {
      body: { mode: checkChoice(options.mode, "mode", Object.values(AccessMode)) },
    }));
    return response.mode;
  }

  /**
   * List what was refused, or would have been.
   *
   * In the mode `observe` this shows whom `enforced` would lock out. Each node
   * counts in memory, since its start.
   */
  async listRefusals(options: CallOptions = {}): Promise<AccessRefusalList> {
    checkOptionNames(options, CALL_OPTIONS);
    return this.#core.work.run(() => invoke(this.#core, "listRefusals", isAccessRefusalList, options));
  }

  /**
   * List the quotas, with their usage.
   *
   * Lists the namespaces that have a quota, by name: all for an operator,
   * otherwise those that the caller may read.
   */
  async listQuotas(options: CallOptions = {}): Promise<Quota[]> {
    checkOptionNames(options, CALL_OPTIONS);
    const response = await this.#core.work.run(() => invoke(this.#core, "listQuotas", isQuotaList, options));
    return [...response.items];
  }

  /**
   * Show the quota and the usage of a namespace.
   *
   * For operators, and for users who may read the whole namespace. Without a
   * quota, `limits` is empty.
   *
   * @param namespace The name of the namespace.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   */
  async getQuota(namespace: string, options: CallOptions = {}): Promise<Quota> {
    checkOptionNames(options, CALL_OPTIONS);
    return this.#core.work.run(() => invoke(this.#core, "getQuota", isQuota, options, {
      path: { namespace: checkName(namespace, "namespace") },
    }));
  }

  /**
   * Set the quota of a namespace.
   *
   * A limit that is left out stays as it is. A limit below the usage deletes
   * nothing.
   *
   * @param namespace The name of the namespace.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   */
  async setQuota(namespace: string, options: SetQuotaOptions = {}): Promise<Quota> {
    checkOptionNames(options, [
      ...CALL_OPTIONS,
      "storedBytes",
      "collections",
      "requestsPerS",
      "concurrentQueries",
      "remove",
    ]);
    return this.#core.work.run(() => invoke(this.#core, "setQuota", isQuota, options, {
      path: { namespace: checkName(namespace, "namespace") },
      body: {
        stored_bytes: options.storedBytes,
        collections: options.collections,
        requests_per_s: options.requestsPerS,
        concurrent_queries: options.concurrentQueries,
        remove: options.remove,
      },
    }));
  }

  /**
   * Remove the quota of a namespace.
   *
   * It also succeeds if the namespace has none.
   *
   * @param namespace The name of the namespace.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   */
  async clearQuota(namespace: string, options: CallOptions = {}): Promise<string> {
    checkOptionNames(options, CALL_OPTIONS);
    const response = await this.#core.work.run(() => invoke(this.#core, "clearQuota", isDropped, options, {
      path: { namespace: checkName(namespace, "namespace") },
    }));
    return response.dropped;
  }

  /**
   * Read the audit log.
   *
   * Merges the logs of all nodes, the latest event first. An admin of a
   * namespace gets only the events of that namespace.
   *
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   */
  async listAuditEvents(options: ListAuditEventsOptions = {}): Promise<AuditPage> {
    checkOptionNames(options, [
      ...CALL_OPTIONS,
      "namespace",
      "user",
      "kind",
      "operation",
      "since",
      "until",
      "collection",
      "limit",
      "page",
    ]);
    return this.#core.work.run(() => invoke(this.#core, "listAuditEvents", isAuditPage, options, {
      query: {
        namespace: ifDefined(checkName, options.namespace, "namespace"),
        user: options.user,
        kind: options.kind,
        operation: options.operation,
        since: options.since,
        until: options.until,
        collection: ifDefined(checkName, options.collection, "collection"),
        limit: options.limit,
        page: ifDefined(checkText, options.page, "page", /^[A-Za-z0-9_=-]+$/, "letters, digits, _ = and - only"),
      },
    }));
  }

  /**
   * Iterate over all pages of `listAuditEvents`, on demand. `timeout` applies
   * to each page.
   */
  async *iterateAuditEvents(
    options: Omit<ListAuditEventsOptions, "limit" | "page"> = {},
  ): AsyncIterableIterator<AuditEvent> {
    checkOptionNames(options, [
      ...CALL_OPTIONS,
      "namespace",
      "user",
      "kind",
      "operation",
      "since",
      "until",
      "collection",
    ]);
    yield* iteratePages(this.#core, "listAuditEvents", isAuditPage, options, { pageSize: 1000, parameter: "page", next: "next_page" }, {
      query: {
        namespace: ifDefined(checkName, options.namespace, "namespace"),
        user: options.user,
        kind: options.kind,
        operation: options.operation,
        since: options.since,
        until: options.until,
        collection: ifDefined(checkName, options.collection, "collection"),
      },
    });
  }

  /**
   * Verify the hash chains of the audit log.
   *
   * Each node reads all its audit files. Whoever can write them can also
   * compute a new chain, so keep the heads elsewhere, and pass them in later.
   */
  async verifyAuditLog(options: VerifyAuditLogOptions = {}): Promise<AuditVerification> {
    checkOptionNames(options, [...CALL_OPTIONS, "heads"]);
    return this.#core.work.run(() => invoke(this.#core, "verifyAuditLog", isAuditVerification, options, {
      query: { heads: options.heads },
    }));
  }

  /** Check whether a node is ready. An unready or unreachable node is reported in the result, not thrown. */
  async health(options: HealthOptions = {}): Promise<NodeHealth> {
    checkOptionNames(options, [...CALL_OPTIONS, "endpoint"]);
    return this.#core.work.run(() => health(this.#core, options));
  }
}

/** The administration of a database: `db.admin`. */
export class Admin extends AdministrativeMethods {
  readonly #core: ClientCore;

  /** @internal */
  constructor(core: ClientCore) {
    super(core);
    this.#core = core;
  }

  /**
   * List the shards for administration.
   *
   * Returns each shard's primary, replicas, health, token ranges and key count.
   * The list is wrapped in an object so that members can be added.
   * `unreachable` lists the nodes that are down; `key_count_known` is false if
   * a shard's keys could not be counted.
   */
  async topology(options: CallOptions = {}): Promise<AdminTopology> {
    checkOptionNames(options, CALL_OPTIONS);
    return this.#core.work.run(() => invoke(this.#core, "adminTopology", isAdminTopology, options));
  }

  /**
   * Get a node's metrics for a dashboard.
   *
   * Returns short series for the last minutes and totals since startup, for the
   * responding node or the one in `nodeId`. For monitoring use /metrics.
   *
   * @throws NotFoundError: The cluster has no node of this id.
   */
  async metrics(options: AdminMetricsOptions = {}): Promise<AdminMetrics> {
    checkOptionNames(options, [...CALL_OPTIONS, "nodeId", "span", "nodes"]);
    return this.#core.work.run(() => invoke(this.#core, "adminMetrics", isAdminMetrics, options, {
      query: {
        node_id: ifDefined(checkName, options.nodeId, "node id"),
        span: ifDefined(checkText, options.span, "span", /^[1-9][0-9]{0,4}[mhd]$/, "a number of minutes, hours or days, such as 15m, 6h or 7d"),
        nodes: ifDefined(checkText, options.nodes, "nodes", /^all$/, "the word all"),
      },
    }));
  }

  /**
   * Get the metrics history of all nodes.
   *
   * For charts without Prometheus. Each node retains its own metrics across
   * restarts: every 5 seconds for 15 minutes, every minute for 6 hours and
   * every 10 minutes for 7 days. The responding node collects the others';
   * `missing` lists those that do not respond in time.
   */
  async history(options: AdminHistoryOptions = {}): Promise<AdminHistory> {
    checkOptionNames(options, [...CALL_OPTIONS, "minutes"]);
    return this.#core.work.run(() => invoke(this.#core, "adminHistory", isAdminHistory, options, {
      query: { minutes: options.minutes },
    }));
  }

  /**
   * Get the cluster status.
   *
   * A summary of node and shard health and metadata availability. `findings`
   * lists problems, most severe first, and is empty if there are none.
   */
  async status(options: CallOptions = {}): Promise<ClusterStatus> {
    checkOptionNames(options, CALL_OPTIONS);
    return this.#core.work.run(() => invoke(this.#core, "adminStatus", isClusterStatus, options));
  }

  /**
   * List the nodes.
   *
   * Returns each node's location, health, replica and leader counts, and disk.
   * All nodes are queried concurrently; one that does not respond has
   * `reachable: false` and its last reported values.
   */
  async nodes(options: CallOptions = {}): Promise<ClusterNodeList> {
    checkOptionNames(options, CALL_OPTIONS);
    return this.#core.work.run(() => invoke(this.#core, "adminNodes", isClusterNodeList, options));
  }

  /**
   * Describe a node.
   *
   * Returns the node's `nodes` entry and, if it responds, its own report:
   * uptime, peer connections and replicas.
   *
   * @param nodeId The id of the node.
   * @throws NotFoundError: The cluster has no node of this id.
   */
  async node(nodeId: string, options: CallOptions = {}): Promise<ClusterNodeDetail> {
    checkOptionNames(options, CALL_OPTIONS);
    return this.#core.work.run(() => invoke(this.#core, "adminNode", isClusterNodeDetail, options, {
      path: { node_id: checkName(nodeId, "node id") },
    }));
  }

  /**
   * Remove a node from the cluster.
   *
   * Removes the node from the topology permanently: the others reject it, and
   * it can rejoin only with an empty data directory. Without `force=true` the
   * node must be drained. With it, its replicas are abandoned and rebuilt
   * elsewhere; use that for a permanently lost node. A node with a shard's only
   * voter is never removed. Repeating the request returns node_not_found.
   *
   * @param nodeId The id of the node.
   * @throws NotFoundError: The cluster has no node of this id.
   * @throws ConflictError: The node cannot be drained or removed because it
   * holds data that no other node would have; `detail` says which. Nothing was
   * changed.
   */
  async removeNode(nodeId: string, options: AdminRemoveNodeOptions = {}): Promise<NodeRemoved> {
    checkOptionNames(options, [...CALL_OPTIONS, "force"]);
    return this.#core.work.run(() => invoke(this.#core, "adminRemoveNode", isNodeRemoved, options, {
      path: { node_id: checkName(nodeId, "node id") },
      query: { force: options.force || undefined },
    }));
  }

  /**
   * Drain a node.
   *
   * The node becomes `leaving`: it transfers its leaderships, and its replicas
   * are rebuilt on other nodes, one at a time per shard, and then removed. It
   * keeps serving meanwhile. The request is idempotent and returns at once; the
   * node is drained when all `replicas` counts of `node` are 0.
   *
   * @param nodeId The id of the node.
   * @throws NotFoundError: The cluster has no node of this id.
   * @throws ConflictError: The node cannot be drained or removed because it
   * holds data that no other node would have; `detail` says which. Nothing was
   * changed.
   */
  async drainNode(nodeId: string, options: CallOptions = {}): Promise<NodeChanged> {
    checkOptionNames(options, CALL_OPTIONS);
    return this.#core.work.run(() => invoke(this.#core, "adminDrainNode", isNodeChanged, options, {
      path: { node_id: checkName(nodeId, "node id") },
    }));
  }

  /**
   * Cancel the draining of a node.
   *
   * The node is `up` again and keeps its remaining replicas; rebalancing may
   * move others back. The request is idempotent.
   *
   * @param nodeId The id of the node.
   * @throws NotFoundError: The cluster has no node of this id.
   */
  async undrainNode(nodeId: string, options: CallOptions = {}): Promise<NodeChanged> {
    checkOptionNames(options, CALL_OPTIONS);
    return this.#core.work.run(() => invoke(this.#core, "adminUndrainNode", isNodeChanged, options, {
      path: { node_id: checkName(nodeId, "node id") },
    }));
  }

  /**
   * List the shards with their replicas.
   *
   * Returns each shard's leader and the progress of its replicas. Only the
   * leader knows that progress: if it does not respond, `match` and
   * `lag_entries` are missing. Unresponsive nodes are listed.
   */
  async shards(options: CallOptions = {}): Promise<ClusterShardList> {
    checkOptionNames(options, CALL_OPTIONS);
    return this.#core.work.run(() => invoke(this.#core, "adminShards", isClusterShardList, options));
  }

  /**
   * Describe a shard.
   *
   * Returns the shard's `shards` entry, querying only the nodes with a
   * replica. A replica change is complete when `settled` is true.
   *
   * @param shardId The id of the shard. `metadata` is the Raft group of
   * embedded metadata.
   * @throws NotFoundError: The topology has no shard of this id.
   */
  async shard(shardId: string, options: CallOptions = {}): Promise<ClusterShard> {
    checkOptionNames(options, CALL_OPTIONS);
    return this.#core.work.run(() => invoke(this.#core, "adminShard", isClusterShard, options, {
      path: { shard_id: checkName(shardId, "shard id") },
    }));
  }

  /**
   * Transfer the leadership of a shard.
   *
   * Transfers it to `target`, or by default to the most current voter. The
   * leader brings that node up to date and triggers its election; writes pause
   * briefly and none fails. Returns once the target leads, at once if it
   * already does. Automatic balancing may move the leader again.
   *
   * @param shardId The id of the shard. `metadata` is the Raft group of
   * embedded metadata.
   * @throws NotFoundError: The cluster has no node of this id. The topology has
   * no shard of this id.
   * @throws ConflictError: Leadership cannot be transferred to this node, or
   * the transfer timed out; `detail` says why. The leader is unchanged unless
   * the shard has since elected another.
   */
  async transferLeader(shardId: string, options: AdminTransferLeaderOptions = {}): Promise<LeaderTransferred> {
    checkOptionNames(options, [...CALL_OPTIONS, "target"]);
    return this.#core.work.run(() => invoke(this.#core, "adminTransferLeader", isLeaderTransferred, options, {
      path: { shard_id: checkName(shardId, "shard id") },
      body: { target: ifDefined(checkName, options.target, "target") },
    }));
  }

  /**
   * Move a replica of a shard to another node.
   *
   * The topology records the new placement at once, and the shard then applies
   * it: a learner catches up on `target`, the two swap roles in one step (joint
   * consensus), and the replica on `source` is removed. Without `target` the
   * cluster chooses a node. The move is complete when `settled` of `shard`
   * is true. It has no effect if `target` has already replaced `source`, and is
   * rejected for a leaderless shard unless `force` is true.
   *
   * @param shardId The id of the shard. `metadata` is the Raft group of
   * embedded metadata.
   * @param source The node that holds the replica now.
   * @throws NotFoundError: The cluster has no node of this id. The topology has
   * no shard of this id.
   * @throws ConflictError: The requested replica placement is not possible;
   * `detail` says why. Nothing was changed.
   */
  async replaceReplica(
    shardId: string,
    source: string,
    options: AdminReplaceReplicaOptions = {},
  ): Promise<ShardChanged> {
    checkOptionNames(options, [...CALL_OPTIONS, "target", "force"]);
    return this.#core.work.run(() => invoke(this.#core, "adminReplaceReplica", isShardChanged, options, {
      path: { shard_id: checkName(shardId, "shard id") },
      body: {
        source: checkName(source, "source"),
        target: ifDefined(checkName, options.target, "target"),
        force: options.force,
      },
    }));
  }

  /**
   * Set the replication factor.
   *
   * The cluster adds or removes replicas until each shard has this many voters,
   * limited by the number of nodes. Prefer odd numbers: four replicas tolerate
   * no more failures than three. Returns at once; `unsettled` of `status`
   * lists the shards still changing.
   *
   * @param replicas The desired number of voters per shard.
   */
  async setReplicas(replicas: number, options: CallOptions = {}): Promise<ReplicasSet> {
    checkOptionNames(options, CALL_OPTIONS);
    return this.#core.work.run(() => invoke(this.#core, "adminSetReplicas", isReplicasSet, options, { body: { replicas } }));
  }

  /**
   * List the join tokens.
   *
   * Lists the valid tokens by creation time. Their secrets are not stored.
   */
  async joinTokens(options: CallOptions = {}): Promise<JoinToken[]> {
    checkOptionNames(options, CALL_OPTIONS);
    const response = await this.#core.work.run(() => invoke(this.#core, "adminJoinTokens", isJoinTokenList, options));
    return [...response.items];
  }

  /**
   * Create a join token.
   *
   * Nodes can join with the token until it expires or is revoked. It is
   * returned only once: the cluster stores its hash. Pass it to
   * `themis-server start --join` in a file. Repeating the request creates
   * another token.
   */
  async createJoinToken(options: AdminCreateJoinTokenOptions = {}): Promise<JoinTokenCreated> {
    checkOptionNames(options, [...CALL_OPTIONS, "ttlS", "description"]);
    const response = await this.#core.work.run(() => invoke(this.#core, "adminCreateJoinToken", isJoinTokenCreated, options, {
      body: { ttl_s: options.ttlS, description: options.description },
    }));
    return withoutSecrets(response, "token");
  }

  /**
   * Revoke a join token.
   *
   * No further node can join with it; existing members are unaffected.
   * Repeating the request returns join_token_not_found.
   *
   * @param tokenId The id of the join token, as listed; not the token itself,
   * which is a secret.
   * @throws NotFoundError: No join token has this id.
   */
  async revokeJoinToken(tokenId: string, options: CallOptions = {}): Promise<string> {
    checkOptionNames(options, CALL_OPTIONS);
    const response = await this.#core.work.run(() => invoke(this.#core, "adminRevokeJoinToken", isJoinTokenRevoked, options, {
      path: { token_id: checkName(tokenId, "token id") },
    }));
    return response.revoked;
  }
}

/** The client methods that map to a single API operation. */
export class OperationMethods extends AdministrativeMethods {
  readonly #core: ClientCore;

  /** @internal */
  constructor(core: ClientCore) {
    super(core);
    this.#core = core;
  }

  /**
   * Search a collection for what a user typed.
   *
   * Returns one page of the best matches, their total, and optionally facets
   * and highlights. It tolerates typos, and completes the last word. With
   * `vector`, the ranking by text and the ranking by similarity are fused. The
   * search runs as one AQL statement, which the response includes.
   *
   * @param collection The collection.
   * @param query What the user typed: up to 1,024 words, `"quoted phrases"`
   * that are required, and `-words` that are excluded. A blank query matches
   * every document that passes the filter.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws CollectionNotFoundError: There is no collection of this name in the
   * namespace.
   * @throws NotFoundError: A managed namespace has no collection of this name.
   * Unlike `collection_not_found`, it never stands for an empty collection.
   * @throws QueryError: The query was cancelled.
   */
  async search(collection: string, query: string, options: SearchOptions = {}): Promise<SearchResponse> {
    checkOptionNames(options, [
      ...CALL_OPTIONS,
      "namespace",
      "fields",
      "analyzer",
      "operator",
      "typos",
      "prefix",
      "synonyms",
      "stopWords",
      "filter",
      "arrayMatching",
      "facets",
      "facetLimit",
      "highlight",
      "vector",
      "vectorField",
      "vectorWeight",
      "metric",
      "candidates",
      "limit",
      "offset",
      "consistency",
      "maxLagMs",
      "minSimilarity",
      "groupBy",
      "sort",
      "projection",
    ]);
    return this.#core.work.run(() => invoke(this.#core, "search", isSearchResponse, options, {
      body: {
        collection: checkName(collection, "collection"),
        query,
        fields: options.fields,
        analyzer: options.analyzer,
        operator: ifDefined(checkChoice, options.operator, "operator", Object.values(SearchOperator)),
        typos: options.typos,
        prefix: options.prefix,
        synonyms: options.synonyms,
        stop_words: options.stopWords,
        filter: options.filter,
        array_matching: ifDefined(checkChoice, options.arrayMatching, "array matching", Object.values(ArrayMatching)),
        facets: options.facets,
        facet_limit: options.facetLimit,
        highlight: options.highlight,
        vector: options.vector,
        vector_field: options.vectorField,
        vector_weight: options.vectorWeight,
        metric: ifDefined(checkChoice, options.metric, "metric", Object.values(VectorMetric)),
        candidates: options.candidates,
        limit: options.limit,
        offset: options.offset,
        consistency: ifDefined(checkChoice, options.consistency, "consistency", Object.values(ReadLevel)),
        max_lag_ms: options.maxLagMs,
        min_similarity: options.minSimilarity,
        group_by: options.groupBy,
        sort: options.sort,
        projection: options.projection,
        namespace: namespaceOf(this.#core, options.namespace),
      },
    }));
  }

  /**
   * Return the next number of a sequence.
   *
   * A sequence starts at 1 on first use. Each number is returned once, and is
   * greater than all that were returned before the call. A transaction that
   * aborts does not give its numbers back.
   *
   * @param sequence The name of the sequence.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws CollectionNotFoundError: There is no collection of this name in the
   * namespace.
   * @throws NotFoundError: A managed namespace has no collection of this name.
   * Unlike `collection_not_found`, it never stands for an empty collection.
   * @throws ConflictError: The request does not fit an unfinished schema
   * change, or other work on its collections. Nothing was changed.
   */
  async nextValue(sequence: string, options: WriteOptions & NamespaceOption = {}): Promise<number> {
    checkOptionNames(options, [...WRITE_OPTIONS, "namespace"]);
    const response = await this.#core.work.run(() => invoke(this.#core, "nextValue", isSequenceValue, options, {
      path: { sequence: checkName(sequence, "sequence") },
    }));
    return response.value;
  }

  /**
   * Count the entities of a collection.
   *
   * Returns the total and the count per shard. Shards are read at slightly
   * different moments.
   *
   * @param collection The name of the collection.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws CollectionNotFoundError: There is no collection of this name in the
   * namespace.
   * @throws NotFoundError: A managed namespace has no collection of this name.
   * Unlike `collection_not_found`, it never stands for an empty collection.
   */
  async countCollection(collection: string, options: ReadOptions & NamespaceOption = {}): Promise<CollectionCount> {
    checkOptionNames(options, [...READ_OPTIONS, "namespace"]);
    return this.#core.work.run(() => invoke(this.#core, "countCollection", isCollectionCount, options, {
      path: { collection: checkName(collection, "collection") },
    }));
  }

  /**
   * Find the entities reachable from an entity.
   *
   * Follows edges from `start` and returns each entity reached once, nearest
   * first, excluding the start. Missing entities are omitted, but the traversal
   * continues through them.
   *
   * @param start The entity to begin at: its URN, or its collection and key as
   * in `airports/JFK`.
   * @param maxDepth The maximum depth in edges. Default: 3.
   * @param edgeType The collection of the edges to follow. Default: all
   * collections of model graph in the namespace.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws CollectionNotFoundError: There is no collection of this name in the
   * namespace.
   * @throws NotFoundError: A managed namespace has no collection of this name.
   * Unlike `collection_not_found`, it never stands for an empty collection.
   * @throws QueryError: The query was cancelled.
   */
  async graphTraverse(
    start: string,
    maxDepth?: number,
    edgeType?: string,
    options: GraphTraverseOptions = {},
  ): Promise<string[]> {
    checkOptionNames(options, [...CALL_OPTIONS, "namespace", "minDepth", "direction", "limit", "ids"]);
    const response = await this.#core.work.run(() => invoke(this.#core, "graphTraverse", isGraphNodes, options, {
      body: {
        start,
        max_depth: maxDepth,
        edge_type: ifDefined(checkName, edgeType, "edge type"),
        min_depth: options.minDepth,
        direction: ifDefined(checkChoice, options.direction, "direction", Object.values(EdgeDirection)),
        limit: options.limit,
        ids: options.ids,
        namespace: namespaceOf(this.#core, options.namespace),
      },
    }));
    return [...response.nodes];
  }

  /**
   * Find paths between two entities.
   *
   * Returns the shortest path from `start` to `target`, or the `k` shortest,
   * best first; no path visits an entity twice. With `weight`, paths are ranked
   * by the sum of that edge attribute. Paths through missing entities are
   * omitted.
   *
   * @param start Where the paths begin: a URN, or a collection and a key as in
   * `airports/JFK`.
   * @param target Where they end, likewise.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws CollectionNotFoundError: There is no collection of this name in the
   * namespace.
   * @throws NotFoundError: A managed namespace has no collection of this name.
   * Unlike `collection_not_found`, it never stands for an empty collection.
   * @throws QueryError: The query was cancelled.
   */
  async graphPaths(start: string, target: string, options: GraphPathsOptions = {}): Promise<GraphPath[]> {
    checkOptionNames(options, [...CALL_OPTIONS, "namespace", "k", "weight", "edgeType", "direction"]);
    const response = await this.#core.work.run(() => invoke(this.#core, "graphPaths", isGraphPathList, options, {
      body: {
        start,
        target,
        k: options.k,
        weight: options.weight,
        edge_type: ifDefined(checkName, options.edgeType, "edge type"),
        direction: ifDefined(checkChoice, options.direction, "direction", Object.values(EdgeDirection)),
        namespace: namespaceOf(this.#core, options.namespace),
      },
    }));
    return [...response.paths];
  }

  /**
   * Find the nearest neighbors of a vector.
   *
   * Returns up to `k` documents that match `filter` and whose vectors are
   * nearest to `embedding`. The search sees every earlier write, and skips
   * entities without a vector of this dimension. In large collections it is
   * approximate: see `recall`. If documents exist but none has a vector of this
   * dimension in `attribute`, it fails with `invalid_body`.
   *
   * @param embedding The vector.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws CollectionNotFoundError: There is no collection of this name in the
   * namespace.
   * @throws NotFoundError: A managed namespace has no collection of this name.
   * Unlike `collection_not_found`, it never stands for an empty collection.
   * @throws QueryError: The query was cancelled.
   */
  async vectorSearch(embedding: ArrayLike<number>, options: VectorSearchOptions = {}): Promise<VectorMatch[]> {
    checkOptionNames(options, [
      ...CALL_OPTIONS,
      "namespace",
      "k",
      "filter",
      "collection",
      "attribute",
      "metric",
      "recall",
      "text",
      "textAttribute",
      "analyzer",
      "textAttributes",
      "arrayMatching",
    ]);
    const response = await this.#core.work.run(() => invoke(this.#core, "vectorSearch", isVectorMatches, options, {
      body: {
        embedding,
        k: options.k,
        filter: options.filter,
        collection: ifDefined(checkName, options.collection, "collection"),
        attribute: options.attribute,
        metric: ifDefined(checkChoice, options.metric, "metric", Object.values(VectorMetric)),
        recall: options.recall,
        text: options.text,
        text_attribute: options.textAttribute,
        analyzer: options.analyzer,
        text_attributes: options.textAttributes,
        array_matching: ifDefined(checkChoice, options.arrayMatching, "array matching", Object.values(ArrayMatching)),
        namespace: namespaceOf(this.#core, options.namespace),
      },
    }));
    return [...response.results];
  }

  /**
   * Read raw or aggregated time-series points.
   *
   * Returns the points of all series that match `tags`, raw or with
   * `aggregates` per window of `every`. The query sees every earlier write.
   *
   * @param collection A collection of model timeseries.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws CollectionNotFoundError: There is no collection of this name in the
   * namespace.
   * @throws NotFoundError: A managed namespace has no collection of this name.
   * Unlike `collection_not_found`, it never stands for an empty collection.
   * @throws ModelMismatchError: The collection's model differs from the one in
   * the URN or request; `expected` is its actual model.
   */
  async queryPoints(collection: string, options: QueryPointsOptions = {}): Promise<SeriesFound[]> {
    checkOptionNames(options, [
      ...CALL_OPTIONS,
      "namespace",
      "tags",
      "from",
      "to",
      "fields",
      "every",
      "aggregates",
      "fill",
      "by",
      "zone",
      "unit",
    ]);
    const response = await this.#core.work.run(() => invoke(this.#core, "queryPoints", isPointsFound, options, {
      body: {
        collection: checkName(collection, "collection"),
        tags: options.tags,
        from: options.from,
        to: options.to,
        fields: options.fields,
        every: options.every,
        aggregates: options.aggregates,
        fill: options.fill,
        by: options.by,
        zone: options.zone,
        unit: ifDefined(checkChoice, options.unit, "unit", Object.values(TimeUnit)),
        namespace: namespaceOf(this.#core, options.namespace),
      },
    }));
    return decodeSeries(response.series);
  }

  /**
   * Describe the query language.
   *
   * The data that an editor needs for highlighting, completion and help, for
   * this server's version of AQL.
   */
  async queryLanguage(options: CallOptions = {}): Promise<QueryLanguage> {
    checkOptionNames(options, CALL_OPTIONS);
    return this.#core.work.run(() => invoke(this.#core, "queryLanguage", isQueryLanguage, options));
  }

  /**
   * Log in with a password.
   *
   * Returns a session: a token that lasts 12 hours, and ends earlier with a
   * logout or a new password. Wrong passwords are limited per client address. A
   * one-time password, such as that of a new cluster's `admin`, needs
   * `newPassword`. An SDK client does not adopt the session: to use one, create
   * the client with a user and a password.
   */
  async logIn(options: LogInOptions): Promise<AccessTokenCreated> {
    checkOptionNames(options, [...CALL_OPTIONS, "user", "password", "newPassword"]);
    const response = await this.#core.work.run(() => invoke(this.#core, "logIn", isAccessTokenCreated, options, {
      body: {
        user: checkText(options.user, "user", /^[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}([A-Za-z0-9_.+'-]{0,63}@[A-Za-z0-9.-]{1,127})?$/, "an e-mail address, or 1 to 63 letters, digits, _ . and -, the first not . or -"),
        password: options.password,
        new_password: options.newPassword,
      },
    }));
    return withoutSecrets(response, "token");
  }

  /**
   * Complete a login at the OIDC provider.
   *
   * Exchanges an authorization code (PKCE with S256) for the provider's ID
   * token, which then serves as a bearer token until it expires. A code works
   * once. The caller must have checked the `state` that came with it.
   */
  async logInWithOidc(options: LogInWithOidcOptions): Promise<OidcToken> {
    checkOptionNames(options, [...CALL_OPTIONS, "code", "codeVerifier", "redirectUri"]);
    const response = await this.#core.work.run(() => invoke(this.#core, "logInWithOidc", isOidcToken, options, {
      body: { code: options.code, code_verifier: options.codeVerifier, redirect_uri: options.redirectUri },
    }));
    return withoutSecrets(response, "token");
  }

  /**
   * End the session of this request.
   *
   * Without a session, also with an API token, it returns token_not_found.
   *
   * @throws NotFoundError: The caller manages no valid session or API token
   * with this id.
   */
  async logOut(options: CallOptions = {}): Promise<string> {
    checkOptionNames(options, CALL_OPTIONS);
    const response = await this.#core.work.run(() => invoke(this.#core, "logOut", isAccessTokenRevoked, options));
    return response.revoked;
  }

  /**
   * List the shards for administration.
   *
   * Returns each shard's primary, replicas, health, token ranges and key count.
   * The list is wrapped in an object so that members can be added.
   * `unreachable` lists the nodes that are down; `key_count_known` is false if
   * a shard's keys could not be counted.
   */
  async adminTopology(options: CallOptions = {}): Promise<AdminTopology> {
    checkOptionNames(options, CALL_OPTIONS);
    return this.#core.work.run(() => invoke(this.#core, "adminTopology", isAdminTopology, options));
  }

  /**
   * Get a node's metrics for a dashboard.
   *
   * Returns short series for the last minutes and totals since startup, for the
   * responding node or the one in `nodeId`. For monitoring use /metrics.
   *
   * @throws NotFoundError: The cluster has no node of this id.
   */
  async adminMetrics(options: AdminMetricsOptions = {}): Promise<AdminMetrics> {
    checkOptionNames(options, [...CALL_OPTIONS, "nodeId", "span", "nodes"]);
    return this.#core.work.run(() => invoke(this.#core, "adminMetrics", isAdminMetrics, options, {
      query: {
        node_id: ifDefined(checkName, options.nodeId, "node id"),
        span: ifDefined(checkText, options.span, "span", /^[1-9][0-9]{0,4}[mhd]$/, "a number of minutes, hours or days, such as 15m, 6h or 7d"),
        nodes: ifDefined(checkText, options.nodes, "nodes", /^all$/, "the word all"),
      },
    }));
  }

  /**
   * Get the metrics history of all nodes.
   *
   * For charts without Prometheus. Each node retains its own metrics across
   * restarts: every 5 seconds for 15 minutes, every minute for 6 hours and
   * every 10 minutes for 7 days. The responding node collects the others';
   * `missing` lists those that do not respond in time.
   */
  async adminHistory(options: AdminHistoryOptions = {}): Promise<AdminHistory> {
    checkOptionNames(options, [...CALL_OPTIONS, "minutes"]);
    return this.#core.work.run(() => invoke(this.#core, "adminHistory", isAdminHistory, options, {
      query: { minutes: options.minutes },
    }));
  }

  /**
   * Get the cluster status.
   *
   * A summary of node and shard health and metadata availability. `findings`
   * lists problems, most severe first, and is empty if there are none.
   */
  async adminStatus(options: CallOptions = {}): Promise<ClusterStatus> {
    checkOptionNames(options, CALL_OPTIONS);
    return this.#core.work.run(() => invoke(this.#core, "adminStatus", isClusterStatus, options));
  }

  /**
   * List the nodes.
   *
   * Returns each node's location, health, replica and leader counts, and disk.
   * All nodes are queried concurrently; one that does not respond has
   * `reachable: false` and its last reported values.
   */
  async adminNodes(options: CallOptions = {}): Promise<ClusterNodeList> {
    checkOptionNames(options, CALL_OPTIONS);
    return this.#core.work.run(() => invoke(this.#core, "adminNodes", isClusterNodeList, options));
  }

  /**
   * Describe a node.
   *
   * Returns the node's `adminNodes` entry and, if it responds, its own report:
   * uptime, peer connections and replicas.
   *
   * @param nodeId The id of the node.
   * @throws NotFoundError: The cluster has no node of this id.
   */
  async adminNode(nodeId: string, options: CallOptions = {}): Promise<ClusterNodeDetail> {
    checkOptionNames(options, CALL_OPTIONS);
    return this.#core.work.run(() => invoke(this.#core, "adminNode", isClusterNodeDetail, options, {
      path: { node_id: checkName(nodeId, "node id") },
    }));
  }

  /**
   * Remove a node from the cluster.
   *
   * Removes the node from the topology permanently: the others reject it, and
   * it can rejoin only with an empty data directory. Without `force=true` the
   * node must be drained. With it, its replicas are abandoned and rebuilt
   * elsewhere; use that for a permanently lost node. A node with a shard's only
   * voter is never removed. Repeating the request returns node_not_found.
   *
   * @param nodeId The id of the node.
   * @throws NotFoundError: The cluster has no node of this id.
   * @throws ConflictError: The node cannot be drained or removed because it
   * holds data that no other node would have; `detail` says which. Nothing was
   * changed.
   */
  async adminRemoveNode(nodeId: string, options: AdminRemoveNodeOptions = {}): Promise<NodeRemoved> {
    checkOptionNames(options, [...CALL_OPTIONS, "force"]);
    return this.#core.work.run(() => invoke(this.#core, "adminRemoveNode", isNodeRemoved, options, {
      path: { node_id: checkName(nodeId, "node id") },
      query: { force: options.force || undefined },
    }));
  }

  /**
   * Drain a node.
   *
   * The node becomes `leaving`: it transfers its leaderships, and its replicas
   * are rebuilt on other nodes, one at a time per shard, and then removed. It
   * keeps serving meanwhile. The request is idempotent and returns at once; the
   * node is drained when all `replicas` counts of `adminNode` are 0.
   *
   * @param nodeId The id of the node.
   * @throws NotFoundError: The cluster has no node of this id.
   * @throws ConflictError: The node cannot be drained or removed because it
   * holds data that no other node would have; `detail` says which. Nothing was
   * changed.
   */
  async adminDrainNode(nodeId: string, options: CallOptions = {}): Promise<NodeChanged> {
    checkOptionNames(options, CALL_OPTIONS);
    return this.#core.work.run(() => invoke(this.#core, "adminDrainNode", isNodeChanged, options, {
      path: { node_id: checkName(nodeId, "node id") },
    }));
  }

  /**
   * Cancel the draining of a node.
   *
   * The node is `up` again and keeps its remaining replicas; rebalancing may
   * move others back. The request is idempotent.
   *
   * @param nodeId The id of the node.
   * @throws NotFoundError: The cluster has no node of this id.
   */
  async adminUndrainNode(nodeId: string, options: CallOptions = {}): Promise<NodeChanged> {
    checkOptionNames(options, CALL_OPTIONS);
    return this.#core.work.run(() => invoke(this.#core, "adminUndrainNode", isNodeChanged, options, {
      path: { node_id: checkName(nodeId, "node id") },
    }));
  }

  /**
   * List the shards with their replicas.
   *
   * Returns each shard's leader and the progress of its replicas. Only the
   * leader knows that progress: if it does not respond, `match` and
   * `lag_entries` are missing. Unresponsive nodes are listed.
   */
  async adminShards(options: CallOptions = {}): Promise<ClusterShardList> {
    checkOptionNames(options, CALL_OPTIONS);
    return this.#core.work.run(() => invoke(this.#core, "adminShards", isClusterShardList, options));
  }

  /**
   * Describe a shard.
   *
   * Returns the shard's `adminShards` entry, querying only the nodes with a
   * replica. A replica change is complete when `settled` is true.
   *
   * @param shardId The id of the shard. `metadata` is the Raft group of
   * embedded metadata.
   * @throws NotFoundError: The topology has no shard of this id.
   */
  async adminShard(shardId: string, options: CallOptions = {}): Promise<ClusterShard> {
    checkOptionNames(options, CALL_OPTIONS);
    return this.#core.work.run(() => invoke(this.#core, "adminShard", isClusterShard, options, {
      path: { shard_id: checkName(shardId, "shard id") },
    }));
  }

  /**
   * Transfer the leadership of a shard.
   *
   * Transfers it to `target`, or by default to the most current voter. The
   * leader brings that node up to date and triggers its election; writes pause
   * briefly and none fails. Returns once the target leads, at once if it
   * already does. Automatic balancing may move the leader again.
   *
   * @param shardId The id of the shard. `metadata` is the Raft group of
   * embedded metadata.
   * @throws NotFoundError: The cluster has no node of this id. The topology has
   * no shard of this id.
   * @throws ConflictError: Leadership cannot be transferred to this node, or
   * the transfer timed out; `detail` says why. The leader is unchanged unless
   * the shard has since elected another.
   */
  async adminTransferLeader(shardId: string, options: AdminTransferLeaderOptions = {}): Promise<LeaderTransferred> {
    checkOptionNames(options, [...CALL_OPTIONS, "target"]);
    return this.#core.work.run(() => invoke(this.#core, "adminTransferLeader", isLeaderTransferred, options, {
      path: { shard_id: checkName(shardId, "shard id") },
      body: { target: ifDefined(checkName, options.target, "target") },
    }));
  }

  /**
   * Move a replica of a shard to another node.
   *
   * The topology records the new placement at once, and the shard then applies
   * it: a learner catches up on `target`, the two swap roles in one step (joint
   * consensus), and the replica on `source` is removed. Without `target` the
   * cluster chooses a node. The move is complete when `settled` of `adminShard`
   * is true. It has no effect if `target` has already replaced `source`, and is
   * rejected for a leaderless shard unless `force` is true.
   *
   * @param shardId The id of the shard. `metadata` is the Raft group of
   * embedded metadata.
   * @param source The node that holds the replica now.
   * @throws NotFoundError: The cluster has no node of this id. The topology has
   * no shard of this id.
   * @throws ConflictError: The requested replica placement is not possible;
   * `detail` says why. Nothing was changed.
   */
  async adminReplaceReplica(
    shardId: string,
    source: string,
    options: AdminReplaceReplicaOptions = {},
  ): Promise<ShardChanged> {
    checkOptionNames(options, [...CALL_OPTIONS, "target", "force"]);
    return this.#core.work.run(() => invoke(this.#core, "adminReplaceReplica", isShardChanged, options, {
      path: { shard_id: checkName(shardId, "shard id") },
      body: {
        source: checkName(source, "source"),
        target: ifDefined(checkName, options.target, "target"),
        force: options.force,
      },
    }));
  }

  /**
   * Set the replication factor.
   *
   * The cluster adds or removes replicas until each shard has this many voters,
   * limited by the number of nodes. Prefer odd numbers: four replicas tolerate
   * no more failures than three. Returns at once; `unsettled` of `adminStatus`
   * lists the shards still changing.
   *
   * @param replicas The desired number of voters per shard.
   */
  async adminSetReplicas(replicas: number, options: CallOptions = {}): Promise<ReplicasSet> {
    checkOptionNames(options, CALL_OPTIONS);
    return this.#core.work.run(() => invoke(this.#core, "adminSetReplicas", isReplicasSet, options, { body: { replicas } }));
  }

  /**
   * List the join tokens.
   *
   * Lists the valid tokens by creation time. Their secrets are not stored.
   */
  async adminJoinTokens(options: CallOptions = {}): Promise<JoinToken[]> {
    checkOptionNames(options, CALL_OPTIONS);
    const response = await this.#core.work.run(() => invoke(this.#core, "adminJoinTokens", isJoinTokenList, options));
    return [...response.items];
  }

  /**
   * Create a join token.
   *
   * Nodes can join with the token until it expires or is revoked. It is
   * returned only once: the cluster stores its hash. Pass it to
   * `themis-server start --join` in a file. Repeating the request creates
   * another token.
   */
  async adminCreateJoinToken(options: AdminCreateJoinTokenOptions = {}): Promise<JoinTokenCreated> {
    checkOptionNames(options, [...CALL_OPTIONS, "ttlS", "description"]);
    const response = await this.#core.work.run(() => invoke(this.#core, "adminCreateJoinToken", isJoinTokenCreated, options, {
      body: { ttl_s: options.ttlS, description: options.description },
    }));
    return withoutSecrets(response, "token");
  }

  /**
   * Revoke a join token.
   *
   * No further node can join with it; existing members are unaffected.
   * Repeating the request returns join_token_not_found.
   *
   * @param tokenId The id of the join token, as listed; not the token itself,
   * which is a secret.
   * @throws NotFoundError: No join token has this id.
   */
  async adminRevokeJoinToken(tokenId: string, options: CallOptions = {}): Promise<string> {
    checkOptionNames(options, CALL_OPTIONS);
    const response = await this.#core.work.run(() => invoke(this.#core, "adminRevokeJoinToken", isJoinTokenRevoked, options, {
      path: { token_id: checkName(tokenId, "token id") },
    }));
    return response.revoked;
  }
}
