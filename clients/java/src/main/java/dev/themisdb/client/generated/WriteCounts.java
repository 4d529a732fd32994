// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Objects;

/**
 * The documents that a write has changed in one collection.
 *
 * @param collection the collection
 * @param inserted how many were new
 * @param updated how many it replaced or patched
 * @param deleted how many it removed
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record WriteCounts(
    @JsonProperty(value = "collection", required = true) String collection,
    @JsonProperty(value = "inserted", required = true) long inserted,
    @JsonProperty(value = "updated", required = true) long updated,
    @JsonProperty(value = "deleted", required = true) long deleted) {
  /**
   * Validates required fields and copies lists.
   *
   * @param collection the collection
   * @param inserted how many were new
   * @param updated how many it replaced or patched
   * @param deleted how many it removed
   */
  public WriteCounts {
    Objects.requireNonNull(collection, "collection");
  }
}
