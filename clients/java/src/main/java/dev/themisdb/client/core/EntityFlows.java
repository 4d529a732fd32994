package dev.themisdb.client.core;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.themisdb.client.ConditionalRead;
import dev.themisdb.client.Entity;
import dev.themisdb.client.ReadOptions;
import dev.themisdb.client.Urn;
import dev.themisdb.client.VersionMatch;
import dev.themisdb.client.WriteOptions;
import dev.themisdb.client.WriteResult;
import dev.themisdb.client.errors.ApiException;
import dev.themisdb.client.errors.ConfigurationException;
import dev.themisdb.client.errors.DuplicateKeyException;
import dev.themisdb.client.errors.EncodingException;
import dev.themisdb.client.errors.PreconditionFailedException;
import dev.themisdb.client.errors.SchemaViolationException;
import dev.themisdb.client.errors.ThemisException;
import dev.themisdb.client.generated.Operation;
import dev.themisdb.client.placement.TokenTable;
import dev.themisdb.client.transport.Response;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Operations on one entity, as flows. */
public final class EntityFlows {

  /** A 404 with one of these codes means "no such entity"; any other is an error. */
  static final Set<String> ABSENT_CODES =
      Set.of("entity_not_found", "collection_not_found", "namespace_not_found");

  private static final String PATH_PREFIX = Operation.GET_ENTITY.path().replace("{urn}", "");
  private static final String MERGE_PATCH = "application/merge-patch+json";
  private static final Set<Integer> READ_EXPECTED = Set.of(304, 404);
  private static final Set<Integer> DELETE_EXPECTED = Set.of(404);
  private static final Set<Integer> INSERT_EXPECTED = Set.of(412);

  // The namespace for object identifiers of RFC 9562.
  private static final UUID OID_NAMESPACE = UUID.fromString("6ba7b812-9dad-11d1-80b4-00c04fd430c8");

  private EntityFlows() {}

  /**
   * Reads a document.
   *
   * @param core the client's state
   * @param locator the entity
   * @param options the call options
   * @return empty if the entity does not exist
   */
  public static Step<Optional<ObjectNode>> get(
      Core core, EntityLocator locator, ReadOptions options) {
    return read(core, Operation.GET_ENTITY, locator, options, call -> {})
        .map(read -> isAbsent(read.reply) ? Optional.empty() : Optional.of(read.document()));
  }

  /**
   * Reads a document as an object.
   *
   * @param <T> the object's type
   * @param core the client's state
   * @param locator the entity
   * @param type the object's type
   * @param options the call options
   * @return empty if the entity does not exist
   */
  public static <T> Step<Optional<T>> get(
      Core core, EntityLocator locator, TypeReference<T> type, ReadOptions options) {
    return read(core, Operation.GET_ENTITY, locator, options, call -> {})
        .map(
            read ->
                isAbsent(read.reply)
                    ? Optional.empty()
                    : Optional.of(read.decode(core.options.json(), type)));
  }

  /**
   * Reads a document with its version.
   *
   * @param core the client's state
   * @param locator the entity
   * @param options the call options
   * @return empty if the entity does not exist
   */
  public static Step<Optional<Entity>> getEntity(
      Core core, EntityLocator locator, ReadOptions options) {
    return read(core, Operation.GET_ENTITY, locator, options, call -> {})
        .map(read -> isAbsent(read.reply) ? Optional.empty() : Optional.of(read.entity()));
  }

  /**
   * Reads a document with its version, unless that version is among those given.
   *
   * @param core the client's state
   * @param locator the entity
   * @param versions the versions that the caller already has
   * @param options the call options
   * @return changed, not modified, or missing
   */
  public static Step<ConditionalRead> getEntityIfNoneMatch(
      Core core, EntityLocator locator, VersionMatch versions, ReadOptions options) {
    return read(
            core,
            Operation.GET_ENTITY,
            locator,
            options,
            call -> call.headers.put("If-None-Match", versions.header()))
        .map(
            read -> {
              if (read.reply.response().status() == 304) {
                return new ConditionalRead.NotModified();
              }
              return isAbsent(read.reply)
                  ? new ConditionalRead.Missing()
                  : new ConditionalRead.Changed(read.entity());
            });
  }

  /**
   * Checks whether an entity exists.
   *
   * @param core the client's state
   * @param locator the entity
   * @param options the call options
   * @return true if it exists
   */
  public static Step<Boolean> exists(Core core, EntityLocator locator, ReadOptions options) {
    return read(core, Operation.HEAD_ENTITY, locator, options, call -> {})
        .map(
            read -> {
              // A response to HEAD has its code only in a header, which a proxy may drop.
              boolean isBare404 =
                  read.reply.response().status() == 404 && read.reply.problemCode().isEmpty();
              return !isBare404 && !isAbsent(read.reply);
            });
  }

