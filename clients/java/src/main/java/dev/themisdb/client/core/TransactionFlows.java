package dev.themisdb.client.core;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.themisdb.client.Consistency;
import dev.themisdb.client.ReadOptions;
import dev.themisdb.client.Urn;
import dev.themisdb.client.VersionMatch;
import dev.themisdb.client.WriteOptions;
import dev.themisdb.client.errors.ApiException;
import dev.themisdb.client.errors.ConfigurationException;
import dev.themisdb.client.errors.DuplicateKeyException;
import dev.themisdb.client.generated.CollectionSchema;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The reads and writes of a transaction in one collection, as flows. */
public final class TransactionFlows {

  private static final ReadOptions STRONG =
      ReadOptions.builder().consistency(Consistency.STRONG).build();

  private final TransactionAttempt attempt;
  private final Core core;
  private final Json json;
  private final TransactionBuffer buffer;
  private final @Nullable String model;
  private final String namespace;
  private final String name;
  private final boolean writesEdges;

  TransactionFlows(
      TransactionAttempt attempt, @Nullable String model, String namespace, String name) {
    this(attempt, model, namespace, name, false);
  }

  private TransactionFlows(
      TransactionAttempt attempt,
      @Nullable String model,
      String namespace,
      String name,
      boolean writesEdges) {
    // Validates the names.
    Address.template(model == null ? "document" : model, namespace, name);
    this.attempt = attempt;
    this.core = attempt.core;
    this.json = core.options.json();
    this.buffer = attempt.buffer;
    this.model = model;
    this.namespace = namespace;
    this.name = name;
    this.writesEdges = writesEdges;
  }

  /** Returns flows that, for edges, create a missing collection as a graph collection. */
  TransactionFlows writingEdges(boolean areEdges) {
    return areEdges ? new TransactionFlows(attempt, model, namespace, name, true) : this;
  }

  private String modelIfMissing() {
    return writesEdges ? "graph" : Objects.requireNonNullElse(core.options.model(), "document");
  }

  /**
   * Returns the flows for the same collection name in another namespace.
   *
   * @param scope the namespace
   * @return its flows
   */
  public TransactionFlows in(String scope) {
    return new TransactionFlows(attempt, model, Checks.name(scope, "namespace"), name, writesEdges);
  }

  /**
   * Returns the filter and update flows of this collection.
   *
   * @param <T> the document type
   * @param type the document type
   * @return the flows
   */
  public <T> DocumentFlows<T> documents(TypeReference<T> type) {
    String assumed = model != null ? model : modelIfMissing();
    return new DocumentFlows<>(
        core, new CollectionRef(assumed, namespace, name, model == null), type, attempt);
  }

  /**
   * Reads a document.
   *
   * @param key the key
   * @return a new copy of the document; empty if there is none
   */
  public Step<Optional<ObjectNode>> get(String key) {
    return get(key, new ClassReference<>(ObjectNode.class));
  }

  /**
   * Reads a document as an object.
   *
   * @param <T> the object's type
   * @param key the key
   * @param type the object's type
   * @return empty if there is none
   */
  public <T> Step<Optional<T>> get(String key, TypeReference<T> type) {
    return call(
        template -> RowKeys.resolve(core, template, key).then(address -> get(address, type)));
  }

  private <T> Step<Optional<T>> get(Address address, TypeReference<T> type) {
    return attempt.isReadOnly
        ? attempt
            .snapshot()
            .then(token -> readAll(List.of(address), new TransactionBuffer(json), token, type))
            .map(all -> all.get(0))
        : document(address).map(found -> found.map(one -> decode(one, address, buffer, type)));
  }

  private <T> T decode(
      ObjectNode document, Address address, TransactionBuffer source, TypeReference<T> type) {
    Urn urn = address.urn();
    Address named = Objects.requireNonNullElse(source.address(urn.toString()), address);
    return json.decoder.document(document, type, named, () -> source.version(urn));
  }

