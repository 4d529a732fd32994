// Generated from Admin by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.themisdb.client.AdminHistoryOptions;
import dev.themisdb.client.AsyncThemisClient;
import dev.themisdb.client.CollectionSettings;
import dev.themisdb.client.CommitSchemaChangeOptions;
import dev.themisdb.client.CreateDownsamplingRuleOptions;
import dev.themisdb.client.CreateExportOptions;
import dev.themisdb.client.CreateGraphOptions;
import dev.themisdb.client.CreateImportOptions;
import dev.themisdb.client.CreateIndexOptions;
import dev.themisdb.client.CreateTokenOptions;
import dev.themisdb.client.CreateUserOptions;
import dev.themisdb.client.DownsamplePointsOptions;
import dev.themisdb.client.GetImportOptions;
import dev.themisdb.client.GetSchemaChangeOptions;
import dev.themisdb.client.GrantRoleOptions;
import dev.themisdb.client.ListAuditEventsOptions;
import dev.themisdb.client.ListTokensOptions;
import dev.themisdb.client.NamespaceSettings;
import dev.themisdb.client.NodeHealth;
import dev.themisdb.client.PreviewImportOptions;
import dev.themisdb.client.RevokeRoleOptions;
import dev.themisdb.client.SampleFieldsOptions;
import dev.themisdb.client.SaveQueryOptions;
import dev.themisdb.client.SetPasswordOptions;
import dev.themisdb.client.SetPlacementOptions;
import dev.themisdb.client.SetQuotaOptions;
import dev.themisdb.client.SetSchemaOptions;
import dev.themisdb.client.StartImportOptions;
import dev.themisdb.client.StartQueryOptions;
import dev.themisdb.client.StartSchemaChangeOptions;
import dev.themisdb.client.VerifyAuditLogOptions;
import dev.themisdb.client.generated.AccessMode;
import dev.themisdb.client.generated.AccessRefusalList;
import dev.themisdb.client.generated.AccessToken;
import dev.themisdb.client.generated.AccessTokenCreated;
import dev.themisdb.client.generated.AdminHistory;
import dev.themisdb.client.generated.AdminMetrics;
import dev.themisdb.client.generated.AdminTopology;
import dev.themisdb.client.generated.AuditPage;
import dev.themisdb.client.generated.AuditVerification;
import dev.themisdb.client.generated.Caller;
import dev.themisdb.client.generated.ClusterNodeDetail;
import dev.themisdb.client.generated.ClusterNodeList;
import dev.themisdb.client.generated.ClusterShard;
import dev.themisdb.client.generated.ClusterShardList;
import dev.themisdb.client.generated.ClusterStatus;
import dev.themisdb.client.generated.Collection;
import dev.themisdb.client.generated.CollectionSchema;
import dev.themisdb.client.generated.DetachedQuery;
import dev.themisdb.client.generated.DetachedQueryList;
import dev.themisdb.client.generated.DownsamplingRule;
import dev.themisdb.client.generated.EdgeDefinition;
import dev.themisdb.client.generated.FieldSample;
import dev.themisdb.client.generated.FileExport;
import dev.themisdb.client.generated.FileImport;
import dev.themisdb.client.generated.Grant;
import dev.themisdb.client.generated.Graph;
import dev.themisdb.client.generated.Index;
import dev.themisdb.client.generated.IndexVerified;
import dev.themisdb.client.generated.Job;
import dev.themisdb.client.generated.JoinToken;
import dev.themisdb.client.generated.JoinTokenCreated;
import dev.themisdb.client.generated.LeaderTransferred;
import dev.themisdb.client.generated.LoginMethods;
import dev.themisdb.client.generated.Namespace;
import dev.themisdb.client.generated.NodeChanged;
import dev.themisdb.client.generated.NodeRemoved;
import dev.themisdb.client.generated.Placement;
import dev.themisdb.client.generated.PlacementStatus;
import dev.themisdb.client.generated.QueryList;
import dev.themisdb.client.generated.QueryStopped;
import dev.themisdb.client.generated.Quota;
import dev.themisdb.client.generated.RejectedRow;
import dev.themisdb.client.generated.ReplicasSet;
import dev.themisdb.client.generated.SavedQuery;
import dev.themisdb.client.generated.SchemaChange;
import dev.themisdb.client.generated.ShardChanged;
import dev.themisdb.client.generated.User;
import dev.themisdb.client.generated.VersionInfo;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The administration of collections, indexes, schemas, users, jobs and the cluster. */
public final class AsyncAdmin {

  private final AsyncThemisClient client;

  /**
   * Wraps a client. A database's {@code admin()} does this.
   *
   * @param client supplies the connections, the namespace and the timeout
   */
  public AsyncAdmin(AsyncThemisClient client) {
    this.client = client;
  }

  /**
   * Checks whether a node accepts requests.
   *
   * @return its health
   */
  public CompletableFuture<NodeHealth> health() {
    return client.health();
  }

  /**
   * Lists the namespaces.
   *
   * @return the namespaces, in the order of their names
   */
  public CompletableFuture<List<Namespace>> listNamespaces() {
    return client.listNamespaces();
  }

  /**
   * Creates a namespace.
   *
   * @param name its name
   * @return a namespace
   */
  public CompletableFuture<Namespace> createNamespace(String name) {
    return client.createNamespace(name);
  }

