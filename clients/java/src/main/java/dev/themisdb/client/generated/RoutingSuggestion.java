// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;

/**
 * What would let a query contact fewer shards.
 *
 * @param globalIndexes the indexes to create with the scope {@code global}. They route strong
 *     queries, and make writes cost more
 * @param colocation whether to convert the namespace to the placement {@code colocated}, since no
 *     index would route the query
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record RoutingSuggestion(
    @JsonProperty(value = "global_indexes", required = true) List<IndexSuggestion> globalIndexes,
    @JsonProperty(value = "colocation", required = true) boolean colocation) {
  /**
   * Validates required fields and copies lists.
   *
   * @param globalIndexes the indexes to create with the scope {@code global}. They route strong
   *     queries, and make writes cost more
   * @param colocation whether to convert the namespace to the placement {@code colocated}, since no
   *     index would route the query
   */
  public RoutingSuggestion {
    globalIndexes = List.copyOf(globalIndexes);
  }
}
