package dev.themisdb.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.themisdb.client.generated.Model;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** What a transaction can read and write. */
abstract class TransactionCalls {

  TransactionCalls() {}

  abstract TransactionCollectionCalls collection(String model, String name);

  abstract <T> QueryResult<T> statement(
      String text, Class<T> rowType, Map<String, ?> params, QueryOptions options);

  /**
   * Runs a statement in this transaction, and fetches all of its rows.
   *
   * @param text the statement in AQL
   * @return the rows
   */
  public QueryResult<JsonNode> query(String text) {
    return query(text, JsonNode.class, Map.of(), QueryOptions.DEFAULT);
  }

  /**
   * Runs a statement in this transaction, and fetches all of its rows.
   *
   * @param text the statement in AQL
   * @param params the values of its parameters
   * @return the rows
   */
  public QueryResult<JsonNode> query(String text, Map<String, ?> params) {
    return query(text, JsonNode.class, params, QueryOptions.DEFAULT);
  }

  /**
   * Runs a statement in this transaction, and fetches all of its rows.
   *
   * @param text the statement in AQL
   * @param params the values of its parameters
   * @param options its options, without a consistency or an idempotency key
   * @return the rows
   */
  public QueryResult<JsonNode> query(String text, Map<String, ?> params, QueryOptions options) {
    return query(text, JsonNode.class, params, options);
  }

  /**
   * Runs a statement in this transaction, and fetches all of its rows as objects.
   *
   * @param <T> what rows are read as
   * @param text the statement in AQL
   * @param rowType what rows are read as
   * @return the rows
   */
  public <T> QueryResult<T> query(String text, Class<T> rowType) {
    return query(text, rowType, Map.of(), QueryOptions.DEFAULT);
  }

  /**
   * Runs a statement in this transaction, and fetches all of its rows as objects.
   *
   * @param <T> what rows are read as
   * @param text the statement in AQL
   * @param rowType what rows are read as
   * @param params the values of its parameters
   * @return the rows
   */
  public <T> QueryResult<T> query(String text, Class<T> rowType, Map<String, ?> params) {
    return query(text, rowType, params, QueryOptions.DEFAULT);
  }

  /**
   * Runs a statement in this transaction, and fetches all of its rows as objects.
   *
   * <p>It sees the transaction's writes, and adds its own. One that fails adds none. The commit
   * validates all that it has read, phantoms included. Statements run in the order made.
   *
   * @param <T> what rows are read as
   * @param text the statement in AQL
   * @param rowType what rows are read as
   * @param params the values of its parameters
   * @param options its options, without a consistency or an idempotency key
   * @return the rows
   */
  public <T> QueryResult<T> query(
      String text, Class<T> rowType, Map<String, ?> params, QueryOptions options) {
    return statement(text, rowType, params, options);
  }

  /**
   * Reads a document, with this transaction's writes applied.
   *
   * @param model the model
   * @param collection the collection
   * @param key its name, or its uuid
   * @return a new copy; empty if there is none
   */
  public Optional<ObjectNode> get(String model, String collection, String key) {
    return collection(model, collection).get(key);
  }

  /**
   * Reads a document, with this transaction's writes applied.
   *
   * @param model the model
   * @param collection the collection
   * @param key its name, or its uuid
   * @return a new copy; empty if there is none
   */
  public Optional<ObjectNode> get(Model model, String collection, String key) {
    return collection(model.wire(), collection).get(key);
  }

  /**
   * Reads a document as an object, with this transaction's writes applied.
   *
   * @param <T> the object's type
   * @param model the model
   * @param collection the collection
   * @param key its name, or its uuid
   * @param type the class to read it as
   * @return empty if there is none
   */
  public <T> Optional<T> get(String model, String collection, String key, Class<T> type) {
    return collection(model, collection).get(key, type);
  }

  /**
   * Reads a document as an object, with this transaction's writes applied.
   *
   * @param <T> the object's type
   * @param model the model
   * @param collection the collection
   * @param key its name, or its uuid
   * @param type the class to read it as
   * @return empty if there is none
   */
  public <T> Optional<T> get(Model model, String collection, String key, Class<T> type) {
    return collection(model.wire(), collection).get(key, type);
  }

  /**
   * Whether there is such an entity. This counts as a read of it.
   *
   * @param model the model
   * @param collection the collection
   * @param key its name, or its uuid
   * @return true or false
   */
  public boolean exists(String model, String collection, String key) {
    return collection(model, collection).exists(key);
  }

  /**
   * Whether there is such an entity. This counts as a read of it.
   *
   * @param model the model
   * @param collection the collection
   * @param key its name, or its uuid
   * @return true or false
   */
  public boolean exists(Model model, String collection, String key) {
    return collection(model.wire(), collection).exists(key);
  }

  /**
   * Reads many documents at once.
   *
   * @param model the model
   * @param collection the collection
   * @param keys names and uuids
   * @return the documents in input order
   */
  public List<Optional<ObjectNode>> batchGet(String model, String collection, Collection<?> keys) {
    return collection(model, collection).batchGet(keys);
  }

  /**
   * Reads many documents at once.
   *
   * @param model the model
   * @param collection the collection
   * @param keys names and uuids
   * @return the documents in input order
   */
  public List<Optional<ObjectNode>> batchGet(Model model, String collection, Collection<?> keys) {
    return collection(model.wire(), collection).batchGet(keys);
  }

