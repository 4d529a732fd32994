// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.themisdb.client.core.Provisioning;
import dev.themisdb.client.core.RequestBuilder;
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

/** What a client can do with indexes, schemas and saved queries. */
abstract class IndexCalls extends AdminCalls {

  IndexCalls() {}

  /**
   * Lists the indexes of a collection.
   *
   * @param collection the name of the collection
   * @return the indexes, in creation order
   */
  public List<Index> listIndexes(String collection) {
    return listIndexes(collection, CallOptions.DEFAULT);
  }

  /**
   * Lists the indexes of a collection.
   *
   * <p>In creation order, with their build progress.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#COLLECTION_NOT_FOUND}, or
   * what any call fails with.
   *
   * @param collection the name of the collection
   * @param options the options of this call
   * @return the indexes, in creation order
   */
  public List<Index> listIndexes(String collection, CallOptions options) {
    var ask = new RequestBuilder(Operation.LIST_INDEXES, options);
    ask.path("collection", collection, RequestBuilder.NAME);
    return run(() -> ask.answer(core(), IndexList.class, IndexList::items));
  }

  /**
   * Creates an index.
   *
   * @param collection the name of the collection
   * @param fields the indexed attributes and expressions, in order
   * @return an index
   */
  public Index createIndex(String collection, List<String> fields) {
    return createIndex(collection, fields, CallOptions.DEFAULT);
  }

  /**
   * Creates an index.
   *
   * @param collection the name of the collection
   * @param fields the indexed attributes and expressions, in order
   * @param options the options of this call
   * @return an index
   */
  public Index createIndex(String collection, List<String> fields, CallOptions options) {
    return createIndex(collection, fields, CreateIndexOptions.DEFAULT, options);
  }

  /**
   * Creates an index.
   *
   * @param collection the name of the collection
   * @param fields the indexed attributes and expressions, in order
   * @param more what may be given beside that
   * @return an index
   */
  public Index createIndex(String collection, List<String> fields, CreateIndexOptions more) {
    return createIndex(collection, fields, more, CallOptions.DEFAULT);
  }

  /**
   * Creates an index.
   *
   * <p>The index is built online, and queries use it once it is complete. If an identical index
   * exists, it is returned. A unique index guarantees uniqueness once it is {@code ready}. Over
   * duplicates it becomes {@code failed}; create it again after removing them.
   *
   * <p>The fields are attribute paths. A dot descends into an object and {@code [*]} expands an
   * array: an index on {@code tags[*]} serves {@code FILTER "new" IN doc.tags}. A compound index
   * serves equality predicates on its leading fields, and a range on the next.
   *
   * <p>A field may also be a deterministic AQL expression in which names are attributes: {@code
   * LOWER(email)} serves {@code FILTER LOWER(doc.email) == @x}. With {@code where}, the index
   * serves the queries whose filters imply that condition.
   *
   * <p>An index of type {@code vector} or {@code fulltext} is on top-level attributes. Every node
   * builds it for its replicas, and a search waits for that. Without such an index, the first
   * search builds one.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#COLLECTION_NOT_FOUND},
   * {@link ErrorCode#INDEX_EXISTS}, {@link ErrorCode#INDEX_LIMIT}, or what any call fails with.
   *
   * @param collection the name of the collection
   * @param fields the indexed attributes and expressions, in order
   * @param more what may be given beside that
   * @param options the options of this call
   * @return an index
   */
  public Index createIndex(
      String collection, List<String> fields, CreateIndexOptions more, CallOptions options) {
    var ask = new RequestBuilder(Operation.CREATE_INDEX, options);
    ask.path("collection", collection, RequestBuilder.NAME);
    ask.member("fields", fields, null);
    ask.member("name", more.name(), RequestBuilder.NAME);
    ask.member("type", more.type(), null);
    ask.member("sparse", more.sparse(), null);
    ask.member("unique", more.unique(), null);
    ask.member("expire_after_s", RequestBuilder.seconds(more.expireAfter()), null);
    ask.member("stored", more.stored(), null);
    ask.member("dimensions", more.dimensions(), null);
    ask.member("analyzer", more.analyzer(), null);
    ask.member("scope", more.scope(), null);
    ask.member("where", more.where(), null);
    ask.member("expressions", Provisioning.hasExpressions(more.expressions(), fields), null);
    return run(() -> Provisioning.untilReady(core(), ask, collection, more.waitUntilReady()));
  }

