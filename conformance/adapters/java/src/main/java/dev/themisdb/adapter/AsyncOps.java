package dev.themisdb.adapter;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.themisdb.client.AdminHistoryOptions;
import dev.themisdb.client.AsyncThemisClient;
import dev.themisdb.client.CallOptions;
import dev.themisdb.client.CollectionSettings;
import dev.themisdb.client.CreateExportOptions;
import dev.themisdb.client.CreateIndexOptions;
import dev.themisdb.client.GetImportOptions;
import dev.themisdb.client.NamespaceSettings;
import dev.themisdb.client.QueryOptions;
import dev.themisdb.client.QueryPointsOptions;
import dev.themisdb.client.ReadOptions;
import dev.themisdb.client.SampleFieldsOptions;
import dev.themisdb.client.SaveQueryOptions;
import dev.themisdb.client.SetSchemaOptions;
import dev.themisdb.client.StartImportOptions;
import dev.themisdb.client.VersionMatch;
import dev.themisdb.client.WriteOptions;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Dispatches ops to AsyncThemisClient. */
final class AsyncOps {

  private AsyncOps() {}

  static CompletableFuture<?> call(AsyncThemisClient client, String op, Arguments args) {
    CompletableFuture<?> found =
        switch (op) {
          case "get", "get_entity", "exists" -> read(client, op, args);
          case "put", "patch", "delete" -> write(client, op, args);
          case "insert" -> insert(client, args);
          case "query", "run_script", "explain" -> query(client, op, args);
          case "sql" -> sql(client, args);
          case "batch_get", "batch_put", "batch_delete" -> batch(client, op, args);
          case "session_token", "merge_session", "forget_session" -> session(client, op, args);
          default -> other(client, op, args);
        };
    return found;
  }

  private static CompletableFuture<?> read(AsyncThemisClient client, String op, Arguments args) {
    VersionMatch none =
        args.has("if_none_match") ? Arguments.match(args.node("if_none_match")) : null;
    ReadOptions options = args.read();
    if (args.has("urn")) {
      String urn = args.text("urn");
      args.done();
      if (none != null) {
        return client.getEntityIfNoneMatchByUrn(urn, none, options);
      }
      return switch (op) {
        case "get" -> client.getByUrn(urn, options);
        case "get_entity" -> client.getEntityByUrn(urn, options);
        default -> client.existsByUrn(urn, options);
      };
    }
    String model = args.text("model");
    String collection = args.text("collection");
    String uuid = args.text("uuid");
    args.done();
    if (none != null) {
      return client.getEntityIfNoneMatch(model, collection, uuid, none, options);
    }
    return switch (op) {
      case "get" -> client.get(model, collection, uuid, options);
      case "get_entity" -> client.getEntity(model, collection, uuid, options);
      default -> client.exists(model, collection, uuid, options);
    };
  }

  private static CompletableFuture<?> write(AsyncThemisClient client, String op, Arguments args) {
    WriteOptions options = args.write();
    Object data = op.equals("delete") ? "" : args.node(op.equals("put") ? "data" : "changes");
    if (args.has("urn")) {
      String urn = args.text("urn");
      args.done();
      return switch (op) {
        case "put" -> client.putByUrn(urn, data, options);
        case "patch" -> client.patchByUrn(urn, data, options);
        default -> client.deleteByUrn(urn, options);
      };
    }
    String model = args.text("model");
    String collection = args.text("collection");
    String uuid = args.text("uuid");
    args.done();
    return switch (op) {
      case "put" -> client.put(model, collection, uuid, data, options);
      case "patch" -> client.patch(model, collection, uuid, data, options);
      default -> client.delete(model, collection, uuid, options);
    };
  }

  private static CompletableFuture<?> insert(AsyncThemisClient client, Arguments args) {
    WriteOptions options = args.write();
    String model = args.text("model");
    String collection = args.text("collection");
    JsonNode data = args.node("data");
    args.done();
    return client.insert(model, collection, data, options);
  }

  private static CompletableFuture<?> query(AsyncThemisClient client, String op, Arguments args) {
    QueryOptions options = args.query();
    Map<String, JsonNode> params = args.params();
    String text = args.text("query");
    args.done();
    return switch (op) {
      case "query" -> client.query(text, params, options);
      case "run_script" -> client.runScript(text, params, options);
      default -> client.explain(text, params, options);
    };
  }