  /**
   * Creates an entity at the commit. Fails with {@code DuplicateKeyException} if its key exists.
   *
   * @param model the model
   * @param collection the collection
   * @param document an {@code ObjectNode}, a map, or an object that Jackson makes a JSON object of
   * @return its {@code _key}, else its primary key, else a new uuid
   */
  public String insert(String model, String collection, Object document) {
    return collection(model, collection).insert(document);
  }

  /**
   * Creates an entity at the commit. Fails with {@code DuplicateKeyException} if its key exists.
   *
   * @param model the model
   * @param collection the collection
   * @param document an {@code ObjectNode}, a map, or an object that Jackson makes a JSON object of
   * @return its {@code _key}, else its primary key, else a new uuid
   */
  public String insert(Model model, String collection, Object document) {
    return collection(model.wire(), collection).insert(document);
  }

  /**
   * Creates or replaces an entity at the commit.
   *
   * @param model the model
   * @param collection the collection
   * @param key its name, or its uuid
   * @param document an {@code ObjectNode}, a map, or an object that Jackson makes a JSON object of
   */
  public void put(String model, String collection, String key, Object document) {
    collection(model, collection).put(key, document);
  }

  /**
   * Creates or replaces an entity at the commit.
   *
   * @param model the model
   * @param collection the collection
   * @param key its name, or its uuid
   * @param document an {@code ObjectNode}, a map, or an object that Jackson makes a JSON object of
   */
  public void put(Model model, String collection, String key, Object document) {
    collection(model.wire(), collection).put(key, document);
  }

  /**
   * Creates or replaces an entity at the commit.
   *
   * @param model the model
   * @param collection the collection
   * @param key its name, or its uuid
   * @param document an {@code ObjectNode}, a map, or an object that Jackson makes a JSON object of
   * @param options a condition, which reads the entity and fails at once, or a namespace
   */
  public void put(
      String model, String collection, String key, Object document, WriteOptions options) {
    collection(model, collection).put(key, document, options);
  }

  /**
   * Creates or replaces an entity at the commit.
   *
   * @param model the model
   * @param collection the collection
   * @param key its name, or its uuid
   * @param document an {@code ObjectNode}, a map, or an object that Jackson makes a JSON object of
   * @param options a condition, which reads the entity and fails at once, or a namespace
   */
  public void put(
      Model model, String collection, String key, Object document, WriteOptions options) {
    collection(model.wire(), collection).put(key, document, options);
  }

  /**
   * Changes members of an entity at the commit (RFC 7396). It must exist.
   *
   * @param model the model
   * @param collection the collection
   * @param key its name, or its uuid
   * @param changes the merge patch; a null removes its member
   */
  public void patch(String model, String collection, String key, Object changes) {
    collection(model, collection).patch(key, changes);
  }

  /**
   * Changes members of an entity at the commit (RFC 7396). It must exist.
   *
   * @param model the model
   * @param collection the collection
   * @param key its name, or its uuid
   * @param changes the merge patch; a null removes its member
   */
  public void patch(Model model, String collection, String key, Object changes) {
    collection(model.wire(), collection).patch(key, changes);
  }

  /**
   * Changes members of an entity at the commit (RFC 7396). It must exist.
   *
   * @param model the model
   * @param collection the collection
   * @param key its name, or its uuid
   * @param changes the merge patch; a null removes its member
   * @param options a condition, which reads the entity and fails at once, or a namespace
   */
  public void patch(
      String model, String collection, String key, Object changes, WriteOptions options) {
    collection(model, collection).patch(key, changes, options);
  }

  /**
   * Changes members of an entity at the commit (RFC 7396). It must exist.
   *
   * @param model the model
   * @param collection the collection
   * @param key its name, or its uuid
   * @param changes the merge patch; a null removes its member
   * @param options a condition, which reads the entity and fails at once, or a namespace
   */
  public void patch(
      Model model, String collection, String key, Object changes, WriteOptions options) {
    collection(model.wire(), collection).patch(key, changes, options);
  }

  /**
   * Deletes an entity at the commit, if it exists.
   *
   * @param model the model
   * @param collection the collection
   * @param key its name, or its uuid
   */
  public void delete(String model, String collection, String key) {
    collection(model, collection).delete(key);
  }

  /**
   * Deletes an entity at the commit, if it exists.
   *
   * @param model the model
   * @param collection the collection
   * @param key its name, or its uuid
   */
  public void delete(Model model, String collection, String key) {
    collection(model.wire(), collection).delete(key);
  }

  /**
   * Deletes an entity at the commit, if it exists.
   *
   * @param model the model
   * @param collection the collection
   * @param key its name, or its uuid
   * @param options a condition, which reads the entity and fails at once, or a namespace
   */
  public void delete(String model, String collection, String key, WriteOptions options) {
    collection(model, collection).delete(key, options);
  }

  /**
   * Deletes an entity at the commit, if it exists.
   *
   * @param model the model
   * @param collection the collection
   * @param key its name, or its uuid
   * @param options a condition, which reads the entity and fails at once, or a namespace
   */
  public void delete(Model model, String collection, String key, WriteOptions options) {
    collection(model.wire(), collection).delete(key, options);
  }
}
