package dev.themisdb.adapter;

import dev.themisdb.client.AsyncThemisClient;
import dev.themisdb.client.CallOptions;
import dev.themisdb.client.CopyFromHistoryOptions;
import dev.themisdb.client.GetUndoOptions;
import dev.themisdb.client.ListWritesOptions;
import dev.themisdb.client.RevertWritesOptions;
import dev.themisdb.client.ThemisClient;
import dev.themisdb.client.UndoWriteOptions;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;

/** The ops that take back writes, for both clients. */
final class UndoOps {

  static final Set<String> NAMES =
      Set.of(
          "list_writes",
          "erase_history",
          "undo_write",
          "revert_writes",
          "get_undo",
          "copy_from_history");

  private final String op;
  private final CallOptions options;
  private final String writeId;
  private final String jobId;
  private final String collection;
  private final String key;
  private final ListWritesOptions.Builder list = ListWritesOptions.builder();
  private final String newName;
  private final CopyFromHistoryOptions.Builder copy = CopyFromHistoryOptions.builder();
  private final UndoWriteOptions.Builder undo = UndoWriteOptions.builder();
  private final RevertWritesOptions.Builder revert = RevertWritesOptions.builder();
  private final GetUndoOptions.Builder get = GetUndoOptions.builder();

  UndoOps(String op, Arguments args, CallOptions options) {
    this.op = op;
    this.options = options;
    this.writeId = args.textOrNull("write_id");
    this.jobId = args.textOrNull("job_id");
    this.newName = args.textOrNull("new_name");
    this.collection = args.textOrNull("collection");
    this.key = args.textOrNull("key");
    if (collection != null) {
      list.collection(collection);
      copy.collection(collection);
    }
    args.take("min_documents", value -> list.minDocuments(value.intValue()));
    args.take("limit", value -> list.limit(value.intValue()));
    args.take(
        "dry_run",
        value -> {
          undo.dryRun(value.booleanValue());
          revert.dryRun(value.booleanValue());
        });
    args.take("skip_conflicts", value -> undo.skipConflicts(value.booleanValue()));
    args.take(
        "before",
        value -> {
          revert.before(value.textValue());
          copy.before(value.textValue());
        });
    args.take("collections", value -> revert.collections(Arguments.texts(value)));
    args.take(
        "where",
        value -> {
          revert.where(value.textValue());
          copy.where(value.textValue());
        });
    args.take("max_wait_ms", value -> get.maxWait(Duration.ofMillis(value.longValue())));
    args.done();
  }

  Callable<Object> on(ThemisClient client) {
    return switch (op) {
      case "list_writes" -> () -> client.listWrites(list.build(), options);
      case "erase_history" -> () -> client.eraseHistory(collection, key, options);
      case "undo_write" -> () -> client.undoWrite(writeId, undo.build(), options);
      case "revert_writes" -> () -> client.revertWrites(revert.build(), options);
      case "copy_from_history" -> () -> client.copyFromHistory(newName, copy.build(), options);
      default -> () -> client.getUndo(jobId, get.build(), options);
    };
  }

  CompletableFuture<?> on(AsyncThemisClient client) {
    return switch (op) {
      case "list_writes" -> client.listWrites(list.build(), options);
      case "erase_history" -> client.eraseHistory(collection, key, options);
      case "undo_write" -> client.undoWrite(writeId, undo.build(), options);
      case "revert_writes" -> client.revertWrites(revert.build(), options);
      case "copy_from_history" -> client.copyFromHistory(newName, copy.build(), options);
      default -> client.getUndo(jobId, get.build(), options);
    };
  }
}
