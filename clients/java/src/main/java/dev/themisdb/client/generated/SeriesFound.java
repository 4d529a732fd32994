// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Points of one series, in columns.
 *
 * @param tags the tags of the series
 * @param time the time of each point, or the start of its window; ascending. The SDKs add {@code
 *     time_fraction} to it, and keep all digits
 * @param values for each field, an array with one value per time, and null for none
 * @param timeFraction what each time has beyond the whole number in {@code time}, if any has more;
 *     null if absent
 * @param timeNs with the unit {@code ns}, the exact times as strings, because they overflow many
 *     JSON parsers; {@code time} then has milliseconds. The Python SDK puts them into {@code time}
 *     as integers; null if absent
 * @param infiniteFields the numeric fields with infinite values, which {@code values} holds as the
 *     strings {@code Infinity} and {@code -Infinity}. The Python SDK converts them to floats; null
 *     if absent
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record SeriesFound(
    @JsonProperty(value = "tags", required = true) ObjectNode tags,
    @JsonProperty(value = "time", required = true) List<Number> time,
    @JsonProperty(value = "values", required = true) ObjectNode values,
    @JsonProperty("time_fraction") @Nullable List<Double> timeFraction,
    @JsonProperty("time_ns") @Nullable List<String> timeNs,
    @JsonProperty("infinite_fields") @Nullable List<String> infiniteFields) {
  /**
   * Validates required fields and copies lists.
   *
   * @param tags the tags of the series
   * @param time the time of each point, or the start of its window; ascending. The SDKs add {@code
   *     time_fraction} to it, and keep all digits
   * @param values for each field, an array with one value per time, and null for none
   * @param timeFraction what each time has beyond the whole number in {@code time}, if any has
   *     more; null if absent
   * @param timeNs with the unit {@code ns}, the exact times as strings, because they overflow many
   *     JSON parsers; {@code time} then has milliseconds. The Python SDK puts them into {@code
   *     time} as integers; null if absent
   * @param infiniteFields the numeric fields with infinite values, which {@code values} holds as
   *     the strings {@code Infinity} and {@code -Infinity}. The Python SDK converts them to floats;
   *     null if absent
   */
  public SeriesFound {
    Objects.requireNonNull(tags, "tags");
    time = List.copyOf(time);
    Objects.requireNonNull(values, "values");
    timeFraction = timeFraction == null ? null : List.copyOf(timeFraction);
    timeNs = timeNs == null ? null : List.copyOf(timeNs);
    infiniteFields = infiniteFields == null ? null : List.copyOf(infiniteFields);
  }
}
