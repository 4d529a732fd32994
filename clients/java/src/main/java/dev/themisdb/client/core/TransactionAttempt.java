package dev.themisdb.client.core;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.themisdb.client.CallOptions;
import dev.themisdb.client.CascadeTiming;
import dev.themisdb.client.QueryOptions;
import dev.themisdb.client.QueryResult;
import dev.themisdb.client.Urn;
import dev.themisdb.client.errors.ApiException;
import dev.themisdb.client.errors.CallException;
import dev.themisdb.client.errors.ConfigurationException;
import dev.themisdb.client.errors.ModelMismatchException;
import dev.themisdb.client.errors.TransactionConflictException;
import dev.themisdb.client.errors.TransactionEndedException;
import dev.themisdb.client.generated.CollectionSchema;
import dev.themisdb.client.generated.Operation;
import dev.themisdb.client.generated.TransactionResponse;
import dev.themisdb.client.generated.TransactionResult;
import dev.themisdb.client.placement.TokenTable;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One attempt at a transaction.
 *
 * <p>Reads are strong and recorded with their versions; writes are buffered. The commit is one
 * request with both (optimistic concurrency control), under one idempotency key across its retries.
 * A statement is evaluated over the buffered writes, and adds its reads and writes. Until the
 * commit the server holds only what a token names: the snapshot of a read-only transaction, or the
 * reservation of one that keeps conflicting. Both expire.
 */
public final class TransactionAttempt {

  // Rejections of what a commit writes, which may have been computed from inconsistent reads.
  private static final Set<Integer> DATA_STATUSES = Set.of(404, 409, 422);
  private static final String PREVIEW = "preview";

  /** The attempts whose functions this thread is running. */
  private static final ThreadLocal<List<TransactionAttempt>> ENCLOSING =
      ThreadLocal.withInitial(ArrayList::new);

  final Core core;
  final TransactionBuffer buffer;
  final Map<String, String> models = new ConcurrentHashMap<>();
  final Map<String, Optional<CollectionSchema>> schemas = new ConcurrentHashMap<>();
  private final AtomicBoolean isOpen = new AtomicBoolean(true);
  private final AtomicInteger callsRunning = new AtomicInteger();
  private volatile @Nullable Throwable commitError;
  private volatile @Nullable TransactionConflictException conflict;
  private final CallScheduler scheduler = new CallScheduler();
  private final AtomicReference<@Nullable String> token = new AtomicReference<>();
  final boolean isReadOnly;
  private final boolean isManaged;
  private final long startedAt;

  /** How long the attempt was open. */
  volatile long durationNanos;

  /** The results of the commit, in the order of its operations. */
  volatile List<TransactionResult> committed = List.of();

  /**
   * Starts an attempt; throws ConfigurationException if nested in another transaction of the
   * client.
   *
   * @param core the client's state
   * @param isReadOnly whether it reads one snapshot
   * @param cascades when its deletes cascade
   */
  public TransactionAttempt(Core core, boolean isReadOnly, CascadeTiming cascades) {
    this(core, isReadOnly, cascades, false, null);
    rejectNesting(core);
  }

  /** Refuses a transaction in the function of another one of the same client. */
  static void rejectNesting(Core core) {
    if (ENCLOSING.get().stream().anyMatch(outer -> outer.core.root.equals(core.root))) {
      throw new ConfigurationException(
          "transactions cannot be nested: pass the open transaction on instead");
    }
  }

  /** A managed attempt belongs to {@code runTransaction}. */
  TransactionAttempt(
      Core core,
      boolean isReadOnly,
      CascadeTiming cascades,
      boolean isManaged,
      @Nullable String reservation) {
    this.core = core;
    this.buffer = new TransactionBuffer(core.options.json(), cascades);
    this.isReadOnly = isReadOnly;
    this.isManaged = isManaged;
    this.startedAt = core.clock.getAsLong();
    token.set(reservation);
  }

  /**
   * Runs a statement after all earlier calls, and before all later ones.
   *
   * @param <T> the row type
   * @param text the statement
   * @param rowType the row type
   * @param params the bind parameters
   * @param options its options
   * @return all rows
   */
  public <T> Step<QueryResult<T>> query(
      String text, TypeReference<T> rowType, Map<String, ?> params, QueryOptions options) {
    var statement = new TransactionRequests.Statement<>(core, text, rowType, params, options);
    return execute(() -> Step.done(statement));
  }

  /** Prepares and runs a statement while no other call of the transaction is running. */
  <T> Step<QueryResult<T>> execute(Supplier<Step<TransactionRequests.Statement<T>>> prepare) {
    return schedule(true, () -> prepare.get().then(this::run), this::recordConflict);
  }

  private <T> Step<QueryResult<T>> run(TransactionRequests.Statement<T> statement) {
    return isReadOnly
        ? snapshot().then(snapshot -> statement.run(null, snapshot))
        : statement.run(buffer, token.get());
  }

