// The methods of `ThemisClient` that are one operation each. Generated from spec/ by `python -m tools.codegen`: do not edit.

import { ask, askAll, namespaceOf, withoutSecrets } from "../calls.js";
import type { Core } from "../core.js";
import {
  type CallOptions,
  checkChoice,
  checkName,
  checkText,
  ifGiven,
  type NamespaceOption,
  type ReadOptions,
  type WriteOptions,
} from "../options.js";
import { orExisting, untilReady } from "../provisioning.js";
import {
  type AdminHistory,
  type AdminMetrics,
  type AdminTopology,
  type ClusterNodeDetail,
  type ClusterNodeList,
  type ClusterShard,
  type ClusterShardList,
  type ClusterStatus,
  type Collection,
  type CollectionCount,
  type CollectionSchema,
  type EdgeDefinition,
  EdgeDirection,
  ExportFormat,
  type FieldSample,
  type FileExport,
  type FileImport,
  type Graph,
  type GraphPath,
  ImportDuplicates,
  ImportFormat,
  type Index,
  IndexType,
  type IndexVerified,
  type JoinToken,
  type JoinTokenCreated,
  type LeaderTransferred,
  Model,
  type Namespace,
  type NodeChanged,
  type NodeRemoved,
  type QueryLanguage,
  type QueryList,
  type QueryOptimizer,
  type QueryStopped,
  QueryView,
  type RejectedRow,
  type ReplicasSet,
  type SavedQuery,
  type SeriesFound,
  type ShardChanged,
  TimeUnit,
  type VectorMatch,
  VectorMetric,
  type VersionInfo,
} from "./models.js";
import {
  isAdminHistory,
  isAdminMetrics,
  isAdminTopology,
  isClusterNodeDetail,
  isClusterNodeList,
  isClusterShard,
  isClusterShardList,
  isClusterStatus,
  isCollection,
  isCollectionCount,
  isCollectionList,
  isCollectionSchema,
  isDropped,
  isFieldSample,
  isFileExport,
  isFileImport,
  isGraph,
  isGraphList,
  isGraphNodes,
  isGraphPathList,
  isIndex,
  isIndexList,
  isIndexVerified,
  isJoinTokenCreated,
  isJoinTokenList,
  isJoinTokenRevoked,
  isLeaderTransferred,
  isNamespace,
  isNamespaceList,
  isNodeChanged,
  isNodeRemoved,
  isPointsAppended,
  isPointsFound,
  isQueryLanguage,
  isQueryList,
  isQueryStopped,
  isRejectList,
  isReplicasSet,
  isSavedQuery,
  isSavedQueryList,
  isShardChanged,
  isVectorMatches,
  isVersionInfo,
} from "./shapes.js";

export type {
  AdminHistory,
  AdminMetrics,
  AdminShard,
  AdminTopology,
  ClusterNode,
  ClusterNodeDetail,
  ClusterNodeList,
  ClusterShard,
  ClusterShardList,
  ClusterStatus,
  Collection,
  CollectionCount,
  CollectionOptions,
  CollectionSchema,
  DiskStatus,
  EdgeDefinition,
  FieldSample,
  Figures,
  FileExport,
  FileImport,
  Graph,
  GraphEdges,
  GraphPath,
  HealthCounts,
  ImportChoice,
  ImportColumn,
  ImportExample,
  ImportPreview,
  ImportProgress,
  ImportQuestion,
  Index,
  IndexOnNode,
  IndexVerified,
  JoinToken,
  JoinTokenCreated,
  LeaderTransferred,
  MetadataStatus,
  Namespace,
  NamespaceOptions,
  NodeChanged,
  NodeDetails,
  NodeGroup,
  NodeHistory,
  NodeRemoved,
  OperationFigures,
  Point,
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
  QueryStats,
  QueryStep,
  QueryStopped,
  QueryWarning,
  RejectedRow,
  Replica,
  ReplicaCounts,
  ReplicasSet,
  ReplicaStatus,
  SampledField,
  SavedQuery,
  SeriesFound,
  ShardChanged,
  ShardCount,
  TokenRange,
  UnreachableNode,
  VectorMatch,
  VersionInfo,
} from "./models.js";

/** Options of `createNamespace`. */
export interface CreateNamespaceOptions extends WriteOptions {
  /**
   * Whether the first write into an unknown collection creates it. At first as
   * the server is configured.
   */
  readonly autoCreateCollections?: boolean;
}

/** Options of `alterNamespace`. */
export interface AlterNamespaceOptions extends WriteOptions {
  /**
   * Whether the first write into an unknown collection creates it. At first as
   * the server is configured.
   */
  readonly autoCreateCollections?: boolean;
}

/** Options of `dropNamespace`. */
export interface DropNamespaceOptions extends WriteOptions {
  /**
   * Whether to drop the collections of the namespace, and their data, with it.
   */
  readonly force?: boolean;
}

/** Options of `createCollection`. */
export interface CreateCollectionOptions extends WriteOptions, NamespaceOption {
  /** What it is for. At first empty. */
  readonly description?: string;

  /**
   * How many seconds a client may keep a document without asking. At first 0.
   */
  readonly cacheMaxAgeS?: number;

  /** Whether changes are recorded for the change feed. At first true. */
  readonly changeFeed?: boolean;

  /**
   * After how many days the points of its time series go, in UTC; 0 keeps them.
   * At first 0.
   */
  readonly pointsRetentionDays?: number;

  /**
   * Whether creating a collection that exists with this model returns it as it
   * is, instead of failing.
   */
  readonly existOk?: boolean;
}

/** Options of `alterCollection`. */
export interface AlterCollectionOptions extends WriteOptions, NamespaceOption {
  /** What it is for. At first empty. */
  readonly description?: string;

  /**
   * How many seconds a client may keep a document without asking. At first 0.
   */
  readonly cacheMaxAgeS?: number;

  /** Whether changes are recorded for the change feed. At first true. */
  readonly changeFeed?: boolean;

  /**
   * After how many days the points of its time series go, in UTC; 0 keeps them.
   * At first 0.
   */
  readonly pointsRetentionDays?: number;
}

/** Options of `createIndex`. */
export interface CreateIndexOptions extends WriteOptions, NamespaceOption {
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
  readonly expireAfterS?: number;

  /**
   * Further attributes that the entries carry, so that a query which needs no
   * others reads no documents.
   */
  readonly stored?: readonly string[];

  /**
   * Whether to return only when the index is ready. If the call's timeout
   * passes first, the build goes on.
   */
  readonly wait?: boolean;
}

/** Options of `sampleFields`. */
export interface SampleFieldsOptions extends CallOptions, NamespaceOption {
  /** How many documents to look into, at most. */
  readonly sample?: number;
}

/** Options of `setSchema`. */
export interface SetSchemaOptions extends WriteOptions, NamespaceOption {
  /**
   * The attributes that the key of a document is made of, so that none is there
   * twice.
   */
  readonly primaryKey?: readonly string[];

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

/** Options of `createGraph`. */
export interface CreateGraphOptions extends WriteOptions, NamespaceOption {
  /** Collections of entities that need not have edges. */
  readonly orphanCollections?: readonly string[];
}

/** Options of `saveQuery`. */
export interface SaveQueryOptions extends WriteOptions, NamespaceOption {
  /** Its text. */
  readonly query: string;

  /** What people call it. Without it, its name. */
  readonly title?: string;

  /** The values that its parameters begin with. */
  readonly params?: Record<string, unknown>;

  /** How its rows are shown. Without it, as a table. */
  readonly view?: QueryView;
}

/** Options of `graphTraverse`. */
export interface GraphTraverseOptions extends CallOptions, NamespaceOption {
  /** How many edges away it must be. Without it, 1. */
  readonly minDepth?: number;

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
}

/** Options of `graphPaths`. */
export interface GraphPathsOptions extends CallOptions, NamespaceOption {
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
  readonly edgeType?: string;

  /** How edges are followed. Without it, outbound. */
  readonly direction?: EdgeDirection;
}

/** Options of `vectorSearch`. */
export interface VectorSearchOptions extends CallOptions, NamespaceOption {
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
  readonly textAttribute?: string;

  /** What makes words of texts, such as `text_de`. Without it, `text_en`. */
  readonly analyzer?: string;
}

/** Options of `downsamplePoints`. */
export interface DownsamplePointsOptions extends CallOptions, NamespaceOption {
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
}

/** Options of `queryPoints`. */
export interface QueryPointsOptions extends CallOptions, NamespaceOption {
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
}

/** Options of `createExport`. */
export interface CreateExportOptions extends CallOptions, NamespaceOption {
  /** The text in AQL. */
  readonly query: string;

  /** The values of its parameters. */
  readonly params?: Record<string, unknown>;

