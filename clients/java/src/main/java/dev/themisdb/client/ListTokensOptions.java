// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client;

import org.jspecify.annotations.Nullable;

/**
 * What may be given to {@link ThemisClient#listTokens}. What is not named is as it was, or as the
 * server has it by default.
 *
 * <p>Immutable; made by {@link #builder}.
 */
public final class ListTokensOptions {

  /** Nothing is named. */
  public static final ListTokensOptions DEFAULT = builder().build();

  private final @Nullable String user;

  private ListTokensOptions(Builder builder) {
    user = builder.user;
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
   * Only the tokens of this user.
   *
   * @return what was named, null if it was not
   */
  public @Nullable String user() {
    return user;
  }

  /** Makes {@link ListTokensOptions}. */
  public static final class Builder {

    private @Nullable String user;

    private Builder() {}

    /**
     * Only the tokens of this user.
     *
     * @param user what to take
     * @return this
     */
    public Builder user(String user) {
      this.user = user;
      return this;
    }

    /**
     * Makes the value.
     *
     * @return what was named
     */
    public ListTokensOptions build() {
      return new ListTokensOptions(this);
    }
  }
}