  /**
   * Has the server work out what some writes of one entity store, which depends on what it has and
   * generates. It is part of a call that is running. Empty if the caller may not see the result.
   */
  Step<Optional<ObjectNode>> evaluate(Core view, Urn urn, TransactionBuffer writes) {
    QueryOptions options = QueryOptions.builder().namespace(urn.namespace()).build();
    Map<String, String> params = Map.of("id", urn.collection() + "/" + urn.uuid());
    var statement =
        new TransactionRequests.Statement<>(
            view, "RETURN DOCUMENT(@id)", new ClassReference<>(JsonNode.class), params, options);
    return Step.observed(
        () ->
            statement
                .run(writes, token.get())
                .map(
                    rows ->
                        rows.get(0) instanceof ObjectNode found
                            ? Optional.of(found.remove(TypedDecoder.DERIVED_FIELDS))
                            : Optional.<ObjectNode>empty()),
        error -> {
          recordConflict(error);
          writes
              .statementReads()
              .forEach(read -> buffer.recordStatementReads(read, buffer.readCount()));
        });
  }

  /** Returns the flows of a collection in this attempt. */
  public <T> CollectionFlows<T> collection(String name, TypeReference<T> type) {
    return new CollectionFlows<>(core, name, type, null).within(this);
  }

  /** Draws from a sequence. A rollback does not give the number back. */
  public Step<Long> nextValue(String sequence, CallOptions options) {
    checkWritable();
    return call(() -> GeneratedKeys.nextValue(core, sequence, null, options));
  }

  /** A conflict fails the attempt even if the caller catches it. */
  private void recordConflict(@Nullable Throwable error) {
    if (error instanceof TransactionConflictException found) {
      conflict = found;
    }
  }

  /** The token of a read-only transaction, obtained by its first read. */
  Step<String> snapshot() {
    String known = token.get();
    return known != null
        ? Step.done(known)
        : TransactionRequests.openSnapshot(core, core.timeoutNanos(null))
            .map(
                opened -> {
                  token.set(opened);
                  return opened;
                });
  }

  void checkWritable() {
    if (isReadOnly) {
      throw new ConfigurationException(
          "a read-only transaction cannot write: run it without readOnly");
    }
  }

  /**
   * Whether there is a snapshot or a reservation to release.
   *
   * @return true if a token is held
   */
  public boolean holdsToken() {
    return token.get() != null;
  }

  /**
   * Ends the attempt, and releases its snapshot or reservation.
   *
   * @return whether the release succeeded; otherwise the token expires
   */
  public Step<Boolean> release() {
    end();
    String held = token.getAndSet(null);
    return held == null ? Step.done(true) : TransactionRequests.release(core, held);
  }

  /**
   * Refuses a call that would end an attempt of {@code runTransaction}.
   *
   * @param method the name of the call
   */
  public void checkUnmanaged(String method) {
    if (isManaged) {
      throw new ConfigurationException(
          method
              + "() must not be called in a transaction's function: return to commit, or throw to roll back");
    }
  }

  /**
   * Calls the user's function, in which this thread cannot begin another transaction of the client.
   *
   * @param <T> the result type
   * @param function the function
   * @return its value
   */
  public <T> T enclosing(Supplier<T> function) {
    ENCLOSING.get().add(this);
    try {
      return function.get();
    } finally {
      ENCLOSING.get().remove(this);
    }
  }

  /** Rejects all further reads and writes. */
  public void end() {
    if (isOpen.getAndSet(false)) {
      durationNanos = core.clock.getAsLong() - startedAt;
    }
  }

  /**
   * Ends the attempt, and sends the writes with the versions that were read.
   *
   * @return true
   */
  public Step<Boolean> commit() {
    return commit(() -> {});
  }

  /**
   * Commits, unless a check throws.
   *
   * @param check runs after all calls have finished
   * @return true
   */
  public Step<Boolean> commit(Runnable check) {
    if (!isOpen.getAndSet(false)) {
      throw new TransactionEndedException();
    }
    durationNanos = core.clock.getAsLong() - startedAt;
    if (callsRunning.get() > 0) {
      throw new ConfigurationException(
          "a call of the transaction is still running, so nothing was written: wait for it");
    }
    check.run();
    TransactionConflictException lost = conflict;
    if (lost != null) {
      throw lost;
    }
    // A lone read is serializable at its own instant. Only a single attempt promises to report
    // that it is stale.
    if (isReadOnly || (isManaged && !buffer.hasWrites() && !buffer.mayBeInconsistent())) {
      return release();
    }
    return Step.observed(
        this::sendWrites,
        error -> {
          commitError = error;
          forgetModels(error);
        });
  }

  /** A read or write of the transaction. */
  <T> Step<T> call(Supplier<Step<T>> flow) {
    // The read that opens the snapshot runs alone.
    return schedule(isReadOnly && !holdsToken(), flow, error -> {});
  }

  private <T> Step<T> schedule(
      boolean isAlone, Supplier<Step<T>> flow, Consumer<@Nullable Throwable> end) {
    callsRunning.incrementAndGet();
    return scheduler.run(
        isAlone,
        () -> {
          if (!isOpen.get()) {
            throw new TransactionEndedException();
          }
          return flow.get();
        },
        error -> {
          end.accept(error);
          callsRunning.decrementAndGet();
          forgetModels(error);
        });
  }