  /** The format of the file. Without it, ndjson. */
  readonly format?: ExportFormat;

  /** What a browser calls the file. Without it, `export` and the format. */
  readonly fileName?: string;

  /**
   * What stands between the cells of CSV: a comma, a semicolon, a bar or a tab.
   * Without it, a comma.
   */
  readonly separator?: string;

  /** The decimal mark in CSV. Without it, a point. */
  readonly decimal?: string;

  /** How many bytes of memory the query may take. */
  readonly memoryLimit?: number;
}

/** Options of `createImport`. */
export interface CreateImportOptions extends CallOptions {
  /** What the file is called. */
  readonly fileName: string;

  /** How many bytes it has. An empty file is refused. */
  readonly size: number;
}

/** Options of `getImport`. */
export interface GetImportOptions extends CallOptions {
  /**
   * While it is `reading` or `loading`, how many milliseconds to wait for the
   * end of that before answering.
   */
  readonly maxWaitMs?: number;
}

/** Options of `sendImportPart`. */
export interface SendImportPartOptions extends CallOptions {
  /** Which part it is, from 0. */
  readonly part: number;

  /**
   * Its bytes in base64: as many as the import says, in the last part the rest.
   */
  readonly data: string;
}

/** Options of `previewImport`. */
export interface PreviewImportOptions extends CallOptions {
  /**
   * The columns that name each document. Without them its `_key` or `_id` does,
   * else a uuid made from the row.
   */
  readonly key?: readonly string[];

  /**
   * To make edges, the column with their beginnings; `airports/origin` says
   * that it has keys of airports.
   */
  readonly edgeFrom?: string;

  /** The column with the ends of edges, likewise. The two go together. */
  readonly edgeTo?: string;

  /**
   * What happens if another document has the key. Without it, the row is
   * rejected.
   */
  readonly onDuplicate?: ImportDuplicates;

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
  readonly rejectFaulty?: boolean;

  /** What the file is, if neither name nor content tell. */
  readonly format?: ImportFormat;

  /** How its text is written, such as cp1250 or shift_jis. */
  readonly encoding?: string;

  /** What stands between cells; the word tab for a tab. */
  readonly separator?: string;

  /** The row with the names of the columns, from 1; 0 if there is none. */
  readonly header?: number;

  /** The row below which all is left out. */
  readonly lastRow?: number;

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

/** Options of `startImport`. */
export interface StartImportOptions extends CallOptions, NamespaceOption {
  /** Where to; it is made if there is none. */
  readonly collection: string;

  /**
   * The columns that name each document. Without them its `_key` or `_id` does,
   * else a uuid made from the row.
   */
  readonly key?: readonly string[];

  /**
   * To make edges, the column with their beginnings; `airports/origin` says
   * that it has keys of airports.
   */
  readonly edgeFrom?: string;

  /** The column with the ends of edges, likewise. The two go together. */
  readonly edgeTo?: string;

  /**
   * What happens if another document has the key. Without it, the row is
   * rejected.
   */
  readonly onDuplicate?: ImportDuplicates;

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
  readonly rejectFaulty?: boolean;

  /** What the file is, if neither name nor content tell. */
  readonly format?: ImportFormat;

  /** How its text is written, such as cp1250 or shift_jis. */
  readonly encoding?: string;

  /** What stands between cells; the word tab for a tab. */
  readonly separator?: string;

  /** The row with the names of the columns, from 1; 0 if there is none. */
  readonly header?: number;

  /** The row below which all is left out. */
  readonly lastRow?: number;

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

/** Options of `adminMetrics`. */
export interface AdminMetricsOptions extends CallOptions {
  /** The node whose figures are wanted. Without it, the one that answers. */
  readonly nodeId?: string;

  /**
   * Adds `history`, of so many minutes, hours or days (`15m`, `6h`, `7d`). No
   * more than seven days are kept.
   */
  readonly span?: string;

  /**
   * With `all`, `history` is that of all nodes; of 15 minutes, unless `span`
   * says otherwise.
   */
  readonly nodes?: string;
}

/** Options of `adminHistory`. */
export interface AdminHistoryOptions extends CallOptions {
  /** How far to look back. The rows are the finest that reach so far. */
  readonly minutes?: number;
}

/** Options of `adminRemoveNode`. */
export interface AdminRemoveNodeOptions extends CallOptions {
  /** Whether to remove the node although it still holds replicas. */
  readonly force?: boolean;
}

/** Options of `adminTransferLeader`. */
export interface AdminTransferLeaderOptions extends CallOptions {
  /** The node that is to lead. Without it, the voter that is furthest. */
  readonly target?: string;
}

/** Options of `adminReplaceReplica`. */
export interface AdminReplaceReplicaOptions extends CallOptions {
  /** The node that is to hold it. Without it the cluster chooses. */
  readonly target?: string;

  /**
   * Also where the shard has no leader, which could copy what `source` has;
   * false without it. For a node that is destroyed: what only it has is lost
   * when it is removed.
   */
  readonly force?: boolean;
}

/** Options of `adminCreateJoinToken`. */
export interface AdminCreateJoinTokenOptions extends CallOptions {
  /** For how many seconds it is good. Without it, a day. */
  readonly ttlS?: number;

  /** What it is for. */
  readonly description?: string;
}

/** Options of `query`. */
export interface QueryOptions extends WriteOptions {
  /** How many rows an answer has at most. Without it, 1000. */
  readonly batchSize?: number;

  /**
   * An id for the query, so that it can be stopped before it answers. Without
   * it, the server makes one.
   */
  readonly queryId?: string;

  /**
   * Whether to say in `stats.full_count` how many rows there would be without
   * the last LIMIT.
   */
  readonly fullCount?: boolean;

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
  readonly maxRuntimeMs?: number;

  /** How many bytes of memory it may take. */
  readonly memoryLimit?: number;

  /** Whether a warning ends the query as an error. */
  readonly failOnWarning?: boolean;

  /** How many warnings are answered at most. Without it, 10. */
  readonly maxWarningCount?: number;

  /**
   * Whether what is in memory of earlier questions may be used: whole answers
   * while nothing that they read has changed, and columns. Without it, it may.
   */
  readonly cache?: boolean;

  /** After how many seconds a cursor that nobody asks ends. Without it, 60. */
  readonly idleTtlS?: number;

  /** Which rules the optimiser follows. */
  readonly optimizer?: QueryOptimizer;
}

/**
 * What the body of `queryAql` has of the options.
 *
 * @internal
 */
export function queryAqlBody(options: QueryOptions): Record<string, unknown> {
  return {
    batch_size: options.batchSize,
    query_id: ifGiven(checkText, options.queryId, "query id", /^[A-Za-z0-9._-]+$/, "letters, digits, _ . and - only"),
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
    },
  };
}

/** What takes one operation, and nothing else. */
export abstract class OperationMethods {
  readonly #core: Core;

  /** @internal */
  constructor(core: Core) {
    this.#core = core;
  }

  /**
   * List the namespaces.
   *
   * In the order of their names, page by page.
   */
  async listNamespaces(options: CallOptions = {}): Promise<Namespace[]> {
    return askAll(this.#core, "listNamespaces", isNamespaceList, options);
  }

  /**
   * Create a namespace.
   *
   * A name that is taken is 409 namespace_exists.
   *
   * @param name Its name.
   * @throws AlreadyExistsError: A namespace of this name exists already.
   */
  async createNamespace(name: string, options: CreateNamespaceOptions = {}): Promise<Namespace> {
    return ask(this.#core, "createNamespace", isNamespace, options, {
      body: { name: checkName(name, "name"), options: { auto_create_collections: options.autoCreateCollections } },
    });
  }

  /**
   * Describe a namespace.
   *
   * Answers its options and when it was created.
   *
   * @param namespace The name of the namespace.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   */
  async getNamespace(namespace: string, options: CallOptions = {}): Promise<Namespace> {
    return ask(this.#core, "getNamespace", isNamespace, options, {
      path: { namespace: checkName(namespace, "namespace") },
    });
  }

  /**
   * Change the options of a namespace.
   *
   * Options that the body does not name stay as they are.
   *
   * @param namespace The name of the namespace.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   */
  async alterNamespace(namespace: string, options: AlterNamespaceOptions = {}): Promise<Namespace> {
    return ask(this.#core, "alterNamespace", isNamespace, options, {
      path: { namespace: checkName(namespace, "namespace") },
      body: { options: { auto_create_collections: options.autoCreateCollections } },
    });
  }

