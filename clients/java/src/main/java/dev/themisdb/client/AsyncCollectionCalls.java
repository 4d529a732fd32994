// Generated from CollectionCalls by `python -m tools.codegen`: do not edit.

package dev.themisdb.client;

import dev.themisdb.client.core.Provisioning;
import dev.themisdb.client.core.RequestBuilder;
import dev.themisdb.client.generated.Collection;
import dev.themisdb.client.generated.CollectionCount;
import dev.themisdb.client.generated.CollectionList;
import dev.themisdb.client.generated.Dropped;
import dev.themisdb.client.generated.ErrorCode;
import dev.themisdb.client.generated.Model;
import dev.themisdb.client.generated.Operation;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The client's methods for collections. */
abstract class AsyncCollectionCalls extends AsyncGraphCalls {

  AsyncCollectionCalls() {}

  /**
   * Lists the collections of a namespace.
   *
   * @return the collections, in the order of their names
   */
  public CompletableFuture<List<Collection>> listCollections() {
    return listCollections(CallOptions.DEFAULT);
  }

  /**
   * Lists the collections of a namespace.
   *
   * <p>Paginated, ordered by name.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, or an error common to all calls.
   *
   * @param options the call options
   * @return the collections, in the order of their names
   */
  public CompletableFuture<List<Collection>> listCollections(CallOptions options) {
    var request = new RequestBuilder(Operation.LIST_COLLECTIONS, options);
    return run(
        () ->
            request.pages(
                core(), CollectionList.class, CollectionList::items, CollectionList::cursor));
  }

  /**
   * Creates a collection.
   *
   * @param name its name
   * @param model its model
   * @return a collection
   */
  public CompletableFuture<Collection> createCollection(String name, String model) {
    return createCollection(name, model, CallOptions.DEFAULT);
  }

  /**
   * Creates a collection.
   *
   * @param name its name
   * @param model its model
   * @param options the call options
   * @return a collection
   */
  public CompletableFuture<Collection> createCollection(
      String name, String model, CallOptions options) {
    return createCollection(name, model, CollectionSettings.DEFAULT, options);
  }

  /**
   * Creates a collection.
   *
   * @param name its name
   * @param model its model
   * @param settings the optional arguments
   * @return a collection
   */
  public CompletableFuture<Collection> createCollection(
      String name, String model, CollectionSettings settings) {
    return createCollection(name, model, settings, CallOptions.DEFAULT);
  }

  /**
   * Creates a collection.
   *
   * <p>The model is fixed for the life of the collection. Its name is unique in the namespace
   * across models: an existing name is 409 collection_exists, or collection_model_mismatch if that
   * collection has another model. A {@code writer} may create a collection that its first write
   * would create: one with default options.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#COLLECTION_EXISTS},
   * {@link ErrorCode#COLLECTION_MODEL_MISMATCH}, {@link ErrorCode#SCHEMA_CHANGE_CONFLICT}, or an
   * error common to all calls.
   *
   * @param name its name
   * @param model its model
   * @param settings the optional arguments
   * @param options the call options
   * @return a collection
   */
  public CompletableFuture<Collection> createCollection(
      String name, String model, CollectionSettings settings, CallOptions options) {
    var request = new RequestBuilder(Operation.CREATE_COLLECTION, options);
    request.member("name", name, RequestBuilder.NAME);
    request.member("model", model, RequestBuilder.MODEL);
    request.option("description", settings.description(), null);
    request.option("cache_max_age_s", settings.cacheMaxAgeSeconds(), null);
    request.option("change_feed", settings.changeFeed(), null);
    request.option("points_retention_days", settings.pointsRetentionDays(), null);
    request.option("change_images", settings.changeImages(), null);
    return run(() -> Provisioning.orExisting(core(), request, name, settings.existOk()));
  }

  /**
   * Creates a collection.
   *
   * @param name its name
   * @param model its model
   * @return a collection
   */
  public CompletableFuture<Collection> createCollection(String name, Model model) {
    return createCollection(name, model.wire(), CallOptions.DEFAULT);
  }

