package dev.themisdb.client;

import dev.themisdb.client.core.ChangeReader;
import dev.themisdb.client.core.CollectionFlows;
import dev.themisdb.client.core.StandaloneFlows;
import dev.themisdb.client.generated.GraphPath;
import dev.themisdb.client.generated.Index;
import dev.themisdb.client.generated.SeriesFound;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A collection whose documents are maps, records or other classes that Jackson supports.
 * Thread-safe.
 *
 * <p>Reads give a map the entries {@code _key} and {@code _rev}, and fill these fields of a class
 * that declares them. They are never stored. A missing collection is empty, and the first write
 * creates it.
 *
 * <p>Filters, updates and patches encode each value as its field does, and reject unknown fields
 * and values that the type cannot read. A put of a class keeps the stored attributes that it does
 * not declare.
 *
 * @param <T> the document type
 */
public final class DocumentCollection<T> implements CollectionHandle {

  final CollectionFlows<T> flows;
  private final FlowRunner runner;

  DocumentCollection(CollectionFlows<T> flows, FlowRunner runner) {
    this.flows = flows;
    this.runner = runner;
  }

  /**
   * Returns the name.
   *
   * @return the collection's name
   */
  public String name() {
    return flows.name();
  }

  /**
   * Reads a document.
   *
   * @param key a string, a UUID or an integer
   * @return the document, or empty if it is missing
   */
  public Optional<T> get(Object key) {
    return get(key, ReadOptions.DEFAULT);
  }

  /**
   * Reads a document, with options.
   *
   * @param key a string, a UUID or an integer
   * @param options the options
   * @return the document, or empty if it is missing
   */
  public Optional<T> get(Object key, ReadOptions options) {
    return runner.run(() -> flows.get(key, options));
  }

  /**
   * Reads several documents.
   *
   * @param keys strings, UUIDs or integers
   * @return one entry for each key, in order
   */
  public List<Optional<T>> getMany(Collection<?> keys) {
    return getMany(keys, ReadOptions.DEFAULT);
  }

  /**
   * Reads several documents, with options.
   *
   * @param keys strings, UUIDs or integers
   * @param options the options
   * @return one entry for each key, in order
   */
  public List<Optional<T>> getMany(Collection<?> keys, ReadOptions options) {
    return runner.run(() -> flows.getMany(keys, options));
  }

  /**
   * Reads a stored document with its version.
   *
   * @param key a string, a UUID or an integer
   * @return the entity, or empty if it is missing
   */
  @Override
  public Optional<Entity> getEntity(Object key) {
    return getEntity(key, ReadOptions.DEFAULT);
  }

  /**
   * Reads a stored document with its version, with options.
   *
   * @param key a string, a UUID or an integer
   * @param options the options
   * @return the entity, or empty if it is missing
   */
  public Optional<Entity> getEntity(Object key, ReadOptions options) {
    return runner.run(() -> flows.standalone("getEntity").getEntity(key, options));
  }

  /**
   * Reads a stored document with its version, unless that version is among those given.
   *
   * @param key a string, a UUID or an integer
   * @param versions the versions that the caller already has
   * @return changed, not modified, or missing
   */
  @Override
  public ConditionalRead getEntityIfNoneMatch(Object key, VersionMatch versions) {
    return getEntityIfNoneMatch(key, versions, ReadOptions.DEFAULT);
  }

  /**
   * Reads a stored document unless its version is among those given, with options.
   *
   * @param key a string, a UUID or an integer
   * @param versions the versions that the caller already has
   * @param options the options
   * @return changed, not modified, or missing
   */
  public ConditionalRead getEntityIfNoneMatch(
      Object key, VersionMatch versions, ReadOptions options) {
    return runner.run(
        () ->
            flows.standalone("getEntityIfNoneMatch").getEntityIfNoneMatch(key, versions, options));
  }

  /**
   * Creates a document. Its key is its {@code _key}, its primary key or a new UUID. Fails with
   * {@code DuplicateKeyException} if the key exists.
   *
   * @param document the document
   * @return the key and the revision
   */
  public DocumentWrite insert(T document) {
    return insert(document, WriteOptions.DEFAULT);
  }

  /**
   * Creates a document, with options.
   *
   * @param document the document
   * @param options the options
   * @return the key and the revision
   */
  public DocumentWrite insert(T document, WriteOptions options) {
    return runner.run(() -> flows.insert(document, options));
  }