  /**
   * Drop a namespace.
   *
   * Without `force=true` only an empty namespace is dropped; with it, all its
   * collections and their data go too.
   *
   * @param namespace The name of the namespace.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws NamespaceNotEmptyError: The namespace still has collections, and
   * the request did not say force=true.
   */
  async dropNamespace(namespace: string, options: DropNamespaceOptions = {}): Promise<string> {
    const answer = await ask(this.#core, "dropNamespace", isDropped, options, {
      path: { namespace: checkName(namespace, "namespace") },
      query: { force: options.force || undefined },
    });
    return answer.dropped;
  }

  /**
   * List the collections of a namespace.
   *
   * In the order of their names, page by page.
   *
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   */
  async listCollections(options: CallOptions & NamespaceOption = {}): Promise<Collection[]> {
    return askAll(this.#core, "listCollections", isCollectionList, options);
  }

  /**
   * Create a collection.
   *
   * The model is fixed for the life of the collection, and its name is unique
   * in the namespace across models: a taken name is 409 collection_exists, or
   * collection_model_mismatch if the one there has another model.
   *
   * @param name Its name.
   * @param model Its model.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws AlreadyExistsError: A collection of this name and this model exists
   * already in the namespace.
   * @throws ModelMismatchError: The collection exists with another model than
   * the one in the URN or the request; `expected` is the model it has.
   */
  async createCollection(name: string, model: Model, options: CreateCollectionOptions = {}): Promise<Collection> {
    return orExisting(this.#core, name, options, () => ask(this.#core, "createCollection", isCollection, options, {
      body: {
        name: checkName(name, "name"),
        model: checkChoice(model, "model", Object.values(Model)),
        options: {
          description: options.description,
          cache_max_age_s: options.cacheMaxAgeS,
          change_feed: options.changeFeed,
          points_retention_days: options.pointsRetentionDays,
        },
      },
    }));
  }

  /**
   * Describe a collection.
   *
   * Answers its model, its options and when it was created.
   *
   * @param collection The name of the collection.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws CollectionNotFoundError: There is no collection of this name in the
   * namespace.
   */
  async getCollection(collection: string, options: CallOptions & NamespaceOption = {}): Promise<Collection> {
    return ask(this.#core, "getCollection", isCollection, options, {
      path: { collection: checkName(collection, "collection") },
    });
  }

  /**
   * Change the options of a collection.
   *
   * Options that the body does not name stay as they are. The model cannot be
   * changed.
   *
   * @param collection The name of the collection.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws CollectionNotFoundError: There is no collection of this name in the
   * namespace.
   */
  async alterCollection(collection: string, options: AlterCollectionOptions = {}): Promise<Collection> {
    return ask(this.#core, "alterCollection", isCollection, options, {
      path: { collection: checkName(collection, "collection") },
      body: {
        options: {
          description: options.description,
          cache_max_age_s: options.cacheMaxAgeS,
          change_feed: options.changeFeed,
          points_retention_days: options.pointsRetentionDays,
        },
      },
    });
  }

  /**
   * Drop a collection with its data.
   *
   * When it is answered, no read finds an entity of the collection any more;
   * the space is given back in the background.
   *
   * @param collection The name of the collection.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws CollectionNotFoundError: There is no collection of this name in the
   * namespace.
   */
  async dropCollection(collection: string, options: WriteOptions & NamespaceOption = {}): Promise<string> {
    const answer = await ask(this.#core, "dropCollection", isDropped, options, {
      path: { collection: checkName(collection, "collection") },
    });
    return answer.dropped;
  }

  /**
   * List the indexes of a collection.
   *
   * In the order in which they were made, each with how far it is built.
   *
   * @param collection The name of the collection.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws CollectionNotFoundError: There is no collection of this name in the
   * namespace.
   */
  async listIndexes(collection: string, options: CallOptions & NamespaceOption = {}): Promise<Index[]> {
    const answer = await ask(this.#core, "listIndexes", isIndexList, options, {
      path: { collection: checkName(collection, "collection") },
    });
    return [...answer.items];
  }

  /**
   * Create an index, by which queries find documents without reading all of
   * them.
   *
   * It is built in the background while reads and writes go on, and queries use
   * it as soon as it is complete. If the same index is there already, that one
   * is answered.
   *
   * The fields are names of attributes. A dot leads into an object, and `[*]`
   * to each member of an array: by an index over `tags[*]` documents are found
   * with `FILTER "new" IN doc.tags`. Of several fields the first have to be
   * asked for values, and the one behind them may be asked for a range.
   *
   * @param collection The name of the collection.
   * @param fields The attributes by which documents are to be found, the first
   * one first.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws CollectionNotFoundError: There is no collection of this name in the
   * namespace.
   * @throws ConflictError: The collection has an index of this name, and it is
   * another one than the request describes. The collection has as many indexes
   * as a collection may have; `limit` is that number.
   */
  async createIndex(collection: string, fields: readonly string[], options: CreateIndexOptions = {}): Promise<Index> {
    return untilReady(this.#core, collection, options, () => ask(this.#core, "createIndex", isIndex, options, {
      path: { collection: checkName(collection, "collection") },
      body: {
        fields,
        name: ifGiven(checkName, options.name, "name"),
        type: ifGiven(checkChoice, options.type, "type", Object.values(IndexType)),
        sparse: options.sparse,
        unique: options.unique,
        expire_after_s: options.expireAfterS,
        stored: options.stored,
      },
    }));
  }

  /**
   * Describe an index.
   *
   * Answers its fields, and how far it is built.
   *
   * @param collection The name of the collection.
   * @param index The name of the index.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws CollectionNotFoundError: There is no collection of this name in the
   * namespace.
   * @throws NotFoundError: The collection has no index of this name.
   */
  async getIndex(collection: string, index: string, options: CallOptions & NamespaceOption = {}): Promise<Index> {
    return ask(this.#core, "getIndex", isIndex, options, {
      path: { collection: checkName(collection, "collection"), index: checkName(index, "index") },
    });
  }

  /**
   * Drop an index.
   *
   * Queries go on without it. Its space is given back in the background.
   *
   * @param collection The name of the collection.
   * @param index The name of the index.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws CollectionNotFoundError: There is no collection of this name in the
   * namespace.
   * @throws NotFoundError: The collection has no index of this name.
   */
  async dropIndex(collection: string, index: string, options: WriteOptions & NamespaceOption = {}): Promise<string> {
    const answer = await ask(this.#core, "dropIndex", isDropped, options, {
      path: { collection: checkName(collection, "collection"), index: checkName(index, "index") },
    });
    return answer.dropped;
  }

  /**
   * Compare an index with the documents.
   *
   * Every node reads the collection and the index from its own disks, and says
   * what the index lacks or has too much. Reads and writes go on. It takes some
   * seconds for a million documents: give the call enough time. An index that
   * is not sound is dropped and made anew.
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
    return ask(this.#core, "verifyIndex", isIndexVerified, options, {
      path: { collection: checkName(collection, "collection"), index: checkName(index, "index") },
    });
  }

  /**
   * Look into some documents for the fields that they have.
   *
   * Documents of a collection need not be alike. This takes some from all over
   * the collection, and answers which fields they have and of which types, the
   * most frequent first. Members of objects have paths (`address.city`), and
   * those of arrays a star (`tags[*]`).
   *
   * @param collection The name of the collection.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws CollectionNotFoundError: There is no collection of this name in the
   * namespace.
   */
  async sampleFields(collection: string, options: SampleFieldsOptions = {}): Promise<FieldSample> {
    return ask(this.#core, "sampleFields", isFieldSample, options, {
      path: { collection: checkName(collection, "collection") },
      query: { sample: options.sample },
    });
  }

  /**
   * Describe the schema of a collection.
   *
   * Answers what documents have to be like, and whether those that were there
   * before are so.
   *
   * @param collection The name of the collection.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws CollectionNotFoundError: There is no collection of this name in the
   * namespace.
   * @throws NotFoundError: The collection has no schema.
   */
  async getSchema(collection: string, options: CallOptions & NamespaceOption = {}): Promise<CollectionSchema> {
    return ask(this.#core, "getSchema", isCollectionSchema, options, {
      path: { collection: checkName(collection, "collection") },
    });
  }

  /**
   * Say what the documents of a collection have to be like.
   *
   * When this is answered, every write is checked, whichever node takes it and
   * whichever way it comes. What was there before stays, and is looked at in
   * the background. A schema replaces the one before.
   *
   * @param collection The name of the collection.
   * @param schema A JSON Schema (2020-12). It refers only to its own parts, by
   * pointer, `$id` or `$anchor`. A `default` of an attribute is written where
   * that is missing, at any depth. Patterns are those of ECMA-262; `format`
   * asserts nothing by default.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws CollectionNotFoundError: There is no collection of this name in the
   * namespace.
   * @throws ModelMismatchError: The collection exists with another model than
   * the one in the URN or the request; `expected` is the model it has.
   */
  async setSchema(
    collection: string,
    schema: Record<string, unknown>,
    options: SetSchemaOptions = {},
  ): Promise<CollectionSchema> {
    return ask(this.#core, "setSchema", isCollectionSchema, options, {
      path: { collection: checkName(collection, "collection") },
      body: { schema, primary_key: options.primaryKey, checks: options.checks, generated: options.generated },
    });
  }

  /**
   * Let the documents of a collection be as they like.
   *
   * Documents stay as they are.
   *
   * @param collection The name of the collection.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws CollectionNotFoundError: There is no collection of this name in the
   * namespace.
   * @throws NotFoundError: The collection has no schema.
   */
  async dropSchema(collection: string, options: WriteOptions & NamespaceOption = {}): Promise<string> {
    const answer = await ask(this.#core, "dropSchema", isDropped, options, {
      path: { collection: checkName(collection, "collection") },
    });
    return answer.dropped;
  }

  /**
   * Count the entities of a collection.
   *
   * Answers the sum and the count of each shard. The shards are asked at
   * slightly different moments.
   *
   * @param collection The name of the collection.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws CollectionNotFoundError: There is no collection of this name in the
   * namespace.
   */
  async countCollection(collection: string, options: ReadOptions & NamespaceOption = {}): Promise<CollectionCount> {
    return ask(this.#core, "countCollection", isCollectionCount, options, {
      path: { collection: checkName(collection, "collection") },
    });
  }

  /**
   * List the graphs of a namespace.
   *
   * In the order of their names, page by page.
   *
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   */
  async listGraphs(options: CallOptions & NamespaceOption = {}): Promise<Graph[]> {
    return askAll(this.#core, "listGraphs", isGraphList, options);
  }

  /**
   * Create a graph.
   *
   * Says which collections belong together, so that a query can name them as
   * one: `GRAPH "network"`. Those that are missing are created, of edges with
   * model graph, others with model document.
   *
   * @param name Its name.
   * @param edgeDefinitions Its collections of edges.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws AlreadyExistsError: A graph of this name exists already in the
   * namespace.
   * @throws ModelMismatchError: The collection exists with another model than
   * the one in the URN or the request; `expected` is the model it has.
   */
  async createGraph(
    name: string,
    edgeDefinitions: readonly EdgeDefinition[],
    options: CreateGraphOptions = {},
  ): Promise<Graph> {
    return ask(this.#core, "createGraph", isGraph, options, {
      body: {
        name: checkName(name, "name"),
        edge_definitions: edgeDefinitions,
        orphan_collections: options.orphanCollections,
      },
    });
  }

  /**
   * List the saved queries of a namespace.
   *
   * In the order of their names.
   *
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   */
  async listSavedQueries(options: CallOptions & NamespaceOption = {}): Promise<SavedQuery[]> {
    return askAll(this.#core, "listSavedQueries", isSavedQueryList, options);
  }

  /**
   * Save a query for later, or change one.
   *
   * It is there for everybody who may read the namespace. Nothing checks or
   * runs the text.
   *
   * @param name The name of the saved query.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws ConflictError: The namespace has as many saved queries as it may
   * have.
   */
  async saveQuery(name: string, options: SaveQueryOptions): Promise<SavedQuery> {
    return ask(this.#core, "saveQuery", isSavedQuery, options, {
      path: { name: checkName(name, "name") },
      body: {
        query: options.query,
        title: options.title,
        params: options.params,
        view: ifGiven(checkChoice, options.view, "view", Object.values(QueryView)),
      },
    });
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
   */
  async dropSavedQuery(name: string, options: WriteOptions & NamespaceOption = {}): Promise<string> {
    const answer = await ask(this.#core, "dropSavedQuery", isDropped, options, {
      path: { name: checkName(name, "name") },
    });
    return answer.dropped;
  }

  /**
   * Describe a graph.
   *
   * Answers which collections it consists of.
   *
   * @param graph The name of the graph.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws NotFoundError: There is no graph of this name in the namespace.
   */
  async getGraph(graph: string, options: CallOptions & NamespaceOption = {}): Promise<Graph> {
    return ask(this.#core, "getGraph", isGraph, options, { path: { graph: checkName(graph, "graph") } });
  }

  /**
   * Drop a graph.
   *
   * Its collections stay, with all that is in them.
   *
   * @param graph The name of the graph.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws NotFoundError: There is no graph of this name in the namespace.
   */
  async dropGraph(graph: string, options: WriteOptions & NamespaceOption = {}): Promise<string> {
    const answer = await ask(this.#core, "dropGraph", isDropped, options, {
      path: { graph: checkName(graph, "graph") },
    });
    return answer.dropped;
  }

  /**
   * Find what can be reached from an entity.
   *
   * Follows edges from `start` and answers the entities that it meets, the
   * nearest first, each once and without the start. Edges may lead to entities
   * that do not exist; those are left out, and what lies behind them is found.
   *
   * @param start The entity to begin at: its URN, or its collection and key as
   * in `airports/JFK`.
   * @param maxDepth How many edges away an entity may be. Without it, 3.
   * @param edgeType The collection of the edges to follow. Without it, all
   * collections of model graph in the namespace.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws CollectionNotFoundError: There is no collection of this name in the
   * namespace.
   * @throws QueryError: Somebody has stopped the query.
   */
  async graphTraverse(
    start: string,
    maxDepth?: number,
    edgeType?: string,
    options: GraphTraverseOptions = {},
  ): Promise<string[]> {
    const answer = await ask(this.#core, "graphTraverse", isGraphNodes, options, {
      body: {
        start,
        max_depth: maxDepth,
        edge_type: ifGiven(checkName, edgeType, "edge type"),
        min_depth: options.minDepth,
        direction: ifGiven(checkChoice, options.direction, "direction", Object.values(EdgeDirection)),
        limit: options.limit,
        ids: options.ids,
        namespace: namespaceOf(this.#core, options.namespace),
      },
    });
    return [...answer.nodes];
  }

  /**
   * Find paths between two entities.
   *
   * Answers the shortest path from `start` to `target`, or the `k` shortest,
   * the best first; no path meets an entity twice. With `weight` the best is
   * the one whose edges have the least sum of that attribute. Paths through
   * entities that do not exist are left out.
   *
   * @param start Where the paths begin: a URN, or a collection and a key as in
   * `airports/JFK`.
   * @param target Where they end, likewise.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws CollectionNotFoundError: There is no collection of this name in the
   * namespace.
   * @throws QueryError: Somebody has stopped the query.
   */
  async graphPaths(start: string, target: string, options: GraphPathsOptions = {}): Promise<GraphPath[]> {
    const answer = await ask(this.#core, "graphPaths", isGraphPathList, options, {
      body: {
        start,
        target,
        k: options.k,
        weight: options.weight,
        edge_type: ifGiven(checkName, options.edgeType, "edge type"),
        direction: ifGiven(checkChoice, options.direction, "direction", Object.values(EdgeDirection)),
        namespace: namespaceOf(this.#core, options.namespace),
      },
    });
    return [...answer.paths];
  }

  /**
   * Find the entities whose vectors are nearest to one.
   *
   * Compares the vector in an attribute of each document with `embedding`, and
   * answers the nearest that meet `filter`, as many as there are up to `k`.
   * What was written before is found; entities without a vector of this length
   * are not. Among very many vectors a few of the nearest may be missed: see
   * `recall`. If there are documents, but none has a vector of this length in
   * `attribute`, the answer is `invalid_body`.
   *
   * @param embedding The vector.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws CollectionNotFoundError: There is no collection of this name in the
   * namespace.
   * @throws QueryError: Somebody has stopped the query.
   */
  async vectorSearch(embedding: ArrayLike<number>, options: VectorSearchOptions = {}): Promise<VectorMatch[]> {
    const answer = await ask(this.#core, "vectorSearch", isVectorMatches, options, {
      body: {
        embedding,
        k: options.k,
        filter: options.filter,
        collection: ifGiven(checkName, options.collection, "collection"),
        attribute: options.attribute,
        metric: ifGiven(checkChoice, options.metric, "metric", Object.values(VectorMetric)),
        recall: options.recall,
        text: options.text,
        text_attribute: options.textAttribute,
        analyzer: options.analyzer,
        namespace: namespaceOf(this.#core, options.namespace),
      },
    });
    return [...answer.results];
  }

  /**
   * Keep what points come to by windows of time, in another collection.
   *
   * Appends one point for each series and window to `into`, which is made where
   * it may be. Only whole windows are taken, so repeating it changes nothing
   * but the windows that have got more points since. If it fails, some of the
   * points may be written. A window that begins before the retention of
   * `collection` does not replace what `into` has of it.
   *
   * @param collection A collection of model timeseries.
   * @param into Another one, in the same namespace.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws CollectionNotFoundError: There is no collection of this name in the
   * namespace.
   * @throws ModelMismatchError: The collection exists with another model than
   * the one in the URN or the request; `expected` is the model it has.
   */
  async downsamplePoints(collection: string, into: string, options: DownsamplePointsOptions): Promise<number> {
    const answer = await ask(this.#core, "downsamplePoints", isPointsAppended, options, {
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
    });
    return answer.points;
  }

  /**
   * Read points of time series, or what they come to by windows of time.
   *
   * Answers the points of all series that have `tags`, as they are, or with
   * `aggregates` one point for each window of `every`. What was written before
   * is found.
   *
   * @param collection A collection of model timeseries.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws CollectionNotFoundError: There is no collection of this name in the
   * namespace.
   * @throws ModelMismatchError: The collection exists with another model than
   * the one in the URN or the request; `expected` is the model it has.
   */
  async queryPoints(collection: string, options: QueryPointsOptions = {}): Promise<SeriesFound[]> {
    const answer = await ask(this.#core, "queryPoints", isPointsFound, options, {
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
        unit: ifGiven(checkChoice, options.unit, "unit", Object.values(TimeUnit)),
        namespace: namespaceOf(this.#core, options.namespace),
      },
    });
    return [...answer.series];
  }

  /**
   * List the queries that run now.
   *
   * Those of all nodes that answer; `missing` names the others.
   */
  async runningQueries(options: CallOptions = {}): Promise<QueryList> {
    return ask(this.#core, "queryRunning", isQueryList, options);
  }

  /**
   * Stop a query.
   *
   * Whoever waits for it is answered query_stopped. `stopped` is false if there
   * was no such query any more. A caller that gave its query an id of its own
   * can stop it before it has answered.
   *
   * @param queryId The id of the query.
   */
  async stopQuery(queryId: string, options: CallOptions = {}): Promise<QueryStopped> {
    return ask(this.#core, "queryStop", isQueryStopped, options, {
      path: { query_id: checkText(queryId, "query id", /^[A-Za-z0-9._-]+$/, "letters, digits, _ . and - only") },
    });
  }

  /**
   * List the slowest queries of late.
   *
   * Of each node that answers those that took longer than `query.slow_s`, the
   * latest first; `missing` names the nodes that did not answer. Each is in the
   * log of its node, too.
   */
  async slowQueries(options: CallOptions = {}): Promise<QueryList> {
    return ask(this.#core, "querySlow", isQueryList, options);
  }

  /**
   * Ask for the words of the language.
   *
   * What an editor needs to highlight, complete and explain, as this server
   * understands it.
   */
  async queryLanguage(options: CallOptions = {}): Promise<QueryLanguage> {
    return ask(this.#core, "queryLanguage", isQueryLanguage, options);
  }

  /**
   * Get an address at which the rows of a query are a file.
   *
   * The query begins at once, and what is wrong with it up to its first rows is
   * answered here. One that writes is refused. The address is good for one
   * download from the node that answered, which has to begin within a minute.
   *
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws CollectionNotFoundError: There is no collection of this name in the
   * namespace.
   * @throws QueryError: Somebody has stopped the query.
   */
  async createExport(options: CreateExportOptions): Promise<FileExport> {
    const answer = await ask(this.#core, "createExport", isFileExport, options, {
      body: {
        query: options.query,
        params: options.params,
        format: ifGiven(checkChoice, options.format, "format", Object.values(ExportFormat)),
        file_name: options.fileName,
        separator: ifGiven(checkText, options.separator, "separator", /^[,;|\t]$/, "a comma, a semicolon, a bar or a tab"),
        decimal: ifGiven(checkText, options.decimal, "decimal", /^[.,]$/, "a point or a comma"),
        memory_limit: options.memoryLimit,
        namespace: namespaceOf(this.#core, options.namespace),
      },
    });
    return withoutSecrets(answer, "path", "url");
  }

  /**
   * Announce a file that is to be imported.
   *
   * The answer says in which parts to send it.
   *
   * @throws ConflictError: The node does not take this file.
   */
  async createImport(options: CreateImportOptions): Promise<FileImport> {
    return ask(this.#core, "createImport", isFileImport, options, {
      body: { file_name: options.fileName, size: options.size },
    });
  }

  /**
   * Tell how far an import is.
   *
   * With its preview, its questions or what became of its rows, as its state
   * has them.
   *
   * @param importId The id of the import, as received.
   * @throws NotFoundError: There is no import of this id (any more).
   */
  async getImport(importId: string, options: GetImportOptions = {}): Promise<FileImport> {
    return ask(this.#core, "getImport", isFileImport, options, {
      path: {
        import_id: checkText(importId, "import id", /^[A-Za-z0-9_][A-Za-z0-9._-]*$/, "letters, digits, _ . and -, the first not one of . and -"),
      },
      query: { max_wait_ms: options.maxWaitMs },
    });
  }

  /**
   * Delete an import and its file.
   *
   * What it does is cancelled. Rows that are stored stay.
   *
   * @param importId The id of the import, as received.
   * @throws NotFoundError: There is no import of this id (any more).
   */
  async deleteImport(importId: string, options: CallOptions = {}): Promise<FileImport> {
    return ask(this.#core, "deleteImport", isFileImport, options, {
      path: {
        import_id: checkText(importId, "import id", /^[A-Za-z0-9_][A-Za-z0-9._-]*$/, "letters, digits, _ . and -, the first not one of . and -"),
      },
    });
  }

  /**
   * Send a part of the file of an import.
   *
   * Parts may be sent in any order, at the same time, and again. Once all are
   * there, the file does not change any more.
   *
   * @param importId The id of the import, as received.
   * @throws NotFoundError: There is no import of this id (any more).
   * @throws ConflictError: The import is not in a state in which this can be
   * done. The node does not take this file.
   */
  async sendImportPart(importId: string, options: SendImportPartOptions): Promise<FileImport> {
    return ask(this.#core, "sendImportPart", isFileImport, options, {
      path: {
        import_id: checkText(importId, "import id", /^[A-Za-z0-9_][A-Za-z0-9._-]*$/, "letters, digits, _ . and -, the first not one of . and -"),
      },
      body: { part: options.part, data: options.data },
    });
  }

  /**
   * Begin to find out what the file of an import becomes.
   *
   * All of the file is read, and nothing is written. The import is `reading`,
   * and then `previewed`, `unclear` or `failed`. A preview with other options
   * takes the place of one that is under way.
   *
   * @param importId The id of the import, as received.
   * @throws NotFoundError: There is no import of this id (any more).
   * @throws ConflictError: The import is not in a state in which this can be
   * done.
   */
  async previewImport(importId: string, options: PreviewImportOptions = {}): Promise<FileImport> {
    return ask(this.#core, "previewImport", isFileImport, options, {
      path: {
        import_id: checkText(importId, "import id", /^[A-Za-z0-9_][A-Za-z0-9._-]*$/, "letters, digits, _ . and -, the first not one of . and -"),
      },
      body: {
        options: {
          key: options.key,
          edge_from: options.edgeFrom,
          edge_to: options.edgeTo,
          on_duplicate: ifGiven(checkChoice, options.onDuplicate, "on duplicate", Object.values(ImportDuplicates)),
          table: options.table,
          model: ifGiven(checkChoice, options.model, "model", Object.values(Model)),
          reject_faulty: options.rejectFaulty,
          format: ifGiven(checkChoice, options.format, "format", Object.values(ImportFormat)),
          encoding: options.encoding,
          separator: options.separator,
          header: options.header,
          last_row: options.lastRow,
          decimal: ifGiven(checkText, options.decimal, "decimal", /^[.,]$/, "a point or a comma"),
          dates: ifGiven(checkText, options.dates, "dates", /^(day|month|year)-first$/, "day-first, month-first or year-first"),
          types: options.types,
          nulls: options.nulls,
          sheet: options.sheet,
          records: options.records,
        },
      },
    });
  }

  /**
   * Begin to store the rows of the file of an import.
   *
   * The import is `loading`, and then `done`, `unclear` (nothing was written)
   * or `failed`. It is no transaction. The same request again changes nothing
   * while it is `loading` or `done`; after a failure it stores what is missing.
   *
   * @param importId The id of the import, as received.
   * @throws NotFoundError: There is no import of this id (any more).
   * @throws ConflictError: The import is not in a state in which this can be
   * done.
   */
  async startImport(importId: string, options: StartImportOptions): Promise<FileImport> {
    return ask(this.#core, "startImport", isFileImport, options, {
      path: {
        import_id: checkText(importId, "import id", /^[A-Za-z0-9_][A-Za-z0-9._-]*$/, "letters, digits, _ . and -, the first not one of . and -"),
      },
      body: {
        collection: checkName(options.collection, "collection"),
        options: {
          key: options.key,
          edge_from: options.edgeFrom,
          edge_to: options.edgeTo,
          on_duplicate: ifGiven(checkChoice, options.onDuplicate, "on duplicate", Object.values(ImportDuplicates)),
          table: options.table,
          model: ifGiven(checkChoice, options.model, "model", Object.values(Model)),
          reject_faulty: options.rejectFaulty,
          format: ifGiven(checkChoice, options.format, "format", Object.values(ImportFormat)),
          encoding: options.encoding,
          separator: options.separator,
          header: options.header,
          last_row: options.lastRow,
          decimal: ifGiven(checkText, options.decimal, "decimal", /^[.,]$/, "a point or a comma"),
          dates: ifGiven(checkText, options.dates, "dates", /^(day|month|year)-first$/, "day-first, month-first or year-first"),
          types: options.types,
          nulls: options.nulls,
          sheet: options.sheet,
          records: options.records,
        },
        namespace: namespaceOf(this.#core, options.namespace),
      },
    });
  }

  /**
   * Stop what an import does.
   *
   * Rows that are stored stay, which may be a few thousand more than are
   * counted. The file stays, too.
   *
   * @param importId The id of the import, as received.
   * @throws NotFoundError: There is no import of this id (any more).
   */
  async cancelImport(importId: string, options: CallOptions = {}): Promise<FileImport> {
    return ask(this.#core, "cancelImport", isFileImport, options, {
      path: {
        import_id: checkText(importId, "import id", /^[A-Za-z0-9_][A-Za-z0-9._-]*$/, "letters, digits, _ . and -, the first not one of . and -"),
      },
    });
  }

  /**
   * List the rows that an import has not stored.
   *
   * Those of its latest start or, after a preview, the faulty ones; the first
   * 100,000, or 32 MiB of them.
   *
   * @param importId The id of the import, as received.
   * @throws NotFoundError: There is no import of this id (any more).
   */
  async listImportRejects(importId: string, options: CallOptions = {}): Promise<RejectedRow[]> {
    return askAll(this.#core, "listImportRejects", isRejectList, options, {
      path: {
        import_id: checkText(importId, "import id", /^[A-Za-z0-9_][A-Za-z0-9._-]*$/, "letters, digits, _ . and -, the first not one of . and -"),
      },
    });
  }

  /**
   * Ask what the server is and can do.
   *
   * The version of the server, of this API, and the features it has. An SDK
   * asks for a feature, never for a version. `consistency`: reads other than
   * strong ones are answered by followers too; `sessions`: Themis-Session is
   * answered and kept; `cluster`: the operations on nodes, shards and join
   * tokens are there; `query`: so is AQL; `names`: entities may be called by
   * names, which waits until all nodes of a cluster have been upgraded.
   */
  async version(options: CallOptions = {}): Promise<VersionInfo> {
    return ask(this.#core, "getVersion", isVersionInfo, options);
  }

  /**
   * Read the shards as an operator sees them.
   *
   * For each shard its primary, its replicas, its health, its share of the ring
   * and how many keys it has. The answer is an object with the list in it, so
   * that members can be added. Nodes that are down are named in `unreachable`;
   * where nobody could count the keys of a shard, `key_count_known` is false.
   */
  async adminTopology(options: CallOptions = {}): Promise<AdminTopology> {
    return ask(this.#core, "adminTopology", isAdminTopology, options);
  }

  /**
   * Read the figures of this node for a dashboard.
   *
   * The last minutes as short series, and totals since the start, of one node:
   * the one that answers, or the one that `nodeId` names, which is then asked.
   * For monitoring use /metrics.
   *
   * @throws NotFoundError: The cluster has no node of this id.
   */
  async adminMetrics(options: AdminMetricsOptions = {}): Promise<AdminMetrics> {
    return ask(this.#core, "adminMetrics", isAdminMetrics, options, {
      query: {
        node_id: ifGiven(checkName, options.nodeId, "node id"),
        span: ifGiven(checkText, options.span, "span", /^[1-9][0-9]{0,4}[mhd]$/, "a number of minutes, hours or days, such as 15m, 6h or 7d"),
        nodes: ifGiven(checkText, options.nodes, "nodes", /^all$/, "the word all"),
      },
    });
  }

  /**
   * Read what all nodes have done in the last minutes, hours or days.
   *
   * For charts without Prometheus. Each node keeps its own figures, every 5
   * seconds for 15 minutes, every minute for 6 hours and every 10 minutes for 7
   * days, also over a restart. The node that answers collects those of the
   * others; who does not answer soon is in `missing`.
   */
  async adminHistory(options: AdminHistoryOptions = {}): Promise<AdminHistory> {
    return ask(this.#core, "adminHistory", isAdminHistory, options, {
      query: { minutes: options.minutes },
    });
  }

  /**
   * Read how the cluster is.
   *
   * One look at everything: how many nodes and shards there are and are well,
   * whether the metadata can be changed, and in `findings` what an operator
   * should look at, the gravest first. An empty list means that all is well.
   */
  async adminStatus(options: CallOptions = {}): Promise<ClusterStatus> {
    return ask(this.#core, "adminStatus", isClusterStatus, options);
  }

  /**
   * List the nodes.
   *
   * Each node with its place, its health as the cluster sees it, how many
   * replicas it holds and leads, and its disk. All nodes are asked at once; one
   * that does not answer has `reachable: false` and keeps what it last
   * reported.
   */
  async adminNodes(options: CallOptions = {}): Promise<ClusterNodeList> {
    return ask(this.#core, "adminNodes", isClusterNodeList, options);
  }

  /**
   * Describe a node.
   *
   * What `adminNodes` says of the node, and what the node says of itself: its
   * uptime, its connections to the others and each of its replicas. Of a node
   * that does not answer, only the former.
   *
   * @param nodeId The id of the node.
   * @throws NotFoundError: The cluster has no node of this id.
   */
  async adminNode(nodeId: string, options: CallOptions = {}): Promise<ClusterNodeDetail> {
    return ask(this.#core, "adminNode", isClusterNodeDetail, options, {
      path: { node_id: checkName(nodeId, "node id") },
    });
  }

  /**
   * Remove a node from the cluster.
   *
   * The node is taken out of the topology and refused by all others from then
   * on, for good: to come back, it must join anew with an empty data directory.
   * Without `force=true` only a drained node is removed. With it, its replicas
   * are given up and made anew elsewhere. Use it for a node that will never
   * come back. A node that has the only voter of a shard is not removed even
   * so. Repeating it answers node_not_found.
   *
   * @param nodeId The id of the node.
   * @throws NotFoundError: The cluster has no node of this id.
   * @throws ConflictError: The node cannot be drained or removed, for it holds
   * what no other node would have; `detail` says what. Nothing was changed.
   */
  async adminRemoveNode(nodeId: string, options: AdminRemoveNodeOptions = {}): Promise<NodeRemoved> {
    return ask(this.#core, "adminRemoveNode", isNodeRemoved, options, {
      path: { node_id: checkName(nodeId, "node id") },
      query: { force: options.force || undefined },
    });
  }

  /**
   * Move everything off a node.
   *
   * The node becomes `leaving`: it gives up its leaders, its replicas are made
   * anew on other nodes, one at a time for each shard, and then taken from it.
   * It serves meanwhile. The answer comes at once; the node is drained when
   * `replicas` of `adminNode` are all 0. Repeating it does nothing more.
   *
   * @param nodeId The id of the node.
   * @throws NotFoundError: The cluster has no node of this id.
   * @throws ConflictError: The node cannot be drained or removed, for it holds
   * what no other node would have; `detail` says what. Nothing was changed.
   */
  async adminDrainNode(nodeId: string, options: CallOptions = {}): Promise<NodeChanged> {
    return ask(this.#core, "adminDrainNode", isNodeChanged, options, {
      path: { node_id: checkName(nodeId, "node id") },
    });
  }

  /**
   * Let a node that is leaving stay.
   *
   * The node is `up` again and keeps what it still has; what has moved away
   * comes back as balance asks for it. Repeating it does nothing more.
   *
   * @param nodeId The id of the node.
   * @throws NotFoundError: The cluster has no node of this id.
   */
  async adminUndrainNode(nodeId: string, options: CallOptions = {}): Promise<NodeChanged> {
    return ask(this.#core, "adminUndrainNode", isNodeChanged, options, {
      path: { node_id: checkName(nodeId, "node id") },
    });
  }

  /**
   * List the shards with their replicas.
   *
   * Each shard with its leader, and each of its replicas with how far it is.
   * Only a leader knows how far the others are: where none answered, `match`
   * and `lag_entries` are missing, and the nodes that did not answer are named.
   */
  async adminShards(options: CallOptions = {}): Promise<ClusterShardList> {
    return ask(this.#core, "adminShards", isClusterShardList, options);
  }

  /**
   * Describe a shard.
   *
   * What `adminShards` says of it; only the nodes that hold a replica are
   * asked. After a change of replicas it is complete when `settled` is true.
   *
   * @param shardId The id of the shard. `metadata` stands for the Raft group
   * that keeps the metadata, where it is embedded.
   * @throws NotFoundError: The topology has no shard of this id.
   */
  async adminShard(shardId: string, options: CallOptions = {}): Promise<ClusterShard> {
    return ask(this.#core, "adminShard", isClusterShard, options, {
      path: { shard_id: checkName(shardId, "shard id") },
    });
  }

  /**
   * Move the leader of a shard.
   *
   * To the node that `target` names, or to the voter that is furthest if it is
   * left out. The leader brings it up to date, then lets it be elected; writes
   * wait for a moment, none fails. Answered when the new leader leads. If it
   * leads already, nothing is done. The cluster balances leaders by itself and
   * may move this one again.
   *
   * @param shardId The id of the shard. `metadata` stands for the Raft group
   * that keeps the metadata, where it is embedded.
   * @throws NotFoundError: The cluster has no node of this id. The topology has
   * no shard of this id.
   * @throws ConflictError: The leader cannot be moved to this node, or did not
   * move in time; `detail` says why. It is where it was, or where the shard has
   * since put it.
   */
  async adminTransferLeader(shardId: string, options: AdminTransferLeaderOptions = {}): Promise<LeaderTransferred> {
    return ask(this.#core, "adminTransferLeader", isLeaderTransferred, options, {
      path: { shard_id: checkName(shardId, "shard id") },
      body: { target: ifGiven(checkName, options.target, "target") },
    });
  }

  /**
   * Move a replica of a shard to another node.
   *
   * The topology names the new place at once; then the shard makes it real: a
   * learner catches up on `target`, both change places in one step (joint
   * consensus), and the replica on `source` is removed. Without `target` the
   * cluster chooses the place. Complete when `settled` of `adminShard` is true.
   * Where `target` has the replica already in place of `source`, nothing is
   * done. Refused while the shard has no leader, unless `force` is true.
   *
   * @param shardId The id of the shard. `metadata` stands for the Raft group
   * that keeps the metadata, where it is embedded.
   * @param source The node that holds the replica now.
   * @throws NotFoundError: The cluster has no node of this id. The topology has
   * no shard of this id.
   * @throws ConflictError: A replica cannot be placed as the request wants;
   * `detail` says why. Nothing was changed.
   */
  async adminReplaceReplica(
    shardId: string,
    source: string,
    options: AdminReplaceReplicaOptions = {},
  ): Promise<ShardChanged> {
    return ask(this.#core, "adminReplaceReplica", isShardChanged, options, {
      path: { shard_id: checkName(shardId, "shard id") },
      body: {
        source: checkName(source, "source"),
        target: ifGiven(checkName, options.target, "target"),
        force: options.force,
      },
    });
  }

  /**
   * Set how many replicas each shard shall have.
   *
   * The cluster adds or removes replicas until each shard has so many that
   * vote, as far as there are nodes. An odd number is best: four replicas
   * survive no more losses than three. Answered at once; `unsettled` of
   * `adminStatus` names the shards still on their way.
   *
   * @param replicas How many voting replicas each shard shall have.
   */
  async adminSetReplicas(replicas: number, options: CallOptions = {}): Promise<ReplicasSet> {
    return ask(this.#core, "adminSetReplicas", isReplicasSet, options, { body: { replicas } });
  }

  /**
   * List the join tokens.
   *
   * Those that have neither expired nor been revoked, by the time they were
   * made. The tokens themselves are not kept.
   */
  async adminJoinTokens(options: CallOptions = {}): Promise<JoinToken[]> {
    const answer = await ask(this.#core, "adminJoinTokens", isJoinTokenList, options);
    return [...answer.items];
  }

  /**
   * Make a join token.
   *
   * A node that shows it may join the cluster, until it expires or is revoked.
   * The answer is the only time that the token is seen: the cluster keeps a
   * hash of it. Hand it to `themis-server start --join`, by a file. Repeating
   * it makes another one.
   */
  async adminCreateJoinToken(options: AdminCreateJoinTokenOptions = {}): Promise<JoinTokenCreated> {
    const answer = await ask(this.#core, "adminCreateJoinToken", isJoinTokenCreated, options, {
      body: { ttl_s: options.ttlS, description: options.description },
    });
    return withoutSecrets(answer, "token");
  }

  /**
   * Revoke a join token.
   *
   * No node joins with it any more. Nodes that joined with it stay. Repeating
   * it answers join_token_not_found.
   *
   * @param tokenId The id of the join token, as listed; not the token itself,
   * which is a secret.
   * @throws NotFoundError: There is no join token of this id, or none any more.
   */
  async adminRevokeJoinToken(tokenId: string, options: CallOptions = {}): Promise<string> {
    const answer = await ask(this.#core, "adminRevokeJoinToken", isJoinTokenRevoked, options, {
      path: { token_id: checkName(tokenId, "token id") },
    });
    return answer.revoked;
  }
}

