// Generated from spec/ by `python -m tools.codegen`: do not edit.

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
import java.util.List;

/** What a handle can do with indexes, schemas and saved queries. */
abstract class HandleIndexCalls extends HandleBatchCalls {

  HandleIndexCalls() {}

  /**
   * Lists the indexes of a collection.
   *
   * @return the indexes, in the order of their making
   */
  public List<Index> listIndexes() {
    return listIndexes(CallOptions.DEFAULT);
  }

  /**
   * Lists the indexes of a collection.
   *
   * <p>In the order in which they were made, each with how far it is built.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#COLLECTION_NOT_FOUND}, or
   * what any call fails with.
   *
   * @param options the options of this call
   * @return the indexes, in the order of their making
   */
  public List<Index> listIndexes(CallOptions options) {
    Ask ask = new Ask(Operation.LIST_INDEXES, options.within(namespace()));
    ask.path("collection", name(), Ask.NAME);
    return run(() -> ask.answer(core(), IndexList.class, IndexList::items));
  }

  /**
   * Creates an index, by which queries find documents without reading all of them.
   *
   * @param fields the attributes by which documents are to be found, the first one first
   * @return an index
   */
  public Index createIndex(List<String> fields) {
    return createIndex(fields, CallOptions.DEFAULT);
  }

  /**
   * Creates an index, by which queries find documents without reading all of them.
   *
   * @param fields the attributes by which documents are to be found, the first one first
   * @param options the options of this call
   * @return an index
   */
  public Index createIndex(List<String> fields, CallOptions options) {
    return createIndex(fields, CreateIndexOptions.DEFAULT, options);
  }

