// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client;

import org.jspecify.annotations.Nullable;

/**
 * What may be given to {@link ThemisClient#setPlacement}. What is not named is as it was, or as the
 * server has it by default.
 *
 * <p>Immutable; made by {@link #builder}.
 */
public final class SetPlacementOptions {

  /** Nothing is named. */
  public static final SetPlacementOptions DEFAULT = builder().build();

  private final @Nullable Boolean waitUntilReady;

  private SetPlacementOptions(Builder builder) {
    waitUntilReady = builder.waitUntilReady;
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
   * Whether to return only when the conversion is done, and fail with conversion_conflict if it
   * fails or is canceled. If the call's timeout passes first, the conversion goes on.
   *
   * @return what was named, null if it was not
   */
  public @Nullable Boolean waitUntilReady() {
    return waitUntilReady;
  }

  /** Makes {@link SetPlacementOptions}. */
  public static final class Builder {

    private @Nullable Boolean waitUntilReady;

    private Builder() {}

    /**
     * Whether to return only when the conversion is done, and fail with conversion_conflict if it
     * fails or is canceled. If the call's timeout passes first, the conversion goes on.
     *
     * @param waitUntilReady what to take
     * @return this
     */
    public Builder waitUntilReady(boolean waitUntilReady) {
      this.waitUntilReady = waitUntilReady;
      return this;
    }

    /**
     * Makes the value.
     *
     * @return what was named
     */
    public SetPlacementOptions build() {
      return new SetPlacementOptions(this);
    }
  }
}
