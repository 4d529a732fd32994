package dev.themisdb.adapter;

import dev.themisdb.client.AsyncThemisClient;
import dev.themisdb.client.CallOptions;
import dev.themisdb.client.CommitSchemaChangeOptions;
import dev.themisdb.client.GetSchemaChangeOptions;
import dev.themisdb.client.StartSchemaChangeOptions;
import dev.themisdb.client.ThemisClient;
import dev.themisdb.client.generated.CollectionChange;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;

/** The ops on schema changes, for both clients. */
final class SchemaChangeOps {

  static final Set<String> NAMES =
      Set.of(
          "start_schema_change",
          "commit_schema_change",
          "get_schema_change",
          "list_schema_changes");

  private final String op;
  private final CallOptions options;
  private final String id;
  private final StartSchemaChangeOptions.Builder start = StartSchemaChangeOptions.builder();
  private final CommitSchemaChangeOptions.Builder commit = CommitSchemaChangeOptions.builder();
  private final GetSchemaChangeOptions.Builder get = GetSchemaChangeOptions.builder();

  SchemaChangeOps(String op, Arguments args, CallOptions options) {
    this.op = op;
    this.options = options;
    this.id = args.textOrNull("change_id");
    args.take(
        "collections",
        value -> {
          List<CollectionChange> collections = Arguments.records(value, CollectionChange[].class);
          start.collections(collections);
          commit.collections(collections);
        });
    args.take("max_wait_ms", value -> get.maxWait(Duration.ofMillis(value.longValue())));
    args.done();
  }

  Callable<Object> on(ThemisClient client) {
    return switch (op) {
      case "start_schema_change" -> () -> client.startSchemaChange(start.build(), options);
      case "commit_schema_change" -> () -> client.commitSchemaChange(id, commit.build(), options);
      case "get_schema_change" -> () -> client.getSchemaChange(id, get.build(), options);
      default -> () -> client.listSchemaChanges(options);
    };
  }

  CompletableFuture<?> on(AsyncThemisClient client) {
    return switch (op) {
      case "start_schema_change" -> client.startSchemaChange(start.build(), options);
      case "commit_schema_change" -> client.commitSchemaChange(id, commit.build(), options);
      case "get_schema_change" -> client.getSchemaChange(id, get.build(), options);
      default -> client.listSchemaChanges(options);
    };
  }
}
