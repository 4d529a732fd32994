package dev.themisdb.client;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.themisdb.client.core.CollectionRef;
import dev.themisdb.client.core.Core;
import dev.themisdb.client.core.HandleFlows;
import dev.themisdb.client.core.Pages;
import dev.themisdb.client.core.Step;
import java.util.Iterator;
import java.util.function.Supplier;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * A collection of a {@link ThemisClient}, which makes it, for programs that name it once:
 *
 * <pre>{@code
 * CollectionHandle users = db.collection("users");
 * users.put("alice", Map.of("name", "Alice"));
 * for (ObjectNode user : users) {
 *   System.out.println(user.get("_key"));
 * }
 * }</pre>
 *
 * <p>It holds no data, and need not be closed. Whatever namespace or collection its options say,
 * its own counts.
 */
public final class CollectionHandle extends HandleOperationCalls implements Iterable<ObjectNode> {

  private final ThemisClient client;
  private final CollectionRef ref;

  CollectionHandle(ThemisClient client, CollectionRef ref) {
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
  <T> T run(Supplier<Step<T>> flow) {
    return client.run(flow);
  }

  @Override
  ThemisClient client() {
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
  public CollectionHandle in(String place) {
    return new CollectionHandle(client, ref.in(place, client.usualModel()));
  }

  /**
   * All documents in the order of their uuids, each with its {@code _key}. They are fetched while
   * they are taken.
   *
   * @return an iterator that need not be read to its end
   */
  @Override
  public Iterator<ObjectNode> iterator() {
    Pages pages = new Pages(null);
    ListOptions here = ListOptions.DEFAULT.within(namespace());
    EntityIterator entities =
        new EntityIterator(
            pages, () -> client.run(() -> HandleFlows.next(core(), name(), here, pages)));
    return entities.stream().map(ListedEntity::named).iterator();
  }

  /**
   * All documents, as {@link #iterator} gives them.
   *
   * @return a sequential stream
   */
  public Stream<ObjectNode> stream() {
    return StreamSupport.stream(spliterator(), false);
  }

  /**
   * Creates or replaces what a query answers, as {@link #putMany(Iterable)} does.
   *
   * @param rows the documents
   * @return how many were written, and their keys
   */
  public PutManyResult putMany(RowIterator<?> rows) {
    return putMany((Iterable<?>) rows);
  }

  /**
   * The changes to this collection from now on.
   *
   * @return the feed
   */
  public ChangeFeed changes() {
    return changes(ChangeFeedOptions.DEFAULT);
  }

  /**
   * The changes to this collection, as the client's {@code changes} gives them.
   *
   * @param options where to begin, and which changes to deliver
   * @return the feed
   */
  public ChangeFeed changes(ChangeFeedOptions options) {
    return client.changes(name(), options.within(namespace()));
  }

  @Override
  public String toString() {
    return "CollectionHandle[" + model() + " " + namespace() + "/" + name() + "]";
  }
}
