// Generated from IndexCalls by `python -m tools.codegen`: do not edit.

package dev.themisdb.client;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.themisdb.client.core.Ask;
import dev.themisdb.client.core.Provisioning;
import dev.themisdb.client.generated.CollectionSchema;
import dev.themisdb.client.generated.Dropped;
import dev.themisdb.client.generated.ErrorCode;
import dev.themisdb.client.generated.FieldSample;
import dev.themisdb.client.generated.Index;
import dev.themisdb.client.generated.IndexList;
import dev.themisdb.client.generated.IndexVerified;
import dev.themisdb.client.generated.Operation;
import dev.themisdb.client.generated.SavedQuery;
import dev.themisdb.client.generated.SavedQueryList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** What a client can do with indexes, schemas and saved queries. */
abstract class AsyncIndexCalls extends AsyncAdminCalls {

  AsyncIndexCalls() {}

  /**
   * Lists the indexes of a collection.
   *
   * @param collection the name of the collection
   * @return the indexes, in the order of their making
   */
  public CompletableFuture<List<Index>> listIndexes(String collection) {
    return listIndexes(collection, CallOptions.DEFAULT);
  }

  /**
   * Lists the indexes of a collection.
   *
   * <p>In the order in which they were made, each with how far it is built.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#COLLECTION_NOT_FOUND}, or
   * what any call fails with.
   *
   * @param collection the name of the collection
   * @param options the options of this call
   * @return the indexes, in the order of their making
   */
  public CompletableFuture<List<Index>> listIndexes(String collection, CallOptions options) {
    Ask ask = new Ask(Operation.LIST_INDEXES, options);
    ask.path("collection", collection, Ask.NAME);
    return run(() -> ask.answer(core(), IndexList.class, IndexList::items));
  }

  /**
   * Creates an index, by which queries find documents without reading all of them.
   *
   * @param collection the name of the collection
   * @param fields the attributes by which documents are to be found, the first one first
   * @return an index
   */
  public CompletableFuture<Index> createIndex(String collection, List<String> fields) {
    return createIndex(collection, fields, CallOptions.DEFAULT);
  }

  /**
   * Creates an index, by which queries find documents without reading all of them.
   *
   * @param collection the name of the collection
   * @param fields the attributes by which documents are to be found, the first one first
   * @param options the options of this call
   * @return an index
   */
  public CompletableFuture<Index> createIndex(
      String collection, List<String> fields, CallOptions options) {
    return createIndex(collection, fields, CreateIndexOptions.DEFAULT, options);
  }

  /**
   * Creates an index, by which queries find documents without reading all of them.
   *
   * @param collection the name of the collection
   * @param fields the attributes by which documents are to be found, the first one first
   * @param more what may be given beside that
   * @return an index
   */
  public CompletableFuture<Index> createIndex(
      String collection, List<String> fields, CreateIndexOptions more) {
    return createIndex(collection, fields, more, CallOptions.DEFAULT);
  }

  /**
   * Creates an index, by which queries find documents without reading all of them.
   *
   * <p>It is built in the background while reads and writes go on, and queries use it as soon as it
   * is complete. If the same index is there already, that one is answered.
   *
   * <p>The fields are names of attributes. A dot leads into an object, and {@code [*]} to each
   * member of an array: by an index over {@code tags[*]} documents are found with {@code FILTER
   * "new" IN doc.tags}. Of several fields the first have to be asked for values, and the one behind
   * them may be asked for a range.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#COLLECTION_NOT_FOUND},
   * {@link ErrorCode#INDEX_EXISTS}, {@link ErrorCode#INDEX_LIMIT}, or what any call fails with.
   *
   * @param collection the name of the collection
   * @param fields the attributes by which documents are to be found, the first one first
   * @param more what may be given beside that
   * @param options the options of this call
   * @return an index
   */
  public CompletableFuture<Index> createIndex(
      String collection, List<String> fields, CreateIndexOptions more, CallOptions options) {
    Ask ask = new Ask(Operation.CREATE_INDEX, options);
    ask.path("collection", collection, Ask.NAME);
    ask.member("fields", fields, null);
    ask.member("name", more.name(), Ask.NAME);
    ask.member("type", more.type(), null);
    ask.member("sparse", more.sparse(), null);
    ask.member("unique", more.unique(), null);
    ask.member("expire_after_s", Ask.seconds(more.expireAfter()), null);
    ask.member("stored", more.stored(), null);
    return run(() -> Provisioning.untilReady(core(), ask, collection, more.waitUntilReady()));
  }

