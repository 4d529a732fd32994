package dev.themisdb.client;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.themisdb.client.core.ClassReference;
import dev.themisdb.client.core.Core;
import dev.themisdb.client.core.EntityFlows;
import dev.themisdb.client.core.EntityLocator;
import dev.themisdb.client.core.Step;
import dev.themisdb.client.generated.Model;
import java.util.Optional;
import java.util.function.Supplier;

/** The client's reads and writes of one entity. */
public sealed interface EntityCalls permits UuidCalls {

  /**
   * Reads a document.
   *
   * @param model the model: relational, document, graph, vector or timeseries
   * @param collection the collection
   * @param key the entity's name or UUID
   * @return the document, or empty if it does not exist
   */
  default Optional<ObjectNode> get(String model, String collection, String key) {
    return get(model, collection, key, ReadOptions.DEFAULT);
  }

  /**
   * Reads a document.
   *
   * @param model the model: relational, document, graph, vector or timeseries
   * @param collection the collection
   * @param key the entity's name or UUID
   * @param options the call options
   * @return the document, or empty if it does not exist
   */
  default Optional<ObjectNode> get(
      String model, String collection, String key, ReadOptions options) {
    return run(() -> EntityFlows.get(core(), EntityLocator.of(model, collection, key), options));
  }

  /**
   * Reads a document.
   *
   * @param model the model
   * @param collection the collection
   * @param key the entity's name or UUID
   * @return the document, or empty if it does not exist
   */
  default Optional<ObjectNode> get(Model model, String collection, String key) {
    return get(model.wire(), collection, key, ReadOptions.DEFAULT);
  }

  /**
   * Reads a document.
   *
   * @param model the model
   * @param collection the collection
   * @param key the entity's name or UUID
   * @param options the call options
   * @return the document, or empty if it does not exist
   */
  default Optional<ObjectNode> get(
      Model model, String collection, String key, ReadOptions options) {
    return get(model.wire(), collection, key, options);
  }

  /**
   * Reads a document by URN.
   *
   * @param urn a URN or {@code collection/key}
   * @return the document, or empty if it does not exist
   */
  default Optional<ObjectNode> getByUrn(CharSequence urn) {
    return getByUrn(urn, ReadOptions.DEFAULT);
  }

  /**
   * Reads a document by URN.
   *
   * @param urn a URN or {@code collection/key}
   * @param options the call options
   * @return the document, or empty if it does not exist
   */
  default Optional<ObjectNode> getByUrn(CharSequence urn, ReadOptions options) {
    return run(() -> EntityFlows.get(core(), EntityLocator.of(urn), options));
  }

  /**
   * Reads a document as an object.
   *
   * @param <T> the document type
   * @param model the model: relational, document, graph, vector or timeseries
   * @param collection the collection
   * @param key the entity's name or UUID
   * @param type the document type
   * @return the object, or empty if it does not exist
   */
  default <T> Optional<T> get(String model, String collection, String key, Class<T> type) {
    return get(model, collection, key, type, ReadOptions.DEFAULT);
  }

  /**
   * Reads a document as an object.
   *
   * @param <T> the document type
   * @param model the model: relational, document, graph, vector or timeseries
   * @param collection the collection
   * @param key the entity's name or UUID
   * @param type a generic type, such as {@code new TypeReference<Box<Line>>() {}}
   * @return the object, or empty if it does not exist
   */
  default <T> Optional<T> get(String model, String collection, String key, TypeReference<T> type) {
    return get(model, collection, key, type, ReadOptions.DEFAULT);
  }

  /**
   * Reads a document as an object.
   *
   * @param <T> the document type
   * @param model the model: relational, document, graph, vector or timeseries
   * @param collection the collection
   * @param key the entity's name or UUID
   * @param type the document type
   * @param options the call options
   * @return the object, or empty if it does not exist
   */
  default <T> Optional<T> get(
      String model, String collection, String key, Class<T> type, ReadOptions options) {
    return get(model, collection, key, new ClassReference<>(type), options);
  }

  /**
   * Reads a document as an object.
   *
   * @param <T> the document type
   * @param model the model: relational, document, graph, vector or timeseries
   * @param collection the collection
   * @param key the entity's name or UUID
   * @param type a generic type, such as {@code new TypeReference<Box<Line>>() {}}
   * @param options the call options
   * @return the object, or empty if it does not exist
   */
  default <T> Optional<T> get(
      String model, String collection, String key, TypeReference<T> type, ReadOptions options) {
    return run(
        () -> EntityFlows.get(core(), EntityLocator.of(model, collection, key), type, options));
  }

