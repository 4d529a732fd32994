// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Points of one series, in columns.
 *
 * @param tags the tags that identify the series. Default: the series without tags; null if absent
 * @param time the time of each point
 * @param timeFraction what to add to each time, as in a series that was read; null if absent
 * @param values for each field, an array with one value per time: numbers, strings or booleans, and
 *     null for none
 * @param infiniteFields the fields in which the strings {@code Infinity} and {@code -Infinity}
 *     stand for those numbers; null if absent
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record SeriesToAppend(
    @Nullable ObjectNode tags,
    List<JsonNode> time,
    @JsonProperty("time_fraction") @Nullable List<Double> timeFraction,
    ObjectNode values,
    @JsonProperty("infinite_fields") @Nullable List<String> infiniteFields) {
  /**
   * Validates required fields and copies lists.
   *
   * @param tags the tags that identify the series. Default: the series without tags; null if absent
   * @param time the time of each point
   * @param timeFraction what to add to each time, as in a series that was read; null if absent
   * @param values for each field, an array with one value per time: numbers, strings or booleans,
   *     and null for none
   * @param infiniteFields the fields in which the strings {@code Infinity} and {@code -Infinity}
   *     stand for those numbers; null if absent
   */
  public SeriesToAppend {
    time = List.copyOf(time);
    timeFraction = timeFraction == null ? null : List.copyOf(timeFraction);
    Objects.requireNonNull(values, "values");
    infiniteFields = infiniteFields == null ? null : List.copyOf(infiniteFields);
  }
}
