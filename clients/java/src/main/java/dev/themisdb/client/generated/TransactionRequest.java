// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What to write, and what must not have changed.
 *
 * @param operations one operation per entity, or the steps of a sequential transaction
 * @param mode how the operations relate to each other; by default {@code simultaneous}; null if
 *     absent
 * @param reads the {@code reads} of the transaction's statements. If any of that data has changed,
 *     the error is transaction_conflict; null if absent
 * @param token the token of its reservation, which the request releases; null if absent
 * @param writerSchemas those that the puts among {@code operations} refer to; null if absent
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record TransactionRequest(
    List<TransactionOperation> operations,
    @Nullable TransactionMode mode,
    @Nullable List<String> reads,
    @Nullable String token,
    @JsonProperty("writer_schemas") @Nullable List<ObjectNode> writerSchemas) {
  /**
   * Validates required fields and copies lists.
   *
   * @param operations one operation per entity, or the steps of a sequential transaction
   * @param mode how the operations relate to each other; by default {@code simultaneous}; null if
   *     absent
   * @param reads the {@code reads} of the transaction's statements. If any of that data has
   *     changed, the error is transaction_conflict; null if absent
   * @param token the token of its reservation, which the request releases; null if absent
   * @param writerSchemas those that the puts among {@code operations} refer to; null if absent
   */
  public TransactionRequest {
    operations = List.copyOf(operations);
    reads = reads == null ? null : List.copyOf(reads);
    writerSchemas = writerSchemas == null ? null : List.copyOf(writerSchemas);
  }

  /**
   * Leaves out {@code writerSchemas}.
   *
   * @param operations one operation per entity, or the steps of a sequential transaction
   * @param mode how the operations relate to each other; by default {@code simultaneous}; null if
   *     absent
   * @param reads the {@code reads} of the transaction's statements. If any of that data has
   *     changed, the error is transaction_conflict; null if absent
   * @param token the token of its reservation, which the request releases; null if absent
   */
  public TransactionRequest(
      List<TransactionOperation> operations,
      @Nullable TransactionMode mode,
      @Nullable List<String> reads,
      @Nullable String token) {
    this(operations, mode, reads, token, null);
  }
}
