package dev.themisdb.client.core;

import dev.themisdb.client.BatchFailure;
import dev.themisdb.client.BatchGetResult;
import dev.themisdb.client.BatchResult;
import dev.themisdb.client.CallOptions;
import dev.themisdb.client.DeleteEntry;
import dev.themisdb.client.Entity;
import dev.themisdb.client.PutEntry;
import dev.themisdb.client.ReadOptions;
import dev.themisdb.client.Urn;
import dev.themisdb.client.VersionMatch;
import dev.themisdb.client.WriteResult;
import dev.themisdb.client.core.BatchItems.Item;
import dev.themisdb.client.core.BatchItems.Success;
import dev.themisdb.client.errors.ConfigurationException;
import dev.themisdb.client.errors.EncodingException;
import dev.themisdb.client.errors.InvalidUrnException;
import dev.themisdb.client.generated.Operation;
import dev.themisdb.client.placement.TokenTable;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Flows for batch operations.
 *
 * <p>A batch is not a transaction: items succeed or fail independently, and failures are reported
 * in the result.
 */
public final class BatchFlows {

  private BatchFlows() {}

  /**
   * Reads a batch.
   *
   * @param core the client's state
   * @param addressing how items are addressed
   * @param names the keys or addresses
   * @param options the call options
   * @return the per-item results
   */
  public static Step<BatchGetResult> get(
      Core core,
      BatchAddressing addressing,
      List<? extends CharSequence> names,
      ReadOptions options) {
    return get(core, addressing, names, options, null);
  }

  /** Reads many; {@code snapshot} is the token of a read-only transaction. */
  static Step<BatchGetResult> get(
      Core core,
      BatchAddressing addressing,
      List<? extends CharSequence> names,
      ReadOptions options,
      @Nullable String snapshot) {
    EntityLocator.CallScope scope =
        new EntityLocator.CallScope(options.namespace(), options.timeout(), core.clock.getAsLong());
    Freshness freshness = core.freshness(options.consistency(), options.maxLag());
    return addressing.then(
        core, scope, names, find -> get(core, find, names, scope, freshness, snapshot));
  }

  private static Step<BatchGetResult> get(
      Core core,
      Function<CharSequence, Address> find,
      List<? extends CharSequence> names,
      EntityLocator.CallScope scope,
      Freshness freshness,
      @Nullable String snapshot) {
    BatchItems results = new BatchItems(names.size());
    @Nullable Address[] addresses = new Address[names.size()];
    List<Item> items =
        collect(
            names, find, (index, address) -> utf8("\"" + address.urn() + "\""), addresses, results);
    long deadline = scope.startedAt() + core.timeoutNanos(scope.timeout());
    BatchRun run = readRun(core, deadline, freshness, snapshot, items, results);
    if (snapshot != null || freshness.isSnapshot() || freshness.anyReplica() || items.size() < 2) {
      return run.run(items).map(done -> readResult(done, addresses, names));
    }
    return run.runWhole(items)
        .then(
            fits ->
                fits
                    ? Step.done(results)
                    : getInSnapshot(core, deadline, freshness, items, results))
        .map(done -> readResult(done, addresses, names));
  }

  private static Step<BatchItems> getInSnapshot(
      Core core, long deadline, Freshness freshness, List<Item> items, BatchItems results) {
    return TransactionRequests.openSnapshot(core, Math.max(deadline - core.clock.getAsLong(), 1))
        .then(
            token ->
                Step.recovering(
                        () -> readRun(core, deadline, freshness, token, items, results).run(items),
                        error ->
                            TransactionRequests.release(core, token)
                                .<BatchItems>map(
                                    released -> {
                                      throw error;
                                    }))
                    .then(done -> TransactionRequests.release(core, token).map(released -> done)));
  }

  private static BatchRun readRun(
      Core core,
      long deadline,
      Freshness freshness,
      @Nullable String snapshot,
      List<Item> items,
      BatchItems results) {
    Operation operation = Operation.BATCH_GET;
    Map<String, String> headers = new LinkedHashMap<>();
    headers.put(Headers.CONTENT_TYPE, Headers.JSON);
    if (snapshot != null) {
      headers.put("Themis-Transaction", snapshot);
    }
    return new BatchRun(
        core,
        operation,
        Targets.withQuery(operation.path(), freshness.parameters()),
        "{\"urns\":[",
        deadline,
        headers,
        false,
        false,
        freshness,
        items,
        results);
  }

  private static BatchGetResult readResult(
      BatchItems results, @Nullable Address[] addresses, List<? extends CharSequence> names) {
    List<Object> items = new ArrayList<>(names.size());
    for (int i = 0; i < names.size(); i++) {
      if (results.outcome(i) instanceof Success success && success.doc() != null) {
        items.add(
            new Entity(
                addresses[i].urn(),
                success.version(),
                success.doc(),
                null,
                null,
                null,
                success.name()));
      } else if (EntityFlows.ABSENT_CODES.contains(results.code(i))) {
        items.add(addresses[i].urn());
      } else {
        items.add(failure(results, addresses, names, i));
      }
    }
    return BatchGetResult.of(items, index -> SystemAttributes.keyOf(addresses[index]));
  }

  /**
   * Writes a batch.
   *
   * @param core the client's state
   * @param addressing how items are addressed
   * @param entries the items
   * @param options the call options
   * @return the per-item results
   */
  public static Step<BatchResult<WriteResult>> put(
      Core core, BatchAddressing addressing, List<PutEntry> entries, CallOptions options) {
    return put(core, addressing, entries, options, true, null);
  }

