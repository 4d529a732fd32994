// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client;

import dev.themisdb.client.generated.TimeUnit;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What may be given to {@link ThemisClient#queryPoints}. What is not named is as it was, or as the
 * server has it by default.
 *
 * <p>Immutable; made by {@link #builder}.
 */
public final class QueryPointsOptions {

  /** Nothing is named. */
  public static final QueryPointsOptions DEFAULT = builder().build();

  private final @Nullable Map<String, ?> tags;
  private final @Nullable Object from;
  private final @Nullable Object to;
  private final @Nullable List<String> fields;
  private final @Nullable String every;
  private final @Nullable List<String> aggregates;
  private final @Nullable Object fill;
  private final @Nullable List<String> by;
  private final @Nullable String zone;
  private final @Nullable TimeUnit unit;

  private QueryPointsOptions(Builder builder) {
    tags = builder.tags;
    from = builder.from;
    to = builder.to;
    fields = builder.fields;
    every = builder.every;
    aggregates = builder.aggregates;
    fill = builder.fill;
    by = builder.by;
    zone = builder.zone;
    unit = builder.unit;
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
   * The tags that series must have, each with a string or an array of allowed strings. Default: all
   * series.
   *
   * @return what was named, null if it was not
   */
  public @Nullable Map<String, ?> tags() {
    return tags;
  }

  /**
   * The inclusive start: a number, an ISO 8601 string, or a relative time such as {@code -1h}.
   * Default: the first point.
   *
   * @return what was named, null if it was not
   */
  public @Nullable Object from() {
    return from;
  }

  /**
   * The exclusive end, in the same forms. By default all later points are included.
   *
   * @return what was named, null if it was not
   */
  public @Nullable Object to() {
    return to;
  }

  /**
   * The fields to return. Default: all.
   *
   * @return what was named, null if it was not
   */
  public @Nullable List<String> fields() {
    return fields;
  }

  /**
   * The window length: {@code 30s}, {@code 5m}, {@code 1h}, {@code 1d}, {@code 1w}, {@code 1mo},
   * {@code 1y}. Default: one window for the whole range.
   *
   * @return what was named, null if it was not
   */
  public @Nullable String every() {
    return every;
  }

  /**
   * The aggregates per field and window: {@code avg}, {@code min}, {@code max}, {@code sum}, {@code
   * count}, {@code first}, {@code last}, {@code stddev}, {@code rate}, {@code increase}, {@code
   * delta}, or a percentile like {@code p99}. {@code usage} becomes {@code usage_avg}. Default: raw
   * points.
   *
   * @return what was named, null if it was not
   */
  public @Nullable List<String> aggregates() {
    return aggregates;
  }

  /**
   * The value of empty windows: {@code null}, {@code previous}, {@code linear} or a number; {@code
   * previous} and {@code linear} look beyond {@code from} and {@code to}. By default empty windows
   * are omitted.
   *
   * @return what was named, null if it was not
   */
  public @Nullable Object fill() {
    return fill;
  }

  /**
   * The tags to group series by; an empty array merges all series. Default: no grouping.
   *
   * @return what was named, null if it was not
   */
  public @Nullable List<String> by() {
    return by;
  }

  /**
   * The time zone that windows align to, such as {@code Europe/Berlin}. Default: UTC.
   *
   * @return what was named, null if it was not
   */
  public @Nullable String zone() {
    return zone;
  }

  /**
   * The unit of numeric times in request and response. Default: ms.
   *
   * @return what was named, null if it was not
   */
  public @Nullable TimeUnit unit() {
    return unit;
  }

  /** Makes {@link QueryPointsOptions}. */
  public static final class Builder {

    private @Nullable Map<String, ?> tags;
    private @Nullable Object from;
    private @Nullable Object to;
    private @Nullable List<String> fields;
    private @Nullable String every;
    private @Nullable List<String> aggregates;
    private @Nullable Object fill;
    private @Nullable List<String> by;
    private @Nullable String zone;
    private @Nullable TimeUnit unit;

    private Builder() {}

    /**
     * The tags that series must have, each with a string or an array of allowed strings. Default:
     * all series.
     *
     * @param tags what to take
     * @return this
     */
    public Builder tags(Map<String, ?> tags) {
      this.tags = tags;
      return this;
    }

    /**
     * The inclusive start: a number, an ISO 8601 string, or a relative time such as {@code -1h}.
     * Default: the first point.
     *
     * @param from what to take
     * @return this
     */
    public Builder from(Object from) {
      this.from = from;
      return this;
    }

    /**
     * The exclusive end, in the same forms. By default all later points are included.
     *
     * @param to what to take
     * @return this
     */
    public Builder to(Object to) {
      this.to = to;
      return this;
    }

    /**
     * The fields to return. Default: all.
     *
     * @param fields what to take
     * @return this
     */
    public Builder fields(List<String> fields) {
      this.fields = List.copyOf(fields);
      return this;
    }

    /**
     * The window length: {@code 30s}, {@code 5m}, {@code 1h}, {@code 1d}, {@code 1w}, {@code 1mo},
     * {@code 1y}. Default: one window for the whole range.
     *
     * @param every what to take
     * @return this
     */
    public Builder every(String every) {
      this.every = every;
      return this;
    }

    /**
     * The aggregates per field and window: {@code avg}, {@code min}, {@code max}, {@code sum},
     * {@code count}, {@code first}, {@code last}, {@code stddev}, {@code rate}, {@code increase},
     * {@code delta}, or a percentile like {@code p99}. {@code usage} becomes {@code usage_avg}.
     * Default: raw points.
     *
     * @param aggregates what to take
     * @return this
     */
    public Builder aggregates(List<String> aggregates) {
      this.aggregates = List.copyOf(aggregates);
      return this;
    }

    /**
     * The value of empty windows: {@code null}, {@code previous}, {@code linear} or a number;
     * {@code previous} and {@code linear} look beyond {@code from} and {@code to}. By default empty
     * windows are omitted.
     *
     * @param fill what to take
     * @return this
     */
    public Builder fill(Object fill) {
      this.fill = fill;
      return this;
    }

    /**
     * The tags to group series by; an empty array merges all series. Default: no grouping.
     *
     * @param by what to take
     * @return this
     */
    public Builder by(List<String> by) {
      this.by = List.copyOf(by);
      return this;
    }

    /**
     * The time zone that windows align to, such as {@code Europe/Berlin}. Default: UTC.
     *
     * @param zone what to take
     * @return this
     */
    public Builder zone(String zone) {
      this.zone = zone;
      return this;
    }

    /**
     * The unit of numeric times in request and response. Default: ms.
     *
     * @param unit what to take
     * @return this
     */
    public Builder unit(TimeUnit unit) {
      this.unit = unit;
      return this;
    }

    /**
     * Makes the value.
     *
     * @return what was named
     */
    public QueryPointsOptions build() {
      return new QueryPointsOptions(this);
    }
  }
}