  /**
   * Creates or replaces an entity.
   *
   * @param core the client's state
   * @param locator the entity
   * @param document the document
   * @param options the call options
   * @return the write result
   */
  public static Step<WriteResult> put(
      Core core, EntityLocator locator, Object document, WriteOptions options) {
    return put(core, locator, document, null, options);
  }

  static Step<WriteResult> put(
      Core core,
      EntityLocator locator,
      Object document,
      @Nullable String writerSchema,
      WriteOptions options) {
    return write(
            core,
            Operation.PUT_ENTITY,
            locator,
            options,
            call -> setBody(core, call, document, writerSchema))
        .map(read -> read.written(read.reply.response().status() == 201));
  }

  /**
   * Creates an entity under the key of an application object, its primary key, or a new UUID.
   *
   * @param core the client's state
   * @param model the collection's model
   * @param collection the collection
   * @param document the document
   * @param options the call options
   * @return the key
   */
  public static Step<String> insert(
      Core core, String model, String collection, Object document, WriteOptions options) {
    rejectIfMatch(options);
    Urn template = Address.template(model, core.namespace(options.namespace()), collection);
    SystemAttributes own =
        SystemAttributes.isTyped(document)
            ? SystemAttributes.of(core.options.json(), document, template)
            : null;
    Object plain = own == null ? document : own.document();
    Function<String, Step<String>> create =
        key ->
            create(core, EntityLocator.of(model, collection, key), plain, null, false, options)
                .map(written -> key);
    return own != null && own.address() != null
        ? create.apply(SystemAttributes.keyOf(own.address()))
        : Step.recovering(
            () -> insertWithNewUuid(core, model, collection, plain, options),
            error -> create.apply(primaryKeyOrThrow(error)));
  }

  /** Returns the key that a schema demands in place of a generated one. */
  static String primaryKeyOrThrow(ThemisException error) {
    String primaryKey = offeredKey(error);
    if (primaryKey == null) {
      throw error;
    }
    return primaryKey;
  }

  /** Returns the key under which the server would accept a rejected row, if there is one. */
  static @Nullable String offeredKey(ThemisException error) {
    return error instanceof SchemaViolationException violation
        ? violation.problem().path("key").textValue()
        : null;
  }

  static String newUuid(Core core, WriteOptions options) {
    // Derive the UUID from the idempotency key, so that a repeated call addresses the same entity.
    String key = options.idempotencyKey();
    if (key == null) {
      return UUID.randomUUID().toString();
    }
    // Each end user has its own keys.
    UUID scope =
        core.acting == null
            ? OID_NAMESPACE
            : Uuids.ofName(
                OID_NAMESPACE, Acting.user(core.acting).getBytes(StandardCharsets.UTF_8));
    return Uuids.ofName(scope, key.getBytes(StandardCharsets.US_ASCII)).toString();
  }

  private static Step<String> insertWithNewUuid(
      Core core, String model, String collection, Object document, WriteOptions options) {
    String uuid = newUuid(core, options);
    EntityLocator locator = EntityLocator.of(model, collection, uuid);
    return write(
            core,
            Operation.PUT_ENTITY,
            locator,
            options,
            call -> {
              setBody(core, call, document, null);
              call.headers.put("If-None-Match", "*");
              call.expected = INSERT_EXPECTED;
              call.repeatable = true;
            })
        .map(
            read -> {
              // The UUID is unique to this call, so an existing entity was written by an earlier
              // attempt.
              if (read.reply.response().status() == 412 && read.reply.attempts() == 1) {
                throw read.reply.error();
              }
              return uuid;
            });
  }

  /**
   * Creates an entity, failing if its key exists.
   *
   * @param core the client's state
   * @param locator the entity
   * @param document the document
   * @param options the call options
   * @return the write result
   */
  static Step<EntityResponse> create(
      Core core,
      EntityLocator locator,
      Object document,
      @Nullable String writerSchema,
      boolean returnsDocument,
      WriteOptions options) {
    rejectIfMatch(options);
    Consumer<Call> absent =
        call -> {
          setBody(core, call, document, writerSchema);
          call.headers.put("If-None-Match", "*");
        };
    return Step.recovering(
        () -> write(core, Operation.PUT_ENTITY, locator, options, returnsDocument, absent),
        error -> {
          if (!(error instanceof PreconditionFailedException conflict)) {
            throw error;
          }
          String key = locator.text().toString();
          String detail = locator.collection() + "/" + key + " already exists.";
          throw new DuplicateKeyException(
              withProblem(conflict, conflict.problem().put("detail", detail).put("key", key)));
        });
  }