  /**
   * Reads a document as an object.
   *
   * @param <T> the document type
   * @param model the model
   * @param collection the collection
   * @param key the entity's name or UUID
   * @param type the document type
   * @return the object, or empty if it does not exist
   */
  default <T> Optional<T> get(Model model, String collection, String key, Class<T> type) {
    return get(model.wire(), collection, key, type, ReadOptions.DEFAULT);
  }

  /**
   * Reads a document as an object.
   *
   * @param <T> the document type
   * @param model the model
   * @param collection the collection
   * @param key the entity's name or UUID
   * @param type a generic type, such as {@code new TypeReference<Box<Line>>() {}}
   * @return the object, or empty if it does not exist
   */
  default <T> Optional<T> get(Model model, String collection, String key, TypeReference<T> type) {
    return get(model.wire(), collection, key, type, ReadOptions.DEFAULT);
  }

  /**
   * Reads a document as an object.
   *
   * @param <T> the document type
   * @param model the model
   * @param collection the collection
   * @param key the entity's name or UUID
   * @param type the document type
   * @param options the call options
   * @return the object, or empty if it does not exist
   */
  default <T> Optional<T> get(
      Model model, String collection, String key, Class<T> type, ReadOptions options) {
    return get(model.wire(), collection, key, type, options);
  }

  /**
   * Reads a document as an object.
   *
   * @param <T> the document type
   * @param model the model
   * @param collection the collection
   * @param key the entity's name or UUID
   * @param type a generic type, such as {@code new TypeReference<Box<Line>>() {}}
   * @param options the call options
   * @return the object, or empty if it does not exist
   */
  default <T> Optional<T> get(
      Model model, String collection, String key, TypeReference<T> type, ReadOptions options) {
    return get(model.wire(), collection, key, type, options);
  }

  /**
   * Reads a document by URN as an object.
   *
   * @param <T> the document type
   * @param urn a URN or {@code collection/key}
   * @param type the document type
   * @return the object, or empty if it does not exist
   */
  default <T> Optional<T> getByUrn(CharSequence urn, Class<T> type) {
    return getByUrn(urn, type, ReadOptions.DEFAULT);
  }

  /**
   * Reads a document by URN as an object.
   *
   * @param <T> the document type
   * @param urn a URN or {@code collection/key}
   * @param type a generic type, such as {@code new TypeReference<Box<Line>>() {}}
   * @return the object, or empty if it does not exist
   */
  default <T> Optional<T> getByUrn(CharSequence urn, TypeReference<T> type) {
    return getByUrn(urn, type, ReadOptions.DEFAULT);
  }

  /**
   * Reads a document by URN as an object.
   *
   * @param <T> the document type
   * @param urn a URN or {@code collection/key}
   * @param type the document type
   * @param options the call options
   * @return the object, or empty if it does not exist
   */
  default <T> Optional<T> getByUrn(CharSequence urn, Class<T> type, ReadOptions options) {
    return getByUrn(urn, new ClassReference<>(type), options);
  }

  /**
   * Reads a document by URN as an object.
   *
   * @param <T> the document type
   * @param urn a URN or {@code collection/key}
   * @param type a generic type, such as {@code new TypeReference<Box<Line>>() {}}
   * @param options the call options
   * @return the object, or empty if it does not exist
   */
  default <T> Optional<T> getByUrn(CharSequence urn, TypeReference<T> type, ReadOptions options) {
    return run(() -> EntityFlows.get(core(), EntityLocator.of(urn), type, options));
  }

  /**
   * Reads a document with its version.
   *
   * @param model the model: relational, document, graph, vector or timeseries
   * @param collection the collection
   * @param key the entity's name or UUID
   * @return the entity, or empty if it does not exist
   */
  default Optional<Entity> getEntity(String model, String collection, String key) {
    return getEntity(model, collection, key, ReadOptions.DEFAULT);
  }