  /**
   * Creates a namespace.
   *
   * @param name its name
   * @param settings the optional arguments
   * @return a namespace
   */
  public CompletableFuture<Namespace> createNamespace(String name, NamespaceSettings settings) {
    return client.createNamespace(name, settings);
  }

  /**
   * Describes a namespace.
   *
   * @param namespace the name of the namespace
   * @return a namespace
   */
  public CompletableFuture<Namespace> getNamespace(String namespace) {
    return client.getNamespace(namespace);
  }

  /**
   * Changes the options of a namespace.
   *
   * @param namespace the name of the namespace
   * @param settings the optional arguments
   * @return a namespace
   */
  public CompletableFuture<Namespace> alterNamespace(String namespace, NamespaceSettings settings) {
    return client.alterNamespace(namespace, settings);
  }

  /**
   * Drops a namespace.
   *
   * @param namespace the name of the namespace
   * @param force whether to drop the collections of the namespace, and their data, with it
   * @return the name
   */
  public CompletableFuture<String> dropNamespace(String namespace, boolean force) {
    return client.dropNamespace(namespace, force);
  }

  /**
   * Shows the placement of a namespace, and the progress of its conversion.
   *
   * @param namespace the name of the namespace
   * @return the placement of a namespace, and its current or last conversion
   */
  public CompletableFuture<PlacementStatus> getPlacement(String namespace) {
    return client.getPlacement(namespace);
  }

  /**
   * Converts a namespace to another placement.
   *
   * @param namespace the name of the namespace
   * @param placement the new placement
   * @return the placement of a namespace, and its current or last conversion
   */
  public CompletableFuture<PlacementStatus> setPlacement(String namespace, Placement placement) {
    return client.setPlacement(namespace, placement);
  }

  /**
   * Converts a namespace to another placement.
   *
   * @param namespace the name of the namespace
   * @param placement the new placement
   * @param arguments the optional arguments
   * @return the placement of a namespace, and its current or last conversion
   */
  public CompletableFuture<PlacementStatus> setPlacement(
      String namespace, Placement placement, SetPlacementOptions arguments) {
    return client.setPlacement(namespace, placement, arguments);
  }

  /**
   * Cancels the conversion of a namespace.
   *
   * @param namespace the name of the namespace
   * @return the placement of a namespace, and its current or last conversion
   */
  public CompletableFuture<PlacementStatus> cancelConversion(String namespace) {
    return client.cancelConversion(namespace);
  }

  /**
   * Lists the collections of a namespace.
   *
   * @return the collections, in the order of their names
   */
  public CompletableFuture<List<Collection>> listCollections() {
    return client.listCollections();
  }

  /**
   * Creates a collection.
   *
   * @param name its name
   * @param model its model
   * @return a collection
   */
  public CompletableFuture<Collection> createCollection(String name, String model) {
    return client.createCollection(name, model);
  }

  /**
   * Creates a collection.
   *
   * @param name its name
   * @param model its model
   * @param settings the optional arguments
   * @return a collection
   */
  public CompletableFuture<Collection> createCollection(
      String name, String model, CollectionSettings settings) {
    return client.createCollection(name, model, settings);
  }

  /**
   * Describes a collection.
   *
   * @param collection the name of the collection
   * @return a collection
   */
  public CompletableFuture<Collection> getCollection(String collection) {
    return client.getCollection(collection);
  }

  /**
   * Changes the options of a collection.
   *
   * @param collection the name of the collection
   * @param settings the optional arguments
   * @return a collection
   */
  public CompletableFuture<Collection> alterCollection(
      String collection, CollectionSettings settings) {
    return client.alterCollection(collection, settings);
  }

  /**
   * Drops a collection with its data.
   *
   * @param collection the name of the collection
   * @return the name
   */
  public CompletableFuture<String> dropCollection(String collection) {
    return client.dropCollection(collection);
  }

  /**
   * Removes all entities of a collection.
   *
   * @param collection the name of the collection
   * @return a collection
   */
  public CompletableFuture<Collection> truncateCollection(String collection) {
    return client.truncateCollection(collection);
  }

  /**
   * Renames a collection.
   *
   * @param collection the name of the collection
   * @param name the new name, in the same namespace
   * @return a collection
   */
  public CompletableFuture<Collection> renameCollection(String collection, String name) {
    return client.renameCollection(collection, name);
  }

  /**
   * Lists the indexes of a collection.
   *
   * @param collection the name of the collection
   * @return the indexes, in creation order
   */
  public CompletableFuture<List<Index>> listIndexes(String collection) {
    return client.listIndexes(collection);
  }

  /**
   * Creates an index.
   *
   * @param collection the name of the collection
   * @param fields the indexed attributes and expressions, in order
   * @return an index
   */
  public CompletableFuture<Index> createIndex(String collection, List<String> fields) {
    return client.createIndex(collection, fields);
  }

  /**
   * Creates an index.
   *
   * @param collection the name of the collection
   * @param fields the indexed attributes and expressions, in order
   * @param arguments the optional arguments
   * @return an index
   */
  public CompletableFuture<Index> createIndex(
      String collection, List<String> fields, CreateIndexOptions arguments) {
    return client.createIndex(collection, fields, arguments);
  }

