package dev.themisdb.adapter;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.themisdb.client.AsyncDatabase;
import dev.themisdb.client.CallOptions;
import dev.themisdb.client.CascadeTiming;
import dev.themisdb.client.ConnectOptions;
import dev.themisdb.client.DocumentWrite;
import dev.themisdb.client.FindOptions;
import dev.themisdb.client.ListWritesOptions;
import dev.themisdb.client.QueryOptions;
import dev.themisdb.client.ReadOptions;
import dev.themisdb.client.RowOptions;
import dev.themisdb.client.SetSchemaOptions;
import dev.themisdb.client.Themis;
import dev.themisdb.client.TransactionOptions;
import dev.themisdb.client.TruncateCollectionOptions;
import dev.themisdb.client.UndoWriteOptions;
import dev.themisdb.client.WriteInfo;
import dev.themisdb.client.WriteOptions;
import dev.themisdb.client.generated.HistoryWrite;
import dev.themisdb.client.generated.Undo;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * The op "db". A database and its asynchronous twin have the same methods, so it calls them by
 * name, on a thread that waits for the futures.
 */
final class DatabaseOps {

  private final Object database;
  private final Function<String, Object> databases;
  private final ArrayNode writes = Wire.MAPPER.createArrayNode();

  DatabaseOps(Object database, Function<String, Object> databases) {
    this.database = database;
    this.databases = databases;
  }

  /** Opens a database with the options of createClient. */
  static AutoCloseable connect(JsonNode options, boolean async) {
    ConnectOptions.Builder builder = ConnectOptions.builder();
    for (Map.Entry<String, JsonNode> option : options.properties()) {
      JsonNode value = option.getValue();
      switch (option.getKey()) {
        case "database", "endpoints" -> {}
        case "namespace" -> builder.namespace(value.textValue());
        case "timeout_ms" -> builder.timeout(Duration.ofMillis(value.longValue()));
        case "retry" -> builder.retry(ClientOptions.retry(value));
        case "token" -> builder.token(value.textValue());
        case "user" -> builder.user(value.textValue());
        case "password" -> builder.password(value.textValue());
        default -> throw new Unsupported("a database with the option " + option.getKey());
      }
    }
    String target = String.join(",", Arguments.texts(options.get("endpoints")));
    return async
        ? Themis.connectAsync(target, builder.build())
        : Themis.connect(target, builder.build());
  }

  /** The writes that the callback has received. */
  ArrayNode writes() {
    return writes;
  }

  JsonNode run(JsonNode args) {
    JsonNode result = step(database, args);
    return args.path("on_write").asBoolean()
        ? Wire.object().<ObjectNode>set("result", result).set("writes", writes)
        : result;
  }

  /** Calls a method of the database or of a transaction. */
  private JsonNode step(Object owner, JsonNode args) {
    String collection = args.path("collection").textValue();
    Class<?> type = Models.named(args.path("model").textValue());
    CallOptions options = callOptions(args);
    String method = args.get("method").textValue();
    switch (method) {
      case "query", "sql" -> {
        QueryOptions.Builder query = QueryOptions.builder();
        apply(args, query::timeout, query::onWrite);
        Class<?> rowType = type == Models.Summary.class ? Models.SummaryRow.class : type;
        Object params = method.equals("sql") ? List.of() : Map.of();
        return Models.json(
            call(
                owner,
                method,
                args.get("query").textValue(),
                params,
                RowOptions.of(rowType).with(query.build())));
      }
      case "next_value" -> {
        return Models.json(call(owner, "nextValue", args.get("name").textValue(), options));
      }
      case "transaction" -> {
        return transaction(args);
      }
      case "set_schema" -> {
        SetSchemaOptions.Builder schema = SetSchemaOptions.builder();
        if (args.has("primary_key")) {
          schema.primaryKey(Arguments.texts(args.get("primary_key")));
        }
        args.path("generated")
            .properties()
            .forEach(one -> schema.generated(one.getKey(), one.getValue().textValue()));
        call(call(owner, "admin"), "setSchema", collection, type, schema.build(), options);
        return NullNode.instance;
      }
      case "drop_collection" -> {
        call(call(owner, "admin"), "dropCollection", collection, options);
        return NullNode.instance;
      }
      case "iterate_writes" -> {
        ListWritesOptions.Builder listing = ListWritesOptions.builder().collection(collection);
        if (args.has("limit")) {
          listing.limit(args.get("limit").intValue());
        }
        Object items = call(call(owner, "admin"), "iterateWrites", listing.build(), options);
        return Models.json(
            drain(items).stream().map(write -> ((HistoryWrite) write).writeId()).toList());
      }
      case "undo" -> {
        var arguments =
            UndoWriteOptions.builder()
                .skipConflicts(args.path("skip_conflicts").asBoolean())
                .build();
        Undo undo =
            (Undo) call(owner, "undo", args.get("write_id").textValue(), arguments, options);
        return Wire.object().put("state", undo.state()).put("write_id", undo.writeId());
      }
      default -> {
        Object handle =
            args.has("owner")
                ? call(
                    owner,
                    "collection",
                    call(
                        databases.apply(args.get("owner").textValue()),
                        "collection",
                        collection,
                        type))
                : call(owner, "collection", collection, type);
        return method.equals("update_many")
            ? Models.json(
                call(
                    owner,
                    "updateMany",
                    handle,
                    DocumentOps.updates(args),
                    DocumentOps.updating(args)))
            : Models.json(onHandle(handle, type, args));
      }
    }
  }