  /**
   * Reads a document with its version.
   *
   * @param model the model: relational, document, graph, vector or timeseries
   * @param collection the collection
   * @param key the entity's name or UUID
   * @param options the call options
   * @return the entity, or empty if it does not exist
   */
  default Optional<Entity> getEntity(
      String model, String collection, String key, ReadOptions options) {
    return run(
        () -> EntityFlows.getEntity(core(), EntityLocator.of(model, collection, key), options));
  }

  /**
   * Reads a document with its version.
   *
   * @param model the model
   * @param collection the collection
   * @param key the entity's name or UUID
   * @return the entity, or empty if it does not exist
   */
  default Optional<Entity> getEntity(Model model, String collection, String key) {
    return getEntity(model.wire(), collection, key, ReadOptions.DEFAULT);
  }

  /**
   * Reads a document with its version.
   *
   * @param model the model
   * @param collection the collection
   * @param key the entity's name or UUID
   * @param options the call options
   * @return the entity, or empty if it does not exist
   */
  default Optional<Entity> getEntity(
      Model model, String collection, String key, ReadOptions options) {
    return getEntity(model.wire(), collection, key, options);
  }

  /**
   * Reads a document by URN with its version.
   *
   * @param urn a URN or {@code collection/key}
   * @return the entity, or empty if it does not exist
   */
  default Optional<Entity> getEntityByUrn(CharSequence urn) {
    return getEntityByUrn(urn, ReadOptions.DEFAULT);
  }

  /**
   * Reads a document by URN with its version.
   *
   * @param urn a URN or {@code collection/key}
   * @param options the call options
   * @return the entity, or empty if it does not exist
   */
  default Optional<Entity> getEntityByUrn(CharSequence urn, ReadOptions options) {
    return run(() -> EntityFlows.getEntity(core(), EntityLocator.of(urn), options));
  }

  /**
   * Reads a document with its version, unless that version is among those given.
   *
   * @param model the model: relational, document, graph, vector or timeseries
   * @param collection the collection
   * @param key the entity's name or UUID
   * @param versions the versions that the caller already has
   * @return changed, not modified, or missing
   */
  default ConditionalRead getEntityIfNoneMatch(
      String model, String collection, String key, VersionMatch versions) {
    return getEntityIfNoneMatch(model, collection, key, versions, ReadOptions.DEFAULT);
  }

  /**
   * Reads a document with its version, unless that version is among those given.
   *
   * @param model the model: relational, document, graph, vector or timeseries
   * @param collection the collection
   * @param key the entity's name or UUID
   * @param versions the versions that the caller already has
   * @param options the call options
   * @return changed, not modified, or missing
   */
  default ConditionalRead getEntityIfNoneMatch(
      String model, String collection, String key, VersionMatch versions, ReadOptions options) {
    return run(
        () ->
            EntityFlows.getEntityIfNoneMatch(
                core(), EntityLocator.of(model, collection, key), versions, options));
  }

  /**
   * Reads a document with its version, unless that version is among those given.
   *
   * @param model the model
   * @param collection the collection
   * @param key the entity's name or UUID
   * @param versions the versions that the caller already has
   * @return changed, not modified, or missing
   */
  default ConditionalRead getEntityIfNoneMatch(
      Model model, String collection, String key, VersionMatch versions) {
    return getEntityIfNoneMatch(model.wire(), collection, key, versions, ReadOptions.DEFAULT);
  }

  /**
   * Reads a document with its version, unless that version is among those given.
   *
   * @param model the model
   * @param collection the collection
   * @param key the entity's name or UUID
   * @param versions the versions that the caller already has
   * @param options the call options
   * @return changed, not modified, or missing
   */
  default ConditionalRead getEntityIfNoneMatch(
      Model model, String collection, String key, VersionMatch versions, ReadOptions options) {
    return getEntityIfNoneMatch(model.wire(), collection, key, versions, options);
  }

  /**
   * Reads a document by URN with its version, unless that version is among those given.
   *
   * @param urn a URN or {@code collection/key}
   * @param versions the versions that the caller already has
   * @return changed, not modified, or missing
   */
  default ConditionalRead getEntityIfNoneMatchByUrn(CharSequence urn, VersionMatch versions) {
    return getEntityIfNoneMatchByUrn(urn, versions, ReadOptions.DEFAULT);
  }

