package dev.themisdb.client;

import dev.themisdb.client.core.Listing;
import dev.themisdb.client.core.Step;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The items of a listing, whose pages are fetched as they are needed. Request the next item only
 * after the previous future has completed.
 *
 * @param <T> the item type
 */
public final class AsyncItemIterator<T> {

  private final Listing<?, T> listing;
  private final Function<Supplier<Step<Optional<T>>>, CompletableFuture<Optional<T>>> run;

  AsyncItemIterator(
      Listing<?, T> listing,
      Function<Supplier<Step<Optional<T>>>, CompletableFuture<Optional<T>>> run) {
    this.listing = listing;
    this.run = run;
  }

  /**
   * Fetches the next item.
   *
   * @return empty after the last
   */
  public CompletableFuture<Optional<T>> next() {
    return run.apply(listing::next);
  }

  /**
   * Passes each remaining item to a consumer.
   *
   * @param consumer called sequentially
   * @return a future that completes after the last item
   */
  public CompletableFuture<Void> forEach(Consumer<? super T> consumer) {
    return next()
        .thenCompose(
            first -> {
              for (Optional<T> item = first; item.isPresent(); item = listing.poll()) {
                consumer.accept(item.get());
              }
              return first.isEmpty()
                  ? CompletableFuture.<Void>completedFuture(null)
                  : forEach(consumer);
            });
  }
}
