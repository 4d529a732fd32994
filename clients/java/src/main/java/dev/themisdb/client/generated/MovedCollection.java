// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Objects;

/**
 * A collection that an undo brings back or drops.
 *
 * @param collection its name
 * @param documents how many documents it has, or series
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record MovedCollection(
    @JsonProperty(value = "collection", required = true) String collection,
    @JsonProperty(value = "documents", required = true) long documents) {
  /**
   * Validates required fields and copies lists.
   *
   * @param collection its name
   * @param documents how many documents it has, or series
   */
  public MovedCollection {
    Objects.requireNonNull(collection, "collection");
  }
}
