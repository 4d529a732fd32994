package dev.themisdb.client;

import dev.themisdb.client.core.Step;
import dev.themisdb.client.core.TransactionFlows;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** One collection within a transaction, created by {@link AsyncTransaction#collection(String)}. */
public final class AsyncTransactionCollection extends AsyncTransactionCollectionCalls {

  private final AsyncThemisClient client;
  private final TransactionFlows flows;

  AsyncTransactionCollection(AsyncThemisClient client, TransactionFlows flows) {
    this.client = client;
    this.flows = flows;
  }

  /**
   * The collection of this name in another namespace, within the same transaction.
   *
   * @param namespace the namespace
   * @return its handle
   */
  public AsyncTransactionCollection in(String namespace) {
    return new AsyncTransactionCollection(client, flows.in(namespace));
  }

  @Override
  TransactionFlows flows() {
    return flows;
  }

  @Override
  <T> CompletableFuture<T> run(Supplier<Step<T>> flow) {
    return client.run(flow);
  }

  @Override
  <T> CompletableFuture<Void> perform(Supplier<Step<T>> flow) {
    return client.run(() -> flow.get().withoutValue());
  }
}
