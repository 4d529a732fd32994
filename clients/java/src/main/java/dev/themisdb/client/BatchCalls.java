package dev.themisdb.client;

import dev.themisdb.client.core.BatchAddressing;
import dev.themisdb.client.core.BatchFlows;
import dev.themisdb.client.core.Core;
import dev.themisdb.client.core.ListingFlows;
import dev.themisdb.client.core.Pages;
import dev.themisdb.client.core.Step;
import dev.themisdb.client.generated.Model;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** The client's batches and listings. */
public sealed interface BatchCalls permits ThemisClient {

  /**
   * Iterates over a collection, one page at a time. Entities that exist throughout are returned
   * exactly once; concurrent writes may or may not be visible.
   *
   * @param collection the collection
   * @return all entities of the collection in UUID order
   */
  default EntityIterator iterate(String collection) {
    return iterate(collection, ListOptions.DEFAULT);
  }

  /**
   * Iterates over a collection, one page at a time. Entities that exist throughout are returned
   * exactly once; concurrent writes may or may not be visible.
   *
   * @param collection the collection
   * @param options the call options
   * @return all entities of the collection in UUID order
   */
  default EntityIterator iterate(String collection, ListOptions options) {
    ListingFlows.check(core(), options);
    Pages pages = new Pages(options.cursor());
    return new EntityIterator(
        pages, () -> run(() -> ListingFlows.nextEntity(core(), collection, options, pages)));
  }

  /**
   * Reads many entities. Item failures are reported in the result.
   *
   * @param model the model: relational, document, graph, vector or timeseries
   * @param collection the collection
   * @param keys names and UUIDs, as strings or as {@code UUID}s
   * @return documents in input order
   */
  default BatchGetResult batchGet(String model, String collection, Collection<?> keys) {
    return batchGet(model, collection, keys, ReadOptions.DEFAULT);
  }

  /**
   * Reads many entities. Item failures are reported in the result.
   *
   * @param model the model: relational, document, graph, vector or timeseries
   * @param collection the collection
   * @param keys names and UUIDs, as strings or as {@code UUID}s
   * @param options the call options
   * @return documents in input order
   */
  default BatchGetResult batchGet(
      String model, String collection, Collection<?> keys, ReadOptions options) {
    List<CharSequence> names = BatchAddressing.keys(keys);
    return run(
        () -> BatchFlows.get(core(), new BatchAddressing(model, collection), names, options));
  }

  /**
   * Reads many entities. Item failures are reported in the result.
   *
   * @param model the model
   * @param collection the collection
   * @param keys names and UUIDs, as strings or as {@code UUID}s
   * @return documents in input order
   */
  default BatchGetResult batchGet(Model model, String collection, Collection<?> keys) {
    return batchGet(model.wire(), collection, keys, ReadOptions.DEFAULT);
  }

  /**
   * Reads many entities. Item failures are reported in the result.
   *
   * @param model the model
   * @param collection the collection
   * @param keys names and UUIDs, as strings or as {@code UUID}s
   * @param options the call options
   * @return documents in input order
   */
  default BatchGetResult batchGet(
      Model model, String collection, Collection<?> keys, ReadOptions options) {
    return batchGet(model.wire(), collection, keys, options);
  }

  /**
   * Reads many entities. Item failures are reported in the result. Items are addressed by URN and
   * may span collections.
   *
   * @param urns the URNs, or their strings; or {@code collection/key}
   * @return documents in input order
   */
  default BatchGetResult batchGetByUrn(Collection<? extends CharSequence> urns) {
    return batchGetByUrn(urns, ReadOptions.DEFAULT);
  }

  /**
   * Reads many entities. Item failures are reported in the result. Items are addressed by URN and
   * may span collections.
   *
   * @param urns the URNs, or their strings; or {@code collection/key}
   * @param options the call options
   * @return documents in input order
   */
  default BatchGetResult batchGetByUrn(
      Collection<? extends CharSequence> urns, ReadOptions options) {
    List<CharSequence> names = List.copyOf(urns);
    return run(() -> BatchFlows.get(core(), BatchAddressing.BY_ADDRESS, names, options));
  }

  /**
   * Creates or replaces many entities. Item failures are reported in the result.
   *
   * @param model the model: relational, document, graph, vector or timeseries
   * @param collection the collection
   * @param entries keys with their documents and conditions
   * @return the per-item results
   */
  default BatchResult<WriteResult> batchPut(
      String model, String collection, Collection<PutEntry> entries) {
    return batchPut(model, collection, entries, CallOptions.DEFAULT);
  }

  /**
   * Creates or replaces many entities. Item failures are reported in the result.
   *
   * @param model the model: relational, document, graph, vector or timeseries
   * @param collection the collection
   * @param entries keys with their documents and conditions
   * @param options the call options
   * @return the per-item results
   */
  default BatchResult<WriteResult> batchPut(
      String model, String collection, Collection<PutEntry> entries, CallOptions options) {
    List<PutEntry> items = List.copyOf(entries);
    return run(
        () -> BatchFlows.put(core(), new BatchAddressing(model, collection), items, options));
  }

  /**
   * Creates or replaces many entities. Item failures are reported in the result.
   *
   * @param model the model
   * @param collection the collection
   * @param entries keys with their documents and conditions
   * @return the per-item results
   */
  default BatchResult<WriteResult> batchPut(
      Model model, String collection, Collection<PutEntry> entries) {
    return batchPut(model.wire(), collection, entries, CallOptions.DEFAULT);
  }

