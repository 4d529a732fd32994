package dev.themisdb.client.core;

import dev.themisdb.client.BatchFailure;
import dev.themisdb.client.BatchResult;
import dev.themisdb.client.CallOptions;
import dev.themisdb.client.Key;
import dev.themisdb.client.PutEntry;
import dev.themisdb.client.WriteResult;
import dev.themisdb.client.errors.CallInterruptedException;
import dev.themisdb.client.errors.ConfigurationException;
import dev.themisdb.client.errors.EncodingException;
import dev.themisdb.client.errors.InvalidUrnException;
import dev.themisdb.client.errors.PutManyException;
import dev.themisdb.client.errors.SchemaViolationException;
import dev.themisdb.client.errors.ThemisException;
import dev.themisdb.client.generated.CollectionSchema;
import dev.themisdb.client.generated.Operation;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Streams documents into a collection with bounded memory.
 *
 * <p>Input is read and encoded on demand, with a few batches in flight. The last document wins for
 * a duplicate key, so a batch that shares a key with an in-flight batch waits. Batches are sent one
 * at a time until a response shows that no constraint depends on their order.
 *
 * <p>Documents without a key get a UUID. If a primary key rejects that, the schema is fetched, keys
 * are derived locally, and the rejected documents are resent. Results are therefore processed in
 * input order.
 *
 * <p>A rejected document does not block the others. Loading stops early if a batch gets no response
 * or too many documents fail.
 */
final class PutMany {

  private static final int KEYS_MAX = 100_000;
  private static final int FAILURES_MAX = 1000;

  // Large enough to amortize a request, and small enough to overlap reading with sending.
  private static final int BATCH_ITEMS = 1000;
  private static final int BATCH_BYTES = 2 * 1024 * 1024;

  /** Documents sent in one request. */
  private static final class Batch {
    final List<PutEntry> entries = new ArrayList<>();

    /** Their positions in the input. */
    final List<Long> positions = new ArrayList<>();

    /** The UUIDs of explicitly keyed documents, which may recur. */
    final Set<String> named = new HashSet<>();

    /** The indexes of documents with generated keys. */
    final BitSet generated = new BitSet();

    int bytes;

    /** The zero-based sequence number, or -1 for a batch of resent documents. */
    long number = -1;

    /** Moves the documents from an index on into a new batch; null if there are none. */
    @Nullable Batch splitOff(int from) {
      int size = entries.size();
      if (from == size) {
        return null;
      }
      Batch rest = new Batch();
      rest.entries.addAll(entries.subList(from, size));
      rest.positions.addAll(positions.subList(from, size));
      rest.generated.or(generated.get(from, size));
      rest.named.addAll(named);
      entries.subList(from, size).clear();
      positions.subList(from, size).clear();
      generated.clear(from, size);
      return rest;
    }
  }

  /** The result or error of a batch. */
  private record BatchOutcome(
      Batch batch, @Nullable BatchResult<WriteResult> result, @Nullable ThemisException error) {}

  private final Core core;
  private final CollectionRef collection;
  private final Iterator<Json.Encoded> documents;
  private final CallOptions options;
  private final DocumentSchema declared;
  private final Executor context;
  private final Set<String> inFlight = new HashSet<>();
  private final TreeMap<Long, String> keys = new TreeMap<>();
  private final List<BatchFailure> failures = new ArrayList<>();

  /** Results that arrived out of order, by sequence number. */
  private final Map<Long, BatchOutcome> arrived = new HashMap<>();

  /** The UUIDs of documents that were resent under their primary keys. */
  private final Set<String> repeated = new HashSet<>();

  private @Nullable CollectionSchema schema;
  private @Nullable Batch repeat;
  private long submitted;
  private long processed;
  private @Nullable Batch waiting;
  private @Nullable Throwable fatalError;
  private boolean hasUnkeyed;
  private volatile boolean ordered = true;
  private boolean requestFailed;
  private boolean inputExhausted;
  private long taken;
  private long written;
  private long failed;

  private PutMany(
      Core core,
      CollectionRef collection,
      Iterator<Json.Encoded> documents,
      DocumentSchema declared,
      CallOptions options) {
    this.core = core.reportingTo(options.onWrite());
    this.declared = declared;
    this.collection = collection;
    this.documents = documents;
    this.options = options;
    this.context = core.hooks.callerContext();
    if (options.idempotencyKey() != null) {
      throw new ConfigurationException(
          "putMany does not support idempotencyKey; it generates one per batch");
    }
  }

  /** Writes and counts them. If any fail, throws PutManyException after the batches in flight. */
  static Step<Long> all(
      Core core,
      CollectionRef collection,
      Iterator<Json.Encoded> documents,
      DocumentSchema declared,
      CallOptions options) {
    return new PutMany(core, collection, documents, declared, options).pump();
  }

