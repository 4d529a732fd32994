// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An entity of a listing.
 *
 * @param urn its URN
 * @param version its version
 * @param name its name, if it has one; null if absent
 * @param doc its document, unless only versions were requested; null if absent
 * @param cut in a preview: the names of incomplete members, with their sizes in bytes. Strings are
 *     truncated, and other values omitted; null if absent
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record ListedEntity(
    @JsonProperty(value = "urn", required = true) String urn,
    @JsonProperty(value = "version", required = true) long version,
    @Nullable String name,
    @Nullable ObjectNode doc,
    @Nullable ObjectNode cut) {
  /**
   * Validates required fields and copies lists.
   *
   * @param urn its URN
   * @param version its version
   * @param name its name, if it has one; null if absent
   * @param doc its document, unless only versions were requested; null if absent
   * @param cut in a preview: the names of incomplete members, with their sizes in bytes. Strings
   *     are truncated, and other values omitted; null if absent
   */
  public ListedEntity {
    Objects.requireNonNull(urn, "urn");
  }
}
