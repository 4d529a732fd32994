// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client;

import dev.themisdb.client.generated.QuotaLimitName;
import dev.themisdb.client.generated.QuotaLimits;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Optional arguments of {@link ThemisClient#setQuota}. Unset options keep their current value or
 * the server's default.
 *
 * <p>Immutable; created with {@link #builder}.
 */
public final class SetQuotaOptions {

  /** No option is set. */
  public static final SetQuotaOptions DEFAULT = builder().build();

  private final @Nullable Long storedBytes;
  private final @Nullable Integer collections;
  private final @Nullable Duration requestsPer;
  private final @Nullable Integer concurrentQueries;
  private final @Nullable List<QuotaLimitName> remove;

  private SetQuotaOptions(Builder builder) {
    storedBytes = builder.storedBytes;
    collections = builder.collections;
    requestsPer = builder.requestsPer;
    concurrentQueries = builder.concurrentQueries;
    remove = builder.remove;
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
   * Creates a builder with the settings that were read.
   *
   * @param current what was read
   * @return a builder
   */
  public static Builder builder(QuotaLimits current) {
    Builder builder = new Builder();
    builder.storedBytes = current.storedBytes();
    builder.collections = current.collections();
    Integer rate = current.requestsPerS();
    builder.requestsPer = rate == null ? null : Duration.ofSeconds(rate);
    builder.concurrentQueries = current.concurrentQueries();
    return builder;
  }

  /**
   * Bytes of stored data and definitions, counted once however many replicas they have.
   *
   * @return the value, or null if unset
   */
  public @Nullable Long storedBytes() {
    return storedBytes;
  }

  /**
   * The number of collections.
   *
   * @return the value, or null if unset
   */
  public @Nullable Integer collections() {
    return collections;
  }

  /**
   * Requests a second, on each node.
   *
   * @return the value, or null if unset
   */
  public @Nullable Duration requestsPer() {
    return requestsPer;
  }

  /**
   * Queries that run or wait, on each node.
   *
   * @return the value, or null if unset
   */
  public @Nullable Integer concurrentQueries() {
    return concurrentQueries;
  }

  /**
   * The limits to remove.
   *
   * @return the value, or null if unset
   */
  public @Nullable List<QuotaLimitName> remove() {
    return remove;
  }

  /** A builder for {@link SetQuotaOptions}. */
  public static final class Builder {

    private @Nullable Long storedBytes;
    private @Nullable Integer collections;
    private @Nullable Duration requestsPer;
    private @Nullable Integer concurrentQueries;
    private @Nullable List<QuotaLimitName> remove;

    private Builder() {}

    /**
     * Bytes of stored data and definitions, counted once however many replicas they have.
     *
     * @param storedBytes the value
     * @return this builder
     */
    public Builder storedBytes(long storedBytes) {
      this.storedBytes = storedBytes;
      return this;
    }

    /**
     * The number of collections.
     *
     * @param collections the value
     * @return this builder
     */
    public Builder collections(int collections) {
      this.collections = collections;
      return this;
    }

    /**
     * Requests a second, on each node.
     *
     * @param requestsPer the value
     * @return this builder
     */
    public Builder requestsPer(Duration requestsPer) {
      this.requestsPer = requestsPer;
      return this;
    }

    /**
     * Queries that run or wait, on each node.
     *
     * @param concurrentQueries the value
     * @return this builder
     */
    public Builder concurrentQueries(int concurrentQueries) {
      this.concurrentQueries = concurrentQueries;
      return this;
    }

    /**
     * The limits to remove.
     *
     * @param remove the value
     * @return this builder
     */
    public Builder remove(List<QuotaLimitName> remove) {
      this.remove = List.copyOf(remove);
      return this;
    }

    /**
     * Builds the options.
     *
     * @return the options
     */
    public SetQuotaOptions build() {
      return new SetQuotaOptions(this);
    }
  }
}