/** What a handle does that takes one operation. */
export abstract class HandleOperations {
  /** Whose it is. */
  abstract readonly client: OperationMethods;
  /** The collection's name. */
  abstract readonly name: string;
  /** The namespace it is in. */
  abstract readonly namespace: string;

  /**
   * Create a collection.
   *
   * The model is fixed for the life of the collection, and its name is unique
   * in the namespace across models: a taken name is 409 collection_exists, or
   * collection_model_mismatch if the one there has another model.
   *
   * @param model Its model.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws AlreadyExistsError: A collection of this name and this model exists
   * already in the namespace.
   * @throws ModelMismatchError: The collection exists with another model than
   * the one in the URN or the request; `expected` is the model it has.
   */
  async create(model: Model, options: Omit<CreateCollectionOptions, "namespace"> = {}): Promise<Collection> {
    return this.client.createCollection(this.name, model, { ...options, namespace: this.namespace });
  }

  /**
   * Describe a collection.
   *
   * Answers its model, its options and when it was created.
   *
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws CollectionNotFoundError: There is no collection of this name in the
   * namespace.
   */
  async describe(options: CallOptions = {}): Promise<Collection> {
    return this.client.getCollection(this.name, { ...options, namespace: this.namespace });
  }

  /**
   * Change the options of a collection.
   *
   * Options that the body does not name stay as they are. The model cannot be
   * changed.
   *
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws CollectionNotFoundError: There is no collection of this name in the
   * namespace.
   */
  async alter(options: Omit<AlterCollectionOptions, "namespace"> = {}): Promise<Collection> {
    return this.client.alterCollection(this.name, { ...options, namespace: this.namespace });
  }

