package dev.themisdb.client.core;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.themisdb.client.CallOptions;
import dev.themisdb.client.DeleteEntry;
import dev.themisdb.client.DocumentWrite;
import dev.themisdb.client.ReadOptions;
import dev.themisdb.client.Urn;
import dev.themisdb.client.WriteInfo;
import dev.themisdb.client.WriteOptions;
import dev.themisdb.client.WriteResult;
import dev.themisdb.client.errors.ConfigurationException;
import dev.themisdb.client.generated.Model;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The flows of a DocumentCollection, which documents the methods, in or outside a transaction.
 *
 * @param <T> the document type
 */
public final class CollectionFlows<T> {

  private static final Pattern UPDATE_OPERATOR =
      Pattern.compile(
          "\\$(set|unset|inc|mul|min|max|push|pull|pullAll|pop|addToSet|add_to_set|setOnInsert"
              + "|set_on_insert|rename|currentDate|bit)");

  private static final Set<String> EDGE_ENDS = Set.of("_from", "_to");

  /** How many documents of a stream decide on the model of a new collection. */
  private static final int LOOKAHEAD = 1000;

  final Core core;
  final CollectionRef ref;
  final TypeReference<T> type;

  /** For writes of edges, which create a graph collection unless a model was chosen. */
  private final CollectionRef edgeRef;

  private final Json json;
  private final @Nullable TransactionAttempt attempt;

  /** Creates the flows outside a transaction. The model is that of a collection yet to create. */
  public CollectionFlows(Core core, String name, TypeReference<T> type, @Nullable Model model) {
    this(
        core,
        ref(core, name, model, Objects.requireNonNullElse(core.options.model(), "document")),
        ref(core, name, model, "graph"),
        new DocumentType<>(type),
        null);
  }

  private CollectionFlows(
      Core core,
      CollectionRef ref,
      CollectionRef edgeRef,
      TypeReference<T> type,
      @Nullable TransactionAttempt attempt) {
    this.core = core;
    this.ref = ref;
    this.edgeRef = edgeRef;
    this.type = type;
    this.json = core.options.json();
    this.attempt = attempt;
  }

  private static CollectionRef ref(Core core, String name, @Nullable Model chosen, String usual) {
    return new CollectionRef(
        chosen == null ? usual : chosen.wire(), core.options.namespace(), name);
  }

  /** Returns the same collection inside a transaction. */
  public CollectionFlows<T> within(TransactionAttempt attempt) {
    if (!attempt.core.root.equals(core.root)) {
      throw new ConfigurationException(
          "the collection '"
              + name()
              + "' belongs to another connection than the transaction: run the transaction on its own database");
    }
    if (!Acting.isSame(core.acting, attempt.core.acting)) {
      throw new ConfigurationException(
          "the collection '"
              + name()
              + "' acts for another user than the transaction: run the transaction on the database that actingAs returned, and take its collections");
    }
    return new CollectionFlows<>(attempt.core, ref, edgeRef, type, attempt);
  }

  /** Returns the same collection of a view with these defaults. */
  public CollectionFlows<T> with(ReadOptions options) {
    ref.checkNamespace(options.namespace());
    var defaults = new CallDefaults(null, null, options.consistency(), options.maxLag());
    return new CollectionFlows<>(
        new Core(core, defaults).limitedTo(options.timeout()), ref, edgeRef, type, attempt);
  }

  /** Returns the same collection of a view with this timeout. */
  public CollectionFlows<T> with(CallOptions options) {
    ref.checkNamespace(options.namespace());
    return new CollectionFlows<>(core.limitedTo(options.timeout()), ref, edgeRef, type, attempt);
  }

  /** Returns the collection's name. */
  public String name() {
    return ref.name();
  }

  /** Returns the flows by filter. */
  public DocumentFlows<T> documents() {
    return attempt == null
        ? new DocumentFlows<>(core, ref, type, null)
        : inTransaction(attempt, null).documents(type);
  }

  private TransactionFlows inTransaction(TransactionAttempt open, @Nullable Duration timeout) {
    return new TransactionFlows(open, core.limitedTo(timeout), ref, edgeRef, type);
  }

  /** Returns the flows that transactions do not support; throws inside of one. */
  public StandaloneFlows<T> standalone(String method) {
    if (attempt != null) {
      throw new ConfigurationException(
          method + " is not supported in a transaction: use find or query, or call it outside");
    }
    return new StandaloneFlows<>(this);
  }

  /** Reads a document. */
  public Step<Optional<T>> get(Object key, ReadOptions options) {
    check(options);
    return attempt != null
        ? inTransaction(attempt, options.timeout()).get(text(key), type)
        : ref.runOnEntity(core, text(key), entity -> EntityFlows.get(core, entity, type, options));
  }

