// The methods of `Database.admin`. Generated from spec/ by `python -m tools.codegen`: do not edit.

import type { CallOptions, NamespaceOption, WriteOptions } from "../options.js";
import type {
  AdminCreateJoinTokenOptions,
  AdminHistoryOptions,
  AdminMetricsOptions,
  AdminRemoveNodeOptions,
  AdminReplaceReplicaOptions,
  AdminTransferLeaderOptions,
  AlterCollectionOptions,
  AlterNamespaceOptions,
  CommitSchemaChangeOptions,
  CreateCollectionOptions,
  CreateDownsamplingRuleOptions,
  CreateExportOptions,
  CreateGraphOptions,
  CreateImportOptions,
  CreateIndexOptions,
  CreateNamespaceOptions,
  CreateTokenOptions,
  CreateUserOptions,
  DownsamplePointsOptions,
  DropNamespaceOptions,
  GetImportOptions,
  GetSchemaChangeOptions,
  GrantRoleOptions,
  ListAuditEventsOptions,
  ListTokensOptions,
  OperationMethods,
  PreviewImportOptions,
  RevokeRoleOptions,
  SampleFieldsOptions,
  SaveQueryOptions,
  SendImportPartOptions,
  SetAccessModeOptions,
  SetPasswordOptions,
  SetPlacementOptions,
  SetQuotaOptions,
  SetSchemaOptions,
  StartImportOptions,
  StartQueryOptions,
  StartSchemaChangeOptions,
  VerifyAuditLogOptions,
} from "./methods.js";
import type {
  AccessRefusalList,
  AccessToken,
  AccessTokenCreated,
  AdminHistory,
  AdminMetrics,
  AdminTopology,
  AuditPage,
  AuditVerification,
  Caller,
  ClusterNodeDetail,
  ClusterNodeList,
  ClusterShard,
  ClusterShardList,
  ClusterStatus,
  Collection,
  CollectionSchema,
  DetachedQuery,
  DetachedQueryList,
  DownsamplingRule,
  EdgeDefinition,
  FieldSample,
  FileExport,
  FileImport,
  Grant,
  Graph,
  GraphEdges,
  Index,
  IndexVerified,
  Job,
  JoinToken,
  JoinTokenCreated,
  LeaderTransferred,
  LoginMethods,
  Model,
  Namespace,
  NodeChanged,
  NodeRemoved,
  Placement,
  PlacementStatus,
  QueryList,
  QueryStopped,
  Quota,
  RejectedRow,
  ReplicasSet,
  SavedQuery,
  SchemaChange,
  ShardChanged,
  User,
  VersionInfo,
} from "./models.js";

/** The administration of a database: `db.admin`. */
export class Admin {
  readonly #client: OperationMethods;

  /** @internal */
  constructor(client: OperationMethods) {
    this.#client = client;
  }

  /**
   * List the namespaces.
   *
   * Paginated, ordered by name.
   */
  async listNamespaces(options: CallOptions = {}): Promise<Namespace[]> {
    return this.#client.listNamespaces(options);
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
    return this.#client.createNamespace(name, options);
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
    return this.#client.getNamespace(namespace, options);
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
    return this.#client.alterNamespace(namespace, options);
  }

  /**
   * Drop a namespace.
   *
   * Without `force=true` only an empty namespace is dropped; with it, all its
   * collections and their data are dropped too.
   *
   * @param namespace The name of the namespace.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws NamespaceNotEmptyError: The namespace still has collections, and
   * force=true was not given.
   * @throws ConflictError: The request does not fit an unfinished schema
   * change, or other work on its collections. Nothing was changed.
   */
  async dropNamespace(namespace: string, options: DropNamespaceOptions = {}): Promise<string> {
    return this.#client.dropNamespace(namespace, options);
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
    return this.#client.getPlacement(namespace, options);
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
    return this.#client.setPlacement(namespace, placement, options);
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
    return this.#client.cancelConversion(namespace, options);
  }

