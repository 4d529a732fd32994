// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client;

import org.jspecify.annotations.Nullable;

/**
 * What may be given to {@link ThemisClient#adminHistory}. What is not named is as it was, or as the
 * server has it by default.
 *
 * <p>Immutable; made by {@link #builder}.
 */
public final class AdminHistoryOptions {

  /** Nothing is named. */
  public static final AdminHistoryOptions DEFAULT = builder().build();

  private final @Nullable Long minutes;

  private AdminHistoryOptions(Builder builder) {
    minutes = builder.minutes;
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
   * How far to look back. The finest resolution that covers the span is used.
   *
   * @return what was named, null if it was not
   */
  public @Nullable Long minutes() {
    return minutes;
  }

  /** Makes {@link AdminHistoryOptions}. */
  public static final class Builder {

    private @Nullable Long minutes;

    private Builder() {}

    /**
     * How far to look back. The finest resolution that covers the span is used.
     *
     * @param minutes what to take
     * @return this
     */
    public Builder minutes(long minutes) {
      this.minutes = minutes;
      return this;
    }

    /**
     * Makes the value.
     *
     * @return what was named
     */
    public AdminHistoryOptions build() {
      return new AdminHistoryOptions(this);
    }
  }
}
