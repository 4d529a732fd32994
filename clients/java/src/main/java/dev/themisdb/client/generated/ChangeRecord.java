// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A change to one entity.
 *
 * @param type what happened
 * @param key the entity's name, or its uuid if it has none
 * @param urn its URN
 * @param version the version of the write
 * @param document for a put, the whole document as this write left it; null if absent
 * @param position where to resume after this change. It is opaque
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record ChangeRecord(
    @JsonProperty(value = "type", required = true) String type,
    @JsonProperty(value = "key", required = true) String key,
    @JsonProperty(value = "urn", required = true) String urn,
    @JsonProperty(value = "version", required = true) long version,
    @Nullable ObjectNode document,
    @JsonProperty(value = "position", required = true) String position) {
  /**
   * Checks what must be there, and copies the lists.
   *
   * @param type what happened
   * @param key the entity's name, or its uuid if it has none
   * @param urn its URN
   * @param version the version of the write
   * @param document for a put, the whole document as this write left it; null if absent
   * @param position where to resume after this change. It is opaque
   */
  public ChangeRecord {
    Objects.requireNonNull(type, "type");
    Objects.requireNonNull(key, "key");
    Objects.requireNonNull(urn, "urn");
    Objects.requireNonNull(position, "position");
  }
}
