// Generated from WriteCalls by `python -m tools.codegen`: do not edit.

package dev.themisdb.client;

import dev.themisdb.client.core.EntityFlows;
import dev.themisdb.client.core.EntityLocator;
import dev.themisdb.client.generated.Model;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** What a client can write of one entity. */
abstract class AsyncWriteCalls extends AsyncReadCalls {

  AsyncWriteCalls() {}

  /**
   * Creates an entity under a new uuid. Safe to repeat: however often it is sent, there is one.
   *
   * @param model the model: relational, document, graph, vector or timeseries
   * @param collection the collection
   * @param document an {@code ObjectNode}, a map, or an object that Jackson makes a JSON object of
   * @return the uuid
   */
  public CompletableFuture<String> insert(String model, String collection, Object document) {
    return insert(model, collection, document, WriteOptions.DEFAULT);
  }

  /**
   * Creates an entity under a new uuid. Safe to repeat: however often it is sent, there is one.
   *
   * @param model the model: relational, document, graph, vector or timeseries
   * @param collection the collection
   * @param document an {@code ObjectNode}, a map, or an object that Jackson makes a JSON object of
   * @param options the options of this call
   * @return the uuid
   */
  public CompletableFuture<String> insert(
      String model, String collection, Object document, WriteOptions options) {
    return run(() -> EntityFlows.insert(core(), model, collection, document, options));
  }

  /**
   * Creates an entity under a new uuid. Safe to repeat: however often it is sent, there is one.
   *
   * @param model the model
   * @param collection the collection
   * @param document an {@code ObjectNode}, a map, or an object that Jackson makes a JSON object of
   * @return the uuid
   */
  public CompletableFuture<String> insert(Model model, String collection, Object document) {
    return insert(model.wire(), collection, document, WriteOptions.DEFAULT);
  }

  /**
   * Creates an entity under a new uuid. Safe to repeat: however often it is sent, there is one.
   *
   * @param model the model
   * @param collection the collection
   * @param document an {@code ObjectNode}, a map, or an object that Jackson makes a JSON object of
   * @param options the options of this call
   * @return the uuid
   */
  public CompletableFuture<String> insert(
      Model model, String collection, Object document, WriteOptions options) {
    return insert(model.wire(), collection, document, options);
  }

  /**
   * Creates or replaces an entity; the write is durable when this is done. Under a condition of the
   * options it fails with {@code PreconditionFailedException}, which says the current version.
   *
   * @param model the model: relational, document, graph, vector or timeseries
   * @param collection the collection
   * @param key its name, or its uuid
   * @param document an {@code ObjectNode}, a map, or an object that Jackson makes a JSON object of
   * @return the write
   */
  public CompletableFuture<WriteResult> put(
      String model, String collection, String key, Object document) {
    return put(model, collection, key, document, WriteOptions.DEFAULT);
  }

  /**
   * Creates or replaces an entity; the write is durable when this is done. Under a condition of the
   * options it fails with {@code PreconditionFailedException}, which says the current version.
   *
   * @param model the model: relational, document, graph, vector or timeseries
   * @param collection the collection
   * @param key its name, or its uuid
   * @param document an {@code ObjectNode}, a map, or an object that Jackson makes a JSON object of
   * @param options the options of this call
   * @return the write
   */
  public CompletableFuture<WriteResult> put(
      String model, String collection, String key, Object document, WriteOptions options) {
    return run(
        () -> EntityFlows.put(core(), EntityLocator.of(model, collection, key), document, options));
  }

  /**
   * Creates or replaces an entity; the write is durable when this is done. Under a condition of the
   * options it fails with {@code PreconditionFailedException}, which says the current version.
   *
   * @param model the model
   * @param collection the collection
   * @param key its name, or its uuid
   * @param document an {@code ObjectNode}, a map, or an object that Jackson makes a JSON object of
   * @return the write
   */
  public CompletableFuture<WriteResult> put(
      Model model, String collection, String key, Object document) {
    return put(model.wire(), collection, key, document, WriteOptions.DEFAULT);
  }

  /**
   * Creates or replaces an entity; the write is durable when this is done. Under a condition of the
   * options it fails with {@code PreconditionFailedException}, which says the current version.
   *
   * @param model the model
   * @param collection the collection
   * @param key its name, or its uuid
   * @param document an {@code ObjectNode}, a map, or an object that Jackson makes a JSON object of
   * @param options the options of this call
   * @return the write
   */
  public CompletableFuture<WriteResult> put(
      Model model, String collection, String key, Object document, WriteOptions options) {
    return put(model.wire(), collection, key, document, options);
  }

  /**
   * The same by URN: creates or replaces an entity; the write is durable when this is done. Under a
   * condition of the options it fails with {@code PreconditionFailedException}, which says the
   * current version.
   *
   * @param urn the URN, or its text; or {@code collection/key}
   * @param document an {@code ObjectNode}, a map, or an object that Jackson makes a JSON object of
   * @return the write
   */
  public CompletableFuture<WriteResult> putByUrn(CharSequence urn, Object document) {
    return putByUrn(urn, document, WriteOptions.DEFAULT);
  }

  /**
   * The same by URN: creates or replaces an entity; the write is durable when this is done. Under a
   * condition of the options it fails with {@code PreconditionFailedException}, which says the
   * current version.
   *
   * @param urn the URN, or its text; or {@code collection/key}
   * @param document an {@code ObjectNode}, a map, or an object that Jackson makes a JSON object of
   * @param options the options of this call
   * @return the write
   */
  public CompletableFuture<WriteResult> putByUrn(
      CharSequence urn, Object document, WriteOptions options) {
    return run(() -> EntityFlows.put(core(), EntityLocator.of(urn), document, options));
  }

