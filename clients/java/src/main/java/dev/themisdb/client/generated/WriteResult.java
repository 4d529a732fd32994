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
 * @param document with {@code return_document}, what this write stored, without the fields that are
 *     hidden from the caller; null if absent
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
   * @param document with {@code return_document}, what this write stored, without the fields that
   *     are hidden from the caller; null if absent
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
