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
import java.util.List;

/** The handle's methods for indexes, schemas and saved queries. */
abstract class HandleIndexCalls extends HandleBatchCalls {

  HandleIndexCalls() {}

  /**
   * Lists the indexes of a collection.
   *
   * @return the indexes, in creation order
   */
  public List<Index> listIndexes() {
    return listIndexes(CallOptions.DEFAULT);
  }

  /**
   * Lists the indexes of a collection.
   *
   * <p>In creation order, with their build progress.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#COLLECTION_NOT_FOUND}, or
   * an error common to all calls.
   *
   * @param options the call options
   * @return the indexes, in creation order
   */
  public List<Index> listIndexes(CallOptions options) {
    var request = new RequestBuilder(Operation.LIST_INDEXES, options.within(namespace()));
    request.path("collection", name(), RequestBuilder.NAME);
    return run(() -> request.send(core(), IndexList.class, IndexList::items));
  }

  /**
   * Creates an index.
   *
   * @param fields the indexed attributes and expressions, in order
   * @return an index
   */
  public Index createIndex(List<String> fields) {
    return createIndex(fields, CallOptions.DEFAULT);
  }

  /**
   * Creates an index.
   *
   * @param fields the indexed attributes and expressions, in order
   * @param options the call options
   * @return an index
   */
  public Index createIndex(List<String> fields, CallOptions options) {
    return createIndex(fields, CreateIndexOptions.DEFAULT, options);
  }

