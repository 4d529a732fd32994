package dev.themisdb.client;

import dev.themisdb.client.errors.ConfigurationException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** Options for {@code find} and {@code findOne}. Immutable; created with {@link #builder()}. */
public final class FindOptions {

  /** All matching documents, in unspecified order. */
  public static final FindOptions DEFAULT = builder().build();

  private final List<String> sort;
  private final @Nullable Integer limit;
  private final @Nullable String after;
  private final List<String> fields;
  private final Map<String, ?> projection;
  private final int skip;
  private final ReadOptions readOptions;

  private FindOptions(Builder builder) {
    sort = builder.sort;
    limit = builder.limit;
    after = builder.after;
    fields = builder.fields;
    projection = builder.projection;
    skip = builder.skip;
    readOptions = builder.readOptions;
  }

  /**
   * Creates a builder with the default values.
   *
   * @return a builder
   */
  public static Builder builder() {
    return new Builder();
  }

  /**
   * The sort order.
   *
   * @return field paths; a leading {@code -} means descending
   */
  public List<String> sort() {
    return sort;
  }

  /**
   * The page size. Without one, all matches are returned.
   *
   * @return 1 to 10,000 documents
   */
  public @Nullable Integer limit() {
    return limit;
  }

  /**
   * The cursor to resume from.
   *
   * @return the {@link DocumentPage#nextCursor} of a page with the same filter and sort, or null
   *     for the first page
   */
  public @Nullable String after() {
    return after;
  }

  /**
   * The fields to return besides {@code _key}. On a typed collection they must cover the type's
   * fields.
   *
   * @return field paths; none for whole documents
   */
  public List<String> fields() {
    return fields;
  }

  /**
   * The timeout and read consistency.
   *
   * @return the read options
   */
  public ReadOptions readOptions() {
    return readOptions;
  }

  /**
   * The fields to include, exclude or slice.
   *
   * @return the choices by path; empty for whole documents
   */
  public Map<String, ?> projection() {
    return projection;
  }

  /**
   * The number of matches to leave out first.
   *
   * @return 0 to 1,000,000
   */
  public int skip() {
    return skip;
  }

  static void requireOrder(Map<?, ?> sort) {
    if (sort.size() > 1 && !(sort instanceof LinkedHashMap || sort instanceof SortedMap)) {
      throw new ConfigurationException(
          "a sort by several fields needs a map with an order, such as LinkedHashMap, got " + sort);
    }
  }

  /** A builder for {@link FindOptions}. */
  public static final class Builder {

    private List<String> sort = List.of();
    private @Nullable Integer limit;
    private @Nullable String after;
    private List<String> fields = List.of();
    private Map<String, ?> projection = Map.of();
    private int skip;
    private ReadOptions readOptions = ReadOptions.DEFAULT;

    private Builder() {}

    /**
     * The sort order.
     *
     * @param sort field paths; a leading {@code -} means descending
     * @return this builder
     */
    public Builder sort(String... sort) {
      this.sort = List.of(sort);
      return this;
    }

    /**
     * The sort order.
     *
     * @param directions 1 or -1 by path; for several paths, a {@link LinkedHashMap}
     * @return this builder
     */
    public Builder sort(Map<String, Integer> directions) {
      requireOrder(directions);
      this.sort = directions.entrySet().stream().map(Builder::signedPath).toList();
      return this;
    }

    private static String signedPath(Map.Entry<String, Integer> field) {
      if (field.getKey().startsWith("-") || Math.abs(field.getValue()) != 1) {
        throw new ConfigurationException(
            "a sort field must be an unsigned path with 1 or -1, got " + field);
      }
      return field.getValue() < 0 ? "-" + field.getKey() : field.getKey();
    }

    /**
     * The number of matches to leave out first. Unlike {@link #after}, it takes time for each.
     *
     * @param skip 0 to 1,000,000
     * @return this builder
     */
    public Builder skip(int skip) {
      this.skip = skip;
      return this;
    }

    /**
     * The page size. Without one, all matches are returned.
     *
     * @param limit 1 to 10,000 documents
     * @return this builder
     */
    public Builder limit(int limit) {
      this.limit = limit;
      return this;
    }

    /**
     * The cursor to resume from.
     *
     * @param after the {@link DocumentPage#nextCursor} of a page with the same filter and sort, or
     *     null for the first page
     * @return this builder
     */
    public Builder after(@Nullable String after) {
      this.after = after;
      return this;
    }

    /**
     * The fields to return besides {@code _key}. On a typed collection they must cover the type's
     * fields.
     *
     * @param fields field paths; none for whole documents
     * @return this builder
     */
    public Builder fields(String... fields) {
      this.fields = List.of(fields);
      return this;
    }

    /**
     * The fields to include, exclude or slice. On a typed collection the type's fields must remain.
     *
     * @param projection by path 1, 0, or a slice such as {@code Map.of("$slice", -5)}
     * @return this builder
     */
    public Builder fields(Map<String, ?> projection) {
      this.projection = Map.copyOf(projection);
      return this;
    }

    /**
     * The timeout and read consistency.
     *
     * @param readOptions the read options
     * @return this builder
     */
    public Builder readOptions(ReadOptions readOptions) {
      this.readOptions = readOptions;
      return this;
    }

    /**
     * Builds the options.
     *
     * @return the options
     */
    public FindOptions build() {
      return new FindOptions(this);
    }
  }
}