  /**
   * Creates a document as {@code insert} does, and returns it.
   *
   * @param document the document
   * @return the stored document, with its key, defaults and generated values
   */
  public T insertAndGet(T document) {
    return insertAndGet(document, WriteOptions.DEFAULT);
  }

  /**
   * Creates a document and returns it, with options.
   *
   * @param document the document
   * @param options the options
   * @return the stored document, with its key, defaults and generated values
   */
  public T insertAndGet(T document, WriteOptions options) {
    return runner.run(() -> flows.insertAndGet(document, options));
  }

  /**
   * Creates a document, or replaces what the type declares of it. Its own {@code _key} and {@code
   * _rev} have no effect; {@link WriteOptions#ifVersion(String)} makes the write conditional.
   *
   * @param key a string, a UUID or an integer
   * @param document the document
   * @return the key and the revision
   */
  public DocumentWrite put(Object key, T document) {
    return put(key, document, WriteOptions.DEFAULT);
  }

  /**
   * Creates or replaces a document, with options.
   *
   * @param key a string, a UUID or an integer
   * @param document the document
   * @param options the options
   * @return the key and the revision
   */
  public DocumentWrite put(Object key, T document, WriteOptions options) {
    return runner.run(() -> flows.put(key, document, options));
  }

  /**
   * Creates or replaces any number of documents. Their keys are chosen as by {@code insert}.
   * Outside a transaction this is not atomic: {@code PutManyException} lists the documents that the
   * server rejected.
   *
   * @param documents the documents
   * @return the number written
   */
  public long putMany(Iterable<? extends T> documents) {
    return putMany(documents, CallOptions.DEFAULT);
  }

  /**
   * Creates or replaces any number of documents, with options.
   *
   * @param documents the documents
   * @param options the options
   * @return the number written
   */
  public long putMany(Iterable<? extends T> documents, CallOptions options) {
    return runner.run(() -> flows.putMany(documents, options));
  }

  /**
   * Applies a JSON Merge Patch. Fails with {@code EntityNotFoundException} if the document is
   * missing.
   *
   * @param key a string, a UUID or an integer
   * @param changes the new values by field; null removes one
   * @return the key and the revision
   */
  public DocumentWrite patch(Object key, Map<String, ?> changes) {
    return patch(key, changes, WriteOptions.DEFAULT);
  }

  /**
   * Applies a JSON Merge Patch, with options.
   *
   * @param key a string, a UUID or an integer
   * @param changes the new values by field; null removes one
   * @param options the options
   * @return the key and the revision
   */
  public DocumentWrite patch(Object key, Map<String, ?> changes, WriteOptions options) {
    return runner.run(() -> flows.patch(key, changes, options));
  }

  /**
   * Updates a document atomically. Fails with {@code EntityNotFoundException} if it is missing.
   *
   * @param key a string, a UUID or an integer
   * @param update the changes
   * @return the new document
   */
  public T update(Object key, Update update) {
    return update(key, update, UpdateOptions.DEFAULT);
  }

  /**
   * Updates a document atomically, with options.
   *
   * @param key a string, a UUID or an integer
   * @param update the changes
   * @param options the options
   * @return the new document
   */
  public T update(Object key, Update update, UpdateOptions options) {
    return runner.run(() -> flows.update(key, update.toWire(), options.upsert, options.write));
  }

  /**
   * Deletes a document.
   *
   * @param key a string, a UUID or an integer
   * @return whether it existed
   */
  public boolean delete(Object key) {
    return delete(key, WriteOptions.DEFAULT);
  }

  /**
   * Deletes a document, with options.
   *
   * @param key a string, a UUID or an integer
   * @param options the options
   * @return whether it existed
   */
  public boolean delete(Object key, WriteOptions options) {
    return runner.run(() -> flows.delete(key, options));
  }

  /**
   * Deletes documents by key. For a filter, use {@code deleteWhere}.
   *
   * @param keys strings, UUIDs or integers
   * @return the number that existed
   */
  public long deleteMany(Collection<?> keys) {
    return deleteMany(keys, CallOptions.DEFAULT);
  }

  /**
   * Deletes documents by key, with options.
   *
   * @param keys strings, UUIDs or integers
   * @param options the options
   * @return the number that existed
   */
  public long deleteMany(Collection<?> keys, CallOptions options) {
    return runner.run(() -> flows.deleteMany(keys, options));
  }