  /**
   * Reads a document by URN with its version, unless that version is among those given.
   *
   * @param urn a URN or {@code collection/key}
   * @param versions the versions that the caller already has
   * @param options the call options
   * @return changed, not modified, or missing
   */
  default ConditionalRead getEntityIfNoneMatchByUrn(
      CharSequence urn, VersionMatch versions, ReadOptions options) {
    return run(
        () -> EntityFlows.getEntityIfNoneMatch(core(), EntityLocator.of(urn), versions, options));
  }

  /**
   * Checks whether an entity exists.
   *
   * @param model the model: relational, document, graph, vector or timeseries
   * @param collection the collection
   * @param key the entity's name or UUID
   * @return true if it exists
   */
  default boolean exists(String model, String collection, String key) {
    return exists(model, collection, key, ReadOptions.DEFAULT);
  }

  /**
   * Checks whether an entity exists.
   *
   * @param model the model: relational, document, graph, vector or timeseries
   * @param collection the collection
   * @param key the entity's name or UUID
   * @param options the call options
   * @return true if it exists
   */
  default boolean exists(String model, String collection, String key, ReadOptions options) {
    return run(() -> EntityFlows.exists(core(), EntityLocator.of(model, collection, key), options));
  }

  /**
   * Checks whether an entity exists.
   *
   * @param model the model
   * @param collection the collection
   * @param key the entity's name or UUID
   * @return true if it exists
   */
  default boolean exists(Model model, String collection, String key) {
    return exists(model.wire(), collection, key, ReadOptions.DEFAULT);
  }

  /**
   * Checks whether an entity exists.
   *
   * @param model the model
   * @param collection the collection
   * @param key the entity's name or UUID
   * @param options the call options
   * @return true if it exists
   */
  default boolean exists(Model model, String collection, String key, ReadOptions options) {
    return exists(model.wire(), collection, key, options);
  }

  /**
   * Checks by URN whether an entity exists.
   *
   * @param urn a URN or {@code collection/key}
   * @return true if it exists
   */
  default boolean existsByUrn(CharSequence urn) {
    return existsByUrn(urn, ReadOptions.DEFAULT);
  }

  /**
   * Checks by URN whether an entity exists.
   *
   * @param urn a URN or {@code collection/key}
   * @param options the call options
   * @return true if it exists
   */
  default boolean existsByUrn(CharSequence urn, ReadOptions options) {
    return run(() -> EntityFlows.exists(core(), EntityLocator.of(urn), options));
  }

  /**
   * Creates an entity under the {@code _key} of an application object, its primary key, or a new
   * UUID. Retries never create a duplicate.
   *
   * @param model the model: relational, document, graph, vector or timeseries
   * @param collection the collection
   * @param document an {@code ObjectNode}, a map, or any object that Jackson serializes as a JSON
   *     object
   * @return the key
   */
  default String insert(String model, String collection, Object document) {
    return insert(model, collection, document, WriteOptions.DEFAULT);
  }

  /**
   * Creates an entity under the {@code _key} of an application object, its primary key, or a new
   * UUID. Retries never create a duplicate.
   *
   * @param model the model: relational, document, graph, vector or timeseries
   * @param collection the collection
   * @param document an {@code ObjectNode}, a map, or any object that Jackson serializes as a JSON
   *     object
   * @param options the call options
   * @return the key
   */
  default String insert(String model, String collection, Object document, WriteOptions options) {
    return run(() -> EntityFlows.insert(core(), model, collection, document, options));
  }

  /**
   * Creates an entity under the {@code _key} of an application object, its primary key, or a new
   * UUID. Retries never create a duplicate.
   *
   * @param model the model
   * @param collection the collection
   * @param document an {@code ObjectNode}, a map, or any object that Jackson serializes as a JSON
   *     object
   * @return the key
   */
  default String insert(Model model, String collection, Object document) {
    return insert(model.wire(), collection, document, WriteOptions.DEFAULT);
  }

  /**
   * Creates an entity under the {@code _key} of an application object, its primary key, or a new
   * UUID. Retries never create a duplicate.
   *
   * @param model the model
   * @param collection the collection
   * @param document an {@code ObjectNode}, a map, or any object that Jackson serializes as a JSON
   *     object
   * @param options the call options
   * @return the key
   */
  default String insert(Model model, String collection, Object document, WriteOptions options) {
    return insert(model.wire(), collection, document, options);
  }

