// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What to write.
 *
 * @param items the entities to write
 * @param writerSchema that of all items; null if absent
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record BatchPutRequest(
    List<PutItem> items, @JsonProperty("writer_schema") @Nullable ObjectNode writerSchema) {
  /**
   * Validates required fields and copies lists.
   *
   * @param items the entities to write
   * @param writerSchema that of all items; null if absent
   */
  public BatchPutRequest {
    items = List.copyOf(items);
  }

  /**
   * Leaves out {@code writerSchema}.
   *
   * @param items the entities to write
   */
  public BatchPutRequest(List<PutItem> items) {
    this(items, null);
  }
}
