// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A page of schema changes.
 *
 * @param items the changes
 * @param cursor the cursor of the next page; missing on the last; null if absent
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record SchemaChangeList(
    @JsonProperty(value = "items", required = true) List<SchemaChange> items,
    @Nullable String cursor) {
  /**
   * Validates required fields and copies lists.
   *
   * @param items the changes
   * @param cursor the cursor of the next page; missing on the last; null if absent
   */
  public SchemaChangeList {
    items = List.copyOf(items);
  }
}
