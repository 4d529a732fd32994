package dev.themisdb.client;

import java.util.Iterator;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The changes of a collection as its document type, with the guarantees of {@link ChangeFeed}.
 *
 * @param <T> the document type
 */
public final class DocumentFeed<T> implements Iterable<DocumentChange<T>>, AutoCloseable {

  private final ChangeFeed feed;
  private final Function<Change, DocumentChange<T>> decode;

  DocumentFeed(ChangeFeed feed, Function<Change, DocumentChange<T>> decode) {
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
   * Streams the remaining changes.
   *
   * @return a stream that waits for each
   */
  public Stream<DocumentChange<T>> stream() {
    return feed.stream().map(decode);
  }

  /** Continues where the previous loop stopped. */
  @Override
  public Iterator<DocumentChange<T>> iterator() {
    return new Iterator<>() {
      @Override
      public boolean hasNext() {
        return feed.hasNext();
      }

      @Override
      public DocumentChange<T> next() {
        return decode.apply(feed.next());
      }
    };
  }

  /** Closes the feed and wakes any waiting caller. */
  @Override
  public void close() {
    feed.close();
  }
}
