package dev.themisdb.client;

import dev.themisdb.client.core.BatchAddressing;
import dev.themisdb.client.core.BatchFlows;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/** What a handle does with many entities, and with points, in few requests. */
abstract class HandleBatchCalls extends HandleUuidCalls {

  HandleBatchCalls() {}

  /**
   * Reads many documents.
   *
   * @param keys names or uuids, as text or as {@code UUID}
   * @return the documents in the order asked
   */
  public BatchGetResult batchGet(Collection<?> keys) {
    return batchGet(keys, ReadOptions.DEFAULT);
  }

  /**
   * Reads many documents.
   *
   * @param keys names or uuids, as text or as {@code UUID}
   * @param options the options of this call
   * @return the documents in the order asked
   */
  public BatchGetResult batchGet(Collection<?> keys, ReadOptions options) {
    ReadOptions here = options.within(namespace());
    List<CharSequence> items = BatchAddressing.keys(keys);
    CharSequence key = items.isEmpty() ? null : items.get(0);
    return run(
        () ->
            ref()
                .run(
                    core(),
                    key,
                    model ->
                        BatchFlows.get(core(), new BatchAddressing(model, name()), items, here)));
  }

  /**
   * Creates or replaces many documents. No item's failure is thrown.
   *
   * @param entries keys and their documents
   * @return what became of each
   */
  public BatchResult<WriteResult> batchPut(Collection<PutEntry> entries) {
    return batchPut(entries, CallOptions.DEFAULT);
  }

  /**
   * Creates or replaces many documents. No item's failure is thrown.
   *
   * @param entries keys and their documents
   * @param options the options of this call
   * @return what became of each
   */
  public BatchResult<WriteResult> batchPut(Collection<PutEntry> entries, CallOptions options) {
    CallOptions here = options.within(namespace());
    List<PutEntry> items = List.copyOf(entries);
    CharSequence key = items.isEmpty() ? null : items.get(0).name();
    return run(
        () ->
            ref()
                .run(
                    core(),
                    key,
                    model ->
                        BatchFlows.put(core(), new BatchAddressing(model, name()), items, here)));
  }

  /**
   * Creates or replaces many documents. No item's failure is thrown.
   *
   * @param documents documents by key
   * @return what became of each
   */
  public BatchResult<WriteResult> batchPut(Map<?, ?> documents) {
    return batchPut(BatchEntries.of(documents));
  }

  /**
   * Deletes many documents.
   *
   * @param entries their keys
   * @return what became of each
   */
  public BatchResult<WriteResult> batchDelete(Collection<DeleteEntry> entries) {
    return batchDelete(entries, CallOptions.DEFAULT);
  }

  /**
   * Deletes many documents.
   *
   * @param entries their keys
   * @param options the options of this call
   * @return what became of each
   */
  public BatchResult<WriteResult> batchDelete(
      Collection<DeleteEntry> entries, CallOptions options) {
    CallOptions here = options.within(namespace());
    List<DeleteEntry> items = List.copyOf(entries);
    CharSequence key = items.isEmpty() ? null : items.get(0).name();
    return run(
        () ->
            ref()
                .run(
                    core(),
                    key,
                    model ->
                        BatchFlows.delete(
                            core(), new BatchAddressing(model, name()), items, here)));
  }

  /**
   * Lists all entities with their versions, in the order of their uuids.
   *
   * @return an iterator that fetches them page by page
   */
  public EntityIterator iterate() {
    return iterate(ListOptions.DEFAULT);
  }

  /**
   * Lists all entities with their versions, in the order of their uuids.
   *
   * @param options the options of this call
   * @return an iterator that fetches them page by page
   */
  public EntityIterator iterate(ListOptions options) {
    return client().iterate(name(), options.within(namespace()));
  }

  /**
   * Appends points to time series, as the client does.
   *
   * @param tags what tells the series from others
   * @param points each with its {@code time} and its fields
   * @return how many
   */
  public long appendPoints(Map<String, String> tags, List<? extends Map<String, ?>> points) {
    return appendPoints(tags, points, CallOptions.DEFAULT);
  }

  /**
   * Appends points to time series, as the client does.
   *
   * @param tags what tells the series from others
   * @param points each with its {@code time} and its fields
   * @param options the options of this call
   * @return how many
   */
  public long appendPoints(
      Map<String, String> tags, List<? extends Map<String, ?>> points, CallOptions options) {
    return client().appendPoints(name(), tags, points, options.within(namespace()));
  }

  /**
   * Appends points to time series, as the client does.
   *
   * @param tags the names of the members of each point that are its tags
   * @param points each with its {@code time} and its fields
   * @return how many
   */
  public long appendPoints(List<String> tags, List<? extends Map<String, ?>> points) {
    return appendPoints(tags, points, CallOptions.DEFAULT);
  }

  /**
   * Appends points to time series, as the client does.
   *
   * @param tags the names of the members of each point that are its tags
   * @param points each with its {@code time} and its fields
   * @param options the options of this call
   * @return how many
   */
  public long appendPoints(
      List<String> tags, List<? extends Map<String, ?>> points, CallOptions options) {
    return client().appendPoints(name(), tags, points, options.within(namespace()));
  }

  /**
   * Appends points that are in columns to a time series.
   *
   * @param tags what tells the series from others
   * @param columns {@code time} and each field, as arrays (such as {@code long[]} and {@code
   *     double[]}) or lists of one length
   * @return how many points
   */
  public long appendPoints(Map<String, String> tags, Map<String, ?> columns) {
    return appendPoints(tags, columns, CallOptions.DEFAULT);
  }

  /**
   * Appends points that are in columns to a time series.
   *
   * @param tags what tells the series from others
   * @param columns {@code time} and each field, as arrays (such as {@code long[]} and {@code
   *     double[]}) or lists of one length
   * @param options the options of this call
   * @return how many points
   */
  public long appendPoints(Map<String, String> tags, Map<String, ?> columns, CallOptions options) {
    return client().appendPoints(name(), tags, columns, options.within(namespace()));
  }
}