  /**
   * Finds documents. An empty filter matches all.
   *
   * @param filter the condition; see {@link Filters}
   * @return the matches, and the cursor of the next page
   */
  public DocumentPage<T> find(Map<String, ?> filter) {
    return find(filter, FindOptions.DEFAULT);
  }

  /**
   * Finds documents, with options.
   *
   * @param filter the condition; see {@link Filters}
   * @param options the options
   * @return the matches, and the cursor of the next page
   */
  public DocumentPage<T> find(Map<String, ?> filter, FindOptions options) {
    return runner.run(() -> flows.documents().find(filter, options));
  }

  /**
   * Finds the first match.
   *
   * @param filter the condition; see {@link Filters}
   * @return the document, or empty if none matches
   */
  public Optional<T> findOne(Map<String, ?> filter) {
    return findOne(filter, FindOptions.DEFAULT);
  }

  /**
   * Finds the first match, with options.
   *
   * @param filter the condition; see {@link Filters}
   * @param options the options
   * @return the document, or empty if none matches
   */
  public Optional<T> findOne(Map<String, ?> filter, FindOptions options) {
    return runner.run(() -> flows.documents().findOne(filter, options));
  }

  /**
   * Counts all documents.
   *
   * @return their number
   */
  public long count() {
    return count(Map.of());
  }

  /**
   * Counts the matches.
   *
   * @param filter the condition; see {@link Filters}
   * @return their number
   */
  public long count(Map<String, ?> filter) {
    return count(filter, ReadOptions.DEFAULT);
  }

  /**
   * Counts the matches, with options.
   *
   * @param filter the condition; see {@link Filters}
   * @param options the options
   * @return their number
   */
  public long count(Map<String, ?> filter, ReadOptions options) {
    return runner.run(() -> flows.documents().count(filter, options));
  }

  /**
   * Reads all documents lazily.
   *
   * @return an iterator, which must be closed or exhausted
   */
  public RowIterator<T> iterate() {
    return iterate(Map.of());
  }

  /**
   * Reads any number of matches lazily.
   *
   * @param filter the condition; see {@link Filters}
   * @return an iterator, which must be closed or exhausted
   */
  public RowIterator<T> iterate(Map<String, ?> filter) {
    return iterate(filter, FindOptions.DEFAULT);
  }

  /**
   * Reads any number of matches lazily, with options. The timeout is that of each page.
   *
   * @param filter the condition; see {@link Filters}
   * @param options the options
   * @return an iterator, which must be closed or exhausted
   */
  public RowIterator<T> iterate(Map<String, ?> filter, FindOptions options) {
    var rows = flows.standalone("iterate").iterate(filter, options);
    return new RowIterator<>(rows, runner::run);
  }

  /**
   * Updates all matches. The filter must not be empty.
   *
   * @param filter the condition; see {@link Filters}
   * @param update the changes
   * @return their number
   */
  public long updateWhere(Map<String, ?> filter, Update update) {
    return updateWhere(filter, update, CallOptions.DEFAULT);
  }

  /**
   * Updates all matches, with options.
   *
   * @param filter the condition; see {@link Filters}
   * @param update the changes
   * @param options the options
   * @return their number
   */
  public long updateWhere(Map<String, ?> filter, Update update, CallOptions options) {
    return runner.run(() -> flows.documents().writeWhere(filter, update.toWire(), options));
  }

  /**
   * Deletes all matches. The filter must not be empty.
   *
   * @param filter the condition; see {@link Filters}
   * @return their number
   */
  public long deleteWhere(Map<String, ?> filter) {
    return deleteWhere(filter, CallOptions.DEFAULT);
  }

  /**
   * Deletes all matches, with options.
   *
   * @param filter the condition; see {@link Filters}
   * @param options the options
   * @return their number
   */
  public long deleteWhere(Map<String, ?> filter, CallOptions options) {
    return runner.run(() -> flows.documents().writeWhere(filter, null, options));
  }

  /**
   * Removes all documents at once, and keeps the schema and the indexes.
   *
   * @return the collection, with the id of the write
   */
  public dev.themisdb.client.generated.Collection truncate() {
    return truncate(TruncateCollectionOptions.DEFAULT, CallOptions.DEFAULT);
  }

  /**
   * Removes all documents at once, with options.
   *
   * @param arguments the optional arguments
   * @param options the call options
   * @return the collection, with the id of the write
   */
  public dev.themisdb.client.generated.Collection truncate(
      TruncateCollectionOptions arguments, CallOptions options) {
    return runner.run(() -> flows.standalone("truncate").truncate(arguments, options));
  }

