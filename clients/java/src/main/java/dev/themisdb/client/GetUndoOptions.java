// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Optional arguments of {@link ThemisClient#getUndo}. Unset options keep their current value or the
 * server's default.
 *
 * <p>Immutable; created with {@link #builder}.
 */
public final class GetUndoOptions {

  /** No option is set. */
  public static final GetUndoOptions DEFAULT = builder().build();

  private final @Nullable Duration maxWait;

  private GetUndoOptions(Builder builder) {
    maxWait = builder.maxWait;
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
   * How many milliseconds to wait for its end.
   *
   * @return the value, or null if unset
   */
  public @Nullable Duration maxWait() {
    return maxWait;
  }

  /** A builder for {@link GetUndoOptions}. */
  public static final class Builder {

    private @Nullable Duration maxWait;

    private Builder() {}

    /**
     * How many milliseconds to wait for its end.
     *
     * @param maxWait the value
     * @return this builder
     */
    public Builder maxWait(Duration maxWait) {
      this.maxWait = maxWait;
      return this;
    }

    /**
     * Builds the options.
     *
     * @return the options
     */
    public GetUndoOptions build() {
      return new GetUndoOptions(this);
    }
  }
}
