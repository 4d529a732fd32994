package dev.themisdb.client.core;

import dev.themisdb.client.BatchFailure;
import dev.themisdb.client.BatchResult;
import dev.themisdb.client.CallOptions;
import dev.themisdb.client.Key;
import dev.themisdb.client.ListedEntity;
import dev.themisdb.client.PutEntry;
import dev.themisdb.client.PutManyResult;
import dev.themisdb.client.Urn;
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
 * Any number of documents on their way into a collection, never all of them in memory.
 *
 * <p>They are taken and encoded as there is room for another batch; a few batches are on their way
 * meanwhile. Of two documents with the same key the later one has to win, so a batch that has a key
 * of one on its way waits for all of those. Every batch waits until a response shows that no
 * constraint makes their order matter.
 *
 * <p>Documents without a key get a uuid. If a collection refuses that for its primary key, its
 * schema is fetched, keys are derived here from then on, and what was refused is sent again.
 * Batches are settled in the order given for that.
 *
 * <p>A document that is refused does not keep others from being written. Taking ends early where it
 * would lead nowhere: a batch got no answer, or too many documents were refused.
 */
public final class PutMany {

  private static final int KEYS_MAX = 100_000;
  private static final int FAILURES_MAX = 1000;

  // What costs a request little of its work, and lets the next documents be read meanwhile.
  private static final int BATCH_ITEMS = 1000;
  private static final int BATCH_BYTES = 2 * 1024 * 1024;

  /** Documents that travel together. */
  private static final class Batch {
    final List<PutEntry> entries = new ArrayList<>();

    /** The places of these in all that were taken. */
    final List<Long> places = new ArrayList<>();

    /** The uuids of those whose names others may have, too. */
    final Set<String> named = new HashSet<>();

    /** The indexes of those whose keys were made up here. */
    final BitSet madeUp = new BitSet();

    int bytes;

    /** Its place among the batches, from 0; -1 for documents that are sent again. */
    long number = -1;

    /** Moves the documents from an index on into a new batch; null if there are none. */
    @Nullable Batch splitOff(int from) {
      int size = entries.size();
      if (from == size) {
        return null;
      }
      Batch rest = new Batch();
      rest.entries.addAll(entries.subList(from, size));
      rest.places.addAll(places.subList(from, size));
      rest.madeUp.or(madeUp.get(from, size));
      rest.named.addAll(named);
      entries.subList(from, size).clear();
      places.subList(from, size).clear();
      madeUp.clear(from, size);
      return rest;
    }
  }

  /** What a batch came to: an answer, or why there is none. */
  private record Sent(
      Batch batch, @Nullable BatchResult<WriteResult> result, @Nullable ThemisException error) {}

  private final Core core;
  private final CollectionRef collection;
  private final Iterator<?> documents;
  private final CallOptions options;
  private final Executor context;
  private final Set<String> underway = new HashSet<>();
  private final TreeMap<Long, String> keys = new TreeMap<>();
  private final List<BatchFailure> failures = new ArrayList<>();

  /** What came back before an earlier batch did, by number. */
  private final Map<Long, Sent> arrived = new HashMap<>();

  /** The uuids of documents that were sent again under their primary keys. */
  private final Set<String> repeated = new HashSet<>();

  private @Nullable CollectionSchema schema;
  private @Nullable Batch repeat;
  private long numbered;
  private long settled;
  private @Nullable Batch waiting;
  private @Nullable Throwable broken;
  private boolean hasUnkeyed;
  private volatile boolean ordered = true;
  private boolean unanswered;
  private boolean read;
  private long taken;
  private long written;
  private long failed;

  private PutMany(Core core, CollectionRef collection, Iterator<?> documents, CallOptions options) {
    this.core = core;
    this.collection = collection;
    this.documents = documents;
    this.options = options;
    this.context = core.hooks.callerContext();
    if (options.idempotencyKey() != null) {
      throw new ConfigurationException("putMany gives each of its batches a key of its own");
    }
  }

  /**
   * Writes all documents; throws PutManyException if some were not written, once nothing is on its
   * way any more.
   *
   * @param core the client's state
   * @param collection the collection
   * @param documents documents, or their keys and them: {@code PutEntry}s, entries of maps
   * @param options those of each batch
   * @return what was written
   */
  public static Step<PutManyResult> all(
      Core core, CollectionRef collection, Iterator<?> documents, CallOptions options) {
    return new PutMany(core, collection, documents, options).go();
  }

  private Step<PutManyResult> go() {
    return Step.await(
        new Effect.Pump<>(this::next, this::arrive, core.options.parallel()),
        (done, failure) -> {
          if (failure instanceof InterruptedException || failure instanceof Step.Interruption) {
            throw new CallInterruptedException("putMany was interrupted", 0, "-", true, failure);
          }
          Step.orThrow(done, failure);
          return resume();
        });
  }

