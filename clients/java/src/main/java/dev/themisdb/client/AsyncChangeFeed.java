package dev.themisdb.client;

import dev.themisdb.client.core.BlockingTasks;
import dev.themisdb.client.core.ChangeReader;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * A change feed. Request the next change only after the previous future has completed.
 *
 * <p>After an error or a cancellation, the next request resumes without a gap.
 */
public final class AsyncChangeFeed implements AutoCloseable {

  private final AsyncFlowRunner runner;
  private final ChangeReader reader;

  AsyncChangeFeed(AsyncFlowRunner runner, ChangeReader reader) {
    this.runner = runner;
    this.reader = reader;
  }

  /**
   * Returns the resume position, which is safe to save at any time. It advances past a change only
   * when the next one is requested.
   *
   * @return the position
   */
  public String position() {
    return reader.position();
  }

  /**
   * Sends the first request, which fixes the start of a feed that begins at "now". Requesting a
   * change also opens the feed.
   *
   * @return this feed, once it is open
   */
  public CompletableFuture<AsyncChangeFeed> open() {
    return reader.isOpen()
        ? CompletableFuture.completedFuture(this)
        : runner.run(() -> reader.fetch().map(unused -> this));
  }

  /**
   * Fetches the next change.
   *
   * @return empty once the feed has ended
   */
  public CompletableFuture<Optional<Change>> next() {
    return nextAs(change -> change);
  }

  <T> CompletableFuture<Optional<T>> nextAs(Function<Change, T> decode) {
    CompletableFuture<Optional<T>> result = newCancellableResult();
    deliver(result, Optional.empty(), change -> result.complete(Optional.of(decode.apply(change))));
    return result;
  }

  /**
   * Passes each change to a consumer until the feed ends or is closed.
   *
   * @param consumer called sequentially for each change
   * @return a future that completes after the last element
   */
  public CompletableFuture<Void> forEach(Consumer<Change> consumer) {
    CompletableFuture<Boolean> result = newCancellableResult();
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

  /** Closes the feed and wakes any waiting caller. */
  @Override
  public void close() {
    reader.close();
  }

  private <T> CompletableFuture<T> newCancellableResult() {
    CompletableFuture<T> result = new CompletableFuture<>();
    var unused =
        result.exceptionally(
            error -> {
              reader.cancelFetch();
              return null;
            });
    return result;
  }

  /**
   * Offers changes to {@code receiver} until {@code result} completes; a rejected change stays in
   * the feed. Uses a loop because a chain of futures would grow without bound.
   */
  private <T> void deliver(CompletableFuture<T> result, T atEnd, Predicate<Change> receiver) {
    try {
      while (!result.isDone() && reader.advance()) {
        Optional<Change> change = reader.take();
        if (change.isPresent() && !receiver.test(change.get())) {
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
    CompletableFuture<Boolean> fetch = runner.run(reader::fetch);
    reader.track(fetch);
    if (result.isDone()) {
      fetch.cancel(true);
    }
    var unused =
        fetch.whenCompleteAsync(
            (value, error) -> {
              if (error == null || reader.hasEnded()) {
                deliver(result, atEnd, receiver);
              } else {
                result.completeExceptionally(error);
              }
            },
            BlockingTasks.THREADS);
  }
}