  /** The transient failure behind the attempt's error, or empty if the error is final. */
  @SuppressWarnings("ReferenceEquality") // identifies the commit's own exception
  Step<Optional<ApiException>> causeForRerun(Throwable error) {
    if (error instanceof CallException call && call.outcomeUnknown()) {
      return Step.done(Optional.empty());
    }
    if (conflict != null) {
      return Step.done(Optional.of(conflict));
    }
    if (isReadOnly && error instanceof ApiException api && api.code().equals("snapshot_lost")) {
      return Step.done(Optional.of(api));
    }
    boolean isOfCommit = error == commitError;
    if (error instanceof ApiException api && (isLockTimeout(api) || (isOfCommit && isLost(api)))) {
      return Step.done(Optional.of(api));
    }
    boolean isOfData = error instanceof ApiException api && DATA_STATUSES.contains(api.status());
    List<TransactionBuffer.Entry> checks = buffer.checks();
    if ((isOfCommit && !isOfData) || !buffer.mayBeInconsistent()) {
      return Step.done(Optional.empty());
    }
    return Step.recovering(
        () -> validate(checks).map(valid -> Optional.empty()),
        failure -> {
          if (failure instanceof ApiException api && (isLost(api) || isLockTimeout(api))) {
            return Step.done(Optional.of(api));
          }
          error.addSuppressed(failure);
          return Step.done(Optional.empty());
        });
  }

  private Step<Boolean> validate(List<TransactionBuffer.Entry> checks) {
    int end = Math.min(checks.size(), TransactionBuffer.CHECKS_MAX);
    return send(checks.subList(0, end), null)
        .then(
            sent ->
                end == checks.size()
                    ? Step.done(true)
                    : validate(checks.subList(end, checks.size())));
  }

  private Step<Boolean> sendWrites() {
    // This checks the limits, which also hold for the steps.
    List<TransactionBuffer.Entry> operations = buffer.operations();
    String mode = buffer.mode();
    boolean isSequential = TransactionBuffer.SEQUENTIAL.equals(mode);
    return send(isSequential ? buffer.steps() : operations, mode)
        .map(
            results -> {
              committed = results;
              return true;
            });
  }

  /** Fetches the cascades of the buffered deletes, and records them in the buffer. */
  Step<Boolean> previewCascades() {
    return Step.recovering(
        () ->
            send(buffer.steps(), PREVIEW)
                .map(
                    removed -> {
                      buffer.recordCascades(removed);
                      return true;
                    }),
        error -> {
          // The commit would fail in the same way.
          commitError = error;
          throw error;
        });
  }

  private Step<List<TransactionResult>> send(
      List<TransactionBuffer.Entry> entries, @Nullable String mode) {
    List<String> reads = PREVIEW.equals(mode) ? List.of() : buffer.statementReads();
    if (entries.isEmpty() && reads.isEmpty()) {
      return Step.done(List.of());
    }
    Operation operation = Operation.COMMIT_TRANSACTION;
    Call call = new Call(operation, operation.path(), core.timeoutNanos(null));
    call.headers.put(Headers.CONTENT_TYPE, Headers.JSON);
    Headers.addKey(core, call.headers, CallOptions.DEFAULT);
    call.repeatable = call.headers.containsKey(Headers.IDEMPOTENCY_KEY);
    String head = mode == null ? "{" : "{\"mode\":\"" + mode + "\",";
    if (!reads.isEmpty()) {
      head += "\"reads\":" + Json.tree(reads) + ",";
    }
    // The request releases it.
    String reservation = PREVIEW.equals(mode) ? null : token.getAndSet(null);
    if (reservation != null) {
      head += "\"token\":" + Json.text(reservation) + ",";
    }
    String body = head + TransactionBuffer.toJson(entries) + "}";
    call.body = body.getBytes(StandardCharsets.UTF_8);
    call.namespace = core.options.namespace();
    if (!entries.isEmpty()) {
      // The shard of the first operation holds the commit record, so its leader saves a hop.
      call.namespace = entries.get(0).urn().namespace();
      call.keyHash = TokenTable.keyHash(entries.get(0).urn().uuid());
    }
    return Step.recovering(
            () -> RetryLoop.perform(core, call),
            error -> {
              String urn =
                  error instanceof ApiException api ? api.problem().path("urn").asText() : "";
              throw EntityFlows.withName(error, buffer.address(urn));
            })
        .map(
            reply -> {
              List<TransactionResult> items = reply.decoded(TransactionResponse.class).items();
              int count = items.size();
              if (!PREVIEW.equals(mode) && count != entries.size()) {
                throw reply.malformed("it has " + count + " items instead of " + entries.size());
              }
              return items;
            });
  }

  private void forgetModels(@Nullable Throwable error) {
    if (error instanceof ModelMismatchException) {
      // A collection may have been recreated with another model than the cached one.
      core.models.clear();
    }
  }

  private static boolean isLost(ApiException error) {
    return error instanceof TransactionConflictException;
  }

  private static boolean isLockTimeout(ApiException error) {
    return error.code().equals("lock_timeout");
  }
}