  /**
   * Describes an index.
   *
   * @param collection the name of the collection
   * @param index the name of the index
   * @return an index
   */
  public CompletableFuture<Index> getIndex(String collection, String index) {
    return client.getIndex(collection, index);
  }

  /**
   * Drops an index.
   *
   * @param collection the name of the collection
   * @param index the name of the index
   * @return the name
   */
  public CompletableFuture<String> dropIndex(String collection, String index) {
    return client.dropIndex(collection, index);
  }

  /**
   * Verifys an index against the documents.
   *
   * @param collection the name of the collection
   * @param index the name of the index
   * @return the result of verifying an index against the documents
   */
  public CompletableFuture<IndexVerified> verifyIndex(String collection, String index) {
    return client.verifyIndex(collection, index);
  }

  /**
   * Samples documents to discover their fields.
   *
   * @param collection the name of the collection
   * @return which fields documents have
   */
  public CompletableFuture<FieldSample> sampleFields(String collection) {
    return client.sampleFields(collection);
  }

  /**
   * Samples documents to discover their fields.
   *
   * @param collection the name of the collection
   * @param arguments the optional arguments
   * @return which fields documents have
   */
  public CompletableFuture<FieldSample> sampleFields(
      String collection, SampleFieldsOptions arguments) {
    return client.sampleFields(collection, arguments);
  }

  /**
   * Describes the schema of a collection.
   *
   * @param collection the name of the collection
   * @return a collection's schema and constraints, and their validation state
   */
  public CompletableFuture<CollectionSchema> getSchema(String collection) {
    return client.getSchema(collection);
  }

  /**
   * Sets the schema of a collection.
   *
   * @param collection the name of the collection
   * @param schema a JSON Schema (2020-12). References resolve only within it, by pointer, {@code
   *     $id} or {@code $anchor}. A {@code default} fills a missing attribute at any depth. Patterns
   *     are ECMA-262; {@code format} is not enforced by default
   * @return a collection's schema and constraints, and their validation state
   */
  public CompletableFuture<CollectionSchema> setSchema(String collection, ObjectNode schema) {
    return client.setSchema(collection, schema);
  }

  /**
   * Sets the schema of a collection.
   *
   * @param collection the name of the collection
   * @param schema a JSON Schema (2020-12). References resolve only within it, by pointer, {@code
   *     $id} or {@code $anchor}. A {@code default} fills a missing attribute at any depth. Patterns
   *     are ECMA-262; {@code format} is not enforced by default
   * @param arguments the optional arguments
   * @return a collection's schema and constraints, and their validation state
   */
  public CompletableFuture<CollectionSchema> setSchema(
      String collection, ObjectNode schema, SetSchemaOptions arguments) {
    return client.setSchema(collection, schema, arguments);
  }

  /**
   * Drops the schema of a collection.
   *
   * @param collection the name of the collection
   * @return the name
   */
  public CompletableFuture<String> dropSchema(String collection) {
    return client.dropSchema(collection);
  }

  /**
   * Lists the schema changes of a namespace.
   *
   * @return the changes
   */
  public CompletableFuture<List<SchemaChange>> listSchemaChanges() {
    return client.listSchemaChanges();
  }

  /**
   * Changes many collections and graphs, all or nothing.
   *
   * @return a change of several collections and graphs
   */
  public CompletableFuture<SchemaChange> startSchemaChange() {
    return client.startSchemaChange();
  }

  /**
   * Changes many collections and graphs, all or nothing.
   *
   * @param arguments the optional arguments
   * @return a change of several collections and graphs
   */
  public CompletableFuture<SchemaChange> startSchemaChange(StartSchemaChangeOptions arguments) {
    return client.startSchemaChange(arguments);
  }

  /**
   * Gets the state or the outcome of a schema change.
   *
   * @param changeId the id of the schema change
   * @return a change of several collections and graphs
   */
  public CompletableFuture<SchemaChange> getSchemaChange(String changeId) {
    return client.getSchemaChange(changeId);
  }

  /**
   * Gets the state or the outcome of a schema change.
   *
   * @param changeId the id of the schema change
   * @param arguments the optional arguments
   * @return a change of several collections and graphs
   */
  public CompletableFuture<SchemaChange> getSchemaChange(
      String changeId, GetSchemaChangeOptions arguments) {
    return client.getSchemaChange(changeId, arguments);
  }

  /**
   * Ends the loading of a schema change.
   *
   * @param changeId the id of the schema change
   * @return a change of several collections and graphs
   */
  public CompletableFuture<SchemaChange> commitSchemaChange(String changeId) {
    return client.commitSchemaChange(changeId);
  }

  /**
   * Ends the loading of a schema change.
   *
   * @param changeId the id of the schema change
   * @param arguments the optional arguments
   * @return a change of several collections and graphs
   */
  public CompletableFuture<SchemaChange> commitSchemaChange(
      String changeId, CommitSchemaChangeOptions arguments) {
    return client.commitSchemaChange(changeId, arguments);
  }

  /**
   * Lists the graphs of a namespace.
   *
   * @return the graphs, in the order of their names
   */
  public CompletableFuture<List<Graph>> listGraphs() {
    return client.listGraphs();
  }

  /**
   * Creates a graph.
   *
   * @param name its name
   * @param edgeDefinitions its collections of edges
   * @return a graph
   */
  public CompletableFuture<Graph> createGraph(String name, List<EdgeDefinition> edgeDefinitions) {
    return client.createGraph(name, edgeDefinitions);
  }