  /**
   * Creates a collection.
   *
   * @param name its name
   * @param model its model
   * @param options the call options
   * @return a collection
   */
  public CompletableFuture<Collection> createCollection(
      String name, Model model, CallOptions options) {
    return createCollection(name, model.wire(), options);
  }

  /**
   * Creates a collection.
   *
   * @param name its name
   * @param model its model
   * @param settings the optional arguments
   * @return a collection
   */
  public CompletableFuture<Collection> createCollection(
      String name, Model model, CollectionSettings settings) {
    return createCollection(name, model.wire(), settings, CallOptions.DEFAULT);
  }

  /**
   * Creates a collection.
   *
   * @param name its name
   * @param model its model
   * @param settings the optional arguments
   * @param options the call options
   * @return a collection
   */
  public CompletableFuture<Collection> createCollection(
      String name, Model model, CollectionSettings settings, CallOptions options) {
    return createCollection(name, model.wire(), settings, options);
  }

  /**
   * Describes a collection.
   *
   * @param collection the name of the collection
   * @return a collection
   */
  public CompletableFuture<Collection> getCollection(String collection) {
    return getCollection(collection, CallOptions.DEFAULT);
  }

  /**
   * Describes a collection.
   *
   * <p>Returns its model, options and creation time.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#COLLECTION_NOT_FOUND}, or
   * an error common to all calls.
   *
   * @param collection the name of the collection
   * @param options the call options
   * @return a collection
   */
  public CompletableFuture<Collection> getCollection(String collection, CallOptions options) {
    var request = new RequestBuilder(Operation.GET_COLLECTION, options);
    request.path("collection", collection, RequestBuilder.NAME);
    return run(() -> request.send(core(), Collection.class));
  }

  /**
   * Changes the options of a collection.
   *
   * @param collection the name of the collection
   * @param settings the optional arguments
   * @return a collection
   */
  public CompletableFuture<Collection> alterCollection(
      String collection, CollectionSettings settings) {
    return alterCollection(collection, settings, CallOptions.DEFAULT);
  }

  /**
   * Changes the options of a collection.
   *
   * <p>Options omitted from the body are unchanged. The model cannot be changed.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#COLLECTION_NOT_FOUND},
   * {@link ErrorCode#SCHEMA_CHANGE_CONFLICT}, or an error common to all calls.
   *
   * @param collection the name of the collection
   * @param settings the optional arguments
   * @param options the call options
   * @return a collection
   */
  public CompletableFuture<Collection> alterCollection(
      String collection, CollectionSettings settings, CallOptions options) {
    var request = new RequestBuilder(Operation.ALTER_COLLECTION, options);
    request.path("collection", collection, RequestBuilder.NAME);
    request.option("description", settings.description(), null);
    request.option("cache_max_age_s", settings.cacheMaxAgeSeconds(), null);
    request.option("change_feed", settings.changeFeed(), null);
    request.option("points_retention_days", settings.pointsRetentionDays(), null);
    request.option("change_images", settings.changeImages(), null);
    return run(() -> request.send(core(), Collection.class));
  }

  /**
   * Drops a collection with its data.
   *
   * @param collection the name of the collection
   * @return the name
   */
  public CompletableFuture<String> dropCollection(String collection) {
    return dropCollection(collection, CallOptions.DEFAULT);
  }

  /**
   * Drops a collection with its data.
   *
   * <p>After the response no read finds the collection's entities; disk space is reclaimed in the
   * background. A collection that another one refers to, or that is part of a graph with integrity,
   * cannot be dropped.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#COLLECTION_NOT_FOUND},
   * {@link ErrorCode#REQUIRED_BY_CONSTRAINT}, {@link ErrorCode#SCHEMA_CHANGE_CONFLICT}, or an error
   * common to all calls.
   *
   * @param collection the name of the collection
   * @param options the call options
   * @return the name
   */
  public CompletableFuture<String> dropCollection(String collection, CallOptions options) {
    var request = new RequestBuilder(Operation.DROP_COLLECTION, options);
    request.path("collection", collection, RequestBuilder.NAME);
    return run(() -> request.send(core(), Dropped.class, Dropped::dropped));
  }