  /**
   * Reads documents, fetching the uncached ones in one batch.
   *
   * @param keys strings and UUIDs
   * @return the documents in input order
   */
  public Step<List<Optional<ObjectNode>>> batchGet(Collection<?> keys) {
    return batchGet(keys, new ClassReference<>(ObjectNode.class));
  }

  <T> Step<List<Optional<T>>> batchGet(Collection<?> keys, TypeReference<T> type) {
    // Snapshot reads are already repeatable, so they are neither recorded nor limited.
    return callWithKeys(
        keys,
        wanted ->
            attempt.isReadOnly
                ? attempt
                    .snapshot()
                    .then(token -> readAll(wanted, new TransactionBuffer(json), token, type))
                : readAll(wanted, buffer, null, type));
  }

  /** Buffers deletes, and counts the entities that existed. */
  Step<Long> deleteAll(Collection<?> keys) {
    attempt.checkWritable();
    return callWithKeys(
        keys,
        wanted ->
            readAll(wanted, buffer, null, new ClassReference<>(ObjectNode.class))
                .map(
                    found -> {
                      wanted.forEach(buffer::delete);
                      return found.stream().filter(Optional::isPresent).count();
                    }));
  }

  private <T> Step<T> callWithKeys(Collection<?> keys, Function<List<Address>, Step<T>> next) {
    List<CharSequence> given = BatchAddressing.keys(keys);
    return call(
        template ->
            RowKeys.resolver(core, template, given)
                .map(
                    resolver ->
                        given.stream()
                            .map(key -> Address.of(template, resolver.apply(key)))
                            .toList())
                .then(next));
  }

  private <T> Step<List<Optional<T>>> readAll(
      List<Address> wanted,
      TransactionBuffer into,
      @Nullable String snapshot,
      TypeReference<T> type) {
    List<Urn> unread =
        wanted.stream().map(Address::urn).filter(urn -> !into.knows(urn)).distinct().toList();
    if (snapshot == null) {
      into.checkRoomToRead(unread.size());
    }
    return BatchFlows.get(core, BatchAddressing.BY_ADDRESS, unread, STRONG, snapshot)
        .map(
            result -> {
              if (!result.failed().isEmpty()) {
                throw result.failed().get(0).error();
              }
              result.ok().forEach(into::recordRead);
              result.missing().forEach(urn -> into.recordRead(urn, 0, null));
              return wanted.stream()
                  .map(
                      one ->
                          Optional.ofNullable(into.document(one))
                              .map(found -> decode(found, one, into, type)))
                  .toList();
            });
  }

  /**
   * Buffers a put.
   *
   * @param key the key
   * @param document the document
   * @param options its conditions and namespace
   * @return true
   */
  public Step<Boolean> put(String key, Object document, WriteOptions options) {
    Json.Encoded encoded = SystemAttributes.encodeForKey(json, document);
    return write(
        key,
        options,
        (template, address) -> {
          Json.Encoded plain =
              SystemAttributes.strip(json, SystemAttributes.keyOf(address), encoded, template);
          return validatePatch(address)
              .map(
                  valid -> {
                    buffer.put(address, plain);
                    return true;
                  });
        });
  }

  /**
   * Buffers the creation of an entity.
   *
   * @param document the document
   * @return its key
   */
  public Step<String> insert(Object document) {
    attempt.checkWritable();
    Json.Encoded encoded = SystemAttributes.encodeWithKey(json, document);
    boolean isFetched = json.fetchedKeys.isCopy(document);
    return call(
        template -> {
          SystemAttributes attributes = SystemAttributes.of(json, encoded, template);
          Json.Encoded plain = attributes.document();
          Address own = attributes.address();
          if (own == null) {
            return insertWithoutKey(template, plain);
          }
          // If a fetched key is taken, the document is a copy.
          return isFetched
              ? afterCascades(own)
                  .then(
                      found ->
                          found.isPresent()
                              ? insertWithoutKey(template, plain)
                              : create(own, plain))
              : create(own, plain);
        });
  }

