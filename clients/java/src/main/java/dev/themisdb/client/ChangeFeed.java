package dev.themisdb.client;

import dev.themisdb.client.core.ChangeReader;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * The changes to a collection. For a {@code for} loop, a stream, or a try-with-resources statement.
 *
 * <p>After an error, iterating again resumes without a gap. One thread iterates; any may call
 * {@link #position} and {@link #close}.
 */
@SuppressWarnings("IterableAndIterator") // one feed, for loops and for single steps
public final class ChangeFeed implements Iterator<Change>, Iterable<Change>, AutoCloseable {

  private final ThemisClient client;
  private final ChangeReader reader;

  ChangeFeed(ThemisClient client, ChangeReader reader) {
    this.client = client;
    this.reader = reader;
    client.run(reader::fetch);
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

  /** Waits until there is a change, or the feed has ended. */
  @Override
  public boolean hasNext() {
    while (!reader.advance()) {
      if (reader.hasEnded()) {
        return false;
      }
      client.run(reader::fetch);
    }
    return true;
  }

  @Override
  public Change next() {
    if (!hasNext()) {
      throw new NoSuchElementException();
    }
    return reader.take().orElseThrow();
  }

  /**
   * This feed: a second loop continues where the first one stopped.
   *
   * @return this
   */
  @Override
  public Iterator<Change> iterator() {
    return this;
  }

  /**
   * The remaining changes, as a stream.
   *
   * @return a sequential stream
   */
  public Stream<Change> stream() {
    int traits = Spliterator.ORDERED | Spliterator.NONNULL;
    return StreamSupport.stream(Spliterators.spliteratorUnknownSize(this, traits), false);
  }

  /** Ends the iteration. A thread that is waiting for a change stops within five seconds. */
  @Override
  public void close() {
    reader.close();
  }
}
