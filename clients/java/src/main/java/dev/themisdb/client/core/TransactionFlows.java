package dev.themisdb.client.core;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.themisdb.client.CascadeTiming;
import dev.themisdb.client.Consistency;
import dev.themisdb.client.ReadOptions;
import dev.themisdb.client.Urn;
import dev.themisdb.client.VersionMatch;
import dev.themisdb.client.WriteOptions;
import dev.themisdb.client.errors.ApiException;
import dev.themisdb.client.errors.DuplicateKeyException;
import dev.themisdb.client.errors.EncodingException;
import dev.themisdb.client.errors.ForbiddenException;
import dev.themisdb.client.errors.ThemisException;
import dev.themisdb.client.generated.CollectionSchema;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The reads and writes of a transaction in one collection, as flows. */
final class TransactionFlows {

  private static final ReadOptions STRONG =
      ReadOptions.builder().consistency(Consistency.STRONG).build();

  private final TransactionAttempt attempt;
  private final Core core;
  private final Json json;
  private final TransactionBuffer buffer;
  private final CollectionRef ref;
  private final CollectionRef edgeRef;
  private final String namespace;
  private final String name;
  private final TypeReference<?> documentType;
  private final boolean writesEdges;

  TransactionFlows(
      TransactionAttempt attempt,
      Core core,
      CollectionRef ref,
      CollectionRef edgeRef,
      TypeReference<?> documentType) {
    this(attempt, core, ref, edgeRef, documentType, false);
  }

  private TransactionFlows(
      TransactionAttempt attempt,
      Core core,
      CollectionRef ref,
      CollectionRef edgeRef,
      TypeReference<?> documentType,
      boolean writesEdges) {
    this.attempt = attempt;
    this.core = core;
    this.documentType = documentType;
    this.json = core.options.json();
    this.buffer = attempt.buffer;
    this.ref = ref;
    this.edgeRef = edgeRef;
    this.namespace = ref.namespace();
    this.name = ref.name();
    this.writesEdges = writesEdges;
  }

  /** Returns flows that, for edges, create a missing collection as a graph collection. */
  TransactionFlows writingEdges(boolean areEdges) {
    return areEdges ? new TransactionFlows(attempt, core, ref, edgeRef, documentType, true) : this;
  }

  private String modelIfMissing() {
    return (writesEdges ? edgeRef : ref).modelIfMissing();
  }

  /** Returns the filter and update flows of this collection. */
  <T> DocumentFlows<T> documents(TypeReference<T> type) {
    return new DocumentFlows<>(
        core, new CollectionRef(modelIfMissing(), namespace, name), type, attempt);
  }

  /** Reads a new copy of a document. */
  <T> Step<Optional<T>> get(String key, TypeReference<T> type) {
    return call(
        template -> RowKeys.resolve(core, template, key).then(address -> get(address, type)));
  }

  private <T> Step<Optional<T>> get(Address address, TypeReference<T> type) {
    return attempt.isReadOnly
        ? readSnapshot(List.of(address), type).map(all -> all.get(0))
        : completeForRead(address)
            .then(done -> document(address))
            .map(found -> found.map(one -> decode(one, address, buffer, type)));
  }

  /** A put of another type may keep attributes that this one declares. */
  private Step<Boolean> completeForRead(Address address) {
    DocumentSchema writer = buffer.typeOfPut(address.urn());
    return writer == null || writer.equals(declared()) ? Step.done(true) : complete(address);
  }

  /** Fetches what the buffered put of an entity stores; false if the caller may not see that. */
  private Step<Boolean> complete(Address address) {
    return attempt
        .evaluate(core, address.urn(), buffer.only(address))
        .map(
            found -> {
              found.ifPresent(whole -> buffer.complete(address, whole));
              return found.isPresent();
            });
  }

  private DocumentSchema declared() {
    return json.declared(documentType);
  }

  private <T> T decode(
      ObjectNode document, Address address, TransactionBuffer source, TypeReference<T> type) {
    Urn urn = address.urn();
    Address named = Objects.requireNonNullElse(source.address(urn.toString()), address);
    return json.decoder.document(document, type, named, () -> source.version(urn));
  }

  /** Reads documents in input order, fetching the uncached ones in one batch. */
  <T> Step<List<Optional<T>>> batchGet(Collection<?> keys, TypeReference<T> type) {
    return callWithKeys(
        keys,
        wanted ->
            attempt.isReadOnly
                ? readSnapshot(wanted, type)
                : Step.countEach(wanted.iterator(), this::completeForRead, 0)
                    .then(done -> readAll(wanted, buffer, null, type)));
  }

