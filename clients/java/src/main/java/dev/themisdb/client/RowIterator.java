package dev.themisdb.client;

import dev.themisdb.client.core.CursorKeepAlive;
import dev.themisdb.client.core.Rows;
import dev.themisdb.client.core.Step;
import dev.themisdb.client.errors.ClientClosedException;
import dev.themisdb.client.errors.ThemisException;
import dev.themisdb.client.generated.QueryExtra;
import dev.themisdb.client.generated.QueryStats;
import dev.themisdb.client.generated.QueryWarning;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * Rows of a query, computed and fetched while they are read. For a {@code for} loop or a stream,
 * within a try-with-resources statement: the server keeps the query until it is closed or read to
 * its end.
 *
 * <p>The query begins with the first row that is asked for. A reader may take its time with a row:
 * the query is kept for it, for an hour at most. Not safe for several threads at once.
 *
 * @param <T> what rows are read as
 */
@SuppressWarnings("IterableAndIterator") // one walk, for loops and for those who take its steps
public final class RowIterator<T> implements Iterator<T>, Iterable<T>, AutoCloseable {

  private final Rows<T> rows;
  private final Fetching fetching;

  RowIterator(Rows<T> rows, Function<Supplier<Step<Boolean>>, Boolean> run) {
    this.rows = rows;
    this.fetching = new Fetching(rows, run);
    rows.keep(this, fetching);
  }

  /** One request at a time: those of the reader, and those that keep the query for it. */
  private record Fetching(
      Rows<?> rows, Function<Supplier<Step<Boolean>>, Boolean> run, ReentrantLock turn)
      implements CursorKeepAlive {

    Fetching(Rows<?> rows, Function<Supplier<Step<Boolean>>, Boolean> run) {
      this(rows, run, new ReentrantLock());
    }

    void fetch() {
      turn.lock();
      try {
        var unused = run.apply(rows::fetch);
      } finally {
        turn.unlock();
      }
    }

    @Override
    public void renew() {
      if (!turn.tryLock()) {
        return;
      }
      try {
        var unused = run.apply(rows::fetchOne);
      } catch (ThemisException e) {
        // The reader meets it with the next rows, if it has not passed by then.
        return;
      } finally {
        turn.unlock();
      }
    }

    @Override
    public void close() {
      try {
        var unused = run.apply(rows::close);
      } catch (ClientClosedException e) {
        // Then the server ends the query by itself.
        return;
      }
    }
  }

  @Override
  public boolean hasNext() {
    while (rows.isEmpty() && rows.hasMore()) {
      fetching.fetch();
    }
    return !rows.isEmpty();
  }

  @Override
  public T next() {
    if (!hasNext()) {
      throw new NoSuchElementException();
    }
    return rows.next();
  }

  /**
   * This iterator: there is one walk, and a second loop goes on where the first one stopped.
   *
   * @return this
   */
  @Override
  public Iterator<T> iterator() {
    return this;
  }

  /**
   * What is left, as a stream. Closing it closes this iterator.
   *
   * @return a sequential stream
   */
  public Stream<T> stream() {
    Spliterator<T> rest = Spliterators.spliteratorUnknownSize(this, Spliterator.ORDERED);
    return StreamSupport.stream(rest, false).onClose(this::close);
  }

  /**
   * Values that could not be had so far; they are null in the rows.
   *
   * @return the warnings, in the order in which they came
   */
  public List<QueryWarning> warnings() {
    QueryExtra extra = rows.extra();
    return extra == null ? List.of() : extra.warnings();
  }

  /**
   * What the query has taken so far.
   *
   * @return the figures, empty before the first row was asked for
   */
  public Optional<QueryStats> stats() {
    return Optional.ofNullable(rows.extra()).map(QueryExtra::stats);
  }

  /** Ends the query, if it still runs; the iterator is at its end. */
  @Override
  public void close() {
    fetching.close();
  }
}
