package dev.themisdb.adapter;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.themisdb.client.AdminHistoryOptions;
import dev.themisdb.client.CallOptions;
import dev.themisdb.client.CollectionSettings;
import dev.themisdb.client.Consistency;
import dev.themisdb.client.CreateExportOptions;
import dev.themisdb.client.CreateGraphOptions;
import dev.themisdb.client.CreateIndexOptions;
import dev.themisdb.client.DeleteEntry;
import dev.themisdb.client.GetImportOptions;
import dev.themisdb.client.ListOptions;
import dev.themisdb.client.NamespaceSettings;
import dev.themisdb.client.PutEntry;
import dev.themisdb.client.QueryOptions;
import dev.themisdb.client.QueryPointsOptions;
import dev.themisdb.client.ReadOptions;
import dev.themisdb.client.SampleFieldsOptions;
import dev.themisdb.client.SaveQueryOptions;
import dev.themisdb.client.SearchOptions;
import dev.themisdb.client.SetPlacementOptions;
import dev.themisdb.client.SetSchemaOptions;
import dev.themisdb.client.StartImportOptions;
import dev.themisdb.client.VectorSearchOptions;
import dev.themisdb.client.VersionMatch;
import dev.themisdb.client.WriteOptions;
import dev.themisdb.client.generated.ArrayMatching;
import dev.themisdb.client.generated.EdgeDefinition;
import dev.themisdb.client.generated.ExportFormat;
import dev.themisdb.client.generated.ForeignKeyDefinition;
import dev.themisdb.client.generated.IndexScope;
import dev.themisdb.client.generated.IndexType;
import dev.themisdb.client.generated.Placement;
import dev.themisdb.client.generated.QueryView;
import dev.themisdb.client.generated.SearchOperator;
import dev.themisdb.client.generated.VectorMetric;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import java.util.stream.StreamSupport;

/**
 * Converts the arguments of an op to SDK types. Unconsumed arguments are reported as unsupported.
 */
final class Arguments {

  /** Ops of the feature console. */
  static final Set<String> CONSOLE =
      Set.of(
          "verify_index",
          "sample_fields",
          "save_query",
          "list_saved_queries",
          "drop_saved_query",
          "admin_history");

  /** Ops of the feature files. */
  static final Set<String> FILES =
      Set.of(
          "create_export",
          "create_import",
          "send_import_part",
          "preview_import",
          "start_import",
          "get_import",
          "cancel_import",
          "delete_import",
          "list_import_rejects");

  private final String op;
  private final JsonNode args;
  private final Set<String> unconsumed = new HashSet<>();

  Arguments(String op, JsonNode args) {
    this.op = op;
    this.args = args == null ? Wire.object() : args;
    this.args.fieldNames().forEachRemaining(unconsumed::add);
  }

  /** Throws if any argument was not consumed. */
  void done() {
    if (!unconsumed.isEmpty()) {
      throw new Unsupported(op + " with " + unconsumed);
    }
  }

  boolean has(String name) {
    return args.hasNonNull(name);
  }

  JsonNode node(String name) {
    unconsumed.remove(name);
    JsonNode found = args.get(name);
    if (found == null) {
      throw new Unsupported(op + " without " + name);
    }
    return found;
  }

  String text(String name) {
    return node(name).textValue();
  }

  /** Returns an optional string, or null. */
  String textOrNull(String name) {
    return has(name) ? text(name) : null;
  }

  int number(String name) {
    return node(name).intValue();
  }

  /** Returns an optional duration in seconds, or null. */
  Duration secondsOrNull(String name) {
    return has(name) ? Duration.ofSeconds(node(name).longValue()) : null;
  }

  boolean flag(String name) {
    unconsumed.remove(name);
    return args.path(name).asBoolean(false);
  }

  void take(String name, Consumer<JsonNode> consumer) {
    unconsumed.remove(name);
    if (args.hasNonNull(name)) {
      consumer.accept(args.get(name));
    }
  }

  private static Duration millis(JsonNode value) {
    return Duration.ofMillis(value.longValue());
  }

  private static Consistency level(JsonNode value) {
    return Consistency.of(value.textValue());
  }

  static void setIfMatch(WriteOptions.Builder builder, JsonNode value) {
    if (value.isTextual() && value.textValue().matches("[0-9]+")) {
      builder.ifMatch(value.textValue());
    } else {
      builder.ifMatch(match(value));
    }
  }

  static VersionMatch match(JsonNode value) {
    if (value.isTextual()) {
      return VersionMatch.ofHeader(value.textValue());
    }
    return VersionMatch.of(
        value.isArray()
            ? StreamSupport.stream(value.spliterator(), false)
                .mapToLong(JsonNode::longValue)
                .toArray()
            : LongStream.of(value.longValue()).toArray());
  }

