// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;

/**
 * The attributes of a query's rows, as far as its text tells them.
 *
 * @param attributes those that it names
 * @param collections the rows also have the attributes of the documents of these collections
 * @param omitted the attributes of those documents that it removes
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record QueryRowShape(
    @JsonProperty(value = "attributes", required = true) List<String> attributes,
    @JsonProperty(value = "collections", required = true) List<String> collections,
    @JsonProperty(value = "omitted", required = true) List<String> omitted) {
  /**
   * Validates required fields and copies lists.
   *
   * @param attributes those that it names
   * @param collections the rows also have the attributes of the documents of these collections
   * @param omitted the attributes of those documents that it removes
   */
  public QueryRowShape {
    attributes = List.copyOf(attributes);
    collections = List.copyOf(collections);
    omitted = List.copyOf(omitted);
  }
}
