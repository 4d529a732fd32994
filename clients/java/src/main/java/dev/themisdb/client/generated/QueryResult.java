// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Rows of a query.
 *
 * @param queryId the id of the query
 * @param results the rows, each any JSON value
 * @param cursor the cursor for the next rows; missing in the last response; null if absent
 * @param count the total number of rows, if requested; null if absent
 * @param extra warnings, statistics and the profile
 * @param transaction only in the first response of a statement in a transaction that may write;
 *     null if absent
 * @param next for a {@code find} with {@code limit}, the {@code after} of the next page; missing on
 *     the last page; null if absent
 * @param columns for SQL, the columns in their order; null if absent
 * @param arrow for SQL in the format {@code arrow}, the rows; {@code results} is then empty; null
 *     if absent
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record QueryResult(
    @JsonProperty(value = "query_id", required = true) String queryId,
    @JsonProperty(value = "results", required = true) List<JsonNode> results,
    @Nullable String cursor,
    @Nullable Long count,
    @JsonProperty(value = "extra", required = true) QueryExtra extra,
    @Nullable TransactionEffects transaction,
    @Nullable String next,
    @Nullable List<SqlColumn> columns,
    @Nullable ArrowBatch arrow) {
  /**
   * Validates required fields and copies lists.
   *
   * @param queryId the id of the query
   * @param results the rows, each any JSON value
   * @param cursor the cursor for the next rows; missing in the last response; null if absent
   * @param count the total number of rows, if requested; null if absent
   * @param extra warnings, statistics and the profile
   * @param transaction only in the first response of a statement in a transaction that may write;
   *     null if absent
   * @param next for a {@code find} with {@code limit}, the {@code after} of the next page; missing
   *     on the last page; null if absent
   * @param columns for SQL, the columns in their order; null if absent
   * @param arrow for SQL in the format {@code arrow}, the rows; {@code results} is then empty; null
   *     if absent
   */
  public QueryResult {
    Objects.requireNonNull(queryId, "query_id");
    results = List.copyOf(results);
    Objects.requireNonNull(extra, "extra");
    columns = columns == null ? null : List.copyOf(columns);
  }
}
