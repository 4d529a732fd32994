// Generated from TypedCalls by `python -m tools.codegen`: do not edit.

package dev.themisdb.client;

import com.fasterxml.jackson.core.type.TypeReference;
import dev.themisdb.client.core.HandleType;
import dev.themisdb.client.generated.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The key-based and collection-level methods of a typed handle.
 *
 * @param <T> the document type
 */
abstract class AsyncTypedCalls<T> extends AsyncDocumentKeyCalls<T> {

  AsyncTypedCalls() {}

  abstract AsyncHandleOperationCalls untyped();

  abstract TypeReference<T> type();

  /**
   * Reads a document, filling the type's {@code _key}, {@code _id} and {@code _rev} fields.
   *
   * @param key the entity's name or UUID
   * @return the document, or empty if it does not exist
   */
  public CompletableFuture<Optional<T>> get(String key) {
    return get(key, ReadOptions.DEFAULT);
  }

  /**
   * Reads a document, filling the type's {@code _key}, {@code _id} and {@code _rev} fields.
   *
   * @param key the entity's name or UUID
   * @param options the call options
   * @return the document, or empty if it does not exist
   */
  public CompletableFuture<Optional<T>> get(String key, ReadOptions options) {
    return untyped().get(key, new HandleType<>(type()), options);
  }

  /**
   * Checks whether a document exists.
   *
   * @param key the entity's name or UUID
   * @return true if it exists
   */
  public CompletableFuture<Boolean> exists(String key) {
    return exists(key, ReadOptions.DEFAULT);
  }

  /**
   * Checks whether a document exists.
   *
   * @param key the entity's name or UUID
   * @param options the call options
   * @return true if it exists
   */
  public CompletableFuture<Boolean> exists(String key, ReadOptions options) {
    return untyped().exists(key, options);
  }

  /**
   * Creates or replaces a document.
   *
   * @param key the entity's name or UUID
   * @param document the document
   * @return the write result
   */
  public CompletableFuture<WriteResult> put(String key, T document) {
    return put(key, document, WriteOptions.DEFAULT);
  }

  /**
   * Creates or replaces a document.
   *
   * @param key the entity's name or UUID
   * @param document the document
   * @param options the call options
   * @return the write result
   */
  public CompletableFuture<WriteResult> put(String key, T document, WriteOptions options) {
    return untyped().put(key, document, options);
  }

  /**
   * Creates a document under its {@code _key}, its primary key, or a new UUID. Fails with {@code
   * DuplicateKeyException} if the key exists.
   *
   * @param document the document
   * @return the key
   */
  public CompletableFuture<String> insert(T document) {
    return insert(document, WriteOptions.DEFAULT);
  }

  /**
   * Creates a document under its {@code _key}, its primary key, or a new UUID. Fails with {@code
   * DuplicateKeyException} if the key exists.
   *
   * @param document the document
   * @param options the call options
   * @return the key
   */
  public CompletableFuture<String> insert(T document, WriteOptions options) {
    return untyped().insert(document, options);
  }

  /**
   * Creates or replaces any number of documents, in batches.
   *
   * @param documents the documents
   * @return the number and keys of the documents written
   */
  public CompletableFuture<PutManyResult> putMany(Iterable<? extends T> documents) {
    return putMany(documents, CallOptions.DEFAULT);
  }

  /**
   * Creates or replaces any number of documents, in batches.
   *
   * @param documents the documents
   * @param options the call options
   * @return the number and keys of the documents written
   */
  public CompletableFuture<PutManyResult> putMany(
      Iterable<? extends T> documents, CallOptions options) {
    return untyped().putMany(documents, options);
  }

  /**
   * Applies a JSON Merge Patch (RFC 7396).
   *
   * @param key the entity's name or UUID
   * @param changes the merge patch; a null value removes the field
   * @return the write result
   */
  public CompletableFuture<WriteResult> patch(String key, Map<String, ?> changes) {
    return patch(key, changes, WriteOptions.DEFAULT);
  }

  /**
   * Applies a JSON Merge Patch (RFC 7396).
   *
   * @param key the entity's name or UUID
   * @param changes the merge patch; a null value removes the field
   * @param options the call options
   * @return the write result
   */
  public CompletableFuture<WriteResult> patch(
      String key, Map<String, ?> changes, WriteOptions options) {
    return untyped().patch(key, documents().storedPatch(changes), options);
  }

  /**
   * Deletes a document.
   *
   * @param key the entity's name or UUID
   * @return the write result, or empty if it did not exist
   */
  public CompletableFuture<Optional<WriteResult>> delete(String key) {
    return delete(key, WriteOptions.DEFAULT);
  }

  /**
   * Deletes a document.
   *
   * @param key the entity's name or UUID
   * @param options the call options
   * @return the write result, or empty if it did not exist
   */
  public CompletableFuture<Optional<WriteResult>> delete(String key, WriteOptions options) {
    return untyped().delete(key, options);
  }

  /**
   * Counts all documents.
   *
   * @return the count
   */
  public CompletableFuture<Long> count() {
    return count(ReadOptions.DEFAULT);
  }

  /**
   * Counts all documents.
   *
   * @param options the call options
   * @return the count
   */
  public CompletableFuture<Long> count(ReadOptions options) {
    return untyped().count(options);
  }

  /**
   * Removes all documents in constant time, keeping the indexes and the schema.
   *
   * @return the collection
   */
  public CompletableFuture<Collection> truncate() {
    return truncate(CallOptions.DEFAULT);
  }

  /**
   * Removes all documents in constant time, keeping the indexes and the schema.
   *
   * @param options the call options
   * @return the collection
   */
  public CompletableFuture<Collection> truncate(CallOptions options) {
    return untyped().truncate(options);
  }

  /**
   * Renames the collection. This handle keeps the old name.
   *
   * @param name the new name
   * @return the collection
   */
  public CompletableFuture<Collection> rename(String name) {
    return rename(name, CallOptions.DEFAULT);
  }

  /**
   * Renames the collection. This handle keeps the old name.
   *
   * @param name the new name
   * @param options the call options
   * @return the collection
   */
  public CompletableFuture<Collection> rename(String name, CallOptions options) {
    return untyped().rename(name, options);
  }
}
