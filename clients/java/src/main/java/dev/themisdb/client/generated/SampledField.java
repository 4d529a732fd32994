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
 * A field that some documents have.
 *
 * @param path its path
 * @param documents how many sampled documents have it
 * @param types how many have it with each type: {@code null}, {@code boolean}, {@code number},
 *     {@code string}, {@code array}, {@code object}
 * @param times how many have it as a string that is an ISO 8601 date or time; absent if none; null
 *     if absent
 * @param names the member names along its path; absent if the path enters an array. Names may
 *     contain dots, so two fields may have the same path; null if absent
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record SampledField(
    @JsonProperty(value = "path", required = true) String path,
    @JsonProperty(value = "documents", required = true) long documents,
    @JsonProperty(value = "types", required = true) ObjectNode types,
    @Nullable Long times,
    @Nullable List<String> names) {
  /**
   * Validates required fields and copies lists.
   *
   * @param path its path
   * @param documents how many sampled documents have it
   * @param types how many have it with each type: {@code null}, {@code boolean}, {@code number},
   *     {@code string}, {@code array}, {@code object}
   * @param times how many have it as a string that is an ISO 8601 date or time; absent if none;
   *     null if absent
   * @param names the member names along its path; absent if the path enters an array. Names may
   *     contain dots, so two fields may have the same path; null if absent
   */
  public SampledField {
    Objects.requireNonNull(path, "path");
    Objects.requireNonNull(types, "types");
    names = names == null ? null : List.copyOf(names);
  }
}
