package dev.themisdb.client;

import dev.themisdb.client.core.Step;
import dev.themisdb.client.core.TransactionFlows;
import java.util.function.Supplier;

/** One collection within a transaction, created by {@link Transaction#collection(String)}. */
public final class TransactionCollection extends TransactionCollectionCalls {

  private final ThemisClient client;
  private final TransactionFlows flows;

  TransactionCollection(ThemisClient client, TransactionFlows flows) {
    this.client = client;
    this.flows = flows;
  }

  /**
   * The collection of this name in another namespace, within the same transaction.
   *
   * @param namespace the namespace
   * @return its handle
   */
  public TransactionCollection in(String namespace) {
    return new TransactionCollection(client, flows.in(namespace));
  }

  @Override
  TransactionFlows flows() {
    return flows;
  }

  @Override
  <T> T run(Supplier<Step<T>> flow) {
    return client.run(flow);
  }

  @Override
  <T> void perform(Supplier<Step<T>> flow) {
    client.run(flow);
  }
}
