// Run-time validators of responses. Generated from spec/ by `python -m tools.codegen`: do not edit.

import {
  anything,
  flag,
  integer,
  isObject,
  list,
  nullable,
  number,
  optional,
  pair,
  record,
  type Shape,
  text,
} from "../base/shapes.js";
import type {
  AccessExplanation,
  AccessRefusal,
  AccessRefusalList,
  AccessRule,
  AccessState,
  AccessToken,
  AccessTokenCreated,
  AccessTokenList,
  AccessTokenRevoked,
  AdminHistory,
  AdminMetrics,
  AdminShard,
  AdminTopology,
  ArrowBatch,
  AuditChain,
  AuditEvent,
  AuditPage,
  AuditVerification,
  BatchItem,
  BatchResponse,
  Caller,
  ChangeBatch,
  ChangeRecord,
  ClusterNode,
  ClusterNodeDetail,
  ClusterNodeList,
  ClusterShard,
  ClusterShardList,
  ClusterStatus,
  Collection,
  CollectionCount,
  CollectionList,
  CollectionOptions,
  CollectionSchema,
  ConstraintViolation,
  CustomRole,
  CustomRoleList,
  DetachedQuery,
  DetachedQueryList,
  DetachedQueryRows,
  DiskStatus,
  DomainLoss,
  DownsamplingRule,
  DownsamplingRuleList,
  Dropped,
  Duplicate,
  EntityList,
  Erasure,
  FailureDomain,
  FieldSample,
  FileExport,
  FileImport,
  ForeignKey,
  Grant,
  GrantList,
  Graph,
  GraphEdges,
  GraphList,
  GraphNodes,
  GraphPath,
  GraphPathList,
  Health,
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
  IndexList,
  IndexOnNode,
  IndexSuggestion,
  IndexVerified,
  ItemError,
  Job,
  JobList,
  JoinToken,
  JoinTokenCreated,
  JoinTokenList,
  JoinTokenRevoked,
  LeaderTransferred,
  ListedEntity,
  LoginMethods,
  MetadataStatus,
  MovedCollection,
  Namespace,
  NamespaceList,
  NamespaceOptions,
  Node,
  NodeChanged,
  NodeDetails,
  NodeGroup,
  NodeHistory,
  NodeRemoved,
  OidcClient,
  OidcToken,
  OperationFigures,
  PackedTokenTable,
  PendingDelete,
  PlacementStatus,
  Point,
  PointsAppended,
  PointsFound,
  QueryCollection,
  QueryExample,
  QueryExtra,
  QueryFunction,
  QueryInfo,
  QueryLanguage,
  QueryList,
  QueryOperation,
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
  QuotaList,
  QuotaUsage,
  Referrer,
  RejectedRow,
  RejectList,
  Replica,
  ReplicaCounts,
  ReplicasSet,
  ReplicaStatus,
  RoutingSuggestion,
  SampledField,
  SavedQuery,
  SavedQueryList,
  SchemaChange,
  SchemaChangeList,
  SearchMatch,
  SearchResponse,
  SequenceValue,
  SeriesFound,
  Shard,
  ShardChanged,
  ShardCount,
  SlowStatement,
  SqlColumn,
  StagingCollection,
  StandbySite,
  TokenRange,
  Topology,
  TransactionEffects,
  TransactionHandle,
  TransactionResponse,
  TransactionResult,
  TransactionWrite,
  Undo,
  UndoConflict,
  UndoCounts,
  UndoSample,
  UnreachableNode,
  UnusedIndex,
  User,
  UserList,
  UserRemoved,
  VectorMatch,
  VectorMatches,
  VersionInfo,
  ViolatingDocument,
  Violation,
  WriteCounts,
  WritePage,
  WriteResult,
} from "./models.js";

export const isWriteResult: Shape<WriteResult> = record<WriteResult>({
  urn: text,
  version: integer,
  document: optional(isObject),
});

export const isViolation: Shape<Violation> = record<Violation>({
  column: text,
  pointer: text,
  rule: text,
  message: text,
});

export const isItemError: Shape<ItemError> = record<ItemError>({
  code: text,
  status: integer,
  title: text,
  detail: text,
  retryable: flag,
  version: optional(nullable(integer)),
  pointer: optional(text),
  position: optional(integer),
  limit: optional(integer),
  expected: optional(text),
  owner: optional(text),
  epoch: optional(integer),
  retry_after_s: optional(integer),
  lag_ms: optional(integer),
  revision: optional(integer),
  violations: optional(list(isViolation)),
  index: optional(text),
  fields: optional(list(text)),
  values: optional(list(anything)),
  existing_key: optional(text),
  constraint: optional(text),
  child: optional(text),
  parent: optional(text),
  key: optional(text),
});

export const isBatchItem: Shape<BatchItem> = record<BatchItem>({
  urn: text,
  version: optional(integer),
  doc: optional(isObject),
  name: optional(text),
  error: optional(isItemError),
});

export const isBatchResponse: Shape<BatchResponse> = record<BatchResponse>({
  items: list(isBatchItem),
});