  private Step<String> insertWithoutKey(Urn template, Json.Encoded plain) {
    return primaryKey(plain)
        .then(key -> key.isPresent() ? Step.done(key) : generatedKey(plain))
        .then(
            key -> {
              if (key.isPresent()) {
                return create(Address.of(template, key.get()), plain);
              }
              String uuid = UUID.randomUUID().toString();
              buffer.put(Address.of(template, uuid), plain);
              return Step.done(uuid);
            });
  }

  /**
   * Buffers a patch.
   *
   * @param key the key
   * @param changes the merge patch
   * @param options its condition and namespace
   * @return true
   */
  public Step<Boolean> patch(String key, Object changes, WriteOptions options) {
    EntityFlows.rejectIfAbsent(options);
    Json.Encoded encoded = SystemAttributes.encodeForKey(json, changes);
    return write(
        key,
        options,
        (template, address) -> {
          Json.Encoded plain =
              SystemAttributes.strip(json, SystemAttributes.keyOf(address), encoded, template);
          return buffer.patch(address, plain)
              ? Step.done(true)
              : read(address.urn()).map(found -> buffer.patch(address, plain));
        });
  }

  /**
   * Buffers a delete.
   *
   * @param key the key
   * @param options its condition and namespace
   * @return true
   */
  public Step<Boolean> delete(String key, WriteOptions options) {
    EntityFlows.rejectIfAbsent(options);
    return write(
        key,
        options,
        (template, address) ->
            validatePatch(address)
                .map(
                    valid -> {
                      buffer.delete(address);
                      return true;
                    }));
  }

  /** Buffers a delete, and yields whether the entity existed. */
  Step<Boolean> deleteExisting(String key, WriteOptions options) {
    EntityFlows.rejectIfAbsent(options);
    return write(
        key,
        options,
        (template, address) ->
            document(address)
                .map(
                    found -> {
                      buffer.delete(address);
                      return found.isPresent();
                    }));
  }

  /** Buffers puts under the documents' own keys, primary keys or new UUIDs. */
  Step<Long> putAll(Iterator<Json.Encoded> documents) {
    attempt.checkWritable();
    return call(
        template -> Step.countEach(documents, document -> putByOwnKey(template, document), 0));
  }

  private Step<Boolean> putByOwnKey(Urn template, Json.Encoded document) {
    SystemAttributes own = SystemAttributes.of(json, document, template);
    Address address = own.address();
    if (address != null) {
      return replace(address, own.document());
    }
    return primaryKey(own.document())
        .then(
            key ->
                key.isPresent()
                    ? replace(Address.of(template, key.get()), own.document())
                    : insertWithoutKey(template, own.document()).map(created -> true));
  }

  private Step<Boolean> replace(Address address, Json.Encoded document) {
    return validatePatch(address)
        .map(
            valid -> {
              buffer.put(address, document);
              return true;
            });
  }

  /** Schedules a call, passing it a placeholder URN in the collection. */
  private <T> Step<T> call(Function<Urn, Step<T>> next) {
    return attempt.call(
        () -> model().then(it -> next.apply(Address.template(it, namespace, name))));
  }

  private Step<Boolean> write(
      String key, WriteOptions options, BiFunction<Urn, Address, Step<Boolean>> next) {
    attempt.checkWritable();
    if (options.timeout() != null || options.idempotencyKey() != null || options.withoutKey()) {
      throw new ConfigurationException(
          "a write in a transaction cannot set a timeout or an idempotency key");
    }
    TransactionFlows flows = options.namespace() == null ? this : in(options.namespace());
    return flows.call(
        template ->
            RowKeys.resolve(core, template, key)
                .then(
                    address ->
                        checkConditions(address, options)
                            .then(hold -> next.apply(template, address))));
  }

  private Step<String> model() {
    String scope = namespace + "/" + name;
    if (model != null) {
      return Step.done(model);
    }
    // The first write decides on the model of a missing collection, whatever earlier reads assumed.
    String written = buffer.writtenModel(scope);
    String known = written != null || writesEdges ? written : attempt.models.get(scope);
    if (known != null) {
      return Step.done(known);
    }
    return core.models
        .find(core, namespace, name, modelIfMissing())
        .map(found -> writesEdges ? found : attempt.models.computeIfAbsent(scope, absent -> found));
  }

