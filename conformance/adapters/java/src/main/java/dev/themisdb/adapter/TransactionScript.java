package dev.themisdb.adapter;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.themisdb.client.AsyncDatabaseTransaction;
import dev.themisdb.client.AsyncThemisClient;
import dev.themisdb.client.CascadeTiming;
import dev.themisdb.client.DatabaseTransaction;
import dev.themisdb.client.DocumentPage;
import dev.themisdb.client.DocumentWrite;
import dev.themisdb.client.RowOptions;
import dev.themisdb.client.ThemisClient;
import dev.themisdb.client.TransactionOptions;
import dev.themisdb.client.WriteOptions;
import dev.themisdb.client.errors.ApiException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Runs the steps of the "transaction" op on either client. */
final class TransactionScript {

  /** Thrown by the "raise" step. */
  private static final class Raised extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  private static final RowOptions<JsonNode> ROWS = RowOptions.of(JsonNode.class);

  private final JsonNode steps;
  private final boolean once;
  private final TransactionOptions options;
  private int attempts;

  TransactionScript(Arguments args) {
    steps = args.node("steps");
    once = args.flag("once");
    int attemptsMax = args.has("max_attempts") ? args.number("max_attempts") : Integer.MAX_VALUE;
    CascadeTiming cascades =
        args.has("cascades")
            ? CascadeTiming.valueOf(args.text("cascades").toUpperCase(Locale.ROOT))
            : CascadeTiming.IMMEDIATE;
    options = new TransactionOptions(attemptsMax, null, args.flag("read_only"), cascades);
    args.done();
  }

  JsonNode run(ThemisClient client) {
    try {
      if (!once) {
        return outcome(client.runTransaction(tx -> attempt(client, tx), options));
      }
      try (DatabaseTransaction tx =
          options.readOnly()
              ? client.readOnlyTransaction()
              : client.transaction(options.cascades())) {
        ArrayNode results = attempt(client, tx);
        tx.commit();
        return outcome(results);
      }
    } catch (Raised raised) {
      return outcome(null);
    }
  }

  CompletableFuture<JsonNode> run(AsyncThemisClient client) {
    CompletableFuture<ArrayNode> done;
    if (once) {
      AsyncDatabaseTransaction tx =
          options.readOnly()
              ? client.readOnlyTransaction()
              : client.transaction(options.cascades());
      done = attempt(client, tx).thenCompose(results -> tx.commit().thenApply(none -> results));
    } else {
      done = client.runTransaction(tx -> attempt(client, tx), options);
    }
    CompletableFuture<JsonNode> reply = new CompletableFuture<>();
    done.whenComplete(
        (results, error) -> {
          Throwable cause = error instanceof CompletionException ? error.getCause() : error;
          if (cause == null || cause instanceof Raised) {
            reply.complete(outcome(results));
          } else {
            reply.completeExceptionally(cause);
          }
        });
    return reply;
  }

  private JsonNode outcome(ArrayNode results) {
    var found = Wire.object().put("attempts", attempts);
    return results == null ? found.put("raised", true) : found.set("results", results);
  }

  private ArrayNode attempt(ThemisClient client, DatabaseTransaction tx) {
    attempts++;
    ArrayNode results = Wire.MAPPER.createArrayNode();
    for (JsonNode step : steps) {
      results.add(shape(isSkipped(step) ? null : step(client, tx, step, results)));
    }
    return results;
  }

  private CompletableFuture<ArrayNode> attempt(
      AsyncThemisClient client, AsyncDatabaseTransaction tx) {
    attempts++;
    var done = CompletableFuture.completedFuture(Wire.MAPPER.createArrayNode());
    for (JsonNode step : steps) {
      done =
          isSkipped(step)
              ? done.thenApply(ArrayNode::addNull)
              : done.thenCompose(
                  results -> step(client, tx, step, results).thenApply(v -> results.add(shape(v))));
    }
    return done;
  }