  /**
   * Drop a collection with its data.
   *
   * When it is answered, no read finds an entity of the collection any more;
   * the space is given back in the background.
   *
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws CollectionNotFoundError: There is no collection of this name in the
   * namespace.
   */
  async drop(options: WriteOptions = {}): Promise<string> {
    return this.client.dropCollection(this.name, { ...options, namespace: this.namespace });
  }

  /**
   * List the indexes of a collection.
   *
   * In the order in which they were made, each with how far it is built.
   *
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws CollectionNotFoundError: There is no collection of this name in the
   * namespace.
   */
  async listIndexes(options: CallOptions = {}): Promise<Index[]> {
    return this.client.listIndexes(this.name, { ...options, namespace: this.namespace });
  }

  /**
   * Create an index, by which queries find documents without reading all of
   * them.
   *
   * It is built in the background while reads and writes go on, and queries use
   * it as soon as it is complete. If the same index is there already, that one
   * is answered.
   *
   * The fields are names of attributes. A dot leads into an object, and `[*]`
   * to each member of an array: by an index over `tags[*]` documents are found
   * with `FILTER "new" IN doc.tags`. Of several fields the first have to be
   * asked for values, and the one behind them may be asked for a range.
   *
   * @param fields The attributes by which documents are to be found, the first
   * one first.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws CollectionNotFoundError: There is no collection of this name in the
   * namespace.
   * @throws ConflictError: The collection has an index of this name, and it is
   * another one than the request describes. The collection has as many indexes
   * as a collection may have; `limit` is that number.
   */
  async createIndex(fields: readonly string[], options: Omit<CreateIndexOptions, "namespace"> = {}): Promise<Index> {
    return this.client.createIndex(this.name, fields, { ...options, namespace: this.namespace });
  }

