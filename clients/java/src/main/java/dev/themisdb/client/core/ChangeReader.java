package dev.themisdb.client.core;

import com.fasterxml.jackson.databind.JsonNode;
import dev.themisdb.client.Change;
import dev.themisdb.client.ChangeFeedOptions;
import dev.themisdb.client.Urn;
import dev.themisdb.client.errors.ApiException;
import dev.themisdb.client.errors.CallInterruptedException;
import dev.themisdb.client.errors.ConfigurationException;
import dev.themisdb.client.errors.ThemisException;
import dev.themisdb.client.errors.TimeoutException;
import dev.themisdb.client.errors.TransportException;
import dev.themisdb.client.generated.ChangeBatch;
import dev.themisdb.client.generated.ChangeRecord;
import dev.themisdb.client.generated.ChangeType;
import dev.themisdb.client.generated.ChangesRequest;
import dev.themisdb.client.generated.Operation;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The state and logic that both change feeds share: a buffer that is filled by long poll. */
public final class ChangeReader {

  // A longer position is sent in a request body, because proxies limit URLs.
  private static final int URL_POSITION_MAX = 4000;
  private static final long WAIT_MS = 5000;
  private static final long RECONNECT_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  private final Core core;
  private final String path;
  private final List<String> filters = new ArrayList<>();
  private final boolean follow;
  private final long timeoutNanos;
  private final ArrayDeque<Change> buffer = new ArrayDeque<>();
  private String handled;
  private String taken;
  private String fetched;
  private boolean open;
  private boolean ended;
  private boolean caughtUp;
  private @Nullable CompletableFuture<Boolean> pendingFetch;

  /**
   * Creates a reader without sending a request.
   *
   * @param core the client's state
   * @param collections the collections
   * @param options the feed options
   */
  public ChangeReader(Core core, List<String> collections, ChangeFeedOptions options) {
    if (collections == null || collections.isEmpty()) {
      throw new ConfigurationException("a change feed needs at least one collection");
    }
    List<String> names = collections.stream().map(name -> Checks.name(name, "collection")).toList();
    this.core = core;
    path = Targets.path(Operation.READ_CHANGES, core.namespace(options.namespace()), names.get(0));
    if (names.size() > 1) {
      filters.add("with=" + Targets.quoted(String.join(",", names.subList(1, names.size()))));
    }
    if (!options.types().isEmpty()) {
      List<String> types = options.types().stream().map(ChangeType::wire).toList();
      filters.add("types=" + Targets.quoted(String.join(",", types)));
    }
    if (!options.keyPrefix().isEmpty()) {
      filters.add("key_prefix=" + Targets.quoted(options.keyPrefix()));
    }
    if (!options.filter().isEmpty()) {
      JsonNode filter = core.options.json().expression(FilterEncoding.conditions(options.filter()));
      filters.add("filter=" + Targets.quoted(filter.toString()));
      filters.add("array_matching=" + FilterEncoding.matching(options.filter()));
    }
    follow = options.follow();
    timeoutNanos = core.timeoutNanos(options.timeout());
    handled = options.since();
    taken = handled;
    fetched = handled;
  }

  /**
   * Returns the resume position.
   *
   * @return the position after the changes that have been handled
   */
  public synchronized String position() {
    return handled;
  }

  /**
   * Whether the first request has succeeded.
   *
   * @return true if so
   */
  public synchronized boolean isOpen() {
    return open;
  }

  /**
   * Whether the feed has stopped fetching.
   *
   * @return true if so
   */
  public synchronized boolean hasEnded() {
    return ended;
  }

  /**
   * Records that the changes taken so far have been handled.
   *
   * @return whether another is in the buffer
   */
  public synchronized boolean advance() {
    handled = taken;
    return !buffer.isEmpty();
  }

  /**
   * Removes the next change from the buffer.
   *
   * @return empty if there is none
   */
  public synchronized Optional<Change> take() {
    Change change = buffer.poll();
    if (change != null) {
      if (change.position().startsWith(".")) {
        // With many shards, a position may be a suffix to the previous one.
        String position = taken + change.position();
        change =
            new Change(
                change.type(),
                change.key(),
                change.document(),
                change.version(),
                change.urn(),
                position,
                change.before(),
                change.transaction(),
                change.transactionSize(),
                change.endsTransaction());
      }
      taken = buffer.isEmpty() ? fetched : change.position();
    }
    return Optional.ofNullable(change);
  }

  /**
   * Undoes {@link #take}, because its caller has been cancelled.
   *
   * @param change the change that was taken
   */
  public synchronized void putBack(Change change) {
    buffer.addFirst(change);
    taken = handled;
  }

  /** Ends the feed, and drops the changes that were not taken. */
  public void close() {
    synchronized (this) {
      ended = true;
      buffer.clear();
    }
    cancelFetch();
  }