  private Step<Long> pump() {
    return Step.await(
        new Effect.Pump<>(this::next, this::onOutcome, core.options.parallel()),
        (done, failure) -> {
          if (failure instanceof InterruptedException || failure instanceof Step.Interruption) {
            throw new CallInterruptedException("putMany was interrupted", 0, "-", true, failure);
          }
          Step.orThrow(done, failure);
          return resume();
        });
  }

  /** Continues once no batch is in flight. */
  private Step<Long> resume() {
    if (fatalError != null) {
      return Step.done(result());
    }
    Batch resend = repeat;
    if (resend != null) {
      repeat = null;
      return send(resend)
          .then(
              sent -> {
                processOutcome(sent);
                return advanceAndResume();
              });
    }
    if (needsSchema()) {
      return fetchSchema().then(done -> advanceAndResume());
    }
    return shouldStop() || (inputExhausted && waiting == null) ? Step.done(result()) : pump();
  }

  private Step<Long> advanceAndResume() {
    advance();
    return resume();
  }

  private Step<Boolean> fetchSchema() {
    RequestBuilder request = new RequestBuilder(Operation.GET_SCHEMA, options);
    request.path("collection", collection.name(), RequestBuilder.NAME);
    return Step.recovering(
        () ->
            request
                .send(core, CollectionSchema.class)
                .map(
                    found -> {
                      schema = found;
                      return true;
                    }),
        error -> {
          if (error instanceof CallInterruptedException) {
            throw error;
          }
          // The documents keep the errors that they have.
          requestFailed = true;
          return Step.done(false);
        });
  }

  private boolean shouldStop() {
    return fatalError != null || requestFailed || failures.size() >= FAILURES_MAX;
  }

  // Reading the input

  /** The next batch; null after the last, or if it must wait for in-flight batches. */
  private @Nullable Supplier<Step<BatchOutcome>> next() {
    if (repeat != null || needsSchema() || arrived.size() > core.options.parallel()) {
      return null;
    }
    if (shouldStop()) {
      return null;
    }
    Batch batch = waiting;
    waiting = null;
    try {
      batch = batch != null ? batch : take();
    } catch (RuntimeException | Error e) {
      // The caller's iterator failed. Let in-flight batches finish first.
      fatalError = e;
    }
    if (batch == null || fatalError != null) {
      return null;
    }
    deriveKeys(batch);
    if ((ordered && processed < submitted) || batch.named.stream().anyMatch(inFlight::contains)) {
      waiting = batch;
      return null;
    }
    if (!hasUnkeyed && !batch.generated.isEmpty()) {
      // A primary key may reject the first generated UUIDs, and no document must overtake theirs.
      hasUnkeyed = true;
      waiting = batch.splitOff(batch.generated.nextClearBit(batch.generated.nextSetBit(0)));
    }
    inFlight.addAll(batch.named);
    batch.number = submitted++;
    Batch ready = batch;
    return () -> send(ready);
  }

  /** Replaces generated UUIDs by primary keys, if the schema has arrived meanwhile. */
  private void deriveKeys(Batch batch) {
    for (int index : batch.generated.stream().toArray()) {
      Object document = batch.entries.get(index).document();
      Address own = primaryKeyAddress(document);
      if (own != null) {
        batch.entries.set(index, PutEntry.of(trackKey(own, batch), document));
        batch.generated.clear(index);
      }
    }
  }

  private @Nullable Batch take() {
    Batch batch = new Batch();
    while (batch.entries.size() < BATCH_ITEMS && batch.bytes < BATCH_BYTES && !shouldStop()) {
      if (!documents.hasNext()) {
        inputExhausted = true;
        break;
      }
      try {
        take(documents.next(), batch);
      } catch (EncodingException e) {
        // By itself it would say that nothing was written, although earlier batches were.
        fail(taken++, "", "", e);
      }
    }
    return batch.entries.isEmpty() ? null : batch;
  }

  private void take(Json.Encoded given, Batch batch) {
    long position = taken++;
    try {
      SystemAttributes own =
          SystemAttributes.of(core.options.json(), given, collection.template(null));
      Json.Encoded document = own.document();
      Address address = own.address() == null ? primaryKeyAddress(document) : own.address();
      // Generate the UUID here, so that retries cannot create duplicates.
      String key = address == null ? UUID.randomUUID().toString() : trackKey(address, batch);
      batch.generated.set(batch.entries.size(), address == null);
      batch.entries.add(PutEntry.of(key, document));
      batch.positions.add(position);
      batch.bytes += document.json().length;
    } catch (InvalidUrnException | ConfigurationException e) {
      fail(position, "", "", e);
    }
  }

  /**
   * Derives the address from the primary key, or returns null to let the server report the error.
   */
  private @Nullable Address primaryKeyAddress(Object document) {
    CollectionSchema known = schema;
    if (known == null || known.primaryKey().isEmpty()) {
      return null;
    }
    String key =
        SystemAttributes.primaryKeyOf(
            declared.withoutUnset(core.options.json().document(document), known), known);
    try {
      return key == null ? null : Address.of(collection.template(null), key);
    } catch (InvalidUrnException e) {
      // Send it under a UUID; the server's error names the offending column.
      return null;
    }
  }