  /**
   * Changes members of an existing entity (JSON Merge Patch, RFC 7396). Fails with {@code
   * EntityNotFoundException} when there is none.
   *
   * @param model the model: relational, document, graph, vector or timeseries
   * @param collection the collection
   * @param key its name, or its uuid
   * @param changes the merge patch, in the same forms; a null removes its member
   * @return the write
   */
  public CompletableFuture<WriteResult> patch(
      String model, String collection, String key, Object changes) {
    return patch(model, collection, key, changes, WriteOptions.DEFAULT);
  }

  /**
   * Changes members of an existing entity (JSON Merge Patch, RFC 7396). Fails with {@code
   * EntityNotFoundException} when there is none.
   *
   * @param model the model: relational, document, graph, vector or timeseries
   * @param collection the collection
   * @param key its name, or its uuid
   * @param changes the merge patch, in the same forms; a null removes its member
   * @param options the options of this call
   * @return the write
   */
  public CompletableFuture<WriteResult> patch(
      String model, String collection, String key, Object changes, WriteOptions options) {
    return run(
        () ->
            EntityFlows.patch(core(), EntityLocator.of(model, collection, key), changes, options));
  }

  /**
   * Changes members of an existing entity (JSON Merge Patch, RFC 7396). Fails with {@code
   * EntityNotFoundException} when there is none.
   *
   * @param model the model
   * @param collection the collection
   * @param key its name, or its uuid
   * @param changes the merge patch, in the same forms; a null removes its member
   * @return the write
   */
  public CompletableFuture<WriteResult> patch(
      Model model, String collection, String key, Object changes) {
    return patch(model.wire(), collection, key, changes, WriteOptions.DEFAULT);
  }

  /**
   * Changes members of an existing entity (JSON Merge Patch, RFC 7396). Fails with {@code
   * EntityNotFoundException} when there is none.
   *
   * @param model the model
   * @param collection the collection
   * @param key its name, or its uuid
   * @param changes the merge patch, in the same forms; a null removes its member
   * @param options the options of this call
   * @return the write
   */
  public CompletableFuture<WriteResult> patch(
      Model model, String collection, String key, Object changes, WriteOptions options) {
    return patch(model.wire(), collection, key, changes, options);
  }

  /**
   * The same by URN: changes members of an existing entity (JSON Merge Patch, RFC 7396). Fails with
   * {@code EntityNotFoundException} when there is none.
   *
   * @param urn the URN, or its text; or {@code collection/key}
   * @param changes the merge patch, in the same forms; a null removes its member
   * @return the write
   */
  public CompletableFuture<WriteResult> patchByUrn(CharSequence urn, Object changes) {
    return patchByUrn(urn, changes, WriteOptions.DEFAULT);
  }

  /**
   * The same by URN: changes members of an existing entity (JSON Merge Patch, RFC 7396). Fails with
   * {@code EntityNotFoundException} when there is none.
   *
   * @param urn the URN, or its text; or {@code collection/key}
   * @param changes the merge patch, in the same forms; a null removes its member
   * @param options the options of this call
   * @return the write
   */
  public CompletableFuture<WriteResult> patchByUrn(
      CharSequence urn, Object changes, WriteOptions options) {
    return run(() -> EntityFlows.patch(core(), EntityLocator.of(urn), changes, options));
  }

  /**
   * Deletes an entity.
   *
   * @param model the model: relational, document, graph, vector or timeseries
   * @param collection the collection
   * @param key its name, or its uuid
   * @return the write, empty when there was nothing to delete
   */
  public CompletableFuture<Optional<WriteResult>> delete(
      String model, String collection, String key) {
    return delete(model, collection, key, WriteOptions.DEFAULT);
  }

  /**
   * Deletes an entity.
   *
   * @param model the model: relational, document, graph, vector or timeseries
   * @param collection the collection
   * @param key its name, or its uuid
   * @param options the options of this call
   * @return the write, empty when there was nothing to delete
   */
  public CompletableFuture<Optional<WriteResult>> delete(
      String model, String collection, String key, WriteOptions options) {
    return run(() -> EntityFlows.delete(core(), EntityLocator.of(model, collection, key), options));
  }

  /**
   * Deletes an entity.
   *
   * @param model the model
   * @param collection the collection
   * @param key its name, or its uuid
   * @return the write, empty when there was nothing to delete
   */
  public CompletableFuture<Optional<WriteResult>> delete(
      Model model, String collection, String key) {
    return delete(model.wire(), collection, key, WriteOptions.DEFAULT);
  }

  /**
   * Deletes an entity.
   *
   * @param model the model
   * @param collection the collection
   * @param key its name, or its uuid
   * @param options the options of this call
   * @return the write, empty when there was nothing to delete
   */
  public CompletableFuture<Optional<WriteResult>> delete(
      Model model, String collection, String key, WriteOptions options) {
    return delete(model.wire(), collection, key, options);
  }

  /**
   * The same by URN: deletes an entity.
   *
   * @param urn the URN, or its text; or {@code collection/key}
   * @return the write, empty when there was nothing to delete
   */
  public CompletableFuture<Optional<WriteResult>> deleteByUrn(CharSequence urn) {
    return deleteByUrn(urn, WriteOptions.DEFAULT);
  }

  /**
   * The same by URN: deletes an entity.
   *
   * @param urn the URN, or its text; or {@code collection/key}
   * @param options the options of this call
   * @return the write, empty when there was nothing to delete
   */
  public CompletableFuture<Optional<WriteResult>> deleteByUrn(
      CharSequence urn, WriteOptions options) {
    return run(() -> EntityFlows.delete(core(), EntityLocator.of(urn), options));
  }
}
