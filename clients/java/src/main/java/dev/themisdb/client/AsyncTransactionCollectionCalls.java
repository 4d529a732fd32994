// Generated from TransactionCollectionCalls by `python -m tools.codegen`: do not edit.

package dev.themisdb.client;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.themisdb.client.core.Step;
import dev.themisdb.client.core.TransactionFlows;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** What a transaction can read and write in one collection. */
abstract class AsyncTransactionCollectionCalls {

  AsyncTransactionCollectionCalls() {}

  abstract TransactionFlows flows();

  abstract <T> CompletableFuture<T> run(Supplier<Step<T>> flow);

  abstract <T> CompletableFuture<Void> perform(Supplier<Step<T>> flow);

  /**
   * Reads a document, with this transaction's writes applied.
   *
   * @param key its name, or its uuid
   * @return a new copy; empty if there is none
   */
  public CompletableFuture<Optional<ObjectNode>> get(String key) {
    return run(() -> flows().get(key));
  }

  /**
   * Reads a document as an object, with this transaction's writes applied.
   *
   * @param <T> the object's type
   * @param key its name, or its uuid
   * @param type the class to read it as
   * @return empty if there is none
   */
  public <T> CompletableFuture<Optional<T>> get(String key, Class<T> type) {
    return run(() -> flows().get(key, type));
  }

  /**
   * Whether there is such an entity. This counts as a read of it.
   *
   * @param key its name, or its uuid
   * @return true or false
   */
  public CompletableFuture<Boolean> exists(String key) {
    return run(() -> flows().get(key).map(Optional::isPresent));
  }

  /**
   * Reads many documents at once.
   *
   * @param keys names and uuids
   * @return the documents in input order
   */
  public CompletableFuture<List<Optional<ObjectNode>>> batchGet(Collection<?> keys) {
    return run(() -> flows().batchGet(keys));
  }

  /**
   * Creates an entity at the commit. Fails with {@code DuplicateKeyException} if its key exists.
   *
   * @param document an {@code ObjectNode}, a map, or an object that Jackson makes a JSON object of
   * @return its {@code _key}, else its primary key, else a new uuid
   */
  public CompletableFuture<String> insert(Object document) {
    return run(() -> flows().insert(document));
  }

  /**
   * Creates or replaces an entity at the commit.
   *
   * @param key its name, or its uuid
   * @param document an {@code ObjectNode}, a map, or an object that Jackson makes a JSON object of
   * @return completes when it is done
   */
  public CompletableFuture<Void> put(String key, Object document) {
    return put(key, document, WriteOptions.DEFAULT);
  }

  /**
   * Creates or replaces an entity at the commit.
   *
   * @param key its name, or its uuid
   * @param document an {@code ObjectNode}, a map, or an object that Jackson makes a JSON object of
   * @param options a condition, which reads the entity and fails at once, or a namespace
   * @return completes when it is done
   */
  public CompletableFuture<Void> put(String key, Object document, WriteOptions options) {
    return perform(() -> flows().put(key, document, options));
  }

  /**
   * Changes members of an entity at the commit (RFC 7396). It must exist.
   *
   * @param key its name, or its uuid
   * @param changes the merge patch; a null removes its member
   * @return completes when it is done
   */
  public CompletableFuture<Void> patch(String key, Object changes) {
    return patch(key, changes, WriteOptions.DEFAULT);
  }

  /**
   * Changes members of an entity at the commit (RFC 7396). It must exist.
   *
   * @param key its name, or its uuid
   * @param changes the merge patch; a null removes its member
   * @param options a condition, which reads the entity and fails at once, or a namespace
   * @return completes when it is done
   */
  public CompletableFuture<Void> patch(String key, Object changes, WriteOptions options) {
    return perform(() -> flows().patch(key, changes, options));
  }

  /**
   * Deletes an entity at the commit, if it exists.
   *
   * @param key its name, or its uuid
   * @return completes when it is done
   */
  public CompletableFuture<Void> delete(String key) {
    return delete(key, WriteOptions.DEFAULT);
  }

  /**
   * Deletes an entity at the commit, if it exists.
   *
   * @param key its name, or its uuid
   * @param options a condition, which reads the entity and fails at once, or a namespace
   * @return completes when it is done
   */
  public CompletableFuture<Void> delete(String key, WriteOptions options) {
    return perform(() -> flows().delete(key, options));
  }
}
