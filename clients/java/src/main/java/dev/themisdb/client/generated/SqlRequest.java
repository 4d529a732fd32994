// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A SQL statement.
 *
 * @param query one SELECT
 * @param params its parameters: an array for {@code $1} or {@code ?}, or an object for {@code
 *     $name}. A fraction of up to 15 digits is a DECIMAL, and a longer one a DOUBLE if that keeps
 *     its digits; an array is a list; an object is JSON text; null if absent
 * @param paramTypes the types of parameters, by name or by position from 1: double, decimal, date,
 *     time, timestamp, interval, uuid, blob or json. Times are in ISO 8601, a timestamp with an
 *     offset is a TIMESTAMPTZ, an interval is in seconds, and a blob is in base64. That of an array
 *     is the type of its items, except for json; null if absent
 * @param namespace the namespace of the collections. Default: {@code default}; null if absent
 * @param batchSize the maximum number of rows per response. Default: 1000; null if absent
 * @param queryId an id by which the query can be stopped before its first response. By default the
 *     server generates one; null if absent
 * @param format the form of the rows. Default: json; null if absent
 * @param options its execution options; null if absent
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record SqlRequest(
    String query,
    @Nullable JsonNode params,
    @JsonProperty("param_types") @Nullable ObjectNode paramTypes,
    @Nullable String namespace,
    @JsonProperty("batch_size") @Nullable Integer batchSize,
    @JsonProperty("query_id") @Nullable String queryId,
    @Nullable SqlFormat format,
    @Nullable SqlOptions options) {
  /**
   * Validates required fields and copies lists.
   *
   * @param query one SELECT
   * @param params its parameters: an array for {@code $1} or {@code ?}, or an object for {@code
   *     $name}. A fraction of up to 15 digits is a DECIMAL, and a longer one a DOUBLE if that keeps
   *     its digits; an array is a list; an object is JSON text; null if absent
   * @param paramTypes the types of parameters, by name or by position from 1: double, decimal,
   *     date, time, timestamp, interval, uuid, blob or json. Times are in ISO 8601, a timestamp
   *     with an offset is a TIMESTAMPTZ, an interval is in seconds, and a blob is in base64. That
   *     of an array is the type of its items, except for json; null if absent
   * @param namespace the namespace of the collections. Default: {@code default}; null if absent
   * @param batchSize the maximum number of rows per response. Default: 1000; null if absent
   * @param queryId an id by which the query can be stopped before its first response. By default
   *     the server generates one; null if absent
   * @param format the form of the rows. Default: json; null if absent
   * @param options its execution options; null if absent
   */
  public SqlRequest {
    Objects.requireNonNull(query, "query");
  }
}
