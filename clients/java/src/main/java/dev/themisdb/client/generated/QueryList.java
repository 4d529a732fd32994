// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;

/**
 * Queries of several nodes.
 *
 * @param items the queries
 * @param missing the nodes that did not respond
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record QueryList(
    @JsonProperty(value = "items", required = true) List<QueryInfo> items,
    @JsonProperty(value = "missing", required = true) List<String> missing) {
  /**
   * Checks what must be there, and copies the lists.
   *
   * @param items the queries
   * @param missing the nodes that did not respond
   */
  public QueryList {
    items = List.copyOf(items);
    missing = List.copyOf(missing);
  }
}
