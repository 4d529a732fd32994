package dev.themisdb.client.core;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.themisdb.client.Consistency;
import dev.themisdb.client.QueryOptions;
import dev.themisdb.client.QueryResult;
import dev.themisdb.client.errors.EncodingException;
import dev.themisdb.client.generated.Operation;
import dev.themisdb.client.generated.QueryNext;
import dev.themisdb.client.generated.QueryOptimizer;
import dev.themisdb.client.generated.QueryPlan;
import dev.themisdb.client.generated.QueryRequest;
import dev.themisdb.client.generated.QueryStopped;
import dev.themisdb.client.generated.ReadLevel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Queries, as flows. */
public final class QueryFlows {

  // A query may write if it contains one of these keywords, even in a comment or after a digit
  // (1INSERT).
  private static final Pattern WRITE_KEYWORD =
      Pattern.compile(
          "(?<![a-z_])(?:insert|update|replace|remove|upsert)(?![a-z0-9_])",
          Pattern.CASE_INSENSITIVE);
  private static final Pattern LOOP_KEYWORD =
      Pattern.compile("\\bfor\\b", Pattern.CASE_INSENSITIVE);
  static final int PAGE_SIZE_MAX = 100_000;
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

  private QueryFlows() {}

  /** Whether a query only reads, so that it may be resent. */
  static boolean isReadOnly(String text) {
    return !WRITE_KEYWORD.matcher(text).find();
  }

  /**
   * Runs a query and fetches all of its rows.
   *
   * @param <T> the row type
   * @param core the client's state
   * @param text the query
   * @param rowType the row type
   * @param params the bind parameters
   * @param options the call options
   * @return all rows
   */
  public static <T> Step<QueryResult<T>> all(
      Core core,
      String text,
      TypeReference<T> rowType,
      Map<String, ?> params,
      QueryOptions options) {
    // The caller needs all rows, so use the largest pages. The server limits their size in bytes.
    Rows<T> rows = new Rows<>(core, text, rowType, params, options, PAGE_SIZE_MAX);

    return all(isReadOnly(text) ? rows.restartable() : rows, core.clock.getAsLong());
  }

  /** Fetches the remaining rows; the timeout counts from {@code startedAt}. */
  static <T> Step<QueryResult<T>> all(Rows<T> rows, long startedAt) {
    return Step.recovering(
        () -> all(rows, new ArrayList<>(), startedAt),
        error -> {
          if (rows.restartAfter(error)) {
            return all(rows, startedAt);
          }
          if (!(error instanceof EncodingException)) {
            throw error;
          }
          // The rows do not match the type, so close the cursor.
          return rows.close()
              .then(
                  done -> {
                    throw error;
                  });
        });
  }

  private static <T> Step<QueryResult<T>> all(Rows<T> rows, List<T> found, long startedAt) {
    return rows.fetch(startedAt)
        .then(
            more -> {
              rows.drain(found);
              return more ? all(rows, found, startedAt) : Step.done(rows.result(found));
            });
  }

  /**
   * Runs a script and fetches all of its rows. With its key it is retried like a commit.
   *
   * @param <T> the row type
   * @param core the client's state
   * @param text the script
   * @param rowType the row type
   * @param params the bind parameters
   * @param options the call options
   * @return the rows of its last statement
   */
  public static <T> Step<QueryResult<T>> script(
      Core core,
      String text,
      TypeReference<T> rowType,
      Map<String, ?> params,
      QueryOptions options) {
    Rows<T> rows = new Rows<>(core, text, rowType, params, options, PAGE_SIZE_MAX);
    Call call = queryCall(core, Operation.RUN_SCRIPT, text, params, options, rows.pageSize);
    if (!isReadOnly(text)) {
      String key = options.idempotencyKey();
      Headers.addKey(core, call.headers, key == null ? null : Checks.idempotencyKey(key), false);
      call.writes = true;
      call.repeatable = call.headers.containsKey(Headers.IDEMPOTENCY_KEY);
    }
    long startedAt = core.clock.getAsLong();
    return RetryLoop.perform(core, call)
        .then(
            reply -> {
              rows.begin(reply);
              return all(rows, startedAt);
            });
  }

  /**
   * POST /query/explain.
   *
   * @param core the client's state
   * @param text the query
   * @param params the bind parameters
   * @param options the call options
   * @return the plan
   */
  public static Step<QueryPlan> explain(
      Core core, String text, Map<String, ?> params, QueryOptions options) {
    Call call = queryCall(core, Operation.QUERY_EXPLAIN, text, params, options, null);
    return RetryLoop.perform(core, call).map(reply -> reply.decoded(QueryPlan.class));
  }

