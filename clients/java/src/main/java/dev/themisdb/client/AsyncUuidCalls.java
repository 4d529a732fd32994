// Generated from UuidCalls by `python -m tools.codegen`: do not edit.

package dev.themisdb.client;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.themisdb.client.generated.Model;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/** Overloads that take the key as a UUID. */
public sealed interface AsyncUuidCalls extends AsyncEntityCalls permits AsyncThemisClient {

  /**
   * Reads a document.
   *
   * @param model the model: relational, document, graph, vector or timeseries
   * @param collection the collection
   * @param key the entity's UUID
   * @return the document, or empty if it does not exist
   */
  default CompletableFuture<Optional<ObjectNode>> get(String model, String collection, UUID key) {
    return get(model, collection, key.toString());
  }

  /**
   * Reads a document.
   *
   * @param model the model: relational, document, graph, vector or timeseries
   * @param collection the collection
   * @param key the entity's UUID
   * @param options the call options
   * @return the document, or empty if it does not exist
   */
  default CompletableFuture<Optional<ObjectNode>> get(
      String model, String collection, UUID key, ReadOptions options) {
    return get(model, collection, key.toString(), options);
  }

  /**
   * Reads a document.
   *
   * @param model the model
   * @param collection the collection
   * @param key the entity's UUID
   * @return the document, or empty if it does not exist
   */
  default CompletableFuture<Optional<ObjectNode>> get(Model model, String collection, UUID key) {
    return get(model, collection, key.toString());
  }

  /**
   * Reads a document.
   *
   * @param model the model
   * @param collection the collection
   * @param key the entity's UUID
   * @param options the call options
   * @return the document, or empty if it does not exist
   */
  default CompletableFuture<Optional<ObjectNode>> get(
      Model model, String collection, UUID key, ReadOptions options) {
    return get(model, collection, key.toString(), options);
  }

  /**
   * Reads a document as an object.
   *
   * @param <T> the document type
   * @param model the model: relational, document, graph, vector or timeseries
   * @param collection the collection
   * @param key the entity's UUID
   * @param type the document type
   * @return the object, or empty if it does not exist
   */
  default <T> CompletableFuture<Optional<T>> get(
      String model, String collection, UUID key, Class<T> type) {
    return get(model, collection, key.toString(), type);
  }

  /**
   * Reads a document as an object.
   *
   * @param <T> the document type
   * @param model the model: relational, document, graph, vector or timeseries
   * @param collection the collection
   * @param key the entity's UUID
   * @param type a generic type, such as {@code new TypeReference<Box<Line>>() {}}
   * @return the object, or empty if it does not exist
   */
  default <T> CompletableFuture<Optional<T>> get(
      String model, String collection, UUID key, TypeReference<T> type) {
    return get(model, collection, key.toString(), type);
  }

  /**
   * Reads a document as an object.
   *
   * @param <T> the document type
   * @param model the model: relational, document, graph, vector or timeseries
   * @param collection the collection
   * @param key the entity's UUID
   * @param type the document type
   * @param options the call options
   * @return the object, or empty if it does not exist
   */
  default <T> CompletableFuture<Optional<T>> get(
      String model, String collection, UUID key, Class<T> type, ReadOptions options) {
    return get(model, collection, key.toString(), type, options);
  }

  /**
   * Reads a document as an object.
   *
   * @param <T> the document type
   * @param model the model: relational, document, graph, vector or timeseries
   * @param collection the collection
   * @param key the entity's UUID
   * @param type a generic type, such as {@code new TypeReference<Box<Line>>() {}}
   * @param options the call options
   * @return the object, or empty if it does not exist
   */
  default <T> CompletableFuture<Optional<T>> get(
      String model, String collection, UUID key, TypeReference<T> type, ReadOptions options) {
    return get(model, collection, key.toString(), type, options);
  }

  /**
   * Reads a document as an object.
   *
   * @param <T> the document type
   * @param model the model
   * @param collection the collection
   * @param key the entity's UUID
   * @param type the document type
   * @return the object, or empty if it does not exist
   */
  default <T> CompletableFuture<Optional<T>> get(
      Model model, String collection, UUID key, Class<T> type) {
    return get(model, collection, key.toString(), type);
  }

