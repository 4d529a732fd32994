// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import java.time.Instant;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An earlier state to copy, given by either {@code to} or {@code before}.
 *
 * @param newName the name of the new namespace or, with {@code collection}, of the new collection
 * @param to a time (RFC 3339), with its offset; null if absent
 * @param before the id of a write; null if absent
 * @param collection the collection to copy within its namespace. Default: all that have a history
 *     since then; null if absent
 * @param where an AQL condition on {@code doc}. Only the documents that satisfied it then are
 *     copied; null if absent
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record HistoryCopyRequest(
    @JsonProperty("new_name") String newName,
    @JsonDeserialize(using = InstantReader.class) @JsonSerialize(using = ToStringSerializer.class)
        @Nullable Instant to,
    @Nullable String before,
    @Nullable String collection,
    @Nullable String where) {
  /**
   * Validates required fields and copies lists.
   *
   * @param newName the name of the new namespace or, with {@code collection}, of the new collection
   * @param to a time (RFC 3339), with its offset; null if absent
   * @param before the id of a write; null if absent
   * @param collection the collection to copy within its namespace. Default: all that have a history
   *     since then; null if absent
   * @param where an AQL condition on {@code doc}. Only the documents that satisfied it then are
   *     copied; null if absent
   */
  public HistoryCopyRequest {
    Objects.requireNonNull(newName, "new_name");
  }
}
