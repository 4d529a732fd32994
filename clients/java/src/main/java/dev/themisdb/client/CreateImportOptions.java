// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client;

import org.jspecify.annotations.Nullable;

/**
 * What may be given to {@link ThemisClient#createImport}. What is not named is as it was, or as the
 * server has it by default.
 *
 * <p>Immutable; made by {@link #builder}.
 */
public final class CreateImportOptions {

  /** Nothing is named. */
  public static final CreateImportOptions DEFAULT = builder().build();

  private final @Nullable Boolean allowEmpty;

  private CreateImportOptions(Builder builder) {
    allowEmpty = builder.allowEmpty;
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
   * Whether a file without rows, such as the export of an empty collection, is valid.
   *
   * @return what was named, null if it was not
   */
  public @Nullable Boolean allowEmpty() {
    return allowEmpty;
  }

  /** Makes {@link CreateImportOptions}. */
  public static final class Builder {

    private @Nullable Boolean allowEmpty;

    private Builder() {}

    /**
     * Whether a file without rows, such as the export of an empty collection, is valid.
     *
     * @param allowEmpty what to take
     * @return this
     */
    public Builder allowEmpty(boolean allowEmpty) {
      this.allowEmpty = allowEmpty;
      return this;
    }

    /**
     * Makes the value.
     *
     * @return what was named
     */
    public CreateImportOptions build() {
      return new CreateImportOptions(this);
    }
  }
}