  private static String trackKey(Address address, Batch batch) {
    batch.named.add(address.urn().uuid());
    return SystemAttributes.keyOf(address);
  }

  // Sending

  private Step<BatchOutcome> send(Batch batch) {
    List<Step<BatchResult<WriteResult>>> begun = new ArrayList<>(1);
    return Step.recovering(
        () -> {
          // Run hooks in the caller's context, whichever thread sends the batch.
          context.execute(() -> begun.add(collection.run(core, null, model -> put(model, batch))));
          return begun.get(0).map(result -> new BatchOutcome(batch, result, null));
        },
        error -> {
          if (error instanceof CallInterruptedException) {
            throw error;
          }
          return Step.done(new BatchOutcome(batch, null, error));
        });
  }

  private Step<BatchResult<WriteResult>> put(String model, Batch batch) {
    return BatchFlows.put(
        core,
        new BatchAddressing(model, collection.name()),
        batch.entries,
        options,
        ordered,
        declared.forPuts());
  }

  // Processing results

  private void onOutcome(Effect.Outcome<BatchOutcome> outcome) {
    BatchOutcome sent = outcome.value();
    if (sent == null) {
      fatalError = fatalError == null ? outcome.error() : fatalError;
      return;
    }
    arrived.put(sent.batch.number, sent);
    requestFailed |= sent.error != null;
    advance();
  }

  /** Processes results in order, until one requires another request. */
  private void advance() {
    while (repeat == null && !needsSchema()) {
      BatchOutcome sent = arrived.remove(processed);
      if (sent == null) {
        return;
      }
      processed++;
      inFlight.removeAll(sent.batch.named);
      processOutcome(sent);
    }
  }

  /** Whether a primary key rejected a generated UUID in the next batch to process. */
  private boolean needsSchema() {
    BatchOutcome sent = arrived.get(processed);
    if (schema != null || requestFailed || sent == null || sent.result == null) {
      return false;
    }
    return sent.result.failed().stream()
        .anyMatch(
            failure ->
                sent.batch.generated.get(failure.index())
                    && failure.error() instanceof SchemaViolationException rejected
                    && rejected.violations().stream()
                        .anyMatch(one -> one.rule().equals("primary_key")));
  }

  private void processOutcome(BatchOutcome sent) {
    Batch batch = sent.batch;
    requestFailed |= sent.error != null;
    Map<Integer, BatchFailure> rejected = new HashMap<>();
    if (sent.result != null) {
      ordered = sent.result.ordered();
      sent.result.failed().forEach(failure -> rejected.put(failure.index(), failure));
    }
    Batch resend = new Batch();
    for (int i = 0; i < batch.entries.size(); i++) {
      PutEntry entry = batch.entries.get(i);
      String key = entry.name().toString();
      long position = batch.positions.get(i);
      BatchFailure failure = rejected.get(i);
      Address own =
          failure != null && batch.generated.get(i) ? primaryKeyAddress(entry.document()) : null;
      String offered =
          failure != null && batch.generated.get(i)
              ? EntityFlows.offeredKey(failure.error())
              : null;
      if (sent.error != null) {
        fail(position, key, key, sent.error);
      } else if (own != null) {
        repeated.add(own.urn().uuid());
        resend.entries.add(PutEntry.of(SystemAttributes.keyOf(own), entry.document()));
        resend.positions.add(position);
      } else if (offered != null) {
        // The server has generated the key, so it must not replace a row.
        resend.entries.add(PutEntry.of(offered, entry.document(), 0));
        resend.positions.add(position);
      } else if (failure != null) {
        fail(position, failure.key(), failure.urn(), failure.error());
      } else if (batch.number >= 0
          && !repeated.isEmpty()
          && repeated.contains(Key.of(key).uuid())) {
        // An earlier document with its key may have been written after it.
        resend.entries.add(PutEntry.of(key, entry.document()));
        resend.positions.add(position);
      } else {
        written++;
        if (position < KEYS_MAX) {
          keys.put(position, key);
        }
      }
    }
    repeat = resend.entries.isEmpty() ? null : resend;
  }

  private void fail(long position, String key, String urn, ThemisException error) {
    failed++;
    if (failures.size() < FAILURES_MAX + BATCH_ITEMS * core.options.parallel()) {
      int index = (int) Math.min(position, Integer.MAX_VALUE);
      failures.add(new BatchFailure(index, urn, error, key));
    }
  }

  private long result() {
    if (fatalError != null) {
      throw Step.unchecked(fatalError);
    }
    if (failed > 0) {
      failures.sort(Comparator.comparingInt(BatchFailure::index));
      throw new PutManyException(
          failures,
          failed,
          written,
          List.copyOf(keys.values()),
          !inputExhausted || waiting != null);
    }
    return written;
  }
}