  /**
   * Describes an index.
   *
   * @param collection the name of the collection
   * @param index the name of the index
   * @return an index
   */
  public Index getIndex(String collection, String index) {
    return getIndex(collection, index, CallOptions.DEFAULT);
  }

  /**
   * Describes an index.
   *
   * <p>Returns its fields and build progress.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#COLLECTION_NOT_FOUND},
   * {@link ErrorCode#INDEX_NOT_FOUND}, or what any call fails with.
   *
   * @param collection the name of the collection
   * @param index the name of the index
   * @param options the options of this call
   * @return an index
   */
  public Index getIndex(String collection, String index, CallOptions options) {
    var ask = new RequestBuilder(Operation.GET_INDEX, options);
    ask.path("collection", collection, RequestBuilder.NAME);
    ask.path("index", index, RequestBuilder.NAME);
    return run(() -> ask.answer(core(), Index.class));
  }

  /**
   * Drops an index.
   *
   * @param collection the name of the collection
   * @param index the name of the index
   * @return the name
   */
  public String dropIndex(String collection, String index) {
    return dropIndex(collection, index, CallOptions.DEFAULT);
  }

  /**
   * Drops an index.
   *
   * <p>Queries continue without it. Its disk space is reclaimed in the background.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#COLLECTION_NOT_FOUND},
   * {@link ErrorCode#INDEX_NOT_FOUND}, {@link ErrorCode#REQUIRED_BY_CONSTRAINT}, or what any call
   * fails with.
   *
   * @param collection the name of the collection
   * @param index the name of the index
   * @param options the options of this call
   * @return the name
   */
  public String dropIndex(String collection, String index, CallOptions options) {
    var ask = new RequestBuilder(Operation.DROP_INDEX, options);
    ask.path("collection", collection, RequestBuilder.NAME);
    ask.path("index", index, RequestBuilder.NAME);
    return run(() -> ask.answer(core(), Dropped.class, Dropped::dropped));
  }

  /**
   * Verifys an index against the documents.
   *
   * @param collection the name of the collection
   * @param index the name of the index
   * @return the result of verifying an index against the documents
   */
  public IndexVerified verifyIndex(String collection, String index) {
    return verifyIndex(collection, index, CallOptions.DEFAULT);
  }

  /**
   * Verifys an index against the documents.
   *
   * <p>Every node compares its local collection and index, and reports missing and surplus entries.
   * Reads and writes continue. It takes some seconds per million documents, so allow enough time.
   * Drop and recreate an index that is not sound. Not for the types {@code vector} and {@code
   * fulltext}.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#COLLECTION_NOT_FOUND},
   * {@link ErrorCode#INDEX_NOT_FOUND}, or what any call fails with.
   *
   * @param collection the name of the collection
   * @param index the name of the index
   * @param options the options of this call
   * @return the result of verifying an index against the documents
   */
  public IndexVerified verifyIndex(String collection, String index, CallOptions options) {
    var ask = new RequestBuilder(Operation.VERIFY_INDEX, options);
    ask.path("collection", collection, RequestBuilder.NAME);
    ask.path("index", index, RequestBuilder.NAME);
    return run(() -> ask.answer(core(), IndexVerified.class));
  }

  /**
   * Samples documents to discover their fields.
   *
   * @param collection the name of the collection
   * @return which fields documents have
   */
  public FieldSample sampleFields(String collection) {
    return sampleFields(collection, CallOptions.DEFAULT);
  }

  /**
   * Samples documents to discover their fields.
   *
   * @param collection the name of the collection
   * @param options the options of this call
   * @return which fields documents have
   */
  public FieldSample sampleFields(String collection, CallOptions options) {
    return sampleFields(collection, SampleFieldsOptions.DEFAULT, options);
  }

