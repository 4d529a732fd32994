package dev.themisdb.client.core;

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
import org.jspecify.annotations.Nullable;

/** Operations on one entity, as flows. */
public final class EntityFlows {

  /** A 404 of these codes means "no such entity"; any other is an error. */
  static final Set<String> ABSENT_CODES =
      Set.of("entity_not_found", "collection_not_found", "namespace_not_found");

  private static final String BEFORE_URN = Operation.GET_ENTITY.path().replace("{urn}", "");
  private static final String MERGE_PATCH = "application/merge-patch+json";
  private static final Set<Integer> READ_EXPECTED = Set.of(304, 404);
  private static final Set<Integer> DELETE_EXPECTED = Set.of(404);
  private static final Set<Integer> INSERT_EXPECTED = Set.of(412);

  // The namespace for object identifiers of RFC 9562.
  private static final UUID KEYS = UUID.fromString("6ba7b812-9dad-11d1-80b4-00c04fd430c8");

  private EntityFlows() {}

  /**
   * The document.
   *
   * @param core the client's state
   * @param where whose
   * @param options the call's
   * @return empty when there is no such entity
   */
  public static Step<Optional<ObjectNode>> get(
      Core core, EntityLocator where, ReadOptions options) {
    return read(core, Operation.GET_ENTITY, where, options, call -> {})
        .map(read -> isAbsent(read.answer) ? Optional.empty() : Optional.of(read.document()));
  }

  /**
   * The document as an object.
   *
   * @param <T> the object's type
   * @param core the client's state
   * @param where whose
   * @param type the object's type
   * @param options the call's
   * @return empty when there is no such entity
   */
  public static <T> Step<Optional<T>> get(
      Core core, EntityLocator where, Class<T> type, ReadOptions options) {
    return get(core, where, options)
        .map(found -> found.map(document -> core.options.json().convert(document, type)));
  }

  /**
   * The document with its version.
   *
   * @param core the client's state
   * @param where whose
   * @param options the call's
   * @return empty when there is no such entity
   */
  public static Step<Optional<Entity>> getEntity(
      Core core, EntityLocator where, ReadOptions options) {
    return read(core, Operation.GET_ENTITY, where, options, call -> {})
        .map(read -> isAbsent(read.answer) ? Optional.empty() : Optional.of(read.entity()));
  }

  /**
   * The document with its version, unless it has one of those given.
   *
   * @param core the client's state
   * @param where whose
   * @param versions those that need not be sent again
   * @param options the call's
   * @return what there is
   */
  public static Step<ConditionalRead> getEntityIfNoneMatch(
      Core core, EntityLocator where, VersionMatch versions, ReadOptions options) {
    return read(
            core,
            Operation.GET_ENTITY,
            where,
            options,
            call -> call.headers.put("If-None-Match", versions.header()))
        .map(
            read -> {
              if (read.answer.response().status() == 304) {
                return new ConditionalRead.NotModified();
              }
              return isAbsent(read.answer)
                  ? new ConditionalRead.Missing()
                  : new ConditionalRead.Changed(read.entity());
            });
  }

  /**
   * Whether there is such an entity.
   *
   * @param core the client's state
   * @param where which
   * @param options the call's
   * @return true or false
   */
  public static Step<Boolean> exists(Core core, EntityLocator where, ReadOptions options) {
    return read(core, Operation.HEAD_ENTITY, where, options, call -> {})
        .map(
            read -> {
              if (read.answer.response().status() != 404) {
                return true;
              }
              String code = read.answer.problemCode();
              // A node of an earlier release does not say why.
              if (!code.isEmpty() && !ABSENT_CODES.contains(code)) {
                throw read.answer.error();
              }
              return false;
            });
  }

  /**
   * Creates or replaces.
   *
   * @param core the client's state
   * @param where what
   * @param document by what
   * @param options the call's
   * @return the write
   */
  public static Step<WriteResult> put(
      Core core, EntityLocator where, Object document, WriteOptions options) {
    return write(core, Operation.PUT_ENTITY, where, options, call -> fill(core, call, document))
        .map(read -> read.written(read.answer.response().status() == 201));
  }

  /**
   * Creates under a new uuid, or under the key that the collection's schema makes of the document.
   *
   * @param core the client's state
   * @param model the collection's model
   * @param collection the collection
   * @param document what
   * @param options the call's
   * @return the key
   */
  public static Step<String> insert(
      Core core, String model, String collection, Object document, WriteOptions options) {
    noVersion(options);
    return Step.recovering(
        () -> underNewUuid(core, model, collection, document, options),
        error -> {
          String own =
              error instanceof SchemaViolationException violation
                  ? violation.problem().path("key").textValue()
                  : null;
          if (own == null) {
            throw error;
          }
          return create(core, EntityLocator.of(model, collection, own), document, options)
              .map(written -> own);
        });
  }