  ReadOptions read() {
    ReadOptions.Builder builder = ReadOptions.builder();
    take("namespace", value -> builder.namespace(value.textValue()));
    take("timeout_ms", value -> builder.timeout(millis(value)));
    take("consistency", value -> builder.consistency(level(value)));
    take("max_lag_ms", value -> builder.maxLag(millis(value)));
    return builder.build();
  }

  ListOptions list() {
    ListOptions.Builder builder = ListOptions.builder();
    take("namespace", value -> builder.namespace(value.textValue()));
    take("timeout_ms", value -> builder.timeout(millis(value)));
    take("consistency", value -> builder.consistency(level(value)));
    take("max_lag_ms", value -> builder.maxLag(millis(value)));
    take("page_size", value -> builder.pageSize(value.intValue()));
    take("include_docs", value -> builder.documents(value.booleanValue()));
    take("cursor", value -> builder.cursor(value.textValue()));
    return builder.build();
  }

  WriteOptions write() {
    WriteOptions.Builder builder = WriteOptions.builder();
    take("namespace", value -> builder.namespace(value.textValue()));
    take("timeout_ms", value -> builder.timeout(millis(value)));
    take("if_match", value -> setIfMatch(builder, value));
    take("if_none_match", value -> builder.ifNoneMatch(match(value)));
    take(
        "idempotency_key",
        value -> {
          if (value.isBoolean()) {
            builder.withoutIdempotencyKey();
          } else {
            builder.idempotencyKey(value.textValue());
          }
        });
    return builder.build();
  }

  CallOptions call() {
    CallOptions.Builder builder = CallOptions.builder();
    take("in_batches", value -> builder.inBatches(value.booleanValue()));
    take("namespace", value -> builder.namespace(value.textValue()));
    take("timeout_ms", value -> builder.timeout(millis(value)));
    take(
        "idempotency_key",
        value -> {
          if (value.isBoolean()) {
            builder.withoutIdempotencyKey();
          } else {
            builder.idempotencyKey(value.textValue());
          }
        });
    return builder.build();
  }

  QueryOptions query() {
    QueryOptions.Builder builder = QueryOptions.builder();
    take("timeout_ms", value -> builder.timeout(millis(value)));
    Arguments options =
        new Arguments(op, unconsumed.remove("options") ? args.get("options") : null);
    options.take("batch_size", value -> builder.batchSize(value.intValue()));
    options.take("query_id", value -> builder.queryId(value.textValue()));
    options.take("full_count", value -> builder.fullCount(value.booleanValue()));
    options.take("count", value -> builder.count(value.booleanValue()));
    options.take("profile", value -> builder.profile(value.booleanValue()));
    options.take("stream", value -> builder.stream(value.booleanValue()));
    options.take("max_runtime_ms", value -> builder.maxRuntime(millis(value)));
    options.take("memory_limit", value -> builder.memoryLimit(value.longValue()));
    options.take("atomic", value -> builder.atomic(value.booleanValue()));
    options.take("in_batches", value -> builder.inBatches(value.booleanValue()));
    options.take("fail_on_warning", value -> builder.failOnWarning(value.booleanValue()));
    options.take("max_warning_count", value -> builder.maxWarningCount(value.intValue()));
    options.take("consistency", value -> builder.consistency(level(value)));
    options.take("max_lag_ms", value -> builder.maxLag(millis(value)));
    options.take("cache", value -> builder.cache(value.booleanValue()));
    options.take("idle_ttl_s", value -> builder.idleTtl(Duration.ofSeconds(value.longValue())));
    options.take("optimizer", value -> builder.rules(texts(value.get("rules"))));
    options.done();
    return builder.build();
  }

  /** The parameters of a query. */
  Map<String, JsonNode> params() {
    Map<String, JsonNode> found = new LinkedHashMap<>();
    take("params", value -> value.properties().forEach(p -> found.put(p.getKey(), p.getValue())));
    return found;
  }

  List<JsonNode> positionalParams() {
    List<JsonNode> found = new ArrayList<>();
    take("params", value -> value.forEach(found::add));
    return found;
  }

  static List<String> texts(JsonNode list) {
    return StreamSupport.stream(list.spliterator(), false).map(JsonNode::textValue).toList();
  }

