package dev.themisdb.client.core;

import dev.themisdb.client.WriteInfo;
import dev.themisdb.client.errors.ConfigurationException;
import dev.themisdb.client.errors.ThemisException;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Passes each write of one call to its {@code onWrite} callback, once and one at a time. */
final class WriteReporter {

  final Consumer<WriteInfo> callback;
  private final Set<String> reported = new HashSet<>();

  WriteReporter(Consumer<WriteInfo> callback) {
    this.callback = callback;
  }

  /** A request that is repeated under its idempotency key gives the same id again. */
  synchronized void report(WriteInfo write) {
    if (!reported.add(write.writeId())) {
      return;
    }
    try {
      callback.accept(write);
    } catch (ThemisException e) {
      // The flows would take it for the failure of this write.
      throw new IllegalStateException(
          "the write " + write.writeId() + " was applied, but onWrite has failed", e);
    }
  }

  /** Refuses the callback of a write that only a commit applies. */
  static void rejectInTransaction(@Nullable Consumer<WriteInfo> callback) {
    if (callback != null) {
      throw new ConfigurationException(
          "a write in a transaction has no id of its own: set onWrite in the TransactionOptions");
    }
  }
}