  private static Step<String> underNewUuid(
      Core core, String model, String collection, Object document, WriteOptions options) {
    // Asked again under a key of the caller's, it is the same entity.
    String key = options.idempotencyKey();
    UUID made =
        key == null
            ? UUID.randomUUID()
            : Uuids.ofName(KEYS, key.getBytes(StandardCharsets.US_ASCII));
    String uuid = made.toString();
    EntityLocator where = EntityLocator.of(model, collection, uuid);
    return write(
            core,
            Operation.PUT_ENTITY,
            where,
            options,
            call -> {
              fill(core, call, document);
              call.headers.put("If-None-Match", "*");
              call.expected = INSERT_EXPECTED;
              call.repeatable = true;
            })
        .map(
            read -> {
              // Nobody else has this uuid: what is there already was written by an earlier attempt.
              if (read.answer.response().status() == 412 && read.answer.attempts() == 1) {
                throw read.answer.error();
              }
              return uuid;
            });
  }

  /**
   * Creates under a key that is not taken yet.
   *
   * @param core the client's state
   * @param where what
   * @param document what
   * @param options the call's
   * @return the write
   */
  static Step<WriteResult> create(
      Core core, EntityLocator where, Object document, WriteOptions options) {
    noVersion(options);
    Consumer<Call> absent =
        call -> {
          fill(core, call, document);
          call.headers.put("If-None-Match", "*");
        };
    return Step.recovering(
        () ->
            write(core, Operation.PUT_ENTITY, where, options, absent)
                .map(read -> read.written(true)),
        error -> {
          if (!(error instanceof PreconditionFailedException taken)) {
            throw error;
          }
          String key = where.text().toString();
          String detail = where.collection() + "/" + key + " already exists.";
          throw new DuplicateKeyException(
              reworded(taken, taken.problem().put("detail", detail).put("key", key)));
        });
  }

  private static ApiException.Facts reworded(ApiException error, ObjectNode problem) {
    return new ApiException.Facts(
        error.status(),
        problem,
        error.retryable(),
        error.attempts(),
        error.requestId(),
        error.outcomeUnknown());
  }

