package dev.themisdb.client.core;

import dev.themisdb.client.ListOptions;
import dev.themisdb.client.ListedEntity;
import dev.themisdb.client.ReadOptions;
import dev.themisdb.client.Urn;
import dev.themisdb.client.WriteOptions;
import dev.themisdb.client.WriteResult;
import dev.themisdb.client.errors.CollectionNotFoundException;
import dev.themisdb.client.errors.DuplicateKeyException;
import dev.themisdb.client.errors.NamespaceNotFoundException;
import dev.themisdb.client.errors.SchemaViolationException;
import dev.themisdb.client.errors.ThemisException;
import dev.themisdb.client.generated.CollectionCount;
import dev.themisdb.client.generated.Operation;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.UUID;

/** Flows specific to collection handles. */
public final class HandleFlows {

  private HandleFlows() {}

  /**
   * Creates or replaces a document, without its system attributes.
   *
   * @param core the client's state
   * @param locator the entity
   * @param document the document
   * @param options the call options
   * @return the write result
   */
  public static Step<WriteResult> put(
      Core core, EntityLocator locator, Object document, WriteOptions options) {
    return EntityFlows.put(
        core, locator, stripAttributes(core, locator, document, options), options);
  }

  /**
   * Patches a document, without the patch's system attributes.
   *
   * @param core the client's state
   * @param locator the entity
   * @param changes the merge patch
   * @param options the call options
   * @return the write result
   */
  public static Step<WriteResult> patch(
      Core core, EntityLocator locator, Object changes, WriteOptions options) {
    return EntityFlows.patch(
        core, locator, stripAttributes(core, locator, changes, options), options);
  }

  private static Object stripAttributes(
      Core core, EntityLocator locator, Object document, WriteOptions options) {
    Urn template = template(core, locator, options);
    return SystemAttributes.strip(core.options.json(), locator.text(), document, template);
  }

  private static Urn template(Core core, EntityLocator locator, WriteOptions options) {
    if (locator.model() == null || locator.collection() == null) {
      throw new IllegalStateException("the locator has no model or collection");
    }
    return Address.template(
        locator.model(), core.namespace(options.namespace()), locator.collection());
  }

  /**
   * Creates a document under its own key, or under a new UUID.
   *
   * @param core the client's state
   * @param model the collection's model
   * @param collection the collection
   * @param document the document
   * @param options the call options
   * @return the key
   */
  public static Step<String> insert(
      Core core, String model, String collection, Object document, WriteOptions options) {
    EntityLocator placeholder = EntityLocator.of(model, collection, "");
    SystemAttributes own =
        SystemAttributes.of(core.options.json(), document, template(core, placeholder, options));
    if (own.address() == null) {
      return EntityFlows.insert(core, model, collection, own.document(), options);
    }
    String key = SystemAttributes.keyOf(own.address());
    boolean isFetched = core.options.json().fetchedKeys.isCopy(document);
    EntityLocator locator = EntityLocator.of(model, collection, key);
    return Step.recovering(
        () -> EntityFlows.create(core, locator, own.document(), options).map(written -> key),
        error -> {
          // If a fetched key is taken, or is not the row's primary key, the document is a copy.
          if (isFetched
              && (error instanceof DuplicateKeyException
                  || error instanceof SchemaViolationException)) {
            return EntityFlows.insert(
                core, model, collection, own.document(), withNextKey(options));
          }
          throw error;
        });
  }

  /** Derives another idempotency key from the caller's, which a failed request has used up. */
  private static WriteOptions withNextKey(WriteOptions options) {
    String used = options.idempotencyKey();
    if (used == null) {
      return options;
    }
    WriteOptions.Builder next =
        WriteOptions.builder()
            .idempotencyKey(
                UUID.nameUUIDFromBytes(used.getBytes(StandardCharsets.UTF_8)).toString());
    Optional.ofNullable(options.namespace()).ifPresent(next::namespace);
    Optional.ofNullable(options.timeout()).ifPresent(next::timeout);
    return next.build();
  }

  /**
   * Inserts for the client's own method, which honors the key of application objects only.
   *
   * @param core the client's state
   * @param model the collection's model
   * @param collection the collection
   * @param document the document
   * @param options the call options
   * @return the key
   */
  public static Step<String> clientInsert(
      Core core, String model, String collection, Object document, WriteOptions options) {
    return SystemAttributes.isTyped(document)
        ? insert(core, model, collection, document, options)
        : EntityFlows.insert(core, model, collection, document, options);
  }

  /**
   * Counts documents, treating a missing collection as empty.
   *
   * @param core the client's state
   * @param collection the collection
   * @param options the call options
   * @return the count
   */
  public static Step<Long> count(Core core, String collection, ReadOptions options) {
    return Step.recovering(
        () -> {
          RequestBuilder request = new RequestBuilder(Operation.COUNT_COLLECTION, options);
          request.path("collection", collection, RequestBuilder.NAME);
          return request.send(core, CollectionCount.class, CollectionCount::count);
        },
        error -> {
          if (isMissingCollection(error)) {
            return Step.done(0L);
          }
          throw error;
        });
  }

  /**
   * Returns the next entity of a listing, treating a missing collection as empty.
   *
   * @param core the client's state
   * @param collection the collection
   * @param options the listing options
   * @param pages the listing state
   * @return empty at the end
   */
  public static Step<Optional<ListedEntity>> next(
      Core core, String collection, ListOptions options, Pages pages) {
    return Step.recovering(
        () -> ListingFlows.nextEntity(core, collection, options, pages),
        error -> {
          if (isMissingCollection(error)) {
            pages.drop();
            return Step.done(Optional.empty());
          }
          throw error;
        });
  }

  static boolean isMissingCollection(ThemisException error) {
    return error instanceof CollectionNotFoundException
        || error instanceof NamespaceNotFoundException;
  }
}
