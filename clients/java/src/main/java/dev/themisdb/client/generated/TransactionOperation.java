// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What a transaction does with one entity. A member that the operation does not take is an error.
 *
 * @param op what to do
 * @param urn the entity
 * @param doc for a put, the document; for a patch, the merge patch (RFC 7396); null if absent
 * @param name for a put, the name that maps to the URN's uuid; it is stored with the entity; null
 *     if absent
 * @param ifMatch the version that the entity must have; 0 if it must not exist; null if absent
 * @param isUpdate for a put, whether an AQL UPDATE derived it from the stored document, so that a
 *     cleared reference gets no default; null if absent
 * @param writerSchema for a put, the position of its writer schema in this request's {@code
 *     writer_schemas}; null if absent
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record TransactionOperation(
    TransactionOp op,
    String urn,
    @Nullable ObjectNode doc,
    @Nullable String name,
    @JsonProperty("if_match") @Nullable Long ifMatch,
    @JsonProperty("is_update") @Nullable Boolean isUpdate,
    @JsonProperty("writer_schema") @Nullable Integer writerSchema) {
  /**
   * Validates required fields and copies lists.
   *
   * @param op what to do
   * @param urn the entity
   * @param doc for a put, the document; for a patch, the merge patch (RFC 7396); null if absent
   * @param name for a put, the name that maps to the URN's uuid; it is stored with the entity; null
   *     if absent
   * @param ifMatch the version that the entity must have; 0 if it must not exist; null if absent
   * @param isUpdate for a put, whether an AQL UPDATE derived it from the stored document, so that a
   *     cleared reference gets no default; null if absent
   * @param writerSchema for a put, the position of its writer schema in this request's {@code
   *     writer_schemas}; null if absent
   */
  public TransactionOperation {
    Objects.requireNonNull(op, "op");
    Objects.requireNonNull(urn, "urn");
  }

  /**
   * Leaves out {@code writerSchema}.
   *
   * @param op what to do
   * @param urn the entity
   * @param doc for a put, the document; for a patch, the merge patch (RFC 7396); null if absent
   * @param name for a put, the name that maps to the URN's uuid; it is stored with the entity; null
   *     if absent
   * @param ifMatch the version that the entity must have; 0 if it must not exist; null if absent
   * @param isUpdate for a put, whether an AQL UPDATE derived it from the stored document, so that a
   *     cleared reference gets no default; null if absent
   */
  public TransactionOperation(
      TransactionOp op,
      String urn,
      @Nullable ObjectNode doc,
      @Nullable String name,
      @Nullable Long ifMatch,
      @Nullable Boolean isUpdate) {
    this(op, urn, doc, name, ifMatch, isUpdate, null);
  }
}
