package dev.themisdb.client.core;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.themisdb.client.CascadeTiming;
import dev.themisdb.client.Entity;
import dev.themisdb.client.Urn;
import dev.themisdb.client.errors.ApiException;
import dev.themisdb.client.generated.TransactionResult;
import dev.themisdb.client.generated.TransactionRetry;
import dev.themisdb.client.generated.TransactionWrite;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * The read set and write set of a transaction: its steps, and the net write of each entity. It does
 * no I/O, and a method that throws changes nothing.
 */
final class TransactionBuffer {

  static final String SEQUENTIAL = "sequential";
  static final int CHECKS_MAX = 10_000;
  private static final int WRITES_MAX = 10_000;
  private static final int OPERATIONS_MAX = WRITES_MAX + CHECKS_MAX;
  private static final int BYTES_MAX = 8 * 1024 * 1024;
  private static final Json.Encoded NO_BODY = new Json.Encoded(new byte[0]);

  /** One operation of a commit request, without its closing brace, and its writer schema. */
  record Entry(Urn urn, String encoded, @Nullable String schema) {}

  /** An entity as it was read. An absent one has version 0 and no document. */
  private record Read(long version, @Nullable ObjectNode document) {}

  private enum Op {
    PUT,
    PATCH,
    DELETE
  }

  /** A typed put has its type. It keeps what that does not declare, unless it {@code replaces}. */
  private record Write(
      Op op,
      Json.Encoded body,
      @Nullable String name,
      boolean isUpdate,
      @Nullable DocumentSchema type,
      boolean replaces) {
    Write(Op op, Json.Encoded body, @Nullable String name) {
      this(op, body, name, false, null, false);
    }

    @Nullable String schema() {
      return type == null ? null : replaces ? type.forReplacing() : type.forPuts();
    }
  }

  private final Json json;
  private final Map<Urn, Read> reads = new LinkedHashMap<>();
  private final Map<Urn, Write> writes = new LinkedHashMap<>();
  private final Map<String, String> writtenModels = new HashMap<>();
  private long bytes;
  private final Map<String, Address> named = new HashMap<>();

  /** The writes as they were made, until they exceed the limits of a request. */
  private final List<Map.Entry<Urn, Write>> steps = new ArrayList<>();

  /** The name under which a node has cached the first {@code cachedSteps}. */
  private @Nullable String writeSet;

  private int cachedSteps;
  private long stepBytes;
  private boolean hasDelete;

  private final CascadeTiming cascades;

  private boolean mayHideCascades;

  /** Whether cascades or defaults could give the steps another effect than the net writes. */
  private boolean dependsOnOrder;

  /** The read sets of statements, in the server's opaque form. */
  private final Set<String> statementReads = new LinkedHashSet<>();

  private long readCount;

  TransactionBuffer(Json json, CascadeTiming cascades) {
    this.cascades = cascades;
    this.json = json;
  }

  synchronized boolean wasRead(Urn urn) {
    return reads.containsKey(urn);
  }

  /** The version that was read; 0 if there was no entity, or no read. */
  synchronized long version(Urn urn) {
    Read read = reads.get(urn);
    return read == null ? 0 : read.version;
  }

  /** Whether {@link #document} can answer without a read. */
  synchronized boolean knows(Urn urn) {
    return wasRead(urn) || (writes.containsKey(urn) && !isPatched(urn));
  }

  /** Whether the write of the entity is a patch, which needs it to exist. */
  synchronized boolean isPatched(Urn urn) {
    Write write = writes.get(urn);
    return write != null && write.op == Op.PATCH;
  }

  /** Throws TooLargeException if, after so many more reads, no commit could validate them all. */
  synchronized void checkRoomToRead(int count) {
    if (reads.size() + count > WRITES_MAX + CHECKS_MAX) {
      throw tooLarge((long) reads.size() + count, "entities read", WRITES_MAX + CHECKS_MAX);
    }
  }

