// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Objects;

/**
 * What became of a query with an idempotency key.
 *
 * @param state {@code unknown}: it writes in batches, has begun, and has recorded no end. It may
 *     still be running
 * @param writesExecuted how many documents it wrote. Only a query with {@code in_batches} can abort
 *     after some
 * @param writesCascaded how many other documents its foreign keys deleted or changed
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record SettledQuery(
    @JsonProperty(value = "state", required = true) String state,
    @JsonProperty(value = "writes_executed", required = true) long writesExecuted,
    @JsonProperty(value = "writes_cascaded", required = true) long writesCascaded) {
  /**
   * Validates required fields and copies lists.
   *
   * @param state {@code unknown}: it writes in batches, has begun, and has recorded no end. It may
   *     still be running
   * @param writesExecuted how many documents it wrote. Only a query with {@code in_batches} can
   *     abort after some
   * @param writesCascaded how many other documents its foreign keys deleted or changed
   */
  public SettledQuery {
    Objects.requireNonNull(state, "state");
  }
}