  /**
   * Creates a graph.
   *
   * @param name its name
   * @param edgeDefinitions its collections of edges
   * @param arguments the optional arguments
   * @return a graph
   */
  public CompletableFuture<Graph> createGraph(
      String name, List<EdgeDefinition> edgeDefinitions, CreateGraphOptions arguments) {
    return client.createGraph(name, edgeDefinitions, arguments);
  }

  /**
   * Lists the saved queries of a namespace.
   *
   * @return the queries, in the order of their names
   */
  public CompletableFuture<List<SavedQuery>> listSavedQueries() {
    return client.listSavedQueries();
  }

  /**
   * Creates or replace a saved query.
   *
   * @param name the name of the saved query
   * @param query its text
   * @return a saved query
   */
  public CompletableFuture<SavedQuery> saveQuery(String name, String query) {
    return client.saveQuery(name, query);
  }

  /**
   * Creates or replace a saved query.
   *
   * @param name the name of the saved query
   * @param query its text
   * @param arguments the optional arguments
   * @return a saved query
   */
  public CompletableFuture<SavedQuery> saveQuery(
      String name, String query, SaveQueryOptions arguments) {
    return client.saveQuery(name, query, arguments);
  }

  /**
   * Drops a saved query.
   *
   * @param name the name of the saved query
   * @return the name
   */
  public CompletableFuture<String> dropSavedQuery(String name) {
    return client.dropSavedQuery(name);
  }

  /**
   * Describes a graph.
   *
   * @param graph the name of the graph
   * @return a graph
   */
  public CompletableFuture<Graph> getGraph(String graph) {
    return client.getGraph(graph);
  }

  /**
   * Drops a graph.
   *
   * @param graph the name of the graph
   * @return the name
   */
  public CompletableFuture<String> dropGraph(String graph) {
    return client.dropGraph(graph);
  }

  /**
   * Downsamples points into another collection.
   *
   * @param collection a collection of model timeseries
   * @param into the target collection, a different one in the same namespace
   * @param every the window length: {@code 5m}, {@code 1h}, {@code 1d}
   * @param aggregates the aggregates to store per field and window: {@code avg}, {@code min},
   *     {@code max}, {@code sum}, {@code count}, {@code first}, {@code last}, {@code stddev}, or a
   *     percentile like {@code p99}. {@code usage} becomes {@code usage_avg}
   * @return how many points
   */
  public CompletableFuture<Long> downsamplePoints(
      String collection, String into, String every, List<String> aggregates) {
    return client.downsamplePoints(collection, into, every, aggregates);
  }

  /**
   * Downsamples points into another collection.
   *
   * @param collection a collection of model timeseries
   * @param into the target collection, a different one in the same namespace
   * @param every the window length: {@code 5m}, {@code 1h}, {@code 1d}
   * @param aggregates the aggregates to store per field and window: {@code avg}, {@code min},
   *     {@code max}, {@code sum}, {@code count}, {@code first}, {@code last}, {@code stddev}, or a
   *     percentile like {@code p99}. {@code usage} becomes {@code usage_avg}
   * @param arguments the optional arguments
   * @return how many points
   */
  public CompletableFuture<Long> downsamplePoints(
      String collection,
      String into,
      String every,
      List<String> aggregates,
      DownsamplePointsOptions arguments) {
    return client.downsamplePoints(collection, into, every, aggregates, arguments);
  }

  /**
   * Lists the downsampling rules of a namespace.
   *
   * @return the rules, in the order of their targets
   */
  public CompletableFuture<List<DownsamplingRule>> listDownsamplingRules() {
    return client.listDownsamplingRules();
  }

  /**
   * Keeps a collection up to date with aggregates of another.
   *
   * @param collection a collection of model timeseries
   * @param into the target collection, a different one in the same namespace
   * @param every the window length: {@code 5m}, {@code 1h}, {@code 1d}
   * @param aggregates the aggregates to store per field and window: {@code avg}, {@code min},
   *     {@code max}, {@code sum}, {@code count}, {@code first}, {@code last}, {@code stddev}, or a
   *     percentile like {@code p99}. {@code usage} becomes {@code usage_avg}
   * @return a downsampling rule and its state
   */
  public CompletableFuture<DownsamplingRule> createDownsamplingRule(
      String collection, String into, String every, List<String> aggregates) {
    return client.createDownsamplingRule(collection, into, every, aggregates);
  }

  /**
   * Keeps a collection up to date with aggregates of another.
   *
   * @param collection a collection of model timeseries
   * @param into the target collection, a different one in the same namespace
   * @param every the window length: {@code 5m}, {@code 1h}, {@code 1d}
   * @param aggregates the aggregates to store per field and window: {@code avg}, {@code min},
   *     {@code max}, {@code sum}, {@code count}, {@code first}, {@code last}, {@code stddev}, or a
   *     percentile like {@code p99}. {@code usage} becomes {@code usage_avg}
   * @param arguments the optional arguments
   * @return a downsampling rule and its state
   */
  public CompletableFuture<DownsamplingRule> createDownsamplingRule(
      String collection,
      String into,
      String every,
      List<String> aggregates,
      CreateDownsamplingRuleOptions arguments) {
    return client.createDownsamplingRule(collection, into, every, aggregates, arguments);
  }