  /** Reads documents in order, and fails if any read does. */
  public Step<List<Optional<T>>> getMany(Collection<?> keys, ReadOptions options) {
    check(options);
    if (attempt != null) {
      return inTransaction(attempt, options.timeout()).batchGet(keys, type);
    }
    List<CharSequence> names = BatchAddressing.keys(keys);
    return ref.run(core, null, model -> BatchFlows.get(core, addressing(model), names, options))
        .map(
            result -> {
              result.throwIfFailed();
              return IntStream.range(0, result.size())
                  .mapToObj(
                      at ->
                          result
                              .entity(at)
                              .map(one -> decode(one.doc(), one.urn(), one.name(), one.version())))
                  .toList();
            });
  }

  /** Creates a document under its own key, its primary key or a new UUID. */
  public Step<DocumentWrite> insert(T document, WriteOptions options) {
    Json.Encoded encoded = encodeForInsert(document, options);
    return attempt != null
        ? inTransaction(attempt, options.timeout())
            .writingEdges(isEdge(encoded))
            .insert(encoded)
            .map(key -> new DocumentWrite(key, null, true, null, false))
        : create(encoded, false, options).map(response -> receipt(response.written(true)));
  }

  /** Creates a document, and yields it as it is stored. */
  public Step<T> insertAndGet(T document, WriteOptions options) {
    Json.Encoded encoded = encodeForInsert(document, options);
    return attempt != null
        ? inTransaction(attempt, options.timeout())
            .writingEdges(isEdge(encoded))
            .insertAndGet(encoded, type)
        : create(encoded, true, options).map(response -> response.decodeWritten(json, type));
  }

  private Json.Encoded encodeForInsert(T document, WriteOptions options) {
    check(options);
    EntityFlows.rejectIfMatch(options);
    return encode(document);
  }

  private Step<EntityFlows.EntityResponse> create(
      Json.Encoded encoded, boolean returnsDocument, WriteOptions options) {
    SystemAttributes own = SystemAttributes.of(json, encoded, ref.template(null));
    String schema = json.declared(type).forPuts();
    Function<String, Step<EntityFlows.EntityResponse>> create =
        key ->
            target(isEdge(encoded))
                .runOnEntity(
                    core,
                    key,
                    entity ->
                        EntityFlows.create(
                            core, entity, own.document(), schema, returnsDocument, options));
    return own.address() != null
        ? create.apply(SystemAttributes.keyOf(own.address()))
        : Step.recovering(
            () -> create.apply(EntityFlows.newUuid(core, options)),
            error -> create.apply(EntityFlows.primaryKeyOrThrow(error)));
  }

  /** Stores a document under this key, whatever its own is. */
  public Step<DocumentWrite> put(Object key, T document, WriteOptions options) {
    check(options);

    Json.Encoded plain = SystemAttributes.extract(encode(document), new HashMap<>());
    return attempt != null
        ? inTransaction(attempt, options.timeout())
            .writingEdges(isEdge(plain))
            .put(text(key), plain, options)
            .map(done -> new DocumentWrite(text(key), null, null, null, false))
        : write(
            target(isEdge(plain)),
            key,
            entity -> EntityFlows.put(core, entity, plain, json.declared(type).forPuts(), options));
  }

  /** Stores documents under their own keys, and counts them. */
  public Step<Long> putMany(Iterable<? extends T> documents, CallOptions options) {
    check(options);

    Iterator<? extends T> rest = documents.iterator();
    Supplier<Json.Encoded> take = () -> encode(rest.next());
    Deque<Json.Encoded> first = new ArrayDeque<>();
    boolean areEdges = rest.hasNext();
    while (areEdges && first.size() < LOOKAHEAD && rest.hasNext()) {
      first.add(take.get());
      areEdges = isEdge(first.getLast());
    }
    Iterator<Json.Encoded> encoded =
        new Iterator<>() {
          @Override
          public boolean hasNext() {
            return !first.isEmpty() || rest.hasNext();
          }

          @Override
          public Json.Encoded next() {
            return first.isEmpty() ? take.get() : first.remove();
          }
        };
    return attempt != null
        ? inTransaction(attempt, options.timeout()).writingEdges(areEdges).putAll(encoded)
        : PutMany.all(core, target(areEdges), encoded, json.declared(type), options);
  }

  /** Applies a merge patch, whose nulls are kept whatever the mapper omits. */
  public Step<DocumentWrite> patch(Object key, Map<String, ?> changes, WriteOptions options) {
    check(options);
    rejectOperators(changes.keySet().iterator(), name -> name.startsWith("$"));
    Json.Encoded encoded =
        new Json.Encoded(
            json.encodeDocument(json.expression(new OperandEncoder(json, type).patch(changes))));
    Json.Encoded plain = SystemAttributes.extract(encoded, new HashMap<>());
    UpdateChecks.ofPatch(json, type, plain);
    return attempt != null
        ? inTransaction(attempt, options.timeout())
            .patch(text(key), plain, options)
            .map(done -> new DocumentWrite(text(key), null, false, null, false))
        : write(ref, key, entity -> EntityFlows.patch(core, entity, plain, options));
  }

  /** Applies update operators, and yields the new document. */
  public Step<T> update(Object key, Map<String, ?> changes, boolean upsert, WriteOptions options) {
    return updating(changes, upsert).update(text(key), changes, upsert, options);
  }