  /**
   * List the collections of a namespace.
   *
   * Paginated, ordered by name.
   *
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   */
  async listCollections(options: CallOptions & NamespaceOption = {}): Promise<Collection[]> {
    return this.#client.listCollections(options);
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
    return this.#client.createCollection(name, model, options);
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
    return this.#client.getCollection(collection, options);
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
    return this.#client.alterCollection(collection, options);
  }

  /**
   * Drop a collection with its data.
   *
   * After the response no read finds the collection's entities; disk space is
   * reclaimed in the background. A collection that another one refers to, or
   * that is part of a graph with integrity, cannot be dropped.
   *
   * @param collection The name of the collection.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws CollectionNotFoundError: There is no collection of this name in the
   * namespace.
   * @throws ConflictError: A foreign key, or a graph with integrity, depends on
   * the collection, index or primary key; `detail` names it. Nothing was
   * changed. The request does not fit an unfinished schema change, or other
   * work on its collections. Nothing was changed.
   */
  async dropCollection(collection: string, options: WriteOptions & NamespaceOption = {}): Promise<string> {
    return this.#client.dropCollection(collection, options);
  }

  /**
   * Remove all entities of a collection.
   *
   * Atomic, and its duration does not depend on the collection's size. Options,
   * indexes and schema stay; the collection gets a new id, and positions in its
   * change feed expire. It is refused while another collection refers to its
   * documents by a foreign key or a graph with integrity.
   *
   * @param collection The name of the collection.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws CollectionNotFoundError: There is no collection of this name in the
   * namespace.
   * @throws ConflictError: A restore cannot go on with the cluster as it is. A
   * foreign key, or a graph with integrity, depends on the collection, index or
   * primary key; `detail` names it. Nothing was changed. The request does not
   * fit an unfinished schema change, or other work on its collections. Nothing
   * was changed.
   */
  async truncateCollection(collection: string, options: WriteOptions & NamespaceOption = {}): Promise<Collection> {
    return this.#client.truncateCollection(collection, options);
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
   * primary key; `detail` names it. Nothing was changed. The request does not
   * fit an unfinished schema change, or other work on its collections. Nothing
   * was changed.
   */
  async renameCollection(
    collection: string,
    name: string,
    options: WriteOptions & NamespaceOption = {},
  ): Promise<Collection> {
    return this.#client.renameCollection(collection, name, options);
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
    return this.#client.listIndexes(collection, options);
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
   * an index, the first search builds one.
   *
   * @param collection The name of the collection.
   * @param fields The indexed attributes and expressions, in order.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws CollectionNotFoundError: There is no collection of this name in the
   * namespace.
   * @throws ConflictError: The collection has an index with this name and a
   * different definition. The collection has reached its limit of `limit`
   * indexes. The request does not fit an unfinished schema change, or other
   * work on its collections. Nothing was changed.
   */
  async createIndex(collection: string, fields: readonly string[], options: CreateIndexOptions = {}): Promise<Index> {
    return this.#client.createIndex(collection, fields, options);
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
    return this.#client.getIndex(collection, index, options);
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
   * the collection, index or primary key; `detail` names it. Nothing was
   * changed. The request does not fit an unfinished schema change, or other
   * work on its collections. Nothing was changed.
   */
  async dropIndex(collection: string, index: string, options: WriteOptions & NamespaceOption = {}): Promise<string> {
    return this.#client.dropIndex(collection, index, options);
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
    return this.#client.verifyIndex(collection, index, options);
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
   */
  async sampleFields(collection: string, options: SampleFieldsOptions = {}): Promise<FieldSample> {
    return this.#client.sampleFields(collection, options);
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
    return this.#client.getSchema(collection, options);
  }

  /**
   * Set the schema of a collection.
   *
   * After the response, every write is validated, on every node and route.
   * Existing documents are kept and validated in the background. The schema
   * replaces any previous one.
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
   * collection, index or primary key; `detail` names it. Nothing was changed.
   * The request does not fit an unfinished schema change, or other work on its
   * collections. Nothing was changed.
   * @throws ModelMismatchError: The collection's model differs from the one in
   * the URN or request; `expected` is its actual model.
   */
  async setSchema(
    collection: string,
    schema: Record<string, unknown>,
    options: SetSchemaOptions = {},
  ): Promise<CollectionSchema> {
    return this.#client.setSchema(collection, schema, options);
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
   * the collection, index or primary key; `detail` names it. Nothing was
   * changed. The request does not fit an unfinished schema change, or other
   * work on its collections. Nothing was changed.
   */
  async dropSchema(collection: string, options: WriteOptions & NamespaceOption = {}): Promise<string> {
    return this.#client.dropSchema(collection, options);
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
    return this.#client.listSchemaChanges(options);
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
   * collection, index or primary key; `detail` names it. Nothing was changed.
   * The request does not fit an unfinished schema change, or other work on its
   * collections. Nothing was changed.
   * @throws ModelMismatchError: The collection's model differs from the one in
   * the URN or request; `expected` is its actual model.
   */
  async startSchemaChange(options: StartSchemaChangeOptions = {}): Promise<SchemaChange> {
    return this.#client.startSchemaChange(options);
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
    return this.#client.getSchemaChange(changeId, options);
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
   * collection, index or primary key; `detail` names it. Nothing was changed.
   * The request does not fit an unfinished schema change, or other work on its
   * collections. Nothing was changed.
   * @throws ModelMismatchError: The collection's model differs from the one in
   * the URN or request; `expected` is its actual model.
   * @throws NotFoundError: There is no job with this id.
   */
  async commitSchemaChange(changeId: string, options: CommitSchemaChangeOptions = {}): Promise<SchemaChange> {
    return this.#client.commitSchemaChange(changeId, options);
  }

  /**
   * List the graphs of a namespace.
   *
   * Paginated, ordered by name.
   *
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   */
  async listGraphs(options: CallOptions & NamespaceOption = {}): Promise<Graph[]> {
    return this.#client.listGraphs(options);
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
    return this.#client.createGraph(name, edgeDefinitions, options);
  }

  /**
   * List the saved queries of a namespace.
   *
   * In the order of their names.
   *
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   */
  async listSavedQueries(options: CallOptions & NamespaceOption = {}): Promise<SavedQuery[]> {
    return this.#client.listSavedQueries(options);
  }

  /**
   * Create or replace a saved query.
   *
   * It is visible to all readers of the namespace. The query is neither
   * validated nor run.
   *
   * @param name The name of the saved query.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws ConflictError: The namespace has reached its limit of saved
   * queries. The request does not fit an unfinished schema change, or other
   * work on its collections. Nothing was changed.
   */
  async saveQuery(name: string, options: SaveQueryOptions): Promise<SavedQuery> {
    return this.#client.saveQuery(name, options);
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
    return this.#client.dropSavedQuery(name, options);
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
    return this.#client.getGraph(graph, options);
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
    return this.#client.dropGraph(graph, options);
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
   * @throws ModelMismatchError: The collection's model differs from the one in
   * the URN or request; `expected` is its actual model.
   * @throws ConflictError: The request does not fit an unfinished schema
   * change, or other work on its collections. Nothing was changed.
   */
  async downsamplePoints(collection: string, into: string, options: DownsamplePointsOptions): Promise<number> {
    return this.#client.downsamplePoints(collection, into, options);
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
    return this.#client.listDownsamplingRules(options);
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
    return this.#client.createDownsamplingRule(collection, into, options);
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
    return this.#client.dropDownsamplingRule(into, options);
  }

  /**
   * List the running queries.
   *
   * Covers all responding nodes; `missing` lists the others.
   */
  async runningQueries(options: CallOptions = {}): Promise<QueryList> {
    return this.#client.runningQueries(options);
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
    return this.#client.stopQuery(queryId, options);
  }

  /**
   * List the running and recently finished detached queries.
   *
   * Covers all responding nodes; `missing` lists the others.
   */
  async detachedQueries(options: CallOptions = {}): Promise<DetachedQueryList> {
    return this.#client.detachedQueries(options);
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
   * change, or other work on its collections. Nothing was changed.
   */
  async startQuery(query: string, options: StartQueryOptions = {}): Promise<DetachedQuery> {
    return this.#client.startQuery(query, options);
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
    return this.#client.queryStatus(queryId, options);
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
    return this.#client.queryRows(queryId, options);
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
    return this.#client.slowQueries(options);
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
   * @throws QueryError: The query was cancelled.
   */
  async createExport(options: CreateExportOptions): Promise<FileExport> {
    return this.#client.createExport(options);
  }

  /**
   * Create a file import.
   *
   * The response gives the size and number of the parts to upload.
   *
   * @throws ConflictError: The node cannot accept this file.
   */
  async createImport(options: CreateImportOptions): Promise<FileImport> {
    return this.#client.createImport(options);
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
    return this.#client.getImport(importId, options);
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
    return this.#client.deleteImport(importId, options);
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
    return this.#client.sendImportPart(importId, options);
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
    return this.#client.previewImport(importId, options);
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
    return this.#client.startImport(importId, options);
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
    return this.#client.cancelImport(importId, options);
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
    return this.#client.listImportRejects(importId, options);
  }

  /**
   * List the unfinished and the recently finished jobs.
   *
   * Only those that the caller may see. An operator sees all, without what may
   * quote data.
   */
  async listJobs(options: CallOptions = {}): Promise<Job[]> {
    return this.#client.listJobs(options);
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
    return this.#client.getJob(jobId, options);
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
    return this.#client.pauseJob(jobId, options);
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
    return this.#client.resumeJob(jobId, options);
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
    return this.#client.cancelJob(jobId, options);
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
    return this.#client.version(options);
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
    return this.#client.adminTopology(options);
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
    return this.#client.adminMetrics(options);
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
    return this.#client.adminHistory(options);
  }

  /**
   * Get the cluster status.
   *
   * A summary of node and shard health and metadata availability. `findings`
   * lists problems, most severe first, and is empty if there are none.
   */
  async status(options: CallOptions = {}): Promise<ClusterStatus> {
    return this.#client.adminStatus(options);
  }

  /**
   * List the nodes.
   *
   * Returns each node's location, health, replica and leader counts, and disk.
   * All nodes are queried concurrently; one that does not respond has
   * `reachable: false` and its last reported values.
   */
  async nodes(options: CallOptions = {}): Promise<ClusterNodeList> {
    return this.#client.adminNodes(options);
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
    return this.#client.adminNode(nodeId, options);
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
    return this.#client.adminRemoveNode(nodeId, options);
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
    return this.#client.adminDrainNode(nodeId, options);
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
    return this.#client.adminUndrainNode(nodeId, options);
  }

  /**
   * List the shards with their replicas.
   *
   * Returns each shard's leader and the progress of its replicas. Only the
   * leader knows that progress: if it does not respond, `match` and
   * `lag_entries` are missing. Unresponsive nodes are listed.
   */
  async shards(options: CallOptions = {}): Promise<ClusterShardList> {
    return this.#client.adminShards(options);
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
    return this.#client.adminShard(shardId, options);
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
    return this.#client.adminTransferLeader(shardId, options);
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
    return this.#client.adminReplaceReplica(shardId, source, options);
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
    return this.#client.adminSetReplicas(replicas, options);
  }

  /**
   * Describe how one can log in.
   *
   * For a login page. Passwords always work; `oidc` is present if the node has
   * an `oidc.client_id`.
   */
  async getLoginMethods(options: CallOptions = {}): Promise<LoginMethods> {
    return this.#client.getLoginMethods(options);
  }

  /**
   * Describe the caller and its rights.
   *
   * Unless the mode is `enforced`, it also answers without credentials, and
   * every request is allowed whatever the grants.
   */
  async whoAmI(options: CallOptions = {}): Promise<Caller> {
    return this.#client.whoAmI(options);
  }

  /**
   * List the users.
   *
   * Lists all users by name, with their grants.
   */
  async listUsers(options: CallOptions = {}): Promise<User[]> {
    return this.#client.listUsers(options);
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
    return this.#client.createUser(options);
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
    return this.#client.removeUser(user, options);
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
    return this.#client.setPassword(user, options);
  }

  /**
   * List the grants.
   *
   * Lists the grants in the namespaces of which the caller is an admin, by
   * user.
   */
  async listGrants(options: CallOptions = {}): Promise<Grant[]> {
    return this.#client.listGrants(options);
  }

  /**
   * Give a user a role.
   *
   * The caller must be an admin of the namespace; for `*` and for the role
   * operator, of all. Grants add up. They name a namespace that need not exist,
   * and end with its drop.
   *
   * @param user The name of the user.
   * @param role The role, an `AccessRole`.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws NotFoundError: There is no user of this name.
   * @throws ConflictError: The cluster has `limit` users, or the user has
   * `limit` grants or API tokens.
   */
  async grantRole(user: string, role: string, options: GrantRoleOptions = {}): Promise<Grant[]> {
    return this.#client.grantRole(user, role, options);
  }

  /**
   * Take a role from a user.
   *
   * Removes exactly this grant; the user's others stay. Repeating the request
   * returns grant_not_found.
   *
   * @param user The name of the user.
   * @param role The role, an `AccessRole`.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   * @throws NotFoundError: There is no user of this name. The user has no grant
   * of exactly this role in this namespace.
   * @throws ConflictError: The change would leave an enforcing cluster without
   * an admin of all namespaces who can get in.
   */
  async revokeRole(user: string, role: string, options: RevokeRoleOptions = {}): Promise<Grant[]> {
    return this.#client.revokeRole(user, role, options);
  }

  /**
   * List sessions and API tokens.
   *
   * An admin of all namespaces sees everybody's; other users see their own.
   *
   * @throws NotFoundError: There is no user of this name.
   */
  async listTokens(options: ListTokensOptions = {}): Promise<AccessToken[]> {
    return this.#client.listTokens(options);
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
    return this.#client.createToken(options);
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
    return this.#client.revokeToken(tokenId, options);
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
    return this.#client.setAccessMode(options);
  }

  /**
   * List what was refused, or would have been.
   *
   * In the mode `observe` this shows whom `enforced` would lock out. Each node
   * counts in memory, since its start.
   */
  async listRefusals(options: CallOptions = {}): Promise<AccessRefusalList> {
    return this.#client.listRefusals(options);
  }

  /**
   * List the quotas, with their usage.
   *
   * Lists the namespaces that have a quota, by name: all for an operator,
   * otherwise those that the caller may read.
   */
  async listQuotas(options: CallOptions = {}): Promise<Quota[]> {
    return this.#client.listQuotas(options);
  }

  /**
   * Show the quota and the usage of a namespace.
   *
   * For operators, and for users who may read the namespace. Without a quota,
   * `limits` is empty.
   *
   * @param namespace The name of the namespace.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   */
  async getQuota(namespace: string, options: CallOptions = {}): Promise<Quota> {
    return this.#client.getQuota(namespace, options);
  }

  /**
   * Set the quota of a namespace.
   *
   * Replaces all its limits; one that is left out is removed. A limit below the
   * usage deletes nothing.
   *
   * @param namespace The name of the namespace.
   * @throws NamespaceNotFoundError: There is no namespace of this name.
   */
  async setQuota(namespace: string, options: SetQuotaOptions = {}): Promise<Quota> {
    return this.#client.setQuota(namespace, options);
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
    return this.#client.clearQuota(namespace, options);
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
    return this.#client.listAuditEvents(options);
  }

  /**
   * Verify the hash chains of the audit log.
   *
   * Each node reads all its audit files. Whoever can write them can also
   * compute a new chain, so keep the heads elsewhere, and pass them in later.
   */
  async verifyAuditLog(options: VerifyAuditLogOptions = {}): Promise<AuditVerification> {
    return this.#client.verifyAuditLog(options);
  }

  /**
   * List the join tokens.
   *
   * Lists the valid tokens by creation time. Their secrets are not stored.
   */
  async joinTokens(options: CallOptions = {}): Promise<JoinToken[]> {
    return this.#client.adminJoinTokens(options);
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
    return this.#client.adminCreateJoinToken(options);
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
    return this.#client.adminRevokeJoinToken(tokenId, options);
  }
}