  /**
   * Creates or replaces many entities. Item failures are reported in the result.
   *
   * @param model the model
   * @param collection the collection
   * @param entries keys with their documents and conditions
   * @param options the call options
   * @return the per-item results
   */
  default BatchResult<WriteResult> batchPut(
      Model model, String collection, Collection<PutEntry> entries, CallOptions options) {
    return batchPut(model.wire(), collection, entries, options);
  }

  /**
   * Creates or replaces many entities. Item failures are reported in the result. Items are
   * addressed by URN and may span collections.
   *
   * @param entries URNs with their documents and conditions
   * @return the per-item results
   */
  default BatchResult<WriteResult> batchPutByUrn(Collection<PutEntry> entries) {
    return batchPutByUrn(entries, CallOptions.DEFAULT);
  }

  /**
   * Creates or replaces many entities. Item failures are reported in the result. Items are
   * addressed by URN and may span collections.
   *
   * @param entries URNs with their documents and conditions
   * @param options the call options
   * @return the per-item results
   */
  default BatchResult<WriteResult> batchPutByUrn(
      Collection<PutEntry> entries, CallOptions options) {
    List<PutEntry> items = List.copyOf(entries);
    return run(() -> BatchFlows.put(core(), BatchAddressing.BY_ADDRESS, items, options));
  }

  /**
   * Creates or replaces many entities. Item failures are reported in the result.
   *
   * @param model the model: relational, document, graph, vector or timeseries
   * @param collection the collection
   * @param documents documents by key: a name or a UUID, as a string or {@code UUID}
   * @return the per-item results
   */
  default BatchResult<WriteResult> batchPut(String model, String collection, Map<?, ?> documents) {
    return batchPut(model, collection, BatchEntries.of(documents));
  }

  /**
   * Creates or replaces many entities. Item failures are reported in the result.
   *
   * @param model the model
   * @param collection the collection
   * @param documents documents by key: a name or a UUID, as a string or {@code UUID}
   * @return the per-item results
   */
  default BatchResult<WriteResult> batchPut(Model model, String collection, Map<?, ?> documents) {
    return batchPut(model, collection, BatchEntries.of(documents));
  }

  /**
   * Creates or replaces many entities. Item failures are reported in the result. Items are
   * addressed by URN and may span collections.
   *
   * @param documents documents by URN
   * @return the per-item results
   */
  default BatchResult<WriteResult> batchPutByUrn(Map<? extends CharSequence, ?> documents) {
    return batchPutByUrn(BatchEntries.of(documents));
  }

  /**
   * Deletes many entities. Item failures are reported in the result.
   *
   * @param model the model: relational, document, graph, vector or timeseries
   * @param collection the collection
   * @param entries keys with their conditions
   * @return the per-item results
   */
  default BatchResult<WriteResult> batchDelete(
      String model, String collection, Collection<DeleteEntry> entries) {
    return batchDelete(model, collection, entries, CallOptions.DEFAULT);
  }

  /**
   * Deletes many entities. Item failures are reported in the result.
   *
   * @param model the model: relational, document, graph, vector or timeseries
   * @param collection the collection
   * @param entries keys with their conditions
   * @param options the call options
   * @return the per-item results
   */
  default BatchResult<WriteResult> batchDelete(
      String model, String collection, Collection<DeleteEntry> entries, CallOptions options) {
    List<DeleteEntry> items = List.copyOf(entries);
    return run(
        () -> BatchFlows.delete(core(), new BatchAddressing(model, collection), items, options));
  }

  /**
   * Deletes many entities. Item failures are reported in the result.
   *
   * @param model the model
   * @param collection the collection
   * @param entries keys with their conditions
   * @return the per-item results
   */
  default BatchResult<WriteResult> batchDelete(
      Model model, String collection, Collection<DeleteEntry> entries) {
    return batchDelete(model.wire(), collection, entries, CallOptions.DEFAULT);
  }

  /**
   * Deletes many entities. Item failures are reported in the result.
   *
   * @param model the model
   * @param collection the collection
   * @param entries keys with their conditions
   * @param options the call options
   * @return the per-item results
   */
  default BatchResult<WriteResult> batchDelete(
      Model model, String collection, Collection<DeleteEntry> entries, CallOptions options) {
    return batchDelete(model.wire(), collection, entries, options);
  }

  /**
   * Deletes many entities. Item failures are reported in the result. Items are addressed by URN and
   * may span collections.
   *
   * @param entries URNs with their conditions
   * @return the per-item results
   */
  default BatchResult<WriteResult> batchDeleteByUrn(Collection<DeleteEntry> entries) {
    return batchDeleteByUrn(entries, CallOptions.DEFAULT);
  }

  /**
   * Deletes many entities. Item failures are reported in the result. Items are addressed by URN and
   * may span collections.
   *
   * @param entries URNs with their conditions
   * @param options the call options
   * @return the per-item results
   */
  default BatchResult<WriteResult> batchDeleteByUrn(
      Collection<DeleteEntry> entries, CallOptions options) {
    List<DeleteEntry> items = List.copyOf(entries);
    return run(() -> BatchFlows.delete(core(), BatchAddressing.BY_ADDRESS, items, options));
  }

  private Core core() {
    return ((ThemisClient) this).runner.core;
  }

  private <T> T run(Supplier<Step<T>> flow) {
    return ((ThemisClient) this).runner.run(flow);
  }
}
