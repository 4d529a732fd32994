// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * What may be given to {@link ThemisClient#setQuota}. What is not named is as it was, or as the
 * server has it by default.
 *
 * <p>Immutable; made by {@link #builder}.
 */
public final class SetQuotaOptions {

  /** Nothing is named. */
  public static final SetQuotaOptions DEFAULT = builder().build();

  private final @Nullable Long storedBytes;
  private final @Nullable Integer collections;
  private final @Nullable Duration requestsPer;
  private final @Nullable Integer concurrentQueries;

  private SetQuotaOptions(Builder builder) {
    storedBytes = builder.storedBytes;
    collections = builder.collections;
    requestsPer = builder.requestsPer;
    concurrentQueries = builder.concurrentQueries;
  }

  /**
   * Starts from the defaults.
   *
   * @return a builder
   */
  public static Builder builder() {
    return new Builder();
  }

  /**
   * Bytes of documents and time series points, counted once however many replicas they have.
   *
   * @return what was named, null if it was not
   */
  public @Nullable Long storedBytes() {
    return storedBytes;
  }

  /**
   * The number of collections.
   *
   * @return what was named, null if it was not
   */
  public @Nullable Integer collections() {
    return collections;
  }

  /**
   * Requests a second, on each node.
   *
   * @return what was named, null if it was not
   */
  public @Nullable Duration requestsPer() {
    return requestsPer;
  }

  /**
   * Queries that run or have an open cursor, on each node.
   *
   * @return what was named, null if it was not
   */
  public @Nullable Integer concurrentQueries() {
    return concurrentQueries;
  }

  /** Makes {@link SetQuotaOptions}. */
  public static final class Builder {

    private @Nullable Long storedBytes;
    private @Nullable Integer collections;
    private @Nullable Duration requestsPer;
    private @Nullable Integer concurrentQueries;

    private Builder() {}

    /**
     * Bytes of documents and time series points, counted once however many replicas they have.
     *
     * @param storedBytes what to take
     * @return this
     */
    public Builder storedBytes(long storedBytes) {
      this.storedBytes = storedBytes;
      return this;
    }

    /**
     * The number of collections.
     *
     * @param collections what to take
     * @return this
     */
    public Builder collections(int collections) {
      this.collections = collections;
      return this;
    }

    /**
     * Requests a second, on each node.
     *
     * @param requestsPer what to take
     * @return this
     */
    public Builder requestsPer(Duration requestsPer) {
      this.requestsPer = requestsPer;
      return this;
    }

    /**
     * Queries that run or have an open cursor, on each node.
     *
     * @param concurrentQueries what to take
     * @return this
     */
    public Builder concurrentQueries(int concurrentQueries) {
      this.concurrentQueries = concurrentQueries;
      return this;
    }

    /**
     * Makes the value.
     *
     * @return what was named
     */
    public SetQuotaOptions build() {
      return new SetQuotaOptions(this);
    }
  }
}
