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
 * A collection.
 *
 * @param name its name
 * @param namespace the namespace it is in
 * @param model its model, fixed when it was created
 * @param id a number that is unique in the cluster and never reused
 * @param options its options
 * @param createdAt when it was created (RFC 3339)
 * @param referencedBy the foreign keys that refer to it; missing if there are none; null if absent
 * @param pendingDeletes its documents that are being deleted in batches because of their cascades;
 *     missing if there are none; null if absent
 * @param writeId only after a truncate: its id in the history; null if absent
 * @param notRetained only after a truncate: why no undo can bring the entities back. Missing if one
 *     can; null if absent
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record Collection(
    @JsonProperty(value = "name", required = true) String name,
    @JsonProperty(value = "namespace", required = true) String namespace,
    @JsonProperty(value = "model", required = true) String model,
    @JsonProperty(value = "id", required = true) long id,
    @JsonProperty(value = "options", required = true) CollectionOptions options,
    @JsonProperty(value = "created_at", required = true)
        @JsonDeserialize(using = InstantReader.class)
        @JsonSerialize(using = ToStringSerializer.class)
        Instant createdAt,
    @JsonProperty("referenced_by") @Nullable List<Referrer> referencedBy,
    @JsonProperty("pending_deletes") @Nullable List<PendingDelete> pendingDeletes,
    @JsonProperty("write_id") @Nullable String writeId,
    @JsonProperty("not_retained") @Nullable String notRetained) {
  /**
   * Validates required fields and copies lists.
   *
   * @param name its name
   * @param namespace the namespace it is in
   * @param model its model, fixed when it was created
   * @param id a number that is unique in the cluster and never reused
   * @param options its options
   * @param createdAt when it was created (RFC 3339)
   * @param referencedBy the foreign keys that refer to it; missing if there are none; null if
   *     absent
   * @param pendingDeletes its documents that are being deleted in batches because of their
   *     cascades; missing if there are none; null if absent
   * @param writeId only after a truncate: its id in the history; null if absent
   * @param notRetained only after a truncate: why no undo can bring the entities back. Missing if
   *     one can; null if absent
   */
  public Collection {
    Objects.requireNonNull(name, "name");
    Objects.requireNonNull(namespace, "namespace");
    Objects.requireNonNull(model, "model");
    Objects.requireNonNull(options, "options");
    Objects.requireNonNull(createdAt, "created_at");
    referencedBy = referencedBy == null ? null : List.copyOf(referencedBy);
    pendingDeletes = pendingDeletes == null ? null : List.copyOf(pendingDeletes);
  }
}