  /**
   * Creates an index, by which queries find documents without reading all of them.
   *
   * @param fields the attributes by which documents are to be found, the first one first
   * @param more what may be given beside that
   * @return an index
   */
  public Index createIndex(List<String> fields, CreateIndexOptions more) {
    return createIndex(fields, more, CallOptions.DEFAULT);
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
   * @param fields the attributes by which documents are to be found, the first one first
   * @param more what may be given beside that
   * @param options the options of this call
   * @return an index
   */
  public Index createIndex(List<String> fields, CreateIndexOptions more, CallOptions options) {
    Ask ask = new Ask(Operation.CREATE_INDEX, options.within(namespace()));
    ask.path("collection", name(), Ask.NAME);
    ask.member("fields", fields, null);
    ask.member("name", more.name(), Ask.NAME);
    ask.member("type", more.type(), null);
    ask.member("sparse", more.sparse(), null);
    ask.member("unique", more.unique(), null);
    ask.member("expire_after_s", Ask.seconds(more.expireAfter()), null);
    ask.member("stored", more.stored(), null);
    return run(() -> Provisioning.untilReady(core(), ask, name(), more.waitUntilReady()));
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
   * <p>Answers its fields, and how far it is built.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#COLLECTION_NOT_FOUND},
   * {@link ErrorCode#INDEX_NOT_FOUND}, or what any call fails with.
   *
   * @param index the name of the index
   * @param options the options of this call
   * @return an index
   */
  public Index getIndex(String index, CallOptions options) {
    Ask ask = new Ask(Operation.GET_INDEX, options.within(namespace()));
    ask.path("collection", name(), Ask.NAME);
    ask.path("index", index, Ask.NAME);
    return run(() -> ask.answer(core(), Index.class));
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
   * <p>Queries go on without it. Its space is given back in the background.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#COLLECTION_NOT_FOUND},
   * {@link ErrorCode#INDEX_NOT_FOUND}, or what any call fails with.
   *
   * @param index the name of the index
   * @param options the options of this call
   * @return the name
   */
  public String dropIndex(String index, CallOptions options) {
    Ask ask = new Ask(Operation.DROP_INDEX, options.within(namespace()));
    ask.path("collection", name(), Ask.NAME);
    ask.path("index", index, Ask.NAME);
    return run(() -> ask.answer(core(), Dropped.class, Dropped::dropped));
  }

  /**
   * Compares an index with the documents.
   *
   * @param index the name of the index
   * @return whether an index has what the documents say
   */
  public IndexVerified verifyIndex(String index) {
    return verifyIndex(index, CallOptions.DEFAULT);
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
   * @param index the name of the index
   * @param options the options of this call
   * @return whether an index has what the documents say
   */
  public IndexVerified verifyIndex(String index, CallOptions options) {
    Ask ask = new Ask(Operation.VERIFY_INDEX, options.within(namespace()));
    ask.path("collection", name(), Ask.NAME);
    ask.path("index", index, Ask.NAME);
    return run(() -> ask.answer(core(), IndexVerified.class));
  }

  /**
   * Looks into some documents for the fields that they have.
   *
   * @return which fields documents have
   */
  public FieldSample sampleFields() {
    return sampleFields(CallOptions.DEFAULT);
  }

  /**
   * Looks into some documents for the fields that they have.
   *
   * @param options the options of this call
   * @return which fields documents have
   */
  public FieldSample sampleFields(CallOptions options) {
    return sampleFields(SampleFieldsOptions.DEFAULT, options);
  }

  /**
   * Looks into some documents for the fields that they have.
   *
   * @param more what may be given beside that
   * @return which fields documents have
   */
  public FieldSample sampleFields(SampleFieldsOptions more) {
    return sampleFields(more, CallOptions.DEFAULT);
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
   * @param more what may be given beside that
   * @param options the options of this call
   * @return which fields documents have
   */
  public FieldSample sampleFields(SampleFieldsOptions more, CallOptions options) {
    Ask ask = new Ask(Operation.SAMPLE_FIELDS, options.within(namespace()));
    ask.path("collection", name(), Ask.NAME);
    ask.query("sample", more.sample(), null);
    return run(() -> ask.answer(core(), FieldSample.class));
  }

  /**
   * Describes the schema of a collection.
   *
   * @return what the documents of a collection have to be like, and whether they are
   */
  public CollectionSchema getSchema() {
    return getSchema(CallOptions.DEFAULT);
  }

  /**
   * Describes the schema of a collection.
   *
   * <p>Answers what documents have to be like, and whether those that were there before are so.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#COLLECTION_NOT_FOUND},
   * {@link ErrorCode#SCHEMA_NOT_FOUND}, or what any call fails with.
   *
   * @param options the options of this call
   * @return what the documents of a collection have to be like, and whether they are
   */
  public CollectionSchema getSchema(CallOptions options) {
    Ask ask = new Ask(Operation.GET_SCHEMA, options.within(namespace()));
    ask.path("collection", name(), Ask.NAME);
    return run(() -> ask.answer(core(), CollectionSchema.class));
  }

  /**
   * Says what the documents of a collection have to be like.
   *
   * @param schema a JSON Schema (2020-12). It refers only to its own parts, by pointer, {@code $id}
   *     or {@code $anchor}. A {@code default} of an attribute is written where that is missing, at
   *     any depth. Patterns are those of ECMA-262; {@code format} asserts nothing by default
   * @return what the documents of a collection have to be like, and whether they are
   */
  public CollectionSchema setSchema(ObjectNode schema) {
    return setSchema(schema, CallOptions.DEFAULT);
  }

  /**
   * Says what the documents of a collection have to be like.
   *
   * @param schema a JSON Schema (2020-12). It refers only to its own parts, by pointer, {@code $id}
   *     or {@code $anchor}. A {@code default} of an attribute is written where that is missing, at
   *     any depth. Patterns are those of ECMA-262; {@code format} asserts nothing by default
   * @param options the options of this call
   * @return what the documents of a collection have to be like, and whether they are
   */
  public CollectionSchema setSchema(ObjectNode schema, CallOptions options) {
    return setSchema(schema, SetSchemaOptions.DEFAULT, options);
  }

  /**
   * Says what the documents of a collection have to be like.
   *
   * @param schema a JSON Schema (2020-12). It refers only to its own parts, by pointer, {@code $id}
   *     or {@code $anchor}. A {@code default} of an attribute is written where that is missing, at
   *     any depth. Patterns are those of ECMA-262; {@code format} asserts nothing by default
   * @param more what may be given beside that
   * @return what the documents of a collection have to be like, and whether they are
   */
  public CollectionSchema setSchema(ObjectNode schema, SetSchemaOptions more) {
    return setSchema(schema, more, CallOptions.DEFAULT);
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
   * @param schema a JSON Schema (2020-12). It refers only to its own parts, by pointer, {@code $id}
   *     or {@code $anchor}. A {@code default} of an attribute is written where that is missing, at
   *     any depth. Patterns are those of ECMA-262; {@code format} asserts nothing by default
   * @param more what may be given beside that
   * @param options the options of this call
   * @return what the documents of a collection have to be like, and whether they are
   */
  public CollectionSchema setSchema(ObjectNode schema, SetSchemaOptions more, CallOptions options) {
    Ask ask = new Ask(Operation.SET_SCHEMA, options.within(namespace()));
    ask.path("collection", name(), Ask.NAME);
    ask.member("schema", schema, null);
    ask.member("primary_key", more.primaryKey(), null);
    ask.member("checks", more.checks(), null);
    ask.member("generated", more.generated(), null);
    return run(() -> ask.answer(core(), CollectionSchema.class));
  }

  /**
   * Lets the documents of a collection be as they like.
   *
   * @return the name
   */
  public String dropSchema() {
    return dropSchema(CallOptions.DEFAULT);
  }

  /**
   * Lets the documents of a collection be as they like.
   *
   * <p>Documents stay as they are.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#COLLECTION_NOT_FOUND},
   * {@link ErrorCode#SCHEMA_NOT_FOUND}, or what any call fails with.
   *
   * @param options the options of this call
   * @return the name
   */
  public String dropSchema(CallOptions options) {
    Ask ask = new Ask(Operation.DROP_SCHEMA, options.within(namespace()));
    ask.path("collection", name(), Ask.NAME);
    return run(() -> ask.answer(core(), Dropped.class, Dropped::dropped));
  }
}
