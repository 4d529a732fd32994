package dev.themisdb.client.core;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.JsonNode;
import dev.themisdb.client.QueryOptions;
import dev.themisdb.client.errors.EncodingException;
import dev.themisdb.client.errors.ThemisException;
import dev.themisdb.client.generated.Operation;
import dev.themisdb.client.generated.QueryExtra;
import dev.themisdb.client.generated.QueryResult;
import dev.themisdb.client.transport.Endpoint;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The row buffer and cursor of a query.
 *
 * <p>Pages are requested by row offset, so a lost page can be fetched again. Thread-safe, but only
 * one thread may fetch at a time.
 *
 * @param <T> the row type
 */
public final class Rows<T> {

  static final int PAGE_SIZE = 1000;
  private static final Duration IDLE_TTL = Duration.ofSeconds(60);

  private final Core core;
  private final String text;
  private final TypeReference<T> rowType;
  private final Map<String, ?> params;
  private final QueryOptions options;
  final int pageSize;
  private final ArrayDeque<JsonNode> buffer = new ArrayDeque<>();
  private @Nullable Call opening;
  private @Nullable CursorRecovery recovery;
  private boolean isResumable;
  private boolean isSql;
  private boolean writes;

  /** The error of a row that follows those of the last batch. */
  private volatile @Nullable EncodingException undelivered;

  private boolean begun;
  private boolean closed;
  private long received;
  private @Nullable String cursor;
  private @Nullable Endpoint node;
  private String queryId = "";
  private @Nullable String nextPage;
  private @Nullable QueryExtra extra;
  private volatile @Nullable CursorRenewal renewal;

  /**
   * Prepares a query without starting it.
   *
   * @param core the client's state
   * @param text the query
   * @param rowType the row type
   * @param params the bind parameters
   * @param options the call options
   */
  public Rows(
      Core core,
      String text,
      TypeReference<T> rowType,
      Map<String, ?> params,
      QueryOptions options) {
    this(core, text, rowType, params, options, PAGE_SIZE);
  }

  /** Uses a different default page size. */
  Rows(
      Core core,
      String text,
      TypeReference<T> rowType,
      Map<String, ?> params,
      QueryOptions options,
      int pageSize) {
    this.core = core.reportingTo(options.onWrite());
    this.text = text;
    this.rowType = rowType;
    this.params = params;
    this.options = options;
    Integer wanted = options.batchSize();
    this.pageSize = wanted == null ? pageSize : wanted;
  }

  /**
   * Keeps the cursor alive while the reader is busy, and closes it when the reader is garbage
   * collected.
   *
   * @param reader the consumer
   * @param keepAlive renews and closes the cursor; must not reference the reader
   */
  public void enableKeepAlive(Object reader, CursorKeepAlive keepAlive) {
    renewal = new CursorRenewal(idleTtl(), reader, keepAlive);
  }

  /** Fetches the first page with this call instead of a query. */
  synchronized Rows<T> openedBy(Call call) {
    opening = call;
    return this;
  }

  /** Requires a column for each field of the row type that has no default. */
  synchronized Rows<T> ofSql() {
    isSql = true;
    return this;
  }

  /** Allows {@link #restartAfter}, for a caller that can discard the rows it has. */
  synchronized Rows<T> restartable() {
    recovery = new CursorRecovery();
    return this;
  }

  /** Continues after a lost cursor. The rows must be documents, in no particular order. */
  synchronized Rows<T> resumable() {
    isResumable = true;
    return restartable();
  }

  /** Makes the next fetch start over, if the error has lost the cursor and a rerun is allowed. */
  synchronized boolean restartAfter(ThemisException error) {
    if (closed || cursor == null || recovery == null || !recovery.claimRerun(error)) {
      return false;
    }
    if (!isResumable) {
      buffer.clear(); // the rerun will not skip these rows
    }
    begun = false;
    cursor = null;
    received = 0;
    return true;
  }

  /** Takes the first page from a request that was sent elsewhere. */
  void begin(CallResult reply) {
    var unused = addPage(reply);
    reportWrite();
  }

  private void reportWrite() {
    QueryExtra known = extra();
    if (known != null) {
      core.report(known.stats().writeId(), !Boolean.FALSE.equals(known.stats().undoable()));
    }
  }

  /** Returns the keyset cursor of a find, or null on its last page. */
  synchronized @Nullable String nextPage() {
    return nextPage;
  }

  private Duration idleTtl() {
    Duration wanted = options.idleTtl();
    return wanted == null ? IDLE_TTL : wanted;
  }

  /**
   * Fetches the next page if the buffer is empty.
   *
   * @return whether more rows remain
   */
  public Step<Boolean> fetch() {
    return isEmpty() ? fetch(core.clock.getAsLong()) : Step.done(true);
  }

  /** Fetches a page within the time of a call that began earlier. */
  Step<Boolean> fetch(long startedAt) {
    return fetch(startedAt, pageSize)
        .map(
            more -> {
              CursorRenewal active = renewal;
              if (more && active != null) {
                active.read();
              }
              return more;
            });
  }