  CollectionSettings collectionSettings() {
    CollectionSettings.Builder builder = CollectionSettings.builder();
    Arguments options =
        new Arguments(op, unconsumed.remove("options") ? args.get("options") : null);
    options.take("description", value -> builder.description(value.textValue()));
    options.take("cache_max_age_s", value -> builder.cacheMaxAgeSeconds(value.intValue()));
    options.take("change_images", value -> builder.changeImages(value.booleanValue()));
    options.take("change_feed", value -> builder.changeFeed(value.booleanValue()));
    take("exist_ok", value -> builder.existOk(value.booleanValue()));
    options.done();
    return builder.build();
  }

  Placement placement() {
    return Placement.of(text("placement"));
  }

  SetPlacementOptions placementOptions() {
    return SetPlacementOptions.builder().waitUntilReady(flag("wait")).build();
  }

  CreateIndexOptions indexOptions() {
    CreateIndexOptions.Builder builder = CreateIndexOptions.builder();
    take("name", value -> builder.name(value.textValue()));
    take("type", value -> builder.type(IndexType.of(value.textValue())));
    take("scope", value -> builder.scope(IndexScope.of(value.textValue())));
    take("sparse", value -> builder.sparse(value.booleanValue()));
    take("unique", value -> builder.unique(value.booleanValue()));
    take("wait", value -> builder.waitUntilReady(value.booleanValue()));
    take("where", value -> builder.where(value.textValue()));
    take("expressions", value -> builder.expressions(value.booleanValue()));
    take("expire_after_s", value -> builder.expireAfter(Duration.ofSeconds(value.longValue())));
    take("dimensions", value -> builder.dimensions(value.intValue()));
    take("analyzer", value -> builder.analyzer(value.textValue()));
    return builder.build();
  }

  List<Double> numbers(String name) {
    return StreamSupport.stream(node(name).spliterator(), false)
        .map(JsonNode::doubleValue)
        .toList();
  }

  VectorSearchOptions searchOptions() {
    VectorSearchOptions.Builder builder = VectorSearchOptions.builder();
    take("k", value -> builder.k(value.intValue()));
    take("filter", value -> builder.filter((ObjectNode) value));
    take("collection", value -> builder.collection(value.textValue()));
    take("metric", value -> builder.metric(VectorMetric.of(value.textValue())));
    take("text", value -> builder.text(value.textValue()));
    take("text_attribute", value -> builder.textAttribute(value.textValue()));
    take("text_attributes", value -> builder.textAttributes(texts(value)));
    take("analyzer", value -> builder.analyzer(value.textValue()));
    return builder.build();
  }

  SearchOptions textSearchOptions() {
    SearchOptions.Builder builder = SearchOptions.builder();
    take("fields", value -> builder.fields(weights(value)));
    take("analyzer", value -> builder.analyzer(value.textValue()));
    take("operator", value -> builder.operator(SearchOperator.of(value.textValue())));
    take("typos", value -> builder.typos(value.booleanValue()));
    take("prefix", value -> builder.prefix(value.booleanValue()));
    take("synonyms", value -> builder.synonyms(value.valueStream().map(Arguments::texts).toList()));
    take("stop_words", value -> builder.stopWords(texts(value)));
    take("filter", value -> builder.filter(members(value)));
    take("array_matching", value -> builder.arrayMatching(ArrayMatching.of(value.textValue())));
    take("facets", value -> builder.facets(texts(value)));
    take("facet_limit", value -> builder.facetLimit(value.intValue()));
    take("highlight", value -> builder.highlight(value.booleanValue()));
    take("vector", value -> builder.vector(value.valueStream().map(JsonNode::asDouble).toList()));
    take("vector_field", value -> builder.vectorField(value.textValue()));
    take("vector_weight", value -> builder.vectorWeight(value.doubleValue()));
    take("metric", value -> builder.metric(VectorMetric.of(value.textValue())));
    take("min_similarity", value -> builder.minSimilarity(value.doubleValue()));
    take("group_by", value -> builder.groupBy(value.textValue()));
    take("sort", value -> builder.sort(texts(value)));
    take("projection", value -> builder.projection(members(value)));
    take("candidates", value -> builder.candidates(value.intValue()));
    take("limit", value -> builder.limit(value.intValue()));
    take("offset", value -> builder.offset(value.intValue()));
    return builder.build();
  }

  private static Map<String, Number> weights(JsonNode fields) {
    Map<String, Number> weights = new LinkedHashMap<>();
    members(fields).forEach((path, weight) -> weights.put(path, weight.numberValue()));
    return weights;
  }

  SampleFieldsOptions sampleOptions() {
    SampleFieldsOptions.Builder builder = SampleFieldsOptions.builder();
    take("sample", value -> builder.sample(value.longValue()));
    return builder.build();
  }

