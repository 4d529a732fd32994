// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What may be given to {@link ThemisClient#downsamplePoints}. What is not named is as it was, or as
 * the server has it by default.
 *
 * <p>Immutable; made by {@link #builder}.
 */
public final class DownsamplePointsOptions {

  /** Nothing is named. */
  public static final DownsamplePointsOptions DEFAULT = builder().build();

  private final @Nullable Object from;
  private final @Nullable Object to;
  private final @Nullable List<String> by;
  private final @Nullable String zone;

  private DownsamplePointsOptions(Builder builder) {
    from = builder.from;
    to = builder.to;
    by = builder.by;
    zone = builder.zone;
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
   * A time in the first window: milliseconds, an ISO 8601 string, or a relative time such as {@code
   * -1h}. Default: the first point.
   *
   * @return what was named, null if it was not
   */
  public @Nullable Object from() {
    return from;
  }

  /**
   * A time in the window after the last, in the same forms. By default all later points are
   * included.
   *
   * @return what was named, null if it was not
   */
  public @Nullable Object to() {
    return to;
  }

  /**
   * The tags to group series by. Default: no grouping.
   *
   * @return what was named, null if it was not
   */
  public @Nullable List<String> by() {
    return by;
  }

  /**
   * The time zone that windows align to. Default: UTC.
   *
   * @return what was named, null if it was not
   */
  public @Nullable String zone() {
    return zone;
  }

  /** Makes {@link DownsamplePointsOptions}. */
  public static final class Builder {

    private @Nullable Object from;
    private @Nullable Object to;
    private @Nullable List<String> by;
    private @Nullable String zone;

    private Builder() {}

    /**
     * A time in the first window: milliseconds, an ISO 8601 string, or a relative time such as
     * {@code -1h}. Default: the first point.
     *
     * @param from what to take
     * @return this
     */
    public Builder from(Object from) {
      this.from = from;
      return this;
    }

    /**
     * A time in the window after the last, in the same forms. By default all later points are
     * included.
     *
     * @param to what to take
     * @return this
     */
    public Builder to(Object to) {
      this.to = to;
      return this;
    }

    /**
     * The tags to group series by. Default: no grouping.
     *
     * @param by what to take
     * @return this
     */
    public Builder by(List<String> by) {
      this.by = List.copyOf(by);
      return this;
    }

    /**
     * The time zone that windows align to. Default: UTC.
     *
     * @param zone what to take
     * @return this
     */
    public Builder zone(String zone) {
      this.zone = zone;
      return this;
    }

    /**
     * Makes the value.
     *
     * @return what was named
     */
    public DownsamplePointsOptions build() {
      return new DownsamplePointsOptions(this);
    }
  }
}