  /**
   * Creates an index.
   *
   * @param fields the indexed attributes and expressions, in order
   * @param arguments the optional arguments
   * @return an index
   */
  public Index createIndex(List<String> fields, CreateIndexOptions arguments) {
    return createIndex(fields, arguments, CallOptions.DEFAULT);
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
   * {@link ErrorCode#INDEX_EXISTS}, {@link ErrorCode#INDEX_LIMIT}, {@link
   * ErrorCode#SCHEMA_CHANGE_CONFLICT}, or an error common to all calls.
   *
   * @param fields the indexed attributes and expressions, in order
   * @param arguments the optional arguments
   * @param options the call options
   * @return an index
   */
  public Index createIndex(List<String> fields, CreateIndexOptions arguments, CallOptions options) {
    var request = new RequestBuilder(Operation.CREATE_INDEX, options.within(namespace()));
    request.path("collection", name(), RequestBuilder.NAME);
    request.member("fields", fields, null);
    request.member("name", arguments.name(), RequestBuilder.NAME);
    request.member("type", arguments.type(), null);
    request.member("sparse", arguments.sparse(), null);
    request.member("unique", arguments.unique(), null);
    request.member("expire_after_s", RequestBuilder.seconds(arguments.expireAfter()), null);
    request.member("stored", arguments.stored(), null);
    request.member("dimensions", arguments.dimensions(), null);
    request.member("analyzer", arguments.analyzer(), null);
    request.member("scope", arguments.scope(), null);
    request.member("where", arguments.where(), null);
    request.member(
        "expressions", Provisioning.hasExpressions(arguments.expressions(), fields), null);
    return run(() -> Provisioning.untilReady(core(), request, name(), arguments.waitUntilReady()));
  }

  /**
   * Describes an index.
   *
   * @param index the name of the index
   * @return an index
   */
  public Index getIndex(String index) {
    return getIndex(index, CallOptions.DEFAULT);
  }

  /**
   * Describes an index.
   *
   * <p>Returns its fields and build progress.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#COLLECTION_NOT_FOUND},
   * {@link ErrorCode#INDEX_NOT_FOUND}, or an error common to all calls.
   *
   * @param index the name of the index
   * @param options the call options
   * @return an index
   */
  public Index getIndex(String index, CallOptions options) {
    var request = new RequestBuilder(Operation.GET_INDEX, options.within(namespace()));
    request.path("collection", name(), RequestBuilder.NAME);
    request.path("index", index, RequestBuilder.NAME);
    return run(() -> request.send(core(), Index.class));
  }

  /**
   * Drops an index.
   *
   * @param index the name of the index
   * @return the name
   */
  public String dropIndex(String index) {
    return dropIndex(index, CallOptions.DEFAULT);
  }

  /**
   * Drops an index.
   *
   * <p>Queries continue without it. Its disk space is reclaimed in the background.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#COLLECTION_NOT_FOUND},
   * {@link ErrorCode#INDEX_NOT_FOUND}, {@link ErrorCode#REQUIRED_BY_CONSTRAINT}, {@link
   * ErrorCode#SCHEMA_CHANGE_CONFLICT}, or an error common to all calls.
   *
   * @param index the name of the index
   * @param options the call options
   * @return the name
   */
  public String dropIndex(String index, CallOptions options) {
    var request = new RequestBuilder(Operation.DROP_INDEX, options.within(namespace()));
    request.path("collection", name(), RequestBuilder.NAME);
    request.path("index", index, RequestBuilder.NAME);
    return run(() -> request.send(core(), Dropped.class, Dropped::dropped));
  }

  /**
   * Verifys an index against the documents.
   *
   * @param index the name of the index
   * @return the result of verifying an index against the documents
   */
  public IndexVerified verifyIndex(String index) {
    return verifyIndex(index, CallOptions.DEFAULT);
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
   * {@link ErrorCode#INDEX_NOT_FOUND}, or an error common to all calls.
   *
   * @param index the name of the index
   * @param options the call options
   * @return the result of verifying an index against the documents
   */
  public IndexVerified verifyIndex(String index, CallOptions options) {
    var request = new RequestBuilder(Operation.VERIFY_INDEX, options.within(namespace()));
    request.path("collection", name(), RequestBuilder.NAME);
    request.path("index", index, RequestBuilder.NAME);
    return run(() -> request.send(core(), IndexVerified.class));
  }

  /**
   * Samples documents to discover their fields.
   *
   * @return which fields documents have
   */
  public FieldSample sampleFields() {
    return sampleFields(CallOptions.DEFAULT);
  }

  /**
   * Samples documents to discover their fields.
   *
   * @param options the call options
   * @return which fields documents have
   */
  public FieldSample sampleFields(CallOptions options) {
    return sampleFields(SampleFieldsOptions.DEFAULT, options);
  }

  /**
   * Samples documents to discover their fields.
   *
   * @param arguments the optional arguments
   * @return which fields documents have
   */
  public FieldSample sampleFields(SampleFieldsOptions arguments) {
    return sampleFields(arguments, CallOptions.DEFAULT);
  }

  /**
   * Samples documents to discover their fields.
   *
   * <p>Samples documents from across the collection and returns their fields and types, most
   * frequent first. Object members have paths ({@code address.city}), and array elements a star
   * ({@code tags[*]}).
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#COLLECTION_NOT_FOUND}, or
   * an error common to all calls.
   *
   * @param arguments the optional arguments
   * @param options the call options
   * @return which fields documents have
   */
  public FieldSample sampleFields(SampleFieldsOptions arguments, CallOptions options) {
    var request = new RequestBuilder(Operation.SAMPLE_FIELDS, options.within(namespace()));
    request.path("collection", name(), RequestBuilder.NAME);
    request.query("sample", arguments.sample(), null);
    return run(() -> request.send(core(), FieldSample.class));
  }

  /**
   * Describes the schema of a collection.
   *
   * @return a collection's schema and constraints, and their validation state
   */
  public CollectionSchema getSchema() {
    return getSchema(CallOptions.DEFAULT);
  }

  /**
   * Describes the schema of a collection.
   *
   * <p>Returns the schema, and whether existing documents conform to it.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#COLLECTION_NOT_FOUND},
   * {@link ErrorCode#SCHEMA_NOT_FOUND}, or an error common to all calls.
   *
   * @param options the call options
   * @return a collection's schema and constraints, and their validation state
   */
  public CollectionSchema getSchema(CallOptions options) {
    var request = new RequestBuilder(Operation.GET_SCHEMA, options.within(namespace()));
    request.path("collection", name(), RequestBuilder.NAME);
    return run(() -> request.send(core(), CollectionSchema.class));
  }

  /**
   * Sets the schema of a collection.
   *
   * @param schema a JSON Schema (2020-12). References resolve only within it, by pointer, {@code
   *     $id} or {@code $anchor}. A {@code default} fills a missing attribute at any depth. Patterns
   *     are ECMA-262; {@code format} is not enforced by default
   * @return a collection's schema and constraints, and their validation state
   */
  public CollectionSchema setSchema(ObjectNode schema) {
    return setSchema(schema, CallOptions.DEFAULT);
  }

  /**
   * Sets the schema of a collection.
   *
   * @param schema a JSON Schema (2020-12). References resolve only within it, by pointer, {@code
   *     $id} or {@code $anchor}. A {@code default} fills a missing attribute at any depth. Patterns
   *     are ECMA-262; {@code format} is not enforced by default
   * @param options the call options
   * @return a collection's schema and constraints, and their validation state
   */
  public CollectionSchema setSchema(ObjectNode schema, CallOptions options) {
    return setSchema(schema, SetSchemaOptions.DEFAULT, options);
  }

  /**
   * Sets the schema of a collection.
   *
   * @param schema a JSON Schema (2020-12). References resolve only within it, by pointer, {@code
   *     $id} or {@code $anchor}. A {@code default} fills a missing attribute at any depth. Patterns
   *     are ECMA-262; {@code format} is not enforced by default
   * @param arguments the optional arguments
   * @return a collection's schema and constraints, and their validation state
   */
  public CollectionSchema setSchema(ObjectNode schema, SetSchemaOptions arguments) {
    return setSchema(schema, arguments, CallOptions.DEFAULT);
  }

  /**
   * Sets the schema of a collection.
   *
   * <p>After the response, every write is validated, on every node and route. Existing documents
   * are kept and validated in the background. The schema replaces any previous one.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#COLLECTION_NOT_FOUND},
   * {@link ErrorCode#INDEX_LIMIT}, {@link ErrorCode#COLLECTION_MODEL_MISMATCH}, {@link
   * ErrorCode#REQUIRED_BY_CONSTRAINT}, {@link ErrorCode#SCHEMA_CHANGE_CONFLICT}, or an error common
   * to all calls.
   *
   * @param schema a JSON Schema (2020-12). References resolve only within it, by pointer, {@code
   *     $id} or {@code $anchor}. A {@code default} fills a missing attribute at any depth. Patterns
   *     are ECMA-262; {@code format} is not enforced by default
   * @param arguments the optional arguments
   * @param options the call options
   * @return a collection's schema and constraints, and their validation state
   */
  public CollectionSchema setSchema(
      ObjectNode schema, SetSchemaOptions arguments, CallOptions options) {
    var request = new RequestBuilder(Operation.SET_SCHEMA, options.within(namespace()));
    request.path("collection", name(), RequestBuilder.NAME);
    request.member("schema", schema, null);
    request.member("primary_key", arguments.primaryKey(), null);
    request.member("checks", arguments.checks(), null);
    request.member("generated", arguments.generated(), null);
    request.member("foreign_keys", arguments.foreignKeys(), null);
    request.member("primary_key_index", arguments.primaryKeyIndex(), null);
    return run(() -> request.send(core(), CollectionSchema.class));
  }

  /**
   * Drops the schema of a collection.
   *
   * @return the name
   */
  public String dropSchema() {
    return dropSchema(CallOptions.DEFAULT);
  }

  /**
   * Drops the schema of a collection.
   *
   * <p>Documents stay as they are.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#COLLECTION_NOT_FOUND},
   * {@link ErrorCode#SCHEMA_NOT_FOUND}, {@link ErrorCode#REQUIRED_BY_CONSTRAINT}, {@link
   * ErrorCode#SCHEMA_CHANGE_CONFLICT}, or an error common to all calls.
   *
   * @param options the call options
   * @return the name
   */
  public String dropSchema(CallOptions options) {
    var request = new RequestBuilder(Operation.DROP_SCHEMA, options.within(namespace()));
    request.path("collection", name(), RequestBuilder.NAME);
    return run(() -> request.send(core(), Dropped.class, Dropped::dropped));
  }
}