  /**
   * Registers a running fetch, so that closing the feed or the client aborts it.
   *
   * @param fetch the fetch
   */
  public void track(CompletableFuture<Boolean> fetch) {
    synchronized (this) {
      pendingFetch = fetch;
    }
    core.feeds.track(fetch);
    if (hasEnded()) {
      fetch.cancel(true);
    }
  }

  /** Aborts the running fetch, if any. */
  public void cancelFetch() {
    CompletableFuture<Boolean> fetch;
    synchronized (this) {
      fetch = pendingFetch;
    }
    if (fetch != null) {
      fetch.cancel(true);
    }
  }

  /**
   * Runs a blocking fetch on a worker thread, which closing can interrupt, and waits for it.
   *
   * @param blockingFetch runs {@link #fetch}
   */
  public void awaitFetch(Runnable blockingFetch) {
    Executor context = core.hooks.callerContext();
    CompletableFuture<Boolean> fetch =
        BlockingTasks.start(Executors.callable(() -> context.execute(blockingFetch), true));
    track(fetch);
    try {
      fetch.get();
    } catch (CancellationException e) {
      if (!hasEnded()) {
        throw e;
      }
    } catch (ExecutionException e) {
      throw Step.unchecked(e.getCause());
    } catch (InterruptedException e) {
      fetch.cancel(true);
      Thread.currentThread().interrupt();
      throw new CallInterruptedException("readChanges was interrupted", 0, "-", false, e);
    }
  }

  /**
   * Fills the empty buffer. Once the feed is open, failures are retried until the timeout.
   *
   * @return true
   */
  public Step<Boolean> fetch() {
    long attemptMs = core.options.retry().attemptTimeout().toMillis();
    long waitMs = isOpen() && follow ? Math.min(WAIT_MS, attemptMs / 2) : 0;
    String since;
    boolean isIdle;
    synchronized (this) {
      since = fetched;
      isIdle = caughtUp;
    }
    if (waitMs > 0 && core.feeds.longPolls.tryAcquire()) {
      return Step.observed(() -> poll(since, waitMs), error -> core.feeds.longPolls.release());
    }
    return isIdle
        ? Step.after(new Effect.Sleep(core.feeds.shortPollIntervalNanos()), slept -> poll(since, 0))
        : poll(since, 0);
  }

  private Step<Boolean> poll(String since, long waitMs) {
    return poll(since, waitMs, core.clock.getAsLong());
  }

  private Step<Boolean> poll(String since, long waitMs, long startedAt) {
    if (hasEnded()) {
      return Step.done(true);
    }
    boolean inBody = since.length() > URL_POSITION_MAX;
    List<String> parameters = new ArrayList<>();
    if (!inBody) {
      parameters.add("since=" + Targets.quoted(since));
    }
    parameters.addAll(filters);
    if (waitMs > 0) {
      parameters.add("wait_ms=" + waitMs);
    }
    long limit = timeoutNanos + TimeUnit.MILLISECONDS.toNanos(waitMs);
    Operation operation = inBody ? Operation.POLL_CHANGES : Operation.READ_CHANGES;
    Call call = new Call(operation, Targets.withQuery(path, parameters), limit);
    call.startedAt = startedAt;
    if (inBody) {
      call.headers.put(Headers.CONTENT_TYPE, Headers.JSON);
      call.body = Json.encodeModel(new ChangesRequest(since));
    }
    return Step.recovering(
        () ->
            RetryLoop.perform(core, call)
                .map(reply -> add(since, reply.decoded(ChangeBatch.class))),
        error -> {
          boolean isLate = core.clock.getAsLong() - startedAt + RECONNECT_NANOS >= limit;
          if (!isTransient(error) || !isOpen() || isLate) {
            throw error;
          }
          return Step.after(
              new Effect.Sleep(RECONNECT_NANOS), unused -> poll(since, waitMs, startedAt));
        });
  }

  private synchronized boolean add(String since, ChangeBatch batch) {
    // The response to a cancelled request may arrive after that of its successor.
    if (!ended && since.equals(fetched)) {
      buffer.addAll(batch.changes().stream().map(ChangeReader::change).toList());
      fetched = batch.position();
      if (buffer.isEmpty()) {
        handled = fetched;
        taken = fetched;
      }
      open = true;
      caughtUp = batch.caughtUp();
      ended = batch.caughtUp() && !follow;
    }
    return true;
  }

  private static Change change(ChangeRecord sent) {
    return new Change(
        ChangeType.of(sent.type()),
        sent.key(),
        sent.document(),
        sent.version(),
        Urn.parse(sent.urn()),
        sent.position(),
        sent.before(),
        sent.transaction(),
        sent.transactionSize(),
        sent.endsTransaction());
  }

  private static boolean isTransient(ThemisException error) {
    return error instanceof ApiException refusal
        ? refusal.retryable()
        : error instanceof TransportException || error instanceof TimeoutException;
  }
}
