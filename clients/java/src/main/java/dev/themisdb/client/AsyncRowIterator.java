package dev.themisdb.client;

import dev.themisdb.client.core.CursorKeepAlive;
import dev.themisdb.client.core.Rows;
import dev.themisdb.client.core.Step;
import dev.themisdb.client.generated.QueryExtra;
import dev.themisdb.client.generated.QueryStats;
import dev.themisdb.client.generated.QueryWarning;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Rows of a query, computed and fetched while they are read. Close it, unless it is read to its
 * end: the server keeps the query until then.
 *
 * <p>The query begins with the first rows that are asked for. A reader may take its time with them:
 * the query is kept for it, for an hour at most. Ask for the next rows only once those before are
 * there.
 *
 * @param <T> what rows are read as
 */
public final class AsyncRowIterator<T> implements AutoCloseable {

  private final Rows<T> rows;
  private final Fetching<T> fetching;

  AsyncRowIterator(
      Rows<T> rows, Function<Supplier<Step<List<T>>>, CompletableFuture<List<T>>> run) {
    this.rows = rows;
    this.fetching = new Fetching<>(rows, run);
    rows.keep(this, fetching);
  }

  /** One request at a time: those of the reader, and those that keep the query for it. */
  private static final class Fetching<T> implements CursorKeepAlive {

    private final Rows<T> rows;
    private final Function<Supplier<Step<List<T>>>, CompletableFuture<List<T>>> run;
    private CompletableFuture<List<T>> latest = CompletableFuture.completedFuture(List.of());

    Fetching(Rows<T> rows, Function<Supplier<Step<List<T>>>, CompletableFuture<List<T>>> run) {
      this.rows = rows;
      this.run = run;
    }

    synchronized CompletableFuture<List<T>> ask(Supplier<Step<List<T>>> flow) {
      CompletableFuture<List<T>> next =
          latest.isDone()
              ? run.apply(flow)
              : latest.handle((found, error) -> true).thenCompose(done -> run.apply(flow));
      latest = next;
      return next;
    }

    /** Where it fails, the reader meets that with the next rows, if it has not passed by then. */
    @Override
    public void renew() {
      var unused = ask(() -> rows.fetchOne().map(more -> List.of()));
    }

    @Override
    public void close() {
      var unused = run.apply(() -> rows.close().map(done -> List.of()));
    }
  }

  /**
   * The next rows: those at hand, or the next page.
   *
   * @return at least one, or none at the end
   */
  public CompletableFuture<List<T>> next() {
    return fetching.ask(rows::some);
  }

  /**
   * Reads to the end.
   *
   * @param consumer is given each row, one after the other
   * @return done after the last one
   */
  public CompletableFuture<Void> forEach(Consumer<? super T> consumer) {
    return next()
        .thenCompose(
            found -> {
              found.forEach(consumer);
              return found.isEmpty()
                  ? CompletableFuture.<Void>completedFuture(null)
                  : forEach(consumer);
            });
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
   * @return the figures, empty before the first rows came
   */
  public Optional<QueryStats> stats() {
    return Optional.ofNullable(rows.extra()).map(QueryExtra::stats);
  }

  /** Ends the query, if it still runs, and does not wait for that. */
  @Override
  public void close() {
    fetching.close();
  }
}