  synchronized void recordRead(Entity entity) {
    remember(new Address(entity.urn(), entity.name()));
    recordRead(entity.urn(), entity.version(), entity.doc());
  }

  /** The first of concurrent reads wins, so that reads are repeatable. */
  synchronized void recordRead(Urn urn, long version, @Nullable ObjectNode document) {
    reads.putIfAbsent(urn, new Read(version, document));
  }

  /**
   * A new copy of a known entity as the transaction sees it. Throws EntityNotFoundException if it
   * was patched but does not exist.
   */
  synchronized @Nullable ObjectNode document(Address address) {
    remember(address);
    Write write = writes.get(address.urn());
    if (write != null && write.op != Op.PATCH) {
      return write.op == Op.PUT ? json.document(write.body) : null;
    }
    Read read = reads.get(address.urn());
    ObjectNode stored = read == null || read.document == null ? null : read.document.deepCopy();
    if (write == null) {
      return stored;
    }
    if (stored == null) {
      throw nothingToPatch(address);
    }
    return MergePatch.apply(stored, json.document(write.body));
  }

  /** Replaces any earlier write of the entity with a put; see {@link #keepsEarlierWrite}. */
  synchronized void put(Address address, Json.Encoded document, DocumentSchema type) {
    Write plain = putOf(address, document);
    Write earlier = writes.get(address.urn());
    boolean replaces = earlier != null && (earlier.op == Op.DELETE || earlier.replaces);
    store(
        address,
        type.isTyped() ? new Write(Op.PUT, document, plain.name, false, type, replaces) : plain,
        null);
  }

  /** Whether a put of this type would keep attributes that only an earlier write has. */
  synchronized boolean keepsEarlierWrite(Urn urn, DocumentSchema type) {
    Write earlier = writes.get(urn);
    return type.isTyped()
        && earlier != null
        && earlier.op != Op.DELETE
        && !type.equals(earlier.type);
  }

  /** The type of the entity's put, which may store more than it has; null for any other write. */
  synchronized @Nullable DocumentSchema typeOfPut(Urn urn) {
    Write write = writes.get(urn);
    return write == null ? null : write.type;
  }

  /** Returns a buffer with only the write of this entity. */
  synchronized TransactionBuffer only(Address address) {
    TransactionBuffer copy = new TransactionBuffer(json, CascadeTiming.IMMEDIATE);
    copy.append(address, Objects.requireNonNull(writes.get(address.urn())), null);
    return copy;
  }

  /**
   * Replaces a put with that of the whole document that it stores, so that nothing is generated
   * again.
   */
  synchronized void complete(Address address, ObjectNode document) {
    Urn urn = address.urn();
    Write whole = putOf(address, encoded(document));
    checkRoomToWrite(Map.of(urn, whole));
    Write put = writes.put(urn, whole);
    bytes += sizeOf(whole) - sizeOf(put);
    int at = steps.lastIndexOf(Map.entry(urn, Objects.requireNonNull(put)));
    if (at < 0) {
      append(address, whole, null);
      return;
    }
    steps.set(at, Map.entry(urn, whole));
    stepBytes += sizeOf(whole) - sizeOf(put);
    if (at < cachedSteps) {
      recordWriteSet(null);
    }
  }

  /** Replaces any earlier write of the entity with a delete. */
  synchronized void delete(Address address) {
    store(address, new Write(Op.DELETE, NO_BODY, null), null);
  }

  synchronized void recordStatementReads(@Nullable String read, long count) {
    if (read != null) {
      statementReads.add(read);
    }
    readCount = count;
  }

