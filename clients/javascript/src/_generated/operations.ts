// The operations. Generated from spec/ by `python -m tools.codegen`: do not edit.

/** The version of the API that this table describes, major.minor. */
export const API_VERSION = "1.0";

/** The names of the operations. */
export type OperationId =
  | "getEntity"
  | "headEntity"
  | "putEntity"
  | "patchEntity"
  | "deleteEntity"
  | "batchGet"
  | "batchPut"
  | "batchDelete"
  | "readDocuments"
  | "search"
  | "writeDocuments"
  | "nextValue"
  | "commitTransaction"
  | "queryInTransaction"
  | "runScript"
  | "beginTransaction"
  | "renewTransaction"
  | "rollbackTransaction"
  | "listNamespaces"
  | "createNamespace"
  | "getNamespace"
  | "alterNamespace"
  | "dropNamespace"
  | "getPlacement"
  | "setPlacement"
  | "cancelConversion"
  | "listCollections"
  | "createCollection"
  | "getCollection"
  | "alterCollection"
  | "dropCollection"
  | "truncateCollection"
  | "renameCollection"
  | "listIndexes"
  | "createIndex"
  | "getIndex"
  | "dropIndex"
  | "verifyIndex"
  | "sampleFields"
  | "getSchema"
  | "setSchema"
  | "dropSchema"
  | "countCollection"
  | "listEntities"
  | "readChanges"
  | "pollChanges"
  | "listSchemaChanges"
  | "startSchemaChange"
  | "getSchemaChange"
  | "commitSchemaChange"
  | "listWrites"
  | "eraseHistory"
  | "purgeDrop"
  | "undoWrite"
  | "revertWrites"
  | "copyFromHistory"
  | "getUndo"
  | "listGraphs"
  | "createGraph"
  | "listSavedQueries"
  | "saveQuery"
  | "dropSavedQuery"
  | "getGraph"
  | "dropGraph"
  | "graphTraverse"
  | "graphPaths"
  | "vectorSearch"
  | "appendPoints"
  | "downsamplePoints"
  | "listDownsamplingRules"
  | "createDownsamplingRule"
  | "dropDownsamplingRule"
  | "queryPoints"
  | "queryAql"
  | "querySql"
  | "queryNext"
  | "queryClose"
  | "queryExplain"
  | "queryRunning"
  | "queryStop"
  | "listDetachedQueries"
  | "startQuery"
  | "getDetachedQuery"
  | "listDetachedQueryRows"
  | "querySlow"
  | "queryLanguage"
  | "createExport"
  | "createImport"
  | "getImport"
  | "deleteImport"
  | "sendImportPart"
  | "previewImport"
  | "startImport"
  | "cancelImport"
  | "listImportRejects"
  | "listJobs"
  | "getJob"
  | "pauseJob"
  | "resumeJob"
  | "cancelJob"
  | "getTopology"
  | "getVersion"
  | "getReady"
  | "getMetrics"
  | "adminTopology"
  | "adminMetrics"
  | "adminHistory"
  | "adminStatus"
  | "adminNodes"
  | "adminNode"
  | "adminRemoveNode"
  | "adminDrainNode"
  | "adminUndrainNode"
  | "adminShards"
  | "adminShard"
  | "adminTransferLeader"
  | "adminReplaceReplica"
  | "adminSetReplicas"
  | "getLoginMethods"
  | "logIn"
  | "logInWithOidc"
  | "logOut"
  | "whoAmI"
  | "listUsers"
  | "createUser"
  | "removeUser"
  | "setPassword"
  | "setUserAttributes"
  | "listRoles"
  | "getRole"
  | "setRole"
  | "removeRole"
  | "explainAccess"
  | "listGrants"
  | "grantRole"
  | "revokeRole"
  | "listTokens"
  | "createToken"
  | "revokeToken"
  | "setAccessMode"
  | "listRefusals"
  | "listQuotas"
  | "getQuota"
  | "setQuota"
  | "clearQuota"
  | "listAuditEvents"
  | "verifyAuditLog"
  | "adminJoinTokens"
  | "adminCreateJoinToken"
  | "adminRevokeJoinToken";

/** One operation. */
export interface Operation {
  /** The operation id. */
  readonly operationId: OperationId;

  /** The HTTP method. */
  readonly method: "GET" | "HEAD" | "PUT" | "POST" | "PATCH" | "DELETE";

