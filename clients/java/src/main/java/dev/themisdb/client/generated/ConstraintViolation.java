// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Objects;

/**
 * A definition that is refused, or that documents violate.
 *
 * @param collection its collection; empty for a refused graph
 * @param kind {@code schema}, {@code primary_key}, {@code check}, {@code foreign_key}, {@code
 *     index} or {@code graph}
 * @param name its name; empty for a schema and a primary key
 * @param detail what is wrong
 * @param count how many documents violate it; 0 if it is refused. The build of a unique index stops
 *     at ten duplicate values
 * @param keys the keys of up to ten of them
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record ConstraintViolation(
    @JsonProperty(value = "collection", required = true) String collection,
    @JsonProperty(value = "kind", required = true) String kind,
    @JsonProperty(value = "name", required = true) String name,
    @JsonProperty(value = "detail", required = true) String detail,
    @JsonProperty(value = "count", required = true) long count,
    @JsonProperty(value = "keys", required = true) List<String> keys) {
  /**
   * Validates required fields and copies lists.
   *
   * @param collection its collection; empty for a refused graph
   * @param kind {@code schema}, {@code primary_key}, {@code check}, {@code foreign_key}, {@code
   *     index} or {@code graph}
   * @param name its name; empty for a schema and a primary key
   * @param detail what is wrong
   * @param count how many documents violate it; 0 if it is refused. The build of a unique index
   *     stops at ten duplicate values
   * @param keys the keys of up to ten of them
   */
  public ConstraintViolation {
    Objects.requireNonNull(collection, "collection");
    Objects.requireNonNull(kind, "kind");
    Objects.requireNonNull(name, "name");
    Objects.requireNonNull(detail, "detail");
    keys = List.copyOf(keys);
  }
}