  private Step<String> create(Address address, Json.Encoded document) {
    String key = SystemAttributes.keyOf(address);
    return afterCascades(address)
        .map(
            found -> {
              if (found.isPresent()) {
                ApiException.Facts facts = preconditionFailed(address, "already exists");
                facts.problem().put("key", key);
                throw new DuplicateKeyException(facts);
              }
              buffer.put(address, document);
              return key;
            });
  }

  private Step<Optional<String>> primaryKey(Json.Encoded document) {
    return schema()
        .map(
            found ->
                found
                    .filter(schema -> !schema.primaryKey().isEmpty())
                    .map(schema -> SystemAttributes.primaryKeyOf(json.document(document), schema)));
  }

  private Step<Optional<String>> generatedKey(Json.Encoded document) {
    return schema()
        .then(
            found ->
                found.isEmpty()
                    ? Step.done(Optional.empty())
                    : GeneratedKeys.generate(core, namespace, document, found.get()));
  }

  private Step<Optional<CollectionSchema>> schema() {
    String scope = namespace + "/" + name;
    if (attempt.schemas.containsKey(scope)) {
      return Step.done(attempt.schemas.getOrDefault(scope, Optional.empty()));
    }
    return RowKeys.fetchSchema(core, namespace, name)
        .map(found -> attempt.schemas.computeIfAbsent(scope, absent -> found));
  }

  private Step<Boolean> read(Urn urn) {
    buffer.checkRoomToRead(1);
    return EntityFlows.getEntity(core, EntityLocator.of(urn), STRONG)
        .map(
            found -> {
              found.ifPresentOrElse(buffer::recordRead, () -> buffer.recordRead(urn, 0, null));
              return true;
            });
  }

  private Optional<ObjectNode> known(Address address) {
    return Optional.ofNullable(buffer.document(address));
  }

  private Step<Optional<ObjectNode>> document(Address address) {
    return buffer.knows(address.urn())
        ? Step.done(known(address))
        : read(address.urn()).map(done -> known(address));
  }

  /** Only the server knows whether an earlier delete has cascaded to an entity. */
  private Step<Optional<ObjectNode>> afterCascades(Address address) {
    return document(address)
        .then(
            found ->
                found.isPresent() && buffer.needsPreview()
                    ? attempt.previewCascades(address.urn()).map(done -> known(address))
                    : Step.done(found));
  }

  /** A patch of a missing entity must fail the transaction even if a later write replaces it. */
  private Step<Boolean> validatePatch(Address address) {
    return buffer.isPatched(address.urn()) ? document(address).map(found -> true) : Step.done(true);
  }

  /** Checks by reading, because a failure at commit would look like a conflict and be retried. */
  private Step<Boolean> checkConditions(Address address, WriteOptions options) {
    VersionMatch match = options.ifMatch();
    if (match == null && !options.ifAbsent()) {
      return Step.done(true);
    }
    Urn urn = address.urn();
    Step<Boolean> versioned = match == null || buffer.wasRead(urn) ? Step.done(true) : read(urn);
    return versioned
        .then(done -> options.ifAbsent() ? afterCascades(address) : document(address))
        .map(
            found -> {
              if (found.isPresent() ? options.ifAbsent() : match != null) {
                String reason = found.isPresent() ? "already exists" : "does not exist";
                throw ApiException.of(preconditionFailed(address, reason));
              }
              String tags = match == null ? "*" : match.header();
              if (!tags.equals("*") && !tags.contains("\"" + buffer.version(urn) + "\"")) {
                String reason = "does not have the version " + tags;
                throw ApiException.of(preconditionFailed(address, reason));
              }
              return true;
            });
  }

  private ApiException.Facts preconditionFailed(Address address, String reason) {
    long version = buffer.version(address.urn());
    ObjectNode members = version == 0 ? Json.object() : Json.object().put("version", version);
    String detail = TransactionBuffer.label(address) + " " + reason + ".";
    return TransactionBuffer.problem(412, "precondition_failed", detail, members);
  }
}