  /** Builds the call that runs or explains a query. */
  static Call queryCall(
      Core core,
      Operation operation,
      String text,
      Map<String, ?> params,
      QueryOptions options,
      @Nullable Integer size) {
    Freshness freshness =
        operation == Operation.QUERY_IN_TRANSACTION || operation == Operation.RUN_SCRIPT
            ? Freshness.UNSPECIFIED
            : core.freshness(options.consistency(), options.maxLag());
    ObjectNode values = params.isEmpty() ? null : core.options.json().parameters(params);
    if (values != null) {
      checkDurations(text, params, values);
    }
    Call call = new Call(operation, operation.path(), timeoutNanos(core, options));
    call.headers.put(Headers.CONTENT_TYPE, Headers.JSON);
    ObjectNode types = operation == Operation.QUERY_SQL ? SqlFlows.typesOf(params) : null;
    call.body = encode(request(core, text, values, options, size, freshness), types);
    if (freshness.anyReplica()) {
      Freshness strong = new Freshness(Consistency.STRONG, null);
      call.strongBody = encode(request(core, text, values, options, size, strong), types);
    }
    call.reads(freshness);
    call.query = text;
    call.isLongRunning = true;
    call.writes = operation == Operation.QUERY_AQL && !isReadOnly(text);
    call.outlastsTimeout = call.writes && outlastsTimeout(core, text, options);
    call.anyReplica &= !call.writes;
    call.namespace = core.namespace(options.namespace());
    String key = options.idempotencyKey();
    if (key != null && operation == Operation.QUERY_AQL) {
      call.headers.put(Headers.IDEMPOTENCY_KEY, Checks.idempotencyKey(key));
    } else if (call.writes) {
      Headers.addKey(core, call.headers, null, false);
    }
    call.once = call.writes && !call.headers.containsKey(Headers.IDEMPOTENCY_KEY);
    call.repeatable = !call.once;
    return call;
  }

  /** With the types of its parameters it is SQL, for which the server refuses AQL's options. */
  private static byte[] encode(QueryRequest request, @Nullable ObjectNode types) {
    return Json.encodeModel(types == null ? request : new SqlBody(request, types));
  }

  private record SqlBody(
      @JsonUnwrapped QueryRequest request, @JsonProperty("param_types") ObjectNode types) {}

  /** A custom mapper may write durations as text, in which two days are less than a minute. */
  private static void checkDurations(String text, Map<String, ?> params, ObjectNode encoded) {
    params.forEach(
        (name, value) -> {
          if (value instanceof Duration && encoded.path(name).toString().startsWith("\"")) {
            String parameter = "@" + Pattern.quote(name) + "\\b";
            if (Pattern.compile("[<>]=?\\s*" + parameter + "|" + parameter + "\\s*[<>]")
                .matcher(text)
                .find()) {
              throw OperandEncoder.unordered("@" + name, value);
            }
          }
        });
  }

  /** Builds the idempotent call for the page after a row offset. */
  static Call nextPageCall(
      Core core, String text, String cursor, long after, int size, QueryOptions options) {
    Operation operation = Operation.QUERY_NEXT;
    Call call = new Call(operation, Targets.path(operation, cursor), timeoutNanos(core, options));
    call.headers.put(Headers.CONTENT_TYPE, Headers.JSON);
    call.body = Json.encodeModel(new QueryNext(after, size));
    call.query = text;
    call.outlastsTimeout = outlastsTimeout(core, text, options);
    call.isLongRunning = true;
    return call;
  }

  /** Closes a cursor on a best-effort basis; otherwise it expires. */
  static Step<Boolean> closeCursor(Core core, String cursor) {
    Operation operation = Operation.QUERY_CLOSE;
    Call call = new Call(operation, Targets.path(operation, cursor), CLOSE_TIMEOUT.toNanos());
    call.retriesMax = 0;
    return Step.recovering(
        () ->
            RetryLoop.perform(core, call).map(reply -> reply.decoded(QueryStopped.class).stopped()),
        error -> {
          HookList.LOGGER.log(System.Logger.Level.DEBUG, "a cursor was not closed", error);
          return Step.done(false);
        });
  }

  /** Whether to leave the time limit to the server, because a query may write many documents. */
  private static boolean outlastsTimeout(Core core, String text, QueryOptions options) {
    return options.timeout() == null
        && core.options.hasDefaultTimeout()
        && !isReadOnly(text)
        && LOOP_KEYWORD.matcher(text).find();
  }

  private static long timeoutNanos(Core core, QueryOptions options) {
    Duration timeout = options.timeout();
    return core.timeoutNanos(timeout == null ? null : Checks.timeout(timeout));
  }

  private static QueryRequest request(
      Core core,
      String text,
      @Nullable ObjectNode params,
      QueryOptions options,
      @Nullable Integer size,
      Freshness freshness) {
    List<String> rules = options.rules();
    Consistency consistency = freshness.consistency();
    Duration maxLag = freshness.maxLag();
    Duration idleTtl = options.idleTtl();
    var wireOptions =
        new dev.themisdb.client.generated.QueryOptions(
            options.fullCount(),
            options.count(),
            options.profile(),
            options.stream(),
            RequestBuilder.millis(options.maxRuntime()),
            options.memoryLimit(),
            options.failOnWarning(),
            options.maxWarningCount(),
            consistency == null ? null : ReadLevel.of(consistency.wire()),
            RequestBuilder.millis(maxLag),
            options.cache(),
            idleTtl == null ? null : Math.toIntExact(idleTtl.toSeconds()),
            rules == null ? null : new QueryOptimizer(rules),
            options.atomic(),
            options.inBatches());
    String namespace = options.namespace();
    return new QueryRequest(
        text,
        params,
        core.namespace(namespace == null ? null : Checks.name(namespace, "namespace")),
        size,
        options.queryId(),
        wireOptions);
  }
}
