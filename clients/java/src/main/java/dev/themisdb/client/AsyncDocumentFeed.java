package dev.themisdb.client;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The changes of a collection as its document type, with the guarantees of {@link AsyncChangeFeed}.
 *
 * @param <T> the document type
 */
public final class AsyncDocumentFeed<T> implements AutoCloseable {

  private final AsyncChangeFeed feed;
  private final Function<Change, DocumentChange<T>> decode;

  AsyncDocumentFeed(AsyncChangeFeed feed, Function<Change, DocumentChange<T>> decode) {
    this.feed = feed;
    this.decode = decode;
  }

  /**
   * Returns the resume position, which is safe to save at any time.
   *
   * @return a value for {@link ChangeFeedOptions.Builder#since}
   */
  public String position() {
    return feed.position();
  }

  /**
   * Sends the first request, which fixes the start of a feed that begins now.
   *
   * @return this feed
   */
  public CompletableFuture<AsyncDocumentFeed<T>> open() {
    return feed.open().thenApply(opened -> this);
  }

  /**
   * Fetches the next change. Call it again only after the future has completed.
   *
   * @return the change, or empty at the end of the feed
   */
  public CompletableFuture<Optional<DocumentChange<T>>> next() {
    return feed.nextAs(decode);
  }

  /**
   * Passes on each change until the feed ends or is closed.
   *
   * @param consumer receives the changes
   * @return a future that completes then
   */
  public CompletableFuture<Void> forEach(Consumer<DocumentChange<T>> consumer) {
    return feed.forEach(change -> consumer.accept(decode.apply(change)));
  }

  /** Closes the feed and wakes any waiting caller. */
  @Override
  public void close() {
    feed.close();
  }
}
