// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A write by key or by filter. A member that the operation does not take is an error.
 *
 * @param op what to do
 * @param namespace the namespace. Default: {@code default}; null if absent
 * @param collection the collection
 * @param key for {@code update}, the name or uuid of the document; null if absent
 * @param filter for {@code update_where} and {@code delete_where}, at least one condition; null if
 *     absent
 * @param changes for {@code update} and {@code update_where}, at least one change; null if absent
 * @param items for {@code update_many}, up to 10,000 updates. A key may be repeated; null if absent
 * @param ifMatch for {@code update}, the version that the document must have; null if absent
 * @param upsert for {@code update} and {@code update_many}, whether to create a missing document.
 *     Default: false; null if absent
 * @param model for {@code update} and {@code update_many}, the model of a collection that {@code
 *     upsert} creates. Default: document; null if absent
 * @param arrayMatching how the filter and an object in {@code pull} match arrays. Default:
 *     elements; null if absent
 * @param inBatches for {@code update_where} and {@code delete_where}, as the option of a query.
 *     Default: false; null if absent
 * @param writerSchema for {@code update}, {@code update_where} and {@code update_many}; null if
 *     absent
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record DocumentWrite(
    DocumentWriteOp op,
    @Nullable String namespace,
    String collection,
    @Nullable String key,
    @Nullable ObjectNode filter,
    @Nullable DocumentChanges changes,
    @Nullable List<KeyedChanges> items,
    @JsonProperty("if_match") @Nullable Long ifMatch,
    @Nullable Boolean upsert,
    @Nullable Model model,
    @JsonProperty("array_matching") @Nullable ArrayMatching arrayMatching,
    @JsonProperty("in_batches") @Nullable Boolean inBatches,
    @JsonProperty("writer_schema") @Nullable ObjectNode writerSchema) {
  /**
   * Validates required fields and copies lists.
   *
   * @param op what to do
   * @param namespace the namespace. Default: {@code default}; null if absent
   * @param collection the collection
   * @param key for {@code update}, the name or uuid of the document; null if absent
   * @param filter for {@code update_where} and {@code delete_where}, at least one condition; null
   *     if absent
   * @param changes for {@code update} and {@code update_where}, at least one change; null if absent
   * @param items for {@code update_many}, up to 10,000 updates. A key may be repeated; null if
   *     absent
   * @param ifMatch for {@code update}, the version that the document must have; null if absent
   * @param upsert for {@code update} and {@code update_many}, whether to create a missing document.
   *     Default: false; null if absent
   * @param model for {@code update} and {@code update_many}, the model of a collection that {@code
   *     upsert} creates. Default: document; null if absent
   * @param arrayMatching how the filter and an object in {@code pull} match arrays. Default:
   *     elements; null if absent
   * @param inBatches for {@code update_where} and {@code delete_where}, as the option of a query.
   *     Default: false; null if absent
   * @param writerSchema for {@code update}, {@code update_where} and {@code update_many}; null if
   *     absent
   */
  public DocumentWrite {
    Objects.requireNonNull(op, "op");
    Objects.requireNonNull(collection, "collection");
    items = items == null ? null : List.copyOf(items);
  }

  /**
   * Leaves out {@code writerSchema}.
   *
   * @param op what to do
   * @param namespace the namespace. Default: {@code default}; null if absent
   * @param collection the collection
   * @param key for {@code update}, the name or uuid of the document; null if absent
   * @param filter for {@code update_where} and {@code delete_where}, at least one condition; null
   *     if absent
   * @param changes for {@code update} and {@code update_where}, at least one change; null if absent
   * @param items for {@code update_many}, up to 10,000 updates. A key may be repeated; null if
   *     absent
   * @param ifMatch for {@code update}, the version that the document must have; null if absent
   * @param upsert for {@code update} and {@code update_many}, whether to create a missing document.
   *     Default: false; null if absent
   * @param model for {@code update} and {@code update_many}, the model of a collection that {@code
   *     upsert} creates. Default: document; null if absent
   * @param arrayMatching how the filter and an object in {@code pull} match arrays. Default:
   *     elements; null if absent
   * @param inBatches for {@code update_where} and {@code delete_where}, as the option of a query.
   *     Default: false; null if absent
   */
  public DocumentWrite(
      DocumentWriteOp op,
      @Nullable String namespace,
      String collection,
      @Nullable String key,
      @Nullable ObjectNode filter,
      @Nullable DocumentChanges changes,
      @Nullable List<KeyedChanges> items,
      @Nullable Long ifMatch,
      @Nullable Boolean upsert,
      @Nullable Model model,
      @Nullable ArrayMatching arrayMatching,
      @Nullable Boolean inBatches) {
    this(
        op,
        namespace,
        collection,
        key,
        filter,
        changes,
        items,
        ifMatch,
        upsert,
        model,
        arrayMatching,
        inBatches,
        null);
  }
}
