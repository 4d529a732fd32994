// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client;

import org.jspecify.annotations.Nullable;

/**
 * What may be given to {@link ThemisClient#setPassword}. What is not named is as it was, or as the
 * server has it by default.
 *
 * <p>Immutable; made by {@link #builder}.
 */
public final class SetPasswordOptions {

  /** Nothing is named. */
  public static final SetPasswordOptions DEFAULT = builder().build();

  private final @Nullable String currentPassword;

  private SetPasswordOptions(Builder builder) {
    currentPassword = builder.currentPassword;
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
   * The current one; an admin of all namespaces may leave it out.
   *
   * @return what was named, null if it was not
   */
  public @Nullable String currentPassword() {
    return currentPassword;
  }

  /** Makes {@link SetPasswordOptions}. */
  public static final class Builder {

    private @Nullable String currentPassword;

    private Builder() {}

    /**
     * The current one; an admin of all namespaces may leave it out.
     *
     * @param currentPassword what to take
     * @return this
     */
    public Builder currentPassword(String currentPassword) {
      this.currentPassword = currentPassword;
      return this;
    }

    /**
     * Makes the value.
     *
     * @return what was named
     */
    public SetPasswordOptions build() {
      return new SetPasswordOptions(this);
    }
  }
}