  /** Adds all writes of a statement, or throws TooLargeException. */
  synchronized void recordStatementWrites(List<TransactionWrite> given) {
    List<Map.Entry<Urn, Write>> made = new ArrayList<>();
    Map<Urn, Write> net = new HashMap<>();
    for (TransactionWrite one : given) {
      ObjectNode document = one.doc();
      boolean isUpdate = Boolean.TRUE.equals(one.isUpdate());
      Write write =
          document == null
              ? new Write(Op.DELETE, NO_BODY, null)
              : new Write(Op.PUT, encoded(document), one.name(), isUpdate, null, false);
      Urn urn = Urn.parse(one.urn());
      made.add(Map.entry(urn, write));
      net.put(urn, write);
    }
    checkRoomToWrite(net);
    made.forEach(
        step -> append(new Address(step.getKey(), step.getValue().name), step.getValue(), null));
  }

  synchronized List<String> statementReads() {
    return List.copyOf(statementReads);
  }

  synchronized long readCount() {
    return readCount;
  }

  synchronized boolean hasWrites() {
    return !writes.isEmpty();
  }

  /** Whether the reads may have straddled another commit, which one read by key cannot. */
  synchronized boolean mayBeInconsistent() {
    return reads.size() > 1 || !statementReads.isEmpty();
  }

  /** The writes that a statement must see, apart from those of {@link #writeSet()}. */
  synchronized List<Entry> writes() {
    if (defersSteps()) {
      return writes.entrySet().stream()
          .sorted(Comparator.comparing(each -> each.getValue().op == Op.DELETE))
          .map(each -> entry(each.getKey(), each.getValue()))
          .toList();
    }
    var made = hasAllSteps() ? steps.subList(cachedSteps, steps.size()) : writes.entrySet();
    return made.stream().map(step -> entry(step.getKey(), step.getValue())).toList();
  }

  /** The name of the writes that a node has cached. */
  synchronized @Nullable String writeSet() {
    return hasAllSteps() && !defersSteps() ? writeSet : null;
  }

  /** Records the name under which a node has cached all writes so far, or that none has. */
  synchronized void recordWriteSet(@Nullable String name) {
    writeSet = name;
    cachedSteps = name == null ? 0 : steps.size();
  }

  /** Statements are routed by the first write, so that they reach the node with the cache. */
  synchronized @Nullable Urn firstWritten() {
    return steps.isEmpty() ? null : steps.get(0).getKey();
  }

  private boolean defersSteps() {
    return cascades == CascadeTiming.DEFERRED && dependsOnOrder;
  }

  private boolean hasAllSteps() {
    return steps.size() <= OPERATIONS_MAX && stepBytes <= BYTES_MAX;
  }

  /** The request to reserve all that was read and written. */
  synchronized TransactionRetry footprint(int conflicts, long durationMs, long renewalGapMs) {
    List<String> read = reads.keySet().stream().map(Urn::toString).toList();
    List<String> written = writes.keySet().stream().map(Urn::toString).toList();
    return new TransactionRetry(
        conflicts, durationMs, renewalGapMs, read, written, statementReads());
  }

  /** The members of a request that hold these operations. */
  static String toJson(List<Entry> entries) {
    List<String> schemas =
        entries.stream().map(Entry::schema).filter(Objects::nonNull).distinct().toList();
    StringJoiner text = new StringJoiner(",", "\"operations\":[", "]");
    for (Entry entry : entries) {
      text.add(
          entry.encoded
              + (entry.schema == null
                  ? "}"
                  : ",\"writer_schema\":" + schemas.indexOf(entry.schema) + "}"));
    }
    return text
        + (schemas.isEmpty() ? "" : ",\"writer_schemas\":[" + String.join(",", schemas) + "]");
  }

  /** Whether there was a delete since cascades were last recorded, and the steps can be sent. */
  synchronized boolean needsPreview() {
    return mayHideCascades && cascades != CascadeTiming.DEFERRED && !"collapsed".equals(mode());
  }

  /** Records that the steps so far remove entities, provided that they keep their versions. */
  synchronized void recordCascades(List<TransactionResult> removed) {
    for (TransactionResult item : removed) {
      Urn urn = Urn.parse(item.urn());
      reads.put(urn, new Read(wasRead(urn) ? version(urn) : item.version(), null));
      Write write = writes.replace(urn, new Write(Op.DELETE, NO_BODY, null));
      bytes -= write == null ? 0 : write.body.json().length;
    }
    mayHideCascades = false;
  }

