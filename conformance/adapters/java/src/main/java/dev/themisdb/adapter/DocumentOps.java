package dev.themisdb.adapter;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.themisdb.client.AsyncDocumentCollection;
import dev.themisdb.client.AsyncThemisClient;
import dev.themisdb.client.CallOptions;
import dev.themisdb.client.DocumentCollection;
import dev.themisdb.client.DocumentPage;
import dev.themisdb.client.FindOptions;
import dev.themisdb.client.HandleOptions;
import dev.themisdb.client.ThemisClient;
import dev.themisdb.client.Update;
import dev.themisdb.client.UpdateOptions;
import java.math.BigDecimal;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/** The find, update and delete-by-filter ops, for both clients and their transactions. */
final class DocumentOps {

  static final Set<String> NAMES =
      Set.of("find", "find_one", "count", "update", "update_where", "delete_where");

  private final String op;
  private final String collection;
  private final String key;
  private final Map<String, ?> filter;
  private final Update update;
  private final FindOptions find;
  private final UpdateOptions updating;
  private final CallOptions call;

  DocumentOps(String op, Arguments args) {
    this.op = op;
    collection = args.text("collection");
    key = args.textOrNull("uuid");

    filter = args.has("filter") ? Arguments.members(args.node("filter")) : Map.of();
    update = args.has("changes") ? updateOf(args.node("changes")) : new Update();
    FindOptions.Builder builder = FindOptions.builder().readOptions(args.read());
    args.take("sort", value -> sort(builder, value));
    args.take("fields", value -> fields(builder, value));
    args.take("skip", value -> builder.skip(value.intValue()));
    args.take("limit", value -> builder.limit(value.intValue()));
    args.take("after", value -> builder.after(value.textValue()));
    find = builder.build();
    updating =
        (args.flag("upsert") ? UpdateOptions.UPSERT : UpdateOptions.DEFAULT).with(args.write());
    call = args.call();
  }

  /** Returns the {@code updates} of an {@code update_many} step. */
  static Map<String, Update> updates(JsonNode step) {
    Map<String, Update> updates = new LinkedHashMap<>();
    step.get("updates").properties().forEach(e -> updates.put(e.getKey(), updateOf(e.getValue())));
    return updates;
  }

  static UpdateOptions updating(JsonNode step) {
    return step.path("upsert").asBoolean() ? UpdateOptions.UPSERT : UpdateOptions.DEFAULT;
  }

  static Update updateOf(JsonNode changes) {
    Update update = new Update();
    Arguments.members(changes).forEach((name, operands) -> addChanges(update, name, operands));
    return update;
  }

  private static void addChanges(Update update, String operator, JsonNode operands) {
    if (operator.equals("unset")) {
      Arguments.texts(operands).forEach(update::unset);
      return;
    }
    Arguments.members(operands)
        .forEach(
            (field, value) -> {
              switch (operator) {
                case "set" -> update.set(field, value);
                case "set_on_insert" -> update.setOnInsert(field, value);
                case "inc" -> update.inc(field, new BigDecimal(value.asText()));
                case "min" -> update.min(field, value);
                case "max" -> update.max(field, value);
                case "push" ->
                    update.pushAll(
                        field,
                        elements(value),
                        value.has("$each") ? Arguments.members(value) : Map.of());
                case "add_to_set" -> update.addToSetAll(field, elements(value));
                case "pull" -> pull(update, field, value);
                default -> throw new Unsupported("the update operator " + operator);
              }
            });
  }

  private static void pull(Update update, String field, JsonNode value) {
    if (value.isObject() && !value.has("$each")) {
      update.pullWhere(field, Arguments.members(value));
    } else {
      update.pullAll(field, elements(value));
    }
  }

  private static void sort(FindOptions.Builder builder, JsonNode sort) {
    if (sort.isObject()) {
      Map<String, Integer> directions = new LinkedHashMap<>();
      sort.properties()
          .forEach(field -> directions.put(field.getKey(), field.getValue().intValue()));
      builder.sort(directions);
    } else {
      builder.sort(Arguments.texts(sort).toArray(String[]::new));
    }
  }

  private static void fields(FindOptions.Builder builder, JsonNode fields) {
    if (fields.isObject()) {
      builder.fields(Arguments.members(fields));
    } else {
      builder.fields(Arguments.texts(fields).toArray(String[]::new));
    }
  }

  private static List<JsonNode> elements(JsonNode value) {
    return value.has("$each") ? value.get("$each").valueStream().toList() : List.of(value);
  }

  Object on(ThemisClient client) {
    return on(
        client.collection(collection, JsonNode.class, new HandleOptions(call.namespace(), null)));
  }

  Object on(DocumentCollection<JsonNode> handle) {
    return switch (op) {
      case "find" -> page(handle.find(filter, find));
      case "find_one" -> handle.findOne(filter, find).map(this::projected);
      case "count" -> handle.count(filter, find.readOptions());
      case "update" -> handle.update(key, update, updating);
      case "update_where" -> handle.updateWhere(filter, update, call);
      default -> handle.deleteWhere(filter, call);
    };
  }

  CompletableFuture<?> on(AsyncThemisClient client) {
    return on(
        client.collection(collection, JsonNode.class, new HandleOptions(call.namespace(), null)));
  }

  CompletableFuture<?> on(AsyncDocumentCollection<JsonNode> handle) {
    return switch (op) {
      case "find" -> map(handle.find(filter, find), this::page);
      case "find_one" -> map(handle.findOne(filter, find), one -> one.map(this::projected));
      case "count" -> handle.count(filter, find.readOptions());
      case "update" -> handle.update(key, update, updating);
      case "update_where" -> handle.updateWhere(filter, update, call);
      default -> handle.deleteWhere(filter, call);
    };
  }

  /** Unlike thenApply, it does not wrap the error, which must be the SDK's own. */
  private static <T> CompletableFuture<T> map(CompletableFuture<T> call, UnaryOperator<T> change) {
    CompletableFuture<T> mapped = new CompletableFuture<>();
    call.whenComplete(
        (value, error) -> {
          if (error == null) {
            mapped.complete(change.apply(value));
          } else {
            mapped.completeExceptionally(error);
          }
        });
    return mapped;
  }

  private DocumentPage<JsonNode> page(DocumentPage<JsonNode> found) {
    found.forEach(this::projected);
    return found;
  }

  /** This SDK adds _rev to a projection that does not name it, which the protocol does not. */
  private JsonNode projected(JsonNode document) {
    boolean isProjected = !find.fields().isEmpty() || !find.projection().isEmpty();
    if (isProjected && !find.fields().contains("_rev") && !find.projection().containsKey("_rev")) {
      ((ObjectNode) document).remove("_rev");
    }
    return document;
  }
}