  /**
   * Durably creates or replaces an entity. A failed precondition causes {@code
   * PreconditionFailedException}, which reports the current version.
   *
   * @param model the model: relational, document, graph, vector or timeseries
   * @param collection the collection
   * @param key the entity's name or UUID
   * @param document an {@code ObjectNode}, a map, or any object that Jackson serializes as a JSON
   *     object
   * @return the write result
   */
  default WriteResult put(String model, String collection, String key, Object document) {
    return put(model, collection, key, document, WriteOptions.DEFAULT);
  }

  /**
   * Durably creates or replaces an entity. A failed precondition causes {@code
   * PreconditionFailedException}, which reports the current version.
   *
   * @param model the model: relational, document, graph, vector or timeseries
   * @param collection the collection
   * @param key the entity's name or UUID
   * @param document an {@code ObjectNode}, a map, or any object that Jackson serializes as a JSON
   *     object
   * @param options the call options
   * @return the write result
   */
  default WriteResult put(
      String model, String collection, String key, Object document, WriteOptions options) {
    return run(
        () -> EntityFlows.put(core(), EntityLocator.of(model, collection, key), document, options));
  }

  /**
   * Durably creates or replaces an entity. A failed precondition causes {@code
   * PreconditionFailedException}, which reports the current version.
   *
   * @param model the model
   * @param collection the collection
   * @param key the entity's name or UUID
   * @param document an {@code ObjectNode}, a map, or any object that Jackson serializes as a JSON
   *     object
   * @return the write result
   */
  default WriteResult put(Model model, String collection, String key, Object document) {
    return put(model.wire(), collection, key, document, WriteOptions.DEFAULT);
  }

  /**
   * Durably creates or replaces an entity. A failed precondition causes {@code
   * PreconditionFailedException}, which reports the current version.
   *
   * @param model the model
   * @param collection the collection
   * @param key the entity's name or UUID
   * @param document an {@code ObjectNode}, a map, or any object that Jackson serializes as a JSON
   *     object
   * @param options the call options
   * @return the write result
   */
  default WriteResult put(
      Model model, String collection, String key, Object document, WriteOptions options) {
    return put(model.wire(), collection, key, document, options);
  }

  /**
   * Durably creates or replaces an entity by URN. A failed precondition causes {@code
   * PreconditionFailedException}, which reports the current version.
   *
   * @param urn a URN or {@code collection/key}
   * @param document an {@code ObjectNode}, a map, or any object that Jackson serializes as a JSON
   *     object
   * @return the write result
   */
  default WriteResult putByUrn(CharSequence urn, Object document) {
    return putByUrn(urn, document, WriteOptions.DEFAULT);
  }

  /**
   * Durably creates or replaces an entity by URN. A failed precondition causes {@code
   * PreconditionFailedException}, which reports the current version.
   *
   * @param urn a URN or {@code collection/key}
   * @param document an {@code ObjectNode}, a map, or any object that Jackson serializes as a JSON
   *     object
   * @param options the call options
   * @return the write result
   */
  default WriteResult putByUrn(CharSequence urn, Object document, WriteOptions options) {
    return run(() -> EntityFlows.put(core(), EntityLocator.of(urn), document, options));
  }

  /**
   * Updates fields of an existing entity (JSON Merge Patch, RFC 7396). Fails with {@code
   * EntityNotFoundException} if it does not exist.
   *
   * @param model the model: relational, document, graph, vector or timeseries
   * @param collection the collection
   * @param key the entity's name or UUID
   * @param changes the merge patch; a null value removes the field
   * @return the write result
   */
  default WriteResult patch(String model, String collection, String key, Object changes) {
    return patch(model, collection, key, changes, WriteOptions.DEFAULT);
  }

  /**
   * Updates fields of an existing entity (JSON Merge Patch, RFC 7396). Fails with {@code
   * EntityNotFoundException} if it does not exist.
   *
   * @param model the model: relational, document, graph, vector or timeseries
   * @param collection the collection
   * @param key the entity's name or UUID
   * @param changes the merge patch; a null value removes the field
   * @param options the call options
   * @return the write result
   */
  default WriteResult patch(
      String model, String collection, String key, Object changes, WriteOptions options) {
    return run(
        () ->
            EntityFlows.patch(core(), EntityLocator.of(model, collection, key), changes, options));
  }