  /**
   * Removes all entities of a collection.
   *
   * @param collection the name of the collection
   * @return a collection
   */
  public CompletableFuture<Collection> truncateCollection(String collection) {
    return truncateCollection(collection, CallOptions.DEFAULT);
  }

  /**
   * Removes all entities of a collection.
   *
   * <p>Atomic, and its duration does not depend on the collection's size. Options, indexes and
   * schema stay; the collection gets a new id, and positions in its change feed expire. It is
   * refused while another collection refers to its documents by a foreign key or a graph with
   * integrity.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#COLLECTION_NOT_FOUND},
   * {@link ErrorCode#RESTORE_CONFLICT}, {@link ErrorCode#REQUIRED_BY_CONSTRAINT}, {@link
   * ErrorCode#SCHEMA_CHANGE_CONFLICT}, or an error common to all calls.
   *
   * @param collection the name of the collection
   * @param options the call options
   * @return a collection
   */
  public CompletableFuture<Collection> truncateCollection(String collection, CallOptions options) {
    var request = new RequestBuilder(Operation.TRUNCATE_COLLECTION, options);
    request.path("collection", collection, RequestBuilder.NAME);
    return run(() -> request.send(core(), Collection.class));
  }

  /**
   * Renames a collection.
   *
   * @param collection the name of the collection
   * @param name the new name, in the same namespace
   * @return a collection
   */
  public CompletableFuture<Collection> renameCollection(String collection, String name) {
    return renameCollection(collection, name, CallOptions.DEFAULT);
  }

  /**
   * Renames a collection.
   *
   * <p>No data is copied. Keys, versions, options, indexes and schema stay, and foreign keys and
   * graph definitions follow. Ids and URNs contain the name, so it is refused while edges refer to
   * the collection's documents. Existing handles keep the old name, which is free for a new
   * collection.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#COLLECTION_NOT_FOUND},
   * {@link ErrorCode#COLLECTION_EXISTS}, {@link ErrorCode#RESTORE_CONFLICT}, {@link
   * ErrorCode#REQUIRED_BY_CONSTRAINT}, {@link ErrorCode#SCHEMA_CHANGE_CONFLICT}, or an error common
   * to all calls.
   *
   * @param collection the name of the collection
   * @param name the new name, in the same namespace
   * @param options the call options
   * @return a collection
   */
  public CompletableFuture<Collection> renameCollection(
      String collection, String name, CallOptions options) {
    var request = new RequestBuilder(Operation.RENAME_COLLECTION, options);
    request.path("collection", collection, RequestBuilder.NAME);
    request.member("name", name, RequestBuilder.NAME);
    return run(() -> request.send(core(), Collection.class));
  }

  /**
   * Counts the entities of a collection.
   *
   * @param collection the name of the collection
   * @return how many entities a collection has
   */
  public CompletableFuture<CollectionCount> countCollection(String collection) {
    return countCollection(collection, ReadOptions.DEFAULT);
  }

  /**
   * Counts the entities of a collection.
   *
   * <p>Returns the total and the count per shard. Shards are read at slightly different moments.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#COLLECTION_NOT_FOUND}, or
   * an error common to all calls.
   *
   * @param collection the name of the collection
   * @param options the call options
   * @return how many entities a collection has
   */
  public CompletableFuture<CollectionCount> countCollection(
      String collection, ReadOptions options) {
    var request = new RequestBuilder(Operation.COUNT_COLLECTION, options);
    request.path("collection", collection, RequestBuilder.NAME);
    return run(() -> request.send(core(), CollectionCount.class));
  }
}
