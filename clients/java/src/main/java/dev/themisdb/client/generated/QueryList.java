// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Queries of several nodes.
 *
 * @param items the queries
 * @param missing the nodes that did not respond
 * @param statements for slow queries, their totals by statement since the nodes started; the 200
 *     with the most time, in that order; null if absent
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record QueryList(
    @JsonProperty(value = "items", required = true) List<QueryInfo> items,
    @JsonProperty(value = "missing", required = true) List<String> missing,
    @Nullable List<SlowStatement> statements) {
  /**
   * Validates required fields and copies lists.
   *
   * @param items the queries
   * @param missing the nodes that did not respond
   * @param statements for slow queries, their totals by statement since the nodes started; the 200
   *     with the most time, in that order; null if absent
   */
  public QueryList {
    items = List.copyOf(items);
    missing = List.copyOf(missing);
    statements = statements == null ? null : List.copyOf(statements);
  }
}
