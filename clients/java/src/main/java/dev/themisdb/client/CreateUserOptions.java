// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client;

import org.jspecify.annotations.Nullable;

/**
 * What may be given to {@link ThemisClient#createUser}. What is not named is as it was, or as the
 * server has it by default.
 *
 * <p>Immutable; made by {@link #builder}.
 */
public final class CreateUserOptions {

  /** Nothing is named. */
  public static final CreateUserOptions DEFAULT = builder().build();

  private final @Nullable String password;

  private CreateUserOptions(Builder builder) {
    password = builder.password;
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
   * Its password, if it is to log in.
   *
   * @return what was named, null if it was not
   */
  public @Nullable String password() {
    return password;
  }

  /** Makes {@link CreateUserOptions}. */
  public static final class Builder {

    private @Nullable String password;

    private Builder() {}

    /**
     * Its password, if it is to log in.
     *
     * @param password what to take
     * @return this
     */
    public Builder password(String password) {
      this.password = password;
      return this;
    }

    /**
     * Makes the value.
     *
     * @return what was named
     */
    public CreateUserOptions build() {
      return new CreateUserOptions(this);
    }
  }
}
