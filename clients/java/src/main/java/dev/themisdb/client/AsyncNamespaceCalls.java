// Generated from NamespaceCalls by `python -m tools.codegen`: do not edit.

package dev.themisdb.client;

import dev.themisdb.client.core.Provisioning;
import dev.themisdb.client.core.RequestBuilder;
import dev.themisdb.client.generated.Dropped;
import dev.themisdb.client.generated.ErrorCode;
import dev.themisdb.client.generated.Namespace;
import dev.themisdb.client.generated.NamespaceList;
import dev.themisdb.client.generated.Operation;
import dev.themisdb.client.generated.Placement;
import dev.themisdb.client.generated.PlacementStatus;
import dev.themisdb.client.generated.SequenceValue;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The client's methods for namespaces and sequences. */
abstract class AsyncNamespaceCalls extends AsyncCollectionCalls {

  AsyncNamespaceCalls() {}

  /**
   * Returns the next number of a sequence.
   *
   * @param sequence the name of the sequence
   * @return the number
   */
  public CompletableFuture<Long> nextValue(String sequence) {
    return nextValue(sequence, CallOptions.DEFAULT);
  }

  /**
   * Returns the next number of a sequence.
   *
   * <p>A sequence starts at 1 on first use. Each number is returned once, and is greater than all
   * that were returned before the call. A transaction that aborts does not give its numbers back.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#SCHEMA_CHANGE_CONFLICT},
   * or an error common to all calls.
   *
   * @param sequence the name of the sequence
   * @param options the call options
   * @return the number
   */
  public CompletableFuture<Long> nextValue(String sequence, CallOptions options) {
    var request = new RequestBuilder(Operation.NEXT_VALUE, options);
    request.path("sequence", sequence, RequestBuilder.NAME);
    return run(() -> request.send(core(), SequenceValue.class, SequenceValue::value));
  }

  /**
   * Lists the namespaces.
   *
   * @return the namespaces, in the order of their names
   */
  public CompletableFuture<List<Namespace>> listNamespaces() {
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
  public CompletableFuture<List<Namespace>> listNamespaces(CallOptions options) {
    var request = new RequestBuilder(Operation.LIST_NAMESPACES, options);
    return run(
        () ->
            request.pages(
                core(), NamespaceList.class, NamespaceList::items, NamespaceList::cursor));
  }

  /**
   * Creates a namespace.
   *
   * @param name its name
   * @return a namespace
   */
  public CompletableFuture<Namespace> createNamespace(String name) {
    return createNamespace(name, CallOptions.DEFAULT);
  }

  /**
   * Creates a namespace.
   *
   * @param name its name
   * @param options the call options
   * @return a namespace
   */
  public CompletableFuture<Namespace> createNamespace(String name, CallOptions options) {
    return createNamespace(name, NamespaceSettings.DEFAULT, options);
  }

  /**
   * Creates a namespace.
   *
   * @param name its name
   * @param settings the optional arguments
   * @return a namespace
   */
  public CompletableFuture<Namespace> createNamespace(String name, NamespaceSettings settings) {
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
  public CompletableFuture<Namespace> createNamespace(
      String name, NamespaceSettings settings, CallOptions options) {
    var request = new RequestBuilder(Operation.CREATE_NAMESPACE, options);
    request.member("name", name, RequestBuilder.NAME);
    request.option("auto_create_collections", settings.autoCreateCollections(), null);
    request.option("query_consistency", settings.queryConsistency(), null);
    request.member("placement", settings.placement(), null);
    return run(() -> request.send(core(), Namespace.class));
  }

  /**
   * Describes a namespace.
   *
   * @param namespace the name of the namespace
   * @return a namespace
   */
  public CompletableFuture<Namespace> getNamespace(String namespace) {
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
  public CompletableFuture<Namespace> getNamespace(String namespace, CallOptions options) {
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
  public CompletableFuture<Namespace> alterNamespace(String namespace, NamespaceSettings settings) {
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
  public CompletableFuture<Namespace> alterNamespace(
      String namespace, NamespaceSettings settings, CallOptions options) {
    var request = new RequestBuilder(Operation.ALTER_NAMESPACE, options);
    request.path("namespace", namespace, RequestBuilder.NAME);
    request.option("auto_create_collections", settings.autoCreateCollections(), null);
    request.option("query_consistency", settings.queryConsistency(), null);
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
  public CompletableFuture<String> dropNamespace(String namespace, boolean force) {
    return dropNamespace(namespace, force, CallOptions.DEFAULT);
  }

  /**
   * Drops a namespace.
   *
   * <p>Without {@code force=true} only an empty namespace is dropped; with it, all its collections
   * and their data are dropped too.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#NAMESPACE_NOT_EMPTY},
   * {@link ErrorCode#SCHEMA_CHANGE_CONFLICT}, or an error common to all calls.
   *
   * @param namespace the name of the namespace
   * @param force whether to drop the collections of the namespace, and their data, with it
   * @param options the call options
   * @return the name
   */
  public CompletableFuture<String> dropNamespace(
      String namespace, boolean force, CallOptions options) {
    var request = new RequestBuilder(Operation.DROP_NAMESPACE, options);
    request.path("namespace", namespace, RequestBuilder.NAME);
    request.query("force", force ? true : null, null);
    return run(() -> request.send(core(), Dropped.class, Dropped::dropped));
  }

  /**
   * Shows the placement of a namespace, and the progress of its conversion.
   *
   * @param namespace the name of the namespace
   * @return the placement of a namespace, and its current or last conversion
   */
  public CompletableFuture<PlacementStatus> getPlacement(String namespace) {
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
  public CompletableFuture<PlacementStatus> getPlacement(String namespace, CallOptions options) {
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
  public CompletableFuture<PlacementStatus> setPlacement(String namespace, Placement placement) {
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
  public CompletableFuture<PlacementStatus> setPlacement(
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
  public CompletableFuture<PlacementStatus> setPlacement(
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
  public CompletableFuture<PlacementStatus> setPlacement(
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
  public CompletableFuture<PlacementStatus> cancelConversion(String namespace) {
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
  public CompletableFuture<PlacementStatus> cancelConversion(
      String namespace, CallOptions options) {
    var request = new RequestBuilder(Operation.CANCEL_CONVERSION, options);
    request.path("namespace", namespace, RequestBuilder.NAME);
    return run(() -> request.send(core(), PlacementStatus.class));
  }
}