export const isQueryWarning: Shape<QueryWarning> = record<QueryWarning>({
  code: integer,
  message: text,
});

export const isQueryRouting: Shape<QueryRouting> = record<QueryRouting>({
  strategy: text,
  shards: integer,
  nodes: integer,
  rounds: optional(integer),
});

export const isQueryStats: Shape<QueryStats> = record<QueryStats>({
  writes_executed: integer,
  writes_cascaded: optional(integer),
  write_id: optional(text),
  undoable: optional(flag),
  writes_ignored: integer,
  documents_scanned: integer,
  documents_looked_up: integer,
  full_count: optional(integer),
  execution_time_s: number,
  memory_bytes_max: integer,
  from_cache: optional(flag),
  writes_in_parts: optional(flag),
  spilled_bytes: optional(integer),
  routing: optional(isQueryRouting),
});

export const isUnusedIndex: Shape<UnusedIndex> = record<UnusedIndex>({
  index: text,
  reason: text,
});

export const isQueryStep: Shape<QueryStep> = record<QueryStep>({
  id: integer,
  depth: integer,
  operation: text,
  text: text,
  note: text,
  rows_estimated: optional(integer),
  rows: optional(integer),
  time_s: optional(number),
  full_scan: optional(flag),
  unused_indexes: optional(list(isUnusedIndex)),
  runtime_changes: optional(list(text)),
});

export const isQueryCollection: Shape<QueryCollection> = record<QueryCollection>({
  name: text,
  access: text,
});

export const isIndexSuggestion: Shape<IndexSuggestion> = record<IndexSuggestion>({
  collection: text,
  fields: list(text),
});

export const isRoutingSuggestion: Shape<RoutingSuggestion> = record<RoutingSuggestion>({
  global_indexes: list(isIndexSuggestion),
  colocation: flag,
});

export const isQueryRowShape: Shape<QueryRowShape> = record<QueryRowShape>({
  attributes: list(text),
  collections: list(text),
  omitted: list(text),
});

export const isQueryPlan: Shape<QueryPlan> = record<QueryPlan>({
  text: text,
  steps: list(isQueryStep),
  rules: list(text),
  collections: list(isQueryCollection),
  warnings: list(isQueryWarning),
  routing: optional(isQueryRouting),
  suggested_indexes: optional(list(isIndexSuggestion)),
  suggested_routing: optional(isRoutingSuggestion),
  row_shape: optional(isQueryRowShape),
});

export const isQueryExtra: Shape<QueryExtra> = record<QueryExtra>({
  warnings: list(isQueryWarning),
  stats: isQueryStats,
  plan: optional(isQueryPlan),
});

export const isTransactionWrite: Shape<TransactionWrite> = record<TransactionWrite>({
  op: text,
  urn: text,
  doc: optional(isObject),
  name: optional(text),
  is_update: optional(flag),
});

export const isTransactionEffects: Shape<TransactionEffects> = record<TransactionEffects>({
  reads: optional(text),
  read_count: integer,
  write_set: optional(text),
  writes: list(isTransactionWrite),
});

export const isSqlColumn: Shape<SqlColumn> = record<SqlColumn>({
  name: text,
  type: text,
});

export const isArrowBatch: Shape<ArrowBatch> = record<ArrowBatch>({
  rows: integer,
  data: text,
});

export const isQueryResult: Shape<QueryResult> = record<QueryResult>({
  query_id: text,
  results: list(anything),
  cursor: optional(text),
  count: optional(integer),
  extra: isQueryExtra,
  transaction: optional(isTransactionEffects),
  next: optional(text),
  columns: optional(list(isSqlColumn)),
  arrow: optional(isArrowBatch),
});

export const isSearchMatch: Shape<SearchMatch> = record<SearchMatch>({
  document: isObject,
  score: number,
  highlights: optional(isObject),
});

export const isSearchResponse: Shape<SearchResponse> = record<SearchResponse>({
  hits: list(isSearchMatch),
  total: integer,
  facets: optional(isObject),
  aql: text,
  bind_vars: isObject,
  warnings: list(isQueryWarning),
  stats: isQueryStats,
  facets_omitted: optional(isObject),
});

export const isSequenceValue: Shape<SequenceValue> = record<SequenceValue>({
  value: integer,
});

export const isTransactionResult: Shape<TransactionResult> = record<TransactionResult>({
  urn: text,
  version: integer,
});

export const isTransactionResponse: Shape<TransactionResponse> = record<TransactionResponse>({
  items: list(isTransactionResult),
});

export const isTransactionHandle: Shape<TransactionHandle> = record<TransactionHandle>({
  token: optional(text),
  renew_every_ms: optional(integer),
  renew_for_ms: optional(integer),
});

export const isNamespaceOptions: Shape<NamespaceOptions> = record<NamespaceOptions>({
  auto_create_collections: flag,
  managed: optional(flag),
});

export const isNamespace: Shape<Namespace> = record<Namespace>({
  name: text,
  options: isNamespaceOptions,
  created_at: text,
  placement: optional(text),
  shard: optional(text),
  placement_key: optional(text),
});

