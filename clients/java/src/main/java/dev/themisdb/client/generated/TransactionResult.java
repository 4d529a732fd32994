// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Objects;

/**
 * The outcome of one operation.
 *
 * @param urn the URN, normalized
 * @param version the version that was written, also by a cascade, or else checked; 0 if there was
 *     no entity and none was written
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record TransactionResult(
    @JsonProperty(value = "urn", required = true) String urn,
    @JsonProperty(value = "version", required = true) long version) {
  /**
   * Validates required fields and copies lists.
   *
   * @param urn the URN, normalized
   * @param version the version that was written, also by a cascade, or else checked; 0 if there was
   *     no entity and none was written
   */
  public TransactionResult {
    Objects.requireNonNull(urn, "urn");
  }
}
