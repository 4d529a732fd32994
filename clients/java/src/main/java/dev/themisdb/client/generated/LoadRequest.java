// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What to load.
 *
 * @param items the entities
 * @param expectedBytes in the first request of a load: about how large all of it is. The cluster
 *     may split its shards first; null if absent
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record LoadRequest(
    List<LoadItem> items, @JsonProperty("expected_bytes") @Nullable Long expectedBytes) {
  /**
   * Validates required fields and copies lists.
   *
   * @param items the entities
   * @param expectedBytes in the first request of a load: about how large all of it is. The cluster
   *     may split its shards first; null if absent
   */
  public LoadRequest {
    items = List.copyOf(items);
  }
}
