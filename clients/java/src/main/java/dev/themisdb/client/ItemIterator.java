package dev.themisdb.client;

import dev.themisdb.client.core.Listing;
import dev.themisdb.client.core.Step;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * The items of a listing, whose pages are fetched as they are needed. After an error, iterating
 * again resumes. It holds nothing on the server, and is for one thread.
 *
 * @param <T> the item type
 */
@SuppressWarnings("IterableAndIterator") // single-pass by design
public final class ItemIterator<T> implements Iterator<T>, Iterable<T> {

  private final Listing<?, T> listing;
  private final Function<Supplier<Step<Optional<T>>>, Optional<T>> run;
  private Optional<T> ahead = Optional.empty();

  ItemIterator(Listing<?, T> listing, Function<Supplier<Step<Optional<T>>>, Optional<T>> run) {
    this.listing = listing;
    this.run = run;
  }

  @Override
  public boolean hasNext() {
    ahead = ahead.or(() -> run.apply(listing::next));
    return ahead.isPresent();
  }

  @Override
  public T next() {
    if (!hasNext()) {
      throw new NoSuchElementException();
    }
    T item = ahead.orElseThrow();
    ahead = Optional.empty();
    return item;
  }

  @Override
  public Iterator<T> iterator() {
    return this;
  }

  /**
   * Streams the remaining items.
   *
   * @return a sequential stream
   */
  public Stream<T> stream() {
    return StreamSupport.stream(
        Spliterators.spliteratorUnknownSize(this, Spliterator.ORDERED), false);
  }
}