  /** Applies update operators by key, and counts them. */
  public Step<Long> updateMany(
      Collection<?> keys, List<Map<String, ?>> changes, boolean upsert, WriteOptions options) {
    List<String> names = keys.stream().map(CollectionFlows::text).toList();
    return updating(changes.isEmpty() ? Map.of() : changes.get(0), upsert)
        .updateMany(names, changes, upsert, options);
  }

  private DocumentFlows<T> updating(Map<String, ?> changes, boolean upsert) {
    boolean isEdge = upsert && setsEnds(new OperandEncoder(json, type).changes(changes));
    return attempt == null
        ? new DocumentFlows<>(core, target(isEdge), type, null)
        : inTransaction(attempt, null).writingEdges(isEdge).documents(type);
  }

  /** Deletes a document, and yields whether it existed. */
  public Step<Boolean> delete(Object key, WriteOptions options) {
    check(options);
    return attempt != null
        ? inTransaction(attempt, options.timeout()).delete(text(key), options)
        : ref.runOnEntity(core, text(key), entity -> EntityFlows.delete(core, entity, options))
            .map(Optional::isPresent);
  }

  /** Deletes documents, and counts those that existed. */
  public Step<Long> deleteMany(Collection<?> keys, CallOptions options) {
    check(options);
    List<String> names = keys.stream().map(CollectionFlows::text).distinct().toList();
    if (attempt != null) {
      return inTransaction(attempt, options.timeout()).deleteAll(names);
    }
    List<DeleteEntry> entries = names.stream().map(DeleteEntry::of).toList();
    return ref.run(
            core, null, model -> BatchFlows.delete(core, addressing(model), entries, options))
        .map(
            result -> {
              result.throwIfFailed();
              return (long) result.ok().size();
            });
  }

  T decode(ObjectNode document, Urn urn, @Nullable String key, long version) {
    return json.decoder.document(
        Json.object().setAll(document), type, new Address(urn, key), () -> version);
  }

  private Json.Encoded encode(T document) {
    Json.Encoded encoded = new Json.Encoded(json.encodeDocument(document));
    if (new String(encoded.json(), StandardCharsets.ISO_8859_1).contains("\"$")) {
      rejectOperators(json.document(encoded).fieldNames(), UPDATE_OPERATOR.asMatchPredicate());
    }
    return encoded;
  }

  CollectionRef target(boolean writesEdges) {
    return writesEdges ? edgeRef : ref;
  }

  private static boolean isEdge(Json.Encoded document) {
    Map<String, JsonNode> ends = new HashMap<>();
    if (new String(document.json(), StandardCharsets.ISO_8859_1).contains("\"_from\"")) {
      var unused = EncodedFields.extract(document, EDGE_ENDS, ends);
    }
    return ends.values().stream().filter(JsonNode::isTextual).count() == EDGE_ENDS.size();
  }

  private static boolean setsEnds(Map<?, ?> changes) {
    return EDGE_ENDS.stream()
        .allMatch(
            end ->
                changes.values().stream()
                    .anyMatch(fields -> fields instanceof Map<?, ?> map && map.get(end) != null));
  }

  private static void rejectOperators(Iterator<String> names, Predicate<String> isOperator) {
    names.forEachRemaining(
        name -> {
          if (isOperator.test(name)) {
            throw new ConfigurationException(
                "'" + name + "' would be stored as a field: use update for operators");
          }
        });
  }

  private Step<DocumentWrite> write(
      CollectionRef target, Object key, Function<EntityLocator, Step<WriteResult>> flow) {
    return target.runOnEntity(core, text(key), flow).map(CollectionFlows::receipt);
  }

  private static DocumentWrite receipt(WriteResult result) {
    return new DocumentWrite(
        result.key(),
        Long.toString(result.version()),
        result.created(),
        result.writeId(),
        result.undoable());
  }

  private BatchAddressing addressing(String model) {
    return new BatchAddressing(model, name(), true);
  }

  static String text(@Nullable Object key) {
    if (key == null || key instanceof Map) {
      throw new ConfigurationException(
          "a key must be a string, an integer or a UUID, got "
              + (key == null ? "null" : "a filter: use find, updateWhere or deleteWhere"));
    }
    return BatchAddressing.key(key).toString();
  }

  private void check(ReadOptions options) {
    check(options.namespace(), options.consistency() != null || options.maxLag() != null, null);
  }

  private void check(CallOptions options) {
    check(
        options.namespace(),
        options.idempotencyKey() != null || options.withoutKey(),
        options.onWrite());
  }

  private void check(WriteOptions options) {
    check(
        options.namespace(),
        options.idempotencyKey() != null || options.withoutKey(),
        options.onWrite());
  }

  private void check(
      @Nullable String namespace,
      boolean hasRequestOptions,
      @Nullable Consumer<WriteInfo> onWrite) {
    ref.checkNamespace(namespace);
    if (attempt == null) {
      return;
    }
    WriteReporter.rejectInTransaction(onWrite);
    if (hasRequestOptions) {
      throw new ConfigurationException(
          "in a transaction, a call cannot set a consistency or an idempotency key");
    }
  }
}
