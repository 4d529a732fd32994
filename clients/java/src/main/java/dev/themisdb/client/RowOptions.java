package dev.themisdb.client;

import com.fasterxml.jackson.core.type.TypeReference;
import dev.themisdb.client.core.ClassReference;

/**
 * The row type of a query, and its other options. Immutable.
 *
 * @param <T> the row type
 */
public final class RowOptions<T> {

  final TypeReference<T> type;
  final QueryOptions query;

  private RowOptions(TypeReference<T> type, QueryOptions query) {
    this.type = type;
    this.query = query;
  }

  /**
   * Reads rows as a class.
   *
   * @param <T> the row type
   * @param type such as a record, {@code Long} or {@code JsonNode}
   * @return the options
   */
  public static <T> RowOptions<T> of(Class<T> type) {
    return of(new ClassReference<>(type));
  }

  /**
   * Reads rows as a generic type.
   *
   * @param <T> the row type
   * @param type such as {@code List<String>}
   * @return the options
   */
  public static <T> RowOptions<T> of(TypeReference<T> type) {
    return new RowOptions<>(type, QueryOptions.DEFAULT);
  }

  /**
   * Sets the other options.
   *
   * @param options such as a timeout or an idempotency key
   * @return a copy with them
   */
  public RowOptions<T> with(QueryOptions options) {
    return new RowOptions<>(type, options);
  }
}