  /**
   * Drops a downsampling rule.
   *
   * @param into the collection that the rule writes to
   * @return the name
   */
  public CompletableFuture<String> dropDownsamplingRule(String into) {
    return client.dropDownsamplingRule(into);
  }

  /**
   * Lists the running queries.
   *
   * @return queries of several nodes
   */
  public CompletableFuture<QueryList> runningQueries() {
    return client.runningQueries();
  }

  /**
   * Stops a query.
   *
   * @param queryId the id of the query
   * @return the result of stopping a query
   */
  public CompletableFuture<QueryStopped> stopQuery(String queryId) {
    return client.stopQuery(queryId);
  }

  /**
   * Lists the running and recently finished detached queries.
   *
   * @return detached queries of several nodes
   */
  public CompletableFuture<DetachedQueryList> detachedQueries() {
    return client.detachedQueries();
  }

  /**
   * Starts a query that runs detached from its connection.
   *
   * @param query the AQL query
   * @return the status of a detached query
   */
  public CompletableFuture<DetachedQuery> startQuery(String query) {
    return client.startQuery(query);
  }

  /**
   * Starts a query that runs detached from its connection.
   *
   * @param query the AQL query
   * @param arguments the optional arguments
   * @return the status of a detached query
   */
  public CompletableFuture<DetachedQuery> startQuery(String query, StartQueryOptions arguments) {
    return client.startQuery(query, arguments);
  }

  /**
   * Gets the progress or the outcome of a detached query.
   *
   * @param queryId the id of the query
   * @return the status of a detached query
   */
  public CompletableFuture<DetachedQuery> queryStatus(String queryId) {
    return client.queryStatus(queryId);
  }

  /**
   * Gets the rows of a detached query that has succeeded.
   *
   * @param queryId the id of the query
   * @return the rows, each any JSON value
   */
  public CompletableFuture<List<JsonNode>> queryRows(String queryId) {
    return client.queryRows(queryId);
  }

  /**
   * Lists recent slow queries.
   *
   * @return queries of several nodes
   */
  public CompletableFuture<QueryList> slowQueries() {
    return client.slowQueries();
  }

  /**
   * Creates a download URL for a query's rows.
   *
   * @param query the AQL query
   * @return a single-use download of a query's rows
   */
  public CompletableFuture<FileExport> createExport(String query) {
    return client.createExport(query);
  }

  /**
   * Creates a download URL for a query's rows.
   *
   * @param query the AQL query
   * @param arguments the optional arguments
   * @return a single-use download of a query's rows
   */
  public CompletableFuture<FileExport> createExport(String query, CreateExportOptions arguments) {
    return client.createExport(query, arguments);
  }

  /**
   * Creates a file import.
   *
   * @param fileName the file's name
   * @param size its size in bytes. An empty file is rejected unless that is allowed
   * @return a file import
   */
  public CompletableFuture<FileImport> createImport(String fileName, long size) {
    return client.createImport(fileName, size);
  }

  /**
   * Creates a file import.
   *
   * @param fileName the file's name
   * @param size its size in bytes. An empty file is rejected unless that is allowed
   * @param arguments the optional arguments
   * @return a file import
   */
  public CompletableFuture<FileImport> createImport(
      String fileName, long size, CreateImportOptions arguments) {
    return client.createImport(fileName, size, arguments);
  }

  /**
   * Gets the status of an import.
   *
   * @param importId the id of the import, as received
   * @return a file import
   */
  public CompletableFuture<FileImport> getImport(String importId) {
    return client.getImport(importId);
  }

  /**
   * Gets the status of an import.
   *
   * @param importId the id of the import, as received
   * @param arguments the optional arguments
   * @return a file import
   */
  public CompletableFuture<FileImport> getImport(String importId, GetImportOptions arguments) {
    return client.getImport(importId, arguments);
  }

  /**
   * Deletes an import and its file.
   *
   * @param importId the id of the import, as received
   * @return a file import
   */
  public CompletableFuture<FileImport> deleteImport(String importId) {
    return client.deleteImport(importId);
  }

  /**
   * Uploads a part of an import's file.
   *
   * @param importId the id of the import, as received
   * @param part which part it is, from 0
   * @param data its bytes in base64: the import's part size, or the remainder for the last part
   * @return a file import
   */
  public CompletableFuture<FileImport> sendImportPart(String importId, int part, String data) {
    return client.sendImportPart(importId, part, data);
  }

  /**
   * Starts previewing an import.
   *
   * @param importId the id of the import, as received
   * @return a file import
   */
  public CompletableFuture<FileImport> previewImport(String importId) {
    return client.previewImport(importId);
  }

  /**
   * Starts previewing an import.
   *
   * @param importId the id of the import, as received
   * @param arguments the optional arguments
   * @return a file import
   */
  public CompletableFuture<FileImport> previewImport(
      String importId, PreviewImportOptions arguments) {
    return client.previewImport(importId, arguments);
  }

  /**
   * Starts loading the rows of an import.
   *
   * @param importId the id of the import, as received
   * @param collection the target collection; it is created if missing
   * @return a file import
   */
  public CompletableFuture<FileImport> startImport(String importId, String collection) {
    return client.startImport(importId, collection);
  }