  /** An error about an entity, with {@code users/alice} for its URN or UUID. */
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
        : ApiException.of(reworded(api, api.problem().put("detail", detail)));
  }

  private static void noVersion(WriteOptions options) {
    if (options.ifMatch() != null) {
      throw new ConfigurationException("what is inserted has no version yet: if_match is for put");
    }
  }

  private static void fill(Core core, Call call, Object document) {
    call.body = core.options.json().encodeDocument(document);
    call.headers.put(Headers.CONTENT_TYPE, Headers.JSON);
  }

  /**
   * Merges changes into an existing entity (RFC 7396).
   *
   * @param core the client's state
   * @param where which
   * @param changes the merge patch
   * @param options the call's
   * @return the write
   */
  public static Step<WriteResult> patch(
      Core core, EntityLocator where, Object changes, WriteOptions options) {
    noIfAbsent(options);
    byte[] body = core.options.json().encodeDocument(changes);
    return write(
            core,
            Operation.PATCH_ENTITY,
            where,
            options,
            call -> {
              call.headers.put(Headers.CONTENT_TYPE, MERGE_PATCH);
              call.body = body;
            })
        .map(read -> read.written(false));
  }

  /**
   * Deletes.
   *
   * @param core the client's state
   * @param where what
   * @param options the call's
   * @return empty when there was nothing to delete
   */
  public static Step<Optional<WriteResult>> delete(
      Core core, EntityLocator where, WriteOptions options) {
    noIfAbsent(options);
    return write(
            core, Operation.DELETE_ENTITY, where, options, call -> call.expected = DELETE_EXPECTED)
        .map(read -> isAbsent(read.answer) ? Optional.empty() : Optional.of(read.written(false)));
  }

  /** What was answered about an entity. */
  private record Found(Address address, CallResult answer) {

    ObjectNode document() {
      return answer.document();
    }

    Entity entity() {
      return EntityFlows.entity(answer, address.urn());
    }

    WriteResult written(boolean created) {
      return EntityFlows.written(answer, address, created);
    }
  }

  private static Step<Found> read(
      Core core,
      Operation operation,
      EntityLocator where,
      ReadOptions options,
      Consumer<Call> more) {
    Freshness freshness = core.freshness(options.consistency(), options.maxLag());
    EntityLocator.Asked asked =
        new EntityLocator.Asked(options.namespace(), options.timeout(), core.clock.getAsLong());
    return where.then(
        core,
        asked,
        address -> {
          String target = BEFORE_URN + address.urn().quoted();
          if (freshness.consistency() != null) {
            target = Targets.withQuery(target, freshness.parameters());
          }
          Call call = callOf(core, operation, target, address, asked);
          call.expected = READ_EXPECTED;
          call.reads(freshness);
          more.accept(call);
          return RetryLoop.perform(core, call).map(answer -> new Found(address, answer));
        });
  }

  private static Step<Found> write(
      Core core,
      Operation operation,
      EntityLocator where,
      WriteOptions options,
      Consumer<Call> more) {
    EntityLocator.Asked asked =
        new EntityLocator.Asked(options.namespace(), options.timeout(), core.clock.getAsLong());
    return where.then(
        core,
        asked,
        address -> {
          String target = BEFORE_URN + address.urn().quoted();
          if (operation == Operation.PUT_ENTITY && address.name() != null) {
            target += "?name=" + Targets.quoted(address.name());
          }
          Call call = callOf(core, operation, target, address, asked);
          if (options.ifMatch() != null) {
            call.headers.put("If-Match", options.ifMatch().header());
          }
          if (options.ifAbsent()) {
            call.headers.put("If-None-Match", "*");
          }
          Headers.addKey(core, call.headers, options);
          call.repeatable = call.headers.containsKey(Headers.IDEMPOTENCY_KEY);
          more.accept(call);
          return Step.recovering(
              () -> RetryLoop.perform(core, call).map(answer -> new Found(address, answer)),
              error -> {
                throw withName(error, address);
              });
        });
  }

  private static Call callOf(
      Core core, Operation operation, String target, Address address, EntityLocator.Asked asked) {
    Call call = new Call(operation, target, core.timeoutNanos(asked.timeout()));
    call.began = asked.began();
    call.keyHash = TokenTable.keyHash(address.urn().uuid());
    call.namespace = address.urn().namespace();
    call.ofOneEntity = true;
    return call;
  }

  static void noIfAbsent(WriteOptions options) {
    if (options.ifAbsent()) {
      throw new ConfigurationException("if_none_match goes with put only");
    }
  }

  /** Whether an answer says that there is no such thing; throws for any other 404. */
  static boolean isAbsent(CallResult answer) {
    if (answer.response().status() != 404) {
      if (answer.response().status() == 304) {
        throw answer.malformed("nothing was asked conditionally");
      }
      return false;
    }
    if (!ABSENT_CODES.contains(answer.problemCode())) {
      throw answer.error();
    }
    return true;
  }

  private static Entity entity(CallResult answer, Urn urn) {
    long version = version(answer);
    ObjectNode document = answer.document();
    Response response = answer.response();
    String lag = response.header("themis-lag-ms");
    Long lagMs = lag != null && ResponseObserver.isNumber(lag) ? Long.valueOf(lag) : null;
    String role = response.header(ResponseObserver.ROLE);
    String name = Headers.decoded(response.header("themis-name"));
    return new Entity(
        urn, version, document, role, lagMs, response.header(ResponseObserver.NODE), name);
  }

  private static long version(CallResult answer) {
    String tag = answer.response().header("etag");
    if (tag != null) {
      // A proxy that compresses makes a tag weak; it is the same version.
      OptionalLong version = VersionMatch.parseTag(tag.startsWith("W/") ? tag.substring(2) : tag);
      if (version.isPresent()) {
        return version.getAsLong();
      }
    }
    throw answer.malformed("its ETag is no version");
  }

  private static WriteResult written(CallResult answer, Address address, boolean created) {
    JsonNode version;
    try {
      version = Json.decodeObject(answer.response().body()).path("version");
    } catch (IOException e) {
      throw answer.malformed("its body is no write result: " + e.getMessage());
    }
    boolean isVersion =
        version.isIntegralNumber()
            && version.canConvertToLong()
            && version.longValue() >= 1
            && version.longValue() <= VersionMatch.VERSION_MAX;
    if (!isVersion) {
      throw answer.malformed("its body is no write result: it has no version");
    }
    boolean replayed = "true".equals(answer.response().header("idempotency-replayed"));
    return new WriteResult(address.urn(), version.longValue(), created, replayed, address.name());
  }
}
