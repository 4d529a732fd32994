// Generated from TypedTransactionCalls by `python -m tools.codegen`: do not edit.

package dev.themisdb.client;

import com.fasterxml.jackson.core.type.TypeReference;
import dev.themisdb.client.core.HandleType;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The key-based methods of a typed handle in a transaction.
 *
 * @param <T> the document type
 */
abstract class AsyncTypedTransactionCalls<T> extends AsyncDocumentKeyCalls<T> {

  AsyncTypedTransactionCalls() {}

  abstract AsyncTransactionCollectionCalls untyped();

  abstract TypeReference<T> type();

  /**
   * Reads a document, filling the type's {@code _key}, {@code _id} and {@code _rev} fields.
   *
   * @param key the entity's name or UUID
   * @return the document, or empty if it does not exist
   */
  public CompletableFuture<Optional<T>> get(String key) {
    return untyped().get(key, new HandleType<>(type()));
  }

  /**
   * Checks whether a document exists. This counts as a read of it.
   *
   * @param key the entity's name or UUID
   * @return true if it exists
   */
  public CompletableFuture<Boolean> exists(String key) {
    return untyped().exists(key);
  }

  /**
   * Counts all documents, including this transaction's writes.
   *
   * @return the count
   */
  public CompletableFuture<Long> count() {
    return untyped().count();
  }

  /**
   * Creates a document under its {@code _key}, its primary key, or a new UUID. Fails with {@code
   * DuplicateKeyException} if the key exists.
   *
   * @param document the document
   * @return the key
   */
  public CompletableFuture<String> insert(T document) {
    return untyped().insert(document);
  }

  /**
   * Creates or replaces a document on commit.
   *
   * @param key the entity's name or UUID
   * @param document the document
   * @return a future that completes with the call
   */
  public CompletableFuture<Void> put(String key, T document) {
    return put(key, document, WriteOptions.DEFAULT);
  }

  /**
   * Creates or replaces a document on commit.
   *
   * @param key the entity's name or UUID
   * @param document the document
   * @param options the call options
   * @return a future that completes with the call
   */
  public CompletableFuture<Void> put(String key, T document, WriteOptions options) {
    return untyped().put(key, document, options);
  }

  /**
   * Applies a JSON Merge Patch (RFC 7396).
   *
   * @param key the entity's name or UUID
   * @param changes the merge patch; a null value removes the field
   * @return a future that completes with the call
   */
  public CompletableFuture<Void> patch(String key, Map<String, ?> changes) {
    return patch(key, changes, WriteOptions.DEFAULT);
  }

  /**
   * Applies a JSON Merge Patch (RFC 7396).
   *
   * @param key the entity's name or UUID
   * @param changes the merge patch; a null value removes the field
   * @param options the call options
   * @return a future that completes with the call
   */
  public CompletableFuture<Void> patch(String key, Map<String, ?> changes, WriteOptions options) {
    return untyped().patch(key, documents().storedPatch(changes), options);
  }

  /**
   * Deletes a document on commit, if it exists.
   *
   * @param key the entity's name or UUID
   * @return a future that completes with the call
   */
  public CompletableFuture<Void> delete(String key) {
    return delete(key, WriteOptions.DEFAULT);
  }

  /**
   * Deletes a document on commit, if it exists.
   *
   * @param key the entity's name or UUID
   * @param options the call options
   * @return a future that completes with the call
   */
  public CompletableFuture<Void> delete(String key, WriteOptions options) {
    return untyped().delete(key, options);
  }
}
