package dev.themisdb.client.core;

import dev.themisdb.client.CallOptions;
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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One attempt at a transaction.
 *
 * <p>Reads are strong and recorded with their versions; writes are buffered. The commit is one
 * request with both (optimistic concurrency control), under one idempotency key across its retries.
 * The server holds nothing until then, so an abandoned attempt needs no rollback.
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

  /**
   * Begins; throws ConfigurationException within the function of another transaction of the client.
   *
   * @param core the client's state
   */
  public TransactionAttempt(Core core) {
    if (ENCLOSING.get().stream().anyMatch(outer -> outer.core.equals(core))) {
      throw new ConfigurationException(
          "transactions cannot be nested: pass the open transaction on instead");
    }
    this.core = core;
    this.buffer = new TransactionBuffer(core.options.json());
  }

  /**
   * The reads and writes in one collection; throws InvalidUrnException when it can be none.
   *
   * @param model its model, null to look that up
   * @param name its name
   * @return their flows
   */
  public TransactionFlows collection(@Nullable String model, String name) {
    return new TransactionFlows(this, model, core.options.namespace(), name);
  }

  /**
   * Calls the user's function, in which this thread cannot begin another transaction of the client.
   *
   * @param <T> what it returns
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

  /** Refuses all further reads and writes. */
  public void end() {
    isOpen.set(false);
  }

  /**
   * Ends the attempt, and sends the writes with the versions that were read.
   *
   * @return true
   */
  public Step<Boolean> commit() {
    if (!isOpen.getAndSet(false)) {
      throw new TransactionEndedException();
    }
    if (callsRunning.get() > 0) {
      throw new ConfigurationException(
          "a call of the transaction is still running, so nothing was written: wait for it");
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
    callsRunning.incrementAndGet();
    return Step.observed(
        () -> {
          if (!isOpen.get()) {
            throw new TransactionEndedException();
          }
          return flow.get();
        },
        error -> {
          callsRunning.decrementAndGet();
          forgetModels(error);
        });
  }

  /** The conflict or lock timeout that explains the attempt's error; empty if that stands. */
  @SuppressWarnings("ReferenceEquality") // the very error that the commit failed with
  Step<Optional<ApiException>> causeForRerun(Throwable error) {
    if (error instanceof CallException call && call.outcomeUnknown()) {
      return Step.done(Optional.empty());
    }
    boolean isOfCommit = error == commitError;
    if (error instanceof ApiException api && (isLockTimeout(api) || (isOfCommit && isLost(api)))) {
      return Step.done(Optional.of(api));
    }
    boolean isOfData = error instanceof ApiException api && DATA_STATUSES.contains(api.status());
    List<TransactionBuffer.Entry> checks = buffer.checks();
    // A single read is consistent by itself. Several may have straddled another commit.
    if ((isOfCommit && !isOfData) || checks.size() < 2) {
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
    return checks.isEmpty()
        ? Step.done(true)
        : send(checks.subList(0, end), newKey(), null)
            .then(sent -> validate(checks.subList(end, checks.size())));
  }

  private Map<String, String> newKey() {
    Map<String, String> header = new HashMap<>();
    Headers.addKey(core, header, CallOptions.DEFAULT);
    return header;
  }

  private Step<Boolean> sendWrites() {
    List<TransactionBuffer.Entry> operations = buffer.operations();
    Map<String, String> key = newKey();
    String mode = buffer.mode();
    boolean isSequential = TransactionBuffer.SEQUENTIAL.equals(mode);
    return Step.recovering(
        () -> send(isSequential ? buffer.steps() : operations, key, mode),
        error -> {
          if (refusesModes(error)) {
            // A cluster with nodes of release 0.4 takes only the net writes.
            return send(operations, key, null);
          }
          throw error;
        });
  }

  /** Asks the server what the deletes so far have cascaded to, and tells the buffer. */
  Step<Boolean> previewCascades() {
    return Step.recovering(
        () -> send(buffer.steps(), newKey(), PREVIEW),
        error -> {
          if (refusesModes(error)) {
            buffer.recordCascades(List.of());
            return Step.done(true);
          }
          // The commit would fail in the same way.
          commitError = error;
          throw error;
        });
  }

  private static boolean refusesModes(Throwable error) {
    return error instanceof ApiException api
        && api.code().equals("invalid_body")
        && api.detail().contains("member 'mode'");
  }

  private Step<Boolean> send(
      List<TransactionBuffer.Entry> entries, Map<String, String> key, @Nullable String mode) {
    if (entries.isEmpty()) {
      return Step.done(true);
    }
    Operation operation = Operation.COMMIT_TRANSACTION;
    Call call = new Call(operation, operation.path(), core.timeoutNanos(null));
    call.headers.put(Headers.CONTENT_TYPE, Headers.JSON);
    call.headers.putAll(key);
    call.repeatable = call.headers.containsKey(Headers.IDEMPOTENCY_KEY);
    String head = mode == null ? "{" : "{\"mode\":\"" + mode + "\",";
    call.body =
        entries.stream()
            .map(TransactionBuffer.Entry::encoded)
            .collect(Collectors.joining(",", head + "\"operations\":[", "]}"))
            .getBytes(StandardCharsets.UTF_8);
    // The shard of the first operation holds the commit record, so its leader saves a hop.
    call.namespace = entries.get(0).urn().namespace();
    call.keyHash = TokenTable.keyHash(entries.get(0).urn().uuid());
    return Step.recovering(
            () -> RetryLoop.perform(core, call),
            error -> {
              String urn =
                  error instanceof ApiException api ? api.problem().path("urn").asText() : "";
              throw EntityFlows.withName(error, buffer.address(urn));
            })
        .map(
            answer -> {
              List<TransactionResult> items = answer.decoded(TransactionResponse.class).items();
              int count = items.size();
              if (PREVIEW.equals(mode)) {
                buffer.recordCascades(items);
              } else if (count != entries.size()) {
                throw answer.malformed("it has " + count + " items instead of " + entries.size());
              }
              return true;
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