export const isNamespaceList: Shape<NamespaceList> = record<NamespaceList>({
  items: list(isNamespace),
  cursor: optional(text),
});

export const isDropped: Shape<Dropped> = record<Dropped>({
  dropped: text,
  write_id: optional(text),
  not_retained: optional(text),
});

export const isPlacementStatus: Shape<PlacementStatus> = record<PlacementStatus>({
  namespace: text,
  placement: text,
  dedicated: flag,
  state: text,
  copied_entities: integer,
  total_entities: integer,
  shard: optional(text),
  target: optional(text),
  error: optional(text),
  started_at: optional(text),
  ended_at: optional(text),
});

export const isCollectionOptions: Shape<CollectionOptions> = record<CollectionOptions>({
  description: text,
  cache_max_age_s: integer,
  change_feed: flag,
  points_retention_days: optional(integer),
  change_images: optional(flag),
  history: optional(flag),
});

export const isReferrer: Shape<Referrer> = record<Referrer>({
  collection: text,
  constraint: text,
  fields: list(text),
  on_delete: text,
  is_graph: flag,
});

export const isPendingDelete: Shape<PendingDelete> = record<PendingDelete>({
  id: text,
  is_checking: flag,
  delay: optional(text),
  documents: integer,
});

export const isCollection: Shape<Collection> = record<Collection>({
  name: text,
  namespace: text,
  model: text,
  id: integer,
  options: isCollectionOptions,
  created_at: text,
  referenced_by: optional(list(isReferrer)),
  pending_deletes: optional(list(isPendingDelete)),
  write_id: optional(text),
  not_retained: optional(text),
});

export const isCollectionList: Shape<CollectionList> = record<CollectionList>({
  items: list(isCollection),
  cursor: optional(text),
});

export const isDuplicate: Shape<Duplicate> = record<Duplicate>({
  values: list(anything),
  keys: list(text),
});

export const isIndex: Shape<Index> = record<Index>({
  name: text,
  type: text,
  fields: list(text),
  sparse: flag,
  expire_after_s: optional(integer),
  stored: optional(list(text)),
  state: text,
  progress: number,
  created_at: text,
  unique: optional(flag),
  error: optional(isItemError),
  duplicates: optional(list(isDuplicate)),
  dimensions: optional(integer),
  analyzer: optional(text),
  scope: optional(text),
  where: optional(text),
  expressions: optional(flag),
  paused: optional(flag),
});

export const isIndexList: Shape<IndexList> = record<IndexList>({
  items: list(isIndex),
});

export const isIndexOnNode: Shape<IndexOnNode> = record<IndexOnNode>({
  node_id: text,
  replicas: integer,
  documents: integer,
  entries: integer,
  lacking: integer,
  surplus: integer,
  urns: list(text),
});

export const isIndexClaims: Shape<IndexClaims> = record<IndexClaims>({
  values: integer,
  lacking: integer,
  surplus: integer,
  urns: list(text),
});

export const isIndexCopies: Shape<IndexCopies> = record<IndexCopies>({
  documents: integer,
  lacking: integer,
  surplus: integer,
  urns: list(text),
});

export const isIndexVerified: Shape<IndexVerified> = record<IndexVerified>({
  sound: flag,
  nodes: list(isIndexOnNode),
  missing: list(text),
  claims: optional(isIndexClaims),
  copies: optional(isIndexCopies),
});

export const isSampledField: Shape<SampledField> = record<SampledField>({
  path: text,
  documents: integer,
  types: isObject,
  times: optional(integer),
  names: optional(list(text)),
});

export const isFieldSample: Shape<FieldSample> = record<FieldSample>({
  sampled: integer,
  fields: list(isSampledField),
});

export const isForeignKey: Shape<ForeignKey> = record<ForeignKey>({
  name: text,
  fields: list(text),
  references: text,
  referenced_fields: list(text),
  on_delete: text,
  validated: flag,
});

export const isViolatingDocument: Shape<ViolatingDocument> = record<ViolatingDocument>({
  collection: text,
  key: text,
  violations: list(isViolation),
});

export const isCollectionSchema: Shape<CollectionSchema> = record<CollectionSchema>({
  schema: isObject,
  primary_key: list(text),
  checks: isObject,
  generated: isObject,
  state: text,
  violations: integer,
  violating: list(text),
  created_at: text,
  foreign_keys: optional(list(isForeignKey)),
  primary_key_index: optional(flag),
  violating_documents: optional(list(isViolatingDocument)),
});

export const isShardCount: Shape<ShardCount> = record<ShardCount>({
  shard_id: text,
  count: integer,
});

export const isCollectionCount: Shape<CollectionCount> = record<CollectionCount>({
  count: integer,
  shards: list(isShardCount),
});

export const isListedEntity: Shape<ListedEntity> = record<ListedEntity>({
  urn: text,
  version: integer,
  name: optional(text),
  doc: optional(isObject),
  cut: optional(isObject),
});

export const isEntityList: Shape<EntityList> = record<EntityList>({
  items: list(isListedEntity),
  cursor: optional(text),
});

