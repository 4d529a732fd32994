// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Optional arguments of {@link ThemisClient#startQuery}. Unset options keep their current value or
 * the server's default.
 *
 * <p>Immutable; created with {@link #builder}.
 */
public final class StartQueryOptions {

  /** No option is set. */
  public static final StartQueryOptions DEFAULT = builder().build();

  private final @Nullable ObjectNode params;
  private final @Nullable Duration maxRuntime;
  private final @Nullable Long memoryLimit;
  private final @Nullable Boolean failOnWarning;
  private final @Nullable Boolean atomic;
  private final @Nullable Boolean inBatches;

  private StartQueryOptions(Builder builder) {
    params = builder.params;
    maxRuntime = builder.maxRuntime;
    memoryLimit = builder.memoryLimit;
    failOnWarning = builder.failOnWarning;
    atomic = builder.atomic;
    inBatches = builder.inBatches;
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
   * Its bind parameters.
   *
   * @return the value, or null if unset
   */
  public @Nullable ObjectNode params() {
    return params;
  }

  /**
   * The limit on execution time in milliseconds. Default: a day.
   *
   * @return the value, or null if unset
   */
  public @Nullable Duration maxRuntime() {
    return maxRuntime;
  }

  /**
   * The memory limit in bytes.
   *
   * @return the value, or null if unset
   */
  public @Nullable Long memoryLimit() {
    return memoryLimit;
  }

  /**
   * Whether a warning fails the query.
   *
   * @return the value, or null if unset
   */
  public @Nullable Boolean failOnWarning() {
    return failOnWarning;
  }

  /**
   * Whether the query is one strictly serializable transaction. Default: false.
   *
   * @return the value, or null if unset
   */
  public @Nullable Boolean atomic() {
    return atomic;
  }

  /**
   * Whether a statement of more than 10,000 documents or 8 MiB commits batch by batch, at any size,
   * if it has one operation whose writes are independent. A failure then leaves the earlier batches
   * written. Default: false.
   *
   * @return the value, or null if unset
   */
  public @Nullable Boolean inBatches() {
    return inBatches;
  }

  /** A builder for {@link StartQueryOptions}. */
  public static final class Builder {

    private @Nullable ObjectNode params;
    private @Nullable Duration maxRuntime;
    private @Nullable Long memoryLimit;
    private @Nullable Boolean failOnWarning;
    private @Nullable Boolean atomic;
    private @Nullable Boolean inBatches;

    private Builder() {}

    /**
     * Its bind parameters.
     *
     * @param params the value
     * @return this builder
     */
    public Builder params(ObjectNode params) {
      this.params = params;
      return this;
    }

    /**
     * The limit on execution time in milliseconds. Default: a day.
     *
     * @param maxRuntime the value
     * @return this builder
     */
    public Builder maxRuntime(Duration maxRuntime) {
      this.maxRuntime = maxRuntime;
      return this;
    }

    /**
     * The memory limit in bytes.
     *
     * @param memoryLimit the value
     * @return this builder
     */
    public Builder memoryLimit(long memoryLimit) {
      this.memoryLimit = memoryLimit;
      return this;
    }

    /**
     * Whether a warning fails the query.
     *
     * @param failOnWarning the value
     * @return this builder
     */
    public Builder failOnWarning(boolean failOnWarning) {
      this.failOnWarning = failOnWarning;
      return this;
    }

    /**
     * Whether the query is one strictly serializable transaction. Default: false.
     *
     * @param atomic the value
     * @return this builder
     */
    public Builder atomic(boolean atomic) {
      this.atomic = atomic;
      return this;
    }

    /**
     * Whether a statement of more than 10,000 documents or 8 MiB commits batch by batch, at any
     * size, if it has one operation whose writes are independent. A failure then leaves the earlier
     * batches written. Default: false.
     *
     * @param inBatches the value
     * @return this builder
     */
    public Builder inBatches(boolean inBatches) {
      this.inBatches = inBatches;
      return this;
    }

    /**
     * Builds the options.
     *
     * @return the options
     */
    public StartQueryOptions build() {
      return new StartQueryOptions(this);
    }
  }
}
