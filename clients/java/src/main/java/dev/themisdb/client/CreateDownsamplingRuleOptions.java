// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Optional arguments of {@link ThemisClient#createDownsamplingRule}. Unset options keep their
 * current value or the server's default.
 *
 * <p>Immutable; created with {@link #builder}.
 */
public final class CreateDownsamplingRuleOptions {

  /** No option is set. */
  public static final CreateDownsamplingRuleOptions DEFAULT = builder().build();

  private final @Nullable List<String> by;
  private final @Nullable String zone;
  private final @Nullable Duration interval;

  private CreateDownsamplingRuleOptions(Builder builder) {
    by = builder.by;
    zone = builder.zone;
    interval = builder.interval;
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
   * The tags to group series by. Default: no grouping.
   *
   * @return the value, or null if unset
   */
  public @Nullable List<String> by() {
    return by;
  }

  /**
   * The time zone that windows align to. Default: UTC.
   *
   * @return the value, or null if unset
   */
  public @Nullable String zone() {
    return zone;
  }

  /**
   * The seconds between runs. Default: the window length, but at least a minute and at most an
   * hour.
   *
   * @return the value, or null if unset
   */
  public @Nullable Duration interval() {
    return interval;
  }

  /** A builder for {@link CreateDownsamplingRuleOptions}. */
  public static final class Builder {

    private @Nullable List<String> by;
    private @Nullable String zone;
    private @Nullable Duration interval;

    private Builder() {}

    /**
     * The tags to group series by. Default: no grouping.
     *
     * @param by the value
     * @return this builder
     */
    public Builder by(List<String> by) {
      this.by = List.copyOf(by);
      return this;
    }

    /**
     * The time zone that windows align to. Default: UTC.
     *
     * @param zone the value
     * @return this builder
     */
    public Builder zone(String zone) {
      this.zone = zone;
      return this;
    }

    /**
     * The seconds between runs. Default: the window length, but at least a minute and at most an
     * hour.
     *
     * @param interval the value
     * @return this builder
     */
    public Builder interval(Duration interval) {
      this.interval = interval;
      return this;
    }

    /**
     * Builds the options.
     *
     * @return the options
     */
    public CreateDownsamplingRuleOptions build() {
      return new CreateDownsamplingRuleOptions(this);
    }
  }
}