export const isChangeRecord: Shape<ChangeRecord> = record<ChangeRecord>({
  type: text,
  key: text,
  urn: text,
  version: integer,
  document: optional(isObject),
  position: text,
  before: optional(isObject),
  transaction: optional(text),
  transaction_size: optional(integer),
  ends_transaction: optional(flag),
});

export const isChangeBatch: Shape<ChangeBatch> = record<ChangeBatch>({
  changes: list(isChangeRecord),
  position: text,
  caught_up: flag,
});

export const isStagingCollection: Shape<StagingCollection> = record<StagingCollection>({
  collection: text,
  name: text,
});

export const isConstraintViolation: Shape<ConstraintViolation> = record<ConstraintViolation>({
  collection: text,
  kind: text,
  name: text,
  detail: text,
  count: integer,
  keys: list(text),
});

export const isSchemaChange: Shape<SchemaChange> = record<SchemaChange>({
  change_id: text,
  label: text,
  state: text,
  staging: list(isStagingCollection),
  violations: list(isConstraintViolation),
  error: optional(text),
});

export const isSchemaChangeList: Shape<SchemaChangeList> = record<SchemaChangeList>({
  items: list(isSchemaChange),
  cursor: optional(text),
});

export const isWriteCounts: Shape<WriteCounts> = record<WriteCounts>({
  collection: text,
  inserted: integer,
  updated: integer,
  deleted: integer,
});

export const isHistoryWrite: Shape<HistoryWrite> = record<HistoryWrite>({
  write_id: text,
  time: text,
  user: optional(text),
  statement: optional(text),
  collections: list(isWriteCounts),
  complete: flag,
  operation: optional(text),
});

export const isWritePage: Shape<WritePage> = record<WritePage>({
  items: list(isHistoryWrite),
  next_page: optional(text),
  complete_since: optional(text),
});

export const isErasure: Shape<Erasure> = record<Erasure>({
  found: flag,
});

export const isUndoCounts: Shape<UndoCounts> = record<UndoCounts>({
  collection: text,
  inserted: integer,
  updated: integer,
  deleted: integer,
});

export const isUndoConflict: Shape<UndoConflict> = record<UndoConflict>({
  collection: text,
  key: text,
  kind: text,
  detail: text,
});

export const isUndoSample: Shape<UndoSample> = record<UndoSample>({
  collection: text,
  key: text,
  before: optional(isObject),
  after: optional(isObject),
});

export const isMovedCollection: Shape<MovedCollection> = record<MovedCollection>({
  collection: text,
  documents: integer,
});

export const isUndo: Shape<Undo> = record<Undo>({
  state: text,
  job_id: optional(text),
  write_id: optional(text),
  restore_point: optional(text),
  collections: list(isUndoCounts),
  conflict_count: integer,
  conflicts: list(isUndoConflict),
  samples: list(isUndoSample),
  undone_by: list(text),
  notes: list(text),
  error: optional(text),
  restored_namespace: optional(text),
  restored: optional(list(isMovedCollection)),
  dropped: optional(list(isMovedCollection)),
});

export const isHistoryCopy: Shape<HistoryCopy> = record<HistoryCopy>({
  job_id: text,
  restore_point: text,
  notes: list(text),
});

export const isGraphEdges: Shape<GraphEdges> = record<GraphEdges>({
  collection: text,
  from: list(text),
  to: list(text),
});

export const isGraph: Shape<Graph> = record<Graph>({
  name: text,
  namespace: text,
  edge_definitions: list(isGraphEdges),
  orphan_collections: list(text),
  created_at: text,
  integrity: optional(flag),
  state: optional(text),
  violations: optional(integer),
  violating: optional(list(text)),
  violating_documents: optional(list(isViolatingDocument)),
});

export const isGraphList: Shape<GraphList> = record<GraphList>({
  items: list(isGraph),
  cursor: optional(text),
});

export const isSavedQuery: Shape<SavedQuery> = record<SavedQuery>({
  name: text,
  title: text,
  query: text,
  params: isObject,
  view: text,
  language: optional(text),
  changed_at: text,
  version: optional(integer),
  owner: optional(text),
});

export const isSavedQueryList: Shape<SavedQueryList> = record<SavedQueryList>({
  items: list(isSavedQuery),
  cursor: optional(text),
});

export const isGraphNodes: Shape<GraphNodes> = record<GraphNodes>({
  nodes: list(text),
});

export const isGraphPath: Shape<GraphPath> = record<GraphPath>({
  nodes: list(text),
  edges: list(text),
  weight: number,
  node_ids: optional(list(text)),
  edge_ids: optional(list(text)),
});

export const isGraphPathList: Shape<GraphPathList> = record<GraphPathList>({
  paths: list(isGraphPath),
});

export const isVectorMatch: Shape<VectorMatch> = record<VectorMatch>({
  uuid: text,
  score: number,
  urn: text,
  doc: isObject,
  key: optional(text),
});

export const isVectorMatches: Shape<VectorMatches> = record<VectorMatches>({
  results: list(isVectorMatch),
});

