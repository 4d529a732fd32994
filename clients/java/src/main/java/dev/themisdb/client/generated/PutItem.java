// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One entity to write.
 *
 * @param urn its URN
 * @param doc its document
 * @param name the name that maps to the URN's uuid; it is stored with the entity; null if absent
 * @param ifMatch the version that the entity must have; 0 if it must not exist; null if absent
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record PutItem(
    String urn,
    ObjectNode doc,
    @Nullable String name,
    @JsonProperty("if_match") @Nullable Long ifMatch) {
  /**
   * Validates required fields and copies lists.
   *
   * @param urn its URN
   * @param doc its document
   * @param name the name that maps to the URN's uuid; it is stored with the entity; null if absent
   * @param ifMatch the version that the entity must have; 0 if it must not exist; null if absent
   */
  public PutItem {
    Objects.requireNonNull(urn, "urn");
    Objects.requireNonNull(doc, "doc");
  }
}
