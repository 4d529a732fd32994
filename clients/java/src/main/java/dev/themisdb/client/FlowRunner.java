package dev.themisdb.client;

import dev.themisdb.client.core.Step;
import java.util.function.Function;
import java.util.function.Supplier;

/** Runs the flows of a {@link Database} by blocking. */
record FlowRunner(ThemisClient client) {

  <T> T run(Supplier<Step<T>> flow) {
    return client.run(flow);
  }

  <T> T transaction(Function<DatabaseTransaction, T> function, TransactionOptions options) {
    return client.runTransaction(
        tx -> function.apply(new DatabaseTransaction(tx.attempt, this)), options);
  }
}