  /**
   * Describe an index.
   *
   * Answers its fields, and how far it is built.
   *
   * @param index The name of the index.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws CollectionNotFoundError: There is no collection of this name in the
   * namespace.
   * @throws NotFoundError: The collection has no index of this name.
   */
  async getIndex(index: string, options: CallOptions = {}): Promise<Index> {
    return this.client.getIndex(this.name, index, { ...options, namespace: this.namespace });
  }

  /**
   * Drop an index.
   *
   * Queries go on without it. Its space is given back in the background.
   *
   * @param index The name of the index.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws CollectionNotFoundError: There is no collection of this name in the
   * namespace.
   * @throws NotFoundError: The collection has no index of this name.
   */
  async dropIndex(index: string, options: WriteOptions = {}): Promise<string> {
    return this.client.dropIndex(this.name, index, { ...options, namespace: this.namespace });
  }

  /**
   * Compare an index with the documents.
   *
   * Every node reads the collection and the index from its own disks, and says
   * what the index lacks or has too much. Reads and writes go on. It takes some
   * seconds for a million documents: give the call enough time. An index that
   * is not sound is dropped and made anew.
   *
   * @param index The name of the index.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws CollectionNotFoundError: There is no collection of this name in the
   * namespace.
   * @throws NotFoundError: The collection has no index of this name.
   */
  async verifyIndex(index: string, options: CallOptions = {}): Promise<IndexVerified> {
    return this.client.verifyIndex(this.name, index, { ...options, namespace: this.namespace });
  }

