// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Objects;

/**
 * The children in one collection that share a fate.
 *
 * @param collection their collection
 * @param onDelete whether they are deleted or changed or prevent the delete
 * @param documents how many there are; for {@code restrict} a lower bound
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record DeleteEffect(
    @JsonProperty(value = "collection", required = true) String collection,
    @JsonProperty(value = "on_delete", required = true) String onDelete,
    @JsonProperty(value = "documents", required = true) long documents) {
  /**
   * Validates required fields and copies lists.
   *
   * @param collection their collection
   * @param onDelete whether they are deleted or changed or prevent the delete
   * @param documents how many there are; for {@code restrict} a lower bound
   */
  public DeleteEffect {
    Objects.requireNonNull(collection, "collection");
    Objects.requireNonNull(onDelete, "on_delete");
  }
}
