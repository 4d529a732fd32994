// Generated from AdminCalls by `python -m tools.codegen`: do not edit.

package dev.themisdb.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.themisdb.client.core.Core;
import dev.themisdb.client.core.Listing;
import dev.themisdb.client.core.Provisioning;
import dev.themisdb.client.core.RequestBuilder;
import dev.themisdb.client.core.Step;
import dev.themisdb.client.generated.AccessExplanation;
import dev.themisdb.client.generated.AccessMode;
import dev.themisdb.client.generated.AccessRefusalList;
import dev.themisdb.client.generated.AccessState;
import dev.themisdb.client.generated.AccessToken;
import dev.themisdb.client.generated.AccessTokenCreated;
import dev.themisdb.client.generated.AccessTokenList;
import dev.themisdb.client.generated.AccessTokenRevoked;
import dev.themisdb.client.generated.AuditEvent;
import dev.themisdb.client.generated.AuditPage;
import dev.themisdb.client.generated.AuditVerification;
import dev.themisdb.client.generated.Caller;
import dev.themisdb.client.generated.Collection;
import dev.themisdb.client.generated.CollectionList;
import dev.themisdb.client.generated.CollectionSchema;
import dev.themisdb.client.generated.CustomRole;
import dev.themisdb.client.generated.CustomRoleList;
import dev.themisdb.client.generated.DetachedQuery;
import dev.themisdb.client.generated.DetachedQueryList;
import dev.themisdb.client.generated.DetachedQueryRows;
import dev.themisdb.client.generated.DownsamplingRule;
import dev.themisdb.client.generated.DownsamplingRuleList;
import dev.themisdb.client.generated.Dropped;
import dev.themisdb.client.generated.EdgeDefinition;
import dev.themisdb.client.generated.Erasure;
import dev.themisdb.client.generated.ErrorCode;
import dev.themisdb.client.generated.FieldSample;
import dev.themisdb.client.generated.FileExport;
import dev.themisdb.client.generated.FileImport;
import dev.themisdb.client.generated.Grant;
import dev.themisdb.client.generated.GrantList;
import dev.themisdb.client.generated.Graph;
import dev.themisdb.client.generated.GraphList;
import dev.themisdb.client.generated.HistoryCopy;
import dev.themisdb.client.generated.HistoryWrite;
import dev.themisdb.client.generated.Index;
import dev.themisdb.client.generated.IndexList;
import dev.themisdb.client.generated.IndexVerified;
import dev.themisdb.client.generated.Job;
import dev.themisdb.client.generated.JobList;
import dev.themisdb.client.generated.LoginMethods;
import dev.themisdb.client.generated.Model;
import dev.themisdb.client.generated.Namespace;
import dev.themisdb.client.generated.NamespaceList;
import dev.themisdb.client.generated.Operation;
import dev.themisdb.client.generated.Placement;
import dev.themisdb.client.generated.PlacementStatus;
import dev.themisdb.client.generated.PointsAppended;
import dev.themisdb.client.generated.QueryList;
import dev.themisdb.client.generated.QueryStopped;
import dev.themisdb.client.generated.Quota;
import dev.themisdb.client.generated.QuotaList;
import dev.themisdb.client.generated.RejectList;
import dev.themisdb.client.generated.RejectedRow;
import dev.themisdb.client.generated.SavedQuery;
import dev.themisdb.client.generated.SavedQueryList;
import dev.themisdb.client.generated.SchemaChange;
import dev.themisdb.client.generated.SchemaChangeList;
import dev.themisdb.client.generated.Undo;
import dev.themisdb.client.generated.User;
import dev.themisdb.client.generated.UserList;
import dev.themisdb.client.generated.UserRemoved;
import dev.themisdb.client.generated.VersionInfo;
import dev.themisdb.client.generated.WritePage;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** The methods that a client shares with a database's {@code admin()}: catalog, access and jobs. */
public sealed interface AsyncAdminCalls permits AsyncAdmin, AsyncThemisClient {

  /**
   * Lists the namespaces.
   *
   * @return the namespaces, in the order of their names
   */
  default CompletableFuture<List<Namespace>> listNamespaces() {
    return listNamespaces(CallOptions.DEFAULT);
  }

  /**
   * Lists the namespaces.
   *
   * <p>Paginated, ordered by name.
   *
   * @param options the call options
   * @return the namespaces, in the order of their names
   */
  default CompletableFuture<List<Namespace>> listNamespaces(CallOptions options) {
    var request = new RequestBuilder(Operation.LIST_NAMESPACES, options);
    return run(
        () ->
            request.pages(
                core(), NamespaceList.class, NamespaceList::items, NamespaceList::cursor));
  }

  /**
   * Iterates over all items of {@link #listNamespaces}. Pages are fetched as needed, each within
   * the timeout.
   *
   * @return the items
   */
  default AsyncItemIterator<Namespace> iterateNamespaces() {
    return iterateNamespaces(CallOptions.DEFAULT);
  }

  /**
   * Iterates over all items of {@link #listNamespaces}. Pages are fetched as needed, each within
   * the timeout.
   *
   * @param options the call options
   * @return the items
   */
  default AsyncItemIterator<Namespace> iterateNamespaces(CallOptions options) {
    var request = new RequestBuilder(Operation.LIST_NAMESPACES, options);
    var listing = new Listing<>(core(), request, NamespaceList.class, NamespaceList::items);
    listing.pagedBy("cursor", NamespaceList::cursor, 1000);
    return new AsyncItemIterator<>(listing, this::run);
  }

  /**
   * Creates a namespace.
   *
   * @param name its name
   * @return a namespace
   */
  default CompletableFuture<Namespace> createNamespace(String name) {
    return createNamespace(name, CallOptions.DEFAULT);
  }

  /**
   * Creates a namespace.
   *
   * @param name its name
   * @param options the call options
   * @return a namespace
   */
  default CompletableFuture<Namespace> createNamespace(String name, CallOptions options) {
    return createNamespace(name, NamespaceSettings.DEFAULT, options);
  }

  /**
   * Creates a namespace.
   *
   * @param name its name
   * @param settings the optional arguments
   * @return a namespace
   */
  default CompletableFuture<Namespace> createNamespace(String name, NamespaceSettings settings) {
    return createNamespace(name, settings, CallOptions.DEFAULT);
  }

  /**
   * Creates a namespace.
   *
   * <p>A name that is taken is 409 namespace_exists.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_EXISTS}, {@link ErrorCode#SCHEMA_CHANGE_CONFLICT}, or
   * an error common to all calls.
   *
   * @param name its name
   * @param settings the optional arguments
   * @param options the call options
   * @return a namespace
   */
  default CompletableFuture<Namespace> createNamespace(
      String name, NamespaceSettings settings, CallOptions options) {
    var request = new RequestBuilder(Operation.CREATE_NAMESPACE, options);
    request.member("name", name, RequestBuilder.NAME);
    request.option("auto_create_collections", settings.autoCreateCollections(), null);
    request.option("managed", settings.managed(), null);
    request.member("placement", settings.placement(), null);
    return run(() -> request.send(core(), Namespace.class));
  }

  /**
   * Describes a namespace.
   *
   * @param namespace the name of the namespace
   * @return a namespace
   */
  default CompletableFuture<Namespace> getNamespace(String namespace) {
    return getNamespace(namespace, CallOptions.DEFAULT);
  }

  /**
   * Describes a namespace.
   *
   * <p>Returns its options and creation time.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, or an error common to all calls.
   *
   * @param namespace the name of the namespace
   * @param options the call options
   * @return a namespace
   */
  default CompletableFuture<Namespace> getNamespace(String namespace, CallOptions options) {
    var request = new RequestBuilder(Operation.GET_NAMESPACE, options);
    request.path("namespace", namespace, RequestBuilder.NAME);
    return run(() -> request.send(core(), Namespace.class));
  }

  /**
   * Changes the options of a namespace.
   *
   * @param namespace the name of the namespace
   * @param settings the optional arguments
   * @return a namespace
   */
  default CompletableFuture<Namespace> alterNamespace(
      String namespace, NamespaceSettings settings) {
    return alterNamespace(namespace, settings, CallOptions.DEFAULT);
  }

  /**
   * Changes the options of a namespace.
   *
   * <p>Options omitted from the body are unchanged.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#SCHEMA_CHANGE_CONFLICT},
   * or an error common to all calls.
   *
   * @param namespace the name of the namespace
   * @param settings the optional arguments
   * @param options the call options
   * @return a namespace
   */
  default CompletableFuture<Namespace> alterNamespace(
      String namespace, NamespaceSettings settings, CallOptions options) {
    var request = new RequestBuilder(Operation.ALTER_NAMESPACE, options);
    request.path("namespace", namespace, RequestBuilder.NAME);
    request.option("auto_create_collections", settings.autoCreateCollections(), null);
    request.option("managed", settings.managed(), null);
    request.member("placement", settings.placement(), RequestBuilder.unsupported("setPlacement"));
    return run(() -> request.send(core(), Namespace.class));
  }

  /**
   * Drops a namespace.
   *
   * @param namespace the name of the namespace
   * @param force whether to drop the collections of the namespace, and their data, with it
   * @return the name
   */
  default CompletableFuture<String> dropNamespace(String namespace, boolean force) {
    return dropNamespace(namespace, force, CallOptions.DEFAULT);
  }

  /**
   * Drops a namespace.
   *
   * @param namespace the name of the namespace
   * @param force whether to drop the collections of the namespace, and their data, with it
   * @param options the call options
   * @return the name
   */
  default CompletableFuture<String> dropNamespace(
      String namespace, boolean force, CallOptions options) {
    return dropNamespace(namespace, force, false, false, options);
  }

  /**
   * Drops a namespace.
   *
   * @param namespace the name of the namespace
   * @param force whether to drop the collections of the namespace, and their data, with it
   * @param purge whether to free the space now, so that no undo brings it back. A drop also does
   *     that for what is dropped already
   * @param undoable whether to change nothing, and fail with {@code history_unavailable}, if the
   *     history cannot retain it
   * @return the name
   */
  default CompletableFuture<String> dropNamespace(
      String namespace, boolean force, boolean purge, boolean undoable) {
    return dropNamespace(namespace, force, purge, undoable, CallOptions.DEFAULT);
  }

  /**
   * Drops a namespace.
   *
   * <p>Without {@code force=true} only an empty namespace is dropped; with it, all its collections
   * and their data are dropped too. While the history retains it, {@link #undoWrite} brings it
   * back, without its API tokens.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#REQUIRED_BY_CONSTRAINT},
   * {@link ErrorCode#NAMESPACE_NOT_EMPTY}, {@link ErrorCode#SCHEMA_CHANGE_CONFLICT}, {@link
   * ErrorCode#HISTORY_UNAVAILABLE}, {@link ErrorCode#WRITE_UNDONE}, or an error common to all
   * calls.
   *
   * @param namespace the name of the namespace
   * @param force whether to drop the collections of the namespace, and their data, with it
   * @param purge whether to free the space now, so that no undo brings it back. A drop also does
   *     that for what is dropped already
   * @param undoable whether to change nothing, and fail with {@code history_unavailable}, if the
   *     history cannot retain it
   * @param options the call options
   * @return the name
   */
  default CompletableFuture<String> dropNamespace(
      String namespace, boolean force, boolean purge, boolean undoable, CallOptions options) {
    var request = new RequestBuilder(Operation.DROP_NAMESPACE, options);
    request.path("namespace", namespace, RequestBuilder.NAME);
    request.query("force", force ? true : null, null);
    request.query("purge", purge ? true : null, null);
    request.query("undoable", undoable ? true : null, null);
    return run(() -> request.send(core(), Dropped.class, Dropped::dropped));
  }

  /**
   * Shows the placement of a namespace, and the progress of its conversion.
   *
   * @param namespace the name of the namespace
   * @return the placement of a namespace, and its current or last conversion
   */
  default CompletableFuture<PlacementStatus> getPlacement(String namespace) {
    return getPlacement(namespace, CallOptions.DEFAULT);
  }

  /**
   * Shows the placement of a namespace, and the progress of its conversion.
   *
   * <p>{@code state} is that of the current or last conversion, and {@code idle} if there has been
   * none.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, or an error common to all calls.
   *
   * @param namespace the name of the namespace
   * @param options the call options
   * @return the placement of a namespace, and its current or last conversion
   */
  default CompletableFuture<PlacementStatus> getPlacement(String namespace, CallOptions options) {
    var request = new RequestBuilder(Operation.GET_PLACEMENT, options);
    request.path("namespace", namespace, RequestBuilder.NAME);
    return run(() -> request.send(core(), PlacementStatus.class));
  }

  /**
   * Converts a namespace to another placement.
   *
   * @param namespace the name of the namespace
   * @param placement the new placement
   * @return the placement of a namespace, and its current or last conversion
   */
  default CompletableFuture<PlacementStatus> setPlacement(String namespace, Placement placement) {
    return setPlacement(namespace, placement, CallOptions.DEFAULT);
  }

  /**
   * Converts a namespace to another placement.
   *
   * @param namespace the name of the namespace
   * @param placement the new placement
   * @param options the call options
   * @return the placement of a namespace, and its current or last conversion
   */
  default CompletableFuture<PlacementStatus> setPlacement(
      String namespace, Placement placement, CallOptions options) {
    return setPlacement(namespace, placement, SetPlacementOptions.DEFAULT, options);
  }

  /**
   * Converts a namespace to another placement.
   *
   * @param namespace the name of the namespace
   * @param placement the new placement
   * @param arguments the optional arguments
   * @return the placement of a namespace, and its current or last conversion
   */
  default CompletableFuture<PlacementStatus> setPlacement(
      String namespace, Placement placement, SetPlacementOptions arguments) {
    return setPlacement(namespace, placement, arguments, CallOptions.DEFAULT);
  }

  /**
   * Converts a namespace to another placement.
   *
   * <p>Starts to copy the namespace, unless it has that placement or is being converted to it. The
   * conversion survives restarts. Reads go on; writes and definition changes fail with {@code
   * namespace_converting} until it ends. Entities get new versions, and change feed positions
   * expire.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#CONVERSION_CONFLICT}, or
   * an error common to all calls.
   *
   * @param namespace the name of the namespace
   * @param placement the new placement
   * @param arguments the optional arguments
   * @param options the call options
   * @return the placement of a namespace, and its current or last conversion
   */
  default CompletableFuture<PlacementStatus> setPlacement(
      String namespace, Placement placement, SetPlacementOptions arguments, CallOptions options) {
    var request = new RequestBuilder(Operation.SET_PLACEMENT, options);
    request.path("namespace", namespace, RequestBuilder.NAME);
    request.member("placement", placement, null);
    return run(() -> Provisioning.untilConverted(core(), request, arguments.waitUntilReady()));
  }

  /**
   * Cancels the conversion of a namespace.
   *
   * @param namespace the name of the namespace
   * @return the placement of a namespace, and its current or last conversion
   */
  default CompletableFuture<PlacementStatus> cancelConversion(String namespace) {
    return cancelConversion(namespace, CallOptions.DEFAULT);
  }

  /**
   * Cancels the conversion of a namespace.
   *
   * <p>Discards the copy, and lets writes go on. It is refused once the conversion is {@code
   * publishing}, and does nothing if none is running.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#CONVERSION_CONFLICT}, or
   * an error common to all calls.
   *
   * @param namespace the name of the namespace
   * @param options the call options
   * @return the placement of a namespace, and its current or last conversion
   */
  default CompletableFuture<PlacementStatus> cancelConversion(
      String namespace, CallOptions options) {
    var request = new RequestBuilder(Operation.CANCEL_CONVERSION, options);
    request.path("namespace", namespace, RequestBuilder.NAME);
    return run(() -> request.send(core(), PlacementStatus.class));
  }

