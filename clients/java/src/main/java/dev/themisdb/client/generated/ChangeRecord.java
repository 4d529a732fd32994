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
 * @param before the document before this write, if there was one. Without {@code change_images},
 *     only while the history has it; null if absent
 * @param transaction with {@code change_images}, the id of the commit. In a namespace, ids sort in
 *     commit order. The initial listing has none; null if absent
 * @param transactionSize how many changes that commit made in all collections of the namespace that
 *     have {@code change_images}, whatever the filters; null if absent
 * @param endsTransaction with {@code change_images}, whether this feed has no further change of the
 *     same commit. True in the initial listing; null if absent
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record ChangeRecord(
    @JsonProperty(value = "type", required = true) String type,
    @JsonProperty(value = "key", required = true) String key,
    @JsonProperty(value = "urn", required = true) String urn,
    @JsonProperty(value = "version", required = true) long version,
    @Nullable ObjectNode document,
    @JsonProperty(value = "position", required = true) String position,
    @Nullable ObjectNode before,
    @Nullable String transaction,
    @JsonProperty("transaction_size") @Nullable Integer transactionSize,
    @JsonProperty("ends_transaction") @Nullable Boolean endsTransaction) {
  /**
   * Validates required fields and copies lists.
   *
   * @param type what happened
   * @param key the entity's name, or its uuid if it has none
   * @param urn its URN
   * @param version the version of the write
   * @param document for a put, the whole document as this write left it; null if absent
   * @param position where to resume after this change. It is opaque
   * @param before the document before this write, if there was one. Without {@code change_images},
   *     only while the history has it; null if absent
   * @param transaction with {@code change_images}, the id of the commit. In a namespace, ids sort
   *     in commit order. The initial listing has none; null if absent
   * @param transactionSize how many changes that commit made in all collections of the namespace
   *     that have {@code change_images}, whatever the filters; null if absent
   * @param endsTransaction with {@code change_images}, whether this feed has no further change of
   *     the same commit. True in the initial listing; null if absent
   */
  public ChangeRecord {
    Objects.requireNonNull(type, "type");
    Objects.requireNonNull(key, "key");
    Objects.requireNonNull(urn, "urn");
    Objects.requireNonNull(position, "position");
  }
}