  /**
   * Reads a document as an object.
   *
   * @param <T> the document type
   * @param model the model
   * @param collection the collection
   * @param key the entity's UUID
   * @param type a generic type, such as {@code new TypeReference<Box<Line>>() {}}
   * @return the object, or empty if it does not exist
   */
  default <T> CompletableFuture<Optional<T>> get(
      Model model, String collection, UUID key, TypeReference<T> type) {
    return get(model, collection, key.toString(), type);
  }

  /**
   * Reads a document as an object.
   *
   * @param <T> the document type
   * @param model the model
   * @param collection the collection
   * @param key the entity's UUID
   * @param type the document type
   * @param options the call options
   * @return the object, or empty if it does not exist
   */
  default <T> CompletableFuture<Optional<T>> get(
      Model model, String collection, UUID key, Class<T> type, ReadOptions options) {
    return get(model, collection, key.toString(), type, options);
  }

  /**
   * Reads a document as an object.
   *
   * @param <T> the document type
   * @param model the model
   * @param collection the collection
   * @param key the entity's UUID
   * @param type a generic type, such as {@code new TypeReference<Box<Line>>() {}}
   * @param options the call options
   * @return the object, or empty if it does not exist
   */
  default <T> CompletableFuture<Optional<T>> get(
      Model model, String collection, UUID key, TypeReference<T> type, ReadOptions options) {
    return get(model, collection, key.toString(), type, options);
  }

  /**
   * Reads a document with its version.
   *
   * @param model the model: relational, document, graph, vector or timeseries
   * @param collection the collection
   * @param key the entity's UUID
   * @return the entity, or empty if it does not exist
   */
  default CompletableFuture<Optional<Entity>> getEntity(String model, String collection, UUID key) {
    return getEntity(model, collection, key.toString());
  }

  /**
   * Reads a document with its version.
   *
   * @param model the model: relational, document, graph, vector or timeseries
   * @param collection the collection
   * @param key the entity's UUID
   * @param options the call options
   * @return the entity, or empty if it does not exist
   */
  default CompletableFuture<Optional<Entity>> getEntity(
      String model, String collection, UUID key, ReadOptions options) {
    return getEntity(model, collection, key.toString(), options);
  }

  /**
   * Reads a document with its version.
   *
   * @param model the model
   * @param collection the collection
   * @param key the entity's UUID
   * @return the entity, or empty if it does not exist
   */
  default CompletableFuture<Optional<Entity>> getEntity(Model model, String collection, UUID key) {
    return getEntity(model, collection, key.toString());
  }

  /**
   * Reads a document with its version.
   *
   * @param model the model
   * @param collection the collection
   * @param key the entity's UUID
   * @param options the call options
   * @return the entity, or empty if it does not exist
   */
  default CompletableFuture<Optional<Entity>> getEntity(
      Model model, String collection, UUID key, ReadOptions options) {
    return getEntity(model, collection, key.toString(), options);
  }

  /**
   * Reads a document with its version, unless that version is among those given.
   *
   * @param model the model: relational, document, graph, vector or timeseries
   * @param collection the collection
   * @param key the entity's UUID
   * @param versions the versions that the caller already has
   * @return changed, not modified, or missing
   */
  default CompletableFuture<ConditionalRead> getEntityIfNoneMatch(
      String model, String collection, UUID key, VersionMatch versions) {
    return getEntityIfNoneMatch(model, collection, key.toString(), versions);
  }

  /**
   * Reads a document with its version, unless that version is among those given.
   *
   * @param model the model: relational, document, graph, vector or timeseries
   * @param collection the collection
   * @param key the entity's UUID
   * @param versions the versions that the caller already has
   * @param options the call options
   * @return changed, not modified, or missing
   */
  default CompletableFuture<ConditionalRead> getEntityIfNoneMatch(
      String model, String collection, UUID key, VersionMatch versions, ReadOptions options) {
    return getEntityIfNoneMatch(model, collection, key.toString(), versions, options);
  }