  /**
   * Describes an index.
   *
   * @param collection the name of the collection
   * @param index the name of the index
   * @return an index
   */
  public CompletableFuture<Index> getIndex(String collection, String index) {
    return getIndex(collection, index, CallOptions.DEFAULT);
  }

  /**
   * Describes an index.
   *
   * <p>Answers its fields, and how far it is built.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#COLLECTION_NOT_FOUND},
   * {@link ErrorCode#INDEX_NOT_FOUND}, or what any call fails with.
   *
   * @param collection the name of the collection
   * @param index the name of the index
   * @param options the options of this call
   * @return an index
   */
  public CompletableFuture<Index> getIndex(String collection, String index, CallOptions options) {
    Ask ask = new Ask(Operation.GET_INDEX, options);
    ask.path("collection", collection, Ask.NAME);
    ask.path("index", index, Ask.NAME);
    return run(() -> ask.answer(core(), Index.class));
  }

  /**
   * Drops an index.
   *
   * @param collection the name of the collection
   * @param index the name of the index
   * @return the name
   */
  public CompletableFuture<String> dropIndex(String collection, String index) {
    return dropIndex(collection, index, CallOptions.DEFAULT);
  }

  /**
   * Drops an index.
   *
   * <p>Queries go on without it. Its space is given back in the background.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#COLLECTION_NOT_FOUND},
   * {@link ErrorCode#INDEX_NOT_FOUND}, or what any call fails with.
   *
   * @param collection the name of the collection
   * @param index the name of the index
   * @param options the options of this call
   * @return the name
   */
  public CompletableFuture<String> dropIndex(String collection, String index, CallOptions options) {
    Ask ask = new Ask(Operation.DROP_INDEX, options);
    ask.path("collection", collection, Ask.NAME);
    ask.path("index", index, Ask.NAME);
    return run(() -> ask.answer(core(), Dropped.class, Dropped::dropped));
  }

  /**
   * Compares an index with the documents.
   *
   * @param collection the name of the collection
   * @param index the name of the index
   * @return whether an index has what the documents say
   */
  public CompletableFuture<IndexVerified> verifyIndex(String collection, String index) {
    return verifyIndex(collection, index, CallOptions.DEFAULT);
  }

  /**
   * Compares an index with the documents.
   *
   * <p>Every node reads the collection and the index from its own disks, and says what the index
   * lacks or has too much. Reads and writes go on. It takes some seconds for a million documents:
   * give the call enough time. An index that is not sound is dropped and made anew.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#COLLECTION_NOT_FOUND},
   * {@link ErrorCode#INDEX_NOT_FOUND}, or what any call fails with.
   *
   * @param collection the name of the collection
   * @param index the name of the index
   * @param options the options of this call
   * @return whether an index has what the documents say
   */
  public CompletableFuture<IndexVerified> verifyIndex(
      String collection, String index, CallOptions options) {
    Ask ask = new Ask(Operation.VERIFY_INDEX, options);
    ask.path("collection", collection, Ask.NAME);
    ask.path("index", index, Ask.NAME);
    return run(() -> ask.answer(core(), IndexVerified.class));
  }

  /**
   * Looks into some documents for the fields that they have.
   *
   * @param collection the name of the collection
   * @return which fields documents have
   */
  public CompletableFuture<FieldSample> sampleFields(String collection) {
    return sampleFields(collection, CallOptions.DEFAULT);
  }

  /**
   * Looks into some documents for the fields that they have.
   *
   * @param collection the name of the collection
   * @param options the options of this call
   * @return which fields documents have
   */
  public CompletableFuture<FieldSample> sampleFields(String collection, CallOptions options) {
    return sampleFields(collection, SampleFieldsOptions.DEFAULT, options);
  }

  /**
   * Looks into some documents for the fields that they have.
   *
   * @param collection the name of the collection
   * @param more what may be given beside that
   * @return which fields documents have
   */
  public CompletableFuture<FieldSample> sampleFields(String collection, SampleFieldsOptions more) {
    return sampleFields(collection, more, CallOptions.DEFAULT);
  }

