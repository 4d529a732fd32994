package dev.themisdb.client;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.themisdb.client.core.CollectionRef;
import dev.themisdb.client.core.Core;
import dev.themisdb.client.core.EntityFlows;
import dev.themisdb.client.core.EntityLocator;
import dev.themisdb.client.core.HandleFlows;
import dev.themisdb.client.core.PutMany;
import dev.themisdb.client.core.Step;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** What a handle does with one document of its collection, and with many. */
abstract class HandleCalls {

  HandleCalls() {}

  abstract ThemisClient client();

  abstract CollectionRef ref();

  abstract Core core();

  abstract <T> T run(Supplier<Step<T>> flow);

  abstract String namespace();

  abstract String name();

  /**
   * Reads a document.
   *
   * @param key its name, or its uuid
   * @return the document, empty when there is none
   */
  public Optional<ObjectNode> get(String key) {
    return get(key, ReadOptions.DEFAULT);
  }

  /**
   * Reads a document.
   *
   * @param key its name, or its uuid
   * @param options the options of this call
   * @return the document, empty when there is none
   */
  public Optional<ObjectNode> get(String key, ReadOptions options) {
    ReadOptions here = options.within(namespace());
    return run(
        () ->
            ref()
                .run(
                    core(),
                    key,
                    model -> EntityFlows.get(core(), EntityLocator.of(model, name(), key), here)));
  }

  /**
   * Reads a document as an object.
   *
   * @param <T> what documents are read as
   * @param key its name, or its uuid
   * @param type what the document is read as
   * @return the object, empty when there is none
   */
  public <T> Optional<T> get(String key, Class<T> type) {
    return get(key, type, ReadOptions.DEFAULT);
  }

  /**
   * Reads a document as an object.
   *
   * @param <T> what documents are read as
   * @param key its name, or its uuid
   * @param type what the document is read as
   * @param options the options of this call
   * @return the object, empty when there is none
   */
  public <T> Optional<T> get(String key, Class<T> type, ReadOptions options) {
    ReadOptions here = options.within(namespace());
    return run(
        () ->
            ref()
                .run(
                    core(),
                    key,
                    model ->
                        EntityFlows.get(core(), EntityLocator.of(model, name(), key), type, here)));
  }

  /**
   * Creates or replaces a document. What says its own key ({@code _key}, {@code _id}, {@code _rev},
   * as it was read) is not stored.
   *
   * @param key its name, or its uuid
   * @param document an {@code ObjectNode}, a map, or an object that Jackson makes a JSON object of
   * @return the write
   */
  public WriteResult put(String key, Object document) {
    return put(key, document, WriteOptions.DEFAULT);
  }

  /**
   * Creates or replaces a document. What says its own key ({@code _key}, {@code _id}, {@code _rev},
   * as it was read) is not stored.
   *
   * @param key its name, or its uuid
   * @param document an {@code ObjectNode}, a map, or an object that Jackson makes a JSON object of
   * @param options the options of this call
   * @return the write
   */
  public WriteResult put(String key, Object document, WriteOptions options) {
    WriteOptions here = options.within(namespace());
    return run(
        () ->
            ref()
                .run(
                    core(),
                    key,
                    model ->
                        HandleFlows.put(
                            core(), EntityLocator.of(model, name(), key), document, here)));
  }

  /**
   * Creates a document under the {@code _key} that it has, under its primary key, else under a new
   * uuid. Fails with {@code DuplicateKeyException} when there is one of that key.
   *
   * @param document an {@code ObjectNode}, a map, or an object that Jackson makes a JSON object of
   * @return the key
   */
  public String insert(Object document) {
    return insert(document, WriteOptions.DEFAULT);
  }

  /**
   * Creates a document under the {@code _key} that it has, under its primary key, else under a new
   * uuid. Fails with {@code DuplicateKeyException} when there is one of that key.
   *
   * @param document an {@code ObjectNode}, a map, or an object that Jackson makes a JSON object of
   * @param options the options of this call
   * @return the key
   */
  public String insert(Object document, WriteOptions options) {
    WriteOptions here = options.within(namespace());
    return run(
        () ->
            ref()
                .run(
                    core(),
                    null,
                    model -> HandleFlows.insert(core(), model, name(), document, here)));
  }

  /**
   * Changes members of an existing document (JSON Merge Patch, RFC 7396). Fails with {@code
   * EntityNotFoundException} when there is none.
   *
   * @param key its name, or its uuid
   * @param changes the merge patch, in the same forms as a document; a null removes its member
   * @return the write
   */
  public WriteResult patch(String key, Object changes) {
    return patch(key, changes, WriteOptions.DEFAULT);
  }

  /**
   * Changes members of an existing document (JSON Merge Patch, RFC 7396). Fails with {@code
   * EntityNotFoundException} when there is none.
   *
   * @param key its name, or its uuid
   * @param changes the merge patch, in the same forms as a document; a null removes its member
   * @param options the options of this call
   * @return the write
   */
  public WriteResult patch(String key, Object changes, WriteOptions options) {
    WriteOptions here = options.within(namespace());
    return run(
        () ->
            ref()
                .run(
                    core(),
                    key,
                    model ->
                        HandleFlows.patch(
                            core(), EntityLocator.of(model, name(), key), changes, here)));
  }

  /**
   * Deletes a document.
   *
   * @param key its name, or its uuid
   * @return the write, empty when there was nothing to delete
   */
  public Optional<WriteResult> delete(String key) {
    return delete(key, WriteOptions.DEFAULT);
  }

