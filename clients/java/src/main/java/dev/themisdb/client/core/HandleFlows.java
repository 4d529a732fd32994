package dev.themisdb.client.core;

import dev.themisdb.client.ListOptions;
import dev.themisdb.client.ListedEntity;
import dev.themisdb.client.ReadOptions;
import dev.themisdb.client.Urn;
import dev.themisdb.client.WriteOptions;
import dev.themisdb.client.WriteResult;
import dev.themisdb.client.errors.CollectionNotFoundException;
import dev.themisdb.client.errors.NamespaceNotFoundException;
import dev.themisdb.client.errors.ThemisException;
import dev.themisdb.client.generated.CollectionCount;
import dev.themisdb.client.generated.Operation;
import java.util.Optional;

/** What handles do beyond the calls of their client, as flows. */
public final class HandleFlows {

  private HandleFlows() {}

  /**
   * Creates or replaces, without what the document says of its own key.
   *
   * @param core the client's state
   * @param where what
   * @param document by what
   * @param options the call's
   * @return the write
   */
  public static Step<WriteResult> put(
      Core core, EntityLocator where, Object document, WriteOptions options) {
    return EntityFlows.put(core, where, plain(core, where, document, options), options);
  }

  /**
   * Merges changes into an existing entity, without what they say of its key.
   *
   * @param core the client's state
   * @param where which
   * @param changes the merge patch
   * @param options the call's
   * @return the write
   */
  public static Step<WriteResult> patch(
      Core core, EntityLocator where, Object changes, WriteOptions options) {
    return EntityFlows.patch(core, where, plain(core, where, changes, options), options);
  }

  private static Object plain(
      Core core, EntityLocator where, Object document, WriteOptions options) {
    Urn any = any(core, where, options);
    return SystemAttributes.under(core.options.json(), where.text(), document, any);
  }

  private static Urn any(Core core, EntityLocator where, WriteOptions options) {
    if (where.model() == null || where.collection() == null) {
      throw new IllegalStateException("a handle knows its collection");
    }
    return Address.anyOf(where.model(), core.namespace(options.namespace()), where.collection());
  }

  /**
   * Creates under the key that the document says, else under a new uuid.
   *
   * @param core the client's state
   * @param model the collection's model
   * @param collection the collection
   * @param document what
   * @param options the call's
   * @return the key
   */
  public static Step<String> insert(
      Core core, String model, String collection, Object document, WriteOptions options) {
    EntityLocator somewhere = EntityLocator.of(model, collection, "");
    SystemAttributes own =
        SystemAttributes.of(core.options.json(), document, any(core, somewhere, options));
    if (own.address() == null) {
      return EntityFlows.insert(core, model, collection, own.document(), options);
    }
    String key = SystemAttributes.keyOf(own.address());
    return EntityFlows.create(
            core, EntityLocator.of(model, collection, key), own.document(), options)
        .map(written -> key);
  }

  /**
   * Counts, and finds none where nothing was ever written.
   *
   * @param core the client's state
   * @param collection the collection
   * @param options the call's
   * @return how many there are
   */
  public static Step<Long> count(Core core, String collection, ReadOptions options) {
    return Step.recovering(
        () -> {
          RequestBuilder ask = new RequestBuilder(Operation.COUNT_COLLECTION, options);
          ask.path("collection", collection, RequestBuilder.NAME);
          return ask.answer(core, CollectionCount.class, CollectionCount::count);
        },
        error -> {
          if (isNothing(error)) {
            return Step.done(0L);
          }
          throw error;
        });
  }

  /**
   * The next entity of a walk, which ends at once where nothing was ever written.
   *
   * @param core the client's state
   * @param collection the collection
   * @param options the walk's
   * @param pages where the walk stands
   * @return empty at the end
   */
  public static Step<Optional<ListedEntity>> next(
      Core core, String collection, ListOptions options, Pages pages) {
    return Step.recovering(
        () -> ListingFlows.nextEntity(core, collection, options, pages),
        error -> {
          if (isNothing(error)) {
            pages.drop();
            return Step.done(Optional.empty());
          }
          throw error;
        });
  }

  private static boolean isNothing(ThemisException error) {
    return error instanceof CollectionNotFoundException
        || error instanceof NamespaceNotFoundException;
  }
}
