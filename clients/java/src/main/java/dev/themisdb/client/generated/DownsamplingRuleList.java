// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A page of downsampling rules.
 *
 * @param items the rules, in the order of their targets
 * @param cursor where the next page begins; missing on the last; null if absent
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record DownsamplingRuleList(
    @JsonProperty(value = "items", required = true) List<DownsamplingRule> items,
    @Nullable String cursor) {
  /**
   * Validates required fields and copies lists.
   *
   * @param items the rules, in the order of their targets
   * @param cursor where the next page begins; missing on the last; null if absent
   */
  public DownsamplingRuleList {
    items = List.copyOf(items);
  }
}
