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
 * The status of a detached query.
 *
 * @param queryId its id
 * @param nodeId the node that runs it
 * @param namespace its namespace
 * @param query its text, cut after 4,096 characters
 * @param startedAt when it began (RFC 3339)
 * @param runningS for how many seconds it has run
 * @param state {@code unreachable}: its node does not respond, and may still run it. {@code lost}:
 *     its node restarted or was removed before it recorded an outcome. In both states the counts
 *     are lower bounds
 * @param documentsRead how many documents it has read; an estimate until it has succeeded
 * @param writesExecuted how many documents it has written
 * @param writesCascaded as in {@code QueryStats}, once it has succeeded; null if absent
 * @param writeId likewise; null if absent
 * @param rows how many rows it has produced
 * @param warnings its warnings
 * @param error why it has not succeeded; null if absent
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record DetachedQuery(
    @JsonProperty(value = "query_id", required = true) String queryId,
    @JsonProperty(value = "node_id", required = true) String nodeId,
    @JsonProperty(value = "namespace", required = true) String namespace,
    @JsonProperty(value = "query", required = true) String query,
    @JsonProperty(value = "started_at", required = true)
        @JsonDeserialize(using = InstantReader.class)
        @JsonSerialize(using = ToStringSerializer.class)
        Instant startedAt,
    @JsonProperty(value = "running_s", required = true) double runningS,
    @JsonProperty(value = "state", required = true) String state,
    @JsonProperty(value = "documents_read", required = true) long documentsRead,
    @JsonProperty(value = "writes_executed", required = true) long writesExecuted,
    @JsonProperty("writes_cascaded") @Nullable Long writesCascaded,
    @JsonProperty("write_id") @Nullable String writeId,
    @JsonProperty(value = "rows", required = true) long rows,
    @JsonProperty(value = "warnings", required = true) List<QueryWarning> warnings,
    @Nullable ItemError error) {
  /**
   * Validates required fields and copies lists.
   *
   * @param queryId its id
   * @param nodeId the node that runs it
   * @param namespace its namespace
   * @param query its text, cut after 4,096 characters
   * @param startedAt when it began (RFC 3339)
   * @param runningS for how many seconds it has run
   * @param state {@code unreachable}: its node does not respond, and may still run it. {@code
   *     lost}: its node restarted or was removed before it recorded an outcome. In both states the
   *     counts are lower bounds
   * @param documentsRead how many documents it has read; an estimate until it has succeeded
   * @param writesExecuted how many documents it has written
   * @param writesCascaded as in {@code QueryStats}, once it has succeeded; null if absent
   * @param writeId likewise; null if absent
   * @param rows how many rows it has produced
   * @param warnings its warnings
   * @param error why it has not succeeded; null if absent
   */
  public DetachedQuery {
    Objects.requireNonNull(queryId, "query_id");
    Objects.requireNonNull(nodeId, "node_id");
    Objects.requireNonNull(namespace, "namespace");
    Objects.requireNonNull(query, "query");
    Objects.requireNonNull(startedAt, "started_at");
    Objects.requireNonNull(state, "state");
    warnings = List.copyOf(warnings);
  }
}
