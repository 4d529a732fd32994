package dev.themisdb.client.core;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import dev.themisdb.client.CallOptions;
import dev.themisdb.client.Consistency;
import dev.themisdb.client.DocumentPage;
import dev.themisdb.client.FindOptions;
import dev.themisdb.client.QueryOptions;
import dev.themisdb.client.QueryResult;
import dev.themisdb.client.ReadOptions;
import dev.themisdb.client.Urn;
import dev.themisdb.client.VersionMatch;
import dev.themisdb.client.WriteInfo;
import dev.themisdb.client.WriteOptions;
import dev.themisdb.client.errors.ConfigurationException;
import dev.themisdb.client.generated.Operation;
import dev.themisdb.client.generated.QueryWarning;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Flows for find, count, update and delete by filter. The server translates them to AQL, so their
 * responses are query results. In a transaction they run as statements.
 *
 * @param <T> the document type
 */
public final class DocumentFlows<T> {

  private static final TypeReference<Long> COUNT = new ClassReference<>(Long.class);

  private final Core core;
  private final Json json;
  private final CollectionRef collection;
  private final TypeReference<T> type;
  private final @Nullable TransactionAttempt attempt;

  DocumentFlows(
      Core core,
      CollectionRef collection,
      TypeReference<T> type,
      @Nullable TransactionAttempt attempt) {
    this.core = core;
    this.json = core.options.json();
    this.collection = collection;
    this.type = type;
    this.attempt = attempt;
  }

  /**
   * Finds documents.
   *
   * @param filter the conditions
   * @param options the call options
   * @return a page, or all matches if there is no limit
   */
  public Step<DocumentPage<T>> find(Map<String, ?> filter, FindOptions options) {
    return read(findBody("find", filter, options), type, options.readOptions());
  }

  /**
   * Finds the first match.
   *
   * @param filter the conditions
   * @param options the call options
   * @return the document, if any
   */
  public Step<Optional<T>> findOne(Map<String, ?> filter, FindOptions options) {
    return read(findBody("find_one", filter, options), type, options.readOptions())
        .map(page -> page.stream().findFirst());
  }

  /**
   * Counts matches.
   *
   * @param filter the conditions
   * @param options the call options
   * @return the count
   */
  public Step<Long> count(Map<String, ?> filter, ReadOptions options) {
    return read(filterBody("count", filter), COUNT, options).map(DocumentFlows::onlyRow);
  }

  /** Applies update operators to one document, and yields it as changed. */
  Step<T> update(String key, Map<String, ?> changes, boolean upsert, WriteOptions options) {
    EntityFlows.rejectIfAbsent(options);
    collection.checkNamespace(options.namespace());
    JsonNode encoded = json.expression(encoder().changes(changes));
    boolean mayNotFit = UpdateChecks.ofOperators(json, type, encoded);
    // Under the caller's idempotency key it must be one request.
    if (!mayNotFit || attempt != null || options.idempotencyKey() != null || options.withoutKey()) {
      return update(key, changes, encoded, upsert, options, type);
    }
    VersionMatch match = options.ifMatch();
    WriteOptions condition =
        match == null ? WriteOptions.DEFAULT : WriteOptions.builder().ifMatch(match).build();
    return new CheckedUpdate<>(
            core,
            type,
            options,
            open ->
                new DocumentFlows<>(open.core, collection, type, open)
                    .update(
                        key,
                        changes,
                        encoded,
                        upsert,
                        condition,
                        new ClassReference<>(ObjectNode.class)))
        .run();
  }