  SaveQueryOptions saveOptions() {
    SaveQueryOptions.Builder builder = SaveQueryOptions.builder();
    take("title", value -> builder.title(value.textValue()));
    take("params", value -> builder.params((ObjectNode) value));
    take("view", value -> builder.view(QueryView.of(value.textValue())));
    return builder.build();
  }

  AdminHistoryOptions historyOptions() {
    AdminHistoryOptions.Builder builder = AdminHistoryOptions.builder();
    take("minutes", value -> builder.minutes(value.longValue()));
    return builder.build();
  }

  CreateExportOptions exportOptions() {
    CreateExportOptions.Builder builder = CreateExportOptions.builder();
    take("format", value -> builder.format(ExportFormat.of(value.textValue())));
    return builder.build();
  }

  StartImportOptions startOptions() {
    StartImportOptions.Builder builder = StartImportOptions.builder();
    take("key", value -> builder.key(texts(value)));
    take("dates", value -> builder.dates(value.textValue()));
    return builder.build();
  }

  GetImportOptions waitOptions() {
    GetImportOptions.Builder builder = GetImportOptions.builder();
    take("max_wait_ms", value -> builder.maxWait(millis(value)));
    return builder.build();
  }

  QueryPointsOptions pointsOptions() {
    QueryPointsOptions.Builder builder = QueryPointsOptions.builder();
    take("tags", value -> builder.tags(members(value)));
    take("from", builder::from);
    take("to", builder::to);
    take("fields", value -> builder.fields(texts(value)));
    take("every", value -> builder.every(value.textValue()));
    take("aggregates", value -> builder.aggregates(texts(value)));
    take("fill", builder::fill);
    take("by", value -> builder.by(texts(value)));
    take("zone", value -> builder.zone(value.textValue()));
    return builder.build();
  }

  /** Rows of points. */
  List<Map<String, JsonNode>> points() {
    return StreamSupport.stream(node("points").spliterator(), false)
        .map(Arguments::members)
        .toList();
  }

  /** The members of an object, in their order. */
  static Map<String, JsonNode> members(JsonNode object) {
    Map<String, JsonNode> found = new LinkedHashMap<>();
    object.properties().forEach(member -> found.put(member.getKey(), member.getValue()));
    return found;
  }

  /** The tags of points: an object, or names. */
  JsonNode tags() {
    return node("tags");
  }

  SetSchemaOptions schemaOptions() {
    SetSchemaOptions.Builder builder = SetSchemaOptions.builder();
    take("primary_key", value -> builder.primaryKey(texts(value)));
    take("checks", value -> builder.checks((ObjectNode) value));
    take("generated", value -> builder.generated((ObjectNode) value));
    take(
        "foreign_keys", value -> builder.foreignKeys(records(value, ForeignKeyDefinition[].class)));
    return builder.build();
  }

  List<EdgeDefinition> edgeDefinitions() {
    return records(node("edge_definitions"), EdgeDefinition[].class);
  }

  CreateGraphOptions graphOptions() {
    CreateGraphOptions.Builder builder = CreateGraphOptions.builder();
    take("integrity", value -> builder.integrity(value.booleanValue()));
    return builder.build();
  }

  static <T> List<T> records(JsonNode value, Class<T[]> type) {
    return List.of(Wire.MAPPER.convertValue(value, type));
  }

  ObjectNode object(String name) {
    return (ObjectNode) node(name);
  }

  NamespaceSettings namespaceSettings() {
    NamespaceSettings.Builder builder = NamespaceSettings.builder();
    take("placement", value -> builder.placement(Placement.of(value.textValue())));
    Arguments options =
        new Arguments(op, unconsumed.remove("options") ? args.get("options") : null);
    options.take(
        "auto_create_collections", value -> builder.autoCreateCollections(value.booleanValue()));
    options.done();
    return builder.build();
  }

  List<String> names(String name) {
    return texts(node(name));
  }

  List<PutEntry> puts() {
    List<PutEntry> found = new ArrayList<>();
    for (JsonNode item : node("items")) {
      Long ifMatch = item.hasNonNull(2) ? (Long) item.get(2).longValue() : null;
      found.add(new PutEntry(item.get(0).textValue(), item.get(1), ifMatch));
    }
    return found;
  }

  List<DeleteEntry> deletions() {
    List<DeleteEntry> found = new ArrayList<>();
    for (JsonNode item : node("items")) {
      Long ifMatch = item.hasNonNull(1) ? (Long) item.get(1).longValue() : null;
      found.add(new DeleteEntry(item.get(0).textValue(), ifMatch));
    }
    return found;
  }
}