  /** The path, with parameters in braces. */
  readonly path: string;

  /** Whether it may be repeated without an Idempotency-Key. */
  readonly idempotent: boolean;

  /** Whether it takes an Idempotency-Key. */
  readonly isKeyed: boolean;

  /** Whether it accepts a read consistency. */
  readonly isRead: boolean;
}

/** Every operation, by its name. */
export const OPERATIONS: Readonly<Record<OperationId, Operation>> = {
  getEntity: {
    operationId: "getEntity",
    method: "GET",
    path: "/entity/{urn}",
    idempotent: true,
    isKeyed: false,
    isRead: true,
  },
  headEntity: {
    operationId: "headEntity",
    method: "HEAD",
    path: "/entity/{urn}",
    idempotent: true,
    isKeyed: false,
    isRead: true,
  },
  putEntity: {
    operationId: "putEntity",
    method: "PUT",
    path: "/entity/{urn}",
    idempotent: false,
    isKeyed: true,
    isRead: false,
  },
  patchEntity: {
    operationId: "patchEntity",
    method: "PATCH",
    path: "/entity/{urn}",
    idempotent: false,
    isKeyed: true,
    isRead: false,
  },
  deleteEntity: {
    operationId: "deleteEntity",
    method: "DELETE",
    path: "/entity/{urn}",
    idempotent: false,
    isKeyed: true,
    isRead: false,
  },
  batchGet: {
    operationId: "batchGet",
    method: "POST",
    path: "/batch/get",
    idempotent: true,
    isKeyed: false,
    isRead: true,
  },
  batchPut: {
    operationId: "batchPut",
    method: "POST",
    path: "/batch/put",
    idempotent: false,
    isKeyed: true,
    isRead: false,
  },
  batchDelete: {
    operationId: "batchDelete",
    method: "POST",
    path: "/batch/delete",
    idempotent: false,
    isKeyed: true,
    isRead: false,
  },
  readDocuments: {
    operationId: "readDocuments",
    method: "POST",
    path: "/documents/read",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  search: {
    operationId: "search",
    method: "POST",
    path: "/documents/search",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  writeDocuments: {
    operationId: "writeDocuments",
    method: "POST",
    path: "/documents/write",
    idempotent: false,
    isKeyed: true,
    isRead: false,
  },
  nextValue: {
    operationId: "nextValue",
    method: "POST",
    path: "/namespaces/{namespace}/sequences/{sequence}/next",
    idempotent: false,
    isKeyed: true,
    isRead: false,
  },
  commitTransaction: {
    operationId: "commitTransaction",
    method: "POST",
    path: "/transactions",
    idempotent: false,
    isKeyed: true,
    isRead: false,
  },
  queryInTransaction: {
    operationId: "queryInTransaction",
    method: "POST",
    path: "/transactions/query",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  runScript: {
    operationId: "runScript",
    method: "POST",
    path: "/transactions/script",
    idempotent: false,
    isKeyed: true,
    isRead: false,
  },
  beginTransaction: {
    operationId: "beginTransaction",
    method: "POST",
    path: "/transactions/begin",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  renewTransaction: {
    operationId: "renewTransaction",
    method: "POST",
    path: "/transactions/renew",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  rollbackTransaction: {
    operationId: "rollbackTransaction",
    method: "POST",
    path: "/transactions/rollback",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  listNamespaces: {
    operationId: "listNamespaces",
    method: "GET",
    path: "/namespaces",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  createNamespace: {
    operationId: "createNamespace",
    method: "POST",
    path: "/namespaces",
    idempotent: false,
    isKeyed: true,
    isRead: false,
  },
  getNamespace: {
    operationId: "getNamespace",
    method: "GET",
    path: "/namespaces/{namespace}",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  alterNamespace: {
    operationId: "alterNamespace",
    method: "PATCH",
    path: "/namespaces/{namespace}",
    idempotent: false,
    isKeyed: true,
    isRead: false,
  },
  dropNamespace: {
    operationId: "dropNamespace",
    method: "DELETE",
    path: "/namespaces/{namespace}",
    idempotent: false,
    isKeyed: true,
    isRead: false,
  },
  getPlacement: {
    operationId: "getPlacement",
    method: "GET",
    path: "/namespaces/{namespace}/placement",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  setPlacement: {
    operationId: "setPlacement",
    method: "PUT",
    path: "/namespaces/{namespace}/placement",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  cancelConversion: {
    operationId: "cancelConversion",
    method: "POST",
    path: "/namespaces/{namespace}/placement/cancel",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  listCollections: {
    operationId: "listCollections",
    method: "GET",
    path: "/namespaces/{namespace}/collections",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  createCollection: {
    operationId: "createCollection",
    method: "POST",
    path: "/namespaces/{namespace}/collections",
    idempotent: false,
    isKeyed: true,
    isRead: false,
  },
  getCollection: {
    operationId: "getCollection",
    method: "GET",
    path: "/namespaces/{namespace}/collections/{collection}",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  alterCollection: {
    operationId: "alterCollection",
    method: "PATCH",
    path: "/namespaces/{namespace}/collections/{collection}",
    idempotent: false,
    isKeyed: true,
    isRead: false,
  },
  dropCollection: {
    operationId: "dropCollection",
    method: "DELETE",
    path: "/namespaces/{namespace}/collections/{collection}",
    idempotent: false,
    isKeyed: true,
    isRead: false,
  },
  truncateCollection: {
    operationId: "truncateCollection",
    method: "POST",
    path: "/namespaces/{namespace}/collections/{collection}/truncate",
    idempotent: false,
    isKeyed: true,
    isRead: false,
  },
  renameCollection: {
    operationId: "renameCollection",
    method: "POST",
    path: "/namespaces/{namespace}/collections/{collection}/rename",
    idempotent: false,
    isKeyed: true,
    isRead: false,
  },
  listIndexes: {
    operationId: "listIndexes",
    method: "GET",
    path: "/namespaces/{namespace}/collections/{collection}/indexes",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  createIndex: {
    operationId: "createIndex",
    method: "POST",
    path: "/namespaces/{namespace}/collections/{collection}/indexes",
    idempotent: false,
    isKeyed: true,
    isRead: false,
  },
  getIndex: {
    operationId: "getIndex",
    method: "GET",
    path: "/namespaces/{namespace}/collections/{collection}/indexes/{index}",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  dropIndex: {
    operationId: "dropIndex",
    method: "DELETE",
    path: "/namespaces/{namespace}/collections/{collection}/indexes/{index}",
    idempotent: false,
    isKeyed: true,
    isRead: false,
  },
  verifyIndex: {
    operationId: "verifyIndex",
    method: "POST",
    path: "/namespaces/{namespace}/collections/{collection}/indexes/{index}/verify",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  sampleFields: {
    operationId: "sampleFields",
    method: "GET",
    path: "/namespaces/{namespace}/collections/{collection}/fields",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  getSchema: {
    operationId: "getSchema",
    method: "GET",
    path: "/namespaces/{namespace}/collections/{collection}/schema",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  setSchema: {
    operationId: "setSchema",
    method: "PUT",
    path: "/namespaces/{namespace}/collections/{collection}/schema",
    idempotent: false,
    isKeyed: true,
    isRead: false,
  },
  dropSchema: {
    operationId: "dropSchema",
    method: "DELETE",
    path: "/namespaces/{namespace}/collections/{collection}/schema",
    idempotent: false,
    isKeyed: true,
    isRead: false,
  },
  countCollection: {
    operationId: "countCollection",
    method: "GET",
    path: "/namespaces/{namespace}/collections/{collection}/count",
    idempotent: true,
    isKeyed: false,
    isRead: true,
  },
  listEntities: {
    operationId: "listEntities",
    method: "GET",
    path: "/namespaces/{namespace}/collections/{collection}/entities",
    idempotent: true,
    isKeyed: false,
    isRead: true,
  },
  readChanges: {
    operationId: "readChanges",
    method: "GET",
    path: "/namespaces/{namespace}/collections/{collection}/changes",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  pollChanges: {
    operationId: "pollChanges",
    method: "POST",
    path: "/namespaces/{namespace}/collections/{collection}/changes",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  listSchemaChanges: {
    operationId: "listSchemaChanges",
    method: "GET",
    path: "/namespaces/{namespace}/schema-changes",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  startSchemaChange: {
    operationId: "startSchemaChange",
    method: "POST",
    path: "/namespaces/{namespace}/schema-changes",
    idempotent: false,
    isKeyed: true,
    isRead: false,
  },
  getSchemaChange: {
    operationId: "getSchemaChange",
    method: "GET",
    path: "/namespaces/{namespace}/schema-changes/{change_id}",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  commitSchemaChange: {
    operationId: "commitSchemaChange",
    method: "POST",
    path: "/namespaces/{namespace}/schema-changes/{change_id}/commit",
    idempotent: false,
    isKeyed: true,
    isRead: false,
  },
  listWrites: {
    operationId: "listWrites",
    method: "GET",
    path: "/namespaces/{namespace}/history",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  eraseHistory: {
    operationId: "eraseHistory",
    method: "POST",
    path: "/namespaces/{namespace}/history/erase",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  purgeDrop: {
    operationId: "purgeDrop",
    method: "POST",
    path: "/namespaces/{namespace}/history/purge",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  undoWrite: {
    operationId: "undoWrite",
    method: "POST",
    path: "/namespaces/{namespace}/history/undo",
    idempotent: false,
    isKeyed: true,
    isRead: false,
  },
  revertWrites: {
    operationId: "revertWrites",
    method: "POST",
    path: "/namespaces/{namespace}/history/revert",
    idempotent: false,
    isKeyed: true,
    isRead: false,
  },
  copyFromHistory: {
    operationId: "copyFromHistory",
    method: "POST",
    path: "/namespaces/{namespace}/history/copy",
    idempotent: false,
    isKeyed: true,
    isRead: false,
  },
  getUndo: {
    operationId: "getUndo",
    method: "GET",
    path: "/namespaces/{namespace}/history/undos/{job_id}",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  listGraphs: {
    operationId: "listGraphs",
    method: "GET",
    path: "/namespaces/{namespace}/graphs",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  createGraph: {
    operationId: "createGraph",
    method: "POST",
    path: "/namespaces/{namespace}/graphs",
    idempotent: false,
    isKeyed: true,
    isRead: false,
  },
  listSavedQueries: {
    operationId: "listSavedQueries",
    method: "GET",
    path: "/namespaces/{namespace}/queries",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  saveQuery: {
    operationId: "saveQuery",
    method: "PUT",
    path: "/namespaces/{namespace}/queries/{name}",
    idempotent: false,
    isKeyed: true,
    isRead: false,
  },
  dropSavedQuery: {
    operationId: "dropSavedQuery",
    method: "DELETE",
    path: "/namespaces/{namespace}/queries/{name}",
    idempotent: false,
    isKeyed: true,
    isRead: false,
  },
  getGraph: {
    operationId: "getGraph",
    method: "GET",
    path: "/namespaces/{namespace}/graphs/{graph}",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  dropGraph: {
    operationId: "dropGraph",
    method: "DELETE",
    path: "/namespaces/{namespace}/graphs/{graph}",
    idempotent: false,
    isKeyed: true,
    isRead: false,
  },
  graphTraverse: {
    operationId: "graphTraverse",
    method: "POST",
    path: "/graph/traverse",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  graphPaths: {
    operationId: "graphPaths",
    method: "POST",
    path: "/graph/paths",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  vectorSearch: {
    operationId: "vectorSearch",
    method: "POST",
    path: "/vector/search",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  appendPoints: {
    operationId: "appendPoints",
    method: "POST",
    path: "/timeseries/append",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  downsamplePoints: {
    operationId: "downsamplePoints",
    method: "POST",
    path: "/timeseries/downsample",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  listDownsamplingRules: {
    operationId: "listDownsamplingRules",
    method: "GET",
    path: "/namespaces/{namespace}/downsampling",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  createDownsamplingRule: {
    operationId: "createDownsamplingRule",
    method: "POST",
    path: "/namespaces/{namespace}/downsampling",
    idempotent: false,
    isKeyed: true,
    isRead: false,
  },
  dropDownsamplingRule: {
    operationId: "dropDownsamplingRule",
    method: "DELETE",
    path: "/namespaces/{namespace}/downsampling/{into}",
    idempotent: false,
    isKeyed: true,
    isRead: false,
  },
  queryPoints: {
    operationId: "queryPoints",
    method: "POST",
    path: "/timeseries/query",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  queryAql: {
    operationId: "queryAql",
    method: "POST",
    path: "/query/aql",
    idempotent: false,
    isKeyed: true,
    isRead: false,
  },
  querySql: {
    operationId: "querySql",
    method: "POST",
    path: "/query/sql",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  queryNext: {
    operationId: "queryNext",
    method: "POST",
    path: "/query/cursor/{cursor}",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  queryClose: {
    operationId: "queryClose",
    method: "DELETE",
    path: "/query/cursor/{cursor}",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  queryExplain: {
    operationId: "queryExplain",
    method: "POST",
    path: "/query/explain",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  queryRunning: {
    operationId: "queryRunning",
    method: "GET",
    path: "/query/running",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  queryStop: {
    operationId: "queryStop",
    method: "DELETE",
    path: "/query/running/{query_id}",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  listDetachedQueries: {
    operationId: "listDetachedQueries",
    method: "GET",
    path: "/query/detached",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  startQuery: {
    operationId: "startQuery",
    method: "POST",
    path: "/query/detached",
    idempotent: false,
    isKeyed: true,
    isRead: false,
  },
  getDetachedQuery: {
    operationId: "getDetachedQuery",
    method: "GET",
    path: "/query/detached/{query_id}",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  listDetachedQueryRows: {
    operationId: "listDetachedQueryRows",
    method: "GET",
    path: "/query/detached/{query_id}/rows",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  querySlow: {
    operationId: "querySlow",
    method: "GET",
    path: "/query/slow",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  queryLanguage: {
    operationId: "queryLanguage",
    method: "GET",
    path: "/query/language",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  createExport: {
    operationId: "createExport",
    method: "POST",
    path: "/query/exports",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  createImport: {
    operationId: "createImport",
    method: "POST",
    path: "/imports",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  getImport: {
    operationId: "getImport",
    method: "GET",
    path: "/imports/{import_id}",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  deleteImport: {
    operationId: "deleteImport",
    method: "DELETE",
    path: "/imports/{import_id}",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  sendImportPart: {
    operationId: "sendImportPart",
    method: "POST",
    path: "/imports/{import_id}/parts",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  previewImport: {
    operationId: "previewImport",
    method: "POST",
    path: "/imports/{import_id}/preview",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  startImport: {
    operationId: "startImport",
    method: "POST",
    path: "/imports/{import_id}/start",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  cancelImport: {
    operationId: "cancelImport",
    method: "POST",
    path: "/imports/{import_id}/cancel",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  listImportRejects: {
    operationId: "listImportRejects",
    method: "GET",
    path: "/imports/{import_id}/rejects",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  listJobs: {
    operationId: "listJobs",
    method: "GET",
    path: "/jobs",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  getJob: {
    operationId: "getJob",
    method: "GET",
    path: "/jobs/{job_id}",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  pauseJob: {
    operationId: "pauseJob",
    method: "POST",
    path: "/jobs/{job_id}/pause",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  resumeJob: {
    operationId: "resumeJob",
    method: "POST",
    path: "/jobs/{job_id}/resume",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  cancelJob: {
    operationId: "cancelJob",
    method: "POST",
    path: "/jobs/{job_id}/cancel",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  getTopology: {
    operationId: "getTopology",
    method: "GET",
    path: "/topology",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  getVersion: {
    operationId: "getVersion",
    method: "GET",
    path: "/version",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  getReady: {
    operationId: "getReady",
    method: "GET",
    path: "/health/ready",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  getMetrics: {
    operationId: "getMetrics",
    method: "GET",
    path: "/metrics",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  adminTopology: {
    operationId: "adminTopology",
    method: "GET",
    path: "/api/admin/topology",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  adminMetrics: {
    operationId: "adminMetrics",
    method: "GET",
    path: "/api/admin/metrics",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  adminHistory: {
    operationId: "adminHistory",
    method: "GET",
    path: "/api/admin/history",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  adminStatus: {
    operationId: "adminStatus",
    method: "GET",
    path: "/api/admin/status",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  adminNodes: {
    operationId: "adminNodes",
    method: "GET",
    path: "/api/admin/nodes",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  adminNode: {
    operationId: "adminNode",
    method: "GET",
    path: "/api/admin/nodes/{node_id}",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  adminRemoveNode: {
    operationId: "adminRemoveNode",
    method: "DELETE",
    path: "/api/admin/nodes/{node_id}",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  adminDrainNode: {
    operationId: "adminDrainNode",
    method: "POST",
    path: "/api/admin/nodes/{node_id}/drain",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  adminUndrainNode: {
    operationId: "adminUndrainNode",
    method: "POST",
    path: "/api/admin/nodes/{node_id}/undrain",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  adminShards: {
    operationId: "adminShards",
    method: "GET",
    path: "/api/admin/shards",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  adminShard: {
    operationId: "adminShard",
    method: "GET",
    path: "/api/admin/shards/{shard_id}",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  adminTransferLeader: {
    operationId: "adminTransferLeader",
    method: "POST",
    path: "/api/admin/shards/{shard_id}/transfer-leader",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  adminReplaceReplica: {
    operationId: "adminReplaceReplica",
    method: "POST",
    path: "/api/admin/shards/{shard_id}/replace-replica",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  adminSetReplicas: {
    operationId: "adminSetReplicas",
    method: "PUT",
    path: "/api/admin/replicas",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  getLoginMethods: {
    operationId: "getLoginMethods",
    method: "GET",
    path: "/access/login",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  logIn: {
    operationId: "logIn",
    method: "POST",
    path: "/access/login",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  logInWithOidc: {
    operationId: "logInWithOidc",
    method: "POST",
    path: "/access/login/oidc",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  logOut: {
    operationId: "logOut",
    method: "POST",
    path: "/access/logout",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  whoAmI: {
    operationId: "whoAmI",
    method: "GET",
    path: "/access/caller",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  listUsers: {
    operationId: "listUsers",
    method: "GET",
    path: "/access/users",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  createUser: {
    operationId: "createUser",
    method: "POST",
    path: "/access/users",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  removeUser: {
    operationId: "removeUser",
    method: "DELETE",
    path: "/access/users/{user}",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  setPassword: {
    operationId: "setPassword",
    method: "PUT",
    path: "/access/users/{user}/password",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  setUserAttributes: {
    operationId: "setUserAttributes",
    method: "PUT",
    path: "/access/users/{user}/attributes",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  listRoles: {
    operationId: "listRoles",
    method: "GET",
    path: "/namespaces/{namespace}/roles",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  getRole: {
    operationId: "getRole",
    method: "GET",
    path: "/namespaces/{namespace}/roles/{role}",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  setRole: {
    operationId: "setRole",
    method: "PUT",
    path: "/namespaces/{namespace}/roles/{role}",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  removeRole: {
    operationId: "removeRole",
    method: "DELETE",
    path: "/namespaces/{namespace}/roles/{role}",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  explainAccess: {
    operationId: "explainAccess",
    method: "GET",
    path: "/namespaces/{namespace}/access/{user}",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  listGrants: {
    operationId: "listGrants",
    method: "GET",
    path: "/access/grants",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  grantRole: {
    operationId: "grantRole",
    method: "PUT",
    path: "/access/users/{user}/grants/{role}",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  revokeRole: {
    operationId: "revokeRole",
    method: "DELETE",
    path: "/access/users/{user}/grants/{role}",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  listTokens: {
    operationId: "listTokens",
    method: "GET",
    path: "/access/tokens",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  createToken: {
    operationId: "createToken",
    method: "POST",
    path: "/access/tokens",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  revokeToken: {
    operationId: "revokeToken",
    method: "DELETE",
    path: "/access/tokens/{token_id}",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  setAccessMode: {
    operationId: "setAccessMode",
    method: "PUT",
    path: "/access/mode",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  listRefusals: {
    operationId: "listRefusals",
    method: "GET",
    path: "/access/refusals",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  listQuotas: {
    operationId: "listQuotas",
    method: "GET",
    path: "/access/quotas",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  getQuota: {
    operationId: "getQuota",
    method: "GET",
    path: "/access/quotas/{namespace}",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  setQuota: {
    operationId: "setQuota",
    method: "PUT",
    path: "/access/quotas/{namespace}",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  clearQuota: {
    operationId: "clearQuota",
    method: "DELETE",
    path: "/access/quotas/{namespace}",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  listAuditEvents: {
    operationId: "listAuditEvents",
    method: "GET",
    path: "/access/audit",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  verifyAuditLog: {
    operationId: "verifyAuditLog",
    method: "GET",
    path: "/access/audit/verification",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  adminJoinTokens: {
    operationId: "adminJoinTokens",
    method: "GET",
    path: "/api/admin/join-tokens",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  adminCreateJoinToken: {
    operationId: "adminCreateJoinToken",
    method: "POST",
    path: "/api/admin/join-tokens",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
  adminRevokeJoinToken: {
    operationId: "adminRevokeJoinToken",
    method: "DELETE",
    path: "/api/admin/join-tokens/{token_id}",
    idempotent: true,
    isKeyed: false,
    isRead: false,
  },
};