export const isPointsAppended: Shape<PointsAppended> = record<PointsAppended>({
  points: integer,
});

export const isDownsamplingRule: Shape<DownsamplingRule> = record<DownsamplingRule>({
  collection: text,
  into: text,
  every: text,
  aggregates: list(text),
  by: optional(list(text)),
  zone: text,
  interval_s: integer,
  job_id: text,
  created_at: text,
  last_run_at: optional(text),
  lag_s: optional(integer),
  last_error: optional(text),
});

export const isDownsamplingRuleList: Shape<DownsamplingRuleList> = record<DownsamplingRuleList>({
  items: list(isDownsamplingRule),
  cursor: optional(text),
});

export const isSeriesFound: Shape<SeriesFound> = record<SeriesFound>({
  tags: isObject,
  time: list(integer),
  values: isObject,
  time_fraction: optional(list(number)),
  time_ns: optional(list(text)),
  infinite_fields: optional(list(text)),
});

export const isPointsFound: Shape<PointsFound> = record<PointsFound>({
  series: list(isSeriesFound),
});

export const isQueryStopped: Shape<QueryStopped> = record<QueryStopped>({
  query_id: text,
  stopped: flag,
});

export const isQueryInfo: Shape<QueryInfo> = record<QueryInfo>({
  query_id: text,
  node_id: text,
  namespace: text,
  query: text,
  language: optional(text),
  started_at: text,
  running_s: number,
  state: text,
  rows: integer,
});

export const isSlowStatement: Shape<SlowStatement> = record<SlowStatement>({
  namespace: text,
  statement: text,
  calls: integer,
  total_s: number,
  rows: integer,
  documents_read: integer,
  documents_per_row: number,
  last_started_at: text,
  slowest: isQueryInfo,
  suggested_indexes: list(isIndexSuggestion),
  suggested_routing: optional(isRoutingSuggestion),
});

export const isQueryList: Shape<QueryList> = record<QueryList>({
  items: list(isQueryInfo),
  missing: list(text),
  statements: optional(list(isSlowStatement)),
});

export const isDetachedQuery: Shape<DetachedQuery> = record<DetachedQuery>({
  query_id: text,
  node_id: text,
  namespace: text,
  query: text,
  started_at: text,
  running_s: number,
  state: text,
  documents_read: integer,
  writes_executed: integer,
  writes_cascaded: optional(integer),
  write_id: optional(text),
  rows: integer,
  warnings: list(isQueryWarning),
  error: optional(isItemError),
});

export const isDetachedQueryList: Shape<DetachedQueryList> = record<DetachedQueryList>({
  items: list(isDetachedQuery),
  missing: list(text),
});

export const isDetachedQueryRows: Shape<DetachedQueryRows> = record<DetachedQueryRows>({
  items: list(anything),
  cursor: optional(text),
});

export const isQueryExample: Shape<QueryExample> = record<QueryExample>({
  call: text,
  value: text,
});

export const isQueryOperation: Shape<QueryOperation> = record<QueryOperation>({
  word: text,
  syntax: list(text),
  summary: text,
  examples: list(isQueryExample),
});

export const isQueryFunction: Shape<QueryFunction> = record<QueryFunction>({
  name: text,
  aliases: list(text),
  family: text,
  parameters: list(text),
  summary: text,
  examples: list(isQueryExample),
});

export const isQueryLanguage: Shape<QueryLanguage> = record<QueryLanguage>({
  keywords: list(text),
  operations: list(isQueryOperation),
  functions: list(isQueryFunction),
});

export const isFileExport: Shape<FileExport> = record<FileExport>({
  path: text,
  url: text,
  file_name: text,
  export_id: optional(text),
  query_id: text,
  expires_at: text,
});

export const isImportChoice: Shape<ImportChoice> = record<ImportChoice>({
  meaning: text,
  option: text,
  value: anything,
});

export const isImportQuestion: Shape<ImportQuestion> = record<ImportQuestion>({
  text: text,
  choices: list(isImportChoice),
});

export const isImportExample: Shape<ImportExample> = record<ImportExample>({
  written: text,
  stored: text,
});

export const isImportColumn: Shape<ImportColumn> = record<ImportColumn>({
  name: text,
  type: text,
  examples: list(isImportExample),
  notes: list(text),
});

export const isRejectedRow: Shape<RejectedRow> = record<RejectedRow>({
  row: integer,
  reason: text,
  record: text,
});

export const isImportPreview: Shape<ImportPreview> = record<ImportPreview>({
  about: text,
  rows: integer,
  columns: list(isImportColumn),
  notes: list(text),
  faulty: integer,
  faulty_rows: list(isRejectedRow),
});

export const isImportProgress: Shape<ImportProgress> = record<ImportProgress>({
  share: number,
  written: integer,
  unchanged: integer,
  skipped: integer,
  rejected: integer,
  rejected_rows: list(isRejectedRow),
  notes: list(text),
});