  private static ApiException.Facts withProblem(ApiException error, ObjectNode problem) {
    return new ApiException.Facts(
        error.status(),
        problem,
        error.retryable(),
        error.attempts(),
        error.requestId(),
        error.outcomeUnknown());
  }

  /** Replaces the URN or UUID in an error message with a name such as {@code users/alice}. */
  static ThemisException withName(ThemisException error, @Nullable Address address) {
    if (!(error instanceof ApiException api) || address == null || address.name() == null) {
      return error;
    }
    Urn urn = address.urn();
    String label = urn.collection() + "/" + address.name();
    String id = urn.collection() + "/" + urn.uuid();
    String detail = api.detail().replace(urn.toString(), label).replace(id, label);
    return detail.equals(api.detail())
        ? error
        : ApiException.of(withProblem(api, api.problem().put("detail", detail)));
  }

  static void rejectIfMatch(WriteOptions options) {
    if (options.ifMatch() != null) {
      throw new ConfigurationException("insert does not support ifMatch; use put");
    }
  }

  private static void setBody(
      Core core, Call call, Object document, @Nullable String writerSchema) {
    if (writerSchema != null) {
      call.headers.put(DocumentSchema.HEADER, writerSchema);
    }
    call.body = SystemAttributes.encodeForKey(core.options.json(), document).json();
    call.headers.put(Headers.CONTENT_TYPE, Headers.JSON);
  }

  /**
   * Merges changes into an existing entity (RFC 7396).
   *
   * @param core the client's state
   * @param locator the entity
   * @param changes the merge patch
   * @param options the call options
   * @return the write result
   */
  public static Step<WriteResult> patch(
      Core core, EntityLocator locator, Object changes, WriteOptions options) {
    rejectIfAbsent(options);

    Json.Encoded snapshot = SystemAttributes.encodeForKey(core.options.json(), changes);
    return write(
            core,
            Operation.PATCH_ENTITY,
            locator,
            options,
            call -> {
              setBody(core, call, snapshot, null);
              call.headers.put(Headers.CONTENT_TYPE, MERGE_PATCH);
            })
        .map(read -> read.written(false));
  }

  /**
   * Deletes an entity.
   *
   * @param core the client's state
   * @param locator the entity
   * @param options the call options
   * @return empty if the entity does not exist
   */
  public static Step<Optional<WriteResult>> delete(
      Core core, EntityLocator locator, WriteOptions options) {
    rejectIfAbsent(options);
    return write(
            core,
            Operation.DELETE_ENTITY,
            locator,
            options,
            call -> call.expected = DELETE_EXPECTED)
        .map(read -> isAbsent(read.reply) ? Optional.empty() : Optional.of(read.written(false)));
  }

  /** A response and the entity that it refers to. */
  record EntityResponse(Address address, CallResult reply) {

    ObjectNode document() {
      return reply.document();
    }

    <T> T decode(Json json, TypeReference<T> type) {
      String name = Headers.decoded(reply.response().header("themis-name"));
      Address stored = name == null ? address : new Address(address.urn(), name);
      return json.decoder.document(document(), type, stored, () -> version(reply));
    }

    /** Converts the document in the response to a write. */
    <T> T decodeWritten(Json json, TypeReference<T> type) {
      WriteResult written = written(true);
      try {
        if (!(document().get("document") instanceof ObjectNode stored)) {
          throw new EncodingException(
              "the caller may not read the document, or it was deleted since", written.key(), null);
        }
        return json.decoder.document(stored, type, address, written::version);
      } catch (EncodingException e) {
        throw e.afterWrite(written.writeId());
      }
    }

    Entity entity() {
      return EntityFlows.entity(reply, address.urn());
    }

    WriteResult written(boolean created) {
      return EntityFlows.written(reply, address, created);
    }
  }

  private static Step<EntityResponse> read(
      Core core,
      Operation operation,
      EntityLocator locator,
      ReadOptions options,
      Consumer<Call> customize) {
    Freshness freshness = core.freshness(options.consistency(), options.maxLag());
    EntityLocator.CallScope scope =
        new EntityLocator.CallScope(options.namespace(), options.timeout(), core.clock.getAsLong());
    return locator.then(
        core,
        scope,
        address -> {
          String target = PATH_PREFIX + address.urn().quoted();
          if (freshness.consistency() != null) {
            target = Targets.withQuery(target, freshness.parameters());
          }
          Call call = callOf(core, operation, target, address, scope);
          call.expected = READ_EXPECTED;
          call.reads(freshness);
          customize.accept(call);
          return RetryLoop.perform(core, call).map(reply -> new EntityResponse(address, reply));
        });
  }