  /**
   * Deletes a document.
   *
   * @param key its name, or its uuid
   * @param options the options of this call
   * @return the write, empty when there was nothing to delete
   */
  public Optional<WriteResult> delete(String key, WriteOptions options) {
    WriteOptions here = options.within(namespace());
    return run(
        () ->
            ref()
                .run(
                    core(),
                    key,
                    model ->
                        EntityFlows.delete(core(), EntityLocator.of(model, name(), key), here)));
  }

  /**
   * Counts the documents.
   *
   * @return how many there are; 0 where nothing was ever written
   */
  public long count() {
    return count(ReadOptions.DEFAULT);
  }

  /**
   * Counts the documents.
   *
   * @param options the options of this call
   * @return how many there are; 0 where nothing was ever written
   */
  public long count(ReadOptions options) {
    ReadOptions here = options.within(namespace());
    return run(() -> HandleFlows.count(core(), name(), here));
  }

  /**
   * Creates or replaces any number of documents. They are taken as they are written, a few batches
   * at once, so there may be more of them than memory holds.
   *
   * <p>What a document has as {@code _key} (or as {@code _id}) is its key; one without gets its
   * primary key, if the collection has one, or else a uuid. {@code PutEntry}s and entries of maps
   * are keys and their documents. Of two with the same key, the later one stays. Fails with {@code
   * PutManyException} if some were not written, once nothing is on its way any more; after 1,000 of
   * them, or when nobody answers, no more are taken.
   *
   * @param documents the documents
   * @return how many were written, and their keys
   */
  public PutManyResult putMany(Iterable<?> documents) {
    return putMany(documents, CallOptions.DEFAULT);
  }

  /**
   * Creates or replaces any number of documents, as {@link #putMany(Iterable)} does.
   *
   * @param documents the documents
   * @param options the options of each batch; without an idempotency key, for each has its own
   * @return how many were written, and their keys
   */
  public PutManyResult putMany(Iterable<?> documents, CallOptions options) {
    return putMany(documents.iterator(), options);
  }

  /**
   * Creates or replaces any number of documents, as {@link #putMany(Iterable)} does.
   *
   * @param documents the documents
   * @return how many were written, and their keys
   */
  public PutManyResult putMany(Iterator<?> documents) {
    return putMany(documents, CallOptions.DEFAULT);
  }

  /**
   * Creates or replaces any number of documents, as {@link #putMany(Iterable)} does.
   *
   * @param documents the documents
   * @param options the options of each batch; without an idempotency key, for each has its own
   * @return how many were written, and their keys
   */
  public PutManyResult putMany(Iterator<?> documents, CallOptions options) {
    CallOptions here = options.within(namespace());
    return run(() -> PutMany.all(core(), ref(), documents, here));
  }

  /**
   * Creates or replaces any number of documents, as {@link #putMany(Iterable)} does.
   *
   * @param documents the documents; the caller closes the stream, if it wants that
   * @return how many were written, and their keys
   */
  public PutManyResult putMany(Stream<?> documents) {
    return putMany(documents.iterator());
  }

  /**
   * Creates or replaces any number of documents, as {@link #putMany(Iterable)} does.
   *
   * @param documents documents by key: a name or a uuid, as text or as {@code UUID}
   * @return how many were written, and their keys
   */
  public PutManyResult putMany(Map<?, ?> documents) {
    return putMany(documents.entrySet());
  }

  /**
   * Reads a document with its version.
   *
   * @param key its name, or its uuid
   * @return the entity, empty when there is none
   */
  public Optional<Entity> getEntity(String key) {
    return getEntity(key, ReadOptions.DEFAULT);
  }

  /**
   * Reads a document with its version.
   *
   * @param key its name, or its uuid
   * @param options the options of this call
   * @return the entity, empty when there is none
   */
  public Optional<Entity> getEntity(String key, ReadOptions options) {
    ReadOptions here = options.within(namespace());
    return run(
        () ->
            ref()
                .run(
                    core(),
                    key,
                    model ->
                        EntityFlows.getEntity(core(), EntityLocator.of(model, name(), key), here)));
  }

  /**
   * Reads a document with its version, unless it has one of those given.
   *
   * @param key its name, or its uuid
   * @param versions those that need not be sent again
   * @return what there is
   */
  public ConditionalRead getEntityIfNoneMatch(String key, VersionMatch versions) {
    return getEntityIfNoneMatch(key, versions, ReadOptions.DEFAULT);
  }

  /**
   * Reads a document with its version, unless it has one of those given.
   *
   * @param key its name, or its uuid
   * @param versions those that need not be sent again
   * @param options the options of this call
   * @return what there is
   */
  public ConditionalRead getEntityIfNoneMatch(
      String key, VersionMatch versions, ReadOptions options) {
    ReadOptions here = options.within(namespace());
    return run(
        () ->
            ref()
                .run(
                    core(),
                    key,
                    model ->
                        EntityFlows.getEntityIfNoneMatch(
                            core(), EntityLocator.of(model, name(), key), versions, here)));
  }

  /**
   * Tells whether there is a document.
   *
   * @param key its name, or its uuid
   * @return true or false
   */
  public boolean exists(String key) {
    return exists(key, ReadOptions.DEFAULT);
  }

  /**
   * Tells whether there is a document.
   *
   * @param key its name, or its uuid
   * @param options the options of this call
   * @return true or false
   */
  public boolean exists(String key, ReadOptions options) {
    ReadOptions here = options.within(namespace());
    return run(
        () ->
            ref()
                .run(
                    core(),
                    key,
                    model ->
                        EntityFlows.exists(core(), EntityLocator.of(model, name(), key), here)));
  }
}