  /**
   * Samples documents to discover their fields.
   *
   * @param collection the name of the collection
   * @param more what may be given beside that
   * @return which fields documents have
   */
  public FieldSample sampleFields(String collection, SampleFieldsOptions more) {
    return sampleFields(collection, more, CallOptions.DEFAULT);
  }

  /**
   * Samples documents to discover their fields.
   *
   * <p>Samples documents from across the collection and returns their fields and types, most
   * frequent first. Object members have paths ({@code address.city}), and array elements a star
   * ({@code tags[*]}).
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#COLLECTION_NOT_FOUND}, or
   * what any call fails with.
   *
   * @param collection the name of the collection
   * @param more what may be given beside that
   * @param options the options of this call
   * @return which fields documents have
   */
  public FieldSample sampleFields(
      String collection, SampleFieldsOptions more, CallOptions options) {
    var ask = new RequestBuilder(Operation.SAMPLE_FIELDS, options);
    ask.path("collection", collection, RequestBuilder.NAME);
    ask.query("sample", more.sample(), null);
    return run(() -> ask.answer(core(), FieldSample.class));
  }

  /**
   * Describes the schema of a collection.
   *
   * @param collection the name of the collection
   * @return a collection's schema and constraints, and their validation state
   */
  public CollectionSchema getSchema(String collection) {
    return getSchema(collection, CallOptions.DEFAULT);
  }

  /**
   * Describes the schema of a collection.
   *
   * <p>Returns the schema, and whether existing documents conform to it.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#COLLECTION_NOT_FOUND},
   * {@link ErrorCode#SCHEMA_NOT_FOUND}, or what any call fails with.
   *
   * @param collection the name of the collection
   * @param options the options of this call
   * @return a collection's schema and constraints, and their validation state
   */
  public CollectionSchema getSchema(String collection, CallOptions options) {
    var ask = new RequestBuilder(Operation.GET_SCHEMA, options);
    ask.path("collection", collection, RequestBuilder.NAME);
    return run(() -> ask.answer(core(), CollectionSchema.class));
  }

  /**
   * Sets the schema of a collection.
   *
   * @param collection the name of the collection
   * @param schema a JSON Schema (2020-12). References resolve only within it, by pointer, {@code
   *     $id} or {@code $anchor}. A {@code default} fills a missing attribute at any depth. Patterns
   *     are ECMA-262; {@code format} is not enforced by default
   * @return a collection's schema and constraints, and their validation state
   */
  public CollectionSchema setSchema(String collection, ObjectNode schema) {
    return setSchema(collection, schema, CallOptions.DEFAULT);
  }

  /**
   * Sets the schema of a collection.
   *
   * @param collection the name of the collection
   * @param schema a JSON Schema (2020-12). References resolve only within it, by pointer, {@code
   *     $id} or {@code $anchor}. A {@code default} fills a missing attribute at any depth. Patterns
   *     are ECMA-262; {@code format} is not enforced by default
   * @param options the options of this call
   * @return a collection's schema and constraints, and their validation state
   */
  public CollectionSchema setSchema(String collection, ObjectNode schema, CallOptions options) {
    return setSchema(collection, schema, SetSchemaOptions.DEFAULT, options);
  }

  /**
   * Sets the schema of a collection.
   *
   * @param collection the name of the collection
   * @param schema a JSON Schema (2020-12). References resolve only within it, by pointer, {@code
   *     $id} or {@code $anchor}. A {@code default} fills a missing attribute at any depth. Patterns
   *     are ECMA-262; {@code format} is not enforced by default
   * @param more what may be given beside that
   * @return a collection's schema and constraints, and their validation state
   */
  public CollectionSchema setSchema(String collection, ObjectNode schema, SetSchemaOptions more) {
    return setSchema(collection, schema, more, CallOptions.DEFAULT);
  }