  /**
   * Reads a document with its version, unless that version is among those given.
   *
   * @param model the model
   * @param collection the collection
   * @param key the entity's UUID
   * @param versions the versions that the caller already has
   * @return changed, not modified, or missing
   */
  default CompletableFuture<ConditionalRead> getEntityIfNoneMatch(
      Model model, String collection, UUID key, VersionMatch versions) {
    return getEntityIfNoneMatch(model, collection, key.toString(), versions);
  }

  /**
   * Reads a document with its version, unless that version is among those given.
   *
   * @param model the model
   * @param collection the collection
   * @param key the entity's UUID
   * @param versions the versions that the caller already has
   * @param options the call options
   * @return changed, not modified, or missing
   */
  default CompletableFuture<ConditionalRead> getEntityIfNoneMatch(
      Model model, String collection, UUID key, VersionMatch versions, ReadOptions options) {
    return getEntityIfNoneMatch(model, collection, key.toString(), versions, options);
  }

  /**
   * Checks whether an entity exists.
   *
   * @param model the model: relational, document, graph, vector or timeseries
   * @param collection the collection
   * @param key the entity's UUID
   * @return true if it exists
   */
  default CompletableFuture<Boolean> exists(String model, String collection, UUID key) {
    return exists(model, collection, key.toString());
  }

  /**
   * Checks whether an entity exists.
   *
   * @param model the model: relational, document, graph, vector or timeseries
   * @param collection the collection
   * @param key the entity's UUID
   * @param options the call options
   * @return true if it exists
   */
  default CompletableFuture<Boolean> exists(
      String model, String collection, UUID key, ReadOptions options) {
    return exists(model, collection, key.toString(), options);
  }

  /**
   * Checks whether an entity exists.
   *
   * @param model the model
   * @param collection the collection
   * @param key the entity's UUID
   * @return true if it exists
   */
  default CompletableFuture<Boolean> exists(Model model, String collection, UUID key) {
    return exists(model, collection, key.toString());
  }

  /**
   * Checks whether an entity exists.
   *
   * @param model the model
   * @param collection the collection
   * @param key the entity's UUID
   * @param options the call options
   * @return true if it exists
   */
  default CompletableFuture<Boolean> exists(
      Model model, String collection, UUID key, ReadOptions options) {
    return exists(model, collection, key.toString(), options);
  }

  /**
   * Durably creates or replaces an entity. A failed precondition causes {@code
   * PreconditionFailedException}, which reports the current version.
   *
   * @param model the model: relational, document, graph, vector or timeseries
   * @param collection the collection
   * @param key the entity's UUID
   * @param document an {@code ObjectNode}, a map, or any object that Jackson serializes as a JSON
   *     object
   * @return the write result
   */
  default CompletableFuture<WriteResult> put(
      String model, String collection, UUID key, Object document) {
    return put(model, collection, key.toString(), document);
  }

  /**
   * Durably creates or replaces an entity. A failed precondition causes {@code
   * PreconditionFailedException}, which reports the current version.
   *
   * @param model the model: relational, document, graph, vector or timeseries
   * @param collection the collection
   * @param key the entity's UUID
   * @param document an {@code ObjectNode}, a map, or any object that Jackson serializes as a JSON
   *     object
   * @param options the call options
   * @return the write result
   */
  default CompletableFuture<WriteResult> put(
      String model, String collection, UUID key, Object document, WriteOptions options) {
    return put(model, collection, key.toString(), document, options);
  }

  /**
   * Durably creates or replaces an entity. A failed precondition causes {@code
   * PreconditionFailedException}, which reports the current version.
   *
   * @param model the model
   * @param collection the collection
   * @param key the entity's UUID
   * @param document an {@code ObjectNode}, a map, or any object that Jackson serializes as a JSON
   *     object
   * @return the write result
   */
  default CompletableFuture<WriteResult> put(
      Model model, String collection, UUID key, Object document) {
    return put(model, collection, key.toString(), document);
  }

