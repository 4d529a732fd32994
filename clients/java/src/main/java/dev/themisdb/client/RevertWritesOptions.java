// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Optional arguments of {@link ThemisClient#revertWrites}. Unset options keep their current value
 * or the server's default.
 *
 * <p>Immutable; created with {@link #builder}.
 */
public final class RevertWritesOptions {

  /** No option is set. */
  public static final RevertWritesOptions DEFAULT = builder().build();

  private final @Nullable Instant to;
  private final @Nullable String before;
  private final @Nullable List<String> collections;
  private final @Nullable String where;
  private final @Nullable Boolean dryRun;
  private final @Nullable Boolean skipConflicts;
  private final @Nullable Boolean inBatches;
  private final @Nullable String newName;

  private RevertWritesOptions(Builder builder) {
    to = builder.to;
    before = builder.before;
    collections = builder.collections;
    where = builder.where;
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
   * A time (RFC 3339), with its offset.
   *
   * @return the value, or null if unset
   */
  public @Nullable Instant to() {
    return to;
  }

  /**
   * The id of a write.
   *
   * @return the value, or null if unset
   */
  public @Nullable String before() {
    return before;
  }

  /**
   * The collections to set back. Default: all that have a history since then.
   *
   * @return the value, or null if unset
   */
  public @Nullable List<String> collections() {
    return collections;
  }

  /**
   * An AQL condition on {@code doc}. Only the documents that satisfy it now, or did then, are set
   * back.
   *
   * @return the value, or null if unset
   */
  public @Nullable String where() {
    return where;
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

  /** A builder for {@link RevertWritesOptions}. */
  public static final class Builder {

    private @Nullable Instant to;
    private @Nullable String before;
    private @Nullable List<String> collections;
    private @Nullable String where;
    private @Nullable Boolean dryRun;
    private @Nullable Boolean skipConflicts;
    private @Nullable Boolean inBatches;
    private @Nullable String newName;

    private Builder() {}

    /**
     * A time (RFC 3339), with its offset.
     *
     * @param to the value
     * @return this builder
     */
    public Builder to(Instant to) {
      this.to = to;
      return this;
    }

    /**
     * The id of a write.
     *
     * @param before the value
     * @return this builder
     */
    public Builder before(String before) {
      this.before = before;
      return this;
    }

    /**
     * The collections to set back. Default: all that have a history since then.
     *
     * @param collections the value
     * @return this builder
     */
    public Builder collections(List<String> collections) {
      this.collections = List.copyOf(collections);
      return this;
    }

    /**
     * An AQL condition on {@code doc}. Only the documents that satisfy it now, or did then, are set
     * back.
     *
     * @param where the value
     * @return this builder
     */
    public Builder where(String where) {
      this.where = where;
      return this;
    }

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
    public RevertWritesOptions build() {
      return new RevertWritesOptions(this);
    }
  }
}
