// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client;

import org.jspecify.annotations.Nullable;

/**
 * Optional arguments of {@link ThemisClient#truncateCollection}. Unset options keep their current
 * value or the server's default.
 *
 * <p>Immutable; created with {@link #builder}.
 */
public final class TruncateCollectionOptions {

  /** No option is set. */
  public static final TruncateCollectionOptions DEFAULT = builder().build();

  private final @Nullable Boolean purge;
  private final @Nullable Boolean undoable;

  private TruncateCollectionOptions(Builder builder) {
    purge = builder.purge;
    undoable = builder.undoable;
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
   * Whether to free the space now, so that no undo brings it back. A drop also does that for what
   * is dropped already.
   *
   * @return the value, or null if unset
   */
  public @Nullable Boolean purge() {
    return purge;
  }

  /**
   * Whether to change nothing, and fail with {@code history_unavailable}, if the history cannot
   * retain it.
   *
   * @return the value, or null if unset
   */
  public @Nullable Boolean undoable() {
    return undoable;
  }

  /** A builder for {@link TruncateCollectionOptions}. */
  public static final class Builder {

    private @Nullable Boolean purge;
    private @Nullable Boolean undoable;

    private Builder() {}

    /**
     * Whether to free the space now, so that no undo brings it back. A drop also does that for what
     * is dropped already.
     *
     * @param purge the value
     * @return this builder
     */
    public Builder purge(boolean purge) {
      this.purge = purge;
      return this;
    }

    /**
     * Whether to change nothing, and fail with {@code history_unavailable}, if the history cannot
     * retain it.
     *
     * @param undoable the value
     * @return this builder
     */
    public Builder undoable(boolean undoable) {
      this.undoable = undoable;
      return this;
    }

    /**
     * Builds the options.
     *
     * @return the options
     */
    public TruncateCollectionOptions build() {
      return new TruncateCollectionOptions(this);
    }
  }
}
