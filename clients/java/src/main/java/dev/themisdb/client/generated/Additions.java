// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import java.util.Map;
import java.util.Set;

/** What each release added to the API. */
public final class Additions {

  /** The operations and options, by release. */
  public static final Map<String, Set<String>> BY_RELEASE = Map.ofEntries(
      Map.entry("0.3", Set.of(
          "adminHistory", "adminMetrics?nodes", "adminMetrics?span",
          "alterCollection/options/points_retention_days", "appendPoints", "cancelImport",
          "createCollection/options/points_retention_days", "createExport", "createGraph",
          "createImport", "createIndex", "deleteImport", "downloadExport", "downsamplePoints",
          "dropGraph", "dropIndex", "dropSavedQuery", "dropSchema", "getGraph", "getImport",
          "getIndex", "getSchema", "graphPaths", "graphTraverse",
          "listEntities?include=preview", "listGraphs", "listImportRejects", "listIndexes",
          "listSavedQueries", "previewImport", "prometheusRead", "prometheusWrite",
          "queryPoints", "sampleFields", "saveQuery", "sendImportPart", "setSchema",
          "startImport", "vectorSearch", "verifyIndex", "writeLines", "writeLinesV1")),
      Map.entry("0.4", Set.of(
          "adminAddShards", "adminBackUp", "adminBackupSchedule", "adminCancelRebalance",
          "adminEncryptionStatus", "adminMergeShard", "adminPauseRebalance", "adminPlaceShard",
          "adminRebalance", "adminRebalanceStatus", "adminRemoveShard", "adminRequestBackup",
          "adminRestore", "adminRestoreChunk", "adminResumeRebalance", "adminRollBackRebalance",
          "adminRotateKey", "adminSetRebalancePace", "adminSplitShard", "adminVerifyShard",
          "appendPoints/series/infinite_fields", "appendPoints/unit/ns",
          "batchGet?consistency=snapshot", "clearQuota", "commitTransaction",
          "countCollection?consistency=snapshot", "createGraph/integrity",
          "createIndex/analyzer", "createIndex/dimensions", "createIndex/type/fulltext",
          "createIndex/type/vector", "createToken", "createUser", "exportCollection",
          "getByKey?consistency=snapshot", "getEntity?consistency=snapshot",
          "getInfluxdbHealth", "getLoginMethods", "getQuota", "grantRole", "graphTraverse/ids",
          "headByKey?consistency=snapshot", "headEntity?consistency=snapshot",
          "listAuditEvents", "listEntities?consistency=snapshot", "listGrants", "listQuotas",
          "listRefusals", "listTokens", "listUsers", "logIn", "logInWithOidc", "logOut",
          "pingInfluxdb", "queryAql/options/atomic", "queryAql/options/consistency/snapshot",
          "queryExplain/options/atomic", "queryExplain/options/consistency/snapshot",
          "queryPoints/unit/ns", "readChanges", "removeUser", "revokeRole", "revokeToken",
          "runInfluxdbStatement", "setAccessMode", "setPassword", "setQuota",
          "setSchema/foreign_keys", "showInfluxdbDatabases", "streamChanges",
          "vectorSearch/text_attributes", "verifyAuditLog", "whoAmI", "writeLines?consistency",
          "writeLines?precision=", "writeLines?precision=h", "writeLines?precision=m",
          "writeLines?precision=n", "writeLines?precision=u", "writeLinesV1?precision=")),
      Map.entry("0.5", Set.of(
          "adminMoveNamespace", "alterCollection/options/change_images", "beginTransaction",
          "cancelConversion", "commitTransaction/mode",
          "commitTransaction/operations/is_update", "commitTransaction/reads",
          "commitTransaction/token", "createCollection/options/change_images",
          "createImport/allow_empty", "createIndex/expressions", "createIndex/scope",
          "createIndex/where", "createNamespace/placement", "getDetachedQuery", "getPlacement",
          "listDetachedQueries", "listDetachedQueryRows", "nextValue", "pollChanges",
          "queryInTransaction", "readChanges?with", "readDocuments", "renameCollection",
          "renewTransaction", "rollbackTransaction", "setPlacement", "startQuery",
          "streamChanges?with", "truncateCollection", "writeDocuments")),
      Map.entry("0.6", Set.of(
          "alterNamespace/options/query_consistency", "cancelJob", "checkIndex", "checkSchema",
          "commitTransaction/mode/auto", "createNamespace/options/query_consistency",
          "createToken/query_parameters", "createToken/saved_query", "getCollectionSize",
          "getJob", "getSavedQueryCsv", "getSavedQueryJson", "listJobs", "multiplex",
          "pauseJob", "pollChanges?array_matching", "previewImport/options/staged",
          "queryInTransaction/read/array_matching", "queryInTransaction/read/projection",
          "queryInTransaction/read/skip", "queryInTransaction/write/array_matching",
          "readChanges?array_matching", "readDocuments/array_matching",
          "readDocuments/projection", "readDocuments/skip", "resumeJob", "runScript",
          "setSchema/foreign_keys/validated", "startImport/options/staged",
          "streamChanges?array_matching", "vectorSearch/array_matching",
          "writeDocuments/array_matching")));

  private Additions() {}
}
