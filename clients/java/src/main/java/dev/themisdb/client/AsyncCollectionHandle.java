package dev.themisdb.client;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.themisdb.client.core.CollectionRef;
import dev.themisdb.client.core.Core;
import dev.themisdb.client.core.HandleFlows;
import dev.themisdb.client.core.Pages;
import dev.themisdb.client.core.Step;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A collection of an {@link AsyncThemisClient}, which makes it, for programs that name it once:
 *
 * <pre>{@code
 * AsyncCollectionHandle users = db.collection("users");
 * users.put("alice", Map.of("name", "Alice")).thenCompose(written -> users.count());
 * }</pre>
 *
 * <p>It holds no data, and need not be closed. Whatever namespace or collection its options say,
 * its own counts.
 */
public final class AsyncCollectionHandle extends AsyncHandleOperationCalls {

  private final AsyncThemisClient client;
  private final CollectionRef ref;

  AsyncCollectionHandle(AsyncThemisClient client, CollectionRef ref) {
    this.client = client;
    this.ref = ref;
  }

  @Override
  CollectionRef ref() {
    return ref;
  }

  @Override
  Core core() {
    return client.core();
  }

  @Override
  <T> CompletableFuture<T> run(Supplier<Step<T>> flow) {
    return client.run(flow);
  }

  @Override
  AsyncThemisClient client() {
    return client;
  }

  /**
   * The collection's model, as far as the handle knows: the first call finds out.
   *
   * @return relational, document, graph, vector or timeseries
   */
  public String model() {
    return ref.model();
  }

  /**
   * The namespace that it is in.
   *
   * @return its name
   */
  @Override
  public String namespace() {
    return ref.namespace();
  }

  /**
   * The collection's name.
   *
   * @return the name
   */
  @Override
  public String name() {
    return ref.name();
  }

  /**
   * The collection of this name in another namespace.
   *
   * @param place the namespace
   * @return its handle
   */
  public AsyncCollectionHandle in(String place) {
    return new AsyncCollectionHandle(client, ref.in(place, client.usualModel()));
  }

  /**
   * Walks through all documents in the order of their uuids, each with its {@code _key}.
   *
   * @param consumer is given each document, one after the other
   * @return done after the last one
   */
  public CompletableFuture<Void> forEach(Consumer<ObjectNode> consumer) {
    Pages pages = new Pages(null);
    ListOptions here = ListOptions.DEFAULT.within(namespace());
    AsyncEntityIterator entities =
        new AsyncEntityIterator(
            pages, () -> client.run(() -> HandleFlows.next(core(), name(), here, pages)));
    return entities.forEach(entity -> consumer.accept(entity.named()));
  }

  /**
   * The changes to this collection from now on.
   *
   * @return the feed
   */
  public AsyncChangeFeed changes() {
    return changes(ChangeFeedOptions.DEFAULT);
  }

  /**
   * The changes to this collection, as the client's {@code changes} gives them.
   *
   * @param options where to begin, and which changes to deliver
   * @return the feed
   */
  public AsyncChangeFeed changes(ChangeFeedOptions options) {
    return client.changes(name(), options.within(namespace()));
  }

  @Override
  public String toString() {
    return "AsyncCollectionHandle[" + model() + " " + namespace() + "/" + name() + "]";
  }
}
