// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A step of a plan.
 *
 * @param id its number, from 1
 * @param depth how deep it is nested
 * @param operation its AQL operation
 * @param text its arguments, as AQL
 * @param note its execution strategy; may be empty
 * @param rowsEstimated the estimated number of rows, if known; null if absent
 * @param rows the actual number of rows, if profiled; null if absent
 * @param timeS its time in seconds, including the steps below it, if profiled; null if absent
 * @param fullScan true if the plan scans a whole collection, using no key or index; otherwise
 *     absent; null if absent
 * @param unusedIndexes the indexes of its collection that it does not use; absent if there are
 *     none; null if absent
 * @param runtimeChanges what ran instead of the planned strategy, on any node, if profiled; absent
 *     if it ran as planned; null if absent
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record QueryStep(
    @JsonProperty(value = "id", required = true) int id,
    @JsonProperty(value = "depth", required = true) int depth,
    @JsonProperty(value = "operation", required = true) String operation,
    @JsonProperty(value = "text", required = true) String text,
    @JsonProperty(value = "note", required = true) String note,
    @JsonProperty("rows_estimated") @Nullable Long rowsEstimated,
    @Nullable Long rows,
    @JsonProperty("time_s") @Nullable Double timeS,
    @JsonProperty("full_scan") @Nullable Boolean fullScan,
    @JsonProperty("unused_indexes") @Nullable List<UnusedIndex> unusedIndexes,
    @JsonProperty("runtime_changes") @Nullable List<String> runtimeChanges) {
  /**
   * Validates required fields and copies lists.
   *
   * @param id its number, from 1
   * @param depth how deep it is nested
   * @param operation its AQL operation
   * @param text its arguments, as AQL
   * @param note its execution strategy; may be empty
   * @param rowsEstimated the estimated number of rows, if known; null if absent
   * @param rows the actual number of rows, if profiled; null if absent
   * @param timeS its time in seconds, including the steps below it, if profiled; null if absent
   * @param fullScan true if the plan scans a whole collection, using no key or index; otherwise
   *     absent; null if absent
   * @param unusedIndexes the indexes of its collection that it does not use; absent if there are
   *     none; null if absent
   * @param runtimeChanges what ran instead of the planned strategy, on any node, if profiled;
   *     absent if it ran as planned; null if absent
   */
  public QueryStep {
    Objects.requireNonNull(operation, "operation");
    Objects.requireNonNull(text, "text");
    Objects.requireNonNull(note, "note");
    unusedIndexes = unusedIndexes == null ? null : List.copyOf(unusedIndexes);
    runtimeChanges = runtimeChanges == null ? null : List.copyOf(runtimeChanges);
  }
}