  private Object onHandle(Object handle, Class<?> type, JsonNode args) {
    String key = args.path("key").textValue();
    Map<String, JsonNode> filter = Arguments.members(args.path("filter"));
    CallOptions options = callOptions(args);
    ReadOptions.Builder reading = ReadOptions.builder();
    apply(args, reading::timeout, callback -> {});
    ReadOptions read = reading.build();
    WriteOptions.Builder writing = WriteOptions.builder();
    apply(args, writing::timeout, writing::onWrite);
    WriteOptions write = writing.build();
    String method = args.get("method").textValue();
    return switch (method) {
      case "get" -> ((Optional<?>) call(handle, "get", key, read)).orElse(null);
      case "find", "iterate" ->
          drain(call(handle, method, filter, FindOptions.builder().readOptions(read).build()))
              .stream()
              .map(Models::json)
              .sorted(Comparator.comparing(one -> one.path("_key").asText()))
              .toList();
      case "count" -> call(handle, "count", filter, read);
      case "insert" -> {
        Object document = Models.build(args.get("data"), type);
        if (!args.path("return_document").asBoolean()) {
          yield receipt(call(handle, "insert", document, write));
        }
        JsonNode stored = Models.json(call(handle, "insertAndGet", document, write));
        yield Map.of("key", stored.get("_key"), "document", stored);
      }
      case "put" -> receipt(call(handle, "put", key, Models.build(args.get("data"), type), write));
      case "rewrite" -> {
        ObjectNode data =
            (ObjectNode) Models.json(((Optional<?>) call(handle, "get", key, read)).orElseThrow());
        yield receipt(
            call(
                handle,
                "put",
                key,
                Models.build(data.setAll((ObjectNode) args.get("data")), type),
                write));
      }
      case "patch" ->
          receipt(call(handle, "patch", key, Arguments.members(args.get("changes")), write));
      case "put_many" ->
          call(
              handle,
              "putMany",
              args.get("items")
                  .propertyStream()
                  .map(
                      item ->
                          Models.build(
                              ((ObjectNode) item.getValue()).put("_key", item.getKey()), type))
                  .toList(),
              options);
      case "update" ->
          call(
              handle,
              "update",
              key,
              DocumentOps.updateOf(args.get("changes")),
              DocumentOps.updating(args).with(write));
      case "update_where" ->
          call(handle, "updateWhere", filter, DocumentOps.updateOf(args.get("changes")), options);
      case "delete_where" -> call(handle, "deleteWhere", filter, options);
      case "delete" -> call(handle, "delete", key, write);
      case "delete_many" -> call(handle, "deleteMany", Arguments.texts(args.get("keys")), options);
      case "truncate" -> {
        call(handle, "truncate", TruncateCollectionOptions.DEFAULT, options);
        yield null;
      }
      case "rename" ->
          call(call(handle, "rename", args.get("new_name").textValue(), options), "count");
      default -> throw new Unsupported("the method " + method);
    };
  }

  private JsonNode transaction(JsonNode args) {
    CallOptions given = callOptions(args);
    var options =
        new TransactionOptions(
            Integer.MAX_VALUE,
            null,
            false,
            CascadeTiming.IMMEDIATE,
            given.timeout(),
            given.onWrite());
    Function<Object, JsonNode> steps =
        tx -> Models.json(args.get("steps").valueStream().map(step -> step(tx, step)).toList());
    Function<Object, Object> later =
        tx ->
            CompletableFuture.supplyAsync(() -> steps.apply(tx), task -> new Thread(task).start());
    return (JsonNode)
        call(database, "transaction", database instanceof AsyncDatabase ? later : steps, options);
  }

  private static JsonNode receipt(Object result) {
    DocumentWrite write = (DocumentWrite) result;
    return Wire.object()
        .put("key", write.key())
        .put("write_id", write.writeId())
        .put("undoable", write.undoable());
  }

  private CallOptions callOptions(JsonNode args) {
    CallOptions.Builder builder = CallOptions.builder();
    apply(args, builder::timeout, builder::onWrite);
    return builder.build();
  }

  private void apply(
      JsonNode args, Consumer<Duration> timeout, Consumer<Consumer<WriteInfo>> onWrite) {
    if (args.has("timeout_ms")) {
      timeout.accept(Duration.ofMillis(args.get("timeout_ms").longValue()));
    }
    if (args.path("on_write").asBoolean()) {
      onWrite.accept(
          write ->
              writes
                  .addObject()
                  .put("write_id", write.writeId())
                  .put("undoable", write.undoable()));
    }
  }

  private static List<Object> drain(Object items) {
    List<Object> all = new ArrayList<>();
    if (items instanceof Iterable<?> ready) {
      ready.forEach(all::add);
    } else {
      call(items, "forEach", (Consumer<Object>) all::add);
    }
    return all;
  }

  /** Calls the public method that takes these arguments, and waits for its result. */
  static Object call(Object target, String name, Object... arguments) {
    Method method =
        Arrays.stream(target.getClass().getMethods())
            .filter(
                each -> each.getName().equals(name) && each.getParameterCount() == arguments.length)
            .filter(
                each ->
                    IntStream.range(0, arguments.length)
                        .allMatch(at -> each.getParameterTypes()[at].isInstance(arguments[at])))
            .findFirst()
            .orElseThrow(() -> new IllegalStateException(target.getClass() + " lacks " + name));
    try {
      Object result = method.invoke(target, arguments);
      return result instanceof CompletableFuture<?> future ? future.join() : result;
    } catch (InvocationTargetException | CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e);
    } catch (IllegalAccessException e) {
      throw new IllegalStateException(e);
    }
  }
}
