// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client;

import dev.themisdb.client.core.Provisioning;
import dev.themisdb.client.core.RequestBuilder;
import dev.themisdb.client.generated.Collection;
import dev.themisdb.client.generated.Dropped;
import dev.themisdb.client.generated.ErrorCode;
import dev.themisdb.client.generated.Model;
import dev.themisdb.client.generated.Operation;

/** The handle's methods for collections. */
abstract class HandleCollectionCalls extends HandleIndexCalls {

  HandleCollectionCalls() {}

  /**
   * Creates a collection.
   *
   * @param model its model
   * @return a collection
   */
  public Collection create(String model) {
    return create(model, CallOptions.DEFAULT);
  }

  /**
   * Creates a collection.
   *
   * @param model its model
   * @param options the call options
   * @return a collection
   */
  public Collection create(String model, CallOptions options) {
    return create(model, CollectionSettings.DEFAULT, options);
  }

  /**
   * Creates a collection.
   *
   * @param model its model
   * @param settings the optional arguments
   * @return a collection
   */
  public Collection create(String model, CollectionSettings settings) {
    return create(model, settings, CallOptions.DEFAULT);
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
   * @param model its model
   * @param settings the optional arguments
   * @param options the call options
   * @return a collection
   */
  public Collection create(String model, CollectionSettings settings, CallOptions options) {
    var request = new RequestBuilder(Operation.CREATE_COLLECTION, options.within(namespace()));
    request.member("name", name(), RequestBuilder.NAME);
    request.member("model", model, RequestBuilder.MODEL);
    request.option("description", settings.description(), null);
    request.option("cache_max_age_s", settings.cacheMaxAgeSeconds(), null);
    request.option("change_feed", settings.changeFeed(), null);
    request.option("points_retention_days", settings.pointsRetentionDays(), null);
    request.option("change_images", settings.changeImages(), null);
    return run(() -> Provisioning.orExisting(core(), request, name(), settings.existOk()));
  }

  /**
   * Creates a collection.
   *
   * @param model its model
   * @return a collection
   */
  public Collection create(Model model) {
    return create(model.wire(), CallOptions.DEFAULT);
  }

  /**
   * Creates a collection.
   *
   * @param model its model
   * @param options the call options
   * @return a collection
   */
  public Collection create(Model model, CallOptions options) {
    return create(model.wire(), options);
  }

  /**
   * Creates a collection.
   *
   * @param model its model
   * @param settings the optional arguments
   * @return a collection
   */
  public Collection create(Model model, CollectionSettings settings) {
    return create(model.wire(), settings, CallOptions.DEFAULT);
  }

  /**
   * Creates a collection.
   *
   * @param model its model
   * @param settings the optional arguments
   * @param options the call options
   * @return a collection
   */
  public Collection create(Model model, CollectionSettings settings, CallOptions options) {
    return create(model.wire(), settings, options);
  }

  /**
   * Describes a collection.
   *
   * @return a collection
   */
  public Collection describe() {
    return describe(CallOptions.DEFAULT);
  }

  /**
   * Describes a collection.
   *
   * <p>Returns its model, options and creation time.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#COLLECTION_NOT_FOUND}, or
   * an error common to all calls.
   *
   * @param options the call options
   * @return a collection
   */
  public Collection describe(CallOptions options) {
    var request = new RequestBuilder(Operation.GET_COLLECTION, options.within(namespace()));
    request.path("collection", name(), RequestBuilder.NAME);
    return run(() -> request.send(core(), Collection.class));
  }

  /**
   * Changes the options of a collection.
   *
   * @param settings the optional arguments
   * @return a collection
   */
  public Collection alter(CollectionSettings settings) {
    return alter(settings, CallOptions.DEFAULT);
  }

  /**
   * Changes the options of a collection.
   *
   * <p>Options omitted from the body are unchanged. The model cannot be changed.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#COLLECTION_NOT_FOUND},
   * {@link ErrorCode#SCHEMA_CHANGE_CONFLICT}, or an error common to all calls.
   *
   * @param settings the optional arguments
   * @param options the call options
   * @return a collection
   */
  public Collection alter(CollectionSettings settings, CallOptions options) {
    var request = new RequestBuilder(Operation.ALTER_COLLECTION, options.within(namespace()));
    request.path("collection", name(), RequestBuilder.NAME);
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
   * @return the name
   */
  public String drop() {
    return drop(CallOptions.DEFAULT);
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
   * @param options the call options
   * @return the name
   */
  public String drop(CallOptions options) {
    var request = new RequestBuilder(Operation.DROP_COLLECTION, options.within(namespace()));
    request.path("collection", name(), RequestBuilder.NAME);
    return run(() -> request.send(core(), Dropped.class, Dropped::dropped));
  }

  /**
   * Removes all entities of a collection.
   *
   * @return a collection
   */
  public Collection truncate() {
    return truncate(CallOptions.DEFAULT);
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
   * @param options the call options
   * @return a collection
   */
  public Collection truncate(CallOptions options) {
    var request = new RequestBuilder(Operation.TRUNCATE_COLLECTION, options.within(namespace()));
    request.path("collection", name(), RequestBuilder.NAME);
    return run(() -> request.send(core(), Collection.class));
  }

  /**
   * Renames a collection.
   *
   * @param name the new name, in the same namespace
   * @return a collection
   */
  public Collection rename(String name) {
    return rename(name, CallOptions.DEFAULT);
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
   * @param name the new name, in the same namespace
   * @param options the call options
   * @return a collection
   */
  public Collection rename(String name, CallOptions options) {
    var request = new RequestBuilder(Operation.RENAME_COLLECTION, options.within(namespace()));
    request.path("collection", name(), RequestBuilder.NAME);
    request.member("name", name, RequestBuilder.NAME);
    return run(() -> request.send(core(), Collection.class));
  }
}
