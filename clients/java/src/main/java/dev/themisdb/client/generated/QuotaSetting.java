// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The limits to set.
 *
 * @param storedBytes bytes of stored data and definitions, counted once however many replicas they
 *     have; null if absent
 * @param collections the number of collections; null if absent
 * @param requestsPerS requests a second, on each node; null if absent
 * @param concurrentQueries queries that run or wait, on each node; null if absent
 * @param remove the limits to remove; null if absent
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record QuotaSetting(
    @JsonProperty("stored_bytes") @Nullable Long storedBytes,
    @Nullable Integer collections,
    @JsonProperty("requests_per_s") @Nullable Integer requestsPerS,
    @JsonProperty("concurrent_queries") @Nullable Integer concurrentQueries,
    @Nullable List<QuotaLimitName> remove) {
  /**
   * Validates required fields and copies lists.
   *
   * @param storedBytes bytes of stored data and definitions, counted once however many replicas
   *     they have; null if absent
   * @param collections the number of collections; null if absent
   * @param requestsPerS requests a second, on each node; null if absent
   * @param concurrentQueries queries that run or wait, on each node; null if absent
   * @param remove the limits to remove; null if absent
   */
  public QuotaSetting {
    remove = remove == null ? null : List.copyOf(remove);
  }
}