  /**
   * Durably creates or replaces an entity. A failed precondition causes {@code
   * PreconditionFailedException}, which reports the current version.
   *
   * @param model the model
   * @param collection the collection
   * @param key the entity's UUID
   * @param document an {@code ObjectNode}, a map, or any object that Jackson serializes as a JSON
   *     object
   * @param options the call options
   * @return the write result
   */
  default CompletableFuture<WriteResult> put(
      Model model, String collection, UUID key, Object document, WriteOptions options) {
    return put(model, collection, key.toString(), document, options);
  }

  /**
   * Updates fields of an existing entity (JSON Merge Patch, RFC 7396). Fails with {@code
   * EntityNotFoundException} if it does not exist.
   *
   * @param model the model: relational, document, graph, vector or timeseries
   * @param collection the collection
   * @param key the entity's UUID
   * @param changes the merge patch; a null value removes the field
   * @return the write result
   */
  default CompletableFuture<WriteResult> patch(
      String model, String collection, UUID key, Object changes) {
    return patch(model, collection, key.toString(), changes);
  }

  /**
   * Updates fields of an existing entity (JSON Merge Patch, RFC 7396). Fails with {@code
   * EntityNotFoundException} if it does not exist.
   *
   * @param model the model: relational, document, graph, vector or timeseries
   * @param collection the collection
   * @param key the entity's UUID
   * @param changes the merge patch; a null value removes the field
   * @param options the call options
   * @return the write result
   */
  default CompletableFuture<WriteResult> patch(
      String model, String collection, UUID key, Object changes, WriteOptions options) {
    return patch(model, collection, key.toString(), changes, options);
  }

  /**
   * Updates fields of an existing entity (JSON Merge Patch, RFC 7396). Fails with {@code
   * EntityNotFoundException} if it does not exist.
   *
   * @param model the model
   * @param collection the collection
   * @param key the entity's UUID
   * @param changes the merge patch; a null value removes the field
   * @return the write result
   */
  default CompletableFuture<WriteResult> patch(
      Model model, String collection, UUID key, Object changes) {
    return patch(model, collection, key.toString(), changes);
  }

  /**
   * Updates fields of an existing entity (JSON Merge Patch, RFC 7396). Fails with {@code
   * EntityNotFoundException} if it does not exist.
   *
   * @param model the model
   * @param collection the collection
   * @param key the entity's UUID
   * @param changes the merge patch; a null value removes the field
   * @param options the call options
   * @return the write result
   */
  default CompletableFuture<WriteResult> patch(
      Model model, String collection, UUID key, Object changes, WriteOptions options) {
    return patch(model, collection, key.toString(), changes, options);
  }

  /**
   * Deletes an entity.
   *
   * @param model the model: relational, document, graph, vector or timeseries
   * @param collection the collection
   * @param key the entity's UUID
   * @return the write result, empty if the entity does not exist
   */
  default CompletableFuture<Optional<WriteResult>> delete(
      String model, String collection, UUID key) {
    return delete(model, collection, key.toString());
  }

  /**
   * Deletes an entity.
   *
   * @param model the model: relational, document, graph, vector or timeseries
   * @param collection the collection
   * @param key the entity's UUID
   * @param options the call options
   * @return the write result, empty if the entity does not exist
   */
  default CompletableFuture<Optional<WriteResult>> delete(
      String model, String collection, UUID key, WriteOptions options) {
    return delete(model, collection, key.toString(), options);
  }

  /**
   * Deletes an entity.
   *
   * @param model the model
   * @param collection the collection
   * @param key the entity's UUID
   * @return the write result, empty if the entity does not exist
   */
  default CompletableFuture<Optional<WriteResult>> delete(
      Model model, String collection, UUID key) {
    return delete(model, collection, key.toString());
  }

  /**
   * Deletes an entity.
   *
   * @param model the model
   * @param collection the collection
   * @param key the entity's UUID
   * @param options the call options
   * @return the write result, empty if the entity does not exist
   */
  default CompletableFuture<Optional<WriteResult>> delete(
      Model model, String collection, UUID key, WriteOptions options) {
    return delete(model, collection, key.toString(), options);
  }
}
