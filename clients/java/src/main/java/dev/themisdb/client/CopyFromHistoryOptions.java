// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Optional arguments of {@link ThemisClient#copyFromHistory}. Unset options keep their current
 * value or the server's default.
 *
 * <p>Immutable; created with {@link #builder}.
 */
public final class CopyFromHistoryOptions {

  /** No option is set. */
  public static final CopyFromHistoryOptions DEFAULT = builder().build();

  private final @Nullable Instant to;
  private final @Nullable String before;
  private final @Nullable String collection;
  private final @Nullable String where;

  private CopyFromHistoryOptions(Builder builder) {
    to = builder.to;
    before = builder.before;
    collection = builder.collection;
    where = builder.where;
  }

  /**
   * Creates a builder with no option set.
   *
   * @return a builder
   */
  public static Builder builder() {
    return new Builder();
  }

  /**
   * A time (RFC 3339), with its offset.
   *
   * @return the value, or null if unset
   */
  public @Nullable Instant to() {
    return to;
  }

  /**
   * The id of a write.
   *
   * @return the value, or null if unset
   */
  public @Nullable String before() {
    return before;
  }

  /**
   * The collection to copy within its namespace. Default: all that have a history since then.
   *
   * @return the value, or null if unset
   */
  public @Nullable String collection() {
    return collection;
  }

  /**
   * An AQL condition on {@code doc}. Only the documents that satisfied it then are copied.
   *
   * @return the value, or null if unset
   */
  public @Nullable String where() {
    return where;
  }

  /** A builder for {@link CopyFromHistoryOptions}. */
  public static final class Builder {

    private @Nullable Instant to;
    private @Nullable String before;
    private @Nullable String collection;
    private @Nullable String where;

    private Builder() {}

    /**
     * A time (RFC 3339), with its offset.
     *
     * @param to the value
     * @return this builder
     */
    public Builder to(Instant to) {
      this.to = to;
      return this;
    }

    /**
     * The id of a write.
     *
     * @param before the value
     * @return this builder
     */
    public Builder before(String before) {
      this.before = before;
      return this;
    }

    /**
     * The collection to copy within its namespace. Default: all that have a history since then.
     *
     * @param collection the value
     * @return this builder
     */
    public Builder collection(String collection) {
      this.collection = collection;
      return this;
    }

    /**
     * An AQL condition on {@code doc}. Only the documents that satisfied it then are copied.
     *
     * @param where the value
     * @return this builder
     */
    public Builder where(String where) {
      this.where = where;
      return this;
    }

    /**
     * Builds the options.
     *
     * @return the options
     */
    public CopyFromHistoryOptions build() {
      return new CopyFromHistoryOptions(this);
    }
  }
}