  /**
   * Look into some documents for the fields that they have.
   *
   * Documents of a collection need not be alike. This takes some from all over
   * the collection, and answers which fields they have and of which types, the
   * most frequent first. Members of objects have paths (`address.city`), and
   * those of arrays a star (`tags[*]`).
   *
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws CollectionNotFoundError: There is no collection of this name in the
   * namespace.
   */
  async sampleFields(options: Omit<SampleFieldsOptions, "namespace"> = {}): Promise<FieldSample> {
    return this.client.sampleFields(this.name, { ...options, namespace: this.namespace });
  }

  /**
   * Describe the schema of a collection.
   *
   * Answers what documents have to be like, and whether those that were there
   * before are so.
   *
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws CollectionNotFoundError: There is no collection of this name in the
   * namespace.
   * @throws NotFoundError: The collection has no schema.
   */
  async getSchema(options: CallOptions = {}): Promise<CollectionSchema> {
    return this.client.getSchema(this.name, { ...options, namespace: this.namespace });
  }

  /**
   * Say what the documents of a collection have to be like.
   *
   * When this is answered, every write is checked, whichever node takes it and
   * whichever way it comes. What was there before stays, and is looked at in
   * the background. A schema replaces the one before.
   *
   * @param schema A JSON Schema (2020-12). It refers only to its own parts, by
   * pointer, `$id` or `$anchor`. A `default` of an attribute is written where
   * that is missing, at any depth. Patterns are those of ECMA-262; `format`
   * asserts nothing by default.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws CollectionNotFoundError: There is no collection of this name in the
   * namespace.
   * @throws ModelMismatchError: The collection exists with another model than
   * the one in the URN or the request; `expected` is the model it has.
   */
  async setSchema(
    schema: Record<string, unknown>,
    options: Omit<SetSchemaOptions, "namespace"> = {},
  ): Promise<CollectionSchema> {
    return this.client.setSchema(this.name, schema, { ...options, namespace: this.namespace });
  }