  static Step<BatchResult<WriteResult>> put(
      Core core,
      BatchAddressing addressing,
      List<PutEntry> entries,
      CallOptions options,
      boolean ordered,
      @Nullable String writerSchema) {
    Json json = core.options.json();
    return write(
        core,
        Operation.BATCH_PUT,
        addressing,
        entries.stream().map(PutEntry::name).toList(),
        (index, address) -> {
          PutEntry entry = entries.get(index);
          byte[] document = SystemAttributes.encodeForKey(json, entry.document()).json();
          String named = address.name() == null ? "" : ",\"name\":" + Json.text(address.name());
          byte[] head = utf8(opening(address) + named + ",\"doc\":");
          byte[] tail = utf8(condition(entry.ifMatch()) + "}");
          ByteBuffer item = ByteBuffer.allocate(head.length + document.length + tail.length);
          return item.put(head).put(document).put(tail).array();
        },
        options,
        ordered,
        writerSchema == null ? "{" : "{\"writer_schema\":" + writerSchema + ",");
  }

  /**
   * Deletes a batch.
   *
   * @param core the client's state
   * @param addressing how items are addressed
   * @param entries the items
   * @param options the call options
   * @return the per-item results
   */
  public static Step<BatchResult<WriteResult>> delete(
      Core core, BatchAddressing addressing, List<DeleteEntry> entries, CallOptions options) {
    return write(
        core,
        Operation.BATCH_DELETE,
        addressing,
        entries.stream().map(DeleteEntry::name).toList(),
        (index, address) -> utf8(opening(address) + condition(entries.get(index).ifMatch()) + "}"),
        options,
        true,
        "{");
  }

  private static Step<BatchResult<WriteResult>> write(
      Core core,
      Operation operation,
      BatchAddressing addressing,
      List<CharSequence> names,
      BiFunction<Integer, Address, byte[]> encode,
      CallOptions options,
      boolean ordered,
      String bodyStart) {
    EntityLocator.CallScope scope =
        new EntityLocator.CallScope(options.namespace(), options.timeout(), core.clock.getAsLong());
    Map<String, String> headers = new LinkedHashMap<>();
    Headers.addKey(core, headers, options);
    headers.put(Headers.CONTENT_TYPE, Headers.JSON);
    return addressing.then(
        core,
        scope,
        names,
        find -> {
          BatchItems results = new BatchItems(names.size());
          @Nullable Address[] addresses = new Address[names.size()];
          List<Item> items = collect(names, find, encode, addresses, results);
          BatchRun run =
              new BatchRun(
                  core.reportingTo(options.onWrite()),
                  operation,
                  operation.path(),
                  bodyStart + "\"items\":[",
                  scope.startedAt() + core.timeoutNanos(scope.timeout()),
                  headers,
                  options.idempotencyKey() != null,
                  ordered,
                  Freshness.UNSPECIFIED,
                  items,
                  results);
          return run.run(items).map(done -> writeResult(operation, done, addresses, names));
        });
  }

  private static BatchResult<WriteResult> writeResult(
      Operation operation,
      BatchItems results,
      @Nullable Address[] addresses,
      List<CharSequence> names) {
    List<WriteResult> ok = new ArrayList<>(names.size());
    List<Urn> missing = new ArrayList<>();
    List<String> missingKeys = new ArrayList<>();
    List<BatchFailure> failed = new ArrayList<>();
    for (int i = 0; i < names.size(); i++) {
      if (results.outcome(i) instanceof Success success) {
        CallResult reply = Objects.requireNonNull(results.reply(i));
        ok.add(
            new WriteResult(
                addresses[i].urn(),
                success.version(),
                null,
                false,
                addresses[i].name(),
                reply.writeId(),
                reply.undoable()));
      } else if (operation == Operation.BATCH_DELETE
          && EntityFlows.ABSENT_CODES.contains(results.code(i))) {
        missing.add(addresses[i].urn());
        missingKeys.add(SystemAttributes.keyOf(addresses[i]));
      } else {
        failed.add(failure(results, addresses, names, i));
      }
    }
    return new BatchResult<>(
        ok, missing, failed, names.size(), missingKeys, results.unordered.isEmpty());
  }

  /** Resolves and encodes the items. An invalid item fails individually. */
  private static List<Item> collect(
      List<? extends CharSequence> names,
      Function<CharSequence, Address> find,
      BiFunction<Integer, Address, byte[]> encode,
      @Nullable Address[] addresses,
      BatchItems results) {
    List<Item> items = new ArrayList<>(names.size());
    for (int i = 0; i < names.size(); i++) {
      try {
        Address address = find.apply(names.get(i));
        Urn urn = address.urn();
        addresses[i] = address;
        items.add(new Item(i, urn, TokenTable.keyHash(urn.uuid()), encode.apply(i, address)));
      } catch (InvalidUrnException | EncodingException | ConfigurationException e) {
        results.setOutcome(i, new BatchItems.Failure(e), null);
      }
    }
    return items;
  }

  private static BatchFailure failure(
      BatchItems results,
      @Nullable Address[] addresses,
      List<? extends CharSequence> names,
      int index) {
    String key = names.get(index).toString();
    Address address = addresses[index];
    return results.failure(index, address == null ? key : address.urn().toString(), key);
  }

  private static String opening(Address address) {
    return "{\"urn\":\"" + address.urn() + "\"";
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static String condition(@Nullable Long ifMatch) {
    if (ifMatch == null) {
      return "";
    }
    if (ifMatch < 0 || ifMatch > VersionMatch.VERSION_MAX) {
      throw new ConfigurationException(
          "ifMatch must be a version, or 0 for 'must not exist', got " + ifMatch);
    }
    return ",\"if_match\":" + ifMatch;
  }
}
