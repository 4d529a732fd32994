// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Which series, which time, and what of it.
 *
 * @param collection a collection of model timeseries
 * @param tags what the series must have: by the name of each tag a text, or an array of texts of
 *     which it is one. Without it, all; null if absent
 * @param from the first time: a number, a text as ISO 8601 has it, or one like {@code -1h}, for an
 *     hour ago. Without it, from the first point on; null if absent
 * @param to the time behind the last, likewise. Without it, up to the last point; null if absent
 * @param fields the fields that are wanted. Without it, all; null if absent
 * @param every how long windows are: {@code 30s}, {@code 5m}, {@code 1h}, {@code 1d}, {@code 1w},
 *     {@code 1mo}, {@code 1y}. Without it, one window for the whole time; null if absent
 * @param aggregates what is answered of each field in each window: {@code avg}, {@code min}, {@code
 *     max}, {@code sum}, {@code count}, {@code first}, {@code last}, {@code stddev}, {@code rate},
 *     {@code increase}, {@code delta}, or a percentile like {@code p99}. The answer has {@code
 *     usage_avg} of {@code usage}. Without it, the points as they are; null if absent
 * @param fill what windows without points have: {@code null}, {@code previous}, {@code linear} or a
 *     number; {@code previous} and {@code linear} look beyond {@code from} and {@code to}. Without
 *     it, they are left out; null if absent
 * @param by the tags by which series are taken together; an empty one makes one series of all.
 *     Without it, each stays alone; null if absent
 * @param zone the time zone by whose clock windows begin, such as {@code Europe/Berlin}. Without
 *     it, UTC; null if absent
 * @param unit what a number stands for that is a time, here and in the answer. Without it, ms; null
 *     if absent
 * @param namespace where the collection is. Without it, {@code default}; null if absent
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record PointsQuery(
    String collection,
    @Nullable ObjectNode tags,
    @Nullable JsonNode from,
    @Nullable JsonNode to,
    @Nullable List<String> fields,
    @Nullable String every,
    @Nullable List<String> aggregates,
    @Nullable JsonNode fill,
    @Nullable List<String> by,
    @Nullable String zone,
    @Nullable TimeUnit unit,
    @Nullable String namespace) {
  /**
   * Checks what must be there, and copies the lists.
   *
   * @param collection a collection of model timeseries
   * @param tags what the series must have: by the name of each tag a text, or an array of texts of
   *     which it is one. Without it, all; null if absent
   * @param from the first time: a number, a text as ISO 8601 has it, or one like {@code -1h}, for
   *     an hour ago. Without it, from the first point on; null if absent
   * @param to the time behind the last, likewise. Without it, up to the last point; null if absent
   * @param fields the fields that are wanted. Without it, all; null if absent
   * @param every how long windows are: {@code 30s}, {@code 5m}, {@code 1h}, {@code 1d}, {@code 1w},
   *     {@code 1mo}, {@code 1y}. Without it, one window for the whole time; null if absent
   * @param aggregates what is answered of each field in each window: {@code avg}, {@code min},
   *     {@code max}, {@code sum}, {@code count}, {@code first}, {@code last}, {@code stddev},
   *     {@code rate}, {@code increase}, {@code delta}, or a percentile like {@code p99}. The answer
   *     has {@code usage_avg} of {@code usage}. Without it, the points as they are; null if absent
   * @param fill what windows without points have: {@code null}, {@code previous}, {@code linear} or
   *     a number; {@code previous} and {@code linear} look beyond {@code from} and {@code to}.
   *     Without it, they are left out; null if absent
   * @param by the tags by which series are taken together; an empty one makes one series of all.
   *     Without it, each stays alone; null if absent
   * @param zone the time zone by whose clock windows begin, such as {@code Europe/Berlin}. Without
   *     it, UTC; null if absent
   * @param unit what a number stands for that is a time, here and in the answer. Without it, ms;
   *     null if absent
   * @param namespace where the collection is. Without it, {@code default}; null if absent
   */
  public PointsQuery {
    Objects.requireNonNull(collection, "collection");
    fields = fields == null ? null : List.copyOf(fields);
    aggregates = aggregates == null ? null : List.copyOf(aggregates);
    by = by == null ? null : List.copyOf(by);
  }
}