  /**
   * Lists the collections of a namespace.
   *
   * @return the collections, in the order of their names
   */
  default CompletableFuture<List<Collection>> listCollections() {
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
  default CompletableFuture<List<Collection>> listCollections(CallOptions options) {
    var request = new RequestBuilder(Operation.LIST_COLLECTIONS, options);
    return run(
        () ->
            request.pages(
                core(), CollectionList.class, CollectionList::items, CollectionList::cursor));
  }

  /**
   * Iterates over all items of {@link #listCollections}. Pages are fetched as needed, each within
   * the timeout.
   *
   * @return the items
   */
  default AsyncItemIterator<Collection> iterateCollections() {
    return iterateCollections(CallOptions.DEFAULT);
  }

  /**
   * Iterates over all items of {@link #listCollections}. Pages are fetched as needed, each within
   * the timeout.
   *
   * @param options the call options
   * @return the items
   */
  default AsyncItemIterator<Collection> iterateCollections(CallOptions options) {
    var request = new RequestBuilder(Operation.LIST_COLLECTIONS, options);
    var listing = new Listing<>(core(), request, CollectionList.class, CollectionList::items);
    listing.pagedBy("cursor", CollectionList::cursor, 1000);
    return new AsyncItemIterator<>(listing, this::run);
  }

  /**
   * Creates a collection.
   *
   * @param name its name
   * @param model its model
   * @return a collection
   */
  default CompletableFuture<Collection> createCollection(String name, String model) {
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
  default CompletableFuture<Collection> createCollection(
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
  default CompletableFuture<Collection> createCollection(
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
  default CompletableFuture<Collection> createCollection(
      String name, String model, CollectionSettings settings, CallOptions options) {
    var request = new RequestBuilder(Operation.CREATE_COLLECTION, options);
    request.member("name", name, RequestBuilder.NAME);
    request.member("model", model, RequestBuilder.MODEL);
    request.option("description", settings.description(), null);
    request.option("cache_max_age_s", settings.cacheMaxAgeSeconds(), null);
    request.option("change_feed", settings.changeFeed(), null);
    request.option("points_retention_days", settings.pointsRetentionDays(), null);
    request.option("change_images", settings.changeImages(), null);
    request.option("history", settings.history(), null);
    return run(() -> Provisioning.orExisting(core(), request, name, settings.existOk()));
  }

  /**
   * Creates a collection.
   *
   * @param name its name
   * @param model its model
   * @return a collection
   */
  default CompletableFuture<Collection> createCollection(String name, Model model) {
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
  default CompletableFuture<Collection> createCollection(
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
  default CompletableFuture<Collection> createCollection(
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
  default CompletableFuture<Collection> createCollection(
      String name, Model model, CollectionSettings settings, CallOptions options) {
    return createCollection(name, model.wire(), settings, options);
  }

  /**
   * Describes a collection.
   *
   * @param collection the name of the collection
   * @return a collection
   */
  default CompletableFuture<Collection> getCollection(String collection) {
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
  default CompletableFuture<Collection> getCollection(String collection, CallOptions options) {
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
  default CompletableFuture<Collection> alterCollection(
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
  default CompletableFuture<Collection> alterCollection(
      String collection, CollectionSettings settings, CallOptions options) {
    var request = new RequestBuilder(Operation.ALTER_COLLECTION, options);
    request.path("collection", collection, RequestBuilder.NAME);
    request.option("description", settings.description(), null);
    request.option("cache_max_age_s", settings.cacheMaxAgeSeconds(), null);
    request.option("change_feed", settings.changeFeed(), null);
    request.option("points_retention_days", settings.pointsRetentionDays(), null);
    request.option("change_images", settings.changeImages(), null);
    request.option("history", settings.history(), null);
    return run(() -> request.send(core(), Collection.class));
  }

  /**
   * Drops a collection with its data.
   *
   * @param collection the name of the collection
   * @return the name
   */
  default CompletableFuture<String> dropCollection(String collection) {
    return dropCollection(collection, CallOptions.DEFAULT);
  }

  /**
   * Drops a collection with its data.
   *
   * @param collection the name of the collection
   * @param options the call options
   * @return the name
   */
  default CompletableFuture<String> dropCollection(String collection, CallOptions options) {
    return dropCollection(collection, DropCollectionOptions.DEFAULT, options);
  }

  /**
   * Drops a collection with its data.
   *
   * @param collection the name of the collection
   * @param arguments the optional arguments
   * @return the name
   */
  default CompletableFuture<String> dropCollection(
      String collection, DropCollectionOptions arguments) {
    return dropCollection(collection, arguments, CallOptions.DEFAULT);
  }

  /**
   * Drops a collection with its data.
   *
   * <p>After the response no read finds the collection's entities. While the history retains it,
   * {@link #undoWrite} brings it back. A collection that another one refers to, or that is part of
   * a graph with integrity, cannot be dropped.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#COLLECTION_NOT_FOUND},
   * {@link ErrorCode#REQUIRED_BY_CONSTRAINT}, {@link ErrorCode#SCHEMA_CHANGE_CONFLICT}, {@link
   * ErrorCode#HISTORY_UNAVAILABLE}, {@link ErrorCode#WRITE_UNDONE}, or an error common to all
   * calls.
   *
   * @param collection the name of the collection
   * @param arguments the optional arguments
   * @param options the call options
   * @return the name
   */
  default CompletableFuture<String> dropCollection(
      String collection, DropCollectionOptions arguments, CallOptions options) {
    var request = new RequestBuilder(Operation.DROP_COLLECTION, options);
    request.path("collection", collection, RequestBuilder.NAME);
    request.query("purge", arguments.purge(), null);
    request.query("undoable", arguments.undoable(), null);
    return run(() -> request.send(core(), Dropped.class, Dropped::dropped));
  }

  /**
   * Removes all entities of a collection.
   *
   * @param collection the name of the collection
   * @return a collection
   */
  default CompletableFuture<Collection> truncateCollection(String collection) {
    return truncateCollection(collection, CallOptions.DEFAULT);
  }

  /**
   * Removes all entities of a collection.
   *
   * @param collection the name of the collection
   * @param options the call options
   * @return a collection
   */
  default CompletableFuture<Collection> truncateCollection(String collection, CallOptions options) {
    return truncateCollection(collection, TruncateCollectionOptions.DEFAULT, options);
  }

  /**
   * Removes all entities of a collection.
   *
   * @param collection the name of the collection
   * @param arguments the optional arguments
   * @return a collection
   */
  default CompletableFuture<Collection> truncateCollection(
      String collection, TruncateCollectionOptions arguments) {
    return truncateCollection(collection, arguments, CallOptions.DEFAULT);
  }

  /**
   * Removes all entities of a collection.
   *
   * <p>Atomic, and its duration does not depend on the collection's size. Options, indexes and
   * schema stay; the collection gets a new id, and positions in its change feed expire. It is
   * refused while another collection refers to its documents by a foreign key or a graph with
   * integrity. While the history retains them, {@link #undoWrite} brings them back.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#COLLECTION_NOT_FOUND},
   * {@link ErrorCode#RESTORE_CONFLICT}, {@link ErrorCode#REQUIRED_BY_CONSTRAINT}, {@link
   * ErrorCode#SCHEMA_CHANGE_CONFLICT}, {@link ErrorCode#HISTORY_UNAVAILABLE}, {@link
   * ErrorCode#WRITE_UNDONE}, or an error common to all calls.
   *
   * @param collection the name of the collection
   * @param arguments the optional arguments
   * @param options the call options
   * @return a collection
   */
  default CompletableFuture<Collection> truncateCollection(
      String collection, TruncateCollectionOptions arguments, CallOptions options) {
    var request = new RequestBuilder(Operation.TRUNCATE_COLLECTION, options);
    request.path("collection", collection, RequestBuilder.NAME);
    request.query("purge", arguments.purge(), null);
    request.query("undoable", arguments.undoable(), null);
    return run(() -> request.send(core(), Collection.class));
  }

  /**
   * Renames a collection.
   *
   * @param collection the name of the collection
   * @param name the new name, in the same namespace
   * @return a collection
   */
  default CompletableFuture<Collection> renameCollection(String collection, String name) {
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
  default CompletableFuture<Collection> renameCollection(
      String collection, String name, CallOptions options) {
    var request = new RequestBuilder(Operation.RENAME_COLLECTION, options);
    request.path("collection", collection, RequestBuilder.NAME);
    request.member("name", name, RequestBuilder.NAME);
    return run(() -> request.send(core(), Collection.class));
  }

  /**
   * Lists the indexes of a collection.
   *
   * @param collection the name of the collection
   * @return the indexes, in creation order
   */
  default CompletableFuture<List<Index>> listIndexes(String collection) {
    return listIndexes(collection, CallOptions.DEFAULT);
  }

  /**
   * Lists the indexes of a collection.
   *
   * <p>In creation order, with their build progress.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#COLLECTION_NOT_FOUND}, or
   * an error common to all calls.
   *
   * @param collection the name of the collection
   * @param options the call options
   * @return the indexes, in creation order
   */
  default CompletableFuture<List<Index>> listIndexes(String collection, CallOptions options) {
    var request = new RequestBuilder(Operation.LIST_INDEXES, options);
    request.path("collection", collection, RequestBuilder.NAME);
    return run(() -> request.send(core(), IndexList.class, IndexList::items));
  }

  /**
   * Creates an index.
   *
   * @param collection the name of the collection
   * @param fields the indexed attributes and expressions, in order
   * @return an index
   */
  default CompletableFuture<Index> createIndex(String collection, List<String> fields) {
    return createIndex(collection, fields, CallOptions.DEFAULT);
  }

  /**
   * Creates an index.
   *
   * @param collection the name of the collection
   * @param fields the indexed attributes and expressions, in order
   * @param options the call options
   * @return an index
   */
  default CompletableFuture<Index> createIndex(
      String collection, List<String> fields, CallOptions options) {
    return createIndex(collection, fields, CreateIndexOptions.DEFAULT, options);
  }

  /**
   * Creates an index.
   *
   * @param collection the name of the collection
   * @param fields the indexed attributes and expressions, in order
   * @param arguments the optional arguments
   * @return an index
   */
  default CompletableFuture<Index> createIndex(
      String collection, List<String> fields, CreateIndexOptions arguments) {
    return createIndex(collection, fields, arguments, CallOptions.DEFAULT);
  }

  /**
   * Creates an index.
   *
   * <p>The index is built online, and queries use it once it is complete. If an identical index
   * exists, it is returned. A unique index guarantees uniqueness once it is {@code ready}. Over
   * duplicates it becomes {@code failed}; create it again after removing them.
   *
   * <p>The fields are attribute paths. A dot descends into an object and {@code [*]} expands an
   * array: an index on {@code tags[*]} serves {@code FILTER "new" IN doc.tags}. A compound index
   * serves equality predicates on its leading fields, and a range on the next.
   *
   * <p>A field may also be a deterministic AQL expression in which names are attributes: {@code
   * LOWER(email)} serves {@code FILTER LOWER(doc.email) == @x}. With {@code where}, the index
   * serves the queries whose filters imply that condition.
   *
   * <p>An index of type {@code vector} or {@code fulltext} is on top-level attributes. Every node
   * builds it for its replicas, and a search waits for that. Without such an index, the first
   * search builds one. With a {@code vector} index, writes refuse any value but null and an array
   * of its {@code dimensions}. If existing documents have one, the index becomes {@code failed},
   * and its {@code error} names them.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#COLLECTION_NOT_FOUND},
   * {@link ErrorCode#UNKNOWN_COLLECTION}, {@link ErrorCode#INDEX_EXISTS}, {@link
   * ErrorCode#INDEX_LIMIT}, {@link ErrorCode#SCHEMA_CHANGE_CONFLICT}, or an error common to all
   * calls.
   *
   * @param collection the name of the collection
   * @param fields the indexed attributes and expressions, in order
   * @param arguments the optional arguments
   * @param options the call options
   * @return an index
   */
  default CompletableFuture<Index> createIndex(
      String collection, List<String> fields, CreateIndexOptions arguments, CallOptions options) {
    var request = new RequestBuilder(Operation.CREATE_INDEX, options);
    request.path("collection", collection, RequestBuilder.NAME);
    request.member("fields", fields, null);
    request.member("name", arguments.name(), RequestBuilder.NAME);
    request.member("type", arguments.type(), null);
    request.member("sparse", arguments.sparse(), null);
    request.member("unique", arguments.unique(), null);
    request.member("expire_after_s", RequestBuilder.seconds(arguments.expireAfter()), null);
    request.member("stored", arguments.stored(), null);
    request.member("dimensions", arguments.dimensions(), null);
    request.member("analyzer", arguments.analyzer(), null);
    request.member("scope", arguments.scope(), null);
    request.member("where", arguments.where(), null);
    request.member("expressions", arguments.expressions(), null);
    return run(
        () -> Provisioning.untilReady(core(), request, collection, arguments.waitUntilReady()));
  }

  /**
   * Describes an index.
   *
   * @param collection the name of the collection
   * @param index the name of the index
   * @return an index
   */
  default CompletableFuture<Index> getIndex(String collection, String index) {
    return getIndex(collection, index, CallOptions.DEFAULT);
  }

  /**
   * Describes an index.
   *
   * <p>Returns its fields and build progress.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#COLLECTION_NOT_FOUND},
   * {@link ErrorCode#INDEX_NOT_FOUND}, or an error common to all calls.
   *
   * @param collection the name of the collection
   * @param index the name of the index
   * @param options the call options
   * @return an index
   */
  default CompletableFuture<Index> getIndex(String collection, String index, CallOptions options) {
    var request = new RequestBuilder(Operation.GET_INDEX, options);
    request.path("collection", collection, RequestBuilder.NAME);
    request.path("index", index, RequestBuilder.NAME);
    return run(() -> request.send(core(), Index.class));
  }

  /**
   * Drops an index.
   *
   * @param collection the name of the collection
   * @param index the name of the index
   * @return the name
   */
  default CompletableFuture<String> dropIndex(String collection, String index) {
    return dropIndex(collection, index, CallOptions.DEFAULT);
  }

  /**
   * Drops an index.
   *
   * <p>Queries continue without it. Its disk space is reclaimed in the background.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#COLLECTION_NOT_FOUND},
   * {@link ErrorCode#INDEX_NOT_FOUND}, {@link ErrorCode#REQUIRED_BY_CONSTRAINT}, {@link
   * ErrorCode#SCHEMA_CHANGE_CONFLICT}, or an error common to all calls.
   *
   * @param collection the name of the collection
   * @param index the name of the index
   * @param options the call options
   * @return the name
   */
  default CompletableFuture<String> dropIndex(
      String collection, String index, CallOptions options) {
    var request = new RequestBuilder(Operation.DROP_INDEX, options);
    request.path("collection", collection, RequestBuilder.NAME);
    request.path("index", index, RequestBuilder.NAME);
    return run(() -> request.send(core(), Dropped.class, Dropped::dropped));
  }

  /**
   * Verifys an index against the documents.
   *
   * @param collection the name of the collection
   * @param index the name of the index
   * @return the result of verifying an index against the documents
   */
  default CompletableFuture<IndexVerified> verifyIndex(String collection, String index) {
    return verifyIndex(collection, index, CallOptions.DEFAULT);
  }

  /**
   * Verifys an index against the documents.
   *
   * <p>Every node compares its local collection and index, and reports missing and surplus entries.
   * Reads and writes continue. It takes some seconds per million documents, so allow enough time.
   * Drop and recreate an index that is not sound. Not for the types {@code vector} and {@code
   * fulltext}.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#COLLECTION_NOT_FOUND},
   * {@link ErrorCode#INDEX_NOT_FOUND}, or an error common to all calls.
   *
   * @param collection the name of the collection
   * @param index the name of the index
   * @param options the call options
   * @return the result of verifying an index against the documents
   */
  default CompletableFuture<IndexVerified> verifyIndex(
      String collection, String index, CallOptions options) {
    var request = new RequestBuilder(Operation.VERIFY_INDEX, options);
    request.path("collection", collection, RequestBuilder.NAME);
    request.path("index", index, RequestBuilder.NAME);
    return run(() -> request.send(core(), IndexVerified.class));
  }

  /**
   * Samples documents to discover their fields.
   *
   * @param collection the name of the collection
   * @return which fields documents have
   */
  default CompletableFuture<FieldSample> sampleFields(String collection) {
    return sampleFields(collection, CallOptions.DEFAULT);
  }

  /**
   * Samples documents to discover their fields.
   *
   * @param collection the name of the collection
   * @param options the call options
   * @return which fields documents have
   */
  default CompletableFuture<FieldSample> sampleFields(String collection, CallOptions options) {
    return sampleFields(collection, SampleFieldsOptions.DEFAULT, options);
  }

  /**
   * Samples documents to discover their fields.
   *
   * @param collection the name of the collection
   * @param arguments the optional arguments
   * @return which fields documents have
   */
  default CompletableFuture<FieldSample> sampleFields(
      String collection, SampleFieldsOptions arguments) {
    return sampleFields(collection, arguments, CallOptions.DEFAULT);
  }

  /**
   * Samples documents to discover their fields.
   *
   * <p>Samples documents from across the collection and returns their fields and types, most
   * frequent first. Object members have paths ({@code address.city}), and array elements a star
   * ({@code tags[*]}).
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#COLLECTION_NOT_FOUND},
   * {@link ErrorCode#UNKNOWN_COLLECTION}, or an error common to all calls.
   *
   * @param collection the name of the collection
   * @param arguments the optional arguments
   * @param options the call options
   * @return which fields documents have
   */
  default CompletableFuture<FieldSample> sampleFields(
      String collection, SampleFieldsOptions arguments, CallOptions options) {
    var request = new RequestBuilder(Operation.SAMPLE_FIELDS, options);
    request.path("collection", collection, RequestBuilder.NAME);
    request.query("sample", arguments.sample(), null);
    return run(() -> request.send(core(), FieldSample.class));
  }

  /**
   * Describes the schema of a collection.
   *
   * @param collection the name of the collection
   * @return a collection's schema and constraints, and their validation state
   */
  default CompletableFuture<CollectionSchema> getSchema(String collection) {
    return getSchema(collection, CallOptions.DEFAULT);
  }

  /**
   * Describes the schema of a collection.
   *
   * <p>Returns the schema, and whether existing documents conform to it.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#COLLECTION_NOT_FOUND},
   * {@link ErrorCode#SCHEMA_NOT_FOUND}, or an error common to all calls.
   *
   * @param collection the name of the collection
   * @param options the call options
   * @return a collection's schema and constraints, and their validation state
   */
  default CompletableFuture<CollectionSchema> getSchema(String collection, CallOptions options) {
    var request = new RequestBuilder(Operation.GET_SCHEMA, options);
    request.path("collection", collection, RequestBuilder.NAME);
    return run(() -> request.send(core(), CollectionSchema.class));
  }

  /**
   * Sets the schema of a collection.
   *
   * @param collection the name of the collection
   * @param schema a JSON Schema (2020-12). References resolve only within it, by pointer, {@code
   *     $id} or {@code $anchor}. A {@code default} fills a missing attribute at any depth. Patterns
   *     are ECMA-262; {@code format} is not enforced by default
   * @return a collection's schema and constraints, and their validation state
   */
  default CompletableFuture<CollectionSchema> setSchema(String collection, ObjectNode schema) {
    return setSchema(collection, schema, CallOptions.DEFAULT);
  }

  /**
   * Sets the schema of a collection.
   *
   * @param collection the name of the collection
   * @param schema a JSON Schema (2020-12). References resolve only within it, by pointer, {@code
   *     $id} or {@code $anchor}. A {@code default} fills a missing attribute at any depth. Patterns
   *     are ECMA-262; {@code format} is not enforced by default
   * @param options the call options
   * @return a collection's schema and constraints, and their validation state
   */
  default CompletableFuture<CollectionSchema> setSchema(
      String collection, ObjectNode schema, CallOptions options) {
    return setSchema(collection, schema, SetSchemaOptions.DEFAULT, options);
  }

  /**
   * Sets the schema of a collection.
   *
   * @param collection the name of the collection
   * @param schema a JSON Schema (2020-12). References resolve only within it, by pointer, {@code
   *     $id} or {@code $anchor}. A {@code default} fills a missing attribute at any depth. Patterns
   *     are ECMA-262; {@code format} is not enforced by default
   * @param arguments the optional arguments
   * @return a collection's schema and constraints, and their validation state
   */
  default CompletableFuture<CollectionSchema> setSchema(
      String collection, ObjectNode schema, SetSchemaOptions arguments) {
    return setSchema(collection, schema, arguments, CallOptions.DEFAULT);
  }

  /**
   * Sets the schema of a collection.
   *
   * <p>After the response, every write is validated, on every node and route. Existing documents
   * are kept and validated in the background. The JSON Schema is replaced. Of {@code primary_key},
   * {@code checks}, {@code generated} and {@code foreign_keys}, those that are omitted stay as they
   * are, the others are replaced, and an empty value removes them.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#COLLECTION_NOT_FOUND},
   * {@link ErrorCode#INDEX_LIMIT}, {@link ErrorCode#COLLECTION_MODEL_MISMATCH}, {@link
   * ErrorCode#REQUIRED_BY_CONSTRAINT}, {@link ErrorCode#SCHEMA_CHANGE_CONFLICT}, or an error common
   * to all calls.
   *
   * @param collection the name of the collection
   * @param schema a JSON Schema (2020-12). References resolve only within it, by pointer, {@code
   *     $id} or {@code $anchor}. A {@code default} fills a missing attribute at any depth. Patterns
   *     are ECMA-262; {@code format} is not enforced by default
   * @param arguments the optional arguments
   * @param options the call options
   * @return a collection's schema and constraints, and their validation state
   */
  default CompletableFuture<CollectionSchema> setSchema(
      String collection, ObjectNode schema, SetSchemaOptions arguments, CallOptions options) {
    var request = new RequestBuilder(Operation.SET_SCHEMA, options);
    request.path("collection", collection, RequestBuilder.NAME);
    request.member("schema", schema, null);
    request.member("primary_key", arguments.primaryKey(), null);
    request.member("checks", arguments.checks(), null);
    request.member("generated", arguments.generated(), null);
    request.member("foreign_keys", arguments.foreignKeys(), null);
    request.member("primary_key_index", arguments.primaryKeyIndex(), null);
    return run(() -> request.send(core(), CollectionSchema.class));
  }

  /**
   * Sets the schema of a collection.
   *
   * @param collection the name of the collection
   * @param type the class of the documents, which {@code RecordSchema} describes with the client's
   *     mapper
   * @return a collection's schema and constraints, and their validation state
   */
  default CompletableFuture<CollectionSchema> setSchema(String collection, Class<?> type) {
    return setSchema(collection, core().schemaOf(type), CallOptions.DEFAULT);
  }

  /**
   * Sets the schema of a collection.
   *
   * @param collection the name of the collection
   * @param type the class of the documents, which {@code RecordSchema} describes with the client's
   *     mapper
   * @param options the call options
   * @return a collection's schema and constraints, and their validation state
   */
  default CompletableFuture<CollectionSchema> setSchema(
      String collection, Class<?> type, CallOptions options) {
    return setSchema(collection, core().schemaOf(type), options);
  }

  /**
   * Sets the schema of a collection.
   *
   * @param collection the name of the collection
   * @param type the class of the documents, which {@code RecordSchema} describes with the client's
   *     mapper
   * @param arguments the optional arguments
   * @return a collection's schema and constraints, and their validation state
   */
  default CompletableFuture<CollectionSchema> setSchema(
      String collection, Class<?> type, SetSchemaOptions arguments) {
    return setSchema(collection, core().schemaOf(type), arguments, CallOptions.DEFAULT);
  }

  /**
   * Sets the schema of a collection.
   *
   * @param collection the name of the collection
   * @param type the class of the documents, which {@code RecordSchema} describes with the client's
   *     mapper
   * @param arguments the optional arguments
   * @param options the call options
   * @return a collection's schema and constraints, and their validation state
   */
  default CompletableFuture<CollectionSchema> setSchema(
      String collection, Class<?> type, SetSchemaOptions arguments, CallOptions options) {
    return setSchema(collection, core().schemaOf(type), arguments, options);
  }

  /**
   * Drops the schema of a collection.
   *
   * @param collection the name of the collection
   * @return the name
   */
  default CompletableFuture<String> dropSchema(String collection) {
    return dropSchema(collection, CallOptions.DEFAULT);
  }

  /**
   * Drops the schema of a collection.
   *
   * <p>Documents stay as they are.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#COLLECTION_NOT_FOUND},
   * {@link ErrorCode#SCHEMA_NOT_FOUND}, {@link ErrorCode#REQUIRED_BY_CONSTRAINT}, {@link
   * ErrorCode#SCHEMA_CHANGE_CONFLICT}, or an error common to all calls.
   *
   * @param collection the name of the collection
   * @param options the call options
   * @return the name
   */
  default CompletableFuture<String> dropSchema(String collection, CallOptions options) {
    var request = new RequestBuilder(Operation.DROP_SCHEMA, options);
    request.path("collection", collection, RequestBuilder.NAME);
    return run(() -> request.send(core(), Dropped.class, Dropped::dropped));
  }

  /**
   * Lists the schema changes of a namespace.
   *
   * @return the changes
   */
  default CompletableFuture<List<SchemaChange>> listSchemaChanges() {
    return listSchemaChanges(CallOptions.DEFAULT);
  }

  /**
   * Lists the schema changes of a namespace.
   *
   * <p>The unfinished ones and the last few that have ended, in the order of their ids.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, or an error common to all calls.
   *
   * @param options the call options
   * @return the changes
   */
  default CompletableFuture<List<SchemaChange>> listSchemaChanges(CallOptions options) {
    var request = new RequestBuilder(Operation.LIST_SCHEMA_CHANGES, options);
    return run(
        () ->
            request.pages(
                core(), SchemaChangeList.class, SchemaChangeList::items, SchemaChangeList::cursor));
  }

  /**
   * Iterates over all items of {@link #listSchemaChanges}. Pages are fetched as needed, each within
   * the timeout.
   *
   * @return the items
   */
  default AsyncItemIterator<SchemaChange> iterateSchemaChanges() {
    return iterateSchemaChanges(CallOptions.DEFAULT);
  }

  /**
   * Iterates over all items of {@link #listSchemaChanges}. Pages are fetched as needed, each within
   * the timeout.
   *
   * @param options the call options
   * @return the items
   */
  default AsyncItemIterator<SchemaChange> iterateSchemaChanges(CallOptions options) {
    var request = new RequestBuilder(Operation.LIST_SCHEMA_CHANGES, options);
    var listing = new Listing<>(core(), request, SchemaChangeList.class, SchemaChangeList::items);
    listing.pagedBy("cursor", SchemaChangeList::cursor, 1000);
    return new AsyncItemIterator<>(listing, this::run);
  }

  /**
   * Changes many collections and graphs, all or nothing.
   *
   * @return a change of several collections and graphs
   */
  default CompletableFuture<SchemaChange> startSchemaChange() {
    return startSchemaChange(CallOptions.DEFAULT);
  }

  /**
   * Changes many collections and graphs, all or nothing.
   *
   * @param options the call options
   * @return a change of several collections and graphs
   */
  default CompletableFuture<SchemaChange> startSchemaChange(CallOptions options) {
    return startSchemaChange(StartSchemaChangeOptions.DEFAULT, options);
  }

  /**
   * Changes many collections and graphs, all or nothing.
   *
   * @param arguments the optional arguments
   * @return a change of several collections and graphs
   */
  default CompletableFuture<SchemaChange> startSchemaChange(StartSchemaChangeOptions arguments) {
    return startSchemaChange(arguments, CallOptions.DEFAULT);
  }

  /**
   * Changes many collections and graphs, all or nothing.
   *
   * <p>A job builds the new indexes and validates the documents beside the live definitions, and
   * then publishes everything at once. Meanwhile writes must satisfy both definitions, and other
   * changes of these collections are refused. If the job fails or is canceled, nothing has changed.
   *
   * <p>With a collection to {@code load}, the change waits in the state {@code loading} for {@link
   * #commitSchemaChange}. It fails after an hour without writes. A change has room for about 500
   * collections, and is {@code transaction_too_large} beyond that.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#COLLECTION_NOT_FOUND},
   * {@link ErrorCode#COLLECTION_EXISTS}, {@link ErrorCode#INDEX_LIMIT}, {@link
   * ErrorCode#COLLECTION_MODEL_MISMATCH}, {@link ErrorCode#REQUIRED_BY_CONSTRAINT}, {@link
   * ErrorCode#SCHEMA_CHANGE_CONFLICT}, or an error common to all calls.
   *
   * @param arguments the optional arguments
   * @param options the call options
   * @return a change of several collections and graphs
   */
  default CompletableFuture<SchemaChange> startSchemaChange(
      StartSchemaChangeOptions arguments, CallOptions options) {
    var request = new RequestBuilder(Operation.START_SCHEMA_CHANGE, options);
    request.member("collections", arguments.collections(), null);
    request.member("graphs", arguments.graphs(), null);
    request.member("drop_graphs", arguments.dropGraphs(), null);
    request.member("label", arguments.label(), null);
    request.member("lenient", arguments.lenient(), null);
    return run(() -> request.send(core(), SchemaChange.class));
  }

  /**
   * Gets the state or the outcome of a schema change.
   *
   * @param changeId the id of the schema change
   * @return a change of several collections and graphs
   */
  default CompletableFuture<SchemaChange> getSchemaChange(String changeId) {
    return getSchemaChange(changeId, CallOptions.DEFAULT);
  }

  /**
   * Gets the state or the outcome of a schema change.
   *
   * @param changeId the id of the schema change
   * @param options the call options
   * @return a change of several collections and graphs
   */
  default CompletableFuture<SchemaChange> getSchemaChange(String changeId, CallOptions options) {
    return getSchemaChange(changeId, GetSchemaChangeOptions.DEFAULT, options);
  }

  /**
   * Gets the state or the outcome of a schema change.
   *
   * @param changeId the id of the schema change
   * @param arguments the optional arguments
   * @return a change of several collections and graphs
   */
  default CompletableFuture<SchemaChange> getSchemaChange(
      String changeId, GetSchemaChangeOptions arguments) {
    return getSchemaChange(changeId, arguments, CallOptions.DEFAULT);
  }

  /**
   * Gets the state or the outcome of a schema change.
   *
   * <p>Its id is also that of its job, by which it can be watched and canceled.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#JOB_NOT_FOUND}, or an
   * error common to all calls.
   *
   * @param changeId the id of the schema change
   * @param arguments the optional arguments
   * @param options the call options
   * @return a change of several collections and graphs
   */
  default CompletableFuture<SchemaChange> getSchemaChange(
      String changeId, GetSchemaChangeOptions arguments, CallOptions options) {
    var request = new RequestBuilder(Operation.GET_SCHEMA_CHANGE, options);
    request.path("change_id", changeId, RequestBuilder.NAME);
    request.query("max_wait_ms", RequestBuilder.millis(arguments.maxWait()), null);
    return run(() -> request.send(core(), SchemaChange.class));
  }

  /**
   * Ends the loading of a schema change.
   *
   * @param changeId the id of the schema change
   * @return a change of several collections and graphs
   */
  default CompletableFuture<SchemaChange> commitSchemaChange(String changeId) {
    return commitSchemaChange(changeId, CallOptions.DEFAULT);
  }

  /**
   * Ends the loading of a schema change.
   *
   * @param changeId the id of the schema change
   * @param options the call options
   * @return a change of several collections and graphs
   */
  default CompletableFuture<SchemaChange> commitSchemaChange(String changeId, CallOptions options) {
    return commitSchemaChange(changeId, CommitSchemaChangeOptions.DEFAULT, options);
  }

  /**
   * Ends the loading of a schema change.
   *
   * @param changeId the id of the schema change
   * @param arguments the optional arguments
   * @return a change of several collections and graphs
   */
  default CompletableFuture<SchemaChange> commitSchemaChange(
      String changeId, CommitSchemaChangeOptions arguments) {
    return commitSchemaChange(changeId, arguments, CallOptions.DEFAULT);
  }

  /**
   * Ends the loading of a schema change.
   *
   * <p>The staging collections become read-only, and the job goes on. The request replaces that of
   * {@link #startSchemaChange}, and must {@code load} the same collections.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#COLLECTION_NOT_FOUND},
   * {@link ErrorCode#COLLECTION_EXISTS}, {@link ErrorCode#INDEX_LIMIT}, {@link
   * ErrorCode#COLLECTION_MODEL_MISMATCH}, {@link ErrorCode#REQUIRED_BY_CONSTRAINT}, {@link
   * ErrorCode#JOB_NOT_FOUND}, {@link ErrorCode#SCHEMA_CHANGE_CONFLICT}, or an error common to all
   * calls.
   *
   * @param changeId the id of the schema change
   * @param arguments the optional arguments
   * @param options the call options
   * @return a change of several collections and graphs
   */
  default CompletableFuture<SchemaChange> commitSchemaChange(
      String changeId, CommitSchemaChangeOptions arguments, CallOptions options) {
    var request = new RequestBuilder(Operation.COMMIT_SCHEMA_CHANGE, options);
    request.path("change_id", changeId, RequestBuilder.NAME);
    request.member("collections", arguments.collections(), null);
    request.member("graphs", arguments.graphs(), null);
    request.member("drop_graphs", arguments.dropGraphs(), null);
    request.member("label", arguments.label(), null);
    request.member("lenient", arguments.lenient(), null);
    return run(() -> request.send(core(), SchemaChange.class));
  }

  /**
   * Lists the recent writes of a namespace.
   *
   * @return a page of the writes in the history
   */
  default CompletableFuture<WritePage> listWrites() {
    return listWrites(CallOptions.DEFAULT);
  }

  /**
   * Lists the recent writes of a namespace.
   *
   * @param options the call options
   * @return a page of the writes in the history
   */
  default CompletableFuture<WritePage> listWrites(CallOptions options) {
    return listWrites(ListWritesOptions.DEFAULT, options);
  }

  /**
   * Lists the recent writes of a namespace.
   *
   * @param arguments the optional arguments
   * @return a page of the writes in the history
   */
  default CompletableFuture<WritePage> listWrites(ListWritesOptions arguments) {
    return listWrites(arguments, CallOptions.DEFAULT);
  }

  /**
   * Lists the recent writes of a namespace.
   *
   * <p>Each statement, transaction or request is one write, with its cascades. The newest comes
   * first. The records of migrations are left out, unless {@code collection} is {@code
   * _migrations}.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#COLLECTION_NOT_FOUND}, or
   * an error common to all calls.
   *
   * @param arguments the optional arguments
   * @param options the call options
   * @return a page of the writes in the history
   */
  default CompletableFuture<WritePage> listWrites(
      ListWritesOptions arguments, CallOptions options) {
    var request = new RequestBuilder(Operation.LIST_WRITES, options);
    request.query("collection", arguments.collection(), RequestBuilder.NAME);
    request.query("min_documents", arguments.minDocuments(), null);
    request.query("since", arguments.since(), null);
    request.query("until", arguments.until(), null);
    request.query("limit", arguments.limit(), null);
    var pageForm = RequestBuilder.pattern("[A-Za-z0-9_=-]+", "letters, digits, _ = and - only");
    request.query("page", arguments.page(), pageForm);
    return run(() -> request.send(core(), WritePage.class));
  }

  /**
   * Iterates over all items of {@link #listWrites}. Pages are fetched as needed, each within the
   * timeout.
   *
   * @return the items
   */
  default AsyncItemIterator<HistoryWrite> iterateWrites() {
    return iterateWrites(ListWritesOptions.DEFAULT, CallOptions.DEFAULT);
  }

  /**
   * Iterates over all items of {@link #listWrites}. Pages are fetched as needed, each within the
   * timeout.
   *
   * @param arguments the optional arguments
   * @return the items
   */
  default AsyncItemIterator<HistoryWrite> iterateWrites(ListWritesOptions arguments) {
    return iterateWrites(arguments, CallOptions.DEFAULT);
  }

  /**
   * Iterates over all items of {@link #listWrites}. Pages are fetched as needed, each within the
   * timeout.
   *
   * @param arguments the optional arguments
   * @param options the call options
   * @return the items
   */
  default AsyncItemIterator<HistoryWrite> iterateWrites(
      ListWritesOptions arguments, CallOptions options) {
    var request = new RequestBuilder(Operation.LIST_WRITES, options);
    request.query("collection", arguments.collection(), RequestBuilder.NAME);
    request.query("min_documents", arguments.minDocuments(), null);
    request.query("since", arguments.since(), null);
    request.query("until", arguments.until(), null);
    request.query("limit", arguments.limit(), null);
    var pageForm = RequestBuilder.pattern("[A-Za-z0-9_=-]+", "letters, digits, _ = and - only");
    request.query("page", arguments.page(), pageForm);
    var listing = new Listing<>(core(), request, WritePage.class, WritePage::items);
    listing.pagedBy("page", WritePage::nextPage, 1000);
    return new AsyncItemIterator<>(listing, this::run);
  }

  /**
   * Erases the earlier revisions of a document from the history.
   *
   * @param collection its collection
   * @param key its name or uuid
   * @return the outcome of erasing a document or a drop from the history
   */
  default CompletableFuture<Erasure> eraseHistory(String collection, String key) {
    return eraseHistory(collection, key, CallOptions.DEFAULT);
  }

  /**
   * Erases the earlier revisions of a document from the history.
   *
   * <p>No undo, revert, copy or feed brings them back. The document itself stays, so delete it
   * first. In a dropped collection that the history retains, it is deleted.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#COLLECTION_NOT_FOUND}, or
   * an error common to all calls.
   *
   * @param collection its collection
   * @param key its name or uuid
   * @param options the call options
   * @return the outcome of erasing a document or a drop from the history
   */
  default CompletableFuture<Erasure> eraseHistory(
      String collection, String key, CallOptions options) {
    var request = new RequestBuilder(Operation.ERASE_HISTORY, options);
    request.member("collection", collection, RequestBuilder.NAME);
    request.member("key", key, null);
    return run(() -> request.send(core(), Erasure.class));
  }

  /**
   * Frees the space of what a drop or a truncate has left in the history.
   *
   * @param writeId the id of the drop, the truncate or the replacement
   * @return the outcome of erasing a document or a drop from the history
   */
  default CompletableFuture<Erasure> purgeDrop(String writeId) {
    return purgeDrop(writeId, CallOptions.DEFAULT);
  }

  /**
   * Frees the space of what a drop or a truncate has left in the history.
   *
   * <p>No undo or revert brings it back. Under a backup schedule, its data stays until a backup has
   * it.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#HISTORY_UNAVAILABLE}, or
   * an error common to all calls.
   *
   * @param writeId the id of the drop, the truncate or the replacement
   * @param options the call options
   * @return the outcome of erasing a document or a drop from the history
   */
  default CompletableFuture<Erasure> purgeDrop(String writeId, CallOptions options) {
    var request = new RequestBuilder(Operation.PURGE_DROP, options);
    var writeIdForm = RequestBuilder.pattern("[0-9a-f]{16}", "16 hexadecimal digits in lower case");
    request.member("write_id", writeId, writeIdForm);
    return run(() -> request.send(core(), Erasure.class));
  }

  /**
   * Takes back one statement or transaction, and keep later edits.
   *
   * @param writeId the id of the write
   * @return an undo or a revert, or its preview
   */
  default CompletableFuture<Undo> undoWrite(String writeId) {
    return undoWrite(writeId, CallOptions.DEFAULT);
  }

  /**
   * Takes back one statement or transaction, and keep later edits.
   *
   * @param writeId the id of the write
   * @param options the call options
   * @return an undo or a revert, or its preview
   */
  default CompletableFuture<Undo> undoWrite(String writeId, CallOptions options) {
    return undoWrite(writeId, UndoWriteOptions.DEFAULT, options);
  }

  /**
   * Takes back one statement or transaction, and keep later edits.
   *
   * @param writeId the id of the write
   * @param arguments the optional arguments
   * @return an undo or a revert, or its preview
   */
  default CompletableFuture<Undo> undoWrite(String writeId, UndoWriteOptions arguments) {
    return undoWrite(writeId, arguments, CallOptions.DEFAULT);
  }

  /**
   * Takes back one statement or transaction, and keep later edits.
   *
   * <p>Starts a job, which {@link #getUndo} waits for. It sets back each attribute, at any depth,
   * that the write and its cascades have changed, in one transaction, and never cascades itself. If
   * there are conflicts, it fails and writes nothing. What an earlier undo of the same write has
   * set back is left alone. The undo of a drop or a truncate brings its collections back, with
   * their definitions.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#HISTORY_UNAVAILABLE}, or
   * an error common to all calls.
   *
   * @param writeId the id of the write
   * @param arguments the optional arguments
   * @param options the call options
   * @return an undo or a revert, or its preview
   */
  default CompletableFuture<Undo> undoWrite(
      String writeId, UndoWriteOptions arguments, CallOptions options) {
    var request = new RequestBuilder(Operation.UNDO_WRITE, options);
    var writeIdForm = RequestBuilder.pattern("[0-9a-f]{16}", "16 hexadecimal digits in lower case");
    request.member("write_id", writeId, writeIdForm);
    request.member("dry_run", arguments.dryRun(), null);
    request.member("skip_conflicts", arguments.skipConflicts(), null);
    request.member("in_batches", arguments.inBatches(), null);
    request.member("new_name", arguments.newName(), RequestBuilder.NAME);
    return run(() -> request.send(core(), Undo.class));
  }

  /**
   * Sets a namespace, some collections or some rows back to an earlier time.
   *
   * @return an undo or a revert, or its preview
   */
  default CompletableFuture<Undo> revertWrites() {
    return revertWrites(CallOptions.DEFAULT);
  }

  /**
   * Sets a namespace, some collections or some rows back to an earlier time.
   *
   * @param options the call options
   * @return an undo or a revert, or its preview
   */
  default CompletableFuture<Undo> revertWrites(CallOptions options) {
    return revertWrites(RevertWritesOptions.DEFAULT, options);
  }

  /**
   * Sets a namespace, some collections or some rows back to an earlier time.
   *
   * @param arguments the optional arguments
   * @return an undo or a revert, or its preview
   */
  default CompletableFuture<Undo> revertWrites(RevertWritesOptions arguments) {
    return revertWrites(arguments, CallOptions.DEFAULT);
  }

  /**
   * Sets a namespace, some collections or some rows back to an earlier time.
   *
   * <p>Starts a job like that of {@link #undoWrite}, for all writes between the last restore point
   * before the target and this request. Writes after the request are kept. Definitions stay as they
   * are, but dropped and truncated collections come back.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#COLLECTION_NOT_FOUND},
   * {@link ErrorCode#HISTORY_UNAVAILABLE}, or an error common to all calls.
   *
   * @param arguments the optional arguments
   * @param options the call options
   * @return an undo or a revert, or its preview
   */
  default CompletableFuture<Undo> revertWrites(RevertWritesOptions arguments, CallOptions options) {
    var request = new RequestBuilder(Operation.REVERT_WRITES, options);
    request.member("to", arguments.to(), null);
    var beforeForm = RequestBuilder.pattern("[0-9a-f]{16}", "16 hexadecimal digits in lower case");
    request.member("before", arguments.before(), beforeForm);
    request.member("collections", arguments.collections(), null);
    request.member("where", arguments.where(), null);
    request.member("dry_run", arguments.dryRun(), null);
    request.member("skip_conflicts", arguments.skipConflicts(), null);
    request.member("in_batches", arguments.inBatches(), null);
    request.member("new_name", arguments.newName(), RequestBuilder.NAME);
    return run(() -> request.send(core(), Undo.class));
  }

  /**
   * Copys a collection or a namespace as it was at an earlier time, beside the live data.
   *
   * @param newName the name of the new namespace or, with {@code collection}, of the new collection
   * @return a copy from the history that has begun
   */
  default CompletableFuture<HistoryCopy> copyFromHistory(String newName) {
    return copyFromHistory(newName, CallOptions.DEFAULT);
  }

  /**
   * Copys a collection or a namespace as it was at an earlier time, beside the live data.
   *
   * @param newName the name of the new namespace or, with {@code collection}, of the new collection
   * @param options the call options
   * @return a copy from the history that has begun
   */
  default CompletableFuture<HistoryCopy> copyFromHistory(String newName, CallOptions options) {
    return copyFromHistory(newName, CopyFromHistoryOptions.DEFAULT, options);
  }

  /**
   * Copys a collection or a namespace as it was at an earlier time, beside the live data.
   *
   * @param newName the name of the new namespace or, with {@code collection}, of the new collection
   * @param arguments the optional arguments
   * @return a copy from the history that has begun
   */
  default CompletableFuture<HistoryCopy> copyFromHistory(
      String newName, CopyFromHistoryOptions arguments) {
    return copyFromHistory(newName, arguments, CallOptions.DEFAULT);
  }

  /**
   * Copys a collection or a namespace as it was at an earlier time, beside the live data.
   *
   * <p>Starts a job, which {@link #getJob} follows. The copy has the documents of the last restore
   * point before the target, under today's definitions, and gets its name only when it is complete.
   * A new namespace needs an admin of all namespaces.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#COLLECTION_NOT_FOUND},
   * {@link ErrorCode#NAMESPACE_EXISTS}, {@link ErrorCode#COLLECTION_EXISTS}, {@link
   * ErrorCode#HISTORY_UNAVAILABLE}, or an error common to all calls.
   *
   * @param newName the name of the new namespace or, with {@code collection}, of the new collection
   * @param arguments the optional arguments
   * @param options the call options
   * @return a copy from the history that has begun
   */
  default CompletableFuture<HistoryCopy> copyFromHistory(
      String newName, CopyFromHistoryOptions arguments, CallOptions options) {
    var request = new RequestBuilder(Operation.COPY_FROM_HISTORY, options);
    request.member("new_name", newName, RequestBuilder.NAME);
    request.member("to", arguments.to(), null);
    var beforeForm = RequestBuilder.pattern("[0-9a-f]{16}", "16 hexadecimal digits in lower case");
    request.member("before", arguments.before(), beforeForm);
    request.member("collection", arguments.collection(), RequestBuilder.NAME);
    request.member("where", arguments.where(), null);
    return run(() -> request.send(core(), HistoryCopy.class));
  }

  /**
   * Gets the state or the outcome of an undo or a revert.
   *
   * @param jobId the id of the job
   * @return an undo or a revert, or its preview
   */
  default CompletableFuture<Undo> getUndo(String jobId) {
    return getUndo(jobId, CallOptions.DEFAULT);
  }

  /**
   * Gets the state or the outcome of an undo or a revert.
   *
   * @param jobId the id of the job
   * @param options the call options
   * @return an undo or a revert, or its preview
   */
  default CompletableFuture<Undo> getUndo(String jobId, CallOptions options) {
    return getUndo(jobId, GetUndoOptions.DEFAULT, options);
  }

  /**
   * Gets the state or the outcome of an undo or a revert.
   *
   * @param jobId the id of the job
   * @param arguments the optional arguments
   * @return an undo or a revert, or its preview
   */
  default CompletableFuture<Undo> getUndo(String jobId, GetUndoOptions arguments) {
    return getUndo(jobId, arguments, CallOptions.DEFAULT);
  }

  /**
   * Gets the state or the outcome of an undo or a revert.
   *
   * <p>{@link #getJob} has its progress, and {@link #cancelJob} stops it.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#JOB_NOT_FOUND}, or an
   * error common to all calls.
   *
   * @param jobId the id of the job
   * @param arguments the optional arguments
   * @param options the call options
   * @return an undo or a revert, or its preview
   */
  default CompletableFuture<Undo> getUndo(
      String jobId, GetUndoOptions arguments, CallOptions options) {
    var request = new RequestBuilder(Operation.GET_UNDO, options);
    request.path("job_id", jobId, RequestBuilder.NAME);
    request.query("max_wait_ms", RequestBuilder.millis(arguments.maxWait()), null);
    return run(() -> request.send(core(), Undo.class));
  }

  /**
   * Lists the graphs of a namespace.
   *
   * @return the graphs, in the order of their names
   */
  default CompletableFuture<List<Graph>> listGraphs() {
    return listGraphs(CallOptions.DEFAULT);
  }

  /**
   * Lists the graphs of a namespace.
   *
   * <p>Paginated, ordered by name.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, or an error common to all calls.
   *
   * @param options the call options
   * @return the graphs, in the order of their names
   */
  default CompletableFuture<List<Graph>> listGraphs(CallOptions options) {
    var request = new RequestBuilder(Operation.LIST_GRAPHS, options);
    return run(() -> request.pages(core(), GraphList.class, GraphList::items, GraphList::cursor));
  }

  /**
   * Iterates over all items of {@link #listGraphs}. Pages are fetched as needed, each within the
   * timeout.
   *
   * @return the items
   */
  default AsyncItemIterator<Graph> iterateGraphs() {
    return iterateGraphs(CallOptions.DEFAULT);
  }

  /**
   * Iterates over all items of {@link #listGraphs}. Pages are fetched as needed, each within the
   * timeout.
   *
   * @param options the call options
   * @return the items
   */
  default AsyncItemIterator<Graph> iterateGraphs(CallOptions options) {
    var request = new RequestBuilder(Operation.LIST_GRAPHS, options);
    var listing = new Listing<>(core(), request, GraphList.class, GraphList::items);
    listing.pagedBy("cursor", GraphList::cursor, 1000);
    return new AsyncItemIterator<>(listing, this::run);
  }

  /**
   * Creates a graph.
   *
   * @param name its name
   * @param edgeDefinitions its collections of edges
   * @return a graph
   */
  default CompletableFuture<Graph> createGraph(String name, List<EdgeDefinition> edgeDefinitions) {
    return createGraph(name, edgeDefinitions, CallOptions.DEFAULT);
  }

  /**
   * Creates a graph.
   *
   * @param name its name
   * @param edgeDefinitions its collections of edges
   * @param options the call options
   * @return a graph
   */
  default CompletableFuture<Graph> createGraph(
      String name, List<EdgeDefinition> edgeDefinitions, CallOptions options) {
    return createGraph(name, edgeDefinitions, CreateGraphOptions.DEFAULT, options);
  }

  /**
   * Creates a graph.
   *
   * @param name its name
   * @param edgeDefinitions its collections of edges
   * @param arguments the optional arguments
   * @return a graph
   */
  default CompletableFuture<Graph> createGraph(
      String name, List<EdgeDefinition> edgeDefinitions, CreateGraphOptions arguments) {
    return createGraph(name, edgeDefinitions, arguments, CallOptions.DEFAULT);
  }

  /**
   * Creates a graph.
   *
   * <p>Groups collections under one name for queries: {@code GRAPH "network"}. Missing edge
   * collections are created with model graph, and others with model document.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#COLLECTION_NOT_FOUND},
   * {@link ErrorCode#INDEX_LIMIT}, {@link ErrorCode#GRAPH_EXISTS}, {@link
   * ErrorCode#COLLECTION_MODEL_MISMATCH}, {@link ErrorCode#SCHEMA_CHANGE_CONFLICT}, or an error
   * common to all calls.
   *
   * @param name its name
   * @param edgeDefinitions its collections of edges
   * @param arguments the optional arguments
   * @param options the call options
   * @return a graph
   */
  default CompletableFuture<Graph> createGraph(
      String name,
      List<EdgeDefinition> edgeDefinitions,
      CreateGraphOptions arguments,
      CallOptions options) {
    var request = new RequestBuilder(Operation.CREATE_GRAPH, options);
    request.member("name", name, RequestBuilder.NAME);
    request.member("edge_definitions", edgeDefinitions, null);
    request.member("orphan_collections", arguments.orphanCollections(), null);
    request.member("integrity", arguments.integrity(), null);
    return run(() -> request.send(core(), Graph.class));
  }

  /**
   * Lists the saved queries of a namespace.
   *
   * @return the queries, in the order of their names
   */
  default CompletableFuture<List<SavedQuery>> listSavedQueries() {
    return listSavedQueries(CallOptions.DEFAULT);
  }

  /**
   * Lists the saved queries of a namespace.
   *
   * <p>In the order of their names.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, or an error common to all calls.
   *
   * @param options the call options
   * @return the queries, in the order of their names
   */
  default CompletableFuture<List<SavedQuery>> listSavedQueries(CallOptions options) {
    var request = new RequestBuilder(Operation.LIST_SAVED_QUERIES, options);
    return run(
        () ->
            request.pages(
                core(), SavedQueryList.class, SavedQueryList::items, SavedQueryList::cursor));
  }

  /**
   * Iterates over all items of {@link #listSavedQueries}. Pages are fetched as needed, each within
   * the timeout.
   *
   * @return the items
   */
  default AsyncItemIterator<SavedQuery> iterateSavedQueries() {
    return iterateSavedQueries(CallOptions.DEFAULT);
  }

  /**
   * Iterates over all items of {@link #listSavedQueries}. Pages are fetched as needed, each within
   * the timeout.
   *
   * @param options the call options
   * @return the items
   */
  default AsyncItemIterator<SavedQuery> iterateSavedQueries(CallOptions options) {
    var request = new RequestBuilder(Operation.LIST_SAVED_QUERIES, options);
    var listing = new Listing<>(core(), request, SavedQueryList.class, SavedQueryList::items);
    listing.pagedBy("cursor", SavedQueryList::cursor, 1000);
    return new AsyncItemIterator<>(listing, this::run);
  }

  /**
   * Creates or replace a saved query.
   *
   * @param name the name of the saved query
   * @param query its text
   * @return a saved query
   */
  default CompletableFuture<SavedQuery> saveQuery(String name, String query) {
    return saveQuery(name, query, CallOptions.DEFAULT);
  }

  /**
   * Creates or replace a saved query.
   *
   * @param name the name of the saved query
   * @param query its text
   * @param options the call options
   * @return a saved query
   */
  default CompletableFuture<SavedQuery> saveQuery(String name, String query, CallOptions options) {
    return saveQuery(name, query, SaveQueryOptions.DEFAULT, options);
  }

  /**
   * Creates or replace a saved query.
   *
   * @param name the name of the saved query
   * @param query its text
   * @param arguments the optional arguments
   * @return a saved query
   */
  default CompletableFuture<SavedQuery> saveQuery(
      String name, String query, SaveQueryOptions arguments) {
    return saveQuery(name, query, arguments, CallOptions.DEFAULT);
  }

  /**
   * Creates or replace a saved query.
   *
   * <p>It is visible to all readers of the namespace. A custom role with {@code save_queries} saves
   * queries that only their owner runs. The query is neither validated nor run.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#SAVED_QUERY_LIMIT},
   * {@link ErrorCode#SCHEMA_CHANGE_CONFLICT}, {@link ErrorCode#PRECONDITION_FAILED}, or an error
   * common to all calls.
   *
   * @param name the name of the saved query
   * @param query its text
   * @param arguments the optional arguments
   * @param options the call options
   * @return a saved query
   */
  default CompletableFuture<SavedQuery> saveQuery(
      String name, String query, SaveQueryOptions arguments, CallOptions options) {
    var request = new RequestBuilder(Operation.SAVE_QUERY, options);
    request.path("name", name, RequestBuilder.NAME);
    request.member("query", query, null);
    request.member("title", arguments.title(), null);
    request.member("params", arguments.params(), null);
    request.member("view", arguments.view(), null);
    request.member("language", arguments.language(), null);
    request.member("if_version", arguments.ifVersion(), null);
    return run(() -> request.send(core(), SavedQuery.class));
  }

  /**
   * Drops a saved query.
   *
   * @param name the name of the saved query
   * @return the name
   */
  default CompletableFuture<String> dropSavedQuery(String name) {
    return dropSavedQuery(name, CallOptions.DEFAULT);
  }

  /**
   * Drops a saved query.
   *
   * <p>Nothing else changes.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#SAVED_QUERY_NOT_FOUND},
   * {@link ErrorCode#SCHEMA_CHANGE_CONFLICT}, or an error common to all calls.
   *
   * @param name the name of the saved query
   * @param options the call options
   * @return the name
   */
  default CompletableFuture<String> dropSavedQuery(String name, CallOptions options) {
    var request = new RequestBuilder(Operation.DROP_SAVED_QUERY, options);
    request.path("name", name, RequestBuilder.NAME);
    return run(() -> request.send(core(), Dropped.class, Dropped::dropped));
  }

  /**
   * Describes a graph.
   *
   * @param graph the name of the graph
   * @return a graph
   */
  default CompletableFuture<Graph> getGraph(String graph) {
    return getGraph(graph, CallOptions.DEFAULT);
  }

  /**
   * Describes a graph.
   *
   * <p>Returns its collections and, if it has integrity, whether its existing edges are valid.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#GRAPH_NOT_FOUND}, or an
   * error common to all calls.
   *
   * @param graph the name of the graph
   * @param options the call options
   * @return a graph
   */
  default CompletableFuture<Graph> getGraph(String graph, CallOptions options) {
    var request = new RequestBuilder(Operation.GET_GRAPH, options);
    request.path("graph", graph, RequestBuilder.NAME);
    return run(() -> request.send(core(), Graph.class));
  }

  /**
   * Drops a graph.
   *
   * @param graph the name of the graph
   * @return the name
   */
  default CompletableFuture<String> dropGraph(String graph) {
    return dropGraph(graph, CallOptions.DEFAULT);
  }

  /**
   * Drops a graph.
   *
   * <p>Its collections and their data are kept.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#GRAPH_NOT_FOUND}, {@link
   * ErrorCode#SCHEMA_CHANGE_CONFLICT}, or an error common to all calls.
   *
   * @param graph the name of the graph
   * @param options the call options
   * @return the name
   */
  default CompletableFuture<String> dropGraph(String graph, CallOptions options) {
    var request = new RequestBuilder(Operation.DROP_GRAPH, options);
    request.path("graph", graph, RequestBuilder.NAME);
    return run(() -> request.send(core(), Dropped.class, Dropped::dropped));
  }

  /**
   * Downsamples points into another collection.
   *
   * @param collection a collection of model timeseries
   * @param into the target collection, a different one in the same namespace
   * @param every the window length: {@code 5m}, {@code 1h}, {@code 1d}
   * @param aggregates the aggregates to store per field and window: {@code avg}, {@code min},
   *     {@code max}, {@code sum}, {@code count}, {@code first}, {@code last}, {@code stddev}, or a
   *     percentile like {@code p99}. {@code usage} becomes {@code usage_avg}
   * @return how many points
   */
  default CompletableFuture<Long> downsamplePoints(
      String collection, String into, String every, List<String> aggregates) {
    return downsamplePoints(collection, into, every, aggregates, CallOptions.DEFAULT);
  }

  /**
   * Downsamples points into another collection.
   *
   * @param collection a collection of model timeseries
   * @param into the target collection, a different one in the same namespace
   * @param every the window length: {@code 5m}, {@code 1h}, {@code 1d}
   * @param aggregates the aggregates to store per field and window: {@code avg}, {@code min},
   *     {@code max}, {@code sum}, {@code count}, {@code first}, {@code last}, {@code stddev}, or a
   *     percentile like {@code p99}. {@code usage} becomes {@code usage_avg}
   * @param options the call options
   * @return how many points
   */
  default CompletableFuture<Long> downsamplePoints(
      String collection, String into, String every, List<String> aggregates, CallOptions options) {
    return downsamplePoints(
        collection, into, every, aggregates, DownsamplePointsOptions.DEFAULT, options);
  }

  /**
   * Downsamples points into another collection.
   *
   * @param collection a collection of model timeseries
   * @param into the target collection, a different one in the same namespace
   * @param every the window length: {@code 5m}, {@code 1h}, {@code 1d}
   * @param aggregates the aggregates to store per field and window: {@code avg}, {@code min},
   *     {@code max}, {@code sum}, {@code count}, {@code first}, {@code last}, {@code stddev}, or a
   *     percentile like {@code p99}. {@code usage} becomes {@code usage_avg}
   * @param arguments the optional arguments
   * @return how many points
   */
  default CompletableFuture<Long> downsamplePoints(
      String collection,
      String into,
      String every,
      List<String> aggregates,
      DownsamplePointsOptions arguments) {
    return downsamplePoints(collection, into, every, aggregates, arguments, CallOptions.DEFAULT);
  }

  /**
   * Downsamples points into another collection.
   *
   * <p>Appends one point per series and window to {@code into}, which is created if automatic
   * creation is enabled. Only whole windows are computed, so repeating the request changes only
   * windows that have gained points. After a failure, some points may have been written. A window
   * that starts before the retention of {@code collection} does not overwrite a value in {@code
   * into}.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#COLLECTION_NOT_FOUND},
   * {@link ErrorCode#UNKNOWN_COLLECTION}, {@link ErrorCode#COLLECTION_MODEL_MISMATCH}, {@link
   * ErrorCode#SCHEMA_CHANGE_CONFLICT}, or an error common to all calls.
   *
   * @param collection a collection of model timeseries
   * @param into the target collection, a different one in the same namespace
   * @param every the window length: {@code 5m}, {@code 1h}, {@code 1d}
   * @param aggregates the aggregates to store per field and window: {@code avg}, {@code min},
   *     {@code max}, {@code sum}, {@code count}, {@code first}, {@code last}, {@code stddev}, or a
   *     percentile like {@code p99}. {@code usage} becomes {@code usage_avg}
   * @param arguments the optional arguments
   * @param options the call options
   * @return how many points
   */
  default CompletableFuture<Long> downsamplePoints(
      String collection,
      String into,
      String every,
      List<String> aggregates,
      DownsamplePointsOptions arguments,
      CallOptions options) {
    var request = new RequestBuilder(Operation.DOWNSAMPLE_POINTS, options);
    request.member("collection", collection, RequestBuilder.NAME);
    request.member("into", into, RequestBuilder.NAME);
    request.member("every", every, null);
    request.member("aggregates", aggregates, null);
    request.member("from", arguments.from(), null);
    request.member("to", arguments.to(), null);
    request.member("by", arguments.by(), null);
    request.member("zone", arguments.zone(), null);
    request.namespace();
    return run(() -> request.send(core(), PointsAppended.class, PointsAppended::points));
  }

  /**
   * Lists the downsampling rules of a namespace.
   *
   * @return the rules, in the order of their targets
   */
  default CompletableFuture<List<DownsamplingRule>> listDownsamplingRules() {
    return listDownsamplingRules(CallOptions.DEFAULT);
  }

  /**
   * Lists the downsampling rules of a namespace.
   *
   * <p>In the order of their targets, each with its last run, its lag and its last error.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, or an error common to all calls.
   *
   * @param options the call options
   * @return the rules, in the order of their targets
   */
  default CompletableFuture<List<DownsamplingRule>> listDownsamplingRules(CallOptions options) {
    var request = new RequestBuilder(Operation.LIST_DOWNSAMPLING_RULES, options);
    return run(
        () ->
            request.pages(
                core(),
                DownsamplingRuleList.class,
                DownsamplingRuleList::items,
                DownsamplingRuleList::cursor));
  }

  /**
   * Iterates over all items of {@link #listDownsamplingRules}. Pages are fetched as needed, each
   * within the timeout.
   *
   * @return the items
   */
  default AsyncItemIterator<DownsamplingRule> iterateDownsamplingRules() {
    return iterateDownsamplingRules(CallOptions.DEFAULT);
  }

  /**
   * Iterates over all items of {@link #listDownsamplingRules}. Pages are fetched as needed, each
   * within the timeout.
   *
   * @param options the call options
   * @return the items
   */
  default AsyncItemIterator<DownsamplingRule> iterateDownsamplingRules(CallOptions options) {
    var request = new RequestBuilder(Operation.LIST_DOWNSAMPLING_RULES, options);
    var listing =
        new Listing<>(core(), request, DownsamplingRuleList.class, DownsamplingRuleList::items);
    listing.pagedBy("cursor", DownsamplingRuleList::cursor, 1000);
    return new AsyncItemIterator<>(listing, this::run);
  }

  /**
   * Keeps a collection up to date with aggregates of another.
   *
   * @param collection a collection of model timeseries
   * @param into the target collection, a different one in the same namespace
   * @param every the window length: {@code 5m}, {@code 1h}, {@code 1d}
   * @param aggregates the aggregates to store per field and window: {@code avg}, {@code min},
   *     {@code max}, {@code sum}, {@code count}, {@code first}, {@code last}, {@code stddev}, or a
   *     percentile like {@code p99}. {@code usage} becomes {@code usage_avg}
   * @return a downsampling rule and its state
   */
  default CompletableFuture<DownsamplingRule> createDownsamplingRule(
      String collection, String into, String every, List<String> aggregates) {
    return createDownsamplingRule(collection, into, every, aggregates, CallOptions.DEFAULT);
  }

  /**
   * Keeps a collection up to date with aggregates of another.
   *
   * @param collection a collection of model timeseries
   * @param into the target collection, a different one in the same namespace
   * @param every the window length: {@code 5m}, {@code 1h}, {@code 1d}
   * @param aggregates the aggregates to store per field and window: {@code avg}, {@code min},
   *     {@code max}, {@code sum}, {@code count}, {@code first}, {@code last}, {@code stddev}, or a
   *     percentile like {@code p99}. {@code usage} becomes {@code usage_avg}
   * @param options the call options
   * @return a downsampling rule and its state
   */
  default CompletableFuture<DownsamplingRule> createDownsamplingRule(
      String collection, String into, String every, List<String> aggregates, CallOptions options) {
    return createDownsamplingRule(
        collection, into, every, aggregates, CreateDownsamplingRuleOptions.DEFAULT, options);
  }

  /**
   * Keeps a collection up to date with aggregates of another.
   *
   * @param collection a collection of model timeseries
   * @param into the target collection, a different one in the same namespace
   * @param every the window length: {@code 5m}, {@code 1h}, {@code 1d}
   * @param aggregates the aggregates to store per field and window: {@code avg}, {@code min},
   *     {@code max}, {@code sum}, {@code count}, {@code first}, {@code last}, {@code stddev}, or a
   *     percentile like {@code p99}. {@code usage} becomes {@code usage_avg}
   * @param arguments the optional arguments
   * @return a downsampling rule and its state
   */
  default CompletableFuture<DownsamplingRule> createDownsamplingRule(
      String collection,
      String into,
      String every,
      List<String> aggregates,
      CreateDownsamplingRuleOptions arguments) {
    return createDownsamplingRule(
        collection, into, every, aggregates, arguments, CallOptions.DEFAULT);
  }

  /**
   * Keeps a collection up to date with aggregates of another.
   *
   * <p>A job downsamples the existing points at once. Every {@code interval_s} it then recomputes
   * the windows that have gained points, however late. A window that starts before the retention of
   * {@code collection} does not overwrite a value in {@code into}.
   *
   * <p>{@code into} is created if it is missing, and can have one rule. Repeating the request
   * changes only {@code interval_s}.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#COLLECTION_NOT_FOUND},
   * {@link ErrorCode#DOWNSAMPLING_RULE_EXISTS}, {@link ErrorCode#COLLECTION_MODEL_MISMATCH}, {@link
   * ErrorCode#SCHEMA_CHANGE_CONFLICT}, or an error common to all calls.
   *
   * @param collection a collection of model timeseries
   * @param into the target collection, a different one in the same namespace
   * @param every the window length: {@code 5m}, {@code 1h}, {@code 1d}
   * @param aggregates the aggregates to store per field and window: {@code avg}, {@code min},
   *     {@code max}, {@code sum}, {@code count}, {@code first}, {@code last}, {@code stddev}, or a
   *     percentile like {@code p99}. {@code usage} becomes {@code usage_avg}
   * @param arguments the optional arguments
   * @param options the call options
   * @return a downsampling rule and its state
   */
  default CompletableFuture<DownsamplingRule> createDownsamplingRule(
      String collection,
      String into,
      String every,
      List<String> aggregates,
      CreateDownsamplingRuleOptions arguments,
      CallOptions options) {
    var request = new RequestBuilder(Operation.CREATE_DOWNSAMPLING_RULE, options);
    request.member("collection", collection, RequestBuilder.NAME);
    request.member("into", into, RequestBuilder.NAME);
    request.member("every", every, null);
    request.member("aggregates", aggregates, null);
    request.member("by", arguments.by(), null);
    request.member("zone", arguments.zone(), null);
    request.member("interval_s", RequestBuilder.seconds(arguments.interval()), null);
    return run(() -> request.send(core(), DownsamplingRule.class));
  }

  /**
   * Drops a downsampling rule.
   *
   * @param into the collection that the rule writes to
   * @return the name
   */
  default CompletableFuture<String> dropDownsamplingRule(String into) {
    return dropDownsamplingRule(into, CallOptions.DEFAULT);
  }

  /**
   * Drops a downsampling rule.
   *
   * <p>Both collections keep their points.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link
   * ErrorCode#DOWNSAMPLING_RULE_NOT_FOUND}, {@link ErrorCode#SCHEMA_CHANGE_CONFLICT}, or an error
   * common to all calls.
   *
   * @param into the collection that the rule writes to
   * @param options the call options
   * @return the name
   */
  default CompletableFuture<String> dropDownsamplingRule(String into, CallOptions options) {
    var request = new RequestBuilder(Operation.DROP_DOWNSAMPLING_RULE, options);
    request.path("into", into, RequestBuilder.NAME);
    return run(() -> request.send(core(), Dropped.class, Dropped::dropped));
  }

  /**
   * Lists the running queries.
   *
   * @return queries of several nodes
   */
  default CompletableFuture<QueryList> runningQueries() {
    return runningQueries(CallOptions.DEFAULT);
  }

  /**
   * Lists the running queries.
   *
   * <p>Covers all responding nodes; {@code missing} lists the others.
   *
   * @param options the call options
   * @return queries of several nodes
   */
  default CompletableFuture<QueryList> runningQueries(CallOptions options) {
    var request = new RequestBuilder(Operation.QUERY_RUNNING, options);
    return run(() -> request.send(core(), QueryList.class));
  }

  /**
   * Stops a query.
   *
   * @param queryId the id of the query
   * @return the result of stopping a query
   */
  default CompletableFuture<QueryStopped> stopQuery(String queryId) {
    return stopQuery(queryId, CallOptions.DEFAULT);
  }

  /**
   * Stops a query.
   *
   * <p>The query's caller gets query_stopped. {@code stopped} is false if the query was not
   * running. A caller that supplied its own query id can stop the query before its first response.
   *
   * @param queryId the id of the query
   * @param options the call options
   * @return the result of stopping a query
   */
  default CompletableFuture<QueryStopped> stopQuery(String queryId, CallOptions options) {
    var request = new RequestBuilder(Operation.QUERY_STOP, options);
    var queryIdForm = RequestBuilder.pattern("[A-Za-z0-9._-]+", "letters, digits, _ . and - only");
    request.path("query_id", queryId, queryIdForm);
    return run(() -> request.send(core(), QueryStopped.class));
  }

  /**
   * Lists the running and recently finished detached queries.
   *
   * @return detached queries of several nodes
   */
  default CompletableFuture<DetachedQueryList> detachedQueries() {
    return detachedQueries(CallOptions.DEFAULT);
  }

  /**
   * Lists the running and recently finished detached queries.
   *
   * <p>A query stays listed for an hour after its end, also if its node restarts. {@code missing}
   * lists the nodes that did not respond.
   *
   * @param options the call options
   * @return detached queries of several nodes
   */
  default CompletableFuture<DetachedQueryList> detachedQueries(CallOptions options) {
    var request = new RequestBuilder(Operation.LIST_DETACHED_QUERIES, options);
    return run(() -> request.send(core(), DetachedQueryList.class));
  }

  /**
   * Starts a query that runs detached from its connection.
   *
   * @param query the AQL query
   * @return the status of a detached query
   */
  default CompletableFuture<DetachedQuery> startQuery(String query) {
    return startQuery(query, CallOptions.DEFAULT);
  }

  /**
   * Starts a query that runs detached from its connection.
   *
   * @param query the AQL query
   * @param options the call options
   * @return the status of a detached query
   */
  default CompletableFuture<DetachedQuery> startQuery(String query, CallOptions options) {
    return startQuery(query, StartQueryOptions.DEFAULT, options);
  }

  /**
   * Starts a query that runs detached from its connection.
   *
   * @param query the AQL query
   * @param arguments the optional arguments
   * @return the status of a detached query
   */
  default CompletableFuture<DetachedQuery> startQuery(String query, StartQueryOptions arguments) {
    return startQuery(query, arguments, CallOptions.DEFAULT);
  }

  /**
   * Starts a query that runs detached from its connection.
   *
   * <p>Any node reports its status, returns its rows and stops it, by its id. Errors of the query
   * itself appear in its status.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#SCHEMA_CHANGE_CONFLICT},
   * {@link ErrorCode#WRITE_UNDONE}, or an error common to all calls.
   *
   * @param query the AQL query
   * @param arguments the optional arguments
   * @param options the call options
   * @return the status of a detached query
   */
  default CompletableFuture<DetachedQuery> startQuery(
      String query, StartQueryOptions arguments, CallOptions options) {
    var request = new RequestBuilder(Operation.START_QUERY, options);
    request.member("query", query, null);
    request.member("params", arguments.params(), null);
    request.option("max_runtime_ms", RequestBuilder.millis(arguments.maxRuntime()), null);
    request.option("memory_limit", arguments.memoryLimit(), null);
    request.option("fail_on_warning", arguments.failOnWarning(), null);
    request.option("atomic", arguments.atomic(), null);
    request.option("in_batches", arguments.inBatches(), null);
    request.namespace();
    return run(() -> request.send(core(), DetachedQuery.class));
  }

  /**
   * Gets the progress or the outcome of a detached query.
   *
   * @param queryId the id of the query
   * @return the status of a detached query
   */
  default CompletableFuture<DetachedQuery> queryStatus(String queryId) {
    return queryStatus(queryId, CallOptions.DEFAULT);
  }

  /**
   * Gets the progress or the outcome of a detached query.
   *
   * <p>The outcome is replicated, so it outlasts the node that ran the query.
   *
   * <p>Fails with {@link ErrorCode#QUERY_NOT_FOUND}, or an error common to all calls.
   *
   * @param queryId the id of the query
   * @param options the call options
   * @return the status of a detached query
   */
  default CompletableFuture<DetachedQuery> queryStatus(String queryId, CallOptions options) {
    var request = new RequestBuilder(Operation.GET_DETACHED_QUERY, options);
    var queryIdForm = RequestBuilder.pattern("[A-Za-z0-9._-]+", "letters, digits, _ . and - only");
    request.path("query_id", queryId, queryIdForm);
    return run(() -> request.send(core(), DetachedQuery.class));
  }

  /**
   * Gets the rows of a detached query that has succeeded.
   *
   * @param queryId the id of the query
   * @return the rows, each any JSON value
   */
  default CompletableFuture<List<JsonNode>> queryRows(String queryId) {
    return queryRows(queryId, CallOptions.DEFAULT);
  }

  /**
   * Gets the rows of a detached query that has succeeded.
   *
   * <p>Only for the user who started it. Its node keeps them for up to an hour.
   *
   * <p>Fails with {@link ErrorCode#QUERY_NOT_FOUND}, {@link ErrorCode#QUERY_ROWS_UNAVAILABLE}, or
   * an error common to all calls.
   *
   * @param queryId the id of the query
   * @param options the call options
   * @return the rows, each any JSON value
   */
  default CompletableFuture<List<JsonNode>> queryRows(String queryId, CallOptions options) {
    var request = new RequestBuilder(Operation.LIST_DETACHED_QUERY_ROWS, options);
    var queryIdForm = RequestBuilder.pattern("[A-Za-z0-9._-]+", "letters, digits, _ . and - only");
    request.path("query_id", queryId, queryIdForm);
    return run(
        () ->
            request.pages(
                core(),
                DetachedQueryRows.class,
                DetachedQueryRows::items,
                DetachedQueryRows::cursor));
  }

  /**
   * Iterates over all items of {@link #queryRows}. Pages are fetched as needed, each within the
   * timeout.
   *
   * @param queryId the id of the query
   * @return the items
   */
  default AsyncItemIterator<JsonNode> iterateQueryRows(String queryId) {
    return iterateQueryRows(queryId, CallOptions.DEFAULT);
  }

  /**
   * Iterates over all items of {@link #queryRows}. Pages are fetched as needed, each within the
   * timeout.
   *
   * @param queryId the id of the query
   * @param options the call options
   * @return the items
   */
  default AsyncItemIterator<JsonNode> iterateQueryRows(String queryId, CallOptions options) {
    var request = new RequestBuilder(Operation.LIST_DETACHED_QUERY_ROWS, options);
    var queryIdForm = RequestBuilder.pattern("[A-Za-z0-9._-]+", "letters, digits, _ . and - only");
    request.path("query_id", queryId, queryIdForm);
    var listing = new Listing<>(core(), request, DetachedQueryRows.class, DetachedQueryRows::items);
    listing.pagedBy("cursor", DetachedQueryRows::cursor, 1000);
    return new AsyncItemIterator<>(listing, this::run);
  }

  /**
   * Lists recent slow queries.
   *
   * @return queries of several nodes
   */
  default CompletableFuture<QueryList> slowQueries() {
    return slowQueries(CallOptions.DEFAULT);
  }

  /**
   * Lists recent slow queries.
   *
   * <p>Queries that took longer than {@code query.slow_s}, latest first, from all responding nodes;
   * {@code missing} lists the others. Each is also in its node's log. {@code statements} groups
   * them by normalized statement, and suggests indexes.
   *
   * @param options the call options
   * @return queries of several nodes
   */
  default CompletableFuture<QueryList> slowQueries(CallOptions options) {
    var request = new RequestBuilder(Operation.QUERY_SLOW, options);
    return run(() -> request.send(core(), QueryList.class));
  }

  /**
   * Creates a download URL for a query's rows.
   *
   * @param query the query
   * @return a single-use download of a query's rows
   */
  default CompletableFuture<FileExport> createExport(String query) {
    return createExport(query, CallOptions.DEFAULT);
  }

  /**
   * Creates a download URL for a query's rows.
   *
   * @param query the query
   * @param options the call options
   * @return a single-use download of a query's rows
   */
  default CompletableFuture<FileExport> createExport(String query, CallOptions options) {
    return createExport(query, CreateExportOptions.DEFAULT, options);
  }

  /**
   * Creates a download URL for a query's rows.
   *
   * @param query the query
   * @param arguments the optional arguments
   * @return a single-use download of a query's rows
   */
  default CompletableFuture<FileExport> createExport(String query, CreateExportOptions arguments) {
    return createExport(query, arguments, CallOptions.DEFAULT);
  }

  /**
   * Creates a download URL for a query's rows.
   *
   * <p>The query starts at once, and errors before its first rows are returned here. Queries that
   * write are rejected. The URL is valid for one download from the responding node, which must
   * start within a minute.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#COLLECTION_NOT_FOUND},
   * {@link ErrorCode#UNKNOWN_COLLECTION}, {@link ErrorCode#QUERY_STOPPED}, or an error common to
   * all calls.
   *
   * @param query the query
   * @param arguments the optional arguments
   * @param options the call options
   * @return a single-use download of a query's rows
   */
  default CompletableFuture<FileExport> createExport(
      String query, CreateExportOptions arguments, CallOptions options) {
    var request = new RequestBuilder(Operation.CREATE_EXPORT, options);
    request.member("query", query, null);
    request.member("params", arguments.params(), null);
    request.member("format", arguments.format(), null);
    request.member("file_name", arguments.fileName(), null);
    var separatorForm = RequestBuilder.pattern("[,;|\\t]", "a comma, a semicolon, a bar or a tab");
    request.member("separator", arguments.separator(), separatorForm);
    var decimalForm = RequestBuilder.pattern("[.,]", "a point or a comma");
    request.member("decimal", arguments.decimal(), decimalForm);
    request.member("memory_limit", arguments.memoryLimit(), null);
    request.member("language", arguments.language(), null);
    request.namespace();
    return run(() -> request.send(core(), FileExport.class));
  }

  /**
   * Creates a file import.
   *
   * @param fileName the file's name
   * @param size its size in bytes. An empty file is rejected unless that is allowed
   * @return a file import
   */
  default CompletableFuture<FileImport> createImport(String fileName, long size) {
    return createImport(fileName, size, CallOptions.DEFAULT);
  }

  /**
   * Creates a file import.
   *
   * @param fileName the file's name
   * @param size its size in bytes. An empty file is rejected unless that is allowed
   * @param options the call options
   * @return a file import
   */
  default CompletableFuture<FileImport> createImport(
      String fileName, long size, CallOptions options) {
    return createImport(fileName, size, CreateImportOptions.DEFAULT, options);
  }

  /**
   * Creates a file import.
   *
   * @param fileName the file's name
   * @param size its size in bytes. An empty file is rejected unless that is allowed
   * @param arguments the optional arguments
   * @return a file import
   */
  default CompletableFuture<FileImport> createImport(
      String fileName, long size, CreateImportOptions arguments) {
    return createImport(fileName, size, arguments, CallOptions.DEFAULT);
  }

  /**
   * Creates a file import.
   *
   * <p>The response gives the size and number of the parts to upload.
   *
   * <p>Fails with {@link ErrorCode#IMPORT_LIMIT}, or an error common to all calls.
   *
   * @param fileName the file's name
   * @param size its size in bytes. An empty file is rejected unless that is allowed
   * @param arguments the optional arguments
   * @param options the call options
   * @return a file import
   */
  default CompletableFuture<FileImport> createImport(
      String fileName, long size, CreateImportOptions arguments, CallOptions options) {
    var request = new RequestBuilder(Operation.CREATE_IMPORT, options);
    request.member("file_name", fileName, null);
    request.member("size", size, null);
    request.member("allow_empty", arguments.allowEmpty(), null);
    return run(() -> request.send(core(), FileImport.class));
  }

  /**
   * Gets the status of an import.
   *
   * @param importId the id of the import, as received
   * @return a file import
   */
  default CompletableFuture<FileImport> getImport(String importId) {
    return getImport(importId, CallOptions.DEFAULT);
  }

  /**
   * Gets the status of an import.
   *
   * @param importId the id of the import, as received
   * @param options the call options
   * @return a file import
   */
  default CompletableFuture<FileImport> getImport(String importId, CallOptions options) {
    return getImport(importId, GetImportOptions.DEFAULT, options);
  }

  /**
   * Gets the status of an import.
   *
   * @param importId the id of the import, as received
   * @param arguments the optional arguments
   * @return a file import
   */
  default CompletableFuture<FileImport> getImport(String importId, GetImportOptions arguments) {
    return getImport(importId, arguments, CallOptions.DEFAULT);
  }

  /**
   * Gets the status of an import.
   *
   * <p>Includes its preview, questions or progress, depending on its state.
   *
   * <p>Fails with {@link ErrorCode#IMPORT_NOT_FOUND}, or an error common to all calls.
   *
   * @param importId the id of the import, as received
   * @param arguments the optional arguments
   * @param options the call options
   * @return a file import
   */
  default CompletableFuture<FileImport> getImport(
      String importId, GetImportOptions arguments, CallOptions options) {
    var request = new RequestBuilder(Operation.GET_IMPORT, options);
    var importIdForm =
        RequestBuilder.pattern(
            "[A-Za-z0-9_][A-Za-z0-9._-]*",
            "letters, digits, _ . and -, the first not one of . and -");
    request.path("import_id", importId, importIdForm);
    request.query("max_wait_ms", RequestBuilder.millis(arguments.maxWait()), null);
    return run(() -> request.send(core(), FileImport.class));
  }

  /**
   * Deletes an import and its file.
   *
   * @param importId the id of the import, as received
   * @return a file import
   */
  default CompletableFuture<FileImport> deleteImport(String importId) {
    return deleteImport(importId, CallOptions.DEFAULT);
  }

  /**
   * Deletes an import and its file.
   *
   * <p>Cancels any work in progress. Stored rows are kept.
   *
   * <p>Fails with {@link ErrorCode#IMPORT_NOT_FOUND}, or an error common to all calls.
   *
   * @param importId the id of the import, as received
   * @param options the call options
   * @return a file import
   */
  default CompletableFuture<FileImport> deleteImport(String importId, CallOptions options) {
    var request = new RequestBuilder(Operation.DELETE_IMPORT, options);
    var importIdForm =
        RequestBuilder.pattern(
            "[A-Za-z0-9_][A-Za-z0-9._-]*",
            "letters, digits, _ . and -, the first not one of . and -");
    request.path("import_id", importId, importIdForm);
    return run(() -> request.send(core(), FileImport.class));
  }

  /**
   * Uploads a part of an import's file.
   *
   * @param importId the id of the import, as received
   * @param part which part it is, from 0
   * @param data its bytes in base64: the import's part size, or the remainder for the last part
   * @return a file import
   */
  default CompletableFuture<FileImport> sendImportPart(String importId, int part, String data) {
    return sendImportPart(importId, part, data, CallOptions.DEFAULT);
  }

  /**
   * Uploads a part of an import's file.
   *
   * <p>Parts may be sent in any order, concurrently and repeatedly. Once complete, the file is
   * immutable.
   *
   * <p>Fails with {@link ErrorCode#IMPORT_NOT_FOUND}, {@link ErrorCode#IMPORT_CONFLICT}, {@link
   * ErrorCode#IMPORT_LIMIT}, or an error common to all calls.
   *
   * @param importId the id of the import, as received
   * @param part which part it is, from 0
   * @param data its bytes in base64: the import's part size, or the remainder for the last part
   * @param options the call options
   * @return a file import
   */
  default CompletableFuture<FileImport> sendImportPart(
      String importId, int part, String data, CallOptions options) {
    var request = new RequestBuilder(Operation.SEND_IMPORT_PART, options);
    var importIdForm =
        RequestBuilder.pattern(
            "[A-Za-z0-9_][A-Za-z0-9._-]*",
            "letters, digits, _ . and -, the first not one of . and -");
    request.path("import_id", importId, importIdForm);
    request.member("part", part, null);
    request.member("data", data, null);
    return run(() -> request.send(core(), FileImport.class));
  }

  /**
   * Starts previewing an import.
   *
   * @param importId the id of the import, as received
   * @return a file import
   */
  default CompletableFuture<FileImport> previewImport(String importId) {
    return previewImport(importId, CallOptions.DEFAULT);
  }

  /**
   * Starts previewing an import.
   *
   * @param importId the id of the import, as received
   * @param options the call options
   * @return a file import
   */
  default CompletableFuture<FileImport> previewImport(String importId, CallOptions options) {
    return previewImport(importId, PreviewImportOptions.DEFAULT, options);
  }

  /**
   * Starts previewing an import.
   *
   * @param importId the id of the import, as received
   * @param arguments the optional arguments
   * @return a file import
   */
  default CompletableFuture<FileImport> previewImport(
      String importId, PreviewImportOptions arguments) {
    return previewImport(importId, arguments, CallOptions.DEFAULT);
  }

  /**
   * Starts previewing an import.
   *
   * <p>Reads the whole file and writes nothing. The import is {@code reading}, then {@code
   * previewed}, {@code unclear} or {@code failed}. A preview with different options replaces one in
   * progress.
   *
   * <p>Fails with {@link ErrorCode#IMPORT_NOT_FOUND}, {@link ErrorCode#IMPORT_CONFLICT}, or an
   * error common to all calls.
   *
   * @param importId the id of the import, as received
   * @param arguments the optional arguments
   * @param options the call options
   * @return a file import
   */
  default CompletableFuture<FileImport> previewImport(
      String importId, PreviewImportOptions arguments, CallOptions options) {
    var request = new RequestBuilder(Operation.PREVIEW_IMPORT, options);
    var importIdForm =
        RequestBuilder.pattern(
            "[A-Za-z0-9_][A-Za-z0-9._-]*",
            "letters, digits, _ . and -, the first not one of . and -");
    request.path("import_id", importId, importIdForm);
    request.option("key", arguments.key(), null);
    request.option("edge_from", arguments.edgeFrom(), null);
    request.option("edge_to", arguments.edgeTo(), null);
    request.option("on_duplicate", arguments.onDuplicate(), null);
    request.option("table", arguments.table(), null);
    request.option("model", arguments.model(), RequestBuilder.MODEL);
    request.option("reject_faulty", arguments.rejectFaulty(), null);
    request.option("format", arguments.format(), null);
    request.option("encoding", arguments.encoding(), null);
    request.option("separator", arguments.separator(), null);
    request.option("header", arguments.header(), null);
    request.option("last_row", arguments.lastRow(), null);
    var decimalForm = RequestBuilder.pattern("[.,]", "a point or a comma");
    request.option("decimal", arguments.decimal(), decimalForm);
    var datesForm =
        RequestBuilder.pattern("(day|month|year)-first", "day-first, month-first or year-first");
    request.option("dates", arguments.dates(), datesForm);
    request.option("types", arguments.types(), null);
    request.option("nulls", arguments.nulls(), null);
    request.option("sheet", arguments.sheet(), null);
    request.option("records", arguments.records(), null);
    request.option("staged", arguments.staged(), null);
    return run(() -> request.send(core(), FileImport.class));
  }

  /**
   * Starts loading the rows of an import.
   *
   * @param importId the id of the import, as received
   * @param collection the target collection; it is created if missing
   * @return a file import
   */
  default CompletableFuture<FileImport> startImport(String importId, String collection) {
    return startImport(importId, collection, CallOptions.DEFAULT);
  }

  /**
   * Starts loading the rows of an import.
   *
   * @param importId the id of the import, as received
   * @param collection the target collection; it is created if missing
   * @param options the call options
   * @return a file import
   */
  default CompletableFuture<FileImport> startImport(
      String importId, String collection, CallOptions options) {
    return startImport(importId, collection, StartImportOptions.DEFAULT, options);
  }

  /**
   * Starts loading the rows of an import.
   *
   * @param importId the id of the import, as received
   * @param collection the target collection; it is created if missing
   * @param arguments the optional arguments
   * @return a file import
   */
  default CompletableFuture<FileImport> startImport(
      String importId, String collection, StartImportOptions arguments) {
    return startImport(importId, collection, arguments, CallOptions.DEFAULT);
  }

  /**
   * Starts loading the rows of an import.
   *
   * <p>The import is {@code loading}, then {@code done}, {@code unclear} (nothing was written) or
   * {@code failed}. It is not a transaction. Repeating the request has no effect while it is {@code
   * loading} or {@code done}; after a failure it stores the missing rows.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#IMPORT_NOT_FOUND}, {@link
   * ErrorCode#IMPORT_CONFLICT}, or an error common to all calls.
   *
   * @param importId the id of the import, as received
   * @param collection the target collection; it is created if missing
   * @param arguments the optional arguments
   * @param options the call options
   * @return a file import
   */
  default CompletableFuture<FileImport> startImport(
      String importId, String collection, StartImportOptions arguments, CallOptions options) {
    var request = new RequestBuilder(Operation.START_IMPORT, options);
    var importIdForm =
        RequestBuilder.pattern(
            "[A-Za-z0-9_][A-Za-z0-9._-]*",
            "letters, digits, _ . and -, the first not one of . and -");
    request.path("import_id", importId, importIdForm);
    request.member("collection", collection, RequestBuilder.NAME);
    request.option("key", arguments.key(), null);
    request.option("edge_from", arguments.edgeFrom(), null);
    request.option("edge_to", arguments.edgeTo(), null);
    request.option("on_duplicate", arguments.onDuplicate(), null);
    request.option("table", arguments.table(), null);
    request.option("model", arguments.model(), RequestBuilder.MODEL);
    request.option("reject_faulty", arguments.rejectFaulty(), null);
    request.option("format", arguments.format(), null);
    request.option("encoding", arguments.encoding(), null);
    request.option("separator", arguments.separator(), null);
    request.option("header", arguments.header(), null);
    request.option("last_row", arguments.lastRow(), null);
    var decimalForm = RequestBuilder.pattern("[.,]", "a point or a comma");
    request.option("decimal", arguments.decimal(), decimalForm);
    var datesForm =
        RequestBuilder.pattern("(day|month|year)-first", "day-first, month-first or year-first");
    request.option("dates", arguments.dates(), datesForm);
    request.option("types", arguments.types(), null);
    request.option("nulls", arguments.nulls(), null);
    request.option("sheet", arguments.sheet(), null);
    request.option("records", arguments.records(), null);
    request.option("staged", arguments.staged(), null);
    request.namespace();
    return run(() -> request.send(core(), FileImport.class));
  }

  /**
   * Cancels an import's work in progress.
   *
   * @param importId the id of the import, as received
   * @return a file import
   */
  default CompletableFuture<FileImport> cancelImport(String importId) {
    return cancelImport(importId, CallOptions.DEFAULT);
  }

  /**
   * Cancels an import's work in progress.
   *
   * <p>The file and the stored rows are kept; there may be a few thousand more rows than were
   * counted.
   *
   * <p>Fails with {@link ErrorCode#IMPORT_NOT_FOUND}, or an error common to all calls.
   *
   * @param importId the id of the import, as received
   * @param options the call options
   * @return a file import
   */
  default CompletableFuture<FileImport> cancelImport(String importId, CallOptions options) {
    var request = new RequestBuilder(Operation.CANCEL_IMPORT, options);
    var importIdForm =
        RequestBuilder.pattern(
            "[A-Za-z0-9_][A-Za-z0-9._-]*",
            "letters, digits, _ . and -, the first not one of . and -");
    request.path("import_id", importId, importIdForm);
    return run(() -> request.send(core(), FileImport.class));
  }

  /**
   * Lists the rejected rows of an import.
   *
   * @param importId the id of the import, as received
   * @return the rows, in the order of the file
   */
  default CompletableFuture<List<RejectedRow>> listImportRejects(String importId) {
    return listImportRejects(importId, CallOptions.DEFAULT);
  }

  /**
   * Lists the rejected rows of an import.
   *
   * <p>The rows rejected by the latest load, or found invalid by a preview; at most 100,000 rows or
   * 32 MiB.
   *
   * <p>Fails with {@link ErrorCode#IMPORT_NOT_FOUND}, or an error common to all calls.
   *
   * @param importId the id of the import, as received
   * @param options the call options
   * @return the rows, in the order of the file
   */
  default CompletableFuture<List<RejectedRow>> listImportRejects(
      String importId, CallOptions options) {
    var request = new RequestBuilder(Operation.LIST_IMPORT_REJECTS, options);
    var importIdForm =
        RequestBuilder.pattern(
            "[A-Za-z0-9_][A-Za-z0-9._-]*",
            "letters, digits, _ . and -, the first not one of . and -");
    request.path("import_id", importId, importIdForm);
    return run(
        () -> request.pages(core(), RejectList.class, RejectList::items, RejectList::cursor));
  }

  /**
   * Iterates over all items of {@link #listImportRejects}. Pages are fetched as needed, each within
   * the timeout.
   *
   * @param importId the id of the import, as received
   * @return the items
   */
  default AsyncItemIterator<RejectedRow> iterateImportRejects(String importId) {
    return iterateImportRejects(importId, CallOptions.DEFAULT);
  }

  /**
   * Iterates over all items of {@link #listImportRejects}. Pages are fetched as needed, each within
   * the timeout.
   *
   * @param importId the id of the import, as received
   * @param options the call options
   * @return the items
   */
  default AsyncItemIterator<RejectedRow> iterateImportRejects(
      String importId, CallOptions options) {
    var request = new RequestBuilder(Operation.LIST_IMPORT_REJECTS, options);
    var importIdForm =
        RequestBuilder.pattern(
            "[A-Za-z0-9_][A-Za-z0-9._-]*",
            "letters, digits, _ . and -, the first not one of . and -");
    request.path("import_id", importId, importIdForm);
    var listing = new Listing<>(core(), request, RejectList.class, RejectList::items);
    listing.pagedBy("cursor", RejectList::cursor, 1000);
    return new AsyncItemIterator<>(listing, this::run);
  }

  /**
   * Lists the unfinished and the recently finished jobs.
   *
   * @return the jobs
   */
  default CompletableFuture<List<Job>> listJobs() {
    return listJobs(CallOptions.DEFAULT);
  }

  /**
   * Lists the unfinished and the recently finished jobs.
   *
   * <p>Only those that the caller may see. An operator sees all, without what may quote data.
   *
   * @param options the call options
   * @return the jobs
   */
  default CompletableFuture<List<Job>> listJobs(CallOptions options) {
    var request = new RequestBuilder(Operation.LIST_JOBS, options);
    return run(() -> request.send(core(), JobList.class, JobList::items));
  }

  /**
   * Gets the progress or the outcome of a job.
   *
   * @param jobId the id of the job
   * @return a piece of long-running work
   */
  default CompletableFuture<Job> getJob(String jobId) {
    return getJob(jobId, CallOptions.DEFAULT);
  }

  /**
   * Gets the progress or the outcome of a job.
   *
   * <p>The progress of a job on another node is about two seconds old.
   *
   * <p>Fails with {@link ErrorCode#JOB_NOT_FOUND}, or an error common to all calls.
   *
   * @param jobId the id of the job
   * @param options the call options
   * @return a piece of long-running work
   */
  default CompletableFuture<Job> getJob(String jobId, CallOptions options) {
    var request = new RequestBuilder(Operation.GET_JOB, options);
    request.path("job_id", jobId, RequestBuilder.NAME);
    return run(() -> request.send(core(), Job.class));
  }

  /**
   * Pauses a job.
   *
   * @param jobId the id of the job
   * @return a piece of long-running work
   */
  default CompletableFuture<Job> pauseJob(String jobId) {
    return pauseJob(jobId, CallOptions.DEFAULT);
  }

  /**
   * Pauses a job.
   *
   * <p>It stops after its current step. It may need more than the role reader; see {@code actions}.
   *
   * <p>Fails with {@link ErrorCode#JOB_NOT_FOUND}, {@link ErrorCode#JOB_CONFLICT}, or an error
   * common to all calls.
   *
   * @param jobId the id of the job
   * @param options the call options
   * @return a piece of long-running work
   */
  default CompletableFuture<Job> pauseJob(String jobId, CallOptions options) {
    var request = new RequestBuilder(Operation.PAUSE_JOB, options);
    request.path("job_id", jobId, RequestBuilder.NAME);
    return run(() -> request.send(core(), Job.class));
  }

  /**
   * Resumes a paused job.
   *
   * @param jobId the id of the job
   * @return a piece of long-running work
   */
  default CompletableFuture<Job> resumeJob(String jobId) {
    return resumeJob(jobId, CallOptions.DEFAULT);
  }

  /**
   * Resumes a paused job.
   *
   * <p>A running job is left as it is. It may need more than the role reader; see {@code actions}.
   *
   * <p>Fails with {@link ErrorCode#JOB_NOT_FOUND}, {@link ErrorCode#JOB_CONFLICT}, or an error
   * common to all calls.
   *
   * @param jobId the id of the job
   * @param options the call options
   * @return a piece of long-running work
   */
  default CompletableFuture<Job> resumeJob(String jobId, CallOptions options) {
    var request = new RequestBuilder(Operation.RESUME_JOB, options);
    request.path("job_id", jobId, RequestBuilder.NAME);
    return run(() -> request.send(core(), Job.class));
  }

  /**
   * Cancels a job.
   *
   * @param jobId the id of the job
   * @return a piece of long-running work
   */
  default CompletableFuture<Job> cancelJob(String jobId) {
    return cancelJob(jobId, CallOptions.DEFAULT);
  }

  /**
   * Cancels a job.
   *
   * <p>It is {@code canceling} until it has cleaned up. Canceling the first build of an index drops
   * the index. It may need more than the role reader; see {@code actions}.
   *
   * <p>Fails with {@link ErrorCode#JOB_NOT_FOUND}, {@link ErrorCode#JOB_CONFLICT}, or an error
   * common to all calls.
   *
   * @param jobId the id of the job
   * @param options the call options
   * @return a piece of long-running work
   */
  default CompletableFuture<Job> cancelJob(String jobId, CallOptions options) {
    var request = new RequestBuilder(Operation.CANCEL_JOB, options);
    request.path("job_id", jobId, RequestBuilder.NAME);
    return run(() -> request.send(core(), Job.class));
  }

  /**
   * Gets the server's version and features.
   *
   * @return the server's version and features
   */
  default CompletableFuture<VersionInfo> version() {
    return version(CallOptions.DEFAULT);
  }

  /**
   * Gets the server's version and features.
   *
   * <p>Returns the server version, API version and features. SDKs should test for features, never
   * for versions. {@code consistency}: followers serve bounded and eventual reads; {@code
   * sessions}: Themis-Session is supported; {@code cluster}: node, shard and join token operations;
   * {@code query}: AQL; {@code names}: named keys, enabled once all nodes of a cluster are
   * upgraded.
   *
   * @param options the call options
   * @return the server's version and features
   */
  default CompletableFuture<VersionInfo> version(CallOptions options) {
    var request = new RequestBuilder(Operation.GET_VERSION, options);
    return run(() -> request.send(core(), VersionInfo.class));
  }

  /**
   * Describes how one can log in.
   *
   * @return how one can log in
   */
  default CompletableFuture<LoginMethods> getLoginMethods() {
    return getLoginMethods(CallOptions.DEFAULT);
  }

  /**
   * Describes how one can log in.
   *
   * <p>For a login page. Passwords always work; {@code oidc} is present if the node has an {@code
   * oidc.client_id}.
   *
   * @param options the call options
   * @return how one can log in
   */
  default CompletableFuture<LoginMethods> getLoginMethods(CallOptions options) {
    var request = new RequestBuilder(Operation.GET_LOGIN_METHODS, options);
    return run(() -> request.send(core(), LoginMethods.class));
  }

  /**
   * Describes the caller and its rights.
   *
   * @return who made a request, and what it may do
   */
  default CompletableFuture<Caller> whoAmI() {
    return whoAmI(CallOptions.DEFAULT);
  }

  /**
   * Describes the caller and its rights.
   *
   * <p>Unless the mode is {@code enforced}, it also answers without credentials, and every request
   * is allowed whatever the grants.
   *
   * @param options the call options
   * @return who made a request, and what it may do
   */
  default CompletableFuture<Caller> whoAmI(CallOptions options) {
    var request = new RequestBuilder(Operation.WHO_AM_I, options);
    return run(() -> request.send(core(), Caller.class));
  }

  /**
   * Lists the users.
   *
   * @return the users, by name
   */
  default CompletableFuture<List<User>> listUsers() {
    return listUsers(CallOptions.DEFAULT);
  }

  /**
   * Lists the users.
   *
   * <p>Lists all users by name, with their grants.
   *
   * @param options the call options
   * @return the users, by name
   */
  default CompletableFuture<List<User>> listUsers(CallOptions options) {
    var request = new RequestBuilder(Operation.LIST_USERS, options);
    return run(() -> request.send(core(), UserList.class, UserList::items));
  }

  /**
   * Creates a user.
   *
   * @param name its name
   * @return a user
   */
  default CompletableFuture<User> createUser(String name) {
    return createUser(name, CallOptions.DEFAULT);
  }

  /**
   * Creates a user.
   *
   * @param name its name
   * @param options the call options
   * @return a user
   */
  default CompletableFuture<User> createUser(String name, CallOptions options) {
    return createUser(name, CreateUserOptions.DEFAULT, options);
  }

  /**
   * Creates a user.
   *
   * @param name its name
   * @param arguments the optional arguments
   * @return a user
   */
  default CompletableFuture<User> createUser(String name, CreateUserOptions arguments) {
    return createUser(name, arguments, CallOptions.DEFAULT);
  }

  /**
   * Creates a user.
   *
   * <p>A new user has no grants. One without a password uses API tokens or a client certificate.
   *
   * <p>Fails with {@link ErrorCode#USER_EXISTS}, {@link ErrorCode#ACCESS_LIMIT}, or an error common
   * to all calls.
   *
   * @param name its name
   * @param arguments the optional arguments
   * @param options the call options
   * @return a user
   */
  default CompletableFuture<User> createUser(
      String name, CreateUserOptions arguments, CallOptions options) {
    var request = new RequestBuilder(Operation.CREATE_USER, options);
    var nameForm =
        RequestBuilder.pattern(
            "[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}([A-Za-z0-9_.+'-]{0,63}@[A-Za-z0-9.-]{1,127})?",
            "an e-mail address, or 1 to 63 letters, digits, _ . and -, the first not . or -");
    request.member("name", name, nameForm);
    request.member("password", arguments.password(), null);
    return run(() -> request.send(core(), User.class));
  }

  /**
   * Removes a user.
   *
   * @param user the name of the user
   * @return the name
   */
  default CompletableFuture<String> removeUser(String user) {
    return removeUser(user, CallOptions.DEFAULT);
  }

  /**
   * Removes a user.
   *
   * <p>Its sessions, tokens and running queries end. Repeating the request returns user_not_found.
   *
   * <p>Fails with {@link ErrorCode#USER_NOT_FOUND}, {@link ErrorCode#ADMIN_REQUIRED}, or an error
   * common to all calls.
   *
   * @param user the name of the user
   * @param options the call options
   * @return the name
   */
  default CompletableFuture<String> removeUser(String user, CallOptions options) {
    var request = new RequestBuilder(Operation.REMOVE_USER, options);
    var userForm =
        RequestBuilder.pattern(
            "[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}([A-Za-z0-9_.+'-]{0,63}@[A-Za-z0-9.-]{1,127})?",
            "an e-mail address, or 1 to 63 letters, digits, _ . and -, the first not . or -");
    request.path("user", user, userForm);
    return run(() -> request.send(core(), UserRemoved.class, UserRemoved::dropped));
  }

  /**
   * Sets the password of a user.
   *
   * @param user the name of the user
   * @param password the new password
   * @return a user
   */
  default CompletableFuture<User> setPassword(String user, String password) {
    return setPassword(user, password, CallOptions.DEFAULT);
  }

  /**
   * Sets the password of a user.
   *
   * @param user the name of the user
   * @param password the new password
   * @param options the call options
   * @return a user
   */
  default CompletableFuture<User> setPassword(String user, String password, CallOptions options) {
    return setPassword(user, password, SetPasswordOptions.DEFAULT, options);
  }

  /**
   * Sets the password of a user.
   *
   * @param user the name of the user
   * @param password the new password
   * @param arguments the optional arguments
   * @return a user
   */
  default CompletableFuture<User> setPassword(
      String user, String password, SetPasswordOptions arguments) {
    return setPassword(user, password, arguments, CallOptions.DEFAULT);
  }

  /**
   * Sets the password of a user.
   *
   * <p>An admin of all namespaces sets any password; other users set their own, and give the
   * current one. All sessions of the user end. API tokens stay valid.
   *
   * <p>Fails with {@link ErrorCode#USER_NOT_FOUND}, or an error common to all calls.
   *
   * @param user the name of the user
   * @param password the new password
   * @param arguments the optional arguments
   * @param options the call options
   * @return a user
   */
  default CompletableFuture<User> setPassword(
      String user, String password, SetPasswordOptions arguments, CallOptions options) {
    var request = new RequestBuilder(Operation.SET_PASSWORD, options);
    var userForm =
        RequestBuilder.pattern(
            "[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}([A-Za-z0-9_.+'-]{0,63}@[A-Za-z0-9.-]{1,127})?",
            "an e-mail address, or 1 to 63 letters, digits, _ . and -, the first not . or -");
    request.path("user", user, userForm);
    request.member("password", password, null);
    request.member("current_password", arguments.currentPassword(), null);
    return run(() -> request.send(core(), User.class));
  }

  /**
   * Replaces the attributes of a user.
   *
   * @param user the name of the user
   * @param attributes they replace all earlier ones
   * @return a user
   */
  default CompletableFuture<User> setUserAttributes(String user, ObjectNode attributes) {
    return setUserAttributes(user, attributes, CallOptions.DEFAULT);
  }

  /**
   * Replaces the attributes of a user.
   *
   * <p>The policies of custom roles read them as {@code @auth.NAME}. A change takes effect as a
   * revocation does.
   *
   * <p>Fails with {@link ErrorCode#USER_NOT_FOUND}, or an error common to all calls.
   *
   * @param user the name of the user
   * @param attributes they replace all earlier ones
   * @param options the call options
   * @return a user
   */
  default CompletableFuture<User> setUserAttributes(
      String user, ObjectNode attributes, CallOptions options) {
    var request = new RequestBuilder(Operation.SET_USER_ATTRIBUTES, options);
    var userForm =
        RequestBuilder.pattern(
            "[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}([A-Za-z0-9_.+'-]{0,63}@[A-Za-z0-9.-]{1,127})?",
            "an e-mail address, or 1 to 63 letters, digits, _ . and -, the first not . or -");
    request.path("user", user, userForm);
    request.member("attributes", attributes, null);
    return run(() -> request.send(core(), User.class));
  }

  /**
   * Lists the custom roles of a namespace.
   *
   * @return the roles, by name
   */
  default CompletableFuture<List<CustomRole>> listRoles() {
    return listRoles(CallOptions.DEFAULT);
  }

  /**
   * Lists the custom roles of a namespace.
   *
   * <p>In the order of their names.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, or an error common to all calls.
   *
   * @param options the call options
   * @return the roles, by name
   */
  default CompletableFuture<List<CustomRole>> listRoles(CallOptions options) {
    var request = new RequestBuilder(Operation.LIST_ROLES, options);
    return run(() -> request.send(core(), CustomRoleList.class, CustomRoleList::items));
  }

  /**
   * Shows a custom role.
   *
   * @param role the name of the custom role
   * @return a custom role
   */
  default CompletableFuture<CustomRole> getRole(String role) {
    return getRole(role, CallOptions.DEFAULT);
  }

  /**
   * Shows a custom role.
   *
   * <p>Its warnings describe the collections as they are now.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#ROLE_NOT_FOUND}, or an
   * error common to all calls.
   *
   * @param role the name of the custom role
   * @param options the call options
   * @return a custom role
   */
  default CompletableFuture<CustomRole> getRole(String role, CallOptions options) {
    var request = new RequestBuilder(Operation.GET_ROLE, options);
    request.path("role", role, RequestBuilder.NAME);
    return run(() -> request.send(core(), CustomRole.class));
  }

  /**
   * Creates or replace a custom role.
   *
   * @param role the name of the custom role
   * @return a custom role
   */
  default CompletableFuture<CustomRole> setRole(String role) {
    return setRole(role, CallOptions.DEFAULT);
  }

  /**
   * Creates or replace a custom role.
   *
   * @param role the name of the custom role
   * @param options the call options
   * @return a custom role
   */
  default CompletableFuture<CustomRole> setRole(String role, CallOptions options) {
    return setRole(role, SetRoleOptions.DEFAULT, options);
  }

  /**
   * Creates or replace a custom role.
   *
   * @param role the name of the custom role
   * @param arguments the optional arguments
   * @return a custom role
   */
  default CompletableFuture<CustomRole> setRole(String role, SetRoleOptions arguments) {
    return setRole(role, arguments, CallOptions.DEFAULT);
  }

  /**
   * Creates or replace a custom role.
   *
   * <p>Its holders find only the collections that it names, which need not exist yet. A change
   * keeps the role's grants, and ends the queries, cursors, downloads and feeds of its holders. An
   * invalid or too costly condition is refused, with its position.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#ACCESS_LIMIT}, or an
   * error common to all calls.
   *
   * @param role the name of the custom role
   * @param arguments the optional arguments
   * @param options the call options
   * @return a custom role
   */
  default CompletableFuture<CustomRole> setRole(
      String role, SetRoleOptions arguments, CallOptions options) {
    var request = new RequestBuilder(Operation.SET_ROLE, options);
    request.path("role", role, RequestBuilder.NAME);
    request.member("allow", arguments.allow(), null);
    request.member("collections", arguments.collections(), null);
    return run(() -> request.send(core(), CustomRole.class));
  }

  /**
   * Removes a custom role.
   *
   * @param role the name of the custom role
   * @return the name
   */
  default CompletableFuture<String> removeRole(String role) {
    return removeRole(role, CallOptions.DEFAULT);
  }

  /**
   * Removes a custom role.
   *
   * <p>Its grants are revoked, so a later role of this name has none. Repeating the request returns
   * role_not_found.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#ROLE_NOT_FOUND}, or an
   * error common to all calls.
   *
   * @param role the name of the custom role
   * @param options the call options
   * @return the name
   */
  default CompletableFuture<String> removeRole(String role, CallOptions options) {
    var request = new RequestBuilder(Operation.REMOVE_ROLE, options);
    request.path("role", role, RequestBuilder.NAME);
    return run(() -> request.send(core(), Dropped.class, Dropped::dropped));
  }

  /**
   * Tells what a user may do in a namespace, and why.
   *
   * @param user the name of the user
   * @return what a user may do in a namespace
   */
  default CompletableFuture<AccessExplanation> explainAccess(String user) {
    return explainAccess(user, CallOptions.DEFAULT);
  }

  /**
   * Tells what a user may do in a namespace, and why.
   *
   * <p>It describes the user's grants, whatever the access mode. The scope of a token can narrow
   * them.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#USER_NOT_FOUND}, or an
   * error common to all calls.
   *
   * @param user the name of the user
   * @param options the call options
   * @return what a user may do in a namespace
   */
  default CompletableFuture<AccessExplanation> explainAccess(String user, CallOptions options) {
    var request = new RequestBuilder(Operation.EXPLAIN_ACCESS, options);
    var userForm =
        RequestBuilder.pattern(
            "[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}([A-Za-z0-9_.+'-]{0,63}@[A-Za-z0-9.-]{1,127})?",
            "an e-mail address, or 1 to 63 letters, digits, _ . and -, the first not . or -");
    request.path("user", user, userForm);
    return run(() -> request.send(core(), AccessExplanation.class));
  }

  /**
   * Lists the grants.
   *
   * @return the grants, by user and namespace
   */
  default CompletableFuture<List<Grant>> listGrants() {
    return listGrants(CallOptions.DEFAULT);
  }

  /**
   * Lists the grants.
   *
   * <p>Lists the grants in the namespaces of which the caller is an admin, by user.
   *
   * @param options the call options
   * @return the grants, by user and namespace
   */
  default CompletableFuture<List<Grant>> listGrants(CallOptions options) {
    var request = new RequestBuilder(Operation.LIST_GRANTS, options);
    return run(() -> request.send(core(), GrantList.class, GrantList::items));
  }

  /**
   * Gives a user a role.
   *
   * @param user the name of the user
   * @param role an {@code AccessRole}, or a custom role of the namespace
   * @return the grants, by user and namespace
   */
  default CompletableFuture<List<Grant>> grantRole(String user, String role) {
    return grantRole(user, role, CallOptions.DEFAULT);
  }

  /**
   * Gives a user a role.
   *
   * @param user the name of the user
   * @param role an {@code AccessRole}, or a custom role of the namespace
   * @param options the call options
   * @return the grants, by user and namespace
   */
  default CompletableFuture<List<Grant>> grantRole(String user, String role, CallOptions options) {
    return grantRole(user, role, GrantRoleOptions.DEFAULT, options);
  }

  /**
   * Gives a user a role.
   *
   * @param user the name of the user
   * @param role an {@code AccessRole}, or a custom role of the namespace
   * @param arguments the optional arguments
   * @return the grants, by user and namespace
   */
  default CompletableFuture<List<Grant>> grantRole(
      String user, String role, GrantRoleOptions arguments) {
    return grantRole(user, role, arguments, CallOptions.DEFAULT);
  }

  /**
   * Gives a user a role.
   *
   * <p>The caller must be an admin of the namespace; for {@code *} and for the role operator, of
   * all. Grants add up. They name a namespace that need not exist, and end with its drop. A custom
   * role must exist, and is held only in its own namespace.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#USER_NOT_FOUND}, {@link
   * ErrorCode#ROLE_NOT_FOUND}, {@link ErrorCode#ACCESS_LIMIT}, or an error common to all calls.
   *
   * @param user the name of the user
   * @param role an {@code AccessRole}, or a custom role of the namespace
   * @param arguments the optional arguments
   * @param options the call options
   * @return the grants, by user and namespace
   */
  default CompletableFuture<List<Grant>> grantRole(
      String user, String role, GrantRoleOptions arguments, CallOptions options) {
    var request = new RequestBuilder(Operation.GRANT_ROLE, options);
    var userForm =
        RequestBuilder.pattern(
            "[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}([A-Za-z0-9_.+'-]{0,63}@[A-Za-z0-9.-]{1,127})?",
            "an e-mail address, or 1 to 63 letters, digits, _ . and -, the first not . or -");
    request.path("user", user, userForm);
    request.path("role", role, null);
    var namespaceForm =
        RequestBuilder.pattern(
            "(\\*|[A-Za-z0-9_][A-Za-z0-9_.-]{0,62})", "the name of a namespace, or * for all");
    request.query("namespace", arguments.namespace(), namespaceForm);
    request.query("act_as", arguments.actAs(), null);
    return run(() -> request.send(core(), GrantList.class, GrantList::items));
  }

  /**
   * Takes a role from a user.
   *
   * @param user the name of the user
   * @param role an {@code AccessRole}, or a custom role of the namespace
   * @return the grants, by user and namespace
   */
  default CompletableFuture<List<Grant>> revokeRole(String user, String role) {
    return revokeRole(user, role, CallOptions.DEFAULT);
  }

  /**
   * Takes a role from a user.
   *
   * @param user the name of the user
   * @param role an {@code AccessRole}, or a custom role of the namespace
   * @param options the call options
   * @return the grants, by user and namespace
   */
  default CompletableFuture<List<Grant>> revokeRole(String user, String role, CallOptions options) {
    return revokeRole(user, role, RevokeRoleOptions.DEFAULT, options);
  }

  /**
   * Takes a role from a user.
   *
   * @param user the name of the user
   * @param role an {@code AccessRole}, or a custom role of the namespace
   * @param arguments the optional arguments
   * @return the grants, by user and namespace
   */
  default CompletableFuture<List<Grant>> revokeRole(
      String user, String role, RevokeRoleOptions arguments) {
    return revokeRole(user, role, arguments, CallOptions.DEFAULT);
  }

  /**
   * Takes a role from a user.
   *
   * <p>Removes exactly this grant; the user's others stay. Repeating the request returns
   * grant_not_found.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#USER_NOT_FOUND}, {@link
   * ErrorCode#GRANT_NOT_FOUND}, {@link ErrorCode#ADMIN_REQUIRED}, or an error common to all calls.
   *
   * @param user the name of the user
   * @param role an {@code AccessRole}, or a custom role of the namespace
   * @param arguments the optional arguments
   * @param options the call options
   * @return the grants, by user and namespace
   */
  default CompletableFuture<List<Grant>> revokeRole(
      String user, String role, RevokeRoleOptions arguments, CallOptions options) {
    var request = new RequestBuilder(Operation.REVOKE_ROLE, options);
    var userForm =
        RequestBuilder.pattern(
            "[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}([A-Za-z0-9_.+'-]{0,63}@[A-Za-z0-9.-]{1,127})?",
            "an e-mail address, or 1 to 63 letters, digits, _ . and -, the first not . or -");
    request.path("user", user, userForm);
    request.path("role", role, null);
    var namespaceForm =
        RequestBuilder.pattern(
            "(\\*|[A-Za-z0-9_][A-Za-z0-9_.-]{0,62})", "the name of a namespace, or * for all");
    request.query("namespace", arguments.namespace(), namespaceForm);
    request.query("act_as", arguments.actAs(), null);
    return run(() -> request.send(core(), GrantList.class, GrantList::items));
  }

  /**
   * Lists sessions and API tokens.
   *
   * @return the tokens, in creation order
   */
  default CompletableFuture<List<AccessToken>> listTokens() {
    return listTokens(CallOptions.DEFAULT);
  }

  /**
   * Lists sessions and API tokens.
   *
   * @param options the call options
   * @return the tokens, in creation order
   */
  default CompletableFuture<List<AccessToken>> listTokens(CallOptions options) {
    return listTokens(ListTokensOptions.DEFAULT, options);
  }

  /**
   * Lists sessions and API tokens.
   *
   * @param arguments the optional arguments
   * @return the tokens, in creation order
   */
  default CompletableFuture<List<AccessToken>> listTokens(ListTokensOptions arguments) {
    return listTokens(arguments, CallOptions.DEFAULT);
  }

  /**
   * Lists sessions and API tokens.
   *
   * <p>An admin of all namespaces sees everybody's; other users see their own.
   *
   * <p>Fails with {@link ErrorCode#USER_NOT_FOUND}, or an error common to all calls.
   *
   * @param arguments the optional arguments
   * @param options the call options
   * @return the tokens, in creation order
   */
  default CompletableFuture<List<AccessToken>> listTokens(
      ListTokensOptions arguments, CallOptions options) {
    var request = new RequestBuilder(Operation.LIST_TOKENS, options);
    var userForm =
        RequestBuilder.pattern(
            "[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}([A-Za-z0-9_.+'-]{0,63}@[A-Za-z0-9.-]{1,127})?",
            "an e-mail address, or 1 to 63 letters, digits, _ . and -, the first not . or -");
    request.query("user", arguments.user(), userForm);
    return run(() -> request.send(core(), AccessTokenList.class, AccessTokenList::items));
  }

  /**
   * Creates an API token.
   *
   * @return a new session or API token, with its secret
   */
  default CompletableFuture<AccessTokenCreated> createToken() {
    return createToken(CallOptions.DEFAULT);
  }

  /**
   * Creates an API token.
   *
   * @param options the call options
   * @return a new session or API token, with its secret
   */
  default CompletableFuture<AccessTokenCreated> createToken(CallOptions options) {
    return createToken(CreateTokenOptions.DEFAULT, options);
  }

  /**
   * Creates an API token.
   *
   * @param arguments the optional arguments
   * @return a new session or API token, with its secret
   */
  default CompletableFuture<AccessTokenCreated> createToken(CreateTokenOptions arguments) {
    return createToken(arguments, CallOptions.DEFAULT);
  }

  /**
   * Creates an API token.
   *
   * <p>An admin of all namespaces creates tokens for anybody. Other users create their own, but not
   * with a token that has a scope or expires sooner. The secret is returned only once. Repeating
   * the request creates another token.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#USER_NOT_FOUND}, {@link
   * ErrorCode#SAVED_QUERY_NOT_FOUND}, {@link ErrorCode#ACCESS_LIMIT}, or an error common to all
   * calls.
   *
   * @param arguments the optional arguments
   * @param options the call options
   * @return a new session or API token, with its secret
   */
  default CompletableFuture<AccessTokenCreated> createToken(
      CreateTokenOptions arguments, CallOptions options) {
    var request = new RequestBuilder(Operation.CREATE_TOKEN, options);
    var userForm =
        RequestBuilder.pattern(
            "[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}([A-Za-z0-9_.+'-]{0,63}@[A-Za-z0-9.-]{1,127})?",
            "an e-mail address, or 1 to 63 letters, digits, _ . and -, the first not . or -");
    request.member("user", arguments.user(), userForm);
    request.member("ttl_s", RequestBuilder.seconds(arguments.ttl()), null);
    request.member("namespaces", arguments.namespaces(), null);
    request.member("read_only", arguments.readOnly(), null);
    request.member("description", arguments.description(), null);
    request.member("saved_query", arguments.savedQuery(), RequestBuilder.NAME);
    request.member("query_parameters", arguments.queryParameters(), null);
    return run(() -> request.send(core(), AccessTokenCreated.class));
  }

  /**
   * Revokes a session or an API token.
   *
   * @param tokenId the id of the token, as listed; not the token itself, which is a secret
   * @return its id
   */
  default CompletableFuture<String> revokeToken(String tokenId) {
    return revokeToken(tokenId, CallOptions.DEFAULT);
  }

  /**
   * Revokes a session or an API token.
   *
   * <p>An admin of all namespaces revokes any; other users revoke their own. Repeating the request
   * returns token_not_found.
   *
   * <p>Fails with {@link ErrorCode#TOKEN_NOT_FOUND}, {@link ErrorCode#ADMIN_REQUIRED}, or an error
   * common to all calls.
   *
   * @param tokenId the id of the token, as listed; not the token itself, which is a secret
   * @param options the call options
   * @return its id
   */
  default CompletableFuture<String> revokeToken(String tokenId, CallOptions options) {
    var request = new RequestBuilder(Operation.REVOKE_TOKEN, options);
    var tokenIdForm = RequestBuilder.pattern("[0-9a-f]{16}", "16 hexadecimal digits in lower case");
    request.path("token_id", tokenId, tokenIdForm);
    return run(() -> request.send(core(), AccessTokenRevoked.class, AccessTokenRevoked::revoked));
  }

  /**
   * Sets the access mode of the cluster.
   *
   * @param mode the mode
   * @return the mode
   */
  default CompletableFuture<String> setAccessMode(AccessMode mode) {
    return setAccessMode(mode, CallOptions.DEFAULT);
  }

  /**
   * Sets the access mode of the cluster.
   *
   * <p>{@code enforced} is refused unless an admin of all namespaces has a password, a token or a
   * client certificate.
   *
   * <p>Fails with {@link ErrorCode#ADMIN_REQUIRED}, or an error common to all calls.
   *
   * @param mode the mode
   * @param options the call options
   * @return the mode
   */
  default CompletableFuture<String> setAccessMode(AccessMode mode, CallOptions options) {
    var request = new RequestBuilder(Operation.SET_ACCESS_MODE, options);
    request.member("mode", mode, null);
    return run(() -> request.send(core(), AccessState.class, AccessState::mode));
  }

  /**
   * Lists what was refused, or would have been.
   *
   * @return the refusals of the cluster
   */
  default CompletableFuture<AccessRefusalList> listRefusals() {
    return listRefusals(CallOptions.DEFAULT);
  }

  /**
   * Lists what was refused, or would have been.
   *
   * <p>In the mode {@code observe} this shows whom {@code enforced} would lock out. Each node
   * counts in memory, since its start.
   *
   * @param options the call options
   * @return the refusals of the cluster
   */
  default CompletableFuture<AccessRefusalList> listRefusals(CallOptions options) {
    var request = new RequestBuilder(Operation.LIST_REFUSALS, options);
    return run(() -> request.send(core(), AccessRefusalList.class));
  }

  /**
   * Lists the quotas, with their usage.
   *
   * @return the quotas, by namespace
   */
  default CompletableFuture<List<Quota>> listQuotas() {
    return listQuotas(CallOptions.DEFAULT);
  }

  /**
   * Lists the quotas, with their usage.
   *
   * <p>Lists the namespaces that have a quota, by name: all for an operator, otherwise those that
   * the caller may read.
   *
   * @param options the call options
   * @return the quotas, by namespace
   */
  default CompletableFuture<List<Quota>> listQuotas(CallOptions options) {
    var request = new RequestBuilder(Operation.LIST_QUOTAS, options);
    return run(() -> request.send(core(), QuotaList.class, QuotaList::items));
  }

  /**
   * Shows the quota and the usage of a namespace.
   *
   * @param namespace the name of the namespace
   * @return the quota of a namespace
   */
  default CompletableFuture<Quota> getQuota(String namespace) {
    return getQuota(namespace, CallOptions.DEFAULT);
  }

  /**
   * Shows the quota and the usage of a namespace.
   *
   * <p>For operators, and for users who may read the whole namespace. Without a quota, {@code
   * limits} is empty.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, or an error common to all calls.
   *
   * @param namespace the name of the namespace
   * @param options the call options
   * @return the quota of a namespace
   */
  default CompletableFuture<Quota> getQuota(String namespace, CallOptions options) {
    var request = new RequestBuilder(Operation.GET_QUOTA, options);
    request.path("namespace", namespace, RequestBuilder.NAME);
    return run(() -> request.send(core(), Quota.class));
  }

  /**
   * Sets the quota of a namespace.
   *
   * @param namespace the name of the namespace
   * @return the quota of a namespace
   */
  default CompletableFuture<Quota> setQuota(String namespace) {
    return setQuota(namespace, CallOptions.DEFAULT);
  }

  /**
   * Sets the quota of a namespace.
   *
   * @param namespace the name of the namespace
   * @param options the call options
   * @return the quota of a namespace
   */
  default CompletableFuture<Quota> setQuota(String namespace, CallOptions options) {
    return setQuota(namespace, SetQuotaOptions.DEFAULT, options);
  }

  /**
   * Sets the quota of a namespace.
   *
   * @param namespace the name of the namespace
   * @param arguments the optional arguments
   * @return the quota of a namespace
   */
  default CompletableFuture<Quota> setQuota(String namespace, SetQuotaOptions arguments) {
    return setQuota(namespace, arguments, CallOptions.DEFAULT);
  }

  /**
   * Sets the quota of a namespace.
   *
   * <p>A limit that is left out stays as it is. A limit below the usage deletes nothing.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, or an error common to all calls.
   *
   * @param namespace the name of the namespace
   * @param arguments the optional arguments
   * @param options the call options
   * @return the quota of a namespace
   */
  default CompletableFuture<Quota> setQuota(
      String namespace, SetQuotaOptions arguments, CallOptions options) {
    var request = new RequestBuilder(Operation.SET_QUOTA, options);
    request.path("namespace", namespace, RequestBuilder.NAME);
    request.member("stored_bytes", arguments.storedBytes(), null);
    request.member("collections", arguments.collections(), null);
    request.member("requests_per_s", RequestBuilder.seconds(arguments.requestsPer()), null);
    request.member("concurrent_queries", arguments.concurrentQueries(), null);
    request.member("remove", arguments.remove(), null);
    return run(() -> request.send(core(), Quota.class));
  }

  /**
   * Removes the quota of a namespace.
   *
   * @param namespace the name of the namespace
   * @return the name
   */
  default CompletableFuture<String> clearQuota(String namespace) {
    return clearQuota(namespace, CallOptions.DEFAULT);
  }

  /**
   * Removes the quota of a namespace.
   *
   * <p>It also succeeds if the namespace has none.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, or an error common to all calls.
   *
   * @param namespace the name of the namespace
   * @param options the call options
   * @return the name
   */
  default CompletableFuture<String> clearQuota(String namespace, CallOptions options) {
    var request = new RequestBuilder(Operation.CLEAR_QUOTA, options);
    request.path("namespace", namespace, RequestBuilder.NAME);
    return run(() -> request.send(core(), Dropped.class, Dropped::dropped));
  }

  /**
   * Reads the audit log.
   *
   * @return a page of the audit log
   */
  default CompletableFuture<AuditPage> listAuditEvents() {
    return listAuditEvents(CallOptions.DEFAULT);
  }

  /**
   * Reads the audit log.
   *
   * @param options the call options
   * @return a page of the audit log
   */
  default CompletableFuture<AuditPage> listAuditEvents(CallOptions options) {
    return listAuditEvents(ListAuditEventsOptions.DEFAULT, options);
  }

  /**
   * Reads the audit log.
   *
   * @param arguments the optional arguments
   * @return a page of the audit log
   */
  default CompletableFuture<AuditPage> listAuditEvents(ListAuditEventsOptions arguments) {
    return listAuditEvents(arguments, CallOptions.DEFAULT);
  }

  /**
   * Reads the audit log.
   *
   * <p>Merges the logs of all nodes, the latest event first. An admin of a namespace gets only the
   * events of that namespace.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, or an error common to all calls.
   *
   * @param arguments the optional arguments
   * @param options the call options
   * @return a page of the audit log
   */
  default CompletableFuture<AuditPage> listAuditEvents(
      ListAuditEventsOptions arguments, CallOptions options) {
    var request = new RequestBuilder(Operation.LIST_AUDIT_EVENTS, options);
    request.query("namespace", arguments.namespace(), RequestBuilder.NAME);
    request.query("user", arguments.user(), null);
    request.query("kind", arguments.kind(), null);
    request.query("operation", arguments.operation(), null);
    request.query("since", arguments.since(), null);
    request.query("until", arguments.until(), null);
    request.query("collection", arguments.collection(), RequestBuilder.NAME);
    request.query("limit", arguments.limit(), null);
    var pageForm = RequestBuilder.pattern("[A-Za-z0-9_=-]+", "letters, digits, _ = and - only");
    request.query("page", arguments.page(), pageForm);
    return run(() -> request.send(core(), AuditPage.class));
  }

  /**
   * Iterates over all items of {@link #listAuditEvents}. Pages are fetched as needed, each within
   * the timeout.
   *
   * @return the items
   */
  default AsyncItemIterator<AuditEvent> iterateAuditEvents() {
    return iterateAuditEvents(ListAuditEventsOptions.DEFAULT, CallOptions.DEFAULT);
  }

  /**
   * Iterates over all items of {@link #listAuditEvents}. Pages are fetched as needed, each within
   * the timeout.
   *
   * @param arguments the optional arguments
   * @return the items
   */
  default AsyncItemIterator<AuditEvent> iterateAuditEvents(ListAuditEventsOptions arguments) {
    return iterateAuditEvents(arguments, CallOptions.DEFAULT);
  }

  /**
   * Iterates over all items of {@link #listAuditEvents}. Pages are fetched as needed, each within
   * the timeout.
   *
   * @param arguments the optional arguments
   * @param options the call options
   * @return the items
   */
  default AsyncItemIterator<AuditEvent> iterateAuditEvents(
      ListAuditEventsOptions arguments, CallOptions options) {
    var request = new RequestBuilder(Operation.LIST_AUDIT_EVENTS, options);
    request.query("namespace", arguments.namespace(), RequestBuilder.NAME);
    request.query("user", arguments.user(), null);
    request.query("kind", arguments.kind(), null);
    request.query("operation", arguments.operation(), null);
    request.query("since", arguments.since(), null);
    request.query("until", arguments.until(), null);
    request.query("collection", arguments.collection(), RequestBuilder.NAME);
    request.query("limit", arguments.limit(), null);
    var pageForm = RequestBuilder.pattern("[A-Za-z0-9_=-]+", "letters, digits, _ = and - only");
    request.query("page", arguments.page(), pageForm);
    var listing = new Listing<>(core(), request, AuditPage.class, AuditPage::items);
    listing.pagedBy("page", AuditPage::nextPage, 1000);
    listing.failsIfAny(AuditPage::missing);
    return new AsyncItemIterator<>(listing, this::run);
  }

  /**
   * Verifys the hash chains of the audit log.
   *
   * @return the result of verifying the audit log
   */
  default CompletableFuture<AuditVerification> verifyAuditLog() {
    return verifyAuditLog(CallOptions.DEFAULT);
  }

  /**
   * Verifys the hash chains of the audit log.
   *
   * @param options the call options
   * @return the result of verifying the audit log
   */
  default CompletableFuture<AuditVerification> verifyAuditLog(CallOptions options) {
    return verifyAuditLog(VerifyAuditLogOptions.DEFAULT, options);
  }

  /**
   * Verifys the hash chains of the audit log.
   *
   * @param arguments the optional arguments
   * @return the result of verifying the audit log
   */
  default CompletableFuture<AuditVerification> verifyAuditLog(VerifyAuditLogOptions arguments) {
    return verifyAuditLog(arguments, CallOptions.DEFAULT);
  }

  /**
   * Verifys the hash chains of the audit log.
   *
   * <p>Each node reads all its audit files. Whoever can write them can also compute a new chain, so
   * keep the heads elsewhere, and pass them in later.
   *
   * @param arguments the optional arguments
   * @param options the call options
   * @return the result of verifying the audit log
   */
  default CompletableFuture<AuditVerification> verifyAuditLog(
      VerifyAuditLogOptions arguments, CallOptions options) {
    var request = new RequestBuilder(Operation.VERIFY_AUDIT_LOG, options);
    request.query("heads", arguments.heads(), null);
    return run(() -> request.send(core(), AuditVerification.class));
  }

  private Core core() {
    return client().runner.core;
  }

  private <T> CompletableFuture<T> run(Supplier<Step<T>> flow) {
    return client().runner.run(flow);
  }

  private AsyncThemisClient client() {
    return this instanceof AsyncAdmin admin ? admin.client : (AsyncThemisClient) this;
  }
}
