package dev.themisdb.client.core;

import com.fasterxml.jackson.databind.JsonNode;
import dev.themisdb.client.QueryOptions;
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
 * The rows of one query on their way: those at hand, and where the next ones are fetched.
 *
 * <p>Every page is asked for by the number of rows that have come, so that one whose answer was
 * lost is answered again. Threads may share it, but only one fetches at a time.
 *
 * @param <T> what rows are read as
 */
public final class Rows<T> {

  private static final Duration IDLE_TTL = Duration.ofSeconds(60);

  private final Core core;
  private final String text;
  private final Class<T> rowType;
  private final Map<String, ?> params;
  private final QueryOptions options;
  final int pageSize;
  private final ArrayDeque<JsonNode> buffer = new ArrayDeque<>();
  private boolean begun;
  private boolean closed;
  private long received;
  private @Nullable String cursor;
  private @Nullable Endpoint node;
  private String queryId = "";
  private @Nullable QueryExtra extra;
  private volatile @Nullable CursorRenewal renewal;

  /**
   * A query that has not begun.
   *
   * @param core the client's state
   * @param text the query
   * @param rowType what rows are read as
   * @param params the values of its parameters
   * @param options the call's
   */
  public Rows(
      Core core, String text, Class<T> rowType, Map<String, ?> params, QueryOptions options) {
    this(core, text, rowType, params, options, 1000);
  }

  /** With another number of rows in an answer, where the options name none. */
  Rows(
      Core core,
      String text,
      Class<T> rowType,
      Map<String, ?> params,
      QueryOptions options,
      int pageSize) {
    this.core = core;
    this.text = text;
    this.rowType = rowType;
    this.params = params;
    this.options = options;
    Integer wanted = options.batchSize();
    this.pageSize = wanted == null ? pageSize : wanted;
  }

  /**
   * Keeps the query while its reader is busy with rows that have come, and ends it when the reader
   * is forgotten.
   *
   * @param reader who reads
   * @param keeper does it; it must not hold the reader
   */
  public void keep(Object reader, CursorKeepAlive keeper) {
    renewal = new CursorRenewal(idleTtl(), reader, keeper);
  }

  /** Takes the first page from a request that was sent elsewhere. */
  void begin(CallResult answer) {
    var unused = take(answer);
  }

  private Duration idleTtl() {
    Duration wanted = options.idleTtl();
    return wanted == null ? IDLE_TTL : wanted;
  }

  /**
   * Fetches a page, the first or the next one, unless there are rows at hand.
   *
   * @return whether there are others after it
   */
  public Step<Boolean> fetch() {
    return isEmpty() ? fetch(core.clock.getAsLong()) : Step.done(true);
  }

  /** Fetches a page within the time of a call that began earlier. */
  Step<Boolean> fetch(long began) {
    return fetch(began, pageSize)
        .map(
            more -> {
              CursorRenewal keeping = renewal;
              if (more && keeping != null) {
                keeping.read();
              }
              return more;
            });
  }

  /**
   * Fetches a single row: enough for the server to know that somebody still wants them.
   *
   * @return whether there are others after it
   */
  public Step<Boolean> fetchOne() {
    return fetch(core.clock.getAsLong(), 1);
  }

  private Step<Boolean> fetch(long began, int size) {
    Call call = next(size);
    if (call == null) {
      return Step.done(false);
    }
    call.began = began;
    return RetryLoop.perform(core, call)
        .then(
            answer -> {
              String left = take(answer);
              // It was closed while this page was under way.
              return left == null
                  ? Step.done(hasMore())
                  : QueryFlows.closing(core, left).map(done -> false);
            });
  }

  /**
   * Fetches until there are rows, or none any more.
   *
   * @return the rows at hand
   */
  public Step<List<T>> some() {
    return fetch()
        .then(
            more -> {
              if (more && isEmpty()) {
                return some();
              }
              List<T> found = new ArrayList<>();
              drain(found);
              return Step.done(found);
            });
  }

  private synchronized @Nullable Call next(int size) {
    if (closed) {
      return null;
    }
    if (!begun) {
      return QueryFlows.calling(core, Operation.QUERY_AQL, text, params, options, size);
    }
    if (cursor == null) {
      return null;
    }
    Call call = QueryFlows.following(core, text, cursor, received, size, options);
    // Others would have to pass it on to the one that runs the query.
    call.anyReplica = true;
    call.first = node;
    return call;
  }

  /** Takes a page in; returns a cursor that nobody wants any more. */
  private synchronized @Nullable String take(CallResult answer) {
    QueryResult page = answer.decoded(QueryResult.class);
    queryId = page.queryId();
    extra = page.extra();
    if (closed) {
      return page.cursor();
    }
    begun = true;
    received += page.results().size();
    cursor = page.cursor();
    node = answer.endpoint();
    buffer.addAll(page.results());
    if (cursor == null && renewal != null) {
      renewal.stop();
    }
    return null;
  }

  /**
   * Whether no row is at hand.
   *
   * @return true if so
   */
  public synchronized boolean isEmpty() {
    return buffer.isEmpty();
  }

  /**
   * Whether there are rows to fetch.
   *
   * @return true as far as known
   */
  public synchronized boolean hasMore() {
    return !closed && (!begun || cursor != null);
  }

  /**
   * The next row at hand; there must be one.
   *
   * @return the row
   */
  public T next() {
    JsonNode row;
    synchronized (this) {
      row = buffer.remove();
    }
    return core.options.json().row(row, rowType);
  }

  /** Moves all rows at hand. */
  void drain(List<T> to) {
    while (!isEmpty()) {
      to.add(next());
    }
  }

  /** All rows, where they have been fetched to the end. */
  synchronized dev.themisdb.client.QueryResult<T> result(List<T> found) {
    if (extra == null) {
      throw new IllegalStateException("the query has not begun");
    }
    return new dev.themisdb.client.QueryResult<>(found, queryId, extra);
  }

  /**
   * What the server says beside the rows, so far.
   *
   * @return null before it has answered
   */
  public synchronized @Nullable QueryExtra extra() {
    return extra;
  }

  /**
   * Wants no further rows; ends the query where it still runs.
   *
   * @return whether it did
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
    return open == null ? Step.done(false) : QueryFlows.closing(core, open);
  }
}
