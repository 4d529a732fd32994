// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Objects;

/**
 * The documents that an undo writes in one collection.
 *
 * @param collection its name; {@code namespace/name} if it is in another namespace
 * @param inserted how many come back
 * @param updated how many change
 * @param deleted how many are removed
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record UndoCounts(
    @JsonProperty(value = "collection", required = true) String collection,
    @JsonProperty(value = "inserted", required = true) long inserted,
    @JsonProperty(value = "updated", required = true) long updated,
    @JsonProperty(value = "deleted", required = true) long deleted) {
  /**
   * Validates required fields and copies lists.
   *
   * @param collection its name; {@code namespace/name} if it is in another namespace
   * @param inserted how many come back
   * @param updated how many change
   * @param deleted how many are removed
   */
  public UndoCounts {
    Objects.requireNonNull(collection, "collection");
  }
}
