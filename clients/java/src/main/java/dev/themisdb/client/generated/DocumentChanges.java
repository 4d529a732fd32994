// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Update operators, each by dotted path. No path may be changed twice, or lie within another.
 *
 * @param set values to store; null is stored as null; null if absent
 * @param unset attributes to remove; null if absent
 * @param inc numbers or decimal strings to add exactly. A missing or null attribute counts as 0;
 *     null if absent
 * @param min values to store if they are less than the current ones; null if absent
 * @param max values to store if they are greater than the current ones; null if absent
 * @param push an element to append to each array, or several as {@code {"$each": [...]}},
 *     optionally with {@code $position}, {@code $sort} and {@code $slice}; null if absent
 * @param addToSet like {@code push}, for elements that the array lacks; null if absent
 * @param pull an element to remove wherever it occurs, several as {@code {"$each": [...]}}, or a
 *     condition on the elements; null if absent
 * @param setOnInsert values to store only if {@code upsert} creates the document; null if absent
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record DocumentChanges(
    @Nullable ObjectNode set,
    @Nullable List<String> unset,
    @Nullable ObjectNode inc,
    @Nullable ObjectNode min,
    @Nullable ObjectNode max,
    @Nullable ObjectNode push,
    @JsonProperty("add_to_set") @Nullable ObjectNode addToSet,
    @Nullable ObjectNode pull,
    @JsonProperty("set_on_insert") @Nullable ObjectNode setOnInsert) {
  /**
   * Validates required fields and copies lists.
   *
   * @param set values to store; null is stored as null; null if absent
   * @param unset attributes to remove; null if absent
   * @param inc numbers or decimal strings to add exactly. A missing or null attribute counts as 0;
   *     null if absent
   * @param min values to store if they are less than the current ones; null if absent
   * @param max values to store if they are greater than the current ones; null if absent
   * @param push an element to append to each array, or several as {@code {"$each": [...]}},
   *     optionally with {@code $position}, {@code $sort} and {@code $slice}; null if absent
   * @param addToSet like {@code push}, for elements that the array lacks; null if absent
   * @param pull an element to remove wherever it occurs, several as {@code {"$each": [...]}}, or a
   *     condition on the elements; null if absent
   * @param setOnInsert values to store only if {@code upsert} creates the document; null if absent
   */
  public DocumentChanges {
    unset = unset == null ? null : List.copyOf(unset);
  }
}
