// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The source, the windows, the target and the schedule.
 *
 * @param collection a collection of model timeseries
 * @param into the target collection, a different one in the same namespace
 * @param every the window length: {@code 5m}, {@code 1h}, {@code 1d}
 * @param aggregates the aggregates to store per field and window: {@code avg}, {@code min}, {@code
 *     max}, {@code sum}, {@code count}, {@code first}, {@code last}, {@code stddev}, or a
 *     percentile like {@code p99}. {@code usage} becomes {@code usage_avg}
 * @param by the tags to group series by. Default: no grouping; null if absent
 * @param zone the time zone that windows align to. Default: UTC; null if absent
 * @param intervalS the seconds between runs. Default: the window length, but at least a minute and
 *     at most an hour; null if absent
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record DownsamplingRuleToCreate(
    String collection,
    String into,
    String every,
    List<String> aggregates,
    @Nullable List<String> by,
    @Nullable String zone,
    @JsonProperty("interval_s") @Nullable Integer intervalS) {
  /**
   * Validates required fields and copies lists.
   *
   * @param collection a collection of model timeseries
   * @param into the target collection, a different one in the same namespace
   * @param every the window length: {@code 5m}, {@code 1h}, {@code 1d}
   * @param aggregates the aggregates to store per field and window: {@code avg}, {@code min},
   *     {@code max}, {@code sum}, {@code count}, {@code first}, {@code last}, {@code stddev}, or a
   *     percentile like {@code p99}. {@code usage} becomes {@code usage_avg}
   * @param by the tags to group series by. Default: no grouping; null if absent
   * @param zone the time zone that windows align to. Default: UTC; null if absent
   * @param intervalS the seconds between runs. Default: the window length, but at least a minute
   *     and at most an hour; null if absent
   */
  public DownsamplingRuleToCreate {
    Objects.requireNonNull(collection, "collection");
    Objects.requireNonNull(into, "into");
    Objects.requireNonNull(every, "every");
    aggregates = List.copyOf(aggregates);
    by = by == null ? null : List.copyOf(by);
  }
}
