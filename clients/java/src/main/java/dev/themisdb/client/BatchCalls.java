package dev.themisdb.client;

import dev.themisdb.client.core.BatchAddressing;
import dev.themisdb.client.core.BatchFlows;
import dev.themisdb.client.core.ListingFlows;
import dev.themisdb.client.core.Pages;
import dev.themisdb.client.generated.Model;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/** What a client can do with many entities at once. */
abstract class BatchCalls extends PointsCalls {

  BatchCalls() {}

  /**
   * Walks through a collection, page by page. No snapshot: what is there from beginning to end is
   * seen exactly once, what is written meanwhile may be or not.
   *
   * @param collection the collection
   * @return all entities of the collection in the order of their uuids
   */
  public EntityIterator iterate(String collection) {
    return iterate(collection, ListOptions.DEFAULT);
  }

  /**
   * Walks through a collection, page by page. No snapshot: what is there from beginning to end is
   * seen exactly once, what is written meanwhile may be or not.
   *
   * @param collection the collection
   * @param options the options of this call
   * @return all entities of the collection in the order of their uuids
   */
  public EntityIterator iterate(String collection, ListOptions options) {
    ListingFlows.check(core(), options);
    Pages pages = new Pages(options.cursor());
    return new EntityIterator(
        pages, () -> run(() -> ListingFlows.nextEntity(core(), collection, options, pages)));
  }

  /**
   * Reads many entities; no item's failure is thrown.
   *
   * @param model the model: relational, document, graph, vector or timeseries
   * @param collection the collection
   * @param keys names and uuids, as texts or as {@code UUID}s
   * @return documents in the order asked
   */
  public BatchGetResult batchGet(String model, String collection, Collection<?> keys) {
    return batchGet(model, collection, keys, ReadOptions.DEFAULT);
  }

  /**
   * Reads many entities; no item's failure is thrown.
   *
   * @param model the model: relational, document, graph, vector or timeseries
   * @param collection the collection
   * @param keys names and uuids, as texts or as {@code UUID}s
   * @param options the options of this call
   * @return documents in the order asked
   */
  public BatchGetResult batchGet(
      String model, String collection, Collection<?> keys, ReadOptions options) {
    List<CharSequence> names = BatchAddressing.keys(keys);
    return run(
        () -> BatchFlows.get(core(), new BatchAddressing(model, collection), names, options));
  }

  /**
   * Reads many entities; no item's failure is thrown.
   *
   * @param model the model
   * @param collection the collection
   * @param keys names and uuids, as texts or as {@code UUID}s
   * @return documents in the order asked
   */
  public BatchGetResult batchGet(Model model, String collection, Collection<?> keys) {
    return batchGet(model.wire(), collection, keys, ReadOptions.DEFAULT);
  }

  /**
   * Reads many entities; no item's failure is thrown.
   *
   * @param model the model
   * @param collection the collection
   * @param keys names and uuids, as texts or as {@code UUID}s
   * @param options the options of this call
   * @return documents in the order asked
   */
  public BatchGetResult batchGet(
      Model model, String collection, Collection<?> keys, ReadOptions options) {
    return batchGet(model.wire(), collection, keys, options);
  }

  /**
   * Reads many entities; no item's failure is thrown. By URN, from any collections.
   *
   * @param urns the URNs, or their texts; or {@code collection/key}
   * @return documents in the order asked
   */
  public BatchGetResult batchGetByUrn(Collection<? extends CharSequence> urns) {
    return batchGetByUrn(urns, ReadOptions.DEFAULT);
  }

  /**
   * Reads many entities; no item's failure is thrown. By URN, from any collections.
   *
   * @param urns the URNs, or their texts; or {@code collection/key}
   * @param options the options of this call
   * @return documents in the order asked
   */
  public BatchGetResult batchGetByUrn(
      Collection<? extends CharSequence> urns, ReadOptions options) {
    List<CharSequence> names = List.copyOf(urns);
    return run(() -> BatchFlows.get(core(), BatchAddressing.ANYWHERE, names, options));
  }

  /**
   * Creates or replaces many entities; no item's failure is thrown.
   *
   * @param model the model: relational, document, graph, vector or timeseries
   * @param collection the collection
   * @param entries keys with their documents and conditions
   * @return what became of each
   */
  public BatchResult<WriteResult> batchPut(
      String model, String collection, Collection<PutEntry> entries) {
    return batchPut(model, collection, entries, CallOptions.DEFAULT);
  }

  /**
   * Creates or replaces many entities; no item's failure is thrown.
   *
   * @param model the model: relational, document, graph, vector or timeseries
   * @param collection the collection
   * @param entries keys with their documents and conditions
   * @param options the options of this call
   * @return what became of each
   */
  public BatchResult<WriteResult> batchPut(
      String model, String collection, Collection<PutEntry> entries, CallOptions options) {
    List<PutEntry> items = List.copyOf(entries);
    return run(
        () -> BatchFlows.put(core(), new BatchAddressing(model, collection), items, options));
  }

  /**
   * Creates or replaces many entities; no item's failure is thrown.
   *
   * @param model the model
   * @param collection the collection
   * @param entries keys with their documents and conditions
   * @return what became of each
   */
  public BatchResult<WriteResult> batchPut(
      Model model, String collection, Collection<PutEntry> entries) {
    return batchPut(model.wire(), collection, entries, CallOptions.DEFAULT);
  }