  /**
   * Looks into some documents for the fields that they have.
   *
   * <p>Documents of a collection need not be alike. This takes some from all over the collection,
   * and answers which fields they have and of which types, the most frequent first. Members of
   * objects have paths ({@code address.city}), and those of arrays a star ({@code tags[*]}).
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#COLLECTION_NOT_FOUND}, or
   * what any call fails with.
   *
   * @param collection the name of the collection
   * @param more what may be given beside that
   * @param options the options of this call
   * @return which fields documents have
   */
  public CompletableFuture<FieldSample> sampleFields(
      String collection, SampleFieldsOptions more, CallOptions options) {
    Ask ask = new Ask(Operation.SAMPLE_FIELDS, options);
    ask.path("collection", collection, Ask.NAME);
    ask.query("sample", more.sample(), null);
    return run(() -> ask.answer(core(), FieldSample.class));
  }

  /**
   * Describes the schema of a collection.
   *
   * @param collection the name of the collection
   * @return what the documents of a collection have to be like, and whether they are
   */
  public CompletableFuture<CollectionSchema> getSchema(String collection) {
    return getSchema(collection, CallOptions.DEFAULT);
  }

  /**
   * Describes the schema of a collection.
   *
   * <p>Answers what documents have to be like, and whether those that were there before are so.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#COLLECTION_NOT_FOUND},
   * {@link ErrorCode#SCHEMA_NOT_FOUND}, or what any call fails with.
   *
   * @param collection the name of the collection
   * @param options the options of this call
   * @return what the documents of a collection have to be like, and whether they are
   */
  public CompletableFuture<CollectionSchema> getSchema(String collection, CallOptions options) {
    Ask ask = new Ask(Operation.GET_SCHEMA, options);
    ask.path("collection", collection, Ask.NAME);
    return run(() -> ask.answer(core(), CollectionSchema.class));
  }

  /**
   * Says what the documents of a collection have to be like.
   *
   * @param collection the name of the collection
   * @param schema a JSON Schema (2020-12). It refers only to its own parts, by pointer, {@code $id}
   *     or {@code $anchor}. A {@code default} of an attribute is written where that is missing, at
   *     any depth. Patterns are those of ECMA-262; {@code format} asserts nothing by default
   * @return what the documents of a collection have to be like, and whether they are
   */
  public CompletableFuture<CollectionSchema> setSchema(String collection, ObjectNode schema) {
    return setSchema(collection, schema, CallOptions.DEFAULT);
  }

  /**
   * Says what the documents of a collection have to be like.
   *
   * @param collection the name of the collection
   * @param schema a JSON Schema (2020-12). It refers only to its own parts, by pointer, {@code $id}
   *     or {@code $anchor}. A {@code default} of an attribute is written where that is missing, at
   *     any depth. Patterns are those of ECMA-262; {@code format} asserts nothing by default
   * @param options the options of this call
   * @return what the documents of a collection have to be like, and whether they are
   */
  public CompletableFuture<CollectionSchema> setSchema(
      String collection, ObjectNode schema, CallOptions options) {
    return setSchema(collection, schema, SetSchemaOptions.DEFAULT, options);
  }

  /**
   * Says what the documents of a collection have to be like.
   *
   * @param collection the name of the collection
   * @param schema a JSON Schema (2020-12). It refers only to its own parts, by pointer, {@code $id}
   *     or {@code $anchor}. A {@code default} of an attribute is written where that is missing, at
   *     any depth. Patterns are those of ECMA-262; {@code format} asserts nothing by default
   * @param more what may be given beside that
   * @return what the documents of a collection have to be like, and whether they are
   */
  public CompletableFuture<CollectionSchema> setSchema(
      String collection, ObjectNode schema, SetSchemaOptions more) {
    return setSchema(collection, schema, more, CallOptions.DEFAULT);
  }

  /**
   * Says what the documents of a collection have to be like.
   *
   * <p>When this is answered, every write is checked, whichever node takes it and whichever way it
   * comes. What was there before stays, and is looked at in the background. A schema replaces the
   * one before.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#COLLECTION_NOT_FOUND},
   * {@link ErrorCode#COLLECTION_MODEL_MISMATCH}, or what any call fails with.
   *
   * @param collection the name of the collection
   * @param schema a JSON Schema (2020-12). It refers only to its own parts, by pointer, {@code $id}
   *     or {@code $anchor}. A {@code default} of an attribute is written where that is missing, at
   *     any depth. Patterns are those of ECMA-262; {@code format} asserts nothing by default
   * @param more what may be given beside that
   * @param options the options of this call
   * @return what the documents of a collection have to be like, and whether they are
   */
  public CompletableFuture<CollectionSchema> setSchema(
      String collection, ObjectNode schema, SetSchemaOptions more, CallOptions options) {
    Ask ask = new Ask(Operation.SET_SCHEMA, options);
    ask.path("collection", collection, Ask.NAME);
    ask.member("schema", schema, null);
    ask.member("primary_key", more.primaryKey(), null);
    ask.member("checks", more.checks(), null);
    ask.member("generated", more.generated(), null);
    return run(() -> ask.answer(core(), CollectionSchema.class));
  }

