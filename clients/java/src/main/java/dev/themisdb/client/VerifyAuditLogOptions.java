// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client;

import org.jspecify.annotations.Nullable;

/**
 * What may be given to {@link ThemisClient#verifyAuditLog}. What is not named is as it was, or as
 * the server has it by default.
 *
 * <p>Immutable; made by {@link #builder}.
 */
public final class VerifyAuditLogOptions {

  /** Nothing is named. */
  public static final VerifyAuditLogOptions DEFAULT = builder().build();

  private final @Nullable String heads;

  private VerifyAuditLogOptions(Builder builder) {
    heads = builder.heads;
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
   * Heads of an earlier verification that the chains must still contain, separated by commas.
   *
   * @return what was named, null if it was not
   */
  public @Nullable String heads() {
    return heads;
  }

  /** Makes {@link VerifyAuditLogOptions}. */
  public static final class Builder {

    private @Nullable String heads;

    private Builder() {}

    /**
     * Heads of an earlier verification that the chains must still contain, separated by commas.
     *
     * @param heads what to take
     * @return this
     */
    public Builder heads(String heads) {
      this.heads = heads;
      return this;
    }

    /**
     * Makes the value.
     *
     * @return what was named
     */
    public VerifyAuditLogOptions build() {
      return new VerifyAuditLogOptions(this);
    }
  }
}