  /**
   * Creates or replaces many entities; no item's failure is thrown.
   *
   * @param model the model
   * @param collection the collection
   * @param entries keys with their documents and conditions
   * @param options the options of this call
   * @return what became of each
   */
  public BatchResult<WriteResult> batchPut(
      Model model, String collection, Collection<PutEntry> entries, CallOptions options) {
    return batchPut(model.wire(), collection, entries, options);
  }

  /**
   * Creates or replaces many entities; no item's failure is thrown. By URN, from any collections.
   *
   * @param entries URNs with their documents and conditions
   * @return what became of each
   */
  public BatchResult<WriteResult> batchPutByUrn(Collection<PutEntry> entries) {
    return batchPutByUrn(entries, CallOptions.DEFAULT);
  }

  /**
   * Creates or replaces many entities; no item's failure is thrown. By URN, from any collections.
   *
   * @param entries URNs with their documents and conditions
   * @param options the options of this call
   * @return what became of each
   */
  public BatchResult<WriteResult> batchPutByUrn(Collection<PutEntry> entries, CallOptions options) {
    List<PutEntry> items = List.copyOf(entries);
    return run(() -> BatchFlows.put(core(), BatchAddressing.ANYWHERE, items, options));
  }

  /**
   * Creates or replaces many entities; no item's failure is thrown.
   *
   * @param model the model: relational, document, graph, vector or timeseries
   * @param collection the collection
   * @param documents documents by key: a name or a uuid, as text or as {@code UUID}
   * @return what became of each
   */
  public BatchResult<WriteResult> batchPut(String model, String collection, Map<?, ?> documents) {
    return batchPut(model, collection, BatchEntries.of(documents));
  }

  /**
   * Creates or replaces many entities; no item's failure is thrown.
   *
   * @param model the model
   * @param collection the collection
   * @param documents documents by key: a name or a uuid, as text or as {@code UUID}
   * @return what became of each
   */
  public BatchResult<WriteResult> batchPut(Model model, String collection, Map<?, ?> documents) {
    return batchPut(model, collection, BatchEntries.of(documents));
  }

  /**
   * Creates or replaces many entities; no item's failure is thrown. By URN, in any collections.
   *
   * @param documents documents by URN
   * @return what became of each
   */
  public BatchResult<WriteResult> batchPutByUrn(Map<? extends CharSequence, ?> documents) {
    return batchPutByUrn(BatchEntries.of(documents));
  }

  /**
   * Deletes many entities; no item's failure is thrown.
   *
   * @param model the model: relational, document, graph, vector or timeseries
   * @param collection the collection
   * @param entries keys with their conditions
   * @return what became of each
   */
  public BatchResult<WriteResult> batchDelete(
      String model, String collection, Collection<DeleteEntry> entries) {
    return batchDelete(model, collection, entries, CallOptions.DEFAULT);
  }

  /**
   * Deletes many entities; no item's failure is thrown.
   *
   * @param model the model: relational, document, graph, vector or timeseries
   * @param collection the collection
   * @param entries keys with their conditions
   * @param options the options of this call
   * @return what became of each
   */
  public BatchResult<WriteResult> batchDelete(
      String model, String collection, Collection<DeleteEntry> entries, CallOptions options) {
    List<DeleteEntry> items = List.copyOf(entries);
    return run(
        () -> BatchFlows.delete(core(), new BatchAddressing(model, collection), items, options));
  }

  /**
   * Deletes many entities; no item's failure is thrown.
   *
   * @param model the model
   * @param collection the collection
   * @param entries keys with their conditions
   * @return what became of each
   */
  public BatchResult<WriteResult> batchDelete(
      Model model, String collection, Collection<DeleteEntry> entries) {
    return batchDelete(model.wire(), collection, entries, CallOptions.DEFAULT);
  }

  /**
   * Deletes many entities; no item's failure is thrown.
   *
   * @param model the model
   * @param collection the collection
   * @param entries keys with their conditions
   * @param options the options of this call
   * @return what became of each
   */
  public BatchResult<WriteResult> batchDelete(
      Model model, String collection, Collection<DeleteEntry> entries, CallOptions options) {
    return batchDelete(model.wire(), collection, entries, options);
  }

  /**
   * Deletes many entities; no item's failure is thrown. By URN, from any collections.
   *
   * @param entries URNs with their conditions
   * @return what became of each
   */
  public BatchResult<WriteResult> batchDeleteByUrn(Collection<DeleteEntry> entries) {
    return batchDeleteByUrn(entries, CallOptions.DEFAULT);
  }

  /**
   * Deletes many entities; no item's failure is thrown. By URN, from any collections.
   *
   * @param entries URNs with their conditions
   * @param options the options of this call
   * @return what became of each
   */
  public BatchResult<WriteResult> batchDeleteByUrn(
      Collection<DeleteEntry> entries, CallOptions options) {
    List<DeleteEntry> items = List.copyOf(entries);
    return run(() -> BatchFlows.delete(core(), BatchAddressing.ANYWHERE, items, options));
  }
}
