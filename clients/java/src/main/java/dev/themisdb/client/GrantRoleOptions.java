// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client;

import org.jspecify.annotations.Nullable;

/**
 * What may be given to {@link ThemisClient#grantRole}. What is not named is as it was, or as the
 * server has it by default.
 *
 * <p>Immutable; made by {@link #builder}.
 */
public final class GrantRoleOptions {

  /** Nothing is named. */
  public static final GrantRoleOptions DEFAULT = builder().build();

  private final @Nullable String namespace;

  private GrantRoleOptions(Builder builder) {
    namespace = builder.namespace;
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
   * The namespace, or {@code *} for all. Required, except for the role operator.
   *
   * @return what was named, null if it was not
   */
  public @Nullable String namespace() {
    return namespace;
  }

  /** Makes {@link GrantRoleOptions}. */
  public static final class Builder {

    private @Nullable String namespace;

    private Builder() {}

    /**
     * The namespace, or {@code *} for all. Required, except for the role operator.
     *
     * @param namespace what to take
     * @return this
     */
    public Builder namespace(String namespace) {
      this.namespace = namespace;
      return this;
    }

    /**
     * Makes the value.
     *
     * @return what was named
     */
    public GrantRoleOptions build() {
      return new GrantRoleOptions(this);
    }
  }
}