  private <R> Step<R> update(
      String key,
      Map<String, ?> changes,
      JsonNode encoded,
      boolean upsert,
      WriteOptions options,
      TypeReference<R> rowType) {
    Urn template = collection.template(key);
    ObjectNode body = body("update").set("changes", encoded);
    addWriterSchema(body, List.of(changes));
    if (changes.containsKey("pull")) {
      body.put("array_matching", FilterEncoding.matching(Map.of()));
    }
    if (upsert) {
      body.put("upsert", true).put("model", template.model());
    }
    VersionMatch match = options.ifMatch();
    // An update requires the document to exist anyway.
    if (match != null && (upsert || !match.equals(VersionMatch.any()))) {
      OptionalLong version = VersionMatch.parseTag(match.header());
      body.put(
          "if_match",
          version.orElseThrow(
              () ->
                  new ConfigurationException(
                      "ifMatch of an update must be one version, got " + match)));
    }
    Call call =
        writeCall(
            options.namespace(), options.timeout(), options.idempotencyKey(), options.withoutKey());
    Supplier<Step<ObjectNode>> withKey =
        () ->
            RowKeys.resolve(core, template, key)
                .map(address -> body.put("key", SystemAttributes.keyOf(address)));
    return send("write", call, withKey, rowType, options.onWrite()).map(DocumentFlows::onlyRow);
  }

  /** Applies update operators by key, in one statement of a transaction, and counts them. */
  Step<Long> updateMany(
      List<String> keys, List<Map<String, ?>> changes, boolean upsert, WriteOptions options) {
    EntityFlows.rejectIfAbsent(options);
    if (options.ifMatch() != null) {
      throw new ConfigurationException("updateMany cannot set ifMatch: call update for that key");
    }
    Call call =
        writeCall(
            options.namespace(), options.timeout(), options.idempotencyKey(), options.withoutKey());
    if (keys.isEmpty()) {
      return Step.done(0L);
    }
    Urn template = collection.template(keys.get(0));
    ObjectNode body = body("update_many");
    ArrayNode updates = body.putArray("items");
    changes.forEach(each -> updates.addObject().set("changes", encodeChanges(each)));
    addWriterSchema(body, changes);
    if (upsert) {
      body.put("upsert", true).put("model", template.model());
    }
    Supplier<Step<ObjectNode>> withKeys =
        () ->
            RowKeys.resolver(core, template, keys)
                .map(
                    resolver -> {
                      for (int at = 0; at < keys.size(); at++) {
                        Address address = Address.of(template, resolver.apply(keys.get(at)));
                        ((ObjectNode) updates.get(at)).put("key", SystemAttributes.keyOf(address));
                      }
                      return body;
                    });
    return send("write", call, withKeys, COUNT, options.onWrite()).map(DocumentFlows::onlyRow);
  }

  /**
   * Updates or deletes all matches.
   *
   * @param filter the conditions
   * @param changes the update operators, or null to delete
   * @param options the call options
   * @return the number of documents written
   */
  public Step<Long> writeWhere(
      Map<String, ?> filter, @Nullable Map<String, ?> changes, CallOptions options) {
    ObjectNode body = filterBody(changes == null ? "delete_where" : "update_where", filter);
    if (options.inBatches()) {
      body.put("in_batches", true);
    }
    if (changes != null) {
      body.set("changes", encodeChanges(changes));
      addWriterSchema(body, List.of(changes));
    }
    Call call =
        writeCall(
            options.namespace(), options.timeout(), options.idempotencyKey(), options.withoutKey());
    call.isLongRunning = true;
    call.outlastsTimeout =
        attempt == null && options.timeout() == null && core.options.hasDefaultTimeout();
    return send("write", call, () -> Step.done(body), COUNT, options.onWrite())
        .map(DocumentFlows::onlyRow);
  }

  private ObjectNode body(String op) {
    return Json.object()
        .put("op", op)
        .put("namespace", collection.namespace())
        .put("collection", collection.name());
  }

  private ObjectNode filterBody(String op, Map<String, ?> filter) {
    if (filter == null) {
      throw new ConfigurationException("filter must not be null");
    }
    ObjectNode body = body(op).set("filter", json.expression(encoder().filter(filter)));
    return body.put("array_matching", FilterEncoding.matching(filter));
  }