  /**
   * Let the documents of a collection be as they like.
   *
   * Documents stay as they are.
   *
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws CollectionNotFoundError: There is no collection of this name in the
   * namespace.
   * @throws NotFoundError: The collection has no schema.
   */
  async dropSchema(options: WriteOptions = {}): Promise<string> {
    return this.client.dropSchema(this.name, { ...options, namespace: this.namespace });
  }

  /**
   * Find what can be reached from an entity.
   *
   * Follows edges from `start` and answers the entities that it meets, the
   * nearest first, each once and without the start. Edges may lead to entities
   * that do not exist; those are left out, and what lies behind them is found.
   *
   * @param start The entity to begin at: its URN, or its collection and key as
   * in `airports/JFK`.
   * @param maxDepth How many edges away an entity may be. Without it, 3.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws CollectionNotFoundError: There is no collection of this name in the
   * namespace.
   * @throws QueryError: Somebody has stopped the query.
   */
  async graphTraverse(
    start: string,
    maxDepth?: number,
    options: Omit<GraphTraverseOptions, "namespace"> = {},
  ): Promise<string[]> {
    return this.client.graphTraverse(start, maxDepth, this.name, { ...options, namespace: this.namespace });
  }

  /**
   * Find paths between two entities.
   *
   * Answers the shortest path from `start` to `target`, or the `k` shortest,
   * the best first; no path meets an entity twice. With `weight` the best is
   * the one whose edges have the least sum of that attribute. Paths through
   * entities that do not exist are left out.
   *
   * @param start Where the paths begin: a URN, or a collection and a key as in
   * `airports/JFK`.
   * @param target Where they end, likewise.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws CollectionNotFoundError: There is no collection of this name in the
   * namespace.
   * @throws QueryError: Somebody has stopped the query.
   */
  async graphPaths(
    start: string,
    target: string,
    options: Omit<GraphPathsOptions, "namespace" | "edgeType"> = {},
  ): Promise<GraphPath[]> {
    return this.client.graphPaths(start, target, { ...options, namespace: this.namespace, edgeType: this.name });
  }

  /**
   * Find the entities whose vectors are nearest to one.
   *
   * Compares the vector in an attribute of each document with `embedding`, and
   * answers the nearest that meet `filter`, as many as there are up to `k`.
   * What was written before is found; entities without a vector of this length
   * are not. Among very many vectors a few of the nearest may be missed: see
   * `recall`. If there are documents, but none has a vector of this length in
   * `attribute`, the answer is `invalid_body`.
   *
   * @param embedding The vector.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws CollectionNotFoundError: There is no collection of this name in the
   * namespace.
   * @throws QueryError: Somebody has stopped the query.
   */
  async vectorSearch(
    embedding: ArrayLike<number>,
    options: Omit<VectorSearchOptions, "namespace" | "collection"> = {},
  ): Promise<VectorMatch[]> {
    return this.client.vectorSearch(embedding, { ...options, namespace: this.namespace, collection: this.name });
  }

  /**
   * Keep what points come to by windows of time, in another collection.
   *
   * Appends one point for each series and window to `into`, which is made where
   * it may be. Only whole windows are taken, so repeating it changes nothing
   * but the windows that have got more points since. If it fails, some of the
   * points may be written. A window that begins before the retention of
   * `collection` does not replace what `into` has of it.
   *
   * @param into Another one, in the same namespace.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws CollectionNotFoundError: There is no collection of this name in the
   * namespace.
   * @throws ModelMismatchError: The collection exists with another model than
   * the one in the URN or the request; `expected` is the model it has.
   */
  async downsamplePoints(into: string, options: Omit<DownsamplePointsOptions, "namespace">): Promise<number> {
    return this.client.downsamplePoints(this.name, into, { ...options, namespace: this.namespace });
  }

  /**
   * Read points of time series, or what they come to by windows of time.
   *
   * Answers the points of all series that have `tags`, as they are, or with
   * `aggregates` one point for each window of `every`. What was written before
   * is found.
   *
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws CollectionNotFoundError: There is no collection of this name in the
   * namespace.
   * @throws ModelMismatchError: The collection exists with another model than
   * the one in the URN or the request; `expected` is the model it has.
   */
  async queryPoints(options: Omit<QueryPointsOptions, "namespace"> = {}): Promise<SeriesFound[]> {
    return this.client.queryPoints(this.name, { ...options, namespace: this.namespace });
  }

  /**
   * Begin to store the rows of the file of an import.
   *
   * The import is `loading`, and then `done`, `unclear` (nothing was written)
   * or `failed`. It is no transaction. The same request again changes nothing
   * while it is `loading` or `done`; after a failure it stores what is missing.
   *
   * @param importId The id of the import, as received.
   * @throws NotFoundError: There is no import of this id (any more).
   * @throws ConflictError: The import is not in a state in which this can be
   * done.
   */
  async startImport(
    importId: string,
    options: Omit<StartImportOptions, "namespace" | "collection"> = {},
  ): Promise<FileImport> {
    return this.client.startImport(importId, { ...options, namespace: this.namespace, collection: this.name });
  }
}