  /**
   * Renames the collection. This object keeps the old name.
   *
   * @param newName its new name, in the same namespace
   * @return the collection under its new name, with the same type
   */
  public DocumentCollection<T> rename(String newName) {
    return rename(newName, CallOptions.DEFAULT);
  }

  /**
   * Renames the collection, with options.
   *
   * @param newName its new name, in the same namespace
   * @param options the options
   * @return the collection under its new name, with the same type
   */
  public DocumentCollection<T> rename(String newName, CallOptions options) {
    return runner.run(
        () ->
            flows
                .standalone("rename")
                .rename(newName, options)
                .map(renamed -> new DocumentCollection<>(renamed, runner)));
  }

  /**
   * Opens a change feed. It starts now.
   *
   * @return the feed, which must be closed
   */
  public DocumentFeed<T> changes() {
    return changes(ChangeFeedOptions.DEFAULT);
  }

  /**
   * Opens a change feed, with options.
   *
   * @param options the options
   * @return the feed, which must be closed
   */
  public DocumentFeed<T> changes(ChangeFeedOptions options) {
    StandaloneFlows<T> standalone = flows.standalone("changes");
    ChangeFeedOptions stored = options.withFilter(standalone.feedFilter(options));
    var reader = new ChangeReader(runner.core, List.of(name()), stored);
    return new DocumentFeed<>(new ChangeFeed(runner, reader), standalone::decode);
  }

  /**
   * Creates an index unless it exists. It returns when the index is usable, and creates a missing
   * collection with the model {@code document}.
   *
   * @param fields the paths of the fields
   * @return the index
   */
  public Index createIndex(List<String> fields) {
    return createIndex(fields, CreateIndexOptions.DEFAULT);
  }

  /**
   * Creates an index unless it exists, with options.
   *
   * @param fields the paths of the fields
   * @param options the options
   * @return the index
   */
  public Index createIndex(List<String> fields, CreateIndexOptions options) {
    return createIndex(fields, options, CallOptions.DEFAULT);
  }

  /**
   * Creates an index unless it exists, with call options.
   *
   * @param fields the paths of the fields
   * @param options the options
   * @param call the call options, such as a timeout
   * @return the index
   */
  public Index createIndex(List<String> fields, CreateIndexOptions options, CallOptions call) {
    return runner.run(
        () -> flows.with(call).standalone("createIndex").createIndex(fields, options));
  }

  /**
   * Searches for what a user typed, in the fields of the full-text index or the schema. It
   * tolerates typos, and completes the last word.
   *
   * @param query words, quoted phrases and {@code -excluded} words; blank for all documents
   * @return the first page of the best matches
   */
  public SearchResult<T> search(String query) {
    return search(query, SearchOptions.DEFAULT);
  }

  /**
   * Searches for what a user typed, with options.
   *
   * @param query words, quoted phrases and {@code -excluded} words; blank for all documents
   * @param options the options
   * @return one page of the best matches
   */
  public SearchResult<T> search(String query, SearchOptions options) {
    return search(query, options, ReadOptions.DEFAULT);
  }

  /**
   * Searches for what a user typed, with call options.
   *
   * @param query words, quoted phrases and {@code -excluded} words; blank for all documents
   * @param options the options
   * @param call the call options, such as a timeout
   * @return one page of the best matches
   */
  public SearchResult<T> search(String query, SearchOptions options, ReadOptions call) {
    return runner.run(() -> flows.with(call).standalone("search").search(query, options));
  }

  /**
   * Finds the matches that are nearest to a vector. An empty filter matches all.
   *
   * @param embedding the query vector
   * @param filter the condition; see {@link Filters}
   * @return the nearest first
   */
  public List<DocumentMatch<T>> vectorSearch(float[] embedding, Map<String, ?> filter) {
    return vectorSearch(embedding, filter, VectorSearchOptions.DEFAULT);
  }

  /**
   * Finds the matches that are nearest to a vector, with options.
   *
   * @param embedding the query vector
   * @param filter the condition; see {@link Filters}
   * @param options the options
   * @return the nearest first
   */
  public List<DocumentMatch<T>> vectorSearch(
      float[] embedding, Map<String, ?> filter, VectorSearchOptions options) {
    return vectorSearch(embedding, filter, options, ReadOptions.DEFAULT);
  }

