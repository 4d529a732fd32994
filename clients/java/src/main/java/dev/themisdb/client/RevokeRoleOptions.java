// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client;

import org.jspecify.annotations.Nullable;

/**
 * Optional arguments of {@link ThemisClient#revokeRole}. Unset options keep their current value or
 * the server's default.
 *
 * <p>Immutable; created with {@link #builder}.
 */
public final class RevokeRoleOptions {

  /** No option is set. */
  public static final RevokeRoleOptions DEFAULT = builder().build();

  private final @Nullable String namespace;
  private final @Nullable Boolean actAs;

  private RevokeRoleOptions(Builder builder) {
    namespace = builder.namespace;
    actAs = builder.actAs;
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
   * The namespace, or {@code *} for all. Required, except for the role operator.
   *
   * @return the value, or null if unset
   */
  public @Nullable String namespace() {
    return namespace;
  }

  /**
   * Whether the grant only lets the user act in the role, a custom one, for end users, and gives it
   * no rights of its own.
   *
   * @return the value, or null if unset
   */
  public @Nullable Boolean actAs() {
    return actAs;
  }

  /** A builder for {@link RevokeRoleOptions}. */
  public static final class Builder {

    private @Nullable String namespace;
    private @Nullable Boolean actAs;

    private Builder() {}

    /**
     * The namespace, or {@code *} for all. Required, except for the role operator.
     *
     * @param namespace the value
     * @return this builder
     */
    public Builder namespace(String namespace) {
      this.namespace = namespace;
      return this;
    }

    /**
     * Whether the grant only lets the user act in the role, a custom one, for end users, and gives
     * it no rights of its own.
     *
     * @param actAs the value
     * @return this builder
     */
    public Builder actAs(boolean actAs) {
      this.actAs = actAs;
      return this;
    }

    /**
     * Builds the options.
     *
     * @return the options
     */
    public RevokeRoleOptions build() {
      return new RevokeRoleOptions(this);
    }
  }
}
