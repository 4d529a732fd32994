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
   * What the series must have: by the name of each tag a text, or an array of texts of which it is
   * one. Without it, all.
   *
   * @return what was named, null if it was not
   */
  public @Nullable Map<String, ?> tags() {
    return tags;
  }

  /**
   * The first time: a number, a text as ISO 8601 has it, or one like {@code -1h}, for an hour ago.
   * Without it, from the first point on.
   *
   * @return what was named, null if it was not
   */
  public @Nullable Object from() {
    return from;
  }

  /**
   * The time behind the last, likewise. Without it, up to the last point.
   *
   * @return what was named, null if it was not
   */
  public @Nullable Object to() {
    return to;
  }

  /**
   * The fields that are wanted. Without it, all.
   *
   * @return what was named, null if it was not
   */
  public @Nullable List<String> fields() {
    return fields;
  }

  /**
   * How long windows are: {@code 30s}, {@code 5m}, {@code 1h}, {@code 1d}, {@code 1w}, {@code 1mo},
   * {@code 1y}. Without it, one window for the whole time.
   *
   * @return what was named, null if it was not
   */
  public @Nullable String every() {
    return every;
  }

  /**
   * What is answered of each field in each window: {@code avg}, {@code min}, {@code max}, {@code
   * sum}, {@code count}, {@code first}, {@code last}, {@code stddev}, {@code rate}, {@code
   * increase}, {@code delta}, or a percentile like {@code p99}. The answer has {@code usage_avg} of
   * {@code usage}. Without it, the points as they are.
   *
   * @return what was named, null if it was not
   */
  public @Nullable List<String> aggregates() {
    return aggregates;
  }

  /**
   * What windows without points have: {@code null}, {@code previous}, {@code linear} or a number;
   * {@code previous} and {@code linear} look beyond {@code from} and {@code to}. Without it, they
   * are left out.
   *
   * @return what was named, null if it was not
   */
  public @Nullable Object fill() {
    return fill;
  }

  /**
   * The tags by which series are taken together; an empty one makes one series of all. Without it,
   * each stays alone.
   *
   * @return what was named, null if it was not
   */
  public @Nullable List<String> by() {
    return by;
  }

  /**
   * The time zone by whose clock windows begin, such as {@code Europe/Berlin}. Without it, UTC.
   *
   * @return what was named, null if it was not
   */
  public @Nullable String zone() {
    return zone;
  }

  /**
   * What a number stands for that is a time, here and in the answer. Without it, ms.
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
     * What the series must have: by the name of each tag a text, or an array of texts of which it
     * is one. Without it, all.
     *
     * @param tags what to take
     * @return this
     */
    public Builder tags(Map<String, ?> tags) {
      this.tags = tags;
      return this;
    }

    /**
     * The first time: a number, a text as ISO 8601 has it, or one like {@code -1h}, for an hour
     * ago. Without it, from the first point on.
     *
     * @param from what to take
     * @return this
     */
    public Builder from(Object from) {
      this.from = from;
      return this;
    }

    /**
     * The time behind the last, likewise. Without it, up to the last point.
     *
     * @param to what to take
     * @return this
     */
    public Builder to(Object to) {
      this.to = to;
      return this;
    }

    /**
     * The fields that are wanted. Without it, all.
     *
     * @param fields what to take
     * @return this
     */
    public Builder fields(List<String> fields) {
      this.fields = List.copyOf(fields);
      return this;
    }

    /**
     * How long windows are: {@code 30s}, {@code 5m}, {@code 1h}, {@code 1d}, {@code 1w}, {@code
     * 1mo}, {@code 1y}. Without it, one window for the whole time.
     *
     * @param every what to take
     * @return this
     */
    public Builder every(String every) {
      this.every = every;
      return this;
    }

    /**
     * What is answered of each field in each window: {@code avg}, {@code min}, {@code max}, {@code
     * sum}, {@code count}, {@code first}, {@code last}, {@code stddev}, {@code rate}, {@code
     * increase}, {@code delta}, or a percentile like {@code p99}. The answer has {@code usage_avg}
     * of {@code usage}. Without it, the points as they are.
     *
     * @param aggregates what to take
     * @return this
     */
    public Builder aggregates(List<String> aggregates) {
      this.aggregates = List.copyOf(aggregates);
      return this;
    }

    /**
     * What windows without points have: {@code null}, {@code previous}, {@code linear} or a number;
     * {@code previous} and {@code linear} look beyond {@code from} and {@code to}. Without it, they
     * are left out.
     *
     * @param fill what to take
     * @return this
     */
    public Builder fill(Object fill) {
      this.fill = fill;
      return this;
    }

    /**
     * The tags by which series are taken together; an empty one makes one series of all. Without
     * it, each stays alone.
     *
     * @param by what to take
     * @return this
     */
    public Builder by(List<String> by) {
      this.by = List.copyOf(by);
      return this;
    }

    /**
     * The time zone by whose clock windows begin, such as {@code Europe/Berlin}. Without it, UTC.
     *
     * @param zone what to take
     * @return this
     */
    public Builder zone(String zone) {
      this.zone = zone;
      return this;
    }

    /**
     * What a number stands for that is a time, here and in the answer. Without it, ms.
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