  private static Step<EntityResponse> write(
      Core core,
      Operation operation,
      EntityLocator locator,
      WriteOptions options,
      Consumer<Call> customize) {
    return write(core, operation, locator, options, false, customize);
  }

  private static Step<EntityResponse> write(
      Core core,
      Operation operation,
      EntityLocator locator,
      WriteOptions options,
      boolean returnsDocument,
      Consumer<Call> customize) {
    EntityLocator.CallScope scope =
        new EntityLocator.CallScope(options.namespace(), options.timeout(), core.clock.getAsLong());
    return locator.then(
        core,
        scope,
        address -> {
          String target = PATH_PREFIX + address.urn().quoted();
          if (operation == Operation.PUT_ENTITY && address.name() != null) {
            target += "?name=" + Targets.quoted(address.name());
          }
          if (returnsDocument) {
            target += (address.name() == null ? "?" : "&") + "return_document=true";
          }
          Call call = callOf(core, operation, target, address, scope);
          if (options.ifMatch() != null) {
            call.headers.put("If-Match", options.ifMatch().header());
          }
          if (options.ifAbsent()) {
            call.headers.put("If-None-Match", "*");
          }
          Headers.addKey(core, call.headers, options);
          call.repeatable = call.headers.containsKey(Headers.IDEMPOTENCY_KEY);
          customize.accept(call);
          return Step.recovering(
              () ->
                  RetryLoop.perform(core.reportingTo(options.onWrite()), call)
                      .map(reply -> new EntityResponse(address, reply)),
              error -> {
                throw withName(error, address);
              });
        });
  }

  private static Call callOf(
      Core core,
      Operation operation,
      String target,
      Address address,
      EntityLocator.CallScope scope) {
    Call call = new Call(operation, target, core.timeoutNanos(scope.timeout()));
    call.startedAt = scope.startedAt();
    call.keyHash = TokenTable.keyHash(address.urn().uuid());
    call.namespace = address.urn().namespace();
    call.isSingleEntity = true;
    return call;
  }

  static void rejectIfAbsent(WriteOptions options) {
    if (options.ifAbsent()) {
      throw new ConfigurationException("ifAbsent and ifNoneMatch are supported only by put");
    }
  }

  /** Whether the response reports a missing entity; throws for any other 404. */
  static boolean isAbsent(CallResult reply) {
    if (reply.response().status() != 404) {
      if (reply.response().status() == 304) {
        throw reply.malformed("the request was not conditional");
      }
      return false;
    }
    if (!ABSENT_CODES.contains(reply.problemCode())) {
      throw reply.error();
    }
    return true;
  }

  private static Entity entity(CallResult reply, Urn urn) {
    long version = version(reply);
    ObjectNode document = reply.document();
    Response response = reply.response();
    String lag = response.header("themis-lag-ms");
    Long lagMs = lag != null && ResponseObserver.isNumber(lag) ? Long.valueOf(lag) : null;
    String role = response.header(ResponseObserver.ROLE);
    String name = Headers.decoded(response.header("themis-name"));
    return new Entity(
        urn, version, document, role, lagMs, response.header(ResponseObserver.NODE), name);
  }

  private static long version(CallResult reply) {
    String tag = reply.response().header("etag");
    if (tag != null) {
      // A compressing proxy may weaken the ETag without changing the version.
      OptionalLong version = VersionMatch.parseTag(tag.startsWith("W/") ? tag.substring(2) : tag);
      if (version.isPresent()) {
        return version.getAsLong();
      }
    }
    throw reply.malformed("its ETag is not a version");
  }

  private static WriteResult written(CallResult reply, Address address, boolean created) {
    JsonNode version;
    try {
      version = Json.decodeObject(reply.response().body()).path("version");
    } catch (IOException e) {
      throw reply.malformed("its body is not a write result: " + e.getMessage());
    }
    boolean isVersion =
        version.isIntegralNumber()
            && version.canConvertToLong()
            && version.longValue() >= 1
            && version.longValue() <= VersionMatch.VERSION_MAX;
    if (!isVersion) {
      throw reply.malformed("its body is not a write result: it has no version");
    }
    boolean replayed = "true".equals(reply.response().header("idempotency-replayed"));
    return new WriteResult(
        address.urn(),
        version.longValue(),
        created,
        replayed,
        address.name(),
        reply.writeId(),
        reply.undoable());
  }
}