  /**
   * Sets the schema of a collection.
   *
   * <p>After the response, every write is validated, on every node and route. Existing documents
   * are kept and validated in the background. The schema replaces any previous one.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#COLLECTION_NOT_FOUND},
   * {@link ErrorCode#INDEX_LIMIT}, {@link ErrorCode#COLLECTION_MODEL_MISMATCH}, {@link
   * ErrorCode#REQUIRED_BY_CONSTRAINT}, or what any call fails with.
   *
   * @param collection the name of the collection
   * @param schema a JSON Schema (2020-12). References resolve only within it, by pointer, {@code
   *     $id} or {@code $anchor}. A {@code default} fills a missing attribute at any depth. Patterns
   *     are ECMA-262; {@code format} is not enforced by default
   * @param more what may be given beside that
   * @param options the options of this call
   * @return a collection's schema and constraints, and their validation state
   */
  public CollectionSchema setSchema(
      String collection, ObjectNode schema, SetSchemaOptions more, CallOptions options) {
    var ask = new RequestBuilder(Operation.SET_SCHEMA, options);
    ask.path("collection", collection, RequestBuilder.NAME);
    ask.member("schema", schema, null);
    ask.member("primary_key", more.primaryKey(), null);
    ask.member("checks", more.checks(), null);
    ask.member("generated", more.generated(), null);
    ask.member("foreign_keys", more.foreignKeys(), null);
    return run(() -> ask.answer(core(), CollectionSchema.class));
  }

  /**
   * Drops the schema of a collection.
   *
   * @param collection the name of the collection
   * @return the name
   */
  public String dropSchema(String collection) {
    return dropSchema(collection, CallOptions.DEFAULT);
  }

  /**
   * Drops the schema of a collection.
   *
   * <p>Documents stay as they are.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#COLLECTION_NOT_FOUND},
   * {@link ErrorCode#SCHEMA_NOT_FOUND}, {@link ErrorCode#REQUIRED_BY_CONSTRAINT}, or what any call
   * fails with.
   *
   * @param collection the name of the collection
   * @param options the options of this call
   * @return the name
   */
  public String dropSchema(String collection, CallOptions options) {
    var ask = new RequestBuilder(Operation.DROP_SCHEMA, options);
    ask.path("collection", collection, RequestBuilder.NAME);
    return run(() -> ask.answer(core(), Dropped.class, Dropped::dropped));
  }

  /**
   * Lists the saved queries of a namespace.
   *
   * @return the queries, in the order of their names
   */
  public List<SavedQuery> listSavedQueries() {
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
  public List<SavedQuery> listSavedQueries(CallOptions options) {
    var ask = new RequestBuilder(Operation.LIST_SAVED_QUERIES, options);
    return run(
        () ->
            ask.pages(core(), SavedQueryList.class, SavedQueryList::items, SavedQueryList::cursor));
  }

  /**
   * Creates or replace a saved query.
   *
   * @param name the name of the saved query
   * @param query its text
   * @return a saved query
   */
  public SavedQuery saveQuery(String name, String query) {
    return saveQuery(name, query, CallOptions.DEFAULT);
  }

  /**
   * Creates or replace a saved query.
   *
   * @param name the name of the saved query
   * @param query its text
   * @param options the options of this call
   * @return a saved query
   */
  public SavedQuery saveQuery(String name, String query, CallOptions options) {
    return saveQuery(name, query, SaveQueryOptions.DEFAULT, options);
  }

  /**
   * Creates or replace a saved query.
   *
   * @param name the name of the saved query
   * @param query its text
   * @param more what may be given beside that
   * @return a saved query
   */
  public SavedQuery saveQuery(String name, String query, SaveQueryOptions more) {
    return saveQuery(name, query, more, CallOptions.DEFAULT);
  }

  /**
   * Creates or replace a saved query.
   *
   * <p>It is visible to all readers of the namespace. The query is neither validated nor run.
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
  public SavedQuery saveQuery(
      String name, String query, SaveQueryOptions more, CallOptions options) {
    var ask = new RequestBuilder(Operation.SAVE_QUERY, options);
    ask.path("name", name, RequestBuilder.NAME);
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
  public String dropSavedQuery(String name) {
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
  public String dropSavedQuery(String name, CallOptions options) {
    var ask = new RequestBuilder(Operation.DROP_SAVED_QUERY, options);
    ask.path("name", name, RequestBuilder.NAME);
    return run(() -> ask.answer(core(), Dropped.class, Dropped::dropped));
  }
}