  private static CompletableFuture<?> sql(AsyncThemisClient client, Arguments args) {
    QueryOptions options = args.query();
    List<JsonNode> params = args.positionalParams();
    String text = args.text("query");
    args.done();
    return client.sql(text, new TypeReference<JsonNode>() {}, params, options);
  }

  private static CompletableFuture<?> batch(AsyncThemisClient client, String op, Arguments args) {
    boolean byUrn = !args.has("model");
    String model = byUrn ? "" : args.text("model");
    String collection = byUrn ? "" : args.text("collection");
    if (op.equals("batch_get")) {
      ReadOptions options = args.read();
      List<String> names = args.names(byUrn ? "urns" : "uuids");
      args.done();
      return byUrn
          ? client.batchGetByUrn(names, options)
          : client.batchGet(model, collection, names, options);
    }
    CallOptions options = args.call();
    if (op.equals("batch_put")) {
      var items = args.puts();
      args.done();
      return byUrn
          ? client.batchPutByUrn(items, options)
          : client.batchPut(model, collection, items, options);
    }
    var items = args.deletions();
    args.done();
    return byUrn
        ? client.batchDeleteByUrn(items, options)
        : client.batchDelete(model, collection, items, options);
  }

  private static CompletableFuture<?> other(AsyncThemisClient client, String op, Arguments args) {
    if (DocumentOps.NAMES.contains(op)) {
      DocumentOps call = new DocumentOps(op, args);
      args.done();
      return call.on(client);
    }
    if (op.equals("count_collection")) {
      ReadOptions options = args.read();
      String name = args.text("name");
      args.done();
      return client.countCollection(name, options);
    }
    CallOptions options = args.call();
    if (Arguments.FILES.contains(op)) {
      return files(client, op, args, options);
    }
    if (Arguments.CONSOLE.contains(op)) {
      return console(client, op, args, options);
    }
    if (SchemaChangeOps.NAMES.contains(op)) {
      return new SchemaChangeOps(op, args, options).on(client);
    }
    if (UndoOps.NAMES.contains(op)) {
      return new UndoOps(op, args, options).on(client);
    }
    if (JobOps.NAMES.contains(op)) {
      return new JobOps(op, args, options).on(client);
    }
    if (DetachedQueryOps.NAMES.contains(op)) {
      return new DetachedQueryOps(op, args, options).on(client);
    }
    if (AccessOps.NAMES.contains(op)) {
      return new AccessOps(op, args, options).on(client);
    }
    if (op.startsWith("admin_")) {
      return administration(client, op, args, options);
    }
    if (op.endsWith("_points")) {
      return points(client, op, args, options);
    }
    if (op.endsWith("_index") || op.endsWith("_indexes")) {
      return indexes(client, op, args, options);
    }
    if (op.equals("search")) {
      String collection = args.text("collection");
      String query = args.text("query");
      var extra = args.textSearchOptions();
      args.done();
      return client.search(collection, query, extra, options);
    }
    if (op.equals("vector_search")) {
      var embedding = args.numbers("embedding");
      var extra = args.searchOptions();
      args.done();
      return client.vectorSearch(embedding, extra, options);
    }
    if (op.equals("create_graph")) {
      String name = args.text("name");
      var edges = args.edgeDefinitions();
      var extra = args.graphOptions();
      args.done();
      return client.createGraph(name, edges, extra, options);
    }
    if (op.endsWith("_schema")) {
      return schemas(client, op, args, options);
    }
    if (op.equals("set_placement")) {
      String name = args.text("name");
      var placement = args.placement();
      var extra = args.placementOptions();
      args.done();
      return client.setPlacement(name, placement, extra, options);
    }
    return op.matches(".*_(namespace|collection|placement|conversion|value)")
        ? catalog(client, op, args, options)
        : cluster(client, op, args, options);
  }

