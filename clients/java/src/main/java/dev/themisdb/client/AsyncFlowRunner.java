package dev.themisdb.client;

import dev.themisdb.client.core.Step;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Runs the flows of an {@link AsyncDatabase}. An open transaction watches them for failures. */
record AsyncFlowRunner(AsyncThemisClient client, @Nullable AsyncTransaction open) {

  AsyncFlowRunner(AsyncThemisClient client) {
    this(client, null);
  }

  <T> CompletableFuture<T> run(Supplier<Step<T>> flow) {
    return open == null ? client.run(flow) : open.run(flow);
  }

  <T> CompletableFuture<T> transaction(
      Function<AsyncDatabaseTransaction, ? extends CompletionStage<T>> function,
      TransactionOptions options) {
    return client.runTransaction(
        tx ->
            function.apply(
                new AsyncDatabaseTransaction(tx.attempt, new AsyncFlowRunner(client, tx))),
        options);
  }
}