  /**
   * Starts loading the rows of an import.
   *
   * @param importId the id of the import, as received
   * @param collection the target collection; it is created if missing
   * @param arguments the optional arguments
   * @return a file import
   */
  public CompletableFuture<FileImport> startImport(
      String importId, String collection, StartImportOptions arguments) {
    return client.startImport(importId, collection, arguments);
  }

  /**
   * Cancels an import's work in progress.
   *
   * @param importId the id of the import, as received
   * @return a file import
   */
  public CompletableFuture<FileImport> cancelImport(String importId) {
    return client.cancelImport(importId);
  }

  /**
   * Lists the rejected rows of an import.
   *
   * @param importId the id of the import, as received
   * @return the rows, in the order of the file
   */
  public CompletableFuture<List<RejectedRow>> listImportRejects(String importId) {
    return client.listImportRejects(importId);
  }

  /**
   * Lists the unfinished and the recently finished jobs.
   *
   * @return the jobs
   */
  public CompletableFuture<List<Job>> listJobs() {
    return client.listJobs();
  }

  /**
   * Gets the progress or the outcome of a job.
   *
   * @param jobId the id of the job
   * @return a piece of long-running work
   */
  public CompletableFuture<Job> getJob(String jobId) {
    return client.getJob(jobId);
  }

  /**
   * Pauses a job.
   *
   * @param jobId the id of the job
   * @return a piece of long-running work
   */
  public CompletableFuture<Job> pauseJob(String jobId) {
    return client.pauseJob(jobId);
  }

  /**
   * Resumes a paused job.
   *
   * @param jobId the id of the job
   * @return a piece of long-running work
   */
  public CompletableFuture<Job> resumeJob(String jobId) {
    return client.resumeJob(jobId);
  }

  /**
   * Cancels a job.
   *
   * @param jobId the id of the job
   * @return a piece of long-running work
   */
  public CompletableFuture<Job> cancelJob(String jobId) {
    return client.cancelJob(jobId);
  }

  /**
   * Gets the server's version and features.
   *
   * @return the server's version and features
   */
  public CompletableFuture<VersionInfo> version() {
    return client.version();
  }

  /**
   * Lists the shards for administration.
   *
   * @return the shards as an operator sees them
   */
  public CompletableFuture<AdminTopology> topology() {
    return client.adminTopology();
  }

  /**
   * Gets a node's metrics for a dashboard.
   *
   * @return metrics for a dashboard
   */
  public CompletableFuture<AdminMetrics> metrics() {
    return client.adminMetrics();
  }

  /**
   * Gets a node's metrics for a dashboard.
   *
   * @param nodeId the node to report on. Default: the responding node; may be null
   * @param span adds {@code history} for this many minutes, hours or days ({@code 15m}, {@code 6h},
   *     {@code 7d}). At most seven days are retained; may be null
   * @param nodes with {@code all}, {@code history} covers all nodes, for {@code span} or else 15
   *     minutes; may be null
   * @return metrics for a dashboard
   */
  public CompletableFuture<AdminMetrics> metrics(
      @Nullable String nodeId, @Nullable String span, @Nullable String nodes) {
    return client.adminMetrics(nodeId, span, nodes);
  }

  /**
   * Gets the metrics history of all nodes.
   *
   * @return the metrics history of all nodes
   */
  public CompletableFuture<AdminHistory> history() {
    return client.adminHistory();
  }

  /**
   * Gets the metrics history of all nodes.
   *
   * @param arguments the optional arguments
   * @return the metrics history of all nodes
   */
  public CompletableFuture<AdminHistory> history(AdminHistoryOptions arguments) {
    return client.adminHistory(arguments);
  }

  /**
   * Gets the cluster status.
   *
   * @return the state of the cluster
   */
  public CompletableFuture<ClusterStatus> status() {
    return client.adminStatus();
  }

  /**
   * Lists the nodes.
   *
   * @return the nodes of the cluster
   */
  public CompletableFuture<ClusterNodeList> nodes() {
    return client.adminNodes();
  }

  /**
   * Describes a node.
   *
   * @param nodeId the id of the node
   * @return a node with its own report
   */
  public CompletableFuture<ClusterNodeDetail> node(String nodeId) {
    return client.adminNode(nodeId);
  }

  /**
   * Removes a node from the cluster.
   *
   * @param nodeId the id of the node
   * @return a node that was removed
   */
  public CompletableFuture<NodeRemoved> removeNode(String nodeId) {
    return client.adminRemoveNode(nodeId);
  }

  /**
   * Removes a node from the cluster.
   *
   * @param nodeId the id of the node
   * @param force whether to remove the node although it still holds replicas
   * @return a node that was removed
   */
  public CompletableFuture<NodeRemoved> removeNode(String nodeId, boolean force) {
    return client.adminRemoveNode(nodeId, force);
  }

  /**
   * Drains a node.
   *
   * @param nodeId the id of the node
   * @return a node whose state was changed
   */
  public CompletableFuture<NodeChanged> drainNode(String nodeId) {
    return client.adminDrainNode(nodeId);
  }

  /**
   * Cancels the draining of a node.
   *
   * @param nodeId the id of the node
   * @return a node whose state was changed
   */
  public CompletableFuture<NodeChanged> undrainNode(String nodeId) {
    return client.adminUndrainNode(nodeId);
  }