  private static CompletableFuture<?> catalog(
      AsyncThemisClient client, String op, Arguments args, CallOptions options) {
    String name = args.text("name");
    String newName = op.equals("rename_collection") ? args.text("new_name") : "";
    String model = op.equals("create_collection") ? args.text("model") : "";
    boolean force = op.equals("drop_namespace") && args.flag("force");
    boolean changes = op.startsWith("create") || op.startsWith("alter");
    NamespaceSettings namespace =
        changes && op.endsWith("_namespace") ? args.namespaceSettings() : NamespaceSettings.DEFAULT;
    CollectionSettings collection =
        changes && op.endsWith("_collection")
            ? args.collectionSettings()
            : CollectionSettings.DEFAULT;
    args.done();
    return switch (op) {
      case "create_namespace" -> client.createNamespace(name, namespace, options);
      case "alter_namespace" -> client.alterNamespace(name, namespace, options);
      case "get_namespace" -> client.getNamespace(name, options);
      case "get_placement" -> client.getPlacement(name, options);
      case "cancel_conversion" -> client.cancelConversion(name, options);
      case "drop_namespace" -> client.dropNamespace(name, force, options);
      case "create_collection" -> client.createCollection(name, model, collection, options);
      case "alter_collection" -> client.alterCollection(name, collection, options);
      case "truncate_collection" -> client.truncateCollection(name, options);
      case "rename_collection" -> client.renameCollection(name, newName, options);
      case "next_value" -> client.nextValue(name, options);
      case "get_collection" -> client.getCollection(name, options);
      case "drop_collection" -> client.dropCollection(name, options);
      default -> throw new Unsupported("the op " + op);
    };
  }

  private static CompletableFuture<?> points(
      AsyncThemisClient client, String op, Arguments args, CallOptions options) {
    String collection = args.text("collection");
    if (op.equals("query_points")) {
      QueryPointsOptions extra = args.pointsOptions();
      args.done();
      return client.queryPoints(collection, extra, options);
    }
    var points = args.points();
    JsonNode tags = args.tags();
    args.done();
    if (tags.isArray()) {
      return client.appendPoints(collection, Arguments.texts(tags), points, options);
    }
    Map<String, String> texts = new LinkedHashMap<>();
    tags.properties().forEach(tag -> texts.put(tag.getKey(), tag.getValue().textValue()));
    return client.appendPoints(collection, texts, points, options);
  }

  private static CompletableFuture<?> indexes(
      AsyncThemisClient client, String op, Arguments args, CallOptions options) {
    String collection = args.text("collection");
    String index = args.textOrNull("index");
    boolean creates = op.equals("create_index");
    List<String> fields = creates ? args.names("fields") : List.of();
    CreateIndexOptions extra = creates ? args.indexOptions() : CreateIndexOptions.DEFAULT;
    args.done();
    return switch (op) {
      case "create_index" -> client.createIndex(collection, fields, extra, options);
      case "get_index" -> client.getIndex(collection, index, options);
      case "list_indexes" -> client.listIndexes(collection, options);
      case "drop_index" -> client.dropIndex(collection, index, options);
      default -> throw new Unsupported("the op " + op);
    };
  }

  private static CompletableFuture<?> console(
      AsyncThemisClient client, String op, Arguments args, CallOptions options) {
    String collection = args.textOrNull("collection");
    String index = args.textOrNull("index");
    String name = args.textOrNull("name");
    String query = args.textOrNull("query");
    SampleFieldsOptions sample = args.sampleOptions();
    SaveQueryOptions save = args.saveOptions();
    AdminHistoryOptions history = args.historyOptions();
    args.done();
    return switch (op) {
      case "verify_index" -> client.verifyIndex(collection, index, options);
      case "sample_fields" -> client.sampleFields(collection, sample, options);
      case "save_query" -> client.saveQuery(name, query, save, options);
      case "list_saved_queries" -> client.listSavedQueries(options);
      case "drop_saved_query" -> client.dropSavedQuery(name, options);
      default -> client.adminHistory(history, options);
    };
  }

  private static CompletableFuture<?> files(
      AsyncThemisClient client, String op, Arguments args, CallOptions options) {
    String id = args.textOrNull("import_id");
    String query = args.textOrNull("query");
    String name = args.textOrNull("file_name");
    String data = args.textOrNull("data");
    String collection = args.textOrNull("collection");
    int size = args.has("size") ? args.number("size") : 0;
    int part = args.has("part") ? args.number("part") : 0;
    CreateExportOptions export = args.exportOptions();
    StartImportOptions start = args.startOptions();
    GetImportOptions waiting = args.waitOptions();
    args.done();
    return switch (op) {
      case "create_export" -> client.createExport(query, export, options);
      case "create_import" -> client.createImport(name, size, options);
      case "send_import_part" -> client.sendImportPart(id, part, data, options);
      case "preview_import" -> client.previewImport(id, options);
      case "start_import" -> client.startImport(id, collection, start, options);
      case "get_import" -> client.getImport(id, waiting, options);
      case "cancel_import" -> client.cancelImport(id, options);
      case "delete_import" -> client.deleteImport(id, options);
      default -> client.listImportRejects(id, options);
    };
  }

