// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A step of a plan.
 *
 * @param id its number, from 1
 * @param depth how deep it is nested
 * @param operation what it does, in the words of AQL
 * @param text what it works with, as AQL
 * @param note how it is done; may be empty
 * @param rowsEstimated how many rows it is expected to give, if that can be told; null if absent
 * @param rows how many rows it gave, if it was measured; null if absent
 * @param timeS how many seconds it took, those of the steps below it included, if it was measured;
 *     null if absent
 * @param fullScan true where it is planned to read a whole collection, by no key and no index; else
 *     absent; null if absent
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
    @JsonProperty("full_scan") @Nullable Boolean fullScan) {
  /**
   * Checks what must be there, and copies the lists.
   *
   * @param id its number, from 1
   * @param depth how deep it is nested
   * @param operation what it does, in the words of AQL
   * @param text what it works with, as AQL
   * @param note how it is done; may be empty
   * @param rowsEstimated how many rows it is expected to give, if that can be told; null if absent
   * @param rows how many rows it gave, if it was measured; null if absent
   * @param timeS how many seconds it took, those of the steps below it included, if it was
   *     measured; null if absent
   * @param fullScan true where it is planned to read a whole collection, by no key and no index;
   *     else absent; null if absent
   */
  public QueryStep {
    Objects.requireNonNull(operation, "operation");
    Objects.requireNonNull(text, "text");
    Objects.requireNonNull(note, "note");
  }

  /**
   * Makes one without the members that came later.
   *
   * @param id its number, from 1
   * @param depth how deep it is nested
   * @param operation what it does, in the words of AQL
   * @param text what it works with, as AQL
   * @param note how it is done; may be empty
   * @param rowsEstimated how many rows it is expected to give, if that can be told; null if absent
   * @param rows how many rows it gave, if it was measured; null if absent
   * @param timeS how many seconds it took, those of the steps below it included, if it was
   *     measured; null if absent
   */
  public QueryStep(
      int id,
      int depth,
      String operation,
      String text,
      String note,
      @Nullable Long rowsEstimated,
      @Nullable Long rows,
      @Nullable Double timeS) {
    this(id, depth, operation, text, note, rowsEstimated, rows, timeS, null);
  }
}