  /**
   * Lets the documents of a collection be as they like.
   *
   * @param collection the name of the collection
   * @return the name
   */
  public CompletableFuture<String> dropSchema(String collection) {
    return dropSchema(collection, CallOptions.DEFAULT);
  }

  /**
   * Lets the documents of a collection be as they like.
   *
   * <p>Documents stay as they are.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#COLLECTION_NOT_FOUND},
   * {@link ErrorCode#SCHEMA_NOT_FOUND}, or what any call fails with.
   *
   * @param collection the name of the collection
   * @param options the options of this call
   * @return the name
   */
  public CompletableFuture<String> dropSchema(String collection, CallOptions options) {
    Ask ask = new Ask(Operation.DROP_SCHEMA, options);
    ask.path("collection", collection, Ask.NAME);
    return run(() -> ask.answer(core(), Dropped.class, Dropped::dropped));
  }

  /**
   * Lists the saved queries of a namespace.
   *
   * @return the queries, in the order of their names
   */
  public CompletableFuture<List<SavedQuery>> listSavedQueries() {
    return listSavedQueries(CallOptions.DEFAULT);
  }

  /**
   * Lists the saved queries of a namespace.
   *
   * <p>In the order of their names.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, or what any call fails with.
   *
   * @param options the options of this call
   * @return the queries, in the order of their names
   */
  public CompletableFuture<List<SavedQuery>> listSavedQueries(CallOptions options) {
    Ask ask = new Ask(Operation.LIST_SAVED_QUERIES, options);
    return run(
        () ->
            ask.pages(core(), SavedQueryList.class, SavedQueryList::items, SavedQueryList::cursor));
  }

  /**
   * Saves a query for later, or change one.
   *
   * @param name the name of the saved query
   * @param query its text
   * @return a saved query
   */
  public CompletableFuture<SavedQuery> saveQuery(String name, String query) {
    return saveQuery(name, query, CallOptions.DEFAULT);
  }

  /**
   * Saves a query for later, or change one.
   *
   * @param name the name of the saved query
   * @param query its text
   * @param options the options of this call
   * @return a saved query
   */
  public CompletableFuture<SavedQuery> saveQuery(String name, String query, CallOptions options) {
    return saveQuery(name, query, SaveQueryOptions.DEFAULT, options);
  }

  /**
   * Saves a query for later, or change one.
   *
   * @param name the name of the saved query
   * @param query its text
   * @param more what may be given beside that
   * @return a saved query
   */
  public CompletableFuture<SavedQuery> saveQuery(String name, String query, SaveQueryOptions more) {
    return saveQuery(name, query, more, CallOptions.DEFAULT);
  }

  /**
   * Saves a query for later, or change one.
   *
   * <p>It is there for everybody who may read the namespace. Nothing checks or runs the text.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#SAVED_QUERY_LIMIT}, or
   * what any call fails with.
   *
   * @param name the name of the saved query
   * @param query its text
   * @param more what may be given beside that
   * @param options the options of this call
   * @return a saved query
   */
  public CompletableFuture<SavedQuery> saveQuery(
      String name, String query, SaveQueryOptions more, CallOptions options) {
    Ask ask = new Ask(Operation.SAVE_QUERY, options);
    ask.path("name", name, Ask.NAME);
    ask.member("query", query, null);
    ask.member("title", more.title(), null);
    ask.member("params", more.params(), null);
    ask.member("view", more.view(), null);
    return run(() -> ask.answer(core(), SavedQuery.class));
  }

  /**
   * Drops a saved query.
   *
   * @param name the name of the saved query
   * @return the name
   */
  public CompletableFuture<String> dropSavedQuery(String name) {
    return dropSavedQuery(name, CallOptions.DEFAULT);
  }

  /**
   * Drops a saved query.
   *
   * <p>Nothing else changes.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#SAVED_QUERY_NOT_FOUND},
   * or what any call fails with.
   *
   * @param name the name of the saved query
   * @param options the options of this call
   * @return the name
   */
  public CompletableFuture<String> dropSavedQuery(String name, CallOptions options) {
    Ask ask = new Ask(Operation.DROP_SAVED_QUERY, options);
    ask.path("name", name, Ask.NAME);
    return run(() -> ask.answer(core(), Dropped.class, Dropped::dropped));
  }
}
