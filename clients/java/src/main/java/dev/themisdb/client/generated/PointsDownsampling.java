// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Which points, which windows, and where they go.
 *
 * @param collection a collection of model timeseries
 * @param into another one, in the same namespace
 * @param every how long windows are: {@code 5m}, {@code 1h}, {@code 1d}
 * @param aggregates what is kept of each field in each window: {@code avg}, {@code min}, {@code
 *     max}, {@code sum}, {@code count}, {@code first}, {@code last}, {@code stddev}, or a
 *     percentile like {@code p99}. {@code usage} becomes {@code usage_avg}
 * @param from a time in the first window: milliseconds, a text as ISO 8601 has it, or one like
 *     {@code -1h}. Without it, from the first point on; null if absent
 * @param to a time in the window behind the last, likewise. Without it, up to the last point; null
 *     if absent
 * @param by the tags by which series are taken together. Without it, each stays alone; null if
 *     absent
 * @param zone the time zone by whose clock windows begin. Without it, UTC; null if absent
 * @param namespace where the collections are. Without it, {@code default}; null if absent
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record PointsDownsampling(
    String collection,
    String into,
    String every,
    List<String> aggregates,
    @Nullable JsonNode from,
    @Nullable JsonNode to,
    @Nullable List<String> by,
    @Nullable String zone,
    @Nullable String namespace) {
  /**
   * Checks what must be there, and copies the lists.
   *
   * @param collection a collection of model timeseries
   * @param into another one, in the same namespace
   * @param every how long windows are: {@code 5m}, {@code 1h}, {@code 1d}
   * @param aggregates what is kept of each field in each window: {@code avg}, {@code min}, {@code
   *     max}, {@code sum}, {@code count}, {@code first}, {@code last}, {@code stddev}, or a
   *     percentile like {@code p99}. {@code usage} becomes {@code usage_avg}
   * @param from a time in the first window: milliseconds, a text as ISO 8601 has it, or one like
   *     {@code -1h}. Without it, from the first point on; null if absent
   * @param to a time in the window behind the last, likewise. Without it, up to the last point;
   *     null if absent
   * @param by the tags by which series are taken together. Without it, each stays alone; null if
   *     absent
   * @param zone the time zone by whose clock windows begin. Without it, UTC; null if absent
   * @param namespace where the collections are. Without it, {@code default}; null if absent
   */
  public PointsDownsampling {
    Objects.requireNonNull(collection, "collection");
    Objects.requireNonNull(into, "into");
    Objects.requireNonNull(every, "every");
    aggregates = List.copyOf(aggregates);
    by = by == null ? null : List.copyOf(by);
  }
}
