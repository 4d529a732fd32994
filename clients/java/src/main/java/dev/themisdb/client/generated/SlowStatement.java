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
 * The slow executions of one normalized statement in one namespace.
 *
 * @param namespace its namespace
 * @param statement its text with {@code ?} for each value, cut after 4,096 characters; empty for an
 *     operator
 * @param calls how many executions were slow
 * @param totalS how many seconds they took in all
 * @param rows how many rows they returned
 * @param documentsRead how many documents they scanned or looked up, as of the last batch of each
 * @param documentsPerRow documents read per row returned; per call, if there were no rows
 * @param lastStartedAt when the latest began (RFC 3339)
 * @param slowest the execution that took longest
 * @param suggestedIndexes the missing indexes that would spare it a scan; empty for an operator
 * @param suggestedRouting as in its plan; absent for an operator; null if absent
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record SlowStatement(
    @JsonProperty(value = "namespace", required = true) String namespace,
    @JsonProperty(value = "statement", required = true) String statement,
    @JsonProperty(value = "calls", required = true) long calls,
    @JsonProperty(value = "total_s", required = true) double totalS,
    @JsonProperty(value = "rows", required = true) long rows,
    @JsonProperty(value = "documents_read", required = true) long documentsRead,
    @JsonProperty(value = "documents_per_row", required = true) double documentsPerRow,
    @JsonProperty(value = "last_started_at", required = true)
        @JsonDeserialize(using = InstantReader.class)
        @JsonSerialize(using = ToStringSerializer.class)
        Instant lastStartedAt,
    @JsonProperty(value = "slowest", required = true) QueryInfo slowest,
    @JsonProperty(value = "suggested_indexes", required = true)
        List<IndexSuggestion> suggestedIndexes,
    @JsonProperty("suggested_routing") @Nullable RoutingSuggestion suggestedRouting) {
  /**
   * Validates required fields and copies lists.
   *
   * @param namespace its namespace
   * @param statement its text with {@code ?} for each value, cut after 4,096 characters; empty for
   *     an operator
   * @param calls how many executions were slow
   * @param totalS how many seconds they took in all
   * @param rows how many rows they returned
   * @param documentsRead how many documents they scanned or looked up, as of the last batch of each
   * @param documentsPerRow documents read per row returned; per call, if there were no rows
   * @param lastStartedAt when the latest began (RFC 3339)
   * @param slowest the execution that took longest
   * @param suggestedIndexes the missing indexes that would spare it a scan; empty for an operator
   * @param suggestedRouting as in its plan; absent for an operator; null if absent
   */
  public SlowStatement {
    Objects.requireNonNull(namespace, "namespace");
    Objects.requireNonNull(statement, "statement");
    Objects.requireNonNull(lastStartedAt, "last_started_at");
    Objects.requireNonNull(slowest, "slowest");
    suggestedIndexes = List.copyOf(suggestedIndexes);
  }
}
