// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import java.time.Instant;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A running or finished query.
 *
 * @param queryId its id
 * @param nodeId the node that runs it
 * @param namespace its namespace
 * @param query its text, cut after 4,096 characters; empty for an operator. Values of parameters
 *     are never shown
 * @param language the language of its text; absent for AQL; null if absent
 * @param startedAt when it began (RFC 3339)
 * @param runningS how many seconds ago that was, or how long it took
 * @param state its state; an idle query waits for its rows to be fetched
 * @param rows how many rows it has returned
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record QueryInfo(
    @JsonProperty(value = "query_id", required = true) String queryId,
    @JsonProperty(value = "node_id", required = true) String nodeId,
    @JsonProperty(value = "namespace", required = true) String namespace,
    @JsonProperty(value = "query", required = true) String query,
    @Nullable String language,
    @JsonProperty(value = "started_at", required = true)
        @JsonDeserialize(using = InstantReader.class)
        @JsonSerialize(using = ToStringSerializer.class)
        Instant startedAt,
    @JsonProperty(value = "running_s", required = true) double runningS,
    @JsonProperty(value = "state", required = true) String state,
    @JsonProperty(value = "rows", required = true) long rows) {
  /**
   * Validates required fields and copies lists.
   *
   * @param queryId its id
   * @param nodeId the node that runs it
   * @param namespace its namespace
   * @param query its text, cut after 4,096 characters; empty for an operator. Values of parameters
   *     are never shown
   * @param language the language of its text; absent for AQL; null if absent
   * @param startedAt when it began (RFC 3339)
   * @param runningS how many seconds ago that was, or how long it took
   * @param state its state; an idle query waits for its rows to be fetched
   * @param rows how many rows it has returned
   */
  public QueryInfo {
    Objects.requireNonNull(queryId, "query_id");
    Objects.requireNonNull(nodeId, "node_id");
    Objects.requireNonNull(namespace, "namespace");
    Objects.requireNonNull(query, "query");
    Objects.requireNonNull(startedAt, "started_at");
    Objects.requireNonNull(state, "state");
  }
}
