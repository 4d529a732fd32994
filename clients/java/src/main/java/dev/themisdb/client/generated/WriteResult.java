// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The outcome of a write.
 *
 * @param urn the URN, normalized
 * @param version the version that this write gave to the entity
 * @param document with {@code return_document}, the stored document as the caller sees it; missing
 *     if it sees none. In a replay, and under a custom role, it is read after the write, and may be
 *     of a later version; null if absent
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record WriteResult(
    @JsonProperty(value = "urn", required = true) String urn,
    @JsonProperty(value = "version", required = true) long version,
    @Nullable ObjectNode document) {
  /**
   * Validates required fields and copies lists.
   *
   * @param urn the URN, normalized
   * @param version the version that this write gave to the entity
   * @param document with {@code return_document}, the stored document as the caller sees it;
   *     missing if it sees none. In a replay, and under a custom role, it is read after the write,
   *     and may be of a later version; null if absent
   */
  public WriteResult {
    Objects.requireNonNull(urn, "urn");
  }

  /**
   * Leaves out {@code document}.
   *
   * @param urn the URN, normalized
   * @param version the version that this write gave to the entity
   */
  public WriteResult(String urn, long version) {
    this(urn, version, null);
  }
}