  /**
   * Finds the matches that are nearest to a vector, with call options.
   *
   * @param embedding the query vector
   * @param filter the condition; see {@link Filters}
   * @param options the options
   * @param call the call options, such as a timeout
   * @return the nearest first
   */
  public List<DocumentMatch<T>> vectorSearch(
      float[] embedding, Map<String, ?> filter, VectorSearchOptions options, ReadOptions call) {
    return runner.run(
        () -> flows.with(call).standalone("vectorSearch").vectorSearch(embedding, filter, options));
  }

  /**
   * Follows the edges of this collection.
   *
   * @param start the ID of a vertex, such as {@code users/ida}
   * @return the IDs of the vertices reached
   */
  public List<String> graphTraverse(String start) {
    return graphTraverse(start, GraphTraverseOptions.DEFAULT);
  }

  /**
   * Follows the edges of this collection, with options.
   *
   * @param start the ID of a vertex, such as {@code users/ida}
   * @param options the options
   * @return the IDs of the vertices reached
   */
  public List<String> graphTraverse(String start, GraphTraverseOptions options) {
    return graphTraverse(start, options, ReadOptions.DEFAULT);
  }

  /**
   * Follows the edges of this collection, with call options.
   *
   * @param start the ID of a vertex, such as {@code users/ida}
   * @param options the options
   * @param call the call options, such as a timeout
   * @return the IDs of the vertices reached
   */
  public List<String> graphTraverse(String start, GraphTraverseOptions options, ReadOptions call) {
    return runner.run(
        () -> flows.with(call).standalone("graphTraverse").graphTraverse(start, options));
  }

  /**
   * Finds shortest paths along the edges of this collection.
   *
   * @param start the ID of a vertex, such as {@code users/ida}
   * @param end the ID of the last vertex
   * @return the shortest first
   */
  public List<GraphPath> graphPaths(String start, String end) {
    return graphPaths(start, end, GraphPathsOptions.DEFAULT);
  }

  /**
   * Finds shortest paths along the edges of this collection, with options.
   *
   * @param start the ID of a vertex, such as {@code users/ida}
   * @param end the ID of the last vertex
   * @param options the options
   * @return the shortest first
   */
  public List<GraphPath> graphPaths(String start, String end, GraphPathsOptions options) {
    return graphPaths(start, end, options, ReadOptions.DEFAULT);
  }

  /**
   * Finds shortest paths along the edges of this collection, with call options.
   *
   * @param start the ID of a vertex, such as {@code users/ida}
   * @param end the ID of the last vertex
   * @param options the options
   * @param call the call options, such as a timeout
   * @return the shortest first
   */
  public List<GraphPath> graphPaths(
      String start, String end, GraphPathsOptions options, ReadOptions call) {
    return runner.run(
        () -> flows.with(call).standalone("graphPaths").graphPaths(start, end, options));
  }

  /**
   * Appends points to a time series.
   *
   * @param tags the tags that identify the series
   * @param points each with a {@code time} and its values
   * @return their number
   */
  public long appendPoints(Map<String, String> tags, List<? extends Map<String, ?>> points) {
    return appendPoints(tags, points, CallOptions.DEFAULT);
  }

  /**
   * Appends points to a time series, with options.
   *
   * @param tags the tags that identify the series
   * @param points each with a {@code time} and its values
   * @param options the options
   * @return their number
   */
  public long appendPoints(
      Map<String, String> tags, List<? extends Map<String, ?>> points, CallOptions options) {
    return runner.run(() -> flows.standalone("appendPoints").appendPoints(tags, points, options));
  }

  /**
   * Reads the points of time series.
   *
   * @return the series
   */
  public List<SeriesFound> queryPoints() {
    return queryPoints(QueryPointsOptions.DEFAULT);
  }

  /**
   * Reads the points of time series, with options.
   *
   * @param options the options
   * @return the series
   */
  public List<SeriesFound> queryPoints(QueryPointsOptions options) {
    return queryPoints(options, ReadOptions.DEFAULT);
  }

  /**
   * Reads the points of time series, with call options.
   *
   * @param options the options
   * @param call the call options, such as a timeout
   * @return the series
   */
  public List<SeriesFound> queryPoints(QueryPointsOptions options, ReadOptions call) {
    return runner.run(() -> flows.with(call).standalone("queryPoints").queryPoints(options));
  }
}