  /**
   * Lists the shards with their replicas.
   *
   * @return the shards of the cluster
   */
  public CompletableFuture<ClusterShardList> shards() {
    return client.adminShards();
  }

  /**
   * Describes a shard.
   *
   * @param shardId the id of the shard. {@code metadata} is the Raft group of embedded metadata
   * @return a shard as an operator sees it
   */
  public CompletableFuture<ClusterShard> shard(String shardId) {
    return client.adminShard(shardId);
  }

  /**
   * Transfers the leadership of a shard.
   *
   * @param shardId the id of the shard. {@code metadata} is the Raft group of embedded metadata
   * @return the result of a leadership transfer
   */
  public CompletableFuture<LeaderTransferred> transferLeader(String shardId) {
    return client.adminTransferLeader(shardId);
  }

  /**
   * Transfers the leadership of a shard.
   *
   * @param shardId the id of the shard. {@code metadata} is the Raft group of embedded metadata
   * @param target the new leader. Default: the most current voter; may be null
   * @return the result of a leadership transfer
   */
  public CompletableFuture<LeaderTransferred> transferLeader(
      String shardId, @Nullable String target) {
    return client.adminTransferLeader(shardId, target);
  }

  /**
   * Moves a replica of a shard to another node.
   *
   * @param shardId the id of the shard. {@code metadata} is the Raft group of embedded metadata
   * @param source the node that holds the replica now
   * @return a shard whose placement was changed
   */
  public CompletableFuture<ShardChanged> replaceReplica(String shardId, String source) {
    return client.adminReplaceReplica(shardId, source);
  }

  /**
   * Moves a replica of a shard to another node.
   *
   * @param shardId the id of the shard. {@code metadata} is the Raft group of embedded metadata
   * @param source the node that holds the replica now
   * @param target the target node. By default the cluster chooses; may be null
   * @param force proceed even if the shard has no leader to copy the data; false by default. Only
   *     for a destroyed node: data that only it has is lost when it is removed
   * @return a shard whose placement was changed
   */
  public CompletableFuture<ShardChanged> replaceReplica(
      String shardId, String source, @Nullable String target, boolean force) {
    return client.adminReplaceReplica(shardId, source, target, force);
  }

  /**
   * Sets the replication factor.
   *
   * @param replicas the desired number of voters per shard
   * @return the new replication factor
   */
  public CompletableFuture<ReplicasSet> setReplicas(int replicas) {
    return client.adminSetReplicas(replicas);
  }

  /**
   * Describes how one can log in.
   *
   * @return how one can log in
   */
  public CompletableFuture<LoginMethods> getLoginMethods() {
    return client.getLoginMethods();
  }

  /**
   * Describes the caller and its rights.
   *
   * @return who made a request, and what it may do
   */
  public CompletableFuture<Caller> whoAmI() {
    return client.whoAmI();
  }

  /**
   * Lists the users.
   *
   * @return the users, by name
   */
  public CompletableFuture<List<User>> listUsers() {
    return client.listUsers();
  }

  /**
   * Creates a user.
   *
   * @param name its name
   * @return a user
   */
  public CompletableFuture<User> createUser(String name) {
    return client.createUser(name);
  }

  /**
   * Creates a user.
   *
   * @param name its name
   * @param arguments the optional arguments
   * @return a user
   */
  public CompletableFuture<User> createUser(String name, CreateUserOptions arguments) {
    return client.createUser(name, arguments);
  }

  /**
   * Removes a user.
   *
   * @param user the name of the user
   * @return the name
   */
  public CompletableFuture<String> removeUser(String user) {
    return client.removeUser(user);
  }

  /**
   * Sets the password of a user.
   *
   * @param user the name of the user
   * @param password the new password
   * @return a user
   */
  public CompletableFuture<User> setPassword(String user, String password) {
    return client.setPassword(user, password);
  }

  /**
   * Sets the password of a user.
   *
   * @param user the name of the user
   * @param password the new password
   * @param arguments the optional arguments
   * @return a user
   */
  public CompletableFuture<User> setPassword(
      String user, String password, SetPasswordOptions arguments) {
    return client.setPassword(user, password, arguments);
  }

  /**
   * Lists the grants.
   *
   * @return the grants, by user and namespace
   */
  public CompletableFuture<List<Grant>> listGrants() {
    return client.listGrants();
  }

  /**
   * Gives a user a role.
   *
   * @param user the name of the user
   * @param role the role, an {@code AccessRole}
   * @return the grants, by user and namespace
   */
  public CompletableFuture<List<Grant>> grantRole(String user, String role) {
    return client.grantRole(user, role);
  }

  /**
   * Gives a user a role.
   *
   * @param user the name of the user
   * @param role the role, an {@code AccessRole}
   * @param arguments the optional arguments
   * @return the grants, by user and namespace
   */
  public CompletableFuture<List<Grant>> grantRole(
      String user, String role, GrantRoleOptions arguments) {
    return client.grantRole(user, role, arguments);
  }

  /**
   * Takes a role from a user.
   *
   * @param user the name of the user
   * @param role the role, an {@code AccessRole}
   * @return the grants, by user and namespace
   */
  public CompletableFuture<List<Grant>> revokeRole(String user, String role) {
    return client.revokeRole(user, role);
  }

