// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A statement of a transaction.
 *
 * @param statement the query. Its {@code options.consistency} does not apply
 * @param operations the transaction's writes so far, in order. Checks and {@code if_match} are left
 *     to the commit; null if absent
 * @param readCount that of the previous statement; null if absent
 * @param token the token of the transaction, if it has one; null if absent
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record TransactionQuery(
    QueryRequest statement,
    @Nullable List<TransactionOperation> operations,
    @JsonProperty("read_count") @Nullable Long readCount,
    @Nullable String token) {
  /**
   * Checks what must be there, and copies the lists.
   *
   * @param statement the query. Its {@code options.consistency} does not apply
   * @param operations the transaction's writes so far, in order. Checks and {@code if_match} are
   *     left to the commit; null if absent
   * @param readCount that of the previous statement; null if absent
   * @param token the token of the transaction, if it has one; null if absent
   */
  public TransactionQuery {
    Objects.requireNonNull(statement, "statement");
    operations = operations == null ? null : List.copyOf(operations);
  }
}