  /** Adds a patch; false if the entity must be read first. Throws EntityNotFoundException. */
  synchronized boolean patch(Address address, Json.Encoded changes) {
    Urn urn = address.urn();
    ObjectNode current = knows(urn) ? document(address) : null;
    if (current == null && knows(urn)) {
      throw nothingToPatch(address);
    }
    Write earlier = writes.get(urn);
    if (earlier == null) {
      store(address, new Write(Op.PATCH, changes, null), null);
      return true;
    }
    if (earlier.op == Op.PATCH) {
      ObjectNode composed = json.document(earlier.body);
      if (MergePatch.compose(composed, json.document(changes))) {
        store(address, new Write(Op.PATCH, encoded(composed), null), changes);
        return true;
      }
    }
    if (current != null) {
      Json.Encoded merged = encoded(MergePatch.apply(current, json.document(changes)));
      store(address, putOf(address, merged), changes);
    }
    return current != null;
  }

  /** The writes, then a check for each entity that was only read. Throws TooLargeException. */
  synchronized List<Entry> operations() {
    List<Entry> checks = unwritten();
    if (checks.size() > CHECKS_MAX) {
      throw tooLarge(checks.size(), "entities read but not written", CHECKS_MAX);
    }
    List<Entry> all = new ArrayList<>();
    writes.forEach((urn, write) -> all.add(entry(urn, write)));
    all.addAll(checks);
    return all;
  }

  /** The mode of the commit: the steps are sent as sequential, the operations otherwise. */
  synchronized @Nullable String mode() {
    if (!dependsOnOrder || defersSteps()) {
      return null;
    }
    boolean fits = steps.size() + unwritten().size() <= OPERATIONS_MAX && stepBytes <= BYTES_MAX;
    return fits ? SEQUENTIAL : "collapsed";
  }

  /** Every write in the order made, then a check for each entity that was only read. */
  synchronized List<Entry> steps() {
    List<Entry> all = new ArrayList<>();
    steps.forEach(step -> all.add(entry(step.getKey(), step.getValue())));
    all.addAll(unwritten());
    return all;
  }

  /** The entity with the URN that an error gives, if the transaction knows it by a name. */
  synchronized @Nullable Address address(String urn) {
    return named.get(urn);
  }

  /** A check for each entity that was read. */
  synchronized List<Entry> checks() {
    return reads.keySet().stream().map(urn -> entry(urn, null)).toList();
  }

  private List<Entry> unwritten() {
    return checks().stream().filter(each -> !writes.containsKey(each.urn)).toList();
  }

  private void remember(Address address) {
    if (address.name() != null) {
      named.put(address.urn().toString(), address);
    }
  }

  private Write putOf(Address address, Json.Encoded document) {
    Write earlier = writes.get(address.urn());
    String name = address.name() == null && earlier != null ? earlier.name : address.name();
    return new Write(Op.PUT, document, name);
  }

  /** Sets the net write of an entity; {@code merged} is a patch that was merged into it. */
  private void store(Address address, Write write, Json.@Nullable Encoded merged) {
    checkRoomToWrite(Map.of(address.urn(), write));
    append(address, write, merged);
  }

  private void checkRoomToWrite(Map<Urn, Write> net) {
    long count = writes.size();
    long total = bytes;
    for (Map.Entry<Urn, Write> each : net.entrySet()) {
      count += writes.containsKey(each.getKey()) ? 0 : 1;
      total += sizeOf(each.getValue()) - sizeOf(writes.get(each.getKey()));
    }
    if (count > WRITES_MAX) {
      throw tooLarge(count, "writes", WRITES_MAX);
    }
    if (total > BYTES_MAX) {
      throw tooLarge(total, "bytes of documents", BYTES_MAX);
    }
  }

