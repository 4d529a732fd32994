package dev.themisdb.client.core;

import dev.themisdb.client.errors.ApiException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The state of a lazy listing: the rest of a page, and where the next begins.
 *
 * @param <P> the type of a page
 * @param <T> the type of an item
 */
public final class Listing<P, T> {

  private final Core core;
  private final RequestBuilder request;
  private final Class<P> type;
  private final Function<P, List<T>> items;
  private final ArrayDeque<T> buffer = new ArrayDeque<>();
  private Function<P, @Nullable String> next = page -> null;
  private Function<P, @Nullable List<?>> missing = page -> null;
  private String parameter = "";
  private int size;
  private @Nullable String at;
  private @Nullable List<?> absent;
  private boolean hasMore = true;

  /** Prepares a listing, without sending a request. */
  public Listing(Core core, RequestBuilder request, Class<P> type, Function<P, List<T>> items) {
    this.core = core;
    this.request = request;
    this.type = type;
    this.items = items;
  }

  /** Sets the query parameter that asks for a page, its source, and the size of a page. */
  public void pagedBy(String parameter, Function<P, @Nullable String> next, int size) {
    this.parameter = parameter;
    this.next = next;
    this.size = size;
  }

  /** Fails after a page that lacks the items of some nodes. */
  public void failsIfAny(Function<P, @Nullable List<?>> missing) {
    this.missing = missing;
  }

  /** Takes an item of the current page, if one is left. */
  public Optional<T> poll() {
    return Optional.ofNullable(buffer.poll());
  }

  /** Takes the next item; empty after the last. */
  public Step<Optional<T>> next() {
    if (!buffer.isEmpty()) {
      return Step.done(poll());
    }
    List<?> nodes = absent;
    if (nodes != null && !nodes.isEmpty()) {
      absent = null;
      String detail = "The listing lacks the items of " + nodes + "; try again when they answer.";
      throw ApiException.of(
          TransactionBuffer.problem(503, "node_unreachable", detail, Json.object()));
    }
    if (!hasMore) {
      return Step.done(Optional.empty());
    }
    return request
        .page(core, type, size, parameter, at)
        .then(
            page -> {
              buffer.addAll(items.apply(page));
              absent = missing.apply(page);
              at = next.apply(page);
              hasMore = at != null;
              return next();
            });
  }
}
