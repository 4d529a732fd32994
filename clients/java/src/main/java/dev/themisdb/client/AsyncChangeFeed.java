package dev.themisdb.client;

import dev.themisdb.client.core.ChangeReader;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The changes to a collection. Ask for the next change only once the one before is there.
 *
 * <p>After an error or a cancellation, asking again resumes without a gap.
 */
public final class AsyncChangeFeed implements AutoCloseable {

  private final AsyncThemisClient client;
  private final ChangeReader reader;
  private volatile CompletableFuture<Boolean> fetching = CompletableFuture.completedFuture(true);

  AsyncChangeFeed(AsyncThemisClient client, ChangeReader reader) {
    this.client = client;
    this.reader = reader;
  }

  /**
   * Where to resume; safe to save at any time. It passes a change only when the next one is asked
   * for.
   *
   * @return the position
   */
  public String position() {
    return reader.position();
  }

  /**
   * Sends the first request, which fixes the moment that "now" means. Asking for a change does so
   * too.
   *
   * @return this feed, once it is open
   */
  public CompletableFuture<AsyncChangeFeed> open() {
    return reader.isOpen()
        ? CompletableFuture.completedFuture(this)
        : client.run(() -> reader.fetch().map(unused -> this));
  }

  /**
   * The next change.
   *
   * @return empty once the feed has ended
   */
  public CompletableFuture<Optional<Change>> next() {
    CompletableFuture<Optional<Change>> result = cancellingTheFetch();
    deliver(result, Optional.empty(), change -> result.complete(Optional.of(change)));
    return result;
  }

  /**
   * Hands over every change until the feed ends or is closed.
   *
   * @param consumer is given each change, one after the other
   * @return done after the last one
   */
  public CompletableFuture<Void> forEach(Consumer<Change> consumer) {
    CompletableFuture<Boolean> result = cancellingTheFetch();
    CompletableFuture<Void> ended = result.thenAccept(unused -> {});
    var unused = ended.whenComplete((value, error) -> result.cancel(true));
    deliver(
        result,
        true,
        change -> {
          consumer.accept(change);
          return true;
        });
    return ended;
  }

  /** Ends the feed, also for a caller that is waiting for a change. */
  @Override
  public void close() {
    reader.close();
    fetching.cancel(true);
  }

  private <T> CompletableFuture<T> cancellingTheFetch() {
    CompletableFuture<T> result = new CompletableFuture<>();
    var unused =
        result.exceptionally(
            error -> {
              fetching.cancel(true);
              return null;
            });
    return result;
  }

  /**
   * Offers changes to {@code taker} until {@code result} is done; one that it refuses stays in the
   * feed. A loop, since a chain of futures would grow for as long as the feed runs.
   */
  private <T> void deliver(CompletableFuture<T> result, T atEnd, Predicate<Change> taker) {
    try {
      while (!result.isDone() && reader.advance()) {
        Optional<Change> change = reader.take();
        if (change.isPresent() && !taker.test(change.get())) {
          reader.putBack(change.get());
        }
      }
    } catch (RuntimeException | Error e) {
      result.completeExceptionally(e);
    }
    if (result.isDone()) {
      return;
    }
    if (reader.hasEnded()) {
      result.complete(atEnd);
      return;
    }
    CompletableFuture<Boolean> fetch = client.run(reader::fetch);
    fetching = fetch;
    var unused =
        fetch.whenCompleteAsync(
            (value, error) -> {
              if (error == null || reader.hasEnded()) {
                deliver(result, atEnd, taker);
              } else {
                result.completeExceptionally(error);
              }
            });
  }
}
