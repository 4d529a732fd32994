package dev.themisdb.client.core;

import com.fasterxml.jackson.core.type.TypeReference;
import dev.themisdb.client.QueryOptions;
import dev.themisdb.client.QueryResult;
import dev.themisdb.client.errors.ApiException;
import dev.themisdb.client.errors.ConfigurationException;
import dev.themisdb.client.generated.Operation;
import dev.themisdb.client.generated.TransactionBegin;
import dev.themisdb.client.generated.TransactionEffects;
import dev.themisdb.client.generated.TransactionHandle;
import dev.themisdb.client.generated.TransactionRenewal;
import dev.themisdb.client.generated.TransactionRetry;
import dev.themisdb.client.generated.TransactionRollback;
import dev.themisdb.client.placement.TokenTable;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The requests of a transaction other than its key reads and its commit: statements, and those for
 * its token.
 */
final class TransactionRequests {

  private static final Duration RELEASE_TIMEOUT = Duration.ofSeconds(2);

  private TransactionRequests() {}

  /** Encoded eagerly, because its caller may change the parameters while it waits for its turn. */
  static final class Statement<T> {

    private final Core core;
    private final Call call;
    private final Rows<T> rows;
    private final String member;

    /** Wraps a prepared call, whose body is sent as the field {@code member} of the request. */
    Statement(Core core, String member, Call call, Rows<T> rows) {
      this.core = core;
      this.member = member;
      this.call = call;
      this.rows = rows;
    }

    Statement(
        Core core,
        String text,
        TypeReference<T> rowType,
        Map<String, ?> params,
        QueryOptions options) {
      if (options.consistency() != null
          || options.maxLag() != null
          || options.idempotencyKey() != null) {
        throw new ConfigurationException(
            "a query in a transaction cannot set a consistency level or an idempotency key");
      }
      WriteReporter.rejectInTransaction(options.onWrite());
      this.core = core;
      this.member = "statement";
      this.rows = new Rows<>(core, text, rowType, params, options, QueryFlows.PAGE_SIZE_MAX);
      this.call =
          QueryFlows.queryCall(
              core, Operation.QUERY_IN_TRANSACTION, text, params, options, rows.pageSize);
    }

    /**
     * Runs it and adds its effects to the buffer, which a read-only transaction lacks. If it fails
     * it adds its reads, because the caller may act on the error, but none of its writes.
     */
    Step<QueryResult<T>> run(@Nullable TransactionBuffer buffer, @Nullable String token) {
      long startedAt = core.clock.getAsLong();
      return send(buffer, token)
          .then(
              reply -> {
                rows.begin(reply);
                if (buffer == null) {
                  return QueryFlows.all(rows, startedAt);
                }
                TransactionEffects effects =
                    reply.decoded(dev.themisdb.client.generated.QueryResult.class).transaction();
                if (effects == null) {
                  throw reply.malformed("it lacks the member transaction");
                }
                buffer.recordStatementReads(effects.reads(), effects.readCount());
                buffer.recordWriteSet(effects.writeSet());
                return QueryFlows.all(rows, startedAt)
                    .map(
                        result -> {
                          buffer.recordStatementWrites(effects.writes());
                          return result;
                        });
              });
    }

    private Step<CallResult> send(@Nullable TransactionBuffer buffer, @Nullable String token) {
      byte[] statement = call.body;
      String writeSet = buffer == null ? null : buffer.writeSet();
      StringBuilder body = new StringBuilder("{\"" + member + "\":");
      body.append(new String(call.body, StandardCharsets.UTF_8));
      if (token != null) {
        body.append(",\"token\":").append(Json.text(token));
      }
      if (buffer != null) {
        body.append(',').append(TransactionBuffer.toJson(buffer.writes()));
        body.append(",\"read_count\":").append(buffer.readCount());
        if (writeSet != null) {
          body.append(",\"write_set\":").append(Json.text(writeSet));
        }
        var first = buffer.firstWritten();
        if (first != null) {
          call.keyHash = TokenTable.keyHash(first.uuid());
        }
      }
      call.body = body.append('}').toString().getBytes(StandardCharsets.UTF_8);
      return Step.recovering(
          () -> RetryLoop.perform(core, call),
          error -> {
            if (buffer != null && error instanceof ApiException api) {
              if (writeSet != null && api.code().equals("write_set_unknown")) {
                buffer.recordWriteSet(null);
                call.body = statement;
                return send(buffer, token);
              }
              buffer.recordStatementReads(
                  api.problem().path("reads").textValue(), buffer.readCount());
            }
            throw error;
          });
    }
  }

  /** Begins a read-only transaction, and results in its token. */
  static Step<String> openSnapshot(Core core, long timeoutNanos) {
    Call call =
        call(core, Operation.BEGIN_TRANSACTION, new TransactionBegin(true, null), timeoutNanos);
    return RetryLoop.perform(core, call)
        .map(reply -> token(reply).orElseThrow(() -> reply.malformed("it has no token")));
  }

  /**
   * Reserves the last attempt's read and write sets. Empty if that fails: a rerun is correct
   * without it.
   */
  static Step<Optional<TransactionHandle>> reserve(
      Core core, TransactionRetry retry, long timeoutNanos) {
    Call call =
        call(core, Operation.BEGIN_TRANSACTION, new TransactionBegin(null, retry), timeoutNanos);
    call.retriesMax = 0;
    call.isLongRunning = true;
    return Step.recovering(
        () ->
            RetryLoop.perform(core, call)
                .map(reply -> Optional.of(reply.decoded(TransactionHandle.class))),
        error -> {
          HookList.LOGGER.log(
              System.Logger.Level.DEBUG, "a transaction runs again without a reservation", error);
          return Step.done(Optional.empty());
        });
  }

  /** Renews the lease of a reservation, and results in whether that succeeded. */
  static Step<Boolean> renew(Core core, String token) {
    return sendOnce(core, Operation.RENEW_TRANSACTION, new TransactionRenewal(token));
  }

  /** Releases a snapshot or a reservation. If that fails, it expires by itself. */
  static Step<Boolean> release(Core core, String token) {
    return sendOnce(core, Operation.ROLLBACK_TRANSACTION, new TransactionRollback(token));
  }

  private static Step<Boolean> sendOnce(Core core, Operation operation, Object body) {
    Call call = call(core, operation, body, RELEASE_TIMEOUT.toNanos());
    call.retriesMax = 0;
    return Step.recovering(
        () -> RetryLoop.perform(core.withoutDeadline(), call).map(reply -> true),
        error -> {
          HookList.LOGGER.log(System.Logger.Level.DEBUG, operation.path() + " failed", error);
          return Step.done(false);
        });
  }

  private static Optional<String> token(CallResult reply) {
    return Optional.ofNullable(reply.decoded(TransactionHandle.class).token());
  }

  private static Call call(Core core, Operation operation, Object body, long timeoutNanos) {
    Call call = new Call(operation, operation.path(), timeoutNanos);
    call.headers.put(Headers.CONTENT_TYPE, Headers.JSON);
    call.body = Json.encodeModel(body);
    call.namespace = core.options.namespace();
    return call;
  }
}