  /**
   * Takes a role from a user.
   *
   * @param user the name of the user
   * @param role the role, an {@code AccessRole}
   * @param arguments the optional arguments
   * @return the grants, by user and namespace
   */
  public CompletableFuture<List<Grant>> revokeRole(
      String user, String role, RevokeRoleOptions arguments) {
    return client.revokeRole(user, role, arguments);
  }

  /**
   * Lists sessions and API tokens.
   *
   * @return the tokens, in creation order
   */
  public CompletableFuture<List<AccessToken>> listTokens() {
    return client.listTokens();
  }

  /**
   * Lists sessions and API tokens.
   *
   * @param arguments the optional arguments
   * @return the tokens, in creation order
   */
  public CompletableFuture<List<AccessToken>> listTokens(ListTokensOptions arguments) {
    return client.listTokens(arguments);
  }

  /**
   * Creates an API token.
   *
   * @return a new session or API token, with its secret
   */
  public CompletableFuture<AccessTokenCreated> createToken() {
    return client.createToken();
  }

  /**
   * Creates an API token.
   *
   * @param arguments the optional arguments
   * @return a new session or API token, with its secret
   */
  public CompletableFuture<AccessTokenCreated> createToken(CreateTokenOptions arguments) {
    return client.createToken(arguments);
  }

  /**
   * Revokes a session or an API token.
   *
   * @param tokenId the id of the token, as listed; not the token itself, which is a secret
   * @return its id
   */
  public CompletableFuture<String> revokeToken(String tokenId) {
    return client.revokeToken(tokenId);
  }

  /**
   * Sets the access mode of the cluster.
   *
   * @param mode the mode
   * @return the mode
   */
  public CompletableFuture<String> setAccessMode(AccessMode mode) {
    return client.setAccessMode(mode);
  }

  /**
   * Lists what was refused, or would have been.
   *
   * @return the refusals of the cluster
   */
  public CompletableFuture<AccessRefusalList> listRefusals() {
    return client.listRefusals();
  }

  /**
   * Lists the quotas, with their usage.
   *
   * @return the quotas, by namespace
   */
  public CompletableFuture<List<Quota>> listQuotas() {
    return client.listQuotas();
  }

  /**
   * Shows the quota and the usage of a namespace.
   *
   * @param namespace the name of the namespace
   * @return the quota of a namespace
   */
  public CompletableFuture<Quota> getQuota(String namespace) {
    return client.getQuota(namespace);
  }

  /**
   * Sets the quota of a namespace.
   *
   * @param namespace the name of the namespace
   * @return the quota of a namespace
   */
  public CompletableFuture<Quota> setQuota(String namespace) {
    return client.setQuota(namespace);
  }

  /**
   * Sets the quota of a namespace.
   *
   * @param namespace the name of the namespace
   * @param arguments the optional arguments
   * @return the quota of a namespace
   */
  public CompletableFuture<Quota> setQuota(String namespace, SetQuotaOptions arguments) {
    return client.setQuota(namespace, arguments);
  }

  /**
   * Removes the quota of a namespace.
   *
   * @param namespace the name of the namespace
   * @return the name
   */
  public CompletableFuture<String> clearQuota(String namespace) {
    return client.clearQuota(namespace);
  }

  /**
   * Reads the audit log.
   *
   * @return a page of the audit log
   */
  public CompletableFuture<AuditPage> listAuditEvents() {
    return client.listAuditEvents();
  }

  /**
   * Reads the audit log.
   *
   * @param arguments the optional arguments
   * @return a page of the audit log
   */
  public CompletableFuture<AuditPage> listAuditEvents(ListAuditEventsOptions arguments) {
    return client.listAuditEvents(arguments);
  }

  /**
   * Verifys the hash chains of the audit log.
   *
   * @return the result of verifying the audit log
   */
  public CompletableFuture<AuditVerification> verifyAuditLog() {
    return client.verifyAuditLog();
  }

  /**
   * Verifys the hash chains of the audit log.
   *
   * @param arguments the optional arguments
   * @return the result of verifying the audit log
   */
  public CompletableFuture<AuditVerification> verifyAuditLog(VerifyAuditLogOptions arguments) {
    return client.verifyAuditLog(arguments);
  }

  /**
   * Lists the join tokens.
   *
   * @return the tokens, in creation order
   */
  public CompletableFuture<List<JoinToken>> joinTokens() {
    return client.adminJoinTokens();
  }

  /**
   * Creates a join token.
   *
   * @return a new join token, with its secret
   */
  public CompletableFuture<JoinTokenCreated> createJoinToken() {
    return client.adminCreateJoinToken();
  }

  /**
   * Creates a join token.
   *
   * @param ttl its lifetime in seconds. Default: one day; may be null
   * @param description what it is for; may be null
   * @return a new join token, with its secret
   */
  public CompletableFuture<JoinTokenCreated> createJoinToken(
      @Nullable Duration ttl, @Nullable String description) {
    return client.adminCreateJoinToken(ttl, description);
  }

  /**
   * Revokes a join token.
   *
   * @param tokenId the id of the join token, as listed; not the token itself, which is a secret
   * @return its id
   */
  public CompletableFuture<String> revokeJoinToken(String tokenId) {
    return client.adminRevokeJoinToken(tokenId);
  }
}
