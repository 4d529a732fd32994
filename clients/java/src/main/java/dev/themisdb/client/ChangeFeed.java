package dev.themisdb.client;

import dev.themisdb.client.core.ChangeReader;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * A change feed, usable in a {@code for} loop, as a stream, and in try-with-resources.
 *
 * <p>After an error, iterating again resumes without a gap. One thread iterates; any may call
 * {@link #position} and {@link #close}.
 */
@SuppressWarnings("IterableAndIterator") // single-pass by design
public final class ChangeFeed implements Iterator<Change>, Iterable<Change>, AutoCloseable {

  private final FlowRunner runner;
  private final ChangeReader reader;

  ChangeFeed(FlowRunner runner, ChangeReader reader) {
    this.runner = runner;
    this.reader = reader;
    runner.run(reader::fetch);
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

  /** Waits until there is a change, or the feed has ended. */
  @Override
  public boolean hasNext() {
    while (!reader.advance()) {
      if (reader.hasEnded()) {
        return false;
      }
      reader.awaitFetch(() -> runner.run(reader::fetch));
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
   * @return this builder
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

  /** Closes the feed and wakes any thread that is waiting for a change. */
  @Override
  public void close() {
    reader.close();
  }
}