  private OperandEncoder encoder() {
    return new OperandEncoder(json, type);
  }

  private JsonNode encodeChanges(Map<String, ?> changes) {
    JsonNode encoded = json.expression(encoder().changes(changes));
    var unused = UpdateChecks.ofOperators(json, type, encoded);
    return encoded;
  }

  private void addWriterSchema(ObjectNode body, List<Map<String, ?>> changes) {
    Set<String> bounded = new TreeSet<>();
    for (Map<String, ?> each : changes) {
      for (String operator : List.of("min", "max")) {
        if (each.get(operator) instanceof Map<?, ?> byPath) {
          bounded.addAll(encoder().paths(byPath.keySet()));
        }
      }
    }
    String schema = json.declared(type).forUpdates(bounded);
    if (schema != null) {
      body.putRawValue("writer_schema", new RawValue(schema));
    }
  }

  private ObjectNode findBody(String op, Map<String, ?> filter, FindOptions options) {
    ObjectNode body = filterBody(op, filter);
    OperandEncoder encoder = encoder();
    Projections projections = new Projections(encoder, json, type);
    if (!options.sort().isEmpty()) {
      body.set("sort", Json.tree(encoder.paths(options.sort())));
    }
    if (!options.fields().isEmpty()) {
      body.set("fields", Json.tree(projections.paths(options.fields())));
    }
    if (!options.projection().isEmpty()) {
      body.set("projection", projections.mapping(options.projection()));
    }
    if (options.skip() != 0) {
      body.put("skip", options.skip());
    }
    if (options.limit() != null) {
      body.put("limit", options.limit());
    }
    if (options.after() != null) {
      body.put("after", options.after());
    }
    return body;
  }

  /**
   * Streams the matches from a server-side cursor, because keyset pages without an index would each
   * read all of them.
   */
  Rows<T> iterate(Map<String, ?> filter, FindOptions options) {
    ObjectNode body = findBody("find", filter, options);
    Call call = readCall(body, options.readOptions());
    call.body = Json.encodeModel(body);
    Rows<T> rows = new Rows<>(core, "", type, Map.of(), paging(call)).openedBy(call);
    // A rerun would read another snapshot, or another range of the order.
    boolean isPlain =
        options.sort().isEmpty()
            && options.limit() == null
            && options.skip() == 0
            && options.fields().isEmpty()
            && options.projection().isEmpty();
    return isPlain && call.freshness.consistency() != Consistency.SNAPSHOT
        ? rows.resumable()
        : rows;
  }

  /** Reads the latest documents with these keys, as far as they match a filter. */
  Step<Map<String, T>> byKey(List<String> keys, Map<String, ?> filter) {
    ObjectNode body = filterBody("find", filter);
    JsonNode condition = body.path("filter");
    ObjectNode both = body.putObject("filter").set("_key", Json.tree(Map.of("$in", keys)));
    if (!condition.isEmpty()) {
      both.putArray("$and").add(condition);
    }
    ReadOptions strong = ReadOptions.builder().consistency(Consistency.STRONG).build();
    return read(body, new ClassReference<>(ObjectNode.class), strong)
        .map(
            rows -> {
              Map<String, T> found = new HashMap<>();
              rows.forEach(
                  row -> found.put(row.path("_key").asText(), json.decoder.row(row, type)));
              return found;
            });
  }

  private <R> Step<DocumentPage<R>> read(
      ObjectNode body, TypeReference<R> rowType, ReadOptions options) {
    return send("read", readCall(body, options), () -> Step.done(body), rowType, null);
  }

  private Call readCall(ObjectNode body, ReadOptions options) {
    Call call = newCall(Operation.READ_DOCUMENTS, options.namespace(), options.timeout());
    call.isLongRunning = true;
    if (attempt == null) {
      applyFreshness(call, body, core.freshness(options.consistency(), options.maxLag()));
    } else if (options.consistency() != null || options.maxLag() != null) {
      throw new ConfigurationException("a read in a transaction cannot set a consistency level");
    }
    return call;
  }

