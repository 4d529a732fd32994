// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A statement, transaction or request that has changed documents.
 *
 * @param writeId its id
 * @param time when it made its first change
 * @param user who sent it. Missing without a login, and for expiry and other work of the cluster;
 *     null if absent
 * @param statement the first 200 characters of its AQL, without comments, and with {@code ?} for
 *     each value and each attribute name in quotes. Otherwise its kind, such as {@code
 *     transaction}, {@code import} or {@code expiry}. Missing for a write by key, and for a write
 *     from before an upgrade to 0.9 was finalized; null if absent
 * @param collections what it has changed in this namespace
 * @param complete whether the history has all of it. If not, it cannot be undone, and the counts
 *     may be too low
 * @param operation set if it has taken whole collections away or brought them back: {@code drop},
 *     {@code truncate}, {@code drop_namespace}, {@code schema_change}, {@code restore} or {@code
 *     undo}. Their documents count as deleted or inserted. Later releases may add values; null if
 *     absent
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record HistoryWrite(
    @JsonProperty(value = "write_id", required = true) String writeId,
    @JsonProperty(value = "time", required = true)
        @JsonDeserialize(using = InstantReader.class)
        @JsonSerialize(using = ToStringSerializer.class)
        Instant time,
    @Nullable String user,
    @Nullable String statement,
    @JsonProperty(value = "collections", required = true) List<WriteCounts> collections,
    @JsonProperty(value = "complete", required = true) boolean complete,
    @Nullable String operation) {
  /**
   * Validates required fields and copies lists.
   *
   * @param writeId its id
   * @param time when it made its first change
   * @param user who sent it. Missing without a login, and for expiry and other work of the cluster;
   *     null if absent
   * @param statement the first 200 characters of its AQL, without comments, and with {@code ?} for
   *     each value and each attribute name in quotes. Otherwise its kind, such as {@code
   *     transaction}, {@code import} or {@code expiry}. Missing for a write by key, and for a write
   *     from before an upgrade to 0.9 was finalized; null if absent
   * @param collections what it has changed in this namespace
   * @param complete whether the history has all of it. If not, it cannot be undone, and the counts
   *     may be too low
   * @param operation set if it has taken whole collections away or brought them back: {@code drop},
   *     {@code truncate}, {@code drop_namespace}, {@code schema_change}, {@code restore} or {@code
   *     undo}. Their documents count as deleted or inserted. Later releases may add values; null if
   *     absent
   */
  public HistoryWrite {
    Objects.requireNonNull(writeId, "write_id");
    Objects.requireNonNull(time, "time");
    collections = List.copyOf(collections);
  }
}
