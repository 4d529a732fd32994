// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * What may be given to {@link ThemisClient#getImport}. What is not named is as it was, or as the
 * server has it by default.
 *
 * <p>Immutable; made by {@link #builder}.
 */
public final class GetImportOptions {

  /** Nothing is named. */
  public static final GetImportOptions DEFAULT = builder().build();

  private final @Nullable Duration maxWait;

  private GetImportOptions(Builder builder) {
    maxWait = builder.maxWait;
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
   * How many milliseconds to wait for a {@code reading} or {@code loading} import to finish.
   *
   * @return what was named, null if it was not
   */
  public @Nullable Duration maxWait() {
    return maxWait;
  }

  /** Makes {@link GetImportOptions}. */
  public static final class Builder {

    private @Nullable Duration maxWait;

    private Builder() {}

    /**
     * How many milliseconds to wait for a {@code reading} or {@code loading} import to finish.
     *
     * @param maxWait what to take
     * @return this
     */
    public Builder maxWait(Duration maxWait) {
      this.maxWait = maxWait;
      return this;
    }

    /**
     * Makes the value.
     *
     * @return what was named
     */
    public GetImportOptions build() {
      return new GetImportOptions(this);
    }
  }
}