  static void applyFreshness(Call call, ObjectNode body, Freshness freshness) {
    call.reads(freshness);
    if (freshness.anyReplica()) {
      call.strongBody = Json.encodeModel(body);
    }
    if (freshness.consistency() != null) {
      body.put("consistency", freshness.consistency().wire());
    }
    if (freshness.maxLag() != null) {
      body.put("max_lag_ms", freshness.maxLag().toMillis());
    }
  }

  private Call writeCall(
      @Nullable String namespace,
      @Nullable Duration timeout,
      @Nullable String idempotencyKey,
      boolean withoutKey) {
    Call call = newCall(Operation.WRITE_DOCUMENTS, namespace, timeout);
    if (attempt == null) {
      Headers.addKey(core, call.headers, idempotencyKey, withoutKey);
      call.repeatable = call.headers.containsKey(Headers.IDEMPOTENCY_KEY);
      return call;
    }
    attempt.checkWritable();
    if (idempotencyKey != null || withoutKey) {
      throw new ConfigurationException("a write in a transaction cannot set an idempotency key");
    }
    // The statement only computes its writes; the commit applies them.
    call.writes = false;
    return call;
  }

  private Call newCall(
      Operation standalone, @Nullable String namespace, @Nullable Duration timeout) {
    collection.checkNamespace(namespace);
    Operation operation = attempt == null ? standalone : Operation.QUERY_IN_TRANSACTION;
    Call call = new Call(operation, operation.path(), core.timeoutNanos(timeout));
    call.headers.put(Headers.CONTENT_TYPE, Headers.JSON);
    call.namespace = collection.namespace();
    return call;
  }

  /**
   * Sends a request and drains its rows. In a transaction, the body is nested under {@code member}.
   */
  private <R> Step<DocumentPage<R>> send(
      String member,
      Call call,
      Supplier<Step<ObjectNode>> body,
      TypeReference<R> rowType,
      @Nullable Consumer<WriteInfo> onWrite) {
    if (attempt != null) {
      WriteReporter.rejectInTransaction(onWrite);
    }
    Rows<R> rows =
        new Rows<>(
            core.reportingTo(onWrite),
            "",
            rowType,
            Map.of(),
            paging(call),
            QueryFlows.PAGE_SIZE_MAX);
    Supplier<Step<Call>> prepare =
        () ->
            body.get()
                .map(
                    tree -> {
                      call.body = Json.encodeModel(tree);
                      return call;
                    });
    Step<QueryResult<R>> result =
        attempt == null
            ? prepare.get().then(ready -> sendStandalone(ready, rows))
            : attempt.execute(
                () ->
                    prepare
                        .get()
                        .map(
                            ready ->
                                new TransactionRequests.Statement<>(core, member, ready, rows)));
    return result.map(
        all -> {
          logWarnings(all.warnings());
          return new DocumentPage<>(all, rows.nextPage(), all.warnings());
        });
  }

  private static QueryOptions paging(Call call) {
    return QueryOptions.builder().timeout(Duration.ofNanos(call.timeoutNanos)).build();
  }

  private <R> Step<QueryResult<R>> sendStandalone(Call call, Rows<R> rows) {
    long startedAt = core.clock.getAsLong();
    return RetryLoop.perform(core, call)
        .then(
            reply -> {
              rows.begin(reply);

              return QueryFlows.all(
                  call.writes ? rows : rows.openedBy(call).restartable(), startedAt);
            });
  }

  private static <R> R onlyRow(DocumentPage<R> page) {
    return page.get(0);
  }

  static void logWarnings(List<QueryWarning> warnings) {
    warnings.forEach(
        warning -> HookList.LOGGER.log(System.Logger.Level.WARNING, warning.message()));
  }
}
