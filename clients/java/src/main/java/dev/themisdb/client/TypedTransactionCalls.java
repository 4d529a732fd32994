package dev.themisdb.client;

import com.fasterxml.jackson.core.type.TypeReference;
import dev.themisdb.client.core.HandleType;
import java.util.Map;
import java.util.Optional;

/**
 * The key-based methods of a typed handle in a transaction.
 *
 * @param <T> the document type
 */
abstract class TypedTransactionCalls<T> extends DocumentKeyCalls<T> {

  TypedTransactionCalls() {}

  abstract TransactionCollectionCalls untyped();

  abstract TypeReference<T> type();

  /**
   * Reads a document, filling the type's {@code _key}, {@code _id} and {@code _rev} fields.
   *
   * @param key the entity's name or UUID
   * @return the document, or empty if it does not exist
   */
  public Optional<T> get(String key) {
    return untyped().get(key, new HandleType<>(type()));
  }

  /**
   * Checks whether a document exists. This counts as a read of it.
   *
   * @param key the entity's name or UUID
   * @return true if it exists
   */
  public boolean exists(String key) {
    return untyped().exists(key);
  }

  /**
   * Counts all documents, including this transaction's writes.
   *
   * @return the count
   */
  public long count() {
    return untyped().count();
  }

  /**
   * Creates a document under its {@code _key}, its primary key, or a new UUID. Fails with {@code
   * DuplicateKeyException} if the key exists.
   *
   * @param document the document
   * @return the key
   */
  public String insert(T document) {
    return untyped().insert(document);
  }

  /**
   * Creates or replaces a document on commit.
   *
   * @param key the entity's name or UUID
   * @param document the document
   */
  public void put(String key, T document) {
    put(key, document, WriteOptions.DEFAULT);
  }

  /**
   * Creates or replaces a document on commit.
   *
   * @param key the entity's name or UUID
   * @param document the document
   * @param options the call options
   */
  public void put(String key, T document, WriteOptions options) {
    untyped().put(key, document, options);
  }

  /**
   * Applies a JSON Merge Patch (RFC 7396).
   *
   * @param key the entity's name or UUID
   * @param changes the merge patch; a null value removes the field
   */
  public void patch(String key, Map<String, ?> changes) {
    patch(key, changes, WriteOptions.DEFAULT);
  }

  /**
   * Applies a JSON Merge Patch (RFC 7396).
   *
   * @param key the entity's name or UUID
   * @param changes the merge patch; a null value removes the field
   * @param options the call options
   */
  public void patch(String key, Map<String, ?> changes, WriteOptions options) {
    untyped().patch(key, documents().storedPatch(changes), options);
  }

  /**
   * Deletes a document on commit, if it exists.
   *
   * @param key the entity's name or UUID
   */
  public void delete(String key) {
    delete(key, WriteOptions.DEFAULT);
  }

  /**
   * Deletes a document on commit, if it exists.
   *
   * @param key the entity's name or UUID
   * @param options the call options
   */
  public void delete(String key, WriteOptions options) {
    untyped().delete(key, options);
  }
}
