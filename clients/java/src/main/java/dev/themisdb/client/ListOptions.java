package dev.themisdb.client;

import dev.themisdb.client.core.Checks;
import dev.themisdb.client.errors.ConfigurationException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Options for listing a collection. The timeout applies to each page. Immutable; created with
 * {@link #builder()}.
 */
public final class ListOptions {

  /** Uses the client's defaults. */
  public static final ListOptions DEFAULT = builder().build();

  private static final int PAGE_SIZE_MAX = 1000;

  private final @Nullable String namespace;
  private final @Nullable Duration timeout;
  private final @Nullable Consistency consistency;
  private final @Nullable Duration maxLag;
  private final int pageSize;
  private final boolean documents;
  private final @Nullable String cursor;

  private ListOptions(Builder builder) {
    namespace = builder.namespace;
    timeout = builder.timeout;
    consistency = builder.consistency;
    maxLag = builder.maxLag;
    pageSize = builder.pageSize;
    documents = builder.documents;
    cursor = builder.cursor;
    ReadChecks.check(consistency, maxLag);
    if (pageSize < 1 || pageSize > PAGE_SIZE_MAX) {
      throw new ConfigurationException("pageSize must be between 1 and 1000, got " + pageSize);
    }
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
   * The namespace of the collection.
   *
   * @return the namespace, or null for the client's default
   */
  public @Nullable String namespace() {
    return namespace;
  }

  /**
   * The timeout of the call, including retries and backoff.
   *
   * @return the limit, or null for the client's default
   */
  public @Nullable Duration timeout() {
    return timeout;
  }

  /**
   * The read consistency.
   *
   * @return the level, or null for the client's default
   */
  public @Nullable Consistency consistency() {
    return consistency;
  }

  /**
   * The maximum replication lag of a bounded read.
   *
   * @return the lag, or null for the client's default
   */
  public @Nullable Duration maxLag() {
    return maxLag;
  }

  /**
   * The number of entities per page.
   *
   * @return 1 to 1000
   */
  public int pageSize() {
    return pageSize;
  }

  /**
   * Whether documents are fetched, or versions only.
   *
   * @return false for versions only
   */
  public boolean documents() {
    return documents;
  }

  /**
   * The cursor to resume from.
   *
   * @return the cursor of an earlier iterator, null for the beginning
   */
  public @Nullable String cursor() {
    return cursor;
  }

  /** A builder for {@link ListOptions}. */
  public static final class Builder {

    private @Nullable String namespace;
    private @Nullable Duration timeout;
    private @Nullable Consistency consistency;
    private @Nullable Duration maxLag;
    private int pageSize = 500;
    private boolean documents = true;
    private @Nullable String cursor;

    private Builder() {}

    /**
     * The namespace of the collection.
     *
     * @param namespace overrides the client's default namespace
     * @return this builder
     */
    public Builder namespace(String namespace) {
      this.namespace = Checks.name(namespace, "namespace");
      return this;
    }

    /**
     * The timeout of the call, including retries and backoff.
     *
     * @param timeout for the whole call, at most a day
     * @return this builder
     */
    public Builder timeout(Duration timeout) {
      this.timeout = Checks.timeout(timeout);
      return this;
    }

    /**
     * The read consistency.
     *
     * @param consistency the level
     * @return this builder
     */
    public Builder consistency(Consistency consistency) {
      this.consistency = consistency;
      return this;
    }

    /**
     * The maximum replication lag of a bounded read.
     *
     * @param maxLag at most an hour; requires {@link Consistency#BOUNDED}, here or on the client; 0
     *     reads from the leader
     * @return this builder
     */
    public Builder maxLag(Duration maxLag) {
      this.maxLag = maxLag;
      return this;
    }

    /**
     * The number of entities per page.
     *
     * @param pageSize 1 to 1000
     * @return this builder
     */
    public Builder pageSize(int pageSize) {
      this.pageSize = pageSize;
      return this;
    }

    /**
     * Whether documents are fetched, or versions only.
     *
     * @param documents false for versions only
     * @return this builder
     */
    public Builder documents(boolean documents) {
      this.documents = documents;
      return this;
    }

    /**
     * The cursor to resume from.
     *
     * @param cursor the cursor of an earlier iterator
     * @return this builder
     */
    public Builder cursor(String cursor) {
      this.cursor = cursor;
      return this;
    }

    /**
     * Builds the options.
     *
     * @return the options
     * @throws dev.themisdb.client.errors.ConfigurationException if the options conflict
     */
    public ListOptions build() {
      return new ListOptions(this);
    }
  }
}