  private static long sizeOf(@Nullable Write write) {
    return write == null ? 0 : write.body.json().length;
  }

  private void append(Address address, Write write, Json.@Nullable Encoded merged) {
    Urn urn = address.urn();
    if (writtenModels.putIfAbsent(scopeOf(urn), urn.model()) == null
        && urn.model().equals("graph")) {
      readdressMisses(urn);
    }
    bytes += sizeOf(write) - sizeOf(writes.put(urn, write));
    remember(address);
    Write step = merged == null ? write : new Write(Op.PATCH, merged, null);
    if (steps.size() <= OPERATIONS_MAX && stepBytes <= BYTES_MAX) {
      steps.add(Map.entry(urn, step));
    }
    stepBytes += step.body.json().length;
    mayHideCascades |= step.op == Op.DELETE;
    hasDelete |= step.op == Op.DELETE;
    dependsOnOrder |= merged != null || (hasDelete && stepBytes > 0);
  }

  /** The model under which {@code namespace/collection} was first written. */
  synchronized @Nullable String writtenModel(String scope) {
    return writtenModels.get(scope);
  }

  private static String scopeOf(Urn urn) {
    return urn.namespace() + "/" + urn.collection();
  }

  /** Reads of a missing collection had to guess its model, which its first edge now settles. */
  private void readdressMisses(Urn edge) {
    for (Urn urn : List.copyOf(reads.keySet())) {
      if (!urn.model().equals(edge.model())
          && scopeOf(urn).equals(scopeOf(edge))
          && version(urn) == 0) {
        reads.remove(urn);
        reads.put(Address.of(edge, urn.uuid()).urn(), new Read(0, null));
      }
    }
  }

  private Entry entry(Urn urn, @Nullable Write write) {
    StringBuilder text = new StringBuilder("{\"urn\":\"").append(urn).append("\",\"op\":\"");
    boolean staysAbsent = wasRead(urn) && version(urn) == 0 && !dependsOnOrder;
    if (write == null || (write.op == Op.DELETE && staysAbsent)) {
      text.append("check\"");
    } else {
      text.append(write.op.name().toLowerCase(Locale.ROOT)).append('"');
      if (write.op != Op.DELETE) {
        text.append(",\"doc\":").append(new String(write.body.json(), StandardCharsets.UTF_8));
      }
      if (write.isUpdate) {
        text.append(",\"is_update\":true");
      }
      if (write.name != null) {
        text.append(",\"name\":").append(Json.text(write.name));
      }
    }
    if (wasRead(urn)) {
      text.append(",\"if_match\":").append(version(urn));
    }
    return new Entry(urn, text.toString(), write == null ? null : write.schema());
  }

  /** Bypasses the application's mapper, which may omit the nulls of a patch. */
  private static Json.Encoded encoded(ObjectNode tree) {
    return Json.encodeTree(tree);
  }

  /** Builds the server's error for a problem detected before the commit. */
  static ApiException.Facts problem(int status, String code, String detail, ObjectNode members) {
    members.put("status", status).put("code", code).put("detail", detail);
    return new ApiException.Facts(status, members, false, 0, "-", false);
  }

  /** The name of an entity in error messages. */
  static String label(Address address) {
    return address.urn().collection() + "/" + SystemAttributes.keyOf(address);
  }

  private static ApiException nothingToPatch(Address address) {
    String detail = label(address) + " is patched, but does not exist.";
    return ApiException.of(problem(404, "entity_not_found", detail, Json.object()));
  }

  private static ApiException tooLarge(long count, String what, int limit) {
    String detail =
        String.format(
            Locale.US,
            "The transaction has %,d %s (limit %,d); split it into smaller ones.",
            count,
            what,
            limit);
    return ApiException.of(
        problem(413, "transaction_too_large", detail, Json.object().put("limit", limit)));
  }
}