  /**
   * Fetches one row to keep the cursor alive.
   *
   * @return whether more rows remain
   */
  public Step<Boolean> fetchOne() {
    return fetch(core.clock.getAsLong(), 1);
  }

  private Step<Boolean> fetch(long startedAt, int size) {
    return Step.recovering(
        () -> fetchPage(startedAt, size),
        error -> {
          if (!isResumable || !restartAfter(error)) {
            throw error;
          }
          return fetchPage(core.clock.getAsLong(), size);
        });
  }

  private Step<Boolean> fetchPage(long startedAt, int size) {
    Call call = next(size);
    if (call == null) {
      return Step.done(false);
    }
    call.startedAt = call.outlastsTimeout ? null : startedAt;
    return RetryLoop.perform(core, call)
        .then(
            reply -> {
              String orphanedCursor = addPage(reply);
              reportWrite();
              // Closed while this page was in flight.
              return orphanedCursor == null
                  ? Step.done(hasMore())
                  : QueryFlows.closeCursor(core, orphanedCursor).map(done -> false);
            });
  }

  /**
   * Fetches until rows are available or the query ends.
   *
   * @return the buffered rows
   */
  public Step<List<T>> nextBatch() {
    EncodingException error = undelivered;
    if (error != null) {
      undelivered = null;
      throw error;
    }
    return fetch()
        .then(
            more -> {
              if (more && isEmpty()) {
                return nextBatch();
              }
              List<T> found = new ArrayList<>();
              try {
                drain(found);
              } catch (EncodingException e) {
                if (found.isEmpty()) {
                  throw e;
                }
                undelivered = e;
              }
              return Step.done(found);
            });
  }

  private synchronized @Nullable Call next(int size) {
    if (closed) {
      return null;
    }
    if (!begun) {
      return opening != null
          ? opening
          : QueryFlows.queryCall(core, Operation.QUERY_AQL, text, params, options, size);
    }
    if (cursor == null) {
      return null;
    }
    Call call = QueryFlows.nextPageCall(core, text, cursor, received, size, options);
    // Any other node would have to forward the request to the cursor's owner.
    call.anyReplica = true;
    call.first = node;
    call.continuesWrite = writes;
    call.canRerun = recovery != null;
    return call;
  }

  /** Buffers a page. If already closed, returns the cursor to release instead. */
  private synchronized @Nullable String addPage(CallResult reply) {
    QueryResult page = reply.decoded(QueryResult.class);
    queryId = page.queryId();
    writes |= reply.isWrite();
    nextPage = page.next();
    extra = page.extra();
    if (closed) {
      return page.cursor();
    }
    begun = true;
    received += page.results().size();
    cursor = page.cursor();
    node = reply.endpoint();
    for (JsonNode row : page.results()) {
      if (recovery == null || !isResumable || recovery.isNew(row)) {
        buffer.add(row);
      }
    }
    if (cursor == null && renewal != null) {
      renewal.stop();
    }
    return null;
  }

  /**
   * Whether the buffer is empty.
   *
   * @return true if so
   */
  public synchronized boolean isEmpty() {
    return buffer.isEmpty();
  }

  /**
   * Whether there are rows to fetch.
   *
   * @return true unless the end has been reached
   */
  public synchronized boolean hasMore() {
    return !closed && (!begun || cursor != null);
  }

  /**
   * Removes the next row from the buffer, which must not be empty.
   *
   * @return the row
   */
  public T next() {
    JsonNode row;
    boolean needsColumns;
    synchronized (this) {
      row = buffer.remove();
      needsColumns = isSql;
    }
    Json json = core.options.json();
    try {
      if (row.isObject()
          && (needsColumns || !(rowType instanceof DocumentType || row.has("_key")))) {
        json.columns.check(row, rowType, needsColumns);
      }
      return json.decoder.row(row, rowType);
    } catch (EncodingException e) {
      throw withOutcome(e);
    }
  }

  private synchronized EncodingException withOutcome(EncodingException error) {
    String writeId = extra == null ? null : extra.stats().writeId();
    boolean isApplied =
        writeId != null || (writes && extra != null && extra.stats().writesExecuted() > 0);
    return isApplied ? error.afterWrite(writeId) : error;
  }

  /** Moves all buffered rows to a list. */
  void drain(List<T> to) {
    while (!isEmpty()) {
      to.add(next());
    }
  }

  /** Builds the result after the last page. */
  synchronized dev.themisdb.client.QueryResult<T> result(List<T> found) {
    if (extra == null) {
      throw new IllegalStateException("the query has not begun");
    }
    return new dev.themisdb.client.QueryResult<>(found, queryId, extra);
  }

  /**
   * Returns the warnings and statistics so far.
   *
   * @return null before the first response
   */
  public synchronized @Nullable QueryExtra extra() {
    return extra;
  }

  /**
   * Discards buffered rows and closes the cursor.
   *
   * @return whether a running query was stopped
   */
  public Step<Boolean> close() {
    String open;
    synchronized (this) {
      open = closed ? null : cursor;
      closed = true;
      buffer.clear();
      if (renewal != null) {
        renewal.stop();
      }
    }
    return open == null ? Step.done(false) : QueryFlows.closeCursor(core, open);
  }
}
