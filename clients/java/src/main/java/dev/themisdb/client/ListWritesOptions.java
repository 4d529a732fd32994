// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client;

import org.jspecify.annotations.Nullable;

/**
 * Optional arguments of {@link ThemisClient#listWrites}. Unset options keep their current value or
 * the server's default.
 *
 * <p>Immutable; created with {@link #builder}.
 */
public final class ListWritesOptions {

  /** No option is set. */
  public static final ListWritesOptions DEFAULT = builder().build();

  private final @Nullable String collection;
  private final @Nullable Long minDocuments;
  private final @Nullable String since;
  private final @Nullable String until;
  private final @Nullable Long limit;
  private final @Nullable String page;

  private ListWritesOptions(Builder builder) {
    collection = builder.collection;
    minDocuments = builder.minDocuments;
    since = builder.since;
    until = builder.until;
    limit = builder.limit;
    page = builder.page;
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
   * Only the writes to this collection.
   *
   * @return the value, or null if unset
   */
  public @Nullable String collection() {
    return collection;
  }

  /**
   * Only the writes that have changed at least so many documents in the namespace, or in that
   * collection.
   *
   * @return the value, or null if unset
   */
  public @Nullable Long minDocuments() {
    return minDocuments;
  }

  /**
   * Only writes at or after this time (RFC 3339).
   *
   * @return the value, or null if unset
   */
  public @Nullable String since() {
    return since;
  }

  /**
   * Only writes before this time (RFC 3339).
   *
   * @return the value, or null if unset
   */
  public @Nullable String until() {
    return until;
  }

  /**
   * The maximum number of writes in the page.
   *
   * @return the value, or null if unset
   */
  public @Nullable Long limit() {
    return limit;
  }

  /**
   * The previous page's {@code next_page}, as received. Repeat the filters with it.
   *
   * @return the value, or null if unset
   */
  public @Nullable String page() {
    return page;
  }

  /** A builder for {@link ListWritesOptions}. */
  public static final class Builder {

    private @Nullable String collection;
    private @Nullable Long minDocuments;
    private @Nullable String since;
    private @Nullable String until;
    private @Nullable Long limit;
    private @Nullable String page;

    private Builder() {}

    /**
     * Only the writes to this collection.
     *
     * @param collection the value
     * @return this builder
     */
    public Builder collection(String collection) {
      this.collection = collection;
      return this;
    }

    /**
     * Only the writes that have changed at least so many documents in the namespace, or in that
     * collection.
     *
     * @param minDocuments the value
     * @return this builder
     */
    public Builder minDocuments(long minDocuments) {
      this.minDocuments = minDocuments;
      return this;
    }

    /**
     * Only writes at or after this time (RFC 3339).
     *
     * @param since the value
     * @return this builder
     */
    public Builder since(String since) {
      this.since = since;
      return this;
    }

    /**
     * Only writes before this time (RFC 3339).
     *
     * @param until the value
     * @return this builder
     */
    public Builder until(String until) {
      this.until = until;
      return this;
    }

    /**
     * The maximum number of writes in the page.
     *
     * @param limit the value
     * @return this builder
     */
    public Builder limit(long limit) {
      this.limit = limit;
      return this;
    }

    /**
     * The previous page's {@code next_page}, as received. Repeat the filters with it.
     *
     * @param page the value
     * @return this builder
     */
    public Builder page(String page) {
      this.page = page;
      return this;
    }

    /**
     * Builds the options.
     *
     * @return the options
     */
    public ListWritesOptions build() {
      return new ListWritesOptions(this);
    }
  }
}
