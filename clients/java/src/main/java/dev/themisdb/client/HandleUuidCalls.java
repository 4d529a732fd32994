// Generated from HandleCalls by `python -m tools.codegen`: do not edit.

package dev.themisdb.client;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Optional;
import java.util.UUID;

/** What a client can do with an entity whose key is at hand as a UUID. */
abstract class HandleUuidCalls extends HandleCalls {

  HandleUuidCalls() {}

  /**
   * Reads a document.
   *
   * @param key its uuid
   * @return the document, empty when there is none
   */
  public Optional<ObjectNode> get(UUID key) {
    return get(key.toString());
  }

  /**
   * Reads a document.
   *
   * @param key its uuid
   * @param options the options of this call
   * @return the document, empty when there is none
   */
  public Optional<ObjectNode> get(UUID key, ReadOptions options) {
    return get(key.toString(), options);
  }

  /**
   * Reads a document as an object.
   *
   * @param <T> what documents are read as
   * @param key its uuid
   * @param type what the document is read as
   * @return the object, empty when there is none
   */
  public <T> Optional<T> get(UUID key, Class<T> type) {
    return get(key.toString(), type);
  }

  /**
   * Reads a document as an object.
   *
   * @param <T> what documents are read as
   * @param key its uuid
   * @param type what the document is read as
   * @param options the options of this call
   * @return the object, empty when there is none
   */
  public <T> Optional<T> get(UUID key, Class<T> type, ReadOptions options) {
    return get(key.toString(), type, options);
  }

  /**
   * Creates or replaces a document. What says its own key ({@code _key}, {@code _id}, {@code _rev},
   * as it was read) is not stored.
   *
   * @param key its uuid
   * @param document an {@code ObjectNode}, a map, or an object that Jackson makes a JSON object of
   * @return the write
   */
  public WriteResult put(UUID key, Object document) {
    return put(key.toString(), document);
  }

  /**
   * Creates or replaces a document. What says its own key ({@code _key}, {@code _id}, {@code _rev},
   * as it was read) is not stored.
   *
   * @param key its uuid
   * @param document an {@code ObjectNode}, a map, or an object that Jackson makes a JSON object of
   * @param options the options of this call
   * @return the write
   */
  public WriteResult put(UUID key, Object document, WriteOptions options) {
    return put(key.toString(), document, options);
  }

  /**
   * Changes members of an existing document (JSON Merge Patch, RFC 7396). Fails with {@code
   * EntityNotFoundException} when there is none.
   *
   * @param key its uuid
   * @param changes the merge patch, in the same forms as a document; a null removes its member
   * @return the write
   */
  public WriteResult patch(UUID key, Object changes) {
    return patch(key.toString(), changes);
  }

  /**
   * Changes members of an existing document (JSON Merge Patch, RFC 7396). Fails with {@code
   * EntityNotFoundException} when there is none.
   *
   * @param key its uuid
   * @param changes the merge patch, in the same forms as a document; a null removes its member
   * @param options the options of this call
   * @return the write
   */
  public WriteResult patch(UUID key, Object changes, WriteOptions options) {
    return patch(key.toString(), changes, options);
  }

  /**
   * Deletes a document.
   *
   * @param key its uuid
   * @return the write, empty when there was nothing to delete
   */
  public Optional<WriteResult> delete(UUID key) {
    return delete(key.toString());
  }

  /**
   * Deletes a document.
   *
   * @param key its uuid
   * @param options the options of this call
   * @return the write, empty when there was nothing to delete
   */
  public Optional<WriteResult> delete(UUID key, WriteOptions options) {
    return delete(key.toString(), options);
  }

  /**
   * Reads a document with its version.
   *
   * @param key its uuid
   * @return the entity, empty when there is none
   */
  public Optional<Entity> getEntity(UUID key) {
    return getEntity(key.toString());
  }

  /**
   * Reads a document with its version.
   *
   * @param key its uuid
   * @param options the options of this call
   * @return the entity, empty when there is none
   */
  public Optional<Entity> getEntity(UUID key, ReadOptions options) {
    return getEntity(key.toString(), options);
  }

  /**
   * Reads a document with its version, unless it has one of those given.
   *
   * @param key its uuid
   * @param versions those that need not be sent again
   * @return what there is
   */
  public ConditionalRead getEntityIfNoneMatch(UUID key, VersionMatch versions) {
    return getEntityIfNoneMatch(key.toString(), versions);
  }

  /**
   * Reads a document with its version, unless it has one of those given.
   *
   * @param key its uuid
   * @param versions those that need not be sent again
   * @param options the options of this call
   * @return what there is
   */
  public ConditionalRead getEntityIfNoneMatch(
      UUID key, VersionMatch versions, ReadOptions options) {
    return getEntityIfNoneMatch(key.toString(), versions, options);
  }

  /**
   * Tells whether there is a document.
   *
   * @param key its uuid
   * @return true or false
   */
  public boolean exists(UUID key) {
    return exists(key.toString());
  }

  /**
   * Tells whether there is a document.
   *
   * @param key its uuid
   * @param options the options of this call
   * @return true or false
   */
  public boolean exists(UUID key, ReadOptions options) {
    return exists(key.toString(), options);
  }
}