  private static CompletableFuture<?> schemas(
      AsyncThemisClient client, String op, Arguments args, CallOptions options) {
    String collection = args.text("collection");
    boolean sets = op.equals("set_schema");
    ObjectNode schema = sets ? args.object("schema") : JsonNodeFactory.instance.objectNode();
    SetSchemaOptions extra = sets ? args.schemaOptions() : SetSchemaOptions.DEFAULT;
    args.done();
    return switch (op) {
      case "set_schema" -> client.setSchema(collection, schema, extra, options);
      case "get_schema" -> client.getSchema(collection, options);
      case "drop_schema" -> client.dropSchema(collection, options);
      default -> throw new Unsupported("the op " + op);
    };
  }

  private static CompletableFuture<?> cluster(
      AsyncThemisClient client, String op, Arguments args, CallOptions options) {
    String endpoint = args.textOrNull("endpoint");
    String query = args.textOrNull("query_id");
    args.done();
    return switch (op) {
      case "list_namespaces" -> client.listNamespaces(options);
      case "list_collections" -> client.listCollections(options);
      case "running_queries" -> client.runningQueries(options);
      case "slow_queries" -> client.slowQueries(options);
      case "query_language" -> client.queryLanguage(options);
      case "stop_query" -> client.stopQuery(query, options);
      case "topology" -> client.topology(options);
      case "version" -> client.version(options);
      case "metrics" -> client.metrics(options);
      case "health" -> endpoint == null ? client.health(options) : client.health(endpoint, options);
      default -> throw new Unsupported("the op " + op);
    };
  }

  private static CompletableFuture<?> session(AsyncThemisClient client, String op, Arguments args) {
    String token = args.textOrNull("token");
    args.done();
    switch (op) {
      case "merge_session" -> client.mergeSession(token);
      case "forget_session" -> client.forgetSession();
      default -> {
        return CompletableFuture.completedFuture(client.sessionToken());
      }
    }
    return CompletableFuture.completedFuture(null);
  }

  private static CompletableFuture<?> administration(
      AsyncThemisClient client, String op, Arguments args, CallOptions options) {
    String node = args.textOrNull("node_id");
    String shard = args.textOrNull("shard_id");
    String source = args.textOrNull("source");
    String target = args.textOrNull("target");
    String token = args.textOrNull("token_id");
    String description = args.textOrNull("description");
    Duration ttl = args.secondsOrNull("ttl_s");
    boolean force = args.flag("force");
    int replicas = op.equals("admin_set_replicas") ? args.number("replicas") : 0;
    args.done();
    return switch (op) {
      case "admin_topology" -> client.adminTopology(options);
      case "admin_metrics" ->
          node == null ? client.adminMetrics(options) : client.adminMetrics(node, options);
      case "admin_status" -> client.adminStatus(options);
      case "admin_nodes" -> client.adminNodes(options);
      case "admin_node" -> client.adminNode(node, options);
      case "admin_remove_node" -> client.adminRemoveNode(node, force, options);
      case "admin_drain_node" -> client.adminDrainNode(node, options);
      case "admin_undrain_node" -> client.adminUndrainNode(node, options);
      case "admin_shards" -> client.adminShards(options);
      case "admin_shard" -> client.adminShard(shard, options);
      case "admin_transfer_leader" -> client.adminTransferLeader(shard, target, options);
      case "admin_replace_replica" ->
          client.adminReplaceReplica(shard, source, target, force, options);
      case "admin_set_replicas" -> client.adminSetReplicas(replicas, options);
      case "admin_join_tokens" -> client.adminJoinTokens(options);
      case "admin_create_join_token" -> client.adminCreateJoinToken(ttl, description, options);
      case "admin_revoke_join_token" -> client.adminRevokeJoinToken(token, options);
      default -> throw new Unsupported("the op " + op);
    };
  }
}
