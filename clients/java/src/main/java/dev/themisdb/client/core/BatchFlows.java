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
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Many entities with few requests, as flows.
 *
 * <p>A batch is no transaction: each item succeeds or fails on its own, and no item's failure is
 * thrown; the result tells what became of each.
 */
public final class BatchFlows {

  private BatchFlows() {}

  /**
   * Reads many.
   *
   * @param core the client's state
   * @param places how they are named
   * @param names what to read
   * @param options the call's
   * @return what became of each
   */
  public static Step<BatchGetResult> get(
      Core core, BatchAddressing places, List<? extends CharSequence> names, ReadOptions options) {
    return get(core, places, names, options, null);
  }

  /** Reads many; {@code snapshot} is the token of a read-only transaction. */
  static Step<BatchGetResult> get(
      Core core,
      BatchAddressing places,
      List<? extends CharSequence> names,
      ReadOptions options,
      @Nullable String snapshot) {
    EntityLocator.Asked asked =
        new EntityLocator.Asked(options.namespace(), options.timeout(), core.clock.getAsLong());
    Freshness freshness = core.freshness(options.consistency(), options.maxLag());
    return places.then(
        core, asked, names, find -> get(core, find, names, asked, freshness, snapshot));
  }

  private static Step<BatchGetResult> get(
      Core core,
      Function<CharSequence, Address> find,
      List<? extends CharSequence> names,
      EntityLocator.Asked asked,
      Freshness freshness,
      @Nullable String snapshot) {
    BatchItems board = new BatchItems(names.size());
    @Nullable Address[] addresses = new Address[names.size()];
    Operation operation = Operation.BATCH_GET;
    List<Item> items = collect(operation, names, find, index -> "", addresses, board);
    Map<String, String> headers = new LinkedHashMap<>();
    headers.put(Headers.CONTENT_TYPE, Headers.JSON);
    if (snapshot != null) {
      headers.put("Themis-Transaction", snapshot);
    }
    BatchRun run =
        new BatchRun(
            core,
            operation,
            Targets.withQuery(operation.path(), freshness.parameters()),
            "{\"urns\":[",
            asked.began() + core.timeoutNanos(asked.timeout()),
            headers,
            false,
            false,
            freshness,
            items,
            board);
    return run.run(items).map(done -> readResult(done, addresses, names));
  }

  private static BatchGetResult readResult(
      BatchItems board, @Nullable Address[] addresses, List<? extends CharSequence> names) {
    List<Object> places = new ArrayList<>(names.size());
    for (int i = 0; i < names.size(); i++) {
      if (board.outcome(i) instanceof Success success && success.doc() != null) {
        places.add(
            new Entity(
                addresses[i].urn(),
                success.version(),
                success.doc(),
                null,
                null,
                null,
                success.name()));
      } else if (EntityFlows.ABSENT_CODES.contains(board.code(i))) {
        places.add(addresses[i].urn());
      } else {
        places.add(failure(board, addresses, names, i));
      }
    }
    return BatchGetResult.of(places, index -> SystemAttributes.keyOf(addresses[index]));
  }

  /**
   * Writes many.
   *
   * @param core the client's state
   * @param places how they are named
   * @param entries what to write
   * @param options the call's
   * @return what became of each
   */
  public static Step<BatchResult<WriteResult>> put(
      Core core, BatchAddressing places, List<PutEntry> entries, CallOptions options) {
    return put(core, places, entries, options, true);
  }

  static Step<BatchResult<WriteResult>> put(
      Core core,
      BatchAddressing places,
      List<PutEntry> entries,
      CallOptions options,
      boolean ordered) {
    Json json = core.options.json();
    return write(
        core,
        Operation.BATCH_PUT,
        places,
        entries.stream().map(PutEntry::name).toList(),
        index -> {
          PutEntry entry = entries.get(index);
          byte[] document = json.encodeDocument(entry.document());
          return ",\"doc\":"
              + new String(document, StandardCharsets.UTF_8)
              + condition(entry.ifMatch());
        },
        options,
        ordered);
  }

  /**
   * Deletes many.
   *
   * @param core the client's state
   * @param places how they are named
   * @param entries what to delete
   * @param options the call's
   * @return what became of each
   */
  public static Step<BatchResult<WriteResult>> delete(
      Core core, BatchAddressing places, List<DeleteEntry> entries, CallOptions options) {
    return write(
        core,
        Operation.BATCH_DELETE,
        places,
        entries.stream().map(DeleteEntry::name).toList(),
        index -> condition(entries.get(index).ifMatch()),
        options,
        true);
  }