  /** Goes on when nothing is on its way. */
  private Step<PutManyResult> resume() {
    if (broken != null) {
      return Step.done(result());
    }
    Batch again = repeat;
    if (again != null) {
      repeat = null;
      return send(again)
          .then(
              sent -> {
                settle(sent);
                return advanced();
              });
    }
    if (needsSchema()) {
      return fetchSchema().then(done -> advanced());
    }
    return isOver() || (read && waiting == null) ? Step.done(result()) : go();
  }

  private Step<PutManyResult> advanced() {
    advance();
    return resume();
  }

  private Step<Boolean> fetchSchema() {
    RequestBuilder ask = new RequestBuilder(Operation.GET_SCHEMA, options);
    ask.path("collection", collection.name(), RequestBuilder.NAME);
    return Step.recovering(
        () ->
            ask.answer(core, CollectionSchema.class)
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
          unanswered = true;
          return Step.done(false);
        });
  }

  private boolean isOver() {
    return broken != null || unanswered || failures.size() >= FAILURES_MAX;
  }

  // Taking

  /** The next batch; null after the last, and where the next one has to wait for others. */
  private @Nullable Supplier<Step<Sent>> next() {
    if (repeat != null || needsSchema() || arrived.size() > core.options.parallel()) {
      return null;
    }
    if (isOver()) {
      return null;
    }
    Batch batch = waiting;
    waiting = null;
    try {
      batch = batch != null ? batch : take();
    } catch (RuntimeException | Error e) {
      // Of who gives the documents: what is on its way ends first.
      broken = e;
    }
    if (batch == null || broken != null) {
      return null;
    }
    deriveKeys(batch);
    if ((ordered && settled < numbered) || batch.named.stream().anyMatch(underway::contains)) {
      waiting = batch;
      return null;
    }
    if (!hasUnkeyed && !batch.madeUp.isEmpty()) {
      // A primary key may reject the first generated uuids, and no document must overtake theirs.
      hasUnkeyed = true;
      waiting = batch.splitOff(batch.madeUp.nextClearBit(batch.madeUp.nextSetBit(0)));
    }
    underway.addAll(batch.named);
    batch.number = numbered++;
    Batch ready = batch;
    return () -> send(ready);
  }

  /** Replaces generated uuids by primary keys, if the schema has arrived meanwhile. */
  private void deriveKeys(Batch batch) {
    for (int index : batch.madeUp.stream().toArray()) {
      Object document = batch.entries.get(index).document();
      Address own = derived(document);
      if (own != null) {
        batch.entries.set(index, PutEntry.of(note(own, batch), document));
        batch.madeUp.clear(index);
      }
    }
  }

  private @Nullable Batch take() {
    Batch batch = new Batch();
    while (batch.entries.size() < BATCH_ITEMS && batch.bytes < BATCH_BYTES && !isOver()) {
      if (!documents.hasNext()) {
        read = true;
        break;
      }
      take(documents.next(), batch);
    }
    return batch.entries.isEmpty() ? null : batch;
  }

  private void take(Object given, Batch batch) {
    long place = taken++;
    String key = "";
    try {
      PutEntry entry = paired(given);
      Json json = core.options.json();
      Json.Encoded document;
      if (entry == null) {
        SystemAttributes own = SystemAttributes.of(json, given, collection.any(null));
        document = own.document();
        Address address = own.address() == null ? derived(document) : own.address();
        // A uuid of the client's, so that a repeated attempt writes nothing twice.
        key = address == null ? UUID.randomUUID().toString() : note(address, batch);
        batch.madeUp.set(batch.entries.size(), address == null);
      } else {
        key = entry.name().toString();
        Urn any = collection.any(key);
        document = SystemAttributes.under(json, key, entry.document(), any);
        key = note(Address.of(any, key), batch);
      }
      batch.entries.add(new PutEntry(key, document, entry == null ? null : entry.ifMatch()));
      batch.places.add(place);
      batch.bytes += document.json().length;
    } catch (InvalidUrnException | EncodingException | ConfigurationException e) {
      fail(place, key, key, e);
    }
  }

  /**
   * Where a document belongs by its primary key; null where the server has to say what is wrong.
   */
  private @Nullable Address derived(Object document) {
    CollectionSchema known = schema;
    if (known == null || known.primaryKey().isEmpty()) {
      return null;
    }
    String key = SystemAttributes.primaryKeyOf(core.options.json().document(document), known);
    try {
      return key == null ? null : Address.of(collection.any(null), key);
    } catch (InvalidUrnException e) {
      // Sent under a uuid, it is refused with the column that is to blame.
      return null;
    }
  }

  private static String note(Address address, Batch batch) {
    batch.named.add(address.urn().uuid());
    return SystemAttributes.keyOf(address);
  }

  /** A key and its document, where that is what was given; null for a document. */
  private static @Nullable PutEntry paired(Object given) {
    if (given instanceof PutEntry entry) {
      return entry;
    }
    if (given instanceof Map.Entry<?, ?> pair) {
      return PutEntry.of(BatchAddressing.key(pair.getKey()), pair.getValue());
    }
    if (given instanceof ListedEntity entity && entity.doc() != null) {
      return PutEntry.of(entity.key(), entity.doc());
    }
    return null;
  }

  // Sending

  private Step<Sent> send(Batch batch) {
    List<Step<BatchResult<WriteResult>>> begun = new ArrayList<>(1);
    return Step.recovering(
        () -> {
          // To hooks it is the caller's, whichever thread sends it.
          context.execute(() -> begun.add(collection.run(core, null, model -> put(model, batch))));
          return begun.get(0).map(result -> new Sent(batch, result, null));
        },
        error -> {
          if (error instanceof CallInterruptedException) {
            throw error;
          }
          return Step.done(new Sent(batch, null, error));
        });
  }

  private Step<BatchResult<WriteResult>> put(String model, Batch batch) {
    return BatchFlows.put(
        core, new BatchAddressing(model, collection.name()), batch.entries, options, ordered);
  }

  // Settling

  private void arrive(Effect.Outcome<Sent> outcome) {
    Sent sent = outcome.value();
    if (sent == null) {
      broken = broken == null ? outcome.error() : broken;
      return;
    }
    arrived.put(sent.batch.number, sent);
    unanswered |= sent.error != null;
    advance();
  }

  /** Settles batches in their order, as far as that takes no request. */
  private void advance() {
    while (repeat == null && !needsSchema()) {
      Sent sent = arrived.remove(settled);
      if (sent == null) {
        return;
      }
      settled++;
      underway.removeAll(sent.batch.named);
      settle(sent);
    }
  }

  /** Whether a primary key has refused a made-up uuid in the batch that is to be settled next. */
  private boolean needsSchema() {
    Sent sent = arrived.get(settled);
    if (schema != null || unanswered || sent == null || sent.result == null) {
      return false;
    }
    return sent.result.failed().stream()
        .anyMatch(
            failure ->
                sent.batch.madeUp.get(failure.index())
                    && failure.error() instanceof SchemaViolationException refused
                    && refused.violations().stream()
                        .anyMatch(one -> one.rule().equals("primary_key")));
  }

  private void settle(Sent sent) {
    Batch batch = sent.batch;
    unanswered |= sent.error != null;
    Map<Integer, BatchFailure> refused = new HashMap<>();
    if (sent.result != null) {
      ordered = sent.result.ordered();
      sent.result.failed().forEach(failure -> refused.put(failure.index(), failure));
    }
    Batch again = new Batch();
    for (int i = 0; i < batch.entries.size(); i++) {
      PutEntry entry = batch.entries.get(i);
      String key = entry.name().toString();
      long place = batch.places.get(i);
      BatchFailure failure = refused.get(i);
      Address own = failure != null && batch.madeUp.get(i) ? derived(entry.document()) : null;
      if (sent.error != null) {
        fail(place, key, key, sent.error);
      } else if (own != null) {
        repeated.add(own.urn().uuid());
        again.entries.add(PutEntry.of(SystemAttributes.keyOf(own), entry.document()));
        again.places.add(place);
      } else if (failure != null) {
        fail(place, failure.key(), failure.urn(), failure.error());
      } else if (batch.number >= 0
          && !repeated.isEmpty()
          && repeated.contains(Key.of(key).uuid())) {
        // An earlier document with its key may have been written after it.
        again.entries.add(PutEntry.of(key, entry.document()));
        again.places.add(place);
      } else {
        written++;
        if (place < KEYS_MAX) {
          keys.put(place, key);
        }
      }
    }
    repeat = again.entries.isEmpty() ? null : again;
  }

  private void fail(long place, String key, String urn, ThemisException error) {
    failed++;
    if (failures.size() < FAILURES_MAX + BATCH_ITEMS * core.options.parallel()) {
      int index = (int) Math.min(place, Integer.MAX_VALUE);
      failures.add(new BatchFailure(index, urn, error, key));
    }
  }

  private PutManyResult result() {
    if (broken != null) {
      throw Step.unchecked(broken);
    }
    List<String> known = List.copyOf(keys.values());
    if (failed > 0) {
      failures.sort(Comparator.comparingInt(BatchFailure::index));
      throw new PutManyException(failures, failed, written, known, !read || waiting != null);
    }
    return new PutManyResult(written, known);
  }
}