export const isFileImport: Shape<FileImport> = record<FileImport>({
  import_id: text,
  file_name: text,
  size: integer,
  part_bytes: integer,
  parts: integer,
  parts_received: integer,
  state: text,
  questions: list(isImportQuestion),
  preview: optional(isImportPreview),
  progress: optional(isImportProgress),
  error: optional(text),
});

export const isRejectList: Shape<RejectList> = record<RejectList>({
  items: list(isRejectedRow),
  cursor: optional(text),
});

export const isJob: Shape<Job> = record<Job>({
  job_id: text,
  kind: text,
  description: optional(text),
  namespace: optional(text),
  collection: optional(text),
  user: optional(text),
  node_id: optional(text),
  state: text,
  phase: optional(text),
  done: integer,
  total: optional(integer),
  unit: optional(text),
  eta_s: optional(integer),
  error: optional(text),
  notes: optional(text),
  started_at: text,
  advanced_at: text,
  ended_at: optional(text),
  actions: list(text),
});

export const isJobList: Shape<JobList> = record<JobList>({
  items: list(isJob),
});

export const isNode: Shape<Node> = record<Node>({
  node_id: text,
  endpoint: text,
  datacenter: text,
  rack: text,
  state: text,
  version: text,
  health: optional(text),
  kind: optional(text),
});

export const isReplica: Shape<Replica> = record<Replica>({
  node_id: text,
  role: text,
});

export const isShard: Shape<Shard> = record<Shard>({
  shard_id: text,
  leader: nullable(text),
  leader_term: optional(integer),
  replicas: list(isReplica),
});

export const isPackedTokenTable: Shape<PackedTokenTable> = record<PackedTokenTable>({
  id: text,
  packed: optional(text),
});

export const isTopology: Shape<Topology> = record<Topology>({
  epoch: integer,
  nodes: list(isNode),
  shards: list(isShard),
  cluster_id: optional(text),
  tokens: list(pair(text, text)),
  token_table: optional(isPackedTokenTable),
  fully_replicated: optional(flag),
});

export const isVersionInfo: Shape<VersionInfo> = record<VersionInfo>({
  server: text,
  api: text,
  features: list(text),
});

export const isHealth: Shape<Health> = record<Health>({
  status: text,
  cluster_id: optional(text),
});

export const isTokenRange: Shape<TokenRange> = record<TokenRange>({
  start: text,
  end: text,
});

export const isAdminShard: Shape<AdminShard> = record<AdminShard>({
  shard_id: text,
  primary_endpoint: nullable(text),
  replicas: list(text),
  health: text,
  datacenter: text,
  token_ranges: list(isTokenRange),
  key_count: integer,
  key_count_known: optional(flag),
});

export const isUnreachableNode: Shape<UnreachableNode> = record<UnreachableNode>({
  node_id: text,
  since: optional(text),
});

export const isAdminTopology: Shape<AdminTopology> = record<AdminTopology>({
  epoch: integer,
  shards: list(isAdminShard),
  unreachable: optional(list(isUnreachableNode)),
});

export const isPoint: Shape<Point> = record<Point>({
  timestamp: integer,
  value: number,
});

export const isOperationFigures: Shape<OperationFigures> = record<OperationFigures>({
  operation: text,
  requests: integer,
  errors: integer,
  p50_ms: number,
  p95_ms: number,
  p99_ms: number,
});

export const isNodeHistory: Shape<NodeHistory> = record<NodeHistory>({
  node_id: text,
  timestamps: list(integer),
  figures: isObject,
});

export const isAdminHistory: Shape<AdminHistory> = record<AdminHistory>({
  step_ms: integer,
  nodes: list(isNodeHistory),
  missing: list(text),
});

export const isAdminMetrics: Shape<AdminMetrics> = record<AdminMetrics>({
  node_id: optional(text),
  timestamp_ms: integer,
  interval_ms: integer,
  query_latency_p95: list(isPoint),
  throughput: list(isPoint),
  operations: list(isOperationFigures),
  storage: isObject,
  raft: isObject,
  process: isObject,
  history: optional(isAdminHistory),
});

export const isHealthCounts: Shape<HealthCounts> = record<HealthCounts>({
  total: integer,
  healthy: integer,
  degraded: integer,
  down: integer,
});

export const isMetadataStatus: Shape<MetadataStatus> = record<MetadataStatus>({
  store: text,
  available: flag,
  why: optional(text),
  leader: nullable(text),
  members: list(isReplica),
});

export const isHealthFinding: Shape<HealthFinding> = record<HealthFinding>({
  severity: text,
  problem: text,
  remedy: optional(text),
  since: optional(text),
});

export const isDomainLoss: Shape<DomainLoss> = record<DomainLoss>({
  survived: flag,
  description: text,
});

export const isHealthReport: Shape<HealthReport> = record<HealthReport>({
  state: text,
  summary: text,
  checked_at: text,
  findings: list(isHealthFinding),
  losses: list(isDomainLoss),
});

export const isFailureDomain: Shape<FailureDomain> = record<FailureDomain>({
  datacenter: text,
  rack: optional(text),
  groups_lost: integer,
  groups: list(text),
});