  /** Snapshot reads are already repeatable, so they are neither recorded nor limited. */
  private <T> Step<List<Optional<T>>> readSnapshot(List<Address> wanted, TypeReference<T> type) {
    TransactionBuffer scratch = new TransactionBuffer(json, CascadeTiming.IMMEDIATE);
    return attempt.snapshot().then(token -> readAll(wanted, scratch, token, type));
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

  /** Buffers the put of a document without system attributes. */
  Step<Boolean> put(String key, Json.Encoded document, WriteOptions options) {
    return write(key, options, address -> replace(address, document));
  }

  /** Buffers the creation of an entity, and yields its key. */
  Step<String> insert(Json.Encoded document) {
    attempt.checkWritable();
    return call(template -> insert(template, document).map(SystemAttributes::keyOf));
  }

  /** Buffers the creation of an entity, and yields it with its defaults and generated values. */
  <T> Step<T> insertAndGet(Json.Encoded document, TypeReference<T> type) {
    attempt.checkWritable();
    return call(
        template ->
            insert(template, document)
                .then(
                    address ->
                        complete(address)
                            .map(
                                isVisible -> {
                                  if (!isVisible) {
                                    throw new EncodingException(
                                        "the caller may not read "
                                            + TransactionBuffer.label(address)
                                            + ": use insert",
                                        SystemAttributes.keyOf(address),
                                        null);
                                  }
                                  return decode(
                                      known(address).orElseThrow(), address, buffer, type);
                                })));
  }

  private Step<Address> insert(Urn template, Json.Encoded document) {
    SystemAttributes own = SystemAttributes.of(json, document, template);
    Address address = own.address();
    return address == null
        ? insertWithoutKey(template, own.document())
        : create(address, own.document());
  }

  private Step<Address> insertWithoutKey(Urn template, Json.Encoded plain) {
    return primaryKey(plain)
        .then(key -> key.isPresent() ? Step.done(key) : generatedKey(plain))
        .then(
            key -> {
              if (key.isPresent()) {
                return create(Address.of(template, key.get()), plain);
              }
              Address address = Address.of(template, UUID.randomUUID().toString());
              buffer.put(address, plain, declared());
              return Step.done(address);
            });
  }

  /** Buffers a merge patch without system attributes. */
  Step<Boolean> patch(String key, Json.Encoded changes, WriteOptions options) {
    EntityFlows.rejectIfAbsent(options);
    return write(
        key,
        options,
        address ->
            buffer.typeOfPut(address.urn()) == null
                ? patch(address, changes)
                : complete(address).then(done -> patch(address, changes)));
  }

  private Step<Boolean> patch(Address address, Json.Encoded changes) {
    return buffer.patch(address, changes)
        ? Step.done(true)
        : read(address.urn()).map(found -> buffer.patch(address, changes));
  }

  /** Buffers a delete, and yields whether the entity existed. */
  Step<Boolean> delete(String key, WriteOptions options) {
    EntityFlows.rejectIfAbsent(options);
    return write(
        key,
        options,
        address ->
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
        .then(
            valid -> {
              if (!buffer.keepsEarlierWrite(address.urn(), declared())) {
                buffer.put(address, document, declared());
                return Step.done(true);
              }
              // A commit has one write of each entity, so the server merges the two now.
              TransactionBuffer both = buffer.only(address);
              both.put(address, document, declared());
              return attempt
                  .evaluate(core, address.urn(), both)
                  .map(
                      found -> {
                        buffer.put(
                            address,
                            found.map(Json::encodeTree).orElse(document),
                            found.isPresent() ? DocumentSchema.UNTYPED : declared());
                        return true;
                      });
            });
  }

  /** Schedules a call, passing it a placeholder URN in the collection. */
  private <T> Step<T> call(Function<Urn, Step<T>> next) {
    return attempt.call(
        () -> model().then(it -> next.apply(Address.template(it, namespace, name))));
  }

  private Step<Boolean> write(
      String key, WriteOptions options, Function<Address, Step<Boolean>> next) {
    attempt.checkWritable();
    return call(
        template ->
            RowKeys.resolve(core, template, key)
                .then(
                    address ->
                        checkConditions(address, options).then(hold -> next.apply(address))));
  }

  private Step<String> model() {
    String scope = namespace + "/" + name;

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

  private Step<Address> create(Address address, Json.Encoded document) {
    String key = SystemAttributes.keyOf(address);
    return afterCascades(address)
        .map(
            found -> {
              if (found.isPresent()) {
                ApiException.Facts facts = preconditionFailed(address, "already exists");
                facts.problem().put("key", key);
                throw new DuplicateKeyException(facts);
              }
              buffer.put(address, document, declared());
              return address;
            });
  }

  private Step<Optional<String>> primaryKey(Json.Encoded document) {
    return schema()
        .map(
            found ->
                found
                    .filter(schema -> !schema.primaryKey().isEmpty())
                    .map(
                        schema ->
                            SystemAttributes.primaryKeyOf(
                                declared().withoutUnset(json.document(document), schema), schema)));
  }

  private Step<Optional<String>> generatedKey(Json.Encoded document) {
    return schema()
        .then(
            found ->
                found.isEmpty()
                    ? Step.done(Optional.empty())
                    : GeneratedKeys.generate(
                        core,
                        ref,
                        declared().withoutUnset(json.document(document), found.get()),
                        found.get()));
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
    return Step.recovering(() -> document(address), error -> unreadable(address, error))
        .then(
            found ->
                found.isPresent() && buffer.needsPreview()
                    ? attempt.previewCascades().map(done -> known(address))
                    : Step.done(found));
  }

  /** A role may insert without reading. The commit then tells whether the key is taken. */
  private Step<Optional<ObjectNode>> unreadable(Address address, ThemisException error) {
    if (!(error instanceof ForbiddenException)) {
      throw error;
    }
    buffer.recordRead(address.urn(), 0, null);
    return Step.done(known(address));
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
