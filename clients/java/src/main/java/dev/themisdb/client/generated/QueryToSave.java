// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A query to save.
 *
 * @param query its text
 * @param title its display title. Default: its name; null if absent
 * @param params the initial values of its bind parameters; null if absent
 * @param view its preferred view. Default: a table; null if absent
 * @param language its language. In SQL, {@code params} has the value of {@code $name} under {@code
 *     name}. Default: aql; null if absent
 * @param ifVersion fail with precondition_failed unless the saved query has this {@code version}; 0
 *     requires that there is none; null if absent
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record QueryToSave(
    String query,
    @Nullable String title,
    @Nullable ObjectNode params,
    @Nullable QueryView view,
    @Nullable SavedQueryLanguage language,
    @JsonProperty("if_version") @Nullable Long ifVersion) {
  /**
   * Validates required fields and copies lists.
   *
   * @param query its text
   * @param title its display title. Default: its name; null if absent
   * @param params the initial values of its bind parameters; null if absent
   * @param view its preferred view. Default: a table; null if absent
   * @param language its language. In SQL, {@code params} has the value of {@code $name} under
   *     {@code name}. Default: aql; null if absent
   * @param ifVersion fail with precondition_failed unless the saved query has this {@code version};
   *     0 requires that there is none; null if absent
   */
  public QueryToSave {
    Objects.requireNonNull(query, "query");
  }
}
