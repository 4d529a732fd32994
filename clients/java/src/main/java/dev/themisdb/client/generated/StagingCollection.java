// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Objects;

/**
 * Where the documents of a new collection are written.
 *
 * @param collection the name that it will get
 * @param name its name until then
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record StagingCollection(
    @JsonProperty(value = "collection", required = true) String collection,
    @JsonProperty(value = "name", required = true) String name) {
  /**
   * Validates required fields and copies lists.
   *
   * @param collection the name that it will get
   * @param name its name until then
   */
  public StagingCollection {
    Objects.requireNonNull(collection, "collection");
    Objects.requireNonNull(name, "name");
  }
}