  /**
   * Updates fields of an existing entity (JSON Merge Patch, RFC 7396). Fails with {@code
   * EntityNotFoundException} if it does not exist.
   *
   * @param model the model
   * @param collection the collection
   * @param key the entity's name or UUID
   * @param changes the merge patch; a null value removes the field
   * @return the write result
   */
  default WriteResult patch(Model model, String collection, String key, Object changes) {
    return patch(model.wire(), collection, key, changes, WriteOptions.DEFAULT);
  }

  /**
   * Updates fields of an existing entity (JSON Merge Patch, RFC 7396). Fails with {@code
   * EntityNotFoundException} if it does not exist.
   *
   * @param model the model
   * @param collection the collection
   * @param key the entity's name or UUID
   * @param changes the merge patch; a null value removes the field
   * @param options the call options
   * @return the write result
   */
  default WriteResult patch(
      Model model, String collection, String key, Object changes, WriteOptions options) {
    return patch(model.wire(), collection, key, changes, options);
  }

  /**
   * Updates fields of an existing entity by URN (JSON Merge Patch, RFC 7396). Fails with {@code
   * EntityNotFoundException} if it does not exist.
   *
   * @param urn a URN or {@code collection/key}
   * @param changes the merge patch; a null value removes the field
   * @return the write result
   */
  default WriteResult patchByUrn(CharSequence urn, Object changes) {
    return patchByUrn(urn, changes, WriteOptions.DEFAULT);
  }

  /**
   * Updates fields of an existing entity by URN (JSON Merge Patch, RFC 7396). Fails with {@code
   * EntityNotFoundException} if it does not exist.
   *
   * @param urn a URN or {@code collection/key}
   * @param changes the merge patch; a null value removes the field
   * @param options the call options
   * @return the write result
   */
  default WriteResult patchByUrn(CharSequence urn, Object changes, WriteOptions options) {
    return run(() -> EntityFlows.patch(core(), EntityLocator.of(urn), changes, options));
  }

  /**
   * Deletes an entity.
   *
   * @param model the model: relational, document, graph, vector or timeseries
   * @param collection the collection
   * @param key the entity's name or UUID
   * @return the write result, empty if the entity does not exist
   */
  default Optional<WriteResult> delete(String model, String collection, String key) {
    return delete(model, collection, key, WriteOptions.DEFAULT);
  }

  /**
   * Deletes an entity.
   *
   * @param model the model: relational, document, graph, vector or timeseries
   * @param collection the collection
   * @param key the entity's name or UUID
   * @param options the call options
   * @return the write result, empty if the entity does not exist
   */
  default Optional<WriteResult> delete(
      String model, String collection, String key, WriteOptions options) {
    return run(() -> EntityFlows.delete(core(), EntityLocator.of(model, collection, key), options));
  }

  /**
   * Deletes an entity.
   *
   * @param model the model
   * @param collection the collection
   * @param key the entity's name or UUID
   * @return the write result, empty if the entity does not exist
   */
  default Optional<WriteResult> delete(Model model, String collection, String key) {
    return delete(model.wire(), collection, key, WriteOptions.DEFAULT);
  }

  /**
   * Deletes an entity.
   *
   * @param model the model
   * @param collection the collection
   * @param key the entity's name or UUID
   * @param options the call options
   * @return the write result, empty if the entity does not exist
   */
  default Optional<WriteResult> delete(
      Model model, String collection, String key, WriteOptions options) {
    return delete(model.wire(), collection, key, options);
  }

  /**
   * Deletes an entity by URN.
   *
   * @param urn a URN or {@code collection/key}
   * @return the write result, empty if the entity does not exist
   */
  default Optional<WriteResult> deleteByUrn(CharSequence urn) {
    return deleteByUrn(urn, WriteOptions.DEFAULT);
  }

  /**
   * Deletes an entity by URN.
   *
   * @param urn a URN or {@code collection/key}
   * @param options the call options
   * @return the write result, empty if the entity does not exist
   */
  default Optional<WriteResult> deleteByUrn(CharSequence urn, WriteOptions options) {
    return run(() -> EntityFlows.delete(core(), EntityLocator.of(urn), options));
  }

  private Core core() {
    return ((ThemisClient) this).runner.core;
  }

  private <T> T run(Supplier<Step<T>> flow) {
    return ((ThemisClient) this).runner.run(flow);
  }
}