export const isStandbySite: Shape<StandbySite> = record<StandbySite>({
  datacenter: text,
  nodes: integer,
  complete: flag,
  lag_s: optional(number),
});

export const isClusterStatus: Shape<ClusterStatus> = record<ClusterStatus>({
  cluster: text,
  node_id: text,
  epoch: integer,
  replicas: integer,
  coordinator: nullable(text),
  nodes: isHealthCounts,
  shards: isHealthCounts,
  metadata: isMetadataStatus,
  unsettled: list(text),
  health: optional(isHealthReport),
  findings: list(text),
  notes: optional(list(text)),
  unreachable: optional(list(isUnreachableNode)),
  shards_without_keys: optional(list(text)),
  checking_constraints: optional(flag),
  recommendations: optional(list(text)),
  failure_domains: optional(list(isFailureDomain)),
  primary: optional(text),
  standby_sites: optional(list(isStandbySite)),
});

export const isReplicaCounts: Shape<ReplicaCounts> = record<ReplicaCounts>({
  voters: integer,
  learners: integer,
  leaders: integer,
  lagging: integer,
});

export const isDiskStatus: Shape<DiskStatus> = record<DiskStatus>({
  free_bytes: integer,
});

export const isClusterNode: Shape<ClusterNode> = record<ClusterNode>({
  node_id: text,
  endpoint: text,
  peer: text,
  datacenter: text,
  rack: text,
  kind: text,
  state: text,
  health: text,
  reasons: list(text),
  version: text,
  reachable: flag,
  unreachable_since: optional(text),
  repaired_at: optional(text),
  replicas: isReplicaCounts,
  disk: optional(isDiskStatus),
});

export const isClusterNodeList: Shape<ClusterNodeList> = record<ClusterNodeList>({
  epoch: integer,
  items: list(isClusterNode),
});

export const isNodeGroup: Shape<NodeGroup> = record<NodeGroup>({
  shard_id: text,
  role: text,
  state: text,
  term: integer,
  applied: integer,
  commit: integer,
  log_bytes: integer,
});

export const isNodeDetails: Shape<NodeDetails> = record<NodeDetails>({
  uptime_s: number,
  groups: list(isNodeGroup),
});

export const isClusterNodeDetail: Shape<ClusterNodeDetail> = record<ClusterNodeDetail>({
  epoch: integer,
  node: isClusterNode,
  details: optional(isNodeDetails),
});

export const isNodeRemoved: Shape<NodeRemoved> = record<NodeRemoved>({
  removed: text,
  epoch: integer,
});

export const isNodeChanged: Shape<NodeChanged> = record<NodeChanged>({
  node_id: text,
  state: text,
  epoch: integer,
});

export const isReplicaStatus: Shape<ReplicaStatus> = record<ReplicaStatus>({
  node_id: text,
  role: text,
  wanted: text,
  state: text,
  match: optional(integer),
  lag_entries: optional(integer),
  applied: optional(integer),
});

export const isClusterShard: Shape<ClusterShard> = record<ClusterShard>({
  shard_id: text,
  health: text,
  leader: nullable(text),
  leader_term: optional(integer),
  commit: optional(integer),
  settled: optional(flag),
  replicas: list(isReplicaStatus),
});

export const isClusterShardList: Shape<ClusterShardList> = record<ClusterShardList>({
  epoch: integer,
  items: list(isClusterShard),
  unreachable: optional(list(isUnreachableNode)),
});

export const isLeaderTransferred: Shape<LeaderTransferred> = record<LeaderTransferred>({
  shard_id: text,
  leader: text,
  leader_term: integer,
});

export const isShardChanged: Shape<ShardChanged> = record<ShardChanged>({
  shard_id: text,
  epoch: integer,
  replicas: list(isReplica),
});

export const isReplicasSet: Shape<ReplicasSet> = record<ReplicasSet>({
  replicas: integer,
  epoch: integer,
});

export const isOidcClient: Shape<OidcClient> = record<OidcClient>({
  issuer: text,
  client_id: text,
  scope: text,
  authorization_endpoint: optional(text),
  problem: optional(text),
});

export const isLoginMethods: Shape<LoginMethods> = record<LoginMethods>({
  mode: text,
  oidc: optional(isOidcClient),
});

export const isAccessTokenCreated: Shape<AccessTokenCreated> = record<AccessTokenCreated>({
  token: text,
  token_id: text,
  user: text,
  kind: text,
  description: text,
  namespaces: optional(list(text)),
  read_only: flag,
  created_at: text,
  expires_at: text,
  saved_query: optional(text),
  query_parameters: optional(list(text)),
});

export const isOidcToken: Shape<OidcToken> = record<OidcToken>({
  token: text,
  user: text,
  expires_at: text,
});

export const isAccessTokenRevoked: Shape<AccessTokenRevoked> = record<AccessTokenRevoked>({
  revoked: text,
});

export const isGrant: Shape<Grant> = record<Grant>({
  user: text,
  role: text,
  namespace: text,
  act_as: optional(flag),
});