  private static Object step(
      ThemisClient client, DatabaseTransaction tx, JsonNode step, ArrayNode results) {
    String op = opOf(step);
    if (op.equals("query")) {
      try {
        return tx.query(step.get("query").textValue(), params(step), ROWS);
      } catch (ApiException error) {
        if (!step.has("catch")) {
          throw error;
        }
        return "caught";
      }
    }
    if (op.equals("query_outside")) {
      return client.query(step.get("query").textValue());
    }
    String name = step.get("collection").textValue();
    var handle = tx.collection(name, JsonNode.class);
    if (op.equals("update_many")) {
      return tx.updateMany(handle, DocumentOps.updates(step), DocumentOps.updating(step));
    }
    if (DocumentOps.NAMES.contains(op)) {
      return new DocumentOps(op, new Arguments(op, step)).on(handle);
    }
    String key = step.path("uuid").textValue();
    switch (op) {
      case "put" -> handle.put(key, data(step, results), conditions(step));
      case "patch" -> handle.patch(key, Arguments.members(step.get("changes")), conditions(step));
      case "delete" -> handle.delete(key, conditions(step));
      default -> {
        return switch (op) {
          case "get" -> stored(handle.get(key));
          case "exists" -> handle.get(key).isPresent();
          case "batch_get" -> stored(handle.getMany(keys(step)));
          case "insert" -> handle.insert(data(step, results)).key();
          default -> throw new Unsupported("the step " + op);
        };
      }
    }
    return null;
  }

  private static CompletableFuture<?> step(
      AsyncThemisClient client, AsyncDatabaseTransaction tx, JsonNode step, ArrayNode results) {
    String op = opOf(step);
    if (op.equals("query")) {
      var rows = tx.query(step.get("query").textValue(), params(step), ROWS);
      return step.has("catch") ? rows.handle((all, error) -> all == null ? "caught" : all) : rows;
    }
    if (op.equals("query_outside")) {
      return client.query(step.get("query").textValue());
    }
    String name = step.get("collection").textValue();
    var handle = tx.collection(name, JsonNode.class);
    if (op.equals("update_many")) {
      return tx.updateMany(handle, DocumentOps.updates(step), DocumentOps.updating(step));
    }
    if (DocumentOps.NAMES.contains(op)) {
      return new DocumentOps(op, new Arguments(op, step)).on(handle);
    }
    String key = step.path("uuid").textValue();
    return switch (op) {
      case "get" -> handle.get(key).thenApply(TransactionScript::stored);
      case "exists" -> handle.get(key).thenApply(Optional::isPresent);
      case "batch_get" -> handle.getMany(keys(step)).thenApply(TransactionScript::stored);
      case "insert" -> handle.insert(data(step, results)).thenApply(DocumentWrite::key);
      case "put" -> handle.put(key, data(step, results), conditions(step)).thenRun(() -> {});
      case "patch" ->
          handle
              .patch(key, Arguments.members(step.get("changes")), conditions(step))
              .thenRun(() -> {});
      case "delete" -> handle.delete(key, conditions(step)).thenRun(() -> {});
      default -> throw new Unsupported("the step " + op);
    };
  }

  /** Strips the attributes that a read adds. */
  private static Optional<JsonNode> stored(Optional<JsonNode> found) {
    return found.map(document -> ((ObjectNode) document).remove(List.of("_key", "_rev")));
  }

  private static List<Optional<JsonNode>> stored(List<Optional<JsonNode>> found) {
    return found.stream().map(TransactionScript::stored).toList();
  }

  private boolean isSkipped(JsonNode step) {
    return attempts > step.path("until_attempt").asInt(attempts);
  }

  private static String opOf(JsonNode step) {
    String op = step.get("op").textValue();
    if (op.equals("raise")) {
      throw new Raised();
    }
    return op;
  }

  private static JsonNode data(JsonNode step, ArrayNode results) {
    return step.has("data_of") ? results.get(step.get("data_of").intValue()) : step.get("data");
  }

  private static Map<String, JsonNode> params(JsonNode step) {
    Map<String, JsonNode> params = new HashMap<>();
    step.path("params").properties().forEach(each -> params.put(each.getKey(), each.getValue()));
    return params;
  }

  private static List<String> keys(JsonNode step) {
    List<String> keys = new ArrayList<>();
    step.get("uuids").forEach(key -> keys.add(key.textValue()));
    return keys;
  }

  private static WriteOptions conditions(JsonNode step) {
    WriteOptions.Builder builder = WriteOptions.builder();
    if (step.has("if_match")) {
      Arguments.setIfMatch(builder, step.get("if_match"));
    }
    return builder.build();
  }

  private static JsonNode shape(Object value) {
    if (value instanceof List<?> && !(value instanceof DocumentPage<?>)) {
      ArrayNode found = Wire.MAPPER.createArrayNode();
      ((Iterable<?>) value).forEach(each -> found.add(shape(each)));
      return found;
    }
    return Wire.shape("transaction", value);
  }
}
