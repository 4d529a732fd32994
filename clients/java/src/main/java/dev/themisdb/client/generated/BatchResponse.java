// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The response to a batch, with one item per request item.
 *
 * @param items the outcomes, in request order
 * @param ordered true if unique indexes or foreign keys make the order of such writes matter, among
 *     the collections of the items that succeeded; otherwise absent. The requests of a load must
 *     then be sent one at a time; null if absent
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record BatchResponse(
    @JsonProperty(value = "items", required = true) List<BatchItem> items,
    @Nullable Boolean ordered) {
  /**
   * Checks what must be there, and copies the lists.
   *
   * @param items the outcomes, in request order
   * @param ordered true if unique indexes or foreign keys make the order of such writes matter,
   *     among the collections of the items that succeeded; otherwise absent. The requests of a load
   *     must then be sent one at a time; null if absent
   */
  public BatchResponse {
    items = List.copyOf(items);
  }

  /**
   * Makes one without the members that came later.
   *
   * @param items the outcomes, in request order
   */
  public BatchResponse(List<BatchItem> items) {
    this(items, null);
  }
}
