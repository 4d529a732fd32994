package dev.themisdb.client.core;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.themisdb.client.CallOptions;
import dev.themisdb.client.Consistency;
import dev.themisdb.client.Entity;
import dev.themisdb.client.ReadOptions;
import dev.themisdb.client.Urn;
import dev.themisdb.client.VersionMatch;
import dev.themisdb.client.WriteOptions;
import dev.themisdb.client.errors.ApiException;
import dev.themisdb.client.errors.ConfigurationException;
import dev.themisdb.client.errors.DuplicateKeyException;
import dev.themisdb.client.generated.CollectionSchema;
import dev.themisdb.client.generated.Operation;
import java.util.Collection;
import java.util.List;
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

  TransactionFlows(
      TransactionAttempt attempt, @Nullable String model, String namespace, String name) {
    // Validates the names.
    Address.anyOf(model == null ? "document" : model, namespace, name);
    this.attempt = attempt;
    this.core = attempt.core;
    this.json = core.options.json();
    this.buffer = attempt.buffer;
    this.model = model;
    this.namespace = namespace;
    this.name = name;
  }

  /**
   * The collection of this name in another namespace.
   *
   * @param place the namespace
   * @return its flows
   */
  public TransactionFlows in(String place) {
    return new TransactionFlows(attempt, model, Checks.name(place, "namespace"), name);
  }

  /**
   * Reads.
   *
   * @param key the key
   * @return a new copy of the document; empty if there is none
   */
  public Step<Optional<ObjectNode>> get(String key) {
    if (attempt.isReadOnly) {
      return batchGet(List.of(key)).map(found -> found.get(0));
    }
    return call(any -> document(Address.of(any, key)));
  }

  /**
   * Reads as an object.
   *
   * @param <T> the object's type
   * @param key the key
   * @param type the object's type
   * @return empty if there is none
   */
  public <T> Step<Optional<T>> get(String key, Class<T> type) {
    return get(key).map(found -> found.map(document -> json.convert(document, type)));
  }

  /**
   * Reads those that are not yet known as one batch.
   *
   * @param keys texts and uuids
   * @return the documents in input order
   */
  public Step<List<Optional<ObjectNode>>> batchGet(Collection<?> keys) {
    List<CharSequence> given = BatchAddressing.keys(keys);
    return call(
        any -> {
          List<Address> wanted = given.stream().map(key -> Address.of(any, key)).toList();
          // A snapshot repeats its reads by itself, so they are neither kept nor limited.
          return attempt.isReadOnly
              ? attempt
                  .snapshot()
                  .then(token -> readAll(wanted, new TransactionBuffer(json), token))
              : readAll(wanted, buffer, null);
        });
  }

  private Step<List<Optional<ObjectNode>>> readAll(
      List<Address> wanted, TransactionBuffer into, @Nullable String snapshot) {
    List<Urn> unread =
        wanted.stream().map(Address::urn).filter(urn -> !into.knows(urn)).distinct().toList();
    if (snapshot == null) {
      into.checkRoomToRead(unread.size());
    }
    return BatchFlows.get(core, BatchAddressing.ANYWHERE, unread, STRONG, snapshot)
        .map(
            result -> {
              if (!result.failed().isEmpty()) {
                throw result.failed().get(0).error();
              }
              result.ok().forEach(e -> into.recordRead(e.urn(), e.version(), e.doc()));
              result.missing().forEach(urn -> into.recordRead(urn, 0, null));
              return wanted.stream().map(one -> Optional.ofNullable(into.document(one))).toList();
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
    Json.Encoded encoded = new Json.Encoded(json.encodeDocument(document));
    return write(
        key,
        options,
        (any, address) -> {
          Json.Encoded plain = SystemAttributes.under(json, key, encoded, any);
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
    Json.Encoded encoded = new Json.Encoded(json.encodeDocument(document));
    return call(
        any -> {
          SystemAttributes own = SystemAttributes.of(json, encoded, any);
          Json.Encoded plain = own.document();
          if (own.address() != null) {
            return create(own.address(), plain);
          }
          return primaryKey(plain)
              .then(
                  key -> {
                    if (key.isPresent()) {
                      return create(Address.of(any, key.get()), plain);
                    }
                    String uuid = UUID.randomUUID().toString();
                    buffer.put(Address.of(any, uuid), plain);
                    return Step.done(uuid);
                  });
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
    EntityFlows.noIfAbsent(options);
    Json.Encoded encoded = new Json.Encoded(json.encodeDocument(changes));
    return write(
        key,
        options,
        (any, address) -> {
          Json.Encoded plain = SystemAttributes.under(json, key, encoded, any);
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
    EntityFlows.noIfAbsent(options);
    return write(
        key,
        options,
        (any, address) ->
            validatePatch(address)
                .map(
                    valid -> {
                      buffer.delete(address);
                      return true;
                    }));
  }

  /** Goes on with the URN of any entity of the collection. */
  private <T> Step<T> call(Function<Urn, Step<T>> next) {
    return attempt.call(() -> model().then(it -> next.apply(Address.anyOf(it, namespace, name))));
  }

  private Step<Boolean> write(
      String key, WriteOptions options, BiFunction<Urn, Address, Step<Boolean>> next) {
    attempt.checkWritable();
    if (options.timeout() != null || options.idempotencyKey() != null || options.withoutKey()) {
      throw new ConfigurationException(
          "a write in a transaction cannot honor a timeout or an idempotency key of its own");
    }
    TransactionFlows flows = options.namespace() == null ? this : in(options.namespace());
    return flows.call(
        any -> {
          Address address = Address.of(any, key);
          return checkConditions(address, options).then(hold -> next.apply(any, address));
        });
  }

  private Step<String> model() {
    String place = namespace + "/" + name;
    String known = model != null ? model : attempt.models.get(place);
    return known != null
        ? Step.done(known)
        : core.models
            .find(core, namespace, name)
            .map(found -> attempt.models.computeIfAbsent(place, absent -> found));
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

  private Step<Optional<CollectionSchema>> schema() {
    String place = namespace + "/" + name;
    if (attempt.schemas.containsKey(place)) {
      return Step.done(attempt.schemas.getOrDefault(place, Optional.empty()));
    }
    CallOptions options = CallOptions.builder().namespace(namespace).build();
    RequestBuilder ask = new RequestBuilder(Operation.GET_SCHEMA, options);
    ask.path("collection", name, RequestBuilder.NAME);
    return Step.<Optional<CollectionSchema>>recovering(
            () -> ask.answer(core, CollectionSchema.class).map(Optional::of),
            error -> {
              String code = error instanceof ApiException api ? api.code() : "";
              if (!code.equals("schema_not_found") && !EntityFlows.ABSENT_CODES.contains(code)) {
                throw error;
              }
              return Step.done(Optional.empty());
            })
        .map(found -> attempt.schemas.computeIfAbsent(place, absent -> found));
  }

  private Step<Boolean> read(Urn urn) {
    buffer.checkRoomToRead(1);
    return EntityFlows.getEntity(core, EntityLocator.of(urn), STRONG)
        .map(
            found -> {
              long version = found.map(Entity::version).orElse(0L);
              buffer.recordRead(urn, version, found.map(Entity::doc).orElse(null));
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
                    ? attempt.previewCascades().map(done -> known(address))
                    : Step.done(found));
  }

  /** A patch of a missing entity must fail the transaction even if a later write replaces it. */
  private Step<Boolean> validatePatch(Address address) {
    return buffer.isPatched(address.urn()) ? document(address).map(found -> true) : Step.done(true);
  }

  /** By a read: left to the commit, a failure would look like a conflict and be rerun. */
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