export const isAccessToken: Shape<AccessToken> = record<AccessToken>({
  token_id: text,
  user: text,
  kind: text,
  description: text,
  namespaces: optional(list(text)),
  read_only: flag,
  created_at: text,
  expires_at: text,
  saved_query: optional(text),
  query_parameters: optional(list(text)),
});

export const isCaller: Shape<Caller> = record<Caller>({
  mode: text,
  user: optional(text),
  grants: list(isGrant),
  attributes: optional(isObject),
  acting_for: optional(text),
  credential: optional(isAccessToken),
  expires_at: optional(text),
});

export const isUser: Shape<User> = record<User>({
  name: text,
  has_password: flag,
  grants: list(isGrant),
  attributes: optional(isObject),
  created_at: text,
});

export const isUserList: Shape<UserList> = record<UserList>({
  items: list(isUser),
});

export const isUserRemoved: Shape<UserRemoved> = record<UserRemoved>({
  dropped: text,
});

export const isCustomRole: Shape<CustomRole> = record<CustomRole>({
  name: text,
  namespace: text,
  allow: list(text),
  collections: isObject,
  warnings: list(text),
});

export const isCustomRoleList: Shape<CustomRoleList> = record<CustomRoleList>({
  items: list(isCustomRole),
});

export const isHeldPrivilege: Shape<HeldPrivilege> = record<HeldPrivilege>({
  privilege: text,
  roles: list(text),
});

export const isAccessRule: Shape<AccessRule> = record<AccessRule>({
  collection: text,
  role: text,
  allow: list(text),
  where: optional(text),
  check: optional(text),
  hide: list(text),
  problems: list(text),
});

export const isAccessExplanation: Shape<AccessExplanation> = record<AccessExplanation>({
  user: text,
  namespace: text,
  mode: text,
  grants: list(isGrant),
  privileges: list(isHeldPrivilege),
  predefined: optional(text),
  attributes: isObject,
  rules: list(isAccessRule),
  absent: list(text),
});

export const isGrantList: Shape<GrantList> = record<GrantList>({
  items: list(isGrant),
});

export const isAccessTokenList: Shape<AccessTokenList> = record<AccessTokenList>({
  items: list(isAccessToken),
});

export const isAccessState: Shape<AccessState> = record<AccessState>({
  mode: text,
});

export const isAccessRefusal: Shape<AccessRefusal> = record<AccessRefusal>({
  user: optional(text),
  role: optional(text),
  namespace: optional(text),
  operation: optional(text),
  address: optional(text),
  count: integer,
  last_at: text,
});

export const isAccessRefusalList: Shape<AccessRefusalList> = record<AccessRefusalList>({
  items: list(isAccessRefusal),
  missing: list(text),
});

export const isQuotaLimits: Shape<QuotaLimits> = record<QuotaLimits>({
  stored_bytes: optional(integer),
  collections: optional(integer),
  requests_per_s: optional(integer),
  concurrent_queries: optional(integer),
});

export const isQuotaUsage: Shape<QuotaUsage> = record<QuotaUsage>({
  stored_bytes: integer,
  collections: integer,
  requests_per_s: optional(integer),
  concurrent_queries: integer,
});

export const isQuota: Shape<Quota> = record<Quota>({
  namespace: text,
  limits: isQuotaLimits,
  usage: isQuotaUsage,
  missing: list(text),
});

export const isQuotaList: Shape<QuotaList> = record<QuotaList>({
  items: list(isQuota),
});

export const isAuditEvent: Shape<AuditEvent> = record<AuditEvent>({
  time: text,
  node_id: text,
  log: text,
  sequence: integer,
  kind: text,
  user: optional(text),
  token_id: optional(text),
  acting_for: optional(text),
  acting_roles: optional(list(text)),
  acting_attributes: optional(text),
  address: optional(text),
  request_id: optional(text),
  operation: optional(text),
  namespace: optional(text),
  target: optional(text),
  status: optional(integer),
  role: optional(text),
  details: optional(isObject),
  urns: optional(list(text)),
});

export const isAuditPage: Shape<AuditPage> = record<AuditPage>({
  items: list(isAuditEvent),
  next_page: optional(text),
  missing: list(text),
  warnings: list(text),
});

export const isAuditChain: Shape<AuditChain> = record<AuditChain>({
  node_id: text,
  log: text,
  events: integer,
  head: optional(text),
  problems: list(text),
  notes: list(text),
});

export const isAuditVerification: Shape<AuditVerification> = record<AuditVerification>({
  intact: flag,
  items: list(isAuditChain),
  missing: list(text),
});

export const isJoinToken: Shape<JoinToken> = record<JoinToken>({
  token_id: text,
  description: text,
  created_at: text,
  expires_at: text,
});

export const isJoinTokenList: Shape<JoinTokenList> = record<JoinTokenList>({
  items: list(isJoinToken),
});

export const isJoinTokenCreated: Shape<JoinTokenCreated> = record<JoinTokenCreated>({
  token_id: text,
  token: text,
  description: text,
  created_at: text,
  expires_at: text,
});

export const isJoinTokenRevoked: Shape<JoinTokenRevoked> = record<JoinTokenRevoked>({
  revoked: text,
});
