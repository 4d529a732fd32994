// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A statement of a transaction. It has exactly one of {@code statement}, {@code read} and {@code
 * write}.
 *
 * @param statement the query. Its {@code options.consistency} does not apply; null if absent
 * @param read a read by filter. Its {@code consistency} does not apply; null if absent
 * @param write a write by key or by filter; null if absent
 * @param operations the transaction's writes so far, in order. Checks and {@code if_match} are left
 *     to the commit; null if absent
 * @param writeSet that of the last statement that succeeded. {@code operations} then has only the
 *     writes that follow those sent up to that statement. A node that lacks them answers
 *     write_set_unknown; null if absent
 * @param readCount that of the previous statement; null if absent
 * @param token the token of the transaction, if it has one; null if absent
 * @param writerSchemas those that the puts among {@code operations} refer to; null if absent
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record TransactionQuery(
    @Nullable QueryRequest statement,
    @Nullable DocumentRead read,
    @Nullable DocumentWrite write,
    @Nullable List<TransactionOperation> operations,
    @JsonProperty("write_set") @Nullable String writeSet,
    @JsonProperty("read_count") @Nullable Long readCount,
    @Nullable String token,
    @JsonProperty("writer_schemas") @Nullable List<ObjectNode> writerSchemas) {
  /**
   * Validates required fields and copies lists.
   *
   * @param statement the query. Its {@code options.consistency} does not apply; null if absent
   * @param read a read by filter. Its {@code consistency} does not apply; null if absent
   * @param write a write by key or by filter; null if absent
   * @param operations the transaction's writes so far, in order. Checks and {@code if_match} are
   *     left to the commit; null if absent
   * @param writeSet that of the last statement that succeeded. {@code operations} then has only the
   *     writes that follow those sent up to that statement. A node that lacks them answers
   *     write_set_unknown; null if absent
   * @param readCount that of the previous statement; null if absent
   * @param token the token of the transaction, if it has one; null if absent
   * @param writerSchemas those that the puts among {@code operations} refer to; null if absent
   */
  public TransactionQuery {
    operations = operations == null ? null : List.copyOf(operations);
    writerSchemas = writerSchemas == null ? null : List.copyOf(writerSchemas);
  }

  /**
   * Leaves out {@code writerSchemas}.
   *
   * @param statement the query. Its {@code options.consistency} does not apply; null if absent
   * @param read a read by filter. Its {@code consistency} does not apply; null if absent
   * @param write a write by key or by filter; null if absent
   * @param operations the transaction's writes so far, in order. Checks and {@code if_match} are
   *     left to the commit; null if absent
   * @param writeSet that of the last statement that succeeded. {@code operations} then has only the
   *     writes that follow those sent up to that statement. A node that lacks them answers
   *     write_set_unknown; null if absent
   * @param readCount that of the previous statement; null if absent
   * @param token the token of the transaction, if it has one; null if absent
   */
  public TransactionQuery(
      @Nullable QueryRequest statement,
      @Nullable DocumentRead read,
      @Nullable DocumentWrite write,
      @Nullable List<TransactionOperation> operations,
      @Nullable String writeSet,
      @Nullable Long readCount,
      @Nullable String token) {
    this(statement, read, write, operations, writeSet, readCount, token, null);
  }
}
