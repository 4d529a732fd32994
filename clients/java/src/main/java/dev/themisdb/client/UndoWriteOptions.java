// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client;

import org.jspecify.annotations.Nullable;

/**
 * Optional arguments of {@link ThemisClient#undoWrite}. Unset options keep their current value or
 * the server's default.
 *
 * <p>Immutable; created with {@link #builder}.
 */
public final class UndoWriteOptions {

  /** No option is set. */
  public static final UndoWriteOptions DEFAULT = builder().build();

  private final @Nullable Boolean dryRun;
  private final @Nullable Boolean skipConflicts;
  private final @Nullable Boolean inBatches;
  private final @Nullable String newName;

  private UndoWriteOptions(Builder builder) {
    dryRun = builder.dryRun;
    skipConflicts = builder.skipConflicts;
    inBatches = builder.inBatches;
    newName = builder.newName;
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
   * Return what would be written and all conflicts, and start no job. Default: false.
   *
   * @return the value, or null if unset
   */
  public @Nullable Boolean dryRun() {
    return dryRun;
  }

  /**
   * Go on despite conflicts, and report them. An attribute that has changed again keeps its value;
   * any other conflict leaves its whole document as it is. Default: false.
   *
   * @return the value, or null if unset
   */
  public @Nullable Boolean skipConflicts() {
    return skipConflicts;
  }

  /**
   * Commit batch by batch, as it must beyond the limits of a statement. Readers see the states in
   * between, in which all constraints hold. Default: false.
   *
   * @return the value, or null if unset
   */
  public @Nullable Boolean inBatches() {
    return inBatches;
  }

  /**
   * Another name for the one dropped collection or namespace that comes back.
   *
   * @return the value, or null if unset
   */
  public @Nullable String newName() {
    return newName;
  }

  /** A builder for {@link UndoWriteOptions}. */
  public static final class Builder {

    private @Nullable Boolean dryRun;
    private @Nullable Boolean skipConflicts;
    private @Nullable Boolean inBatches;
    private @Nullable String newName;

    private Builder() {}

    /**
     * Return what would be written and all conflicts, and start no job. Default: false.
     *
     * @param dryRun the value
     * @return this builder
     */
    public Builder dryRun(boolean dryRun) {
      this.dryRun = dryRun;
      return this;
    }

    /**
     * Go on despite conflicts, and report them. An attribute that has changed again keeps its
     * value; any other conflict leaves its whole document as it is. Default: false.
     *
     * @param skipConflicts the value
     * @return this builder
     */
    public Builder skipConflicts(boolean skipConflicts) {
      this.skipConflicts = skipConflicts;
      return this;
    }

    /**
     * Commit batch by batch, as it must beyond the limits of a statement. Readers see the states in
     * between, in which all constraints hold. Default: false.
     *
     * @param inBatches the value
     * @return this builder
     */
    public Builder inBatches(boolean inBatches) {
      this.inBatches = inBatches;
      return this;
    }

    /**
     * Another name for the one dropped collection or namespace that comes back.
     *
     * @param newName the value
     * @return this builder
     */
    public Builder newName(String newName) {
      this.newName = newName;
      return this;
    }

    /**
     * Builds the options.
     *
     * @return the options
     */
    public UndoWriteOptions build() {
      return new UndoWriteOptions(this);
    }
  }
}