  private static Step<BatchResult<WriteResult>> write(
      Core core,
      Operation operation,
      BatchAddressing places,
      List<CharSequence> names,
      IntFunction<String> rest,
      CallOptions options,
      boolean ordered) {
    EntityLocator.Asked asked =
        new EntityLocator.Asked(options.namespace(), options.timeout(), core.clock.getAsLong());
    Map<String, String> headers = new LinkedHashMap<>();
    Headers.addKey(core, headers, options);
    headers.put(Headers.CONTENT_TYPE, Headers.JSON);
    return places.then(
        core,
        asked,
        names,
        find -> {
          BatchItems board = new BatchItems(names.size());
          @Nullable Address[] addresses = new Address[names.size()];
          List<Item> items = collect(operation, names, find, rest, addresses, board);
          BatchRun run =
              new BatchRun(
                  core,
                  operation,
                  operation.path(),
                  "{\"items\":[",
                  asked.began() + core.timeoutNanos(asked.timeout()),
                  headers,
                  options.idempotencyKey() != null,
                  ordered,
                  Freshness.UNSAID,
                  items,
                  board);
          return run.run(items).map(done -> writeResult(operation, done, addresses, names));
        });
  }

  private static BatchResult<WriteResult> writeResult(
      Operation operation,
      BatchItems board,
      @Nullable Address[] addresses,
      List<CharSequence> names) {
    List<WriteResult> ok = new ArrayList<>(names.size());
    List<Urn> missing = new ArrayList<>();
    List<String> missingKeys = new ArrayList<>();
    List<BatchFailure> failed = new ArrayList<>();
    for (int i = 0; i < names.size(); i++) {
      if (board.outcome(i) instanceof Success success) {
        ok.add(
            new WriteResult(
                addresses[i].urn(), success.version(), null, false, addresses[i].name()));
      } else if (operation == Operation.BATCH_DELETE
          && EntityFlows.ABSENT_CODES.contains(board.code(i))) {
        missing.add(addresses[i].urn());
        missingKeys.add(SystemAttributes.keyOf(addresses[i]));
      } else {
        failed.add(failure(board, addresses, names, i));
      }
    }
    return new BatchResult<>(
        ok, missing, failed, names.size(), missingKeys, board.unordered.isEmpty());
  }

  /** Names and encodes each item; one that cannot be is its own failure. */
  private static List<Item> collect(
      Operation operation,
      List<? extends CharSequence> names,
      Function<CharSequence, Address> find,
      IntFunction<String> rest,
      @Nullable Address[] addresses,
      BatchItems board) {
    List<Item> items = new ArrayList<>(names.size());
    for (int i = 0; i < names.size(); i++) {
      try {
        Address address = find.apply(names.get(i));
        Urn urn = address.urn();
        addresses[i] = address;
        String encoded = "\"" + urn + "\"";
        if (operation != Operation.BATCH_GET) {
          // What is only read or deleted keeps the name that it has.
          String name = operation == Operation.BATCH_PUT ? address.name() : null;
          String named = name == null ? "" : ",\"name\":" + Json.text(name);
          encoded = "{\"urn\":" + encoded + named + rest.apply(i) + "}";
        }
        byte[] bytes = encoded.getBytes(StandardCharsets.UTF_8);
        items.add(new Item(i, urn, TokenTable.keyHash(urn.uuid()), bytes));
      } catch (InvalidUrnException | EncodingException | ConfigurationException e) {
        board.note(i, new BatchItems.Failure(e), null);
      }
    }
    return items;
  }

  private static BatchFailure failure(
      BatchItems board,
      @Nullable Address[] addresses,
      List<? extends CharSequence> names,
      int index) {
    String key = names.get(index).toString();
    Address address = addresses[index];
    return board.failure(index, address == null ? key : address.urn().toString(), key);
  }

  private static String condition(@Nullable Long ifMatch) {
    if (ifMatch == null) {
      return "";
    }
    if (ifMatch < 0 || ifMatch > VersionMatch.VERSION_MAX) {
      throw new ConfigurationException(
          "if_match is a version, or 0 for 'must not exist', not " + ifMatch);
    }
    return ",\"if_match\":" + ifMatch;
  }
}
