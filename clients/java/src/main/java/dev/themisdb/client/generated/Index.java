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
 * An index.
 *
 * @param name its name
 * @param type its type
 * @param fields the indexed attributes and expressions
 * @param sparse whether documents with a null or missing field are omitted
 * @param expireAfterS for type ttl, how many seconds after its timestamp a document is deleted;
 *     null if absent
 * @param stored additional attributes stored in the entries; missing if there are none; null if
 *     absent
 * @param state ready: queries use it, and a unique index holds. failed: a unique index could not be
 *     built, and has no effect; or a recovery from quorum loss left duplicates in it, and it
 *     rejects new ones; or a vector index cannot find some documents, and serves the others; or a
 *     node cannot build a vector or full-text index at present
 * @param progress the fraction of the collection that is indexed
 * @param createdAt when it was created (RFC 3339)
 * @param unique whether no two documents may have the same values; null if absent
 * @param error why the build failed; null if absent
 * @param duplicates up to 10 values that made the build fail; null if absent
 * @param dimensions for type vector, the number of elements of each vector; null if absent
 * @param analyzer for type fulltext, the analyzer of its fields; null if absent
 * @param scope where its entries are; null if absent
 * @param where for a partial index, the condition that its documents satisfy; null if absent
 * @param expressions whether some fields are AQL expressions. Missing if all are paths; null if
 *     absent
 * @param paused whether the job that builds it is paused. Missing if not; null if absent
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record Index(
    @JsonProperty(value = "name", required = true) String name,
    @JsonProperty(value = "type", required = true) String type,
    @JsonProperty(value = "fields", required = true) List<String> fields,
    @JsonProperty(value = "sparse", required = true) boolean sparse,
    @JsonProperty("expire_after_s") @Nullable Long expireAfterS,
    @Nullable List<String> stored,
    @JsonProperty(value = "state", required = true) String state,
    @JsonProperty(value = "progress", required = true) double progress,
    @JsonProperty(value = "created_at", required = true)
        @JsonDeserialize(using = InstantReader.class)
        @JsonSerialize(using = ToStringSerializer.class)
        Instant createdAt,
    @Nullable Boolean unique,
    @Nullable ItemError error,
    @Nullable List<Duplicate> duplicates,
    @Nullable Integer dimensions,
    @Nullable String analyzer,
    @Nullable String scope,
    @Nullable String where,
    @Nullable Boolean expressions,
    @Nullable Boolean paused) {
  /**
   * Validates required fields and copies lists.
   *
   * @param name its name
   * @param type its type
   * @param fields the indexed attributes and expressions
   * @param sparse whether documents with a null or missing field are omitted
   * @param expireAfterS for type ttl, how many seconds after its timestamp a document is deleted;
   *     null if absent
   * @param stored additional attributes stored in the entries; missing if there are none; null if
   *     absent
   * @param state ready: queries use it, and a unique index holds. failed: a unique index could not
   *     be built, and has no effect; or a recovery from quorum loss left duplicates in it, and it
   *     rejects new ones; or a vector index cannot find some documents, and serves the others; or a
   *     node cannot build a vector or full-text index at present
   * @param progress the fraction of the collection that is indexed
   * @param createdAt when it was created (RFC 3339)
   * @param unique whether no two documents may have the same values; null if absent
   * @param error why the build failed; null if absent
   * @param duplicates up to 10 values that made the build fail; null if absent
   * @param dimensions for type vector, the number of elements of each vector; null if absent
   * @param analyzer for type fulltext, the analyzer of its fields; null if absent
   * @param scope where its entries are; null if absent
   * @param where for a partial index, the condition that its documents satisfy; null if absent
   * @param expressions whether some fields are AQL expressions. Missing if all are paths; null if
   *     absent
   * @param paused whether the job that builds it is paused. Missing if not; null if absent
   */
  public Index {
    Objects.requireNonNull(name, "name");
    Objects.requireNonNull(type, "type");
    fields = List.copyOf(fields);
    stored = stored == null ? null : List.copyOf(stored);
    Objects.requireNonNull(state, "state");
    Objects.requireNonNull(createdAt, "created_at");
    duplicates = duplicates == null ? null : List.copyOf(duplicates);
  }
}
