// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client;

import org.jspecify.annotations.Nullable;

/**
 * What may be given to {@link ThemisClient#logIn}. What is not named is as it was, or as the server
 * has it by default.
 *
 * <p>Immutable; made by {@link #builder}.
 */
public final class LogInOptions {

  /** Nothing is named. */
  public static final LogInOptions DEFAULT = builder().build();

  private final @Nullable String newPassword;

  private LogInOptions(Builder builder) {
    newPassword = builder.newPassword;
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
   * Replaces the password, which ends the earlier sessions. The request can be repeated.
   *
   * @return what was named, null if it was not
   */
  public @Nullable String newPassword() {
    return newPassword;
  }

  /** Makes {@link LogInOptions}. */
  public static final class Builder {

    private @Nullable String newPassword;

    private Builder() {}

    /**
     * Replaces the password, which ends the earlier sessions. The request can be repeated.
     *
     * @param newPassword what to take
     * @return this
     */
    public Builder newPassword(String newPassword) {
      this.newPassword = newPassword;
      return this;
    }

    /**
     * Makes the value.
     *
     * @return what was named
     */
    public LogInOptions build() {
      return new LogInOptions(this);
    }
  }
}
